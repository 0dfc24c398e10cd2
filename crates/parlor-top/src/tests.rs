//! The screen as it is drawn, and what keys do to it.

use super::board::{Board, ServerUpdate};
use super::data::{
    ConversationRow, InboxRow, MessageRow, PaneRows, ResidentRow, RoleRow, StatsRow, WorldRow,
    WorldSnapshot,
};
use super::panes::Tab;
use super::view;
use chrono::{DateTime, TimeDelta, Utc};
use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};
use ratatui::Terminal;
use ratatui::backend::TestBackend;
use ratatui::style::Color;
use std::sync::Arc;

fn noon() -> DateTime<Utc> {
    "2026-01-31T12:00:00Z".parse().unwrap()
}

fn pane<T>(items: Vec<T>) -> Option<Result<Arc<PaneRows<T>>, String>> {
    let count = items.len();
    Some(Ok(Arc::new(PaneRows {
        items,
        count,
        has_more: false,
    })))
}

fn inbox(name: &str, ready: u64, consumers: u64) -> InboxRow {
    InboxRow {
        name: format!("chatter.{name}"),
        ready,
        consumers,
        unacked: 1,
        published_per_second: 0.4,
        delivered_per_second: 12.0,
        ..InboxRow::default()
    }
}

fn person(name: &str, busy: usize, foreign: bool) -> ResidentRow {
    ResidentRow {
        name: name.to_owned(),
        since: Some(noon() - TimeDelta::minutes(5)),
        last_seen: Some(noon() - TimeDelta::seconds(1)),
        inbox: Some(format!("chatter.{name}")),
        dialect: (!foreign).then(|| "gibberish".to_owned()),
        busy,
        foreign,
    }
}

fn conversation(id: &str, who: [&str; 2], status: &str) -> ConversationRow {
    ConversationRow {
        id: id.to_owned(),
        kind: "duet".to_owned(),
        status: status.to_owned(),
        participants: who.map(str::to_owned).into(),
        topic: Some("the length of the queue".to_owned()),
        exchanges: 4,
        created_at: noon() - TimeDelta::seconds(42),
    }
}

fn figures() -> WorldSnapshot {
    let world = WorldRow {
        name: "chatter".to_owned(),
        title: "Chatter".to_owned(),
        access: "open".to_owned(),
        pace: "500ms".to_owned(),
        ..WorldRow::default()
    };
    let role = RoleRow {
        role: "all".to_owned(),
        worlds: vec!["chatter".to_owned()],
        pid: Some(4711),
        host: "stage-2".to_owned(),
        started_at: noon() - TimeDelta::hours(3),
        last_seen: Some(noon()),
        status: "up".to_owned(),
        ..RoleRow::default()
    };
    WorldSnapshot {
        worlds: vec!["chatter".to_owned(), "friends".to_owned()],
        stats: Some(StatsRow {
            messages_per_second: 12.4,
            conversations_closed: 12_345,
            outbox_depth: 3,
            live_viewers: 2,
            messages_lost: 0,
        }),
        inboxes: pane(vec![
            inbox("abc123", 0, 1),
            inbox("def456", 7, 1),
            inbox("xyz789", 2, 0),
        ]),
        people: pane(vec![
            person("abc123", 1, false),
            person("def456", 1, false),
            person("parrot", 0, true),
        ]),
        conversations: Some(Ok(Arc::new(PaneRows {
            items: vec![
                conversation("one", ["abc123", "def456"], "ACTIVE"),
                conversation("two", ["parrot", "abc123"], "CLOSED"),
            ],
            count: 1,
            has_more: false,
        }))),
        roles: pane(vec![role]),
        world,
    }
}

fn board() -> Board {
    let mut board = Board::new(None);
    for ready in [0, 3, 7] {
        let mut figures = figures();
        let inboxes = vec![inbox("abc123", 0, 1), inbox("def456", ready, 1)];
        let last = vec![inbox("xyz789", 2, 0)];
        figures.inboxes = pane([inboxes, last].concat());
        board.apply_update(ServerUpdate::Figures(Box::new(figures)), noon());
    }
    board
}

