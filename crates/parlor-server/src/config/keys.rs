//! Decides which address gets which key.
//!
//! Many servers share one API, and so one variable such as `OPENAI_API_KEY`. Its key was issued by only one of them, and
//! must not reach the others. A key that is exported may be meant for another program, so it is used only if the operator
//! has chosen its provider.

use super::environment::{EXPORTED, EnvironmentValue};
use super::{AUTO, Config, connected_model};
use anyhow::Context;
use parlor_llm::{ModelSpec, NamedModel, Provider, ProviderKey, ProviderKeys};

/// A placeholder for a model's name, where only its address matters.
pub(crate) const ANY_MODEL: &str = "any";

impl Config {
    /// The keys of language models, from the environment, `.env`, or the files that they name. An address that was
    /// connected on the page gets only the key that was given with it.
    ///
    /// # Errors
    /// Fails if a key can't be read or used. The message never contains a key.
    pub fn keys(&self) -> anyhow::Result<ProviderKeys> {
        let in_use = |name: &str| self.variable_in_use(name).map(|entry| entry.value.clone());
        let mut keys = ProviderKeys::from_lookup(in_use)?;

        // The setting `llm_keys` pairs an address with the variable that holds its key.
        let lookup = |name: &str| self.env.get(name).map(|entry| entry.value.clone());
        for entry in &self.settings.llm_keys {
            let (variable, endpoint) = parse_entry(entry)?;
            let (key, origin) = ProviderKey::from_lookup(variable, lookup)?.with_context(|| {
                format!(
                    "setting 'llm_keys': the variable for {} is not set",
                    endpoint.host()
                )
            })?;
            keys = keys.with_address(endpoint, key, &origin);
        }

        if let Some(connected) = self.connected.clone() {
            keys = with_connected_key(keys, connected);
        }

        // The key in a provider's own variable is kept from all addresses but those that it is meant for.
        for provider in Provider::ALL {
            let owners = self.owners_of_key(provider, &keys);
            keys.restrict(provider, &owners);
        }
        Ok(keys)
    }

    /// A variable's value. The key of a provider that the operator has not chosen comes only from `.env`.
    pub(super) fn variable_in_use(&self, name: &str) -> Option<&EnvironmentValue> {
        let is_unchosen_key = Provider::ALL
            .into_iter()
            .any(|provider| provider.key_variable() == name && !self.has_chosen(provider));
        if is_unchosen_key {
            self.dotenv.get(name)
        } else {
            self.env.get(name)
        }
    }

    /// True if `llm` is `auto`, or if `llm` or `embeddings` names a model of this provider. A model that was connected
    /// on the page counts unless it came with a key.
    fn has_chosen(&self, provider: Provider) -> bool {
        let names_provider = |text: &str| {
            let spec = text.parse::<ModelSpec>().unwrap_or_default();
            spec.named()
                .is_some_and(|model| model.provider() == provider)
        };
        let setting = self.llm_setting();
        let is_connected = self.connected.as_ref().is_some_and(|connected| {
            connected.model.provider() == provider
                && connected.model.is_at_default_address()
                && connected.key.is_none()
        });
        is_connected
            || setting.is_some_and(|text| text == AUTO || names_provider(&text))
            || self
                .settings
                .embeddings
                .as_deref()
                .is_some_and(names_provider)
    }

    /// The variable with the provider's key, if that key is used whatever is connected on the page.
    pub(crate) fn own_key_variable(&self, provider: Provider) -> Option<String> {
        let keys = self.with_connected_model(None).keys().ok()?;
        keys.origin(provider).map(str::to_owned)
    }

