//! Runs a draft on the terminal, and writes its world into the file beside it.

use super::files::DraftFiles;
use super::report;
use crate::commands::open_or_create_store;
use anyhow::Context;
use clap::Args;
use parlor_console::ExitStatus;
use parlor_console::output::unwritable;
use parlor_drafting::{DraftFiller, DraftedWorld};
use parlor_llm::UsageMeter;
use parlor_llm::call::Patience;
use parlor_model::{Slug, SystemClock};
use parlor_ports::store::Store;
use parlor_server::config::Config;
use parlor_server::drafting;
use parlor_server::process::models::{self, ModelUse};
use std::fs;
use std::path::Path;
use std::sync::Arc;
use tokio_util::sync::CancellationToken;

#[derive(Debug, Clone, Copy, Args)]
pub(crate) struct RunFlags {
    /// Print what it would cost, and stop
    #[arg(long)]
    pub(super) estimate: bool,
    /// Replace the world's file even if you have changed it
    #[arg(long)]
    pub(super) force: bool,
}

/// Prints the plan and its cost, and stops there with `--estimate`. Otherwise fills in the due parts and writes the
/// world's file. A file with text that this draft didn't produce is replaced only with `--force`.
pub(super) async fn run(
    config: &Config,
    files: &DraftFiles,
    mut draft: DraftedWorld,
    flags: RunFlags,
) -> anyhow::Result<ExitStatus> {
    let name = draft.brief.name.clone();
    let clock = Arc::new(SystemClock);
    let settings = &config.settings;
    // The estimate calls no model, so it needs neither a meter nor the store.
    let unmetered_models = models::unmetered(config, clock.clone())?;
    let unmetered_filler = drafting::filler(Some(&unmetered_models), settings, &name, None)?
        .with_context(|| no_model_message(files, &name))?;

    let foreign_text = files.foreign_text(&draft)?;
    if foreign_text.is_some() && !flags.force && !flags.estimate {
        return files.refuse_to_replace();
    }
    let is_running = false;
    let estimate = unmetered_filler.estimate(&draft);
    report::print_plan(
        &draft.status(is_running, Some(estimate)),
        unmetered_filler.model.name(),
    )?;
    if flags.estimate {
        return Ok(ExitStatus::Success);
    }

    // The store is where the daily limits are counted.
    let store: Arc<dyn Store> = open_or_create_store(config).await?;
    let meter = UsageMeter::with_rules(store.clone(), clock.clone(), settings.spending_rules()?);
    meter.limit_server(settings.daily_limits());
    let models = models::assemble(config, ModelUse::BySettings, &meter, clock)?;
    let filler = drafting::filler(models.as_deref(), settings, &name, None)?
        .with_context(|| no_model_message(files, &name))?;

    let spent_before = draft.spent;
    let text = fill(files, &mut draft, &filler, &meter).await;
    store.close().await;
    report::print_spending(spent_before, draft.spent)?;
    let resume_advice = format!(
        "the parts that are done are saved; run the same command again, or `parlor draft resume {}` with a model",
        files.stem
    );
    let text =
        text.map_err(|error| anyhow::anyhow!("the draft has stopped: {error:#}\n{resume_advice}"))?;

    // The file may have been edited while the model was at work.
    let was_edited = files
        .foreign_text(&draft)?
        .is_some_and(|current_text| Some(current_text) != foreign_text);
    if was_edited {
        return files.refuse_to_replace();
    }
    write_atomically(&files.world, &text)?;
    files.draft.mark_written(&mut draft)?;

    report::print_written(&draft.status(is_running, None), files)?;
    Ok(ExitStatus::Success)
}

/// Writes a file under a temporary name and renames it, so that it is never seen incomplete.
fn write_atomically(path: &Path, text: &str) -> anyhow::Result<()> {
    let temp_path = path.with_added_extension("part");
    fs::write(&temp_path, text)
        .and_then(|()| parlor_os::files::rename(&temp_path, path))
        .with_context(|| unwritable(path))
}

fn no_model_message(files: &DraftFiles, name: &Slug) -> String {
    let otherwise = if files.draft.exists() {
        String::new()
    } else {
        format!(". Without one, start from the template: parlor new {name}")
    };
    format!(
        "drafting needs a language model: add --llm ollama:MODEL, --llm gemini:MODEL or --llm \
         openai:MODEL@http://HOST/v1{otherwise}"
    )
}

/// Fills in the parts that are due until Ctrl-C is pressed, and meanwhile writes the usage to the store.
async fn fill(
    files: &DraftFiles,
    draft: &mut DraftedWorld,
    filler: &DraftFiller,
    meter: &Arc<UsageMeter>,
) -> anyhow::Result<String> {
    let stop = CancellationToken::new();
    let interrupted = stop.clone();
    tokio::spawn(async move {
        if tokio::signal::ctrl_c().await.is_ok() {
            interrupted.cancel();
        }
    });

    let filling_ended = CancellationToken::new();
    let filling = async {
        let patience = Patience {
            stop: &stop,
            tell: &|waiting| eprintln!("{waiting}"),
        };
        let text = files
            .draft
            .run(draft, filler, patience, report::progress)
            .await;
        filling_ended.cancel();
        text
    };
    let (text, ()) = tokio::join!(filling, meter.clone().run(filling_ended.clone()));
    text
}
