//! Translates between positions in a world file's text and the JSON pointers by which forms address its values.

use parlor_check::LocatedFile;
use parlor_model::files::file_problem::FileProblem;
use parlor_model::files::json_schema::escape;
use parlor_services::world_editor::WorldFinding;
use serde_json::{Value, json};
use toml::de::{DeTable, DeValue};

/// A problem that the caller has found, at the value that `pointer` names.
pub struct PointedProblem {
    pub pointer: String,
    pub message: String,
    pub help: Option<String>,
}

/// The tables of a text as JSON; `None` if it is not valid TOML.
pub fn document_of(text: &str) -> Option<Value> {
    let file = LocatedFile::read(text, &json!({}));
    file.is_good().then(|| file.into_json())
}

/// As much of a text's tables as can be read.
pub fn readable_part(text: &str) -> Value {
    LocatedFile::read(text, &json!({})).into_json()
}

/// Gives problems their lines and columns in `text`, which is valid TOML.
pub fn locate(text: &str, file: &str, problems: Vec<PointedProblem>) -> Vec<FileProblem> {
    if problems.is_empty() {
        return Vec::new();
    }
    let mut located = LocatedFile::read(text, &json!({}));
    for problem in problems {
        located.blame(&problem.pointer, problem.message, problem.help);
    }
    located.into_problems(file).0
}

/// Adds to each problem the pointer of the innermost value or table that begins at its position. The pointer is empty
/// if there is none, as for a mistake of syntax.
pub fn with_pointers(text: &str, problems: Vec<FileProblem>) -> Vec<WorldFinding> {
    if problems.is_empty() {
        return Vec::new();
    }
    let root = DeTable::parse(text)
        .ok()
        .map(|table| DeValue::Table(table.into_inner()));

    let line_starts: Vec<usize> = std::iter::once(0)
        .chain(text.match_indices('\n').map(|(index, _)| index + 1))
        .collect();
    problems
        .into_iter()
        .map(|problem| {
            let pointer = offset_of(&problem, text, &line_starts)
                .and_then(|offset| pointer_at(root.as_ref()?, offset))
                .unwrap_or_default();
            WorldFinding { pointer, problem }
        })
        .collect()
}

/// The byte offset of a problem, whose line and column count from 1.
fn offset_of(problem: &FileProblem, text: &str, line_starts: &[usize]) -> Option<usize> {
    let start = *line_starts.get(problem.line.checked_sub(1)?)?;
    let (within, _) = text[start..]
        .char_indices()
        .nth(problem.column.checked_sub(1)?)?;
    Some(start + within)
}

/// The pointer, relative to `node`, of the innermost key or value that begins at `offset`. The parser has limited the depth.
fn pointer_at(node: &DeValue<'_>, offset: usize) -> Option<String> {
    match node {
        DeValue::Table(table) => table.iter().find_map(|(key, value)| {
            let rest = pointer_in_entry(
                value.get_ref(),
                &[key.span().start, value.span().start],
                offset,
            )?;
            Some(format!("/{}{rest}", escape(key.get_ref())))
        }),
        DeValue::Array(list) => list.iter().enumerate().find_map(|(index, value)| {
            let rest = pointer_in_entry(value.get_ref(), &[value.span().start], offset)?;
            Some(format!("/{index}{rest}"))
        }),
        _ => None,
    }
}

/// As [`pointer_at`], but the pointer is empty if `offset` is only one of the entry's own `starts`.
fn pointer_in_entry(value: &DeValue<'_>, starts: &[usize], offset: usize) -> Option<String> {
    pointer_at(value, offset).or_else(|| starts.contains(&offset).then(String::new))
}

/// The values that `pattern` matches, each with its pointer. A `*` in it stands for every key or entry.
pub(crate) fn matching<'a>(document: &'a Value, pattern: &str) -> Vec<(String, &'a Value)> {
    let mut matches = vec![(String::new(), document)];
    for segment in pattern.split('/').skip(1) {
        let mut children = Vec::new();
        for (pointer, value) in matches {
            match value {
                Value::Object(table) => {
                    let entries = table
                        .iter()
                        .filter(|(key, _)| segment == "*" || *key == segment);
                    children.extend(
                        entries.map(|(key, value)| (format!("{pointer}/{}", escape(key)), value)),
                    );
                }
                Value::Array(list) if segment == "*" => {
                    let entries = list.iter().enumerate();
                    children.extend(
                        entries.map(|(index, value)| (format!("{pointer}/{index}"), value)),
                    );
                }
                _ => {}
            }
        }
        matches = children;
    }
    matches
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_problem_points_at_its_value_or_its_table() {
        let text = "[world]\nname = \"w\"\ntitle = \"Café\"\npase = \"1s\"\n\n[[characters]]\nname = \"Zoë\"\n\
                    friends = [\"Zoë\", \"Nobody\"]\n\n[[characters]]\npersona = \"No name.\"\n\n[[characters]]\nname = \"Bo\"\n\
                    traits = { openness = 7 }\n";
        let pointers =
            |text: &str| {
                let problems = parlor_check::load(text, "w.toml", &crate::vocabulary(), &|_| {
                    Err(String::new())
                });
                let findings = with_pointers(text, problems.unwrap_err().0).into_iter();
                Vec::from_iter(findings.map(|finding| finding.pointer))
            };

        assert_eq!(
            pointers(text),
            [
                "/world/pase",
                "/characters/1",
                "/characters/2/traits/openness"
            ]
        );
        let named = text.replace("persona", "name");
        assert!(pointers(&named).contains(&"/characters/0/friends/1".to_owned()));
        assert_eq!(pointers("[world]\nname = \"w\n"), [""]);
    }
}
