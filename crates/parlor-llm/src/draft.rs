//! A line that a model is still writing: cleaned as it grows, streamed to a watcher, and ended as soon as it can't
//! get any longer.

use super::clean::Stream;
use super::model::{Completion, ReplySink};
use super::repeats::{RepeatWatch, SaidBefore};
use std::ops::ControlFlow;
use std::time::{Duration, Instant};
use tokio::sync::mpsc;
use tokio::sync::mpsc::error::TrySendError;

/// How long a reply is held back from a watcher if it may be reasoning but shows no sign of that.
const DOUBT_TIME_MAX: Duration = Duration::from_millis(150);

/// Builds a line from a streaming reply.
pub(super) struct LineDraft<'a> {
    before: &'a SaidBefore,
    repeats: RepeatWatch<'a>,
    stream: Stream<'a>,
    /// The watcher, and the text that did not fit in its channel yet. A slow watcher gets larger pieces.
    watcher: Option<&'a mpsc::Sender<String>>,
    unsent: String,
    line: Option<String>,
    /// When the first piece arrived.
    began: Option<Instant>,
}

impl<'a> LineDraft<'a> {
    pub(super) fn new(
        stream: Stream<'a>,
        before: &'a SaidBefore,
        watcher: Option<&'a mpsc::Sender<String>>,
    ) -> Self {
        Self {
            before,
            repeats: before.watch(),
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
        if !self.before.has(&line) {
            // The text that was held back can be sent now.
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
    pub(super) fn seen(&self) -> Option<String> {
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
    fn take(&mut self, piece: &str) -> ControlFlow<()> {
        let is_waited_for = self.watcher.is_some() && self.stream.shown().is_empty();
        if is_waited_for && self.began.get_or_insert_with(Instant::now).elapsed() >= DOUBT_TIME_MAX
        {
            self.stream.hurry();
        }

        if let Some(more) = self.stream.feed(piece) {
            self.repeats.add(&more);
            self.unsent.push_str(&more);
        }

        // Hold the text back while the line may still turn out to be a repeat.
        if !self.repeats.may_become_one() {
            self.send();
        }

        self.line = self.stream.ended();
        match self.line {
            Some(_) => ControlFlow::Break(()),
            None => ControlFlow::Continue(()),
        }
    }

    fn restart(&mut self) -> bool {
        if self.is_seen() {
            return false;
        }
        self.stream.restart();
        self.repeats = self.before.watch();
        self.unsent.clear();
        self.began = None;
        true
    }
}
