//! Limits on what people can do in chats and rooms.

use crate::talk::hub::ConnectionLimits;
use parlor_runtime::lease::LeaseTerm;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ChatOptions {
    /// Maximum number of connections to this process.
    pub connections_max: usize,
    /// Maximum number of connections per account in this process.
    pub connections_per_account_max: usize,
    /// Maximum number of lines per account per minute, across all processes.
    pub lines_per_minute_max: u64,
    /// The lease that covers this process's connections to rooms.
    pub room_lease: LeaseTerm,
    /// The lease that this process holds for each chat with a connection.
    pub session_lease: LeaseTerm,
}

impl Default for ChatOptions {
    fn default() -> Self {
        Self {
            connections_max: 50_000,
            connections_per_account_max: 50,
            lines_per_minute_max: 120,
            room_lease: LeaseTerm::ROOM_HOST,
            session_lease: LeaseTerm::SESSION,
        }
    }
}

impl ChatOptions {
    pub(crate) fn connection_limits(self) -> ConnectionLimits {
        ConnectionLimits {
            in_all: self.connections_max,
            per_account: self.connections_per_account_max,
        }
    }
}
