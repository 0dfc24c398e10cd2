//! Reads a player's values, and stores the lines that change them.

use super::parts::TalkParts;
use chrono::{DateTime, Utc};
use parlor_model::talks::plot::{PlayerValues, PlaythroughChange, ValueRules, ValuedLine};
use parlor_model::talks::talk::{Talk, TalkLine};
use parlor_model::{ConversationId, Slug};
use parlor_ports::PortResult;
use parlor_ports::playthroughs::WorldPlayer;
use parlor_ports::room_store::RoomCommit;
use parlor_ports::session_edits::LineReplacement;
use parlor_ports::value_writes::Bounded;
use parlor_services::talk::error::TalkResult;
use parlor_services::worlds::Worlds;
use uuid::Uuid;

/// The values that a world declares. A closed world has none, so no bound keeps anybody from deleting a line there.
pub(crate) fn rules_of(worlds: &Worlds, world: &Slug) -> ValueRules {
    worlds
        .get(world)
        .map_or_else(ValueRules::default, |world| world.plot.values.clone())
}

/// True if storing this line of a room makes or withdraws a change of values.
pub(crate) fn moves_values(room: ConversationId, line: &TalkLine) -> bool {
    ValuedLine::of(room, line).changes_values()
}

impl TalkParts {
    /// Reads a player's values from the store. Another answer may have changed them a moment ago, so no cache is asked.
    pub(crate) async fn player_values(
        &self,
        world: &Slug,
        owner: Uuid,
    ) -> PortResult<PlayerValues> {
        let world = world.clone();
        let player = WorldPlayer { owner, world };
        Ok(self.store().playthrough(&player).await?.values)
    }

    /// Records that a player has made a character speak at this time, after which they can't take back the answers that
    /// have changed their values. Nothing is stored for a player whose values have never changed.
    pub(crate) async fn record_play(
        &self,
        world: &Slug,
        owner: Uuid,
        at: DateTime<Utc>,
    ) -> PortResult<()> {
        if rules_of(self.worlds(), world).is_empty() {
            return Ok(());
        }
        let values = self.player_values(world, owner).await?;
        if values.is_empty() || values.has_played_after(at) {
            return Ok(());
        }

        let world = world.clone();
        let player = WorldPlayer { owner, world };
        // The change is refused only if the account is gone, and its values with it.
        self.store()
            .change_playthrough(&player, &PlaythroughChange::PlayOn(at))
            .await
            .map(drop)
    }

    /// Refuses a change of a line before any of its other effects are stored. The store checks the bounds again when
    /// it writes the line. Without `edited`, the line is to be regenerated.
    pub(crate) async fn check_values(
        &self,
        talk: &Talk,
        line: &TalkLine,
        edited: Option<&TalkLine>,
    ) -> TalkResult<()> {
        let has_changes = line
            .changes
            .plot
            .actions()
            .any(|action| action.change.is_some());
        if !has_changes {
            return Ok(());
        }
        let Some(owner) = line.account else {
            return Ok(());
        };

        let rules = rules_of(self.worlds(), &talk.world);
        let values = self.player_values(&talk.world, owner).await?;
        // Only the error matters, which says that a value would leave its bounds.
        match edited {
            Some(edited) => drop(values.after_lines([ValuedLine::of(talk.id, edited)], &rules)?),
            None => drop(values.before_line(ValuedLine::of(talk.id, line), &rules)?),
        }
        Ok(())
    }

    /// Replaces a line of a chat. Returns the copies in branches that changed with it, or `None` if the line has
    /// changed meanwhile. A deletion always checks the values, because a copy may change a value even if the line
    /// doesn't.
    pub(crate) async fn replace_line(
        &self,
        replacement: &LineReplacement,
        rules: &ValueRules,
    ) -> PortResult<Bounded<Option<Vec<LineReplacement>>>> {
        let line = &replacement.line;
        if line.changes.deleted
            || ValuedLine::new(replacement.session, line.at, &line.changes).changes_values()
        {
            return self.store().replace_with_values(replacement, rules).await;
        }
        self.store().replace_line(replacement).await.map(Ok)
    }

    /// Commits changed lines in rooms of one world. Returns false if another change came first.
    pub(crate) async fn commit_edits(&self, commits: Vec<RoomCommit>) -> TalkResult<bool> {
        let Some(first) = commits.first() else {
            return Ok(true);
        };
        let rules = rules_of(self.worlds(), &first.room.world);
        let committed = self
            .store()
            .commit_with_values(commits, Vec::new(), &rules)
            .await??;
        Ok(committed)
    }
}
