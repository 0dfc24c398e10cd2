//! Who follows whom.

use crate::database::Database;
use crate::parameter::{WorldKey, each};
use crate::query::query;
use crate::statement::statements;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::Slug;
use parlor_ports::PortResult;
use parlor_ports::feeds::{FOLLOWING_MAX, FollowStore, Ties};

statements! {
    /// Changes no row if $2 already follows $3, or already follows the maximum of $5 others.
    FOLLOW = "INSERT INTO follows (world, who, whom, since)
        SELECT $1, $2, $3, $4 WHERE (SELECT count(*) FROM follows WHERE world = $1 AND who = $2) < $5
        ON CONFLICT (world, who, whom) DO NOTHING";
    UNFOLLOW = "DELETE FROM follows WHERE world = $1 AND who = $2 AND whom = $3";
    FOLLOWED_AMONG = "SELECT whom FROM follows WHERE world = $1 AND who = $2 AND whom = ANY ($3)";
    FOLLOWED = "SELECT whom FROM follows WHERE world = $1 AND who = $2 ORDER BY since DESC, whom LIMIT $3";
    FOLLOWERS = "SELECT who FROM follows WHERE world = $1 AND whom = $2 ORDER BY since DESC, who LIMIT $3";
}

#[async_trait]
impl FollowStore for dyn Database {
    async fn set_follows(
        &self,
        world: &Slug,
        who: &Slug,
        whom: &Slug,
        follows: bool,
        now: DateTime<Utc>,
    ) -> PortResult<bool> {
        let change = if follows {
            query!(FOLLOW, WorldKey(world), who, whom, now, FOLLOWING_MAX)
        } else {
            query!(UNFOLLOW, WorldKey(world), who, whom)
        };
        self.changed_any_row("change who follows whom", change)
            .await
    }

    async fn follows(&self, world: &Slug, who: &Slug, whom: &[Slug]) -> PortResult<Vec<Slug>> {
        let list = query!(FOLLOWED_AMONG, WorldKey(world), who, each(whom));
        self.rows("read who follows whom", list).await
    }

    async fn ties(&self, world: &Slug, name: &Slug, limit: u32) -> PortResult<Ties> {
        const DOING: &str = "list somebody's follows and followers";
        let followed = query!(FOLLOWED, WorldKey(world), name, limit);
        let followers = query!(FOLLOWERS, WorldKey(world), name, limit);
        Ok(Ties {
            follows: self.rows(DOING, followed).await?,
            followed_by: self.rows(DOING, followers).await?,
        })
    }
}
