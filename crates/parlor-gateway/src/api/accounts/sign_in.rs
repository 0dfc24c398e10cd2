//! Signing up, in and out. The `auth` role also serves these on its own.

use super::json::Account;
use super::no_store;
use crate::auth::{
    AuthService, COOKIE, ClientAddress, FormOrJson, Person, PresentedCredential, user_agent,
};
use crate::described::ToSchema;
use crate::extract::header_text;
use crate::middleware::request_span::scheme;
use crate::openapi::errors::FormErrors;
use crate::operator::FromHere;
use crate::problem::Problem;
use axum::Json;
use axum::extract::State;
use axum::http::{HeaderMap, HeaderValue, Method, StatusCode, header};
use axum::response::{IntoResponse, Response};
use chrono::{DateTime, Utc};
use parlor_accounts::{
    ACCESS_LIFE, Credentials, GRANT_LIFE, GrantToken, SignUp, SignUpRequest, TokenPair,
    invalid_token, key_set,
};
use parlor_macros::operation;
use parlor_ports::accounts::GrantKind;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use uuid::Uuid;

/// The longest time for which browsers keep a cookie.
const GUEST_COOKIE_LIFE: chrono::TimeDelta = chrono::TimeDelta::days(400);

/// A request for a new account.
#[derive(Debug, Default, Deserialize, ToSchema)]
#[serde(default)]
#[schema(example = json!({"username": "marla", "name": "Marla Quince", "password": "two wet umbrellas"}))]
pub(crate) struct Register {
    /// 3 to 64 letters, digits and `. _ - @ +`; unique, ignoring case.
    username: String,
    /// What characters call them: 1 to 100 characters in one line, none of them hidden. If omitted, characters use no
    /// name, and the account's `name` is the username.
    name: String,
    /// 8 to 256 characters. Common passwords are refused, unless the server can only be reached from its own machine.
    password: String,
    /// An invitation code, if the server requires one.
    invitation: String,
}

/// Sign up
///
/// With the cookie of a guest, that guest becomes the account: their talks and the cookie stay. After many sign-ups
/// from one address, further ones have to wait (`retry-after`).
#[operation(post, path = "/register", tag = "people",
    request_body(content = Register),
    responses(
        (status = 201, body = Account, description = "They have an account now."),
        (status = 403, description = "`sign_up_closed`, `invitation_required`"),
        (status = 409, description = "`username_taken`"),
        (status = 422, description = "`invalid_username`, `invalid_name`, `weak_password`"),
        (status = 429, description = "`too_many_tries`"),
        FormErrors,
    ))]
pub(crate) async fn register(
    State(service): State<AuthService>,
    ClientAddress(address): ClientAddress,
    FromHere(is_here): FromHere,
    headers: HeaderMap,
    FormOrJson(body): FormOrJson<Register>,
) -> Result<Response, Problem> {
    let request = SignUpRequest {
        username: body.username,
        name: body.name,
        password: body.password,
        address,
        invitation: body.invitation,
        is_here,
        cookie: PresentedCredential::in_headers(&headers).into_cookie(),
    };

    let account = service.register(request).await?;
    tracing::info!(account = %account.id, "somebody signed up");
    Ok((StatusCode::CREATED, Json(Account::of(account))).into_response())
}

/// Username and password, as the password grant of OAuth 2 sends them. With `grant_type` set to
/// `refresh_token` it is the refresh token instead.
#[derive(Debug, Default, Deserialize, ToSchema)]
#[serde(default)]
#[schema(example = json!({"username": "marla", "password": "two wet umbrellas"}))]
pub(crate) struct Login {
    /// The name that they sign in with.
    username: String,
    /// Their password.
    password: String,
    /// `password` (the default) or `refresh_token`.
    #[schema(value_type = Option<crate::word_sets::GrantTypeName>)]
    grant_type: Option<String>,
    /// With `grant_type=refresh_token`: the refresh token.
    refresh_token: Option<String>,
    // OAuth 2 clients also send these three, which are ignored.
    #[serde(rename = "scope")]
    #[schema(ignore)]
    _scope: Value,
    #[serde(rename = "client_id")]
    #[schema(ignore)]
    _client_id: Value,
    #[serde(rename = "client_secret")]
    #[schema(ignore)]
    _client_secret: Value,
}

/// What keeps a program signed in (RFC 6749, section 5.1).
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
#[schema(example = json!({"access_token": "eyJ..", "token_type": "bearer", "expires_in": 900,
    "refresh_token": "0d3c.."}))]
