//! Parses a server's stream of live events on the client side.

use anyhow::bail;

/// Longest line of an event stream that is read.
const LINE_BYTES_MAX: usize = 4 << 20;

#[derive(Debug, Default, PartialEq, Eq)]
pub struct SseEvent {
    pub id: Option<String>,
    pub kind: String,
    pub data: String,
}

/// Parses an event stream (WHATWG HTML, "Server-sent events").
#[derive(Default)]
pub struct SseParser {
    /// The line that has not ended yet.
    buffer: Vec<u8>,
    event: SseEvent,
}

impl SseParser {
    /// Takes the next bytes of the stream, and returns the events that they complete.
    pub fn feed(&mut self, chunk: &[u8]) -> anyhow::Result<Vec<SseEvent>> {
        let mut events = Vec::new();
        for part in chunk.split_inclusive(|byte| *byte == b'\n') {
            self.buffer.extend_from_slice(part);
            if !part.ends_with(b"\n") {
                break;
            }

            // `from_utf8_lossy` alone is several times slower on valid text.
            let line = String::from_utf8(std::mem::take(&mut self.buffer))
                .unwrap_or_else(|error| error.into_utf8_lossy());
            let line = line.trim_end_matches(['\r', '\n']);
            // An empty line ends an event.
            if line.is_empty() {
                let event = std::mem::take(&mut self.event);
                if !event.data.is_empty() {
                    events.push(event);
                }
            } else {
                self.read_field(line);
            }
        }
        if self.buffer.len() > LINE_BYTES_MAX {
            bail!("the server sends a line of over {LINE_BYTES_MAX} bytes");
        }
        Ok(events)
    }

    fn read_field(&mut self, line: &str) {
        let (name, value) = line.split_once(':').unwrap_or((line, ""));
        let value = value.strip_prefix(' ').unwrap_or(value);
        match name {
            "id" => self.event.id = Some(value.to_owned()),
            "event" => value.clone_into(&mut self.event.kind),
            "data" => {
                if !self.event.data.is_empty() {
                    self.event.data.push('\n');
                }
                self.event.data.push_str(value);
            }
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn events_are_parsed_across_any_chunk_boundary() {
        let stream = b": hello\n\nid: 1-2\nevent: message\ndata: {\"a\":\ndata: 1}\r\n\r\nid: 3\ndata: x\n\n";
        for size in 1..stream.len() {
            let mut parser = SseParser::default();
            let events: Vec<_> = stream
                .chunks(size)
                .flat_map(|chunk| parser.feed(chunk).unwrap())
                .collect();
            assert_eq!(events.len(), 2, "chunks of {size}");
            assert_eq!(events[0].data, "{\"a\":\n1}");
            assert_eq!(events[0].id.as_deref(), Some("1-2"));
            assert_eq!(events[0].kind, "message");
        }
    }
}
