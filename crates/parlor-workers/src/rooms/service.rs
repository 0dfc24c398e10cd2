//! Handles people's requests about rooms.

use super::local::LocalRoom;
use super::new_room::{join_in, take_over};
use super::{RoomHost, RoomService, full, impossible, rules};
use crate::memory::{withheld_reasons, withhold};
use crate::talk::commands::busy;
use crate::talk::guests;
use crate::talk::hub::{MISSED_MAX, NewListener};
use crate::talk::prompt_view::PromptViewer;
use crate::talk::stretch::{self, IncomingLine};
use crate::talk::{help, typed};
use async_trait::async_trait;
use parlor_engine::rooms::{PersonLine, RoomRules};
use parlor_model::hex::hex;
use parlor_model::past_talks::TakenBack;
use parlor_model::plot::{CastCircle, LinePlot};
use parlor_model::room::{
    MemberStanding, NamedRoomLine, Room, RoomCharacter, RoomLine, RoomMember, SeatNumber,
};
use parlor_model::transcript::TranscriptSpeaker;
use parlor_model::withheld::WithheldReason;
use parlor_model::{ConversationId, Name, SessionLine};
use parlor_ports::chat::{ChatError, Visitor};
use parlor_ports::memories::Acquaintance;
use parlor_ports::notebook::{NotebookEntry, NotebookQuery};
use parlor_ports::room_store::{PIECE_LINES, RoomCommit, RoomLineFilter};
use parlor_ports::rooms::{
    LastLine, NewRoom, ROOMS_LISTED_MAX, ROOMS_PER_PERSON_MAX, RoomApi, RoomCommand, RoomError,
    SentRoomLine,
};
use parlor_ports::talk::command::{TalkCommand, TalkOutcome};
use parlor_ports::talk::connection::{MissedLines, TalkConnection, TalkSlot};
use parlor_ports::talk::prompt_view::{PromptRequest, PromptView};
use sha2::{Digest, Sha256};
use std::sync::Arc;
use uuid::Uuid;
use uuid::fmt::Simple;

#[async_trait]
impl RoomApi for RoomService {
    async fn create(
        &self,
        owner: &Visitor,
        new: NewRoom,
    ) -> Result<(Arc<Room>, String), RoomError> {
        let host = &self.0;
        let (mut room, seats) = host.new_room(owner, &new).await?;
        let code = host.invitation_to(room.id);
        room.state.invitation = Some(digest(&code));

        let lines = new
            .joined
            .map_or_else(Vec::new, |talk| join_in(&mut room, &seats, talk));
        let members: Vec<_> = room.members.iter().collect();
        host.store().commit_room(&room, &members, &lines).await?;
        Ok((Arc::new(room), code))
    }

    async fn import(
        &self,
        owner: &Visitor,
        new: NewRoom,
        lines: Vec<(TranscriptSpeaker, SessionLine)>,
    ) -> Result<Room, RoomError> {
        let (mut room, seats) = self.0.new_room(owner, &new).await?;
        let lines = take_over(&mut room, &seats, lines)?;
        let commit = RoomCommit {
            room: room.clone(),
            lines,
        };
        let is_stored = self.0.store().import_room(commit).await?;
        is_stored.then_some(room).ok_or_else(busy)
    }

    async fn notebook(
        &self,
        of: &Acquaintance,
        query: NotebookQuery,
    ) -> Result<Vec<NotebookEntry>, RoomError> {
        let Some(world) = self.0.runner.worlds().get(&of.world) else {
            return Ok(Vec::new());
        };
        Ok(self.0.answerer.memory().notebook(world, of, query).await?)
    }

    async fn prompt_view(
        &self,
        person: &Visitor,
        request: PromptRequest,
    ) -> Result<PromptView, RoomError> {
        let viewer = PromptViewer {
            runner: &self.0.runner,
            answerer: &self.0.answerer,
            person,
        };
        viewer.view(request).await
    }

    async fn withhold_answers(
        &self,
        of: &Acquaintance,
        taken_back: TakenBack,
        said_in: Option<&Room>,
    ) -> Result<(), RoomError> {
        Ok(withhold(&self.0.runner, of, taken_back, said_in).await?)
    }

