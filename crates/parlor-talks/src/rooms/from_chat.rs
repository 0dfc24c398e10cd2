//! Takes the mark from a chat. Members who join later are not in the audience of its lines, unless the owner shares the
//! story.

use super::{RoomHost, room_full_error, rules};
use crate::talk::guests;
use crate::talk::title::is_titled_by_a_line;
use parlor_model::talks::session::title_of;
use parlor_model::talks::talk::{CHARACTER_SEAT, PERSON_SEAT, RoomCharacter, Talk};
use parlor_model::text::nameless::NAMELESS;
use parlor_model::{ConversationId, Name};
use parlor_services::talk::error::TalkError;
use parlor_services::talk::turn::TalkNews;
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
        let local = self.current_room(id).await?;
        let seen = local.room()?;
        if seen.owner != owner.account {
            return Err(TalkError::UnknownSession(id));
        }

        self.quota.take(owner.account).await?;
        if owner.is_guest() {
            // Making a room costs a guest no line.
            let spending = None;
            guests::admit(&self.parts, owner.account, &seen.world, spending).await?;
        }

        let runtime = self.runtime_for(&seen)?;
        let rules = rules(&runtime)?;

        // Only a title that the owner has chosen stays. A branch's title may come from a line that is gone.
        let from_start = 0;
        let keeps_title = !seen.state.title.is_empty()
            && seen.state.branched_from.is_empty()
            && !is_titled_by_a_line(&**self.store(), &seen, from_start).await?;

        let room = self
            .change_afresh(id, |room| {
                let was_chat = room.is_chat();
                let owner_name = match room.persona_in(PERSON_SEAT) {
                    Some(_) => Some(room.name_of(PERSON_SEAT).to_string()),
                    None => owner.name.clone(),
                };

                // The owner gets their name back below, under the rules of tables.
                if was_chat {
                    room.rename(PERSON_SEAT, NAMELESS.into());
                    room.state.partners.insert(PERSON_SEAT, CHARACTER_SEAT);
                    room.become_table();
                }
                if let Some((character, name)) = &newcomer {
                    let seated = rules.seat_character(room, character.clone(), name);
                    seated.map_err(room_full_error)?;
                }
                let seated = rules.seat_person(room, room.owner, owner_name.as_deref());
                seated.map_err(room_full_error)?;

                if was_chat && !(keeps_title && room.state.title == seen.state.title) {
                    room.state.title = title_of_characters(room);
                }
                self.note_connections(room);

                Ok(())
            })
            .await?;

        // An edit at a table wouldn't reach the chat's lines in the cache.
        self.uncache(&[id], TalkNews::Revised(room.revision)).await;
        if self.has_listeners(id) {
            self.register_as_holder(&[id]).await;
        }

        Ok(room)
    }
}

fn title_of_characters(room: &Talk) -> String {
    let names: Vec<_> = room
        .seated()
        .filter(|member| !member.is_person())
        .map(|member| member.name.as_str())
        .collect();

    title_of(&names.join(", "))
}
