//! The settings for an outside identity provider.

use anyhow::Context;
use parlor_accounts::{Issuer, IssuerOptions};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// An identity provider whose tokens are accepted here.
#[derive(Debug, Clone, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct IssuerSettings {
    /// The `iss` claim of its tokens.
    pub(super) url: Option<String>,
    /// The URL of its keys. Defaults to the one in its discovery document.
    jwks_url: Option<String>,
    /// The audience of the tokens for this server: one value, or a list.
    #[schemars(with = "serde_json::Value")]
    audience: Option<IssuerAudience>,
    /// The claim with the audience. Defaults to `aud`.
    audience_claim: Option<String>,
    /// The claim that stays the same when a token is renewed. Defaults to `sid`, `origin_jti`,
    /// `session_state` or `auth_time`.
    session_claim: Option<String>,
    /// The claim with a person's name. Defaults to `name`.
    name_claim: Option<String>,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(untagged, expecting = "write a text in quotes, or a list of them")]
enum IssuerAudience {
    One(String),
    Several(Vec<String>),
}

impl IssuerSettings {
    fn audiences(&self) -> Option<Vec<String>> {
        match self.audience.clone()? {
            IssuerAudience::One(one) => Some(vec![one]),
            IssuerAudience::Several(several) => (!several.is_empty()).then_some(several),
        }
    }

    /// The verifier for this issuer's tokens.
    pub(crate) fn issuer(&self) -> anyhow::Result<Issuer> {
        let options = IssuerOptions {
            url: self.url.clone().context(
                "setting 'issuer.url' is missing: write what the issuer's tokens have as 'iss'",
            )?,
            audiences: self.audiences().context(
                "setting 'issuer.audience' is missing: write what tokens for this server have as 'aud'",
            )?,
            audience_claim: self.audience_claim.as_deref().unwrap_or("aud").to_owned(),
            session_claim: self.session_claim.clone(),
            jwks_url: self.jwks_url.clone(),
            name_claim: self.name_claim.as_deref().unwrap_or("name").to_owned(),
        };
        Issuer::new(options).map_err(anyhow::Error::msg)
    }
}
