//! `parlor account`: manages the accounts of people who sign in. Works alongside a running server.

mod relink;

use super::store_reader::{self, StoreAccess};
use crate::running_worlds::RunningWorlds;
use anyhow::{Context, bail};
use chrono::TimeDelta;
use clap::Subcommand;
use parlor_accounts::{PASSWORD_CHARS_MAX, Passwords, objection};
use parlor_console::ExitStatus;
use parlor_console::output::say;
use parlor_console::render::{Terminal, minute, plain, timestamp};
use parlor_model::files::encoding::Utf8Reader;
use parlor_model::people::account::{Account, AccountRole, NAME_RULE, Username, is_person_name};
use parlor_model::process::cached::DataCache;
use parlor_model::text::byte_size;
use parlor_model::text::name::is_hidden;
use parlor_model::{AccountId, Clock, ConversationId, SystemClock};
use parlor_os::terminal::HiddenInput;
use parlor_ports::accounts::{ACCOUNTS_MAX, CreateResult};
use parlor_ports::cache::Cache;
use parlor_ports::invitations;
use parlor_ports::store::Store;
use parlor_runtime::ids::random_id;
use parlor_server::config::Config;
use parlor_server::process::{offline_talks, resolve};
use serde_json::{Value, json};
use std::io::{BufRead, IsTerminal, Read};
use std::sync::Arc;
use uuid::Uuid;

/// The maximum number of bytes that are read from standard input for a password: 4 for each character, and a CRLF.
const PASSWORD_READ_MAX: u64 = 4 * PASSWORD_CHARS_MAX as u64 + 2;

#[derive(Debug, Subcommand)]
pub(crate) enum AccountCommand {
    /// List the accounts by username, with what each stores
    List {
        /// Print as JSON Lines
        #[arg(long)]
        json: bool,
        /// Show who is behind each name in this room; its id is at the end of its address
        #[arg(long, value_name = "ID", conflicts_with = "json")]
        room: Option<Uuid>,
    },
    /// Create an account; the password is the first line of standard input
    #[command(
        after_help = "Examples:\n  parlor account create marla --admin\n  parlor account create marla --name 'Marla Quince' < password.txt"
    )]
    Create(AccountCreateArgs),
    /// Create single-use codes for signing up, for when sign_up is "invitation"
    #[command(after_help = "Example:\n  parlor account invite --count 20 --expires 7d")]
    Invite {
        /// How many
        #[arg(long, value_name = "N", default_value_t = 1, value_parser = clap::value_parser!(u32).range(1..=1_000))]
        count: u32,
        /// How long they are valid: 12h, 30d, 8w, ..
        #[arg(long, value_name = "TIME", default_value = "30d", value_parser = super::key::lifetime)]
        expires: TimeDelta,
    },
    /// Make somebody an administrator, or undo that
    Promote {
        /// The account's username
        username: String,
        /// Make them an ordinary user again
        #[arg(long)]
        undo: bool,
    },
    /// Set a new password, read from the first line of standard input, and sign the person out
    /// everywhere
    Password {
        /// The account's username
        username: String,
    },
    /// Sign somebody out everywhere and keep them from signing in, without deleting their data
    Suspend {
        /// The account's username
        username: String,
        /// Let them sign in again
        #[arg(long)]
        undo: bool,
    },
    /// Give people their accounts back after the address of your identity provider has changed
    #[command(
        after_help = "Example:\n  parlor account relink --from https://old.example/realms/game"
    )]
    Relink(relink::RelinkArgs),
    /// Delete an account and all its data permanently
    Remove {
        /// The account's username
        username: String,
        /// Confirm the deletion
        #[arg(long, required = true)]
        yes: bool,
    },
}

#[derive(Debug, clap::Args)]
pub(crate) struct AccountCreateArgs {
    /// The name that the person signs in with
    username: String,
    /// What characters call the person; without it they use no name
    #[arg(long)]
    name: Option<String>,
    /// Make the person an administrator
    #[arg(long)]
    admin: bool,
    /// Print as JSON
    #[arg(long)]
    json: bool,
}

