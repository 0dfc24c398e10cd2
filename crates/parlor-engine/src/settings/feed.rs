//! **Feed** (`[mechanics.feed]`): a small social network. Everyone has a public feed and follows whom they like. Now
//! and then they post, and read other people's posts: they may like one, reply to it, repost it, and follow or
//! unfollow its author. What they read is ordered by time, or chosen by a recommender whose weights are set here.
//!
//! Everything here works on plain data. The role that runs the bots, or an experiment, decides who writes and reads,
//! and when.

#![expect(
    rustdoc::broken_intra_doc_links,
    reason = "editors show these comments, and brackets name a table"
)]

use super::MechanicSettings;
pub use parlor_model::steps::feed::By;
use parlor_model::{Dice, EventId};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// Public posts, and who follows whom.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Feed {
    /// How often each account posts, per hour.
    #[schemars(range(min = 0.0, max = 3_600.0))]
    pub posts_per_hour: f64,
    /// How often each account reads its timeline, per hour.
    #[schemars(range(min = 0.0, max = 3_600.0))]
    pub reads_per_hour: f64,
    /// How many posts they see each time.
    #[schemars(range(min = 1, max = 100))]
    pub sees: u32,
    /// What they see: "time" (the latest posts of those they follow) or "interest" (what the recommender chooses
    /// from everyone's posts).
    pub by: By,
    /// The chance that an indifferent reader likes a post. It is twice as high for a reader who loves what the post
    /// says, and 0 for one who can't stand it. The same goes for `reply`, `repost` and `follow`.
    #[schemars(range(min = 0.0, max = 1.0))]
    pub like: f64,
    /// The chance that a reader replies to a post.
    #[schemars(range(min = 0.0, max = 1.0))]
    pub reply: f64,
    /// The chance that a reader passes a post on to their own followers.
    #[schemars(range(min = 0.0, max = 1.0))]
    pub repost: f64,
    /// The chance that a reader starts to follow a post's author.
    #[schemars(range(min = 0.0, max = 1.0))]
    pub follow: f64,
    /// The chance that a reader stops following its author: twice as high for a post that they can't stand, 0 for
    /// one that they love.
    #[schemars(range(min = 0.0, max = 1.0))]
    pub unfollow: f64,
    /// The weights of the factors by which the recommender ranks posts.
    pub weights: RankingWeights,
    /// Trends are found among the posts of this many recent hours, by comparing them with the preceding period, which
    /// is seven times as long.
    #[schemars(range(min = 1, max = 168))]
    pub trends_hours: u32,
}

/// How much each factor matters to the recommender. A weight below 0 counts against a post.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "Weights")]
pub struct RankingWeights {
    /// The weight of a post's recency, which is 1 for a brand-new post, halved after each `half_life_minutes`.
    #[schemars(range(min = -100.0, max = 100.0))]
    pub recency: f64,
    /// Minutes after which a post's recency is halved.
    #[schemars(range(min = 1.0, max = 525_600.0))]
    pub half_life_minutes: f64,
    /// The weight of how much the reader likes the post, from -1 (can't stand it) to 1 (loves it).
    #[schemars(range(min = -100.0, max = 100.0))]
    pub interest: f64,
    /// The weight of a post's popularity, which is 1 for 9 likes, replies and reposts, 2 for 99, 3 for 999.
    #[schemars(range(min = -100.0, max = 100.0))]
    pub popularity: f64,
    /// The weight of closeness, which is 1 if the reader follows the post's author, and 0 otherwise.
    #[schemars(range(min = -100.0, max = 100.0))]
    pub closeness: f64,
}

impl Default for Feed {
    fn default() -> Self {
        Self {
            posts_per_hour: 6.0,
            reads_per_hour: 12.0,
            sees: 10,
            by: By::Interest,
            like: 0.1,
            reply: 0.03,
            repost: 0.03,
            follow: 0.05,
            unfollow: 0.01,
            weights: RankingWeights::default(),
            trends_hours: 1,
        }
    }
}

impl Default for RankingWeights {
    fn default() -> Self {
        Self {
            recency: 1.0,
            half_life_minutes: 60.0,
            interest: 1.0,
            popularity: 0.5,
            closeness: 0.5,
        }
    }
}

