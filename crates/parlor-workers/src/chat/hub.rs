//! Tracks which of this process's clients are in which session, and what each has been sent.

use super::limits::{ConnectionCounter, ConnectionPermit};
use crate::answer_wait::AnswerWait;
use async_trait::async_trait;
use parking_lot::Mutex;
use parlor_model::crisis::HelpThrottle;
use parlor_model::{AnswerState, ConversationId, MessageId, Session, SessionLine, SpeakerRole};
use parlor_ports::PortResult;
use parlor_ports::cache::SessionHolder;
use parlor_ports::chat::{Courier, SessionNotice, SessionPush, SessionSlot, SessionUpdate};
use std::collections::HashMap;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::sync::mpsc;

/// How many updates a client may leave unread before it is dropped.
const UNREAD_MAX: usize = 128;
/// Maximum number of out-of-order lines buffered per session; further ones are read from the store.
const EARLY_MAX: usize = 16;

#[derive(Default)]
pub struct Hub {
    sessions: Mutex<HashMap<ConversationId, OpenSession>>,
    pub(super) connections: ConnectionCounter,
}

/// A session that somebody is in.
struct OpenSession {
    session: Arc<Session>,
    subscribers: Vec<Subscriber>,
    /// The order of its latest line, as far as this process knows.
    lines: u32,
    /// Since when a person's line has been waiting for an answer.
    unanswered_since: Option<Instant>,
    wait: AnswerWait,
    /// The line being regenerated or continued, and its revision until that finishes.
    rewriting: Option<(MessageId, u32)>,
    /// True if some client has not been sent all lines.
    is_behind: bool,
    /// Lines that arrived out of order for some client.
    early: Vec<SessionLine>,
    help_shown: HelpThrottle,
}

struct Subscriber {
    permit: ConnectionPermit,
    /// The order of the latest line sent to this client.
    last_sent: u32,
    pieces: bool,
    sender: mpsc::Sender<SessionUpdate>,
}

impl Hub {
    /// Subscribes a client that knows the session as given; `waits` if its latest line has no answer yet. The
    /// flag returned is true for this process's first client in the session.
    pub(super) fn subscribe(
        &self,
        permit: ConnectionPermit,
        session: &Session,
        waits: bool,
        pieces: bool,
    ) -> (SessionSlot, mpsc::Receiver<SessionUpdate>, bool) {
        let (session, known) = (Arc::new(session.clone()), session.lines);
        let (sender, updates) = mpsc::channel(UNREAD_MAX);
        let slot = SessionSlot {
            session: session.id,
            number: permit.number,
        };
        if waits {
            let notice = status(AnswerState::Writing);
            sender.try_send(notice).expect("it is new, and has room");
        }
        let mut sessions = self.sessions.lock();
        let open = sessions.entry(session.id).or_insert_with(|| OpenSession {
            session: session.clone(),
            subscribers: Vec::new(),
            lines: known,
            unanswered_since: waits.then(Instant::now),
            wait: AnswerWait::default(),
            rewriting: None,
            is_behind: false,
            early: Vec::new(),
            help_shown: HelpThrottle::default(),
        });
        let is_first = open.subscribers.is_empty();
        if is_first {
            open.wait.restart_if(waits);
        }
        open.lines = open.lines.max(known);
        open.is_behind |= open.lines > known;
        open.subscribers.push(Subscriber {
            permit,
            last_sent: known,
            pieces,
            sender,
        });
        (slot, updates, is_first)
    }

    /// The session as it was when this process's first client joined it; `None` once this client has left or was
    /// dropped.
    pub(super) fn session(&self, slot: SessionSlot) -> Option<Arc<Session>> {
        let sessions = self.sessions.lock();
        let open = sessions.get(&slot.session)?;
        let is_this = |client: &Subscriber| client.permit.number == slot.number;
        let is_subscribed = open.subscribers.iter().any(is_this);
        is_subscribed.then(|| open.session.clone())
    }

