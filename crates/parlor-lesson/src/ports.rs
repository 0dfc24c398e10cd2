//! Chooses the ports of a lesson's servers.
//!
//! A student starts those servers much later, and until then the ports look free to every other lesson on the machine.
//! So a lesson also binds the UDP ports of the same numbers, which marks them as taken without being in a server's way.

use anyhow::Context;
use parlor_runtime::ids::random_id;
use std::net::{Ipv4Addr, TcpListener, UdpSocket};
use std::ops::Range;

/// The range lies below the ephemeral ports that systems assign to outgoing connections.
const PORTS: Range<u16> = 20_000..26_000;

/// Ports that no other lesson chooses until this is dropped.
pub(super) struct ReservedPorts {
    pub(super) numbers: [u16; 3],
    _marks: Vec<UdpSocket>,
}

impl ReservedPorts {
    pub(super) fn reserve() -> anyhow::Result<Self> {
        // The search begins at a random port of the range.
        Self::reserve_from(PORTS.start + random_id().as_fields().1 % (PORTS.end - PORTS.start))
    }

    /// Reserves the first three free ports from `first` on, wrapping around at the end of the range.
    fn reserve_from(first: u16) -> anyhow::Result<Self> {
        let (numbers, marks): (Vec<_>, Vec<_>) = (first..PORTS.end)
            .chain(PORTS)
            .filter_map(|port| {
                let mark = UdpSocket::bind((Ipv4Addr::LOCALHOST, port)).ok()?;
                // The listener is dropped at once: it only shows that the TCP port is free.
                TcpListener::bind((Ipv4Addr::LOCALHOST, port)).ok()?;
                Some((port, mark))
            })
            .take(3)
            .unzip();
        Ok(Self {
            numbers: numbers.try_into().ok().context("no port is free")?,
            _marks: marks,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn two_lessons_get_different_ports_before_either_has_started_a_server() {
        let one = ReservedPorts::reserve().unwrap();
        let other = ReservedPorts::reserve_from(one.numbers[0]).unwrap();

        assert!(one.numbers.iter().all(|port| !other.numbers.contains(port)));
        TcpListener::bind((Ipv4Addr::LOCALHOST, one.numbers[0])).unwrap();
    }
}
