//! Reads a store's URL as libpq would. The driver ignores the parameters that it doesn't know, and logs their values.

use parlor_model::files::encoding;
use parlor_model::text::percent_decoded;
use parlor_model::text::server_url::ServerUrl;
use parlor_ports::{PortError, PortResult};
use sqlx::ConnectOptions;
use sqlx::postgres::{PgConnectOptions, PgSslMode};

pub(crate) const WHAT: &str = "can't use the store's URL";

/// The names under which the driver takes the file of trusted authorities.
const ROOT_CERTIFICATE: [&str; 3] = ["sslrootcert", "ssl-root-cert", "ssl-ca"];
/// The other parameters that the driver obeys, besides `options[NAME]`.
const OBEYED: [&str; 15] = [
    "application_name",
    "dbname",
    "host",
    "hostaddr",
    "options",
    "password",
    "port",
    "ssl-cert",
    "ssl-key",
    "ssl-mode",
    "sslcert",
    "sslkey",
    "sslmode",
    "statement-cache-capacity",
    "user",
];
/// libpq's parameters without which a connection is no less secure. Any other that the driver lacks is refused.
const DISPENSABLE: [&str; 14] = [
    "client_encoding",
    "connect_timeout",
    "fallback_application_name",
    "keepalives",
    "keepalives_count",
    "keepalives_idle",
    "keepalives_interval",
    "load_balance_hosts",
    "passfile",
    "sslcompression",
    "sslpassword",
    "sslsni",
    "target_session_attrs",
    "tcp_user_timeout",
];

/// The options from the URL, without Parlor's settings. No error quotes a secret.
pub(crate) fn plain_options(text: &str) -> PortResult<PgConnectOptions> {
    let mut url = ServerUrl::parse(text).map_err(|error| PortError::terminal(WHAT, error))?;
    remove_unknown_parameters(&mut url)?;
    let root_certificate = ROOT_CERTIFICATE
        .iter()
        .filter_map(|name| url.take_parameter(name))
        .last()
        .map(percent_decoded)
        .or_else(|| std::env::var("PGSSLROOTCERT").ok());

    let connect: PgConnectOptions = url.to_string().parse().map_err(|error| {
        let why = format!("{error}; expected postgres://user:password@host:port/database");
        PortError::terminal(WHAT, why)
    })?;
    let connect = match connect.get_application_name() {
        None => connect.application_name("parlor"),
        Some(_) => connect,
    };
    let connect = match root_certificate.filter(|file| !file.is_empty()) {
        Some(file) => verifying_against(connect, &file),
        None => connect,
    };
    Ok(connect.disable_statement_logging())
}

/// Removes the parameters that the driver doesn't know, and fails for one that may ask for a secure connection.
fn remove_unknown_parameters(url: &mut ServerUrl<'_>) -> PortResult<()> {
    let is_obeyed = |name: &str| {
        let name = percent_decoded(name);
        OBEYED.contains(&&*name)
            || ROOT_CERTIFICATE.contains(&&*name)
            || name.starts_with("options[")
    };
    let unknown: Vec<_> = url.pairs().filter(|(name, _)| !is_obeyed(name)).collect();
    for (name, value) in unknown {
        // These values leave the choice to the client, as in `channel_binding=prefer`.
        let demands_nothing = matches!(value, "disable" | "prefer");
        if DISPENSABLE.contains(&name) {
            tracing::warn!("the parameter '{name}' in the store's URL has no effect");
        } else if !demands_nothing {
            let why = format!(
                "Parlor can't obey the parameter '{name}': remove it. For a secure connection, use sslmode=verify-full"
            );
            return Err(PortError::terminal(WHAT, why));
        }
        url.take_parameter(name);
    }
    Ok(())
}

/// Checks the server's certificate against the authorities in `file`, unless TLS is switched off. By itself the driver
/// reads the file only for `verify-ca` and `verify-full`.
fn verifying_against(connect: PgConnectOptions, file: &str) -> PgConnectOptions {
    let connect = match connect.get_ssl_mode() {
        PgSslMode::Disable => return connect,
        // This word stands for the public authorities, which the driver always trusts. It is given an empty file.
        _ if file == "system" => {
            return connect
                .ssl_mode(PgSslMode::VerifyFull)
                .ssl_root_cert_from_pem(Vec::new());
        }
        PgSslMode::VerifyFull => connect,
        _ => connect.ssl_mode(PgSslMode::VerifyCa),
    };

    // The driver finds no certificate after a byte order mark. Any other file is left to it, and is read again for each
    // connection.
    match std::fs::read(file) {
        Ok(pem) if encoding::has_bom(&pem) => {
            connect.ssl_root_cert_from_pem(encoding::skim(&pem).as_bytes().to_vec())
        }
        _ => connect.ssl_root_cert(file),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn options(query: &str) -> PortResult<PgConnectOptions> {
        plain_options(&format!("postgres://a@h/d?{query}"))
    }

    #[test]
    fn a_file_of_authorities_is_used_unless_tls_is_off() {
        for (query, expected) in [
            ("sslmode=require&sslrootcert=ca.pem", "VerifyCa"),
            ("sslrootcert=ca.pem", "VerifyCa"),
            ("sslmode=verify-full&sslrootcert=ca.pem", "VerifyFull"),
            ("sslrootcert=system", "VerifyFull"),
            ("sslmode=disable&sslrootcert=ca.pem", "Disable"),
        ] {
            let mode = options(query).unwrap().get_ssl_mode();
            assert_eq!(format!("{mode:?}"), expected, "{query}");
        }
    }

    #[test]
    fn a_demand_that_the_driver_would_ignore_is_refused_by_name() {
        for pair in [
            "channel_binding=require",
            "gssencmode=require",
            "require_auth=scram-sha-256",
            "sslcrl=SECRET",
            "ssl=true",
            "SSLMODE=require",
        ] {
            let error = options(pair).unwrap_err().to_string();
            let (name, _) = pair.split_once('=').unwrap();
            assert!(error.contains(&format!("'{name}'")), "{error}");
            assert!(!error.contains("SECRET"), "{error}");
        }
        let harmless = "channel_binding=prefer&connect_timeout=5&options%5Bjit%5D=on";
        assert_eq!(options(harmless).unwrap().get_options(), Some("-c jit=on"));
    }
}
