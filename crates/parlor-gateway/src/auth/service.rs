//! The state of the routes that sign people up, in and out.

use super::{PresentedCredential, Proxies};
use crate::extract::header_text;
use axum::extract::FromRef;
use axum::http::{HeaderMap, header};
use parlor_accounts::{Accounts, Auth, GrantToken};
use parlor_model::people::account::Account;
use parlor_ports::PortResult;
use std::ops::Deref;

/// The accounts, and the proxies that are trusted to say where a caller is. Cheap to clone.
#[derive(Clone)]
pub struct AuthService {
    accounts: Accounts,
    proxies: Proxies,
}

impl AuthService {
    pub fn new(accounts: Accounts, proxies: Proxies) -> Self {
        Self { accounts, proxies }
    }

    /// The account that a request's cookie belongs to, and that cookie.
    pub(crate) async fn account_of_cookie(
        &self,
        headers: &HeaderMap,
    ) -> PortResult<Option<(Account, GrantToken)>> {
        let Some(cookie) = PresentedCredential::in_headers(headers).into_cookie() else {
            return Ok(None);
        };
        let account = self.account_with(&cookie).await?;
        Ok(account.map(|account| (account, cookie)))
    }
}

impl Deref for AuthService {
    type Target = Accounts;

    fn deref(&self) -> &Accounts {
        &self.accounts
    }
}

impl FromRef<AuthService> for Auth {
    fn from_ref(service: &AuthService) -> Self {
        service.auth.clone()
    }
}

impl FromRef<AuthService> for Proxies {
    fn from_ref(service: &AuthService) -> Self {
        service.proxies.clone()
    }
}

pub(crate) fn user_agent(headers: &HeaderMap) -> Option<&str> {
    header_text(headers, header::USER_AGENT)
}
