//! Lines from a chat export: replies with whatever followed the stored line most similar to the heard one.
//!
//! The file is any export that [`parlor_import`] reads; `parlor dialect import` makes a smaller, more private one.
//! Lines are spoken verbatim. They come from the person that the world file names in `who`, else from the person
//! with the speaker's name, else from everybody.
//!
//! # Adding a dialect like it
//! This one shows two things. Expensive work happens once, when the world is loaded (`index`), and the work per
//! line is bounded, however large the file is.

mod index;

use crate::phrases::heard;
use async_trait::async_trait;
use index::ReplayIndex;
use parlor_import::chat::{ImportError, Messages, ReadOptions};
use parlor_model::process::dice::Roll;
use parlor_model::text::{shorten, tidy};
use parlor_ports::error::PortResult;
use parlor_services::dialect::{Dialect, Utterance};
use parlor_world::{Prompt, Purpose};
use std::collections::HashMap;
use std::ops::Range;

/// Maximum number of lines kept. A longer export keeps its last ones.
const LINES_MAX: usize = 2_000_000;
/// How many candidates are tried to find a line that was not just said.
const TRIES_MAX: usize = 32;
/// The dice choose among lines that score at least this fraction of the best score.
const SCORE_SHARE_MIN: f32 = 0.8;
/// Maximum number of names listed in an error.
const NAMES_LISTED: usize = 8;

#[derive(Debug, thiserror::Error)]
pub enum InvalidReplay {
    #[error(transparent)]
    Import(#[from] ImportError),
    #[error("there are no messages in it: export a chat in which somebody writes")]
    Empty,
    #[error("it has too much text: import the part that matters with 'parlor dialect import'")]
    TooLarge,
    /// The person named in `who` is not in the export.
    #[error("nobody in it is called '{who}' (there are {people})")]
    Nobody { who: String, people: String },
}

#[derive(Debug, Clone, Copy)]
struct ReplayLine {
    /// Where the line starts in the export's joined text, in bytes.
    start: u32,
    length: u32,
    /// The sender's index in `people`.
    from: u32,
    /// The number of its conversation.
    thread: u32,
}

/// The lines of an export, in order.
#[derive(Debug, Default)]
pub struct ReplayLines {
    text: String,
    lines: Vec<ReplayLine>,
    people: Vec<String>,
    by_name: HashMap<String, u32>,
}

impl ReplayLines {
    /// Reads an export.
    pub fn read(bytes: &[u8]) -> Result<Self, InvalidReplay> {
        // Allocate everything up front: growing would briefly double the memory use.
        let count = memchr::memchr_iter(b'\n', bytes).count().min(LINES_MAX);
        let mut lines = Self {
            text: String::with_capacity(bytes.len()),
            lines: Vec::with_capacity(count),
            ..Self::default()
        };

        let messages = Messages::open(bytes, &ReadOptions::default())?;
        let is_in_order = messages.format().is_in_order();
        let mut moments = Vec::new();
        for message in messages {
            let message = message?;
            if !is_in_order {
                moments.push(message.at);
            }
            let from = lines.intern_person(message.from);
            let start = u32::try_from(lines.text.len()).map_err(|_| InvalidReplay::TooLarge)?;
            lines.text.push_str(&message.text);
            lines.lines.push(ReplayLine {
                start,
                length: message.text.len() as u32,
                from,
                thread: message.thread,
            });
        }

        lines.text.shrink_to_fit();
        let surplus = lines.lines.len().saturating_sub(LINES_MAX);
        lines.lines.drain(..surplus);

        // An export may interleave its conversations, and some list the newest message first.
        if is_in_order {
            lines.lines.sort_by_key(|line| line.thread);
        } else {
            let mut timed: Vec<_> = moments.into_iter().skip(surplus).zip(lines.lines).collect();
            timed.sort_by_key(|(at, line)| (line.thread, *at));
            lines.lines = timed.into_iter().map(|(_, line)| line).collect();
        }

        if lines.lines.is_empty() {
            return Err(InvalidReplay::Empty);
        }
        Ok(lines)
    }

    /// The id of the person with this name, whatever its case. A new name gets the next id.
    fn intern_person(&mut self, name: String) -> u32 {
        let lower = name.to_lowercase();
        if let Some(id) = self.by_name.get(&lower) {
            return *id;
        }
        let id = self.people.len() as u32;
        self.people.push(name);
        self.by_name.insert(lower, id);
        id
    }

    /// Looks up the person named `who`.
    pub fn find(&self, who: &str) -> Result<u32, InvalidReplay> {
        if let Some(person) = self.by_name.get(&who.to_lowercase()) {
            return Ok(*person);
        }

        let mut people = self
            .people
            .iter()
            .take(NAMES_LISTED)
            .map(String::as_str)
            .collect::<Vec<_>>()
            .join(", ");
        if self.people.len() > NAMES_LISTED {
            people.push_str(", ..");
        }
        Err(InvalidReplay::Nobody {
            who: shorten(who, 60),
            people,
        })
    }

