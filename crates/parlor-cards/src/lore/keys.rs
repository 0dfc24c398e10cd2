//! Finds the keys of a lorebook in a text: one pass for all plain keys of a kind, and one for each regular
//! expression. Duplicate keys are searched for only once.

use super::named_entries;
use super::pattern::{compile, is_regex_literal};
use crate::MacroValues;
use crate::limits::{
    LORE_KEY_BYTES_MAX, LORE_KEYS_BYTES_MAX, LORE_KEYS_MAX, LORE_NAMED_KEYS_MAX,
    LORE_PATTERNS_LENGTH_MAX, LORE_PATTERNS_MAX,
};
use aho_corasick::{AhoCorasick, AhoCorasickKind};
use indexmap::{IndexMap, IndexSet};
use regex_automata::Input;
use regex_automata::meta::{Cache, Regex};

/// A key's index among the distinct keys.
pub(super) type KeyId = usize;

/// Maximum number of unusable regular expressions that are reported individually.
const REPORTS_MAX: usize = 10;

/// About what a regular expression takes besides its automata.
const PATTERN_BYTES: usize = 8 << 10;

/// Macros that stand for a name in a key.
const NAMES: [&str; 6] = [
    "{{user}}", "{{char}}", "{{bot}}", "<user>", "<char>", "<bot>",
];

/// The keys of a book, compiled for searching.
#[derive(Debug, Clone, Default)]
pub(super) struct LoreKeys {
    plain: Vec<PlainKeys>,
    patterns: Vec<(Regex, KeyId)>,
    named: Vec<NamedKey>,
    /// How many distinct keys there are.
    pub(super) count: usize,
}

/// Keys that are matched in the same way.
#[derive(Debug, Clone)]
struct PlainKeys {
    matching: PlainMatch,
    automaton: AhoCorasick,
    ids: Vec<KeyId>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
struct PlainMatch {
    /// Case-sensitive.
    is_case_sensitive: bool,
    whole: WholeWords,
}

/// A key with name macros, which [`LoreKeys::named`] replaces with the speakers' names.
#[derive(Debug, Clone)]
pub(super) struct NamedKey {
    matching: PlainMatch,
    text: String,
    pub(super) id: KeyId,
}

impl NamedKey {
    pub(super) fn is_in(&self, text: &str) -> bool {
        let text = if self.matching.is_case_sensitive {
            text
        } else {
            &text.to_lowercase()
        };
        text.match_indices(&self.text)
            .any(|(at, found)| self.matching.whole.allows(text, at, at + found.len()))
    }
}

impl LoreKeys {
    pub(super) fn has_patterns(&self) -> bool {
        !self.patterns.is_empty()
    }

    /// An estimate of the memory that the compiled keys take, in bytes.
    pub(super) fn memory_bytes(&self) -> usize {
        let plain =
            (self.plain.iter()).map(|keys| keys.automaton.memory_usage() + size_of_val(&*keys.ids));
        let patterns =
            (self.patterns.iter()).map(|(pattern, _)| PATTERN_BYTES + pattern.memory_usage());
        let named = self
            .named
            .iter()
            .map(|key| size_of::<NamedKey>() + key.text.len());
        plain.chain(patterns).chain(named).sum()
    }

    /// The working memory for [`Self::find`]. It grows with the text that is searched, so the book doesn't keep it.
    pub(super) fn pattern_caches(&self) -> Vec<Cache> {
        self.patterns
            .iter()
            .map(|(pattern, _)| pattern.create_cache())
            .collect()
    }

    /// The keys that contain name macros, with the names filled in.
    pub(super) fn named(&self, filling: &MacroValues) -> Vec<NamedKey> {
        self.named
            .iter()
            .map(|key| {
                let mut text = filling.fill("lore/key", &key.text);
                if !key.matching.is_case_sensitive {
                    text = text.to_lowercase();
                }
                NamedKey { text, ..*key }
            })
            .filter(|key| !key.text.trim().is_empty())
            .collect()
    }

