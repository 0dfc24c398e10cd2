//! Where an event belongs in a trace.

use crate::id::EventId;
use std::fmt;
use uuid::Uuid;

/// A position in a trace, as identified by a W3C `traceparent`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SpanContext {
    pub trace: Uuid,
    /// The span id; 0 for none.
    pub span: u64,
}

/// Template for a sampled version 00 `traceparent`. Later versions may append more after a dash.
const TRACEPARENT: [u8; 55] = *b"00-00000000000000000000000000000000-0000000000000000-01";

impl SpanContext {
    pub fn new(trace: Uuid, span: u64) -> Self {
        Self { trace, span }
    }

    /// The span in `trace` in which `event` was created.
    pub fn of_event(trace: Uuid, event: EventId) -> Self {
        Self::new(trace, creation_span_id(event))
    }

    /// Parses a W3C `traceparent`; `None` if it is invalid.
    pub fn parse(traceparent: &str) -> Option<Self> {
        let text = traceparent.as_bytes();
        let is_dash = |at: usize| text.get(at) == Some(&b'-');
        let has_end = text.len() == TRACEPARENT.len() || is_dash(TRACEPARENT.len());
        // The format is `version-trace-span-flags`, with 2, 32, 16 and 2 hexadecimal digits.
        if !(is_dash(2) && is_dash(35) && is_dash(52) && has_end) {
            return None;
        }

        let trace = Uuid::try_parse_ascii(&text[3..35]).ok()?;
        let span = text[36..52].iter().try_fold(0, |span, digit| {
            let digit = char::from(*digit).to_digit(16)?;
            Some(span << 4 | u64::from(digit))
        })?;
        (!trace.is_nil() && span != 0).then_some(Self { trace, span })
    }
}

/// As a W3C `traceparent` (version 00, sampled).
impl fmt::Display for SpanContext {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut text = TRACEPARENT;
        self.trace.simple().encode_lower(&mut text[3..35]);
        // The span id is formatted as the first half of a UUID, which gives its 16 hexadecimal digits.
        let mut span = Uuid::encode_buffer();
        Uuid::from_u64_pair(self.span, 0)
            .simple()
            .encode_lower(&mut span);
        text[36..52].copy_from_slice(&span[..16]);
        f.write_str(str::from_utf8(&text).map_err(|_| fmt::Error)?)
    }
}

/// The id of the span in which an event was made: the first half of its own id, but never the invalid span id 0.
pub fn creation_span_id(event: EventId) -> u64 {
    event.0.as_u64_pair().0.max(1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_traceparent_round_trips_and_an_invalid_one_is_rejected() {
        let event = EventId(Uuid::from_u128(5 << 64 | 6));
        let place = SpanContext::of_event(Uuid::from_u128(9), event);
        let text = place.to_string();

        assert_eq!(
            text,
            "00-00000000000000000000000000000009-0000000000000005-01"
        );
        assert_eq!(SpanContext::parse(&text), Some(place));
        assert_eq!(SpanContext::parse(&format!("{text}-more")), Some(place));
        for text in ["", "00-1-2-01", "junk", &text.replace("0005", "0000")] {
            assert_eq!(SpanContext::parse(text), None, "{text}");
        }
    }
}
