//! `GET /ws/rooms/{id}`: one connection to a room, from the first frame to the last.

mod frames;

use self::frames::{RoomClientFrame, RoomFrame, failure, read};
use crate::api::rooms::json::RoomMemberShape;
use crate::auth::{Person, SignInEnd};
use crate::extract::{Path, Query};
use crate::problem::Problem;
use crate::state::AppState;
use crate::ws::frame::ServerFrame;
use crate::ws::handshake;
use crate::ws::socket::{CloseReason, Ending, Incoming, TimedSocket, close};
use axum::Router;
use axum::extract::State;
use axum::extract::ws::rejection::WebSocketUpgradeRejection;
use axum::extract::ws::{WebSocket, WebSocketUpgrade};
use axum::http::{HeaderMap, Method};
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use parlor_model::crisis::HelpThrottle;
use parlor_model::room::{NamedRoomLine, Room};
use parlor_model::{ConversationId, Slug};
use parlor_ports::chat::{ChatError, Visitor};
use parlor_ports::rooms::{LastLine, RoomApi, RoomError};
use parlor_ports::talk::command::TalkOutcome;
use parlor_ports::talk::connection::{MissedLines, TalkConnection, TalkSlot, TalkUpdate};
use parlor_ports::usage::count_crisis_help;
use serde::Deserialize;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::{Instant, timeout_at};

const ROUTE: &str = "/ws/rooms/{id}";
/// A connection that the room had given up is confirmed once nothing has come in for this long. By then a `leave`, or
/// the connection's end, that waited for a frozen process has been read.
const CONFIRM_AFTER: Duration = Duration::from_millis(250);

pub(crate) fn router(app: AppState) -> Router {
    Router::new().route(ROUTE, get(enter)).with_state(app)
}

#[derive(Debug, Deserialize)]
struct RoomQuery {
    token: Option<String>,
    after: Option<String>,
    stream: Option<String>,
    invite: Option<String>,
    /// Accepted because chat clients send it, but a room has only one set of frames.
    #[serde(rename = "frames")]
    _frames: Option<String>,
}

async fn enter(
    State(app): State<AppState>,
    Path(id): Path<String>,
    Query(query): Query<RoomQuery>,
    method: Method,
    headers: HeaderMap,
    upgrade: Result<WebSocketUpgrade, WebSocketUpgradeRejection>,
) -> Response {
    let Ok(upgrade) = upgrade else {
        return Problem::websocket_required().into_response();
    };
    let token = query.token.as_deref();
    let person = handshake::person(&app.auth, ROUTE, (&method, &headers), token).await;
    let limits = app.limits;
    handshake::bounded(upgrade, limits.text_bytes_max).on_upgrade(move |socket| async move {
        match (person, id.parse(), app.rooms.clone()) {
            (Ok(person), Ok(id), Some(rooms)) => {
                serve(app, rooms, socket, person, (id, query)).await
            }
            (person, ..) => {
                let reason = person.err().unwrap_or(CloseReason::NO_ROOM);
                close(socket, reason, limits.chat.send_time_max).await
            }
        }
    })
}

async fn serve(
    app: AppState,
    rooms: Arc<dyn RoomApi>,
    socket: WebSocket,
    person: Person,
    (id, query): (ConversationId, RoomQuery),
) {
    let limits = app.limits.chat;
    let signed_in = app.auth.watch(&person);
    let connecting = async {
        let visitor = app.visitor(&person).await?;
        if let Some(invitation) = &query.invite {
            rooms.accept(&visitor, invitation).await?;
        }
        let after = query.after.as_deref().map(last_line);
        let pieces = matches!(query.stream.as_deref(), Some("1" | "true"));
        let connection = rooms.connect(&visitor, id, after, pieces).await;
        connection.map(|connection| (visitor, connection))
    };
    let (visitor, connection) = match Box::pin(connecting).await {
        Ok(connection) => connection,
        Err(error) => return close(socket, refusal(error), limits.send_time_max).await,
    };
    let mut client = RoomClient {
        socket: TimedSocket::new(socket, limits),
        slot: connection.slot,
        visitor,
        world: connection.room.world.clone(),
        help_shown: HelpThrottle::default(),
        last: connection.room.state.lines,
        confirm_at: None,
        app,
        rooms,
    };
    let (resumed, signed_out) = (query.after.is_some(), signed_in.ended());
    let ended = client.talk(connection, &person, resumed, signed_out).await;
    client.rooms.disconnect(client.slot).await;
    client.socket.end(ended).await;
}

