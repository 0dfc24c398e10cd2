//! `parlor retention`: shows what the store keeps and what is about to be deleted, and confirms that. Works beside a
//! running server.

use super::store_reader::{self, StoreAccess};
use anyhow::ensure;
use chrono::{DateTime, Utc};
use parlor_console::ExitStatus;
use parlor_console::output::say;
use parlor_console::render::minute;
use parlor_model::retention::{ClockRecord, RetentionScope, RetentionState};
use parlor_model::{Clock, Slug, SystemClock};
use parlor_ports::PortResult;
use parlor_ports::expiry::ExpiryCounts;
use parlor_ports::store::Store;
use parlor_server::config::Config;
use parlor_workers::retention::{RetentionWait, describe_in_force, describe_waits};

#[derive(Debug, clap::Args)]
pub(crate) struct RetentionArgs {
    /// Apply the shorter retention that a server has announced, without waiting for a day
    #[arg(long)]
    confirm: bool,
    /// Confirm only for this world
    #[arg(long = "world", value_name = "NAME", requires = "confirm")]
    worlds: Vec<Slug>,
    /// Confirm only for people's talks
    #[arg(long, requires = "confirm")]
    talks: bool,
    /// Confirm that the clock is right, so that deletion resumes after a jump
    #[arg(long)]
    confirm_clock: bool,
}

impl RetentionArgs {
    fn selects(&self, scope: &RetentionScope) -> bool {
        let selects_all = self.worlds.is_empty() && !self.talks;
        match scope {
            RetentionScope::World(name) => selects_all || self.worlds.contains(name),
            RetentionScope::Talks => selects_all || self.talks,
        }
    }
}

pub(crate) async fn run(config: &Config, args: RetentionArgs) -> anyhow::Result<ExitStatus> {
    let confirms = args.confirm || args.confirm_clock;
    let access = if confirms {
        StoreAccess::Change
    } else {
        StoreAccess::Read
    };
    let store = store_reader::open(config, access).await?;
    let now = SystemClock.now();

    let result = async {
        if confirms {
            confirm(&*store, &args, now).await?;
        }
        print_status(&*store, now).await
    };
    let result = result.await;
    store.close().await;
    result.map(|()| ExitStatus::Success)
}

/// Describes the retention that this store's servers apply, and the reasons why deletion is
/// delayed.
pub(super) async fn status(
    store: &dyn Store,
    now: DateTime<Utc>,
) -> PortResult<(String, Vec<RetentionWait>)> {
    let (mut state, _) = store.retention_state().await?;
    if state.clock.is_none() {
        let unknown = "no server has recorded its retention in this store yet";
        return Ok((unknown.to_owned(), Vec::new()));
    }
    state.drop_lapsed_notices(now);

    let waits = describe_waits(store, &state, now).await?;
    let retention = describe_in_force(store, &state, |_| true).await?;
    Ok((format!("keeps {retention}"), waits))
}

async fn print_status(store: &dyn Store, now: DateTime<Utc>) -> anyhow::Result<()> {
    let (retention, waits) = status(store, now).await?;
    say(&retention)?;
    for wait in waits {
        say(&format!("{}\n  → {}", wait.what, wait.remedy))?;
    }
    Ok(())
}

async fn confirm(
    store: &dyn Store,
    args: &RetentionArgs,
    now: DateTime<Utc>,
) -> anyhow::Result<()> {
    let (mut state, revision) = store.retention_state().await?;
    state.drop_lapsed_notices(now);

    let mut report = Vec::new();
    if args.confirm {
        report.extend(confirm_notices(store, &mut state, args, now).await?);
    }
    if args.confirm_clock && state.clock.is_some() {
        state.clock = Some(ClockRecord::trusting(now));
        report.push(format!("confirmed: it is {} UTC", minute(now)));
    }

    ensure!(
        store.replace_retention_state(revision, &state).await?,
        "a server has just changed the retention, so nothing was confirmed: check `parlor retention`, and try again"
    );
    report.iter().try_for_each(|line| say(line))
}

/// Puts the selected announcements into force, and returns a line about each.
async fn confirm_notices(
    store: &dyn Store,
    state: &mut RetentionState,
    args: &RetentionArgs,
    now: DateTime<Utc>,
) -> PortResult<Vec<String>> {
    let notices: Vec<_> = state
        .notices()
        .filter(|(scope, _)| args.selects(scope))
        .collect();
    if notices.is_empty() {
        let advice = "no shorter retention is announced: a server announces one when it starts with the new setting";
        return Ok(vec![advice.to_owned()]);
    }

    let mut lines = Vec::new();
    for (scope, notice) in notices {
        let retention = notice.request.retention;
        let counts = ExpiryCounts::preview(store, &scope, retention, now).await?;
        state.confirm(&scope);
        lines.push(format!(
            "confirmed: {retention} for {scope}; the server will delete {counts}"
        ));
    }
    Ok(lines)
}
