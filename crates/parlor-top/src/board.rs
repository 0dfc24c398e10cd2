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
    pub(super) name_prefix: String,
    /// Only conversations with this participant.
    pub(super) participant: Option<String>,
    /// The conversation being followed.
    pub(super) followed: Option<String>,
}

#[derive(Debug)]
pub(super) enum ServerUpdate {
    Figures(Box<WorldSnapshot>),
    /// A conversation's id, and new lines of it in order.
    Lines(String, Vec<MessageRow>),
    /// The conversation with this id has ended.
    Ended(String),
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
    /// The selected row's index, which is used if no row has `selected_key`.
    selected_index: usize,
    selected_key: Option<String>,
}

/// The screen.
#[derive(Debug, Default)]
pub(super) struct Board {
    latest: ScreenData,
    /// The snapshot shown instead while the screen is frozen.
    frozen: Option<ScreenData>,
    /// The time since which no figures could be fetched, and the reason.
    pub(super) outage: Option<(DateTime<Utc>, RefusalReason)>,
    pub(super) tab: Tab,
    views: [PaneView; Tab::ALL.len()],
    /// True while keys are typed into the filter.
    pub(super) is_typing_filter: bool,
    pub(super) shows_help: bool,
    pub(super) transcript: Option<LiveTranscript>,
    /// The character whose conversations are listed, or `None` for all conversations.
    pub(super) participant: Option<String>,
    world: Option<String>,
    pub(super) has_quit: bool,
}

impl Board {
    pub(super) fn new(world: Option<String>) -> Self {
        Self {
            world,
            ..Self::default()
        }
    }

    /// The data on the screen: the frozen snapshot if there is one, and otherwise the latest.
    pub(super) fn visible_data(&self) -> &ScreenData {
        self.frozen.as_ref().unwrap_or(&self.latest)
    }

    pub(super) fn is_frozen(&self) -> bool {
        self.frozen.is_some()
    }

    pub(super) fn view(&self) -> &PaneView {
        &self.views[self.tab as usize]
    }

    fn view_mut(&mut self) -> &mut PaneView {
        &mut self.views[self.tab as usize]
    }

    /// The query for the current state of the screen.
    pub(super) fn query(&self) -> BoardQuery {
        let people_filter = &self.views[Tab::People as usize].filter;
        BoardQuery {
            world: self.world.clone(),
            tab: self.tab,
            name_prefix: people_filter.clone(),
            participant: self.participant.clone(),
            followed: self
                .transcript
                .as_ref()
                .map(|transcript| transcript.conversation.id.clone()),
        }
    }

    /// The pane's rows, filtered and sorted; `None` if none have been received yet.
    pub(super) fn rows(&self) -> Option<Result<Vec<PaneRow>, &str>> {
        let rows = self.tab.rows(self.visible_data())?;
        Some(rows.map(|mut rows| {
            let view = self.view();
            arrange(&mut rows, &view.filter, view.sort);
            rows
        }))
    }

    /// The index of the selected row. The selection follows its row when that moves.
    pub(super) fn selected(&self, rows: &[PaneRow]) -> usize {
        let view = self.view();
        view.selected_key
            .as_ref()
            .and_then(|key| rows.iter().position(|row| row.key == *key))
            .unwrap_or(view.selected_index.min(rows.len().saturating_sub(1)))
    }

    /// Applies an update from the server.
    pub(super) fn apply_update(&mut self, update: ServerUpdate, now: DateTime<Utc>) {
        match update {
            ServerUpdate::Figures(figures) => {
                self.outage = None;
                self.apply_snapshot(*figures, now);
            }
            ServerUpdate::Lines(conversation, lines) => {
                let is_frozen = self.is_frozen();
                if let Some(transcript) = self.transcript_of(&conversation) {
                    transcript.add_lines(lines, is_frozen);
                }
            }
            ServerUpdate::Ended(conversation) => {
                if let Some(transcript) = self.transcript_of(&conversation) {
                    transcript.is_over = true;
                }
            }
            ServerUpdate::Interrupted(conversation, reason) => {
                if let Some(transcript) = self.transcript_of(&conversation) {
                    transcript.interruption = Some(reason);
                }
            }
            ServerUpdate::Away(reason) => {
                let since = self.outage.take().map_or(now, |(since, _)| since);
                self.outage = Some((since, reason));
            }
        }
    }

