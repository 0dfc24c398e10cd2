//! What a caller on another machine can do without an account, and a card that is written to be slow.

use super::{AT_ONCE, Neighbours, REQUEST_TIME_MAX, id_of, send};
use crate::memory_load::serve_worlds;
use crate::report::Report;
use crate::setting::Setting;
use futures::future::try_join_all;
use parlor_blackbox::Api;
use reqwest::{Method, RequestBuilder};
use serde_json::{Value, json};
use std::time::Duration;
use tokio::io::AsyncWriteExt;
use tokio::net::TcpStream;
use tokio::time::{sleep, timeout};

const CONVERSATIONS: usize = 1_500;
const STREAMS: usize = 300;
const UNFINISHED_REQUESTS: usize = 3_000;
const SLOW_CHATS: usize = 6;
/// How long streams and unfinished requests stay open.
const HELD_FOR: Duration = Duration::from_secs(5);

pub(super) async fn measure(
    setting: &Setting,
    store: &str,
    settings: &str,
    report: &mut Report,
) -> anyhow::Result<()> {
    let dir = tempfile::tempdir()?;
    let (server, api) =
        serve_worlds(setting, dir.path(), settings, &["friends", "--pace=0"]).await?;
    let mut neighbours = Neighbours::meet(api, ["prolific", "patient"], store, report).await?;

    let start = json!({ "message": "word ".repeat(2_000) });
    neighbours
        .post_as_stranger(
            "conversations",
            "/api/worlds/friends/conversations",
            &start,
            CONVERSATIONS,
        )
        .await?;
    for role in ["system", "user"] {
        let messages = json!([{ "role": "user", "content": "Hello." }, { "role": role, "content": "word ".repeat(200_000) }]);
        let request = json!({ "model": "friends/ross", "messages": messages });
        let what = format!("requests to /v1 with 1 MB of {role} text");
        neighbours
            .post_as_stranger(&what, "/v1/chat/completions", &request, AT_ONCE)
            .await?;
    }
    let lines = (0..1_000).map(
        |number| json!({ "role": "user", "content": format!("{number} {}", "word ".repeat(190)) }),
    );
    let request = json!({ "model": "friends/ross", "messages": Vec::from_iter(lines) });
    neighbours
        .post_as_stranger(
            "requests to /v1 with 1,000 lines",
            "/v1/chat/completions",
            &request,
            AT_ONCE,
        )
        .await?;
    neighbours.replay_events().await?;
    neighbours.leave_requests_unfinished().await?;
    neighbours.use_slow_lorebook().await?;
    server.stop().await
}

impl Neighbours<'_> {
    fn as_stranger(&self, method: Method, path: &str) -> RequestBuilder {
        self.api
            .request(method, path)
            .header("x-forwarded-for", "203.0.113.7")
            .timeout(REQUEST_TIME_MAX)
    }

    /// Sends all requests at once. Any of them may be refused.
    async fn post_as_stranger(
        &mut self,
        what: &str,
        path: &str,
        body: &Value,
        count: usize,
    ) -> anyhow::Result<()> {
        let requests = (0..count).map(|_| self.as_stranger(Method::POST, path).json(body).send());
        let requests = try_join_all(requests);
        self.talk_beside(&format!("{count} {what}"), async {
            Ok(requests.await.map(drop)?)
        })
        .await
    }

    async fn replay_events(&mut self) -> anyhow::Result<()> {
        let streams = (0..STREAMS)
            .map(|_| self.as_stranger(Method::GET, "/api/events?after=0-0"))
            .map(async |request| {
                let mut response = request.send().await?;
                while response.chunk().await?.is_some() {}
                anyhow::Ok(())
            });
        let reading = timeout(HELD_FOR, try_join_all(streams));
        let work = async { reading.await.map_or(Ok(()), |ended| ended.map(drop)) };
        self.talk_beside(&format!("{STREAMS} event streams from the beginning"), work)
            .await
    }

    async fn leave_requests_unfinished(&mut self) -> anyhow::Result<()> {
        let address = self.api.base.trim_start_matches("http://").to_owned();
        let work = async move {
            let head = format!("GET / HTTP/1.1\r\ncookie: {}", "x".repeat(30_000));
            let mut open = Vec::new();
            for _ in 0..UNFINISHED_REQUESTS {
                let mut stream = TcpStream::connect(&address).await?;
                stream.write_all(head.as_bytes()).await?;
                open.push(stream);
            }
            sleep(HELD_FOR).await;
            Ok(())
        };
        self.talk_beside(&format!("{UNFINISHED_REQUESTS} unfinished requests"), work)
            .await
    }

    async fn use_slow_lorebook(&mut self) -> anyhow::Result<()> {
        let entries = (0..100).map(|number| json!({ "keys": [format!("/[ab]*a[ab]{{400}}c{number}/")], "content": "Lore.", "use_regex": true }));
        let data = json!({ "name": "Orla", "description": "A guard.", "character_book": { "entries": Vec::from_iter(entries) } });
        let card = json!({ "spec": "chara_card_v2", "data": data });
        Api::send(
            self.request(Method::POST, "/api/characters/add-card")
                .json(&card),
        )
        .await
        .expect(200);

        // The bits of square numbers keep a search from settling into a few states.
        let bits: String = (1_000_u32..1_400)
            .map(|number| format!("{:b}", number * number))
            .collect();
        let line = json!({ "content": bits.replace('0', "a").replace('1', "b") });
        let mut lines = Vec::new();
        for _ in 0..SLOW_CHATS {
            let begin = self
                .request(Method::POST, "/me/sessions")
                .json(&json!({ "character": "orla" }));
            let chat = Api::send(begin).await.expect(201);
            let path = format!("/me/sessions/{}/messages", id_of(&chat)?);
            lines.push(send(self.request(Method::POST, &path).json(&line)));
        }
        self.talk_beside(
            &format!("{SLOW_CHATS} lines to a card with slow patterns"),
            try_join_all(lines),
        )
        .await?;
        Ok(())
    }
}
