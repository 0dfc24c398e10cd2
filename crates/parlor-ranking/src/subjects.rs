//! Classifies lines by the phrases in `subjects.txt`. "We moved to Glasgow" shares no word with "I
//! live in Bristol", but this module recognises that both are about somebody's home.

use super::terms::folded_words;
use aho_corasick::AhoCorasick;
use parlor_model::text::words::{self, QUESTION_MARKS, TextTokenKind, is_dense};
use std::sync::LazyLock;

/// The subjects. Each one's position is its bit in [`LineTraits`].
pub(super) const SUBJECTS: [&str; 13] = [
    "home", "work", "partner", "pet", "vehicle", "food", "studies", "plans", "baby", "health",
    "habits", "pastime", "debt",
];

#[derive(Debug, Clone, Copy, Default)]
pub(super) struct LineTraits {
    /// The speaker talks about themselves.
    pub(super) is_personal: bool,
    /// The line is only a question or an order.
    pub(super) is_request: bool,
    /// The line may report that something has changed.
    pub(super) has_change: bool,
    /// Bit sets of the subjects that the line is about, and of those for which it may report a
    /// change.
    pub(super) about: u16,
    pub(super) changes: u16,
}

#[derive(Clone, Copy)]
enum PhraseKind {
    FirstPerson,
    Request,
    Change,
    About(u16),
    ChangeOf(u16),
}

impl PhraseKind {
    fn of(heading: &str) -> Option<Self> {
        match heading.split_once(' ') {
            Some(("first", "person")) => Some(Self::FirstPerson),
            Some(("about", subject)) => subject_bit(subject).map(Self::About),
            Some(("change", subject)) => subject_bit(subject).map(Self::ChangeOf),
            None if heading == "request" => Some(Self::Request),
            None if heading == "change" => Some(Self::Change),
            _ => None,
        }
    }
}

fn subject_bit(name: &str) -> Option<u16> {
    SUBJECTS
        .iter()
        .position(|subject| *subject == name)
        .map(|at| 1 << at)
}

struct SubjectPhrases {
    finder: AhoCorasick,
    kinds: Vec<PhraseKind>,
}

static PHRASES: LazyLock<SubjectPhrases> = LazyLock::new(|| {
    let mut kind = None;
    let mut kinds = Vec::new();
    let mut patterns = Vec::new();
    let rows = include_str!("subjects.txt").lines();
    for row in rows.filter(|row| !row.is_empty() && !row.starts_with('#')) {
        if let Some(heading) = row.strip_prefix('[') {
            kind = PhraseKind::of(heading.trim_end_matches(']'));
            continue;
        }
        for phrase in row.split(", ") {
            kinds.push(kind.expect("each phrase stands below a known heading"));
            patterns.push(pattern(phrase));
        }
    }

    let finder = AhoCorasick::new(patterns).expect("the phrases are few and short");
    SubjectPhrases { finder, kinds }
});

/// Builds the pattern that finds a phrase in folded words which have a space on either side.
fn pattern(phrase: &str) -> String {
    let words = if phrase.starts_with(is_dense) {
        words::query_terms(phrase)
    } else {
        folded_words(phrase)
    };
    let end = if phrase.ends_with('*') { "" } else { " " };
    format!(" {}{end}", words.join(" "))
}

impl LineTraits {
    /// The positions in [`SUBJECTS`] of all that the line is about or may change.
    pub(super) fn subjects(self) -> impl Iterator<Item = usize> {
        (0..SUBJECTS.len()).filter(move |bit| (self.about | self.changes) & 1 << bit != 0)
    }

    /// `words` are the folded words of `text`.
    pub(super) fn of(text: &str, words: &[String]) -> Self {
        let has_one_sentence = !text
            .trim_end_matches(|c| is_stop(c) || c == ' ')
            .contains(is_stop);
        let mut traits = Self {
            is_request: has_one_sentence && text.trim_end().ends_with(QUESTION_MARKS),
            ..Self::default()
        };

        let spaced = format!(" {} ", words.join(" "));
        for found in PHRASES.finder.find_overlapping_iter(&spaced) {
            match PHRASES.kinds[found.pattern()] {
                PhraseKind::FirstPerson => traits.is_personal = true,
                // A request phrase counts only at the start of a line of one sentence.
                PhraseKind::Request => traits.is_request |= has_one_sentence && found.start() == 0,
                PhraseKind::Change => traits.has_change = true,
                PhraseKind::About(subject) => traits.about |= subject,
                PhraseKind::ChangeOf(subject) => {
                    traits.has_change = true;
                    traits.changes |= subject;
                }
            }
        }
        traits
    }
}

/// True for a mark that ends a sentence. A line break is none.
fn is_stop(c: char) -> bool {
    TextTokenKind::of_sign(c) == TextTokenKind::Stop && c != '\n'
}
