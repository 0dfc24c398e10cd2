//! The single code path for a character's answer: in a chat, in a room, and for a program that supplies its own talk.
//!
//! ```text
//! turn, lines heard ─▶ prompt, with care ─▶ facts, memories ─▶ dialect ─▶ pieces, then the whole line
//! ```
//!
//! The caller reads the lines from its tables, and stores the answer in them.

mod care;
mod continuation;
mod danger;
mod default_note;
mod filtered_talks;
mod heard;
mod line_marker;
mod own_life;
mod personas;
mod pieces;
mod plot;
mod prepared;
mod rejection;
mod treatments;
mod turn;
mod values;

pub(crate) use self::heard::{AudibleLine, HeardTalk};
pub(crate) use self::line_marker::ChatMarks;
pub(crate) use self::prepared::PreparedAnswer;

use self::danger::{DangerFinding, SideChecks};
use self::filtered_talks::FilteredTalks;
use self::line_marker::LineMarker;
use self::plot::PlotLines;
use self::rejection::SuspectLines;
use self::treatments::Treatments;
use crate::talk::parts::TalkParts;
use crate::talk::stretch::CheckedLine;
use parlor_engine::companions::CompanionRules;
use parlor_engine::scene::prompt_line;
use parlor_memory::TalkMemory;
use parlor_memory::turn::{TalkHistory, TurnContext, chat_model, needs_memories};
use parlor_model::talks::talk::TalkLine;
use parlor_model::{ChatTask, Dice, LineCare};
use parlor_ports::PortResult;
use parlor_ranking::recallable::is_recallable;
use parlor_runtime::WorldRuntime;
use parlor_services::dialect::ChatModel;
use parlor_world::{ChatPrompt, Prompt, Recollection, World};
use std::sync::Arc;
use std::time::Duration;
use tokio::time::timeout;
use uuid::Uuid;

/// The longest that a person in a crisis waits for a long history to be read.
const URGENT_RECALL_MAX: Duration = Duration::from_secs(2);

pub(crate) struct Answerer {
    parts: Arc<TalkParts>,
    memory: TalkMemory,
    treatments: Treatments,
    side_checks: SideChecks,
    filtered_talks: Arc<FilteredTalks>,
}

impl Answerer {
    pub(crate) fn new(parts: Arc<TalkParts>) -> Self {
        Self {
            memory: TalkMemory::new(parts.memory.clone()),
            side_checks: SideChecks::new(LineMarker {
                parts: parts.clone(),
                chats: None,
            }),
            filtered_talks: Arc::new(FilteredTalks::new(parts.data_cache())),
            parts,
            treatments: Treatments::new(),
        }
    }

    /// Lets the answerer mark the lines of chats in which a model notices a danger, or that a filter rejects.
    pub(crate) fn with_chats(mut self, chats: Arc<dyn ChatMarks>) -> Self {
        self.side_checks.marker.chats = Some(chats);
        self
    }

    /// Prepares a turn in a stored talk: builds the prompt, checks the answered line for a danger, and adds the plot.
    /// What comes last depends on whether a script or a model answers.
    pub(crate) async fn prepare(
        &self,
        runtime: Arc<WorldRuntime>,
        context: &TurnContext<'_>,
        mut history: TalkHistory,
    ) -> PortResult<PreparedAnswer> {
        // Narration is kept apart from the lines, so that no speaker can impersonate the narrator.
        let narration: Vec<_> = history
            .lines
            .extract_if(.., |line| line.is_narration())
            .collect();
        if context.turn.task.is_unprompted() {
            history.care = LineCare::combine(history.care, self.running_care(context).await?);
        }

        let world = runtime.engine.world().clone();
        let may_hear_greeting = history.greeting_privacy(context).is_some();
        let greeting = if may_hear_greeting {
            world.greeting_in(context.talk)
        } else {
            None
        };
        let talk = turn::heard_talk(context, &world, greeting.as_ref(), &history);
        let dice = Dice::new(runtime.engine.seed(), context.turn.id.0);
        let mut prompt = self.base_prompt(&world, &talk, dice).await?;
        turn::add_talk_details(context, &world, &mut prompt, &history.lines);
        if chat_model(&runtime, &context.character).is_some() {
            // The answer's number also counts the lines that come before the history.
            prompt.order += history.unread;
            let chat = prompt.chat.get_or_insert_default();
            self.add_surroundings(&runtime, context, dice, chat).await?;
        }

        let chat = prompt.chat.get_or_insert_default();
        turn::set_dates(context, &mut chat.calendar, &world, &history);
        chat.omits_private_lines = history.omits_private_lines;
        let is_line_rejected = history
            .lines
            .last()
            .is_some_and(|line| line.changes.rejected);
        chat.is_line_rejected = is_line_rejected;
        chat.personas = self.personas(context).await?;
        prompt.macros = world.greeting_variables(context.talk, context.turn.speaker);
        let values = self.turn_values(&world, context).await?;
        prompt.share_values(values.known_to_speaker(&world, context));
        let mut prompt = self.parts.cards.with_card(prompt).await?;

        let danger = self
            .check_turn(&runtime, context, (&talk, &history), &mut prompt)
            .await?;

        let lines = PlotLines {
            talk: &talk,
            history: &history,
            narration: &narration,
        };
        let plot = self
            .add_plot(&runtime, context, lines, values, &mut prompt)
            .await?;
        let mut prepared = PreparedAnswer::new(runtime.clone(), prompt);
        prepared.plot = plot;
        prepared.danger = danger;

        let Some(model) = chat_model(&runtime, &context.character) else {
            self.complete_for_script(&runtime, context, &history, &mut prepared)
                .await?;
            return Ok(prepared);
        };

        // A script answers a rejected line, so the prompt needs nothing that only a model reads.
        if is_line_rejected {
            return Ok(prepared);
        }

        self.complete_for_model(
            &runtime,
            model,
            context,
            (&mut history, &narration),
            &mut prepared,
        )
        .await?;
        Ok(prepared)
    }

