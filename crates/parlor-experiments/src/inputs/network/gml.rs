//! GML: `graph [ node [ id 1 label "Ann" ] edge [ source 1 target 2 ] ]`.

use super::builder::{Edge, GraphBuilder, Nodes};
use super::cells::weight;
use super::starts_with_word;
use html_escape::decode_html_entities;

const DEPTH_MAX: usize = 64;

/// True if the text starts like GML: `graph [`, possibly after comments and a creator line.
pub(super) fn is_gml(text: &str) -> bool {
    let mut lines = text
        .split(['\n', '\r'])
        .map(str::trim)
        .filter(|line| !line.is_empty() && !line.starts_with('#'));
    let first = lines
        .find(|line| !starts_with_word(line, "creator ") && !starts_with_word(line, "version "));
    let Some(first) = first.filter(|first| starts_with_word(first, "graph")) else {
        return false;
    };
    let rest = first["graph".len()..].trim_start();
    rest.starts_with('[')
        || (rest.is_empty() && lines.next().is_some_and(|line| line.starts_with('[')))
}

#[derive(Debug, Clone, PartialEq, Eq)]
enum GmlToken<'a> {
    Open,
    Close,
    /// A key or a number.
    Word(&'a str),
    Text(&'a str),
}

/// A node or an edge that is being read.
#[derive(Default)]
struct GmlItem {
    id: Option<String>,
    label: Option<String>,
    source: Option<String>,
    target: Option<String>,
    weight: Option<f64>,
}

/// Adds the nodes and edges of a GML text to `graph`. The text is a sequence of keys, each followed by a value or by a
/// list in brackets. Unknown keys are ignored.
pub(super) fn read(mut text: &str, graph: &mut GraphBuilder) -> Result<(), String> {
    let mut nodes = Nodes::default();
    let mut edges = Vec::new();
    // The keys of the lists that are open.
    let mut open_lists: Vec<&str> = Vec::new();
    let mut item = GmlItem::default();
    let mut is_directed = false;

    while let Some(token) = next_token(&mut text) {
        // Read a key, or else the `]` that ends a list and so completes a node or an edge.
        let key = match token {
            GmlToken::Close => {
                match open_lists.pop() {
                    Some("node") if open_lists.len() == 1 => {
                        let id = item.id.take().ok_or("a node has no id")?;
                        nodes.add(&id, item.label.take());
                    }
                    Some("edge") if open_lists.len() == 1 => {
                        edges.push((item.take_ends()?, item.weight));
                    }
                    None => return Err("a ']' closes nothing".to_owned()),
                    Some(_) => {}
                }
                continue;
            }
            GmlToken::Word(key) => key,
            GmlToken::Open | GmlToken::Text(_) => {
                return Err("this is not GML: a value has no key".to_owned());
            }
        };

        // Read the key's value, or else the `[` that begins its list.
        let value = match next_token(&mut text) {
            Some(GmlToken::Open) if open_lists.len() < DEPTH_MAX => {
                if open_lists.len() == 1 {
                    item = GmlItem::default();
                }
                open_lists.push(key);
                continue;
            }
            Some(GmlToken::Word(value)) => value.to_owned(),
            Some(GmlToken::Text(value)) => decode_html_entities(value).into_owned(),
            _ => return Err(format!("the key '{key}' has no value")),
        };

        match (open_lists.as_slice(), key) {
            (["graph"], "directed") => is_directed = value == "1",
            // Two open lists are the graph and one of its nodes or edges.
            ([_, _], _) => item.set(key, value),
            _ => {}
        }
    }

    if !open_lists.is_empty() {
        return Err("it ends in the middle of a list".to_owned());
    }
    let edges = edges.into_iter().map(|((source, target), weight)| Edge {
        weight,
        source,
        target,
        is_mutual: !is_directed,
    });
    nodes.connect(edges, graph)
}

impl GmlItem {
    /// Stores the value of one of a node's or an edge's keys. Other keys are ignored.
    fn set(&mut self, key: &str, value: String) {
        match key {
            "id" => self.id = Some(value),
            "label" | "name" => self.label = Some(value),
            "source" => self.source = Some(value),
            "target" => self.target = Some(value),
            "weight" => self.weight = weight(&value),
            "value" => self.weight = self.weight.or(weight(&value)),
            _ => {}
        }
    }

    /// Takes the ids of an edge's source and target.
    fn take_ends(&mut self) -> Result<(String, String), &'static str> {
        let ends = self.source.take().zip(self.target.take());
        ends.ok_or("an edge has no source or no target")
    }
}

/// Takes the next token off the text.
fn next_token<'a>(text: &mut &'a str) -> Option<GmlToken<'a>> {
    let mut start = text.trim_start();
    while start.starts_with('#') {
        start = start[start.find(['\n', '\r'])?..].trim_start();
    }
    let (token, rest) = match start.chars().next()? {
        '[' => (GmlToken::Open, &start[1..]),
        ']' => (GmlToken::Close, &start[1..]),
        '"' => {
            let (inside, rest) = start[1..].split_once('"').unwrap_or((&start[1..], ""));
            (GmlToken::Text(inside), rest)
        }
        _ => {
            let end = start
                .find(|c: char| c.is_whitespace() || c == '[' || c == ']')
                .unwrap_or(start.len());
            (GmlToken::Word(&start[..end]), &start[end..])
        }
    };
    *text = rest;
    Some(token)
}
