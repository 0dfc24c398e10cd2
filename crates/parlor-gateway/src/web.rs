//! The web page, served from memory as the fallback behind all routes. It is built by `make web`, checked into the
//! repository and embedded in the binary.
//!
//! Files with a hash in their name never change, so browsers cache them forever; the page itself is revalidated
//! every time. The page's own paths (`/ops`, `/worlds/friends`) return the page, which then reads the path, to any
//! client that doesn't ask for JSON. Any other path is a 404, which browsers get as the page. Paths under `/api`
//! never return the page.

mod preview;

use crate::HASHED_PREFIX;
use crate::middleware::observe::{PAGE_ROUTE, RouteLabel};
use crate::state::AppState;
use axum::body::Body;
use axum::extract::{Request, State};
use axum::http::{HeaderMap, HeaderValue, Method, StatusCode, Uri, header};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use bytes::Bytes;
use flate2::Compression;
use flate2::write::GzEncoder;
use include_dir::{Dir, include_dir};
use sha2::{Digest, Sha256};
use std::collections::HashMap;
use std::io::Write as _;
use std::sync::{LazyLock, OnceLock};
use uuid::Uuid;

static BUILT_PAGE: Dir<'static> = include_dir!("$CARGO_MANIFEST_DIR/../../web/dist/page");

const INDEX_PATH: &str = "/index.html";
/// Paths for programs, which a page would only mislead.
const API_PATHS: [&str; 6] = [
    "/api",
    "/docs",
    "/openapi.json",
    "/health",
    "/ready",
    "/metrics",
];
/// The paths at which the page shows a view, as `web/src/lib/route.ts` parses them. `{id}` is a UUID; any other name
/// in braces matches any segment.
const VIEWS: [&str; 30] = [
    "/",
    "/worlds",
    "/worlds/{world}",
    "/worlds/{world}/people",
    "/worlds/{world}/people/{slug}",
    "/worlds/{world}/past",
    "/worlds/{world}/about",
    "/worlds/{world}/map",
    "/worlds/{world}/bots",
    "/worlds/{world}/feed",
    "/worlds/{world}/feed/{name}",
    "/worlds/{world}/knows",
    "/worlds/{world}/bonds",
    "/search",
    "/talks",
    "/cards",
    "/you",
    "/rooms",
    "/rooms/{id}",
    "/invite/{code}",
    "/conversations",
    "/conversations/{id}",
    "/chat",
    "/chat/{id}",
    "/chat/{id}/{id}",
    "/chatroom",
    "/ops",
    "/server",
    "/server/new-world",
    "/server/worlds/{world}",
];
/// The length of a UUID with its hyphens.
const UUID_CHARS: usize = 36;
const CACHE_FOREVER: &str = "public, max-age=31536000, immutable";
const REVALIDATE: &str = "no-cache";
/// Only this origin's resources may be run, shown or fetched. Scripts insert markup through one named policy, that
/// of the library which builds the page, and start each of their two workers through another.
/// Faces are drawn as `data:` images.
const POLICY: &str = "default-src 'none'; script-src 'self'; style-src 'self'; \
     img-src 'self' data: blob:; font-src 'self'; connect-src 'self'; base-uri 'none'; \
     form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; \
     worker-src 'self'; manifest-src 'self'; \
     trusted-types svelte-trusted-html parlor-worker parlor-service-worker";

/// Serves the page, or one of its files, if nothing else handles the path. An alias can't hide the page from a browser.
pub(crate) async fn serve_page_as_fallback(
    State(app): State<AppState>,
    request: Request,
    next: Next,
) -> Response {
    let asset = AssetRequest::of(&request);
    // A request for the page skips the aliases, as if none had matched.
    let response = if asset.as_ref().is_some_and(AssetRequest::is_for_page) {
        StatusCode::NOT_FOUND.into_response()
    } else {
        next.run(request).await
    };

    // A 404 that has a route's label is a handler's own answer, not a path that nothing matched.
    let is_handled = response.status() != StatusCode::NOT_FOUND
        || response.extensions().get::<RouteLabel>().is_some();
    if is_handled {
        return response;
    }
    let Some(asset) = asset else {
        return response;
    };
    let Some((mut page_response, route)) = asset.answer(&app).await else {
        return response;
    };
    page_response.extensions_mut().insert(RouteLabel(route));
    page_response
}

/// Whether the page is a suitable response if nothing else matches.
#[derive(Clone, Copy, PartialEq, Eq)]
enum PageFallback {
    /// The client asks for HTML.
    Wanted,
    Acceptable,
    Unwanted,
}

/// A request for the page or one of its files.
struct AssetRequest {
    path: String,
    /// The scheme and host that the client used.
    origin: String,
    is_head: bool,
    /// The page has a view at this path.
    is_view: bool,
    fallback: PageFallback,
    accepts_gzip: bool,
    if_none_match: Option<HeaderValue>,
}

