//! Fits memories into the space that the history doesn't need.
//!
//! If the whole past fits, it goes into the system text. Otherwise the system text gets the standing memories, and the
//! note gets those that are relevant to the latest line. The note is never cached and costs the full price each time,
//! so it gets the smaller part: the best matches for most lines, and more for a question. The system text yields space to
//! a growing history in a few large steps, so that it rarely changes.

use super::days::MemoryGroup;
use super::{ChatLayout, marks};
use crate::prompt::{SUMMARY_TOKENS_MAX, SUMMARY_TOKENS_USUAL, TURN_TOKENS, data};
use crate::tokens::{estimate, head};
use parlor_model::LineKey;
use parlor_model::talks::memory_source::MemorySource;
use parlor_model::text::nameless::NAMELESS;
use parlor_ranking::asks_something;
use parlor_services::dialect::MemoryBudget;
use parlor_world::prompt::{PromptPartKind, RecalledLine};
use std::collections::{BTreeMap, HashSet};

/// What changes from line to line usually takes 1/n of the context, or this many tokens if that is more.
const RELEVANT_SHARE: usize = 12;
const RELEVANT_TOKENS_MIN: usize = 650;
/// For a question it may take this many, because a missed line would make the answer wrong.
const QUESTION_TOKENS: usize = 3_000;
/// If this many of the best matches are too long for the usual budget, they get that of a question.
const BEST_MATCHES: usize = 3;
/// For a line that asks nothing, older lines of the same talk are recalled only until they have this many tokens.
const REMARK_TOKENS_FROM_HERE: usize = 150;
/// Tokens for a recalled line's speaker and date.
const ROW_TOKENS: usize = 16;
/// The space that the system text leaves to a growing history, in percent of what the card leaves. After the last step,
/// the history may have all of it.
const HISTORY_STEPS: [usize; 2] = [8, 42];
/// By default, memories are added until the system text and the greeting of a talk have this size.
const MODEST_FIRST_PROMPT_TOKENS: usize = 3_700;
/// What memories keep even beside a long card.
const MODEST_MEMORY_TOKENS_MIN: usize = 1_800;
/// What they keep beside a long card if the person has only said hello.
const HELLO_MEMORY_TOKENS_MIN: usize = 300;
/// Tokens for the headings and today's date.
const HEADINGS_TOKENS: usize = 40;

pub(crate) struct FittedMemories {
    /// What the character has witnessed of its world's own life, for the system text.
    pub(super) conversations: String,
    /// The remembered lines, which follow them.
    pub(super) standing: String,
    /// The summary of the person, which follows them.
    pub(super) summary: String,
    /// The parts that go into the note.
    pub(super) changing: Vec<(PromptPartKind, String)>,
    /// The relevant lines that were included in either place.
    pub(crate) relevant_keys: Vec<LineKey>,
    /// The number of relevant lines that were left out.
    pub(super) dropped: usize,
}

/// About how many tokens these lines take in a prompt.
fn tokens_of<'a>(lines: impl IntoIterator<Item = &'a RecalledLine>) -> usize {
    lines
        .into_iter()
        .map(|line| ROW_TOKENS + estimate(&line.text))
        .sum()
}

/// Keeps only the best few of the lines from this talk, which is all that a remark needs beside the summary. Lines from
/// other talks all stay. `lines` are ordered best first.
fn keep_best_from_here(lines: &mut Vec<&RecalledLine>) {
    let mut tokens = 0;
    lines.retain(|line| {
        let is_kept = !line.is_from_here || tokens < REMARK_TOKENS_FROM_HERE;
        if line.is_from_here {
            tokens += tokens_of([*line]);
        }
        is_kept
    });
}

/// Lines grouped by the day on which they were said.
struct DatedLines<'a> {
    layout: &'a ChatLayout<'a>,
    days: BTreeMap<MemoryGroup, Vec<(&'a RecalledLine, String)>>,
    tokens: usize,
}

impl<'a> DatedLines<'a> {
    fn new(layout: &'a ChatLayout<'a>) -> Self {
        Self {
            layout,
            days: BTreeMap::new(),
            tokens: 0,
        }
    }

    /// Adds lines in order, and stops at the first that doesn't fit in `budget`. Returns false if it stopped early.
    fn fill(&mut self, lines: impl IntoIterator<Item = &'a RecalledLine>, budget: usize) -> bool {
        let narration_in_history = self.layout.narration_from(self.layout.lines_out_of_sight);
        for line in lines {
            if line.is_narration && line.is_from_here && narration_in_history.contains(&&line.text)
            {
                continue;
            }

            // Each heading and each row is followed by a line break, which counts as a token.
            let day = self.layout.group_of(line);
            let heading = if self.days.contains_key(&day) {
                0
            } else {
                estimate(&self.layout.heading_of(day)) + 1
            };
            let row = self.row(line);
            let tokens = self.tokens + heading + estimate(&row) + 1;
            if tokens > budget {
                return false;
            }

            self.tokens = tokens;
            self.days.entry(day).or_default().push((line, row));
        }
        true
    }

