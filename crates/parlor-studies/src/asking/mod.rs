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
use model_call::{FreshReply, ask_model};
use page::ParticipantPage;
use parking_lot::Mutex;
use parlor_dialect::llm::model::ReasoningRoom;
use parlor_experiments::questions::{CrowdAnswer, CrowdQuestion};
use parlor_experiments::report::{ConditionModelUse, effort_in_words};
use parlor_model::text::grouped;
use prompt::CrowdPrompt;
use serde_json::{Value, json};
use std::collections::{BTreeSet, HashSet};
use std::sync::Arc;
use tokio::runtime::Handle;
use tokio::sync::{Notify, Semaphore};

/// The bookkeeping of calls, under one lock so that nothing is asked twice and the caps hold.
#[derive(Default)]
struct CallLedger {
    journal: ReplyJournal,
    in_flight: HashSet<ReplyKey>,
    /// The most that the calls in flight may cost.
    reserved: ModelSpending,
    /// What this process has spent.
    asked: ModelSpending,
    reused: u64,
    /// The tries that ran out of tokens, and were made again with more room.
    ran_out: u64,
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

/// What a call may cost. A person's answer costs nothing.
#[derive(Clone, Copy, Default)]
struct CallCost {
    /// With as much reasoning as the model is expected to need.
    expected: ModelSpending,
    /// With all of its room for reasoning.
    most: ModelSpending,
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

        let mut second_room = None;
        let mut discarded = ModelSpending::default();
        loop {
            let call_ended = self.call_ended.notified();
            let room = second_room.unwrap_or_else(|| model.room());
            let cost = match question.participant {
                Some(_) => CallCost::default(),
                None => CallCost {
                    expected: model.spending_max(prompt, room.needed),
                    most: model.spending_max(prompt, room.tokens),
                },
            };
            match self.verdict(key, cost) {
                CallVerdict::Stored(text) => return Some(text),
                CallVerdict::Stop => return None,
                CallVerdict::Wait => {
                    call_ended.await;
                    continue;
                }
                CallVerdict::Ask => {}
            }

            let reply = self.ask(question, model, prompt, room).await;
            let mut ledger = self.ledger.lock();
            ledger.in_flight.remove(&key);
            ledger.reserved -= cost.most;
            self.call_ended.notify_waiters();

            // The cap on calls counts replies, so a try that ran out of tokens adds only its tokens.
            let mut reply = reply?;
            if reply.next_room.is_some() {
                reply.spending.calls = 0;
                ledger.asked += reply.spending;
                ledger.ran_out += 1;
                discarded += reply.spending;
                second_room = reply.next_room;
                continue;
            }

            ledger.asked += reply.spending;
            reply.spending += discarded;
            let seed = self.choice.seed_of(question);
            let stored =
                ledger
                    .journal
                    .add(key, seed, reply.origin, prompt, &reply.text, reply.spending);
            if let Err(error) = stored {
                self.stop.give(StopReason::Failure(format!("{error:#}")));
            }
            return Some(reply.text);
        }
    }

    /// A call goes beside others only if the caps can pay for the most that it may cost. Alone, it goes if they can pay
    /// for what it is expected to cost, so only the last call can exceed a cap.
    fn verdict(&self, key: ReplyKey, cost: CallCost) -> CallVerdict {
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
        let own = if ledger.reserved.calls > 0 {
            cost.most
        } else {
            cost.expected
        };
        for part in [ledger.asked, ledger.reserved, own] {
            whole += part;
        }
        let exceeded = self.choice.caps.exceeded_by(whole);
        match exceeded.filter(|_| own.calls > 0) {
            _ if ledger.in_flight.contains(&key) => CallVerdict::Wait,
            // Calls in flight usually cost less than was reserved for them.
            Some(_) if ledger.reserved.calls > 0 => CallVerdict::Wait,
            Some(cap) => {
                self.stop.give(StopReason::Cap(cap));
                CallVerdict::Stop
            }
            None => {
                ledger.in_flight.insert(key);
                ledger.reserved += cost.most;
                CallVerdict::Ask
            }
        }
    }

    /// Asks the participant or the model. Returns `None` after a stop, which any failure of the model causes.
    async fn ask(
        &self,
        question: &CrowdQuestion,
        model: &ChosenModel,
        prompt: &CrowdPrompt,
        room: ReasoningRoom,
    ) -> Option<FreshReply> {
        if let Some(page) = question.participant.and(self.page.as_ref()) {
            let text = page.ask(question, &self.stop).await?;
            return Some(FreshReply::by(PERSON, text));
        }

        let _slot = self.slots.acquire().await.ok()?;
        if self.is_stopped() {
            return None;
        }
        let reply = ask_model(model, prompt, room, &self.stop).await;
        reply
            .map_err(|why| self.stop.give(StopReason::Failure(why)))
            .ok()
    }

    /// The efforts of reasoning with which the replies that were used have been asked for.
    fn efforts(&self) -> BTreeSet<String> {
        let ledger = self.ledger.lock();
        let origins = ledger.uses.iter().flat_map(|used| &used.origins);
        origins.map(effort_in_words).collect()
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
            "cost": self.choice.is_priced().then_some(asked.cost),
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
        let efforts = Vec::from_iter(self.efforts()).join(" and ");
        if !efforts.is_empty() {
            line += &format!(" ({efforts})");
        }

        let [calls, read, written] =
            [asked.calls, asked.tokens.read, asked.tokens.written].map(grouped);
        line += &format!(": {calls} calls, {read} tokens in, {written} out");
        if asked.tokens.reasoning > 0 {
            line += &format!(" ({} for reasoning)", grouped(asked.tokens.reasoning));
        }
        if self.choice.is_priced() {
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
