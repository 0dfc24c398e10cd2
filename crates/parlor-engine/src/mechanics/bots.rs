//! **Bots** (`[mechanics.bots]`): the cast is not in the world file. Any number of bots come and go, in any number
//! of processes. Each names itself, is listed in the directory while it lives, and follows the rates set here. Now
//! and then a free bot picks someone and opens a conversation. A bot that hears a line has had enough with
//! probability `bored`, and its answer is then the last line. (An external program decides for itself which line of
//! its bot is the last.) A bot may leave for good, and another one then replaces it.
//!
//! What happens within a conversation is decided here, in the step, by the event's dice. The role that runs a bot
//! decides, at its own pace, when the bot opens a conversation, with whom, and when it leaves.

#![expect(
    rustdoc::broken_intra_doc_links,
    reason = "editors show these comments, and brackets name a table"
)]

use super::Mechanic;
use crate::plan::{Plan, PlannedLine};
use crate::scene::Scene;
use crate::settings::{MechanicSettings, NamedDialect};
use foldhash::HashMap;
use parlor_model::process::dice::Roll;
use parlor_model::{EventBody, Name, Slug};
use parlor_world::vocabulary::DialectRequirement;
use parlor_world::{Character, World};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::sync::Arc;
use std::time::Duration;

/// With more candidates than this, a bot does not scan them all to find a free one.
const CROWD: usize = 1_000;

/// How bots name themselves.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Names {
    /// Three letters and three digits: abc123.
    #[default]
    Short,
    /// Two words and a number: quiet-heron-42.
    Readable,
}

/// Whom a bot picks.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Choose {
    /// Somebody who is in no conversation; nobody if everyone is in one.
    #[default]
    Free,
    /// Anybody.
    Anybody,
    /// Whoever is in the fewest conversations.
    Quietest,
}

/// When a message that a bot has taken counts as done.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Acknowledge {
    /// When its work is stored. Until then the broker keeps it, and hands it to another consumer if the first one
    /// is gone.
    #[default]
    Manual,
    /// At once. It is lost for good if its process is killed while handling it.
    Auto,
}

/// A cast of bots that come and go.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Bots {
    /// How many bots `parlor up` starts.
    #[schemars(range(min = 0, max = 1_000_000))]
    pub count: u32,
    /// How they name themselves: "short" (abc123) or "readable" (quiet-heron-42).
    pub names: Names,
    /// How many conversations a free bot opens per minute.
    #[schemars(range(min = 0.0, max = 60_000.0))]
    pub opens_per_minute: f64,
    /// A bot is free to open a conversation while it is in fewer than this many.
    #[schemars(range(min = 1, max = 1_000))]
    pub talks_max: u32,
    /// Whom a bot picks as its partner: "free" (somebody who is in no conversation), "anybody", or "quietest" (whoever
    /// is in the fewest).
    pub choose: Choose,
    /// The chance that a bot ends the conversation with its answer, for each line that it hears.
    #[schemars(range(min = 0.0, max = 1.0))]
    pub bored: f64,
    /// How often a bot leaves for good, per hour; another one takes its place.
    #[schemars(range(min = 0.0, max = 3_600.0))]
    pub leaves_per_hour: f64,
    /// Seconds after which a bot that shows no sign of life is removed from the directory.
    #[schemars(range(min = 2, max = 3_600))]
    pub lease_seconds: u32,
    /// Seconds after which a bot gives up a conversation in which nothing is said.
    #[schemars(range(min = 5, max = 86_400))]
    pub patience_seconds: u32,
    /// The dialect of bots that don't choose their own: a name under [dialects]. Default: the first one.
    #[schemars(with = "String")]
    pub dialect: Option<String>,
    /// Lists of sentences. A bot's persona has one from each list, drawn from the seed and its name.
    #[schemars(length(max = 10))]
    pub personas: Vec<Vec<String>>,
    /// When a message that a bot has taken counts as done: "manual" (when its work is stored: nothing is
    /// lost) or "auto" (at once: a killed process loses what it was handling, and the loss is counted).
    pub acknowledge: Acknowledge,
    /// Milliseconds that a process of bots works on each message, one after the other, on top of what it
    /// really takes. Shows what happens to a queue whose consumers are slow.
    #[schemars(range(min = 0, max = 60_000))]
    pub effort_ms: u32,
}

impl Default for Bots {
    fn default() -> Self {
        Self {
            count: 20,
            names: Names::Short,
            opens_per_minute: 6.0,
            talks_max: 1,
            choose: Choose::Free,
            bored: 0.15,
            leaves_per_hour: 0.0,
            lease_seconds: 10,
            patience_seconds: 60,
            dialect: None,
            personas: Vec::new(),
            acknowledge: Acknowledge::Manual,
            effort_ms: 0,
        }
    }
}

impl MechanicSettings for Bots {
    const NAME: &'static str = "bots";
    const BRINGS_CAST: bool = true;

    fn dialects(&self) -> Vec<NamedDialect> {
        let dialect = self.dialect.clone();
        Vec::from_iter(dialect.map(|name| ("dialect", name, DialectRequirement::Any)))
    }
}

impl Mechanic for Bots {
    /// A bored bot says one last line.
    fn decide(&self, _world: &World, scene: &Scene, plan: &mut Plan) {
        let is_generated_reply =
            matches!(scene.envelope.body, EventBody::Said(_)) && !scene.speaks_itself;
        if is_generated_reply && plan.dice.chance("bots.bored", self.bored) {
            // Lower the limit to the reply's own exchange, which makes the reply the last line.
            let reply_exchange = plan.lines.first().map(PlannedLine::exchange);
            plan.exchanges_max = plan.exchanges_max.into_iter().chain(reply_exchange).min();
        }
    }
}

