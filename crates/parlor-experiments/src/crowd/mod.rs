//! The crowd: everybody, what they posted, and what is known of the posts that are followed.

mod opinions;
mod portrait;
mod ranking;
mod reacting;
mod reading;

use crate::graph::Graph;
use crate::outcome::{
    CrowdEvent, CrowdEventKind, Deeds, Diet, OpinionSample, PostOutcome, ReachSample,
};
use crate::plan::{CrowdTrigger, Experiment};
use crate::population::Population;
use crate::timeline::Timelines;
use foldhash::HashMap;
use opinions::Opinions;
use parlor_engine::settings::feed::{Feed, Reaction};
use parlor_model::Dice;
use ranking::PostScorer;
use reading::OfferedPosts;
use std::sync::Arc;
use uuid::Uuid;

/// Most events that are kept of a run.
const EVENTS_MAX: usize = 30_000_000;
/// Most posts and reposts of a run.
const ACTS_MAX: usize = 30_000_000;

/// A post of anybody.
#[derive(Debug, Clone, Copy)]
pub(super) struct CrowdPost {
    pub(super) author: u32,
    pub(super) topic: u16,
    /// Its place among those that are followed.
    pub(super) tracked: Option<u16>,
    /// Its number among those of its sort; its dice go by this.
    number: u32,
    /// Its likes, replies and reposts.
    taken_up: u32,
    /// What these are worth to a recommender.
    popularity: f64,
}

/// A post's being posted, or passed on.
#[derive(Debug, Clone, Copy)]
pub(super) struct PostEvent {
    at_ms: u64,
    pub(super) post: u32,
    by: u32,
}

/// What is known of a post that is followed, besides its fate.
#[derive(Debug, Clone, Default)]
struct PostTracker {
    /// Its place among all posts, once it is posted.
    post: Option<u32>,
    /// A bit for each account: who has seen it.
    seen: Vec<u64>,
    /// How often each has seen it, where that can be more than once.
    exposures: HashMap<u32, u32>,
    /// Nobody sees it any more.
    hidden: bool,
    /// How often a repost comes about.
    passes: f64,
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

/// Everybody, and all that they wrote.
pub(super) struct Crowd<'a> {
    plan: &'a Experiment,
    seed: u64,
    /// The rules in force.
    rules: Feed,
    scorer: PostScorer,
    /// Room for what a reader may be shown.
    offered: OfferedPosts,
    pub(super) people: Population,
    pub(super) graph: Graph,
    /// The graph of the beginning, once it has changed.
    pub(super) first_graph: Option<Graph>,
    pub(super) opinions: Option<Opinions>,
    timelines: Timelines,
    pub(super) posts: Vec<CrowdPost>,
    /// What posts say, of those that have words.
    words: HashMap<u32, Arc<str>>,
    /// What accounts wrote last, of those that have words.
    wrote: HashMap<u32, Vec<Arc<str>>>,
    acts: Vec<PostEvent>,
    watched: Vec<PostTracker>,
    /// Of each account whether it is muted; empty while nobody is.
    muted: Vec<bool>,
    /// How often a repost of anything comes about.
    passes: f64,
    pub(super) deeds: Vec<Deeds>,
    pub(super) diet: Vec<Diet>,
    pub(super) fates: Vec<PostOutcome>,
    pub(super) events: Vec<CrowdEvent>,
    pub(super) reads: u64,
    pub(super) chatter: u64,
}

impl<'a> Crowd<'a> {
    pub(super) fn new(plan: &'a Experiment, seed: u64) -> Self {
        let dice = Dice::new(seed, Uuid::nil());
        let people = Population::draw(plan, &dice);
        let accounts = plan.accounts as usize;
        let watch = PostTracker {
            seen: vec![0; accounts.div_ceil(64)],
            passes: 1.0,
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
            wrote: HashMap::default(),
            acts: Vec::new(),
            watched: vec![watch; plan.posts.len()],
            muted: Vec::new(),
            passes: 1.0,
            deeds: vec![Deeds::default(); accounts],
            diet: vec![Diet::default(); plan.groups.len() * plan.topics.len()],
            fates: vec![PostOutcome::default(); plan.posts.len()],
            events: Vec::new(),
            reads: 0,
            chatter: 0,
            plan,
        }
    }

    pub(super) fn rules(&self) -> &Feed {
        &self.rules
    }

    /// Other rules from now on.
    pub(super) fn set_rules(&mut self, rules: Feed) {
        self.scorer = PostScorer::new(rules.weights);
        self.rules = rules;
    }

    /// True when there is no room for more of it.
    pub(super) fn is_full(&self) -> bool {
        self.events.len() > EVENTS_MAX || self.acts.len() > ACTS_MAX
    }

