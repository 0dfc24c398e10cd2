//! The follow graph among profiles, from a separate graph file or from their own lists.

use super::identifiers::POSITIONS;
use super::naming::{AccountNaming, NameOrigin, number_key};
use super::{LineFinding, Profiles, name_key};
use crate::inputs::network::cells::is_nobody;
use crate::inputs::network::tally::{Occurrences, ReadingTally};
use crate::inputs::network::{EdgeList, TieSample};
use indexmap::IndexSet;
use parlor_model::text::spelling::suggest;
use parlor_model::text::with_thousands_separators;

/// How many unknown accounts get a line number and a suggested name.
const LOOKED_UP_MAX: usize = 21;

impl Profiles {
    /// Whether an account is called exactly this, although it may look like a missing value.
    pub fn has_name(&self, name: &str) -> bool {
        self.find(name)
            .is_some_and(|account| self.accounts[account as usize].name == name)
    }

    /// Maps the graph onto the profiles, and reports its accounts that have no profile. `text` is the content of the
    /// graph file; `file` is the name of the profiles file.
    ///
    /// # Errors
    /// Says why the two can't be joined, and which setting decides.
    pub fn network(
        &self,
        list: EdgeList,
        text: &str,
        file: &str,
    ) -> Result<(EdgeList, Vec<LineFinding>), String> {
        let naming = self.naming_of_graph(&list)?;
        if self.chosen_id.is_some() && !naming.matches_most(self.accounts.len()) {
            return Err(format!(
                "only {} of its {} accounts, such as '{}', have a profile by {}: correct 'id_column' under [population]",
                with_thousands_separators(naming.hits()),
                with_thousands_separators(list.names.len()),
                list.names[0],
                naming.title
            ));
        }

        let accounts = &naming.accounts;
        let follows: Vec<_> = list
            .follows
            .iter()
            .filter_map(|(from, to)| accounts[*from as usize].zip(accounts[*to as usize]))
            .collect();
        let dropped_follows = list.follows.len() - follows.len();
        let mut graph = self.graph(follows, list.ends, ReadingTally::default());
        // The spelling note is dropped: names that differ only in case are one account here.
        graph.notes.splice(..0, naming.notes().chain(list.notes));
        graph.ties = list.ties;
        graph.join = Some(naming.in_words());
        graph
            .notes
            .extend(self.follows.as_ref().map(|follows_in_profiles| {
                format!(
                    "the {} follows in '{file}' are not used, because this file replaces them",
                    with_thousands_separators(follows_in_profiles.follows.len())
                )
            }));

        let mut unknown = list
            .names
            .iter()
            .zip(accounts)
            .filter(|(_, account)| account.is_none())
            .map(|(name, _)| name);
        // Accounts without a profile are errors, unless the user has set `id_column`. Then they are left out.
        if self.chosen_id.is_none() {
            return Ok((graph, self.report_unknown(unknown, &naming, text, file)));
        }
        graph.notes.extend(unknown.next().map(|first| {
            format!(
                "accounts that have no profile, or more than one ({}, the first '{first}'), are left out with their {} follows",
                with_thousands_separators(naming.misses),
                with_thousands_separators(dropped_follows)
            )
        }));
        Ok((graph, Vec::new()))
    }

    /// Joins by the graph's names or, if they are labels that don't all match, by its ids.
    fn naming_of_graph(&self, list: &EdgeList) -> Result<AccountNaming, String> {
        let by_labels = self.naming_in_file(&list.names);
        let has_misses = by_labels.as_ref().map_or(true, |naming| naming.misses > 0);

        // A matrix without names numbers its rows from 0, but the profiles' ids may count from 1.
        if has_misses && list.is_numbered {
            let from_1: Vec<_> = list
                .names
                .iter()
                .filter_map(|name| name.parse::<usize>().ok())
                .map(|row| (row + 1).to_string())
                .collect();
            if let Ok(naming) = self.naming_in_file(&from_1) {
                return self.naming_of_rows(list, by_labels, naming);
            }
        }

        if !has_misses || list.ids.len() != list.names.len() {
            return by_labels;
        }

        let Ok(by_ids) = self.naming_in_file(&list.ids) else {
            return by_labels;
        };
        // Such ids are often arbitrary, so they must agree with the labels that do match.
        let is_better = by_ids.doubt.is_none()
            && by_labels.as_ref().map_or(true, |by_labels| {
                by_ids.misses < by_labels.misses && !by_labels.disagrees_with(&by_ids)
            });
        if is_better { Ok(by_ids) } else { by_labels }
    }

