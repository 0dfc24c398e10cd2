//! What a character recalls in a room beyond the lines in its prompt: older lines, lines from the asker's other
//! rooms, gossip, and a person's notes.
//!
//! A line from another room is recalled only if every person listening has heard it or is its subject.

use super::RoomHost;
use super::forgetting::Forgetting;
use super::turn::TurnContext;
use crate::chat::off_thread::off_thread;
use chrono::{DateTime, Utc};
use parlor_engine::rooms::{GOSSIP_LINES_MAX, RoomRules};
use parlor_model::past_talks::{KnownWords, PastTalks};
use parlor_model::recallable::{LineInTalk, is_recallable, recallable_notes, retain_recallable};
use parlor_model::room::{Room, RoomLine, SeatNumber};
use parlor_model::world::PeopleMemory;
use parlor_model::{
    ConversationId, LineChanges, MessageId, MessageKind, Name, Prompt, PromptLine, Recollection,
    SessionLine, SpeakerRole, World,
};
use parlor_ports::PortResult;
use parlor_ports::memories::{Acquaintance, HeardLineFilter};
use parlor_ports::store::Store;
use std::collections::HashSet;
use uuid::Uuid;

/// How many of the asker's latest rooms with the character are searched, and how many of the latest lines of each.
const OTHER_ROOMS_MAX: u32 = 20;
const OTHER_LINES_MAX: u32 = 500;
/// Bytes of text read from all of them. They share it evenly, so that a flood in one crowds out no other.
const OTHER_BYTES_MAX: u32 = 2 << 20;
/// How many of the latest pieces of gossip a character always recalls, whatever is being said.
const GOSSIP_MAX: usize = 2;

/// A line that a character heard.
#[derive(Clone)]
struct PastRoomLine {
    room: ConversationId,
    from: Name,
    /// The person who said it, or because of whom it was said.
    account: Option<Uuid>,
    /// For gossip: the line that it passes on.
    passes_on: Option<MessageId>,
    /// True for gossip that the character was told.
    is_hearsay: bool,
    line: SessionLine,
}

/// The lines that come to a character's mind, each list best first.
struct RecalledLines {
    /// Those relevant to the line being answered, and gossip.
    relevant: Vec<PastRoomLine>,
    /// What the person addressed has said about themselves.
    disclosures: Vec<Recollection>,
}

/// A search of one person's rooms with a character.
struct RoomSearch<'a> {
    of: &'a Acquaintance,
    /// The turn that it is for; `None` for the person's notebook.
    turn: Option<&'a TurnContext<'a>>,
    /// The people who will hear what is recalled.
    listeners: Vec<Uuid>,
    /// Older lines were heard by an earlier character with the same slug.
    character_since: Option<DateTime<Utc>>,
}

/// Adds memories to a prompt. `heard` holds the lines that the character heard in this room, oldest first; those
/// `in_sight` are in the prompt already.
pub(super) async fn add_to_prompt(
    host: &RoomHost,
    world: &World,
    context: &TurnContext<'_>,
    heard: Vec<RoomLine>,
    in_sight: HashSet<MessageId>,
    prompt: &mut Prompt,
) -> PortResult<()> {
    let store = &**host.store();
    let (room, turn) = (context.room, context.turn);
    let of_this_room = |line| PastRoomLine::of(room, line, turn.speaker);
    let mut lines: Vec<_> = heard.into_iter().map(of_this_room).collect();
    if world.memory.people == PeopleMemory::Always {
        lines.extend(of_other_rooms(store, context).await?);
        prompt.chat.get_or_insert_default().summary = notes(store, world, context).await?;
    }
    if lines.iter().all(|past| in_sight.contains(&past.line.id)) {
        return Ok(());
    }
    let people = lines.iter().filter_map(|past| past.account).collect();
    let forgetting = Forgetting::load(store, context, people).await?;
    lines.retain(|past| !forgetting.covers(past.account, past.line.at));
    let names = room.names_of(&turn.audience);
    let said = context.cause.text.clone();
    let person = context.account_at(turn.to);
    let phrases = world.crisis_phrases.clone();
    let known = host.known_words.clone();
    let recalled = off_thread(move || {
        retain_recallable(&phrases, &mut lines, PastRoomLine::in_talk);
        lines.retain(|past| !in_sight.contains(&past.line.id));
        choose(&known, lines, &said, person, &names)
    });
    let recalled = recalled.await?;
    let mut relevant = Vec::new();
    for past in &recalled.relevant {
        if has_recallable_origin(store, world, &forgetting, past).await? {
            relevant.push(past.recollection());
        }
    }
    prompt.recalled.splice(..0, relevant);
    prompt.chat.get_or_insert_default().disclosures = recalled.disclosures;
    Ok(())
}

