//! Reads account profiles from a table, JSON Lines or a JSON list, including the OASIS formats.

mod fields;
mod naming;
mod network;
mod records;
mod values;

pub(crate) use values::number as number_in;

use crate::network::{ACCOUNTS_MAX, EdgeList, NAME_BYTES_MAX, composed, is_space_or_invisible};
use crate::packed::FileText;
use fields::{ProfileField, ProfileLayout};
use foldhash::HashMap;
use indexmap::IndexMap;
use parlor_model::text::{grouped, searchable, shorten};
use std::sync::Arc;

const GROUPS_MAX: usize = 200;
const TOPICS_MAX: usize = 2_000;

/// A problem or a note about one line of a file, with advice on what to do.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LineFinding {
    /// The line number, from 1.
    pub line: usize,
    /// What is wrong, or worth knowing.
    pub message: String,
    pub help: String,
}

impl LineFinding {
    pub fn new(line: usize, message: impl Into<String>, help: impl Into<String>) -> Self {
        Self {
            line,
            message: message.into(),
            help: help.into(),
        }
    }

    /// Adds that the finding also applies to this many later lines.
    #[must_use]
    pub fn and_others(mut self, others: usize) -> Self {
        if others > 0 {
            self.message += &format!(", like {} more below", grouped(others));
        }
        self
    }
}

/// The cells of one profile. There may be fewer cells than headings.
struct ProfileRecord {
    line: usize,
    cells: Vec<String>,
}

impl ProfileRecord {
    fn cell(&self, column: usize) -> &str {
        self.cells.get(column).map_or("", String::as_str)
    }
}

/// An account's profile from a file. Missing values come from its group.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct AccountProfile {
    /// Its line in the file.
    pub line: usize,
    pub name: String,
    /// Other names that a network may use for it: one for each of [`Profiles::alias_headings`].
    aliases: Vec<String>,
    /// Who they are, in words.
    pub persona: String,
    /// What they have posted before.
    pub texts: Vec<Arc<str>>,
    /// An index into [`Profiles::groups`].
    pub group: Option<usize>,
    /// Indices into [`Profiles::topics`], each with the account's interest in that topic.
    pub interests: Vec<(usize, f32)>,
    pub activity: Option<f64>,
    /// What they think at first.
    pub opinion: Option<f64>,
    /// The share of those they follow who must have posted something before they pass it on.
    pub threshold: Option<f64>,
}

/// The accounts of a file.
#[derive(Debug, Clone, Default)]
pub struct Profiles {
    /// In the order of the file.
    pub accounts: Vec<AccountProfile>,
    /// The names of the groups, each as it was first spelled.
    pub groups: Vec<String>,
    /// The names of the topics, each as it was first spelled.
    pub topics: Vec<String>,
    /// Who follows whom, where the profiles say so.
    pub follows: Option<Arc<EdgeList>>,
    /// Notes for the user on how the file was read.
    pub notes: Vec<LineFinding>,
    /// The personas are self-descriptions, which some people left empty.
    pub may_lack_personas: bool,
    alias_headings: Vec<String>,
    /// How many of the `alias_headings`, counted from the end, are columns of row numbers.
    index_columns: usize,
    /// For each name that several accounts share, the number that was appended to the last of them.
    namesakes: HashMap<String, u32>,
    /// The headings that are used, and those that are ignored.
    used: Vec<String>,
    unused: Vec<String>,
    by_name: HashMap<String, u32>,
}

impl Profiles {
    /// Parses a file into the usable profiles and the problems found, by line. Fails if the file is not text.
    pub fn parse(bytes: &[u8]) -> Result<(Self, Vec<LineFinding>), String> {
        let file = FileText::of(bytes)?;
        let mut reader = ProfileReader::default();
        reader.profiles.notes.extend(
            file.note
                .map(|(note, help)| LineFinding::new(1, note, help)),
        );

        let (table, problems) = records::read(&file.text);
        reader.problems = problems;
        match ProfileLayout::find(&table.headings) {
            Some(layout) => reader.read(layout, table),
            None if reader.problems.is_empty() => {
                let headings = shorten(&table.headings.join(", "), 120);
                let message = format!("no column names the accounts: there is only '{headings}'");
                let help = "begin with the headings name,persona,group,interests,activity; only 'name' is needed";
                reader.problem(table.line, message, help);
            }
            None => {}
        }
        Ok((reader.profiles, reader.problems))
    }

    pub fn find(&self, name: &str) -> Option<u32> {
        self.by_name.get(&name_key(name)).copied()
    }

