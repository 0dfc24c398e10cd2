//! What `parlor export` writes: JSON Lines, or a document.

use super::input::LineReader;
use super::json::MessageLocation;
use super::objects::{JsonFormat, ObjectContent, RichText, Threads, parse_timestamp};
use super::{ExportMessage, FormatReader, ImportError, Skips, clean_name, in_one_line};
use parlor_model::files::encoding::Utf8Reader;
use std::io::Read;

/// Parlor's own JSON. Asides form a separate conversation, because nobody answers them.
#[derive(Default)]
pub(super) struct ParlorJson {
    threads: Threads,
}

#[derive(serde::Deserialize)]
#[serde(rename_all = "camelCase")]
struct ParlorMessage {
    conversation_id: RichText,
    from: RichText,
    text: RichText,
    #[serde(default)]
    kind: RichText,
    #[serde(default)]
    created_at: RichText,
}

impl JsonFormat for ParlorJson {
    const LOCATION: MessageLocation = MessageLocation::Root;

    fn read(&mut self, json: &[u8], _: u32) -> serde_json::Result<ObjectContent> {
        let raw: ParlorMessage = serde_json::from_slice(json)?;
        let id = match raw.kind.0.as_str() {
            "scene" => return Ok(ObjectContent::Notice),
            "aside" => format!("{} aside", raw.conversation_id.0),
            _ => raw.conversation_id.0,
        };
        Ok(ObjectContent::Words(ExportMessage {
            thread: self.threads.number(id),
            from: clean_name(&raw.from.0),
            text: raw.text.0,
            at: parse_timestamp(&raw.created_at.0),
        }))
    }
}

/// A document: `## Ross and Rachel`, then `**Ross:** ..` for each line.
pub(super) struct ParlorMarkdown<R> {
    lines: LineReader<R>,
    line: String,
    thread: u32,
    has_begun: bool,
}

impl<R: Read> ParlorMarkdown<R> {
    pub(super) fn new(input: Utf8Reader<R>) -> Self {
        Self {
            lines: LineReader::new(input),
            line: String::new(),
            thread: 0,
            has_begun: false,
        }
    }
}

/// Splits a line into name and text, both still escaped.
fn split_line(line: &str) -> Option<(&str, &str)> {
    line.strip_prefix("**")?.split_once(":** ")
}

/// True for a document that Parlor wrote.
pub(super) fn is_document(head: &str) -> bool {
    head.contains("*conversation `")
        && head
            .split(['\n', '\r'])
            .any(|line| split_line(line).is_some())
}

/// Undoes Markdown's escapes.
fn unescaped(text: &str) -> String {
    let mut plain = String::with_capacity(text.len());
    let mut chars = text.chars();
    while let Some(c) = chars.next() {
        plain.extend(if c == '\\' { chars.next() } else { Some(c) });
    }
    plain
}

impl<R: Read> FormatReader for ParlorMarkdown<R> {
    fn next(&mut self, skips: &mut Skips) -> Result<Option<ExportMessage>, ImportError> {
        while self.lines.read(&mut self.line, skips)? {
            if self.line.starts_with("## ") {
                // The first heading starts thread 0, and each further one the next thread.
                if self.has_begun {
                    self.thread += 1;
                }
                self.has_begun = true;
                continue;
            }

            let Some((name, text)) = split_line(&self.line) else {
                // A quoted line is an aside or a scene, and counts as a system message.
                skips.system += u64::from(self.line.starts_with("> "));
                continue;
            };

            let text = in_one_line(&unescaped(text), skips);
            if text.is_empty() {
                skips.media += 1;
                continue;
            }
            return Ok(Some(ExportMessage {
                thread: self.thread,
                from: clean_name(&unescaped(name)),
                text,
                at: None,
            }));
        }
        Ok(None)
    }
}
