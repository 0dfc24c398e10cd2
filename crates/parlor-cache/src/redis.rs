//! A cache in Redis. Each call is one request, executed atomically; calls that need the server's clock are scripts.
//!
//! Keys, with `P` as the prefix: `P:l:SESSION` (a sorted set of lines by order), `P:h:SESSION` (a sorted set of
//! holders by lease expiry, in milliseconds), `P:c:KEY` (a counter). All keys expire. In a cluster each request
//! touches one key, since keys may live on different nodes.

mod link;
mod server;

use self::link::{RedisLink, RedisRequest};
use self::server::RedisAddress;
use ::redis::{Cmd, FromRedisValue, Pipeline, Script, Value};
use async_trait::async_trait;
use futures::{StreamExt, TryStreamExt, stream};
use parlor_model::{ConversationId, SessionLine};
use parlor_ports::cache::{
    Cache, CacheCapabilities, CounterValue, LINES_MAX, LINES_TTL, SessionHolder,
};
use parlor_ports::server::ServerReport;
use parlor_ports::{PortError, PortResult};
use std::collections::{BTreeMap, HashMap};
use std::sync::LazyLock;
use std::time::Duration;
use uuid::Uuid;

/// Maximum number of requests in flight for a call that needs several.
const REQUESTS_MAX: usize = 64;
/// The oldest server version that is tested.
const OLDEST: &str = "7";
/// The default prefix of all keys.
const PREFIX: &str = "parlor";

/// ARGV: the holder, the lease (ms).
static HOLD: LazyLock<Script> = LazyLock::new(|| {
    Script::new(
        "local t = redis.call('TIME')
         local now = t[1] * 1000 + math.floor(t[2] / 1000)
         for i = 1, #KEYS do
             redis.call('ZREMRANGEBYSCORE', KEYS[i], '-inf', now)
             redis.call('ZADD', KEYS[i], now + ARGV[2], ARGV[1])
             local last = redis.call('ZREVRANGE', KEYS[i], 0, 0, 'WITHSCORES')
             redis.call('PEXPIREAT', KEYS[i], last[2])
         end
         return #KEYS",
    )
});

/// ARGV: the holder.
static RELEASE: LazyLock<Script> = LazyLock::new(|| {
    Script::new(
        "local t = redis.call('TIME')
         local now = t[1] * 1000 + math.floor(t[2] / 1000)
         redis.call('ZREM', KEYS[1], ARGV[1])
         redis.call('ZREMRANGEBYSCORE', KEYS[1], '-inf', now)
         return redis.call('ZCARD', KEYS[1])",
    )
});

static HOLDERS: LazyLock<Script> = LazyLock::new(|| {
    Script::new(
        "local t = redis.call('TIME')
         local now = t[1] * 1000 + math.floor(t[2] / 1000)
         local all = {}
         for i = 1, #KEYS do
             all[i] = redis.call('ZRANGEBYSCORE', KEYS[i], '(' .. now, '+inf')
         end
         return all",
    )
});

/// ARGV: the window (ms), the increment.
static COUNT: LazyLock<Script> = LazyLock::new(|| {
    Script::new(
        "local n = redis.call('INCRBY', KEYS[1], ARGV[2])
         local left = redis.call('PTTL', KEYS[1])
         if left < 0 then
             redis.call('PEXPIRE', KEYS[1], ARGV[1])
             left = tonumber(ARGV[1])
         end
         return {n, left}",
    )
});

/// A cache in Redis or a compatible server.
pub struct RedisCache {
    link: RedisLink,
    prefix: String,
}

impl RedisCache {
    /// Creates a cache at `url` (`redis://user:password@host:6379/0`). Use `rediss://` for TLS, `?sslrootcert=FILE`
    /// for a private certificate authority, and `?prefix=NAME` to change the key prefix. Connects on the first call,
    /// not here, and reconnects as needed.
    ///
    /// # Errors
    /// Terminal if the address can't be parsed. The message never contains the password.
    pub fn new(url: &str) -> PortResult<Self> {
        let (server, prefix) = RedisAddress::parse(url)?;
        Ok(Self {
            link: RedisLink::new(server),
            prefix,
        })
    }

