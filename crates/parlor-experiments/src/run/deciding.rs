//! Decisions that a language model or a person makes for an account.
//!
//! A decision takes effect a fixed simulated time after it is requested. No question is sent until the oldest open
//! decision is due; then all open ones are sent together. This keeps many calls in flight at once, and the run does
//! not depend on the order in which the replies arrive.

use super::{RunStop, Simulation};
use crate::crowd::PostEvent;
use crate::outcome::DecisionRecord;
use crate::questions::{
    AccountKind, CrowdAnswer, CrowdQuestion, CrowdTask, OPINION_SCALE, ReaderAction, ReaderDeed,
    timeline_posts_max,
};
use std::collections::VecDeque;

/// Maximum number of questions in one batch.
pub(super) const BATCH_MAX: usize = 4_096;

enum DecisionSubject {
    Timeline(Vec<PostEvent>),
    /// A topic, and the sequence number of this chance to post.
    Post(usize, u32),
    Opinion,
}

struct OpenDecision {
    due_ms: u64,
    account: u32,
    subject: DecisionSubject,
}

/// The decisions that have been requested from models and people, and the record of those that were applied.
#[derive(Default)]
pub(super) struct Deliberation {
    /// The accounts reserved for people, sorted.
    participants: Vec<u32>,
    /// Every account is rule-driven.
    pub(super) is_all_rule_driven: bool,
    /// Oldest first. The leading entries correspond to `answers`, the rest to `unasked`.
    open: VecDeque<OpenDecision>,
    answers: VecDeque<CrowdAnswer>,
    unasked: Vec<CrowdQuestion>,
    applied_count: u32,
    pub(super) records: Vec<DecisionRecord>,
}

impl Deliberation {
    pub(super) fn new(kinds: &[AccountKind]) -> Self {
        let participants = (0..)
            .zip(kinds)
            .filter(|(_, kind)| **kind == AccountKind::Person);
        Self {
            participants: participants.map(|(account, _)| account).collect(),
            is_all_rule_driven: kinds.iter().all(|kind| *kind == AccountKind::Rules),
            ..Self::default()
        }
    }

    /// When the next decision takes effect.
    pub(super) fn next_ms(&self) -> Option<u64> {
        self.open.front().map(|decision| decision.due_ms)
    }
}