    /// The variable with the provider's key, if it is exported.
    pub fn exported_key_variable(&self, provider: Provider) -> Option<&'static str> {
        let variable = provider.key_variable();
        (self.env.get(variable)?.origin == EXPORTED).then_some(variable)
    }

    /// The addresses that get the key in the provider's own variable, each represented by a model there. Only an
    /// address that has no key of its own in `keys` can be among them.
    fn owners_of_key(&self, provider: Provider, keys: &ProviderKeys) -> Vec<NamedModel> {
        let settings = &self.settings;
        let needs_key =
            |model: &NamedModel| model.provider() == provider && !keys.has_endpoint(model);
        let model_without_key = |text: &str| {
            text.parse::<ModelSpec>()
                .ok()?
                .named()
                .cloned()
                .filter(needs_key)
        };

        let at_default_address = any_model_at(provider, None);
        let embeddings = settings.embeddings.as_deref().and_then(model_without_key);

        // If the main model is one of this provider's, a single address gets the key.
        let main_model = match settings.llm_or_auto() {
            AUTO if provider == Provider::Gemini => at_default_address.clone(),
            AUTO => None,
            text => model_without_key(text),
        };
        if let Some(main_model) = main_model {
            // If the main model is local and the embeddings are at the provider's own address, the key is for the
            // embeddings: a local server rarely needs one, while the provider always does.
            let hosted_embeddings = embeddings.filter(|model| {
                main_model.is_local() && model.is_at_default_address() && !model.is_local()
            });
            return vec![hosted_embeddings.unwrap_or(main_model)];
        }

        // Otherwise the provider's default address gets it, and so does one other address that the settings name.
        let mut others: Vec<_> = settings
            .llm_endpoints
            .iter()
            .filter_map(|address| any_model_at(provider, Some(address)))
            .filter(needs_key)
            .chain(embeddings)
            .collect();
        others.retain(|model| !model.is_at_default_address());
        // With several different addresses, it is unknown which one has issued the key, so none of them gets it.
        if others.iter().any(|model| model.base() != others[0].base()) {
            others.clear();
        }
        others.extend(at_default_address);
        others
    }
}

/// Adds the key and the workspace of the model that was connected on the page. At the provider's default address, a key
/// in the provider's own variable wins.
fn with_connected_key(
    mut keys: ProviderKeys,
    connected: connected_model::ConnectedModel,
) -> ProviderKeys {
    let model = connected.model;
    if let Some(workspace) = connected.workspace {
        keys = keys.with_workspace(model.clone(), workspace);
    }

    let uses_provider_key = model.is_at_default_address() && keys.get(model.provider()).is_some();
    if uses_provider_key {
        keys
    } else {
        keys.with_endpoint(model, connected.key, connected_model::ORIGIN)
    }
}

/// Stands for all models at `address`, or at the provider's own address without one.
fn any_model_at(provider: Provider, address: Option<&str>) -> Option<NamedModel> {
    NamedModel::new(provider.as_str(), ANY_MODEL, address).ok()
}

