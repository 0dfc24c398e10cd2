//! Obtains answers for the accounts that a model or a person decides for.
//!
//! ```text
//! question ──▶ prompt ──▶ key ──▶ stored? ──no──▶ within the caps? ──▶ model (or page) ──▶ store ──▶ reply ──▶ answer
//! ```

mod caps;
mod choice;
pub(super) mod fit;
mod foreseen;
mod journal;
pub(super) mod page;
pub(super) mod prompt;
pub(super) mod reply;
mod wording;

pub(super) use caps::{CapArgs, ModelSpending};
pub(super) use choice::StudyModels;
pub(super) use foreseen::foreseen_warnings;
pub(super) use journal::{REPLIES, ReplyJournal, ReplyKey, are_shared};

use super::runs::StudyRespondents;
use super::stop::{StopReason, StopSignal};
use choice::ChosenModel;
use futures::{StreamExt, stream};
use journal::PERSON;
use page::ParticipantPage;
use parking_lot::Mutex;
use parlor_dialect::llm::call::Call;
use parlor_dialect::llm::model::ModelFault;
use parlor_experiments::questions::{CrowdAnswer, CrowdQuestion};
use parlor_experiments::report::{ConditionModelUse, ReplyOrigin};
use parlor_model::text::grouped;
use parlor_model::{Clock, Sampling, SystemClock};
use prompt::CrowdPrompt;
use serde_json::{Value, json};
use std::collections::HashSet;
use std::sync::Arc;
use tokio::runtime::Handle;
use tokio::sync::{Notify, Semaphore};

/// The bookkeeping of calls, under one lock so that nothing is asked twice and no cap is exceeded.
#[derive(Default)]
struct CallLedger {
    journal: ReplyJournal,
    in_flight: HashSet<ReplyKey>,
    /// The most that the calls in flight may cost.
    reserved: ModelSpending,
    /// What this process has spent.
    asked: ModelSpending,
    reused: u64,
    /// One for each condition.
    uses: Vec<ConditionModelUse>,
}

impl CallLedger {
    fn note_use(&mut self, condition: usize, prompt: &CrowdPrompt, key: &ReplyKey) {
        let used = &mut self.uses[condition];
        used.cuts += prompt.cuts;
        if let Some(origin) = self.journal.origin(key)
            && !used.origins.contains(origin)
        {
            used.origins.push(origin.clone());
        }
    }
}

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
    /// The cost of the replies that existed at the start.
    earlier: ModelSpending,
    ledger: Mutex<CallLedger>,
    call_ended: Notify,
    slots: Semaphore,
    runtime: Handle,
}

impl StudyRespondents for AnswerService {
    fn answer(&self, condition: usize, questions: &[CrowdQuestion]) -> Option<Vec<CrowdAnswer>> {
        let ask_all = |of_people: bool, at_once: usize| {
            let selected = questions
                .iter()
                .enumerate()
                .filter(move |(_, one)| one.participant.is_some() == of_people);
            let asked = stream::iter(selected)
                .map(move |(place, one)| async move { (place, self.reply(condition, one).await) });
            asked.buffer_unordered(at_once)
        };
        // Wait for every call, even after a stop: its reply is paid for and must be stored.
        let both = stream::select(
            ask_all(false, self.choice.concurrency_max),
            ask_all(true, questions.len().max(1)),
        );
        let mut replies: Vec<_> = self.runtime.block_on(both.collect());
        replies.sort_unstable_by_key(|(place, _)| *place);

        let read =
            |(place, text): (usize, Option<String>)| Some(reply::read(&questions[place], &text?));
        replies.into_iter().map(read).collect()
    }

    fn is_stopped(&self) -> bool {
        self.stop.reason().is_some()
    }
}

