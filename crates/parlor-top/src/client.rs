//! Polls a server and follows its events, reconnecting automatically when it comes back.

use super::board::{BoardQuery, ServerUpdate};
use super::data::{
    CharacterRow, ConversationRow, MessageRow, PaneResult, PaneRows, RefusalReason, ResidentRow,
    RoleRow, RowList, WorldRow, WorldSnapshot, cast,
};
use super::panes::Tab;
use anyhow::{Context, bail};
use futures::StreamExt;
use parlor_console::sse::{SseEvent, SseParser};
use reqwest::{Client, Response, Url};
use serde::de::DeserializeOwned;
use std::error::Error;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::{mpsc, watch};

/// How often the figures are polled.
const EVERY: Duration = Duration::from_secs(1);
/// How long an answer may take.
const ANSWER_TIME_MAX: Duration = Duration::from_secs(10);
/// How long a live stream may be silent; the server sends something every 15 seconds.
const SILENCE_MAX: Duration = Duration::from_secs(40);
/// Items per page of a list.
const PAGE_SIZE: usize = 200;
/// Most rows requested for the visible pane.
const ROWS_MAX: usize = 1_000;
/// How many closed conversations are shown below the active ones.
const CLOSED_MAX: usize = 50;
/// Earlier lines fetched on starting to follow a conversation.
const EARLIER_LINES: u64 = 300;

enum RequestError {
    /// The server is unavailable.
    Away(String),
    Refused(RefusalReason),
}

type RequestResult<T> = Result<T, RequestError>;

pub(super) struct ApiClient {
    client: Client,
    base: Url,
}

impl ApiClient {
    pub(super) fn new(url: &str) -> anyhow::Result<Self> {
        // The trailing slash keeps the whole base path when another path is joined to it.
        let base = Url::parse(&format!("{}/", url.trim_end_matches('/')))
            .ok()
            .filter(|base| matches!(base.scheme(), "http" | "https"))
            .with_context(|| format!("'{url}' is not a URL like http://127.0.0.1:8000"))?;
        let client = parlor_console::http::client_for(url)
            .connect_timeout(ANSWER_TIME_MAX)
            .read_timeout(SILENCE_MAX)
            .build()?;
        Ok(Self { client, base })
    }

    /// Checks that the server answers and has this world.
    pub(super) async fn reach(&self, world: Option<&str>) -> anyhow::Result<()> {
        let path = world.map_or("api/worlds".to_owned(), |name| format!("api/worlds/{name}"));
        match self.ask::<serde_json::Value>(&path, &[]).await {
            Ok(_) => Ok(()),
            Err(RequestError::Refused(why)) => bail!("{why}"),
            Err(RequestError::Away(why)) => bail!(
                "no server answers at {}: start one with `parlor up` ({why})",
                self.base
            ),
        }
    }

    /// Sends updates for the current query, indefinitely.
    pub(super) async fn follow(
        &self,
        queries: watch::Receiver<BoardQuery>,
        updates: mpsc::Sender<ServerUpdate>,
    ) {
        tokio::join!(
            self.poll_figures(queries.clone(), &updates),
            self.follow_lines(queries, &updates)
        );
    }

    async fn poll_figures(
        &self,
        mut queries: watch::Receiver<BoardQuery>,
        updates: &mpsc::Sender<ServerUpdate>,
    ) {
        loop {
            let board = queries.borrow_and_update().clone();
            let update = match self.figures(&board).await {
                Ok(figures) => ServerUpdate::Figures(Box::new(figures)),
                Err(RequestError::Away(why) | RequestError::Refused(why)) => {
                    ServerUpdate::Away(why)
                }
            };
            if updates.send(update).await.is_err() {
                return;
            }
            tokio::select! {
                () = tokio::time::sleep(EVERY) => {}
                changed = queries.changed() => if changed.is_err() { return },
            }
        }
    }

    async fn figures(&self, board: &BoardQuery) -> RequestResult<WorldSnapshot> {
        let worlds: RowList<WorldRow> = self.ask("api/worlds", &[]).await?;
        let names = worlds
            .items
            .iter()
            .map(|world| world.name.clone())
            .collect();
        let mut worlds = worlds.items.into_iter();
        let world = match &board.world {
            Some(name) => worlds.find(|world| world.name == *name),
            None => worlds.next(),
        };
        let world = world
            .ok_or_else(|| RequestError::Refused("this world is no longer there".to_owned()))?;

        let mut figures = WorldSnapshot {
            worlds: names,
            ..WorldSnapshot::default()
        };
        let roles = self.list::<RoleRow>("api/roles", &[], PAGE_SIZE).await;
        figures.roles = answer(roles)?;

        if !world.is_open() {
            let why = "people sign in to this world; only its roles are shown here".to_owned();
            figures.inboxes = Some(Err(why.clone()));
            figures.people = Some(Err(why.clone()));
            figures.conversations = Some(Err(why));
            figures.world = world;
            return Ok(figures);
        }

        let of_world = [("world", world.name.as_str())];
        figures.stats = Some(self.ask("api/stats", &of_world).await?);
        // Inbox depths are recorded even while another pane is shown.
        let inboxes = self
            .list("api/bus/inboxes", &of_world, rows_max(board, Tab::Inboxes))
            .await;
        figures.inboxes = answer(inboxes)?;
        figures.conversations = answer(self.conversations(&world, board.with.as_deref()).await)?;
        figures.people = answer(self.people(&world, board, &figures).await)?;
        figures.world = world;
        Ok(figures)
    }

