//! Remarks on things in a world file that are valid but worth mentioning.

use super::{Origin, World};
use parlor_model::text::name::Slug;
use std::collections::HashMap;

impl World {
    /// One sentence for each unused part of the cast's cards, and for slugs that differ from what the names suggest.
    pub fn remarks(&self) -> Vec<String> {
        let mut remarks = self.slug_conflicts();
        for character in &self.cast {
            let Some(card) = &character.card else {
                continue;
            };
            for note in card.left_out(self.llm.context_tokens()) {
                remarks.push(format!("the card of {}: {note}", character.name));
            }
        }
        remarks
    }

    /// Remarks on names that yield the same slug, which none of them then gets.
    fn slug_conflicts(&self) -> Vec<String> {
        let mut conflicts: HashMap<Slug, Vec<String>> = HashMap::new();
        let file_cast = self.cast.iter().filter(|c| c.origin == Origin::World);
        for character in file_cast {
            let plain_slug = Slug::of_name(&character.name).filter(|slug| *slug != character.slug);
            if let Some(plain_slug) = plain_slug.filter(|slug| self.character(slug).is_none()) {
                let entry = format!("'{}' is {}", character.name, character.slug);
                conflicts.entry(plain_slug).or_default().push(entry);
            }
        }
        let mut remarks: Vec<String> = conflicts
            .into_iter()
            .filter(|(_, names)| names.len() > 1)
            .map(|(slug, names)| {
                format!(
                    "several names give the slug '{slug}', so each has one of its own: {}; whoever had '{slug}' \
                     before keeps it, and what was said to them, with slug = \"{slug}\"",
                    names.join(", ")
                )
            })
            .collect();
        remarks.sort();
        remarks
    }
}
