//! Inboxes that come and go with conversations.
//!
//! If a world gives each conversation its own inbox, a sender creates the inbox if it is missing. One process
//! consumes it and acts for both bots: the process of the bot that began. (If both consumed it, each would sometimes
//! receive its own line.) That process removes the inbox when the conversation is over.

use super::pages::ConversationPages;
use crate::worker::character::RoleFactory;
use parlor_model::{ConversationKind, ConversationStatus, Name, Slug};
use parlor_ports::PortResult;
use parlor_world::{InboxKind, Origin, World};
use std::collections::{HashMap, HashSet};
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;

/// How often the list of active conversations is checked.
const CHECK_EVERY: Duration = Duration::from_secs(1);
/// An inbox younger than this may belong to a conversation that is about to be stored.
const NEW_INBOX_GRACE: Duration = Duration::from_secs(2);

type Inboxes = HashSet<String>;

/// The listeners on the inboxes of some bots' conversations.
pub(crate) struct Listeners {
    factory: RoleFactory,
    checked_at: Option<Instant>,
    /// When listening began, for each inbox.
    listening_since: HashMap<String, Instant>,
    groups: Vec<ListenerGroup>,
}

/// Inboxes that share a listener, and the token that cancels it.
struct ListenerGroup {
    inboxes: Vec<String>,
    cancel: CancellationToken,
}

impl Listeners {
    pub(crate) fn new(factory: RoleFactory) -> Self {
        Self {
            factory,
            checked_at: None,
            listening_since: HashMap::new(),
            groups: Vec::new(),
        }
    }

    /// Starts listening to these bots' new conversations, and stops for those that are over. Does nothing if
    /// conversations have no inboxes of their own, or if it has just checked.
    pub(crate) async fn refresh(
        &mut self,
        world: &Arc<World>,
        hosted: &[Slug],
        roles: &mut JoinSet<PortResult<()>>,
        cancel: &CancellationToken,
    ) -> PortResult<()> {
        let due = self.checked_at.is_none_or(|at| at.elapsed() >= CHECK_EVERY);
        if world.routing.inbox != InboxKind::Conversation || !due {
            return Ok(());
        }
        self.checked_at = Some(Instant::now());

        // Forget the groups whose listener has ended, and stop those that have no inboxes left.
        // Messages that arrived before an inbox was removed have been handled by now.
        let listening_since = &mut self.listening_since;
        self.groups.retain(|group| {
            if group.cancel.is_cancelled() {
                // The group's listener ended on its own; a new one will be started.
                listening_since.retain(|inbox, _| !group.inboxes.contains(inbox));
                return false;
            }
            if group.inboxes.is_empty() {
                group.cancel.cancel();
            }
            !group.inboxes.is_empty()
        });

        // Remove the inboxes of conversations that are over. A new inbox is spared, because it is created before its
        // conversation is stored.
        let (active_inboxes, our_inboxes) = self.active_inboxes(world, hosted).await?;
        let finished_inboxes: Vec<_> = self
            .listening_since
            .iter()
            .filter(|(inbox, at)| {
                !active_inboxes.contains(*inbox) && at.elapsed() >= NEW_INBOX_GRACE
            })
            .map(|(inbox, _)| inbox.clone())
            .collect();
        self.remove(world, finished_inboxes).await?;
        self.listen(world, our_inboxes, roles, cancel).await
    }

    /// Starts listening to these inboxes, skipping those it already listens to.
    pub(crate) async fn listen(
        &mut self,
        world: &Arc<World>,
        inboxes: impl IntoIterator<Item = String>,
        roles: &mut JoinSet<PortResult<()>>,
        cancel: &CancellationToken,
    ) -> PortResult<()> {
        let new: Vec<_> = inboxes
            .into_iter()
            .filter(|inbox| !self.listening_since.contains_key(inbox))
            .collect();
        let inboxes = self.declare(world, new).await?;
        if inboxes.is_empty() {
            return Ok(());
        }

        let now = Instant::now();
        self.listening_since
            .extend(inboxes.iter().map(|inbox| (inbox.clone(), now)));
        let stop = cancel.child_token();
        self.groups.push(ListenerGroup {
            inboxes: inboxes.clone(),
            cancel: stop.clone(),
        });

        let role = self.factory.role(world.clone(), inboxes);
        roles.spawn(async move {
            if let Err(error) = role.run(stop.clone()).await {
                // An inbox may have been removed before listening began.
                tracing::warn!(%error, "some conversations have no listener for a moment");
            }
            // This tells `refresh` that the listener has ended.
            stop.cancel();
            Ok(())
        });
        Ok(())
    }

