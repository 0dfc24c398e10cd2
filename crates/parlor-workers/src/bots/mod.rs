//! The bots role: hosts a number of bots. It names them, registers them in the directory and keeps them there, and
//! acts for them at their inboxes. Now and then each bot picks somebody and opens a conversation, or leaves for
//! good. Any number of these roles may run, in any number of processes.

pub mod api;
pub(crate) mod consumer_groups;
pub mod directory;
pub(crate) mod feeds;
mod membership;
mod pages;
pub(crate) mod pair_queues;

use crate::bots::consumer_groups::ConsumerGroups;
use crate::bots::feeds::Habits;
use crate::bots::pair_queues::Listeners;
use crate::relay::RelayHandle;
use crate::step::StepRunner;
use crate::worker::character::{AckMode, Concurrency, Handling, RoleFactory};
use chrono::{DateTime, Utc};
use futures::StreamExt;
use parlor_engine::mechanics::bots::{Acknowledge, Bots};
use parlor_model::process::dice::Roll;
use parlor_model::{Dice, Name, Slug};
use parlor_ports::backoff::Backoff;
use parlor_ports::bus::Bus;
use parlor_ports::directory::Lease;
use parlor_ports::{PortError, PortResult};
use parlor_runtime::lease::{HeldLease, LeaseTerm};
use parlor_runtime::retry::wait_to_retry;
use parlor_services::bots::BotError;
use parlor_services::director::{Director, DirectorError, StartRequest};
use parlor_world::{Character, InboxKind, World};
use std::collections::HashSet;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::task::{JoinError, JoinSet};
use tokio::time::MissedTickBehavior;
use tokio_util::sync::CancellationToken;
use tokio_util::task::AbortOnDropHandle;
use uuid::Uuid;

/// How often bots decide what to do.
const TICK: Duration = Duration::from_millis(250);
/// How often the counts of who is busy are refreshed from the store.
const READ_BUSY_EVERY: Duration = Duration::from_secs(1);
/// Maximum number of bots registered in one call.
const AT_ONCE: usize = 5_000;
/// Maximum number of conversations being opened at once. Under load each waits for a transaction that many share.
const OPENING_MAX: usize = 512;
/// The same limit when each pair has its own inbox.
const OPENING_WITH_INBOX_MAX: usize = 64;
/// After this many bots in a row find no partner, the rest are skipped: in a crowd, each considers only a few
/// others.
const MISSED_MAX: u32 = 8;
/// How many times in a row names are redrawn when all drawn names are taken.
const DRAWS_MAX: u32 = 100;

pub struct BotsOptions {
    /// The runner must be running this world.
    pub world: Slug,
    /// How many bots to host.
    pub count: u32,
    /// The names of the first bots; the rest get random names.
    pub names: Vec<Slug>,
    /// Their dialect; `None` for the world's default for bots.
    pub dialect: Option<String>,
    /// This host's unique id.
    pub host: Uuid,
    /// Generates conversation keys, and seeds the dice.
    pub keys: Arc<dyn Fn() -> Uuid + Send + Sync>,
    pub load: Concurrency,
}

pub struct BotsRole {
    options: BotsOptions,
    rules: Bots,
    runner: Arc<StepRunner>,
    bus: Arc<dyn Bus>,
    factory: RoleFactory,
    director: Arc<dyn Director>,
    /// Covers all hosted bots.
    held_lease: Arc<HeldLease>,
    /// The hosted bots.
    hosted: Vec<Slug>,
    /// The hosted bots that no role acts for yet.
    arriving: Vec<Slug>,
    /// Bots that are leaving but are still in the directory.
    leaving: Vec<Slug>,
    /// Bots whose lease expired and that will rejoin, and when they began waiting.
    returning: Option<(Vec<Slug>, Instant)>,
    /// The roles that act at their inboxes, and the token that cancels them when the inboxes are lost.
    acting: JoinSet<PortResult<()>>,
    stop_acting: CancellationToken,
    /// Which bots each role acts for, when bots have their own inboxes and leave individually.
    groups: ConsumerGroups,
    /// The shared inboxes that are being consumed.
    served: HashSet<String>,
    /// The listeners for their conversations, if conversations have inboxes.
    listeners: Listeners,
    /// Each bot's number of conversations at the last refresh, plus those begun since.
    busy: foldhash::HashMap<Name, u32>,
    busy_read_at: Option<Instant>,
    /// The partners that bots may pick, as of `partners_world`.
    partners: Vec<Arc<Character>>,
    partners_world: Option<Arc<World>>,
    /// The task that is opening conversations.
    opening: Option<AbortOnDropHandle<()>>,
    /// Makes the bots post and read on their feeds.
    habits: Habits,
    roll: Roll,
}

