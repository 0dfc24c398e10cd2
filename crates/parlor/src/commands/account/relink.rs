//! `parlor account relink`: links the accounts that were created under an issuer's earlier address
//! to its new one.

use anyhow::{Context, bail, ensure};
use parlor_accounts::is_account_of;
use parlor_console::output::say;
use parlor_ports::PortResult;
use parlor_ports::accounts::ACCOUNTS_MAX;
use parlor_ports::store::Store;
use parlor_server::config::Config;

#[derive(Debug, clap::Args)]
pub(crate) struct RelinkArgs {
    /// The earlier value of the setting `issuer.url`
    #[arg(long, value_name = "URL")]
    from: String,
    /// The new address [default: the setting `issuer.url`]
    #[arg(long, value_name = "URL")]
    to: Option<String>,
    /// Undo an earlier link and stop the warnings about this address, instead of linking; no
    /// account is deleted
    #[arg(long, conflicts_with = "to")]
    forget: bool,
}

/// Links the accounts of the address `--from` to the new address, or with `--forget` removes what is known of the old
/// one.
pub(super) async fn run(
    config: &Config,
    store: &dyn Store,
    args: RelinkArgs,
) -> anyhow::Result<()> {
    let from = args.from.trim_end_matches('/');
    let required_use = if args.forget {
        IssuerUse::Listed
    } else {
        IssuerUse::ListedOrWithAccounts
    };
    check_issuer(store, from, required_use).await?;

    if args.forget {
        store.forget_issuer(from).await?;
        return say(&format!(
            "forgotten: {from}. Its accounts stay, and only its own tokens open them"
        ));
    }

    let to = new_address(config, args.to.as_deref(), from)?;

    store.relink_issuer(from, to).await?;
    say(&format!(
        "tokens of {to} now open the accounts that were made through {from}. Whoever has an account under both addresses \
         gets the older one; the other stays until you remove it. To undo this, run the same command with --forget"
    ))
}

/// What shows that an issuer's address has been in use.
#[derive(PartialEq, Eq)]
enum IssuerUse {
    /// The store lists it among the issuers.
    Listed,
    ListedOrWithAccounts,
}

/// Fails, with the known addresses as a hint, unless the address `from` has been in use in the `required` way.
async fn check_issuer(store: &dyn Store, from: &str, required: IssuerUse) -> anyhow::Result<()> {
    let issuers = store.issuers().await?;
    let known_urls: Vec<_> = issuers.into_iter().map(|issuer| issuer.url).collect();
    let is_listed = known_urls.iter().any(|url| url == from);
    if is_listed
        || (required == IssuerUse::ListedOrWithAccounts && has_accounts(store, from).await?)
    {
        return Ok(());
    }

    let hint = if known_urls.is_empty() {
        "start the server with that address once, and sign in".to_owned()
    } else {
        format!("the known addresses are {}", known_urls.join(", "))
    };
    bail!("nobody is known to have signed in through '{from}': {hint}");
}

/// The issuer's new address: the `given` one, or else that in the settings. It must be a URL other than `from`.
fn new_address<'a>(
    config: &'a Config,
    given: Option<&'a str>,
    from: &str,
) -> anyhow::Result<&'a str> {
    let to = given
        .or(config.settings.issuer_url())
        .context("the setting 'issuer.url' is not set here: name the new address with --to")?
        .trim_end_matches('/');
    ensure!(
        to.starts_with("https://") || to.starts_with("http://"),
        "'{to}' is not a URL: write https://host/path"
    );
    ensure!(
        to != from,
        "'{to}' is the current address: give the earlier one with --from"
    );
    Ok(to)
}

/// Searches for an account of this issuer. Earlier versions of Parlor created accounts without
/// recording the issuer.
async fn has_accounts(store: &dyn Store, issuer: &str) -> PortResult<bool> {
    let mut after = None;
    loop {
        let mut page = store.accounts(after.as_ref(), ACCOUNTS_MAX).await?;
        // Accounts that were created by the operator's backend have an empty source.
        if !issuer.is_empty() && page.iter().any(|account| is_account_of(issuer, account)) {
            return Ok(true);
        }
        match page.pop() {
            Some(last) => after = Some(last.username),
            None => return Ok(false),
        }
    }
}
