//! Keeps a character from confiding in somebody with whom it is already talking (docs/decisions/the-step.md#gossip).

use super::StepRunner;
use foldhash::HashMap;
use parlor_engine::{Decision, Scene};
use parlor_model::{Conversation, ConversationId, MessageId, Name};
use parlor_ports::store::ConversationFilter;
use parlor_runtime::RunningWorld;

/// How many of a world's latest conversations are read.
const LATEST_READ: u32 = 50;

/// Who was confided in during a recorded run. That depended on the moment at which a step read the store, which a replay
/// can't repeat.
pub(crate) struct RecordedConfidants {
    /// The addressee of each side thread's first line.
    pub(crate) by_line: HashMap<MessageId, Name>,
    /// The recording's last message. If its process was killed, the gossip of the same step may be missing.
    pub(crate) last: Option<MessageId>,
}

impl StepRunner {
    /// Decides a scene, and decides it again if its gossip would go to one of the speaker's partners.
    pub(super) async fn decide_with_partners(
        &self,
        running: &RunningWorld,
        scene: &mut Scene,
    ) -> Decision {
        let engine = &running.runtime.engine;
        let decision = engine.decide(scene);
        let Decision::Speak(plan) = &decision else {
            return decision;
        };
        let Some(confidant) = plan.confidant() else {
            return decision;
        };

        scene.partners = match self.recorded_partners(running, scene) {
            Some(partners) => partners,
            None => self.stored_partners(running, scene).await,
        };
        if scene.partners.contains(confidant) {
            engine.decide(scene)
        } else {
            decision
        }
    }

    /// In a replay, everybody counts as a partner except the one who was confided in. Returns `None` outside a replay,
    /// and for the recording's last step, whose gossip may be missing.
    fn recorded_partners(&self, running: &RunningWorld, scene: &Scene) -> Option<Vec<Name>> {
        let recorded = self.recorded_confidants.get()?;
        let event = scene.envelope.id.0;
        if recorded.last == Some(MessageId::derive(event, "reply")) {
            return None;
        }

        let confidant = recorded.by_line.get(&MessageId::derive(event, "gossip"));
        let cast = running.runtime.engine.world().public_cast();
        Some(
            cast.map(|character| character.name.clone())
                .filter(|name| Some(name) != confidant)
                .collect(),
        )
    }

    async fn stored_partners(&self, running: &RunningWorld, scene: &Scene) -> Vec<Name> {
        // Scripts without a pause run as fast as they can, and nobody watches their threads overlap.
        let pace = scene.pace.unwrap_or(running.runtime.engine.pace());
        if pace.is_zero() && !running.is_slow {
            return Vec::new();
        }

        let filter = ConversationFilter {
            world: Some(scene.conversation.world.clone()),
            ..ConversationFilter::default()
        };
        let latest = self
            .retry_forever("conversations", || {
                self.store().conversations(&filter, None, LATEST_READ)
            })
            .await;
        partners_among(&latest.items, &scene.conversation, &scene.character.name)
    }
}

/// Those with whom `speaker_name` talks in the conversations that have the same root as `current`. Other conversations
/// don't count, or a small cast with many conversations at once would never gossip. Closed ones do count, because all
/// threads of a root end with the same exchange, one after the other.
fn partners_among(
    latest: &[Conversation],
    current: &Conversation,
    speaker_name: &Name,
) -> Vec<Name> {
    let parents: HashMap<_, _> = latest
        .iter()
        .chain([current])
        .filter_map(|conversation| Some((conversation.id, conversation.parent_id?)))
        .collect();
    let root = root_of(current.id, &parents);
    latest
        .iter()
        .filter(|conversation| {
            conversation.has_participant(speaker_name) && root_of(conversation.id, &parents) == root
        })
        .flat_map(|conversation| &conversation.participants)
        .filter(|name| *name != speaker_name)
        .cloned()
        .collect()
}

fn root_of(
    mut id: ConversationId,
    parents: &HashMap<ConversationId, ConversationId>,
) -> ConversationId {
    while let Some(parent) = parents.get(&id) {
        id = *parent;
    }
    id
}
