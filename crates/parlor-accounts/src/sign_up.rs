//! Who may make an account for themselves.

use super::Auth;
use crate::AccountError;
use parlor_model::people::account::Account;
use parlor_ports::accounts::{CreateResult, PasswordHash};
use parlor_ports::invitations;
use serde::{Deserialize, Serialize};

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
        (account, is_guest): (&Account, bool),
        password: &PasswordHash,
        invitation: &str,
    ) -> Result<CreateResult, AccountError> {
        let store = &auth.store;
        let create = || match is_guest {
            true => store.register_guest(account, password),
            false => store.create_account(account, password),
        };
        if self != Self::Invitation {
            return Ok(create().await?);
        }

        let code = invitations::digest(invitation);
        let expires_at = store.take_invitation(&code).await?;
        let expires_at = expires_at.filter(|at| *at > account.created_at);
        let wrong = || {
            AccountError::Uninvited("the invitation is wrong, used or expired: ask for a new one")
        };
        let expires_at = expires_at.ok_or_else(wrong)?;

        let made = create().await?;
        if made == CreateResult::Taken {
            store.add_invitation(&code, expires_at).await?;
        }
        Ok(made)
    }
}
