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
        self.state.titled_by = self.title_giver().map(|seat| merge.seat(seat));
        self.members.retain(|member| member.seat != merge.from);

        let kept = self.member_mut(merge.into)?;
        let may_return = kept.standing != MemberStanding::Removed || is_owner;
        if guest.has_seat() && !kept.has_seat() && may_return {
            kept.standing = MemberStanding::Seated;
        }
        kept.had_seat &= guest.had_seat || guest.has_seat();

        for member in &mut self.members {
            merge.keys(&mut member.known_as);
        }

        let state = &mut self.state;
        merge.keys(&mut state.partners);
        state.bonds.values_mut().for_each(|bonds| merge.keys(bonds));
        for turn in &mut state.turns {
            turn.to = merge.seat(turn.to);
            turn.asker = merge.seat(turn.asker);
            merge.list(&mut turn.audience);
        }
        Some(merge)
    }
}

impl SeatMerge {
    /// Replaces the guest's seat with the account's throughout a line.
    pub fn apply(self, line: &mut TalkLine) {
        line.seat = self.seat(line.seat);
        self.list(&mut line.to);
        self.list(&mut line.audience);
    }

    fn seat(self, seat: SeatNumber) -> SeatNumber {
        if seat == self.from { self.into } else { seat }
    }

    fn list(self, seats: &mut Vec<SeatNumber>) {
        if seats.contains(&self.into) {
            seats.retain(|seat| *seat != self.from);
        }
        for seat in seats {
            *seat = self.seat(*seat);
        }
    }

    /// Moves the value of the merged seat to the account's seat. If both seats have a value, the account's is kept.
    fn keys<T>(self, by_seat: &mut BTreeMap<SeatNumber, T>) {
        if let Some(value) = by_seat.remove(&self.from) {
            by_seat.entry(self.into).or_insert(value);
        }
    }
}
