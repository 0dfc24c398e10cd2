//! People's talks with characters.
//!
//! - [`Talks`] is the service that the HTTP API and the library call.
//! - [`talk`] holds what chats and rooms have in common: accepting a line, answering it, commands and subscribers.
//! - [`chat`] and [`rooms`] store and transport the two kinds of talk.
//! - [`CompletionService`] answers without storing anything, and [`check_ins`] lets characters write first.

pub mod chat;
pub mod check_ins;
mod completion;
mod error;
pub mod rooms;
mod service;
pub mod talk;

pub use completion::CompletionService;
pub use service::{
    AwaitedAnswer, CaseLeads, CastView, ChatImportOptions, ChatPartner, GivenFact, ImportSummaries,
    ImportedPersona, LatestTalks, LinePage, OwnedTalk, PersonaWords, PlayerAccusation, RoomCast,
    SeatRequest, SubscriptionEvent, TalkDownload, TalkExport, TalkExportLines, TalkRef, TalkSeat,
    TalkSubscription, TalkTopics, TalkTracer, Talks, TracedTalk, transcript_digest,
};
