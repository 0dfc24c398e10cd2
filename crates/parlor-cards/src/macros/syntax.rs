//! Finds the macros in a text, with their names, arguments and closing tags.

use super::cut;
use crate::limits::TEXT_BYTES_MAX;
use std::collections::BTreeMap;
use std::ops::Range;

/// Maximum length of a macro's name, in bytes.
const NAME_BYTES_MAX: usize = 40;
pub(super) const COMMENT: &str = "//";

/// Offsets into a [`MacroText`].
pub(super) type MacroSpan = Range<usize>;

pub(super) struct MacroText<'a> {
    pub(super) text: &'a str,
    /// The offsets of each `{{` and its matching `}}`.
    brace_pairs: Vec<(usize, usize)>,
    /// By the offset of the opening tag.
    blocks: BTreeMap<usize, MacroBlock>,
}

/// One pair of double braces.
pub(super) struct MacroTag {
    /// Includes the braces.
    pub(super) span: MacroSpan,
    /// What is between them, without the space around it.
    pub(super) inner: MacroSpan,
    /// In lower case.
    pub(super) name: String,
    /// What follows the name and its `:`, `::` or space.
    pub(super) argument: Option<MacroSpan>,
    /// `{{#if ..}}` keeps the white space of its block.
    pub(super) keeps_space: bool,
}

/// The text between a tag and its closing tag.
#[derive(Clone)]
pub(super) struct MacroBlock {
    pub(super) body: MacroSpan,
    /// What follows `{{else}}`.
    pub(super) otherwise: Option<MacroSpan>,
    pub(super) closing: MacroSpan,
}

/// A tag whose closing tag has not been found yet.
struct OpenBlock {
    opening: MacroSpan,
    divider: Option<MacroSpan>,
}

impl<'a> MacroText<'a> {
    pub(super) fn of(text: &'a str) -> Self {
        let text = cut(text, TEXT_BYTES_MAX);
        let mut parsed = Self {
            text,
            brace_pairs: find_brace_pairs(text),
            blocks: BTreeMap::new(),
        };
        parsed.blocks = parsed.find_blocks();
        parsed
    }

    pub(super) fn get(&self, span: &MacroSpan) -> &'a str {
        &self.text[span.clone()]
    }

    /// All tags, including those inside others.
    pub(super) fn tags(&self) -> impl Iterator<Item = MacroTag> {
        self.brace_pairs
            .iter()
            .map(|(start, close)| self.tag(*start, *close))
    }

    /// The macros within `span` that Parlor doesn't know.
    pub(super) fn unknown_in(&self, span: &MacroSpan) -> impl Iterator<Item = MacroTag> {
        let first = self
            .brace_pairs
            .partition_point(|(start, _)| *start < span.start);
        self.brace_pairs[first..]
            .iter()
            .take_while(|(start, _)| *start < span.end)
            .map(|(start, close)| self.tag(*start, *close))
            .filter(|tag| self.meaning(tag).is_none())
    }

    pub(super) fn tag_at(&self, start: usize) -> Option<MacroTag> {
        Some(self.tag(start, self.closing_offset(start)?))
    }

    pub(super) fn block_of(&self, tag: &MacroTag) -> Option<&MacroBlock> {
        self.blocks.get(&tag.span.start)
    }

    /// Where a macro ends, including its block.
    pub(super) fn end_of(&self, tag: &MacroTag) -> usize {
        self.block_of(tag)
            .map_or(tag.span.end, |block| block.closing.end)
    }

    pub(super) fn trim(&self, span: &MacroSpan) -> MacroSpan {
        let rest = self.get(span).trim_start();
        let start = span.end - rest.len();
        start..start + rest.trim_end().len()
    }

    /// Splits at each separator that is neither escaped nor inside a macro. The result is never empty.
    pub(super) fn split(&self, span: &MacroSpan, separator: &str) -> Vec<MacroSpan> {
        let bytes = &self.text.as_bytes()[..span.end];
        let mut parts = Vec::new();
        let mut start = span.start;
        let mut at = start;

        while at < span.end {
            match bytes[at] {
                b'{' if let Some(close) = self.closing_offset(at) => at = close + 2,
                b'\\' if bytes.get(at + 1) != Some(&b'{') => at += 2,
                _ if bytes[at..].starts_with(separator.as_bytes()) => {
                    parts.push(start..at);
                    at += separator.len();
                    start = at;
                }
                _ => at += 1,
            }
        }
        parts.push(start..span.end);
        parts
    }

    /// The first argument, and all that follows its `::`.
    pub(super) fn split_first(&self, span: &MacroSpan) -> (MacroSpan, Option<MacroSpan>) {
        let parts = self.split(span, "::");
        (
            self.trim(&parts[0]),
            parts.get(1).map(|second| second.start..span.end),
        )
    }

    /// The offset of the `}}` that matches the `{{` at `start`.
    fn closing_offset(&self, start: usize) -> Option<usize> {
        self.brace_pairs
            .binary_search_by_key(&start, |(start, _)| *start)
            .ok()
            .map(|index| self.brace_pairs[index].1)
    }

    /// Parses the tag whose `{{` is at `start` and whose `}}` is at `close`.
    fn tag(&self, start: usize, close: usize) -> MacroTag {
        let inner = self.trim(&(start + 2..close));
        let text = self.get(&inner);
        let keeps_space = text.starts_with('#');
        let text = &text[usize::from(keeps_space)..];

        // Search only the first few bytes: a text of nothing but braces has many macro starts.
        let name = match text.strip_prefix(COMMENT) {
            // `{{///}}` closes a block comment.
            Some("/") => text,
            Some(_) => COMMENT,
            None => cut(text, NAME_BYTES_MAX)
                .split(|c: char| c == ':' || c.is_whitespace())
                .next()
                .unwrap_or_default(),
        };
        let rest = text[name.len()..].trim_start();
        let argument = rest
            .strip_prefix("::")
            .or_else(|| rest.strip_prefix(':'))
            .unwrap_or(rest);

        MacroTag {
            span: start..close + 2,
            name: name.to_ascii_lowercase(),
            argument: (!rest.is_empty()).then(|| inner.end - argument.len()..inner.end),
            keeps_space,
            inner,
        }
    }

    /// True for a tag that lacks its last argument, which a block can supply.
    fn may_open(&self, tag: &MacroTag) -> bool {
        match (tag.name.as_str(), &tag.argument) {
            (COMMENT | "trim" | "reverse", None) => true,
            ("if" | "setvar" | "addvar" | "setglobalvar" | "addglobalvar", Some(argument)) => {
                let (_, later_arguments) = self.split_first(argument);
                later_arguments.is_none()
            }
            _ => false,
        }
    }

    /// Pairs each opening tag with its closing tag, and an `{{if}}` also with its `{{else}}`. Returns the blocks by the
    /// offset of their opening tag. A tag that is never closed has no block.
    fn find_blocks(&self) -> BTreeMap<usize, MacroBlock> {
        let mut blocks = BTreeMap::new();
        // For each macro's name, the blocks that are still open, innermost last.
        let mut open_blocks: BTreeMap<String, Vec<OpenBlock>> = BTreeMap::new();

        for tag in self.tags() {
            if self.may_open(&tag) {
                open_blocks.entry(tag.name).or_default().push(OpenBlock {
                    opening: tag.span,
                    divider: None,
                });
                continue;
            }
            // Neither `{{else}}` nor a closing tag has an argument.
            if tag.argument.is_some() {
                continue;
            }

            if tag.name == "else" {
                if let Some(stack) = open_blocks.get_mut("if") {
                    divide_innermost(stack, tag.span);
                }
            } else if let Some(name) = tag.name.strip_prefix('/')
                && let Some(stack) = open_blocks.get_mut(name)
            {
                blocks.extend(close_innermost(stack, tag.span));
            }
        }
        blocks
    }
}

