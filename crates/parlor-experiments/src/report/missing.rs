//! Says how many replies were unusable under each condition, and when that could explain the result.

use super::conditions::{by_condition, condition_name};
use super::markup::table;
use crate::comparison::Comparison;
use crate::measures::outcome;
use crate::plan::Study;
use crate::reply_tally::ReplyTally;
use parlor_model::text::with_thousands_separators;

/// Marks a difference that is [in doubt](Comparison::is_in_doubt).
pub const IN_DOUBT: &str = "unusable replies could explain this";

/// A clause that warns of the study's result, if unusable replies could explain how the outcome under some condition
/// compares with that under the first.
pub fn caveat(study: &Study, comparison: &Comparison) -> Option<String> {
    let (measure, _) = outcome(study)?;
    (1..study.conditions.len()).rev().find_map(|condition| {
        let missing = comparison.doubt(condition, 0, &measure)?;
        Some(format!(
            "unusable replies could explain the result: {} {} were unreadable, refused or missing with {}, against {} with {}",
            missing.condition.in_words(),
            missing.kind,
            condition_name(study, condition),
            missing.baseline.in_words(),
            condition_name(study, 0)
        ))
    })
}

/// A clause that counts the unusable replies under each condition, if there are any.
pub fn unusable_replies(study: &Study, comparison: &Comparison) -> Option<String> {
    if comparison
        .replies
        .values()
        .all(|counts| counts.all().missing() == 0)
    {
        return None;
    }

    let counts = comparison
        .replies
        .iter()
        .filter(|(_, replies)| replies.all().asked > 0)
        .map(|(condition, replies)| {
            let kinds = [
                (replies.decisions, "decisions"),
                (replies.answers, "survey answers"),
            ];
            let kinds = kinds
                .into_iter()
                .filter(|(tally, _)| tally.asked > 0)
                .map(|(tally, kind)| format!("{} {kind}", tally.in_words()));
            (*condition, Vec::from_iter(kinds).join(" and "))
        });
    Some(format!(
        "replies were unreadable, refused or missing for {}",
        by_condition(study, counts)
    ))
}

/// Tables of the unusable decisions and survey answers under each condition.
pub(super) fn reply_tables(study: &Study, comparison: &Comparison) -> [String; 2] {
    let replies = &comparison.replies;
    let decisions = replies
        .iter()
        .filter_map(|(condition, replies)| tally_row(study, *condition, replies.decisions));
    let answers = replies
        .iter()
        .filter_map(|(condition, replies)| tally_row(study, *condition, replies.answers));
    let headings = ["Condition", "Unreadable", "Refused", "Asked"];
    [
        table("Decisions, in all runs", &headings, decisions),
        table("Survey answers, in all runs", &headings, answers),
    ]
}

fn tally_row(study: &Study, condition: usize, tally: ReplyTally) -> Option<(String, Vec<String>)> {
    let cells = [tally.unreadable, tally.refused, tally.asked].map(with_thousands_separators);
    (tally.asked > 0).then(|| (condition_name(study, condition), cells.to_vec()))
}
