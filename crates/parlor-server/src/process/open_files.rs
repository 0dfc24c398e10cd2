//! The limit on open files. A person who is being answered by a model needs two: their connection and the model call.

use rustix::process::{Resource, getrlimit, setrlimit};

/// The highest limit that macOS grants if it reports no hard limit.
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
