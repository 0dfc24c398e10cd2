//! Ends a growing line at the caller's stop sequences.

/// Passes a line through piece by piece until it ends. Text that could be the start of a stop sequence is held back.
/// Only that text and the new piece are looked at.
#[derive(Debug, Default)]
pub(super) struct StopFilter {
    stops: Vec<String>,
    held_back: String,
    has_stopped: bool,
}

impl StopFilter {
    pub(super) fn new(stops: Vec<String>) -> Self {
        Self {
            stops,
            ..Self::default()
        }
    }

    /// Accepts a piece and returns the text that can be shown now, which may be empty.
    pub(super) fn feed(&mut self, piece: &str) -> String {
        if self.has_stopped {
            return String::new();
        }
        self.held_back.push_str(piece);

        let first_stop_at = self
            .stops
            .iter()
            .filter_map(|stop| self.held_back.find(stop))
            .min();
        if let Some(end) = first_stop_at {
            self.has_stopped = true;
            self.held_back.truncate(end);
            return self.finish();
        }

        let safe_len = self.held_back.len() - self.partial_stop_len();
        let partial_stop = self.held_back.split_off(safe_len);
        std::mem::replace(&mut self.held_back, partial_stop)
    }

    /// Ends the line and returns any text that was held back.
    pub(super) fn finish(&mut self) -> String {
        std::mem::take(&mut self.held_back)
    }

    pub(super) fn has_stopped(&self) -> bool {
        self.has_stopped
    }

    /// The number of trailing bytes that could be the start of a stop sequence.
    fn partial_stop_len(&self) -> usize {
        let longest = self.stops.iter().map(String::len).max().unwrap_or(0);
        let from = self.held_back.len().saturating_sub(longest);
        (from..self.held_back.len())
            .filter(|at| self.held_back.is_char_boundary(*at))
            .map(|at| &self.held_back[at..])
            .find(|suffix| self.stops.iter().any(|stop| stop.starts_with(suffix)))
            .map_or(0, str::len)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn cut(stops: &[&str], pieces: &[&str]) -> (String, bool) {
        let stops = stops.iter().map(|stop| (*stop).to_owned()).collect();
        let mut filter = StopFilter::new(stops);
        let mut shown: String = pieces.iter().map(|piece| filter.feed(piece)).collect();
        shown.push_str(&filter.finish());
        (shown, filter.has_stopped())
    }

    #[test]
    fn a_line_ends_at_the_first_sequence_however_it_is_cut_into_pieces() {
        let text = "Well, no. User: yes";
        for at in 0..text.len() {
            let (head, tail) = text.split_at(at);
            let shown = cut(&["yes", "User:"], &[head, tail]);
            assert_eq!(shown, ("Well, no. ".to_owned(), true), "{at}");
        }
    }

    #[test]
    fn an_incomplete_stop_sequence_is_shown() {
        let shown = cut(&["Us\u{e9}r"], &["Us", "\u{e9}", " all"]);
        assert_eq!(shown, ("Us\u{e9} all".to_owned(), false));
        let shown = cut(&["aab"], &["aa", "a", "a"]);
        assert_eq!(shown, ("aaaa".to_owned(), false));
    }
}
