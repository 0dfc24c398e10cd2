//! Public posts.

use crate::codec::{self, CONTEXT, CONTEXT_COLUMNS, MESSAGE, MESSAGE_COLUMNS};
use crate::core::commit::{self, EncodedStep};
use crate::core::conversations::{limit_plus_one, page};
use crate::decode::decode;
use crate::fault::Result;
use crate::parameter::params;
use crate::statements::Statements;
use crate::store::SqliteStore;
use crate::writer::Tx;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::steps::feed::{NewPost, Post, PostKind, feed_id};
use parlor_model::{MessageId, Slug};
use parlor_ports::PortResult;
use parlor_ports::feeds::{
    FOLLOWING_MAX, FeedCounts, Feeds, FollowStore, PostFilter, PostResult, Words,
};
use parlor_ports::page::{Cursor, Page};
use rusqlite::Row;
use rusqlite::types::Value;

/// `posts.kind` of a repost.
const REPOST: i64 = 2;

const EXISTS: &str = "SELECT 1 FROM posts WHERE id = ?1";
const FEED: &str = "SELECT exchanges, status FROM conversations WHERE id = ?1";
/// A post shares the `seq` of its message, which has just been added to the feed ?1.
const INSERT: &str = "INSERT INTO posts (seq, id, world, author, kind, about, at)
     VALUES ((SELECT max(seq) FROM messages
              WHERE conversation = (SELECT seq FROM conversations WHERE id = ?1)),
             ?2, ?3, ?4, ?5, ?6, ?7)";
const COUNT_REPLY: &str = "UPDATE posts SET replies = replies + 1 WHERE id = ?1";
const COUNT_REPOST: &str = "UPDATE posts SET reposts = reposts + 1 WHERE id = ?1";
const LIKE: &str = "INSERT INTO post_likes (post, who, at)
     SELECT id, ?3, ?4 FROM posts
     WHERE id = ?1 AND world = (SELECT id FROM worlds WHERE name = ?2)
     ON CONFLICT (post, who) DO NOTHING";
const COUNT_LIKE: &str = "UPDATE posts SET likes = likes + 1 WHERE id = ?1";
/// How many others ?2 follows, how many follow ?2, and how many posts its feed ?3 has.
const STANDING: &str = "SELECT
     (SELECT count(*) FROM follows WHERE world = w.id AND who = ?2),
     (SELECT count(*) FROM follows WHERE world = w.id AND whom = ?2),
     ifnull((SELECT exchanges FROM conversations WHERE id = ?3), 0)
     FROM worlds AS w WHERE w.name = ?1";
/// The authors and texts of the posts from ?2 up to ?3, without reposts (kind 2).
pub(crate) const WORDS: &str = "SELECT p.author, m.text FROM posts AS p
     CROSS JOIN messages AS m ON m.seq = p.seq
     WHERE p.world = (SELECT id FROM worlds WHERE name = ?1) AND p.at >= ?2 AND p.at < ?3
       AND p.kind <> 2
     ORDER BY p.at DESC LIMIT ?4";

/// The query for the posts matching `which`, a condition on `p`. A repost shows the counts of its original `o`.
fn posts_where(which: &str) -> String {
    format!(
        "SELECT {MESSAGE}, {CONTEXT}, p.author, p.kind, p.about,
            ifnull(o.likes, 0), ifnull(o.replies, 0), ifnull(o.reposts, 0)
         FROM posts AS p
         CROSS JOIN messages AS m ON m.seq = p.seq
         CROSS JOIN conversations AS c ON c.seq = m.conversation
         LEFT JOIN posts AS o ON o.id = iif(p.kind = {REPOST}, p.about, p.id)
         WHERE {which}"
    )
}

/// The query for one post.
pub(crate) fn find_query() -> String {
    posts_where("p.id = ?2 AND +p.world = (SELECT id FROM worlds WHERE name = ?1)")
}

/// Lists up to ?3 posts before the `seq` ?2; ?4 is the filter's argument. `?4 IS NULL` only gives every variant four
/// parameters. The `+` keeps SQLite from using the index on the world, so that it uses the one on replies (kind 1).
pub(crate) fn posts_query(filter: &PostFilter) -> String {
    let condition = match filter {
        PostFilter::All => {
            "p.world = (SELECT id FROM worlds WHERE name = ?1) AND p.seq < ?2 AND ?4 IS NULL"
        }
        PostFilter::ByAuthor(_) => {
            "p.world = (SELECT id FROM worlds WHERE name = ?1) AND p.author = ?4 AND p.seq < ?2"
        }
        PostFilter::RepliesTo(_) => {
            "p.about = ?4 AND p.kind = 1 AND p.seq < ?2
             AND +p.world = (SELECT id FROM worlds WHERE name = ?1)"
        }
        // Read each followed author's latest posts by index, then keep the latest of those.
        PostFilter::FollowedBy(_) => {
            "p.seq IN (
                SELECT q.seq FROM follows AS f CROSS JOIN posts AS q ON q.seq IN (
                    SELECT seq FROM posts WHERE world = f.world AND author = f.whom AND seq < ?2
                    ORDER BY seq DESC LIMIT ?3)
                WHERE f.world = (SELECT id FROM worlds WHERE name = ?1) AND f.who = ?4
                ORDER BY q.seq DESC LIMIT ?3)"
        }
    };
    format!("{} ORDER BY p.seq DESC LIMIT ?3", posts_where(condition))
}

