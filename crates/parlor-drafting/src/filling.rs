//! Has a model fill in the parts of a draft, and estimates what that costs.

use crate::draft::DraftedWorld;
use crate::form::{FieldValues, PartForm, value_in};
use crate::forms::form_of;
use crate::part::DraftPart;
use parlor_llm::call::{Call, Patience};
use parlor_llm::model::{CallRank, Model, ModelError, ModelFault, ModelRequest};
use parlor_llm::prompt::PromptLimits;
use parlor_llm::tokens::estimate;
use parlor_model::{TokenCount, TokenPrice};
use parlor_services::world_drafter::DraftCost;
use std::sync::Arc;

/// The most tokens of a call, with its reply but without the reasoning budget.
pub const CONTEXT_TOKENS_MAX: usize = 2_048;
/// A part is not asked for a second time if the draft would then take more calls than this.
const CALLS_MAX: usize = 50;
/// Nor is it if the draft is then expected to take more tokens than this.
const TOKENS_MAX: u64 = 40_000;
/// What a part takes if its reply is as long as it may be, on average.
const PART_TOKENS: u64 = 1_100;
/// When the model is asked again, it is told the values of the fields that are no longer than this.
const LISTED_TOKENS_MAX: usize = 14;
/// How much of its limit a reply usually takes, in percent.
const USUAL_REPLY_PERCENT: u64 = 60;

/// A model, and the price of its tokens if the operator has set one.
#[derive(Clone)]
pub struct DraftFiller {
    pub model: Arc<dyn Model>,
    pub price: Option<TokenPrice>,
}

impl DraftFiller {
    /// Fills in a part. The model is asked a second time for the fields that it left out or that can't be used, and what is
    /// still missing then gets a plain fallback.
    ///
    /// # Errors
    /// Returns why the model can't be asked, or that the draft was stopped. The part is then still due. Either way, the
    /// draft has counted what was spent.
    pub async fn fill(
        &self,
        draft: &mut DraftedWorld,
        part: DraftPart,
        patience: Patience<'_>,
    ) -> Result<(), String> {
        let form = form_of(draft, part);
        let tries = if may_ask_twice(draft, part) { 2 } else { 1 };

        let mut accepted = form.given.clone();
        for attempt in 0..tries {
            let Some(missing_form) = form_for_missing_fields(&form, &accepted) else {
                break;
            };
            // `attempt` is 0 for the first try and 1 for the second.
            draft.second_tries += attempt;
            let reply = self.ask(&missing_form, &mut draft.spent, patience).await?;

            let accepted_before = accepted.len();
            for field in &missing_form.fields {
                let value = value_in(&reply, &field.key)
                    .and_then(|words| draft.accept(part, field, &words, &accepted));
                accepted.extend(value.map(|value| (field.key.clone(), value)));
            }
            // The model's statistics count a reply of which nothing could be used.
            if accepted.len() == accepted_before && !reply.is_empty() {
                self.model.discarded();
            }
        }

        draft.complete(part, &form, accepted);
        Ok(())
    }

    /// The model's reply, which is empty if it has sent nothing that can be read.
    async fn ask(
        &self,
        form: &PartForm,
        spent: &mut DraftCost,
        patience: Patience<'_>,
    ) -> Result<String, String> {
        match self.request(form, spent, patience).await? {
            Ok(reply) => Ok(reply),
            Err(error) if matches!(error.kind, ModelFault::Garbage | ModelFault::Refused) => {
                Ok(String::new())
            }
            Err(error) => Err(error.explained()),
        }
    }

