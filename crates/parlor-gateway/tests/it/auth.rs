//! Authentication: tokens, cookies, and what is refused.

use crate::house::{House, noon};
use axum::Router;
use axum::body::Body;
use axum::http::{Method, Request, StatusCode};
use axum::routing::{any, get};
use chrono::TimeDelta;
use futures::future::join_all;
use http_body_util::BodyExt;
use parlor_accounts::{Auth, GrantToken, Signer, SigningKey};
use parlor_gateway::{Admin, Person};
use parlor_model::people::account::{Account, AccountRole, Username};
use parlor_model::{AccountId, ManualClock};
use parlor_ports::accounts::{AccountStore, Grant, GrantKind, PasswordHash};
use parlor_store_sqlite::SqliteOptions;
use serde_json::Value;
use std::sync::Arc;
use tower::ServiceExt;
use uuid::Uuid;

const TOM: AccountId = AccountId(Uuid::from_u128(0x70));
const LIFE: TimeDelta = TimeDelta::minutes(15);

/// A server with one account, whose keys are published.
struct Fixture {
    house: Arc<House>,
    signer: Signer,
    router: Router,
    clock: Arc<ManualClock>,
    account: Account,
}

async fn fixture(role: AccountRole) -> Fixture {
    let house = Arc::new(House::empty(SqliteOptions::memory()));
    let directory = tempfile::tempdir().unwrap();
    let key = SigningKey::load_or_make(directory.path()).unwrap();
    let signer = Signer::new(key, LIFE);
    house.publish_key(signer.public(), 0, noon()).await.unwrap();
    let account = Account {
        id: TOM,
        username: Username::new("tom").unwrap(),
        name: "Tom".to_owned(),
        role,
        coins: 0,
        created_at: noon(),
        last_login_at: None,
        suspended_at: None,
        allows_gossip: true,
    };
    let hash = PasswordHash("$".to_owned());
    house.create_account(&account, &hash).await.unwrap();
    let clock = Arc::new(ManualClock::new(noon()));
    let maybe = |person: Option<Person>| async move {
        person.map_or_else(|| "nobody".to_owned(), |person| person.username.to_string())
    };
    let router = Router::new()
        .route(
            "/mine",
            any(|person: Person| async move { person.account.to_string() }),
        )
        .route("/maybe", get(maybe))
        .route(
            "/admin",
            get(|admin: Admin| async move { admin.0.username.to_string() }),
        )
        .with_state(Auth::new(house.clone(), clock.clone()));
    Fixture {
        house,
        signer,
        router,
        clock,
        account,
    }
}

impl Fixture {
    fn token(&self) -> String {
        self.signer
            .sign(&self.account, Uuid::nil(), Uuid::nil(), noon())
    }

    async fn cookie(&self) -> GrantToken {
        let grant = Grant {
            id: Uuid::from_u128(5),
            account: TOM,
            kind: GrantKind::Cookie,
            created_at: noon(),
            expires_at: noon() + TimeDelta::days(1),
            device: None,
        };
        let token = GrantToken::random(grant.id).unwrap();
        let kept = self.house.grant(&grant, &token.digest(), noon()).await;
        assert_eq!(kept, Ok(true));
        token
    }

    /// The status, and the code of a problem or the text.
    async fn ask(
        &self,
        method: Method,
        path: &str,
        headers: &[(&str, &str)],
    ) -> (StatusCode, String) {
        let mut request = Request::builder().method(method).uri(path);
        for (name, value) in headers {
            request = request.header(*name, *value);
        }
        let request = request.body(Body::empty()).unwrap();
        let answer = self.router.clone().oneshot(request).await.unwrap();
        let status = answer.status();
        let challenged = answer.headers().contains_key("www-authenticate");
        assert_eq!(challenged, status == StatusCode::UNAUTHORIZED);
        let bytes = answer.into_body().collect().await.unwrap().to_bytes();
        let text = String::from_utf8(bytes.to_vec()).unwrap();
        match serde_json::from_str::<Value>(&text) {
            Ok(problem) if problem.is_object() => {
                (status, problem["code"].as_str().unwrap().to_owned())
            }
            _ => (status, text),
        }
    }

    async fn get(&self, path: &str, headers: &[(&str, &str)]) -> (StatusCode, String) {
        self.ask(Method::GET, path, headers).await
    }
}

fn bearer(token: &str) -> String {
    format!("Bearer {token}")
}

fn refused(code: &str) -> (StatusCode, String) {
    (StatusCode::UNAUTHORIZED, code.to_owned())
}

#[tokio::test]
async fn a_token_identifies_the_caller_who_is_anonymous_without_one() {
    let fixture = fixture(AccountRole::User).await;
    let token = bearer(&fixture.token());
    let mine = fixture.get("/mine", &[("authorization", &token)]).await;
    assert_eq!(mine, (StatusCode::OK, TOM.to_string()));
    assert_eq!(fixture.get("/mine", &[]).await, refused("sign_in_required"));
    assert_eq!(fixture.get("/maybe", &[]).await.1, "nobody");
    let maybe = fixture.get("/maybe", &[("authorization", &token)]).await;
    assert_eq!(maybe.1, "tom");
}

