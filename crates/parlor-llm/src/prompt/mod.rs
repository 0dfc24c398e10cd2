//! Turns what a character knows into a request to a model: a pure function with bounded output.
//!
//! The system text says who speaks, where, and by which rules; the turns are the conversation as the speaker
//! remembers it. A card's lore gets about a quarter of the budget. If the total is too long, the card's example
//! dialogues are dropped first, then the oldest recalled lines, and then the oldest lines of the conversation. The line to
//! answer and the start of the persona are always kept. The speaker's life, and what it has witnessed, get what is left.
//!
//! This applies between characters. Prompts for talking to a person have a different layout (`chat`).
//!
//! # What to notice
//! - What people and models say is data. [`data`] ensures that it can't look like the structure around it. An author's
//!   text arrives as written.
//! - Turns alternate, and start and end with the other speakers: some chat templates allow no other order.

mod authored;
mod card;
pub(super) mod chat;
pub(super) mod client;
mod crisis;
pub mod data;
mod facts;
mod forgery;
mod life;
mod quarrels;
pub(super) mod recap;
pub(super) mod shaped;
mod summary;
pub(super) mod summary_frame;
mod system;
mod tags;
mod witnessed;
mod words;

pub(super) use summary::{SUMMARY_TOKENS_MAX, SUMMARY_TOKENS_USUAL, summary_request, summary_rows};

use super::model::{ModelRequest, PromptTurn, TurnRole};
use super::tokens::{estimate, head};
use card::SpeakerTexts;
use data::SpeakerNames;
use parlor_cards::lore::{Lore, LoreBudget, LorePlace, LoreRole, TokenRequest, share};
use parlor_model::MessageKind;
use parlor_world::prompt::PromptWitnessed;
use parlor_world::{Llm, Prompt, PromptLine, Purpose, Recollection};
use serde::Serialize;
use system::SystemText;
use witnessed::WitnessedFormat;

/// Tokens that providers add around each turn and around the system text.
const TURN_TOKENS: usize = 4;
/// Token overhead per line: colon, line break, "(aside)", how long ago it was said.
const LABEL_TOKENS: usize = 10;
/// Tokens for the notes and headings that depend on which lines are included.
const NOTES_TOKENS: usize = 64;
/// A persona is never cut below this many tokens.
const PERSONA_TOKENS_MIN: usize = 64;
/// The line to answer is never cut below this many tokens.
const HEARD_TOKENS_MIN: usize = 128;

/// The speaker's life and what it has witnessed fill a prompt up to this size, because a world pays for it with every line.
const FILLED_TOKENS_MAX: usize = 2_500;
/// A local model is slow to read, so its prompts are filled only up to this size. The life alone never fills one further.
const LOCAL_FILLED_TOKENS_MAX: usize = 1_400;
/// Beside a long persona, a prompt is still filled until its lines have this many tokens.
const FILLED_LINE_TOKENS_MIN: usize = 600;
/// What was witnessed takes at most 1/n of the context.
const WITNESSED_SHARE: usize = 3;
/// It leaves 1/n of the free tokens to the speaker's life, if that needs them.
const LIFE_SHARE: usize = 3;
/// Older lines that are relevant get at most 1/n of the tokens for what was witnessed.
const OLDER_LINES_SHARE: usize = 3;

const WITNESSED_TITLE: &str = "What you have witnessed lately, oldest first. Whoever wasn't there knows it only if somebody tells them:";

/// How long a request and its reply may be.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PromptLimits {
    /// Token limit for the system text and turns, excluding the reply.
    pub context_tokens_max: u32,
    pub reply_tokens_max: u32,
    /// Character limit for the line extracted from the reply.
    pub line_chars_max: u32,
    /// The size is only the default, so memories get a smaller share of it than if somebody had chosen it.
    pub has_modest_memory: bool,
    /// See [`crate::model::ModelHabits::caches_one_prompt`].
    pub caches_one_prompt: bool,
    /// See [`crate::model::ModelHabits::is_local`].
    pub is_local: bool,
}

impl From<&Llm> for PromptLimits {
    fn from(llm: &Llm) -> Self {
        Self {
            context_tokens_max: llm.context_tokens(),
            reply_tokens_max: llm.sampling().reply_tokens(),
            line_chars_max: llm.line_chars_max,
            has_modest_memory: false,
            caches_one_prompt: false,
            is_local: false,
        }
    }
}

impl Default for PromptLimits {
    fn default() -> Self {
        Self::from(&Llm::default())
    }
}