impl BotsRole {
    /// A role that acts on `runner`. Fails if the world has no bots.
    pub fn new(
        options: BotsOptions,
        runner: Arc<StepRunner>,
        bus: Arc<dyn Bus>,
        relay: RelayHandle,
        director: Arc<dyn Director>,
    ) -> PortResult<Self> {
        let no_bots = || {
            let context = format!("bots can't join '{}'", options.world);
            PortError::terminal(&context, "its file has no [mechanics.bots]")
        };
        let runtime = runner.runtime(&options.world).ok_or_else(no_bots)?;
        let rules = runtime.engine.bots().cloned().ok_or_else(no_bots)?;

        let handling = Handling {
            ack: match rules.acknowledge {
                Acknowledge::Auto => AckMode::OnReceipt(options.host),
                Acknowledge::Manual => AckMode::AfterCommit,
            },
            effort: Duration::from_millis(rules.effort_ms.into()),
        };
        let factory = RoleFactory {
            runner: runner.clone(),
            bus: bus.clone(),
            relay,
            load: options.load,
            handling,
        };

        Ok(Self {
            roll: Dice::new(runtime.engine.seed(), options.host).roll("bots"),
            habits: Habits::new(runner.clone(), options.world.clone(), options.keys.clone()),
            listeners: Listeners::new(factory.clone()),
            held_lease: Arc::new(HeldLease::new(LeaseTerm::of_bots(rules.lease_seconds))),
            options,
            rules,
            runner,
            bus,
            factory,
            director,
            hosted: Vec::new(),
            arriving: Vec::new(),
            leaving: Vec::new(),
            returning: None,
            acting: JoinSet::new(),
            stop_acting: CancellationToken::new(),
            groups: ConsumerGroups::default(),
            served: HashSet::new(),
            busy: foldhash::HashMap::default(),
            busy_read_at: None,
            partners: Vec::new(),
            partners_world: None,
            opening: None,
        })
    }

    /// Runs until cancelled. The bots then stop speaking and leave.
    ///
    /// # Errors
    /// Fails if the bus permanently refuses a subscription, or on any other error that is not retryable.
    pub async fn run(mut self, cancel: CancellationToken) -> PortResult<()> {
        let stop_roles = cancel.child_token();
        let outcome = self.run_rounds(&stop_roles).await;
        stop_roles.cancel();
        // Wait until all roles have stopped.
        while self.acting.join_next().await.is_some() {}
        self.leaving.append(&mut self.hosted);
        if let Err(error) = self.clean_up().await {
            tracing::debug!(%error, "these bots could not be removed; their lease will expire");
        }
        outcome
    }

    /// The final cleanup: all bots leave, and the inboxes of their conversations are removed.
    async fn clean_up(&mut self) -> PortResult<()> {
        self.remove_bots().await?;
        match self.runner.worlds().get(&self.options.world) {
            Some(world) => self.listeners.remove_all(&world).await,
            None => Ok(()),
        }
    }

    /// Runs a round on every tick until cancelled, while the lease is renewed in the background. After a retryable
    /// error it backs off, and any other error ends it.
    async fn run_rounds(&mut self, cancel: &CancellationToken) -> PortResult<()> {
        let mut tick = tokio::time::interval(TICK);
        tick.set_missed_tick_behavior(MissedTickBehavior::Delay);
        let mut backoff = Backoff::default();
        let mut acted_at = Instant::now();
        let _lease_renewal = self.keep_lease();
        self.stop_acting = cancel.child_token();

        loop {
            tokio::select! {
                () = cancel.cancelled() => return Ok(()),
                _ = tick.tick() => {}
                Some(ended) = self.acting.join_next() => {
                    self.handle_role_end(ended, cancel).await?;
                    continue;
                }
            }

            let round = self.round(&mut acted_at, cancel);
            match cancel.run_until_cancelled(round).await {
                None => return Ok(()),
                Some(Ok(())) => backoff = Backoff::default(),
                Some(Err(error)) if error.is_retryable() => {
                    tracing::warn!(world.name = %self.options.world, %error, "the bots are waiting to retry");
                    tokio::select! {
                        () = cancel.cancelled() => return Ok(()),
                        () = wait_to_retry("bots", &mut backoff) => {}
                    }
                }
                Some(Err(error)) => return Err(error),
            }
        }
    }

