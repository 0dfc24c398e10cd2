//! How stores write the model's enums: PostgreSQL as a word, SQLite as a number. Neither may ever change.

use parlor_model::steps::feed::PostKind;
use parlor_model::{
    ConversationKind, ConversationStatus, MessageKind, MoveState, MovedBy, QuarrelEffect,
    SpeakerRole,
};

pub trait StoredEnum: Sized {
    fn word(&self) -> &'static str;
    fn code(&self) -> i64;
    fn of_word(word: &str) -> Option<Self>;
    fn of_code(code: i64) -> Option<Self>;
}

macro_rules! stored_enums {
    ($($kind:ty { $($variant:ident = $code:literal $word:literal,)* })*) => {$(
        impl StoredEnum for $kind {
            fn word(&self) -> &'static str {
                match self { $(Self::$variant => $word,)* }
            }

            fn code(&self) -> i64 {
                match self { $(Self::$variant => $code,)* }
            }

            fn of_word(word: &str) -> Option<Self> {
                match word { $($word => Some(Self::$variant),)* _ => None }
            }

            fn of_code(code: i64) -> Option<Self> {
                match code { $($code => Some(Self::$variant),)* _ => None }
            }
        }
    )*};
}

stored_enums! {
    ConversationKind {
        Duet = 0 "duet",
        Side = 1 "side",
        Group = 2 "group",
        Scene = 3 "scene",
        Feed = 4 "feed",
        Session = 5 "session",
    }
    ConversationStatus {
        Active = 0 "ACTIVE",
        Closed = 1 "CLOSED",
    }
    MessageKind {
        Line = 0 "line",
        Aside = 1 "aside",
        Scene = 2 "scene",
    }
    SpeakerRole {
        Ai = 0 "ai",
        User = 1 "user",
    }
    QuarrelEffect {
        Neutral = 0 "neutral",
        Insult = 1 "insult",
        Accusation = 2 "accusation",
        Apology = 3 "apology",
    }
    MoveState {
        Sent = 0 "sent",
        Arrived = 1 "arrived",
    }
    MovedBy {
        Start = 0 "start",
        Script = 1 "script",
        Model = 2 "model",
        Hand = 3 "hand",
    }
    PostKind {
        Post = 0 "post",
        Reply = 1 "reply",
        Repost = 2 "repost",
    }
}
