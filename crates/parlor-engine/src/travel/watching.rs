//! Who has seen a scene. That is not stored, but follows from everybody's moves.

use super::past::scene_with_outcome;
use crate::knowledge::{LineVenue, WitnessedLine};
use parlor_model::{ConversationId, MessageId, Move, Name, NameAndSlug, Slug};
use parlor_world::World;
use std::collections::{BTreeMap, BTreeSet};
use uuid::Uuid;

/// True if `who` was at the place of another group's scene when it happened. `moves` are oldest first and include the
/// latest `limit` of that character.
pub fn has_watched(who: &Slug, scene: &Move, moves: &[Move], limit: u32) -> bool {
    let journey: Vec<_> = moves
        .iter()
        .filter(|past_move| {
            past_move
                .characters
                .iter()
                .any(|traveller| traveller.slug == *who)
        })
        .collect();
    // A journey that `limit` has cut off doesn't show where the character was before its first move.
    let is_known = journey.len() < limit as usize
        || journey
            .iter()
            .any(|past_move| past_move.sent_at <= scene.sent_at);
    is_known && was_present(&journey, scene)
}

/// True if somebody was at the place of a scene. `journey` holds their moves, oldest first, and lacks none since that scene.
fn was_present(journey: &[&Move], scene: &Move) -> bool {
    let moves_before_scene =
        journey.partition_point(|past_move| past_move.sent_at <= scene.sent_at);
    match journey[..moves_before_scene].last() {
        Some(last_move) => {
            Some(&last_move.to) == scene.from.as_ref()
                && last_move.arrived_at.is_some_and(|at| at <= scene.sent_at)
        }
        // They had not moved yet, so they were at the place from which their first move started.
        None => journey
            .first()
            .is_some_and(|first| first.from == scene.from),
    }
}

/// The journeys of one run.
pub struct RunJourneys<'a> {
    /// Without it, those who have never travelled are unknown.
    world: Option<&'a World>,
    journeys: BTreeMap<&'a Slug, (&'a NameAndSlug, Vec<&'a Move>)>,
}

impl<'a> RunJourneys<'a> {
    /// `moves` are the latest of one run, oldest first.
    pub fn new(world: Option<&'a World>, moves: impl IntoIterator<Item = &'a Move>) -> Self {
        let mut journeys = BTreeMap::new();
        for past_move in moves {
            for who in &past_move.characters {
                let (_, journey) = journeys.entry(&who.slug).or_insert((who, Vec::new()));
                journey.push(past_move);
            }
        }
        Self { world, journeys }
    }

    /// The scene of one of the moves as a line, which comes from its place and is heard by everybody who was there.
    pub fn line_of(&self, scene: &Move) -> Option<WitnessedLine> {
        let place = scene.from.as_ref()?;
        let leaving = scene.characters.iter();
        let travelled = self
            .journeys
            .values()
            .filter(|(_, journey)| was_present(journey, scene))
            .map(|(who, _)| *who);
        let audience: BTreeSet<Name> = leaving
            .chain(travelled)
            .map(|who| who.name.as_str().into())
            .chain(self.residents(&place.slug, scene))
            .collect();

        Some(WitnessedLine {
            id: MessageId(scene.id.0),
            conversation: ConversationId(Uuid::nil()),
            talk: LineVenue::Scene,
            order: 0,
            from: place.name.as_str().into(),
            audience: audience.into_iter().collect(),
            text: scene_with_outcome(scene),
            at: scene.sent_at,
            passes_on: None,
        })
    }

    /// Those who were at home in a place at the time of a scene, and have never left it.
    fn residents(&self, place: &Slug, scene: &Move) -> Vec<Name> {
        let Some(world) = self.world else {
            return Vec::new();
        };
        world
            .public_cast()
            .filter(|character| !self.journeys.contains_key(&character.slug))
            .filter(|character| {
                world
                    .home_of(character)
                    .is_some_and(|home| home.slug == *place)
            })
            .filter(|character| character.since.is_none_or(|since| since <= scene.sent_at))
            .map(|character| character.name.clone())
            .collect()
    }
}
