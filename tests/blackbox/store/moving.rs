//! A server moves from SQLite to PostgreSQL and back, by backup and restore.

use crate::orders;
use crate::store::formats::{marla_goes_on, signed_in, unpacked};
use flate2::read::GzDecoder;
use parlor_blackbox::{Api, Database, Ended, Server, command, ended, until};
use rusqlite::types::ValueRef;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::fs::File;
use std::path::Path;
use std::process::Command;

const WORLDS: [&str; 5] = [
    "friends",
    "hogwarts",
    "street.toml",
    "chatlings",
    "companions",
];
/// Columns that a move may change: the numbers by which SQLite's tables refer to each other, the count of moves, and
/// the process that held a row.
const NUMBERED_ANEW: [&str; 8] = [
    "seq",
    "store_moves",
    "world",
    "conversation",
    "session",
    "room",
    "move",
    "taken_at",
];
const STREET: &str = "[world]\nname = 'street'\n[mechanics.bots]\ncount = 4\n[mechanics.feed]\nposts_per_hour = 3600.0\nreads_per_hour = 3600.0\nlike = 0.9\nfollow = 0.9";
const AWKWARD: &str = "a\\N\t\"b\" {c,d} \\. 张伟 🙂";

/// A home server's directory, with one of its stores.
struct Installation<'a> {
    dir: &'a Path,
    store: &'a str,
}

impl Installation<'_> {
    fn command(&self, args: &[&str]) -> Command {
        let mut parlor = command(self.dir);
        parlor
            .args(args)
            .args(["--data-dir=.", "--store", self.store])
            .env("PATH", std::env::var_os("PATH").unwrap());
        parlor
    }

    async fn parlor(&self, args: &[&str]) -> Ended {
        ended(self.command(args)).await
    }

    async fn up(&self, pace: &str) -> (Server, Api) {
        let mut up = self.command(&["up", "--quiet", "--listen=0", "--pace", pace]);
        up.args(WORLDS);
        let mut server = Server::start(self.store, up);
        let api = server.ready().await.api().await;
        (server, api)
    }

    async fn said(&self) -> Vec<String> {
        let mut said = Vec::new();
        for world in &WORLDS[..3] {
            said.push(
                self.parlor(&["export", "--audience", "--world", world])
                    .await
                    .well(),
            );
        }
        said
    }

    /// What people can read of the worlds' own life, in the order in which the API lists it.
    async fn history(&self) -> Vec<Vec<Value>> {
        let mut up = self.command(&["up", "--quiet", "--listen=0", "--no-start", "--bots=0"]);
        up.args(WORLDS).env("PARLOR_RETENTION", "keep");
        let mut server = Server::start(self.store, up);
        let api = server.ready().await.api().await;
        let marla = signed_in(&api, "marla").await;

        let mut history = Vec::new();
        for path in [
            "/api/conversations?world=friends",
            "/api/worlds/friends/messages?limit=100",
            "/api/characters/harry/journey?runs=all",
            "/api/posts?world=street",
        ] {
            let mut items = api.all(path, "cursor").await;
            items.retain(|item| item.to_string().contains("2020-01-"));
            assert!(!items.is_empty(), "{path} of {}", self.store);
            history.push(items);
        }

        let listed = marla.get(&api, "/api/chatroom/conversations").await;
        let listed = listed.expect(200);
        let id = listed["items"][0]["id"].as_str();
        let id = id.unwrap_or_else(|| panic!("{listed}"));
        let one = marla
            .get(&api, &format!("/api/chatroom/conversation/{id}"))
            .await;
        history.push(vec![one.expect(200)]);
        history
    }

    async fn archive(&self, dir: &str) {
        let args = ["archive", "--before=2020-02-01", "--dir", dir];
        let archived = self.parlor(&args).await.well();
        for kind in ["conversations", "posts", "moves"] {
            assert!(archived.contains(kind), "{archived}");
        }
    }

    async fn restore_archive(&self, dir: &str) -> String {
        let file = format!("{dir}/messages-2020-01.jsonl.gz");
        self.parlor(&["archive", "--restore", &file]).await.well()
    }

    async fn move_to(&self, other: &Self, file: &str) {
        let _ = self.parlor(&["backup", file]).await.well();
        let _ = other.parlor(&["restore", file]).await.well();
        assert_eq!(other.said().await, self.said().await);
    }
}

