//! The question to a language model, and how its answer is used.

use super::incident::{fits, list, names, one_line};
use super::{Departure, Stop};
use crate::settings::travel::Travel;
use parlor_model::conversations::travel::{
    Occupant, PlaceRecord, SCENE_CHARS_MAX, SCENE_WORDS_MAX,
};
use parlor_model::{Incident, Name};
use parlor_world::{Character, Place};
use serde::Deserialize;
use serde_json::{Value, json};
use std::fmt::Write;
use std::sync::Arc;

/// A model's choice, as names that have not been checked against who is there.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct TravelChoice {
    /// Who goes (display names).
    pub go: Vec<String>,
    /// The destination (display name).
    pub to: String,
    /// What happens, in one sentence.
    pub scene: String,
    /// What comes of it.
    pub consequence: String,
}

/// What to ask a model, and the constraints on its answer.
#[derive(Debug, Clone, PartialEq)]
pub struct TravelQuestion {
    /// The background: the world, the place and any directions.
    pub setting: String,
    /// Who is at the place.
    here: String,
    /// Where one can go, and what is to be decided.
    task: String,
    /// Shape of the answer. It lists who may go, and the possible destinations.
    pub schema: Value,
    /// Who may go.
    pub people: Vec<String>,
}

impl TravelQuestion {
    /// The question's text, including what happened `before` ([`super::past`]).
    pub fn text(&self, before: &str) -> String {
        [self.here.as_str(), before, self.task.as_str()].concat()
    }
}

/// Maximum number of a character's friends that are named to a model.
const FRIENDS_MAX: usize = 8;
/// The descriptions of those who are present share this many characters.
const DESCRIPTIONS_CHARS_MAX: usize = 3_000;
const DESCRIPTION_CHARS_MAX: usize = 500;

/// Builds the question to a model about an arrival: what happens at the place, and who travels on.
///
/// `present` lists everybody at the place. The record of `stop` lists only those who may leave, without those whom
/// another question may send on meanwhile. With a `storyline`, or for a group that is passing through, the next move is
/// settled, and the model only tells the scene.
pub fn question_of(
    stop: &Stop<'_>,
    present: &PlaceRecord,
    travel: &Travel,
    storyline: Option<&(Departure, Incident)>,
) -> TravelQuestion {
    let settled = storyline
        .map(|(departure, _)| departure.clone())
        .or_else(|| stop.pass_through());
    let aim = settled.as_ref().map(Departure::destination);
    let destinations: Vec<_> = stop
        .world
        .places
        .iter()
        .filter(|place| match aim {
            Some(aim) => aim.slug == place.slug,
            None => place.slug != stop.place.slug && stop.way_to(place).is_some(),
        })
        .collect();

    let people = stop.people();
    let whole_place = Stop {
        record: present,
        ..*stop
    };
    let everybody = whole_place.people();
    let here = describe_everybody(stop, travel, &everybody);

    let may_leave: Vec<Name> = match &settled {
        Some(settled) => names(&settled.go),
        None => people
            .iter()
            .map(|(_, character)| character.name.clone())
            .collect(),
    };
    let mut task = task(stop, travel, &destinations, settled.as_ref());
    task.extend(storyline.and_then(|(_, scene)| storyline_note(scene)));
    if settled.is_none() && people.len() < everybody.len() {
        let _ = write!(
            task,
            " Anybody can be in the scene, but only these can go on: {}.",
            list(&may_leave)
        );
    }

    TravelQuestion {
        setting: setting(stop, travel),
        here,
        task,
        schema: schema(travel, &may_leave, &destinations),
        people: may_leave.into_iter().map(Into::into).collect(),
    }
}

