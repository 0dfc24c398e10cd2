//! An operator's commands, routes, metrics and traces.

mod commands;
mod dashboards;
mod deploy;
mod doctor;
mod home;
mod load;
mod routes;
mod service;
mod top;
pub(crate) mod traces;
