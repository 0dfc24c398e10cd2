//! Determines how much care a character must take, based on the lines that it heard and on their marks.

use super::heard::{AudibleLine, HeardTalk};
use parlor_crisis::{Crisis, CrisisHelp, Danger, Tact};
use parlor_engine::rooms::GENTLE_ROOM_LINES;
use parlor_model::talks::care::{CareLevel, GENTLE_LINES, SaidBy};
use parlor_model::talks::talk::{SeatNumber, TalkLine};
use parlor_world::{Prompt, World};
use std::collections::BTreeSet;

impl HeardTalk<'_> {
    /// Whether the person addressed has spoken of a crisis, or else another person.
    pub(super) fn crisis(&self, world: &World) -> Crisis {
        let Some(help) = &world.crisis else {
            return Crisis::Unwatched;
        };
        let own_crisis =
            Some(crisis_of(help, self.to_seat, &self.lines)).filter(Crisis::is_mentioned);
        let mark = self.care.filter(|care| care.is_of_danger());
        let unseen = mark.map(|care| Crisis::Unseen(help.language(&care.language).clone()));

        // A crisis that only the mark shows counts last, after the person's own words and those of others.
        own_crisis
            .or_else(|| self.overheard_crisis(help))
            .or(unseen)
            .unwrap_or(Crisis::Unspoken)
            .during(mark.and_then(|care| care.emergency))
    }

    /// The crisis of another person in the room. An emergency comes first.
    fn overheard_crisis(&self, help: &CrisisHelp) -> Option<Crisis> {
        let recent = &self.lines[self.lines.len().saturating_sub(GENTLE_ROOM_LINES as usize)..];
        let people: BTreeSet<_> = recent.iter().filter_map(|line| line.person).collect();
        people
            .into_iter()
            .filter(|seat| *seat != self.to_seat)
            .filter_map(|seat| match crisis_of(help, seat, recent) {
                Crisis::Spoken(language, danger) => {
                    Some(Crisis::Overheard(language, danger.emergency()))
                }
                Crisis::Earlier(language, emergency) => {
                    Some(Crisis::Overheard(language, emergency))
                }
                _ => None,
            })
            .max_by_key(Crisis::emergency)
    }

    /// True if nobody has spoken of a crisis in words that could not be part of an adventure story.
    pub(super) fn is_crisis_doubtful(&self, world: &World) -> bool {
        let phrases = world.crisis_phrases.reading(self.is_story());
        self.care
            .is_none_or(|care| care.level < CareLevel::Crisis && !care.is_certain_emergency())
            && !phrases.is_outright(lines_involving(self.to_seat, &self.lines))
    }

    /// The person addressed is consoled for their own pain, while other people's pain only calls for a careful tone.
    pub(super) fn tact(&self, world: &World) -> Tact {
        let is_story = self.is_story();
        let phrases = world.crisis_phrases.reading(is_story);
        let own_tact = phrases.tact(lines_involving(self.to_seat, &self.lines));
        // The tone is only careful if care is owed that these lines don't show, or if the person has gone on to one of
        // the world's questions.
        let is_owed_care = self.care.is_some() && matches!(own_tact, Tact::Usual);
        if is_owed_care
            || (matches!(own_tact, Tact::Consoling(_)) && self.ends_with_worlds_question(world))
        {
            return Tact::Careful;
        }

        // Other people's lines matter only if there are any, and if the person's own call for no tact.
        let has_no_other_lines =
            lines_involving(self.to_seat, &self.lines).count() == self.lines.len();
        if has_no_other_lines || !matches!(own_tact, Tact::Usual) {
            return own_tact;
        }
        let all_lines = self.lines.iter().rev().map(|line| {
            let by = match line.person {
                Some(_) => SaidBy::Person,
                None => SaidBy::Other,
            };
            (by, line.text_to_check(is_story))
        });
        match phrases.tact(all_lines) {
            Tact::Usual => Tact::Usual,
            Tact::Careful | Tact::Consoling(_) => Tact::Careful,
        }
    }

    /// True if the last line is one of the world's own questions, and shows no sign of pain itself.
    fn ends_with_worlds_question(&self, world: &World) -> bool {
        let phrases = world.crisis_phrases.reading(self.is_story());
        self.lines.last().is_some_and(|line| {
            world.authored_question(line.text, self.character).is_some()
                && phrases.recognise(line.text).is_none()
        })
    }

    /// True if the latest line of the person addressed is read as part of a story.
    pub(super) fn is_story(&self) -> bool {
        is_story_for(self.to_seat, &self.lines)
    }
}

impl<'a> AudibleLine<'a> {
    /// The text to check for a crisis. It is empty for a false alarm, and for fiction among lines of real life.
    fn text_to_check(&self, is_story: bool) -> &'a str {
        let is_fiction = self.is_story && !is_story;
        if self.is_false_alarm || is_fiction {
            ""
        } else {
            self.text
        }
    }
}

fn is_story_for(seat: SeatNumber, heard: &[AudibleLine<'_>]) -> bool {
    heard
        .iter()
        .rfind(|line| line.person == Some(seat))
        .is_some_and(|line| line.is_story)
}

/// Whether the latest lines of the person in a seat speak of a danger, by their words or by their marks.
fn crisis_of(help: &CrisisHelp, seat: SeatNumber, heard: &[AudibleLine<'_>]) -> Crisis {
    let by_words = help
        .reading(is_story_for(seat, heard))
        .look_back(lines_involving(seat, heard));
    // The person's latest line whose mark shows a danger that its words don't, with how many lines back it is.
    let marked = heard
        .iter()
        .rev()
        .filter(|line| line.person == Some(seat))
        .take(GENTLE_LINES)
        .enumerate()
        .find_map(|(lines_back, line)| {
            if line.is_false_alarm {
                return None;
            }
            let care = line.implicit_alarm?;
            Some((lines_back, help.language(&care.language).clone()))
        });

    // The emergency of a mark is not used here, because it may come from a line that not everybody has heard.
    let emergency = by_words.emergency();
    match (by_words, marked) {
        (spoken @ Crisis::Spoken(..), _) => spoken,
        (_, Some((0, language))) => Crisis::Spoken(language, Danger::Unknown.during(emergency)),
        (_, Some((_, language))) => Crisis::Earlier(language, emergency),
        (by_words, None) => by_words,
    }
}

/// Removes earlier crisis lines from a script's prompt, because a script may pick a word from any earlier line. The
/// prompt must end with `lines`.
pub(super) fn leave_out_crisis(prompt: &mut Prompt, lines: &[TalkLine]) {
    let first = prompt.memory.len() - lines.len();
    // The last line is the one being answered, so it stays.
    for (index, line) in lines.iter().enumerate().rev().skip(1) {
        if line.is_of_crisis() {
            prompt.memory.remove(first + index);
        }
    }
}

/// What a person said and what was said to them, newest first.
fn lines_involving<'a>(
    seat: SeatNumber,
    heard: &'a [AudibleLine<'a>],
) -> impl Iterator<Item = (SaidBy, &'a str)> {
    let is_story = is_story_for(seat, heard);
    heard.iter().rev().filter_map(move |line| {
        let by = if line.person == Some(seat) {
            SaidBy::Person
        } else if line.to.contains(&seat) {
            SaidBy::Other
        } else {
            return None;
        };
        Some((by, line.text_to_check(is_story)))
    })
}
