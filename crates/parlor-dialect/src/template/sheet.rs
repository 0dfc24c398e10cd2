//! Parses a template file, reporting every mistake with its location.

use super::condition::{LineCondition, LineOccasion};
use super::line::LineTemplate;
use super::names::look_up;
use super::stance::{STANCES, Stance};
use parlor_model::text::shorten;
use parlor_model::{Mood, Slug, SpeechAct};
use serde_json::Value;
use std::collections::{BTreeSet, HashMap};
use std::ops::Range;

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

/// All lines of a file, and who may say them when. A line's number is its index in `lines`.
#[derive(Debug, Clone, Default)]
pub(super) struct TemplateSheet {
    pub(super) lines: Vec<LineTemplate>,
    /// The lines that anybody may say. There is at least one.
    pub(super) shared: Repertoire,
    /// The lines that belong to speakers, by slug.
    pub(super) own: HashMap<String, Repertoire>,
}

/// The lines of one speaker, or the shared ones.
#[derive(Debug, Clone, Default)]
pub(super) struct Repertoire(Vec<TemplateGroup>);

#[derive(Debug, Clone)]
struct TemplateGroup {
    stance: Stance,
    condition: LineCondition,
    /// Never empty.
    numbers: Range<u32>,
}

impl Repertoire {
    pub(super) fn has(&self, stance: Stance) -> bool {
        self.0.iter().any(|group| group.stance == stance)
    }

    /// The lines of a stance that suit the occasion.
    pub(super) fn suitable(&self, stance: Stance, occasion: LineOccasion) -> Vec<u32> {
        self.select(|group| group.stance == stance && group.condition.suits(occasion))
    }

    /// The suitable lines, or else the closest ones: those of another tone, then those of a noncommittal stance, and
    /// finally all.
    pub(super) fn closest(&self, stance: Stance, occasion: LineOccasion) -> Vec<u32> {
        let [neutral, opening] = [SpeechAct::Neutral, SpeechAct::Opening].map(Stance::Act);
        let mut stances = [stance, neutral, opening].into_iter();
        let Some(stance) = stances.find(|stance| self.has(*stance)) else {
            return self.select(|_| true);
        };

        let mut lines = self.suitable(stance, occasion);
        if lines.is_empty() {
            let tone = Mood::Neutral;
            lines = self.suitable(stance, LineOccasion { tone, ..occasion });
        }
        if lines.is_empty() {
            lines = self.select(|group| {
                group.stance == stance && group.condition.suits_mood(occasion.mood)
            });
        }
        if lines.is_empty() {
            lines = self.select(|group| group.stance == stance);
        }
        lines
    }

    fn select(&self, is_wanted: impl Fn(&TemplateGroup) -> bool) -> Vec<u32> {
        self.0
            .iter()
            .filter(|group| is_wanted(group))
            .flat_map(|group| group.numbers.clone())
            .collect()
    }
}

/// Parses the text of a file: as JSON if it starts with a brace, otherwise as TOML.
pub(super) fn value_of(text: &str) -> Result<Value, String> {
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
    let stances = tables.keys().filter(|name| TableName::parse(name).is_ok());
    stances.count() * 2 > tables.len()
}

/// Formats a TOML error as one line, with its line number.
fn toml_fault(text: &str, error: &toml::de::Error) -> String {
    let line = error
        .span()
        .and_then(|span| text.get(..span.start))
        .map_or(1, |before| before.matches('\n').count() + 1);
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
        match TableName::parse(name) {
            Ok(parsed) => reader.table(name, &parsed, table),
            Err(fault) => reader.faults.push(fault),
        }
    }
    if reader.faults.is_empty() && reader.sheet.shared.0.is_empty() {
        let fault =
            "there are no lines that anybody may say: list some under agree, disagree and neutral";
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
    /// The lines so far. A line of several speakers counts once for each.
    count: usize,
    faults: Vec<String>,
}

/// The name of a table: `agree`, `agree@ada` or `agree@ada,bo`.
struct TableName<'a> {
    stance: Stance,
    speakers: BTreeSet<&'a str>,
}

impl<'a> TableName<'a> {
    fn parse(name: &'a str) -> Result<Self, String> {
        let (stance, speakers) = match name.split_once('@') {
            Some((stance, slugs)) => (stance, slugs.split(',').map(str::trim).collect()),
            None => (name, BTreeSet::new()),
        };
        let stance = look_up("stance", stance, &STANCES)?;
        if speakers.iter().any(|slug| Slug::new(*slug).is_err()) {
            let name = shorten(name, 40);
            return Err(format!(
                "'{name}' must have characters' slugs after the @, as in 'agree@ada' or 'agree@ada,bo'"
            ));
        }
        Ok(Self { stance, speakers })
    }
}

impl SheetReader {
    fn table(&mut self, location: &str, name: &TableName<'_>, table: &Value) {
        let Some(groups) = table.as_object() else {
            self.group(location, name, LineCondition::ANY, table);
            return;
        };
        for (key, lines) in groups {
            match LineCondition::parse(key) {
                Ok(condition) => self.group(&format!("{location}.{key}"), name, condition, lines),
                Err(fault) => self.faults.push(format!("{location}: {fault}")),
            }
        }
    }

    /// Parses one line or a list of lines, and files them as a group under each speaker that `name` has, or as shared
    /// lines if it has none. Mistakes are recorded in `faults`.
    fn group(
        &mut self,
        location: &str,
        name: &TableName<'_>,
        condition: LineCondition,
        value: &Value,
    ) {
        let list = match value {
            Value::Array(list) => list.as_slice(),
            single => std::slice::from_ref(single),
        };
        let first = self.next_number();
        for (number, line) in (1..).zip(list) {
            self.count += name.speakers.len().max(1);
            let parsed = match line.as_str() {
                Some(_) if self.count > LINES_MAX => {
                    Err(format!("there are more than {LINES_MAX} lines"))
                }
                Some(text) => LineTemplate::parse(text),
                None => Err("a line must be text in quotes".to_owned()),
            };
            match parsed {
                Ok(line) => self.sheet.lines.push(line),
                Err(fault) if self.faults.len() < FAULTS_MAX => {
                    self.faults
                        .push(format!("{location}, line {number}: {fault}"));
                }
                // Enough mistakes are recorded already.
                Err(_) => return,
            }
        }

        let group = TemplateGroup {
            stance: name.stance,
            condition,
            numbers: first..self.next_number(),
        };
        if group.numbers.is_empty() {
            return;
        }
        for slug in &name.speakers {
            let own = self.sheet.own.entry((*slug).to_owned()).or_default();
            own.0.push(group.clone());
        }
        if name.speakers.is_empty() {
            self.sheet.shared.0.push(group);
        }
    }

    fn next_number(&self) -> u32 {
        u32::try_from(self.sheet.lines.len()).expect("there are at most LINES_MAX lines")
    }
}
