//! The follow graph among profiles, from a separate graph file or from their own lists.

use super::identifiers::POSITIONS;
use super::naming::{AccountNaming, NameOrigin, number_key};
use super::{LineFinding, Profiles, name_key};
use crate::inputs::network::cells::is_nobody;
use crate::inputs::network::tally::{Occurrences, ReadingTally};
use crate::inputs::network::{EdgeList, TieSample};
use indexmap::IndexSet;
use parlor_model::text::grouped;
use parlor_model::text::spelling::suggest;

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
                grouped(naming.hits()),
                grouped(list.names.len()),
                list.names[0],
                naming.title
            ));
        }

        let places = &naming.places;
        let follows: Vec<_> = list
            .follows
            .iter()
            .filter_map(|(from, to)| places[*from as usize].zip(places[*to as usize]))
            .collect();
        let lost = list.follows.len() - follows.len();
        let mut graph = self.graph(follows, list.ends, ReadingTally::default());
        // The spelling note is dropped: names that differ only in case are one account here.
        graph.notes.splice(..0, naming.notes().chain(list.notes));
        graph.ties = list.ties;
        graph.join = Some(naming.in_words());
        graph.notes.extend(self.follows.as_ref().map(|own| {
            format!(
                "the {} follows in '{file}' are not used, because this file replaces them",
                grouped(own.follows.len())
            )
        }));

        let mut unknown = list
            .names
            .iter()
            .zip(places)
            .filter(|(_, it)| it.is_none())
            .map(|(name, _)| name);
        if self.chosen_id.is_none() {
            return Ok((graph, self.report_unknown(unknown, &naming, text, file)));
        }
        graph.notes.extend(unknown.next().map(|first| {
            format!(
                "accounts that have no profile, or more than one ({}, the first '{first}'), are left out with their {} follows",
                grouped(naming.misses),
                grouped(lost)
            )
        }));
        Ok((graph, Vec::new()))
    }

    /// Joins by the graph's names or, if they are labels that don't all match, by its ids.
    fn naming_of_graph(&self, list: &EdgeList) -> Result<AccountNaming, String> {
        let by_labels = self.naming_in_file(&list.names);
        let has_misses = by_labels.as_ref().map_or(true, |naming| naming.misses > 0);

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
            let mut rows = list.names.iter().zip(&from_1.places);
            if !rows.all(|(row, place)| row.parse().ok() == *place) {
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
            .map(|(count, name)| {
                let message = format!("'{name}' has {} in '{file}'", naming.lack_of(name));
                if count >= LOOKED_UP_MAX {
                    return LineFinding::new(usize::MAX, message, "");
                }
                LineFinding::new(line_of(name, text), message, self.remedy(name, naming))
            })
            .collect()
    }

    /// Builds a graph from the profiles' own lists, unless all are empty, and reports names without a profile.
    pub(super) fn own_network(
        &self,
        following: &[Vec<String>],
        origin: NameOrigin,
    ) -> (Option<EdgeList>, Vec<LineFinding>) {
        let wanted: IndexSet<&str> = following
            .iter()
            .flatten()
            .map(String::as_str)
            .filter(|name| !is_nobody(name) || self.has_name(name))
            .collect();
        if wanted.is_empty() {
            return (None, Vec::new());
        }
        let naming = match self.naming(&Vec::from_iter(wanted.iter().copied()), origin) {
            Ok(naming) => naming,
            Err(reason) => {
                let message = "the follows in the profiles can't be used";
                return (
                    None,
                    vec![LineFinding::new(self.accounts[0].line, message, reason)],
                );
            }
        };

        let mut ties = TieSample::default();
        let mut tally = ReadingTally::default();
        let mut gone = Occurrences::default();
        let mut follows = Vec::new();
        let mut unknown_names = Vec::new();
        for ((follower, own), names) in (0..).zip(&self.accounts).zip(following) {
            for name in names {
                let example = || format!("is '{name}' in line {}", own.line);
                let Some(index) = wanted.get_index_of(name.as_str()) else {
                    tally.missing_names.add(example);
                    continue;
                };
                if let Some(followed) = naming.places[index] {
                    follows.push((follower, followed));
                    if follower != followed {
                        ties.add(&own.name, &self.accounts[followed as usize].name, false);
                    }
                } else if self.chosen_id.is_some() && naming.matches_most(self.accounts.len())
                    || naming.is_by_id() && number_key(name).is_some()
                {
                    gone.add(example);
                } else {
                    let is_looked_up = unknown_names.len() < LOOKED_UP_MAX;
                    let help = is_looked_up.then(|| self.remedy(name, &naming));
                    let message = format!(
                        "'{}' follows '{name}', who has {}",
                        own.name,
                        naming.lack_of(name)
                    );
                    unknown_names.push(LineFinding::new(
                        own.line,
                        message,
                        help.unwrap_or_default(),
                    ));
                }
            }
        }

        let by = if naming.is_by_name {
            "name"
        } else {
            &naming.title
        };
        let ends = [
            "each profile".to_owned(),
            format!("those in its list, by {by}"),
        ];
        let mut graph = self.graph(follows, ends, tally);
        graph.ties = ties;
        graph.join = (!naming.is_by_name).then(|| naming.in_words());
        graph.notes.splice(..0, naming.notes());
        graph
            .notes
            .extend(gone.note("follows of accounts that have no profile", " are left out"));
        (Some(graph), unknown_names)
    }

    fn remedy(&self, name: &str, naming: &AccountNaming) -> String {
        if self.namesakes.contains_key(&name_key(name)) {
            return "several have this name: name accounts by their ids".to_owned();
        }
        let names = self
            .accounts
            .iter()
            .take(10_000)
            .map(|own| own.name.as_str());
        suggest(name, "", names)
.filter(|help| help.starts_with("did you mean") && naming.is_by_name && !naming.is_by_id())
.unwrap_or_else(|| {
format!(
"give it one profile, or write {} under [population] to leave such accounts out",
naming.setting
)
})
    }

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

        let mut is_tied = vec![false; self.accounts.len()];
        for (from, to) in &follows {
            (is_tied[*from as usize], is_tied[*to as usize]) = (true, true);
        }
        let mut alone = self
            .accounts
            .iter()
            .zip(is_tied)
            .filter(|(_, is_tied)| !is_tied);
        let note = alone.next().map(|(first, _)| {
            let name = &first.name;
            let line = first.line;
            let count = alone.count() + 1;
            format!("{count} of the profiles follow nobody and have no follower, the first '{name}' (line {line})")
        });
        EdgeList {
            names: self.accounts.iter().map(|own| own.name.clone()).collect(),
            follows,
            ends,
            notes: tally.notes().chain(note).collect(),
            ..EdgeList::default()
        }
    }
}

/// The first line that contains `name` as a whole token, in a graph file of any format.
fn line_of(name: &str, text: &str) -> usize {
    let mut found = text.match_indices(name).map(|(at, _)| at).filter(|at| {
        text[..*at].chars().next_back().is_none_or(is_token_border)
            && text[at + name.len()..]
                .chars()
                .next()
                .is_none_or(is_token_border)
    });
    let end = if text.contains('\n') { '\n' } else { '\r' };
    1 + text[..found.next().unwrap_or(0)].matches(end).count()
}

fn is_token_border(c: char) -> bool {
    c.is_whitespace() || ",;|\"'<>".contains(c)
}