    /// Words one remembered line for the prompt: who said it, the action that came with it, and its mark.
    fn row(&self, line: &RecalledLine) -> String {
        let layout = self.layout;
        let words = data::quoted(&line.text, &layout.names);
        let mut row = match &line.source {
            _ if line.is_narration => format!("This happened: \"{words}\""),
            MemorySource::Own => match &line.other_persona {
                Some(name) => format!("You said to {} \"{words}\"", layout.display_name(name)),
                None => format!("You said \"{words}\""),
            },
            MemorySource::Heard(name) => format!("{} said \"{words}\"", layout.display_name(name)),
            MemorySource::Notebook if layout.chat.memories.has_personas => {
                format!("You were left the note \"{words}\"")
            }
            MemorySource::Notebook => format!("{} noted \"{words}\"", layout.remembered_person()),
        };
        if let Some(deeds) = &line.deeds {
            row = format!(
                "{row} and took the action {}",
                data::quoted(deeds, &layout.names)
            );
        }
        match layout.chat.memories.marks.get(&line.key) {
            Some(mark) => format!("{row} ({})", marks::wording(mark)),
            None => row,
        }
    }

    fn lines(&self) -> impl Iterator<Item = &'a RecalledLine> {
        self.days.values().flatten().map(|(line, _)| *line)
    }

    /// Formats the lines, oldest first. Returns `None` if there are none.
    fn text(mut self, title: &str) -> Option<String> {
        let days = std::mem::take(&mut self.days);
        if days.is_empty() {
            return None;
        }

        let mut text = title.to_owned();
        for (day, mut rows) in days {
            // The sort is stable, so the reversal decides the order of lines with the same time.
            rows.reverse();
            rows.sort_by_key(|(line, _)| line.at);
            text = text + "\n" + &self.layout.heading_of(day);
            text.extend(rows.iter().flat_map(|(_, row)| ["\n", row]));
        }
        Some(text)
    }
}