/// Begins a conversation, and kills the server in the middle of it, once all worlds have something to move.
async fn killed_in_mid_talk(mut server: Server, api: &Api) -> String {
    until("bots have posted", || async {
        api.get("/api/posts?world=street").await.json["items"] != json!([])
    })
    .await;
    let id = api.start("friends", &json!({"message": AWKWARD})).await;
    api.until_lines(&id, 2).await;
    server.kill();
    id
}

async fn goes_on_to_its_end(api: &Api, id: &str) {
    api.closed(id).await;
    let lines = api.lines(id).await;
    assert_eq!(orders(&lines), (1..=10).collect::<Vec<_>>());
    assert!(
        lines[0]["text"]
            .as_str()
            .unwrap()
            .ends_with("{c,d} \\. 张伟 🙂"),
        "{}",
        lines[0]
    );
}

/// Fills the tables of memory, playthroughs, personas and cards, which the stored example is too old to have.
fn add_memories(file: &Path) {
    let database = rusqlite::Connection::open(file).unwrap();
    for rows in [
        "notebook_marks SELECT owner, world, character, id, id, 1234567, 'I keep bees.', 1, 0, 1 FROM sessions",
        "answer_recalls SELECT id, id, owner, world, character, 1234567, id FROM sessions",
        "playthroughs SELECT DISTINCT owner, world, 1234567, '{\"facts\":[]}' FROM sessions",
        "saves SELECT DISTINCT owner, world, 'o''save', 1234567, 0, 2, '{}' FROM sessions",
        "personas SELECT id, id, 'Vex', 'A smuggler.', x'ffd8ff00', 1 FROM accounts",
        "earlier_cards SELECT world, slug, 0, 1234567, card, x'ffd8ff01' FROM catalogue",
        "thumbnails SELECT world, slug, version, x'ffd8ff02' FROM catalogue",
        "story_summaries SELECT id, id, 2, 'The lamp was lit.', id, 1 FROM sessions",
        "key_generation VALUES (1, 1234567)",
        "default_notes SELECT id, 'Be brief.' FROM accounts",
        "imported_files SELECT id, id, id FROM accounts",
        "person_zones SELECT id, 'Europe/Lisbon' FROM accounts",
        "line_embeddings SELECT id, 1, 'ollama:all-minilm', x'02007f81' FROM sessions",
        "line_embeddings SELECT id, 2, 'ollama:all-minilm', x'' FROM sessions",
    ] {
        let added = database.execute(&format!("INSERT INTO {rows}"), []);
        assert_ne!(added.unwrap(), 0, "{rows}");
    }
}

/// The rows of every table except the index of words.
fn tables(file: &Path) -> BTreeMap<String, Vec<String>> {
    let database = rusqlite::Connection::open(file).unwrap();
    let names = "SELECT name FROM sqlite_schema WHERE type = 'table' AND name NOT GLOB '*word*' AND name NOT GLOB 'sqlite_*'
        AND name NOT IN ('worlds', 'erasures', 'outbox', 'removed_positions')";
    let rows = |name: String| {
        let mut all = database.prepare(&format!("SELECT * FROM {name}")).unwrap();
        let kept: Vec<_> = (0..all.column_count())
            .filter(|at| !NUMBERED_ANEW.contains(&all.column_name(*at).unwrap()))
            .collect();
        let rows = all.query_map([], |row| {
            Ok(kept
                .iter()
                .map(|at| comparable(row.get_ref_unwrap(*at)))
                .collect())
        });
        let mut rows: Vec<String> = rows.unwrap().map(Result::unwrap).collect();
        rows.sort();
        (name, rows)
    };
    database
        .prepare(names)
        .unwrap()
        .query_map([], |row| row.get(0))
        .unwrap()
        .map(|name| rows(name.unwrap()))
        .collect()
}