const ADJECTIVES: [&str; 32] = [
    "amber", "brave", "brisk", "calm", "clever", "copper", "cosy", "dapper", "dusky", "eager",
    "fancy", "gentle", "glad", "hasty", "humble", "jolly", "keen", "late", "lucky", "mellow",
    "merry", "misty", "nimble", "odd", "plain", "proud", "quiet", "rusty", "shy", "sleepy",
    "sunny", "witty",
];
const ANIMALS: [&str; 32] = [
    "badger", "bear", "beetle", "crane", "crow", "dormouse", "falcon", "ferret", "finch", "fox",
    "gull", "hare", "heron", "ibis", "jay", "kite", "lark", "lynx", "marten", "mole", "newt",
    "otter", "owl", "pike", "quail", "raven", "robin", "seal", "stoat", "swift", "toad", "wren",
];

impl Names {
    #[must_use]
    pub fn draw(self, roll: &mut Roll) -> Slug {
        let name = match self {
            Self::Short => {
                let name: String = (0..3)
                    .map(|_| char::from(b"abcdefghijklmnopqrstuvwxyz"[roll.below(26)]))
                    .collect();
                format!("{name}{:03}", roll.below(1_000))
            }
            Self::Readable => {
                let adjective = ADJECTIVES[roll.below(32)];
                let animal = ANIMALS[roll.below(32)];
                format!("{adjective}-{animal}-{}", roll.below(10_000))
            }
        };
        Slug::new(name).expect("lower-case letters, digits and single hyphens")
    }
}

impl Bots {
    /// Picks a conversation partner from `others`. `busy` holds the number of conversations each is in.
    #[must_use]
    pub fn pick<'a>(
        &self,
        others: &'a [Arc<Character>],
        busy: &HashMap<Name, u32>,
        roll: &mut Roll,
    ) -> Option<&'a Arc<Character>> {
        let conversations_of =
            |character: &Arc<Character>| busy.get(&character.name).copied().unwrap_or(0);
        match self.choose {
            Choose::Anybody => roll.pick(others),
            Choose::Free => {
                // A few random tries are fairer to a crowd, and cheaper, than listing everyone who is free. If
                // hardly anyone in a crowd is free, the next call may succeed.
                for _ in 0..16 {
                    let candidate = roll.pick(others)?;
                    if conversations_of(candidate) == 0 {
                        return Some(candidate);
                    }
                }
                if others.len() > CROWD {
                    return None;
                }
                let free: Vec<_> = others
                    .iter()
                    .filter(|candidate| conversations_of(candidate) == 0)
                    .collect();
                roll.pick(&free).copied()
            }
            Choose::Quietest => {
                let fewest_conversations = others.iter().map(conversations_of).min()?;
                let quietest: Vec<_> = others
                    .iter()
                    .filter(|candidate| conversations_of(candidate) == fewest_conversations)
                    .collect();
                roll.pick(&quietest).copied()
            }
        }
    }

    /// The probability that an event with a rate of `per_minute` occurs within `span`.
    pub fn chance_within(per_minute: f64, span: Duration) -> f64 {
        1.0 - libm::exp(-per_minute * span.as_secs_f64() / 60.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use parlor_model::Dice;
    use uuid::Uuid;

    fn slug(text: &str) -> Slug {
        Slug::new(text).unwrap()
    }

    #[test]
    fn a_bot_names_itself() {
        for n in 0..500 {
            let mut roll = Dice::new(1, Uuid::from_u128(n)).roll("name");
            let name = Names::Short.draw(&mut roll);
            let (letters, digits) = name.as_str().split_at(3);
            assert!(letters.bytes().all(|b| b.is_ascii_lowercase()), "{name}");
            assert!(
                digits.len() == 3 && digits.bytes().all(|b| b.is_ascii_digit()),
                "{name}"
            );
            let readable = Names::Readable.draw(&mut roll);
            assert_eq!(readable.as_str().split('-').count(), 3, "{readable}");
        }
    }

    #[test]
    fn a_bot_picks_its_partner_by_the_configured_rule() {
        let others: Vec<_> = ["ann", "bob", "cid"]
            .map(|name| Arc::new(Character::new(slug(name), name)))
            .to_vec();
        let busy = HashMap::from_iter([("ann".into(), 1), ("bob".into(), 3)]);
        let picks = |choose: Choose, busy: &HashMap<Name, u32>| {
            let bots = Bots {
                choose,
                ..Bots::default()
            };
            let mut seen: Vec<Name> = (0..200)
                .filter_map(|n| {
                    let mut roll = Dice::new(1, Uuid::from_u128(n)).roll("pick");
                    bots.pick(&others, busy, &mut roll)
                        .map(|picked| picked.name.clone())
                })
                .collect();
            seen.sort();
            seen.dedup();
            seen
        };
        assert_eq!(picks(Choose::Free, &busy), ["cid"]);
        assert_eq!(picks(Choose::Anybody, &busy), ["ann", "bob", "cid"]);
        assert_eq!(picks(Choose::Quietest, &busy), ["cid"]);
        let all = HashMap::from_iter(["ann", "bob", "cid"].map(|name| (name.into(), 1)));
        assert_eq!(picks(Choose::Free, &all), Vec::<Name>::new());
        assert_eq!(picks(Choose::Quietest, &all), ["ann", "bob", "cid"]);
    }

    #[test]
    fn a_rate_does_not_depend_on_the_length_of_a_tick() {
        let minute = Bots::chance_within(6.0, Duration::from_secs(60));
        let second = Bots::chance_within(6.0, Duration::from_secs(1));
        assert!((1.0 - (1.0 - second).powi(60) - minute).abs() < 1e-9);
        assert_eq!(Bots::chance_within(0.0, Duration::from_secs(60)), 0.0);
    }
}
