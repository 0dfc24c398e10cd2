//! The store's queries, written once for PostgreSQL and SQLite.
//!
//! Each store implements [`Database`], which runs statements and transactions. This crate implements the ports on
//! `dyn Database`, and [`shared_ports!`] gives them to a store. What runs for every message, or reads the log of
//! messages, is laid out differently in each database and stays in the stores' own crates.
//!
//! # Adding a field
//! Add a migration to each store. Then, in the one file here that has the table, add the column to the statements and
//! the field to `decode_fields!`.
//!
//! # Adding a port
//! `chat/check_ins.rs` is a short example, and [`Statement`] says how the SQL is written. Mark the trait
//! `#[delegable]`, name it in [`shared_ports!`] and its module in [`all_statements`], and test it in `parlor-testkit`.

mod any_result;
mod bots;
mod chat;
mod column;
mod companions;
mod core;
mod database;
mod decode;
mod error;
mod paging;
mod parameter;
mod query;
pub mod recent_messages;
mod statement;
mod transaction;
mod translate;

pub use any_result::AnyResult;
pub use chat::session_lines::LINE as SESSION_LINE;
pub use column::SqlColumn;
pub use database::Database;
pub use decode::{ColumnReader, DecodeRow};
pub use error::{SqlError, SqlResult};
pub use parameter::{Parameter, ParameterValues};
pub use query::{Query, QueryOutput};
pub use statement::Statement;
pub use transaction::{TransactionBody, TransactionStep};
pub use translate::DatabaseKind;

/// Implements the ports of this crate for a store that is a [`Database`]. `Presence` is left to the store, which may
/// keep it in another database.
#[macro_export]
macro_rules! shared_ports {
    ($store:ty) => {
        $crate::shared_ports! { $store:
            accounts::AccountStore,
            belongings::PersonExportStore,
            care::CareStore,
            catalogue::Catalogue,
            check_ins::CheckIns,
            companions::Companions,
            companions::TopicStore,
            directory::Directory,
            facts::FactStore,
            feeds::FollowStore,
            guests::Guests,
            imports::ImportRecords,
            invitations::Invitations,
            issuers::IssuerStore,
            keys::ApiKeys,
            memories::Memories,
            notebook::Notebooks,
            past_lines::PastLines,
            person_usage::PersonUsageStore,
            personas::PersonaStore,
            playthroughs::Playthroughs,
            retention::RetentionStore,
            room_store::RoomStore,
            session_edits::SessionEdits,
            sessions::Sessions,
            store_size::AccountSizes,
            store_size::SizeSamples,
            recaps::RecapStore,
            talks::TalkReader,
            travel::TravelReports,
            usage::UsageStore,
            value_writes::ValueWrites,
            webhooks::Webhooks,
            witnesses::Witnesses,
            world_records::WorldRecords,
        }
    };
    ($store:ty: $($module:ident::$port:ident,)+) => {$(
        impl parlor_ports::Delegate<dyn parlor_ports::$module::$port> for $store {
            type To = dyn $crate::Database;

            fn delegate(&self) -> &Self::To {
                self
            }
        }
    )+};
}

/// Every statement of this crate, for the tests of their plans.
pub fn all_statements() -> Vec<&'static Statement> {
    [
        bots::directory::STATEMENTS,
        bots::follows::STATEMENTS,
        chat::account_deletion::STATEMENTS,
        chat::account_size::STATEMENTS,
        chat::accounts::STATEMENTS,
        chat::belongings::STATEMENTS,
        chat::care::STATEMENTS,
        chat::catalogue::STATEMENTS,
        chat::catalogue_quota::STATEMENTS,
        chat::chat_to_room::STATEMENTS,
        chat::check_ins::STATEMENTS,
        chat::deliveries::STATEMENTS,
        chat::facts::STATEMENTS,
        chat::guests::STATEMENTS,
        chat::imports::STATEMENTS,
        chat::invitations::STATEMENTS,
        chat::issuers::STATEMENTS,
        chat::keys::STATEMENTS,
        chat::memories::STATEMENTS,
        chat::notebook::STATEMENTS,
        chat::past_lines::STATEMENTS,
        chat::person_usage::STATEMENTS,
        chat::personas::STATEMENTS,
        chat::playthroughs::STATEMENTS,
        chat::playthroughs::loading::STATEMENTS,
        chat::playthroughs::saving::STATEMENTS,
        chat::playthroughs::values::STATEMENTS,
        chat::room_commit::STATEMENTS,
        chat::room_lines::STATEMENTS,
        chat::rooms::STATEMENTS,
        chat::session_deletion::STATEMENTS,
        chat::session_edits::STATEMENTS,
        chat::session_lines::STATEMENTS,
        chat::sessions::STATEMENTS,
        chat::recaps::STATEMENTS,
        chat::summaries::STATEMENTS,
        chat::webhooks::STATEMENTS,
        chat::whole_session::STATEMENTS,
        companions::conversations::STATEMENTS,
        companions::households::STATEMENTS,
        companions::people::STATEMENTS,
        companions::pool::STATEMENTS,
        companions::recovery::STATEMENTS,
        core::presence::STATEMENTS,
        core::retention::STATEMENTS,
        core::size_samples::STATEMENTS,
        core::travel::STATEMENTS,
        core::usage::STATEMENTS,
        core::witnesses::STATEMENTS,
        core::world_records::STATEMENTS,
        transaction::STATEMENTS,
    ]
    .concat()
}
