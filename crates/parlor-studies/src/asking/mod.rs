//! Obtains answers for the accounts that a model or a person decides for.
//!
//! ```text
//! question ──▶ prompt ──▶ key ──▶ stored? ──no──▶ within the caps? ──▶ model (or page) ──▶ store ──▶ reply ──▶ answer
//! ```

mod caps;
mod choice;
mod edition;
pub(super) mod fit;
mod foreseen;
mod journal;
mod ledger;
mod model_call;
pub(super) mod page;
pub(super) mod prompt;
pub(super) mod reply;
mod wording;

pub(super) use caps::{CapArgs, ModelSpending};
pub(super) use choice::StudyModels;
pub(super) use foreseen::{ForeseenModel, foreseen_warnings};
pub(super) use journal::{REPLIES, ReplyJournal, ReplyKey, are_shared};

use super::runs::StudyRespondents;
use super::stop::{StopReason, StopSignal};
use choice::ChosenModel;
use futures::{StreamExt, stream};
use journal::PERSON;
use ledger::{CallAdmission, CallLedger, PlannedCall};
use model_call::{AfterTry, FreshReply, WastedTry, ask_model};
use page::ParticipantPage;
use parking_lot::Mutex;
use parlor_experiments::questions::{CrowdAnswer, CrowdQuestion};
use parlor_experiments::report::{ConditionModelUse, efforts_in_words};
use parlor_llm::call::Patience;
use parlor_llm::model::ReasoningBudget;
use parlor_model::text::grouped;
use prompt::CrowdPrompt;
use serde_json::{Value, json};
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::runtime::Handle;
use tokio::sync::{Notify, Semaphore};

/// Many calls wait at once, so only some of them say so.
const WAIT_TOLD_EVERY: Duration = Duration::from_secs(30);

enum CallVerdict {
    Stored(String),
    Ask,
    /// Wait until another call has ended.
    Wait,
    Stop,
}

/// Answers questions from stored replies, language models and people.
pub(super) struct AnswerService {
    pub(super) choice: StudyModels,
    pub(super) stop: StopSignal,
    page: Option<Arc<ParticipantPage>>,
    ledger: Mutex<CallLedger>,
    call_ended: Notify,
    slots: Semaphore,
    wait_told_at: Mutex<Option<Instant>>,
    runtime: Handle,
}

impl StudyRespondents for AnswerService {
    fn answer(&self, condition: usize, questions: &[CrowdQuestion]) -> Option<Vec<CrowdAnswer>> {
        let (for_people, for_model): (Vec<_>, Vec<_>) = questions
            .iter()
            .enumerate()
            .partition(|(_, question)| question.participant.is_some());
        let ask = |(place, question)| async move { (place, self.reply(condition, question).await) };

        // Wait for every call, even after a stop: its reply is paid for and must be stored.
        let both = stream::select(
            stream::iter(for_model)
                .map(ask)
                .buffer_unordered(self.choice.concurrency_max),
            stream::iter(for_people)
                .map(ask)
                .buffer_unordered(questions.len().max(1)),
        );
        let mut replies: Vec<(usize, _)> = self.runtime.block_on(both.collect());
        replies.sort_unstable_by_key(|(place, _)| *place);

        replies
            .into_iter()
            .map(|(place, text)| Some(reply::read(&questions[place], &text?, self.choice.edition)))
            .collect()
    }

    fn is_stopped(&self) -> bool {
        self.stop.reason().is_some()
    }
}

impl AnswerService {
    pub(super) fn new(
        mut choice: StudyModels,
        journal: ReplyJournal,
        page: Option<Arc<ParticipantPage>>,
        stop: StopSignal,
    ) -> Self {
        journal.note_old_cuts();
        choice.resume(&journal);
        let earlier = choice.spent(&journal);
        Self {
            ledger: Mutex::new(CallLedger::new(journal, earlier, choice.conditions())),
            call_ended: Notify::new(),
            slots: Semaphore::new(choice.concurrency_max),
            wait_told_at: Mutex::default(),
            runtime: Handle::current(),
            choice,
            stop,
            page,
        }
    }

