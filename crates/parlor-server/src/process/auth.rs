//! Where people sign in: here, or at the roles to which a gateway forwards.

use crate::config::Settings;
use crate::process::server::Server;
use anyhow::Context;
use parlor_accounts::{Accounts, Auth, SigningKey};
use parlor_gateway::auth::Proxies;
use parlor_gateway::{AuthMode, AuthService, HttpProxy, Upstreams, WebSocketProxy};
use parlor_runtime::ids::random_id;
use std::io;
use std::sync::Arc;

impl Server {
    /// Where people sign in: at the role that the settings name, or in this process.
    pub(super) fn sign_in(&self) -> anyhow::Result<AuthMode> {
        let settings = &self.parts.settings;
        let proxies = proxies(settings)?;
        if let Some(address) = &settings.auth_addr {
            let proxy = HttpProxy::new("auth", address, proxies).map_err(anyhow::Error::msg)?;
            return Ok(AuthMode::There(proxy));
        }
        let key = SigningKey::load_or_make(&settings.data_dir)
            .or_else(|error| ephemeral_key(settings, error))?;
        Ok(AuthMode::Here(self.auth_service_with(key)?))
    }

    /// The sign-in service, using the signing key in the data directory.
    pub(crate) fn auth_service(&self) -> anyhow::Result<AuthService> {
        let key = SigningKey::load_or_make(&self.parts.settings.data_dir).context(
            "the key that signs access tokens can't be read or created (see --data-dir)",
        )?;
        self.auth_service_with(key)
    }

    fn auth_service_with(&self, key: SigningKey) -> anyhow::Result<AuthService> {
        let settings = &self.parts.settings;
        let accounts = Accounts::new(self.auth()?, key, Arc::new(random_id))
            .on_own_machine(!self.is_public())
            .with_sign_up(settings.sign_up);
        Ok(AuthService::new(accounts, proxies(settings)?))
    }

    /// The verifier of access tokens.
    pub fn auth(&self) -> anyhow::Result<Auth> {
        let auth = Auth::new(self.parts.store.clone(), self.parts.clock.clone());
        Ok(auth.with_issuer(self.parts.settings.issuer()?))
    }

    /// The roles to which a gateway forwards requests.
    pub(super) fn upstreams(&self) -> anyhow::Result<Upstreams> {
        let settings = &self.parts.settings;
        let proxies = proxies(settings)?;
        let characters = settings
            .characters_addr
            .as_deref()
            .map(|address| HttpProxy::new("characters", address, proxies.clone()));
        let chat = settings
            .chat_addr
            .as_deref()
            .map(|address| WebSocketProxy::new(address, proxies.clone(), self.shutdown()));
        Ok(Upstreams {
            characters: characters.transpose().map_err(anyhow::Error::msg)?,
            chat: chat.transpose().map_err(anyhow::Error::msg)?,
        })
    }
}

/// The proxies that are trusted to report the client's address.
pub(super) fn proxies(settings: &Settings) -> anyhow::Result<Proxies> {
    Proxies::new(&settings.trusted_proxies).map_err(|why| anyhow::anyhow!("trusted_proxies: {why}"))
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
    Ok(SigningKey::ephemeral()?)
}
