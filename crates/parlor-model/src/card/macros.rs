//! Expands macros in a card's text: `{{char}}`, `{{user}}`, those of version 3 and those that SillyTavern cards use.
//!
//! A text is scanned once, from left to right. A macro's value is never rescanned, so a name like `{{roll:6}}` stays
//! a name. Arguments may contain macros (`{{random:{{char}},you}}`), to a bounded depth. An unknown macro is left
//! unchanged.

use super::limits::TEXT_BYTES_MAX;
use crate::dice::{Dice, Roll};
use chrono::{DateTime, TimeDelta, Utc};
use std::collections::BTreeSet;
use unicode_segmentation::UnicodeSegmentation;

/// Maximum nesting depth of macros that are expanded.
const DEPTH_MAX: usize = 16;
/// Maximum length of a macro's name, including surrounding space, in bytes.
const NAME_BYTES_MAX: usize = 40;
const LINE_ENDS: [char; 2] = ['\n', '\r'];
const DICE_MAX: u32 = 100;
/// Maximum number of unknown macros that are reported by name.
const UNKNOWN_MAX: usize = 8;
/// Macros that expand to nothing, because their content is elsewhere in the prompt or does not exist.
const EMPTY_MACROS: &[&str] = &[
    "noop",
    "trim",
    "comment",
    "hidden_key",
    "original",
    "description",
    "personality",
    "scenario",
    "mesexamples",
    "mesexamplesraw",
    "charprompt",
    "charinstruction",
    "chardepthprompt",
    "charversion",
    "model",
    "input",
    "setvar",
    "addvar",
    "incvar",
    "decvar",
    "getvar",
    "setglobalvar",
    "getglobalvar",
];
/// Macros that expand to text.
const TEXT_MACROS: &[&str] = &[
    "char",
    "bot",
    "charifnotgroup",
    "group",
    "agentname",
    "user",
    "user1",
    "persona",
    "name1",
    "newline",
    "br",
    "space",
    "time",
    "date",
    "weekday",
    "isotime",
    "isodate",
    "time_utc",
    "random",
    "pick",
    "roll",
    "reverse",
];
/// Maximum size of a text after expansion, in bytes.
const FILLED_BYTES_MAX: usize = 4 * TEXT_BYTES_MAX;

#[derive(Debug, Clone)]
pub struct MacroValues {
    /// `{{char}}`
    pub me: String,
    /// `{{user}}`: the owner of a talk, or else whom the character speaks to.
    pub other: String,
    /// `{{group}}`: the characters of a room. If it is empty, the macro gives the speaker's name.
    pub group: String,
    /// `{{persona}}`: how that person describes themselves.
    pub persona: String,
    /// Dice of the line: `{{random:..}}` and `{{roll:..}}`.
    pub dice: Dice,
    /// Dice of the conversation: `{{pick:..}}` picks the same for all its lines.
    pub lasting: Dice,
    /// The time of the line, for `{{time}}` and `{{date}}`; `None` if unknown.
    pub at: Option<DateTime<Utc>>,
}

impl MacroValues {
    /// Expands the macros in `text`. `part` names the text (`scenario`); each part has its own rolls.
    pub fn fill(&self, part: &str, text: &str) -> String {
        self.fill_over(part, text, None)
    }

    /// The value of a time macro, in SillyTavern's English format and in UTC.
    fn moment(&self, name: &str) -> String {
        let (format, unknown) = match name {
            "time" => ("%-I:%M %p", "now"),
            "isotime" => ("%H:%M", "now"),
            "date" => ("%B %-d, %Y", "today"),
            "isodate" => ("%Y-%m-%d", "today"),
            _ => ("%A", "today"),
        };
        self.at
            .map_or_else(|| unknown.to_owned(), |at| at.format(format).to_string())
    }

    /// Like `fill`, but `{{original}}` expands to the program's own text.
    pub fn fill_over(&self, part: &str, text: &str, original: Option<&str>) -> String {
        let text = cut(text, TEXT_BYTES_MAX);
        let mut filler = Filler {
            filling: self,
            part,
            original,
            text,
            ends: ends(text),
            roll: self.dice.roll(&format!("card/{part}")),
            out: String::with_capacity(text.len()),
            trims: false,
        };
        filler.range(0, text.len(), 0);
        filler.out
    }
}

