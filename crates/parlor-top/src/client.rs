//! Polls a server and follows its events, reconnecting automatically when it comes back.

use super::board::{BoardQuery, ServerUpdate};
use super::data::{
    CharacterRow, ConversationRow, MessageRow, PaneResult, PaneRows, RefusalReason, ResidentRow,
    RoleRow, RowList, WorldRow, WorldSnapshot, cast_as_residents,
};
use super::panes::Tab;
use anyhow::{Context, bail};
use futures::StreamExt;
use parlor_console::sse::{self, SseEvent};
use parlor_model::text::server_url::redact;
use reqwest::{Client, Response, Url};
use serde::de::DeserializeOwned;
use std::error::Error;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::{mpsc, watch};

/// How often the figures are polled.
const POLL_EVERY: Duration = Duration::from_secs(1);
/// How long an answer may take.
const ANSWER_TIME_MAX: Duration = Duration::from_secs(10);
/// How long a live stream may be silent; the server sends something every 15 seconds.
const SILENCE_MAX: Duration = Duration::from_secs(40);
/// Items per page of a list.
const PAGE_SIZE: usize = 200;
/// The maximum number of rows that are requested for the visible pane.
const ROWS_MAX: usize = 1_000;
/// How many closed conversations are shown below the active ones.
const CLOSED_MAX: usize = 50;
/// Earlier lines fetched on starting to follow a conversation.
const EARLIER_LINES: u64 = 300;

