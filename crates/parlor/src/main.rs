//! The `parlor` command. It parses arguments, calls the other crates and prints the results.
//! `parlor-server` assembles the server's processes.

mod args;
mod cli;
mod commands;
mod help;
mod known_world;
mod own_window;
mod running_worlds;
mod short_id;
mod spelling;
mod version;

use clap::CommandFactory;
use cli::{Cli, Command};
use parlor_console::ExitStatus;
use parlor_server::config::Config;
use parlor_server::flags::{ServerArgs, SettingsArgs};
use parlor_server::{addresses, telemetry};
use std::ffi::OsString;
use std::io::Write;
use std::process::ExitCode;
use telemetry::log_file::LogFile;

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// The exit status that shells report for SIGPIPE, which ends other programs when their output is closed.
const BROKEN_PIPE: u8 = 128 + 13;

fn main() -> ExitCode {
    parlor_os::use_memory_sparingly();
    parlor_os::process::run_main(|| {
        let words = parlor_os::process::arguments();
        if !parlor_os::terminal::has_own_window() {
            return run_command_line(words);
        }

        let words = own_window::command_line(words);
        let is_server = words.iter().any(|word| word == "up");
        // The window closes with the process, so it is kept open after a server's error or panic.
        let outcome = std::panic::catch_unwind(|| run_command_line(words));
        if is_server
            && !outcome
                .as_ref()
                .is_ok_and(|code| *code == ExitCode::SUCCESS)
        {
            own_window::wait_for_reader();
        }
        outcome.unwrap_or_else(|panic| std::panic::resume_unwind(panic))
    })
}

/// Parses the command line, runs the command on a new runtime, and returns the process's exit code.
fn run_command_line(words: Vec<OsString>) -> ExitCode {
    let cli = match spelling::read(words) {
        Ok(cli) => cli,
        // Help and the version arrive here too.
        Err(error) => {
            // The reader of the output may be gone.
            let _ = error.print();
            // Only real errors go to standard error. They are usage errors, whose exit status is 2.
            return ExitCode::from(if error.use_stderr() { 2 } else { 0 });
        }
    };

    // Every HTTP client in this process needs the TLS provider, even one that doesn't use TLS.
    parlor_llm::install_tls();
    // Threads inherit the niceness of the thread that starts them.
    if let Command::Run(args) = &cli.command
        && let Err(error) = parlor_os::process::lower_priority(args.nice)
    {
        eprintln!("parlor: can't lower the priority, continuing anyway: {error}");
    }

    let runtime = match tokio::runtime::Runtime::new() {
        Ok(runtime) => runtime,
        Err(error) => {
            eprintln!("parlor: threads can't be started: {error}");
            return ExitCode::from(2);
        }
    };

    let result = runtime.block_on(run(cli));
    telemetry::traces::close();
    runtime.shutdown_background();

    exit_code_of(result)
}

/// Prints a command's error, if it has one. The code is 1 if the command has found problems, and 2 if it has failed.
fn exit_code_of(result: anyhow::Result<ExitStatus>) -> ExitCode {
    match result {
        Ok(ExitStatus::Success) => ExitCode::SUCCESS,
        Ok(ExitStatus::FoundProblems) => ExitCode::from(1),
        Err(error) if is_broken_pipe(&error) => ExitCode::from(BROKEN_PIPE),
        Err(error) => {
            // Standard error may be the terminal that was closed.
            let _ = writeln!(std::io::stderr(), "parlor: {error:#}");
            ExitCode::from(2)
        }
    }
}

