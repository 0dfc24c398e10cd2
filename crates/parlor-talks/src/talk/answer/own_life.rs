//! What a character brings along from its world's own life into a talk with people.

use super::Answerer;
use chrono::{DateTime, TimeDelta, Utc};
use parlor_engine::background::{WITNESSED_LINES_MAX, experience_of};
use parlor_engine::companions::CompanionRules;
use parlor_engine::travel::scene_experience;
use parlor_memory::turn::TurnContext;
use parlor_model::talks::talk::{Privacy, TalkLine};
use parlor_model::{AccountId, Mood, MoveState};
use parlor_ports::PortResult;
use parlor_ports::store::Store;
use parlor_ranking::RecallCue;
use parlor_runtime::witnessed;
use parlor_world::prompt::{PromptExperience, PromptWhereabouts, PromptWitnessed};
use parlor_world::{Character, Prompt, World};
use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::sync::Arc;

/// How many witnessed lines are read, including those that were said while the talk went on.
const LINES_READ: u32 = 5 * WITNESSED_LINES_MAX;
/// After this long without a line, models have usually dropped the talk from their cache.
const PAUSE: TimeDelta = TimeDelta::minutes(5);

/// What a character brings along.
#[derive(Default)]
struct WitnessedLife {
    /// Newest first.
    experiences: Vec<PromptExperience>,
    whereabouts: Option<PromptWhereabouts>,
    mood: Option<Mood>,
    /// `Some` if not everybody may watch this life.
    privacy: Option<Privacy>,
}

impl Answerer {
    /// Adds the lines and scenes that the character has lately witnessed, where it is, and a companion's mood. Returns their
    /// privacy, unless they are public.
    pub(super) async fn add_own_life(
        &self,
        world: &World,
        context: &TurnContext<'_>,
        history: &[TalkLine],
        prompt: &mut Prompt,
    ) -> PortResult<Option<Privacy>> {
        // Characters of a chat app or of a mystery bring nothing along.
        if world.has_chat() || world.plot.mystery.is_some() {
            return Ok(None);
        }

        let store = &**self.parts.process.store();
        let mut life = match CompanionRules::of(world) {
            Ok(None) => public_life(store, world, &context.character).await?,
            _ => companion_life(store, world, context).await?,
        };
        // A person who has joined in has these lines in the talk itself.
        life.experiences
            .retain(|experience| history.iter().all(|line| line.text != experience.text));

        let is_gentle = prompt.is_gentle();
        let heard = prompt.line_to_answer().filter(|_| !is_gentle);
        let cue = RecallCue::new(heard.map_or("", |line| &line.text), &prompt.present);
        let others: BTreeSet<_> = life
            .experiences
            .iter()
            .flat_map(|experience| &experience.others)
            .collect();
        // The names from these experiences that the latest line mentions.
        let named = others
            .into_iter()
            .filter(|name| cue.mentions(name))
            .cloned()
            .collect();

        // A talk that is set at a place of its own overrides where the character is in the world.
        let has_own_place = prompt.place.is_some();
        let chat = prompt.chat.get_or_insert_default();
        chat.resumed_at = Some(resumed_at(history).unwrap_or_else(|| self.parts.clock().now()));
        chat.witnessed = PromptWitnessed::new(life.experiences, &cue);
        chat.named_characters = named;
        chat.whereabouts = life.whereabouts.filter(|_| !has_own_place);
        // A person in pain is not answered with a mood.
        chat.companion_mood = life.mood.filter(|_| !is_gentle);
        Ok(life.privacy)
    }
}

/// The conversations and scenes of a character whom everybody may watch.
async fn public_life(
    store: &dyn Store,
    world: &World,
    character: &Character,
) -> PortResult<WitnessedLife> {
    // In a talk they may have another name than among the characters.
    let character = world
        .character(&character.slug)
        .map_or(character, Arc::as_ref);
    let lines = witnessed::lines(store, world, character, None, LINES_READ).await?;
    let mut life = WitnessedLife {
        experiences: lines
            .iter()
            .map(|line| experience_of(line, &character.name))
            .collect(),
        ..WitnessedLife::default()
    };

    if world.has_travel()
        && let Some(location) = store.where_is(&world.name, &character.slug).await?
    {
        let scenes = witnessed::scenes(store, world, character, &location.place).await?;
        life.experiences.extend(
            scenes
                .iter()
                .rev()
                .filter_map(|scene| scene_experience(scene, &character.name)),
        );
        life.experiences
            .sort_by_key(|experience| Reverse(experience.at));
        life.whereabouts = world
            .place(&location.place)
            .map(|place| match location.state {
                MoveState::Arrived => PromptWhereabouts::At(place.name.clone()),
                MoveState::Sent => PromptWhereabouts::OnTheWayTo(place.name.clone()),
            });
    }
    Ok(life)
}

/// Only its owner may watch a companion, so it brings nothing along while anybody else listens.
async fn companion_life(
    store: &dyn Store,
    world: &World,
    context: &TurnContext<'_>,
) -> PortResult<WitnessedLife> {
    let [listener] = context.listeners()[..] else {
        return Ok(WitnessedLife::default());
    };
    let companion = context
        .speaker
        .character
        .as_ref()
        .and_then(|member| member.companion);
    let found = witnessed::companion_life(
        store,
        world,
        AccountId(listener),
        &context.character,
        companion,
    )
    .await?;

    let Some(life) = found else {
        return Ok(WitnessedLife::default());
    };
    Ok(WitnessedLife {
        experiences: life.experiences,
        whereabouts: None,
        mood: life.mood,
        privacy: Some(Privacy::Confided),
    })
}

/// The time of the first line after the talk's latest pause.
fn resumed_at(history: &[TalkLine]) -> Option<DateTime<Utc>> {
    let since_pause = history
        .chunk_by(|one, next| next.at - one.at < PAUSE)
        .next_back()?;
    Some(since_pause[0].at)
}
