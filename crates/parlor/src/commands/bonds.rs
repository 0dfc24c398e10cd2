//! `parlor bonds`: who speaks to whom, how often and how warmly. Reads the store, so it works with and without a running
//! server.

use super::read_store;
use crate::known_world;
use anyhow::bail;
use chrono::{DateTime, Utc};
use parlor_console::ExitStatus;
use parlor_gateway::{BondsEvery, BondsRequest, WorldBonds};
use parlor_server::config::Config;
use std::io::{BufWriter, Write};

/// The maximum number of lines that are read, counting back from the latest.
const LINES_MAX: usize = 5_000_000;

#[derive(Debug, clap::Args)]
pub(crate) struct BondsArgs {
    /// The world: its name or its file
    #[arg(long)]
    world: String,
    /// Add figures for each hour, day or week (UTC)
    #[arg(long, value_enum)]
    every: Option<BondsPeriodArg>,
    /// Only lines from this day or time on
    #[arg(long, value_name = "DAY", value_parser = BondsRequest::time)]
    since: Option<DateTime<Utc>>,
    /// Only lines before this day or time
    #[arg(long, value_name = "DAY", value_parser = BondsRequest::time)]
    until: Option<DateTime<Utc>>,
    /// Output format
    #[arg(long, value_enum, default_value = "text")]
    format: BondsFormat,
}

#[derive(Debug, Clone, Copy, clap::ValueEnum)]
enum BondsPeriodArg {
    Hour,
    Day,
    Week,
}

#[derive(Debug, Clone, Copy, clap::ValueEnum)]
enum BondsFormat {
    /// A table
    Text,
    /// One JSON object
    Json,
    /// For Gephi and networkx
    Graphml,
}

/// Prints a world's bonds in the requested format. Remarks go to standard error, so that the output can be piped.
pub(crate) async fn run(config: &Config, args: BondsArgs) -> anyhow::Result<ExitStatus> {
    let store = read_store(config).await?;
    if !store.keeps_lines() {
        bail!("this store does not keep what is said, so there are no bonds to read: see --store");
    }

    let world = known_world::find(&*store, &args.world).await?.name;
    let every = args.every.map(|every| match every {
        BondsPeriodArg::Hour => BondsEvery::Hour,
        BondsPeriodArg::Day => BondsEvery::Day,
        BondsPeriodArg::Week => BondsEvery::Week,
    });
    let request = BondsRequest {
        every,
        since: args.since,
        until: args.until,
        lines_max: LINES_MAX,
    };
    let bonds = WorldBonds::read(&*store, &world, request).await?;

    let mut out = BufWriter::new(std::io::stdout());
    match args.format {
        BondsFormat::Text => write_table(&bonds, &mut out)?,
        BondsFormat::Json => writeln!(out, "{}", serde_json::to_string(&bonds)?)?,
        BondsFormat::Graphml => write!(out, "{}", bonds.graphml())?,
    }
    out.flush()?;

    if bonds.bonds.is_empty() {
        eprintln!("nobody in {world} has spoken to another in that time: the graph is empty");
    }
    if !bonds.complete {
        eprintln!("only the latest {LINES_MAX} lines were read");
    }
    Ok(ExitStatus::Success)
}

fn write_table(bonds: &WorldBonds, out: &mut impl Write) -> std::io::Result<()> {
    writeln!(out, "   lines  warmth  affinity  from → to")?;
    for bond in &bonds.bonds {
        writeln!(
            out,
            "{:>8}  {:>+6.2}  {:>+8.2}  {} → {}",
            bond.lines, bond.warmth, bond.affinity, bond.from, bond.to
        )?;
        for period in &bond.periods {
            let start = period.start.format("%Y-%m-%d %H:%M");
            writeln!(
                out,
                "{:>8}  {:>+6.2}  {:>+8.2}    from {start}",
                period.lines, period.warmth, period.affinity
            )?;
        }
    }
    Ok(())
}
