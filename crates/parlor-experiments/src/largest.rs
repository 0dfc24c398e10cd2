//! The largest questions that an experiment can ask, by which a file is checked before any model is called.

use crate::crowd::INTERESTS_MAX;
use crate::plan::{Experiment, InterventionAction, Pick};
use crate::questions::{
    AccountPortrait, CrowdQuestion, CrowdTask, OPINION_SCALE, ShownPost, timeline_posts_max,
};

/// Measures a text in tokens.
type TextSize = fn(&str) -> usize;

/// Returns a placeholder that is at least as large as a text of `tokens` tokens, however far both are shortened: each
/// of its characters is a token, and it has no space at which it could end early.
fn filler(tokens: Option<usize>) -> String {
    "9".repeat(tokens.unwrap_or(0))
}

/// An experiment's longest name and topic, and an account that has the longest of everything.
struct WorstCase<'a> {
    plan: &'a Experiment,
    size: TextSize,
    topic: String,
    account: AccountPortrait,
}

impl Experiment {
    /// Returns the worst case of each kind of question to a model, each with a phrase that names it. The account has
    /// seen every tracked post, and its timeline is as full as prompts of `prompt_tokens_max` allow.
    pub fn largest_questions(
        &self,
        prompt_tokens_max: u32,
        size: TextSize,
    ) -> Vec<(String, CrowdQuestion)> {
        if !self.asks_model() {
            return Vec::new();
        }
        let worst = WorstCase::of(self, size);
        let mut questions = Vec::new();

        if !self.thinking.who.is_nobody() {
            for question in worst.readings(prompt_tokens_max) {
                questions.push(("a reading of the timeline".to_owned(), question));
            }

            let task = CrowdTask::Write(worst.topic.clone());
            questions.push((
                "writing a post".to_owned(),
                worst.question(self.length_ms, task),
            ));

            if let Some(text) = &self.thinking.opinion_question {
                let task = CrowdTask::Answer(text.clone(), OPINION_SCALE);
                questions.push((
                    "the opinion question".to_owned(),
                    worst.question(self.length_ms, task),
                ));
            }
        }

        for survey in &self.surveys {
            let last_ms = survey.at_ms.last().copied().unwrap_or(0);
            let for_model = survey
                .questions
                .iter()
                .filter(|question| question.state.is_none());
            for question in for_model {
                let task = CrowdTask::Answer(question.text.clone(), question.form.clone());
                let description = format!("the question '{}' of '{}'", question.name, survey.name);
                questions.push((description, worst.question(last_ms, task)));
            }
        }
        questions
    }
}

impl<'a> WorstCase<'a> {
    /// Builds an imaginary account whose name, persona, group and topics are each as long as the longest in the plan.
    fn of(plan: &'a Experiment, size: TextSize) -> Self {
        // Among numbered accounts, the last has the longest name.
        let has_names = plan.roster.is_some() || plan.follows.edges.is_some();
        let last = plan.accounts.saturating_sub(1);
        let candidates = if has_names { 0..=last } else { last..=last };
        let name_sizes = candidates.map(|account| size(&plan.name_of(account)));

        let personas = plan
            .profiles()
            .iter()
            .map(|profile| &profile.persona)
            .chain(plan.groups.iter().map(|group| &group.persona));
        let group_name_sizes = plan.groups.iter().map(|group| size(&group.name));
        let topic = filler(plan.topics.iter().map(|topic| size(topic)).max());
        let topics = plan.topics.iter().filter(|topic| !topic.is_empty());
        let opinion = plan.behaviour.opinion.as_ref().map(|rules| {
            let tokens = rules.topic.as_deref().map(size);
            (filler(tokens), 1.0)
        });

        let account = AccountPortrait {
            name: filler(name_sizes.max()),
            persona: filler(personas.map(|persona| size(persona)).max()),
            group: (plan.groups.len() > 1).then(|| filler(group_name_sizes.max())),
            interests: vec![(topic.clone(), -1.0); topics.count().min(INTERESTS_MAX)],
            opinion,
            ..AccountPortrait::default()
        };
        Self {
            plan,
            size,
            topic,
            account,
        }
    }

