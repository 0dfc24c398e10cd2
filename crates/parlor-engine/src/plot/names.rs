//! The ways in which players and notes name a suspect: "Felix", "Dr Quill", "the doctor".

use parlor_model::text::words::{self, is_filler};
use parlor_ranking::{TermRun, TermSet};
use parlor_world::{Character, World};

#[rustfmt::skip] // one word a line would be half a page
pub(super) const TITLES: [&str; 18] = [
    "mr", "mrs", "ms", "miss", "dr", "doctor", "sir", "lord", "lady", "madame", "captain", "colonel", "major",
    "professor", "father", "brother", "sister", "reverend",
];
/// A description that is longer before its first mark or link word is a sentence, and not a role.
const ROLE_WORDS_MAX: usize = 5;
const ROLE_ENDS: [&str; 8] = ["of", "who", "to", "and", "at", "with", "from", "in"];

pub(super) struct SuspectNames(pub(super) Vec<TermRun>);

impl SuspectNames {
    /// Collects the names that can mean only this suspect: the full name, its parts with and without a title, and their
    /// roles.
    pub(super) fn of(world: &World, suspect: &Character) -> Self {
        let name_parts = plain_words(&suspect.name);
        let others: Vec<_> = world
            .public_cast()
            .filter(|other| other.slug != suspect.slug)
            .collect();
        let briefing = world
            .plot
            .mystery
            .as_ref()
            .map_or("", |mystery| &mystery.briefing);

        let mut names = vec![suspect.name.to_string()];
        // A part of the name stands for the suspect only if nobody else bears it.
        for part in name_parts.iter().filter(|part| is_name_word(part)) {
            let is_shared_with_cast = others
                .iter()
                .map(|other| plain_words(&other.name))
                .any(|name| name.contains(part));
            if !is_shared_with_cast && !names_another(briefing, part, &name_parts) {
                names.push(part.clone());
                names.extend(TITLES.map(|title| format!("{title} {part}")));
            } else if !is_shared_with_cast {
                // The briefing uses this part for somebody else too, so it counts only with a title that the facts give
                // it.
                names.extend(titled_in_facts(world, briefing, part));
            }
        }

        let roles_of_others: Vec<_> = others.iter().flat_map(|other| roles(other)).collect();
        let own_roles = roles(suspect)
            .into_iter()
            .filter(|role| !roles_of_others.contains(role));
        names.extend(own_roles.map(|role| format!("the {role}")));
        Self(names.iter().map(|name| TermRun::of(name)).collect())
    }

    pub(super) fn are_in(&self, text: &str) -> bool {
        TermRun::of(text).longest_of(&self.0).is_some()
    }
}

/// The words of the cast's names, and titles. Sharing one of them says little about what a line asks.
pub(super) fn name_terms(world: &World) -> TermSet {
    let cast = world.public_cast().map(|character| character.name.as_str());
    TermSet::of(&cast.chain(TITLES).collect::<Vec<_>>().join(" "))
}

fn plain_words(text: &str) -> Vec<String> {
    words::words(text)
        .into_iter()
        .map(|word| word.text)
        .collect()
}

fn is_title(word: &str) -> bool {
    TITLES.contains(&word)
}

fn is_name_word(word: &str) -> bool {
    !is_title(word) && !is_filler(word)
}

/// True if the briefing has somebody else with this part of a suspect's name, who is usually the victim.
fn names_another(briefing: &str, part: &str, name: &[String]) -> bool {
    let has_title = name.iter().any(|word| is_title(word));
    words::words(briefing).windows(2).any(|pair| {
        let previous_word = &pair[0];
        let is_capital = briefing[previous_word.start..].starts_with(char::is_uppercase);
        let is_adjacent = briefing.get(previous_word.end..pair[1].start) == Some(" ");
        let is_name =
            is_name_word(&previous_word.text) || (has_title && is_title(&previous_word.text));
        pair[1].text == part
            && is_capital
            && is_adjacent
            && is_name
            && !name.contains(&previous_word.text)
    })
}

/// The forms such as "Mrs Harrow" that facts use for a surname, and that the briefing doesn't use for its other bearer.
fn titled_in_facts(world: &World, briefing: &str, surname: &str) -> Vec<String> {
    let briefing = briefing.to_lowercase();
    let texts: Vec<_> = world
        .plot
        .facts
        .all()
        .map(|fact| fact.text.to_lowercase())
        .collect();
    TITLES
        .map(|title| format!("{title} {surname}"))
        .into_iter()
        .filter(|form| !briefing.contains(form) && texts.iter().any(|text| text.contains(form)))
        .collect()
}

/// What a suspect is, by their title and by the start of their description: "The cook. She hears everything."
fn roles(suspect: &Character) -> Vec<String> {
    let name = plain_words(&suspect.name);
    let description = suspect.description();
    let described = [suspect.about.as_str(), &description]
        .into_iter()
        .filter_map(|text| {
            let mut role = plain_words(text.split(['.', ',', ';', ':']).next()?);
            let end = role.iter().position(|word| ROLE_ENDS.contains(&&**word));
            role.truncate(end.unwrap_or(role.len()));
            if role.len() > ROLE_WORDS_MAX {
                return None;
            }
            // The role is the last word of the phrase, as in "the old gardener".
            let role = role.pop()?;
            (!is_filler(&role) && !name.contains(&role)).then_some(role)
        });

    let titles = name
        .iter()
        .filter(|word| is_title(word))
        .map(|title| title.replace("dr", "doctor"));
    described.chain(titles).collect()
}
