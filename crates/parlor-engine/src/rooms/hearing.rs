//! Which of the lines that a character has witnessed in this room may be in its prompt, given who will hear the answer.
//!
//! Only the people who listen limit that: a line is left out if it is not [`Privacy::Open`] and one of them missed it. Any other
//! line that a listener missed is marked. The exception is a line about a danger, which is kept from other characters too.

use parlor_model::talks::talk::{Privacy, RoomTurn, SeatNumber, Talk, TalkLine, TalkMember};
use parlor_world::prompt::HearingMark;

/// Those for whom a prompt is built.
#[derive(Debug, Clone, Copy)]
pub struct Hearers<'a> {
    pub talk: &'a Talk,
    pub seats: &'a [SeatNumber],
}

impl Hearers<'_> {
    /// Returns every seat that a turn's line can reach, including members who are away or whose connection has lapsed.
    /// This ensures that somebody who returns during an answer hears nothing that was written without them in mind.
    pub fn seats_of(room: &Talk, turn: &RoomTurn) -> Vec<SeatNumber> {
        let lapsed = room
            .state
            .lapses
            .iter()
            .filter(|lapse| lapse.turns.contains(&turn.id));
        let mut seats = turn.audience.clone();
        seats.extend(lapsed.map(|lapse| lapse.seat));
        seats.sort_unstable();
        seats.dedup();
        seats
    }

    /// Returns how private a line is. An answer is as private as the most private line in its prompt, until it is shared.
    pub fn privacy(self, line: &TalkLine) -> Privacy {
        let is_answer = line.is_by_character() && line.account.is_some();
        if line.whisper {
            Privacy::Whispered
        } else if line.is_of_crisis() || line.passes_on.is_some() {
            Privacy::Confided
        } else if line.changes.shared {
            Privacy::Open
        } else if is_answer && line.drawn_from == Privacy::Whispered {
            Privacy::Whispered
        } else if self.talk.has_shared(line) {
            Privacy::Open
        } else if self.talk.is_confided(line) {
            Privacy::Confided
        } else if is_answer {
            line.drawn_from
        } else {
            Privacy::Open
        }
    }

    /// True if the line may be in a prompt for these hearers. Gossip may be only if no other person listens than the one
    /// whom it is about.
    pub fn may_hear(self, line: &TalkLine) -> bool {
        if line.is_of_crisis() {
            return self.who_missed(line).next().is_none();
        }
        if line.passes_on.is_some() {
            let people = self
                .seats
                .iter()
                .filter_map(|seat| self.talk.member(*seat)?.account);
            return people.eq(line.account);
        }
        self.privacy(line) == Privacy::Open || !self.is_missed_by_a_person(line)
    }

    /// True for a line that was said aloud, and is kept from these hearers only because it hasn't been shared.
    pub fn is_withheld_until_shared(self, line: &TalkLine) -> bool {
        let is_never_shared =
            line.whisper || line.fallback || line.passes_on.is_some() || line.is_of_crisis();
        !is_never_shared && !self.may_hear(line)
    }

    pub fn is_missed_by_a_person(self, line: &TalkLine) -> bool {
        self.who_missed(line)
            .any(|seat| self.talk.member(seat).is_some_and(TalkMember::is_person))
    }

    /// Describes to whom a line was whispered and who missed it. Returns `None` if all the hearers heard it aloud.
    pub fn mark(self, line: &TalkLine) -> Option<HearingMark> {
        let missed: Vec<_> = self.who_missed(line).collect();
        if !line.whisper && missed.is_empty() {
            return None;
        }
        let whispered_to: &[SeatNumber] = if line.whisper { &line.to } else { &[] };
        Some(HearingMark {
            whispered_to: self.talk.names_of(whispered_to),
            is_secret: line.whisper && !missed.is_empty(),
            missed_by: self.talk.names_of(&missed),
        })
    }

    fn who_missed(self, line: &TalkLine) -> impl Iterator<Item = SeatNumber> {
        self.seats
            .iter()
            .copied()
            .filter(|seat| !line.audience.contains(seat))
    }
}
