//! A process's metrics, in the format that the scraper asks for.

use crate::problem::Problem;
use axum::http::{HeaderMap, HeaderValue, header};
use axum::response::{IntoResponse, Response};
use prometheus_client::encoding::{prometheus_text, text};
use prometheus_client::registry::Registry;

/// Builds the response for a scraper that sent these headers.
pub(crate) fn answer(figures: &Registry, headers: &HeaderMap) -> Response {
    let format = MetricsFormat::asked_for(headers);
    let mut body = String::new();
    let written = match format {
        MetricsFormat::Text => prometheus_text::encode(&mut body, figures),
        MetricsFormat::OpenMetrics => text::encode(&mut body, figures),
    };
    match written {
        Ok(()) => ([(header::CONTENT_TYPE, format.content_type())], body).into_response(),
        Err(error) => {
            tracing::error!(%error, "the metrics can't be encoded");
            Problem::internal().into_response()
        }
    }
}

/// The exposition format for metrics.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum MetricsFormat {
    /// The Prometheus text format, for people and older scrapers.
    Text,
    /// With exemplars.
    OpenMetrics,
}

impl MetricsFormat {
    /// The format that `Accept` prefers; the text format if it doesn't list OpenMetrics.
    fn asked_for(headers: &HeaderMap) -> Self {
        let accepted = headers.get_all(header::ACCEPT);
        let accepted = accepted.iter().filter_map(|value| value.to_str().ok());
        let ranges: Vec<_> = accepted
            .flat_map(|value| value.split(','))
            .map(weighed)
            .collect();
        let weight = |name: &str| {
            let named = ranges.iter().filter(|(range, _)| range == name);
            named.map(|(_, weight)| *weight).fold(0.0, f32::max)
        };
        let open = weight("application/openmetrics-text");
        if open > 0.0 && open >= weight("text/plain") {
            Self::OpenMetrics
        } else {
            Self::Text
        }
    }

    fn content_type(self) -> HeaderValue {
        HeaderValue::from_static(match self {
            Self::Text => prometheus_text::CONTENT_TYPE,
            Self::OpenMetrics => "application/openmetrics-text; version=1.0.0; charset=utf-8",
        })
    }
}

/// A media range and its weight (RFC 9110, 12.4.2 and 12.5.1).
fn weighed(range: &str) -> (String, f32) {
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
        for (accept, format) in [
            (prometheus, MetricsFormat::OpenMetrics),
            ("application/openmetrics-text", MetricsFormat::OpenMetrics),
            (
                "Application/OpenMetrics-Text; version=1.0.0",
                MetricsFormat::OpenMetrics,
            ),
            (
                "text/plain;q=0.5, application/openmetrics-text;q=0.4",
                MetricsFormat::Text,
            ),
            ("application/openmetrics-text;q=0", MetricsFormat::Text),
            ("application/openmetrics-text;q=much", MetricsFormat::Text),
            ("*/*", MetricsFormat::Text),
            ("text/html,,;q=1", MetricsFormat::Text),
        ] {
            let headers = HeaderMap::from_iter([(header::ACCEPT, accept.parse().unwrap())]);
            assert_eq!(MetricsFormat::asked_for(&headers), format, "{accept}");
        }
        assert_eq!(
            MetricsFormat::asked_for(&HeaderMap::new()),
            MetricsFormat::Text
        );
    }
}
