//! Writes the world file of a finished draft, and makes sure that it passes the check.

mod cast;
mod lines;
mod mystery;
mod rings;
mod wording;
mod world;

use crate::draft::DraftedWorld;
use crate::form::FieldValues;
use crate::forms::form_of;
use crate::part::DraftPart;
use crate::phrasebook::DraftPattern;
use parlor_engine::plot::{CaseProof, leaked_secrets};
use parlor_world::vocabulary::Vocabulary;
use wording::DraftWording;

impl DraftedWorld {
    /// The text of the world file. It is valid, gives no secret away and, for a mystery, is proved to be solvable.
    ///
    /// Fields that are fine by themselves can still collide, as when a greeting has the words of a secret. The latest part
    /// that is to blame then gets plain fallbacks.
    ///
    /// # Errors
    /// Returns the remedy if a part is not done, or if a locked one is to blame.
    pub fn finish(&mut self, vocabulary: &Vocabulary) -> Result<String, String> {
        if let Some(part) = self.due_parts().first() {
            return Err(format!("'{part}' is not done yet: let the draft continue"));
        }

        let text = match self.checked_text(vocabulary) {
            Ok(text) => text,
            Err(problem) => {
                let mended = self.plainer_versions().find_map(|draft| {
                    let text = draft.checked_text(vocabulary).ok()?;
                    Some((text, draft))
                });
                let (text, draft) = mended.ok_or_else(|| {
                    // The problem may quote a secret.
                    let problem = if self.brief.hides_solution {
                        String::new()
                    } else {
                        format!(" ({problem})")
                    };
                    format!("its parts don't fit together{problem}: unlock them, and redo all")
                })?;
                *self = draft;
                text
            }
        };
        self.pin_slugs();
        self.note_text(&text);
        Ok(text)
    }

    /// Copies of the draft in which parts are replaced by fallbacks, in the order in which they should be tried. First
    /// each single part is replaced, with those that build on it, beginning with the last. Then the last two, the last
    /// three, and so on.
    fn plainer_versions(&self) -> impl Iterator<Item = Self> {
        let mut unlocked_parts = self.parts();
        unlocked_parts
            .retain(|part| *part != DraftPart::Language && self.locked_by(*part).is_none());
        let names: Vec<_> = unlocked_parts
            .iter()
            .rev()
            .map(DraftPart::to_string)
            .collect();

        let singles = names.clone().into_iter().map(|name| vec![name]);
        let growing = (2..=names.len()).map(move |count| names[..count].to_vec());
        singles.chain(growing).filter_map(|names| {
            let mut draft = self.clone();
            for part in draft.redo(&names).ok()? {
                draft.forget(part);
                draft.complete(part, &form_of(&draft, part), FieldValues::new());
            }
            Some(draft)
        })
    }

    /// Writes the world file. Returns the first problem instead if it doesn't load, leaks a secret or can't be solved.
    fn checked_text(&self, vocabulary: &Vocabulary) -> Result<String, String> {
        let wording = DraftWording::of(self);
        let text = match self.pattern() {
            DraftPattern::World => world::world_file(&wording),
            DraftPattern::Devices => mystery::world_file(&wording),
            DraftPattern::Rings => rings::world_file(&wording),
        };

        let file = format!("{}.toml", self.brief.name);
        let world = parlor_check::load(&text, &file, vocabulary, &|_| {
            Err("a draft has no files".to_owned())
        })
        .map_err(|problems| problems.to_string())?;
        let flaws = CaseProof::of(&world).unwrap_or_default().flaws;
        let first_problem = leaked_secrets(&world)
            .into_iter()
            .chain(flaws.into_iter().map(|flaw| flaw.message))
            .next();
        match first_problem {
            Some(problem) => Err(problem),
            None => Ok(text),
        }
    }
}
