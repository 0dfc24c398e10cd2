//! Lorebook entries: when each is included in a prompt, and which of its settings are unsupported.

use super::decorators::{Decorators, comma_separated};
use super::forms::{SILLYTAVERN, is_of_sillytavern};
use super::keys::{KeyId, KeyStyle, KeysBuilder, Patterns, WholeWords};
use super::{LorePlace, LoreRole};
use crate::limits::{LORE_ENTRIES_MAX, LORE_WRITTEN_KEYS_MAX};
use crate::members::{Members, count, number, parse_flag};

/// SillyTavern's default depth for an entry that specifies none.
pub(super) const DEFAULT_DEPTH: u32 = 4;
/// Default weight of an entry in its group.
const DEFAULT_WEIGHT: f64 = 100.0;
const OUTLET_POSITION: &str = "7";
const TRIGGERS_MAX: usize = 16;
const GROUPS_MAX: usize = 8;
/// How many words of its content serve as the title of an unnamed entry.
const TITLE_WORDS: usize = 4;
/// The settings that make an entry search further texts, in the order of [`super::LoreContext::sources`].
pub(super) const SOURCES: [&str; 6] = [
    "match_persona_description",
    "match_character_description",
    "match_character_personality",
    "match_character_depth_prompt",
    "match_scenario",
    "match_creator_notes",
];

/// The kind of answer that a prompt asks for.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum LoreTrigger {
    #[default]
    Answer,
    AnotherAnswer,
    Continuation,
}

impl LoreTrigger {
    fn read(name: &str) -> Option<Self> {
        match name {
            "normal" => Some(Self::Answer),
            "swipe" | "regenerate" => Some(Self::AnotherAnswer),
            "continue" => Some(Self::Continuation),
            _ => None,
        }
    }
}

/// Which of the secondary keys must match.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Logic {
    /// One of them.
    #[default]
    AndAny,
    /// Not all of them.
    NotAll,
    /// None of them.
    NotAny,
    /// All of them.
    AndAll,
}

#[derive(Debug, Clone)]
pub struct LoreEntry {
    /// Its position in the book.
    pub(super) number: usize,
    /// The display name: its name, or else its comment.
    pub name: String,
    /// What goes into the prompt, without decorators.
    pub content: String,
    /// False disables the entry, regardless of its other settings.
    pub is_enabled: bool,
    /// Active without any key.
    pub is_constant: bool,
    /// Needs secondary keys as well.
    pub is_selective: bool,
    pub logic: Logic,
    /// The chance that an active entry is included, 0..=1.
    pub probability: f64,
    /// Lower values come earlier in the prompt.
    pub order: f64,
    /// The lowest are dropped first when there are too many; `None` = same as `order`.
    pub priority: Option<f64>,
    /// Where the content goes, unless a decorator says otherwise.
    pub place: LorePlace,
    /// If it is set, the content goes only where `{{outlet::name}}` is written.
    pub outlet: Option<String>,
    /// The role that the content is attributed to, unless a decorator says otherwise.
    pub role: LoreRole,
    pub decorators: Decorators,
    /// Only one of the active entries that share a group is included.
    pub groups: Vec<String>,
    /// Its relative chance of being picked from its group; `None` = it wins if its order is the highest.
    pub weight: Option<f64>,
    /// How many of the latest lines are searched, unless a decorator says otherwise.
    pub scan_depth: Option<u32>,
    /// Stays active for this many lines.
    pub sticky: u32,
    /// Can't be activated again for this many lines after that.
    pub cooldown: u32,
    /// The only kinds of answer that it is active for; `None` = all.
    pub triggers: Option<Vec<LoreTrigger>>,
    /// It gives way to the entries of its group that match more keys.
    pub is_scored: bool,
    /// Whether each of [`SOURCES`] is searched.
    pub(super) sources: [bool; SOURCES.len()],
    pub(super) is_of_sillytavern: bool,
    /// Inactive until this many lines have been said.
    pub delay: u32,
    /// The content of other entries can activate it.
    pub can_be_activated_by_lore: bool,
    /// It is considered only once another entry is active.
    pub waits_for_recursion: bool,
    /// Its content can activate other entries.
    pub activates_others: bool,
    /// Included however small the budget is.
    pub ignores_budget: bool,
    pub(super) keys: Vec<KeyId>,
    pub(super) secondary: Vec<KeyId>,
    /// True if some secondary keys were unusable and can therefore never match.
    pub(super) lacks_secondary: bool,
    pub(super) additional: Vec<KeyId>,
    pub(super) excluded: Vec<KeyId>,
}

/// An entry's settings: its own fields, and those that SillyTavern keeps in its extensions.
pub(super) struct EntrySettings<'a> {
    entry: &'a Members,
    pub(super) extensions: Members,
}

