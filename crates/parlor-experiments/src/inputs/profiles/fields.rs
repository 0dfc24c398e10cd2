//! Identifies the columns of a profiles file by their headings.

use super::{ProfileRecord, plain_name, values};
use crate::inputs::network::cells::{is_missing, plain};

/// Headings for an account's name, the likeliest to be unique first.
const NAME_HEADINGS: [&str; 13] = [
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
/// The headings in [`NAME_HEADINGS`] whose columns hold ids.
const ID_HEADINGS: [&str; 3] = ["agentid", "userid", "id"];
/// Words in other headings that announce ids: `new_id`, `Node`, `vertex name`.
const ID_WORDS: [&str; 8] = [
    "id",
    "ids",
    "uid",
    "idx",
    "identifier",
    "node",
    "nodeid",
    "vertex",
];
/// Words in the headings of numbers that may differ for all accounts, but identify nobody.
const MEASURE_WORDS: [&str; 20] = [
    "rank",
    "ranking",
    "order",
    "score",
    "count",
    "degree",
    "indegree",
    "outdegree",
    "centrality",
    "followers",
    "friends",
    "posts",
    "views",
    "likes",
    "days",
    "years",
    "seniority",
    "tenure",
    "level",
    "size",
];
/// Headings for a persona, the most detailed first.
const PERSONA_HEADINGS: [&str; 6] = [
    "persona",
    "userchar",
    "userprofile",
    "profile",
    "description",
    "bio",
];
/// Headings for facts that are prepended to the persona, unless the experiment names its own.
const FACT_HEADINGS: [&str; 6] = [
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
const FIELD_HEADINGS: [&[&str]; 7] = [
    &["group", "groups"],
    &["interests", "interest", "interestedtopics", "topics"],
    &["activity"],
    &["opinion"],
    &["threshold"],
    &["followingagentidlist", "following", "follows"],
    &["previoustweets", "texts"],
];

/// What a column's heading says about whether its values identify accounts. The likeliest role sorts first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum ColumnRole {
    /// Names or ids.
    Id,
    Unknown,
    /// Row numbers, as pandas and R write them.
    Index,
    Measure,
}

/// Which column of a table holds which field.
pub(super) struct ProfileLayout {
    /// The column that the accounts are called by.
    pub(super) name: Option<usize>,
    /// The columns that have one of the headings in [`NAME_HEADINGS`], in that order.
    pub(super) names: Vec<usize>,
    /// One for each column.
    pub(super) roles: Vec<ColumnRole>,
    /// Columns of ids, as opposed to names.
    pub(super) ids: Vec<usize>,
    /// Whether the follows are OASIS's lists of row numbers.
    pub(super) follows_by_number: bool,
    /// Whether there is a column called `followers`.
    has_followers: bool,
    /// Columns that each hold the interest in one topic: `interests.health`.
    pub(super) topics: Vec<(usize, String)>,
    /// All columns that are used, from left to right.
    pub(super) used: Vec<usize>,
    /// Whether the personas are self-descriptions, as in OASIS's Twitter profiles.
    pub(super) has_self_descriptions: bool,
    personas: Vec<usize>,
    facts: Vec<(usize, String)>,
    has_chosen_facts: bool,
    /// The column of each [`ProfileField`].
    fields: [Option<usize>; 7],
}

impl ProfileLayout {
    /// Finds what each column holds, by its heading alone.
    pub(super) fn find(headings: &[String]) -> Self {
        let heading_keys: Vec<String> = headings
            .iter()
            .map(|heading| heading_key(heading))
            .collect();
        let column_named = |name: &str| heading_keys.iter().position(|word| word == name);
        let names: Vec<usize> = NAME_HEADINGS.into_iter().filter_map(column_named).collect();
        let topic_candidates = headings.iter().enumerate().filter(|(column, _)| {
            !FIELD_HEADINGS[ProfileField::Interests as usize]
                .contains(&heading_keys[*column].as_str())
        });

        let roles: Vec<ColumnRole> = (0..heading_keys.len())
            .map(|column| match role_of(&headings[column]) {
                _ if names.contains(&column) => ColumnRole::Id,
                _ if is_index(&heading_keys, column) => ColumnRole::Index,
                role => role,
            })
            .collect();
        let other_ids = (0..heading_keys.len())
            .filter(|other| roles[*other] == ColumnRole::Id && !names.contains(other));

        let mut layout = Self {
            name: names.first().copied(),
            ids: ID_HEADINGS
                .into_iter()
                .filter_map(column_named)
                .chain(other_ids)
                .collect(),
            names,
            roles,
            follows_by_number: column_named("followingagentidlist").is_some(),
            has_followers: column_named("followers").is_some(),
            topics: topic_candidates
                .filter_map(|(column, heading)| Some((column, topic_of(heading)?)))
                .collect(),
            used: Vec::new(),
            has_self_descriptions: column_named("userchar").is_some(),
            personas: PERSONA_HEADINGS
                .into_iter()
                .filter_map(column_named)
                .collect(),
            facts: FACT_HEADINGS
                .into_iter()
                .filter_map(|fact| Some((column_named(fact)?, fact.to_owned())))
                .collect(),
            has_chosen_facts: false,
            fields: FIELD_HEADINGS.map(|names| names.iter().find_map(|name| column_named(name))),
        };

        layout.used = layout.used_columns();
        layout
    }

    /// The columns from which a profile is built, in ascending order.
    fn used_columns(&self) -> Vec<usize> {
        let mut columns: Vec<usize> = (self.name.into_iter())
            .chain(self.personas.first().copied())
            .chain(self.topics.iter().map(|(column, _)| *column))
            .chain(self.facts.iter().map(|(column, _)| *column))
            .chain(self.fields.into_iter().flatten())
            .collect();
        columns.sort_unstable();
        columns
    }

    /// Replaces the usual facts with these columns. Fails with the first name that is none of the `headings`.
    pub(super) fn choose_facts<'n>(
        &mut self,
        names: &'n [String],
        headings: &[String],
    ) -> Result<(), &'n str> {
        let mut facts: Vec<(usize, String)> = Vec::new();
        for name in names {
            let column = headings
                .iter()
                .position(|heading| plain_name(heading) == plain_name(name))
                .or_else(|| {
                    headings
                        .iter()
                        .position(|heading| heading_key(heading) == heading_key(name))
                })
                .filter(|_| !heading_key(name).is_empty())
                .ok_or(name.as_str())?;
            if facts.iter().all(|(other, _)| *other != column) {
                facts.push((column, name.trim().to_owned()));
            }
        }

        let usual_facts = std::mem::replace(&mut self.facts, facts);
        self.used.retain(|used| {
            usual_facts.iter().all(|(column, _)| column != used) || Some(*used) == self.name
        });
        self.used
            .extend(self.facts.iter().map(|(column, _)| *column));
        self.used.sort_unstable();
        self.used.dedup();
        self.has_chosen_facts = true;
        Ok(())
    }

    pub(super) fn fact_names(&self) -> impl Iterator<Item = &str> {
        self.facts.iter().map(|(_, fact)| fact.as_str())
    }

    /// How many headings are recognised.
    pub(super) fn recognised_count(&self) -> usize {
        self.used.len() + usize::from(self.name.is_none() && !self.ids.is_empty())
    }

    /// Whether a column holds one of a profile's fields.
    pub(super) fn has_use(&self, column: usize) -> bool {
        self.used.contains(&column) || self.personas.contains(&column)
    }

    /// Without a heading for names, calls the accounts by the `chosen` column, or else by the likeliest that differs
    /// for all of them. A table without any known heading may have no headings at all, and gets no names.
    pub(super) fn find_name(&mut self, records: &[ProfileRecord], chosen: Option<usize>) {
        let candidates = (0..self.roles.len()).filter(|column| {
            self.recognised_count() > 0
                && !self.has_use(*column)
                && self.roles[*column] != ColumnRole::Measure
                && is_unique(records, *column)
        });
        self.name = chosen.or_else(|| candidates.min_by_key(|column| self.roles[*column]));
        self.used.extend(self.name);
        self.used.sort_unstable();
    }

    /// Whether a column of ids or row numbers distinguishes people with the same name.
    pub(super) fn distinguishes_namesakes(&self, records: &[ProfileRecord]) -> bool {
        let indexes =
            (0..self.roles.len()).filter(|column| self.roles[*column] == ColumnRole::Index);
        let mut ids = self.ids.iter().copied().chain(indexes);
        self.name.is_some_and(|name| !self.ids.contains(&name))
            && ids.any(|column| is_unique(records, column))
    }

    /// Stops using the column of follows if it holds counts rather than accounts, and returns that column.
    pub(super) fn drop_counts(&mut self, records: &[ProfileRecord]) -> Option<usize> {
        if self.follows_by_number {
            return None;
        }

        let column = self.fields[ProfileField::Following as usize]?;
        let cells: Vec<&str> = records
            .iter()
            .map(|record| record.cell(column))
            .filter(|cell| !is_missing(cell))
            .collect();
        if cells.is_empty() || !cells.iter().copied().all(values::is_count) {
            return None;
        }

        // Numbers that are all ids name accounts, unless a column `followers` suggests that both columns are counts.
        let mut id_columns = self.ids.iter().chain(&self.name);
        if !self.has_followers && id_columns.any(|ids| are_all_in_column(&cells, records, *ids)) {
            return None;
        }

        self.used.retain(|used| *used != column);
        self.fields[ProfileField::Following as usize].take()
    }

    /// Empty if the file has no such column.
    pub(super) fn cell<'r>(&self, record: &'r ProfileRecord, field: ProfileField) -> &'r str {
        self.fields[field as usize].map_or("", |column| record.cell(column))
    }

    /// The facts that the file has a column for, but this profile lacks.
    pub(super) fn missing_facts(&self, record: &ProfileRecord) -> impl Iterator<Item = &str> {
        self.facts
            .iter()
            .filter_map(|(column, fact)| is_missing(record.cell(*column)).then_some(fact.as_str()))
    }

    /// A profile's most detailed persona, prefixed with its facts.
    pub(super) fn persona(&self, record: &ProfileRecord) -> String {
        let persona = self
            .personas
            .iter()
            .find_map(|column| filled_cell(record, *column));
        let facts = self
            .facts
            .iter()
            .filter_map(|(column, fact)| {
                Some(format!("{fact}: {}", plain(filled_cell(record, *column)?)))
            })
            .collect::<Vec<_>>()
            .join(", ");
        match persona {
            Some(persona) if !facts.is_empty() => format!("({facts}) {persona}"),
            Some(persona) => persona.to_owned(),
            None if self.personas.is_empty() || self.has_chosen_facts => facts,
            None => String::new(),
        }
    }
}

