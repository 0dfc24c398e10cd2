//! Begins and ends people's connections to a talk.

use crate::rooms::local::LocalRoom;
use crate::rooms::source::{update_for, writing_notice};
use crate::rooms::{RoomHost, RoomService, room_full_error, rules_for};
use crate::talk::guests;
use crate::talk::hub::{ConnectionPermit, NewListener};
use parlor_engine::rooms::RoomRules;
use parlor_model::ConversationId;
use parlor_model::talks::talk::{ChatMark, Talk};
use parlor_services::rooms::LastLine;
use parlor_services::talk::connection::{TalkConnection, TalkSlot};
use parlor_services::talk::error::{TalkError, TalkResult};
use parlor_services::talk::visitor::Visitor;
use parlor_workers::step::root_span::RootSpan;
use std::sync::Arc;

/// A person who wants to connect to a talk.
pub(crate) struct Arrival<'a> {
    pub(crate) visitor: &'a Visitor,
    pub(crate) after: Option<LastLine>,
    /// True if lines are also to be sent as they are generated.
    pub(crate) wants_pieces: bool,
    /// See [`TalkSlot::only_chat`].
    pub(crate) only_chat: bool,
}

impl RoomService {
    pub(crate) async fn connect(
        &self,
        id: ConversationId,
        arrival: Arrival<'_>,
    ) -> TalkResult<TalkConnection> {
        let host = &self.0;
        let permit = host.admit_connection(arrival.visitor)?;

        host.connect(&host.local_room(id).await?, permit, arrival)
            .await
    }

    /// Stores a new chat, and connects its owner. A refusal leaves no chat behind.
    pub(crate) async fn begin_chat(
        &self,
        chat: Talk,
        arrival: Arrival<'_>,
    ) -> TalkResult<TalkConnection> {
        let host = &self.0;
        let permit = host.admit_connection(arrival.visitor)?;

        host.check_goes_on(&chat)?;
        if arrival.visitor.is_guest() {
            // Beginning a chat costs a guest no line.
            let spending = None;
            guests::admit(&host.parts, chat.owner, &chat.world, spending).await?;
        }

        let span = RootSpan::begin(&host.runner);
        let members: Vec<_> = chat.members.iter().collect();
        if !host.store().commit_room(&chat, &members, &[]).await? {
            return Err(TalkError::NoAccount);
        }
        span.started("start session", &chat.world, chat.id.0, &[]);

        host.connect(&host.local_room(chat.id).await?, permit, arrival)
            .await
    }

    /// A talk as this process knows it, which it does while somebody is connected to it here.
    pub(crate) fn held(&self, id: ConversationId) -> Option<Arc<Talk>> {
        self.0.held_room(id)?.room().ok()
    }

    /// Confirms, after `TalkUpdate::Withheld`, that a connection is still open and that all that its client has sent
    /// is handled. Its person joins the audience of the lines that they would have heard, and is sent them.
    pub(crate) async fn confirm(&self, slot: TalkSlot) -> TalkResult<()> {
        self.0.confirm(slot).await
    }

    /// Ends a connection. With the last one, a person leaves a table, and a chat is closed. If `may_return`, another
    /// connection may soon follow, as that of the next request does, so a chat stays active until its lease ends.
    pub(crate) async fn leave(&self, slot: TalkSlot, may_return: bool) {
        let host = &self.0;
        let local = host.held_room(slot.talk);

        // If the other holders are unknown, a chat ends with its lease.
        if host.hub.leave(slot)
            && host.cache.release(&host.here, slot.talk).await == Ok(0)
            && !may_return
            && let Err(error) = host
                .store()
                .close_chat(slot.talk, host.parts.clock().now())
                .await
        {
            tracing::debug!(%error, "a session could not be closed; its lease ends it");
        }

        // At shutdown the person stays listed as connected, so they miss nothing until they reach the next server.
        let Some(local) = local.filter(|_| !host.shutdown.is_cancelled()) else {
            return;
        };

        let locked = local.lock(host).await;
        if let Err(error) = Box::pin(locked.update(|room| host.note_connections(room))).await {
            tracing::debug!(%error, room = %slot.talk, "a disconnect can't be recorded yet");
        }
        host.start_speaking(&local);
    }
}

