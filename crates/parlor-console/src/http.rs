//! HTTP clients for commands that talk to a Parlor server.

use reqwest::{Client, ClientBuilder, Url};
use std::net::IpAddr;

/// Starts a client for the server at `url`. It bypasses the environment's proxy if the server is on this machine,
/// because a proxy elsewhere would take the address for its own.
pub fn client_for(url: &str) -> ClientBuilder {
    let client = Client::builder();
    if url.parse().is_ok_and(|url| is_this_machine(&url)) {
        client.no_proxy()
    } else {
        client
    }
}

/// True only if the URL's host is certain to be this machine.
pub fn is_this_machine(url: &Url) -> bool {
    let host = url.host_str().unwrap_or_default();
    let bare = host.trim_start_matches('[').trim_end_matches(']');
    host.eq_ignore_ascii_case("localhost")
        || bare
            .parse::<IpAddr>()
            .is_ok_and(|address| address.to_canonical().is_loopback())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_loopback_addresses_count_as_this_machine() {
        let here = |url: &str| is_this_machine(&url.parse().unwrap());
        for url in [
            "http://localhost:8000",
            "http://LOCALHOST",
            "http://127.0.0.1:1",
            "http://127.8.9.10",
            "http://[::1]:8000",
            "http://[::ffff:127.0.0.1]",
        ] {
            assert!(here(url), "{url}");
        }
        for url in [
            "http://parlor.example",
            "http://10.0.0.1",
            "http://0.0.0.0:8000",
            "http://localhost.example",
            "http://127.0.0.1.example",
            "http://[::2]",
        ] {
            assert!(!here(url), "{url}");
        }
    }
}
