//! `parlor service`: prints the file with which systemd or launchd starts a server at boot.

use crate::running_worlds::DEFAULT_WORLD;
use anyhow::{Context, bail};
use parlor_console::ExitStatus;
use parlor_console::output::say;
use parlor_server::config::Config;
use parlor_server::flags::SettingsArgs;
use quick_xml::escape::escape;
use std::path::{Path, absolute};

/// Defaults for a small machine that starts everything at once, used unless the settings say otherwise.
const DEFAULTS: [(&str, &str); 2] = [("wait", "10m"), ("spare_disk", "true")];
/// Settings without secrets, which are copied into the service wherever they were set.
const COPIED_SETTINGS: [&str; 2] = ["data_dir", "listen"];

#[derive(Debug, clap::Args)]
pub(crate) struct ServiceArgs {
    /// The service manager
    manager: ServiceManager,
    /// World files, or names of bundled worlds
    #[arg(value_name = "WORLD", default_value = DEFAULT_WORLD)]
    worlds: Vec<String>,
    /// Start another conversation whenever none is going on
    #[arg(long)]
    keep_going: bool,
}

#[derive(Debug, Clone, Copy, clap::ValueEnum)]
enum ServiceManager {
    /// Linux
    Systemd,
    /// macOS (untried)
    Launchd,
}

/// How the service manager starts the server.
struct ServiceStart {
    user: String,
    directory: String,
    command: Vec<String>,
    /// The names and values of environment variables.
    variables: Vec<(String, String)>,
}

/// Prints the service's file, and notes on standard error how to install it and which settings it won't have.
pub(crate) fn run(
    config: &Config,
    flags: &SettingsArgs,
    args: &ServiceArgs,
) -> anyhow::Result<ExitStatus> {
    parlor_os::UnixFeature::Service.require()?;
    // The worlds are loaded only to report their errors now, and not at boot.
    parlor_world_files::load_all(&args.worlds)?;
    let start = service_start(config, flags, args)?;

    let (text, next_step) = match args.manager {
        ServiceManager::Systemd => (
            systemd_unit(&start),
            "put it into /etc/systemd/system/parlor.service, then: sudo systemctl enable --now parlor",
        ),
        ServiceManager::Launchd => (
            launchd_plist(&start),
            "put it into /Library/LaunchDaemons/parlor.plist, then: sudo launchctl bootstrap system \
             /Library/LaunchDaemons/parlor.plist (this has not been tried on a Mac)",
        ),
    };

    say(&text)?;
    eprintln!("note: {next_step}");

    for (key, _, origin) in config.origins()? {
        let is_set_for_this_run = origin == "flag" || origin.ends_with("the environment");
        if is_set_for_this_run && !COPIED_SETTINGS.contains(&key.as_str()) {
            eprintln!(
                "note: the service will not have '{key}' as it is now: write it into parlor.toml or .env here"
            );
        }
    }
    Ok(ExitStatus::Success)
}

/// How the service starts the server: its user, directory, command line and variables.
fn service_start(
    config: &Config,
    flags: &SettingsArgs,
    args: &ServiceArgs,
) -> anyhow::Result<ServiceStart> {
    let settings = &config.settings;

    let mut command = vec![
        absolute_text(&std::env::current_exe()?)?,
        "up".into(),
        "--quiet".into(),
    ];
    if args.keep_going {
        command.push("--keep-going".to_owned());
    }
    command.extend(args.worlds.iter().cloned());

    // The variables are collected by their settings' keys, and get their names at the end.
    let mut variables = vec![("data_dir", absolute_text(&settings.data_dir)?)];
    variables.extend(flags.listen.map(|listen| ("listen", listen.to_string())));
    if let Some(file) = &flags.config {
        variables.push(("config", absolute_text(file)?));
    }
    let defaults = DEFAULTS
        .map(|(key, value)| (key, value.to_owned()))
        .into_iter()
        .chain([(
            "log_file",
            absolute_text(&settings.data_dir.join("parlor.log"))?,
        )]);
    variables.extend(defaults.filter(|(key, _)| !config.is_set(key)));

    let directory = absolute_text(Path::new("."))?;
    let values = variables.iter().map(|(_, value)| value);
    let mut words = command.iter().chain(values).chain(Some(&directory));
    if words.any(|word| word.contains(char::is_control)) {
        bail!(
            "a path has a line break or another control character in it, which a service can't have"
        );
    }

    Ok(ServiceStart {
        user: parlor_os::process::user_name(),
        directory,
        command,
        variables: variables
            .into_iter()
            .map(|(key, value)| (format!("PARLOR_{}", key.to_uppercase()), value))
            .collect(),
    })
}

fn absolute_text(path: &Path) -> anyhow::Result<String> {
    let path = absolute(path)?;
    Ok(path.to_str().context("a path is not UTF-8")?.to_owned())
}

fn systemd_unit(start: &ServiceStart) -> String {
    // systemd expands `$` in a command, and `%` everywhere. Doubling either one escapes it.
    let command: Vec<_> = start
        .command
        .iter()
        .map(|word| quote_for_systemd(word).replace('$', "$$"))
        .collect();
    let variables = start.variables.iter().map(|(name, value)| {
        format!(
            "Environment={}\n",
            quote_for_systemd(&format!("{name}={value}"))
        )
    });

    format!(
        "[Unit]
Description=Parlor, a server for worlds of AI characters
Wants=network-online.target
After=network-online.target rabbitmq-server.service postgresql.service redis-server.service kafka.service
StartLimitIntervalSec=0

[Service]
User={}
WorkingDirectory={}
{}ExecStart={}
Restart=on-failure
RestartSec=10
LimitNOFILE=65536
NoNewPrivileges=yes

[Install]
WantedBy=multi-user.target",
        start.user,
        start.directory.replace('%', "%%"),
        variables.collect::<String>(),
        command.join(" "),
    )
}

fn quote_for_systemd(word: &str) -> String {
    let escaped = word.replace('\\', "\\\\").replace('"', "\\\"");
    format!("\"{}\"", escaped.replace('%', "%%"))
}

fn launchd_plist(start: &ServiceStart) -> String {
    let arguments = start
        .command
        .iter()
        .map(|word| format!("    <string>{}</string>\n", escape(word)));
    let variables = start
        .variables
        .iter()
        .map(|(name, value)| format!("    <key>{name}</key><string>{}</string>\n", escape(value)));

    format!(
        r#"<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE plist PUBLIC "-//Apple//DTD PLIST 1.0//EN" "http://www.apple.com/DTDs/PropertyList-1.0.dtd">
<plist version="1.0">
<dict>
  <key>Label</key><string>parlor</string>
  <key>UserName</key><string>{}</string>
  <key>WorkingDirectory</key><string>{}</string>
  <key>ProgramArguments</key>
  <array>
{}  </array>
  <key>EnvironmentVariables</key>
  <dict>
{}  </dict>
  <key>RunAtLoad</key><true/>
  <key>KeepAlive</key><dict><key>SuccessfulExit</key><false/></dict>
</dict>
</plist>"#,
        escape(&start.user),
        escape(&start.directory),
        arguments.collect::<String>(),
        variables.collect::<String>(),
    )
}
