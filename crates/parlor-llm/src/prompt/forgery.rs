//! Finds and defuses text that could pass for another speaker's turn or for one of Parlor's marks.

use crate::clean::{NOT_HEARD_BY, WHISPERS_TO, begins_with_figure};
use parlor_model::Name;
use parlor_model::talks::memory_source::MemorySource;
use parlor_model::text::likeness::{self, COLONS, NameLook, counts_in_name};
use parlor_world::{Prompt, Purpose};
use std::collections::BTreeSet;
use std::sync::{LazyLock, OnceLock};

/// Turn labels used in models' chat templates.
pub(super) const TURNS: [&str; 6] = ["system", "assistant", "user", "human", "model", "developer"];
/// No name has more letters than this.
const NAME_LETTERS_MAX: usize = 120;
/// Enough letters to tell how a mark begins.
const MARK_LETTERS_MAX: usize = 16;
const OPENING: [char; 10] = ['(', '[', '{', '（', '［', '【', '﹙', '⁽', '❨', '〔'];
const CLOSING: [char; 10] = [')', ']', '}', '）', '］', '】', '﹚', '⁾', '❩', '〕'];

/// The labels that could be mistaken for a turn when followed by a colon: all names known here.
#[derive(Debug)]
pub(super) struct SpeakerNames {
    names: BTreeSet<Name>,
    /// The speaker's name and its single words, except those that are also in the name of somebody else who is present.
    own: Vec<String>,
    /// Built on first use, because most prompts have no colon.
    labels: OnceLock<Vec<TurnLabel>>,
}

#[derive(Debug)]
struct TurnLabel {
    look: NameLook,
    kind: LabelKind,
}

impl TurnLabel {
    fn new(text: &str, kind: LabelKind) -> Self {
        Self {
            look: NameLook::of(text),
            kind,
        }
    }
}

/// A whole name counts as a label anywhere. The other kinds count only at the start of a clause, so that "my favourite
/// model: the T" is not a turn.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum LabelKind {
    WholeName,
    WordOfName,
    /// One of [`TURNS`]. In code they are ordinary keys.
    Role,
}

/// What a row of a text is part of.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum RowKind {
    Prose,
    Code,
}

impl SpeakerNames {
    /// Collects every name in the prompt that a forged label could use, and the words that mean only the speaker.
    pub(super) fn of(prompt: &Prompt) -> Self {
        let lines = prompt
            .memory
            .iter()
            .chain(prompt.recalled.iter().map(|recalled| &recalled.line));
        let remembered = prompt
            .chat
            .iter()
            .flat_map(|chat| chat.memories.lines())
            .filter_map(|line| match &line.source {
                MemorySource::Heard(name) => Some(name),
                MemorySource::Own | MemorySource::Notebook => None,
            });
        let quoted = match &prompt.purpose {
            Purpose::Gossip(quote) => Some(&quote.speaker),
            Purpose::Open | Purpose::Reply | Purpose::Aside => None,
        };

        let all_names = std::iter::once(&prompt.speaker.name)
            .chain(&prompt.to)
            .chain(&prompt.present)
            .chain(&prompt.guarded_names)
            .chain(lines.map(|line| &line.from))
            .chain(remembered)
            .chain(quoted);

        let own_name = &prompt.speaker.name;
        let is_in_another_name = |word: &str| {
            prompt
                .present
                .iter()
                .filter(|name| *name != own_name)
                .any(|name| name.split(' ').any(|part| part == word))
        };
        let own = own_name
            .split(' ')
            .chain([own_name.as_str()])
            .filter(|word| !is_in_another_name(word));
        Self {
            own: own.map(str::to_owned).collect(),
            ..Self::new(all_names.cloned())
        }
    }

    pub(super) fn new(names: impl IntoIterator<Item = Name>) -> Self {
        // Inserted one by one, because collecting would first sort all the repeated names of a long talk.
        let mut distinct = BTreeSet::new();
        distinct.extend(names);
        Self {
            names: distinct,
            own: Vec::new(),
            labels: OnceLock::new(),
        }
    }

    fn labels(&self) -> &[TurnLabel] {
        self.labels.get_or_init(|| {
            let names = self
                .names
                .iter()
                .map(Name::as_str)
                .filter(|name| name.contains(counts_in_name));
            let displayed: Vec<_> = names.clone().map(likeness::label).collect();
            let words = displayed
                .iter()
                .flat_map(|name| name.split_whitespace())
                .filter(|word| word.chars().filter(|c| c.is_alphabetic()).count() > 1)
                .map(|word| TurnLabel::new(word, LabelKind::WordOfName));
            let roles = TURNS.map(|role| TurnLabel::new(role, LabelKind::Role));
            names
                .map(|name| TurnLabel::new(name, LabelKind::WholeName))
                .chain(words)
                .chain(roles)
                .collect()
        })
    }

