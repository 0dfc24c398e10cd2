//! Finds the mistakes in a world's incidents and storylines that its schema can't.

use super::script::{
    IncidentTable, PartTable, SceneRoles, StorylineTable, can_play, fill_line, is_in_group,
};
use parlor_model::conversations::travel::SCENE_WORDS_MAX;
use parlor_model::files::json_schema::escape;
use parlor_model::text::spelling::{shorten, suggest};
use parlor_world::World;
use parlor_world::vocabulary::SettingsProblem;
use std::collections::BTreeSet;

/// The most roles in one scene.
const SCENE_ROLES_MAX: usize = 4;
/// The placeholders that are not roles.
const BUILT_IN_PLACEHOLDERS: [&str; 8] = [
    "here", "to", "thing", "score", "scorer", "rival", "winner", "loser",
];

pub(super) fn problems(
    world: &World,
    incidents: &[IncidentTable],
    storylines: &[StorylineTable],
) -> Vec<SettingsProblem> {
    let mut check = ScriptCheck {
        world,
        problems: Vec::new(),
    };
    for (n, incident) in incidents.iter().enumerate() {
        let pointer = format!("/incidents/{n}");
        check.check_roles(&pointer, &incident.who);
        check.check_places(&pointer, &incident.at);
        check.check_lines(&pointer, &incident.lines, &placeholders_of(&incident.who));
    }

    let mut titles = BTreeSet::new();
    for (n, storyline) in storylines.iter().enumerate() {
        let pointer = format!("/storylines/{n}");
        if !titles.insert(&storyline.title) {
            let message = "an earlier storyline has the same title";
            check.report(format!("{pointer}/title"), message, "change one of the two");
        }
        check.check_storyline(&pointer, storyline);
    }
    check.problems
}

/// Collects the problems. Each check takes the JSON pointer of what it checks, within the mechanic's settings.
struct ScriptCheck<'w> {
    world: &'w World,
    problems: Vec<SettingsProblem>,
}