    /// Sends all items in as few requests as the server allows, and returns the replies in order.
    async fn call_in_batches<T, C: RedisRequest, R: FromRedisValue + Send>(
        &self,
        what: &str,
        items: &[T],
        request_for: impl Fn(&[T]) -> C,
    ) -> PortResult<Vec<R>> {
        if items.is_empty() {
            return Ok(Vec::new());
        }
        let batch_size = self.link.batch_size(what).await?;
        let calls: Vec<C> = items.chunks(batch_size).map(request_for).collect();
        stream::iter(calls)
            .map(async |call| self.link.call::<R>(what, &call).await)
            .buffered(REQUESTS_MAX)
            .try_collect()
            .await
    }

    fn key(&self, kind: char, name: impl std::fmt::Display) -> String {
        format!("{}:{kind}:{name}", self.prefix)
    }
}

#[async_trait]
impl Cache for RedisCache {
    fn capabilities(&self) -> CacheCapabilities {
        CacheCapabilities {
            name: "redis",
            is_shared: true,
        }
    }

    async fn add_lines(
        &self,
        lines: &BTreeMap<ConversationId, Vec<SessionLine>>,
    ) -> PortResult<()> {
        let mut sessions = Vec::with_capacity(lines.len());
        for (session, lines) in lines {
            let encoded: Result<Vec<_>, serde_json::Error> = lines
                .iter()
                .map(|line| Ok((line.order, serde_json::to_vec(line)?)))
                .collect();
            let encoded =
                encoded.map_err(|error| PortError::terminal("a line can't be written", error))?;
            sessions.push((self.key('l', session), encoded));
        }
        self.call_in_batches::<_, _, ()>("keep lines", &sessions, store_lines_pipeline)
            .await
            .map(drop)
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
        let call = Cmd::zrangebyscore(self.key('l', session), through - count + 1, through);
        let found: Vec<Vec<u8>> = self.link.call("read lines", &call).await?;
        let lines: Result<Vec<SessionLine>, _> = found
            .iter()
            .map(|json| serde_json::from_slice(json))
            .collect();
        // Lines in another version's format count as a cache miss.
        Ok(lines.ok().filter(|lines| lines.len() == count as usize))
    }

    async fn forget(&self, sessions: &[ConversationId]) -> PortResult<()> {
        let keys: Vec<String> = sessions
            .iter()
            .flat_map(|session| ['l', 'h'].map(|kind| self.key(kind, session)))
            .collect();
        self.call_in_batches::<_, _, ()>("forget sessions", &keys, |batch| Cmd::del(batch))
            .await
            .map(drop)
    }

    async fn hold(
        &self,
        holder: &SessionHolder,
        sessions: &[ConversationId],
        lease: Duration,
    ) -> PortResult<()> {
        self.call_in_batches::<_, _, i64>("hold sessions", sessions, |batch| {
            let mut call = HOLD.arg(name_of(holder));
            call.arg(millis(lease));
            for session in batch {
                call.key(self.key('h', session));
            }
            call
        })
        .await
        .map(drop)
    }

    async fn release(&self, holder: &SessionHolder, session: ConversationId) -> PortResult<u32> {
        let mut call = RELEASE.key(self.key('h', session));
        call.arg(name_of(holder));
        self.link.call("release a session", &call).await
    }

    async fn holders(&self, sessions: &[ConversationId]) -> PortResult<Vec<Vec<SessionHolder>>> {
        // There is a reply for each batch, with a list of names for each session.
        let found: Vec<Vec<Vec<String>>> = self
            .call_in_batches("find who holds sessions", sessions, |batch| {
                let mut call = HOLDERS.prepare_invoke();
                for session in batch {
                    call.key(self.key('h', session));
                }
                call
            })
            .await?;
        Ok(found
            .into_iter()
            .flatten()
            .map(|names| {
                let mut holders: Vec<_> = names.iter().filter_map(|name| holder_of(name)).collect();
                holders.sort();
                holders
            })
            .collect())
    }

