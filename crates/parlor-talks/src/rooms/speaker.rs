//! Sees to the turns that this process is the host of: it takes them one after the other, or requests them from `mind`.

use super::RoomHost;
use super::attempt::Attempt;
use super::local::LocalRoom;
use parlor_model::talks::talk::{ON_THE_BUS, RoomTurn, Talk};
use parlor_model::{ConversationId, Slug};
use parlor_ports::PortResult;
use parlor_services::talk::error::TalkError;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::{sleep, timeout};
use uuid::Uuid;

/// Retry delays of a turn: for an unavailable store or a paused world, and for a model that gives no delay of its own.
const AGAIN_AFTER: Duration = Duration::from_secs(1);
const MODEL_AGAIN_AFTER: Duration = Duration::from_secs(10);
/// How often the store is searched for turns that nobody takes.
const RESUME_EVERY: Duration = Duration::from_secs(1);

impl RoomHost {
    /// Makes sure that a task sees to the turns that are assigned to this process.
    pub(crate) fn start_speaking(self: &Arc<Self>, local: &Arc<LocalRoom>) {
        if self.next_own_turn(local).is_none() {
            return;
        }
        let Ok(speaking) = local.speaking.clone().try_lock_owned() else {
            return;
        };

        let host = self.clone();
        let local = local.clone();
        tokio::spawn(async move {
            let turns = Box::pin(host.take_turns(&local));
            if host.shutdown.run_until_cancelled(turns).await.is_some() {
                drop(speaking);
                // A turn may have been added since the last check.
                host.start_speaking(&local);
            }
        });
    }

    /// The room's next turn that is not on the bus, if it is assigned to this process and its world is not closed.
    fn next_own_turn(&self, local: &LocalRoom) -> Option<RoomTurn> {
        let room = local.room().ok()?;
        let turn = room.turns_due().find(|turn| turn.host != ON_THE_BUS)?;
        let is_own = turn.host == self.id
            && !matches!(
                self.runtime_for(&room),
                Err(TalkError::TalkInClosedWorld { .. })
            );

        is_own.then(|| turn.clone())
    }

    async fn take_turns(&self, local: &LocalRoom) {
        while let Some(turn) = self.next_own_turn(local) {
            let mut changes = local.changes();

            match self.take_turn(local, &turn).await {
                Ok(Duration::ZERO) => {}
                // Wake up early if the room changes, because somebody may speak meanwhile.
                Ok(wait) => drop(timeout(wait, changes.changed()).await),
                Err(error) => {
                    tracing::warn!(%error, room = %local.id, "a character's turn can't be taken yet");
                    sleep(AGAIN_AFTER).await;
                }
            }
        }
    }

    /// Takes a turn or requests it. Returns how long to wait before the next, which may be the same one.
    async fn take_turn(&self, local: &LocalRoom, turn: &RoomTurn) -> Result<Duration, TalkError> {
        let room = local.room()?;

        if self.is_on_bus(&room) {
            // A commit requests a turn that is due. If it can't, that is because the speaker has left the world.
            local.lock(self).await.update(|_| ()).await?;
            if local.room()?.revision == room.revision {
                self.drop_turn(local, turn).await?;
            }
            return Ok(Duration::ZERO);
        }

        if let Ok(wait) = (turn.due_at - self.parts.clock().now()).to_std()
            && !wait.is_zero()
        {
            return Ok(wait);
        }
        if self.is_paused(&room.world).await? {
            return Ok(AGAIN_AFTER / 4);
        }

        Ok(match self.attempt(local, turn).await? {
            Attempt::Said(words) => {
                self.settle(local, turn, &words).await?;
                Duration::ZERO
            }
            Attempt::Ended => Duration::ZERO,
            Attempt::Delayed(cause) => cause
                .retry_after()
                .unwrap_or(MODEL_AGAIN_AFTER)
                .clamp(AGAIN_AFTER, MODEL_AGAIN_AFTER),
        })
    }

    /// True if `mind` takes this talk's turns.
    pub(super) fn is_on_bus(&self, room: &Talk) -> bool {
        let world = self.parts.worlds().get(&room.world);

        world.is_some_and(|world| world.has_chat_inboxes())
    }

    /// Gives this process the turns that `is_meant` selects, except for those that `mind` has.
    pub(super) fn take_over_turns(&self, room: &mut Talk, is_meant: impl Fn(&RoomTurn) -> bool) {
        let is_on_bus = self.is_on_bus(room);

        for turn in &mut room.state.turns {
            if is_meant(turn) && !(is_on_bus && turn.host == ON_THE_BUS) {
                turn.host = self.id;
            }
        }
    }

    pub(super) async fn keep_resuming(self: &Arc<Self>) {
        let mut without_mind = Vec::new();

        loop {
            let recalled = self.recall_turns(&mut without_mind).await;
            if let Err(error) = recalled.and(self.resume_turns().await) {
                tracing::warn!(%error, "turns that nobody takes can't be looked for yet");
            }
            sleep(RESUME_EVERY).await;
        }
    }

    /// Takes back the turns that were requested from `mind` in a world that has since been closed or lost its inboxes.
    /// `known` has the worlds without `mind` for which that has been done.
    async fn recall_turns(self: &Arc<Self>, known: &mut Vec<Slug>) -> PortResult<()> {
        let mut worlds = self.parts.worlds().with_placeholders();
        worlds.retain(|world| !world.has_chat_inboxes());
        let names: Vec<_> = worlds.iter().map(|world| world.name.clone()).collect();

        let mut new_names = names.clone();
        new_names.retain(|name| !known.contains(name));
        if !new_names.is_empty() {
            for id in self.store().rooms_waiting_for_mind(&new_names).await? {
                self.take_up(id, ON_THE_BUS).await?;
            }
        }

        *known = names;
        Ok(())
    }

    /// Takes up the turns of processes that are gone, and this process's own whose world was closed.
    async fn resume_turns(self: &Arc<Self>) -> PortResult<()> {
        let worlds = self.parts.worlds().with_placeholders();
        let worlds: Vec<_> = worlds.iter().map(|world| world.name.clone()).collect();

        // No other server can be alive on a store that isn't shared.
        let now = self.parts.clock().now();
        let expired_before = if self.store().is_shared() {
            self.parts
                .process
                .contact
                .expired_before(self.options.room_lease, now)
        } else {
            self.options.room_lease.until(now) + chrono::TimeDelta::days(1)
        };

        for (id, gone) in self
            .store()
            .rooms_with_turns(&worlds, self.id, expired_before)
            .await?
        {
            self.take_up(id, gone).await?;
        }

        Ok(())
    }

    /// Sees to the turns of a room that `host` has. Only a failure of the store is an error.
    async fn take_up(self: &Arc<Self>, id: ConversationId, host: Uuid) -> PortResult<()> {
        let taken = if host == self.id {
            self.local_room(id)
                .await
                .map(|local| self.start_speaking(&local))
        } else {
            let taking_over = self.change_afresh(id, |room| {
                self.take_over_turns(room, |turn| turn.host == host || host.is_nil());
                Ok(())
            });
            taking_over.await.map(drop)
        };

        match taken {
            Err(TalkError::Port(error)) => Err(error),
            _ => Ok(()),
        }
    }
}
