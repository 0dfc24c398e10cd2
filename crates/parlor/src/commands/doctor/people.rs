//! Checks that people can sign in, that a given token is valid, and that they can reach the
//! characters.

use super::roles::RunningRoles;
use super::{ANSWER_WITHIN, DoctorArgs, Finding};
use chrono::{DateTime, Utc};
use parlor_accounts::issuer_addresses::describe_change;
use parlor_accounts::{TokenError, Verifier};
use parlor_console::http::client_for;
use parlor_gateway::GrpcCourier;
use parlor_model::text::server_url::redact;
use parlor_ports::accounts::AccountStore;
use parlor_ports::store::Store;
use parlor_server::config::Config;
use parlor_server::process::strangers;
use parlor_world::{Access, World};
use reqwest::{Client, StatusCode, Upgraded, header};
use serde_json::Value;
use std::sync::Arc;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use uuid::Uuid;

/// Any sixteen bytes will do: the server's answer to the key is not checked (RFC 6455, 1.3).
const UPGRADE_KEY: &str = "dGhlIHNhbXBsZSBub25jZQ==";
/// Close codes of chat-ws, as documented in docs/reference/frames.md.
const UNAUTHORIZED: u16 = 4401;
const NOT_FOUND: u16 = 4404;
/// The first byte of an unfragmented close frame. The frame is unmasked, so its code follows the length.
const CLOSE: u8 = 0x88;

/// Findings about worlds where people sign in, and about the token if one was given.
pub(super) async fn findings(
    config: &Config,
    store: Option<(&dyn Store, &RunningRoles)>,
    worlds: &[Arc<World>],
    args: &DoctorArgs,
    url: &str,
    now: DateTime<Utc>,
) -> Vec<Finding> {
    let mut findings = Vec::new();
    let token = args.token.as_deref();
    let client = match client_for(url).timeout(ANSWER_WITHIN).build() {
        Ok(client) => client,
        Err(error) => return vec![Finding::bad("auth", error, "see the message")],
    };

    let risk = strangers::risk(worlds, config);
    findings.extend(risk.map(|risk| Finding::bad("strangers", risk, strangers::REMEDY)));
    if config.settings.require_sign_in || worlds.iter().any(|world| world.access == Access::Session)
    {
        findings.push(auth_finding(config, &client, url).await);
    }
    if let (Some(token), Some((store, _))) = (token, store) {
        findings.push(token_finding(store, token, now).await);
    }
    if worlds.iter().any(|world| world.has_chat()) {
        findings
            .push(chat_ws_finding(&client, args.chat_url.as_deref().unwrap_or(url), token).await);
        if let Some((_, roles)) = store {
            findings.extend(deliveries_finding(roles).await);
        }
    }
    findings
}

/// Reports a problem if people have signed in through an address of the issuer that no longer leads
/// to their accounts.
pub(super) async fn issuer(config: &Config, store: &dyn Store) -> Option<Finding> {
    let issuers = match store.issuers().await {
        Ok(known) => known,
        Err(error) => {
            return Some(Finding::undecided(
                "issuer",
                "where people have signed in",
                error,
            ));
        }
    };
    let (problem, remedy) = describe_change(&issuers, config.settings.issuer_url())?;
    Some(Finding::bad("issuer", problem, remedy))
}

/// Checks that the auth role responds, and has public keys for verifying tokens.
async fn auth_finding(config: &Config, client: &Client, gateway: &str) -> Finding {
    let base = match &config.settings.auth_addr {
        Some(address) if address.contains("://") => address.clone(),
        Some(address) => format!("http://{address}"),
        None => gateway.to_owned(),
    };
    let base = base.trim_end_matches('/');
    let url = format!("{base}/.well-known/jwks.json");

    let remedy =
        "start it (`parlor run auth`, or `parlor up`), or check --auth-addr; its log says more";
    let answer = match client.get(&url).send().await {
        Ok(answer) if answer.status().is_success() => answer.json::<Value>().await,
        Ok(answer) => {
            return Finding::bad(
                "auth",
                format!("{url} answers {}", answer.status(), url = redact(&url)),
                remedy,
            );
        }
        Err(_) => {
            return Finding::bad(
                "auth",
                format!("nobody answers at {base}", base = redact(base)),
                remedy,
            );
        }
    };

    let key_count = answer
        .ok()
        .and_then(|set| set["keys"].as_array().map(Vec::len));
    match key_count {
        Some(key_count @ 1..) => Finding::good(
            "auth",
            format!(
                "{base} answers, with {key_count} public key(s)",
                base = redact(base)
            ),
        ),
        _ => Finding::bad(
            "auth",
            format!("{url} has no public key", url = redact(&url)),
            remedy,
        ),
    }
}

/// Checks that an access token is valid under the keys that the roles use.
async fn token_finding(store: &dyn Store, token: &str, now: DateTime<Utc>) -> Finding {
    let keys = match AccountStore::public_keys(store).await {
        Ok(keys) => keys,
        Err(error) => return Finding::bad("token", error, "check the store"),
    };

    let verification = Verifier::of(&keys).read(token, now);
    if let Ok(checked) = &verification
        && let Ok(None) = store.granted(checked.person.sign_in, now).await
    {
        let detail = "its sign-in has ended";
        return Finding::bad("token", detail, "sign in again (POST /login)");
    }

    match verification {
        Ok(checked) => Finding::good(
            "token",
            format!(
                "good: of {}, until {}",
                checked.person.username,
                checked.ends_at.format("%Y-%m-%d %H:%M:%S UTC")
            ),
        ),
        Err(error) => {
            let remedy = match error {
                TokenError::Expired => {
                    "renew it (POST /refresh), or sign in again; tokens live 15 minutes"
                }
                TokenError::UnknownKey => {
                    "it was made by another installation, or its key is long gone: sign in again"
                }
                _ => "it is not an access token of this server: sign in (POST /login)",
            };
            Finding::bad("token", error, remedy)
        }
    }
}

