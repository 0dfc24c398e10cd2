//! The settings of a lorebook's entry that an editor shows, in SillyTavern's terms.

use super::Decorators;
use super::entry::{DEFAULT_DEPTH, EntrySettings, texts};
use super::keys::{Patterns, WholeWords};
use crate::Members;
use serde_json::{Value, json};

#[derive(Debug, Clone, PartialEq)]
pub struct LoreEntryOptions {
    /// Further keys, of which `logic` says how they must occur.
    pub secondary_keys: Vec<String>,
    /// Which of them must occur: 0 any, 1 not all, 2 none, 3 all.
    pub logic: u32,
    /// Lower values come earlier in the prompt, and are dropped first.
    pub order: f64,
    /// 0 and 1 are before and after the description, 2 and 3 at the author's note, 4 at `depth`, 5 and 6 at the
    /// examples, and 7 at an outlet.
    pub position: u32,
    /// For position 4: how many lines before the end.
    pub depth: u32,
    /// The chance that it is used when its keys occur, in percent.
    pub probability: f64,
    /// True if keys must match in upper and lower case.
    pub case_sensitive: bool,
    /// True if keys don't match inside longer words.
    pub whole_words: bool,
    /// How many of the latest lines are searched, if not as many as for the whole book.
    pub scan_depth: Option<u32>,
    /// For how many lines it stays in use.
    pub sticky: u32,
    /// For how many lines it rests after that.
    pub cooldown: u32,
    /// How many lines must have been said before it is used.
    pub delay: u32,
    /// Only one of the entries of a group is used at a time.
    pub group: String,
    /// True if other entries can't bring it up.
    pub exclude_recursion: bool,
    /// True if it brings up no other entries.
    pub prevent_recursion: bool,
}

impl LoreEntryOptions {
    pub(super) fn of(entry: &Members) -> Self {
        let settings = EntrySettings::of(entry);
        let style = settings.key_style(&Decorators::default(), None);
        let is_selective = entry.flag("selective") == Some(true);
        let secondary_keys = texts(entry, "secondary_keys");

        Self {
            secondary_keys: secondary_keys
                .iter()
                .map(|key| key.trim().to_owned())
                .filter(|key| is_selective && !key.is_empty())
                .collect(),
            logic: settings.logic() as u32,
            order: entry.number("insertion_order").unwrap_or(0.0),
            position: match settings.text("position").as_str() {
                "after_char" => 1,
                "at_depth" => 4,
                number => number.parse().unwrap_or(0),
            },
            depth: settings.count("depth").unwrap_or(DEFAULT_DEPTH),
            // A percentage, rounded to two decimals.
            probability: (settings.probability() * 10_000.0).round() / 100.0,
            case_sensitive: style.is_case_sensitive,
            whole_words: style.whole != WholeWords::No,
            scan_depth: settings.count("scan_depth"),
            sticky: settings.count("sticky").unwrap_or(0),
            cooldown: settings.count("cooldown").unwrap_or(0),
            delay: settings.count("delay").unwrap_or(0),
            group: settings.text("group"),
            exclude_recursion: settings.flag("exclude_recursion").unwrap_or(false),
            prevent_recursion: settings.flag("prevent_recursion").unwrap_or(false),
        }
    }

    /// Writes the options that differ from the entry's own. With `needs_patterns`, keys between slashes become regular
    /// expressions.
    pub(super) fn write(&self, entry: &mut Members, needs_patterns: bool) {
        let before = Self::of(entry);
        if self.secondary_keys != before.secondary_keys {
            entry.put("secondary_keys", &self.secondary_keys);
            entry.put("selective", &!self.secondary_keys.is_empty());
        }
        if json_number(self.order) != json_number(before.order) {
            entry.put("insertion_order", &json_number(self.order));
        }
        if self.position != before.position {
            let position_name = if self.position == 0 {
                "before_char"
            } else {
                "after_char"
            };
            entry.put("position", &position_name);
        }
        self.write_extensions(&before, entry, needs_patterns);
    }

