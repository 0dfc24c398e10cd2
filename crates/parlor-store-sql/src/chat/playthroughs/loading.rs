//! Replaces a playthrough with a save.

use super::saving::MARKS;
use super::{LockedTalks, read_content, write_state};
use crate::chat::room_commit::{RoomRevision, write_lines};
use crate::chat::rooms::MARK_USED;
use crate::chat::{deliveries, notebook, rooms, session_deletion, whole_session};
use crate::error::SqlResult;
use crate::query::query;
use crate::statement::statements;
use crate::transaction::SqlTransaction;
use chrono::{DateTime, Utc};
use parlor_model::talks::plot::AbandonedSpan;
use parlor_model::talks::talk::{Talk, TalkLine};
use parlor_model::{ConversationId, ConversationStatus, Session, Slug, TalkKind};
use parlor_ports::memories::Acquaintance;
use parlor_ports::notebook::NotebookMark;
use parlor_ports::playthroughs::{
    LoadedSave, PlaythroughRefusal, RestoredTalk, SaveChoice, SaveContent, SavedChat, SavedRoom,
    WorldPlayer,
};
use std::collections::HashSet;

statements! {

    /// The rows stay and get a new revision, so that a summary which is being written right now is not stored.
    CLEAR_MEMORIES = "UPDATE memories SET notes = '', since = $3, summary = '', through = $3, pinned = '', pinned_for = '',
        revision = revision + 1 WHERE owner = $1 AND world = $2";
    ADD_MEMORY = "INSERT INTO memories (owner, world, character, notes, since, summary, through, pinned, pinned_for, revision)
        VALUES ($1, $2, $3, $4, $5, $6, $7, '', '', 1)
        ON CONFLICT (owner, world, character) DO UPDATE SET notes = $4, since = $5, summary = $6, through = $7";
    CLEAR_MARKS = "DELETE FROM notebook_marks WHERE owner = $1 AND world = $2";
}

/// Replaces the player's own talks, memories and state with those of a save. Without a name, it loads an empty save.
pub(super) async fn load(
    tx: &SqlTransaction,
    player: &WorldPlayer,
    choice: &SaveChoice,
) -> SqlResult<Result<LoadedSave, PlaythroughRefusal>> {
    let Some(current_talks) = LockedTalks::lock(tx, player).await? else {
        return Ok(Err(PlaythroughRefusal::NoAccount));
    };
    let content = match &choice.name {
        Some(name) => read_content(tx, player, name).await?,
        None => Some(SaveContent::default()),
    };
    let Some(mut content) = content else {
        return Ok(Err(PlaythroughRefusal::UnknownSave));
    };

    let old_ids = content.renew_ids(player.owner, choice.seed);
    let talks = restored_talks(&content, old_ids);
    if !current_talks.shared_rooms.is_empty() {
        let changed_lines = current_talks.changed_shared_lines(tx).await?;
        abandon_since_save(&mut content, &changed_lines, choice.now);
        keep_withholding_marks(tx, player, &mut content).await?;
    }

    let deleted_chats = delete_talks(tx, &current_talks).await;
    let erases_old_state = true;
    write_state(tx, player, &content.playthrough, erases_old_state).await;
    restore_memories(tx, player, &content).await;
    restore_marks(tx, player, &mut content.marks).await;
    for chat in content.chats {
        restore_chat(tx, player, &current_talks.username, chat, choice.now).await;
    }
    for room in content.rooms {
        restore_room(tx, player, room, choice.now).await;
    }

    Ok(Ok(LoadedSave {
        data: content.data,
        talks,
        deleted_chats,
    }))
}

/// Adds the player's current withholding marks to `content`. They outlast a load, since they may withhold answers that
/// drew on what somebody else has taken back.
async fn keep_withholding_marks(
    tx: &SqlTransaction,
    player: &WorldPlayer,
    content: &mut SaveContent,
) -> SqlResult<()> {
    let marks: Vec<(Slug, NotebookMark)> =
        tx.rows(query!(MARKS, player.owner, player.world)).await?;
    let withholding = marks.into_iter().filter(|(_, mark)| mark.is_withholding());
    content.marks.extend(withholding);
    Ok(())
}

/// Marks as abandoned what has happened since the save in rooms with other people. An older line that has been changed
/// since then has words from that time, so it is abandoned too.
fn abandon_since_save(content: &mut SaveContent, changed_lines: &[TalkLine], now: DateTime<Utc>) {
    let playthrough = &mut content.playthrough;
    playthrough.abandon(AbandonedSpan {
        after: content.through,
        through: now,
    });

    let saved_revisions: HashSet<_> = content.revisions.iter().collect();
    for line in changed_lines {
        let is_as_saved = saved_revisions.contains(&(line.id, line.changes.revision));
        if !is_as_saved && !line.changes.deleted && !playthrough.has_abandoned(line.at) {
            playthrough.abandon(AbandonedSpan::of_instant(line.at));
        }
    }
}

