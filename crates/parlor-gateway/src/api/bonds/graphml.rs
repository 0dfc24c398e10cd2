//! The graph of bonds as GraphML.

use super::WorldBonds;
use chrono::{DateTime, SecondsFormat, Utc};
use std::fmt::Write;

const HEAD: &str = r#"<?xml version="1.0" encoding="UTF-8"?>
<graphml xmlns="http://graphml.graphdrawing.org/xmlns">
  <key id="label" for="node" attr.name="label" attr.type="string"/>
  <key id="said" for="node" attr.name="lines" attr.type="long"/>
  <key id="lines" for="edge" attr.name="lines" attr.type="long"/>
  <key id="weight" for="edge" attr.name="weight" attr.type="double"/>
  <key id="warmth" for="edge" attr.name="warmth" attr.type="double"/>
  <key id="affinity" for="edge" attr.name="affinity" attr.type="double"/>
  <key id="start" for="edge" attr.name="start" attr.type="string"/>
  <graph edgedefault="directed">
"#;

impl WorldBonds {
    /// Renders one edge per period if there are periods, and otherwise one edge per bond.
    pub fn graphml(&self) -> String {
        let mut xml = HEAD.to_owned();
        for node in &self.characters {
            let name = escaped(&node.name);
            let lines = node.lines;
            let _ = writeln!(
                xml,
                r#"    <node id="{name}"><data key="label">{name}</data><data key="said">{lines}</data></node>"#
            );
        }
        for bond in &self.bonds {
            let from = escaped(&bond.from);
            let to = escaped(&bond.to);
            let mut edge = |start: DateTime<Utc>, lines: u32, warmth: f64, affinity: f64| {
                let start = start.to_rfc3339_opts(SecondsFormat::Secs, true);
                let _ = writeln!(
                    xml,
                    "    <edge source=\"{from}\" target=\"{to}\"><data key=\"lines\">{lines}</data>\
                     <data key=\"weight\">{lines}</data><data key=\"warmth\">{warmth}</data>\
                     <data key=\"affinity\">{affinity}</data><data key=\"start\">{start}</data></edge>"
                );
            };
            if self.every.is_none() {
                edge(bond.first_at, bond.lines, bond.warmth, bond.affinity);
            }
            for period in &bond.periods {
                edge(period.start, period.lines, period.warmth, period.affinity);
            }
        }
        xml + "  </graph>\n</graphml>\n"
    }
}

/// Escapes a name for XML, replacing characters that XML can't hold with spaces.
fn escaped(name: &str) -> String {
    let name = name.replace(
        |c: char| c.is_control() || c == '\u{fffe}' || c == '\u{ffff}',
        " ",
    );
    name.replace('&', "&amp;")
        .replace('<', "&lt;")
        .replace('>', "&gt;")
        .replace('"', "&quot;")
}
