//! Accounts that fill a server of the world Companions with worst-case data, and then use what they have stored. A test
//! runs a few of them, and the benchmarks run hundreds.

mod files;

pub use files::{chat_of_lines, pictured_card, swelling_greeting};

use crate::{Api, Signed};
use futures::{StreamExt, stream};
use reqwest::{Method, RequestBuilder, Response, StatusCode};
use serde_json::{Value, json};
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

/// The uploads that are on their way at once. More would only wait.
const UPLOADS_AT_ONCE: usize = 4;
const REQUESTS_AT_ONCE: usize = 100;
const TRIES_MAX: usize = 10;
const TIMEOUT: Duration = Duration::from_secs(600);

#[derive(Debug, Clone, Copy)]
pub struct MemoryLoadSize {
    pub accounts: usize,
    /// The side of the first few pictures in pixels, and the size of every picture's file.
    pub picture_side: u32,
    pub picture_bytes: usize,
    /// How many of the accounts also import a chat of `chat_bytes`, and have personas, notes and a save.
    pub collectors: usize,
    pub chat_bytes: usize,
    pub personas: usize,
}

/// Something that an account has stored.
struct StoredItem {
    owner: usize,
    id: String,
}

pub struct MemoryLoad {
    api: Api,
    people: Vec<Signed>,
    cards: Vec<StoredItem>,
    pictures: Vec<StoredItem>,
    chats: Vec<StoredItem>,
    /// The chats in which each account talks with its first card.
    talks: Vec<StoredItem>,
}

impl MemoryLoad {
    /// Signs the accounts up, and adds cards and then pictures until the server says that it is full.
    ///
    /// # Panics
    /// The server refuses anything else.
    pub async fn store(api: &Api, size: MemoryLoadSize) -> Self {
        let mut people = Vec::new();
        for number in 0..size.accounts {
            people.push(Signed::up(api, &format!("account{number}")).await);
        }
        let mut load = Self {
            api: api.clone(),
            people,
            cards: Vec::new(),
            pictures: Vec::new(),
            chats: Vec::new(),
            talks: Vec::new(),
        };

        let side = |number| if number < 4 { size.picture_side } else { 64 };
        let pictured = |number| files::pictured_card(number, side(number), size.picture_bytes);
        load.pictures = load.add_until_full(pictured).await;
        let card = |number| files::card(number).to_string().into_bytes();
        load.cards = load.add_until_full(card).await;

        for number in 0..load.cards.len().min(size.accounts) {
            let talk = load.publish_and_begin(&load.cards[number]).await;
            load.talks.push(talk);
        }
        for owner in 0..size.collectors {
            let chat = load.collect(owner, size).await;
            load.chats.push(chat);
        }
        load
    }

    /// How many cards without a picture, and how many with one, the server has taken.
    pub fn counts(&self) -> [usize; 2] {
        [self.cards.len(), self.pictures.len()]
    }

    async fn add_until_full(&self, file: impl Fn(usize) -> Vec<u8>) -> Vec<StoredItem> {
        let is_full = AtomicBool::new(false);
        let numbers = (0..).take_while(|_| !is_full.load(Ordering::Relaxed));
        let uploads = stream::iter(numbers).map(async |number| {
            let owner = number % self.people.len();
            let request = self.request(owner, Method::POST, "/api/characters/add-card");
            let answer = Api::send(request.body(file(number))).await;
            if answer.text.contains("the server is full") {
                is_full.store(true, Ordering::Relaxed);
                return None;
            }
            Some(StoredItem::of(owner, &answer.expect(200)["character"]))
        });

        let added: Vec<_> = uploads.buffered(UPLOADS_AT_ONCE).collect().await;
        added.into_iter().flatten().collect()
    }

    async fn publish_and_begin(&self, card: &StoredItem) -> StoredItem {
        let path = format!("/api/characters/id/{}", card.id);
        self.send(
            card.owner,
            Method::PATCH,
            &path,
            json!({ "visibility": "public" }),
        )
        .await;
        let chat = self.send(
            card.owner,
            Method::POST,
            "/me/sessions",
            json!({ "character": card.id }),
        );
        StoredItem::of(card.owner, &chat.await)
    }