impl RoomHost {
    /// What a person has said about themselves in rooms, as the character recalls it when alone with them.
    pub(super) async fn told(&self, of: &Acquaintance) -> PortResult<Vec<String>> {
        let Some(world) = self.runner.worlds().get(&of.world) else {
            return Ok(Vec::new());
        };
        let search = RoomSearch {
            of,
            turn: None,
            listeners: vec![of.owner],
            character_since: world.character(&of.character).and_then(|me| me.since),
        };
        let mut lines = search.lines(&**self.store()).await?;
        let person = Some(of.owner);
        let known = self.known_words.clone();
        off_thread(move || {
            retain_recallable(&world.crisis_phrases, &mut lines, PastRoomLine::in_talk);
            let told = choose(&known, lines, "", person, &[])
                .disclosures
                .into_iter();
            told.map(|told| told.line.text).collect()
        })
        .await
    }
}

/// What the person addressed has saved in the notebook, if no other person listens.
async fn notes(store: &dyn Store, world: &World, context: &TurnContext<'_>) -> PortResult<String> {
    let addressed = context.account_at(context.turn.to);
    let Some(person) = addressed.filter(|person| context.listeners() == [*person]) else {
        return Ok(String::new());
    };
    let memory = store.memory(&context.acquaintance(person)).await?;
    Ok(recallable_notes(&world.crisis_phrases, &memory.notes))
}

async fn of_other_rooms(
    store: &dyn Store,
    context: &TurnContext<'_>,
) -> PortResult<Vec<PastRoomLine>> {
    let Some(asker) = context.account_at(context.turn.asker) else {
        return Ok(Vec::new());
    };
    let search = RoomSearch {
        of: &context.acquaintance(asker),
        turn: Some(context),
        listeners: context.listeners(),
        character_since: context.me.since,
    };
    search.lines(store).await
}

impl RoomSearch<'_> {
    /// The lines said since the person had the character forget, oldest first for each room.
    async fn lines(&self, store: &dyn Store) -> PortResult<Vec<PastRoomLine>> {
        let mut ids = store.shared_rooms(self.of, OTHER_ROOMS_MAX + 1).await?;
        ids.retain(|id| self.turn.is_none_or(|context| context.room.id != *id));
        ids.truncate(OTHER_ROOMS_MAX as usize);
        let Ok(count @ 1..) = u32::try_from(ids.len()) else {
            return Ok(Vec::new());
        };
        let forgotten_until = store.memory(self.of).await?.since;
        let is_known = |line: &RoomLine| {
            let is_theirs = self.character_since.is_none_or(|since| since <= line.at);
            is_theirs && !line.changes.deleted && line.at > forgotten_until
        };
        let mut found = Vec::new();
        for id in ids {
            let Some(mut room) = store.room(id).await? else {
                continue;
            };
            if let Some(context) = self.turn {
                RoomRules::name_as_in(&mut room, context.room);
            }
            let Some(filter) = self.filter(&room, OTHER_BYTES_MAX / count) else {
                continue;
            };
            let lines = store.heard_lines(&filter).await?;
            let known = lines.into_iter().filter(is_known);
            found.extend(known.map(|line| PastRoomLine::of(&room, line, filter.character)));
        }
        Ok(found)
    }

    /// Which lines of a room may be recalled; `None` if the character or a listener has no part in it.
    fn filter(&self, room: &Room, bytes_max: u32) -> Option<HeardLineFilter> {
        let character = room.members.iter().find(|member| {
            let slug = member.character.as_ref().map(|me| &me.slug);
            match self.turn {
                Some(context) => member.character == context.speaker.character,
                None => slug == Some(&self.of.character),
            }
        })?;
        let seats = self.listeners.iter().map(|person| room.seat_of(*person));
        Some(HeardLineFilter {
            room: room.id,
            character: character.seat,
            listeners: seats.collect::<Option<_>>()?,
            gossip_about: match self.listeners.as_slice() {
                [only] => vec![*only],
                _ => Vec::new(),
            },
            before: u32::MAX,
            lines_max: OTHER_LINES_MAX,
            bytes_max,
        })
    }
}

