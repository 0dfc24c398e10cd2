//! Advice for processes that run in a container, where a loopback address does not lead to the host.

use std::net::IpAddr;
use url::Url;

/// The name under which a container reaches the machine that runs it.
pub const HOST_NAME: &str = "host.docker.internal";

/// Returns true if this process runs in a container. Parlor's image sets the variable `container`, as Podman does for
/// every image.
pub fn is_in_container() -> bool {
    std::env::var_os("container").is_some_and(|value| !value.is_empty())
}

/// Suggests why nothing answers at `address`, if this process runs in a container and the address is probably meant
/// to lead to the host. `address` is a URL, or a host with an optional port.
pub fn connection_advice(address: &str) -> Option<String> {
    if !is_in_container() {
        return None;
    }
    if host_of(address)?.eq_ignore_ascii_case(HOST_NAME) {
        return Some(format!(
            "on Linux, the program must listen on another address than 127.0.0.1, and `docker run` needs \
             --add-host {HOST_NAME}:host-gateway"
        ));
    }
    let host = loopback_host(address)?;
    Some(format!(
        "in a container, {host} is the container itself. For a program on the host, write {HOST_NAME} instead"
    ))
}

/// Returns `address` with the host's name in place of a loopback address, or `None` if it has no loopback address.
pub fn with_container_host(address: &str) -> Option<String> {
    Some(address.replacen(&loopback_host(address)?, HOST_NAME, 1))
}

fn host_of(address: &str) -> Option<String> {
    // Kafka's brokers are a list, and have no scheme.
    let without_scheme = address
        .split_once("://")
        .map_or(address, |(_, without_scheme)| without_scheme);
    let first_host = without_scheme.rsplit('@').next()?.split(',').next()?;
    let url = Url::parse(&format!("tcp://{first_host}")).ok()?;
    url.host_str().map(str::to_owned)
}

fn loopback_host(address: &str) -> Option<String> {
    let host = host_of(address)?;
    let ip = host.trim_matches(['[', ']']).parse::<IpAddr>();
    let is_loopback = host.eq_ignore_ascii_case("localhost") || ip.is_ok_and(|ip| ip.is_loopback());
    is_loopback.then_some(host)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn loopback_hosts_are_found_in_urls_and_bare_addresses() {
        for (address, host) in [
            ("127.0.0.1:1234", Some("127.0.0.1")),
            ("http://LocalHost/v1", Some("LocalHost")),
            ("http://[::1]:11434", Some("[::1]")),
            ("postgres://ann:p@ss@localhost:5432/db", Some("localhost")),
            ("amqp://localhost:secret@rabbitmq:5672", None),
            ("http://192.168.1.7:1234/localhost", None),
            ("localhost:9092,kafka:9092", Some("localhost")),
            ("embedded", None),
        ] {
            assert_eq!(loopback_host(address).as_deref(), host, "{address}");
        }
    }

    #[test]
    fn the_hosts_name_replaces_only_a_loopback_address() {
        let moved = with_container_host("http://127.0.0.1:1234/v1");
        assert_eq!(moved.unwrap(), "http://host.docker.internal:1234/v1");
        assert_eq!(with_container_host("http://gpu.example:1234/v1"), None);
    }
}
