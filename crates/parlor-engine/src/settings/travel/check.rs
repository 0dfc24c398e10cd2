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
        let at = format!("/incidents/{n}");
        check.roles(&at, &incident.who);
        check.places(&at, &incident.at);
        check.lines(&at, &incident.lines, &placeholders_of(&incident.who));
    }

    let mut titles = BTreeSet::new();
    for (n, storyline) in storylines.iter().enumerate() {
        let at = format!("/storylines/{n}");
        if !titles.insert(&storyline.title) {
            let message = "an earlier storyline has the same title";
            check.report(format!("{at}/title"), message, "change one of the two");
        }
        check.storyline(&at, storyline);
    }
    check.problems
}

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

    fn storyline(&mut self, at: &str, storyline: &StorylineTable) {
        self.roles(at, &storyline.who);
        self.sides(at, storyline);

        // The title is shown with every part, also while nobody is ahead.
        let mut known = placeholders_in(storyline, &PartTable::default());
        known.retain(|name| !matches!(name.trim_end_matches(".side"), "winner" | "loser"));
        self.line(format!("{at}/title"), &storyline.title, &known);

        let mut parts = 1..=storyline.parts();
        if let Some(part) = parts.find(|n| storyline.scenes.iter().all(|scene| scene.part != *n)) {
            let message = format!("this storyline has no scene for part {part}");
            let help = "number its parts from 1, without a gap";
            self.report(format!("{at}/title"), message, help);
        }

        for (n, scene) in storyline.scenes.iter().enumerate() {
            let at = format!("{at}/scenes/{n}");
            self.places(&at, &scene.at);
            self.lines(&at, &scene.lines, &placeholders_in(storyline, scene));
            if scene.points > 0 && storyline.who.len() != 2 {
                let message = "points need a storyline with exactly two roles";
                self.report(
                    format!("{at}/points"),
                    message,
                    "change 'who', or leave 'points' out",
                );
            }
        }
    }

    fn sides(&mut self, at: &str, storyline: &StorylineTable) {
        if !storyline.sides.is_empty() && (storyline.who.len() != 2 || storyline.sides.len() < 2) {
            let message = "sides need a storyline with exactly two roles, and at least two groups";
            self.report(
                format!("{at}/sides"),
                message,
                "change them, or leave 'sides' out",
            );
        }
        for (n, side) in storyline.sides.iter().enumerate() {
            if !self.world.cast.iter().any(|who| is_in_group(who, side)) {
                let message = format!("nobody is in the group '{}'", shorten(side));
                let help = "add it to the 'groups' of some characters";
                self.report(format!("{at}/sides/{n}"), message, help);
            }
        }
    }

    fn roles(&mut self, at: &str, roles: &SceneRoles) {
        if !(1..=SCENE_ROLES_MAX).contains(&roles.len()) {
            let message = format!("'who' must have 1 to {SCENE_ROLES_MAX} roles");
            let help = "write them like this: who = { cook = [\"adult\"] }";
            self.report(format!("{at}/who"), message, help);
        }

        for (role, words) in roles {
            let at = format!("{at}/who/{}", escape(role));
            if BUILT_IN_PLACEHOLDERS.contains(&role.as_str()) || role.contains(['.', '{', '}']) {
                let message = format!("a role can't be called '{}'", shorten(role));
                let taken = BUILT_IN_PLACEHOLDERS.join(", ");
                self.report(
                    at.clone(),
                    message,
                    format!("use a plain word other than {taken}"),
                );
            }
            for (n, word) in words.iter().enumerate() {
                self.player(format!("{at}/{n}"), word);
            }
        }
    }

    fn player(&mut self, at: String, word: &String) {
        let mut cast = self.world.cast.iter();
        if cast.any(|who| can_play(who, std::slice::from_ref(word))) {
            return;
        }

        let cast = self.world.cast.iter();
        let known: BTreeSet<_> = cast
            .clone()
            .flat_map(|who| &who.groups)
            .map(String::as_str)
            .chain(cast.map(|who| who.slug.as_str()))
            .collect();
        let message = format!(
            "'{}' is neither a group nor a character's slug",
            shorten(word)
        );
        let help = suggest(word, "the groups and slugs", known.iter().copied());
        self.report(at, message, help.unwrap_or_default());
    }

    fn places(&mut self, at: &str, slugs: &[String]) {
        let known = self.world.places.iter().map(|place| place.slug.as_str());
        for (n, slug) in slugs.iter().enumerate() {
            if known.clone().all(|known| known != slug) {
                let message = format!("no place has the slug '{}'", shorten(slug));
                let help = suggest(slug, "the places", known.clone());
                self.report(format!("{at}/at/{n}"), message, help.unwrap_or_default());
            }
        }
    }

    fn lines(&mut self, at: &str, lines: &[String], known: &[String]) {
        for (n, line) in lines.iter().enumerate() {
            self.line(format!("{at}/lines/{n}"), line, known);
        }
    }

    fn line(&mut self, at: String, line: &str, known: &[String]) {
        let filled = fill_line(line, |name| known.iter().find(|known| *known == name));
        match filled.map(|text| text.split_whitespace().count()) {
            Ok(1..=SCENE_WORDS_MAX) => {}
            Ok(words) => {
                let message = format!("this line has {words} words");
                self.report(at, message, format!("write 1 to {SCENE_WORDS_MAX}"));
            }
            Err(name) if !line.contains(&format!("{{{name}}}")) => {
                self.report(at, "this line has a { that is not closed", "add the }");
            }
            Err(name) => {
                let message = format!("{{{}}} has no value here", shorten(name));
                let help = suggest(
                    name,
                    "the placeholders here",
                    known.iter().map(String::as_str),
                );
                self.report(at, message, help.unwrap_or_default());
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
    let mut known = placeholders_of(&storyline.who);
    if !storyline.things.is_empty() {
        known.push("thing".to_owned());
    }
    if storyline.who.len() != 2 {
        return known;
    }

    let mut contestants = Vec::new();
    if storyline.scenes.iter().any(|scene| scene.points > 0) {
        known.push("score".to_owned());
        contestants.extend(["winner", "loser"]);
    }
    if scene.points > 0 {
        contestants.extend(["scorer", "rival"]);
    }
    known.extend(contestants.iter().map(|name| (*name).to_owned()));

    contestants.extend(storyline.who.keys().map(String::as_str));
    known.extend(contestants.iter().map(|name| format!("{name}.side")));
    known
}
