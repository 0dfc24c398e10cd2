//! Merges one person's two seats in a room, when a guest signs in to an account that is also a member.

use super::{MemberStanding, SeatNumber, Talk, TalkLine};
use std::collections::BTreeMap;
use uuid::Uuid;

/// Moves everything from a guest's seat to their account's.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SeatMerge {
    /// The guest's seat, which is gone afterwards.
    pub from: SeatNumber,
    into: SeatNumber,
}

impl Talk {
    /// Merges a guest into an account, if both are members. The caller then applies the result to the lines that the
    /// guest heard. A removed account does not regain its seat this way, unless it now owns the room.
    pub fn merge_guest(&mut self, guest: Uuid, account: Uuid) -> Option<SeatMerge> {
        let guest = self.person(guest)?.clone();
        let merge = SeatMerge {
            from: guest.seat,
            into: self.person(account)?.seat,
        };

        let is_owner = self.owner == account;
        self.state.titled_by = self.title_giver().map(|seat| merge.map_seat(seat));
        self.members.retain(|member| member.seat != merge.from);

        let merged = self.member_mut(merge.into)?;
        let may_return = merged.standing != MemberStanding::Removed || is_owner;
        if guest.has_seat() && !merged.has_seat() && may_return {
            merged.standing = MemberStanding::Seated;
        }
        // If the guest's departure was not recorded, the merged member's counts as unrecorded too.
        merged.had_seat &= guest.had_seat || guest.has_seat();

        for member in &mut self.members {
            merge.merge_keys(&mut member.known_as);
        }

        let state = &mut self.state;
        merge.merge_keys(&mut state.partners);
        state
            .bonds
            .values_mut()
            .for_each(|bonds| merge.merge_keys(bonds));
        for turn in &mut state.turns {
            turn.to = merge.map_seat(turn.to);
            turn.asker = merge.map_seat(turn.asker);
            merge.merge_list(&mut turn.audience);
        }
        Some(merge)
    }
}

impl SeatMerge {
    /// Replaces the guest's seat with the account's throughout a line.
    pub fn apply(self, line: &mut TalkLine) {
        line.seat = self.map_seat(line.seat);
        self.merge_list(&mut line.to);
        self.merge_list(&mut line.audience);
    }

    fn map_seat(self, seat: SeatNumber) -> SeatNumber {
        if seat == self.from { self.into } else { seat }
    }

    /// Replaces the guest's seat in a list, without listing the account's twice.
    fn merge_list(self, seats: &mut Vec<SeatNumber>) {
        if seats.contains(&self.into) {
            seats.retain(|seat| *seat != self.from);
        }
        for seat in seats {
            *seat = self.map_seat(*seat);
        }
    }

    /// Moves the value of the merged seat to the account's seat. If both seats have a value, the account's is kept.
    fn merge_keys<T>(self, by_seat: &mut BTreeMap<SeatNumber, T>) {
        if let Some(value) = by_seat.remove(&self.from) {
            by_seat.entry(self.into).or_insert(value);
        }
    }
}
