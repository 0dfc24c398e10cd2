//! The derives that describe a type for the OpenAPI document.
//!
//! The program serves `openapi.json`, and only unit tests derive that file. Any other build skips the derives, which are
//! a seventh of this crate's code.

#[cfg(not(test))]
pub(crate) use parlor_macros::{Undescribed as IntoParams, Undescribed as ToSchema};
#[cfg(test)]
pub(crate) use utoipa::{IntoParams, ToSchema};
