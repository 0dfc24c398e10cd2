//! A study's report: one self-contained HTML file with figures, charts and a description of the model. It uses no
//! scripts or other files.

mod chart;
mod conditions;
mod markup;
mod methods;
mod missing;
mod model_use;
mod network;
mod odd;
mod results;

pub use missing::{IN_DOUBT, caveat, unusable_replies};
pub use model_use::{ConditionModelUse, DEFAULT_EFFORT, PromptCuts, ReplyOrigin, efforts_in_words};
pub use odd::ModelDescription;

use crate::comparison::Comparison;
use crate::outcome::FinishedRun;
use crate::plan::Study;
use markup::{grid, section};
use quick_xml::escape::escape;
use results::StudyResults;

/// Maximum number of cascades drawn.
const CASCADES_MAX: usize = 12;
const STYLE: &str = include_str!("report.css");
const NO_FINDING: &str = "<p class=\"finding\">No run gave a value for the main measure.</p>";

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
            let reposted_posts = (0..run.outcome.posts.len())
                .filter(|post| run.outcome.posts[*post].cascade.scale() > 1);
            let free_slots = CASCADES_MAX - self.cascades.len();
            self.cascades.extend(
                reposted_posts
                    .take(free_slots)
                    .map(|post| network::cascade(run, post)),
            );
        }
    }

    /// Renders the page. It opens with the finding, and the `warnings` about it.
    pub fn html(
        &self,
        study: &Study,
        comparison: &Comparison,
        description: &ModelDescription,
        uses: &[ConditionModelUse],
        warnings: &[String],
    ) -> String {
        let name = study.name.as_str();
        let question = escape(if study.about.is_empty() {
            name
        } else {
            &study.about
        });
        let results = StudyResults::new(study, comparison);
        let prompts = model_use::cut_tables(study, uses);
        let replies = missing::reply_tables(study, comparison);
        let methods = format!(
            "<p class=\"soft\">Click the paragraph to select it.</p><p class=\"methods panel\">{}</p>\n\
             <details><summary>The whole model, by the ODD protocol</summary>{}</details>",
            escape(methods::paragraph(study, comparison, uses)),
            description.html()
        );

        [
            format!(
                "<!doctype html>\n<html lang=\"en\"><head><meta charset=\"utf-8\">\
                 <meta name=\"viewport\" content=\"width=device-width,initial-scale=1\">\
                 <title>{name}</title><style>{STYLE}</style></head><body><main>\n\
                 <p class=\"brand\">Parlor experiment · {name}</p><h1>{question}</h1>\n"
            ),
            results.finding().unwrap_or_else(|| NO_FINDING.to_owned()),
            warnings
                .iter()
                .map(|warning| {
                    format!(
                        "<p class=\"warning\"><b>Note:</b> {}.</p>\n",
                        escape(warning)
                    )
                })
                .collect(),
            section("Results", &results.means()),
            section("Who answered", &results.turnout()),
            section(
                "Prompts and replies",
                &grid(prompts.into_iter().chain(replies)),
            ),
            section("Differences between conditions", &results.differences()),
            section("Over time", &results.over_time()),
            section("Methods", &methods),
            section(
                "Networks",
                &grid(self.network.iter().chain(&self.cascades).cloned()),
            ),
            "</main></body></html>\n".to_owned(),
        ]
        .concat()
    }
}
