//! A process's copy of a world's quarrels. Quarrels are not stored: they follow from the stored lines.
//!
//! The copy learns from two sources. A step records the lines of its scene, which costs no query. And when a
//! conversation begins, the lines that are new in the store are read, which covers a restart and the lines that only
//! other processes have handled. Those reads have a budget, so they don't slow down a world that runs at full speed.

use chrono::{DateTime, TimeDelta, Utc};
use parking_lot::Mutex;
use parlor_engine::Scene;
use parlor_engine::mechanics::grudges::Grudges;
use parlor_engine::quarrels::{QuarrelBook, QuarrelLine, SceneQuarrels};
use parlor_model::conversations::quarrel::Quarrel;
use parlor_model::{Clock, ConversationId, Message, MessageId, Slug};
use parlor_ports::PortResult;
use parlor_ports::store::ConversationStore;
use parlor_world::{Character, World};
use std::sync::Arc;

/// How many of a world's latest lines are searched for quarrels after a start.
const QUARREL_LINES_MAX: usize = 5_000;
/// The size of the first page of a read, and of the largest.
const FIRST_PAGE_LINES: u32 = 32;
const LARGEST_PAGE_LINES: u32 = 1_000;
/// Each line that is read uses this much of the budget, so a process reads 1,000 lines a second on average.
const COST_OF_LINE: TimeDelta = TimeDelta::milliseconds(1);
/// The most budget that can be saved up.
const SAVED_BUDGET_MAX: TimeDelta = TimeDelta::seconds(20);

pub struct QuarrelCache {
    rules: Grudges,
    book: Mutex<QuarrelBook>,
    /// Held during a read, so that a step which needs the new lines waits for them.
    last_read: tokio::sync::Mutex<Option<QuarrelRead>>,
}

#[derive(Clone, Copy)]
struct QuarrelRead {
    began_at: DateTime<Utc>,
    /// The newest line that the read found.
    newest: Option<MessageId>,
    /// The budget allows no further read before this time.
    paid_until: DateTime<Utc>,
}

impl QuarrelCache {
    pub fn new(rules: Grudges) -> Self {
        Self {
            rules,
            book: Mutex::default(),
            last_read: tokio::sync::Mutex::default(),
        }
    }

    /// The quarrels of a world as they were at the time `at`, read from its latest lines.
    pub async fn in_the_past(
        rules: Grudges,
        store: &dyn ConversationStore,
        world: &Slug,
        at: DateTime<Utc>,
    ) -> PortResult<Self> {
        let mut lines = lines_back_to(store, world, None).await?;
        lines.retain(|line| line.created_at <= at);
        let cache = Self::new(rules);
        record_all(&mut cache.book.lock(), quarrel_lines(lines));
        Ok(cache)
    }

    /// Reads the lines that are new in the store, unless that was done since `needed_from` or the budget is spent.
    pub async fn catch_up(
        &self,
        store: &dyn ConversationStore,
        clock: &dyn Clock,
        world: &Slug,
        needed_from: DateTime<Utc>,
    ) -> PortResult<()> {
        let mut last_read = self.last_read.lock().await;
        if last_read.is_some_and(|read| read.began_at >= needed_from) {
            return Ok(());
        }
        let now = clock.now();
        if last_read.is_some_and(|read| read.paid_until > now) {
            return Ok(());
        }

        let newest_known = last_read.and_then(|read| read.newest);
        let lines = lines_back_to(store, world, newest_known).await?;
        // The budget is kept as a time. It can't lag further behind the present than the most that may be saved up.
        let saved_since = now - SAVED_BUDGET_MAX;
        let paid_until = last_read.map_or(saved_since, |read| read.paid_until.max(saved_since));
        *last_read = Some(QuarrelRead {
            began_at: now,
            newest: lines.first().map(|line| line.id),
            paid_until: paid_until + COST_OF_LINE * i32::try_from(lines.len()).unwrap_or(i32::MAX),
        });

        // If lines were deleted or skipped since the last read, the book may hold a quarrel that is over.
        let has_gap = newest_known.is_some_and(|id| lines.iter().all(|line| line.id != id));
        let new_quarrel_lines = quarrel_lines(lines);
        let mut book = self.book.lock();
        if has_gap {
            *book = QuarrelBook::default();
        }
        record_all(&mut book, new_quarrel_lines);
        Ok(())
    }

    /// Records the latest lines of a scene, and gives the scene its character's quarrels.
    pub fn add_to(&self, world: &World, scene: &mut Scene) {
        // The line before the one that was heard is the character's own, which no scene of theirs has had yet.
        let own_previous_line = scene.memory.iter().rev().nth(1);
        let lines = own_previous_line.into_iter().chain(&scene.heard);
        for line in lines.filter_map(QuarrelLine::of) {
            self.book.lock().record(line);
        }
        scene.quarrels = self.of(
            world,
            &scene.character,
            scene.conversation.id,
            scene.envelope.time,
        );
    }

    /// The quarrels that a character has at `now`, in the conversation or talk `here`.
    pub fn of(
        &self,
        world: &World,
        character: &Character,
        here: ConversationId,
        now: DateTime<Utc>,
    ) -> SceneQuarrels {
        let since = self.rules.remembered_since(now);
        let mut quarrels = self.book.lock().of(&character.name, here, since);
        quarrels.grudges.retain(|grudge| {
            let cause = &grudge.cause;
            is_remembered(world, cause) && cause.conversation_id.is_recalled_in(Some(here))
        });
        quarrels
    }

    /// The latest quarrel of each pair, the most recent first.
    pub fn all(&self, world: &World, now: DateTime<Utc>) -> Vec<Quarrel> {
        let mut quarrels = self.book.lock().all(self.rules.remembered_since(now));
        quarrels.retain_mut(|quarrel| {
            let grudges = &mut quarrel.grudges;
            grudges.retain(|grudge| is_remembered(world, &grudge.cause));
            !grudges.is_empty()
        });
        quarrels
    }
}

/// False if one of the two has left the cast, or if the line was said under their name before they joined it.
fn is_remembered(world: &World, cause: &Message) -> bool {
    cause.to.iter().chain([&cause.from]).all(|name| {
        world
            .character_named(name)
            .is_some_and(|character| world.may_remember(character, cause))
    })
}

/// Reads a world's lines, newest first, until a page contains the line `known`. The rest of that page is returned too,
/// because a line can become visible after a later one.
async fn lines_back_to(
    store: &dyn ConversationStore,
    world: &Slug,
    known: Option<MessageId>,
) -> PortResult<Vec<Message>> {
    let mut lines = Vec::new();
    let mut after = None;
    let mut limit = FIRST_PAGE_LINES;
    loop {
        let page = store.world_messages(world, after, limit).await?;
        let has_known = page.items.iter().any(|line| Some(line.id) == known);
        lines.extend(page.items);
        if has_known || page.next.is_none() || lines.len() >= QUARREL_LINES_MAX {
            return Ok(lines);
        }

        after = page.next;
        limit = (limit * 4).min(LARGEST_PAGE_LINES);
    }
}

/// Those of `lines` that begin, continue or end a quarrel, oldest first.
fn quarrel_lines(lines: Vec<Message>) -> Vec<QuarrelLine> {
    lines
        .into_iter()
        .rev()
        .map(Arc::new)
        .filter_map(|line| QuarrelLine::of(&line))
        .collect()
}

fn record_all(book: &mut QuarrelBook, lines: Vec<QuarrelLine>) {
    for line in lines {
        book.record(line);
    }
}