impl Simulation<'_> {
    pub(super) fn question(&self, account: u32, task: CrowdTask) -> CrowdQuestion {
        let mut portrait = self.crowd.portrait(account);
        if matches!(task, CrowdTask::Answer(..)) {
            portrait.read = self.crowd.recently_read(account);
        }
        CrowdQuestion {
            seed: self.seed,
            participant: self.deliberation.participants.binary_search(&account).ok(),
            at_ms: self.now_ms,
            portrait,
            posts_left_out: 0,
            task,
        }
    }

    pub(super) fn ask_to_write(&mut self, account: u32, topic: usize, number: u32) {
        let question = self.question(account, CrowdTask::Write(self.plan.topics[topic].clone()));
        self.open_decision(account, DecisionSubject::Post(topic, number), question);
    }

    /// Shows an account its timeline, and opens the decision on how it reacts. If the experiment has an opinion
    /// question and a post takes a stance, that question is opened too.
    pub(super) fn ask_to_read(&mut self, account: u32) {
        let sees = self.crowd.rules().sees;
        self.crowd
            .timeline(account, sees, self.now_ms, &mut self.shown);
        if self.shown.is_empty() {
            return;
        }

        let acts = self.posts_that_fit();
        // Capture the account's portrait before it sees these posts. The task is a placeholder that is replaced below.
        let mut question = self.question(account, CrowdTask::Write(String::new()));
        question.posts_left_out = self.shown.len() - acts.len();
        let posts: Vec<_> = acts
            .iter()
            .map(|act| self.crowd.describe_act(*act))
            .collect();
        let has_opinions = posts.iter().any(|post| post.stance.is_some());
        self.crowd.outcome.shown_to_thinking += posts.len();
        self.crowd.outcome.shown_without_words +=
            posts.iter().filter(|post| post.text.is_none()).count();
        // Showing a post records the exposure, and also returns how the rules would have reacted.
        let mut by_rules = Vec::with_capacity(acts.len());
        for act in &acts {
            by_rules.push(self.crowd.show(account, *act, self.now_ms));
        }
        question.task = CrowdTask::Read {
            posts,
            by_rules,
            may_follow: self.crowd.can_follows_change(),
        };

        self.open_decision(account, DecisionSubject::Timeline(acts), question);
        if has_opinions && let Some(text) = &self.plan.thinking.opinion_question {
            let question = self.question(account, CrowdTask::Answer(text.clone(), OPINION_SCALE));
            self.open_decision(account, DecisionSubject::Opinion, question);
        }
    }

    fn is_tracked(&self, act: &PostEvent) -> bool {
        self.crowd.posts[act.post as usize].tracked.is_some()
    }

    /// The posts of the current timeline that a prompt has space for: all tracked ones, and the first of the others.
    fn posts_that_fit(&self) -> Vec<PostEvent> {
        let tracked_count = self.shown.iter().filter(|act| self.is_tracked(act)).count();
        let posts_max = timeline_posts_max(self.plan.thinking.prompt_tokens_max);
        let mut free_slots = posts_max.saturating_sub(tracked_count);

        let mut acts = Vec::with_capacity(self.shown.len());
        for act in &self.shown {
            if self.is_tracked(act) {
                acts.push(*act);
            } else if free_slots > 0 {
                free_slots -= 1;
                acts.push(*act);
            }
        }
        acts
    }

    /// Queues a decision, unless it would take effect after the run ends.
    fn open_decision(&mut self, account: u32, subject: DecisionSubject, question: CrowdQuestion) {
        let due_ms = self.now_ms + self.plan.thinking.takes_ms;
        if due_ms < self.plan.length_ms {
            self.deliberation.open.push_back(OpenDecision {
                due_ms,
                account,
                subject,
            });
            self.deliberation.unasked.push(question);
        }
    }

    /// Applies the oldest open decision.
    pub(super) fn decide(&mut self) -> Result<(), RunStop> {
        if self.deliberation.answers.is_empty() {
            self.ask_open_questions()?;
        }

        let deliberation = &mut self.deliberation;
        let decision = deliberation.open.pop_front().ok_or(RunStop)?;
        let answer = deliberation.answers.pop_front().ok_or(RunStop)?;
        deliberation.applied_count += 1;

        let mut record = DecisionRecord {
            number: deliberation.applied_count,
            at_ms: self.now_ms,
            account: decision.account,
            action: "nothing",
            author: None,
            tracked: None,
            topic: None,
            text: String::new(),
        };

        let records_before = deliberation.records.len();
        let is_on_tracked = match &decision.subject {
            DecisionSubject::Timeline(acts) => acts.iter().any(|act| self.is_tracked(act)),
            DecisionSubject::Post(..) | DecisionSubject::Opinion => false,
        };
        let is_partly_read = matches!(answer, CrowdAnswer::SomeActions(..));
        self.apply_answer(decision.subject, answer, &mut record);

        // A partly readable reply counts as unreadable, because the lost action may be the one that the study measures.
        let status = if is_partly_read {
            "unreadable"
        } else {
            record.action
        };
        let outcome = &mut self.crowd.outcome;
        outcome.decided.count(status);
        if is_on_tracked {
            outcome.decided_on_tracked.count(status);
        }
        // Actions on a timeline have added their own records. Any other decision gets this one.
        if self.deliberation.records.len() == records_before {
            self.deliberation.records.push(record);
        }
        Ok(())
    }

    /// Carries out the `answer` for the account of `record`. Actions on a timeline add records of their own; any other
    /// result is written to `record`.
    fn apply_answer(
        &mut self,
        subject: DecisionSubject,
        answer: CrowdAnswer,
        record: &mut DecisionRecord,
    ) {
        match (subject, answer) {
            (DecisionSubject::Timeline(acts), CrowdAnswer::Actions(actions)) => {
                self.apply_actions(record, &acts, actions);
            }
            (DecisionSubject::Post(topic, number), CrowdAnswer::Words(text))
                if !text.is_empty() =>
            {
                self.crowd
                    .post_untracked(record.account, topic, number, &text, self.now_ms);
                (record.action, record.topic, record.text) = ("post", Some(topic), text);
            }
            (
                DecisionSubject::Timeline(acts),
                CrowdAnswer::SomeActions(actions, unreadable_actions),
            ) => {
                self.apply_actions(record, &acts, actions);
                let unreadable_records =
                    unreadable_actions.into_iter().map(|text| DecisionRecord {
                        action: "unreadable-action",
                        text,
                        ..*record
                    });
                self.deliberation.records.extend(unreadable_records);
            }
            (DecisionSubject::Opinion, CrowdAnswer::Words(text)) => {
                if let (Some(opinions), Ok(point)) = (&mut self.crowd.opinions, text.parse::<f64>())
                {
                    // This maps the scale from 1 to 5 onto opinions from -1 to 1.
                    opinions.set(record.account, (point - 3.0) / 2.0);
                }
                (record.action, record.text) = ("opinion", text);
            }
            (_, CrowdAnswer::Refused) => record.action = "refused",
            (_, CrowdAnswer::Unreadable) => record.action = "unreadable",
            (_, CrowdAnswer::Absent) => record.action = "absent",
            _ => {}
        }
    }

    /// Sends all questions that have not been asked yet, in batches, and queues their answers.
    fn ask_open_questions(&mut self) -> Result<(), RunStop> {
        let unasked = std::mem::take(&mut self.deliberation.unasked);
        for questions in unasked.chunks(BATCH_MAX) {
            let answers = self.respondents.answer(questions).ok_or(RunStop)?;
            self.deliberation.answers.extend(answers);
        }
        Ok(())
    }

    /// Carries out a reader's `actions` on the posts in `acts`, and records those that have an effect. An action that
    /// is listed several times is applied only once.
    fn apply_actions(
        &mut self,
        decision: &DecisionRecord,
        acts: &[PostEvent],
        actions: Vec<ReaderAction>,
    ) {
        let mut done = Vec::with_capacity(actions.len());
        for ReaderAction { post, deed, text } in actions {
            let Some(act) = acts.get(post) else {
                continue;
            };
            if done.contains(&(post, deed)) {
                continue;
            }
            done.push((post, deed));
            let text = if deed == ReaderDeed::Reply {
                text
            } else {
                String::new()
            };

            let reader = decision.account;
            let at_ms = self.now_ms;
            if self.crowd.carry_out(reader, *act, deed, &text, at_ms) {
                let post = &self.crowd.posts[act.post as usize];
                self.deliberation.records.push(DecisionRecord {
                    action: deed.name(),
                    author: Some(post.author),
                    tracked: post.tracked.map(usize::from),
                    topic: Some(post.topic.into()),
                    text,
                    ..*decision
                });
            }
        }
    }
}
