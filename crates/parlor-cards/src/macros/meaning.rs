//! The macros that Parlor knows. Both the expansion and the import's notes ask here what a tag means.

use super::syntax::{COMMENT, MacroSpan, MacroTag, MacroText};
use super::variables::{VariableOperation, VariableScope};
use chrono::FixedOffset;
use std::collections::BTreeSet;

const DICE_MAX: u32 = 100;
const TIME: &str = "%-I:%M %p";

pub(super) enum Macro {
    Character,
    Person,
    Group,
    Persona,
    Original,
    /// Another text of the card.
    Part(&'static str),
    Outlet(MacroSpan),

    Repeated(&'static str, u8),
    /// Removes the line breaks around it.
    Trim,
    Trimmed(MacroSpan),

    Time {
        format: &'static str,
        offset: Option<FixedOffset>,
    },
    Date {
        format: &'static str,
    },

    Random(Vec<MacroSpan>),
    Pick(Vec<MacroSpan>),
    Roll(MacroSpan),

    Reverse(MacroSpan),
    If {
        condition: MacroSpan,
        then: MacroSpan,
        otherwise: Option<MacroSpan>,
    },
    Variable(VariableUse),

    /// A comment, or the like.
    Nothing,
    /// It has an effect in other programs, and becomes nothing here.
    Unsupported,
}

pub(super) struct VariableUse {
    pub(super) scope: VariableScope,
    pub(super) name: MacroSpan,
    pub(super) operation: VariableOperation,
    /// Empty if the operation takes none.
    pub(super) operand: MacroSpan,
}

impl MacroText<'_> {
    /// `None` if the name is unknown or the argument is invalid.
    pub(super) fn meaning(&self, tag: &MacroTag) -> Option<Macro> {
        if let Some(variable) = self.short_variable(&tag.inner) {
            return Some(Macro::Variable(variable));
        }

        let body = self.block_of(tag).map(|block| block.body.clone());
        match (tag.name.as_str(), &tag.argument) {
            (COMMENT | "///" | "noop" | "comment" | "hidden_key", _) => Some(Macro::Nothing),
            ("model" | "input" | "banned", _) => Some(Macro::Unsupported),
            ("trim", None) => Some(body.map_or(Macro::Trim, Macro::Trimmed)),
            ("reverse", None) => body.map(|body| Macro::Reverse(self.trim(&body))),
            (name, None) => without_argument(name),
            (_, Some(argument)) => self.with_argument(tag, argument.clone()),
        }
    }

    /// Visits each macro with its meaning. Comments' contents and the later tags of blocks are skipped.
    pub(super) fn for_each_macro(&self, mut visit: impl FnMut(&MacroTag, Option<Macro>)) {
        // The offsets of `{{else}}` and of closing tags that belong to a block.
        let mut block_tags = BTreeSet::new();
        let mut comment_end = 0;
        for tag in self.tags() {
            if tag.span.start < comment_end || block_tags.remove(&tag.span.start) {
                continue;
            }
            if let Some(block) = self.block_of(&tag) {
                block_tags.extend([block.body.end, block.closing.start]);
            }

            let meaning = self.meaning(&tag);
            if matches!(meaning, Some(Macro::Nothing)) {
                comment_end = self.end_of(&tag);
            }
            visit(&tag, meaning);
        }
    }

    /// Returns whether a condition begins with `!`, and the rest of it.
    pub(super) fn split_negation(&self, condition: &MacroSpan) -> (bool, MacroSpan) {
        let is_negated = self.get(condition).starts_with('!');
        let rest = condition.start + usize::from(is_negated)..condition.end;
        (is_negated, self.trim(&rest))
    }

    /// What a condition stands for if it is the bare name of a variable or a macro.
    pub(super) fn named_by(&self, condition: &MacroSpan) -> Option<Macro> {
        self.short_variable(condition)
            .map(Macro::Variable)
            .or_else(|| without_argument(&self.get(condition).to_ascii_lowercase()))
    }

    fn with_argument(&self, tag: &MacroTag, argument: MacroSpan) -> Option<Macro> {
        let text = self.get(&argument).trim();
        Some(match tag.name.as_str() {
            "random" => Macro::Random(self.options(&argument)),
            "pick" => Macro::Pick(self.options(&argument)),
            "roll" if text.contains("{{") || parse_dice(text).is_some() => Macro::Roll(argument),
            "reverse" => Macro::Reverse(argument),
            "trim" => Macro::Trimmed(argument),
            "outlet" => Macro::Outlet(argument),
            "newline" => Macro::Repeated("\n", text.parse().ok()?),
            "space" => Macro::Repeated(" ", text.parse().ok()?),
            "time" => time_at(text)?,
            "if" => {
                let (condition, inline) = self.split_first(&argument);
                let block = self.block_of(tag);
                Macro::If {
                    condition,
                    then: inline.or_else(|| Some(block?.body.clone()))?,
                    otherwise: block.and_then(|block| block.otherwise.clone()),
                }
            }
            _ => Macro::Variable(self.long_variable(tag, &argument)?),
        })
    }

    /// The options of a list, which are separated by `::` or else by commas.
    fn options(&self, list: &MacroSpan) -> Vec<MacroSpan> {
        let options = self.split(list, "::");
        if options.len() > 1 {
            options
        } else {
            self.split(list, ",")
        }
    }

    /// Reads `setvar::hp::10` and its relatives.
    fn long_variable(&self, tag: &MacroTag, argument: &MacroSpan) -> Option<VariableUse> {
        let verb = tag.name.strip_suffix("var")?;
        let (verb, scope) = match verb.strip_suffix("global") {
            Some(verb) => (verb, VariableScope::Global),
            None => (verb, VariableScope::Local),
        };
        let operation = VariableOperation::of_verb(verb)?;

        let (name, operand) = self.split_first(argument);
        let operand = match operand.or_else(|| Some(self.block_of(tag)?.body.clone())) {
            Some(operand) => operand,
            None if matches!(operation, VariableOperation::Set | VariableOperation::Add) => {
                return None;
            }
            None => 0..0,
        };
        Some(VariableUse {
            scope,
            name,
            operation,
            operand,
        })
    }

    /// Reads `.hp`, `$hp += 2` and their relatives.
    fn short_variable(&self, span: &MacroSpan) -> Option<VariableUse> {
        let (sigil, text) = self.get(span).split_at_checked(1)?;
        let scope = match sigil {
            "." => VariableScope::Local,
            "$" => VariableScope::Global,
            _ => return None,
        };

        let name = text
            .split(|c: char| !(c.is_alphanumeric() || matches!(c, '_' | '-')))
            .next()?
            .trim_end_matches('-');
        let (operation, operand) = VariableOperation::split_sign(text[name.len()..].trim_start())?;
        name.starts_with(char::is_alphabetic).then(|| VariableUse {
            scope,
            name: span.start + 1..span.start + 1 + name.len(),
            operation,
            operand: span.end - operand.len()..span.end,
        })
    }
}

fn without_argument(name: &str) -> Option<Macro> {
    Some(match name {
        "char" | "bot" | "agentname" => Macro::Character,
        "user" | "user1" | "name1" => Macro::Person,
        "group" | "groupnotmuted" | "charifnotgroup" => Macro::Group,
        "persona" => Macro::Persona,
        "original" => Macro::Original,

        "description" | "chardescription" => Macro::Part("description"),
        "personality" | "charpersonality" => Macro::Part("personality"),
        "scenario" | "charscenario" => Macro::Part("scenario"),
        "mesexamples" | "mesexamplesraw" | "charprompt" | "charinstruction" | "chardepthprompt"
        | "charversion" => Macro::Unsupported,

        "newline" | "br" => Macro::Repeated("\n", 1),
        "space" => Macro::Repeated(" ", 1),

        "time" => Macro::Time {
            format: TIME,
            offset: None,
        },
        "isotime" => Macro::Time {
            format: "%H:%M",
            offset: None,
        },
        "date" => Macro::Date {
            format: "%B %-d, %Y",
        },
        "isodate" => Macro::Date { format: "%Y-%m-%d" },
        "weekday" => Macro::Date { format: "%A" },
        _ => time_at(name.strip_prefix("time_")?)?,
    })
}

/// The time in a zone such as `UTC+2`.
fn time_at(zone: &str) -> Option<Macro> {
    let (_, hours) = zone
        .split_at_checked(3)
        .filter(|(utc, _)| utc.eq_ignore_ascii_case("utc"))?;
    let hours: i8 = if hours.is_empty() {
        0
    } else {
        hours.parse().ok()?
    };
    let offset = FixedOffset::east_opt(i32::from(hours) * 3_600)?;
    Some(Macro::Time {
        format: TIME,
        offset: Some(offset),
    })
}

/// Parses the number of dice, their sides and the modifier.
pub(super) fn parse_dice(argument: &str) -> Option<(u32, u32, i64)> {
    let argument = argument.to_ascii_lowercase();
    let (argument, modifier) = match argument.find(['+', '-']) {
        Some(at) => (argument[..at].trim(), argument[at..].parse::<i32>().ok()?),
        None => (argument.as_str(), 0),
    };

    let (count, sides) = argument.split_once('d').unwrap_or(("", argument));
    let count: u32 = if count.is_empty() {
        1
    } else {
        count.parse().ok()?
    };
    let sides: u32 = sides.parse().ok()?;
    let is_good = (1..=DICE_MAX).contains(&count) && sides > 0;
    is_good.then_some((count, sides, modifier.into()))
}
