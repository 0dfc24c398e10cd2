//! The questions that a run asks language models and people, and their answers. The [`Respondents`] decide how a
//! question is worded and who answers it.

use crate::file::AccountState;
use parlor_engine::settings::feed::Reaction;
use parlor_model::{ReasoningEffort, TokenPrice};
use serde::Serialize;
use std::sync::Arc;

/// The form of an answer to [`Thinking::opinion_question`].
pub(crate) const OPINION_SCALE: AnswerForm = AnswerForm::Scale(1, 5);

/// How many posts of a timeline a prompt of this size shows: one for every 80 tokens, and at least ten. Tracked posts
/// are shown even beyond that.
pub(crate) fn timeline_posts_max(prompt_tokens_max: u32) -> usize {
    (prompt_tokens_max as usize / 80).max(10)
}

/// Who decides for an account.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AccountKind {
    Rules,
    Model,
    Person,
}

impl AccountKind {
    /// The name used in the results.
    pub fn name(self) -> &'static str {
        match self {
            Self::Rules => "rules",
            Self::Model => "model",
            Self::Person => "person",
        }
    }
}

/// A sample of accounts: the named ones, or else a random draw.
#[derive(Debug, Clone, Default, Serialize)]
pub struct AccountSample {
    pub named: Vec<u32>,
    /// Draw only from this group.
    pub group: Option<usize>,
    pub count: Option<u32>,
    /// The fraction to draw if there is no count.
    pub share: f64,
}

impl AccountSample {
    /// Whether the sample is empty regardless of the crowd.
    pub fn is_nobody(&self) -> bool {
        self.named.is_empty() && self.count.is_none() && self.share <= 0.0
    }

    /// How many to draw out of `candidate_count` accounts. A positive share draws at least one.
    pub(crate) fn size(&self, candidate_count: usize) -> usize {
        if let Some(count) = self.count {
            return count as usize;
        }
        let by_share = (candidate_count as f64 * self.share).round() as usize;
        let minimum = usize::from(self.share > 0.0);
        by_share.max(minimum)
    }
}

/// Which accounts a language model decides for, with its settings and budget.
#[derive(Debug, Clone, Default, Serialize)]
pub struct Thinking {
    pub who: AccountSample,
    /// The model named in the file.
    pub model: Option<String>,
    pub temperature: Option<f64>,
    pub reasoning_effort: Option<ReasoningEffort>,
    /// Where and when the crowd lives.
    pub setting: String,
    /// Replaces the first sentence of a prompt.
    pub frame: Option<String>,
    pub language: Option<String>,
    /// Asked after reading, on a scale from 1 to 5. The answer replaces the rule by which opinions move.
    pub opinion_question: Option<String>,
    /// The most tokens in a prompt and its schema, by Parlor's estimate.
    pub prompt_tokens_max: u32,
    /// The delay from reading to acting, in simulated milliseconds. Also applies to people.
    pub takes_ms: u64,
    pub price: Option<TokenPrice>,
    pub calls_max: Option<u64>,
    pub tokens_max: Option<u64>,
    pub cost_max: Option<f64>,
}

/// Accounts reserved for people.
#[derive(Debug, Clone, Serialize)]
pub struct Participants {
    pub who: AccountSample,
    #[serde(rename = "seats")]
    pub count: usize,
    /// The timeout for an answer, in wall-clock milliseconds.
    pub wait_ms: u64,
}

#[derive(Debug, Clone, Serialize)]
pub struct Survey {
    pub name: String,
    /// The times at which it is run, in milliseconds.
    pub at_ms: Vec<u64>,
    pub who: AccountSample,
    /// Excludes rule-driven accounts.
    pub only_thinking: bool,
    pub questions: Vec<SurveyQuestion>,
}

