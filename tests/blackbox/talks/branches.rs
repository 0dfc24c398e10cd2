//! Who can read what after branching, leaving a room, deleting a line or merging a guest, on both
//! stores.

use crate::with_model::{ModelChat, text};
use futures::future::join_all;
use parlor_blackbox::{Answer, Api, Setting, Signed, Socket, until};
use reqwest::Method;
use serde_json::{Value, json};

/// Runs each rule on SQLite and on PostgreSQL.
macro_rules! on_both_stores {
    ($($rule:ident)+) => {$(
        mod $rule {
            #[tokio::test]
            async fn on_sqlite() {
                super::$rule(super::Setting::Embedded).await;
            }

            #[tokio::test]
            #[ignore = "needs servers: make test-all"]
            async fn on_postgres() {
                super::$rule(super::Setting::Shared).await;
            }
        }
    )+};
}

on_both_stores! {
    a_branch_is_unknown_to_those_without_a_seat_in_it
    a_former_member_reads_no_later_change
    a_line_retracted_in_a_room_is_gone_from_its_branches
    a_line_retracted_in_a_chat_is_gone_from_its_branches
    a_guest_and_their_account_become_one_member
    a_deleted_account_leaves_no_title_and_no_line_on_an_open_page
    long_talks_count_by_their_bytes
}

/// Starts a server that admits guests, and whose characters say one line for each line of a person.
async fn start(setting: Setting, lines_per_minute: u32) -> ModelChat {
    let settings = format!("guests = true\n[limits]\nlines_per_minute = {lines_per_minute}");
    let with_rooms = |world| format!("{world}\n[mechanics.rooms]\nlines_max = 1\n");
    ModelChat::start(setting, &settings, with_rooms).await
}

/// Somebody with the headers that sign them in.
struct Caller<'a> {
    api: &'a Api,
    headers: Vec<(&'static str, String)>,
}

impl<'a> Caller<'a> {
    async fn named(api: &'a Api, name: &str) -> Self {
        let signed = Signed::up(api, &name.to_lowercase()).await;
        let headers = vec![("authorization", format!("Bearer {}", signed.token))];
        let caller = Self { api, headers };
        caller.patch("/me", json!({ "name": name })).await;
        caller
    }

    async fn guest(api: &'a Api) -> Self {
        let welcome = api.post("/guests").await;
        let cookie = welcome
            .header("set-cookie")
            .split(';')
            .next()
            .unwrap()
            .to_owned();
        let headers = vec![
            ("cookie", cookie),
            ("origin", api.base.clone()),
            ("x-parlor-csrf", text(&welcome.expect(200)["csrf"])),
        ];
        Self { api, headers }
    }

    async fn ask(&self, method: Method, path: &str, body: Value) -> Answer {
        let mut request = self.api.request(method, path).json(&body);
        for (name, value) in &self.headers {
            request = request.header(*name, value);
        }
        Api::send(request).await
    }

    async fn get(&self, path: &str) -> Value {
        self.ask(Method::GET, path, json!({})).await.expect(200)
    }

    async fn post(&self, path: &str, body: Value) -> Answer {
        self.ask(Method::POST, path, body).await
    }

    async fn patch(&self, path: &str, body: Value) {
        self.ask(Method::PATCH, path, body).await.expect(200);
    }

    async fn delete(&self, path: &str) -> Answer {
        self.ask(Method::DELETE, path, Value::Null).await
    }

    /// Makes a room with Tony, and seats the others in it.
    async fn room_with(&self, title: &str, others: &[&Self]) -> Thread {
        let payload = json!({ "characters": ["tony-stark"], "title": title });
        let room = self.post("/me/rooms", payload).await.expect(201);
        for other in others {
            other.join(&room["invite"]).await.expect(200);
        }
        let path = format!("/me/rooms/{}", text(&room["id"]));
        Thread { path, made: room }
    }

    async fn chat(&self) -> Thread {
        let payload = json!({ "character": "tony-stark" });
        let made = self.post("/me/sessions", payload).await.expect(201);
        let path = format!("/me/sessions/{}", text(&made["id"]));
        Thread { path, made }
    }

