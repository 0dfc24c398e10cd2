//! The crowd: its accounts, their posts, and the state of the tracked posts.

mod opinions;
mod portrait;
mod ranking;
mod reacting;
mod reading;
mod writing;

use crate::graph::Graph;
use crate::outcome::{
    AccountActivity, CrowdEvent, CrowdEventKind, PostOutcome, ReachSample, RunOutcome,
    TopicExposure,
};
use crate::plan::{CrowdTrigger, Experiment};
use crate::population::Population;
use crate::timeline::Timelines;
use foldhash::HashMap;
use opinions::Opinions;
use parlor_engine::settings::feed::{Feed, Reaction};
use parlor_model::Dice;
pub(crate) use portrait::INTERESTS_MAX;
use ranking::PostScorer;
use reading::OfferedPosts;
use std::sync::Arc;
use uuid::Uuid;

/// Maximum number of events recorded per run.
const EVENTS_MAX: usize = 30_000_000;
/// Maximum number of posts and reposts per run.
const ACTS_MAX: usize = 30_000_000;

/// Any account's post.
#[derive(Debug, Clone, Copy)]
pub(super) struct CrowdPost {
    pub(super) author: u32,
    pub(super) topic: u16,
    /// Its index among the tracked posts.
    pub(super) tracked: Option<u16>,
    /// Its number among the posts of its kind, which seeds its dice.
    number: u32,
    /// The total of its likes, replies and reposts.
    reactions: u32,
    /// The recommender's score for that total.
    popularity: f64,
}

/// The act of posting or reposting a post.
#[derive(Debug, Clone, Copy)]
pub(super) struct PostEvent {
    at_ms: u64,
    /// The post's index in [`Crowd::posts`].
    pub(super) post: u32,
    /// The account that posted or reposted it.
    by: u32,
}

/// The state of a tracked post, other than its outcome.
#[derive(Debug, Clone, Default)]
struct PostTracker {
    /// Its index among all posts, once it is posted.
    post: Option<u32>,
    /// One bit per account: whether it has seen the post.
    seen: Vec<u64>,
    /// How often each account has seen it, if more than one exposure is possible.
    exposures: HashMap<u32, u32>,
    is_hidden: bool,
    /// The probability that a repost of it goes through.
    repost_pass_chance: f64,
}

impl PostTracker {
    fn has_seen(&self, account: u32) -> bool {
        let word = self.seen.get(account as usize / 64).copied().unwrap_or(0);
        word >> (account % 64) & 1 == 1
    }

    fn note_seen(&mut self, account: u32) {
        if let Some(word) = self.seen.get_mut(account as usize / 64) {
            *word |= 1 << (account % 64);
        }
    }
}

/// All accounts, and everything they wrote.
pub(super) struct Crowd<'a> {
    plan: &'a Experiment,
    seed: u64,
    rules: Feed,
    scorer: PostScorer,
    /// A reused buffer for the posts that a reader may be shown.
    offered: OfferedPosts,
    pub(super) people: Population,
    pub(super) graph: Graph,
    /// The initial graph, saved when the graph first changes.
    pub(super) first_graph: Option<Graph>,
    pub(super) opinions: Option<Opinions>,
    timelines: Timelines,
    pub(super) posts: Vec<CrowdPost>,
    /// The text of the posts that have any.
    words: HashMap<u32, Arc<str>>,
    /// The latest texts of the accounts that wrote any.
    latest_texts: HashMap<u32, Vec<Arc<str>>>,
    /// For each reply that is a post, the post that it answers.
    parents: HashMap<u32, u32>,
    /// Every posting and reposting so far. Timelines hold indices into this list.
    acts: Vec<PostEvent>,
    /// One for each tracked post, in the experiment's order.
    trackers: Vec<PostTracker>,
    /// Whether each account is muted. Empty while none is.
    muted: Vec<bool>,
    /// The probability that a repost of any post goes through.
    repost_pass_chance: f64,
    /// What has been recorded so far.
    pub(super) outcome: RunOutcome,
}

