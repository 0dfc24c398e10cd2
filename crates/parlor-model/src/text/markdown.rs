//! Distinguishes code from prose in Markdown, one character at a time.

/// The minimum number of backticks or tildes in a fence.
const FENCE_SIGNS_MIN: usize = 3;

/// A run of consecutive backticks or tildes.
#[derive(Debug, Clone, Copy)]
struct Run {
    sign: char,
    length: usize,
    begins_row: bool,
}

/// Tracks whether the text so far ends inside code. Inline code ends at the end of its row at the latest.
#[derive(Debug, Clone, Copy, Default)]
pub struct CodeTracker {
    fence: Option<Run>,
    /// The fence was opened in this row.
    is_fence_new: bool,
    /// How many backticks opened the code within this row; 0 if none is open.
    inline_backticks: usize,
    /// The run that is being read.
    run: Option<Run>,
    /// The row contains more than whitespace, list markers and quotation markers.
    has_text: bool,
}

impl CodeTracker {
    pub fn after_text(text: &str) -> Self {
        let mut tracker = Self::default();
        text.chars().for_each(|c| tracker.push(c));
        tracker
    }

    /// Advances past the text's next character. A run of backticks or tildes is judged only when it ends.
    pub fn push(&mut self, c: char) {
        match &mut self.run {
            Some(run) if run.sign == c => {
                run.length += 1;
                return;
            }
            Some(_) => self.end_run(c),
            None => {}
        }
        match c {
            '`' | '~' => {
                self.run = Some(Run {
                    sign: c,
                    length: 1,
                    begins_row: !self.has_text,
                });
                self.has_text = true;
            }
            '\n' => self.end_row(),
            // Indentation, quotation markers and list markers don't count as text, so a fence may follow them.
            ' ' | '\t' | '\r' | '>' => {}
            '-' | '*' | '.' | '0'..='9' if self.fence.is_none() => {}
            _ => self.has_text = true,
        }
    }

    /// True in a fenced block, and between backticks.
    pub fn is_in_code(mut self) -> bool {
        self.end_run(' ');
        self.fence.is_some() || self.inline_backticks > 0
    }

    pub fn is_in_fence(mut self) -> bool {
        self.end_run(' ');
        self.fence.is_some()
    }

    /// Opens or closes code with the run that has just ended. `next` is the character after it.
    fn end_run(&mut self, next: char) {
        let Some(run) = self.run.take() else { return };
        match self.fence {
            Some(open) => {
                // A fence followed by a language does not close the block: it opens an example block inside it.
                let closes = self.is_fence_new || (run.begins_row && !next.is_alphanumeric());
                if closes && run.sign == open.sign && run.length >= open.length {
                    self.fence = None;
                }
            }
            None if run.begins_row && run.length >= FENCE_SIGNS_MIN => {
                self.fence = Some(run);
                self.is_fence_new = true;
            }
            None if run.sign != '`' => {}
            None if self.inline_backticks == 0 => self.inline_backticks = run.length,
            None if self.inline_backticks == run.length => self.inline_backticks = 0,
            None => {}
        }
    }

    fn end_row(&mut self) {
        // People also open a block at the end of a sentence.
        if self.inline_backticks >= FENCE_SIGNS_MIN {
            self.fence = Some(Run {
                sign: '`',
                length: self.inline_backticks,
                begins_row: false,
            });
        }
        self.inline_backticks = 0;
        self.has_text = false;
        self.is_fence_new = false;
    }
}

/// True for a row of a list, a table, a quotation or a fence.
pub fn is_block_row(row: &str) -> bool {
    let row = row.trim_start();
    let after_number = row.trim_start_matches(|c: char| c.is_ascii_digit());
    let markers: &[&str] = if after_number.len() < row.len() {
        &[". ", ") "]
    } else {
        &["- ", "* ", "+ ", "• ", "|", ">", "```", "~~~"]
    };
    markers
        .iter()
        .any(|marker| after_number.starts_with(marker))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn code_spans_and_blocks_end_at_their_closing_marks() {
        for inside in [
            "a `b",
            "a ``b ` c",
            "```\nb",
            "1. ```rust\n   b\n",
            "````\n```\nb\n```\n",
            "```md\n```py\nb\n",
            "See: ```py\nb",
            "~~~\n```\n",
        ] {
            assert!(CodeTracker::after_text(inside).is_in_code(), "{inside:?}");
        }
        for outside in ["a `b`", "a `b\nc", "```\nb\n```", "```b``` c", "a ~~~ b"] {
            assert!(
                !CodeTracker::after_text(outside).is_in_code(),
                "{outside:?}"
            );
        }
    }
}
