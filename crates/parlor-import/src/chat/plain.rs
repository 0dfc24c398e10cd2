//! `name: text`, one message per line. An empty line starts a new conversation; a line without a name continues the
//! previous message.

use super::input::LineReader;
use super::{
    ExportMessage, FormatReader, ImportError, NAME_CHARS_MAX, Skips, TEXT_BYTES_MAX, clean_name,
    in_one_line,
};
use parlor_model::files::encoding::Utf8Reader;
use std::collections::{HashMap, HashSet};
use std::io::Read;

/// How many lines are examined to detect this format and its speakers.
const SAMPLE_LINES: usize = 200;
/// If one of these comes before the colon, the text is a sentence with a colon, not a name.
const NOT_IN_NAMES: [char; 10] = ['!', '?', '"', ',', ';', ':', '\t', '“', '”', '。'];
/// Text that precedes a colon this many times counts as a name, even if it looks like a sentence.
const NAME_OCCURRENCES_MIN: usize = 3;
/// Titles and suffixes written with a dot next to a name, in lower case. Single letters also count.
const TITLES: &str = " adm arch arq av avv br brig capt cmdr co col comm cpl dhr dipl doc dott dr dra drs d-r ed eng \
    esq fr frl gen gov hon hr inc ing insp ir jr jun kand lic lt ltd mag maj md med mevr mgr mlle mme mr mrs ms mstr mt \
    mx ob op pfr ph phd phil pr pres prof profa pvt rer rev ra rr sen sgt sig sir sr sra srta st sta ste supt univ uzm \
    doç inż др проф г-н г-жа д-р κ δρ καθ ";

pub(super) struct PlainReader<R> {
    lines: LineReader<R>,
    line: String,
    /// Names that do not look like names, collected from the start of the file.
    unusual_names: HashSet<String>,
    /// The first line that may begin with a name, but was joined to the message before it.
    doubtful_line: Option<u64>,
    thread: u32,
    /// The message that the next line may continue.
    open_message: Option<ExportMessage>,
}

impl<R: Read> PlainReader<R> {
    /// Reads a text that begins with `head`.
    pub(super) fn new(input: Utf8Reader<R>, head: &str) -> Self {
        Self {
            lines: LineReader::new(input),
            line: String::new(),
            unusual_names: unusual_names(head),
            doubtful_line: None,
            thread: 0,
            open_message: None,
        }
    }
}

impl<R: Read> FormatReader for PlainReader<R> {
    fn next(&mut self, skips: &mut Skips) -> Result<Option<ExportMessage>, ImportError> {
        while self.lines.read(&mut self.line, skips)? {
            if self.line.trim().is_empty() {
                if let Some(done) = self.open_message.take() {
                    self.thread = self.thread.saturating_add(1);
                    return Ok(Some(done));
                }
                continue;
            }

            let Some((name, text)) = split(&self.line, &self.unusual_names) else {
                self.continue_open_message(skips);
                continue;
            };

            let message = ExportMessage {
                thread: self.thread,
                from: clean_name(name),
                text: in_one_line(text, skips),
                at: None,
            };
            if message.text.is_empty() || message.from.is_empty() {
                skips.media += 1;
                continue;
            }
            // A message is complete only when the next one begins.
            if let Some(done) = self.open_message.replace(message) {
                return Ok(Some(done));
            }
        }
        Ok(self.open_message.take())
    }

    fn notes(&self) -> Vec<String> {
        let mut notes = Vec::new();
        notes.extend(self.doubtful_line.map(|line| {
            format!(
                "line {line} was read as part of the message before it: if the text before its colon is a name, \
                 write that without punctuation"
            )
        }));
        notes
    }
}

impl<R: Read> PlainReader<R> {
    /// Appends the current line, which names no sender, to the open message. Records it as skipped if that message is
    /// full, or if there is none.
    fn continue_open_message(&mut self, skips: &mut Skips) {
        match &mut self.open_message {
            Some(open) if open.text.len() < TEXT_BYTES_MAX => {
                if split_at_colon(&self.line).is_some_and(|(name, _)| can_be_name(name)) {
                    self.doubtful_line.get_or_insert(self.lines.line);
                }
                open.text.push(' ');
                open.text.push_str(&in_one_line(&self.line, skips));
            }
            Some(_) => skips.cut += 1,
            None => skips.malformed_at(self.lines.line),
        }
    }
}

/// Formats a name for a replay file: unchanged if it parses back the same, otherwise without the characters that
/// make it look like a sentence.
pub fn written_name(name: &str) -> String {
    let name = clean_name(name);
    if parses_back(&name) {
        return name;
    }
    let simplified =
        clean_name(&name.replace(|c| NOT_IN_NAMES.contains(&c) || ".#<{[：".contains(c), " "));
    if parses_back(&simplified) {
        simplified
    } else {
        "somebody".to_owned()
    }
}

fn parses_back(name: &str) -> bool {
    let line = format!("{name}: x");
    split(&line, &HashSet::new()).is_some_and(|(read, _)| clean_name(read) == name)
}

