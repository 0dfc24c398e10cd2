//! Arguments that the command line and its commands share.

#![expect(
    rustdoc::broken_intra_doc_links,
    reason = "these comments are the command line's help"
)]

use crate::running_worlds::DEFAULT_WORLD;
use clap::builder::{PossibleValue, StringValueParser, TypedValueParser};
use clap::{Args, Subcommand, ValueEnum};
use parlor_server::early_end::CallLimit;
use parlor_server::process::one_role::RoleName;
use std::ffi::OsStr;
use std::path::PathBuf;

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(crate) enum TranscriptFormat {
    /// Plain text
    Text,
    /// One JSON object per line
    Jsonl,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(crate) enum ExportFormat {
    /// One JSON object per line
    Jsonl,
    /// A Markdown document
    Markdown,
}

#[derive(Debug, Clone, Copy, ValueEnum)]
pub(crate) enum SchemaKind {
    /// A world file
    World,
    /// An experiment's file
    Experiment,
}

#[derive(Debug, Args)]
pub(crate) struct UpArgs {
    /// World files, or names of bundled worlds
    #[arg(value_name = "WORLD", default_value = DEFAULT_WORLD)]
    pub(crate) worlds: Vec<String>,
    /// Start each role as a separate process (needs a shared bus and store)
    #[arg(long)]
    pub(crate) split: bool,
    /// With --split: start N processes that each act for the whole cast, instead of one process for
    /// each character. A cast of more than 32 gets one for each processor by default, up to 8
    #[arg(long, requires = "split", value_name = "N", value_parser = clap::value_parser!(u32).range(1..=64))]
    pub(crate) workers: Option<u32>,
    /// With --split: don't restart a role that has ended
    #[arg(long, requires = "split")]
    pub(crate) no_restart: bool,
    /// Start no conversation until one is requested, or somebody opens the page
    #[arg(long)]
    pub(crate) no_start: bool,
    /// Start another conversation whenever none is going on, as `start = "always"` in a world file does
    #[arg(long, conflicts_with = "no_start")]
    pub(crate) keep_going: bool,
    /// In a world with bots: how many to start. Default: as in the world file
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(0..=1_000_000))]
    pub(crate) bots: Option<u32>,
    /// Open the page in the browser, also if the server is running already
    #[arg(long, conflicts_with = "split")]
    pub(crate) open: bool,
    /// Print no lines, only the banner
    #[arg(long, short)]
    pub(crate) quiet: bool,
    /// Record the run into this file, or continue the recording in it; `parlor replay` plays it
    /// again without any model
    #[arg(long, value_name = "FILE", conflicts_with = "split")]
    pub(crate) record: Option<PathBuf>,
    /// For teaching: allow faults to be switched on with `parlor fault`, on the page /ops, or with
    /// [[faults]] in a world file
    #[arg(long, conflicts_with = "split")]
    pub(crate) faults: bool,
    /// Refuse to start when the store's schema is not up to date, instead of migrating it
    #[arg(long)]
    pub(crate) no_migrate: bool,
}

#[derive(Debug, Args)]
pub(crate) struct RunArgs {
    /// The role to run, or the name of a place, a character or a dialect of bots
    #[arg(value_parser = RoleOrMember)]
    pub(crate) role: String,
    /// World files, or names of bundled worlds
    #[arg(long = "world", value_name = "WORLD", default_value = DEFAULT_WORLD)]
    pub(crate) worlds: Vec<String>,
    /// The character or place to serve, by slug or name (default: the whole cast, or all places).
    /// For a bot: its name (default: a generated one)
    #[arg(long = "name", value_name = "NAME")]
    pub(crate) names: Vec<String>,
    /// For bots: how many. Default: as many as are named, or one
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=1_000_000))]
    pub(crate) count: Option<u32>,
    /// For bots: their dialect, a name under [dialects] of the world. Default: that of the world's bots
    #[arg(long, value_name = "DIALECT")]
    pub(crate) dialect: Option<String>,
    /// For the role character: act for all characters of the world's catalogue, including those
    /// added later
    #[arg(long, conflicts_with = "names")]
    pub(crate) newcomers: bool,
    /// Refuse to start when the store's schema is not up to date, instead of migrating it
    #[arg(long)]
    pub(crate) no_migrate: bool,
    /// Print only the address it listens on, and problems
    #[arg(long, short)]
    pub(crate) quiet: bool,
    /// End when standard input is closed (so that a role does not outlive its supervisor)
    #[arg(long, hide = true)]
    pub(crate) until_stdin_closes: bool,
    /// A supervisor's name for this process in the list of roles
    #[arg(long, hide = true)]
    pub(crate) place: Option<uuid::Uuid>,
    /// Lower the priority of this process (0 to 19, as with `nice`)
    #[arg(long, default_value_t = 0, value_parser = clap::value_parser!(i32).range(0..=19))]
    pub(crate) nice: i32,
    /// For jobs: start one conversation in worlds that only start on request, too
    #[arg(long, hide = true)]
    pub(crate) start_once: bool,
    /// For jobs: start another conversation whenever none is going on
    #[arg(long)]
    pub(crate) keep_going: bool,
}

