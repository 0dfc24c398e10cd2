//! Regenerating and editing lines after they were said. Only those who heard a line learn of a change, and of those
//! only the people who still have a seat.

use super::{RoomRules, keep_gentle, queue_turn, turn_after, withhold_gossip};
use parlor_model::talks::talk::{RoomTurn, RoomTurnKind, SeatNumber, Talk, TalkLine, TalkMember};
use parlor_model::text::printable;
use parlor_model::{ChatTask, LineEdit, MessageId};
use uuid::Uuid;

/// How many recently changed lines a room's state lists.
const CHANGED_MAX: usize = 32;
/// How often a scripted dialect is asked again if it repeats an earlier version of the line.
pub const REPEATS_MAX: u32 = 6;

/// True if a line has this text already, so that a scripted dialect should be asked again, in a chat or in a room.
pub fn repeats_a_version(line: &TalkLine, text: &str) -> bool {
    line.text == text || line.changes.versions.iter().any(|version| version == text)
}

/// Who asks for a turn, and the process that is to take it.
#[derive(Debug, Clone, Copy)]
pub struct TurnRequest {
    pub asker: SeatNumber,
    pub host: Uuid,
}

/// What a turn that rewrites a line has produced.
#[derive(Debug, Clone, Copy)]
pub struct Rewording<'a> {
    pub text: &'a str,
    /// True if no model was asked.
    pub is_scripted: bool,
    /// True if a dialect other than the character's own spoke.
    pub is_fallback: bool,
}

impl RoomRules {
    /// Edits a line. `None` if it is deleted or has no such version. Pending turns that depend on retracted words
    /// are dropped, and those of characters who heard it begin again.
    pub fn edit(room: &mut Talk, line: &TalkLine, edit: &LineEdit) -> Option<TalkLine> {
        let mut edited = line.edited(edit)?;
        edited.text = printable(edited.text);
        edited.changes.plot.drop_copied_actions(room.id);
        edited
            .audience
            .retain(|seat| *seat == line.seat || !room.is_unseated_person(*seat));

        update_care(room, line, edit);

        restart_concerned_turns(room, line, edit);

        let state = &mut room.state;
        state.stopped = None;

        // The room counts its changes, and remembers which lines the latest of them were to.
        state.changes += 1;
        state.changed.push(line.id);
        let surplus = state.changed.len().saturating_sub(CHANGED_MAX);
        state.changed.drain(..surplus);

        // A continuation fits only the words that it was asked for.
        state
            .turns
            .retain(|turn| turn.rewrites != Some(line.id) || turn.task != ChatTask::Continue);
        if edit.takes_back() {
            // Retracted words are neither rewritten nor passed on as gossip. They are still answered, unless the line
            // is deleted.
            state.turns.retain(|turn| {
                let still_answers = turn.kind != RoomTurnKind::Gossip && !edited.changes.deleted;
                turn.rewrites != Some(line.id) && (turn.cause != line.id || still_answers)
            });
        }
        Some(edited)
    }

    /// True if an answer to a person's line is pending.
    pub fn is_being_answered(room: &Talk, line: &TalkLine) -> bool {
        room.state.turns.iter().any(|turn| is_answer_to(turn, line))
    }

    /// Plans answers to a person's line that has none.
    pub fn answer_again(&self, room: &mut Talk, line: &TalkLine, host: Uuid) {
        if Self::is_being_answered(room, line) {
            return;
        }
        let mut line = line.clone();
        line.audience.retain(|seat| {
            room.member(*seat)
                .is_some_and(|member| member.is_person() || member.is_present())
        });
        self.plan_answers(room, &line, true, host);
        // New ids, so that the dice differ from those of the first answers.
        let occasion = format!("{} {}", room.id, room.revision);
        for turn in room
            .state
            .turns
            .iter_mut()
            .filter(|turn| is_answer_to(turn, &line))
        {
            turn.id = MessageId::derive(turn.id.0, &occasion);
        }
    }

    /// Queues the turn in which `speaker` says a further line with this id after `last`, unless it is pending.
    pub fn queue_further_line(
        room: &mut Talk,
        id: MessageId,
        last: &TalkLine,
        speaker: SeatNumber,
        request: TurnRequest,
    ) {
        if room.state.turns.iter().any(|turn| turn.id == id) {
            return;
        }

        // The new turn replaces what the characters would have said among themselves.
        room.state
            .turns
            .retain(|turn| turn.kind != RoomTurnKind::GoOn || turn.cause != last.id);
        let mut turn = RoomTurn {
            id,
            to: request.asker,
            asker: request.asker,
            ..turn_after(last, RoomTurnKind::Answer, speaker, request.host)
        };
        // Like the answer to a line, it is only for those who are here now.
        turn.audience.retain(|seat| {
            *seat == request.asker || room.member(*seat).is_some_and(TalkMember::is_present)
        });
        queue_turn(room, turn);
    }

