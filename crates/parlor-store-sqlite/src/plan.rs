//! Checks in SQLite's query plans that hot queries use an index.

use crate::bots::feeds;
use crate::core::{changes, commit, conversations, inspect, outbox, recall, scenes, words};
use crate::migrate;
use parlor_model::{ConversationId, ConversationStatus, MessageId, Slug};
use parlor_ports::feeds::PostFilter;
use parlor_ports::store::ConversationFilter;
use parlor_store_sql::{DatabaseKind, all_statements};
use rusqlite::{Connection, params_from_iter};
use uuid::Uuid;

fn migrated() -> Connection {
    let mut conn = Connection::open_in_memory().unwrap();
    migrate::migrate(&mut conn).unwrap();
    conn
}

/// A statement of `parlor-store-sql`, by the end of its path.
fn shared(name: &str) -> &'static str {
    let found = all_statements()
        .into_iter()
        .find(|statement| statement.name.ends_with(name));
    found.unwrap().sql(DatabaseKind::Sqlite)
}

fn plan(sql: &str) -> String {
    plan_on(&migrated(), sql)
}

/// The lines of a query's plan. Parameter values don't affect it, so all are NULL.
fn plan_on(conn: &Connection, sql: &str) -> String {
    let mut explain = conn.prepare(&format!("EXPLAIN QUERY PLAN {sql}")).unwrap();
    let nulls = vec![None::<i64>; explain.parameter_count()];
    explain
        .query_map(params_from_iter(nulls), |row| row.get::<_, String>(3))
        .unwrap()
        .collect::<rusqlite::Result<Vec<_>>>()
        .unwrap()
        .join("; ")
}

/// Asserts that the query uses `index`, with no table scan and no sort.
fn assert_indexed(sql: &str, index: &str) {
    let plan = plan(sql);
    assert!(plan.contains(index), "'{index}' is not used: {plan}\n{sql}");
    assert!(
        !plan.contains("SCAN") && !plan.contains("TEMP B-TREE"),
        "{plan}\n{sql}"
    );
}

#[test]
fn the_guard_and_its_effects_touch_one_row() {
    assert_indexed(commit::FIND, "sqlite_autoindex_conversations_1 (id=?)");
    assert_indexed(commit::ADVANCE, "INTEGER PRIMARY KEY (rowid=?)");
    assert_indexed(commit::CLOSE, "INTEGER PRIMARY KEY (rowid=?)");
    assert_indexed(commit::FIND_ASIDE, "messages_not_lines (id=?)");
    assert_indexed(outbox::CLEAR, "outbox_by_id (id=?)");
}

#[test]
fn a_budget_is_read_by_its_primary_key() {
    assert_indexed(
        shared("core::usage::SPENT"),
        "PRIMARY KEY (world=? AND part=? AND day=?)",
    );
}

#[test]
fn a_scene_reads_its_conversation_from_the_newest_message_back() {
    assert_indexed(
        &scenes::conversation_query(),
        "sqlite_autoindex_conversations_1 (id=?)",
    );
    assert_indexed(scenes::STATE, "sqlite_autoindex_conversations_1 (id=?)");
    assert_indexed(
        &scenes::newest_query(),
        "messages_by_conversation (conversation=?)",
    );
}

#[test]
fn parked_rows_are_found_by_when_they_are_due() {
    assert_indexed(
        &outbox::parked_query(),
        "outbox_parked (world=? AND due_at<?)",
    );
}

#[test]
fn the_log_is_read_by_index_from_a_position() {
    assert_indexed(
        &changes::messages_query(),
        "SEARCH m USING INTEGER PRIMARY KEY (rowid>? AND rowid<?)",
    );
    assert_indexed(
        &changes::happenings_query(),
        "SEARCH h USING INTEGER PRIMARY KEY (rowid>? AND rowid<?)",
    );
}

