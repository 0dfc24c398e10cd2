//! Tracks which of this process's clients are in which session.

use async_trait::async_trait;
use parking_lot::Mutex;
use parlor_model::crisis::HelpShown;
use parlor_model::{AnswerState, ConversationId, MessageId, Session, SessionLine, SpeakerRole};
use parlor_ports::PortResult;
use parlor_ports::cache::SessionHolder;
use parlor_ports::chat::{Courier, SessionNotice, SessionPush, SessionSlot, SessionUpdate};
use std::collections::HashMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};
use tokio::sync::mpsc;
use uuid::Uuid;

/// How many updates a client may leave unread before it is dropped.
const UNREAD_MAX: usize = 128;
/// Maximum number of out-of-order lines buffered per session; further ones are read from the store.
const EARLY_MAX: usize = 16;

/// Tracks which of this process's clients are in which session, and what each has been sent.
#[derive(Default)]
pub struct Hub {
    sessions: Mutex<HashMap<ConversationId, OpenSession>>,
    last_number: AtomicU64,
}

/// A session that somebody is in.
struct OpenSession {
    session: Arc<Session>,
    seats: Vec<Subscriber>,
    /// The order of its latest line, as far as this process knows.
    lines: u32,
    /// Since when a person's line has been waiting for an answer.
    unanswered_since: Option<Instant>,
    /// Since when a waiting client has seen no progress on the answer.
    quiet_since: Option<Instant>,
    /// The line being regenerated or continued, and its revision until that finishes.
    rewriting: Option<(MessageId, u32)>,
    /// True if some client has not been sent all lines.
    is_behind: bool,
    /// Lines that arrived out of order for some client.
    early: Vec<SessionLine>,
    help_shown: HelpShown,
}

struct Subscriber {
    number: u64,
    /// The order of the latest line sent to this client.
    told: u32,
    pieces: bool,
    sender: mpsc::Sender<SessionUpdate>,
}

impl Hub {
    /// Takes a seat for a client that knows the session as given; `waits` if its latest line has no answer yet. The
    /// flag returned is true for this process's first client in the session.
    pub(super) fn sit(
        &self,
        session: &Session,
        waits: bool,
        pieces: bool,
    ) -> (SessionSlot, mpsc::Receiver<SessionUpdate>, bool) {
        let (session, known) = (Arc::new(session.clone()), session.lines);
        let (sender, told) = mpsc::channel(UNREAD_MAX);
        let number = self.last_number.fetch_add(1, Ordering::Relaxed);
        if waits {
            let notice = status(AnswerState::Writing);
            sender.try_send(notice).expect("it is new, and has room");
        }
        let mut sessions = self.sessions.lock();
        let held = sessions.entry(session.id).or_insert_with(|| OpenSession {
            session: session.clone(),
            seats: Vec::new(),
            lines: known,
            unanswered_since: waits.then(Instant::now),
            quiet_since: waits.then(Instant::now),
            rewriting: None,
            is_behind: false,
            early: Vec::new(),
            help_shown: HelpShown::default(),
        });
        let is_first = held.seats.is_empty();
        held.lines = held.lines.max(known);
        held.is_behind |= held.lines > known;
        held.seats.push(Subscriber {
            number,
            told: known,
            pieces,
            sender,
        });
        let seat = SessionSlot {
            session: session.id,
            number,
        };
        (seat, told, is_first)
    }

    /// The session as it was when this process's first client joined it.
    pub(super) fn session(&self, seat: SessionSlot) -> Option<Arc<Session>> {
        let sessions = self.sessions.lock();
        sessions.get(&seat.session).map(|held| held.session.clone())
    }

    /// True if help should be shown with the line of this order, which mentions suicide or self-harm.
    pub(super) fn shows_help(&self, session: ConversationId, order: u32) -> bool {
        let mut sessions = self.sessions.lock();
        let held = sessions.get_mut(&session);
        held.is_some_and(|held| held.help_shown.is_due(order))
    }

    /// Leaves a seat. Returns true if this process has no clients left in the session.
    pub(super) fn leave(&self, seat: SessionSlot) -> bool {
        let mut sessions = self.sessions.lock();
        let Some(held) = sessions.get_mut(&seat.session) else {
            return false;
        };
        held.seats.retain(|taken| taken.number != seat.number);
        if held.seats.is_empty() {
            sessions.remove(&seat.session);
            return true;
        }
        false
    }

