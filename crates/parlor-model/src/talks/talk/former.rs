//! People who have no seat in a room any more, or are only named by the lines that a branch has copied.
//!
//! They can't read anything that happened without them. When a line changes, they are removed from its audience, and
//! when a member is renamed, they still see the old name.

use super::{MemberStanding, SeatNumber, Talk, TalkLine, TalkMember};
use crate::conversations::conversation::SpeakerRole;
use crate::talks::session::title_of;
use crate::text::name::Name;
use uuid::Uuid;

impl Talk {
    /// The digest of the invitation that currently grants a seat. An invitation that a removed person knows is no
    /// longer valid.
    pub fn invitation(&self) -> Option<&str> {
        let is_ended = self
            .members
            .iter()
            .any(|member| member.is_person() && member.standing == MemberStanding::Removed);
        if is_ended {
            return None;
        }
        self.state.invitation.as_deref()
    }

    /// True if this number is that of a person who has no seat.
    pub fn is_unseated_person(&self, seat: SeatNumber) -> bool {
        self.member(seat)
            .is_some_and(|member| member.is_person() && !member.has_seat())
    }

    /// Records that a person gives up or loses their seat. At that point they know everybody by their current name.
    pub fn record_departure(&mut self, seat: SeatNumber) {
        self.record_company();
        self.state.missed_title.retain(|former| *former != seat);
        for member in &mut self.members {
            member.known_as.remove(&seat);
            member.had_seat |= member.seat == seat;
        }
    }

    /// Renames a member without revealing the new name to those who have left.
    pub fn rename(&mut self, seat: SeatNumber, name: Name) {
        let former_seats: Vec<_> = self
            .members
            .iter()
            .filter(|member| member.had_seat && !member.has_seat())
            .map(|member| member.seat)
            .collect();
        let Some(member) = self.member_mut(seat).filter(|member| member.name != name) else {
            return;
        };

        let old_name = std::mem::replace(&mut member.name, name);
        if !old_name.is_empty() {
            for reader in former_seats {
                member.known_as.entry(reader).or_insert(old_name.clone());
            }
        }
    }

    /// The room with the names that this person knows. If their departure was not recorded, there is no telling which
    /// names are newer, so other people are left out. A title that was given after they left is empty.
    #[must_use]
    pub fn as_known_to(&self, reader: &TalkMember) -> Self {
        let mut view = self.clone();
        if reader.has_seat() {
            return view;
        }

        if self.state.missed_title.contains(&reader.seat) {
            view.state.title.clear();
        }

        let members = &mut view.members;
        // Without `had_seat`, the reader's departure was not recorded.
        members.retain(|member| reader.had_seat || !member.is_person() || member == reader);
        for member in members {
            if let Some(name) = member.known_as.remove(&reader.seat) {
                // The personas after the one that they knew last may have names that they never learned.
                let earlier = &mut member.earlier_personas.0;
                let known_count = earlier
                    .iter()
                    .position(|persona| persona.name == name)
                    .unwrap_or(0);
                earlier.truncate(known_count);
                member.name = name;
            }
        }
        view
    }

    /// True if this person said or heard the line in its current form. Never true for somebody who is only named in a
    /// branch.
    pub fn is_known_to(&self, reader: &TalkMember, line: &TalkLine) -> bool {
        let is_own = line.role == SpeakerRole::User && line.account == reader.account;
        let is_heard = line.audience.contains(&reader.seat);
        if reader.has_seat() || reader.had_seat {
            return is_own || is_heard;
        }
        // If they left before departures were recorded, any change may have been made after they left.
        let was_said_here = self.created_at <= line.at;
        was_said_here && (is_own || (is_heard && line.changes.is_unedited()))
    }

    /// The seat of the person who gave the title: the owner of the room, or of the room that it is a branch of.
    pub fn title_giver(&self) -> Option<SeatNumber> {
        let first_person = self
            .members
            .iter()
            .find(|member| member.is_person())
            .map(|member| member.seat);
        self.state.titled_by.or(first_person)
    }

    /// Replaces a title that this person gave with the characters' names. Returns false if they did not give the title.
    pub fn forget_title_by(&mut self, account: Uuid) -> bool {
        let giver = self.title_giver();
        if giver.is_none() || giver != self.person(account).map(|member| member.seat) {
            return false;
        }

        let names: Vec<_> = self
            .seated()
            .filter(|member| !member.is_person())
            .map(|member| member.name.as_str())
            .collect();
        self.state.title = title_of(&names.join(", "));
        self.state.titled_by = giver;
        true
    }
}
