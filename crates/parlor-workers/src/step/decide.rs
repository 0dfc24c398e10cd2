//! Checks an event against its scene, and asks the engine what it leads to.

use super::spans::StepSpans;
use super::timing::BatchTimer;
use super::{
    DecidedStep, DeferredWork, Progress, StepResult, StepRunner, SuppliedWords, defer, refuse,
    speak, unknown_character, unknown_world,
};
use parlor_engine::quarrels::SceneQuarrels;
use parlor_engine::{Decision, Scene};
use parlor_model::Envelope;
use parlor_model::conversations::pace::Pace;
use parlor_ports::store::SceneRecord;
use parlor_world::{Character, World};
use std::ops::ControlFlow::{self, Break, Continue};
use std::sync::Arc;

impl StepRunner {
    /// Decides what an event leads to. `Continue` holds lines whose words can be found at once. `Break` means that the
    /// step is over, needs only a commit, or is deferred because a language model has to speak.
    ///
    /// `record` is the event's scene as the store has it. `supplied_words` come from a bot whose program runs
    /// elsewhere.
    pub(super) async fn decide(
        &self,
        event: &Arc<Envelope>,
        record: Option<SceneRecord>,
        batch_timer: &BatchTimer,
        supplied_words: Option<SuppliedWords>,
    ) -> ControlFlow<Progress, DecidedStep> {
        let Some(running) = self.process.running(&event.world) else {
            return Break(refuse(unknown_world(event)));
        };
        let runtime = &running.runtime;
        let world = runtime.engine.world();
        if world.character(&event.recipient).is_none() && self.has_departed(event) {
            return Break(Progress::Commit(self.done_with(event)));
        }
        let character = recipient_of(event, world)?;
        let record = check_record(event, world, record)?;

        // In a paused world, the event goes back into the outbox until the world resumes.
        if record.is_paused {
            let inbox = world.inbox_in(&record.conversation, character);
            let spans = StepSpans::of(event, || inbox.clone(), &batch_timer.decided(event));
            let parked = self.park(event, inbox);
            return Break(Progress::Commit(parked.tracked(spans)));
        }

        let mut recalled = record.recalled;
        recalled.retain(|line| world.may_recall(character, line, Some(event.conversation)));
        let mut scene = Scene {
            envelope: event.original_event(),
            character: character.clone(),
            conversation: record.conversation,
            heard: record.message,
            memory: record.memory,
            recalled,
            quarrels: SceneQuarrels::default(),
            partners: Vec::new(),
            pace: record.pace.map(Pace::duration),
            speaks_itself: supplied_words.is_some(),
            shows_feelings: runtime.shows_feelings(character),
        };
        if let Some(quarrels) = &running.quarrels {
            let began_at = scene.conversation.created_at;
            self.retry_forever("quarrels", || {
                quarrels.catch_up(&**self.store(), &**self.clock(), &world.name, began_at)
            })
            .await;
            quarrels.add_to(world, &mut scene);
        }

        let mut decision = self.decide_with_partners(&running, &mut scene).await;
        // A line that can't be said because a participant has left is no error. It simply goes unheard.
        if matches!(decision, Decision::Refuse(_))
            && self.has_lost_participant(&scene.conversation, world)
        {
            decision = Decision::Unheard;
        }
        if let Some(given) = supplied_words {
            given.put_into(&mut decision);
        }
        if let Decision::Unheard = decision {
            self.end_unheard(std::slice::from_ref(event)).await;
        }

        let timer = batch_timer.decided(event);
        let plan = match decision {
            Decision::Speak(plan) => plan,
            Decision::Refuse(reason) => return Break(refuse(reason)),
            // Even an event that leads to nothing needs a commit if its outbox row has to be deleted.
            Decision::Nothing | Decision::Unheard if self.clears_own_row => {
                return Break(Progress::Commit(self.done_with(event)));
            }
            Decision::Nothing | Decision::Unheard => {
                return Break(Progress::Over(StepResult::Nothing));
            }
        };

        let is_slow = running.is_slow && speak::is_slow(&runtime.dialects, &plan);
        let decided = DecidedStep {
            delivered: event.clone(),
            running,
            scene,
            plan,
            timer,
        };
        if is_slow {
            return Break(defer(DeferredWork::Lines(decided)));
        }
        Continue(decided)
    }
}

/// Finds the character that an event is for. An unknown recipient ends the step: quietly if it may have left the
/// world, and otherwise with a refusal.
fn recipient_of<'w>(
    event: &Envelope,
    world: &'w World,
) -> ControlFlow<Progress, &'w Arc<Character>> {
    match world.character(&event.recipient) {
        Some(character) => Continue(character),
        None if world.may_have_left(&event.recipient) => Break(Progress::Over(StepResult::Nothing)),
        None => Break(refuse(unknown_character(event))),
    }
}

/// Refuses the event unless its conversation exists and belongs to `world`.
fn check_record(
    event: &Envelope,
    world: &World,
    record: Option<SceneRecord>,
) -> ControlFlow<Progress, SceneRecord> {
    let Some(record) = record else {
        let id = event.conversation;
        return Break(refuse(format!("the store has no conversation {id}")));
    };
    if record.conversation.world != world.name {
        return Break(refuse(format!(
            "conversation {} belongs to another world, '{}'",
            event.conversation, record.conversation.world
        )));
    }
    Continue(record)
}