/// The end of the question: the possible destinations, and what the model is to decide. `settled` is the departure of
/// a group that is only passing through, or is in a storyline.
fn task(
    stop: &Stop<'_>,
    travel: &Travel,
    destinations: &[&Arc<Place>],
    settled: Option<&Departure>,
) -> String {
    let mut task = "Other places:\n".to_owned();
    for place in destinations {
        let way = route_note(stop, place);
        let _ = writeln!(task, "- {}: {}{way}", place.name, place.about);
    }

    let _ = write!(
        task,
        "As the scene, tell in one sentence of at most {SCENE_WORDS_MAX} words what happens here. As the consequence, \
         tell in a short sentence what comes of it: something that is found out, decided or changed. Readers see both, \
         and later scenes build on them. Keep to what has happened and to what came of it, and take that story a step \
         further or bring it to an end before you begin another. "
    );
    if stop.people().iter().any(|(_, who)| !who.groups.is_empty()) {
        task.push_str("Let everybody do only what somebody of their kind can do. ");
    }
    let departure = match settled {
        Some(settled) => format!(
            "It is settled who goes on: {}, to {}.",
            list(&names(&settled.go)),
            settled.destination().name
        ),
        None => format!(
            "Choose who goes on together (1 to {}), and to which place. Friends travel together; \
             who is tired goes home.",
            travel.group_max
        ),
    };
    task.push_str(&departure);
    task
}

/// Tells the model which part of a storyline its scene is. `None` on a detour, where the scene is free.
fn storyline_note(scene: &Incident) -> Option<String> {
    let progress = scene.current_storyline()?;
    let duty = match progress.part {
        part if part == progress.parts => "It ends that story",
        1 => "It begins that story, which may grow out of what has happened",
        _ => "That story goes on after it",
    };
    Some(format!(
        "\nThis scene is part {} of {} of the story \"{}\". {duty}. The author's draft for it: {}\n\
         Tell it in your own words, and change whatever contradicts what has happened.",
        progress.part, progress.parts, progress.title, scene.text
    ))
}

fn setting(stop: &Stop<'_>, travel: &Travel) -> String {
    let world = stop.world;
    let place = stop.place;
    let mut setting = format!(
        "{}: {}\n{}: {}",
        world.title, world.about, place.name, place.about
    );
    if let Some(directions) = &travel.directions {
        let _ = write!(setting, "\n{directions}");
    }
    setting
}

/// The part of the question that lists who is at the place, each with their state and description.
fn describe_everybody(
    stop: &Stop<'_>,
    travel: &Travel,
    everybody: &[(&Occupant, &Arc<Character>)],
) -> String {
    let mut here = format!("You are the mind of {}. Here are:\n", stop.place.name);
    // The descriptions share one limit, so that a crowd doesn't make the question too long.
    let chars_max = (DESCRIPTIONS_CHARS_MAX / everybody.len().max(1)).min(DESCRIPTION_CHARS_MAX);
    for (occupant, character) in everybody {
        describe(&mut here, stop, travel, occupant, character);
        let description = stop.world.description_within(character, chars_max);
        if !description.is_empty() {
            let _ = writeln!(here, "  {description}");
        }
    }
    here
}

/// Appends a line about a character who is here to `text`.
fn describe(
    text: &mut String,
    stop: &Stop<'_>,
    travel: &Travel,
    occupant: &Occupant,
    character: &Character,
) {
    let home = stop
        .world
        .home_of(character)
        .map_or("nowhere", |home| home.name.as_str());
    let news = if occupant.is_arriving {
        ", just arrived"
    } else {
        ""
    };
    let is_tired = occupant.tired >= travel.tired_after;
    let tired = if is_tired { ", tired" } else { "" };
    let name = &character.name;
    let _ = write!(text, "- {name} (home: {home}{news}{tired})");
    if !character.groups.is_empty() {
        let _ = write!(text, "; is: {}", character.groups.join(", "));
    }
    let friends: Vec<&str> = character
        .friends
        .iter()
        .take(FRIENDS_MAX)
        .filter_map(|friend| stop.world.character(friend))
        .map(|friend| friend.name.as_str())
        .collect();
    if !friends.is_empty() {
        let _ = write!(text, "; friends: {}", friends.join(", "));
    }
    text.push('\n');
}