    fn question(&self, at_ms: u64, task: CrowdTask) -> CrowdQuestion {
        let seen = self.tracked_posts_until(at_ms).map(|post| (post, true));
        CrowdQuestion {
            seed: 0,
            participant: None,
            at_ms,
            portrait: AccountPortrait {
                seen: seen.collect(),
                ..self.account.clone()
            },
            posts_left_out: 0,
            task,
        }
    }

    /// The stance to show on a post, or `None` if the experiment has no opinions.
    fn stance(&self) -> Option<f64> {
        self.account.opinion.as_ref().map(|_| 1.0)
    }

    fn tracked_posts_until(&self, at_ms: u64) -> impl Iterator<Item = ShownPost> {
        self.plan
            .posts
            .iter()
            .filter(move |post| post.at_ms.is_some_and(|posted_ms| posted_ms <= at_ms))
            .map(|post| ShownPost {
                author: match post.who.pick {
                    Pick::Account(account) => self.plan.name_of(account),
                    _ => self.account.name.clone(),
                },
                topic: self.plan.topics[post.topic].clone(),
                text: (!post.text.is_empty()).then(|| post.text.as_str().into()),
                stance: self.stance(),
                is_tracked: true,
                ..ShownPost::default()
            })
    }

    /// Full timelines with none, one, two and so on of the tracked posts, the longest first.
    fn readings(&self, prompt_tokens_max: u32) -> Vec<CrowdQuestion> {
        let plan = self.plan;
        let via = Some(self.account.name.clone());
        let mut tracked = Vec::from_iter(self.tracked_posts_until(plan.length_ms));
        tracked.sort_by_cached_key(|post| post.text.as_deref().map(self.size));

        let sees = self.feed_setting_max("sees", plan.feed.sees.into()) as usize;
        let slots = sees.min(timeline_posts_max(prompt_tokens_max).max(tracked.len()));
        let may_follow = self.feed_setting_max("follow", plan.feed.follow) > 0.0
            || self.feed_setting_max("unfollow", plan.feed.unfollow) > 0.0;

        // A description of a post without words takes more space than a text that is shortened as far as possible.
        let is_described = !self.topic.is_empty() || self.stance().is_some();
        let untracked_post = ShownPost {
            author: self.account.name.clone(),
            via: via.clone(),
            topic: self.topic.clone(),
            text: (!is_described).then(|| filler(Some(2)).into()),
            stance: self.stance(),
            ..ShownPost::default()
        };

        let mut readings = Vec::new();
        for in_timeline in 0..=slots.min(tracked.len()) {
            let (shorter, longest) = tracked.split_at(tracked.len() - in_timeline);
            let reposted = longest.iter().map(|post| ShownPost {
                via: via.clone(),
                ..post.clone()
            });
            let mut posts = Vec::from_iter(reposted);
            posts.resize(slots, untracked_post.clone());

            let task = CrowdTask::Read {
                posts,
                by_rules: Vec::new(),
                may_follow,
            };
            let mut question = self.question(plan.length_ms, task);
            // Only a post that can be shown again is both remembered and in the timeline.
            if plan.behaviour.exposures_max() <= 1 {
                question.portrait.seen = shorter.iter().map(|post| (post.clone(), true)).collect();
            }
            readings.push(question);
        }
        readings
    }

    /// The highest value of a setting of the feed, at the start or after any intervention.
    fn feed_setting_max(&self, key: &str, at_start: f64) -> f64 {
        self.plan
            .interventions
            .iter()
            .filter_map(|intervention| match &intervention.act {
                InterventionAction::Feed(changes) => changes[key].as_f64(),
                _ => None,
            })
            .fold(at_start, f64::max)
    }
}
