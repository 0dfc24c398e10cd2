//! `parlor top`: shows a running server's activity on a terminal.
//!
//! The screen is a `Board`, changed by keys and by `ServerUpdate`; `view` draws it, and `ApiClient` fetches
//! the data for the current view.

mod board;
mod client;
mod data;
mod panes;
mod table;
#[cfg(test)]
mod tests;
mod transcript;
mod view;

use anyhow::{Context, bail};
use board::{Board, ServerUpdate};
use clap::Args;
use client::ApiClient;
use crossterm::event::{Event, EventStream};
use futures::StreamExt;
use parlor_console::ExitStatus;
use parlor_console::render;
use parlor_model::{Clock, SystemClock};
use parlor_os::StopRequest;
use parlor_os::signals::StopListener;
use parlor_server::flags::ServerArgs;
use parlor_server::process::lifecycle::Lifecycle;
use ratatui::DefaultTerminal;
use std::io::IsTerminal;
use std::mem::ManuallyDrop;
use std::time::Duration;
use tokio::sync::{mpsc, watch};

/// How often an idle screen is redrawn, since it shows how long ago things happened.
const TICK: Duration = Duration::from_secs(1);
/// The maximum number of updates that wait to be shown.
const UPDATES_MAX: usize = 64;

#[derive(Debug, Args)]
pub struct TopArgs {
    /// The server's address, the same as --url
    #[arg(value_name = "URL")]
    address: Option<String>,
    #[command(flatten)]
    server: ServerArgs,
    /// Begin with this world
    #[arg(long)]
    world: Option<String>,
    /// Only prints which commands have JSON output
    #[arg(long, hide = true)]
    json: bool,
}

impl TopArgs {
    /// The server, where one is named.
    pub fn named_server(&self) -> Option<&str> {
        self.address.as_deref().or(self.server.url.as_deref())
    }
}

/// Shows the server at `url` until the user quits.
pub async fn run(args: TopArgs, url: &str) -> anyhow::Result<ExitStatus> {
    if args.json || !is_interactive() {
        bail!(
            "`parlor top` draws on a terminal, for people; `parlor watch --format jsonl` prints what is said, \
             and /api/stats, /api/bus/inboxes and /api/directory of the server have the figures as JSON"
        );
    }

    let server = ApiClient::new(url)?;
    server.check_reachable(args.world.as_deref()).await?;
    let board = Board::new(args.world);
    let (query_sender, query_receiver) = watch::channel(board.query());
    let (update_sender, updates) = mpsc::channel(UPDATES_MAX);

    let lifecycle = Lifecycle::new().context("signal handlers can't be installed")?;
    let mut hang_up =
        StopListener::new(&[StopRequest::HangUp]).context("signal handlers can't be installed")?;
    let mut screen = Screen::open().context("the terminal can't be drawn on")?;
    // All of these run in one task, so that if one of them panics the others end with it.
    tokio::select! {
        () = run_screen(&mut screen.0, board, &query_sender, updates) => {}
        () = server.follow(query_receiver, update_sender) => {}
        () = lifecycle.until_stopped() => {}
        () = hang_up.next() => {}
    }
    Ok(ExitStatus::Success)
}

/// Whether standard input and output are an interactive terminal that can do more than print lines.
fn is_interactive() -> bool {
    let dumb = std::env::var_os("TERM").is_some_and(|kind| kind == "dumb");
    !dumb && std::io::stdout().is_terminal() && std::io::stdin().is_terminal()
}

/// A terminal that is restored on drop, or on a panic.
struct Screen(ManuallyDrop<DefaultTerminal>);

impl Screen {
    fn open() -> std::io::Result<Self> {
        ratatui::try_init()
            .map(|terminal| Self(ManuallyDrop::new(terminal)))
            .inspect_err(|_| ratatui::restore())
    }
}

impl Drop for Screen {
    /// Stays silent if the terminal is gone. ratatui's own drop would write a complaint to it, and panic when that
    /// write fails too, so its terminal is never dropped.
    fn drop(&mut self) {
        let _ = self.0.show_cursor();
        let _ = ratatui::try_restore();
    }
}

/// Draws the screen and handles keys until the user quits.
async fn run_screen(
    terminal: &mut DefaultTerminal,
    mut board: Board,
    query_sender: &watch::Sender<board::BoardQuery>,
    mut updates: mpsc::Receiver<ServerUpdate>,
) {
    let has_colours = render::colours(&std::io::stdout());
    let mut keys = EventStream::new();
    let mut tick = tokio::time::interval(TICK);
    while !board.has_quit {
        let draw_result = terminal.draw(|frame| {
            view::draw(frame, &board, SystemClock.now());
            if !has_colours {
                view::strip_colours(frame.buffer_mut());
            }
        });
        if draw_result.is_err() {
            // The terminal is gone.
            return;
        }

        tokio::select! {
            key = keys.next() => match key {
                Some(Ok(Event::Key(key))) if key.is_press() => board.handle_key(key),
                Some(Ok(_)) => {}
                Some(Err(_)) | None => return,
            },
            Some(update) = updates.recv() => {
                board.apply_update(update, SystemClock.now());
                // All waiting updates are applied before the screen is drawn again.
                while let Ok(update) = updates.try_recv() {
                    board.apply_update(update, SystemClock.now());
                }
            }
            _ = tick.tick() => {}
        }

        // The client is woken only if the screen now needs other data.
        let query = board.query();
        query_sender.send_if_modified(|current| {
            let changed = *current != query;
            *current = query;
            changed
        });
    }
}