    /// Runs one round: recovers from a lapsed lease, adds missing bots, and lets each bot act. `acted_at` is when they
    /// last acted, and is updated.
    async fn round(
        &mut self,
        acted_at: &mut Instant,
        cancel: &CancellationToken,
    ) -> PortResult<()> {
        let wanted = usize::try_from(self.options.count).unwrap_or(usize::MAX);
        let lease = self.lease();
        if !self.hosted.is_empty() && self.held_lease.has_lapsed(lease.now) {
            let is_held = self.runner.store().renew_lease(lease).await?;
            self.held_lease.note_renewal(lease.now, is_held);
            if !is_held {
                self.handle_lost_lease(cancel);
            }
        }

        let has_rejoined = self.rejoin().await?;
        if !has_rejoined {
            return Ok(());
        }
        self.start_arrivals().await?;
        self.remove_bots().await?;
        if self.hosted.len() < wanted {
            self.add_missing(wanted).await?;
        }

        let elapsed = acted_at.elapsed();
        *acted_at = Instant::now();
        self.act(elapsed, cancel).await
    }

    /// Handles the end of a role that acted at some inboxes. A failure is expected if the bots were swept out of the
    /// directory, since their inboxes were removed with them; any other is returned.
    async fn handle_role_end(
        &mut self,
        ended: Result<PortResult<()>, JoinError>,
        cancel: &CancellationToken,
    ) -> PortResult<()> {
        let error = match ended {
            Ok(Ok(())) => return Ok(()),
            Ok(Err(error)) => error,
            Err(error) => PortError::terminal("can't act for bots", error),
        };
        let is_lease_lost = self.runner.store().renew_lease(self.lease()).await == Ok(false);
        if !is_lease_lost {
            return Err(error);
        }
        self.handle_lost_lease(cancel);
        Ok(())
    }

    fn lease(&self) -> Lease {
        lease(&self.runner, self.options.host, self.rules.lease_seconds)
    }

    /// Rolls what the bots do in the time `span` since the last round: any may leave, those that are free may open a
    /// conversation, and they use their feeds. Nothing happens while the world rests.
    async fn act(&mut self, span: Duration, cancel: &CancellationToken) -> PortResult<()> {
        let name = self.options.world.clone();
        let Some(world) = self.runner.worlds().get(&name) else {
            return Ok(());
        };
        self.listeners
            .refresh(&world, &self.hosted, &mut self.acting, cancel)
            .await?;
        if self.runner.worlds().watchers().is_resting(&name) {
            return Ok(());
        }

        let leave_chance = Bots::chance_within(self.rules.leaves_per_hour / 60.0, span);
        let leaver_indexes = self.roll.select_indices(self.hosted.len(), leave_chance);
        // Removing from the back keeps the remaining indexes valid.
        for index in leaver_indexes.into_iter().rev() {
            self.leaving.push(self.hosted.swap_remove(index));
        }

        let open_chance = Bots::chance_within(self.rules.opens_per_minute, span);
        let openers = self.roll.select_indices(self.hosted.len(), open_chance);
        // While the previous round's conversations are still being opened, this round opens none.
        let is_still_opening = self
            .opening
            .as_ref()
            .is_some_and(|task| !task.is_finished());
        if !openers.is_empty() && !is_still_opening {
            let are_counts_stale = self
                .busy_read_at
                .is_none_or(|at| at.elapsed() >= READ_BUSY_EVERY);
            if are_counts_stale {
                self.busy = self.runner.store().busy(&name).await?;
                self.busy_read_at = Some(Instant::now());
            }
            let pairs = self.pick_partners(&world, &openers);
            self.open_conversations(&world, pairs, cancel).await?;
        }

        self.habits.act(&self.hosted, span, &mut self.roll);
        self.remove_bots().await
    }

