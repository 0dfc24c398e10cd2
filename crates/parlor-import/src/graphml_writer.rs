//! Writes directed graphs as GraphML, which networkx, igraph and Gephi read.

use std::fmt::Display;
use std::io::{self, Write};

const HEAD: &str = r#"<?xml version="1.0" encoding="UTF-8"?>
<graphml xmlns="http://graphml.graphdrawing.org/xmlns">
"#;

/// Declares an attribute of nodes or of edges.
#[derive(Debug, Clone, Copy)]
pub struct GraphmlKey {
    id: &'static str,
    element: &'static str,
    name: &'static str,
    value_type: &'static str,
}

impl GraphmlKey {
    /// An attribute of nodes, whose id is its name. `value_type` is a GraphML type, such as `string` or `double`.
    pub const fn node(name: &'static str, value_type: &'static str) -> Self {
        Self {
            id: name,
            element: "node",
            name,
            value_type,
        }
    }

    /// Like [`GraphmlKey::node`], but for edges.
    pub const fn edge(name: &'static str, value_type: &'static str) -> Self {
        Self {
            element: "edge",
            ..Self::node(name, value_type)
        }
    }

    /// Sets another id. Ids must be unique, even if nodes and edges have an attribute of the same name.
    pub const fn with_id(self, id: &'static str) -> Self {
        Self { id, ..self }
    }
}

/// Writes one graph, with one line for each node and each edge.
///
/// Ids and values must already be escaped for XML. This lets a caller escape a node's id once for all its edges.
/// Attributes are passed as pairs of a key's id and a value. Every method returns the errors of the output.
#[derive(Debug)]
pub struct GraphmlWriter<W> {
    out: W,
    indent: &'static str,
}

impl<W: Write> GraphmlWriter<W> {
    /// Writes everything that precedes the first node. `indent` is one level of indentation.
    pub fn begin(
        mut out: W,
        indent: &'static str,
        id: Option<&str>,
        keys: &[GraphmlKey],
    ) -> io::Result<Self> {
        out.write_all(HEAD.as_bytes())?;
        for key in keys {
            writeln!(
                out,
                r#"{indent}<key id="{}" for="{}" attr.name="{}" attr.type="{}"/>"#,
                key.id, key.element, key.name, key.value_type
            )?;
        }

        let id = id.map(|id| format!(r#" id="{id}""#)).unwrap_or_default();
        writeln!(out, r#"{indent}<graph{id} edgedefault="directed">"#)?;
        Ok(Self { out, indent })
    }

    pub fn node(&mut self, id: &str, data: &[(&str, &dyn Display)]) -> io::Result<()> {
        self.write(&[self.indent, self.indent, "<node id=\"", id])?;
        self.end_element("node", data)
    }

    pub fn edge(
        &mut self,
        source: &str,
        target: &str,
        data: &[(&str, &dyn Display)],
    ) -> io::Result<()> {
        self.write(&[self.indent, self.indent, "<edge source=\"", source])?;
        self.write(&["\" target=\"", target])?;
        self.end_element("edge", data)
    }

    /// Ends the graph, then flushes and returns the output.
    pub fn finish(mut self) -> io::Result<W> {
        self.write(&[self.indent, "</graph>\n</graphml>\n"])?;
        self.out.flush()?;
        Ok(self.out)
    }

    /// Closes the last XML attribute of the start tag, and writes the rest of the element.
    fn end_element(&mut self, tag: &str, data: &[(&str, &dyn Display)]) -> io::Result<()> {
        if data.is_empty() {
            return self.write(&["\"/>\n"]);
        }

        self.write(&["\">"])?;
        for (key, value) in data {
            write!(self.out, r#"<data key="{key}">{value}</data>"#)?;
        }
        self.write(&["</", tag, ">\n"])
    }

    /// Avoids the cost of `write!`, because a graph may have millions of edges.
    fn write(&mut self, parts: &[&str]) -> io::Result<()> {
        parts
            .iter()
            .try_for_each(|part| self.out.write_all(part.as_bytes()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_edge_without_attributes_is_an_empty_element() {
        let keys = [GraphmlKey::node("depth", "int")];
        let mut graph = GraphmlWriter::begin(Vec::new(), "", Some("post"), &keys).unwrap();
        graph.node("a", &[("depth", &0)]).unwrap();
        graph.edge("a", "b", &[]).unwrap();

        let expected = r#"<?xml version="1.0" encoding="UTF-8"?>
<graphml xmlns="http://graphml.graphdrawing.org/xmlns">
<key id="depth" for="node" attr.name="depth" attr.type="int"/>
<graph id="post" edgedefault="directed">
<node id="a"><data key="depth">0</data></node>
<edge source="a" target="b"/>
</graph>
</graphml>
"#;
        assert_eq!(
            String::from_utf8(graph.finish().unwrap()).unwrap(),
            expected
        );
    }
}
