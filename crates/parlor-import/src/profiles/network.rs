//! The follow graph among profiles, from a separate graph file or from their own lists.

use super::{LineFinding, Profiles, name_key};
use crate::network::{EdgeList, TieSample};
use parlor_model::spelling::suggest;

/// How many unknown accounts get a line number and a suggested name.
const LOOKED_UP_MAX: usize = 21;

impl Profiles {
    /// Maps the graph onto the profiles, and reports its accounts that have no profile. `text` is the content of the
    /// graph file; `file` is the name of the profiles file.
    pub fn network(&self, list: EdgeList, text: &str, file: &str) -> (EdgeList, Vec<LineFinding>) {
        let mut names = &list.names;
        let mut naming = self.naming(names.iter(), false);
        if naming.misses > 0 && !list.ids.is_empty() {
            let by_ids = self.naming(list.ids.iter(), false);
            if by_ids.misses < naming.misses && by_ids.doubt.is_none() {
                names = &list.ids;
                naming = by_ids;
            }
        }

        let mut places = Vec::new();
        let mut unknown_names = Vec::new();
        for name in names {
            let place = naming.accounts.get(&name_key(name)).copied();
            places.push(place);
            if place.is_none() {
                let message = format!("'{name}' has no profile in '{file}'");
                unknown_names.push(if unknown_names.len() < LOOKED_UP_MAX {
                    LineFinding::new(line_of(name, text), message, self.remedy(name))
                } else {
                    LineFinding::new(usize::MAX, message, "")
                });
            }
        }

        let follows = list
            .follows
            .iter()
            .filter_map(|(from, to)| places[*from as usize].zip(places[*to as usize]));
        let mut graph = self.graph(follows.collect(), list.ends);
        // The spelling note is dropped: names that differ only in case are one account here.
        graph
            .notes
            .extend(list.notes.into_iter().chain(naming.doubt));
        graph.ties = list.ties;
        (graph, unknown_names)
    }

    /// Builds a graph from the profiles' own lists, unless all are empty, and reports names without a profile.
    pub(super) fn own_network(
        &self,
        following: &[Vec<String>],
        are_numbers: bool,
    ) -> (Option<EdgeList>, Vec<LineFinding>) {
        if following.iter().all(Vec::is_empty) {
            return (None, Vec::new());
        }

        let naming = self.naming(following.iter().flatten(), are_numbers);
        let mut ties = TieSample::default();
        let mut gone = Vec::new();
        let mut follows = Vec::new();
        let mut unknown_names = Vec::new();
        for ((follower, own), names) in (0..).zip(&self.accounts).zip(following) {
            for name in names {
                if let Some(followed) = naming.accounts.get(&name_key(name)) {
                    follows.push((follower, *followed));
                    if follower != *followed {
                        ties.add(&own.name, &self.accounts[*followed as usize].name, false);
                    }
                    continue;
                }
                if naming.is_by_id && name.parse::<u64>().is_ok() {
                    gone.push(name);
                    continue;
                }
                let help = if unknown_names.len() < LOOKED_UP_MAX {
                    self.remedy(name)
                } else {
                    String::new()
                };
                let message = format!("'{}' follows '{name}', who has no profile", own.name);
                unknown_names.push(LineFinding::new(own.line, message, help));
            }
        }

        let ends = [
            "each profile".to_owned(),
            format!("those in its list, by {}", naming.title),
        ];
        let mut graph = self.graph(follows, ends);
        graph.ties = ties;
        graph.notes.extend(naming.doubt);
        graph.notes.extend(gone.first().map(|first| {
            format!(
                "follows of numbers that have no profile ({}, the first of {first}) are left out",
                gone.len()
            )
        }));
        (Some(graph), unknown_names)
    }

    fn remedy(&self, name: &str) -> String {
        if self.namesakes.contains_key(&name_key(name)) {
            return "several have this name: name accounts by their ids".to_owned();
        }
        let names = self
            .accounts
            .iter()
            .take(10_000)
            .map(|own| own.name.as_str());
        let like = suggest(name, "", names).filter(|like| like.starts_with("did you mean"));
        like.unwrap_or_else(|| "add a profile, or take the follow out".to_owned())
    }

    fn graph(&self, mut follows: Vec<(u32, u32)>, ends: [String; 2]) -> EdgeList {
        follows.retain(|(from, to)| from != to);
        follows.sort_unstable();
        follows.dedup();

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
            notes: note.into_iter().collect(),
            ..EdgeList::default()
        }
    }
}

/// The first line that contains `name` as a whole token, in a graph file of any format.
fn line_of(name: &str, text: &str) -> usize {
    let is_border = |c: char| c.is_whitespace() || ",;|\"'<>".contains(c);
    let mut found = text.match_indices(name).map(|(at, _)| at).filter(|at| {
        text[..*at].chars().next_back().is_none_or(is_border)
            && text[at + name.len()..].chars().next().is_none_or(is_border)
    });
    let end = if text.contains('\n') { '\n' } else { '\r' };
    1 + text[..found.next().unwrap_or(0)].matches(end).count()
}
