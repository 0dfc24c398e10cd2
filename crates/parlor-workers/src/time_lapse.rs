//! Runs a whole world for hours of simulated time, as fast as the machine allows. Its characters open conversations,
//! answer, gossip, post and read, with the same step and the same rules as on a server. The order of events depends
//! only on the seed.
//!
//! Conversations and feeds do not affect each other, so the feeds have their own task, store and clock, and their
//! changes are merged in by time.

use crate::bots::feeds::Habits;
use crate::play::{DueQueue, PlayError, show_changes};
use crate::step::StepRunner;
use chrono::{DateTime, Utc};
use foldhash::HashMap;
use parlor_engine::mechanics::bots::Bots;
use parlor_engine::opening::OpeningRequest;
use parlor_model::process::dice::Roll;
use parlor_model::{Clock, ConversationKind, Dice, ManualClock, Name, Slug};
use parlor_ports::page::Cursor;
use parlor_ports::store::{Change, Happening};
use parlor_ports::{PortError, PortResult};
use parlor_runtime::WorldRuntime;
use parlor_world::Character;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;
use tokio::sync::mpsc;
use tokio_util::task::AbortOnDropHandle;
use uuid::Uuid;

/// The clock advances in ticks of half a pace, which is when an aside is due. These are the bounds of a tick.
const TICK_MIN: Duration = Duration::from_millis(250);
const TICK_MAX: Duration = Duration::from_secs(10);
/// How far the clock of the feeds moves at a time.
const FEED_TICK: Duration = Duration::from_secs(1);
/// Maximum number of events in one batch. The log of changes keeps only the latest, so it is read after each batch.
const BATCH_MAX: usize = 256;
/// Maximum number of attempts to pick a partner for a conversation.
const PICKS_MAX: usize = 16;
/// How many posts the feeds may run ahead. Few, since each may be a paid call to a language model.
const POSTS_AHEAD_MAX: usize = 64;

/// A runner with its store, and its clock.
pub struct SimulatedServer {
    /// The runner must be running the world.
    pub runner: Arc<StepRunner>,
    pub clock: Arc<ManualClock>,
}

pub struct TimeLapseOptions {
    pub world: Slug,
    /// How much simulated time passes.
    pub span: Duration,
    /// How often a character opens a conversation, and with whom.
    pub rules: Bots,
    /// All ids derive from it.
    pub key: Uuid,
}

/// What happened in a time lapse.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct TimeLapseTotals {
    /// Conversations that were opened, including side threads.
    pub conversations: u64,
    /// Lines and asides.
    pub lines: u64,
    /// Posts, replies and reposts.
    pub posts: u64,
}

type Keys = Arc<dyn Fn() -> Uuid + Send + Sync>;

struct TimeLapse {
    runner: Arc<StepRunner>,
    runtime: Arc<WorldRuntime>,
    rules: Bots,
    cast: Vec<Arc<Character>>,
    keys: Keys,
    roll: Roll,
    queue: DueQueue,
    /// How far the log of changes has been shown.
    cursor: Cursor,
    /// Each character's number of conversations.
    busy: HashMap<Name, u32>,
    totals: TimeLapseTotals,
}

/// Runs a world: its conversations on `talks`, its posts on `feeds`. `show` is given every change in the order of
/// time.
pub async fn time_lapse(
    talks: SimulatedServer,
    feeds: SimulatedServer,
    options: TimeLapseOptions,
    mut show: impl FnMut(&Change),
) -> Result<TimeLapseTotals, PlayError> {
    let clock = talks.clock;
    let key = options.key;
    let end = clock.now() + options.span;
    let mut lapse = TimeLapse::new(&talks.runner, options)?;
    lapse.cursor = talks.runner.store().latest_change().await?;
    let tick = (lapse.runtime.engine.pace() / 2).clamp(TICK_MIN, TICK_MAX);

    let (post_sender, mut posts) = mpsc::channel(POSTS_AHEAD_MAX);
    let feed_run = run_feeds(feeds, lapse.runtime.clone(), key, end, post_sender);
    let feed_task = AbortOnDropHandle::new(tokio::spawn(feed_run));

    let mut next_post = posts.recv().await;
    while clock.now() < end {
        lapse.open_conversations(tick).await?;
        lapse.handle_due(&mut show).await?;
        clock.advance(tick);
        // Show the posts that were made up to the new time.
        while let Some((_, post)) = next_post.take_if(|(at, _)| *at < clock.now()) {
            tally_change(&post.happening, &mut lapse.busy, &mut lapse.totals);
            show(&post);
            next_post = posts.recv().await;
        }
        // This loop may never have to wait, so it yields to let the caller cancel it.
        tokio::task::consume_budget().await;
    }

    feed_task
        .await
        .map_err(|error| PortError::terminal("the feeds have stopped", error))??;
    Ok(lapse.totals)
}

