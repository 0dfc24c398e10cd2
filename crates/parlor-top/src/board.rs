//! The state of the screen: the server's data, the current view, and how keys change it. Does no I/O.

use super::data::{MessageRow, RefusalReason, ScreenData, WorldSnapshot};
use super::panes::Tab;
use super::table::{ColumnOrder, PaneRow, arrange};
use super::transcript::LiveTranscript;
use chrono::{DateTime, Utc};
use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};
use std::collections::VecDeque;
use std::sync::Arc;

/// How many samples of an inbox's depth are kept, one per second.
const HISTORY: usize = 120;
/// Rows that Page Up and Page Down move the selection by.
const PAGE: isize = 10;
const FILTER_CHARS_MAX: usize = 80;

/// What the screen currently needs from the server.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(super) struct BoardQuery {
    /// `None`: the first world.
    pub(super) world: Option<String>,
    pub(super) tab: Tab,
    /// Only bots whose names start with this, for when there are too many to list.
    pub(super) named: String,
    /// Only conversations with this participant.
    pub(super) with: Option<String>,
    /// The conversation being followed.
    pub(super) followed: Option<String>,
}

#[derive(Debug)]
pub(super) enum ServerUpdate {
    Figures(Box<WorldSnapshot>),
    /// Lines of a conversation, in order.
    Said(String, Vec<MessageRow>),
    Over(String),
    /// A conversation can't be followed at the moment, for the given reason.
    Interrupted(String, RefusalReason),
    /// The figures could not be fetched, for the given reason.
    Away(RefusalReason),
}

/// A pane's filter, sort order and selection.
#[derive(Debug, Clone, Default)]
pub(super) struct PaneView {
    pub(super) filter: String,
    pub(super) sort: Option<ColumnOrder>,
    /// The selected row's index, and its key.
    selected: usize,
    key: Option<String>,
}

/// The screen.
#[derive(Debug, Default)]
pub(super) struct Board {
    latest: ScreenData,
    /// The snapshot shown instead while the screen is frozen.
    held: Option<ScreenData>,
    /// The time since which no figures could be fetched, and the reason.
    pub(super) away: Option<(DateTime<Utc>, RefusalReason)>,
    pub(super) tab: Tab,
    views: [PaneView; Tab::ALL.len()],
    pub(super) typing: bool,
    pub(super) help: bool,
    pub(super) transcript: Option<LiveTranscript>,
    pub(super) with: Option<String>,
    world: Option<String>,
    pub(super) ended: bool,
}

impl Board {
    pub(super) fn new(world: Option<String>) -> Self {
        Self {
            world,
            ..Self::default()
        }
    }

    pub(super) fn shown(&self) -> &ScreenData {
        self.held.as_ref().unwrap_or(&self.latest)
    }

    pub(super) fn is_held(&self) -> bool {
        self.held.is_some()
    }

    pub(super) fn view(&self) -> &PaneView {
        &self.views[self.tab as usize]
    }

    fn view_mut(&mut self) -> &mut PaneView {
        &mut self.views[self.tab as usize]
    }

    /// The query for the current state of the screen.
    pub(super) fn query(&self) -> BoardQuery {
        let people = &self.views[Tab::People as usize].filter;
        BoardQuery {
            world: self.world.clone(),
            tab: self.tab,
            named: people.clone(),
            with: self.with.clone(),
            followed: self
                .transcript
                .as_ref()
                .map(|open| open.conversation.id.clone()),
        }
    }

    /// The pane's rows, filtered and sorted; `None` if none have been received yet.
    pub(super) fn rows(&self) -> Option<Result<Vec<PaneRow>, &str>> {
        let rows = self.tab.rows(self.shown())?;
        Some(rows.map(|mut rows| {
            let view = self.view();
            arrange(&mut rows, &view.filter, view.sort);
            rows
        }))
    }

    /// The index of the selected row. The selection follows its row when that moves.
    pub(super) fn selected(&self, rows: &[PaneRow]) -> usize {
        let view = self.view();
        view.key
            .as_ref()
            .and_then(|key| rows.iter().position(|row| row.key == *key))
            .unwrap_or(view.selected.min(rows.len().saturating_sub(1)))
    }

