//! HTTP: the API, live events, OpenAPI and the small listener of a role.
//!
//! A request passes `middleware`, from the outside in: `observe` (metrics, every error a problem), `guard`
//! (who may ask at all), a deadline, `drain_body` (nobody is cut off while they send), a net for panics, then
//! its handler in `api`. A handler takes what `extract` has checked, asks a port, and gives a
//! [`json`] or a [`Problem`].
//!
//! Live events take another way: `live` reads the store's log of changes once, writes each change
//! as a frame once, and hands the same bytes to every reader.
//!
//! # Adding a route
//! 1. A handler in the module of `api` that has its subject, with `#[utoipa::path]`; a new
//!    JSON type goes beside it, or to [`json`] where several features share it.
//! 2. One line in that module's `router()`.
//! 3. Who may see and do what, `access` says; a rule in `tests/blackbox/access/rules.rs`.
//! 4. A test. The walk over all documented operations finds the route by itself and holds its
//!    answers against the schemas.
//!
//! What to notice: a caller's mistake is always a [`Problem`] with a stable code, never a 500; a
//! request only ever waits for a port with a deadline; nothing here knows an adapter.

mod access;
mod access_log;
mod api;
mod app;
pub mod auth;
mod delivery;
mod docs;
mod extract;
mod ids;
mod inboxes;
pub mod json;
mod limits;
pub mod listener;
mod live;
mod middleware;
mod openapi;
mod operator;
pub mod options;
pub mod person_usage;
pub mod problem;
pub mod proxy;
mod serve;
mod state;
pub mod usage;
mod web;
pub mod webhooks;
mod ws;

pub use api::bonds::{BondsEvery, BondsRequest, WorldBonds};
pub use api::knows::{Knowledge, KnowledgeRequest, WitnessedLineShape};
pub use app::{Gateway, characters_router, document};
pub use auth::{Admin, Auth, AuthService, Person};
pub use axum::Router;
pub use delivery::{GrpcCourier, serve_deliveries};
pub use ids::Ids;
pub use limits::{ChatLimits, RequestLimits};
pub use listener::{RoleListener, RoleTrigger, role_router};
pub use operator::Ops;
pub use options::{AuthMode, GatewayOptions, Upstreams};
pub use problem::Problem;
pub use proxy::HttpProxy;
pub use serve::serve;
pub use ws::endpoint::ChatEndpoint;
pub use ws::proxy::WebSocketProxy;
