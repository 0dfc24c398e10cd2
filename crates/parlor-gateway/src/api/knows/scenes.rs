//! Finds the scenes of travel that match a search. Like a fact, each becomes the first line of its trail.

use parlor_engine::knowledge::WitnessedLine;
use parlor_engine::travel::RunJourneys;
use parlor_model::{Move, RunId, Slug};
use parlor_ports::PortResult;
use parlor_ports::store::Store;
use parlor_ports::travel::RunFilter;
use parlor_world::World;
use std::collections::HashMap;

/// How many of a world's latest scenes are read. They are not indexed.
const READ_MAX: usize = 10_000;
/// How many matching scenes are traced. Each lists everybody who was at its place.
const TRACED_MAX: usize = 500;
const PAGE_SIZE: u32 = 1_000;

/// The scenes that match a search, as lines.
#[derive(Default)]
pub(super) struct TracedScenes {
    pub(super) lines: Vec<WitnessedLine>,
    /// True if a limit was reached, so that scenes may be missing.
    pub(super) is_truncated: bool,
}

impl TracedScenes {
    /// Reads the world's latest scenes, and returns those whose text or outcome `has_words`, each as a line.
    pub(super) async fn find(
        store: &dyn Store,
        world_slug: &Slug,
        world: Option<&World>,
        has_words: impl Fn(&str) -> bool,
    ) -> PortResult<Self> {
        let mut moves: Vec<Move> = Vec::new();
        let mut after = None;
        loop {
            let page = store
                .scene_moves(world_slug, RunFilter::All, after, PAGE_SIZE)
                .await?;
            moves.extend(page.items);
            after = page.next;
            if after.is_none() || moves.len() >= READ_MAX {
                break;
            }
        }

        let mut matching = moves.iter().filter(|scene| {
            let outcome = scene.outcome().unwrap_or_default();
            has_words(&format!("{} {outcome}", scene.incident.text))
        });
        // The journeys of a run are worked out once, when the first of its scenes matches.
        let mut runs: HashMap<RunId, RunJourneys<'_>> = HashMap::new();
        let mut lines = Vec::new();
        for scene in matching.by_ref().take(TRACED_MAX) {
            let journeys = runs.entry(scene.run).or_insert_with(|| {
                // The moves were read newest first, so this puts them in the order in which they were made.
                let moves_of_run = moves.iter().rev().filter(|other| other.run == scene.run);
                RunJourneys::new(world, moves_of_run)
            });
            lines.extend(journeys.line_of(scene));
        }

        Ok(Self {
            lines,
            is_truncated: after.is_some() || matching.next().is_some(),
        })
    }
}
