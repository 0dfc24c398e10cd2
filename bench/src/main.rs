//! Measures Parlor's performance. Each figure is reported beside a raw baseline from the same run
//! on the same servers, because ratios are less noisy than absolute numbers. See `bench/README.md`.

mod alternating;
mod bots;
mod command;
mod companions;
mod crowd;
mod day;
mod dialects;
mod embedded;
mod generation;
mod hop;
mod journeys;
mod llm;
mod load_command;
mod logging_model;
mod memory;
mod memory_load;
mod metrics;
mod neighbour;
mod part;
mod peers;
mod people;
mod playthroughs;
mod processors;
mod raw;
mod real_model;
mod released;
mod report;
mod rooms;
mod scale;
mod setting;
mod speakers;
mod split_roles;
mod start;
mod story;
mod streaming;
mod stub;
mod throughput;
mod witness;
mod year;

use anyhow::{Context, bail, ensure};
use clap::{Parser, Subcommand, ValueEnum};
use parlor_llm::ModelSpec;
use released::Released;
use report::Report;
use setting::Setting;
use std::path::{Path, PathBuf};

/// The baselines allocate memory as Parlor does.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// What can be measured.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Item {
    /// Messages per second as `parlor load` reports them, on the embedded default and with --split
    Load,
    /// Messages per second on RabbitMQ and PostgreSQL
    Throughput,
    /// From hearing a line to the answer being heard
    Hop,
    /// Messages per second in one process
    Embedded,
    /// Memory of very many conversations at once
    Crowd,
    /// From the start of the program to the first line
    Start,
    /// Lines per second of each scripted dialect
    Dialects,
    /// What a line of a language model costs beside the model, and very many calls at once
    Llm,
    /// What a streamed answer costs, also late in a long talk, and how far the text of many people is behind the model
    Streaming,
    /// A run in which everybody's companions talk, into PostgreSQL and SQLite
    Generation,
    /// One for ten times as many people; only when it is named
    GenerationLarge,
    /// Reads of conversations where very many messages are stored; only when it is named
    GenerationReads,
    /// Characters who travel between places on Kafka and PostgreSQL
    Journeys,
    /// People who talk with characters on RabbitMQ, PostgreSQL and Redis
    Companions,
    /// A thousand rooms of eight people and eight characters
    Rooms,
    /// Facts that reach the prompt of a character who never witnessed them, and of one who did
    Witness,
    /// Saving, loading and answering among a thousand playthroughs
    Playthroughs,
    /// Memory of a server that 500 accounts have filled with worst-case data, beside 200 stalled downloads
    Hoarding,
    /// How long a person waits for an answer while another sends 30 expensive requests at once
    Neighbour,
    /// How often the line that answers a question is recalled, and how fast; needs --locomo
    Memory,
    /// How much of a long story its prompts hold, and how many tokens a model reads anew
    Story,
    /// A chat, a table and a game with a real language model, beside a bare client; needs --llm
    Model,
    /// Very many bots, in one process and on RabbitMQ
    Bots,
    /// A simulated day of ten thousand characters
    Day,
    /// A simulated year of all five worlds with retention, on both stores
    Year,
    /// Time and memory at ten times the characters, people and stored messages
    Scale,
    /// What people would use instead
    Peers,
}

