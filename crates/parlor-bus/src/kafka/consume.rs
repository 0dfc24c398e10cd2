//! Consuming: each group member runs on its own thread, because the client library must be polled continuously, even
//! while nobody takes the received records.

mod settle;

use super::assignments::{Assignments, Commit, TopicPartition};
use super::config::ANSWER_MAX;
use super::core::KafkaState;
use super::wire::KafkaRecord;
use super::{fault, topics};
use async_trait::async_trait;
use parking_lot::{Condvar, Mutex};
use parlor_macros::outlined;
use parlor_ports::bus::{Delivery, Settler, SubscribeOptions, Subscription};
use parlor_ports::{PortError, PortResult};
use rdkafka::ClientContext;
use rdkafka::config::RDKafkaLogLevel;
use rdkafka::consumer::{BaseConsumer, CommitMode, Consumer, ConsumerContext, Rebalance};
use rdkafka::error::{KafkaError, RDKafkaErrorCode};
use rdkafka::message::Message;
use rdkafka::{Offset, TopicPartitionList};
use std::sync::Arc;
use std::time::Duration;
use tokio::runtime::Handle;
use tokio::sync::Notify;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

/// How long one poll waits for a record before the loop does its other work.
const POLL: Duration = Duration::from_millis(20);
/// Settled offsets are committed in batches, with at most this delay. A commit costs the broker about as much as a
/// record, and only spares a successor some redeliveries.
const COMMIT_EVERY: Duration = Duration::from_millis(100);
/// Limits on the records buffered here, not counting those already handed out.
const WAITING_MAX: usize = 4_096;
const WAITING_BYTES_MAX: usize = 16 * 1_024 * 1_024;
/// Polling stops while the buffer is full. After this many waits the partitions are paused instead, because the
/// library must be polled again.
const PAUSE: Duration = Duration::from_millis(20);
const PAUSES_MAX: usize = 50;
/// How long in-flight work may take to finish when its partition moves to another member.
const REVOKE_STEP: Duration = Duration::from_millis(50);
const REVOKE_STEPS: usize = 20;
/// How often an unreadable record is logged. The library may report the same one many times a second.
const REPORT_EVERY: Duration = Duration::from_secs(10);

/// State shared by the thread and the subscription, whose deliveries it settles.
/// Never hold `assignments` while calling the library, because it calls back.
struct ConsumerState {
    core: Arc<KafkaState>,
    assignments: Mutex<Assignments>,
    /// Notified when there are records to hand out, or the thread has ended.
    records_ready: Notify,
    /// Notified when records are handed out or settled.
    progress: Condvar,
    stop: CancellationToken,
    /// The error that has ended the polling thread.
    fatal_error: Mutex<Option<PortError>>,
    /// The final offsets, saved when the subscription ends.
    final_commits: Mutex<Vec<Commit>>,
    group: String,
}

pub(super) struct KafkaSubscription {
    shared: Arc<ConsumerState>,
}

impl KafkaSubscription {
    /// Joins the consumer group of `options`, and starts the thread that polls for it.
    pub(super) fn open(core: &Arc<KafkaState>, options: SubscribeOptions) -> PortResult<Self> {
        core.check_open()?;
        core.topics
            .lock()
            .record_consumer_group(&options.inboxes, &options.group)?;
        let shared = Arc::new(ConsumerState {
            core: Arc::clone(core),
            assignments: Mutex::new(Assignments::new(core.next_epoch(), options.prefetch)),
            records_ready: Notify::new(),
            progress: Condvar::new(),
            stop: core.closing.child_token(),
            fatal_error: Mutex::new(None),
            final_commits: Mutex::new(Vec::new()),
            group: options.group.clone(),
        });

        let listener = RebalanceListener(Arc::clone(&shared));
        let config = core.settings.consumer(&options.group);
        let consumer: BaseConsumer<RebalanceListener> = config
            .create_with_context(listener)
            .map_err(|error| fault::creating(&error))?;
        let names: Vec<&str> = options.inboxes.iter().map(String::as_str).collect();
        let context = format!("can't consume as '{}'", options.group);
        consumer
            .subscribe(&names)
            .map_err(|error| fault::from_error(&context, &error))?;

        spawn_polling_thread(&shared, consumer)
            .map_err(|error| PortError::retryable(&context, error))?;
        Ok(Self { shared })
    }
}

