//! Handles people's requests about rooms.

mod destination;
mod port;

use super::local::LocalRoom;
use super::new_room::{fill_from_import, fill_from_joined_talk};
use super::{RoomHost, RoomService, impossible, room_full_error, rules};
use crate::talk::commands::too_many_changes;
use crate::talk::guests;
use crate::talk::hub::{MISSED_MAX, NewListener};
use crate::talk::imported::{ImportedDates, ImportedLine};
use parlor_engine::rooms::RoomRules;
use parlor_model::talks::talk::{MemberStanding, RoomCharacter, SeatNumber, Talk, TalkMember};
use parlor_model::{AccountId, ConversationId, Name, Slug};
use parlor_ports::room_store::{PIECE_LINES, RoomCommit, TalkLineFilter};
use parlor_services::rooms::{
    LastLine, NewRoom, ROOMS_LISTED_MAX, ROOMS_PER_PERSON_MAX, RoomCommand,
};
use parlor_services::talk::connection::{MissedLines, TalkConnection, TalkSlot};
use parlor_services::talk::error::TalkError;
use parlor_services::talk::visitor::Visitor;
use sha2::{Digest, Sha256};
use std::sync::Arc;
use uuid::Uuid;
use uuid::fmt::Simple;

impl RoomService {
    /// Creates a room and returns it with its invitation code, if its world admits a second player.
    pub async fn create(
        &self,
        owner: &Visitor,
        new: NewRoom,
    ) -> Result<(Arc<Talk>, Option<String>), TalkError> {
        let host = &self.0;
        host.quota.take(owner.account).await?;
        let id = ConversationId((host.ids)());
        let (mut room, seats) = host.new_room(owner, id, &new).await?;
        let code = self
            .admits_second_player(&room.world)
            .then(|| host.new_invitation_code(room.id));
        room.state.invitation = code.as_deref().map(digest);

        let has_welcome = new.joined.as_ref().is_some_and(|talk| talk.has_welcome);
        let lines = match new.joined {
            Some(talk) => fill_from_joined_talk(&mut room, &seats, talk),
            None => Vec::new(),
        };
        let members: Vec<_> = room.members.iter().collect();
        host.store().commit_room(&room, &members, &lines).await?;
        if !has_welcome {
            return Ok((Arc::new(room), code));
        }

        let room = host
            .change_afresh(id, |room| {
                RoomRules::plan_welcome(room, host.id, host.parts.clock().now());
                Ok(())
            })
            .await?;
        Ok((room, code))
    }

    /// Creates a room with lines that were said earlier, whole or not at all. Nothing answers them, and the
    /// room has no invitation. A speaker's index refers to [`NewRoom::characters`].
    pub(crate) async fn import(
        &self,
        owner: &Visitor,
        id: ConversationId,
        new: NewRoom,
        lines: Vec<ImportedLine>,
        dates: Option<ImportedDates>,
    ) -> Result<Talk, TalkError> {
        let (mut room, seats) = self.0.new_room(owner, id, &new).await?;
        let lines = fill_from_import(&mut room, &seats, lines)?;
        if let Some(dates) = dates {
            room.created_at = dates.first;
            room.updated_at = dates.last;
        }

        let commit = RoomCommit {
            room: room.clone(),
            lines,
        };
        let is_stored = self.0.store().import_room(commit).await?;
        if !is_stored {
            return Err(too_many_changes());
        }
        Ok(room)
    }

    /// Atomically turns one of the owner's chats into a room with the same id and gives `newcomer` a seat in it. An
    /// answer that is still pending in the chat is said in the room. The caller must deal with the chat's connections.
    pub async fn make_of_chat(
        &self,
        owner: &Visitor,
        chat: ConversationId,
        newcomer: Option<(RoomCharacter, Name)>,
    ) -> Result<Arc<Talk>, TalkError> {
        self.0.make_of_chat(owner, chat, newcomer).await
    }

    /// False in a world whose players only play, where one player could tell another the secrets that they have earned.
    pub(crate) fn admits_second_player(&self, world: &Slug) -> bool {
        let world = self.0.parts.worlds().get(world);
        !world.is_some_and(|world| world.plot.players_only_play)
    }

