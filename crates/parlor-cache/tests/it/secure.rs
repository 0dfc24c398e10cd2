//! Redis as it is hosted: with TLS, and a user with a password.

use crate::server::{Server, until_it_answers};
use parlor_cache::RedisCache;
use parlor_ports::cache::Cache;
use std::path::Path;
use std::process::Command;
use std::time::Duration;

/// A private certificate authority, and a certificate from it for this machine.
fn certify(directory: &Path) {
    let commands = "set -e
        key='-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2'
        openssl req -x509 $key -subj '/CN=authority of the test' -keyout ca.key -out ca.pem
        openssl req -x509 $key -subj /CN=localhost -addext subjectAltName=DNS:localhost \
            -addext basicConstraints=critical,CA:FALSE -CA ca.pem -CAkey ca.key -keyout own.key -out own.pem";
    let mut shell = Command::new("sh");
    let made = shell.args(["-c", commands]).current_dir(directory).output();
    let made = made.unwrap();
    let said = String::from_utf8_lossy(&made.stderr);
    assert!(made.status.success(), "{said}");
}

#[tokio::test]
#[ignore = "needs Redis: make test-all"]
async fn a_tls_connection_needs_the_right_password_and_certificate_authority() {
    let directory = tempfile::tempdir().unwrap();
    certify(directory.path());
    let path = |name: &str| directory.path().join(name).to_str().unwrap().to_owned();
    let own = path("own.pem");
    let key = path("own.key");
    let authority = path("ca.pem");
    // The last setting of a port wins.
    let settings = format!(
        "--port 0 --tls-port PORT --tls-auth-clients no --tls-cert-file {own} --tls-key-file {key} \
         --user default off --user parlor on >p@ss:word ~parlor:* +@all -@dangerous"
    );
    let server = Server::start(&settings.split(' ').collect::<Vec<_>>());
    let address = |user: &str| format!("rediss://{user}@localhost:{}/0", server.port);
    let good = format!(
        "{}?sslrootcert={authority}",
        address("parlor:p%40ss%3Aword")
    );
    let cache = RedisCache::new(&good).unwrap();
    until_it_answers(&cache).await;
    let counted = cache.count("key", 2, Duration::from_secs(9)).await;
    assert_eq!(counted.unwrap().count, 2);

    let stranger = RedisCache::new(&format!(
        "{}?sslrootcert={authority}",
        address("parlor:guess")
    ));
    let refused = stranger.unwrap().ping().await.unwrap_err().to_string();
    assert!(!refused.contains("guess"), "{refused}");
    let unknown = RedisCache::new(&address("parlor:p%40ss%3Aword")).unwrap();
    assert!(
        unknown.ping().await.is_err(),
        "its authority is not one that everybody knows"
    );
}
