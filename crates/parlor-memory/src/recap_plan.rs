//! Finds the recap of a talk's earlier lines that a prompt may use, and the lines that no recap covers yet.
//!
//! A recap is used only if it was written from exactly the lines that this prompt may have, which its digest shows. So
//! an edit, a withheld answer, a loaded save or a listener who must not hear a whisper needs no rule of its own here.
//! The one exception is a story that one person plays alone: there, a recap of the same lines before an edit serves if
//! a new one isn't written in time.

use super::reach::{MemoryReach, MemoryReading, hearers};
use super::search::CurrentTalk;
use super::summary::with_deeds;
use crate::turn::TalkHistory;
use foldhash::HashMap;
use parlor_model::talks::story_date::{StoryCalendar, StoryDate};
use parlor_model::talks::talk::{Talk, TalkLine};
use parlor_model::{ConversationId, MessageKind, Name};
use parlor_ports::recaps::RecapPoint;
use parlor_ranking::RecapDigest;
use parlor_services::dialect::MemoryBudget;
use parlor_world::PromptLine;
use parlor_world::prompt::PromptRecap;
use uuid::Uuid;

/// If more than this has never been summarized, as after the import of a very long chat, the oldest lines are skipped.
pub(crate) const UNSUMMARIZED_BYTES_MAX: usize = 1 << 20;

/// The order that the greeting has, although it is not a stored line.
const GREETING_ORDER: u32 = 0;

/// Which lines a recap has to cover.
#[derive(Debug, Clone, Copy)]
pub(crate) struct RecapBounds {
    /// The lines before this order are not in the prompt.
    in_sight_from: u32,
    /// The lines before this order will soon not be.
    staying_from: u32,
}

impl RecapBounds {
    /// `None` if the whole talk fits into the prompt, and will for a while. In the prompt, `greetings` lines come
    /// before those of the history.
    pub(crate) fn of(
        history: &TalkHistory,
        greetings: usize,
        budget: MemoryBudget,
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
        };
        (bounds.staying_from > 0).then_some(bounds)
    }
}

#[derive(Default)]
pub(crate) struct RecapPlan {
    /// The recap for this prompt.
    pub(crate) usable: Option<RecapPoint>,
    /// What the prompt needs to know about that recap, without its text.
    pub(crate) recap: PromptRecap,
    /// True if the recap is missing, incomplete, or from before an edit.
    pub(crate) is_behind: bool,
    pub(crate) due: Option<DueRecap>,
}

/// Lines that are to be summarized.
pub(crate) struct DueRecap {
    /// The recap of all that came before them.
    pub(crate) base: Option<RecapPoint>,
    /// Oldest first, and never empty.
    pub(crate) lines: Vec<PromptLine>,
    /// For each line, the recap that would end with it.
    pub(crate) points: Vec<RecapPoint>,
}

/// A line that a recap may cover, with the recap that would end there.
struct CoverableLine<'a> {
    from: Name,
    words: CoverableWords<'a>,
    point: RecapPoint,
}

enum CoverableWords<'a> {
    Greeting(String),
    Line(&'a TalkLine),
}

impl RecapPlan {
    /// Chooses among the `stored` recaps the one for this prompt, and finds the lines that have to be summarized next.
    pub(crate) fn of(
        reach: &MemoryReach<'_>,
        bounds: RecapBounds,
        calendar: &StoryCalendar,
        stored: &[RecapPoint],
    ) -> Self {
        let Some(current) = &reach.reading.search.current_talk else {
            return Self::default();
        };
        let lines = coverable_lines(reach, current);
        // Each count below is a number of lines from the start of the talk.
        let out_of_sight = lines.partition_point(|line| line.point.through < bounds.in_sight_from);
        let soon_out_of_sight =
            lines.partition_point(|line| line.point.through < bounds.staying_from);

        let valid = valid_recaps(&lines, stored, current.talk.id);
        let covered = valid.last().map_or(0, |(count, _)| *count);
        let is_behind = covered < out_of_sight;

        let world = &reach.reading.search.world;
        let outdated = if is_behind && world.is_solo_story(&current.talk) {
            recap_from_before_edit(&lines, stored, current.talk.id)
                .filter(|(count, _)| *count > covered)
        } else {
            None
        };
        let usable = best_recap(valid.iter().chain(&outdated), out_of_sight);
        let summarized = usable.map_or(0, |(count, _)| *count);

        // The characters of a room drop lines at different points. Summarizing a whole block at once serves them all.
        let goal =
            (covered + soon_out_of_sight - out_of_sight).clamp(soon_out_of_sight, lines.len());
        let base = valid.last().map(|(_, point)| *point);
        Self {
            usable: usable.map(|(_, point)| *point),
            recap: PromptRecap {
                has_gap: summarized < out_of_sight,
                ..hearing_of(current, &lines[..summarized])
            },
            is_behind,
            due: (covered < soon_out_of_sight)
                .then(|| DueRecap::of(&current.talk, calendar, base, &lines[covered..goal])),
        }
    }
}

