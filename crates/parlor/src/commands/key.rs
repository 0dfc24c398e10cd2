//! `parlor key`: keys for worlds that are not open to everybody, and the keys that sign access tokens. Works alongside a
//! running server, which applies every change at once.

use super::store_reader::{self, StoreAccess};
use crate::known_world;
use anyhow::{Context, bail};
use chrono::{DateTime, TimeDelta, Utc};
use clap::Subcommand;
use parlor_accounts::SigningKey;
use parlor_console::ExitStatus;
use parlor_console::output::say;
use parlor_console::render::{Terminal, minute, timestamp};
use parlor_model::files::duration::parse_seconds;
use parlor_model::{Clock, Slug, SystemClock};
use parlor_ports::keys::{ApiKey, KEY_BYTES, KEY_NAME_CHARS_MAX, KEYS_MAX, KeyRecord};
use parlor_ports::store::Store;
use parlor_server::config::{Config, Settings};
use parlor_server::process::resolve;
use serde_json::{Value, json};

/// How many random keys are tried before giving up. Two keys rarely have the same prefix.
const TRIES_MAX: usize = 8;
/// The longest lifetime of a key that expires.
const EXPIRES_DAYS_MAX: i64 = 36_500;

#[derive(Debug, Subcommand)]
pub(crate) enum KeyCommand {
    /// Create a key and print it; it can't be shown again
    #[command(
        after_help = "Examples:\n  parlor key create --name 'Open WebUI'\n  parlor key create --world teahouse --expires 30d"
    )]
    Create(KeyCreateArgs),
    /// List the keys, newest first, without their secret parts
    List {
        /// Print as JSON Lines
        #[arg(long)]
        json: bool,
    },
    /// Revoke a key permanently
    #[command(after_help = "Example:\n  parlor key revoke pk-1a2b3c4d")]
    Revoke {
        /// The key's prefix, as the list shows it
        prefix: String,
    },
    /// Lock out a leaked signing-key.pem, on every server of this store
    ///
    /// All keys that sign access tokens stop being trusted within about a second, and each server makes a new one.
    /// People stay signed in, but programs must renew their access tokens. API keys are not affected.
    RotateSigning,
}

#[derive(Debug, clap::Args)]
pub(crate) struct KeyCreateArgs {
    /// What to call it in lists
    #[arg(long, default_value = "")]
    name: String,
    /// Only for this world (a world file, or a world's name); may be given more than once
    /// [default: all worlds]
    #[arg(long = "world", value_name = "WORLD")]
    worlds: Vec<String>,
    /// How long it is valid: 12h, 30d, 8w, .. [default: never]
    #[arg(long, value_name = "TIME", value_parser = lifetime)]
    expires: Option<TimeDelta>,
    /// Allow the key to sign people in from your backend (POST /api/tokens), and to post, give and withdraw facts
    #[arg(long, conflicts_with = "worlds")]
    people: bool,
    /// Print as JSON
    #[arg(long)]
    json: bool,
}

pub(crate) async fn run(config: &Config, command: KeyCommand) -> anyhow::Result<ExitStatus> {
    let access = match command {
        KeyCommand::List { .. } => StoreAccess::Read,
        KeyCommand::Create(_) => StoreAccess::Create,
        KeyCommand::Revoke { .. } | KeyCommand::RotateSigning => StoreAccess::Change,
    };
    let store = store_reader::open(config, access).await?;

    let result = match command {
        KeyCommand::Create(args) => create(&*store, args).await,
        KeyCommand::List { json } => list(&*store, json).await,
        KeyCommand::Revoke { prefix } => revoke(&*store, &prefix).await,
        KeyCommand::RotateSigning => rotate_signing(&*store, &config.settings).await,
    };

    store.close().await;
    result.map(|()| ExitStatus::Success)
}

/// Creates a key, stores its digest, and shows the key once.
async fn create(store: &dyn Store, args: KeyCreateArgs) -> anyhow::Result<()> {
    let name = args.name;
    if name.chars().count() > KEY_NAME_CHARS_MAX || name.chars().any(char::is_control) {
        bail!("--name takes a name of at most {KEY_NAME_CHARS_MAX} characters, in one line");
    }

    let mut world_names = Vec::with_capacity(args.worlds.len());
    for world in &args.worlds {
        world_names.push(known_world::find(store, world).await?.name);
    }

    let now = SystemClock.now();
    let mut record = KeyRecord {
        prefix: String::new(),
        name,
        worlds: world_names,
        can_sign_people_in: args.people,
        created_at: now,
        expires_at: args.expires.map(|lifetime| now + lifetime),
        revoked_at: None,
        last_used_at: None,
    };

    for _ in 0..TRIES_MAX {
        let key = random_key()?;
        key.prefix().clone_into(&mut record.prefix);
        // The store refuses a key whose prefix is taken.
        if store.add_key(&record, &key.digest()).await? {
            return show_once(&key, &record, args.json);
        }
    }
    bail!("no prefix was free in {TRIES_MAX} tries: try again")
}

fn show_once(key: &ApiKey, record: &KeyRecord, as_json: bool) -> anyhow::Result<()> {
    if as_json {
        let mut key_json = to_json(record);
        key_json["key"] = json!(key.reveal());
        return say(&key_json.to_string());
    }
    say(key.reveal())?;
    eprintln!(
        "this is the only time the key is shown; 'parlor key list' shows it as {}",
        record.prefix
    );
    Ok(())
}

fn random_key() -> anyhow::Result<ApiKey> {
    let mut bytes = [0; KEY_BYTES];
    getrandom::fill(&mut bytes).context("the system provides no random bytes")?;
    Ok(ApiKey::of_random(bytes))
}