fn press(board: &mut Board, keys: &str) {
    for key in keys.chars() {
        let code = match key {
            '\n' => KeyCode::Enter,
            '\u{1b}' => KeyCode::Esc,
            '↓' => KeyCode::Down,
            '↑' => KeyCode::Up,
            key => KeyCode::Char(key),
        };
        board.handle_key(KeyEvent::new(code, KeyModifiers::NONE));
    }
}

fn screen(board: &Board, width: u16, height: u16) -> String {
    let mut terminal = Terminal::new(TestBackend::new(width, height)).unwrap();
    terminal
        .draw(|frame| view::draw(frame, board, noon()))
        .unwrap();
    terminal.backend().to_string()
}

fn said(n: u32, from: &str, text: &str) -> MessageRow {
    MessageRow {
        id: n.to_string(),
        from: from.to_owned(),
        text: text.to_owned(),
        kind: "line".to_owned(),
    }
}

#[test]
fn every_pane_fits_a_small_terminal() {
    let mut board = board();
    for (key, name) in ["1", "2", "3", "4", "?"]
        .into_iter()
        .zip(["inboxes", "people", "talks", "roles", "help"])
    {
        press(&mut board, key);
        insta::assert_snapshot!(name, screen(&board, 80, 14));
    }
}

#[test]
fn the_smallest_terminal_shows_names_and_all_keys() {
    let mut board = board();
    insta::assert_snapshot!("smallest", screen(&board, 60, 10));
    press(&mut board, "?");
    insta::assert_snapshot!("smallest_help", screen(&board, 60, 10));
    assert!(screen(&board, 59, 10).contains("needs 60 columns"));
}

#[test]
fn a_wide_terminal_shows_more() {
    insta::assert_snapshot!("wide", screen(&board(), 140, 14));
}

#[test]
fn a_conversation_can_be_followed_and_left() {
    let mut board = board();
    press(&mut board, "3\n");
    assert_eq!(board.query().followed.as_deref(), Some("one"));
    let long = "What a queue! It goes round the house, twice, and nobody at its end remembers what it is for.";
    let lines = vec![said(1, "abc123", "Hello?"), said(2, "def456", long)];
    board.apply_update(ServerUpdate::Lines("one".to_owned(), lines), noon());
    board.apply_update(
        ServerUpdate::Lines("two".to_owned(), vec![said(9, "x", "elsewhere")]),
        noon(),
    );
    insta::assert_snapshot!("listening", screen(&board, 80, 14));
    board.apply_update(ServerUpdate::Ended("one".to_owned()), noon());
    assert!(screen(&board, 80, 14).contains("they have finished"));
    press(&mut board, "\u{1b}");
    assert_eq!(board.query().followed, None);
    assert_eq!(board.tab, Tab::Conversations);
}

#[test]
fn an_interrupted_transcript_shows_the_reason() {
    let mut board = board();
    press(&mut board, "3\n");
    let interruption = ServerUpdate::Interrupted("one".to_owned(), "connection refused".to_owned());
    board.apply_update(interruption, noon());
    assert!(screen(&board, 80, 14).contains("nothing is heard: connection refused"));
    board.apply_update(ServerUpdate::Lines("one".to_owned(), Vec::new()), noon());
    assert!(screen(&board, 80, 14).contains("listening"));
}

#[test]
fn a_filter_is_typed_kept_and_dropped() {
    let mut board = board();
    press(&mut board, "/qdef");
    assert!(!board.has_quit, "q is a letter there");
    assert!(screen(&board, 80, 14).contains("No row has these words."));
    press(&mut board, "\u{1b}/def\n");
    let filtered = screen(&board, 80, 14);
    assert!(filtered.contains("chatter.def456") && !filtered.contains("chatter.abc123"));
    press(&mut board, "\u{1b}");
    assert!(screen(&board, 80, 14).contains("chatter.abc123"));
}