/// Parses an entry of `llm_keys`. The error doesn't quote it, in case somebody has written the key itself there.
fn parse_entry(entry: &str) -> anyhow::Result<(&str, NamedModel)> {
    let parsed = entry.split_once('@').and_then(|(variable, address)| {
        let endpoint = NamedModel::new(Provider::OpenAi.as_str(), ANY_MODEL, Some(address)).ok()?;
        let is_name = variable
            .chars()
            .all(|c| c.is_ascii_alphanumeric() || c == '_');
        (is_name && !variable.is_empty()).then_some((variable, endpoint))
    });
    parsed.context(
        "setting 'llm_keys': write the name of a variable, '@' and an address, such as \
         \"EMBEDDINGS_KEY@https://embeddings.example.org/v1\"",
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    const ROUTER: &str = "openai:m@https://router.example/v1";
    const LOCAL: &str = "openai:m@http://127.0.0.1:9/v1";
    const OTHER: &str = "openai:m@https://other.example/v1";
    const HOME: &str = "openai:m";

    /// The keys that these settings send to `ROUTER`, `LOCAL`, `OTHER` and `HOME`, with `-` for none.
    fn sent(settings: &str) -> anyhow::Result<String> {
        let dir = tempfile::tempdir()?;
        let mut config = Config::embedded(dir.path(), &[settings.to_owned()])?;
        let variables = [("OPENAI_API_KEY", "shared"), ("OWN", "own")];
        let variables = variables.map(|(name, key)| {
            let (value, origin) = (key.to_owned(), ".env");
            (name.to_owned(), EnvironmentValue { value, origin })
        });
        config.env = variables.into();
        config.dotenv = config.env.clone();

        let keys = config.keys()?;
        let sent = [ROUTER, LOCAL, OTHER, HOME].map(|model| {
            let spec: ModelSpec = model.parse().unwrap();
            keys.of(spec.named().unwrap())
                .map_or("-", ProviderKey::expose)
        });
        Ok(sent.join(" "))
    }

    #[test]
    fn an_exported_key_is_used_only_if_a_setting_chooses_its_provider() {
        let variable = |name: &str, key: &str, origin| {
            let value = key.to_owned();
            (name.to_owned(), EnvironmentValue { value, origin })
        };
        let gemini_key = |settings: &str, in_dotenv: Option<&str>| {
            let dir = tempfile::tempdir().unwrap();
            let mut config = Config::embedded(dir.path(), &[settings.to_owned()]).unwrap();
            config.env = [variable("GEMINI_API_KEY", "exported", EXPORTED)].into();
            config.dotenv = in_dotenv
                .map(|key| variable("GEMINI_API_KEY", key, ".env"))
                .into_iter()
                .collect();
            let keys = config.keys().unwrap();
            keys.get(Provider::Gemini)
                .map(|key| key.expose().to_owned())
        };

        let other = "llm = 'ollama:m'";
        assert_eq!(gemini_key(other, None), None);
        assert_eq!(gemini_key(other, Some("own")).as_deref(), Some("own"));
        for chosen in [
            "llm = 'auto'",
            "llm = 'gemini:m'",
            "llm = 'ollama:m'\nembeddings = 'gemini:e'",
        ] {
            assert_eq!(gemini_key(chosen, None).as_deref(), Some("exported"));
        }
    }

    #[test]
    fn a_key_goes_only_to_the_address_that_it_belongs_to() {
        let listed = "llm_endpoints = ['https://other.example']";
        for (settings, expected) in [
            (
                format!("llm = '{ROUTER}'\nembeddings = '{LOCAL}'\n{listed}"),
                "shared - - -",
            ),
            (
                format!("llm = '{HOME}'\nembeddings = '{LOCAL}'"),
                "- - - shared",
            ),
            (
                format!("llm = '{LOCAL}'\nembeddings = '{HOME}'"),
                "- - - shared",
            ),
            (
                format!("llm = '{LOCAL}'\nembeddings = '{OTHER}'"),
                "- shared - -",
            ),
            (
                format!("llm = 'ollama:m'\nembeddings = '{OTHER}'"),
                "- - shared shared",
            ),
            (listed.to_owned(), "- - shared shared"),
            (format!("embeddings = '{LOCAL}'\n{listed}"), "- - - shared"),
            (
                format!(
                    "llm = '{ROUTER}'\nllm_keys = ['OWN@https://other.example', 'OWN@https://api.openai.com/v1']"
                ),
                "shared - own own",
            ),
            (
                format!("llm = '{ROUTER}'\nllm_keys = ['OWN@https://router.example/v1']"),
                "own - - shared",
            ),
        ] {
            assert_eq!(sent(&settings).unwrap(), expected, "{settings}");
        }
    }

    #[test]
    fn an_invalid_entry_of_llm_keys_is_refused_without_echoing_it() {
        for entry in [
            "sk_secret",
            "sk-secret@https://other.example",
            "sk_secret@https://other.example",
        ] {
            let error = sent(&format!("llm_keys = ['{entry}']"))
                .unwrap_err()
                .to_string();
            assert!(
                error.contains("llm_keys") && !error.contains("secret"),
                "{error}"
            );
        }
    }
}