#[tokio::test]
async fn an_invalid_or_expired_token_is_refused_even_where_sign_in_is_optional() {
    let fixture = fixture(AccountRole::User).await;
    let token = bearer(&fixture.token());
    for path in ["/mine", "/maybe"] {
        for wrong in ["Bearer x", "Bearer a.b.c", &token[..token.len() - 2]] {
            let answer = fixture.get(path, &[("authorization", wrong)]).await;
            assert_eq!(answer, refused("invalid_token"), "{wrong}");
        }
    }
    fixture.clock.set(noon() + LIFE);
    let old = fixture.get("/mine", &[("authorization", &token)]).await;
    assert_eq!(old, refused("invalid_token"));
}

#[tokio::test]
async fn a_key_that_was_published_later_is_found() {
    let fixture = fixture(AccountRole::User).await;
    let directory = tempfile::tempdir().unwrap();
    let key = SigningKey::load_or_make(directory.path()).unwrap();
    let other = Signer::new(key, LIFE);
    fixture
        .house
        .publish_key(other.public(), 0, noon())
        .await
        .unwrap();
    let token = bearer(&other.sign(&fixture.account, Uuid::nil(), Uuid::nil(), noon()));
    let mine = fixture.get("/mine", &[("authorization", &token)]).await;
    assert_eq!(mine.0, StatusCode::OK);
}

#[tokio::test]
async fn concurrent_requests_with_a_new_signing_key_all_succeed() {
    let fixture = fixture(AccountRole::User).await;
    let token = bearer(&fixture.token());
    assert_eq!(
        fixture.get("/mine", &[("authorization", &token)]).await.0,
        StatusCode::OK
    );
    let other = Signer::new(SigningKey::ephemeral().unwrap(), LIFE);
    fixture
        .house
        .publish_key(other.public(), 0, noon())
        .await
        .unwrap();
    let token = bearer(&other.sign(&fixture.account, Uuid::nil(), Uuid::nil(), noon()));
    let headers = [("authorization", token.as_str())];
    let all = join_all((0..8).map(|_| fixture.get("/mine", &headers))).await;
    assert_eq!(all, vec![(StatusCode::OK, TOM.to_string()); 8]);
}

#[tokio::test]
async fn a_cookie_identifies_the_caller_but_changes_need_the_csrf_token() {
    let fixture = fixture(AccountRole::User).await;
    let token = fixture.cookie().await;
    let csrf = token.csrf();
    let cookie = format!("other=1; parlor_session={}; x", token.reveal());
    let cookie = ("cookie", cookie.as_str());
    assert_eq!(fixture.get("/mine", &[cookie]).await.0, StatusCode::OK);
    let ask = async |headers: &[_]| fixture.ask(Method::POST, "/mine", headers).await;
    let forbidden = (StatusCode::FORBIDDEN, "csrf".to_owned());
    assert_eq!(ask(&[cookie]).await, forbidden);
    assert_eq!(ask(&[cookie, ("x-parlor-csrf", "x")]).await, forbidden);
    assert_eq!(
        ask(&[cookie, ("x-parlor-csrf", &csrf)]).await.0,
        StatusCode::OK
    );
    fixture.house.revoke_grant(token.id()).await.unwrap();
    assert_eq!(
        fixture.get("/mine", &[cookie]).await,
        refused("sign_in_required")
    );
}

#[tokio::test]
async fn a_cookie_opens_a_socket_only_for_a_page_of_this_server() {
    let fixture = fixture(AccountRole::User).await;
    let cookie = format!("parlor_session={}", fixture.cookie().await.reveal());
    let ask = async |origin: &str| {
        let headers = [
            ("cookie", cookie.as_str()),
            ("upgrade", "websocket"),
            ("host", "localhost:8000"),
            ("origin", origin),
        ];
        fixture.get("/mine", &headers).await.0
    };
    assert_eq!(ask("http://localhost:8000").await, StatusCode::OK);
    for other in ["http://localhost:9000", "http://evil.example", "null", ""] {
        assert_eq!(ask(other).await, StatusCode::FORBIDDEN, "{other}");
    }
}

#[tokio::test]
async fn a_guessed_cookie_signs_nobody_in() {
    let fixture = fixture(AccountRole::User).await;
    let token = fixture.cookie().await;
    let guessed = GrantToken::random(token.id()).unwrap();
    let cookie = format!("parlor_session={}", guessed.reveal());
    let answer = fixture.get("/mine", &[("cookie", &cookie)]).await;
    assert_eq!(answer, refused("sign_in_required"));
}

#[tokio::test]
async fn admin_routes_check_the_current_role_of_the_account() {
    let fixture = fixture(AccountRole::Admin).await;
    let token = bearer(&fixture.token());
    let ask = async || fixture.get("/admin", &[("authorization", &token)]).await;
    assert_eq!(ask().await, (StatusCode::OK, "tom".to_owned()));
    assert_eq!(
        fixture.get("/admin", &[]).await,
        refused("sign_in_required")
    );
    fixture
        .house
        .set_role(TOM, AccountRole::User)
        .await
        .unwrap();
    assert_eq!(ask().await, (StatusCode::FORBIDDEN, "not_admin".to_owned()));
    fixture.house.delete_account(TOM).await.unwrap();
    assert_eq!(ask().await, refused("invalid_token"));
}
