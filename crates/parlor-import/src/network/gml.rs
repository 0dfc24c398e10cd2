//! GML: `graph [ node [ id 1 label "Ann" ] edge [ source 1 target 2 ] ]`.

use super::{Edge, GraphBuilder, Nodes, starts_with_word, unescaped};

const DEPTH_MAX: usize = 64;

/// True if the text starts like GML: `graph [`, possibly after comments and a creator line.
pub(super) fn is_gml(text: &str) -> bool {
    let lines = text.split(['\n', '\r']).map(str::trim);
    let mut lines = lines.filter(|line| !line.is_empty() && !line.starts_with('#'));
    let first = lines
        .find(|line| !starts_with_word(line, "creator ") && !starts_with_word(line, "version "));
    let Some(first) = first.filter(|first| starts_with_word(first, "graph")) else {
        return false;
    };
    let rest = first["graph".len()..].trim_start();
    rest.starts_with('[')
        || rest.is_empty() && lines.next().is_some_and(|line| line.starts_with('['))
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
}

pub(super) fn read(text: &str, graph: &mut GraphBuilder) -> Result<(), String> {
    let mut tokens = GmlLexer { rest: text };
    let (mut nodes, mut edges) = (Nodes::default(), Vec::new());
    // The keys of the lists that are open.
    let mut open: Vec<&str> = Vec::new();
    let mut item = GmlItem::default();
    let mut is_directed = false;
    while let Some(token) = tokens.next() {
        let key = match token {
            GmlToken::Close => {
                match open.pop() {
                    Some("node") if open.len() == 1 => {
                        let id = item.id.take().ok_or("a node has no id")?;
                        nodes.add(&id, item.label.take());
                    }
                    Some("edge") if open.len() == 1 => {
                        let ends = item.source.take().zip(item.target.take());
                        edges.push(ends.ok_or("an edge has no source or no target")?);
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
        let value = match tokens.next() {
            Some(GmlToken::Open) if open.len() < DEPTH_MAX => {
                if open.len() == 1 {
                    item = GmlItem::default();
                }
                open.push(key);
                continue;
            }
            Some(GmlToken::Word(value)) => value.to_owned(),
            Some(GmlToken::Text(value)) => unescaped(value),
            _ => return Err(format!("the key '{key}' has no value")),
        };
        match (open.as_slice(), key) {
            (["graph"], "directed") => is_directed = value == "1",
            ([_, _], "id") => item.id = Some(value),
            ([_, _], "label" | "name") => item.label = Some(value),
            ([_, _], "source") => item.source = Some(value),
            ([_, _], "target") => item.target = Some(value),
            _ => {}
        }
    }
    if !open.is_empty() {
        return Err("it ends in the middle of a list".to_owned());
    }
    let edges = edges.into_iter().map(|(source, target)| Edge {
        source,
        target,
        is_mutual: !is_directed,
    });
    nodes.connect(edges, graph)
}

struct GmlLexer<'a> {
    rest: &'a str,
}

impl<'a> GmlLexer<'a> {
    fn next(&mut self) -> Option<GmlToken<'a>> {
        loop {
            self.rest = self.rest.trim_start();
            if !self.rest.starts_with('#') {
                break;
            }
            let end = self.rest.find(['\n', '\r']).unwrap_or(self.rest.len());
            self.rest = &self.rest[end..];
        }
        let first = self.rest.chars().next()?;
        let (token, rest) = match first {
            '[' => (GmlToken::Open, &self.rest[1..]),
            ']' => (GmlToken::Close, &self.rest[1..]),
            '"' => {
                let inside = &self.rest[1..];
                let (text, rest) = inside.split_once('"').unwrap_or((inside, ""));
                (GmlToken::Text(text), rest)
            }
            _ => {
                let is_end = |c: char| c.is_whitespace() || c == '[' || c == ']';
                let end = self.rest.find(is_end).unwrap_or(self.rest.len());
                (GmlToken::Word(&self.rest[..end]), &self.rest[end..])
            }
        };
        self.rest = rest;
        Some(token)
    }
}