    fn text(&self, line: u32) -> &str {
        let line = self.lines[line as usize];
        &self.text[line.start as usize..(line.start + line.length) as usize]
    }

    /// The reply to a line: the next line, if it is in the same conversation and from someone else.
    fn answer(&self, line: u32) -> Option<u32> {
        let this = self.lines.get(line as usize)?;
        let next = self.lines.get(line as usize + 1)?;
        (this.thread == next.thread && this.from != next.from).then_some(line + 1)
    }
}

/// An export, ready to speak.
#[derive(Debug)]
pub struct Replay {
    lines: ReplayLines,
    index: ReplayIndex,
    /// The person whose lines are used, whichever character speaks.
    who: Option<u32>,
    /// Each person's range in `by_person`, which lists the lines by speaker.
    person_ranges: Vec<Range<usize>>,
    by_person: Vec<u32>,
}

impl Replay {
    /// Indexes the lines for replay. If `who` is given, only that person's lines are spoken.
    pub fn new(lines: ReplayLines, who: Option<&str>) -> Result<Self, InvalidReplay> {
        let who = who.map(|who| lines.find(who)).transpose()?;
        let mut by_person: Vec<u32> = (0..lines.lines.len() as u32).collect();
        by_person.sort_by_key(|line| lines.lines[*line as usize].from);
        let mut parts = Vec::with_capacity(lines.people.len());
        let mut start = 0;
        for person in 0..lines.people.len() as u32 {
            let end = start
                + by_person[start..]
                    .partition_point(|line| lines.lines[*line as usize].from <= person);
            parts.push(start..end);
            start = end;
        }
        let answered = (0..lines.lines.len() as u32)
            .filter(|line| lines.answer(*line).is_some())
            .map(|line| (line, lines.text(line)));
        let index = ReplayIndex::new(answered);
        Ok(Self {
            index,
            who,
            person_ranges: parts,
            by_person,
            lines,
        })
    }

    /// A line for a prompt. The same prompt gives the same line.
    pub fn line(&self, prompt: &Prompt) -> String {
        let mut roll = prompt.dice.roll("dialect.replay");
        let who = self.person_for(prompt);
        let is_new = |line: u32| {
            let text = self.lines.text(line);
            !prompt.memory.iter().any(|said| said.text == text)
        };
        let line = self
            .fitting_line(prompt, who, &is_new, &mut roll)
            .unwrap_or_else(|| self.random_line(who, &is_new, &mut roll));
        tidy(self.lines.text(line).to_owned())
    }

    /// The person of the export whose lines the speaker says; `None` for anybody's.
    fn person_for(&self, prompt: &Prompt) -> Option<u32> {
        self.who.or_else(|| {
            let name = prompt.speaker.name.to_lowercase();
            self.lines.by_name.get(name.as_str()).copied()
        })
    }

    /// Picks a reply to one of the lines most similar to the heard one. For an opening, picks a line about the topic
    /// itself.
    fn fitting_line(
        &self,
        prompt: &Prompt,
        who: Option<u32>,
        is_new: &dyn Fn(u32) -> bool,
        roll: &mut Roll,
    ) -> Option<u32> {
        let is_opening = prompt.purpose == Purpose::Open;
        let is_theirs =
            |line: &u32| who.is_none_or(|who| self.lines.lines[*line as usize].from == who);
        let mut fitting: Vec<(f32, u32)> = Vec::new();
        for (score, similar) in self.index.find(heard(prompt)?, roll) {
            let candidate = if is_opening && is_theirs(&similar) {
                Some(similar)
            } else {
                self.lines.answer(similar).filter(is_theirs)
            };
            let Some(line) = candidate.filter(|line| is_new(*line)) else {
                continue;
            };
            let best = fitting.first().map_or(score, |(best, _)| *best);
            if score < best * SCORE_SHARE_MIN || fitting.len() >= TRIES_MAX {
                break;
            }
            fitting.push((score, line));
        }
        roll.pick(&fitting).map(|(_, line)| *line)
    }

    /// A random line by `who`. Tries a few to avoid one that was just said.
    fn random_line(&self, who: Option<u32>, is_new: &dyn Fn(u32) -> bool, roll: &mut Roll) -> u32 {
        let part = who
            .and_then(|who| self.person_ranges.get(who as usize))
            .cloned();
        let theirs = &self.by_person[part.unwrap_or(0..self.by_person.len())];
        let start = roll.below(theirs.len());
        let from_start = theirs[start..].iter().chain(&theirs[..start]).copied();
        from_start
            .take(TRIES_MAX)
            .find(|line| is_new(*line))
            .or_else(|| theirs.get(start).copied())
            .unwrap_or_default()
    }
}

#[async_trait]
impl Dialect for Replay {
    async fn speak(&self, prompt: &Prompt) -> PortResult<Utterance> {
        Ok(Utterance::new(self.line(prompt)))
    }

    fn matches_subject(&self, prompt: &Prompt) -> bool {
        let mut roll = prompt.dice.roll("dialect.replay");
        self.fitting_line(prompt, self.person_for(prompt), &|_| true, &mut roll)
            .is_some()
    }
}
