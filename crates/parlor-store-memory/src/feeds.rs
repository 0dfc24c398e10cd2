//! The latest public posts. Follows are stored in the database.

use super::conversations::SharedLine;
use super::read::{cursor, position};
use super::{EphemeralState, EphemeralStore, WorldId};
use chrono::{DateTime, Utc};
use parlor_model::steps::feed::{NewPost, Post, PostKind};
use parlor_model::{MessageId, Slug};
use parlor_ports::feeds::{PostFilter, PostResult, Words};
use parlor_ports::page::{Cursor, Page};
use std::collections::{BTreeMap, HashMap, HashSet, VecDeque};
use std::sync::Arc;

/// Maximum number of posts kept; the oldest are dropped.
const POSTS_MAX: usize = 100_000;

struct EphemeralPost {
    line: Arc<SharedLine>,
    world: WorldId,
    author: Slug,
    kind: PostKind,
    /// The post that this one replies to or reposts.
    about: Option<MessageId>,
    likes: HashSet<Slug>,
    replies: u32,
    reposts: u32,
}

/// All posts, by their position in the log of changes.
#[derive(Default)]
pub(crate) struct EphemeralPosts {
    posts: BTreeMap<u64, EphemeralPost>,
    by_id: HashMap<MessageId, u64>,
    /// The positions of each author's posts, oldest first.
    by_author: HashMap<(WorldId, Slug), VecDeque<u64>>,
}

impl EphemeralPosts {
    fn get(&self, id: MessageId) -> Option<&EphemeralPost> {
        self.posts.get(self.by_id.get(&id)?)
    }

    fn get_mut(&mut self, id: MessageId) -> Option<&mut EphemeralPost> {
        self.posts.get_mut(self.by_id.get(&id)?)
    }

    fn add_post(&mut self, new: EphemeralPost) {
        match (new.kind, new.about.and_then(|about| self.get_mut(about))) {
            (PostKind::Reply, Some(about)) => about.replies += 1,
            (PostKind::Repost, Some(about)) => about.reposts += 1,
            _ => {}
        }

        let seq = new.line.seq;
        self.by_id.insert(new.line.message.id, seq);
        let author_posts = self.by_author.entry((new.world, new.author.clone()));
        author_posts.or_default().push_back(seq);
        self.posts.insert(seq, new);
        if self.posts.len() > POSTS_MAX {
            self.evict_oldest();
        }
    }

    fn evict_oldest(&mut self) {
        let Some((_, oldest)) = self.posts.pop_first() else {
            return;
        };
        self.by_id.remove(&oldest.line.message.id);
        let author = (oldest.world, oldest.author);
        if let Some(author_posts) = self.by_author.get_mut(&author) {
            author_posts.pop_front();
            if author_posts.is_empty() {
                self.by_author.remove(&author);
            }
        }
    }

    /// Positions of an author's posts before `before`, newest first.
    fn positions_by_author(
        &self,
        world: WorldId,
        author: &Slug,
        before: u64,
    ) -> impl Iterator<Item = u64> {
        self.by_author
            .get(&(world, author.clone()))
            .into_iter()
            .flatten()
            .rev()
            .copied()
            .skip_while(move |seq| *seq >= before)
    }
}

/// The counterparts of [`parlor_ports::feeds::Feeds`].
impl EphemeralStore {
    pub fn put_post(&self, post: NewPost) -> PostResult {
        let now = self.clock.now();
        self.change(|state| {
            if state.feeds.by_id.contains_key(&post.message.id) {
                return PostResult::Duplicate;
            }
            let feed = state
                .conversations
                .get(post.feed.id)
                .map(|entry| &entry.conversation);
            if feed.is_some_and(|feed| !feed.is_active()) {
                return PostResult::Closed;
            }
            for step in post.effects(feed.map(|feed| feed.exchanges)) {
                state.write_step(&step, now);
            }
            state.add_post(post);
            state.conversations.evict_to_limits();
            PostResult::Posted
        })
    }

    pub fn find_post(&self, world: &Slug, id: MessageId) -> Option<Post> {
        let state = self.state.lock();
        let stored = state.feeds.get(id)?;
        if state.find_world(world) != Some(stored.world) {
            return None;
        }
        Some(state.to_post(stored))
    }

