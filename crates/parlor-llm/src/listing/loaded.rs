//! Asks a local server which models it has in memory.

use crate::http;
use crate::list_entry::LIST_BYTES_MAX;
use crate::spec::Provider;
use crate::transport::Transport;
use serde_json::Value;

/// True if the transport's server has all these models loaded. False if it doesn't say.
pub(crate) async fn are_loaded(transport: &Transport, names: &[&str]) -> bool {
    let base = transport.model.base();
    let addresses = match transport.model.provider() {
        Provider::Ollama => vec![format!("{base}/api/ps")],
        // These are the lists of llama.cpp's router and of LM Studio.
        Provider::OpenAi => vec![
            format!("{base}/models"),
            format!("{}/api/v0/models", base.trim_end_matches("/v1")),
        ],
        Provider::Gemini | Provider::Anthropic => Vec::new(),
    };

    for address in addresses {
        let request = transport
            .http
            .get(address)
            .timeout(transport.options.timeout);
        if let Ok(list) = http::fetch_json::<Value>(request, LIST_BYTES_MAX).await
            && names.iter().all(|name| is_loaded_in(&list, name))
        {
            return true;
        }
    }
    false
}

fn is_loaded_in(list: &Value, name: &str) -> bool {
    // Ollama lists only what is loaded, and always with a tag.
    if let (Some(running), None) = (list["models"].as_array(), list.get("data")) {
        let tagged = format!("{name}:latest");
        return running
            .iter()
            .any(|entry| entry["name"] == name || entry["name"] == tagged);
    }

    list["data"].as_array().into_iter().flatten().any(|entry| {
        entry["id"] == name && (entry["state"] == "loaded" || entry["status"]["value"] == "loaded")
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_model_counts_as_loaded_only_if_its_server_says_so() {
        for list in [
            json!({"models": [{"name": "a:latest"}, {"name": "b:8b"}]}),
            json!({"data": [{"id": "a", "state": "loaded"}, {"id": "b", "state": "not-loaded"}]}),
            json!({"data": [{"id": "a", "status": {"value": "loaded"}}, {"id": "b"}], "models": [{"name": "b"}]}),
        ] {
            assert!(
                is_loaded_in(&list, "a") && !is_loaded_in(&list, "b"),
                "{list}"
            );
        }
    }
}