    /// True if help should be shown with the line of this order, which mentions suicide or self-harm.
    pub(super) fn shows_help(&self, session: ConversationId, order: u32) -> bool {
        let mut sessions = self.sessions.lock();
        let open = sessions.get_mut(&session);
        open.is_some_and(|open| open.help_shown.is_due(order))
    }

    /// Returns true if this process has no clients left in the session.
    pub(super) fn unsubscribe(&self, slot: SessionSlot) -> bool {
        let mut sessions = self.sessions.lock();
        let Some(open) = sessions.get_mut(&slot.session) else {
            return false;
        };
        open.subscribers
            .retain(|client| client.permit.number != slot.number);
        if open.subscribers.is_empty() {
            sessions.remove(&slot.session);
            return true;
        }
        false
    }

    /// The sessions that somebody is in.
    pub(super) fn session_ids(&self) -> Vec<ConversationId> {
        self.sessions.lock().keys().copied().collect()
    }

    /// Sends an update to everybody in its session. Each client gets every line once, in order: an early line waits
    /// for those before it, or until `Hub::behind` has been acted on.
    pub fn publish(&self, push: &SessionPush) {
        let (SessionPush::Line(id, _)
        | SessionPush::Piece(id, ..)
        | SessionPush::Notice(id, _)
        | SessionPush::Gone(id)) = push;
        let mut sessions = self.sessions.lock();
        let Some(open) = sessions.get_mut(id) else {
            return;
        };
        match push {
            SessionPush::Line(_, line) => open.publish_line(line),
            SessionPush::Piece(_, answers, text) => {
                let (answers, text) = (*answers, text.clone());
                let piece = SessionUpdate::Piece { answers, text };
                open.broadcast(&piece, |client| client.pieces);
                open.wait.restart_if(open.unanswered_since.is_some());
            }
            SessionPush::Notice(_, notice) => open.notify(notice),
            SessionPush::Gone(_) => {
                open.broadcast(&SessionUpdate::Gone, |_| true);
                sessions.remove(id);
            }
        }
    }

    /// Notifies everybody in the session that the character is typing.
    pub(super) fn typing(&self, session: ConversationId) {
        if let Some(open) = self.sessions.lock().get_mut(&session) {
            open.broadcast(&SessionUpdate::Typing, |_| true);
        }
    }

    /// Updates the line counts of these sessions with counts obtained elsewhere.
    pub(super) fn update_line_counts(&self, counts: &[(ConversationId, u32)]) {
        let mut sessions = self.sessions.lock();
        for (id, lines) in counts {
            if let Some(open) = sessions.get_mut(id) {
                open.lines = open.lines.max(*lines);
                open.is_behind |= open.last_sent_to_all().is_some_and(|sent| sent < *lines);
            }
        }
    }

    /// Sends a "slow" status to clients that have waited `slow_after` without progress. Returns the lines being
    /// rewritten, with their revisions, so that a missed change can be found in the store.
    pub(super) fn check_waits(
        &self,
        slow_after: Duration,
    ) -> Vec<(ConversationId, MessageId, u32)> {
        let (now, mut rewriting) = (Instant::now(), Vec::new());
        for (id, open) in self.sessions.lock().iter_mut() {
            if open.wait.has_become_slow(slow_after, now) {
                open.broadcast(&status(AnswerState::Slow), |_| true);
            }
            rewriting.extend(open.rewriting.map(|(line, revision)| (*id, line, revision)));
        }
        rewriting
    }

    /// Sessions in which a client may have missed lines, each with the latest line sent to all its clients: those
    /// known to have more lines, and those that have waited longer than `patience` for an answer.
    pub(super) fn behind(&self, patience: Duration) -> Vec<(ConversationId, u32)> {
        let now = Instant::now();
        let sessions = self.sessions.lock();
        let behind = sessions.iter().filter(|(_, open)| {
            let waits = open.unanswered_since;
            open.is_behind || waits.is_some_and(|since| now - since > patience)
        });
        behind
            .filter_map(|(id, open)| Some((*id, open.last_sent_to_all()?)))
            .collect()
    }
}

