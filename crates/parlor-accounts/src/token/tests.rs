use super::*;
use crate::key::SigningKey;

fn now() -> DateTime<Utc> {
    DateTime::from_timestamp(1_800_000_000, 0).unwrap()
}

fn key(n: u8) -> SigningKey {
    let pkcs8 = b"\x30\x2e\x02\x01\x00\x30\x05\x06\x03\x2b\x65\x70\x04\x22\x04\x20";
    SigningKey::of_pkcs8(&[&pkcs8[..], &[n; 32]].concat()).unwrap()
}

fn signer() -> Signer {
    Signer::new(key(1), TimeDelta::minutes(15))
}

fn verifier() -> Verifier {
    Verifier::of(&[key(2).public(), key(1).public()])
}

fn account() -> Account {
    Account {
        id: AccountId(Uuid::from_u128(7)),
        username: Username::new("tom").unwrap(),
        name: "Tom".to_owned(),
        role: AccountRole::Admin,
        coins: 0,
        created_at: now(),
        last_login_at: None,
        suspended_at: None,
        allows_gossip: true,
    }
}

fn token() -> String {
    signer().sign(&account(), Uuid::from_u128(2), Uuid::from_u128(1), now())
}

/// A token with this header and these claims, signed with `key`.
fn forged(key: &SigningKey, head: &Value, change: impl FnOnce(&mut Value)) -> String {
    let part = |json: &Value| URL_SAFE_NO_PAD.encode(json.to_string());
    let mut claims: Value = jsonwebtoken::dangerous::insecure_decode_claims(token()).unwrap();
    change(&mut claims);
    let signed = format!("{}.{}", part(head), part(&claims));
    let pair = ring::signature::Ed25519KeyPair::from_pkcs8_maybe_unchecked(key.private.as_bytes());
    let signature = URL_SAFE_NO_PAD.encode(pair.unwrap().sign(signed.as_bytes()));
    format!("{signed}.{signature}")
}

fn head() -> Value {
    json!({"alg": "EdDSA", "typ": "JWT", "kid": key_id(key(1).public())})
}

#[test]
fn a_token_identifies_its_account_until_it_expires() {
    let person = verifier().read(&token(), now()).unwrap().person;
    assert_eq!(person.account, account().id);
    assert_eq!(person.username.as_str(), "tom");
    assert_eq!(person.role, AccountRole::Admin);
    let last = now() + TimeDelta::minutes(15) - TimeDelta::seconds(1);
    assert!(verifier().read(&token(), last).is_ok());
    let over = now() + TimeDelta::minutes(15);
    assert_eq!(verifier().read(&token(), over), Err(TokenError::Expired));
}

#[test]
fn a_token_from_an_earlier_release_is_valid() {
    let head = json!({"alg": "EdDSA", "kid": key_id(key(1).public()), "typ": "JWT"});
    let earlier = verifier().read(&forged(&key(1), &head, |_| {}), now());
    assert_eq!(earlier.unwrap().person.account, account().id);
}

#[test]
fn other_algorithms_are_refused_and_so_is_none() {
    let kid = key_id(key(1).public());
    for alg in [
        "none", "None", "HS256", "RS256", "ES256", "eddsa", "Ed448", "",
    ] {
        let head = json!({"alg": alg, "kid": kid});
        let token = forged(&key(1), &head, |_| {});
        assert_eq!(
            verifier().read(&token, now()),
            Err(TokenError::WrongAlgorithm),
            "{alg}"
        );
    }
    let unsigned = token();
    let unsigned = unsigned.rsplit_once('.').unwrap().0;
    let unsigned = format!("{unsigned}.");
    assert_eq!(
        verifier().read(&unsigned, now()),
        Err(TokenError::WrongSignature)
    );
    let mut critical = head();
    critical["crit"] = json!(["exp"]);
    let critical = forged(&key(1), &critical, |_| {});
    assert_eq!(
        verifier().read(&critical, now()),
        Err(TokenError::WrongAlgorithm)
    );
}

