//! What came of a run.

use crate::cascade::Cascade;
use crate::graph::Graph;
use crate::plan::Study;
use crate::questions::AccountKind;

/// Everything that is known of a run when it is over.
#[derive(Debug)]
pub struct RunOutcome {
    /// Of each account its group.
    pub groups: Vec<u16>,
    /// Of each account what it did.
    pub deeds: Vec<Deeds>,
    /// Who followed whom at the beginning.
    pub graph: Graph,
    /// Of each account, how many it followed and how many followed it at the end.
    pub standing: Vec<(u32, u32)>,
    /// What became of each post that was followed, in the order of the experiment's.
    pub posts: Vec<PostOutcome>,
    /// How far they were at each measurement.
    pub spread: Vec<ReachSample>,
    /// What happened to them, and what was done, in order.
    pub events: Vec<CrowdEvent>,
    /// For each group and topic, in this order, what its members were shown and did with it.
    pub diet: Vec<Diet>,
    /// How often somebody read.
    pub reads: u64,
    /// How many posts there were besides those that were followed.
    pub chatter: u64,
    /// Of each account who decides for it.
    pub kinds: Vec<AccountKind>,
    /// Of each account its opinion at the beginning and at the end; empty where there are no opinions.
    pub opinions: Vec<(f32, f32)>,
    /// The opinions at each measurement, of everybody and then of each group.
    pub climate: Vec<OpinionSample>,
    /// What language models and people did.
    pub decisions: Vec<DecisionRecord>,
    /// What was answered in surveys.
    pub answers: Vec<SurveyAnswer>,
    /// When it ended, in milliseconds: before its time where it was stopped.
    pub ended_ms: u64,
    /// Whether it was stopped.
    pub is_stopped: bool,
}

/// The opinions of some at some time.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct OpinionSample {
    /// When, in milliseconds.
    pub at_ms: u64,
    /// Of which group; `None` = of everybody.
    pub group: Option<usize>,
    /// How many they are.
    pub accounts: u32,
    /// Their mean opinion.
    pub mean: f64,
    /// Its standard deviation among them.
    pub sd: f64,
    /// How many are below -0.5.
    pub against: u32,
    /// How many are above 0.5.
    pub in_favour: u32,
}

/// One thing that a language model or a person did for an account.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DecisionRecord {
    /// Which decision it is part of, from 1.
    pub number: u32,
    /// When it took effect, in milliseconds.
    pub at_ms: u64,
    /// For whom.
    pub account: u32,
    /// What was done, as it stands in the results.
    pub action: &'static str,
    /// Who wrote the post to which it was done.
    pub author: Option<u32>,
    /// That post, where it is one that is followed.
    pub tracked: Option<usize>,
    /// What the post is about.
    pub topic: Option<usize>,
    /// What was written.
    pub text: String,
}

/// An answer to a question of a survey.
#[derive(Debug, Clone, PartialEq)]
pub struct SurveyAnswer {
    /// Which survey.
    pub survey: usize,
    /// When, in milliseconds.
    pub at_ms: u64,
    /// Who was asked.
    pub account: u32,
    /// Which of the survey's questions.
    pub question: usize,
    /// Who answered: `model`, `person`, or `state` for what was read off the account.
    pub by: &'static str,
    /// `answered`, `unreadable` or `absent`.
    pub status: &'static str,
    /// The answer in words.
    pub text: String,
    /// The answer as a number, where it is one.
    pub value: Option<f64>,
}

/// What an account did.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Deeds {
    /// Posts of its own.
    pub posted: u32,
    /// Posts that it passed on.
    pub reposted: u32,
    /// Posts that it was shown.
    pub seen: u32,
}

/// What became of a post.
#[derive(Debug, Clone, Default)]
pub struct PostOutcome {
    /// Who wrote it; nobody where there was nobody to do so.
    pub author: Option<u32>,
    /// When it was posted, in milliseconds.
    pub at_ms: u64,
    /// Who passed it on, from whom.
    pub cascade: Cascade,
    /// How many saw it.
    pub reached: u32,
    /// How many of them saw a correction of it as well, before or after.
    pub corrected: u32,
    /// How many liked it.
    pub likes: u32,
    /// How many replied.
    pub replies: u32,
}

/// How far a post was at some time.
#[derive(Debug, Clone, PartialEq)]
pub struct ReachSample {
    /// When, in milliseconds.
    pub at_ms: u64,
    /// Which post.
    pub post: usize,
    /// How many had seen it.
    pub reached: u32,
    /// How many of them had seen a correction.
    pub corrected: u32,
    /// How many had liked it.
    pub likes: u32,
    /// How many had replied.
    pub replies: u32,
    /// The author and all who had passed it on.
    pub scale: u32,
    /// The longest way from the author.
    pub depth: u32,
    /// The most at one depth.
    pub breadth: u32,
    /// The mean distance between two of them.
    pub virality: f64,
    /// How many at each depth.
    pub levels: Vec<u32>,
}

/// What a group was shown of a topic, and what it did with it.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Diet {
    /// Posts that were shown to somebody.
    pub seen: u64,
    /// Of these, those by somebody of the same group.
    pub own_group: u64,
    /// Liked.
    pub liked: u64,
    /// Replied to.
    pub replied: u64,
    /// Passed on.
    pub reposted: u64,
}

/// What can happen.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum CrowdEventKind {
    /// Somebody posts a post that is followed.
    Post,
    /// Somebody sees it for the first time.
    Saw,
    /// Somebody sees it once more, from somebody else.
    SawAgain,
    /// Somebody passes it on.
    Repost,
    /// Somebody replies.
    Reply,
    /// Somebody likes it.
    Like,
    /// Somebody follows somebody from now on.
    Follow,
    /// Somebody no longer follows somebody.
    Unfollow,
    /// An account is muted.
    Mute,
    /// An intervention is made.
    Intervention,
}

impl CrowdEventKind {
    /// As it stands in the results.
    #[must_use]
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

/// Something that happened.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CrowdEvent {
    /// When, in milliseconds.
    pub at_ms: u64,
    /// What.
    pub kind: CrowdEventKind,
    /// Who did it, or to whom it was done.
    pub account: Option<u32>,
    /// From whom they had the post, or whom they follow.
    pub other: Option<u32>,
    /// Which post, or which intervention.
    pub about: Option<u32>,
}

/// A run that is over, and where it belongs.
#[derive(Debug, Clone, Copy)]
pub struct FinishedRun<'a> {
    /// The study.
    pub study: &'a Study,
    /// Its number, from 1.
    pub number: u32,
    /// Under which condition, a place in the study's.
    pub condition: usize,
    /// Which repetition, from 0.
    pub repeat: u32,
    /// What came of it.
    pub outcome: &'a RunOutcome,
}
