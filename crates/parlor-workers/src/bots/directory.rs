//! The directory role: removes bots whose lease has expired, deletes inboxes that departed bots left behind, and closes
//! conversations that have gone silent. One per world is enough; several do no harm.

use super::pages::{CONVERSATIONS_AT_ONCE, ConversationPages};
use crate::step::StepRunner;
use chrono::{DateTime, TimeDelta, Utc};
use parlor_model::{Conversation, ConversationKind, ConversationStatus, Slug};
use parlor_ports::PortResult;
use parlor_ports::bus::Bus;
use parlor_ports::directory::BOTS_AT_ONCE_MAX;
use parlor_ports::store::BotDirectoryStore;
use parlor_runtime::lease::LeaseTerm;
use parlor_telemetry::metric;
use parlor_world::{InboxKind, World};
use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::sync::Arc;
use std::time::Duration;
use tokio::time::MissedTickBehavior;
use tokio_util::sync::CancellationToken;

/// How often to check for expired bots.
const CHECK_EVERY: Duration = Duration::from_secs(1);
/// Silent conversations are searched for once in this many checks.
const CHECKS_PER_SILENCE_CHECK: u32 = 5;
/// Maximum age of a closed conversation whose leftover inbox is still looked for. Older inboxes are left to the
/// broker.
const CLOSED_AGE_MAX: TimeDelta = TimeDelta::minutes(10);
/// How long after a bot has left its inbox is deleted a second time.
const STRAY_AFTER: TimeDelta = TimeDelta::seconds(10);

pub struct DirectoryRole {
    world: Slug,
    runner: Arc<StepRunner>,
    bus: Arc<dyn Bus>,
    /// When the world was last seen paused. Initially the role's start time, as it may have been paused until then.
    paused_at: DateTime<Utc>,
    /// By world, the bots that are out of the directory while their inboxes or conversations may remain.
    swept: BTreeMap<Slug, Vec<Slug>>,
}

impl DirectoryRole {
    /// Maintains the directory of a world on `runner`.
    pub fn new(world: Slug, runner: Arc<StepRunner>, bus: Arc<dyn Bus>) -> Self {
        // An embedded bus has no other process that could bring an inbox back.
        if bus.capabilities().is_shared {
            runner.bot_departures.watch(&world);
        }

        let paused_at = runner.clock().now();
        Self {
            world,
            runner,
            bus,
            paused_at,
            swept: BTreeMap::new(),
        }
    }

    /// Runs until cancelled. Failures are logged, and the work is left to a later check.
    pub async fn run(mut self, cancel: CancellationToken) {
        cancel.run_until_cancelled(self.keep_checking()).await;
    }

    async fn keep_checking(&mut self) {
        let mut tick = tokio::time::interval(CHECK_EVERY);
        tick.set_missed_tick_behavior(MissedTickBehavior::Delay);
        let mut checks = 0u32;
        loop {
            tick.tick().await;
            checks = checks.wrapping_add(1);
            let for_silence = checks.is_multiple_of(CHECKS_PER_SILENCE_CHECK);
            if let Err(error) = self.look(for_silence).await {
                tracing::warn!(world.name = %self.world, %error, "the directory can't be swept for now");
            }
        }
    }

