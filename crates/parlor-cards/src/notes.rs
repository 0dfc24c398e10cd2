//! Notes on the unused parts of a card, reported when it is read, shown or checked.

use super::limits::{GREETINGS_MAX, TEXT_BYTES_MAX};
use super::lore::{Book, LoreBudget};
use super::macros::{IgnoredMacros, MacroNames};
use super::{Card, CardFields};
use parlor_model::generation::tokens::estimate;
use parlor_model::text::name::NAME_CHARS_MAX;
use parlor_model::text::shorten;

/// The extensions that Parlor uses, and those that don't affect how a card plays.
const HARMLESS_EXTENSIONS: [&str; 6] = [
    "parlor",
    "depth_prompt",
    "fav",
    "chub",
    "source_url",
    "github_repo",
];
/// SillyTavern writes this talkativeness into every card.
const USUAL_TALKATIVENESS: f64 = 0.5;
/// Beyond this many, unused extensions are only counted.
const EXTENSIONS_NAMED_MAX: usize = 50;
const EXTENSION_CHARS_MAX: usize = 80;

impl Card {
    /// One sentence for each part of the card that is unused in a prompt of `context_tokens_max` tokens.
    pub fn left_out(&self, context_tokens_max: u32) -> Vec<String> {
        let fields = self.fields();
        let book = self.book();
        let texts = used_texts(&fields, book.as_deref());

        let mut notes = self.warnings.clone();
        notes.extend(self.unused_extensions());
        notes.extend(self.over_limits(&texts));

        let persona = estimate(&fields.description) + estimate(&fields.personality);
        if persona > context_tokens_max as usize / 2 {
            notes.push(format!(
                "the description has about {persona} tokens: its end may be cut where a prompt has \
                 {context_tokens_max} (a talk with a person gets more, unless the model, the server or \
                 'context_tokens_max' of [llm] limits it)"
            ));
        }
        if let Some(book) = &book {
            let budget = LoreBudget::within(context_tokens_max as usize, persona);
            notes.extend(over_budget(book, budget));
        }
        notes
    }

    /// Notes on the extensions that Parlor ignores. There are none for another program's file, because its reader lists
    /// the unused fields itself.
    fn unused_extensions(&self) -> Vec<String> {
        if self.foreign.is_some() {
            return Vec::new();
        }
        let Some(extensions) = self.data.object("extensions") else {
            return Vec::new();
        };

        let mut notes = Vec::new();
        let mut others = Vec::new();
        for name in extensions
            .names()
            .filter(|name| !HARMLESS_EXTENSIONS.contains(name))
        {
            match name {
                "regex_scripts" => {
                    let note = "the card's regex scripts (regex_scripts) are kept, but not run: text that they would hide or restyle stays as it is";
                    notes.push(note.to_owned());
                }
                // `world` names the card's lorebook, which matters only if that is missing.
                "world" if self.has_book() => {}
                "world" => notes.push(format!(
                    "the card refers to the lorebook '{}', which is not in the file: add it to the character",
                    printable_name(&extensions.text(name))
                )),
                "talkativeness" if extensions.number(name) == Some(USUAL_TALKATIVENESS) => {}
                _ => others.push(name),
            }
        }

        let mut named: Vec<_> = others
            .iter()
            .take(EXTENSIONS_NAMED_MAX)
            .map(|name| printable_name(name))
            .collect();
        if others.len() > named.len() {
            named.push(format!("and {} more", others.len() - named.len()));
        }
        if !named.is_empty() {
            notes.push(format!(
                "these extensions of the card are kept, but not used: {}",
                named.join(", ")
            ));
        }
        notes
    }

    fn over_limits(&self, texts: &[&str]) -> Vec<String> {
        let mut notes = Vec::new();
        if texts.iter().any(|text| text.len() > TEXT_BYTES_MAX) {
            notes.push(format!(
                "only the first {} KiB of each text are used",
                TEXT_BYTES_MAX >> 10
            ));
        }
        for key in ["alternate_greetings", "group_only_greetings"] {
            if self
                .data
                .list(key)
                .is_some_and(|all| all.len() > GREETINGS_MAX)
            {
                notes.push(format!(
                    "only the first {GREETINGS_MAX} of '{key}' are used"
                ));
            }
        }
        notes
    }

    /// The names in the macros of the card's texts and its lore.
    pub fn macro_names(&self) -> MacroNames {
        let fields = self.fields();
        let book = self.book();
        MacroNames::of(used_texts(&fields, book.as_deref()))
    }

    pub(super) fn warn_of_texts(&mut self) {
        let fields = self.fields();
        let book = self.book();
        let texts = used_texts(&fields, book.as_deref());

        let chars = fields.name.chars().count();
        if chars > NAME_CHARS_MAX {
            self.warnings.push(format!(
                "the name has {chars} characters; the first {NAME_CHARS_MAX} are used: '{}'",
                self.name()
            ));
        }
        let macro_warnings = IgnoredMacros::warnings(texts.iter().copied());
        self.warnings.extend(macro_warnings);
        self.warnings.extend(self.warning_of_allowance(&texts));
        if texts.iter().all(|text| text.trim().is_empty()) {
            self.warnings
                .push("the card has nothing but the character's name".to_owned());
        }
    }

    fn warning_of_allowance(&self, texts: &[&str]) -> Option<String> {
        let macros = self.macros_for_nobody();
        let kib = macros.allowance.bytes_left() >> 10;
        for text in texts.iter().filter(|text| text.contains(['{', '<'])) {
            // The text is expanded only to see how much of the allowance that spends.
            macros.fill("any", text);
            if macros.allowance.bytes_left() == 0 {
                return Some(format!(
                    "the card's macros insert more than the {kib} KiB that a card of its size may; beyond that, they insert nothing"
                ));
            }
        }
        None
    }
}

/// Every text that is spoken or sent to a model.
fn used_texts<'a>(fields: &'a CardFields, book: Option<&'a Book>) -> Vec<&'a str> {
    let lore = book
        .iter()
        .flat_map(|book| &book.entries)
        .filter(|entry| entry.is_enabled)
        .map(|entry| entry.content.as_str());
    fields.spoken_texts().chain(lore).collect()
}

fn printable_name(name: &str) -> String {
    shorten(name, EXTENSION_CHARS_MAX).replace(char::is_control, " ")
}

/// Notes on the lorebook entries that are too long for a prompt.
fn over_budget(book: &Book, budget: LoreBudget) -> Vec<String> {
    let (constant, others): (Vec<_>, Vec<_>) = book
        .entries
        .iter()
        .filter(|entry| entry.is_enabled)
        .partition(|entry| entry.is_constant());
    let mut notes = Vec::new();
    let wanted: usize = constant.iter().map(|entry| estimate(&entry.content)).sum();
    if wanted > budget.constant_tokens {
        let most = budget.constant_entries_max();
        let short = if constant.len() > most {
            format!("{most} of them are included, shortened")
        } else {
            "the longest are shortened".to_owned()
        };
        notes.push(format!(
            "the constant lore entries have {wanted} tokens together, and a prompt of the usual size has room for {}: unless the model allows a larger one, {short}",
            budget.constant_tokens
        ));
    }

    let most = budget.tokens;
    let too_long: Vec<String> = others
        .iter()
        .filter(|entry| estimate(&entry.content) > most)
        .map(|entry| entry.title())
        .collect();
    if !too_long.is_empty() {
        notes.push(format!(
            "{} never included: lore has {most} tokens in a prompt ('context_tokens_max' of [llm] gives more)",
            super::lore::named_entries(&too_long)
        ));
    }
    notes
}
