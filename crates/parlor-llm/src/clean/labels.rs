//! Speaker labels before lines: the speaker's own is stripped, and anyone else's ends the speech.

use super::copies::PromptMarks;
use super::markers::sections_in;
use super::shape::is_colon;
use parlor_model::text::markdown::CodeTracker;
use parlor_model::text::words::ends_sentence;
use std::collections::BTreeSet;
use std::ops::Bound;
use std::sync::Arc;

/// A cast's names, normalized for comparison.
#[derive(Debug, Clone, Default)]
pub struct CastNames {
    names: BTreeSet<String>,
    first_names: BTreeSet<String>,
    longest_chars: usize,
}

impl CastNames {
    pub fn new<'a>(names: impl IntoIterator<Item = &'a str>) -> Self {
        let mut cast = Self::default();
        names.into_iter().for_each(|name| cast.add(name));
        cast
    }

    fn add(&mut self, name: &str) {
        let name = key(name);
        if name.is_empty() {
            return;
        }
        self.longest_chars = self.longest_chars.max(name.chars().count());
        self.first_names
            .extend(name.split_once(' ').map(|(first, _)| first.to_owned()));
        self.names.insert(name);
    }

    /// True if any name begins with `prefix`.
    fn has_name_with_prefix(&self, prefix: &str) -> bool {
        let from = (Bound::Included(prefix), Bound::Unbounded);
        self.names
            .range::<str, _>(from)
            .next()
            .is_some_and(|name| name.starts_with(prefix))
    }
}

/// Maximum length of a label, in characters: a name plus a word on how the line is said.
const LABEL_CHARS_MAX: usize = 90;
/// What a model may call itself.
const ASSISTANT: &str = "assistant";
/// What a model may call the person.
const USER: &str = "user";

/// The names that can appear as a label before a line, and to whom the line is said.
#[derive(Debug, Clone)]
pub struct Speakers {
    /// The speaker's name, normalized for comparison.
    own: String,
    /// The first word of a longer name.
    own_short: Option<String>,
    cast: Arc<CastNames>,
    present: CastNames,
    is_with_person: bool,
    is_roleplay: bool,
    /// The names of the tags that the speaker's card asks for, and which are therefore not reasoning.
    sections: BTreeSet<String>,
    /// The code block state at the end of the line that this one continues.
    continued: Option<CodeTracker>,
    marks: PromptMarks,
}

/// Whose line a label announces.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Whose {
    Own,
    Others,
}

