//! Turns that are taken also while their person is not connected, as all are in a chat: every answer to that person,
//! a check-in, a welcome, and all that follows from a line that came over HTTP.

use super::answers::leads_on_from;
use super::{RoomRules, queue_turn, turn_after};
use chrono::{DateTime, Utc};
use parlor_model::talks::talk::{
    CHARACTER_SEAT, MemberStanding, PERSON_SEAT, RoomTurn, RoomTurnKind, SeatNumber, Talk, TalkLine,
};
use parlor_model::{ChatTask, MessageId, Slug, SpeakerRole};
use uuid::Uuid;

/// A line that a character is to write first.
#[derive(Debug, Clone)]
pub struct FirstLine {
    pub id: MessageId,
    pub character: SeatNumber,
    pub person: SeatNumber,
    pub task: ChatTask,
    /// The process that generates it.
    pub host: Uuid,
}

impl FirstLine {
    fn into_turn(self, audience: Vec<SeatNumber>, now: DateTime<Utc>) -> RoomTurn {
        RoomTurn {
            id: self.id,
            kind: RoomTurnKind::Answer,
            speaker: self.character,
            to: self.person,
            cause: self.id,
            asker: self.person,
            whisper: false,
            audience,
            is_owed: true,
            lines_left: 0,
            due_at: now,
            host: self.host,
            rewrites: None,
            restarts: 0,
            task: self.task,
            instruction: None,
            care: None,
        }
    }
}

impl RoomRules {
    /// Marks the turns that follow from a line as owed, so that its sender gets them even if they are not connected by
    /// then.
    pub fn owe_answers(room: &mut Talk, line: &TalkLine) {
        let turns = room.state.turns.iter_mut();
        for turn in turns.filter(|turn| leads_on_from(turn, line)) {
            turn.is_owed = true;
        }
    }

    /// The seats of a character and of a person, in this order, unless one of them has none or has left the room.
    pub fn seats_for_check_in(
        room: &Talk,
        character: &Slug,
        account: Uuid,
    ) -> Option<(SeatNumber, SeatNumber)> {
        let speaker = room.present().find(|member| {
            member
                .character
                .as_ref()
                .is_some_and(|seated| seated.slug == *character)
        })?;
        let person = room
            .person(account)
            .filter(|member| member.standing == MemberStanding::Seated)?;
        Some((speaker.seat, person.seat))
    }

    /// Plans a check-in, unless it is pending. Its reason is the person's own matter, so where others have a seat it
    /// is whispered.
    pub fn plan_check_in(room: &mut Talk, first_line: FirstLine, now: DateTime<Utc>) {
        if room.state.turns.iter().any(|turn| turn.id == first_line.id) {
            return;
        }
        let mut audience = vec![first_line.character, first_line.person];
        audience.sort_unstable();
        let turn = RoomTurn {
            whisper: room.seated().count() > audience.len(),
            ..first_line.into_turn(audience, now)
        };
        queue_turn(room, turn);
    }

    /// The id of the line with which the owner of a room is welcomed.
    pub fn welcome_id(room: &Talk) -> MessageId {
        MessageId::derive(room.id.0, "welcome")
    }

    /// Has a character greet the owner of a room, who has just joined in: the one who has been silent longest, since
    /// the last speaker may just have said goodbye.
    pub fn plan_welcome(room: &mut Talk, host: Uuid, now: DateTime<Utc>) {
        let greeter = room
            .present()
            .filter(|member| !member.is_person())
            .min_by_key(|member| room.state.spoke.get(&member.seat));
        let (Some(greeter), Some(person)) = (greeter, room.seat_of(room.owner)) else {
            return;
        };

        let first = FirstLine {
            id: Self::welcome_id(room),
            character: greeter.seat,
            person,
            task: ChatTask::Welcome,
            host,
        };
        let audience = room.seated().map(|member| member.seat).collect();
        queue_turn(room, first.into_turn(audience, now));
    }

    /// Makes a room of [`Talk::of_chat`] go on where the chat was. `latest` are the chat's last lines, oldest first.
    /// The person has stopped the answers to those up to the order `stopped_after`.
    pub fn carry_on_chat(
        &self,
        room: &mut Talk,
        latest: &[TalkLine],
        stopped_after: u32,
        host: Uuid,
    ) {
        room.state.confided_through = room.state.lines;
        for line in latest.iter().filter(|line| !line.changes.deleted) {
            if line.role == SpeakerRole::Ai {
                room.state.spoke.insert(CHARACTER_SEAT, line.order);
                room.state.partners.insert(PERSON_SEAT, CHARACTER_SEAT);
            } else {
                self.note_pain(room, line);
            }
        }
        if let Some(line) = unanswered(latest).filter(|line| line.order > stopped_after) {
            let turn = RoomTurn {
                id: line.id.answer_id(),
                is_owed: true,
                ..turn_after(line, RoomTurnKind::Answer, CHARACTER_SEAT, host)
            };
            room.state.confided_answer = Some(turn.id);
            queue_turn(room, turn);
        }
    }
}

/// True if the member in this seat is there for a turn's line. Somebody who has left the room is owed nothing.
pub(super) fn attends(room: &Talk, turn: &RoomTurn, seat: SeatNumber) -> bool {
    let is_owed = (turn.is_owed || turn.kind == RoomTurnKind::Answer) && turn.asker == seat;
    room.member(seat).is_some_and(|member| {
        member.is_present() || (is_owed && member.standing == MemberStanding::Seated)
    })
}

/// The person's latest line, if nothing follows it but answers to earlier ones.
fn unanswered(lines: &[TalkLine]) -> Option<&TalkLine> {
    let latest_index = lines
        .iter()
        .rposition(|line| line.role == SpeakerRole::User)?;
    let (earlier, from_latest) = lines.split_at(latest_index);
    let (latest, later) = from_latest.split_first()?;
    if latest.changes.deleted {
        return None;
    }

    let answers_earlier_line =
        |answer: &TalkLine| earlier.iter().any(|line| line.id.answer_id() == answer.id);
    let is_unanswered = later
        .iter()
        .all(|line| line.is_narration() || answers_earlier_line(line));
    is_unanswered.then_some(latest)
}