/// Parses `after` as an id or an order. Anything else matches no line of the room.
fn last_line(after: &str) -> LastLine {
    match after.parse() {
        Ok(id) => LastLine::Id(id),
        Err(_) => LastLine::Order(after.parse().unwrap_or(0)),
    }
}

fn refusal(error: RoomError) -> CloseReason {
    match error {
        RoomError::Full(_)
        | RoomError::TooManyRooms
        | RoomError::Chat(ChatError::Full(_) | ChatError::TooFast(_)) => CloseReason::FULL,
        RoomError::Chat(ChatError::NoAccount | ChatError::AccountRequired) => CloseReason::NOBODY,
        RoomError::Chat(ChatError::Port(error)) => CloseReason::of(&error),
        _ => CloseReason::NO_ROOM,
    }
}

/// A socket, and a record of what has been sent on it.
struct RoomClient {
    app: AppState,
    rooms: Arc<dyn RoomApi>,
    socket: TimedSocket,
    slot: TalkSlot,
    visitor: Visitor,
    world: Slug,
    help_shown: HelpThrottle,
    /// The order of the latest line that was sent or skipped.
    last: u32,
    /// Set while lines are withheld.
    confirm_at: Option<Instant>,
}

/// The next event on the socket; `None` if there is none until `deadline`. Cancel-safe.
async fn next_until(
    socket: &mut TimedSocket,
    deadline: Option<Instant>,
) -> Result<Option<Incoming>, Ending> {
    match deadline {
        Some(deadline) => Box::pin(timeout_at(deadline, socket.next()))
            .await
            .ok()
            .transpose(),
        None => socket.next().await.map(Some),
    }
}

impl RoomClient {
    /// Runs until there is a reason to close the connection.
    async fn talk(
        &mut self,
        connection: TalkConnection,
        person: &Person,
        resumed: bool,
        signed_out: impl Future<Output = SignInEnd>,
    ) -> Result<(), Ending> {
        let (room, mut updates) = (connection.room, connection.updates);
        let greeting = RoomFrame::Connection {
            message: "Connected to room",
            title: &room.state.title,
            you: self.slot.seat,
            members: RoomMemberShape::all(&room),
            username: person.username.as_str(),
            resumed,
            timestamp: self.app.clock.now(),
        };
        self.send(&greeting).await?;
        Box::pin(self.send_missed(&room, connection.missed)).await?;
        drop(room);
        let shutdown = self.app.shutdown.clone();
        tokio::pin!(signed_out);
        loop {
            tokio::select! {
                () = shutdown.cancelled() => return Err(Some(CloseReason::LEAVING)),
                end = &mut signed_out => return Err(Some(end.into())),
                update = updates.recv() => self.send_update(update.ok_or(CloseReason::SLOW)?).await?,
                incoming = next_until(&mut self.socket, self.confirm_at) => match incoming? {
                    Some(Incoming::Text(text)) => {
                        // Flush pending updates first, so that a client that sends a lot isn't mistaken for a slow
                        // reader.
                        while let Ok(update) = updates.try_recv() {
                            self.send_update(update).await?;
                        }
                        Box::pin(self.handle_frame(&text)).await?;
                        self.confirm_at = self.confirm_at.map(|_| Instant::now() + CONFIRM_AFTER);
                    }
                    Some(Incoming::PingDue) => self.socket.ping().await?,
                    None => self.confirm().await,
                },
            }
        }
    }

    async fn confirm(&mut self) {
        self.confirm_at = None;
        if let Err(error) = self.rooms.confirm(self.slot).await {
            tracing::debug!(%error, room = %self.slot.talk, "missed lines can't be sent yet");
            self.confirm_at = Some(Instant::now() + CONFIRM_AFTER);
        }
    }

    async fn send_missed(&mut self, room: &Room, missed: MissedLines) -> Result<(), Ending> {
        let mut earlier = missed.earlier;
        while let Some(mut filter) = earlier.take() {
            let piece = self.app.store.room_lines(filter).await;
            for line in piece.map_err(|error| CloseReason::of(&error))? {
                filter.after = line.order;
                earlier = Some(filter);
                self.send_line(room.named(line), RoomFrame::line).await?;
            }
        }
        for line in missed.latest {
            self.send_line(line, RoomFrame::line).await?;
        }
        Ok(())
    }

