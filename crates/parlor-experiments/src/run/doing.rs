//! What the experimenter does to a crowd: tracked posts and interventions.

use super::Simulation;
use crate::graph::draw_first;
use crate::outcome::CrowdEventKind;
use crate::parse::overlay;
use crate::plan::{AccountSelection, InterventionAction, Pick};

impl Simulation<'_> {
    pub(super) fn launch(&mut self, index: usize, at_ms: u64) {
        let post = &self.plan.posts[index];
        let Some(author) = self.author_of(index) else {
            return;
        };

        let mut seeds = Vec::new();
        if post.seeds_follow {
            seeds = self.crowd.graph.followers(author).to_vec();
            let mut roll = self.dice.roll(&format!("experiment.seeds.{}", post.name));
            draw_first(&mut seeds, post.seeds as usize, &mut roll);
            seeds.truncate(post.seeds as usize);
        } else if post.seeds > 0 {
            let mut who = post.who;
            who.count = post.seeds;
            if matches!(who.pick, Pick::Account(_)) {
                who.pick = Pick::Random;
            }
            seeds = self.pick(&who, &[author], "seeds", &post.name);
        }

        self.crowd.launch(author, &seeds, index, at_ms);
    }

    /// A post's author, or who it would be if posted now. A post and its correction never have the same author,
    /// whichever comes first.
    fn author_of(&self, index: usize) -> Option<u32> {
        let post = &self.plan.posts[index];
        let others: Vec<u32> = match post.corrects {
            Some(correction) => self.author_of(correction.post).into_iter().collect(),
            None => self
                .plan
                .posts
                .iter()
                .zip(&self.crowd.outcome.posts)
                .filter(|(post, _)| {
                    post.corrects
                        .is_some_and(|correction| correction.post == index)
                })
                .filter_map(|(post, result)| match post.who.pick {
                    Pick::Account(account) => Some(account),
                    _ => result.author,
                })
                .collect(),
        };
        self.crowd.outcome.posts[index].author.or_else(|| {
            self.pick(&post.who, &others, "post", &post.name)
                .first()
                .copied()
        })
    }

    pub(super) fn intervene(&mut self, index: usize, at_ms: u64) {
        let intervention = &self.plan.interventions[index];
        let about = u32::try_from(index).ok();
        self.crowd
            .note(at_ms, CrowdEventKind::Intervention, None, None, about);
        let name = &intervention.name;
        match &intervention.act {
            InterventionAction::Hide(post) => self.crowd.hide(*post),
            InterventionAction::Slow(post, chance) => self.crowd.slow(*post, *chance),
            InterventionAction::Mute(who) => {
                for account in self.pick(who, &[], "mute", name) {
                    self.crowd.mute(account, at_ms);
                }
            }
            InterventionAction::Follow(who, followers) => {
                for account in self.pick(who, &[], "follow", name) {
                    self.gain(account, *followers, name, at_ms);
                }
            }
            InterventionAction::Unfollow(who, followers) => {
                for account in self.pick(who, &[], "unfollow", name) {
                    self.lose(account, *followers, name, at_ms);
                }
            }
            InterventionAction::Feed(changes) => {
                let before = serde_json::to_value(self.crowd.rules()).unwrap_or_default();
                if let Ok(rules) = serde_json::from_value(overlay(before, changes)) {
                    self.crowd.set_rules(rules);
                }
                // The rate of activity may have changed.
                self.next = at_ms as f64 + self.pause();
            }
        }
    }

    /// Gives an account new followers, drawn from those who don't follow it yet.
    fn gain(&mut self, account: u32, followers: u32, name: &str, at_ms: u64) {
        let mut roll = self.dice.roll(&format!("experiment.gain.{name}.{account}"));
        let all = self.plan.accounts;
        let strangers = (all - 1) as usize - self.crowd.graph.followers(account).len();
        let mut left = strangers.min(followers as usize);
        // Draw at random until few non-followers are left, then take them in order.
        let drawn = (0..left * 20).map(|_| u32::try_from(roll.below(all as usize)).unwrap_or(0));
        for follower in drawn.chain(0..all) {
            if left == 0 {
                break;
            }
            left -= usize::from(self.crowd.set_follows(follower, account, true, at_ms));
        }
    }

    /// Removes random followers from an account.
    fn lose(&mut self, account: u32, followers: u32, name: &str, at_ms: u64) {
        let mut roll = self.dice.roll(&format!("experiment.lose.{name}.{account}"));
        let mut all = self.crowd.graph.followers(account).to_vec();
        let count = all.len().min(followers as usize);
        draw_first(&mut all, count, &mut roll);
        for one in &all[..count] {
            self.crowd.set_follows(*one, account, false, at_ms);
        }
    }

    /// Each selection has its own dice, so leaving one out does not affect the others.
    fn pick(&self, who: &AccountSelection, not: &[u32], what: &str, name: &str) -> Vec<u32> {
        let mut roll = self.dice.roll(&format!("experiment.{what}.{name}"));
        self.crowd
            .people
            .pick(who, not, &self.crowd.graph, &mut roll)
    }
}