    async fn join(&self, invite: &Value) -> Answer {
        self.post("/me/rooms/join", json!({ "invite": invite }))
            .await
    }

    async fn connect(&self, path: &str) -> Socket {
        let headers = self.headers.iter();
        let headers: Vec<_> = headers.map(|(name, value)| (*name, &**value)).collect();
        let socket = Socket::open_with(&self.api.base, path, &headers).await;
        let mut socket = socket.unwrap();
        socket.until("connection").await;
        socket
    }

    async fn sit(&self, room: &Thread) -> Socket {
        self.connect(&format!("/ws/rooms/{}", room.id())).await
    }

    async fn try_branch(&self, thread: &Thread, line: &Value) -> Answer {
        self.post(&format!("{}/branch", thread.line(line)), json!({}))
            .await
    }

    async fn branch(&self, thread: &Thread, line: &Value) -> Thread {
        thread.branch(self.try_branch(thread, line).await.expect(201))
    }

    async fn edit(&self, thread: &Thread, line: &Value, content: &str) {
        self.patch(&thread.line(line), json!({ "content": content }))
            .await;
    }

    async fn lines(&self, thread: &Thread) -> Value {
        self.get(&format!("{}/messages?limit=200", thread.path))
            .await["items"]
            .take()
    }

    async fn first_words(&self, thread: &Thread) -> String {
        text(&self.lines(thread).await[0]["content"])
    }

    /// Asserts that no list, search, line or export of theirs has any of these words.
    async fn cannot_find(&self, words: &[&str]) {
        let rooms = self.get("/me/rooms").await;
        let mut all = format!("{rooms}{}", self.get("/me/export").await);
        for room in rooms["items"].as_array().unwrap() {
            let lines = format!("/me/rooms/{}/messages", text(&room["id"]));
            all.push_str(&self.get(&lines).await.to_string());
        }
        for word in words {
            assert!(!all.contains(word), "{word} is in {all}");
            let found = self.get(&format!("/me/search?q={word}")).await;
            assert_eq!(found["lines"], json!([]), "{word}");
        }
    }
}

/// A room or a chat.
struct Thread {
    path: String,
    /// The response that made it.
    made: Value,
}

impl Thread {
    fn id(&self) -> String {
        text(&self.made["id"])
    }

    fn line(&self, line: &Value) -> String {
        format!("{}/messages/{}", self.path, text(&line["id"]))
    }

    fn branch(&self, made: Value) -> Self {
        let path = self.path.replace(&self.id(), &text(&made["id"]));
        Self { path, made }
    }
}

/// Sends a line, and returns its echo.
async fn send(socket: &mut Socket, frame: Value) -> Value {
    socket.send(frame.to_string()).await.unwrap();
    loop {
        let echo = socket.until("echo").await;
        if echo["content"] == frame["content"] {
            return echo;
        }
    }
}

/// Says a line, and returns it with its answer.
async fn exchange(socket: &mut Socket, content: &str) -> (Value, Value) {
    let line = send(socket, json!({ "content": content })).await;
    (line, socket.until("ai_response").await)
}

/// Regenerates an answer in a room, and returns the new version.
async fn regenerate(socket: &mut Socket, answer: &Value) -> String {
    let frame = json!({ "type": "regenerate", "line": answer["id"] });
    socket.send(frame.to_string()).await.unwrap();
    loop {
        let changed = socket.until("changed").await;
        if changed["id"] == answer["id"] {
            return text(&changed["content"]);
        }
    }
}

/// Waits until no file of SQLite's has these words.
async fn until_erased(chat: &ModelChat, words: &str) {
    if chat.scratch.setting != Setting::Embedded {
        return;
    }
    until("the bytes are erased", || async {
        let files = std::fs::read_dir(chat.scratch.dir().join("data")).unwrap();
        let mut files = files.filter_map(|file| std::fs::read(file.ok()?.path()).ok());
        files.all(|bytes| !String::from_utf8_lossy(&bytes).contains(words))
    })
    .await;
}

