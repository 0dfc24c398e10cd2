//! Identifies the columns of a profiles file by their headings.

use super::{ProfileRecord, plain_name, values};

/// Headings for an account's name, the likeliest to be unique first.
const NAMES: [&str; 12] = [
    "username",
    "handle",
    "screenname",
    "name",
    "account",
    "user",
    "agent",
    "realname",
    "fullname",
    "agentid",
    "userid",
    "id",
];
/// Headings for a persona, the most detailed first.
const PERSONAS: [&str; 6] = [
    "persona",
    "userchar",
    "userprofile",
    "profile",
    "description",
    "bio",
];
/// Headings for facts that are prepended to the persona.
const FACTS: [&str; 6] = [
    "age",
    "gender",
    "country",
    "profession",
    "occupation",
    "mbti",
];

/// The other fields that a profile may have.
#[derive(Debug, Clone, Copy)]
pub(super) enum ProfileField {
    Group,
    Interests,
    Activity,
    Opinion,
    Threshold,
    Following,
}

/// The headings of each [`ProfileField`], in their order.
const FIELDS: [&[&str]; 6] = [
    &["group", "groups"],
    &["interests", "interest", "interestedtopics", "topics"],
    &["activity"],
    &["opinion"],
    &["threshold"],
    &["followingagentidlist", "following", "follows"],
];

/// Which column of a table holds which field.
pub(super) struct ProfileLayout {
    pub(super) name: usize,
    /// Other columns by which a network may name accounts.
    pub(super) aliases: Vec<usize>,
    /// Columns that each hold the interest in one topic: `interests.health`.
    pub(super) topics: Vec<(usize, String)>,
    /// All columns that are used, from left to right.
    pub(super) used: Vec<usize>,
    /// Whether the personas are self-descriptions, as in OASIS's Twitter profiles.
    pub(super) has_self_descriptions: bool,
    personas: Vec<usize>,
    facts: Vec<(usize, &'static str)>,
    fields: [Option<usize>; 6],
}

impl ProfileLayout {
    /// Returns `None` if no column holds account names.
    pub(super) fn find(headings: &[String]) -> Option<Self> {
        let words: Vec<String> = headings.iter().map(|heading| word(heading)).collect();
        let column = |name: &str| words.iter().position(|word| word == name);
        let mut names = NAMES.into_iter().filter_map(column);
        let topics = headings.iter().enumerate().filter(|(column, _)| {
            !FIELDS[ProfileField::Interests as usize].contains(&words[*column].as_str())
        });
        let mut layout = Self {
            name: names.next()?,
            aliases: names.collect(),
            topics: topics
                .filter_map(|(column, heading)| Some((column, topic_of(heading)?)))
                .collect(),
            used: Vec::new(),
            has_self_descriptions: column("userchar").is_some(),
            personas: PERSONAS.into_iter().filter_map(column).collect(),
            facts: FACTS
                .into_iter()
                .filter_map(|fact| Some((column(fact)?, fact)))
                .collect(),
            fields: FIELDS.map(|names| names.iter().find_map(|name| column(name))),
        };
        layout.used = std::iter::once(layout.name)
            .chain(layout.personas.first().copied())
            .chain(layout.topics.iter().map(|(column, _)| *column))
            .chain(layout.facts.iter().map(|(column, _)| *column))
            .chain(layout.fields.into_iter().flatten())
            .collect();
        layout.used.sort_unstable();
        Some(layout)
    }

    /// Empty if the file has no such column.
    pub(super) fn cell<'r>(&self, record: &'r ProfileRecord, field: ProfileField) -> &'r str {
        self.fields[field as usize].map_or("", |column| record.cell(column))
    }

    /// A profile's most detailed persona, prefixed with its facts.
    pub(super) fn persona(&self, record: &ProfileRecord) -> String {
        let filled =
            |column: usize| Some(record.cell(column)).filter(|cell| !values::is_missing(cell));
        let persona = self.personas.iter().find_map(|column| filled(*column));
        let facts = self
            .facts
            .iter()
            .filter_map(|(column, fact)| Some(format!("{fact}: {}", filled(*column)?)));
        let facts = facts.collect::<Vec<_>>().join(", ");
        match persona {
            Some(persona) if !facts.is_empty() => format!("({facts}) {persona}"),
            Some(persona) => persona.to_owned(),
            None if self.personas.is_empty() => facts,
            None => String::new(),
        }
    }
}

/// A heading's letters and digits in lower case, without a unit or a remark in brackets.
fn word(heading: &str) -> String {
    let bare = heading.split(['(', '[']).next().unwrap_or_default();
    plain_name(bare)
        .chars()
        .filter(|c| c.is_alphanumeric())
        .collect()
}

/// The topic of a heading such as `interests.health` or `interest_health`.
fn topic_of(heading: &str) -> Option<String> {
    let (start, topic) = heading.trim().split_once(['.', '_', ':', ' ', '-'])?;
    let is_interest = ["interest", "interests"].contains(&start.to_lowercase().as_str());
    (is_interest && !topic.trim().is_empty()).then(|| topic.trim().to_owned())
}
