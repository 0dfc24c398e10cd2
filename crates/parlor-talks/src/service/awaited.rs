//! Picks out the answer that a request is waiting for among all that happens in a talk.

use parlor_engine::rooms::RoomRules;
use parlor_model::talks::talk::{NamedTalkLine, Talk, TalkLine};
use parlor_model::{AnswerState, ConversationId, MessageId, SpeakerRole, TalkKind};
use parlor_ports::PortResult;
use parlor_ports::room_store::TalkLineFilter;
use parlor_ports::store::TalkRecords;
use parlor_services::talk::connection::{TalkSlot, TalkUpdate};
use std::time::Duration;

/// How many of a chat's lines are read on each side of the line: earlier ones, whose answers may still arrive after
/// it, and later ones, which may include its own answer.
const NEARBY_LINES: u32 = 16;
/// How many of a room's lines after the line are searched for its answers. That is more than the turns that can be
/// pending before them, with a person's line for each.
const LATER_MAX: u32 = 200;

/// A line after which a character is to speak.
pub(crate) struct AskedLine {
    pub(crate) line: TalkLine,
    /// The id that the character's line will have, if the character goes on unprompted instead of answering.
    pub(crate) next: Option<MessageId>,
}

/// A line, and what has been said to it so far.
pub struct AwaitedAnswer {
    /// The line that is answered, or rewritten.
    pub line: NamedTalkLine,
    sign: AnswerSign,
    /// Oldest first.
    pub answers: Vec<NamedTalkLine>,
    /// The last reported state of the answer.
    pub state: Option<AnswerState>,
    /// No further answer will come.
    pub is_over: bool,
}

/// How the awaited answer is recognized among other lines.
enum AnswerSign {
    /// It is the line's next revision.
    Revision,
    /// It is the character's next line, unless that has the id of an answer to an earlier line.
    NextLine {
        chat: ConversationId,
        /// The ids that answers to earlier lines have, or will have.
        earlier_answers: Vec<MessageId>,
    },
    /// A room's turns lead to any number of answers, and nobody is told when there will be none.
    Turns {
        slot: TalkSlot,
        /// The turns that were seen pending, whose ids their lines will have.
        expected: Vec<MessageId>,
        /// True if the last status said that an answer's words were discarded. Its turn may be taken again.
        is_discarded: bool,
    },
}

impl AwaitedAnswer {
    /// How long to wait for an update before the store is checked instead.
    pub const LOOK_EVERY: Duration = Duration::from_millis(500);

    fn new(line: NamedTalkLine, sign: AnswerSign) -> Self {
        Self {
            line,
            sign,
            answers: Vec::new(),
            state: None,
            is_over: false,
        }
    }

    /// Waits for the next revision of a character's line.
    pub(crate) fn change_of(line: NamedTalkLine) -> Self {
        Self::new(line, AnswerSign::Revision)
    }

    /// Waits for what follows from a line. A chat has one answer to it, and a room any number.
    pub(crate) async fn for_line(
        store: &dyn TalkRecords,
        slot: TalkSlot,
        talk: &Talk,
        asked: AskedLine,
    ) -> PortResult<Self> {
        match talk.kind {
            TalkKind::Chat => Self::in_chat(store, talk, asked).await,
            TalkKind::Room => Self::in_room(store, slot, talk, asked).await,
        }
    }

    /// Begins to wait for the answer to a chat's line. The lines near it are read first, since the answer may be stored
    /// already.
    async fn in_chat(store: &dyn TalkRecords, talk: &Talk, asked: AskedLine) -> PortResult<Self> {
        let order = asked.line.order;
        let filter = TalkLineFilter {
            after: order.saturating_sub(NEARBY_LINES),
            ..TalkLineFilter::first(talk.id, 2 * NEARBY_LINES)
        };
        let near = store.talk_lines(talk, filter).await?;
        // The answer to an earlier line may be stored after this line, and must not be taken for its answer.
        let earlier_answers = near
            .iter()
            .filter(|near| near.order < order)
            .map(|near| near.id.answer_id())
            .collect();
        let mut awaited = Self::new(
            talk.named(asked.line),
            AnswerSign::NextLine {
                chat: talk.id,
                earlier_answers,
            },
        );
        // Later lines arrive through the connection.
        for line in near
            .into_iter()
            .filter(|line| line.order <= talk.state.lines)
        {
            awaited.observe_line(&talk.named(line));
        }
        Ok(awaited)
    }

    async fn in_room(
        store: &dyn TalkRecords,
        slot: TalkSlot,
        talk: &Talk,
        asked: AskedLine,
    ) -> PortResult<Self> {
        let sign = AnswerSign::Turns {
            slot,
            expected: Vec::from_iter(asked.next),
            is_discarded: false,
        };
        let mut awaited = Self::new(talk.named(asked.line), sign);
        awaited.follow_turns(store).await?;
        Ok(awaited)
    }