/// Opens the store with the access that the subcommand needs, and runs that.
pub(crate) async fn run(config: &Config, command: AccountCommand) -> anyhow::Result<ExitStatus> {
    let cache = resolve::cache(&config.settings, &DataCache::default())?;
    let access = match command {
        AccountCommand::List { .. } => StoreAccess::Read,
        AccountCommand::Create(_) | AccountCommand::Invite { .. } => StoreAccess::Create,
        _ => StoreAccess::Change,
    };
    let store = store_reader::open(config, access).await?;

    let result = match command {
        AccountCommand::List {
            room: Some(room), ..
        } => list_room(&*store, ConversationId(room)).await,
        AccountCommand::List { json, room: None } => list(&*store, json).await,
        AccountCommand::Create(args) => create(&*store, args).await,
        AccountCommand::Invite { count, expires } => invite(&*store, count, expires).await,
        AccountCommand::Promote { username, undo } => promote(&*store, &username, undo).await,
        AccountCommand::Password { username } => change_password(&*store, &username).await,
        AccountCommand::Suspend { username, undo } => suspend(&*store, &username, undo).await,
        AccountCommand::Relink(args) => relink::run(config, &*store, args).await,
        AccountCommand::Remove { username, .. } => {
            remove(config, &store.store, &*cache, &username).await
        }
    };

    store.close().await;
    result.map(|()| ExitStatus::Success)
}

/// Creates an account with the password on standard input, and prints it.
async fn create(store: &dyn Store, args: AccountCreateArgs) -> anyhow::Result<()> {
    let username = Username::new(&args.username)?;
    let name = args.name.unwrap_or_else(|| username.to_string());
    if !is_person_name(&name) {
        bail!("--name: {NAME_RULE}");
    }
    if store.account_named(&username).await?.is_some() {
        bail!("the username '{username}' is taken: choose another one");
    }

    let password = read_password(&username)?;
    let hash = hash(password).await?;
    let account = Account {
        id: AccountId(random_id()),
        username,
        name,
        role: role_of(args.admin),
        coins: 0,
        created_at: SystemClock.now(),
        last_login_at: None,
        suspended_at: None,
        allows_gossip: true,
    };

    match store.create_account(&account, &hash).await? {
        CreateResult::Created if args.json => say(&json_line(&to_json(&account))),
        CreateResult::Created => say(&account_line(&account, None, Terminal::stdout())),
        CreateResult::Taken => bail!(
            "somebody took the username '{}' just now: choose another one",
            account.username
        ),
    }
}

fn role_of(is_admin: bool) -> AccountRole {
    if is_admin {
        AccountRole::Admin
    } else {
        AccountRole::User
    }
}

async fn invite(store: &dyn Store, count: u32, expires: TimeDelta) -> anyhow::Result<()> {
    for _ in 0..count {
        let code = random_id().simple().to_string();
        store
            .add_invitation(&invitations::digest(&code), SystemClock.now() + expires)
            .await?;
        say(&code)?;
    }
    Ok(())
}

async fn hash(password: String) -> anyhow::Result<parlor_ports::accounts::PasswordHash> {
    Passwords::default()
        .hash(password)
        .await
        .map_err(|problem| anyhow::anyhow!(problem.to_string()))
}

/// Reads the password from the first line of standard input, prompting if that is a terminal.
fn read_password(username: &Username) -> anyhow::Result<String> {
    let stdin = std::io::stdin();
    let is_interactive = stdin.is_terminal();
    if is_interactive {
        eprint!("password of {username}: ");
    }
    let hidden_input = is_interactive
        .then(HiddenInput::new)
        .transpose()
        .context("the terminal shows what is typed: pass the password through a pipe")?;

    let mut line = String::new();
    let mut input = Utf8Reader::new(stdin.lock().take(PASSWORD_READ_MAX));
    let read_result = input.read_line(&mut line);
    // The terminal is restored before a read error is reported.
    drop(hidden_input);
    if is_interactive {
        eprintln!();
    }
    read_result.context("the password can't be read from standard input, which must be UTF-8")?;

    let password = line.trim_end_matches(['\n', '\r']);
    match objection(password, username.as_str()) {
        Some(reason) => bail!("{reason} (it is read from standard input)"),
        None => Ok(password.to_owned()),
    }
}

