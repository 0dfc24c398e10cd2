//! A start by double click. The program then has a window of its own, no command, and nobody who could read an error
//! after it has ended.

use std::ffi::OsString;
use std::io::{IsTerminal, Write};
use std::path::Path;
use std::sync::mpsc;
use std::time::Duration;

/// How long an error stays on the screen. There is a limit because a scheduled task has such a window too.
const ERROR_SHOWN_FOR: Duration = Duration::from_secs(300);

/// The command line for a start with a window of its own. A double click passes no arguments, and dropping files on
/// the program passes their absolute paths. Both start a server; any other command line stays as it is.
pub(crate) fn command_line(mut words: Vec<OsString>) -> Vec<OsString> {
    let are_all_dropped_files = words
        .iter()
        .skip(1)
        .all(|word| Path::new(word).is_absolute());
    if !words.is_empty() && are_all_dropped_files {
        words.splice(1..1, ["up".into(), "--open".into()]);
    }
    words
}

/// Keeps the window open until Enter is pressed, if somebody can press it.
pub(crate) fn wait_for_reader() {
    if !std::io::stdin().is_terminal() {
        return;
    }

    // The window may have been closed already.
    let _ = writeln!(std::io::stderr(), "\nPress Enter to close this window.");
    let (enter_sender, enter_receiver) = mpsc::sync_channel(1);
    std::thread::spawn(move || enter_sender.send(std::io::stdin().read_line(&mut String::new())));
    // The window closes in either case: when Enter is pressed, and when the time is up.
    let _ = enter_receiver.recv_timeout(ERROR_SHOWN_FOR);
}

#[cfg(test)]
mod tests {
    use super::*;

    fn completed(words: &[&str]) -> Vec<OsString> {
        command_line(words.iter().map(OsString::from).collect())
    }

    #[test]
    fn a_double_click_starts_a_server_and_opens_its_page() {
        assert_eq!(completed(&["parlor"]), ["parlor", "up", "--open"]);
    }

    #[test]
    fn a_dropped_file_is_started_as_a_world() {
        let file = std::env::temp_dir().join("tea house.toml");
        let file = file.to_str().unwrap();
        assert_eq!(
            completed(&["parlor", file]),
            ["parlor", "up", "--open", file]
        );
    }

    #[test]
    fn the_command_of_a_shortcut_stays_as_it_is() {
        assert_eq!(
            completed(&["parlor", "up", "hogwarts"]),
            ["parlor", "up", "hogwarts"]
        );
        assert_eq!(completed(&["parlor", "--help"]), ["parlor", "--help"]);
    }
}
