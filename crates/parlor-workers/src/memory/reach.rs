//! Decides which lines may be recalled. A character recalls a line only if it witnessed the line
//! and every current listener may hear it.
//!
//! - A line of the current talk may be recalled if [`Hearers`] allows it.
//! - A line of another talk may be recalled if all current listeners heard it. Gossip may be
//!   recalled if the person it is about is the only person listening.
//! - A branch, its source and the source's other branches recall nothing from each other.
//! - Nothing is recalled from a time that the person has abandoned by loading a save.

use super::branches::RelatedTalks;
use super::forgetting::Forgetting;
use super::search::{CurrentTalk, MemorySearch};
use super::written::written_index;
use crate::past_cache::{PastSnapshot, PastSource};
use parlor_engine::rooms::{Hearers, RoomRules};
use parlor_model::nameless::NAMELESS;
use parlor_model::past_talks::{FoundLine, LineIndex, RecallScope};
use parlor_model::prompt::{HearingMark, MemorySource};
use parlor_model::room::{CHARACTER_SEAT, NARRATOR, Privacy, Room, RoomLine, SeatNumber};
use parlor_ports::PortResult;
use parlor_ports::memories::PersonMemory;
use parlor_ports::store::Store;
use std::cell::OnceCell;
use std::sync::Arc;

/// The data that was loaded for a search.
pub(super) struct MemoryReading {
    pub(super) search: MemorySearch,
    pub(super) memory: PersonMemory,
    pub(super) forgetting: Forgetting,
}

impl MemoryReading {
    pub(super) async fn load(
        store: &dyn Store,
        search: MemorySearch,
        memory: PersonMemory,
        sources: &[PastSource],
    ) -> PortResult<Self> {
        let rooms = snapshots(sources)
            .await
            .into_iter()
            .filter_map(|snapshot| snapshot.room);
        let rooms: Vec<_> = rooms.collect();
        let members = rooms.iter().flat_map(|room| &room.members);
        let people = members
            .filter_map(|member| member.account)
            .chain(search.person)
            .collect();

        let forgetting =
            Forgetting::load(store, &search.world.name, &search.character, people).await?;
        Ok(Self {
            search,
            memory,
            forgetting,
        })
    }
}

pub(super) async fn snapshots(sources: &[PastSource]) -> Vec<PastSnapshot> {
    let mut snapshots = Vec::new();
    for source in sources {
        snapshots.push(source.snapshot().await);
    }
    snapshots
}

/// What an index holds.
enum SourceKind {
    /// What the person has written into the notebook.
    Written,
    Chats,
    /// The current room.
    Here,
    Room(Box<OtherRoom>),
}

struct OtherRoom {
    room: Arc<Room>,
    character: SeatNumber,
    /// The current listeners' seats in that room, with `None` for a character who has no seat
    /// there.
    listeners: Vec<Option<SeatNumber>>,
    /// A copy of the room whose members have the names that they have in the current talk.
    renamed: OnceCell<Room>,
}

pub(super) struct MemoryReach<'a> {
    pub(super) reading: &'a MemoryReading,
    pub(super) related: RelatedTalks,
    indexes: Vec<Arc<LineIndex>>,
    kinds: Vec<SourceKind>,
}

impl<'a> MemoryReach<'a> {
    /// The index of what the person has written.
    pub(super) const WRITTEN: usize = 0;

    pub(super) fn new(reading: &'a MemoryReading, snapshots: Vec<PastSnapshot>) -> Self {
        let search = &reading.search;
        let (mut indexes, mut kinds): (Vec<_>, Vec<_>) = snapshots
            .into_iter()
            .filter_map(|snapshot| Some((snapshot.index, SourceKind::of(search, snapshot.room)?)))
            .unzip();
        let current = search.current_talk.as_ref();
        let related = current
            .map(|current| RelatedTalks::of(&current.room, &indexes))
            .unwrap_or_default();

        indexes.insert(
            Self::WRITTEN,
            Arc::new(written_index(
                search,
                &reading.memory,
                &reading.forgetting,
                &related,
            )),
        );
        kinds.insert(Self::WRITTEN, SourceKind::Written);

        Self {
            reading,
            related,
            indexes,
            kinds,
        }
    }

    pub(super) fn indexes(&self) -> Vec<&LineIndex> {
        self.indexes.iter().map(Arc::as_ref).collect()
    }

    /// Returns who said a line, under their current name.
    pub(super) fn source_of(&self, found: FoundLine<'_>) -> MemorySource {
        let seat = found.indexed.line.seat;
        let current = self.reading.search.current_talk.as_ref();
        match (&self.kinds[found.source], current) {
            (SourceKind::Written, _) => MemorySource::Notebook,
            _ if found.indexed.line.is_narration() => MemorySource::Heard(NARRATOR.into()),
            (SourceKind::Chats, _) if seat == CHARACTER_SEAT => MemorySource::Own,
            (SourceKind::Chats, Some(current)) => MemorySource::Heard(current.addressee.clone()),
            (SourceKind::Here, Some(current)) if seat == current.speaker => MemorySource::Own,
            (SourceKind::Here, Some(current)) => MemorySource::Heard(current.room.name_of(seat)),
            (SourceKind::Chats | SourceKind::Here, None) => MemorySource::Heard(NAMELESS.into()),
            (SourceKind::Room(other), _) if seat == other.character => MemorySource::Own,
            (SourceKind::Room(other), _) => {
                MemorySource::Heard(other.renamed(current).name_of(seat))
            }
        }
    }