    /// Picks a partner, where there is one, for each of these openers (indexes into `hosted`).
    fn pick_partners(&mut self, world: &Arc<World>, openers: &[usize]) -> Vec<[Name; 2]> {
        // The list of possible partners is rebuilt only when the world has changed.
        let cached_world = self.partners_world.as_ref();
        if !cached_world.is_some_and(|seen| Arc::ptr_eq(seen, world)) {
            self.partners = world.registered().cloned().collect();
            self.partners_world = Some(world.clone());
        }

        // Conversation inboxes are created first, and must still be young when their conversations are stored.
        let pairs_max = match world.routing.inbox {
            InboxKind::Conversation => OPENING_WITH_INBOX_MAX,
            _ => usize::MAX,
        };
        let mut pairs = Vec::new();
        let mut misses_in_a_row = 0;
        for index in openers {
            let bot = &self.hosted[*index];
            // The bot may have become busy a moment ago.
            if self.busy.get(bot.as_str()).copied().unwrap_or(0) >= self.rules.talks_max {
                continue;
            }
            if pairs.len() == pairs_max {
                break;
            }

            let Some(other) = self.rules.pick(&self.partners, &self.busy, &mut self.roll) else {
                misses_in_a_row += 1;
                if misses_in_a_row == MISSED_MAX {
                    break;
                }
                continue;
            };
            misses_in_a_row = 0;
            if other.slug == *bot {
                continue;
            }

            // Both count as busy at once, so that the later picks of this round see it.
            let names = [bot, &other.slug].map(|slug| Name::from(slug.as_str()));
            for name in &names {
                *self.busy.entry(name.clone()).or_default() += 1;
            }
            pairs.push(names);
        }
        pairs
    }

    /// Opens these conversations, a limited number at a time. No others are begun until they are open.
    async fn open_conversations(
        &mut self,
        world: &Arc<World>,
        pairs: Vec<[Name; 2]>,
        cancel: &CancellationToken,
    ) -> PortResult<()> {
        if world.routing.inbox == InboxKind::Conversation {
            // Subscribe to the inboxes before opening the conversations.
            let inboxes: Vec<_> = pairs.iter().map(|pair| world.inbox_between(pair)).collect();
            self.listeners
                .listen(world, inboxes, &mut self.acting, cancel)
                .await?;
        }

        let requests: Vec<_> = pairs
            .into_iter()
            .map(|[from, to]| StartRequest {
                from: Some(from.into()),
                to: Some(to.into()),
                key: (self.options.keys)(),
                ..StartRequest::default()
            })
            .collect();

        let director = self.director.clone();
        let world = world.name.clone();
        let stop_acting = self.stop_acting.clone();
        let opening = async move {
            let requests = futures::stream::iter(requests).take_until(stop_acting.cancelled());
            requests
                .for_each_concurrent(OPENING_MAX, |request| {
                    start_conversation(&*director, &world, request)
                })
                .await;
        };
        self.opening = Some(AbortOnDropHandle::new(tokio::spawn(opening)));
        Ok(())
    }
}

/// A lease for this host, starting now.
fn lease(runner: &StepRunner, host: Uuid, seconds: u32) -> Lease {
    let now = runner.clock().now();
    let term = LeaseTerm::of_bots(seconds);
    Lease {
        host,
        now,
        until: term.until(now),
        expired_before: runner.process.contact.expired_before(term, now),
    }
}

/// Returns the cutoff for the leases of bots: a bot whose lease ended before this time is gone. All of the runner's
/// worlds have the same cutoff, because they share one sweep.
pub fn expired_before(runner: &StepRunner, now: DateTime<Utc>) -> DateTime<Utc> {
    let worlds = runner.worlds().all();
    worlds
        .iter()
        .filter_map(|world| {
            let seconds = runner.runtime(&world.name)?.engine.bots()?.lease_seconds;
            Some(
                runner
                    .process
                    .contact
                    .expired_before(LeaseTerm::of_bots(seconds), now),
            )
        })
        .min()
        .unwrap_or(now)
}

/// A retryable error: the request may succeed if the bot repeats it.
fn try_later(code: &'static str, detail: &str) -> BotError {
    BotError {
        retryable: true,
        ..BotError::refused(code, detail)
    }
}

async fn start_conversation(director: &dyn Director, world: &Slug, request: StartRequest) {
    match director.start(world, request).await {
        // One of the two has left meanwhile.
        Ok(_) | Err(DirectorError::UnknownCharacter { .. }) => {}
        Err(error) => {
            tracing::warn!(world.name = %world, %error, "a bot could not open a conversation");
        }
    }
}
