//! **Grudges** (`[mechanics.grudges]`): a quarrel outlasts its conversation. [`crate::quarrels`] derives who is cross
//! with whom. This mechanic adds the speaker's quarrels to each prompt, and rolls the dice for what the line does about
//! them. A dialect only finds the words.

use super::Mechanic;
use crate::plan::{Plan, WordSource};
use crate::scene::Scene;
use crate::settings::MechanicSettings;
use chrono::{DateTime, TimeDelta, Utc};
use parlor_model::conversations::quarrel::{Grudge, QuarrelTurn};
use parlor_world::{Prompt, Purpose, World};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A quarrel is always the subject for this many lines after it has begun, and at the start of each later conversation.
const CONFRONTATION_LINES: u32 = 3;
/// Nobody apologises before this line of a conversation, so that a quarrel is seen before it ends. In a short conversation
/// it is earlier, because each of the two must have a chance before the last line.
const APOLOGY_FROM_LINE: u32 = 5;

/// A character who is wronged holds a grudge, in later conversations too, until the other apologises.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Grudges {
    /// The chance, for each reply but the first and the last, that a character loses their temper over something that the other has done, from 0
    /// to 1. With 0, only an insult that a program supplies begins a quarrel.
    #[schemars(range(min = 0.0, max = 1.0))]
    pub flare_up: f64,
    /// The chance that a scripted line is about a quarrel and not about the topic, from 0 to 1. The first lines of
    /// a quarrel always are, and so are the first lines of the pair's later conversations.
    #[schemars(range(min = 0.0, max = 1.0))]
    pub bring_up: f64,
    /// The chance that the offender apologises for a quarrel from an earlier conversation, from 0 to 1. It applies to their
    /// replies from the fifth line on (earlier in a short conversation), but not to the last line.
    #[schemars(range(min = 0.0, max = 1.0))]
    pub make_up: f64,
    /// The number of days after which a grudge is forgotten without an apology.
    #[schemars(range(min = 1, max = 3_650))]
    pub days: u32,
}

impl Default for Grudges {
    fn default() -> Self {
        Self {
            flare_up: 0.0,
            bring_up: 0.25,
            make_up: 0.2,
            days: 14,
        }
    }
}

impl MechanicSettings for Grudges {
    const NAME: &'static str = "grudges";
}

impl Mechanic for Grudges {
    fn decide(&self, _world: &World, scene: &Scene, plan: &mut Plan) {
        let third_last_line = plan
            .exchanges_max
            .map_or(u32::MAX, |max| max.saturating_sub(2));
        let apology_from = APOLOGY_FROM_LINE.min(third_last_line);
        for line in &mut plan.lines {
            let is_last = line.is_last(plan.exchanges_max);
            let WordSource::Prompt(prompt) = &mut line.words else {
                continue;
            };

            let mut grudges = scene.quarrels.grudges.clone();
            grudges.sort_by_key(|grudge| relevance(grudge, prompt));
            prompt.quarrels.grudges = grudges;
            if matches!(prompt.purpose, Purpose::Open | Purpose::Reply) {
                prompt.quarrels.turn = self.roll_turn(scene, prompt, is_last, apology_from);
            }
        }
    }
}

/// Orders grudges: those between the speaker and the addressee first, and the speaker's own before the other's.
fn relevance(grudge: &Grudge, prompt: &Prompt) -> impl Ord + use<> {
    let is_with_addressee = prompt.to.iter().any(|name| grudge.involves(name));
    let is_own = grudge.holder == prompt.speaker.name;
    std::cmp::Reverse((is_with_addressee, is_own))
}

impl Grudges {
    /// The time of the oldest wrong that is still resented at `now`.
    pub fn remembered_since(&self, now: DateTime<Utc>) -> DateTime<Utc> {
        now - TimeDelta::days(self.days.into())
    }

