//! What is known, without a call, about the settings that a model is sent.

use parlor_dialect::llm::Provider;
use parlor_experiments::Study;
use parlor_experiments::report::{ConditionModelUse, ReplyOrigin};

/// The temperature that a model, named with its provider, is sent in place of the `wanted` one.
pub(super) fn temperature_sent(model: &str, wanted: Option<f64>) -> Option<f64> {
    let name = model.split(':').next();
    let provider = Provider::ALL
        .into_iter()
        .find(|one| Some(one.as_str()) == name);
    provider.map_or(wanted, |provider| provider.temperature_for(wanted))
}

/// Warns of settings that will not be sent as the file has them. `models` has a name for each condition, which is
/// empty if the model is unknown.
pub(crate) fn foreseen_warnings(
    study: &Study,
    models: impl Iterator<Item = String>,
) -> Vec<String> {
    let foreseen = study.plans().zip(models).map(|(plan, model)| {
        let origin = plan.asks_model().then(|| ReplyOrigin {
            temperature: temperature_sent(&model, plan.thinking.temperature),
            model,
            ..ReplyOrigin::default()
        });
        ConditionModelUse {
            origins: Vec::from_iter(origin),
            ..ConditionModelUse::default()
        }
    });
    ConditionModelUse::warnings(study, &Vec::from_iter(foreseen))
}
