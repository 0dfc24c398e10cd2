//! Accepts a person's line, and commits it with the turns that follow from it.

use super::local::{CHANGE_TIME_MAX, LocalRoom};
use super::service::find_seat;
use super::{RoomHost, RoomService, impossible, rules_for};
use crate::talk::stretch::{self, IncomingLine, MarkedLine};
use crate::talk::{guests, help, typed};
use parlor_engine::rooms::{PersonLine, RoomRules};
use parlor_model::LineMarks;
use parlor_model::talks::plot::LinePlot;
use parlor_model::talks::talk::{MemberStanding, NamedTalkLine, SeatNumber, Talk, TalkLine};
use parlor_ports::PortResult;
use parlor_ports::backoff::Backoff;
use parlor_runtime::retry::wait_to_retry;
use parlor_services::talk::connection::TalkSlot;
use parlor_services::talk::error::{TalkError, TalkResult};
use parlor_services::talk::line::SentRoomLine;
use parlor_world::World;
use std::sync::Arc;
use tokio::time::Instant;

pub(super) const ID_IS_TAKEN: &str = "somebody else's line has this id: make a new one";

impl RoomService {
    /// Says a line, which will be answered. It is on disk when this returns, and reaches its sender through their
    /// connection. If it had been said before, this returns that line and notifies nobody a second time.
    ///
    /// # Errors
    /// After a retryable port error the line may have been said, so retry with the same id.
    pub(crate) async fn say(
        &self,
        slot: TalkSlot,
        sent: SentRoomLine,
    ) -> TalkResult<Option<NamedTalkLine>> {
        let host = &self.0;
        let local = host.local_room(slot.talk).await?;
        let room = local.room()?;
        let runtime = host.runtime_for(&room)?;

        let offered = OfferedLine {
            host,
            local: &local,
            world: runtime.engine.world(),
            rules: rules_for(&runtime, &room)?,
            slot,
            sent: &sent,
        };

        match offered.accept(&room).await? {
            Some(earlier) if earlier.seat != slot.seat => Err(impossible(ID_IS_TAKEN)),
            Some(earlier) => Ok(Some(local.room()?.named(earlier))),
            None => Ok(None),
        }
    }
}

/// A line as a person has sent it, with the talk that it is for.
struct OfferedLine<'a> {
    host: &'a Arc<RoomHost>,
    local: &'a Arc<LocalRoom>,
    world: &'a World,
    rules: &'a RoomRules,
    slot: TalkSlot,
    sent: &'a SentRoomLine,
}

