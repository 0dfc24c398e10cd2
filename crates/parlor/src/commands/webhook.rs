//! `parlor webhook`: URLs that are notified of events in people's chats. Works alongside a running server.

use super::store_reader::{self, StoreAccess};
use crate::known_world;
use anyhow::{Context, bail};
use clap::Subcommand;
use parlor_console::ExitStatus;
use parlor_console::output::say;
use parlor_engine::settings::rooms::has_talks;
use parlor_gateway::webhooks::{is_url, secret_text};
use parlor_model::Slug;
use parlor_ports::store::Store;
use parlor_ports::webhooks::Webhook;
use parlor_runtime::ids::random_id;
use parlor_server::config::{Config, redact};
use serde_json::{Value, json};
use uuid::Uuid;

const SECRET_BYTES: usize = 32;

#[derive(Debug, Subcommand)]
pub(crate) enum WebhookCommand {
    /// Post lines, moods and endings to a URL, and print the secret that signs them
    #[command(
        after_help = "Example:\n  parlor webhook add https://game.example/parlor --world companions"
    )]
    Add {
        /// Where each event is posted
        url: String,
        /// Only for this world (a world file, or a world's name) [default: all worlds]
        #[arg(long, value_name = "WORLD")]
        world: Option<String>,
        /// Print as JSON
        #[arg(long)]
        json: bool,
    },
    /// List the webhooks with their waiting and lost events, without their secrets
    List {
        /// Print as JSON Lines
        #[arg(long)]
        json: bool,
    },
    /// Remove a webhook
    Remove {
        /// The webhook's id, as the list shows it
        id: Uuid,
    },
}

pub(crate) async fn run(config: &Config, command: WebhookCommand) -> anyhow::Result<ExitStatus> {
    let access = match command {
        WebhookCommand::List { .. } => StoreAccess::Read,
        WebhookCommand::Add { .. } => StoreAccess::Create,
        WebhookCommand::Remove { .. } => StoreAccess::Change,
    };
    let store = store_reader::open(config, access).await?;

    let result = match command {
        WebhookCommand::Add { url, world, json } => add(&*store, url, world, json).await,
        WebhookCommand::List { json } => list(&*store, json).await,
        WebhookCommand::Remove { id } => remove(&*store, id).await,
    };

    store.close().await;
    result.map(|()| ExitStatus::Success)
}

/// Stores a webhook for one world or for all, and shows its new secret once.
async fn add(
    store: &dyn Store,
    url: String,
    world: Option<String>,
    as_json: bool,
) -> anyhow::Result<()> {
    if !is_url(&url) || url.contains(char::is_control) {
        bail!("this is not a valid webhook URL: write https://host/path");
    }

    let world = match world {
        Some(name) => Some(world_with_talks(store, &name).await?),
        None => None,
    };

    let mut secret = vec![0; SECRET_BYTES];
    getrandom::fill(&mut secret).context("the system provides no random bytes")?;
    let webhook = Webhook {
        id: random_id(),
        url,
        secret,
        world,
    };
    store.add_webhook(&webhook).await?;

    if as_json {
        let mut webhook_json = to_json(&webhook);
        webhook_json["secret"] = json!(secret_text(&webhook.secret));
        return say(&webhook_json.to_string());
    }
    say(&secret_text(&webhook.secret))?;
    eprintln!(
        "this is the only time the secret is shown; 'parlor webhook list' shows its webhook as {}",
        webhook.id
    );
    Ok(())
}

/// The name of the world that `name` stands for. Fails if its file shows that nobody can talk with its characters.
async fn world_with_talks(store: &dyn Store, name: &str) -> anyhow::Result<Slug> {
    let known_world = known_world::find(store, name).await?;
    if known_world.file.is_some_and(|world| !has_talks(&world)) {
        bail!(
            "webhooks report on people's talks, and nobody talks with the characters of '{}': \
             GET /api/events follows what those say to each other",
            known_world.name
        );
    }
    Ok(known_world.name)
}

/// Prints each webhook, with how many of its events are waiting or were given up.
async fn list(store: &dyn Store, as_json: bool) -> anyhow::Result<()> {
    let webhooks = store.webhooks().await?;
    if webhooks.is_empty() && !as_json {
        return say("there are no webhooks: 'parlor webhook add URL' makes one");
    }

    let backlogs = store.webhook_backlogs().await?;
    for webhook in &webhooks {
        let (waiting, given_up) = backlogs
            .iter()
            .find(|backlog| backlog.webhook == webhook.id)
            .map_or((0, 0), |backlog| (backlog.waiting, backlog.given_up));
        if as_json {
            let mut webhook_json = to_json(webhook);
            webhook_json["waiting"] = json!(waiting);
            webhook_json["givenUp"] = json!(given_up);
            say(&webhook_json.to_string())?;
        } else {
            let world = webhook.world.as_ref().map_or("all worlds", Slug::as_str);
            let url = redact(&webhook.url);
            say(&format!(
                "{}  {world}  {url}  {waiting} waiting, {given_up} given up",
                webhook.id
            ))?;
        }
    }
    Ok(())
}

async fn remove(store: &dyn Store, id: Uuid) -> anyhow::Result<()> {
    if !store.remove_webhook(id).await? {
        bail!("there is no webhook {id}: 'parlor webhook list' lists them");
    }
    say(&format!("removed: {id}"))
}

fn to_json(webhook: &Webhook) -> Value {
    json!({ "id": webhook.id, "url": redact(&webhook.url), "world": webhook.world })
}
