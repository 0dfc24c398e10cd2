//! Chooses the companions that a new person starts with.

use super::CompanionRules;
use crate::settings::newcomers::Newcomers;
use parlor_model::{Dice, Mood, NewCompanion};
use parlor_world::{Character, Origin, World};
use std::collections::BTreeMap;

/// Draws `count` companions for a person, each from the whole cast.
pub fn draw_companions(
    world: &World,
    rules: &CompanionRules,
    count: usize,
    dice: Dice,
) -> Vec<NewCompanion> {
    let mut roll = dice.roll("seed");
    let cast = (0..count).filter_map(|_| roll.pick(&world.cast));
    new_companions(cast.map(AsRef::as_ref), rules, dice)
}

/// The characters that people can start with: the world file's cast, excluding anyone's own characters.
pub fn candidates(world: &World) -> impl Iterator<Item = &Character> {
    world
        .cast
        .iter()
        .map(AsRef::as_ref)
        .filter(|character: &&Character| character.origin == Origin::World)
}

/// The companions of a person who has chosen their first: a copy of that character, plus copies of others. No
/// character repeats until all have been used.
pub fn first_companions(
    chosen: &Character,
    world: &World,
    rules: &CompanionRules,
    dice: Dice,
) -> Vec<NewCompanion> {
    let mut order = vec![chosen];
    order.extend(candidates(world).filter(|candidate| candidate.slug != chosen.slug));
    let mut roll = dice.roll("come along");
    // Shuffle all but the chosen character, which stays first.
    for index in 2..order.len() {
        order.swap(index, 1 + roll.below(index));
    }
    // A conversation needs at least two companions.
    let count = rules.newcomers().companions.max(2) as usize;
    new_companions(order.into_iter().cycle().take(count), rules, dice)
}

/// Assigns names and states. Copies of a character after the first get a number. The first companion always arrives
/// in a neutral mood.
fn new_companions<'a>(
    cast: impl Iterator<Item = &'a Character>,
    rules: &CompanionRules,
    dice: Dice,
) -> Vec<NewCompanion> {
    let mut roll = dice.roll("newcomers");
    let mut copies_by_name: BTreeMap<&str, u32> = BTreeMap::new();
    let mut companions = Vec::new();
    for (index, character) in (0_u8..).zip(cast) {
        let copies = copies_by_name.entry(&character.name).or_default();
        *copies += 1;
        let (mood, unhappy_count) = if index == 0 {
            (Mood::Neutral, 0)
        } else {
            rules.newcomers().state(&mut roll)
        };
        companions.push(NewCompanion {
            character: character.slug.clone(),
            name: match copies {
                1 => character.name.to_string(),
                copies => format!("{} {copies}", character.name),
            },
            mood,
            unhappy_count,
            team_slot: (index < rules.team_slot_count()).then_some(index + 1),
        });
    }
    companions
}

impl CompanionRules {
    /// The rules for a person's first companions.
    pub fn newcomers(&self) -> Newcomers {
        self.newcomers.unwrap_or(Newcomers::PLAIN)
    }

    /// The number of slots in a person's team.
    pub fn team_slot_count(&self) -> u8 {
        self.synergy.unwrap_or_default().places
    }
}
