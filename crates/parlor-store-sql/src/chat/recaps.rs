//! The recaps of long talks. Triggers delete those that cover a line which is taken back.

use crate::database::Database;
use crate::decode_fields;
use crate::parameter::each;
use crate::query::query;
use crate::statement::statements;
use async_trait::async_trait;
use parlor_model::ConversationId;
use parlor_ports::PortResult;
use parlor_ports::recaps::{RECAPS_KEPT, RecapPoint, RecapStore, StoredRecap};

/// No talk ever has more recaps under way than this, so any further unfinished ones have failed.
const UNFINISHED_KEPT: u32 = 16;

decode_fields! {
    RecapPoint: talk, digest, outline, through;
    StoredRecap: through, text, is_corrected;
}

statements! {
    POINTS = "SELECT talk, digest, outline, through FROM story_summaries WHERE talk = ANY ($1) AND text <> ''";
    TEXT = "SELECT text FROM story_summaries WHERE talk = $1 AND digest = $2 AND text <> ''";
    SUMMARIES = "SELECT through, text, is_corrected FROM story_summaries WHERE talk = $1 AND text <> ''
        ORDER BY through, digest";
    /// Inserts a placeholder for a recap that is being written. An empty text marks it as unfinished.
    BEGIN = "INSERT INTO story_summaries (talk, digest, through, outline, text) SELECT $1, $2, $3, $4, ''
        WHERE EXISTS (SELECT 1 FROM sessions WHERE id = $1) OR EXISTS (SELECT 1 FROM rooms WHERE id = $1)
        ON CONFLICT (talk, digest) DO NOTHING";
    /// Keeps the $2 unfinished recaps that reach furthest.
    DROP_UNFINISHED = "DELETE FROM story_summaries WHERE talk = $1 AND digest IN
        (SELECT digest FROM story_summaries WHERE talk = $1 AND text = '' ORDER BY through DESC LIMIT ALL OFFSET $2)";
    /// Keeps the goal $2, and the $3 others that reach furthest.
    DROP_OLD = "DELETE FROM story_summaries WHERE talk = $1 AND digest IN
        (SELECT digest FROM story_summaries WHERE talk = $1 AND digest <> $2 ORDER BY through DESC LIMIT ALL OFFSET $3)";
    /// Stores the recap $3, but only if the placeholder of the goal $2 is still there. Taking back a line deletes it.
    KEEP = "INSERT INTO story_summaries (talk, digest, through, text, outline)
        SELECT talk, $3, $4, $5, $6 FROM story_summaries WHERE talk = $1 AND digest = $2 FOR KEY SHARE
        ON CONFLICT (talk, digest) DO UPDATE SET text = excluded.text";
    DROP_OUTDATED = "DELETE FROM story_summaries WHERE talk = $1 AND outline = $2 AND digest <> $3 AND text <> ''";
    CORRECT = "UPDATE story_summaries SET text = $3, is_corrected = true WHERE talk = $1 AND digest = $2";
    DROP_LATER = "DELETE FROM story_summaries WHERE talk = $1 AND through > $2";
}

#[async_trait]
impl RecapStore for dyn Database {
    async fn recap_points(&self, talks: &[ConversationId]) -> PortResult<Vec<RecapPoint>> {
        self.rows("list the summaries of a story", query!(POINTS, each(talks)))
            .await
    }

    async fn recap_text(&self, point: RecapPoint) -> PortResult<Option<String>> {
        let find = query!(TEXT, point.talk, point.digest);
        self.row("read the summary of a story", find).await
    }

    async fn recaps(&self, talk: ConversationId) -> PortResult<Vec<StoredRecap>> {
        self.rows("read the summaries of a story", query!(SUMMARIES, talk))
            .await
    }

    async fn begin_recap(&self, goal: RecapPoint) -> PortResult<()> {
        let queries = vec![
            query!(DROP_UNFINISHED, goal.talk, UNFINISHED_KEPT),
            query!(BEGIN, goal.talk, goal.digest, goal.through, goal.outline),
        ];
        self.execute_each("begin the summary of a story", queries)
            .await
    }

    async fn save_recap(
        &self,
        goal: RecapPoint,
        point: RecapPoint,
        text: &str,
    ) -> PortResult<bool> {
        let queries = vec![
            query!(DROP_OLD, goal.talk, goal.digest, RECAPS_KEPT - 1),
            query!(DROP_OUTDATED, goal.talk, point.outline, point.digest),
            query!(
                KEEP,
                goal.talk,
                goal.digest,
                point.digest,
                point.through,
                text,
                point.outline
            ),
        ];
        self.atomically("store the summary of a story", queries)
            .await
    }

    async fn correct_recap(&self, point: RecapPoint, text: &str) -> PortResult<()> {
        let RecapPoint {
            talk,
            digest,
            outline,
            through,
        } = point;
        let queries = vec![
            query!(DROP_LATER, talk, through),
            query!(BEGIN, talk, digest, through, outline),
            query!(CORRECT, talk, digest, text),
        ];
        self.atomically("correct the summary of a story", queries)
            .await
            .map(drop)
    }
}