    /// Applies an update from the server.
    pub(super) fn take(&mut self, update: ServerUpdate, now: DateTime<Utc>) {
        match update {
            ServerUpdate::Figures(figures) => {
                self.away = None;
                self.figures(*figures, now);
            }
            ServerUpdate::Said(conversation, lines) => {
                let held = self.is_held();
                if let Some(transcript) = self.transcript_of(&conversation) {
                    transcript.hear(lines, held);
                }
            }
            ServerUpdate::Over(conversation) => {
                if let Some(transcript) = self.transcript_of(&conversation) {
                    transcript.over = true;
                }
            }
            ServerUpdate::Interrupted(conversation, why) => {
                if let Some(transcript) = self.transcript_of(&conversation) {
                    transcript.interruption = Some(why);
                }
            }
            ServerUpdate::Away(why) => {
                let since = self.away.take().map_or(now, |(since, _)| since);
                self.away = Some((since, why));
            }
        }
    }

    /// The transcript, unless the user has left this conversation meanwhile.
    fn transcript_of(&mut self, conversation: &str) -> Option<&mut LiveTranscript> {
        self.transcript
            .as_mut()
            .filter(|open| open.conversation.id == conversation)
    }

    fn figures(&mut self, figures: WorldSnapshot, now: DateTime<Utc>) {
        let latest = &mut self.latest;
        if latest.figures.world.name != figures.world.name {
            *latest = ScreenData::default();
        }

        if let Some(stats) = &figures.stats {
            remember(&mut latest.rates, stats.messages_per_second.round() as u64);
        }
        if let Some(Ok(list)) = &figures.inboxes {
            let mut before = std::mem::take(Arc::make_mut(&mut latest.depths));
            let depths = list.items.iter().map(|inbox| {
                let mut depths = before.remove(&inbox.name).unwrap_or_default();
                remember(&mut depths, inbox.ready + inbox.unacked);
                (inbox.name.clone(), depths)
            });
            latest.depths = Arc::new(depths.collect());
        }

        let before = std::mem::replace(&mut latest.figures, figures);
        // Hidden panes are not requested, so they keep their previous data.
        let figures = &mut latest.figures;
        figures.inboxes = figures.inboxes.take().or(before.inboxes);
        figures.people = figures.people.take().or(before.people);
        figures.conversations = figures.conversations.take().or(before.conversations);
        figures.roles = figures.roles.take().or(before.roles);
        latest.at = now;
    }

    pub(super) fn press(&mut self, key: KeyEvent) {
        let control = key.modifiers.contains(KeyModifiers::CONTROL);
        if control && key.code == KeyCode::Char('c') {
            self.ended = true;
        } else if self.typing {
            self.type_filter(key.code);
        } else if self.help {
            self.help = false;
        } else if !control && !self.press_anywhere(key.code) {
            match self.transcript {
                Some(_) => self.press_listening(key.code),
                None => self.press_pane(key.code),
            }
        }
    }

    /// Handles the keys that mean the same everywhere. Returns false for any other key.
    fn press_anywhere(&mut self, code: KeyCode) -> bool {
        match code {
            KeyCode::Char('q') => self.ended = true,
            KeyCode::Char('?') | KeyCode::F(1) => self.help = true,
            KeyCode::Char('p' | ' ') => self.hold(),
            KeyCode::Char(digit @ '1'..='4') => {
                let at = digit as usize - '1' as usize;
                self.turn_to(Tab::ALL[at]);
            }
            KeyCode::Tab | KeyCode::Right => self.turn_by(1),
            KeyCode::BackTab | KeyCode::Left => self.turn_by(Tab::ALL.len() - 1),
            _ => return false,
        }
        true
    }

    fn press_listening(&mut self, code: KeyCode) {
        let Some(transcript) = &mut self.transcript else {
            return;
        };
        match code {
            KeyCode::Esc | KeyCode::Enter | KeyCode::Backspace => self.transcript = None,
            KeyCode::Up | KeyCode::Char('k') => transcript.scroll(1),
            KeyCode::Down | KeyCode::Char('j') => transcript.scroll(-1),
            KeyCode::PageUp => transcript.scroll(PAGE),
            KeyCode::PageDown => transcript.scroll(-PAGE),
            KeyCode::Home => transcript.scroll(isize::MAX),
            KeyCode::End => transcript.scroll(isize::MIN),
            _ => {}
        }
    }

