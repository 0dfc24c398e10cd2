//! Variables, which last for one prompt.
//!
//! The parts of a prompt are expanded in any order, and more than once. So each part's changes are recorded beforehand, and
//! a part starts with the values that the parts before it have left. It can also read a variable that only a later part
//! sets, since authors can't know the order.

use crate::members::number;
use std::collections::BTreeMap;

/// A longer value is not read as a number. The longest that arithmetic can give has 326 bytes.
const NUMBER_BYTES_MAX: usize = 400;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum VariableScope {
    Local,
    Global,
}

pub(super) type VariableKey = (VariableScope, String);
/// `None` stands for a deleted variable.
type VariableChanges = BTreeMap<VariableKey, Option<String>>;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum VariableOperation {
    Get,
    Has,
    Set,
    Delete,
    Add,
    Subtract,
    Increment,
    Decrement,
    OrIfFalse,
    OrIfUnset,
    SetIfFalse,
    SetIfUnset,
    Equal,
    Unequal,
    Greater,
    AtLeast,
    Less,
    AtMost,
}

impl VariableOperation {
    /// Longer signs come first, so that `||=` is not read as `||`.
    const SIGNS: [(&str, Self); 15] = [
        ("||=", Self::SetIfFalse),
        ("??=", Self::SetIfUnset),
        ("||", Self::OrIfFalse),
        ("??", Self::OrIfUnset),
        ("++", Self::Increment),
        ("--", Self::Decrement),
        ("+=", Self::Add),
        ("-=", Self::Subtract),
        ("==", Self::Equal),
        ("!=", Self::Unequal),
        (">=", Self::AtLeast),
        ("<=", Self::AtMost),
        (">", Self::Greater),
        ("<", Self::Less),
        ("=", Self::Set),
    ];

    pub(super) fn of_verb(verb: &str) -> Option<Self> {
        Some(match verb {
            "get" => Self::Get,
            "has" => Self::Has,
            "set" => Self::Set,
            "delete" | "flush" => Self::Delete,
            "add" => Self::Add,
            "inc" => Self::Increment,
            "dec" => Self::Decrement,
            _ => return None,
        })
    }

    /// Splits what follows a variable's name into the operation and its operand.
    pub(super) fn split_sign(text: &str) -> Option<(Self, &str)> {
        if text.is_empty() {
            return Some((Self::Get, text));
        }
        Self::SIGNS
            .into_iter()
            .find_map(|(sign, operation)| Some((operation, text.strip_prefix(sign)?)))
    }

    /// True if the new value depends on the old one.
    pub(super) fn is_update(self) -> bool {
        matches!(
            self,
            Self::Add
                | Self::Subtract
                | Self::Increment
                | Self::Decrement
                | Self::SetIfFalse
                | Self::SetIfUnset
        )
    }
}

/// What each part of a prompt does to the variables.
#[derive(Debug, Clone, Default)]
pub(super) struct PromptVariables {
    /// The position of each part.
    parts: BTreeMap<String, usize>,
    /// For each variable, the value that it has after the part at each position.
    values: BTreeMap<VariableKey, BTreeMap<usize, Option<String>>>,
    /// The values of the player's playthrough, by name. They are read in both scopes, whatever a part has set.
    pub(super) fixed: BTreeMap<String, String>,
}

impl PromptVariables {
    pub(super) fn add(&mut self, part: &str, changes: VariableChanges) {
        let position = self.position(part);
        self.parts.insert(part.to_owned(), position);
        for (key, value) in changes {
            self.values.entry(key).or_default().insert(position, value);
        }
    }

    /// A part that was not recorded comes after all others.
    fn position(&self, part: &str) -> usize {
        self.parts.get(part).copied().unwrap_or(self.parts.len())
    }
}

/// The variables as one part sees them.
pub(super) struct PartVariables<'a> {
    prompt: Option<&'a PromptVariables>,
    position: usize,
    changes: VariableChanges,
}

impl<'a> PartVariables<'a> {
    pub(super) fn new(prompt: Option<&'a PromptVariables>, part: &str) -> Self {
        Self {
            prompt,
            position: prompt.map_or(0, |prompt| prompt.position(part)),
            changes: VariableChanges::new(),
        }
    }