    /// Makes one pass: removes expired bots and what they have left behind, reports messages that were lost with their
    /// process, closes silent conversations if `for_silence` is set, and removes stray inboxes.
    pub async fn look(&mut self, for_silence: bool) -> PortResult<()> {
        let runner = self.runner.clone();
        let store = runner.store();
        let now = runner.clock().now();
        let expired_before = super::expired_before(&runner, now);

        let sweeping = runner.sweeping.lock().await;
        self.forget_returned().await?;
        let mut expired_bots: BTreeMap<Slug, Vec<Slug>> = BTreeMap::new();
        for (world, bot) in store.sweep_directory(expired_before).await? {
            expired_bots.entry(world).or_default().push(bot.name);
        }
        for (name, bots) in expired_bots {
            metrics::counter!(metric::BOTS_LOST).increment(bots.len() as u64);
            tracing::info!(world.name = %name, bots = bots.len(), "bots disappeared without leaving");
            self.swept.entry(name).or_default().extend(bots);
        }
        // `swept` holds the removed bots until their clean-up has succeeded, so a failure is retried on the next pass.
        for (name, bots) in std::mem::take(&mut self.swept) {
            if let Err(error) = self.clean_up_swept(&name, &bots, now).await {
                tracing::warn!(world.name = %name, %error, "what expired bots left behind can't be removed yet");
                self.swept.insert(name, bots);
            }
        }
        drop(sweeping);

        for (name, messages) in store.count_lost(expired_before).await? {
            metrics::counter!(metric::MESSAGES_LOST).increment(messages);
            tracing::warn!(world.name = %name, messages, "messages were lost with the process that held them");
        }
        if for_silence {
            self.end_silent(now).await?;
        }
        self.remove_stray_inboxes(now).await
    }

    /// Deletes the inboxes of departed bots once more, when every process has had time to notice that they left.
    async fn remove_stray_inboxes(&self, now: DateTime<Utc>) -> PortResult<()> {
        let departures = &self.runner.bot_departures;
        let mut departed = departures.older_than(&self.world, STRAY_AFTER, now);
        if departed.is_empty() {
            return Ok(());
        }
        let Some(world) = self.runner.worlds().get(&self.world) else {
            return Ok(());
        };

        // A bot may have returned, and a cast leaves out bots whose lease has lapsed but can still be renewed.
        retain_unlisted(&mut departed, &self.world, &**self.runner.store()).await?;
        if !departed.is_empty() {
            let inboxes = world.inboxes_of_bots(&departed);
            self.bus.remove(&self.world, &inboxes).await?;
        }
        departures.forget_older_than(&self.world, STRAY_AFTER, now);
        Ok(())
    }

    /// Stops tracking swept bots whose names are registered again, so that the new bots keep their inboxes and
    /// conversations.
    async fn forget_returned(&mut self) -> PortResult<()> {
        let store = self.runner.store();
        for (world, swept) in &mut self.swept {
            retain_unlisted(swept, world, &**store).await?;
        }
        Ok(())
    }

    /// Removes what these swept bots have left behind.
    async fn clean_up_swept(
        &self,
        world: &Slug,
        bots: &[Slug],
        now: DateTime<Utc>,
    ) -> PortResult<()> {
        let Some(world) = self.runner.worlds().get(world) else {
            return Ok(());
        };
        let store = self.runner.store();
        let ended = clean_up_after(&world, bots, &**store, &self.bus, now).await?;
        let inboxes = orphaned_inboxes(&world, bots, ended, &**store, now).await?;
        if !inboxes.is_empty() {
            self.bus.remove(&world.name, &inboxes).await?;
        }
        Ok(())
    }

    /// Closes conversations that have been silent for longer than a bot waits; their in-flight events are lost.
    /// Nobody can speak during a pause, so the wait starts over when it ends.
    async fn end_silent(&mut self, now: DateTime<Utc>) -> PortResult<()> {
        let runtime = self.runner.runtime(&self.world);
        let Some(bots) = runtime.as_ref().and_then(|runtime| runtime.engine.bots()) else {
            return Ok(());
        };
        let store = self.runner.store();
        if store.is_paused(&self.world).await? {
            self.paused_at = now;
        }

        // A line renews a conversation as a heartbeat renews a lease, so a store outage does not count as silence.
        let patience = LeaseTerm::of_bots(bots.patience_seconds);
        let silent_since =
            self.runner.process.contact.expired_before(patience, now) - patience.length;
        if silent_since < self.paused_at {
            return Ok(());
        }

        let silent = store
            .silent(&self.world, silent_since, CONVERSATIONS_AT_ONCE)
            .await?;
        for id in &silent {
            store.close_conversation(*id, now).await?;
        }
        metrics::counter!(metric::CONVERSATIONS_GONE_SILENT).increment(silent.len() as u64);
        Ok(())
    }
}

