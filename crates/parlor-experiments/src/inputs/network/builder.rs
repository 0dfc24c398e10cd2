//! Collects the accounts and follows that the readers of all formats find.

use super::cells::is_digits;
use super::tally::ReadingTally;
use super::{
    ACCOUNTS_MAX, EdgeList, FOLLOWS_MAX, NAME_BYTES_MAX, NetworkOptions, TieSample, WeightChoice,
    is_space_or_invisible, normalized_name,
};
use indexmap::IndexSet;
use std::collections::HashMap;
use unicode_normalization::UnicodeNormalization;

#[derive(Debug, Default)]
pub(super) struct GraphBuilder {
    /// Overrides what the file says.
    directed: Option<bool>,
    /// The file's id for each account, if `names` holds its labels.
    ids: Vec<String>,
    /// The file names nobody, and `names` count its rows from 0.
    pub(super) is_numbered: bool,
    pub(super) ties: TieSample,
    pub(super) names: IndexSet<String, foldhash::fast::FixedState>,
    pub(super) follows: Vec<(u32, u32)>,
    /// The titles of the follower's and the followed column. `None` unless the file is a table.
    pub(super) ends: Option<[String; 2]>,
    ignores_weights: bool,
    pub(super) tally: ReadingTally,
    pub(super) notes: Vec<String>,
}

impl GraphBuilder {
    pub(super) fn new(options: &NetworkOptions) -> Self {
        Self {
            directed: options.directed,
            ignores_weights: options.weights == Some(WeightChoice::Used(false)),
            ..Self::default()
        }
    }

    /// Returns an account's index, adding the account if it is new. An error is the end of a sentence, whose subject
    /// the caller adds.
    pub(super) fn account(&mut self, name: &str) -> Result<u32, String> {
        let name = name.trim_matches(is_space_or_invisible);
        if name.is_empty() {
            return Err("has an empty name".to_owned());
        }
        if name.len() > NAME_BYTES_MAX {
            return Err(format!("has a name of more than {NAME_BYTES_MAX} bytes"));
        }

        let index = match self.names.get_index_of(name) {
            Some(index) => index,
            None => self.names.insert_full(normalized_name(name)).0,
        };
        if self.names.len() > ACCOUNTS_MAX as usize {
            return Err(format!(
                "names more than {ACCOUNTS_MAX} accounts, which is the limit"
            ));
        }
        u32::try_from(index).map_err(|error| error.to_string())
    }

    /// Whether a tie with this weight exists. Weights other than 1 are also counted for the notes, where `location`
    /// describes the first of each kind.
    pub(super) fn is_tie(&mut self, weight: Option<f64>, location: impl Fn() -> String) -> bool {
        let Some(weight) = weight.filter(|weight| !self.ignores_weights && *weight != 1.0) else {
            return true;
        };
        let occurrences = if weight == 0.0 {
            &mut self.tally.zero_weights
        } else if weight < 0.0 {
            &mut self.tally.negative_weights
        } else {
            &mut self.tally.other_weights
        };
        occurrences.add(|| format!("in {}", location()));
        weight != 0.0
    }

    /// Adds a follow, and its reverse if it is mutual. Self-follows are skipped, and reported in a note.
    pub(super) fn follow(
        &mut self,
        (follower, followed): (u32, u32),
        is_mutual: bool,
        location: impl Fn() -> String,
    ) -> Result<(), String> {
        if follower == followed {
            self.tally.self_follows.add(|| format!("in {}", location()));
            return Ok(());
        }

        let is_mutual = self.directed.map_or(is_mutual, |directed| !directed);
        self.ties.add(
            &self.names[follower as usize],
            &self.names[followed as usize],
            is_mutual,
        );

        if self.follows.len() + usize::from(is_mutual) >= FOLLOWS_MAX {
            return Err(format!(
                "makes more than {FOLLOWS_MAX} follows, which is the limit"
            ));
        }
        self.follows.push((follower, followed));
        self.follows
            .extend(is_mutual.then_some((followed, follower)));
        Ok(())
    }

    /// The first two names that differ only in case, in the width of their letters, by a full stop at the end, or by
    /// zeros in front of a number.
    fn find_similar_names(&self) -> Option<(&String, &String)> {
        let mut by_plain_name = foldhash::HashMap::default();
        self.names.iter().find_map(|name| {
            let bare = name.trim_end_matches('.');
            let plain = if is_digits(bare) {
                let leading_zeros = bare.len() - bare.trim_start_matches('0').len();
                // The last digit always stays, so that `00` becomes `0`.
                bare[leading_zeros.min(bare.len() - 1)..].to_owned()
            } else if bare.is_ascii() {
                bare.to_ascii_lowercase()
            } else {
                bare.nfkc().flat_map(char::to_lowercase).collect()
            };
            // A name that is already plain is found from the side of its variants, below.
            if plain == *name {
                return None;
            }
            // The counterpart is the plain spelling itself, or an earlier variant, which `insert` returns.
            let other = self
                .names
                .get(&plain)
                .or_else(|| by_plain_name.insert(plain, name))?;
            Some((other, name))
        })
    }

