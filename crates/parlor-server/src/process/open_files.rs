//! The limit of open files. A person whom a model answers takes two: their connection, and the call.

use rustix::process::{Resource, getrlimit, setrlimit};

/// The most that macOS grants where it names no limit.
const WITHOUT_HARD_LIMIT: u64 = 10_240;

/// Raises the limit as far as the system allows. Shells set 1,024 or 256, for the sake of programs that use `select`.
pub(super) fn raise_limit() {
    let mut limit = getrlimit(Resource::Nofile);
    let wanted = limit.maximum.unwrap_or(WITHOUT_HARD_LIMIT);
    let Some(files) = limit.current.filter(|files| *files < wanted) else {
        return;
    };
    limit.current = Some(wanted);
    if let Err(error) = setrlimit(Resource::Nofile, limit) {
        tracing::warn!(%error, files, "the limit of open files stays as it is: for more people, raise 'ulimit -n'");
    }
}
