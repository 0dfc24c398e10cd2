//! Tells a model who the others in a talk are.

use super::ChatLayout;
use crate::prompt::{authored, data, words};
use crate::tokens::head;
use parlor_model::text::nameless::NAMELESS;

/// The people's descriptions of themselves together take at most 1/n of the context.
const PERSONAS_SHARE: usize = 4;
/// The same for the introductions of the other characters.
const COMPANY_SHARE: usize = 10;

pub(super) const INTRODUCTION_HEADING: &str = "What everybody knows of";

impl ChatLayout<'_> {
    /// Introduces the other characters in the room, and then those whom the speaker knows from elsewhere.
    pub(super) fn company(&self) -> String {
        let company = &self.chat.company;
        let absent = &self.chat.absent_cast;
        let count = company.len() + absent.len();
        let share = self.limits.context_tokens_max as usize / COMPANY_SHARE / count.max(1);

        let introductions = company
            .iter()
            .chain(absent)
            .filter(|other| !other.description.is_empty())
            .map(|other| {
                let words = data::quoted(&other.description, &self.names);
                format!(
                    "{INTRODUCTION_HEADING} {}: \"{}\"",
                    data::name(&other.name),
                    head(&words, share)
                )
            });

        let names: Vec<_> = absent.iter().map(|other| data::name(&other.name)).collect();
        let absence = (!names.is_empty()).then(|| {
            format!(
                "Not in this talk, but known to you: {}.",
                words::list(&names)
            )
        });
        Vec::from_iter(absence.into_iter().chain(introductions)).join("\n")
    }

    /// Quotes how the people in the talk describe their personas. Each gets an equal share of the tokens for that.
    pub(super) fn personas(&self) -> PersonaDescriptions {
        let described: Vec<_> = self
            .chat
            .personas
            .iter()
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
        PersonaDescriptions {
            text: rows.join("\n"),
            is_cut,
        }
    }
}

/// How the people in a talk describe themselves.
pub(super) struct PersonaDescriptions {
    pub(super) text: String,
    /// True if a description had to be shortened.
    pub(super) is_cut: bool,
}