/// Splits a line at the first colon that is full-width or followed by a space.
fn split_at_colon(line: &str) -> Option<(&str, &str)> {
    let (at, c) = line.char_indices().find(|&(at, c)| {
        c == '：' || (c == ':' && line[at + 1..].starts_with(char::is_whitespace))
    })?;
    Some((line[..at].trim(), &line[at + c.len_utf8()..]))
}

/// The name and the text of a line.
fn split<'a>(line: &'a str, unusual: &HashSet<String>) -> Option<(&'a str, &'a str)> {
    let (name, text) = split_at_colon(line)?;
    (is_name(name) || unusual.contains(name)).then_some((name, text))
}

fn is_name(name: &str) -> bool {
    // A suffix after a comma is allowed, as in "Sammy Davis, Jr."
    let name = match name.rsplit_once(", ") {
        Some((name, suffix)) if is_title(&suffix.replace('.', "")) => name,
        _ => name,
    };
    // A handle such as "ann.lee" may have dots between any words.
    let is_handle = !name.contains(char::is_whitespace) && !name.split('.').any(str::is_empty);
    can_be_name(name)
        && !name.contains(NOT_IN_NAMES)
        && (is_handle || name.split_whitespace().all(has_good_dots))
}

fn is_title(word: &str) -> bool {
    TITLES.contains(&format!(" {} ", word.to_lowercase()))
}

fn can_be_name(name: &str) -> bool {
    !name.is_empty()
        && name.chars().nth(NAME_CHARS_MAX).is_none()
        && !name.starts_with(['#', '<', '{', '['])
}

/// A word without a dot, an initial or a title: `J.R.`, `Dr.`
fn has_good_dots(word: &str) -> bool {
    let Some((before, after)) = word.split_once('.') else {
        return true;
    };
    // "Dr.Okoro": the last part is the name itself.
    let mut between = after.rsplit('.').skip(1);
    is_initial_or_title(before) && between.all(|part| part.is_empty() || is_initial_or_title(part))
}

fn is_initial_or_title(word: &str) -> bool {
    let letters = word.chars().filter(|c| c.is_alphanumeric()).count();
    letters == 1 || is_title(word)
}

/// Names that look like a sentence but repeatedly appear before a colon.
fn unusual_names(head: &str) -> HashSet<String> {
    let mut counts: HashMap<&str, usize> = HashMap::new();
    for (name, _) in head.split(['\n', '\r']).filter_map(split_at_colon) {
        if can_be_name(name) && !is_name(name) {
            *counts.entry(name).or_default() += 1;
        }
    }
    counts
        .into_iter()
        .filter(|(_, count)| *count >= NAME_OCCURRENCES_MIN)
        .map(|(name, _)| name.to_owned())
        .collect()
}

/// True if most lines match the format and there are few distinct speakers.
pub(super) fn looks_plain(head: &str) -> bool {
    let unusual = unusual_names(head);
    let lines = head
        .split(['\n', '\r'])
        .filter(|line| !line.trim().is_empty())
        .take(SAMPLE_LINES);
    let line_count = lines.clone().count();
    let names: Vec<&str> = lines
        .filter_map(|line| split(line, &unusual))
        .map(|(name, _)| name)
        .collect();
    let named_lines = names.len();
    let people = HashSet::<&str>::from_iter(names).len();
    let has_mostly_names = named_lines > 0 && named_lines * 3 >= line_count * 2;
    let has_few_speakers = people < 5 || people * 2 <= named_lines;
    has_mostly_names && has_few_speakers
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_may_have_titles_and_initials() {
        let none = HashSet::new();
        for name in [
            "Ann",
            "Dr. Okoro",
            "Prof. Elm",
            "J. R. Smith",
            "J.R. Smith",
            "Sammy Davis Jr.",
            "Dr.Okoro",
            "St. John, Jr.",
            "Ann Lee, Ph.D.",
            "ann.lee",
        ] {
            assert_eq!(
                split(&format!("{name}: hi"), &none),
                Some((name, " hi")),
                "{name}"
            );
            assert_eq!(written_name(name), name);
        }
        for line in [
            "I was late. Then: silence",
            "Yes! Look: a boat",
            "He said: \"no\", and: left. So: ok",
        ] {
            let (name, _) = split(line, &none).unwrap_or_default();
            assert!(name.is_empty() || name == "He said", "{line}");
        }
    }

    #[test]
    fn an_unusual_name_is_accepted_if_it_occurs_often() {
        let text = "Who? Me: hi\nAnn: hello\nWho? Me: tea\nAnn: yes\nWho? Me: ok\n";
        assert!(unusual_names(text).contains("Who? Me"));
        assert!(looks_plain(text));
    }

    #[test]
    fn a_name_that_would_not_parse_is_written_without_punctuation() {
        assert_eq!(written_name("Ski: 2024"), "Ski 2024");
        assert_eq!(written_name("[x]"), "x]");
        assert_eq!(written_name("?!"), "somebody");
    }
}
