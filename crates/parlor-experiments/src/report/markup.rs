//! The pieces of the page: figures that can be saved, and tables.

use parlor_model::text::shorten;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use quick_xml::escape::escape;

/// A drawing is mostly numbers and the signs between them, which need no escapes.
const ESCAPED_IN_LINKS: &AsciiSet = &NON_ALPHANUMERIC
    .remove(b'-')
    .remove(b'.')
    .remove(b',')
    .remove(b'/')
    .remove(b'=')
    .remove(b':');
/// Maximum number of rows in a table.
const ROWS_MAX: usize = 100;
/// Colours that are distinguishable with any kind of colour vision (Okabe and Ito).
pub(super) const COLOURS: [&str; 8] = [
    "#0072b2", "#d55e00", "#009e73", "#cc79a7", "#e69f00", "#56b4e9", "#000000", "#999999",
];
/// How many characters fit across a picture.
pub(super) const LABEL_CHARS_MAX: usize = 52;

pub(super) fn colour(index: usize) -> &'static str {
    COLOURS[index % COLOURS.len()]
}

pub(super) fn section(title: &str, body: &str) -> String {
    if body.is_empty() {
        String::new()
    } else {
        format!("<h2>{title}</h2>\n{body}\n")
    }
}

pub(super) fn grid(items: impl IntoIterator<Item = String>) -> String {
    let content = String::from_iter(items);
    if content.is_empty() {
        content
    } else {
        format!("<div class=\"grid\">{content}</div>\n")
    }
}

/// A picture of the given size. `legend` names its colours, inside the picture so that it is saved with it.
pub(super) fn figure(
    title: &str,
    caption: &str,
    (width, mut height): (f64, f64),
    mut drawing: String,
    legend: &[(usize, String)],
) -> String {
    for (index, name) in legend {
        drawing += &format!(
            r#"<rect x="16" y="{height}" width="11" height="11" fill="{}"/><text x="33" y="{}">{}</text>"#,
            colour(*index),
            height + 10.0,
            escape(shorten(name, LABEL_CHARS_MAX))
        );
        height += 20.0;
    }

    let words = title
        .split(|c: char| !c.is_alphanumeric())
        .filter(|word| !word.is_empty());
    let file_name = Vec::from_iter(words.take(10)).join("-").to_lowercase();
    let title = escape(title);
    let caption = escape(caption);

    let svg = format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 {width} {height}\" role=\"img\" aria-label=\"{title}\" \
         font-family=\"Helvetica, Arial, sans-serif\" font-size=\"13\" fill=\"#14231d\">\
         <rect width=\"{width}\" height=\"{height}\" fill=\"#fff\"/>{drawing}</svg>"
    );
    format!(
        "<figure>{svg}<figcaption><b>{title}</b>: {caption}. \
         <a download=\"{file_name}.svg\" href=\"data:image/svg+xml,{}\">Save as SVG</a></figcaption></figure>\n",
        utf8_percent_encode(&svg, ESCAPED_IN_LINKS)
    )
}

/// Renders a table in which each row has a name and some figures. A row with more than three figures no longer fits a
/// phone's screen.
pub(super) fn table(
    caption: &str,
    headings: &[&str],
    mut rows: impl Iterator<Item = (String, Vec<String>)>,
) -> String {
    let mut body = String::new();
    for (name, cells) in rows.by_ref().take(ROWS_MAX) {
        body += &format!(
            "<tr><th scope=\"row\">{}</th>{}</tr>\n",
            escape(name),
            String::from_iter(cells.iter().map(|cell| figure_cell(cell)))
        );
    }
    if body.is_empty() {
        return body;
    }

    let more = if rows.next().is_some() {
        " (the first rows; the result tables have all)"
    } else {
        ""
    };
    let head: String = headings
        .iter()
        .map(|heading| format!("<th scope=\"col\">{heading}</th>"))
        .collect();
    format!(
        "<div class=\"panel\"><table><caption>{}{more}</caption>\n<thead><tr>{head}</tr></thead>\n{body}</table></div>\n",
        escape(caption)
    )
}

fn figure_cell(text: &str) -> String {
    let content = escape(text)
        .replace('[', "<span>[")
        .replace(']', "]</span>");
    format!("<td>{content}</td>")
}
