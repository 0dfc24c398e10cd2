//! Settings about the people who talk with characters: their identity provider, their quota and
//! their spending limits.

use super::Settings;
use anyhow::{Context, bail};
use parlor_accounts::{Issuer, IssuerOptions};
use parlor_characters::CatalogueQuota;
use parlor_llm::SpendingRules;
use parlor_ports::catalogue::CatalogueSize;
use parlor_ports::person_usage::PersonLimits;
use parlor_ports::usage::DailyLimits;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// An identity provider whose tokens are accepted here.
#[derive(Debug, Clone, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct IssuerSettings {
    /// The `iss` claim of its tokens.
    url: Option<String>,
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

impl Settings {
    /// The setting `issuer.url`, without a slash at its end.
    pub fn issuer_url(&self) -> Option<&str> {
        Some(self.issuer.as_ref()?.url.as_ref()?.trim_end_matches('/'))
    }

    /// The verifier for the issuer's tokens, if an issuer is configured.
    pub(crate) fn issuer(&self) -> anyhow::Result<Option<Issuer>> {
        self.issuer.as_ref().map(IssuerSettings::issuer).transpose()
    }

    /// What all worlds together may spend in a day.
    pub fn daily_limits(&self) -> DailyLimits {
        DailyLimits {
            calls_max: self.llm_calls_per_day_max,
            tokens_max: self.llm_tokens_per_day_max,
        }
    }

    /// Prices without limits, for calls that no person has asked for.
    pub fn price_rules(&self) -> anyhow::Result<SpendingRules> {
        Ok(SpendingRules {
            limits: PersonLimits::default(),
            ..self.spending_rules()?
        })
    }

    /// The quota for people's own characters.
    pub fn catalogue_quota(&self) -> CatalogueQuota {
        let limits = &self.limits;
        let mut quota = CatalogueQuota::of(CatalogueSize {
            characters: limits.characters_per_person.into(),
            card_bytes: mib_to_bytes(limits.card_mib_per_person),
            picture_bytes: mib_to_bytes(limits.picture_mib_per_person),
        });

        if let Some(mib) = limits.card_mib_for_everybody {
            quota.all_accounts.card_bytes = mib_to_bytes(mib);
        }
        if let Some(mib) = limits.picture_mib_for_everybody {
            quota.all_accounts.picture_bytes = mib_to_bytes(mib);
        }
        quota
    }

    /// The bytes that one account may store in all.
    pub fn storage_quota_bytes(&self) -> u64 {
        const DEFAULT_MIB: u64 = 1_024;
        let limits = &self.limits;
        let characters_mib =
            u64::from(limits.card_mib_per_person) + u64::from(limits.picture_mib_per_person);
        let mib = limits
            .storage_mib_per_person
            .map_or(DEFAULT_MIB.max(2 * characters_mib), u64::from);
        mib << 20
    }

    /// Prices, and what one person may spend in a day.
    pub fn spending_rules(&self) -> anyhow::Result<SpendingRules> {
        let prices = &self.prices;
        let cost_max = self.limits.cost_per_person_day;
        for (model, price) in prices {
            if let Some(key) = price.invalid_key() {
                bail!(
                    "setting 'prices': '{key}' of '{model}' is what a million tokens cost: write 0 or more"
                );
            }
        }
        if cost_max.is_some_and(|sum| !sum.is_finite() || sum < 0.0) {
            bail!("setting 'limits.cost_per_person_day' is a sum of money: write 0 or more");
        }

        let cost_micros_max = cost_max.map(|sum| (sum * 1e6).round() as u64);
        Ok(SpendingRules {
            prices: prices.clone(),
            limits: PersonLimits {
                tokens_max: self.limits.tokens_per_person_day,
                cost_micros_max,
            },
        })
    }
}

fn mib_to_bytes(mib: u32) -> u64 {
    u64::from(mib) << 20
}
