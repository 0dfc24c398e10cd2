//! Finds out why a provider's content filter has stopped an answer, and withholds the lines that it rejects. They would
//! otherwise be sent again with every prompt, and through memory in other talks too.
//!
//! A line is withheld only if the prompt is rejected with it, and accepted without it.

use super::filtered_talks::FilteredTalks;
use super::line_marker::{FoundMark, LineMarker};
use parlor_model::talks::talk::TalkLine;
use parlor_model::{AnswerState, ConversationId, LineEdit, MessageId, SpeakerRole};
use parlor_runtime::WorldRuntime;
use parlor_services::dialect::ChatModel;
use parlor_world::Prompt;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::timeout;

/// At most this many lines are suspected, since each takes a call.
const SUSPECTS_MAX: usize = 6;
/// A filter may object only to what the model happens to write. So the prompt must be rejected this many more times.
const REPETITIONS: usize = 3;
/// How long the search may take, and how long if a person in a crisis is waiting for the answer.
const SEARCH_TIME_MAX: Duration = Duration::from_secs(60);
const URGENT_SEARCH_TIME_MAX: Duration = Duration::from_secs(3);
/// Stands for a line that is left out.
const BLANK: &str = "…";

/// The lines of a prompt that a filter may object to.
pub(super) struct SuspectLines {
    marker: LineMarker,
    filtered_talks: Arc<FilteredTalks>,
    talk: ConversationId,
    /// The line that is answered.
    cause: MessageId,
    /// Each with its index among the prompt's lines, oldest first.
    lines: Vec<(usize, MessageId)>,
}

impl SuspectLines {
    /// Suspects the lines that no accepted prompt has held: the model's latest answer, people's lines after it, and those
    /// that were edited or restored. The prompt ends with `lines`.
    pub(super) fn of(
        marker: &LineMarker,
        filtered_talks: &Arc<FilteredTalks>,
        (talk, cause): (ConversationId, MessageId),
        prompt: &Prompt,
        lines: &[TalkLine],
    ) -> Self {
        // The prompt's memory begins with the greeting, if there is one, so indices into it are offset by this count.
        let greeting_count = prompt.memory.len() - lines.len();
        let last_answer = lines
            .iter()
            .rposition(|line| line.is_by_character() && !line.fallback);
        let suspects = lines.iter().enumerate().rev().filter(|(index, line)| {
            let is_after_answer = last_answer.is_none_or(|answer| *index > answer);
            let is_untried = is_after_answer || line.id == cause || !line.changes.is_unedited();
            let is_last_answer = Some(*index) == last_answer;
            (line.role == SpeakerRole::User && is_untried) || is_last_answer
        });

        let mut lines: Vec<_> = suspects
            .take(SUSPECTS_MAX)
            .map(|(index, line)| (greeting_count + index, line.id))
            .collect();
        lines.reverse();
        Self {
            marker: marker.clone(),
            filtered_talks: filtered_talks.clone(),
            talk,
            cause,
            lines,
        }
    }

    /// Records that the filter has let this prompt pass.
    pub(super) fn acquit(&self, prompt: &Prompt) {
        self.filtered_talks.forget(self.talk, prompt);
    }

    /// Withholds the lines that the filter rejects, and returns the state of the answer.
    pub(super) async fn withhold_rejected(
        &self,
        runtime: &Arc<WorldRuntime>,
        model: &dyn ChatModel,
        prompt: &Prompt,
    ) -> AnswerState {
        if self
            .filtered_talks
            .is_still_filtered(self.talk, runtime, prompt)
        {
            return AnswerState::PromptFiltered;
        }

        let time_max = if prompt.crisis.is_mentioned() {
            URGENT_SEARCH_TIME_MAX
        } else {
            SEARCH_TIME_MAX
        };
        let Ok(Some(rejected)) = timeout(time_max, self.find_rejected(model, prompt)).await else {
            return AnswerState::Filtered;
        };
        if rejected.is_empty() {
            self.filtered_talks.remember(self.talk, runtime, prompt);
            return AnswerState::PromptFiltered;
        }

        for &(index, line) in &rejected {
            let found = FoundMark {
                talk: self.talk,
                line,
                text: &prompt.memory[index].text,
                edit: LineEdit::Reject,
                care: None,
                is_settled: |changes| changes.hidden,
            };
            if let Err(error) = self.marker.mark(&found).await {
                tracing::warn!(%error, talk = %self.talk, "a line that a filter rejects could not be withheld");
                return AnswerState::Filtered;
            }
        }

        // If only earlier lines are rejected, their change makes this answer begin again without them.
        if rejected.iter().any(|(_, line)| *line == self.cause) {
            AnswerState::LineFiltered
        } else {
            AnswerState::Filtered
        }
    }

    /// The suspects that must be left out for the prompt to pass. The list is empty if leaving them all out doesn't
    /// help. `None` if the prompt passes as it is, or if the model can't be asked.
    async fn find_rejected(
        &self,
        model: &dyn ChatModel,
        prompt: &Prompt,
    ) -> Option<Vec<(usize, MessageId)>> {
        // A filter's verdict may vary, so the prompt must be rejected every time.
        for _ in 0..REPETITIONS {
            if !model.is_filtered(prompt).await? {
                return None;
            }
        }
        if self.lines.is_empty()
            || model
                .is_filtered(&without_lines(prompt, &self.lines))
                .await?
        {
            return Some(Vec::new());
        }

        // Put the suspects back one at a time. If the prompt still passes, that line was not to blame.
        let mut rejected = self.lines.clone();
        for suspect in &self.lines {
            let others: Vec<_> = rejected
                .iter()
                .copied()
                .filter(|line| line != suspect)
                .collect();
            if !others.is_empty() && !model.is_filtered(&without_lines(prompt, &others)).await? {
                rejected = others;
            }
        }
        Some(rejected)
    }
}

/// The prompt without the words of these lines.
fn without_lines(prompt: &Prompt, lines: &[(usize, MessageId)]) -> Prompt {
    let mut prompt = prompt.clone();
    for (index, _) in lines {
        BLANK.clone_into(&mut prompt.memory[*index].text);
    }
    prompt
}
