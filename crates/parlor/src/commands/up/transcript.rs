//! Prints what is said while a server runs.

use parlor_console::render::Terminal;
use parlor_ports::page::Cursor;
use parlor_ports::store::Store;
use std::sync::Arc;
use std::time::Duration;
use tokio_util::sync::CancellationToken;

/// How often the store is polled for lines that other processes wrote.
const POLL_EVERY: Duration = Duration::from_millis(100);

/// The maximum number of changes read per query.
const CHANGES_MAX: u32 = 256;

/// Prints what happens, as it happens.
pub(crate) async fn transcript(
    store: Arc<dyn Store>,
    mut from: Cursor,
    shutdown: CancellationToken,
) {
    let terminal = Terminal::stdout();
    let mut commits = store.commits();
    while !shutdown.is_cancelled() {
        match store.changes(from, CHANGES_MAX).await {
            Ok(changes) if !changes.is_empty() => {
                for change in changes {
                    from = change.cursor;
                    if terminal.print(&change.what).is_err() {
                        return;
                    }
                }
                continue;
            }
            Ok(_) => {}
            Err(error) => tracing::warn!(%error, "the transcript can't be read, trying again"),
        }

        tokio::select! {
            () = shutdown.cancelled() => return,
            changed = commits.changed() => if changed.is_err() { return },
            () = tokio::time::sleep(POLL_EVERY) => {}
        }
    }
}