/// Expands `{{char}}` and `{{user}}`, and no other macro. This is for text that people type, which is otherwise left
/// unchanged.
pub fn with_names(text: &str, character: Option<&str>, person: &str) -> String {
    let mut filled = String::with_capacity(text.len());
    let mut at = 0;
    for (start, end) in ends(text) {
        let name = match text[start + 2..end].trim() {
            name if name.eq_ignore_ascii_case("char") => character,
            name if name.eq_ignore_ascii_case("user") => Some(person),
            _ => None,
        };
        if let Some(name) = name {
            filled.push_str(&text[at..start]);
            filled.push_str(name);
            at = end + 2;
        }
    }
    filled + &text[at..]
}

/// The longest prefix of `text` that has at most `max` bytes.
pub(super) fn cut(text: &str, max: usize) -> &str {
    &text[..text.floor_char_boundary(max)]
}

/// The offsets of each `{{` and its matching `}}`, sorted by start; one pass over the text.
fn ends(text: &str) -> Vec<(usize, usize)> {
    let bytes = text.as_bytes();
    let mut open = Vec::new();
    let mut pairs = Vec::new();
    let mut at = 0;
    while at + 1 < bytes.len() {
        match &bytes[at..at + 2] {
            b"{{" => {
                open.push(at);
                at += 2;
            }
            b"}}" => {
                pairs.extend(open.pop().map(|start| (start, at)));
                at += 2;
            }
            _ => at += 1,
        }
    }
    pairs.sort_unstable();
    pairs
}

struct Filler<'a> {
    filling: &'a MacroValues,
    part: &'a str,
    original: Option<&'a str>,
    text: &'a str,
    ends: Vec<(usize, usize)>,
    roll: Roll,
    out: String,
    /// Whether line endings are dropped until other text follows.
    trims: bool,
}

impl<'a> Filler<'a> {
    /// Expands the text from `at` to `end`.
    fn range(&mut self, mut at: usize, end: usize, depth: usize) {
        let text = self.text;
        while at < end {
            let next = text[at..end]
                .find(['{', '<'])
                .map_or(end, |found| at + found);
            self.push(&text[at..next]);
            at = next;
            if at == end {
                return;
            }
            let rest = &text[at..end];
            if let Some((tag, name)) = self.tag(rest) {
                self.push(name);
                at += tag;
            } else if let Some(close) = self.close(at).filter(|close| *close < end)
                && depth < DEPTH_MAX
                && self.macro_at(at + 2, close, depth + 1)
            {
                at = close + 2;
            } else {
                // Not a macro after all, so keep it as text. Its arguments may still contain macros.
                let step = if rest.starts_with("{{") { 2 } else { 1 };
                self.push(&rest[..step]);
                at += step;
            }
        }
    }

    fn push(&mut self, mut text: &str) {
        if self.trims {
            text = text.trim_start_matches(LINE_ENDS);
            self.trims = text.is_empty();
        }
        let room = FILLED_BYTES_MAX.saturating_sub(self.out.len());
        self.out.push_str(cut(text, room));
    }

    fn close(&self, start: usize) -> Option<usize> {
        let found = self.ends.binary_search_by_key(&start, |(start, _)| *start);
        found.ok().map(|index| self.ends[index].1)
    }

    /// Matches `<USER>`, `<BOT>` or `<CHAR>` at the start of `rest`; returns its length and the name.
    fn tag(&self, rest: &str) -> Option<(usize, &'a str)> {
        let names = [
            ("<user>", &self.filling.other),
            ("<bot>", &self.filling.me),
            ("<char>", &self.filling.me),
        ];
        names.into_iter().find_map(|(tag, name)| {
            let is_there = rest.get(..tag.len())?.eq_ignore_ascii_case(tag);
            is_there.then_some((tag.len(), name.as_str()))
        })
    }

