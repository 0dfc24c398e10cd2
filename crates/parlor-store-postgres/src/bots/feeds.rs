//! Public posts.

use crate::connection::TimedConnection;
use crate::core::step::EarlierWrites;
use crate::decode::{decode, decode_at};
use crate::parameter::{bind, query};
use crate::row::{count, first, message_columns, slug, stored_enum};
use crate::store::PostgresStore;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::steps::feed::{NewPost, Post, PostKind, feed_id};
use parlor_model::{ConversationStatus, Message, MessageId, Slug};
use parlor_ports::feeds::{FeedCounts, Feeds, PostFilter, PostResult, Words};
use parlor_ports::page::{Cursor, Page};
use parlor_ports::{PortError, PortResult};
use sqlx::postgres::PgRow;
use sqlx::{Error, Row};
use uuid::Uuid;

/// Attempts at a post, which restarts if another process opened the same feed first.
const TRIES_MAX: usize = 5;

/// Serializes posts to a feed, even before the feed exists.
const LOCK_SQL: &str = "SELECT pg_advisory_xact_lock(hashtextextended($1::text, 20))";
const EXISTS_SQL: &str = "SELECT EXISTS (SELECT 1 FROM posts WHERE id = $1)";
/// Locks the feed, so that it can't be closed before the post is added.
const FEED_SQL: &str =
    "SELECT exchanges, status FROM conversations WHERE id = $1 FOR NO KEY UPDATE";
const INSERT_SQL: &str = "
INSERT INTO posts (id, world, author, feed, position, created_at, kind, about)
VALUES ($1, $2, $3, $4, $5, $6, $7, $8)";
const COUNT_REPLY_SQL: &str = "UPDATE posts SET replies = replies + 1 WHERE id = $1";
const COUNT_REPOST_SQL: &str = "UPDATE posts SET reposts = reposts + 1 WHERE id = $1";
/// $1 post, $2 world, $3 who, $4 now.
const LIKE_SQL: &str = "
WITH liked AS (
    INSERT INTO post_likes (post, who, liked_at)
    SELECT id, $3, $4 FROM posts WHERE id = $1 AND world = $2
    ON CONFLICT (post, who) DO NOTHING RETURNING post
)
UPDATE posts p SET likes = p.likes + 1 FROM liked WHERE p.id = liked.post";
const STANDING_SQL: &str = "
SELECT (SELECT count(*) FROM follows WHERE world = $1 AND who = $2),
    (SELECT count(*) FROM follows WHERE world = $1 AND whom = $2),
    coalesce((SELECT exchanges FROM conversations WHERE id = $3), 0)";
/// Selects the posts before joining. Otherwise the planner, which assumes the columns of a message's key are
/// independent, would join all rows.
const WORDS_SQL: &str = "
SELECT p.author, m.body FROM (
    SELECT author, feed, position, created_at FROM posts
    WHERE world = $1 AND created_at >= $2 AND created_at < $3 AND kind <> 'repost'
    ORDER BY created_at DESC LIMIT $4
) p JOIN messages m ON m.conversation_id = p.feed AND m.position = p.position
    AND m.created_at = p.created_at
ORDER BY p.created_at DESC";

/// Posts with their messages; a repost shows the original's counts. Like [`WORDS_SQL`], it selects before joining.
macro_rules! posts {
    ($which:literal) => {
        concat!(
            "SELECT p.seq, p.author, p.kind, p.about,
                coalesce(o.likes, 0), coalesce(o.replies, 0), coalesce(o.reposts, 0), ",
            message_columns!(),
            " FROM (SELECT * FROM posts WHERE ",
            $which,
            ") p
            JOIN messages m ON m.conversation_id = p.feed AND m.position = p.position
                AND m.created_at = p.created_at
            LEFT JOIN posts o ON o.id = CASE p.kind WHEN 'repost' THEN p.about ELSE p.id END
            ORDER BY p.seq DESC"
        )
    };
}
/// The column of a `posts!` query at which the message begins.
const POST_MESSAGE_COLUMN: usize = 7;

const FIND_SQL: &str = posts!("world = $1 AND id = $2 LIMIT 1");
/// $1 world, $2 before, $3 limit, here and in the queries below.
const ALL_SQL: &str = posts!("world = $1 AND seq < $2 ORDER BY seq DESC LIMIT $3");
const BY_AUTHOR_SQL: &str =
    posts!("world = $1 AND seq < $2 AND author = $4 ORDER BY seq DESC LIMIT $3");
const REPLIES_SQL: &str = posts!(
    "world = $1 AND seq < $2 AND about = $4 AND kind = 'reply'
    ORDER BY seq DESC LIMIT $3"
);
/// Looks up the latest post of each followed author. The $3rd newest of those, if any, is the `oldest` post that can
/// be on the page. This keeps reads small however many authors are followed.
const FOLLOWED_SQL: &str = posts!(
    "world = $1 AND seq = ANY (ARRAY(
        WITH followed AS MATERIALIZED (
            SELECT f.whom, (SELECT max(q.seq) FROM posts q
                WHERE q.world = $1 AND q.author = f.whom AND q.seq < $2) AS latest
            FROM follows f WHERE f.world = $1 AND f.who = $4
        ), oldest AS MATERIALIZED (
            SELECT coalesce((SELECT latest FROM followed WHERE latest IS NOT NULL
                ORDER BY latest DESC OFFSET $3 - 1 LIMIT 1), 0) AS seq
        )
        SELECT post.seq FROM oldest, followed CROSS JOIN LATERAL (
            SELECT q.seq FROM posts q
            WHERE q.world = $1 AND q.author = followed.whom AND q.seq < $2 AND q.seq >= oldest.seq
            ORDER BY q.seq DESC LIMIT $3
        ) post
        WHERE followed.latest >= oldest.seq ORDER BY post.seq DESC LIMIT $3
    )) LIMIT $3"
);

