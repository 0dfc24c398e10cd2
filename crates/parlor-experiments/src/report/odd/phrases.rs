//! Phrases that describe an experiment's times and accounts.

use crate::plan::{AccountSelection, CrowdTrigger, Experiment, Pick};
use crate::questions::{AccountSample, AnswerForm, SurveyQuestion};

/// Formats a duration in hours if it is a multiple of half an hour, and otherwise in minutes.
pub(in crate::report) fn time_in_words(ms: u64) -> String {
    if ms.is_multiple_of(1_800_000) {
        format!("{} h", ms as f64 / 3_600_000.0)
    } else {
        format!("{} min", ms as f64 / 60_000.0)
    }
}

pub(super) fn selection_in_words(plan: &Experiment, selection: &AccountSelection) -> String {
    let rule = match selection.pick {
        Pick::Account(account) => return plan.name_of(account),
        Pick::Random => "drawn at random",
        Pick::MostFollowed => "with the most followers",
        Pick::LeastFollowed => "with the fewest followers (but at least one)",
    };
    let count = if selection.count == 1 {
        "an account".to_owned()
    } else {
        format!("{} accounts", selection.count)
    };
    format!("{count}{} {rule}", of_group(plan, selection.group))
}

fn of_group(plan: &Experiment, group: Option<usize>) -> String {
    group
        .map(|group| format!(" of the group {}", plan.groups[group].name))
        .unwrap_or_default()
}

pub(in crate::report) fn sample_in_words(plan: &Experiment, who: &AccountSample) -> String {
    let group = of_group(plan, who.group);
    match who.count {
        _ if !who.named.is_empty() => format!("{} named accounts", who.named.len()),
        Some(count) => format!("{count} accounts{group} (drawn at random)"),
        None if who.share >= 1.0 => format!("all accounts{group}"),
        None => format!(
            "a share of {} of the accounts{group} (drawn at random)",
            who.share
        ),
    }
}

pub(super) fn question_in_words(question: &SurveyQuestion) -> String {
    let SurveyQuestion { name, text, .. } = question;
    match &question.form {
        _ if question.state.is_some() => format!("{name} (read off the account's state)"),
        AnswerForm::Free => format!("\"{text}\""),
        AnswerForm::Options(options) if question.shuffle => format!(
            "\"{text}\" ({}, in an order that the seed shuffled for each account)",
            options.join(" / ")
        ),
        AnswerForm::Options(options) => format!("\"{text}\" ({})", options.join(" / ")),
        AnswerForm::Scale(least, most) => format!("\"{text}\" ({least} to {most})"),
    }
}

/// Begins a sentence with when something happens: at `at_ms`, or after the `trigger` first holds from then on.
pub(super) fn timing_in_words(
    plan: &Experiment,
    at_ms: u64,
    trigger: Option<&CrowdTrigger>,
) -> String {
    let Some(trigger) = trigger else {
        return format!("At {}", time_in_words(at_ms));
    };
    let post = trigger.post.map_or("", |post| &plan.posts[post].name);
    let counts = [
        (trigger.passed_on, "reposts"),
        (trigger.reached, "readers"),
        (trigger.likes, "likes"),
        (trigger.depth, "steps of depth"),
    ];
    let counts = counts
        .into_iter()
        .filter(|(count, _)| *count > 0)
        .map(|(count, unit)| format!("{post} has {count} {unit}"));
    let opinions = [
        (trigger.opinion_above, "above"),
        (trigger.opinion_below, "below"),
    ]
    .into_iter()
    .filter_map(|(limit, side)| Some(format!("the mean opinion is {side} {}", limit?)));
    let conditions = counts.chain(opinions).collect::<Vec<_>>().join(" and ");
    let delay = time_in_words(trigger.delay_ms);
    let start = time_in_words(at_ms);
    format!("{delay} after the first moment from {start} on at which {conditions}")
}
