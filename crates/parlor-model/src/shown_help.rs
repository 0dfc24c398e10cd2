//! Whether somebody is shown where to get help. Every door asks here, and so does the count of what was shown.

use crate::crisis::{Crisis, CrisisHelp, CrisisLanguage};
use crate::room::{RoomLine, SeatNumber};
use std::sync::Arc;

/// Help can be shown again this many lines after it was last shown in a conversation.
pub const SHOWN_AGAIN_AFTER: u32 = 20;

/// Ensures that one reader is shown help when a talk first needs it, but not again with every line.
///
/// Each method returns the language in which to show it. Their `help` is `None` in a world that shows none.
#[derive(Debug, Clone, Copy, Default)]
pub struct HelpThrottle(Option<u32>);

impl HelpThrottle {
    /// For a reader who was last shown help with the line of this order, if ever.
    pub fn shown_at(order: Option<u32>) -> Self {
        Self(order)
    }

    /// The help that goes with a line. Lines must be passed in order.
    pub fn with_line(
        &mut self,
        help: Option<&CrisisHelp>,
        reader: SeatNumber,
        line: &RoomLine,
    ) -> Option<Arc<CrisisLanguage>> {
        // Only to whoever said it.
        let help = help.filter(|_| line.seat == reader)?;
        let in_parts = line
            .crisis_care()
            .filter(|care| care.parts > 1 && line.changes.is_none());
        let in_parts = in_parts.map(|care| help.language(&care.language));
        self.if_due(help.recognise(&line.text).or(in_parts)?, line.order)
    }

    /// The help that goes with a line that was changed, however recently it was shown.
    pub fn with_change(
        help: Option<&CrisisHelp>,
        reader: SeatNumber,
        line: &RoomLine,
    ) -> Option<Arc<CrisisLanguage>> {
        Self::default().with_line(help, reader, line)
    }

    /// The help that goes with the answer to a talk that is sent whole, and ends with the line of this order.
    pub fn with_answer(&mut self, crisis: &Crisis, order: u32) -> Option<Arc<CrisisLanguage>> {
        match crisis {
            Crisis::Spoken(language) => self.if_due(language, order),
            _ => None,
        }
    }

    fn if_due(
        &mut self,
        language: &Arc<CrisisLanguage>,
        order: u32,
    ) -> Option<Arc<CrisisLanguage>> {
        let is_recent = |last: u32| order < last.saturating_add(SHOWN_AGAIN_AFTER);
        if self.0.is_some_and(is_recent) {
            return None;
        }
        self.0 = Some(order);
        Some(language.clone())
    }
}