    /// Adds what a model is told about a turn's surroundings: the other characters, the default author's note, and the
    /// asker's time zone.
    async fn add_surroundings(
        &self,
        runtime: &WorldRuntime,
        context: &TurnContext<'_>,
        dice: Dice,
        chat: &mut ChatPrompt,
    ) -> PortResult<()> {
        let world = runtime.engine.world();
        chat.company = turn::company(context, runtime, dice);
        chat.absent_cast = turn::absent_cast(context, world, dice);
        if let Some(note) = self.default_note(world, context).await? {
            chat.authors_note = note;
        }
        self.add_zone(chat, context.account_at(context.turn.asker))
            .await
    }

    /// Adds what only a model reads to a prepared answer: the character's own life, the narration, and its memories.
    async fn complete_for_model(
        &self,
        runtime: &Arc<WorldRuntime>,
        model: &dyn ChatModel,
        context: &TurnContext<'_>,
        (history, narration): (&mut TalkHistory, &[TalkLine]),
        prepared: &mut PreparedAnswer,
    ) -> PortResult<()> {
        let world = runtime.engine.world();
        let prompt = &mut prepared.prompt;
        if !prompt.crisis.is_mentioned() {
            prepared.own_life_privacy = self
                .add_own_life(world, context, &history.lines, prompt)
                .await?;
        }
        turn::restore_order(context, prompt, &mut history.lines);
        plot::place_narration(prompt, &history.lines, narration);
        prompt.guarded_names = context.guarded_names(world);

        // Note which lines may be to blame if a content filter stops the answer.
        prepared.suspects = Some(SuspectLines::of(
            &self.side_checks.marker,
            &self.filtered_talks,
            (context.talk.id, context.turn.cause),
            prompt,
            &history.lines,
        ));

        // A person in danger gets an answer without memories rather than a late one.
        let is_urgent = prompt.crisis.is_urgent();
        let recalling = self
            .memory
            .add_to_prompt(runtime, model, context, history, prompt);
        prepared.trace = if is_urgent {
            match timeout(URGENT_RECALL_MAX, recalling).await {
                Ok(trace) => Some(trace?),
                Err(_timed_out) => None,
            }
        } else {
            Some(recalling.await?)
        };
        Ok(())
    }

    /// Adapts a prepared answer to a scripted dialect.
    async fn complete_for_script(
        &self,
        runtime: &WorldRuntime,
        context: &TurnContext<'_>,
        history: &TalkHistory,
        prepared: &mut PreparedAnswer,
    ) -> PortResult<()> {
        if !prepared.prompt.is_gentle() {
            care::leave_out_crisis(&mut prepared.prompt, &history.lines);
        }
        if context.turn.task == ChatTask::Continue {
            prepared.continued_by_script = history.lines.last().map(|line| line.text.clone());
        }
        plot::present_event_as_line(&mut prepared.prompt);

        if context.account_at(context.turn.to).is_none() {
            // A scripted dialect uses different lines when it addresses another character.
            prepared.prompt.chat = None;
            return Ok(());
        }

        let asks_for_memories = history
            .lines
            .last()
            .is_some_and(|line| needs_memories(runtime, &context.character, &line.text));
        if asks_for_memories && !prepared.prompt.is_gentle() {
            let world = runtime.engine.world();
            let memories = self.memory.for_script(world, context, history).await?;
            prepared.prompt.chat.get_or_insert_default().memories = memories;
        }
        Ok(())
    }

