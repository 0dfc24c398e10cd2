//! Decides which lines may be recalled. A character recalls a line only if it witnessed the line
//! and every person who listens may hear it.
//!
//! - A line of the current talk may be recalled if [`Hearers`] allows it.
//! - A line of another talk may be recalled if all the people who listen heard it, and is marked if a
//!   character didn't. Gossip may be recalled if the person it is about is the only person listening.
//! - A branch, its source and the source's other branches recall nothing from each other.
//! - A separate talk recalls no other, and is recalled in none.
//! - Nothing is recalled from a time that the person has abandoned by loading a save.

use super::branches::RelatedTalks;
use super::forgetting::Forgetting;
use super::other_chats::OtherChats;
use super::search::{CurrentTalk, MemorySearch};
use super::written::written_index;
use crate::past_cache::{PastSnapshot, PastSource};
use chrono::{DateTime, Utc};
use foldhash::HashMap;
use parlor_engine::rooms::{Hearers, RoomRules};
use parlor_model::talks::memory_source::MemorySource;
use parlor_model::talks::talk::{
    CHARACTER_SEAT, NARRATOR, Privacy, SeatNumber, Talk, TalkLine, TalkMember,
};
use parlor_model::text::likeness::NamesInTalk;
use parlor_model::text::nameless::NAMELESS;
use parlor_model::{Name, SpeakerRole};
use parlor_ports::PortResult;
use parlor_ports::memories::PersonMemory;
use parlor_ports::store::PersonMemoryStore;
use parlor_ranking::{FoundLine, LineIndex, RecallScope};
use parlor_world::prompt::HearingMark;
use std::cell::{OnceCell, RefCell};
use std::sync::Arc;
use uuid::Uuid;

/// The data that was loaded for a search.
pub(crate) struct MemoryReading {
    pub(crate) search: MemorySearch,
    pub(crate) memory: PersonMemory,
    pub(crate) forgetting: Forgetting,
    pub(crate) chats: OtherChats,
}

impl MemoryReading {
    pub(crate) async fn load(
        store: &dyn PersonMemoryStore,
        search: MemorySearch,
        memory: PersonMemory,
        sources: &[PastSource],
    ) -> PortResult<Self> {
        let people = people_in(&snapshots(sources).await)
            .chain(search.person)
            .collect();

        let (forgetting, chats) = tokio::try_join!(
            Forgetting::load(store, &search.world.name, &search.character, people),
            OtherChats::load(store, &search),
        )?;
        Ok(Self {
            forgetting: forgetting.asked_in(search.talk()),
            chats,
            search,
            memory,
        })
    }
}

/// The accounts of everybody who has had a seat in these rooms.
pub(crate) fn people_in(snapshots: &[PastSnapshot]) -> impl Iterator<Item = Uuid> {
    snapshots
        .iter()
        .filter_map(|snapshot| snapshot.room.as_ref())
        .flat_map(|room| &room.members)
        .filter_map(|member| member.account)
}

pub(crate) async fn snapshots(sources: &[PastSource]) -> Vec<PastSnapshot> {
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
    room: Arc<Talk>,
    character: SeatNumber,
    /// The seats in that room of the people who listen now.
    listeners: Vec<SeatNumber>,
    /// A copy of the room whose members have the names that they have in the current talk.
    renamed: OnceCell<Talk>,
}

pub(crate) struct MemoryReach<'a> {
    pub(crate) reading: &'a MemoryReading,
    pub(crate) related: RelatedTalks,
    indexes: Vec<Arc<LineIndex>>,
    kinds: Vec<SourceKind>,
    /// Caches the names that [`Self::other_persona`] gives, by account and by the name in the line's own talk.
    persona_names: RefCell<HashMap<(Uuid, Name), Name>>,
}

impl<'a> MemoryReach<'a> {
    /// The position among [`Self::indexes`] of the one with what the person has written into the notebook.
    pub(crate) const NOTEBOOK_INDEX: usize = 0;

    /// Takes the indexes of those `snapshots` that this search may use, and adds one for the notebook's entries.
    pub(crate) fn new(reading: &'a MemoryReading, snapshots: Vec<PastSnapshot>) -> Self {
        let search = &reading.search;
        let (mut indexes, mut kinds): (Vec<_>, Vec<_>) = snapshots
            .into_iter()
            .filter_map(|snapshot| Some((snapshot.index, SourceKind::of(search, snapshot.room)?)))
            .unzip();
        let related = search
            .current_talk
            .as_ref()
            .map(|current| RelatedTalks::of(&current.talk, &indexes))
            .unwrap_or_default();

        indexes.insert(
            Self::NOTEBOOK_INDEX,
            Arc::new(written_index(
                search,
                &reading.memory,
                &reading.forgetting,
                &related,
            )),
        );
        kinds.insert(Self::NOTEBOOK_INDEX, SourceKind::Written);

        Self {
            reading,
            related,
            indexes,
            kinds,
            persona_names: RefCell::default(),
        }
    }

    pub(crate) fn indexes(&self) -> Vec<&LineIndex> {
        self.indexes.iter().map(Arc::as_ref).collect()
    }

