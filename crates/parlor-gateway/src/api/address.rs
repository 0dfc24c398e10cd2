//! The address at which other people reach this server, for the links that they are sent.

use crate::described::ToSchema;
use crate::operator::FromHere;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use parlor_macros::operation;
use serde::Serialize;
use std::net::{IpAddr, SocketAddr};

/// The name prefixes of interfaces that lead only to containers and virtual machines.
const VIRTUAL_INTERFACES: [&str; 10] = [
    "docker", "podman", "br-", "bridge", "veth", "virbr", "lxc", "lxd", "vbox", "vm",
];

/// Where other people reach this server.
#[derive(Debug, PartialEq, Eq, Serialize, ToSchema)]
#[schema(example = json!({"reach": "network", "origins": ["http://192.168.1.20:8000"]}))]
pub(crate) struct SharedAddress {
    /// `public` if the setting `public_url` is set, `network` if the server listens in its machine's networks, `machine` if
    /// it listens only on that machine, and otherwise `unknown`.
    #[schema(value_type = crate::word_sets::ReachName)]
    reach: AddressReach,
    /// What a link for others begins with, the most likely first.
    origins: Vec<String>,
}

#[derive(Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
enum AddressReach {
    Public,
    Network,
    Machine,
    Unknown,
}

/// The address for links to this server
///
/// Only a caller on the server's own machine is told its addresses in the local networks.
#[operation(get, path = "/api/address", tag = "rooms", responses((status = 200, body = SharedAddress)))]
pub(crate) async fn shared_address(
    FromHere(is_here): FromHere,
    State(app): State<AppState>,
) -> Json<SharedAddress> {
    Json(match (&app.address.public_url, app.address.listening_on) {
        (Some(url), _) => SharedAddress {
            reach: AddressReach::Public,
            origins: vec![url.clone()],
        },
        (None, Some(listening_on)) if is_here => {
            SharedAddress::in_networks(listening_on, interfaces())
        }
        (None, _) => SharedAddress {
            reach: AddressReach::Unknown,
            origins: Vec::new(),
        },
    })
}

/// The names and addresses of this machine's interfaces.
fn interfaces() -> Vec<(String, IpAddr)> {
    let all = if_addrs::get_if_addrs().unwrap_or_default();
    all.iter()
        .filter(|interface| interface.is_oper_up() && !interface.is_link_local())
        .map(|interface| (interface.name.to_lowercase(), interface.ip()))
        .collect()
}

impl SharedAddress {
    /// The origins at which a server that listens on `listening_on` can be reached, the most likely one first.
    /// `interfaces` has the name and address of each of the machine's network interfaces.
    fn in_networks(listening_on: SocketAddr, interfaces: Vec<(String, IpAddr)>) -> Self {
        let bound_ip = listening_on.ip();
        let mut addresses: Vec<_> = interfaces
            .into_iter()
            .filter(|(name, _)| {
                !VIRTUAL_INTERFACES
                    .iter()
                    .any(|prefix| name.starts_with(prefix))
            })
            .map(|(_, address)| address)
            // A socket that is bound to an IPv4 address can't be reached over IPv6.
            .filter(|address| !address.is_loopback() && (address.is_ipv4() || bound_ip.is_ipv6()))
            .filter(|address| bound_ip.is_unspecified() || bound_ip == *address)
            .collect();
        // Routers at home mostly hand out 192.168.x.x, and VPNs the other ranges.
        addresses.sort_by_key(|address| match address {
            IpAddr::V4(address) if address.octets().starts_with(&[192, 168]) => 0,
            IpAddr::V4(address) if address.is_private() => 1,
            IpAddr::V4(_) => 2,
            IpAddr::V6(_) => 3,
        });

        Self {
            reach: if bound_ip.is_loopback() {
                AddressReach::Machine
            } else {
                AddressReach::Network
            },
            origins: addresses
                .into_iter()
                .map(|address| format!("http://{}", SocketAddr::new(address, listening_on.port())))
                .collect(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn listening_on(address: &str) -> SharedAddress {
        let interfaces = [
            ("lo", "127.0.0.1"),
            ("docker0", "172.17.0.1"),
            ("tun0", "10.8.0.2"),
            ("wlan0", "fd00::5"),
            ("wlan0", "192.168.1.20"),
        ];
        let interfaces =
            interfaces.map(|(name, address)| (name.to_owned(), address.parse().unwrap()));
        SharedAddress::in_networks(address.parse().unwrap(), interfaces.into())
    }

    #[test]
    fn the_home_network_comes_first_and_containers_are_left_out() {
        assert_eq!(
            listening_on("0.0.0.0:8000").origins,
            ["http://192.168.1.20:8000", "http://10.8.0.2:8000"]
        );
    }

    #[test]
    fn a_server_on_loopback_has_no_address_for_others() {
        assert_eq!(
            listening_on("127.0.0.1:8000"),
            SharedAddress {
                reach: AddressReach::Machine,
                origins: Vec::new()
            }
        );
    }
}
