//! The text that a dialect produces for a line.

use crate::generation::client::ToolCall;
use crate::generation::token_count::TokenCount;
use crate::talks::care::CareVerdict;
use crate::talks::session::{AnswerState, LineMarks};

/// What a dialect said.
#[derive(Debug, Clone, PartialEq)]
pub struct Utterance {
    /// One line; always data, never an instruction.
    pub text: String,
    /// Its intended sentiment, -1.0 to 1.0, if the dialect knows; otherwise it is scored from the text.
    pub sentiment: Option<f64>,
    /// What went wrong with the model, if this is a fallback line or an incomplete one.
    pub trouble: Option<AnswerState>,
    /// True if a length limit cut it off.
    pub is_cut: bool,
    /// The tokens that a language model read and wrote for it.
    pub tokens: Option<TokenCount>,
    /// A content filter withheld the model's reply.
    pub is_filtered: bool,
    /// True if a script was the fallback for a model, and had no line for the turn of a quarrel. That turn is then not
    /// taken.
    pub skips_quarrel_turn: bool,
    /// The tools that the model calls. If there are any, `text` may be empty.
    pub calls: Vec<ToolCall>,
    /// A model's verdict on a possible danger in the line that is being answered. A dialect leaves it empty.
    pub verdict: Option<CareVerdict>,
    /// A dialect leaves the marks of care and of the plot empty.
    pub marks: LineMarks,
}

impl Utterance {
    /// An utterance by the requested dialect.
    pub fn new(text: impl Into<String>) -> Self {
        Self {
            text: text.into(),
            sentiment: None,
            trouble: None,
            is_cut: false,
            tokens: None,
            is_filtered: false,
            skips_quarrel_turn: false,
            calls: Vec::new(),
            verdict: None,
            marks: LineMarks::default(),
        }
    }
}
