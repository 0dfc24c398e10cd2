//! A cache in this process.

use async_trait::async_trait;
use parking_lot::Mutex;
use parlor_model::process::cached::{CachedMap, DataCache};
use parlor_model::{ConversationId, SessionLine};
use parlor_ports::PortResult;
use parlor_ports::cache::{
    Cache, CacheCapabilities, CounterValue, LINES_MAX, LINES_TTL, SessionHolder,
};
use std::collections::{BTreeMap, HashMap};
use std::time::{Duration, Instant};

const COUNTERS_MAX: usize = 100_000;
/// Approximate size of a line, excluding its text.
const LINE_BYTES: usize = 2 * size_of::<SessionLine>();

/// An in-process cache. Its lines count against the server's budget for people's data.
pub struct MemoryCache {
    lines: CachedMap<ConversationId, Mutex<History>>,
    /// The holders of each session, with the ends of their leases.
    holders: Mutex<HashMap<ConversationId, BTreeMap<SessionHolder, Instant>>>,
    /// Each counter's value, and the end of its window.
    counters: Mutex<HashMap<String, (u64, Instant)>>,
}

impl MemoryCache {
    pub fn new(data_cache: &DataCache) -> Self {
        Self {
            lines: data_cache.new_map(),
            holders: Mutex::default(),
            counters: Mutex::default(),
        }
    }
}

impl Default for MemoryCache {
    fn default() -> Self {
        Self::new(&DataCache::default())
    }
}

#[derive(Default)]
struct History {
    lines: BTreeMap<u32, SessionLine>,
    bytes: usize,
    /// When the lines expire. `None` before there are any.
    until: Option<Instant>,
}

impl History {
    fn is_current(&self, now: Instant) -> bool {
        self.until.is_some_and(|until| until > now)
    }

    fn add(&mut self, lines: &[SessionLine], now: Instant) {
        if !self.is_current(now) {
            *self = Self::default();
        }
        self.until = Some(now + LINES_TTL);

        for line in lines {
            self.bytes += line_bytes(line);
            if let Some(replaced) = self.lines.insert(line.order, line.clone()) {
                self.bytes -= line_bytes(&replaced);
            }
        }
        while self.lines.len() > LINES_MAX as usize
            && let Some((_, oldest)) = self.lines.pop_first()
        {
            self.bytes -= line_bytes(&oldest);
        }
    }
}

#[async_trait]
impl Cache for MemoryCache {
    fn capabilities(&self) -> CacheCapabilities {
        CacheCapabilities {
            name: "memory",
            is_shared: false,
        }
    }

    async fn add_lines(
        &self,
        lines: &BTreeMap<ConversationId, Vec<SessionLine>>,
    ) -> PortResult<()> {
        let now = Instant::now();
        for (session, lines) in lines {
            let entry = self.lines.slot(*session);
            let shared = entry.get_or_insert_with(|| (Mutex::default(), 0));
            let mut history = shared.lock();
            history.add(lines, now);
            // This reports the history's new size to the budget.
            entry.set(&shared, history.bytes);
        }
        Ok(())
    }

    async fn lines(
        &self,
        session: ConversationId,
        through: u32,
        count: u32,
    ) -> PortResult<Option<Vec<SessionLine>>> {
        let count = count.min(through);
        if count == 0 {
            return Ok(Some(Vec::new()));
        }

        let shared = self.lines.get(&session);
        let history = shared.as_deref().map(Mutex::lock);
        let Some(history) = history.filter(|history| history.is_current(Instant::now())) else {
            return Ok(None);
        };
        let first = through - count + 1;
        let lines: Vec<_> = history.lines.range(first..=through).collect();
        if lines.len() != count as usize {
            return Ok(None);
        }
        Ok(Some(
            lines.into_iter().map(|(_, line)| line.clone()).collect(),
        ))
    }

    async fn forget(&self, sessions: &[ConversationId]) -> PortResult<()> {
        let mut holders = self.holders.lock();
        for session in sessions {
            self.lines.remove(session);
            holders.remove(session);
        }
        Ok(())
    }

    async fn hold(
        &self,
        holder: &SessionHolder,
        sessions: &[ConversationId],
        lease: Duration,
    ) -> PortResult<()> {
        let until = Instant::now() + lease;
        let mut holders = self.holders.lock();
        for session in sessions {
            let leases = holders.entry(*session).or_default();
            leases.insert(holder.clone(), until);
        }
        Ok(())
    }

    async fn release(&self, holder: &SessionHolder, session: ConversationId) -> PortResult<u32> {
        let now = Instant::now();
        let mut holders = self.holders.lock();
        let Some(leases) = holders.get_mut(&session) else {
            return Ok(0);
        };
        leases.retain(|other, until| other != holder && *until > now);
        let others = leases.len();
        if others == 0 {
            holders.remove(&session);
        }
        Ok(u32::try_from(others).unwrap_or(u32::MAX))
    }

    async fn holders(&self, sessions: &[ConversationId]) -> PortResult<Vec<Vec<SessionHolder>>> {
        let now = Instant::now();
        let holders = self.holders.lock();
        Ok(sessions
            .iter()
            .map(|session| {
                holders
                    .get(session)
                    .into_iter()
                    .flatten()
                    .filter(|(_, until)| **until > now)
                    .map(|(holder, _)| holder.clone())
                    .collect()
            })
            .collect())
    }

    async fn count(&self, key: &str, by: u64, window: Duration) -> PortResult<CounterValue> {
        let now = Instant::now();
        let mut counters = self.counters.lock();
        // To make space, expired counters are dropped first, and then arbitrary ones.
        if counters.len() >= COUNTERS_MAX && !counters.contains_key(key) {
            counters.retain(|_, (_, ends)| *ends > now);
            while counters.len() >= COUNTERS_MAX
                && let Some(any) = counters.keys().next().cloned()
            {
                counters.remove(&any);
            }
        }

        let (count, ends_at) = counters.entry(key.to_owned()).or_insert((0, now + window));
        if *ends_at <= now {
            *count = 0;
            *ends_at = now + window;
        }
        *count = count.saturating_add(by);
        Ok(CounterValue {
            count: *count,
            ends_in: *ends_at - now,
        })
    }

    async fn ping(&self) -> PortResult<()> {
        Ok(())
    }
}

fn line_bytes(line: &SessionLine) -> usize {
    let texts = line.changes.versions.iter().chain([&line.text]);
    LINE_BYTES + texts.map(String::len).sum::<usize>()
}
