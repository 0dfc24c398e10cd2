//! `parlor experiment interview`: replays a run from its stored replies up to a given moment, and asks some of its
//! accounts questions.

use super::asking::{
    AnswerService, CapArgs, ExistingReplies, ReplyJournal, StudyModels, are_shared, fit,
};
use super::manifest::EarlierSettings;
use super::runs::{self, StudyRespondents};
use super::stop::StopSignal;
use super::table_writer::escape_formula;
use super::{manifest, read, summary};
use anyhow::{Context, anyhow, bail, ensure};
use clap::Args;
use parlor_console::ExitStatus;
use parlor_console::output::{say, unwritable};
use parlor_experiments::questions::{
    AccountSample, AnswerForm, CrowdAnswer, CrowdQuestion, CrowdTask, Respondents, Survey,
    SurveyQuestion,
};
use parlor_experiments::report::ConditionModelUse;
use parlor_experiments::{Experiment, Study, SurveyAnswer, millis};
use parlor_server::flags::SettingsArgs;
use serde_json::{Value, json};
use std::cell::Cell;
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// The table in the results to which every interview is appended.
const INTERVIEWS: &str = "interviews.csv";
const COLUMNS: [&str; 8] = [
    "run", "hours", "account", "question", "by", "status", "answer", "value",
];
/// Longest question, in characters.
const QUESTION_CHARS_MAX: usize = 600;

#[derive(Debug, Args)]
pub struct InterviewArgs {
    /// The experiment's file
    #[arg(value_name = "FILE")]
    file: PathBuf,
    /// The questions; each is asked separately
    #[arg(value_name = "QUESTION", required = true, num_args = 1..=100)]
    questions: Vec<String>,
    /// Whom to ask
    #[arg(
        long,
        value_name = "NAMES",
        value_delimiter = ',',
        required_unless_present = "sample"
    )]
    who: Vec<String>,
    /// Ask this many randomly chosen accounts instead
    #[arg(long, value_name = "N", conflicts_with = "who", value_parser = clap::value_parser!(u32).range(1..))]
    sample: Option<u32>,
    /// When: 30m, 12h, 2d [default: at the end]
    #[arg(long, value_name = "TIME")]
    at: Option<String>,
    /// In which run, as the results number them
    #[arg(long, value_name = "N", default_value_t = 1)]
    run: u32,
    /// The answers to choose from [default: free text]
    #[arg(long, value_name = "A,B", value_delimiter = ',')]
    options: Vec<String>,
    /// The ends of a scale of whole numbers
    #[arg(
        long,
        value_name = "1,5",
        value_delimiter = ',',
        allow_hyphen_values = true
    )]
    scale: Vec<i32>,
    /// Where the results of the experiment are [default: its name]
    #[arg(long, value_name = "DIR")]
    out: Option<PathBuf>,
    #[command(flatten)]
    caps: CapArgs,
    /// Print the answers as JSON
    #[arg(long)]
    json: bool,
}

impl InterviewArgs {
    /// Checks the options, and turns them into a survey that is taken once: at `--at`, or else at the end.
    fn survey(&self, plan: &Experiment) -> anyhow::Result<Survey> {
        let at_ms = match &self.at {
            Some(at) => millis(at).with_context(|| {
                format!("--at: '{at}' is not a duration: write 90s, 30m, 12h or 2d")
            })?,
            None => plan.length_ms,
        };
        ensure!(
            at_ms <= plan.length_ms,
            "--at: the experiment is over after {} hours: write an earlier time",
            plan.length_ms / 3_600_000
        );

        let named = self.who.iter().map(|name| {
            plan.account_named(name.trim()).with_context(|| {
                format!(
                    "--who: there is no account '{name}': write a name such as '{}'",
                    plan.name_of(0)
                )
            })
        });

        let form = AnswerForm::new(&self.options, &self.scale)
            .map_err(|(message, help)| anyhow!("{message}: {help}"))?;
        ensure!(
            self.questions
                .iter()
                .all(|text| (1..=QUESTION_CHARS_MAX).contains(&text.trim().chars().count())),
            "a question has 1 to {QUESTION_CHARS_MAX} characters"
        );

        let questions = self.questions.iter().map(|text| SurveyQuestion {
            name: String::new(),
            text: text.clone(),
            form: form.clone(),
            shuffle: false,
            state: None,
        });
        Ok(Survey {
            name: "interview".to_owned(),
            at_ms: vec![at_ms],
            who: AccountSample {
                named: named.collect::<Result<_, _>>()?,
                count: self.sample,
                ..AccountSample::default()
            },
            only_thinking: false,
            questions: questions.collect(),
        })
    }
}

/// Feeds the run its stored replies, and asks only the interview's questions.
struct Interviewer {
    service: Arc<AnswerService>,
    condition: usize,
    /// The run reached a decision that has no stored reply.
    has_diverged: Cell<bool>,
}

impl Respondents for Interviewer {
    fn answer(&self, questions: &[CrowdQuestion]) -> Option<Vec<CrowdAnswer>> {
        let is_survey = questions
            .iter()
            .all(|question| matches!(question.task, CrowdTask::Answer(..)));
        if is_survey {
            return self.service.answer(self.condition, questions);
        }
        let stored_answers: Option<_> = questions
            .iter()
            .map(|question| self.service.stored_answer(self.condition, question))
            .collect();
        self.has_diverged.set(stored_answers.is_none());
        stored_answers
    }

    fn measured(&self) -> bool {
        !self.service.is_stopped()
    }
}