    async fn withheld_reasons(
        &self,
        talk: &Room,
        reader: Uuid,
        lines: &[NamedRoomLine],
    ) -> Result<Vec<Option<WithheldReason>>, RoomError> {
        Ok(withheld_reasons(&self.0.runner, talk, reader, lines).await?)
    }

    async fn make_of_chat(
        &self,
        owner: &Visitor,
        chat: ConversationId,
        newcomer: Option<(RoomCharacter, Name)>,
    ) -> Result<Arc<Room>, RoomError> {
        self.0.make_of_chat(owner, chat, newcomer).await
    }

    async fn invite(
        &self,
        owner: Uuid,
        room: ConversationId,
    ) -> Result<(Arc<Room>, String), RoomError> {
        let code = self.0.invitation_to(room);
        let changed = self.0.change_afresh(room, |room| {
            check_owner(room, owner)?;
            room.state.invitation = Some(digest(&code));
            for member in &mut room.members {
                if member.standing == MemberStanding::Removed {
                    member.standing = MemberStanding::Outside;
                }
            }
            Ok(())
        });
        Ok((changed.await?, code))
    }

    async fn invited_to(&self, invitation: &str) -> Result<Room, RoomError> {
        let code = code_of(invitation);
        let room = self.0.store().room(room_of(code)?).await?;
        let room = room.filter(|room| room.invitation() == Some(digest(code).as_str()));
        room.ok_or(RoomError::UnknownInvitation)
    }

    async fn accept(&self, visitor: &Visitor, invitation: &str) -> Result<Arc<Room>, RoomError> {
        let host = &self.0;
        let account = visitor.account;
        let code = code_of(invitation);
        let has_space = host.may_have_another_room(account).await;
        let id = room_of(code)?;

        if visitor.is_guest()
            && let Some(room) = host.store().room(id).await?
            && room.invitation() == Some(digest(code).as_str())
        {
            guests::admit(&host.runner, account, &room.world, None).await?;
        }

        let seated = host.change_afresh(id, |room| {
            if room.seat_of(account).is_some() {
                return Ok(());
            }
            if room.invitation() != Some(digest(code).as_str()) {
                return Err(RoomError::UnknownInvitation);
            }
            has_space.clone()?;
            let runtime = host.runtime(&room.world)?;
            // Somebody who had left comes back as themselves.
            if let Some(seat) = room.person(account).map(|member| member.seat) {
                room.choose_persona(seat, None);
            }
            let seat = rules(&runtime)?.seat_person(room, account, visitor.name.as_deref());
            seat.map(drop).map_err(full)
        });
        seated.await.map_err(|error| match error {
            RoomError::UnknownRoom => RoomError::UnknownInvitation,
            other => other,
        })
    }

    async fn command(
        &self,
        account: Uuid,
        room: ConversationId,
        command: RoomCommand,
    ) -> Result<Arc<Room>, RoomError> {
        self.0.quota.take(account).await?;
        self.0
            .change_afresh(room, |room| self.0.carry_out(room, account, &command))
            .await
    }

    async fn talk_command(
        &self,
        visitor: &Visitor,
        room: ConversationId,
        id: Uuid,
        command: TalkCommand,
    ) -> Result<TalkOutcome, RoomError> {
        self.0.run_command(visitor, room, id, command).await
    }

    async fn delete(&self, owner: Uuid, room: ConversationId) -> Result<(), RoomError> {
        let local = self.0.local_room(room).await?;
        let locked = local.lock().await;
        check_owner(&*local.room()?, owner)?;
        self.0.store().delete_room(room).await?;
        Ok(locked.refresh().await?)
    }