    /// Removes duplicate follows and returns the network with its notes. Fails if it has too few accounts or no
    /// follows.
    pub(super) fn finish(mut self) -> Result<EdgeList, String> {
        if self.names.len() < 2 {
            return Err("it names fewer than two accounts".to_owned());
        }
        if self.follows.is_empty() {
            let reasons: String = self.tally.notes().map(|note| format!("; {note}")).collect();
            return Err(format!("nobody in it follows anybody{reasons}"));
        }

        self.tally.deduplicate(&mut self.follows);
        self.notes.extend(self.tally.notes());

        let spelling_note = self.find_similar_names().map(|(one, other)| {
            format!("'{one}' and '{other}' are two accounts: spell them alike if they are one")
        });
        let ends = self
            .ends
            .unwrap_or_else(|| ["source", "target"].map(str::to_owned));
        Ok(EdgeList {
            names: self.names.into_iter().collect(),
            ids: self.ids,
            is_numbered: self.is_numbered,
            ties: self.ties,
            follows: self.follows,
            ends,
            notes: self.notes,
            join: None,
            spelling_note,
        })
    }
}

/// The accounts that a graph format lists before its edges: their ids, and human-readable labels.
#[derive(Debug, Default)]
pub(super) struct Nodes {
    pub(super) listed: Vec<(String, Option<String>)>,
}

impl Nodes {
    pub(super) fn add(&mut self, id: &str, label: Option<String>) {
        let label = label.filter(|label| !label.chars().all(is_space_or_invisible));
        self.listed.push((id.to_owned(), label));
    }

    /// Maps each account's id to its index. Labels are used as names if every account has a unique one.
    pub(super) fn into_account_indices(
        self,
        graph: &mut GraphBuilder,
    ) -> Result<HashMap<String, u32>, String> {
        let labels: Vec<_> = (self.listed.iter())
            .filter_map(|(_, label)| label.as_deref())
            .collect();
        let repeated = first_repeated_name(labels.iter().copied());
        let is_labelled = repeated.is_none() && labels.len() == self.listed.len();
        if let Some((one, other)) = repeated {
            graph.notes.push(format!(
                "the labels '{one}' and '{other}' are the same name, so accounts are called by their ids"
            ));
        } else if !is_labelled && !labels.is_empty() {
            let note = "some labels are missing, so accounts are called by their ids";
            graph.notes.push(note.to_owned());
        }
        if !is_labelled {
            // A node may be listed twice under exactly the same id.
            let ids: IndexSet<_> = self.listed.iter().map(|(id, _)| id.as_str()).collect();
            check_distinct_names("nodes", ids)?;
        }

        let mut indices = HashMap::with_capacity(self.listed.len());
        for (id, label) in self.listed {
            let name = label.as_deref().filter(|_| is_labelled).unwrap_or(&id);
            let index = graph
                .account(name)
                .map_err(|problem| format!("the account '{id}' {problem}"))?;
            if is_labelled {
                graph.ids.push(id.clone());
            }
            indices.insert(id, index);
        }
        Ok(indices)
    }

    /// Adds the nodes and the edges between them to the graph.
    pub(super) fn connect(
        self,
        edges: impl IntoIterator<Item = Edge>,
        graph: &mut GraphBuilder,
    ) -> Result<(), String> {
        let indices = self.into_account_indices(graph)?;
        for edge in edges {
            let ends = (
                account_of_node(&indices, &edge.source)?,
                account_of_node(&indices, &edge.target)?,
            );
            let describe = || format!("the edge of '{}'", edge.source);
            if graph.is_tie(edge.weight, describe) {
                graph.follow(ends, edge.is_mutual, describe)?;
            }
        }
        Ok(())
    }
}

/// The first two texts that would name the same account, because they differ at most in the space around them or in
/// their Unicode normalization.
fn first_repeated_name<'a>(texts: impl IntoIterator<Item = &'a str>) -> Option<(&'a str, &'a str)> {
    let mut by_name = foldhash::HashMap::default();
    texts.into_iter().find_map(|text| {
        let name = normalized_name(text.trim_matches(is_space_or_invisible));
        // An empty name is refused when its account is added.
        if name.is_empty() {
            return None;
        }
        Some((by_name.insert(name, text)?, text))
    })
}

/// Fails if two of the nodes, rows or columns (`what`) that a file lists would become one account.
pub(super) fn check_distinct_names<'a>(
    what: &str,
    texts: impl IntoIterator<Item = &'a str>,
) -> Result<(), String> {
    first_repeated_name(texts).map_or(Ok(()), |(one, other)| {
        Err(format!(
            "its {what} '{one}' and '{other}' have the same name: rename one of them, or merge them if they are one account"
        ))
    })
}

fn account_of_node(indices: &HashMap<String, u32>, id: &str) -> Result<u32, String> {
    indices
        .get(id)
        .copied()
        .ok_or_else(|| format!("an edge names '{id}', which is not a node"))
}

/// An edge as written in the file: its ids, whether it goes both ways, and its weight.
pub(super) struct Edge {
    pub(super) source: String,
    pub(super) target: String,
    pub(super) is_mutual: bool,
    pub(super) weight: Option<f64>,
}
