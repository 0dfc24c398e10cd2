//! What a crowd asks of those who decide outside of it, language models and people, and what they answer. How a
//! question is worded and who is paid for it is up to the [`Respondents`].

use crate::file::{AccountState, ThinkingPrice};
use parlor_engine::settings::feed::Reaction;
use serde::Serialize;
use std::sync::Arc;

/// Who decides for an account.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AccountKind {
    /// The rules and the dice.
    Rules,
    /// A language model.
    Model,
    /// A person.
    Person,
}

impl AccountKind {
    /// As it stands in the results.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Rules => "rules",
            Self::Model => "model",
            Self::Person => "person",
        }
    }
}

/// Some accounts: those that are named, or else as many as the dice draw.
#[derive(Debug, Clone, Default, Serialize)]
pub struct AccountSample {
    /// These.
    pub named: Vec<u32>,
    /// Of this group.
    pub group: Option<usize>,
    /// So many.
    pub count: Option<u32>,
    /// Without a count: this part of them.
    pub share: f64,
}

impl AccountSample {
    /// Whether it is empty in every crowd.
    #[must_use]
    pub fn is_nobody(&self) -> bool {
        self.named.is_empty() && self.count.is_none() && self.share <= 0.0
    }

    /// How many are drawn out of so many; a share above 0 is at least one.
    #[expect(
        clippy::cast_precision_loss,
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "a part of at most a million"
    )]
    pub(crate) fn size(&self, among: usize) -> usize {
        let part = (among as f64 * self.share).round() as usize;
        let part = part.max(usize::from(self.share > 0.0));
        self.count.map_or(part, |count| count as usize)
    }
}

/// For whom a language model decides, and on what terms.
#[derive(Debug, Clone, Serialize)]
pub struct Thinking {
    /// For whom.
    pub who: AccountSample,
    /// The model that the file names.
    pub model: Option<String>,
    /// How freely it chooses its words.
    pub temperature: Option<f64>,
    /// Where and when the crowd lives.
    pub setting: String,
    /// From reading to acting, in simulated milliseconds; also for people.
    pub takes_ms: u64,
    /// What its tokens cost.
    pub price: Option<ThinkingPrice>,
    /// Most replies.
    pub calls_max: Option<u64>,
    /// Most tokens.
    pub tokens_max: Option<u64>,
    /// Most money.
    pub cost_max: Option<f64>,
}

impl Default for Thinking {
    fn default() -> Self {
        Self {
            who: AccountSample::default(),
            model: None,
            temperature: None,
            setting: String::new(),
            takes_ms: 600_000,
            price: None,
            calls_max: None,
            tokens_max: None,
            cost_max: None,
        }
    }
}

/// Accounts that are held for people.
#[derive(Debug, Clone, Serialize)]
pub struct Participants {
    /// Which.
    pub who: AccountSample,
    /// How many places there are.
    pub seats: usize,
    /// How long an answer is waited for, in real milliseconds.
    pub wait_ms: u64,
}

/// A questionnaire.
#[derive(Debug, Clone, Serialize)]
pub struct Survey {
    /// What it is called.
    pub name: String,
    /// When it is put, in milliseconds.
    pub at_ms: Vec<u64>,
    /// To whom.
    pub who: AccountSample,
    /// To none who follow the rules.
    pub only_thinking: bool,
    /// What is asked.
    pub questions: Vec<SurveyQuestion>,
}

/// A question of a survey.
#[derive(Debug, Clone, Serialize)]
pub struct SurveyQuestion {
    /// What it is called.
    pub name: String,
    /// Its words.
    pub text: String,
    /// What can be answered.
    pub form: AnswerForm,
    /// What is read off the account instead, and of which post.
    pub state: Option<(AccountState, usize)>,
}

/// What can be answered.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum AnswerForm {
    /// Any words.
    Free,
    /// One of these.
    Options(Vec<String>),
    /// A whole number from one to the other.
    Scale(i32, i32),
}