/// The `stored` recaps whose digest shows that they were written from exactly the first of these `lines`. Each comes
/// with the number of lines that it covers, the shortest first. They belong to `talk` or to a talk from which it
/// branches.
fn valid_recaps(
    lines: &[CoverableLine<'_>],
    stored: &[RecapPoint],
    talk: ConversationId,
) -> Vec<(usize, RecapPoint)> {
    let (own_points, inherited_points): (Vec<_>, Vec<_>) =
        stored.iter().partition(|point| point.talk == talk);
    let own_valid = matching_summaries(lines, &own_points, |point| point.digest);

    // A branch's own recap may have been corrected, so later ones of its source don't replace it.
    let first_own = own_valid.first().map_or(usize::MAX, |(count, _)| *count);
    let mut valid = matching_summaries(lines, &inherited_points, |point| point.digest);
    valid.retain(|(count, _)| *count < first_own);
    valid.extend(own_valid);
    valid
}

/// A recap of `talk` that was written from these lines before they were edited, with the number of lines that it
/// covers. Only the one that reaches furthest is returned, because the others can be from before earlier edits.
fn recap_from_before_edit(
    lines: &[CoverableLine<'_>],
    stored: &[RecapPoint],
    talk: ConversationId,
) -> Option<(usize, RecapPoint)> {
    let own_points: Vec<_> = stored.iter().filter(|point| point.talk == talk).collect();
    matching_summaries(lines, &own_points, |point| point.outline).pop()
}

/// The shortest of the `candidates` that covers all the lines that are out of sight, or else the one that reaches
/// furthest. They must come shortest first. `None` if no line is out of sight.
fn best_recap<'a>(
    mut candidates: impl DoubleEndedIterator<Item = &'a (usize, RecapPoint)> + Clone,
    out_of_sight: usize,
) -> Option<&'a (usize, RecapPoint)> {
    if out_of_sight == 0 {
        return None;
    }
    let furthest = candidates.clone().next_back();
    candidates
        .find(|(count, _)| *count >= out_of_sight)
        .or(furthest)
}

/// The recaps that have the same `key` as one of the lines, each with the number of lines that it covers.
fn matching_summaries(
    lines: &[CoverableLine<'_>],
    stored: &[&RecapPoint],
    key: fn(&RecapPoint) -> Uuid,
) -> Vec<(usize, RecapPoint)> {
    let stored: HashMap<_, _> = stored.iter().map(|point| (key(point), **point)).collect();
    (1..)
        .zip(lines)
        .filter_map(|(count, line)| Some((count, *stored.get(&key(&line.point))?)))
        .collect()
}

/// The greeting and the lines of the current talk that a recap for this prompt may cover, oldest first.
fn coverable_lines<'a>(
    reach: &'a MemoryReach<'_>,
    current: &CurrentTalk,
) -> Vec<CoverableLine<'a>> {
    let talk = &current.talk;
    let world = &reach.reading.search.world;
    // A chat that has just become a room may still be in the index of chats, which comes after those of rooms.
    let Some((index, first)) = reach
        .indexes()
        .into_iter()
        .find_map(|index| Some((index, index.lines_of(talk.id).next()?)))
    else {
        return Vec::new();
    };

    let mut digest = RecapDigest::default();
    let mut lines = Vec::new();

    // The greeting is not a stored line. The speaker has heard it if they have heard the first one.
    let heard_first_line = first.line.order == 1 && first.line.audience.contains(&current.speaker);
    let MemoryReading {
        search, forgetting, ..
    } = reach.reading;
    let remembers_first_line =
        heard_first_line && !forgetting.has_cleared(search.person, talk.id, &first.line);
    if remembers_first_line && let Some((seat, text)) = world.greeting_in(talk) {
        let may_listeners_hear_it = talk.greeting_privacy(&current.audience).is_some();
        if may_listeners_hear_it {
            let options = &talk.state.options;
            digest.add_greeting(options.greeting, options.edited_greeting.as_deref());
            lines.push(CoverableLine {
                from: talk.name_of(seat),
                words: CoverableWords::Greeting(text),
                point: recap_point(talk.id, &digest, GREETING_ORDER),
            });
        }
    }

    let all_lines = index.lines_of(talk.id).map(|indexed| &indexed.line);
    let overtaken = forgetting.overtaken_answer(search.person, talk.id, all_lines);
    for indexed in index.recap_lines(talk.id, world.is_story(talk)) {
        let line = &indexed.line;
        let is_skipped = line.changes.skips_summaries || Some(line.id) == overtaken;
        if !is_skipped && reach.may_be_in_recap(current, line) {
            let from = talk.name_at(line.seat, line.at);
            digest.add_line(indexed, &from);
            lines.push(CoverableLine {
                from,
                words: CoverableWords::Line(line),
                point: recap_point(talk.id, &digest, line.order),
            });
        }
    }
    lines
}

