//! Which of a world's greetings opens a talk.

use super::{Character, World};
use crate::branch::TalkLineage;
use crate::card::{MacroAllowance, MacroValues, SharedMacros, with_names};
use crate::dice::Dice;
use crate::name::Name;
use crate::nameless::{NAMELESS, said_to};
use crate::room::{Room, SeatNumber};
use crate::session::Session;
use crate::story_date::StoryDate;
use crate::talk_options::{Greeter, TalkOptions};
use chrono::{DateTime, FixedOffset, Utc};
use std::sync::Arc;
use uuid::Uuid;

/// What a greeting's macros depend on. They are filled in whenever it is shown, so this must stay the same for the life of a talk.
#[derive(Debug, Clone, Copy, Default)]
pub struct GreetingMoment {
    /// The source of the dice.
    pub(super) talk: Uuid,
    pub(super) at: Option<DateTime<FixedOffset>>,
}

impl GreetingMoment {
    /// The moment at which a talk began. A branch has the dice of the talk that it comes from.
    fn of(talk: &TalkLineage, options: &TalkOptions, world: Option<&World>) -> Self {
        let chosen = options
            .dates
            .first()
            .filter(|first| first.after.is_none())
            .and_then(|first| first.date.as_ref());
        let date = chosen
            .or(world.map(|world| &world.plot.date))
            .unwrap_or(&StoryDate::Real);
        let zone = options
            .greeting_zone
            .as_ref()
            .and_then(|name| name.parse().ok());
        Self {
            talk: talk.branched_from.last().unwrap_or(&talk.id).0,
            at: date.time_at(talk.created_at, zone),
        }
    }

    pub(super) fn macros(self, me: String, to: &[Name], allowance: MacroAllowance) -> MacroValues {
        MacroValues {
            at: self.at,
            allowance,
            ..MacroValues::named(me, to, None, Dice::new(0, self.talk))
        }
    }

    /// Fills in the macros of a single greeting. A talk keeps it without its card, so its allowance follows its own length.
    pub(super) fn fill(self, text: &str, me: String, to: &[Name]) -> Option<String> {
        let macros = self.macros(me, to, MacroAllowance::of(text.len()));
        fill_greeting(&macros, text, to)
    }
}

/// Returns `None` if no words are left.
pub(super) fn fill_greeting(macros: &MacroValues, text: &str, to: &[Name]) -> Option<String> {
    let words = said_to(to, macros.fill("greeting", text).trim().to_owned());
    (!words.is_empty()).then_some(words)
}

impl TalkOptions {
    fn greeting_text(&self, me: &Character) -> Option<String> {
        let kept = self.kept_greeting.0.clone();
        kept.or_else(|| me.greeting_text(self.greeting))
    }

    /// The words with which `me` greets a person in a talk with these options.
    fn greeting_by(&self, me: &Character, person: Name, moment: GreetingMoment) -> Option<String> {
        moment.fill(&self.greeting_text(me)?, me.name_in_macros(), &[person])
    }
}

impl World {
    /// The moment of a greeting that is shown before there is a talk, to somebody in the time zone of this name.
    pub fn greeting_at(&self, now: DateTime<Utc>, zone: Option<&str>) -> GreetingMoment {
        GreetingMoment {
            talk: Uuid::nil(),
            at: self
                .plot
                .date
                .time_at(now, zone.and_then(|name| name.parse().ok())),
        }
    }
}

impl Session {
    /// The greeting that `me` says to the owner, whose account has the name `own_name`. It is not stored as a line.
    pub fn greeting(
        &self,
        world: &World,
        me: &Character,
        own_name: Option<&str>,
    ) -> Option<String> {
        if self.options.is_imported {
            return None;
        }
        let person = self.person_name(own_name).unwrap_or(NAMELESS);
        let moment = GreetingMoment::of(&self.lineage(), &self.options, Some(world));
        self.options.greeting_by(me, person.into(), moment)
    }

    /// The greeting while the world is closed, if the chat has kept one.
    pub fn greeting_without_world(&self, own_name: Option<&str>) -> Option<String> {
        let kept = self.options.kept_greeting.0.as_deref();
        let text = kept.filter(|_| !self.options.is_imported)?;
        let person = self.person_name(own_name).unwrap_or(NAMELESS);
        GreetingMoment::of(&self.lineage(), &self.options, None).fill(
            text,
            self.address.to_string(),
            &[person.into()],
        )
    }
}

impl Greeter for Character {
    fn name(&self) -> &str {
        &self.name
    }

    fn has_greeting(&self, number: usize) -> bool {
        self.greeting(number, &[], GreetingMoment::default())
            .is_some()
    }

    fn greeting_source(&self, number: usize) -> Option<String> {
        self.card.as_ref()?;
        let text = self.greeting_text(number).unwrap_or_default();
        Some(with_names(&text, Some(&self.name_in_macros()), "{{user}}"))
    }
}

impl Room {
    /// The first character in the talk, whose greeting opens it. `None` if the person joined in,
    /// because they are not greeted then, and if the talk was imported.
    pub fn greeter<'a>(&self, world: &'a World) -> Option<(SeatNumber, &'a Character)> {
        let first = self.members.iter().find(|member| !member.is_person());
        let first = first.filter(|_| !self.state.joined_in && !self.state.options.is_imported)?;
        let character = world.character(&first.character.as_ref()?.slug)?;
        Some((first.seat, character))
    }

    /// The greeting that [`Self::greeter`] says to the owner, with the greeter's seat. It is not
    /// stored as a line.
    pub fn greeting(&self, world: &World) -> Option<(SeatNumber, String)> {
        let (seat, character) = self.greeter(world)?;
        let owner = self.person(self.owner)?.name.clone();
        let moment = GreetingMoment::of(&self.lineage(), &self.state.options, Some(world));
        let words = self.state.options.greeting_by(character, owner, moment)?;
        Some((seat, words))
    }

    /// The variables that the greeting sets, if the character at `seat` said it.
    pub fn greeting_variables(&self, world: &World, seat: SeatNumber) -> Option<Arc<SharedMacros>> {
        let (_, character) = self
            .greeter(world)
            .filter(|(greeter, _)| *greeter == seat)?;
        let options = &self.state.options;
        let text = options.greeting_text(character)?;
        let owner = self.person(self.owner)?.name.clone();

        let mut macros = GreetingMoment::of(&self.lineage(), options, Some(world)).macros(
            character.name_in_macros(),
            &[owner],
            MacroAllowance::of(text.len()),
        );
        macros.share_variables("greeting", &text);
        macros.shared
    }
}
