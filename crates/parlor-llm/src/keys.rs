//! The providers' keys: from the environment or from files, and never printed.

mod workspace;

pub(super) use workspace::WORKSPACE_HEADER;
pub use workspace::WorkspaceId;

use std::collections::BTreeMap;
use std::fmt;
use std::io::Read;

use super::spec::{NamedModel, Provider};

/// Maximum length of a key, in bytes.
const KEY_BYTES_MAX: usize = 4_096;
/// A word that has this many consecutive characters of a key counts as an echo of it.
const ECHO_CHARS_MIN: usize = 8;

/// A provider's key. It always prints as `***`.
#[derive(Clone, PartialEq, Eq)]
pub struct ProviderKey(String);

impl ProviderKey {
    /// Creates a key, if `text` can be sent in a header.
    ///
    /// # Errors
    /// Says what is wrong with the key, without including it.
    pub fn new(text: &str) -> Result<Self, &'static str> {
        let text = text.trim_end_matches(['\n', '\r']);
        if text.is_empty() {
            return Err("it is empty");
        }
        if text.len() > KEY_BYTES_MAX {
            return Err("it is longer than 4,096 bytes");
        }
        if !text.chars().all(|c| c.is_ascii_graphic()) {
            return Err(
                "it has spaces, line breaks or characters that are not allowed in a header",
            );
        }
        Ok(Self(text.to_owned()))
    }

    /// Reads the key in `variable`, or in the file that the same variable with `_FILE` names, through `lookup`. Returns
    /// it with the name of the variable that was set. Empty values count as unset.
    /// It is an error to set both variables.
    pub fn from_lookup(
        variable: &str,
        lookup: impl Fn(&str) -> Option<String>,
    ) -> Result<Option<(Self, String)>, KeyError> {
        let file_variable = format!("{variable}_FILE");
        let [key, file] = [variable, &file_variable]
            .map(|name| lookup(name).filter(|value| !value.trim().is_empty()));
        let (text, from) = match (key, file) {
            (None, None) => return Ok(None),
            (Some(_), Some(_)) => return Err(KeyError::Twice(variable.to_owned())),
            (Some(text), None) => (text, variable.to_owned()),
            (None, Some(file)) => {
                let text = read_key_file(&file).map_err(|why| KeyError::File {
                    variable: file_variable.clone(),
                    file,
                    why: why.to_string(),
                })?;
                (text, file_variable)
            }
        };
        match Self::new(&text) {
            Ok(key) => Ok(Some((key, from))),
            Err(why) => Err(KeyError::Unusable { from, why }),
        }
    }

    /// The key itself, for the header that carries it or the private file that keeps it.
    pub fn expose(&self) -> &str {
        &self.0
    }

    /// Whether `text` contains this key. A very short key never counts: it is a placeholder for a server that needs
    /// none, and occurs in many texts by chance.
    pub(crate) fn is_in(&self, text: &str) -> bool {
        self.0.len() >= ECHO_CHARS_MIN && text.contains(&self.0)
    }

    /// Replaces every word of a provider's `text` that echoes this key with `***`, whether the word has the whole key,
    /// a part of it, or the key masked in the middle.
    pub fn redact_in(&self, text: &str) -> String {
        let length = ECHO_CHARS_MIN.min(self.0.len());
        // A key is ASCII, so it can be cut anywhere.
        let pieces = (0..=self.0.len() - length).map(|start| &self.0[start..start + length]);
        let is_echo =
            |word: &str| word.contains("**") || pieces.clone().any(|piece| word.contains(piece));
        text.split_whitespace()
            .map(|word| if is_echo(word) { "***" } else { word })
            .collect::<Vec<_>>()
            .join(" ")
    }
}

impl fmt::Debug for ProviderKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("***")
    }
}

impl fmt::Display for ProviderKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("***")
    }
}