    /// A page of the world's posts that match `filter`, newest first. For [`PostFilter::FollowedBy`], `followed` lists
    /// the authors that the timeline's owner follows.
    pub fn posts(
        &self,
        world: &Slug,
        filter: &PostFilter,
        followed: &[Slug],
        after: Option<Cursor>,
        limit: u32,
    ) -> Page<Post> {
        let state = self.state.lock();
        let before = position(after);
        // One post more than the limit shows whether there is a next page.
        let limit_plus_one = (limit as usize).saturating_add(1);
        let Some(world) = state.find_world(world) else {
            return Page::empty();
        };

        let feeds = &state.feeds;
        let in_world = feeds
            .posts
            .range(..before)
            .rev()
            .filter(|(_, post)| post.world == world);
        let positions: Vec<u64> = match filter {
            PostFilter::All => in_world.map(|(seq, _)| *seq).take(limit_plus_one).collect(),
            PostFilter::ByAuthor(author) => feeds
                .positions_by_author(world, author, before)
                .take(limit_plus_one)
                .collect(),
            PostFilter::RepliesTo(id) => in_world
                .filter(|(_, post)| post.kind == PostKind::Reply && post.about.as_ref() == Some(id))
                .map(|(seq, _)| *seq)
                .take(limit_plus_one)
                .collect(),
            PostFilter::FollowedBy(_) => {
                let mut latest: Vec<_> = followed
                    .iter()
                    .flat_map(|author| {
                        feeds
                            .positions_by_author(world, author, before)
                            .take(limit_plus_one)
                    })
                    .collect();
                latest.sort_unstable_by(|a, b| b.cmp(a));
                latest
            }
        };

        let posts = positions
            .iter()
            .take(limit_plus_one)
            .filter_map(|seq| Some((cursor(*seq), state.to_post(feeds.posts.get(seq)?))));
        Page::of_items(posts.collect(), limit)
    }

    /// The authors and texts of up to `limit` posts made in `from..until`, newest first. Reposts are left out.
    pub fn posted_words(
        &self,
        world: &Slug,
        from: DateTime<Utc>,
        until: DateTime<Utc>,
        limit: u32,
    ) -> Vec<Words> {
        let state = self.state.lock();
        let world = state.find_world(world);
        state
            .feeds
            .posts
            .values()
            .rev()
            .filter(|post| {
                let at = post.line.message.created_at;
                Some(post.world) == world
                    && post.kind != PostKind::Repost
                    && from <= at
                    && at < until
            })
            .map(|post| (post.author.clone(), post.line.message.text.clone()))
            .take(limit as usize)
            .collect()
    }

    /// Returns false if the world has no such post, or `who` has liked it before.
    pub fn like_post(&self, world: &Slug, who: &Slug, post: MessageId) -> bool {
        let mut state = self.state.lock();
        let world = state.find_world(world);
        match state.feeds.get_mut(post) {
            Some(stored) if Some(stored.world) == world => stored.likes.insert(who.clone()),
            _ => false,
        }
    }

    /// The number of posts on an author's feed.
    pub fn posts_count(&self, world: &Slug, author: &Slug) -> u32 {
        let state = self.state.lock();
        state
            .find_world(world)
            .and_then(|world| state.feeds.by_author.get(&(world, author.clone())))
            .map_or(0, |positions| saturating_u32(positions.len()))
    }
}

impl EphemeralState {
    /// Remembers a post whose message was just written.
    fn add_post(&mut self, post: NewPost) {
        let Some(entry) = self.conversations.get(post.feed.id) else {
            return;
        };
        let Some(line) = entry.lines.back().cloned() else {
            return;
        };
        let world = entry.world;
        self.feeds.add_post(EphemeralPost {
            line,
            world,
            author: post.author,
            kind: post.kind,
            about: post.target,
            likes: HashSet::new(),
            replies: 0,
            reposts: 0,
        });
    }

    /// Converts a stored post for callers. A repost shows the counts of the original.
    fn to_post(&self, stored: &EphemeralPost) -> Post {
        let original = match (stored.kind, stored.about) {
            (PostKind::Repost, Some(original)) => self.feeds.get(original),
            _ => None,
        };
        let source_of_counts = original.unwrap_or(stored);
        Post {
            author: stored.author.clone(),
            message: stored.line.message.clone(),
            kind: stored.kind,
            target: stored.about,
            likes: saturating_u32(source_of_counts.likes.len()),
            replies: source_of_counts.replies,
            reposts: source_of_counts.reposts,
        }
    }
}

fn saturating_u32(count: usize) -> u32 {
    u32::try_from(count).unwrap_or(u32::MAX)
}
