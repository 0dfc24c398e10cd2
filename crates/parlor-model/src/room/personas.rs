//! Who learns a persona. Its name is its person's name at the table. Its description is like a line that they say
//! aloud before each answer that they hear.

use super::{CHARACTER_SEAT, Privacy, Room, SeatNumber, SeatPersona};
use uuid::Uuid;

impl Room {
    /// The id of the persona that this person has chosen here.
    pub fn persona_of(&self, account: Uuid) -> Option<Uuid> {
        let seat = self.person(account)?.seat;
        self.state.personas.get(&seat).map(|persona| persona.id)
    }

    /// Records that a person chooses a persona at this table, or none.
    pub fn choose_persona(&mut self, seat: SeatNumber, persona: Option<Uuid>) {
        let is_from_chat = false;
        match persona {
            Some(id) => self
                .state
                .personas
                .insert(seat, SeatPersona { id, is_from_chat }),
            None => self.state.personas.remove(&seat),
        };
    }

    /// The personas that a prompt for these listeners may describe, each with its seat, and with how private it makes
    /// the answer.
    pub fn personas_for(&self, listeners: &[SeatNumber]) -> Vec<(SeatNumber, Uuid, Privacy)> {
        let state = &self.state;
        let describe = |(&seat, persona): (&SeatNumber, &SeatPersona)| {
            let knows_chat = |listener: &SeatNumber| {
                [seat, CHARACTER_SEAT].contains(listener) || state.story_told_to.contains(listener)
            };
            let privacy = match persona.is_from_chat {
                false => Privacy::Open,
                true if listeners.iter().all(knows_chat) => Privacy::Confided,
                true => return None,
            };
            listeners
                .contains(&seat)
                .then_some((seat, persona.id, privacy))
        };
        state.personas.iter().filter_map(describe).collect()
    }
}
