//! Deleting an account removes everything: beforehand the export holds all that is stored about the person, and
//! afterwards none of it is left in any file of an SQLite store or any row of a PostgreSQL one.

use super::exported_tables::{EXPORTED, assert_accounted_for};
use crate::companions::generating::Town;
use parlor_blackbox::{Answer, Api, Database, Server, Socket, ended, until};
use parlor_fake_provider::{FAKE_KEY, FakeProvider};
use parlor_llm::Provider;
use reqwest::Method;
use serde_json::{Value, json};
use sqlx::{AssertSqlSafe, Connection, PgConnection, Row};
use std::collections::BTreeSet;
use std::os::unix::fs::PermissionsExt;
use std::path::PathBuf;
use uuid::Uuid;

/// Maximum number of runs to wait for a companion to run away.
const RUNS_MAX: usize = 60;
const PICTURE: &[u8] = include_bytes!("../../../fuzz/seeds/cards/both.png");

/// Somebody whose every word can be searched for.
struct Person<'a> {
    api: &'a Api,
    token: String,
    /// What they wrote, in any field; the prefix is unique to them.
    mark: &'static str,
}

impl<'a> Person<'a> {
    async fn new(api: &'a Api, mark: &'static str) -> Self {
        let password = format!("{mark}pass by the sea");
        let payload = json!({ "username": format!("{mark}user"), "name": format!("{mark}name Quince"),
            "password": password });
        let register = api.request(Method::POST, "/register").json(&payload);
        Api::send(register).await.expect(201);
        let form = format!(
            "username={mark}user&password={}",
            password.replace(' ', "+")
        );
        let login = api.request(Method::POST, "/login");
        let login = login.header("content-type", "application/x-www-form-urlencoded");
        let tokens = Api::send(login.body(form)).await.expect(200);
        let token = tokens["access_token"].as_str().unwrap().to_owned();
        Self { api, token, mark }
    }

    async fn ask(&self, method: Method, path: &str, body: Option<Value>) -> Answer {
        let mut request = self.api.request(method, path).bearer_auth(&self.token);
        if let Some(body) = body {
            request = request.json(&body);
        }
        Api::send(request).await
    }

    /// Says a line to a character and waits for the answer; returns the session.
    async fn say(&self, character: &str, what: &str) -> String {
        let separator = if character.contains('?') { '&' } else { '?' };
        let path = format!("{character}{separator}token={}", self.token);
        let mut socket = Socket::connect(&self.api.base, &path).await;
        let session = socket.until("connection").await["session_id"].clone();
        let line = format!("What do you make of {}{what}?", self.mark);
        socket.say(&line).await.unwrap();
        socket.until("ai_response").await;
        session.as_str().unwrap().to_owned()
    }

    /// Makes a room with Tony Stark in it.
    async fn make_room(&self) -> Value {
        let payload =
            json!({ "characters": ["tony-stark"], "title": format!("{}room", self.mark) });
        self.ask(Method::POST, "/me/rooms", Some(payload))
            .await
            .expect(201)
    }

    /// The same as [`Self::say`], in a room of anybody's.
    async fn say_in(&self, room: &Value, what: &str) {
        let id = room["id"].as_str().unwrap();
        let invite = room["invite"].as_str().unwrap();
        self.say(&format!("rooms/{id}?invite={invite}"), what).await;
    }

    /// Makes a character with a picture; returns its id.
    async fn make(&self, name: &str) -> String {
        let mark = self.mark;
        let payload = json!({ "name": format!("{mark}{name}"), "system_prompt": format!("{mark}prompt"),
            "greeting": format!("{mark}greeting"), "likes": [format!("{mark}like")],
            "visibility": "private", "world": "companions" });
        let made = self
            .ask(Method::POST, "/api/characters", Some(payload))
            .await;
        let id = made.expect(201)["id"].as_str().unwrap().to_owned();
        let picture = format!("/api/characters/id/{id}/picture");
        let request = self
            .api
            .request(Method::PUT, &picture)
            .bearer_auth(&self.token);
        Api::send(request.body(PICTURE.to_vec())).await.expect(200);
        id
    }