    /// Expands the macro between `start` and `end` (without its braces). Returns false if the name is unknown or the
    /// argument is invalid.
    fn macro_at(&mut self, start: usize, end: usize, depth: usize) -> bool {
        let filling = self.filling;
        let inner = &self.text[start..end];
        if inner.trim_start().starts_with("//") {
            return true;
        }
        let Some((name, argument)) = self.name_of(start, end) else {
            return false;
        };

        match (name.as_str(), argument) {
            ("group" | "charifnotgroup", None) if !filling.group.is_empty() => {
                self.push(&filling.group)
            }
            ("char" | "bot" | "charifnotgroup" | "group" | "agentname", None) => {
                self.push(&filling.me);
            }
            ("user" | "user1" | "name1", None) => self.push(&filling.other),
            ("persona", None) => self.push(&filling.persona),
            ("original", None) => self.push(self.original.unwrap_or_default()),
            ("newline" | "br", None) => self.push("\n"),
            ("space", None) => self.push(" "),
            ("trim", None) => {
                let end = self.out.trim_end_matches(LINE_ENDS).len();
                self.out.truncate(end);
                self.trims = true;
            }
            ("time" | "date" | "weekday" | "isotime" | "isodate", None) => {
                let said = filling.moment(&name);
                self.push(&said);
            }
            (name, None) if let Some(hours) = name.strip_prefix("time_utc") => {
                let Some(hours) = hours.parse().ok().and_then(TimeDelta::try_hours) else {
                    return false;
                };
                let at = filling.at.and_then(|at| at.checked_add_signed(hours));
                let there = MacroValues {
                    at,
                    ..filling.clone()
                };
                self.push(&there.moment("time"));
            }
            ("random", Some(from)) => {
                let options = self.options(from, end);
                let index = self.roll.below(options.len());
                self.option(options[index], depth);
            }
            ("pick", Some(from)) => {
                let options = self.options(from, end);
                let label = format!("card/pick/{}/{start}", self.part);
                let index = filling.lasting.roll(&label).below(options.len());
                self.option(options[index], depth);
            }
            ("roll", Some(from)) => return self.roll_dice(&self.text[from..end]),
            ("reverse", Some(from)) => self.reverse(from, end, depth),
            (name, _) => return EMPTY_MACROS.contains(&name),
        }
        true
    }

    /// The name of a macro, in lower case, and where its argument begins, if it has one: after a colon, or after
    /// a space (`{{roll 1d6}}`).
    fn name_of(&self, start: usize, end: usize) -> Option<(String, Option<usize>)> {
        let inner = &self.text[start..end];
        let blank = inner.len() - inner.trim_start().len();
        // Search only the first few bytes: a text of nothing but braces has many macro starts.
        let head = cut(&inner[blank..], NAME_BYTES_MAX);
        let length = head
            .find(|c: char| c == ':' || c.is_whitespace())
            .unwrap_or(head.len());
        if length == NAME_BYTES_MAX {
            return None;
        }

        let name = head[..length].to_ascii_lowercase();
        let from = start + blank + length;
        let rest = self.text[from..end].trim_start();
        if rest.is_empty() {
            return Some((name, None));
        }
        let from = end - rest.len();
        Some((name, Some(from + usize::from(rest.starts_with(':')))))
    }

    /// The options of a list, as ranges: separated by commas that are neither escaped nor inside a macro, or by `::`
    /// if the list uses that form. Never empty.
    fn options(&self, from: usize, end: usize) -> Vec<(usize, usize)> {
        let text = &self.text.as_bytes()[..end];
        let from = from + usize::from(text.get(from) == Some(&b':'));
        let parts_by_colons = self.text[from..end].contains("::");

        let mut parts = Vec::new();
        let mut start = from;
        let mut at = from;
        while at < end {
            match text[at] {
                b'{' if let Some(close) = self.close(at).filter(|close| close + 2 <= end) => {
                    at = close + 2;
                }
                b'\\' => at += 2,
                b',' if !parts_by_colons => {
                    parts.push((start, at));
                    start = at + 1;
                    at = start;
                }
                b':' if parts_by_colons && text.get(at + 1) == Some(&b':') => {
                    parts.push((start, at));
                    start = at + 2;
                    at = start;
                }
                _ => at += 1,
            }
        }
        parts.push((start, end));
        parts
    }

