//! Renders a lesson's Markdown for a terminal. Commands are not indented, so that they can be copied as they are.

use parlor_console::render::Terminal;

pub(super) fn for_terminal(markdown: &str) -> String {
    let terminal = Terminal::stdout();
    let mut text = String::new();
    // Every second part is a fenced code block, which begins with its kind.
    for (index, part) in markdown.split("\n```").enumerate() {
        let (kind, lines) = part.split_once('\n').unwrap_or((part, ""));
        if index % 2 == 0 {
            // After a code block, the first line is the remainder of its closing fence.
            for line in part.lines().skip(usize::from(index > 0)) {
                text += &prose(terminal, line);
            }
        } else if kind == "text" {
            text += &terminal.dim("── you will see\n");
            for line in lines.lines() {
                text += &terminal.dim(&format!("   {line}\n"));
            }
        } else if !is_start(lines) {
            let note = match kind {
                "sh again" => "── type, again if need be\n",
                "sh untried" => "── type (nobody has tried this on a cluster)\n",
                _ => "── type\n",
            };
            text += &format!("{}{}\n", terminal.dim(note), terminal.bold(lines));
        }
    }
    text
}

/// Whether this is the command that started the lesson and printed this text.
fn is_start(commands: &str) -> bool {
    commands
        .strip_prefix("parlor lesson ")
        .is_some_and(|number| number.parse::<u32>().is_ok())
}

/// Renders a line of prose, without the URLs of its links.
fn prose(terminal: Terminal, line: &str) -> String {
    let mut text = String::new();
    let mut rest = line;
    while let Some((before, link)) = rest.split_once("](")
        && let (Some((before, words)), Some((_, after))) =
            (before.rsplit_once('['), link.split_once(')'))
    {
        text += &format!("{before}{words}");
        rest = after;
    }
    text += rest;
    let heading = text.trim_start_matches('#').strip_prefix(' ');
    match heading.filter(|_| text.starts_with('#')) {
        Some(heading) => terminal.bold(heading) + "\n",
        None => text + "\n",
    }
}
