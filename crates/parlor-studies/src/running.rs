//! `parlor experiment run`.

use super::asking::page::ParticipantPage;
use super::asking::{
    AnswerService, CapArgs, ExistingReplies, ReplyJournal, StudyModels, are_shared,
};
use super::estimate;
use super::export::{Export, REPORT, ResultFormat, prepare_dir};
use super::manifest;
use super::read::{self, Inputs};
use super::runs::{self, RunOptions};
use super::stop::StopSignal;
use super::summary::{self, RunWarnings};
use clap::Args;
use parlor_console::ExitStatus;
use parlor_console::output::say;
use parlor_experiments::report::caveat;
use parlor_experiments::{Comparison, Study};
use parlor_server::flags::SettingsArgs;
use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::thread::available_parallelism;
use std::time::Instant;

#[derive(Debug, Args)]
pub struct ExperimentArgs {
    /// The experiment's file
    #[arg(value_name = "FILE")]
    file: PathBuf,
    /// Where the results go, a new directory [default: the experiment's name]
    #[arg(long, value_name = "DIR")]
    out: Option<PathBuf>,
    /// Replace existing results, and ask the model again
    #[arg(long)]
    force: bool,
    /// Replace existing results, and ask only the questions that have no reply there yet
    #[arg(long, conflicts_with = "force")]
    resume: bool,
    /// Print the calls, tokens and money that it would take; ask and write nothing
    #[arg(long)]
    estimate: bool,
    /// Use the replies in this file, too: the replies.jsonl of other results
    #[arg(long, value_name = "FILE")]
    replies: Option<PathBuf>,
    #[command(flatten)]
    caps: CapArgs,
    /// The port of the page for participants, on 127.0.0.1 [default: a free one]
    #[arg(long, value_name = "PORT")]
    port: Option<u16>,
    /// Formats of the results
    #[arg(
        long,
        value_name = "FORMS",
        value_enum,
        value_delimiter = ',',
        default_values = ["csv", "graphml", "html"]
    )]
    format: Vec<ResultFormat>,
    /// Write the graphs of the first N runs
    #[arg(long, value_name = "N", default_value_t = 1)]
    graphs: u32,
    /// How often each combination of settings is run [default: as the file says]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=100_000))]
    repeats: Option<u32>,
    /// How many runs execute at once [default: one for each processor]
    #[arg(long, value_name = "N")]
    threads: Option<NonZeroUsize>,
    /// Show no progress bar; the last line is the summary as JSON
    #[arg(long)]
    json: bool,
}

impl ExperimentArgs {
    /// Prints a line. With --json it goes to standard error, so that standard output has only the summary.
    fn print(&self, line: &str) -> anyhow::Result<()> {
        if self.json {
            eprintln!("{line}");
            return Ok(());
        }
        say(line)
    }

    fn options(&self) -> RunOptions {
        let threads = self.threads.or(available_parallelism().ok());
        RunOptions {
            threads: threads.map_or(1, NonZeroUsize::get),
            has_bar: !self.json,
        }
    }
}

/// Runs a study, writes its results and prints a summary. With `--estimate`, it only prints what that would cost.
pub(super) async fn run(args: &ExperimentArgs, flags: &SettingsArgs) -> anyhow::Result<ExitStatus> {
    let begun = Instant::now();
    let Some((mut study, inputs)) = read::load(&args.file)? else {
        return Ok(ExitStatus::FoundProblems);
    };
    study.seed = flags.seed.unwrap_or(study.seed);
    study.repeats = args.repeats.unwrap_or(study.repeats);
    let out = args.out.clone().unwrap_or(study.name.as_str().into());
    // The first source that has any replies decides whether the study is replayed as an older version ran it.
    let mut reply_sources = args.resume.then_some(&out).into_iter().chain(&args.replies);
    if reply_sources.find_map(|path| are_shared(path)) == Some(true) {
        study.replay_shared_replies();
    }

    read::print_notes(&args.file, &study);
    for line in read::summaries(&study) {
        args.print(&line)?;
    }

    let study = Arc::new(study);
    let models = StudyModels::of(&study, flags, args.caps).await?;
    for warning in models.warnings(&study) {
        eprintln!("warning: {warning}");
    }
    if args.estimate {
        let journal = stored_replies(args, &out)?;
        estimate::print(&study, models, journal, args.options(), args.json).await?;
        return Ok(ExitStatus::Success);
    }

    let service = begin(&study, &out, models, args).await?;
    let (comparison, warnings) = write(&study, &inputs, &out, &service, args).await?;
    let seconds = begun.elapsed().as_secs_f64();
    print_summary(&study, &comparison, &out, &service, args, seconds)?;

    for warning in warnings {
        eprintln!("warning: {warning}");
    }
    service.stop.status("go on with --resume")
}