    async fn connect(
        &self,
        visitor: &Visitor,
        id: ConversationId,
        after: Option<LastLine>,
        pieces: bool,
    ) -> Result<TalkConnection, RoomError> {
        let host = &self.0;
        let account = visitor.account;
        let limits = host.options.connection_limits();
        let permit = host.hub.connections.admit(account, limits)?;

        let local = host.local_room(id).await?;
        let locked = local.lock().await;
        locked.refresh().await?;
        host.tell_story(&local, &locked).await?;

        let room = local.room()?;
        let seat = room.seat_of(account).ok_or(RoomError::UnknownRoom)?;
        let runtime = host.runtime(&room.world)?;
        let rules = rules(&runtime)?;

        let chosen = room.persona_of(account);
        let persona = match chosen {
            Some(id) => host.store().persona(account, id).await?,
            None => None,
        };
        let name = persona.as_ref().map(|persona| persona.name.as_str());
        let name = name.or(visitor.name.as_deref());

        let missed = host.missed(&local, seat, after).await?;
        let known_through = room.state.lines;
        let dead = host.dead_hosts(&[room]).await?;

        let slot = TalkSlot {
            talk: id,
            account,
            seat,
            is_guest: visitor.is_guest(),
            number: permit.number,
        };
        let updates = locked.listen(NewListener {
            permit,
            seat,
            known_through,
            wants_pieces: pieces,
        });

        let connecting = locked.change(|room| {
            room.seat_of(account).ok_or(RoomError::UnknownRoom)?;
            let is_deleted = persona.is_none() && room.persona_of(account) == chosen;
            if is_deleted {
                room.choose_persona(seat, None);
            }
            rules.seat_person(room, account, name).map_err(full)?;
            RoomRules::connect(room, seat, host.id, host.runner.clock().now());
            host.note_hosts(&local, room, &dead);
            for turn in &mut room.state.turns {
                if turn.asker == seat {
                    turn.host = host.id;
                }
            }
            Ok(None)
        });
        let room = connecting
            .await
            .and_then(|_| local.room())
            .inspect_err(|_| {
                host.hub.leave(slot);
            })?;

        host.speak_in(&local);
        Ok(TalkConnection {
            slot,
            room,
            missed,
            updates,
        })
    }

    async fn say(
        &self,
        slot: TalkSlot,
        line: SentRoomLine,
    ) -> Result<Option<NamedRoomLine>, RoomError> {
        let host = &self.0;
        host.quota.take(slot.account).await?;
        let local = host.local_room(slot.talk).await?;
        let runtime = host.runtime(&local.room()?.world)?;
        let plot = runtime.engine.world().plot.allowing(line.actions.clone());
        let plot = plot.map_err(impossible)?;

        if slot.is_guest {
            let world = &runtime.engine.world().name;
            let spending = guests::line(slot.talk, line.id);
            guests::admit(&host.runner, slot.account, world, Some(spending)).await?;
        }

        let rules = rules(&runtime)?;
        let world = runtime.engine.world();
        let room = local.room()?;
        let incoming = IncomingLine {
            account: slot.account,
            talk: slot.talk,
            id: line.id,
            text: &line.text,
            cast: &room.cast(world),
            is_story: room.state.options.is_story,
        };
        let marked = stretch::mark(&host.runner, world, incoming).await?;

        let retold = host
            .answerer
            .retold_to_people(world, &room, slot.account, &line.text);
        let retold = Box::pin(retold).await?;

        let locked = local.lock().await;
        let mut newest = None;
        let say = locked.change(|room| {
            let seat = room.seat_of(slot.account).ok_or(RoomError::UnknownRoom)?;
            if rules.is_deserted(room) {
                return Err(ChatError::CharacterLeft.into());
            }

            let to = addressed_seats(rules, room, seat, &line.to)?;
            local.note_connections(room, host.id);
            RoomRules::set_standing(room, seat, MemberStanding::Seated);
            if line.whisper && !is_any_present(room, &to) {
                return Err(impossible("none of those you whisper to is at the table"));
            }

            let said = PersonLine {
                id: line.id,
                seat,
                text: typed::filled(room, line.text.clone(), seat, &to)?,
                to,
                whisper: line.whisper,
                care: marked.care.clone(),
                host: host.id,
            };
            let mut said = rules.say(room, said, host.runner.clock().now());
            said.changes.add_plot(plot.clone());
            if let Some(fact) = retold {
                said.changes.add_plot(LinePlot::told_by_person(fact));
            }
            if line.is_owed {
                RoomRules::owe_answers(room, &said);
            }
            newest = Some(said.clone());
            Ok(Some(said))
        });

        let said = say.await;
        drop(locked);
        host.speak_in(&local);
        let known = said?;

        if let Some(new) = newest.filter(|_| known.is_none()) {
            help::count_for_line(&host.runner, world, slot.seat, &new).await;
        }
        if known.as_ref().is_some_and(|known| known.seat != slot.seat) {
            let why = "somebody else's line has this id: make a new one";
            return Err(impossible(why));
        }
        let room = local.room()?;
        Ok(known.map(|line| room.named(line)))
    }

