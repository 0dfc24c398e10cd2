//! Removes taken-back words from the copies of a line in talks of the other kind, since chats and rooms
//! have separate database tables. Such copies exist when either a chat or one of its branches has become a room.
//!
//! No transaction spans both sets of tables, so these copies are changed first. If the process then
//! dies, the original line still exists and can be taken back again.

use crate::talk::parts::TalkParts;
use crate::talk::values::rules_of;
use parlor_engine::rooms::RoomRules;
use parlor_model::talks::branch::EditScope;
use parlor_model::talks::talk::{Talk, TalkLine};
use parlor_model::{ConversationId, LineCare, LineEdit};
use parlor_ports::PortResult;
use parlor_ports::room_store::RoomCommit;
use parlor_ports::session_edits::LineReplacement;
use parlor_ports::store::TalkRecords;
use parlor_ports::talks::{TalkSelection, for_each_talk};
use parlor_services::talk::error::TalkResult;
use uuid::Uuid;

/// Applies to those copies an edit that is about to be made to `line`. The branches of `spared_owner` are left as they
/// are. Returns false if a concurrent change was committed first.
pub(super) async fn take_back(
    parts: &TalkParts,
    talk: &Talk,
    line: &TalkLine,
    edit: &LineEdit,
    spared_owner: Option<Uuid>,
) -> TalkResult<bool> {
    let copy_edit = match line.edited(edit) {
        Some(edited) if edit.takes_back() => {
            LineEdit::for_copies(&line.text, &edited.text, &edited.changes)
        }
        _ => None,
    };
    match copy_edit {
        Some(edit) if talk.is_chat() => {
            edit_copies_in_rooms(parts, talk, line, &edit, spared_owner).await
        }
        Some(edit) if talk.is_from_chat(line) && spared_owner != Some(talk.owner) => {
            edit_copies_in_chats(parts, talk, line, &edit).await
        }
        _ => Ok(true),
    }
}

/// Applies the edit of a chat's line to its copies in rooms. Returns false if another change came first.
async fn edit_copies_in_rooms(
    parts: &TalkParts,
    chat: &Talk,
    line: &TalkLine,
    edit: &LineEdit,
    spared_owner: Option<Uuid>,
) -> TalkResult<bool> {
    let source = chat.lineage();
    let mut commits = Vec::new();
    for (mut room, mut copy) in parts.store().rooms_with_line(chat.owner, line.id).await? {
        copy.care = LineCare::combine(copy.care, line.care.clone());
        let is_same = copy.at == line.at && copy.account == line.account;
        if is_same
            && spared_owner != Some(room.owner)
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

/// Applies the edit of a room's line to its copies in chats. Returns false if another change came first.
async fn edit_copies_in_chats(
    parts: &TalkParts,
    room: &Talk,
    line: &TalkLine,
    edit: &LineEdit,
) -> TalkResult<bool> {
    let store = &**parts.store();
    let rules = rules_of(parts.worlds(), &room.world);
    for chat in branches_in_chats(store, room, line).await? {
        if let Some(copy) = store.talk_line(&chat, line.id).await?
            && copy.at == line.at
            && let Some(edited) = copy.edited(edit)
        {
            let replacement = LineReplacement {
                session: chat.id,
                line: TalkLine {
                    care: LineCare::combine(copy.care, line.care.clone()),
                    ..edited
                }
                .into(),
                taken_back: Some(copy.text),
                scope: EditScope::WithBranches,
            };
            let replaced = parts.replace_line(&replacement, &rules).await??;
            if replaced.is_none() {
                return Ok(false);
            }
        }
    }
    Ok(true)
}

/// The person's own branches of a talk that still have a copy of this line.
pub(super) async fn own_branches_with(
    store: &dyn TalkRecords,
    account: Uuid,
    talk: &Talk,
    line: &TalkLine,
) -> PortResult<Vec<ConversationId>> {
    let copies = copies(store, account, talk, line).await?;
    let own = copies.iter().filter(|(branch, _)| branch.owner == account);
    Ok(own.map(|(branch, _)| branch.id).collect())
}

/// The copies of a line that are left in the branches of which a person is a member, each with its branch.
pub(super) async fn copies(
    store: &dyn TalkRecords,
    account: Uuid,
    talk: &Talk,
    line: &TalkLine,
) -> PortResult<Vec<(Talk, TalkLine)>> {
    let source = talk.lineage();
    let mut copies: Vec<_> = store
        .rooms_with_line(account, line.id)
        .await?
        .into_iter()
        .filter(|(room, _)| source.is_source_of(&room.lineage(), line.at))
        .collect();
    if talk.is_chat() || talk.is_from_chat(line) {
        for chat in branches_in_chats(store, talk, line).await? {
            let copy = store.talk_line(&chat, line.id).await?;
            copies.extend(copy.map(|copy| (chat, copy)));
        }
    }
    copies.retain(|(_, copy)| copy.at == line.at && !copy.changes.deleted);
    Ok(copies)
}

/// The owner's chats that may have copied this line from a talk that is or was a chat.
async fn branches_in_chats(
    store: &dyn TalkRecords,
    talk: &Talk,
    line: &TalkLine,
) -> PortResult<Vec<Talk>> {
    let selection = match talk.first_character() {
        Some(character) => TalkSelection::ChatsWith {
            world: talk.world.clone(),
            character: character.clone(),
        },
        None => TalkSelection::Chats,
    };

    let source = talk.lineage();
    let mut chats = Vec::new();
    for_each_talk(store, talk.owner, &selection, |chat| {
        if source.is_source_of(&chat.lineage(), line.at) {
            chats.push(chat);
        }
    })
    .await?;
    Ok(chats)
}
