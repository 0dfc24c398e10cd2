//! Addresses as people type them: where to listen, and which server to ask.

use serde::{Deserialize, Deserializer};
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};

/// Where a server listens unless it is told otherwise.
pub const USUAL: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::LOCALHOST), 8000);

/// Parses a listen address. A bare port means loopback only.
pub fn listen(text: &str) -> Result<SocketAddr, String> {
    let bare = text
        .trim()
        .trim_start_matches("http://")
        .trim_end_matches('/')
        .to_lowercase();
    let port = bare
        .strip_prefix("localhost:")
        .or(bare.strip_prefix(':'))
        .unwrap_or(&bare);
    let on_loopback = port.parse().map(|port| SocketAddr::new(USUAL.ip(), port));
    on_loopback.or_else(|_| bare.parse()).map_err(|_| {
        "write a port (8001), localhost:8001, or an IP address with its port (0.0.0.0:8001 lets other machines in)".to_owned()
    })
}

/// Parses a listen address from a setting, which may be a number.
pub(crate) fn listen_setting<'de, D: Deserializer<'de>>(
    setting: D,
) -> Result<SocketAddr, D::Error> {
    let text = match serde_json::Value::deserialize(setting)? {
        serde_json::Value::String(text) => text,
        other => other.to_string(),
    };
    listen(&text).map_err(serde::de::Error::custom)
}

/// The URL of a server given as a URL, a host and port, or just a port.
pub fn url(text: &str) -> String {
    match text.trim_start_matches(':').parse::<u16>() {
        Ok(port) => url_of(SocketAddr::new(USUAL.ip(), port)),
        Err(_) if text.contains("://") => text.to_owned(),
        Err(_) => format!("http://{text}"),
    }
}

/// The URL at which this machine reaches a server that listens on `listen`.
pub fn url_of(mut listen: SocketAddr) -> String {
    // Port 0 lets the system choose. Its choice can't be known here, so the usual port is assumed.
    if listen.port() == 0 {
        listen.set_port(USUAL.port());
    }
    format!("http://{}", reached_at(listen))
}

/// The address at which processes on this machine reach a listener.
pub fn reached_at(listen: SocketAddr) -> SocketAddr {
    let ip = match listen.ip() {
        IpAddr::V4(Ipv4Addr::UNSPECIFIED) => Ipv4Addr::LOCALHOST.into(),
        IpAddr::V6(Ipv6Addr::UNSPECIFIED) => Ipv6Addr::LOCALHOST.into(),
        ip => ip,
    };
    SocketAddr::new(ip, listen.port())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_bare_port_listens_on_loopback_only() {
        for text in [
            "8001",
            ":8001",
            "localhost:8001",
            "LocalHost:8001",
            "http://127.0.0.1:8001/",
        ] {
            assert_eq!(
                listen(text).unwrap().to_string(),
                "127.0.0.1:8001",
                "{text}"
            );
        }
        assert_eq!(url_of(listen("[::]:8001").unwrap()), "http://[::1]:8001");
        assert!(listen("localhost").is_err() && listen("80001").is_err());
        assert_eq!(
            [url("8001"), url("nas:80"), url("https://nas")],
            ["http://127.0.0.1:8001", "http://nas:80", "https://nas"]
        );
    }
}