    /// The transcript, unless the user has left this conversation meanwhile.
    fn transcript_of(&mut self, conversation: &str) -> Option<&mut LiveTranscript> {
        self.transcript
            .as_mut()
            .filter(|transcript| transcript.conversation.id == conversation)
    }

    /// Stores a new snapshot, and adds its figures to the histories. A snapshot of another world starts them anew.
    fn apply_snapshot(&mut self, figures: WorldSnapshot, now: DateTime<Utc>) {
        let latest = &mut self.latest;
        if latest.figures.world.name != figures.world.name {
            *latest = ScreenData::default();
        }

        if let Some(stats) = &figures.stats {
            push_sample(&mut latest.rates, stats.messages_per_second.round() as u64);
        }
        if let Some(Ok(list)) = &figures.inboxes {
            let mut previous_depths = std::mem::take(Arc::make_mut(&mut latest.depths));
            let depths = list.items.iter().map(|inbox| {
                let mut depths = previous_depths.remove(&inbox.name).unwrap_or_default();
                push_sample(&mut depths, inbox.ready + inbox.unacked);
                (inbox.name.clone(), depths)
            });
            latest.depths = Arc::new(depths.collect());
        }

        let previous = std::mem::replace(&mut latest.figures, figures);
        // Hidden panes are not requested, so they keep their previous data.
        let figures = &mut latest.figures;
        figures.inboxes = figures.inboxes.take().or(previous.inboxes);
        figures.people = figures.people.take().or(previous.people);
        figures.conversations = figures.conversations.take().or(previous.conversations);
        figures.roles = figures.roles.take().or(previous.roles);
        latest.received_at = now;
    }

    pub(super) fn handle_key(&mut self, key: KeyEvent) {
        let control = key.modifiers.contains(KeyModifiers::CONTROL);
        if control && key.code == KeyCode::Char('c') {
            self.has_quit = true;
        } else if self.is_typing_filter {
            self.type_filter(key.code);
        } else if self.shows_help {
            self.shows_help = false;
        } else if !control {
            let is_handled = self.handle_global_key(key.code);
            if is_handled {
                return;
            }
            match self.transcript {
                Some(_) => self.handle_transcript_key(key.code),
                None => self.handle_pane_key(key.code),
            }
        }
    }

    /// Handles the keys that mean the same everywhere. Returns false for any other key.
    fn handle_global_key(&mut self, code: KeyCode) -> bool {
        match code {
            KeyCode::Char('q') => self.has_quit = true,
            KeyCode::Char('?') | KeyCode::F(1) => self.shows_help = true,
            KeyCode::Char('p' | ' ') => self.toggle_freeze(),
            KeyCode::Char(digit @ '1'..='4') => {
                let index = digit as usize - '1' as usize;
                self.switch_tab(Tab::ALL[index]);
            }
            KeyCode::Tab | KeyCode::Right => self.advance_tab(1),
            // The tabs wrap around, so this many steps forward are one step back.
            KeyCode::BackTab | KeyCode::Left => self.advance_tab(Tab::ALL.len() - 1),
            _ => return false,
        }
        true
    }