    /// Declares inboxes and returns those that now exist. A name that clashes with something else affects only its
    /// own conversation.
    async fn declare(&self, world: &World, inboxes: Vec<String>) -> PortResult<Vec<String>> {
        if inboxes.is_empty() {
            return Ok(inboxes);
        }

        let mut served = self.factory.runner.served.0.lock().await;
        let declared = match self.declare_on_bus(world, &inboxes).await {
            Ok(()) => inboxes,
            Err(error) if error.is_retryable() => return Err(error),
            // The bus refuses at least one of the names, so declare them one by one.
            Err(_) => {
                let mut declared = Vec::with_capacity(inboxes.len());
                for inbox in inboxes {
                    match self
                        .declare_on_bus(world, std::slice::from_ref(&inbox))
                        .await
                    {
                        Ok(()) => declared.push(inbox),
                        Err(error) if error.is_retryable() => return Err(error),
                        Err(error) => tracing::warn!(%inbox, %error, "a conversation has no inbox"),
                    }
                }
                declared
            }
        };
        served.extend(declared.iter().cloned());
        Ok(declared)
    }

    async fn declare_on_bus(&self, world: &World, inboxes: &[String]) -> PortResult<()> {
        let topology = world.topology_of_conversations(inboxes);
        self.factory.bus.declare(&topology).await
    }

    async fn remove(&mut self, world: &World, inboxes: Vec<String>) -> PortResult<()> {
        if inboxes.is_empty() {
            return Ok(());
        }
        let mut served = self.factory.runner.served.0.lock().await;
        self.factory.bus.remove(&world.name, &inboxes).await?;
        for inbox in &inboxes {
            served.remove(inbox);
            self.listening_since.remove(inbox);
            for group in &mut self.groups {
                group.inboxes.retain(|other| other != inbox);
            }
        }
        Ok(())
    }

    /// Removes all inboxes, after the bots that used them have left.
    pub(crate) async fn remove_all(&mut self, world: &World) -> PortResult<()> {
        let all = self.listening_since.keys().cloned().collect();
        self.remove(world, all).await
    }

    /// The inboxes of a world's active conversations, and those of them that this process should listen to.
    async fn active_inboxes(
        &self,
        world: &World,
        hosted: &[Slug],
    ) -> PortResult<(Inboxes, Inboxes)> {
        let hosted: HashSet<&str> = hosted.iter().map(Slug::as_str).collect();
        let mut all = HashSet::new();
        let mut ours = HashSet::new();
        let store = &**self.factory.runner.store();
        let mut pages = ConversationPages::new(store, world, ConversationStatus::Active);
        while let Some(page) = pages.next().await? {
            for conversation in page
                .iter()
                .filter(|conversation| conversation.kind != ConversationKind::Feed)
            {
                let inbox = world.inbox_between(&conversation.participants);
                if is_ours(world, &hosted, &conversation.participants) {
                    ours.insert(inbox.clone());
                }
                all.insert(inbox);
            }
        }
        Ok((all, ours))
    }
}

/// Whether the process that hosts these bots should listen to a conversation. The host of the first hosted
/// participant does; if no bot takes part, every process does.
fn is_ours(world: &World, hosted: &HashSet<&str>, participants: &[Name]) -> bool {
    // Somebody who is not in the cast may be a bot that this process doesn't know yet.
    let first_hosted_bot = participants.iter().find(|name| {
        world
            .character_named(name)
            .is_none_or(|who| who.origin == Origin::Registered && !who.has_dedicated_inbox())
    });
    first_hosted_bot.is_none_or(|name| hosted.contains(name.as_str()))
}
