//! Draws the screen. Everything that is shown is in the [`Board`].

use super::board::Board;
use super::data::{MessageRow, ScreenData};
use super::panes::Tab;
use super::table::{Highlight, PaneCell, PaneColumn, PaneRow, ago, bars, short};
use super::transcript::LiveTranscript;
use chrono::{DateTime, Utc};
use parlor_console::render::{plain, steers};
use ratatui::Frame;
use ratatui::buffer::Buffer;
use ratatui::layout::{Alignment, Constraint, Layout, Rect};
use ratatui::style::{Color, Style, Stylize};
use ratatui::text::{Line, Span, Text};
use ratatui::widgets::{self, Block, Clear, Padding, Paragraph, TableState, Wrap};
use textwrap::core::display_width;

/// The smallest terminal on which everything can be read.
const SMALLEST: (u16, u16) = (60, 10);
/// From this width on, tabs say how many rows they have.
const COUNTS_FROM: u16 = 76;
/// The width of the bars that show the message rate.
const RATE_WIDTH: usize = 12;
/// The width of the column with a line's sender.
const FROM_WIDTH_MAX: usize = 16;

/// The help entries: only as many as fit on the smallest terminal.
const KEYS: [(&str, &str); 10] = [
    ("1 2 3 4, Tab", "the panes"),
    ("Up, Down, PgUp, PgDn, Home, End", "move"),
    ("Enter", "look into the selected row"),
    ("Esc", "back, or everything again"),
    ("/", "only rows with these words"),
    ("s", "sort by the next column"),
    ("r", "sort the other way round"),
    ("p, Space", "hold the screen, let it go"),
    ("w", "the next world"),
    ("q, Ctrl-C", "leave"),
];

pub(super) fn draw(frame: &mut Frame<'_>, board: &Board, now: DateTime<Utc>) {
    let area = frame.area();
    if area.width < SMALLEST.0 || area.height < SMALLEST.1 {
        let (width, height) = SMALLEST;
        let text = format!("parlor top needs {width} columns and {height} rows");
        frame.render_widget(Paragraph::new(text).wrap(Wrap::default()), area);
        return;
    }

    let row = Constraint::Length(1);
    let [title, figures, tabs, _, pane, keys] =
        Layout::vertical([row, row, row, row, Constraint::Min(1), row]).areas(area);
    draw_title(frame, board, now, title);
    let summary = match &board.away {
        Some((_, why)) => plain(why).red().into(),
        None => summary(board.shown()),
    };
    frame.render_widget(summary, figures);
    frame.render_widget(tab_line(board, area.width >= COUNTS_FROM), tabs);

    // While the screen is frozen, ages are shown as of that moment.
    let then = if board.is_held() {
        board.shown().at
    } else {
        now
    };
    match &board.transcript {
        Some(transcript) => draw_transcript(frame, transcript, pane),
        None => draw_pane(frame, board, then, pane),
    }
    frame.render_widget(foot(board), keys);

    if board.help {
        draw_help(frame, area);
    }
    strip_controls(frame.buffer_mut());
}

/// Removes all terminal control characters from the screen, whatever their source.
fn strip_controls(buffer: &mut Buffer) {
    for cell in &mut buffer.content {
        if cell.symbol().contains(steers) {
            let seen: String = cell.symbol().chars().filter(|c| !steers(*c)).collect();
            cell.set_symbol(if seen.is_empty() { " " } else { &seen });
        }
    }
}

/// Removes the colours. Their meaning is also conveyed by words or bold text.
pub(super) fn strip_colours(buffer: &mut Buffer) {
    for cell in &mut buffer.content {
        (cell.fg, cell.bg) = (Color::Reset, Color::Reset);
    }
}