/// Lets the bots post and read until `end`, and sends each change with its time.
async fn run_feeds(
    SimulatedServer { runner, clock }: SimulatedServer,
    runtime: Arc<WorldRuntime>,
    key: Uuid,
    end: DateTime<Utc>,
    post_sender: mpsc::Sender<(DateTime<Utc>, Change)>,
) -> PortResult<()> {
    let world = runtime.engine.world();
    let key = Uuid::new_v5(&key, b"feeds");
    let bots: Vec<_> = world.registered().map(|bot| bot.slug.clone()).collect();
    let habits = Habits::new(runner.clone(), world.name.clone(), keys_from(key));
    let mut roll = Dice::new(runtime.engine.seed(), key).roll("time lapse");

    let mut cursor = runner.store().latest_change().await?;
    let mut changes = Vec::new();
    while !bots.is_empty() && clock.now() < end {
        habits.act_in_order(&bots, FEED_TICK, &mut roll).await;
        cursor = show_changes(&runner, cursor, &mut |change| changes.push(change.clone())).await?;
        for change in changes.drain(..) {
            // If nobody receives it, this task is being stopped.
            let _ = post_sender.send((clock.now(), change)).await;
        }
        clock.advance(FEED_TICK);
        tokio::task::consume_budget().await;
    }
    Ok(())
}

/// Returns a generator of keys that are derived from `key`.
fn keys_from(key: Uuid) -> Keys {
    let drawn = AtomicU64::new(0);
    Arc::new(move || Uuid::new_v5(&key, &drawn.fetch_add(1, Ordering::Relaxed).to_le_bytes()))
}

impl TimeLapse {
    fn new(runner: &Arc<StepRunner>, options: TimeLapseOptions) -> Result<Self, PlayError> {
        let runtime = runner
            .runtime(&options.world)
            .ok_or(PlayError::UnknownWorld(options.world))?;
        let key = options.key;
        Ok(Self {
            runner: runner.clone(),
            rules: options.rules,
            cast: runtime.engine.world().public_cast().cloned().collect(),
            keys: keys_from(key),
            roll: Dice::new(runtime.engine.seed(), key).roll("time lapse"),
            queue: DueQueue::default(),
            cursor: Cursor::START,
            busy: HashMap::default(),
            totals: TimeLapseTotals::default(),
            runtime,
        })
    }

    /// Opens the conversations that characters with spare capacity start within `span`.
    async fn open_conversations(&mut self, span: Duration) -> Result<(), PlayError> {
        let chance = Bots::chance_within(self.rules.opens_per_minute, span);
        let mut steps = Vec::new();
        for index in self.roll.select_indices(self.cast.len(), chance) {
            let from = &self.cast[index];
            if self.busy.get(&from.name).copied().unwrap_or(0) >= self.rules.talks_max {
                continue;
            }
            // In a small cast, the opener often picks itself.
            let mut picks =
                std::iter::from_fn(|| self.rules.pick(&self.cast, &self.busy, &mut self.roll))
                    .take(PICKS_MAX);
            let Some(to) = picks.find(|to| to.slug != from.slug) else {
                continue;
            };

            for participant in [from, to] {
                *self.busy.entry(participant.name.clone()).or_default() += 1;
            }
            let request = OpeningRequest {
                from: Some(from.clone()),
                to: Some(to.clone()),
                ..OpeningRequest::default()
            };
            let key = (self.keys)();
            let now = self.runner.clock().now();
            steps.push(self.runtime.engine.open(request, key, now)?.effects);
        }

        self.runner.store().commit(&steps).await?;
        for step in steps {
            self.queue.extend(step.sends);
        }
        Ok(())
    }

    /// Handles the events that are due. What they send waits for a later tick.
    async fn handle_due(&mut self, show: &mut impl FnMut(&Change)) -> Result<(), PlayError> {
        let due = self.queue.take_due(self.runner.clock().now());
        for events in due.chunks(BATCH_MAX) {
            self.queue.perform(&self.runner, events).await?;
            self.cursor = show_changes(&self.runner, self.cursor, &mut |change| {
                tally_change(&change.happening, &mut self.busy, &mut self.totals);
                show(change);
            })
            .await?;
        }
        Ok(())
    }
}

/// Adds a change to the totals, and keeps track of who is busy.
fn tally_change(
    happening: &Happening,
    busy: &mut HashMap<Name, u32>,
    totals: &mut TimeLapseTotals,
) {
    match happening {
        Happening::Message(post) if post.conversation_kind == ConversationKind::Feed => {
            totals.posts += 1;
        }
        Happening::Message(_) => totals.lines += 1,
        Happening::Opened(opened) if opened.kind != ConversationKind::Feed => {
            totals.conversations += 1;
        }
        Happening::Closed(closed) if closed.kind == ConversationKind::Duet => {
            for name in &closed.participants {
                if let Some(talks) = busy.get_mut(name) {
                    *talks = talks.saturating_sub(1);
                }
            }
        }
        _ => {}
    }
}
