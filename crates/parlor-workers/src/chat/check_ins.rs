//! Has characters write first, when a person allows it and it is due.
//!
//! The task goes to the outbox before the check-in is rescheduled, and its line's id is derived from the due time.
//! So there is exactly one line, even if a process is killed in between or several poll at once.

use super::events::AnswerRequest;
use super::parts::ChatParts;
use chrono::{DateTime, Utc};
use parlor_model::check_in::LATE_MAX;
use parlor_model::room::TalkOptions;
use parlor_model::{
    AccountId, AnswerTask, ConversationId, ConversationStatus, EventId, MessageId, Session, Slug,
    SpeakerRole,
};
use parlor_ports::PortResult;
use parlor_ports::check_ins::KeptCheckIn;
use parlor_ports::sessions::SessionFilter;
use std::time::Duration;
use tokio_util::sync::CancellationToken;

const POLL_EVERY: Duration = Duration::from_secs(2);
/// Maximum number of check-ins handled per poll.
const AT_ONCE: u32 = 200;
/// How many of the latest sessions are considered when choosing one.
const SESSIONS_MAX: u32 = 50;
/// After this many unanswered lines in a row, the character waits for the person.
const UNANSWERED_MAX: u32 = 4;

/// Runs a world's check-ins until cancelled.
pub(super) async fn watch(parts: ChatParts, world: Slug, cancel: CancellationToken) {
    let polling = async {
        loop {
            tokio::time::sleep(POLL_EVERY).await;
            if let Err(error) = poll(&parts, &world).await {
                tracing::warn!(%error, world.name = %world, "check-ins failed, trying again");
            }
        }
    };
    cancel.run_until_cancelled(polling).await;
}

async fn poll(parts: &ChatParts, world: &Slug) -> PortResult<()> {
    let (store, now) = (parts.runner.store(), parts.runner.clock().now());
    for mut due in store.due_check_ins(world, now, AT_ONCE).await? {
        let due_at = due.due_at;
        if now - due_at <= LATE_MAX && ask(parts, &due, now).await? {
            due.allowed.note_sent(due_at);
        }
        due.due_at = due.allowed.next_after(now);
        store.keep_check_in(&due, Some(due_at)).await?;
    }
    Ok(())
}

/// Gives the character the task. Returns false if the character should not write.
async fn ask(parts: &ChatParts, due: &KeptCheckIn, now: DateTime<Utc>) -> PortResult<bool> {
    let (store, of) = (parts.runner.store(), &due.of);
    let Some(world) = parts.runner.worlds().get(&of.world) else {
        return Ok(false);
    };
    let me = world.character(&of.character);
    let me = me.filter(|me| me.is_for(Some(of.owner)));
    let (Some(me), Some(account)) = (me, store.account(AccountId(of.owner)).await?) else {
        return Ok(false);
    };
    let cause = format!("check-in/{}/{}/{}", of.world, of.character, due.due_at);
    let line = MessageId::derive(of.owner, &cause);
    let session = match latest_session(parts, due).await? {
        Some(session) => session,
        None => {
            let session = Session {
                id: ConversationId::derive(line.0, "session"),
                world: of.world.clone(),
                character: me.slug.clone(),
                address: me.address().clone(),
                owner: of.owner,
                username: account.username.to_string(),
                title: None,
                status: ConversationStatus::Closed,
                lines: 0,
                created_at: now,
                updated_at: now,
                ended_at: Some(now),
                branched_from: Vec::new(),
                options: TalkOptions::default(),
            };
            store.begin_session(&session, now).await?;
            session
        }
    };
    let after = session.lines.saturating_sub(UNANSWERED_MAX);
    let last = store
        .session_lines(session.id, after, UNANSWERED_MAX)
        .await?;
    let unanswered = last.iter().filter(|line| line.role == SpeakerRole::Ai);
    if unanswered.count() == UNANSWERED_MAX as usize {
        return Ok(false);
    }
    let name = account.called();
    let request = AnswerRequest {
        world: &world,
        me,
        session: session.id,
        name: name.as_deref(),
    };
    let reason = due.allowed.reason.clone();
    let task = AnswerTask::CheckIn { reason };
    let id = EventId::derive(line.0, "wrote");
    parts.ask(&request, id, line, task).await.map(|()| true)
}

/// The session that the person is in, or else the one in which they talked last.
async fn latest_session(parts: &ChatParts, due: &KeptCheckIn) -> PortResult<Option<Session>> {
    let filter = SessionFilter {
        owner: due.of.owner,
        with: Some((due.of.world.clone(), due.of.character.clone())),
    };
    let sessions = parts.runner.store().sessions(&filter, None, SESSIONS_MAX);
    let sessions = sessions.await?.items.into_iter();
    Ok(sessions.max_by_key(|session| {
        let is_active = session.status == ConversationStatus::Active;
        (is_active, session.lines > 0, session.updated_at)
    }))
}