impl<'a> Crowd<'a> {
    pub(super) fn new(plan: &'a Experiment, seed: u64) -> Self {
        let dice = Dice::new(seed, Uuid::nil());
        let people = Population::draw(plan, &dice);
        let accounts = plan.accounts as usize;
        let tracker = PostTracker {
            seen: vec![0; accounts.div_ceil(64)],
            repost_pass_chance: 1.0,
            ..PostTracker::default()
        };
        Self {
            seed,
            rules: plan.feed.clone(),
            scorer: PostScorer::new(plan.feed.weights),
            offered: OfferedPosts::default(),
            graph: Graph::draw(&plan.follows, plan.accounts, &dice),
            first_graph: None,
            opinions: Opinions::draw(plan, &people.groups, &dice),
            people,
            timelines: Timelines::new(plan.accounts),
            posts: Vec::new(),
            words: HashMap::default(),
            latest_texts: HashMap::default(),
            parents: HashMap::default(),
            acts: Vec::new(),
            trackers: vec![tracker; plan.posts.len()],
            muted: Vec::new(),
            repost_pass_chance: 1.0,
            outcome: RunOutcome {
                activity: vec![AccountActivity::default(); accounts],
                exposure: vec![TopicExposure::default(); plan.groups.len() * plan.topics.len()],
                posts: vec![PostOutcome::default(); plan.posts.len()],
                ..RunOutcome::default()
            },
            plan,
        }
    }

    pub(super) fn rules(&self) -> &Feed {
        &self.rules
    }

    pub(super) fn set_rules(&mut self, rules: Feed) {
        self.scorer = PostScorer::new(rules.weights);
        self.rules = rules;
    }

    /// True once the limit on events or on posts and reposts is exceeded.
    pub(super) fn is_full(&self) -> bool {
        self.outcome.events.len() > EVENTS_MAX || self.acts.len() > ACTS_MAX
    }

    /// An account makes a post of its own. `number` counts the opportunities to post.
    pub(super) fn post_untracked(
        &mut self,
        author: u32,
        topic: usize,
        number: u32,
        text: &str,
        at_ms: u64,
    ) {
        self.outcome.chatter += 1;
        self.outcome.activity[author as usize].posted += 1;
        let post = self.create_post(author, topic, None, number, text);
        self.deliver_to_followers(author, post, at_ms);
    }

    /// Publishes a tracked post, which `seeds` repost immediately. `index` is its position in the experiment's posts.
    pub(super) fn launch(&mut self, author: u32, seeds: &[u32], index: usize, at_ms: u64) {
        let planned_post = &self.plan.posts[index];
        let outcome = &mut self.outcome.posts[index];
        (outcome.author, outcome.at_ms) = (Some(author), at_ms);
        outcome.cascade.add(author, author, at_ms);

        let tracked = index_as_u16(index);
        let (other_account, about) = (None, Some(tracked.into()));
        self.record_event(
            at_ms,
            CrowdEventKind::Post,
            Some(author),
            other_account,
            about,
        );
        self.outcome.activity[author as usize].posted += 1;

        // A tracked post's index also serves as the number that seeds its dice.
        let post = self.create_post(
            author,
            planned_post.topic,
            Some(tracked),
            tracked.into(),
            &planned_post.text,
        );
        self.trackers[index].note_seen(author);
        self.trackers[index].post = Some(post);
        self.deliver_to_followers(author, post, at_ms);

        let act = PostEvent {
            at_ms,
            post,
            by: author,
        };
        for seed in seeds {
            self.expose(*seed, act, at_ms);
            self.react(*seed, act, Reaction::Repost, at_ms);
        }
    }

    /// Stores a new post without delivering it, and returns its index in `posts`.
    fn create_post(
        &mut self,
        author: u32,
        topic: usize,
        tracked: Option<u16>,
        number: u32,
        text: &str,
    ) -> u32 {
        let post = u32::try_from(self.posts.len()).unwrap_or(u32::MAX);
        self.posts.push(CrowdPost {
            author,
            topic: index_as_u16(topic),
            tracked,
            number,
            reactions: 0,
            popularity: 0.0,
        });
        if let Some(opinions) = &mut self.opinions {
            let stance = tracked.and_then(|index| self.plan.posts[usize::from(index)].stance);
            opinions.note_post(author, topic, stance);
        }
        self.give_words(post, text);
        post
    }

