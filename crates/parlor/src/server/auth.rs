//! Where people sign in: here, or at the roles to which a gateway forwards.

use crate::config::Settings;
use crate::ids::random_id;
use anyhow::Context;
use parlor_gateway::auth::{Proxies, SigningKey};
use parlor_gateway::{Auth, AuthMode, AuthService, HttpProxy, Upstreams, WebSocketProxy};
use parlor_model::Clock;
use parlor_ports::store::Store;
use std::io;
use std::sync::Arc;
use tokio_util::sync::CancellationToken;

/// Where people sign in: at the role that the settings name, or in this process.
pub(crate) fn sign_in(
    settings: &Settings,
    store: &Arc<dyn Store>,
    clock: &Arc<dyn Clock>,
) -> anyhow::Result<AuthMode> {
    let proxies = proxies(settings)?;
    match &settings.auth_addr {
        Some(address) => HttpProxy::new("auth", address, proxies)
            .map(AuthMode::There)
            .map_err(anyhow::Error::msg),
        None => {
            let key = SigningKey::load_or_make(&settings.data_dir);
            let key = key.or_else(|error| ephemeral_key(settings, error))?;
            let service = service_with(key, settings, store, clock)?;
            Ok(AuthMode::Here(
                service.on_own_machine(settings.listen.ip().is_loopback()),
            ))
        }
    }
}

/// The proxies that are trusted to report the client's address.
fn proxies(settings: &Settings) -> anyhow::Result<Proxies> {
    Proxies::new(&settings.trusted_proxies).map_err(|why| anyhow::anyhow!("trusted_proxies: {why}"))
}

/// The roles to which a gateway forwards requests.
pub(crate) fn upstreams(
    settings: &Settings,
    shutdown: &CancellationToken,
) -> anyhow::Result<Upstreams> {
    let proxies = proxies(settings)?;
    let characters = settings.characters_addr.as_deref();
    let characters =
        characters.map(|address| HttpProxy::new("characters", address, proxies.clone()));
    let chat = settings.chat_addr.as_deref();
    let chat = chat.map(|address| WebSocketProxy::new(address, proxies.clone(), shutdown.clone()));
    Ok(Upstreams {
        characters: characters.transpose().map_err(anyhow::Error::msg)?,
        chat: chat.transpose().map_err(anyhow::Error::msg)?,
    })
}

/// Signs people in with the key of the data directory.
pub(crate) fn service(
    settings: &Settings,
    store: &Arc<dyn Store>,
    clock: &Arc<dyn Clock>,
) -> anyhow::Result<AuthService> {
    let key = SigningKey::load_or_make(&settings.data_dir)
        .context("the key that signs access tokens can't be read or created (see --data-dir)")?;
    service_with(key, settings, store, clock)
}

fn service_with(
    key: SigningKey,
    settings: &Settings,
    store: &Arc<dyn Store>,
    clock: &Arc<dyn Clock>,
) -> anyhow::Result<AuthService> {
    let auth = Auth::new(store.clone(), clock.clone()).with_issuer(settings.issuer()?);
    let service = AuthService::new(auth, key, Arc::new(random_id), proxies(settings)?);
    Ok(service.with_sign_up(settings.sign_up))
}

/// Falls back to a temporary key if the data directory is unwritable. Open worlds need no sign-in, and people who do
/// sign in must renew their token after a restart.
fn ephemeral_key(settings: &Settings, error: io::Error) -> anyhow::Result<SigningKey> {
    let unwritable = [
        io::ErrorKind::PermissionDenied,
        io::ErrorKind::ReadOnlyFilesystem,
    ];
    if !unwritable.contains(&error.kind()) {
        return Err(error).context("the key that signs access tokens can't be read or created");
    }
    let dir = settings.data_dir.display();
    tracing::warn!(%dir, %error, "access tokens are signed with a temporary key, and won't work after a restart");
    Ok(SigningKey::passing()?)
}
