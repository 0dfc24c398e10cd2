//! Expands macros in a card's text: `{{char}}`, `{{user}}`, those of version 3 and those that SillyTavern cards use.
//!
//! A text is scanned once, from left to right. A macro's value is never rescanned, so a name like `{{roll:6}}` stays
//! a name. Arguments may contain macros (`{{random:{{char}},you}}`), to a bounded depth. An unknown macro is left
//! unchanged.

mod allowance;
mod expansion;
mod ignored;
mod meaning;
mod names;
mod syntax;
mod variables;

pub use allowance::MacroAllowance;
pub(super) use ignored::IgnoredMacros;
pub use names::MacroNames;

use super::limits::TEXT_BYTES_MAX;
use chrono::{DateTime, FixedOffset};
use expansion::MacroExpansion;
use parlor_model::process::dice::Dice;
use std::collections::BTreeMap;
use std::sync::Arc;
use syntax::{MacroText, find_brace_pairs};
use variables::PromptVariables;

#[derive(Debug, Clone)]
pub struct MacroValues {
    /// `{{char}}`
    pub character_name: String,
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
    /// The time of the line in the person's zone, for `{{time}}` and `{{date}}`; `None` if unknown.
    pub at: Option<DateTime<FixedOffset>>,
    pub shared: Option<Arc<SharedMacros>>,
    pub allowance: MacroAllowance,
}

/// What the texts of one prompt provide for each other's macros.
#[derive(Debug, Clone, Default)]
pub struct SharedMacros {
    variables: PromptVariables,
    /// The card's texts that macros such as `{{scenario}}` quote, by part.
    pub parts: BTreeMap<&'static str, String>,
    /// The active lore for each `{{outlet::name}}`.
    pub outlets: BTreeMap<String, String>,
}

impl SharedMacros {
    /// Gives a variable a value that no text can change.
    pub fn fix_variable(&mut self, name: String, value: String) {
        self.variables.fixed.insert(name, value);
    }
}

impl MacroValues {
    /// Expands the macros in `text`. `part` names the text (`scenario`); each part has its own rolls.
    pub fn fill(&self, part: &str, text: &str) -> String {
        self.fill_over(part, text, None)
    }

    /// Like `fill`, but `{{original}}` expands to the program's own text.
    pub fn fill_over(&self, part: &str, text: &str, original: Option<&str>) -> String {
        MacroExpansion::run(self, part, &MacroText::of(text), original).out
    }

    /// Makes the variables that `text` sets known to the other parts.
    pub fn share_variables(&mut self, part: &str, text: &str) {
        if text.contains("{{") {
            let changes = MacroExpansion::run(self, part, &MacroText::of(text), None)
                .variables
                .into_changes();
            self.shared_mut().variables.add(part, changes);
        }
    }

    pub fn shared_mut(&mut self) -> &mut SharedMacros {
        Arc::make_mut(self.shared.get_or_insert_default())
    }
}

/// Expands `{{char}}` and `{{user}}`, and no other macro. This is for text that people type, which is otherwise left
/// unchanged.
pub fn with_names(text: &str, character: Option<&str>, person: &str) -> String {
    let mut filled = String::with_capacity(text.len());
    let mut at = 0;
    for (start, end) in find_brace_pairs(text) {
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

/// A lore entry's text as searched for other entries' keys: comments removed, hidden keys exposed.
pub(super) fn searchable(text: &str) -> String {
    let text = cut(text, TEXT_BYTES_MAX);
    let mut out = String::with_capacity(text.len());
    let mut at = 0;
    for (start, end) in find_brace_pairs(text) {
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
        if hidden && let Some((_, keys)) = inner.split_once(':') {
            out.push_str(keys);
        }
        at = end + 2;
    }
    out.push_str(&text[at..]);
    out
}
