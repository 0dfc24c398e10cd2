//! No statement reads a full table row by row, according to the server's statistics.

use crate::fixture::{START, apply, conversation, message_id, now, open, row, say, world};
use crate::place::Place;
use chrono::TimeDelta;
use parlor_model::text::words;
use parlor_model::{
    AccountId, Conversation, ConversationId, ConversationStatus, Effects, EventId, SystemClock,
};
use parlor_ports::inspect::Inspection;
use parlor_ports::page::Cursor;
use parlor_ports::recall::{Recall, SearchRequest, Sort};
use parlor_ports::store::{
    AbandonedFilter, Changes, ConversationFilter, ConversationStore, MessageCursor, OutboxStore,
    SceneRequest, StepStore, Store, StoreAdmin,
};
use parlor_store_postgres::PostgresStore;
use sqlx::{AssertSqlSafe, Connection, PgConnection};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

const TALKS: u32 = 3_000;
const ROWS: u32 = 20_000;
/// Tables with one row, one row per world, or (in this test) one row for each of a dozen words. Scanning them is the
/// fastest plan.
const OF_FEW_ROWS: [&str; 3] = ["words_done", "word_volumes", "word_counts"];

/// Thousands of conversations with two lines each, and an outbox that nobody cleared for long.
async fn fill(store: &PostgresStore) {
    let talks: Vec<_> = (1..=TALKS).map(conversation).collect();
    for some in talks.chunks(500) {
        apply(store, some.iter().map(open).collect()).await;
        apply(
            store,
            some.iter()
                .flat_map(|talk| [say(talk, 1), say(talk, 2)])
                .collect(),
        )
        .await;
    }
    while store.index_words(1_000).await.unwrap() > 0 {}
    let later = now() + TimeDelta::hours(1);
    let rows = (1..=ROWS).map(|n| row(n, later, n % 2 == 0)).collect();
    let sends = Effects {
        sends: rows,
        ..Effects::none(EventId(talks[0].id.0))
    };
    apply(store, vec![sends]).await;
}

/// Adds a chat of two lines for each conversation. The chat and its owner both get the conversation's id.
const FILL_CHATS_SQL: &str = "
INSERT INTO accounts (id, username, folded, name, admin, coins, password, created_at)
SELECT id, id, id, '', false, 0, '', created_at FROM conversations;
INSERT INTO sessions (id, world, character, character_id, owner, username, status, lines, created_at, updated_at, lease_until)
SELECT id, world, 'ross', id, id, '', 'CLOSED', 2, created_at, created_at, created_at FROM conversations;
INSERT INTO session_lines (session_id, line_order, id, role, fallback, created_at, content)
SELECT conversation_id, line_order, id, 'user', false, created_at, body FROM messages;
ANALYZE accounts, sessions, session_lines";

/// Statements of `parlor-store-sql` that run for each line of a chat.
async fn chat(store: &dyn Store, id: ConversationId) {
    store.account(AccountId(id.0)).await.unwrap().unwrap();
    store.session(id).await.unwrap().unwrap();
    store.session_lines(id, 0, 20).await.unwrap();
    store.lines_since(&[(id, 1)]).await.unwrap();
    store.care_context(id.0, id).await.unwrap();
    store.renew_sessions(&[id], now()).await.unwrap();
}

/// Rows read by sequential scans so far, of each table (partitions too).
async fn rows_scanned(connection: &mut PgConnection) -> BTreeMap<String, i64> {
    sqlx::query_as::<_, (String, i64)>(
        "SELECT relname, seq_tup_read FROM pg_stat_user_tables WHERE schemaname = current_schema()",
    )
    .fetch_all(connection)
    .await
    .unwrap()
    .into_iter()
    .collect()
}

async fn hot_path(store: &PostgresStore, talk: &Conversation, order: u32) {
    let request = SceneRequest {
        conversation: talk.id,
        message: Some(message_id(talk, order - 1)),
        viewer: "Ross".into(),
        window: 5,
        recall: 2,
    };
    store.scenes(&[request]).await.unwrap();
    let mut step = say(talk, order);
    step.clears.push(row(order, now(), true).envelope.id);
    step.sends.push(row(ROWS + order, now(), false));
    apply(store, vec![step]).await;
}

