//! Stores lines together with what they do to their players' values.

use super::{LOCK_PLAYER, read_state, write_state};
use crate::chat::{rooms, session_edits, session_lines, whole_session};
use crate::database::Database;
use crate::error::SqlResult;
use crate::query::query;
use crate::statement::statements;
use crate::transaction::SqlTransaction;
use async_trait::async_trait;
use parlor_model::talks::plot::{ValueRules, ValuedLine};
use parlor_model::talks::talk::TalkMember;
use parlor_model::{ConversationId, Slug};
use parlor_ports::PortResult;
use parlor_ports::playthroughs::WorldPlayer;
use parlor_ports::room_store::RoomCommit;
use parlor_ports::session_edits::LineReplacement;
use parlor_ports::sessions::{AppendResult, NewLine};
use parlor_ports::value_writes::{Bounded, SetValuesResult, ValueSetting, ValueWrites};
use std::collections::BTreeMap;
use std::sync::Arc;
use uuid::Uuid;

statements! {
    PLAYER_OF_CHAT = "SELECT owner, world FROM sessions WHERE id = $1";
    LOCK_COUNT = "SELECT lines FROM sessions WHERE id = $1 FOR UPDATE";
    COUNT_LINE = "UPDATE sessions SET lines = $2, updated_at = greatest(updated_at, $3) WHERE id = $1";
    /// This savepoint has a name of its own, because the writes that it encloses use `SqlTransaction::savepoint`.
    SAVEPOINT = "SAVEPOINT before_lines";
    ROLL_BACK = "ROLLBACK TO before_lines";
}

#[async_trait]
impl ValueWrites for dyn Database {
    async fn append_with_values(
        &self,
        line: &NewLine,
        rules: &ValueRules,
    ) -> PortResult<Bounded<AppendResult>> {
        let new_line = line.clone();
        let rules = rules.clone();
        self.transaction("add a line that changes values", move |tx| async move {
            let Some(player) = lock_player_of(&tx, new_line.session).await? else {
                return Ok(Ok(AppendResult::NoSession));
            };
            let Some(line_count) = tx.row::<u32>(query!(LOCK_COUNT, new_line.session)).await?
            else {
                return Ok(Ok(AppendResult::NoSession));
            };
            let find = query!(session_lines::LINE, new_line.session, new_line.id);
            if let Some(stored_line) = tx.row(find).await? {
                return Ok(Ok(AppendResult::Duplicate(stored_line)));
            }

            let line = new_line.line(line_count + 1);
            let valued = ValuedLine::new(new_line.session, line.at, &line.changes);
            if let Err(violation) = apply_to_values(&tx, &player, vec![valued], &rules).await? {
                return Ok(Err(violation));
            }
            tx.run(whole_session::add_lines(
                new_line.session,
                std::slice::from_ref(&line),
            ))
            .await;
            tx.run(query!(COUNT_LINE, new_line.session, line.order, line.at))
                .await;
            Ok(Ok(AppendResult::Added(line, None)))
        })
        .await
    }

    async fn replace_with_values(
        &self,
        replacement: &LineReplacement,
        rules: &ValueRules,
    ) -> PortResult<Bounded<Option<Vec<LineReplacement>>>> {
        let replacement = replacement.clone();
        let rules = rules.clone();
        self.transaction("change a line and values", move |tx| async move {
            let Some(player) = lock_player_of(&tx, replacement.session).await? else {
                return Ok(Ok(None));
            };
            tx.run(query!(SAVEPOINT)).await;
            let Some(copies) = session_edits::replace_with_copies(&tx, &replacement).await? else {
                return Ok(Ok(None));
            };

            let lines = std::iter::once(&replacement)
                .chain(&copies)
                .map(|edit| ValuedLine::new(edit.session, edit.line.at, &edit.line.changes));
            if let Err(violation) = apply_to_values(&tx, &player, lines.collect(), &rules).await? {
                tx.run(query!(ROLL_BACK)).await;
                return Ok(Err(violation));
            }
            Ok(Ok(Some(copies)))
        })
        .await
    }