/// Starts the thread that polls `consumer`, and adds a task to the bus's `consuming` that ends when the thread does.
fn spawn_polling_thread(
    shared: &Arc<ConsumerState>,
    consumer: BaseConsumer<RebalanceListener>,
) -> std::io::Result<()> {
    let (end_sender, end_receiver) = tokio::sync::oneshot::channel::<()>();
    let thread_state = Arc::clone(shared);
    let runtime = Handle::current();
    std::thread::Builder::new()
        .name("kafka-consumer".to_owned())
        .spawn(move || {
            let _signals_end = end_sender;
            // Dropped before the guard above, so it has left its group when the end is signalled.
            let consumer = consumer;
            poll(&thread_state, &consumer, &runtime);
            commit_final_offsets(&thread_state, &consumer);
        })?;
    shared.core.consuming.spawn(async move {
        // Nothing is ever sent: the thread signals its end by dropping the sender.
        let _ = end_receiver.await;
    });
    Ok(())
}

#[async_trait]
#[outlined]
impl Subscription for KafkaSubscription {
    async fn next(&mut self, max: usize) -> PortResult<Vec<Delivery>> {
        let shared = &self.shared;
        loop {
            shared.core.check_open()?;
            if let Some(error) = shared.fatal_error.lock().clone() {
                return Err(error);
            }
            let deliveries = shared.assignments.lock().hand_out(max.max(1));
            if !deliveries.is_empty() {
                shared.progress.notify_all();
                return Ok(deliveries);
            }
            tokio::select! {
                () = shared.core.closing.cancelled() => {}
                () = shared.records_ready.notified() => {}
            }
        }
    }

    fn settler(&self) -> Arc<dyn Settler> {
        Arc::clone(&self.shared) as Arc<dyn Settler>
    }
}

impl Drop for KafkaSubscription {
    fn drop(&mut self) {
        let mut assignments = self.shared.assignments.lock();
        self.shared
            .final_commits
            .lock()
            .extend(assignments.last_commits());
        assignments.revoke_all();
        drop(assignments);
        self.shared.stop.cancel();
        self.shared.progress.notify_all();
    }
}

/// Polls the library until the subscription ends or fails. Queues the records, and regularly commits settled offsets.
fn poll(shared: &ConsumerState, consumer: &BaseConsumer<RebalanceListener>, runtime: &Handle) {
    let mut committed_at = Instant::now();
    let mut paused = false;
    let mut reported_at: Option<Instant> = None;
    while !shared.stop.is_cancelled() {
        paused = pause_or_resume(shared, consumer, paused);

        match consumer.poll(POLL) {
            None => {}
            Some(Ok(message)) => {
                let partition = (Arc::from(message.topic()), message.partition());
                let record = KafkaRecord::of(&message);
                shared
                    .assignments
                    .lock()
                    .receive(&partition, message.offset(), record);
                shared.records_ready.notify_one();
            }
            Some(Err(error)) if error.rdkafka_error_code().is_some_and(fault::is_unreadable) => {
                let is_due = reported_at.is_none_or(|at| at.elapsed() >= REPORT_EVERY);
                if is_due {
                    report_unreadable(shared, consumer, &error);
                    reported_at = Some(Instant::now());
                }
            }
            Some(Err(error)) => {
                if let Err(error) = handle_error(shared, &error, runtime) {
                    *shared.fatal_error.lock() = Some(error);
                    shared.records_ready.notify_one();
                    return;
                }
            }
        }

        if committed_at.elapsed() >= COMMIT_EVERY {
            let commits = shared.assignments.lock().take_commits(None);
            commit(consumer, &commits, CommitMode::Async);
            committed_at = Instant::now();
        }
    }
}

/// Pauses the partitions if too many records keep waiting, and resumes them once half of the space is free. Returns
/// whether they are now paused.
fn pause_or_resume(
    shared: &ConsumerState,
    consumer: &BaseConsumer<RebalanceListener>,
    was_paused: bool,
) -> bool {
    if is_full(shared) {
        let has_capacity = wait_for_capacity(shared);
        if !has_capacity && pause_partitions(consumer) {
            return true;
        }
    } else if was_paused && !is_half_full(shared) {
        let has_resumed = resume_partitions(consumer);
        return !has_resumed;
    }
    was_paused
}

