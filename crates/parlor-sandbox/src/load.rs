//! Opens many conversations at once and waits for them to end.

use anyhow::{Context, bail};
use parlor_engine::Engine;
use parlor_engine::opening::OpeningRequest;
use parlor_model::{Clock, ConversationStatus, Dice, MessageKind, OutboxRow, Slug};
use parlor_ports::bus::{Bus, OutgoingEnvelope};
use parlor_ports::page::Cursor;
use parlor_ports::store::{CommitOutcome, ConversationFilter, Store};
use std::time::{Duration, Instant};
use uuid::Uuid;

/// Openings written in one transaction.
const COMMIT_MAX: usize = 1_000;
const PAGE: u32 = 1_000;

/// Conversations that are in the store, and whose first speakers have not been asked yet.
pub struct Openings {
    rows: Vec<OutboxRow>,
}

/// Counts of what the store holds for a world.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Counts {
    /// Conversations, including side threads.
    pub conversations: u64,
    /// Conversations that are not closed.
    pub active: u64,
    /// Lines according to the conversations' own counters (exchanges minus those carried over).
    pub lines_counted: u64,
    pub lines: u64,
    pub asides: u64,
}

impl Counts {
    pub fn messages(&self) -> u64 {
        self.lines + self.asides
    }
}

impl Openings {
    /// Opens `n` conversations in the store, as a director would. `salt` makes their ids differ from those of other
    /// loads. With `is_parked`, a server's relay finds the cues in the outbox; otherwise they wait for
    /// [`Openings::release`].
    pub async fn write(
        engine: &Engine,
        store: &dyn Store,
        clock: &dyn Clock,
        n: usize,
        salt: Uuid,
        is_parked: bool,
    ) -> anyhow::Result<Self> {
        let mut rows = Vec::with_capacity(n);
        for first in (0..n).step_by(COMMIT_MAX) {
            let mut batch = Vec::with_capacity(COMMIT_MAX);
            for i in first..n.min(first + COMMIT_MAX) {
                let key = Uuid::new_v5(&salt, &i.to_le_bytes());
                let mut opened = engine.open(OpeningRequest::default(), key, clock.now())?;
                for row in &mut opened.effects.sends {
                    row.is_parked = is_parked;
                    rows.push(row.clone());
                }
                batch.push(opened.effects);
            }
            if store.commit(&batch).await?.contains(&CommitOutcome::Stale) {
                bail!("some of the conversations exist already: use another salt");
            }
        }
        Ok(Self { rows })
    }

    /// Asks all first speakers to begin.
    pub async fn release(&self, bus: &dyn Bus) -> anyhow::Result<()> {
        let outgoing = |row: &OutboxRow| OutgoingEnvelope {
            inbox: row.inbox.clone(),
            envelope: row.envelope.clone(),
        };
        let all: Vec<_> = self.rows.iter().map(outgoing).collect();
        for result in bus.publish(&all).await {
            result?;
        }
        Ok(())
    }

    /// Clears the outbox rows, as a sender does; otherwise a relay would resend them a few seconds later. Not for a
    /// non-durable bus, where a row is cleared when its delivery is settled.
    pub async fn clear(&self, store: &dyn Store) -> anyhow::Result<()> {
        let ids: Vec<_> = self.rows.iter().map(|row| row.envelope.id).collect();
        Ok(store.clear_outbox(&ids).await?)
    }
}

/// Polls at intervals of `every` until the world has no active conversation, for at most `patience`. Returns the
/// time it took.
pub async fn until_closed(
    store: &dyn Store,
    world: &Slug,
    every: Duration,
    patience: Duration,
) -> anyhow::Result<Duration> {
    let active = ConversationFilter {
        world: Some(world.clone()),
        status: Some(ConversationStatus::Active),
        ..ConversationFilter::default()
    };
    let started = Instant::now();
    while started.elapsed() < patience {
        let page = store.conversations(&active, None, 1).await?;
        if page.items.is_empty() {
            return Ok(started.elapsed());
        }
        tokio::time::sleep(every).await;
    }
    bail!("some conversations of '{world}' have not ended within {patience:?}")
}

/// Waits until the outbox has no rows for the world. Asides still in flight when the last conversation closes are
/// handled afterwards. Fails after `patience`.
pub async fn until_sent(store: &dyn Store, world: &Slug, patience: Duration) -> anyhow::Result<()> {
    let started = Instant::now();
    let worlds = [world.clone()];
    let mut left = 0;
    while started.elapsed() < patience {
        left = store.outbox_depth(&worlds).await?;
        if left == 0 {
            return Ok(());
        }
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    bail!("{left} rows of '{world}' are still in the outbox after {patience:?}")
}

/// Counts the stored conversations and messages, page by page, as a reader would.
pub async fn count(store: &dyn Store, world: &Slug) -> anyhow::Result<Counts> {
    let mut counts = Counts::default();
    let filter = ConversationFilter {
        world: Some(world.clone()),
        ..ConversationFilter::default()
    };
    let mut after: Option<Cursor> = None;
    loop {
        let page = store.conversations(&filter, after, PAGE).await?;
        for conversation in &page.items {
            counts.conversations += 1;
            counts.active += u64::from(conversation.is_active());
            counts.lines_counted += u64::from(conversation.line_count());
        }
        after = page.next;
        if after.is_none() {
            break;
        }
    }
    loop {
        let page = store.world_messages(world, after, PAGE).await?;
        for message in &page.items {
            match message.kind {
                MessageKind::Aside => counts.asides += 1,
                MessageKind::Line | MessageKind::Scene => counts.lines += 1,
            }
        }
        after = page.next;
        if after.is_none() {
            return Ok(counts);
        }
    }
}

/// Checks that every conversation has ended and that every line is stored once.
pub fn check(counts: &Counts) -> anyhow::Result<()> {
    if counts.active > 0 {
        bail!("{} conversations have not ended: {counts:?}", counts.active);
    }
    if counts.lines != counts.lines_counted {
        let stored = counts.lines;
        let counted = counts.lines_counted;
        bail!("{stored} lines are stored, but the conversations count {counted}");
    }
    Ok(())
}

/// A salt unique to this run on this machine, derived from the clock and the process id.
pub fn salt(clock: &dyn Clock) -> anyhow::Result<Uuid> {
    let moment = clock.now().timestamp_micros();
    let moment = u64::try_from(moment).context("the clock is set before 1970")?;
    let mut roll = Dice::new(moment, Uuid::from_u128(u128::from(std::process::id()))).roll("salt");
    Ok(Uuid::from_u64_pair(roll.bits(), roll.bits()))
}