/// Checks that a WebSocket opens and that the token is accepted. It requests a character that
/// doesn't exist, so no session begins.
async fn chat_ws_finding(client: &Client, base: &str, token: Option<&str>) -> Finding {
    let base = base.trim_end_matches('/');
    let url = format!("{base}/ws/{}", Uuid::nil());
    let mut request = client
        .get(&url)
        .header(header::CONNECTION, "Upgrade")
        .header(header::UPGRADE, "websocket")
        .header(header::SEC_WEBSOCKET_VERSION, "13")
        .header(header::SEC_WEBSOCKET_KEY, UPGRADE_KEY);
    if let Some(token) = token {
        request = request.bearer_auth(token);
    }

    let start_remedy = "start it (`parlor run chat-ws`), or name its address with --chat-url";
    let answer = match request.send().await {
        Ok(answer) if answer.status() == StatusCode::SWITCHING_PROTOCOLS => answer,
        Ok(answer) if answer.status() == StatusCode::NOT_FOUND => {
            let detail = format!("nobody takes WebSockets at {base}", base = redact(base));
            return Finding::bad("chat-ws", detail, start_remedy);
        }
        Ok(answer) => {
            let detail = format!(
                "{base}/ws answers {} instead of a WebSocket",
                answer.status(),
                base = redact(base)
            );
            let remedy = "check that proxies pass upgrades on, and check PARLOR_ALLOWED_HOSTS";
            return Finding::bad("chat-ws", detail, remedy);
        }
        Err(_) => {
            return Finding::bad(
                "chat-ws",
                format!("nobody answers at {base}", base = redact(base)),
                start_remedy,
            );
        }
    };

    let closed = match answer.upgrade().await {
        Ok(stream) => tokio::time::timeout(ANSWER_WITHIN, close_code(stream)).await,
        Err(error) => return Finding::bad("chat-ws", error, start_remedy),
    };
    finding_for_close_code(base, closed.ok().flatten(), token)
}

/// Judges the `code` with which the WebSocket at `base` was closed, which is `None` if none came in time. The requested
/// character doesn't exist, so "not found" means that the token was accepted.
fn finding_for_close_code(base: &str, code: Option<u16>, token: Option<&str>) -> Finding {
    match (code, token) {
        (Some(UNAUTHORIZED), None) => Finding::good(
            "chat-ws",
            format!(
                "{base} takes WebSockets (add --token to check a token too)",
                base = redact(base)
            ),
        ),
        (Some(NOT_FOUND), Some(_)) => Finding::good(
            "chat-ws",
            format!(
                "{base} takes WebSockets, and this token",
                base = redact(base)
            ),
        ),
        (Some(UNAUTHORIZED), Some(_)) => Finding::bad(
            "chat-ws",
            format!("{base} refuses this token", base = redact(base)),
            "see the line 'token'; chat-ws must have the same store as the role that signs people in",
        ),
        (code, _) => Finding::bad(
            "chat-ws",
            match code {
                Some(code) => format!(
                    "{base} closes the WebSocket with {code}",
                    base = redact(base)
                ),
                None => format!(
                    "{base} opens a WebSocket and says nothing",
                    base = redact(base)
                ),
            },
            "see its log; docs/reference/frames.md says what the code means",
        ),
    }
}

/// Reads the code with which the server closes the connection, which it does at once.
async fn close_code(mut stream: Upgraded) -> Option<u16> {
    let mut frame = [0; 4];
    stream.read_exact(&mut frame).await.ok()?;
    // The connection ends whether or not this succeeds.
    let _ = stream.shutdown().await;
    let [kind, _length, high, low] = frame;
    (kind == CLOSE).then_some(u16::from_be_bytes([high, low]))
}

/// Checks that each chat-ws process can be reached at the address where it receives updates.
async fn deliveries_finding(roles: &RunningRoles) -> Option<Finding> {
    let courier = GrpcCourier::default();
    let mut reachable = Vec::new();
    let mut unreachable = Vec::new();
    for record in roles.up() {
        let Some(address) = &record.report.deliveries else {
            continue;
        };
        match courier.reach(address).await {
            Ok(()) => reachable.push(address.clone()),
            Err(error) => unreachable.push(format!("{address} ({error})")),
        }
    }

    if !unreachable.is_empty() {
        return Some(Finding::bad(
            "deliveries",
            format!(
                "can't send updates to chat-ws at {}",
                unreachable.join(", ")
            ),
            "set PARLOR_DELIVERIES and PARLOR_DELIVERIES_AT of chat-ws to an address that the others reach; \
             meanwhile answers come a second or two late",
        ));
    }
    if reachable.is_empty() {
        return None;
    }
    let detail = format!("chat-ws receives updates at {}", reachable.join(", "));
    Some(Finding::good("deliveries", detail))
}