/// Measures Parlor against raw baselines of the same run
#[derive(Debug, Parser)]
#[command(name = "parlor-bench", version)]
struct Options {
    /// What to measure [default: all but those that say otherwise]
    #[arg(long, value_delimiter = ',', value_name = "ITEM,..")]
    only: Vec<Item>,
    /// Baseline and measurement take turns this many times
    #[arg(long, default_value_t = 2, value_parser = clap::value_parser!(u32).range(1..=100))]
    rounds: u32,
    /// Conversations of one throughput run
    #[arg(long, default_value_t = 1_000, value_parser = clap::value_parser!(u32).range(1..=10_000))]
    conversations: u32,
    /// Conversations of the crowd
    #[arg(long, default_value_t = 100_000, value_parser = clap::value_parser!(u32).range(1..=1_000_000))]
    crowd: u32,
    /// People of a run in which companions talk
    #[arg(long, default_value_t = 100_000, value_parser = clap::value_parser!(u32).range(100..=1_000_000))]
    people: u32,
    /// Messages that are stored when conversations are read
    #[arg(long, default_value_t = 10_000_000)]
    stored: u64,
    /// Sessions that people have open at once
    #[arg(long, default_value_t = 10_000, value_parser = clap::value_parser!(u32).range(1_000..=50_000))]
    sessions: u32,
    /// People who get a streamed answer at once
    #[arg(long, default_value_t = 500, value_parser = clap::value_parser!(u16).range(4..=5_000))]
    streams: u16,
    /// Moves of one run of journeys
    #[arg(long, default_value_t = 10_000, value_parser = clap::value_parser!(u32).range(100..=100_000))]
    moves: u32,
    /// The worlds of the simulated year live on one day in so many
    #[arg(long, default_value_t = 1, value_parser = clap::value_parser!(u8).range(1..=28))]
    year_every: u8,
    /// The language model for the item `model`, named as for `parlor up`
    #[arg(long, value_name = "MODEL")]
    llm: Option<ModelSpec>,
    #[command(flatten)]
    memory: memory::MemoryOptions,
    /// The program to measure
    #[arg(long, default_value = "target/release/parlor", value_name = "FILE")]
    parlor: PathBuf,
    /// Where the figures go, as JSON
    #[arg(long, default_value = "bench/results.json", value_name = "FILE")]
    out: PathBuf,
    /// The figures of the last release; one that got worse fails the run
    #[arg(long, default_value = "bench/released.json", value_name = "FILE")]
    released: PathBuf,
    /// A checkout of an earlier version, built with --profile dist, to measure in turns with this one
    #[arg(long, value_name = "DIR")]
    against: Option<PathBuf>,
    /// Make this run's figures those of the last release, after comparing them with --against
    #[arg(long, requires = "against")]
    release: bool,
    /// Record them even if some are worse; say why in the changelog
    #[arg(long, requires = "release")]
    accept_worse: bool,
    /// Measure nothing, but put the figures of --out into bench/README.md and bench/latest.json
    #[arg(long, conflicts_with_all = ["only", "against"])]
    write_page: bool,
    #[command(subcommand)]
    part: Option<Part>,
}

/// What a benchmark starts besides.
#[derive(Debug, Subcommand)]
enum Part {
    /// A language model that waits, or streams what was ordered
    #[command(hide = true)]
    Stub(stub::StubOptions),
    /// A bare WebSocket server
    #[command(hide = true)]
    Echo,
    /// A bare relay to the language model at this URL
    #[command(hide = true)]
    Relay {
        model: String,
        #[arg(long)]
        gather: bool,
    },
    /// Keeps a processor busy until standard input is closed
    #[command(hide = true)]
    Busy,
}

#[tokio::main]
async fn main() -> anyhow::Result<()> {
    parlor_llm::install_tls();
    let options = Options::parse();
    match options.part {
        Some(Part::Stub(options)) => return stub::run(options).await,
        Some(Part::Echo) => return raw::echo::run().await,
        Some(Part::Relay { model, gather }) => return raw::relay::run(&model, gather).await,
        Some(Part::Busy) => return processors::keep_busy(),
        None => {}
    }

    if options.write_page {
        return report::page::write(&options.out, Path::new("bench"));
    }

    let program = find_program(&options.parlor)?;
    let earlier = options
        .against
        .as_deref()
        .map(earlier_version)
        .transpose()?;
    let mut released = Released::read(&options.released)?;
    let setting = Setting::new(program, options.rounds)?;
    let mut report = Report::new(&*setting.clock);

    for item in options.items() {
        // These two run this build's libraries, and not a program.
        let has_program = !matches!(item, Item::Year | Item::Dialects);
        match earlier.as_ref().filter(|_| has_program) {
            Some(earlier) => {
                alternating::compare(item, &options, [&setting, earlier], &mut report).await?
            }
            None => measure(item, &options, &setting, &mut report).await?,
        }
        report.write(&options.out)?;
    }

    println!("\n{}", report.markdown());
    if earlier.is_some() {
        println!("{}", alternating::table(&report.figures));
    }

    if let Some(figure) = report
        .figures
        .iter()
        .find(|figure| figure.has_faulty_baseline())
    {
        bail!(
            "Parlor beats the bare baseline of '{}': find what the baseline does worse",
            figure.name
        );
    }

    let worse = released.worse(&report.figures, &report.machine);
    ensure!(
        worse.is_empty() || options.accept_worse,
        "worse than in the last release (if the machine was busy, run them again):\n  {}",
        worse.join("\n  ")
    );
    if options.release {
        released.record(&report.figures, &report.machine);
        released.write(&options.released)?;
    }
    Ok(())
}