    async fn narrate(
        &self,
        room: ConversationId,
        line: RoomLine,
        witnesses: &CastCircle,
    ) -> Result<(), RoomError> {
        let local = self.0.local_room(room).await?;
        let runtime = self.0.runtime(&local.room()?.world)?;
        let rules = rules(&runtime)?;
        let locked = local.lock().await;
        locked
            .change(|room| Ok(Some(rules.narrate(room, line.clone(), witnesses))))
            .await
            .map(drop)
    }

    async fn confirm(&self, slot: TalkSlot) -> Result<(), RoomError> {
        self.0.confirm(slot).await
    }

    async fn disconnect(&self, slot: TalkSlot) {
        let host = &self.0;
        host.hub.leave(slot);
        let Ok(local) = host.local_room(slot.talk).await else {
            return;
        };
        // They will reconnect to the next server and miss nothing.
        if host.shutdown.is_cancelled() {
            return;
        }
        let locked = local.lock().await;
        let left = locked.update(|room| local.note_connections(room, host.id));
        if let Err(error) = left.await {
            tracing::debug!(%error, room = %slot.talk, "a disconnect can't be recorded yet");
        }
        host.speak_in(&local);
    }
}

impl RoomHost {
    /// Reloads a room and then changes it, so that nothing is refused because of stale state.
    pub(super) async fn change_afresh(
        self: &Arc<Self>,
        id: ConversationId,
        mut change: impl FnMut(&mut Room) -> Result<(), RoomError> + Send,
    ) -> Result<Arc<Room>, RoomError> {
        let local = self.local_room(id).await?;
        let locked = local.lock().await;
        locked.refresh().await?;
        locked.change(|room| change(room).map(|()| None)).await?;
        self.tell_story(&local, &locked).await?;
        self.speak_in(&local);
        local.room()
    }

    fn carry_out(
        &self,
        room: &mut Room,
        account: Uuid,
        command: &RoomCommand,
    ) -> Result<(), RoomError> {
        let own = room.seat_of(account).ok_or(RoomError::UnknownRoom)?;
        let runtime = self.runtime(&room.world);

        match command {
            RoomCommand::SetPresent(who, is_present) => {
                let seat = match who {
                    Some(who) => find_seat(rules(&*runtime?)?, room, who)?,
                    None => own,
                };
                if seat != own && room.member(seat).is_some_and(RoomMember::is_person) {
                    return Err(impossible("people come and go by themselves"));
                }
                let standing = if *is_present {
                    MemberStanding::Seated
                } else {
                    MemberStanding::Away
                };
                RoomRules::set_standing(room, seat, standing);
            }
            RoomCommand::Appear { persona, name } => {
                room.choose_persona(own, *persona);
                rules(&*runtime?)?
                    .seat_person(room, account, name.as_deref())
                    .map_err(full)?;
            }
            RoomCommand::Bring(character, name) => {
                check_owner(room, account)?;
                rules(&*runtime?)?
                    .seat_character(room, character.clone(), name)
                    .map_err(full)?;
            }
            RoomCommand::Remove(seat) if *seat == own => {
                if room.owner == account {
                    let why = "a room's owner keeps their seat: delete the room instead";
                    return Err(impossible(why));
                }
                RoomRules::set_standing(room, own, MemberStanding::Outside);
                room.note_departure(own);
            }
            RoomCommand::Remove(seat) => {
                check_owner(room, account)?;
                if !room.member(*seat).is_some_and(RoomMember::has_seat) {
                    return Err(RoomError::UnknownMember(seat.to_string()));
                }
                RoomRules::set_standing(room, *seat, MemberStanding::Removed);
                if room.is_unseated_person(*seat) {
                    room.note_departure(*seat);
                    // They know the link, and could use it to come back as a guest.
                    room.state.invitation = None;
                }
            }
            RoomCommand::RevokeInvitation => {
                check_owner(room, account)?;
                room.state.invitation = None;
            }
            RoomCommand::Change(change) => {
                check_owner(room, account)?;
                room.apply(change);
            }
        }
        Ok(())
    }

