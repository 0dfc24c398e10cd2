//! Generates a methods paragraph for a paper.

use super::conditions::condition_name;
use super::odd::{network, sample};
use crate::plan::Study;
use indexmap::IndexSet;
use parlor_model::text::grouped;
use serde::{Deserialize, Serialize};

/// Records which model gave a reply, with what settings and when. Results from older versions record only the model.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct ReplyOrigin {
    /// As the user named it.
    pub model: String,
    /// As the provider reported it.
    pub version: Option<String>,
    /// The day of the call, in UTC.
    pub date: Option<String>,
    /// As it was sent; `None` for the provider's default.
    pub temperature: Option<f64>,
}

/// `runs` is the number of runs that finished.
pub(super) fn paragraph(study: &Study, runs: u32, origins: &[ReplyOrigin]) -> String {
    let plan = &study.conditions[0].experiment;
    let mut sentences = vec![
        format!(
            "We simulated {} accounts of a social network for {} h with Parlor {} (seed {}).",
            grouped(plan.accounts),
            plan.length_ms / 3_600_000,
            env!("CARGO_PKG_VERSION"),
            study.seed
        ),
        network(plan),
        format!(
            "An account of ordinary activity posted {} and read {} times an hour, and saw up to {} posts each time.",
            plan.feed.posts_per_hour, plan.feed.reads_per_hour, plan.feed.sees
        ),
    ];

    sentences.push(if plan.thinking.who.is_nobody() {
        "Accounts reacted by fixed rules.".to_owned()
    } else {
        format!(
            "A language model decided and wrote for {}; any others reacted by fixed rules.",
            sample(plan, &plan.thinking.who)
        )
    });
    sentences.extend(
        plan.participants
            .iter()
            .map(|people| format!("People decided for {}.", sample(plan, &people.who))),
    );

    if let Some(rules) = &plan.behaviour.opinion {
        let except = if plan.thinking.opinion_question.is_some() {
            ", except that thinking accounts stated theirs after reading"
        } else {
            ""
        };
        sentences.push(format!(
            "Opinions moved by bounded confidence (bound {}, rate {}){except}.",
            rules.confidence, rules.rate
        ));
    }

    let conditions = study.conditions.len();
    if conditions > 1 {
        let names =
            Vec::from_iter((0..conditions).map(|one| condition_name(study, one))).join("; ");
        sentences.push(format!("These are the settings of the first of {conditions} conditions ({names}), which shared their random numbers within a repetition."));
    }

    sentences.extend(models(study, origins));
    if study.repeats == 1 {
        sentences.push("There was one repetition, so no intervals are given.".to_owned());
    } else {
        let tests = if conditions > 1 {
            ", and two-sided paired t-tests without correction for multiple comparisons"
        } else {
            ""
        };
        sentences.push(format!("We report means over {} repetitions ({runs} finished runs in all) with 95% confidence intervals by Student's t{tests}.", study.repeats));
    }
    sentences.join(" ")
}

fn models(study: &Study, origins: &[ReplyOrigin]) -> Option<String> {
    origins.first()?;
    let models = origins.iter().map(|one| {
        let version = one.version.as_deref().unwrap_or("not reported");
        let temperature = one.temperature.map(|it| format!(", temperature {it}"));
        format!(
            "{} (version {version}{})",
            one.model,
            temperature.unwrap_or_default()
        )
    });
    let models = Vec::from_iter(models.collect::<IndexSet<_>>()).join(", ");

    let dates = origins.iter().filter_map(|one| one.date.as_ref());
    let when = match dates.clone().min().zip(dates.max()) {
        Some((first, last)) if first == last => format!(" on {first}"),
        Some((first, last)) => format!(" between {first} and {last}"),
        None => String::new(),
    };

    let drawn = if study.shares_replies {
        "Repetitions shared replies, so intervals may be too narrow"
    } else {
        "Each repetition drew its own replies"
    };
    Some(format!(
        "Replies, including any to surveys, came from {models}{when}. {drawn}; refusals and unreadable replies counted as no action or answer."
    ))
}
