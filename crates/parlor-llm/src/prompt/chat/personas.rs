//! Tells a model who the others in a talk are.

use super::ChatLayout;
use crate::prompt::{authored, data};
use crate::tokens::head;
use parlor_model::text::nameless::NAMELESS;

/// Together they take at most 1/n of the context.
const PERSONAS_SHARE: usize = 4;
/// The same for the introductions of the other characters.
const COMPANY_SHARE: usize = 10;

impl ChatLayout<'_> {
    /// Introduces the other characters at the table.
    pub(super) fn company(&self) -> String {
        let company = &self.chat.company;
        let share = self.limits.context_tokens_max as usize / COMPANY_SHARE / company.len().max(1);
        let rows = company
            .iter()
            .filter(|other| !other.description.is_empty())
            .map(|other| {
                let words = data::quoted(&other.description, &self.names);
                format!(
                    "What everybody knows of {}: \"{}\"",
                    data::name(&other.name),
                    head(&words, share)
                )
            });
        Vec::from_iter(rows).join("\n")
    }

    /// Returns the descriptions, and whether any had to be cut.
    pub(super) fn personas(&self) -> (String, bool) {
        let personas = self.chat.personas.iter();
        let described: Vec<_> = personas
            .filter(|persona| !persona.description.is_empty())
            .collect();
        let share =
            self.limits.context_tokens_max as usize / PERSONAS_SHARE / described.len().max(1);

        let mut is_cut = false;
        let mut rows = Vec::new();
        for persona in described {
            let who = match persona.name.as_str() {
                NAMELESS => "the person".to_owned(),
                name => data::name(name),
            };
            let words = authored::text(self.prompt, &persona.description);
            let kept = head(&words, share);
            is_cut |= kept.len() < words.len();
            rows.push(format!("About {who}, in their own words: \"{kept}\""));
        }
        (rows.join("\n"), is_cut)
    }
}
