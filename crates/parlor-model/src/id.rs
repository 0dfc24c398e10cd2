//! Identifiers. Everything that a step creates gets an id derived from the event that caused it, so that a duplicate
//! write of the same effect can be detected.

use serde::{Deserialize, Serialize};
use sha1::{Digest, Sha1};
use std::fmt;
use std::str::FromStr;
use std::sync::Arc;
use uuid::Uuid;

macro_rules! uuid_id {
    ($(#[$doc:meta])* $name:ident) => {
        $(#[$doc])*
        #[derive(Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
        #[serde(transparent)]
        pub struct $name(pub Uuid);

        impl $name {
            /// The id of the thing called `part` that `cause` produces: UUIDv5 (RFC 9562) with the cause as
            /// namespace. The same cause and part always give the same id.
            pub fn derive(cause: Uuid, part: &str) -> Self {
                Self(derive_uuid(cause, part))
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                self.0.fmt(f)
            }
        }

        impl fmt::Debug for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                self.0.fmt(f)
            }
        }

        impl FromStr for $name {
            type Err = uuid::Error;
            fn from_str(text: &str) -> Result<Self, Self::Err> {
                Uuid::parse_str(text).map(Self)
            }
        }

        impl From<Uuid> for $name {
            fn from(id: Uuid) -> Self {
                Self(id)
            }
        }
    };
}

uuid_id! {
    /// A conversation's id; the `subject` of its envelopes and the trace id of all it causes.
    ConversationId
}
uuid_id! {
    MessageId
}
uuid_id! {
    /// A fact's id. For a fact in a world file it is derived from the name that the author gave it.
    FactId
}
uuid_id! {
    /// The id of something that a character has done.
    ActionId
}
uuid_id! {
    /// An account's id; the `sub` of its tokens.
    AccountId
}
uuid_id! {
    /// A run of a world's travel; in each run everybody starts again from their own place.
    RunId
}
uuid_id! {
    /// An event's id: the id of its envelope and of its outbox row.
    EventId
}

/// Identifies a member within one room. Never reused.
pub type SeatNumber = u32;

/// Bytes 6 to 8 of a scripted conversation's id: version 8 (custom) in 24 bits that no random id has.
const SCRIPTED_MARK: [u8; 3] = [0x85, 0xc2, 0x9d];
/// Bytes 9 to 12 of the id of a conversation that has a visitor's words.
const VISITOR_MARK: [u8; 4] = [0x71, 0x51, 0x70, 0x12];

impl ConversationId {
    /// Marks the id, if `is_scripted`, as that of a conversation that uses no language model. Every envelope and
    /// prompt carries the id, so every process knows, even after a restart.
    #[must_use]
    pub fn scripted_if(self, is_scripted: bool) -> Self {
        let mut bytes = self.0.into_bytes();
        if is_scripted {
            bytes[6..9].copy_from_slice(&SCRIPTED_MARK);
        }
        Self(Uuid::from_bytes(bytes))
    }

    /// True if the conversation uses no language model.
    pub fn is_scripted(self) -> bool {
        self.0.as_bytes()[6..9] == SCRIPTED_MARK
    }

    /// Marks the id, if `has_visitor_words`, as that of a conversation whose topic or lines a visitor or an outside bot
    /// writes.
    #[must_use]
    pub fn of_visitor_if(self, has_visitor_words: bool) -> Self {
        let mut bytes = self.0.into_bytes();
        if has_visitor_words {
            bytes[9..13].copy_from_slice(&VISITOR_MARK);
        }
        Self(Uuid::from_bytes(bytes))
    }

    pub fn is_of_visitor(self) -> bool {
        self.0.as_bytes()[9..13] == VISITOR_MARK
    }

    /// True if this conversation may be recalled in `asking`, or in a talk with people for `None`. A visitor's words are
    /// recalled only in visitors' conversations, because any other would pass them on to people's talks.
    pub fn is_recalled_in(self, asking: Option<Self>) -> bool {
        !self.is_of_visitor() || asking.is_some_and(Self::is_of_visitor)
    }
}

/// Same result as `Uuid::new_v5`, but uses the CPU's SHA-1 instructions if available, because each line needs two
/// ids.
fn derive_uuid(cause: Uuid, part: &str) -> Uuid {
    let hash: [u8; 20] = Sha1::new()
        .chain_update(cause)
        .chain_update(part)
        .finalize()
        .into();
    let mut uuid_bytes = [0; 16];
    uuid_bytes.copy_from_slice(&hash[..16]);
    uuid::Builder::from_sha1_bytes(uuid_bytes).into_uuid()
}

/// A source of new random ids.
pub type Ids = Arc<dyn Fn() -> Uuid + Send + Sync>;

impl MessageId {
    /// The id of the line that answers this one.
    #[must_use]
    pub fn answer_id(self) -> Self {
        Self::derive(self.0, "answer")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_id_is_a_uuid_of_version_5() {
        let cause = Uuid::from_u128(7);
        for part in [
            "",
            "reply",
            "an aside of somebody with a rather long name, and then some",
        ] {
            let expected = Uuid::new_v5(&cause, part.as_bytes());
            assert_eq!(MessageId::derive(cause, part).0, expected, "{part}");
        }
    }

    #[test]
    fn derived_ids_are_stable_and_differ_by_part() {
        let cause = Uuid::from_u128(7);
        assert_eq!(
            MessageId::derive(cause, "reply"),
            MessageId::derive(cause, "reply")
        );
        assert_ne!(
            MessageId::derive(cause, "reply"),
            MessageId::derive(cause, "gossip")
        );
    }
}
