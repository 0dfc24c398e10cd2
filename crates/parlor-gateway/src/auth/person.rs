//! Extractors that identify the caller from a request's credentials.

use crate::extract::header_text;
use crate::problem::Problem;
use axum::extract::{FromRef, FromRequestParts, OptionalFromRequestParts};
use axum::http::request::Parts;
use axum::http::{Extensions, HeaderMap, HeaderName, HeaderValue, Method, StatusCode, header};
use parlor_accounts::{Auth, GrantToken, SignedInPerson, is_same, signed_out};
use parlor_model::Slug;
use parlor_model::people::account::AccountRole;
use parlor_ports::keys::KEY_TAG;
use parlor_services::talk::error::{TalkError, TalkResult};
use parlor_services::talk::visitor::Visitor;
use parlor_talks::{CastView, Talks};
use std::ops::Deref;

/// The cookie of somebody who signed in on the page.
pub const COOKIE: &str = "parlor_session";
/// The header that a page must send along with its cookie to change anything.
pub const CSRF_HEADER: HeaderName = HeaderName::from_static("x-parlor-csrf");

/// A signed-in person. As an extractor it responds with 401 `sign_in_required` to an anonymous caller;
/// `Option<Person>` gives `None` instead. Invalid credentials are refused either way.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Person {
    signed_in: SignedInPerson,
    is_operator: bool,
}

/// Marks a request whose sender may operate the server, whoever they are signed in as.
#[derive(Clone, Copy)]
pub(crate) struct OperatorRequest;

impl Deref for Person {
    type Target = SignedInPerson;

    fn deref(&self) -> &SignedInPerson {
        &self.signed_in
    }
}

impl Person {
    fn new(signed_in: SignedInPerson) -> Self {
        Self {
            is_operator: signed_in.role == AccountRole::Admin,
            signed_in,
        }
    }

    /// Gives the person an operator's rights if their request has that mark.
    pub(crate) fn with_rights_of(mut self, request: &Extensions) -> Self {
        self.is_operator |= request.get::<OperatorRequest>().is_some();
        self
    }

    pub(crate) fn cast_view(&self) -> CastView {
        CastView {
            account: Some(self.account.0),
            is_guest: self.username.is_guest(),
        }
    }

    /// The person as a member of talks, with the rights of their token and their request.
    pub(crate) async fn visitor(&self, talks: &Talks) -> TalkResult<Visitor> {
        Ok(Visitor {
            may_edit: self.may_edit(),
            is_operator: self.is_operator,
            ..talks.visitor(self.account.0).await?
        })
    }

    /// Refuses an edit in a world whose players only play, unless the token is a game's own.
    pub(crate) fn check_may_edit(&self, talks: &Talks, world: &Slug) -> TalkResult<()> {
        if self.may_edit() {
            return Ok(());
        }
        talks.check_players_may_edit(world)
    }

    /// Refuses guests, for anything that costs or reveals more than their few lines.
    pub(crate) fn require_account(&self) -> Result<(), Problem> {
        if self.username.is_guest() {
            Err(TalkError::AccountRequired.into())
        } else {
            Ok(())
        }
    }
}

/// Somebody who has signed in, with the name that they chose.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct NamedPerson(pub(crate) Person);

/// An administrator, according to their account's current role. Any other signed-in caller gets 403 `not_admin`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Admin(pub Person);

/// The credential that a request presents.
pub(crate) enum PresentedCredential {
    Bearer(String),
    /// The value of our cookie, well formed.
    Cookie(GrantToken),
    /// No credential of ours.
    Nothing,
}

impl PresentedCredential {
    /// A token takes precedence over a cookie. An API key doesn't count as a token.
    pub(crate) fn in_headers(headers: &HeaderMap) -> Self {
        match bearer(headers) {
            Some(token) if !token.starts_with(KEY_TAG) => Self::Bearer(token.to_owned()),
            _ => cookie(headers).map_or(Self::Nothing, Self::Cookie),
        }
    }

    pub(crate) fn into_cookie(self) -> Option<GrantToken> {
        match self {
            Self::Cookie(cookie) => Some(cookie),
            Self::Bearer(_) | Self::Nothing => None,
        }
    }
}

impl<S: Send + Sync> FromRequestParts<S> for Person
where
    Auth: FromRef<S>,
{
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, Problem> {
        let person =
            <Self as OptionalFromRequestParts<S>>::from_request_parts(parts, state).await?;
        let detail = "this is for signed-in people: send an access token as 'Authorization: Bearer ..' \
                      (POST /login gives one)";
        person.ok_or_else(|| sign_in_required(detail))
    }
}

impl<S: Send + Sync> OptionalFromRequestParts<S> for Person
where
    Auth: FromRef<S>,
{
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Option<Self>, Problem> {
        let auth = Auth::from_ref(state);
        let person = Person::of_request(&auth, &parts.method, &parts.headers).await?;
        Ok(person.map(|person| person.with_rights_of(&parts.extensions)))
    }
}