    fn naming_in_file(&self, names: &[String]) -> Result<AccountNaming, String> {
        let names: Vec<&str> = names.iter().map(String::as_str).collect();
        self.naming(&names, NameOrigin::NetworkFile)
    }

    /// Decides whether the rows of a matrix without names count from 0 or from 1.
    fn naming_of_rows(
        &self,
        list: &EdgeList,
        from_0: Result<AccountNaming, String>,
        mut from_1: AccountNaming,
    ) -> Result<AccountNaming, String> {
        if self.chosen_id.is_some() {
            let misses = from_0.as_ref().map_or(usize::MAX, |naming| naming.misses);
            if misses < from_1.misses {
                return from_0;
            } else if misses == from_1.misses {
                return Err(format!(
                    "its rows have no names, and {} of the profiles doesn't show whether they count from 0 or from 1: \
                     begin each row with its account's id",
                    from_1.title
                ));
            }
        } else if from_1.misses > 0 {
            return from_0;
        } else {
            let mut rows = list.names.iter().zip(&from_1.accounts);
            if !rows.all(|(row, account)| row.parse().ok() == *account) {
                return Err(format!(
                    "its rows have no names: under [population], write {} if its first row is the account with 1 in {}, \
                     or id_column = \"{}\" if its rows are in the order of the profiles",
                    from_1.setting, from_1.title, POSITIONS[0]
                ));
            }
        }

        from_1.title += ", with the first row of the matrix as 1";
        Ok(from_1)
    }

