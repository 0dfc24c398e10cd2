//! What a server with OpenAI's API says about one model in its list: its size, its price and its parameters. The
//! providers' own lists have no prices or parameters.

use super::http;
use super::spec::{NamedModel, Provider};
use parlor_model::TokenPrice;
use serde_json::Value;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::sync::Mutex;

/// Maximum size of a model list, in bytes.
pub(super) const LIST_BYTES_MAX: usize = 8 << 20;
/// How long the list may take to arrive. It is short, because someone is waiting for a line.
const ENTRY_TIME_MAX: Duration = Duration::from_secs(5);
/// How long prices and parameters are cached. They change rarely.
const TERMS_KNOWN_FOR: Duration = Duration::from_secs(3_600);
/// A list that can't be read is tried again at once, so that a short fault leaves no calls without a price. After this
/// many failures in a row, or after a slow one, it is left alone for [`UNREADABLE_FOR`].
const QUICK_FAILURES_MAX: u32 = 5;
const SLOW_FAILURE: Duration = Duration::from_secs(1);
const UNREADABLE_FOR: Duration = Duration::from_secs(60);

/// Caches a model's entry in its server's list.
#[derive(Default)]
pub(super) struct ListEntry {
    latest: Mutex<Option<ListReading>>,
}

struct ListReading {
    /// Null if the list lacks the model, or has never been read.
    entry: Arc<Value>,
    read_at: Instant,
    /// How many readings in a row have failed.
    failures: u32,
}

impl ListEntry {
    /// Returns the entry, or null if there is none. The list is read again once it is older than `age_max`. If that
    /// fails, the old entry stays.
    pub(super) async fn get(
        &self,
        model: &NamedModel,
        http: &reqwest::Client,
        age_max: Duration,
    ) -> Arc<Value> {
        // Only servers that imitate OpenAI's API put these details into their lists.
        if model.provider() != Provider::OpenAi || model.is_at_default_address() {
            return Arc::default();
        }

        let mut latest = self.latest.lock().await;
        if let Some(reading) = latest.as_ref().filter(|reading| reading.is_recent(age_max)) {
            return Arc::clone(&reading.entry);
        }

        let began = Instant::now();
        let request = http.get(format!("{}/models", model.base()));
        let list = http::fetch_json::<Value>(request.timeout(ENTRY_TIME_MAX), LIST_BYTES_MAX).await;
        let failures = match &list {
            Ok(_) => 0,
            // A slow failure starts the pause at once, because every retry would keep a line waiting.
            Err(_) if began.elapsed() > SLOW_FAILURE => QUICK_FAILURES_MAX,
            Err(_) => latest.as_ref().map_or(0, |old| old.failures) + 1,
        };
        let entry = match &list {
            Ok(list) => Arc::new(entry_of(list, model.model()).cloned().unwrap_or_default()),
            Err(_) => latest.take().map(|old| old.entry).unwrap_or_default(),
        };
        *latest = Some(ListReading {
            entry: Arc::clone(&entry),
            read_at: Instant::now(),
            failures,
        });
        entry
    }

    /// The price in US dollars, if the list has one.
    pub(super) async fn price(
        &self,
        model: &NamedModel,
        http: &reqwest::Client,
    ) -> Option<TokenPrice> {
        price_in(&self.get(model, http, TERMS_KNOWN_FOR).await["pricing"])
    }

    /// True if the list names the model's parameters, and this one is not among them. OpenRouter drops such a parameter
    /// from a request without saying so.
    pub(super) async fn lacks_parameter(
        &self,
        parameter: &str,
        model: &NamedModel,
        http: &reqwest::Client,
    ) -> bool {
        let entry = self.get(model, http, TERMS_KNOWN_FOR).await;
        let supported = entry["supported_parameters"].as_array();
        // An entry that only routes to other models has an empty list.
        supported
            .is_some_and(|names| !names.is_empty() && names.iter().all(|name| name != parameter))
    }
}

impl ListReading {
    fn is_recent(&self, age_max: Duration) -> bool {
        let valid_for = match self.failures {
            0 => age_max,
            1..QUICK_FAILURES_MAX => Duration::ZERO,
            _ => age_max.min(UNREADABLE_FOR),
        };
        self.read_at.elapsed() < valid_for
    }
}

