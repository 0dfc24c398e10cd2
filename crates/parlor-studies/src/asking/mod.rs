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
pub(super) use journal::{ExistingReplies, REPLIES, ReplyJournal, ReplyKey, are_shared};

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
use parlor_model::text::with_thousands_separators;
use prompt::CrowdPrompt;
use serde_json::{Value, json};
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::runtime::Handle;
use tokio::sync::{Notify, Semaphore};

/// The least time between two messages about waiting for a model, because many calls may wait at once.
const WAIT_MESSAGE_INTERVAL: Duration = Duration::from_secs(30);

enum CallVerdict {
    Stored(String),
    Ask,
    /// Wait until another call has ended.
    Wait,
    Stop,
}

/// Answers questions from stored replies, language models and people.
pub(super) struct AnswerService {
    pub(super) models: StudyModels,
    pub(super) stop: StopSignal,
    page: Option<Arc<ParticipantPage>>,
    ledger: Mutex<CallLedger>,
    call_ended: Notify,
    /// Limits how many model calls are in flight, over all runs.
    slots: Semaphore,
    last_wait_message_at: Mutex<Option<Instant>>,
    runtime: Handle,
}

impl StudyRespondents for AnswerService {
    fn answer(&self, condition: usize, questions: &[CrowdQuestion]) -> Option<Vec<CrowdAnswer>> {
        let (for_people, for_model): (Vec<_>, Vec<_>) = questions
            .iter()
            .enumerate()
            .partition(|(_, question)| question.participant.is_some());
        let ask = |(index, question)| async move { (index, self.reply(condition, question).await) };

        // Wait for every call, even after a stop: its reply is paid for and must be stored.
        let all_replies = stream::select(
            stream::iter(for_model)
                .map(ask)
                .buffer_unordered(self.models.concurrency_max),
            stream::iter(for_people)
                .map(ask)
                .buffer_unordered(questions.len().max(1)),
        );
        let mut replies: Vec<(usize, _)> = self.runtime.block_on(all_replies.collect());
        replies.sort_unstable_by_key(|(index, _)| *index);

        replies
            .into_iter()
            .map(|(index, text)| Some(reply::read(&questions[index], &text?, self.models.edition)))
            .collect()
    }

    fn is_stopped(&self) -> bool {
        self.stop.reason().is_some()
    }
}

impl AnswerService {
    pub(super) fn new(
        mut models: StudyModels,
        journal: ReplyJournal,
        page: Option<Arc<ParticipantPage>>,
        stop: StopSignal,
    ) -> Self {
        journal.note_old_cuts();
        models.resume(&journal);
        let spent_earlier = models.spent(&journal);
        Self {
            ledger: Mutex::new(CallLedger::new(
                journal,
                spent_earlier,
                models.condition_count(),
            )),
            call_ended: Notify::new(),
            slots: Semaphore::new(models.concurrency_max),
            last_wait_message_at: Mutex::default(),
            runtime: Handle::current(),
            models,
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
        let (_, _, key) = self.models.prepare(condition, question);
        let ledger = self.ledger.lock();
        Some(reply::read(
            question,
            ledger.journal.get(&key)?,
            self.models.edition,
        ))
    }

    /// The reply to a question; `None` after a stop.
    async fn reply(&self, condition: usize, question: &CrowdQuestion) -> Option<String> {
        let (model, prompt, key) = self.models.prepare(condition, question);
        let text = self
            .stored_or_asked(condition, question, model, &prompt, key)
            .await?;
        self.ledger.lock().note_use(condition, &prompt, &key);
        Some(text)
    }

    /// Returns the stored reply, or else asks for one as soon as the ledger admits the call. `None` after a stop.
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
            // A model never answers for a person. Without a stored reply, the empty text marks them as absent.
            let ledger = self.ledger.lock();
            return Some(ledger.journal.get(&key).unwrap_or_default().to_owned());
        }