    /// The answer from a stored reply, if there is one.
    pub(super) fn stored_answer(
        &self,
        condition: usize,
        question: &CrowdQuestion,
    ) -> Option<CrowdAnswer> {
        let (_, _, key) = self.choice.prepare(condition, question);
        let ledger = self.ledger.lock();
        Some(reply::read(
            question,
            ledger.journal.get(&key)?,
            self.choice.edition,
        ))
    }

    /// The reply to a question; `None` after a stop.
    async fn reply(&self, condition: usize, question: &CrowdQuestion) -> Option<String> {
        let (model, prompt, key) = self.choice.prepare(condition, question);
        let text = self
            .stored_or_asked(condition, question, model, &prompt, key)
            .await?;
        self.ledger.lock().note_use(condition, &prompt, &key);
        Some(text)
    }

    async fn stored_or_asked(
        &self,
        condition: usize,
        question: &CrowdQuestion,
        model: &ChosenModel,
        prompt: &CrowdPrompt,
        key: ReplyKey,
    ) -> Option<String> {
        let is_person = question.participant.is_some();
        if is_person && self.page.is_none() {
            // A model never answers for a person.
            let ledger = self.ledger.lock();
            return Some(ledger.journal.get(&key).unwrap_or_default().to_owned());
        }

        let mut retry_reasoning_budget = None;
        loop {
            let call_ended = self.call_ended.notified();
            let reasoning_budget =
                retry_reasoning_budget.unwrap_or_else(|| model.reasoning_budget());
            let call = match question.participant {
                Some(_) => PlannedCall::default(),
                None => PlannedCall {
                    condition,
                    expected: model.spending_max(prompt, reasoning_budget.needed),
                    most: model.spending_max(prompt, reasoning_budget.tokens),
                },
            };
            match self.verdict(key, call) {
                CallVerdict::Stored(text) => return Some(text),
                CallVerdict::Stop => return None,
                CallVerdict::Wait => call_ended.await,
                CallVerdict::Ask => {
                    match self
                        .ask(condition, question, model, prompt, reasoning_budget)
                        .await
                    {
                        Ok(reply) => return Some(self.keep_reply(key, question, prompt, reply)),
                        Err(wasted) => {
                            retry_reasoning_budget = Some(self.count_wasted(key, model, wasted)?)
                        }
                    }
                }
            }
        }
    }

    fn verdict(&self, key: ReplyKey, call: PlannedCall) -> CallVerdict {
        let mut ledger = self.ledger.lock();
        match ledger.journal.take(&key) {
            Ok(Some(text)) => {
                ledger.reused += 1;
                return CallVerdict::Stored(text);
            }
            Ok(None) => {}
            Err(error) => self.fail(&error),
        }

        if self.is_stopped() {
            return CallVerdict::Stop;
        }
        match ledger.admit(key, call, &self.choice.caps) {
            CallAdmission::Admitted => CallVerdict::Ask,
            CallAdmission::Wait => CallVerdict::Wait,
            CallAdmission::OverCap(cap) => {
                self.stop.give(StopReason::Cap(cap));
                CallVerdict::Stop
            }
        }
    }

    /// Asks the participant or the model.
    async fn ask(
        &self,
        condition: usize,
        question: &CrowdQuestion,
        model: &ChosenModel,
        prompt: &CrowdPrompt,
        reasoning_budget: ReasoningBudget,
    ) -> Result<FreshReply, WastedTry> {
        if let Some(page) = question.participant.and(self.page.as_ref()) {
            let text = page.ask(question, &self.stop).await;
            return Ok(FreshReply::by(PERSON, text.ok_or_else(WastedTry::stopped)?));
        }

        let slot = self.slots.acquire().await;
        if slot.is_err() || self.is_stopped() {
            return Err(WastedTry::stopped());
        }
        let is_first = !self.ledger.lock().is_proven(condition);
        let patience = Patience {
            stop: self.stop.token(),
            tell: &|waiting| self.tell_of_wait(&waiting),
        };
        ask_model(model, prompt, reasoning_budget, is_first, patience).await
    }

    fn tell_of_wait(&self, waiting: &str) {
        let mut told_at = self.wait_told_at.lock();
        if told_at.is_none_or(|at| at.elapsed() >= WAIT_TOLD_EVERY) {
            *told_at = Some(Instant::now());
            eprintln!("{waiting}");
        }
    }

