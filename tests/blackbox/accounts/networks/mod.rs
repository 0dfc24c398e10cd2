//! A caller on another machine who has no account or key is limited by its network.

mod amounts;
mod connections;
mod words;

use super::guests::bundled;
use parlor_blackbox::{Answer, Api, Server, command, ended};
use parlor_fake_provider::{FAKE_KEY, FakeProvider};
use parlor_llm::Provider;
use reqwest::{Method, RequestBuilder};
use serde_json::{Value, json};
use tempfile::TempDir;

const STRANGER: &str = "203.0.113.9";
const NEIGHBOUR: &str = "198.51.100.4";
const START: &str = "/api/worlds/friends/conversations";
const COMPLETIONS: &str = "/v1/chat/completions";

/// Bundled worlds with a model.
struct OpenHouse {
    api: Api,
    provider: FakeProvider,
    server: Server,
    dir: TempDir,
}

impl OpenHouse {
    async fn start(worlds: &str, variables: &[(&str, &str)]) -> Self {
        let provider = FakeProvider::start().await;
        let spec = provider.spec(Provider::OpenAi, "gpt-test").to_string();
        let model = [("PARLOR_LLM", &*spec), ("OPENAI_API_KEY", FAKE_KEY)];
        let (dir, server, api) = bundled(worlds, &[&model[..], variables].concat()).await;
        Self {
            api,
            provider,
            server,
            dir,
        }
    }

    /// A request that a proxy forwards from this address.
    fn request_from(&self, address: &str, method: Method, path: &str) -> RequestBuilder {
        self.api
            .request(method, path)
            .header("x-forwarded-for", address)
    }

    async fn post_from(&self, address: &str, path: &str, body: &Value) -> Answer {
        Api::send(self.request_from(address, Method::POST, path).json(body)).await
    }

    async fn post_with_key(&self, key: &str, path: &str, body: &Value) -> Answer {
        let request = self.request_from(STRANGER, Method::POST, path);
        Api::send(request.bearer_auth(key).json(body)).await
    }

    async fn key(&self) -> String {
        let mut create = command(self.dir.path());
        create.args(["key", "create", "--data-dir=."]);
        ended(create).await.well().trim().to_owned()
    }
}

fn to_ross(content: &str) -> Value {
    json!({ "model": "friends/ross", "messages": [{ "role": "user", "content": content }] })
}
