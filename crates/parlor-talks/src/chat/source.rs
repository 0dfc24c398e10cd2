//! A chat as a source for the hub. Its lines are pushed at most once and in any order, so it buffers those that arrive
//! early, and tracks which ones must be read from the store.

use super::awaited_turns::AwaitedTurns;
use crate::talk::hub::{ConnectionPermit, NewListener, OpenTalk, TalkHub};
use async_trait::async_trait;
use parlor_macros::outlined;
use parlor_model::talks::talk::{CHARACTER_SEAT, NamedTalkLine, PERSON_SEAT, Talk, TalkLine};
use parlor_model::{AnswerState, ConversationId, MessageId, Session, SessionLine, SpeakerRole};
use parlor_ports::PortResult;
use parlor_ports::cache::SessionHolder;
use parlor_ports::room_store::TalkLineFilter;
use parlor_services::chat::{Courier, JoinRequest, JoinResult, SessionNotice, SessionPush};
use parlor_services::talk::connection::{
    AnswerPiece, MissedLines, TalkConnection, TalkSlot, TalkUpdate,
};
use std::sync::Arc;
use std::time::{Duration, Instant};

/// Maximum number of out-of-order lines buffered per session; further ones are read from the store.
pub(crate) const EARLY_MAX: usize = 16;

pub type ChatHub = TalkHub<ChatSource>;

/// What this process knows of a chat that somebody is in.
pub struct ChatSource {
    /// The session as it was when this process's latest client joined it.
    session: Arc<Session>,
    /// The same session as a room, with its seats.
    room: Arc<Talk>,
    /// The order of its latest line, as far as this process knows.
    latest_order: u32,
    /// Since when a person's line has been waiting for an answer.
    unanswered_since: Option<Instant>,
    /// The line being regenerated or continued, and its revision until that finishes.
    rewriting: Option<(MessageId, u32)>,
    /// The line and revision of the latest change that clients were notified of. The same change may be both pushed and
    /// found in the store.
    last_change: Option<(MessageId, u32)>,
    /// Lines that arrived out of order for some client.
    early_lines: Vec<Arc<NamedTalkLine>>,
}

/// The stored state of a chat at the time when a client joins it.
pub(crate) struct FoundChat {
    pub(crate) session: Session,
    /// The same session as a room, with its seats.
    pub(crate) room: Talk,
    pub(crate) missed: MissedChatLines,
    /// True if its latest line has no answer yet.
    pub(crate) awaits_answer: bool,
}

/// A client that has been subscribed to a chat.
pub(crate) struct ChatSubscriber {
    pub(crate) joined: JoinResult,
    /// True for this process's first client in the session.
    pub(crate) is_first: bool,
}

pub(crate) enum MissedChatLines {
    /// Oldest first.
    Read(Vec<SessionLine>),
    /// The lines are too large to be held at once, so they are read as the client takes them.
    Unread(TalkLineFilter),
}

impl ChatHub {
    /// Subscribes a client to everything that happens in the chat after the state in `found`.
    pub(crate) fn subscribe(
        &self,
        permit: ConnectionPermit,
        join: &JoinRequest,
        found: FoundChat,
    ) -> ChatSubscriber {
        let session = Arc::new(found.session);
        let room = Arc::new(found.room);
        let slot = TalkSlot {
            talk: session.id,
            account: session.owner,
            seat: PERSON_SEAT,
            is_guest: join.visitor.is_guest(),
            number: permit.number,
        };
        let listener = NewListener {
            permit,
            seat: slot.seat,
            known_through: session.line_count,
            wants_pieces: join.wants_pieces,
        };

        // Open the chat in the hub unless it is open already, and add the listener to it.
        let (updates, is_first) = self.open(
            slot.talk,
            || ChatSource::new(session.clone(), room.clone()),
            |open| {
                // Its owner may have chosen another persona since the others joined.
                open.source.session = session.clone();
                open.source.room = room.clone();
                let is_first = open.listeners.is_empty();
                let updates = open.listeners.add(listener);
                open.note_newcomer(slot, session.line_count, found.awaits_answer);
                (updates, is_first)
            },
        );

        let mut missed = MissedLines::default();
        match found.missed {
            MissedChatLines::Read(lines) => missed
                .latest
                .extend(lines.into_iter().map(|line| named_line(&room, line))),
            MissedChatLines::Unread(filter) => missed.earlier = Some(filter),
        }
        let connection = TalkConnection {
            slot,
            room,
            missed,
            updates,
        };
        ChatSubscriber {
            joined: JoinResult {
                session,
                connection,
            },
            is_first,
        }
    }