#[derive(Debug, Clone, Serialize)]
pub struct SurveyQuestion {
    pub name: String,
    pub text: String,
    pub form: AnswerForm,
    /// Each account gets the options in an order of its own.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub shuffle: bool,
    /// The account state to read instead of asking, and the post it refers to.
    pub state: Option<(AccountState, usize)>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum AnswerForm {
    Free,
    /// One of these.
    Options(Vec<String>),
    /// An integer in this inclusive range.
    Scale(i32, i32),
}

impl AnswerForm {
    /// Converts an answer to a number: the point on the scale, or the option's position, from 1.
    pub fn value_of(&self, answer: &str) -> Option<f64> {
        match self {
            Self::Free => None,
            Self::Options(options) => (1_u32..)
                .zip(options)
                .find(|(_, option)| *option == answer)
                .map(|(number, _)| number.into()),
            Self::Scale(..) => answer.parse().ok(),
        }
    }
}

/// A question for the model or person that decides for an account.
#[derive(Debug, Clone)]
pub struct CrowdQuestion {
    /// The seed of its repetition. Repetitions must not share answers, or their spread would be too small.
    pub seed: u64,
    /// The index of the participant who is asked, or `None` for the language model.
    pub participant: Option<usize>,
    /// When, in simulated milliseconds.
    pub at_ms: u64,
    /// The account's state at that time.
    pub portrait: AccountPortrait,
    /// How many untracked posts of its timeline there was no space for.
    pub posts_left_out: usize,
    pub task: CrowdTask,
}

/// Who an account is, and what it remembers.
#[derive(Debug, Clone, Default)]
pub struct AccountPortrait {
    pub name: String,
    /// The persona from its profile or its group.
    pub persona: String,
    /// Its group, if there is more than one.
    pub group: Option<String>,
    /// The topics it feels most strongly about, each from -1 to 1.
    pub interests: Vec<(String, f64)>,
    /// The topic of its opinion (empty for any topic), and the opinion from -1 to 1.
    pub opinion: Option<(String, f64)>,
    /// All tracked posts it has seen, oldest first, and whether it reposted each.
    pub seen: Vec<(ShownPost, bool)>,
    /// The latest other posts it has read, oldest first. This is filled in only for [`CrowdTask::Answer`].
    pub read: Vec<ShownPost>,
    /// The latest texts it wrote, and whether each is that of a tracked post.
    pub wrote: Vec<(Arc<str>, bool)>,
}

/// A post as somebody sees it.
#[derive(Debug, Clone, Default)]
pub struct ShownPost {
    pub author: String,
    /// The account whose repost brought it to the reader.
    pub via: Option<String>,
    /// For a reply, the author of the parent post, and its text unless that post is tracked.
    pub answers: Option<(String, Option<Arc<str>>)>,
    /// The topic; may be empty.
    pub topic: String,
    /// The text. Posts by rule-driven accounts may have none.
    pub text: Option<Arc<str>>,
    /// The opinion it expresses.
    pub stance: Option<f64>,
    /// It is a tracked post or a correction, which must be shown whole.
    pub is_tracked: bool,
}

#[derive(Debug, Clone)]
pub enum CrowdTask {
    /// What to do with these posts.
    Read {
        posts: Vec<ShownPost>,
        /// How the rules would react to each post. Only for estimates; never shown.
        by_rules: Vec<Reaction>,
        /// Whether people follow and unfollow in this crowd.
        may_follow: bool,
    },
    /// What to post about this topic, which may be empty.
    Write(String),
    /// What to answer to this question.
    Answer(String, AnswerForm),
}

/// What a reader can do with a post.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ReaderDeed {
    Like,
    Reply,
    Repost,
    /// Follow its author.
    Follow,
    /// Unfollow its author.
    Unfollow,
}

impl ReaderDeed {
    /// The actions that a reader can choose from.
    pub fn offered(may_follow: bool) -> &'static [Self] {
        let all = &[
            Self::Like,
            Self::Reply,
            Self::Repost,
            Self::Follow,
            Self::Unfollow,
        ];
        if may_follow { all } else { &all[..3] }
    }

    /// The name used in prompts and results.
    pub fn name(self) -> &'static str {
        match self {
            Self::Like => "like",
            Self::Reply => "reply",
            Self::Repost => "repost",
            Self::Follow => "follow",
            Self::Unfollow => "unfollow",
        }
    }
}

/// One thing that a reader does.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ReaderAction {
    /// The zero-based index of the post.
    pub post: usize,
    pub deed: ReaderDeed,
    /// The text of a reply.
    pub text: String,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum CrowdAnswer {
    Actions(Vec<ReaderAction>),
    /// The actions that were understood, and the others as they were written.
    SomeActions(Vec<ReaderAction>, Vec<String>),
    /// The model declined the task.
    Refused,
    /// A post (empty to post nothing), or the answer to a question in the required form.
    Words(String),
    /// There was a reply, but it was unusable.
    Unreadable,
    /// A person gave no answer in time.
    Absent,
}

/// Answers a run's questions from outside, and is notified of its progress.
pub trait Respondents {
    /// Returns one answer per question, in order, or `None` to stop the run. The questions are independent of each
    /// other.
    fn answer(&self, questions: &[CrowdQuestion]) -> Option<Vec<CrowdAnswer>>;

    /// Called after each measurement. Returning false stops the run.
    fn measured(&self) -> bool {
        true
    }
}

/// For a purely rule-driven crowd: stops the run at the first question.
#[derive(Debug, Clone, Copy)]
pub struct NoRespondents;

impl Respondents for NoRespondents {
    fn answer(&self, _: &[CrowdQuestion]) -> Option<Vec<CrowdAnswer>> {
        None
    }
}