/// Commits the final offsets. The consumer leaves its group afterwards, when it is dropped.
fn commit_final_offsets(shared: &ConsumerState, consumer: &BaseConsumer<RebalanceListener>) {
    let mut commits = std::mem::take(&mut *shared.final_commits.lock());
    let mut assignments = shared.assignments.lock();
    commits.extend(assignments.last_commits());
    assignments.revoke_all();
    drop(assignments);
    commit(consumer, &commits, CommitMode::Sync);
}

/// Whether the buffer of waiting records has reached one of its limits.
fn is_full(shared: &ConsumerState) -> bool {
    let (count, bytes) = shared.assignments.lock().waiting();
    count >= WAITING_MAX || bytes >= WAITING_BYTES_MAX
}

fn is_half_full(shared: &ConsumerState) -> bool {
    let (count, bytes) = shared.assignments.lock().waiting();
    count >= WAITING_MAX / 2 || bytes >= WAITING_BYTES_MAX / 2
}

/// Waits until the buffer is no longer full, or the subscription ends. Returns false if it gives up first.
fn wait_for_capacity(shared: &ConsumerState) -> bool {
    for _ in 0..PAUSES_MAX {
        if shared.stop.is_cancelled() || !is_full(shared) {
            return true;
        }
        let mut assignments = shared.assignments.lock();
        shared.progress.wait_for(&mut assignments, PAUSE);
    }
    false
}

/// Pauses all assigned partitions. Returns false on failure.
fn pause_partitions(consumer: &BaseConsumer<RebalanceListener>) -> bool {
    consumer
        .assignment()
        .is_ok_and(|assigned| consumer.pause(&assigned).is_ok())
}

/// Resumes all assigned partitions. Returns false on failure.
fn resume_partitions(consumer: &BaseConsumer<RebalanceListener>) -> bool {
    consumer
        .assignment()
        .is_ok_and(|assigned| consumer.resume(&assigned).is_ok())
}

/// Logs an unreadable record. The library does not report its partition, so all assigned partitions are listed.
fn report_unreadable(
    shared: &ConsumerState,
    consumer: &BaseConsumer<RebalanceListener>,
    error: &KafkaError,
) {
    let among = consumer
        .assignment()
        .map(|all| partitions(&all))
        .unwrap_or_default();
    tracing::error!(
        bus = "kafka", group = shared.group, ?among, %error,
        "a record can't be read, and its conversation waits: check the topic's compression.type and the broker's log"
    );
}

/// Handles an error from a poll. Returns an error only if consuming can't continue.
fn handle_error(shared: &ConsumerState, error: &KafkaError, runtime: &Handle) -> PortResult<()> {
    use RDKafkaErrorCode as Code;
    let group = &shared.group;
    match error.rdkafka_error_code() {
        Some(Code::UnknownTopic | Code::UnknownTopicOrPartition) => {
            tracing::warn!(bus = "kafka", group, %error, "a topic is gone: creating it again");
            let topologies = shared.core.topics.lock().topologies_consumed_by(group);
            for topology in topologies {
                if let Err(error) = runtime.block_on(topics::declare(&shared.core, &topology)) {
                    tracing::warn!(bus = "kafka", group, %error, "can't create the topic");
                }
            }
            Ok(())
        }
        Some(
            Code::GroupAuthorizationFailed
            | Code::TopicAuthorizationFailed
            | Code::SaslAuthenticationFailed,
        ) => Err(fault::from_error(
            &format!("can't consume as '{group}'"),
            error,
        )),
        _ => {
            tracing::debug!(bus = "kafka", group, %error, "consuming continues");
            Ok(())
        }
    }
}

fn commit<C: ConsumerContext>(consumer: &BaseConsumer<C>, commits: &[Commit], mode: CommitMode) {
    if commits.is_empty() {
        return;
    }
    let mut list = TopicPartitionList::with_capacity(commits.len());
    for commit in commits {
        let (topic, partition) = &commit.partition;
        let mut element = list.add_partition(topic, *partition);
        if let Err(error) = element.set_offset(Offset::Offset(commit.offset)) {
            tracing::error!(bus = "kafka", %error, "an offset can't be committed");
            continue;
        }
        if !commit.metadata.is_empty() {
            element.set_metadata(&commit.metadata);
        }
    }
    if let Err(error) = consumer.commit(&list, mode) {
        tracing::debug!(bus = "kafka", %error, "a commit failed: some records will be redelivered");
    }
}