    /// True while somebody has this seat.
    pub(super) fn has(&self, seat: SessionSlot) -> bool {
        let sessions = self.sessions.lock();
        let held = sessions.get(&seat.session);
        held.is_some_and(|held| held.seats.iter().any(|taken| taken.number == seat.number))
    }

    /// How many seats are taken: in total, and by this account.
    #[must_use]
    pub fn seats(&self, account: Uuid) -> (usize, usize) {
        let sessions = self.sessions.lock();
        sessions.values().fold((0, 0), |(all, theirs), held| {
            let count = held.seats.len();
            let is_theirs = held.session.owner == account;
            (all + count, theirs + if is_theirs { count } else { 0 })
        })
    }

    /// The sessions that somebody is in.
    pub(super) fn held(&self) -> Vec<ConversationId> {
        self.sessions.lock().keys().copied().collect()
    }

    /// Sends an update to everybody in its session. Each client gets every line once, in order: an early line waits
    /// for those before it, or until [`Hub::behind`] has been acted on.
    pub fn tell(&self, push: &SessionPush) {
        let mut sessions = self.sessions.lock();
        match push {
            SessionPush::Line(id, line) => {
                if let Some(held) = sessions.get_mut(id) {
                    held.tell(line);
                }
            }
            SessionPush::Piece(id, answers, text) => {
                if let Some(held) = sessions.get_mut(id) {
                    let piece = SessionUpdate::Piece {
                        answers: *answers,
                        text: text.clone(),
                    };
                    held.tell_all(&piece, |taken| taken.pieces);
                    held.quiet_since = held.unanswered_since.map(|_| Instant::now());
                }
            }
            SessionPush::Notice(id, notice) => {
                if let Some(held) = sessions.get_mut(id) {
                    held.notify(notice);
                }
            }
            SessionPush::Gone(id) => {
                if let Some(mut held) = sessions.remove(id) {
                    held.tell_all(&SessionUpdate::Gone, |_| true);
                }
            }
        }
    }

    /// Notifies everybody in the session that the character is typing.
    pub(super) fn typing(&self, session: ConversationId) {
        if let Some(held) = self.sessions.lock().get_mut(&session) {
            held.tell_all(&SessionUpdate::Typing, |_| true);
        }
    }

    /// Updates the line counts of these sessions with counts obtained elsewhere.
    pub(super) fn counted(&self, counts: &[(ConversationId, u32)]) {
        let mut sessions = self.sessions.lock();
        for (id, lines) in counts {
            if let Some(held) = sessions.get_mut(id) {
                held.lines = held.lines.max(*lines);
                held.is_behind |= held.told().is_some_and(|told| told < *lines);
            }
        }
    }

    /// Sends a "slow" status to clients that have waited `slow_after` without progress. Returns the lines being
    /// rewritten, with their revisions, so that a missed change can be found in the store.
    pub(super) fn look_at_waits(
        &self,
        slow_after: Duration,
    ) -> Vec<(ConversationId, MessageId, u32)> {
        let (now, mut rewriting) = (Instant::now(), Vec::new());
        for (id, held) in self.sessions.lock().iter_mut() {
            let is_slow = |since: &mut Instant| now - *since >= slow_after;
            if held.quiet_since.take_if(is_slow).is_some() {
                held.tell_all(&status(AnswerState::Slow), |_| true);
            }
            rewriting.extend(held.rewriting.map(|(line, revision)| (*id, line, revision)));
        }
        rewriting
    }

