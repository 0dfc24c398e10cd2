//! Narration: lines that nobody says, which describe something that happens in a talk.

use super::{Privacy, SeatNumber, TalkLine};
use crate::talks::session::line_plot::{LinePlot, PlotMark};
use crate::{LineChanges, MessageId, SpeakerRole};
use chrono::{DateTime, Utc};

/// The narrator's seat number, which is never given to a member.
pub const NARRATOR_SEAT: SeatNumber = 0;
pub const NARRATOR: &str = "Narrator";

impl TalkLine {
    /// A line of narration. The talk assigns its order and audience later.
    pub fn narration(id: MessageId, text: String, at: DateTime<Utc>) -> Self {
        Self {
            id,
            order: 0,
            seat: NARRATOR_SEAT,
            role: SpeakerRole::Ai,
            text,
            to: Vec::new(),
            audience: Vec::new(),
            whisper: false,
            fallback: false,
            passes_on: None,
            account: None,
            at,
            changes: LineChanges::of_plot(LinePlot(vec![PlotMark::Narration])),
            care: None,
            drawn_from: Privacy::Open,
        }
    }

    /// The id under which a character is asked to go on in reaction to the narration with this id.
    pub fn reaction_request_id(narration: MessageId) -> MessageId {
        MessageId::derive(narration.0, "reaction")
    }

    /// The id of the line with which a character reacts to this narration.
    pub fn reaction_id(&self) -> MessageId {
        Self::reaction_request_id(self.id).answer_id()
    }

    pub fn is_narration(&self) -> bool {
        self.changes.plot.is_narration()
    }

    /// True if a character said it.
    pub fn is_by_character(&self) -> bool {
        self.role == SpeakerRole::Ai && !self.is_narration()
    }
}