async fn lists(store: &PostgresStore, talk: &Conversation) {
    let friends = Some(world());
    let active = Some(ConversationStatus::Active);
    let filters = [
        ConversationFilter::default(),
        ConversationFilter {
            world: friends.clone(),
            ..Default::default()
        },
        ConversationFilter {
            world: friends,
            status: active,
            ..Default::default()
        },
        ConversationFilter {
            parent: Some(talk.id),
            ..Default::default()
        },
    ];
    for filter in &filters {
        store.conversations(filter, None, 20).await.unwrap();
        store
            .conversations(
                filter,
                Some(Cursor {
                    major: 0,
                    minor: 1 << 40,
                }),
                20,
            )
            .await
            .unwrap();
    }
    for after in [
        MessageCursor::Start,
        MessageCursor::Order(1),
        MessageCursor::Message(message_id(talk, 1)),
    ] {
        store.messages(talk.id, after, 20).await.unwrap();
    }
    store.world_messages(&world(), None, 20).await.unwrap();
    let changes = store.changes(START, 20).await.unwrap();
    let after = changes.last().map_or(START, |change| change.cursor);
    store.changes(after, 20).await.unwrap();
    store.latest_change().await.unwrap();
}

/// Queries that scan a bounded number of rows. If a table has fewer, reading all of it is right.
async fn operations(store: &PostgresStore, talk: &Conversation) {
    let id = message_id(talk, 1);
    for within in [None, Some(talk.id)] {
        store.inspect(id, within).await.unwrap();
    }
    store.tally(&[world()]).await.unwrap();
    let filter = ConversationFilter {
        worlds: Some(vec![world()]),
        participant: Some("Ross".to_owned()),
        ..Default::default()
    };
    store.conversations(&filter, None, 20).await.unwrap();
}

async fn words(store: &PostgresStore) {
    while store.index_words(1_000).await.unwrap() > 0 {}
    store.unindexed_since().await.unwrap();
    store.witnessed(&world(), "Ross", 20).await.unwrap();
    for sort in [Sort::Newest, Sort::Best] {
        // `line` is in all of them, `9` in hardly any.
        for text in ["line", "9"] {
            let question = SearchRequest {
                worlds: vec![world()],
                words: words::query_terms(text),
                sort,
            };
            let page = store.search(&question, None, 20).await.unwrap();
            store.search(&question, page.next, 20).await.unwrap();
        }
    }
}

async fn outbox(store: &PostgresStore) {
    let friends = [world()];
    store
        .take_outbox(
            &friends,
            now(),
            Some(AbandonedFilter::older_than(Duration::from_secs(60), now())),
            10,
        )
        .await
        .unwrap();
    store
        .take_outbox(&friends, now() + TimeDelta::hours(3), None, 10)
        .await
        .unwrap();
    store
        .clear_outbox(&[row(7, now(), true).envelope.id])
        .await
        .unwrap();
}

/// Fills the store, uses it, and returns the rows that it read by sequential scans, by table. With `more`, it also runs
/// the queries that scan a bounded number of rows.
async fn scanned_by_use(place: &Place, url: &str, more: bool) -> Vec<(String, i64)> {
    let connect = || PostgresStore::connect(url, place.options(), Arc::new(SystemClock));
    let filler = connect().await.unwrap();
    filler.migrate().await.unwrap();
    fill(&filler).await;
    filler.close().await;

    let mut filler = PgConnection::connect(url).await.unwrap();
    let fill = format!("SET search_path = {}; {FILL_CHATS_SQL}", place.schema);
    sqlx::raw_sql(AssertSqlSafe(fill))
        .execute(&mut filler)
        .await
        .unwrap();
    filler.close().await.unwrap();

    let mut connection = place.connection().await;
    // The scans made while filling are counted once those connections have closed.
    wait_for_the_end_of_connections(&mut connection, &place.schema).await;
    // As if there were many more lines.
    sqlx::raw_sql(
        "UPDATE word_counts SET lines = 1000000 WHERE word = 'line';
         ANALYZE worlds, conversations, messages, outbox, happenings, line_words, word_counts",
    )
    .execute(&mut connection)
    .await
    .unwrap();
    let before = rows_scanned(&mut connection).await;

    let store = connect().await.unwrap();
    let talk = conversation(TALKS / 2);
    // PostgreSQL may switch to another plan after five executions, so run more than five.
    for order in 3..=10 {
        hot_path(&store, &talk, order).await;
        lists(&store, &talk).await;
        if more {
            operations(&store, &talk).await;
        }
        chat(&store, talk.id).await;
        words(&store).await;
        outbox(&store).await;
    }

    // A server process reports its statistics when its connection closes.
    store.close().await;
    wait_for_the_end_of_connections(&mut connection, &place.schema).await;
    let after = rows_scanned(&mut connection).await;
    after
        .into_iter()
        .map(|(table, rows)| {
            (
                table.clone(),
                rows - before.get(&table).copied().unwrap_or(0),
            )
        })
        .filter(|(table, rows)| *rows > 0 && !OF_FEW_ROWS.contains(&table.as_str()))
        .collect()
}

