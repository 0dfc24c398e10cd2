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

struct ServiceStart {
    user: String,
    directory: String,
    command: Vec<String>,
    variables: Vec<(String, String)>,
}

pub(crate) fn run(
    config: &Config,
    flags: &SettingsArgs,
    args: &ServiceArgs,
) -> anyhow::Result<ExitStatus> {
    parlor_os::UnixFeature::Service.require()?;
    parlor_world_files::load_all(&args.worlds)?;
    let start = start_of(config, flags, args)?;

    let (text, next) = match args.manager {
        ServiceManager::Systemd => (
            systemd(&start),
            "put it into /etc/systemd/system/parlor.service, then: sudo systemctl enable --now parlor",
        ),
        ServiceManager::Launchd => (
            launchd(&start),
            "put it into /Library/LaunchDaemons/parlor.plist, then: sudo launchctl bootstrap system \
             /Library/LaunchDaemons/parlor.plist (this has not been tried on a Mac)",
        ),
    };

    say(&text)?;
    eprintln!("note: {next}");

    let is_not_copied = |(key, _, origin): &(String, String, String)| {
        (origin == "flag" || origin.ends_with("the environment"))
            && !COPIED_SETTINGS.contains(&key.as_str())
    };
    for (key, _, _) in config.origins()?.into_iter().filter(is_not_copied) {
        eprintln!(
            "note: the service will not have '{key}' as it is now: write it into parlor.toml or .env here"
        );
    }
    Ok(ExitStatus::Success)
}

fn start_of(
    config: &Config,
    flags: &SettingsArgs,
    args: &ServiceArgs,
) -> anyhow::Result<ServiceStart> {
    let settings = &config.settings;
    let text = |path: &Path| {
        let path = absolute(path)?;
        anyhow::Ok(path.to_str().context("a path is not UTF-8")?.to_owned())
    };

    let mut command = vec![
        text(&std::env::current_exe()?)?,
        "up".into(),
        "--quiet".into(),
    ];
    command.extend(args.keep_going.then(|| "--keep-going".to_owned()));
    command.extend(args.worlds.iter().cloned());

    let mut variables = vec![("data_dir", text(&settings.data_dir)?)];
    variables.extend(flags.listen.map(|listen| ("listen", listen.to_string())));
    if let Some(file) = &flags.config {
        variables.push(("config", text(file)?));
    }
    let defaults = DEFAULTS
        .map(|(key, value)| (key, value.to_owned()))
        .into_iter();
    let defaults = defaults.chain([("log_file", text(&settings.data_dir.join("parlor.log"))?)]);
    variables.extend(defaults.filter(|(key, _)| !config.is_set(key)));

    let directory = text(Path::new("."))?;
    let values = variables.iter().map(|(_, value)| value);
    let mut words = command.iter().chain(values).chain(Some(&directory));
    if words.any(|word| word.contains(char::is_control)) {
        bail!(
            "a path has a line break or another control character in it, which a service can't have"
        );
    }

    let variable = |(key, value): (&str, String)| (format!("PARLOR_{}", key.to_uppercase()), value);
    Ok(ServiceStart {
        user: parlor_os::process::user_name(),
        directory,
        command,
        variables: variables.into_iter().map(variable).collect(),
    })
}

fn systemd(start: &ServiceStart) -> String {
    let quoted = |word: &str| {
        let escaped = word.replace('\\', "\\\\").replace('"', "\\\"");
        format!("\"{}\"", escaped.replace('%', "%%"))
    };
    let command: Vec<_> = start
        .command
        .iter()
        .map(|word| quoted(word).replace('$', "$$"))
        .collect();
    let variable = |(name, value): &(String, String)| {
        format!("Environment={}\n", quoted(&format!("{name}={value}")))
    };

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
        start.variables.iter().map(variable).collect::<String>(),
        command.join(" "),
    )
}

fn launchd(start: &ServiceStart) -> String {
    let word = |word: &String| format!("    <string>{}</string>\n", escape(word));
    let variable = |(name, value): &(String, String)| {
        format!("    <key>{name}</key><string>{}</string>\n", escape(value))
    };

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
        start.command.iter().map(word).collect::<String>(),
        start.variables.iter().map(variable).collect::<String>(),
    )
}