    /// Replaces the room's invitation with a new one, which removed members may accept too.
    pub async fn invite(
        &self,
        owner: Uuid,
        room: ConversationId,
    ) -> Result<(Arc<Talk>, String), TalkError> {
        let code = self.0.new_invitation_code(room);
        let changed = self
            .0
            .change_afresh(room, |room| {
                check_owner(room, owner)?;
                if !self.admits_second_player(&room.world) {
                    return Err(TalkError::NoSecondPlayer);
                }
                room.state.invitation = Some(digest(&code));
                for member in &mut room.members {
                    if member.standing == MemberStanding::Removed {
                        member.standing = MemberStanding::Outside;
                    }
                }
                Ok(())
            })
            .await?;
        Ok((changed, code))
    }

    /// The room to which an invitation, given by its code or link, currently admits people.
    pub async fn invited_to(&self, invitation: &str) -> Result<Talk, TalkError> {
        let code = code_of(invitation);
        let room = self
            .0
            .store()
            .room(room_of(code)?)
            .await?
            .filter(|room| room.invitation() == Some(digest(code).as_str()))
            .filter(|room| self.admits_second_player(&room.world))
            .ok_or(TalkError::UnknownInvitation)?;

        let owner = self.0.store().account(AccountId(room.owner)).await?;
        if owner.is_some_and(|owner| owner.suspended_at.is_some()) {
            return Err(TalkError::UnknownInvitation);
        }
        Ok(room)
    }

    /// Accepts an invitation by its code or link. A person who already has a seat keeps it.
    pub async fn accept(
        &self,
        visitor: &Visitor,
        invitation: &str,
    ) -> Result<Arc<Talk>, TalkError> {
        let host = &self.0;
        let account = visitor.account;
        let code = code_of(invitation);
        // A failed check or an outdated code is reported only further down, since neither affects a seated person.
        let quota_check = host.admit_another_room(account).await;
        let id = room_of(code)?;

        let invited = match self.invited_to(code).await {
            Err(TalkError::UnknownInvitation) => None,
            invited => Some(invited?),
        };
        if let Some(room) = &invited
            && visitor.is_guest()
        {
            // Joining a room costs a guest no line.
            let spending = None;
            guests::admit(&host.parts, account, &room.world, spending).await?;
        }

        host.change_afresh(id, |room| {
            // A person who has a seat needs neither a valid code nor quota.
            if room.seat_of(account).is_some() {
                return Ok(());
            }
            if invited.is_none() || room.invitation() != Some(digest(code).as_str()) {
                return Err(TalkError::UnknownInvitation);
            }
            quota_check.clone()?;
            let runtime = host.runtime_for(room)?;
            // Somebody who had left comes back as themselves.
            if let Some(seat) = room.person(account).map(|member| member.seat) {
                room.choose_persona(seat, None);
            }
            rules(&runtime)?
                .seat_person(room, account, visitor.name.as_deref())
                .map(drop)
                .map_err(room_full_error)
        })
        .await
        .map_err(|error| match error {
            TalkError::UnknownRoom => TalkError::UnknownInvitation,
            other => other,
        })
    }

    /// Changes the seats, the title or the options.
    pub async fn rearrange(
        &self,
        account: Uuid,
        room: ConversationId,
        command: RoomCommand,
    ) -> Result<Arc<Talk>, TalkError> {
        self.0.quota.take(account).await?;
        self.0
            .change_afresh(room, |room| self.0.carry_out(room, account, &command))
            .await
    }

    /// Connects a person to the room. With `wants_pieces`, lines are also sent as they are generated.
    pub async fn connect(
        &self,
        visitor: &Visitor,
        id: ConversationId,
        after: Option<LastLine>,
        wants_pieces: bool,
    ) -> Result<TalkConnection, TalkError> {
        let host = &self.0;
        let account = visitor.account;
        let limits = host.options.connection_limits();
        let permit = host.hub.connections.admit(account, limits)?;

        let local = host.local_room(id).await?;
        let locked = local.lock().await;
        locked.refresh().await?;
        host.tell_shared_story(&local, &locked).await?;

        let room = local.room()?;
        let seat = room.seat_of(account).ok_or(TalkError::UnknownRoom)?;
        let runtime = host.runtime_for(&room)?;
        let rules = rules(&runtime)?;

        // The person appears under the name of their persona, if they play one and it still exists.
        let persona_id = room.persona_of(account);
        let persona = match persona_id {
            Some(id) => host.store().persona(account, id).await?,
            None => None,
        };
        let name = persona
            .as_ref()
            .map(|persona| persona.name.as_str())
            .or(visitor.name.as_deref());

        let missed = host.missed_lines(&local, seat, after).await?;
        let known_through = room.state.lines;
        let dead_hosts = host.dead_hosts(&[room]).await?;

        // Begin to listen before the room is changed, so that the person receives the updates which that causes.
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
            wants_pieces,
        });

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
                RoomRules::connect(room, seat, host.id, host.parts.clock().now());
                host.note_hosts(&local, room, &dead_hosts);
                take_over_turns(room, seat, host.id);
                Ok(None)
            })
            .await;
        // If that fails, the listener must not stay in the hub.
        let room = connected.and_then(|_| local.room()).inspect_err(|_| {
            host.hub.leave(slot);
        })?;

        host.start_speaking(&local);
        Ok(TalkConnection {
            slot,
            room,
            missed,
            updates,
        })
    }
}

