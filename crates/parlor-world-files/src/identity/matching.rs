//! Decides which characters and facts of an edited text are those of the earlier versions. What the text pins is taken as
//! it is. Whatever can't be recognised is new, and gets an identity that nothing else has had.

use super::{description_of, file_cast, outlined_fact};
use crate::references::numbered_slug;
use parlor_model::{FactId, Slug};
use parlor_ports::world_records::{OutlinedCharacter, OutlinedFact, WorldOutline};
use parlor_ranking::TermSet;
use parlor_runtime::ids::random_id;
use parlor_world::{Character, World};
use serde_json::Value;
use std::collections::{BTreeSet, HashMap, HashSet};

/// Two texts count as wordings of one fact if each has this share of its words in the other.
const SHARED_WORDS_MIN: f32 = 0.6;
/// Entries are compared pair by pair only up to this many pairs.
const PAIRS_MAX: usize = 10_000;

/// The identities of a file's characters and facts, in its order.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WorldIdentities {
    pub(super) cast: Vec<Slug>,
    pub(super) facts: Vec<FactId>,
}

impl WorldIdentities {
    /// The identities that a world has when its file runs as it is.
    pub fn as_written(world: &World) -> Self {
        Self {
            cast: file_cast(world).map(|who| who.slug.clone()).collect(),
            facts: world.plot.facts.all().map(|fact| fact.id).collect(),
        }
    }

    /// The identities that a world should get. `document` holds the tables of its text, and `used_slugs` the slugs under
    /// which the store has anything.
    pub fn matched(
        world: &World,
        document: &Value,
        before: &WorldOutline,
        used_slugs: &BTreeSet<Slug>,
    ) -> Self {
        Self {
            cast: match_cast(world, document, before, used_slugs),
            facts: match_facts(world, document, before),
        }
    }
}

/// The slug of each character of the new version, in the file's order. `used_slugs` are not given to a new character.
fn match_cast(
    world: &World,
    document: &Value,
    before: &WorldOutline,
    used_slugs: &BTreeSet<Slug>,
) -> Vec<Slug> {
    let earlier_by_slug: HashMap<_, _> = before.cast.iter().map(|who| (&who.slug, who)).collect();
    let cast: Vec<_> = file_cast(world).collect();
    let mut slugs: Vec<_> = cast.iter().map(|who| who.slug.clone()).collect();

    // A character keeps its slug if the text has it written down, or if the previous version has that slug and no two
    // names have been swapped.
    let (settled, unsettled): (Vec<_>, Vec<_>) = (0..cast.len()).partition(|index| {
        let is_pinned = document["characters"][*index].get("slug").is_some();
        let old = earlier_by_slug
            .get(&slugs[*index])
            .filter(|old| !old.has_left);
        is_pinned
            || old
                .is_some_and(|old| former_owner_of_description(cast[*index], old, before).is_none())
    });

    let claimed: HashSet<_> = settled.iter().map(|index| &cast[*index].slug).collect();
    let mut unclaimed: Vec<_> = before
        .cast
        .iter()
        .filter(|who| !claimed.contains(&who.slug))
        .collect();
    // Comparing each pair is slow, so the number of pairs is limited.
    unclaimed.truncate(PAIRS_MAX / unsettled.len().max(1));

    // The others take the slug of an earlier character that they resemble, by the surer rule first.
    let mut unmatched = unsettled;
    for resembles in [has_description_of, is_same_character] {
        let mut still_unmatched = Vec::new();
        for index in unmatched {
            match unclaimed.iter().position(|old| resembles(cast[index], old)) {
                Some(position) => slugs[index] = unclaimed.remove(position).slug.clone(),
                None => still_unmatched.push(index),
            }
        }
        unmatched = still_unmatched;
    }

    // Whoever is left is new, and must not get the data that is stored under an earlier character's slug.
    let mut taken: HashSet<_> = slugs.iter().cloned().collect();
    let is_used = |slug: &Slug| earlier_by_slug.contains_key(slug) || used_slugs.contains(slug);
    for index in unmatched {
        if is_used(&slugs[index]) {
            slugs[index] = numbered_slug(&cast[index].slug, |slug| {
                !is_used(slug) && !taken.contains(slug)
            });
            taken.insert(slugs[index].clone());
        }
    }
    slugs
}

/// The other character whose description `who` has, if it no longer has the one that it had as `old`. That happens when
/// two names are swapped.
pub(super) fn former_owner_of_description<'a>(
    who: &Character,
    old: &OutlinedCharacter,
    before: &'a WorldOutline,
) -> Option<&'a OutlinedCharacter> {
    let new_description = description_of(who, &who.name)
        .filter(|description| old.description != Some(*description))?;
    before.cast.iter().find(|other| {
        !other.has_left && other.slug != old.slug && other.description == Some(new_description)
    })
}

