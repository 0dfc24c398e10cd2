//! A talk's lines, as the library shows them.

use parlor_crisis::CrisisHelp;
use parlor_crisis::shown_help::ShownHelp;
use parlor_model::Name;
use parlor_model::talks::talk::{CHARACTER_SEAT, NamedTalkLine, SeatNumber, Talk};
use parlor_model::text::nameless::NAMELESS;
use parlor_services::talk::visitor::Visitor;
use parlor_services::worlds::Worlds;
use std::sync::Arc;
use std::time::SystemTime;
use uuid::Uuid;

/// A line that was said in a talk, or something that happened in it.
#[derive(Debug, Clone, PartialEq)]
#[non_exhaustive]
pub struct ParlorLine {
    pub id: Uuid,
    /// Its position in the talk, from 1. In a room, the lines that the person did not hear count too.
    pub order: u32,
    /// The speaker's name.
    pub from: String,
    /// Empty if the line was deleted.
    pub text: String,
    pub at: SystemTime,
    pub is_by_character: bool,
    /// True if nobody said it: see [`TalkHandle::narrate`](super::TalkHandle::narrate).
    pub is_narration: bool,
    pub is_whisper: bool,
    pub is_deleted: bool,
    /// True if a fallback wrote it, because the character's own dialect or model had failed.
    pub is_fallback: bool,
    /// True if the text was cut off at the length limit.
    pub is_truncated: bool,
    /// True if a script wrote it without understanding the line that it answers.
    pub is_unmatched: bool,
    /// True if the characters' prompts leave it out, for example because it repeats words that were taken back. Only
    /// [`TalkHandle::lines`](super::TalkHandle::lines) sets this.
    pub is_withheld: bool,
    /// What the character does with it.
    pub actions: Vec<CharacterAction>,
    /// The ids of the actions of its earlier versions. If you have carried one out, undo it.
    pub withdrawn_actions: Vec<Uuid>,
    /// The facts that it has told for the first time: each by its `id` in the world file, or else by its UUID.
    pub told: Vec<String>,
    /// Where to get help, if the person has spoken of a danger such as suicide. Show it to them with this line.
    pub help: Option<String>,
}

/// One of the world's actions that a character takes. Parlor carries out nothing.
#[derive(Debug, Clone, PartialEq)]
#[non_exhaustive]
pub struct CharacterAction {
    /// The same however the line reaches you, so carry out each id once.
    pub id: Uuid,
    /// Slug of the character.
    pub character: String,
    pub name: String,
    /// They fit the action's parameters.
    pub arguments: serde_json::Value,
}

/// Converts lines for the person in one seat.
pub(super) struct SeatView {
    seat: SeatNumber,
    /// The person's name, if the talk is a chat, whose lines don't carry it.
    name_in_chat: Option<Name>,
    /// The character's name, if the talk is a chat, whose status updates don't carry it.
    pub(super) partner_in_chat: Option<Name>,
    crisis: Option<Arc<CrisisHelp>>,
}

impl SeatView {
    pub(super) fn new(worlds: &Worlds, talk: &Talk, reader: &Visitor) -> Self {
        let name = reader.name.as_deref().filter(|_| talk.is_chat());
        Self {
            seat: talk.seat_of(reader.account).unwrap_or_default(),
            name_in_chat: name.map(Name::from),
            partner_in_chat: talk.is_chat().then(|| talk.name_of(CHARACTER_SEAT)),
            crisis: worlds
                .get(&talk.world)
                .and_then(|world| world.crisis.clone()),
        }
    }

    /// A stored line as the person in this seat sees it. The caller sets `is_withheld`, which needs the store.
    pub(super) fn convert_line(&self, named: &NamedTalkLine) -> ParlorLine {
        let line = &named.line;
        // A chat stores no name for its person, so their own lines get the one that they have there now.
        let own_name = self
            .name_in_chat
            .as_ref()
            .filter(|_| line.seat == self.seat && named.from == NAMELESS);
        let help = ShownHelp::with_line(self.crisis.as_deref(), self.seat, line);

        let (standing, withdrawn): (Vec<_>, Vec<_>) = line
            .changes
            .plot
            .actions()
            .partition(|action| action.withdrawn_in.is_none());
        let actions = standing.into_iter().map(|action| CharacterAction {
            id: action.id.0,
            character: action.character.to_string(),
            name: action.name.clone(),
            arguments: action.arguments.clone(),
        });

        ParlorLine {
            id: line.id.0,
            order: line.order,
            from: own_name.unwrap_or(&named.from).to_string(),
            text: line.text.clone(),
            at: line.at.into(),
            is_by_character: line.is_by_character(),
            is_narration: line.is_narration(),
            is_whisper: line.whisper,
            is_deleted: line.changes.deleted,
            is_fallback: line.fallback,
            is_truncated: line.changes.is_cut_off(),
            is_unmatched: line.changes.is_unmatched(),
            is_withheld: false,
            told: line.changes.plot.told_ids(),
            actions: actions.collect(),
            withdrawn_actions: withdrawn.iter().map(|action| action.id.0).collect(),
            help: help.map(|help| help.text),
        }
    }
}