    /// Lists conversations: first the active ones, which are counted, then the latest closed ones.
    async fn conversations(
        &self,
        world: &WorldRow,
        with: Option<&str>,
    ) -> RequestResult<PaneRows<ConversationRow>> {
        let path = format!("api/worlds/{}/conversations", world.name);
        let mut conversations: PaneRows<ConversationRow> = self
            .list(&path, &conversation_query("ACTIVE", with), PAGE_SIZE)
            .await?;
        // A feed never ends, and is not a conversation between anyone.
        conversations
            .items
            .retain(|conversation| conversation.kind != "feed");
        conversations.count = conversations.items.len();
        let over: PaneRows<ConversationRow> = self
            .list(&path, &conversation_query("CLOSED", with), CLOSED_MAX)
            .await?;
        conversations.items.extend(over.items);
        Ok(conversations)
    }

    /// Lists the residents of a world: the bots in its directory, or else its cast.
    async fn people(
        &self,
        world: &WorldRow,
        board: &BoardQuery,
        figures: &WorldSnapshot,
    ) -> RequestResult<PaneRows<ResidentRow>> {
        if !world.has_bots() {
            let path = format!("api/worlds/{}/characters", world.name);
            let characters: RowList<CharacterRow> = self.ask(&path, &[]).await?;
            let items = cast(
                &world.name,
                characters.items,
                items(&figures.inboxes),
                items(&figures.conversations),
                items(&figures.roles),
            );
            return Ok(PaneRows {
                count: items.len(),
                more: false,
                items,
            });
        }

        let of_world = ("world", world.name.as_str());
        let most = rows_max(board, Tab::People);
        let mut bots: PaneRows<ResidentRow> = self.list("api/directory", &[of_world], most).await?;
        if bots.count > bots.items.len() && !board.named.is_empty() {
            // Bots beyond the first pages are found by the server, by name prefix.
            let query = [of_world, ("name", board.named.trim())];
            let named: PaneRows<ResidentRow> =
                self.list("api/directory", &query, PAGE_SIZE).await?;
            let known = bots.items.last().map(|bot| bot.name.clone());
            bots.items.extend(
                named
                    .items
                    .into_iter()
                    .filter(|bot| Some(&bot.name) > known.as_ref()),
            );
        }
        Ok(bots)
    }

    async fn follow_lines(
        &self,
        mut queries: watch::Receiver<BoardQuery>,
        updates: &mpsc::Sender<ServerUpdate>,
    ) {
        loop {
            let conversation = queries.borrow_and_update().followed.clone();
            let switched = queries.wait_for(|query| query.followed != conversation);
            let listening = async {
                let Some(conversation) = &conversation else {
                    return std::future::pending().await;
                };
                // After a disconnection, the lines said in the meantime are fetched.
                while let Err(RequestError::Away(why) | RequestError::Refused(why)) =
                    self.listen(conversation, updates).await
                {
                    // If the receiver is gone the user has quit, and this task ends too.
                    let _ = updates
                        .send(ServerUpdate::Interrupted(conversation.clone(), why))
                        .await;
                    tokio::time::sleep(EVERY).await;
                }
                std::future::pending::<()>().await;
            };
            tokio::select! {
                moved = switched => if moved.is_err() { return },
                () = listening => {}
            }
        }
    }

    /// Sends the lines of a conversation until it is over.
    async fn listen(&self, id: &str, updates: &mpsc::Sender<ServerUpdate>) -> RequestResult<()> {
        // Subscribe first, then fetch the earlier lines, so that none is missed in between.
        let stream = self.get("api/events", &[("conversation", id)]).await?;
        let conversation: ConversationRow =
            self.ask(&format!("api/conversations/{id}"), &[]).await?;
        let after = conversation
            .exchanges
            .saturating_sub(EARLIER_LINES)
            .to_string();
        let path = format!("api/conversations/{id}/messages");
        let query = [("after", after.as_str())];
        let before: PaneRows<MessageRow> = self.list(&path, &query, ROWS_MAX).await?;
        send(updates, ServerUpdate::Said(id.to_owned(), before.items)).await?;
        if !conversation.goes_on() {
            return send(updates, ServerUpdate::Over(id.to_owned())).await;
        }

        let mut bytes = stream.bytes_stream();
        let mut parser = SseParser::default();
        while let Some(chunk) = bytes.next().await {
            let events = parser.feed(&chunk.map_err(away)?);
            for event in events.map_err(|error| RequestError::Away(error.to_string()))? {
                if let Some(update) = update_of(id, &event) {
                    let over = matches!(update, ServerUpdate::Over(_));
                    send(updates, update).await?;
                    if over {
                        return Ok(());
                    }
                }
            }
        }
        Err(RequestError::Away("the server ended the stream".to_owned()))
    }

