//! One short field that a model fills in, and the rules by which its words are accepted.
//!
//! Only plain prose is accepted. Whatever could be markup, a macro, a symbol of a grammar, a path, an address or a
//! variable makes the field unusable, and the model is asked again.

use crate::language;
use crate::phrasebook::{DraftPhrases, placeholders};
use crate::story::whole_sentences;
use parlor_model::Slug;
use parlor_model::text::name::is_hidden;
use parlor_model::text::words::{self, ends_sentence, is_dense};
use parlor_ranking::TermSet;

/// A world allows longer names, but from a model anything longer is a description.
const DRAFTED_NAME_CHARS_MAX: usize = 40;
const PERSON_NAME_WORDS_MAX: usize = 5;
const PHRASE_CHARS_MAX: usize = 70;
const SENTENCE_CHARS_MAX: usize = 260;
const PARAGRAPH_CHARS_MAX: usize = 600;
const MARKUP: [char; 12] = ['{', '}', '[', ']', '<', '>', '‹', '#', '\\', '|', '`', '@'];
const REPORTING_WORDS: [&str; 6] = ["he", "she", "says", "said", "replies", "admits"];
const DANGLING_MARKS: [char; 4] = [',', ';', ':', ' '];
const QUOTES: [char; 8] = ['"', '“', '”', '„', '«', '»', '「', '」'];

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum FieldKind {
    Name,
    /// Names with commas between them.
    Names,
    /// A few words, such as a title or a job.
    Phrase,
    Place,
    Thing,
    Sentence,
    /// A few sentences.
    Paragraph,
    /// The name of a language.
    Language,
    /// A sentence that a character says. If it is reported, as in "She says, 'Hello!'", only the quotation counts.
    Speech,
    Question,
    Choice(&'static [&'static str]),
    /// A translation of this phrase, with the same placeholders.
    Translation(String),
}

#[derive(Debug, Clone)]
pub(crate) struct FormField {
    pub(crate) key: String,
    /// What the model is asked for.
    pub(crate) ask: String,
    pub(crate) kind: FieldKind,
    /// The plain fallback values for it, the best first.
    pub(crate) fallbacks: Vec<String>,
    /// False if it must differ from all other fields of the draft.
    pub(crate) may_repeat: bool,
    /// True if no call is made for it alone. It is left out if the model gives nothing usable.
    pub(crate) is_optional: bool,
    /// Lower-case words of which it must have one, unless there are none.
    pub(crate) required: Vec<String>,
    /// Lower-case words that it must not have.
    pub(crate) forbidden: Vec<String>,
    /// The value must have a word that is not among these, because a small model fills a list with the words of its
    /// prompt.
    pub(crate) stale: TermSet,
    /// It must not have all of these words.
    pub(crate) avoided: TermSet,
    /// The value must have at least two thirds of these words.
    pub(crate) retained: TermSet,
    /// A limit below that of its kind. A longer value is refused, and not shortened.
    pub(crate) chars_max: usize,
}

impl FormField {
    pub(crate) fn new(key: impl Into<String>, kind: FieldKind, ask: impl Into<String>) -> Self {
        Self {
            key: key.into(),
            ask: ask.into(),
            may_repeat: matches!(
                kind,
                FieldKind::Names | FieldKind::Choice(_) | FieldKind::Translation(_)
            ),
            kind,
            fallbacks: Vec::new(),
            is_optional: false,
            required: Vec::new(),
            forbidden: Vec::new(),
            stale: TermSet::default(),
            avoided: TermSet::default(),
            retained: TermSet::default(),
            chars_max: usize::MAX,
        }
    }

    pub(crate) fn with_fallbacks(self, fallbacks: Vec<String>) -> Self {
        Self { fallbacks, ..self }
    }

    /// Lets the value equal that of another field of the draft, which most kinds of field otherwise may not.
    pub(crate) fn allowing_duplicates(self) -> Self {
        Self {
            may_repeat: true,
            ..self
        }
    }