/// Replays a run with the interview as its only survey, prints the answers, and appends them to the results.
pub(super) async fn run(args: &InterviewArgs, flags: &SettingsArgs) -> anyhow::Result<ExitStatus> {
    let Some((mut study, _)) = read::load(&args.file)? else {
        return Ok(ExitStatus::FoundProblems);
    };
    let out = args.out.clone().unwrap_or(study.name.as_str().into());
    ensure!(
        out.is_dir(),
        "there are no results in '{}': run the experiment first, or say where they are with --out",
        out.display()
    );

    let earlier_models = restore_settings(&mut study, &out, flags);

    let count = runs::count(&study);
    ensure!(
        (1..=count).contains(&args.run),
        "--run: there are runs 1 to {count}"
    );
    let (condition, repeat) = runs::condition_and_repeat(&study, args.run - 1);
    let plan = plan_interview(&mut study.conditions[condition].experiment, args)?;
    let seed = study.seed_of(repeat);

    let study_models = StudyModels::of(&study, flags, args.caps).await?;
    // The answers may be stored already, so a model that can't be called is no error yet.
    let will_ask = false;
    study_models.check(will_ask)?;
    let mut journal = ReplyJournal::default();
    journal.store_in(&out, ExistingReplies::Keep)?;
    let stop = StopSignal::with_signals()?;
    let participant_page = None;
    let service = Arc::new(AnswerService::new(
        study_models,
        journal,
        participant_page,
        stop,
    ));

    let interviewer = Interviewer {
        service: service.clone(),
        condition,
        has_diverged: Cell::new(false),
    };
    let plan_to_run = Arc::clone(&plan);
    let (outcome, has_diverged) = tokio::task::spawn_blocking(move || {
        let outcome = plan_to_run.run(seed, &interviewer);
        (outcome, interviewer.has_diverged.into_inner())
    })
    .await?;
    service.close().await?;

    if has_diverged {
        let models = match earlier_models.join(", ").as_str() {
            "" => String::new(),
            names => format!(" ({names})"),
        };
        bail!(
            "the replies in '{}' don't lead run {} to this moment: use the file and the model{models} that made them, or go on with 'parlor experiment run --resume' first",
            out.display(),
            args.run
        );
    }

    let answers = outcome?.answers;
    let rows: Vec<_> = answers
        .iter()
        .map(|answer| row(args, &plan, answer))
        .collect();
    append(&out.join(INTERVIEWS), &rows)?;
    print(args, &rows)?;
    for warning in ConditionModelUse::warnings(&study, &service.uses()) {
        eprintln!("warning: {warning}");
    }
    service.stop.status("ask again")
}

/// Gives `study` the seed, the repetitions and the sharing of replies with which the results in `out` were made, unless
/// `--seed` overrides the seed. Returns the names of the models that made them.
fn restore_settings(study: &mut Study, out: &Path, flags: &SettingsArgs) -> Vec<String> {
    let EarlierSettings {
        seed,
        repeats,
        models,
    } = manifest::settings_of(out);
    study.seed = flags.seed.or(seed).unwrap_or(study.seed);
    study.repeats = repeats.unwrap_or(study.repeats);
    if are_shared(out) == Some(true) {
        study.replay_shared_replies();
        eprintln!("warning: {}", summary::SHARED_REPLIES);
    }
    models
}

/// Replaces the surveys of `plan` with the interview, at which the run then ends, and returns a copy of the plan. Fails
/// if a question may not fit into a prompt.
fn plan_interview(plan: &mut Experiment, args: &InterviewArgs) -> anyhow::Result<Arc<Experiment>> {
    plan.surveys = vec![args.survey(plan)?];
    plan.ends_with_survey = true;
    if let Some((_, needed)) = fit::too_large(plan) {
        bail!(
            "with the tracked posts, a question may need {needed} tokens, and a prompt has {}: shorten it, or write prompt_tokens_max = {needed} under [thinking] and run the experiment again with --resume",
            plan.thinking.prompt_tokens_max
        );
    }
    Ok(Arc::new(plan.clone()))
}

fn row(args: &InterviewArgs, plan: &Experiment, answer: &SurveyAnswer) -> Value {
    #[expect(clippy::cast_precision_loss, reason = "at most a year")]
    let hours = answer.at_ms as f64 / 3_600_000.0;
    json!({
        "run": args.run,
        "hours": hours,
        "account": plan.name_of(answer.account),
        "question": args.questions[answer.question],
        "by": answer.by,
        "status": answer.status,
        "answer": answer.text,
        "value": answer.value,
    })
}

fn append(path: &Path, rows: &[Value]) -> anyhow::Result<()> {
    let file = std::fs::File::options()
        .create(true)
        .append(true)
        .open(path)
        .with_context(|| unwritable(path))?;
    let is_new = file.metadata()?.len() == 0;
    let mut table = csv::Writer::from_writer(file);
    if is_new {
        table.write_record(COLUMNS)?;
    }

    for row in rows {
        table.write_record(COLUMNS.map(|column| match &row[column] {
            Value::String(text) => escape_formula(text).into_owned(),
            Value::Null => String::new(),
            number => number.to_string(),
        }))?;
    }
    Ok(table.flush()?)
}

fn print(args: &InterviewArgs, rows: &[Value]) -> anyhow::Result<()> {
    if args.json {
        return say(&json!(rows).to_string());
    }
    for question in &args.questions {
        say(question)?;
        for row in rows.iter().filter(|row| row["question"] == **question) {
            let [account, status, answer] = ["account", "status", "answer"]
                .map(|column| row[column].as_str().unwrap_or_default());
            match status {
                "answered" => say(&format!("  {account}: {answer}"))?,
                _ => say(&format!("  {account} ({status})"))?,
            }
        }
    }
    Ok(())
}