    /// Makes a prompt tell dates and times in the zone of the person with this account.
    pub(crate) async fn add_zone(
        &self,
        chat: &mut ChatPrompt,
        account: Option<Uuid>,
    ) -> PortResult<()> {
        if let Some(account) = account {
            let zone = self.parts.store().zone(account).await?;
            chat.memories.zone = zone.and_then(|name| name.parse().ok());
        }
        Ok(())
    }

    /// The care that the person addressed needs because of any of their talks. An unprompted line has no line to
    /// answer, so it can't take the care from that line's mark.
    async fn running_care(&self, context: &TurnContext<'_>) -> PortResult<Option<LineCare>> {
        let Some(account) = context.account_at(context.turn.to) else {
            return Ok(None);
        };
        let care_context = self
            .parts
            .store()
            .care_context(account, context.talk.id)
            .await?;
        let now = self.parts.clock().now();
        Ok(care_context
            .stretch
            .and_then(|stretch| stretch.care_for_next_line(now)))
    }

    /// Has the model check the line that a turn answers, if this is the first answer to it.
    async fn check_turn(
        &self,
        runtime: &Arc<WorldRuntime>,
        context: &TurnContext<'_>,
        (talk, history): (&HeardTalk<'_>, &TalkHistory),
        prompt: &mut Prompt,
    ) -> PortResult<DangerFinding> {
        let turn = context.turn;
        let is_first_answer = turn.task.is_answer() && turn.rewrites.is_none();
        let line = history
            .lines
            .last()
            .filter(|line| is_first_answer && line.id == turn.cause && !line.changes.rejected);
        // A script's turn in a chat doesn't know the account, and its line was judged when it was said.
        let account = context
            .account_at(turn.to)
            .filter(|account| !account.is_nil());
        let Some((line, account)) = line.zip(account) else {
            return Ok(DangerFinding::default());
        };

        let world = runtime.engine.world();
        let may_confide = world.may_confide_in(&world.cast_in(context.talk));
        let stored = CheckedLine {
            account,
            talk: talk.id,
            id: line.id,
            revision: line.changes.revision,
        };
        let finding = self
            .check_for_danger(runtime, talk, prompt, may_confide, Some(stored))
            .await;
        if let Some(verdict) = &finding.verdict {
            self.follow_verdict(verdict, stored).await?;
        }
        Ok(finding)
    }

    /// Builds the parts that every prompt for people has: the lines, how they have treated the character, the care that
    /// they call for, and what they remind it of in its world. The caller adds the lore last, because it depends on
    /// everything else.
    pub(crate) async fn base_prompt(
        &self,
        world: &World,
        talk: &HeardTalk<'_>,
        dice: Dice,
    ) -> PortResult<Prompt> {
        let now = self.parts.clock().now();
        let treatments = talk.treatments(&self.treatments);
        let mut prompt = talk.prompt(world, &treatments, dice, now);

        prompt.crisis = talk.crisis(world);
        prompt.tact = talk.tact(world);
        if prompt.is_gentle() {
            // A person in pain is not answered with a mood or a bond.
            prompt.mood = None;
            prompt.bond = None;
            prompt.chat.get_or_insert_default().is_crisis_doubtful = talk.is_crisis_doubtful(world);
        } else if let Some(quarrels) = self.parts.process.quarrels(&world.name).await? {
            prompt.quarrels.grudges = quarrels.of(world, talk.character, talk.id, now).grudges;
        }

        let Some(reminder) = talk.reminder(world, now) else {
            return Ok(prompt);
        };
        let mut recalled = self.parts.store().remind(&reminder).await?;
        recalled.retain(|line| world.may_recall(talk.character, line, None));
        recalled.retain(|line| is_recallable(&world.crisis_phrases, &line.text));
        // In a world with companions, the lines under this name belong to other people's companions.
        if !recalled.is_empty() && matches!(CompanionRules::of(world), Ok(None)) {
            prompt.recalled = recalled
                .iter()
                .map(|message| Recollection {
                    line: prompt_line(message),
                    at: message.created_at,
                })
                .collect();
        }
        Ok(prompt)
    }
}