async fn a_branch_is_unknown_to_those_without_a_seat_in_it(setting: Setting) {
    let chat = start(setting, 1_000).await;
    let ann = Caller::named(&chat.api, "Ann").await;
    let bob = Caller::named(&chat.api, "Bob").await;
    let room = ann.room_with("Kitchen", &[&bob]).await;
    let mut anns = ann.sit(&room).await;
    let mut bobs = bob.sit(&room).await;
    let (hers, _) = exchange(&mut anns, "Tony, I keep bees.").await;
    let (his, answer) = exchange(&mut bobs, "Tony, she is lovely.").await;

    let branch = bob.branch(&room, &answer).await;
    let mut bobs = bob.sit(&branch).await;
    bob.edit(&branch, &his, "Tony, she is insufferable.").await;
    let version = regenerate(&mut bobs, &answer).await;
    exchange(&mut bobs, "Tony, I am emigrating.").await;
    let deeper = bob.branch(&branch, &answer).await;

    let ids = [branch.id(), deeper.id()];
    ann.cannot_find(&["insufferable", "emigrating", &ids[0], &ids[1]])
        .await;
    let export = ann.get("/me/export").await;
    assert_eq!(export["rooms"].as_array().unwrap().len(), 1);
    assert!(!export.to_string().contains(&version));
    assert_eq!(
        ann.delete(&branch.line(&hers)).await.expect(404)["code"],
        "unknown_room"
    );
    assert_eq!(bob.lines(&room).await[2]["content"], his["content"]);

    // Even with a seat there, she gets nothing that was written before she came.
    let invite = bob
        .post(&format!("{}/invite", branch.path), json!({}))
        .await;
    ann.join(&invite.expect(200)["invite"]).await.expect(200);
    ann.cannot_find(&["insufferable", "emigrating"]).await;
}

async fn a_former_member_reads_no_later_change(setting: Setting) {
    let chat = start(setting, 1_000).await;
    let api = &chat.api;
    let ann = Caller::named(api, "Ann").await;
    let removed = Caller::named(api, "Bob").await;
    let left = Caller::named(api, "Cyd").await;
    let room = ann.room_with("Kitchen", &[&removed, &left]).await;
    let mut anns = ann.sit(&room).await;
    let mut bobs = removed.sit(&room).await;
    let _cyds = left.sit(&room).await;
    let (hers, answer) = exchange(&mut anns, "Tony, meet at the station.").await;
    let (older, _) = exchange(&mut anns, "Tony, bring tea.").await;
    ann.edit(&room, &older, "Tony, bring rooibos.").await;
    let (his, last) = exchange(&mut bobs, "Tony, I play the oboe.").await;
    let kept = removed.branch(&room, &last).await;

    left.delete(&format!("{}/members/4", room.path))
        .await
        .expect(204);
    assert_eq!(ann.get(&room.path).await["has_invitation"], true);
    ann.delete(&format!("{}/members/3", room.path))
        .await
        .expect(204);
    assert_eq!(ann.get(&room.path).await["has_invitation"], false);
    for anybody in [&removed, &left, &Caller::guest(api).await] {
        anybody.join(&room.made["invite"]).await.expect(404);
    }

    ann.patch("/me", json!({ "name": "Anastasia" })).await;
    let mut anns = ann.sit(&room).await;
    ann.edit(&room, &hers, "Tony, meet at Elmroad.").await;
    let version = regenerate(&mut anns, &answer).await;
    for former in [&removed, &left] {
        former
            .cannot_find(&["Elmroad", "Anastasia", "station"])
            .await;
        let export = former.get("/me/export").await.to_string();
        assert!(!export.contains(&version), "{export}");
        for known in ["rooibos", "oboe", r#""from":"Ann""#] {
            assert!(export.contains(known), "{known} is not in {export}");
        }
        assert_eq!(
            former.delete(&room.line(&older)).await.expect(404)["code"],
            "unknown_room"
        );
    }
    assert_eq!(removed.lines(&kept).await[0]["deleted"], true);

    let other_words = json!({ "content": "I am back." });
    removed
        .ask(Method::PATCH, &room.line(&his), other_words)
        .await
        .expect(404);
    removed.delete(&room.line(&his)).await.expect(204);
    for anybody in [&ann, &removed] {
        anybody.cannot_find(&["oboe"]).await;
    }

    let invite = ann.post(&format!("{}/invite", room.path), json!({})).await;
    removed
        .join(&invite.expect(200)["invite"])
        .await
        .expect(200);
    removed.cannot_find(&["Elmroad"]).await;
    assert!(!removed.lines(&room).await.to_string().contains(&version));
}