    /// The value must have one of these words, unless there are none.
    pub(crate) fn requiring_one_of(self, required: Vec<String>) -> Self {
        Self { required, ..self }
    }

    /// The value must have none of these words.
    pub(crate) fn forbidding(self, forbidden: Vec<String>) -> Self {
        Self { forbidden, ..self }
    }

    /// The value must have a word that `text` doesn't have.
    pub(crate) fn not_only_from(self, text: &str) -> Self {
        Self {
            stale: TermSet::of(text),
            ..self
        }
    }

    /// The value must not have all the words of `text`.
    pub(crate) fn unlike(self, text: &str) -> Self {
        Self {
            avoided: TermSet::of(text),
            ..self
        }
    }

    /// The tokens that a generous value takes in English.
    pub(crate) fn tokens(&self) -> usize {
        match &self.kind {
            FieldKind::Choice(_) | FieldKind::Language => 4,
            FieldKind::Paragraph => 120,
            FieldKind::Name | FieldKind::Phrase | FieldKind::Place | FieldKind::Thing => 14,
            FieldKind::Names | FieldKind::Question => 30,
            FieldKind::Sentence | FieldKind::Speech => 52,
            FieldKind::Translation(phrase) => phrase.len() / 3,
        }
    }

    /// The value that a model's words give, if they can be used. `book` is `None` for a language without a phrasebook.
    pub(crate) fn accept(&self, words: &str, book: Option<&DraftPhrases>) -> Option<String> {
        let visible: String = words.chars().filter(|c| !is_hidden(*c)).collect();
        let text = visible
            .split(|c: char| c.is_whitespace() || c.is_control())
            .filter(|part| !part.is_empty())
            .collect::<Vec<_>>()
            .join(" ");
        if let FieldKind::Translation(phrase) = &self.kind {
            return accept_translation(phrase, text);
        }

        let text = self.unquoted(&text).replace('*', "");
        let value = self.normalise(text.trim(), book)?;

        let is_usable = is_prose(&value)
            && value.chars().count() <= self.chars_max
            && !self.is_echo(&value, book);
        (is_usable && self.has_right_words(&value)).then_some(value)
    }

