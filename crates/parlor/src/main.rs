//! Parlor: the binary. Reads the settings, puts a server together from the other crates, and is the
//! only one that names adapters.

mod addresses;
mod args;
mod bundled;
mod cli;
mod commands;
mod config;
mod data_dir;
mod early_end;
mod ids;
mod known_world;
mod output;
mod reader;
mod render;
mod server;
mod short_id;
mod spelling;
mod telemetry;
mod topics;
mod worlds;

use clap::CommandFactory;
use cli::{Cli, Command};
use std::io::Write;
use std::process::ExitCode;
use telemetry::log_file::LogFile;

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// The exit status that shells report for SIGPIPE, which ends other programs when their output is closed.
const BROKEN_PIPE: u8 = 128 + 13;

/// How a command ended, for the shell: 0 all is well, 1 it found something wrong, 2 it could not
/// do what was asked.
pub(crate) enum ExitStatus {
    Well,
    FoundProblems,
}

fn main() -> ExitCode {
    let cli = spelling::command_line();
    // Every HTTP client of this process needs it, whether it speaks TLS or not.
    parlor_dialect::llm::install_tls();
    // Threads inherit the niceness of the thread that starts them.
    if let Command::Run(args) = &cli.command
        && let Err(error) = rustix::process::nice(args.nice)
    {
        eprintln!("parlor: goes on as nice as it was: {error}");
    }
    let runtime = match tokio::runtime::Builder::new_multi_thread()
        .enable_all()
        .build()
    {
        Ok(runtime) => runtime,
        Err(error) => {
            eprintln!("parlor: no threads to be had: {error}");
            return ExitCode::from(2);
        }
    };
    let ended = runtime.block_on(run(cli));
    telemetry::traces::close();
    runtime.shutdown_background();
    match ended {
        Ok(ExitStatus::Well) => ExitCode::SUCCESS,
        Ok(ExitStatus::FoundProblems) => ExitCode::from(1),
        Err(error) if is_broken_pipe(&error) => ExitCode::from(BROKEN_PIPE),
        Err(error) => {
            // Standard error may be the terminal that was closed.
            let _ = writeln!(std::io::stderr(), "parlor: {error:#}");
            ExitCode::from(2)
        }
    }
}

async fn run(cli: Cli) -> anyhow::Result<ExitStatus> {
    match cli.command {
        Command::Completions { shell } => commands::plain::completions(shell, Cli::command()),
        Command::Schema { what } => commands::plain::schema(what),
        Command::Openapi { worlds } => commands::plain::openapi(&worlds),
        Command::New { name, chat, force } => commands::plain::new(&name, chat, force),
        Command::Check { worlds, json } => commands::check::run(&worlds, json),
        Command::Load(args) => {
            let url = server_url(args.server.url.as_deref(), &cli.settings);
            commands::load::run(args, &url).await
        }
        Command::Ready { server } => {
            commands::ready::run(&server_url(server.url.as_deref(), &cli.settings)).await
        }
        Command::Fault(args) => {
            let url = server_url(args.server.url.as_deref(), &cli.settings);
            commands::fault::run(args, &url).await
        }
        // Without a log, which would be written across the screen.
        Command::Top(args) => {
            let url = server_url(args.named_server(), &cli.settings);
            commands::top::run(args, &url).await
        }
        Command::Dialect(command) => commands::dialect::run(command, cli.settings.seed),
        Command::Experiment(command) => commands::experiment::run(command, &cli.settings).await,
        other => {
            let config = config::Config::load(&cli.settings)?;
            let log = match &other {
                Command::Run(args) if !args.quiet => config.log_of_talkative(),
                _ => config.settings.log.clone(),
            };
            let settings = &config.settings;
            let is_server = matches!(other, Command::Up(_) | Command::Run(_));
            let file = settings.log_file.as_deref().filter(|_| is_server);
            let log_file = file
                .map(|file| LogFile::new(file, settings.log_bytes_max))
                .transpose()?;
            telemetry::logs(&log, settings.log_format, log_file)?;
            if is_server {
                commands::lesson::attend(
                    matches!(other, Command::Up(_)).then_some(settings.listen),
                );
            }
            let ended = with_settings(other, &config, &cli.settings).await;
            if let (Err(error), Some(_)) = (&ended, file) {
                tracing::error!("{error:#}");
            }
            ended
        }
    }
}

