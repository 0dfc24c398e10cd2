//! The types that all of Parlor shares, and that stores and buses keep or carry: ids, accounts, conversations, talks,
//! envelopes, and the effects of a step. Time and dice are parameters ([`Clock`], [`Dice`]); nothing here reads a file, a
//! socket, a clock or ambient randomness.
//!
//! A change here rebuilds every crate, so logic belongs with those who use it.

pub mod conversations;
pub mod files;
pub mod generation;
pub mod id;
pub mod people;
pub mod process;
pub mod retention;
pub mod steps;
pub mod talks;
pub mod text;

pub use conversations::conversation::{
    Conversation, ConversationKind, ConversationStatus, Message, MessageKind, QuarrelEffect,
    SpeakerRole,
};
pub use conversations::talk::{Cue, SpeechAct};
pub use conversations::travel::{Incident, Move, MoveState, MovedBy, NameAndSlug, Traveller};
pub use generation::sampling::{ReasoningEffort, Sampling};
pub use generation::token_count::TokenCount;
pub use generation::token_price::TokenPrice;
pub use generation::utterance::Utterance;
pub use id::{AccountId, ActionId, ConversationId, EventId, FactId, MessageId, RunId};
pub use people::account::{Account, AccountRole, Username};
pub use people::companion::{
    Activity, Companion, Difficulty, Household, Mood, NewCompanion, PastConversation, Tie,
};
pub use process::clock::{Clock, ManualClock, SystemClock};
pub use process::dice::{Dice, Roll};
pub use steps::effects::{Effects, Guard, NewMessage, NewMove, NewTravelRun, OutboxRow};
pub use steps::envelope::{Envelope, EnvelopeError, EventBody, Opening, Redelivery};
pub use steps::latency::LatencyBreakdown;
pub use talks::care::LineCare;
pub use talks::chat_task::ChatTask;
pub use talks::line_key::{LineKey, LineOrigin};
pub use talks::session::{
    AnswerState, AnswerTask, HistoryMark, LineChanges, LineEdit, LineMarks, Session, SessionEvent,
    SessionLine,
};
pub use talks::talk::TalkKind;
pub use text::name::{InvalidSlug, Name, Slug};
