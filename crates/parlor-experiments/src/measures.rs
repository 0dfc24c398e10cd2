//! The measures that a study can have, and their human-readable titles.

use crate::file::{AccountState, Measure};
use crate::plan::{Experiment, Study};
use crate::questions::{AnswerForm, Survey, SurveyQuestion};
use indexmap::IndexMap;

/// The subject name for measures of the whole crowd. No post can have this name.
pub(crate) const CROWD: &str = "(crowd)";

const POST_MEASURE_TITLES: [(&str, &str); 8] = [
    ("reached", "Number of accounts that saw"),
    ("scale", "Number of accounts that spread"),
    (
        "corrected",
        "Number of readers who also saw a correction of",
    ),
    ("likes", "Number of likes of"),
    ("replies", "Number of replies to"),
    ("depth", "Depth of the cascade of"),
    ("breadth", "Breadth of the cascade of"),
    ("virality", "Structural virality of"),
];
const OPINION_MEASURE_TITLES: [(&str, &str); 2] = [
    ("opinion_sd", "Standard deviation of opinions"),
    ("opinion", "Mean opinion"),
];
const CROWD_MEASURE_TITLES: [(&str, &str); 5] = [
    ("seen", "Number of posts shown"),
    (
        "own_group_share",
        "Share of shown posts from the reader's own group",
    ),
    ("liked", "Number of all likes"),
    ("replied", "Number of all replies"),
    ("reposted", "Number of all reposts"),
];

impl Measure {
    pub(crate) fn new(about: &str, name: &str) -> Self {
        Self {
            about: about.to_owned(),
            name: name.to_owned(),
        }
    }

    /// Whether it is one of the few measures shown in a short summary of the results.
    pub fn is_headline(&self) -> bool {
        ["reached", "scale", "opinion", "opinion_sd", "mean"].contains(&self.name.as_str())
            || self.name.starts_with("share:")
    }
}

pub(crate) fn hours(at_ms: u64) -> f64 {
    at_ms as f64 / 3_600_000.0
}

/// The subject of a question's measures at one time, such as `trust.believes@12h` (survey, question and time).
pub(crate) fn question_subject(survey: &Survey, question: &SurveyQuestion, at_ms: u64) -> String {
    format!("{}.{}@{}h", survey.name, question.name, hours(at_ms))
}

/// The name of the measure of how many chose an option.
pub(crate) fn option_share(option: &str) -> String {
    format!("share:{option}")
}

/// Each question with its subject name and its time in words, the latest time first.
pub(crate) fn questions(
    plan: &Experiment,
) -> impl Iterator<Item = (&SurveyQuestion, String, String)> {
    plan.surveys.iter().flat_map(|survey| {
        survey.questions.iter().flat_map(move |question| {
            survey.at_ms.iter().rev().map(move |at_ms| {
                let when = match at_ms {
                    0 => "at the start".to_owned(),
                    _ => format!("after {} h", (hours(*at_ms) * 100.0).round() / 100.0),
                };
                (question, question_subject(survey, question, *at_ms), when)
            })
        })
    })
}

/// Every measure with its title, starting with the likeliest to be the study's outcome. The order never depends on
/// the results.
pub(crate) fn titles(study: &Study) -> IndexMap<Measure, String> {
    let mut titles = IndexMap::new();
    let mut add = |about: &str, name: &str, title: String| {
        titles.entry(Measure::new(about, name)).or_insert(title);
    };

    for plan in study.plans() {
        for (question, about, when) in questions(plan) {
            for (name, title) in question_measure_titles(plan, question) {
                add(&about, &name, format!("{title} {when}"));
            }
        }
        for post in &plan.posts {
            for (name, title) in POST_MEASURE_TITLES {
                add(&post.name, name, format!("{title} “{}”", post.name));
            }
        }
        // The measures of opinions exist only if the experiment has opinions.
        let opinions = plan
            .behaviour
            .opinion
            .iter()
            .flat_map(|_| OPINION_MEASURE_TITLES);
        for (name, title) in opinions.chain(CROWD_MEASURE_TITLES) {
            add(CROWD, name, title.to_owned());
        }
    }
    titles
}

/// The study's outcome with its title: the measure that the file names, or else the first.
pub(crate) fn outcome(study: &Study) -> Option<(Measure, String)> {
    titles(study)
        .into_iter()
        .find(|(measure, _)| study.outcome.as_ref().is_none_or(|named| named == measure))
}

/// The name and title of each measure of a question. A free-text question has none.
fn question_measure_titles(plan: &Experiment, question: &SurveyQuestion) -> Vec<(String, String)> {
    let text = &question.text;
    let title = match (question.state, &question.form) {
        (Some((AccountState::Opinion, _)), _) => "Mean opinion of the sample".to_owned(),
        (Some((AccountState::Saw, post)), _) => {
            format!("Share who had seen “{}”", plan.posts[post].name)
        }
        (Some((AccountState::PassedOn, post)), _) => {
            format!("Share who had passed on “{}”", plan.posts[post].name)
        }
        (None, AnswerForm::Scale(least, most)) => {
            format!("Mean answer ({least} to {most}) to “{text}”")
        }
        (None, AnswerForm::Options(options)) => {
            return options
                .iter()
                .map(|option| {
                    (
                        option_share(option),
                        format!("Share who answered “{option}” to “{text}”"),
                    )
                })
                .collect();
        }
        (None, AnswerForm::Free) => return Vec::new(),
    };
    vec![("mean".to_owned(), title)]
}
