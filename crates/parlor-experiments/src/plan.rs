//! An experiment, checked: every name that it uses exists, every number is in range.

use crate::file::{Behaviour, GraphKind};
use crate::questions::{Participants, Survey, Thinking};
use parlor_engine::settings::feed::Feed;
use parlor_import::network::EdgeList;
use parlor_import::profiles::Profiles;
use parlor_model::Slug;
use serde::Serialize;
use serde_json::Value;
use std::sync::Arc;

/// A file's experiment, with all that is to be compared.
#[derive(Debug, Clone, Serialize)]
pub struct Study {
    /// What it is called.
    pub name: Slug,
    /// What it asks.
    pub about: String,
    /// Seed of the dice.
    pub seed: u64,
    /// How often each condition is run.
    pub repeats: u32,
    /// The settings that are tried, as paths into the file: what differs between conditions.
    pub swept: Vec<String>,
    /// Every combination of their values; one where there is nothing to try.
    pub conditions: Vec<Condition>,
    /// What whoever runs it should know: how files were read, and what may not be meant.
    #[serde(skip)]
    pub notes: Vec<String>,
}

impl Study {
    /// Whether something holds under any of the conditions.
    pub fn any(&self, holds: impl Fn(&Experiment) -> bool) -> bool {
        self.conditions.iter().any(|one| holds(&one.experiment))
    }

    /// A condition in words: `feed.by = time, follows.degree = 4`; empty where nothing is tried.
    #[must_use]
    pub fn label_of(&self, condition: usize) -> String {
        let settings = self.swept.iter().zip(&self.conditions[condition].values);
        let settings = settings.map(|(path, value)| format!("{path} = {}", text_of(value)));
        settings.collect::<Vec<_>>().join(", ")
    }
}

/// A text as it is, anything else as JSON.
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
    /// What is run.
    pub experiment: Experiment,
}

/// One crowd, and what happens to it.
#[derive(Debug, Clone, Serialize)]
pub struct Experiment {
    /// How long it is, in milliseconds.
    pub length_ms: u64,
    /// How often the spread of posts is measured, in milliseconds.
    pub every_ms: u64,
    /// How many accounts there are.
    pub accounts: u32,
    /// How far an interest is from that of the group, at most.
    pub spread: f64,
    /// Sorts of people.
    pub groups: Vec<PopulationGroup>,
    /// What posts are about.
    pub topics: Vec<String>,
    /// Who follows whom.
    pub follows: GraphPlan,
    /// The rules of posting and reading at the beginning.
    pub feed: Feed,
    /// Posts that are followed through the crowd, by the time at which they are posted.
    pub posts: Vec<TrackedPost>,
    /// What is done, by its time.
    pub interventions: Vec<Intervention>,
    /// Whether it is kept who saw which of the posts that are followed.
    pub record_exposure: bool,
    /// Thresholds, repeated exposure, opinions.
    pub behaviour: Behaviour,
    /// For whom a language model decides.
    pub thinking: Thinking,
    /// Accounts that are held for people.
    pub participants: Option<Participants>,
    /// Questionnaires.
    pub surveys: Vec<Survey>,
    /// Who the accounts are, where a file says so.
    #[serde(skip)]
    pub roster: Option<Roster>,
    /// The run ends with its first survey: it is made for an interview.
    #[serde(skip)]
    pub ends_with_survey: bool,
}

/// The profiles of a file, and what their groups and topics are in an experiment.
#[derive(Debug, Clone)]
pub struct Roster {
    /// One for each account.
    pub profiles: Arc<Profiles>,
    /// Of each group of the file its place in [`Experiment::groups`].
    pub groups: Vec<usize>,
    /// Of each topic of the file its place in [`Experiment::topics`].
    pub topics: Vec<usize>,
}

/// What must have come about before something is done: all of it.
#[derive(Debug, Clone, Copy, Serialize)]
pub struct CrowdTrigger {
    /// The post that is counted, a place in [`Experiment::posts`].
    pub post: Option<usize>,
    /// At least so many have passed it on.
    pub passed_on: u32,
    /// At least so many have seen it.
    pub reached: u32,
    /// At least so many like it.
    pub likes: u32,
    /// It has gone at least so many steps.
    pub depth: u32,
    /// The mean opinion is above this.
    pub opinion_above: Option<f64>,
    /// The mean opinion is below this.
    pub opinion_below: Option<f64>,
    /// From then until it is done, in milliseconds.
    pub delay_ms: u64,
}

/// A sort of people.
#[derive(Debug, Clone, Serialize)]
pub struct PopulationGroup {
    /// What it is called.
    pub name: String,
    /// How many belong to it, compared with others.
    pub share: f64,
    /// How often they post and read, compared with what the feed's rules say.
    pub activity: f64,
    /// How much each of [`Experiment::topics`] interests them, -1 to 1.
    pub interests: Vec<f64>,
    /// What a language model is told of members without a persona of their own.
    pub persona: String,
    /// Around which opinion they begin.
    pub opinion: f64,
    /// Around which threshold they lie.
    pub threshold: f64,
}