/// A notice that an answer is still pending, with its state.
fn status(state: AnswerState) -> SessionUpdate {
    let is_over = false;
    SessionUpdate::Notice(SessionNotice::Status { state, is_over })
}

impl OpenSession {
    fn notify(&mut self, notice: &SessionNotice) {
        match notice {
            SessionNotice::Changed(line) => {
                let is_done = |(id, revision): &mut (MessageId, u32)| {
                    *id == line.id && *revision < line.changes.revision
                };
                if self.rewriting.take_if(is_done).is_some() {
                    self.wait.end();
                }
            }
            SessionNotice::Rewriting { line, revision, .. } => {
                self.rewriting = Some((*line, *revision));
                self.wait.restart_if(true);
            }
            SessionNotice::RewritePiece { .. } => self.wait.restart_if(self.rewriting.is_some()),
            SessionNotice::Status { state, .. } if *state == AnswerState::Writing => {
                self.unanswered_since = Some(Instant::now());
                self.wait.restart_if(true);
            }
            SessionNotice::Status { is_over: false, .. } => self.wait.end(),
            SessionNotice::Status { is_over: true, .. } => {
                self.unanswered_since = None;
                self.rewriting = None;
                self.wait.end();
            }
        }
        let is_piece = matches!(notice, SessionNotice::RewritePiece { .. });
        self.broadcast(&SessionUpdate::Notice(notice.clone()), |client| {
            client.pieces || !is_piece
        });
    }

    /// The order of the latest line sent to all clients.
    fn last_sent_to_all(&self) -> Option<u32> {
        self.subscribers.iter().map(|client| client.last_sent).min()
    }

    fn publish_line(&mut self, line: &SessionLine) {
        self.send_line(line);
        // Send the early lines that were waiting for this one.
        while let Some(next) = self.last_sent_to_all().map(|sent| sent + 1)
            && let Some(at) = self.early.iter().position(|early| early.order == next)
        {
            let early = self.early.remove(at);
            self.send_line(&early);
        }
        let sent = self.last_sent_to_all().unwrap_or_default();
        self.early.retain(|early| early.order > sent);
        if line.order > sent && self.early.iter().all(|early| early.order != line.order) {
            self.early.push(line.clone());
            self.early.truncate(EARLY_MAX);
        }
        if line.order >= self.lines {
            self.lines = line.order;
            self.unanswered_since = match line.role {
                SpeakerRole::User => Some(Instant::now()),
                SpeakerRole::Ai => None,
            };
            self.wait.restart_if(self.unanswered_since.is_some());
        }
        let sent = self.last_sent_to_all();
        self.is_behind = sent.is_some_and(|sent| sent < self.lines);
    }

    /// Sends a line to the clients for which it is the next one.
    fn send_line(&mut self, line: &SessionLine) {
        let update = SessionUpdate::Line(line.clone());
        self.subscribers.retain_mut(|client| {
            if client.last_sent + 1 != line.order {
                return true;
            }
            client.last_sent = line.order;
            client.sender.try_send(update.clone()).is_ok()
        });
    }

    fn broadcast(&mut self, update: &SessionUpdate, wants: impl Fn(&Subscriber) -> bool) {
        self.subscribers
            .retain(|client| !wants(client) || client.sender.try_send(update.clone()).is_ok());
    }
}

/// Delivers updates for this process to its hub, and all others through another courier.
pub struct LocalCourier {
    /// This process.
    pub here: SessionHolder,
    pub hub: Arc<Hub>,
    /// The courier for other processes; `None` if there are none.
    pub others: Option<Arc<dyn Courier>>,
}

