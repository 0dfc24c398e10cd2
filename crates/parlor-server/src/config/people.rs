//! Settings about the people who talk with characters: their identity provider, their quota and
//! their spending limits.

use super::Settings;
use super::issuer::IssuerSettings;
use anyhow::bail;
use parlor_accounts::Issuer;
use parlor_characters::CatalogueQuota;
use parlor_llm::SpendingRules;
use parlor_ports::catalogue::CatalogueSize;
use parlor_ports::person_usage::PersonLimits;
use parlor_ports::usage::DailyLimits;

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

    /// True if the operator has set any daily limit for the server or for each person.
    pub fn has_daily_limit(&self) -> bool {
        !self.daily_limits().is_unlimited()
            || self.limits.tokens_per_person_day.is_some()
            || self.limits.cost_per_person_day.is_some()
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