/// Prints every account, with the bytes that it stores.
async fn list(store: &dyn Store, as_json: bool) -> anyhow::Result<()> {
    let terminal = Terminal::stdout();
    let mut after: Option<Username> = None;

    loop {
        let page = store.accounts(after.as_ref(), ACCOUNTS_MAX).await?;
        if page.is_empty() {
            break;
        }
        for account in &page {
            let stored_bytes = store.stored_bytes(account.id.0).await?;
            if as_json {
                let mut json = to_json(account);
                json["storedBytes"] = stored_bytes.into();
                say(&json_line(&json))?;
            } else {
                say(&account_line(account, Some(stored_bytes), terminal))?;
            }
        }
        after = page.last().map(|account| account.username.clone());
    }

    // `after` is still `None` only if the first page was empty.
    if after.is_none() && !as_json {
        say("there are no accounts: 'parlor account create' makes one")?;
    }
    Ok(())
}

/// Lists the account behind each name in a room. Names are not unique and a persona can have any name, so a name
/// alone doesn't identify an account.
async fn list_room(store: &dyn Store, id: ConversationId) -> anyhow::Result<()> {
    let room = store.room(id).await?.with_context(|| {
        format!("there is no room {id}: open it on the page, and copy the id from its address")
    })?;
    for member in &room.members {
        if let Some(account_id) = member.account
            && let Some(account) = store.account(AccountId(account_id)).await?
        {
            say(&format!(
                "{} is called {} in this room",
                account.username,
                printable_name(&room.name_of(member.seat))
            ))?;
        }
    }
    Ok(())
}

async fn promote(store: &dyn Store, username: &str, undo: bool) -> anyhow::Result<()> {
    let account = find_account(store, username).await?;
    let role = role_of(!undo);
    store.set_role(account.id, role).await?;
    say(&account_line(
        &Account { role, ..account },
        None,
        Terminal::stdout(),
    ))
}

async fn change_password(store: &dyn Store, username: &str) -> anyhow::Result<()> {
    let account = find_account(store, username).await?;
    let hash = hash(read_password(&account.username)?).await?;
    store.set_password(account.id, &hash, None).await?;
    say(&format!(
        "{} has a new password and is signed out everywhere",
        account.username
    ))
}

/// Suspends an account, or with `undo` lifts its suspension.
async fn suspend(store: &dyn Store, username: &str, undo: bool) -> anyhow::Result<()> {
    let Account {
        id,
        username,
        suspended_at,
        ..
    } = find_account(store, username).await?;
    // Suspending an account again keeps the time of the first suspension.
    let since = if undo {
        None
    } else {
        Some(suspended_at.unwrap_or_else(|| SystemClock.now()))
    };
    store.set_suspended(id, since).await?;

    say(&match (undo, suspended_at) {
        (true, Some(_)) => format!(
            "{username} can sign in again, and their public characters and invitations are back"
        ),
        (true, None) => format!("{username} was not suspended"),
        (false, _) => format!(
            "{username} is suspended and signed out everywhere, their characters are unlisted, and their invitations don't \
             work. Their data is kept. \
             To lift this, run 'parlor account suspend {username} --undo'"
        ),
    })
}

async fn remove(
    config: &Config,
    store: &Arc<dyn Store>,
    cache: &dyn Cache,
    username: &str,
) -> anyhow::Result<()> {
    let account = find_account(&**store, username).await?;
    let running = RunningWorlds::find(Some(&**store), None, SystemClock.now()).await;
    let talks = offline_talks::for_deleting(
        &config.settings,
        store.clone(),
        &running.loaded,
        account.id.0,
    )
    .await?;

    let deleted_sessions = store.delete_sessions_of(account.id.0).await?;
    // An unavailable cache has already logged that, and its entries expire within the hour.
    let _ = cache.forget(&deleted_sessions).await;
    talks.delete_person(account.id.0).await?;
    say(&format!("removed: {}", account.username))
}

