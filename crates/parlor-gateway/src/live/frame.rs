//! Changes as frames of an event stream (HTML standard, server-sent events).

use crate::json;
use bytes::{Bytes, BytesMut};
use parlor_model::{ConversationId, Slug};
use parlor_ports::page::Cursor;
use parlor_ports::store::{Change, Happening};
use parlor_services::worlds::Worlds;
use parlor_world::Access;
use std::ops::Range;

/// Selects the events that a reader wants.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct EventFilter {
    pub(crate) world: Option<Slug>,
    pub(crate) conversation: Option<ConversationId>,
    /// Also include worlds that are not open to everybody.
    pub(crate) includes_restricted: bool,
}

impl EventFilter {
    fn is_everything(&self) -> bool {
        self.world.is_none() && self.conversation.is_none()
    }

    fn matches(&self, frame: &EventFrame) -> bool {
        let is_visible = self.includes_restricted || frame.is_open;
        let world_matches = self
            .world
            .as_ref()
            .is_none_or(|world| *world == frame.world);
        let conversation_matches =
            self.conversation.is_none() || self.conversation == frame.conversation;
        is_visible && world_matches && conversation_matches
    }
}

/// A change, rendered as a frame.
#[derive(Debug)]
struct EventFrame {
    cursor: Cursor,
    world: Slug,
    /// The world is open to everybody.
    is_open: bool,
    conversation: Option<ConversationId>,
    /// Where it is in [`FrameBatch::bytes`].
    range: Range<usize>,
}

/// Consecutive changes, rendered as frames.
#[derive(Debug)]
pub(crate) struct FrameBatch {
    /// The cursor that the log was read from. The batch holds everything after it, up to `to`.
    pub(crate) from: Cursor,
    /// The cursor of the last change.
    pub(crate) to: Cursor,
    frames: Vec<EventFrame>,
    /// All frames are visible to everybody.
    is_open: bool,
    bytes: Bytes,
}

impl FrameBatch {
    /// Renders the changes after `from` that belong to one of `worlds`. Without changes, the batch only reports the
    /// log's position.
    pub(crate) fn render(from: Cursor, changes: Vec<Change>, worlds: &Worlds) -> Self {
        let worlds = worlds.all();
        let to = changes.last().map_or(from, |change| change.cursor);
        let mut buffer = BytesMut::new();
        let mut frames = Vec::with_capacity(changes.len());

        for change in changes {
            let Some(served_world) = worlds.iter().find(|world| world.name == change.world) else {
                continue;
            };
            let cursor = change.cursor;
            let world = change.world.clone();
            let conversation = change.happening.conversation();
            let begin = buffer.len();
            write_frame(&mut buffer, change);
            frames.push(EventFrame {
                cursor,
                world,
                is_open: served_world.access == Access::Open,
                conversation,
                range: begin..buffer.len(),
            });
        }

        Self {
            from,
            to,
            is_open: frames.iter().all(|frame| frame.is_open),
            frames,
            bytes: buffer.freeze(),
        }
    }

    /// The bytes of the frames after `after` that match `filter`.
    pub(crate) fn select(&self, filter: &EventFilter, after: Cursor) -> Bytes {
        let wants_all_frames =
            filter.is_everything() && (filter.includes_restricted || self.is_open);
        if wants_all_frames && after <= self.from {
            return self.bytes.clone();
        }
        let mut buffer = BytesMut::new();
        for frame in &self.frames {
            if frame.cursor > after && filter.matches(frame) {
                buffer.extend_from_slice(&self.bytes[frame.range.clone()]);
            }
        }
        buffer.freeze()
    }
}

/// Appends a change as one event, whose id is the change's cursor.
fn write_frame(buffer: &mut BytesMut, change: Change) {
    let (event, data) = match change.happening {
        Happening::Message(message) => ("message", to_json(&message)),
        Happening::Opened(conversation) => ("conversation.opened", to_json(&conversation)),
        Happening::Closed(conversation) => ("conversation.closed", to_json(&conversation)),
        Happening::Paced(pace) => {
            let world = change.world.to_string();
            let pace = pace.to_string();
            let changed = json::WorldChanged { world, pace };
            ("world.changed", to_json(&changed))
        }
        Happening::Moved(made_move) => ("characters.moved", to_json(&json::Move::from(*made_move))),
        Happening::Paused(paused) => {
            let event = if paused {
                "world.paused"
            } else {
                "world.resumed"
            };
            let world = change.world.to_string();
            (event, to_json(&json::WorldPaused { world, paused }))
        }
    };

    // The JSON has no line breaks outside strings, and only escaped ones inside them.
    let id = change.cursor.to_string();
    for part in ["id: ", &id, "\nevent: ", event, "\ndata: ", &data, "\n\n"] {
        buffer.extend_from_slice(part.as_bytes());
    }
}

fn to_json(value: &impl serde::Serialize) -> String {
    serde_json::to_string(value).expect("these types have only string keys")
}
