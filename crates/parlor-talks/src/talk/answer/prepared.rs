//! An answer whose prompt is ready, and how it is written.

use super::continuation::scripted_continuation;
use super::danger::DangerFinding;
use super::pieces::show_gathered;
use super::plot::AnswerPlot;
use super::rejection::SuspectLines;
use parlor_crisis::Danger;
use parlor_crisis::shown_help::ShownHelp;
use parlor_memory::AnswerTrace;
use parlor_memory::turn::chat_model;
use parlor_model::talks::care::CareVerdict;
use parlor_model::talks::talk::Privacy;
use parlor_model::{AnswerState, LineCare, Name};
use parlor_runtime::WorldRuntime;
use parlor_services::completion::CompletionError;
use parlor_services::dialect::{ChatModel, Utterance};
use parlor_workers::step::speak::unknown_dialect;
use parlor_world::Prompt;
use std::sync::Arc;
use tokio::sync::mpsc;

/// A character's prompt, and the runtime whose dialect answers it.
pub(crate) struct PreparedAnswer {
    runtime: Arc<WorldRuntime>,
    pub(crate) prompt: Prompt,
    pub(crate) trace: Option<AnswerTrace>,
    pub(super) plot: Option<Box<AnswerPlot>>,
    /// `Some` if the prompt holds what only a companion's owner may know.
    pub(super) own_life_privacy: Option<Privacy>,
    pub(crate) danger: DangerFinding,
    /// `None` unless a model answers in a stored talk.
    pub(super) suspects: Option<SuspectLines>,
    /// The line that a script is to continue.
    pub(super) continued_by_script: Option<String>,
}

impl PreparedAnswer {
    pub(crate) fn new(runtime: Arc<WorldRuntime>, prompt: Prompt) -> Self {
        Self {
            runtime,
            prompt,
            trace: None,
            plot: None,
            own_life_privacy: None,
            danger: DangerFinding::default(),
            suspects: None,
            continued_by_script: None,
        }
    }

    /// The language model that speaks for the character, if one does.
    pub(crate) fn model(&self) -> Option<&dyn ChatModel> {
        chat_model(&self.runtime, &self.prompt.speaker)
    }

    /// True if the character has an aside to the latest line of this person. A model always has one, and a script only
    /// if it understands the line and has something to say on the subject.
    pub(crate) fn has_side_remark(&self, person: &Name) -> bool {
        let dialect = self.runtime.dialect_of(&self.prompt.speaker);
        self.model().is_some()
            || dialect.is_some_and(|script| {
                script.understands(&self.prompt, person) && script.matches_subject(&self.prompt)
            })
    }

    /// True if a script speaks, and its answer would be marked as unmatched.
    pub(crate) async fn is_unmatched(&self) -> bool {
        if self.model().is_some() {
            return false;
        }
        let Some(script) = self.runtime.dialect_of(&self.prompt.speaker) else {
            return false;
        };
        script
            .speak(&self.prompt)
            .await
            .is_ok_and(|said| said.marks.is_unmatched)
    }

    /// The privacy of the most private memory or fact in the prompt.
    pub(crate) fn privacy(&self) -> Option<Privacy> {
        self.prompt
            .chat
            .as_ref()
            .and_then(|chat| chat.memories.privacy)
            .max(self.own_life_privacy)
            .max(self.plot.as_ref().map(|plot| plot.prompted_facts.privacy()))
    }

    /// Writes the answer. A model's answer is streamed to `show`, while a scripted one is only returned. Dropping the
    /// future cancels the call.
    pub(crate) async fn write<Showing: Future<Output = ()>>(
        &self,
        show: impl FnMut(String) -> Showing,
    ) -> Result<Utterance, CompletionError> {
        if self.model().is_none() {
            return self.write_whole().await;
        }
        let speaking = show_gathered(|pieces| self.speak(Some(pieces)), show);
        self.with_side_check(speaking, true).await
    }

    /// Writes the answer without streaming it.
    pub(crate) async fn write_whole(&self) -> Result<Utterance, CompletionError> {
        self.with_side_check(self.speak(None), false).await
    }

