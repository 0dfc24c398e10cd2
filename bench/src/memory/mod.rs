//! What a character recalls of long talks, and what that costs.

mod embeddings;
mod house;
mod locomo;
mod past;
mod plain_search;
mod planted;
mod quality;
mod speed;

use self::planted::PlantedFacts;
use crate::report::Report;
use crate::setting::Setting;
use anyhow::Context;
use std::path::PathBuf;

#[derive(Debug, clap::Args)]
pub(crate) struct MemoryOptions {
    /// A folder of conversations in LoCoMo's format, with their questions
    #[arg(long, value_name = "DIR")]
    locomo: Option<PathBuf>,
    /// Facts to plant in those conversations, and questions about them
    #[arg(long, value_name = "FILE", default_value = "bench/memory-facts.json")]
    facts: PathBuf,
    /// Lines of the longest past that is recalled from; 0 leaves speed out
    #[arg(long, default_value_t = 100_000)]
    past_lines: usize,
    /// Measure only how fast recall is
    #[arg(long)]
    no_quality: bool,
}

impl MemoryOptions {
    pub(crate) fn has_talks(&self) -> bool {
        self.locomo.is_some()
    }
}

pub(crate) async fn measure(
    setting: &Setting,
    report: &mut Report,
    options: &MemoryOptions,
) -> anyhow::Result<()> {
    let folder = options.locomo.as_ref();
    let folder = folder.context("memory needs --locomo DIR: see \"memory\" in bench/methods.md")?;
    let pasts = locomo::read(folder)?;
    if !options.no_quality {
        quality::measure(
            setting,
            report,
            &pasts,
            &PlantedFacts::read(&options.facts)?,
        )
        .await?;
    }
    if options.past_lines > 0 {
        speed::measure(setting, report, &pasts, options.past_lines).await?;
    }
    Ok(())
}