async fn with_settings(
    command: Command,
    config: &config::Config,
    flags: &args::SettingsArgs,
) -> anyhow::Result<ExitStatus> {
    match command {
        Command::Up(args) if args.split => server::split::run(config, flags, args).await,
        Command::Up(args) => commands::up::run(config, args).await,
        Command::Run(args) => commands::run::run(config, args).await,
        Command::Play(args) => commands::play::run(config, args).await,
        Command::Replay(args) => commands::replay::run(config, args).await,
        Command::Config { json } => commands::config::run(config, json),
        Command::Watch {
            server,
            world,
            conversation,
            format,
            count,
        } => {
            commands::watch::run(
                &server_url(server.url.as_deref(), flags),
                world,
                conversation,
                format,
                count,
            )
            .await
        }
        Command::Archive(args) => commands::archive::run(config, args).await,
        Command::Backup { file } => commands::backup::backup(config, &file).await,
        Command::Restore {
            file,
            worlds,
            replace,
            ..
        } => commands::backup::restore(config, file.as_deref(), &worlds, replace).await,
        Command::Migrate {
            worlds,
            check,
            take_over,
        } => commands::migrate::run(config, &worlds, check, take_over).await,
        Command::Doctor {
            worlds,
            server,
            chat_url,
            token,
            json,
        } => {
            let place = commands::doctor::GatewayAccess {
                url: &server_url(server.url.as_deref(), flags),
                is_named: server.url.is_some(),
                chat_url: chat_url.as_deref(),
                token: token.as_deref(),
            };
            commands::doctor::run(config, &worlds, &place, json).await
        }
        Command::DeadLetters(which) => commands::dead_letters::run(config, which).await,
        Command::Lesson(args) => commands::lesson::run(config, args).await,
        Command::Service(args) => commands::service::run(config, flags, &args),
        Command::Account(command) => commands::account::run(config, command).await,
        Command::Generate(args) => commands::generate::run(config, args).await,
        Command::Forecast(args) => commands::forecast::run(config, args).await,
        Command::Seed(args) => commands::seed::run(config, args).await,
        Command::Key(command) => commands::key::run(config, command).await,
        Command::Card(command) => commands::card::run(config, command).await,
        Command::World(command) => commands::world::run(config, command).await,
        Command::Webhook(command) => commands::webhook::run(config, command).await,
        Command::Usage {
            people: true,
            days,
            json,
            ..
        } => commands::usage::of_people(config, days, json).await,
        Command::Usage {
            world, days, json, ..
        } => commands::usage::run(config, world, days, json).await,
        Command::Prompt {
            conversation,
            speaker,
            line,
            world,
            json,
        } => {
            let args = commands::prompt::PromptArgs {
                conversation,
                speaker,
                line,
                world,
                json,
            };
            commands::prompt::run(config, args).await
        }
        Command::Knows(args) => commands::knows::run(config, args).await,
        Command::Bonds(args) => commands::bonds::run(config, args).await,
        Command::Export {
            conversation,
            world,
            format,
            audience,
        } => commands::export::run(config, conversation, world, format, audience).await,
        Command::Completions { .. }
        | Command::Schema { .. }
        | Command::Openapi { .. }
        | Command::New { .. }
        | Command::Check { .. }
        | Command::Load(_)
        | Command::Fault(_)
        | Command::Ready { .. }
        | Command::Dialect(_)
        | Command::Experiment(_)
        | Command::Top(_) => Ok(ExitStatus::Well),
    }
}

/// The URL of the server that a command talks to: the one given, or else the one that these settings would start.
fn server_url(named: Option<&str>, flags: &args::SettingsArgs) -> String {
    let listen =
        || config::Config::load(flags).map_or(addresses::USUAL, |config| config.settings.listen);
    named.map_or_else(|| addresses::url_of(listen()), addresses::url)
}

/// Somebody closed our standard output (`parlor export | head`): nothing to complain about.
fn is_broken_pipe(error: &anyhow::Error) -> bool {
    error.chain().any(|cause| {
        cause
            .downcast_ref::<std::io::Error>()
            .is_some_and(|io| io.kind() == std::io::ErrorKind::BrokenPipe)
    })
}
