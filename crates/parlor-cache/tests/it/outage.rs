//! Redis is killed and comes back.

use crate::server::{DEADLINE, Server, until_it_answers};
use parlor_cache::RedisCache;
use parlor_model::ConversationId;
use parlor_ports::cache::{CALL_TIME_MAX, Cache, SessionHolder};
use std::time::{Duration, Instant};
use uuid::Uuid;

fn cache(server: &Server) -> RedisCache {
    RedisCache::new(&format!("redis://127.0.0.1:{}", server.port)).unwrap()
}

#[tokio::test]
#[ignore = "needs Redis: make test-all"]
async fn calls_fail_fast_while_redis_is_down_and_succeed_after_its_restart() {
    let mut server = Server::start(&[]);
    let cache = cache(&server);
    until_it_answers(&cache).await;
    assert_eq!(
        cache.count("key", 1, DEADLINE).await.unwrap().count,
        1,
        "scripts run"
    );

    server.kill();
    for _ in 0..50 {
        let started = Instant::now();
        let error = cache.count("key", 1, DEADLINE).await.unwrap_err();
        assert!(error.is_retryable(), "{error}");
        assert!(started.elapsed() < CALL_TIME_MAX * 2);
    }

    server.start_again();
    until_it_answers(&cache).await;
    let session = ConversationId(Uuid::from_u128(1));
    let holder = SessionHolder {
        instance: Uuid::from_u128(2),
        address: "127.0.0.1:9000".to_owned(),
    };
    // The new server has neither the counters nor our scripts.
    assert_eq!(cache.count("key", 1, DEADLINE).await.unwrap().count, 1);
    assert_eq!(cache.hold(&holder, &[session], DEADLINE).await, Ok(()));
    assert_eq!(cache.holders(&[session]).await, Ok(vec![vec![holder]]));
}

#[tokio::test]
#[ignore = "needs Redis: make test-all"]
async fn calls_to_a_hanging_cache_time_out_and_then_fail_fast() {
    let server = Server::start(&[]);
    let cache = cache(&server);
    until_it_answers(&cache).await;

    server.signal("-STOP");
    let started = Instant::now();
    let mut failed_at_once = false;
    for _ in 0..20 {
        let call = Instant::now();
        let error = cache.count("key", 1, DEADLINE).await.unwrap_err();
        assert!(error.is_retryable(), "{error}");
        failed_at_once |= call.elapsed() < Duration::from_millis(100);
    }
    assert!(failed_at_once, "it is left alone for a moment");
    assert!(started.elapsed() < CALL_TIME_MAX * 20);

    server.signal("-CONT");
    until_it_answers(&cache).await;
}
