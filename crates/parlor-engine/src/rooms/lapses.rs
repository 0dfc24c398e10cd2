//! Which processes hold a person's connections, and what the person is owed if one of them was wrongly taken for dead.
//!
//! Nobody can tell a frozen process from a killed one. So its people count as away, and the room notes which lines
//! they would have heard. Only that process can claim those lines for them, and only for a connection that is still
//! open.

use super::RoomRules;
use chrono::{DateTime, TimeDelta, Utc};
use parlor_model::SpeakerRole;
use parlor_model::talks::talk::{
    MemberStanding, RoomLapse, RoomTurnKind, SeatNumber, Talk, TalkLine, TalkMember,
};
use uuid::Uuid;

/// A connection on which nothing has happened for this long is closed anyway.
const LAPSE_KEPT_FOR: TimeDelta = TimeDelta::hours(1);
/// The maximum number of lapses of one person. Beyond that, the oldest is dropped.
const LAPSES_MAX: usize = 4;

impl RoomRules {
    /// Removes the hosts that seem to be gone from a member, and begins a lapse for each, which records what they miss.
    pub fn strike_off(
        room: &mut Talk,
        seat: SeatNumber,
        seems_gone: impl Fn(Uuid) -> bool,
        now: DateTime<Utc>,
    ) {
        let Some(member) = room.member_mut(seat) else {
            return;
        };
        let removed_hosts = member.hosts.extract_if(.., |host| seems_gone(*host));
        for host in removed_hosts.collect::<Vec<_>>() {
            if room.lapse(seat, host).is_some() {
                continue;
            }
            // A member keeps only a limited number of lapses, so the oldest makes way.
            let lapses = &mut room.state.lapses;
            if lapses.iter().filter(|lapse| lapse.seat == seat).count() >= LAPSES_MAX
                && let Some(oldest) = lapses.iter().position(|lapse| lapse.seat == seat)
            {
                lapses.remove(oldest);
            }
            lapses.push(RoomLapse {
                seat,
                host,
                since: now,
                lines: Vec::new(),
                turns: Vec::new(),
            });
        }
    }

    /// Records a person's new connection at `host`. The process that held their last one may have been killed; if not,
    /// it adds itself again.
    pub fn connect(room: &mut Talk, seat: SeatNumber, host: Uuid, now: DateTime<Utc>) {
        if has_lapse(room, seat) {
            reseat_if_unconnected(room, seat);
        }
        Self::strike_off(room, seat, |other| other != host, now);
        if let Some(member) = room.member_mut(seat) {
            member.hosts = vec![host];
        }
    }

    /// Records that `host` holds no connection of this member.
    pub fn disconnect(room: &mut Talk, seat: SeatNumber, host: Uuid) {
        let mut was_connected = Self::end_lapse(room, seat, host);
        if let Some(member) = room.member_mut(seat) {
            was_connected |= member.hosts.contains(&host);
            member.hosts.retain(|other| *other != host);
        }
        if was_connected && !has_lapse(room, seat) {
            reseat_if_unconnected(room, seat);
        }
    }

    /// Forgets what a person missed at this host. Returns false if nothing was noted.
    pub fn end_lapse(room: &mut Talk, seat: SeatNumber, host: Uuid) -> bool {
        let had_lapse = room.lapse(seat, host).is_some();
        room.state
            .lapses
            .retain(|lapse| lapse.seat != seat || lapse.host != host);
        had_lapse
    }

    /// Gives up on the hosts that have not come back.
    pub fn end_old_lapses(room: &mut Talk, now: DateTime<Utc>) {
        let expired: Vec<_> = room
            .state
            .lapses
            .iter()
            .filter(|lapse| now - lapse.since > LAPSE_KEPT_FOR)
            .cloned()
            .collect();
        for lapse in expired {
            Self::end_lapse(room, lapse.seat, lapse.host);
            if !has_lapse(room, lapse.seat) {
                reseat_if_unconnected(room, lapse.seat);
            }
        }
    }

    /// Lets a person hear the pending answers to the lines that they missed at this host.
    pub fn rejoin_turns(room: &mut Talk, seat: SeatNumber, host: Uuid) {
        let owed_turns = room
            .lapse(seat, host)
            .map(|lapse| lapse.turns.clone())
            .unwrap_or_default();
        for turn in &mut room.state.turns {
            if owed_turns.contains(&turn.id) && !turn.audience.contains(&seat) {
                turn.audience.push(seat);
                turn.audience.sort_unstable();
            }
        }
    }

    /// Brings the lapses up to date with a change that `host` makes, from `before` to `room`, which stores `line`.
    pub fn follow_lapses(room: &mut Talk, before: &Talk, line: Option<&TalkLine>, host: Uuid) {
        // Only a new line can be missed. An edit keeps its line's number.
        let line = line.filter(|line| line.order > before.state.lines);
        for mut lapse in std::mem::take(&mut room.state.lapses) {
            // The lapse of somebody who has lost their seat is dropped.
            let Some(member) = room.member(lapse.seat).filter(|member| member.has_seat()) else {
                continue;
            };
            if is_seated(member) {
                if let Some(line) = line.filter(|line| is_missed(&lapse, before, line)) {
                    note_missed(&mut lapse, room, line);
                }
            } else if lapse.host == host && before.member(lapse.seat).is_some_and(is_seated) {
                // The person's `leave` was delayed at the frozen process. It is unknown when they sent it, so they are
                // owed nothing.
                lapse.lines.clear();
                lapse.turns.clear();
            }
            let turns = &room.state.turns;
            lapse
                .turns
                .retain(|id| turns.iter().any(|turn| turn.id == *id));
            room.state.lapses.push(lapse);
        }
    }
}

fn is_seated(member: &TalkMember) -> bool {
    member.standing == MemberStanding::Seated
}

fn has_lapse(room: &Talk, seat: SeatNumber) -> bool {
    room.state.lapses.iter().any(|lapse| lapse.seat == seat)
}

/// Changes a member from away to seated once their last connection has closed.
fn reseat_if_unconnected(room: &mut Talk, seat: SeatNumber) {
    if let Some(member) = room.member_mut(seat)
        && member.hosts.is_empty()
        && member.standing == MemberStanding::Away
    {
        member.standing = MemberStanding::Seated;
    }
}

/// True if the person does not hear this new line, but would if they counted as present.
fn is_missed(lapse: &RoomLapse, before: &Talk, line: &TalkLine) -> bool {
    let is_meant = match line.role {
        SpeakerRole::User => !line.whisper || line.to.contains(&lapse.seat),
        SpeakerRole::Ai => {
            let turn = before.state.turns.iter().find(|turn| turn.id == line.id);
            lapse.turns.contains(&line.id)
                || turn.is_some_and(|turn| turn.audience.contains(&lapse.seat))
        }
    };
    is_meant && !line.audience.contains(&lapse.seat)
}

/// Adds the line to the lapse's ranges of missed lines, and its pending answers to the lapse's turns.
fn note_missed(lapse: &mut RoomLapse, room: &Talk, line: &TalkLine) {
    match lapse.lines.last_mut() {
        Some(range) if *range.end() + 1 == line.order => *range = *range.start()..=line.order,
        _ => lapse.lines.push(line.order..=line.order),
    }
    let answers = room
        .state
        .turns
        .iter()
        .filter(|turn| turn.cause == line.id && turn.kind != RoomTurnKind::Gossip);
    lapse.turns.extend(answers.map(|turn| turn.id));
}