/// Finds a model by its name, by an alias, or by its name without a suffix such as OpenRouter's `:nitro`. A server with
/// only one model serves it under any name.
pub(super) fn entry_of<'a>(list: &'a Value, name: &str) -> Option<&'a Value> {
    match list.get("data").unwrap_or(list).as_array()?.as_slice() {
        [only] => Some(only),
        entries => entries
            .iter()
            .find(|entry| entry["id"] == name)
            .or_else(|| entries.iter().find(|entry| has_alias(entry, name)))
            .or_else(|| {
                let (without_suffix, _) = name.rsplit_once(':')?;
                entries.iter().find(|entry| entry["id"] == without_suffix)
            }),
    }
}

/// The address to which Ollama forwards a model's prompts, from the model's entry in `/api/tags` or from `/api/show`.
pub(super) fn remote_host(entry: &Value) -> Option<&str> {
    entry["remote_host"]
        .as_str()
        .filter(|host| !host.is_empty())
}

fn has_alias(entry: &Value, name: &str) -> bool {
    entry["aliases"]
        .as_array()
        .is_some_and(|aliases| aliases.iter().any(|alias| alias == name))
}

/// Reads OpenRouter's prices, which are for one token, or Together's, which are for a million.
fn price_in(pricing: &Value) -> Option<TokenPrice> {
    if let Some((read, written)) =
        price_field(pricing, "prompt", 1e6).zip(price_field(pricing, "completion", 1e6))
    {
        return Some(TokenPrice {
            read,
            written,
            cache_read: price_field(pricing, "input_cache_read", 1e6),
            // Where this price is lower than that of input, it is a fee for storage and not the price of the tokens.
            cache_write: price_field(pricing, "input_cache_write", 1e6)
                .filter(|price| *price > read),
        });
    }

    let (read, written) =
        price_field(pricing, "input", 1.0).zip(price_field(pricing, "output", 1.0))?;
    // Together lists zeros for the models that it charges by the hour.
    (read + written > 0.0).then_some(TokenPrice {
        read,
        written,
        cache_read: None,
        cache_write: None,
    })
}

/// Reads a price, which is a number or its text, and multiplies it by `factor`. Returns `None` for a negative price,
/// which means that it depends on the request.
fn price_field(pricing: &Value, name: &str, factor: f64) -> Option<f64> {
    let value = &pricing[name];
    let price = value.as_f64().or_else(|| value.as_str()?.parse().ok())? * factor;
    (price.is_finite() && price >= 0.0).then_some(price)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn published_prices_are_read_for_a_million_tokens() {
        for (pricing, expected) in [
            (
                json!({"prompt": "0.000002", "completion": "0.000008"}),
                Some((2.0, 8.0)),
            ),
            (json!({"prompt": "0", "completion": "0"}), Some((0.0, 0.0))),
            (json!({"prompt": "-1", "completion": "-1"}), None),
            (json!({"input": 0.5, "output": 1.5}), Some((0.5, 1.5))),
            (json!({"input": 0, "output": 0, "hourly": 3}), None),
            (Value::Null, None),
        ] {
            let read = price_in(&pricing).map(|price| (price.read, price.written));
            assert_eq!(read, expected, "{pricing}");
        }
    }

    #[test]
    fn the_prices_of_a_cache_are_read_except_a_fee_for_storage() {
        for (listed, cache_write) in [("0.000004", Some(4.0)), ("0.000001", None)] {
            let pricing = json!({"prompt": "0.000002", "completion": "0.000008",
                "input_cache_read": "0.000001", "input_cache_write": listed});

            let price = price_in(&pricing).unwrap();

            assert_eq!(price.cache_read, Some(1.0));
            assert_eq!(price.cache_write, cache_write);
        }
    }

    #[test]
    fn a_model_is_found_by_its_name_before_another_ones_alias() {
        let list = json!([{"id": "a", "aliases": ["b", "c"]}, {"id": "b"}]);

        assert_eq!(entry_of(&list, "b").unwrap()["id"], "b");
        assert_eq!(entry_of(&list, "c").unwrap()["id"], "a");
        assert_eq!(entry_of(&list, "b:nitro").unwrap()["id"], "b");
        assert_eq!(entry_of(&list, "d"), None);
    }
}