enum RequestError {
    /// The server is unavailable.
    Unavailable(String),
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
            .with_context(|| {
                format!(
                    "'{url}' is not a URL like http://127.0.0.1:8000",
                    url = redact(url)
                )
            })?;
        let client = parlor_console::http::client_for(url)
            .connect_timeout(ANSWER_TIME_MAX)
            .read_timeout(SILENCE_MAX)
            .build()?;
        Ok(Self { client, base })
    }

    /// Checks that the server answers and has this world.
    pub(super) async fn check_reachable(&self, world: Option<&str>) -> anyhow::Result<()> {
        let path = world.map_or("api/worlds".to_owned(), |name| format!("api/worlds/{name}"));
        match self.get_json::<serde_json::Value>(&path, &[]).await {
            Ok(_) => Ok(()),
            Err(RequestError::Refused(reason)) => bail!("{reason}"),
            Err(RequestError::Unavailable(reason)) => bail!(
                "no server answers at {}: start one with `parlor up` ({reason})",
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
            let query = queries.borrow_and_update().clone();
            let update = match self.fetch_snapshot(&query).await {
                Ok(figures) => ServerUpdate::Figures(Box::new(figures)),
                Err(RequestError::Unavailable(why) | RequestError::Refused(why)) => {
                    ServerUpdate::Away(why)
                }
            };
            if updates.send(update).await.is_err() {
                return;
            }
            tokio::select! {
                () = tokio::time::sleep(POLL_EVERY) => {}
                changed = queries.changed() => if changed.is_err() { return },
            }
        }
    }

    /// Fetches everything that the screen shows of the queried world.
    async fn fetch_snapshot(&self, board: &BoardQuery) -> RequestResult<WorldSnapshot> {
        let (names, world) = self.fetch_worlds(board.world.as_deref()).await?;

        let mut figures = WorldSnapshot {
            worlds: names,
            ..WorldSnapshot::default()
        };
        let roles = self.list::<RoleRow>("api/roles", &[], PAGE_SIZE).await;
        figures.roles = into_pane_result(roles)?;

        if !world.is_open() {
            let reason = "people sign in to this world; only its roles are shown here".to_owned();
            figures.inboxes = Some(Err(reason.clone()));
            figures.people = Some(Err(reason.clone()));
            figures.conversations = Some(Err(reason));
            figures.world = world;
            return Ok(figures);
        }

        let world_query = [("world", world.name.as_str())];
        figures.stats = Some(self.get_json("api/stats", &world_query).await?);
        // Inbox depths are recorded even while another pane is shown.
        let inboxes = self
            .list(
                "api/bus/inboxes",
                &world_query,
                rows_max(board, Tab::Inboxes),
            )
            .await;
        figures.inboxes = into_pane_result(inboxes)?;
        figures.conversations = into_pane_result(
            self.conversations(&world, board.participant.as_deref())
                .await,
        )?;
        figures.people = into_pane_result(self.people(&world, board, &figures).await)?;
        figures.world = world;
        Ok(figures)
    }

    /// The names of all worlds, and the row of the `wanted` one, or of the first if none is wanted.
    async fn fetch_worlds(&self, wanted: Option<&str>) -> RequestResult<(Vec<String>, WorldRow)> {
        let worlds: RowList<WorldRow> = self.get_json("api/worlds", &[]).await?;
        let names = worlds
            .items
            .iter()
            .map(|world| world.name.clone())
            .collect();
        let mut worlds = worlds.items.into_iter();
        let world = match wanted {
            Some(name) => worlds.find(|world| world.name == name),
            None => worlds.next(),
        };
        let world = world
            .ok_or_else(|| RequestError::Refused("this world is no longer there".to_owned()))?;
        Ok((names, world))
    }

    /// Lists conversations: first the active ones, which are counted, then the latest closed ones.
    async fn conversations(
        &self,
        world: &WorldRow,
        participant: Option<&str>,
    ) -> RequestResult<PaneRows<ConversationRow>> {
        let path = format!("api/worlds/{}/conversations", world.name);
        let mut conversations: PaneRows<ConversationRow> = self
            .list(&path, &conversation_query("ACTIVE", participant), PAGE_SIZE)
            .await?;
        // A feed never ends, and is not a conversation between anyone.
        conversations
            .items
            .retain(|conversation| conversation.kind != "feed");
        conversations.count = conversations.items.len();
        let closed: PaneRows<ConversationRow> = self
            .list(
                &path,
                &conversation_query("CLOSED", participant),
                CLOSED_MAX,
            )
            .await?;
        conversations.items.extend(closed.items);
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
            let characters: RowList<CharacterRow> = self.get_json(&path, &[]).await?;
            let items = cast_as_residents(
                &world.name,
                characters.items,
                items(&figures.inboxes),
                items(&figures.conversations),
                items(&figures.roles),
            );
            return Ok(PaneRows {
                count: items.len(),
                has_more: false,
                items,
            });
        }

        self.bots(world, board).await
    }

    /// Lists the bots in a world's directory: its first pages, and any later bots whose name has the filter's prefix.
    async fn bots(
        &self,
        world: &WorldRow,
        board: &BoardQuery,
    ) -> RequestResult<PaneRows<ResidentRow>> {
        let world_parameter = ("world", world.name.as_str());
        let items_max = rows_max(board, Tab::People);
        let mut bots: PaneRows<ResidentRow> = self
            .list("api/directory", &[world_parameter], items_max)
            .await?;
        if bots.count > bots.items.len() && !board.name_prefix.is_empty() {
            // Bots beyond the first pages are found by the server, by name prefix.
            let query = [world_parameter, ("name", board.name_prefix.trim())];
            let matching: PaneRows<ResidentRow> =
                self.list("api/directory", &query, PAGE_SIZE).await?;
            // The directory is sorted by name, so matches up to the last listed name are in the list already.
            let last_listed_name = bots.items.last().map(|bot| bot.name.clone());
            bots.items.extend(
                matching
                    .items
                    .into_iter()
                    .filter(|bot| Some(&bot.name) > last_listed_name.as_ref()),
            );
        }
        Ok(bots)
    }

    /// Sends the lines of whichever conversation the current query follows.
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
                while let Err(RequestError::Unavailable(why) | RequestError::Refused(why)) =
                    self.listen(conversation, updates).await
                {
                    // If the receiver is gone the user has quit, and this task ends too.
                    let _ = updates
                        .send(ServerUpdate::Interrupted(conversation.clone(), why))
                        .await;
                    tokio::time::sleep(POLL_EVERY).await;
                }
                // The conversation is over, so there is nothing to do until the user follows another one.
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
        let conversation: ConversationRow = self
            .get_json(&format!("api/conversations/{id}"), &[])
            .await?;
        let after = conversation
            .exchanges
            .saturating_sub(EARLIER_LINES)
            .to_string();
        let path = format!("api/conversations/{id}/messages");
        let query = [("after", after.as_str())];
        let earlier_lines: PaneRows<MessageRow> = self.list(&path, &query, ROWS_MAX).await?;
        send(
            updates,
            ServerUpdate::Lines(id.to_owned(), earlier_lines.items),
        )
        .await?;
        if !conversation.is_active() {
            return send(updates, ServerUpdate::Ended(id.to_owned())).await;
        }

        forward_events(id, stream, updates).await
    }

    /// Fetches up to `items_max` items of a list, page by page.
    async fn list<T: DeserializeOwned>(
        &self,
        path: &str,
        query: &[(&str, &str)],
        items_max: usize,
    ) -> RequestResult<PaneRows<T>> {
        let limit = items_max.min(PAGE_SIZE).to_string();
        let mut items = Vec::new();
        let mut cursor: Option<String> = None;
        loop {
            let mut query = query.to_vec();
            query.push(("limit", limit.as_str()));
            if let Some(cursor) = &cursor {
                // On later pages, the cursor replaces the starting position.
                query.retain(|(key, _)| *key != "after");
                query.push(("cursor", cursor.as_str()));
            }
            let list: RowList<T> = self.get_json(path, &query).await?;
            items.extend(list.items);
            cursor = list.next_cursor;
            if cursor.is_none() || items.len() >= items_max {
                return Ok(PaneRows {
                    count: list.count.unwrap_or(items.len()),
                    has_more: cursor.is_some() && list.count.is_none(),
                    items,
                });
            }
        }
    }

    async fn get_json<T: DeserializeOwned>(
        &self,
        path: &str,
        query: &[(&str, &str)],
    ) -> RequestResult<T> {
        let answer = async {
            self.get(path, query)
                .await?
                .json()
                .await
                .map_err(unavailable_error)
        };
        tokio::time::timeout(ANSWER_TIME_MAX, answer)
            .await
            .unwrap_or_else(|_| {
                Err(RequestError::Unavailable(
                    "the server takes too long".to_owned(),
                ))
            })
    }

    async fn get(&self, path: &str, query: &[(&str, &str)]) -> RequestResult<Response> {
        let url = self
            .base
            .join(path)
            .map_err(|error| RequestError::Refused(error.to_string()))?;
        let request = self.client.get(url).query(query);
        let answer = request.send().await.map_err(unavailable_error)?;
        if answer.status().is_success() {
            return Ok(answer);
        }

        let status = answer.status();
        let problem: serde_json::Value = answer.json().await.unwrap_or_default();
        let reason = problem["detail"]
            .as_str()
            .map_or_else(|| format!("the server says {status}"), str::to_owned);
        Err(if status.is_server_error() {
            RequestError::Unavailable(reason)
        } else {
            RequestError::Refused(reason)
        })
    }
}