impl<'a> EntrySettings<'a> {
    pub(super) fn of(entry: &'a Members) -> Self {
        Self {
            entry,
            extensions: entry.object("extensions").unwrap_or_default(),
        }
    }

    /// The value of a setting: from the entry's extensions, or else from the entry itself.
    pub(super) fn text(&self, key: &str) -> String {
        let value = self.extension(key);
        if value.is_empty() {
            self.entry.text(key)
        } else {
            value
        }
    }

    /// The value in the extensions under `key`, or under the name that SillyTavern's own files use for it.
    pub(super) fn extension(&self, key: &str) -> String {
        if self.extensions.is_empty() {
            return String::new();
        }
        let value = self.extensions.text(key);
        let alias = SILLYTAVERN
            .iter()
            .find(|(file_key, card_key)| *card_key == key && file_key != card_key);
        match alias {
            Some((file_key, _)) if value.is_empty() => self.extensions.text(file_key),
            _ => value,
        }
    }

    pub(super) fn flag(&self, key: &str) -> Option<bool> {
        parse_flag(&self.text(key))
    }

    fn number(&self, key: &str) -> Option<f64> {
        number(&self.text(key))
    }

    pub(super) fn count(&self, key: &str) -> Option<u32> {
        count(&self.text(key))
    }

    /// From 0 to 1. Files store it as a percentage.
    pub(super) fn probability(&self) -> f64 {
        let is_used = self.flag("useProbability").unwrap_or(true);
        if !is_used {
            return 1.0;
        }
        self.number("probability")
            .or_else(|| self.extensions.number("risu_activationPercent"))
            .map_or(1.0, |percent| (percent / 100.0).clamp(0.0, 1.0))
    }

    pub(super) fn logic(&self) -> Logic {
        match self.count("selectiveLogic") {
            Some(1) => Logic::NotAll,
            Some(2) => Logic::NotAny,
            Some(3) => Logic::AndAll,
            _ => Logic::AndAny,
        }
    }

    /// SillyTavern's numeric position takes precedence over the card's named one.
    fn place(&self) -> LorePlace {
        match self.text("position").as_str() {
            "1" | "5" | "6" | "after_char" => LorePlace::AfterDescription,
            // Next to the author's note, which is at this depth.
            "2" | "3" => LorePlace::Depth(DEFAULT_DEPTH),
            "4" | "at_depth" => LorePlace::Depth(self.count("depth").unwrap_or(DEFAULT_DEPTH)),
            _ => LorePlace::BeforeDescription,
        }
    }

    /// True if a flag is there and is set.
    fn is_on(&self, key: &str) -> bool {
        self.flag(key).unwrap_or(false)
    }

    /// How the entry's keys are matched. `whole_words` is the book's default.
    pub(super) fn key_style(&self, decorators: &Decorators, whole_words: Option<bool>) -> KeyStyle {
        let is_regex = self.entry.flag("use_regex").unwrap_or(false);
        // SillyTavern sets `use_regex` on every entry, but only keys between slashes are patterns.
        let is_sillytavern = is_of_sillytavern(&self.extensions);
        let whole = decorators
            .whole_words
            .or(self.flag("match_whole_words"))
            .or(whole_words);
        KeyStyle {
            patterns: if is_sillytavern {
                Patterns::Delimited
            } else if is_regex {
                Patterns::All
            } else {
                Patterns::None
            },
            is_case_sensitive: self.flag("case_sensitive").unwrap_or(false),
            whole: if !whole.unwrap_or(is_sillytavern) {
                WholeWords::No
            } else if is_sillytavern {
                WholeWords::InLatin
            } else {
                WholeWords::Yes
            },
        }
    }

    fn triggers(&self) -> Option<Vec<LoreTrigger>> {
        let names = self.extensions.texts("triggers", TRIGGERS_MAX);
        (!names.is_empty()).then(|| {
            names
                .iter()
                .filter_map(|name| LoreTrigger::read(name))
                .collect()
        })
    }

    fn weight(&self) -> Option<f64> {
        let is_override = self.flag("group_override").unwrap_or(false);
        (!is_override).then(|| {
            self.number("group_weight")
                .unwrap_or(DEFAULT_WEIGHT)
                .max(0.0)
        })
    }
}