    /// The session as it was when this process's latest client joined it, and its seats; `None` once this client has
    /// left or was dropped.
    pub(crate) fn session(&self, slot: TalkSlot) -> Option<(Arc<Session>, Arc<Talk>)> {
        self.with(slot.talk, |open| {
            let is_listening = open.listeners.is_listening(slot);
            is_listening.then(|| (open.source.session.clone(), open.source.room.clone()))
        })?
    }

    /// The sessions that somebody is in.
    pub(super) fn session_ids(&self) -> Vec<ConversationId> {
        self.survey(|id, _| Some(id))
    }

    /// Passes a push on to everybody in its session. An early line waits until those before it are pushed too, or are
    /// read from the store because `ChatHub::sessions_behind` has listed the session.
    pub fn publish(&self, push: &SessionPush) {
        match push {
            SessionPush::Line(id, line) => {
                self.with(*id, |open| open.take_line(line.clone()));
            }
            SessionPush::Piece(id, answers, text) => {
                self.with(*id, |open| open.take_piece(*answers, text.clone()));
            }
            SessionPush::Notice(id, notice) => {
                self.with(*id, |open| open.take_notice(notice.clone()));
            }
            SessionPush::Gone(id) => self.close(*id),
            // Turns belong to rooms, not to chats.
            SessionPush::Turn(..) => {}
        }
    }

    /// Notifies everybody in the session that the character is typing.
    pub(super) fn announce_typing(&self, session: ConversationId) {
        self.with(session, |open| {
            let name = open.source.room.name_of(CHARACTER_SEAT);
            let typing = TalkUpdate::Typing(CHARACTER_SEAT, name);
            open.listeners.tell_all(&typing);
        });
    }

    /// Updates the line counts of these sessions with counts obtained elsewhere.
    pub(crate) fn update_line_counts(&self, counts: &[(ConversationId, u32)]) {
        for (id, lines) in counts {
            self.with(*id, |open| {
                open.source.latest_order = open.source.latest_order.max(*lines)
            });
        }
    }

    /// Sends a "slow" status to clients that have waited `slow_after` without progress. Returns the lines being
    /// rewritten, with their revisions, so that a missed change can be found in the store.
    pub(crate) fn check_waits(
        &self,
        slow_after: Duration,
    ) -> Vec<(ConversationId, MessageId, u32)> {
        let now = Instant::now();
        self.survey(|id, open| {
            if open.source.is_answer_pending() {
                open.listeners.check_waits(slow_after, now);
            }
            let (line, revision) = open.source.rewriting?;
            Some((id, line, revision))
        })
    }

    /// Sessions in which a client may have missed lines, each with the latest line sent to all its clients: those
    /// known to have more lines, and those that have waited longer than `patience` for an answer.
    pub(crate) fn sessions_behind(&self, patience: Duration) -> Vec<(ConversationId, u32)> {
        let now = Instant::now();
        self.survey(|id, open| {
            let known_through = open.listeners.known_to_all()?;
            let is_overdue = open
                .source
                .unanswered_since
                .is_some_and(|since| now - since > patience);
            (known_through < open.source.latest_order || is_overdue).then_some((id, known_through))
        })
    }
}

fn named_line(room: &Talk, line: SessionLine) -> NamedTalkLine {
    room.named(TalkLine::of_chat(line, room.owner))
}

impl ChatSource {
    fn new(session: Arc<Session>, room: Arc<Talk>) -> Self {
        Self {
            latest_order: session.line_count,
            session,
            room,
            unanswered_since: None,
            rewriting: None,
            last_change: None,
            early_lines: Vec::new(),
        }
    }

    fn is_answer_pending(&self) -> bool {
        self.unanswered_since.is_some() || self.rewriting.is_some()
    }

    /// Updates the state of the pending answer from a notice, and returns the update for the clients.
    fn apply_notice(&mut self, notice: SessionNotice) -> TalkUpdate {
        match notice {
            SessionNotice::Changed(line) => {
                // A newer revision of the line ends its rewrite.
                self.rewriting
                    .take_if(|(id, revision)| *id == line.id && *revision < line.changes.revision);
                TalkUpdate::Changed(Arc::new(named_line(&self.room, line)))
            }
            SessionNotice::Rewriting {
                line,
                revision,
                continues,
            } => {
                self.rewriting = Some((line, revision));
                TalkUpdate::Rewriting {
                    line,
                    appends_pieces: continues,
                }
            }
            SessionNotice::RewritePiece { line, text } => TalkUpdate::RewritePiece(line, text),
            SessionNotice::Status { state, is_over } => {
                if state == AnswerState::Writing {
                    self.unanswered_since = Some(Instant::now());
                } else if is_over {
                    self.unanswered_since = None;
                    self.rewriting = None;
                }
                TalkUpdate::Status { state, is_over }
            }
        }
    }
}