/// Edits and deletes the first line of a thread while `brancher` makes branches of it, and of those.
async fn take_back_from_branches(
    chat: &ModelChat,
    (author, brancher): (&Caller<'_>, &Caller<'_>),
    original: &Thread,
    socket_path: fn(&Thread) -> String,
) {
    let lines = author.lines(original).await;
    let line = &lines[0];
    let answer = &lines[1];
    let rewritten = author.branch(original, answer).await;
    let below_rewritten = author.branch(&rewritten, answer).await;
    let branch = brancher.branch(original, answer).await;
    let deeper = brancher.branch(&branch, answer).await;
    let mut open_page = brancher.connect(&socket_path(&deeper)).await;

    author
        .edit(&rewritten, line, "Tony, I have no locker.")
        .await;
    assert_eq!(
        author.first_words(&below_rewritten).await,
        "Tony, I have no locker."
    );
    assert_eq!(author.first_words(original).await, text(&line["content"]));
    assert_eq!(brancher.first_words(&branch).await, text(&line["content"]));
    author.delete(&rewritten.line(answer)).await.expect(204);
    assert_eq!(author.lines(&below_rewritten).await[1]["deleted"], true);
    assert_eq!(
        brancher.lines(&branch).await[1]["content"],
        answer["content"]
    );

    author
        .edit(original, line, "Tony, my code is wombat.")
        .await;
    assert_eq!(
        open_page.until("changed").await["content"],
        "Tony, my code is wombat."
    );
    assert_eq!(
        author.first_words(&rewritten).await,
        "Tony, I have no locker."
    );
    until_erased(chat, "quokka").await;

    let sources = [original, &branch, &deeper].repeat(3);
    let branching = join_all(
        sources
            .iter()
            .map(|source| brancher.try_branch(source, answer)),
    );
    let path = original.line(line);
    let (made, deleted) = tokio::join!(branching, author.delete(&path));
    deleted.expect(204);
    for one in made {
        one.expect(201);
    }
    assert_eq!(open_page.until("changed").await["deleted"], true);
    for anybody in [author, brancher] {
        anybody.cannot_find(&["quokka", "wombat"]).await;
    }
    exchange(&mut open_page, "Tony, what is the code?").await;
    let prompt = chat.last_prompt();
    assert!(
        !prompt.contains("quokka") && !prompt.contains("wombat"),
        "{prompt}"
    );
    until_erased(chat, "wombat").await;
}

async fn a_line_retracted_in_a_room_is_gone_from_its_branches(setting: Setting) {
    let chat = start(setting, 1_000).await;
    let dee = Caller::named(&chat.api, "Dee").await;
    let eli = Caller::named(&chat.api, "Eli").await;
    let room = dee.room_with("Gym", &[&eli]).await;
    let _elis = eli.sit(&room).await;
    exchange(&mut dee.sit(&room).await, "Tony, my code is quokka.").await;
    let socket_path = |room: &Thread| format!("/ws/rooms/{}", room.id());
    take_back_from_branches(&chat, (&dee, &eli), &room, socket_path).await;
}

async fn a_line_retracted_in_a_chat_is_gone_from_its_branches(setting: Setting) {
    let chat = start(setting, 1_000).await;
    let dee = Caller::named(&chat.api, "Dee").await;
    let talk = dee.chat().await;
    let line = json!({ "content": "Tony, my code is quokka." });
    dee.post(&format!("{}/messages", talk.path), line)
        .await
        .expect(200);
    let socket_path = |talk: &Thread| format!("/ws/tony-stark?frames=2&session={}", talk.id());
    take_back_from_branches(&chat, (&dee, &dee), &talk, socket_path).await;
}