    /// A one-line summary: `120 profiles with name, persona, group; not used: email`.
    pub fn summary(&self) -> String {
        let count = grouped(self.accounts.len());
        let used = self.used.join(", ");
        let mut line = format!("{count} profiles with {used}");
        if !self.unused.is_empty() {
            line += &format!("; not used: {}", shorten(&self.unused.join(", "), 200));
        }
        composed(&line)
    }
}

/// Lower-cases a name and joins its words with hyphens.
pub fn plain_name(name: &str) -> String {
    let name = composed(name).to_lowercase();
    let words = name.split(|c| is_space_or_invisible(c) || matches!(c, '-' | '_'));
    words
        .filter(|word| !word.is_empty())
        .collect::<Vec<_>>()
        .join("-")
}

/// A lookup key that is the same for different spellings of an account's name.
fn name_key(name: &str) -> String {
    let name = name.trim_matches(is_space_or_invisible);
    composed(name.strip_prefix('@').unwrap_or(name)).to_lowercase()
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
}

impl ProfileReader {
    fn read(&mut self, mut layout: ProfileLayout, table: records::ProfileTable) {
        let heading = |column: &usize| table.headings[*column].clone();
        if let Some(column) = layout.drop_counts(&table.records) {
            let message = format!(
                "'{}' seems to hold counts, and is not used",
                heading(&column)
            );
            let help = "write lists such as [2] if it says whom they follow";
            self.profiles
                .notes
                .push(LineFinding::new(table.line, message, help));
        }

        self.has_ids = layout.tells_apart(&table.records);
        self.profiles.index_columns = layout.indexes.len();
        self.profiles.alias_headings = layout.aliases.iter().map(heading).collect();
        self.profiles.may_lack_personas = layout.has_self_descriptions;
        self.profiles.used = layout.used.iter().map(heading).collect();
        let unused = (0..table.headings.len()).filter(|column| !layout.used.contains(column));
        self.profiles.unused = unused
            .map(|column| heading(&column))
            .filter(|name| !name.is_empty())
            .collect();

        for record in table.records {
            if self.profiles.accounts.len() >= ACCOUNTS_MAX as usize {
                let message = format!("there are more than {ACCOUNTS_MAX} profiles");
                self.problem(record.line, message, "that is the limit");
                break;
            }
            self.add(&layout, &record);
        }

        self.profiles.groups = self.groups.values().cloned().collect();
        self.profiles.topics = self.topics.values().cloned().collect();
        if self.profiles.accounts.len() < 2 && self.problems.is_empty() {
            let message = "there are fewer than two profiles";
            self.problem(table.line, message, "write one in each line");
        }

        self.report_gaps();
        self.note_names();
        let (follows, unknown_names) = self
            .profiles
            .own_network(&self.following, layout.follows_by_number);
        self.profiles.follows = follows.map(Arc::new);
        self.problems.extend(unknown_names);
    }

    /// Notes the people who were renamed, and groups that may be one.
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