/// A request, and what did not fit into it.
#[derive(Debug, Clone, PartialEq)]
pub struct FittedRequest {
    pub request: ModelRequest,
    pub report: PromptSize,
}

/// How long a request is, in tokens as [`super::tokens::estimate`] counts them, and what was left
/// out of it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct PromptSize {
    pub system_tokens: usize,
    pub turn_tokens: Vec<usize>,
    /// The total.
    pub tokens: usize,
    pub lore_dropped: usize,
    /// A constant entry was cut.
    pub lore_cut: bool,
    pub examples_dropped: usize,
    pub recalled_dropped: usize,
    pub memory_dropped: usize,
    pub persona_cut: bool,
    /// The line to answer was cut, because it alone exceeds the limit.
    pub heard_cut: bool,
}

/// Builds the request for this line. The same prompt always gives the same request.
pub fn build(prompt: &Prompt, limits: &PromptLimits) -> FittedRequest {
    if prompt.chat.is_some() {
        return chat::ChatLayout::new(prompt, limits).build();
    }
    let mut draft = PromptDraft::new(prompt, limits);
    draft.fit();
    draft.finish()
}

/// The parts of a prompt that have not been dropped yet.
struct PromptDraft<'a> {
    prompt: &'a Prompt,
    limits: &'a PromptLimits,
    names: SpeakerNames,
    texts: SpeakerTexts,
    /// Lore that is inserted between the lines, with its depth in lines from the end.
    inserted_lore: Vec<(usize, Lore)>,
    /// Best first, as in the prompt.
    recalled: Vec<&'a Recollection>,
    /// Oldest first.
    memory: Vec<&'a PromptLine>,
    /// Still earlier lines of the conversation, which are added if there is space. Newest first.
    earlier: &'a [PromptLine],
    witnessed: String,
    life: String,
    /// The line to answer, when it had to be cut.
    cut_heard_line: Option<String>,
    report: PromptSize,
}

impl<'a> PromptDraft<'a> {
    /// Starts a draft with the lore that fits, and with all of the prompt's lines and recollections.
    fn new(prompt: &'a Prompt, limits: &'a PromptLimits) -> Self {
        let names = SpeakerNames::of(prompt);
        let (lore, report) = fitting_lore(prompt, limits);
        let earlier = prompt
            .background
            .as_deref()
            .map_or(&[][..], |background| &background.earlier);
        // Asides take up places among the lines that a speaker remembers. For each of them, one earlier line is brought
        // back.
        let asides = prompt
            .memory
            .iter()
            .filter(|line| line.kind == MessageKind::Aside)
            .count();
        let (restored, earlier) = earlier.split_at(asides.min(earlier.len()));

        Self {
            prompt,
            limits,
            texts: SpeakerTexts::of(prompt, &lore),
            inserted_lore: lore.into_iter().filter_map(with_depth).collect(),
            names,
            recalled: prompt.recalled.iter().collect(),
            memory: restored.iter().rev().chain(&prompt.memory).collect(),
            earlier,
            witnessed: String::new(),
            life: String::new(),
            cut_heard_line: None,
            report,
        }
    }

    /// Drops whatever doesn't fit, in the order given in the module documentation.
    fn fit(&mut self) {
        let tokens_max = self.limits.context_tokens_max as usize;
        let recalled: usize = self
            .recalled
            .iter()
            .map(|recollection| line_cost(&recollection.line))
            .sum();
        let memory: usize = self.memory.iter().map(|line| line_cost(line)).sum();
        let examples: usize = self
            .texts
            .examples
            .iter()
            .map(|text| example_cost(text))
            .sum();
        let fixed = self.base_tokens() + examples + recalled;
        let total = fixed + memory;
        self.fill(fixed, total);

        let mut excess = total.saturating_sub(tokens_max);
        excess = self.drop_examples(excess);
        excess = self.drop_recalled(excess);
        excess = self.drop_memory(excess);
        excess = self.cut_persona(excess);
        self.cut_heard(excess);
    }

