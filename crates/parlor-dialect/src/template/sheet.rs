//! Parses a template file, reporting every mistake with its location.

use super::line::LineTemplate;
use super::stance::{MOODS, STANCES, Stance};
use parlor_model::Mood;
use parlor_model::text::shorten;
use serde_json::Value;

/// Maximum number of mistakes reported at once.
const FAULTS_MAX: usize = 50;
const LINES_MAX: usize = 100_000;

/// Why templates can't be used: every mistake that was found.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{}", .0.join("; "))]
pub struct InvalidTemplates(pub Vec<String>);

impl From<String> for InvalidTemplates {
    fn from(fault: String) -> Self {
        Self(vec![fault])
    }
}

/// Lines by stance and mood.
#[derive(Debug, Clone, Default)]
pub(super) struct TemplateSheet {
    groups: Vec<TemplateGroup>,
}

#[derive(Debug, Clone)]
struct TemplateGroup {
    stance: Stance,
    /// `None` matches every mood.
    mood: Option<Mood>,
    lines: Vec<LineTemplate>,
}

impl TemplateSheet {
    /// The lines of a stance for a mood, including those for any mood.
    pub(super) fn lines(&self, stance: Stance, mood: Mood) -> Vec<&LineTemplate> {
        let of = self.groups.iter().filter(|group| group.stance == stance);
        let of = of.filter(|group| group.mood.is_none_or(|its| its == mood));
        of.flat_map(|group| &group.lines).collect()
    }

    /// The lines of a stance, whatever the mood.
    pub(super) fn all_of(&self, stance: Stance) -> Vec<&LineTemplate> {
        let of = self.groups.iter().filter(|group| group.stance == stance);
        of.flat_map(|group| &group.lines).collect()
    }

    pub(super) fn all(&self) -> Vec<&LineTemplate> {
        self.groups.iter().flat_map(|group| &group.lines).collect()
    }
}

/// Parses the text of a file: as JSON if it starts with a brace, otherwise as TOML.
pub(super) fn value_of(text: &str) -> Result<Value, String> {
    let text = text.trim_start_matches('\u{feff}');
    if text.trim_start().starts_with('{') {
        serde_json::from_str(text).map_err(|error| format!("invalid templates: {error}"))
    } else {
        toml::from_str(text)
            .map_err(|error| format!("invalid templates: {}", toml_fault(text, &error)))
    }
}

/// True if the text looks like a template file, whether or not it is valid: most of its keys are stances.
pub fn looks_like_templates(text: &str) -> bool {
    let value = value_of(text).ok();
    let Some(tables) = value.as_ref().and_then(Value::as_object) else {
        return false;
    };
    let is_stance = |name: &&String| STANCES.iter().any(|(known, _)| known == name);
    tables.keys().filter(is_stance).count() * 2 > tables.len()
}

/// Formats a TOML error as one line, with its line number.
fn toml_fault(text: &str, error: &toml::de::Error) -> String {
    let before = error.span().and_then(|span| text.get(..span.start));
    let line = before.map_or(1, |before| before.matches('\n').count() + 1);
    format!("line {line}: {}", error.message().replace('\n', ", "))
}

/// Reads templates written inline in a world file.
pub(super) fn from_value(value: &Value) -> Result<TemplateSheet, InvalidTemplates> {
    let Some(tables) = value.as_object() else {
        let fault = "invalid templates: write a table for each stance";
        return Err(fault.to_owned().into());
    };
    let mut reader = SheetReader::default();
    for (name, table) in tables {
        match look_up("stance", name, &STANCES) {
            Ok(stance) => reader.stance(name, stance, table),
            Err(fault) => reader.faults.push(fault),
        }
    }
    if reader.faults.is_empty() && reader.count == 0 {
        let fault = "there are no lines: list some under agree, disagree and neutral";
        reader.faults.push(fault.to_owned());
    }
    reader.faults.truncate(FAULTS_MAX);
    if reader.faults.is_empty() {
        Ok(reader.sheet)
    } else {
        Err(InvalidTemplates(reader.faults))
    }
}

#[derive(Default)]
struct SheetReader {
    sheet: TemplateSheet,
    count: usize,
    faults: Vec<String>,
}

impl SheetReader {
    fn stance(&mut self, name: &str, stance: Stance, table: &Value) {
        let Some(moods) = table.as_object() else {
            self.group(name, stance, None, table);
            return;
        };
        for (key, lines) in moods {
            match look_up("mood", key, &MOODS) {
                Ok(mood) => self.group(&format!("{name}.{key}"), stance, mood, lines),
                Err(fault) => self.faults.push(format!("{name}: {fault}")),
            }
        }
    }

    fn group(&mut self, place: &str, stance: Stance, mood: Option<Mood>, value: &Value) {
        let list = match value {
            Value::Array(list) => list.as_slice(),
            single => std::slice::from_ref(single),
        };
        let mut lines = Vec::with_capacity(list.len().min(LINES_MAX));
        for (number, line) in (1..).zip(list) {
            self.count += 1;
            let parsed = match line.as_str() {
                Some(_) if self.count > LINES_MAX => {
                    Err(format!("there are more than {LINES_MAX} lines"))
                }
                Some(text) => LineTemplate::parse(text),
                None => Err("a line must be text in quotes".to_owned()),
            };
            match parsed {
                Ok(line) => lines.push(line),
                Err(fault) if self.faults.len() < FAULTS_MAX => {
                    self.faults.push(format!("{place}, line {number}: {fault}"));
                }
                Err(_) => return,
            }
        }
        self.sheet.groups.push(TemplateGroup {
            stance,
            mood,
            lines,
        });
    }
}

/// The value that `table` has for `name`, or a sentence that suggests another name.
fn look_up<T: Copy>(what: &str, name: &str, table: &[(&str, T)]) -> Result<T, String> {
    if let Some((_, value)) = table.iter().find(|(known, _)| *known == name) {
        return Ok(*value);
    }
    let known: Vec<&str> = table.iter().map(|(known, _)| *known).collect();
    let is_near = |known: &&&str| strsim::damerau_levenshtein(known, name) <= 2;
    let help = match known.iter().find(is_near) {
        Some(near) => format!("is it '{near}'?"),
        None => format!("there are {}", known.join(", ")),
    };
    let name = shorten(name, 40);
    Err(format!("there is no {what} '{name}' ({help})"))
}
