//! Turns a session's updates into frames for one client, over a WebSocket or as server-sent events.

use super::frame::ServerFrame;
use axum::extract::ws::Utf8Bytes;
use parlor_model::crisis::HelpThrottle;
use parlor_model::{ConversationId, CrisisHelp};
use parlor_ports::chat::{SessionNotice, SessionUpdate};
use std::sync::Arc;

/// Tracks which frames one client understands, and where it was shown help.
pub(crate) struct FrameEncoder {
    session: ConversationId,
    crisis: Option<Arc<CrisisHelp>>,
    help_shown: HelpThrottle,
    /// The client has asked for notice frames.
    has_notices: bool,
}

impl FrameEncoder {
    pub(crate) fn new(
        session: ConversationId,
        crisis: Option<Arc<CrisisHelp>>,
        has_notices: bool,
    ) -> Self {
        Self {
            session,
            crisis,
            help_shown: HelpThrottle::default(),
            has_notices,
        }
    }

    /// The frames for an update; there may be none.
    pub(crate) fn frames(&mut self, update: &SessionUpdate) -> Vec<Utf8Bytes> {
        let session_id = self.session;
        let frame = match update {
            SessionUpdate::Line(line) => ServerFrame::line(session_id, line),
            SessionUpdate::Typing => ServerFrame::Typing { session_id },
            SessionUpdate::Piece { answers, text } => ServerFrame::Delta {
                session_id,
                answers: *answers,
                content: text,
            },
            SessionUpdate::Notice(notice) if self.has_notices => {
                ServerFrame::notice(session_id, notice)
            }
            SessionUpdate::Notice(_) | SessionUpdate::Gone => return Vec::new(),
        };
        let help = self.help(update);
        [frame.text()].into_iter().chain(help).collect()
    }

    /// The crisis help frame, if this update calls for one. An edited line gets it however recently it was shown.
    fn help(&mut self, update: &SessionUpdate) -> Option<Utf8Bytes> {
        let (line, shown) = match update {
            SessionUpdate::Line(line) => (line, &mut self.help_shown),
            SessionUpdate::Notice(SessionNotice::Changed(line)) => {
                (line, &mut HelpThrottle::default())
            }
            _ => return None,
        };
        let language = shown.with(self.crisis.as_deref()?, line)?;
        let frame = ServerFrame::Help {
            session_id: self.session,
            answers: line.id,
            language: &language.tag,
            content: &language.help,
        };
        Some(frame.text())
    }
}
