//! Turns a session's updates into frames for one client, over a WebSocket or as server-sent events.

use super::frame::ServerFrame;
use axum::extract::ws::Utf8Bytes;
use parlor_model::crisis::HelpThrottle;
use parlor_model::room::RoomLine;
use parlor_model::{ConversationId, CrisisHelp, SpeakerRole};
use parlor_ports::talk::connection::TalkUpdate;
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
    pub(crate) fn frames(&mut self, update: &TalkUpdate) -> Vec<Utf8Bytes> {
        let session_id = self.session;
        let frame = match update {
            TalkUpdate::Lines(lines) => {
                return lines.iter().flat_map(|one| self.line(&one.line)).collect();
            }
            TalkUpdate::Typing(..) => ServerFrame::Typing { session_id },
            TalkUpdate::Piece(piece) => ServerFrame::Delta {
                session_id,
                answers: piece.answers,
                content: &piece.text,
            },
            _ if !self.has_notices => return Vec::new(),
            TalkUpdate::Changed(one) => {
                let frame = ServerFrame::changed(session_id, &one.line).text();
                return [frame]
                    .into_iter()
                    .chain(self.help(&one.line, true))
                    .collect();
            }
            &TalkUpdate::Rewriting { line, continues } => ServerFrame::Rewriting {
                session_id,
                line,
                continues,
            },
            TalkUpdate::RewritePiece(line, text) => ServerFrame::RewriteDelta {
                session_id,
                line: *line,
                content: text,
            },
            &TalkUpdate::Status { state, is_over } => {
                ServerFrame::status(session_id, state, is_over)
            }
            TalkUpdate::Presence(_)
            | TalkUpdate::Outdated
            | TalkUpdate::Withheld
            | TalkUpdate::Gone => return Vec::new(),
        };
        vec![frame.text()]
    }

    /// The frames for a new line.
    pub(crate) fn line(&mut self, line: &RoomLine) -> Vec<Utf8Bytes> {
        let frame = ServerFrame::line(self.session, line).text();
        [frame].into_iter().chain(self.help(line, false)).collect()
    }

    /// The crisis help frame, if this line calls for one. An edited line gets it however recently it was shown.
    fn help(&mut self, line: &RoomLine, is_edited: bool) -> Option<Utf8Bytes> {
        let crisis = self
            .crisis
            .as_deref()
            .filter(|_| line.role == SpeakerRole::User)?;
        let language = crisis.recognise(&line.text)?;
        if !is_edited && !self.help_shown.is_due(line.order) {
            return None;
        }
        let frame = ServerFrame::Help {
            session_id: self.session,
            answers: line.id,
            language: &language.tag,
            content: &language.help,
        };
        Some(frame.text())
    }
}