    /// Expands one option, unescapes its commas and trims it.
    fn option(&mut self, (start, end): (usize, usize), depth: usize) {
        let before = self.out.len();
        self.range(start, end, depth);
        let filled = self.out.split_off(before).replace("\\,", ",");
        self.push(filled.trim());
    }

    /// Writes a dice roll: `6` or `d6` is one six-sided die, `2d6+3` the sum of two plus three.
    fn roll_dice(&mut self, argument: &str) -> bool {
        let Some((count, sides, more)) = dice(argument) else {
            return false;
        };
        let rolls = (0..count).map(|_| self.roll.below(sides as usize) as u64 + 1);
        let shown = i64::try_from(rolls.sum::<u64>()).unwrap_or(i64::MAX);
        self.push(&shown.saturating_add(more).to_string());
        true
    }

    fn reverse(&mut self, from: usize, end: usize, depth: usize) {
        let before = self.out.len();
        self.range(from, end, depth);
        let reversed: String = self.out.split_off(before).graphemes(true).rev().collect();
        self.push(&reversed);
    }
}

/// Parses the number of dice, their sides and the modifier.
fn dice(argument: &str) -> Option<(u32, u32, i64)> {
    let argument = argument.trim().trim_start_matches(':').trim();
    let argument = argument.to_ascii_lowercase();
    let (argument, more) = match argument.find(['+', '-']) {
        Some(at) => (argument[..at].trim(), argument[at..].parse::<i32>().ok()?),
        None => (argument.as_str(), 0),
    };

    let (count, sides) = argument.split_once('d').unwrap_or(("", argument));
    let count: u32 = if count.is_empty() {
        1
    } else {
        count.parse().ok()?
    };
    let sides: u32 = sides.parse().ok()?;
    let is_good = (1..=DICE_MAX).contains(&count) && sides > 0;
    is_good.then_some((count, sides, more.into()))
}

/// The names of up to a few unknown macros in these texts; such macros are left unexpanded.
pub(super) fn unknown<'a>(texts: impl Iterator<Item = &'a str>) -> Vec<String> {
    let mut unknown = BTreeSet::new();
    for text in texts {
        for (at, _) in text.match_indices("{{") {
            let inner = text[at + 2..].trim_start();
            let name: String = inner
                .chars()
                .take(NAME_BYTES_MAX)
                .take_while(|c| c.is_ascii_alphanumeric() || matches!(c, '_' | '#' | '/' | '.'))
                .collect();
            let is_macro = inner[name.len()..].starts_with([':', ' ', '}']);
            let key = name.to_ascii_lowercase();
            let is_known =
                EMPTY_MACROS.contains(&key.as_str()) || TEXT_MACROS.contains(&key.as_str());
            if is_macro
                && !is_known
                && name.starts_with(|c: char| c.is_ascii_alphabetic() || c == '#')
            {
                unknown.insert(name);
            }
            if unknown.len() == UNKNOWN_MAX {
                return unknown.into_iter().collect();
            }
        }
    }
    unknown.into_iter().collect()
}

/// A lore entry's text as searched for other entries' keys: comments removed, hidden keys exposed.
pub(super) fn searchable(text: &str) -> String {
    let text = cut(text, TEXT_BYTES_MAX);
    let mut out = String::with_capacity(text.len());
    let mut at = 0;
    for (start, end) in ends(text) {
        if start < at {
            continue;
        }
        let inner = &text[start + 2..end];
        let lower = inner.trim_start().to_ascii_lowercase();
        let hidden = lower.starts_with("hidden_key:");
        if !hidden && !lower.starts_with("//") && !lower.starts_with("comment:") {
            continue;
        }
        out.push_str(&text[at..start]);
        if let Some((_, keys)) = inner.split_once(':').filter(|_| hidden) {
            out.push_str(keys);
        }
        at = end + 2;
    }
    out.push_str(&text[at..]);
    out
}
