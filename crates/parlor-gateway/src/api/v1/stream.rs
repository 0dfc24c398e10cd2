//! Streams an answer as it is generated. All the work happens inside the response body, so a client that disconnects
//! cancels the model call.

use super::cut::{FinishReason, StopFilter};
use super::failure::{failed, too_late};
use super::format::{AnswerFormat, FinalAnswer};
use crate::problem::Problem;
use bytes::Bytes;
use futures::future::BoxFuture;
use futures::{FutureExt, Stream, stream};
use parlor_ports::completion::{CharacterAnswer, CompletionError};
use std::collections::VecDeque;
use std::convert::Infallible;
use std::panic::AssertUnwindSafe;
use tokio::sync::{mpsc, oneshot};
use tokio::time::{Instant, timeout_at};

/// An answer that is being generated.
pub(super) type PendingAnswer = BoxFuture<'static, Result<CharacterAnswer, CompletionError>>;

/// The next event of an answer.
enum AnswerEvent {
    Piece(String),
    Answer(CharacterAnswer),
}

/// The state of an answer that is being streamed.
pub(super) struct AnswerStream<W> {
    wording: W,
    cutter: StopFilter,
    /// The pieces as received, before any cutting.
    raw: String,
    pieces: mpsc::Receiver<String>,
    /// The number of input tokens, which is known before the first piece.
    tokens_in: oneshot::Receiver<usize>,
    finding: Option<PendingAnswer>,
    /// Text appended after the line, even if the line fails; may be empty.
    after: String,
    frames: VecDeque<Bytes>,
}

impl<W: AnswerFormat> AnswerStream<W> {
    pub(super) fn new(
        mut wording: W,
        cutter: StopFilter,
        finding: PendingAnswer,
        pieces: mpsc::Receiver<String>,
        tokens_in: oneshot::Receiver<usize>,
        after: String,
    ) -> Self {
        Self {
            frames: wording.first().into(),
            wording,
            cutter,
            raw: String::new(),
            pieces,
            tokens_in,
            finding: Some(finding),
            after,
        }
    }

    /// Waits for the first words, so that an earlier failure gets its own HTTP status.
    ///
    /// # Errors
    /// Fails if no answer can be produced.
    pub(super) async fn begin(mut self, deadline: Instant) -> Result<StartedAnswer<W>, Problem> {
        self.go_on(deadline).await?;
        Ok(StartedAnswer {
            told: self,
            deadline,
        })
    }

    /// Waits for the next event and turns it into frames.
    async fn go_on(&mut self, deadline: Instant) -> Result<(), Problem> {
        match self.hear(deadline).await? {
            AnswerEvent::Piece(piece) => {
                self.raw.push_str(&piece);
                self.show(&piece);
                // The rest of the line is not needed, so cancel the call.
                if self.cutter.ended().is_some() {
                    let tokens_in = self.tokens_in.try_recv().unwrap_or_default();
                    self.end(tokens_in, false);
                }
            }
            AnswerEvent::Answer(answer) => {
                let rest = rest(&self.raw, &answer.text);
                self.show(&rest);
                let held = self.cutter.finish();
                self.push(&held);
                self.end(answer.tokens_in, answer.fallback);
            }
        }
        Ok(())
    }

    async fn hear(&mut self, deadline: Instant) -> Result<AnswerEvent, Problem> {
        let Some(finding) = &mut self.finding else {
            return Err(Problem::internal());
        };
        // The layer that catches handlers' panics doesn't cover one in the middle of a stream.
        let finding = AssertUnwindSafe(finding).catch_unwind();
        let next = async {
            tokio::select! {
                biased;
                Some(piece) = self.pieces.recv() => Ok(AnswerEvent::Piece(piece)),
                answer = finding => match answer {
                    Ok(answer) => answer.map(AnswerEvent::Answer).map_err(failed),
                    Err(_) => Err(Problem::internal()),
                },
            }
        };
        timeout_at(deadline, next)
            .await
            .unwrap_or_else(|_| Err(too_late()))
    }

    fn show(&mut self, piece: &str) {
        let shown = self.cutter.take(piece);
        self.push(&shown);
    }

    fn push(&mut self, text: &str) {
        if !text.is_empty() {
            self.frames.push_back(self.wording.words(text));
        }
    }

    /// Pushes the text that follows the line, and returns everything shown.
    fn push_after(&mut self) -> String {
        let after = std::mem::take(&mut self.after);
        self.push(&after);
        format!("{}{after}", self.cutter.shown())
    }

    fn end(&mut self, tokens_in: usize, fallback: bool) {
        self.finding = None;
        let shown = self.push_after();
        let end = FinalAnswer {
            text: &shown,
            finish: self.cutter.ended().unwrap_or(FinishReason::Stop),
            tokens_in,
            fallback,
        };
        self.frames.extend(self.wording.last(&end));
    }

    fn fail(&mut self, problem: &Problem) {
        self.finding = None;
        let shown = self.push_after();
        self.frames.extend(self.wording.failed(&shown, problem));
    }
}

/// An answer whose first words have arrived.
pub(super) struct StartedAnswer<W> {
    told: AnswerStream<W>,
    deadline: Instant,
}

impl<W: AnswerFormat> StartedAnswer<W> {
    /// The body of the response.
    pub(super) fn body(self) -> impl Stream<Item = Result<Bytes, Infallible>> {
        stream::unfold(self, |mut begun| async move {
            loop {
                if let Some(frame) = begun.told.frames.pop_front() {
                    return Some((Ok(frame), begun));
                }
                begun.told.finding.as_ref()?;
                if let Err(problem) = begun.told.go_on(begun.deadline).await {
                    begun.told.fail(&problem);
                }
            }
        })
    }
}

/// The part of the line not yet shown. If the text shown so far is not a prefix of it (a model failed halfway and
/// another dialect took over), the whole line follows, because text already sent can't be taken back.
fn rest(shown: &str, line: &str) -> String {
    match line.strip_prefix(shown) {
        Some(rest) => rest.to_owned(),
        // Trailing whitespace is trimmed once the line is complete.
        None if shown.trim_end() == line => String::new(),
        None => format!("\n{line}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_was_shown_is_not_shown_twice() {
        assert_eq!(rest("", "Well, no."), "Well, no.");
        assert_eq!(rest("Well,", "Well, no."), " no.");
        assert_eq!(rest("Well, no. ", "Well, no."), "");
        assert_eq!(rest("Actua", "Well, no."), "\nWell, no.");
    }
}
