//! The types that all of Parlor shares, and that stores and buses keep or carry: ids, accounts, conversations, talks,
//! envelopes, and the effects of a step. Time and dice are parameters ([`Clock`], [`Dice`]); nothing here reads a file, a
//! socket, a clock or ambient randomness.
//!
//! A change here rebuilds every crate, so logic belongs with those who use it.

pub mod account;
pub mod branch;
pub mod cached;
pub mod care;
mod chat_task;
pub mod check_in;
pub mod client;
pub mod clock;
pub mod companion;
pub mod container;
pub mod conversation;
pub mod dice;
pub mod duration;
pub mod earlier_personas;
pub mod effects;
pub mod encoding;
pub mod envelope;
pub mod feed;
pub mod file_problem;
pub mod http;
pub mod id;
pub mod injected_fault;
pub mod json_extent;
pub mod json_schema;
pub mod latency;
pub mod likeness;
mod line_key;
pub mod markdown;
pub mod memory_source;
pub mod name;
pub mod nameless;
pub mod pace;
pub mod persona;
pub mod plot;
pub mod quarrel;
pub mod recall;
pub mod retention;
pub mod room;
mod sampling;
pub mod session;
pub mod spelling;
pub mod story_date;
pub mod talk;
pub mod talk_options;
pub mod text;
pub mod text_cache;
mod token_count;
mod token_price;
pub mod topic;
pub mod topology;
pub mod trace;
pub mod transcript;
pub mod travel;
mod utterance;
pub mod withheld;
pub mod words;

pub use account::{Account, AccountRole, Username};
pub use care::LineCare;
pub use chat_task::ChatTask;
pub use clock::{Clock, ManualClock, SystemClock};
pub use companion::{
    Activity, Companion, Difficulty, Household, Mood, NewCompanion, PastConversation, Tie,
};
pub use conversation::{
    Conversation, ConversationKind, ConversationStatus, Message, MessageKind, QuarrelEffect,
    SpeakerRole,
};
pub use dice::{Dice, Roll};
pub use effects::{Effects, Guard, NewMessage, NewMove, NewTravelRun, OutboxRow};
pub use envelope::{Envelope, EnvelopeError, EventBody, Opening, Redelivery};
pub use id::{AccountId, ActionId, ConversationId, EventId, FactId, MessageId, RunId};
pub use latency::LatencyBreakdown;
pub use line_key::{LineKey, LineOrigin};
pub use name::{InvalidSlug, Name, Slug};
pub use sampling::{ReasoningEffort, Sampling};
pub use session::{
    AnswerState, AnswerTask, LineChanges, LineEdit, LineMarks, Session, SessionEvent, SessionLine,
};
pub use talk::{Cue, SpeechAct};
pub use token_count::TokenCount;
pub use token_price::TokenPrice;
pub use travel::{Incident, Move, MoveState, MovedBy, NameAndSlug, Traveller};
pub use utterance::Utterance;
