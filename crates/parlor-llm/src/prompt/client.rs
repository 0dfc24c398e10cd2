//! Lays out what a client sends besides the lines: its system messages, its tool calls and the reply format.
//!
//! None of this is truncated, except that old tool calls are dropped with the lines around them. If it doesn't fit, the
//! client gets an error.

use super::{TURN_TOKENS, append, data, shaped, system};
use crate::clean::NOTE_BEGINS;
use crate::model::{PromptTurn, TurnRole};
use crate::tokens::{estimate, offer_tokens, use_tokens};
use parlor_model::generation::client::{Interlude, InterludeContent, ToolChoice, WantedJson};
use parlor_world::Prompt;
use std::ops::RangeBounds;

/// Clients insert notes a few lines from the end, and move them with every request. A note that is further back than
/// this is assumed to stay in place.
const MOVING_NOTE_DEPTH_MAX: usize = 10;

/// The client's parts of a prompt. Without a client there are none.
#[derive(Clone, Copy)]
pub(crate) struct ClientLayout<'a> {
    prompt: &'a Prompt,
    interludes: &'a [Interlude],
}

impl<'a> ClientLayout<'a> {
    pub(crate) fn of(prompt: &'a Prompt) -> Self {
        let interludes = prompt.client().map_or(&[][..], |client| &client.interludes);
        Self { prompt, interludes }
    }

    /// The tokens of everything that can't be left out, including the lines to answer.
    pub(crate) fn required_tokens(self) -> usize {
        let line_tokens: usize = self
            .prompt
            .memory
            .iter()
            .enumerate()
            .skip(self.first_line_to_answer())
            .map(|(index, line)| TURN_TOKENS + estimate(&line.text) + self.round_tokens(index))
            .sum();
        self.kept_tokens() + line_tokens
    }

    /// The index of the first line to answer, which is the person's last line. Only a client's lines are protected from
    /// truncation, so without a client this is the number of lines.
    pub(super) fn first_line_to_answer(self) -> usize {
        let lines = &self.prompt.memory;
        if self.prompt.client().is_none() {
            return lines.len();
        }
        lines
            .iter()
            .rposition(|line| line.from != self.prompt.speaker.name)
            .unwrap_or(lines.len())
    }

    /// The tokens of the system messages that are in the system text.
    pub(super) fn leading_tokens(self) -> usize {
        // In a client's request, the prompt's note holds the leading system messages.
        match (self.prompt.client(), self.prompt.note.as_deref()) {
            (Some(_), Some(note)) => estimate(&system::scene_note(note)),
            _ => 0,
        }
    }

    /// The tokens of everything that can't be left out, excluding lines.
    pub(super) fn kept_tokens(self) -> usize {
        let notes = self.notes(..).map(|note| TURN_TOKENS + estimate(&note));
        self.leading_tokens()
            + notes.sum::<usize>()
            + self.round_tokens(self.prompt.memory.len())
            + self.prompt.form().map_or(0, offer_tokens)
            + self.form_rule().map_or(0, |rule| estimate(&rule))
    }

    /// The tokens of the calls just before the line with this index.
    pub(super) fn round_tokens(self, index: usize) -> usize {
        self.interludes_before(index)
            .iter()
            .map(|interlude| match &interlude.content {
                InterludeContent::ToolRound { text, uses } => {
                    TURN_TOKENS + estimate(text) + use_tokens(uses)
                }
                InterludeContent::Note(_) => 0,
            })
            .sum()
    }

    /// The depth, in lines from the end, of the earliest note that will have moved by the next prompt.
    pub(super) fn moving_depth(self) -> usize {
        self.interludes
            .iter()
            .filter(|interlude| matches!(interlude.content, InterludeContent::Note(_)))
            .map(|interlude| {
                self.prompt
                    .memory
                    .len()
                    .saturating_sub(interlude.after_lines)
            })
            .filter(|depth| *depth <= MOVING_NOTE_DEPTH_MAX)
            .max()
            .unwrap_or(0)
    }

    /// True if the client has sent a system message after the last line.
    pub(super) fn has_closing_instruction(self) -> bool {
        self.notes(self.prompt.memory.len()..).next().is_some()
    }

    /// Adds the notes that stand before the lines with these indices. The number of lines stands for the end.
    pub(super) fn add_notes(self, turns: &mut Vec<PromptTurn>, indices: impl RangeBounds<usize>) {
        for note in self.notes(indices) {
            append(turns, TurnRole::User, None, &note);
        }
    }

    /// Adds the notes and tool calls that come just before the line with this index.
    pub(super) fn add_before(self, turns: &mut Vec<PromptTurn>, index: usize) {
        for interlude in self.interludes_before(index) {
            match &interlude.content {
                InterludeContent::Note(text) => {
                    append(turns, TurnRole::User, None, &formatted_note(text))
                }
                InterludeContent::ToolRound { .. } => turns.extend(tool_round_turn(interlude)),
            }
        }
    }

    /// The tool calls since the last line. They go at the end of the prompt, where providers expect tool results.
    pub(super) fn last_rounds(self) -> impl Iterator<Item = PromptTurn> {
        self.interludes_before(self.prompt.memory.len())
            .iter()
            .filter_map(tool_round_turn)
    }

    /// Restates the request's tool choice and format in words. Not every server shows those fields to its model, and
    /// OpenAI refuses to return JSON unless the prompt asks for it.
    pub(super) fn form_rule(self) -> Option<String> {
        let form = self.prompt.form()?;
        let call = match &form.tool_choice {
            Some(ToolChoice::Named(name)) => {
                Some(format!("Call the tool {} now.", data::line(name)))
            }
            Some(ToolChoice::Any) => Some("Call one of your tools now.".to_owned()),
            _ => form
                .may_call_tools()
                .then(|| "Call a tool first where one is needed.".to_owned()),
        };

        let json = form.json.as_ref().map(|json| match json {
            WantedJson::Object => "Reply with one JSON object, and nothing else.".to_owned(),
            WantedJson::Schema(named) => {
                let about = named.description.as_deref().unwrap_or_default();
                let schema = shaped::as_written(&format!("{} {about}", named.schema));
                format!("Reply with JSON that fits this schema, and nothing else: {schema}")
            }
        });

        let rules: Vec<_> = call.into_iter().chain(json).collect();
        (!rules.is_empty()).then(|| rules.join("\n"))
    }

    /// The notes and tool calls just before the line with this index. The interludes are sorted by position.
    fn interludes_before(self, index: usize) -> &'a [Interlude] {
        let all = self.interludes;
        let from = all.partition_point(|interlude| interlude.after_lines < index);
        let to = all.partition_point(|interlude| interlude.after_lines <= index);
        &all[from..to]
    }

    fn notes(self, indices: impl RangeBounds<usize>) -> impl Iterator<Item = String> {
        self.interludes
            .iter()
            .filter_map(move |interlude| match &interlude.content {
                InterludeContent::Note(text) if indices.contains(&interlude.after_lines) => {
                    Some(formatted_note(text))
                }
                _ => None,
            })
    }
}

/// Formats a system message between the lines. Many chat templates accept the system role only at the start, so the
/// message gets the note prefix instead, which no speaker's text can have.
fn formatted_note(text: &str) -> String {
    format!("{NOTE_BEGINS} {}]", shaped::as_written(text))
}

fn tool_round_turn(interlude: &Interlude) -> Option<PromptTurn> {
    let InterludeContent::ToolRound { text, uses } = &interlude.content else {
        return None;
    };
    Some(PromptTurn {
        uses: uses.clone(),
        ..PromptTurn::new(TurnRole::Assistant, shaped::as_written(text))
    })
}