impl MechanicSettings for Feed {
    const NAME: &'static str = "feed";
}

/// A post that somebody may be shown.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub struct CandidatePost {
    pub age_seconds: f64,
    /// How much the reader likes its content: -1 (can't stand it) to 1 (loves it). See [`interest`].
    pub interest: f64,
    pub likes: u32,
    pub replies: u32,
    pub reposts: u32,
    /// Whether the reader follows its author.
    pub is_author_followed: bool,
}

/// What a reader does with a post.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Reaction {
    /// Reads on.
    Ignore,
    Like,
    Reply,
    Repost,
}

impl Feed {
    /// How good a post is for its reader: the weighted sum of how new it is, how much it interests them, how
    /// popular it is, and whether they follow who wrote it.
    ///
    /// ```text
    /// score = recency · 2^(-age / half_life) + interest · i + popularity · log10(1 + likes + replies + reposts)
    ///       + closeness · followed
    /// ```
    ///
    /// The logarithm, by which the first ten votes weigh as much as the next ninety, is Reddit's rule for what is "hot"
    /// (`_hot` in `r2/lib/db/_sorts.pyx` of reddit's published source).
    pub fn score(&self, post: &CandidatePost) -> f64 {
        let weights = &self.weights;
        let age_minutes = post.age_seconds.max(0.0) / 60.0;
        let recency = libm::exp2(-age_minutes / weights.half_life_minutes.max(1.0));
        let reactions = f64::from(post.likes) + f64::from(post.replies) + f64::from(post.reposts);
        weights.recency * recency
            + weights.interest * post.interest.clamp(-1.0, 1.0)
            + weights.popularity * libm::log10(1.0 + reactions)
            + weights.closeness * f64::from(post.is_author_followed)
    }

    /// The order in which a reader sees these posts, as indexes into `posts`: newest first by time, or highest
    /// [`Self::score`] first by interest. Ties keep their input order. Ordering by time ignores whom the reader
    /// follows, so the caller passes only the posts of followed authors.
    pub fn timeline(&self, posts: &[CandidatePost], by: By) -> Vec<usize> {
        let mut ranked: Vec<_> = posts
            .iter()
            .map(|post| match by {
                By::Time => -post.age_seconds,
                By::Interest => self.score(post),
            })
            .enumerate()
            .collect();
        ranked.sort_by(|(_, one_rank), (_, other_rank)| other_rank.total_cmp(one_rank));
        ranked.into_iter().map(|(index, _)| index).collect()
    }

    /// How a reader reacts to a post, given their `interest` (-1 to 1). A single roll of the dice (see
    /// [`reading_dice`]) decides, so there is at most one reaction: reposting takes priority over replying, and
    /// replying over liking.
    #[inline]
    pub fn react(&self, dice: Dice, interest: f64) -> Reaction {
        let warmth = warmth(interest);
        let mut remaining_draw = dice.roll("feed.react").unit();
        let reactions = [
            (Reaction::Repost, self.repost),
            (Reaction::Reply, self.reply),
            (Reaction::Like, self.like),
        ];
        for (reaction, chance) in reactions {
            let chance = chance * warmth;
            if remaining_draw < chance {
                return reaction;
            }
            remaining_draw -= chance;
        }
        Reaction::Ignore
    }

    /// Whether a reader follows a post's author after reading it, given whether they did `was_following`.
    pub fn follows_after(&self, dice: Dice, interest: f64, was_following: bool) -> bool {
        if was_following {
            !dice.chance("feed.unfollow", self.unfollow * warmth(-interest))
        } else {
            dice.chance("feed.follow", self.follow * warmth(interest))
        }
    }
}

/// The factor by which `interest` scales the probability of a reaction.
fn warmth(interest: f64) -> f64 {
    1.0 + interest.clamp(-1.0, 1.0)
}

