//! Removes taken-back words from copies of a line in the other set of tables. Such copies exist
//! when either a chat or one of its branches has become a room.
//!
//! No transaction spans both sets of tables, so these copies are changed first. If the process then
//! dies, the original line still exists and can be taken back again.

use crate::talk::parts::TalkParts;
use crate::talk::values::rules_of;
use parlor_engine::rooms::RoomRules;
use parlor_model::talks::talk::{CHARACTER_SEAT, Talk, TalkLine};
use parlor_model::{LineCare, LineEdit, Session, SessionLine};
use parlor_ports::PortResult;
use parlor_ports::room_store::RoomCommit;
use parlor_ports::session_edits::LineReplacement;
use parlor_ports::sessions::SessionFilter;
use parlor_ports::store::TalkRecords;
use parlor_services::talk::error::TalkResult;

/// How many of a person's chats are read at a time.
const CHATS_PER_PAGE: u32 = 200;

/// Applies to those copies an edit that is about to be made to `line`. Returns false if a
/// concurrent change was committed first.
pub(super) async fn take_back(
    parts: &TalkParts,
    talk: &Talk,
    line: &TalkLine,
    edit: &LineEdit,
) -> TalkResult<bool> {
    let edited = line.edited(edit).filter(|_| edit.takes_back());
    let followed = edited.and_then(|now| LineEdit::for_copies(&line.text, &now.text, &now.changes));
    match followed {
        Some(edit) if talk.is_chat() => in_rooms(parts, talk, line, &edit).await,
        Some(edit) if talk.is_from_chat(line) => in_chats(parts, talk, line, &edit).await,
        _ => Ok(true),
    }
}

async fn in_rooms(
    parts: &TalkParts,
    chat: &Talk,
    line: &TalkLine,
    edit: &LineEdit,
) -> TalkResult<bool> {
    let source = chat.lineage();
    let mut commits = Vec::new();
    for (mut room, mut copy) in parts.store().rooms_with_line(chat.owner, line.id).await? {
        copy.care = LineCare::graver(copy.care, line.care.clone());
        let is_same = copy.at == line.at && copy.account == line.account;
        if is_same
            && source.is_source_of(&room.lineage(), line.at)
            && let Some(edited) = RoomRules::edit(&mut room, &copy, edit)
        {
            room.revision += 1;
            let lines = vec![edited];
            commits.push(RoomCommit { room, lines });
        }
    }
    parts.commit_edits(commits).await
}

async fn in_chats(
    parts: &TalkParts,
    room: &Talk,
    line: &TalkLine,
    edit: &LineEdit,
) -> TalkResult<bool> {
    let store = &**parts.store();
    let rules = rules_of(parts.worlds(), &room.world);
    let source = room.lineage();
    for chat in chats_beside(store, room).await? {
        if source.is_source_of(&chat.lineage(), line.at)
            && let Some(copy) = store.session_line(chat.id, line.id).await?
            && let Some(edited) = copy.edited(edit).filter(|_| copy.at == line.at)
        {
            let replacement = LineReplacement {
                session: chat.id,
                line: SessionLine {
                    care: LineCare::graver(copy.care, line.care.clone()),
                    ..edited
                },
                taken_back: Some(copy.text),
            };
            if parts.replace_line(&replacement, &rules).await??.is_none() {
                return Ok(false);
            }
        }
    }
    Ok(true)
}

/// Returns the owner's chats with the character that this room had when it was a chat.
async fn chats_beside(store: &dyn TalkRecords, room: &Talk) -> PortResult<Vec<Session>> {
    let character = room.member(CHARACTER_SEAT);
    let character = character.and_then(|member| member.character.as_ref());
    let filter = SessionFilter {
        owner: room.owner,
        with: character.map(|me| (room.world.clone(), me.slug.clone())),
    };
    let mut chats = Vec::new();
    let mut after = None;
    loop {
        let page = store.sessions(&filter, after, CHATS_PER_PAGE).await?;
        chats.extend(page.items);
        after = page.next;
        if after.is_none() {
            return Ok(chats);
        }
    }
}
