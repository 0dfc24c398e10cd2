//! An order for a long answer from the stub. It is written as a person's line, so that it passes
//! through any server.

use std::time::Duration;

/// Markdown of every common kind. It is ASCII, so that a character is a byte.
const PROSE: &str = include_str!("answer.md");
const BEGINS: &str = "Please write answer ";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct AnswerOrder {
    /// Makes each answer unique, because a server may cache what it has processed.
    pub(crate) number: usize,
    pub(crate) chars: usize,
    pub(crate) piece_chars: usize,
    /// The pause between two pieces.
    pub(crate) pause: Duration,
}

impl AnswerOrder {
    /// Formats the order as a line, which is long enough that Parlor doesn't wait for the person to
    /// continue.
    pub(crate) fn line(self) -> String {
        format!(
            "{BEGINS}{} with {} characters, in pieces of {} that are {} ms apart, and set it nicely in Markdown.",
            self.number,
            self.chars,
            self.piece_chars,
            self.pause.as_millis()
        )
    }

    /// Parses the order from the last line of `text` that begins with one.
    pub(super) fn find_in(text: &str) -> Option<Self> {
        let rest = text
            .lines()
            .rev()
            .find_map(|line| line.strip_prefix(BEGINS))?;
        let mut numbers = rest.split(' ').filter_map(|word| word.parse().ok());
        Some(Self {
            number: numbers.next()?,
            chars: numbers.next()?,
            piece_chars: numbers.next()?,
            pause: Duration::from_millis(numbers.next()? as u64),
        })
    }

    /// Builds the answer from as many whole paragraphs as fit, and a last sentence that pads it to
    /// the ordered length.
    pub(crate) fn text(self) -> String {
        const END: &str = "Enjoy it.";
        let mut text = format!("Answer {} comes here, as you asked.\n\n", self.number);
        for paragraph in PROSE.trim_end().split("\n\n").cycle() {
            if text.len() + paragraph.len() + 2 + END.len() > self.chars {
                break;
            }
            text.extend([paragraph, "\n\n"]);
        }
        let left = self.chars.saturating_sub(text.len() + END.len());
        text.push_str("Enjoy it");
        text.extend(" warm and with good friends".chars().cycle().take(left));
        if text.ends_with(' ') {
            text.pop();
            text.push('s');
        }
        text + "."
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_stub_parses_an_order_and_writes_exactly_that_length() {
        assert!(PROSE.is_ascii());
        for chars in [1_000, 4_000, 40_000] {
            let order = AnswerOrder {
                number: 17,
                chars,
                piece_chars: 7,
                pause: Duration::from_millis(20),
            };
            let turn = format!("{}\n[Note: 3 apples]", order.line());
            assert_eq!(AnswerOrder::find_in(&turn), Some(order));
            assert_eq!(order.text().len(), chars);
        }
    }
}