impl AnswerForm {
    /// An answer as a number: a point of the scale, or which option it is, from 1.
    #[must_use]
    pub fn value_of(&self, answer: &str) -> Option<f64> {
        match self {
            Self::Free => None,
            Self::Options(options) => {
                let found = (1_u32..).zip(options).find(|(_, option)| *option == answer);
                found.map(|(number, _)| number.into())
            }
            Self::Scale(..) => answer.parse().ok(),
        }
    }
}

/// Something that is asked for an account.
#[derive(Debug, Clone)]
pub struct CrowdQuestion {
    /// The place of the person who is asked, from 0; `None` = the language model.
    pub seat: Option<usize>,
    /// When, in simulated milliseconds.
    pub at_ms: u64,
    /// Who the account is by then.
    pub portrait: AccountPortrait,
    /// What is to be decided.
    pub task: CrowdTask,
}

/// Who an account is, and what it remembers.
#[derive(Debug, Clone, Default)]
pub struct AccountPortrait {
    /// What it is called.
    pub name: String,
    /// What its profile or its group says of it.
    pub persona: String,
    /// Its group, where there are several.
    pub group: Option<String>,
    /// The topics that it feels most about, each from -1 to 1.
    pub interests: Vec<(String, f64)>,
    /// What it has an opinion on (empty for anything), and the opinion from -1 to 1.
    pub opinion: Option<(String, f64)>,
    /// The latest of the posts that are followed which it has seen, and whether it passed each on.
    pub seen: Vec<(ShownPost, bool)>,
    /// What it wrote last.
    pub wrote: Vec<Arc<str>>,
}

/// A post as somebody sees it.
#[derive(Debug, Clone, Default)]
pub struct ShownPost {
    /// Who wrote it.
    pub author: String,
    /// Who passed it on to the reader.
    pub via: Option<String>,
    /// What it is about; may be empty.
    pub topic: String,
    /// What it says. Who follows the rules has no words.
    pub text: Option<Arc<str>>,
    /// Which opinion it speaks for.
    pub stance: Option<f64>,
}

/// What is to be decided.
#[derive(Debug, Clone)]
pub enum CrowdTask {
    /// What to do with these posts.
    Read {
        /// The timeline.
        posts: Vec<ShownPost>,
        /// What the rules would do with each: for an estimate, never to be shown.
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
    /// Like it.
    Like,
    /// Reply to it.
    Reply,
    /// Pass it on.
    Repost,
    /// Follow its author.
    Follow,
    /// No longer follow its author.
    Unfollow,
}

impl ReaderDeed {
    /// What there is to choose from.
    #[must_use]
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

    /// As it stands in prompts and results.
    #[must_use]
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
    /// With which of the posts, from 0.
    pub post: usize,
    /// What.
    pub deed: ReaderDeed,
    /// The words of a reply.
    pub text: String,
}

/// What was decided.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum CrowdAnswer {
    /// What is done with a timeline.
    Actions(Vec<ReaderAction>),
    /// A post, empty for none; or the answer to a question, in its form.
    Words(String),
    /// There was a reply, but not one that can be used.
    Unreadable,
    /// A person gave no answer in time.
    Absent,
}

/// Those outside of a run who answer its questions and hear how far it is.
pub trait Respondents {
    /// An answer for each question, in their order. The questions don't depend on each other's answers. `None`
    /// stops the run.
    fn answer(&self, questions: &[CrowdQuestion]) -> Option<Vec<CrowdAnswer>>;

    /// The run has made a measurement. False stops it.
    fn measured(&self) -> bool {
        true
    }
}

/// For a crowd that only follows rules: its run stops at the first question.
#[derive(Debug, Clone, Copy)]
pub struct NoRespondents;

impl Respondents for NoRespondents {
    fn answer(&self, _: &[CrowdQuestion]) -> Option<Vec<CrowdAnswer>> {
        None
    }
}