    /// True if the person who asks has played a persona in any of the talks that are searched.
    pub(crate) fn has_personas(&self) -> bool {
        let MemoryReading { search, chats, .. } = self.reading;
        let mut rooms = self
            .kinds
            .iter()
            .filter_map(|kind| match kind {
                SourceKind::Room(other) => Some(&*other.room),
                _ => None,
            })
            .chain(search.current_talk.iter().map(|current| &current.talk));
        chats.have_personas()
            || rooms.any(|room| {
                search
                    .person
                    .and_then(|person| room.person(person))
                    .is_some_and(|member| {
                        room.persona_in(member.seat).is_some()
                            || !member.earlier_personas.is_empty()
                    })
            })
    }

    /// The name that the person who said or caused a line had then, if they are somebody else in the current talk.
    pub(crate) fn other_persona(&self, found: FoundLine<'_>) -> Option<Name> {
        let line = &found.indexed.line;
        let account = line.account?;
        let current_talk = &self.reading.search.current_talk.as_ref()?.talk;

        let (persona, name) = match &self.kinds[found.source] {
            SourceKind::Written => return None,
            SourceKind::Chats if found.talk.id != current_talk.id => {
                self.reading.chats.persona_at(found.talk.id, line.at)
            }
            SourceKind::Chats | SourceKind::Here => persona_at(current_talk, account, line.at)?,
            SourceKind::Room(other) => persona_at(&other.room, account, line.at)?,
        };
        if persona == current_talk.persona_of(account) {
            return None;
        }

        // A name from another talk must not pass for that of somebody else who is here.
        let mut persona_names = self.persona_names.borrow_mut();
        let name = persona_names
            .entry((account, name))
            .or_insert_with_key(|(_, name)| {
                let others = current_talk
                    .members
                    .iter()
                    .filter(|member| member.account != Some(account));
                NamesInTalk::of(others.map(|member| member.name.as_str())).reserve_name(name)
            });
        let is_current_name = current_talk
            .person(account)
            .is_some_and(|member| member.name == *name);
        (!is_current_name).then(|| name.clone())
    }

    /// Where a line comes from, as the character sees it: it said or heard the line, or the person wrote it into the
    /// notebook. A person has the name of the persona that they played then.
    pub(crate) fn source_of(&self, found: FoundLine<'_>) -> MemorySource {
        if found.indexed.line.role == SpeakerRole::User
            && let Some(name) = self.other_persona(found)
        {
            return MemorySource::Heard(name);
        }

        let seat = found.indexed.line.seat;
        let current = self.reading.search.current_talk.as_ref();
        match (&self.kinds[found.source], current) {
            (SourceKind::Written, _) => MemorySource::Notebook,
            _ if found.indexed.line.is_narration() => MemorySource::Heard(NARRATOR.into()),
            (SourceKind::Chats, _) if seat == CHARACTER_SEAT => MemorySource::Own,
            (SourceKind::Chats, Some(current)) => MemorySource::Heard(current.asker.clone()),
            (SourceKind::Here, Some(current)) if seat == current.speaker => MemorySource::Own,
            (SourceKind::Here, Some(current)) => MemorySource::Heard(current.talk.name_of(seat)),
            (SourceKind::Chats | SourceKind::Here, None) => MemorySource::Heard(NAMELESS.into()),
            (SourceKind::Room(other), _) if seat == other.character => MemorySource::Own,
            (SourceKind::Room(other), _) => {
                MemorySource::Heard(other.renamed(current).name_of(seat))
            }
        }
    }

    /// Returns how private an answer becomes by using this line, and a mark if some listeners did
    /// not hear it.
    pub(crate) fn hearing_of(&self, found: FoundLine<'_>) -> (Privacy, Option<HearingMark>) {
        let line = &found.indexed.line;
        let Some(current) = &self.reading.search.current_talk else {
            return (Privacy::Confided, None);
        };
        let other_room = match &self.kinds[found.source] {
            SourceKind::Here => {
                return (hearers(current).privacy(line), hearers(current).mark(line));
            }
            SourceKind::Room(other) => Some(&other.room),
            SourceKind::Chats | SourceKind::Written => None,
        };

        let missed_by: Vec<_> = current
            .other_characters()
            .filter(|member| !other_room.is_some_and(|room| has_heard_in(room, member, line)))
            .map(|member| member.name.clone())
            .collect();
        let mark = (!missed_by.is_empty()).then(|| HearingMark {
            missed_by,
            ..HearingMark::default()
        });
        (Privacy::Confided, mark)
    }

    /// True if a recap may cover this line of the current talk, because the line would be in the history if there were
    /// space for it.
    pub(crate) fn may_be_in_recap(&self, current: &CurrentTalk, line: &TalkLine) -> bool {
        let MemoryReading {
            search, forgetting, ..
        } = self.reading;
        !line.changes.deleted
            && line.passes_on.is_none()
            && self.is_known_here(current, line)
            && search.character_since.is_none_or(|since| since <= line.at)
            && !forgetting.covers(current.talk.id, line)
            && forgetting
                .withholds(current.talk.id, line, search.person, &search.playthrough)
                .is_none()
    }

