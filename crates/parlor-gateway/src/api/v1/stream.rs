//! Streams an answer as it is generated. All the work happens inside the response body, so a client that disconnects
//! cancels the model call.

use super::cut::StopFilter;
use super::format::{AnswerFormat, FinalAnswer};
use super::help::Help;
use crate::limits::MODEL_TIME_MAX;
use crate::problem::Problem;
use bytes::Bytes;
use futures::future::BoxFuture;
use futures::{FutureExt, Stream, stream};
use parlor_services::completion::CharacterAnswer;
use std::collections::VecDeque;
use std::convert::Infallible;
use std::panic::AssertUnwindSafe;
use std::time::Duration;
use tokio::sync::mpsc;
use tokio::time::{Instant, timeout, timeout_at};

/// Maximum number of pieces queued for a slow client. Text that doesn't fit is sent with the next piece.
pub(super) const PIECES_MAX: usize = 64;
/// If an answer has not begun after this time, the help that would follow it is sent first.
const HELP_DELAY_MAX: Duration = Duration::from_secs(2);

type PendingAnswer = BoxFuture<'static, Result<CharacterAnswer, Problem>>;

enum AnswerEvent {
    Piece(String),
    Answer(CharacterAnswer),
}

pub(super) struct AnswerStream<F> {
    format: F,
    filter: StopFilter,
    /// The model's reply is read to its end even after a stop sequence.
    needs_end: bool,
    /// The pieces as received, before any cutting.
    raw: String,
    /// The text that has been sent to the client.
    shown: String,
    pieces: mpsc::Receiver<String>,
    /// The model call. It is `None` once the answer has ended or failed.
    pending: Option<PendingAnswer>,
    help: Help,
    /// Frames that wait to be sent.
    frames: VecDeque<Bytes>,
    deadline: Instant,
}

impl<F: AnswerFormat> AnswerStream<F> {
    pub(super) fn new(
        pending: PendingAnswer,
        pieces: mpsc::Receiver<String>,
        mut format: F,
        help: Help,
        deadline: Instant,
    ) -> Self {
        Self {
            frames: format.first().into(),
            format,
            filter: StopFilter::default(),
            needs_end: true,
            raw: String::new(),
            shown: String::new(),
            pieces,
            pending: Some(pending),
            help,
            deadline,
        }
    }

    pub(super) fn with_stop_filter(self, filter: StopFilter, needs_end: bool) -> Self {
        Self {
            filter,
            needs_end,
            ..self
        }
    }

    /// Waits for the answer's first words, so that an earlier failure gets its own HTTP status.
    pub(super) async fn begin(mut self) -> Result<Self, Problem> {
        if self.help.due().is_none() {
            self.advance().await?;
        } else if let Ok(advanced) = timeout(HELP_DELAY_MAX, self.advance()).await {
            advanced?;
        } else {
            // The answer is slow, so the crisis help is sent ahead of it.
            let help = self.help.send_ahead();
            self.send_text(&help);
        }
        Ok(self)
    }

    pub(super) fn body(self) -> impl Stream<Item = Result<Bytes, Infallible>> {
        stream::unfold(self, |mut answer| async move {
            loop {
                if let Some(frame) = answer.frames.pop_front() {
                    return Some((Ok(frame), answer));
                }
                // The stream ends once the call is over and all its frames have been sent.
                answer.pending.as_ref()?;
                if let Err(problem) = answer.advance().await {
                    answer.fail(&problem);
                }
            }
        })
    }

    /// Waits for the next event and turns it into frames.
    async fn advance(&mut self) -> Result<(), Problem> {
        match self.next_event().await? {
            AnswerEvent::Piece(piece) => {
                // An answer that keeps arriving is never too late; the model's own limits end it.
                self.deadline = Instant::now() + MODEL_TIME_MAX;
                self.raw.push_str(&piece);
                self.filter_and_send(&piece);
                if self.filter.has_stopped() && !self.needs_end {
                    // The call is cancelled here, so there is no finished answer to pass on.
                    self.end(&CharacterAnswer::default());
                }
            }
            AnswerEvent::Answer(answer) => {
                let remainder = unsent_part(&self.raw, &answer.text);
                self.filter_and_send(&remainder);
                let held_back = self.filter.finish();
                self.send_text(&held_back);
                self.end(&answer);
            }
        }
        Ok(())
    }

    async fn next_event(&mut self) -> Result<AnswerEvent, Problem> {
        let pending = self.pending.as_mut().ok_or_else(Problem::internal)?;
        // The layer that catches handlers' panics doesn't cover one in the middle of a stream.
        let pending = AssertUnwindSafe(pending).catch_unwind();
        let next = async {
            tokio::select! {
                biased;
                Some(piece) = self.pieces.recv() => Ok(AnswerEvent::Piece(piece)),
                answer = pending => match answer {
                    Ok(answer) => answer.map(AnswerEvent::Answer),
                    Err(_) => Err(Problem::internal()),
                },
            }
        };
        timeout_at(self.deadline, next)
            .await
            .map_err(|_| Problem::unavailable("the answer took too long: try again in a moment"))?
    }

    fn filter_and_send(&mut self, piece: &str) {
        let shown = self.filter.feed(piece);
        self.send_text(&shown);
    }

    fn send_text(&mut self, text: &str) {
        if !text.is_empty() {
            self.shown.push_str(text);
            self.frames.extend(self.format.words(text));
        }
    }

    /// Cancels the call if it is still running. The help follows the line even if the line fails.
    fn close(&mut self) {
        self.pending = None;
        let help_suffix = self.help.suffix_for(&self.shown);
        self.send_text(&help_suffix);
    }

    fn end(&mut self, answer: &CharacterAnswer) {
        self.help.note_answer(answer);
        self.close();
        let end = FinalAnswer {
            text: &self.shown,
            answer,
            has_stopped: self.filter.has_stopped(),
            help_apart: self.help.separate_paragraph(),
        };
        self.frames.extend(self.format.last(&end));
    }

    fn fail(&mut self, problem: &Problem) {
        self.close();
        self.frames.extend(self.format.failed(&self.shown, problem));
    }
}

/// The part of the line not yet shown. If the text shown so far is not a prefix of it (a model failed halfway and
/// another dialect took over), the whole line follows, because text already sent can't be taken back.
fn unsent_part(shown: &str, line: &str) -> String {
    match line
        .strip_prefix(shown)
        .or_else(|| rest_after_label(shown, line))
    {
        Some(rest) => rest.to_owned(),
        // Trailing whitespace is trimmed once the line is complete.
        None if shown.trim_end() == line || line.is_empty() => String::new(),
        None => format!("\n{line}"),
    }
}

/// What follows `shown` in a line where only a speaker's label comes before it. An answer with several speakers gets
/// its first label back when it is complete.
fn rest_after_label<'l>(shown: &str, line: &'l str) -> Option<&'l str> {
    let (label, rest) = line.split_once(shown)?;
    label
        .trim_end_matches([' ', '*', '_'])
        .ends_with(':')
        .then_some(rest)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_was_shown_is_not_shown_twice() {
        assert_eq!(unsent_part("", "Well, no."), "Well, no.");
        assert_eq!(unsent_part("Well,", "Well, no."), " no.");
        assert_eq!(unsent_part("No.", "Mira: No.\nTace: Yes."), "\nTace: Yes.");
        assert_eq!(unsent_part("Well, no. ", "Well, no."), "");
        assert_eq!(unsent_part("Actua", "Well, no."), "\nWell, no.");
    }
}