    /// Delivers a post or repost to the account's followers.
    fn deliver_to_followers(&mut self, by: u32, post: u32, at_ms: u64) {
        if self.is_muted(by) {
            return;
        }
        let act = u32::try_from(self.acts.len()).unwrap_or(u32::MAX);
        self.acts.push(PostEvent { at_ms, post, by });
        self.timelines.deliver(act, self.graph.followers(by));
    }

    fn is_muted(&self, account: u32) -> bool {
        self.muted.get(account as usize).is_some_and(|muted| *muted)
    }

    /// Makes one account follow or unfollow another. Returns whether that changed the graph.
    pub(super) fn set_follows(
        &mut self,
        follower: u32,
        followed: u32,
        follows: bool,
        at_ms: u64,
    ) -> bool {
        if follower == followed || self.graph.follows(follower, followed) == follows {
            return false;
        }

        self.first_graph.get_or_insert_with(|| self.graph.clone());
        self.graph.set(follower, followed, follows);
        let kind = if follows {
            CrowdEventKind::Follow
        } else {
            CrowdEventKind::Unfollow
        };
        self.record_event(at_ms, kind, Some(follower), Some(followed), None);
        true
    }

    /// Hides an account's posts and reposts from everyone.
    pub(super) fn mute(&mut self, account: u32, at_ms: u64) {
        self.muted.resize(self.outcome.activity.len(), false);
        self.muted[account as usize] = true;
        self.record_event(at_ms, CrowdEventKind::Mute, Some(account), None, None);
    }

    /// Hides a tracked post from everyone.
    pub(super) fn hide(&mut self, index: usize) {
        self.trackers[index].is_hidden = true;
    }

    /// From now on, a repost of one post, or of any post, goes through only with this probability.
    pub(super) fn slow(&mut self, index: Option<usize>, chance: f64) {
        match index {
            Some(index) => self.trackers[index].repost_pass_chance = chance,
            None => self.repost_pass_chance = chance,
        }
    }

    /// Logs an event of `account`. `other` is the second account involved, if any, and `about` is the index of the
    /// tracked post or the intervention that the event concerns.
    pub(super) fn record_event(
        &mut self,
        at_ms: u64,
        kind: CrowdEventKind,
        account: Option<u32>,
        other: Option<u32>,
        about: Option<u32>,
    ) {
        self.outcome.events.push(CrowdEvent {
            at_ms,
            kind,
            account,
            other,
            about,
        });
    }

    /// Whether all conditions of a trigger hold now.
    pub(super) fn meets(&self, when: &CrowdTrigger) -> bool {
        let has_spread = when.post.is_none_or(|post| {
            let outcome = &self.outcome.posts[post];
            // The scale counts the author too, so this means at least `passed_on` reposts.
            outcome.cascade.scale() > when.passed_on
                && outcome.reached >= when.reached
                && outcome.likes >= when.likes
                && outcome.cascade.depth() >= when.depth
        });
        has_spread
            && when
                .opinion_above
                .is_none_or(|lower_limit| self.mean_opinion() > lower_limit)
            && when
                .opinion_below
                .is_none_or(|upper_limit| self.mean_opinion() < upper_limit)
    }

    fn mean_opinion(&self) -> f64 {
        self.opinions.as_ref().map_or(0.0, Opinions::mean)
    }

    /// Samples the opinions, and how far each tracked post has spread.
    pub(super) fn measure(&mut self, at_ms: u64) {
        if let Some(opinions) = &self.opinions {
            let samples = opinions.measure(at_ms, &self.people.groups, self.plan.groups.len());
            self.outcome.climate.extend(samples);
        }
        for (post, outcome) in self.outcome.posts.iter().enumerate() {
            if outcome.author.is_none() {
                continue;
            }
            let cascade = &outcome.cascade;
            self.outcome.spread.push(ReachSample {
                at_ms,
                post,
                reached: outcome.reached,
                corrected: outcome.corrected,
                likes: outcome.likes,
                replies: outcome.replies,
                scale: cascade.scale(),
                depth: cascade.depth(),
                breadth: cascade.breadth(),
                virality: cascade.virality(),
                levels: cascade.levels().to_vec(),
            });
        }
    }
}

/// Converts an index to `u16`. There are at most a few thousand topics or tracked posts.
fn index_as_u16(index: usize) -> u16 {
    u16::try_from(index).unwrap_or(u16::MAX)
}
