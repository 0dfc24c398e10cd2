//! People's talks with characters.
//!
//! - [`Talks`] is the service that the HTTP API and the library call.
//! - [`rooms`] is the engine: it accepts a line, commits it with its turns, and settles each turn.
//! - [`talk`] holds what the engine builds on, above all the writing of an answer.
//! - [`bus`] has the roles `mind` and `dispatcher`, which take the turns in a world that names inboxes for them.
//! - [`CompletionService`] answers without storing anything, and [`check_ins`] lets characters write first.

pub mod bus;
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
