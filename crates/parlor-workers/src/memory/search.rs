//! Finds the lines of a person's other talks that a character may recall.
//!
//! - What was said between the two of them, in a chat, a whisper or a room for two, is found only while they are alone.
//! - Another line is found if every person who listens has heard it, and gossip if its subject listens and no other.
//! - A branch, the talk that it comes from and the other branches of that talk know nothing of each other.

use super::remembered_line::RememberedLine;
use crate::turn::TurnContext;
use chrono::{DateTime, Utc};
use parlor_engine::rooms::RoomRules;
use parlor_model::nameless::NAMELESS;
use parlor_model::past_talks::{LINES_MAX, PAST_BYTES_MAX};
use parlor_model::room::{Room, RoomLine};
use parlor_model::{ConversationId, Name, SpeakerRole, World};
use parlor_ports::PortResult;
use parlor_ports::memories::{Acquaintance, HeardLineFilter};
use parlor_ports::sessions::SessionFilter;
use parlor_ports::store::Store;
use std::collections::{HashMap, HashSet};
use uuid::Uuid;

/// How many of the person's latest chats with the character are searched.
const CHATS_MAX: u32 = 500;
/// The same for rooms, and how many of the latest lines of each.
const ROOMS_MAX: u32 = 20;
const ROOM_LINES_MAX: u32 = 500;
/// Bytes of text read from all rooms. They share it evenly, so that a flood in one crowds out no other.
const ROOM_BYTES_MAX: u32 = 2 << 20;

pub(super) struct MemorySearch<'a> {
    of: &'a Acquaintance,
    /// The turn that it is for; `None` for the person's notebook.
    turn: Option<&'a TurnContext<'a>>,
    /// The people who will hear what is recalled.
    listeners: Vec<Uuid>,
    /// True if the person and the character are by themselves.
    is_alone: bool,
    /// The person has had everything until then forgotten.
    forgotten_until: DateTime<Utc>,
    /// Older lines were heard by an earlier character with the same slug.
    character_since: Option<DateTime<Utc>>,
}

pub(super) struct FoundLines {
    /// Oldest first for each talk.
    pub(super) lines: Vec<RememberedLine>,
    /// When the first line was said that a related talk has, and this one has not.
    pub(super) branched_off_at: Option<DateTime<Utc>>,
}

/// The lines of other talks, and the talks that each of those descends from.
#[derive(Default)]
struct OtherTalks {
    lines: Vec<RememberedLine>,
    ancestors: HashMap<ConversationId, Vec<ConversationId>>,
}

impl<'a> MemorySearch<'a> {
    pub(super) fn for_turn(
        of: &'a Acquaintance,
        context: &'a TurnContext<'a>,
        forgotten_until: DateTime<Utc>,
    ) -> Self {
        Self {
            of,
            turn: Some(context),
            listeners: context.listeners(),
            is_alone: context.confidant() == Some(of.owner),
            forgotten_until,
            character_since: context.me.since,
        }
    }

    pub(super) fn for_notebook(
        of: &'a Acquaintance,
        world: &World,
        forgotten_until: DateTime<Utc>,
    ) -> Self {
        Self {
            of,
            turn: None,
            listeners: vec![of.owner],
            is_alone: true,
            forgotten_until,
            character_since: world.character(&of.character).and_then(|me| me.since),
        }
    }

    /// True if chats are searched. Somebody's own companion was in none: those are with its kind.
    pub(super) fn has_chats(&self) -> bool {
        let speaker = self.turn.and_then(|turn| turn.speaker.character.as_ref());
        self.is_alone && speaker.is_none_or(|me| me.companion.is_none())
    }

    /// Adds what may be recalled to `own`, the lines that were read of the turn's own talk.
    pub(super) async fn beside(
        &self,
        store: &dyn Store,
        mut own: Vec<RememberedLine>,
    ) -> PortResult<FoundLines> {
        let mut others = OtherTalks::default();
        if self.has_chats() {
            let first = own.first().map_or(0, |past| past.line.order);
            let older = self.read_chats(store, first, &mut others).await?;
            own.splice(..0, older);
        }
        self.read_rooms(store, &mut others).await?;
        let branched_off_at = self
            .turn
            .and_then(|turn| others.drop_related(turn.room, &own));
        let mut lines = others.lines;
        lines.append(&mut own);
        Ok(FoundLines {
            lines,
            branched_off_at,
        })
    }

    fn is_known(&self, line: &RoomLine) -> bool {
        let is_theirs = self.character_since.is_none_or(|since| since <= line.at);
        is_theirs && !line.changes.deleted && line.at > self.forgotten_until
    }

