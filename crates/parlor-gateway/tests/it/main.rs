//! The gateway over HTTP. The ports behind it are small stand-ins in memory ([`house`]): here it is
//! only about HTTP. The whole server on real stores is tested with the binary.

#![expect(clippy::unwrap_used, reason = "a test fails by panicking")]

mod access;
mod accounts;
mod acquaintances;
mod api;
mod auth;
mod catalogue;
mod companions;
mod directory;
mod document;
mod feeds;
mod forward;
mod gallery;
mod guard;
mod house;
mod journeys;
mod keys;
mod live;
mod model;
mod ops;
mod ops_data;
mod people;
mod recall;
mod roles;
mod rooms;
mod sign_in;
mod talks;
mod usage;
mod v1;
mod web;
mod wrong;
mod ws;