/// Calls the command's own function.
async fn run(cli: Cli) -> anyhow::Result<ExitStatus> {
    let flags = &cli.settings;
    // Only the commands that call this write a log. `top` must not, because the log would garble
    // its screen.
    let config = || command_config(flags);
    let url_of = |server: &ServerArgs| server_url(server.url.as_deref(), flags);

    match cli.command {
        Command::Up(args) => {
            let is_verbose = false;
            let config = server_config(flags, is_verbose)?;
            parlor_lesson::attend(Some(config.settings.listen));
            let result = if args.split {
                version::note_quick_build();
                commands::up::split::run(&config, flags, args).await
            } else {
                commands::up::run(&config, args).await
            };
            result.inspect_err(|error| log_failure(&config, error))
        }
        Command::Run(args) => {
            // A role logs verbosely unless it is told to be quiet.
            let config = server_config(flags, !args.quiet)?;
            parlor_lesson::attend(None);
            commands::run::run(&config, args)
                .await
                .inspect_err(|error| log_failure(&config, error))
        }
        Command::Account(command) => commands::account::run(&config()?, command).await,
        Command::Retention(args) => commands::retention::run(&config()?, args).await,
        Command::Archive(args) => commands::archive::run(&config()?, args).await,
        Command::Backup { file } => commands::backup::backup(&config()?, &file).await,
        Command::Bonds(args) => commands::bonds::run(&config()?, args).await,
        Command::Card(command) => commands::card::run(&config()?, command).await,
        Command::Check {
            worlds,
            json,
            solution,
            against_store,
        } => commands::check::run(&worlds, json, solution, flags, against_store).await,
        Command::Completions { shell } => commands::plain::completions(shell, Cli::command()),
        Command::Config { json } => commands::config::run(&config()?, json),
        Command::DeadLetters(command) => commands::dead_letters::run(&config()?, command).await,
        Command::Dialect(command) => commands::dialect::run(command, flags.seed),
        Command::Doctor(args) => {
            commands::doctor::run(&config()?, &args, &url_of(&args.server)).await
        }
        Command::Experiment(command) => parlor_studies::run(command, flags).await,
        Command::Export(args) => commands::export::run(&config()?, args).await,
        Command::Fault(args) => commands::fault::run(&args, &url_of(&args.server)).await,
        Command::Forecast(args) => commands::forecast::run(&config()?, args).await,
        Command::Generate(args) => commands::generate::run(&config()?, args).await,
        Command::Key(command) => commands::key::run(&config()?, command).await,
        Command::Knows(args) => commands::knows::run(&config()?, args).await,
        Command::Lesson(args) => parlor_lesson::run(&config()?, args).await,
        Command::Load(args) => {
            version::note_quick_build();
            commands::load::run(&args, flags, &url_of(&args.server)).await
        }
        Command::Migrate(args) => commands::migrate::run(&config()?, args).await,
        Command::New(args) if args.draft.from.is_some() => {
            commands::draft::begin(&config()?, args.name.as_deref(), &args.draft, args.force).await
        }
        Command::New(args) => commands::new::run(&args),
        Command::Draft(command) => commands::draft::run(&config()?, command).await,
        Command::Openapi { worlds } => commands::plain::openapi(&worlds),
        Command::Play(args) => commands::play::run(&config()?, args).await,
        Command::Prompt(args) => commands::prompt::run(&config()?, args).await,
        Command::Ready { server } => commands::ready::run(&url_of(&server)).await,
        Command::Replay(args) => commands::replay::run(&config()?, args).await,
        Command::Restore(args) => commands::backup::restore(&config()?, args).await,
        Command::Schema { what } => commands::plain::schema(what),
        Command::Seed(args) => commands::seed::run(&config()?, args).await,
        Command::Service(args) => commands::service::run(&config()?, flags, &args),
        Command::Top(args) => {
            let url = server_url(args.named_server(), flags);
            parlor_top::run(args, &url).await
        }
        Command::Usage(args) => commands::usage::run(&config()?, args).await,
        Command::Watch(args) => {
            let wait = config()?.settings.wait.duration();
            let url = url_of(&args.server);
            commands::watch::run(args, &url, wait).await
        }
        Command::Webhook(command) => commands::webhook::run(&config()?, command).await,
        Command::World(command) => commands::world::run(&config()?, command).await,
    }
}

/// Loads the settings and starts the log on standard error.
fn command_config(flags: &SettingsArgs) -> anyhow::Result<Config> {
    let config = Config::load(flags)?;
    telemetry::logs(&config.settings.log, config.settings.log_format, None)?;
    config.log_warnings();
    Ok(config)
}

/// Loads the settings and starts a server's log, which may go to a file.
fn server_config(flags: &SettingsArgs, is_verbose: bool) -> anyhow::Result<Config> {
    let config = Config::load(flags)?;
    let settings = &config.settings;
    let filter = if is_verbose {
        config.verbose_log()
    } else {
        settings.log.clone()
    };
    let file = settings
        .log_file
        .as_deref()
        .map(|file| LogFile::new(file, settings.log_bytes_max));
    telemetry::logs(&filter, settings.log_format, file.transpose()?)?;
    config.log_warnings();
    Ok(config)
}

/// Writes why a server ended into its log file. Standard error gets it anyway.
fn log_failure(config: &Config, error: &anyhow::Error) {
    if config.settings.log_file.is_some() {
        tracing::error!("{error:#}");
    }
}

/// The URL of the server that a command talks to: the one given, or else the one that these settings would start.
fn server_url(given_url: Option<&str>, flags: &SettingsArgs) -> String {
    if let Some(given_url) = given_url {
        return addresses::url(given_url);
    }
    let listen = Config::load(flags).map_or(addresses::USUAL, |config| config.settings.listen);
    addresses::url_of(listen)
}

/// Whether standard output was closed, as in `parlor export | head`. That is not reported as an
/// error.
fn is_broken_pipe(error: &anyhow::Error) -> bool {
    error
        .chain()
        .filter_map(|cause| cause.downcast_ref())
        .any(|cause: &std::io::Error| cause.kind() == std::io::ErrorKind::BrokenPipe)
}