/// The API keys of a process, and the rules for which address is sent which key.
#[derive(Debug, Clone, Default)]
pub struct ProviderKeys {
    by_provider: BTreeMap<Provider, KeyEntry>,
    /// The endpoints with keys of their own. If several entries match an address, the first one is used.
    endpoints: Vec<EndpointKey>,
    /// The workspace in [`WorkspaceId::VARIABLE`].
    workspace: Option<WorkspaceId>,
    /// An endpoint that has a workspace of its own.
    endpoint_workspace: Option<(NamedModel, WorkspaceId)>,
}

/// An endpoint that gets a key of its own, or none, in place of its provider's.
#[derive(Debug, Clone)]
struct EndpointKey {
    /// A model whose address identifies the endpoint.
    model: NamedModel,
    /// The key is for every provider's API at that address.
    is_for_any_api: bool,
    key: Option<ProviderKey>,
    /// The variable or file that the key came from, for display.
    from: String,
}

/// The key that is set for a provider.
#[derive(Debug, Clone)]
struct KeyEntry {
    key: ProviderKey,
    /// The variable or file that the key came from, for display.
    from: String,
    /// The only addresses that get the key; `None` if it is not restricted.
    only_for: Option<Vec<String>>,
}

/// Why the keys can't be read. Never includes a key.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum KeyError {
    #[error("{from} holds no usable key: {why}")]
    Unusable {
        /// The variable or file.
        from: String,
        why: &'static str,
    },
    #[error("{variable} names a file that can't be read ('{file}'): {why}")]
    File {
        variable: String,
        file: String,
        why: String,
    },
    #[error("{0} and {0}_FILE are both set; set one of them")]
    Twice(String),
    #[error("{variable} holds no workspace ID: {0}", variable = WorkspaceId::VARIABLE)]
    Workspace(&'static str),
}

impl ProviderKeys {
    /// Reads each provider's [`Provider::key_variable`] and [`WorkspaceId::VARIABLE`] through `lookup`, which returns an
    /// environment variable by name.
    pub fn from_lookup(lookup: impl Fn(&str) -> Option<String>) -> Result<Self, KeyError> {
        let mut keys = Self::default();
        for provider in Provider::ALL {
            if let Some((key, from)) = ProviderKey::from_lookup(provider.key_variable(), &lookup)? {
                keys = keys.with(provider, key, &from);
            }
        }

        keys.workspace = lookup(WorkspaceId::VARIABLE)
            .filter(|text| !text.trim().is_empty())
            .as_deref()
            .map(WorkspaceId::new)
            .transpose()
            .map_err(KeyError::Workspace)?;
        Ok(keys)
    }

    #[must_use]
    pub fn with(mut self, provider: Provider, key: ProviderKey, from: &str) -> Self {
        let from = from.to_owned();
        self.by_provider.insert(
            provider,
            KeyEntry {
                key,
                from,
                only_for: None,
            },
        );
        self
    }

    /// Sends `key` only to the endpoint of `model`. The provider's key is not sent to that endpoint.
    #[must_use]
    pub fn with_endpoint(
        mut self,
        model: NamedModel,
        key: Option<ProviderKey>,
        from: &str,
    ) -> Self {
        let from = from.to_owned();
        self.endpoints.push(EndpointKey {
            model,
            is_for_any_api: false,
            key,
            from,
        });
        self
    }

    /// Sends `key` to the address of `model`, through whichever API it is called.
    #[must_use]
    pub fn with_address(mut self, model: NamedModel, key: ProviderKey, from: &str) -> Self {
        let key = Some(key);
        let from = from.to_owned();
        self.endpoints.push(EndpointKey {
            model,
            is_for_any_api: true,
            key,
            from,
        });
        self
    }

    /// Sends `workspace` to the endpoint of `model`, in place of the one in the variable.
    #[must_use]
    pub fn with_workspace(mut self, model: NamedModel, workspace: WorkspaceId) -> Self {
        self.endpoint_workspace = Some((model, workspace));
        self
    }

