//! Writes that change a player's values. Part of the store.
//!
//! A line is stored in one transaction with the changes that its actions make or withdraw, so the values agree with the
//! story whatever is killed. The writes for one player run one at a time, so two answers can't spend the same coin.

use crate::PortResult;
use crate::playthroughs::WorldPlayer;
use crate::room_store::RoomCommit;
use crate::session_edits::LineReplacement;
use crate::sessions::{AppendResult, NewLine};
use async_trait::async_trait;
use parlor_macros::delegable;
use parlor_model::talks::plot::{BrokenBound, ValueMap, ValueRules};
use parlor_model::talks::talk::TalkMember;

/// The result of a write. If it would break a bound, nothing is written.
pub type Bounded<T> = Result<T, BrokenBound>;

/// What a game sets a player's values to.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ValueSetting {
    pub values: ValueMap,
    /// Nothing is set unless the player has these values.
    pub expected: ValueMap,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum SetValuesResult {
    /// All of the player's values afterwards.
    Set(ValueMap),
    /// The values that the player has instead of the expected ones.
    Unexpected(ValueMap),
    NoAccount,
}

#[async_trait]
#[delegable]
pub trait ValueWrites: Send + Sync {
    /// Like [`crate::sessions::SessionAppends::append_lines`] for one answer, which has no title and no event.
    async fn append_with_values(
        &self,
        line: &NewLine,
        rules: &ValueRules,
    ) -> PortResult<Bounded<AppendResult>>;

    /// Like [`crate::session_edits::SessionEdits::replace_line`].
    async fn replace_with_values(
        &self,
        replacement: &LineReplacement,
        rules: &ValueRules,
    ) -> PortResult<Bounded<Option<Vec<LineReplacement>>>>;

    /// Like [`crate::room_store::RoomStore::commit_rooms`] for rooms of one world. `members` are those of the first room
    /// that have changed.
    async fn commit_with_values(
        &self,
        commits: Vec<RoomCommit>,
        members: Vec<TalkMember>,
        rules: &ValueRules,
    ) -> PortResult<Bounded<bool>>;

    /// Sets values that the caller has checked against their rules.
    async fn set_values(
        &self,
        of: &WorldPlayer,
        setting: &ValueSetting,
        rules: &ValueRules,
    ) -> PortResult<SetValuesResult>;
}