pub(crate) struct Tokens {
    /// To be sent as `Authorization: Bearer ..`.
    access_token: String,
    /// `bearer`
    token_type: &'static str,
    /// Seconds until the access token expires.
    expires_in: i64,
    /// Can be used once, with `POST /refresh`, which returns the next one.
    refresh_token: String,
}

/// Sign in
///
/// A wrong password and an unknown username get the same answer, and take the same time. After too many failures the
/// caller has to wait (`retry-after`).
#[operation(post, path = "/login", tag = "people",
    // Given two types for a required body, the usual generator for Python writes code that can't be imported.
    request_body(content = Login, description = "It may also be sent as a form, as OAuth 2 clients do."),
    responses(
        (status = 200, body = Tokens, description = "They are signed in."),
        (status = 400, description = "`unsupported_grant_type`"),
        (status = 401, description = "`wrong_credentials`, `invalid_refresh_token`"),
        (status = 403, description = "`account_suspended`"),
        (status = 429, description = "`too_many_tries`"),
        FormErrors,
    ))]
pub(crate) async fn login(
    State(service): State<AuthService>,
    ClientAddress(address): ClientAddress,
    headers: HeaderMap,
    FormOrJson(login): FormOrJson<Login>,
) -> Result<Response, Problem> {
    match login.grant_type.as_deref() {
        None | Some("password" | "") => {
            let credentials = Credentials {
                username: login.username,
                password: login.password,
                address,
            };
            let (account, refresh) = service
                .sign_in(credentials, GrantKind::Refresh, user_agent(&headers))
                .await?;
            Ok(token_response(&service.tokens(&account, refresh).await?))
        }
        Some("refresh_token") => {
            let token = login.refresh_token.unwrap_or_default();
            Ok(token_response(&service.refreshed(&token).await?))
        }
        Some(_) => Err(Problem::malformed(
            "unsupported_grant_type",
            "grant_type must be 'password' or 'refresh_token'",
        )
        .with("error", "unsupported_grant_type")),
    }
}

fn token_response(pair: &TokenPair) -> Response {
    let tokens = Tokens {
        access_token: pair.access.clone(),
        token_type: "bearer",
        expires_in: ACCESS_LIFE.num_seconds(),
        refresh_token: pair.refresh.reveal(),
    };
    no_store(Json(tokens))
}

/// A token to validate.
#[derive(Debug, Default, Deserialize, ToSchema)]
#[serde(default)]
#[schema(example = json!({}))]
pub(crate) struct Validate {
    /// The access token. Defaults to the one in `Authorization`.
    token: Option<String>,
}

/// The claims of a valid access token.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub(crate) struct Valid {
    /// Always true: an invalid token gets a 401.
    valid: bool,
    /// Id of the account.
    sub: Uuid,
    /// The name that they sign in with.
    username: String,
    /// `user` or `admin`
    #[schema(value_type = crate::word_sets::AccountRoleName)]
    role: &'static str,
    /// When it expires.
    expires_at: DateTime<Utc>,
}

/// Validate an access token
#[operation(post, path = "/validate", tag = "people",
    request_body(content = Validate, description = "May be empty."),
    responses(
        (status = 200, body = Valid, description = "It is valid."),
        (status = 401, description = "`invalid_token`"),
        FormErrors,
    ))]
pub(crate) async fn validate(
    State(service): State<AuthService>,
    headers: HeaderMap,
    FormOrJson(body): FormOrJson<Validate>,
) -> Result<Response, Problem> {
    let token = match (body.token, PresentedCredential::in_headers(&headers)) {
        (Some(token), _) | (None, PresentedCredential::Bearer(token)) => token,
        _ => return Err(invalid_token().into()),
    };
    let checked = service.auth.verify_token(&token).await?;
    Ok(no_store(Json(Valid {
        valid: true,
        sub: checked.person.account.0,
        username: checked.person.username.into(),
        role: checked.person.role.as_str(),
        expires_at: checked.ends_at,
    })))
}

/// A refresh token.
#[derive(Debug, Default, Deserialize, ToSchema)]
#[serde(default)]
#[schema(example = json!({"refresh_token": "0d3c.."}))]
pub(crate) struct Refresh {
    /// As returned by `POST /login` or the last refresh.
    refresh_token: String,
}

/// Renew the tokens
///
/// A refresh token can be used once. A second use means that it was stolen, so the sign-in ends for both holders.
#[operation(post, path = "/refresh", tag = "people",
    request_body(content = Refresh),
    responses(
        (status = 200, body = Tokens, description = "The new tokens."),
        (status = 401, description = "`invalid_refresh_token`"),
        FormErrors,
    ))]