/// True if `old` is in the saved version, and differs from `who` in nothing but perhaps its name.
fn has_description_of(who: &Character, old: &OutlinedCharacter) -> bool {
    !old.has_left && is_described_like(who, old)
}

/// True if `who` has the description that `old` had, whichever of their two names that text mentions.
pub(super) fn is_described_like(who: &Character, old: &OutlinedCharacter) -> bool {
    let names = [&who.name, &old.name];
    old.description.is_some()
        && names
            .iter()
            .any(|name| description_of(who, name) == old.description)
}

/// One who is in the saved version is recognised by its name. One who has left needs its description too.
fn is_same_character(who: &Character, old: &OutlinedCharacter) -> bool {
    who.name == old.name && (!old.has_left || is_described_like(who, old))
}

/// The id of each fact of the new version, in the file's order: that of the earlier fact that it continues, or else the
/// uid in the text, or else a new one.
fn match_facts(world: &World, document: &Value, before: &WorldOutline) -> Vec<FactId> {
    let facts: Vec<_> = world
        .plot
        .facts
        .all()
        .map(|fact| outlined_fact(fact))
        .collect();
    let is_pinned = |index: usize| document["facts"][index].get("uid").is_some();
    let mut unclaimed: HashMap<_, _> = before.facts.iter().map(|old| (old.id, old)).collect();

    // A fact keeps an id that an earlier fact had, if its uid is written down or its text is unchanged.
    let mut ids = vec![None; facts.len()];
    for (index, fact) in facts.iter().enumerate() {
        let old = unclaimed.get(&fact.id);
        if old.is_some_and(|old| is_pinned(index) || old.text == fact.text) {
            unclaimed.remove(&fact.id);
            ids[index] = Some(fact.id);
        }
    }

    // The other facts are matched by these rules, the surest first. A written uid that the world has never had is only
    // replaced if an earlier fact has the very same text.
    let rules: [fn(&OutlinedFact, &OutlinedFact, bool) -> bool; 3] = [
        |new, old, is_pinned| new.text == old.text && !(is_pinned && old.has_left),
        |new, old, is_pinned| !is_pinned && has_same_id(new, old),
        |new, old, is_pinned| !is_pinned && is_reworded(new, old),
    ];
    let mut candidates: Vec<_> = before
        .facts
        .iter()
        .filter(|old| unclaimed.contains_key(&old.id))
        .collect();
    for (number, rule) in rules.into_iter().enumerate() {
        let unmatched: Vec<_> = (0..facts.len())
            .filter(|index| ids[*index].is_none())
            .collect();
        // The last rule compares the words of each pair, which would take too long for so many.
        if number == rules.len() - 1 && unmatched.len() * candidates.len() > PAIRS_MAX {
            break;
        }
        for index in unmatched {
            ids[index] = candidates
                .iter()
                .position(|old| rule(&facts[index], old, is_pinned(index)))
                .map(|position| candidates.remove(position).id);
        }
    }

    ids.into_iter()
        .zip(&facts)
        .enumerate()
        .map(|(index, (id, fact))| {
            let written_id = is_pinned(index).then_some(fact.id);
            id.or(written_id).unwrap_or_else(|| FactId(random_id()))
        })
        .collect()
}

/// True if both facts have the same `id` in the file. For a secret that is not enough, because it would be put into the
/// notebooks of those who know the earlier fact, so it must also share its words.
fn has_same_id(new: &OutlinedFact, old: &OutlinedFact) -> bool {
    let has_id = !old.has_left && new.name.is_some() && new.name == old.name;
    has_id && (!new.is_secret || shares_words(new, old))
}

/// True if `new` has mostly the words of `old`. A public fact never becomes a secret in this way.
fn is_reworded(new: &OutlinedFact, old: &OutlinedFact) -> bool {
    !old.has_left && (old.is_secret || !new.is_secret) && shares_words(new, old)
}

/// True if a secret has the identity of a fact that it has nothing in common with, and that was public or has left.
pub(super) fn is_secret_in_place_of(new: &OutlinedFact, old: &OutlinedFact) -> bool {
    new.is_secret
        && (old.has_left || !old.is_secret)
        && new.text != old.text
        && !shares_words(new, old)
}

fn shares_words(new: &OutlinedFact, old: &OutlinedFact) -> bool {
    let (new, old) = (
        TermSet::of_subjects(&new.text),
        TermSet::of_subjects(&old.text),
    );
    new.share_in(&old).min(old.share_in(&new)) >= SHARED_WORDS_MIN
}