impl Speakers {
    /// `speaker` is the one speaking. Everyone else in `cast` and `present` counts as another speaker.
    pub fn new<'a>(
        speaker: &str,
        cast: &Arc<CastNames>,
        present: impl IntoIterator<Item = &'a str>,
    ) -> Self {
        let own = key(speaker);
        // A card may stand for several characters. "Mira" is then not short for "Mira & Tace", but says which of the
        // two speaks.
        let names_several = own.contains('&') || own.contains(" and ");
        let short = own
            .split_whitespace()
            .next()
            .filter(|short| **short != own && !names_several);
        Self {
            own_short: short.map(str::to_owned),
            present: CastNames::new(present),
            cast: cast.clone(),
            own,
            is_with_person: false,
            is_roleplay: false,
            sections: BTreeSet::new(),
            continued: None,
            marks: PromptMarks::default(),
        }
    }

    /// Marks the line as an answer to a person, which keeps its formatting.
    #[must_use]
    pub fn with_person(mut self) -> Self {
        self.present.add(USER);
        self.is_with_person = true;
        self
    }

    /// Marks the line as an answer to a person in role-play, which may quote anyone who is not present.
    #[must_use]
    pub fn in_roleplay(self) -> Self {
        Self {
            cast: Arc::default(),
            is_roleplay: true,
            ..self.with_person()
        }
    }

    /// Marks the answer as a continuation of `line`, so that it keeps its leading white space.
    #[must_use]
    pub fn continuing(mut self, line: &str) -> Self {
        self.continued = Some(CodeTracker::after_text(line));
        self
    }

    /// Keeps the sections, such as `<thoughts>`, that these texts of an author ask for.
    #[must_use]
    pub fn with_sections_of<'a>(mut self, texts: impl IntoIterator<Item = &'a str>) -> Self {
        self.sections = texts.into_iter().flat_map(sections_in).collect();
        self
    }

    #[must_use]
    pub(crate) fn with_marks(mut self, marks: PromptMarks) -> Self {
        self.marks = marks;
        self
    }

    pub(super) fn marks(&self) -> &PromptMarks {
        &self.marks
    }

    pub(super) fn sections(&self) -> &BTreeSet<String> {
        &self.sections
    }

    pub(crate) fn is_with_person(&self) -> bool {
        self.is_with_person
    }

    pub(super) fn continued(&self) -> Option<CodeTracker> {
        self.continued
    }

    /// The length of the longest known name, in characters.
    pub(super) fn longest_chars(&self) -> usize {
        self.present
            .longest_chars
            .max(self.cast.longest_chars)
            .max(self.own.chars().count())
    }

    pub(crate) fn is_cast(&self, name: &str) -> bool {
        self.cast.names.contains(&key(name))
    }

    /// True for the speaker's own name, or its first word.
    pub(super) fn is_own(&self, name: &str) -> bool {
        let name = key(name);
        !name.is_empty() && (name == self.own || self.own_short.as_deref() == Some(&name))
    }

    pub(super) fn is_roleplay(&self) -> bool {
        self.is_roleplay
    }

    /// True if `label` is a word of the speaker's name, as "Tace" is of "Mira & Tace".
    pub(super) fn is_part_of_own(&self, label: &str) -> bool {
        let name = key(label);
        self.own.split_whitespace().any(|word| key(word) == name)
    }

    /// True if the line mentions its own speaker by name.
    pub(super) fn is_speaker_named_in(&self, line: &str) -> bool {
        let line = line.to_lowercase();
        let mut words = line.split(|c: char| !c.is_alphanumeric());
        let short = self.own_short.as_deref().unwrap_or(&self.own);
        !short.is_empty() && words.any(|word| word == short)
    }

    /// True when `text` begins with the speaker's whole name.
    pub(super) fn is_speaker_at_start_of(&self, text: &str) -> bool {
        !self.own.is_empty()
            && text
                .to_lowercase()
                .trim_start()
                .strip_prefix(&self.own)
                .is_some_and(|rest| !rest.starts_with(char::is_alphanumeric))
    }

    /// Whose label this is. A remark such as the one in `Ines (laughing)` is ignored.
    fn whose_label(&self, label: &str) -> Option<Whose> {
        let whole = key(label);
        let without_remark = key(label
            .split(['(', '（', '[', '*'])
            .find(|part| !key(part).is_empty())?);
        self.whose_name(&whole)
            .or_else(|| self.whose_name(&without_remark))
    }

    /// Whose normalized name this is. Full names take precedence over first names.
    fn whose_name(&self, name: &str) -> Option<Whose> {
        let others = [&self.present, &*self.cast];
        if name.is_empty() {
            None
        } else if name == self.own || name == ASSISTANT {
            Some(Whose::Own)
        } else if others.iter().any(|cast| cast.names.contains(name)) {
            Some(Whose::Others)
        } else if self.own_short.as_deref() == Some(name) {
            Some(Whose::Own)
        } else {
            let is_first_name = others.iter().any(|cast| cast.first_names.contains(name));
            // The speaker's own name is among the others too, so its first word must not be taken for somebody else.
            let begins_own = self.own.split(' ').next() == Some(name);
            (is_first_name && !begins_own).then_some(Whose::Others)
        }
    }

    /// True if `text` could still become a label, such as `**In` or `Ines (laughi`.
    pub(super) fn may_begin_label(&self, text: &str) -> bool {
        if text.len() > LABEL_CHARS_MAX || text.contains(is_colon) {
            return false;
        }

        let bare = text
            .strip_prefix('#')
            .map_or(text, |rest| rest.trim_start_matches(['#', ' ']));
        let lower_case = bare.trim_start_matches(['*', '_', '[']).to_lowercase();
        let begins_name = self.own.starts_with(&lower_case)
            || ASSISTANT.starts_with(&lower_case)
            || self.present.has_name_with_prefix(&lower_case)
            || self.cast.has_name_with_prefix(&lower_case);

        let remarks = ['(', '（', '[', '*'];
        let name = lower_case
            .split(remarks)
            .next()
            .unwrap_or_default()
            .trim_end_matches([' ', '_']);
        // `**Ines** takes` is a sentence, but `**Ines** (laughing)` may still be followed by a colon.
        let after = lower_case[name.len()..]
            .trim_start_matches('*')
            .trim_start_matches([' ', '_']);
        let may_get_colon = after.is_empty() || after.starts_with(remarks);
        begins_name || (self.whose_name(name).is_some() && may_get_colon)
    }

    /// Splits off the label at the start of a line. Returns whose it is, and the rest of the line.
    pub(super) fn split_label<'t>(&self, line: &'t str) -> Option<(Whose, &'t str)> {
        let line = line.trim_start();
        if let Some((label, rest)) = bracketed(line)
            && let Some(whose) = self.whose_label(label)
        {
            return Some((whose, rest.trim_start_matches([':', '：', ' '])));
        }

        line.char_indices()
            .take(LABEL_CHARS_MAX)
            .filter(|(_, c)| is_colon(*c))
            .find_map(|(at, c)| {
                let whose = self.whose_label(&line[..at])?;
                Some((whose, after_label(&line[..at], &line[at + c.len_utf8()..])))
            })
    }
}