fn draw_title(frame: &mut Frame<'_>, board: &Board, now: DateTime<Utc>, area: Rect) {
    let state = match &board.away {
        Some((since, _)) => format!("not live for {}; trying again", ago(now - *since))
            .red()
            .bold(),
        None if board.is_held() => "held: p lets it go".yellow().bold(),
        None if board.shown().figures.world.name.is_empty() => "asking ..".dim(),
        None => "live".green(),
    };

    let world = &board.shown().figures.world;
    let mut title = vec![
        Span::from("Parlor ").bold().cyan(),
        plain(&world.title).bold(),
    ];
    if !world.name.is_empty() {
        let pace = match world.pace.as_str() {
            _ if world.paused => "paused".to_owned(),
            "0" => "no pause between lines".to_owned(),
            pace => format!("a line every {pace}"),
        };
        title.push(format!("  {pace}").dim());
    }

    let width = u16::try_from(state.width()).unwrap_or(u16::MAX);
    let [left, right] = Layout::horizontal([Constraint::Min(0), Constraint::Length(width)])
        .spacing(2)
        .areas(area);
    frame.render_widget(Line::from(title), left);
    frame.render_widget(state, right);
}

fn summary(shown: &ScreenData) -> Line<'static> {
    let Some(stats) = &shown.figures.stats else {
        return Line::default();
    };
    let rates: Vec<_> = shown.rates.iter().copied().collect();
    let rate = PaneCell::Rate(stats.messages_per_second).show(shown.at);
    let mut parts = vec![
        rate.bold(),
        " lines/s ".dim(),
        bars(&rates, RATE_WIDTH).cyan(),
    ];

    let figures = [
        (stats.conversations_closed, " talks over"),
        (stats.outbox_depth, " to be sent"),
        (stats.live_viewers, " watch"),
    ];
    for (value, label) in figures {
        parts.push(format!("  {}", short(value)).bold());
        parts.push(label.dim());
    }
    if stats.messages_lost > 0 {
        let lost = format!("  {} lost", short(stats.messages_lost));
        parts.push(lost.red().bold());
    }
    Line::from(parts)
}

fn tab_line(board: &Board, counts: bool) -> Line<'static> {
    let tabs = Tab::ALL.into_iter().enumerate().flat_map(|(at, tab)| {
        let count = tab
            .count(board.shown())
            .filter(|_| counts)
            .map_or_else(String::new, |count| {
                format!(
                    " {}{}",
                    short(count.rows),
                    if count.has_more { "+" } else { "" }
                )
            });
        let text = format!(" {} {}{count} ", at + 1, tab.title());
        let title = if tab == board.tab {
            text.reversed()
        } else {
            Span::from(text)
        };
        [title, Span::from(" ")]
    });
    Line::from(tabs.collect::<Vec<_>>())
}

fn draw_pane(frame: &mut Frame<'_>, board: &Board, now: DateTime<Utc>, area: Rect) {
    let rows = match board.rows() {
        None => return frame.render_widget("Asking ..".dim(), area),
        Some(Err(why)) => {
            let why =
                Paragraph::new(format!("Not available: {}", plain(why))).wrap(Wrap::default());
            return frame.render_widget(why, area);
        }
        Some(Ok(rows)) => rows,
    };
    if rows.is_empty() {
        let text = if board.view().filter.is_empty() {
            board.tab.empty_text()
        } else {
            "No row has these words."
        };
        return frame.render_widget(text.dim(), area);
    }

    let columns: Vec<_> = board
        .tab
        .columns()
        .iter()
        .enumerate()
        .filter(|(_, column)| column.from_width <= area.width)
        .collect();
    let selected = board.selected(&rows);
    let drawn = rows.iter().map(|row| table_row(row, &columns, now));
    let widths = columns.iter().map(|(_, column)| column.width);
    let table = widgets::Table::new(drawn, widths)
        .header(head(board, &columns, &rows[0]))
        .column_spacing(2)
        .row_highlight_style(Style::new().reversed());

    // The selected row stays in view, with some of those before it.
    let height = usize::from(area.height.saturating_sub(1));
    let offset = (selected + 1).saturating_sub(height);
    let mut state = TableState::new()
        .with_offset(offset)
        .with_selected(selected);
    frame.render_stateful_widget(table, area, &mut state);
}

