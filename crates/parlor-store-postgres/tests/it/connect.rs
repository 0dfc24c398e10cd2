//! Connecting, and the error messages when that fails.

use crate::place::{Place, server_url};
use parlor_model::SystemClock;
use parlor_ports::PortError;
use parlor_ports::store::{StepStore, StoreAdmin};
use parlor_store_postgres::{PostgresOptions, PostgresStore};
use std::sync::Arc;

async fn refused(url: &str, options: PostgresOptions) -> PortError {
    match PostgresStore::connect(url, options, Arc::new(SystemClock)).await {
        Ok(_) => panic!("connected to {url}"),
        Err(error) => error,
    }
}

#[tokio::test]
#[ignore = "needs PostgreSQL: make test-all"]
async fn an_unreachable_server_is_retryable_and_the_error_hides_the_password() {
    let error = refused(
        "postgres://ross:s3cret@127.0.0.1:9/friends",
        PostgresOptions::default(),
    )
    .await;
    assert!(error.is_retryable(), "{error}");
    let text = error.to_string();
    assert!(
        text.contains("127.0.0.1:9/friends") && !text.contains("s3cret"),
        "{text}"
    );
}

#[tokio::test]
#[ignore = "needs PostgreSQL: make test-all"]
async fn a_wrong_url_database_or_schema_is_a_terminal_error_that_says_what_to_do() {
    let wrong_url = refused(
        "postgres://ross:s3cret@host:port/friends",
        PostgresOptions::default(),
    )
    .await;
    assert!(!wrong_url.is_retryable(), "{wrong_url}");
    assert!(!wrong_url.to_string().contains("s3cret"), "{wrong_url}");

    let mut url = server_url();
    url.truncate(url.rfind('/').unwrap());
    let no_database = refused(
        &format!("{url}/nobody_made_this"),
        PostgresOptions::default(),
    )
    .await;
    assert!(
        !no_database.is_retryable() && no_database.to_string().contains("createdb"),
        "{no_database}"
    );

    let options = PostgresOptions {
        schema: Some("x; drop".to_owned()),
        ..PostgresOptions::default()
    };
    let bad_schema = refused(&server_url(), options).await;
    assert!(
        !bad_schema.is_retryable() && bad_schema.to_string().contains("schema name"),
        "{bad_schema}"
    );
}

/// Hosted databases have certificates from private authorities.
#[tokio::test]
#[ignore = "needs PostgreSQL: make test-all"]
async fn a_servers_certificate_is_verified_against_sslrootcert() {
    let url = std::env::var("PARLOR_TEST_POSTGRES_TLS_URL");
    let url = url.expect("PARLOR_TEST_POSTGRES_TLS_URL: start the servers with tests/services");
    let connected = PostgresStore::connect(&url, PostgresOptions::default(), Arc::new(SystemClock));
    let store = connected.await.unwrap();
    assert_eq!(store.ping().await, Ok(()));
    store.close().await;

    let (without, _) = url.split_once("&sslrootcert=").unwrap();
    let stranger = refused(without, PostgresOptions::default()).await;
    assert!(
        !stranger.is_retryable() && stranger.to_string().contains("sslrootcert="),
        "{stranger}"
    );

    // The mode `require` checks the certificate too, once a file of authorities is given.
    let no_authority = tempfile::NamedTempFile::new().unwrap();
    let required = without.replace("verify-full", "require");
    let url = format!("{required}&sslrootcert={}", no_authority.path().display());
    let unknown = refused(&url, PostgresOptions::default()).await;
    assert!(unknown.to_string().contains("certificate"), "{unknown}");
}

#[tokio::test]
#[ignore = "needs PostgreSQL: make test-all"]
async fn sslrootcert_may_be_utf_16() {
    let url = std::env::var("PARLOR_TEST_POSTGRES_TLS_URL").unwrap();
    let (server, original) = url.split_once("&sslrootcert=").unwrap();
    let pem =
        format!("\u{feff}{}", std::fs::read_to_string(original).unwrap()).replace('\n', "\r\n");
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(
        &file,
        Vec::from_iter(pem.encode_utf16().flat_map(u16::to_le_bytes)),
    )
    .unwrap();

    let url = format!("{server}&sslrootcert={}", file.path().display());
    let connected = PostgresStore::connect(&url, PostgresOptions::default(), Arc::new(SystemClock));
    let store = connected.await.unwrap();
    assert_eq!(store.ping().await, Ok(()));
    store.close().await;
}

#[tokio::test]
#[ignore = "needs PostgreSQL: make test-all"]
async fn the_error_for_missing_tables_says_how_to_create_them() {
    let place = Place::new();
    let store = place.store().await;
    let talk = crate::fixture::conversation(1);

    let error = store
        .commit(&[crate::fixture::open(&talk)])
        .await
        .unwrap_err();

    assert!(
        !error.is_retryable() && error.to_string().contains("--no-migrate"),
        "{error}"
    );
    assert_eq!(store.ping().await, Ok(()), "the server itself is there");
    store.close().await;
}