    /// Sends the key of `provider` to the addresses of these models, and to no other.
    pub fn restrict(&mut self, provider: Provider, models: &[NamedModel]) {
        if let Some(entry) = self.by_provider.get_mut(&provider) {
            entry.only_for = Some(models.iter().map(NamedModel::base).collect());
        }
    }

    /// True if the address of `model` has a key of its own, or is meant to get none.
    pub fn has_endpoint(&self, model: &NamedModel) -> bool {
        self.endpoint_of(model).is_some()
    }

    /// True if the key of the model's provider is set, but belongs to another address.
    pub(super) fn is_withheld_from(&self, model: &NamedModel) -> bool {
        self.of(model).is_none() && self.by_provider.contains_key(&model.provider())
    }

    /// The key of the model's provider, unless it is restricted to other addresses.
    fn provider_key_for(&self, model: &NamedModel) -> Option<&KeyEntry> {
        let entry = self.by_provider.get(&model.provider())?;
        entry
            .only_for
            .as_ref()
            .is_none_or(|addresses| addresses.contains(&model.base()))
            .then_some(entry)
    }

    fn endpoint_of(&self, model: &NamedModel) -> Option<&EndpointKey> {
        self.endpoints.iter().find(|endpoint| {
            endpoint.model.shares_endpoint_with(model)
                || (endpoint.is_for_any_api && model.is_at(&endpoint.model))
        })
    }

    /// The key that is sent with requests to `model`.
    pub fn of(&self, model: &NamedModel) -> Option<&ProviderKey> {
        match self.endpoint_of(model) {
            Some(endpoint) => endpoint.key.as_ref(),
            None => self.provider_key_for(model).map(|entry| &entry.key),
        }
    }

    /// The workspace that is sent with requests to `model`. An endpoint's own workspace comes first. The one in the
    /// variable is sent along with the key in Anthropic's variable, and with any key that goes to Anthropic's own
    /// address.
    pub(super) fn workspace_of(&self, model: &NamedModel) -> Option<&WorkspaceId> {
        if let Some((endpoint, workspace)) = &self.endpoint_workspace
            && endpoint.shares_endpoint_with(model)
        {
            return Some(workspace);
        }

        let uses_default_workspace = model.provider() == Provider::Anthropic
            && self.of(model).is_some()
            && (model.is_at_default_address() || !self.has_endpoint(model));
        if uses_default_workspace {
            self.workspace.as_ref()
        } else {
            None
        }
    }

    /// Returns where the key for `model` came from, for display.
    pub fn origin_of(&self, model: &NamedModel) -> Option<&str> {
        match self.endpoint_of(model) {
            Some(endpoint) => Some(&endpoint.from),
            None => self
                .provider_key_for(model)
                .map(|entry| entry.from.as_str()),
        }
    }

    pub fn get(&self, provider: Provider) -> Option<&ProviderKey> {
        self.by_provider.get(&provider).map(|entry| &entry.key)
    }

    /// Which variable the key of `provider` came from, for display.
    pub fn origin(&self, provider: Provider) -> Option<&str> {
        self.by_provider
            .get(&provider)
            .map(|entry| entry.from.as_str())
    }
}