    /// Writes the options that the card format has no field for, if they differ from those `before`.
    fn write_extensions(&self, before: &Self, entry: &mut Members, needs_patterns: bool) {
        let mut changes: Vec<_> = self
            .extensions()
            .into_iter()
            .zip(before.extensions())
            .filter_map(|(new, old)| (new != old).then_some(new))
            .collect();
        if json_number(self.probability) != json_number(before.probability) {
            changes.push(("useProbability", json!(true)));
        }
        let patterns = EntrySettings::of(entry)
            .key_style(&Decorators::default(), None)
            .patterns;
        if patterns == Patterns::None && (needs_patterns || !changes.is_empty()) {
            // These extensions give an entry SillyTavern's defaults, so its own is spelled out.
            changes.push(("match_whole_words", json!(self.whole_words)));
        }

        for (key, value) in changes {
            let mut extensions = entry.object("extensions").unwrap_or_default();
            // With SillyTavern's defaults, patterns without slashes would become plain words.
            if patterns == Patterns::All && !extensions.has(key) {
                entry.put(key, &value);
                continue;
            }
            // A copy at the entry's top level is kept up to date, except `position`, which is a name there.
            if key != "position" && entry.has(key) {
                entry.put(key, &value);
            }
            extensions.put(key, &value);
            entry.put("extensions", &extensions);
        }
    }

    /// Those that the card format has no field for, with their names in an entry's extensions.
    fn extensions(&self) -> [(&'static str, Value); 13] {
        [
            ("selectiveLogic", json!(self.logic)),
            ("probability", json_number(self.probability)),
            ("match_whole_words", json!(self.whole_words)),
            ("position", json!(self.position)),
            ("depth", json!(self.depth)),
            ("case_sensitive", json!(self.case_sensitive)),
            ("scan_depth", json!(self.scan_depth)),
            ("sticky", json!(self.sticky)),
            ("cooldown", json!(self.cooldown)),
            ("delay", json!(self.delay)),
            ("group", json!(self.group)),
            ("exclude_recursion", json!(self.exclude_recursion)),
            ("prevent_recursion", json!(self.prevent_recursion)),
        ]
    }
}

/// Other programs expect a whole number without a fraction.
fn json_number(value: f64) -> Value {
    if value.fract() == 0.0 {
        json!(value as i64)
    } else {
        json!(value)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn entry(json: &str) -> Members {
        serde_json::from_str(json).unwrap()
    }

    #[test]
    fn options_are_read_as_they_were_written_in_every_kind_of_entry() {
        for json in [
            "{}",
            r#"{"use_regex":true}"#,
            r#"{"case_sensitive":true,"extensions":{"useProbability":false,"probability":5,"scan_depth":9}}"#,
        ] {
            let mut written = entry(json);
            let before = LoreEntryOptions::of(&written);
            before.write(&mut written, false);
            assert_eq!(written.to_json(), json);

            let options = LoreEntryOptions {
                secondary_keys: vec!["night".to_owned()],
                logic: 2,
                order: 7.0,
                position: 4,
                depth: 1,
                probability: 33.0,
                case_sensitive: false,
                scan_depth: None,
                sticky: 3,
                ..before
            };
            options.write(&mut written, false);
            assert_eq!(LoreEntryOptions::of(&written), options, "{json}");
        }
    }

    #[test]
    fn patterns_without_slashes_stay_patterns_when_an_option_changes() {
        let mut written = entry(r#"{"use_regex":true}"#);
        LoreEntryOptions {
            probability: 50.0,
            ..LoreEntryOptions::of(&written)
        }
        .write(&mut written, false);

        let style = EntrySettings::of(&written).key_style(&Decorators::default(), None);
        assert!(style.patterns == Patterns::All);
    }
}