/// False for gossip that goes back to a line which may not be recalled: its own words need not show that.
async fn has_recallable_origin(
    store: &dyn Store,
    world: &World,
    forgetting: &Forgetting,
    past: &PastRoomLine,
) -> PortResult<bool> {
    let mut next = past.passes_on;
    for _ in 0..GOSSIP_LINES_MAX {
        let Some(id) = next else {
            break;
        };
        let origin = store.room_line(past.room, id).await?.filter(|line| {
            !line.changes.deleted
                && !forgetting.covers(line.account, line.at)
                && is_recallable(&world.crisis_phrases, &line.text)
        });
        let Some(origin) = origin else {
            return Ok(false);
        };
        next = origin.passes_on;
    }
    Ok(next.is_none())
}

fn choose(
    known: &KnownWords,
    mut lines: Vec<PastRoomLine>,
    said: &str,
    person: Option<Uuid>,
    names: &[Name],
) -> RecalledLines {
    lines.sort_by_key(|past| past.line.at);
    let names: Vec<_> = names.iter().map(Name::as_str).collect();
    let talks = PastTalks::with(known, lines.iter().map(|past| &past.line));
    let with_speaker =
        |line: &SessionLine| lines.iter().find(|past| std::ptr::eq(&past.line, line));
    let relevant = talks.recall(said, &names).into_iter();
    let mut chosen: Vec<_> = relevant.filter_map(with_speaker).collect();
    let gossip = lines.iter().rev().filter(|past| past.is_hearsay);
    for hearsay in gossip.take(GOSSIP_MAX) {
        if chosen.iter().all(|past| past.line.id != hearsay.line.id) {
            chosen.push(hearsay);
        }
    }
    let theirs = lines.iter().filter(|past| {
        past.line.role == SpeakerRole::User && person.is_some() && past.account == person
    });
    let theirs = PastTalks::with(known, theirs.map(|past| &past.line));
    let disclosures = theirs.disclosures().into_iter().filter_map(with_speaker);
    RecalledLines {
        relevant: chosen.into_iter().cloned().collect(),
        disclosures: disclosures.map(PastRoomLine::recollection).collect(),
    }
}

impl PastRoomLine {
    fn of(room: &Room, line: RoomLine, listener: SeatNumber) -> Self {
        Self {
            room: room.id,
            from: room.name_of(line.seat),
            account: line.account,
            passes_on: line.passes_on,
            is_hearsay: line.passes_on.is_some() && line.seat != listener,
            line: SessionLine {
                id: line.id,
                order: line.order,
                role: line.role,
                text: line.text,
                fallback: line.fallback,
                at: line.at,
                changes: LineChanges::default(),
            },
        }
    }

    fn in_talk(&self) -> LineInTalk<'_> {
        LineInTalk {
            talk: self.room,
            person: self.account.filter(|_| self.passes_on.is_none()),
            line: &self.line,
        }
    }

    fn recollection(&self) -> Recollection {
        Recollection {
            line: PromptLine {
                from: self.from.clone(),
                text: self.line.text.clone(),
                kind: MessageKind::Line,
                sentiment: 0.0,
            },
            at: self.line.at,
        }
    }
}
