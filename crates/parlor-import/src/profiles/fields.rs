//! Identifies the columns of a profiles file by their headings.

use super::{ProfileRecord, plain_name, values};

/// Headings for an account's name, the likeliest to be unique first.
const NAMES: [&str; 13] = [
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
    "label",
];
/// The headings in [`NAMES`] whose columns hold ids.
const IDS: [&str; 3] = ["agentid", "userid", "id"];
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
    Texts,
}

/// The headings of each [`ProfileField`], in their order.
const FIELDS: [&[&str]; 7] = [
    &["group", "groups"],
    &["interests", "interest", "interestedtopics", "topics"],
    &["activity"],
    &["opinion"],
    &["threshold"],
    &["followingagentidlist", "following", "follows"],
    &["previoustweets", "texts"],
];

/// Which column of a table holds which field.
pub(super) struct ProfileLayout {
    pub(super) name: usize,
    /// Other columns by which a network may name accounts.
    pub(super) aliases: Vec<usize>,
    /// The aliases that hold row numbers, as pandas and R write them.
    pub(super) indexes: Vec<usize>,
    /// Columns of ids.
    ids: Vec<usize>,
    /// Whether the follows are OASIS's lists of row numbers.
    pub(super) follows_by_number: bool,
    has_followers: bool,
    /// Columns that each hold the interest in one topic: `interests.health`.
    pub(super) topics: Vec<(usize, String)>,
    /// All columns that are used, from left to right.
    pub(super) used: Vec<usize>,
    /// Whether the personas are self-descriptions, as in OASIS's Twitter profiles.
    pub(super) has_self_descriptions: bool,
    personas: Vec<usize>,
    facts: Vec<(usize, &'static str)>,
    fields: [Option<usize>; 7],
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

        let is_index = |column: &usize| match words[*column].as_str() {
            "" => *column == 0,
            // R renames an empty heading to "X".
            "x" => *column < 2 && !words.iter().any(|word| word == "y"),
            word => word == "index" || word.starts_with("unnamed0"),
        };
        let indexes: Vec<usize> = (0..words.len()).filter(is_index).collect();

        let mut layout = Self {
            name: names.next()?,
            aliases: names.chain(indexes.iter().copied()).collect(),
            indexes,
            ids: IDS.into_iter().filter_map(column).collect(),
            follows_by_number: column("followingagentidlist").is_some(),
            has_followers: column("followers").is_some(),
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

    /// Whether a column of ids or row numbers distinguishes people with the same name.
    pub(super) fn tells_apart(&self, records: &[ProfileRecord]) -> bool {
        let is_unique = |column: &usize| {
            let mut seen = foldhash::HashSet::default();
            records
                .iter()
                .all(|record| seen.insert(record.cell(*column)))
        };
        !self.ids.contains(&self.name) && self.ids.iter().chain(&self.indexes).any(is_unique)
    }

    /// Stops using the column of follows if it holds counts rather than accounts, and returns that column.
    pub(super) fn drop_counts(&mut self, records: &[ProfileRecord]) -> Option<usize> {
        let column =
            self.fields[ProfileField::Following as usize].filter(|_| !self.follows_by_number)?;
        let cells = || {
            records
                .iter()
                .map(|record| record.cell(column))
                .filter(|cell| !values::is_missing(cell))
        };
        let names_all = |ids: &usize| {
            let ids: foldhash::HashSet<_> =
                records.iter().map(|record| record.cell(*ids)).collect();
            cells()
                .flat_map(|cell| cell.split(','))
                .all(|cell| ids.contains(cell))
        };

        cells().next()?;
        if !cells().all(values::is_count)
            || !self.has_followers && self.ids.iter().chain([&self.name]).any(names_all)
        {
            return None;
        }

        self.used.retain(|used| *used != column);
        self.fields[ProfileField::Following as usize].take()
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