#[test]
fn lists_of_messages_are_read_by_index_from_a_position() {
    assert_indexed(
        &conversations::messages_query(),
        "messages_by_conversation (conversation=? AND rowid>?)",
    );
    assert_indexed(
        &conversations::world_messages_query(),
        "messages_by_world (world=? AND rowid<?)",
    );
    assert_indexed(
        conversations::SEQ_OF_ORDER,
        "messages_by_conversation (conversation=?)",
    );
    assert_indexed(
        conversations::SEQ_OF_MESSAGE,
        "messages_by_conversation (conversation=?)",
    );
}

#[test]
fn lists_of_conversations_are_read_by_index_from_a_position() {
    let none = ConversationFilter::default;
    let world = || Some(Slug::new("friends").unwrap());
    let cases = [
        (none(), "INTEGER PRIMARY KEY (rowid<?)"),
        (
            ConversationFilter {
                world: world(),
                ..none()
            },
            "conversations_by_world (world=? AND rowid<?)",
        ),
        (
            ConversationFilter {
                world: world(),
                status: Some(ConversationStatus::Active),
                ..none()
            },
            "conversations_active (world=? AND rowid<?)",
        ),
        (
            ConversationFilter {
                parent: Some(ConversationId(uuid::Uuid::nil())),
                ..none()
            },
            "conversations_by_parent (parent=? AND rowid<?)",
        ),
    ];
    for (filter, index) in cases {
        assert_indexed(
            &conversations::conversations_query(&filter, None, 10).0,
            index,
        );
    }
}

#[test]
fn old_lines_are_found_by_the_word_index() {
    for (sql, index) in [
        (words::COUNTED, "PRIMARY KEY (world=? AND word=?)"),
        (words::VOLUME, "INTEGER PRIMARY KEY (rowid=?)"),
        (words::NEXT, "INTEGER PRIMARY KEY (rowid>? AND rowid<?)"),
        (
            words::UNINDEXED,
            "INTEGER PRIMARY KEY (rowid>? AND rowid<?)",
        ),
    ] {
        assert_indexed(sql, index);
    }
    assert_indexed(
        &recall::recent_lines_query(),
        "messages_by_world (world=? AND rowid<?)",
    );
    let plan = plan(&words::matching_query());
    // `M` is the match on words, `<` and `>` the log positions: the index handles all three, and the order too.
    assert!(
        plan.starts_with("SCAN line_words VIRTUAL TABLE INDEX") && plan.contains("M1<>"),
        "{plan}"
    );
    assert!(
        !plan.contains("TEMP B-TREE") && !plan.contains("SCAN m"),
        "{plan}"
    );
}

#[test]
fn operators_queries_scan_no_whole_table() {
    assert_indexed(
        &inspect::one_query(),
        "SEARCH m USING INTEGER PRIMARY KEY (rowid=?)",
    );
    assert_indexed(
        inspect::NEXT,
        "messages_by_conversation (conversation=? AND rowid>?)",
    );
    assert_indexed(
        inspect::IN_CONVERSATION,
        "messages_by_conversation (conversation=?)",
    );
    // The count runs over a limited subquery, which the plan shows as a scan of its own.
    for (sql, index) in [
        (
            inspect::COUNT_ACTIVE,
            "COVERING INDEX conversations_active (world=?)",
        ),
        (
            inspect::COUNT_ALL,
            "COVERING INDEX conversations_by_world (world=?)",
        ),
    ] {
        let plan = plan(sql);
        assert!(plan.contains(index), "'{index}' is not used: {plan}");
        assert!(!plan.contains("SCAN conversations"), "{plan}");
    }
}

#[test]
fn conversations_with_a_participant_are_searched_from_the_newest_on() {
    let filter = ConversationFilter {
        world: Some(Slug::new("friends").unwrap()),
        participant: Some("Ross".to_owned()),
        ..ConversationFilter::default()
    };
    let plan = plan(&conversations::conversations_query(&filter, None, 10).0);
    assert!(
        plan.contains("conversations_by_world (world=? AND rowid<?)"),
        "{plan}"
    );
    assert!(
        !plan.contains("SCAN conversations") && !plan.contains("SCAN c "),
        "{plan}"
    );
}