    /// Returns how private an answer becomes by using this line, and a mark if some listeners did
    /// not hear it.
    pub(super) fn hearing_of(&self, found: FoundLine<'_>) -> (Privacy, Option<HearingMark>) {
        let line = &found.indexed.line;
        match (&self.kinds[found.source], &self.reading.search.current_talk) {
            (SourceKind::Here, Some(current)) => {
                (hearers(current).privacy(line), hearers(current).mark(line))
            }
            _ => (Privacy::Confided, None),
        }
    }

    fn is_known_here(&self, current: &CurrentTalk, line: &RoomLine) -> bool {
        let has_heard = |seat: &SeatNumber| line.audience.contains(seat);
        let listens = |person| self.reading.search.listeners.contains(&person);
        let is_shared = hearers(current).may_hear(line);
        let is_gossip_about_absent = line.passes_on.is_some() && !line.account.is_some_and(listens);
        line.order < current.before
            && has_heard(&current.speaker)
            && is_shared
            && !is_gossip_about_absent
    }

    fn is_known_from(&self, other: &OtherRoom, line: &RoomLine) -> bool {
        let search = &self.reading.search;
        let has_heard = |seat: &SeatNumber| line.audience.contains(seat);
        let may_hear = match line.passes_on {
            Some(_) => search.listeners == line.account.as_slice(),
            None => other
                .listeners
                .iter()
                .all(|seat| seat.as_ref().is_some_and(has_heard)),
        };
        has_heard(&other.character) && may_hear
    }
}

fn hearers(current: &CurrentTalk) -> Hearers<'_> {
    Hearers {
        room: &current.room,
        seats: &current.audience,
    }
}

impl RecallScope for MemoryReach<'_> {
    fn may_recall(&self, found: FoundLine<'_>) -> bool {
        let MemoryReading {
            search, forgetting, ..
        } = self.reading;
        let line = &found.indexed.line;
        let current = search
            .current_talk
            .as_ref()
            .filter(|current| current.room.id == found.talk.id);
        let is_from_unrelated = || {
            let is_since = search
                .person
                .is_some_and(|person| line.at > forgetting.until(person));
            is_since && !self.related.contains(found.talk.id)
        };

        let is_known = match (&self.kinds[found.source], current) {
            (SourceKind::Written, _) => return true,
            (_, Some(current)) => self.is_known_here(current, line),
            (SourceKind::Chats, None) => search.has_chats() && is_from_unrelated(),
            (SourceKind::Room(other), None) => {
                self.is_known_from(other, line) && is_from_unrelated()
            }
            (SourceKind::Here, None) => false,
        };

        let is_forgotten = |origin| forgetting.covers_origin(line, origin);
        is_known
            && !search.playthrough.has_abandoned(line.at)
            && search.character_since.is_none_or(|since| since <= line.at)
            && !forgetting.covers(line)
            && !forgetting.hides(line)
            && !found.indexed.origin.is_some_and(is_forgotten)
    }
}

impl SourceKind {
    /// Returns `None` for a room in which the character, or a person who is listening, has no seat.
    fn of(search: &MemorySearch, room: Option<Arc<Room>>) -> Option<Self> {
        let Some(room) = room else {
            return Some(Self::Chats);
        };

        if search
            .current_talk
            .as_ref()
            .is_some_and(|current| current.room.id == room.id)
        {
            return Some(Self::Here);
        }

        let character = room
            .members
            .iter()
            .find(|member| match &search.current_talk {
                Some(current) => member.character == current.character,
                None => member
                    .character
                    .as_ref()
                    .is_some_and(|me| me.slug == search.character),
            })?;

        let people = search
            .listeners
            .iter()
            .map(|person| room.seat_of(*person).map(Some));
        let mut listeners = people.collect::<Option<Vec<_>>>()?;
        if let Some(current) = &search.current_talk {
            let seats = current.audience.iter();
            let characters =
                seats.filter_map(|seat| current.room.member(*seat)?.character.as_ref());
            listeners.extend(characters.map(|one| Some(room.character(one)?.seat)));
        }

        Some(Self::Room(Box::new(OtherRoom {
            character: character.seat,
            listeners,
            renamed: OnceCell::new(),
            room,
        })))
    }
}

impl OtherRoom {
    fn renamed(&self, current: Option<&CurrentTalk>) -> &Room {
        self.renamed.get_or_init(|| {
            let mut room = Room::clone(&self.room);
            match current {
                Some(current) => RoomRules::name_as_in(&mut room, &current.room),
                None => RoomRules::tell_apart(&mut room),
            }
            room
        })
    }
}
