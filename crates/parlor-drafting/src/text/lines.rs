//! Writes TOML line by line, with comments. Every value is quoted by the TOML library.

use std::fmt::Write;
use toml_edit::{Array, Key, Value};

/// Marks a line that has a plain fallback in place of the model's words.
const FALLBACK_MARK: &str = "plain fallback";
/// A longer list gets a line for each entry.
const LINE_CHARS_MAX: usize = 120;
const WORDS_PER_LINE: usize = 9;

#[derive(Default)]
pub(super) struct TomlLines(String);

impl TomlLines {
    /// Adds a comment of our own, after an empty line.
    pub(super) fn comment(&mut self, text: &str) -> &mut Self {
        self.paragraph();
        for line in text.lines() {
            self.line(format!("# {line}").trim_end());
        }
        self
    }

    /// Begins a table. `header` includes its brackets.
    pub(super) fn table(&mut self, header: &str) -> &mut Self {
        // A comment belongs to the table below it, so no empty line comes between them.
        let follows_comment = self
            .0
            .lines()
            .last()
            .is_some_and(|line| line.starts_with('#'));
        if !follows_comment {
            self.paragraph();
        }
        self.line(header)
    }

    pub(super) fn set(&mut self, key: &str, value: impl Into<Value>) -> &mut Self {
        self.line(&format!("{} = {}", Key::new(key), value.into()))
    }

    /// Sets a key to a list, which is spread over several lines if it doesn't fit on one.
    pub(super) fn list<T: Into<Value>>(
        &mut self,
        key: &str,
        items: impl IntoIterator<Item = T>,
    ) -> &mut Self {
        let mut list: Array = items.into_iter().collect();
        if list.len() > 1
            && key.len() + list.to_string().chars().count() + " = ".len() > LINE_CHARS_MAX
        {
            // Single words share their lines.
            let are_words = list
                .iter()
                .all(|item| item.as_str().is_some_and(|text| !text.contains(' ')));
            for item in list
                .iter_mut()
                .step_by(if are_words { WORDS_PER_LINE } else { 1 })
            {
                item.decor_mut().set_prefix("\n  ");
            }
            list.set_trailing_comma(true);
            list.set_trailing("\n");
        }
        self.set(key, list)
    }

    /// Adds a remark of our own to the end of the latest line.
    pub(super) fn remark(&mut self, text: &str) -> &mut Self {
        // This removes the line's line feed. Writing to a `String` can't fail.
        self.0.pop();
        let _ = writeln!(self.0, "   # {text}");
        self
    }

    /// Marks the latest line if it has a plain fallback.
    pub(super) fn mark_if_fallback(&mut self, is_fallback: bool) -> &mut Self {
        if is_fallback {
            self.remark(FALLBACK_MARK)
        } else {
            self
        }
    }

    /// Adds an empty line, unless there is one already or nothing has been written yet.
    pub(super) fn paragraph(&mut self) -> &mut Self {
        if self.0.is_empty() || self.0.ends_with("\n\n") {
            self
        } else {
            self.line("")
        }
    }

    pub(super) fn into_text(self) -> String {
        self.0
    }

    fn line(&mut self, line: &str) -> &mut Self {
        self.0.push_str(line);
        self.0.push('\n');
        self
    }
}

/// A table on one line, such as `{ trust = 0.3 }`.
pub(super) fn inline_table<T: Into<Value>>(
    entries: impl IntoIterator<Item = (impl Into<Key>, T)>,
) -> Value {
    entries.into_iter().collect()
}
