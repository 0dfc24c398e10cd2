//! The lorebook of a card: what its character recalls when the conversation touches on it.
//!
//! An entry has keys; when one of them occurs in the latest lines, the entry is *active* and its content goes into
//! the prompt. The search is linear in the length of the conversation for any book: all plain keys are compiled into
//! a few automata, and the regular expressions never backtrack.
//!
//! Books are read in the card format; `forms` converts those of other programs.

mod active;
mod budget;
mod context;
mod decorators;
mod entry;
pub(crate) mod entry_options;
pub(crate) mod entry_text;
pub(crate) mod file;
pub(crate) mod forms;
mod keys;
mod matches;
mod pattern;
mod search;
mod unused;

pub use active::{ActiveEntry, active};
pub use budget::{LoreBudget, TokenRequest, share};
pub use context::LoreContext;
pub use decorators::{Decorators, without_decorators};
pub use entry::{Logic, LoreEntry, LoreTrigger};

use super::limits::{LORE_ENTRIES_MAX, LORE_WRITTEN_KEYS_MAX};
use super::members::Members;
use super::{CardError, MacroValues};
use entry::EntrySettings;
use keys::{KeysBuilder, LoreKeys};
use parlor_model::text::trim_blank_rows;
use unused::UnusedSettings;

/// Where the content of an entry goes in a prompt.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Default)]
pub enum LorePlace {
    #[default]
    BeforeDescription,
    AfterDescription,
    Personality,
    Scenario,
    /// In the conversation history, this many lines before the end (0 = after the latest).
    Depth(u32),
}

/// The role that an entry's content is attributed to in a prompt.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum LoreRole {
    /// The program.
    #[default]
    System,
    /// The character's conversation partner.
    User,
    /// The character itself.
    Assistant,
}

impl LoreRole {
    /// Parses a role from its name or from SillyTavern's number.
    pub(super) fn read(role: &str) -> Option<Self> {
        match role {
            "system" | "0" => Some(Self::System),
            "user" | "1" => Some(Self::User),
            "assistant" | "2" => Some(Self::Assistant),
            _ => None,
        }
    }
}

/// The content of an active entry, with its macros expanded.
#[derive(Debug, Clone, PartialEq)]
pub struct Lore {
    pub text: String,
    pub place: LorePlace,
    pub role: LoreRole,
    /// Goes into every prompt, truncated if necessary.
    pub is_constant: bool,
    /// The rank by which entries are dropped when they don't fit, lowest first.
    pub priority: f64,
}

/// A book's own `scan_depth` and `token_budget` are not read, as in SillyTavern. Most public books have the values that
/// their editor filled in, and those would leave out the entry that was just asked about.
#[derive(Debug, Clone)]
pub struct Book {
    pub name: String,
    /// True if the contents of active entries are searched as well.
    pub is_recursive: bool,
    /// In the book's order.
    pub entries: Vec<LoreEntry>,
    /// True if it gets SillyTavern's defaults, which that program doesn't write into its files.
    is_of_sillytavern: bool,
    keys: LoreKeys,
}

impl Book {
    /// True if some keys are regular expressions, whose search can take a while.
    pub fn has_patterns(&self) -> bool {
        self.keys.has_patterns()
    }

    /// Reads a book up to the limits, and warns about anything that is not used.
    pub(super) fn read(book: &Members, warnings: &mut Vec<String>) -> Self {
        let mut objects = forms::entries(book);
        let extensions = book.object("extensions").unwrap_or_default();
        let whole_words = extensions.flag("risu_fullWordMatching");
        let mut keys = KeysBuilder::default();
        let mut unused = UnusedSettings::default();
        let entries: Vec<LoreEntry> = objects
            .by_ref()
            .take(LORE_ENTRIES_MAX)
            .enumerate()
            .map(|(number, object)| {
                let settings = EntrySettings::of(&object);
                let entry = LoreEntry::read(number, &settings, whole_words, &mut keys);
                unused.look_at(&entry, &settings);
                entry
            })
            .collect();
        if objects.next().is_some() {
            warnings.push(format!(
                "the lorebook has more than {LORE_ENTRIES_MAX} entries; the rest are not used"
            ));
        }
        let keys = keys.build(warnings);

        let is_of_sillytavern = entries.iter().any(|entry| entry.is_of_sillytavern);
        let book = Self {
            name: book.text("name"),
            is_recursive: book.flag("recursive_scanning").unwrap_or(is_of_sillytavern),
            is_of_sillytavern,
            entries,
            keys,
        };
        unused.report(&book, warnings);
        book
    }

    /// An estimate of the memory that the book takes besides its texts, in bytes.
    pub(super) fn overhead_bytes(&self) -> usize {
        let entries = self.entries.iter().map(LoreEntry::overhead_bytes);
        entries.sum::<usize>() + self.keys.memory_bytes()
    }

    pub(super) fn text_bytes(&self) -> usize {
        let texts = self.entries.iter().flat_map(|entry| {
            [&entry.name, &entry.content]
                .into_iter()
                .chain(&entry.outlet)
        });
        self.name.len() + texts.map(String::len).sum::<usize>()
    }

    pub fn has_decorators(&self) -> bool {
        self.entries.iter().any(|entry| entry.decorators.has_any)
    }
}

/// Refuses a book that lists too many keys. Keys can also be written as one string, where the limits on JSON don't count
/// them.
pub(super) fn check_keys(book: &Members) -> Result<(), CardError> {
    let mut count = 0;
    for entry in forms::entries(book) {
        let (decorators, _) = Decorators::split(&entry.text("content"));
        count += decorators.additional_keys.len() + decorators.exclude_keys.len();
        count += entry::texts(&entry, "keys").len() + entry::texts(&entry, "secondary_keys").len();
        if count > LORE_WRITTEN_KEYS_MAX {
            return Err(CardError::TooMany {
                what: "lorebook keys",
                max: LORE_WRITTEN_KEYS_MAX,
            });
        }
    }
    Ok(())
}

impl ActiveEntry<'_> {
    /// The name under which its macros are expanded.
    pub fn part(&self) -> String {
        format!("lore/{}", self.entry.number)
    }

    /// `None` if its macros leave no text.
    pub fn lore(&self, filling: &MacroValues) -> Option<Lore> {
        let entry = self.entry;
        let text = filling.fill(&self.part(), &entry.content);
        Some(Lore {
            text: trim_blank_rows(&text)?,
            place: entry.decorators.place.unwrap_or(entry.place),
            role: entry.decorators.role.unwrap_or(entry.role),
            is_constant: entry.is_constant(),
            priority: self.priority,
        })
    }
}

/// Maximum number of entries named in a warning.
const NAMED_MAX: usize = 10;

/// Formats entries as the start of a sentence: their count and the first few names.
pub(super) fn named_entries(names: &[String]) -> String {
    let named: Vec<String> = names
        .iter()
        .filter(|name| !name.trim().is_empty())
        .take(NAMED_MAX)
        .map(|name| -> String {
            let name: String = name.chars().filter(|c| !c.is_control()).take(40).collect();
            format!("'{name}'")
        })
        .collect();
    let of = match (named.len(), names.len()) {
        (0, _) => String::new(),
        (named_count, count) if named_count < count => format!(" ({}, ..)", named.join(", ")),
        _ => format!(" ({})", named.join(", ")),
    };
    match names.len() {
        1 => format!("1 lore entry{of} is"),
        count => format!("{count} lore entries{of} are"),
    }
}
