//! Phrases that describe an experiment's times and accounts.

use crate::plan::{AccountSelection, CrowdTrigger, Experiment, Pick};
use crate::questions::{AccountSample, AnswerForm, SurveyQuestion};

pub(in crate::report) fn time(ms: u64) -> String {
    if ms.is_multiple_of(1_800_000) {
        format!("{} h", ms as f64 / 3_600_000.0)
    } else {
        format!("{} min", ms as f64 / 60_000.0)
    }
}

pub(super) fn who(plan: &Experiment, who: &AccountSelection) -> String {
    let rule = match who.pick {
        Pick::Account(account) => return plan.name_of(account),
        Pick::Random => "drawn at random",
        Pick::MostFollowed => "with the most followers",
        Pick::LeastFollowed => "with the fewest followers (but at least one)",
    };
    let count = if who.count == 1 {
        "an account".to_owned()
    } else {
        format!("{} accounts", who.count)
    };
    format!("{count}{} {rule}", of_group(plan, who.group))
}

fn of_group(plan: &Experiment, group: Option<usize>) -> String {
    group
        .map(|group| format!(" of the group {}", plan.groups[group].name))
        .unwrap_or_default()
}

pub(in crate::report) fn sample(plan: &Experiment, who: &AccountSample) -> String {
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

pub(super) fn question(question: &SurveyQuestion) -> String {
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

pub(super) fn when(plan: &Experiment, at_ms: u64, when: Option<&CrowdTrigger>) -> String {
    let Some(when) = when else {
        return format!("At {}", time(at_ms));
    };
    let post = when.post.map_or("", |post| &plan.posts[post].name);
    let counts = [
        (when.passed_on, "reposts"),
        (when.reached, "readers"),
        (when.likes, "likes"),
        (when.depth, "steps of depth"),
    ];
    let counts = counts
        .into_iter()
        .filter(|(count, _)| *count > 0)
        .map(|(count, what)| format!("{post} has {count} {what}"));
    let opinions = [(when.opinion_above, "above"), (when.opinion_below, "below")]
        .into_iter()
        .filter_map(|(limit, side)| Some(format!("the mean opinion is {side} {}", limit?)));
    let all = counts.chain(opinions).collect::<Vec<_>>().join(" and ");
    let delay = time(when.delay_ms);
    let start = time(at_ms);
    format!("{delay} after the first moment from {start} on at which {all}")
}
