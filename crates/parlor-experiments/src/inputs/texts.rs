//! Reads the texts that an experiment's accounts may post: one in each line, or a table with a column `text`.

use crate::inputs::network::csv_reader;
use crate::inputs::profiles::number_in;
use std::sync::Arc;

#[derive(Debug, Clone, PartialEq)]
pub struct StockText {
    pub text: Arc<str>,
    /// A text without a topic fits any topic.
    pub topic: Option<String>,
    /// The opinion that it expresses, -1 to 1.
    pub stance: Option<f64>,
}

/// Reads the texts from the contents of a file.
///
/// # Errors
/// Says what is wrong, and on which line.
pub fn read_texts(file: &str) -> Result<Vec<StockText>, String> {
    let starts_with_json_object = file
        .trim_start_matches(['[', ' ', '\r', '\n'])
        .starts_with(['{']);
    if starts_with_json_object || serde_json::from_str::<Vec<String>>(file).is_ok() {
        return Err(
            "JSON is not read: write a text in each line, or a table with a column 'text'"
                .to_owned(),
        );
    }

    let mut texts = match b",;\t"
        .iter()
        .find_map(|separator| from_table(file, *separator))
    {
        Some(texts) => texts?,
        None => file
            .split(['\n', '\r'])
            .map(|line| StockText {
                text: line.trim().into(),
                topic: None,
                stance: None,
            })
            .collect(),
    };

    texts.retain(|entry| !entry.text.is_empty());
    if texts.is_empty() {
        return Err("it has no texts: write one in each line".to_owned());
    }
    Ok(texts)
}

/// `None` if there is no heading `text` with this separator.
fn from_table(file: &str, separator: u8) -> Option<Result<Vec<StockText>, String>> {
    let mut rows = csv_reader(file, separator)
        .into_records()
        .map_while(Result::ok);
    let headings = rows.next()?;
    let [text_column, topic_column, stance_column] = ["text", "topic", "stance"].map(|name| {
        headings
            .iter()
            .position(|heading| heading.trim().eq_ignore_ascii_case(name))
    });
    // Without this heading, the file is no table of texts.
    text_column?;

    let texts = rows.map(|row| {
        let line = row.position().map_or(0, csv::Position::line);
        if row.iter().skip(headings.len()).any(|cell| !cell.is_empty()) {
            return Err(format!(
                "line {line} has more cells than headings: put quotes around its text"
            ));
        }
        Ok(StockText {
            text: trimmed_cell(&row, text_column).into(),
            topic: Some(trimmed_cell(&row, topic_column).to_owned())
                .filter(|topic| !topic.is_empty()),
            stance: number_in(trimmed_cell(&row, stance_column), "stance", -1.0..=1.0)
                .map_err(|(message, help)| format!("in line {line}, {message}: {help}"))?,
        })
    });
    Some(texts.collect())
}

fn trimmed_cell(row: &csv::StringRecord, column: Option<usize>) -> &str {
    column
        .and_then(|column| row.get(column))
        .unwrap_or_default()
        .trim()
}