    fn handle_transcript_key(&mut self, code: KeyCode) {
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

    fn handle_pane_key(&mut self, code: KeyCode) {
        match code {
            KeyCode::Up | KeyCode::Char('k') => self.move_selection(-1),
            KeyCode::Down | KeyCode::Char('j') => self.move_selection(1),
            KeyCode::PageUp => self.move_selection(-PAGE),
            KeyCode::PageDown => self.move_selection(PAGE),
            KeyCode::Home => self.move_selection(isize::MIN),
            KeyCode::End => self.move_selection(isize::MAX),
            KeyCode::Char('/') => self.is_typing_filter = true,
            KeyCode::Char('s') => self.sort_by_next(),
            KeyCode::Char('r') => {
                if let Some(sort) = &mut self.view_mut().sort {
                    sort.is_descending = !sort.is_descending;
                }
            }
            KeyCode::Char('w') => self.next_world(),
            KeyCode::Enter => self.open_selected_row(),
            KeyCode::Esc if !self.view().filter.is_empty() => self.view_mut().filter.clear(),
            KeyCode::Esc if self.tab == Tab::Conversations => self.participant = None,
            _ => {}
        }
    }

    fn type_filter(&mut self, code: KeyCode) {
        let filter = &mut self.views[self.tab as usize].filter;
        match code {
            KeyCode::Enter => self.is_typing_filter = false,
            KeyCode::Esc => {
                filter.clear();
                self.is_typing_filter = false;
            }
            KeyCode::Backspace => {
                filter.pop();
            }
            KeyCode::Char(c) if filter.chars().count() < FILTER_CHARS_MAX => filter.push(c),
            _ => {}
        }
    }

    fn toggle_freeze(&mut self) {
        let was_frozen = self.frozen.take().is_some();
        if !was_frozen {
            self.frozen = Some(self.latest.clone());
        } else if let Some(transcript) = &mut self.transcript {
            transcript.catch_up();
        }
    }

    fn advance_tab(&mut self, steps: usize) {
        self.switch_tab(Tab::ALL[(self.tab as usize + steps) % Tab::ALL.len()]);
    }

    fn switch_tab(&mut self, tab: Tab) {
        self.tab = tab;
        self.transcript = None;
    }

    fn move_selection(&mut self, offset: isize) {
        let Some(Ok(rows)) = self.rows() else { return };
        let last = rows.len().saturating_sub(1);
        let index = self.selected(&rows).saturating_add_signed(offset).min(last);
        let key = rows.get(index).map(|row| row.key.clone());
        let view = self.view_mut();
        (view.selected_index, view.selected_key) = (index, key);
    }

    /// Sorts by the next column; after the last, returns to the server's order. Numbers sort descending first.
    fn sort_by_next(&mut self) {
        let column_count = self.tab.columns().len();
        let next_column = self.view().sort.map_or(0, |sort| sort.column + 1);
        let Some(Ok(rows)) = self.tab.rows(self.visible_data()) else {
            return;
        };
        let is_descending = rows
            .first()
            .and_then(|row| row.cells.get(next_column))
            .is_some_and(|(cell, _)| cell.sorts_descending_first());
        self.view_mut().sort = (next_column < column_count).then_some(ColumnOrder {
            column: next_column,
            is_descending,
        });
    }

    fn next_world(&mut self) {
        let figures = &self.latest.figures;
        let next = figures
            .worlds
            .iter()
            .position(|w| *w == figures.world.name)
            .map_or(0, |index| (index + 1) % figures.worlds.len());
        self.world = figures.worlds.get(next).cloned();
        self.frozen = None;
        self.participant = None;
    }

    /// Follows the selected conversation, or lists the conversations of the selected character.
    fn open_selected_row(&mut self) {
        let Some(Ok(rows)) = self.rows() else { return };
        let Some(row) = rows.get(self.selected(&rows)) else {
            return;
        };
        let key = row.key.clone();
        match self.tab {
            Tab::Conversations => {
                let Some(Ok(list)) = &self.visible_data().figures.conversations else {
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
                self.participant = Some(key);
                self.views[Tab::Conversations as usize] = PaneView::default();
                // The previous list is for another participant, or for all.
                self.latest.figures.conversations = None;
                self.frozen = None;
                self.tab = Tab::Conversations;
            }
            Tab::Inboxes | Tab::Roles => {}
        }
    }
}

fn push_sample(history: &mut VecDeque<u64>, value: u64) {
    if history.len() == HISTORY {
        history.pop_front();
    }
    history.push_back(value);
}