    /// Gets companions, and tries in vain to win back the first that runs away.
    async fn keep_companions(&self, town: &Town, world: &str) {
        let username = format!("{}user", self.mark);
        let seed = [
            "seed",
            world,
            "--account",
            &username,
            "--companions",
            "9",
            "--coins",
            "300",
        ];
        let _ = ended(town.parlor(&seed)).await.well();
        for _ in 0..RUNS_MAX {
            let _ = ended(town.parlor(&["generate", world])).await.well();
            let gone = self.ask(Method::GET, "/api/chatroom/runaways", None).await;
            if let Some(id) = gone.expect(200)["items"][0]["creatureId"].as_str() {
                let path = format!("/api/chatroom/recover/{id}");
                let request = self
                    .api
                    .request(Method::POST, &path)
                    .bearer_auth(&self.token);
                let request = request.header("idempotency-key", format!("{}key", self.mark));
                assert_eq!(Api::send(request).await.expect(200)["success"], false);
                return;
            }
        }
        panic!("nobody ran away in {RUNS_MAX} runs");
    }
}

/// Direct access to the data that a server has stored.
struct Kept<'a>(&'a Town);

impl Kept<'_> {
    fn is_sqlite(&self) -> bool {
        self.0.store == "sqlite"
    }

    /// The database and its log.
    fn files(&self) -> Vec<PathBuf> {
        let database = self.0.database();
        let beside = std::fs::read_dir(database.parent().unwrap()).unwrap();
        let name = database.file_name().unwrap().as_encoded_bytes();
        let paths = beside.map(|file| file.unwrap().path());
        paths
            .filter(|path| {
                path.file_name()
                    .unwrap()
                    .as_encoded_bytes()
                    .starts_with(name)
            })
            .collect()
    }

    /// The store's entire content, as bytes of lower-case text.
    async fn everything(&self) -> Vec<Vec<u8>> {
        if self.is_sqlite() {
            // A log may be deleted between listing and reading.
            let files = self.files().into_iter();
            let read = files.filter_map(|file| std::fs::read(file).ok());
            return read.map(|bytes| bytes.to_ascii_lowercase()).collect();
        }
        let mut db = PgConnection::connect(&self.0.store).await.unwrap();
        let mut all = Vec::new();
        for (table, _) in self.columns().await {
            let sql = format!("SELECT ROW(t.*)::text FROM \"{table}\" AS t");
            let rows: Vec<String> = sqlx::query_scalar(AssertSqlSafe(sql))
                .fetch_all(&mut db)
                .await
                .unwrap();
            all.extend(
                rows.into_iter()
                    .map(|row| row.to_ascii_lowercase().into_bytes()),
            );
        }
        all
    }

    /// Stores a summary, which a model writes only for a long talk.
    async fn add_summary(&self, chat: &str, text: &str) {
        let chat: Uuid = chat.parse().unwrap();
        let sql = "INSERT INTO story_summaries (talk, digest, outline, through, text) VALUES ($1, $1, $1, 1, $2)";
        if self.is_sqlite() {
            let db = rusqlite::Connection::open(self.0.database()).unwrap();
            db.execute(sql, (chat.as_bytes(), text)).unwrap();
        } else {
            let mut db = PgConnection::connect(&self.0.store).await.unwrap();
            sqlx::query(sql)
                .bind(chat)
                .bind(text)
                .execute(&mut db)
                .await
                .unwrap();
        }
    }

    async fn has(&self, needle: &[u8]) -> bool {
        let needle = needle.to_ascii_lowercase();
        let all = self.everything().await;
        all.iter().any(|bytes| contains(bytes, &needle))
    }

    /// The account's id as the store writes it.
    async fn has_id(&self, id: Uuid) -> bool {
        let is_text = self.has(id.to_string().as_bytes()).await;
        is_text || self.is_sqlite() && self.has(id.as_bytes()).await
    }

    /// Every table with each of its columns, and those that refer to accounts as `-> accounts`.
    async fn columns(&self) -> BTreeSet<(String, String)> {
        if self.is_sqlite() {
            let db = rusqlite::Connection::open(self.0.database()).unwrap();
            let sql =
                "SELECT t.name, c.name FROM sqlite_schema AS t JOIN pragma_table_info(t.name) AS c
                       WHERE t.type = 'table'
                       UNION SELECT t.name, '-> ' || f.\"table\" FROM sqlite_schema AS t
                       JOIN pragma_foreign_key_list(t.name) AS f WHERE t.type = 'table'";
            let mut all = db.prepare(sql).unwrap();
            let rows = all.query_map([], |row| Ok((row.get(0)?, row.get(1)?)));
            return rows.unwrap().map(Result::unwrap).collect();
        }
        let mut db = PgConnection::connect(&self.0.store).await.unwrap();
        let sql = "SELECT c.relname::text, a.attname::text FROM pg_class c
                   JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum > 0
                   WHERE c.relkind IN ('r', 'p') AND NOT c.relispartition
                       AND c.relnamespace = current_schema()::regnamespace
                   UNION SELECT conrelid::regclass::text, '-> ' || confrelid::regclass::text
                   FROM pg_constraint WHERE contype = 'f' AND NOT conrelid::regclass::text LIKE 'messages_%'";
        let rows = sqlx::query(sql).fetch_all(&mut db).await.unwrap();
        rows.iter().map(|row| (row.get(0), row.get(1))).collect()
    }
}

