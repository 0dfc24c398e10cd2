//! What a language model was really sent under each condition, and how that differs from the experiment's file.

use super::conditions::{by_condition, condition_name};
use super::markup::table;
use crate::plan::Study;
use indexmap::{IndexMap, IndexSet};
use parlor_model::text::with_thousands_separators;
use serde::{Deserialize, Serialize};

const TEMPERATURE: &str = "thinking.temperature";
/// What a reply's origin says of an effort that was left to the provider.
pub const DEFAULT_EFFORT: &str = "default";

/// Records which model gave a reply, with what settings and when. Results from older versions record less.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct ReplyOrigin {
    /// As the user named it.
    pub model: String,
    /// As the provider reported it.
    pub version: Option<String>,
    /// The day of the call, in UTC.
    pub date: Option<String>,
    /// As it was sent; `None` for the provider's default.
    pub temperature: Option<f64>,
    /// The model is known to ignore the temperature that it was sent.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub temperature_ignored: bool,
    /// The level that was sent, or [`DEFAULT_EFFORT`].
    pub reasoning_effort: Option<String>,
    /// The limit of the reply with its reasoning, as it was sent.
    pub tokens_out_max: Option<u32>,
    /// Whether the provider was given the reply's schema to enforce.
    pub schema_sent: Option<bool>,
}

/// What had to be shortened or left out so that prompts fit their size.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
pub struct PromptCuts {
    /// All prompts, including those whose reply was stored already.
    pub prompts: usize,
    /// The prompts in which anything was shortened or left out.
    pub prompts_shortened: usize,
    pub posts_shortened: usize,
    pub posts_left_out: usize,
    /// The prompts in which the description of the account was shortened.
    pub personas_shortened: usize,
}

impl std::ops::AddAssign for PromptCuts {
    fn add_assign(&mut self, other: Self) {
        self.prompts += other.prompts;
        self.prompts_shortened += other.prompts_shortened;
        self.posts_shortened += other.posts_shortened;
        self.posts_left_out += other.posts_left_out;
        self.personas_shortened += other.personas_shortened;
    }
}

/// How a model was used under one condition. A study has one for each of its conditions, in their order.
#[derive(Debug, Clone, Default)]
pub struct ConditionModelUse {
    /// The distinct origins of the replies that were used.
    pub origins: Vec<ReplyOrigin>,
    pub cuts: PromptCuts,
}

impl ConditionModelUse {
    fn temperatures(&self) -> IndexSet<String> {
        self.origins.iter().map(temperature_in_words).collect()
    }

    /// Returns a warning for each way in which the model got something other than what the file describes.
    pub fn warnings(study: &Study, uses: &[Self]) -> Vec<String> {
        let mut warnings: Vec<_> = changed_temperatures(study, uses)
            .iter()
            .map(|change| {
                format!(
                    "{change}: remove it, write one that this model takes, or use another model"
                )
            })
            .collect();
        warnings.extend(idle_sweep(study, uses));
        warnings.extend(cuts_in_words(study, uses).map(|cuts| {
            format!("{cuts}: raise 'prompt_tokens_max' under [thinking] to show more")
        }));

        let versions: IndexSet<_> = uses
            .iter()
            .flat_map(|usage| &usage.origins)
            .filter_map(|origin| Some((&origin.model, origin.version.as_ref()?)))
            .collect();
        let models: IndexSet<_> = versions.iter().map(|(model, _)| model).collect();
        if models.len() < versions.len() {
            let several =
                "several versions of one model have answered: see 'calls' in manifest.json";
            warnings.push(several.to_owned());
        }
        warnings
    }
}

fn temperature_in_words(origin: &ReplyOrigin) -> String {
    match origin.temperature {
        Some(temperature) if !origin.temperature_ignored => format!("temperature {temperature}"),
        _ => "the provider's default temperature".to_owned(),
    }
}

