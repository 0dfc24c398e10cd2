//! Something happens in one chat or room.

use crate::access::Viewer;
use crate::problem::Problem;
use crate::state::AppState;
use parlor_model::plot::CastCircle;
use parlor_model::room::{Room, RoomLine};
use parlor_model::{ConversationId, LineEdit, MessageId, Name, World};
use parlor_ports::chat::{Chat, Visitor};
use parlor_ports::talk::command::TalkCommand;
use uuid::Uuid;

pub(super) struct NarratedTalk(pub(super) Room);

impl NarratedTalk {
    pub(super) async fn load(app: &AppState, id: ConversationId) -> Result<Option<Self>, Problem> {
        if let Some(chat) = app.store.session(id).await? {
            return Ok(Some(Self(Room::of_chat(
                &chat,
                Name::default(),
                Name::default(),
            ))));
        }
        Ok(app.store.room(id).await?.map(Self))
    }

    /// `None` without an id. Somebody else's talk is reported as unknown.
    pub(super) async fn find(
        app: &AppState,
        viewer: &Viewer,
        world: &World,
        id: Option<Uuid>,
    ) -> Result<Option<Self>, Problem> {
        let Some(id) = id else {
            return Ok(None);
        };
        match Self::load(app, ConversationId(id)).await? {
            Some(talk) if talk.0.world == world.name && viewer.may_narrate_in(&talk.0) => {
                Ok(Some(talk))
            }
            _ => {
                let detail = format!(
                    "you have no chat or room {id} in '{}': send its owner's token, or an administrator's",
                    world.name
                );
                Err(Problem::refused("unknown_talk", detail).with("field", "talk"))
            }
        }
    }

    pub(super) fn check(
        &self,
        world: &World,
        witnesses: &CastCircle,
        is_secret: bool,
    ) -> Result<(), Problem> {
        if is_secret {
            let detail = "the people in a talk read its narration: leave out 'secret' or 'talk'";
            return Err(Problem::refused("secret_in_talk", detail).with("field", "secret"));
        }
        let mut characters = self
            .0
            .seated()
            .filter_map(|member| world.character(&member.character.as_ref()?.slug));
        if !characters.any(|me| witnesses.includes(me)) {
            let detail = "none of 'known_by' is in this talk: leave it out for all who are";
            return Err(Problem::refused("no_witness", detail).with("field", "known_by"));
        }
        Ok(())
    }

    pub(super) async fn narrate(
        &self,
        app: &AppState,
        line: RoomLine,
        witnesses: &CastCircle,
    ) -> Result<(), Problem> {
        if self.0.is_chat() {
            return Ok(chat(app)?.narrate(self.0.id, line).await?);
        }
        Ok(app.rooms()?.narrate(self.0.id, line, witnesses).await?)
    }

    /// Deletes narration as the talk's owner would, from its branches too. Returns false for any other line.
    pub(super) async fn withdraw(&self, app: &AppState, id: MessageId) -> Result<bool, Problem> {
        let talk = &self.0;
        let changes = if talk.is_chat() {
            app.store
                .session_line(talk.id, id)
                .await?
                .map(|line| line.changes)
        } else {
            app.store
                .room_line(talk.id, id)
                .await?
                .map(|line| line.changes)
        };
        let Some(changes) = changes.filter(|changes| changes.plot.is_narration()) else {
            return Ok(false);
        };
        if changes.deleted {
            return Ok(true);
        }
        let owner = Visitor {
            account: talk.owner,
            username: String::new(),
            name: None,
        };
        let delete = TalkCommand::Edit(id, LineEdit::Delete);
        if talk.is_chat() {
            chat(app)?
                .command(&owner, talk.id, (app.ids)(), delete)
                .await?;
        } else {
            app.rooms()?
                .talk_command(&owner, talk.id, (app.ids)(), delete)
                .await?;
        }
        Ok(true)
    }
}

fn chat(app: &AppState) -> Result<&dyn Chat, Problem> {
    app.chat.as_deref().ok_or_else(|| {
        Problem::not_found("no_talks_here", "this role serves no chats: ask a gateway")
    })
}
