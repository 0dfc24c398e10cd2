//! The API documents, and Swagger UI at `/docs/` to view them. Everything is embedded in the binary, so nothing
//! needs the network.

use axum::Router;
use axum::extract::Path;
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Redirect, Response};
use axum::routing::{MethodRouter, get};
use bytes::Bytes;
use serde_json::Value;
use std::collections::HashMap;
use std::io::{Cursor, Read};
use std::sync::{Arc, LazyLock};
use utoipa_swagger_ui_vendored::SWAGGER_UI_VENDORED;
use zip::ZipArchive;
use zip::result::ZipResult;

/// The AsyncAPI contract for programs that run their own bots.
const ASYNC_API: &str = include_str!("../asyncapi.json");

/// Replaces Swagger UI's own page, to have Parlor's name and a way back.
const PAGE: &str = include_str!("docs.html");

/// Replaces Swagger UI's default initializer, which shows the pet store demo.
const INITIALIZER: &str = r##"window.onload = () => {
  window.ui = SwaggerUIBundle({
    url: "/openapi.json",
    dom_id: "#swagger-ui",
    deepLinking: true,
    tryItOutEnabled: true,
    validatorUrl: "none",
    presets: [SwaggerUIBundle.presets.apis],
  });
};
"##;

/// Swagger UI's files by name, unpacked on first use.
static FILES: LazyLock<HashMap<String, Bytes>> =
    LazyLock::new(|| unpack().expect("the archive is part of the program, and a test opens it"));

/// `prefix` is the prefix of this server's names on the bus.
pub(crate) fn router(document: impl FnOnce() -> Value + Send + 'static, prefix: &str) -> Router {
    let contract = contract(prefix);
    Router::new()
        .route(
            "/openapi.json",
            lazy_json_route(move || {
                let text = serde_json::to_vec_pretty(&document());
                Bytes::from(text.expect("a document has only string keys"))
            }),
        )
        .route(
            "/asyncapi.json",
            lazy_json_route(move || Bytes::from(contract)),
        )
        .route("/docs", get(async || Redirect::to("/docs/")))
        .route("/docs/", get(async || serve_file("index.html")))
        .route(
            "/docs/{*rest}",
            get(async |Path(name): Path<String>| serve_file(&name)),
        )
}

/// A route that serves a JSON document. It is made when it is first asked for, so that it doesn't delay the server's
/// start.
fn lazy_json_route(make: impl FnOnce() -> Bytes + Send + 'static) -> MethodRouter {
    let document = Arc::new(LazyLock::new(make));
    get(move || async move {
        let body = LazyLock::force(&document).clone();
        ([(header::CONTENT_TYPE, "application/json")], body)
    })
}

/// The contract for external bots, with the names that worlds have on this bus.
fn contract(prefix: &str) -> String {
    let names = ["`chatter-exchange`", "`chatter.NAME`", "`{world}.reply.`"];
    let mut text = ASYNC_API.to_owned();
    for name in names {
        // The prefix goes after the opening backtick.
        let prefixed_name = name.replacen('`', &format!("`{prefix}"), 1);
        text = text.replace(name, &prefixed_name);
    }
    text
}

fn serve_file(name: &str) -> Response {
    let Some(bytes) = FILES.get(name) else {
        return StatusCode::NOT_FOUND.into_response();
    };
    let content_type = crate::web::content_type(name);
    ([(header::CONTENT_TYPE, content_type)], bytes.clone()).into_response()
}

/// The archive holds all of Swagger UI's sources; the built files are in `swagger-ui-VERSION/dist`.
fn unpack() -> ZipResult<HashMap<String, Bytes>> {
    let mut archive = ZipArchive::new(Cursor::new(SWAGGER_UI_VENDORED))?;
    let mut files = HashMap::new();
    for index in 0..archive.len() {
        let mut entry = archive.by_index(index)?;
        let path = String::from_utf8_lossy(entry.name_raw()).into_owned();
        if let [_, "dist", name] = path.split('/').collect::<Vec<_>>()[..]
            && entry.is_file()
        {
            let mut bytes = Vec::new();
            entry.read_to_end(&mut bytes)?;
            files.insert(name.to_owned(), bytes.into());
        }
    }
    files.insert("index.html".to_owned(), PAGE.into());
    files.insert("swagger-initializer.js".to_owned(), INITIALIZER.into());
    Ok(files)
}