    /// Calls `on_match` for each key found in `text`, possibly repeatedly. Patterns are matched only against the last
    /// `pattern_bytes` bytes.
    pub(super) fn find(
        &self,
        text: &str,
        pattern_bytes: usize,
        caches: &mut [Cache],
        mut on_match: impl FnMut(KeyId),
    ) {
        let mut folded = None;
        for keys in &self.plain {
            let text = if keys.matching.is_case_sensitive {
                text
            } else {
                folded.get_or_insert_with(|| text.to_lowercase())
            };
            for found in keys.automaton.find_overlapping_iter(text) {
                if keys.matching.whole.allows(text, found.start(), found.end()) {
                    on_match(keys.ids[found.pattern().as_usize()]);
                }
            }
        }

        let end = &text[text.ceil_char_boundary(text.len().saturating_sub(pattern_bytes))..];
        let input = Input::new(end).earliest(true);
        for ((pattern, id), cache) in self.patterns.iter().zip(caches) {
            if pattern.search_half_with(cache, &input).is_some() {
                on_match(*id);
            }
        }
    }
}

/// Whether a key matches only as a word of its own.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum WholeWords {
    No,
    /// Only in the Latin alphabet. Authors who use SillyTavern rely on keys that match before a Russian or Korean ending.
    InLatin,
    Yes,
}

impl WholeWords {
    /// True if the characters on both sides of a match allow it.
    fn allows(self, text: &str, start: usize, end: usize) -> bool {
        let before = text[..start].chars().next_back();
        let after = text[end..].chars().next();
        before.into_iter().chain(after).all(|c| match self {
            Self::No => true,
            Self::InLatin => {
                !(is_of_word(c) && matches!(c, '0'..='\u{24f}' | '\u{1e00}'..='\u{1eff}'))
            }
            Self::Yes => !is_of_word(c),
        })
    }
}

/// True for letters and digits, except in scripts written without spaces between words.
fn is_of_word(c: char) -> bool {
    let is_unspaced = matches!(c,
        '\u{e00}'..='\u{eff}' | '\u{1000}'..='\u{109f}' | '\u{1780}'..='\u{17ff}'
        | '\u{3040}'..='\u{30ff}' | '\u{3400}'..='\u{9fff}' | '\u{f900}'..='\u{faff}'
        | '\u{ff66}'..='\u{ff9f}' | '\u{20000}'..='\u{3ffff}');
    c == '_' || (c.is_alphanumeric() && !is_unspaced)
}

/// Which keys of an entry are regular expressions.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Patterns {
    None,
    /// Those between slashes (`/storm|gale/i`).
    Delimited,
    /// All, with or without slashes.
    All,
}

/// How the keys of an entry are matched.
#[derive(Debug, Clone, Copy)]
pub(super) struct KeyStyle {
    pub(super) patterns: Patterns,
    /// Case-sensitive.
    pub(super) is_case_sensitive: bool,
    pub(super) whole: WholeWords,
}