    /// Queues a turn in which a character writes another version of their line, which answers `cause`, or continues
    /// it. A continuation and a welcome have the line itself as their cause.
    pub fn rewrite(
        room: &mut Talk,
        line: &TalkLine,
        cause: &TalkLine,
        task: ChatTask,
        instruction: Option<String>,
        request: TurnRequest,
    ) {
        // A new request replaces any pending rewrite of the same line.
        room.state
            .turns
            .retain(|turn| turn.rewrites != Some(line.id));
        let to = match task {
            ChatTask::Continue | ChatTask::Welcome => {
                line.to.first().copied().unwrap_or(request.asker)
            }
            _ => cause.seat,
        };
        let turn = RoomTurn {
            to,
            id: MessageId::derive(line.id.0, &format!("anew {}", room.revision)),
            asker: request.asker,
            audience: line.audience.clone(),
            whisper: line.whisper,
            // In a rewrite, this field counts the retries that are left.
            lines_left: REPEATS_MAX,
            rewrites: Some(line.id),
            // Its readers are those of the line, whoever is connected.
            is_owed: true,
            task,
            instruction,
            ..turn_after(cause, RoomTurnKind::Answer, line.seat, request.host)
        };
        queue_turn(room, turn);
    }

    /// Adds the version or the continuation that a turn produced, and returns the changed line. Returns `None` if the
    /// turn is no longer pending, if it is retried with new dice because a scripted dialect repeated itself, or if its
    /// words are not used.
    pub fn settle_rewrite(
        room: &mut Talk,
        turn_id: MessageId,
        line: &TalkLine,
        rewording: Rewording<'_>,
    ) -> Option<TalkLine> {
        let Rewording {
            text,
            is_fallback: fallback,
            ..
        } = rewording;
        let index = room
            .state
            .turns
            .iter()
            .position(|pending| pending.id == turn_id)?;
        let pending_turn = &mut room.state.turns[index];
        if rewording.is_scripted && repeats_a_version(line, text) && pending_turn.lines_left > 0 {
            // The dice derive from the turn's id. In a rewrite, `lines_left` counts the retries.
            pending_turn.id = MessageId::derive(turn_id.0, "again");
            pending_turn.lines_left -= 1;
            return None;
        }
        let finished_turn = room.state.turns.remove(index);
        let edit = match finished_turn.task {
            ChatTask::Continue => LineEdit::Extend(text.to_owned()),
            _ => LineEdit::Add(text.to_owned()),
        };
        // A line is better left as it is than rewritten by a fallback.
        if fallback && !line.fallback {
            return None;
        }
        let edited = Self::edit(room, line, &edit)?;
        // The owner has not read the new words, so sharing ends before them.
        let shared_through = &mut room.state.answers_shared_through;
        *shared_through = (*shared_through).min(Some(line.order - 1));
        Some(TalkLine { fallback, ..edited })
    }
}

/// Updates the room's stretch of care, and the care marks of its pending turns, after an `edit` of `line`.
fn update_care(room: &mut Talk, line: &TalkLine, edit: &LineEdit) {
    if *edit == LineEdit::FalseAlarm {
        // The line was no sign of danger after all, so the stretch of care ends.
        room.state.gentle_until = 0;
        for turn in &mut room.state.turns {
            if turn.cause == line.id {
                turn.care = None;
            }
        }
    } else if let Some(care) = &line.care {
        withhold_gossip(room, line.seat);
        for turn in &mut room.state.turns {
            if is_answer_to(turn, line) {
                turn.care = Some(care.for_following_line());
            }
        }
    }

    if *edit == LineEdit::NoticeDanger {
        keep_gentle(room, line.seat);
    }
}

/// Makes the pending turns begin again whose speakers may know the old words of `line`.
fn restart_concerned_turns(room: &mut Talk, line: &TalkLine, edit: &LineEdit) {
    let author = line.account.and_then(|account| room.seat_of(account));
    // A speaker who missed the line may have heard another character repeat it.
    let concerns_all = edit.takes_back()
        && line
            .audience
            .iter()
            .any(|seat| room.member(*seat).is_some_and(|member| !member.is_person()));

    for turn in &mut room.state.turns {
        // The answer to somebody in pain can be put off only by their own edit.
        let may_restart = turn.care.is_none() || author == Some(turn.asker);
        let is_concerned = concerns_all || line.audience.contains(&turn.speaker);
        if may_restart && is_concerned {
            turn.restarts += 1;
        }
    }
}

fn is_answer_to(turn: &RoomTurn, line: &TalkLine) -> bool {
    turn.kind == RoomTurnKind::Answer && turn.cause == line.id
}