    fn report_unknown<'n>(
        &self,
        names: impl Iterator<Item = &'n String>,
        naming: &AccountNaming,
        text: &str,
        file: &str,
    ) -> Vec<LineFinding> {
        names
            .enumerate()
            .map(|(index, name)| {
                let message = format!("'{name}' has {} in '{file}'", naming.reason_for_miss(name));
                if index >= LOOKED_UP_MAX {
                    // The rest sort last, where they are only counted.
                    return LineFinding::new(usize::MAX, message, "");
                }
                LineFinding::new(line_of(name, text), message, self.remedy(name, naming))
            })
            .collect()
    }

    /// Builds a graph from the profiles' own lists, unless all are empty, and reports names without a profile.
    /// `following` holds the names in each profile's list, in the order of the profiles.
    pub(super) fn network_from_lists(
        &self,
        following: &[Vec<String>],
        origin: NameOrigin,
    ) -> (Option<EdgeList>, Vec<LineFinding>) {
        let followed_names: IndexSet<&str> = following
            .iter()
            .flatten()
            .map(String::as_str)
            .filter(|name| !is_nobody(name) || self.has_name(name))
            .collect();
        if followed_names.is_empty() {
            return (None, Vec::new());
        }
        let naming = match self.naming(&Vec::from_iter(followed_names.iter().copied()), origin) {
            Ok(naming) => naming,
            Err(reason) => {
                let message = "the follows in the profiles can't be used";
                return (
                    None,
                    vec![LineFinding::new(self.accounts[0].line, message, reason)],
                );
            }
        };

        // Sort each entry of each list: it is a missing value, a follow, a follow to leave out, or a mistake.
        let mut ties = TieSample::default();
        let mut tally = ReadingTally::default();
        let mut follows_without_profile = Occurrences::default();
        let mut follows = Vec::new();
        let mut unknown_names = Vec::new();
        for ((follower, profile), names) in (0..).zip(&self.accounts).zip(following) {
            for name in names {
                let example = || format!("is '{name}' in line {}", profile.line);
                let Some(index) = followed_names.get_index_of(name.as_str()) else {
                    tally.missing_names.add(example);
                    continue;
                };
                if let Some(followed) = naming.accounts[index] {
                    follows.push((follower, followed));
                    if follower != followed {
                        let is_mutual = false;
                        ties.add(
                            &profile.name,
                            &self.accounts[followed as usize].name,
                            is_mutual,
                        );
                    }
                } else if (self.chosen_id.is_some() && naming.matches_most(self.accounts.len()))
                    || (naming.is_by_id() && number_key(name).is_some())
                {
                    // The followed account's row was probably removed, so the follow is left out with a note.
                    follows_without_profile.add(example);
                } else {
                    let is_looked_up = unknown_names.len() < LOOKED_UP_MAX;
                    let help = if is_looked_up {
                        self.remedy(name, &naming)
                    } else {
                        String::new()
                    };
                    let message = format!(
                        "'{}' follows '{name}', who has {}",
                        profile.name,
                        naming.reason_for_miss(name)
                    );
                    unknown_names.push(LineFinding::new(profile.line, message, help));
                }
            }
        }

        let mut graph = self.graph_of_lists(follows, tally, &naming);
        graph.ties = ties;
        graph.notes.extend(
            follows_without_profile
                .note("follows of accounts that have no profile", " are left out"),
        );
        (Some(graph), unknown_names)
    }

    /// Builds the graph of the `follows` in the profiles' lists, with the notes on how their names were matched.
    fn graph_of_lists(
        &self,
        follows: Vec<(u32, u32)>,
        tally: ReadingTally,
        naming: &AccountNaming,
    ) -> EdgeList {
        let joined_by = if naming.is_by_name {
            "name"
        } else {
            &naming.title
        };
        let ends = [
            "each profile".to_owned(),
            format!("those in its list, by {joined_by}"),
        ];
        let mut graph = self.graph(follows, ends, tally);
        graph.join = (!naming.is_by_name).then(|| naming.in_words());
        graph.notes.splice(..0, naming.notes());
        graph
    }

    fn remedy(&self, name: &str, naming: &AccountNaming) -> String {
        if self.namesakes.contains_key(&name_key(name)) {
            return "several have this name: name accounts by their ids".to_owned();
        }
        let names = self
            .accounts
            .iter()
            .take(10_000)
            .map(|profile| profile.name.as_str());
        let suggestion = suggest(name, "", names).filter(|help| {
            help.starts_with("did you mean") && naming.is_by_name && !naming.is_by_id()
        });
        suggestion.unwrap_or_else(|| {
            format!(
                "give it one profile, or write {} under [population] to leave such accounts out",
                naming.setting
            )
        })
    }

    /// Builds the graph among all profiles. Self-follows and duplicates are removed, and they and isolated accounts get
    /// notes.
    fn graph(
        &self,
        mut follows: Vec<(u32, u32)>,
        ends: [String; 2],
        mut tally: ReadingTally,
    ) -> EdgeList {
        for (account, _) in follows.extract_if(.., |(from, to)| from == to) {
            let name = &self.accounts[account as usize].name;
            tally.self_follows.add(|| format!("is '{name}'"));
        }
        tally.deduplicate(&mut follows);

        let note = self.note_on_isolated(&follows);
        EdgeList {
            names: self
                .accounts
                .iter()
                .map(|profile| profile.name.clone())
                .collect(),
            follows,
            ends,
            notes: tally.notes().chain(note).collect(),
            ..EdgeList::default()
        }
    }

    /// A note that counts the profiles that are in none of the `follows`, if there are any.
    fn note_on_isolated(&self, follows: &[(u32, u32)]) -> Option<String> {
        let mut is_tied = vec![false; self.accounts.len()];
        for (from, to) in follows {
            (is_tied[*from as usize], is_tied[*to as usize]) = (true, true);
        }

        let mut isolated = self
            .accounts
            .iter()
            .zip(is_tied)
            .filter(|(_, is_tied)| !is_tied);
        let (first, _) = isolated.next()?;
        let name = &first.name;
        let line = first.line;
        let count = isolated.count() + 1;
        Some(format!(
            "{count} of the profiles follow nobody and have no follower, the first '{name}' (line {line})"
        ))
    }
}

/// The first line that contains `name` as a whole token, in a graph file of any format.
fn line_of(name: &str, text: &str) -> usize {
    let mut token_offsets = text
        .match_indices(name)
        .map(|(offset, _)| offset)
        .filter(|offset| {
            text[..*offset]
                .chars()
                .next_back()
                .is_none_or(is_token_border)
                && text[offset + name.len()..]
                    .chars()
                    .next()
                    .is_none_or(is_token_border)
        });
    let line_end = if text.contains('\n') { '\n' } else { '\r' };
    1 + text[..token_offsets.next().unwrap_or(0)]
        .matches(line_end)
        .count()
}

fn is_token_border(c: char) -> bool {
    c.is_whitespace() || ",;|\"'<>".contains(c)
}
