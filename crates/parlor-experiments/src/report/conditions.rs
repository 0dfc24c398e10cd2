//! Describes conditions with phrases that can follow the word "with".

use crate::plan::{Study, text_of};

/// `no correction and a random network`
pub(super) fn condition_name(study: &Study, condition: usize) -> String {
    if study.swept.is_empty() {
        return "all runs".to_owned();
    }
    let settings = study.swept.iter().zip(&study.conditions[condition].values);
    Vec::from_iter(settings.map(|(path, value)| setting_name(path, &text_of(value)))).join(" and ")
}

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
