//! The entry point for people (`chat-ws`): accepts their lines, and makes sure that they receive the answers.

mod commands;
mod destination;
mod port;

use super::events::AnswerRequest;
use super::limits::ChatOptions;
use super::parts::ChatParts;
use super::source::{ChatSubscriber, FoundChat, MissedChatLines};
use super::writer::{MessageWriter, WriterHandle};
use crate::talk::guests;
use crate::talk::hub::{MISSED_MAX, SLOW_AFTER};
use crate::talk::quota::LineQuota;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_engine::settings::rooms::has_talks;
use parlor_macros::outlined;
use parlor_model::talks::talk::{Talk, TalkSetup};
use parlor_model::text::nameless::NAMELESS;
use parlor_model::{
    ConversationId, ConversationStatus, MessageId, Session, SessionLine, Slug, SpeakerRole,
};
use parlor_ports::PortResult;
use parlor_ports::room_store::TalkLineFilter;
use parlor_ports::store::TalkStore;
use parlor_runtime::lease::{HeldLease, LeaseRenewal};
use parlor_services::chat::{
    Chat, JoinRequest, JoinResult, SessionChoice, SessionNotice, SessionPush,
};
use parlor_services::talk::error::TalkError;
use parlor_services::talk::visitor::Visitor;
use parlor_workers::step::root_span::RootSpan;
use parlor_world::{Character, World};
use std::collections::HashSet;
use std::sync::Arc;
use std::time::Duration;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

/// Sessions are renewed in this many groups, in turn: a line waits while its session's lease is written, and larger
/// writes take longer.
const RENEW_GROUPS: u32 = 30;
/// Maximum number of leases written at once.
const RENEW_MAX: usize = 200;
/// How often to check whether a client missed a line.
const CATCH_UP_EVERY: Duration = Duration::from_millis(500);
/// An answer that has not arrived after this long may have been missed.
const ANSWER_OVERDUE_AFTER: Duration = Duration::from_secs(1);
/// Maximum number of sessions in one call to a port.
const CALL_MAX: usize = 1_000;

pub struct ChatService {
    parts: ChatParts,
    quota: LineQuota,
    options: ChatOptions,
    writer: WriterHandle,
}

/// A session that has just been begun or resumed.
struct OpenedSession {
    session: Session,
    missed: MissedChatLines,
    /// True if its latest line has no answer yet.
    awaits_answer: bool,
}

impl ChatService {
    /// Creates the service, and the task that writes its lines. The task ends when the service is dropped, and
    /// earlier only if it fails.
    pub fn new(
        parts: ChatParts,
        options: ChatOptions,
    ) -> (Arc<Self>, impl Future<Output = PortResult<()>>) {
        let (writer_task, writer) = MessageWriter::new(parts.clone());
        let service = Self {
            quota: LineQuota::new(parts.cache.clone(), options.lines_per_minute_max),
            parts,
            options,
            writer,
        };
        (Arc::new(service), writer_task.run())
    }

    /// Renews this process's sessions and sends clients what they missed, until cancelled.
    pub async fn watch(self: Arc<Self>, cancel: CancellationToken) {
        let watching = async { tokio::join!(self.keep_leases(), self.keep_catching_up()) };
        cancel.run_until_cancelled(watching).await;
    }

    async fn keep_leases(&self) {
        let term = self.options.session_lease;
        let lease = HeldLease::new(term.renewed_every(term.renew_every / RENEW_GROUPS));
        let mut groups = (0..RENEW_GROUPS).cycle();
        lease
            .keep(&**self.parts.runner.clock(), |renewal| {
                self.renew(groups.next().unwrap_or_default(), renewal)
            })
            .await;
    }

    async fn keep_catching_up(&self) {
        loop {
            tokio::time::sleep(CATCH_UP_EVERY).await;
            self.catch_up().await;
        }
    }

    fn store(&self) -> &Arc<dyn TalkStore> {
        self.parts.talks.store()
    }

    /// The time at which a lease that begins now ends.
    fn lease_until(&self) -> DateTime<Utc> {
        self.options
            .session_lease
            .until(self.parts.runner.clock().now())
    }

    /// Renews the leases of the sessions in this group. After a lapse, all are renewed at once, which reopens the
    /// sessions that were closed and reveals which lines were missed. Always returns true, which tells
    /// [`HeldLease::keep`] that the lease is in use.
    async fn renew(&self, group: u32, renewal: LeaseRenewal) -> PortResult<bool> {
        let mut sessions = self.parts.hub.session_ids();
        if !renewal.has_lapsed {
            sessions.retain(|id| id.0.as_u128() % u128::from(RENEW_GROUPS) == u128::from(group));
        }
        for chunk in sessions.chunks(RENEW_MAX) {
            self.register_as_holder(chunk).await;
            let counts = self.store().renew_sessions(chunk, renewal.until).await?;
            self.parts.hub.update_line_counts(&counts);
            self.drop_deleted(chunk, &counts);
        }
        Ok(true)
    }

