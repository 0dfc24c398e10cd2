//! Turns a session's updates into frames for one client, over a WebSocket or as server-sent events.

use super::frame::ServerFrame;
use axum::extract::ws::Utf8Bytes;
use parlor_model::crisis::HelpThrottle;
use parlor_model::{ConversationId, CrisisHelp, SessionLine};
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
        let help_shown = HelpThrottle::default();
        Self {
            session,
            crisis,
            help_shown,
            has_notices,
        }
    }

    /// The frames for an update; there may be none.
    pub(crate) fn frames(&mut self, update: &SessionUpdate) -> Vec<Utf8Bytes> {
        let (session_id, crisis) = (self.session, self.crisis.as_deref());
        let (frame, help) = match update {
            SessionUpdate::Line(line) => {
                let help = help(crisis, &mut self.help_shown, session_id, line);
                (ServerFrame::line(session_id, line), help)
            }
            SessionUpdate::Typing => (ServerFrame::Typing { session_id }, None),
            SessionUpdate::Piece { answers, text } => (
                ServerFrame::Delta {
                    session_id,
                    answers: *answers,
                    content: text,
                },
                None,
            ),
            SessionUpdate::Notice(notice) if self.has_notices => {
                let help = match notice {
                    SessionNotice::Changed(line) => {
                        help(crisis, &mut HelpThrottle::default(), session_id, line)
                    }
                    _ => None,
                };
                (ServerFrame::notice(session_id, notice), help)
            }
            SessionUpdate::Notice(_) | SessionUpdate::Gone => return Vec::new(),
        };
        [frame.text()].into_iter().chain(help).collect()
    }
}

/// The crisis help frame, if this line calls for one.
fn help(
    crisis: Option<&CrisisHelp>,
    shown: &mut HelpThrottle,
    session_id: ConversationId,
    line: &SessionLine,
) -> Option<Utf8Bytes> {
    let language = shown.with(crisis?, line)?;
    let frame = ServerFrame::Help {
        session_id,
        answers: line.id,
        language: &language.tag,
        content: &language.help,
    };
    Some(frame.text())
}