    /// Fills the spare space with earlier lines of the conversation, what the speaker has witnessed, and its life. The
    /// prompt has `total_tokens` so far, of which `fixed_tokens` are not for the conversation's lines.
    fn fill(&mut self, fixed_tokens: usize, total_tokens: usize) {
        let tokens_max = self.limits.context_tokens_max as usize;
        // Some of the free tokens are set aside for the life. The rest is the budget for earlier lines and experiences.
        let free = filled_tokens_max(self.limits)
            .max(fixed_tokens + FILLED_LINE_TOKENS_MIN)
            .min(tokens_max)
            .saturating_sub(total_tokens);
        let life_max = tokens_max
            .min(LOCAL_FILLED_TOKENS_MAX)
            .saturating_sub(total_tokens);
        let reserved_for_life = estimate(&life::text(self.prompt, life_max)).min(free / LIFE_SHARE);
        let budget = (free - reserved_for_life).min(tokens_max / WITNESSED_SHARE);

        // Earlier lines of this conversation get only half of the budget if the speaker has witnessed others, because
        // those may hold what this one is about.
        let witnessed = self
            .prompt
            .background
            .as_deref()
            .map(|background| &background.witnessed)
            .filter(|witnessed| !witnessed.experiences.is_empty());
        let earlier_max = if witnessed.is_none() {
            budget
        } else {
            budget / 2
        };
        let mut used = 0;
        for line in self.earlier {
            if used + line_cost(line) > earlier_max {
                break;
            }
            used += line_cost(line);
            self.memory.insert(0, line);
        }

        if let Some(witnessed) = witnessed {
            self.witnessed = self.witnessed_text(witnessed, budget - used);
        }
        used += estimate(&self.witnessed);
        self.life = life::text(self.prompt, life_max.min(free.saturating_sub(used)));
    }

    /// What the speaker has witnessed elsewhere. The latest lines come first in priority, then older lines that are
    /// relevant, and then any others.
    fn witnessed_text(&self, witnessed: &PromptWitnessed, tokens_max: usize) -> String {
        let format = WitnessedFormat {
            prompt: self.prompt,
            names: &self.names,
            witnessed,
            title: WITNESSED_TITLE,
            now: self.prompt.at,
        };
        let all = 0..witnessed.experiences.len();
        let latest_tokens_max = tokens_max - tokens_max / OLDER_LINES_SHARE;
        let latest = 0..format.fit(all.clone(), latest_tokens_max).count;
        let relevant = witnessed::relevant(witnessed, latest.clone());
        format
            .fit(latest.chain(relevant).chain(all), tokens_max)
            .text
    }

    /// The tokens of everything except spoken lines.
    fn base_tokens(&self) -> usize {
        let bare = SystemText {
            examples: &[],
            recalled: &[],
            lead_up: &[],
            ..self.parts()
        };
        let lore_tokens = self
            .inserted_lore
            .iter()
            .map(|(_, lore)| TURN_TOKENS + LABEL_TOKENS + estimate(&lore.text));
        NOTES_TOKENS + TURN_TOKENS + estimate(&bare.text()) + lore_tokens.sum::<usize>()
    }

    /// Drops the last example dialogues until `excess` tokens are saved or none are left. Returns the remaining excess.
    fn drop_examples(&mut self, mut excess: usize) -> usize {
        while excess > 0
            && let Some(last) = self.texts.examples.pop()
        {
            excess = excess.saturating_sub(example_cost(&last));
            self.report.examples_dropped += 1;
        }
        excess
    }

    /// Drops the oldest recalled lines until the prompt fits or none are left. Returns the remaining excess.
    fn drop_recalled(&mut self, mut excess: usize) -> usize {
        let mut by_age = self.recalled.clone();
        by_age.sort_by_key(|recalled| recalled.at);
        for oldest in by_age {
            if excess == 0 {
                break;
            }
            excess = excess.saturating_sub(line_cost(&oldest.line));
            self.recalled.retain(|kept| !std::ptr::eq(*kept, oldest));
            self.report.recalled_dropped += 1;
        }
        excess
    }

    /// Does the same for the conversation, but keeps its last line, which is the one to answer.
    fn drop_memory(&mut self, mut excess: usize) -> usize {
        let mut dropped = 0;
        while excess > 0 && dropped + 1 < self.memory.len() {
            excess = excess.saturating_sub(line_cost(self.memory[dropped]));
            dropped += 1;
        }
        self.memory.drain(..dropped);
        self.report.memory_dropped = dropped;
        excess
    }

    fn cut_persona(&mut self, excess: usize) -> usize {
        let tokens = estimate(&self.texts.persona);
        if excess == 0 || tokens <= PERSONA_TOKENS_MIN {
            return excess;
        }
        let keep = tokens.saturating_sub(excess).max(PERSONA_TOKENS_MIN);
        self.texts.persona = head(&self.texts.persona, keep).to_owned();
        self.report.persona_cut = true;
        excess.saturating_sub(tokens - keep)
    }

