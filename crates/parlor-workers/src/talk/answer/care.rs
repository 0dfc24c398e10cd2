//! Determines how much care a character must take, based on the lines that it heard and on their marks.

use super::heard::{AudibleLine, HeardTalk};
use parlor_engine::rooms::GENTLE_ROOM_LINES;
use parlor_model::care::CareLevel;
use parlor_model::room::{RoomLine, SeatNumber};
use parlor_model::{Crisis, Prompt, Tact, World};
use std::collections::BTreeSet;

impl HeardTalk<'_> {
    /// Whether the person addressed has spoken of a crisis, or else another person.
    pub(super) fn crisis(&self, world: &World) -> Crisis {
        let Some(help) = &world.crisis else {
            return Crisis::Unwatched;
        };
        let own = help.look_back(talk_with(self.to_seat, &self.lines));
        if own.is_mentioned() {
            return own;
        }

        let recent = &self.lines[self.lines.len().saturating_sub(GENTLE_ROOM_LINES as usize)..];
        let people: BTreeSet<_> = recent.iter().filter_map(|line| line.person).collect();
        let mut others = people.into_iter().filter(|seat| *seat != self.to_seat);
        let overheard = others.find_map(|seat| match help.look_back(talk_with(seat, recent)) {
            Crisis::Spoken(language, _) | Crisis::Earlier(language) => Some(language),
            _ => None,
        });

        let unseen = self.care.filter(|care| care.is_crisis());
        let unseen = unseen.map(|care| Crisis::Unseen(help.language(&care.language).clone()));
        overheard
            .map(Crisis::Overheard)
            .or(unseen)
            .unwrap_or(Crisis::Unspoken)
    }

    /// True if nobody has spoken of a crisis in words that could not be part of an adventure story.
    pub(super) fn is_crisis_doubtful(&self, world: &World) -> bool {
        self.care.is_none_or(|care| care.level < CareLevel::Crisis)
            && !world
                .crisis_phrases
                .is_outright(talk_with(self.to_seat, &self.lines))
    }

    /// The person addressed is consoled for their own pain, while other people's pain only calls for a careful tone.
    pub(super) fn tact(&self, world: &World) -> Tact {
        let own = world.tact(talk_with(self.to_seat, &self.lines));
        if self.care.is_some() && matches!(own, Tact::Usual) {
            return Tact::Careful;
        }

        let is_all = talk_with(self.to_seat, &self.lines).count() == self.lines.len();
        if is_all || !matches!(own, Tact::Usual) {
            return own;
        }
        let lines = self.lines.iter().rev();
        match world.tact(lines.map(|line| (line.person.is_some(), line.text_to_check()))) {
            Tact::Usual => Tact::Usual,
            Tact::Careful | Tact::Consoling(_) => Tact::Careful,
        }
    }
}

impl<'a> AudibleLine<'a> {
    /// The text to check for a crisis, which is empty for a false alarm.
    fn text_to_check(&self) -> &'a str {
        if self.is_false_alarm { "" } else { self.text }
    }
}

/// Removes earlier crisis lines from a script's prompt, because a script may pick a word from any earlier line. The
/// prompt must end with `lines`.
pub(super) fn leave_out_crisis(prompt: &mut Prompt, lines: &[RoomLine]) {
    let first = prompt.memory.len() - lines.len();
    for (place, line) in lines.iter().enumerate().rev().skip(1) {
        if line.crisis_care().is_some() {
            prompt.memory.remove(first + place);
        }
    }
}

/// What a person said and what was said to them, newest first, each line flagged if it is theirs.
fn talk_with<'a>(
    seat: SeatNumber,
    heard: &'a [AudibleLine<'a>],
) -> impl Iterator<Item = (bool, &'a str)> {
    heard.iter().rev().filter_map(move |line| {
        let is_theirs = line.person == Some(seat);
        (is_theirs || line.to.contains(&seat)).then_some((is_theirs, line.text_to_check()))
    })
}
