//! The routes with which operators monitor and control a server.

pub(crate) mod dead_letters;
pub(crate) mod faults;
pub(crate) mod health;
pub(crate) mod inboxes;
pub(crate) mod inspect;
pub(crate) mod json;
pub(crate) mod metrics;
pub(crate) mod model;
pub(crate) mod model_limits;
pub(crate) mod model_recall;
pub(crate) mod own_life;
pub(crate) mod roles;
pub(crate) mod stats;
pub(crate) mod storage;
pub(crate) mod usage;
