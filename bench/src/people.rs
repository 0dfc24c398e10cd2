//! Simulated people for the benchmarks: accounts, requests and WebSockets.

use anyhow::{Context, bail, ensure};
use futures::SinkExt;
use futures::stream::{self, StreamExt, TryStreamExt};
use reqwest::{Client, Method};
use serde_json::{Value, json};
use std::net::SocketAddr;
use std::time::Duration;
use tokio::net::TcpStream;
use tokio_tungstenite::WebSocketStream;
use tokio_tungstenite::tungstenite::Message;
use tokio_tungstenite::tungstenite::client::IntoClientRequest;
use tokio_tungstenite::tungstenite::protocol::WebSocketConfig;

/// People who connect, or say their first line, at the same time.
pub(crate) const AT_ONCE: usize = 100;
/// How long a frame may take.
const TIMEOUT: Duration = Duration::from_secs(60);
const PASSWORD: &str = "four kettles under the stairs";

/// Somebody who has signed in.
pub(crate) struct Person {
    gateway: SocketAddr,
    client: Client,
    pub(crate) token: String,
}

impl Person {
    pub(crate) async fn sign_up(
        gateway: SocketAddr,
        username: &str,
        name: &str,
    ) -> anyhow::Result<Self> {
        let registration = json!({ "username": username, "name": name, "password": PASSWORD });
        Self::stranger(gateway)?
            .post("/register", registration)
            .await?;
        Self::sign_in(gateway, username).await
    }

    pub(crate) async fn sign_in(gateway: SocketAddr, username: &str) -> anyhow::Result<Self> {
        let mut person = Self::stranger(gateway)?;
        let tokens = person
            .post(
                "/login",
                json!({ "username": username, "password": PASSWORD }),
            )
            .await?;
        tokens["access_token"]
            .as_str()
            .context("there is a token")?
            .clone_into(&mut person.token);
        Ok(person)
    }

    /// Signs in a user of the backend that has this key.
    pub(crate) async fn of_backend(
        gateway: SocketAddr,
        key: &str,
        user: &str,
    ) -> anyhow::Result<Self> {
        let mut person = Self::with_token(gateway, key)?;
        let tokens = person.post("/api/tokens", json!({ "user": user })).await?;
        let token = tokens["access_token"]
            .as_str()
            .context("there is a token")?;
        token.clone_into(&mut person.token);
        Ok(person)
    }

    fn stranger(gateway: SocketAddr) -> anyhow::Result<Self> {
        Self::with_token(gateway, "")
    }

    pub(crate) fn with_token(gateway: SocketAddr, token: &str) -> anyhow::Result<Self> {
        let client = Client::builder().no_proxy().build()?;
        Ok(Self {
            gateway,
            client,
            token: token.to_owned(),
        })
    }

    pub(crate) async fn post(&self, path: &str, body: Value) -> anyhow::Result<Value> {
        self.send(Method::POST, path, body).await
    }

    pub(crate) async fn send(
        &self,
        method: Method,
        path: &str,
        body: Value,
    ) -> anyhow::Result<Value> {
        let mut request = self
            .client
            .request(method.clone(), format!("http://{}{path}", self.gateway))
            .json(&body);
        if !self.token.is_empty() {
            request = request.bearer_auth(&self.token);
        }
        let answer = request.send().await?;
        let status = answer.status();
        let answer = answer.json().await?;
        ensure!(status.is_success(), "{method} {path}: {answer}");
        Ok(answer)
    }

    /// Posts a request whose response is read as it arrives.
    pub(crate) async fn stream(
        &self,
        path: &str,
        body: &Value,
    ) -> anyhow::Result<reqwest::Response> {
        let request = self.client.post(format!("http://{}{path}", self.gateway));
        Ok(request
            .bearer_auth(&self.token)
            .json(body)
            .send()
            .await?
            .error_for_status()?)
    }

    pub(crate) async fn delete(&self, path: &str) -> anyhow::Result<()> {
        let request = self.client.delete(format!("http://{}{path}", self.gateway));
        request
            .bearer_auth(&self.token)
            .send()
            .await?
            .error_for_status()?;
        Ok(())
    }

    /// Joins the table of a room returned by `POST /me/rooms`.
    pub(crate) async fn sit_down(&self, room: &Value) -> anyhow::Result<Socket> {
        let (id, invite) = room["id"]
            .as_str()
            .zip(room["invite"].as_str())
            .context("it is no new room")?;
        let url = format!(
            "ws://{}/ws/rooms/{id}?invite={invite}&token={}",
            self.gateway, self.token
        );
        let mut socket = Socket::connect(self.gateway, url.into_client_request()?).await?;
        socket.until("connection").await?;
        Ok(socket)
    }
}

/// Runs `one` `n` times, with limited concurrency.
pub(crate) async fn many<T, F>(n: usize, one: impl Fn(usize) -> F) -> anyhow::Result<Vec<T>>
where
    F: Future<Output = anyhow::Result<T>>,
{
    stream::iter(0..n)
        .map(one)
        .buffer_unordered(AT_ONCE)
        .try_collect()
        .await
}

pub(crate) type Request = tokio_tungstenite::tungstenite::handshake::client::Request;

/// A connection.
pub(crate) struct Socket(pub(crate) WebSocketStream<TcpStream>);

impl Socket {
    pub(crate) async fn connect(address: SocketAddr, request: Request) -> anyhow::Result<Self> {
        let stream = TcpStream::connect(address).await?;
        stream.set_nodelay(true)?;
        // By default each connection reserves 128 KiB, and zeroes it for each read.
        let config = WebSocketConfig::default().read_buffer_size(4_096);
        let (socket, _) =
            tokio_tungstenite::client_async_with_config(request, stream, Some(config)).await?;
        Ok(Self(socket))
    }

    pub(crate) async fn send(&mut self, text: String) -> anyhow::Result<()> {
        Ok(self.0.send(Message::text(text)).await?)
    }

    pub(crate) async fn next(&mut self) -> anyhow::Result<String> {
        loop {
            let next = tokio::time::timeout(TIMEOUT, self.0.next()).await;
            match next.context("no frame came")? {
                Some(Ok(Message::Text(text))) => return Ok(text.to_string()),
                Some(Ok(Message::Close(frame))) => bail!("the connection was closed: {frame:?}"),
                Some(Ok(_)) => {}
                Some(Err(error)) => return Err(error.into()),
                None => bail!("the connection ended"),
            }
        }
    }

    /// Waits for a frame of this type.
    pub(crate) async fn until(&mut self, kind: &str) -> anyhow::Result<()> {
        loop {
            let frame: Value = serde_json::from_str(&self.next().await?)?;
            match frame["type"].as_str() {
                Some(found) if found == kind => return Ok(()),
                Some("error") => bail!("told {frame}"),
                _ => {}
            }
        }
    }
}
