//! A validated experiment: every name it uses exists and every number is in range.

use crate::file::{Behaviour, GraphKind, Measure, ReplyReach};
use crate::inputs::network::{EdgeList, NetworkOptions};
use crate::inputs::profiles::{AccountProfile, Profiles};
use crate::questions::{Participants, Survey, Thinking};
use crate::words::CrowdWords;
use parlor_engine::settings::feed::Feed;
use parlor_model::Slug;
use serde::Serialize;
use serde_json::Value;
use std::sync::Arc;

/// The experiment in a file, with all the conditions to compare.
#[derive(Debug, Clone, Serialize)]
pub struct Study {
    pub name: Slug,
    /// The research question.
    pub about: String,
    /// The measure that answers it, if the file names one.
    pub outcome: Option<Measure>,
    /// True if the study is replayed from replies stored by an older version, in which all repetitions share them.
    pub shares_replies: bool,
    pub seed: u64,
    /// How many times each condition is run.
    pub repeats: u32,
    /// The swept settings, as paths into the file. Conditions differ in these.
    pub swept: Vec<String>,
    /// Every combination of the swept values; a single condition if nothing is swept.
    pub conditions: Vec<Condition>,
    /// Notes for the user: how files were read, and what may be unintended.
    #[serde(skip)]
    pub notes: Vec<String>,
}

impl Study {
    /// Makes the study run as it did in older versions, so that the replies they stored match its prompts.
    pub fn replay_shared_replies(&mut self) {
        self.shares_replies = true;
        for condition in &mut self.conditions {
            let words = &mut condition.experiment.words.settings;
            words.profiles = false;
            words.replies = ReplyReach::None;
            words.remembers = 0;
        }
    }

    /// The experiment of each condition.
    pub fn plans(&self) -> impl Iterator<Item = &Experiment> + Clone {
        self.conditions
            .iter()
            .map(|condition| &condition.experiment)
    }

    /// A label for a condition, like `feed.by = time, follows.degree = 4`; empty if nothing is swept.
    pub fn label_of(&self, condition: usize) -> String {
        self.swept
            .iter()
            .zip(&self.conditions[condition].values)
            .map(|(path, value)| format!("{path} = {}", text_of(value)))
            .collect::<Vec<_>>()
            .join(", ")
    }
}

/// Formats a string as it is, and any other value as JSON.
pub(crate) fn text_of(value: &Value) -> String {
    value
        .as_str()
        .map_or_else(|| value.to_string(), str::to_owned)
}

/// One combination of settings.
#[derive(Debug, Clone, Serialize)]
pub struct Condition {
    /// A value for each of [`Study::swept`].
    pub values: Vec<Value>,
    /// The experiment with these values applied.
    pub experiment: Experiment,
}

/// One crowd, and what happens to it.
#[derive(Debug, Clone, Serialize)]
pub struct Experiment {
    pub length_ms: u64,
    /// How often the spread of posts is measured, in milliseconds.
    pub every_ms: u64,
    pub accounts: u32,
    /// The maximum deviation of an account's interest from its group's.
    pub spread: f64,
    pub groups: Vec<PopulationGroup>,
    pub topics: Vec<String>,
    pub follows: GraphPlan,
    /// The initial rules for posting and reading.
    pub feed: Feed,
    /// The tracked posts in the order of the file, followed by the corrections, sorted by time.
    pub posts: Vec<TrackedPost>,
    /// The interventions, sorted by time.
    pub interventions: Vec<Intervention>,
    /// Whether to record who saw which tracked post.
    pub record_exposure: bool,
    pub behaviour: Behaviour,
    pub words: CrowdWords,
    pub thinking: Thinking,
    pub participants: Option<Participants>,
    pub surveys: Vec<Survey>,
    /// The accounts' profiles, if they come from a file.
    #[serde(skip)]
    pub roster: Option<Roster>,
    /// Ends the run at its first survey. Used for interviews.
    #[serde(skip)]
    pub ends_with_survey: bool,
}

/// The profiles from a file, with their groups and topics mapped to the experiment's.
#[derive(Debug, Clone)]
pub struct Roster {
    /// One for each account.
    pub profiles: Arc<Profiles>,
    /// For each group in the file, its index in [`Experiment::groups`].
    pub groups: Vec<usize>,
    /// For each topic in the file, its index in [`Experiment::topics`].
    pub topics: Vec<usize>,
}

/// Conditions that must all hold before an action is taken.
#[derive(Debug, Clone, Copy, Serialize)]
pub struct CrowdTrigger {
    /// The post that the counts refer to, as an index into [`Experiment::posts`].
    pub post: Option<usize>,
    /// At least this many accounts have reposted it.
    pub passed_on: u32,
    /// At least this many accounts have seen it.
    pub reached: u32,
    /// At least this many accounts have liked it.
    pub likes: u32,
    /// Its cascade is at least this deep.
    pub depth: u32,
    pub opinion_above: Option<f64>,
    pub opinion_below: Option<f64>,
    /// The delay between the trigger and the action, in milliseconds.
    pub delay_ms: u64,
}

/// A group of similar accounts.
#[derive(Debug, Clone, Serialize)]
pub struct PopulationGroup {
    pub name: String,
    /// Its size relative to the other groups.
    pub share: f64,
    /// How often members post and read, relative to the feed's rates.
    pub activity: f64,
    /// How much each of [`Experiment::topics`] interests them, -1 to 1.
    pub interests: Vec<f64>,
    /// The persona given to a language model for members who have none of their own.
    pub persona: String,
    /// The value that members' initial opinions are centred on.
    pub opinion: f64,
    /// The value that members' thresholds are centred on.
    pub threshold: f64,
}

