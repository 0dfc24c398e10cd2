//! A line that a model is still writing: cleaned as it grows, streamed to a watcher, and ended as soon as it can't
//! get any longer.

use super::clean::Stream;
use super::model::{Completion, ReplySink};
use super::repeats::{RepeatWatch, SaidBefore};
use std::ops::ControlFlow;
use std::time::{Duration, Instant};
use tokio::sync::mpsc;
use tokio::sync::mpsc::error::TrySendError;

/// How long the start of a reply is held back from a watcher, in case it turns out to be the model's reasoning.
const DOUBT_TIME_MAX: Duration = Duration::from_millis(150);

/// Builds a line from a streaming reply.
pub(super) struct LineDraft<'a> {
    /// The lines that this one must not repeat.
    earlier_lines: &'a SaidBefore,
    repeats: RepeatWatch<'a>,
    stream: Stream<'a>,
    /// Receives the line piece by piece.
    watcher: Option<&'a mpsc::Sender<String>>,
    /// The text that has not fitted into the watcher's channel yet. A slow watcher therefore gets larger pieces.
    unsent: String,
    /// The finished line, if it has ended before the reply has.
    line: Option<String>,
    /// When the first piece arrived.
    began: Option<Instant>,
}

impl<'a> LineDraft<'a> {
    pub(super) fn new(
        stream: Stream<'a>,
        earlier_lines: &'a SaidBefore,
        watcher: Option<&'a mpsc::Sender<String>>,
    ) -> Self {
        Self {
            earlier_lines,
            repeats: earlier_lines.watch(),
            stream,
            watcher,
            unsent: String::new(),
            line: None,
            began: None,
        }
    }

    /// Returns the line of the complete reply, or `None` if it has none.
    pub(super) fn finish(mut self, reply: &Completion) -> Option<String> {
        let line = self
            .line
            .take()
            .or_else(|| self.stream.finish(&reply.text, reply.is_cut))?;
        if !self.earlier_lines.is_repeat(&line) {
            // The line is no repeat, so the text that was held back can be sent now.
            let shown = self.stream.shown();
            let sent = &shown[..shown.len() - self.unsent.len()];
            if let Some(rest) = line.strip_prefix(sent) {
                self.unsent = rest.to_owned();
                self.send();
            }
        }
        Some(line)
    }

    /// The part of a failed reply that the watcher has seen, as a truncated line.
    pub(super) fn seen_text(&self) -> Option<String> {
        self.is_seen().then(|| self.stream.broken_off())
    }

    fn is_seen(&self) -> bool {
        self.watcher.is_some() && self.unsent.len() < self.stream.shown().len()
    }

    /// Sends the pending text without waiting for the watcher.
    fn send(&mut self) {
        if let Some(watcher) = self.watcher
            && !self.unsent.is_empty()
            && let Err(TrySendError::Full(text)) =
                watcher.try_send(std::mem::take(&mut self.unsent))
        {
            self.unsent = text;
        }
    }
}

impl ReplySink for LineDraft<'_> {
    fn receive(&mut self, piece: &str) -> ControlFlow<()> {
        let is_watcher_waiting = self.watcher.is_some() && self.stream.shown().is_empty();
        if is_watcher_waiting {
            let began = self.began.get_or_insert_with(Instant::now);
            if began.elapsed() >= DOUBT_TIME_MAX {
                self.stream.hurry();
            }
        }

        if let Some(cleaned) = self.stream.feed(piece) {
            self.repeats.add(&cleaned);
            self.unsent.push_str(&cleaned);
        }

        // Hold the text back while the line may still turn out to be a repeat.
        if !self.repeats.may_be_repeat() {
            self.send();
        }

        self.line = self.stream.ended();
        match self.line {
            Some(_) => ControlFlow::Break(()),
            None => ControlFlow::Continue(()),
        }
    }

    fn restart(&mut self) -> bool {
        // Text that the watcher has received can't be taken back.
        if self.is_seen() {
            return false;
        }
        self.stream.restart();
        self.repeats = self.earlier_lines.watch();
        self.unsent.clear();
        self.began = None;
        true
    }
}
