//! Finds the summary of a talk's earlier lines that a prompt may use, and the lines that no summary covers yet.
//!
//! A summary is used only if it was written from exactly the lines that this prompt may have, which its digest shows. So
//! an edit, a withheld answer, a loaded save or a listener who must not hear a whisper needs no rule of its own here.
//! The one exception is a story that one person plays alone: there, a summary of the same lines before an edit serves if a
//! new one isn't written in time.

use super::reach::{MemoryReach, hearers};
use super::search::CurrentTalk;
use super::summary::with_deeds;
use crate::turn::TalkHistory;
use foldhash::HashMap;
use parlor_model::talks::story_date::{StoryCalendar, StoryDate};
use parlor_model::talks::talk::{Talk, TalkLine};
use parlor_model::{ConversationId, MessageKind, Name};
use parlor_ports::stories::StoryPoint;
use parlor_ranking::StoryDigest;
use parlor_services::dialect::MemoryBudget;
use parlor_world::PromptLine;
use parlor_world::prompt::PromptStory;
use uuid::Uuid;

/// If more than this has never been summarized, as after the import of a very long chat, the oldest lines are skipped.
pub(crate) const UNSUMMARIZED_BYTES_MAX: usize = 1 << 20;

/// Which lines a summary has to cover. The greeting has the order 0.
#[derive(Debug, Clone, Copy)]
pub(crate) struct StoryBounds {
    /// The lines before this order are not in the prompt.
    in_sight_from: u32,
    /// The lines before this order will soon not be.
    staying_from: u32,
    is_roleplay: bool,
}

impl StoryBounds {
    /// `None` if the whole talk fits into the prompt, and will for a while. In the prompt, `greetings` lines come before
    /// those of the history.
    pub(crate) fn of(
        history: &TalkHistory,
        greetings: usize,
        budget: MemoryBudget,
        is_roleplay: bool,
    ) -> Option<Self> {
        // The order of the first line that remains once `dropped` lines have left the prompt.
        let order_after = |dropped: usize| match (dropped, history.unread) {
            (0, 0) => 0,
            (0, unread) => unread + 1,
            _ => history
                .lines
                .get(dropped - greetings)
                .map_or(history.before, |line| line.order),
        };
        let bounds = Self {
            in_sight_from: order_after(budget.lines_out_of_sight),
            staying_from: order_after(budget.lines_out_of_sight + budget.lines_leaving),
            is_roleplay,
        };
        (bounds.staying_from > 0).then_some(bounds)
    }
}

#[derive(Default)]
pub(crate) struct StoryPlan {
    /// The summary for this prompt.
    pub(crate) usable: Option<StoryPoint>,
    /// What the prompt needs to know about that summary, without its text.
    pub(crate) story: PromptStory,
    /// True if the summary is missing, incomplete, or from before an edit.
    pub(crate) is_behind: bool,
    pub(crate) due: Option<DueStory>,
}

/// Lines that are to be summarized.
pub(crate) struct DueStory {
    /// The summary of all that came before them.
    pub(crate) base: Option<StoryPoint>,
    /// Oldest first, and never empty.
    pub(crate) lines: Vec<PromptLine>,
    /// For each line, the summary that would end with it.
    pub(crate) points: Vec<StoryPoint>,
}

/// A line of the story, with the summary that would end there.
struct StoryStep<'a> {
    from: Name,
    words: StoryWords<'a>,
    point: StoryPoint,
}

enum StoryWords<'a> {
    Greeting(String),
    Line(&'a TalkLine),
}

impl StoryPlan {
    pub(crate) fn of(
        reach: &MemoryReach<'_>,
        bounds: StoryBounds,
        calendar: &StoryCalendar,
        stored: &[StoryPoint],
    ) -> Self {
        let Some(current) = &reach.reading.search.current_talk else {
            return Self::default();
        };
        let steps = story_steps(reach, current, bounds.is_roleplay);
        // Each count below is a number of steps from the start of the story.
        let out_of_sight = steps.partition_point(|step| step.point.through < bounds.in_sight_from);
        let soon_out_of_sight =
            steps.partition_point(|step| step.point.through < bounds.staying_from);

        let (own_points, inherited_points): (Vec<_>, Vec<_>) = stored
            .iter()
            .partition(|point| point.talk == current.room.id);
        let own_valid = matching_summaries(&steps, &own_points, |point| point.digest);
        // A branch's own summary may have been corrected, so later ones of its source don't replace it.
        let first_own = own_valid.first().map_or(usize::MAX, |(count, _)| *count);
        let mut valid = matching_summaries(&steps, &inherited_points, |point| point.digest);
        valid.retain(|(count, _)| *count < first_own);
        valid.extend(own_valid);
        let covered = valid.last().map_or(0, |(count, _)| *count);

        // A summary from before an edit may serve in a solo story. Only the one that reaches furthest does, because the
        // others can be from before earlier edits.
        let mut outdated = None;
        if covered < out_of_sight && reach.reading.search.world.is_solo_story(&current.room) {
            outdated = matching_summaries(&steps, &own_points, |point| point.outline).pop();
            outdated.take_if(|(count, _)| *count <= covered);
        }
        // Use the shortest summary that covers all the lines that are out of sight, or else the one that reaches
        // furthest.
        let mut candidates = valid.iter().chain(&outdated);
        let furthest = candidates.clone().next_back();
        let usable = match out_of_sight {
            0 => None,
            _ => candidates
                .find(|(count, _)| *count >= out_of_sight)
                .or(furthest),
        };
        let summarized = usable.map_or(0, |(count, _)| *count);

        // The characters of a room drop lines at different points. Summarizing a whole block at once serves them all.
        let goal =
            (covered + soon_out_of_sight - out_of_sight).clamp(soon_out_of_sight, steps.len());
        let base = valid.last().map(|(_, point)| *point);
        Self {
            usable: usable.map(|(_, point)| *point),
            story: PromptStory {
                has_gap: summarized < out_of_sight,
                ..hearing_of(current, &steps[..summarized])
            },
            is_behind: covered < out_of_sight,
            due: (covered < soon_out_of_sight)
                .then(|| DueStory::of(&current.room, calendar, base, &steps[covered..goal])),
        }
    }
}

