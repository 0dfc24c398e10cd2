//! Generates a methods paragraph for a paper, from the effective settings and from what happened in the runs.

use super::conditions::{condition_name, sentence};
use super::missing::{caveat, unusable_replies};
use super::model_use::{
    ConditionModelUse, changed_temperatures, cuts_in_words, idle_sweep, models_in_words,
};
use super::odd::{
    behaviour, first_with, network, recommender, sample_in_words, surveys, time_in_words,
    treatment, varied,
};
use crate::comparison::Comparison;
use crate::measures::outcome;
use crate::plan::{Experiment, Study};
use crate::questions::timeline_posts_max;
use indexmap::IndexSet;
use parlor_engine::settings::feed::By;
use parlor_model::text::with_thousands_separators;

/// More groups than this are only counted.
const GROUPS_NAMED_MAX: usize = 8;

pub(super) fn paragraph(
    study: &Study,
    comparison: &Comparison,
    uses: &[ConditionModelUse],
) -> String {
    let plan = &study.conditions[0].experiment;
    let mut sentences = Vec::from_iter(caveat(study, comparison).as_deref().map(sentence));
    sentences.push(format!(
        "We simulated {} accounts of a social network for {} with Parlor {} (seed {}).",
        with_thousands_separators(plan.accounts),
        time_in_words(plan.length_ms),
        env!("CARGO_PKG_VERSION"),
        study.seed
    ));

    sentences.extend([population(plan), network(plan)]);
    sentences.extend(feed(study));
    sentences.extend(behaviour(study));
    sentences.extend(told_facts(study));
    sentences.extend(deciders(study));

    sentences.extend(treatment(study));
    sentences.extend(surveys(plan));
    sentences.extend(conditions(study));

    sentences.extend(models(study, uses));
    sentences.extend(prompts(study, uses));
    sentences.extend(replies(study, comparison));
    sentences.extend(analysis(study, comparison.runs));
    sentences.join(" ")
}

/// A sentence on where the accounts came from, and on their groups.
fn population(plan: &Experiment) -> String {
    let count = plan.groups.len();
    let are_groups_from_profiles = plan
        .roster
        .as_ref()
        .is_some_and(|roster| !roster.groups.is_empty());
    let total_share: f64 = plan.groups.iter().map(|group| group.share).sum();
    let names = plan.groups.iter().map(|group| {
        if are_groups_from_profiles {
            return group.name.clone();
        }
        format!("{} {:.0}%", group.name, 100.0 * group.share / total_share)
    });
    let groups = match count {
        1 => "one group".to_owned(),
        _ if count > GROUPS_NAMED_MAX => format!("{count} groups"),
        _ => format!("{count} groups ({})", Vec::from_iter(names).join(", ")),
    };

    match plan.roster {
        Some(_) => format!("Their profiles were read from a file, and they formed {groups}."),
        None => format!("They were generated anew for each repetition, in {groups}."),
    }
}

/// Says which columns of the profiles a model was told, under each condition if they differ.
fn told_facts(study: &Study) -> Vec<String> {
    let mut distinct_facts: Vec<(usize, &[String])> = Vec::new();
    for (condition, plan) in study.plans().enumerate() {
        if let Some(roster) = &plan.roster
            && plan.asks_model()
            && distinct_facts
                .iter()
                .all(|(_, facts)| *facts != roster.profiles.facts)
        {
            distinct_facts.push((condition, &roster.profiles.facts));
        }
    }

    let sentences = distinct_facts.iter().map(|(condition, facts)| {
        let label = match distinct_facts.len() {
            1 => String::new(),
            _ => format!(" with {}", condition_name(study, *condition)),
        };
        let columns = match facts {
            [] => "no other column of its profile".to_owned(),
            facts => format!("these columns of its profile: {}", facts.join(", ")),
        };
        format!("Beside an account's name and any persona, group, interests and opinion, the model was told{label} {columns}.")
    });
    sentences.collect()
}

/// Sentences on how often accounts posted and read, how posts were chosen, and the chances of each reaction.
fn feed(study: &Study) -> Vec<String> {
    let feed = &study.conditions[0].experiment.feed;
    let kind = match feed.by {
        By::Time => "a chronological feed",
        By::Interest => "a feed ranked by a recommender",
    };
    let mut sentences = vec![format!(
        "An account of ordinary activity posted {} and read {} times an hour, and saw up to {} posts each time, in {kind}.",
        feed.posts_per_hour, feed.reads_per_hour, feed.sees
    )];

    if let Some((plan, label)) = first_with(study, |plan| plan.feed.by == By::Interest) {
        sentences.push(format!(
        "A reader had unread posts from those they followed, and was shown{label} posts chosen {}.",
        recommender(plan)
    ));
    }
    sentences.push(format!(
        "Under the rules, a reader's chance to repost a post was {}, to reply {}, to like it {} and to follow its author {}, each times 1 + i, \
         and to unfollow {} times 1 - i, where i is their interest in the post, from -1 to 1.",
        feed.repost, feed.reply, feed.like, feed.follow, feed.unfollow
    ));
    sentences
}

