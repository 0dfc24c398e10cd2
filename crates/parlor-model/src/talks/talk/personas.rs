//! Who learns a persona. Its name is its person's name in the room. Its description is like a line that they say
//! aloud before each answer that they hear.

use super::{Privacy, SeatNumber, SeatPersona, Talk};
use crate::talks::earlier_personas::EarlierPersona;
use crate::text::likeness::look_alike;
use crate::text::name::Name;
use chrono::{DateTime, TimeDelta, Utc};
use uuid::Uuid;

impl Talk {
    /// The id of the persona that this person has chosen here.
    pub fn persona_of(&self, account: Uuid) -> Option<Uuid> {
        self.persona_in(self.person(account)?.seat)
    }

    /// The id of the persona that the person in this seat has chosen.
    pub fn persona_in(&self, seat: SeatNumber) -> Option<Uuid> {
        self.state.personas.get(&seat).map(|persona| persona.id)
    }

    /// When this person first chose the persona here. `None` unless they have it, or had it while something was said.
    pub fn played_since(&self, account: Uuid, persona: Uuid) -> Option<DateTime<Utc>> {
        let mut since = self.created_at;
        for earlier in &self.person(account)?.earlier_personas.0 {
            if earlier.id == Some(persona) {
                return Some(since);
            }
            since = earlier.until + TimeDelta::microseconds(1);
        }
        (self.persona_of(account) == Some(persona)).then_some(since)
    }

    /// Who the person in this seat was at that time, if they are somebody else now.
    pub fn earlier_persona(&self, seat: SeatNumber, at: DateTime<Utc>) -> Option<&EarlierPersona> {
        let earlier = self.member(seat)?.earlier_personas.persona_at(at)?;
        (earlier.id != self.persona_in(seat)).then_some(earlier)
    }

    /// The name that a member had at that time, unless it could now pass for another member's.
    pub fn name_at(&self, seat: SeatNumber, at: DateTime<Utc>) -> Name {
        let Some(earlier) = self.earlier_persona(seat, at) else {
            return self.name_of(seat);
        };
        let is_ambiguous = self
            .members
            .iter()
            .any(|other| other.seat != seat && look_alike(&other.name, &earlier.name));
        if is_ambiguous {
            self.name_of(seat)
        } else {
            earlier.name.clone()
        }
    }

    /// Records that a person chooses a persona in this room, or none. Call it before they get their new name, because
    /// their lines so far keep the one that they have.
    pub fn choose_persona(&mut self, seat: SeatNumber, persona: Option<Uuid>) {
        let ended = EarlierPersona {
            until: self.updated_at,
            id: self.persona_in(seat),
            name: self.name_of(seat),
        };
        if self.state.lines > 0
            && ended.id != persona
            && let Some(member) = self.member_mut(seat)
        {
            member.earlier_personas.push(ended);
        }

        let is_confided = false;
        match persona {
            Some(id) => self
                .state
                .personas
                .insert(seat, SeatPersona { id, is_confided }),
            None => self.state.personas.remove(&seat),
        };
    }

    /// The personas that a prompt for these listeners may describe, each with its seat, and with how private it makes
    /// the answer.
    pub fn personas_for(&self, listeners: &[SeatNumber]) -> Vec<(SeatNumber, Uuid, Privacy)> {
        self.state
            .personas
            .iter()
            .filter(|(seat, _)| listeners.contains(seat))
            .filter_map(|(&seat, persona)| {
                let privacy = self.persona_privacy(seat, persona, listeners)?;
                Some((seat, persona.id, privacy))
            })
            .collect()
    }

    /// How private the persona in `seat` makes an answer. `None` if one of the listeners must not learn of it.
    fn persona_privacy(
        &self,
        seat: SeatNumber,
        persona: &SeatPersona,
        listeners: &[SeatNumber],
    ) -> Option<Privacy> {
        if !persona.is_confided || self.state.options.shares_story {
            return Some(Privacy::Open);
        }

        let all_know_story = listeners.iter().all(|listener| {
            *listener == seat
                || self.state.story_told_to.contains(listener)
                || self
                    .member(*listener)
                    .is_some_and(|member| !member.is_person())
        });
        all_know_story.then_some(Privacy::Confided)
    }
}