impl LoreEntry {
    /// Reads an entry. `whole_words` is the book's default, which the entry may override.
    pub(super) fn read(
        number: usize,
        settings: &EntrySettings<'_>,
        whole_words: Option<bool>,
        keys: &mut KeysBuilder,
    ) -> Self {
        let object = settings.entry;
        let (decorators, content) = Decorators::split(&object.text("content"));
        let name = Some(object.text("name"))
            .filter(|name| !name.trim().is_empty())
            .unwrap_or_else(|| object.text("comment"));

        let mut key_style = settings.key_style(&decorators, whole_words);
        let primary = keys.add(&name, &texts(object, "keys"), key_style);
        let secondary_texts = texts(object, "secondary_keys");
        let secondary = keys.add(&name, &secondary_texts, key_style);
        let additional = keys.add(&name, &decorators.additional_keys, key_style);
        if key_style.patterns == Patterns::All {
            // The format does not allow patterns as excluded keys.
            key_style.patterns = Patterns::None;
        }
        let excluded = keys.add(&name, &decorators.exclude_keys, key_style);

        let non_blank_secondary = secondary_texts.iter().filter(|key| !key.trim().is_empty());
        Self {
            number,
            keys: primary,
            lacks_secondary: secondary.len() < non_blank_secondary.count(),
            secondary,
            additional,
            excluded,
            content,
            is_enabled: object.flag("enabled").unwrap_or(true),
            is_constant: object.flag("constant").unwrap_or(false),
            is_selective: object.flag("selective").unwrap_or(false),
            logic: settings.logic(),
            probability: decorators.probability.map_or_else(
                || settings.probability(),
                |percent| f64::from(percent) / 100.0,
            ),
            order: object.number("insertion_order").unwrap_or(0.0),
            priority: object.number("priority"),
            place: settings.place(),
            outlet: (settings.text("position") == OUTLET_POSITION)
                .then(|| settings.text("outlet_name").trim().to_owned()),
            role: LoreRole::read(&settings.text("role")).unwrap_or_default(),
            groups: comma_separated(&settings.text("group"), GROUPS_MAX),
            weight: settings.weight(),
            scan_depth: settings.count("scan_depth"),
            sticky: settings.count("sticky").unwrap_or(0),
            cooldown: settings.count("cooldown").unwrap_or(0),
            triggers: settings.triggers(),
            is_scored: settings.is_on("use_group_scoring"),
            sources: SOURCES.map(|key| settings.is_on(key)),
            is_of_sillytavern: is_of_sillytavern(&settings.extensions),
            delay: settings.count("delay").unwrap_or(0),
            can_be_activated_by_lore: !settings.is_on("exclude_recursion"),
            waits_for_recursion: settings.is_on("delay_until_recursion"),
            activates_others: !settings.is_on("prevent_recursion"),
            ignores_budget: settings.is_on("ignore_budget"),
            decorators,
            name,
        }
    }

    /// An estimate of the memory that the entry takes besides its name and its content, in bytes.
    pub(super) fn overhead_bytes(&self) -> usize {
        let ids = [
            &self.keys,
            &self.secondary,
            &self.additional,
            &self.excluded,
        ];
        let ids: usize = ids.into_iter().map(Vec::capacity).sum();
        let words: usize = (self.groups.iter())
            .chain(&self.decorators.additional_keys)
            .chain(&self.decorators.exclude_keys)
            .map(|word| 2 * size_of::<String>() + word.len())
            .sum();
        size_of::<Self>() + ids * size_of::<KeyId>() + words
    }

    /// A title for display: the name, or the start of the content.
    pub(crate) fn title(&self) -> String {
        if self.name.trim().is_empty() {
            let words: Vec<&str> = self.content.split_whitespace().take(TITLE_WORDS).collect();
            words.join(" ")
        } else {
            self.name.clone()
        }
    }

    /// True if the entry goes into every prompt, truncated if necessary.
    pub fn is_constant(&self) -> bool {
        (self.is_constant || self.decorators.forces_activation || self.ignores_budget)
            && !self.decorators.is_dispensable
    }

    /// The rank by which entries are dropped when they don't fit, lowest first.
    pub(super) fn importance(&self) -> f64 {
        if self.decorators.is_dispensable {
            f64::NEG_INFINITY
        } else {
            self.priority.unwrap_or(self.order)
        }
    }

    /// For how many lines an activation has an effect on later prompts.
    pub(super) fn timed_lines(&self) -> u32 {
        self.sticky.saturating_add(self.cooldown)
    }

    /// False if nothing can activate the entry.
    pub(super) fn can_be_activated(&self) -> bool {
        self.is_constant || self.decorators.forces_activation || !self.keys.is_empty()
    }
}

/// A list of strings, which may also be written as one comma-separated string.
pub(super) fn texts(object: &Members, key: &str) -> Vec<String> {
    let one = object.text(key);
    if one.is_empty() {
        object.texts(key, LORE_ENTRIES_MAX)
    } else {
        one.split(',')
            .take(LORE_WRITTEN_KEYS_MAX + 1)
            .map(str::to_owned)
            .collect()
    }
}
