//! A stage in memory: runs events through the engine and applies their effects under their guards,
//! as a store would. Words are made up from the prompt's dice.

use chrono::{DateTime, Utc};
use parlor_engine::opening::OpeningRequest;
use parlor_engine::{Decision, Engine, Scene, WordSource};
use parlor_model::steps::topology::ExchangeKind;
use parlor_model::{
    Conversation, ConversationId, ConversationStatus, Effects, Envelope, EventBody, Guard, Message,
    MessageKind, NewMessage, Slug, Utterance,
};
use parlor_world::{
    Access, Character, DialectKind, DialectSpec, InboxKind, Llm, Memory, Prompt, Routing, Template,
    Trigger, World,
};
use serde_json::json;
use std::collections::{BTreeMap, HashMap, VecDeque};
use std::sync::Arc;
use std::time::Duration;
use uuid::Uuid;

pub(crate) fn now() -> DateTime<Utc> {
    DateTime::from_timestamp(1_800_000_000, 0).unwrap()
}

pub(crate) fn world(names: &[&str], mechanics: serde_json::Value) -> Arc<World> {
    let character = |name: &&str| Character {
        dialect: "d".into(),
        ..Character::new(Slug::of_name(name).unwrap(), (*name).to_owned())
    };
    world_of(names.iter().map(character).collect(), mechanics)
}

pub(crate) fn world_of(cast: Vec<Character>, mechanics: serde_json::Value) -> Arc<World> {
    let dialect = DialectSpec::new(DialectKind::Gibberish);
    let world = World {
        plot: Arc::default(),
        visiting: parlor_world::Visiting::default(),
        name: Slug::new("toy").unwrap(),
        title: "Toy".into(),
        about: String::new(),
        background: None,
        dialect: None,
        seed: Some(7),
        access: Access::Open,
        pace: None,
        trigger: Trigger::default(),
        schedule: None,
        faults: Vec::new(),
        routing: Routing {
            prefix: String::new(),
            inbox: InboxKind::Character,
            exchange: "toy".into(),
            exchange_kind: ExchangeKind::Direct,
            queue: Template::new("q-{Name}").unwrap(),
            key: Template::new("{Name}").unwrap(),
            answers: None,
            shards: 1,
        },
        memory: Memory {
            window: 5,
            recall: 0,
            tokens_max: None,
            lore_scan_depth: None,
            people: Default::default(),
        },
        mechanics: serde_json::from_value(mechanics).unwrap(),
        dialects: BTreeMap::from([("d".to_owned(), dialect)]),
        llm: Llm::default(),
        crisis: None,
        retention: Default::default(),
        crisis_phrases: Default::default(),
        danger_check: Default::default(),
        cast: cast.into_iter().map(Arc::new).collect(),
        places: Vec::new(),
        topics: Vec::new(),
        uid: None,
        edition: Default::default(),
        index: Default::default(),
        setting: Arc::default(),
        owned: parlor_world::OwnedCast::default(),
    };
    Arc::new(world.indexed())
}

pub(crate) const FRIENDS: [&str; 4] = ["Ross", "Rachel", "Joey", "Chandler"];

/// Limit 10, gossip and asides as given.
pub(crate) fn friends(gossip: f64, aside: f64) -> Arc<World> {
    world(
        &FRIENDS,
        json!({
            "exchange_limit": { "max": 10 },
            "gossip": { "probability": gossip, "anger_boost": 2.0 },
            "aside": { "by": "chandler", "probability": aside },
        }),
    )
}

/// A prompt that was given to a dialect, with the messages that it was made from.
pub(crate) struct GivenPrompt {
    pub(crate) speaker: parlor_model::Name,
    pub(crate) prompt: Prompt,
    pub(crate) status: ConversationStatus,
}

pub(crate) struct Stage {
    pub(crate) engine: Engine,
    pub(crate) conversations: HashMap<ConversationId, Conversation>,
    pub(crate) messages: Vec<NewMessage>,
    pub(crate) queue: VecDeque<Arc<Envelope>>,
    pub(crate) asked: Vec<GivenPrompt>,
    pub(crate) refused: Vec<String>,
    pub(crate) sent: Vec<(String, Arc<Envelope>)>,
}

impl Stage {
    pub(crate) fn new(world: Arc<World>, seed: u64) -> Self {
        Self {
            engine: Engine::new(world, seed, Duration::ZERO).unwrap(),
            conversations: HashMap::new(),
            messages: Vec::new(),
            queue: VecDeque::new(),
            asked: Vec::new(),
            refused: Vec::new(),
            sent: Vec::new(),
        }
    }

    pub(crate) fn start(&mut self, from: &str, to: &str, key: u128) -> ConversationId {
        let world = self.engine.world().clone();
        let request = OpeningRequest {
            from: world.find_character(from).cloned(),
            to: world.find_character(to).cloned(),
            ..OpeningRequest::default()
        };
        let opened = self
            .engine
            .open(request, Uuid::from_u128(key), now())
            .unwrap();
        assert!(self.apply(opened.effects));
        opened.conversation.id
    }

