//! People who talk with characters.

use crate::api::Api;
use crate::wait::SOON;
use futures::{SinkExt, StreamExt};
use reqwest::Method;
use serde_json::{Value, json};
use tokio::net::TcpStream;
use tokio_tungstenite::tungstenite::Message;
use tokio_tungstenite::tungstenite::client::IntoClientRequest;
use tokio_tungstenite::{MaybeTlsStream, WebSocketStream};

/// Somebody who has signed in.
#[derive(Debug, Clone)]
pub struct Signed {
    /// Their sign-in name.
    pub username: String,
    /// Their access token.
    pub token: String,
}

impl Signed {
    pub const PASSWORD: &str = "a long walk by the sea 77";

    /// Creates an account and signs in to it.
    ///
    /// # Panics
    /// The server refuses.
    pub async fn up(api: &Api, username: &str) -> Self {
        let password = Self::PASSWORD;
        let payload = json!({ "username": username, "name": "Ann", "password": password });
        let request = api.request(Method::POST, "/register").json(&payload);
        Api::send(request).await.expect(201);
        let form = format!(
            "username={username}&password={}",
            password.replace(' ', "+")
        );
        let request = api
            .request(Method::POST, "/login")
            .header("content-type", "application/x-www-form-urlencoded")
            .body(form);
        let pair = Api::send(request).await.expect(200);
        let token = pair["access_token"].as_str().unwrap_or_default().to_owned();
        Self {
            username: username.to_owned(),
            token,
        }
    }

    /// The id of their account.
    ///
    /// # Panics
    /// They are not signed in.
    pub async fn id(&self, api: &Api) -> String {
        let me = self.get(api, "/me").await.expect(200);
        me["id"].as_str().unwrap_or_default().to_owned()
    }

    /// `GET`, as this person.
    pub async fn get(&self, api: &Api, path: &str) -> crate::Answer {
        let request = api.request(Method::GET, path).bearer_auth(&self.token);
        Api::send(request).await
    }
}

/// A connection.
pub struct Socket(WebSocketStream<MaybeTlsStream<TcpStream>>);

/// How a connection ended: its close code, if one was sent.
pub type Code = Option<u16>;

impl Socket {
    /// Connects to `/ws/{path}` of the server at `base`.
    ///
    /// # Errors
    /// The server is unreachable or refuses.
    pub async fn try_connect(base: &str, path: &str) -> anyhow::Result<Self> {
        Self::open(base, &format!("/ws/{path}")).await
    }

    /// Connects to any WebSocket of a server.
    ///
    /// # Errors
    /// The server is unreachable or refuses.
    pub async fn open(base: &str, path: &str) -> anyhow::Result<Self> {
        Self::open_with(base, path, &[]).await
    }

    /// Like [`Socket::open`], with additional headers, such as the cookie and origin that a page sends.
    ///
    /// # Errors
    /// The server is unreachable or refuses.
    pub async fn open_with(
        base: &str,
        path: &str,
        headers: &[(&'static str, &str)],
    ) -> anyhow::Result<Self> {
        let mut request =
            format!("{}{path}", base.replacen("http", "ws", 1)).into_client_request()?;
        for (name, value) in headers {
            request.headers_mut().insert(*name, value.parse()?);
        }
        let (socket, _) = tokio_tungstenite::connect_async(request).await?;
        Ok(Self(socket))
    }

    /// Connects.
    ///
    /// # Panics
    /// The server is unreachable or refuses.
    pub async fn connect(base: &str, path: &str) -> Self {
        let connected = Self::try_connect(base, path).await;
        connected.unwrap_or_else(|error| panic!("can't connect to /ws/{path}: {error:#}"))
    }

    /// Sends a text as it is.
    ///
    /// # Errors
    /// The connection is gone.
    pub async fn send(&mut self, text: String) -> anyhow::Result<()> {
        Ok(self.0.send(Message::text(text)).await?)
    }

    /// Says a line.
    ///
    /// # Errors
    /// The connection is gone.
    pub async fn say(&mut self, content: &str) -> anyhow::Result<()> {
        self.send(json!({ "content": content }).to_string()).await
    }

    /// The next frame, or how the connection ended.
    ///
    /// # Panics
    /// Nothing arrives in time, or the frame is not JSON.
    pub async fn next(&mut self) -> Result<Value, Code> {
        // Pings don't extend the deadline. It is long because the server may be recovering from a kill.
        let deadline = tokio::time::Instant::now() + 3 * SOON;
        loop {
            let next = tokio::time::timeout_at(deadline, self.0.next()).await;
            let frame = next.unwrap_or_else(|_| panic!("no frame came"));
            match frame {
                Some(Ok(Message::Text(text))) => {
                    let frame = serde_json::from_str(&text);
                    return Ok(frame.unwrap_or_else(|e| panic!("not JSON ({e}): {text}")));
                }
                Some(Ok(Message::Close(frame))) => {
                    return Err(frame.map(|frame| frame.code.into()));
                }
                Some(Ok(_)) => {}
                Some(Err(_)) | None => return Err(None),
            }
        }
    }

    /// The next frame of this `type`; others before it are skipped.
    ///
    /// # Panics
    /// The connection ends first, or nothing arrives in time.
    pub async fn until(&mut self, kind: &str) -> Value {
        loop {
            match self.next().await {
                Ok(frame) if frame["type"] == kind => return frame,
                Ok(_) => {}
                Err(code) => panic!("the connection ended ({code:?}) before '{kind}'"),
            }
        }
    }

    /// How the connection ends; frames before that are skipped.
    ///
    /// # Panics
    /// It does not end in time.
    pub async fn end(&mut self) -> Code {
        loop {
            if let Err(code) = self.next().await {
                return code;
            }
        }
    }
}
