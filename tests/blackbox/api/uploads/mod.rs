//! No upload stops a server, holds up other people, or leaves anything behind.

mod interrupted;
mod proxied;
mod slow;
mod worst_case;

use parlor_blackbox::{Answer, Api, Server, Signed, command};
use reqwest::Method;
use std::io::{Cursor, Write};
use std::path::Path;
use zip::CompressionMethod;
use zip::write::SimpleFileOptions;

const CARD: &str = "/api/characters/read-card";
const WORLD: &str = "/api/world-uploads";
const INN: &str =
    "[world]\nname = \"inn\"\n[[characters]]\nname = \"Odda\"\n[[characters]]\nname = \"Bran\"\n";

async fn up(dir: &Path) -> (Server, Api) {
    let mut parlor = command(dir);
    parlor.args([
        "up",
        "companions",
        "--quiet",
        "--listen=127.0.0.1:0",
        "--data-dir=data",
    ]);
    let mut server = Server::start("parlor up", parlor);
    let api = server.ready().await.api().await;
    (server, api)
}

async fn post(api: &Api, person: &Signed, path: &str, body: impl Into<Vec<u8>>) -> Answer {
    let request = api.request(Method::POST, path).bearer_auth(&person.token);
    Api::send(
        request
            .header("content-type", "application/json")
            .body(body.into()),
    )
    .await
}

fn card_with(fields: &str) -> String {
    format!(r#"{{"name":"Bo",{fields}}}"#)
}

fn card_of_size(bytes: usize) -> String {
    card_with(&format!(r#""description":"{}""#, "rain ".repeat(bytes / 5)))
}

fn archive(method: CompressionMethod, files: &[(impl AsRef<str>, impl AsRef<[u8]>)]) -> Vec<u8> {
    let mut zip = zip::ZipWriter::new(Cursor::new(Vec::new()));
    for (name, bytes) in files {
        zip.start_file(
            name.as_ref(),
            SimpleFileOptions::default().compression_method(method),
        )
        .unwrap();
        zip.write_all(bytes.as_ref()).unwrap();
    }
    zip.finish().unwrap().into_inner()
}
