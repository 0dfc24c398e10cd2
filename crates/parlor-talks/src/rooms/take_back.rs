//! Takes text back in one commit: from a line, from its copies in branches, and from the gossip that passed it on.

use super::RoomHost;
use parlor_engine::rooms::RoomRules;
use parlor_model::talks::branch::EditScope;
use parlor_model::talks::talk::{Talk, TalkLine};
use parlor_model::{ConversationId, LineCare, LineEdit, SpeakerRole};
use parlor_ports::PortResult;
use parlor_ports::room_store::{PIECE_LINES, RoomCommit, TalkLineFilter};
use parlor_services::talk::error::TalkError;
use uuid::Uuid;

impl RoomHost {
    /// Deletes or replaces a line for a member who is allowed to, and returns the updated line, or `None` if another
    /// change came first. The processes that hold one of the rooms detect the change by its revision.
    ///
    /// # Errors
    /// [`TalkError::UnknownLine`] if the line was already deleted. Any remaining copies are still deleted.
    pub(super) async fn take_back(
        &self,
        room: ConversationId,
        marked: &TalkLine,
        edit: &LineEdit,
        scope: EditScope,
        account: Uuid,
    ) -> Result<Option<TalkLine>, TalkError> {
        let id = marked.id;
        // The line's author and the room's owner are members of every branch that has it.
        let mut copies = self.store().rooms_with_line(account, id).await?;
        // The caller's version of the line may have a more serious care mark than the stored ones.
        for (_, line) in &mut copies {
            line.care = LineCare::combine(line.care.take(), marked.care.clone());
        }
        let source_index = copies.iter().position(|(holder, _)| holder.id == room);
        let (source, line) = copies.swap_remove(source_index.ok_or(TalkError::UnknownLine(id))?);

        let lineage = source.lineage();
        // Keep only the copies that follow the edit, which are those in branches of this room.
        copies.retain(|(holder, copy)| {
            let is_same = copy.at == line.at && copy.account == line.account;
            (scope == EditScope::WithBranches || holder.owner != account)
                && is_same
                && lineage.is_source_of(&holder.lineage(), line.at)
        });

        // Edit the line itself. It is the last line of its commit, after any gossip that is deleted with it.
        let mut commits = Vec::from_iter(self.commit_for_edit(source.clone(), &line, edit).await?);
        let edited = commits
            .first()
            .and_then(|commit| commit.lines.last())
            .cloned();
        let updated = edited.as_ref().unwrap_or(&line);

        // Edit each copy in the same way. A copy is deleted instead if one of its readers may not read the new words.
        for (branch, copy) in copies {
            let copy_edit = LineEdit::for_copies(&line.text, &updated.text, &updated.changes);
            let Some(mut edit) = copy_edit.filter(|edit| copy.edited(edit).is_some()) else {
                continue;
            };
            if !may_read((&branch, &copy), (&source, updated)) {
                edit = LineEdit::Delete;
            }
            commits.extend(self.commit_for_edit(branch, &copy, &edit).await?);
        }

        if !self.parts.commit_edits(commits).await? {
            return Ok(None);
        }
        Ok(Some(edited.ok_or(TalkError::UnknownLine(id))?))
    }

    /// The commit that deletes the gossip about a line, and then edits it. `None` if it is deleted already.
    async fn commit_for_edit(
        &self,
        mut room: Talk,
        line: &TalkLine,
        edit: &LineEdit,
    ) -> PortResult<Option<RoomCommit>> {
        let mut lines = Vec::new();
        // Gossip about a person's line exists only in a room in which they joined in.
        if room.state.joined_in && line.role == SpeakerRole::User {
            let filter = TalkLineFilter {
                gossip_about: line.account,
                after: line.order,
                ..TalkLineFilter::first(room.id, PIECE_LINES)
            };
            // Gossip may pass on other gossip, so every line that is found extends the chain.
            let mut chain = vec![line.id];
            for gossip in self.store().room_lines(filter).await? {
                if gossip.passes_on.is_some_and(|cause| chain.contains(&cause)) {
                    chain.push(gossip.id);
                    lines.extend(RoomRules::edit(&mut room, &gossip, &LineEdit::Delete));
                }
            }
        }

        let Some(edited) = RoomRules::edit(&mut room, line, edit) else {
            return Ok(None);
        };
        lines.push(edited);
        room.revision += 1;
        Ok(Some(RoomCommit { room, lines }))
    }
}

/// True if everybody who reads a copy in its branch also reads the line where it was changed. Otherwise a branch
/// would be a way to go on reading after losing one's seat.
fn may_read((branch, copy): (&Talk, &TalkLine), (source, line): (&Talk, &TalkLine)) -> bool {
    branch
        .seated()
        .filter(|member| copy.audience.contains(&member.seat))
        .filter_map(|member| member.account)
        .all(|account| {
            source
                .seat_of(account)
                .is_some_and(|seat| line.audience.contains(&seat))
        })
}
