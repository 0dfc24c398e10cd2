//! Accepts a person's line, in a chat or in a room.

use super::parts::TalkParts;
use super::quota::LineQuota;
use super::stretch::{self, IncomingLine, MarkedLine};
use super::{guests, help, typed};
use async_trait::async_trait;
use parlor_model::talks::talk::TalkLine;
use parlor_model::{LineMarks, MessageId};
use parlor_ports::PortResult;
use parlor_ports::backoff::Backoff;
use parlor_runtime::retry::wait_to_retry;
use parlor_services::talk::connection::TalkSlot;
use parlor_services::talk::error::{TalkError, TalkResult};
use parlor_world::{Character, World};
use std::sync::Arc;
use std::time::Duration;
use tokio::time::Instant;

pub(super) const ID_IS_TAKEN: &str = "somebody else's line has this id: make a new one";

/// A line as a person has sent it, with the talk that it is for.
pub(crate) struct OfferedLine<'a> {
    pub(crate) world: &'a World,
    pub(crate) slot: TalkSlot,
    /// The characters of the talk.
    pub(crate) cast: &'a [Arc<Character>],
    /// See [`IncomingLine::is_story`].
    pub(crate) is_story: Option<bool>,
    pub(crate) id: MessageId,
    pub(crate) text: String,
    /// The only actions that the answers may take; `None` allows all.
    pub(crate) actions: Option<Vec<String>>,
}

/// A line that may be stored.
pub(crate) struct AcceptedLine {
    pub(crate) id: MessageId,
    pub(crate) text: String,
    pub(crate) marks: LineMarks,
}

/// The stored line that has an accepted line's id. If the id was used before, this is the earlier line.
pub(crate) struct LineReceipt {
    pub(crate) line: TalkLine,
    /// False if it was there before.
    pub(crate) is_new: bool,
}

/// What differs between chats and rooms when they take a line.
#[async_trait]
pub(crate) trait LineDestination: Sync {
    /// How long a line waits for an unavailable store.
    const OUTAGE_MAX: Duration;

    /// Fills in `{{user}}` and `{{char}}`, with [`typed::fill_in_names`].
    fn with_names(&self, text: String) -> TalkResult<String>;

    /// Drops the talk's title if it was taken from one of these lines, which turn out to begin a painful sentence.
    async fn drop_title_from(&self, lines: &[String]) -> PortResult<()>;

    /// Stores the line with the work that follows from it, unless the talk has a line with its id.
    async fn store(&self, line: AcceptedLine) -> TalkResult<LineReceipt>;
}

/// Checks, marks and stores a line. Sending it again with the same id stores nothing.
pub(crate) async fn accept_line<D: LineDestination>(
    parts: &TalkParts,
    quota: &LineQuota,
    destination: &D,
    offered: OfferedLine<'_>,
) -> TalkResult<LineReceipt> {
    let OfferedLine {
        world,
        slot,
        id,
        mut text,
        ..
    } = offered;
    let allowed = quota.take(slot.account).await.and_then(|()| {
        world
            .plot
            .plot_allowing(offered.actions)
            .map_err(TalkError::Impossible)
    });
    let plot = match allowed {
        Ok(plot) => plot,
        Err(refusal) => {
            let in_story = world.story_mark(world.is_story_with(offered.cast, offered.is_story));
            return Err(help::with_refusal(parts, world, &text, (None, in_story), refusal).await);
        }
    };
    if typed::may_have_names(&text) {
        text = destination.with_names(text)?;
    }

    // Care comes before the storage quota and a guest's allowance, so that it also follows a line that they refuse.
    let incoming = IncomingLine {
        account: slot.account,
        talk: slot.talk,
        id,
        text: &text,
        cast: offered.cast,
        is_story: offered.is_story,
    };
    let marked = mark_with_retries(parts, world, incoming, D::OUTAGE_MAX).await?;
    if !marked.earlier_parts.is_empty() {
        destination.drop_title_from(&marked.earlier_parts).await?;
    }

    let painful_text = marked.care.is_some().then(|| text.clone());
    let line = AcceptedLine {
        id,
        text,
        marks: LineMarks {
            care: marked.care.clone(),
            in_story: marked.in_story,
            ..LineMarks::of_plot(plot)
        },
    };
    let receipt = match (
        admit_and_store(parts, world, slot, destination, line).await,
        painful_text,
    ) {
        (Err(refusal), Some(text)) => {
            let marks = (marked.care, marked.in_story);
            return Err(help::with_refusal(parts, world, &text, marks, refusal).await);
        }
        (stored, _) => stored?,
    };

    if receipt.is_new {
        help::count_for_line(parts, world, slot.seat, &receipt.line).await;
    // The line that was stored under this id is somebody else's.
    } else if receipt.line.seat != slot.seat {
        return Err(TalkError::Impossible(ID_IS_TAKEN));
    }
    Ok(receipt)
}

/// Stores a line, if there is space for it and a guest's allowance permits it.
async fn admit_and_store(
    parts: &TalkParts,
    world: &World,
    slot: TalkSlot,
    destination: &impl LineDestination,
    line: AcceptedLine,
) -> TalkResult<LineReceipt> {
    parts
        .storage
        .admit(slot.account, line.text.len() as u64)
        .await?;
    if slot.is_guest {
        let spending = guests::spending_for_line(slot.talk, line.id);
        guests::admit(parts, slot.account, &world.name, Some(spending)).await?;
    }
    destination.store(line).await
}

async fn mark_with_retries(
    parts: &TalkParts,
    world: &World,
    line: IncomingLine<'_>,
    outage_max: Duration,
) -> PortResult<MarkedLine> {
    let began = Instant::now();
    let mut backoff = Backoff::default();
    loop {
        match stretch::mark(parts, world, line).await {
            Err(error) if error.is_retryable() && began.elapsed() < outage_max => {
                wait_to_retry("mark", &mut backoff).await
            }
            marked => return marked,
        }
    }
}
