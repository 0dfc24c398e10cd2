//! What is known, without a call, about the settings that a model is sent.

use parlor_experiments::Study;
use parlor_experiments::report::{ConditionModelUse, ReplyOrigin};
use parlor_llm::{Provider, is_known_to_ignore_temperature};

/// The temperature that a model, named with its provider, is sent in place of the `wanted` one.
pub(super) fn temperature_sent(model: &str, wanted: Option<f64>) -> Option<f64> {
    let name = model.split(':').next();
    Provider::ALL
        .into_iter()
        .find(|provider| Some(provider.as_str()) == name)
        .map_or(wanted, |provider| provider.temperature_for(wanted))
}

/// The model of a condition.
pub(crate) struct ForeseenModel {
    /// Empty if the model is unknown.
    pub(super) name: String,
    pub(super) ignores_temperature: bool,
}

impl ForeseenModel {
    /// What the model's name tells, without asking its provider.
    pub(crate) fn named(name: String) -> Self {
        Self {
            ignores_temperature: is_known_to_ignore_temperature(&name),
            name,
        }
    }
}

/// Warns of settings that will not be applied as the file has them. `models` has an entry for each condition.
pub(crate) fn foreseen_warnings(
    study: &Study,
    models: impl Iterator<Item = ForeseenModel>,
) -> Vec<String> {
    let foreseen = study.plans().zip(models).map(|(plan, model)| {
        let origin = plan.asks_model().then(|| ReplyOrigin {
            temperature: temperature_sent(&model.name, plan.thinking.temperature),
            temperature_ignored: model.ignores_temperature,
            model: model.name,
            ..ReplyOrigin::default()
        });
        ConditionModelUse {
            origins: Vec::from_iter(origin),
            ..ConditionModelUse::default()
        }
    });
    ConditionModelUse::warnings(study, &Vec::from_iter(foreseen))
}
