//! Decorators: lines at the start of an entry's content that control when it is active and where it goes (`@@depth
//! 4`). If a name is repeated, the first one wins. An unknown or invalid decorator is replaced by its fallback
//! (`@@@` on the next line), or ignored.

use super::{LorePlace, LoreRole};
use crate::limits::LORE_WRITTEN_KEYS_MAX;

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Decorators {
    /// True when there are any, known or not.
    pub has_any: bool,
    /// True if one was ignored, and had no usable fallback.
    pub has_unknown: bool,
    /// Inactive until the character has said this many lines.
    pub only_after: Option<u32>,
    /// Active only when the character's line count is a multiple of this; never 0.
    pub only_every: Option<u32>,
    /// How many of the latest lines are searched.
    pub scan_depth: Option<u32>,
    /// Only when the conversation was opened with this greeting.
    pub greeting: Option<usize>,
    pub forces_activation: bool,
    /// Never active, unless `activate`.
    pub dont_activate: bool,
    /// At least one of these keys must also match.
    pub additional_keys: Vec<String>,
    /// None of these keys may match.
    pub exclude_keys: Vec<String>,
    /// Dropped first when lore exceeds its budget.
    pub is_dispensable: bool,
    /// Whether keys match only whole words, or also inside other words.
    pub whole_words: Option<bool>,
    /// The chance that an active entry is included, in percent.
    pub probability: Option<u32>,
    pub place: Option<LorePlace>,
    /// The role that the content is attributed to.
    pub role: Option<LoreRole>,
}

pub fn without_decorators(content: &str) -> String {
    let (_, text) = Decorators::split(content);
    text
}

impl Decorators {
    /// Splits an entry's content into its decorators and the remaining text.
    pub fn split(content: &str) -> (Self, String) {
        let mut parser = DecoratorParser::default();
        let mut rest = String::new();
        // Whether the last decorator was understood; if so, its fallbacks are skipped.
        let mut understood = true;
        for line in content.split_inclusive('\n') {
            let trimmed = line.trim();
            if let Some(fallback) = trimmed.strip_prefix("@@@") {
                if !understood {
                    understood = parser.apply(fallback);
                }
            } else if let Some(decorator) = trimmed.strip_prefix("@@") {
                parser.decorators.has_unknown |= !understood;
                understood = parser.apply(decorator);
            } else {
                rest.push_str(line);
                continue;
            }
            parser.decorators.has_any = true;
        }

        if !parser.decorators.has_any {
            return (Self::default(), content.to_owned());
        }
        parser.decorators.has_unknown |= !understood;
        parser.decorators.place = parser.position.or(parser.depth.map(LorePlace::Depth));
        (parser.decorators, rest.trim().to_owned())
    }
}

/// The decorators parsed so far; for some, only the first occurrence counts.
#[derive(Default)]
struct DecoratorParser {
    decorators: Decorators,
    position: Option<LorePlace>,
    depth: Option<u32>,
}

impl DecoratorParser {
    /// Applies one decorator; returns false if it is unknown or its value is invalid.
    fn apply(&mut self, line: &str) -> bool {
        let (name, value) = line.split_once(char::is_whitespace).unwrap_or((line, ""));
        let value = value.trim();
        let number = value.parse::<u32>().ok();
        let decorators = &mut self.decorators;
        match name {
            "activate" => decorators.forces_activation = true,
            "dont_activate" => decorators.dont_activate = true,
            "ignore_on_max_context" => decorators.is_dispensable = true,
            // These three are Risu's.
            "match_full_word" => return set_if_unset(&mut decorators.whole_words, Some(true)),
            "match_partial_word" => return set_if_unset(&mut decorators.whole_words, Some(false)),
            "probability" => {
                return set_if_unset(&mut decorators.probability, number.map(|n| n.min(100)));
            }
            "activate_only_after" => return set_if_unset(&mut decorators.only_after, number),
            "activate_only_every" => {
                return set_if_unset(&mut decorators.only_every, number.filter(|n| *n > 0));
            }
            "scan_depth" => return set_if_unset(&mut decorators.scan_depth, number),
            "is_greeting" => {
                return set_if_unset(&mut decorators.greeting, number.map(|n| n as usize));
            }
            "depth" => return set_if_unset(&mut self.depth, depth(value)),
            "role" => return set_if_unset(&mut decorators.role, LoreRole::read(value)),
            "position" => return set_if_unset(&mut self.position, position(value)),
            "additional_keys" => return set_keys_if_unset(&mut decorators.additional_keys, value),
            "exclude_keys" => return set_keys_if_unset(&mut decorators.exclude_keys, value),
            _ => return false,
        }
        true
    }
}

/// Keeps the first value; returns true if `value` is `Some`.
fn set_if_unset<T>(slot: &mut Option<T>, value: Option<T>) -> bool {
    let is_good = value.is_some();
    if slot.is_none() {
        *slot = value;
    }
    is_good
}

/// Like [`set_if_unset`], for a list of keys.
fn set_keys_if_unset(slot: &mut Vec<String>, value: &str) -> bool {
    // One key more than the limit is read, so that `check_keys` can see that it is exceeded.
    let keys = comma_separated(value, LORE_WRITTEN_KEYS_MAX + 1);
    let is_good = !keys.is_empty();
    if slot.is_empty() {
        *slot = keys;
    }
    is_good
}

/// The first `max` entries that are not blank, trimmed.
pub(super) fn comma_separated(text: &str, max: usize) -> Vec<String> {
    text.split(',')
        .map(str::trim)
        .filter(|entry| !entry.is_empty())
        .take(max)
        .map(str::to_owned)
        .collect()
}

/// A negative depth is treated as zero: after the latest line.
fn depth(value: &str) -> Option<u32> {
    let depth = value.parse::<i64>().ok()?;
    Some(u32::try_from(depth.max(0)).unwrap_or(u32::MAX))
}

fn position(value: &str) -> Option<LorePlace> {
    match value {
        "before_desc" => Some(LorePlace::BeforeDescription),
        "after_desc" => Some(LorePlace::AfterDescription),
        "personality" => Some(LorePlace::Personality),
        "scenario" => Some(LorePlace::Scenario),
        _ => None,
    }
}