    /// Returns the lines of the turn's own chat that come before the order `first`.
    async fn read_chats(
        &self,
        store: &dyn Store,
        first: u32,
        others: &mut OtherTalks,
    ) -> PortResult<Vec<RememberedLine>> {
        let past = store.past_lines(self.of, self.forgotten_until, LINES_MAX, PAST_BYTES_MAX);
        let past = past.await?;
        let here = self.turn.map(|context| context.room);
        let is_here = |talk| here.is_some_and(|room| room.id == talk);
        if past.iter().any(|(talk, _)| !is_here(*talk)) {
            let filter = SessionFilter {
                owner: self.of.owner,
                with: Some((self.of.world.clone(), self.of.character.clone())),
            };
            let chats = store.sessions(&filter, None, CHATS_MAX).await?.items;
            let lineages = chats.into_iter().map(|chat| (chat.id, chat.branched_from));
            others.ancestors.extend(lineages);
        }
        let mut older = Vec::new();
        for (talk, line) in past {
            let line = RoomLine::of_chat(line, self.of.owner);
            let ancestors = match here.filter(|_| is_here(talk)) {
                Some(room) => Some(&room.state.branched_from),
                None => others.ancestors.get(&talk),
            };
            let Some(ancestors) = ancestors.filter(|_| self.is_known(&line)) else {
                continue;
            };
            let past = RememberedLine {
                talk,
                from: self.name_in_chat(line.role),
                is_own: line.role == SpeakerRole::Ai,
                is_in_branch: !ancestors.is_empty(),
                line,
            };
            if !is_here(talk) {
                others.lines.push(past);
            } else if past.line.order < first {
                older.push(past);
            }
        }
        Ok(older)
    }

    /// The two go by the names that they have now.
    fn name_in_chat(&self, role: SpeakerRole) -> Name {
        match (self.turn, role) {
            (Some(context), SpeakerRole::Ai) => context.me.name.clone(),
            (Some(context), SpeakerRole::User) => context.room.name_of(context.turn.to),
            (None, _) => NAMELESS.into(),
        }
    }

    async fn read_rooms(&self, store: &dyn Store, others: &mut OtherTalks) -> PortResult<()> {
        let mut ids = store.shared_rooms(self.of, ROOMS_MAX + 1).await?;
        ids.retain(|id| self.turn.is_none_or(|context| context.room.id != *id));
        ids.truncate(ROOMS_MAX as usize);
        let Ok(count @ 1..) = u32::try_from(ids.len()) else {
            return Ok(());
        };
        for id in ids {
            let Some(mut room) = store.room(id).await? else {
                continue;
            };
            if let Some(context) = self.turn {
                RoomRules::name_as_in(&mut room, context.room);
            }
            let Some(filter) = self.filter(&room, ROOM_BYTES_MAX / count) else {
                continue;
            };
            let lines = store.heard_lines(&filter).await?.into_iter();
            let known = lines
                .filter(|line| self.is_known(line) && (self.is_alone || !is_confided(&room, line)));
            let past = known.map(|line| RememberedLine::of(&room, line, filter.character));
            others.lines.extend(past);
            others.ancestors.insert(id, room.state.branched_from);
        }
        Ok(())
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
            lines_max: ROOM_LINES_MAX,
            bytes_max,
        })
    }
}

/// True for a line that only a person and a character have heard.
fn is_confided(room: &Room, line: &RoomLine) -> bool {
    let is_between_two = line.audience.len() <= 2 && line.passes_on.is_none();
    is_between_two || room.is_from_chat(line)
}

impl OtherTalks {
    /// Drops the talks that are related to `room`. Returns when the first of their lines was said that it lacks.
    fn drop_related(&mut self, room: &Room, own: &[RememberedLine]) -> Option<DateTime<Utc>> {
        let is_family = |talk| talk == room.id || room.state.branched_from.contains(&talk);
        let lineages = self.ancestors.iter();
        let related = lineages.filter(|(talk, ancestors)| {
            is_family(**talk) || ancestors.iter().copied().any(is_family)
        });
        let mut related: HashSet<_> = related.map(|(talk, _)| *talk).collect();
        // Earlier releases stored branches without their ancestors. A copy has the id and the time of its line.
        let key = |past: &RememberedLine| (past.line.id, past.line.at);
        let own: HashSet<_> = own.iter().map(key).collect();
        let copies = self.lines.iter().filter(|past| own.contains(&key(past)));
        let copies = copies.filter(|past| past.line.role == SpeakerRole::User);
        related.extend(copies.map(|past| past.talk));
        let dropped = self
            .lines
            .extract_if(.., |past| related.contains(&past.talk));
        let lacking = dropped.filter(|past| !past.is_in_branch && !own.contains(&key(past)));
        lacking.map(|past| past.line.at).min()
    }
}