impl RoomHost {
    /// Reloads a room and then changes it, so that nothing is refused because of stale state. Afterwards it tells
    /// a shared story to any new members, and starts the turns that are pending.
    pub(super) async fn change_afresh(
        self: &Arc<Self>,
        id: ConversationId,
        mut change: impl FnMut(&mut Talk) -> Result<(), TalkError> + Send,
    ) -> Result<Arc<Talk>, TalkError> {
        let local = self.local_room(id).await?;
        let locked = local.lock().await;
        locked.refresh().await?;
        locked.change(|room| change(room).map(|()| None)).await?;
        self.tell_shared_story(&local, &locked).await?;
        self.start_speaking(&local);
        local.room()
    }

    /// Applies a seated person's command to the room, if they are allowed to give it.
    fn carry_out(
        &self,
        room: &mut Talk,
        account: Uuid,
        command: &RoomCommand,
    ) -> Result<(), TalkError> {
        let own_seat = room.seat_of(account).ok_or(TalkError::UnknownRoom)?;
        // Only the commands that need the world's rules fail if the world is closed.
        let runtime = self.runtime_for(room);

        match command {
            RoomCommand::SetPresent(who, is_present) => {
                let seat = match who {
                    Some(who) => find_seat(rules(&*runtime?)?, room, who)?,
                    None => own_seat,
                };
                if seat != own_seat && room.member(seat).is_some_and(TalkMember::is_person) {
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
                room.choose_persona(own_seat, *persona);
                rules(&*runtime?)?
                    .seat_person(room, account, name.as_deref())
                    .map_err(room_full_error)?;
            }
            RoomCommand::Bring(character, name) => {
                check_owner(room, account)?;
                rules(&*runtime?)?
                    .seat_character(room, character.clone(), name)
                    .map_err(room_full_error)?;
            }
            RoomCommand::Remove(seat) if *seat == own_seat => {
                give_up_seat(room, account, own_seat)?
            }
            RoomCommand::Remove(seat) => {
                check_owner(room, account)?;
                remove_member(room, *seat)?;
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
    async fn missed_lines(
        &self,
        local: &LocalRoom,
        seat: SeatNumber,
        after: Option<LastLine>,
    ) -> Result<MissedLines, TalkError> {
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

        // The latest piece of the missed lines is returned in memory.
        let mut filter = TalkLineFilter {
            after,
            before: room.state.lines + 1,
            ..TalkLineFilter::latest_heard_by(room.id, seat, MISSED_MAX).in_pieces()
        };
        let latest = store.room_lines(filter).await?;
        let first_of_latest = latest.first().map_or(0, |line| line.order);

        // For the earlier lines, only find the order at which they begin: read backwards, a piece at a time, until
        // `after` or the limit is reached. The caller gets a filter with which to read them.
        let mut read_count = latest.len();
        filter.before = first_of_latest;
        loop {
            filter.limit -= u32::try_from(read_count).unwrap_or(filter.limit);
            if filter.limit == 0 || filter.before <= after.saturating_add(1) {
                break;
            }
            let piece = store.room_lines(filter).await?;
            let Some(first) = piece.first() else { break };
            filter.before = first.order;
            read_count = piece.len();
        }

        let has_earlier = filter.before < first_of_latest;
        let earlier = has_earlier.then(|| TalkLineFilter {
            after: filter.before - 1,
            before: first_of_latest,
            prefers_latest: false,
            limit: PIECE_LINES,
            ..filter
        });
        let latest = latest.into_iter().map(|line| room.named(line)).collect();
        Ok(MissedLines { earlier, latest })
    }

    /// Counts the request against the account's limit of lines, and fails if the account can't have another room.
    pub(super) async fn admit_another_room(&self, account: Uuid) -> Result<(), TalkError> {
        self.quota.take(account).await?;
        self.check_room_limit(account).await
    }

    /// Fails if the account already has the maximum number of rooms.
    pub(super) async fn check_room_limit(&self, account: Uuid) -> Result<(), TalkError> {
        let rooms = self.store().rooms_of(account, ROOMS_LISTED_MAX).await?;
        if rooms.len() >= ROOMS_PER_PERSON_MAX {
            return Err(TalkError::TooManyRooms {
                rooms_max: ROOMS_PER_PERSON_MAX,
            });
        }
        Ok(())
    }

    /// Creates an invitation code, which consists of the room's id and a secret.
    fn new_invitation_code(&self, room: ConversationId) -> String {
        format!("{}{}", room.0.simple(), (self.ids)().simple())
    }
}

/// Takes a person out of the room at their own request. The owner can't leave.
fn give_up_seat(room: &mut Talk, account: Uuid, seat: SeatNumber) -> Result<(), TalkError> {
    if room.owner == account {
        let why = "a room's owner keeps their seat: delete the room instead";
        return Err(impossible(why));
    }
    RoomRules::set_standing(room, seat, MemberStanding::Outside);
    room.record_departure(seat);
    Ok(())
}

/// Removes a character or another person from the room. Removing a person also revokes the invitation.
fn remove_member(room: &mut Talk, seat: SeatNumber) -> Result<(), TalkError> {
    if !room.member(seat).is_some_and(TalkMember::has_seat) {
        return Err(TalkError::UnknownMember(seat.to_string()));
    }
    RoomRules::set_standing(room, seat, MemberStanding::Removed);
    if room.is_unseated_person(seat) {
        room.record_departure(seat);
        // They know the link, and could use it to come back as a guest.
        room.state.invitation = None;
    }
    Ok(())
}

/// Refuses anyone but the owner. A person without a seat does not learn that the room exists.
fn check_owner(room: &Talk, account: Uuid) -> Result<(), TalkError> {
    room.seat_of(account).ok_or(TalkError::UnknownRoom)?;
    if room.owner != account {
        return Err(TalkError::NotOwner);
    }
    Ok(())
}

/// The seat of the one member whom `who` refers to.
pub(crate) fn find_seat(
    rules: &RoomRules,
    room: &Talk,
    who: &str,
) -> Result<SeatNumber, TalkError> {
    // Errors quote only the beginning of the name.
    let text = who.chars().take(80).collect();
    let mut candidates = rules.members_called(room, who);
    // If a name fits both a character and the only person in the room, it means the character.
    let is_alone = room
        .seated()
        .filter(|member| member.account.is_some())
        .count()
        == 1;
    if is_alone && candidates.len() > 1 {
        candidates.retain(|member| member.account.is_none());
    }

    match &candidates[..] {
        [] => Err(TalkError::UnknownMember(text)),
        [one] => Ok(one.seat),
        several => {
            let descriptions: Vec<_> = several
                .iter()
                .map(|member| format!("{} (seat {})", member.name, member.seat))
                .collect();
            let members = descriptions.join(" and ");
            Err(TalkError::AmbiguousMember { text, members })
        }
    }
}

/// Gives the process `host` the turns that the person in the seat `asker` has asked for.
fn take_over_turns(room: &mut Talk, asker: SeatNumber, host: Uuid) {
    for turn in &mut room.state.turns {
        if turn.asker == asker {
            turn.host = host;
        }
    }
}

/// Extracts the code from an invitation, which is either a link or the code itself.
fn code_of(invitation: &str) -> &str {
    let link = invitation.trim().trim_end_matches('/');
    link.rsplit('/').next().unwrap_or_default()
}

/// The room that a code names, whether or not its secret is right.
fn room_of(code: &str) -> Result<ConversationId, TalkError> {
    code.get(..Simple::LENGTH)
        .and_then(|id| id.parse().ok())
        .ok_or(TalkError::UnknownInvitation)
}

/// The hash of an invitation code, which the room stores in place of the code.
fn digest(code: &str) -> String {
    hex::encode(Sha256::digest(code))
}
