//! What is stored of a world's plot: posted facts, playthroughs, and the lines that tell a fact or take an action.

mod circle;
mod playthrough;
mod posted;

pub use self::circle::{CastCircle, CircleMember};
pub use self::playthrough::{
    AbandonedSpan, FixedTrust, PLAYTHROUGH_FACTS_MAX, Playthrough, PlaythroughChange,
    PlaythroughFact, PlaythroughFull,
};
pub use self::posted::{FACT_CHARS_MAX, FACTS_MAX, FactPoster, PostedFact};
pub use crate::talks::session::line_plot::{LinePlot, PlotMark, TakenAction, Telling};

use crate::ConversationId;
use crate::talks::room::{RoomLine, SeatNumber};

/// A line that tells a fact or makes an accusation, in a talk in which the player has or had
/// `seat`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CaseLine {
    pub talk: ConversationId,
    pub seat: SeatNumber,
    pub line: RoomLine,
}
