//! The statuses and codes of refusals that concern accounts.

use super::person::unauthorized;
use crate::problem::Problem;
use axum::http::{HeaderValue, StatusCode, header};
use parlor_accounts::AccountError;

impl From<AccountError> for Problem {
    fn from(error: AccountError) -> Self {
        let detail = error.to_string();
        // OAuth clients expect this name for the error.
        let invalid_grant =
            |code| unauthorized(code, &detail, "Bearer").with("error", "invalid_grant");

        match error {
            AccountError::InvalidToken(_) => {
                unauthorized("invalid_token", &detail, "Bearer error=\"invalid_token\"")
            }
            AccountError::InvalidKey(_) => {
                Self::new(StatusCode::UNAUTHORIZED, "invalid_api_key", detail)
            }
            AccountError::WrongCredentials => invalid_grant("wrong_credentials"),
            AccountError::WrongRefreshToken => invalid_grant("invalid_refresh_token"),
            AccountError::WrongPassword => Self::forbidden("wrong_password", detail),
            AccountError::Suspended => Self::forbidden("account_suspended", detail),
            AccountError::TooManyTries { seconds, .. } => {
                Self::new(StatusCode::TOO_MANY_REQUESTS, "too_many_tries", detail)
                    .with_header(header::RETRY_AFTER, HeaderValue::from(seconds))
            }

            AccountError::SignUpClosed => Self::forbidden("sign_up_closed", detail),
            AccountError::Uninvited(_) => {
                Self::forbidden("invitation_required", detail).with("field", "invitation")
            }
            AccountError::NoGuests => Self::forbidden("no_guests", detail),
            AccountError::UsernameTaken => Self::conflict("username_taken", detail),
            AccountError::InvalidUsername(_) => Self::refused("invalid_username", detail),
            AccountError::InvalidUser(_) => Self::refused("invalid_user", detail),
            AccountError::InvalidName => Self::refused("invalid_name", detail),
            AccountError::InvalidZone => {
                Self::refused("invalid_zone", detail).with("field", "zone")
            }
            AccountError::WeakPassword(_) => Self::refused("weak_password", detail),

            AccountError::Unavailable(_) => Self::unavailable(detail),
            AccountError::Internal => Self::internal(),
            AccountError::Port(error) => error.into(),
        }
    }
}
