//! The OpenAPI document: the generated file, with this version and the aliases of the worlds.

use crate::openapi;
use parlor_world::World;
use serde_json::{Value, json};
use std::collections::BTreeSet;
use std::sync::Arc;

/// `make openapi` derives it from the handlers.
const GENERATED: &str = include_str!("../openapi.json");

/// The OpenAPI document of a gateway that shows these worlds.
pub fn document(worlds: &[Arc<World>]) -> Value {
    let mut document = generated();
    document["info"]["version"] = env!("CARGO_PKG_VERSION").into();

    let aliases: BTreeSet<_> = worlds
        .iter()
        .flat_map(|world| &world.trigger.aliases)
        .collect();
    if let Some(paths) = document["paths"].as_object_mut() {
        for alias in aliases {
            if paths.contains_key(alias) {
                tracing::warn!(
                    alias,
                    "this alias is unreachable, because one of the server's routes has the same path"
                );
            } else {
                paths.insert(alias.clone(), json!(openapi::alias_item(alias)));
            }
        }
        paths.sort_keys();
    }
    document
}

fn generated() -> Value {
    serde_json::from_str(GENERATED).expect("a test writes and reads the file")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::routes;

    fn derived() -> Value {
        let mut document = openapi::base_document();
        document.merge(routes::described());
        openapi::complete(&mut document);
        document.info.version = "[version]".to_owned();
        json!(document)
    }

    #[test]
    fn the_generated_openapi_document_describes_the_handlers() {
        let derived = derived();
        if generated() != derived {
            assert!(
                std::env::var_os("PARLOR_WRITE_OPENAPI").is_some(),
                "openapi.json is out of date: run `make openapi`, and review the difference"
            );
            let path = concat!(env!("CARGO_MANIFEST_DIR"), "/openapi.json");
            std::fs::write(path, format!("{derived:#}\n")).unwrap();
        }
    }
}