#[async_trait]
impl Courier for LocalCourier {
    async fn hand(&self, to: &SessionHolder, push: Vec<SessionPush>) -> PortResult<()> {
        if to.instance == self.here.instance {
            for one in &push {
                self.hub.publish(one);
            }
            return Ok(());
        }
        match &self.others {
            Some(others) => others.hand(to, push).await,
            None => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::chat::limits::ChatOptions;
    use chrono::DateTime;
    use parlor_model::room::TalkOptions;
    use parlor_model::{ConversationStatus, MessageId, Slug};
    use uuid::Uuid;

    fn session() -> ConversationId {
        ConversationId(Uuid::from_u128(1))
    }

    fn permit(hub: &Hub) -> ConnectionPermit {
        let limits = ChatOptions::default();
        hub.connections.admit(Uuid::nil(), limits).unwrap()
    }

    fn with(lines: u32) -> Session {
        Session {
            id: session(),
            world: Slug::new("companions").unwrap(),
            character: Slug::new("tony").unwrap(),
            address: Slug::new("tony").unwrap(),
            owner: Uuid::nil(),
            username: "ann".to_owned(),
            title: None,
            status: ConversationStatus::Active,
            lines,
            created_at: DateTime::UNIX_EPOCH,
            updated_at: DateTime::UNIX_EPOCH,
            ended_at: None,
            branched_from: Vec::new(),
            options: TalkOptions::default(),
        }
    }

    fn line(order: u32, role: SpeakerRole) -> SessionPush {
        let line = SessionLine {
            id: MessageId(Uuid::from_u128(order.into())),
            order,
            role,
            text: format!("line {order}"),
            fallback: false,
            at: DateTime::UNIX_EPOCH,
            changes: parlor_model::LineChanges::default(),
        };
        SessionPush::Line(session(), line)
    }

    fn orders(updates: &mut mpsc::Receiver<SessionUpdate>) -> Vec<u32> {
        let mut orders = Vec::new();
        while let Ok(SessionUpdate::Line(line)) = updates.try_recv() {
            orders.push(line.order);
        }
        orders
    }

    #[test]
    fn everybody_is_told_every_line_once_and_in_order() {
        let hub = Hub::default();
        let (_, mut first, is_first) = hub.subscribe(permit(&hub), &with(0), false, false);
        assert!(is_first);
        let user = SpeakerRole::User;
        for order in [1, 1, 3] {
            hub.publish(&line(order, user));
        }
        assert_eq!(orders(&mut first), [1]);
        assert_eq!(hub.behind(Duration::MAX), [(session(), 1)]);
        for order in [2, 2, 3] {
            hub.publish(&line(order, user));
        }
        assert_eq!(orders(&mut first), [2, 3]);
        assert_eq!(hub.behind(Duration::MAX), []);

        let (slot, mut second, is_first) = hub.subscribe(permit(&hub), &with(3), false, false);
        assert!(!is_first);
        hub.publish(&line(4, user));
        assert_eq!(
            (orders(&mut first), orders(&mut second)),
            (vec![4], vec![4])
        );
        assert!(!hub.unsubscribe(slot));
        assert!(hub.session(slot).is_none());
    }

    #[test]
    fn lines_that_come_early_wait_for_those_before_them_but_not_for_ever() {
        let hub = Hub::default();
        let (_, mut updates, _) = hub.subscribe(permit(&hub), &with(0), false, false);
        for order in [4, 3, 2] {
            hub.publish(&line(order, SpeakerRole::Ai));
            assert!(orders(&mut updates).is_empty());
        }
        hub.publish(&line(1, SpeakerRole::User));
        assert_eq!(orders(&mut updates), [1, 2, 3, 4]);
        let many = u32::try_from(EARLY_MAX).unwrap() + 8;
        for order in (6..6 + many).rev() {
            hub.publish(&line(order, SpeakerRole::Ai));
        }
        hub.publish(&line(5, SpeakerRole::User));
        assert_eq!(orders(&mut updates), [5]);
        assert_eq!(hub.behind(Duration::MAX), [(session(), 5)]);
        for order in 6..6 + many {
            hub.publish(&line(order, SpeakerRole::Ai));
        }
        assert_eq!(orders(&mut updates), (6..6 + many).collect::<Vec<_>>());
    }

    #[test]
    fn who_knows_less_than_the_others_is_behind() {
        let hub = Hub::default();
        let (_, mut first, _) = hub.subscribe(permit(&hub), &with(5), false, false);
        let (_, mut late, _) = hub.subscribe(permit(&hub), &with(3), false, false);
        assert_eq!(hub.behind(Duration::MAX), [(session(), 3)]);
        for order in [4, 5, 6] {
            hub.publish(&line(order, SpeakerRole::Ai));
        }
        assert_eq!(orders(&mut late), [4, 5, 6]);
        assert_eq!(orders(&mut first), [6]);
        hub.update_line_counts(&[(session(), 8)]);
        assert_eq!(hub.behind(Duration::MAX), [(session(), 6)]);
    }

    #[test]
    fn an_answer_that_does_not_come_is_looked_for() {
        let hub = Hub::default();
        let _slot = hub.subscribe(permit(&hub), &with(0), false, false);
        hub.publish(&line(1, SpeakerRole::User));
        assert_eq!(hub.behind(Duration::MAX), []);
        assert_eq!(hub.behind(Duration::ZERO), [(session(), 1)]);
        hub.publish(&line(2, SpeakerRole::Ai));
        assert_eq!(hub.behind(Duration::ZERO), []);
    }

    #[test]
    fn who_waits_without_a_word_is_told_so_once() {
        let hub = Hub::default();
        let (_, mut updates, _) = hub.subscribe(permit(&hub), &with(0), false, false);
        hub.check_waits(Duration::ZERO);
        hub.publish(&line(1, SpeakerRole::User));
        hub.check_waits(Duration::MAX);
        assert_eq!(orders(&mut updates), [1]);
        hub.check_waits(Duration::ZERO);
        hub.check_waits(Duration::ZERO);
        assert_eq!(updates.try_recv(), Ok(status(AnswerState::Slow)));
        assert!(updates.is_empty());
    }

    #[test]
    fn who_comes_back_before_the_answer_waits_for_it() {
        let hub = Hub::default();
        let _slot = hub.subscribe(permit(&hub), &with(1), true, false);
        assert_eq!(hub.behind(Duration::ZERO), [(session(), 1)]);
        hub.publish(&line(2, SpeakerRole::Ai));
        assert_eq!(hub.behind(Duration::ZERO), []);
    }

    #[test]
    fn who_reads_too_slowly_is_shown_out_and_keeps_nobody_waiting() {
        let hub = Hub::default();
        let (slow, mut unread, _) = hub.subscribe(permit(&hub), &with(0), false, false);
        let (quick, mut updates, _) = hub.subscribe(permit(&hub), &with(0), false, false);
        let last = u32::try_from(UNREAD_MAX).unwrap() + 1;
        for order in 1..=last {
            hub.publish(&line(order, SpeakerRole::Ai));
            assert_eq!(orders(&mut updates), [order]);
        }
        assert!(hub.session(slow).is_none() && hub.session(quick).is_some());
        assert_eq!(hub.connections.open(Uuid::nil()), (1, 1));
        assert_eq!(hub.connections.open(Uuid::max()), (1, 0));
        assert_eq!(orders(&mut unread).len(), UNREAD_MAX);
        assert!(unread.is_closed());
    }

    #[test]
    fn a_session_that_is_deleted_shows_everybody_out() {
        let hub = Hub::default();
        let (slot, mut updates, _) = hub.subscribe(permit(&hub), &with(0), false, false);
        hub.publish(&SessionPush::Gone(session()));
        assert_eq!(updates.try_recv(), Ok(SessionUpdate::Gone));
        assert!(updates.is_closed() && hub.session(slot).is_none());
        assert_eq!(hub.connections.open(Uuid::nil()), (0, 0));
    }
}
