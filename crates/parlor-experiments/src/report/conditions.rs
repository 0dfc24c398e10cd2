//! Describes conditions with phrases that can follow the word "with".

use crate::plan::{Study, text_of};

/// A sentence lists figures for at most this many conditions.
const LISTED_MAX: usize = 16;

/// Turns a clause that begins with an ASCII letter into a sentence.
pub(super) fn sentence(clause: &str) -> String {
    let (first, rest) = clause.split_at(1);
    format!("{}{rest}.", first.to_uppercase())
}

/// Lists a figure for each condition: `3 of 10 with no correction; 0 of 10 with the correction`.
pub(super) fn by_condition(
    study: &Study,
    mut figures: impl Iterator<Item = (usize, String)>,
) -> String {
    let mut listed: Vec<_> = figures
        .by_ref()
        .take(LISTED_MAX)
        .map(|(condition, figure)| {
            if study.swept.is_empty() {
                return figure;
            }
            format!("{figure} with {}", condition_name(study, condition))
        })
        .collect();
    if figures.next().is_some() {
        listed.push("manifest.json has the other conditions".to_owned());
    }
    listed.join("; ")
}

/// Names a condition by its swept settings: `no correction and a random network`.
pub(super) fn condition_name(study: &Study, condition: usize) -> String {
    if study.swept.is_empty() {
        return "all runs".to_owned();
    }
    let settings = study.swept.iter().zip(&study.conditions[condition].values);
    Vec::from_iter(settings.map(|(path, value)| setting_name(path, &text_of(value)))).join(" and ")
}

/// Words for a swept setting, such as "a chronological feed" for the `path` `feed.by` and the `value` `time`.
fn setting_name(path: &str, value: &str) -> String {
    let path = path.replace('_', " ");
    match (&Vec::from_iter(path.split('.'))[..], value) {
        (["interventions" | "posts", name, "at"], "never") => format!("no {name}"),
        (["interventions" | "posts", name, "at"], "0") => format!("the {name}"),
        (["interventions" | "posts", name, "at"], _) => format!("the {name} at {value}"),
        (["feed", "by"], "time") => "a chronological feed".to_owned(),
        (["feed", "by"], _) => "a recommender".to_owned(),
        (["feed", "weights", key], _) if !key.starts_with("half") => {
            format!("a weight of {value} on {key}")
        }
        (
            [
                "feed",
                key @ ("like" | "reply" | "repost" | "follow" | "unfollow"),
            ],
            _,
        ) => format!("a {value} chance to {key}"),
        (["follows", "kind"], "edges") => "the file's network".to_owned(),
        (["follows", "kind"], _) => format!("a {value} network"),
        (["follows", "degree"], _) => format!("{value} ties each"),
        (["population", "accounts"], _) => format!("{value} accounts"),
        (["thinking", "share"], _) => format!("a thinking share of {value}"),
        ([_, rest @ ..], _) => format!("{} {value}", rest.join(" ")),
        ([], _) => value.to_owned(),
    }
}
