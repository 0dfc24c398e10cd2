//! Asks for a character's line, which is cleaned and streamed as it is written, and checked for repetition.

use super::{Call, REPLIES_MAX, ReplyReader};
use crate::clean::{Speakers, Stream};
use crate::draft::LineDraft;
use crate::model::{Completion, Model, ModelError, ModelFault, ModelRequest, ReplySink};
use crate::prompt::{PromptLimits, data};
use crate::repeats::SaidBefore;
use parlor_model::{AnswerState, LineMarks, Utterance};
use parlor_world::Prompt;
use tokio::sync::mpsc;

/// The line that a caller wants.
#[derive(Clone, Copy)]
pub(crate) struct LineWanted<'a> {
    pub(crate) prompt: &'a Prompt,
    pub(crate) speakers: &'a Speakers,
    pub(crate) chars_max: usize,
    /// Receives the line in pieces.
    pub(crate) watcher: Option<&'a mpsc::Sender<String>>,
}

impl Call<'_> {
    /// Asks for a line, and asks again if the reply contains none or repeats an earlier line. A second repeat is
    /// accepted in a conversation with a person, but not between characters, who would keep looping.
    pub(crate) async fn line(
        &self,
        prompt: impl Fn(&PromptLimits) -> ModelRequest + Sync,
        wanted: LineWanted<'_>,
    ) -> Result<Utterance, ModelError> {
        let earlier_lines = SaidBefore::of(wanted.prompt, wanted.speakers);
        let reader = SpeechReader::new(wanted, &earlier_lines);
        Ok(self.ask(prompt, reader).await?.value)
    }
}

/// Reads a reply as a character's line, and remembers why it was rejected, for the next request.
pub(super) struct SpeechReader<'a> {
    wanted: LineWanted<'a>,
    earlier_lines: &'a SaidBefore,
    draft: Option<LineDraft<'a>>,
    /// What was wrong with the last reply.
    hint: Option<String>,
    /// The last reply, if it was a repeat that may still be shown to a person.
    repeat: Option<Utterance>,
}

impl<'a> SpeechReader<'a> {
    pub(super) fn new(wanted: LineWanted<'a>, earlier_lines: &'a SaidBefore) -> Self {
        Self {
            wanted,
            earlier_lines,
            draft: None,
            hint: None,
            repeat: None,
        }
    }

    /// Discards the reply, so that the model is asked again with this hint. Returns false, and does nothing, if it has
    /// already been asked again or part of the reply has been shown.
    pub(super) fn retry_with_hint(&mut self, hint: &str) -> bool {
        if self.is_shown() || self.hint.is_some() {
            return false;
        }
        self.hint = Some(hint.to_owned());
        true
    }

    fn is_shown(&self) -> bool {
        self.draft
            .as_ref()
            .is_some_and(|draft| draft.seen_text().is_some())
    }

    /// Returns the sink for the reply in progress.
    pub(super) fn sink(&mut self) -> Option<&mut dyn ReplySink> {
        Some(self.draft.as_mut()?)
    }
}

impl ReplyReader for SpeechReader<'_> {
    type Value = Utterance;

    fn add_correction(&self, request: &mut ModelRequest) {
        let Some(hint) = &self.hint else { return };
        // In a chat with a person, the hint goes at the end so that the prefix in the provider's cache stays valid.
        let is_chat = self.wanted.prompt.chat.is_some();
        match request.turns.last_mut() {
            Some(last) if is_chat => last.text.push_str(hint),
            _ => request.system.push_str(hint),
        }
    }

    fn begin(&mut self, model: &dyn Model) -> Option<&mut dyn ReplySink> {
        let wanted = &self.wanted;
        // A second reply is not streamed, because the first may already have shown text.
        let watcher = if self.hint.is_none() {
            wanted.watcher
        } else {
            None
        };
        let stream = Stream::new(
            wanted.speakers,
            wanted.chars_max,
            model.habits().thinks_aloud,
        );
        Some(
            self.draft
                .insert(LineDraft::new(stream, self.earlier_lines, watcher)),
        )
    }

    /// Returns the cleaned line of a reply. If it has none, or repeats an earlier line, this stores a hint for the next
    /// request and returns `Err`, which makes the caller ask again.
    fn read(&mut self, reply: &Completion) -> Result<Utterance, String> {
        let speaker = &self.wanted.prompt.speaker;
        let name = data::name(&speaker.name);
        let line = self.draft.take().and_then(|draft| draft.finish(reply));
        let chat = self.wanted.prompt.chat.as_ref();
        let can_be_continued = reply.is_cut && chat.is_some_and(|chat| chat.in_session);
        let utterance = line.map(|line| Utterance {
            trouble: can_be_continued.then_some(AnswerState::CutOff),
            is_cut: reply.is_cut,
            marks: LineMarks {
                is_cut_off: can_be_continued,
                has_story_gap: chat.is_some_and(|chat| chat.memories.recap.has_gap),
                history_from: chat.and_then(|chat| chat.memories.history_from),
                ..LineMarks::default()
            },
            tokens: Some(reply.tokens),
            ..Utterance::new(line)
        });

        self.repeat = None;
        let hint = match utterance {
            Some(utterance) if self.earlier_lines.is_repeat(&utterance.text) => {
                // Except among characters, the repetition is kept in case no better reply comes.
                if !self.earlier_lines.is_among_characters() {
                    self.repeat = Some(utterance);
                }
                format!(
                    "\nYour last reply repeated a line of this conversation. Let {name} say something new.\n"
                )
            }
            Some(utterance) => return Ok(utterance),
            None => format!(
                "\nYour last reply held no line of {name}. Reply with that one line and nothing else.\n"
            ),
        };
        self.hint = Some(hint);

        // The caller reports this error only if the last reply fails too.
        Err(format!(
            "gave no new line of {} in {REPLIES_MAX} replies",
            speaker.slug
        ))
    }

    /// In a session, the finished answer replaces the pieces that were shown. It is not streamed a second time.
    fn start_over(&mut self) -> bool {
        if self.is_shown() {
            let chat = self.wanted.prompt.chat.as_ref();
            if !chat.is_some_and(|chat| chat.in_session) {
                return false;
            }
            self.wanted.watcher = None;
        }
        true
    }

    /// Returns a repeated line, or the part of a failed reply that a person has already seen. A session keeps that
    /// part, and it can be continued.
    fn salvage(&mut self, fault: ModelFault) -> Option<Utterance> {
        if let Some(repeat) = self.repeat.take() {
            return Some(repeat);
        }
        let chat = self.wanted.prompt.chat.as_ref();
        if !chat.is_some_and(|chat| chat.in_session) {
            return None;
        }
        let trouble = match fault {
            ModelFault::Refused => AnswerState::Filtered,
            _ => AnswerState::BrokenOff,
        };
        Some(Utterance {
            trouble: Some(trouble),
            ..Utterance::new(self.draft.as_ref()?.seen_text()?)
        })
    }
}
