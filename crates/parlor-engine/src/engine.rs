//! Decide and settle: the two pure halves of a step, before and after the dialect speaks.

use crate::error::EngineError;
use crate::mechanics::bots::Bots;
use crate::mechanics::grudges::Grudges;
use crate::mechanics::{self, Mechanic};
use crate::plan::{Decision, Plan, PlannedLine, SettledLine, WordSource};
use crate::rooms::RoomRules;
use crate::scene::Scene;
use crate::settings::feed::Feed;
use crate::settings::travel::Travel;
use crate::{cards, quarrels, sentiment, settings};
use chrono::{DateTime, Utc};
use parlor_model::text::printable;
use parlor_model::{
    Conversation, ConversationKind, ConversationStatus, Dice, Effects, Envelope, EventBody,
    EventId, Guard, Message, MessageId, MessageKind, Name, NewMessage, OutboxRow, QuarrelEffect,
    SpeakerRole, Utterance,
};
use parlor_world::{Prompt, Purpose, World};
use std::sync::Arc;
use std::time::Duration;

/// The rules of one world, ready to run.
pub struct Engine {
    world: Arc<World>,
    seed: u64,
    pace: Duration,
    mechanics: Vec<Box<dyn Mechanic>>,
    travel: Option<Travel>,
    bots: Option<Bots>,
    feed: Option<Feed>,
    grudges: Option<Grudges>,
    rooms: Option<RoomRules>,
}

impl Engine {
    /// The rules of `world`, with dice seeded by `seed` and a pause of `pace` between lines.
    pub fn new(world: Arc<World>, seed: u64, pace: Duration) -> Result<Self, EngineError> {
        Ok(Self {
            mechanics: mechanics::acting_mechanics_of(&world)?,
            travel: settings::of(&world)?,
            bots: settings::of(&world)?,
            feed: settings::of(&world)?,
            grudges: settings::of(&world)?,
            rooms: RoomRules::of(&world, seed)?,
            world,
            seed,
            pace,
        })
    }

    pub fn world(&self) -> &Arc<World> {
        &self.world
    }

    /// The default pause between lines.
    pub fn pace(&self) -> Duration {
        self.pace
    }

    pub fn seed(&self) -> u64 {
        self.seed
    }

    pub fn travel(&self) -> Option<&Travel> {
        self.travel.as_ref()
    }

    pub fn bots(&self) -> Option<&Bots> {
        self.bots.as_ref()
    }

    pub fn feed(&self) -> Option<&Feed> {
        self.feed.as_ref()
    }

    pub fn grudges(&self) -> Option<&Grudges> {
        self.grudges.as_ref()
    }

    pub fn rooms(&self) -> Option<&RoomRules> {
        self.rooms.as_ref()
    }

    /// True if somebody outside may hear a line of this conversation and remark on it.
    pub fn may_be_overheard(&self, conversation: &Conversation) -> bool {
        self.mechanics
            .iter()
            .any(|mechanic| mechanic.may_overhear(&self.world, conversation))
    }

    /// Decides which lines the scene's event leads to: the recipient's own line, if any, and those that the world's
    /// mechanics add. The lines have no words yet, unless those are given.
    pub fn decide(&self, scene: &Scene) -> Decision {
        // `Err` holds a decision that ends the step here. Otherwise the plan starts with one line or none.
        let lines = match self.first_line(scene) {
            Ok(line) => Vec::from_iter(line),
            Err(decision) => return decision,
        };
        if let Some(missing_addressee) = lines.first().and_then(|line| self.missing_addressee(line))
        {
            if self.bots.is_some() {
                // Bots can leave at any time, so nobody is waiting for the answer.
                return Decision::Unheard;
            }
            return Decision::Refuse(format!(
                "'{missing_addressee}', to whom {} would speak, is not in the cast of '{}'",
                scene.character.slug, self.world.name
            ));
        }

        let mut plan = Plan {
            dice: self.dice(scene),
            exchanges_max: None,
            lines,
        };
        for mechanic in &self.mechanics {
            mechanic.decide(&self.world, scene, &mut plan);
        }
        apply_exchange_limit(&mut plan);
        cards::add_lore(&mut plan);

        if plan.lines.is_empty() {
            Decision::Nothing
        } else {
            Decision::Speak(plan)
        }
    }

    /// Computes a plan's effects once its lines have words. `spoken` has one entry per line, in order.
    pub fn settle(
        &self,
        scene: &Scene,
        plan: Plan,
        spoken: Vec<Utterance>,
        now: DateTime<Utc>,
    ) -> Effects {
        let mut effects = Effects::none(scene.envelope.id);
        let dice = plan.dice;
        let exchanges_max = plan.exchanges_max;
        for (index, (line, words)) in plan.lines.into_iter().zip(spoken).enumerate() {
            // The first line's guard covers all the lines of the plan.
            if index == 0 {
                effects.guard = guard_of(&line, exchanges_max, now);
            }
            self.settle_line(scene, line, words, (dice, exchanges_max, now), &mut effects);
        }
        effects
    }

