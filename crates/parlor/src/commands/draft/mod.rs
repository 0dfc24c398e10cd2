//! `parlor new --from` and `parlor draft`: a language model drafts a world, part by part.

mod files;
mod report;
mod running;
mod source;

use super::slug_of;
use anyhow::{anyhow, bail, ensure};
use clap::{Args, Subcommand};
use files::{DraftFiles, DraftHold};
use parlor_console::ExitStatus;
use parlor_console::output::say;
use parlor_drafting::{DraftBrief, DraftedWorld};
use parlor_runtime::ids::random_seed;
use parlor_server::config::Config;
use parlor_services::world_drafter::DraftOptions;
use running::RunFlags;

#[derive(Debug, Args)]
#[command(next_help_heading = "Drafting with a language model")]
pub(crate) struct DraftArgs {
    /// Draft the world from this sentence, or from the story in this text file
    #[arg(long, value_name = "TEXT|FILE", conflicts_with_all = ["chat", "cards", "copy"])]
    pub(crate) from: Option<String>,
    /// Draft a mystery that is proved to be solvable
    #[arg(long, requires = "from")]
    mystery: bool,
    /// Draft a mystery, and print nothing that gives it away
    #[arg(long, requires = "from")]
    hide_solution: bool,
    /// Size of the cast, at most 8 [default: the number with which the sentence begins; else 4, or 5 in a mystery]
    #[arg(long, value_name = "N", requires = "from")]
    characters: Option<usize>,
    /// Language of the world, such as German or de [default: that of the text]
    #[arg(long, value_name = "NAME", requires = "from")]
    language: Option<String>,
    /// Print what the draft would cost, and stop
    #[arg(long, requires = "from")]
    estimate: bool,
}

#[derive(Debug, Subcommand)]
pub(crate) enum DraftCommand {
    /// Print the parts of a draft, and what it has cost
    Show(DraftName),
    /// Continue a draft that has stopped
    Resume {
        #[command(flatten)]
        draft: DraftName,
        #[command(flatten)]
        flags: RunFlags,
    },
    /// Draft parts again, with those that build on them
    Redo {
        #[command(flatten)]
        draft: DraftName,
        /// Names of parts; also "fallbacks" for those that have one, and "all" for all that no lock keeps
        #[arg(required = true, value_name = "PART")]
        parts: Vec<String>,
        #[command(flatten)]
        flags: RunFlags,
    },
    /// Keep parts, and those that they build on, from being redone
    Lock(DraftParts),
    /// Let locked parts be redone again
    Unlock(DraftParts),
}

#[derive(Debug, Args)]
pub(crate) struct DraftName {
    /// Name of the world, or its file
    name: String,
}

#[derive(Debug, Args)]
pub(crate) struct DraftParts {
    #[command(flatten)]
    draft: DraftName,
    /// Names of parts, as `parlor draft show` prints them
    #[arg(required = true, value_name = "PART")]
    parts: Vec<String>,
}

/// Begins a draft. If the same one has been begun before, it continues.
pub(crate) async fn begin(
    config: &Config,
    name: Option<&str>,
    args: &DraftArgs,
    force: bool,
) -> anyhow::Result<ExitStatus> {
    let source = source::read(args.from.as_deref().unwrap_or_default())?;
    let options = DraftOptions {
        source: source.text,
        is_mystery: args.mystery || args.hide_solution,
        characters: args.characters,
        language: args.language.clone(),
        hides_solution: args.hide_solution,
        seed: config.settings.seed,
    };
    let mut brief = DraftBrief::new(&options, random_seed()).map_err(|why| anyhow!(why))?;
    if let Some(name) = name.or(source.file_stem.as_deref()) {
        brief.name = slug_of(name)?;
    }

    let files = DraftFiles::of(brief.name.as_str());
    let flags = RunFlags {
        estimate: args.estimate,
        force,
    };

    let _hold = files.hold()?;
    let existing_draft = files.draft.exists().then(|| files.draft.read());
    let draft = match existing_draft {
        Some(Ok(existing))
            if !existing.is_done() && existing.brief.is_like(&brief, options.seed.is_some()) =>
        {
            existing
        }
        Some(_) if !force && !args.estimate => bail!(
            "there is a draft '{0}' already: look at it with `parlor draft show {0}`, choose another name, or replace \
             it with --force",
            brief.name
        ),
        // Without a seed from the user, the new draft is made to differ from the others in this directory.
        _ if options.seed.is_none() => DraftedWorld::unlike(&brief, &files::drafts_here()),
        _ => DraftedWorld::new(brief),
    };
    running::run(config, &files, draft, flags).await
}

pub(crate) async fn run(config: &Config, command: DraftCommand) -> anyhow::Result<ExitStatus> {
    match command {
        DraftCommand::Show(name) => {
            let files = name.files()?;
            let (is_running, estimate) = (false, None);
            report::print_parts(&files.draft.read()?.status(is_running, estimate), &files)?;
            Ok(ExitStatus::Success)
        }
        DraftCommand::Resume { draft, flags } => {
            let (files, draft, _hold) = draft.open()?;
            if draft.is_done() && files.world.exists() {
                say(&format!(
                    "the draft is done, and {} is written",
                    files.world.display()
                ))?;
                return Ok(ExitStatus::Success);
            }
            running::run(config, &files, draft, flags).await
        }
        DraftCommand::Redo {
            draft,
            parts,
            flags,
        } => {
            let (files, mut draft, _hold) = draft.open()?;
            draft.redo(&parts).map_err(|why| anyhow!(why))?;
            running::run(config, &files, draft, flags).await
        }
        DraftCommand::Lock(parts) => parts.lock(true),
        DraftCommand::Unlock(parts) => parts.lock(false),
    }
}

impl DraftName {
    fn files(&self) -> anyhow::Result<DraftFiles> {
        let files = DraftFiles::of(&self.name);
        ensure!(
            files.draft.exists(),
            "there is no draft '{}': run this in the directory in which `parlor new --from` has written it",
            files.draft.0.display()
        );
        Ok(files)
    }

    /// Reads the draft in order to change it.
    fn open(&self) -> anyhow::Result<(DraftFiles, DraftedWorld, DraftHold)> {
        let files = self.files()?;
        let hold = files.hold()?;
        let draft = files.draft.read()?;
        Ok((files, draft, hold))
    }
}

impl DraftParts {
    fn lock(&self, is_locked: bool) -> anyhow::Result<ExitStatus> {
        let (files, mut draft, _hold) = self.draft.open()?;
        for part in &self.parts {
            draft.lock(part, is_locked).map_err(|why| anyhow!(why))?;
        }
        files.draft.save(&draft)?;

        let verb = if is_locked { "locked" } else { "unlocked" };
        say(&format!("{verb} {}", self.parts.join(", ")))?;
        Ok(ExitStatus::Success)
    }
}
