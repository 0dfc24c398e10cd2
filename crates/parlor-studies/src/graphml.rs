//! Graphs as GraphML, which networkx, igraph and Gephi read.

use super::table_writer::create;
use parlor_experiments::FinishedRun;
use quick_xml::escape::escape;
use std::fmt::Display;
use std::fs::File;
use std::io::{BufWriter, Write};
use std::path::Path;

const HEAD: &str = r#"<?xml version="1.0" encoding="UTF-8"?>
<graphml xmlns="http://graphml.graphdrawing.org/xmlns">
"#;
const TAIL: &str = "</graph>\n</graphml>\n";

/// Creates a file and begins a graph in it. `keys` are the names and types of the nodes' attributes.
fn begin(path: &Path, id: impl Display, keys: &[(&str, &str)]) -> anyhow::Result<BufWriter<File>> {
    let mut out = BufWriter::new(create(path)?);
    out.write_all(HEAD.as_bytes())?;
    for (name, holds) in keys {
        writeln!(
            out,
            r#"<key id="{name}" for="node" attr.name="{name}" attr.type="{holds}"/>"#
        )?;
    }
    writeln!(out, r#"<graph id="{id}" edgedefault="directed">"#)?;
    Ok(out)
}

/// Writes who follows whom at the start of a run, with edges from follower to followed.
pub(super) fn follows(path: &Path, run: &FinishedRun<'_>) -> anyhow::Result<()> {
    let mut out = begin(path, "follows", &[("group", "string")])?;
    let id = |account| escape(run.plan.name_of(account)).into_owned();
    let ids: Vec<String> = (0..run.plan.accounts).map(id).collect();
    for (id, group) in ids.iter().zip(&run.outcome.groups) {
        let group = escape(&run.plan.groups[usize::from(*group)].name);
        writeln!(
            out,
            r#"<node id="{id}"><data key="group">{group}</data></node>"#
        )?;
    }
    for (account, follower) in (0..).zip(&ids) {
        let start = format!(r#"<edge source="{follower}" target=""#);
        for followed in run.outcome.graph.followed(account) {
            out.write_all(start.as_bytes())?;
            out.write_all(ids[*followed as usize].as_bytes())?;
            out.write_all(b"\"/>\n")?;
        }
    }
    out.write_all(TAIL.as_bytes())?;
    Ok(out.flush()?)
}

/// Writes how a post spread, with edges from each sharer to those who passed it on from them.
pub(super) fn cascade(path: &Path, run: &FinishedRun<'_>, post: usize) -> anyhow::Result<()> {
    let sharers = run.outcome.posts[post].cascade.sharers();
    let keys = [("depth", "int"), ("seconds", "double")];
    let mut out = begin(path, &run.plan.posts[post].name, &keys)?;
    let id = |account| escape(run.plan.name_of(account)).into_owned();
    for sharer in sharers {
        let whole = sharer.at_ms / 1_000;
        let thousandths = sharer.at_ms % 1_000;
        writeln!(
            out,
            r#"<node id="{}"><data key="depth">{}</data><data key="seconds">{whole}.{thousandths:03}</data></node>"#,
            id(sharer.account),
            sharer.depth
        )?;
    }
    for sharer in sharers.iter().skip(1) {
        let from = sharers[sharer.parent as usize].account;
        let from = id(from);
        let to = id(sharer.account);
        writeln!(out, r#"<edge source="{from}" target="{to}"/>"#)?;
    }
    out.write_all(TAIL.as_bytes())?;
    Ok(out.flush()?)
}
