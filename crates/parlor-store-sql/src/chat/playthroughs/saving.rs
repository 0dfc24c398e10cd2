//! Copies a playthrough into a save.

use super::{LockedTalks, read_state};
use crate::chat::{room_lines, session_lines};
use crate::decode_fields;
use crate::error::{SqlError, SqlResult};
use crate::query::query;
use crate::statement::statements;
use crate::transaction::SqlTransaction;
use parlor_model::talks::talk::{Talk, TalkLine, TalkState};
use parlor_model::{LineChanges, Session, SessionLine};
use parlor_ports::playthroughs::{
    ALL_SAVES_BYTES_MAX, ListedSave, NewSave, PlaythroughRefusal, SAVE_BYTES_MAX, SAVES_MAX,
    SaveContent, SavedChat, SavedMemory, SavedRoom, WorldPlayer,
};
use parlor_ports::room_store::{PIECE_LINES, TalkLineFilter};

/// A line takes at least this many bytes in a save, besides its text.
const BYTES_PER_LINE_MIN: usize = 100;

decode_fields! {
    SavedMemory: character, notes, since, summary, through;
}

statements! {
    OTHER_SAVES = "SELECT count(*), coalesce(sum(bytes), 0)::bigint FROM saves WHERE owner = $1 AND world = $2 AND name <> $3";
    MEMORIES = "SELECT character, notes, since, summary, through FROM memories WHERE owner = $1 AND world = $2
        ORDER BY character";
    pub(super) MARKS = "SELECT character, key, talk, at, text, hides_line, is_pinned, is_apart FROM notebook_marks
        WHERE owner = $1 AND world = $2 ORDER BY character, key";
    KEEP = "INSERT INTO saves (owner, world, name, saved_at, lines, bytes, content) VALUES ($1, $2, $3, $4, $5, $6, $7)";
}

/// Stores the player's own talks, memories and state as a save, unless that would exceed a limit on saves.
pub(super) async fn save(
    tx: &SqlTransaction,
    player: &WorldPlayer,
    save: NewSave,
) -> SqlResult<Result<ListedSave, PlaythroughRefusal>> {
    let Some(talks) = LockedTalks::lock(tx, player).await? else {
        return Ok(Err(PlaythroughRefusal::NoAccount));
    };
    let others = query!(OTHER_SAVES, player.owner, player.world, save.name);
    let (other_saves, other_bytes): (u32, u64) = tx.one_row(others).await?;
    if other_saves >= SAVES_MAX {
        return Ok(Err(PlaythroughRefusal::TooManySaves));
    }

    let changed_lines = talks.changed_shared_lines(tx).await?;
    let Some(mut content) = copy_playthrough(tx, player, talks).await? else {
        return Ok(Err(PlaythroughRefusal::TooLarge));
    };
    content.data = save.data;
    note_revisions(&mut content, &changed_lines);
    content.through = content.line_times().fold(save.at, Ord::max);

    let json = serde_json::to_string(&content).map_err(SqlError::unreadable)?;
    if json.len() > SAVE_BYTES_MAX {
        return Ok(Err(PlaythroughRefusal::TooLarge));
    }
    if other_bytes + json.len() as u64 > ALL_SAVES_BYTES_MAX as u64 {
        return Ok(Err(PlaythroughRefusal::TooManySaves));
    }

    let listed = ListedSave {
        world: player.world.clone(),
        name: save.name,
        saved_at: save.at,
        lines: content.line_times().count() as u32,
        bytes: json.len() as u32,
    };
    write_save(tx, player, &listed, &json).await;
    Ok(Ok(listed))
}

/// Reads the player's state, memories and own talks. Returns `None` if their lines are too large for a save.
async fn copy_playthrough(
    tx: &SqlTransaction,
    player: &WorldPlayer,
    talks: LockedTalks,
) -> SqlResult<Option<SaveContent>> {
    let mut reader = SaveReader { tx, bytes: 0 };
    let mut content = SaveContent {
        playthrough: read_state(tx, player).await?,
        memories: tx
            .rows(query!(MEMORIES, player.owner, player.world))
            .await?,
        marks: tx.rows(query!(MARKS, player.owner, player.world)).await?,
        ..SaveContent::default()
    };
    for chat in talks.chats {
        content.chats.push(reader.read_chat(chat).await?);
    }
    for room in talks.own_rooms {
        content.rooms.push(reader.read_room(room).await?);
    }
    if reader.is_over_limit() {
        return Ok(None);
    }
    Ok(Some(content))
}