impl KeyStyle {
    fn form(self, text: &str) -> KeyForm {
        let is_pattern = match self.patterns {
            Patterns::None => false,
            Patterns::Delimited => is_regex_literal(text),
            Patterns::All => true,
        };
        if is_pattern {
            return KeyForm::Pattern {
                is_case_sensitive: self.is_case_sensitive,
            };
        }
        let matching = PlainMatch {
            is_case_sensitive: self.is_case_sensitive,
            // As in SillyTavern, a key of several words matches anywhere.
            whole: if text.trim().contains(char::is_whitespace) {
                WholeWords::No
            } else {
                self.whole
            },
        };
        let lower = text.to_ascii_lowercase();
        if NAMES.iter().any(|name| lower.contains(name)) {
            KeyForm::Named(matching)
        } else {
            KeyForm::Plain(matching)
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
enum KeyForm {
    Plain(PlainMatch),
    Named(PlainMatch),
    Pattern { is_case_sensitive: bool },
}

#[derive(Debug, Default)]
pub(super) struct KeysBuilder {
    keys: IndexSet<(KeyForm, String)>,
    bytes: usize,
    /// How many regular expressions were compiled, including those that failed.
    pattern_count: usize,
    compiled: Vec<(Regex, KeyId)>,
    /// The length of those together.
    patterns_length: usize,
    named_count: usize,
    dropped_keys: usize,
    /// The names of the entries whose keys were dropped.
    dropped: Vec<String>,
    unusable: Vec<String>,
}

impl KeysBuilder {
    /// Adds the keys of the entry called `name` and returns the ids of the usable ones.
    pub(super) fn add(&mut self, name: &str, texts: &[String], style: KeyStyle) -> Vec<KeyId> {
        let dropped_before = self.dropped_keys;
        let ids = texts
            .iter()
            .filter_map(|text| self.add_one(name, text, style.form(text)))
            .collect();
        if self.dropped_keys > dropped_before && self.dropped.last().is_none_or(|last| last != name)
        {
            self.dropped.push(name.to_owned());
        }
        ids
    }

    /// Adds a key of the entry called `name`, and returns its id, which equal keys share. `None` if the key is blank,
    /// exceeds a limit, or is a pattern that can't be compiled.
    fn add_one(&mut self, name: &str, text: &str, form: KeyForm) -> Option<KeyId> {
        let key = match form {
            KeyForm::Plain(matching) if !matching.is_case_sensitive => text.trim().to_lowercase(),
            KeyForm::Plain(_) | KeyForm::Named(_) => text.trim().to_owned(),
            KeyForm::Pattern { .. } => text.to_owned(),
        };
        if key.trim().is_empty() {
            return None;
        }

        let entry = (form, key);
        if let Some(known) = self.keys.get_index_of(&entry) {
            return Some(known);
        }
        let (_, key) = entry;

        let is_pattern = matches!(form, KeyForm::Pattern { .. });
        let is_named = matches!(form, KeyForm::Named(_));
        let bytes = key.len();
        if !self.has_space_for(form, bytes) {
            self.dropped_keys += 1;
            return None;
        }

        self.named_count += usize::from(is_named);
        // An unusable pattern still took time to compile, so it counts too.
        self.pattern_count += usize::from(is_pattern);
        if let KeyForm::Pattern {
            is_case_sensitive: exact,
        } = form
        {
            match compile(&key, exact) {
                Ok(pattern) if self.patterns_length + pattern.length > LORE_PATTERNS_LENGTH_MAX => {
                    self.dropped_keys += 1;
                    return None;
                }
                Ok(pattern) => {
                    self.patterns_length += pattern.length;
                    self.compiled.push((pattern.regex, self.keys.len()));
                }
                Err(reason) => {
                    let name = excerpt(name);
                    let pattern = excerpt(&key);
                    self.unusable.push(format!(
                        "the lore entry '{name}' has a pattern '{pattern}' that can't be used: {reason}"
                    ));
                    return None;
                }
            }
        }

        self.bytes += bytes;
        let (id, _) = self.keys.insert_full((form, key));
        Some(id)
    }

    /// True if one more key of this form and length stays within all limits.
    fn has_space_for(&self, form: KeyForm, bytes: usize) -> bool {
        let is_form_full = match form {
            KeyForm::Pattern { .. } => self.pattern_count == LORE_PATTERNS_MAX,
            KeyForm::Named(_) => self.named_count == LORE_NAMED_KEYS_MAX,
            KeyForm::Plain(_) => false,
        };
        bytes <= LORE_KEY_BYTES_MAX
            && self.bytes + bytes <= LORE_KEYS_BYTES_MAX
            && self.keys.len() != LORE_KEYS_MAX
            && !is_form_full
    }

    /// Compiles the keys for searching.
    pub(super) fn build(mut self, warnings: &mut Vec<String>) -> LoreKeys {
        self.warn_of_unused_keys(warnings);

        // Plain keys that are matched in the same way share one automaton.
        let mut plain: IndexMap<PlainMatch, (Vec<KeyId>, Vec<&String>)> = IndexMap::new();
        let mut named = Vec::new();
        for (id, (form, text)) in self.keys.iter().enumerate() {
            match form {
                KeyForm::Plain(matching) => {
                    let (ids, texts) = plain.entry(*matching).or_default();
                    ids.push(id);
                    texts.push(text);
                }
                KeyForm::Named(matching) => named.push(NamedKey {
                    matching: *matching,
                    text: text.clone(),
                    id,
                }),
                KeyForm::Pattern { .. } => {}
            }
        }

        let mut builder = AhoCorasick::builder();
        builder.kind(Some(AhoCorasickKind::ContiguousNFA));
        let plain = plain.into_iter().filter_map(|(matching, (ids, texts))| {
            // This fails only if there are too many keys.
            let automaton = builder.build(texts).ok()?;
            Some(PlainKeys {
                matching,
                automaton,
                ids,
            })
        });
        LoreKeys {
            plain: plain.collect(),
            patterns: self.compiled,
            named,
            count: self.keys.len(),
        }
    }

    /// Adds warnings about the patterns that can't be compiled, and about the keys that exceeded a limit.
    fn warn_of_unused_keys(&mut self, warnings: &mut Vec<String>) {
        if self.unusable.len() > REPORTS_MAX {
            let more = self.unusable.len() - REPORTS_MAX;
            self.unusable.truncate(REPORTS_MAX);
            self.unusable.push(format!(
                "{more} more patterns of the lorebook can't be used"
            ));
        }
        warnings.append(&mut self.unusable);

        if !self.dropped.is_empty() {
            let count = self.dropped_keys;
            warnings.push(format!(
                "{count} keys of the lorebook are not used: it has too many, or they are too long; {} without them",
                named_entries(&self.dropped)
            ));
        }
    }
}

/// As much of a text as a warning quotes.
fn excerpt(text: &str) -> String {
    text.chars().take(60).collect()
}