    /// Tells the cache that answers in these sessions are to be pushed here. If that fails, which the cache logs, they
    /// come through the store until the next renewal.
    async fn register_as_holder(&self, sessions: &[ConversationId]) {
        let length = self.options.session_lease.length;
        let _ = self
            .parts
            .cache
            .hold(&self.parts.here, sessions, length)
            .await;
    }

    /// Drops the clients of the sessions that the store did not renew, because those were deleted.
    fn drop_deleted(&self, requested: &[ConversationId], renewed: &[(ConversationId, u32)]) {
        let existing: HashSet<_> = renewed.iter().map(|(id, _)| id).collect();
        for id in requested.iter().filter(|id| !existing.contains(id)) {
            self.parts.hub.publish(&SessionPush::Gone(*id));
        }
    }

    /// Reads from the store the rewritten lines and new lines whose pushes may have been lost, and passes them on.
    async fn catch_up(&self) {
        for (session, line, revision) in self.parts.hub.check_waits(SLOW_AFTER) {
            if let Ok(Some(line)) = self.store().session_line(session, line).await
                && line.changes.revision > revision
            {
                let changed = SessionPush::Notice(session, SessionNotice::Changed(line));
                self.parts.hub.publish(&changed);
            }
        }

        for chunk in self
            .parts
            .hub
            .sessions_behind(ANSWER_OVERDUE_AFTER)
            .chunks(CALL_MAX)
        {
            let lines = match self.store().lines_since(chunk).await {
                Ok(lines) => lines,
                Err(error) => {
                    return tracing::warn!(%error, "lines that were missed can't be read yet");
                }
            };
            for (session, line) in lines {
                self.parts.hub.publish(&SessionPush::Line(session, line));
            }
        }
    }

    /// Stores a new, empty session, with a lease for this process. Fails if the visitor's account has been deleted.
    async fn begin(
        &self,
        join: &JoinRequest,
        address: Slug,
        id: ConversationId,
        setup: TalkSetup,
    ) -> Result<Session, TalkError> {
        let span = RootSpan::begin(&self.parts.runner);
        let now = self.parts.runner.clock().now();
        let session = Session {
            id,
            world: join.world.clone(),
            character: join.character.clone(),
            address,
            owner: join.visitor.account,
            username: join.visitor.username.clone(),
            title: setup.title,
            status: ConversationStatus::Active,
            line_count: 0,
            created_at: now,
            updated_at: now,
            ended_at: None,
            branched_from: Vec::new(),
            options: setup.options,
        };

        let is_begun = self
            .store()
            .begin_session(&session, self.lease_until())
            .await?;
        if !is_begun {
            return Err(TalkError::NoAccount);
        }
        span.started("start session", &session.world, id.0, &[]);
        Ok(session)
    }

    /// Resumes a session, and reads the lines that the client has missed.
    async fn resume(
        &self,
        join: &JoinRequest,
        id: ConversationId,
        after: Option<MessageId>,
    ) -> Result<OpenedSession, TalkError> {
        let store = self.store();
        let owner = join.visitor.account;
        let is_requested_session = store.session(id).await?.is_some_and(|session| {
            session.owner == owner
                && session.world == join.world
                && session.character == join.character
        });
        if !is_requested_session {
            return Err(TalkError::UnknownSession(id));
        }

        let now = self.parts.runner.clock().now();
        let session = store
            .resume_session(id, owner, now, self.lease_until())
            .await?
            .ok_or(TalkError::UnknownSession(id))?;
        // The client gets the lines after this order, but at most `MISSED_MAX`. Without `after` it gets none.
        let known_through = match after {
            Some(after) => store
                .session_line(id, after)
                .await?
                .map_or(0, |line| line.order)
                .max(session.line_count.saturating_sub(MISSED_MAX)),
            None => session.line_count,
        };

        // Always read the latest line, to see whether it is unanswered.
        let read_from = known_through.min(session.line_count.saturating_sub(1));
        let latest = TalkLineFilter {
            limit: MISSED_MAX,
            ..TalkLineFilter::last_piece(id, read_from, session.line_count)
        };
        let mut lines = store.matching_session_lines(latest).await?;
        let awaits_answer = self.awaits_answer(&session, lines.last()).await?;

        // The piece is limited in size, so it may not reach back to the first missed line.
        let has_gap = lines
            .first()
            .is_some_and(|line| line.order > known_through + 1);
        let missed = if has_gap {
            MissedChatLines::Unread(TalkLineFilter {
                before: latest.before,
                ..TalkLineFilter::piece_after(id, known_through)
            })
        } else {
            lines.retain(|line| line.order > known_through);
            MissedChatLines::Read(lines)
        };
        Ok(OpenedSession {
            session,
            missed,
            awaits_answer,
        })
    }

    /// Whether the session's `last_line` is one of the person's that is still to be answered.
    async fn awaits_answer(
        &self,
        session: &Session,
        last_line: Option<&SessionLine>,
    ) -> Result<bool, TalkError> {
        let is_persons_line =
            last_line.is_some_and(|line| line.role == SpeakerRole::User && !line.changes.deleted);
        if !is_persons_line {
            return Ok(false);
        }
        // A line whose answer was stopped awaits none.
        let state = self.store().session_state(session.id).await?;
        Ok(state.is_some_and(|state| state.stopped_after < session.line_count))
    }