    /// Stores a save, personas and notes, and returns an imported chat.
    async fn collect(&self, owner: usize, size: MemoryLoadSize) -> StoredItem {
        let import = async |bytes| {
            let path = "/me/sessions/import?character=tony-stark&summaries=false";
            let request = self.request(owner, Method::POST, path);
            Api::send(request.body(files::worst_case_chat(owner, bytes)))
                .await
                .expect(201)
        };
        import(size.chat_bytes / 4).await;
        self.send(
            owner,
            Method::PUT,
            "/me/playthroughs/companions/saves/all",
            json!({}),
        )
        .await;

        for number in 0..size.personas {
            let persona = json!({ "name": format!("Me {number}"), "description": files::words(number, 4, 4_000) });
            let persona = self
                .send(owner, Method::POST, "/me/personas", persona)
                .await;
            let path = format!(
                "/me/personas/{}/picture",
                StoredItem::of(owner, &persona).id
            );
            let picture = files::pictured_card(number, 64, 2_000_000);
            Api::send(self.request(owner, Method::PUT, &path).body(picture))
                .await
                .expect(204);

            let note = json!({ "text": files::words(number, 4, 1_000) });
            self.send(owner, Method::POST, "/me/memories/tony-stark/entries", note)
                .await;
        }
        StoredItem::of(owner, &import(size.chat_bytes).await["session"])
    }

    /// Everybody talks with their card, opens it and searches. The collectors go on with their long chats.
    ///
    /// # Panics
    /// A request fails.
    pub async fn use_what_is_stored(&self) {
        let line = json!({ "content": format!("How are you? {}", files::words(0, 4, 3_000)) });
        let mut requests = Vec::new();
        for talk in self.chats.iter().chain(&self.talks) {
            let path = format!("/me/sessions/{}/messages", talk.id);
            requests.push(self.request(talk.owner, Method::POST, &path).json(&line));
        }

        for card in &self.cards[..self.talks.len()] {
            let details = format!("/api/characters/id/{}", card.id);
            for path in [&details, "/api/characters/search?q=zebra", "/me/sessions"] {
                requests.push(self.request(card.owner, Method::GET, path));
            }
        }
        for chat in &self.chats {
            for path in [
                "/characters?limit=200",
                "/me/search?q=zebra",
                "/me/memories/tony-stark",
            ] {
                requests.push(self.request(chat.owner, Method::GET, path));
            }
        }

        let sent = stream::iter(requests).map(async |request| read(begin(request).await).await);
        sent.buffer_unordered(REQUESTS_AT_ONCE).count().await;
    }

    /// Requests for large downloads of every kind, in turn. Each is another file, as far as there are enough.
    pub fn downloads(&self) -> impl Iterator<Item = RequestBuilder> {
        (0..).flat_map(|round| {
            let picture = &self.pictures[round % self.pictures.len()];
            let card = &self.cards[round % self.cards.len()];
            let chat = &self.chats[round % self.chats.len()];
            [
                (
                    picture.owner,
                    format!("/api/characters/id/{}/picture", picture.id),
                ),
                (
                    picture.owner,
                    format!("/api/characters/id/{}/card", picture.id),
                ),
                (picture.owner, "/me/export".to_owned()),
                (card.owner, format!("/api/characters/id/{}", card.id)),
                (card.owner, "/api/worlds/companions/characters".to_owned()),
                (chat.owner, format!("/me/sessions/{}/export", chat.id)),
                (
                    chat.owner,
                    format!("/me/sessions/{}/messages?limit=200", chat.id),
                ),
            ]
            .map(|(owner, path)| self.request(owner, Method::GET, &path))
        })
    }

    /// Begins this many of the downloads. They stall for as long as nothing is read from the responses.
    ///
    /// # Panics
    /// One is refused.
    pub async fn stall(&self, count: usize) -> Vec<Response> {
        let begun = stream::iter(self.downloads().take(count)).map(begin);
        begun.buffered(count).collect().await
    }

    fn request(&self, owner: usize, method: Method, path: &str) -> RequestBuilder {
        let request = self.api.request(method, path).timeout(TIMEOUT);
        request.bearer_auth(&self.people[owner].token)
    }

    async fn send(&self, owner: usize, method: Method, path: &str, body: Value) -> Value {
        let answer = Api::send(self.request(owner, method, path).json(&body)).await;
        assert!(answer.status.is_success(), "{path}: {:.300}", answer.text);
        answer.json
    }
}

impl StoredItem {
    fn of(owner: usize, stored: &Value) -> Self {
        let id = stored["id"].as_str().expect("it has an id").to_owned();
        Self { owner, id }
    }
}

/// Sends a request, and sends it again if it has waited too long for a permit.
async fn begin(request: RequestBuilder) -> Response {
    for _ in 0..TRIES_MAX {
        let attempt = request.try_clone().expect("its body is in memory");
        let response = attempt.send().await.expect("the server answers");
        if response.status() != StatusCode::SERVICE_UNAVAILABLE {
            return response.error_for_status().expect("the request succeeds");
        }
    }
    panic!("the server stays too busy for {request:?}");
}

async fn read(response: Response) {
    response.bytes().await.expect("the response is complete");
}
