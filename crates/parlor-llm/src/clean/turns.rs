//! Decides whether a name and a colon begin somebody's turn ("Ines: I would love some.") or a list entry ("Dana: 12
//! HP"). The decision depends on the text after the colon and on the row above.

use super::beginning::{Beginning, Start};
use super::labels::{Speakers, Whose};
use super::shape::{is_colon, is_quote};
use parlor_model::text::markdown::is_block_row;
use parlor_model::text::words::ends_sentence;

/// First-person pronouns, in lower case.
const FIRST_PERSON: [&str; 12] = [
    "i", "me", "my", "we", "ich", "wir", "je", "yo", "ik", "eu", "я", "мы",
];
/// The maximum number of words in an unmarked heading or in an entry's name.
const NAME_WORDS_MAX: usize = 3;
/// The maximum number of words in a numeric value that ends with a full stop ("12 HP, 3 gold.").
const FIGURE_WORDS_MAX: usize = 4;
/// The maximum number of words in a value without a number.
const VALUE_WORDS_MAX: usize = 8;
/// At most this many bytes of the row above are read.
const ABOVE_BYTES_MAX: usize = 160;

impl Start<'_> {
    /// Decides what this text begins with: a copy of one of the prompt's marks, a speaker's label that begins a turn,
    /// or ordinary text. `Unclear` and `Labelled` mean that more text has to arrive first.
    pub(super) fn judge(&self, speakers: &Speakers) -> Beginning {
        if let Some(copy) = speakers.marks().judge(self) {
            return copy;
        }

        let row = self.text.split('\n').next().unwrap_or_default();
        let Some((whose, words)) = speakers.split_label(row) else {
            let is_open = !self.is_whole && row.len() == self.text.len();
            let may_become_label = is_open && speakers.may_begin_label(row);
            return if may_become_label {
                Beginning::Unclear
            } else {
                Beginning::Text
            };
        };

        let (label, rest) = self.text.split_at(row.len() - words.len());
        // A label with no space after it belongs to a link or a URL: `[Dana](https://..)`, `user:secret@host`.
        let is_glued = label.ends_with([':', ']'])
            && rest.starts_with(|c: char| c.is_ascii_lowercase() || "(:/".contains(c));
        // `above` is the previous row if the label begins a row, and `None` in the middle of one. `is_turn` is `None`
        // while it can't be told yet.
        let is_turn = match self.above {
            _ if is_glued => Some(false),
            // The answer begins with the speaker's own label.
            Some("") if whose == Whose::Own && !is_blank(rest) && !begins_with_figure(rest) => {
                Some(true)
            }
            Some(above) => self.is_turn_of_row(rest, above),
            None if whose == Whose::Own => Some(false),
            None => self.is_turn_within_row(rest),
        };

        match (is_turn, whose) {
            (None, _) => Beginning::Labelled,
            (Some(false), _) => Beginning::Text,
            (Some(true), Whose::Own) => Beginning::OwnTurn(label.len()),
            (Some(true), Whose::Others) => Beginning::OthersTurn,
        }
    }

    /// Decides whether a label at the start of a row begins a turn (`true`) or a list entry (`false`). `rest` is the
    /// text after the label, and `above` is the previous row. Returns `None` until enough text has arrived.
    fn is_turn_of_row(&self, rest: &str, above: &str) -> Option<bool> {
        let mut rows = rest.split_inclusive('\n').filter(|row| !is_blank(row));
        // Nothing follows the label yet.
        let Some(value) = rows.next() else {
            return self.is_whole.then_some(true);
        };
        // A label above a list or an indented block is its heading.
        let is_value_on_next_row = rest.trim_start_matches(' ').starts_with('\n');
        if is_value_on_next_row && (is_block_row(value) || value.starts_with(['\t', ' '])) {
            return Some(false);
        }

        let words = value.split_whitespace().count();
        let has_figure = value.contains(char::is_numeric);
        if begins_with_figure(value) {
            let is_speech = words > FIGURE_WORDS_MAX && is_sentence(value);
            return self.is_complete(value).then_some(is_speech);
        }
        if sounds_spoken(value) {
            return Some(true);
        }

        let above = RowAbove::of(above);
        if above == RowAbove::Prose && !has_figure && words > VALUE_WORDS_MAX {
            return Some(true);
        }
        if !self.is_complete(value) {
            return None;
        }

        // The words after the label could be either, so the row above decides.
        match above {
            RowAbove::List => Some(false),
            RowAbove::Title if is_sentence(value) => Some(!has_figure),
            RowAbove::Prose if is_sentence(value) || is_action(value) => Some(true),
            RowAbove::Title => Some(false),
            RowAbove::Prose if has_figure || value.contains(" | ") => Some(false),
            // Only the next row can tell a short turn from the first entry of a list.
            RowAbove::Prose => match rows.next() {
                Some(below) if self.is_complete(below) => {
                    Some(!is_entry(below) || is_sentence(below))
                }
                _ => self.is_whole.then_some(true),
            },
        }
    }

    fn is_complete(&self, row: &str) -> bool {
        self.is_whole || row.ends_with('\n')
    }

    /// Decides whether a label in the middle of a row begins a turn. Only plain speech counts there, as in "Fresh
    /// bread. Ines: I would love some." Returns `None` until enough text has arrived.
    fn is_turn_within_row(&self, rest: &str) -> Option<bool> {
        let value = rest
            .split_inclusive(ends_sentence_or_row)
            .next()
            .unwrap_or_default();
        if begins_with_figure(value) {
            return Some(false);
        }
        if sounds_spoken(value) {
            return Some(true);
        }

        let is_speech = is_sentence(value)
            && value.starts_with(char::is_uppercase)
            && !value.contains(char::is_numeric);
        (self.is_whole || value.ends_with(ends_sentence_or_row)).then_some(is_speech)
    }
}

