//! What a network may still store, and how many answers of a model it may still get, in a day.

use super::NetworkGate;
use crate::open_count::OpenPermit;
use crate::problem::Problem;
use axum::extract::FromRequestParts;
use axum::http::request::Parts;
use axum::http::{HeaderName, HeaderValue, StatusCode, header};
use parlor_services::talk::error::TalkError;
use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;
use uuid::Uuid;

/// The page leaves out what follows the comma.
pub(super) const HOW_TO_GET_MORE: &str = "sign in, or send an API key as 'Authorization: Bearer pk-..' (whoever runs \
                                          this server makes one with 'parlor key create')";
/// What each write counts as besides its text.
const BYTES_PER_WRITE: usize = 512;
/// What the lines of a conversation count as.
const CONVERSATION_BYTES: usize = 32 << 10;
/// How many event streams and connections of bots one network or account may have.
const STREAMS_OF_CALLER_MAX: usize = 200;
/// The names of the two daily counters.
const STORED: &str = "network-bytes";
const ANSWERS: &str = "network-answers";

/// What a caller has shown besides its address.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum CallerStanding {
    Key,
    Account(Uuid),
    /// Anybody can become a guest, so outside their own talks they count as nobody.
    Guest,
    Nobody,
}

/// A caller on another machine.
#[derive(Clone)]
pub(super) struct RemoteCaller {
    pub(super) gate: Arc<NetworkGate>,
    pub(super) network: Uuid,
    pub(super) standing: CallerStanding,
}

impl RemoteCaller {
    fn is_limited(&self) -> bool {
        matches!(
            self.standing,
            CallerStanding::Guest | CallerStanding::Nobody
        )
    }

    /// Fails if the disk is down to its reserve, or the network has stored its day's amount.
    pub(super) async fn check_space(&self) -> Result<(), Problem> {
        let limits = &self.gate.limits;
        let on_disk = limits.talk_parts.storage.admit_on_disk(0).await;
        on_disk.map_err(TalkError::from)?;
        if !self.is_limited() {
            return Ok(());
        }

        match limits.quota.add_for_day(self.network, STORED, 0).await {
            Some(stored) if stored.count >= limits.bytes_per_day => {
                let spent = format!("stored its {} MiB", limits.bytes_per_day >> 20);
                Err(spent_for_today(&spent, stored.ends_in))
            }
            _ => Ok(()),
        }
    }

    pub(super) async fn count_stored(&self, bytes: usize) {
        if self.is_limited() {
            let bytes = (BYTES_PER_WRITE + bytes) as u64;
            self.gate
                .limits
                .quota
                .add_for_day(self.network, STORED, bytes)
                .await;
        }
    }

    /// Counts answers of a model. Several are granted as a whole as long as one is left.
    async fn take_answers(&self, count: u64) -> Result<(), Problem> {
        let limits = &self.gate.limits;
        match limits.quota.add_for_day(self.network, ANSWERS, count).await {
            Some(taken) if taken.count - count >= limits.answers_per_day => {
                let spent = format!(
                    "had its {} answers of the language model",
                    limits.answers_per_day
                );
                Err(spent_for_today(&spent, taken.ends_in))
            }
            _ => Ok(()),
        }
    }
}

fn spent_for_today(spent: &str, ends_in: Duration) -> Problem {
    let seconds = ends_in.as_secs() + 1;
    let hours = seconds.div_ceil(3_600);
    let detail =
        format!("your network has {spent} for today: try again in {hours} h or {HOW_TO_GET_MORE}");
    Problem::new(StatusCode::TOO_MANY_REQUESTS, "network_limit", detail)
        .with_header(header::RETRY_AFTER, seconds.into())
        // The clients of OpenAI's API would otherwise retry.
        .with_header(HeaderName::from_static("x-should-retry"), HeaderValue::from_static("false"))
}

/// The limits of a request's sender. It admits everything for a caller on the server's own machine.
#[derive(Clone, Default)]
pub(crate) struct NetworkAllowance(Option<RemoteCaller>);

impl NetworkAllowance {
    pub(crate) fn of_request(parts: &Parts) -> Self {
        Self(parts.extensions.get().cloned())
    }

    /// True if the caller is on another machine, and has sent a valid API key.
    pub(crate) fn has_key(&self) -> bool {
        self.0
            .as_ref()
            .is_some_and(|caller| caller.standing == CallerStanding::Key)
    }

    /// True if the caller's answers are counted, so that it is worth finding out whether a model gives them.
    pub(crate) fn is_limited(&self) -> bool {
        self.0.as_ref().is_some_and(RemoteCaller::is_limited)
    }

    /// Counts a frame on an open connection as a request.
    pub(crate) async fn count_frame(&self) -> Result<(), Problem> {
        match self.0.as_ref().filter(|caller| caller.is_limited()) {
            Some(caller) => caller.gate.count_request(caller.network).await,
            None => Ok(()),
        }
    }

    /// Admits a write to which a model gives this many answers.
    pub(crate) async fn admit_write(&self, answers: u64) -> Result<(), Problem> {
        let Some(caller) = &self.0 else {
            return Ok(());
        };
        caller.check_space().await?;
        if answers > 0 && caller.is_limited() {
            caller.take_answers(answers).await?;
        }
        Ok(())
    }

    pub(crate) async fn count_stored(&self, bytes: usize) {
        if let Some(caller) = &self.0 {
            caller.count_stored(bytes).await;
        }
    }

    /// Admits a conversation, or a journey, in which a model says this many lines.
    pub(crate) async fn admit_conversation(&self, answers: u64) -> Result<(), Problem> {
        self.admit_write(answers).await?;
        self.count_stored(CONVERSATION_BYTES).await;
        Ok(())
    }

    /// Admits an answer of a model that is not stored, and that no key or account pays for.
    pub(crate) async fn admit_unpaid_answer(&self) -> Result<(), Problem> {
        match &self.0 {
            Some(caller) => caller.take_answers(1).await,
            None => Ok(()),
        }
    }

    /// Counts a stream that stays open until the permit is dropped. A program with a key needs none.
    pub(crate) fn open_stream(&self) -> Result<Option<OpenPermit>, Problem> {
        let Some(caller) = &self.0 else {
            return Ok(None);
        };
        let holder = match caller.standing {
            CallerStanding::Key => return Ok(None),
            CallerStanding::Account(account) => account,
            CallerStanding::Guest | CallerStanding::Nobody => caller.network,
        };

        let permit = caller.gate.streams.open(holder, STREAMS_OF_CALLER_MAX);
        permit.map(Some).ok_or_else(|| {
            let detail = format!("at most {STREAMS_OF_CALLER_MAX} streams may be open from one network: close some or {HOW_TO_GET_MORE}");
            Problem::new(StatusCode::TOO_MANY_REQUESTS, "too_fast", detail)
                .with_header(header::RETRY_AFTER, HeaderValue::from_static("10"))
        })
    }
}

impl<S: Send + Sync> FromRequestParts<S> for NetworkAllowance {
    type Rejection = Infallible;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<Self, Infallible> {
        Ok(Self::of_request(parts))
    }
}