fn head(board: &Board, columns: &[(usize, &PaneColumn)], first: &PaneRow) -> widgets::Row<'static> {
    let cells = columns.iter().map(|(at, column)| {
        let arrow = match board.view().sort.filter(|sort| sort.column == *at) {
            Some(sort) if sort.is_descending => "↓",
            Some(_) => "↑",
            None => "",
        };
        let line = Line::from(format!("{}{arrow}", column.title));
        widgets::Cell::from(line.alignment(alignment(&first.cells[*at].0)))
    });
    widgets::Row::new(cells).style(Style::new().underlined().dim())
}

fn table_row(
    row: &PaneRow,
    columns: &[(usize, &PaneColumn)],
    now: DateTime<Utc>,
) -> widgets::Row<'static> {
    let cells = columns.iter().map(|(at, _)| {
        let (cell, mark) = &row.cells[*at];
        let text = Text::from(cell.show(now));
        widgets::Cell::from(text.alignment(alignment(cell)).style(style(*mark)))
    });
    widgets::Row::new(cells)
}

fn alignment(cell: &PaneCell) -> Alignment {
    match cell {
        PaneCell::Text(_) => Alignment::Left,
        _ => Alignment::Right,
    }
}

fn style(mark: Highlight) -> Style {
    match mark {
        Highlight::Plain => Style::new(),
        Highlight::Faint => Style::new().dim(),
        Highlight::Good => Style::new().green(),
        Highlight::Notable => Style::new().yellow(),
        Highlight::Bad => Style::new().red().bold(),
    }
}

fn draw_transcript(frame: &mut Frame<'_>, transcript: &LiveTranscript, area: Rect) {
    let [head, said] = Layout::vertical([Constraint::Length(2), Constraint::Min(1)]).areas(area);
    let topic = transcript
        .conversation
        .topic
        .as_deref()
        .unwrap_or("this and that");
    let state = match &transcript.interruption {
        _ if transcript.over => "they have finished".dim(),
        Some(why) => format!("nothing is heard: {}", plain(why)).red().bold(),
        None => "listening".green(),
    };
    let title = Line::from(vec![
        state,
        "  ".into(),
        plain(&transcript.conversation.participants.join(", ")).bold(),
        format!(", about {}", plain(topic)).into(),
    ]);
    frame.render_widget(title, head);

    let lines: Vec<_> = transcript.shown().collect();
    if lines.is_empty() {
        return frame.render_widget("Nobody has said a word yet.".dim(), said);
    }

    let (until, after) = lines.split_at(lines.len() - transcript.back());
    let width = usize::from(said.width);
    let mut shown: Vec<_> = until.iter().flat_map(|line| wrapped(line, width)).collect();
    let height = usize::from(said.height);
    if shown.len() < height {
        // Fill the screen even when scrolled to the beginning.
        shown.extend(after.iter().flat_map(|line| wrapped(line, width)));
        shown.truncate(height);
    }
    let shown = shown.split_off(shown.len().saturating_sub(height));
    frame.render_widget(Text::from(shown), said);
}

/// A line with its sender, over as many rows as it takes.
fn wrapped(said: &MessageRow, width: usize) -> Vec<Line<'static>> {
    let from = right(&plain(&said.from), FROM_WIDTH_MAX);
    let aside = said.kind == "aside";
    let indent = " ".repeat(FROM_WIDTH_MAX + 2);
    let mark = if aside { "(aside) " } else { "" };
    let text = format!("{mark}{}", plain(&said.text));
    let rows = textwrap::wrap(&text, width.saturating_sub(indent.len()).max(10));

    rows.into_iter()
        .enumerate()
        .map(|(at, row)| {
            let words = Span::from(row.into_owned());
            let words = if aside { words.dim() } else { words };
            if at > 0 {
                return Line::from(vec![indent.clone().into(), words]);
            }
            let name = from.clone().fg(colour(&said.from)).bold();
            Line::from(vec![name, "  ".into(), words])
        })
        .collect()
}

