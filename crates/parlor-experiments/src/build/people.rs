//! The population: groups, profiles, and the topics that interest them.

use super::Builder;
use crate::file::GroupTable;
use crate::inputs::profiles::{LineFinding, ProfileColumns, plain_name};
use crate::named_files::ProfilesKey;
use crate::plan::{Experiment, PopulationGroup, Roster};
use parlor_model::text::spelling::suggest;
use std::collections::BTreeSet;

/// Whether two group or topic names differ only in case and word separators.
pub(super) fn is_same_name(one: &str, other: &str) -> bool {
    one == other || plain_name(one) == plain_name(other)
}

/// The index of a name. An exact match takes priority.
fn index_of<'n>(name: &str, mut names: impl Iterator<Item = &'n String> + Clone) -> Option<usize> {
    names
        .clone()
        .position(|candidate| candidate == name)
        .or_else(|| names.position(|candidate| is_same_name(candidate, name)))
}

impl Builder<'_> {
    pub(super) fn profiles_key(&self) -> Option<ProfilesKey> {
        let table = &self.file.population;
        let columns = ProfileColumns {
            id: table.id_column.clone(),
            facts: table.facts.clone(),
        };
        Some((table.file.clone()?, columns))
    }

    /// Loads the profiles, if the file names any. Returns false if they can't be used.
    pub(super) fn read_profiles(&mut self) -> bool {
        let Some(key) = self.profiles_key() else {
            if self.file.population.facts.is_some() {
                let help = "add file = \"profiles.csv\", or take this line out";
                self.report(
                    "/population/facts",
                    "there are no profiles with these columns",
                    help,
                );
            }
            return true;
        };
        match self.files.profiles(&key) {
            Ok(profiles) => self.profiles = profiles,
            Err(reason) => self.report_unusable_file("/population/file", &key.0, &reason),
        }
        self.profiles.is_some()
    }

    /// The number of accounts, unless a graph determines it.
    pub(super) fn account_count(&self) -> u32 {
        match &self.profiles {
            Some(profiles) => u32::try_from(profiles.accounts.len()).unwrap_or(u32::MAX),
            None => self.file.population.accounts,
        }
    }

    /// Every topic that someone is interested in, plus the empty topic for posts that name none.
    pub(super) fn collect_topics(&self) -> Vec<String> {
        let mut topics: BTreeSet<String> = self
            .file
            .groups
            .iter()
            .flat_map(|group| group.interests.keys())
            .cloned()
            .collect();
        let topics_only_in_profiles: Vec<_> = self
            .profiles
            .iter()
            .flat_map(|profiles| &profiles.topics)
            .filter(|topic| index_of(topic, topics.iter()).is_none())
            .cloned()
            .collect();
        topics.extend(topics_only_in_profiles);
        if topics.is_empty() || self.file.posts.iter().any(|post| post.topic.is_empty()) {
            topics.insert(String::new());
        }
        topics.into_iter().collect()
    }

    /// A topic's index. A topic that interests nobody is a mistake, since it would silently have no effect.
    pub(super) fn topic_index(&mut self, pointer: String, name: &str) -> usize {
        let index = index_of(name, self.topics.iter());
        if index.is_none() {
            let topics = self
                .topics
                .iter()
                .map(String::as_str)
                .filter(|topic| !topic.is_empty());
            let default_help =
                format!("add interests = {{ \"{name}\" = 0.5 }} to a group, or take 'topic' out");
            let has_topics = topics.clone().next().is_some();
            let help = if has_topics {
                suggest(name, "the topics", topics)
            } else {
                None
            };
            let message = format!("nobody has an interest in '{name}'");
            self.report(pointer, message, help.unwrap_or(default_help));
        }
        index.unwrap_or(0)
    }

    /// The file's groups or, if it has none, those named in the profiles.
    pub(super) fn build_groups(&mut self) -> Vec<PopulationGroup> {
        let mut tables = self.file.groups.clone();
        if tables.is_empty() {
            let names_in_profiles = self.profiles.iter().flat_map(|profiles| &profiles.groups);
            tables.extend(names_in_profiles.map(|name| GroupTable {
                name: name.clone(),
                ..GroupTable::default()
            }));
        }
        if tables.is_empty() {
            tables.push(GroupTable::default());
        }

        self.check_unique("groups", tables.iter().map(|group| group.name.as_str()));
        if tables.iter().all(|group| group.share <= 0.0) {
            let message = "nobody belongs to any group";
            self.report("/groups/0/share", message, "write a share above 0");
        }

        tables
            .into_iter()
            .map(|group| PopulationGroup {
                share: group.share,
                activity: group.activity,
                interests: self
                    .topics
                    .iter()
                    .map(|topic| group.interests.get(topic).copied().unwrap_or(0.0))
                    .collect(),
                opinion: group.opinion,
                threshold: group.threshold.unwrap_or(self.file.behaviour.threshold),
                name: group.name,
                persona: group.persona,
            })
            .collect()
    }

    /// The profiles with their groups and topics looked up, or `None` if there is no file of profiles. A profile whose
    /// group is not among `groups` is reported.
    pub(super) fn roster(&self, groups: &[PopulationGroup]) -> Option<Roster> {
        let file = self.file.population.file.as_ref()?;
        let profiles = self.profiles.clone()?;
        let group_names = groups.iter().map(|group| &group.name);
        let group_indices: Vec<_> = profiles
            .groups
            .iter()
            .map(|name| index_of(name, group_names.clone()))
            .collect();
        let mut unknown_groups = Vec::new();
        for profile in &profiles.accounts {
            let Some(group) = profile
                .group
                .filter(|group| group_indices[*group].is_none())
            else {
                continue;
            };
            let name = &profiles.groups[group];
            let add = "add it to [[groups]]";
            let help = match suggest(name, "the groups", group_names.clone().map(String::as_str)) {
                // A suggestion that ends in a question mark needs no semicolon after it.
                Some(like) => format!("{like}; or {add}").replace("?;", "?"),
                None => add.to_owned(),
            };
            let message = format!("there is no group '{name}'");
            unknown_groups.push(LineFinding::new(profile.line, message, help));
        }
        self.files.blame(file, unknown_groups);

        Some(Roster {
            groups: group_indices
                .iter()
                .map(|index| index.unwrap_or(0))
                .collect(),
            topics: profiles
                .topics
                .iter()
                .map(|name| index_of(name, self.topics.iter()).unwrap_or(0))
                .collect(),
            profiles,
        })
    }

    /// Reports accounts that lack a persona when others have one: a model would invent one for them.
    pub(super) fn check_personas(&self, experiment: &Experiment) {
        let (Some(file), Some(roster)) = (&self.file.population.file, &experiment.roster) else {
            return;
        };
        let accounts = &roster.profiles.accounts;
        if accounts.iter().all(|profile| profile.persona.is_empty()) {
            return;
        }

        let without_persona = accounts.iter().filter(|profile| {
            // An account without a group may be assigned to any of them.
            let groups = profile.group.map_or(&experiment.groups[..], |group| {
                std::slice::from_ref(&experiment.groups[roster.groups[group]])
            });
            profile.persona.is_empty() && groups.iter().any(|group| group.persona.is_empty())
        });
        let mut findings = without_persona.map(|profile| {
            let help = match profile.group {
                Some(_) => "write one, or give their group a 'persona' in [[groups]]",
                None => "write one, or add [[groups]], each with a 'name' and a 'persona'",
            };
            LineFinding::new(
                profile.line,
                format!("'{}' has no persona", profile.name),
                help,
            )
        });
        if experiment.asks_model() && !roster.profiles.may_lack_personas {
            self.files.blame(file, findings.collect());
        } else if let Some(first) = findings.next() {
            self.files
                .note_at(file, &first.and_others(findings.count()));
        }
    }

    /// Whether anybody is given a threshold.
    pub(super) fn specifies_thresholds(&self) -> bool {
        let behaviour = &self.file.behaviour;
        let groups = &self.file.groups;
        let mut account_profiles = self.profiles.iter().flat_map(|profiles| &profiles.accounts);
        behaviour.threshold > 0.0
            || behaviour.sources > 1
            || groups.iter().any(|group| group.threshold.is_some())
            || account_profiles.any(|profile| profile.threshold.is_some())
    }
}
