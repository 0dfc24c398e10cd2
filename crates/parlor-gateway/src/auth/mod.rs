//! Reads who the caller is from a request. The rules of accounts and tokens are in [`parlor_accounts`].
//!
//! A program sends an access token (`Authorization: Bearer ..`). A browser sends a cookie that no script can read and, to
//! change anything, a CSRF token that only a page of this server knows.
//!
//! A route that needs a signed-in caller takes a [`Person`] (or an `Option<Person>`, or an [`Admin`]). Anything that belongs
//! to somebody else is reported as missing (404).

pub(crate) mod last_use;
mod person;
mod problems;
mod service;
mod submitted;

pub use person::{Admin, COOKIE, CSRF_HEADER, Person};
pub use service::AuthService;
pub use submitted::Proxies;

pub(crate) use person::{
    NamedPerson, OperatorRequest, PresentedCredential, bearer, sign_in_required,
};
pub(crate) use service::user_agent;
pub(crate) use submitted::{ClientAddress, FormOrJson};