pub(crate) async fn refresh(
    State(service): State<AuthService>,
    FormOrJson(body): FormOrJson<Refresh>,
) -> Result<Response, Problem> {
    Ok(token_response(
        &service.refreshed(&body.refresh_token).await?,
    ))
}

/// Sign out
///
/// Ends the sign-in of the refresh token, of the access token in `Authorization`, or of the cookie, with every token
/// and connection that comes from it. It is not an error if the sign-in has already ended.
#[operation(post, path = "/logout", tag = "people",
    request_body(content = Refresh, description = "May be empty."),
    responses(
        (status = 204, description = "They are signed out."),
        (status = 401, description = "`invalid_token`"),
        (status = 403, description = "`csrf`"),
        FormErrors,
    ))]
pub(crate) async fn logout(
    State(service): State<AuthService>,
    headers: HeaderMap,
    FormOrJson(body): FormOrJson<Refresh>,
) -> Result<Response, Problem> {
    if let Some(token) = GrantToken::parse(&body.refresh_token) {
        service.end(&token).await?;
    }
    let mut response = StatusCode::NO_CONTENT.into_response();
    match PresentedCredential::in_headers(&headers) {
        PresentedCredential::Bearer(token) => service.end_of(&token).await?,
        PresentedCredential::Cookie(cookie) => {
            // The result is not needed, but a request with a cookie must pass the check of its CSRF token.
            Person::of_request(&service.auth, &Method::POST, &headers).await?;
            service.end(&cookie).await?;
            // An empty value with a lifetime of zero deletes the cookie.
            set_cookie(&mut response, "", 0, &headers);
        }
        PresentedCredential::Nothing => {}
    }
    Ok(response)
}

/// Username and password.
#[derive(Debug, Default, Deserialize, ToSchema)]
#[serde(default)]
#[schema(example = json!({"username": "marla", "password": "two wet umbrellas"}))]
pub(crate) struct PageSignIn {
    /// The name that they sign in with.
    username: String,
    /// Their password.
    password: String,
}

/// Whether somebody is signed in on this page.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub(crate) struct SignedIn {
    /// Who; null for nobody.
    account: Option<Account>,
    /// To be sent as `x-parlor-csrf` with every request that changes something; null for nobody.
    csrf: Option<String>,
    /// Who may sign up.
    #[serde(rename = "signUp")]
    sign_up: SignUpShape,
}

/// Who may sign up.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "lowercase")]
#[schema(as = SignUp)]
enum SignUpShape {
    Open,
    Invitation,
    Closed,
}

impl From<SignUp> for SignUpShape {
    fn from(sign_up: SignUp) -> Self {
        match sign_up {
            SignUp::Open => Self::Open,
            SignUp::Invitation => Self::Invitation,
            SignUp::Closed => Self::Closed,
        }
    }
}

/// Sign in on the page
///
/// Sets a cookie that no script can read (`HttpOnly`, `SameSite=Strict`). A guest's talks come along.
#[operation(post, path = "/session", tag = "people",
    request_body(content = PageSignIn),
    responses(
        (status = 200, body = SignedIn, description = "They are signed in."),
        (status = 401, description = "`wrong_credentials`"),
        (status = 403, description = "`account_suspended`"),
        (status = 429, description = "`too_many_tries`"),
        FormErrors,
    ))]
pub(crate) async fn sign_in(
    State(service): State<AuthService>,
    ClientAddress(address): ClientAddress,
    headers: HeaderMap,
    FormOrJson(body): FormOrJson<PageSignIn>,
) -> Result<Response, Problem> {
    let credentials = Credentials {
        username: body.username,
        password: body.password,
        address,
    };
    let old_cookie = PresentedCredential::in_headers(&headers).into_cookie();
    let (account, token) = service
        .sign_in_on_page(credentials, old_cookie.as_ref(), user_agent(&headers))
        .await?;
    signed_in_response(&service, account, &token, &headers).await
}

/// Responds with the signed-in account, and sets its cookie.
pub(super) async fn signed_in_response(
    service: &AuthService,
    account: parlor_model::people::account::Account,
    token: &GrantToken,
    headers: &HeaderMap,
) -> Result<Response, Problem> {
    let life = if account.username.is_guest() {
        GUEST_COOKIE_LIFE
    } else {
        GRANT_LIFE
    };
    let mut response = no_store(Json(SignedIn {
        account: Some(Account::with_details(&*service.auth.store, account).await?),
        csrf: Some(token.csrf()),
        sign_up: service.sign_up.into(),
    }));
    set_cookie(&mut response, &token.reveal(), life.num_seconds(), headers);
    Ok(response)
}