fn recap_point(talk: ConversationId, digest: &RecapDigest, through: u32) -> RecapPoint {
    RecapPoint {
        talk,
        digest: digest.value(),
        outline: digest.outline(),
        through,
    }
}

/// How private a recap of these lines is, and who has missed some of them.
fn hearing_of(current: &CurrentTalk, lines: &[CoverableLine<'_>]) -> PromptRecap {
    let mut recap = PromptRecap::default();
    for coverable in lines {
        let CoverableWords::Line(line) = coverable.words else {
            continue;
        };
        recap.privacy = recap.privacy.max(Some(hearers(current).privacy(line)));
        if let Some(mark) = hearers(current).mark(line) {
            if mark.is_secret {
                recap.secret_from.extend(mark.missed_by.iter().cloned());
            }
            recap.missed_by.extend(mark.missed_by);
        }
    }
    recap
}

impl DueRecap {
    /// The newest of these lines, up to [`UNSUMMARIZED_BYTES_MAX`], as the model is to read them.
    fn of(
        talk: &Talk,
        calendar: &StoryCalendar,
        base: Option<RecapPoint>,
        coverable_lines: &[CoverableLine<'_>],
    ) -> Self {
        let mut bytes = 0;
        let (mut lines, mut points): (Vec<_>, Vec<_>) = coverable_lines
            .iter()
            .rev()
            .map(|coverable| (coverable.line(talk), coverable.point))
            .take_while(|(line, _)| {
                let fits = bytes < UNSUMMARIZED_BYTES_MAX;
                bytes += line.text.len();
                fits
            })
            .unzip();

        lines.reverse();
        points.reverse();
        add_dates(
            &mut lines,
            &coverable_lines[coverable_lines.len() - points.len()..],
            calendar,
        );
        Self {
            base,
            lines,
            points,
        }
    }

    /// The recap that covers all these lines.
    pub(crate) fn goal(&self) -> RecapPoint {
        self.points[self.points.len() - 1]
    }
}

/// Writes the story's date before the first line of each of its days.
fn add_dates(
    lines: &mut [PromptLine],
    coverable_lines: &[CoverableLine<'_>],
    calendar: &StoryCalendar,
) {
    let mut previous_date = None;
    for (line, coverable) in lines.iter_mut().zip(coverable_lines) {
        let CoverableWords::Line(talk_line) = coverable.words else {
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

impl CoverableLine<'_> {
    fn line(&self, talk: &Talk) -> PromptLine {
        let text = match &self.words {
            CoverableWords::Greeting(text) => text.clone(),
            CoverableWords::Line(line) if line.whisper => {
                format!(
                    "(in a whisper to {}) {}",
                    talk.names_of(&line.to).join(", "),
                    with_deeds(line)
                )
            }
            CoverableWords::Line(line) => with_deeds(line),
        };
        PromptLine {
            from: self.from.clone(),
            text,
            kind: MessageKind::Line,
            sentiment: 0.0,
        }
    }
}
