//! Which of a world's greetings opens a talk.

use super::{Character, World};
use chrono::{DateTime, FixedOffset, Utc};
use parlor_cards::{MacroAllowance, MacroValues, SharedMacros, with_names};
use parlor_model::process::dice::Dice;
use parlor_model::talks::branch::TalkLineage;
use parlor_model::talks::story_date::StoryDate;
use parlor_model::talks::talk::{CHARACTER_SEAT, SeatNumber, Talk};
use parlor_model::talks::talk_options::{GREETING_BYTES_MAX, Greeter, TalkOptions};
use parlor_model::text::name::Name;
use parlor_model::text::nameless::said_to;
use std::sync::Arc;
use uuid::Uuid;

/// What a greeting's macros depend on. They are filled in whenever it is shown, so this must stay the same for the life of a talk.
#[derive(Debug, Clone, Copy, Default)]
pub struct GreetingMoment {
    /// The source of the dice.
    pub(super) dice_id: Uuid,
    pub(super) at: Option<DateTime<FixedOffset>>,
}

impl GreetingMoment {
    /// The moment at which a talk began. A branch has the dice of the talk that it comes from.
    fn of(talk: &TalkLineage, options: &TalkOptions, world: Option<&World>) -> Self {
        // Only a date that holds from the talk's beginning applies to its greeting.
        let date = options
            .dates
            .first()
            .filter(|first| first.after.is_none())
            .and_then(|first| first.date.as_ref())
            .or(world.map(|world| &world.plot.date))
            .unwrap_or(&StoryDate::Real);
        let zone = options
            .greeting_zone
            .as_ref()
            .and_then(|name| name.parse().ok());
        Self {
            dice_id: talk.branched_from.last().unwrap_or(&talk.id).0,
            at: date.time_at(talk.created_at, zone),
        }
    }

    pub(super) fn macros(
        self,
        speaker_name: String,
        to: &[Name],
        allowance: MacroAllowance,
    ) -> MacroValues {
        MacroValues {
            at: self.at,
            allowance,
            ..named_macros(speaker_name, to, None, Dice::new(0, self.dice_id))
        }
    }

    /// Fills in the macros of a single greeting. A talk keeps it without its card, so its allowance follows its own length.
    pub(super) fn fill(self, text: &str, speaker_name: String, to: &[Name]) -> Option<String> {
        let macros = self.macros(speaker_name, to, MacroAllowance::of(text.len()));
        fill_greeting(&macros, text, to)
    }
}

/// Returns `None` if no words are left. Macros can make a short text very long, and lists show many greetings, so the
/// result is cut.
pub(super) fn fill_greeting(macros: &MacroValues, text: &str, to: &[Name]) -> Option<String> {
    let words = said_to(to, macros.fill("greeting", text).trim().to_owned());
    if words.len() > GREETING_BYTES_MAX {
        let end = words.floor_char_boundary(GREETING_BYTES_MAX - '…'.len_utf8());
        return Some(format!("{}…", &words[..end]));
    }
    if words.is_empty() { None } else { Some(words) }
}

fn greeting_text(options: &TalkOptions, character: &Character) -> Option<String> {
    options
        .kept_greeting
        .text()
        .map(str::to_owned)
        .or_else(|| character.greeting_text(options.greeting))
}

/// The words with which `character` greets a person in a talk with these options.
fn greeting_by(
    options: &TalkOptions,
    character: &Character,
    person: Name,
    moment: GreetingMoment,
) -> Option<String> {
    let text = options
        .edited_greeting
        .clone()
        .or_else(|| greeting_text(options, character))?;
    moment.fill(&text, character.name_in_macros(), &[person])
}

impl World {
    /// The moment of a greeting that is shown before there is a talk, to somebody in the time zone of this name.
    pub fn greeting_moment(&self, now: DateTime<Utc>, zone: Option<&str>) -> GreetingMoment {
        GreetingMoment {
            dice_id: Uuid::nil(),
            at: self
                .plot
                .date
                .time_at(now, zone.and_then(|name| name.parse().ok())),
        }
    }

