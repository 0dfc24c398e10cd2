//! What `parlor up` prints when it starts. What a newcomer needs comes first, and the rest is shown only where it differs
//! from the defaults.

use parlor_accounts::SignUp;
use parlor_console::output::say;
use parlor_console::render::Terminal;
use parlor_model::retention::{Retention, RetentionScope};
use parlor_model::text::with_thousands_separators;
use parlor_server::addresses;
use parlor_server::config::{Settings, USUAL_BUS, USUAL_STORE, redact};
use parlor_server::process::left_closed::{self, WayToOpen};
use parlor_server::process::model_slot::ConfiguredModels;
use parlor_server::process::wiring::ServerParts;
use parlor_server::process::workers::Starts;
use parlor_server::process::{models, own_life, strangers};
use parlor_workers::retention::describe_in_force;
use parlor_world::{Access, TriggerStart, World};
use std::net::SocketAddr;

/// A title with labelled rows below it.
pub(super) struct Banner(String);

impl Banner {
    pub(super) fn new(title: &str) -> Self {
        Self(Terminal::stdout().bold(&format!("Parlor · {title}")) + "\n")
    }

    /// Adds a row with this label for each text, and so none if there is no text.
    pub(super) fn add(&mut self, label: &str, texts: impl IntoIterator<Item = impl AsRef<str>>) {
        for text in texts {
            let text = text.as_ref().replace('\n', "\n             ");
            self.0 += &format!("  {label:<10} {text}\n");
        }
    }

    pub(super) fn add_address(&mut self, address: SocketAddr, settings: &Settings) {
        let advice = if !settings.web {
            "(API: /docs)".to_owned()
        } else if address.ip().is_unspecified() {
            format!("← in a browser, open {}", addresses::url_of(address))
        } else {
            "← open this in a browser".to_owned()
        };
        self.add("address", [format!("http://{address}   {advice}")]);
    }

    /// Adds which model speaks, and what the worlds spend on it by themselves.
    pub(super) async fn add_model(&mut self, parts: &ServerParts, starts: Starts) {
        let worlds = parts.runner.worlds().all();
        let current = parts.models.current();
        let in_use = models::in_words(&worlds, &parts.settings, &current.keys);
        self.add("model", [in_use]);
        self.add("hosted", describe_forwarding(parts).await);
        self.add("limit", describe_default_limit(&current));
        self.add("key", models::offers(&current.config, &current.keys));
        self.add(
            "spends",
            worlds
                .iter()
                .filter_map(|world| own_life::in_words(parts, world, starts)),
        );
    }

    /// Adds what an operator has changed, or must know.
    pub(super) async fn add_operation(&mut self, parts: &ServerParts) {
        let settings = &parts.settings;
        if settings.bus != USUAL_BUS || settings.store != USUAL_STORE {
            let bus = redact(&settings.bus);
            let store = redact(&settings.store);
            self.add("runs on", [format!("bus {bus} · store {store}")]);
        }

        self.add("keeps", describe_retention(parts).await);
        self.add("chains", settings.chain_notice());
        let config = &parts.models.current().config;
        self.add("warning", strangers::warning(&parts.worlds(), config));
    }

    pub(super) fn print(self) -> anyhow::Result<()> {
        say(&self.0)
    }
}

/// Prints the banner of a process that has all roles.
pub(super) async fn print(
    parts: &ServerParts,
    address: SocketAddr,
    starts: Starts,
) -> anyhow::Result<()> {
    let settings = &parts.settings;
    let worlds = parts.runner.worlds().all();
    let titles: Vec<_> = worlds.iter().map(|world| world.title.as_str()).collect();

    let mut banner = Banner::new(&titles.join(", "));
    banner.add_address(address, settings);
    banner.add_model(parts, starts).await;
    banner.add("data", [data_location(parts)]);
    banner.add("stop", [how_to_stop(parts)]);
    banner.add("closed", describe_closed(parts).await);

    banner.add_operation(parts).await;
    if let Some(switches) = parts.bus.faults() {
        let planned = switches.periods().len();
        let more = format!("more by `parlor fault`, or at http://{address}/ops");
        banner.add("faults", [format!("{planned} planned; {more}")]);
    }

    if let Some(world) = worlds.first() {
        add_first_world(&mut banner, parts, world, address, starts);
    }
    banner.print()
}

/// Adds the rows about the first world: its seed, when its conversations begin, and a request to try.
fn add_first_world(
    banner: &mut Banner,
    parts: &ServerParts,
    world: &World,
    address: SocketAddr,
    starts: Starts,
) {
    let seed = parts.first_seed();
    banner.add(
        "seed",
        [format!("{seed}   (to use it again: --seed {seed})")],
    );
    if starts.in_world(world) != Starts::One || world.trigger.start == TriggerStart::Cron {
        banner.add("next", [starts.in_words(world)]);
    }
    if let Some((label, request)) = first_request(world, address, parts.settings.sign_up) {
        banner.add(label, [request]);
    }
}