/// Right-aligns a name in this many terminal columns, truncating it if it is longer.
fn right(name: &str, width: usize) -> String {
    let mut left = width;
    let mut shown = String::new();
    for c in name.chars() {
        let Some(rest) = left.checked_sub(display_width(c.encode_utf8(&mut [0; 4]))) else {
            break;
        };
        left = rest;
        shown.push(c);
    }
    " ".repeat(left) + &shown
}

/// One of six colours, always the same for the same name.
fn colour(name: &str) -> Color {
    const COLOURS: [Color; 6] = [
        Color::Cyan,
        Color::Green,
        Color::Yellow,
        Color::Blue,
        Color::Magenta,
        Color::Red,
    ];
    let sum = name.bytes().fold(0_usize, |sum, byte| {
        sum.wrapping_mul(31).wrapping_add(usize::from(byte))
    });
    COLOURS[sum % COLOURS.len()]
}

fn foot(board: &Board) -> Line<'static> {
    let filter = &board.view().filter;
    if board.typing {
        return Line::from(vec![
            "/".bold(),
            filter.clone().into(),
            "▏".into(),
            "  Enter keeps it, Esc drops it".dim(),
        ]);
    }

    let mut parts = Vec::new();
    if !filter.is_empty() && board.transcript.is_none() {
        parts.push(format!("/{filter} ").yellow().bold());
    }
    if let Some(with) = board
        .with
        .as_ref()
        .filter(|_| board.tab == Tab::Conversations)
    {
        parts.push(format!("with {} ", plain(with)).yellow().bold());
    }
    for (key, what) in keys(board) {
        parts.push(key.bold());
        parts.push(format!(" {what}  ").dim());
    }
    Line::from(parts)
}

/// The keys available now. A narrow terminal cuts off the last ones.
fn keys(board: &Board) -> Vec<(&'static str, &'static str)> {
    let mut keys = match (&board.transcript, board.tab) {
        (Some(_), _) => vec![("Esc", "back"), ("Up", "earlier"), ("End", "latest")],
        (None, Tab::Conversations) => vec![("Enter", "listen")],
        (None, Tab::People) => vec![("Enter", "talks")],
        (None, Tab::Inboxes | Tab::Roles) => Vec::new(),
    };
    keys.extend([
        ("?", "help"),
        ("q", "leave"),
        ("Tab", "panes"),
        ("p", "hold"),
    ]);
    if board.transcript.is_none() {
        keys.extend([("/", "filter"), ("s", "sort")]);
        keys.extend((board.shown().figures.worlds.len() > 1).then_some(("w", "next world")));
    }
    keys
}

fn draw_help(frame: &mut Frame<'_>, area: Rect) {
    let lines = KEYS
        .iter()
        .map(|(key, what)| Line::from(vec![format!("{key:<32}").bold(), Span::from(*what)]));
    let text = Text::from(lines.collect::<Vec<_>>());

    let width = text.width() + 4;
    let height = text.height() + 2;
    let fits = usize::from(area.width) >= width && usize::from(area.height) >= height;
    let block = if fits {
        Block::bordered()
            .title(" Keys ")
            .padding(Padding::horizontal(1))
    } else {
        Block::new()
    };

    let area = area.centered(fixed_length(width), fixed_length(height));
    frame.render_widget(Clear, area);
    frame.render_widget(Paragraph::new(text).block(block), area);
}

fn fixed_length(length: usize) -> Constraint {
    Constraint::Length(u16::try_from(length).unwrap_or(u16::MAX))
}