impl AnswerService {
    pub(super) fn new(
        choice: StudyModels,
        journal: ReplyJournal,
        page: Option<Arc<ParticipantPage>>,
        stop: StopSignal,
    ) -> Self {
        journal.note_old_cuts();
        Self {
            earlier: choice.spent(&journal),
            ledger: Mutex::new(CallLedger {
                journal,
                uses: vec![ConditionModelUse::default(); choice.conditions()],
                ..CallLedger::default()
            }),
            call_ended: Notify::new(),
            slots: Semaphore::new(choice.concurrency_max),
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
        Some(reply::read(question, ledger.journal.get(&key)?))
    }

    /// The reply to a question; `None` after a stop.
    async fn reply(&self, condition: usize, question: &CrowdQuestion) -> Option<String> {
        let (model, prompt, key) = self.choice.prepare(condition, question);
        let text = self.stored_or_asked(question, model, &prompt, key).await?;
        self.ledger.lock().note_use(condition, &prompt, &key);
        Some(text)
    }

    async fn stored_or_asked(
        &self,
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

        let spending_max = match question.participant {
            Some(_) => ModelSpending::default(),
            None => model.spending_max(prompt),
        };
        loop {
            let call_ended = self.call_ended.notified();
            match self.verdict(key, spending_max) {
                CallVerdict::Stored(text) => return Some(text),
                CallVerdict::Ask => break,
                CallVerdict::Wait => call_ended.await,
                CallVerdict::Stop => return None,
            }
        }

        let result = match self.page.as_ref().filter(|_| is_person) {
            Some(page) => {
                let text = page.ask(question, &self.stop).await;
                text.map(|text| (text, ModelSpending::default(), today_by(PERSON)))
            }
            None => self.call(model, prompt).await,
        };

        let mut ledger = self.ledger.lock();
        ledger.in_flight.remove(&key);
        ledger.reserved -= spending_max;
        self.call_ended.notify_waiters();

        let (text, spending, origin) = result?;
        let seed = self.choice.seed_of(question);
        ledger.asked += spending;
        if let Err(error) = ledger
            .journal
            .add(key, seed, origin, prompt, &text, spending)
        {
            self.stop.give(StopReason::Failure(format!("{error:#}")));
        }
        Some(text)
    }

    fn verdict(&self, key: ReplyKey, spending_max: ModelSpending) -> CallVerdict {
        let mut ledger = self.ledger.lock();
        match ledger.journal.take(&key) {
            Ok(Some(text)) => {
                ledger.reused += 1;
                return CallVerdict::Stored(text);
            }
            Ok(None) => {}
            Err(error) => self.stop.give(StopReason::Failure(format!("{error:#}"))),
        }

        if self.is_stopped() {
            return CallVerdict::Stop;
        }

        let mut whole = self.earlier;
        for part in [ledger.asked, ledger.reserved, spending_max] {
            whole += part;
        }
        let exceeded = self.choice.caps.exceeded_by(whole);
        match exceeded.filter(|_| spending_max.calls > 0) {
            _ if ledger.in_flight.contains(&key) => CallVerdict::Wait,
            // Calls in flight usually cost less than was reserved for them.
            Some(_) if ledger.reserved.calls > 0 => CallVerdict::Wait,
            Some(cap) => {
                self.stop.give(StopReason::Cap(cap));
                CallVerdict::Stop
            }
            None => {
                ledger.in_flight.insert(key);
                ledger.reserved += spending_max;
                CallVerdict::Ask
            }
        }
    }

    /// Returns a reply and its cost. A withheld or empty one counts as an empty reply; any other failure stops
    /// everything.
    async fn call(
        &self,
        model: &ChosenModel,
        prompt: &CrowdPrompt,
    ) -> Option<(String, ModelSpending, ReplyOrigin)> {
        let fail = |why: String| self.stop.give(StopReason::Failure(why));
        let client = model.client.clone().map_err(fail).ok()?;
        let _slot = self.slots.acquire().await.ok()?;
        if self.is_stopped() {
            return None;
        }

        let sampling = Sampling {
            temperature: model.temperature,
            ..Sampling::default()
        };
        let call = Call::new(&*client, None)
            .with_sampling(sampling)
            .patient_until(self.stop.token());
        // The prompt is never shortened: that would change the experiment.
        let answer = call.text(|_| prompt.request(), |text| Ok(text.to_owned()));
        let (text, spent, version, sent) = match answer.await {
            Ok(answer) => (answer.value, answer.spent, answer.version, answer.sent),
            Err(error) if matches!(error.kind, ModelFault::Refused | ModelFault::Garbage) => (
                String::new(),
                error.spent,
                None,
                error.sent.map(|sent| *sent),
            ),
            Err(error) if error.kind == ModelFault::TooLong => {
                let help = "an experiment's prompts are not fitted to the model: lower 'prompt_tokens_max' under [thinking], or use a model with a larger context";
                fail(format!("{}; {help}", error.message));
                return None;
            }
            Err(error) => {
                fail(error.message);
                return None;
            }
        };

        let origin = ReplyOrigin {
            version,
            temperature: sent.and_then(|sent| sent.temperature),
            tokens_out_max: sent.map(|sent| sent.tokens_out_max),
            schema_sent: sent.map(|sent| sent.has_schema),
            ..today_by(&model.name)
        };
        Some((text, model.spending(spent), origin))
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

    /// This process's model usage, as JSON.
    pub(super) fn asked(&self) -> Value {
        let CallLedger { asked, reused, .. } = *self.ledger.lock();
        let cost = self.choice.is_priced().then_some(asked.cost);
        json!({ "calls": asked.calls, "tokens_in": asked.tokens.read, "tokens_out": asked.tokens.written, "cost": cost, "kept": reused })
    }

    /// This process's model usage as one line, if a model takes part.
    pub(super) fn in_words(&self) -> Option<String> {
        let CallLedger { asked, reused, .. } = *self.ledger.lock();
        let names = Some(self.choice.names().join(", ")).filter(|names| !names.is_empty())?;
        let [calls, read, written, reused] =
            [asked.calls, asked.tokens.read, asked.tokens.written, reused].map(grouped);
        let cost = if self.choice.is_priced() {
            format!(", money {:.4}", asked.cost)
        } else {
            String::new()
        };
        Some(format!(
            "{names}: {calls} calls, {read} tokens in, {written} out{cost}; stored replies were used {reused} times"
        ))
    }
}

/// Returns an origin with today's date. The time is left out so that a resumed run produces the same bytes as an
/// uninterrupted one.
fn today_by(model: &str) -> ReplyOrigin {
    ReplyOrigin {
        model: model.to_owned(),
        date: Some(SystemClock.now().date_naive().to_string()),
        ..ReplyOrigin::default()
    }
}