/// Sentences on who decided for the accounts: a language model, people, or only the rules.
fn deciders(study: &Study) -> Vec<String> {
    let mut sentences = Vec::new();
    if let Some((plan, label)) = first_with(study, |plan| !plan.thinking.who.is_nobody()) {
        sentences.push(format!(
            "A language model decided and wrote for {}{label}; any others reacted by the rules. It was shown at most {} posts at a time, unless more were tracked.",
            sample_in_words(plan, &plan.thinking.who),
            timeline_posts_max(plan.thinking.prompt_tokens_max).min(plan.feed.sees as usize)
        ));
        sentences.extend(plan.thinking.opinion_question.iter().map(|text| {
            format!("After reading, these accounts stated their opinion by answering \"{text}\" (1 to 5).")
        }));
    }

    let plan = &study.conditions[0].experiment;
    if let Some(participants) = &plan.participants {
        sentences.push(format!(
            "People decided for {}.",
            sample_in_words(plan, &participants.who)
        ));
    }
    if sentences.is_empty() {
        sentences.push("All accounts reacted by these rules.".to_owned());
    }
    sentences
}

fn conditions(study: &Study) -> Vec<String> {
    let mut sentences = varied(study);
    let count = study.conditions.len();
    if count > 1 {
        sentences.push(format!(
            "The {count} conditions shared their random numbers within a repetition; unless stated, the settings above are those of the first, with {}.",
            condition_name(study, 0)
        ));
    }
    sentences
}

/// Sentences on which models replied, when, and with which deviations from the file. Empty if none replied.
fn models(study: &Study, uses: &[ConditionModelUse]) -> Vec<String> {
    let Some(models) = models_in_words(uses) else {
        return Vec::new();
    };
    let dates = uses
        .iter()
        .flat_map(|usage| &usage.origins)
        .filter_map(|origin| origin.date.as_ref());
    let when = match dates.clone().min().zip(dates.max()) {
        Some((first, last)) if first == last => format!(" on {first}"),
        Some((first, last)) => format!(" between {first} and {last}"),
        None => String::new(),
    };

    let mut clauses = vec![format!(
        "replies, including any to surveys, came from {models}{when}"
    )];
    clauses.extend(changed_temperatures(study, uses));
    clauses.extend(idle_sweep(study, uses));
    let independence = if study.shares_replies {
        "repetitions shared replies, so intervals may be too narrow"
    } else {
        "each repetition drew its own replies"
    };
    clauses.push(independence.to_owned());
    clauses.iter().map(|clause| sentence(clause)).collect()
}

fn prompts(study: &Study, uses: &[ConditionModelUse]) -> Option<String> {
    let was_model_used = uses
        .iter()
        .any(|usage| !usage.origins.is_empty() || usage.cuts.prompts_shortened > 0);
    if !was_model_used {
        return None;
    }

    let sizes: IndexSet<_> = study
        .plans()
        .map(|plan| plan.thinking.prompt_tokens_max)
        .map(with_thousands_separators)
        .collect();
    let cuts = cuts_in_words(study, uses);
    Some(format!(
        "A prompt had at most {} tokens; {}.",
        Vec::from_iter(sizes).join(" or "),
        cuts.as_deref().unwrap_or("nothing had to be shortened")
    ))
}

fn replies(study: &Study, comparison: &Comparison) -> Option<String> {
    if comparison
        .replies
        .values()
        .all(|counts| counts.all().asked == 0)
    {
        return None;
    }

    Some(match unusable_replies(study, comparison) {
        Some(counts) => format!(
            "{} This includes replies that were only partly readable. What could not be read had no effect, and a survey's figures are among those who answered.",
            sentence(&counts)
        ),
        None => "No reply was unreadable, refused or missing.".to_owned(),
    })
}

/// `runs` is the number of runs that finished.
fn analysis(study: &Study, runs: u32) -> Vec<String> {
    let mut sentences = Vec::from_iter(outcome(study).map(|(_, title)| {
        let (first, rest) = title.split_at(1);
        format!("The outcome was the {}{rest}.", first.to_lowercase())
    }));

    if study.repeats == 1 {
        sentences.push("There was one repetition, so no intervals are given.".to_owned());
    } else {
        let tests = if study.conditions.len() > 1 {
            ", and two-sided paired t-tests without correction for multiple comparisons"
        } else {
            ""
        };
        sentences.push(format!("We report means over {} repetitions ({runs} finished runs in all) with 95% confidence intervals by Student's t{tests}.", study.repeats));
    }
    sentences
}
