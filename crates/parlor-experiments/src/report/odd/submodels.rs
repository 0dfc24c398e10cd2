//! Describes the rules by which accounts read, react and think, with the effective values.

use super::phrases::{sample_in_words, time_in_words};
use crate::file::ReplyReach;
use crate::plan::{Experiment, Study};
use crate::questions::timeline_posts_max;
use crate::report::model_use::{ConditionModelUse, models_in_words};
use crate::timeline::LATEST_MAX;
use parlor_engine::settings::feed::By;

/// The experiment of the first condition for which `holds` is true, and a label that names the condition. The label is
/// empty for the study's first condition.
pub(in crate::report) fn first_with(
    study: &Study,
    holds: impl Fn(&Experiment) -> bool,
) -> Option<(&Experiment, String)> {
    let (index, plan) = study.plans().enumerate().find(|(_, plan)| holds(plan))?;
    let label = match index {
        0 => String::new(),
        _ => format!(" (with {})", study.label_of(index)),
    };
    Some((plan, label))
}

/// How a recommender chooses among a reader's unread posts.
pub(in crate::report) fn recommender(plan: &Experiment) -> String {
    let weights = &plan.feed.weights;
    format!(
        "by a recommender, out of these and the latest {LATEST_MAX} posts and reposts of anybody, by the score {} · 2^(-age / {} min) + {} · i + {} · \
         log10(1 + likes + replies + reposts) + {} · (1 if it comes from somebody they follow)",
        weights.recency,
        weights.half_life_minutes,
        weights.interest,
        weights.popularity,
        weights.closeness
    )
}

pub(super) fn reading(plan: &Experiment) -> Vec<String> {
    let feed = &plan.feed;
    let by_interest = recommender(plan);
    let order = if feed.by == By::Time {
        "the latest first"
    } else {
        &by_interest
    };
    vec![
        "Posting: the topic is drawn with weights 1 + the author's interest in it. A post or repost enters the timeline of each follower.".to_owned(),
        "Interest i in a post: the reader's interest in its topic plus the post's appeal, kept within -1 and 1.".to_owned(),
        format!("Reading: at most {} of the unread posts are shown, {order}.", feed.sees),
        format!(
            "Reacting: at first sight a reader does one thing at most: passes the post on with probability {} · (1 + i), replies with {} · (1 + i), \
             or likes it with {} · (1 + i). They follow its author with {} · (1 + i), or unfollow with {} · (1 - i). Whoever has taken a correction \
             to heart no longer reacts to what it corrects.",
            feed.repost, feed.reply, feed.like, feed.follow, feed.unfollow
        ),
    ]
}

/// Statements on thresholds, repeated exposure and opinions, each with the values of the first condition that has it.
pub(in crate::report) fn behaviour(study: &Study) -> Vec<String> {
    let thresholds = first_with(study, |plan| plan.behaviour.has_thresholds()).map(|(plan, label)| {
        format!(
            "Thresholds{label}: instead of by chance, a tracked post is passed on once the reader has seen it from at least {} accounts and from at least \
             their threshold's share of those they follow. Thresholds lie uniformly within {} of the group's.",
            plan.behaviour.sources, plan.behaviour.threshold_spread
        )
    });
    let repeats = first_with(study, |plan| !plan.behaviour.has_thresholds() && plan.behaviour.exposures > 1).map(|(plan, label)| {
        format!(
            "Repeated exposure{label}: a tracked post is shown up to {} times, each from another followed account, until the reader passes it on. At \
             the k-th time that probability is multiplied by {}^(k - 1).",
            plan.behaviour.exposures, plan.behaviour.reinforcement
        )
    });
    let once = (thresholds.is_none() && repeats.is_none())
        .then(|| "Exposure: nobody is shown a tracked post twice.".to_owned());
    let opinions = first_with(study, |plan| plan.behaviour.opinion.is_some()).and_then(|(plan, label)| {
        let rules = plan.behaviour.opinion.as_ref()?;
        Some(format!(
            "Opinions{label} (bounded confidence): they begin uniformly within {} of the group's. A post{} carries a stance s, its author's opinion unless one \
             is set. A reader of opinion x moves by {} · (s - x) if |s - x| ≤ {}, else by -{} · (s - x), within -1 and 1. {} · (1 - |s - x|) is added to i.",
            rules.spread,
            rules.topic.as_ref().map(|topic| format!(" about {topic}")).unwrap_or_default(),
            rules.rate, rules.confidence, rules.backfire, rules.agreement
        ))
    });
    [thresholds, repeats, once, opinions]
        .into_iter()
        .flatten()
        .collect()
}

/// Statements on where the texts of rule-driven accounts come from, and on which replies are shown to others.
pub(super) fn words(plan: &Experiment) -> Vec<String> {
    let settings = &plan.words.settings;
    let has_profile_texts = settings.profiles
        && plan
            .profiles()
            .iter()
            .any(|profile| !profile.texts.is_empty());
    let sources = [
        has_profile_texts.then_some("their profiles"),
        settings.file.as_deref(),
        settings.dialect.as_deref(),
    ];
    let texts = match Vec::from_iter(sources.into_iter().flatten())
        .join(" and ")
        .as_str()
    {
        "" => "have none, and are shown by their topic".to_owned(),
        sources => format!("draw them from {sources}; the rules read no words"),
    };
    let replies = match settings.replies {
        ReplyReach::None => "none",
        ReplyReach::Written => "those that a model or a person wrote",
        ReplyReach::All => "all",
    };
    vec![
        format!("Words: posts of accounts that follow the rules {texts}."),
        format!(
            "Replies are counted, and {replies} reach their writer's followers and the one who is answered."
        ),
    ]
}

/// Statements on the accounts that a model decides for, on what the model is told, and on human participants.
pub(super) fn thinking(study: &Study, uses: &[ConditionModelUse]) -> Vec<String> {
    let thinkers = first_with(study, |plan| !plan.thinking.who.is_nobody()).map(|(plan, label)| {
        format!(
            "Thinking{label}: for {} a language model decides in place of the rules of reacting, and writes their posts. They read and post at the same \
             moments as others, are shown at most {} posts unless more are tracked, and act {} later.{}",
            sample_in_words(plan, &plan.thinking.who),
            timeline_posts_max(plan.thinking.prompt_tokens_max),
            time_in_words(plan.thinking.takes_ms),
            plan.thinking.opinion_question.as_ref().map(|text| format!(" Their opinion is their latest answer, after reading, to \"{text}\" (1 to 5).")).unwrap_or_default()
        )
    });
    let model = first_with(study, Experiment::asks_model).map(|(plan, _)| {
        format!(
            "Language model: {}. It is told the time, an account's persona, group, strongest interests and opinion, all tracked \
             posts it saw and the last two texts it wrote, and answers surveys for it with the last {} other posts it read. Other posts and personas are shortened to fit {} tokens; tracked posts and questions never are. A reply that can't be read counts as no action or answer. Every prompt and \
             reply is kept, and the same prompt is never asked twice{}.",
            models_in_words(uses).as_deref().unwrap_or("none has replied"),
            plan.words.settings.remembers,
            plan.thinking.prompt_tokens_max,
            if study.shares_replies { "" } else { " within a repetition" }
        )
    });
    let plan = &study.conditions[0].experiment;
    let people = plan.participants.as_ref().map(|participants| {
        format!("Participants: people decide on a page for {}. Simulated time waits for them; no answer within {} counts as doing nothing.", sample_in_words(plan, &participants.who), time_in_words(participants.wait_ms))
    });
    [thinkers, model, people].into_iter().flatten().collect()
}
