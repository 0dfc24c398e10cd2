//! Builds and validates the follow graph.

use super::Builder;
use crate::file::GraphKind;
use crate::inputs::network::{FOLLOWS_MAX, NetworkOptions};
use crate::plan::GraphPlan;

impl Builder<'_> {
    /// Builds the plan of the follow graph: the follows of a file or of the profiles, or the settings for generating
    /// them.
    pub(super) fn graph_plan(&mut self) -> GraphPlan {
        let table = &self.file.follows;
        let profiles = self.profiles.as_deref();
        let follows_in_profiles = profiles.and_then(|profiles| profiles.follows.clone());
        let kind = match table.kind {
            Some(kind) => kind,
            None if table.file.is_some() || follows_in_profiles.is_some() => GraphKind::Edges,
            None => GraphKind::default(),
        };

        let mut plan = GraphPlan {
            kind,
            degree: table.degree,
            mutual: table.mutual,
            rewire: table.rewire,
            edges: None,
            file: table.file.clone().filter(|_| kind == GraphKind::Edges),
            reading: NetworkOptions {
                directed: table.directed,
                columns: table.columns.clone(),
                headings: table.headings,
                layout: table.layout,
                weights: table.weights.clone(),
            },
            shuffled: profiles.is_some(),
        };

        let profiles_key = self.profiles_key();
        let profiles = profiles_key.as_ref().zip(profiles);
        match (kind, &table.file) {
            (GraphKind::Edges, Some(file)) => match self.files.edges(file, profiles, &plan.reading)
            {
                Ok(edges) => plan.edges = Some(edges),
                Err(reason) => self.report_unusable_file("/follows/file", file, &reason),
            },
            (GraphKind::Edges, None) if follows_in_profiles.is_some() => {
                plan.edges = follows_in_profiles
            }
            (GraphKind::Edges, None) => {
                let help = "add the line file = \"edges.csv\"";
                self.report("/follows/kind", "kind = \"edges\" needs a file", help);
            }
            (kind, _) => self.check_degree(kind, table.degree),
        }
        plan
    }

    /// Checks that this kind of graph can be generated with this degree.
    fn check_degree(&mut self, kind: GraphKind, degree: u32) {
        let pointer = "/follows/degree";
        let accounts = self.account_count();
        if degree >= accounts {
            let message = format!("{accounts} accounts can't have {degree} ties each");
            let help = "write a lower 'degree' under [follows], or name a file there";
            self.report(pointer, message, help);
        } else if kind != GraphKind::Random && !degree.is_multiple_of(2) {
            let help = format!("write {} or {}", degree - 1, degree + 1);
            self.report(pointer, "'degree' must be even in this kind of graph", help);
        } else if accounts as usize * degree as usize > FOLLOWS_MAX {
            let message = format!("that makes more than {FOLLOWS_MAX} follows");
            let help = "write a lower 'degree', or use fewer accounts";
            self.report(pointer, message, help);
        }
    }
}