    /// Removes the quotation marks around a whole value, and the report around a speech. Quotations within it stay.
    fn unquoted<'t>(&self, text: &'t str) -> &'t str {
        let inner = text
            .strip_prefix(QUOTES)
            .and_then(|rest| rest.trim_end_matches('.').strip_suffix(QUOTES));
        if let Some(inner) = inner.filter(|inner| !inner.contains(QUOTES)) {
            return inner;
        }
        if self.kind != FieldKind::Speech {
            return text;
        }
        let Some(quoted) = quotation_in(text) else {
            return text;
        };

        // The words around the quotation are only a report if they name the speaker or are like "she says". Nobody
        // speaks of themselves in that way.
        let surrounding_words = words::query_terms(&text.replace(quoted, ""));
        let is_reported = surrounding_words
            .iter()
            .any(|word| self.forbidden.contains(word))
            || surrounding_words
                .iter()
                .all(|word| REPORTING_WORDS.contains(&word.as_str()));
        if is_reported { quoted } else { text }
    }

    /// True if the value only repeats the prompt.
    fn is_echo(&self, value: &str, book: Option<&DraftPhrases>) -> bool {
        let lower = value.to_lowercase();
        let repeats_request = self
            .ask
            .to_lowercase()
            .starts_with(lower.trim_end_matches('.'));
        let is_choice = matches!(self.kind, FieldKind::Choice(_));

        let bare = book.map_or(value, |book| book.bare(value));
        (repeats_request && !is_choice) || TermSet::of(bare).is_within(&self.stale)
    }

    fn has_right_words(&self, value: &str) -> bool {
        let value_words = words::query_terms(value);
        let value_terms = TermSet::of(value);

        let has_required_word = self.required.is_empty()
            || self
                .required
                .iter()
                .any(|required| value_words.iter().any(|word| is_form_of(word, required)));
        let has_forbidden_word = self.forbidden.iter().any(|word| value_words.contains(word));
        let retains_two_thirds =
            3 * self.retained.count_in(&value_terms) >= 2 * self.retained.term_count();

        has_required_word
            && !has_forbidden_word
            && !self.avoided.is_within(&value_terms)
            && retains_two_thirds
    }

    /// Brings a text into the form of the field's kind. Returns `None` if it can't be a value of that kind.
    fn normalise(&self, text: &str, book: Option<&DraftPhrases>) -> Option<String> {
        match &self.kind {
            FieldKind::Name => person_name(text),
            FieldKind::Names => {
                let names: Vec<_> = text
                    .split([',', '、', '，', ';'])
                    .filter_map(person_name)
                    .take(12)
                    .collect();
                Some(names.join(", "))
            }
            FieldKind::Phrase => phrase(text).map(str::to_owned),
            FieldKind::Place => {
                phrase(text).map(|place| book.map_or(place.to_owned(), |book| book.located(place)))
            }
            FieldKind::Thing => phrase(text)
                .map(|thing| book.map_or(thing.to_owned(), |book| book.within_sentence(thing))),
            FieldKind::Sentence | FieldKind::Speech => sentence(text, SENTENCE_CHARS_MAX),
            FieldKind::Paragraph => sentence(text, PARAGRAPH_CHARS_MAX),
            FieldKind::Language => text
                .split(|c: char| !c.is_alphabetic())
                // A short word such as "it" or "is" would be taken for a language's tag.
                .filter(|word| word.len() > 3)
                .chain([text])
                .find_map(|word| language::named(word).ok())
                .map(str::to_owned),
            FieldKind::Question => {
                let (question, _) = text.split_once(['?', '？', '؟'])?;
                // The question keeps its own kind of question mark.
                let end = text[question.len()..].chars().next()?;
                sentence(&format!("{question}{end}"), SENTENCE_CHARS_MAX)
                    .filter(|question| question.ends_with(end))
            }
            FieldKind::Choice(choices) => {
                let text = text.to_lowercase();
                choices
                    .iter()
                    .find(|choice| text.starts_with(**choice))
                    .map(|choice| (*choice).to_owned())
            }
            // `accept` checks a translation itself, and doesn't get here.
            FieldKind::Translation(_) => None,
        }
    }
}

/// True if a word is a name, or that name with another ending, as languages with cases have it.
fn is_form_of(word: &str, name: &str) -> bool {
    let letters = name.chars().count();
    // The stem is the name without its last two letters, but has at least three.
    let stem: String = name
        .chars()
        .take(letters.saturating_sub(2).max(3))
        .collect();
    word.starts_with(&stem)
}

/// The text between the outermost quotation marks, if it is a sentence and not just a quoted term.
fn quotation_in(text: &str) -> Option<&str> {
    let marks = [
        ("'", "'"),
        ("\"", "\""),
        ("“", "”"),
        ("„", "“"),
        ("«", "»"),
        ("‘", "’"),
    ];
    marks.into_iter().find_map(|(opening, closing)| {
        // An apostrophe stands within a word, and a quotation mark before one.
        let start = text
            .match_indices(opening)
            .map(|(index, _)| index)
            .find(|index| *index == 0 || text[..*index].ends_with(' '))?;
        let (quoted, _) = text[start + opening.len()..].rsplit_once(closing)?;
        let quoted = quoted.trim();
        (quoted.starts_with(|c: char| !c.is_lowercase()) && quoted.contains(' ')).then_some(quoted)
    })
}

/// True if the text is at most `chars_max` characters long, and long enough to be a word. A single letter is no word,
/// except in scripts such as Japanese and Korean.
fn has_length_of_words(text: &str, chars_max: usize) -> bool {
    let is_syllable = text.starts_with(|c| is_dense(c) || ('가'..='힣').contains(&c));
    let chars_min = if is_syllable { 1 } else { 2 };
    (chars_min..=chars_max).contains(&text.chars().count())
}

