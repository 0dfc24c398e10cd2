//! Writes the words of a turn in a room: in the process that holds the room, or in a `mind`.

pub(super) mod cached_lines;
mod gossip;
mod prompt;

pub(super) use self::prompt::heard_line_filter;

use super::answer::Answerer;
use crate::talk::parts::TalkParts;
use parlor_model::AnswerState;
use parlor_model::talks::talk::{Privacy, RoomTurn, RoomTurnKind, Talk, TurnWords};
use parlor_ports::cache::Cache;
use parlor_ports::store::TalkStore;
use parlor_ports::{PortError, PortResult};
use parlor_services::completion::CompletionError;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::timeout;

/// A prompt that takes longer than this is waiting for a check or a summary. People then see who is about to speak, and can
/// stop them.
const PREPARING_UNSEEN_MAX: Duration = Duration::from_secs(1);

/// What the writer of a turn reports along the way.
pub(crate) enum TurnNews {
    /// The prompt is ready.
    Prompted {
        privacy: Privacy,
        is_scripted: bool,
    },
    /// The character begins to write.
    Begun,
    Piece(String),
}

/// The result of an attempt to write a turn.
pub(crate) enum TurnEnd {
    Said(TurnWords),
    /// The turn can never be taken, because a member or a line that it needs is gone, or it is gossip that is refused.
    Void,
    /// No text could be generated, and there will be no retry.
    Failed(AnswerState),
    /// It was stopped, or the turn has changed.
    Unwanted,
    /// The model can't answer yet.
    Delayed(PortError),
}

pub(crate) struct TurnWriter<'a> {
    pub(crate) parts: &'a TalkParts,
    pub(crate) answerer: &'a Answerer,
    /// Where the latest lines of a chat are looked for before the store is asked.
    pub(crate) cache: Option<&'a dyn Cache>,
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
            Err(CompletionError::NoWords { cause, .. })
                if cause.is_retryable() && turn.rewrites.is_none() =>
            {
                return Ok(TurnEnd::Delayed(cause));
            }
            Err(error) => {
                tracing::warn!(%error, room = %room.id, "no words found");
                return Ok(TurnEnd::Failed(match error {
                    CompletionError::NoWords { cause, .. } => cause.state(),
                    _ => AnswerState::Unavailable,
                }));
            }
        };

        // A line is better left as it is than rewritten by a fallback.
        if said.marks.fallback && turn.rewrites.is_some() {
            return Ok(TurnEnd::Failed(
                said.trouble.unwrap_or(AnswerState::Unavailable),
            ));
        }

        // A script's fallback line passes nothing on.
        let is_empty_gossip = turn.kind == RoomTurnKind::Gossip && said.marks.fallback;
        // A model takes its time, and the person may have refused gossip meanwhile.
        if is_empty_gossip || self.is_withheld(room, turn).await? {
            return Ok(TurnEnd::Void);
        }
        Ok(TurnEnd::Said(TurnWords {
            text: said.text,
            is_scripted,
            is_slow: false,
            privacy,
            trouble: said.trouble,
            verdict: said.verdict,
            marks: said.marks,
        }))
    }

    fn store(&self) -> &Arc<dyn TalkStore> {
        self.parts.store()
    }
}
