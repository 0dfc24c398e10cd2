//! What is stored of a world's plot: posted facts, playthroughs with their values, and the lines that tell a fact or take an action.

mod circle;
mod player_values;
mod playthrough;
mod posted;
mod value_rules;

pub use self::circle::{CastCircle, CircleMember};
pub use self::player_values::{PlayerValues, ValuedLine};
pub use self::playthrough::{
    AbandonedSpan, FixedTrust, PLAYTHROUGH_FACTS_MAX, Playthrough, PlaythroughChange,
    PlaythroughFact, PlaythroughFull,
};
pub use self::posted::{FACT_CHARS_MAX, FACTS_MAX, FactPoster, PostedFact};
pub use self::value_rules::{
    ActionValueRule, BrokenBound, ValueCondition, ValueConditions, ValueRule, ValueRules,
};
pub use crate::talks::session::line_plot::{
    DeclaredChange, LinePlot, PlotMark, TakenAction, Telling,
};
pub use crate::talks::story_value::{STORY_NUMBER_MAX, StoryValue, ValueMap};

use crate::ConversationId;
use crate::talks::talk::{SeatNumber, TalkLine};

/// A line that tells a fact or makes an accusation, in a talk in which the player has or had
/// `seat`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CaseLine {
    pub talk: ConversationId,
    pub seat: SeatNumber,
    pub line: TalkLine,
}
