//! Tests of the binary from outside: as newcomers and operators use it, and under failures. Every
//! test has its own world, data directory, database and queue names.
//!
//! Each folder holds the tests of one feature. `with_model` is a fixture that many of them share.

mod accounts;
mod api;
mod bots;
mod bus;
mod care;
mod catalogue;
mod companions;
mod conversations;
mod experiments;
mod manual;
mod memory;
mod models;
mod openai;
mod operations;
mod plot;
mod roles;
mod store;
mod talks;
mod travel;
mod with_model;
mod worlds;

use serde_json::{Value, json};

/// The `order` of each message.
fn orders(messages: &[Value]) -> Vec<u64> {
    messages
        .iter()
        .map(|message| message["order"].as_u64().unwrap())
        .collect()
}

/// A request for Ross to talk with Rachel.
fn ross_to_rachel() -> Value {
    json!({ "from": "ross", "to": "rachel" })
}