impl RoomHost {
    fn admit_connection(&self, visitor: &Visitor) -> TalkResult<ConnectionPermit> {
        let limits = self.options.connection_limits();

        self.hub.connections.admit(visitor.account, limits)
    }

    async fn connect(
        self: &Arc<Self>,
        local: &Arc<LocalRoom>,
        permit: ConnectionPermit,
        arrival: Arrival<'_>,
    ) -> TalkResult<TalkConnection> {
        let visitor = arrival.visitor;
        let account = visitor.account;

        let locked = local.lock(self).await;
        locked.refresh().await?;
        self.tell_shared_story(local, &locked).await?;

        let room = local.room()?;
        let seat = room
            .seat_of(account)
            .filter(|_| !arrival.only_chat || room.is_chat())
            .ok_or(TalkError::UnknownRoom)?;
        let runtime = self.runtime_for(&room)?;
        let rules = rules_for(&runtime, &room)?;

        // The person appears under the name of their persona, if they play one and it still exists.
        let persona_id = room.persona_of(account);
        let persona = match persona_id {
            Some(id) => self.store().persona(account, id).await?,
            None => None,
        };
        let name = persona
            .as_ref()
            .map(|persona| persona.name.as_str())
            .or(visitor.name.as_deref());

        let missed = self.missed_lines(local, seat, arrival.after).await?;
        let now = self.parts.clock().now();
        if room.is_chat() {
            let until = self.options.session_lease.until(now);
            self.store()
                .lease_chats(&[room.id], Some(now), until)
                .await?;
        }
        let dead_hosts = self.dead_hosts(std::slice::from_ref(&room)).await?;

        // Begin to listen before the room is changed, so that the person receives the updates which that causes.
        let slot = TalkSlot {
            talk: room.id,
            account,
            seat,
            is_guest: visitor.is_guest(),
            only_chat: arrival.only_chat,
            number: permit.number,
        };
        let updates = self.hub.listen(NewListener {
            permit,
            slot,
            known_through: room.state.lines,
            wants_pieces: arrival.wants_pieces,
        });
        if let Some(turn) = room.chat.as_ref().and(room.next_turn()) {
            let writing = update_for(&room, writing_notice(turn));
            self.hub
                .with(room.id, |listeners| listeners.tell_one(slot, writing));
        }
        self.register_as_holder(&[room.id]).await;

        // Seat the person, and record that this process holds their connection.
        let connected = locked
            .change(|room| {
                room.seat_of(account).ok_or(TalkError::UnknownRoom)?;

                let is_persona_deleted =
                    persona.is_none() && room.persona_of(account) == persona_id;
                if is_persona_deleted {
                    room.choose_persona(seat, None);
                }
                rules
                    .seat_person(room, account, name)
                    .map_err(room_full_error)?;

                if !room.is_chat() {
                    RoomRules::connect(room, seat, self.id, now);
                    self.note_hosts(room, &dead_hosts);
                }
                self.take_over_turns(room, |turn| turn.asker == seat);

                Ok(None)
            })
            .await;

        // If that fails, the listener must not stay in the hub.
        let mut room = connected.and_then(|_| local.room()).inspect_err(|_| {
            self.hub.leave(slot);
        })?;
        self.start_speaking(local);

        // The lease has reopened a chat without a new revision.
        if matches!(
            room.chat.as_deref(),
            Some(ChatMark {
                ended_at: Some(_),
                ..
            })
        ) {
            let reopened = Arc::make_mut(&mut room);
            reopened.updated_at = reopened.updated_at.max(now);
            reopened
                .chat
                .iter_mut()
                .for_each(|chat| chat.ended_at = None);
        }

        Ok(TalkConnection {
            slot,
            room,
            missed,
            updates,
        })
    }
}
