//! Chains. If one process acts for both sides of a conversation that has no pauses, it continues the conversation
//! without the bus and commits the lines together. Only the envelopes that are left at the end go into the outbox and
//! onto the bus (docs/decisions/the-step.md).

use super::commit::DecidedBatch;
use super::cover::CoveredRoles;
use super::{PreparedStep, Progress, SpokenStep, StepRunner, speak};
use parlor_engine::quarrels::SceneQuarrels;
use parlor_engine::{Decision, Scene};
use parlor_model::{
    Conversation, ConversationStatus, Effects, Envelope, EventBody, Guard, Message, Name,
};
use parlor_ports::store::SceneRecord;
use parlor_runtime::RunningWorld;
use parlor_world::Character;
use std::sync::Arc;
use std::time::Duration;
use uuid::Uuid;

/// On the embedded bus, only batches of at least this size form chains. A smaller batch means that the process is
/// keeping up.
const CHAINED_BATCH_MIN: usize = 8;
/// The longest chain, whatever the settings say.
const LINES_MAX: u16 = 1_024;
/// The chains so far are committed after this many steps, because other writers have to wait for the transaction.
const COMMIT_STEPS: usize = 2_048;
/// The task yields after this many steps. If the store keeps no lines, the steps are also committed then, while they
/// are still in the CPU's cache.
const YIELD_STEPS: usize = 192;

/// How far the chains of one batch may go.
#[derive(Default)]
pub(super) struct Reach {
    /// The maximum length of a chain; 0 or 1 disables chains.
    steps_max: usize,
    covered: CoveredRoles,
}

/// A conversation as it will be once the steps so far are committed.
struct Draft<'a> {
    reach: &'a Reach,
    running: RunningWorld,
    conversation: Arc<Conversation>,
    pace: Option<Duration>,
    /// The messages in the first speaker's memory. The store does not report who else heard them.
    loaded_memory: Vec<Arc<Message>>,
    /// Whether `loaded_memory` reaches back to the start of the conversation.
    is_memory_complete: bool,
    /// The messages that the chain has added, each with its audience.
    added: Vec<(Arc<Message>, Arc<[Name]>)>,
    /// The characters that this process is known to act or cover for.
    local: Vec<Arc<Character>>,
}

/// The result of handling an envelope within a chain.
#[expect(
    clippy::large_enum_variant,
    reason = "returned and taken apart at once"
)]
enum Link {
    /// The envelope has these effects.
    Step(Effects),
    /// The envelope has no effects and need not be sent.
    Nothing,
    /// The envelope must be sent on the bus.
    NeedsBus,
}

impl StepRunner {
    /// Determines how far the chains of a batch may go, given that the settings allow `chain_max` lines.
    pub(super) async fn reach(&self, scenes: &[Option<SceneRecord>], chain_max: u16) -> Reach {
        let keeps_up = self.outbox_is_the_durability() && scenes.len() < CHAINED_BATCH_MIN;
        match scenes.iter().flatten().next() {
            Some(scene) if chain_max > 1 && !keeps_up => Reach {
                steps_max: chain_max.min(LINES_MAX).into(),
                covered: self.covered_roles(scene).await,
            },
            _ => Reach::default(),
        }
    }

    /// Settles a step and those that follow directly from it.
    pub(super) async fn settle_chain(
        &self,
        first: SpokenStep,
        reach: &Reach,
        batch: &mut DecidedBatch,
    ) {
        let draft = Draft::begin(&first, reach);
        let first = self.settle(first);
        let Some(draft) = draft else {
            return batch.push(Progress::Commit(first));
        };

        let steps_before = batch.unwritten();
        self.extend_chain(draft, first, batch).await;

        let has_passed_yield_mark = batch.unwritten() / YIELD_STEPS > steps_before / YIELD_STEPS;
        if has_passed_yield_mark {
            if batch.unwritten() >= COMMIT_STEPS || !self.store().keeps_lines() {
                self.commit_so_far(batch).await;
            }
            tokio::task::yield_now().await;
        }
    }