#[test]
fn the_algorithm_name_ed25519_is_accepted() {
    let kid = key_id(key(1).public());
    let token = forged(&key(1), &json!({"alg": "Ed25519", "kid": kid}), |_| {});
    assert_eq!(
        verifier().read(&token, now()).unwrap().person.account,
        account().id
    );
}

#[test]
fn a_token_of_another_key_is_refused() {
    let unknown = Signer::new(key(3), TimeDelta::minutes(15));
    let unknown = unknown.sign(&account(), Uuid::nil(), Uuid::nil(), now());
    assert_eq!(
        verifier().read(&unknown, now()),
        Err(TokenError::UnknownKey)
    );
    let nameless = forged(&key(1), &json!({"alg": "EdDSA"}), |_| {});
    assert_eq!(
        verifier().read(&nameless, now()),
        Err(TokenError::UnknownKey)
    );
    let false_name = forged(&key(3), &head(), |_| {});
    assert_eq!(
        verifier().read(&false_name, now()),
        Err(TokenError::WrongSignature)
    );
}

#[test]
fn a_token_that_was_changed_is_refused() {
    let token = token();
    let other = forged(&key(3), &head(), |claims| claims["username"] = json!("ann"));
    let (_, signature) = token.rsplit_once('.').unwrap();
    let (signed, _) = other.rsplit_once('.').unwrap();
    let mixed = format!("{signed}.{signature}");
    assert_eq!(
        verifier().read(&mixed, now()),
        Err(TokenError::WrongSignature)
    );
}

#[test]
fn a_token_with_a_wrong_issuer_audience_or_time_is_refused() {
    let wrong = [
        ("iss", json!("elsewhere")),
        ("aud", json!("elsewhere")),
        ("iat", json!(now().timestamp() + 61)),
        ("iat", json!(i64::MAX)),
        ("exp", json!(i64::MIN)),
    ];
    for (name, value) in wrong {
        let token = forged(&key(1), &head(), |claims| claims[name] = value.clone());
        assert_eq!(
            verifier().read(&token, now()),
            Err(TokenError::NotForUs),
            "{name}"
        );
    }
    let early = forged(&key(1), &head(), |claims| {
        claims["iat"] = json!(now().timestamp() + 30);
    });
    assert!(verifier().read(&early, now()).is_ok());
    for (name, value) in [
        ("sub", json!("root")),
        ("role", json!("owner")),
        ("exp", json!("x")),
    ] {
        let token = forged(&key(1), &head(), |claims| claims[name] = value.clone());
        assert_eq!(
            verifier().read(&token, now()),
            Err(TokenError::Malformed),
            "{name}"
        );
    }
}

#[test]
fn malformed_tokens_are_refused() {
    let long = "a".repeat(TOKEN_BYTES_MAX) + ".b.c";
    for text in [
        "",
        ".",
        "..",
        "...",
        "a.b",
        "a.b.c",
        "é.é.é",
        &format!("{}.x", token()),
        &long,
    ] {
        let refused = verifier().read(text, now());
        assert_eq!(refused, Err(TokenError::Malformed), "{text}");
    }
}

#[test]
fn the_key_set_holds_the_public_key_and_its_id() {
    // The key of RFC 8037, appendix A: its thumbprint is given there.
    let x = URL_SAFE_NO_PAD
        .decode("11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo")
        .unwrap();
    let public = PublicKey(x.try_into().unwrap());
    let set = key_set(&[public]);
    assert_eq!(
        set["keys"][0]["kid"],
        "kPrK_qmxVWaYVA9wwBF6Iuo3vVzz7TxHCTwXBygrS4k"
    );
    assert_eq!(
        set["keys"][0]["x"],
        "11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo"
    );
    assert_eq!(set["keys"][0].get("d"), None);
}