    /// Somebody posts something of their own; `number` counts the occasions to do so.
    pub(super) fn chat(&mut self, author: u32, topic: usize, number: u32, text: &str, at_ms: u64) {
        self.chatter += 1;
        let post = self.post(author, topic, None, number, text);
        self.spread(author, post, at_ms);
    }

    /// Somebody posts one of the posts that are followed, and `seeds` pass it on at once.
    pub(super) fn launch(&mut self, author: u32, seeds: &[u32], place: usize, at_ms: u64) {
        let (tracked, plan) = (narrow(place), &self.plan.posts[place]);
        let fate = &mut self.fates[place];
        (fate.author, fate.at_ms) = (Some(author), at_ms);
        fate.cascade.add(author, author, at_ms);
        self.note(
            at_ms,
            CrowdEventKind::Post,
            Some(author),
            None,
            Some(tracked.into()),
        );
        let post = self.post(
            author,
            plan.topic,
            Some(tracked),
            tracked.into(),
            &plan.text,
        );
        self.watched[place].note_seen(author);
        self.watched[place].post = Some(post);
        self.spread(author, post, at_ms);
        for seed in seeds {
            let act = PostEvent {
                at_ms,
                post,
                by: author,
            };
            self.expose(*seed, act, at_ms);
            self.react(*seed, act, Reaction::Repost, at_ms);
        }
    }

    fn post(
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
            topic: narrow(topic),
            tracked,
            number,
            taken_up: 0,
            popularity: 0.0,
        });
        if let Some(opinions) = &mut self.opinions {
            let stance = tracked.and_then(|place| self.plan.posts[usize::from(place)].stance);
            opinions.note_post(author, topic, stance);
        }
        if let Some(text) = self.note_words(author, text) {
            self.words.insert(post, text);
        }
        self.deeds[author as usize].posted += 1;
        post
    }

    /// What somebody posts or passes on reaches their followers.
    fn spread(&mut self, by: u32, post: u32, at_ms: u64) {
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

    /// One follows another from now on, or no longer.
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
        self.note(at_ms, kind, Some(follower), Some(followed), None);
        true
    }

    /// Nobody sees what an account posts and passes on.
    pub(super) fn mute(&mut self, account: u32, at_ms: u64) {
        self.muted.resize(self.deeds.len(), false);
        self.muted[account as usize] = true;
        self.note(at_ms, CrowdEventKind::Mute, Some(account), None, None);
    }

    /// Nobody sees a post any more.
    pub(super) fn hide(&mut self, place: usize) {
        self.watched[place].hidden = true;
    }

    /// From now on a repost of one post, or of any, only comes about this often.
    pub(super) fn slow(&mut self, place: Option<usize>, chance: f64) {
        match place {
            Some(place) => self.watched[place].passes = chance,
            None => self.passes = chance,
        }
    }

    /// Keeps an event.
    pub(super) fn note(
        &mut self,
        at_ms: u64,
        kind: CrowdEventKind,
        account: Option<u32>,
        other: Option<u32>,
        about: Option<u32>,
    ) {
        self.events.push(CrowdEvent {
            at_ms,
            kind,
            account,
            other,
            about,
        });
    }

    /// Whether what a trigger waits for has come about.
    pub(super) fn meets(&self, when: &CrowdTrigger) -> bool {
        let is_far = when.post.is_none_or(|post| {
            let fate = &self.fates[post];
            fate.cascade.scale() > when.passed_on
                && fate.reached >= when.reached
                && fate.likes >= when.likes
                && fate.cascade.depth() >= when.depth
        });
        let mean = || self.opinions.as_ref().map_or(0.0, Opinions::mean);
        is_far
            && when.opinion_above.is_none_or(|least| mean() > least)
            && when.opinion_below.is_none_or(|most| mean() < most)
    }

    /// The opinions of everybody, and of each group where there are several.
    pub(super) fn climate(&self, at_ms: u64) -> Vec<OpinionSample> {
        let measure = |opinions: &Opinions| {
            opinions.measure(at_ms, &self.people.groups, self.plan.groups.len())
        };
        self.opinions.as_ref().map(measure).unwrap_or_default()
    }

    /// How far each post is that is followed.
    pub(super) fn measure(&self, at_ms: u64, into: &mut Vec<ReachSample>) {
        for (post, fate) in self.fates.iter().enumerate() {
            if fate.author.is_none() {
                continue;
            }
            let cascade = &fate.cascade;
            into.push(ReachSample {
                at_ms,
                post,
                reached: fate.reached,
                corrected: fate.corrected,
                likes: fate.likes,
                replies: fate.replies,
                scale: cascade.scale(),
                depth: cascade.depth(),
                breadth: cascade.breadth(),
                virality: cascade.virality(),
                levels: cascade.levels().to_vec(),
            });
        }
    }
}

/// There are at most a few thousand of what is counted so.
fn narrow(place: usize) -> u16 {
    u16::try_from(place).unwrap_or(u16::MAX)
}
