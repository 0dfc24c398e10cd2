//! What an experiment would cost. It is run in full, with the rules in place of the model, and every prompt
//! that would be sent is counted.

use super::asking::{ModelSpending, ReplyJournal, ReplyKey, StudyModels, reply};
use super::runs::{self, RunOptions, StudyRespondents};
use parking_lot::Mutex;
use parlor_console::output::say;
use parlor_engine::settings::feed::Reaction;
use parlor_experiments::Study;
use parlor_experiments::questions::{
    AnswerForm, CrowdAnswer, CrowdQuestion, CrowdTask, ReaderDeed,
};
use parlor_llm::tokens::estimate;
use parlor_model::TokenCount;
use parlor_model::text::with_thousands_separators;
use std::collections::HashSet;
use std::sync::Arc;

/// About as long as a model's answer when it is asked for a short post.
const SAMPLE_TEXT: &str = "Some words stand here for a post or a reply, about as many as somebody would write on a busy day.";

#[derive(Default)]
struct CallForecast {
    seen: HashSet<ReplyKey>,
    /// The spending with replies as long as [`SAMPLE_TEXT`], and with replies that use all of their limit and
    /// reasoning budget.
    likely: ModelSpending,
    worst_case: ModelSpending,
    /// The questions whose replies are stored already.
    stored: u64,
    /// The questions that participants would be asked.
    for_people: u64,
    /// The calls in whose prompts other posts or the persona are shortened or left out.
    shortened: u64,
}

struct SimulatedRespondents {
    models: StudyModels,
    journal: ReplyJournal,
    forecast: Mutex<CallForecast>,
}

impl SimulatedRespondents {
    /// Adds a question to the forecast unless it was asked before, and answers it from the journal or by the rules.
    fn simulate(&self, condition: usize, question: &CrowdQuestion) -> CrowdAnswer {
        let (model, prompt, key) = self.models.prepare(condition, question);
        let stored_reply = self.journal.get(&key);
        let text = stored_reply.map_or_else(|| reply_by_rules(&question.task), str::to_owned);

        let mut forecast = self.forecast.lock();
        let is_new = forecast.seen.insert(key);
        if is_new {
            if stored_reply.is_some() {
                forecast.stored += 1;
            } else if question.participant.is_some() {
                forecast.for_people += 1;
            } else {
                let tokens = TokenCount::new(prompt.tokens_in(), estimate(&text) as u64);
                forecast.likely += model.spending(tokens);
                forecast.shortened += prompt.cuts.prompts_shortened as u64;
                forecast.worst_case += model.spending_max(&prompt, model.reasoning_budget().tokens);
            }
        }
        reply::read(question, &text, self.models.edition)
    }
}

impl StudyRespondents for SimulatedRespondents {
    fn answer(&self, condition: usize, questions: &[CrowdQuestion]) -> Option<Vec<CrowdAnswer>> {
        let answers = questions
            .iter()
            .map(|question| self.simulate(condition, question));
        Some(answers.collect())
    }

    fn is_stopped(&self) -> bool {
        false
    }
}

/// Returns the reply that a rule-driven account would give.
fn reply_by_rules(task: &CrowdTask) -> String {
    match task {
        CrowdTask::Read { by_rules, .. } => {
            reply::of_actions(by_rules.iter().enumerate().filter_map(|(post, reaction)| {
                match reaction {
                    Reaction::Ignore => None,
                    Reaction::Like => Some((post, ReaderDeed::Like, "")),
                    Reaction::Reply => Some((post, ReaderDeed::Reply, SAMPLE_TEXT)),
                    Reaction::Repost => Some((post, ReaderDeed::Repost, "")),
                }
            }))
        }
        CrowdTask::Write(_) | CrowdTask::Answer(_, AnswerForm::Free) => {
            reply::of_words(task, SAMPLE_TEXT)
        }
        CrowdTask::Answer(_, AnswerForm::Options(options)) => reply::of_words(task, &options[0]),
        CrowdTask::Answer(_, AnswerForm::Scale(least, _)) => {
            reply::of_words(task, &least.to_string())
        }
    }
}