async fn a_guest_and_their_account_become_one_member(setting: Setting) {
    let chat = start(setting, 1_000).await;
    let ann = Caller::named(&chat.api, "Ann").await;
    let bob = Caller::named(&chat.api, "Bob").await;
    let guest = Caller::guest(&chat.api).await;
    let room = ann.room_with("Kitchen", &[&bob, &guest]).await;
    let mut anns = ann.sit(&room).await;
    let mut guests = guest.sit(&room).await;
    let (line, answer) = exchange(&mut guests, "Tony, I keep a gecko.").await;
    let hers = ann.branch(&room, &answer).await;
    let his = guest.branch(&room, &answer).await;
    send(
        &mut anns,
        json!({ "content": "I owe a zloty.", "whisper": ["4"] }),
    )
    .await;

    let login = json!({ "username": "bob", "password": "a long walk by the sea 77" });
    guest.post("/session", login).await.expect(200);
    anns.until("outdated").await;
    let lines = bob.lines(&room).await;
    assert_eq!(lines, ann.lines(&room).await);
    assert_eq!(
        (&lines[0]["from"], &lines[0]["seat"]),
        (&json!("Bob"), &json!(3))
    );
    assert_eq!(
        (&lines[2]["content"], &lines[2]["to"]),
        (&json!("I owe a zloty."), &json!(["Bob"]))
    );
    assert_eq!(
        ann.get(&room.path).await["members"]
            .as_array()
            .unwrap()
            .len(),
        3
    );
    assert_eq!(bob.lines(&his).await[0]["from"], "Bob");
    let export = bob.get("/me/export").await.to_string();
    assert!(export.contains("gecko") && export.contains("zloty") && !export.contains(&hers.id()));

    bob.delete(&room.line(&line)).await.expect(204);
    for anybody in [&ann, &bob] {
        anybody.cannot_find(&["gecko"]).await;
    }
}

async fn a_deleted_account_leaves_no_title_and_no_line_on_an_open_page(setting: Setting) {
    let chat = start(setting, 1_000).await;
    let ann = Caller::named(&chat.api, "Ann").await;
    let bob = Caller::named(&chat.api, "Bob").await;
    let cyd = Caller::named(&chat.api, "Cyd").await;
    let room = ann.room_with("Divorce", &[&bob, &cyd]).await;
    let other = bob.room_with("Chess", &[&ann]).await;
    let _bobs = bob.sit(&room).await;
    let (_, answer) = exchange(&mut ann.sit(&room).await, "Tony, I keep a newt.").await;
    let branch = bob.branch(&room, &answer).await;
    let deeper = bob.branch(&branch, &answer).await;
    cyd.delete("/me").await.expect(204);
    assert_eq!(bob.get(&branch.path).await["title"], "Divorce");

    let pages = [bob.sit(&other).await, bob.sit(&deeper).await];
    ann.delete(&room.path).await.expect(204);
    ann.delete("/me").await.expect(204);
    for mut page in pages {
        page.until("outdated").await;
    }
    bob.cannot_find(&["Divorce", "newt"]).await;
    assert_eq!(bob.get(&deeper.path).await["title"], "Tony Stark");
    assert_eq!(bob.get(&other.path).await["title"], "Chess");
    until_erased(&chat, "Divorce").await;
}

/// Makes the store look like one that was written before branches and departures were recorded.
const AS_STORED_EARLIER: &str = "
    UPDATE rooms SET state = json_remove(state, '$.branched_from', '$.titled_by');
    UPDATE sessions SET branched_from = NULL;
    UPDATE room_members SET member = json_remove(member, '$.had_seat', '$.known_as');
    UPDATE room_lines SET audience = ' 1 2 3 4 ', line = json_set(line, '$.audience', json('[1, 2, 3, 4]'))";

