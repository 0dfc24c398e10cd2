//! Changes as frames of an event stream (HTML standard, server-sent events).

use crate::json;
use bytes::{Bytes, BytesMut};
use parlor_model::world::Access;
use parlor_model::{ConversationId, Slug};
use parlor_ports::page::Cursor;
use parlor_ports::store::{Change, Happening};
use std::collections::HashMap;

/// Selects the events that a reader wants.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct EventFilter {
    /// Only this world.
    pub(crate) world: Option<Slug>,
    /// Only this conversation.
    pub(crate) conversation: Option<ConversationId>,
    /// Also include worlds that are not open to everybody.
    pub(crate) closed: bool,
}

impl EventFilter {
    fn is_everything(&self) -> bool {
        self.world.is_none() && self.conversation.is_none()
    }

    fn holds(&self, frame: &EventFrame) -> bool {
        (self.closed || frame.is_open)
            && self
                .world
                .as_ref()
                .is_none_or(|world| *world == frame.world)
            && (self.conversation.is_none() || self.conversation == frame.conversation)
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
    /// A slice of [`FrameBatch::bytes`].
    bytes: Bytes,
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
    /// An empty batch that only reports the log's current position.
    pub(crate) fn empty(at: Cursor) -> Self {
        Self {
            from: at,
            to: at,
            frames: Vec::new(),
            is_open: true,
            bytes: Bytes::new(),
        }
    }

    /// Renders the changes after `from` that belong to one of `worlds`.
    pub(crate) fn render(
        from: Cursor,
        changes: Vec<Change>,
        worlds: &HashMap<Slug, Access>,
    ) -> Self {
        let to = changes.last().map_or(from, |change| change.cursor);
        let mut buffer = BytesMut::new();
        let mut ends = Vec::with_capacity(changes.len());
        for change in changes {
            let Some(access) = worlds.get(&change.world) else {
                continue;
            };
            let (cursor, world) = (change.cursor, change.world.clone());
            let conversation = change.what.conversation();
            write(&mut buffer, change);
            let is_open = *access == Access::Open;
            ends.push((cursor, world, is_open, conversation, buffer.len()));
        }
        let bytes = buffer.freeze();
        let mut begin = 0;
        let frames: Vec<_> = ends
            .into_iter()
            .map(|(cursor, world, is_open, conversation, end)| {
                let bytes = bytes.slice(begin..end);
                begin = end;
                EventFrame {
                    cursor,
                    world,
                    is_open,
                    conversation,
                    bytes,
                }
            })
            .collect();
        Self {
            from,
            to,
            is_open: frames.iter().all(|frame| frame.is_open),
            frames,
            bytes,
        }
    }

    /// The bytes of the frames after `after` that match `interest`.
    pub(crate) fn select(&self, interest: &EventFilter, after: Cursor) -> Bytes {
        let is_whole = interest.is_everything() && (interest.closed || self.is_open);
        if is_whole && after <= self.from {
            return self.bytes.clone();
        }
        let mut wanted = self
            .frames
            .iter()
            .filter(|frame| frame.cursor > after && interest.holds(frame));
        let Some(first) = wanted.next() else {
            return Bytes::new();
        };
        let mut buffer = BytesMut::from(&first.bytes[..]);
        for frame in wanted {
            buffer.extend_from_slice(&frame.bytes);
        }
        buffer.freeze()
    }
}

fn write(buffer: &mut BytesMut, change: Change) {
    let (event, data) = match change.what {
        Happening::Message(message) => ("message", to_json(&json::Message::from(message))),
        Happening::Opened(conversation) => (
            "conversation.opened",
            to_json(&json::Conversation::from(conversation)),
        ),
        Happening::Closed(conversation) => (
            "conversation.closed",
            to_json(&json::Conversation::from(conversation)),
        ),
        Happening::Paced(pace) => (
            "world.changed",
            to_json(&json::WorldChanged {
                world: change.world.to_string(),
                pace: pace.to_string(),
            }),
        ),
        Happening::Moved(made) => ("characters.moved", to_json(&json::Move::from(*made))),
        Happening::Paused(paused) => {
            let event = if paused {
                "world.paused"
            } else {
                "world.resumed"
            };
            (
                event,
                to_json(&json::WorldPaused {
                    world: change.world.to_string(),
                    paused,
                }),
            )
        }
    };
    // The JSON has no line breaks outside strings, and only escaped ones inside them.
    for part in [
        "id: ",
        &change.cursor.to_string(),
        "\nevent: ",
        event,
        "\ndata: ",
        &data,
        "\n\n",
    ] {
        buffer.extend_from_slice(part.as_bytes());
    }
}

fn to_json(shape: &impl serde::Serialize) -> String {
    serde_json::to_string(shape).expect("a shape has only string keys and nothing that fails")
}