/// A note on the route to a place, if there is anything to say.
fn route_note(stop: &Stop<'_>, place: &Place) -> String {
    let via = place.via.as_ref().filter(|via| **via != stop.place.slug);
    match via.and_then(|via| stop.world.place(via)) {
        Some(via) => format!(" One goes there by way of {}.", via.name),
        None if place.is_passage => " One only passes there, on the way to others.".to_owned(),
        None => String::new(),
    }
}

fn schema(travel: &Travel, people: &[Name], places: &[&Arc<Place>]) -> Value {
    let places: Vec<_> = places.iter().map(|place| &place.name).collect();
    json!({
        "type": "object",
        "properties": {
            "go": {"type": "array", "items": {"type": "string", "enum": people}, "minItems": 1,
                "maxItems": travel.group_max, "uniqueItems": true},
            "to": {"type": "string", "enum": places},
            "scene": {"type": "string", "minLength": 1, "maxLength": SCENE_CHARS_MAX},
            "consequence": {"type": "string", "minLength": 1, "maxLength": 120},
        },
        "required": ["go", "to", "scene", "consequence"],
        "additionalProperties": false,
    })
}

impl TravelChoice {
    /// Parses an answer. An error says what is wrong with it, without quoting it.
    pub fn read(answer: &Value) -> Result<Self, String> {
        let choice: Self = serde_json::from_value(answer.clone())
            .map_err(|_| "it lacks go, to, scene or consequence".to_owned())?;
        if fits(&choice.scene) {
            Ok(choice)
        } else {
            Err(format!("/scene has more than {SCENE_WORDS_MAX} words"))
        }
    }

    /// The next move of a storyline, with the model's scene in place of the written one. `None` if its characters can't
    /// all leave any more.
    pub fn in_storyline(
        &self,
        stop: &Stop<'_>,
        travel: &Travel,
        (departure, written): &(Departure, Incident),
    ) -> Option<(Departure, Incident)> {
        let people = stop.people();
        let are_all_here = departure
            .go
            .iter()
            .all(|who| people.iter().any(|(occupant, _)| occupant.slug == who.slug));
        let has_space = stop.group_max(travel, &departure.to) >= departure.go.len();
        if !has_space || !are_all_here {
            return None;
        }

        let incident = Incident {
            text: one_line(self.scene.clone()),
            consequence: one_line(self.consequence.clone()),
            ..written.clone()
        };
        Some((departure.clone(), incident))
    }

    /// Applies the choice to the place's current state: those who are still there leave, up to the space at the next
    /// stop. `None` if nobody is left or the choice is invalid.
    pub fn apply_at(&self, stop: &Stop<'_>, travel: &Travel) -> Option<(Departure, Incident)> {
        let destination = stop
            .world
            .places
            .iter()
            .find(|place| place.name == self.to && place.slug != stop.place.slug)?;
        let next_stop = stop.way_to(destination)?;

        let people = stop.people();
        let group_max = stop.group_max(travel, &next_stop);
        let mut travellers: Vec<Arc<Character>> = Vec::with_capacity(self.go.len().min(group_max));
        for name in &self.go {
            let present = people.iter().find(|(_, character)| character.name == *name);
            if let Some((_, character)) = present
                && travellers.len() < group_max
                && !travellers
                    .iter()
                    .any(|traveller| traveller.slug == character.slug)
            {
                travellers.push((*character).clone());
            }
        }
        if travellers.is_empty() {
            return None;
        }

        let incident = Incident {
            text: one_line(self.scene.clone()),
            took_part: names(&travellers),
            consequence: one_line(self.consequence.clone()),
            ..Incident::default()
        };
        Some((stop.departure(travellers, next_stop, destination), incident))
    }
}