    fn cut_heard(&mut self, excess: usize) {
        if excess == 0 {
            return;
        }
        let Some(line) = self.memory.last() else {
            return;
        };
        let tokens = estimate(&line.text);
        if tokens > HEARD_TOKENS_MIN {
            let keep = tokens.saturating_sub(excess).max(HEARD_TOKENS_MIN);
            self.cut_heard_line = Some(head(&line.text, keep).to_owned());
            self.report.heard_cut = true;
        }
    }

    fn parts(&self) -> SystemText<'_> {
        // For gossip, the quoted line is shown separately, and the other lines are what led up to it.
        let lead_up = match (&self.prompt.purpose, self.memory.split_last()) {
            (Purpose::Gossip(quote), Some((last, before))) if last.text == quote.text => before,
            (Purpose::Gossip(_), _) => &self.memory,
            (Purpose::Open | Purpose::Reply | Purpose::Aside, _) => &[],
        };
        SystemText {
            prompt: self.prompt,
            names: &self.names,
            texts: &self.texts,
            examples: &self.texts.examples,
            recalled: &self.recalled,
            lead_up,
            witnessed: &self.witnessed,
            life: &self.life,
            line_chars_max: self.limits.line_chars_max,
        }
    }

    /// The conversation as turns. If nothing has been said yet, or the speaker spoke last, a note in brackets asks
    /// for the line.
    fn turns(&self) -> Vec<PromptTurn> {
        let mut turns: Vec<PromptTurn> = Vec::new();
        let lines: &[&PromptLine] = match self.prompt.purpose {
            // The lines that gossip is about are in the system text.
            Purpose::Gossip(_) => &[],
            Purpose::Open | Purpose::Reply | Purpose::Aside => self.memory.as_slice(),
        };

        for (index, line) in lines.iter().enumerate() {
            let depth = lines.len() - index;
            add_lore(
                &mut turns,
                &self.inserted_lore,
                depth,
                lines.len(),
                self.prompt,
            );
            let is_last = index + 1 == lines.len();
            let text = match self.cut_heard_line.as_deref() {
                Some(cut) if is_last => cut,
                _ => &line.text,
            };
            self.add_line(&mut turns, line, text);
        }
        let after_last_line = 0;
        add_lore(
            &mut turns,
            &self.inserted_lore,
            after_last_line,
            lines.len(),
            self.prompt,
        );

        // The turns must begin with a user turn.
        if turns
            .first()
            .is_some_and(|turn| turn.role == TurnRole::Assistant)
        {
            turns.insert(0, PromptTurn::new(TurnRole::User, self.beginning()));
        }
        let speaker_name = &self.prompt.speaker.name;
        if lines.last().is_none_or(|line| line.from == *speaker_name) {
            append(&mut turns, TurnRole::User, None, &self.cue());
        }
        turns
    }

    /// Adds a line. Consecutive lines from the same side are merged into one turn.
    fn add_line(&self, turns: &mut Vec<PromptTurn>, line: &PromptLine, text: &str) {
        let words = data::speech(text, &self.names);
        let (role, text) = if line.from == self.prompt.speaker.name {
            (TurnRole::Assistant, words)
        } else {
            (TurnRole::User, labelled(line, &words))
        };
        append(turns, role, Some(data::name(&line.from)), &text);
    }

    /// The note placed before the speaker's own first line, since a request must start with a user turn.
    fn beginning(&self) -> &'static str {
        // `order` numbers the line to be spoken, so this is true if the conversation has more lines than the prompt.
        if self.prompt.order as usize > self.memory.len() + 1 {
            "(Earlier lines are left out.)"
        } else {
            "(You began.)"
        }
    }

    /// The note that asks for a line when there is none to answer.
    fn cue(&self) -> String {
        let addressees: Vec<String> = self.prompt.to.iter().map(|name| data::name(name)).collect();
        let addressees = words::list(&addressees);
        match &self.prompt.purpose {
            Purpose::Gossip(_) => {
                format!("(You are alone with {addressees} now. Tell {addressees}.)")
            }
            _ if self.memory.is_empty() && addressees.is_empty() => "(You begin.)".to_owned(),
            _ if self.memory.is_empty() => format!("(You begin: say something to {addressees}.)"),
            _ => "(Go on.)".to_owned(),
        }
    }

    fn finish(self) -> FittedRequest {
        let system = self.parts().text();
        let turns = self.turns();
        FittedRequest::of(system, turns, self.limits, self.report)
    }
}

