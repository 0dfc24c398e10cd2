//! A study's report: one self-contained HTML file with figures, charts and a description of the model. It uses no
//! scripts or other files.

mod chart;
mod network;
mod odd;

pub use odd::ModelDescription;

use crate::comparison::{CROWD, Comparison, Measure, PairedDifference};
use crate::outcome::FinishedRun;
use crate::plan::Study;
use indexmap::IndexMap;
use quick_xml::escape::escape;

/// Maximum number of time charts.
const CURVES_MAX: usize = 24;
/// Maximum number of cascades drawn.
const CASCADES_MAX: usize = 12;
/// Maximum number of rows in a table.
const ROWS_MAX: usize = 400;
/// Colours that are distinguishable with any kind of colour vision (Okabe and Ito).
const COLOURS: [&str; 8] = [
    "#0072b2", "#d55e00", "#009e73", "#cc79a7", "#e69f00", "#56b4e9", "#000000", "#999999",
];

const STYLE: &str = "body{font:16px/1.5 system-ui,sans-serif;color:#1a1a1a;background:#fff;max-width:66rem;margin:2rem auto;padding:0 1rem}\
p,li{max-width:48rem}h2{margin-top:2.5rem}.wide{overflow-x:auto;margin:1rem 0}table{border-collapse:collapse;font-size:14px;font-variant-numeric:tabular-nums}\
caption{text-align:left;font-weight:600}th,td{padding:.25rem .6rem;border-bottom:1px solid #ddd;text-align:right;white-space:pre}\
th:first-child,td:first-child{text-align:left}.figures{display:flex;flex-wrap:wrap;gap:1.5rem}figure{margin:0;width:min(31rem,100%)}\
figcaption{font-size:14px;color:#444}svg{width:100%;height:auto}svg text{font:12px system-ui,sans-serif;fill:#333}\
.key{display:inline-block;margin-right:1rem}.key i{display:inline-block;width:.8em;height:.8em;margin-right:.3em}\
.warning{border-left:4px solid #d55e00;padding-left:.8rem}";

/// Collects the pictures of individual runs, and writes the page.
#[derive(Debug, Default)]
pub struct StudyReport {
    network: Option<String>,
    cascades: Vec<String>,
}

impl StudyReport {
    /// Draws the network of the first run, and the cascades of each condition's first repetition.
    pub fn add(&mut self, run: &FinishedRun<'_>) {
        self.network.get_or_insert_with(|| network::follows(run));
        if run.repeat == 0 {
            let posted = (0..run.outcome.posts.len())
                .filter(|post| run.outcome.posts[*post].cascade.scale() > 1);
            let room = CASCADES_MAX - self.cascades.len();
            self.cascades
                .extend(posted.take(room).map(|post| network::cascade(run, post)));
        }
    }

    /// Renders the page, with `warnings` at the top.
    pub fn html(
        &self,
        study: &Study,
        comparison: &Comparison,
        description: &ModelDescription,
        warnings: &[String],
    ) -> String {
        let name = escape(study.name.as_str());
        let warnings: String = warnings
            .iter()
            .map(|one| format!("<p class=\"warning\">{}</p>\n", escape(one)))
            .collect();
        let curves = comparison
            .curves
            .iter()
            .take(CURVES_MAX)
            .map(|(measure, curves)| chart::curves(study, measure, curves));
        let networks = self.network.iter().chain(&self.cascades).cloned();
        [
            format!(
                "<!doctype html>\n<html lang=\"en\"><head><meta charset=\"utf-8\">\
                 <meta name=\"viewport\" content=\"width=device-width,initial-scale=1\">\
                 <title>{name}</title><style>{STYLE}</style></head><body>\n<h1>{name}</h1>\n<p>{}</p>\n{warnings}\
                 <p>{} runs came to their end; the seed is {}. Figures are means over the repetitions, with 95% confidence \
                 intervals by Student's t in brackets. One repetition gives no interval.</p>\n",
                escape(&study.about),
                comparison.runs,
                study.seed
            ),
            section("Results", &means(study, comparison)),
            section("Differences between conditions", &differences(study, comparison)),
            section("Over time", &figures(curves)),
            section("Networks", &figures(networks)),
            section("The model, by the ODD protocol", &description.html()),
            "</body></html>\n".to_owned(),
        ]
        .concat()
    }
}

fn section(title: &str, body: &str) -> String {
    if body.is_empty() {
        String::new()
    } else {
        format!("<h2>{title}</h2>\n{body}\n")
    }
}

