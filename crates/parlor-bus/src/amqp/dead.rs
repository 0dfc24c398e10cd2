//! A world's dead letters, kept in a durable queue: listing, replaying and dropping.

use super::connection::AmqpConnection;
use super::dead_headers::{DEATH_HEADERS, DeadMark, requeue_count, without_death_headers};
use super::link::AmqpState;
use super::look::{DeadLetterBrowser, UnackedLetter};
use super::publish::{self, OutgoingMessage, PublishResult};
use super::wire::{header_texts, short};
use crate::broker::{DeadLetterAction, NO_REASON};
use crate::texts::listed_body;
use parlor_model::Slug;
use parlor_ports::PortResult;
use parlor_ports::bus::DeadLetter;
use std::collections::HashSet;
use std::sync::Arc;

/// [`parlor_ports::bus::Bus::dead_letters`].
pub(super) async fn list(
    core: &AmqpState,
    world: &Slug,
    limit: usize,
) -> PortResult<Vec<DeadLetter>> {
    let _one_at_a_time = core.reading_dead_letters.lock().await;
    let connection = core.connection().await?;
    let mut letters = Vec::new();
    let Some(mut browser) = DeadLetterBrowser::open(core, &connection, world).await? else {
        return Ok(letters);
    };

    while let Some(unacked) = browser.next().await? {
        // A quorum queue delivers requeued messages first, and in a different order.
        let was_requeued = requeue_count(&unacked.message) > 0;
        letters.push(to_dead_letter(core, world, unacked));
        if letters.len() >= limit && !was_requeued {
            break;
        }
    }
    browser.close().await;

    letters.sort_by_key(|letter| letter.at);
    letters.truncate(limit);
    Ok(letters)
}

fn to_dead_letter(core: &AmqpState, world: &Slug, unacked: &UnackedLetter) -> DeadLetter {
    let now = core.clock.now();
    let mark = DeadMark::read_from(&unacked.message, now).unwrap_or_else(|| DeadMark {
        inbox: String::new(),
        reason: NO_REASON.to_owned(),
        at: now,
    });
    let mut headers = header_texts(&unacked.message.properties);
    headers.retain(|(name, _)| !DEATH_HEADERS.contains(&name.as_str()));
    let DeadMark { inbox, reason, at } = mark;
    DeadLetter {
        id: unacked.id.clone(),
        world: world.clone(),
        inbox,
        reason,
        at,
        headers,
        body: listed_body(&unacked.message.body),
    }
}

/// Removes the letters with these ids (all if `ids` is empty) and returns the count. A letter that can't be
/// replayed, because it names no inbox or its inbox is gone, stays in the queue.
pub(super) async fn take_out(
    core: &AmqpState,
    world: &Slug,
    ids: &[String],
    action: DeadLetterAction,
) -> PortResult<u64> {
    let _one_at_a_time = core.reading_dead_letters.lock().await;
    let connection = core.connection().await?;
    let Some(mut browser) = DeadLetterBrowser::open(core, &connection, world).await? else {
        return Ok(0);
    };

    let wanted: HashSet<&str> = ids.iter().map(String::as_str).collect();
    let mut count = 0;
    while let Some(unacked) = browser.next().await? {
        if !wanted.is_empty() && !wanted.contains(unacked.id.as_str()) {
            continue;
        }
        let may_remove = match action {
            DeadLetterAction::Drop => true,
            DeadLetterAction::Replay => replay(core, &connection, unacked).await?,
        };
        if may_remove {
            browser.take_out().await?;
            count += 1;
        }
    }
    browser.close().await;
    Ok(count)
}

/// Resends a dead letter to its inbox in its original form. Returns false if there is no such inbox.
async fn replay(
    core: &AmqpState,
    connection: &Arc<AmqpConnection>,
    unacked: &UnackedLetter,
) -> PortResult<bool> {
    let Some(mark) = DeadMark::read_from(&unacked.message, core.clock.now()) else {
        tracing::warn!(bus = "amqp", id = %unacked.id, "a dead letter is kept because it names no inbox");
        return Ok(false);
    };

    let message = unacked
        .message
        .with_headers(without_death_headers(&unacked.message));
    let outgoing = OutgoingMessage::to_queue(short(&mark.inbox), message);
    match publish::send(connection, &[outgoing]).await.pop() {
        Some(PublishResult::Confirmed) => Ok(true),
        Some(PublishResult::Failed(error)) => Err(error),
        Some(PublishResult::Unroutable) | None => {
            let id = &unacked.id;
            let inbox = &mark.inbox;
            tracing::warn!(bus = "amqp", %id, %inbox, "a dead letter is kept because its inbox is gone");
            Ok(false)
        }
    }
}