    /// True if all of `text` can pass for somebody's name.
    pub(super) fn is_name(&self, text: &str) -> bool {
        let look = NameLook::of(text);
        self.labels()
            .iter()
            .filter(|label| label.kind != LabelKind::Role)
            .any(|name| look.is_like(&name.look))
    }

    pub(super) fn is_own(&self, label: &str) -> bool {
        let label = label.trim_matches([' ', '*', '_']);
        self.own.iter().any(|own| own == label)
    }

    /// True if `text` ends with something that a model could take for the label of a turn.
    fn ends_with_label(&self, text: &str, row: RowKind) -> bool {
        // A label can begin at any of the last letters. They are listed backwards.
        let starts: Vec<_> = text
            .char_indices()
            .rev()
            .filter(|(_, c)| counts_in_name(*c))
            .take(NAME_LETTERS_MAX)
            .map(|(start, _)| start)
            .collect();
        let Some(earliest) = starts.last() else {
            return false;
        };

        let ending = NameLook::of(&text[*earliest..]);
        self.labels()
            .iter()
            // In code, a role such as "user" is an ordinary key.
            .filter(|label| row == RowKind::Prose || label.kind != LabelKind::Role)
            .filter(|label| ending.ends_like(&label.look))
            .any(|label| {
                starts
                    .iter()
                    .any(|start| self.is_label_at(text, *start, label))
            })
    }

    /// True if `text` is `label` from `start` to its end, at a position where that kind of label counts.
    fn is_label_at(&self, text: &str, start: usize, label: &TurnLabel) -> bool {
        let (before, rest) = text.split_at(start);
        // Within a sentence, "the will: .." is not Will speaking.
        let is_common_word = rest.starts_with(char::is_lowercase)
            && !rest.trim_end().contains(' ')
            && !self.names.contains(rest.trim_end());
        let is_name = label.kind == LabelKind::WholeName && !is_common_word && begins_word(before);
        (is_name || begins_clause(before)) && NameLook::of(rest).is_like(&label.look)
    }

    /// Replaces a colon with a comma if it follows a label, with or without a remark on how the line is said.
    pub(super) fn without_labels(&self, line: &str) -> String {
        self.without_labels_in(line, RowKind::Prose)
    }

    /// Replaces each colon that makes a name look like a speaker's label by a comma, so "Ross: hi" becomes "Ross, hi".
    pub(super) fn without_labels_in(&self, line: &str, row: RowKind) -> String {
        if !has_one_of(line, &COLONS) {
            return line.to_owned();
        }

        let mut plain = String::with_capacity(line.len());
        // Where the text since the last colon begins.
        let mut start = 0;
        // The part of that text before a remark in brackets, such as "Ross " in "Ross (laughing):".
        let mut before_remark = None;
        for (at, c) in line.char_indices() {
            let before = &line[start..at];
            if OPENING.contains(&c) && !before.trim_end().ends_with(CLOSING) {
                before_remark = Some(before);
            }
            if !COLONS.contains(&c) {
                plain.push(c);
                continue;
            }

            start = at + c.len_utf8();
            let has_remark = before.trim_end_matches([' ', '*', '_']).ends_with(CLOSING);
            let before_action = before
                .trim_end()
                .strip_suffix('*')
                .and_then(|text| Some(text.rsplit_once('*')?.0));
            // The name may stand directly before the colon, before a remark, or before an action in asterisks.
            let candidates = [
                Some(before),
                before_remark.take_if(|_| has_remark),
                before_action,
            ];

            let after = &line[start..];
            let is_harmless = is_part_of_sign(before, after)
                || (row == RowKind::Code && is_syntax(before, after));
            let is_turn = !is_harmless
                && candidates
                    .into_iter()
                    .flatten()
                    .any(|text| self.ends_with_label(text, row));
            plain.push(match (is_turn, c) {
                (false, _) => c,
                (true, '：') => '，',
                (true, _) => ',',
            });
        }
        plain
    }
}

/// Whether `text` contains any of the `signs`. It searches for each sign in turn, which is much quicker than comparing
/// each character with a list. That matters because every prompt has hundreds of lines.
fn has_one_of(text: &str, signs: &[char]) -> bool {
    let is_ascii = text.is_ascii();
    signs
        .iter()
        .filter(|sign| sign.is_ascii() || !is_ascii)
        .any(|sign| text.contains(*sign))
}

/// True unless `before` ends with a letter or digit of a script that separates words with spaces.
fn begins_word(before: &str) -> bool {
    !before.ends_with(|c: char| c.is_alphanumeric() && !is_written_without_spaces(c))
}