impl<S: Send + Sync> FromRequestParts<S> for NamedPerson
where
    Auth: FromRef<S>,
{
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, Problem> {
        let person = <Person as FromRequestParts<S>>::from_request_parts(parts, state).await?;
        // A cookie is resolved through the account, so the name is already there. A token doesn't carry it.
        if let PresentedCredential::Cookie(_) = PresentedCredential::in_headers(&parts.headers) {
            return Ok(Self(person));
        }
        let account = Auth::from_ref(state).store.account(person.account).await?;
        let name = account.ok_or_else(signed_out)?.chosen_name();
        Ok(Self(Person {
            signed_in: SignedInPerson {
                name,
                ..person.signed_in
            },
            ..person
        }))
    }
}

impl<S: Send + Sync> FromRequestParts<S> for Admin
where
    Auth: FromRef<S>,
{
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, Problem> {
        let person = <Person as FromRequestParts<S>>::from_request_parts(parts, state).await?;
        let auth = Auth::from_ref(state);
        let account = auth
            .store
            .account(person.account)
            .await?
            .ok_or_else(signed_out)?;
        if account.role == AccountRole::Admin {
            return Ok(Self(person));
        }
        Err(Problem::forbidden(
            "not_admin",
            "only an administrator may do this: 'parlor account promote' makes one",
        ))
    }
}

impl Person {
    /// Identifies the sender of a request from its method and headers; `None` if they are not signed in.
    ///
    /// # Errors
    /// 401 if the credential is invalid or expired; 403 `csrf` if the request uses a cookie in a way that only a
    /// page of this server may.
    pub(crate) async fn of_request(
        auth: &Auth,
        method: &Method,
        headers: &HeaderMap,
    ) -> Result<Option<Self>, Problem> {
        match PresentedCredential::in_headers(headers) {
            PresentedCredential::Bearer(token) => Self::of_token(auth, &token).await.map(Some),
            PresentedCredential::Cookie(cookie) => {
                check_csrf(method, headers, &cookie)?;
                Ok(auth.person_with(&cookie).await?.map(Self::new))
            }
            PresentedCredential::Nothing => Ok(None),
        }
    }

    /// The person that an access token belongs to.
    pub(crate) async fn of_token(auth: &Auth, token: &str) -> Result<Self, Problem> {
        Ok(Self::new(auth.verify_token(token).await?.person))
    }
}

/// A browser sends its cookie with any request that a page makes, and `SameSite` doesn't stop pages on other ports
/// of this machine. So a request that changes something needs the token that only our page knows. A WebSocket must
/// have our page as its origin instead, because scripts can't add headers to one.
fn check_csrf(method: &Method, headers: &HeaderMap, cookie: &GrantToken) -> Result<(), Problem> {
    let is_from_own_page = if headers.contains_key(header::UPGRADE) {
        header_text(headers, &header::ORIGIN)
            .and_then(crate::operator::authority_of)
            .is_some_and(|authority| {
                Some(authority.as_str()) == header_text(headers, &header::HOST)
            })
    } else if matches!(*method, Method::GET | Method::HEAD | Method::OPTIONS) {
        return Ok(());
    } else {
        header_text(headers, &CSRF_HEADER).is_some_and(|token| is_same(token, &cookie.csrf()))
    };
    if is_from_own_page {
        return Ok(());
    }
    Err(Problem::forbidden(
        "csrf",
        "only a page of this server may do this with a cookie: send 'x-parlor-csrf' as GET /session \
         returns it, or an access token instead of the cookie",
    ))
}

/// The token of `Authorization: Bearer`.
pub(crate) fn bearer(headers: &HeaderMap) -> Option<&str> {
    let value = header_text(headers, header::AUTHORIZATION)?;
    let (scheme, token) = value.trim().split_once(' ')?;
    let token = token.trim();
    (scheme.eq_ignore_ascii_case("bearer") && !token.is_empty()).then_some(token)
}

fn cookie(headers: &HeaderMap) -> Option<GrantToken> {
    headers
        .get_all(header::COOKIE)
        .iter()
        .filter_map(|value| value.to_str().ok())
        .flat_map(|value| value.split(';'))
        .filter_map(|pair| pair.trim().split_once('='))
        .filter(|(name, _)| *name == COOKIE)
        .find_map(|(_, value)| GrantToken::parse(value))
}

/// The error for a caller who is not signed in.
pub(crate) fn sign_in_required(detail: &str) -> Problem {
    unauthorized("sign_in_required", detail, "Bearer")
}

pub(crate) fn unauthorized(code: &'static str, detail: &str, challenge: &'static str) -> Problem {
    let challenge = HeaderValue::from_static(challenge);
    Problem::new(StatusCode::UNAUTHORIZED, code, detail)
        .with_header(header::WWW_AUTHENTICATE, challenge)
}
