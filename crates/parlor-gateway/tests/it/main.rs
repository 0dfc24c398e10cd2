//! The gateway over HTTP. Behind it are SQLite in memory ([`store`]), and mocks of the bus and the workers
//! ([`house`]). The whole server is tested with the binary.

#![expect(clippy::unwrap_used, reason = "a test fails by panicking")]

mod access;
mod accounts;
mod api;
mod auth;
mod directory;
mod document;
mod feeds;
mod forward;
mod gallery;
mod guard;
mod house;
mod journeys;
mod live;
mod model;
mod ops;
mod ops_data;
mod recall;
mod roles;
mod sign_in;
mod store;
mod usage;
mod v1;
mod web;
mod wrong;
mod ws;
