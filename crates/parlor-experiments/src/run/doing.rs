//! What the experimenter does to a crowd: tracked posts and interventions.

use super::Simulation;
use crate::graph::draw_first;
use crate::outcome::CrowdEventKind;
use crate::parse::overlay;
use crate::plan::{AccountSelection, InterventionAction, Pick};

impl Simulation<'_> {
    /// Publishes the tracked post at `index`, after choosing its author and its seeds, who repost it at once.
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
            let mut seed_selection = post.who;
            seed_selection.count = post.seeds;
            if matches!(seed_selection.pick, Pick::Account(_)) {
                seed_selection.pick = Pick::Random;
            }
            seeds = self.pick(&seed_selection, &[author], "seeds", &post.name);
        }

        self.crowd.launch(author, &seeds, index, at_ms);
    }

    /// A post's author, or who it would be if posted now. A post and its correction never have the same author,
    /// whichever comes first.
    fn author_of(&self, index: usize) -> Option<u32> {
        let post = &self.plan.posts[index];
        let excluded_authors: Vec<u32> = match post.corrects {
            Some(correction) => self.author_of(correction.post).into_iter().collect(),
            None => self
                .plan
                .posts
                .iter()
                .zip(&self.crowd.outcome.posts)
                .filter(|(other_post, _)| {
                    other_post
                        .corrects
                        .is_some_and(|correction| correction.post == index)
                })
                .filter_map(|(correction, result)| match correction.who.pick {
                    Pick::Account(account) => Some(account),
                    _ => result.author,
                })
                .collect(),
        };
        self.crowd.outcome.posts[index].author.or_else(|| {
            self.pick(&post.who, &excluded_authors, "post", &post.name)
                .first()
                .copied()
        })
    }

    /// Records and carries out the intervention at `index`.
    pub(super) fn intervene(&mut self, index: usize, at_ms: u64) {
        let intervention = &self.plan.interventions[index];
        let about = u32::try_from(index).ok();
        let (account, other_account) = (None, None);
        self.crowd.record_event(
            at_ms,
            CrowdEventKind::Intervention,
            account,
            other_account,
            about,
        );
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
                    self.add_followers(account, *followers, name, at_ms);
                }
            }
            InterventionAction::Unfollow(who, followers) => {
                for account in self.pick(who, &[], "unfollow", name) {
                    self.remove_followers(account, *followers, name, at_ms);
                }
            }
            InterventionAction::Feed(changes) => {
                let current_rules = serde_json::to_value(self.crowd.rules()).unwrap_or_default();
                if let Ok(rules) = serde_json::from_value(overlay(current_rules, changes)) {
                    self.crowd.set_rules(rules);
                }
                // The rate of activity may have changed.
                self.next_activity_ms = at_ms as f64 + self.draw_pause_ms();
            }
        }
    }

    /// Gives an account new followers, drawn from those who don't follow it yet.
    fn add_followers(&mut self, account: u32, followers: u32, name: &str, at_ms: u64) {
        let mut roll = self.dice.roll(&format!("experiment.gain.{name}.{account}"));
        let account_count = self.plan.accounts;
        let non_followers =
            (account_count - 1) as usize - self.crowd.graph.followers(account).len();
        let mut remaining = non_followers.min(followers as usize);

        // Random draws seldom succeed if few non-followers are left, so after 20 draws for each, accounts are tried in
        // order.
        let drawn = (0..remaining * 20)
            .map(|_| u32::try_from(roll.below(account_count as usize)).unwrap_or(0));
        for follower in drawn.chain(0..account_count) {
            if remaining == 0 {
                break;
            }
            let is_new_follower = self.crowd.set_follows(follower, account, true, at_ms);
            if is_new_follower {
                remaining -= 1;
            }
        }
    }

    /// Removes random followers from an account.
    fn remove_followers(&mut self, account: u32, followers: u32, name: &str, at_ms: u64) {
        let mut roll = self.dice.roll(&format!("experiment.lose.{name}.{account}"));
        let mut current_followers = self.crowd.graph.followers(account).to_vec();
        let count = current_followers.len().min(followers as usize);
        draw_first(&mut current_followers, count, &mut roll);
        for follower in &current_followers[..count] {
            self.crowd.set_follows(*follower, account, false, at_ms);
        }
    }

    /// Selects accounts with dice named by `purpose` and `name`. Each selection has its own dice, so leaving one out
    /// does not affect the others.
    fn pick(
        &self,
        who: &AccountSelection,
        excluded: &[u32],
        purpose: &str,
        name: &str,
    ) -> Vec<u32> {
        let mut roll = self.dice.roll(&format!("experiment.{purpose}.{name}"));
        self.crowd
            .people
            .pick(who, excluded, &self.crowd.graph, &mut roll)
    }
}
