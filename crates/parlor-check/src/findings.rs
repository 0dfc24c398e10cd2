//! Collects the problems of a file, and computes the line and column of each.

use parlor_model::files::file_problem::FileProblem;

/// Maximum number of problems listed; the rest are only counted.
const LISTED_MAX: usize = 1000;

/// What is wrong, and how to fix it.
pub(super) struct Diagnosis {
    message: String,
    help: Option<String>,
}

impl Diagnosis {
    pub(super) fn new(message: impl Into<String>, help: impl Into<Option<String>>) -> Self {
        Self {
            message: message.into(),
            help: help.into(),
        }
    }
}

impl From<String> for Diagnosis {
    fn from(message: String) -> Self {
        Self::new(message, None)
    }
}

impl<Help: Into<Option<String>>> From<(String, Help)> for Diagnosis {
    fn from((message, help): (String, Help)) -> Self {
        Self::new(message, help)
    }
}

#[derive(Default)]
pub(super) struct Findings {
    /// Each with its byte offset into the source.
    list: Vec<(usize, Diagnosis)>,
    /// The number of problems that were only counted, because the list was full.
    unlisted: usize,
    /// True if the search for problems has stopped early, so that their number is unknown.
    is_incomplete: bool,
}

impl Findings {
    /// Adds a problem at a byte offset. `diagnose` is called only if the problem is listed, so that
    /// a file full of the same mistake does not search for a suggestion every time.
    pub(super) fn add<S: Into<Diagnosis>>(&mut self, at: usize, diagnose: impl FnOnce() -> S) {
        if self.is_full() {
            self.unlisted += 1;
        } else {
            self.list.push((at, diagnose().into()));
        }
    }

    /// Adds a problem whose remedy needs no search.
    pub(super) fn add_with_help(&mut self, at: usize, message: impl Into<String>, help: &str) {
        self.add(at, || Diagnosis::new(message, help.to_owned()));
    }

    pub(super) fn note_incomplete(&mut self) {
        self.is_incomplete = true;
    }

    pub(super) fn is_empty(&self) -> bool {
        self.list.is_empty()
    }

    /// True if further problems would only be counted.
    pub(super) fn is_full(&self) -> bool {
        self.list.len() >= LISTED_MAX
    }

    pub(super) fn len(&self) -> usize {
        self.list.len()
    }

    /// Drops later findings that are on the same line as one of the first `count`: on a line that can't be parsed,
    /// further errors are meaningless.
    pub(super) fn drop_echoes(&mut self, source: &str, count: usize) {
        let later = self.list.split_off(count);
        let broken_line_starts: Vec<usize> = self
            .list
            .iter()
            .map(|(at, _)| line_start(source, *at))
            .collect();
        self.list.extend(
            later
                .into_iter()
                .filter(|(at, _)| !broken_line_starts.contains(&line_start(source, *at))),
        );
    }

    /// The problems in the order of the file, each once.
    pub(super) fn into_problems(mut self, source: &str, file: &str) -> Vec<FileProblem> {
        self.list.sort_by_key(|(at, _)| *at);
        if self.unlisted > 0 {
            let last_offset = self.list.last().map_or(0, |(at, _)| *at);
            let message = if self.is_incomplete {
                "thousands more problems are not listed".to_owned()
            } else {
                format!("{} more problems are not listed", self.unlisted)
            };
            let summary = Diagnosis::new(message, "fix these first".to_owned());
            self.list.push((last_offset, summary));
        }

        // Compute all positions in one pass, which stays fast even if the file is one long line.
        let mut offset = 0;
        let mut line = 1;
        let mut column = 1;
        let mut problems = Vec::with_capacity(self.list.len());
        for (at, Diagnosis { message, help }) in self.list {
            let end = source.floor_char_boundary(at);
            for c in source[offset..end].chars() {
                (line, column) = match c {
                    '\n' => (line + 1, 1),
                    _ => (line, column + 1),
                };
            }
            offset = end;
            problems.push(FileProblem {
                file: file.to_owned(),
                line,
                column,
                message,
                help,
            });
        }

        problems.dedup();
        problems
    }
}

fn line_start(source: &str, at: usize) -> usize {
    source[..source.floor_char_boundary(at)]
        .rfind('\n')
        .map_or(0, |newline| newline + 1)
}