    fn press_pane(&mut self, code: KeyCode) {
        match code {
            KeyCode::Up | KeyCode::Char('k') => self.move_by(-1),
            KeyCode::Down | KeyCode::Char('j') => self.move_by(1),
            KeyCode::PageUp => self.move_by(-PAGE),
            KeyCode::PageDown => self.move_by(PAGE),
            KeyCode::Home => self.move_by(isize::MIN),
            KeyCode::End => self.move_by(isize::MAX),
            KeyCode::Char('/') => self.typing = true,
            KeyCode::Char('s') => self.sort_by_next(),
            KeyCode::Char('r') => {
                if let Some(sort) = &mut self.view_mut().sort {
                    sort.is_descending = !sort.is_descending;
                }
            }
            KeyCode::Char('w') => self.next_world(),
            KeyCode::Enter => self.open(),
            KeyCode::Esc if !self.view().filter.is_empty() => self.view_mut().filter.clear(),
            KeyCode::Esc if self.tab == Tab::Conversations => self.with = None,
            _ => {}
        }
    }

    fn type_filter(&mut self, code: KeyCode) {
        let filter = &mut self.views[self.tab as usize].filter;
        match code {
            KeyCode::Enter => self.typing = false,
            KeyCode::Esc => {
                filter.clear();
                self.typing = false;
            }
            KeyCode::Backspace => {
                filter.pop();
            }
            KeyCode::Char(c) if filter.chars().count() < FILTER_CHARS_MAX => filter.push(c),
            _ => {}
        }
    }

    fn hold(&mut self) {
        if self.held.take().is_none() {
            self.held = Some(self.latest.clone());
        } else if let Some(transcript) = &mut self.transcript {
            transcript.catch_up();
        }
    }

    fn turn_by(&mut self, steps: usize) {
        self.turn_to(Tab::ALL[(self.tab as usize + steps) % Tab::ALL.len()]);
    }

    fn turn_to(&mut self, tab: Tab) {
        self.tab = tab;
        self.transcript = None;
    }

    fn move_by(&mut self, by: isize) {
        let Some(Ok(rows)) = self.rows() else { return };
        let last = rows.len().saturating_sub(1);
        let at = self.selected(&rows).saturating_add_signed(by).min(last);
        let key = rows.get(at).map(|row| row.key.clone());
        let view = self.view_mut();
        (view.selected, view.key) = (at, key);
    }

    /// Sorts by the next column; after the last, returns to the server's order. Numbers sort descending first.
    fn sort_by_next(&mut self) {
        let columns = self.tab.columns().len();
        let next = self.view().sort.map_or(0, |sort| sort.column + 1);
        let Some(Ok(rows)) = self.tab.rows(self.shown()) else {
            return;
        };
        let is_descending = rows
            .first()
            .and_then(|row| row.cells.get(next))
            .is_some_and(|(cell, _)| cell.sorts_down());
        self.view_mut().sort = (next < columns).then_some(ColumnOrder {
            column: next,
            is_descending,
        });
    }

    fn next_world(&mut self) {
        let figures = &self.latest.figures;
        let next = figures
            .worlds
            .iter()
            .position(|w| *w == figures.world.name)
            .map_or(0, |at| (at + 1) % figures.worlds.len());
        self.world = figures.worlds.get(next).cloned();
        self.held = None;
        self.with = None;
    }

    /// Follows the selected conversation, or lists the conversations of the selected character.
    fn open(&mut self) {
        let Some(Ok(rows)) = self.rows() else { return };
        let Some(row) = rows.get(self.selected(&rows)) else {
            return;
        };
        let key = row.key.clone();
        match self.tab {
            Tab::Conversations => {
                let Some(Ok(list)) = &self.shown().figures.conversations else {
                    return;
                };
                self.transcript = list
                    .items
                    .iter()
                    .find(|conversation| conversation.id == key)
                    .cloned()
                    .map(LiveTranscript::new);
            }
            Tab::People => {
                self.with = Some(key);
                self.views[Tab::Conversations as usize] = PaneView::default();
                self.latest.figures.conversations = None;
                self.held = None;
                self.tab = Tab::Conversations;
            }
            Tab::Inboxes | Tab::Roles => {}
        }
    }
}

fn remember(history: &mut VecDeque<u64>, value: u64) {
    if history.len() == HISTORY {
        history.pop_front();
    }
    history.push_back(value);
}
