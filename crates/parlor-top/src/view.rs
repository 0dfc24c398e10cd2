//! Draws the screen. Everything that is shown is in the [`Board`].

use super::board::Board;
use super::data::{MessageRow, ScreenData};
use super::panes::Tab;
use super::table::{Highlight, PaneCell, PaneColumn, PaneRow, ago, bars, short_count};
use super::transcript::LiveTranscript;
use chrono::{DateTime, Utc};
use parlor_console::render::{controls_terminal, plain};
use ratatui::Frame;
use ratatui::buffer::Buffer;
use ratatui::layout::{Alignment, Constraint, Layout, Rect};
use ratatui::style::{Color, Style, Stylize};
use ratatui::text::{Line, Span, Text};
use ratatui::widgets::{self, Block, Clear, Padding, Paragraph, TableState, Wrap};
use textwrap::core::display_width;

/// The size of the smallest terminal on which everything can be read.
const WIDTH_MIN: u16 = 60;
const HEIGHT_MIN: u16 = 10;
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

/// Draws the whole screen: the title, the figures, the tabs, the current pane or transcript, and the keys.
pub(super) fn draw(frame: &mut Frame<'_>, board: &Board, now: DateTime<Utc>) {
    let area = frame.area();
    if area.width < WIDTH_MIN || area.height < HEIGHT_MIN {
        let (width, height) = (WIDTH_MIN, HEIGHT_MIN);
        let text = format!("parlor top needs {width} columns and {height} rows");
        frame.render_widget(Paragraph::new(text).wrap(Wrap::default()), area);
        return;
    }

    let row = Constraint::Length(1);
    let [title, figures, tabs, _, pane, keys] =
        Layout::vertical([row, row, row, row, Constraint::Min(1), row]).areas(area);
    draw_title(frame, board, now, title);
    let summary = match &board.outage {
        Some((_, reason)) => plain(reason).red().into(),
        None => summary(board.visible_data()),
    };
    frame.render_widget(summary, figures);
    frame.render_widget(tab_line(board, area.width >= COUNTS_FROM), tabs);

    // While the screen is frozen, ages are shown as of that moment.
    let shown_time = if board.is_frozen() {
        board.visible_data().received_at
    } else {
        now
    };
    match &board.transcript {
        Some(transcript) => draw_transcript(frame, transcript, pane),
        None => draw_pane(frame, board, shown_time, pane),
    }
    frame.render_widget(footer(board), keys);

    if board.shows_help {
        draw_help(frame, area);
    }
    strip_controls(frame.buffer_mut());
}

/// Removes all terminal control characters from the screen, whatever their source.
fn strip_controls(buffer: &mut Buffer) {
    for cell in &mut buffer.content {
        if cell.symbol().contains(controls_terminal) {
            let printable: String = cell
                .symbol()
                .chars()
                .filter(|c| !controls_terminal(*c))
                .collect();
            cell.set_symbol(if printable.is_empty() {
                " "
            } else {
                &printable
            });
        }
    }
}

/// Removes the colours. Their meaning is also conveyed by words or bold text.
pub(super) fn strip_colours(buffer: &mut Buffer) {
    for cell in &mut buffer.content {
        (cell.fg, cell.bg) = (Color::Reset, Color::Reset);
    }
}

/// Draws the first row: the world and its pace on the left, and on the right whether the data is live.
fn draw_title(frame: &mut Frame<'_>, board: &Board, now: DateTime<Utc>, area: Rect) {
    let state = match &board.outage {
        Some((since, _)) => format!("not live for {}; trying again", ago(now - *since))
            .red()
            .bold(),
        None if board.is_frozen() => "held: p lets it go".yellow().bold(),
        None if board.visible_data().figures.world.name.is_empty() => "asking ..".dim(),
        None => "live".green(),
    };

    let world = &board.visible_data().figures.world;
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

/// The row of figures: the rate of lines with its history, and the world's counters. Empty while there are none.
fn summary(shown: &ScreenData) -> Line<'static> {
    let Some(stats) = &shown.figures.stats else {
        return Line::default();
    };
    let rates: Vec<_> = shown.rates.iter().copied().collect();
    let rate = PaneCell::Rate(stats.messages_per_second).show(shown.received_at);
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
        parts.push(format!("  {}", short_count(value)).bold());
        parts.push(label.dim());
    }
    if stats.messages_lost > 0 {
        let lost = format!("  {} lost", short_count(stats.messages_lost));
        parts.push(lost.red().bold());
    }
    Line::from(parts)
}

fn tab_line(board: &Board, shows_counts: bool) -> Line<'static> {
    let tabs = Tab::ALL.into_iter().enumerate().flat_map(|(index, tab)| {
        let count = tab
            .count(board.visible_data())
            .filter(|_| shows_counts)
            .map_or_else(String::new, |count| {
                format!(
                    " {}{}",
                    short_count(count.rows),
                    if count.has_more { "+" } else { "" }
                )
            });
        let text = format!(" {} {}{count} ", index + 1, tab.title());
        let title = if tab == board.tab {
            text.reversed()
        } else {
            Span::from(text)
        };
        [title, Span::from(" ")]
    });
    Line::from(tabs.collect::<Vec<_>>())
}

/// Draws the current tab's table with the columns that fit, or a sentence that says why it has no rows.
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
    let table_rows = rows.iter().map(|row| table_row(row, &columns, now));
    let widths = columns.iter().map(|(_, column)| column.width);
    let table = widgets::Table::new(table_rows, widths)
        .header(header_row(board, &columns, &rows[0]))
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

