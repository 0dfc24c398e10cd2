//! People talk with characters. A line and its answer take this route:
//!
//! ```text
//! person ─▶ service ─▶ store, outbox ─▶ inbox of the characters ─▶ responder
//!             ▲                                                        │
//!             └── hub ◀── courier ◀── dispatcher, store ◀── inbox of answers
//! ```
//!
//! - The [`service`] (role `chat-ws`) stores a person's line together with the event that announces it, then sends
//!   the line to everybody in the session.
//! - The [`responder`] (role `mind`) generates the answer with the character's dialect and sends it as an event.
//! - The [`dispatcher`] stores answers and pushes them to the processes that hold the session.
//! - The [hub](crate::talk::hub) sends each of this process's clients every line once and in order. Lines that it
//!   missed are read from the store (`source`).
//!
//! In a world that names no inboxes for chats, both inboxes are in the process that took the line (`route`).
//!
//! Regenerating or continuing a line, and check-ins, take the same route as an event with a task
//! ([`parlor_model::AnswerTask`]). So do the turns of rooms, if the operator wants it (`room_turns`).
//!
//! Every arrow may deliver twice; an answer's id is derived from the line that it answers, so it is stored once. The
//! store is the source of truth: the cache, the courier and the registry of holders only speed things up.

mod alarms;
mod arrived;
mod awaited_turns;
mod check_ins;
pub mod dispatcher;
mod events;
pub(crate) mod import;
pub(crate) mod limits;
mod pace;
mod parts;
pub mod responder;
mod room_turns;
mod route;
pub mod service;
pub(crate) mod source;
mod writer;

pub use awaited_turns::AwaitedTurns;
pub use dispatcher::{DispatcherOptions, DispatcherRole};
pub use limits::ChatOptions;
pub use parts::ChatParts;
pub use responder::ResponderWorker;
pub use service::ChatService;
pub(crate) use service::partner_missing;
pub use source::{ChatHub, ChatSource, LocalCourier};