    /// Notifies everybody in these sessions, in any process, that the sessions are gone.
    async fn announce_gone(&self, gone: &[ConversationId]) {
        let holders = self.parts.cache.holders(gone).await.unwrap_or_default();
        for (id, holders) in gone.iter().zip(holders) {
            for holder in holders {
                let push = vec![SessionPush::Gone(*id)];
                // An unreachable holder finds out when it renews its lease.
                let _ = self.parts.courier.deliver(&holder, push).await;
            }
        }
        for id in gone {
            self.parts.hub.publish(&SessionPush::Gone(*id));
        }
        // An unavailable cache logs its own error, and its entries expire.
        let _ = self.parts.cache.forget(gone).await;
    }
}

#[async_trait]
#[outlined]
impl Chat for ChatService {
    async fn join(&self, join: JoinRequest) -> Result<JoinResult, TalkError> {
        let hub = &self.parts.hub;
        let account = join.visitor.account;
        // Taken before the session is begun or resumed, so that a refusal leaves none open.
        let permit = hub
            .connections
            .admit(account, self.options.connection_limits())?;

        let world = self.parts.runner.worlds().get(&join.world);
        let character = world
            .as_ref()
            .and_then(|world| partner(world, &join.character, account))
            .ok_or_else(|| match partner_missing(&join.world, world.as_deref()) {
                // Somebody who is joining asked for the character by name, so it is reported as unknown.
                TalkError::CharacterLeft => TalkError::UnknownCharacter(join.character.to_string()),
                closed => closed,
            })?;
        if join.visitor.is_guest() && matches!(join.choice, SessionChoice::New(..)) {
            // Beginning a chat costs a guest no line.
            let spending = None;
            guests::admit(&self.parts.talks, account, &join.world, spending).await?;
        }

        let OpenedSession {
            session,
            missed,
            awaits_answer,
        } = match join.choice {
            SessionChoice::New(id, ref setup) => OpenedSession {
                session: self
                    .begin(
                        &join,
                        character.address().clone(),
                        id,
                        TalkSetup::clone(setup),
                    )
                    .await?,
                missed: MissedChatLines::Read(Vec::new()),
                awaits_answer: false,
            },
            SessionChoice::Resume { session, after } => self.resume(&join, session, after).await?,
        };

        let person = session
            .person_name(join.visitor.name.as_deref())
            .unwrap_or(NAMELESS);
        let found = FoundChat {
            room: Talk::of_chat(&session, character.name_in_talks(), person.into()),
            session,
            missed,
            awaits_answer,
        };
        let ChatSubscriber { joined, is_first } = hub.subscribe(permit, &join, found);
        // The first client in this process makes the process a holder of the session, to which answers are pushed.
        if is_first {
            self.register_as_holder(&[joined.session.id]).await;
        }
        Ok(joined)
    }

    async fn count_line(&self, account: Uuid) -> Result<(), TalkError> {
        self.quota.take(account).await
    }

    async fn count_import(&self, account: Uuid, bytes: u64) -> Result<(), TalkError> {
        self.quota.take_for_copy(account, bytes).await
    }

    async fn look_for_newcomers(&self) {
        let worlds = self.parts.runner.worlds().with_placeholders();
        // One check covers all worlds.
        if let Some(world) = worlds.iter().find(|world| has_talks(world)) {
            self.parts.runner.look_for_newcomers(&world.name).await;
        }
    }

    async fn disconnect_all(&self, session: ConversationId) {
        self.announce_gone(&[session]).await;
    }

    async fn delete_all(&self, account: Uuid) -> PortResult<u32> {
        let gone = self.store().delete_sessions_of(account).await?;
        for chunk in gone.chunks(CALL_MAX) {
            self.announce_gone(chunk).await;
        }
        Ok(u32::try_from(gone.len()).unwrap_or(u32::MAX))
    }
}

/// Describes whom a person's requests in a session go to; `None` if they can no longer talk with the character.
fn answer_request<'a>(
    world: &'a World,
    session: &'a Session,
    visitor: &'a Visitor,
) -> Option<AnswerRequest<'a>> {
    Some(AnswerRequest {
        world,
        character: partner(world, &session.character, session.owner)?,
        session: session.id,
        name: session.person_name(visitor.name.as_deref()),
    })
}

/// The character, if this account may talk with them.
fn partner<'a>(world: &'a World, character: &Slug, account: Uuid) -> Option<&'a Arc<Character>> {
    if !has_talks(world) {
        return None;
    }
    world.chat_partner(character, account)
}

/// Why a chat whose character can't be found doesn't go on. `running` is its world, if that runs.
pub(crate) fn partner_missing(world: &Slug, running: Option<&World>) -> TalkError {
    match running {
        Some(world) if !world.is_closed() => TalkError::CharacterLeft,
        _ => TalkError::TalkInClosedWorld {
            world: world.clone(),
            is_room: false,
        },
    }
}
