//! Tests of the binary from outside: as newcomers and operators use it, and under failures. Every
//! test has its own world, data directory, database and queue names.

#![expect(clippy::unwrap_used, reason = "in a test a panic is the report")]

mod access;
mod accounting;
mod accounts;
mod alarms;
mod answers;
mod any_character;
mod apart;
mod api;
mod authors;
mod backup;
mod bot_sockets;
mod bounds;
mod budgets;
mod caches;
mod card_play;
mod care;
mod chaos;
mod chat_files;
mod chat_import_cost;
mod chatlings;
mod chatter;
mod check_ins;
mod clients;
mod commands;
mod companions;
mod connecting;
mod copies;
mod costs;
mod deeds;
mod deploy;
mod docs;
mod doctor;
mod doors;
mod drafting;
mod exchange;
mod experiments;
mod farewell;
mod faults;
mod feeds;
mod fiction;
mod figures;
mod grudges;
mod headlines;
mod home;
mod identity;
mod impostors;
mod invited;
mod journeys;
mod knows;
mod lines;
mod live;
mod load;
mod meaning;
mod memory;
mod model;
mod moving;
mod nasty;
mod newcomers;
mod notebook;
mod one_memory;
mod openai;
mod openai_model;
mod openai_stops;
mod openai_thinking;
mod opening;
mod ops;
mod options;
mod outages;
mod own_cards;
mod own_users;
mod pain;
mod people;
mod personas;
mod plays;
mod plot;
mod prompt;
mod prompt_view;
mod queues;
mod reasoning;
mod recall;
mod recovery;
mod reloading;
mod remembering;
mod restarts;
mod retention;
mod roles;
mod rooms;
mod routing;
mod runs;
mod scene;
mod service;
mod shapes;
mod slips;
mod starting;
mod stored;
mod story;
mod talks;
mod teaching;
mod top;
mod traces;
mod upgrade;
mod uploads;
mod visitors;
mod webhooks;
mod with_model;
mod world_editor;
mod world_pages;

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