/// Pairs each talk of a save with the id under which it was saved. `old_ids` has those of the chats, then of the rooms.
fn restored_talks(content: &SaveContent, old_ids: Vec<ConversationId>) -> Vec<RestoredTalk> {
    let chats = content
        .chats
        .iter()
        .map(|chat| (chat.id, TalkKind::Chat, vec![chat.character.clone()]));
    let rooms = content.rooms.iter().map(|room| {
        let characters = room
            .members
            .iter()
            .filter(|member| member.has_seat())
            .filter_map(|member| Some(member.character.as_ref()?.slug.clone()));
        (room.id, TalkKind::Room, characters.collect())
    });

    chats
        .chain(rooms)
        .zip(old_ids)
        .map(|((id, kind, characters), saved_as)| RestoredTalk {
            id,
            saved_as,
            kind,
            characters,
        })
        .collect()
}

/// Deletes the player's chats, and the rooms that never had another person. Returns the ids of the chats.
async fn delete_talks(tx: &SqlTransaction, talks: &LockedTalks) -> Vec<ConversationId> {
    for room in &talks.own_rooms {
        rooms::delete(tx, room.id).await;
    }

    let chats: Vec<_> = talks.chats.iter().map(|chat| chat.id).collect();
    if !chats.is_empty() {
        deliveries::announce_deletion(tx, &chats).await;
        session_deletion::remove(tx, &chats).await;
    }
    chats
}

/// Replaces what the world's characters remember of the player with the save's memories.
async fn restore_memories(tx: &SqlTransaction, player: &WorldPlayer, content: &SaveContent) {
    let never = DateTime::<Utc>::default();
    tx.run(query!(CLEAR_MEMORIES, player.owner, player.world, never).erasing())
        .await;
    for memory in &content.memories {
        let add = query!(
            ADD_MEMORY,
            player.owner,
            player.world,
            memory.character,
            memory.notes,
            memory.since,
            memory.summary,
            memory.through
        );
        tx.run(add).await;
    }
}

/// Replaces the marks in the player's notebooks with `marks`, each of which comes with its notebook's character.
async fn restore_marks(
    tx: &SqlTransaction,
    player: &WorldPlayer,
    marks: &mut Vec<(Slug, NotebookMark)>,
) {
    tx.run(query!(CLEAR_MARKS, player.owner, player.world).erasing())
        .await;

    // `load` may have added marks that the save has too, and one statement can't write a row twice.
    marks.sort_by_key(|(character, mark)| (character.clone(), mark.key.0));
    marks.dedup_by_key(|(character, mark)| (character.clone(), mark.key));
    for character_marks in
        marks.chunk_by(|(character, _), (next_character, _)| character == next_character)
    {
        let (character, _) = &character_marks[0];
        let acquaintance = Acquaintance {
            owner: player.owner,
            world: player.world.clone(),
            character: character.clone(),
        };
        let marks: Vec<_> = character_marks
            .iter()
            .map(|(_, mark)| mark.clone())
            .collect();
        tx.run(notebook::save_marks(&acquaintance, &marks)).await;
    }
}

/// Stores a saved chat with its lines, as a session that was closed at `now`.
async fn restore_chat(
    tx: &SqlTransaction,
    player: &WorldPlayer,
    username: &str,
    chat: SavedChat,
    now: DateTime<Utc>,
) {
    let lines = &chat.lines;
    let session = Session {
        id: chat.id,
        world: player.world.clone(),
        character: chat.character,
        address: chat.address,
        owner: player.owner,
        username: username.to_owned(),
        title: chat.title,
        status: ConversationStatus::Closed,
        line_count: lines.last().map_or(0, |line| line.order),
        created_at: chat.created_at,
        updated_at: chat.updated_at,
        ended_at: Some(now),
        branched_from: chat.branched_from,
        options: chat.options,
    };
    whole_session::add(tx, &session, lines, now).await;
}

async fn restore_room(
    tx: &SqlTransaction,
    player: &WorldPlayer,
    saved: SavedRoom,
    now: DateTime<Utc>,
) {
    let room = Talk {
        id: saved.id,
        kind: TalkKind::Room,
        chat_details: None,
        world: player.world.clone(),
        owner: player.owner,
        revision: 1,
        created_at: saved.created_at,
        updated_at: saved.updated_at,
        state: saved.state,
        members: saved.members,
    };
    RoomRevision::new(&room, &room.members, &[]).write(tx).await;
    tx.run(query!(MARK_USED, room.id, now)).await;
    tx.run(write_lines(room.id, &saved.lines).slow()).await;
}
