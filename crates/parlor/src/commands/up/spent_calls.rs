//! Says in the terminal when a world has spent the day's calls for its own life.

use parlor_console::output::say;
use parlor_gateway::usage::own_life_spent_until;
use parlor_server::process::wiring::ServerParts;
use std::collections::HashMap;
use std::time::Duration;
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;

/// The store is asked, because the calls may be spent in other processes.
const POLL_EVERY: Duration = Duration::from_secs(2);

/// Prints one line for each world and day, until the server stops.
pub(super) fn announce(
    parts: &ServerParts,
    shutdown: CancellationToken,
) -> impl Future<Output = ()> + use<> {
    let runner = parts.runner.clone();
    let models = parts.models.clone();
    async move {
        let mut announced_until = HashMap::new();
        while shutdown
            .run_until_cancelled(sleep(POLL_EVERY))
            .await
            .is_some()
        {
            let limits = models.current().daily_limits;
            for world in runner
                .worlds()
                .all()
                .iter()
                .filter(|world| !world.has_chat())
            {
                let now = runner.clock().now();
                // If the store doesn't answer, the next round asks again.
                let spent = own_life_spent_until(&**runner.store(), world, limits, now).await;
                let Ok(Some(until)) = spent else { continue };

                let previous = announced_until.insert(world.name.clone(), until);
                if previous != Some(until) {
                    let minutes = (until - now).num_minutes();
                    // The terminal may have been closed.
                    let _ = say(&format!(
                        "{}: today's calls to the model for its own life are spent. They return at midnight UTC, in {} h {} min. \
                         `parlor usage` shows the limits.",
                        world.name,
                        minutes / 60,
                        minutes % 60
                    ));
                }
            }
        }
    }
}