fn filled_cell(record: &ProfileRecord, column: usize) -> Option<&str> {
    Some(record.cell(column)).filter(|cell| !is_missing(cell))
}

/// Whether every entry of the comma-separated `lists` occurs in `column`.
fn are_all_in_column(lists: &[&str], records: &[ProfileRecord], column: usize) -> bool {
    let column_values: foldhash::HashSet<_> = records
        .iter()
        .map(|record| plain(record.cell(column)))
        .collect();
    lists
        .iter()
        .flat_map(|list| list.split(','))
        .all(|entry| column_values.contains(&plain(entry)))
}

/// Whether a column's heading is one that programs give to the rows' numbers.
fn is_index(headings: &[String], column: usize) -> bool {
    match headings[column].as_str() {
        "" => column == 0,
        // R renames an empty heading to "X".
        "x" => column < 2 && !headings.iter().any(|heading| heading == "y"),
        heading => heading == "index" || heading.starts_with("unnamed0"),
    }
}

fn is_unique(records: &[ProfileRecord], column: usize) -> bool {
    let mut seen = foldhash::HashSet::default();
    records
        .iter()
        .all(|record| seen.insert(record.cell(column)))
}

/// The role of a column that has none of the known headings.
fn role_of(heading: &str) -> ColumnRole {
    let lower = heading.to_lowercase();
    let words: Vec<&str> = lower.split(|c: char| !c.is_alphanumeric()).collect();
    let has_measure_word = words.iter().any(|word| MEASURE_WORDS.contains(word));
    let has_id_word = words.iter().any(|word| ID_WORDS.contains(word));
    if has_measure_word {
        ColumnRole::Measure
    } else if has_id_word || heading.ends_with("Id") || heading.ends_with("ID") {
        ColumnRole::Id
    } else {
        ColumnRole::Unknown
    }
}

/// A heading's letters and digits in lower case, without a unit or a remark in brackets.
fn heading_key(heading: &str) -> String {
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
