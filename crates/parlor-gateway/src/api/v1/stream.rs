//! Streams an answer as it is generated. All the work happens inside the response body, so a client that disconnects
//! cancels the model call.

use super::cut::{FinishReason, StopFilter};
use super::failure::failed;
use super::format::{AnswerFormat, FinalAnswer};
use super::help::Help;
use crate::problem::Problem;
use bytes::Bytes;
use futures::future::BoxFuture;
use futures::{FutureExt, Stream, stream};
use parlor_ports::completion::{
    CharacterAnswer, CharacterCompletion, CompletionError, CompletionListener, CompletionRequest,
};
use std::collections::VecDeque;
use std::convert::Infallible;
use std::panic::AssertUnwindSafe;
use std::sync::Arc;
use tokio::sync::mpsc;
use tokio::time::{Instant, timeout_at};

/// Maximum number of pieces queued for a slow client. Text that doesn't fit is sent with the next piece.
const PIECES_MAX: usize = 64;

type PendingAnswer = BoxFuture<'static, Result<CharacterAnswer, CompletionError>>;

enum AnswerEvent {
    Piece(String),
    Answer(CharacterAnswer),
}

pub(super) struct AnswerStream<F> {
    format: F,
    filter: StopFilter,
    /// The pieces as received, before any cutting.
    raw: String,
    pieces: mpsc::Receiver<String>,
    pending: Option<PendingAnswer>,
    /// Text appended after the line, even if the line fails; may be empty.
    after: String,
    frames: VecDeque<Bytes>,
    deadline: Instant,
}

impl<F: AnswerFormat> AnswerStream<F> {
    /// Asks for the answer and waits for its first words, so that an earlier failure gets its own HTTP status.
    pub(super) async fn begin(
        completion: Arc<dyn CharacterCompletion>,
        request: CompletionRequest,
        mut format: F,
        filter: StopFilter,
        help: Help,
        deadline: Instant,
    ) -> Result<Self, Problem> {
        let (sender, pieces) = mpsc::channel(PIECES_MAX);
        let listener = CompletionListener {
            pieces: Some(sender),
        };
        let (id, after) = (request.id, help.paragraph.clone().unwrap_or_default());
        let pending = async move {
            let answer = completion.answer(request, listener).await;
            answer.or_else(|error| help.answer_for(&error, id).ok_or(error))
        };
        let mut answer = Self {
            frames: format.first().into(),
            format,
            filter,
            raw: String::new(),
            pieces,
            pending: Some(pending.boxed()),
            after,
            deadline,
        };
        answer.advance().await?;
        Ok(answer)
    }

    pub(super) fn body(self) -> impl Stream<Item = Result<Bytes, Infallible>> {
        stream::unfold(self, |mut answer| async move {
            loop {
                if let Some(frame) = answer.frames.pop_front() {
                    return Some((Ok(frame), answer));
                }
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
                self.raw.push_str(&piece);
                self.show(&piece);
            }
            AnswerEvent::Answer(answer) => {
                let rest = rest(&self.raw, &answer.text);
                self.show(&rest);
                let held = self.filter.finish();
                self.push(&held);
                self.end(answer.tokens.read, answer.fallback);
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
                    Ok(answer) => answer.map(AnswerEvent::Answer).map_err(failed),
                    Err(_) => Err(Problem::internal()),
                },
            }
        };
        let too_late = |_| Problem::unavailable("the answer took too long: try again in a moment");
        timeout_at(self.deadline, next).await.map_err(too_late)?
    }

    fn show(&mut self, piece: &str) {
        let shown = self.filter.take(piece);
        self.push(&shown);
    }

    fn push(&mut self, text: &str) {
        if !text.is_empty() {
            self.frames.push_back(self.format.words(text));
        }
    }

    /// Pushes the text that follows the line, and returns everything shown.
    fn push_after(&mut self) -> String {
        let after = std::mem::take(&mut self.after);
        self.push(&after);
        format!("{}{after}", self.filter.shown())
    }

    fn end(&mut self, tokens_in: u64, fallback: bool) {
        self.pending = None;
        let shown = self.push_after();
        let end = FinalAnswer {
            text: &shown,
            finish: self.filter.ended().unwrap_or(FinishReason::Stop),
            tokens_in,
            fallback,
        };
        self.frames.extend(self.format.last(&end));
    }

    fn fail(&mut self, problem: &Problem) {
        self.pending = None;
        let shown = self.push_after();
        self.frames.extend(self.format.failed(&shown, problem));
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
