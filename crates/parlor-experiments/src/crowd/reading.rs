//! Selects the posts that a reader is shown when they open their timeline.

use super::ranking::RankTournament;
use super::{Crowd, PostEvent};
use parlor_engine::settings::feed::By;
use std::hint::black_box;

/// A reader's candidate posts: first their unread ones, then those the recommender found elsewhere.
#[derive(Debug, Default)]
pub(super) struct OfferedPosts {
    acts: Vec<PostEvent>,
    /// For each unread candidate, its slot among the reader's unread posts.
    slots: Vec<u8>,
}

/// How a post came to be offered to a reader.
#[derive(Clone, Copy, PartialEq, Eq)]
enum OfferSource {
    Unread,
    Recommender,
}

impl Crowd<'_> {
    /// Selects up to `sees` posts for a reader. By time, these are the latest from the accounts they follow; by
    /// interest, the best of those and of anyone's latest.
    pub(crate) fn timeline(
        &mut self,
        reader: u32,
        sees: u32,
        at_ms: u64,
        shown: &mut Vec<PostEvent>,
    ) {
        self.outcome.reads += 1;
        shown.clear();

        // The reused buffer is taken out of `self` so that both can be borrowed, and is put back at the end.
        let mut offered = std::mem::take(&mut self.offered);
        self.gather(reader, &mut offered);
        let mut order = RankTournament::new();
        self.rank(reader, &offered, at_ms, &mut order);

        for index in &mut order {
            let act = offered.acts[index];
            // The same post may have arrived from several accounts. Unlike `any`, a fold needs no branch per post.
            let is_duplicate = shown
                .iter()
                .fold(false, |found, earlier| found | (earlier.post == act.post));
            if is_duplicate {
                continue;
            }
            // Only the reader's unread posts have a slot in their timeline.
            if let Some(slot) = offered.slots.get(index) {
                self.timelines.forget(reader, *slot);
            } else {
                // The recommender's posts have not been checked yet. Those of followed accounts only count as unread
                // posts.
                let is_recommendable = self.may_show(reader, act, OfferSource::Recommender)
                    && !self.graph.follows(reader, act.by);
                if !is_recommendable {
                    continue;
                }
            }
            shown.push(act);
            if shown.len() >= sees as usize {
                break;
            }
        }
        self.offered = offered;
    }

    /// Collects a reader's eligible unread posts and, when ranking by interest, anyone's latest. Acts and posts are
    /// far apart in memory, so each is fetched in its own loop, where the cache misses overlap.
    fn gather(&mut self, reader: u32, offered: &mut OfferedPosts) {
        let OfferedPosts { acts, slots } = offered;
        acts.clear();
        slots.clear();
        slots.extend(self.timelines.unread(reader).map(|(slot, _)| slot));
        acts.extend(
            self.timelines
                .unread(reader)
                .map(|(_, act)| self.acts[act as usize]),
        );

        // The result is unused. Reading the posts brings them into the CPU cache for the next loop.
        black_box(
            acts.iter()
                .fold(0, |all, act| all ^ self.posts[act.post as usize].author),
        );

        // Keep the posts that may be shown, and remove the others from the reader's timeline.
        let mut kept_count = 0;
        for index in 0..acts.len() {
            if self.may_show(reader, acts[index], OfferSource::Unread) {
                (acts[kept_count], slots[kept_count]) = (acts[index], slots[index]);
                kept_count += 1;
            } else {
                self.timelines.forget(reader, slots[index]);
            }
        }
        acts.truncate(kept_count);
        slots.truncate(kept_count);

        if self.rules.by == By::Interest {
            acts.extend(self.timelines.latest().map(|act| self.acts[act as usize]));
        }
    }

    /// Prefetches the memory that these accounts will need on their turn, all at once. In a large crowd, waiting for
    /// it piece by piece takes half of a run's time.
    pub(crate) fn prefetch(&self, accounts: &[u32]) {
        for account in accounts {
            self.timelines.prefetch(*account);
            black_box((
                self.people.groups[*account as usize],
                self.outcome.activity[*account as usize].seen,
            ));
            black_box((
                self.people.interests_of(*account).first().copied(),
                self.graph.followed(*account).len(),
            ));
        }
        for account in accounts {
            black_box(self.graph.followed(*account).first().copied());
        }
    }

    /// Whether a post may be shown. Readers never see their own posts or suppressed ones, and see a post again only
    /// if repeat exposure is allowed and it comes from someone they follow.
    #[inline]
    fn may_show(&self, reader: u32, act: PostEvent, source: OfferSource) -> bool {
        let post = &self.posts[act.post as usize];
        if post.author == reader || self.is_muted(act.by) {
            return false;
        }
        match post.tracked {
            None => !self.timelines.has_read(reader, act.post),
            Some(index) => self.may_show_tracked(reader, index.into(), source),
        }
    }

    fn may_show_tracked(&self, reader: u32, index: usize, source: OfferSource) -> bool {
        let tracker = &self.trackers[index];
        if tracker.is_hidden {
            return false;
        }
        !tracker.has_seen(reader)
            || (source == OfferSource::Unread && self.may_see_again(reader, index))
    }

    fn may_see_again(&self, reader: u32, index: usize) -> bool {
        let exposures = self.trackers[index].exposures.get(&reader);
        exposures.is_some_and(|times| *times < self.plan.behaviour.exposures_max())
            && !self.has_shared(reader, index)
    }

    /// Enters the offered posts into `order`, by their age or by their score, as the feed's rules say.
    fn rank(&self, reader: u32, offered: &OfferedPosts, at_ms: u64, order: &mut RankTournament) {
        let age_ms = |act: &PostEvent| at_ms.saturating_sub(act.at_ms).cast_signed() as f64;
        if self.rules.by == By::Time {
            return order.enter(offered.acts.iter().map(|act| -age_ms(act)));
        }

        let interests = self.people.interests_of(reader);
        let unread_count = offered.slots.len();
        order.enter(offered.acts.iter().enumerate().map(|(index, act)| {
            let post = &self.posts[act.post as usize];
            // Without appeal or agreement to add, the interest in the topic is all that `interest` would compute.
            let is_plain = post.tracked.is_none() && self.opinions.is_none();
            let interest = if is_plain {
                interests[usize::from(post.topic)].into()
            } else {
                self.interest(reader, act.post)
            };
            let is_followed = index < unread_count;
            self.scorer
                .score(age_ms(act), interest, post.popularity, is_followed)
        }));
    }

    /// How much a post interests a reader, -1 to 1.
    pub(super) fn interest(&self, reader: u32, post_index: u32) -> f64 {
        let post = &self.posts[post_index as usize];
        let appeal = post
            .tracked
            .map_or(0.0, |index| self.plan.posts[usize::from(index)].appeal);
        let agreement = self
            .opinions
            .as_ref()
            .map_or(0.0, |opinions| opinions.agreement(reader, post_index));
        (self.people.interest(reader, post.topic.into()) + appeal + agreement).clamp(-1.0, 1.0)
    }
}