    /// Adds one line to `effects`: its message, the envelopes that it causes, and the conversation that it opens, if
    /// any.
    fn settle_line(
        &self,
        scene: &Scene,
        mut line: PlannedLine,
        words: Utterance,
        (dice, exchanges_max, now): (Dice, Option<u32>, DateTime<Utc>),
        effects: &mut Effects,
    ) {
        let closes_conversation = line.is_last(exchanges_max);
        let skips_quarrel_turn = words.skips_quarrel_turn;
        let mut message = message_of(&mut line, scene.envelope.id, words, now);
        // With grudges, each message records what it does to a quarrel. Words that leave out the turn that the dice had
        // chosen for the quarrel do nothing to it.
        if self.grudges.is_some() {
            message.quarrel = Some(if skips_quarrel_turn {
                QuarrelEffect::Neutral
            } else {
                quarrels::effect_of(&message, line.prompt())
            });
        }
        let message = Arc::new(message);

        // The speaker and the addressees hear the line.
        let mut audience = Vec::with_capacity(1 + message.to.len());
        audience.push(message.from.clone());
        audience.extend(message.to.iter().filter(|to| **to != message.from).cloned());
        let trace_id = scene.envelope.trace_id();
        let pace = scene.pace.unwrap_or(self.pace);
        let sends = &mut effects.sends;

        // Only an ordinary line is delivered to its addressees, after the pause between two lines.
        if message.kind == MessageKind::Line {
            let hearers = message
                .to
                .iter()
                .filter_map(|name| self.world.character_named(name));
            for hearer in hearers {
                let envelope = Envelope::said(&self.world.name, &message, &hearer.slug, trace_id);
                sends.push(OutboxRow {
                    inbox: self.world.inbox_in(&line.conversation, hearer),
                    envelope: Arc::new(envelope),
                    due_at: now + pace,
                    is_parked: false,
                });
            }
        }

        // The mechanics may add hearers and envelopes, as for a character who overhears the line.
        let mut settled_line = SettledLine {
            message: &message,
            conversation: &line.conversation,
            id_label: line.id_label,
            closes_conversation,
            dice,
            pace,
            trace_id,
            audience: &mut audience,
            sends,
        };
        for mechanic in &self.mechanics {
            mechanic.extend_effects(&self.world, &mut settled_line);
        }

        effects.messages.push(NewMessage {
            message,
            audience: audience.into(),
            latency: None,
        });
        if line.opens_conversation {
            effects
                .opened
                .push(conversation_opened_by(line, closes_conversation, now));
        }
    }

    /// The first addressee who is not in the cast. Sessions are exempt, because people are never in a cast.
    fn missing_addressee<'a>(&self, line: &'a PlannedLine) -> Option<&'a str> {
        if line.conversation.kind == ConversationKind::Session {
            return None;
        }
        line.to
            .iter()
            .map(Name::as_str)
            .find(|name| self.world.character_named(name).is_none())
    }

    fn dice(&self, scene: &Scene) -> Dice {
        Dice::new(self.seed, scene.envelope.id.0)
    }

    /// The line that the event itself calls for, if any, before the mechanics add theirs. `Err` holds the final
    /// decision if the event is refused or needs no answer.
    fn first_line(&self, scene: &Scene) -> Result<Option<PlannedLine>, Decision> {
        let refusal = match &scene.envelope.body {
            EventBody::Opening(opening) => {
                return self.open_line(scene, opening.text.as_deref()).map(Some);
            }
            EventBody::Said(_) => return self.answer_line(scene).map(Some),
            // A mechanic may still add a remark by the character who overheard.
            EventBody::Overheard(_) => return heard_message(scene).map(|_| None),
            EventBody::Wrote(_) | EventBody::Answered(_) => {
                "a chat event is for the role 'mind', not for a step"
            }
            EventBody::Arrival(_) => "an arrival is for a place, not for a character",
            EventBody::Again(_) => "a redelivery must be decided as its original event",
        };
        Err(Decision::Refuse(refusal.to_owned()))
    }

    /// Plans the first line of a conversation. Its words are the given `text`, or else the greeting on the speaker's
    /// card, or else come from a dialect. `Err` holds the decision that ends the step instead.
    fn open_line(&self, scene: &Scene, text: Option<&str>) -> Result<PlannedLine, Decision> {
        let conversation = &scene.conversation;
        if conversation.participants.first() != Some(&scene.character.name) {
            let id = conversation.id;
            let speaker_slug = &scene.character.slug;
            let why = format!("conversation {id} is not {speaker_slug}'s to open");
            return Err(Decision::Refuse(why));
        }
        // The conversation is over, or its first line has been said already.
        if !conversation.is_active() || conversation.line_count() > 0 {
            return Err(Decision::Nothing);
        }

        let to = conversation.others(&scene.character.name);
        let given_text = text
            .map(str::to_owned)
            .or_else(|| cards::greeting(scene, self.dice(scene)));
        let words = match given_text {
            Some(text) => WordSource::Given(text),
            None => WordSource::Prompt(Box::new(self.prompt(scene, Purpose::Open, to.clone()))),
        };
        Ok(PlannedLine::new(scene, "open", to, words))
    }

    fn answer_line(&self, scene: &Scene) -> Result<PlannedLine, Decision> {
        let heard = heard_message(scene)?;
        if heard.kind != MessageKind::Line || !heard.to.contains(&scene.character.name) {
            let why = format!(
                "message {} was not said to {}",
                heard.id, scene.character.slug
            );
            return Err(Decision::Refuse(why));
        }
        let is_already_answered = scene.conversation.line_count() > heard.order;
        if !scene.conversation.is_active() || is_already_answered {
            return Err(Decision::Nothing);
        }

        let to = scene.conversation.others(&scene.character.name);
        let words = WordSource::Prompt(Box::new(self.prompt(scene, Purpose::Reply, to.clone())));
        Ok(PlannedLine::new(scene, "reply", to, words))
    }

    fn prompt(&self, scene: &Scene, purpose: Purpose, to: Vec<Name>) -> Prompt {
        Prompt {
            bond: scene.bond_with(&to),
            to,
            order: scene.conversation.line_count() + 1,
            ..scene.prompt(&self.world, purpose, self.dice(scene))
        }
    }
}