    async fn handle_frame(&mut self, text: &str) -> Result<(), Ending> {
        let (options, slot) = (&self.app.options, self.slot);
        let frame = match read(text, options.limits.text_bytes_max, &*options.ids) {
            Ok(frame) => frame,
            Err(mistake) => return self.socket.refuse(ServerFrame::from(mistake).text()).await,
        };
        self.socket.understood();
        let (rooms, session_id) = (&self.rooms, slot.talk);
        let done = match frame {
            RoomClientFrame::Line(line) => rooms.say(slot, line).await,
            RoomClientFrame::Command(command) => {
                let done = rooms.command(slot.account, slot.talk, command).await;
                done.map(|_| None)
            }
            RoomClientFrame::Talk(command) => {
                let done = rooms.talk_command(&self.visitor, slot.talk, (options.ids)(), command);
                match done.await {
                    Ok(TalkOutcome::Branched(branch)) => {
                        let frame = ServerFrame::Branched { session_id, branch };
                        return self.socket.send(frame.text()).await;
                    }
                    done => done.map(|_| None),
                }
            }
        };
        match done {
            // A resent line: its sender is still waiting for an echo.
            Ok(Some(known)) if known.line.order <= self.last => {
                self.send(&RoomFrame::line(known)).await
            }
            Ok(_) => Ok(()),
            Err(error) => {
                if let RoomError::Chat(ChatError::Port(error)) = &error {
                    tracing::warn!(%error, room = %slot.talk, "a room could not be changed");
                }
                self.socket.send(failure(error)).await
            }
        }
    }

    async fn send_update(&mut self, update: TalkUpdate) -> Result<(), Ending> {
        let session_id = self.slot.talk;
        let text = match update {
            TalkUpdate::Lines(lines) => {
                for line in lines {
                    self.send_line(Arc::unwrap_or_clone(line), RoomFrame::line)
                        .await?;
                }
                return Ok(());
            }
            TalkUpdate::Withheld => {
                self.confirm_at = Some(Instant::now() + CONFIRM_AFTER);
                return Ok(());
            }
            TalkUpdate::Changed(line) => {
                let changed = |line: NamedRoomLine| RoomFrame::Changed(line.into());
                return self.send_line(Arc::unwrap_or_clone(line), changed).await;
            }
            TalkUpdate::Gone => return Err(Some(CloseReason::ROOM_GONE)),
            TalkUpdate::Rewriting { line, continues } => ServerFrame::Rewriting {
                session_id,
                line,
                continues,
            }
            .text(),
            TalkUpdate::Presence(room) => {
                let members = RoomMemberShape::all(&room);
                RoomFrame::Presence { members }.text(session_id)
            }
            TalkUpdate::Outdated => RoomFrame::Outdated.text(session_id),
            TalkUpdate::Typing(seat, from) => {
                RoomFrame::Typing { from: &from, seat }.text(session_id)
            }
            TalkUpdate::RewritePiece(line, text) => ServerFrame::RewriteDelta {
                session_id,
                line,
                content: &text,
            }
            .text(),
            TalkUpdate::Piece(piece) => RoomFrame::Delta {
                from: &piece.from,
                seat: piece.seat,
                answers: piece.answers,
                content: &piece.text,
            }
            .text(session_id),
            TalkUpdate::Status { state, is_over } => {
                ServerFrame::status(session_id, state, is_over).text()
            }
        };
        self.socket.send(text).await
    }

    /// Sends a line, followed by crisis help if this person's own line speaks of a crisis.
    async fn send_line(
        &mut self,
        named: NamedRoomLine,
        frame: fn(NamedRoomLine) -> RoomFrame<'static>,
    ) -> Result<(), Ending> {
        let (options, line) = (self.app.clone(), &named.line);
        // Somebody who only listens is not idle.
        self.socket.keep_open();
        let is_new = line.order > self.last;
        self.last = self.last.max(line.order);
        let is_theirs = line.seat == self.slot.seat;
        let world = is_theirs.then(|| options.worlds.get(&self.world)).flatten();
        let language =
            world.and_then(|world| world.crisis.as_ref()?.recognise(&line.text).cloned());
        // An edited line gets help however recently it was shown, as in a chat.
        let language = language.filter(|_| self.help_shown.is_due(line.order) || !is_new);
        let answers = line.id;
        self.send(&frame(named)).await?;
        let Some(language) = language else {
            return Ok(());
        };
        let help = ServerFrame::Help {
            session_id: self.slot.talk,
            answers,
            language: &language.tag,
            content: &language.help,
        };
        self.socket.send(help.text()).await?;
        let day = options.clock.now().date_naive();
        if is_new
            && let Err(error) = Box::pin(count_crisis_help(&*options.store, &self.world, day)).await
        {
            tracing::warn!(%error, world.name = %self.world, "shown help was not counted");
        }
        Ok(())
    }

    async fn send(&mut self, frame: &RoomFrame<'_>) -> Result<(), Ending> {
        self.socket.send(frame.text(self.slot.talk)).await
    }
}