    /// Makes a call and counts it. The outer error says that the draft was stopped.
    async fn request(
        &self,
        form: &PartForm,
        spent: &mut DraftCost,
        patience: Patience<'_>,
    ) -> Result<Result<String, ModelError>, String> {
        const STOPPED: &str = "it was interrupted";
        let stop = patience.stop;
        if stop.is_cancelled() {
            return Err(STOPPED.to_owned());
        }

        let limits = PromptLimits {
            context_tokens_max: prompt_tokens_max(form) as u32,
            reply_tokens_max: form.reply_tokens() as u32,
            ..PromptLimits::default()
        };
        // People who are talking on the same server go first.
        let call = Call::new(&*self.model, None)
            .ranked(CallRank::Upkeep)
            .within(limits)
            .with_patience(patience);
        let build_request = |limits: &PromptLimits| ModelRequest {
            // Otherwise the client would repeat a request whose reply is empty.
            attempts_max: Some(1),
            tokens_out_max: limits.reply_tokens_max,
            ..form.request(limits.context_tokens_max as usize)
        };

        let answer = stop
            .run_until_cancelled(call.text(build_request, |reply| Ok(reply.to_owned())))
            .await;
        let (calls, tokens) = match &answer {
            Some(Ok(answer)) => (answer.requests, answer.spent),
            Some(Err(error)) => (error.requests, error.spent),
            // The call was interrupted, but the provider has probably charged for its prompt.
            None => (1, TokenCount::new(prompt_tokens(form), 0)),
        };
        self.add_cost(spent, calls, tokens);

        let answer = answer.ok_or_else(|| STOPPED.to_owned())?;
        Ok(answer.map(|answer| answer.value))
    }

    /// What the parts that are due will cost if the model's first replies can be used.
    pub fn estimate(&self, draft: &DraftedWorld) -> DraftCost {
        let mut rehearsal = draft.clone();
        let mut cost = DraftCost::default();
        for part in draft.due_parts() {
            let form = form_of(&rehearsal, part);
            let reply_tokens = form.reply_tokens() as u64 * USUAL_REPLY_PERCENT / 100;
            self.add_cost(
                &mut cost,
                1,
                TokenCount::new(prompt_tokens(&form), reply_tokens),
            );
            // Fallbacks take the place of the replies, so that the forms of later parts have realistic sizes.
            rehearsal.complete(part, &form, FieldValues::new());
        }
        cost
    }

    /// Adds calls and their tokens to `cost`, and their price if it is known.
    fn add_cost(&self, cost: &mut DraftCost, calls: u32, tokens: TokenCount) {
        cost.calls = cost.calls.saturating_add(calls.into());
        cost.tokens = cost.tokens.saturating_add(tokens.total());
        if let Some(micros) = TokenPrice::charged_micros(self.price, tokens) {
            *cost.money.get_or_insert_default() += micros / 1e6;
        }
    }
}

/// Whether a second call for `part` is worth making, and fits the draft's limits on tokens and calls.
fn may_ask_twice(draft: &DraftedWorld, part: DraftPart) -> bool {
    // A passage costs too much to be sent twice, and a model that can't translate at the first try won't at the second.
    let is_worth_retrying = !matches!(part, DraftPart::Story(_) | DraftPart::Phrases(_));
    // This is what the draft has spent, plus the parts that are due, plus one more call for the retry.
    let expected_tokens = draft.spent.tokens.saturating_sub(draft.tokens_before_redo)
        + (draft.due_parts().len() as u64 + 1) * PART_TOKENS;
    let can_afford_retry =
        expected_tokens <= TOKENS_MAX && draft.parts().len() + draft.second_tries < CALLS_MAX;
    is_worth_retrying && can_afford_retry
}

/// The form for the fields that have no value yet. It is `None` if only optional fields are missing.
fn form_for_missing_fields(form: &PartForm, accepted: &FieldValues) -> Option<PartForm> {
    let mut missing_form = form.clone();
    // A reply that was cut off would be cut off again if the limit shrank with the fields.
    missing_form.reply_tokens_min = form.reply_tokens();
    missing_form
        .fields
        .retain(|field| !accepted.contains_key(&field.key));

    // The model is told the short values that it has already given, so that it doesn't repeat one in a list.
    let used_values: Vec<_> = form
        .fields
        .iter()
        .filter(|field| field.tokens() <= LISTED_TOKENS_MAX && !field.may_repeat)
        .filter_map(|field| accepted.get(&field.key))
        .cloned()
        .collect();
    if !used_values.is_empty() {
        missing_form.task += &format!(" These are taken: {}.", used_values.join("; "));
    }
    let is_needed = missing_form.fields.iter().any(|field| !field.is_optional);
    is_needed.then_some(missing_form)
}

fn prompt_tokens_max(form: &PartForm) -> usize {
    CONTEXT_TOKENS_MAX - form.reply_tokens()
}

fn prompt_tokens(form: &PartForm) -> u64 {
    let request = form.request(prompt_tokens_max(form));
    (estimate(&request.system) + estimate(&request.turns[0].text)) as u64
}
