//! One module per command.

pub(crate) mod account;
pub(crate) mod archive;
pub(crate) mod backup;
pub(crate) mod bonds;
pub(crate) mod card;
pub(crate) mod check;
pub(crate) mod config;
pub(crate) mod dead_letters;
pub(crate) mod dialect;
pub(crate) mod doctor;
pub(crate) mod draft;
pub(crate) mod export;
pub(crate) mod fault;
pub(crate) mod forecast;
pub(crate) mod generate;
pub(crate) mod key;
pub(crate) mod knows;
pub(crate) mod load;
pub(crate) mod migrate;
pub(crate) mod new;
pub(crate) mod plain;
pub(crate) mod play;
pub(crate) mod prompt;
pub(crate) mod ready;
pub(crate) mod replay;
pub(crate) mod retention;
mod role_names;
pub(crate) mod run;
pub(crate) mod seed;
pub(crate) mod service;
mod store_reader;
pub(crate) mod up;
pub(crate) mod usage;
pub(crate) mod watch;
pub(crate) mod webhook;
pub(crate) mod world;

use anyhow::Context;
use parlor_console::direct_client;
use parlor_model::Slug;
use parlor_model::people::account::{Account, Username};
use parlor_ports::store::Store;
use parlor_server::config::Config;
use parlor_server::process::resolve;
use std::sync::Arc;
use store_reader::{CommandStore, MissingStore, StoreAccess};

/// Opens a store that exists, and brings its schema up to date.
async fn open_store(config: &Config) -> anyhow::Result<Arc<dyn Store>> {
    Ok(store_reader::open(config, StoreAccess::Change).await?.store)
}

/// Like [`open_store`], for a command that may come before a server's first start.
async fn open_or_create_store(config: &Config) -> anyhow::Result<Arc<dyn Store>> {
    Ok(store_reader::open(config, StoreAccess::Create).await?.store)
}

/// Opens the store for a command that changes nothing in it.
async fn read_store(config: &Config) -> anyhow::Result<CommandStore> {
    store_reader::open(config, StoreAccess::Read).await
}

/// Like [`read_store`], for a command that can do without a store. It then says that there is none.
async fn read_store_if_any(config: &Config) -> anyhow::Result<Option<CommandStore>> {
    match read_store(config).await {
        Err(error) if error.is::<MissingStore>() => {
            let store_name = resolve::store_name(&config.settings);
            eprintln!(
                "note: there is no store at {store_name}, so there are no imported characters"
            );
            Ok(None)
        }
        opened => opened.map(Some),
    }
}

/// The account that `--account` names.
async fn named_account(store: &dyn Store, username: &str) -> anyhow::Result<Account> {
    let username: Username = username.parse().context("--account takes a username")?;
    let found = store.account_named(&username).await?;
    let (account, _) = found.with_context(|| format!("there is no account '{username}'"))?;
    Ok(account)
}

/// The slug of a new world with this name.
fn slug_of(name: &str) -> anyhow::Result<Slug> {
    Slug::new(name).or_else(|error| {
        // `candidates` is used only for a name from which a slug can be derived.
        let derived = Slug::of_name(name).and_then(|_| Slug::candidates(name).next());
        Ok(derived.ok_or(error)?)
    })
}
