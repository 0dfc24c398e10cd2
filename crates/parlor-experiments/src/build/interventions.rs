//! Builds and validates the interventions.

use super::Builder;
use crate::file::{InterventionTable, What};
use crate::plan::{
    AccountSelection, Correction, CrowdTrigger, Experiment, Intervention, InterventionAction, Pick,
    TrackedPost,
};

impl Builder<'_> {
    /// Adds the interventions to the experiment. Corrections are added as posts.
    pub(super) fn add_interventions(&mut self, experiment: &mut Experiment) {
        let file = self.file;
        let names = file.interventions.iter().map(|table| table.name.as_str());
        self.check_unique("interventions", names);

        let mut tables = Vec::with_capacity(file.interventions.len());
        for (index, table) in file.interventions.iter().enumerate() {
            let pointer = format!("/interventions/{index}");
            if table.when.is_none() {
                let example = "\"12h\", or when = { passed_on = 100 }";
                self.required(table.at.as_ref(), "at", example, &pointer);
            }
            let at_ms =
                self.parse_time(&format!("{pointer}/at"), table.at.as_deref().unwrap_or("0"));
            self.check_unused_keys(table, &pointer);
            tables.push((at_ms, pointer, table));
        }

        // An intervention that never happens has no time. It is sorted last, and is still checked for mistakes.
        tables.sort_by_key(|(at_ms, ..)| at_ms.unwrap_or(u64::MAX));
        for (at_ms, pointer, table) in tables {
            let when = self.trigger(table, &pointer);
            if table.what == What::Correct {
                let post = self.correction(experiment, table, at_ms, when, &pointer);
                experiment.posts.extend(post);
            } else if let (Some(act), Some(at_ms)) =
                (self.intervention_action(experiment, table, &pointer), at_ms)
            {
                experiment.interventions.push(Intervention {
                    name: table.name.clone(),
                    at_ms,
                    when,
                    act,
                });
            }
        }
    }

    /// Builds the condition of an intervention's `when` table. Returns `None` if it has no such table.
    fn trigger(&mut self, table: &InterventionTable, pointer: &str) -> Option<CrowdTrigger> {
        let when = table.when.as_ref()?;
        let when_pointer = format!("{pointer}/when");
        let has_counts = [when.passed_on, when.reached, when.likes, when.depth] != [None; 4];
        if when.opinion_above.or(when.opinion_below).is_some() {
            self.require_opinions(when_pointer.clone());
        } else if !has_counts {
            let help = "add passed_on, reached, likes, depth, opinion_above or opinion_below";
            self.report(&when_pointer, "'when' waits for nothing", help);
        }

        // Counts refer to the post that `when` names, or else to the intervention's own, or else to the only one.
        let posts = &self.file.posts;
        let only_post = (posts.len() == 1).then(|| &posts[0].name);
        let name = when.post.as_ref().or(table.post.as_ref()).or(only_post);
        if has_counts && name.is_none() {
            let help = "add post = \"..\" with a name of [[posts]]";
            self.report(
                &when_pointer,
                "'when' does not say which post is counted",
                help,
            );
        }

        let delay = when
            .delay
            .as_ref()
            .and_then(|delay| self.parse_duration(&format!("{when_pointer}/delay"), delay));
        Some(CrowdTrigger {
            post: name
                .filter(|_| has_counts)
                .and_then(|name| self.post_named(name, &when_pointer)),
            passed_on: when.passed_on.unwrap_or(0),
            reached: when.reached.unwrap_or(0),
            likes: when.likes.unwrap_or(0),
            depth: when.depth.unwrap_or(0),
            opinion_above: when.opinion_above,
            opinion_below: when.opinion_below,
            delay_ms: delay.unwrap_or(0),
        })
    }

    /// Returns `None` after a mistake, and for a correction, which is a post rather than an action.
    fn intervention_action(
        &mut self,
        experiment: &Experiment,
        table: &InterventionTable,
        pointer: &str,
    ) -> Option<InterventionAction> {
        Some(match table.what {
            What::Hide => InterventionAction::Hide(self.target_post(table, pointer)?),
            What::Slow => {
                let post = match table.post {
                    Some(_) => Some(self.target_post(table, pointer)?),
                    None => None,
                };
                let chance = self.required(table.chance, "chance", "0.5", pointer)?;
                InterventionAction::Slow(post, chance)
            }
            What::Mute => {
                self.required(table.who.as_ref(), "who", "\"most-followed\"", pointer)?;
                InterventionAction::Mute(self.affected_accounts(experiment, table, pointer))
            }
            What::Follow | What::Unfollow => {
                self.required(table.who.as_ref(), "who", "\"most-followed\"", pointer)?;
                let followers = self.required(table.followers, "followers", "100", pointer)?;
                let who = self.affected_accounts(experiment, table, pointer);
                match table.what {
                    What::Follow => InterventionAction::Follow(who, followers),
                    _ => InterventionAction::Unfollow(who, followers),
                }
            }
            What::Feed => {
                let changes =
                    self.required(table.feed.as_ref(), "feed", "{ by = \"time\" }", pointer)?;
                InterventionAction::Feed(changes.clone())
            }
            What::Correct => return None,
        })
    }

    fn affected_accounts(
        &mut self,
        experiment: &Experiment,
        table: &InterventionTable,
        pointer: &str,
    ) -> AccountSelection {
        let who = table.who.as_deref();
        let group = table.group.as_deref();
        self.account_selection(experiment, who, group, table.count, pointer)
    }

    /// Builds the tracked post that corrects another one. Returns `None` if the post to correct is unknown.
    fn correction(
        &mut self,
        experiment: &Experiment,
        table: &InterventionTable,
        at_ms: Option<u64>,
        when: Option<CrowdTrigger>,
        pointer: &str,
    ) -> Option<TrackedPost> {
        let post = self.target_post(table, pointer)?;
        let group = table.group.as_deref();
        let count = None;
        let who = self.account_selection(experiment, table.who.as_deref(), group, count, pointer);
        let corrected = experiment.posts.get(post)?;

        if matches!(who.pick, Pick::Account(_)) && who.pick == corrected.who.pick {
            let message = "the author of the post would correct it";
            let help = "name somebody else, or write \"most-followed\"";
            self.report(format!("{pointer}/who"), message, help);
        }

        Some(TrackedPost {
            name: table.name.clone(),
            at_ms,
            when,
            who,
            stance: self.checked_stance(table.stance, pointer),
            seeds: 0,
            seeds_follow: false,
            topic: corrected.topic,
            text: table.text.clone().unwrap_or_default(),
            appeal: table.appeal.unwrap_or(0.0),
            corrects: Some(Correction {
                post,
                chance: table.chance.unwrap_or(1.0),
            }),
        })
    }

    /// The post that an intervention is about.
    fn target_post(&mut self, table: &InterventionTable, pointer: &str) -> Option<usize> {
        let example = self
            .file
            .posts
            .first()
            .map_or("\"..\"".to_owned(), |post| format!("\"{}\"", post.name));
        let name = self.required(table.post.as_ref(), "post", &example, pointer)?;
        self.post_named(name, pointer)
    }

    /// Reports keys that this kind of intervention ignores, since readers would assume they have an effect.
    fn check_unused_keys(&mut self, table: &InterventionTable, pointer: &str) {
        let (what, used_keys): (_, &[&str]) = match table.what {
            What::Hide => ("hide", &["post"]),
            What::Slow => ("slow", &["post", "chance"]),
            What::Mute => ("mute", &["who", "group", "count"]),
            What::Follow => ("follow", &["who", "group", "count", "followers"]),
            What::Unfollow => ("unfollow", &["who", "group", "count", "followers"]),
            What::Feed => ("feed", &["feed"]),
            What::Correct => (
                "correct",
                &["post", "who", "group", "chance", "text", "appeal", "stance"],
            ),
        };

        let optional_keys = [
            ("post", table.post.is_some()),
            ("who", table.who.is_some()),
            ("group", table.group.is_some()),
            ("count", table.count.is_some()),
            ("followers", table.followers.is_some()),
            ("chance", table.chance.is_some()),
            ("feed", table.feed.is_some()),
            ("text", table.text.is_some()),
            ("appeal", table.appeal.is_some()),
            ("stance", table.stance.is_some()),
        ];
        for (key, is_in_file) in optional_keys {
            if is_in_file && !used_keys.contains(&key) {
                let message = format!("what = \"{what}\" has no use for '{key}'");
                let help = format!("its keys are {}", used_keys.join(", "));
                self.report(format!("{pointer}/{key}"), message, help);
            }
        }
    }
}