/// Finds an account. Input that is not a valid username is not echoed, because it may be a password.
async fn find_account(store: &dyn Store, username: &str) -> anyhow::Result<Account> {
    let username = Username::new(username)
        .context("this is not a username ('parlor account list' lists them)")?;
    let Some((account, _)) = store.account_named(&username).await? else {
        bail!("there is no account '{username}': 'parlor account list' lists them");
    };
    Ok(account)
}

/// One line of the list of accounts. `stored_bytes` is left out if it is `None`.
fn account_line(account: &Account, stored_bytes: Option<u64>, terminal: Terminal) -> String {
    let last_login = account.last_login_at.map_or_else(
        || "never came".to_owned(),
        |at| format!("came {}", minute(at)),
    );
    let suspension = account
        .suspended_at
        .map(|at| format!("suspended {}  ", minute(at)))
        .unwrap_or_default();
    let stored = stored_bytes
        .map(|bytes| {
            format!(
                "stores {}  ",
                byte_size(bytes.try_into().unwrap_or(usize::MAX))
            )
        })
        .unwrap_or_default();

    format!(
        "{}  {}  {suspension}{} coins  made {}  {last_login}  {stored}{}",
        terminal.bold(account.username.as_str()),
        account.role.as_str(),
        account.coins,
        minute(account.created_at),
        printable_name(&account.name)
    )
}

/// Makes a name safe to print. Names from earlier versions may contain characters that reverse the
/// rest of the line.
fn printable_name(name: &str) -> String {
    let visible: String = name.chars().filter(|c| !is_hidden(*c)).collect();
    plain(&visible)
}

/// JSON on one line, with hidden characters escaped.
fn json_line(json: &Value) -> String {
    let mut line = String::new();
    for c in json.to_string().chars() {
        if is_hidden(c) {
            let mut units = [0; 2];
            for unit in c.encode_utf16(&mut units) {
                line.push_str(&format!("\\u{unit:04x}"));
            }
        } else {
            line.push(c);
        }
    }
    line
}

fn to_json(account: &Account) -> Value {
    json!({
        "id": account.id.0,
        "username": account.username.as_str(),
        "name": account.name,
        "role": account.role.as_str(),
        "coins": account.coins,
        "createdAt": timestamp(account.created_at),
        "lastLoginAt": account.last_login_at.map(timestamp),
        "suspendedAt": account.suspended_at.map(timestamp),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use chrono::DateTime;

    #[test]
    fn an_account_is_printed_as_one_line_without_secrets() {
        let account = Account {
            id: AccountId(uuid::Uuid::nil()),
            username: Username::new("marla").unwrap(),
            name: "Marla Quince".to_owned(),
            role: AccountRole::Admin,
            coins: 3,
            created_at: DateTime::UNIX_EPOCH,
            last_login_at: None,
            suspended_at: None,
            allows_gossip: true,
        };
        let shown = account_line(&account, None, Terminal { has_colours: false });
        let facts = "marla  admin  3 coins  made 1970-01-01 00:00  never came  Marla Quince";
        assert_eq!(shown, facts);
        assert_eq!(to_json(&account)["lastLoginAt"], Value::Null);
    }

    #[test]
    fn hidden_characters_in_a_name_are_removed_or_escaped() {
        let account = Account {
            id: AccountId(uuid::Uuid::nil()),
            username: Username::new("marla").unwrap(),
            name: "Marla\u{202e} nimda\u{e0041}".to_owned(),
            role: AccountRole::User,
            coins: 0,
            created_at: DateTime::UNIX_EPOCH,
            last_login_at: None,
            suspended_at: None,
            allows_gossip: true,
        };
        let shown = account_line(&account, None, Terminal { has_colours: false });
        assert!(shown.ends_with("  Marla nimda"), "{shown:?}");
        let json = json_line(&to_json(&account));
        assert!(json.contains(r"Marla\u202e nimda\udb40\udc41"), "{json}");
        let read: Value = serde_json::from_str(&json).unwrap();
        assert_eq!(read["name"], account.name);
    }
}