    /// Awaits the answer, while any check for a danger runs beside it.
    async fn with_side_check(
        &self,
        answer: impl Future<Output = Result<Utterance, CompletionError>>,
        is_streamed: bool,
    ) -> Result<Utterance, CompletionError> {
        let Some(check) = &self.danger.side_check else {
            return answer.await;
        };
        // Boxed, or the future of every answer would be twice as large.
        let (said, noticed) = Box::pin(check.beside(answer, is_streamed)).await;
        let mut said = said?;
        if let Some(language) = noticed {
            said.verdict = Some(CareVerdict::Danger(
                LineCare::of_checked_line(&language.tag).for_following_line(),
            ));
        }
        Ok(said)
    }

    /// The help that goes with an answer to a program that supplies its own talk, if a check has found a danger.
    pub(crate) fn help_after(&self, verdict: Option<&CareVerdict>) -> Option<ShownHelp> {
        let CareVerdict::Danger(care) = verdict? else {
            return None;
        };
        let language = self
            .runtime
            .engine
            .world()
            .crisis_phrases
            .language(&care.language);
        ShownHelp::with_answer(&self.prompt.crisis)
            .or_else(|| Some(ShownHelp::new(language, Danger::Unknown)))
    }

    /// Has the dialect write the line, and sends its `pieces` along the way if somebody reads them. The result also has
    /// the verdict on any danger, and the facts and actions in the line.
    async fn speak(
        &self,
        pieces: Option<mpsc::Sender<String>>,
    ) -> Result<Utterance, CompletionError> {
        let name = self.runtime.engine.world().dialect_of(&self.prompt.speaker);
        let may_add_words = self.prompt.plot.as_ref().is_some_and(|plot| plot.owes_fact);
        let later_pieces = pieces.clone().filter(|_| may_add_words);
        let speaking = async {
            let Some(dialect) = self.runtime.dialects.get(name) else {
                return Err(unknown_dialect(name));
            };
            match (&self.continued_by_script, pieces) {
                (Some(line), _) => {
                    Box::pin(scripted_continuation(&**dialect, &self.prompt, line)).await
                }
                (None, Some(pieces)) => dialect.speak_in_pieces(&self.prompt, &pieces).await,
                (None, None) => dialect.speak(&self.prompt).await,
            }
        };
        // Meanwhile, store which memories were recalled for this prompt.
        let keeping_recalled = async {
            if let Some((trace, model)) = self.trace.as_ref().zip(self.model()) {
                // Let the request to the model go out first.
                tokio::task::yield_now().await;
                trace.save_recalled(model, &self.prompt).await;
            }
        };
        let (mut said, ()) = tokio::join!(speaking, keeping_recalled);

        // A filter has stopped the answer. Searching for the lines to blame gives a more precise state.
        if let Ok(Utterance {
            trouble: Some(state @ AnswerState::Filtered),
            ..
        }) = &mut said
            && let Some((suspects, model)) = self.suspects.as_ref().zip(self.model())
        {
            *state = Box::pin(suspects.withhold_rejected(&self.runtime, model, &self.prompt)).await;
        }

        let mut said = said.map_err(|cause| CompletionError::NoWords {
            character: self.prompt.speaker.slug.clone(),
            cause,
        })?;

        said.verdict.clone_from(&self.danger.verdict);
        if let Some(plot) = &self.plot {
            let shown_len = said.text.len();
            said.marks.plot = Box::pin(plot.outcome(self.model(), &self.prompt, &mut said)).await;
            // The author's words for an owed fact were added after the stream ended, so they are sent as one more
            // piece.
            if said.text.len() > shown_len
                && let Some(pieces) = later_pieces
            {
                // If nobody reads along, the whole line still has these words.
                let _ = pieces.send(said.text[shown_len..].to_owned()).await;
            }
        }

        // The model has accepted this prompt, which clears its lines of suspicion.
        let is_answered = said.trouble.is_none() || said.is_cut;
        if is_answered && let Some(suspects) = &self.suspects {
            suspects.acquit(&self.prompt);
        }
        if is_answered && let Some(trace) = &self.trace {
            trace.answered(&self.runtime, &self.prompt);
        }
        Ok(said)
    }
}
