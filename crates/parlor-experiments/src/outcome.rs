//! The results of a run.

use crate::cascade::Cascade;
use crate::graph::Graph;
use crate::plan::{Experiment, Study};
use crate::questions::AccountKind;
use crate::reply_tally::ReplyTally;

/// Everything recorded about a finished run.
#[derive(Debug, Default)]
pub struct RunOutcome {
    /// Each account's group.
    pub groups: Vec<u16>,
    /// What each account did.
    pub activity: Vec<AccountActivity>,
    /// The follow graph at the start.
    pub graph: Graph,
    /// Each account's final (following, followers) counts.
    pub standing: Vec<(u32, u32)>,
    /// The outcome of each tracked post, in the experiment's order.
    pub posts: Vec<PostOutcome>,
    /// How far the tracked posts had spread at each measurement.
    pub spread: Vec<ReachSample>,
    /// Events on the tracked posts, and interventions, in order.
    pub events: Vec<CrowdEvent>,
    /// What each group was shown of each topic and how it reacted, indexed by group and then topic.
    pub exposure: Vec<TopicExposure>,
    /// The number of times that an account read its timeline.
    pub reads: u64,
    /// The number of untracked posts.
    pub chatter: u64,
    /// Who makes each account's decisions.
    pub kinds: Vec<AccountKind>,
    /// Each account's initial and final opinion; empty if the experiment has no opinions.
    pub opinions: Vec<(f32, f32)>,
    /// Opinions at each measurement: first for the whole crowd, then for each group.
    pub climate: Vec<OpinionSample>,
    /// What language models and people did.
    pub decisions: Vec<DecisionRecord>,
    /// How many of their decisions were unusable: of all, and of those about a timeline with a tracked post.
    pub decided: ReplyTally,
    pub decided_on_tracked: ReplyTally,
    /// How many posts they were shown, and how many of those had no text.
    pub shown_to_thinking: usize,
    pub shown_without_words: usize,
    pub answers: Vec<SurveyAnswer>,
    /// The end time in milliseconds; earlier than planned if the run was stopped.
    pub ended_ms: u64,
    pub is_stopped: bool,
}

impl RunOutcome {
    /// A count summed over all groups and topics.
    pub(crate) fn total(&self, count: fn(&TopicExposure) -> u64) -> u64 {
        self.exposure.iter().map(count).sum()
    }
}

/// Opinion statistics for a set of accounts at one point in time.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub struct OpinionSample {
    pub at_ms: u64,
    /// The group, or `None` for the whole crowd.
    pub group: Option<usize>,
    pub accounts: u32,
    pub mean: f64,
    /// The standard deviation of their opinions.
    pub sd: f64,
    /// How many are below -0.5.
    pub against: u32,
    /// How many are above 0.5.
    pub in_favour: u32,
}

/// One thing that a language model or a person did for an account.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DecisionRecord {
    /// The decision this action belongs to, numbered from 1.
    pub number: u32,
    /// When it took effect, in milliseconds.
    pub at_ms: u64,
    pub account: u32,
    /// The action's name in the results.
    pub action: &'static str,
    /// The author of the post that was acted on.
    pub author: Option<u32>,
    /// That post's index, if it is tracked.
    pub tracked: Option<usize>,
    pub topic: Option<usize>,
    pub text: String,
}

#[derive(Debug, Clone, PartialEq)]
pub struct SurveyAnswer {
    /// The survey's index.
    pub survey: usize,
    pub at_ms: u64,
    pub account: u32,
    /// The question's index in the survey.
    pub question: usize,
    /// Who answered: `model`, `person`, or `state` if the value was read from the account's state.
    pub by: &'static str,
    /// `answered`, `unreadable`, `refused` or `absent`.
    pub status: &'static str,
    pub text: String,
    /// The answer as a number, if it is numeric.
    pub value: Option<f64>,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct AccountActivity {
    pub posted: u32,
    pub reposted: u32,
    /// Posts that it was shown.
    pub seen: u32,
}

#[derive(Debug, Clone, Default)]
pub struct PostOutcome {
    /// The author; `None` if no account was eligible.
    pub author: Option<u32>,
    /// When it was posted, in milliseconds.
    pub at_ms: u64,
    /// Who reposted it, and from whom.
    pub cascade: Cascade,
    /// How many saw it.
    pub reached: u32,
    /// How many of them saw a correction of it as well, before or after.
    pub corrected: u32,
    pub likes: u32,
    pub replies: u32,
}

/// How far a post had spread at one point in time.
#[derive(Debug, Clone, PartialEq)]
pub struct ReachSample {
    pub at_ms: u64,
    pub post: usize,
    /// How many had seen it.
    pub reached: u32,
    /// How many of them had seen a correction.
    pub corrected: u32,
    pub likes: u32,
    pub replies: u32,
    /// The size of the cascade: the author plus all reposters.
    pub scale: u32,
    /// The longest repost chain from the author.
    pub depth: u32,
    /// The largest number of accounts at any one depth.
    pub breadth: u32,
    /// The mean distance between two accounts in the cascade.
    pub virality: f64,
    /// The number of accounts at each depth.
    pub levels: Vec<u32>,
}

/// What a group was shown of a topic, and what it did with it.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct TopicExposure {
    /// Posts that were shown to somebody.
    pub seen: u64,
    /// How many of those were written by a member of the same group.
    pub own_group: u64,
    pub liked: u64,
    pub replied: u64,
    pub reposted: u64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum CrowdEventKind {
    /// Somebody publishes a tracked post.
    Post,
    /// Somebody sees it for the first time.
    Saw,
    /// Somebody sees it once more, from somebody else.
    SawAgain,
    Repost,
    Reply,
    Like,
    Follow,
    Unfollow,
    Mute,
    Intervention,
}

impl CrowdEventKind {
    /// The name used in the results.
    pub fn name(self) -> &'static str {
        match self {
            Self::Post => "post",
            Self::Saw => "saw",
            Self::SawAgain => "saw-again",
            Self::Repost => "repost",
            Self::Reply => "reply",
            Self::Like => "like",
            Self::Follow => "follow",
            Self::Unfollow => "unfollow",
            Self::Mute => "mute",
            Self::Intervention => "intervention",
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CrowdEvent {
    pub at_ms: u64,
    pub kind: CrowdEventKind,
    /// The account that acted or was acted on.
    pub account: Option<u32>,
    /// The account that the post came from, or the one being followed.
    pub other: Option<u32>,
    /// The index of the post or intervention.
    pub about: Option<u32>,
}

/// A finished run, and its position in the study.
#[derive(Debug, Clone, Copy)]
pub struct FinishedRun<'a> {
    pub study: &'a Study,
    /// Its number, from 1.
    pub number: u32,
    /// An index into the study's conditions.
    pub condition: usize,
    /// That condition's experiment.
    pub plan: &'a Experiment,
    /// Which repetition, from 0.
    pub repeat: u32,
    pub outcome: &'a RunOutcome,
}
