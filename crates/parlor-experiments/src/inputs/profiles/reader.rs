//! Turns the rows of a profiles file into accounts, and finds what is wrong with them.

use super::fields::{ProfileField, ProfileLayout};
use super::identifiers::{IdColumn, IdSource};
use super::naming::NameOrigin;
use super::records::ProfileTable;
use super::{
    AccountProfile, LineFinding, ProfileColumns, ProfileRecord, Profiles, name_key, plain_name,
    values,
};
use crate::inputs::network::cells::{entries, is_missing, is_nobody, whole_number};
use crate::inputs::network::{ACCOUNTS_MAX, NAME_BYTES_MAX, normalized_name};
use foldhash::HashMap;
use indexmap::IndexMap;
use parlor_model::text::spelling::suggest;
use parlor_model::text::{searchable, shorten};
use std::ops::RangeInclusive;
use std::sync::Arc;

const GROUPS_MAX: usize = 200;
const TOPICS_MAX: usize = 2_000;

/// Returns the usable profiles, and `problems` together with those that are found here.
pub(super) fn read(
    table: ProfileTable,
    columns: &ProfileColumns,
    problems: Vec<LineFinding>,
) -> (Profiles, Vec<LineFinding>) {
    let mut reader = ProfileReader {
        problems,
        ..ProfileReader::default()
    };
    match reader.layout(&table, columns) {
        Ok((layout, name_column)) => reader.read(layout, name_column, table),
        Err(problem) if reader.problems.is_empty() => reader.problems.push(problem),
        // If the table is malformed already, its missing headings may be only a consequence.
        Err(_) => {}
    }
    (reader.profiles, reader.problems)
}

#[derive(Default)]
struct ProfileReader {
    profiles: Profiles,
    problems: Vec<LineFinding>,
    /// Maps each plain name to its first spelling.
    groups: IndexMap<String, String>,
    topics: IndexMap<String, String>,
    /// For each account, the names that its profile says it follows.
    following: Vec<Vec<String>>,
    /// True if ids distinguish the profiles, so that two of them may have the same name.
    has_ids: bool,
    renamed: Vec<LineFinding>,
    /// For each fact that some profiles lack, a note on the first of them, and how many others there are.
    missing_facts: IndexMap<String, (LineFinding, usize)>,
}

impl ProfileReader {
    /// The table's layout, and the column that the accounts are called by.
    fn layout(
        &mut self,
        table: &ProfileTable,
        columns: &ProfileColumns,
    ) -> Result<(ProfileLayout, usize), LineFinding> {
        let mut layout = ProfileLayout::find(&table.headings);
        self.profiles.chosen_id = columns
            .id
            .as_ref()
            .map(|choice| IdSource::chosen(choice, table))
            .transpose()?;
        let chosen_column = match self.profiles.chosen_id {
            Some(IdSource::Column(column)) => Some(column),
            _ => None,
        };
        layout
            .ids
            .extend(chosen_column.filter(|column| !layout.names.contains(column)));

        // Without a heading for names, another column names the accounts.
        if layout.name.is_none() {
            layout.find_name(&table.records, chosen_column);
            self.profiles.notes.extend(layout.name.map(|column| {
                let message = format!(
                    "there are no names, so accounts are called by column {}",
                    column + 1
                );
                LineFinding::new(
                    table.line,
                    message,
                    "call the right column 'name' if that is wrong",
                )
            }));
        }
        let name_column = layout.name.ok_or_else(|| {
            let headings = shorten(&table.headings.join(", "), 120);
            let message = format!("no column names the accounts: there is only '{headings}'");
            let help = "begin with the headings name,persona,group,interests,activity, of which only 'name' is \
                        needed, or write 'id_column' under [population]";
            LineFinding::new(table.line, message, help)
        })?;

        if let Some(facts) = &columns.facts {
            layout
                .choose_facts(facts, &table.headings)
                .map_err(|unknown| unknown_fact_column(unknown, table))?;
        }
        Ok((layout, name_column))
    }

