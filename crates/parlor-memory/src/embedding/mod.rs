//! Embeds lines in the background, if the operator has configured an embedding model.
//!
//! Each process embeds the new lines of the talks in which it answers. Old and missed lines are found by a pass over a
//! whole world, which only one process runs at a time. Progress is kept in the store, so a killed process loses at
//! most one batch.

mod batch;

use self::batch::WorldEmbedding;
use crate::parts::MemoryParts;
use chrono::{DateTime, Utc};
use metrics::gauge;
use parking_lot::Mutex;
use parlor_model::{ConversationId, Slug, TalkKind};
use parlor_ports::PortResult;
use parlor_ports::past_lines::LineRange;
use parlor_runtime::lease::{HeldLease, LeaseTerm};
use parlor_telemetry::metric;
use std::collections::{BTreeMap, HashSet};
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

/// How long new lines are collected before they are embedded.
const GATHER_FOR: Duration = Duration::from_secs(1);
/// How long the latest answers are then given to reach the store.
const SETTLE_FOR: Duration = Duration::from_millis(200);
/// The pause between passes that leave work undone. It doubles after each failure, up to [`PAUSE_MAX`].
const PAUSE_MIN: Duration = Duration::from_secs(2);
const PAUSE_MAX: Duration = Duration::from_secs(300);
const REPORT_EVERY: Duration = Duration::from_secs(10);
const DROP_IDLE_EVERY: Duration = Duration::from_secs(60);
const TALKS_AT_ONCE: u32 = 100;

/// Embeds lines until cancelled, and also drops idle indexes from the cache. `process` is the id of this process.
pub async fn run(parts: Arc<MemoryParts>, process: Uuid, cancel: CancellationToken) {
    let role = EmbeddingRole {
        parts,
        process,
        finished_worlds: Mutex::default(),
    };
    let work = async { tokio::join!(role.embed_new(), role.embed_old(), role.drop_idle()) };
    cancel.run_until_cancelled(work).await;
}

struct EmbeddingRole {
    parts: Arc<MemoryParts>,
    process: Uuid,
    /// The worlds that need no pass.
    finished_worlds: Mutex<HashSet<Slug>>,
}

impl EmbeddingRole {
    async fn drop_idle(&self) {
        loop {
            sleep(DROP_IDLE_EVERY).await;
            self.parts.past.drop_idle();
        }
    }

    /// Embeds the lines that answers have queued, in rounds, forever. After a failure, the world gets another pass.
    async fn embed_new(&self) {
        loop {
            sleep(GATHER_FOR).await;
            let mut ranges_by_world: BTreeMap<_, Vec<_>> = BTreeMap::new();
            for lines in self.parts.past.to_embed.take() {
                ranges_by_world
                    .entry((lines.world, lines.kind))
                    .or_default()
                    .push(lines.range);
            }

            sleep(SETTLE_FOR).await;
            for ((world, kind), ranges) in ranges_by_world {
                if let Some(embedding) = WorldEmbedding::of(&self.parts, &world)
                    && let Err(error) = embedding.embed(kind, &ranges, |_| {}).await
                {
                    tracing::debug!(%error, "new lines are left to the next pass");
                    self.finished_worlds.lock().remove(&world);
                }
            }
        }
    }

    /// Runs a pass over each world that needs one, forever. The pause between two rounds doubles while passes fail.
    async fn embed_old(&self) {
        let mut pause = PAUSE_MIN;
        loop {
            let mut has_failed = false;
            let worlds = self.parts.process.worlds().with_placeholders();
            for world in worlds.iter().map(|world| &world.name) {
                let Some(embedding) = WorldEmbedding::of(&self.parts, world) else {
                    continue;
                };
                // The world counts as finished from now on, so that a failure in `embed_new` during the pass can undo
                // that.
                let needs_pass = self.finished_worlds.lock().insert(world.clone());
                if !needs_pass {
                    continue;
                }

                let pass_result = self.run_pass(&embedding).await;
                if let Err(error) = &pass_result {
                    has_failed = true;
                    tracing::warn!(world.name = %world, %error, "lines can't be embedded for now, and are found by their words");
                }
                if !pass_result.is_ok_and(|is_done| is_done) {
                    self.finished_worlds.lock().remove(world);
                }
            }

            pause = if has_failed {
                PAUSE_MAX.min(2 * pause)
            } else {
                PAUSE_MIN
            };
            sleep(pause).await;
        }
    }