    /// The lines that a seat has heard since `after`, up to this process's view of the room.
    async fn missed(
        &self,
        local: &LocalRoom,
        seat: SeatNumber,
        after: Option<LastLine>,
    ) -> Result<MissedLines, RoomError> {
        let store = self.store();
        let room = local.room()?;
        let after = match after {
            None => return Ok(MissedLines::default()),
            Some(LastLine::Order(order)) => order,
            Some(LastLine::Id(id)) => {
                let last = store.room_line(room.id, id).await?;
                last.map_or(0, |line| line.order)
            }
        };

        let mut filter = RoomLineFilter {
            after,
            before: room.state.lines + 1,
            ..RoomLineFilter::latest_of(room.id, seat, MISSED_MAX).in_pieces()
        };
        let latest = store.room_lines(filter).await?;
        let before = latest.first().map_or(0, |line| line.order);

        // For the earlier lines, only find the order at which they begin.
        let mut count = latest.len();
        filter.before = before;
        loop {
            filter.limit -= u32::try_from(count).unwrap_or(filter.limit);
            if filter.limit == 0 || filter.before <= after.saturating_add(1) {
                break;
            }
            let piece = store.room_lines(filter).await?;
            let Some(first) = piece.first() else { break };
            filter.before = first.order;
            count = piece.len();
        }

        let earlier = (filter.before < before).then(|| RoomLineFilter {
            after: filter.before - 1,
            before,
            latest: false,
            limit: PIECE_LINES,
            ..filter
        });
        let latest = latest.into_iter().map(|line| room.named(line)).collect();
        Ok(MissedLines { earlier, latest })
    }

    pub(super) async fn may_have_another_room(&self, account: Uuid) -> Result<(), RoomError> {
        self.quota.take(account).await?;
        self.check_rooms_of(account).await
    }

    /// Fails if the account already has the maximum number of rooms.
    pub(super) async fn check_rooms_of(&self, account: Uuid) -> Result<(), RoomError> {
        let rooms = self.store().rooms_of(account, ROOMS_LISTED_MAX).await?;
        if rooms.len() >= ROOMS_PER_PERSON_MAX {
            return Err(RoomError::TooManyRooms);
        }
        Ok(())
    }

    /// Creates an invitation code, which consists of the room's id and a secret.
    fn invitation_to(&self, room: ConversationId) -> String {
        format!("{}{}", room.0.simple(), (self.ids)().simple())
    }
}

/// Refuses anyone but the owner. A person without a seat does not learn that the room exists.
fn check_owner(room: &Room, account: Uuid) -> Result<(), RoomError> {
    room.seat_of(account).ok_or(RoomError::UnknownRoom)?;
    let is_owner = room.owner == account;
    is_owner.then_some(()).ok_or(RoomError::NotOwner)
}

pub(super) fn find_seat(
    rules: &RoomRules,
    room: &Room,
    who: &str,
) -> Result<SeatNumber, RoomError> {
    let text = who.chars().take(80).collect();
    match &rules.members_called(room, who)[..] {
        [] => Err(RoomError::UnknownMember(text)),
        [one] => Ok(one.seat),
        several => {
            let listed = |one: &&RoomMember| format!("{} (seat {})", one.name, one.seat);
            let members = Vec::from_iter(several.iter().map(listed)).join(" and ");
            Err(RoomError::AmbiguousMember { text, members })
        }
    }
}

/// The seats of the members that `names` refer to, without duplicates and without the speaker's own.
fn addressed_seats(
    rules: &RoomRules,
    room: &Room,
    speaker: SeatNumber,
    names: &[String],
) -> Result<Vec<SeatNumber>, RoomError> {
    let mut seats = Vec::new();
    for name in names {
        let seat = find_seat(rules, room, name)?;
        if seat != speaker && !seats.contains(&seat) {
            seats.push(seat);
        }
    }
    Ok(seats)
}

fn is_any_present(room: &Room, seats: &[SeatNumber]) -> bool {
    seats
        .iter()
        .any(|seat| room.member(*seat).is_some_and(RoomMember::is_present))
}

/// Extracts the code from an invitation, which is either a link or the code itself.
fn code_of(invitation: &str) -> &str {
    let link = invitation.trim().trim_end_matches('/');
    link.rsplit('/').next().unwrap_or_default()
}

/// The room that a code names, whether or not its secret is right.
fn room_of(code: &str) -> Result<ConversationId, RoomError> {
    let id = code.get(..Simple::LENGTH).and_then(|id| id.parse().ok());
    id.ok_or(RoomError::UnknownInvitation)
}

fn digest(code: &str) -> String {
    hex(&Sha256::digest(code))
}