/// Joins the speaker's own lines of a reply into one. Other speakers' lines before them are skipped, and the first
/// one after them ends the speech.
pub(super) fn own_lines(text: &str, speakers: &Speakers) -> String {
    let mut kept: Vec<&str> = Vec::new();
    let mut skipping = false;
    for line in text.split(['\n', '\r', '\u{2028}', '\u{2029}']) {
        let line = without_list_mark(line.trim());
        match speakers.split_label(line) {
            Some((Whose::Own, rest)) => {
                skipping = false;
                kept.push(rest);
            }
            Some((Whose::Others, _)) if kept.iter().all(|line| line.trim().is_empty()) => {
                skipping = true;
            }
            Some((Whose::Others, _)) => break,
            None if skipping => {}
            None => kept.push(line),
        }
    }
    kept.join(" ")
}

/// Cuts the line where another speaker takes over ("Sure. Rachel: no"), and strips the speaker's own labels inside
/// it.
pub(super) fn until_others(line: &str, speakers: &Speakers) -> String {
    let mut kept = String::with_capacity(line.len());
    let mut rest = line;
    while let Some(start) = next_sentence(rest) {
        let (sentence, after) = rest.split_at(start);
        kept.push_str(sentence);
        rest = after;
        match speakers.split_label(after) {
            Some((Whose::Own, speech)) => rest = speech,
            Some((Whose::Others, _)) => return kept.trim_end().to_owned(),
            None => {}
        }
    }
    kept.push_str(rest);
    kept
}

/// The offset at which the second sentence starts.
fn next_sentence(text: &str) -> Option<usize> {
    let mut has_ended = false;
    for (at, c) in text.char_indices() {
        if ends_sentence(c) {
            has_ended = true;
        } else if has_ended && !(c.is_whitespace() || super::shape::is_quote(c) || is_wrapping(c)) {
            return Some(at);
        }
    }
    None
}

/// Strips a leading list bullet, heading mark, quote mark or dialogue dash.
fn without_list_mark(line: &str) -> &str {
    let bare = line.trim_start_matches(['#', '>']).trim_start();
    let marks = ["- ", "* ", "• ", "— ", "– "];
    marks
        .iter()
        .find_map(|mark| bare.strip_prefix(mark))
        .unwrap_or(bare)
        .trim_start()
}

/// Splits `[Ross] hello` into its label and the rest.
fn bracketed(line: &str) -> Option<(&str, &str)> {
    let inner = line.trim_start_matches('*').strip_prefix('[')?;
    let (label, rest) = inner.split_once(']')?;
    Some((label, rest.trim_start_matches('*')))
}

/// The text after a label's colon, without the label's closing emphasis (`**Ross:**`).
fn after_label<'t>(label: &str, mut rest: &'t str) -> &'t str {
    let opening_marks = label.chars().take_while(|c| matches!(c, '*' | '_')).count();
    let is_closed_before_colon = label.ends_with(['*', '_']);
    if !is_closed_before_colon {
        for _ in 0..opening_marks {
            rest = rest.strip_prefix(['*', '_']).unwrap_or(rest);
        }
    }
    rest.trim_start()
}

/// Whether `c` can surround a name in a label.
fn is_wrapping(c: char) -> bool {
    c.is_whitespace() || super::shape::is_quote(c) || "*_[]()<>#`~-–—（）【】".contains(c)
}

/// Normalizes a name for comparison: lower case, single spaces, no surrounding marks.
fn key(name: &str) -> String {
    let name = name.trim_matches(is_wrapping).to_lowercase();
    if name.contains(|c: char| c.is_whitespace() && c != ' ') || name.contains("  ") {
        return name.split_whitespace().collect::<Vec<_>>().join(" ");
    }
    name
}