fn ends_sentence_or_row(c: char) -> bool {
    ends_sentence(c) || c == '\n'
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum RowAbove {
    /// The row introduces a list or is part of one.
    List,
    /// A few words that are not a sentence, such as "Status".
    Title,
    Prose,
}

impl RowAbove {
    /// Classifies the row above a label as part of a list, a title, or prose.
    fn of(row: &str) -> Self {
        let end = &row[row.ceil_char_boundary(row.len().saturating_sub(ABOVE_BYTES_MAX))..];
        if end.trim_end_matches(['*', '_']).ends_with(is_colon) {
            return Self::List;
        }
        // A row that is too long to be read whole is neither a title nor an entry.
        if end.len() < row.len() || row.is_empty() {
            return Self::Prose;
        }

        let is_marked = row.starts_with(['#', '[', '=']) || row.starts_with("**");
        if is_entry(row) || (!is_sentence(row) && (is_marked || is_block_row(row))) {
            return Self::List;
        }

        let is_short = row.split_whitespace().count() <= NAME_WORDS_MAX;
        if is_short && !is_sentence(row) && !is_action(row) {
            Self::Title
        } else {
            Self::Prose
        }
    }
}

/// True if a row of role-play is the speech of a further figure whom the speaker plays: `Tace: "I took it."`
pub(super) fn is_further_voice(row: &str, speakers: &Speakers) -> bool {
    let Some((label, words)) = row.split_once(is_colon) else {
        return false;
    };
    let is_name = (1..=NAME_WORDS_MAX).contains(&label.split_whitespace().count())
        && !label.contains(|c| ends_sentence(c) || is_quote(c));
    speakers.is_roleplay()
        && is_name
        && speakers.split_label(row).is_none()
        && (speakers.is_part_of_own(label) || sounds_spoken(words))
}

/// True if the text after a label can only be speech: a quotation, a question, an exclamation or the first person.
pub(crate) fn sounds_spoken(value: &str) -> bool {
    let value = value.trim_start_matches([' ', '*', '_']);
    let mut words = value.split(|c: char| !c.is_alphanumeric());
    !begins_with_figure(value)
        && (value.starts_with(is_quote)
            || value.contains(['?', '!', '？', '！', '我'])
            || words.any(|word| FIRST_PERSON.contains(&word.to_lowercase().as_str())))
}

/// True for "12 HP", "+3", "**$5**" and "❤️❤️".
pub(crate) fn begins_with_figure(value: &str) -> bool {
    let signs = [' ', '*', '_', '+', '-', '−', '~', '$', '€', '£', '[', '('];
    value
        .trim_start_matches(signs)
        .starts_with(|c: char| c.is_numeric() || is_gauge(c))
}

/// True for the blocks, shapes and symbols of which bars and ratings are drawn.
fn is_gauge(c: char) -> bool {
    matches!(c, '\u{2580}'..='\u{27bf}')
}

/// True for an entry of a list of values, such as "Health: 12".
fn is_entry(row: &str) -> bool {
    row.split_once(is_colon).is_some_and(|(name, value)| {
        name.split_whitespace().count() <= NAME_WORDS_MAX
            && !name.contains(ends_sentence)
            && !is_blank(value)
            && !sounds_spoken(value)
    })
}

fn is_sentence(text: &str) -> bool {
    text.trim_end_matches(|c: char| c.is_whitespace() || is_quote(c) || "*_)".contains(c))
        .ends_with(ends_sentence)
}

/// True for an action in single asterisks, such as `*waves*`.
fn is_action(text: &str) -> bool {
    text.starts_with('*') && !text.starts_with("**")
}

fn is_blank(row: &str) -> bool {
    row.trim().is_empty()
}
