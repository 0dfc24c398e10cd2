//! Builds and validates the follow graph.

use super::{Builder, Mistake};
use crate::file::GraphKind;
use crate::plan::GraphPlan;
use parlor_import::network::FOLLOWS_MAX;

impl Builder<'_> {
    pub(super) fn follows(&mut self) -> GraphPlan {
        let table = &self.file.follows;
        let own = self
            .profiles
            .as_ref()
            .and_then(|profiles| profiles.follows.clone());
        let kind = table
            .kind
            .unwrap_or(if table.file.is_some() || own.is_some() {
                GraphKind::Edges
            } else {
                GraphKind::default()
            });
        let mut plan = GraphPlan {
            kind,
            degree: table.degree,
            mutual: table.mutual,
            rewire: table.rewire,
            edges: None,
            shuffled: self.profiles.is_some(),
        };
        let profiles = self
            .file
            .population
            .file
            .as_deref()
            .zip(self.profiles.as_deref());
        match (kind, &table.file) {
            (GraphKind::Edges, Some(file)) => match self.files.edges(file, profiles) {
                Ok(edges) => plan.edges = Some(edges),
                Err(reason) => {
                    let message = format!("'{file}' can't be used: {reason}");
                    self.mistakes.push(Mistake::at("/follows/file", message));
                }
            },
            (GraphKind::Edges, None) if own.is_some() => plan.edges = own,
            (GraphKind::Edges, None) => self.mistakes.push(
                Mistake::at("/follows/kind", "kind = \"edges\" needs a file")
                    .or("add the line file = \"edges.csv\""),
            ),
            (kind, _) => self
                .mistakes
                .extend(unfit(kind, table.degree, self.accounts())),
        }
        plan
    }
}

/// Why this kind of graph can't be generated with this degree, if it can't.
fn unfit(kind: GraphKind, degree: u32, accounts: u32) -> Option<Mistake> {
    let (message, help) = if degree >= accounts {
        (
            format!("{accounts} accounts can't have {degree} ties each"),
            "write a lower 'degree' under [follows], or name a file there".to_owned(),
        )
    } else if kind != GraphKind::Random && !degree.is_multiple_of(2) {
        (
            "'degree' must be even in this kind of graph".to_owned(),
            format!("write {} or {}", degree - 1, degree + 1),
        )
    } else if accounts as usize * degree as usize > FOLLOWS_MAX {
        (
            format!("that makes more than {FOLLOWS_MAX} follows"),
            "at most so many fit".to_owned(),
        )
    } else {
        return None;
    };
    Some(Mistake::at("/follows/degree", message).or(help))
}
