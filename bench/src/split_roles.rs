//! Reads from the output of `parlor up --split` where its roles run.

use parlor_sandbox::ServerProcess;
use parlor_sandbox::process::address_in;
use std::collections::BTreeMap;
use std::net::SocketAddr;

/// Both maps are by the name of the role.
#[derive(Default)]
pub(crate) struct SplitRoles {
    pub(crate) addresses: BTreeMap<String, SocketAddr>,
    pub(crate) pids: BTreeMap<String, u32>,
}

impl SplitRoles {
    /// Waits until all of the `wanted` roles are ready.
    pub(crate) async fn wait_for(
        server: &mut ServerProcess,
        wanted: &[&str],
    ) -> anyhow::Result<Self> {
        let mut roles = Self::default();
        while !wanted
            .iter()
            .all(|role| roles.addresses.contains_key(*role))
        {
            let (line, _) = server.line(|line| line.starts_with('[')).await?;
            let (role, rest) = line[1..].split_once("] ").unwrap_or_default();
            if let Some(pid) = rest.strip_prefix("started as process ") {
                roles.pids.insert(role.to_owned(), pid.parse()?);
            } else if let Some(address) = address_in(rest).filter(|_| rest.contains(" ready on ")) {
                roles.addresses.insert(role.to_owned(), address);
            }
        }
        Ok(roles)
    }
}
