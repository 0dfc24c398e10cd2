//! `parlor experiment`: simulates a crowd described by a file, and writes results that other programs can read.

mod asking;
#[cfg(test)]
mod calibration;
mod estimate;
mod export;
mod graphml;
mod interview;
mod manifest;
mod parquet;
mod read;
mod running;
mod runs;
mod stop;
mod summary;
mod table_writer;

use clap::Subcommand;
use parlor_console::ExitStatus;
use parlor_server::flags::SettingsArgs;
pub use read::{is_experiment, problems};

#[derive(Debug, Subcommand)]
pub enum ExperimentCommand {
    /// Run an experiment and write its results
    #[command(
        after_help = "Examples:\n  parlor experiment run examples/experiments/correction.toml\n  parlor experiment run mine.toml --repeats 100 --format parquet --out results\n  parlor experiment run examples/experiments/town.toml --llm ollama:llama3.2 --estimate"
    )]
    Run(running::ExperimentArgs),
    /// Put questions to the accounts of a run, at any moment in it
    #[command(
        after_help = "Example:\n  parlor experiment interview mine.toml --who ann --at 12h \"Why did you pass that on?\""
    )]
    Interview(interview::InterviewArgs),
}

pub async fn run(command: ExperimentCommand, flags: &SettingsArgs) -> anyhow::Result<ExitStatus> {
    match command {
        ExperimentCommand::Run(args) => running::run(&args, flags).await,
        ExperimentCommand::Interview(args) => interview::run(&args, flags).await,
    }
}
