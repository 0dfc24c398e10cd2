//! A world's facts, who knows them, and the actions that characters can take.
//!
//! A [`Fact`] has first witnesses. Anybody else learns it by hearing a line that tells it. That is
//! recorded with the line ([`LinePlot`]), as actions are, so it is stored, copied and deleted
//! together with the line.

mod action;
mod book;
mod circle;
mod fact;
pub mod tables;

pub use self::action::{ActionRule, WorldAction};
pub use self::book::FactBook;
pub use self::circle::{CastCircle, CircleMember, CircleNames};
pub use self::fact::{FACT_CHARS_MAX, FACTS_MAX, Fact, FactSecrecy, PersonCondition, PostedFact};
pub use crate::session::line_plot::{LinePlot, PlotMark, TakenAction, Telling};

use crate::room::{RoomLine, SeatNumber};
use crate::{ConversationId, Slug};
use std::sync::Arc;

/// The facts, actions and mystery of a world file.
#[derive(Debug, Default)]
pub struct WorldPlot {
    pub facts: FactBook,
    pub actions: Vec<Arc<WorldAction>>,
    pub mystery: Option<Mystery>,
}

/// A question that each player answers once, by accusing a character.
#[derive(Debug, Clone)]
pub struct Mystery {
    pub briefing: String,
    pub questions: Vec<String>,
    pub culprit: Slug,
    pub truth: String,
    pub facts_min: usize,
}

/// A line that tells a fact or makes an accusation, in a talk in which the player has or had
/// `seat`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CaseLine {
    pub talk: ConversationId,
    pub seat: SeatNumber,
    pub line: RoomLine,
}