#[test]
fn companions_are_found_by_their_owner() {
    use crate::companions::runs;
    assert_indexed(
        &shared("companions::conversations::LIST").replace(", seq DESC", ""),
        "conversations_of_owner (owner=? AND created_at<?)",
    );
    assert_indexed(
        shared("people::MARK_READ"),
        "sqlite_autoindex_conversations_1 (id=?)",
    );
    let unread = plan(shared("people::UNREAD"));
    assert!(
        unread.contains("conversations_of_owner (owner=?)"),
        "{unread}"
    );
    // Only one person's few companions are sorted.
    let homes = plan(&runs::households_query());
    let index = "sqlite_autoindex_companions_2 (world=? AND owner=?)";
    assert!(homes.contains(index) && !homes.contains("SCAN"), "{homes}");
    assert_indexed(
        shared("people::NOTICES"),
        "notifications_of_owner (owner=? AND created_at<?)",
    );
    let moods = plan("SELECT count(*) FROM companions WHERE owner = ?1 AND mood = ?2");
    assert!(
        moods.contains("companions_by_mood (owner=? AND mood=?)"),
        "{moods}"
    );
}

#[test]
fn feeds_are_read_from_the_latest_post_back() {
    let name = Slug::new("abc123").unwrap();
    let id = MessageId::from(Uuid::nil());
    assert_indexed(&feeds::find_query(), "sqlite_autoindex_posts_1 (id=?)");
    assert_indexed(
        &feeds::posts_query(&PostFilter::All),
        "posts_by_world (world=? AND rowid<?)",
    );
    assert_indexed(
        &feeds::posts_query(&PostFilter::ByAuthor(name.clone())),
        "posts_by_author (world=? AND author=? AND rowid<?)",
    );
    assert_indexed(
        &feeds::posts_query(&PostFilter::RepliesTo(id)),
        "posts_replies (about=? AND rowid<?)",
    );
    assert_indexed(feeds::WORDS, "posts_by_age (world=? AND at>? AND at<?)");
    let timeline = plan(&feeds::posts_query(&PostFilter::FollowedBy(name)));
    assert!(
        timeline.contains("posts_by_author (world=? AND author=? AND rowid<?)")
            && !timeline.contains("SCAN"),
        "{timeline}"
    );
}

#[test]
fn every_shared_statement_is_valid_and_scans_no_table_of_lines() {
    let conn = migrated();
    let mut wrong = Vec::new();
    for statement in all_statements() {
        let sql = statement.sql(DatabaseKind::Sqlite);
        if sql.is_empty() {
            continue;
        }
        if let Err(error) = conn.prepare(sql) {
            wrong.push(format!("{}: {error}", statement.name));
            continue;
        }
        let plan = plan_on(&conn, sql);
        let tables = ["messages", "session_lines", "room_lines", "line_embeddings"];
        if tables
            .iter()
            .any(|table| plan.contains(&format!("SCAN {table}")))
        {
            wrong.push(format!("{}: {plan}", statement.name));
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn an_account_is_measured_without_reading_anybody_elses_rows() {
    let plan = plan(shared("account_size::STORED_BYTES")).replace("SCAN sizes", "");
    assert!(!plan.contains("SCAN"), "{plan}");
    // The lines of all characters have the same account, which is none.
    assert_eq!(plan.matches("(account=?)").count(), 1, "{plan}");
}

#[test]
fn the_lines_of_a_talk_are_read_by_index_from_an_order() {
    for name in ["session_lines::LINES", "past_lines::CHAT_LINES"] {
        assert_indexed(shared(name), "(session=? AND ord>?");
    }
    for name in [
        "room_lines::EARLIEST",
        "room_lines::LATEST",
        "past_lines::ROOM_LINES",
    ] {
        assert_indexed(shared(name), "(room=? AND ord>? AND ord<?)");
    }
}
