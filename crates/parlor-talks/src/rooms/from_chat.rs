//! Turns a chat into a room with the same id, lines and orders. Members who join later are not in the audience of its
//! lines, unless the owner shares the story.

use super::{RoomHost, room_full_error, rules};
use crate::chat::partner_missing;
use crate::talk::commands::{CHANGE_TRIES_MAX, too_many_changes};
use crate::talk::guests;
use crate::talk::title::is_titled_by_a_line;
use parlor_engine::rooms::RoomRules;
use parlor_model::talks::session::title_of;
use parlor_model::talks::talk::{PERSON_SEAT, RoomCharacter, Talk};
use parlor_model::text::nameless::NAMELESS;
use parlor_model::{ConversationId, Name, TalkKind};
use parlor_ports::room_store::{PIECE_LINES, TalkLineFilter};
use parlor_ports::session_edits::SessionState;
use parlor_services::talk::error::TalkError;
use parlor_services::talk::visitor::Visitor;
use std::sync::Arc;

impl RoomHost {
    /// See [`super::RoomService::make_of_chat`].
    pub(super) async fn make_of_chat(
        self: &Arc<Self>,
        owner: &Visitor,
        id: ConversationId,
        newcomer: Option<(RoomCharacter, Name)>,
    ) -> Result<Arc<Talk>, TalkError> {
        // The limits are checked once, before the first attempt.
        let (chat, _) = self.read_owned_chat(owner, id).await?;
        self.admit_another_room(owner.account).await?;
        if owner.is_guest() {
            // Making a room costs a guest no line.
            let spending = None;
            guests::admit(&self.parts, owner.account, &chat.world, spending).await?;
        }

        // The store refuses the conversion if the chat has changed since it was read, which takes another attempt.
        for _ in 0..CHANGE_TRIES_MAX {
            let (chat, seen) = self.read_owned_chat(owner, id).await?;
            let runtime = self.runtime(&chat.world)?;
            let rules = rules(&runtime)?;
            let world = runtime.engine.world();
            let partner = chat
                .partner()
                .and_then(|slug| world.chat_partner(slug, owner.account));
            if partner.is_none() {
                return Err(partner_missing(&chat.world, Some(world)));
            }

            let mut room = chat.clone();
            RoomRules::follow_cast(&mut room, world);
            turn_into_room(rules, &mut room, owner, seen.lines, newcomer.clone())?;

            // Replace a title that came from a line. A branch's title may come from a line that is gone.
            let from_start = 0;
            let needs_new_title = room.state.title.is_empty()
                || !room.state.branched_from.is_empty()
                || is_titled_by_a_line(&**self.store(), &chat, from_start).await?;
            if needs_new_title {
                room.state.title = title_of_characters(&room);
            }

            // The room takes up the talk from the chat's latest lines.
            let filter = TalkLineFilter {
                after: seen.lines.saturating_sub(PIECE_LINES),
                ..TalkLineFilter::first(id, PIECE_LINES)
            };
            let latest = self.store().talk_lines(&chat, filter).await?;
            rules.carry_on_chat(&mut room, &latest, seen.stopped_after, self.id);
            if self.store().chat_to_room(&room, seen).await? {
                let local = self.local_room(id).await?;
                self.tell_shared_story(&local, &local.lock().await).await?;
                self.start_speaking(&local);
                return local.room();
            }
        }
        Err(too_many_changes())
    }

    /// Reads a chat and its counts. The counts are read first, so if a later read misses a change, storing the room
    /// fails.
    async fn read_owned_chat(
        &self,
        owner: &Visitor,
        id: ConversationId,
    ) -> Result<(Talk, SessionState), TalkError> {
        let state = self.store().session_state(id).await?;
        self.store()
            .talk(id, Some(TalkKind::Chat))
            .await?
            .filter(|chat| chat.owner == owner.account)
            .zip(state)
            .ok_or(TalkError::UnknownSession(id))
    }
}

/// Changes a copy of a chat with `line_count` lines into a room, and seats its members under the rules of rooms.
fn turn_into_room(
    rules: &RoomRules,
    talk: &mut Talk,
    owner: &Visitor,
    line_count: u32,
    newcomer: Option<(RoomCharacter, Name)>,
) -> Result<(), TalkError> {
    let owner_name = if talk.lacks_owner_name() {
        owner.name.clone()
    } else {
        Some(talk.name_of(PERSON_SEAT).to_string())
    };
    // The owner gets their name back when they are seated below.
    talk.rename(PERSON_SEAT, NAMELESS.into());
    talk.kind = TalkKind::Room;
    talk.chat_details = None;
    talk.revision = 1;
    talk.state.lines = line_count;
    talk.state.was_chat = true;
    talk.share_story(talk.state.options.shares_story);
    seat_members(rules, talk, owner_name.as_deref(), newcomer)
}

/// Names the owner according to the rules of rooms, and seats the newcomer.
fn seat_members(
    rules: &RoomRules,
    room: &mut Talk,
    owner_name: Option<&str>,
    newcomer: Option<(RoomCharacter, Name)>,
) -> Result<(), TalkError> {
    if let Some((character, name)) = newcomer {
        rules
            .seat_character(room, character, &name)
            .map_err(room_full_error)?;
    }
    rules
        .seat_person(room, room.owner, owner_name)
        .map(drop)
        .map_err(room_full_error)
}

fn title_of_characters(room: &Talk) -> String {
    let names: Vec<_> = room
        .seated()
        .filter(|member| !member.is_person())
        .map(|member| member.name.as_str())
        .collect();
    title_of(&names.join(", "))
}
