//! Replaces the macros of one text with their values.

use super::MacroValues;
use super::meaning::{Macro, VariableUse, parse_dice};
use super::syntax::{MacroSpan, MacroTag, MacroText};
use super::variables::{PartVariables, is_true};
use chrono::FixedOffset;
use parlor_model::process::dice::Roll;
use unicode_segmentation::UnicodeSegmentation;

/// Maximum nesting depth of macros that are expanded.
const DEPTH_MAX: usize = 32;
/// Each level of nesting copies the text within it. Beyond this depth, that counts against the allowance.
const FREE_DEPTH: usize = 8;
const LINE_ENDS: [char; 2] = ['\n', '\r'];

pub(super) struct MacroExpansion<'a> {
    values: &'a MacroValues,
    part: &'a str,
    original: Option<&'a str>,
    source: &'a MacroText<'a>,
    roll: Roll,
    depth: usize,
    /// Whether line endings are dropped until other text follows.
    is_trimming: bool,
    pub(super) variables: PartVariables<'a>,
    pub(super) out: String,
}

impl<'a> MacroExpansion<'a> {
    pub(super) fn run(
        values: &'a MacroValues,
        part: &'a str,
        source: &'a MacroText<'a>,
        original: Option<&'a str>,
    ) -> Self {
        let mut expansion = Self {
            values,
            part,
            original,
            source,
            roll: values.dice.roll(&format!("card/{part}")),
            depth: 0,
            is_trimming: false,
            variables: PartVariables::new(
                values.shared.as_ref().map(|shared| &shared.variables),
                part,
            ),
            out: String::with_capacity(source.text.len()),
        };
        expansion.write(&(0..source.text.len()));
        expansion
    }

    fn write(&mut self, span: &MacroSpan) {
        let mut at = span.start;
        while at < span.end {
            let rest = &self.source.text[at..span.end];
            let plain = rest.find(['{', '<']).unwrap_or(rest.len());
            if plain > 0 {
                self.push(&rest[..plain]);
                at += plain;
            } else if let Some((length, name)) = self.name_tag(rest) {
                self.push(self.allowed(name));
                at += length;
            } else if let Some(end) = self.write_macro_at(at, span.end) {
                at = end;
            } else {
                // Not a macro after all, so keep it as text. Its arguments may still contain macros.
                self.push(&rest[..1]);
                at += 1;
            }
        }
    }