impl OpenTalk<ChatSource> {
    /// Updates the state for a new client, which found `lines` lines in the store. `awaits_answer` is true if the latest
    /// has no answer.
    fn note_newcomer(&mut self, slot: TalkSlot, lines: u32, awaits_answer: bool) {
        if awaits_answer {
            let writing = TalkUpdate::Status {
                state: AnswerState::Writing,
                is_over: false,
            };
            self.listeners.tell_one(slot, writing);
        }
        // If the hub already knows a later line, the client's reading is outdated and that line may be the answer.
        if awaits_answer && lines >= self.source.latest_order {
            self.source
                .unanswered_since
                .get_or_insert_with(Instant::now);
        }
        self.source.latest_order = self.source.latest_order.max(lines);
        self.note_pending();
    }

    fn take_piece(&mut self, answers: MessageId, text: String) {
        let piece = AnswerPiece {
            seat: CHARACTER_SEAT,
            from: self.source.room.name_of(CHARACTER_SEAT),
            answers,
            text,
        };
        self.listeners.tell_all(&TalkUpdate::Piece(Arc::new(piece)));
    }

    fn take_notice(&mut self, notice: SessionNotice) {
        if let SessionNotice::Changed(line) = &notice {
            let change = (line.id, line.changes.revision);
            let previous_change = self.source.last_change.replace(change);
            if previous_change == Some(change) {
                return;
            }
        }
        let update = self.source.apply_notice(notice);
        self.note_pending();
        self.listeners.tell_all(&update);
    }

    /// Passes a new line to the clients that can take it now, followed by any buffered lines whose turn has come.
    fn take_line(&mut self, line: SessionLine) {
        let order = line.order;
        let source = &mut self.source;
        // Only the latest line decides whether an answer is awaited.
        if order >= source.latest_order {
            source.latest_order = order;
            if !line.changes.plot.is_narration() {
                source.unanswered_since = (line.role == SpeakerRole::User).then(Instant::now);
            }
        }

        let line = Arc::new(named_line(&source.room, line));
        self.tell_line(&line);
        self.tell_early_lines();

        // Buffer the line if some client can't take it yet. Without any client, nothing is buffered.
        let known_through = self.listeners.known_to_all().unwrap_or(u32::MAX);
        let early = &mut self.source.early_lines;
        early.retain(|buffered| buffered.line.order > known_through);
        let is_buffered = early.iter().any(|buffered| buffered.line.order == order);
        if order > known_through && !is_buffered && early.len() < EARLY_MAX {
            early.push(line);
        }
        self.note_pending();
    }

    /// Sends the buffered lines that are now next in order.
    fn tell_early_lines(&mut self) {
        while let Some(known_through) = self.listeners.known_to_all() {
            let early = &mut self.source.early_lines;
            let next_index = early
                .iter()
                .position(|buffered| buffered.line.order == known_through + 1);
            let Some(next_index) = next_index else {
                break;
            };
            let line = early.remove(next_index);
            self.tell_line(&line);
        }
    }

    fn tell_line(&mut self, named: &Arc<NamedTalkLine>) {
        let order = named.line.order;
        self.listeners
            .tell_lines(std::slice::from_ref(named), order..=order);
    }

    /// Tells the listeners whether they are waiting for an answer.
    fn note_pending(&mut self) {
        let is_pending = self.source.is_answer_pending();
        self.listeners.set_answer_pending(|_| is_pending);
    }
}

/// Delivers updates for this process to its hub, and all others through another courier.
pub struct LocalCourier {
    /// This process.
    pub here: SessionHolder,
    pub hub: Arc<ChatHub>,
    pub turns: Arc<AwaitedTurns>,
    /// The courier for other processes; `None` if there are none.
    pub others: Option<Arc<dyn Courier>>,
}

#[async_trait]
#[outlined]
impl Courier for LocalCourier {
    async fn deliver(&self, to: &SessionHolder, push: Vec<SessionPush>) -> PortResult<()> {
        if to.instance == self.here.instance {
            for update in push {
                match update {
                    SessionPush::Turn(address, news) => self.turns.deliver(address, news),
                    other => self.hub.publish(&other),
                }
            }
            return Ok(());
        }
        match &self.others {
            Some(others) => others.deliver(to, push).await,
            None => Ok(()),
        }
    }
}