    /// Sessions in which a client may have missed lines, each with the latest line sent to all its clients: those
    /// known to have more lines, and those that have waited longer than `patience` for an answer.
    pub(super) fn behind(&self, patience: Duration) -> Vec<(ConversationId, u32)> {
        let now = Instant::now();
        let sessions = self.sessions.lock();
        let behind = sessions.iter().filter(|(_, held)| {
            let waits = held.unanswered_since;
            held.is_behind || waits.is_some_and(|since| now - since > patience)
        });
        behind
            .filter_map(|(id, held)| Some((*id, held.told()?)))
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
        let now = Some(Instant::now());
        match notice {
            SessionNotice::Changed(line) => {
                let is_done = |(id, revision): &mut (MessageId, u32)| {
                    *id == line.id && *revision < line.changes.revision
                };
                if self.rewriting.take_if(is_done).is_some() {
                    self.quiet_since = None;
                }
            }
            SessionNotice::Rewriting { line, revision, .. } => {
                (self.rewriting, self.quiet_since) = (Some((*line, *revision)), now);
            }
            SessionNotice::RewritePiece { .. } => self.quiet_since = self.rewriting.and(now),
            SessionNotice::Status {
                state: AnswerState::Writing,
                ..
            } => {
                (self.unanswered_since, self.quiet_since) = (now, now);
            }
            SessionNotice::Status { is_over: false, .. } => self.quiet_since = None,
            SessionNotice::Status { is_over: true, .. } => {
                (self.unanswered_since, self.quiet_since, self.rewriting) = (None, None, None);
            }
        }
        let is_piece = matches!(notice, SessionNotice::RewritePiece { .. });
        self.tell_all(&SessionUpdate::Notice(notice.clone()), |taken| {
            taken.pieces || !is_piece
        });
    }

    /// The order of the latest line sent to all clients.
    fn told(&self) -> Option<u32> {
        self.seats.iter().map(|taken| taken.told).min()
    }

    fn tell(&mut self, line: &SessionLine) {
        self.pass_on(line);
        // Send the early lines that were waiting for this one.
        while let Some(next) = self.told().map(|told| told + 1)
            && let Some(at) = self.early.iter().position(|early| early.order == next)
        {
            let early = self.early.remove(at);
            self.pass_on(&early);
        }
        let told = self.told().unwrap_or_default();
        self.early.retain(|early| early.order > told);
        if line.order > told && self.early.iter().all(|early| early.order != line.order) {
            self.early.push(line.clone());
            self.early.truncate(EARLY_MAX);
        }
        if line.order >= self.lines {
            self.lines = line.order;
            self.unanswered_since = match line.role {
                SpeakerRole::User => Some(Instant::now()),
                SpeakerRole::Ai => None,
            };
            self.quiet_since = self.unanswered_since;
        }
        self.is_behind = self.told().is_some_and(|told| told < self.lines);
    }

    /// Sends a line to the clients for which it is the next one.
    fn pass_on(&mut self, line: &SessionLine) {
        let told = SessionUpdate::Line(line.clone());
        self.seats.retain_mut(|taken| {
            if taken.told + 1 != line.order {
                return true;
            }
            taken.told = line.order;
            taken.sender.try_send(told.clone()).is_ok()
        });
    }