/// Says which efforts of reasoning these replies were asked for; `None` if there are no replies.
pub fn efforts_in_words<'a>(origins: impl Iterator<Item = &'a ReplyOrigin>) -> Option<String> {
    let efforts: IndexSet<_> = origins
        .map(|origin| origin.reasoning_effort.as_deref().unwrap_or("not recorded"))
        .collect();
    match Vec::from_iter(efforts).as_slice() {
        [] => None,
        [DEFAULT_EFFORT] => Some("the provider's default reasoning effort".to_owned()),
        [only] => Some(format!("reasoning effort {only}")),
        [earlier @ .., last] => Some(format!(
            "reasoning efforts {} and {last}",
            earlier.join(", ")
        )),
    }
}

/// A clause for each temperature of the file that a model did not get, or ignores.
pub(super) fn changed_temperatures(study: &Study, uses: &[ConditionModelUse]) -> IndexSet<String> {
    let mut changes = IndexSet::new();
    for (condition, (plan, usage)) in study.plans().zip(uses).enumerate() {
        let Some(requested) = plan.thinking.temperature else {
            continue;
        };

        // A model may take a temperature only at some efforts. If it took this one elsewhere, the condition is named.
        let was_ever_sent = uses
            .iter()
            .flat_map(|usage| &usage.origins)
            .any(|origin| origin.temperature == Some(requested));
        let qualifier = if was_ever_sent {
            format!(" with {}", condition_name(study, condition))
        } else {
            String::new()
        };

        let origins = usage.origins.iter();
        for origin in origins
            .filter(|origin| origin.temperature != Some(requested) || origin.temperature_ignored)
        {
            let model = &origin.model;
            changes.insert(match origin.temperature {
                _ if origin.temperature_ignored => {
                    format!("the file's temperature has no effect, because {model} ignores it")
                }
                Some(sent) => {
                    format!("the file's temperature of {requested} is sent to {model} as {sent}{qualifier}")
                }
                None => format!(
                    "the file's temperature of {requested} is left out{qualifier}, because {model} refused it"
                ),
            });
        }
    }
    changes
}

/// A clause about conditions that differ only in a temperature, and yet were answered at the same one.
pub(super) fn idle_sweep(study: &Study, uses: &[ConditionModelUse]) -> Option<String> {
    let axis = study.swept.iter().position(|path| path == TEMPERATURE)?;
    let (one, other) = (0..uses.len())
        .flat_map(|other| (0..other).map(move |one| (one, other)))
        .find(|&(one, other)| {
            differ_only_in(study, [one, other], axis)
                && !uses[one].origins.is_empty()
                && uses[one].temperatures() == uses[other].temperatures()
        })?;

    let is_ignored = uses[one]
        .origins
        .iter()
        .any(|origin| origin.temperature_ignored);
    let respect = if is_ignored {
        "any setting that the model applies"
    } else {
        "what the model is sent"
    };
    Some(format!(
        "the conditions with {} and with {} don't differ in {respect}, so any difference between them is chance",
        condition_name(study, one),
        condition_name(study, other)
    ))
}

/// Whether two conditions differ in the swept setting `axis`, and in no other.
fn differ_only_in(study: &Study, conditions: [usize; 2], axis: usize) -> bool {
    let [values, others] = conditions.map(|condition| &study.conditions[condition].values);
    (0..values.len())
        .filter(|index| values[*index] != others[*index])
        .eq([axis])
}

/// A clause that counts what was shortened or left out under each condition, if anything was.
pub(super) fn cuts_in_words(study: &Study, uses: &[ConditionModelUse]) -> Option<String> {
    if uses.iter().all(|usage| usage.cuts.prompts_shortened == 0) {
        return None;
    }

    let counts = uses
        .iter()
        .enumerate()
        .filter(|(_, usage)| usage.cuts.prompts > 0)
        .map(|(condition, usage)| {
            let [shortened, all, posts, left_out, personas] = figures(usage.cuts);
            let words = format!(
                "{shortened} of {all} prompts (posts shortened: {posts}, posts left out: {left_out}, personas shortened: {personas})"
            );
            (condition, words)
        });
    Some(format!(
        "tracked posts and questions were shown whole, but other text gave way in {}",
        by_condition(study, counts)
    ))
}

