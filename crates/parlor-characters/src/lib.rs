//! Characters that are added to a world while it runs, by its operator or by people.

mod entry;
pub mod importer;
mod quota;

pub use entry::entry_of;
pub use quota::{CatalogueQuota, DEFAULT_ACCOUNT_QUOTA, Requester, SERVER_IS_FULL};
