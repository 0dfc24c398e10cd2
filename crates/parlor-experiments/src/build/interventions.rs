//! Builds and validates the interventions.

use super::Builder;
use crate::file::{InterventionTable, What};
use crate::plan::{
    AccountSelection, Correction, CrowdTrigger, Experiment, Intervention, InterventionAction, Pick,
    TrackedPost,
};

impl Builder<'_> {
    /// Adds the interventions to the experiment. Corrections are added as posts.
    pub(super) fn interventions(&mut self, experiment: &mut Experiment) {
        let file = self.file;
        let names = file.interventions.iter().map(|table| table.name.as_str());
        self.check_unique("interventions", names);

        let mut tables = Vec::with_capacity(file.interventions.len());
        for (index, table) in file.interventions.iter().enumerate() {
            let at = format!("/interventions/{index}");
            if table.when.is_none() {
                let sample = "\"12h\", or when = { passed_on = 100 }";
                self.required(table.at.as_ref(), "at", sample, &at);
            }
            let at_ms = self.moment(&format!("{at}/at"), table.at.as_deref().unwrap_or("0"));
            self.check_unused_keys(table, &at);
            tables.push((at_ms, at, table));
        }

        tables.sort_by_key(|(at_ms, ..)| at_ms.unwrap_or(u64::MAX));
        for (at_ms, at, table) in tables {
            let when = self.trigger(table, &at);
            if table.what == What::Correct {
                let post = self.correction(experiment, table, at_ms, when, &at);
                experiment.posts.extend(post);
            } else if let (Some(act), Some(at_ms)) = (self.act(experiment, table, &at), at_ms) {
                experiment.interventions.push(Intervention {
                    name: table.name.clone(),
                    at_ms,
                    when,
                    act,
                });
            }
        }
    }

    fn trigger(&mut self, table: &InterventionTable, at: &str) -> Option<CrowdTrigger> {
        let when = table.when.as_ref()?;
        let at = format!("{at}/when");
        let counts = [when.passed_on, when.reached, when.likes, when.depth] != [None; 4];
        if when.opinion_above.or(when.opinion_below).is_some() {
            self.needs_opinions(at.clone());
        } else if !counts {
            let help = "add passed_on, reached, likes, depth, opinion_above or opinion_below";
            self.report(&at, "'when' waits for nothing", help);
        }

        let posts = &self.file.posts;
        let only = (posts.len() == 1).then(|| &posts[0].name);
        let name = when.post.as_ref().or(table.post.as_ref()).or(only);
        if counts && name.is_none() {
            let help = "add post = \"..\" with a name of [[posts]]";
            self.report(&at, "'when' does not say which post is counted", help);
        }

        let delay = when
            .delay
            .as_ref()
            .and_then(|delay| self.span(&format!("{at}/delay"), delay));
        Some(CrowdTrigger {
            post: name
                .filter(|_| counts)
                .and_then(|name| self.post_named(name, &at)),
            passed_on: when.passed_on.unwrap_or(0),
            reached: when.reached.unwrap_or(0),
            likes: when.likes.unwrap_or(0),
            depth: when.depth.unwrap_or(0),
            opinion_above: when.opinion_above,
            opinion_below: when.opinion_below,
            delay_ms: delay.unwrap_or(0),
        })
    }

    fn act(
        &mut self,
        experiment: &Experiment,
        table: &InterventionTable,
        at: &str,
    ) -> Option<InterventionAction> {
        Some(match table.what {
            What::Hide => InterventionAction::Hide(self.tracked(table, at)?),
            What::Slow => {
                let post = match table.post {
                    Some(_) => Some(self.tracked(table, at)?),
                    None => None,
                };
                let chance = self.required(table.chance, "chance", "0.5", at)?;
                InterventionAction::Slow(post, chance)
            }
            What::Mute => {
                self.required(table.who.as_ref(), "who", "\"most-followed\"", at)?;
                InterventionAction::Mute(self.affected_accounts(experiment, table, at))
            }
            What::Follow | What::Unfollow => {
                self.required(table.who.as_ref(), "who", "\"most-followed\"", at)?;
                let followers = self.required(table.followers, "followers", "100", at)?;
                let who = self.affected_accounts(experiment, table, at);
                match table.what {
                    What::Follow => InterventionAction::Follow(who, followers),
                    _ => InterventionAction::Unfollow(who, followers),
                }
            }
            What::Feed => {
                let changes =
                    self.required(table.feed.as_ref(), "feed", "{ by = \"time\" }", at)?;
                InterventionAction::Feed(changes.clone())
            }
            What::Correct => return None,
        })
    }

    fn affected_accounts(
        &mut self,
        experiment: &Experiment,
        table: &InterventionTable,
        at: &str,
    ) -> AccountSelection {
        let who = table.who.as_deref();
        let group = table.group.as_deref();
        self.who(experiment, who, group, table.count, at)
    }

    fn correction(
        &mut self,
        experiment: &Experiment,
        table: &InterventionTable,
        at_ms: Option<u64>,
        when: Option<CrowdTrigger>,
        at: &str,
    ) -> Option<TrackedPost> {
        let post = self.tracked(table, at)?;
        let group = table.group.as_deref();
        let who = self.who(experiment, table.who.as_deref(), group, None, at);
        let corrected = experiment.posts.get(post)?;

        if matches!(who.pick, Pick::Account(_)) && who.pick == corrected.who.pick {
            let message = "the author of the post would correct it";
            let help = "name somebody else, or write \"most-followed\"";
            self.report(format!("{at}/who"), message, help);
        }

        Some(TrackedPost {
            name: table.name.clone(),
            at_ms,
            when,
            who,
            stance: self.stance(table.stance, at),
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
    fn tracked(&mut self, table: &InterventionTable, at: &str) -> Option<usize> {
        let sample = self
            .file
            .posts
            .first()
            .map_or("\"..\"".to_owned(), |post| format!("\"{}\"", post.name));
        let name = self.required(table.post.as_ref(), "post", &sample, at)?;
        self.post_named(name, at)
    }

    /// Reports keys that this kind of intervention ignores, since readers would assume they have an effect.
    fn check_unused_keys(&mut self, table: &InterventionTable, at: &str) {
        let (what, keys): (_, &[&str]) = match table.what {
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

        let written = [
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
        for (key, is_written) in written {
            if is_written && !keys.contains(&key) {
                let message = format!("what = \"{what}\" has no use for '{key}'");
                let help = format!("its keys are {}", keys.join(", "));
                self.report(format!("{at}/{key}"), message, help);
            }
        }
    }
}