/// Normalizes a value, because PostgreSQL formats JSON in its own way, and stores opinions with less precision.
fn comparable(value: ValueRef<'_>) -> String {
    match value {
        ValueRef::Text(text) => match serde_json::from_slice::<Value>(text) {
            Ok(mut json) => {
                json.sort_all_objects();
                format!("{json}|")
            }
            Err(_) => format!("{}|", String::from_utf8_lossy(text)),
        },
        ValueRef::Real(number) => format!("{number:.5}|"),
        other => format!("{other:?}|"),
    }
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn a_server_moves_to_postgresql_and_back_with_all_its_data() {
    let dir = tempfile::tempdir().unwrap();
    let database = Database::fresh().await;
    let dir = dir.path();
    let stored =
        File::open(Path::new(env!("CARGO_MANIFEST_DIR")).join("stored/format-5.db.gz")).unwrap();
    std::io::copy(
        &mut GzDecoder::new(stored),
        &mut File::create(dir.join("parlor.db")).unwrap(),
    )
    .unwrap();
    std::fs::write(dir.join("street.toml"), STREET).unwrap();
    let at = |store| Installation { dir, store };
    let home = at("sqlite");
    let postgres = at(&database.url);

    let (server, api) = home.up("300ms").await;
    let first = killed_in_mid_talk(server, &api).await;
    add_memories(&dir.join("parlor.db"));
    home.move_to(&postgres, "home.backup").await;
    let twice = postgres.parlor(&["restore", "home.backup"]).await;
    assert!(
        twice.code == Some(2) && twice.err.contains("--replace"),
        "{twice:?}"
    );
    let _ = postgres
        .parlor(&["restore", "home.backup", "--replace"])
        .await
        .well();
    postgres
        .move_to(&at("sqlite:back.db"), "untouched.backup")
        .await;
    let before = tables(&dir.join("parlor.db"));
    let after = tables(&dir.join("back.db"));
    for (table, rows) in before {
        assert_eq!(rows, after[&table], "{table}");
    }

    let (server, api) = postgres.up("300ms").await;
    marla_goes_on(&api, "format-5").await;
    goes_on_to_its_end(&api, &first).await;
    let second = killed_in_mid_talk(server, &api).await;
    let again = at("sqlite:again.db");
    postgres.move_to(&again, "used.backup").await;
    let (_server, api) = again.up("100ms").await;
    goes_on_to_its_end(&api, &second).await;
}

/// Dates everything in an SQLite store to January 2020, in its original order.
fn age(file: &Path) {
    let database = rusqlite::Connection::open(file).unwrap();
    let shift = |column: &str| {
        format!("{column} = 1578000000000000 + ({column} - (SELECT at FROM first)) / 1000")
    };
    let statements = [
        "CREATE TEMP TABLE first AS SELECT min(created_at) AS at FROM conversations".to_owned(),
        format!("UPDATE conversations SET {}", shift("created_at")),
        format!("UPDATE messages SET {}", shift("created_at")),
        format!("UPDATE happenings SET {}", shift("at")),
        format!("UPDATE posts SET {}", shift("at")),
        format!(
            "UPDATE moves SET {}, data = json_set(data, '$.sentAt', printf('2020-01-03T10:00:00.%06dZ', seq))",
            shift("arrived_at")
        ),
    ];
    database.execute_batch(&statements.join(";")).unwrap();
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn archives_come_back_in_their_order_after_every_kind_of_move() {
    let dir = unpacked("format-12");
    let dir = dir.path();
    std::fs::write(dir.join("street.toml"), STREET).unwrap();
    let databases = [Database::fresh().await, Database::fresh().await];
    let at = |store| Installation { dir, store };
    let home = at("sqlite");

    let (mut server, api) = home.up("50ms").await;
    let talk = api.start("friends", &json!({"message": AWKWARD})).await;
    api.closed(&talk).await;
    until("bots have posted, and Harry has moved on", || async {
        let posts = api.all("/api/posts?world=street", "cursor").await;
        let moves = api
            .all("/api/characters/harry/journey?limit=100", "cursor")
            .await;
        posts.len() > 5 && moves.len() > 2
    })
    .await;
    server.terminate().await;
    age(&dir.join("parlor.db"));
    let original = home.history().await;

    // The first archive is restored after one move, and again after two.
    home.archive("of-sqlite").await;
    let postgres = at(&databases[0].url);
    home.move_to(&postgres, "1.backup").await;
    let back = at("sqlite:back.db");
    postgres.move_to(&back, "2.backup").await;
    for store in [&postgres, &back] {
        let report = store.restore_archive("of-sqlite").await;
        assert!(report.contains("live events were left out"), "{report}");
        assert_eq!(store.history().await, original, "{}", store.store);
        let again = store.restore_archive("of-sqlite").await;
        assert!(
            again.starts_with("0 conversations, 0 posts, 0 moves"),
            "{again}"
        );
    }

    postgres.archive("of-postgres").await;
    let sqlite = at("sqlite:again.db");
    postgres.move_to(&sqlite, "3.backup").await;
    let other_postgres = at(&databases[1].url);
    sqlite.move_to(&other_postgres, "4.backup").await;
    for store in [&sqlite, &other_postgres] {
        store.restore_archive("of-postgres").await;
        assert_eq!(store.history().await, original, "{}", store.store);
    }
}
