//! Conditional responses: a client sends the `ETag` of its last response, to avoid downloading it again.

use crate::problem::Problem;
use axum::http::{HeaderMap, HeaderValue, StatusCode, header};
use axum::response::{IntoResponse, Response};
use ring::digest::{SHA256, digest};
use serde::Serialize;

/// The number of digest bytes in a tag.
const TAG_BYTES: usize = 16;

/// Responds with these bytes, or 304 if the caller has them. Only the caller may cache them, and must revalidate
/// each time.
pub(crate) fn respond(headers: &HeaderMap, media: &'static str, bytes: Vec<u8>) -> Response {
    let tag = tag_of(&bytes);
    let is_cached = is_listed(headers, &tag);
    let caching = [
        (header::CACHE_CONTROL, "private, no-cache"),
        (header::VARY, "authorization, cookie"),
    ];
    let tag = [(header::ETAG, tag)];
    if is_cached {
        return (StatusCode::NOT_MODIFIED, tag, caching).into_response();
    }
    (tag, caching, [(header::CONTENT_TYPE, media)], bytes).into_response()
}

/// Like `respond`, but for a JSON body.
pub(crate) fn json(headers: &HeaderMap, shape: &impl Serialize) -> Result<Response, Problem> {
    let bytes = serde_json::to_vec(shape).map_err(|error| {
        tracing::error!(%error, "an answer can't be written as JSON");
        Problem::internal()
    })?;
    Ok(respond(headers, "application/json", bytes))
}

/// True if `If-None-Match` names this tag. Callers may list several tags, and proxies that compress mark them as weak.
fn is_listed(headers: &HeaderMap, tag: &HeaderValue) -> bool {
    headers
        .get_all(header::IF_NONE_MATCH)
        .iter()
        .flat_map(|value| value.as_bytes().split(|byte| *byte == b','))
        .map(|listed| listed.trim_ascii())
        .any(|listed| listed.strip_prefix(b"W/").unwrap_or(listed) == tag.as_bytes())
}

/// A tag that is unique to these bytes.
fn tag_of(bytes: &[u8]) -> HeaderValue {
    let tag = format!(
        "\"{}\"",
        hex::encode(&digest(&SHA256, bytes).as_ref()[..TAG_BYTES])
    );
    HeaderValue::from_str(&tag).expect("hexadecimal digits and quotes")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_matching_etag_gets_not_modified() {
        let first = respond(&HeaderMap::new(), "text/plain", b"tea".to_vec());
        assert_eq!(first.status(), StatusCode::OK);
        let tag = first.headers()[header::ETAG].to_str().unwrap();
        for (shown, status) in [
            (tag.to_owned(), StatusCode::NOT_MODIFIED),
            (format!("\"other\", W/{tag}"), StatusCode::NOT_MODIFIED),
            ("\"other\"".to_owned(), StatusCode::OK),
        ] {
            let headers = HeaderMap::from_iter([(header::IF_NONE_MATCH, shown.parse().unwrap())]);
            let again = respond(&headers, "text/plain", b"tea".to_vec());
            assert_eq!(again.status(), status, "{shown}");
        }
    }
}