        let mut by_letters = HashMap::default();
        for (group, name) in groups.iter().enumerate() {
            let letters = searchable(name).replace(|c: char| !c.is_alphanumeric(), "");
            if let Some(other) = by_letters.insert(letters, name)
                && let Some(first) = accounts.iter().find(|own| own.group == Some(group))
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

    fn problem(&mut self, line: usize, message: impl Into<String>, help: impl Into<String>) {
        self.problems.push(LineFinding::new(line, message, help));
    }

    fn add(&mut self, layout: &ProfileLayout, record: &ProfileRecord) {
        let line = record.line;
        let Some(name) = self.name(record.cell(layout.name), line) else {
            return;
        };

        let cell = |field| layout.cell(record, field);
        let mut number = |field, what, range| {
            values::number(cell(field), what, range).unwrap_or_else(|(message, help)| {
                self.problem(line, message, help);
                None
            })
        };
        let profile = AccountProfile {
            line,
            name,
            aliases: layout
                .aliases
                .iter()
                .map(|column| record.cell(*column).to_owned())
                .collect(),
            persona: layout.persona(record),
            texts: values::texts(cell(ProfileField::Texts))
                .into_iter()
                .map(Arc::from)
                .collect(),
            activity: number(ProfileField::Activity, "activity", 0.0..=100.0),
            opinion: number(ProfileField::Opinion, "opinion", -1.0..=1.0),
            threshold: number(ProfileField::Threshold, "threshold", 0.0..=1.0),
            group: self.group(cell(ProfileField::Group), line),
            interests: self.interests(layout, record),
        };

        self.following
            .push(values::list(cell(ProfileField::Following)));
        self.profiles.accounts.push(profile);
    }

    /// Validates and registers the name of a new account.
    fn name(&mut self, name: &str, line: usize) -> Option<String> {
        let (name, key) = (composed(name), name_key(name));
        if key.is_empty() {
            let help = "write one, or take the line out";
            self.problem(line, "this profile has no name", help);
        } else if name.len() > NAME_BYTES_MAX {
            let message = format!("the name has more than {NAME_BYTES_MAX} bytes");
            self.problem(line, message, "write a shorter one");
        } else if self.has_ids && self.profiles.by_name.contains_key(&key) {
            let count = self.profiles.namesakes.entry(key).or_insert(1);
            *count += 1;
            let own = format!("{name} ({count})");
            let message = format!("another '{name}' with an id of their own is called '{own}'");
            self.renamed.push(LineFinding::new(
                line,
                message,
                "take the line out if they are one",
            ));
            return self.name(&own, line);
        } else if let Some(first) = self.profiles.by_name.get(&key) {
            let first = self.profiles.accounts[*first as usize].line;
            let message = format!("'{name}' is there twice, first in line {first}");
            let help = "give each a name of its own, or add a column 'id'";
            self.problem(line, message, help);
        } else {
            let place = u32::try_from(self.profiles.accounts.len()).ok()?;
            self.profiles.by_name.insert(key, place);
            return Some(name);
        }
        None
    }

    fn group(&mut self, name: &str, line: usize) -> Option<usize> {
        if values::is_missing(name) {
            return None;
        }
        let place = place_in(&mut self.groups, name, GROUPS_MAX);
        if place.is_none() {
            let message = format!("there are more than {GROUPS_MAX} groups");
            self.problem(line, message, "merge some, or rename the column");
        }
        // Avoids also reporting the group as missing.
        place.or(Some(0))
    }

    fn interests(&mut self, layout: &ProfileLayout, record: &ProfileRecord) -> Vec<(usize, f32)> {
        let listed = layout.cell(record, ProfileField::Interests);
        let own = layout.topics.iter().filter_map(|(column, topic)| {
            let interest =
                values::number(record.cell(*column), "interest", -1.0..=1.0).transpose()?;
            Some(interest.map(|interest| (topic.clone(), interest)))
        });
        let mut interests = Vec::new();
        for interest in values::interests(listed).into_iter().chain(own) {
            match interest {
                Ok((topic, interest)) => match place_in(&mut self.topics, &topic, TOPICS_MAX) {
                    #[expect(clippy::cast_possible_truncation, reason = "from -1 to 1")]
                    Some(topic) => interests.push((topic, interest as f32)),
                    None => {
                        let message = format!("there are more than {TOPICS_MAX} topics");
                        self.problem(record.line, message, "merge some");
                    }
                },
                Err((message, help)) => self.problem(record.line, message, help),
            }
        }
        interests
    }

    /// Reports fields that only some profiles have. A missing group is an error; other fields fall back to the
    /// group's value.
    fn report_gaps(&mut self) {
        type Has = fn(&AccountProfile) -> bool;
        let fields: [(&str, Has); 5] = [
            ("group", |own| own.group.is_some()),
            ("interests", |own| !own.interests.is_empty()),
            ("activity", |own| own.activity.is_some()),
            ("opinion", |own| own.opinion.is_some()),
            ("threshold", |own| own.threshold.is_some()),
        ];

        let accounts = &self.profiles.accounts;
        let wrong: foldhash::HashSet<usize> =
            self.problems.iter().map(|problem| problem.line).collect();
        for (field, has) in fields {
            if !accounts.iter().any(has) {
                continue;
            }

            let lacking = accounts.iter().filter(|own| !has(own));
            let gap = |own: &AccountProfile, help: &str| {
                LineFinding::new(own.line, format!("'{}' has no {field}", own.name), help)
            };
            if field == "group" {
                let help = format!("write one, such as '{}'", self.profiles.groups[0]);
                self.problems.extend(lacking.map(|own| gap(own, &help)));
                continue;
            }
            let mut lacking = lacking.filter(|own| !wrong.contains(&own.line));
            if let Some(first) = lacking.next() {
                let note = gap(first, "fill it in, or their group's value is used");
                self.profiles.notes.push(note.and_others(lacking.count()));
            }
        }
    }
}

/// Returns a name's index, adding the name if it is new and there is room.
fn place_in(names: &mut IndexMap<String, String>, name: &str, max: usize) -> Option<usize> {
    let plain = plain_name(name);
    let known = names.get_index_of(&plain);
    known.or_else(|| (names.len() < max).then(|| names.insert_full(plain, composed(name)).0))
}
