//! What the comments above a table declare, as SNAP, KONECT, networkx and Matrix Market write it.

#[derive(Debug, Default)]
pub(super) struct Declared {
    pub(super) is_undirected: bool,
    /// The two columns number different things, such as people and events.
    pub(super) is_bipartite: bool,
    /// networkx writes the time above its adjacency lists, and above no other table.
    pub(super) is_adjacency_list: bool,
    /// The number of rows that a Matrix Market file declares. Its first row holds the size, not a tie.
    pub(super) size: Option<u32>,
}

impl Declared {
    /// Reads the comments at the top of `text`. Fails for a Matrix Market file in the 'array' form.
    pub(super) fn parse_comments(text: &str) -> Result<Self, String> {
        let mut lines = text
            .lines()
            .map(str::trim)
            .filter(|line| !line.is_empty())
            .peekable();
        let mut comments = String::new();
        while let Some(line) = lines.next_if(|line| line.starts_with(['#', '%'])) {
            comments += &line.to_lowercase();
        }

        let words: Vec<&str> = comments
            .split(|c: char| !c.is_alphanumeric())
            .filter(|word| !word.is_empty())
            .collect();

        let mut declared = Self {
            is_adjacency_list: comments.contains("# gmt "),
            ..Self::default()
        };
        match words.first().copied() {
            Some("matrixmarket") => {
                let banner = &words[..words.len().min(5)];
                if banner.contains(&"array") {
                    return Err("Matrix Market's 'array' form is not read: save it as a sparse matrix, or as CSV".to_owned());
                }
                let mut sizes = lines
                    .next()
                    .unwrap_or_default()
                    .split_whitespace()
                    .map(|size| size.parse().ok());
                declared.size = sizes.next().flatten();
                // A matrix with different numbers of rows and columns can't be about one set of accounts.
                declared.is_bipartite = declared.size != sizes.next().flatten();
                declared.is_undirected = ["symmetric", "skew", "hermitian"]
                    .iter()
                    .any(|word| banner.contains(word));
            }
            Some("bip") => declared.is_bipartite = true,
            Some("sym" | "symmetric") => declared.is_undirected = true,
            _ => declared.is_undirected = declares_undirected(&words),
        }
        Ok(declared)
    }
}

/// Whether the words of the comments call the network undirected. The first word of direction decides, unless it is
/// negated, as in "directed: false".
fn declares_undirected(words: &[&str]) -> bool {
    let mut from_direction = words
        .iter()
        .copied()
        .skip_while(|word| !matches!(*word, "directed" | "undirected"));
    let Some(direction) = from_direction.next() else {
        return false;
    };
    let is_negated = matches!(from_direction.next(), Some("false" | "no"));
    (direction == "undirected") != is_negated
}
