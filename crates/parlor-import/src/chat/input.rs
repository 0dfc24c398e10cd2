//! Readers for lines of bounded length, and for bytes with their line number.

use super::{ImportError, Skips};
use parlor_model::files::encoding::Utf8Reader;
use parlor_model::text::words::ends_sentence;
use quick_xml::Reader;
use std::io::{self, BufRead, Read};

/// Longest line, in bytes; the rest is skipped.
const LINE_BYTES_MAX: usize = 64 << 10;

/// The lines of a text, numbered from 1. Accepts Windows, Unix and classic Mac line endings.
pub(super) struct LineReader<R> {
    input: Utf8Reader<R>,
    /// The number of the line that was read last.
    pub(super) line: u64,
    /// The last line ended with a carriage return, so a following line feed is part of that ending.
    is_after_return: bool,
    /// The text began with a Markdown code fence.
    is_fenced: bool,
}

/// Strips terminal colour codes (`ESC [ .. m`).
fn without_colours(text: &str) -> String {
    let mut parts = text.split("\u{1b}[");
    let first = parts.next().unwrap_or_default().to_owned();
    parts.fold(first, |plain, part| {
        let rest = part.trim_start_matches(|c: char| c.is_ascii_digit() || c == ';');
        plain + rest.strip_prefix('m').unwrap_or(rest)
    })
}

impl<R: Read> LineReader<R> {
    pub(super) fn new(input: Utf8Reader<R>) -> Self {
        Self {
            input,
            line: 0,
            is_after_return: false,
            is_fenced: false,
        }
    }

    /// Reads the next line into `line`, without its line ending; returns false at the end. Code fences and terminal
    /// colours, which a copied text may contain, are removed.
    pub(super) fn read(&mut self, line: &mut String, skips: &mut Skips) -> io::Result<bool> {
        while self.read_raw_line(line, skips)? {
            let is_fence = line.starts_with("```") && (self.line == 1 || self.is_fenced);
            self.is_fenced |= is_fence;
            if !is_fence {
                if line.contains('\u{1b}') {
                    *line = without_colours(line);
                }
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Reads up to the next `\n`, `\r` or `\r\n` into `line`, which is cut at [`LINE_BYTES_MAX`]. Returns false at the
    /// end of the input.
    fn read_raw_line(&mut self, line: &mut String, skips: &mut Skips) -> io::Result<bool> {
        line.clear();
        let mut is_cut = false;
        let mut has_line = false;
        loop {
            let text = self.input.peek(1)?;
            if text.is_empty() {
                break;
            }
            // The `\n` of a `\r\n` belongs to the previous line.
            let follows_return = std::mem::take(&mut self.is_after_return);
            if follows_return && text.starts_with('\n') {
                self.input.consume(1);
                continue;
            }

            has_line = true;
            let end = memchr::memchr2(b'\n', b'\r', text.as_bytes());
            let part = &text[..end.unwrap_or(text.len())];
            let bytes_kept = part.len().min(LINE_BYTES_MAX.saturating_sub(line.len()));
            let kept = &part[..part.floor_char_boundary(bytes_kept)];
            is_cut |= kept.len() < part.len();
            line.push_str(kept);

            self.is_after_return = end.is_some_and(|end| text.as_bytes()[end] == b'\r');
            let used = part.len() + usize::from(end.is_some());
            self.input.consume(used);
            if end.is_some() {
                break;
            }
        }

        self.line += u64::from(has_line);
        skips.cut += u64::from(is_cut);
        Ok(has_line)
    }
}

/// Lines shorter than this many bytes are assumed not to be wrapped.
const WRAPPED_BYTES_MIN: usize = 40;

/// The paragraphs of a text that is not an export, each on one line. A line that breaks in the middle of a sentence
/// is joined with the next.
pub fn paragraphs(input: impl Read) -> impl Iterator<Item = io::Result<String>> {
    let mut lines = LineReader::new(Utf8Reader::new(input));
    let mut next_line: Option<String> = None;
    std::iter::from_fn(move || {
        let mut paragraph = next_line.take();
        loop {
            let mut line = String::new();
            match lines.read(&mut line, &mut Skips::default()) {
                Ok(true) => {}
                Ok(false) => return paragraph.map(Ok),
                Err(error) => return Some(Err(error)),
            }
            match &mut paragraph {
                None => paragraph = Some(line),
                Some(open) if open.len() < LINE_BYTES_MAX && continues_sentence(open, &line) => {
                    open.push(' ');
                    open.push_str(line.trim_start());
                }
                Some(_) => {
                    next_line = Some(line);
                    return paragraph.map(Ok);
                }
            }
        }
    })
}

/// True if a sentence continues on the next line: this line is long and has no closing punctuation, and the next
/// starts in lower case.
fn continues_sentence(open: &str, next: &str) -> bool {
    let is_long = open.len() >= WRAPPED_BYTES_MIN;
    let ends = open
        .trim_end()
        .ends_with(|c| ends_sentence(c) || matches!(c, '"' | '”' | ':'));
    let begins = next.trim_start().starts_with(|c: char| c.is_lowercase());
    is_long && !ends && begins
}

/// Input for a parser. Counts the lines consumed, and fails once more than `limit` bytes are consumed in one go, so a
/// parser that buffers its input can't be made to hold a gigabyte.
pub(super) struct BoundedReader<R> {
    input: Utf8Reader<R>,
    line: u64,
    consumed: usize,
    limit: usize,
}

/// Creates a parser that tolerates unbalanced tags, for elements of at most `limit` bytes.
pub(super) fn markup_reader<R: Read>(
    input: Utf8Reader<R>,
    limit: usize,
) -> Reader<BoundedReader<R>> {
    let mut reader = Reader::from_reader(BoundedReader {
        input,
        line: 1,
        consumed: 0,
        limit,
    });
    reader.config_mut().check_end_names = false;
    reader.config_mut().allow_unmatched_ends = true;
    reader
}

impl<R: Read> BoundedReader<R> {
    /// An error in the line that is being read.
    pub(super) fn fault(&self, what: impl Into<String>) -> ImportError {
        let line = self.line;
        let what = what.into();
        ImportError::Malformed { line, what }
    }

    /// Resets the count, allowing another `limit` bytes.
    pub(super) fn reset_limit(&mut self) {
        self.consumed = 0;
    }

    /// True if the limit was exceeded.
    pub(super) fn is_over(&self) -> bool {
        self.consumed > self.limit
    }
}

impl<R: Read> Read for BoundedReader<R> {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        let count = self.fill_buf()?.read(into)?;
        self.consume(count);
        Ok(count)
    }
}

impl<R: Read> BufRead for BoundedReader<R> {
    fn fill_buf(&mut self) -> io::Result<&[u8]> {
        if self.is_over() {
            let error = "an element is too large";
            return Err(io::Error::new(io::ErrorKind::InvalidData, error));
        }
        self.input.fill_buf()
    }

    fn consume(&mut self, count: usize) {
        let used = self.input.ready().get(..count).unwrap_or_default();
        self.line += memchr::memchr_iter(b'\n', used).count() as u64;
        self.consumed += used.len();
        self.input.consume(count);
    }
}
