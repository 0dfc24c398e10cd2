//! Decides when a person who is waiting for an answer is told that it is slow.

use parlor_model::{AnswerState, SpeakerRole};
use parlor_services::talk::connection::TalkUpdate;
use std::time::{Duration, Instant};

/// An answer counts as slow after this long without any progress.
pub(crate) const SLOW_AFTER: Duration = Duration::from_secs(6);

#[derive(Debug, Default)]
pub(super) struct AnswerWait {
    is_pending: bool,
    /// Since when they have received neither progress nor an explanation of the delay.
    silent_since: Option<Instant>,
}

impl AnswerWait {
    /// Starts counting when an answer becomes pending, and stops when none is.
    pub(super) fn set_pending(&mut self, is_pending: bool) {
        if is_pending != self.is_pending {
            self.is_pending = is_pending;
            self.silent_since = is_pending.then(Instant::now);
        }
    }

    /// Records an update. Only a character's words count as progress, so people who keep talking don't postpone the
    /// status `slow`.
    pub(super) fn note(&mut self, update: &TalkUpdate) {
        if !self.is_pending {
            return;
        }
        match update {
            TalkUpdate::Lines(lines)
                if lines.iter().any(|named| named.line.role == SpeakerRole::Ai) =>
            {
                self.restart();
            }
            TalkUpdate::Piece(_)
            | TalkUpdate::RewritePiece(..)
            | TalkUpdate::Status { is_over: true, .. }
            | TalkUpdate::Status {
                state: AnswerState::Writing,
                ..
            } => self.restart(),
            // These don't count as progress, so a silence that has begun goes on.
            TalkUpdate::Lines(_) | TalkUpdate::Typing(..) | TalkUpdate::Rewriting { .. } => {
                self.silent_since.get_or_insert_with(Instant::now);
            }
            // They have been told the reason for the delay.
            TalkUpdate::Status { .. } => self.silent_since = None,
            _ => {}
        }
    }

    /// True once for each silence that lasts `slow_after`.
    pub(super) fn has_become_slow(&mut self, slow_after: Duration, now: Instant) -> bool {
        self.silent_since
            .take_if(|since| now - *since >= slow_after)
            .is_some()
    }

    fn restart(&mut self) {
        self.silent_since = Some(Instant::now());
    }
}