#[async_trait]
impl Feeds for SqliteStore {
    async fn put_post(&self, post: NewPost) -> PortResult<PostResult> {
        if let Some(ephemeral) = &self.ephemeral {
            return Ok(ephemeral.put_post(post));
        }
        self.write("post", move |tx| store_post(tx, &post)).await
    }

    async fn find_post(&self, world: &Slug, id: MessageId) -> PortResult<Option<Post>> {
        if let Some(ephemeral) = &self.ephemeral {
            return Ok(ephemeral.find_post(world, id));
        }
        let world = world.clone();
        self.read("find a post", move |conn| {
            conn.row(&find_query(), params![world, id], read_post)
        })
        .await
    }

    async fn posts(
        &self,
        world: &Slug,
        filter: &PostFilter,
        after: Option<Cursor>,
        limit: u32,
    ) -> PortResult<Page<Post>> {
        if let Some(ephemeral) = &self.ephemeral {
            let followed = match filter {
                PostFilter::FollowedBy(who) => self.ties(world, who, FOLLOWING_MAX).await?.follows,
                _ => Vec::new(),
            };
            return Ok(ephemeral.posts(world, filter, &followed, after, limit));
        }
        let world = world.clone();
        let sql = posts_query(filter);
        let filter_argument: Value = match filter {
            PostFilter::All => Value::Null,
            PostFilter::ByAuthor(name) | PostFilter::FollowedBy(name) => {
                name.as_str().to_owned().into()
            }
            PostFilter::RepliesTo(id) => id.0.as_bytes().to_vec().into(),
        };
        let before = after.map_or(i64::MAX, |cursor| cursor.major);
        self.read("list posts", move |conn| {
            let values = params![world, before, limit_plus_one(limit), filter_argument];
            page(conn, &sql, values, limit, read_post)
        })
        .await
    }

    async fn posted_words(
        &self,
        world: &Slug,
        from: DateTime<Utc>,
        until: DateTime<Utc>,
        limit: u32,
    ) -> PortResult<Vec<Words>> {
        if let Some(ephemeral) = &self.ephemeral {
            return Ok(ephemeral.posted_words(world, from, until, limit));
        }
        let world = world.clone();
        self.read("read what was posted", move |conn| {
            conn.rows(WORDS, params![world, from, until, limit], decode)
        })
        .await
    }

    async fn like_post(
        &self,
        world: &Slug,
        who: &Slug,
        post: MessageId,
        now: DateTime<Utc>,
    ) -> PortResult<bool> {
        if let Some(ephemeral) = &self.ephemeral {
            return Ok(ephemeral.like_post(world, who, post));
        }
        let world = world.clone();
        let who = who.clone();
        self.write("like a post", move |tx| {
            let is_new_like = tx.run(LIKE, params![post, world, who, now])? > 0;
            if is_new_like {
                tx.run(COUNT_LIKE, params![post])?;
            }
            Ok(is_new_like)
        })
        .await
    }

    async fn standing(&self, world: &Slug, name: &Slug) -> PortResult<FeedCounts> {
        let stored_counts = self.read("count somebody's posts and followers", {
            let world = world.clone();
            let name = name.clone();
            move |conn| {
                conn.row(
                    STANDING,
                    params![world, name, feed_id(&world, &name)],
                    decode,
                )
            }
        });
        let mut counts: FeedCounts = stored_counts.await?.unwrap_or_default();
        if let Some(ephemeral) = &self.ephemeral {
            counts.posts = ephemeral.posts_count(world, name);
        }
        Ok(counts)
    }
}

/// Stores a post as a message of its author's feed, and counts it on the post that it replies to or reposts.
fn store_post(tx: &mut Tx<'_>, post: &NewPost) -> Result<PostResult> {
    let id = post.message.id;
    let feed = post.feed.id;
    if tx.exists(EXISTS, params![id])? {
        return Ok(PostResult::Duplicate);
    }
    let feed_state: Option<(u32, i64)> = tx.row(FEED, params![feed], decode)?;
    if feed_state.is_some_and(|(_, status)| status == codec::CLOSED) {
        return Ok(PostResult::Closed);
    }

    let effects = post.effects(feed_state.map(|(post_count, _)| post_count));
    let steps: Result<Vec<_>> = effects.iter().map(EncodedStep::encode).collect();
    commit::commit(tx, &steps?)?;

    let world = tx.world(post.feed.world.as_str())?;
    let at = post.message.created_at;
    let values = params![feed, id, world, post.author, post.kind, post.target, at];
    tx.run(INSERT, values)?;

    let count_statement = match post.kind {
        PostKind::Post => return Ok(PostResult::Posted),
        PostKind::Reply => COUNT_REPLY,
        PostKind::Repost => COUNT_REPOST,
    };
    tx.run(count_statement, params![post.target])?;
    Ok(PostResult::Posted)
}

/// Reads a row of [`posts_where`].
fn read_post(row: &Row<'_>) -> rusqlite::Result<Post> {
    let at = MESSAGE_COLUMNS + CONTEXT_COLUMNS;
    Ok(Post {
        message: codec::message_with_context(row)?.into(),
        author: codec::slug(row, at)?,
        kind: codec::variant(row, at + 1)?,
        target: codec::optional_uuid(row, at + 2)?.map(MessageId),
        likes: row.get(at + 3)?,
        replies: row.get(at + 4)?,
        reposts: row.get(at + 5)?,
    })
}