    /// True if the speaker has heard this line of the current talk, and may use it before those who listen now.
    fn is_known_here(&self, current: &CurrentTalk, line: &TalkLine) -> bool {
        line.order < current.too_late_from
            && line.audience.contains(&current.speaker)
            && hearers(current).may_hear(line)
    }

    /// False for a line of a branch of the current talk, and for one from before the person asked to be forgotten.
    fn may_cross_talks(&self, found: FoundLine<'_>) -> bool {
        let MemoryReading {
            search, forgetting, ..
        } = self.reading;
        let is_after_forgetting = search.person.is_some_and(|person| {
            Some(found.indexed.line.at) > forgetting.unrecalled_until(person)
        });
        is_after_forgetting && !self.related.contains(found.talk.id)
    }

    /// True if the character has heard this line of another room, and may use it before those who listen now.
    fn is_known_from(&self, other: &OtherRoom, line: &TalkLine) -> bool {
        let search = &self.reading.search;
        let may_hear = match line.passes_on {
            // Gossip is recalled only if the person whom it is about is the only listener.
            Some(_) => search.listeners == line.account.as_slice(),
            None => other
                .listeners
                .iter()
                .all(|seat| line.audience.contains(seat)),
        };
        line.audience.contains(&other.character) && may_hear
    }
}

/// The id and the name of the persona that a person had in a room at that time; `None` if they are not a member.
fn persona_at(room: &Talk, account: Uuid, at: DateTime<Utc>) -> Option<(Option<Uuid>, Name)> {
    let member = room.person(account)?;
    Some(match room.earlier_persona(member.seat, at) {
        Some(earlier) => (earlier.id, earlier.name.clone()),
        None => (room.persona_in(member.seat), member.name.clone()),
    })
}

/// True if a character of the current talk was in the audience of a line in another room.
fn has_heard_in(room: &Talk, member: &TalkMember, line: &TalkLine) -> bool {
    member
        .character
        .as_ref()
        .and_then(|character| room.character(character))
        .is_some_and(|there| line.audience.contains(&there.seat))
}

pub(crate) fn hearers(current: &CurrentTalk) -> Hearers<'_> {
    Hearers {
        talk: &current.talk,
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
            .filter(|current| current.talk.id == found.talk.id);

        // First, whether the character knows the line and these listeners may hear it. Then, whether it has been
        // withdrawn.
        let is_known = match (&self.kinds[found.source], current) {
            (SourceKind::Written, _) => return true,
            (_, Some(current)) => self.is_known_here(current, line),
            (SourceKind::Chats, None) => {
                let is_searched = match &search.story {
                    Some(story) => story.id == found.talk.id,
                    None => {
                        search.searches_chats() && !self.reading.chats.is_separate(found.talk.id)
                    }
                };
                is_searched && self.may_cross_talks(found)
            }
            (SourceKind::Room(other), None) => {
                self.is_known_from(other, line) && self.may_cross_talks(found)
            }
            (SourceKind::Here, None) => false,
        };

        let has_forgotten_origin = || {
            let origin = found.indexed.origin;
            origin.is_some_and(|origin| forgetting.covers_origin(found.talk.id, line, origin))
        };
        is_known
            && !search.playthrough.has_abandoned(line.at)
            && search.character_since.is_none_or(|since| since <= line.at)
            && !forgetting.has_cleared(search.person, found.talk.id, line)
            && !forgetting.covers(found.talk.id, line)
            && !forgetting.hides_from_recall(line)
            && !has_forgotten_origin()
    }
}

impl SourceKind {
    /// Classifies the index of a `room`, or that of the person's chats if there is no room. Returns `None` for another
    /// room that is separate, and for one in which the character, or a person who is listening, has no seat.
    fn of(search: &MemorySearch, room: Option<Arc<Talk>>) -> Option<Self> {
        let Some(room) = room else {
            return Some(Self::Chats);
        };

        if search
            .current_talk
            .as_ref()
            .is_some_and(|current| current.talk.id == room.id)
        {
            return Some(Self::Here);
        }
        if room.state.options.is_separate && search.story_id() != Some(room.id) {
            return None;
        }

        // The character must have a seat in that room, and so must everybody who listens now.
        let character = room
            .members
            .iter()
            .find(|member| match &search.current_talk {
                Some(current) => member.character == current.character,
                None => member
                    .character
                    .as_ref()
                    .is_some_and(|character| character.slug == search.character),
            })?;

        let listeners = search
            .listeners
            .iter()
            .map(|person| room.seat_of(*person))
            .collect::<Option<_>>()?;

        Some(Self::Room(Box::new(OtherRoom {
            character: character.seat,
            listeners,
            renamed: OnceCell::new(),
            room,
        })))
    }
}

impl OtherRoom {
    fn renamed(&self, current: Option<&CurrentTalk>) -> &Talk {
        self.renamed.get_or_init(|| {
            let mut room = Talk::clone(&self.room);
            match current {
                Some(current) => RoomRules::name_as_in(&mut room, &current.talk),
                None => RoomRules::tell_apart(&mut room),
            }
            room
        })
    }
}
