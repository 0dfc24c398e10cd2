//! Decides when the file is rewritten. Writers wait meanwhile, for a time that grows with the file's size.
//!
//! `docs/reference/operations.md` promises these times.

use std::time::Duration;

const MIB: u64 = 1 << 20;
/// The largest file that is rewritten right after a deletion.
pub(super) const PROMPT_BYTES_MAX: u64 = 256 * MIB;
/// How long deletions in a larger file are collected. With the time between checks, that is under a day.
pub(super) const COLLECTED_FOR: Duration = Duration::from_hours(23);
/// The longest pause between two rewrites.
const REST_MAX: Duration = Duration::from_mins(30);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Rewrite {
    Due,
    Later,
}

/// Whether a file of this size is rewritten, if its oldest deletion has waited this long.
pub(super) fn rewrite(bytes: u64, waited: Duration) -> Rewrite {
    if bytes <= PROMPT_BYTES_MAX || waited >= COLLECTED_FOR {
        Rewrite::Due
    } else {
        Rewrite::Later
    }
}

/// The pause after an attempt is one second per MiB, so that repeated deletions take little of the writers' time.
pub(super) fn rest(bytes: u64) -> Duration {
    Duration::from_secs(bytes.div_ceil(MIB)).min(REST_MAX)
}
