//! What a character recalls in a room beyond the lines in its prompt: older lines, lines from the asker's other
//! rooms, and gossip.
//!
//! A line from another room is recalled only if every person listening has heard it or is its subject.

use super::turn::TurnContext;
use parlor_model::past_talks::PastTalks;
use parlor_model::room::{Room, RoomLine, RoomMember, SeatNumber};
use parlor_model::world::PeopleMemory;
use parlor_model::{LineChanges, MessageKind, Name, PromptLine, Recollection, SessionLine, World};
use parlor_ports::memories::Acquaintance;
use parlor_ports::room_store::RoomLineFilter;
use parlor_ports::store::Store;
use parlor_ports::{PortError, PortResult};
use uuid::Uuid;

/// How many of the asker's latest rooms are searched, and how many of the latest lines of each.
const OTHER_ROOMS_MAX: u32 = 20;
const OTHER_LINES_MAX: u32 = 500;
/// How many of the latest pieces of gossip a character always recalls, whatever is being said.
const GOSSIP_MAX: usize = 2;

/// A line that may be recalled, with its speaker and whether it is gossip told to the character.
struct PastRoomLine {
    from: Name,
    /// The speaker's account, if the speaker is a person.
    person: Option<Uuid>,
    line: SessionLine,
    is_hearsay: bool,
}

/// Returns the lines relevant to the one being answered, and what its author has said about themselves, each best
/// first. `past` holds the lines that the character heard in this room but that are not in the prompt.
pub(super) async fn recall(
    store: &dyn Store,
    world: &World,
    context: &TurnContext<'_>,
    past: Vec<RoomLine>,
) -> PortResult<(Vec<Recollection>, Vec<Recollection>)> {
    let (room, seat) = (context.room, context.turn.speaker);
    let of_this_room = |line| PastRoomLine::of(room, line, seat);
    let mut lines: Vec<_> = past.into_iter().map(of_this_room).collect();
    if world.memory.people == PeopleMemory::Always {
        lines.extend(of_other_rooms(store, context).await?);
    }
    if lines.is_empty() {
        return Ok((Vec::new(), Vec::new()));
    }
    let names = room.names_of(&context.turn.audience);
    let said = context.cause.text.clone();
    let person = room.member(context.turn.to).and_then(|to| to.account);
    let choosing = tokio::task::spawn_blocking(move || fitting(lines, &said, person, &names));
    choosing
        .await
        .map_err(|error| PortError::terminal("can't recall past lines", error))
}

async fn of_other_rooms(
    store: &dyn Store,
    context: &TurnContext<'_>,
) -> PortResult<Vec<PastRoomLine>> {
    let asker = context.room.member(context.turn.asker);
    let asker = asker.and_then(|asker| asker.account);
    let (Some(asker), Some(me)) = (asker, &context.speaker.character) else {
        return Ok(Vec::new());
    };
    let of = Acquaintance {
        owner: asker,
        world: context.room.world.clone(),
        character: me.slug.clone(),
    };
    let (mut found, forgotten_until) = (Vec::new(), store.memory(&of).await?.since);
    for other in store.rooms_of(asker, OTHER_ROOMS_MAX).await? {
        let is_other = other.id != context.room.id && other.world == context.room.world;
        let seat = other.character(me).map(|member| member.seat);
        let Some(seat) = seat.filter(|_| is_other) else {
            continue;
        };
        let may_hear = |line: &RoomLine, person: &RoomMember| match line.passes_on {
            Some(_) => line.account == person.account,
            None => person
                .account
                .and_then(|account| other.seat_of(account))
                .is_some_and(|seat| line.audience.contains(&seat)),
        };
        let latest = RoomLineFilter::latest_of(other.id, seat, OTHER_LINES_MAX);
        let mut lines = store.room_lines(latest).await?;
        lines.retain(|line| {
            let is_shared = context.people.iter().all(|person| may_hear(line, person));
            is_shared && line.at > forgotten_until && context.is_own_memory(line)
        });
        let past = |line| PastRoomLine::of(&other, line, seat);
        found.extend(lines.into_iter().map(past));
    }
    Ok(found)
}

fn fitting(
    mut lines: Vec<PastRoomLine>,
    said: &str,
    person: Option<Uuid>,
    names: &[Name],
) -> (Vec<Recollection>, Vec<Recollection>) {
    lines.sort_by_key(|past| past.line.at);
    let names: Vec<_> = names.iter().map(Name::as_str).collect();
    let talks = PastTalks::new(lines.iter().map(|past| &past.line));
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
    let theirs = lines
        .iter()
        .filter(|past| person.is_some() && past.person == person);
    let theirs = PastTalks::new(theirs.map(|past| &past.line));
    let disclosures = theirs.disclosures().into_iter().filter_map(with_speaker);
    (
        chosen.into_iter().map(PastRoomLine::recollection).collect(),
        disclosures.map(PastRoomLine::recollection).collect(),
    )
}

impl PastRoomLine {
    fn of(room: &Room, line: RoomLine, listener: SeatNumber) -> Self {
        Self {
            from: room.name_of(line.seat),
            person: room.member(line.seat).and_then(|member| member.account),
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
