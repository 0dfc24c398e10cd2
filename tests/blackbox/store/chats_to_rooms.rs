//! Format 39 moves every chat into the tables of rooms. `formats.rs` checks what the stored examples hold afterwards.

use crate::store::formats::{parlor, signed_in, unpacked};
use crate::with_model::text;
use parlor_blackbox::{
    Api, Database, Scratch, Server, Setting, Signed, command, ended, repeats, until,
};
use reqwest::Method;
use serde_json::{Value, json};
use sqlx::migrate::Migrator;
use sqlx::{AssertSqlSafe, Connection, PgConnection};
use std::path::Path;

const UP: &str = "up companions --quiet --listen=127.0.0.1:0";
/// The last migration of format 38 in PostgreSQL.
const BEFORE_THE_MOVE: i64 = 66;

/// The lines of a person's only chat after an order, once the last of them is an answer.
async fn answered_lines(api: &Api, person: &Signed, after: u32) -> Vec<Value> {
    let chats = person.get(api, "/me/sessions").await.expect(200);
    let id = text(&chats["items"][0]["id"]);
    let path = format!("/me/sessions/{id}/messages?after={after}");
    let lines = async || {
        let mut page = person.get(api, &path).await.expect(200);
        serde_json::from_value::<Vec<Value>>(page["items"].take()).unwrap()
    };

    until("the waiting line is answered", || async {
        lines().await.last().unwrap()["role"] == "ai"
    })
    .await;
    lines().await
}

#[tokio::test]
async fn a_kill_loses_no_line_and_the_waiting_one_is_answered() {
    let last: u32 = repeats(50_001, 1_000_001);
    let dir = unpacked("format-3");
    let open = || rusqlite::Connection::open(dir.path().join("parlor.db")).unwrap();
    let long_chat = format!(
        "WITH RECURSIVE n (i) AS (SELECT 3 UNION ALL SELECT i + 1 FROM n WHERE i < {last})
        INSERT INTO session_lines (session, ord, id, role, fallback, at, text)
        SELECT s.seq, i, randomblob(16), l.role, 0, l.at + i, 'Line ' || i
        FROM n, sessions AS s JOIN session_lines AS l ON l.session = s.seq AND l.ord = 2 - i % 2;
        UPDATE sessions SET lines = {last}"
    );
    open().execute_batch(&long_chat).unwrap();

    let mut killed = Server::start("killed", parlor(&dir, UP));
    let log = dir.path().join("parlor.db-wal");
    until("the migration writes", || async {
        std::fs::metadata(&log).is_ok_and(|log| log.len() > 8 << 20)
    })
    .await;
    killed.kill();

    let mut server = Server::start("parlor up", parlor(&dir, UP));
    let api = server.ready().await.api().await;
    let lines = answered_lines(&api, &signed_in(&api, "marla").await, last - 1).await;
    assert_eq!(lines[0]["content"], format!("Line {last}"));

    let count = open().query_row("SELECT count(*) FROM room_lines", [], |row| row.get(0));
    assert_eq!(count, Ok(last + 1));
}

/// A database of format 38 with the account of `newer`, which has a chat of three lines. An older role is running.
async fn earlier_database(newer: &Scratch) -> (Database, PgConnection) {
    let mut source = PgConnection::connect(newer.database_url()).await.unwrap();
    let account = sqlx::query_scalar::<_, Value>("SELECT to_jsonb(a) FROM accounts a");
    let account = account.fetch_one(&mut source).await.unwrap();

    let database = Database::fresh().await;
    let mut store = PgConnection::connect(&database.url).await.unwrap();
    let migrations =
        Path::new(env!("CARGO_MANIFEST_DIR")).join("../crates/parlor-store-postgres/migrations");
    let migrator = Migrator::new(migrations).await.unwrap();
    migrator.run_to(BEFORE_THE_MOVE, &mut store).await.unwrap();

    let copy = "INSERT INTO accounts OVERRIDING SYSTEM VALUE SELECT * FROM jsonb_populate_record(NULL::accounts, $1)";
    sqlx::query(copy)
        .bind(account)
        .execute(&mut store)
        .await
        .unwrap();

    let rows = format!(
        r#"INSERT INTO sessions (id, world, character, character_id, owner, username, title, status, lines, changes,
            created_at, updated_at, lease_until, options)
        SELECT id, '{}', 'tony-stark', id, id, 'ann', 'Lamps', 'ACTIVE', 3, 1, now(), now(), now(), '{{"note": "Fog."}}'
        FROM accounts;
        INSERT INTO session_lines (session_id, line_order, id, role, fallback, created_at, content, changes)
        SELECT id, n, gen_random_uuid(), role, n = 2, '2026-03-04T05:06:07.000008Z', content, changes::jsonb
        FROM accounts, (VALUES (1, 'user', 'Is it "lit"?', NULL),
            (2, 'ai', 'Yes.', '{{"versions": ["No.", "Yes."], "chosen": 1, "revision": 1}}'),
            (3, 'user', 'And now?', NULL)) AS lines (n, role, content, changes);
        INSERT INTO presence (id, began_at, seen_at, ended, report)
        VALUES (gen_random_uuid(), now(), now() + interval '1 hour', false, '{{"role": "mind", "host": "attic", "pid": 7}}')"#,
        newer.world.name
    );
    sqlx::raw_sql(AssertSqlSafe(rows))
        .execute(&mut store)
        .await
        .unwrap();

    (database, store)
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn postgres_moves_chats_only_once_the_older_roles_have_stopped() {
    let scratch = Scratch::for_people(Setting::Shared).await;
    let mut server = scratch.up(&[]).await;
    Signed::up(&server.api().await, "ann").await;
    server.kill();
    let (database, mut store) = earlier_database(&scratch).await;

    let mut migrate = command(&scratch.dir());
    migrate.args(["migrate", "--store", &database.url]);
    let refused = ended(migrate).await;
    assert!(
        refused.err.contains("stop mind on attic (pid 7)"),
        "{refused:?}"
    );

    sqlx::raw_sql("DELETE FROM presence")
        .execute(&mut store)
        .await
        .unwrap();
    let scratch = scratch.on_store(database);
    let take_over = ["migrate", "--take-over", "--world", &scratch.world.source];
    let _ = scratch.parlor(&take_over).await.well();
    let server = scratch.up(&[]).await;
    let api = server.api().await;

    let login = json!({ "username": "ann", "password": Signed::PASSWORD });
    let tokens = Api::send(api.request(Method::POST, "/login").json(&login)).await;
    let ann = Signed {
        username: "ann".into(),
        token: text(&tokens.expect(200)["access_token"]),
    };

    let lines = answered_lines(&api, &ann, 0).await;
    assert_eq!(lines.len(), 4);
    assert_eq!(lines[0]["content"], "Is it \"lit\"?");
    assert_eq!(lines[0]["timestamp"], "2026-03-04T05:06:07.000008Z");
    assert_eq!(lines[1]["versions"], json!(["No.", "Yes."]));
    assert_eq!(lines[1]["fallback"], true);

    let chat = &ann.get(&api, "/me/sessions").await.expect(200)["items"][0];
    assert_eq!([&chat["title"], &chat["note"]], ["Lamps", "Fog."]);

    let in_view =
        sqlx::query_scalar::<_, i64>("SELECT count(*) FROM chat_messages WHERE username = 'ann'");
    assert_eq!(in_view.fetch_one(&mut store).await.unwrap(), 4);
}
