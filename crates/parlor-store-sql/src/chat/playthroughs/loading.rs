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

pub(super) async fn load(
    tx: &SqlTransaction,
    of: &WorldPlayer,
    choice: &SaveChoice,
) -> SqlResult<Result<LoadedSave, PlaythroughRefusal>> {
    let Some(current) = LockedTalks::of(tx, of).await? else {
        return Ok(Err(PlaythroughRefusal::NoAccount));
    };
    let content = match &choice.name {
        Some(name) => read_content(tx, of, name).await?,
        None => Some(SaveContent::default()),
    };
    let Some(mut content) = content else {
        return Ok(Err(PlaythroughRefusal::UnknownSave));
    };

    let old_ids = content.renew_ids(of.owner, choice.seed);
    let talks = restored_talks(&content, old_ids);
    if !current.shared_rooms.is_empty() {
        let changed = current.changed_shared_lines(tx).await?;
        abandon_since_save(&mut content, &changed, choice.now);

        // These may withhold answers that drew on what somebody else has taken back.
        let marks: Vec<(Slug, NotebookMark)> = tx.rows(query!(MARKS, of.owner, of.world)).await?;
        let withholding = marks.into_iter().filter(|(_, mark)| mark.is_withholding());
        content.marks.extend(withholding);
    }

    let deleted_chats = delete_talks(tx, &current).await;
    write_state(tx, of, &content.playthrough, true).await;
    restore_memories(tx, of, &mut content).await;
    for chat in content.chats {
        restore_chat(tx, of, &current.username, chat, choice.now).await;
    }
    for room in content.rooms {
        restore_room(tx, of, room, choice.now).await;
    }

    Ok(Ok(LoadedSave {
        data: content.data,
        talks,
        deleted_chats,
    }))
}

/// Marks what has happened in rooms with other people since the save. An older line that has been `changed` since then
/// has words from that time, so it is abandoned too.
fn abandon_since_save(content: &mut SaveContent, changed: &[TalkLine], now: DateTime<Utc>) {
    let playthrough = &mut content.playthrough;
    playthrough.abandon(AbandonedSpan {
        after: content.through,
        through: now,
    });

    let as_saved: HashSet<_> = content.revisions.iter().collect();
    for line in changed {
        let is_as_saved = as_saved.contains(&(line.id, line.changes.revision));
        if !is_as_saved && !line.changes.deleted && !playthrough.has_abandoned(line.at) {
            playthrough.abandon(AbandonedSpan::of_instant(line.at));
        }
    }
}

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

/// Returns the ids of the chats.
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

async fn restore_memories(tx: &SqlTransaction, of: &WorldPlayer, content: &mut SaveContent) {
    let never = DateTime::<Utc>::default();
    tx.run(query!(CLEAR_MEMORIES, of.owner, of.world, never).erasing())
        .await;
    for memory in &content.memories {
        let add = query!(
            ADD_MEMORY,
            of.owner,
            of.world,
            memory.character,
            memory.notes,
            memory.since,
            memory.summary,
            memory.through
        );
        tx.run(add).await;
    }

    tx.run(query!(CLEAR_MARKS, of.owner, of.world).erasing())
        .await;
    let marks = &mut content.marks;
    marks.sort_by_key(|(character, mark)| (character.clone(), mark.key.0));
    marks.dedup_by_key(|(character, mark)| (character.clone(), mark.key));
    for of_one in marks.chunk_by(|one, next| one.0 == next.0) {
        let acquaintance = Acquaintance {
            owner: of.owner,
            world: of.world.clone(),
            character: of_one[0].0.clone(),
        };
        let marks: Vec<_> = of_one.iter().map(|(_, mark)| mark.clone()).collect();
        tx.run(notebook::keep_marks(&acquaintance, &marks)).await;
    }
}

async fn restore_chat(
    tx: &SqlTransaction,
    of: &WorldPlayer,
    username: &str,
    chat: SavedChat,
    now: DateTime<Utc>,
) {
    let lines = &chat.lines;
    let session = Session {
        id: chat.id,
        world: of.world.clone(),
        character: chat.character,
        address: chat.address,
        owner: of.owner,
        username: username.to_owned(),
        title: chat.title,
        status: ConversationStatus::Closed,
        lines: lines.last().map_or(0, |line| line.order),
        created_at: chat.created_at,
        updated_at: chat.updated_at,
        ended_at: Some(now),
        branched_from: chat.branched_from,
        options: chat.options,
    };
    whole_session::add(tx, &session, lines, now).await;
}

async fn restore_room(tx: &SqlTransaction, of: &WorldPlayer, saved: SavedRoom, now: DateTime<Utc>) {
    let room = Talk {
        id: saved.id,
        kind: TalkKind::Room,
        chat_details: None,
        world: of.world.clone(),
        owner: of.owner,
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