/// Sends an update for each event of the conversation `id` in `stream`, until the conversation is over. Fails if the
/// stream ends before that.
async fn forward_events(
    id: &str,
    stream: Response,
    updates: &mpsc::Sender<ServerUpdate>,
) -> RequestResult<()> {
    let mut events = sse::events(stream);
    while let Some(event) = events.next().await {
        let event = event.map_err(|error| RequestError::Unavailable(error.to_string()))?;
        if let Some(update) = update_of(id, &event) {
            let is_over = matches!(update, ServerUpdate::Ended(_));
            send(updates, update).await?;
            if is_over {
                return Ok(());
            }
        }
    }
    Err(RequestError::Unavailable(
        "the server ended the stream".to_owned(),
    ))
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
            let message = serde_json::from_str(&event.data).ok()?;
            Some(ServerUpdate::Lines(id.to_owned(), vec![message]))
        }
        "conversation.closed" => Some(ServerUpdate::Ended(id.to_owned())),
        _ => None,
    }
}

async fn send(updates: &mpsc::Sender<ServerUpdate>, update: ServerUpdate) -> RequestResult<()> {
    updates
        .send(update)
        .await
        .map_err(|_| RequestError::Unavailable("nobody listens any more".to_owned()))
}

/// Treats a refusal as an answer to show; only an unavailable server is an error.
fn into_pane_result<T>(result: RequestResult<PaneRows<T>>) -> RequestResult<PaneResult<T>> {
    match result {
        Ok(list) => Ok(Some(Ok(Arc::new(list)))),
        Err(RequestError::Refused(reason)) => Ok(Some(Err(reason))),
        Err(error) => Err(error),
    }
}

fn items<T>(answer: &PaneResult<T>) -> &[T] {
    match answer {
        Some(Ok(list)) => &list.items,
        _ => &[],
    }
}

/// Reports the root cause: "connection refused" says more than "error sending request".
fn unavailable_error(error: reqwest::Error) -> RequestError {
    let error = error.without_url();
    let mut cause: &dyn Error = &error;
    while let Some(deeper) = cause.source() {
        cause = deeper;
    }
    RequestError::Unavailable(cause.to_string())
}
