//! GraphML, as experiments, networkx, igraph, Gephi and yEd write it, and GEXF, which differs in a few names.

use super::builder::{Edge, GraphBuilder, Nodes};
use super::cells::weight;
use html_escape::decode_html_entities;
use parlor_import::markup::attribute;
use quick_xml::Reader;
use quick_xml::events::{BytesStart, Event};
use std::collections::{HashMap, HashSet};

/// Attributes that hold an account's name.
const LABELS: [&str; 5] = ["label", "name", "screen_name", "username", "title"];

/// Reads the first graph of a document.
pub(super) fn read(text: &str, graph: &mut GraphBuilder) -> Result<(), String> {
    let mut reader = Reader::from_str(text);
    let mut document = GraphDocument::default();

    loop {
        let event = reader.read_event().map_err(|error| {
            let before = text.bytes().take(reader.error_position() as usize);
            let line = 1 + before.filter(|byte| *byte == b'\n').count();
            format!("line {line} is not well-formed XML: {error}")
        })?;
        match event {
            Event::Start(element) => document.start(&element, false)?,
            Event::Empty(element) => document.start(&element, true)?,
            Event::Text(words) if document.is_in_weight => document.set_weight(&words),
            Event::Text(words) => document.add_to_label(&words),
            Event::CData(words) => document.add_to_label(&words),
            Event::GeneralRef(name) => {
                let name = format!("&{};", &*name);
                document.add_to_label(&decode_html_entities(&name));
            }
            Event::End(element) => document.end(element.local_name().as_ref()),
            Event::Eof => break,
            _ => {}
        }
    }

    if !document.has_graph {
        return Err("this is XML, but not GraphML or GEXF".to_owned());
    }
    document.nodes.connect(document.edges, graph)
}

/// What has been read of a document so far.
#[derive(Default)]
struct GraphDocument {
    nodes: Nodes,
    edges: Vec<Edge>,
    /// Maps each label attribute's key to its rank in `LABELS`, where the preferred ones come first.
    label_ranks: HashMap<String, usize>,
    /// The id of the open `node` element, and the rank and text of its best label so far.
    open_node: Option<(String, Option<(usize, String)>)>,
    /// The rank of the open `data` element, if it holds a label.
    open_label_rank: Option<usize>,
    /// The keys of the edges' weights. networkx writes one for each type of number.
    weight_keys: HashSet<String>,
    /// True if those keys are called `weight`. Keys called `value` count only otherwise.
    has_weight_key: bool,
    /// True inside the declaration of such a key.
    is_in_weight_key: bool,
    /// The weight of an edge that has none of its own, as it is written.
    default_weight: String,
    /// True inside the `data` element that holds the last edge's weight, or the element with the default.
    is_in_weight: bool,
    has_graph: bool,
    /// True if edges go both ways unless they say otherwise.
    is_mutual: bool,
    is_gexf: bool,
}

impl GraphDocument {
    /// Handles a start tag. An empty element has no end tag.
    fn start(&mut self, element: &BytesStart<'_>, is_empty: bool) -> Result<(), String> {
        match element.local_name().as_ref() {
            "gexf" => self.is_gexf = true,
            "graph" if self.is_gexf => {
                self.has_graph = true;
                // GEXF is undirected unless it says otherwise.
                self.is_mutual =
                    attribute(element, "defaultedgetype").as_deref() != Some("directed");
            }
            "graph" => {
                self.has_graph = true;
                self.is_mutual = attribute(element, "edgedefault").as_deref() == Some("undirected");
            }
            "key" => self.declare_key(element, is_empty),
            "node" => {
                let id = attribute(element, "id").ok_or("a node has no id")?;
                if is_empty || self.is_gexf {
                    self.nodes.add(&id, attribute(element, "label"));
                } else {
                    self.open_node = Some((id, None));
                }
            }
            "default" => self.is_in_weight = self.is_in_weight_key && !is_empty,
            "edge" => {
                let mut edge = parse_edge(element, self.is_mutual)?;
                edge.weight = edge.weight.or_else(|| weight(&self.default_weight));
                self.edges.push(edge);
            }
            "data" if !is_empty => {
                let key = attribute(element, "key");
                self.is_in_weight = key
                    .as_ref()
                    .is_some_and(|key| self.weight_keys.contains(key));
                self.open_label_rank = key.and_then(|key| self.label_ranks.get(&key).copied());
            }
            _ => {}
        }
        Ok(())
    }

    /// Handles a `<key>`, which declares an attribute. Remembers it if it holds labels or the weights of edges.
    fn declare_key(&mut self, element: &BytesStart<'_>, is_empty: bool) {
        let name = attribute(element, "attr.name").unwrap_or_default();
        let rank = LABELS
            .iter()
            .position(|label| *label == name.to_lowercase());
        self.label_ranks.extend(attribute(element, "id").zip(rank));

        let is_of_edges = attribute(element, "for").as_deref() == Some("edge");
        let is_weight_key = if is_of_edges {
            self.declare_weight(element, &name)
        } else {
            false
        };
        self.is_in_weight_key = is_weight_key && !is_empty;
    }

    /// Notes a key of edges with this name. Returns true if it holds their weights.
    fn declare_weight(&mut self, key: &BytesStart<'_>, name: &str) -> bool {
        match name.to_lowercase().as_str() {
            "weight" if self.has_weight_key => {}
            "weight" => {
                // The first key called `weight` replaces any that are called `value`.
                self.has_weight_key = true;
                self.weight_keys.clear();
                self.default_weight.clear();
            }
            "value" if !self.has_weight_key => {}
            _ => return false,
        }
        self.weight_keys.extend(attribute(key, "id"));
        true
    }

    /// Handles an end tag.
    fn end(&mut self, name: &str) {
        match name {
            "key" => self.is_in_weight_key = false,
            "data" | "default" => {
                self.open_label_rank = None;
                self.is_in_weight = false;
            }
            "node" => {
                if let Some((id, label)) = self.open_node.take() {
                    self.nodes.add(&id, label.map(|(_, label)| label));
                }
            }
            _ => {}
        }
    }

    fn set_weight(&mut self, text: &str) {
        if self.is_in_weight_key {
            text.trim().clone_into(&mut self.default_weight);
        } else if let Some(edge) = self.edges.last_mut() {
            edge.weight = weight(text.trim());
        }
    }

    /// Appends to the open node's label, if the text is inside a label attribute.
    fn add_to_label(&mut self, words: &str) {
        let (Some((_, label)), Some(rank)) = (&mut self.open_node, self.open_label_rank) else {
            return;
        };
        match label {
            Some((best_rank, text)) if *best_rank == rank => text.push_str(words),
            Some((best_rank, _)) if *best_rank < rank => {}
            _ => *label = Some((rank, words.to_owned())),
        }
    }
}

fn parse_edge(element: &BytesStart<'_>, is_mutual_by_default: bool) -> Result<Edge, String> {
    Ok(Edge {
        source: attribute(element, "source").ok_or("an edge has no source")?,
        target: attribute(element, "target").ok_or("an edge has no target")?,
        weight: attribute(element, "weight").and_then(|text| weight(&text)),
        is_mutual: match attribute(element, "directed")
            .or_else(|| attribute(element, "type"))
            .as_deref()
        {
            Some("true" | "directed") => false,
            Some("false" | "undirected" | "mutual") => true,
            _ => is_mutual_by_default,
        },
    })
}