    fn tell_all(&mut self, told: &SessionUpdate, whom: impl Fn(&Subscriber) -> bool) {
        let whom = |taken: &Subscriber| !whom(taken) || taken.sender.try_send(told.clone()).is_ok();
        self.seats.retain(whom);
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
                self.hub.tell(one);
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
    use chrono::DateTime;
    use parlor_model::{ConversationStatus, MessageId, Slug};

    fn session() -> ConversationId {
        ConversationId(Uuid::from_u128(1))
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

    fn orders(told: &mut mpsc::Receiver<SessionUpdate>) -> Vec<u32> {
        let mut orders = Vec::new();
        while let Ok(SessionUpdate::Line(line)) = told.try_recv() {
            orders.push(line.order);
        }
        orders
    }

    #[test]
    fn everybody_is_told_every_line_once_and_in_order() {
        let hub = Hub::default();
        let (_, mut first, is_first) = hub.sit(&with(0), false, false);
        assert!(is_first);
        let user = SpeakerRole::User;
        for order in [1, 1, 3] {
            hub.tell(&line(order, user));
        }
        assert_eq!(orders(&mut first), [1]);
        assert_eq!(hub.behind(Duration::MAX), [(session(), 1)]);
        for order in [2, 2, 3] {
            hub.tell(&line(order, user));
        }
        assert_eq!(orders(&mut first), [2, 3]);
        assert_eq!(hub.behind(Duration::MAX), []);

        let (seat, mut second, is_first) = hub.sit(&with(3), false, false);
        assert!(!is_first);
        hub.tell(&line(4, user));
        assert_eq!(
            (orders(&mut first), orders(&mut second)),
            (vec![4], vec![4])
        );
        assert!(!hub.leave(seat));
        assert!(!hub.has(seat));
    }

    #[test]
    fn lines_that_come_early_wait_for_those_before_them_but_not_for_ever() {
        let hub = Hub::default();
        let (_, mut told, _) = hub.sit(&with(0), false, false);
        for order in [4, 3, 2] {
            hub.tell(&line(order, SpeakerRole::Ai));
            assert!(orders(&mut told).is_empty());
        }
        hub.tell(&line(1, SpeakerRole::User));
        assert_eq!(orders(&mut told), [1, 2, 3, 4]);
        let many = u32::try_from(EARLY_MAX).unwrap() + 8;
        for order in (6..6 + many).rev() {
            hub.tell(&line(order, SpeakerRole::Ai));
        }
        hub.tell(&line(5, SpeakerRole::User));
        assert_eq!(orders(&mut told), [5]);
        assert_eq!(hub.behind(Duration::MAX), [(session(), 5)]);
        for order in 6..6 + many {
            hub.tell(&line(order, SpeakerRole::Ai));
        }
        assert_eq!(orders(&mut told), (6..6 + many).collect::<Vec<_>>());
    }

    #[test]
    fn who_knows_less_than_the_others_is_behind() {
        let hub = Hub::default();
        let (_, mut first, _) = hub.sit(&with(5), false, false);
        let (_, mut late, _) = hub.sit(&with(3), false, false);
        assert_eq!(hub.behind(Duration::MAX), [(session(), 3)]);
        for order in [4, 5, 6] {
            hub.tell(&line(order, SpeakerRole::Ai));
        }
        assert_eq!(orders(&mut late), [4, 5, 6]);
        assert_eq!(orders(&mut first), [6]);
        hub.counted(&[(session(), 8)]);
        assert_eq!(hub.behind(Duration::MAX), [(session(), 6)]);
    }

    #[test]
    fn an_answer_that_does_not_come_is_looked_for() {
        let hub = Hub::default();
        let _seat = hub.sit(&with(0), false, false);
        hub.tell(&line(1, SpeakerRole::User));
        assert_eq!(hub.behind(Duration::MAX), []);
        assert_eq!(hub.behind(Duration::ZERO), [(session(), 1)]);
        hub.tell(&line(2, SpeakerRole::Ai));
        assert_eq!(hub.behind(Duration::ZERO), []);
    }

    #[test]
    fn who_waits_without_a_word_is_told_so_once() {
        let hub = Hub::default();
        let (_, mut told, _) = hub.sit(&with(0), false, false);
        hub.look_at_waits(Duration::ZERO);
        hub.tell(&line(1, SpeakerRole::User));
        hub.look_at_waits(Duration::MAX);
        assert_eq!(orders(&mut told), [1]);
        hub.look_at_waits(Duration::ZERO);
        hub.look_at_waits(Duration::ZERO);
        assert_eq!(told.try_recv(), Ok(status(AnswerState::Slow)));
        assert!(told.is_empty());
    }

    #[test]
    fn who_comes_back_before_the_answer_waits_for_it() {
        let hub = Hub::default();
        let _seat = hub.sit(&with(1), true, false);
        assert_eq!(hub.behind(Duration::ZERO), [(session(), 1)]);
        hub.tell(&line(2, SpeakerRole::Ai));
        assert_eq!(hub.behind(Duration::ZERO), []);
    }

    #[test]
    fn who_reads_too_slowly_is_shown_out_and_keeps_nobody_waiting() {
        let hub = Hub::default();
        let (slow, mut unread, _) = hub.sit(&with(0), false, false);
        let (quick, mut told, _) = hub.sit(&with(0), false, false);
        let last = u32::try_from(UNREAD_MAX).unwrap() + 1;
        for order in 1..=last {
            hub.tell(&line(order, SpeakerRole::Ai));
            assert_eq!(orders(&mut told), [order]);
        }
        assert!(!hub.has(slow) && hub.has(quick));
        assert_eq!(hub.seats(Uuid::nil()), (1, 1));
        assert_eq!(hub.seats(Uuid::max()), (1, 0));
        assert_eq!(orders(&mut unread).len(), UNREAD_MAX);
        assert!(unread.is_closed());
    }

    #[test]
    fn a_session_that_is_deleted_shows_everybody_out() {
        let hub = Hub::default();
        let (seat, mut told, _) = hub.sit(&with(0), false, false);
        hub.tell(&SessionPush::Gone(session()));
        assert_eq!(told.try_recv(), Ok(SessionUpdate::Gone));
        assert!(told.is_closed() && !hub.has(seat));
        assert_eq!(hub.seats(Uuid::nil()), (0, 0));
    }
}
