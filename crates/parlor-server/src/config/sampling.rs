//! The server's sampling settings for language models.

use super::Settings;
use parlor_llm::parameters::FurtherParameters;
use parlor_model::Sampling;
use parlor_model::files::json_schema::Validator;
use parlor_world::Llm;

impl Settings {
    /// The sampling that applies unless a character or its world overrides it.
    pub fn sampling(&self) -> Sampling {
        Sampling {
            temperature: self.llm_temperature,
            top_p: self.llm_top_p,
            frequency_penalty: self.llm_frequency_penalty,
            presence_penalty: self.llm_presence_penalty,
            reply_tokens_max: self.llm_reply_tokens_max,
        }
    }

    /// The context that a talk in this world needs for its longest prompt and reply.
    pub fn configured_context(&self, world: &parlor_world::World) -> u32 {
        parlor_llm::call::configured_context(world, self.llm_context_tokens_max, self.sampling())
    }

    pub(crate) fn further_parameters(&self) -> FurtherParameters {
        FurtherParameters::new(self.llm_parameters.clone().unwrap_or_default())
    }

    /// Checks the settings against the ranges that apply in a world file.
    pub(super) fn check_sampling(&self) -> anyhow::Result<()> {
        let sizes = Llm::CONTEXT_TOKENS_MIN..=Llm::CONTEXT_TOKENS_MAX;
        anyhow::ensure!(
            self.llm_context_tokens_max
                .is_none_or(|size| sizes.contains(&size)),
            "setting 'llm_context_tokens_max': write a number from {} to {}",
            sizes.start(),
            sizes.end()
        );

        if let Some(mistake) = self.further_parameters().mistake() {
            anyhow::bail!("setting 'llm_parameters': {mistake}");
        }

        let sampling = self.sampling();
        if sampling == Sampling::default() {
            return Ok(());
        }

        // The sampling values are checked against the world file's schema, and the first violation is reported.
        let schema = Sampling::schema();
        let validator = Validator::new(&schema).map_err(|error| anyhow::anyhow!("{error}"))?;
        let values = serde_json::to_value(sampling)?;
        let violations = validator.violations(&values);
        let Some(violation) = violations.first() else {
            return Ok(());
        };

        let name = violation.pointer.trim_start_matches('/');
        let range = &schema["properties"][name];
        anyhow::bail!(
            "setting 'llm_{name}': write a number from {} to {}",
            range["minimum"],
            range["maximum"]
        )
    }
}