/// Records the revision of each changed line, in the shared rooms and in the player's own. The latter are included
/// because such a room may have another person when the save is loaded.
fn note_revisions(content: &mut SaveContent, changed_shared_lines: &[TalkLine]) {
    content.revisions = content
        .rooms
        .iter()
        .flat_map(|room| &room.lines)
        .filter(|line| line.changes.revision > 0)
        .chain(changed_shared_lines)
        .map(|line| (line.id, line.changes.revision))
        .collect();
}

async fn write_save(tx: &SqlTransaction, player: &WorldPlayer, save: &ListedSave, json: &str) {
    let delete_old = query!(super::DELETE_SAVE, player.owner, player.world, save.name);
    tx.run(delete_old.erasing()).await;
    let keep = query!(
        KEEP,
        player.owner,
        player.world,
        save.name,
        save.saved_at,
        save.lines,
        save.bytes,
        json
    );
    tx.run(keep.slow()).await;
}

/// Reads the lines of talks, and stops as soon as they exceed the size of a save.
struct SaveReader<'a> {
    tx: &'a SqlTransaction,
    /// A lower bound on the size that the lines read so far take in a save.
    bytes: usize,
}

impl SaveReader<'_> {
    fn is_over_limit(&self) -> bool {
        self.bytes > SAVE_BYTES_MAX
    }

    fn add_line_size(&mut self, text: &str, changes: &LineChanges) {
        let versions: usize = changes.versions.iter().map(String::len).sum();
        self.bytes += BYTES_PER_LINE_MIN + text.len() + versions;
    }

    /// Reads a chat with its lines. It stops early once the save is too large, which the caller then refuses.
    async fn read_chat(&mut self, chat: Session) -> SqlResult<SavedChat> {
        let mut lines = Vec::new();
        // A chat's lines are numbered without gaps, so they can be paged by counting.
        for after in (0..chat.line_count).step_by(PIECE_LINES as usize) {
            if self.is_over_limit() {
                break;
            }
            let piece = query!(session_lines::LINES, chat.id, after, PIECE_LINES);
            for line in self.tx.rows::<SessionLine>(piece).await? {
                self.add_line_size(&line.text, &line.changes);
                lines.push(line);
            }
        }

        Ok(SavedChat {
            id: chat.id,
            character: chat.character,
            address: chat.address,
            title: chat.title,
            created_at: chat.created_at,
            updated_at: chat.updated_at,
            branched_from: chat.branched_from,
            options: chat.options,
            lines,
        })
    }

    /// Leaves out the room's transient state: connections, turns that are still to be taken, and the invitation.
    async fn read_room(&mut self, mut room: Talk) -> SqlResult<SavedRoom> {
        let mut lines = Vec::new();
        let mut filter = TalkLineFilter::first(room.id, PIECE_LINES).in_pieces();
        while filter.after < room.state.lines && !self.is_over_limit() {
            let mut piece: Vec<TalkLine> = self.tx.rows(room_lines::list(filter)).await?;
            piece.sort_by_key(|line| line.order);
            // An empty piece ends the loop.
            filter.after = piece.last().map_or(room.state.lines, |line| line.order);
            for line in piece {
                self.add_line_size(&line.text, &line.changes);
                lines.push(line);
            }
        }

        for member in &mut room.members {
            member.hosts.clear();
        }
        Ok(SavedRoom {
            id: room.id,
            created_at: room.created_at,
            updated_at: room.updated_at,
            state: TalkState {
                invitation: None,
                turns: Vec::new(),
                stopped: None,
                lapses: Vec::new(),
                ..room.state
            },
            members: room.members,
            lines,
        })
    }
}
