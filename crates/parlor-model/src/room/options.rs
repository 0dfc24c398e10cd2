//! How a room follows its owner's choices.

use super::{Room, RoomMember};
use crate::talk_options::{TalkChange, TalkOptions};
use uuid::Uuid;

impl Room {
    /// The options of a branch that this person makes. The note and the story are the owner's alone.
    pub fn options_for(&self, account: Uuid) -> TalkOptions {
        let mut options = self.state.options.clone();
        if account != self.owner {
            options.note.clear();
            options.shares_story = false;
        }
        options
    }

    /// Makes a change that the owner has asked for.
    pub fn apply(&mut self, change: &TalkChange) {
        let title = change.title.as_ref();
        if let Some(title) = title.filter(|title| **title != self.state.title) {
            let has_left = |member: &&RoomMember| member.is_person() && !member.has_seat();
            let former = self.members.iter().filter(has_left);
            self.state.missed_title = former.map(|member| member.seat).collect();
            self.state.titled_by = self.person(self.owner).map(|owner| owner.seat);
            self.state.title.clone_from(title);
        }
        self.state.options.apply(change);
    }
}