#[async_trait]
impl Feeds for PostgresStore {
    async fn put_post(&self, post: NewPost) -> PortResult<PostResult> {
        const WHAT: &str = "can't post";
        self.renew_partitions().await;
        for _ in 0..TRIES_MAX {
            let mut transaction = self.begin(WHAT).await?;
            let posts_on_feed = match insert_post(&mut transaction, &post).await {
                Ok(PostInsertion::Inserted { posts_on_feed }) => posts_on_feed,
                Ok(PostInsertion::Skipped(result)) => {
                    self.roll_back(WHAT, transaction).await?;
                    return Ok(result);
                }
                Err(error) => return Err(self.failed(WHAT, &error)),
            };

            let steps = post.effects(posts_on_feed);
            let outcomes = self
                .write_and_commit(transaction, &steps, EarlierWrites::Present)
                .await?;
            if outcomes.is_some() {
                self.announce_commit();
                return Ok(PostResult::Posted);
            }
        }

        let reason = "other processes keep opening the same feed";
        Err(PortError::retryable(WHAT, reason))
    }

    async fn find_post(&self, world: &Slug, id: MessageId) -> PortResult<Option<Post>> {
        let find = query!(FIND_SQL, world, id);
        self.row("can't find a post", find, read_post).await
    }

    async fn posts(
        &self,
        world: &Slug,
        which: &PostFilter,
        after: Option<Cursor>,
        limit: u32,
    ) -> PortResult<Page<Post>> {
        let before = after.map_or(i64::MAX, |cursor| cursor.major);
        // One extra row shows whether there is another page.
        let page = |sql: &'static str| query!(sql, world, before, i64::from(limit) + 1);
        let query = match which {
            PostFilter::All => page(ALL_SQL),
            PostFilter::ByAuthor(name) => bind!(page(BY_AUTHOR_SQL), name),
            PostFilter::FollowedBy(name) => bind!(page(FOLLOWED_SQL), name),
            PostFilter::RepliesTo(id) => bind!(page(REPLIES_SQL), *id),
        };
        let posts = self
            .rows("can't list posts", query, |row| {
                let major = row.try_get(0)?;
                Ok((Cursor { major, minor: 0 }, read_post(row)?))
            })
            .await?;
        Ok(Page::of_items(posts, limit))
    }

    async fn posted_words(
        &self,
        world: &Slug,
        from: DateTime<Utc>,
        until: DateTime<Utc>,
        limit: u32,
    ) -> PortResult<Vec<Words>> {
        let list = query!(WORDS_SQL, world, from, until, limit);
        self.rows("can't read what was posted", list, decode).await
    }

    async fn like_post(
        &self,
        world: &Slug,
        who: &Slug,
        post: MessageId,
        now: DateTime<Utc>,
    ) -> PortResult<bool> {
        let like = query!(LIKE_SQL, post, world, who, now);
        self.changes_a_row("can't like a post", like).await
    }

    async fn standing(&self, world: &Slug, name: &Slug) -> PortResult<FeedCounts> {
        let find = query!(STANDING_SQL, world, name, feed_id(world, name));
        self.one_row("can't count somebody's posts and followers", find, decode)
            .await
    }
}

enum PostInsertion {
    /// `posts_on_feed` counts the earlier posts, and is `None` if the feed doesn't exist yet.
    Inserted { posts_on_feed: Option<u32> },
    /// Nothing was written, for this reason.
    Skipped(PostResult),
}

/// Writes everything for a post except its message.
async fn insert_post(
    connection: &mut TimedConnection,
    post: &NewPost,
) -> Result<PostInsertion, Error> {
    let id = post.message.id.0;
    let feed = post.feed.id.0;
    connection.run(query!(LOCK_SQL, feed.to_string())).await?;
    let exists: bool = connection.one_row(query!(EXISTS_SQL, id), first).await?;
    if exists {
        return Ok(PostInsertion::Skipped(PostResult::Duplicate));
    }

    let feed_state: Option<(i64, String)> = connection.row(query!(FEED_SQL, feed), decode).await?;
    let posts_on_feed = match feed_state {
        Some((_, status)) if matches!(stored_enum(&status)?, ConversationStatus::Closed) => {
            return Ok(PostInsertion::Skipped(PostResult::Closed));
        }
        Some((exchanges, _)) => Some(count(exchanges)?),
        None => None,
    };

    let insert = query!(
        INSERT_SQL,
        id,
        &post.feed.world,
        &post.author,
        feed,
        i64::from(posts_on_feed.unwrap_or(0)) + 1,
        post.message.created_at,
        post.kind,
        post.target,
    );
    connection.run(insert).await?;

    let count_sql = match post.kind {
        PostKind::Post => return Ok(PostInsertion::Inserted { posts_on_feed }),
        PostKind::Reply => COUNT_REPLY_SQL,
        PostKind::Repost => COUNT_REPOST_SQL,
    };
    connection.run(query!(count_sql, post.target)).await?;
    Ok(PostInsertion::Inserted { posts_on_feed })
}

fn read_post(row: &PgRow) -> Result<Post, Error> {
    Ok(Post {
        author: slug(row.try_get(1)?)?,
        kind: stored_enum(row.try_get(2)?)?,
        target: row.try_get::<Option<Uuid>, _>(3)?.map(MessageId),
        likes: count(row.try_get(4)?)?,
        replies: count(row.try_get(5)?)?,
        reposts: count(row.try_get(6)?)?,
        message: decode_at::<Message>(row, POST_MESSAGE_COLUMN)?.into(),
    })
}