/// The table's header. Each title is aligned like its cell in the `first` row.
fn header_row(
    board: &Board,
    columns: &[(usize, &PaneColumn)],
    first: &PaneRow,
) -> widgets::Row<'static> {
    let cells = columns.iter().map(|(index, column)| {
        let arrow = match board.view().sort.filter(|sort| sort.column == *index) {
            Some(sort) if sort.is_descending => "↓",
            Some(_) => "↑",
            None => "",
        };
        let line = Line::from(format!("{}{arrow}", column.title));
        widgets::Cell::from(line.alignment(alignment(&first.cells[*index].0)))
    });
    widgets::Row::new(cells).style(Style::new().underlined().dim())
}

fn table_row(
    row: &PaneRow,
    columns: &[(usize, &PaneColumn)],
    now: DateTime<Utc>,
) -> widgets::Row<'static> {
    let cells = columns.iter().map(|(index, _)| {
        let (cell, mark) = &row.cells[*index];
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

/// Draws the conversation that is being followed: a title with its state, and its lines up to the scroll position.
fn draw_transcript(frame: &mut Frame<'_>, transcript: &LiveTranscript, area: Rect) {
    let [title_area, lines_area] =
        Layout::vertical([Constraint::Length(2), Constraint::Min(1)]).areas(area);
    frame.render_widget(transcript_title(transcript), title_area);

    let lines: Vec<_> = transcript.visible_lines().collect();
    if lines.is_empty() {
        return frame.render_widget("Nobody has said a word yet.".dim(), lines_area);
    }

    let (up_to_scroll_position, later) = lines.split_at(lines.len() - transcript.scroll_offset());
    let width = usize::from(lines_area.width);
    let mut rows: Vec<_> = up_to_scroll_position
        .iter()
        .flat_map(|line| wrapped(line, width))
        .collect();
    let height = usize::from(lines_area.height);
    if rows.len() < height {
        // Fill the screen even when scrolled to the beginning.
        rows.extend(later.iter().flat_map(|line| wrapped(line, width)));
        rows.truncate(height);
    }
    let last_rows = rows.split_off(rows.len().saturating_sub(height));
    frame.render_widget(Text::from(last_rows), lines_area);
}

/// Whether the conversation can still be heard, who takes part, and its topic.
fn transcript_title(transcript: &LiveTranscript) -> Line<'_> {
    let conversation = &transcript.conversation;
    let topic = conversation.topic.as_deref().unwrap_or("this and that");
    let state = match &transcript.interruption {
        _ if transcript.is_over => "they have finished".dim(),
        Some(reason) => format!("nothing is heard: {}", plain(reason)).red().bold(),
        None => "listening".green(),
    };
    Line::from(vec![
        state,
        "  ".into(),
        plain(&conversation.participants.join(", ")).bold(),
        format!(", about {}", plain(topic)).into(),
    ])
}

/// A line with its sender, over as many rows as it takes.
fn wrapped(message: &MessageRow, width: usize) -> Vec<Line<'static>> {
    let from = right_aligned(&plain(&message.from), FROM_WIDTH_MAX);
    let is_aside = message.kind == "aside";
    let indent = " ".repeat(FROM_WIDTH_MAX + 2);
    let mark = if is_aside { "(aside) " } else { "" };
    let text = format!("{mark}{}", plain(&message.text));
    let rows = textwrap::wrap(&text, width.saturating_sub(indent.len()).max(10));

    rows.into_iter()
        .enumerate()
        .map(|(row_index, row)| {
            let words = Span::from(row.into_owned());
            let words = if is_aside { words.dim() } else { words };
            if row_index > 0 {
                return Line::from(vec![indent.clone().into(), words]);
            }
            let name = from.clone().fg(colour(&message.from)).bold();
            Line::from(vec![name, "  ".into(), words])
        })
        .collect()
}

/// Right-aligns a name in this many terminal columns, truncating it if it is longer.
fn right_aligned(name: &str, width: usize) -> String {
    let mut free_columns = width;
    let mut shown = String::new();
    for c in name.chars() {
        let Some(remaining) = free_columns.checked_sub(display_width(c.encode_utf8(&mut [0; 4])))
        else {
            break;
        };
        free_columns = remaining;
        shown.push(c);
    }
    " ".repeat(free_columns) + &shown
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

/// The last row: the filter that is being typed, or else the filters in force and the keys that apply.
fn footer(board: &Board) -> Line<'static> {
    let filter = &board.view().filter;
    if board.is_typing_filter {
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
    if let Some(participant) = board
        .participant
        .as_ref()
        .filter(|_| board.tab == Tab::Conversations)
    {
        parts.push(format!("with {} ", plain(participant)).yellow().bold());
    }
    for (key, action) in keys(board) {
        parts.push(key.bold());
        parts.push(format!(" {action}  ").dim());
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
        if board.visible_data().figures.worlds.len() > 1 {
            keys.push(("w", "next world"));
        }
    }
    keys
}

fn draw_help(frame: &mut Frame<'_>, area: Rect) {
    let lines = KEYS
        .iter()
        .map(|(key, action)| Line::from(vec![format!("{key:<32}").bold(), Span::from(*action)]));
    let text = Text::from(lines.collect::<Vec<_>>());

    // The border and the padding take four columns and two rows.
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
