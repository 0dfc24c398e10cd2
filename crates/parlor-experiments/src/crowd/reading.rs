//! What somebody is shown when they look at their timeline.

use super::ranking::RankTournament;
use super::{Crowd, CrowdPost, PostEvent};
use parlor_engine::settings::feed::By;
use std::hint::black_box;

/// What a reader may be shown: first what waits for them, then what the recommender found elsewhere.
#[derive(Debug, Default)]
pub(super) struct OfferedPosts {
    acts: Vec<PostEvent>,
    /// Of those that wait, where they do among the reader's unread posts.
    places: Vec<u8>,
}

impl Crowd<'_> {
    /// The posts that a reader is shown, at most `sees`: by time the latest of whom they follow, by interest the best
    /// of these and of the latest of anybody.
    pub(crate) fn timeline(
        &mut self,
        reader: u32,
        sees: u32,
        at_ms: u64,
        shown: &mut Vec<PostEvent>,
    ) {
        self.reads += 1;
        shown.clear();
        let mut offered = std::mem::take(&mut self.offered);
        self.gather(reader, &mut offered);
        let mut order = RankTournament::new();
        self.rank(reader, &offered, at_ms, &mut order);
        for next in &mut order {
            let act = offered.acts[next];
            // It may be there from several.
            if shown
                .iter()
                .fold(false, |is_there, one| is_there | (one.post == act.post))
            {
                continue;
            }
            match offered.places.get(next) {
                Some(place) => self.timelines.forget(reader, *place),
                None if self.fits(reader, act, false) && !self.graph.follows(reader, act.by) => {}
                None => continue,
            }
            shown.push(act);
            if shown.len() >= sees as usize {
                break;
            }
        }
        self.offered = offered;
    }

    /// What waits for a reader and fits, and by interest the latest of anybody. Acts and posts lie far apart in memory,
    /// so each are fetched in a loop of their own, in which the processor waits for all of them at once.
    fn gather(&mut self, reader: u32, offered: &mut OfferedPosts) {
        let OfferedPosts { acts, places } = offered;
        acts.clear();
        places.clear();
        places.extend(self.timelines.unread(reader).map(|(place, _)| place));
        acts.extend(
            self.timelines
                .unread(reader)
                .map(|(_, act)| self.acts[act as usize]),
        );
        black_box(
            acts.iter()
                .fold(0, |all, act| all ^ self.posts[act.post as usize].author),
        );
        let mut kept = 0;
        for next in 0..acts.len() {
            if self.fits(reader, acts[next], true) {
                (acts[kept], places[kept]) = (acts[next], places[next]);
                kept += 1;
            } else {
                self.timelines.forget(reader, places[next]);
            }
        }
        acts.truncate(kept);
        places.truncate(kept);
        if self.rules.by == By::Interest {
            acts.extend(self.timelines.latest().map(|act| self.acts[act as usize]));
        }
    }

    /// Fetches from memory what these accounts will need when it is their turn, all at once. In a large crowd, waiting
    /// for it piece by piece is half of a run.
    pub(crate) fn prefetch(&self, accounts: &[u32]) {
        for account in accounts {
            self.timelines.prefetch(*account);
            black_box((
                self.people.groups[*account as usize],
                self.deeds[*account as usize].seen,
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

    /// Nobody is shown what they wrote or what is taken away, and what they have read only where it may come again
    /// from somebody whom they follow.
    #[inline]
    fn fits(&self, reader: u32, act: PostEvent, is_followed: bool) -> bool {
        let CrowdPost {
            author, tracked, ..
        } = self.posts[act.post as usize];
        if author == reader || self.is_muted(act.by) {
            return false;
        }
        match tracked {
            None => !self.timelines.has_read(reader, act.post),
            Some(place) => self.tracked_fits(reader, place.into(), is_followed),
        }
    }

    fn tracked_fits(&self, reader: u32, place: usize, is_followed: bool) -> bool {
        let tracker = &self.watched[place];
        let comes_again = || {
            let times = tracker.exposures.get(&reader);
            times.is_some_and(|times| *times < self.plan.behaviour.exposures_max())
                && !self.fates[place].cascade.has(reader)
        };
        !tracker.hidden && (!tracker.has_seen(reader) || is_followed && comes_again())
    }

    fn rank(&self, reader: u32, offered: &OfferedPosts, at_ms: u64, order: &mut RankTournament) {
        #[expect(clippy::cast_precision_loss, reason = "at most a year")]
        let age_ms = |act: &PostEvent| at_ms.saturating_sub(act.at_ms).cast_signed() as f64;
        if self.rules.by == By::Time {
            return order.enter(offered.acts.iter().map(|act| -age_ms(act)));
        }
        let (interests, waiting) = (self.people.interests_of(reader), offered.places.len());
        order.enter(offered.acts.iter().enumerate().map(|(place, act)| {
            let post = &self.posts[act.post as usize];
            let is_plain = post.tracked.is_none() && self.opinions.is_none();
            let interest = if is_plain {
                interests[usize::from(post.topic)].into()
            } else {
                self.interest(reader, act.post)
            };
            self.scorer
                .score(age_ms(act), interest, post.popularity, place < waiting)
        }));
    }

    /// How much a post interests a reader, -1 to 1.
    pub(super) fn interest(&self, reader: u32, number: u32) -> f64 {
        let post = &self.posts[number as usize];
        let appeal = post
            .tracked
            .map_or(0.0, |place| self.plan.posts[usize::from(place)].appeal);
        let agreement = self
            .opinions
            .as_ref()
            .map_or(0.0, |opinions| opinions.agreement(reader, number));
        (self.people.interest(reader, post.topic.into()) + appeal + agreement).clamp(-1.0, 1.0)
    }
}
