//! Why a request about an account is refused.

use parlor_model::people::account::NAME_RULE;
use parlor_ports::PortError;

/// Each message names its remedy. None says which part of a token was wrong.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum AccountError {
    #[error("{0}")]
    InvalidToken(String),
    #[error("{0}")]
    InvalidKey(String),
    #[error("username or password is wrong")]
    WrongCredentials,
    #[error("the refresh token was used already, has expired or is invalid: sign in again")]
    WrongRefreshToken,
    /// Somebody who is signed in has failed to confirm their password.
    #[error("this is not your password")]
    WrongPassword,
    #[error("this account is suspended: ask the person who runs this server")]
    Suspended,
    #[error("{why}: wait {seconds} s")]
    TooManyTries { why: &'static str, seconds: i64 },

    #[error("nobody can sign up here: ask whoever runs this server for an account")]
    SignUpClosed,
    #[error("{0}")]
    Uninvited(&'static str),
    #[error("there are no guests here: sign in, or sign up")]
    NoGuests,
    #[error("this username is taken: choose another one")]
    UsernameTaken,
    #[error("{0}")]
    InvalidUsername(String),
    /// A backend's id for its user is unusable.
    #[error("{0}")]
    InvalidUser(String),
    #[error("{NAME_RULE}")]
    InvalidName,
    #[error("'zone' must be the name of a time zone, such as Europe/Lisbon")]
    InvalidZone,
    #[error("{0}")]
    WeakPassword(String),

    #[error("{0}")]
    Unavailable(&'static str),
    /// The system gave no random bytes, or a hash could not be computed.
    #[error("internal server error: see the server's log")]
    Internal,
    #[error(transparent)]
    Port(#[from] PortError),
}

/// The error for a token whose sign-in has ended.
pub fn signed_out() -> AccountError {
    AccountError::InvalidToken("you are signed out: sign in again".to_owned())
}

pub fn invalid_token() -> AccountError {
    let why = "the access token was not issued by this server: sign in again";
    AccountError::InvalidToken(why.to_owned())
}

/// Expiry has its own message, so that a client knows to renew the token.
pub(crate) fn expired_token() -> AccountError {
    let why = "the access token has expired: renew it, or sign in again";
    AccountError::InvalidToken(why.to_owned())
}
