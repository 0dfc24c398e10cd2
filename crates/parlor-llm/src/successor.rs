//! The default model, and its replacement once the provider retires it. An installed program may outlive its default
//! model.

use super::model::{
    Completion, Model, ModelError, ModelFault, ModelHabits, ModelPrice, ModelRequest, ReplySink,
    reborrowed,
};

use async_trait::async_trait;
use tokio::sync::OnceCell;

use super::client::Client;
use super::listing::{FLASH_ALIASES, gemini_version};
use super::spec::NamedModel;

/// Used when a Gemini key is set and no model is named: stable, fast, and cheap enough for chat.
pub const DEFAULT_MODEL: &str = "gemini:gemini-3.5-flash-lite";

/// The previous default, a name that Google never released. Files copied from our manual still use it.
const OLD_DEFAULT_MODEL: &str = "gemini:gemini-3-flash";

/// A model that is replaced by the newest of its kind when the provider says that it does not exist.
pub(super) struct ModelWithSuccessor {
    first: Client,
    /// Set once the model list has been read. Holds `None` if no listed model is suitable.
    successor: OnceCell<Option<Client>>,
}

impl ModelWithSuccessor {
    /// True for a model that Parlor picks by default, at any address.
    pub(super) fn is_for(model: &NamedModel) -> bool {
        [DEFAULT_MODEL, OLD_DEFAULT_MODEL].contains(&model.name().as_str())
    }

    pub(super) fn new(first: Client) -> Self {
        let successor = OnceCell::new();
        Self { first, successor }
    }

    fn current(&self) -> &Client {
        self.successor
            .get()
            .and_then(Option::as_ref)
            .unwrap_or(&self.first)
    }

    /// The successor, looked up once. If the list can't be fetched, the next call tries again.
    async fn successor(&self) -> Option<&Client> {
        let result = self
            .successor
            .get_or_try_init(|| self.find_successor())
            .await;
        if let Err(error) = &result {
            tracing::warn!(
                model = self.first.name(),
                error,
                "the default model was retired, and the provider's list of models can't be read"
            );
        }
        result.ok()?.as_ref()
    }

    /// Looks for the newest Flash model in the provider's list, logs the result, and returns a client for it, if any.
    async fn find_successor(&self) -> Result<Option<Client>, String> {
        let listed = self
            .first
            .listed_models()
            .await
            .map_err(|error| error.message)?;
        let retired = &self.first.transport.model;
        let successor = newest_flash_model(&listed, retired.model())
            .and_then(|name| retired.with_model_name(name))
            .map(|named| self.first.sibling(&named))
            .transpose()
            .map_err(|error| error.to_string())?;

        match &successor {
            Some(model) => tracing::warn!(
                model = self.first.name(),
                successor = model.name(),
                "the default model was retired; a newer one speaks in its place (--llm names another)"
            ),
            None => tracing::warn!(
                model = self.first.name(),
                "the default model was retired, and the provider lists none like it: name one with --llm"
            ),
        }
        Ok(successor)
    }
}

#[async_trait]
impl Model for ModelWithSuccessor {
    fn name(&self) -> &str {
        self.current().name()
    }

    fn attempts_max(&self) -> u32 {
        self.current().attempts_max()
    }

    fn habits(&self) -> ModelHabits {
        self.current().habits()
    }

    async fn context_tokens(&self) -> Option<u32> {
        self.current().context_tokens().await
    }

    async fn ignores_temperature(&self) -> bool {
        self.current().ignores_temperature().await
    }

    async fn price(&self) -> Option<ModelPrice> {
        self.current().price().await
    }

    async fn complete(
        &self,
        request: &ModelRequest,
        mut sink: Option<&mut dyn ReplySink>,
    ) -> Result<Completion, ModelError> {
        let current = self.current();
        let result = current.complete(request, reborrowed(&mut sink)).await;

        let is_model_gone = result
            .as_ref()
            .is_err_and(|error| error.kind == ModelFault::UnknownModel);
        let is_first_model = std::ptr::eq(current, &self.first);
        if !is_model_gone || !is_first_model {
            return result;
        }
        match self.successor().await {
            Some(successor) => successor.complete(request, sink).await,
            None => result,
        }
    }
}

/// The newest stable "flash" model other than `retired`, or else one of Google's aliases for it. On a tie the cheaper
/// one wins. Google names stable models by version and kind only; previews and image or voice models have longer names.
fn newest_flash_model<'l>(listed: &'l [String], retired: &str) -> Option<&'l str> {
    let names: Vec<&str> = listed
        .iter()
        .map(String::as_str)
        .filter(|name| *name != retired)
        .collect();
    names
        .iter()
        .filter_map(|name| Some((version_of(name)?, *name)))
        .max()
        .map(|(_, name)| name)
        .or_else(|| FLASH_ALIASES.into_iter().find(|name| names.contains(name)))
}

/// The fields are in the order in which they are compared.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct FlashVersion {
    major: u32,
    minor: u32,
    /// True for the cheaper kind.
    is_lite: bool,
}

/// Returns `None` unless the name is that of a stable "flash" model.
fn version_of(name: &str) -> Option<FlashVersion> {
    let ((major, minor), kind) = gemini_version(name)?;
    let is_lite = match kind {
        "flash" => false,
        "flash-lite" => true,
        _ => return None,
    };
    Some(FlashVersion {
        major,
        minor,
        is_lite,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{ModelSpec, Provider};

    fn chosen(names: &[&str]) -> Option<String> {
        let listed: Vec<_> = names.iter().map(|name| (*name).to_owned()).collect();
        newest_flash_model(&listed, "gemini-3.5-flash-lite").map(str::to_owned)
    }

    #[test]
    fn the_default_model_is_a_valid_spec() {
        let spec: ModelSpec = DEFAULT_MODEL.parse().unwrap();
        assert_eq!(spec.named().unwrap().provider(), Provider::Gemini);
    }

    #[test]
    fn the_newest_stable_flash_model_is_the_successor() {
        let of_today = [
            "gemini-2.5-flash",
            "gemini-3.5-flash-lite",
            "gemini-3.10-flash",
            "gemini-3.8-flash",
            "gemini-3.8-flash-lite",
            "gemini-4-flash-preview",
            "gemini-4.1-flash-image",
            "gemini-5-pro",
            "gemini-flash-latest",
            "text-embedding-004",
        ];
        assert_eq!(chosen(&of_today).as_deref(), Some("gemini-3.10-flash"));
        assert_eq!(
            chosen(&["gemini-4-flash", "gemini-4-flash-lite"]).as_deref(),
            Some("gemini-4-flash-lite")
        );
        assert_eq!(
            chosen(&["gemini-6-neon", "gemini-flash-latest"]).as_deref(),
            Some("gemini-flash-latest")
        );
        assert_eq!(chosen(&["gemini-3.5-flash-lite", "gemini-6-neon"]), None);
    }
}
