//! A turn that is about to be taken in a stored talk: who speaks, who listens, and from which lines.

use parlor_engine::rooms::Hearers;
use parlor_model::talks::plot::Playthrough;
use parlor_model::talks::talk::{Privacy, RoomTurn, SeatNumber, Talk, TalkLine, TalkMember};
use parlor_model::text::likeness::look_alike;
use parlor_model::text::nameless::NAMELESS;
use parlor_model::{LineCare, MessageId, Name};
use parlor_ports::memories::Acquaintance;
use parlor_runtime::WorldRuntime;
use parlor_services::dialect::ChatModel;
use parlor_world::file::DangerCheck;
use parlor_world::{Character, World};
use std::sync::Arc;
use uuid::Uuid;

/// How many of a world's characters have their names guarded in a talk that they are not in.
const GUARDED_CAST_MAX: usize = 200;

pub struct TurnContext<'a> {
    pub talk: &'a Talk,
    pub turn: &'a RoomTurn,
    pub speaker: &'a TalkMember,
    pub character: Arc<Character>,
    /// The seats that can hear the turn, including the speaker's.
    pub audience: Vec<SeatNumber>,
}

/// The lines of its own talk that a character answers from. None is deleted.
pub struct TalkHistory {
    /// The latest lines, oldest first, and then the one to answer or continue. For a model, that one is put back into its
    /// place once the rules that look at the last line have been applied.
    pub lines: Vec<TalkLine>,
    /// The id of the line that is being written.
    pub answer: MessageId,
    /// The character does not know the lines with this order or a higher one.
    pub before: u32,
    /// How many of the talk's first lines were not read.
    pub unread: u32,
    /// True if `lines` begin where the talk does, after its greeting.
    pub is_whole: bool,
    /// True if the asker has had the character forget the talk's first line, and so its greeting.
    pub is_beginning_forgotten: bool,
    /// True if lines that were said aloud are left out, because a listener must not learn them.
    pub omits_private_lines: bool,
    /// True if the prompt is only shown to somebody, so that no model must be asked to summarize for it.
    pub is_only_viewed: bool,
    /// The care that the answer must show, regardless of what `lines` contain.
    pub care: Option<LineCare>,
    /// The playthrough of the person who asks.
    pub playthrough: Arc<Playthrough>,
}

impl TalkHistory {
    /// How private the greeting makes the answer, or `None` if no greeting comes before these lines.
    pub fn greeting_privacy(&self, context: &TurnContext<'_>) -> Option<Privacy> {
        if !self.is_whole || self.is_beginning_forgotten {
            return None;
        }
        context.talk.greeting_privacy(&context.audience)
    }
}

impl TurnContext<'_> {
    pub fn hearers(&self) -> Hearers<'_> {
        Hearers {
            talk: self.talk,
            seats: &self.audience,
        }
    }

    /// The account of the person in a seat.
    pub fn account_at(&self, seat: SeatNumber) -> Option<Uuid> {
        self.talk.member(seat)?.account
    }

    /// The name of the talk's owner.
    pub fn player(&self) -> Option<Name> {
        self.talk
            .person(self.talk.owner)
            .map(|owner| owner.name.clone())
    }

    /// The accounts of the people who will hear it.
    pub fn listeners(&self) -> Vec<Uuid> {
        self.audience
            .iter()
            .filter_map(|seat| self.account_at(*seat))
            .collect()
    }

    /// The speaker's acquaintance with a person.
    pub fn acquaintance(&self, person: Uuid) -> Acquaintance {
        Acquaintance {
            owner: person,
            world: self.talk.world.clone(),
            character: self.character.slug.clone(),
        }
    }

    /// False for deleted lines, and for lines heard by an earlier character with the same slug.
    pub fn is_own_memory(&self, line: &TalkLine) -> bool {
        !line.changes.deleted && self.character.since.is_none_or(|since| since <= line.at)
    }

    /// The names that a line in this talk could impersonate, whether or not their owners are present.
    pub fn guarded_names(&self, world: &World) -> Vec<Name> {
        let members = self.talk.members.iter().map(|member| &member.name);
        let cast = world.public_cast().take(GUARDED_CAST_MAX);
        members
            .chain(cast.map(|character| &character.name))
            .cloned()
            .collect()
    }
}

/// A chat as its character sees it. `own_name` is the name of the owner's account.
pub fn chat_for_prompts(mut chat: Talk, character: &Character, own_name: Option<&str>) -> Talk {
    chat.fill_in_owner_name(own_name);
    let name = character.name_in_talks();
    for member in &mut chat.members {
        if !member.is_person() {
            member.name = name.clone();
        } else if look_alike(&member.name, &name) {
            // A person with the character's own name would be mistaken for it.
            member.name = NAMELESS.into();
        }
    }
    chat
}

/// The character in a seat, under the name that they have there.
pub fn character_at(
    runtime: &WorldRuntime,
    talk: &Talk,
    member: &TalkMember,
) -> Option<Arc<Character>> {
    Some(
        runtime
            .engine
            .rooms()?
            .character(talk, member)?
            .with_name(&member.name),
    )
}

/// The language model that speaks for a character, if one does.
pub fn chat_model<'a>(
    runtime: &'a WorldRuntime,
    character: &Character,
) -> Option<&'a dyn ChatModel> {
    runtime.dialect_of(character)?.chat_model(character)
}

/// The model that is asked about dangers in the lines to this character, if its world asks one.
pub fn danger_model<'a>(
    runtime: &'a WorldRuntime,
    character: &Character,
) -> Option<&'a dyn ChatModel> {
    let world = runtime.engine.world();
    if world.crisis.is_none() || world.danger_check == DangerCheck::Never {
        return None;
    }
    chat_model(runtime, character)
}

/// True if a character's script needs memories to answer this line.
pub fn needs_memories(runtime: &WorldRuntime, character: &Character, line: &str) -> bool {
    runtime
        .dialect_of(character)
        .is_some_and(|dialect| dialect.needs_memories(character, line))
}