/// The dice for `reader` (a slug) reading `post`, in a world with this seed. They are the same every time, so seeing
/// a post again does not change the reader's mind.
pub fn reading_dice(seed: u64, reader: &str, post: Uuid) -> Dice {
    Dice::new(seed, EventId::derive(post, reader).0)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::feeds::tastes::ReaderTastes;
    use proptest::prelude::*;

    fn interest(seed: u64, reader: &str, text: &str) -> f64 {
        ReaderTastes::of(seed, reader).interest(text)
    }

    fn share(feed: &Feed, interest: f64, wanted: Reaction) -> f64 {
        let readings = 20_000_u32;
        let hits = (0..readings)
            .map(|n| Dice::new(7, Uuid::from_u128(n.into())))
            .filter(|dice| feed.react(*dice, interest) == wanted)
            .count();
        f64::from(u32::try_from(hits).unwrap()) / f64::from(readings)
    }

    #[test]
    fn the_score_of_a_post_is_the_weighted_sum_of_its_factors() {
        let feed = Feed {
            weights: RankingWeights {
                recency: 2.0,
                half_life_minutes: 30.0,
                interest: 3.0,
                popularity: 5.0,
                closeness: 7.0,
            },
            ..Feed::default()
        };
        let post = CandidatePost {
            age_seconds: 3_600.0,
            interest: 0.5,
            likes: 90,
            replies: 4,
            reposts: 5,
            is_author_followed: true,
        };
        let expected = 2.0 * 0.25 + 3.0 * 0.5 + 5.0 * 2.0 + 7.0;
        assert!((feed.score(&post) - expected).abs() < 1e-9);
    }

    #[test]
    fn a_timeline_is_ordered_by_time_or_by_interest() {
        let feed = Feed::default();
        let post = |age_seconds, interest| CandidatePost {
            age_seconds,
            interest,
            ..CandidatePost::default()
        };
        let posts = [post(90.0, -0.5), post(60.0, 0.9), post(30.0, 0.0)];
        assert_eq!(feed.timeline(&posts, By::Time), [2, 1, 0]);
        assert_eq!(feed.timeline(&posts, By::Interest), [1, 2, 0]);
    }

    #[test]
    fn full_interest_doubles_reactions_and_full_dislike_prevents_them() {
        let feed = Feed {
            like: 0.2,
            reply: 0.1,
            repost: 0.05,
            ..Feed::default()
        };
        // Five standard deviations of 20,000 rolls are below 0.018.
        for (reaction, chance) in [
            (Reaction::Like, 0.2),
            (Reaction::Reply, 0.1),
            (Reaction::Repost, 0.05),
        ] {
            for (interest, times) in [(-1.0, 0.0), (0.0, 1.0), (1.0, 2.0)] {
                let seen = share(&feed, interest, reaction);
                assert!(
                    (seen - chance * times).abs() < 0.018,
                    "{reaction:?} at {interest}: {seen}"
                );
            }
        }
    }

    #[test]
    fn a_reader_follows_an_author_they_love_and_unfollows_one_they_hate() {
        let feed = Feed {
            follow: 0.5,
            unfollow: 0.5,
            ..Feed::default()
        };
        for n in 0..200 {
            let dice = reading_dice(7, "abc123", Uuid::from_u128(n));
            assert!(feed.follows_after(dice, 1.0, false));
            assert!(feed.follows_after(dice, 1.0, true));
            assert!(!feed.follows_after(dice, -1.0, false));
            assert!(!feed.follows_after(dice, -1.0, true));
        }
    }

    #[test]
    fn tastes_are_stable_and_differ_between_readers() {
        let texts = ["sandwiches", "the queue is long", "a consumer went away"];
        for text in texts {
            let of = |reader| interest(7, reader, text);
            assert_eq!(of("abc123"), of("abc123"));
            assert_ne!(of("abc123"), of("def456"));
        }
        assert_eq!(interest(7, "abc123", "it is what it is"), 0.0);
    }

    proptest! {
        #[test]
        fn a_timeline_has_every_post_once(ages in prop::collection::vec(-1e9..1e9, 0..50), by_time: bool) {
            let posts: Vec<_> = ages
                .iter()
                .map(|age| CandidatePost { age_seconds: *age, interest: libm::sin(*age), ..CandidatePost::default() })
                .collect();
            let by = if by_time { By::Time } else { By::Interest };
            let mut order = Feed::default().timeline(&posts, by);
            order.sort_unstable();
            prop_assert_eq!(order, (0..posts.len()).collect::<Vec<_>>());
        }

        #[test]
        fn interest_is_within_its_range(text in "\\PC{0,200}") {
            prop_assert!((-1.0..=1.0).contains(&interest(1, "abc123", &text)));
        }
    }
}
