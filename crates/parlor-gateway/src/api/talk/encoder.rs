//! Turns a talk's updates into frames for one client, over a WebSocket or as server-sent events.

use super::actions::ActionFrames;
use super::state::TalkHandlerState;
use crate::ws::CloseReason;
use crate::ws::client_frame::{FrameMistake, parse_frame};
use crate::ws::frame::ServerFrame;
use axum::extract::ws::Utf8Bytes;
use parlor_crisis::CrisisHelp;
use parlor_crisis::shown_help::ShownHelp;
use parlor_model::ConversationId;
use parlor_model::talks::talk::{NamedTalkLine, SeatNumber, Talk, TalkLine};
use parlor_services::talk::connection::TalkUpdate;
use parlor_talks::SeatRequest;
use std::sync::Arc;

/// The frames that a client understands.
pub(crate) trait FrameSet: Sync {
    /// The frame for a new line.
    fn line(&self, talk: ConversationId, line: &NamedTalkLine) -> Utf8Bytes;

    /// The frame for any other update, if the set has one.
    fn notice(&self, talk: ConversationId, update: &TalkUpdate) -> Option<Utf8Bytes>;

    /// Parses a frame that the client has sent.
    fn read(&self, frame: &str, state: &TalkHandlerState) -> Result<SeatRequest, FrameMistake>;

    /// The reason with which a socket is closed when the talk, or the client's seat in it, no longer exists.
    fn reason_when_gone(&self) -> CloseReason;
}

/// The frames of a chat. Those of a room extend them.
pub(crate) struct ChatFrames {
    /// True if the set has commands and notices. Every set has lines, their pieces, `typing` and `help`.
    pub(crate) has_commands: bool,
}

impl ChatFrames {
    /// The first version of the protocol, which has no commands.
    pub(crate) const LINES: &Self = &Self {
        has_commands: false,
    };
    pub(crate) const ALL: &Self = &Self { has_commands: true };
}

/// Encodes updates for one client, and tracks which lines it has received.
pub(crate) struct FrameEncoder {
    talk: ConversationId,
    reader: SeatNumber,
    pub(super) frame_set: &'static dyn FrameSet,
    crisis: Option<Arc<CrisisHelp>>,
    /// The order of the latest line that was sent, or that was said before the client connected.
    last_order: u32,
    /// Present if the client has asked for the frames of actions.
    pub(super) actions: Option<Box<ActionFrames>>,
}

impl FrameEncoder {
    pub(crate) fn new(
        talk: &Talk,
        reader: SeatNumber,
        set: &'static dyn FrameSet,
        crisis: Option<Arc<CrisisHelp>>,
    ) -> Self {
        Self {
            talk: talk.id,
            reader,
            frame_set: set,
            crisis,
            last_order: talk.state.lines,
            actions: None,
        }
    }

    /// The frames for an update; there may be none.
    pub(crate) fn frames(&mut self, update: &TalkUpdate) -> Vec<Utf8Bytes> {
        if let TalkUpdate::Lines(lines) = update {
            return lines.iter().flat_map(|line| self.line(line)).collect();
        }

        let mut frames = Vec::from_iter(self.frame_set.notice(self.talk, update));
        if let TalkUpdate::Changed(named) = update {
            // Even a client that is told of no changes gets the help for a danger that a model has noticed.
            frames.extend(self.help_frame(&named.line));
        }
        if let (Some(actions), TalkUpdate::Changed(named)) = (&mut self.actions, update) {
            frames.extend(actions.for_changed_line(self.talk, &named.line));
        }
        frames
    }

    /// The frames for a new line.
    pub(crate) fn line(&mut self, named: &NamedTalkLine) -> Vec<Utf8Bytes> {
        let line = &named.line;
        self.last_order = self.last_order.max(line.order);
        let mut frames = vec![self.frame_set.line(self.talk, named)];
        frames.extend(self.help_frame(line));
        if let Some(actions) = &mut self.actions {
            frames.extend(actions.for_new_line(self.talk, line));
        }
        frames
    }

    /// True if this line was already sent or predates the connection, so that no later update will carry it.
    pub(crate) fn has_passed(&self, line: &TalkLine) -> bool {
        line.order <= self.last_order
    }

    /// The frame for a resent line, unless an update is still going to carry that line.
    pub(crate) fn frame_for_resent(&self, named: &NamedTalkLine) -> Option<Utf8Bytes> {
        self.has_passed(&named.line)
            .then(|| self.frame_set.line(self.talk, named))
    }

    /// The frame with the crisis help that this reader is shown with the line, if any.
    fn help_frame(&self, line: &TalkLine) -> Option<Utf8Bytes> {
        let help = ShownHelp::with_line(self.crisis.as_deref(), self.reader, line)?;
        let frame = ServerFrame::Help {
            session_id: self.talk,
            answers: line.id,
            language: &help.language,
            content: &help.text,
            emergency: help.is_emergency,
        };
        Some(frame.text())
    }
}

impl FrameSet for ChatFrames {
    fn read(&self, frame: &str, state: &TalkHandlerState) -> Result<SeatRequest, FrameMistake> {
        let frame = parse_frame(frame, state.text_bytes_max, self.has_commands)?;
        Ok(frame.into_request(&*state.talks.ids))
    }

    fn reason_when_gone(&self) -> CloseReason {
        CloseReason::SESSION_GONE
    }

    fn line(&self, talk: ConversationId, named: &NamedTalkLine) -> Utf8Bytes {
        ServerFrame::line(talk, &named.line).text()
    }

    fn notice(&self, session_id: ConversationId, update: &TalkUpdate) -> Option<Utf8Bytes> {
        let frame = match update {
            TalkUpdate::Typing(..) => ServerFrame::Typing { session_id },
            TalkUpdate::Piece(piece) => ServerFrame::Delta {
                session_id,
                answers: piece.answers,
                content: &piece.text,
            },
            // The updates below are notices, which only a set with commands has.
            _ if !self.has_commands => return None,
            TalkUpdate::Changed(named) => ServerFrame::changed(session_id, &named.line),
            &TalkUpdate::Rewriting {
                line,
                appends_pieces: continues,
            } => ServerFrame::Rewriting {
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
            TalkUpdate::Lines(_)
            | TalkUpdate::Presence(_)
            | TalkUpdate::Outdated
            | TalkUpdate::Withheld
            | TalkUpdate::Gone => return None,
        };
        Some(frame.text())
    }
}
