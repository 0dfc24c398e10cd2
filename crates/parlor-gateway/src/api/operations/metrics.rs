//! A process's metrics, in the format that the scraper asks for.

use crate::problem::Problem;
use axum::http::{HeaderMap, header};
use axum::response::{IntoResponse, Response};
use prometheus_client::encoding::{prometheus_text, text};
use prometheus_client::registry::Registry;

const OPEN_METRICS: &str = "application/openmetrics-text; version=1.0.0; charset=utf-8";

/// Responds with OpenMetrics, which has exemplars, if the scraper prefers it, and else with the Prometheus text format.
pub(crate) fn metrics_response(registry: &Registry, headers: &HeaderMap) -> Response {
    let mut body = String::new();
    let (content_type, encoded) = if prefers_open_metrics(headers) {
        (OPEN_METRICS, text::encode(&mut body, registry))
    } else {
        let encoded = prometheus_text::encode(&mut body, registry);
        (prometheus_text::CONTENT_TYPE, encoded)
    };
    if let Err(error) = encoded {
        tracing::error!(%error, "the metrics can't be encoded");
        return Problem::internal().into_response();
    }
    ([(header::CONTENT_TYPE, content_type)], body).into_response()
}

fn prefers_open_metrics(headers: &HeaderMap) -> bool {
    let ranges: Vec<_> = headers
        .get_all(header::ACCEPT)
        .iter()
        .filter_map(|value| value.to_str().ok())
        .flat_map(|value| value.split(','))
        .map(parse_media_range)
        .collect();
    let open_metrics = weight_of(&ranges, "application/openmetrics-text");
    open_metrics > 0.0 && open_metrics >= weight_of(&ranges, "text/plain")
}

/// The highest weight that an `Accept` header gives to a media type, or 0 if it doesn't name that type.
fn weight_of(ranges: &[(String, f32)], media_type: &str) -> f32 {
    ranges
        .iter()
        .filter(|(range, _)| range == media_type)
        .map(|(_, weight)| *weight)
        .fold(0.0, f32::max)
}

/// A media range and its weight (RFC 9110, 12.4.2 and 12.5.1).
fn parse_media_range(range: &str) -> (String, f32) {
    let mut parts = range.split(';').map(str::trim);
    let name = parts.next().unwrap_or_default().to_ascii_lowercase();
    let weight = parts.find_map(|part| part.strip_prefix("q=").or(part.strip_prefix("Q=")));
    (name, weight.map_or(1.0, |q| q.parse().unwrap_or(0.0)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_scraper_gets_the_format_that_it_prefers() {
        let prometheus = "application/openmetrics-text;version=1.0.0;q=0.5,\
            application/openmetrics-text;version=0.0.1;q=0.4,text/plain;version=0.0.4;q=0.3,*/*;q=0.2";
        for (accept, prefers) in [
            (prometheus, true),
            ("application/openmetrics-text", true),
            ("Application/OpenMetrics-Text; version=1.0.0", true),
            (
                "text/plain;q=0.5, application/openmetrics-text;q=0.4",
                false,
            ),
            ("application/openmetrics-text;q=0", false),
            ("application/openmetrics-text;q=much", false),
            ("*/*", false),
            ("text/html,,;q=1", false),
        ] {
            let headers = HeaderMap::from_iter([(header::ACCEPT, accept.parse().unwrap())]);
            assert_eq!(prefers_open_metrics(&headers), prefers, "{accept}");
        }
        assert!(!prefers_open_metrics(&HeaderMap::new()));
    }
}
