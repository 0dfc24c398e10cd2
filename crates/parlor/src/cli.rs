//! The command line.

use crate::args::{DeadLetters, PlayArgs, ReplayArgs, RunArgs, SchemaKind, UpArgs};
use crate::commands;
use clap::{Parser, Subcommand};
use parlor_server::flags::{ServerArgs, SettingsArgs};
use std::path::PathBuf;

#[derive(Debug, Parser)]
#[command(
    name = "parlor",
    bin_name = "parlor",
    version = crate::version::text(),
    about = "A server for worlds of AI characters"
)]
pub(crate) struct Cli {
    #[command(flatten)]
    pub(crate) settings: SettingsArgs,
    #[command(subcommand)]
    pub(crate) command: Command,
}

#[derive(Debug, Subcommand)]
pub(crate) enum Command {
    /// Start the server and its web page
    #[command(
        aliases = ["serve", "start"],
        after_help = "Examples:\n  parlor up\n  parlor up teahouse.toml --pace 0\n  parlor up --split --bus amqp://localhost --store postgres://localhost/parlor"
    )]
    Up(UpArgs),
    /// Run one role as a separate process (needs a shared bus and store)
    #[command(
        after_help = "Examples:\n  parlor run gateway --bus amqp://localhost --store postgres://localhost/parlor\n  parlor run character --world friends --name Ross --bus .. --store ..\n  parlor run relay --bus .. --store .."
    )]
    Run(RunArgs),
    /// Play a world on the terminal, without a server
    #[command(
        after_help = "Examples:\n  parlor play friends --from ross --to rachel --seed 7\n  parlor play teahouse.toml --topic 'the rain' --format jsonl"
    )]
    Play(PlayArgs),
    /// Replay a recorded run without any model, or fork it at one of its messages
    #[command(
        after_help = "Examples:\n  parlor play --record tale.jsonl --seed 7\n  parlor replay tale.jsonl\n  parlor replay tale.jsonl --fork CONVERSATION:4 --seed 8"
    )]
    Replay(ReplayArgs),
    /// Report everything that is wrong with world or experiment files
    #[command(
        after_help = "Examples:\n  parlor check teahouse.toml\n  parlor check teahouse.toml --against-store"
    )]
    Check {
        /// World files, names of bundled worlds, or experiments' files
        #[arg(required = true, value_name = "WORLD")]
        worlds: Vec<String>,
        /// Print problems as JSON
        #[arg(long)]
        json: bool,
        /// Print the solution and the flaws of a mystery even if its file hides it
        #[arg(long)]
        solution: bool,
        /// Also say who would lose what if the worlds ran with the configured store; --store and --data-dir imply it
        #[arg(long)]
        against_store: bool,
    },
    /// Print a JSON Schema for editors
    #[command(after_help = "Example:\n  parlor schema world > world.schema.json")]
    Schema {
        /// Which schema
        what: SchemaKind,
    },
    /// Print the OpenAPI document of the HTTP API, as a server serves it at /openapi.json
    #[command(after_help = "Example:\n  parlor openapi > openapi.json")]
    Openapi {
        /// World files, or names of bundled worlds, whose trigger paths to include
        #[arg(value_name = "WORLD")]
        worlds: Vec<String>,
    },
    /// Write a small world to start from
    #[command(
        after_help = "Examples:\n  parlor new teahouse && parlor up teahouse.toml\n  parlor new Marla --chat && parlor up marla.toml --llm ollama:llama3.2\n  parlor new inn --cards ada.png bo.png cleo.json\n  parlor new sitcom --copy friends\n  parlor new --from \"three lighthouse keepers, one of whom is lying\" --mystery --llm ollama:llama3.2"
    )]
    New(crate::commands::new::NewArgs),
    /// Show, continue, redo or lock the parts of a world that `parlor new --from` has drafted
    #[command(
        subcommand,
        after_help = "Examples:\n  parlor draft show keepers\n  parlor draft lock keepers person-1\n  parlor draft redo keepers all --llm ollama:llama3.2"
    )]
    Draft(crate::commands::draft::DraftCommand),
    /// Follow what happens on a running server
    #[command(
        after_help = "Examples:\n  parlor watch\n  parlor watch --world friends --format jsonl | jq .text"
    )]
    Watch(commands::watch::WatchArgs),
    /// Show a running server's inboxes, characters, conversations and roles
    #[command(
        after_help = "Examples:\n  parlor top\n  parlor top http://staging:8000 --world chatter\n\nPress ? for the keys."
    )]
    Top(parlor_top::TopArgs),
    /// Show who knows something, since when and from whom
    #[command(
        after_help = "Examples:\n  parlor knows meatball --world friends\n  parlor knows 'the blue door' --world teahouse.toml --format json"
    )]
    Knows(commands::knows::KnowsArgs),
    /// Show who speaks to whom, how often and how warmly
    #[command(
        after_help = "Examples:\n  parlor bonds --world friends\n  parlor bonds --world friends --every week --format graphml > friends.graphml"
    )]
    Bonds(commands::bonds::BondsArgs),
    /// Print the effective settings and where each comes from
    Config {
        /// Print as JSON
        #[arg(long)]
        json: bool,
    },
    /// Back up the store into one file; servers may keep running
    #[command(
        after_help = "Example:\n  parlor backup parlor-2026-01-31.backup\n\nWith PostgreSQL the file is a dump that pg_restore can read too; PostgreSQL's client programs must be installed."
    )]
    Backup {
        /// The file to write; it must not exist yet
        file: PathBuf,
    },
    /// Restore a backup and resume its conversations
    #[command(
        after_help = "Example:\n  parlor restore parlor-2026-01-31.backup --replace\n\nStop the servers first. A backup of SQLite can be restored into PostgreSQL, and the other way round."
    )]
    Restore(commands::backup::RestoreArgs),
    /// Show what is kept and what is about to be deleted, or confirm a shorter retention
    #[command(after_help = "Examples:\n  parlor retention\n  parlor retention --confirm")]
    Retention(commands::retention::RetentionArgs),
    /// Move old months of the worlds' history into compressed JSON Lines, or restore one
    #[command(
        after_help = "Examples:\n  parlor archive --before 2026-01-01 --dir archive\n  parlor archive --restore archive/messages-2025-12.jsonl.gz"
    )]
    Archive(commands::archive::ArchiveArgs),
    /// Start many conversations on your own server, and measure how it copes
    #[command(
        after_help = "To find the highest rate, start the server with --pace 0 --quiet, and leave out --rate.\n\nExamples:\n  parlor load --conversations 5000\n  parlor load --conversations 1000 --rate 50\n  parlor load --url http://staging:8000 --yes-i-own-this --key pk-.. --readers 500 --json"
    )]
    Load(commands::load::LoadArgs),
    /// Bring the store's schema up to date and declare the worlds' inboxes, then exit
    #[command(
        after_help = "Example:\n  parlor migrate --world friends --bus amqp://localhost --store postgres://localhost/parlor"
    )]
    Migrate(commands::migrate::MigrateArgs),
    /// Ask a server whether it is ready; fails when it is not
    #[command(after_help = "Example:\n  parlor ready --url http://127.0.0.1:8000")]
    Ready {
        #[command(flatten)]
        server: ServerArgs,
    },
    /// Check what a server needs, and say how to fix what is missing
    #[command(
        after_help = "Examples:\n  parlor doctor --bus amqp://localhost --store postgres://localhost/parlor\n  parlor doctor --world companions --chat-url http://localhost:8004 --token TOKEN"
    )]
    Doctor(commands::doctor::DoctorArgs),
    /// List, replay or drop messages that could not be handled
    #[command(
        subcommand,
        after_help = "Examples:\n  parlor dead-letters list\n  parlor dead-letters replay --all"
    )]
    DeadLetters(DeadLetters),
    /// Switch a fault on or off, on a server that was started with --faults
    #[command(
        after_help = "Examples:\n  parlor fault\n  parlor fault broker-away --for 20s\n  parlor fault lose --share 0.5\n  parlor fault off"
    )]
    Fault(commands::fault::FaultArgs),
    /// Learn about queues: list the lessons, start one, check your work (not on Windows)
    #[command(
        after_help = "Examples:\n  parlor lesson\n  parlor lesson 2\n  parlor lesson check 2\n\nRabbitMQ, Kafka and PostgreSQL are those of --bus and --store, else the class's, else those of this machine."
    )]
    Lesson(parlor_lesson::LessonArgs),
    /// Print a service file that starts a server at boot (not on Windows)
    #[command(
        after_help = "Example:\n  parlor service systemd friends --keep-going | sudo tee /etc/systemd/system/parlor.service\n\nThe server runs as you, in this directory, with its parlor.toml and .env."
    )]
    Service(commands::service::ServiceArgs),
    /// Generate one run of conversations between a world's companions
    #[command(
        after_help = "Examples:\n  parlor seed chatlings --users 1000 && parlor generate chatlings\n  parlor generate chatlings --percent 5 --dry-run\n  parlor generate chatlings --resume\n  parlor generate chatlings --account marla --runaway Ember"
    )]
    Generate(commands::generate::GenerateArgs),
    /// Simulate a year of companions and their people, and show the effect of a world's rules
    #[command(
        after_help = "Examples:\n  parlor forecast chatlings\n  parlor forecast mine.toml --people 20 --days 90"
    )]
    Forecast(commands::forecast::ForecastArgs),
    /// Create people with companions, for testing
    #[command(after_help = "Example:\n  parlor seed chatlings --users 1000 --companions 8")]
    Seed(commands::seed::SeedArgs),
    /// Create, list and revoke API keys, or replace the keys that sign access tokens
    #[command(subcommand)]
    Key(commands::key::KeyCommand),
    /// Add, list and remove webhooks, which are notified of events in people's chats
    #[command(subcommand)]
    Webhook(commands::webhook::WebhookCommand),
    /// Show how much language models were used, and what is left of the budgets
    #[command(
        after_help = "Examples:\n  parlor usage\n  parlor usage --world friends --days 30 --json"
    )]
    Usage(commands::usage::UsageArgs),
    /// Show what a language model would be asked for the next line of a conversation
    #[command(
        after_help = "Examples:\n  parlor prompt CONVERSATION\n  parlor prompt CONVERSATION --line 3 --json"
    )]
    Prompt(commands::prompt::PromptArgs),
    /// Write a conversation or a whole world to standard output
    #[command(
        after_help = "Examples:\n  parlor export --world friends > friends.jsonl\n  parlor export CONVERSATION --format markdown"
    )]
    Export(commands::export::ExportArgs),
    /// Create, list and change the accounts of people who sign in
    #[command(subcommand)]
    Account(commands::account::AccountCommand),
    /// Show, import and export character cards
    #[command(subcommand)]
    Card(commands::card::CardCommand),
    /// Export or import a world and its files as one archive
    #[command(subcommand)]
    World(commands::world::WorldCommand),
    /// Make dialects out of texts and chats, and try them
    #[command(subcommand)]
    Dialect(commands::dialect::DialectCommand),
    /// Run an experiment with a simulated crowd, or interview its accounts
    #[command(subcommand)]
    Experiment(parlor_studies::ExperimentCommand),
    /// Print a completion script for a shell
    #[command(
        after_help = "Example:\n  parlor completions bash > ~/.local/share/bash-completion/completions/parlor"
    )]
    Completions {
        /// Which shell
        shell: clap_complete::Shell,
    },
}