    /// A text that a macro inserts, or nothing if the allowance doesn't cover it.
    fn allowed<'t>(&self, text: &'t str) -> &'t str {
        if self.values.allowance.spend(text.len()) {
            text
        } else {
            ""
        }
    }

    fn push(&mut self, mut text: &str) {
        if self.is_trimming {
            text = text.trim_start_matches(LINE_ENDS);
            self.is_trimming = text.is_empty();
        }
        self.out.push_str(text);
    }

    /// Returns what `write` writes, instead of adding it to the result.
    fn capture(&mut self, write: impl FnOnce(&mut Self)) -> String {
        let outer = std::mem::take(&mut self.out);
        let trims = std::mem::take(&mut self.is_trimming);
        write(self);
        self.is_trimming = trims;

        let captured = std::mem::replace(&mut self.out, outer);
        if self.depth <= FREE_DEPTH || self.values.allowance.spend(captured.len()) {
            captured
        } else {
            String::new()
        }
    }

    /// Expands an argument, without the space that is written around it.
    fn argument(&mut self, span: &MacroSpan) -> String {
        self.capture(|inner| inner.write(&inner.source.trim(span)))
    }

    /// Matches `<USER>`, `<BOT>` or `<CHAR>` at the start of `rest`; returns its length and the name.
    fn name_tag(&self, rest: &str) -> Option<(usize, &'a str)> {
        let names = [
            ("<user>", &self.values.other),
            ("<bot>", &self.values.character_name),
            ("<char>", &self.values.character_name),
        ];
        names.into_iter().find_map(|(tag, name)| {
            let is_there = rest.get(..tag.len())?.eq_ignore_ascii_case(tag);
            is_there.then_some((tag.len(), name.as_str()))
        })
    }

    /// Expands the macro that begins at `start`, if a known one does and ends by `limit`. Returns its end.
    fn write_macro_at(&mut self, start: usize, limit: usize) -> Option<usize> {
        let tag = self.source.tag_at(start)?;
        let end = self.source.end_of(&tag);
        if end > limit || self.depth == DEPTH_MAX {
            return None;
        }

        let meaning = self.source.meaning(&tag)?;
        self.depth += 1;
        self.write_macro(meaning, &tag);
        self.depth -= 1;
        Some(end)
    }

    /// Appends the value of one macro to the output.
    fn write_macro(&mut self, meaning: Macro, tag: &MacroTag) {
        let values = self.values;
        let shared = values.shared.as_deref();

        // These only pass on what is written inside them, or count what they read themselves.
        let is_exempt_from_limit = matches!(
            meaning,
            Macro::Trimmed(_)
                | Macro::Random(_)
                | Macro::Pick(_)
                | Macro::Reverse(_)
                | Macro::If { .. }
                | Macro::Variable(_)
        );

        let text: &str = match meaning {
            Macro::Group if !values.group.is_empty() => &values.group,
            Macro::Character | Macro::Group => &values.character_name,
            Macro::Person => &values.other,
            Macro::Persona => &values.persona,
            Macro::Original => self.original.unwrap_or_default(),
            // A part that quotes itself gets nothing.
            Macro::Part(part) if part == self.part => "",
            Macro::Part(part) => shared
                .and_then(|shared| shared.parts.get(part))
                .map_or("", String::as_str),
            Macro::Outlet(name) => {
                let name = self.argument(&name);
                shared
                    .and_then(|shared| shared.outlets.get(&name))
                    .map_or("", |lore| lore.trim_end())
            }

            Macro::Repeated(text, count) => &text.repeat(count.into()),
            Macro::Trim => {
                self.out
                    .truncate(self.out.trim_end_matches(LINE_ENDS).len());
                self.is_trimming = true;
                ""
            }
            Macro::Trimmed(text) => &self.block(&text, tag),

            Macro::Time { format, offset } => &self.format_time(format, offset, "now"),
            Macro::Date { format } => &self.format_time(format, None, "today"),

            Macro::Random(options) => {
                let index = self.roll.below(options.len());
                &self.option(&options[index])
            }
            Macro::Pick(options) => {
                let label = format!("card/pick/{}/{}", self.part, tag.span.start + 2);
                &self.option(&options[values.lasting.roll(&label).below(options.len())])
            }
            Macro::Roll(formula) => &self.roll_dice(&formula).unwrap_or_default(),

            Macro::Reverse(text) => &String::from_iter(self.argument(&text).graphemes(true).rev()),
            Macro::If {
                condition,
                then,
                otherwise,
            } => {
                let chosen = if self.holds(&condition, tag) {
                    then
                } else {
                    otherwise.unwrap_or_default()
                };
                &self.block(&chosen, tag)
            }
            Macro::Variable(variable) => &self.use_variable(&variable),
            Macro::Nothing | Macro::Unsupported => "",
        };
        self.push(if is_exempt_from_limit {
            text
        } else {
            self.allowed(text)
        });
    }

    /// Formats the time of the line, in the zone `offset` or else the person's. Returns `unknown` if there is no time.
    fn format_time(&self, format: &str, offset: Option<FixedOffset>, unknown: &str) -> String {
        match self.values.at {
            Some(at) => at
                .with_timezone(&offset.unwrap_or(*at.offset()))
                .format(format)
                .to_string(),
            None => unknown.to_owned(),
        }
    }

    fn option(&mut self, option: &MacroSpan) -> String {
        self.argument(option).replace("\\,", ",")
    }

    /// `6` or `d6` is one six-sided die, `2d6+3` the sum of two plus three.
    fn roll_dice(&mut self, formula: &MacroSpan) -> Option<String> {
        let (count, sides, modifier) = parse_dice(&self.argument(formula))?;
        let rolls = (0..count).map(|_| self.roll.below(sides as usize) as u64 + 1);
        let sum = i64::try_from(rolls.sum::<u64>()).unwrap_or(i64::MAX);
        Some(sum.saturating_add(modifier).to_string())
    }

    /// True if the condition of an `{{if}}` holds. One with an unknown macro never does.
    fn holds(&mut self, condition: &MacroSpan, tag: &MacroTag) -> bool {
        if self.source.unknown_in(condition).next().is_some() {
            return false;
        }

        let (is_negated, condition) = self.source.split_negation(condition);
        let value = match self.source.named_by(&condition) {
            Some(meaning) => self.capture(|inner| inner.write_macro(meaning, tag)),
            None => self.argument(&condition),
        };
        is_true(&value) != is_negated
    }

    /// Expands a block. The space around it and the indentation of its first row only lay out the source.
    fn block(&mut self, body: &MacroSpan, tag: &MacroTag) -> String {
        let text = self.capture(|inner| inner.write(body));
        if tag.keeps_space {
            return text;
        }

        let first = text
            .lines()
            .find(|row| !row.trim().is_empty())
            .unwrap_or_default();
        let indent = &first[..first.len() - first.trim_start().len()];
        text.trim()
            .split_inclusive('\n')
            .map(|row| row.strip_prefix(indent).unwrap_or(row))
            .collect()
    }

    fn use_variable(&mut self, variable: &VariableUse) -> String {
        let key = (variable.scope, self.argument(&variable.name));
        let operand = self.argument(&variable.operand);

        let read_bytes = self.variables.bytes_read_by(&key, variable.operation);
        if !self.values.allowance.spend(read_bytes) {
            return String::new();
        }
        self.variables.apply(key, variable.operation, &operand)
    }
}