/// Reads the replies that `--resume` and `--replies` make available, without opening any file for writing.
fn stored_replies(args: &ExperimentArgs, out: &Path) -> anyhow::Result<ReplyJournal> {
    let mut journal = ReplyJournal::default();
    if args.resume {
        journal.read_from(out)?;
    }
    if let Some(file) = &args.replies {
        journal.borrow_from(file)?;
    }
    Ok(journal)
}

/// Prints the summary of a finished study, as JSON or as text.
fn print_summary(
    study: &Study,
    comparison: &Comparison,
    out: &Path,
    service: &AnswerService,
    args: &ExperimentArgs,
    seconds: f64,
) -> anyhow::Result<()> {
    if args.json {
        let summary = serde_json::json!({
            "experiment": study.name,
            "runs": runs::count(study),
            "seconds": (seconds * 1_000.0).round() / 1_000.0,
            "out": out,
            "posts": summary::posts(study, comparison),
            "differences": summary::differences(study, comparison),
            "caveat": caveat(study, comparison),
            "asked": service.usage_as_json(),
            "stopped": service.stop.reason().map(|reason| reason.to_string()),
        });
        say(&summary.to_string())?;
    } else {
        let lines = summary::lines(study, comparison, seconds);
        for line in lines.iter().chain(&service.in_words()) {
            say(line)?;
        }
        let mut line = format!("results in {}", out.display());
        if args.format.contains(&ResultFormat::Html) {
            line += &format!("; open {}", out.join(REPORT).display());
        }
        say(&line)?;
    }
    Ok(())
}

/// Does all setup that can fail, before any model is asked and before any results are deleted.
async fn begin(
    study: &Study,
    out: &Path,
    models: StudyModels,
    args: &ExperimentArgs,
) -> anyhow::Result<Arc<AnswerService>> {
    // With stored replies, no model may have to be called, so a missing key is no error yet.
    let will_ask = !args.resume && args.replies.is_none();
    models.check(will_ask)?;
    let mut journal = ReplyJournal::default();
    if let Some(file) = &args.replies {
        journal.borrow_from(file)?;
    }

    let participants = study.conditions[0].experiment.participants.as_ref();
    let port = args.port.unwrap_or(0);
    let page = match participants {
        Some(participants) => Some(ParticipantPage::serve(participants, port).await?),
        None => None,
    };

    prepare_dir(out, args.force, args.resume)?;
    if participants.is_some() || study.plans().any(|plan| plan.asks_model()) {
        let existing = if args.force {
            ExistingReplies::SetAside
        } else {
            ExistingReplies::Keep
        };
        journal.store_in(out, existing)?;
    }
    for (number, link) in (1..).zip(page.iter().flat_map(|page| page.links())) {
        args.print(&format!("participant {number}: {link}"))?;
    }

    let stop = StopSignal::with_signals()?;
    Ok(Arc::new(AnswerService::new(models, journal, page, stop)))
}

/// Runs everything and writes the results. Returns the comparison and the warnings.
async fn write(
    study: &Arc<Study>,
    inputs: &Inputs,
    out: &Path,
    service: &Arc<AnswerService>,
    args: &ExperimentArgs,
) -> anyhow::Result<(Comparison, Vec<String>)> {
    let mut export = Export::create(out, study, &args.format, args.graphs)?;
    let mut comparison = Comparison::default();
    let mut warnings = RunWarnings::default();
    let mut options = args.options();
    if study.plans().any(|plan| plan.participants.is_some()) {
        // A person can only take part in one run at a time.
        options.threads = 1;
    }

    let runs_result = runs::all(study, service.clone(), options, &mut |run| {
        comparison.add(run);
        warnings.add(run);
        export.add(run)
    })
    .await;
    // The service is closed even if a run has failed.
    service.close().await?;
    runs_result?;

    let uses = service.uses();
    let warnings = [
        warnings.lines(study),
        summary::reply_warnings(study, &comparison, &uses),
    ]
    .concat();
    export.report(study, &comparison, &uses, &warnings)?;

    let results = export.close(study, &comparison)?;
    manifest::write(out, study, inputs, results, service, &comparison)?;
    Ok((comparison, warnings))
}
