//! Decides which parts of a prompt a person may read. A part is shown only if they are known to be allowed all of it.

use parlor_model::talks::talk::{SeatNumber, Talk};
use parlor_world::Prompt;
use parlor_world::prompt::PromptPartKind;
use uuid::Uuid;

/// One person's standing towards the prompt of an answer to them.
pub(super) struct PromptSight<'a> {
    pub(super) room: &'a Talk,
    pub(super) prompt: &'a Prompt,
    pub(super) account: Uuid,
    pub(super) seat: SeatNumber,
    pub(super) is_operator: bool,
    /// True if they are in the audience of every line of the history.
    pub(super) has_heard_all: bool,
}

type Permission = Result<(), &'static str>;

fn only_if(is_allowed: bool, reason: &'static str) -> Permission {
    if is_allowed { Ok(()) } else { Err(reason) }
}

impl PromptSight<'_> {
    /// Checks that the person may read this part. The error is the reason that they are shown instead.
    pub(super) fn may_read(&self, kind: PromptPartKind) -> Permission {
        use PromptPartKind as Kind;
        match kind {
            Kind::Instructions
            | Kind::Character
            | Kind::Scenario
            | Kind::Examples
            | Kind::Reminder => self.may_read_card(),
            // Which entries are there, and the mood, both follow from the lines.
            Kind::Lore => self.may_read_card().and(self.may_read_conversation()),
            Kind::Conversation | Kind::Situation => self.may_read_conversation(),
            Kind::Personas => self.may_read_personas(),
            Kind::Company => Ok(()),
            Kind::Story => self.may_read_conversation().and(self.may_read_story()),
            Kind::Memories => self.may_read_memories(),
            Kind::AuthorsNote => only_if(
                self.room.owner == self.account,
                "Only the talk's owner reads its note.",
            ),
            Kind::Recollections => Err("These are conversations that you had no part in."),
            Kind::Facts => Err("This may hold secrets of the world."),
        }
    }

    fn may_read_card(&self) -> Permission {
        match self.prompt.speaker.owner {
            Some(owner) => only_if(
                owner == self.account,
                "Only the person who made the character reads their card.",
            ),
            None => only_if(
                self.is_operator,
                "Only whoever runs this server reads the texts of its characters.",
            ),
        }
    }

    fn may_read_conversation(&self) -> Permission {
        only_if(
            self.has_heard_all && self.room.has_heard_greeting(self.account),
            "This may draw on lines that you didn't hear.",
        )
    }

    fn may_read_story(&self) -> Permission {
        let own_name = self.room.name_of(self.seat);
        let mut stories = self.prompt.chat.iter().map(|chat| &chat.memories.recap);
        only_if(
            !stories.any(|story| story.missed_by.contains(&own_name)),
            "This may draw on lines that you didn't hear.",
        )
    }

    fn may_read_personas(&self) -> Permission {
        let own_name = self.room.name_of(self.seat);
        let are_own = self
            .prompt
            .chat
            .iter()
            .flat_map(|chat| &chat.personas)
            .all(|persona| persona.name == own_name || persona.description.is_empty());
        only_if(are_own, "This includes somebody else's persona.")
    }

    /// A line of another talk is recalled only if every person who listens heard it. A line of this talk may be
    /// recalled without that, and then has a mark that says who missed it.
    fn may_read_memories(&self) -> Permission {
        let own_name = self.room.name_of(self.seat);
        let has_missed_some = self
            .prompt
            .chat
            .iter()
            .flat_map(|chat| chat.memories.marks.values())
            .any(|mark| mark.missed_by.contains(&own_name));
        only_if(
            self.room.has_had_only_person(self.account) && !has_missed_some,
            "This may include memories of other people, or lines that you didn't hear.",
        )
    }
}