impl AssetRequest {
    /// Returns `None` for methods other than GET and HEAD, and for API paths.
    fn of(request: &Request) -> Option<Self> {
        let is_head = request.method() == Method::HEAD;
        let is_read = is_head || request.method() == Method::GET;
        if !is_read || is_for_programs(request.uri()) {
            return None;
        }
        let headers = request.headers();
        let path = request.uri().path();
        let is_view = is_view(path);
        let is_browser = header_accepts(headers, &header::ACCEPT, |kind| kind == "text/html");
        let fallback = if is_browser {
            PageFallback::Wanted
        } else if is_view && !header_accepts(headers, &header::ACCEPT, is_json) {
            PageFallback::Acceptable
        } else {
            PageFallback::Unwanted
        };
        Some(Self {
            path: path.to_owned(),
            origin: preview::origin(headers),
            is_head,
            is_view,
            fallback,
            accepts_gzip: header_accepts(headers, &header::ACCEPT_ENCODING, |name| name == "gzip"),
            if_none_match: headers.get(header::IF_NONE_MATCH).cloned(),
        })
    }

    /// True for one of the page's files, and for a browser that opens one of its views.
    fn is_for_page(&self) -> bool {
        ASSETS.contains_key(self.path.as_str())
            || (self.is_view && self.fallback == PageFallback::Wanted)
    }

    /// The response and its route label for the metrics, or `None` if neither a file nor the page suits the request.
    async fn answer(mut self, app: &AppState) -> Option<(Response, &'static str)> {
        if self.path != INDEX_PATH
            && let Some(entry) = ASSETS.get(self.path.as_str())
        {
            return Some((self.respond_with(entry), "asset"));
        }
        let is_asset = self.path.starts_with(HASHED_PREFIX);
        if self.fallback == PageFallback::Unwanted || is_asset {
            return None;
        }

        // Outside a view, the page is sent with a 404, which must have its body even if the browser has cached it.
        if !self.is_view {
            self.if_none_match = None;
        }
        let template = std::str::from_utf8(&ASSETS.get(INDEX_PATH)?.plain).ok()?;
        let preview = preview::for_path(app, &self.path).await.unwrap_or_default();
        let page = preview.written_into(template, &self.origin);
        let mut response = self.respond_with(&PageAsset::new(INDEX_PATH.to_owned(), page.into()));
        if !self.is_view {
            *response.status_mut() = StatusCode::NOT_FOUND;
        }
        Some((response, PAGE_ROUTE))
    }

    /// Responds with one of the page's files, or with 304 if the client has this version of it.
    fn respond_with(&self, entry: &PageAsset) -> Response {
        let caching = if entry.path.starts_with(HASHED_PREFIX) {
            CACHE_FOREVER
        } else {
            REVALIDATE
        };
        let headers = [
            (header::CACHE_CONTROL, caching),
            (header::VARY, vary_header(&entry.path)),
            (header::CONTENT_SECURITY_POLICY, POLICY),
        ];
        let tag = [(header::ETAG, entry.etag.clone())];
        if self.if_none_match.as_ref() == Some(&entry.etag) {
            return (StatusCode::NOT_MODIFIED, tag, headers).into_response();
        }
        let (bytes, encoding) = entry.encoded(self.accepts_gzip);
        let length = [(header::CONTENT_LENGTH, bytes.len())];
        let kind = [(header::CONTENT_TYPE, content_type(&entry.path))];
        let encoding = encoding.map(|encoding| [(header::CONTENT_ENCODING, encoding)]);
        let body = if self.is_head { Bytes::new() } else { bytes };
        (length, kind, encoding, tag, headers, Body::from(body)).into_response()
    }
}

fn is_for_programs(uri: &Uri) -> bool {
    let path = uri.path();
    API_PATHS.iter().any(|prefix| {
        path.strip_prefix(prefix)
            .is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
    })
}

/// Whether the page has a view at this path.
fn is_view(path: &str) -> bool {
    fn parts(path: &str) -> impl Iterator<Item = &str> {
        path.split('/').filter(|part| !part.is_empty())
    }
    let segments: Vec<_> = parts(path).collect();
    VIEWS.into_iter().any(|view| {
        parts(view).count() == segments.len()
            && parts(view)
                .zip(&segments)
                .all(|(pattern, segment)| matches_segment(pattern, segment))
    })
}

fn matches_segment(pattern: &str, segment: &str) -> bool {
    match pattern {
        "{id}" => segment.len() == UUID_CHARS && segment.parse::<Uuid>().is_ok(),
        placeholder if placeholder.starts_with('{') => true,
        literal => literal == segment,
    }
}

fn is_json(kind: &str) -> bool {
    kind == "application/json" || kind.ends_with("+json")
}

/// Whether a list header contains a matching value whose weight is not zero.
fn header_accepts(
    headers: &HeaderMap,
    name: &header::HeaderName,
    is_match: impl Fn(&str) -> bool,
) -> bool {
    headers
        .get_all(name)
        .iter()
        .filter_map(|list| list.to_str().ok())
        .flat_map(|list| list.split(','))
        .any(|item| {
            let mut parts = item.split(';').map(str::trim);
            parts.next().is_some_and(&is_match)
                && !parts.any(|part| matches!(part, "q=0" | "q=0.0"))
        })
}

