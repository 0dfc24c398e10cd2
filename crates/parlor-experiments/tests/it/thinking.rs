//! Tests for surveys, and for crowds that mix rule-driven accounts with accounts that a model decides for.

use crate::{RUMOUR, study};
use parlor_experiments::questions::{
    AccountKind, AnswerForm, CrowdAnswer, CrowdQuestion, CrowdTask, ReaderAction, ReaderDeed,
    Respondents,
};
use parlor_experiments::{CrowdEventKind, RunOutcome};
use std::cell::Cell;

/// Reposts every post with a text, twice; says whether it remembers a post; stops after a given number of batches.
struct Parrot(Cell<u32>);

impl Respondents for Parrot {
    fn answer(&self, questions: &[CrowdQuestion]) -> Option<Vec<CrowdAnswer>> {
        self.0.set(self.0.get().checked_sub(1)?);
        let answer = |question: &CrowdQuestion| match &question.task {
            CrowdTask::Read { posts, .. } => {
                let worded = (0..posts.len()).filter(|post| posts[*post].text.is_some());
                let repost = |post| ReaderAction {
                    post,
                    deed: ReaderDeed::Repost,
                    text: String::new(),
                };
                CrowdAnswer::Actions(
                    worded
                        .flat_map(|post| [repost(post), repost(post)])
                        .collect(),
                )
            }
            CrowdTask::Write(_) => CrowdAnswer::Words(String::new()),
            CrowdTask::Answer(..) => CrowdAnswer::Words(question.portrait.seen.len().to_string()),
        };
        Some(questions.iter().map(answer).collect())
    }
}

fn run(rest: &str, batches: u32) -> RunOutcome {
    let study = study(&format!(
        "{RUMOUR}text = \"Hear!\"\n[thinking]\nshare = 0.05\n{rest}"
    ));
    study.conditions[0]
        .experiment
        .run(study.seed_of(0), &Parrot(Cell::new(batches)))
        .unwrap()
}

#[test]
fn a_decision_is_applied_once_and_ten_minutes_later() {
    let outcome = run("", u32::MAX);
    let thinks = |account: u32| outcome.kinds[account as usize] == AccountKind::Model;
    assert_eq!((0..2_000).filter(|account| thinks(*account)).count(), 100);
    let of_thinkers = |kind, later_ms: u64| {
        let events = outcome
            .events
            .iter()
            .filter(|event| event.kind == kind && event.account.is_some_and(thinks));
        let acts = events.map(|event| (event.account, event.at_ms + later_ms));
        acts.filter(|(_, at_ms)| *at_ms < 24 * 3_600_000)
            .collect::<Vec<_>>()
    };
    let reposts = of_thinkers(CrowdEventKind::Repost, 0);
    assert!(reposts.len() > 20);
    assert_eq!(reposts, of_thinkers(CrowdEventKind::Saw, 600_000));
    let sharers = outcome.posts[0].cascade.sharers();
    assert!(
        sharers
            .iter()
            .any(|one| !thinks(one.account) && thinks(sharers[one.parent as usize].account))
    );
}

#[test]
fn a_survey_asks_the_same_sample_each_time_and_changes_nothing() {
    let survey = "[[survey]]\nname = \"s\"\nat = [\"1h\", \"24h\"]\nsample = 30\n\
                  questions = [{ name = \"asked\", text = \"?\", scale = [0, 1] }, { name = \"known\", state = \"saw\", post = \"rumour\" }]\n";
    let outcome = run(survey, u32::MAX);
    assert_eq!(outcome.events, run("", u32::MAX).events);
    assert_eq!(outcome.answers.len(), 2 * 30 * 2);
    let (first, last) = outcome.answers.split_at(60);
    assert!(
        first
            .iter()
            .zip(last)
            .all(|(one, other)| one.account == other.account)
    );
    assert!(
        outcome
            .answers
            .chunks(2)
            .all(|pair| pair[0].value == pair[1].value)
    );
    let know = |answers: &[parlor_experiments::SurveyAnswer]| {
        answers.iter().filter_map(|one| one.value).sum::<f64>()
    };
    assert!(know(first) < know(last));
}

#[test]
fn a_stopped_run_keeps_the_events_so_far() {
    let whole = run("", u32::MAX);
    let part = run("", 20);
    assert!(part.is_stopped && !whole.is_stopped && part.ended_ms < whole.ended_ms);
    assert!(!part.events.is_empty() && whole.events.starts_with(&part.events));
}

/// Notes the most posts that a timeline showed, and how many were left out of all of them.
#[derive(Default)]
struct TimelineCounter {
    shown_max: Cell<usize>,
    left_out: Cell<usize>,
}

impl Respondents for TimelineCounter {
    fn answer(&self, questions: &[CrowdQuestion]) -> Option<Vec<CrowdAnswer>> {
        for question in questions {
            if let CrowdTask::Read { posts, .. } = &question.task {
                self.shown_max.set(self.shown_max.get().max(posts.len()));
                self.left_out
                    .set(self.left_out.get() + question.posts_left_out);
            }
        }
        Some(vec![CrowdAnswer::Actions(Vec::new()); questions.len()])
    }
}

#[test]
fn a_timeline_that_is_too_long_for_a_prompt_loses_only_untracked_posts() {
    let run = |prompt_tokens_max: u32| {
        let study = study(&format!(
            "experiment = {{ name = 'x', hours = 6 }}\npopulation.accounts = 100\n\
             feed = {{ by = 'time', posts_per_hour = 5, reads_per_hour = 1, sees = 64, repost = 0 }}\n\
             posts = [{{ name = 'news', at = '1h', who = 'most-followed' }}]\n\
             thinking = {{ share = 0.2, prompt_tokens_max = {prompt_tokens_max} }}"
        ));
        let counter = TimelineCounter::default();
        let outcome = study.conditions[0].experiment.run(7, &counter).unwrap();
        let reached = outcome.posts[0].reached;
        (reached, counter.shown_max.get(), counter.left_out.get())
    };

    let (reached, shown_max, left_out) = run(800);
    assert!(reached > 0 && shown_max == 10 && left_out > 0);
    assert_eq!(run(8_000), (reached, 64, 0));
}

/// Always chooses the option that it is shown first.
struct FirstOption;

impl Respondents for FirstOption {
    fn answer(&self, questions: &[CrowdQuestion]) -> Option<Vec<CrowdAnswer>> {
        let first = |question: &CrowdQuestion| match &question.task {
            CrowdTask::Answer(_, AnswerForm::Options(options)) => {
                Some(CrowdAnswer::Words(options[0].clone()))
            }
            _ => None,
        };
        questions.iter().map(first).collect()
    }
}

#[test]
fn shuffled_options_come_first_equally_often_and_keep_their_numbers() {
    let study = study(&format!(
        "{RUMOUR}[[survey]]\nname = 's'\nat = ['0', '1h']\nsample = 600\n\
         questions = [{{ name = 'q', text = 'Which?', options = ['1', '2', '3'], shuffle = true }}]"
    ));
    let plan = &study.conditions[0].experiment;
    let answers = plan.run(study.seed_of(0), &FirstOption).unwrap().answers;

    let texts: Vec<_> = answers.iter().map(|answer| answer.text.as_str()).collect();
    assert_eq!(texts[..600], texts[600..]);
    for option in ["1", "2", "3"] {
        let count = texts[..600].iter().filter(|text| **text == option).count();
        assert!((160..240).contains(&count), "{option}: {count}");
    }
    assert!(
        answers
            .iter()
            .all(|answer| answer.value == answer.text.parse().ok())
    );
}
