//! The graph of bonds as GraphML.

use super::{BondEdgeShape, WorldBonds};
use chrono::SecondsFormat;
use parlor_import::graphml_writer::{GraphmlKey, GraphmlWriter};
use std::io;

const KEYS: [GraphmlKey; 7] = [
    GraphmlKey::node("label", "string"),
    GraphmlKey::node("lines", "long").with_id("said"),
    GraphmlKey::edge("lines", "long"),
    GraphmlKey::edge("weight", "double"),
    GraphmlKey::edge("warmth", "double"),
    GraphmlKey::edge("affinity", "double"),
    GraphmlKey::edge("start", "string"),
];

impl WorldBonds {
    /// Renders one edge per period if there are periods, and otherwise one edge per bond.
    pub fn graphml(&self) -> String {
        let xml = self.write_graphml().expect("writing to memory cannot fail");
        String::from_utf8(xml).expect("only text was written")
    }

    fn write_graphml(&self) -> io::Result<Vec<u8>> {
        let mut graph = GraphmlWriter::begin(Vec::new(), "  ", None, &KEYS)?;
        for node in &self.characters {
            let name = escaped(&node.name);
            graph.node(&name, &[("label", &name), ("said", &node.lines)])?;
        }
        for bond in &self.bonds {
            self.write_edges(&mut graph, bond)?;
        }
        graph.finish()
    }

    /// Writes a bond as one edge for each period, or as a single edge with its totals if the graph has no periods.
    fn write_edges(
        &self,
        graph: &mut GraphmlWriter<Vec<u8>>,
        bond: &BondEdgeShape,
    ) -> io::Result<()> {
        let totals = (bond.first_at, bond.lines, bond.warmth, bond.affinity);
        let total = self.every.is_none().then_some(totals);
        let periods = bond
            .periods
            .iter()
            .map(|period| (period.start, period.lines, period.warmth, period.affinity));

        let from = escaped(&bond.from);
        let to = escaped(&bond.to);
        for (start, lines, warmth, affinity) in total.into_iter().chain(periods) {
            let start = start.to_rfc3339_opts(SecondsFormat::Secs, true);
            graph.edge(
                &from,
                &to,
                &[
                    ("lines", &lines),
                    ("weight", &lines),
                    ("warmth", &warmth),
                    ("affinity", &affinity),
                    ("start", &start),
                ],
            )?;
        }
        Ok(())
    }
}

/// Escapes a name for XML, replacing characters that XML can't hold with spaces.
fn escaped(name: &str) -> String {
    let name = name.replace(
        |c: char| c.is_control() || c == '\u{fffe}' || c == '\u{ffff}',
        " ",
    );
    html_escape::encode_double_quoted_attribute(&name).into_owned()
}

#[cfg(test)]
mod tests {
    use super::super::BondNode;
    use super::*;

    #[test]
    fn graphml_has_a_node_per_character_and_an_edge_per_bond() {
        let bonds = WorldBonds {
            world: "w".to_owned(),
            every: None,
            complete: true,
            characters: vec![BondNode {
                name: "O'Hara\t& Co".to_owned(),
                lines: 3,
            }],
            bonds: vec![BondEdgeShape {
                from: "<a>".to_owned(),
                to: "b".to_owned(),
                lines: 2,
                warmth: 0.5,
                affinity: -1.0,
                first_at: chrono::DateTime::UNIX_EPOCH,
                last_at: chrono::DateTime::UNIX_EPOCH,
                periods: Vec::new(),
            }],
        };
        let expected = r#"<?xml version="1.0" encoding="UTF-8"?>
<graphml xmlns="http://graphml.graphdrawing.org/xmlns">
  <key id="label" for="node" attr.name="label" attr.type="string"/>
  <key id="said" for="node" attr.name="lines" attr.type="long"/>
  <key id="lines" for="edge" attr.name="lines" attr.type="long"/>
  <key id="weight" for="edge" attr.name="weight" attr.type="double"/>
  <key id="warmth" for="edge" attr.name="warmth" attr.type="double"/>
  <key id="affinity" for="edge" attr.name="affinity" attr.type="double"/>
  <key id="start" for="edge" attr.name="start" attr.type="string"/>
  <graph edgedefault="directed">
    <node id="O'Hara &amp; Co"><data key="label">O'Hara &amp; Co</data><data key="said">3</data></node>
    <edge source="&lt;a&gt;" target="b"><data key="lines">2</data><data key="weight">2</data><data key="warmth">0.5</data><data key="affinity">-1</data><data key="start">1970-01-01T00:00:00Z</data></edge>
  </graph>
</graphml>
"#;
        assert_eq!(bonds.graphml(), expected);
    }
}