    /// Makes a pass over a world. Returns false if another process holds the lease for it.
    async fn run_pass(&self, embedding: &WorldEmbedding<'_>) -> PortResult<bool> {
        let term = LeaseTerm::EMBEDDING;
        let parts = &self.parts;
        // No other process uses this store, so no lease is needed.
        if !parts.store().is_shared() {
            return self.embed_world(embedding).await.map(|()| true);
        }
        let has_lease = self
            .take_lease(embedding, term.until(parts.clock().now()))
            .await?;
        if !has_lease {
            return Ok(false);
        }

        let lease = HeldLease::new(term);
        tokio::select! {
            done = self.embed_world(embedding) => done.map(|()| true),
            () = lease.keep(&**parts.clock(), |renewal| self.take_lease(embedding, renewal.until)) => Ok(false),
        }
    }

    /// Takes or renews the lease for embedding a world. Returns false if another process holds it.
    async fn take_lease(
        &self,
        embedding: &WorldEmbedding<'_>,
        until: DateTime<Utc>,
    ) -> PortResult<bool> {
        let parts = &self.parts;
        let expired_before = parts
            .process
            .contact
            .expired_before(LeaseTerm::EMBEDDING, parts.clock().now());
        parts
            .store()
            .lease_embedding(embedding.world(), self.process, expired_before, until)
            .await
    }

    /// Embeds all the lines of a world that lack embeddings. They are counted first, so that progress can be reported.
    async fn embed_world(&self, embedding: &WorldEmbedding<'_>) -> PortResult<()> {
        let world = embedding.world();
        let total = self.count_lines_to_embed(embedding).await?;

        let lines_left_gauge = gauge!(metric::LINES_TO_EMBED, "world" => world.to_string());
        lines_left_gauge.set(total as f64);
        if total == 0 {
            return Ok(());
        }

        tracing::info!(world.name = %world, model = embedding.model(), lines = total, "embedding old lines");
        let mut done = 0;
        let mut reported_at = Instant::now();
        let mut report_progress = |lines: u32| {
            done = total.min(done + u64::from(lines));
            lines_left_gauge.set((total - done) as f64);
            if reported_at.elapsed() >= REPORT_EVERY {
                reported_at = Instant::now();
                tracing::info!(world.name = %world, "{done} of {total} old lines are embedded");
            }
        };

        let mut talks = TalksToEmbed::new(&self.parts, embedding);
        while let Some((kind, page)) = talks.next_page().await? {
            let ranges: Vec<_> = page
                .into_iter()
                .filter(|(_, lines)| *lines > 0)
                .map(|(talk, _)| LineRange {
                    talk,
                    after: 0,
                    through: u32::MAX,
                })
                .collect();
            embedding.embed(kind, &ranges, &mut report_progress).await?;
        }

        lines_left_gauge.set(0.0);
        tracing::info!(world.name = %world, lines = total, "all old lines are embedded");
        Ok(())
    }

    /// Counts the lines of a world that lack embeddings.
    async fn count_lines_to_embed(&self, embedding: &WorldEmbedding<'_>) -> PortResult<u64> {
        let mut total = 0;
        let mut talks = TalksToEmbed::new(&self.parts, embedding);
        while let Some((_, page)) = talks.next_page().await? {
            total += page.iter().map(|(_, lines)| u64::from(*lines)).sum::<u64>();
        }
        Ok(total)
    }
}

/// Iterates over the chats of a world and then over its rooms, one page at a time.
struct TalksToEmbed<'a> {
    parts: &'a MemoryParts,
    embedding: &'a WorldEmbedding<'a>,
    kinds_left: &'static [TalkKind],
    /// The next page begins after this talk.
    after: ConversationId,
}

/// Talks of one kind, each with how many of its lines lack embeddings.
type TalkPageToEmbed = (TalkKind, Vec<(ConversationId, u32)>);

impl<'a> TalksToEmbed<'a> {
    const START: ConversationId = ConversationId(Uuid::nil());

    fn new(parts: &'a MemoryParts, embedding: &'a WorldEmbedding<'a>) -> Self {
        Self {
            parts,
            embedding,
            kinds_left: &TalkKind::ALL,
            after: Self::START,
        }
    }

    /// `None` once all kinds are exhausted. Each kind ends with an empty page.
    async fn next_page(&mut self) -> PortResult<Option<TalkPageToEmbed>> {
        let Some((&kind, others)) = self.kinds_left.split_first() else {
            return Ok(None);
        };
        let page = self
            .parts
            .store()
            .talks_to_embed(
                kind,
                self.embedding.world(),
                self.embedding.model(),
                self.after,
                TALKS_AT_ONCE,
            )
            .await?;
        self.after = page.last().map_or(Self::START, |(talk, _)| *talk);
        if page.is_empty() {
            self.kinds_left = others;
        }
        Ok(Some((kind, page)))
    }
}