fn figures(all: impl Iterator<Item = String>) -> String {
    let all: String = all.collect();
    if all.is_empty() {
        all
    } else {
        format!("<div class=\"figures\">{all}</div>")
    }
}

/// A picture of the given size with an HTML caption. `title` is for screen readers.
fn figure(title: &str, (width, height): (f64, f64), drawing: &str, caption: &str) -> String {
    format!(
        "<figure><svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 {width} {height}\" role=\"img\" aria-label=\"{}\">\
         {drawing}</svg><figcaption>{caption}</figcaption></figure>\n",
        escape(title)
    )
}

fn colour(index: usize) -> &'static str {
    COLOURS[index % COLOURS.len()]
}

/// A legend entry for a colour.
fn key(index: usize, name: &str) -> String {
    format!(
        "<span class=\"key\"><i style=\"background:{}\"></i>{}</span>",
        colour(index),
        escape(name)
    )
}

fn condition_name(study: &Study, condition: usize) -> String {
    Some(study.label_of(condition))
        .filter(|label| !label.is_empty())
        .unwrap_or_else(|| "all runs".to_owned())
}

fn table(caption: &str, headings: &[&str], mut rows: impl Iterator<Item = Vec<String>>) -> String {
    let first = rows.by_ref().take(ROWS_MAX);
    let body: String = first.map(|cells| table_row("td", &cells)).collect();
    let more = match rows.next() {
        Some(_) => " (the first rows; the result tables have all)",
        None => "",
    };
    let (caption, head) = (escape(caption), table_row("th", headings));
    format!(
        "<div class=\"wide\"><table><caption>{caption}{more}</caption>\n{head}{body}</table></div>\n"
    )
}

fn table_row(tag: &str, cells: &[impl AsRef<str>]) -> String {
    let cells: String = cells
        .iter()
        .map(|cell| format!("<{tag}>{}</{tag}>", escape(cell.as_ref())))
        .collect();
    format!("<tr>{cells}</tr>\n")
}

/// One table per post and question, and one for the crowd, with conditions as rows and measures as columns.
fn means(study: &Study, comparison: &Comparison) -> String {
    let mut subjects: IndexMap<&str, IndexMap<usize, IndexMap<&str, String>>> = IndexMap::new();
    for (condition, measure, estimate) in comparison.means() {
        let conditions = subjects.entry(&measure.about).or_default();
        let row = conditions.entry(condition).or_default();
        row.entry("runs").or_insert_with(|| estimate.n.to_string());
        row.insert(&measure.name, estimate.in_words().replace(" [", "\n["));
    }
    subjects.sort_by_cached_key(|about, _| *about == CROWD);
    let tables = subjects.iter().map(|(about, conditions)| {
        let names: indexmap::IndexSet<&str> = conditions
            .values()
            .flat_map(|row| row.keys().copied())
            .collect();
        let mut headings = vec!["condition"];
        headings.extend(&names);
        let rows = conditions.iter().map(|(condition, row)| {
            let cells = names
                .iter()
                .map(|name| row.get(name).cloned().unwrap_or_default());
            std::iter::once(condition_name(study, *condition))
                .chain(cells)
                .collect()
        });
        table(about, &headings, rows)
    });
    tables.collect()
}

fn differences(study: &Study, comparison: &Comparison) -> String {
    let mut measures: IndexMap<&Measure, Vec<PairedDifference<'_>>> = IndexMap::new();
    for one in comparison.differences(study) {
        if one.measure.is_headline() {
            measures.entry(one.measure).or_default().push(one);
        }
    }
    if measures.is_empty() {
        return String::new();
    }
    let headings = [
        "condition",
        "against",
        "measure",
        "pairs",
        "difference",
        "p",
    ];
    let rows = measures.values().flatten().map(|one| {
        let p = match one.estimate.p() {
            Some(p) if p < 0.001 => "< 0.001".to_owned(),
            Some(p) => format!("{p:.3}"),
            None => String::new(),
        };
        vec![
            study.label_of(one.condition),
            study.label_of(one.against),
            one.measure.title(),
            one.estimate.n.to_string(),
            one.estimate.in_words(),
            p,
        ]
    });
    let charts = measures
        .iter()
        .take(CURVES_MAX)
        .map(|(measure, all)| chart::differences(study, measure, all));
    format!(
        "<p>A repetition has the same crowd under every condition, so conditions are compared repetition by repetition \
         (paired t-test, two-sided, not corrected for the number of comparisons).</p>\n{}{}",
        figures(charts),
        table("Paired differences", &headings, rows)
    )
}
