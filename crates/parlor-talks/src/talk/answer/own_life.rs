//! What a character brings along from its world's own life into a talk with people.

use super::Answerer;
use super::heard::HeardTalk;
use chrono::{DateTime, TimeDelta, Utc};
use parlor_engine::background::{WITNESSED_LINES_MAX, experience_of};
use parlor_engine::travel::scene_experience;
use parlor_model::MoveState;
use parlor_model::talks::talk::TalkLine;
use parlor_ports::PortResult;
use parlor_ranking::RecallCue;
use parlor_runtime::witnessed;
use parlor_world::prompt::{PromptWhereabouts, PromptWitnessed};
use parlor_world::{Prompt, World};
use std::cmp::Reverse;
use std::collections::BTreeSet;

/// How many witnessed lines are read, including those that were said while the talk went on.
const LINES_READ: u32 = 5 * WITNESSED_LINES_MAX;
/// After this long without a line, models have usually dropped the talk from their cache.
const PAUSE: TimeDelta = TimeDelta::minutes(5);

impl Answerer {
    /// Adds the lines and scenes that the character has lately witnessed, and where it is.
    pub(super) async fn add_own_life(
        &self,
        world: &World,
        talk: &HeardTalk<'_>,
        history: &[TalkLine],
        prompt: &mut Prompt,
    ) -> PortResult<()> {
        if world.has_chat() || world.plot.mystery.is_some() {
            return Ok(());
        }

        let store = &**self.parts.process.store();
        let me = talk.me;
        let mut experiences: Vec<_> = witnessed::lines(store, world, me, None, LINES_READ)
            .await?
            .iter()
            // A person who has joined in has these lines in the talk itself.
            .filter(|line| talk.lines.iter().all(|heard| heard.text != line.text))
            .map(|line| experience_of(line, &me.name))
            .collect();

        let mut whereabouts = None;
        if world.travels()
            && let Some(found) = store.where_is(&world.name, &me.slug).await?
        {
            let scenes = witnessed::scenes(store, world, me, &found.place).await?;
            experiences.extend(
                scenes
                    .iter()
                    .rev()
                    .filter_map(|made| scene_experience(made, &me.name)),
            );
            experiences.sort_by_key(|one| Reverse(one.at));
            whereabouts = world.place(&found.place).map(|place| match found.state {
                MoveState::Arrived => PromptWhereabouts::At(place.name.clone()),
                MoveState::Sent => PromptWhereabouts::OnTheWayTo(place.name.clone()),
            });
        }

        let heard = prompt.heard().filter(|_| !prompt.is_gentle());
        let cue = RecallCue::new(heard.map_or("", |line| &line.text), &prompt.present);
        let others: BTreeSet<_> = experiences.iter().flat_map(|one| &one.others).collect();
        let named = others
            .into_iter()
            .filter(|name| cue.mentions(name))
            .cloned()
            .collect();

        let has_own_place = prompt.place.is_some();
        let chat = prompt.chat.get_or_insert_default();
        chat.resumed_at = Some(resumed_at(history).unwrap_or_else(|| self.parts.clock().now()));
        chat.witnessed = PromptWitnessed::new(experiences, &cue);
        chat.named = named;
        chat.whereabouts = whereabouts.filter(|_| !has_own_place);
        Ok(())
    }
}

/// The time of the first line after the talk's latest pause.
fn resumed_at(history: &[TalkLine]) -> Option<DateTime<Utc>> {
    let sitting = history
        .chunk_by(|one, next| next.at - one.at < PAUSE)
        .next_back()?;
    Some(sitting[0].at)
}
