//! What each pane shows, as rows.

use super::data::{ConversationRow, InboxRow, PaneResult, ResidentRow, RoleRow, ScreenData};
use super::table::{Highlight, PaneCell, PaneColumn, PaneRow};
use ratatui::layout::Constraint::{self, Fill, Length};

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(super) enum Tab {
    #[default]
    Inboxes,
    People,
    Conversations,
    Roles,
}

/// The maximum number of a role's characters or worlds that are named.
const NAMES_MAX: usize = 4;

/// A column that is hidden on terminals narrower than `from_width`.
const fn column(title: &'static str, width: Constraint, from_width: u16) -> PaneColumn {
    PaneColumn {
        title,
        width,
        from_width,
    }
}

impl Tab {
    pub(super) const ALL: [Self; 4] = [
        Self::Inboxes,
        Self::People,
        Self::Conversations,
        Self::Roles,
    ];

    pub(super) fn title(self) -> &'static str {
        match self {
            Self::Inboxes => "Inboxes",
            Self::People => "Who is there",
            Self::Conversations => "Conversations",
            Self::Roles => "Roles",
        }
    }

    /// The columns of this tab's table. Each has a title, a width, and the narrowest screen on which it is shown, which
    /// is 0 for one that is always shown.
    pub(super) fn columns(self) -> &'static [PaneColumn] {
        const INBOXES: [PaneColumn; 7] = [
            column("Inbox", Fill(2), 0),
            column("Ready", Length(7), 0),
            column("In work", Length(8), 70),
            column("Consumers", Length(10), 0),
            column("In/s", Length(7), 0),
            column("Out/s", Length(7), 0),
            column("Lately", Fill(1), 70),
        ];
        const PEOPLE: [PaneColumn; 6] = [
            column("Name", Fill(1), 0),
            column("Dialect", Length(11), 0),
            column("Since", Length(6), 0),
            column("Seen", Length(6), 0),
            column("Talks", Length(6), 0),
            column("Inbox", Fill(1), 0),
        ];
        const CONVERSATIONS: [PaneColumn; 6] = [
            column("Who", Fill(1), 0),
            column("About", Fill(1), 0),
            column("Kind", Length(7), 100),
            column("State", Length(8), 0),
            column("Lines", Length(6), 0),
            column("Since", Length(6), 0),
        ];
        const ROLES: [PaneColumn; 6] = [
            column("Role", Length(11), 0),
            column("Acts for", Fill(1), 0),
            column("State", Length(8), 0),
            column("Seen", Length(6), 0),
            column("Since", Length(6), 0),
            column("Process", Fill(1), 0),
        ];
        match self {
            Self::Inboxes => &INBOXES,
            Self::People => &PEOPLE,
            Self::Conversations => &CONVERSATIONS,
            Self::Roles => &ROLES,
        }
    }

    /// The text shown when the pane has no rows.
    pub(super) fn empty_text(self) -> &'static str {
        match self {
            Self::Inboxes => "The bus has no inboxes yet.",
            Self::People => "Nobody is there. `parlor run bot --world WORLD` brings one.",
            Self::Conversations => "Nobody has talked yet.",
            Self::Roles => "No role has reported yet.",
        }
    }

    /// The pane's rows in the server's order, or why there are none. `None` if they were not requested yet.
    pub(super) fn rows(self, shown: &ScreenData) -> Option<Result<Vec<PaneRow>, &str>> {
        let figures = &shown.figures;
        match self {
            Self::Inboxes => rows(&figures.inboxes, |inbox| inbox_row(inbox, shown)),
            Self::People => rows(&figures.people, resident_row),
            Self::Conversations => rows(&figures.conversations, conversation_row),
            Self::Roles => rows(&figures.roles, role_row),
        }
    }

    /// The number of rows (for conversations, of active ones). `None` if they are not known.
    pub(super) fn count(self, shown: &ScreenData) -> Option<PaneCount> {
        let figures = &shown.figures;
        match self {
            Self::Inboxes => count_rows(&figures.inboxes),
            Self::People => count_rows(&figures.people),
            Self::Conversations => count_rows(&figures.conversations),
            Self::Roles => count_rows(&figures.roles),
        }
    }
}

/// The figure on a pane's tab.
pub(super) struct PaneCount {
    pub(super) rows: u64,
    /// True if the server has more rows than were counted.
    pub(super) has_more: bool,
}

fn count_rows<T>(answer: &PaneResult<T>) -> Option<PaneCount> {
    let list = answer.as_ref()?.as_ref().ok()?;
    Some(PaneCount {
        rows: list.count as u64,
        has_more: list.has_more,
    })
}

