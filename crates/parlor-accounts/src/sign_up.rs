//! Who may make an account for themselves.

use super::Auth;
use crate::AccountError;
use parlor_model::people::account::Account;
use parlor_ports::accounts::{CreateResult, PasswordHash};
use parlor_ports::invitations;
use serde::{Deserialize, Serialize};

/// The account that somebody signs up for.
#[derive(Clone, Copy)]
pub(super) enum SignUpAccount<'a> {
    New(&'a Account),
    /// It has the id of the guest that they have been so far.
    FormerGuest(&'a Account),
}

/// Who may sign up.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum SignUp {
    /// Everybody.
    #[default]
    Open,
    /// Whoever brings an invitation.
    Invitation,
    /// Nobody.
    Closed,
}

impl SignUp {
    /// Refuses early if sign-up is closed, or if a required invitation is missing.
    pub(super) fn check(self, invitation: &str) -> Result<(), AccountError> {
        match self {
            Self::Closed => Err(AccountError::SignUpClosed),
            Self::Invitation if invitation.trim().is_empty() => Err(AccountError::Uninvited(
                "signing up here needs an invitation: ask whoever runs this server for one",
            )),
            Self::Open | Self::Invitation => Ok(()),
        }
    }

    /// Creates the account, or turns a guest into a real one. The invitation is restored if the username is taken.
    pub(super) async fn create(
        self,
        auth: &Auth,
        newcomer: SignUpAccount<'_>,
        password: &PasswordHash,
        invitation: &str,
    ) -> Result<CreateResult, AccountError> {
        let store = &auth.store;
        let (SignUpAccount::New(account) | SignUpAccount::FormerGuest(account)) = newcomer;
        let create = || match newcomer {
            SignUpAccount::New(_) => store.create_account(account, password),
            SignUpAccount::FormerGuest(_) => store.register_guest(account, password),
        };
        if self != Self::Invitation {
            return Ok(create().await?);
        }

        let code = invitations::digest(invitation);
        let expires_at = store
            .take_invitation(&code)
            .await?
            .filter(|at| *at > account.created_at)
            .ok_or(AccountError::Uninvited(
                "the invitation is wrong, used or expired: ask for a new one",
            ))?;

        let result = create().await?;
        if result == CreateResult::Taken {
            store.add_invitation(&code, expires_at).await?;
        }
        Ok(result)
    }
}