    pub(super) fn into_changes(self) -> VariableChanges {
        self.changes
    }

    /// The value that an operation starts from. An update doesn't see later parts, whose values already include it.
    fn value(&self, key: &VariableKey, operation: VariableOperation) -> Option<&str> {
        let (_, name) = key;
        if let Some(fixed) = self.prompt.and_then(|prompt| prompt.fixed.get(name)) {
            return Some(fixed);
        }
        if let Some(value) = self.changes.get(key) {
            return value.as_deref();
        }
        let values = self.prompt?.values.get(key)?;
        let earlier = values.range(..self.position).next_back();
        let may_look_ahead = !operation.is_update() && !values.contains_key(&self.position);
        let (_, value) = match earlier {
            None if may_look_ahead => values.range(self.position + 1..).next_back()?,
            _ => earlier?,
        };
        value.as_deref()
    }

    /// How many bytes of its variable an operation may copy or compare. Appending to a value that this part has set reads
    /// none, so a text can be built from many pieces.
    pub(super) fn bytes_read_by(&self, key: &VariableKey, operation: VariableOperation) -> usize {
        match operation {
            VariableOperation::Set | VariableOperation::Delete | VariableOperation::Has => 0,
            VariableOperation::Add if self.changes.contains_key(key) => 0,
            _ => self.value(key, operation).map_or(0, str::len),
        }
    }

    /// Carries out an operation, and returns the text that it expands to.
    pub(super) fn apply(
        &mut self,
        key: VariableKey,
        operation: VariableOperation,
        operand: &str,
    ) -> String {
        use VariableOperation as Op;
        // A value that is too long to be a number is appended to in place, without copying it.
        if operation == Op::Add
            && let Some(Some(value)) = self.changes.get_mut(&key)
            && value.len() > NUMBER_BYTES_MAX
        {
            value.push_str(operand);
            return String::new();
        }

        let old = self.value(&key, operation);
        let text = old.unwrap_or_default();
        let numbers = amount(text).zip(number(operand));

        let result = match operation {
            Op::Get => text.to_owned(),
            Op::Has => old.is_some().to_string(),
            Op::Set | Op::Delete => operand.to_owned(),
            Op::Add => {
                numbers.map_or_else(|| format!("{text}{operand}"), |(a, b)| (a + b).to_string())
            }
            Op::Subtract => numbers.map_or_else(|| text.to_owned(), |(a, b)| (a - b).to_string()),
            Op::Increment => (amount(text).unwrap_or(0.0) + 1.0).to_string(),
            Op::Decrement => (amount(text).unwrap_or(0.0) - 1.0).to_string(),
            Op::OrIfFalse | Op::SetIfFalse => old
                .filter(|text| is_true(text))
                .unwrap_or(operand)
                .to_owned(),
            Op::OrIfUnset | Op::SetIfUnset => old.unwrap_or(operand).to_owned(),
            Op::Equal => (text == operand).to_string(),
            Op::Unequal => (text != operand).to_string(),
            Op::Greater => numbers.is_some_and(|(a, b)| a > b).to_string(),
            Op::AtLeast => numbers.is_some_and(|(a, b)| a >= b).to_string(),
            Op::Less => numbers.is_some_and(|(a, b)| a < b).to_string(),
            Op::AtMost => numbers.is_some_and(|(a, b)| a <= b).to_string(),
        };

        let is_silent = matches!(operation, Op::Set | Op::Delete | Op::Add | Op::Subtract);
        if is_silent || operation.is_update() {
            self.changes
                .insert(key, (operation != Op::Delete).then(|| result.clone()));
        }
        if is_silent { String::new() } else { result }
    }
}

/// A variable without a value counts as zero.
fn amount(text: &str) -> Option<f64> {
    if text.is_empty() {
        Some(0.0)
    } else if text.len() > NUMBER_BYTES_MAX {
        None
    } else {
        number(text)
    }
}

/// Whether a condition with this value holds.
pub(super) fn is_true(value: &str) -> bool {
    !["", "0", "false", "off"]
        .iter()
        .any(|no| value.trim().eq_ignore_ascii_case(no))
}
