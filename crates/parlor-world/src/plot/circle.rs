//! Finds the characters in a circle, and the members that a world's file means by their names.

use crate::{Character, Place};
use parlor_model::talks::plot::{CastCircle, CircleMember};
use parlor_model::text::spelling::{shorten, suggest};
use std::collections::BTreeMap;

impl Character {
    /// The members of circles that stand for this character.
    pub fn memberships(&self) -> impl Iterator<Item = CircleMember> {
        [
            CircleMember::Character(self.slug.clone()),
            CircleMember::Everybody,
        ]
        .into_iter()
        .chain(self.place.clone().map(CircleMember::Place))
        .chain(self.groups.iter().cloned().map(CircleMember::Group))
    }

    pub fn is_in(&self, circle: &CastCircle) -> bool {
        circle.0.iter().any(|member| match member {
            CircleMember::Everybody => true,
            CircleMember::Character(slug) => *slug == self.slug,
            CircleMember::Place(place) => self.place.as_ref() == Some(place),
            CircleMember::Group(group) => self.groups.contains(group),
        })
    }
}

/// Resolves the names in `known_by`, both in a world file and in a request.
#[derive(Debug, Default)]
pub struct CircleNames(BTreeMap<String, Vec<CircleMember>>);

impl CircleNames {
    pub fn new<'a>(
        cast: impl Iterator<Item = &'a Character>,
        places: impl Iterator<Item = &'a Place>,
    ) -> Self {
        let mut names = Self::default();
        for character in cast {
            for name in [character.address().as_str(), character.name.as_str()] {
                names.add(name, CircleMember::Character(character.slug.clone()));
            }
            for group in &character.groups {
                names.add(group, CircleMember::Group(group.clone()));
            }
        }
        for place in places {
            for name in [place.slug.as_str(), place.name.as_str()] {
                names.add(name, CircleMember::Place(place.slug.clone()));
            }
        }
        names
    }

    fn add(&mut self, name: &str, member: CircleMember) {
        let meanings = self.0.entry(name.to_lowercase()).or_default();
        if !meanings.contains(&member) {
            meanings.push(member);
        }
    }

    /// Resolves a slug or name, ignoring case. A prefix such as `place:` chooses among several
    /// meanings.
    pub fn find(&self, text: &str) -> Option<CircleMember> {
        match self.meanings(text)[..] {
            [only] => Some(only.clone()),
            // A renamed character keeps its slug, and another may have been given its former name. The slug is written
            // in lower case, and anything else means the name.
            [CircleMember::Character(one), CircleMember::Character(other)] => {
                let bare_text = text.trim().trim_start_matches("character:").trim();
                let (by_slug, by_name) = match bare_text.to_lowercase() {
                    slug if one.as_str() == slug => (one, other),
                    slug if other.as_str() == slug => (other, one),
                    _ => return None,
                };
                let meant = if by_slug.as_str() == bare_text {
                    by_slug
                } else {
                    by_name
                };
                Some(CircleMember::Character(meant.clone()))
            }
            _ => None,
        }
    }

    fn meanings(&self, text: &str) -> Vec<&CircleMember> {
        let text = text.trim().to_lowercase();
        if let Some(members) = self.0.get(&text) {
            return members.iter().collect();
        }
        let (kind, name) = text.split_once(':').unwrap_or_default();
        self.0
            .get(name.trim())
            .into_iter()
            .flatten()
            .filter(|member| kind_of(member) == kind)
            .collect()
    }

    /// Why [`Self::find`] found nothing, with the remedy.
    pub fn objection(&self, text: &str) -> String {
        let short = shorten(text);
        let choices: Vec<_> = self
            .meanings(text)
            .into_iter()
            .map(|member| format!("'{}:{short}'", kind_of(member)))
            .collect();
        if !choices.is_empty() {
            return format!(
                "'{short}' has several meanings: write {}",
                choices.join(" or ")
            );
        }
        let help = suggest(text, "the names", self.0.keys().map(String::as_str))
            .unwrap_or_else(|| "add it to the world file".to_owned());
        format!("'{short}' is no character, place or group: {help}")
    }
}

fn kind_of(member: &CircleMember) -> &'static str {
    match member {
        CircleMember::Character(_) => "character",
        CircleMember::Place(_) => "place",
        CircleMember::Group(_) | CircleMember::Everybody => "group",
    }
}