#[tokio::test]
async fn rooms_and_branches_that_were_stored_earlier_follow_the_same_rules() {
    let mut chat = start(Setting::Embedded, 1_000).await;
    let api = Api::new(chat.api.base.clone());
    let ann = Caller::named(&api, "Ann").await;
    let bob = Caller::named(&api, "Bob").await;
    let cyd = Caller::named(&api, "Cyd").await;
    let room = ann.room_with("Divorce", &[&bob, &cyd]).await;
    let mut anns = ann.sit(&room).await;
    let mut bobs = bob.sit(&room).await;
    let mut cyds = cyd.sit(&room).await;
    let (hers, _) = exchange(&mut anns, "Tony, meet at the station.").await;
    let (cyds_line, _) = exchange(&mut cyds, "Tony, I play the oboe.").await;
    let (his, answer) = exchange(&mut bobs, "Tony, she is lovely.").await;
    let branch = bob.branch(&room, &answer).await;
    bob.edit(&branch, &his, "Tony, she is insufferable.").await;
    ann.delete(&format!("{}/members/4", room.path))
        .await
        .expect(204);
    ann.edit(&room, &hers, "Tony, meet at Elmroad.").await;
    ann.patch("/me", json!({ "name": "Anastasia" })).await;
    ann.sit(&room).await;
    let talk = bob.chat().await;
    let line = json!({ "content": "I keep a quokka." });
    bob.post(&format!("{}/messages", talk.path), line)
        .await
        .expect(200);
    let lines = bob.lines(&talk).await;
    bob.branch(&talk, &lines[1]).await;

    chat.server.kill();
    let store = rusqlite::Connection::open(chat.scratch.dir().join("data/parlor.db")).unwrap();
    store.execute_batch(AS_STORED_EARLIER).unwrap();
    drop(store);
    chat.server = chat.scratch.up(&[]).await;
    let api = &chat.server.api().await;
    let [ann, bob, cyd] = [ann, bob, cyd].map(|Caller { headers, .. }| Caller { api, headers });

    ann.cannot_find(&["insufferable", &branch.id()]).await;
    cyd.cannot_find(&["insufferable", &branch.id(), "Elmroad", "Anastasia"])
        .await;
    assert!(cyd.get("/me/export").await.to_string().contains("oboe"));
    cyd.delete(&branch.line(&cyds_line)).await.expect(404);
    cyd.delete(&room.line(&cyds_line)).await.expect(204);
    bob.delete(&talk.line(&lines[0])).await.expect(204);
    ann.delete("/me").await.expect(204);
    bob.cannot_find(&["oboe", "quokka", "Divorce"]).await;
    assert!(
        bob.lines(&branch)
            .await
            .to_string()
            .contains("insufferable")
    );
}

/// 70 lines have 700 kB, and 420 lines exceed the size limit of a branch.
async fn long_talks_count_by_their_bytes(setting: Setting) {
    const LINES: usize = 420;
    let chat = start(setting, 700).await;
    let ann = Caller::named(&chat.api, "Ann").await;
    let bob = Caller::named(&chat.api, "Bob").await;
    let room = ann.room_with("Letters", &[&bob]).await;
    let mut anns = ann.sit(&room).await;
    let mut lines = Vec::new();
    for n in 0..LINES {
        let content = format!("{n:03}{}", "7".repeat(9_900));
        lines.push(send(&mut anns, json!({ "content": content, "to": ["Bob"] })).await);
    }

    let mut again = ann
        .connect(&format!("/ws/rooms/{}?after=3", room.id()))
        .await;
    for line in &lines[3..] {
        assert_eq!(again.until("echo").await["id"], line["id"]);
    }
    let export = ann.get("/me/export").await;
    assert_eq!(export["rooms"][0]["lines"].as_array().unwrap().len(), LINES);
    assert_eq!(
        ann.get("/me/search?q=0007").await["lines"][0]["lineId"],
        lines[0]["id"]
    );

    let refusal = ann.try_branch(&room, &lines[LINES - 1]).await.expect(422);
    assert!(
        text(&refusal["detail"]).contains("an earlier line"),
        "{refusal}"
    );
    let branch = ann.branch(&room, &lines[69]).await;
    assert_eq!(ann.lines(&branch).await.as_array().unwrap().len(), 70);
    // Each branch counts as 63 lines, so even two windows of the quota don't allow twenty branches.
    let mut made = 0;
    while ann.try_branch(&room, &lines[399]).await.status != 429 {
        made += 1;
        assert!(made < 20);
    }
}