/// Reads a file, up to just over the maximum length of a key in UTF-16, with a byte order mark and a line end.
fn read_key_file(path: &str) -> std::io::Result<String> {
    let file = std::fs::File::open(path)?;
    parlor_model::files::encoding::read(file.take(2 * (KEY_BYTES_MAX as u64 + 4)))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(pairs: &[(&str, &str)]) -> Result<ProviderKeys, KeyError> {
        ProviderKeys::from_lookup(|name| {
            pairs
                .iter()
                .find(|(key, _)| *key == name)
                .map(|(_, value)| (*value).to_owned())
        })
    }

    #[test]
    fn keys_come_from_variables_and_from_files() {
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(file.path(), "sk-from-file\n").unwrap();

        let keys = read(&[
            ("GEMINI_API_KEY", "from-variable"),
            ("OPENAI_API_KEY_FILE", file.path().to_str().unwrap()),
            ("OLLAMA_API_KEY", ""),
        ])
        .unwrap();

        assert_eq!(
            keys.get(Provider::Gemini).unwrap().expose(),
            "from-variable"
        );
        assert_eq!(keys.get(Provider::OpenAi).unwrap().expose(), "sk-from-file");
        assert_eq!(keys.origin(Provider::OpenAi), Some("OPENAI_API_KEY_FILE"));
        assert_eq!(keys.get(Provider::Ollama), None);
    }

    #[test]
    fn a_workspace_is_named_only_where_its_key_goes() {
        let at = |provider, address| NamedModel::new(provider, "m", address).unwrap();
        let [proxy, other, own, page] = ["http://a:1", "http://b:1", "http://c:1", "http://d:1"]
            .map(|address| at("anthropic", Some(address)));
        let (home, openai) = (at("anthropic", None), at("openai", Some("http://a:1")));
        let key = ProviderKey::new("own").ok();
        let variables = [
            ("ANTHROPIC_API_KEY", "shared"),
            ("OPENAI_API_KEY", "shared"),
            ("ANTHROPIC_WORKSPACE_ID", "wrkspc_1"),
        ];
        let mut keys = read(&variables)
            .unwrap()
            .with_endpoint(own.clone(), key.clone(), "page")
            .with_endpoint(home.clone(), key, "page")
            .with_workspace(page.clone(), WorkspaceId::new("wrkspc_2").unwrap());
        keys.restrict(Provider::Anthropic, &[proxy.clone(), own.clone()]);

        let named = [proxy, home, page, other, own, openai]
            .map(|model| keys.workspace_of(&model).map_or("-", WorkspaceId::as_str));

        assert_eq!(named.join(" "), "wrkspc_1 wrkspc_1 wrkspc_2 - - -");
    }

    #[test]
    fn a_key_in_place_of_a_workspace_is_refused_without_being_repeated() {
        let error = read(&[("ANTHROPIC_WORKSPACE_ID", "sk-ant-secret")]).unwrap_err();

        let error = error.to_string();
        assert!(error.contains("ANTHROPIC_WORKSPACE_ID"), "{error}");
        assert!(!error.contains("secret"), "{error}");
    }

    #[test]
    fn a_key_file_may_be_utf_16() {
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(file.path(), b"\xff\xfes\0k\0\r\0\n\0").unwrap();

        let keys = read(&[("OPENAI_API_KEY_FILE", file.path().to_str().unwrap())]).unwrap();

        assert_eq!(keys.get(Provider::OpenAi).unwrap().expose(), "sk");
    }

    #[test]
    fn an_echo_of_a_key_is_hidden_whole_in_part_or_masked() {
        let key = ProviderKey::new("sk-proj-Zebra0123456789").unwrap();
        for echo in ["'sk-proj-Zebra0123456789'.", "Zebra012…", "sk-***6789"] {
            let said = format!("Incorrect key: {echo} Try again.");

            assert_eq!(key.redact_in(&said), "Incorrect key: *** Try again.");
        }
    }

    #[test]
    fn a_key_never_prints() {
        let keys = read(&[("GEMINI_API_KEY", "very-secret")]).unwrap();
        let key = keys.get(Provider::Gemini).unwrap();

        assert_eq!(format!("{key} {key:?}"), "*** ***");
        assert!(!format!("{keys:?}").contains("very-secret"));
    }

    #[test]
    fn an_invalid_key_is_refused_without_being_repeated() {
        for pairs in [
            &[("OPENAI_API_KEY", "sk secret")][..],
            &[
                ("OPENAI_API_KEY", "sk-secret"),
                ("OPENAI_API_KEY_FILE", "/secret"),
            ],
            &[("OPENAI_API_KEY_FILE", "/nowhere/at/all")],
        ] {
            let error = read(pairs).unwrap_err().to_string();

            assert!(error.contains("OPENAI_API_KEY"), "{error}");
            assert!(!error.contains("secret"), "{error}");
        }
    }
}