    /// Reads the table's rows into `self.profiles`, and collects the problems and notes on them.
    fn read(&mut self, mut layout: ProfileLayout, name_column: usize, table: ProfileTable) {
        self.drop_and_note_odd_columns(&mut layout, &table);
        self.record_columns(&layout, &table);

        for record in table.records {
            if self.profiles.accounts.len() >= ACCOUNTS_MAX as usize {
                let message = format!("there are more than {ACCOUNTS_MAX} profiles");
                self.report_problem(record.line, message, "that is the limit");
                break;
            }
            self.add_profile(&layout, name_column, &record);
        }

        self.profiles.groups = self.groups.values().cloned().collect();
        self.profiles.topics = self.topics.values().cloned().collect();
        if self.profiles.accounts.len() < 2 && self.problems.is_empty() {
            let message = "there are fewer than two profiles";
            self.report_problem(table.line, message, "write one in each line");
        }

        self.report_gaps();
        self.note_names();
        self.connect_profiles(&layout);
    }

    /// Drops a column of follows that seems to hold counts instead of lists. Adds a note on that, and on a first column
    /// that is read as row names.
    fn drop_and_note_odd_columns(&mut self, layout: &mut ProfileLayout, table: &ProfileTable) {
        if table.has_row_names {
            let message =
                "the headings are one cell short, so the first column is read as R's row names";
            let help = "add the missing heading if it is not";
            self.profiles
                .notes
                .push(LineFinding::new(table.line, message, help));
        }
        if let Some(column) = layout.drop_counts(&table.records) {
            let message = format!(
                "'{}' seems to hold counts, and is not used",
                table.headings[column]
            );
            let help = "write lists such as [2] if it says whom they follow";
            self.profiles
                .notes
                .push(LineFinding::new(table.line, message, help));
        }
    }

    /// Records which columns may identify accounts, which hold facts, and which are not used.
    fn record_columns(&mut self, layout: &ProfileLayout, table: &ProfileTable) {
        self.has_ids = layout.distinguishes_namesakes(&table.records);
        self.profiles.id_columns = IdColumn::candidates(layout, table, self.profiles.chosen_id);
        self.profiles.may_lack_personas = layout.has_self_descriptions;
        self.profiles.facts = layout.fact_names().map(str::to_owned).collect();
        self.profiles.used_headings = layout
            .used
            .iter()
            .map(|column| table.headings[*column].clone())
            .collect();
        self.profiles.unused_headings = (0..table.headings.len())
            .filter(|column| !layout.used.contains(column))
            .map(|column| table.headings[column].clone())
            .filter(|name| !name.is_empty())
            .collect();
    }

    /// Builds the follow graph from the profiles' lists of whom they follow, and reports unknown names in them.
    fn connect_profiles(&mut self, layout: &ProfileLayout) {
        let origin = if layout.follows_by_number {
            NameOrigin::OasisLists
        } else {
            NameOrigin::Lists
        };
        let (follows, unknown_names) = self.profiles.network_from_lists(&self.following, origin);
        self.profiles.follows = follows.map(Arc::new);
        self.problems.extend(unknown_names);
    }

    /// Notes the people who were renamed or may have no name, and groups that may be one.
    fn note_names(&mut self) {
        let Profiles {
            accounts,
            groups,
            notes,
            ..
        } = &mut self.profiles;
        notes.extend(
            self.renamed
                .first()
                .map(|first| first.clone().and_others(self.renamed.len() - 1)),
        );

        let mut with_doubtful_name = accounts.iter().filter(|profile| is_nobody(&profile.name));
        if let Some(first) = with_doubtful_name.next() {
            let message = format!("'{}' is read as a name", first.name);
            let note = LineFinding::new(
                first.line,
                message,
                "write another if it is a missing value",
            );
            notes.push(note.and_others(with_doubtful_name.count()));
        }

        // Two groups may be one if their names have the same letters and digits.
        let mut by_letters = HashMap::default();
        for (group, name) in groups.iter().enumerate() {
            let letters = searchable(name).replace(|c: char| !c.is_alphanumeric(), "");
            if let Some(other) = by_letters.insert(letters, name)
                && let Some(first) = accounts.iter().find(|profile| profile.group == Some(group))
            {
                let message = format!("'{other}' and '{name}' are two groups");
                notes.push(LineFinding::new(
                    first.line,
                    message,
                    "spell them alike if they are one",
                ));
            }
        }
    }