/// Offers the roles in help and completions, but accepts any word, because the names of places,
/// characters and dialects depend on the world.
#[derive(Clone)]
struct RoleOrMember;

impl TypedValueParser for RoleOrMember {
    type Value = String;

    fn parse_ref(
        &self,
        command: &clap::Command,
        argument: Option<&clap::Arg>,
        word: &OsStr,
    ) -> Result<String, clap::Error> {
        StringValueParser::new().parse_ref(command, argument, word)
    }

    fn possible_values(&self) -> Option<Box<dyn Iterator<Item = PossibleValue> + '_>> {
        let roles = RoleName::value_variants().iter();
        Some(Box::new(roles.filter_map(ValueEnum::to_possible_value)))
    }
}

#[derive(Debug, Args)]
pub(crate) struct PlayArgs {
    /// A world file, or the name of a bundled world
    #[arg(default_value = DEFAULT_WORLD)]
    pub(crate) world: String,
    /// The character who begins (slug or name)
    #[arg(long)]
    pub(crate) from: Option<String>,
    /// The character who is spoken to (slug or name)
    #[arg(long)]
    pub(crate) to: Option<String>,
    /// The topic
    #[arg(long)]
    pub(crate) topic: Option<String>,
    /// The first line
    #[arg(long)]
    pub(crate) message: Option<String>,
    /// Transcript format
    #[arg(long, value_enum, default_value = "text")]
    pub(crate) format: TranscriptFormat,
    /// Record the run into this file; `parlor replay` plays it again without any model
    #[arg(long, value_name = "FILE")]
    pub(crate) record: Option<PathBuf>,
    #[command(flatten)]
    pub(crate) calls: CallLimit,
    #[command(flatten)]
    pub(crate) lapse: TimeLapseArgs,
}

#[derive(Debug, Args)]
pub(crate) struct TimeLapseArgs {
    /// Instead of one conversation, simulate the whole world for this many hours
    #[arg(long, value_name = "HOURS", value_parser = number_up_to::<8_760>,
        conflicts_with_all = ["from", "to", "topic", "message", "record"])]
    pub(crate) hours: Option<f64>,
    /// With --hours: how many conversations an idle character opens per hour. Default: the rate of
    /// the world's bots, or else 1
    #[arg(long, requires = "hours", value_name = "N", value_parser = number_up_to::<3_600>)]
    pub(crate) talks_per_hour: Option<f64>,
    /// With --hours, in a world with bots: how many. Default: as in the world file
    #[arg(long, requires = "hours", value_name = "N", value_parser = clap::value_parser!(u32).range(2..=1_000_000))]
    pub(crate) bots: Option<u32>,
    /// With --hours: print no lines, only the totals
    #[arg(long, short, requires = "hours")]
    pub(crate) quiet: bool,
}

fn number_up_to<const MAX: u32>(text: &str) -> Result<f64, String> {
    text.trim()
        .parse()
        .ok()
        .filter(|number| (0.0..=f64::from(MAX)).contains(number))
        .ok_or_else(|| format!("write a number from 0 to {MAX}, such as 24 or 0.5"))
}

#[derive(Debug, Args)]
pub(crate) struct ReplayArgs {
    /// The recording
    #[arg(value_name = "FILE")]
    pub(crate) file: PathBuf,
    /// Transcript format
    #[arg(long, value_enum, default_value = "text")]
    pub(crate) format: TranscriptFormat,
    /// Stop after this message: its id, or CONVERSATION:ORDER
    #[arg(long, value_name = "MESSAGE")]
    pub(crate) until: Option<String>,
    /// Replay up to this message and generate new lines from there (--seed, --llm)
    #[arg(long, value_name = "MESSAGE", conflicts_with = "until")]
    pub(crate) fork: Option<String>,
    /// Replay the recording and continue where it broke off, in the same file
    #[arg(long, conflicts_with_all = ["until", "fork"])]
    pub(crate) resume: bool,
    /// Use the recorded words even if the world or the program has changed
    #[arg(long)]
    pub(crate) lenient: bool,
    #[command(flatten)]
    pub(crate) calls: CallLimit,
}

#[derive(Debug, Subcommand)]
pub(crate) enum DeadLetters {
    /// List dead letters, oldest first
    List {
        #[command(flatten)]
        which: DeadLetterArgs,
        /// Print as JSON Lines
        #[arg(long)]
        json: bool,
        /// At most this many
        #[arg(long, default_value_t = 100)]
        limit: usize,
    },
    /// Send dead letters back to the inboxes they came from
    Replay(DeadLetterSelection),
    /// Delete dead letters
    Drop(DeadLetterSelection),
}

#[derive(Debug, Args)]
pub(crate) struct DeadLetterArgs {
    /// A world file, or the name of a bundled world [default: the world that runs, or else friends]
    #[arg(long)]
    pub(crate) world: Option<String>,
}

#[derive(Debug, Args)]
pub(crate) struct DeadLetterSelection {
    #[command(flatten)]
    pub(crate) which: DeadLetterArgs,
    /// Ids, as the list shows them
    #[arg(required_unless_present = "all")]
    pub(crate) ids: Vec<String>,
    /// All dead letters of the world
    #[arg(long, conflicts_with = "ids")]
    pub(crate) all: bool,
}
