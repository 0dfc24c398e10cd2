//! Graphs as GraphML, which networkx, igraph and Gephi read.

use super::table_writer::create;
use parlor_experiments::FinishedRun;
use parlor_import::graphml_writer::{GraphmlKey, GraphmlWriter};
use quick_xml::escape::escape;
use std::fs::File;
use std::io::BufWriter;
use std::path::Path;

/// Creates a file and begins a graph in it. The lines are not indented, because there may be millions.
fn begin(
    path: &Path,
    id: &str,
    keys: &[GraphmlKey],
) -> anyhow::Result<GraphmlWriter<BufWriter<File>>> {
    let out = BufWriter::new(create(path)?);
    Ok(GraphmlWriter::begin(out, "", Some(id), keys)?)
}

/// Writes who follows whom at the start of a run, with edges from follower to followed.
pub(super) fn follows(path: &Path, run: &FinishedRun<'_>) -> anyhow::Result<()> {
    let mut graph = begin(path, "follows", &[GraphmlKey::node("group", "string")])?;
    let ids: Vec<String> = (0..run.plan.accounts)
        .map(|account| escape(run.plan.name_of(account)).into_owned())
        .collect();

    for (id, group) in ids.iter().zip(&run.outcome.groups) {
        let group = escape(&run.plan.groups[usize::from(*group)].name);
        graph.node(id, &[("group", &group)])?;
    }
    for (account, follower) in (0..).zip(&ids) {
        for followed in run.outcome.graph.followed(account) {
            graph.edge(follower, &ids[*followed as usize], &[])?;
        }
    }
    graph.finish()?;
    Ok(())
}

/// Writes how a post spread, with edges from each sharer to those who passed it on from them.
pub(super) fn cascade(path: &Path, run: &FinishedRun<'_>, post: usize) -> anyhow::Result<()> {
    let sharers = run.outcome.posts[post].cascade.sharers();
    let keys = [
        GraphmlKey::node("depth", "int"),
        GraphmlKey::node("seconds", "double"),
    ];
    let mut graph = begin(path, &run.plan.posts[post].name, &keys)?;
    let id = |account| escape(run.plan.name_of(account)).into_owned();

    for sharer in sharers {
        let seconds = format!("{}.{:03}", sharer.at_ms / 1_000, sharer.at_ms % 1_000);
        graph.node(
            &id(sharer.account),
            &[("depth", &sharer.depth), ("seconds", &seconds)],
        )?;
    }
    for sharer in sharers.iter().skip(1) {
        let from = sharers[sharer.parent as usize].account;
        graph.edge(&id(from), &id(sharer.account), &[])?;
    }
    graph.finish()?;
    Ok(())
}
