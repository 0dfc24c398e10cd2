//! `parlor dialect`: makes dialects out of texts and chats, and tries them.

mod import;
mod output;
mod train;
mod trial;

use clap::{Args, Subcommand, ValueEnum};
use parlor_console::ExitStatus;
use parlor_dialect::markov::MarkovOrder;
use parlor_import::chat::ChatFormat;
use parlor_server::trial_world::TryKind;
use std::path::PathBuf;

#[derive(Debug, Subcommand)]
pub(crate) enum DialectCommand {
    /// Train a markov dialect from texts or chat exports
    #[command(
        after_help = "Examples:\n  parlor dialect train book.txt --out book.markov\n  parlor dialect train chat.txt --who Ann --order 3 --out ann.markov"
    )]
    Train(TrainArgs),
    /// Inspect chat exports, and make a replay or markov dialect from them
    #[command(
        after_help = "Reads chats of WhatsApp, Telegram, Messenger, Instagram, Discord (by DiscordChatExporter), Signal, Slack,\nSillyTavern, SMS Backup & Restore and 'parlor export', and lines of the form 'name: text'.\n\nExamples:\n  parlor dialect import chat.txt\n  parlor dialect import chat.txt --pseudonyms --redact --as replay --out chat.replay\n  parlor dialect import users.json general/*.json"
    )]
    Import(DialectImportArgs),
    /// Print sample lines from a dialect's file
    #[command(
        after_help = "Examples:\n  parlor dialect try book.markov\n  parlor dialect try chat.replay --heard 'who ate my sandwich?' --seed 7"
    )]
    Try(TryArgs),
}

#[derive(Debug, Args)]
pub(crate) struct TrainArgs {
    /// Texts or chat exports
    #[arg(required = true, value_name = "FILE")]
    files: Vec<PathBuf>,
    /// Where the model goes (NAME.markov)
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
    #[command(flatten)]
    learning: LearningArgs,
    /// Format of the files
    #[arg(long, value_enum, default_value = "auto")]
    format: FormatArg,
}

#[derive(Debug, Args)]
pub(crate) struct DialectImportArgs {
    /// Chat exports
    #[arg(required = true, value_name = "FILE")]
    files: Vec<PathBuf>,
    /// The kind of dialect to make; without it the exports are only inspected
    #[arg(long = "as", value_enum, requires = "out", value_name = "KIND")]
    kind: Option<ImportKind>,
    /// Where the dialect goes
    #[arg(long, requires = "kind", value_name = "FILE")]
    out: Option<PathBuf>,
    #[command(flatten)]
    learning: LearningArgs,
    /// The name of the person who made an SMS or Signal export, which does not contain it
    #[arg(long, default_value = "Me", value_name = "NAME")]
    me: String,
    /// Give people made-up names, also where they are named in a message
    #[arg(long)]
    pseudonyms: bool,
    /// Take numbers, links, e-mail and postal addresses out of the messages
    #[arg(long)]
    redact: bool,
    /// Format of the files
    #[arg(long, value_enum, default_value = "auto")]
    format: FormatArg,
    /// Print what was found as JSON
    #[arg(long)]
    json: bool,
}

/// The arguments that `train` and `import` share.
#[derive(Debug, Args)]
pub(crate) struct LearningArgs {
    /// How many words the next one depends on: 1 to 4 (for markov) [default: 2, or 4 for a language
    /// that is written without spaces]
    #[arg(long, value_parser = clap::value_parser!(u8).range(1..=4))]
    order: Option<u8>,
    /// Use only this person's messages, by their name in the export
    #[arg(long, value_name = "NAME")]
    who: Option<String>,
    /// Replace the file if it exists
    #[arg(long)]
    force: bool,
}

impl LearningArgs {
    fn order(&self) -> Option<MarkovOrder> {
        self.order.and_then(MarkovOrder::new)
    }
}

#[derive(Debug, Args)]
pub(crate) struct TryArgs {
    /// The dialect's file
    file: PathBuf,
    /// The kind of dialect [default: detected from the file]
    #[arg(long, value_enum)]
    kind: Option<TryKind>,
    /// For a replay dialect: use only this person's lines
    #[arg(long, value_name = "NAME")]
    who: Option<String>,
    /// A line to answer repeatedly; without it two people talk
    #[arg(long, value_name = "TEXT")]
    heard: Option<String>,
    /// What they talk about
    #[arg(long, value_name = "TEXT")]
    topic: Option<String>,
    /// How many lines
    #[arg(long, default_value_t = 10, value_parser = clap::value_parser!(u32).range(1..=100_000))]
    lines: u32,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(crate) enum ImportKind {
    /// The lines, unchanged
    Replay,
    /// A chain of their words
    Markov,
}

/// What a file is.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(crate) enum FormatArg {
    /// Detect the format
    Auto,
    /// Text in sentences (only to train)
    Text,
    /// SMS Backup & Restore
    Sms,
    /// WhatsApp
    Whatsapp,
    /// Telegram Desktop
    Telegram,
    /// Messenger and Instagram
    #[value(alias = "instagram")]
    Messenger,
    /// DiscordChatExporter
    Discord,
    /// Signal
    Signal,
    /// Slack
    Slack,
    /// SillyTavern
    #[value(name = "sillytavern")]
    SillyTavern,
    /// 'parlor export'
    Parlor,
    /// 'name: text'
    Plain,
}

impl FormatArg {
    /// The chat format that was asked for. `None` if it is to be detected, or if the file is plain text.
    fn format(self) -> Option<ChatFormat> {
        match self {
            Self::Auto | Self::Text => None,
            Self::Sms => Some(ChatFormat::Sms),
            Self::Whatsapp => Some(ChatFormat::WhatsApp),
            Self::Telegram => Some(ChatFormat::Telegram),
            Self::Messenger => Some(ChatFormat::Messenger),
            Self::Discord => Some(ChatFormat::Discord),
            Self::Signal => Some(ChatFormat::Signal),
            Self::Slack => Some(ChatFormat::Slack),
            Self::SillyTavern => Some(ChatFormat::SillyTavern),
            Self::Parlor => Some(ChatFormat::Parlor),
            Self::Plain => Some(ChatFormat::Plain),
        }
    }
}

/// Runs a `dialect` subcommand. `seed` is the one from the command line.
pub(crate) fn run(command: DialectCommand, seed: Option<u64>) -> anyhow::Result<ExitStatus> {
    match command {
        DialectCommand::Train(args) => train::run(&args),
        DialectCommand::Import(args) => import::run(&args),
        DialectCommand::Try(args) => trial::run(&args, seed),
    }
}