/// Simulates the study without asking anybody, and prints the calls, tokens and money that a real run would need.
pub(super) async fn print(
    study: &Arc<Study>,
    mut models: StudyModels,
    journal: ReplyJournal,
    options: RunOptions,
    as_json: bool,
) -> anyhow::Result<()> {
    journal.note_old_cuts();
    models.resume(&journal);
    let respondents = Arc::new(SimulatedRespondents {
        models,
        journal,
        forecast: Mutex::default(),
    });
    if study
        .plans()
        .any(|plan| plan.asks_model() || plan.participants.is_some())
    {
        runs::all(study, respondents.clone(), options, &mut |_| Ok(())).await?;
    }
    print_estimate(study, &respondents, as_json)
}

/// Prints what `respondents` have counted, and whether a cap would stop the study.
fn print_estimate(
    study: &Study,
    respondents: &SimulatedRespondents,
    as_json: bool,
) -> anyhow::Result<()> {
    let models = &respondents.models;
    let forecast = respondents.forecast.lock();
    let likely = forecast.likely;
    let worst_case = forecast.worst_case;
    let is_priced = models.is_priced() || likely.calls == 0;
    let mut total = models.spent(&respondents.journal);
    total += likely;
    let exceeded_cap = models.caps.exceeded_by(total);
    let name = &study.name;
    let runs = runs::count(study);

    if as_json {
        let estimate = serde_json::json!({
            "experiment": name,
            "runs": runs,
            "models": models.names(),
            "calls": likely.calls,
            "tokens_in": likely.tokens.input,
            "tokens_out": likely.tokens.output,
            "tokens_out_max": worst_case.tokens.output,
            "cost": is_priced.then_some(likely.cost),
            "cost_max": is_priced.then_some(worst_case.cost),
            "prompts_shortened": forecast.shortened,
            "kept": forecast.stored,
            "questions_to_people": forecast.for_people,
            "stops": exceeded_cap,
        });
        return say(&estimate.to_string());
    }

    say(&format!(
        "{name}: an estimate for {runs} runs; nothing was asked"
    ))?;
    print_forecast(&forecast, is_priced)?;
    exceeded_cap.map_or(Ok(()), |exceeded_cap| {
        say(&format!("it would stop early: {exceeded_cap}"))
    })
}

/// Prints the forecast as lines of text. Without `is_priced`, it says how to set a price instead of the cost.
fn print_forecast(forecast: &CallForecast, is_priced: bool) -> anyhow::Result<()> {
    let CallForecast {
        likely,
        worst_case,
        stored,
        for_people,
        shortened,
        ..
    } = *forecast;

    let [calls, read, written] =
        [likely.calls, likely.tokens.input, likely.tokens.output].map(with_thousands_separators);
    let read_each = likely.tokens.input / likely.calls.max(1);
    let written_max = with_thousands_separators(worst_case.tokens.output);
    say(&format!("calls       {calls}"))?;
    say(&format!("tokens in   {read} ({read_each} a call)"))?;
    say(&format!(
        "tokens out  {written} without reasoning, {written_max} if every reply fills its first room for reasoning"
    ))?;

    if is_priced {
        say(&format!(
            "money       {:.4} without reasoning, {:.4} with that room filled",
            likely.cost, worst_case.cost
        ))?;
    } else {
        say(
            "money       unknown: write price = { in = 0.1, out = 0.4 } (for a million tokens) under [thinking]",
        )?;
    }

    if shortened > 0 {
        say(&format!(
            "other posts or personas give way in {} prompts: raise 'prompt_tokens_max' under [thinking] to show more",
            with_thousands_separators(shortened)
        ))?;
    }
    if stored > 0 {
        say(&format!(
            "besides, {} replies are already stored and cost nothing",
            with_thousands_separators(stored)
        ))?;
    }
    if for_people > 0 {
        say(&format!(
            "participants are asked {} times",
            with_thousands_separators(for_people)
        ))?;
    }
    Ok(())
}