    async fn commit_with_values(
        &self,
        commits: Vec<RoomCommit>,
        members: Vec<TalkMember>,
        rules: &ValueRules,
    ) -> PortResult<Bounded<bool>> {
        let commits_and_members = Arc::new((commits, members));
        let rules = rules.clone();
        self.transaction("store rooms and values", move |tx| async move {
            let (commits, members) = &*commits_and_members;
            let by_player = valued_lines_by_player(commits);

            // Players are locked before their talks, as they are for saving and loading.
            for (owner, _) in by_player.keys() {
                tx.run(query!(LOCK_PLAYER, owner)).await;
            }
            tx.run(query!(SAVEPOINT)).await;
            if !rooms::commit_all(&tx, commits, members).await {
                return Ok(Ok(false));
            }

            for ((owner, world), lines) in by_player {
                let player = WorldPlayer { owner, world };
                if let Err(violation) = apply_to_values(&tx, &player, lines, &rules).await? {
                    tx.run(query!(ROLL_BACK)).await;
                    return Ok(Err(violation));
                }
            }
            Ok(Ok(true))
        })
        .await
    }

    async fn set_values(
        &self,
        player: &WorldPlayer,
        setting: &ValueSetting,
        rules: &ValueRules,
    ) -> PortResult<SetValuesResult> {
        let player = player.clone();
        let setting = setting.clone();
        let rules = rules.clone();
        self.transaction("set a player's values", move |tx| async move {
            if tx.run(query!(LOCK_PLAYER, player.owner)).await == 0 {
                return Ok(SetValuesResult::NoAccount);
            }

            let mut playthrough = read_state(&tx, &player).await?;
            let current_values = playthrough.values.current(&rules);
            let is_as_expected = setting
                .expected
                .iter()
                .all(|(name, value)| current_values.get(name) == Some(value));
            if !is_as_expected {
                return Ok(SetValuesResult::Unexpected(current_values));
            }

            for (name, value) in &setting.values {
                playthrough.values.set(name, *value);
            }
            let erases_old_state = false;
            write_state(&tx, &player, &playthrough, erases_old_state).await;
            Ok(SetValuesResult::Set(playthrough.values.current(&rules)))
        })
        .await
    }
}

/// The lines of `commits` that change values, by the account and the world of the player whose values they change.
fn valued_lines_by_player(commits: &[RoomCommit]) -> BTreeMap<(Uuid, Slug), Vec<ValuedLine<'_>>> {
    let mut by_player: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for RoomCommit { room, lines } in commits {
        for line in lines {
            let valued = ValuedLine::of(room.id, line);
            if let Some(owner) = line.account
                && valued.changes_values()
            {
                let player = (owner, room.world.clone());
                by_player.entry(player).or_default().push(valued);
            }
        }
    }
    by_player
}

/// Locks the owner of a chat. Returns `None` if the chat is gone.
async fn lock_player_of(
    tx: &SqlTransaction,
    chat: ConversationId,
) -> SqlResult<Option<WorldPlayer>> {
    tx.run(query!(session_edits::LOCK_OWNER, chat)).await;
    let found = tx.row(query!(PLAYER_OF_CHAT, chat)).await?;
    Ok(found.map(|(owner, world)| WorldPlayer { owner, world }))
}

/// Applies these lines to the values of a player who is locked. The inner error means that they break one of the rules,
/// and then nothing is written.
async fn apply_to_values(
    tx: &SqlTransaction,
    player: &WorldPlayer,
    mut lines: Vec<ValuedLine<'_>>,
    rules: &ValueRules,
) -> SqlResult<Bounded<()>> {
    lines.retain(|line| line.changes_values());
    if lines.is_empty() {
        return Ok(Ok(()));
    }

    let mut playthrough = read_state(tx, player).await?;
    playthrough.values = match playthrough.values.after_lines(lines, rules) {
        Ok(values) => values,
        Err(violation) => return Ok(Err(violation)),
    };
    let erases_old_state = false;
    write_state(tx, player, &playthrough, erases_old_state).await;
    Ok(Ok(()))
}