impl OfferedLine<'_> {
    /// Checks, marks and stores the line. If the room has a line with its id, that one is returned instead.
    async fn accept(&self, room: &Talk) -> TalkResult<Option<TalkLine>> {
        let Self {
            world, slot, sent, ..
        } = *self;
        let parts = &self.host.parts;
        let cast = world.cast_in(room);
        let is_story = room.state.options.is_story;

        let allowed = self.host.quota.take(slot.account).await.and_then(|()| {
            let plot = world.plot.plot_allowing(sent.actions.clone());
            plot.map_err(TalkError::Impossible)
        });
        let plot = match allowed {
            Ok(plot) => plot,
            Err(refusal) => {
                let in_story = world.story_mark(world.is_story_with(&cast, is_story));
                return Err(help::with_refusal(
                    parts,
                    world,
                    &sent.text,
                    (None, in_story),
                    refusal,
                )
                .await);
            }
        };

        // Care comes before the storage quota and a guest's allowance, so that it also follows a line that they refuse.
        let text = self.text_with_names(room)?;
        let incoming = IncomingLine {
            account: slot.account,
            talk: slot.talk,
            id: sent.id,
            text: &text,
            cast: &cast,
            is_story,
        };
        let marked = self.mark(incoming).await?;
        if !marked.earlier_parts.is_empty() {
            Box::pin(self.drop_title_from(&marked.earlier_parts)).await?;
        }

        let marks = LineMarks {
            care: marked.care.clone(),
            in_story: marked.in_story,
            ..LineMarks::of_plot(plot)
        };
        match self.admit_and_store(room, &text, marks).await {
            Err(refusal) if marked.care.is_some() => {
                let marks = (marked.care, marked.in_story);
                Err(help::with_refusal(parts, world, &text, marks, refusal).await)
            }
            stored => stored,
        }
    }

    /// The line's text with `{{user}}` and `{{char}}` filled in.
    fn text_with_names(&self, room: &Talk) -> TalkResult<String> {
        let text = self.sent.text.clone();
        if !typed::may_have_names(&text) {
            return Ok(text);
        }

        let mut room = room.clone();
        RoomRules::follow_cast(&mut room, self.world);
        let to = self.addressed_seats(&room, self.slot.seat)?;

        typed::fill_in_names(&room, text, self.slot.seat, &to)
    }

    /// Finds the line's marks, and waits a moment for an unavailable store.
    async fn mark(&self, line: IncomingLine<'_>) -> PortResult<MarkedLine> {
        let began = Instant::now();
        let mut backoff = Backoff::default();

        loop {
            match stretch::mark(&self.host.parts, self.world, line).await {
                Err(error) if error.is_retryable() && began.elapsed() < CHANGE_TIME_MAX => {
                    wait_to_retry("mark", &mut backoff).await;
                }
                marked => return marked,
            }
        }
    }

    /// Drops a title that was taken from one of these lines, which turn out to begin a painful sentence.
    async fn drop_title_from(&self, lines: &[String]) -> TalkResult<()> {
        let locked = self.local.lock(self.host).await;

        locked
            .update(|room| {
                for line in lines {
                    room.drop_title_from(line);
                }
            })
            .await
    }

    /// Stores the line, if there is space for it and a guest's allowance permits it.
    async fn admit_and_store(
        &self,
        room: &Talk,
        text: &str,
        mut marks: LineMarks,
    ) -> TalkResult<Option<TalkLine>> {
        let Self {
            host, world, slot, ..
        } = *self;
        let parts = &host.parts;

        parts.storage.admit(slot.account, text.len() as u64).await?;
        if slot.is_guest {
            let spending = guests::spending_for_line(slot.talk, self.sent.id);
            guests::admit(parts, slot.account, &world.name, Some(spending)).await?;
        }

        // Mark the line if it tells other people a fact, so that they learn it.
        if !room.has_one_person() {
            let retold = host
                .answerer
                .retold_to_people(world, room, slot.account, text);
            if let Some(fact) = Box::pin(retold).await? {
                marks.plot.0.extend(LinePlot::told_by_person(fact).0);
            }
        }

        let mut new_line = None;
        let locked = self.local.lock(host).await;
        let changed = locked
            .change(|room| {
                new_line = Some(self.add_to(room, text, &marks)?);
                Ok(new_line.clone())
            })
            .await;
        drop(locked);
        host.start_speaking(self.local);

        let earlier = changed?;
        if let (None, Some(line)) = (&earlier, &new_line) {
            help::count_for_line(parts, world, slot.seat, line).await;
        }

        Ok(earlier)
    }

    /// Applies the line to the room's state. It runs again if another process has changed the room meanwhile.
    fn add_to(&self, room: &mut Talk, text: &str, marks: &LineMarks) -> TalkResult<TalkLine> {
        let Self {
            host,
            rules,
            slot,
            sent,
            ..
        } = *self;

        // What was meant for a chat must not be heard by those who have just joined it.
        let seat = room
            .seat_of(slot.account)
            .filter(|_| !slot.only_chat || room.is_chat())
            .ok_or(TalkError::UnknownRoom)?;
        if rules.is_deserted(room) {
            return Err(TalkError::CharacterLeft);
        }

        let to = self.addressed_seats(room, seat)?;
        host.note_connections(room);
        RoomRules::set_standing(room, seat, MemberStanding::Seated);
        if sent.is_whisper && !room.present().any(|member| to.contains(&member.seat)) {
            return Err(impossible("none of those you whisper to is at the table"));
        }

        let spoken = PersonLine {
            id: sent.id,
            seat,
            text: text.to_owned(),
            to,
            is_whisper: sent.is_whisper && !room.is_chat(),
            care: marks.care.clone(),
            host: host.id,
        };
        let mut said = rules.say(room, spoken, host.parts.clock().now());
        marks.record_in(&mut said.changes);
        if sent.is_owed {
            RoomRules::owe_answers(room, &said);
        }

        Ok(said)
    }

    /// The seats of the members whom the sender names, without duplicates and without the speaker's own.
    fn addressed_seats(&self, room: &Talk, speaker: SeatNumber) -> TalkResult<Vec<SeatNumber>> {
        let mut seats = Vec::new();
        for name in &self.sent.to {
            let seat = find_seat(self.rules, room, name)?;
            if seat != speaker && !seats.contains(&seat) {
                seats.push(seat);
            }
        }

        Ok(seats)
    }
}
