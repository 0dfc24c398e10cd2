//! HTTP: the API, live events, OpenAPI and the small listener of a role.
//!
//! A request passes through `middleware`, from the outside in: `observe` (records metrics, turns every error into a
//! problem), `guard` (checks host and origin), a deadline, `drain_body` (so that no client is cut off while
//! sending), a panic catcher, `admission` (the limits of an account), then its handler in `api`. A handler receives
//! what `extract` has validated, calls a service, and returns a [`json`] type or a [`Problem`]. `responses` bounds the
//! memory that large responses take.
//!
//! Live events take another path: `live` reads the store's log of changes once, renders each change as a frame once,
//! and sends the same bytes to every reader.
//!
//! # Adding a route
//! 1. Add a handler with `#[operation]` to the `api` module for its subject. A new JSON type goes beside it,
//!    or in [`json`] if several features share it.
//! 2. Add one line to the table in `api::routes`, and run `make openapi`.
//! 3. Ask `access` who may see and do what, and add a rule to `tests/blackbox/accounts/access/rules.rs`.
//! 4. If it loads a whole card or picture, let it take `responses::LargeRead`, and if it searches a memory,
//!    `responses::RecallingRead`. If it waits for a model, call `admission::release_slot` first.
//! 5. Add a test. The walk over all documented operations finds the route automatically and checks its
//!    responses against the schemas.
//!
//! Invariants: a caller's mistake is always a [`Problem`] with a stable code, never a 500; a request never waits for
//! a port without a deadline; nothing here knows about adapters.

#![cfg_attr(
    not(test),
    expect(
        dead_code,
        unused_imports,
        reason = "only unit tests use what describes the API, and their build reports what is really unused"
    )
)]

mod access;
mod access_log;
mod admission;
mod api;
mod app;
pub mod auth;
mod bodies;
mod delivery;
mod described;
mod docs;
mod document;
mod extract;
mod inboxes;
pub mod json;
mod limits;
pub mod listener;
mod live;
mod middleware;
mod open_count;
mod openapi;
mod operator;
pub mod options;
pub mod person_usage;
pub mod problem;
pub mod proxy;
mod quota;
mod removed;
mod request_memory;
mod responses;
mod serve;
mod state;
mod uploads;
pub mod usage;
mod web;
pub mod webhooks;
mod word_sets;
mod ws;

pub use admission::NetworkLimits;
pub use api::bonds::{BondsEvery, BondsRequest, WorldBonds};
pub use api::chat::endpoint::ChatEndpoint;
pub use api::knows::{Knowledge, KnowledgeRequest, WitnessedLineShape};
pub use app::{Gateway, alias_warnings, characters_router};
pub use auth::{Admin, AuthService, Person};
pub use axum::Router;
pub use delivery::{GrpcCourier, serve_deliveries};
pub use document::document;
pub use limits::{ChatLimits, RequestLimits};
pub use listener::{RoleListener, RoleTrigger, role_router};
pub use operator::Ops;
pub use options::{AuthMode, GatewayOptions, ServerAddress, Upstreams};
pub use problem::Problem;
pub use proxy::HttpProxy;
pub use serve::{CONNECTIONS_MAX, ListenerLimits, serve};
pub use ws::proxy::WebSocketProxy;

/// Where the page's files are served whose names hold a hash of their content, so that they never change.
const HASHED_PREFIX: &str = "/assets/";