    /// Rolls what a line does about the speaker's quarrels, which `prompt` lists by relevance, or `None` if it does
    /// nothing about them. `apology_from` is the number of the first line that may be an apology.
    fn roll_turn(
        &self,
        scene: &Scene,
        prompt: &Prompt,
        is_last: bool,
        apology_from: u32,
    ) -> Option<QuarrelTurn> {
        let heard_id = scene.heard.as_ref().map(|heard| heard.id);
        if heard_id.is_some() && heard_id == scene.quarrels.apology {
            return Some(QuarrelTurn::Forgive);
        }

        let grudges = &prompt.quarrels.grudges;
        let addressee = prompt.to.first()?;
        // The grudges that involve the addressee are sorted first.
        let shared_count = grudges.partition_point(|grudge| grudge.involves(addressee));
        if shared_count > 0 {
            return self.turn_in_quarrel(
                scene,
                prompt,
                &grudges[..shared_count],
                is_last,
                apology_from,
            );
        }

        // The two have no quarrel with each other. An opening line may complain about a third character.
        let dice = prompt.dice;
        if prompt.purpose == Purpose::Open {
            let holds_grudge = grudges.first()?.holder == scene.character.name;
            let complains = holds_grudge && dice.chance("grudges/complain", self.bring_up);
            return complains.then_some(QuarrelTurn::Complain);
        }

        // Two who have made up don't fall out again in the same conversation.
        let is_reconciled = scene.quarrels.apology.is_some();
        let may_start = prompt.order >= CONFRONTATION_LINES && !is_last && !is_reconciled;
        (may_start && dice.chance("grudges/start", self.flare_up)).then_some(QuarrelTurn::Start)
    }

    /// Rolls what a line does about the `grudges` between its speaker and its addressee. Returns `None` for an ordinary
    /// line. `apology_from` is the number of the first line that may be an apology.
    fn turn_in_quarrel(
        &self,
        scene: &Scene,
        prompt: &Prompt,
        grudges: &[Grudge],
        is_last: bool,
        apology_from: u32,
    ) -> Option<QuarrelTurn> {
        let own_grudge = grudges
            .iter()
            .find(|grudge| grudge.holder == scene.character.name);
        let is_offender = grudges
            .iter()
            .any(|grudge| grudge.holder != scene.character.name);
        // When nothing else happens, the wronged one sulks and the offender feels guilty.
        let cold_turn = if own_grudge.is_some() {
            QuarrelTurn::Sulk
        } else {
            QuarrelTurn::Guilt
        };
        if is_last {
            return Some(cold_turn);
        }

        // An insult or an accusation that has just been said is answered like any angry line.
        let heard_id = scene.heard.as_ref().map(|heard| heard.id);
        if grudges
            .iter()
            .any(|grudge| Some(grudge.latest.id) == heard_id)
        {
            return None;
        }

        let this_conversation = scene.conversation.id;
        // The number of the latest line with which the quarrel has flared up in this conversation.
        let flare_up_order = grudges
            .iter()
            .map(|grudge| &grudge.latest)
            .filter(|line| line.conversation_id == this_conversation)
            .map(|line| line.order)
            .max();
        let is_from_earlier_conversation = flare_up_order.is_none();
        let is_at_its_height = prompt.order <= flare_up_order.unwrap_or(0) + CONFRONTATION_LINES;

        let may_apologise =
            is_from_earlier_conversation && is_offender && prompt.order >= apology_from;
        if may_apologise && prompt.dice.chance("grudges/apologise", self.make_up) {
            Some(QuarrelTurn::Apologise)
        } else if is_from_earlier_conversation
            && prompt.order < CONFRONTATION_LINES
            && let Some(own_grudge) = own_grudge
        {
            Some(if own_grudge.began_with_accusation() {
                QuarrelTurn::Remind
            } else {
                QuarrelTurn::Reproach
            })
        } else if is_at_its_height {
            Some(cold_turn)
        } else {
            let brings_up = prompt.dice.chance("grudges/bring up", self.bring_up);
            brings_up.then_some(cold_turn)
        }
    }
}