    /// Takes an update of the talk into account, and ends the wait if the update completes the answer.
    pub(crate) async fn observe(&mut self, update: &TalkUpdate, store: &dyn TalkRecords) {
        match update {
            _ if self.is_over => {}
            TalkUpdate::Lines(lines) => {
                for line in lines {
                    self.observe_line(line);
                }
                self.check_store(store).await;
            }
            TalkUpdate::Changed(changed) if self.is_revised_as(&changed.line) => {
                self.end_with(changed);
            }
            // While its answer is being written, a model may notice a danger in the line, or a filter may reject it.
            TalkUpdate::Changed(changed)
                if changed.line.id == self.line.line.id
                    && (changed.line.changes.noticed_danger || changed.line.changes.rejected) =>
            {
                self.line = NamedTalkLine::clone(changed);
            }
            // If the dropped answer is being written again, the wait goes on.
            TalkUpdate::Status {
                state: AnswerState::Stopped | AnswerState::Outdated,
                is_over: true,
            } if self.is_written_again(store).await == Ok(true) => {}
            &TalkUpdate::Status { state, is_over } => {
                self.state = Some(state);
                // In a room, the status may be about somebody else's answer, or about only one of several.
                match &mut self.sign {
                    AnswerSign::Turns { is_discarded, .. } => {
                        *is_discarded = is_over && state.general() == AnswerState::Stopped;
                    }
                    _ => self.is_over = is_over,
                }
                self.check_store(store).await;
            }
            _ => {}
        }
    }

    /// True if a chat's answer was dropped only because a line or a value has changed. It is then written again.
    async fn is_written_again(&self, store: &dyn TalkRecords) -> PortResult<bool> {
        let AnswerSign::NextLine { chat, .. } = self.sign else {
            return Ok(false);
        };
        let state = store.session_state(chat).await?;
        let line = store.session_line(chat, self.line.line.id).await?;
        Ok(state.zip(line).is_some_and(|(state, line)| {
            (line.role == SpeakerRole::User || line.changes.plot.is_narration())
                && !line.changes.deleted
                && state.stopped_after < line.order
        }))
    }

    /// Reads a room's answers from the store, because no update says that they are complete. While the store is
    /// unavailable, the answer stays pending.
    pub(crate) async fn check_store(&mut self, store: &dyn TalkRecords) {
        if !self.is_over
            && let Err(error) = self.follow_turns(store).await
        {
            tracing::debug!(%error, "a room's answers can't be read yet");
        }
    }

    /// Reads which of a room's lines follow from the line, and whether any more will.
    async fn follow_turns(&mut self, store: &dyn TalkRecords) -> PortResult<()> {
        let AnswerSign::Turns {
            slot,
            expected,
            is_discarded,
        } = &mut self.sign
        else {
            return Ok(());
        };
        let Some(room) = store.room(slot.talk).await? else {
            return Ok(());
        };
        let filter = TalkLineFilter {
            heard_by: Some(slot.seat),
            after: self.line.line.order,
            before: room.state.lines + 1,
            ..TalkLineFilter::first(room.id, LATER_MAX)
        };
        let later = store.room_lines(filter).await?;
        let found = RoomRules::answers_to(&room, &self.line.line, later, expected);
        self.answers = Vec::from_iter(found.said.into_iter().map(|line| room.named(line)));

        // Remember the pending turns, so that one that ends without a line is noticed. The wait ends when none is left.
        for turn in &found.pending {
            if !expected.contains(turn) {
                expected.push(*turn);
            }
        }
        if found.pending.is_empty() {
            // Nothing has gone wrong if a character who went on has given way to a person.
            let is_complete = expected
                .iter()
                .all(|turn| self.answers.iter().any(|answer| answer.line.id == *turn))
                || self.state == Some(AnswerState::Outdated);
            if *is_discarded && !self.answers.is_empty() && is_complete {
                self.state = None;
            }
            self.end();
        }
        Ok(())
    }

    fn observe_line(&mut self, named: &NamedTalkLine) {
        let line = &named.line;
        if let AnswerSign::NextLine {
            earlier_answers, ..
        } = &self.sign
            && !self.is_over
            && line.is_by_character()
            && line.order > self.line.line.order
            && !line.changes.deleted
            && !earlier_answers.contains(&line.id)
        {
            self.end_with(named);
        }
    }

    fn is_revised_as(&self, changed: &TalkLine) -> bool {
        let line = &self.line.line;
        matches!(self.sign, AnswerSign::Revision)
            && changed.id == line.id
            && changed.changes.revision > line.changes.revision
    }

    fn end_with(&mut self, answer: &NamedTalkLine) {
        self.answers.push(answer.clone());
        self.end();
    }

    fn end(&mut self) {
        self.is_over = true;
        // These states only describe an answer that is still to come.
        self.state
            .take_if(|state| matches!(state, AnswerState::Writing | AnswerState::Slow));
    }
}