    /// Fetches up to `most` items of a list, page by page.
    async fn list<T: DeserializeOwned>(
        &self,
        path: &str,
        query: &[(&str, &str)],
        most: usize,
    ) -> RequestResult<PaneRows<T>> {
        let limit = most.min(PAGE_SIZE).to_string();
        let mut items = Vec::new();
        let mut cursor: Option<String> = None;
        loop {
            let mut query = query.to_vec();
            query.push(("limit", limit.as_str()));
            if let Some(cursor) = &cursor {
                query.retain(|(key, _)| *key != "after");
                query.push(("cursor", cursor.as_str()));
            }
            let list: RowList<T> = self.ask(path, &query).await?;
            items.extend(list.items);
            cursor = list.next_cursor;
            if cursor.is_none() || items.len() >= most {
                return Ok(PaneRows {
                    count: list.count.unwrap_or(items.len()),
                    more: cursor.is_some() && list.count.is_none(),
                    items,
                });
            }
        }
    }

    async fn ask<T: DeserializeOwned>(
        &self,
        path: &str,
        query: &[(&str, &str)],
    ) -> RequestResult<T> {
        let answer = async { self.get(path, query).await?.json().await.map_err(away) };
        tokio::time::timeout(ANSWER_TIME_MAX, answer)
            .await
            .unwrap_or_else(|_| Err(RequestError::Away("the server takes too long".to_owned())))
    }

    async fn get(&self, path: &str, query: &[(&str, &str)]) -> RequestResult<Response> {
        let url = self
            .base
            .join(path)
            .map_err(|error| RequestError::Refused(error.to_string()))?;
        let request = self.client.get(url).query(query);
        let answer = request.send().await.map_err(away)?;
        if answer.status().is_success() {
            return Ok(answer);
        }

        let status = answer.status();
        let problem: serde_json::Value = answer.json().await.unwrap_or_default();
        let why = problem["detail"]
            .as_str()
            .map_or_else(|| format!("the server says {status}"), str::to_owned);
        Err(if status.is_server_error() {
            RequestError::Away(why)
        } else {
            RequestError::Refused(why)
        })
    }
}

fn conversation_query<'a>(
    status: &'a str,
    participant: Option<&'a str>,
) -> Vec<(&'static str, &'a str)> {
    let mut query = vec![("status", status)];
    query.extend(participant.map(|name| ("participant", name)));
    query
}

fn rows_max(board: &BoardQuery, pane: Tab) -> usize {
    if board.tab == pane {
        ROWS_MAX
    } else {
        PAGE_SIZE
    }
}

/// Converts an event of the followed conversation into an update.
fn update_of(id: &str, event: &SseEvent) -> Option<ServerUpdate> {
    match event.kind.as_str() {
        "message" => {
            let said = serde_json::from_str(&event.data).ok()?;
            Some(ServerUpdate::Said(id.to_owned(), vec![said]))
        }
        "conversation.closed" => Some(ServerUpdate::Over(id.to_owned())),
        _ => None,
    }
}

async fn send(updates: &mpsc::Sender<ServerUpdate>, what: ServerUpdate) -> RequestResult<()> {
    updates
        .send(what)
        .await
        .map_err(|_| RequestError::Away("nobody listens any more".to_owned()))
}

/// Treats a refusal as an answer to show; only an unavailable server is an error.
fn answer<T>(asked: RequestResult<PaneRows<T>>) -> RequestResult<PaneResult<T>> {
    match asked {
        Ok(list) => Ok(Some(Ok(Arc::new(list)))),
        Err(RequestError::Refused(why)) => Ok(Some(Err(why))),
        Err(away) => Err(away),
    }
}

fn items<T>(answer: &PaneResult<T>) -> &[T] {
    match answer {
        Some(Ok(list)) => &list.items,
        _ => &[],
    }
}

/// Reports the root cause: "connection refused" says more than "error sending request".
fn away(error: reqwest::Error) -> RequestError {
    let error = error.without_url();
    let mut cause: &dyn Error = &error;
    while let Some(deeper) = cause.source() {
        cause = deeper;
    }
    RequestError::Away(cause.to_string())
}