fn rows<T>(
    answer: &PaneResult<T>,
    row: impl Fn(&T) -> PaneRow,
) -> Option<Result<Vec<PaneRow>, &str>> {
    let answer = answer.as_ref()?;
    Some(match answer {
        Ok(list) => Ok(list.items.iter().map(row).collect()),
        Err(reason) => Err(reason),
    })
}

fn text(text: impl Into<String>) -> (PaneCell, Highlight) {
    (PaneCell::Text(text.into()), Highlight::Plain)
}

fn inbox_row(inbox: &InboxRow, shown: &ScreenData) -> PaneRow {
    let ready_highlight = if inbox.ready > 0 {
        Highlight::Notable
    } else {
        Highlight::Plain
    };
    let consumers_highlight = if inbox.consumers == 0 {
        Highlight::Bad
    } else {
        Highlight::Plain
    };
    let depths = shown.depths.get(&inbox.name);
    let history = depths.into_iter().flatten().copied().collect();
    PaneRow {
        key: inbox.name.clone(),
        cells: vec![
            text(&inbox.name),
            (PaneCell::Count(inbox.ready), ready_highlight),
            (PaneCell::Count(inbox.unacked), Highlight::Plain),
            (PaneCell::Count(inbox.consumers), consumers_highlight),
            (PaneCell::Rate(inbox.published_per_second), Highlight::Plain),
            (PaneCell::Rate(inbox.delivered_per_second), Highlight::Plain),
            (PaneCell::History(history), Highlight::Notable),
        ],
    }
}

fn resident_row(person: &ResidentRow) -> PaneRow {
    let dialect = match &person.dialect {
        _ if person.foreign => (PaneCell::Text("foreign".to_owned()), Highlight::Notable),
        Some(dialect) => text(dialect),
        None => text("–"),
    };
    let inbox = person.inbox.as_deref().unwrap_or("–");
    let busy_highlight = if person.busy > 0 {
        Highlight::Good
    } else {
        Highlight::Faint
    };
    PaneRow {
        key: person.name.clone(),
        cells: vec![
            text(&person.name),
            dialect,
            (PaneCell::Ago(person.since), Highlight::Plain),
            (PaneCell::Ago(person.last_seen), Highlight::Plain),
            (PaneCell::Count(person.busy as u64), busy_highlight),
            (PaneCell::Text(inbox.to_owned()), Highlight::Faint),
        ],
    }
}

fn conversation_row(conversation: &ConversationRow) -> PaneRow {
    let (state, mark) = if conversation.is_active() {
        ("goes on", Highlight::Good)
    } else {
        ("over", Highlight::Faint)
    };
    let kind = match conversation.kind.as_str() {
        "side" => "gossip",
        kind => kind,
    };
    PaneRow {
        key: conversation.id.clone(),
        cells: vec![
            text(conversation.participants.join(", ")),
            text(conversation.topic.as_deref().unwrap_or("this and that")),
            (PaneCell::Text(kind.to_owned()), Highlight::Faint),
            (PaneCell::Text(state.to_owned()), mark),
            (PaneCell::Count(conversation.exchanges), Highlight::Plain),
            (
                PaneCell::Ago(Some(conversation.created_at)),
                Highlight::Plain,
            ),
        ],
    }
}

/// The row of a role's process. It acts for the names that it was given, or else for its whole worlds.
fn role_row(role: &RoleRow) -> PaneRow {
    let mark = match role.status.as_str() {
        "up" => Highlight::Good,
        "late" => Highlight::Notable,
        _ => Highlight::Bad,
    };
    let names = if role.names.is_empty() {
        &role.worlds
    } else {
        &role.names
    };

    let mut acts_for = names[..names.len().min(NAMES_MAX)].join(", ");
    if names.len() > NAMES_MAX {
        acts_for = format!("{acts_for} and {} more", names.len() - NAMES_MAX);
    }
    let pid = role
        .pid
        .map_or_else(|| "–".to_owned(), |pid| pid.to_string());
    // A remote server only reveals its roles' hosts to those who may operate it.
    let process = match role.host.as_str() {
        "" => "–".to_owned(),
        host => format!("{pid} on {host}"),
    };

    PaneRow {
        key: format!("{} {process} {}", role.role, role.started_at),
        cells: vec![
            text(&role.role),
            text(acts_for),
            (PaneCell::Text(role.status.clone()), mark),
            (PaneCell::Ago(role.last_seen), Highlight::Plain),
            (PaneCell::Ago(Some(role.started_at)), Highlight::Plain),
            (PaneCell::Text(process), Highlight::Faint),
        ],
    }
}