fn earlier_version(checkout: &Path) -> anyhow::Result<Setting> {
    let program = find_program(&checkout.join("target/dist/parlor"))?;
    Ok(Setting {
        worlds: Some(checkout.join("worlds")),
        ..Setting::new(program, 1)?
    })
}

fn find_program(path: &Path) -> anyhow::Result<PathBuf> {
    let program = path.canonicalize().with_context(|| {
        format!(
            "there is no '{}': cargo build --profile dist --package parlor",
            path.display()
        )
    })?;
    warn_of_quick_build(&program)?;
    Ok(program)
}

fn warn_of_quick_build(program: &Path) -> anyhow::Result<()> {
    let version = std::process::Command::new(program)
        .arg("--version")
        .output()?;
    if String::from_utf8_lossy(&version.stdout).contains("quick build") {
        eprintln!(
            "warning: '{}' is the quick build of `make up`, whose figures say little: `make bench` builds and \
             measures the optimised one, target/dist/parlor",
            program.display()
        );
    }
    Ok(())
}

impl Options {
    /// The items to measure.
    fn items(&self) -> Vec<Item> {
        let mut items = Item::value_variants().to_vec();
        items.retain(|item| match item {
            _ if !self.only.is_empty() => self.only.contains(item),
            Item::GenerationLarge | Item::GenerationReads => false,
            Item::Memory => self.memory.has_talks(),
            Item::Model => self.llm.is_some(),
            _ => true,
        });

        // The year runs first, because it measures the memory of this process.
        items.sort_by_key(|item| *item != Item::Year);
        items
    }
}

/// Measures one item, and adds its figures to the report.
async fn measure(
    item: Item,
    options: &Options,
    setting: &Setting,
    report: &mut Report,
) -> anyhow::Result<()> {
    match item {
        Item::Year => year::measure(setting, report, options.year_every.into()).await,
        Item::Hoarding => memory_load::measure(setting, report).await,
        Item::Neighbour => neighbour::measure(setting, report).await,
        Item::Dialects => dialects::measure(setting, report),
        Item::Start => start::measure(setting, report).await,
        Item::Load => load_command::measure(setting, report).await,
        Item::Embedded => embedded::measure(setting, report).await,
        Item::Llm => llm::measure(setting, report).await,
        Item::Streaming => streaming::measure(setting, report, options.streams.into()).await,
        Item::Hop => hop::measure(setting, report).await,
        Item::Throughput => throughput::measure(setting, report, options.conversations).await,
        Item::Journeys => journeys::measure(setting, report, options.moves).await,
        Item::Companions => companions::measure(setting, report, options.sessions).await,
        Item::Rooms => rooms::measure(setting, report).await,
        Item::Witness => witness::measure(setting, report).await,
        Item::Playthroughs => playthroughs::measure(setting, report).await,
        Item::Memory => memory::measure(setting, report, &options.memory).await,
        Item::Model => real_model::measure(setting, report, options.llm.as_ref()).await,
        Item::Story => story::measure(setting, report).await,
        Item::Crowd => crowd::measure(setting, report, options.crowd).await,
        Item::Generation => generation::measure(setting, report, options.people).await,
        Item::Bots => bots::measure(setting, report).await,
        Item::Day => day::measure(setting, report).await,
        Item::Scale => scale::measure(setting, report).await,
        Item::Peers => peers::measure(setting, report).await,
        Item::GenerationLarge => {
            generation::measure_large(setting, report, options.people * 10).await
        }
        Item::GenerationReads => {
            generation::measure_reads(setting, report, options.people, options.stored).await
        }
    }
}