fn contains(bytes: &[u8], needle: &[u8]) -> bool {
    let first = needle[0];
    let starts = bytes.iter().enumerate().filter(|(_, byte)| **byte == first);
    starts
        .into_iter()
        .any(|(at, _)| bytes[at..].starts_with(needle))
}

async fn nothing_is_left(town: Town) {
    let world = town.touchy_world();
    let up = [
        "up",
        &world,
        "companions",
        "--quiet",
        "--no-start",
        "--listen=127.0.0.1:0",
    ];
    let provider = FakeProvider::start().await;
    provider.reply_counting("That makes {} of us.");
    let mut up = town.parlor(&up);
    up.env("OPENAI_API_KEY", FAKE_KEY).arg(format!(
        "--llm={}",
        provider.spec(Provider::OpenAi, "gpt-test")
    ));
    let mut server = Server::start("parlor up", up);
    let api = server.ready().await.api().await;
    let kept = Kept(&town);
    let zorb = Person::new(&api, "zorbl").await;
    let ben = Person::new(&api, "benno").await;

    // One talk, and one character.
    let talk = zorb.say("tony-stark", "quark").await;
    let theirs = zorb.make("lamp").await;
    assert!(kept.has(b"zorblquark").await && kept.has(b"zorbllamp").await);
    let talk = format!("/me/sessions/{talk}");
    zorb.ask(Method::DELETE, &talk, None).await.expect(204);
    let lamp = format!("/api/characters/id/{theirs}");
    zorb.ask(Method::DELETE, &lamp, None).await.expect(204);
    until("a deleted talk and character leave the store", || async {
        !kept.has(b"zorblquark").await && !kept.has(b"zorbllamp").await
    })
    .await;

    // One line, and what was remembered.
    let memory = "/me/memories/tony-stark";
    zorb.ask(Method::PUT, memory, Some(json!({ "text": "zorblwrong" })))
        .await
        .expect(200);
    let lines = format!(
        "/me/sessions/{}/messages",
        zorb.say("tony-stark", "slip").await
    );
    let said = zorb.ask(Method::GET, &lines, None).await.expect(200);
    let line = format!("{lines}/{}", said["items"][0]["id"].as_str().unwrap());
    zorb.ask(Method::DELETE, &line, None).await.expect(204);
    zorb.ask(Method::PUT, memory, Some(json!({ "text": "zorblnote" })))
        .await
        .expect(200);
    until(
        "a deleted line and a corrected memory leave the store",
        || async { !kept.has(b"zorblslip").await && !kept.has(b"zorblwrong").await },
    )
    .await;

    // Store every kind of personal data.
    let entry = json!({ "text": "zorblentry is a secret" });
    zorb.ask(Method::POST, &format!("{memory}/entries"), Some(entry))
        .await
        .expect(201);
    zorb.ask(Method::PATCH, "/me", Some(json!({ "zone": "Asia/Tokyo" })))
        .await
        .expect(200);
    let allowed = json!({ "reason": "zorblreason", "time": "18:30", "per_week": 1 });
    zorb.ask(Method::PUT, "/me/check-ins/tony-stark", Some(allowed))
        .await
        .expect(200);
    let talk = zorb.say("tony-stark", "secret").await;
    ben.say("tony-stark", "secret").await;
    give_fact_and_save(&town, &zorb).await;
    let persona = json!({ "name": "zorblalias", "description": "zorblguise" });
    zorb.ask(Method::POST, "/me/personas", Some(persona))
        .await
        .expect(201);
    let title = json!({ "title": "zorbltitle" });
    let path = format!("/me/sessions/{talk}");
    let renamed = zorb.ask(Method::PATCH, &path, Some(title)).await;
    assert!(renamed.status.is_success(), "{}", renamed.text);
    let own = zorb.make("friend").await;
    until("the character is there", || async {
        zorb.ask(Method::GET, &format!("/characters/id/{own}"), None)
            .await
            .status
            == 200
    })
    .await;
    let chat = zorb.say(&own, "whisper").await;
    kept.add_summary(&chat, "zorblsummary").await;
    for prompt in ["zorbldraft", "zorblprompt"] {
        let change = json!({ "system_prompt": prompt });
        zorb.ask(
            Method::PATCH,
            &format!("/api/characters/id/{own}"),
            Some(change),
        )
        .await
        .expect(200);
    }
    zorb.say_in(&zorb.make_room().await, "table").await;
    let payload = json!({ "characters": ["tony-stark"] });
    let bens = ben
        .ask(Method::POST, "/me/rooms", Some(payload))
        .await
        .expect(201);
    zorb.say_in(&bens, "visit").await;
    let key = ended(town.parlor(&["key", "create", "--json"]))
        .await
        .well();
    let key: Value = serde_json::from_str(&key).unwrap();
    let asked = json!({ "model": "companions/tony-stark", "user": "zorbluser",
        "messages": [{ "role": "user", "content": "zorblprogram" }] });
    let ask = api
        .request(Method::POST, "/v1/chat/completions")
        .json(&asked);
    Api::send(ask.bearer_auth(key["key"].as_str().unwrap()))
        .await
        .expect(200);
    zorb.keep_companions(&town, &world).await;

    let export = zorb.ask(Method::GET, "/me/export", None).await.expect(200);
    for (table, column) in kept.columns().await {
        assert_accounted_for(&table, &column);
    }
    for (_, field) in EXPORTED {
        let value = &export[field];
        let is_empty = value.as_array().map_or(value.is_null(), Vec::is_empty);
        assert!(!is_empty, "'{field}' of the export is empty");
    }
    let all = export.to_string();
    for word in [
        "user", "name", "secret", "title", "friend", "prompt", "greeting", "like", "whisper",
        "key", "note", "reason", "room", "table", "visit", "entry", "alias", "guise", "summary",
        "draft",
    ] {
        assert!(
            all.contains(&format!("zorbl{word}")),
            "'{word}' is not in the export"
        );
    }
    // The others of a room are known by name.
    assert!(!all.replace("bennoname", "").contains("benno") && !all.contains("argon2"));
    assert_eq!(export["account"]["zone"], "Asia/Tokyo");
    assert!(export["friendships"][0]["affinity"].is_number());
    assert!(export["conversations"][0]["messages"][0]["text"].is_string());
    let picture = export["characters"][0]["pictureData"].as_str().unwrap();
    assert!(picture.starts_with("data:image/png;base64,iVBOR"));

    let id: Uuid = export["account"]["id"].as_str().unwrap().parse().unwrap();
    assert!(kept.has(b"zorbl").await && kept.has_id(id).await);
    zorb.ask(Method::DELETE, "/me", None).await.expect(204);
    until("nothing is left of who deleted their account", || async {
        !kept.has(b"zorbl").await && !kept.has_id(id).await
    })
    .await;

    // Deleted by the operator.
    let vexi = Person::new(&api, "vexil").await;
    vexi.say("tony-stark", "secret").await;
    let remove = ["account", "remove", "vexiluser", "--yes"];
    let _ = ended(town.parlor(&remove)).await.well();
    until("nothing is left of who was removed", || async {
        !kept.has(b"vexil").await
    })
    .await;

    let others = ben.ask(Method::GET, "/me/export", None).await.expect(200);
    assert!(
        others["sessions"][0]["lines"]
            .to_string()
            .contains("bennosecret")
    );
    if kept.is_sqlite() {
        for file in kept.files() {
            let mode = file.metadata().unwrap().permissions().mode() & 0o777;
            assert_eq!(mode, 0o600, "{}", file.display());
        }
    }
    server.terminate().await;
    assert!(!kept.has(b"zorbl").await && !kept.has(b"vexil").await);
    assert!(kept.has(b"bennosecret").await);
}

#[tokio::test]
async fn deleting_an_account_removes_all_its_data_from_sqlite() {
    nothing_is_left(Town::without_people("sqlite".to_owned())).await;
}

#[tokio::test]
#[ignore = "needs servers: make test-all"]
async fn deleting_an_account_removes_all_its_data_from_postgresql() {
    let database = Database::fresh().await;
    nothing_is_left(Town::without_people(database.url.clone())).await;
}

/// Has a game give the person a fact, and saves their playthrough.
async fn give_fact_and_save(town: &Town, person: &Person<'_>) {
    let key = ended(town.parlor(&["key", "create", "--people"]))
        .await
        .well();
    let account = person.ask(Method::GET, "/me", None).await.expect(200);
    let facts = format!(
        "/api/worlds/companions/players/{}/facts",
        account["id"].as_str().unwrap()
    );
    let give = person
        .api
        .request(Method::POST, &facts)
        .bearer_auth(key.trim());
    Api::send(give.json(&json!({ "text": "zorblgift" })))
        .await
        .expect(201);

    let data = Some(json!({ "data": "zorbldata" }));
    let save = "/me/playthroughs/companions/saves/zorblsave";
    person.ask(Method::PUT, save, data).await.expect(200);
}
