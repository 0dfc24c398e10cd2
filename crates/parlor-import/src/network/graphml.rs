//! GraphML, as experiments, networkx, igraph, Gephi and yEd write it, and GEXF, which differs in a few names.

use super::{Edge, GraphBuilder, Nodes};
use crate::markup::{attribute, unescaped};
use quick_xml::Reader;
use quick_xml::events::{BytesStart, Event};
use std::collections::HashMap;

/// Attributes that hold an account's name.
const LABELS: [&str; 5] = ["label", "name", "screen_name", "username", "title"];

/// Reads the first graph of a document.
pub(super) fn read(text: &str, graph: &mut GraphBuilder) -> Result<(), String> {
    let mut reader = Reader::from_str(text);
    let mut nodes = Nodes::default();
    let mut edges = Vec::new();
    // Maps each label attribute's key to its rank in `LABELS`, where the preferred ones come first.
    let mut labels: HashMap<String, usize> = HashMap::new();
    let mut node: Option<(String, Option<(usize, String)>)> = None;
    let mut data: Option<usize> = None;
    let mut is_graph = false;
    let mut is_mutual = false;
    let mut is_gexf = false;

    loop {
        let event = reader.read_event().map_err(|error| {
            let before = text.bytes().take(reader.error_position() as usize);
            let line = 1 + before.filter(|byte| *byte == b'\n').count();
            format!("line {line} is not well-formed XML: {error}")
        })?;
        let is_empty = matches!(event, Event::Empty(_));
        match event {
            Event::Start(element) | Event::Empty(element) => match element.local_name().as_ref() {
                "gexf" => is_gexf = true,
                "graph" if is_gexf => {
                    is_graph = true;
                    // GEXF is undirected unless it says otherwise.
                    is_mutual =
                        attribute(&element, "defaultedgetype").as_deref() != Some("directed");
                }
                "graph" => {
                    is_graph = true;
                    is_mutual = attribute(&element, "edgedefault").as_deref() == Some("undirected");
                }
                "key" => {
                    let name = attribute(&element, "attr.name").unwrap_or_default();
                    let rank = LABELS.iter().position(|one| *one == name.to_lowercase());
                    labels.extend(attribute(&element, "id").zip(rank));
                }
                "node" => {
                    let id = attribute(&element, "id").ok_or("a node has no id")?;
                    if is_empty || is_gexf {
                        nodes.add(&id, attribute(&element, "label"));
                    } else {
                        node = Some((id, None));
                    }
                }
                "edge" => edges.push(edge(&element, is_mutual)?),
                "data" if !is_empty => {
                    data = attribute(&element, "key").and_then(|key| labels.get(&key).copied());
                }
                _ => {}
            },
            Event::Text(words) => label(&mut node, data, &words),
            Event::CData(words) => label(&mut node, data, &words),
            Event::GeneralRef(name) => {
                let name = format!("&{};", &*name);
                label(&mut node, data, &unescaped(&name));
            }
            Event::End(element) => match element.local_name().as_ref() {
                "data" => data = None,
                "node" => {
                    if let Some((id, label)) = node.take() {
                        nodes.add(&id, label.map(|(_, label)| label));
                    }
                }
                _ => {}
            },
            Event::Eof => break,
            _ => {}
        }
    }

    if !is_graph {
        return Err("this is XML, but not GraphML or GEXF".to_owned());
    }
    nodes.connect(edges, graph)
}

fn edge(element: &BytesStart<'_>, is_mutual: bool) -> Result<Edge, String> {
    let end = |name: &str| attribute(element, name).ok_or_else(|| format!("an edge has no {name}"));
    Ok(Edge {
        source: end("source")?,
        target: end("target")?,
        is_mutual: match attribute(element, "directed")
            .or_else(|| attribute(element, "type"))
            .as_deref()
        {
            Some("true" | "directed") => false,
            Some("false" | "undirected" | "mutual") => true,
            _ => is_mutual,
        },
    })
}

/// Appends to a node's label, if the text is inside a label attribute.
fn label(node: &mut Option<(String, Option<(usize, String)>)>, data: Option<usize>, words: &str) {
    let (Some((_, label)), Some(rank)) = (node, data) else {
        return;
    };
    match label {
        Some((known, text)) if *known == rank => text.push_str(words),
        Some((known, _)) if *known < rank => {}
        _ => *label = Some((rank, words.to_owned())),
    }
}
