//! Prints what is said while a server runs.

use parlor_console::render::Terminal;
use parlor_console::threads::ThreadOrder;
use parlor_model::Slug;
use parlor_ports::page::Cursor;
use parlor_ports::store::{Happening, Store};
use std::sync::Arc;
use std::time::Duration;
use tokio_util::sync::CancellationToken;

/// How often the store is polled for lines that other processes wrote.
const POLL_EVERY: Duration = Duration::from_millis(100);

/// The maximum number of changes read per query.
const CHANGES_MAX: u32 = 256;

/// Prints what happens in these worlds, as it happens. Gossip follows the conversation that it comes from.
pub(crate) async fn transcript(
    store: Arc<dyn Store>,
    worlds: Vec<Slug>,
    start: Cursor,
    shutdown: CancellationToken,
) {
    let mut order = ThreadOrder::default();
    if follow(&*store, &worlds, start, &mut order, &shutdown)
        .await
        .is_ok()
    {
        // The terminal may have been closed.
        let _ = print(&order.take_held());
    }
}

/// Prints until the server stops. Fails if nothing more can be printed.
async fn follow(
    store: &dyn Store,
    worlds: &[Slug],
    mut cursor: Cursor,
    order: &mut ThreadOrder,
    shutdown: &CancellationToken,
) -> anyhow::Result<()> {
    let mut commits = store.commits();
    while !shutdown.is_cancelled() {
        match store.changes(cursor, CHANGES_MAX).await {
            Ok(changes) if !changes.is_empty() => {
                for change in changes {
                    cursor = change.cursor;
                    if worlds.contains(&change.world) {
                        print(&order.add(change.happening))?;
                    }
                }
                // There may be more changes, so the next page is read without waiting.
                continue;
            }
            Ok(_) => {}
            Err(error) => tracing::warn!(%error, "the transcript can't be read, trying again"),
        }

        tokio::select! {
            () = shutdown.cancelled() => break,
            changed = commits.changed() => if changed.is_err() { break },
            () = tokio::time::sleep(POLL_EVERY) => {}
        }
    }
    Ok(())
}

fn print(happenings: &[Happening]) -> anyhow::Result<()> {
    happenings
        .iter()
        .try_for_each(|happening| Terminal::stdout().print(happening))
}