impl ScriptCheck<'_> {
    fn report(&mut self, pointer: String, message: impl Into<String>, help: impl Into<String>) {
        self.problems.push(SettingsProblem {
            pointer,
            message: message.into(),
            help: help.into(),
        });
    }

    /// Checks a storyline's roles, sides, title and scenes. `pointer` is its JSON pointer in the settings.
    fn check_storyline(&mut self, pointer: &str, storyline: &StorylineTable) {
        self.check_roles(pointer, &storyline.who);
        self.check_sides(pointer, storyline);

        // The title is shown with every part, also while nobody is ahead.
        let mut placeholders = placeholders_in(storyline, &PartTable::default());
        placeholders.retain(|name| !matches!(name.trim_end_matches(".side"), "winner" | "loser"));
        self.check_line(format!("{pointer}/title"), &storyline.title, &placeholders);

        // Every part needs a scene.
        let mut parts = 1..=storyline.parts();
        if let Some(part) =
            parts.find(|number| storyline.scenes.iter().all(|scene| scene.part != *number))
        {
            let message = format!("this storyline has no scene for part {part}");
            let help = "number its parts from 1, without a gap";
            self.report(format!("{pointer}/title"), message, help);
        }

        for (n, scene) in storyline.scenes.iter().enumerate() {
            let scene_pointer = format!("{pointer}/scenes/{n}");
            self.check_places(&scene_pointer, &scene.at);
            self.check_lines(
                &scene_pointer,
                &scene.lines,
                &placeholders_in(storyline, scene),
            );
            if scene.points > 0 && storyline.who.len() != 2 {
                let message = "points need a storyline with exactly two roles";
                self.report(
                    format!("{scene_pointer}/points"),
                    message,
                    "change 'who', or leave 'points' out",
                );
            }
        }
    }

    fn check_sides(&mut self, pointer: &str, storyline: &StorylineTable) {
        if !storyline.sides.is_empty() && (storyline.who.len() != 2 || storyline.sides.len() < 2) {
            let message = "sides need a storyline with exactly two roles, and at least two groups";
            self.report(
                format!("{pointer}/sides"),
                message,
                "change them, or leave 'sides' out",
            );
        }
        for (n, side) in storyline.sides.iter().enumerate() {
            if !self.world.cast.iter().any(|who| is_in_group(who, side)) {
                let message = format!("nobody is in the group '{}'", shorten(side));
                let help = "add it to the 'groups' of some characters";
                self.report(format!("{pointer}/sides/{n}"), message, help);
            }
        }
    }

    /// Checks the number of roles in a `who` table, their names, and the words that say who can play each.
    fn check_roles(&mut self, pointer: &str, roles: &SceneRoles) {
        if !(1..=SCENE_ROLES_MAX).contains(&roles.len()) {
            let message = format!("'who' must have 1 to {SCENE_ROLES_MAX} roles");
            let help = "write them like this: who = { cook = [\"adult\"] }";
            self.report(format!("{pointer}/who"), message, help);
        }

        for (role, words) in roles {
            let role_pointer = format!("{pointer}/who/{}", escape(role));
            if BUILT_IN_PLACEHOLDERS.contains(&role.as_str()) || role.contains(['.', '{', '}']) {
                let message = format!("a role can't be called '{}'", shorten(role));
                let taken = BUILT_IN_PLACEHOLDERS.join(", ");
                self.report(
                    role_pointer.clone(),
                    message,
                    format!("use a plain word other than {taken}"),
                );
            }
            for (n, word) in words.iter().enumerate() {
                self.check_role_word(format!("{role_pointer}/{n}"), word);
            }
        }
    }

    /// Checks that one of a role's words is a character's slug, or a group that has members.
    fn check_role_word(&mut self, pointer: String, word: &String) {
        let mut cast = self.world.cast.iter();
        if cast.any(|who| can_play(who, std::slice::from_ref(word))) {
            return;
        }

        let cast = self.world.cast.iter();
        let valid_words: BTreeSet<_> = cast
            .clone()
            .flat_map(|who| &who.groups)
            .map(String::as_str)
            .chain(cast.map(|who| who.slug.as_str()))
            .collect();
        let message = format!(
            "'{}' is neither a group nor a character's slug",
            shorten(word)
        );
        let help = suggest(word, "the groups and slugs", valid_words.iter().copied());
        self.report(pointer, message, help.unwrap_or_default());
    }

    fn check_places(&mut self, pointer: &str, slugs: &[String]) {
        let place_slugs = self.world.places.iter().map(|place| place.slug.as_str());
        for (n, slug) in slugs.iter().enumerate() {
            if place_slugs.clone().all(|place_slug| place_slug != slug) {
                let message = format!("no place has the slug '{}'", shorten(slug));
                let help = suggest(slug, "the places", place_slugs.clone());
                self.report(
                    format!("{pointer}/at/{n}"),
                    message,
                    help.unwrap_or_default(),
                );
            }
        }
    }

    fn check_lines(&mut self, pointer: &str, lines: &[String], placeholders: &[String]) {
        for (n, line) in lines.iter().enumerate() {
            self.check_line(format!("{pointer}/lines/{n}"), line, placeholders);
        }
    }

    /// Checks that `line` uses only these `placeholders`, and has a permitted number of words.
    fn check_line(&mut self, pointer: String, line: &str, placeholders: &[String]) {
        let filled = fill_line(line, |name| {
            placeholders.iter().find(|placeholder| *placeholder == name)
        });
        match filled.map(|text| text.split_whitespace().count()) {
            Ok(1..=SCENE_WORDS_MAX) => {}
            Ok(words) => {
                let message = format!("this line has {words} words");
                self.report(pointer, message, format!("write 1 to {SCENE_WORDS_MAX}"));
            }
            // `Err` holds the name of the placeholder that could not be filled.
            Err(name) if !line.contains(&format!("{{{name}}}")) => {
                self.report(pointer, "this line has a { that is not closed", "add the }");
            }
            Err(name) => {
                let message = format!("{{{}}} has no value here", shorten(name));
                let help = suggest(
                    name,
                    "the placeholders here",
                    placeholders.iter().map(String::as_str),
                );
                self.report(pointer, message, help.unwrap_or_default());
            }
        }
    }
}

/// The placeholders that every line with these roles can use.
fn placeholders_of(roles: &SceneRoles) -> Vec<String> {
    let places = ["here", "to"].map(str::to_owned);
    roles.keys().cloned().chain(places).collect()
}

/// The placeholders that a scene of a storyline can use.
fn placeholders_in(storyline: &StorylineTable, scene: &PartTable) -> Vec<String> {
    let mut placeholders = placeholders_of(&storyline.who);
    if !storyline.things.is_empty() {
        placeholders.push("thing".to_owned());
    }
    if storyline.who.len() != 2 {
        return placeholders;
    }

    let mut contestants = Vec::new();
    if storyline.scenes.iter().any(|scene| scene.points > 0) {
        placeholders.push("score".to_owned());
        contestants.extend(["winner", "loser"]);
    }
    if scene.points > 0 {
        contestants.extend(["scorer", "rival"]);
    }
    placeholders.extend(contestants.iter().map(|name| (*name).to_owned()));

    contestants.extend(storyline.who.keys().map(String::as_str));
    placeholders.extend(contestants.iter().map(|name| format!("{name}.side")));
    placeholders
}