/// Removes from `bots` the names that are in the world's directory, whether or not their lease has expired.
async fn retain_unlisted(
    bots: &mut Vec<Slug>,
    world: &Slug,
    store: &dyn BotDirectoryStore,
) -> PortResult<()> {
    let mut after = None;
    // The pages are read until one is empty. With the epoch as the cutoff, no lease counts as expired.
    loop {
        let listed: BTreeSet<_> = store
            .bots(
                world,
                DateTime::UNIX_EPOCH,
                after.as_ref(),
                BOTS_AT_ONCE_MAX,
            )
            .await?
            .into_iter()
            .map(|bot| bot.name)
            .collect();
        bots.retain(|name| !listed.contains(name));
        after = listed.last().cloned();
        if after.is_none() {
            return Ok(());
        }
    }
}

/// The inboxes of conversations that these bots began. The process that consumed them, and would have removed them,
/// is gone too. Some of `ended` were open until now; others closed just before, and their inboxes may still exist.
/// (If an outside program began a conversation, its partner's process consumes the inbox and notices the end.)
async fn orphaned_inboxes(
    world: &World,
    bots: &[Slug],
    mut ended: Vec<Conversation>,
    store: &dyn BotDirectoryStore,
    now: DateTime<Utc>,
) -> PortResult<Vec<String>> {
    if world.routing.inbox != InboxKind::Conversation {
        return Ok(Vec::new());
    }

    let mut pages = ConversationPages::new(store, world, ConversationStatus::Closed);
    while let Some(page) = pages.next().await? {
        // The pages run from new to old, so the last conversation of a page is its oldest.
        let age = page.last().map(|last| now - last.created_at);
        ended.extend(page);
        if age.is_some_and(|age| age > CLOSED_AGE_MAX) {
            break;
        }
    }

    let names: HashSet<&str> = bots.iter().map(Slug::as_str).collect();
    let inboxes = ended
        .iter()
        .filter(|conversation| {
            conversation
                .participants
                .first()
                .is_some_and(|name| names.contains(name.as_str()))
        })
        .map(|conversation| world.inbox_between(&conversation.participants));
    Ok(inboxes.collect::<BTreeSet<_>>().into_iter().collect())
}

/// Closes these bots' conversations and removes their inboxes, each even if the other fails. Returns the closed
/// conversations.
pub(crate) async fn clean_up_after(
    world: &World,
    bots: &[Slug],
    store: &dyn BotDirectoryStore,
    bus: &Arc<dyn Bus>,
    now: DateTime<Utc>,
) -> PortResult<Vec<Conversation>> {
    let ended = close_conversations(world, bots, store, now).await;
    let inboxes = world.inboxes_of_bots(bots);
    if !inboxes.is_empty() {
        bus.remove(&world.name, &inboxes).await?;
    }
    ended
}

/// Closes the active conversations in which one of these `bots` takes part, and returns them.
async fn close_conversations(
    world: &World,
    bots: &[Slug],
    store: &dyn BotDirectoryStore,
    now: DateTime<Utc>,
) -> PortResult<Vec<Conversation>> {
    let mut ended = Vec::new();
    let names: HashSet<&str> = bots.iter().map(Slug::as_str).collect();
    let mut pages = ConversationPages::new(store, world, ConversationStatus::Active);
    while let Some(page) = pages.next().await? {
        // Feeds stay open: a bot that returns under the same name continues its feed.
        for conversation in page
            .into_iter()
            .filter(|conversation| conversation.kind != ConversationKind::Feed)
        {
            let mut participants = conversation.participants.iter();
            if participants.any(|name| names.contains(name.as_str())) {
                store.close_conversation(conversation.id, now).await?;
                ended.push(conversation);
            }
        }
    }
    Ok(ended)
}