/// Makes the `{{else}}` at `divider` that of the innermost open block, unless that has one already. An `{{else}}` that
/// is nested in the block's own tag, as in `{{if {{else}}}}`, is ignored.
fn divide_innermost(stack: &mut [OpenBlock], divider: MacroSpan) {
    if let Some(block) = stack.last_mut()
        && block.is_before(divider.start)
    {
        block.divider.get_or_insert(divider);
    }
}

/// Takes the innermost block off `stack`, ends it at `closing`, and returns it with the offset of its opening tag.
/// `None` if no block is open, or if `closing` is nested in the block's own tag, as in `{{if {{/if}}}}`.
fn close_innermost(stack: &mut Vec<OpenBlock>, closing: MacroSpan) -> Option<(usize, MacroBlock)> {
    let block = stack.pop_if(|block| block.is_before(closing.start))?;
    Some((block.opening.start, block.closed_by(closing)))
}

impl OpenBlock {
    /// True if the block's latest tag, which is its divider or else its opening, ends at or before `offset`.
    fn is_before(&self, offset: usize) -> bool {
        self.divider.as_ref().unwrap_or(&self.opening).end <= offset
    }

    fn closed_by(self, closing: MacroSpan) -> MacroBlock {
        MacroBlock {
            body: self.opening.end..self.divider.as_ref().unwrap_or(&closing).start,
            otherwise: self.divider.map(|divider| divider.end..closing.start),
            closing,
        }
    }
}

/// The offsets of each `{{` and its matching `}}`, sorted by start; one pass over the text.
pub(super) fn find_brace_pairs(text: &str) -> Vec<(usize, usize)> {
    let bytes = text.as_bytes();
    let mut open = Vec::new();
    let mut pairs = Vec::new();
    let mut at = 0;
    while at + 1 < bytes.len() {
        match &bytes[at..at + 2] {
            // In `{{{char}}}`, the outer braces are text.
            b"{{" if bytes.get(at + 2) != Some(&b'{') => {
                open.push(at);
                at += 2;
            }
            b"}}" => {
                pairs.extend(open.pop().map(|start| (start, at)));
                at += 2;
            }
            _ => at += 1,
        }
    }
    pairs.sort_unstable();
    pairs
}
