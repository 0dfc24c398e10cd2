//! `[behaviour]`: models of how people pass posts on and change their minds.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The rule by which somebody passes on a tracked post.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum SharingRule {
    /// By the dice, as [feed] says.
    #[default]
    Chance,
    /// As soon as they have seen it from enough others.
    Threshold,
}

/// [behaviour]: how rule-driven accounts react to tracked posts, and how opinions move.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Behaviour {
    /// "chance" (each time that they see it, by 'repost' of [feed]) or "threshold" (as soon as they have seen it
    /// from enough others). Default: "threshold" where 'threshold' or 'sources' is written.
    #[schemars(with = "SharingRule")]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rule: Option<SharingRule>,
    /// With "threshold": the share of the accounts they follow that they must have seen it from.
    #[schemars(range(min = 0.0, max = 1.0))]
    pub threshold: f64,
    /// With "threshold": how far an account's threshold is from that of its group, at most, up or down.
    #[schemars(range(min = 0.0, max = 1.0))]
    pub threshold_spread: f64,
    /// With "threshold": the number of accounts that they must have seen it from, whatever the share.
    #[schemars(range(min = 1, max = 1_000))]
    pub sources: u32,
    /// With "chance": the most times that somebody is shown a post, each time from another account they follow.
    #[schemars(range(min = 1, max = 1_000))]
    pub exposures: u32,
    /// With "chance": the factor on the chance of passing it on, for each further exposure.
    #[schemars(range(min = 0.0, max = 100.0))]
    pub reinforcement: f64,
    /// Everybody has an opinion from -1 to 1, which moves with what they read.
    #[schemars(with = "OpinionRules")]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub opinion: Option<OpinionRules>,
}

impl Default for Behaviour {
    fn default() -> Self {
        Self {
            rule: None,
            threshold: 0.0,
            threshold_spread: 0.0,
            sources: 1,
            exposures: 1,
            reinforcement: 1.0,
            opinion: None,
        }
    }
}

impl Behaviour {
    /// Whether posts are passed on by thresholds.
    pub fn has_thresholds(&self) -> bool {
        self.rule == Some(SharingRule::Threshold)
    }

    /// The maximum number of times that someone is shown the same post.
    pub(crate) fn exposures_max(&self) -> u32 {
        if self.has_thresholds() {
            u32::MAX
        } else {
            self.exposures
        }
    }
}

/// [behaviour.opinion]: bounded confidence. A post expresses its author's opinion, and moves readers who are
/// near enough towards it.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct OpinionRules {
    /// Only posts on this topic express an opinion. Default: all posts do.
    #[schemars(with = "String", length(min = 1, max = 60))]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub topic: Option<String>,
    /// How far an account's first opinion is from that of its group, at most, up or down.
    #[schemars(range(min = 0.0, max = 2.0))]
    pub spread: f64,
    /// How far from their own an opinion may be and still convince them; 2 is any.
    #[schemars(range(min = 0.0, max = 2.0))]
    pub confidence: f64,
    /// The fraction of the distance that they move towards a post that convinces them.
    #[schemars(range(min = 0.0, max = 1.0))]
    pub rate: f64,
    /// The fraction of the distance that they move away from a post that doesn't.
    #[schemars(range(min = 0.0, max = 1.0))]
    pub backfire: f64,
    /// How much more a post interests whoever agrees with it, and less whoever holds the opposite.
    #[schemars(range(min = -2.0, max = 2.0))]
    pub agreement: f64,
}

impl Default for OpinionRules {
    fn default() -> Self {
        Self {
            topic: None,
            spread: 1.0,
            confidence: 0.5,
            rate: 0.1,
            backfire: 0.0,
            agreement: 0.0,
        }
    }
}