/// The message that the event is about.
fn heard_message(scene: &Scene) -> Result<&Message, Decision> {
    scene.heard.as_deref().ok_or_else(|| {
        let id = scene.conversation.id;
        let why = format!("the store has no such message in conversation {id}");
        Decision::Refuse(why)
    })
}

/// Drops the lines beyond the exchange limit and marks the last lines as such. If the first line is dropped, all
/// are, because it carries their guard.
fn apply_exchange_limit(plan: &mut Plan) {
    let Some(max) = plan.exchanges_max else {
        return;
    };
    if plan.lines.first().is_some_and(|line| line.exchange() > max) {
        plan.lines.clear();
    }
    plan.lines.retain(|line| line.exchange() <= max);

    for line in &mut plan.lines {
        let is_last = line.is_last(Some(max));
        if let WordSource::Prompt(prompt) = &mut line.words {
            prompt.is_last = is_last;
        }
    }
}

/// The condition under which the store accepts a step whose first line is `line`.
fn guard_of(line: &PlannedLine, exchanges_max: Option<u32>, now: DateTime<Utc>) -> Guard {
    let conversation = line.conversation.id;
    match line.kind {
        MessageKind::Aside => Guard::Aside {
            conversation,
            allows_closed: line.may_follow_end,
        },
        MessageKind::Line | MessageKind::Scene => Guard::Advance {
            conversation,
            exchanges: line.conversation.exchanges,
            close_at: line.is_last(exchanges_max).then_some(now),
        },
    }
}

/// The conversation that `line` opens, as it stands after that line.
fn conversation_opened_by(
    line: PlannedLine,
    closes_conversation: bool,
    now: DateTime<Utc>,
) -> Conversation {
    let mut opened = Conversation {
        exchanges: line.exchange(),
        created_at: now,
        ..Arc::unwrap_or_clone(line.conversation)
    };
    if closes_conversation {
        (opened.status, opened.ended_at) = (ConversationStatus::Closed, Some(now));
    }
    opened
}

/// Builds the message for a line, moving the lists of names out of it.
fn message_of(
    line: &mut PlannedLine,
    event: EventId,
    words: Utterance,
    now: DateTime<Utc>,
) -> Message {
    let conversation = &line.conversation;
    let text = printable(words.text);
    Message {
        id: MessageId::derive(event.0, line.id_label),
        conversation_id: conversation.id,
        parent_id: conversation.parent_id,
        conversation_kind: conversation.kind,
        // The store assigns an aside's number.
        order: if line.kind == MessageKind::Aside {
            0
        } else {
            conversation.line_count() + 1
        },
        from: line.from.name.clone(),
        to: std::mem::take(&mut line.to),
        sentiment: words.sentiment.unwrap_or_else(|| sentiment::score(&text)),
        text,
        kind: line.kind,
        role: SpeakerRole::Ai,
        heard_from: std::mem::take(&mut line.heard_from),
        fallback: words.marks.fallback,
        quarrel: None,
        created_at: now,
    }
}
