//! Finds characters for the roles of a scene, and puts their names into its line.

use super::incident::{fits, one_line};
use crate::settings::travel::{SceneRoles, can_play, fill_line};
use parlor_model::process::dice::Roll;
use parlor_world::{Character, Place};
use std::sync::Arc;

/// How many characters are tried for one role, which bounds the search.
const AUDITIONS_MAX: usize = 8;

/// A different character for each role, in the order of the roles, such that `is_suitable` accepts them all. Those who
/// come earlier in `people` are preferred.
pub(super) fn cast_roles<'p>(
    roles: &SceneRoles,
    people: &[&'p Arc<Character>],
    is_suitable: &dyn Fn(&[&Arc<Character>]) -> bool,
) -> Option<Vec<&'p Arc<Character>>> {
    let mut candidates = Vec::with_capacity(roles.len());
    for words in roles.values() {
        let able: Vec<_> = people
            .iter()
            .copied()
            .filter(|who| can_play(who, words))
            .take(AUDITIONS_MAX)
            .collect();
        if able.is_empty() {
            return None;
        }
        candidates.push(able);
    }

    let mut cast = Vec::with_capacity(roles.len());
    complete_cast(&mut cast, &candidates, is_suitable).then_some(cast)
}

/// Adds characters for the remaining roles to `cast`. Returns false, and leaves it as it was, if that is impossible.
fn complete_cast<'p>(
    cast: &mut Vec<&'p Arc<Character>>,
    candidates: &[Vec<&'p Arc<Character>>],
    is_suitable: &dyn Fn(&[&Arc<Character>]) -> bool,
) -> bool {
    let Some(able) = candidates.get(cast.len()) else {
        return is_suitable(cast);
    };
    for who in able {
        if cast.iter().any(|other| other.slug == who.slug) {
            continue;
        }
        cast.push(who);
        if complete_cast(cast, candidates, is_suitable) {
            return true;
        }
        cast.pop();
    }
    false
}

/// The items in a random order. Only those that are taken cost a roll.
pub(super) fn in_random_order<T>(mut items: Vec<T>, roll: &mut Roll) -> impl Iterator<Item = T> {
    std::iter::from_fn(move || {
        (!items.is_empty()).then(|| items.swap_remove(roll.below(items.len())))
    })
}

/// What every line can name: the characters in its roles, the place, and the next stop.
pub(super) struct SceneNames<'a> {
    pub(super) roles: &'a SceneRoles,
    pub(super) cast: &'a [&'a Arc<Character>],
    pub(super) here: &'a Place,
    pub(super) to: &'a Place,
}

impl SceneNames<'_> {
    pub(super) fn value_of(&self, placeholder: &str) -> Option<String> {
        match placeholder {
            "here" => Some(self.here.name.clone()),
            "to" => Some(self.to.name.clone()),
            role => Some(self.cast.get(self.index_of(role)?)?.name.to_string()),
        }
    }

    /// The position of a role in the cast.
    pub(super) fn index_of(&self, role: &str) -> Option<usize> {
        self.roles.keys().position(|name| name == role)
    }
}

/// The line with its placeholders filled in. `None` if one has no value, or the names make the line too long.
pub(super) fn sentence_of(line: &str, value_of: impl Fn(&str) -> Option<String>) -> Option<String> {
    let text = one_line(fill_line(line, value_of).ok()?);
    fits(&text).then_some(text)
}
