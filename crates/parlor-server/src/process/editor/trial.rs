//! Plays a draft on a store and a clock of its own, as `parlor play` does.

use super::{refused, unusable};
use crate::process::models::{self, ModelUse};
use crate::process::runtime;
use crate::process::steps::simulated_store;
use crate::process::wiring::ServerParts;
use crate::process::workers::named_characters;
use parlor_engine::opening::OpeningRequest;
use parlor_llm::Models;
use parlor_model::{ManualClock, Sampling};
use parlor_ports::store::{Change, Happening};
use parlor_runtime::ids::{random_id, random_seed};
use parlor_services::completion::{
    CharacterCompletion, CompletionListener, CompletionRequest, HistoryLine,
};
use parlor_services::world_editor::{DraftTrial, EditorError, EditorResult, TrialLine};
use parlor_store_sqlite::SqliteOptions;
use parlor_talks::CompletionService;
use parlor_talks::talk::parts::TalkParts;
use parlor_workers::StepRunner;
use parlor_workers::play::play;
use parlor_world::{Character, World};
use std::sync::Arc;
use std::time::Duration;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

/// A conversation is stopped after this many lines.
const LINES_MAX: usize = 12;
/// The longest that a trial waits for a language model.
const TIME_MAX: Duration = Duration::from_secs(300);

/// Returns a character's answer to the trial's lines, or a short conversation among the characters if it has no lines.
/// Nothing reaches the server's store.
pub(super) async fn run(
    parts: &ServerParts,
    world: Arc<World>,
    trial: DraftTrial,
) -> EditorResult<Vec<TrialLine>> {
    let character = find_character(&world, trial.character)?;
    let (world, models) = if trial.uses_model {
        with_models(parts, world)?
    } else {
        (world, None)
    };

    let seed = trial.seed.or(world.seed).unwrap_or_else(random_seed);
    let pace = runtime::pace_of(&parts.settings, &world);
    let runtime = runtime::runtime(world.clone(), seed, pace, models).map_err(refused)?;
    let (store, clock) = simulated_store(SqliteOptions::memory())
        .await
        .map_err(refused)?;
    let is_bus_durable = false;
    let runner = Arc::new(StepRunner::new(
        vec![runtime],
        store.clone(),
        clock.clone(),
        is_bus_durable,
    ));

    let mut lines = Vec::new();
    let played = async {
        if trial.lines.is_empty() {
            return converse(&runner, &clock, &world, character, seed, &mut lines).await;
        }
        lines.push(answer(&runner, &world, character, trial.lines, seed).await?);
        Ok(())
    };
    let played = tokio::time::timeout(TIME_MAX, played).await;
    store.close().await;

    match played {
        Ok(played) => played.map(|()| lines),
        Err(_) if lines.is_empty() => Err(EditorError::Refused(
            "the language model did not answer in five minutes: try without it".to_owned(),
        )),
        // The time is up, and the lines so far are the result.
        Err(_) => Ok(lines),
    }
}

/// The character that a trial names, or `None` if it names nobody. Fails if the world has no such character.
fn find_character(world: &World, name: Option<String>) -> EditorResult<Option<Arc<Character>>> {
    let names = Vec::from_iter(name);
    let mut characters = named_characters(world, &names).map_err(unusable)?;
    Ok(characters.pop().cloned())
}

/// Fails unless the world's file has at least two characters who could talk to each other.
fn check_can_converse(world: &World) -> EditorResult<()> {
    let why = match world.public_cast().count() {
        0 => {
            "the file has no characters, and bots only come to a running world: save it and go there"
        }
        1 => "a conversation needs two characters: say something to this one instead",
        _ => return Ok(()),
    };
    Err(EditorError::Unusable(why.to_owned()))
}

/// The server's models. Their calls count for the world, within the daily limits of the version that runs.
fn with_models(
    parts: &ServerParts,
    mut world: Arc<World>,
) -> EditorResult<(Arc<World>, Option<Arc<Models>>)> {
    if let Some(running) = parts.registry.worlds().get_open(&world.name) {
        let llm = &mut Arc::make_mut(&mut world).llm;
        llm.calls_per_day_max = running.llm.calls_per_day_max;
        llm.own_life_calls_per_day_max = running.llm.own_life_calls_per_day_max;
        llm.tokens_per_day_max = running.llm.tokens_per_day_max;
    }

    let current = parts.models.current();
    if models::of_world(&world, &current.config.settings, &current.keys).is_none() {
        let why = "no language model speaks in this world: connect one, and give the characters a dialect of kind \"llm\"";
        return Err(EditorError::Refused(why.to_owned()));
    }
    let models = models::assemble(
        &current.config,
        ModelUse::BySettings,
        &parts.meter,
        parts.clock.clone(),
    );
    Ok((world, models.map_err(refused)?))
}

/// Lets the characters talk to each other, and adds what they say to `lines`.
async fn converse(
    runner: &StepRunner,
    clock: &ManualClock,
    world: &World,
    from: Option<Arc<Character>>,
    seed: u64,
    lines: &mut Vec<TrialLine>,
) -> EditorResult<()> {
    check_can_converse(world)?;

    let enough = CancellationToken::new();
    let collect_line = |change: &Change| {
        if let Happening::Message(message) = &change.happening
            && !enough.is_cancelled()
        {
            lines.push(TrialLine {
                speaker: message.from.to_string(),
                text: message.text.clone(),
                is_fallback: message.fallback,
            });
        }
        if lines.len() >= LINES_MAX {
            enough.cancel();
        }
    };

    let opening = OpeningRequest {
        from,
        ..OpeningRequest::default()
    };
    // The conversation's key comes from the seed, so that the same seed plays the same conversation.
    let key = Uuid::new_v5(&Uuid::NAMESPACE_OID, &seed.to_le_bytes());
    enough
        .run_until_cancelled(play(runner, clock, &world.name, opening, key, collect_line))
        .await
        .unwrap_or(Ok(()))
        .map_err(|error| refused(error.into()))
}

/// A character's answer to a person's `lines`. Without a `character`, the first of the cast answers.
async fn answer(
    runner: &Arc<StepRunner>,
    world: &World,
    character: Option<Arc<Character>>,
    lines: Vec<HistoryLine>,
    seed: u64,
) -> EditorResult<TrialLine> {
    let character = character
        .or_else(|| world.cast.first().cloned())
        .ok_or_else(|| {
            EditorError::Unusable("the world's file has no characters: add one".to_owned())
        })?;
    let request = CompletionRequest {
        id: random_id(),
        world: world.name.clone(),
        character: character.slug.clone(),
        person: None,
        lines,
        note: None,
        seed: Some(seed),
        payer: None,
        sampling: Sampling::default(),
        client: None,
    };

    let concurrency_max = 1;
    let service = CompletionService::new(TalkParts::new(runner.process.clone()), concurrency_max);
    let answer = service
        .answer(request, CompletionListener::default())
        .await
        .map_err(|error| refused(error.into()))?;
    Ok(TrialLine {
        speaker: character.name.to_string(),
        text: answer.text,
        is_fallback: answer.is_fallback,
    })
}