/// Waits until the store's connections have closed. They are identified by the application name in its URL.
pub(crate) async fn wait_for_the_end_of_connections(connection: &mut PgConnection, schema: &str) {
    let deadline = tokio::time::Instant::now() + Duration::from_secs(20);
    loop {
        let open: i64 =
            sqlx::query_scalar("SELECT count(*) FROM pg_stat_activity WHERE application_name = $1")
                .bind(schema)
                .fetch_one(&mut *connection)
                .await
                .unwrap();
        if open == 0 {
            return;
        }
        assert!(
            tokio::time::Instant::now() < deadline,
            "{open} connections never ended"
        );
        tokio::task::yield_now().await;
    }
}

#[tokio::test]
#[ignore = "needs PostgreSQL: make test-all"]
async fn the_hot_path_and_the_lists_use_their_indexes() {
    let place = Place::new();
    let url = format!("{}?application_name={}", place.url, place.schema);
    assert_eq!(scanned_by_use(&place, &url, true).await, []);
}

/// The planner chooses the indexes even when it is allowed to scan, so they are the right ones.
#[tokio::test]
#[ignore = "needs PostgreSQL: make test-all"]
async fn the_indexes_are_what_the_planner_itself_would_choose() {
    let place = Place::new();
    let url = format!(
        "{}?application_name={}&options[enable_seqscan]=on&options[plan_cache_mode]=auto",
        place.url, place.schema
    );
    assert_eq!(scanned_by_use(&place, &url, false).await, []);
}

/// The outbox is nearly always empty, so its statistics still say so when a backlog builds up.
#[tokio::test]
#[ignore = "needs PostgreSQL: make test-all"]
async fn a_query_plan_cached_for_an_empty_outbox_does_not_scan_a_later_backlog() {
    let place = Place::new();
    let url = format!("{}?application_name={}", place.url, place.schema);
    let mut options = place.options();
    options.connections_max = 1;
    let store = PostgresStore::connect(&url, options, Arc::new(SystemClock));
    let store = store.await.unwrap();
    store.migrate().await.unwrap();

    let mut connection = place.connection().await;
    let vacuum = sqlx::raw_sql("VACUUM ANALYZE outbox");
    vacuum.execute(&mut connection).await.unwrap();
    let friends = [world()];
    let later = now() + TimeDelta::hours(1);
    let take = async || store.take_outbox(&friends, later, None, 10).await.unwrap();
    assert_eq!(take().await, []);

    let backlog = Effects {
        sends: (1..=2_000).map(|n| row(n, now(), true)).collect(),
        ..Effects::none(EventId(conversation(1).id.0))
    };
    apply(&store, vec![backlog]).await;
    assert_eq!(take().await.len(), 10);

    store.close().await;
    wait_for_the_end_of_connections(&mut connection, &place.schema).await;
    let read = sqlx::query_scalar(
        "SELECT idx_tup_read FROM pg_stat_user_indexes
         WHERE schemaname = current_schema() AND indexrelname = 'outbox_pkey'",
    );
    let read: i64 = read.fetch_one(&mut connection).await.unwrap();
    assert!(read < 100, "{read} rows were read");
}

/// Such plans are made after archiving, or after a nightly `VACUUM ANALYZE` of a new store.
#[tokio::test]
#[ignore = "needs PostgreSQL: make test-all"]
async fn plans_for_empty_tables_are_replaced_once_those_fill() {
    let place = Place::new();
    let url = format!("{}?application_name={}", place.url, place.schema);
    let mut connection = place.connection().await;
    let filler = place.store_at(&url).await;
    filler.migrate().await.unwrap();

    for sql in [
        "VACUUM ANALYZE conversations",
        "SET enable_seqscan = off; SET plan_cache_mode = force_generic_plan;
         PREPARE scenes AS SELECT c.* FROM unnest($1::uuid[]) AS u (id) JOIN conversations c USING (id);
         EXECUTE scenes('{}')",
    ] {
        sqlx::raw_sql(sql).execute(&mut connection).await.unwrap();
    }

    apply(
        &filler,
        (1..=TALKS).map(|n| open(&conversation(n))).collect(),
    )
    .await;
    filler.close().await;
    wait_for_the_end_of_connections(&mut connection, &place.schema).await;

    let store = place.store().await;
    let looks_rows_up = async {
        let mut plan: Vec<String> = Vec::new();
        while !plan.concat().contains("Index Cond") {
            store.refresh_plans().await.unwrap();
            plan = sqlx::query_scalar("EXPLAIN EXECUTE scenes('{}')")
                .fetch_all(&mut connection)
                .await
                .unwrap();
        }
    };
    tokio::time::timeout(Duration::from_secs(20), looks_rows_up)
        .await
        .unwrap();
}