/// The text as a person's name, if it can be one.
fn person_name(text: &str) -> Option<String> {
    let text = text.replace(QUOTES, "");
    let name = text.trim().trim_end_matches('.');
    let is_allowed =
        |c: char| !c.is_numeric() && (!c.is_ascii() || c.is_alphabetic() || " .-'".contains(c));
    let is_name = name.starts_with(char::is_alphabetic)
        && name.chars().all(is_allowed)
        && !name.contains(['：', '，', '、'])
        && has_length_of_words(name, DRAFTED_NAME_CHARS_MAX)
        && name.split(' ').count() <= PERSON_NAME_WORDS_MAX;
    is_name.then(|| name.to_owned())
}

/// The sentences that fit, with a full stop if the last has none.
fn sentence(text: &str, chars_max: usize) -> Option<String> {
    let fitting = match text.char_indices().nth(chars_max) {
        // A stop after a short word may end a title, as in "Dr. Hale", and not a sentence.
        Some((end, _)) => {
            Some(whole_sentences(&text[..end])).filter(|text| !ends_with_title(text))?
        }
        None => text.trim_end_matches(DANGLING_MARKS),
    };
    if words::words(fitting).len() < 2 {
        return None;
    }

    let stop = match fitting.trim_end_matches(QUOTES).chars().last()? {
        last if ends_sentence(last) => "",
        last if is_dense(last) => "。",
        _ => ".",
    };
    Some(crate::phrasebook::capitalised(&format!("{fitting}{stop}")))
}

fn ends_with_title(text: &str) -> bool {
    let last = text.rsplit(' ').next().unwrap_or_default();
    last.len() <= "Prof.".len() && last.starts_with(char::is_uppercase)
}

/// Returns `text` if it can be a translation of `phrase`: it differs, has the same placeholders, is not far longer, and
/// is otherwise plain prose.
fn accept_translation(phrase: &str, text: String) -> Option<String> {
    let wanted_placeholders = placeholders(phrase);
    let without_placeholders = wanted_placeholders
        .iter()
        .fold(text.clone(), |without_placeholders, placeholder| {
            without_placeholders.replace(placeholder, "")
        });
    let is_usable = placeholders(&text) == wanted_placeholders
        && text != phrase
        && text.chars().count() <= 2 * phrase.len() + 40
        && is_prose(&without_placeholders);
    is_usable.then_some(text)
}

fn is_prose(text: &str) -> bool {
    text.contains(char::is_alphabetic)
        && !text.contains(MARKUP)
        && !text.split(' ').any(is_technical)
}

/// True for a variable, a path or an address.
fn is_technical(word: &str) -> bool {
    let word = word.trim_start_matches(['(', '\'']);
    let is_variable = word
        .split('$')
        .skip(1)
        .any(|rest| rest.starts_with(|c: char| c.is_alphabetic() || c == '('));
    let is_path =
        (word.len() > 1 && word.starts_with('/')) || word.contains("./") || word.contains("~/");
    is_variable || is_path || word.contains(":/") || word.starts_with("www.")
}

/// The text without its closing punctuation, if it has the length of a phrase.
fn phrase(text: &str) -> Option<&str> {
    let phrase = text
        .trim_end_matches(ends_sentence)
        .trim_end_matches(DANGLING_MARKS);
    has_length_of_words(phrase, PHRASE_CHARS_MAX).then_some(phrase)
}

/// What two values have in common if they mean the same, whatever their case, their punctuation and their articles.
pub(crate) fn likeness_key(value: &str, book: &DraftPhrases) -> String {
    let bare = book.bare(value);
    Slug::candidates(bare)
        .next()
        .map_or_else(String::new, String::from)
}

#[cfg(test)]
mod tests;
