//! A connection to a session's hub that lasts for one request.

use crate::auth::{Person, SignInWatch};
use crate::problem::Problem;
use crate::ws::endpoint::ChatEndpoint;
use parlor_model::{ConversationId, MessageId, Slug};
use parlor_ports::chat::{ChatError, JoinRequest, JoinResult, SessionChoice, Visitor};
use parlor_ports::talk::connection::TalkUpdate;

/// Leaves the session on drop, however the request ends.
pub(super) struct HubConnection {
    pub(super) chat: ChatEndpoint,
    pub(super) visitor: Visitor,
    pub(super) joined: JoinResult,
    /// True if it waits for no answer, and so ends with its token.
    pub(super) is_endless: bool,
    signed_in: SignInWatch,
}

impl HubConnection {
    /// Connects to one of the person's own sessions. They already have the lines up to `after`.
    pub(super) async fn open(
        chat: &ChatEndpoint,
        person: &Person,
        session: ConversationId,
        after: Option<MessageId>,
        pieces: bool,
    ) -> Result<Self, Problem> {
        let found = chat.auth.store.session(session).await?;
        let found = found.filter(|found| found.owner == person.account.0);
        let found = found.ok_or(ChatError::UnknownSession(session))?;
        let choice = SessionChoice::Resume { session, after };
        Self::join(chat, person, (found.world, found.character), choice, pieces).await
    }

    pub(super) async fn join(
        chat: &ChatEndpoint,
        person: &Person,
        (world, character): (Slug, Slug),
        choice: SessionChoice,
        pieces: bool,
    ) -> Result<Self, Problem> {
        let visitor = chat.visitor(person).await?;
        let known = chat.worlds.get(&world);
        if known.is_none_or(|world| world.character(&character).is_none()) {
            chat.chat.look_for_newcomers().await;
        }
        let request = JoinRequest {
            visitor: visitor.clone(),
            world,
            character,
            choice,
            pieces,
        };
        let (chat, signed_in) = (chat.clone(), chat.auth.watch(person));
        // Join in a separate task, so that a request cancelled halfway doesn't leak a connection.
        let joining = tokio::spawn(async move {
            let joined = chat.chat.join(request).await?;
            Ok(Self {
                chat,
                visitor,
                joined,
                is_endless: false,
                signed_in,
            })
        });
        joining.await.map_err(|_| Problem::internal())?
    }

    /// The next update; `None` once the session or the sign-in has ended, or the server shuts down.
    pub(super) async fn next(&mut self) -> Option<TalkUpdate> {
        tokio::select! {
            () = self.chat.shutdown.cancelled() => None,
            () = self.signed_in.signed_out() => None,
            _ = self.signed_in.ended(), if self.is_endless => None,
            update = self.joined.connection.updates.recv() => update.filter(|update| !matches!(update, TalkUpdate::Gone)),
        }
    }
}

impl Drop for HubConnection {
    fn drop(&mut self) {
        let (chat, slot) = (self.chat.chat.clone(), self.joined.connection.slot);
        tokio::spawn(async move { chat.step_out(slot).await });
    }
}
