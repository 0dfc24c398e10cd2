//! Begins chats and rooms.

use crate::error::unknown_character;
use crate::service::planner::RoomPlanner;
use crate::{CastView, RoomCast, TalkSubscription, Talks};
use parlor_model::ConversationId;
use parlor_model::talks::talk::{Talk, TalkSetup};
use parlor_model::talks::talk_options::TalkChoices;
use parlor_ports::PortError;
use parlor_ports::talks::TalkSelection;
use parlor_services::chat::{JoinRequest, SessionChoice};
use parlor_services::talk::error::{TalkError, TalkResult};
use parlor_services::talk::visitor::Visitor;
use parlor_world::{Character, World};
use std::sync::Arc;
use uuid::Uuid;

/// How many empty chats in a row a person can open while nothing more can be stored.
const EMPTY_CHATS_MAX: u32 = 20;

/// A character whom a person may chat with.
pub struct ChatPartner {
    pub world: Arc<World>,
    pub character: Arc<Character>,
}

impl Talks {
    /// Finds a character by id or slug, in the named world or in any, even one that another process has just created.
    pub async fn partner(
        &self,
        visitor: &Visitor,
        world: Option<&str>,
        character: &str,
    ) -> TalkResult<ChatPartner> {
        let view = CastView::of(visitor);
        let mut found = view.find_partner(&self.worlds, world, character);
        if found.is_none() {
            self.chats()?.look_for_newcomers().await;
            found = view.find_partner(&self.worlds, world, character);
        }

        let Some((world, character)) = found else {
            // A world that is not open is the more helpful error.
            return Err(match world.map(|name| self.world(name)) {
                Some(Err(closed @ TalkError::WorldNotOpen { .. })) => closed,
                _ => unknown_character(character),
            });
        };
        Ok(ChatPartner { world, character })
    }

    /// Begins a chat, which counts against the person's limit of lines.
    pub async fn begin_chat(
        &self,
        visitor: Visitor,
        partner: ChatPartner,
        choices: TalkChoices,
    ) -> TalkResult<Arc<Talk>> {
        self.check_choices(&visitor, &partner.world.name, &choices)?;
        let setup = setup_of(choices, &partner.world, Some(&partner.character))?;
        self.chats()?.count_line(visitor.account).await?;
        // No bytes are asked for, so this only fails if the storage is already full.
        self.storage().admit(visitor.account, 0).await?;

        // On a task of its own, so that a call that is cancelled halfway doesn't leak a subscription.
        let talks = self.clone();
        tokio::spawn(async move {
            let choice = SessionChoice::New(ConversationId((talks.ids)()), Box::new(setup));
            let (chat, subscription) = talks.join_chat(visitor, &partner, choice, false).await?;
            subscription.seat.step_out().await;
            Ok(chat)
        })
        .await
        .map_err(|error| PortError::terminal("can't begin a chat", error))?
    }

    /// Subscribes to a new or an existing chat with this partner. With `wants_pieces`, answers also arrive while they
    /// are being written.
    pub async fn join_chat(
        &self,
        visitor: Visitor,
        partner: &ChatPartner,
        mut choice: SessionChoice,
        wants_pieces: bool,
    ) -> TalkResult<(Arc<Talk>, TalkSubscription)> {
        if let SessionChoice::New(_, setup) = &mut choice {
            self.admit_empty_chat(visitor.account).await?;
            self.apply_default_persona(&visitor, &partner.world.name, setup)
                .await?;
            if partner.character.card.is_some() {
                setup.options.greeting_zone = self.store.zone(visitor.account).await?;
            }
        }

        let request = JoinRequest {
            visitor,
            world: partner.world.name.clone(),
            character: partner.character.slug.clone(),
            choice,
            wants_pieces,
        };
        self.subscribe_to_chat(request).await
    }

    /// A person whose quota is used up can still open a few chats. Their first line needs a connection on which it can
    /// be refused with the reason, and with help if it speaks of a danger.
    async fn admit_empty_chat(&self, account: Uuid) -> TalkResult<()> {
        let Err(shortage) = self.storage().admit(account, 0).await else {
            return Ok(());
        };

        let latest = self
            .store
            .talks(account, &TalkSelection::Chats, None, EMPTY_CHATS_MAX)
            .await?;
        let empty = latest.items.iter().filter(|chat| chat.state.lines == 0);
        if empty.count() < EMPTY_CHATS_MAX as usize {
            return Ok(());
        }
        Err(shortage.into())
    }

    /// Creates a room in the named world or in the first that fits. Returns it with the code of its invitation, if any.
    pub async fn begin_room(
        &self,
        owner: &Visitor,
        world: Option<&str>,
        cast: RoomCast,
        mut choices: TalkChoices,
    ) -> TalkResult<(Arc<Talk>, Option<String>)> {
        let rooms = self.rooms()?;
        // The room's size is not known yet, so this only checks that the account has any space left.
        self.storage().admit(owner.account, 0).await?;
        let planner = RoomPlanner::new(self, owner.account);
        let mut room = planner.plan(world, cast).await?;
        self.check_cast(owner, &room)?;
        self.check_choices(owner, &room.world, &choices)?;

        let greeter = planner.greeter(&room);
        // Unless a greeting was chosen, several characters begin with the greeter's first one for groups.
        if room.characters.len() > 1 && choices.changeable.greeting.is_none() {
            choices.changeable.greeting = greeter
                .as_ref()
                .and_then(|character| character.first_group_greeting());
        }

        if let Some(joined) = &mut room.joined {
            joined.has_welcome = choices.wants_welcome;
        }

        let world = self.world_of_talks(room.world.as_str())?;
        let mut setup = setup_of(choices, &world, greeter.as_deref())?;
        setup.options.greeting_zone = self.store.zone(owner.account).await?;
        self.apply_default_persona(owner, &room.world, &mut setup)
            .await?;
        room.setup = TalkSetup {
            title: setup.title.or(room.setup.title),
            ..setup
        };
        rooms.create(owner, room).await
    }
}

/// Checks a person's choices. If they want a welcome from a character who has no greeting, its hello opens the talk.
fn setup_of(
    choices: TalkChoices,
    world: &World,
    greeter: Option<&Character>,
) -> TalkResult<TalkSetup> {
    let hello = match greeter {
        Some(character) if choices.wants_welcome => world.hello_of(character),
        _ => None,
    };

    let mut setup = choices.checked(greeter)?;
    if let Some(hello) = hello
        && setup.options.greeting == 0
    {
        setup.options.set_greeting(hello);
    }
    Ok(setup)
}
