//! The endpoints through which an answer is requested, and what the client sees as it streams in.

use crate::people::{Person, Socket};
use crate::stub::AnswerOrder;
use anyhow::{Context, bail, ensure};
use chrono::{DateTime, Utc};
use parlor_model::{Clock, SystemClock};
use reqwest::Client;
use serde_json::{Value, json};
use std::net::SocketAddr;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;
use tokio_tungstenite::tungstenite::client::IntoClientRequest;

const CHARACTER: &str = "bruno-tallow";
/// The number of people who share an account, because signing up is deliberately slow.
const PEOPLE_PER_ACCOUNT: usize = 20;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum EndpointKind {
    /// Parlor's WebSocket for chats.
    Chat,
    /// Parlor's `/v1`.
    V1,
    /// Another server's `/v1`, and its key.
    Peer(&'static str),
}

/// An endpoint of a server that sits in front of the stub.
#[derive(Clone, Copy)]
pub(super) struct Endpoint {
    pub(super) name: &'static str,
    pub(super) kind: EndpointKind,
    pub(super) address: SocketAddr,
    pub(super) pid: u32,
}

/// Returns a number that is unique within this run.
fn fresh_number() -> usize {
    static COUNT: AtomicUsize = AtomicUsize::new(0);
    COUNT.fetch_add(1, Ordering::Relaxed)
}

impl Endpoint {
    pub(super) fn is_parlor(self) -> bool {
        matches!(self.kind, EndpointKind::Chat | EndpointKind::V1)
    }

    /// Creates this many new clients, with no history on the server.
    pub(super) async fn let_in(self, people: usize) -> anyhow::Result<Vec<Asker>> {
        let client = Client::builder().no_proxy().build()?;
        let mut askers = Vec::with_capacity(people);
        while askers.len() < people {
            let token = self.token().await?;
            for _ in 0..PEOPLE_PER_ACCOUNT.min(people - askers.len()) {
                askers.push(self.asker(&client, &token).await?);
            }
        }
        Ok(askers)
    }

    async fn token(self) -> anyhow::Result<String> {
        if let EndpointKind::Peer(key) = self.kind {
            return Ok(key.to_owned());
        }
        let username = format!("person{}", fresh_number());
        Ok(Person::sign_up(self.address, &username, "Nora")
            .await?
            .token)
    }

    async fn asker(self, client: &Client, token: &str) -> anyhow::Result<Asker> {
        let model = match self.kind {
            EndpointKind::Chat => {
                let url = format!(
                    "ws://{}/ws/{CHARACTER}?stream=1&token={token}",
                    self.address
                );
                let mut socket = Socket::connect(self.address, url.into_client_request()?).await?;
                socket.until("connection").await?;
                return Ok(Asker::Chat(Box::new(socket)));
            }
            EndpointKind::V1 => format!("companions/{CHARACTER}"),
            EndpointKind::Peer(_) => "stub".to_owned(),
        };
        Ok(Asker::V1 {
            client: client.clone(),
            url: format!("http://{}/v1/chat/completions", self.address),
            token: token.to_owned(),
            model,
        })
    }
}

/// A client of one endpoint.
pub(super) enum Asker {
    Chat(Box<Socket>),
    V1 {
        client: Client,
        url: String,
        token: String,
        model: String,
    },
}

/// The part of an answer that has arrived so far.
pub(super) struct SeenAnswer {
    pub(super) order: AnswerOrder,
    pub(super) asked_at: DateTime<Utc>,
    text: String,
    /// When the text grew, and to which length.
    pub(super) arrivals: Vec<(DateTime<Utc>, usize)>,
}

impl SeenAnswer {
    /// An answer that is asked for now.
    pub(super) fn new(chars: usize, piece_chars: usize, pause: Duration) -> Self {
        Self {
            order: AnswerOrder {
                number: fresh_number(),
                chars,
                piece_chars,
                pause,
            },
            asked_at: SystemClock.now(),
            text: String::new(),
            arrivals: Vec::new(),
        }
    }

    fn add(&mut self, piece: &str) {
        if !piece.is_empty() {
            self.text.push_str(piece);
            self.arrivals.push((SystemClock.now(), self.text.len()));
        }
    }

    fn check(&self) -> anyhow::Result<()> {
        let written = self.order.text();
        let pairs = written.bytes().zip(self.text.bytes());
        let same = pairs.take_while(|(written, seen)| written == seen).count();
        let after = |text: &str| text[same..].chars().take(60).collect::<String>();
        ensure!(
            self.text == written,
            "an answer of {} characters is changed after {same}: {:?} came as {:?}",
            written.len(),
            after(&written),
            after(&self.text)
        );
        Ok(())
    }
}

impl Asker {
    /// Requests an answer and reads it to the end. Fails unless the pieces add up to exactly what
    /// the model wrote.
    pub(super) async fn ask(&mut self, seen: &mut SeenAnswer) -> anyhow::Result<()> {
        let line = seen.order.line();
        match self {
            Self::Chat(socket) => {
                socket.send(json!({ "content": line }).to_string()).await?;
                read_frames(socket, seen).await?;
            }
            Self::V1 {
                client,
                url,
                token,
                model,
            } => {
                let messages = [json!({ "role": "user", "content": line })];
                let body = json!({ "model": model, "stream": true, "messages": messages });
                let request = client.post(&*url).bearer_auth(token).json(&body);
                read_events(request.send().await?, seen).await?;
            }
        }
        seen.check()
    }
}

async fn read_frames(socket: &mut Socket, seen: &mut SeenAnswer) -> anyhow::Result<()> {
    loop {
        let frame: Value = serde_json::from_str(&socket.next().await?)?;
        let content = frame["content"].as_str().unwrap_or_default();
        match frame["type"].as_str() {
            Some("delta") => seen.add(content),
            Some("ai_response") => {
                let rest = content.strip_prefix(&seen.text);
                seen.add(rest.context("the stored answer is not what its pieces said")?);
                return Ok(());
            }
            Some("error") => bail!("told {frame}"),
            _ => {}
        }
    }
}

async fn read_events(mut response: reqwest::Response, seen: &mut SeenAnswer) -> anyhow::Result<()> {
    let status = response.status();
    if !status.is_success() {
        bail!("{status}: {}", response.text().await?);
    }

    let mut unread = Vec::new();
    while let Some(chunk) = response.chunk().await? {
        unread.extend_from_slice(&chunk);
        let whole = unread.iter().rposition(|byte| *byte == b'\n');
        let whole = whole.map_or(0, |end| end + 1);
        let lines = std::str::from_utf8(&unread[..whole])?.lines();
        let events = lines.filter_map(|line| line.strip_prefix("data: "));
        for event in events.filter(|event| *event != "[DONE]") {
            let event: Value = serde_json::from_str(event)?;
            ensure!(event["error"].is_null(), "told {event}");
            seen.add(
                event["choices"][0]["delta"]["content"]
                    .as_str()
                    .unwrap_or_default(),
            );
        }
        unread.drain(..whole);
    }
    Ok(())
}