/// The summaries that have the same `key` as one of the steps, each with the number of steps that it covers.
fn matching_summaries(
    steps: &[StoryStep<'_>],
    stored: &[&StoryPoint],
    key: fn(&StoryPoint) -> Uuid,
) -> Vec<(usize, StoryPoint)> {
    let stored: HashMap<_, _> = stored.iter().map(|point| (key(point), **point)).collect();
    (1..)
        .zip(steps)
        .filter_map(|(count, step)| Some((count, *stored.get(&key(&step.point))?)))
        .collect()
}

/// The greeting and the lines of the current talk that a summary for this prompt may cover, oldest first.
fn story_steps<'a>(
    reach: &'a MemoryReach<'_>,
    current: &CurrentTalk,
    is_roleplay: bool,
) -> Vec<StoryStep<'a>> {
    let room = &current.room;
    let indexes = reach.indexes();
    // A chat that has just become a room may still be in the index of chats, which comes after those of rooms.
    let Some((index, first)) = indexes
        .into_iter()
        .find_map(|index| Some((index, index.lines_of(room.id).next()?)))
    else {
        return Vec::new();
    };

    let mut digest = StoryDigest::default();
    let mut steps = Vec::new();

    let heard_first_line = first.line.order == 1 && first.line.audience.contains(&current.speaker);
    if heard_first_line
        && let Some((seat, text)) = reach.reading.search.world.greeting_in(room)
        && room.greeting_privacy(&current.audience).is_some()
    {
        let options = &room.state.options;
        digest.add_greeting(options.greeting, options.edited_greeting.as_deref());
        steps.push(StoryStep {
            from: room.name_of(seat),
            words: StoryWords::Greeting(text),
            point: story_point(room.id, &digest, 0),
        });
    }

    for indexed in index.story_lines(room.id, is_roleplay) {
        let line = &indexed.line;
        if !line.changes.skips_summaries && reach.is_in_story(current, line) {
            let from = room.name_at(line.seat, line.at);
            digest.add_line(indexed, &from);
            steps.push(StoryStep {
                from,
                words: StoryWords::Line(line),
                point: story_point(room.id, &digest, line.order),
            });
        }
    }
    steps
}

fn story_point(talk: ConversationId, digest: &StoryDigest, through: u32) -> StoryPoint {
    StoryPoint {
        talk,
        digest: digest.value(),
        outline: digest.outline(),
        through,
    }
}

/// How private a summary of these steps is, and who has missed some of them.
fn hearing_of(current: &CurrentTalk, steps: &[StoryStep<'_>]) -> PromptStory {
    let mut story = PromptStory::default();
    for step in steps {
        let StoryWords::Line(line) = step.words else {
            continue;
        };
        story.privacy = story.privacy.max(Some(hearers(current).privacy(line)));
        if let Some(mark) = hearers(current).mark(line) {
            if mark.is_secret {
                story.secret_from.extend(mark.missed_by.iter().cloned());
            }
            story.missed_by.extend(mark.missed_by);
        }
    }
    story
}

impl DueStory {
    fn of(
        room: &Talk,
        calendar: &StoryCalendar,
        base: Option<StoryPoint>,
        steps: &[StoryStep<'_>],
    ) -> Self {
        let mut bytes = 0;
        let (mut lines, mut points): (Vec<_>, Vec<_>) = steps
            .iter()
            .rev()
            .map(|step| (step.line(room), step.point))
            .take_while(|(line, _)| {
                let fits = bytes < UNSUMMARIZED_BYTES_MAX;
                bytes += line.text.len();
                fits
            })
            .unzip();

        lines.reverse();
        points.reverse();
        add_dates(&mut lines, &steps[steps.len() - points.len()..], calendar);
        Self {
            base,
            lines,
            points,
        }
    }

    /// The summary that covers all these lines.
    pub(crate) fn goal(&self) -> StoryPoint {
        self.points[self.points.len() - 1]
    }
}

/// Writes the story's date before the first line of each of its days.
fn add_dates(lines: &mut [PromptLine], steps: &[StoryStep<'_>], calendar: &StoryCalendar) {
    let mut previous_date = None;
    for (line, step) in lines.iter_mut().zip(steps) {
        let StoryWords::Line(talk_line) = step.words else {
            continue;
        };
        let date = calendar.date_at(talk_line.said_at());
        let has_date = matches!(date, StoryDate::Day(_) | StoryDate::Words(_));
        if has_date && previous_date != Some(date) {
            previous_date = Some(date);
            line.text = format!("(on {date}) {}", line.text);
        }
    }
}

impl StoryStep<'_> {
    fn line(&self, room: &Talk) -> PromptLine {
        let text = match &self.words {
            StoryWords::Greeting(text) => text.clone(),
            StoryWords::Line(line) if line.whisper => {
                format!(
                    "(in a whisper to {}) {}",
                    room.names_of(&line.to).join(", "),
                    with_deeds(line)
                )
            }
            StoryWords::Line(line) => with_deeds(line),
        };
        PromptLine {
            from: self.from.clone(),
            text,
            kind: MessageKind::Line,
            sentiment: 0.0,
        }
    }
}