/// How the follow graph is generated.
#[derive(Debug, Clone, Serialize)]
pub struct GraphPlan {
    pub kind: GraphKind,
    /// The mean number of ties per account.
    pub degree: u32,
    /// The probability that a tie is a mutual follow.
    pub mutual: f64,
    /// The probability that a tie is rewired to a distant account (small world).
    pub rewire: f64,
    pub file: Option<String>,
    #[serde(flatten)]
    pub reading: NetworkOptions,
    /// The graph itself, if it comes from a file.
    #[serde(skip)]
    pub edges: Option<Arc<EdgeList>>,
    /// Assigns accounts to nodes at random, so that the order of a profiles file has no effect.
    pub shuffled: bool,
}

/// A post whose spread is tracked.
#[derive(Debug, Clone, Serialize)]
pub struct TrackedPost {
    pub name: String,
    /// When it is posted, in milliseconds; `None` = never.
    pub at_ms: Option<u64>,
    /// A trigger that must also fire, at or after `at_ms`.
    pub when: Option<CrowdTrigger>,
    pub who: AccountSelection,
    /// Its topic, as an index into [`Experiment::topics`].
    pub topic: usize,
    pub text: String,
    /// Added to everybody's interest in the post's topic.
    pub appeal: f64,
    /// The opinion it expresses, if different from its author's.
    pub stance: Option<f64>,
    /// How many other accounts repost it immediately.
    pub seeds: u32,
    /// Whether these are followers of its author.
    pub seeds_follow: bool,
    pub corrects: Option<Correction>,
}

#[derive(Debug, Clone, Copy, Serialize)]
pub struct Correction {
    /// The corrected post, as an index into [`Experiment::posts`].
    pub post: usize,
    /// The probability that somebody who sees the correction accepts it.
    pub chance: f64,
}

/// How accounts are picked.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Pick {
    Random,
    MostFollowed,
    /// The accounts with the fewest followers, excluding those with none.
    LeastFollowed,
    Account(u32),
}

/// A rule for selecting accounts.
#[derive(Debug, Clone, Copy, Serialize)]
pub struct AccountSelection {
    pub pick: Pick,
    /// Restricts the selection to this group.
    pub group: Option<usize>,
    pub count: u32,
}

/// An action taken at a given time.
#[derive(Debug, Clone, Serialize)]
pub struct Intervention {
    pub name: String,
    pub at_ms: u64,
    /// A trigger that must also fire, at or after `at_ms`.
    pub when: Option<CrowdTrigger>,
    pub act: InterventionAction,
}

/// The action of an intervention. Posts are indices into [`Experiment::posts`].
#[derive(Debug, Clone, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum InterventionAction {
    /// Nobody sees the post any more.
    Hide(usize),
    /// A repost of this post, or of any post, only goes ahead with this probability.
    Slow(Option<usize>, f64),
    /// Nobody sees these accounts' posts and reposts.
    Mute(AccountSelection),
    /// Each gains this many followers.
    Follow(AccountSelection, u32),
    /// Each loses this many followers.
    Unfollow(AccountSelection, u32),
    /// The settings of the feed that change.
    Feed(Value),
}

impl Experiment {
    pub fn name_of(&self, account: u32) -> String {
        if let Some(profile) = self.profile(account) {
            return profile.name.clone();
        }
        self.follows
            .edges
            .as_ref()
            .and_then(|edges| edges.names.get(account as usize))
            .cloned()
            .unwrap_or_else(|| format!("a{}", u64::from(account) + 1))
    }

    pub fn account_named(&self, name: &str) -> Option<u32> {
        let index = match (&self.roster, &self.follows.edges) {
            (Some(roster), _) => return roster.profiles.find(name),
            (None, Some(edges)) => edges.names.iter().position(|listed| listed == name)?,
            (None, None) => {
                let number: usize = name.strip_prefix('a')?.parse().ok()?;
                number.checked_sub(1)?
            }
        };
        let account = u32::try_from(index).ok()?;
        // Comparing the names rejects other spellings of a number, such as `a01`.
        (account < self.accounts && self.name_of(account) == name).then_some(account)
    }

    /// An account's profile, if a file provides one.
    pub(crate) fn profile(&self, account: u32) -> Option<&AccountProfile> {
        self.profiles().get(account as usize)
    }

    /// Empty unless a file provides profiles.
    pub(crate) fn profiles(&self) -> &[AccountProfile] {
        self.roster
            .as_ref()
            .map_or(&[], |roster| &roster.profiles.accounts)
    }

    /// Whether a model or a person decides for some accounts.
    pub(crate) fn has_thinkers(&self) -> bool {
        !self.thinking.who.is_nobody() || self.participants.is_some()
    }

    /// Whether the experiment needs a language model.
    pub fn asks_model(&self) -> bool {
        !self.thinking.who.is_nobody()
            || self
                .surveys
                .iter()
                .any(|survey| self.survey_asks_model(survey))
    }

    /// Whether a survey needs a model even if no model decides for any account.
    fn survey_asks_model(&self, survey: &Survey) -> bool {
        let named = &survey.who.named;
        let asks_only_participants = !named.is_empty()
            && named
                .iter()
                .all(|account| self.is_named_participant(*account));
        let has_question_to_ask = survey
            .questions
            .iter()
            .any(|question| question.state.is_none());
        !survey.only_thinking && !asks_only_participants && has_question_to_ask
    }

    fn is_named_participant(&self, account: u32) -> bool {
        self.participants
            .iter()
            .any(|reserved| reserved.who.named.contains(&account))
    }
}