/// Names the daily limit of a hosted model, unless the operator has chosen it.
fn describe_default_limit(models: &ConfiguredModels) -> Option<String> {
    let is_default = !models.config.settings.has_daily_limit();
    let calls = models.daily_limits.calls_max.filter(|_| is_default)?;
    Some(format!(
        "{} calls a day, as for any hosted model (llm_calls_per_day_max sets another limit)",
        with_thousands_separators(calls)
    ))
}

/// Says where the talks go, if the model is one that Ollama only forwards.
async fn describe_forwarding(parts: &ServerParts) -> Option<String> {
    let keys = parts.models.current().keys.clone();
    let spec = models::spec(&parts.settings, &keys).ok()?;
    let host = models::forwarding_host(spec.named()?, keys, parts.clock.clone()).await?;
    Some(format!("Ollama sends this model's prompts to {host}"))
}

fn data_location(parts: &ServerParts) -> String {
    let settings = &parts.settings;
    let dir = std::path::absolute(&settings.data_dir).unwrap_or_else(|_| settings.data_dir.clone());

    if !parts.store.keeps_lines() {
        "in memory only".to_owned()
    } else if settings.store == USUAL_STORE {
        dir.display().to_string()
    } else {
        format!("in the store, and other files in {}", dir.display())
    }
}

fn how_to_stop(parts: &ServerParts) -> String {
    let action = if parlor_os::terminal::has_own_window() {
        "close this window"
    } else {
        "press Ctrl+C"
    };
    if parts.store.keeps_lines() {
        format!("{action}; everything is kept for the next start")
    } else {
        action.to_owned()
    }
}

/// Names the worlds that this start leaves closed, and says how to open them. It says nothing if the store doesn't answer.
async fn describe_closed(parts: &ServerParts) -> Vec<String> {
    let closed = left_closed::find(parts).await.unwrap_or_default();
    let mut rows = Vec::new();
    let mut by_name = Vec::new();
    for world in &closed {
        match &world.way {
            WayToOpen::ByFile(file) => rows.push(format!(
                "{}   (nothing is lost; to open it, add its file to this command: {file})",
                world.name
            )),
            WayToOpen::Impossible => rows.push(format!(
                "{}   (its file is gone or has moved, so people's characters from there use the server's model)",
                world.name
            )),
            WayToOpen::ByName => by_name.push(world.name.as_str()),
        }
    }

    if !by_name.is_empty() {
        let them = if by_name.len() == 1 { "it" } else { "them" };
        let names = by_name.join(", ");
        rows.insert(
            0,
            format!("{names}   (nothing is lost; open {them} on the page, or name {them} in this command)"),
        );
    }
    rows
}

/// Describes the retention in force for the worlds that run. `None` if nothing is deleted or about to be, if the store
/// keeps no lines, or if it doesn't answer.
async fn describe_retention(parts: &ServerParts) -> Option<String> {
    let store = &*parts.store;
    if !store.keeps_lines() {
        return None;
    }
    let (state, _) = store.retention_state().await.ok()?;
    let worlds = parts.runner.worlds().names();

    let deletes_anything = state.rules().any(|(scope, rule)| {
        let is_running = match &scope {
            RetentionScope::World(name) => worlds.contains(name),
            RetentionScope::Talks => true,
        };
        is_running && rule.in_force != Retention::Keep
    });
    let is_announced = state.notices().next().is_some();
    if !deletes_anything && !is_announced && state.setting.is_none() {
        return None;
    }

    let mut description = describe_in_force(store, &state, |name| worlds.contains(name))
        .await
        .ok()?;
    if is_announced {
        description +=
            "\na shorter retention is announced: `parlor retention` says what it will delete";
    }
    if state.clock_in_doubt().is_some() {
        description += "\nthe clock has jumped, or no server ran: `parlor retention` says when deletion resumes";
    }
    Some(description)
}

/// The request that the banner suggests, with its label.
fn first_request(
    world: &World,
    address: SocketAddr,
    sign_up: SignUp,
) -> Option<(&'static str, String)> {
    let name = &world.name;
    Some(if world.has_chat() && sign_up != SignUp::Open {
        ("sign up", "parlor account create NAME".to_owned())
    } else if !parlor_os::terminal::HAS_UNIX_SHELL {
        return None;
    } else if world.has_chat() {
        let person = r#"{"username":"ann","name":"Ann","password":"(8 characters or more)"}"#;
        let request = format!(
            "curl -X POST http://{address}/register -H 'content-type: application/json' \\\n  -d '{person}'"
        );
        ("sign up", request)
    } else if world.plot.mystery.is_some() || world.has_lone_character() {
        ("play", format!("http://{address}/worlds/{name}"))
    } else if world.access != Access::Open {
        // Every request about such a world needs an account.
        ("open", format!("http://{address}/worlds/{name}"))
    } else if world.has_bots() {
        ("who is in", format!("curl http://{address}/api/directory"))
    } else if let Some(alias) = world.trigger.aliases.first() {
        ("say hello", format!("curl http://{address}{alias}"))
    } else {
        let request = format!("curl -X POST http://{address}/api/worlds/{name}/conversations");
        ("say hello", request)
    })
}