    /// Adds `latest` to the batch, followed by the asides and answers that can be handled without the bus. Each answer
    /// becomes the next `latest`, until the chain is at its limit or an envelope has to be sent.
    async fn extend_chain(
        &self,
        mut draft: Draft<'_>,
        mut latest: PreparedStep,
        batch: &mut DecidedBatch,
    ) {
        let trace = latest.trace;
        draft.add(&latest.effects);
        for _ in 1..draft.reach.steps_max {
            let aside = match self.follow(&mut draft, &mut latest, is_overheard).await {
                Link::Step(effects) => Some(effects),
                Link::Nothing => None,
                // The aside has to go by the bus, so the answer must too, or it would overtake the aside.
                Link::NeedsBus => break,
            };
            let answer = self.follow(&mut draft, &mut latest, is_said).await;

            // The step is added only now, because `follow` removes the envelopes that it has handled from it.
            batch.add(latest);
            if let Some(aside) = aside {
                batch.add(following_step(aside, trace));
            }
            match answer {
                Link::Step(effects) => latest = following_step(effects, trace),
                Link::Nothing | Link::NeedsBus => return,
            }
        }
        batch.add(latest);
    }

    /// Handles the first envelope matching `is_wanted` that `step` sends within its conversation. The envelope is
    /// removed from the step unless it still has to be sent on the bus.
    async fn follow(
        &self,
        draft: &mut Draft<'_>,
        step: &mut PreparedStep,
        is_wanted: fn(&EventBody) -> bool,
    ) -> Link {
        let sends = &mut step.effects.sends;
        let found = sends.iter().position(|row| {
            row.envelope.conversation == draft.conversation.id && is_wanted(&row.envelope.body)
        });
        let Some(index) = found else {
            return Link::Nothing;
        };

        let link = self.step_in_draft(draft, &sends[index].envelope).await;
        if let Link::Step(effects) = &link {
            draft.add(effects);
        }
        if !matches!(link, Link::NeedsBus) {
            let handled = sends.remove(index);
            if is_said(&handled.envelope.body) {
                step.skips_bus = true;
            }
        }
        link
    }

    /// Decides, speaks and settles an envelope against the draft instead of the store.
    async fn step_in_draft(&self, draft: &mut Draft<'_>, envelope: &Arc<Envelope>) -> Link {
        let Some(scene) = self.scene_in(draft, envelope) else {
            return Link::NeedsBus;
        };

        let running = &draft.running;
        let engine = &running.runtime.engine;
        let plan = match engine.decide(&scene) {
            Decision::Speak(plan) => plan,
            Decision::Nothing => return Link::Nothing,
            Decision::Refuse(_) | Decision::Unheard => return Link::NeedsBus,
        };

        if running.is_slow && speak::is_slow(&running.runtime.dialects, &plan) {
            return Link::NeedsBus;
        }
        match speak::speak(running, &plan, envelope.traceparent, None).await {
            Ok(spoken) => Link::Step(engine.settle(&scene, plan, spoken, self.clock().now())),
            // The envelope takes the bus instead, and its ordinary step retries or reports the failure.
            Err(_) => Link::NeedsBus,
        }
    }

    /// Builds the scene of an envelope from the draft. Returns `None` if this process neither acts nor covers for the
    /// recipient, or if the draft lacks some of the recipient's memory.
    fn scene_in(&self, draft: &mut Draft<'_>, envelope: &Arc<Envelope>) -> Option<Scene> {
        let (EventBody::Said(heard) | EventBody::Overheard(heard)) = &envelope.body else {
            return None;
        };
        let character = self.local_recipient(draft, envelope)?;
        let mut scene = Scene {
            memory: draft.memory(&character, heard)?,
            shows_feelings: draft.running.runtime.shows_feelings(&character),
            envelope: envelope.clone(),
            character,
            conversation: draft.conversation.clone(),
            heard: Some(heard.clone()),
            recalled: Vec::new(),
            quarrels: SceneQuarrels::default(),
            partners: Vec::new(),
            pace: draft.pace,
            speaks_itself: false,
        };
        if let Some(quarrels) = &draft.running.quarrels {
            quarrels.add_to(draft.running.runtime.engine.world(), &mut scene);
        }
        Some(scene)
    }

