//! Has a language model write whole conversations, one call each. The speakers, their order, the meaning and the
//! outcome are decided beforehand; the model gets them as drafts and supplies the wording. If the model is
//! unavailable or returns something else, the drafts are used.

use super::{Authors, GenerationOptions, Producer};
use futures::StreamExt;
use parlor_engine::sentiment;
use parlor_ports::companions::{
    BatchResult, BulkConversation, ConversationParticipant, GenerationRun,
};
use parlor_runtime::lease::LeaseTerm;
use parlor_services::decision::{DecisionError, DecisionModel, DecisionRequest};
use parlor_world::Character;
use serde_json::{Value, json};
use std::fmt::Write;
use std::sync::Arc;
use uuid::Uuid;

/// Conversations that a worker writes concurrently; each model limits its own calls.
const AT_ONCE: usize = 16;
/// Longest line, in characters.
const LINE_CHARS_MAX: usize = 400;
/// Maximum number of characters of a description that are sent to the model.
const DESCRIPTION_CHARS_MAX: usize = 600;
/// An opinion at least this strong counts as for or against a topic.
const FIRM: f64 = 0.1;

const SETTING: &str = "You write what small companions of one person say among themselves while that \
    person is away. You get drafts of their lines: who says it to whom, and what is meant. Write every line \
    anew, in the voice of who says it and as an answer to what was said before, and keep what is meant. Let \
    each speaker's mood show: one who feels unhappy is subdued, even about something that they like. One \
    or two short sentences a line, no name before it, no stage directions.";

impl Producer {
    /// Adjusts the options for runs that call models: small parts with long leases.
    pub(super) fn adjust_options(&self, options: GenerationOptions) -> GenerationOptions {
        if !self.world.takes_model() || (self.authors)().is_empty() {
            return options;
        }
        GenerationOptions {
            batches: 1,
            lease: LeaseTerm::RUN_PART_WITH_MODELS,
            ..options
        }
    }

    /// Has the authors' models rewrite the conversations. A run for one person alone, outside the schedule, is paid
    /// from that person's budget.
    pub(super) async fn rewrite_with_models(&self, run: &GenerationRun, parts: &mut [BatchResult]) {
        let authors = (self.authors)();
        if authors.is_empty() {
            return;
        }

        let households = parts.iter_mut().flat_map(|part| &mut part.households);
        let is_personal = run.planned == 1 && run.due_at.is_none();
        let calls: Vec<_> = households
            .filter_map(|household| {
                let payer = is_personal.then_some(household.owner.0);
                let conversation = household.conversation.as_mut()?;
                Some(self.rewrite(self.author_of(conversation, &authors)?, conversation, payer))
            })
            .collect();

        let mut outcomes = futures::stream::iter(calls).buffer_unordered(AT_ONCE);
        let mut failed = 0_u32;
        let mut reason = String::new();
        while let Some(outcome) = outcomes.next().await {
            if let Err(error) = outcome {
                failed += 1;
                reason = error.reason;
            }
        }
        if failed > 0 {
            tracing::warn!(world = %self.world.name, conversations = failed, %reason,
                "the model failed; conversations keep their drafts");
        }
    }

    /// The model that writes the conversation: that of its first speaker.
    fn author_of<'a>(
        &self,
        conversation: &BulkConversation,
        authors: &'a Authors,
    ) -> Option<&'a Arc<dyn DecisionModel>> {
        let opener = self.character(conversation.participants.first()?)?;
        authors.get(&opener.dialect)
    }

    fn character(&self, participant: &ConversationParticipant) -> Option<&Character> {
        self.world
            .cast
            .iter()
            .find(|character| character.slug == participant.character)
            .map(AsRef::as_ref)
    }

    /// Asks `author` for the words of one conversation, and replaces its drafts. A line for which the reply has no
    /// words keeps its draft.
    async fn rewrite(
        &self,
        author: &Arc<dyn DecisionModel>,
        conversation: &mut BulkConversation,
        payer: Option<Uuid>,
    ) -> Result<(), DecisionError> {
        let question = DecisionRequest {
            payer,
            ..self.question(conversation)
        };
        let reply = author.decide(&question).await?;

        let lines = reply["lines"].as_array().into_iter().flatten();
        for (line, text) in conversation
            .lines
            .iter_mut()
            .zip(lines.filter_map(Value::as_str))
        {
            let text = tidy(text);
            if !text.is_empty() {
                line.sentiment = sentiment::score(&text);
                line.text = text;
            }
        }
        Ok(())
    }

    /// Builds the request to reword a conversation: who takes part, the numbered drafts, and a schema that asks for as
    /// many lines.
    fn question(&self, conversation: &BulkConversation) -> DecisionRequest {
        let mut setting = format!("{SETTING}\n\nWho they are:\n");
        for participant in &conversation.participants {
            let description = self
                .character(participant)
                .map_or_else(String::new, |found| {
                    self.world.description_within(found, DESCRIPTION_CHARS_MAX)
                });
            let side = match participant.opinion {
                opinion if opinion >= FIRM => "for it",
                opinion if opinion <= -FIRM => "against it",
                _ => "undecided",
            };
            let name = &participant.name;
            let mood = participant.mood_before;
            // Writing to a string can't fail.
            let _ = writeln!(
                setting,
                "- {name}: {description} Feels {mood}, and is {side}."
            );
        }

        let mut text = format!("They talk about: {}\n\nThe drafts:\n", conversation.topic);
        let names: Vec<_> = conversation
            .participants
            .iter()
            .map(|participant| participant.name.as_str())
            .collect();
        for (number, line) in (1..).zip(&conversation.lines) {
            let from = names.get(line.speaker).unwrap_or(&"");
            let to = names.get(line.to).unwrap_or(&"");
            let _ = writeln!(text, "{number}. {from} to {to}: {}", line.text);
        }

        let count = conversation.lines.len();
        let schema = json!({
            "type": "object",
            "properties": { "lines": {
                "type": "array", "minItems": count, "maxItems": count,
                "items": { "type": "string", "minLength": 1 },
            }},
            "required": ["lines"],
            "additionalProperties": false,
        });
        DecisionRequest::new("conversation", &setting, &text, schema)
    }
}

/// One line of bounded length without control characters.
fn tidy(text: &str) -> String {
    let words: Vec<&str> = text
        .split(|c: char| c.is_whitespace() || c.is_control())
        .filter(|word| !word.is_empty())
        .collect();
    words.join(" ").chars().take(LINE_CHARS_MAX).collect()
}
