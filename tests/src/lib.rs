//! Helpers for the black-box tests: the binary as a process, the servers that it uses, a separate world for every test,
//! and plain clients (HTTP, AMQP, SQL) that know nothing of Parlor's code.
//!
//! ```text
//! Scratch   a directory, a world, a database and queue names that no other test uses
//!   └ Server    the binary, running; killed when dropped, its log shown when the test failed
//!       └ Api       asks it over HTTP
//! ```
//!
//! A helper that fails panics with the reason, which becomes the test's failure message.

mod api;
mod binary;
mod broker;
mod chat;
mod collector;
mod dice;
mod dry_run;
mod events;
mod exercise;
mod ledger;
mod log;
mod markdown;
pub mod memory_load;
mod prometheus;
mod python;
mod receiver;
mod repeats;
mod scratch;
mod server;
mod services;
mod shell;
mod terminal;
mod wait;
mod world;

pub use api::{Answer, Api};
pub use binary::{Ended, command, ended};
pub use broker::{Mail, Plain};
pub use chat::{Code, Signed, Socket};
pub use collector::{Collector, Told};
pub use dice::{Dice, printed_seed};
pub use dry_run::DryRun;
pub use events::{Event, Events};
pub use exercise::{Reader, Step, StepKind, agrees, steps};
pub use ledger::{Ledger, Talk, Tally};
pub use log::Role;
pub use markdown::{CodeBox, boxes};
pub use prometheus::Prometheus;
pub use python::python_with;
pub use receiver::{Received, Receiver};
pub use repeats::repeats;
pub use scratch::{Scratch, Setting};
pub use server::{Server, exists};
pub use services::{Database, Instance, amqp_url};
pub use shell::{Printed, Shell, ShellProgram};
pub use terminal::Terminal;
pub use wait::{SOON, until, within};
pub use world::TestWorld;

/// A unique string of letters and digits, usable in the names of worlds and databases.
pub fn fresh_name() -> String {
    #[expect(
        clippy::disallowed_methods,
        reason = "names of one run must differ from those of every other"
    )]
    let id = uuid::Uuid::new_v4();
    id.simple().to_string().chars().take(10).collect()
}