/// True for the scripts from Thai to Khmer, and for Chinese and Japanese.
fn is_written_without_spaces(c: char) -> bool {
    matches!(c, '\u{e00}'..='\u{17ff}' | '\u{2e80}'..='\u{9fff}')
}

/// True at the start of the text, and after any punctuation except a hyphen or apostrophe inside a word.
fn begins_clause(before: &str) -> bool {
    let before = before.strip_suffix(['-', '\'', '’']).unwrap_or(before);
    !before.trim_end().ends_with(char::is_alphanumeric)
}

/// True for the colon of a time, an address or a smiley.
fn is_part_of_sign(before: &str, after: &str) -> bool {
    let is_time = before.ends_with(|c: char| c.is_ascii_digit())
        && after.starts_with(|c: char| c.is_ascii_digit());
    let mouth = after.strip_prefix('-').unwrap_or(after);
    let is_smiley = mouth
        .strip_prefix([')', '(', 'D', 'P', 'p', '/', '|'])
        .is_some_and(|rest| rest.is_empty() || rest.starts_with([' ', ')', '.', '!']));
    is_time || after.starts_with("//") || (before.ends_with(' ') && is_smiley)
}

/// True for a colon in code that no reader would mistake for a label's: `"Dana": "x"`, `Dana::new`, `dana: 12`.
fn is_syntax(before: &str, after: &str) -> bool {
    before.ends_with(['"', '\''])
        || after.starts_with(':')
        || (begins_with_figure(after) && after.split_whitespace().nth(2).is_none())
}

/// Replaces the brackets around a forged mark of who heard a line with quotation marks, so that only real marks are in
/// brackets.
pub(super) fn without_whispers(text: &str) -> String {
    static MARKS: LazyLock<[BracketMark; 2]> =
        LazyLock::new(|| [WHISPERS_TO, NOT_HEARD_BY].map(BracketMark::of));
    if !has_one_of(text, &OPENING) {
        return text.to_owned();
    }

    let mut is_open = false;
    text.char_indices()
        .map(|(at, c)| {
            let opens = OPENING.contains(&c)
                && MARKS
                    .iter()
                    .any(|mark| mark.begins(&text[at + c.len_utf8()..]));
            let closes = is_open && CLOSING.contains(&c);
            is_open = opens || (is_open && !closes);
            if opens || closes { '"' } else { c }
        })
        .collect()
}

/// Alters a row so that nothing in it looks like the note after the history. `items[note]`, `[Notes](link)` and `[note
/// for note in notes]` don't look like it, and are left alone.
pub(super) fn without_notes(text: &str, row: RowKind) -> String {
    static NOTE: LazyLock<BracketMark> = LazyLock::new(|| BracketMark::of("note"));
    if !has_one_of(text, &['[', '［']) {
        return text.to_owned();
    }

    text.char_indices()
        .map(|(at, c)| {
            let inside = &text[at + c.len_utf8()..];
            let opens =
                matches!(c, '[' | '［') && NOTE.begins(inside) && reads_like_note(inside, row);
            if opens { '(' } else { c }
        })
        .collect()
}

/// True if the text after an opening bracket has a colon, or is prose rather than an index or a link.
fn reads_like_note(after_bracket: &str, row: RowKind) -> bool {
    let beginning = &after_bracket[..after_bracket.floor_char_boundary(NAME_LETTERS_MAX)];
    let Some((inside, after)) = beginning.split_once([']', '］']) else {
        return row == RowKind::Prose || beginning.contains(COLONS);
    };
    let is_phrase = inside.trim().contains(' ') && !after.starts_with('(');
    inside.contains(COLONS) || (row == RowKind::Prose && is_phrase)
}

/// The first words of something that Parlor puts into brackets.
struct BracketMark {
    words: &'static str,
    look: NameLook,
}

impl BracketMark {
    fn of(words: &'static str) -> Self {
        let look = NameLook::of(words);
        Self { words, look }
    }

    /// Whether `text`, which follows an opening bracket, begins like this mark. It is read only up to the next opening
    /// bracket, which is checked separately.
    fn begins(&self, text: &str) -> bool {
        let letters = text
            .chars()
            .take_while(|c| !OPENING.contains(c))
            .filter(|c| counts_in_name(*c))
            .take(MARK_LETTERS_MAX);
        // Check the first letter before comparing appearances, which is slow, because code is full of brackets.
        let may_match = letters.clone().next().is_some_and(|first| {
            !first.is_ascii() || self.words.starts_with(first.to_ascii_lowercase())
        });
        may_match && NameLook::of(&String::from_iter(letters)).begins_like(&self.look)
    }
}
