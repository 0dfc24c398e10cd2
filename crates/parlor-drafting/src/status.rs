//! Describes a draft for people, without the solution if they don't want to see it.

use crate::draft::DraftedWorld;
use crate::part::DraftPart;
use parlor_services::world_drafter::{DraftCost, DraftPartStatus, DraftState, DraftStatus};

const MOVED_CRIME: &str = "your idea was changed: in a drafted mystery the crime happens unseen at night, because \
                           the clues depend on that";

impl DraftedWorld {
    /// `expected` is what the parts that are due will cost, if that is known.
    pub fn status(&self, is_running: bool, expected: Option<DraftCost>) -> DraftStatus {
        let brief = &self.brief;
        let state = if is_running {
            DraftState::Running
        } else if self.is_done() {
            DraftState::Done
        } else {
            DraftState::Stopped
        };
        let title = Some(self.value(DraftPart::Setting, "title")).filter(|title| !title.is_empty());

        DraftStatus {
            name: brief.name.clone(),
            title: title.map(str::to_owned),
            is_mystery: brief.is_mystery,
            hides_solution: brief.hides_solution,
            characters: brief.cast_size,
            language: brief.language.clone(),
            seed: brief.seed,
            state,
            waiting: None,
            notice: self.conflicts_with_frame().then_some(MOVED_CRIME),
            stopped_because: self
                .stopped_because
                .clone()
                .filter(|_| state == DraftState::Stopped),
            parts: self
                .parts()
                .into_iter()
                .map(|part| self.part_status(part))
                .collect(),
            expected,
            spent: self.spent,
        }
    }

    /// Describes one part. Its fields are left out if they would give away a solution that is to stay hidden.
    pub fn part_status(&self, part: DraftPart) -> DraftPartStatus {
        let saved = self.finished_part(part);
        let about = self.part_description(part);

        let is_hidden = self.brief.hides_solution && !part.is_public();
        let mut fields: Vec<_> = match saved {
            Some(saved) if !is_hidden => saved.fields.clone().into_iter().collect(),
            _ => Vec::new(),
        };
        // The fields of one character stand together: "job1" and "name1" come before "job2".
        fields.sort_by_key(|(key, _)| {
            (
                key.chars().last().filter(char::is_ascii_digit),
                !key.starts_with("name"),
            )
        });

        DraftPartStatus {
            name: part.to_string(),
            about,
            is_done: saved.is_some(),
            is_locked: saved.is_some_and(|saved| saved.is_locked),
            kept_by: self.locked_by(part).map(|keeper| keeper.to_string()),
            is_hidden,
            fields,
            kept: saved.map_or_else(Vec::new, |saved| keys_to_show(&saved.kept, is_hidden)),
            fallbacks: saved
                .map_or_else(Vec::new, |saved| keys_to_show(&saved.fallbacks, is_hidden)),
        }
    }

    /// Says what a part is about, with the character's name or the language once these are known.
    fn part_description(&self, part: DraftPart) -> String {
        match part.character().map(|number| (number, self.name(number))) {
            Some((number, "")) => format!("{} of person {}", part.about(), number + 1),
            Some((_, name)) => format!("{} of {name}", part.about()),
            None if part == DraftPart::Language && self.finished_part(part).is_some() => {
                format!("{}: {}", part.about(), self.brief.language)
            }
            None => part.about().to_owned(),
        }
    }
}

/// The keys as they are shown to people. Those of a hidden part are replaced, because even a key can hint at the
/// solution.
fn keys_to_show(keys: &[String], is_hidden: bool) -> Vec<String> {
    if is_hidden && !keys.is_empty() {
        vec!["some fields".to_owned()]
    } else {
        keys.to_vec()
    }
}
