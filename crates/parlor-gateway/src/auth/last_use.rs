//! Records when people use their talks and notebooks, so that retention keeps what is in use.
//!
//! Every request to a talk's routes counts, and so does opening or closing its WebSocket.

use super::Auth;
use axum::extract::{MatchedPath, Request, State};
use axum::http::Method;
use axum::middleware::Next;
use axum::response::Response;
use parking_lot::Mutex;
use parlor_model::ConversationId;
use parlor_ports::retention::UsedThing;
use std::collections::HashMap;
use std::time::{Duration, Instant};
use uuid::Uuid;

/// A person's further uses of the same thing are not written for this long.
const RECORD_EVERY: Duration = Duration::from_secs(60);
const REMEMBERED_MAX: usize = 20_000;
const TALK_ROUTES: [&str; 2] = ["/me/sessions/{id}", "/me/rooms/{id}"];

/// The uses that this process has recorded lately.
#[derive(Default)]
pub(super) struct RecentUses(Mutex<HashMap<(Uuid, UsedThing), Instant>>);

impl RecentUses {
    /// Remembers a use, and returns whether it has to be written.
    fn is_due(&self, account: Uuid, thing: &UsedThing) -> bool {
        let mut recent = self.0.lock();
        let key = (account, thing.clone());
        if recent
            .get(&key)
            .is_some_and(|at| at.elapsed() < RECORD_EVERY)
        {
            return false;
        }
        if recent.len() >= REMEMBERED_MAX {
            recent.clear();
        }
        recent.insert(key, Instant::now());
        true
    }
}

impl Auth {
    /// Records a use in the background, so that a request which only reads never waits for a write.
    pub fn record_use(&self, account: Uuid, thing: UsedThing) {
        if self.recent_uses.is_due(account, &thing) {
            let auth = self.clone();
            tokio::spawn(async move { write(&auth, account, &thing).await });
        }
    }
}

async fn write(auth: &Auth, account: Uuid, thing: &UsedThing) {
    // An outage of the store is logged elsewhere.
    if let Err(error) = auth
        .store
        .record_use(account, thing, auth.clock.now())
        .await
    {
        tracing::debug!(%error, "a use was not recorded");
    }
}

/// Middleware that records a request to a talk as a use by its sender. The store ignores it if the talk is not theirs.
pub(crate) async fn record_request(
    State(auth): State<Auth>,
    route: MatchedPath,
    request: Request,
    next: Next,
) -> Response {
    let (parts, body) = request.into_parts();
    if let Some(talk) = talk_in(route.as_str(), parts.uri.path())
        && let Ok(Some(person)) = auth.person_of(&parts.method, &parts.headers).await
    {
        let thing = UsedThing::Talk(talk);
        if parts.method == Method::DELETE {
            // Write it first: after the deletion, the store can't tell in which world the person was active.
            write(&auth, person.account.0, &thing).await;
        } else {
            auth.record_use(person.account.0, thing);
        }
    }
    next.run(Request::from_parts(parts, body)).await
}

fn talk_in(route: &str, path: &str) -> Option<ConversationId> {
    TALK_ROUTES.iter().find(|start| route.starts_with(*start))?;
    path.split('/').nth(3)?.parse().ok()
}