impl FittedRequest {
    fn of(
        system: String,
        turns: Vec<PromptTurn>,
        limits: &PromptLimits,
        mut report: PromptSize,
    ) -> Self {
        report.system_tokens = TURN_TOKENS + estimate(&system);
        report.turn_tokens = turns
            .iter()
            .map(|turn| TURN_TOKENS + estimate(&turn.text))
            .collect();
        report.tokens = report.system_tokens + report.turn_tokens.iter().sum::<usize>();
        let request = ModelRequest {
            system,
            turns,
            tokens_out_max: limits.reply_tokens_max,
            ..ModelRequest::default()
        };
        Self { request, report }
    }
}

/// Adds the lore that belongs `depth` lines before the end. Lore deeper than `line_count` goes at the start.
fn add_lore(
    turns: &mut Vec<PromptTurn>,
    inserted_lore: &[(usize, Lore)],
    depth: usize,
    line_count: usize,
    prompt: &Prompt,
) {
    for (_, lore) in inserted_lore
        .iter()
        .filter(|(lore_depth, _)| (*lore_depth).min(line_count) == depth)
    {
        let text = authored::text(prompt, &lore.text);
        match lore.role {
            LoreRole::System => append(turns, TurnRole::User, None, &format!("({text})")),
            LoreRole::User => append(turns, TurnRole::User, None, &text),
            LoreRole::Assistant => append(turns, TurnRole::Assistant, None, &text),
        }
    }
}

/// Appends text to the last turn, or starts a new turn if the role differs.
fn append(turns: &mut Vec<PromptTurn>, role: TurnRole, name: Option<String>, text: &str) {
    match turns
        .last_mut()
        .filter(|turn| turn.role == role && turn.uses.is_empty())
    {
        Some(turn) => {
            turn.text.push('\n');
            turn.text.push_str(text);
        }
        None => turns.push(PromptTurn {
            name,
            ..PromptTurn::new(role, text)
        }),
    }
}

/// The lore that fits, in its original order, and a report that counts the rest.
fn fitting_lore(prompt: &Prompt, limits: &PromptLimits) -> (Vec<Lore>, PromptSize) {
    let persona = estimate(&prompt.speaker.description());
    let budget = LoreBudget::within(limits.context_tokens_max as usize, persona);
    let requests = prompt.lore.iter().map(|lore| TokenRequest {
        tokens: estimate(&lore.text),
        is_constant: lore.is_constant,
        priority: lore.priority,
    });
    let shares = share(&requests.collect::<Vec<_>>(), budget);

    let mut lore_cut = false;
    let lore: Vec<Lore> = prompt
        .lore
        .iter()
        .zip(shares)
        .filter_map(|(lore, tokens)| {
            let text = head(&lore.text, tokens?).to_owned();
            lore_cut |= text.len() < lore.text.len();
            Some(Lore { text, ..*lore })
        })
        .collect();
    let report = PromptSize {
        lore_dropped: prompt.lore.len() - lore.len(),
        lore_cut,
        ..PromptSize::default()
    };
    (lore, report)
}

/// Lore that is inserted between the lines, with its depth in lines from the end. Lore in the character's own voice
/// never comes last, because that is the place of the line to answer.
fn with_depth(lore: Lore) -> Option<(usize, Lore)> {
    let LorePlace::Depth(depth) = lore.place else {
        return None;
    };
    let depth_min = if lore.role == LoreRole::Assistant {
        1
    } else {
        0
    };
    Some((depth_min.max(depth as usize), lore))
}

/// Formats a line for a turn or a list: the speaker's name, then the words.
fn labelled(line: &PromptLine, words: &str) -> String {
    let from = data::name(&line.from);
    match line.kind {
        MessageKind::Line => format!("{from}: {words}"),
        MessageKind::Aside => format!("{from} (aside): {words}"),
        MessageKind::Scene => format!("({words})"),
    }
}

fn filled_tokens_max(limits: &PromptLimits) -> usize {
    if limits.is_local {
        LOCAL_FILLED_TOKENS_MAX
    } else {
        FILLED_TOKENS_MAX
    }
}

/// An upper bound on the tokens that a line adds to a prompt.
fn line_cost(line: &PromptLine) -> usize {
    TURN_TOKENS + LABEL_TOKENS + estimate(&line.from) + estimate(&line.text)
}

fn example_cost(text: &str) -> usize {
    estimate(text) + LABEL_TOKENS
}