    /// The words of [`Self::hello_of`], as they are said to these people.
    pub fn hello_to(
        &self,
        character: &Character,
        to: &[Name],
        moment: GreetingMoment,
    ) -> Option<String> {
        moment.fill(&self.hello_of(character)?, character.name_in_macros(), to)
    }

    /// The first character in a talk, whose greeting opens it. `None` if the person joined in, because the talk has
    /// begun without them, and if the talk was imported.
    pub fn greeter_in(&self, talk: &Talk) -> Option<(SeatNumber, &Character)> {
        if talk.state.joined_in || talk.state.options.is_imported {
            return None;
        }

        let first = talk.members.iter().find(|member| !member.is_person())?;
        let character = self.character(&first.character.as_ref()?.slug)?;
        Some((first.seat, character))
    }

    /// The character among whose greetings the owner of a talk may choose.
    pub fn chosen_greeter(&self, talk: &Talk) -> Option<&Character> {
        if talk.state.joined_in {
            return None;
        }
        let slug = talk.first_character()?;
        self.chat_partner(slug, talk.owner).map(Arc::as_ref)
    }

    /// The greeting that [`Self::greeter_in`] says to the owner, with the greeter's seat. It is not stored as a line.
    pub fn greeting_in(&self, talk: &Talk) -> Option<(SeatNumber, String)> {
        let (seat, character) = self.greeter_in(talk)?;
        let owner = talk.person(talk.owner)?.name.clone();
        let moment = GreetingMoment::of(&talk.lineage(), &talk.state.options, Some(self));
        let words = greeting_by(&talk.state.options, character, owner, moment)?;
        Some((seat, words))
    }

    /// The variables that a talk's greeting sets, if the character at `seat` said it.
    pub fn greeting_variables(&self, talk: &Talk, seat: SeatNumber) -> Option<Arc<SharedMacros>> {
        let (_, character) = self
            .greeter_in(talk)
            .filter(|(greeter, _)| *greeter == seat)?;
        let options = &talk.state.options;
        let text = greeting_text(options, character)?;
        let owner = talk.person(talk.owner)?.name.clone();

        let mut macros = GreetingMoment::of(&talk.lineage(), options, Some(self)).macros(
            character.name_in_macros(),
            &[owner],
            MacroAllowance::of(text.len()),
        );
        macros.share_variables("greeting", &text);
        macros.shared
    }
}

/// A talk's greeting while its world is closed, if it has kept one.
pub fn greeting_without_world(talk: &Talk) -> Option<String> {
    let options = &talk.state.options;
    if options.is_imported {
        return None;
    }

    let text = options
        .edited_greeting
        .as_deref()
        .or(options.kept_greeting.text())?;
    let owner = talk.person(talk.owner)?.name.clone();
    GreetingMoment::of(&talk.lineage(), options, None).fill(
        text,
        talk.name_of(CHARACTER_SEAT).to_string(),
        &[owner],
    )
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
        // A character without a card has no greetings at all.
        self.card.as_ref()?;
        let text = self.greeting_text(number).unwrap_or_default();
        Some(with_names(&text, Some(&self.name_in_macros()), "{{user}}"))
    }
}

/// The macro values that need nothing but names and dice. The speaker is called `speaker_name`.
pub(super) fn named_macros(
    speaker_name: String,
    to: &[Name],
    conversation: Option<Uuid>,
    dice: Dice,
) -> MacroValues {
    MacroValues {
        character_name: speaker_name,
        other: if to.is_empty() {
            "everybody".to_owned()
        } else {
            to.join(", ")
        },
        persona: String::new(),
        group: String::new(),
        dice,
        lasting: conversation.map_or(dice, |id| dice.for_id(id)),
        at: None,
        shared: None,
        allowance: MacroAllowance::of(0),
    }
}