        let mut retry_reasoning_budget = None;
        loop {
            // Subscribe before the verdict, so that a call that ends in between is not missed.
            let call_ended = self.call_ended.notified();
            let reasoning_budget =
                retry_reasoning_budget.unwrap_or_else(|| model.reasoning_budget());
            let call = match question.participant {
                // A person's answer costs nothing.
                Some(_) => PlannedCall::default(),
                None => PlannedCall {
                    condition,
                    expected: model.spending_max(prompt, reasoning_budget.needed),
                    worst_case: model.spending_max(prompt, reasoning_budget.tokens),
                },
            };
            match self.verdict(key, call) {
                CallVerdict::Stored(text) => return Some(text),
                CallVerdict::Stop => return None,
                CallVerdict::Wait => call_ended.await,
                CallVerdict::Ask => {
                    let result = self
                        .ask(condition, question, model, prompt, reasoning_budget)
                        .await;
                    match result {
                        Ok(reply) => return Some(self.store_reply(key, question, prompt, reply)),
                        Err(failed_try) => {
                            // The loop asks again with the next budget, unless this failure stops the study.
                            let next_budget = self.count_wasted(key, model, failed_try)?;
                            retry_reasoning_budget = Some(next_budget);
                        }
                    }
                }
            }
        }
    }

    /// Decides what to do about a question. With [`CallVerdict::Ask`], the call's cost has been reserved.
    fn verdict(&self, key: ReplyKey, call: PlannedCall) -> CallVerdict {
        let mut ledger = self.ledger.lock();
        match ledger.journal.use_reply(&key) {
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
        match ledger.admit(key, call, &self.models.caps) {
            CallAdmission::Admitted => CallVerdict::Ask,
            CallAdmission::Wait => CallVerdict::Wait,
            CallAdmission::OverCap(cap) => {
                self.stop.trigger(StopReason::Cap(cap));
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
        if question.participant.is_some()
            && let Some(page) = &self.page
        {
            let text = page.ask(question, &self.stop).await;
            return Ok(FreshReply::by(PERSON, text.ok_or_else(WastedTry::stopped)?));
        }

        let slot = self.slots.acquire().await;
        if slot.is_err() || self.is_stopped() {
            return Err(WastedTry::stopped());
        }
        let is_first = !self.ledger.lock().has_model_replied(condition);
        let patience = Patience {
            stop: self.stop.token(),
            tell: &|waiting| self.print_wait_message(&waiting),
        };
        ask_model(model, prompt, reasoning_budget, is_first, patience).await
    }

    fn print_wait_message(&self, message: &str) {
        let mut last_message_at = self.last_wait_message_at.lock();
        if last_message_at.is_none_or(|at| at.elapsed() >= WAIT_MESSAGE_INTERVAL) {
            *last_message_at = Some(Instant::now());
            eprintln!("{message}");
        }
    }

    /// Stores a reply, and returns its text.
    fn store_reply(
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
        let seed = self.models.seed_of(question);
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
            AfterTry::Fail(reason) => {
                self.stop.trigger(StopReason::Failure(reason));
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
        self.stop.trigger(StopReason::Failure(format!("{error:#}")));
    }

    /// How models were used under each condition, in an order that doesn't depend on when their replies arrived.
    pub(super) fn uses(&self) -> Vec<ConditionModelUse> {
        let mut uses = self.ledger.lock().uses.clone();
        for usage in &mut uses {
            usage
                .origins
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

    fn knows_cost(&self, spending: ModelSpending) -> bool {
        self.models.is_priced() || spending.tokens.reported_nanos.is_some()
    }

    /// This process's model usage, as JSON.
    pub(super) fn usage_as_json(&self) -> Value {
        let CallLedger {
            spent_now: asked,
            reused,
            ran_out,
            ..
        } = *self.ledger.lock();
        json!({
            "calls": asked.calls,
            "tokens_in": asked.tokens.input,
            "tokens_out": asked.tokens.output,
            "tokens_reasoning": asked.tokens.reasoning,
            "ran_out": ran_out,
            "cost": self.knows_cost(asked).then_some(asked.cost),
            "kept": reused,
        })
    }

    /// This process's model usage as one line, if a model takes part.
    pub(super) fn in_words(&self) -> Option<String> {
        let CallLedger {
            spent_now: asked,
            reused,
            ran_out,
            ..
        } = *self.ledger.lock();
        let mut line = self.models.names().join(", ");
        if line.is_empty() {
            return None;
        }
        if let Some(efforts) = efforts_in_words(self.uses().iter().flat_map(|usage| &usage.origins))
        {
            line += &format!(" ({efforts})");
        }

        let [calls, read, written] =
            [asked.calls, asked.tokens.input, asked.tokens.output].map(with_thousands_separators);
        line += &format!(": {calls} calls, {read} tokens in, {written} out");
        if asked.tokens.reasoning > 0 {
            line += &format!(
                " ({} for reasoning)",
                with_thousands_separators(asked.tokens.reasoning)
            );
        }
        if self.knows_cost(asked) {
            line += &format!(", money {:.4}", asked.cost);
        }
        if ran_out > 0 {
            line += &format!(
                "; {} more tries ran out of tokens and were not used",
                with_thousands_separators(ran_out)
            );
        }
        Some(format!(
            "{line}; stored replies were used {} times",
            with_thousands_separators(reused)
        ))
    }
}