async fn list(store: &dyn Store, as_json: bool) -> anyhow::Result<()> {
    let records = store.keys(KEYS_MAX).await?;
    if records.is_empty() && !as_json {
        return say("there are no keys: 'parlor key create' makes one");
    }
    let terminal = Terminal::stdout();
    let now = SystemClock.now();
    records.iter().try_for_each(|record| {
        if as_json {
            say(&to_json(record).to_string())
        } else {
            say(&key_line(record, now, terminal))
        }
    })
}

/// One line of the list of keys: the prefix, the worlds, whether the key is valid, its dates and its name.
fn key_line(record: &KeyRecord, now: DateTime<Utc>, terminal: Terminal) -> String {
    let worlds: Vec<_> = record.worlds.iter().map(Slug::as_str).collect();
    let worlds = if record.can_sign_people_in {
        "all worlds, signs people in".to_owned()
    } else if worlds.is_empty() {
        "all worlds".to_owned()
    } else {
        worlds.join(", ")
    };
    let state = match (record.revoked_at, record.expires_at) {
        (Some(at), _) => format!("revoked {}", minute(at)),
        (None, Some(at)) if at <= now => format!("expired {}", minute(at)),
        (None, Some(at)) => format!("until {}", minute(at)),
        (None, None) => "for good".to_owned(),
    };
    let last_use = record.last_used_at.map_or_else(
        || "never used".to_owned(),
        |at| format!("used {}", minute(at)),
    );

    let details = format!(
        "{worlds}  {state}  made {}  {last_use}",
        minute(record.created_at)
    );
    let prefix = terminal.bold(&record.prefix);
    let line = format!("{prefix}  {details}  {}", record.name);
    line.trim_end().to_owned()
}

fn to_json(record: &KeyRecord) -> Value {
    json!({
        "prefix": record.prefix,
        "name": record.name,
        "worlds": record.worlds,
        "people": record.can_sign_people_in,
        "createdAt": timestamp(record.created_at),
        "expiresAt": record.expires_at.map(timestamp),
        "revokedAt": record.revoked_at.map(timestamp),
        "lastUsedAt": record.last_used_at.map(timestamp),
    })
}

/// Revokes a key by its prefix, or by the whole key. Unknown input is not echoed, because it may be a secret.
async fn revoke(store: &dyn Store, text: &str) -> anyhow::Result<()> {
    let key = ApiKey::parse(text);
    let prefix = key.as_ref().map_or(text, ApiKey::prefix);
    if !store.revoke_key(prefix, SystemClock.now()).await? {
        bail!("there is no key with this prefix: 'parlor key list' lists them");
    }
    say(&format!("revoked: {prefix}"))
}

async fn rotate_signing(store: &dyn Store, settings: &Settings) -> anyhow::Result<()> {
    store.revoke_signing_keys(SystemClock.now()).await?;
    // Otherwise an older backup would make the key in this file valid again.
    if let Err(error) = SigningKey::delete(&settings.data_dir) {
        let dir = settings.data_dir.display();
        eprintln!("note: the revoked key in '{dir}' can't be deleted: {error}");
    }
    say(&format!(
        "revoked all signing keys of {}: each server replaces its own when it next signs a token",
        resolve::store_name(settings)
    ))
}

/// Parses a lifetime such as `12h`, `30d` or `8w`.
pub(super) fn lifetime(text: &str) -> Result<TimeDelta, String> {
    let seconds = match text.strip_suffix('w') {
        Some(weeks) => parse_seconds(&format!("{weeks}d"), &["d"]).map(|seconds| seconds * 7.0),
        None => parse_seconds(text, &["s", "m", "h", "d"]),
    };
    let seconds = seconds.ok_or_else(|| {
        format!("'{text}' is not a duration: write a number and s, m, h, d or w (30d)")
    })?;

    let allowed = TimeDelta::seconds(1)..=TimeDelta::days(EXPIRES_DAYS_MAX);
    TimeDelta::try_seconds(seconds.round() as i64)
        .filter(|lifetime| allowed.contains(lifetime))
        .ok_or_else(|| format!("'{text}' is too short or too long: use 1s to {EXPIRES_DAYS_MAX}d"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lifetime_is_a_number_and_a_unit() {
        assert_eq!(lifetime("30d"), Ok(TimeDelta::days(30)));
        assert_eq!(lifetime("2w"), Ok(TimeDelta::days(14)));
        assert_eq!(lifetime("90s"), Ok(TimeDelta::seconds(90)));
        assert_eq!(lifetime("1.5h"), Ok(TimeDelta::minutes(90)));
        for wrong in [
            "",
            "d",
            "30",
            "0d",
            "-1d",
            "30y",
            "99999999999999999999d",
            "1é",
            "9999999d",
        ] {
            assert!(lifetime(wrong).is_err(), "{wrong}");
        }
    }

    #[test]
    fn keys_are_random_and_listed_without_their_secret() {
        let one = random_key().unwrap();
        let other = random_key().unwrap();
        assert_ne!(one.reveal(), other.reveal());
        let record = KeyRecord {
            prefix: one.prefix().to_owned(),
            name: "web".to_owned(),
            worlds: Vec::new(),
            created_at: DateTime::UNIX_EPOCH,
            expires_at: Some(DateTime::UNIX_EPOCH + TimeDelta::days(1)),
            revoked_at: None,
            last_used_at: None,
            can_sign_people_in: false,
        };
        let shown = key_line(
            &record,
            DateTime::UNIX_EPOCH,
            Terminal { has_colours: false },
        );
        let facts = "all worlds  until 1970-01-02 00:00  made 1970-01-01 00:00  never used  web";
        assert_eq!(shown, format!("{}  {facts}", one.prefix()));
    }
}
