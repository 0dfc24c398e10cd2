//! Describes an account and its timeline to whoever decides for it.
//!
//! The description does not show how many accounts liked a post or who else passed it on. An intervention's effects
//! elsewhere in the crowd therefore leave a question unchanged, and its answer can be reused.

use super::{Crowd, PostEvent};
use crate::questions::{AccountPortrait, ShownPost};
use std::sync::Arc;

/// Maximum number of interests named in a portrait.
pub(crate) const INTERESTS_MAX: usize = 5;
/// Interests weaker than this are not mentioned.
const INTEREST_MIN: f64 = 0.2;

impl Crowd<'_> {
    /// Describes an account: who it is, what it thinks, which tracked posts it has seen, and what it wrote.
    pub(crate) fn portrait(&self, account: u32) -> AccountPortrait {
        let plan = self.plan;
        let group = &plan.groups[usize::from(self.people.groups[account as usize])];
        let persona = plan
            .profile(account)
            .map(|profile| &profile.persona)
            .filter(|persona| !persona.is_empty())
            .unwrap_or(&group.persona);
        let topic = plan
            .behaviour
            .opinion
            .as_ref()
            .and_then(|rules| rules.topic.clone());
        let opinion = self
            .opinions
            .as_ref()
            .map(|opinions| opinions.opinion_of(account));
        AccountPortrait {
            name: plan.name_of(account),
            persona: persona.clone(),
            group: (plan.groups.len() > 1).then(|| group.name.clone()),
            interests: self.strongest_interests(account),
            opinion: opinion.map(|opinion| (topic.unwrap_or_default(), opinion)),
            seen: self.seen_tracked_posts(account),
            read: Vec::new(),
            wrote: self.texts_written_by(account),
        }
    }

    /// The latest texts that an account wrote, and whether each is that of a tracked post.
    fn texts_written_by(&self, account: u32) -> Vec<(Arc<str>, bool)> {
        let mut unmatched_tracked_texts: Vec<_> = self
            .plan
            .posts
            .iter()
            .zip(&self.outcome.posts)
            .filter(|(_, result)| result.author == Some(account))
            .map(|(post, _)| post.text.as_str())
            .collect();

        let mut texts = Vec::new();
        for text in self.latest_texts.get(&account).into_iter().flatten() {
            // An author who repeats the words of their tracked post makes an ordinary post.
            let matching = unmatched_tracked_texts
                .iter()
                .position(|words| *words == &**text);
            if let Some(index) = matching {
                unmatched_tracked_texts.swap_remove(index);
            }
            texts.push((Arc::clone(text), matching.is_some()));
        }
        texts
    }

    fn strongest_interests(&self, account: u32) -> Vec<(String, f64)> {
        let mut interests: Vec<_> = self
            .plan
            .topics
            .iter()
            .enumerate()
            .map(|(index, topic)| (topic, self.people.interest(account, index)))
            .filter(|(topic, interest)| !topic.is_empty() && interest.abs() >= INTEREST_MIN)
            .collect();
        interests.sort_by(|(_, one), (_, other)| other.abs().total_cmp(&one.abs()));
        interests
            .into_iter()
            .take(INTERESTS_MAX)
            .map(|(topic, interest)| (topic.clone(), interest))
            .collect()
    }

    /// The tracked posts that an account has seen, oldest first, and whether it reposted each.
    fn seen_tracked_posts(&self, account: u32) -> Vec<(ShownPost, bool)> {
        let mut seen: Vec<_> = (0..self.trackers.len())
            .filter(|index| self.was_shown(account, *index))
            .filter_map(|index| Some((self.trackers[index].post?, index)))
            .collect();
        // Posts are stored in the order of their publication, so this puts the oldest first.
        seen.sort_unstable();
        seen.iter()
            .map(|(post, index)| (self.describe_post(*post), self.has_shared(account, *index)))
            .collect()
    }

    /// The latest untracked posts that an account has read and that have a text or a stance, oldest first.
    pub(crate) fn recently_read(&self, account: u32) -> Vec<ShownPost> {
        let mut latest: Vec<_> = self
            .timelines
            .read_latest_first(account)
            .map(|post| self.describe_post(post))
            .filter(|post| post.text.is_some() || post.stance.is_some())
            .take(self.plan.words.settings.remembers as usize)
            .collect();
        latest.reverse();
        latest
    }

    pub(crate) fn describe_act(&self, act: PostEvent) -> ShownPost {
        let is_repost = act.by != self.posts[act.post as usize].author;
        ShownPost {
            via: is_repost.then(|| self.plan.name_of(act.by)),
            ..self.describe_post(act.post)
        }
    }

    fn describe_post(&self, post_index: u32) -> ShownPost {
        let post = &self.posts[post_index as usize];
        ShownPost {
            author: self.plan.name_of(post.author),
            via: None,
            answers: self.parents.get(&post_index).map(|parent| {
                let parent_post = &self.posts[*parent as usize];
                // Quoting a tracked post would spread it uncounted.
                let words = self
                    .words
                    .get(parent)
                    .filter(|_| parent_post.tracked.is_none());
                (self.plan.name_of(parent_post.author), words.cloned())
            }),
            topic: self.plan.topics[usize::from(post.topic)].clone(),
            text: self.words.get(&post_index).cloned(),
            stance: self
                .opinions
                .as_ref()
                .and_then(|opinions| opinions.stance(post_index)),
            is_tracked: post.tracked.is_some(),
        }
    }
}