#[test]
fn the_selection_stays_with_its_row_when_rows_are_sorted() {
    let mut board = board();
    press(&mut board, "↓");
    let key = |board: &Board| {
        let rows = board.rows().unwrap().unwrap();
        (
            board.selected(&rows),
            rows[board.selected(&rows)].key.clone(),
        )
    };
    assert_eq!(key(&board), (1, "chatter.def456".to_owned()));
    press(&mut board, "ss");
    assert_eq!(
        key(&board),
        (0, "chatter.def456".to_owned()),
        "the deepest comes first"
    );
    press(&mut board, "r");
    assert_eq!(key(&board), (2, "chatter.def456".to_owned()));
}

#[test]
fn a_held_screen_does_not_change_until_it_is_released() {
    let mut board = board();
    press(&mut board, "p");
    let before = screen(&board, 80, 14);
    assert!(before.contains("held"));
    let mut later = figures();
    later.inboxes = pane(vec![inbox("newcomer", 0, 1)]);
    board.apply_update(ServerUpdate::Figures(Box::new(later)), noon());
    assert_eq!(screen(&board, 80, 14), before);
    press(&mut board, "p");
    assert!(screen(&board, 80, 14).contains("newcomer"));
}

#[test]
fn a_lost_connection_is_reported_and_the_last_data_stays_visible() {
    let mut board = board();
    let gone = || ServerUpdate::Away("connection refused".to_owned());
    board.apply_update(gone(), noon() - TimeDelta::seconds(12));
    board.apply_update(gone(), noon());
    let away = screen(&board, 80, 14);
    assert!(away.contains("not live for 12s; trying again"), "{away}");
    assert!(away.contains("connection refused"), "{away}");
    assert!(away.contains("chatter.def456"));
    board.apply_update(ServerUpdate::Figures(Box::new(figures())), noon());
    assert!(screen(&board, 80, 14).contains("live"));
}

#[test]
fn enter_on_a_resident_lists_their_conversations() {
    let mut board = board();
    press(&mut board, "2↓↓\n");
    assert_eq!(board.tab, Tab::Conversations);
    assert_eq!(board.query().participant.as_deref(), Some("parrot"));
    assert!(screen(&board, 80, 14).contains("Asking"));
    press(&mut board, "\u{1b}");
    assert_eq!(board.query().participant, None);
}

#[test]
fn w_switches_to_the_next_world() {
    let mut board = board();
    press(&mut board, "w");
    assert_eq!(board.query().world.as_deref(), Some("friends"));
}

#[test]
fn no_terminal_size_or_text_breaks_the_screen() {
    let mut board = board();
    press(&mut board, "3\n");
    let hostile = "\u{1b}[31m\u{202e}漢字😀\u{0}\t\n ".repeat(40);
    let lines = vec![said(1, "", &hostile), said(2, &hostile, "")];
    board.apply_update(ServerUpdate::Lines("one".to_owned(), lines), noon());
    board.apply_update(ServerUpdate::Figures(Box::new(called(&hostile))), noon());
    for key in ["", "\u{1b}", "2", "1", "4", "?"] {
        press(&mut board, key);
        for (width, height) in [(1, 1), (5, 40), (60, 10), (80, 24), (200, 60), (300, 3)] {
            let screen = screen(&board, width, height);
            let obeyed = |c: char| c != '\n' && parlor_console::render::controls_terminal(c);
            assert!(!screen.contains(obeyed), "{screen:?}");
        }
    }
}

/// A snapshot in which everything and everybody has this name.
fn called(name: &str) -> WorldSnapshot {
    let mut figures = figures();
    figures.world.title = name.to_owned();
    figures.inboxes = pane(vec![inbox(name, 1, 1)]);
    figures.people = pane(vec![person(name, 1, false)]);
    figures.conversations = pane(vec![conversation("one", [name, name], "ACTIVE")]);
    figures.roles = Some(Err(name.to_owned()));
    figures
}

#[test]
fn without_colours_the_screen_says_the_same() {
    let mut terminal = Terminal::new(TestBackend::new(80, 14)).unwrap();
    let drawn = terminal.draw(|frame| {
        view::draw(frame, &board(), noon());
        view::strip_colours(frame.buffer_mut());
    });
    let cells = &drawn.unwrap().buffer.content;
    assert!(cells.iter().all(|cell| cell.fg == Color::Reset));
    assert_eq!(terminal.backend().to_string(), screen(&board(), 80, 14));
}
