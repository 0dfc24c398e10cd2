//! Reads `.env` in the working directory.

use anyhow::Context;
use parlor_model::files::encoding;
use std::path::Path;

const FILE: &str = ".env";

/// The names and values in the file, which may have any encoding. Without a file there are none.
pub(super) fn read() -> anyhow::Result<Vec<(String, String)>> {
    if !Path::new(FILE).is_file() {
        return Ok(Vec::new());
    }

    let unreadable = ".env can't be read";
    let bytes = std::fs::read(FILE).context(unreadable)?;
    let text = encoding::decode(&bytes)
        .context(unreadable)?
        .lines()
        .map(|line| with_quoted_path(line).unwrap_or_else(|| line.to_owned()))
        .collect::<Vec<_>>()
        .join("\n");

    let pairs = parse(&text)?;
    warn_of_lost_text(&text, |name| pairs.iter().any(|(other, _)| other == name));
    Ok(pairs)
}

fn parse(text: &str) -> anyhow::Result<Vec<(String, String)>> {
    let pairs = dotenvy::from_read_iter(text.as_bytes()).collect::<Result<_, _>>();
    // The library's error quotes the line, which may hold a key.
    pairs.map_err(|error| {
        let number = match &error {
            dotenvy::Error::LineParse(quoted, _) => line_number(text, quoted),
            _ => None,
        };
        let place = number.map_or_else(|| FILE.to_owned(), |number| format!("{FILE}:{number}"));
        anyhow::anyhow!(
            "{place}: a line is not NAME=value (put a value with spaces or backslashes in single quotes, and one with \
             an apostrophe in double quotes)"
        )
    })
}

/// The number of the line on which `quoted` begins.
fn line_number(text: &str, quoted: &str) -> Option<usize> {
    let before = &text[..text.find(quoted.trim())?];
    Some(before.matches('\n').count() + 1)
}

/// If the value on this line is a Windows path, returns the line with that path escaped. Otherwise `C:\new` would get a
/// line break. A path is recognised by its beginning or by the variable's name. A value with doubled backslashes is
/// escaped already.
fn with_quoted_path(line: &str) -> Option<String> {
    let (name, value) = line.split_once('=')?;
    let path = bare_value(value.trim())?;

    // An anchored path begins with `C:\`, `.\` or `..\`.
    let (before_backslash, after_backslash) =
        path.trim_start_matches("sqlite:").split_once('\\')?;
    let is_drive =
        matches!(before_backslash.as_bytes(), [letter, b':'] if letter.is_ascii_alphabetic());
    let is_anchored =
        (is_drive || matches!(before_backslash, "." | "..")) && !after_backslash.starts_with('\\');

    // A relative path such as `data\new` looks like any text with an escape, so only paths are expected to hold one.
    let is_path_variable = ["_DIR", "_FILE"]
        .iter()
        .any(|end| name.trim_end().ends_with(end));
    let is_between_names = !before_backslash.contains(['/', '$', '%', '~'])
        && after_backslash.starts_with(|c: char| c.is_alphanumeric() || c == '.');
    let is_relative = (is_path_variable || path.starts_with("sqlite:")) && is_between_names;

    if !is_anchored && !is_relative {
        return None;
    }
    Some(format!(
        "{name}=\"{}\"",
        path.replace('\\', r"\\").replace('$', r"\$")
    ))
}

/// A variable's value without its quotes or a trailing comment. `None` if the closing quote is missing.
fn bare_value(value: &str) -> Option<&str> {
    match value.strip_prefix(['"', '\'']) {
        Some(quoted) => {
            let quote = value.chars().next()?;
            let (inside_quotes, _) = quoted.split_once(quote)?;
            Some(inside_quotes)
        }
        // An unquoted value ends at a comment.
        None => Some(value.split(" #").next()?.trim_end()),
    }
}

/// Warns of text that the file loses. There, `$name` stands for a variable, so a password with a `$` is cut unless it
/// is in single quotes. `is_in_file` says whether the file itself sets a variable.
fn warn_of_lost_text(text: &str, is_in_file: impl Fn(&str) -> bool) {
    for (number, line) in (1..).zip(text.lines()) {
        let is_text_lost = loses_text(line, |name| {
            is_in_file(name) || std::env::var_os(name).is_some()
        });
        if is_text_lost {
            eprintln!(
                "warning: .env:{number}: what follows a $ is no variable, and is left out: put the value in single quotes"
            );
        }
    }
}

/// Whether the value on this line has a `$name` that would be expanded although no such variable is set.
fn loses_text(line: &str, is_set: impl Fn(&str) -> bool) -> bool {
    let (name, value) = line.split_once('=').unwrap_or_default();
    // Nothing is expanded in a comment or in single quotes.
    if name.contains('#') || value.trim_start().starts_with('\'') {
        return false;
    }
    let value = value.split(" #").next().unwrap_or_default();
    value
        .replace("\\$", "")
        .split('$')
        .skip(1)
        .any(|after_dollar| {
            let mut words = after_dollar
                .trim_start_matches('{')
                .split(|c: char| !c.is_alphanumeric() && c != '_');
            !words.next().is_some_and(&is_set)
        })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn value_of(line: &str) -> String {
        let line = with_quoted_path(line).unwrap_or_else(|| line.to_owned());
        parse(&line).unwrap().remove(0).1
    }

    #[test]
    fn a_windows_path_keeps_its_backslashes_with_any_quotes_or_none() {
        for path in [
            r"C:\new\Ann Lee\$x",
            r"d:\",
            r".\notes",
            r"sqlite:C:\a\n.db",
        ] {
            for quote in ["", "'", "\""] {
                assert_eq!(value_of(&format!("A={quote}{path}{quote} # where")), path);
            }
        }
    }

    #[test]
    fn a_relative_windows_path_keeps_its_backslashes_where_a_path_is_expected() {
        for (name, path) in [
            ("PARLOR_DATA_DIR", r"data\new"),
            ("PARLOR_DATA_DIR", r"Meine Daten\Ördner\"),
            ("GEMINI_API_KEY_FILE", r"secrets\.gemini"),
            ("PARLOR_STORE", r"sqlite:data\n.db"),
        ] {
            for quote in ["", "'", "\""] {
                assert_eq!(value_of(&format!("{name}={quote}{path}{quote}")), path);
            }
        }
        assert_eq!(value_of(r"A_DIR=my\ data"), "my data");
        assert_eq!(value_of(r"A_DIR=data\\new"), r"data\new");
    }

    #[test]
    fn a_mistake_is_reported_by_its_line_and_never_quoted() {
        for line in ["KEY: SECRET", "SECRET-1", "KEY=my SECRET", "KEY=it'sSECRET"] {
            let error = parse(&format!("A=1\n{line}\nB=SECRET")).unwrap_err();
            let message = format!("{error:#}");
            assert!(message.starts_with(".env:2:"), "{line}: {message}");
            assert!(!message.contains("SECRET"), "{message}");
        }
    }

    #[test]
    fn other_values_keep_their_escapes() {
        assert_eq!(value_of(r"A=C:\\new"), r"C:\new");
        assert_eq!(value_of(r"A=x\$y"), "x$y");
        assert_eq!(value_of(r#"A="one\ntwo""#), "one\ntwo");
    }

    #[test]
    fn only_a_dollar_sign_before_an_unset_variable_loses_text() {
        let is_set = |name: &str| name == "B";
        assert!(loses_text("A=x$y", is_set));
        for line in ["A='x$y'", "A=${B}/x", "A=x\\$y", "# A=$y", "A=1 # $5"] {
            assert!(!loses_text(line, is_set), "{line}");
        }
    }
}