impl ChatLayout<'_> {
    /// How much the caller should recall. It is never less than the memories' share, even beside a full history,
    /// because the lines yield to some memories.
    pub(crate) fn memory_budget(&self) -> MemoryBudget {
        let share = self.memory_share().saturating_sub(HEADINGS_TOKENS);
        let tokens = self.budget_beside(self.tokens_in_sight()).max(share);
        MemoryBudget {
            lines_out_of_sight: self.lines_out_of_sight,
            lines_leaving: self.trimming().lines_leaving(&self.line_tokens),
            are_leaving_next: self.limits.caches_one_prompt,
            context_tokens: self.limits.context_tokens_max,
            tokens,
            relevant_tokens: tokens.min(self.question_tokens()),
        }
    }

    /// The tokens of the memories to which the lines yield: what the character always has in mind, what it recalls of its own
    /// life, and the best evidence for a question.
    pub(super) fn essential_memory_tokens(&self) -> usize {
        let memories = &self.chat.memories;
        let half = self.memory_share() / 2;
        let standing = estimate(&self.summary()) + tokens_of(&memories.constant_lines);
        let (earlier, meanwhile) = self.witnessed();
        let own_life = [self.recollections(), meanwhile, vec![earlier]].concat();

        match standing.min(half) + self.evidence_tokens() + estimate(&own_life.concat()) {
            0 => 0,
            tokens => (tokens + HEADINGS_TOKENS).min(self.memory_share()),
        }
    }

    /// The tokens of the best matches for a question, up to half of the memories' share. A remark has none.
    fn evidence_tokens(&self) -> usize {
        if !self.is_question() {
            return 0;
        }
        tokens_of(self.chat.memories.relevant.iter().take(BEST_MATCHES))
            .min(self.memory_share() / 2)
    }

    /// Returns the tokens that the context has free for memories next to a history of this many tokens.
    fn free_beside(&self, history: usize) -> usize {
        let mut free = self.budget.shared.saturating_sub(history);
        if self.lines_out_of_sight > 0 {
            free = free.min(self.memory_share());
        }
        free.saturating_sub(HEADINGS_TOKENS)
    }

    /// Like [`Self::free_beside`], but within the limit for memories.
    fn budget_beside(&self, history: usize) -> usize {
        let limit = self.memory_limit().saturating_sub(HEADINGS_TOKENS);
        self.free_beside(history).min(limit)
    }

    /// Like [`Self::budget_beside`], but with what a question may add to the default limit. A limit that somebody has set
    /// is never exceeded, and neither is the size of a first prompt.
    fn question_budget_beside(&self, history: usize) -> usize {
        let budget = self.budget_beside(history);
        if !self.has_default_memory_limit() || self.is_first_answer() {
            return budget;
        }
        let extra = self.question_tokens() - self.usual_relevant_tokens();
        self.free_beside(history).min(budget + extra)
    }

    /// True if nobody has set the size of the context or of the memories.
    fn has_default_memory_limit(&self) -> bool {
        self.limits.has_modest_memory && self.chat.memories.tokens_max.is_none()
    }

    /// The most tokens that memories take, however much is free.
    fn memory_limit(&self) -> usize {
        if !self.has_default_memory_limit() {
            return self
                .chat
                .memories
                .tokens_max
                .map_or(usize::MAX, |tokens| tokens as usize);
        }

        let card_tokens = self.context() - self.budget.beside_card + self.budget.examples;
        let greeting = self
            .prompt
            .memory
            .first()
            .filter(|line| line.from == self.prompt.speaker.name);
        let greeting_tokens = greeting.map_or(0, |line| self.line_cost(0, line));
        let tokens_min = if self.prompt.has_heard_only_hello() {
            HELLO_MEMORY_TOKENS_MIN
        } else {
            MODEST_MEMORY_TOKENS_MIN
        };
        MODEST_FIRST_PROMPT_TOKENS
            .saturating_sub(card_tokens + greeting_tokens)
            .max(tokens_min)
    }

    /// True if the others have said at most one line so far.
    fn is_first_answer(&self) -> bool {
        self.prompt
            .memory
            .iter()
            .filter(|line| line.from != self.prompt.speaker.name)
            .nth(1)
            .is_none()
    }

    /// True if the line to answer asks something.
    pub(super) fn is_question(&self) -> bool {
        self.prompt
            .line_to_answer()
            .is_some_and(|line| asks_something(&line.text))
    }

    fn usual_relevant_tokens(&self) -> usize {
        RELEVANT_TOKENS_MIN.max(self.limits.context_tokens_max as usize / RELEVANT_SHARE)
    }

    /// The most tokens that the relevant lines may take. Space for a question is kept free even while none is asked, so
    /// that the cached system text needn't change. A talk's first answer is the exception, because nothing is cached
    /// before it.
    fn question_tokens(&self) -> usize {
        let usual = self.usual_relevant_tokens();
        if self.is_first_answer() && !self.is_question() {
            return usual;
        }
        usual.max(QUESTION_TOKENS)
    }

    /// The tokens that the note gives to `lines`, which are ordered best first.
    fn relevant_tokens(&self, lines: &[&RecalledLine]) -> usize {
        if self.is_question() {
            return self.question_tokens();
        }
        let best = tokens_of(lines.iter().copied().take(BEST_MATCHES));
        best.clamp(self.usual_relevant_tokens(), self.question_tokens())
    }

    /// Returns the tokens that the system text has for remembered lines, next to a summary of this many tokens. They don't
    /// depend on the parts that change from line to line.
    fn standing_budget(&self, summary_tokens: usize) -> usize {
        let used = self.tokens_in_sight();
        let budget = self.budget.beside_card.saturating_sub(self.budget.examples);
        // The space that is kept for the history: the first step that holds it, or everything once lines have been
        // dropped.
        let step = HISTORY_STEPS
            .into_iter()
            .map(|percent| budget * percent / 100)
            .find(|step| self.lines_out_of_sight == 0 && used <= *step);

        let spare = (budget - step.unwrap_or(budget))
            .min(self.question_budget_beside(0))
            .saturating_sub(self.question_tokens() + SUMMARY_TOKENS_USUAL + TURN_TOKENS);
        let share = self.memory_share().saturating_sub(HEADINGS_TOKENS);
        spare.max((share / 2).saturating_sub(summary_tokens))
    }

    /// What a speaker of a remembered line is called.
    pub(super) fn display_name(&self, name: &str) -> String {
        match name {
            NAMELESS if self.prompt.to == [NAMELESS] => self.addressee(),
            NAMELESS => "somebody else".to_owned(),
            name => data::name(name),
        }
    }

    /// Chooses the memories that fit, and formats them for the system text and the note.
    pub(crate) fn memories(&self) -> FittedMemories {
        let memories = &self.chat.memories;
        let summary = self.summary();
        let recalled = self.recollections();
        let mut dropped = self.prompt.recalled.len() - recalled.len();
        let (conversations, meanwhile) = self.witnessed();
        let recollections = [recalled, meanwhile].concat();
        let taken_tokens = estimate(&summary)
            + estimate(&conversations)
            + recollections
                .iter()
                .map(|part| estimate(part) + 1)
                .sum::<usize>();
        // The standing lines go into the system text, and the relevant ones into the note.
        let (standing, relevant) = self.fit_remembered_lines(taken_tokens, estimate(&summary));

        // For the report, find which of the relevant memories have made it into either place.
        let in_sight: HashSet<_> = standing
            .lines()
            .chain(relevant.lines())
            .map(|line| line.key)
            .collect();
        let relevant_keys: Vec<_> = memories
            .relevant
            .iter()
            .map(|line| line.key)
            .filter(|key| in_sight.contains(key))
            .collect();
        dropped += memories.relevant.len() - relevant_keys.len();

        let mut changing: Vec<_> = recollections
            .into_iter()
            .map(|text| (PromptPartKind::Recollections, text))
            .collect();
        let relevant = relevant.text("You remember this too; what is later counts more:");
        changing.extend(relevant.map(|text| (PromptPartKind::Memories, text)));
        let standing = standing.text("\n\nWhat you remember; what is later counts more:");
        FittedMemories {
            conversations,
            standing: standing.unwrap_or_default(),
            summary,
            changing,
            relevant_keys,
            dropped,
        }
    }

    /// Returns the remembered lines for the system text, and those for the note. Other memories have `taken_tokens`
    /// already, of which `summary_tokens` are the summary's.
    fn fit_remembered_lines(
        &self,
        taken_tokens: usize,
        summary_tokens: usize,
    ) -> (DatedLines<'_>, DatedLines<'_>) {
        let memories = &self.chat.memories;
        let tokens_left = self
            .budget_beside(self.tokens_in_sight())
            .saturating_sub(taken_tokens);
        let mut relevant = DatedLines::new(self);

        // If the whole past fits, nothing has to be chosen. The sum is a quick test that saves formatting a long past.
        let whole_tokens: usize = memories
            .all_lines
            .iter()
            .map(|line| estimate(&line.text))
            .sum();
        if !memories.all_lines.is_empty() && whole_tokens <= tokens_left {
            let mut whole = DatedLines::new(self);
            if whole.fill(&memories.all_lines, tokens_left) {
                return (whole, relevant);
            }
        }

        // Space is reserved for a question's evidence, or the standing lines could take all that the character's own
        // life has left.
        let reserved = match self.evidence_tokens() {
            0 => 0,
            evidence => evidence + HEADINGS_TOKENS,
        };
        let standing_budget = self
            .standing_budget(summary_tokens)
            .min(tokens_left.saturating_sub(reserved));
        let mut standing = DatedLines::new(self);
        standing.fill(&memories.constant_lines, standing_budget);

        // The note gets the relevant lines, and then the constant ones that the system text had no space for. The text
        // is part of the key, because a different part of a long line may be relevant.
        let mut placed: HashSet<_> = standing
            .lines()
            .map(|line| (line.key, &line.text))
            .collect();
        let mut note_candidates: Vec<_> = memories
            .relevant
            .iter()
            .chain(&memories.constant_lines)
            .filter(|line| placed.insert((line.key, &line.text)))
            .collect();
        if !self.is_question() {
            keep_best_from_here(&mut note_candidates);
        }

        let free = self
            .question_budget_beside(self.tokens_in_sight())
            .saturating_sub(taken_tokens + standing.tokens);
        let tokens = self.relevant_tokens(&note_candidates).min(free);
        relevant.fill(note_candidates, tokens);
        (standing, relevant)
    }

    fn remembered_person(&self) -> String {
        match &self.chat.memories.person {
            Some(name) => self.display_name(name),
            None => self.addressee(),
        }
    }

    /// The summary of the person, with its heading. It changes more often than the remembered lines, so it comes after
    /// them.
    fn summary(&self) -> String {
        let memories = &self.chat.memories;
        let summary = data::summary(&memories.summary, &self.names);
        let summary = head(&summary, SUMMARY_TOKENS_MAX.min(self.memory_share() / 2));
        if summary.is_empty() {
            return String::new();
        }

        let subject = if memories.has_personas {
            "the people you have met".to_owned()
        } else {
            self.remembered_person()
        };
        let mark = match &memories.other_characters[..] {
            [] => String::new(),
            others => format!(" ({} may not know it)", marks::listed(others)),
        };
        format!("\n\nWhat you remember of {subject}{mark}:\n{summary}")
    }
}