    fn report_problem(&mut self, line: usize, message: impl Into<String>, help: impl Into<String>) {
        self.problems.push(LineFinding::new(line, message, help));
    }

    /// Adds the account in one row, unless its name can't be used.
    fn add_profile(&mut self, layout: &ProfileLayout, name_column: usize, record: &ProfileRecord) {
        let line = record.line;
        let Some(name) = self.register_name(record.cell(name_column), line) else {
            return;
        };

        let id_columns = self.profiles.id_columns.iter_mut();
        for column in id_columns.filter(|column| column.index != name_column) {
            column.cells.push(record.cell(column.index).to_owned());
        }
        self.count_missing_facts(layout, record, &name);

        let cell = |field| layout.cell(record, field);
        let profile = AccountProfile {
            line,
            name,
            persona: layout.persona(record),
            texts: values::texts(cell(ProfileField::Texts))
                .into_iter()
                .map(Arc::from)
                .collect(),
            activity: self.checked_number(
                cell(ProfileField::Activity),
                "activity",
                0.0..=100.0,
                line,
            ),
            opinion: self.checked_number(cell(ProfileField::Opinion), "opinion", -1.0..=1.0, line),
            threshold: self.checked_number(
                cell(ProfileField::Threshold),
                "threshold",
                0.0..=1.0,
                line,
            ),
            group: self.register_group(cell(ProfileField::Group), line),
            interests: self.interests(layout, record),
        };

        self.following.push(entries(cell(ProfileField::Following)));
        self.profiles.accounts.push(profile);
    }

    /// Counts the facts that the profile `name` leaves empty. The first profile that lacks a fact is named in its note.
    fn count_missing_facts(&mut self, layout: &ProfileLayout, record: &ProfileRecord, name: &str) {
        for fact in layout.missing_facts(record) {
            let entry = self.missing_facts.entry(fact.to_owned());
            entry
                .and_modify(|(_, others)| *others += 1)
                .or_insert_with(|| {
                    let help = "fill it in, or a model is told nothing about it";
                    let note =
                        LineFinding::new(record.line, format!("'{name}' has no {fact}"), help);
                    let others = 0;
                    (note, others)
                });
        }
    }

    /// Parses a cell as a number in `range`, and reports it if it is none.
    fn checked_number(
        &mut self,
        cell: &str,
        field: &str,
        range: RangeInclusive<f64>,
        line: usize,
    ) -> Option<f64> {
        values::number(cell, field, range).unwrap_or_else(|(message, help)| {
            self.report_problem(line, message, help);
            None
        })
    }

    /// Validates and registers the name of a new account. Returns the name to use, which has a number appended if an
    /// account with another id has it already, or `None` after a problem.
    fn register_name(&mut self, name: &str, line: usize) -> Option<String> {
        // R writes the id 100000 as 1e+05.
        let number = whole_number(name).filter(|_| name.contains('e'));
        let name = number.as_deref().unwrap_or(name);
        let (name, key) = (normalized_name(name), name_key(name));
        if key.is_empty() {
            let help = "write one, or take the line out";
            self.report_problem(line, "this profile has no name", help);
        } else if name.len() > NAME_BYTES_MAX {
            let message = format!("the name has more than {NAME_BYTES_MAX} bytes");
            self.report_problem(line, message, "write a shorter one");
        } else if self.has_ids && self.profiles.by_name.contains_key(&key) {
            let count = self.profiles.namesakes.entry(key).or_insert(1);
            *count += 1;
            let numbered_name = format!("{name} ({count})");
            let message =
                format!("another '{name}' with an id of their own is called '{numbered_name}'");
            self.renamed.push(LineFinding::new(
                line,
                message,
                "take the line out if they are one",
            ));
            return self.register_name(&numbered_name, line);
        } else if let Some(namesake) = self.profiles.by_name.get(&key) {
            let first_line = self.profiles.accounts[*namesake as usize].line;
            let message = format!("'{name}' is there twice, first in line {first_line}");
            let help = "give each a name of its own, or add a column 'id'";
            self.report_problem(line, message, help);
        } else {
            let account = u32::try_from(self.profiles.accounts.len()).ok()?;
            self.profiles.by_name.insert(key, account);
            return Some(name);
        }
        None
    }

