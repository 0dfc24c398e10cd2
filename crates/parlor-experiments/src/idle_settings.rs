//! Refuses settings that have no effect under any condition, since a reader of the file would assume that they do.

use crate::file::GraphKind;
use crate::plan::{Experiment, InterventionAction, Study};
use parlor_check::LocatedFile;
use parlor_engine::settings::feed::By;

/// The paths of some settings, a test for whether they have an effect, and the advice to give if they don't.
type Requirement = (
    &'static [&'static str],
    fn(&Experiment) -> bool,
    &'static str,
);

const REQUIREMENTS: &[Requirement] = &[
    (
        &["population.accounts"],
        |plan| plan.roster.is_none() && plan.follows.edges.is_none(),
        "a file says who there is: take it out",
    ),
    (
        &["population.id_column"],
        |plan| plan.roster.is_some() && plan.follows.kind == GraphKind::Edges,
        "it joins a file of profiles to a network from a file: take it out",
    ),
    (
        &["follows.degree"],
        |plan| plan.follows.edges.is_none(),
        "a file says who follows whom: take it out, or write a 'kind'",
    ),
    (
        &["follows.mutual"],
        |plan| plan.follows.edges.is_none(),
        "take it out; directed = false makes the ties of a file mutual",
    ),
    (
        &["follows.rewire"],
        |plan| plan.follows.kind == GraphKind::SmallWorld,
        "take it out, or write kind = \"small-world\"",
    ),
    (
        &[
            "follows.file",
            "follows.directed",
            "follows.columns",
            "follows.headings",
            "follows.layout",
            "follows.weights",
        ],
        |plan| plan.follows.file.is_some(),
        "take it out, or write kind = \"edges\" and a 'file'",
    ),
    (
        &[
            "behaviour.threshold",
            "behaviour.threshold_spread",
            "behaviour.sources",
        ],
        |plan| plan.behaviour.has_thresholds(),
        "take it out, or write rule = \"threshold\"",
    ),
    (
        &["behaviour.exposures"],
        |plan| !plan.behaviour.has_thresholds(),
        "take it out, or write rule = \"chance\"",
    ),
    (
        &["behaviour.reinforcement"],
        |plan| !plan.behaviour.has_thresholds() && plan.behaviour.exposures > 1,
        "take it out, or write rule = \"chance\" and 'exposures' above 1",
    ),
    (
        &["feed.weights"],
        has_recommender,
        "take it out, or write by = \"interest\"",
    ),
    (
        &["feed.trends_hours"],
        |_| false,
        "experiments have no trends: take it out",
    ),
];

/// Whether the feed is ranked by interest, at the start or after an intervention.
fn has_recommender(plan: &Experiment) -> bool {
    plan.feed.by == By::Interest
        || plan
            .interventions
            .iter()
            .any(|intervention| match &intervention.act {
                InterventionAction::Feed(changes) => changes["by"] == "interest",
                _ => false,
            })
}

/// Reports each setting of [`REQUIREMENTS`] that the file sets or sweeps although no condition gives it an effect.
pub(super) fn refuse(form: &mut LocatedFile<'_>, study: &Study) {
    for (paths, has_effect, help) in REQUIREMENTS {
        if study.plans().any(has_effect) {
            continue;
        }

        for path in *paths {
            let pointer_in_file = Some(format!("/{}", path.replace('.', "/")))
                .filter(|pointer| form.json().pointer(pointer).is_some());
            let swept = study.swept.iter().filter(|swept_path| {
                swept_path == path || swept_path.starts_with(&format!("{path}."))
            });
            for pointer in swept
                .map(|swept_path| format!("/sweep/{swept_path}"))
                .chain(pointer_in_file)
            {
                form.blame(
                    &pointer,
                    format!("'{path}' has no effect here"),
                    Some((*help).to_owned()),
                );
            }
        }
    }
}