/// Who is signed in on this page
#[operation(get, path = "/session", tag = "people",
    responses((status = 200, body = SignedIn, description = "Somebody, or nobody.")))]
pub(crate) async fn session(
    State(service): State<AuthService>,
    FromHere(is_here): FromHere,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let mut session = SignedIn {
        account: None,
        csrf: None,
        sign_up: service.sign_up.into(),
    };
    if let Some((account, cookie)) = service.account_of_cookie(&headers).await? {
        if is_here {
            service.keep_guest_from_here(&account).await?;
        }
        if account.username.is_guest() {
            // Each visit renews a guest's cookie, which is their only way to their talks.
            return signed_in_response(&service, account, &cookie, &headers).await;
        }
        session.account = Some(Account::with_details(&*service.auth.store, account).await?);
        session.csrf = Some(cookie.csrf());
    }
    Ok(no_store(Json(session)))
}

/// The password, once more.
#[derive(Debug, Default, Deserialize, ToSchema)]
#[serde(default)]
#[schema(example = json!({"password": "two wet umbrellas"}))]
pub(crate) struct OwnPassword {
    /// Their password.
    password: String,
}

/// Check your password
///
/// Lets a program confirm who is using it before it does something irreversible. After too many wrong guesses the
/// caller has to wait, as with `POST /login`.
#[operation(post, path = "/me/password/check", tag = "people", security(("bearer" = []), ("cookie" = [])),
    request_body(content = OwnPassword),
    responses(
        (status = 204, description = "The password is correct."),
        (status = 403, description = "`wrong_password`"),
        (status = 429, description = "`too_many_tries`"),
        FormErrors,
    ))]
pub(crate) async fn check_password(
    person: Person,
    State(service): State<AuthService>,
    ClientAddress(address): ClientAddress,
    FormOrJson(body): FormOrJson<OwnPassword>,
) -> Result<StatusCode, Problem> {
    service.confirm(&person, body.password, address).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// The current password and the new one.
#[derive(Debug, Default, Deserialize, ToSchema)]
#[serde(default)]
#[schema(example = json!({"password": "two wet umbrellas", "new": "three dry umbrellas"}))]
pub(crate) struct NewPassword {
    /// The current password.
    password: String,
    /// The new password: 8 to 256 characters, and not a common one.
    new: String,
}

/// Change your password
///
/// Signs you out everywhere else, with every token and connection.
#[operation(put, path = "/me/password", tag = "people", security(("bearer" = []), ("cookie" = [])),
    request_body(content = NewPassword),
    responses(
        (status = 204, description = "The password was changed."),
        (status = 403, description = "`wrong_password`"),
        (status = 422, description = "`weak_password`"),
        (status = 429, description = "`too_many_tries`"),
        FormErrors,
    ))]
pub(crate) async fn change_password(
    person: Person,
    State(service): State<AuthService>,
    ClientAddress(address): ClientAddress,
    FormOrJson(body): FormOrJson<NewPassword>,
) -> Result<StatusCode, Problem> {
    service.confirm(&person, body.password, address).await?;
    service.change_password(&person, body.new).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Sets our cookie. It is marked `Secure` if the page's origin or a proxy's header indicates TLS.
fn set_cookie(response: &mut Response, value: &str, seconds: i64, headers: &HeaderMap) {
    let origin = header_text(headers, header::ORIGIN).unwrap_or_default();
    let is_https = origin.starts_with("https://") || scheme(headers) == "https";
    let secure = if is_https { "; Secure" } else { "" };
    let cookie =
        format!("{COOKIE}={value}; Path=/; Max-Age={seconds}; HttpOnly; SameSite=Strict{secure}");
    if let Ok(cookie) = HeaderValue::from_str(&cookie) {
        response.headers_mut().append(header::SET_COOKIE, cookie);
    }
}

/// Keys that access tokens are checked with
///
/// A JSON Web Key Set (RFC 7517) with the public keys.
#[operation(get, path = "/.well-known/jwks.json", tag = "people",
    responses((status = 200, body = serde_json::Value, description = "All keys in use.")))]
pub(crate) async fn keys(State(service): State<AuthService>) -> Result<Response, Problem> {
    service.publish().await?;
    let keys = service.auth.store.public_keys().await?;
    let cache_control = [(header::CACHE_CONTROL, "public, max-age=60")];
    Ok((cache_control, Json(key_set(&keys))).into_response())
}