/// How the graph is made.
#[derive(Debug, Clone, Serialize)]
pub struct GraphPlan {
    /// By which model.
    pub kind: GraphKind,
    /// Ties an account, in the mean.
    pub degree: u32,
    /// The chance that two who are tied follow each other.
    pub mutual: f64,
    /// The chance that a tie leads far away (small world).
    pub rewire: f64,
    /// The graph itself, where it comes out of a file.
    #[serde(skip)]
    pub edges: Option<Arc<EdgeList>>,
    /// The dice say who gets which place in the graph, so that the order of a file of profiles means nothing.
    pub shuffled: bool,
}

/// A post whose way is followed.
#[derive(Debug, Clone, Serialize)]
pub struct TrackedPost {
    /// What it is called.
    pub name: String,
    /// When it is posted, in milliseconds; `None` = never.
    pub at_ms: Option<u64>,
    /// What it waits for from then on.
    pub when: Option<CrowdTrigger>,
    /// Who posts it.
    pub who: AccountSelection,
    /// What it is about, a place in [`Experiment::topics`].
    pub topic: usize,
    /// What it says.
    pub text: String,
    /// How much more it interests everybody than its topic does.
    pub appeal: f64,
    /// Which opinion it speaks for, if not for that of its author.
    pub stance: Option<f64>,
    /// How many others pass it on at once.
    pub seeds: u32,
    /// Whether these are followers of its author.
    pub seeds_follow: bool,
    /// What it corrects.
    pub corrects: Option<Correction>,
}

/// What a correction does.
#[derive(Debug, Clone, Copy, Serialize)]
pub struct Correction {
    /// The post that it corrects, a place in [`Experiment::posts`].
    pub post: usize,
    /// How often somebody who has seen it takes it to heart.
    pub chance: f64,
}

/// How accounts are picked.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Pick {
    /// By the dice.
    Random,
    /// Who has the most followers.
    MostFollowed,
    /// Who has the fewest, but some.
    LeastFollowed,
    /// This one.
    Account(u32),
}

/// Some accounts.
#[derive(Debug, Clone, Copy, Serialize)]
pub struct AccountSelection {
    /// By which rule.
    pub pick: Pick,
    /// Only of this group.
    pub group: Option<usize>,
    /// How many.
    pub count: u32,
}

/// Something that is done at a given time.
#[derive(Debug, Clone, Serialize)]
pub struct Intervention {
    /// What it is called.
    pub name: String,
    /// When, in milliseconds.
    pub at_ms: u64,
    /// What it waits for from then on.
    pub when: Option<CrowdTrigger>,
    /// What.
    pub act: InterventionAction,
}

/// What is done. Posts are places in [`Experiment::posts`].
#[derive(Debug, Clone, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum InterventionAction {
    /// Nobody sees the post any more.
    Hide(usize),
    /// A repost of this post, or of any, only comes about this often.
    Slow(Option<usize>, f64),
    /// Nobody sees what they post and pass on.
    Mute(AccountSelection),
    /// Each gets this many followers more.
    Follow(AccountSelection, u32),
    /// Each loses this many followers.
    Unfollow(AccountSelection, u32),
    /// The settings of the feed that change.
    Feed(Value),
}

impl Experiment {
    /// What an account is called.
    #[must_use]
    pub fn name_of(&self, account: u32) -> String {
        if let Some(profile) = self.profile(account) {
            return profile.name.clone();
        }
        let named = self.follows.edges.as_ref();
        let name = named.and_then(|edges| edges.names.get(account as usize));
        name.cloned()
            .unwrap_or_else(|| format!("a{}", u64::from(account) + 1))
    }

    /// The account that has this name.
    #[must_use]
    pub fn account_named(&self, name: &str) -> Option<u32> {
        let place = match (&self.roster, &self.follows.edges) {
            (Some(roster), _) => return roster.profiles.find(name),
            (None, Some(edges)) => edges.names.iter().position(|one| one == name)?,
            (None, None) => name
                .strip_prefix('a')?
                .parse::<usize>()
                .ok()?
                .checked_sub(1)?,
        };
        let account = u32::try_from(place).ok()?;
        (account < self.accounts && self.name_of(account) == name).then_some(account)
    }

    /// What a file says of an account.
    pub(crate) fn profile(&self, account: u32) -> Option<&parlor_import::profiles::AccountProfile> {
        self.roster
            .as_ref()?
            .profiles
            .accounts
            .get(account as usize)
    }

    /// Whether a language model is asked anything.
    #[must_use]
    pub fn asks_model(&self) -> bool {
        let held = self
            .participants
            .as_ref()
            .map_or(&[][..], |held| &held.who.named);
        let asks_others = |survey: &Survey| {
            let named = &survey.who.named;
            let are_held = !named.is_empty() && named.iter().all(|one| held.contains(one));
            !survey.only_thinking
                && !are_held
                && survey.questions.iter().any(|one| one.state.is_none())
        };
        !self.thinking.who.is_nobody() || self.surveys.iter().any(asks_others)
    }
}
