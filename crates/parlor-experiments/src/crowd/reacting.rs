//! What happens when someone sees a post.

use super::ranking::popularity;
use super::{Crowd, CrowdPost, PostEvent, index_as_u16};
use crate::outcome::CrowdEventKind;
use crate::questions::{AccountKind, ReaderDeed};
use parlor_engine::settings::feed::Reaction;
use parlor_model::Dice;
use uuid::Uuid;

/// The kinds of dice: for reading a tracked post, for any other post, and for an account's threshold.
const TRACKED: u128 = 1;
const CHATTER: u128 = 2;
const THRESHOLD: u128 = 3;

impl Crowd<'_> {
    /// A reader reads a post and reacts according to the rules and their dice.
    pub(crate) fn read_by_rules(&mut self, reader: u32, act: PostEvent, at_ms: u64) {
        let interest = self.interest(reader, act.post);
        let times_seen = self.expose(reader, act, at_ms);
        let post = self.posts[act.post as usize];
        let dice = self.dice(reader, &post, times_seen);
        let reaction = match self.reaction_by_rules(reader, &post, interest, times_seen) {
            Reaction::Repost if !self.repost_passes(&post, dice) => Reaction::Ignore,
            other => other,
        };

        self.react(reader, act, reaction, at_ms);
        if reaction == Reaction::Reply {
            self.reply(reader, act.post, "", at_ms);
        }

        if times_seen == 1 && self.can_follows_change() {
            let followed_before = self.graph.follows(reader, post.author);
            let follows_now = self.rules.follows_after(dice, interest, followed_before);
            self.set_follows(reader, post.author, follows_now, at_ms);
        }
    }

    /// Shows a post to a reader who is not driven by the rules. Returns what the rules would have them do.
    pub(crate) fn show(&mut self, reader: u32, act: PostEvent, at_ms: u64) -> Reaction {
        let interest = self.interest(reader, act.post);
        let times_seen = self.expose(reader, act, at_ms);
        self.reaction_by_rules(reader, &self.posts[act.post as usize], interest, times_seen)
    }

    /// Carries out what was decided for a reader. Returns false if it has no effect.
    pub(crate) fn carry_out(
        &mut self,
        reader: u32,
        act: PostEvent,
        deed: ReaderDeed,
        text: &str,
        at_ms: u64,
    ) -> bool {
        let post = self.posts[act.post as usize];
        let tracked = post.tracked.map(usize::from);
        let reaction = match deed {
            ReaderDeed::Follow | ReaderDeed::Unfollow => {
                return self.set_follows(reader, post.author, deed == ReaderDeed::Follow, at_ms);
            }
            ReaderDeed::Like => Reaction::Like,
            ReaderDeed::Reply => Reaction::Reply,
            ReaderDeed::Repost => Reaction::Repost,
        };

        // The repost is decided with the dice of the reader's first sight of the post.
        let times_seen = 1;
        let is_hidden = tracked.is_some_and(|index| self.trackers[index].is_hidden);
        let has_shared = tracked.is_some_and(|index| self.has_shared(reader, index));
        let is_blocked = reaction == Reaction::Repost
            && (has_shared || !self.repost_passes(&post, self.dice(reader, &post, times_seen)));
        if is_hidden || is_blocked {
            return false;
        }

        if reaction == Reaction::Reply && !text.is_empty() {
            self.reply(reader, act.post, text, at_ms);
        }
        self.react(reader, act, reaction, at_ms);
        true
    }

    /// Whether reading can make people follow or unfollow.
    pub(crate) fn can_follows_change(&self) -> bool {
        self.rules.follow > 0.0 || self.rules.unfollow > 0.0
    }

    /// A reader's reaction to a post they have now seen `times_seen` times. They only like or reply the first time.
    fn reaction_by_rules(
        &self,
        reader: u32,
        post: &CrowdPost,
        interest: f64,
        times_seen: u32,
    ) -> Reaction {
        let dice = self.dice(reader, post, times_seen);
        let Some(index) = post.tracked.map(usize::from) else {
            return self.rules.react(dice, interest);
        };
        if self.is_corrected(reader, index) {
            return Reaction::Ignore;
        }

        let first_sight_reaction = if times_seen == 1 {
            self.rules.react(dice, interest)
        } else {
            Reaction::Ignore
        };

        let behaviour = &self.plan.behaviour;
        let passes_on = if behaviour.has_thresholds() {
            times_seen >= behaviour.sources && self.is_over_threshold(reader, times_seen)
        } else if times_seen > 1 {
            let reinforced = libm::pow(behaviour.reinforcement, f64::from(times_seen - 1));
            let chance = self.rules.repost * (1.0 + interest) * reinforced;
            dice.chance("experiment.again", chance)
        } else {
            return first_sight_reaction;
        };
        // Here only `passes_on` decides about a repost, whatever the feed's rules drew.
        match first_sight_reaction {
            _ if passes_on => Reaction::Repost,
            Reaction::Repost => Reaction::Ignore,
            other => other,
        }
    }

    /// Whether `sources` is a large enough share of those a reader follows (Granovetter 1978, Watts 2002).
    fn is_over_threshold(&self, reader: u32, sources: u32) -> bool {
        let profile_threshold = self
            .plan
            .profile(reader)
            .and_then(|profile| profile.threshold);
        let threshold = profile_threshold.unwrap_or_else(|| {
            let group = &self.plan.groups[usize::from(self.people.groups[reader as usize])];
            // The key has a fixed post number and exposure, so an account has the same threshold for every post.
            let dice = Dice::new(self.seed, dice_key(THRESHOLD, 0, 1, reader));
            let deviation = dice.roll("experiment.threshold").unit() * 2.0 - 1.0;
            group.threshold + deviation * self.plan.behaviour.threshold_spread
        });
        let followed_count = self.graph.followed(reader).len().max(1) as f64;
        f64::from(sources) / followed_count >= threshold
    }

    /// Records that a reader sees a post, and returns how often they have now seen it.
    pub(super) fn expose(&mut self, reader: u32, act: PostEvent, at_ms: u64) -> u32 {
        let post = self.posts[act.post as usize];
        let group = self.people.groups[reader as usize];
        let cell = usize::from(group) * self.plan.topics.len() + usize::from(post.topic);
        let exposure = &mut self.outcome.exposure[cell];
        exposure.seen += 1;
        exposure.own_group += u64::from(self.people.groups[post.author as usize] == group);
        self.outcome.activity[reader as usize].seen += 1;

        // With an opinion question, models and people state their own opinions instead of being moved by the rule.
        if let Some(opinions) = &mut self.opinions
            && (self.plan.thinking.opinion_question.is_none()
                || self.people.kinds[reader as usize] == AccountKind::Rules)
        {
            opinions.sway(reader, act.post);
        }

        let Some(index) = post.tracked else {
            self.timelines.note_read(reader, act.post);
            return 1;
        };
        let times_seen = self.count_exposure(reader, index.into());
        if self.plan.record_exposure {
            let kind = if times_seen == 1 {
                CrowdEventKind::Saw
            } else {
                CrowdEventKind::SawAgain
            };
            self.record_event(at_ms, kind, Some(reader), Some(act.by), Some(index.into()));
        }
        times_seen
    }

    /// Counts a reader's exposure to a tracked post, and returns how often they have now seen it. Only the first
    /// exposure adds to the post's reach.
    fn count_exposure(&mut self, reader: u32, index: usize) -> u32 {
        if self.plan.behaviour.exposures_max() > 1 {
            let times = self.trackers[index].exposures.entry(reader).or_default();
            *times += 1;
            if *times > 1 {
                return *times;
            }
        }

        let has_seen_correction = self.was_shown_correction(reader, index);
        self.outcome.posts[index].reached += 1;
        self.outcome.posts[index].corrected += u32::from(has_seen_correction);
        // If this post is a correction, an earlier reader of the corrected post now counts as corrected, but only once.
        if let Some(correction) = self.plan.posts[index].corrects {
            let is_first_correction = self.was_shown(reader, correction.post)
                && !self.was_shown_correction(reader, correction.post);
            self.outcome.posts[correction.post].corrected += u32::from(is_first_correction);
        }
        self.trackers[index].note_seen(reader);
        1
    }

    /// Whether a reader has seen a tracked post and is not its author.
    pub(crate) fn was_shown(&self, reader: u32, index: usize) -> bool {
        self.trackers[index].has_seen(reader) && self.outcome.posts[index].author != Some(reader)
    }

    /// Whether a reader wrote a tracked post or passed it on.
    pub(crate) fn has_shared(&self, reader: u32, index: usize) -> bool {
        self.outcome.posts[index].cascade.has(reader)
    }

    /// The corrections of a tracked post: the index of each, and the probability that a reader accepts it.
    fn corrections(&self, index: usize) -> impl Iterator<Item = (usize, f64)> {
        self.plan
            .posts
            .iter()
            .enumerate()
            .filter_map(move |(correction_index, post)| {
                let correction = post
                    .corrects
                    .filter(|correction| correction.post == index)?;
                Some((correction_index, correction.chance))
            })
    }

    fn was_shown_correction(&self, reader: u32, index: usize) -> bool {
        self.corrections(index)
            .any(|(correction_index, _)| self.was_shown(reader, correction_index))
    }

    /// Whether a reader has written a correction of a post, or has seen one and accepts it.
    fn is_corrected(&self, reader: u32, index: usize) -> bool {
        self.corrections(index).any(|(correction_index, chance)| {
            let dice = Dice::new(
                self.seed,
                dice_key(TRACKED, index_as_u16(correction_index).into(), 1, reader),
            );
            self.outcome.posts[correction_index].author == Some(reader)
                || (self.trackers[correction_index].has_seen(reader)
                    && dice.chance("experiment.corrected", chance))
        })
    }

    /// Whether a repost goes through.
    fn repost_passes(&self, post: &CrowdPost, dice: Dice) -> bool {
        let post_chance = post.tracked.map_or(1.0, |index| {
            self.trackers[usize::from(index)].repost_pass_chance
        });
        let chance = self.repost_pass_chance * post_chance;
        chance >= 1.0 || dice.chance("experiment.slow", chance)
    }

    /// Counts a reader's reaction to the post of `act`, records it if the post is tracked, and delivers a repost.
    pub(super) fn react(&mut self, reader: u32, act: PostEvent, reaction: Reaction, at_ms: u64) {
        let post = &mut self.posts[act.post as usize];
        let group = usize::from(self.people.groups[reader as usize]);
        let cell = group * self.plan.topics.len() + usize::from(post.topic);
        let exposure = &mut self.outcome.exposure[cell];
        let kind = match reaction {
            Reaction::Ignore => return,
            Reaction::Like => {
                exposure.liked += 1;
                CrowdEventKind::Like
            }
            Reaction::Reply => {
                exposure.replied += 1;
                CrowdEventKind::Reply
            }
            Reaction::Repost => {
                exposure.reposted += 1;
                self.outcome.activity[reader as usize].reposted += 1;
                CrowdEventKind::Repost
            }
        };

        post.reactions += 1;
        post.popularity = popularity(post.reactions);
        if let Some(index) = post.tracked {
            let outcome = &mut self.outcome.posts[usize::from(index)];
            match kind {
                CrowdEventKind::Like => outcome.likes += 1,
                CrowdEventKind::Reply => outcome.replies += 1,
                // Only a repost is left.
                _ => outcome.cascade.add(reader, act.by, at_ms),
            }
            self.record_event(at_ms, kind, Some(reader), Some(act.by), Some(index.into()));
        }

        if kind == CrowdEventKind::Repost {
            self.deliver_to_followers(reader, act.post, at_ms);
        }
    }

    /// The dice for one exposure of a reader to a post. They are the same under all conditions of an experiment.
    pub(super) fn dice(&self, reader: u32, post: &CrowdPost, times: u32) -> Dice {
        let kind = if post.tracked.is_some() {
            TRACKED
        } else {
            CHATTER
        };
        Dice::new(self.seed, dice_key(kind, post.number, times, reader))
    }
}

/// The dice key for a reader's `times`-th reading of the post of this kind and number.
fn dice_key(kind: u128, number: u32, times: u32, reader: u32) -> Uuid {
    Uuid::from_u128(
        kind << 96 | u128::from(times - 1) << 64 | u128::from(number) << 32 | u128::from(reader),
    )
}