/// The `Vary` header: what the response depends on besides its path.
fn vary_header(file: &str) -> &'static str {
    if file == INDEX_PATH {
        "accept, accept-encoding"
    } else {
        "accept-encoding"
    }
}

/// A file of the page.
struct PageAsset {
    /// The path as browsers request it, with a leading slash.
    path: String,
    plain: Bytes,
    etag: HeaderValue,
    /// Compressed on first use; `None` if that would not make it smaller, as with fonts.
    gzipped: OnceLock<Option<Bytes>>,
}

/// The page's files, by the path at which browsers request them.
static ASSETS: LazyLock<HashMap<String, PageAsset>> = LazyLock::new(|| {
    #[cfg(quick_build)]
    if let Some(directory) = std::env::var_os("PARLOR_WEB_DIR") {
        return read_directory(directory.as_ref()).expect("PARLOR_WEB_DIR names a built page");
    }
    let mut folders = vec![&BUILT_PAGE];
    let mut entries = HashMap::new();
    while let Some(folder) = folders.pop() {
        folders.extend(folder.dirs());
        for file in folder.files() {
            let path = format!("/{}", file.path().display());
            entries.insert(path.clone(), PageAsset::new(path, file.contents().into()));
        }
    }
    entries
});

/// Loads a page that was built after the binary, for development.
#[cfg(quick_build)]
fn read_directory(root: &std::path::Path) -> std::io::Result<HashMap<String, PageAsset>> {
    let mut folders = vec![String::new()];
    let mut entries = HashMap::new();
    while let Some(folder) = folders.pop() {
        for entry in std::fs::read_dir(root.join(folder.trim_start_matches('/')))? {
            let entry = entry?;
            let path = format!("{folder}/{}", entry.file_name().display());
            if entry.file_type()?.is_dir() {
                folders.push(path);
            } else {
                let bytes = std::fs::read(entry.path())?.into();
                entries.insert(path.clone(), PageAsset::new(path, bytes));
            }
        }
    }
    Ok(entries)
}

impl PageAsset {
    fn new(path: String, plain: Bytes) -> Self {
        let tag = hex::encode(&Sha256::digest(&plain)[..8]);
        let tag = HeaderValue::from_str(&format!("W/\"{tag}\""))
            .expect("hexadecimal digits and quotes are a header's value");
        Self {
            path,
            plain,
            etag: tag,
            gzipped: OnceLock::new(),
        }
    }

    /// The bytes to send, and their content encoding, if any.
    fn encoded(&self, accepts_gzip: bool) -> (Bytes, Option<&'static str>) {
        if accepts_gzip && let Some(bytes) = self.gzipped.get_or_init(|| gzip(&self.plain)) {
            return (bytes.clone(), Some("gzip"));
        }
        (self.plain.clone(), None)
    }
}

fn gzip(plain: &[u8]) -> Option<Bytes> {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::best());
    encoder.write_all(plain).ok()?;
    let bytes = encoder.finish().ok()?;
    (bytes.len() < plain.len()).then(|| bytes.into())
}

/// The media type of one of the program's own files, whose texts are all UTF-8.
pub(crate) fn content_type(path: &str) -> String {
    let media_type = mime_guess::from_path(path).first_or_octet_stream();
    if media_type.type_() == mime_guess::mime::TEXT {
        format!("{media_type}; charset=utf-8")
    } else {
        media_type.to_string()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn uri(path: &str) -> Uri {
        path.parse().unwrap()
    }

    #[test]
    fn api_paths_are_distinguished_from_page_paths() {
        for path in ["/api", "/api/worlds", "/docs/", "/openapi.json", "/metrics"] {
            assert!(is_for_programs(&uri(path)), "{path}");
        }
        for path in ["/", "/ops", "/apiary", "/worlds/api", "/conversations/1"] {
            assert!(!is_for_programs(&uri(path)), "{path}");
        }
    }

    #[test]
    fn an_encoding_of_weight_zero_is_not_accepted() {
        let mut headers = HeaderMap::new();
        headers.insert(
            header::ACCEPT_ENCODING,
            HeaderValue::from_static("gzip;q=0.8, br;q=0, zstd"),
        );
        let accepts =
            |wanted| header_accepts(&headers, &header::ACCEPT_ENCODING, |name| name == wanted);
        assert!(accepts("gzip"));
        assert!(!accepts("br"));
        assert!(!accepts("deflate"));
    }

    #[test]
    fn a_file_is_sent_compressed_where_that_is_accepted_and_smaller() {
        let text = PageAsset::new("/assets/a.js".into(), vec![b'a'; 1000].into());
        assert_eq!(text.encoded(true).1, Some("gzip"));
        assert!(text.encoded(true).0.len() < 1000);
        assert_eq!(text.encoded(false).1, None);
        let dense = PageAsset::new("/assets/a.woff2".into(), "wOF2".into());
        assert_eq!(dense.encoded(true).1, None);
        assert_eq!(dense.encoded(true).0, b"wOF2"[..]);
    }
}
