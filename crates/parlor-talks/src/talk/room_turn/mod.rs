//! Writes the words of a turn in a room: in the process that holds the room, or in a `mind`.

mod gossip;
mod prompt;

pub(super) use self::prompt::heard_line_filter;

use super::answer::Answerer;
use crate::talk::parts::TalkParts;
use parlor_model::talks::talk::{RoomTurn, RoomTurnKind, Talk};
use parlor_ports::PortResult;
use parlor_ports::store::TalkStore;
use parlor_services::completion::CompletionError;
use parlor_services::talk::turn::{TurnEnd, TurnNews, TurnWords};
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::{sleep, timeout};

/// Retry delays of a turn: for an unavailable store or a paused world, and for a model that gives no delay of its
/// own.
pub(crate) const AGAIN_AFTER: Duration = Duration::from_secs(1);
const MODEL_AGAIN_AFTER: Duration = Duration::from_secs(10);

/// A prompt that takes longer than this is waiting for a check or a summary. People then see who is about to speak, and can
/// stop them.
const PREPARING_UNSEEN_MAX: Duration = Duration::from_secs(1);

pub(crate) struct TurnWriter<'a> {
    pub(crate) parts: &'a TalkParts,
    pub(crate) answerer: &'a Answerer,
}

impl TurnWriter<'_> {
    /// Makes one attempt, and reports its progress through `tell`. The model's call is cancelled as soon as the future
    /// `unwanted` completes.
    pub(crate) async fn write<Telling: Future<Output = ()>>(
        &self,
        room: &Talk,
        turn: &RoomTurn,
        tell: impl Fn(TurnNews) -> Telling,
        unwanted: impl Future<Output = ()>,
    ) -> PortResult<TurnEnd> {
        let mut unwanted = pin!(unwanted);
        let mut preparing = pin!(self.prepare(room, turn));
        // The audience is told that the turn has begun only once the prompt is ready, unless preparing it takes long.
        let prepared = match timeout(PREPARING_UNSEEN_MAX, &mut preparing).await {
            // The prompt was ready in time.
            Ok(prepared) => prepared,
            Err(_) => {
                tell(TurnNews::Begun).await;
                tokio::select! {
                    prepared = preparing => prepared,
                    () = &mut unwanted => return Ok(TurnEnd::Unwanted),
                }
            }
        };
        let Some((prepared, privacy)) = prepared? else {
            return Ok(TurnEnd::Void);
        };

        let is_scripted = prepared.model().is_none();
        tell(TurnNews::Prompted {
            privacy,
            is_scripted,
        })
        .await;
        tell(TurnNews::Begun).await;

        let said = tokio::select! {
            biased;
            () = unwanted => return Ok(TurnEnd::Unwanted),
            said = prepared.write(|text| tell(TurnNews::Piece(text))) => said,
        };
        let said = match said {
            Ok(said) => said,
            Err(CompletionError::NoWords { cause, .. }) if cause.is_retryable() => {
                tell(TurnNews::Delayed(cause.state())).await;
                let wait = cause.retry_after().unwrap_or(MODEL_AGAIN_AFTER);
                sleep(wait.clamp(AGAIN_AFTER, MODEL_AGAIN_AFTER)).await;
                return Ok(TurnEnd::Again);
            }
            Err(error) => {
                tracing::warn!(%error, room = %room.id, "no words found");
                return Ok(TurnEnd::Failed);
            }
        };

        // A script's fallback line passes nothing on.
        let is_empty_gossip = turn.kind == RoomTurnKind::Gossip && said.marks.fallback;
        // A model takes its time, and the person may have refused gossip meanwhile.
        if is_empty_gossip || self.is_withheld(room, turn).await? {
            return Ok(TurnEnd::Void);
        }
        Ok(TurnEnd::Said(TurnWords {
            text: said.text,
            is_scripted,
            trouble: said.trouble,
            verdict: said.verdict,
            marks: said.marks,
        }))
    }

    fn store(&self) -> &Arc<dyn TalkStore> {
        self.parts.store()
    }
}