/// Handles rebalances. Called on the polling thread, from inside `poll`.
pub(super) struct RebalanceListener(Arc<ConsumerState>);

fn partitions(list: &TopicPartitionList) -> Vec<TopicPartition> {
    list.elements()
        .iter()
        .map(|element| (Arc::from(element.topic()), element.partition()))
        .collect()
}

impl ClientContext for RebalanceListener {
    fn log(&self, level: RDKafkaLogLevel, facility: &str, message: &str) {
        tracing::debug!(bus = "kafka", ?level, facility, message);
    }

    fn error(&self, error: KafkaError, reason: &str) {
        tracing::debug!(bus = "kafka", %error, reason, "the client library reports");
    }
}

impl ConsumerContext for RebalanceListener {
    /// On revocation, deliveries in progress get a moment to be settled. The rest are abandoned, and redelivered to
    /// the partition's next owner.
    fn pre_rebalance(&self, consumer: &BaseConsumer<Self>, rebalance: &Rebalance<'_>) {
        let Rebalance::Revoke(list) = rebalance else {
            return;
        };
        let revoked = partitions(list);
        let shared = &self.0;
        let lost = consumer.assignment_lost();

        let mut assignments = shared.assignments.lock();
        assignments.withhold(&revoked);
        for _ in 0..REVOKE_STEPS {
            if lost || shared.stop.is_cancelled() || assignments.handed_out_in(&revoked) == 0 {
                break;
            }
            shared.progress.wait_for(&mut assignments, REVOKE_STEP);
        }
        let given_up = assignments.handed_out_in(&revoked);

        assignments.commit_again();
        let mut commits = assignments.take_commits(Some(&revoked));
        // Commit an ended subscription's final offsets now: later they would undo the next member's commits.
        let mut final_commits = shared.final_commits.lock();
        commits.extend(final_commits.extract_if(.., |commit| revoked.contains(&commit.partition)));
        drop(final_commits);
        for partition in &revoked {
            assignments.revoke(partition);
        }
        drop(assignments);
        // Partitions that were lost may already have another owner, so their offsets are not committed.
        if !lost {
            commit(consumer, &commits, CommitMode::Sync);
        }

        let group = &shared.group;
        tracing::debug!(
            bus = "kafka",
            group,
            partitions = revoked.len(),
            given_up,
            lost,
            "partitions are moving to another member"
        );
        shared.records_ready.notify_one();
    }

    /// On assignment, loads the offsets that each partition's previous owner settled out of order.
    fn post_rebalance(&self, consumer: &BaseConsumer<Self>, rebalance: &Rebalance<'_>) {
        let held = consumer.assignment().map(|list| partitions(&list));
        let held: Vec<_> = held
            .iter()
            .flatten()
            .map(|(topic, partition)| format!("{topic}/{partition}"))
            .collect();
        tracing::info!(bus = "kafka", group = %self.0.group, "has {} partitions now: {}", held.len(), held.join(" "));

        let Rebalance::Assign(list) = rebalance else {
            return;
        };
        // The broker refuses commits during a rebalance, and the library does not report it if an asynchronous commit
        // fails. So commit again here: every rebalance ends with an assignment, even if it is empty.
        self.0.assignments.lock().commit_again();
        let assigned = partitions(list);
        if assigned.is_empty() {
            return;
        }

        let committed = consumer.committed_offsets((*list).clone(), ANSWER_MAX);
        if let Err(error) = &committed {
            tracing::warn!(bus = "kafka", %error, "some records may be delivered twice");
        }

        let mut assignments = self.0.assignments.lock();
        if self.0.stop.is_cancelled() {
            return;
        }
        for partition in assigned {
            let (topic, number) = &partition;
            let last_commit = committed
                .as_ref()
                .ok()
                .and_then(|commits| commits.find_partition(topic, *number));
            let metadata = last_commit.as_ref().map_or("", |commit| commit.metadata());
            assignments.assign(partition, metadata);
        }
    }
}