fn figures(cuts: PromptCuts) -> [String; 5] {
    [
        cuts.prompts_shortened,
        cuts.prompts,
        cuts.posts_shortened,
        cuts.posts_left_out,
        cuts.personas_shortened,
    ]
    .map(with_thousands_separators)
}

/// Tables of what was shortened or left out under each condition.
pub(super) fn cut_tables(study: &Study, uses: &[ConditionModelUse]) -> [String; 2] {
    let cut_headings = [
        "Condition",
        "Posts shortened",
        "Posts left out",
        "Personas shortened",
    ];
    let prompt_headings = ["Condition", "Shortened", "All"];
    [
        table(
            "Prompts, in all runs",
            &prompt_headings,
            cut_rows(study, uses, 0..2),
        ),
        table(
            "What gave way in prompts",
            &cut_headings,
            cut_rows(study, uses, 2..5),
        ),
    ]
}

/// A row for each condition that had any prompts, with these `columns` of its [`figures`].
fn cut_rows(
    study: &Study,
    uses: &[ConditionModelUse],
    columns: std::ops::Range<usize>,
) -> impl Iterator<Item = (String, Vec<String>)> {
    uses.iter()
        .enumerate()
        .filter(|(_, usage)| usage.cuts.prompts > 0)
        .map(move |(condition, usage)| {
            let cells = figures(usage.cuts)[columns.clone()].to_vec();
            (condition_name(study, condition), cells)
        })
}

/// Names each model with the versions that it reported and the settings that it was sent; `None` if none replied.
pub(super) fn models_in_words(uses: &[ConditionModelUse]) -> Option<String> {
    let mut by_model: IndexMap<_, Vec<_>> = IndexMap::new();
    for origin in uses.iter().flat_map(|usage| &usage.origins) {
        by_model.entry(&origin.model).or_default().push(origin);
    }
    let models = by_model
        .iter()
        .map(|(model, origins)| format!("{model} ({})", settings_in_words(origins)));
    (!by_model.is_empty()).then(|| Vec::from_iter(models).join(", "))
}

/// Lists the versions, temperatures, efforts and token limits with which these replies were generated.
fn settings_in_words(origins: &[&ReplyOrigin]) -> String {
    let versions = origins.iter().filter_map(|origin| origin.version.clone());
    let version = match join_distinct(versions) {
        none if none.is_empty() => "version not reported".to_owned(),
        versions => format!("version {versions}"),
    };
    let temperatures = origins.iter().map(|origin| temperature_in_words(origin));
    let mut parts = vec![version, join_distinct(temperatures)];
    parts.extend(efforts_in_words(origins.iter().copied()));

    let limits = origins.iter().filter_map(|origin| origin.tokens_out_max);
    parts.push(match limits.clone().min().zip(limits.max()) {
        Some((lowest, highest)) if lowest == highest => {
            format!("a limit of {highest} tokens a reply, with any reasoning")
        }
        Some((lowest, highest)) => {
            format!("limits of {lowest} to {highest} tokens a reply, with any reasoning")
        }
        None => "limit of a reply not recorded".to_owned(),
    });
    let is_schema_refused = origins
        .iter()
        .any(|origin| origin.schema_sent == Some(false));
    if is_schema_refused {
        parts.push("without the reply's schema, which it refused".to_owned());
    }
    parts.join("; ")
}

fn join_distinct(texts: impl Iterator<Item = String>) -> String {
    let distinct: IndexSet<String> = texts.collect();
    Vec::from_iter(distinct).join(" and ")
}
