//! Stores a person's line in a room, together with the turns that follow from it.

use super::find_seat;
use crate::rooms::local::LocalRoom;
use crate::rooms::{RoomHost, impossible};
use crate::talk::accept::{AcceptedLine, LineDestination, LineReceipt};
use crate::talk::typed;
use async_trait::async_trait;
use parlor_engine::rooms::{PersonLine, RoomRules};
use parlor_macros::outlined;
use parlor_model::talks::plot::LinePlot;
use parlor_model::talks::talk::{MemberStanding, SeatNumber, Talk, TalkLine, TalkMember};
use parlor_ports::PortResult;
use parlor_services::talk::connection::TalkSlot;
use parlor_services::talk::error::{TalkError, TalkResult};
use parlor_services::talk::line::SentRoomLine;
use parlor_world::World;
use std::sync::Arc;
use std::time::Duration;

pub(super) struct RoomDestination<'a> {
    pub(super) host: &'a Arc<RoomHost>,
    pub(super) local: &'a Arc<LocalRoom>,
    pub(super) world: &'a World,
    pub(super) rules: &'a RoomRules,
    pub(super) slot: TalkSlot,
    pub(super) sent: &'a SentRoomLine,
}

#[async_trait]
#[outlined]
impl LineDestination for RoomDestination<'_> {
    /// A room doesn't retry its commits either: the client sends the line again.
    const OUTAGE_MAX: Duration = Duration::ZERO;

    fn with_names(&self, text: String) -> TalkResult<String> {
        let mut room = Arc::unwrap_or_clone(self.local.room()?);
        RoomRules::follow_cast(&mut room, self.world);
        let to = addressed_seats(self.rules, &room, self.slot.seat, &self.sent.to)?;
        typed::fill_in_names(&room, text, self.slot.seat, &to)
    }

    /// A room takes no title from its lines.
    async fn drop_title_from(&self, _: &[String]) -> PortResult<()> {
        Ok(())
    }

    async fn store(&self, mut line: AcceptedLine) -> TalkResult<LineReceipt> {
        let before = self.local.room()?;
        let answerer = &self.host.answerer;
        // Mark the line if it tells other people a fact, so that they learn it.
        if let Some(fact) = answerer
            .retold_to_people(self.world, &before, self.slot.account, &line.text)
            .await?
        {
            line.marks.plot.0.extend(LinePlot::told_by_person(fact).0);
        }

        let mut new_line = None;
        let locked = self.local.lock().await;
        let changed = locked
            .change(|room| {
                new_line = Some(self.say(room, &line)?);
                Ok(new_line.clone())
            })
            .await;
        drop(locked);
        self.host.start_speaking(self.local);

        let duplicate = changed?;
        Ok(LineReceipt {
            is_new: duplicate.is_none(),
            line: duplicate
                .or(new_line)
                .ok_or(TalkError::UnknownLine(line.id))?,
        })
    }
}

impl RoomDestination<'_> {
    /// Applies the line to the room's state. It runs again if another process has changed the room meanwhile.
    fn say(&self, room: &mut Talk, line: &AcceptedLine) -> TalkResult<TalkLine> {
        let Self {
            host, rules, sent, ..
        } = self;
        let seat = room
            .seat_of(self.slot.account)
            .ok_or(TalkError::UnknownRoom)?;
        if rules.is_deserted(room) {
            return Err(TalkError::CharacterLeft);
        }

        let to = addressed_seats(rules, room, seat, &sent.to)?;
        self.local.note_connections(room, host.id);
        RoomRules::set_standing(room, seat, MemberStanding::Seated);
        if sent.is_whisper && !is_any_present(room, &to) {
            return Err(impossible("none of those you whisper to is at the table"));
        }

        let spoken = PersonLine {
            id: line.id,
            seat,
            text: line.text.clone(),
            to,
            is_whisper: sent.is_whisper,
            care: line.marks.care.clone(),
            host: host.id,
        };
        let mut said = rules.say(room, spoken, host.parts.clock().now());
        line.marks.record_in(&mut said.changes);
        if sent.is_owed {
            RoomRules::owe_answers(room, &said);
        }
        Ok(said)
    }
}

/// The seats of the members that `names` refer to, without duplicates and without the speaker's own.
fn addressed_seats(
    rules: &RoomRules,
    room: &Talk,
    speaker: SeatNumber,
    names: &[String],
) -> Result<Vec<SeatNumber>, TalkError> {
    let mut seats = Vec::new();
    for name in names {
        let seat = find_seat(rules, room, name)?;
        if seat != speaker && !seats.contains(&seat) {
            seats.push(seat);
        }
    }
    Ok(seats)
}

fn is_any_present(room: &Talk, seats: &[SeatNumber]) -> bool {
    seats
        .iter()
        .any(|seat| room.member(*seat).is_some_and(TalkMember::is_present))
}
