//! Cuts off a growing line at the caller's stop sequences or token limit.

use parlor_model::card::lore::tokens;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum FinishReason {
    /// The line is complete, or hit a stop sequence.
    Stop,
    /// The line reached the token limit.
    Length,
}

impl FinishReason {
    pub(super) fn name(self) -> &'static str {
        match self {
            Self::Stop => "stop",
            Self::Length => "length",
        }
    }
}

/// Passes a line through piece by piece until it ends. Text that could be the start of a stop sequence is held back.
#[derive(Debug, Default)]
pub(super) struct StopFilter {
    stops: Vec<String>,
    tokens_max: Option<usize>,
    shown: String,
    held: String,
    ended: Option<FinishReason>,
}

impl StopFilter {
    pub(super) fn new(stops: Vec<String>, tokens_max: Option<usize>) -> Self {
        Self {
            stops,
            tokens_max,
            ..Self::default()
        }
    }

    /// Accepts a piece and returns the text that can be shown now, which may be empty.
    pub(super) fn take(&mut self, piece: &str) -> String {
        if self.ended.is_some() {
            return String::new();
        }
        self.held.push_str(piece);
        let stop = self.stops.iter().filter_map(|stop| self.held.find(stop));
        let end = match stop.min() {
            Some(end) => {
                self.ended = Some(FinishReason::Stop);
                end
            }
            None => self.held.len() - self.partial_stop_len(),
        };
        let rest = self.held.split_off(end);
        let passed = std::mem::replace(&mut self.held, rest);
        self.show(passed)
    }

    /// Ends the line and returns any text that was held back.
    pub(super) fn finish(&mut self) -> String {
        if self.ended.is_some() {
            return String::new();
        }
        let held = std::mem::take(&mut self.held);
        let shown = self.show(held);
        self.ended.get_or_insert(FinishReason::Stop);
        shown
    }

    /// Why the line ended; `None` until it has.
    pub(super) fn ended(&self) -> Option<FinishReason> {
        self.ended
    }

    pub(super) fn shown(&self) -> &str {
        &self.shown
    }

    /// The number of trailing bytes that could be the start of a stop sequence.
    fn partial_stop_len(&self) -> usize {
        let longest = self.stops.iter().map(String::len).max().unwrap_or(0);
        let from = self.held.len().saturating_sub(longest);
        let ends = (from..self.held.len()).filter(|at| self.held.is_char_boundary(*at));
        let mut ends = ends.map(|at| &self.held[at..]);
        ends.find(|end| self.stops.iter().any(|stop| stop.starts_with(end)))
            .map_or(0, str::len)
    }

    /// Shows as much of `text` as the token limit allows.
    fn show(&mut self, mut text: String) -> String {
        if let Some(max) = self.tokens_max {
            let whole = format!("{}{text}", self.shown);
            if tokens(&whole) > max {
                let fits = |end: &usize| tokens(&whole[..*end]) <= max;
                let ends: Vec<_> = whole.char_indices().map(|(at, _)| at).collect();
                let end = ends.partition_point(fits).checked_sub(1);
                let end = end.and_then(|last| ends.get(last)).copied().unwrap_or(0);
                let start = self.shown.len();
                text = whole.get(start..end).unwrap_or_default().to_owned();
                self.ended = Some(FinishReason::Length);
            }
        }
        self.shown.push_str(&text);
        text
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn cut(stops: &[&str], tokens_max: Option<usize>, pieces: &[&str]) -> (String, FinishReason) {
        let stops = stops.iter().map(|stop| (*stop).to_owned()).collect();
        let mut filter = StopFilter::new(stops, tokens_max);
        let mut shown: String = pieces.iter().map(|piece| filter.take(piece)).collect();
        shown.push_str(&filter.finish());
        assert_eq!(shown, filter.shown());
        (shown, filter.ended().unwrap())
    }

    #[test]
    fn a_line_ends_at_the_first_sequence_however_it_is_cut_into_pieces() {
        let text = "Well, no. User: yes";
        for at in 0..text.len() {
            let (head, tail) = text.split_at(at);
            let shown = cut(&["yes", "User:"], None, &[head, tail]);
            assert_eq!(shown, ("Well, no. ".to_owned(), FinishReason::Stop), "{at}");
        }
    }

    #[test]
    fn a_beginning_that_comes_to_nothing_is_shown() {
        let shown = cut(&["Us\u{e9}r"], None, &["Us", "\u{e9}", " all"]);
        assert_eq!(shown, ("Us\u{e9} all".to_owned(), FinishReason::Stop));
        let shown = cut(&["aab"], None, &["aa", "a", "a"]);
        assert_eq!(shown, ("aaaa".to_owned(), FinishReason::Stop));
    }

    #[test]
    fn a_line_has_no_more_tokens_than_it_may() {
        let shown = cut(&[], Some(2), &["abc", "d\u{e9}", "zz"]);
        assert_eq!(shown, ("abcd\u{e9}".to_owned(), FinishReason::Length));
        let shown = cut(&[], Some(2), &["abcdefgh"]);
        assert_eq!(shown, ("abcdefgh".to_owned(), FinishReason::Stop));
    }
}
