//! Where to look for programs on this machine that serve models.

use crate::config::LocalAddresses;
use crate::config::keys::ANY_MODEL;
use parlor_llm::{NamedModel, Provider};
use parlor_model::process::container;
use parlor_services::model_connector::ConnectError;

/// The endpoints to try, each with the title of its program.
pub(super) fn endpoints(
    addresses: &LocalAddresses,
) -> Result<Vec<(&'static str, NamedModel)>, ConnectError> {
    let programs = [
        ("Ollama", Provider::Ollama, &addresses.ollama),
        ("LM Studio", Provider::OpenAi, &addresses.lm_studio),
        ("llama.cpp", Provider::OpenAi, &addresses.llama_cpp),
    ];

    let mut endpoints = Vec::new();
    for (title, provider, setting) in programs {
        for address in addresses_in(setting) {
            let endpoint = NamedModel::new(provider.as_str(), ANY_MODEL, Some(&address)).map_err(|_| {
                ConnectError::Invalid(format!(
                    "setting 'llm_local': the address of {title} is invalid: write http://host:port, or none"
                ))
            })?;
            endpoints.push((title, endpoint));
        }
    }
    Ok(endpoints)
}

/// The addresses in one setting of `llm_local`. In a container, a loopback address is also tried on the host.
fn addresses_in(setting: &str) -> impl Iterator<Item = String> {
    setting
        .split(',')
        .map(str::trim)
        .filter(|address| *address != "none")
        .flat_map(|address| {
            // Loopback is tried in a container too, because the container may share the host's network.
            let on_host =
                container::with_container_host(address).filter(|_| container::is_in_container());
            std::iter::once(address.to_owned()).chain(on_host)
        })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::Config;

    /// The hosts at which these settings have llama.cpp looked for, except a container's host.
    fn llama_cpp_hosts(settings: &str) -> Vec<String> {
        let dir = tempfile::tempdir().unwrap();
        let config = Config::embedded(dir.path(), &[settings.to_owned()]).unwrap();
        let all = endpoints(&config.settings.llm_local).unwrap().into_iter();
        all.filter(|(title, _)| *title == "llama.cpp")
            .map(|(_, endpoint)| endpoint.host())
            .filter(|host| host.starts_with("127."))
            .collect()
    }

    #[test]
    fn llama_cpp_is_looked_for_at_both_of_its_ports_unless_the_setting_says_otherwise() {
        assert_eq!(llama_cpp_hosts(""), ["127.0.0.1:9931", "127.0.0.1:8080"]);
        assert_eq!(
            llama_cpp_hosts("llm_local.llama_cpp = 'http://127.0.0.1:8080/v1'"),
            ["127.0.0.1:8080"]
        );
        assert!(llama_cpp_hosts("llm_local.llama_cpp = 'none'").is_empty());
    }
}