    /// Stores a reply, and returns its text.
    fn keep_reply(
        &self,
        key: ReplyKey,
        question: &CrowdQuestion,
        prompt: &CrowdPrompt,
        reply: FreshReply,
    ) -> String {
        let FreshReply {
            text,
            spending,
            origin,
        } = reply;
        let seed = self.choice.seed_of(question);
        let mut ledger = self.ledger.lock();
        ledger.settle(&key, spending);
        if let Err(error) = ledger
            .journal
            .add(key, seed, origin, prompt, &text, spending)
        {
            self.fail(&error);
        }
        self.call_ended.notify_waiters();
        text
    }

    /// Stores what a try without a reply has cost. Returns the reasoning budget for the next try, or `None` if the
    /// study stops.
    fn count_wasted(
        &self,
        key: ReplyKey,
        model: &ChosenModel,
        wasted: WastedTry,
    ) -> Option<ReasoningBudget> {
        // The cap on calls counts replies, so this adds only tokens.
        let spending = ModelSpending {
            calls: 0,
            ..model.spending(wasted.tokens)
        };
        let reasoning_budget = match wasted.next {
            AfterTry::AskAgain(reasoning_budget) => Some(reasoning_budget),
            AfterTry::Fail(why) => {
                self.stop.give(StopReason::Failure(why));
                None
            }
            AfterTry::Stopped => None,
        };

        let mut ledger = self.ledger.lock();
        ledger.settle(&key, spending);
        ledger.ran_out += u64::from(reasoning_budget.is_some());
        if let Err(error) = ledger
            .journal
            .add_wasted(&model.name, wasted.tokens, reasoning_budget)
        {
            self.fail(&error);
        }
        self.call_ended.notify_waiters();
        reasoning_budget
    }

    fn fail(&self, error: &anyhow::Error) {
        self.stop.give(StopReason::Failure(format!("{error:#}")));
    }

    /// How models were used under each condition, in an order that doesn't depend on when their replies arrived.
    pub(super) fn uses(&self) -> Vec<ConditionModelUse> {
        let mut uses = self.ledger.lock().uses.clone();
        for used in &mut uses {
            used.origins
                .sort_by_cached_key(|origin| format!("{origin:?}"));
        }
        uses
    }

    /// Tells the participants that the experiment is over, and sorts the replies.
    pub(super) async fn close(&self) -> anyhow::Result<()> {
        if let Some(page) = &self.page {
            page.close().await;
        }
        self.ledger.lock().journal.sort()
    }

    fn knows_cost(&self, asked: ModelSpending) -> bool {
        self.choice.is_priced() || asked.tokens.reported_nanos.is_some()
    }

    /// This process's model usage, as JSON.
    pub(super) fn asked(&self) -> Value {
        let CallLedger {
            asked,
            reused,
            ran_out,
            ..
        } = *self.ledger.lock();
        json!({
            "calls": asked.calls,
            "tokens_in": asked.tokens.read,
            "tokens_out": asked.tokens.written,
            "tokens_reasoning": asked.tokens.reasoning,
            "ran_out": ran_out,
            "cost": self.knows_cost(asked).then_some(asked.cost),
            "kept": reused,
        })
    }

    /// This process's model usage as one line, if a model takes part.
    pub(super) fn in_words(&self) -> Option<String> {
        let CallLedger {
            asked,
            reused,
            ran_out,
            ..
        } = *self.ledger.lock();
        let mut line = Some(self.choice.names().join(", ")).filter(|names| !names.is_empty())?;
        if let Some(efforts) = efforts_in_words(self.uses().iter().flat_map(|used| &used.origins)) {
            line += &format!(" ({efforts})");
        }

        let [calls, read, written] =
            [asked.calls, asked.tokens.read, asked.tokens.written].map(grouped);
        line += &format!(": {calls} calls, {read} tokens in, {written} out");
        if asked.tokens.reasoning > 0 {
            line += &format!(" ({} for reasoning)", grouped(asked.tokens.reasoning));
        }
        if self.knows_cost(asked) {
            line += &format!(", money {:.4}", asked.cost);
        }
        if ran_out > 0 {
            line += &format!(
                "; {} more tries ran out of tokens and were not used",
                grouped(ran_out)
            );
        }
        Some(format!(
            "{line}; stored replies were used {} times",
            grouped(reused)
        ))
    }
}