    async fn count(&self, key: &str, by: u64, window: Duration) -> PortResult<CounterValue> {
        let mut call = COUNT.key(self.key('c', key));
        call.arg(millis(window)).arg(by);
        let (count, millis_left): (u64, u64) = self.link.call("count", &call).await?;
        Ok(CounterValue {
            count,
            ends_in: Duration::from_millis(millis_left),
        })
    }

    async fn ping(&self) -> PortResult<()> {
        self.link.call("ping", &redis::cmd("PING")).await
    }

    async fn server_report(&self) -> PortResult<ServerReport> {
        let hello = server::hello();
        let reply: HashMap<String, Value> = self.link.call("report its version", &hello).await?;
        // Valkey reports itself as Redis 7 unless configured otherwise.
        let mut report = ServerReport::of(
            &reply_text(&reply, "server"),
            &reply_text(&reply, "version"),
            OLDEST,
        );

        let mut info = redis::cmd("INFO");
        info.arg("memory");
        // Not every user is allowed to run `INFO`.
        let memory: PortResult<String> = self.link.call("report its memory use", &info).await;
        if memory.is_ok_and(|memory| refuses_when_full(&memory)) {
            report.warn(
                "when its memory is full it accepts nothing new",
                "set maxmemory-policy to allkeys-lru: cached entries are safe to evict",
            );
        }
        Ok(report)
    }
}

/// A duration in milliseconds, at least one.
fn millis(duration: Duration) -> u64 {
    u64::try_from(duration.as_millis())
        .unwrap_or(u64::MAX)
        .max(1)
}

/// A holder's encoding as a set member.
fn name_of(holder: &SessionHolder) -> String {
    format!("{} {}", holder.instance, holder.address)
}

fn holder_of(name: &str) -> Option<SessionHolder> {
    let (instance, address) = name.split_once(' ')?;
    Some(SessionHolder {
        instance: Uuid::parse_str(instance).ok()?,
        address: address.to_owned(),
    })
}

/// Whether the server has a memory limit and evicts nothing on reaching it.
fn refuses_when_full(memory: &str) -> bool {
    info_value(memory, "maxmemory").is_some_and(|limit| limit != "0")
        && info_value(memory, "maxmemory_policy") == Some("noeviction")
}

/// The value of a `name:value` line in the reply to `INFO`.
fn info_value<'a>(info: &'a str, name: &str) -> Option<&'a str> {
    info.lines()
        .find_map(|line| line.strip_prefix(name)?.strip_prefix(':'))
}

/// A member of the reply to `HELLO`. It is empty if that member is missing or is not a text.
fn reply_text(reply: &HashMap<String, Value>, name: &str) -> String {
    match reply.get(name) {
        Some(Value::BulkString(text)) => String::from_utf8_lossy(text).into_owned(),
        _ => String::new(),
    }
}

/// A session's key, and its lines with their order.
type SessionLines = (String, Vec<(u32, Vec<u8>)>);

/// Builds the pipeline that stores these sessions' lines.
fn store_lines_pipeline(sessions: &[SessionLines]) -> Pipeline {
    let mut call = redis::pipe();
    // Atomic, or a set could be left without an expiry.
    call.atomic();
    for (key, lines) in sessions {
        for (order, json) in lines {
            // A line replaces the one with the same order.
            call.zrembyscore(key, order, order).ignore();
            call.zadd(key, json, order).ignore();
        }
        // A negative rank counts from the newest line, so this keeps the latest `LINES_MAX`.
        let last_surplus_rank = -1 - LINES_MAX as isize;
        call.zremrangebyrank(key, 0, last_surplus_rank).ignore();
        call.pexpire(key, millis(LINES_TTL) as i64).ignore();
    }
    call
}
