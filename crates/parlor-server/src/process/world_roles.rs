//! The roles that a process can have in each of its worlds, and the tasks that a world needs for each of them.

use crate::process::server::Server;
use crate::process::workers::{Starts, named_characters, named_places};
use parlor_engine::settings::rooms::has_talks;
use parlor_talks::chat::ChatParts;
use parlor_workers::worker::cast::CastFilter;
use parlor_world::{Origin, World};
use std::sync::Arc;

#[derive(Clone)]
pub(crate) enum WorldRole {
    /// Answers the chats of worlds that name no inboxes for them. Every process that accepts lines or sweeps the outbox
    /// must have this role.
    LocalAnswers(ChatParts),
    /// Writes the answers in a world with chat.
    Responder(ChatParts),
    /// Stores and delivers those answers.
    Dispatcher(ChatParts),
    Cast(CastFilter),
    /// Acts for the characters that have these names.
    Characters(Vec<String>),
    /// Serves the named places, or all of them if none is named.
    Places(Vec<String>),
    /// Tracks which places are down. A process that serves all places already knows that they are up.
    PlaceWatch,
    Directory,
    /// Hosts as many bots as given, or else as the world asks for, in the worlds that have bots.
    UsualBots(Option<u32>),
    /// Hosts the bots that a command line asks for.
    Bots {
        names: Vec<String>,
        count: Option<u32>,
        dialect: Option<String>,
    },
    Jobs(Starts),
    Schedule,
    /// Begins a new run when the cast or the places of a world with travel change. One process of a server has this role.
    Journeys,
}

/// Identifies the tasks of a role in one world. It holds everything that they read only when they start, so they are
/// replaced exactly when it changes. Most tasks read the current world for each message, and are never replaced.
pub(super) type TaskKey = String;

impl WorldRole {
    /// The roles of a process that has them all.
    pub(super) fn all(chat: &ChatParts, bots: Option<u32>, starts: Starts) -> Vec<Self> {
        let mut roles = vec![
            Self::LocalAnswers(chat.clone()),
            Self::Responder(chat.clone()),
            Self::Dispatcher(chat.clone()),
            Self::Cast(CastFilter::All),
            Self::Places(Vec::new()),
            Self::Directory,
            Self::UsualBots(bots),
            Self::Journeys,
        ];
        if starts != Starts::None {
            roles.extend([Self::Jobs(starts), Self::Schedule]);
        }
        roles
    }

    /// True if its tasks go on when the world no longer needs them, to empty the inboxes of those who have left.
    pub(super) fn drains_inboxes(&self) -> bool {
        matches!(self, Self::Characters(_) | Self::Places(_))
    }

    /// The tasks that `world` needs for this role, as one key for each group of tasks. A key holds what the tasks
    /// depend on, so when it changes, they are replaced.
    pub(super) fn tasks(&self, server: &Server, world: &World) -> anyhow::Result<Vec<TaskKey>> {
        if world.is_placeholder() {
            let is_needed = matches!(self, Self::LocalAnswers(_));
            return Ok(if is_needed {
                vec![TaskKey::new()]
            } else {
                Vec::new()
            });
        }

        let has_chat = world.has_chat();
        // The key is empty for tasks that never have to be replaced.
        let (is_needed, key) = match self {
            Self::LocalAnswers(_) => (
                has_talks(world) && !has_chat && server.parts.store.keeps_lines(),
                TaskKey::new(),
            ),
            Self::Responder(_) | Self::Dispatcher(_) => (has_chat, TaskKey::new()),
            Self::Cast(_) => (!has_chat, TaskKey::new()),
            Self::Characters(names) => {
                let characters = named_characters(world, names)?;
                let inboxes: Vec<_> = characters.iter().map(|who| world.inbox_of(who)).collect();
                (true, format!("{inboxes:?}"))
            }
            Self::Places(names) => {
                let places = named_places(world, names)?;
                if has_chat {
                    return Ok(Vec::new());
                }
                return Ok(places
                    .into_iter()
                    .map(|place| world.inbox_of_place(place))
                    .collect());
            }
            Self::PlaceWatch => (true, TaskKey::new()),
            Self::Directory => (world.has_bots() && !has_chat, TaskKey::new()),
            Self::UsualBots(_) => (world.has_bots() && !has_chat, bots_key(world)),
            Self::Bots { .. } => (true, bots_key(world)),
            Self::Jobs(_) => {
                let is_mystery = world.plot.mystery.is_some();
                (
                    true,
                    format!(
                        "{:?}",
                        (world.trigger.start, world.has_travel(), is_mystery)
                    ),
                )
            }
            Self::Schedule => (!has_chat, world.edition.number.to_string()),
            Self::Journeys if world.has_travel() => (true, roster_key(world)),
            Self::Journeys => (false, TaskKey::new()),
        };
        Ok(if is_needed { vec![key] } else { Vec::new() })
    }

    /// Starts the tasks that `key` stands for. `replaces` is true if they take the place of earlier ones.
    pub(super) fn start(
        &self,
        server: &Server,
        world: &Arc<World>,
        key: &str,
        replaces: bool,
    ) -> anyhow::Result<()> {
        match self {
            Self::LocalAnswers(chat) => {
                server.start_responder(world, chat);
                server.start_dispatcher(world, chat);
            }
            Self::Responder(chat) => server.start_responder(world, chat),
            Self::Dispatcher(chat) => server.start_dispatcher(world, chat),
            Self::Cast(whom) => server.start_cast(world, *whom),
            Self::Characters(names) => {
                server.start_characters(world, &named_characters(world, names)?)
            }
            Self::Places(_) => {
                let mut places = world.places.iter();
                if let Some(place) = places.find(|place| world.inbox_of_place(place) == key) {
                    server.start_place(world, place);
                }
            }
            Self::PlaceWatch => server.start_place_watch(world),
            Self::Directory => server.start_directory(world),
            Self::UsualBots(count) => {
                let count = count.unwrap_or_else(|| server.usual_bots(world));
                server.start_bots(world, &[], Some(count), None)?;
            }
            Self::Bots {
                names,
                count,
                dialect,
            } => server.start_bots(world, names, *count, dialect.clone())?,
            Self::Jobs(starts) => server.start_jobs(world, *starts),
            Self::Schedule => server.start_schedule(world)?,
            Self::Journeys if replaces => server.begin_run_anew(world),
            Self::Journeys => {}
        }
        Ok(())
    }
}

/// A key that changes with the settings of the world's bots and their feed.
fn bots_key(world: &World) -> TaskKey {
    let settings = ["bots", "feed"].map(|name| world.mechanics.get(name));
    format!("{settings:?}")
}

/// A key that changes with the characters and places of a world's file, but not with their order.
fn roster_key(world: &World) -> TaskKey {
    let cast = world.cast.iter().filter(|who| who.origin == Origin::World);
    let places = world.places.iter().map(|place| world.inbox_of_place(place));
    let mut names: Vec<_> = cast.map(|who| who.slug.to_string()).chain(places).collect();
    names.sort_unstable();
    names.join(" ")
}