    /// Delivers events until the queue is empty.
    pub(crate) fn run(&mut self) {
        let mut steps = 0;
        while let Some(envelope) = self.queue.pop_front() {
            self.deliver(&envelope);
            steps += 1;
            assert!(steps < 100_000, "the stage never comes to rest");
        }
    }

    /// Delivers one event. Returns true if it changed anything.
    pub(crate) fn deliver(&mut self, envelope: &Arc<Envelope>) -> bool {
        let Some(scene) = self.scene(envelope) else {
            return false;
        };
        match self.engine.decide(&scene) {
            Decision::Speak(plan) => {
                let spoken = plan
                    .lines
                    .iter()
                    .map(|line| self.speak(&scene, &line.words))
                    .collect();
                let effects = self.engine.settle(&scene, plan, spoken, now());
                self.apply(effects)
            }
            Decision::Nothing | Decision::Unheard => false,
            Decision::Refuse(reason) => {
                self.refused.push(reason);
                false
            }
        }
    }

    fn speak(&mut self, scene: &Scene, words: &WordSource) -> Utterance {
        let text = match words {
            WordSource::Given(text) => text.clone(),
            WordSource::Prompt(prompt) => {
                self.asked.push(GivenPrompt {
                    speaker: prompt.speaker.name.clone(),
                    prompt: (**prompt).clone(),
                    status: scene.conversation.status,
                });
                let mut roll = prompt.dice.roll("words");
                let mood = *roll
                    .pick(&["I hate that", "I love that", "the table has legs"])
                    .unwrap();
                format!("{mood} {:x}", roll.bits())
            }
        };
        Utterance::new(text)
    }

    pub(crate) fn scene(&self, envelope: &Arc<Envelope>) -> Option<Scene> {
        let me = self.engine.world().character(&envelope.recipient)?.clone();
        let conversation = self.conversations.get(&envelope.conversation)?.clone();
        let subject = match &envelope.body {
            EventBody::Said(message) | EventBody::Overheard(message) => Some(message.id),
            _ => None,
        };
        let heard = subject.and_then(|id| self.messages.iter().find(|m| m.message.id == id));
        let order_max = heard.map_or(u32::MAX, |m| m.message.order);
        let mut memory: Vec<Arc<Message>> = self
            .messages
            .iter()
            .filter(|m| {
                m.message.conversation_id == conversation.id && m.audience.contains(&me.name)
            })
            .filter(|m| m.message.kind == MessageKind::Aside || m.message.order <= order_max)
            .map(|m| m.message.clone())
            .collect();
        memory.drain(..memory.len().saturating_sub(5));
        Some(Scene {
            envelope: envelope.clone(),
            character: me,
            conversation: Arc::new(conversation),
            heard: heard.map(|m| m.message.clone()),
            memory,
            recalled: Vec::new(),
            quarrels: parlor_engine::quarrels::SceneQuarrels::default(),
            partners: Vec::new(),
            pace: None,
            speaks_itself: false,
            shows_feelings: true,
        })
    }

    fn apply(&mut self, mut effects: Effects) -> bool {
        let holds = match &effects.guard {
            Guard::None => true,
            Guard::Travel { .. } => false,
            Guard::Open => !self.conversations.contains_key(&effects.opened[0].id),
            Guard::Advance {
                conversation,
                exchanges,
                close_at,
            } => {
                let c = self.conversations.get_mut(conversation).unwrap();
                let holds = c.is_active() && c.exchanges == *exchanges;
                if holds {
                    c.exchanges += 1;
                    if close_at.is_some() {
                        c.status = ConversationStatus::Closed;
                        c.ended_at = *close_at;
                    }
                }
                holds
            }
            Guard::Aside {
                conversation,
                allows_closed: late,
            } => {
                let id = effects.messages[0].message.id;
                Arc::make_mut(&mut effects.messages[0].message).order =
                    1 + u32::try_from(self.lines_of(*conversation, MessageKind::Aside).len())
                        .unwrap();
                (*late || self.conversations[conversation].is_active())
                    && !self.messages.iter().any(|m| m.message.id == id)
            }
        };
        if holds {
            for opened in effects.opened {
                self.conversations.insert(opened.id, opened);
            }
            self.messages.extend(effects.messages);
            for row in effects.sends {
                self.sent.push((row.inbox, row.envelope.clone()));
                self.queue.push_back(row.envelope);
            }
        }
        holds
    }

    pub(crate) fn lines_of(&self, id: ConversationId, kind: MessageKind) -> Vec<&Message> {
        self.messages
            .iter()
            .map(|m| &*m.message)
            .filter(|m| m.conversation_id == id && m.kind == kind)
            .collect()
    }
}