    /// Returns the recipient of an envelope if this process acts or covers for it, and caches that in the draft.
    fn local_recipient(
        &self,
        draft: &mut Draft<'_>,
        envelope: &Envelope,
    ) -> Option<Arc<Character>> {
        if let Some(character) = draft.local.iter().find(|c| c.slug == envelope.recipient) {
            return Some(character.clone());
        }

        let world = draft.running.runtime.engine.world();
        let covered = &draft.reach.covered;
        let character = world.character(&envelope.recipient).filter(|character| {
            self.local_cast.has(&world.name, character) || covered.has(&world.name, character)
        })?;
        draft.local.push(character.clone());
        Some(character.clone())
    }
}

/// A step that is committed only if the step before it in the batch is.
fn following_step(mut effects: Effects, trace: Uuid) -> PreparedStep {
    effects.depends_on_previous = true;
    PreparedStep::new(effects, trace)
}

impl<'a> Draft<'a> {
    /// Begins a draft with a step, or returns `None` if no chain can follow from that step.
    fn begin(first: &SpokenStep, reach: &'a Reach) -> Option<Self> {
        let running = &first.lines.running;
        let scene = &first.lines.scene;
        let engine = &running.runtime.engine;

        // With more than two participants, the bus decides who answers first. Recall needs the store. A sampled trace
        // must show every envelope being sent. An aside on the latest line may still be on the bus, where the draft
        // would miss it.
        let can_chain = reach.steps_max > 1
            && scene.pace.unwrap_or(engine.pace()).is_zero()
            && scene.conversation.participants.len() == 2
            && scene.conversation.has_participant(&scene.character.name)
            && engine.world().memory.recall == 0
            && first.spans.is_none()
            && first.spoken.is_ok()
            && (scene.conversation.line_count() == 0
                || !engine.may_be_overheard(&scene.conversation));
        can_chain.then(|| Self {
            reach,
            running: running.clone(),
            conversation: scene.conversation.clone(),
            pace: scene.pace,
            loaded_memory: scene.memory.clone(),
            is_memory_complete: scene.conversation.line_count() == 0
                || scene.memory.len() < running.runtime.window_of(&scene.character) as usize,
            added: Vec::new(),
            local: vec![scene.character.clone()],
        })
    }

    /// Applies the effects of a step to the draft.
    fn add(&mut self, effects: &Effects) {
        let id = self.conversation.id;
        let in_conversation = effects
            .messages
            .iter()
            .filter(|new| new.message.conversation_id == id);
        self.added
            .extend(in_conversation.map(|new| (new.message.clone(), new.audience.clone())));

        if let Guard::Advance { close_at, .. } = effects.guard {
            let conversation = Arc::make_mut(&mut self.conversation);
            conversation.exchanges += 1;
            if close_at.is_some() {
                conversation.status = ConversationStatus::Closed;
                conversation.ended_at = close_at;
            }
        }
    }

    /// Returns what the store would load as the memory of `character`, up to `heard`. Returns `None` if that memory may
    /// contain messages that the draft does not have.
    fn memory(&self, character: &Character, heard: &Message) -> Option<Vec<Arc<Message>>> {
        let window = self.running.runtime.window_of(character) as usize;
        // The memory is collected backwards from `heard`, and reversed at the end.
        let mut memory: Vec<_> = self
            .added
            .iter()
            .rev()
            .skip_while(|(message, _)| message.id != heard.id)
            .filter(|(_, audience)| audience.contains(&character.name))
            .take(window)
            .map(|(said, _)| said.clone())
            .collect();

        let takes_part = self.conversation.has_participant(&character.name);
        if takes_part {
            let loaded =
                self.loaded_memory.iter().rev().filter(|said| {
                    said.from == character.name || said.to.contains(&character.name)
                });
            memory.extend(loaded.take(window - memory.len()).cloned());
        }

        // A character outside the conversation may have overheard any of the loaded lines.
        let knows_all = self.is_memory_complete && (takes_part || self.loaded_memory.is_empty());
        memory.reverse();
        (memory.len() == window || knows_all).then_some(memory)
    }
}

fn is_said(body: &EventBody) -> bool {
    matches!(body, EventBody::Said(_))
}

fn is_overheard(body: &EventBody) -> bool {
    matches!(body, EventBody::Overheard(_))
}