    fn register_group(&mut self, name: &str, line: usize) -> Option<usize> {
        // A control group may well be called "None".
        if is_missing(name) && name != "None" {
            return None;
        }
        let index = index_or_insert(&mut self.groups, name, GROUPS_MAX);
        if index.is_none() {
            let message = format!("there are more than {GROUPS_MAX} groups");
            self.report_problem(line, message, "merge some, or rename the column");
        }
        // The placeholder keeps the profile from also being reported as having no group.
        index.or(Some(0))
    }

    /// A profile's interests, from its list and from the columns of single topics, each with its topic's index.
    fn interests(&mut self, layout: &ProfileLayout, record: &ProfileRecord) -> Vec<(usize, f32)> {
        let listed = layout.cell(record, ProfileField::Interests);
        let from_topic_columns = layout.topics.iter().filter_map(|(column, topic)| {
            let interest =
                values::number(record.cell(*column), "interest", -1.0..=1.0).transpose()?;
            Some(interest.map(|interest| (topic.clone(), interest)))
        });
        let mut interests = Vec::new();
        for interest in values::interests(listed)
            .into_iter()
            .chain(from_topic_columns)
        {
            match interest {
                Ok((topic, interest)) => {
                    match index_or_insert(&mut self.topics, &topic, TOPICS_MAX) {
                        #[expect(clippy::cast_possible_truncation, reason = "from -1 to 1")]
                        Some(topic) => interests.push((topic, interest as f32)),
                        None => {
                            let message = format!("there are more than {TOPICS_MAX} topics");
                            self.report_problem(record.line, message, "merge some");
                        }
                    }
                }
                Err((message, help)) => self.report_problem(record.line, message, help),
            }
        }
        interests
    }

    /// Reports fields that only some profiles have. A missing group is an error; other fields fall back to the
    /// group's value.
    fn report_gaps(&mut self) {
        type Has = fn(&AccountProfile) -> bool;
        let fields: [(&str, Has); 5] = [
            ("group", |profile| profile.group.is_some()),
            ("interests", |profile| !profile.interests.is_empty()),
            ("activity", |profile| profile.activity.is_some()),
            ("opinion", |profile| profile.opinion.is_some()),
            ("threshold", |profile| profile.threshold.is_some()),
        ];

        let facts = self
            .missing_facts
            .drain(..)
            .map(|(_, (first, others))| first.and_others(others));
        self.profiles.notes.extend(facts);

        let accounts = &self.profiles.accounts;
        let lines_with_problems: foldhash::HashSet<usize> =
            self.problems.iter().map(|problem| problem.line).collect();
        for (field, has_field) in fields {
            if !accounts.iter().any(has_field) {
                continue;
            }

            let lacking = accounts.iter().filter(|profile| !has_field(profile));
            if field == "group" {
                let help = format!("write one, such as '{}'", self.profiles.groups[0]);
                self.problems
                    .extend(lacking.map(|profile| missing_field(profile, field, &help)));
                continue;
            }
            let mut lacking =
                lacking.filter(|profile| !lines_with_problems.contains(&profile.line));
            if let Some(first) = lacking.next() {
                let note =
                    missing_field(first, field, "fill it in, or their group's value is used");
                self.profiles.notes.push(note.and_others(lacking.count()));
            }
        }
    }
}

/// The problem that the setting `facts` names a column that the table does not have.
fn unknown_fact_column(unknown: &str, table: &ProfileTable) -> LineFinding {
    let headings = table.headings.iter().map(String::as_str);
    let help = suggest(unknown, "the columns", headings).unwrap_or_default();
    let message = format!("'facts' names the column '{unknown}', which is not there");
    LineFinding::new(table.line, message, help)
}

fn missing_field(profile: &AccountProfile, field: &str, help: &str) -> LineFinding {
    LineFinding::new(
        profile.line,
        format!("'{}' has no {field}", profile.name),
        help,
    )
}

/// Returns a name's index, adding the name if it is new and there is space.
fn index_or_insert(names: &mut IndexMap<String, String>, name: &str, max: usize) -> Option<usize> {
    let plain = plain_name(name);
    if let Some(index) = names.get_index_of(&plain) {
        return Some(index);
    }
    if names.len() >= max {
        return None;
    }
    let (index, _) = names.insert_full(plain, normalized_name(name));
    Some(index)
}
