//! How much a world's catalogue may hold, and how much each account may store in all worlds together.

use parlor_ports::catalogue::{
    CATALOGUE_MAX, CatalogueGrowth, CatalogueSize, PutContext, QuotaRule,
};

/// How a refusal begins if only the operator can make space.
pub const SERVER_IS_FULL: &str = "the server is full";
/// The most that a card can grow when its visibility changes.
const HIDING_BYTES: u64 = 2;
/// The limits of a world's catalogue. Every process that acts in the world holds the cards' text.
const WORLD_MAX: CatalogueSize = CatalogueSize {
    characters: CATALOGUE_MAX,
    card_bytes: 1 << 30,
    picture_bytes: 64 << 30,
};
/// The default limits for one account, since anybody can create an account.
pub const DEFAULT_ACCOUNT_QUOTA: CatalogueSize = CatalogueSize {
    characters: 100,
    card_bytes: 4 << 20,
    picture_bytes: 128 << 20,
};
/// By default, the cards and pictures of all accounts together may take this many times one account's quota, or this
/// many times the default quota if that is larger.
const QUOTAS_PER_SERVER: u64 = 32;
/// How many characters the accounts that have a quota may have together, unless one of them alone may have more.
const CHARACTERS_OF_ALL_ACCOUNTS_MAX: u64 = 10_000;

/// What the accounts that have a quota may store, including the earlier versions of their cards.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CatalogueQuota {
    pub each_account: CatalogueSize,
    pub all_accounts: CatalogueSize,
}

impl CatalogueQuota {
    /// This quota for each account, with the default for all of them together.
    pub fn of(each_account: CatalogueSize) -> Self {
        let card_bytes = each_account
            .card_bytes
            .max(DEFAULT_ACCOUNT_QUOTA.card_bytes);
        let picture_bytes = each_account
            .picture_bytes
            .max(DEFAULT_ACCOUNT_QUOTA.picture_bytes);
        Self {
            each_account,
            all_accounts: CatalogueSize {
                characters: CHARACTERS_OF_ALL_ACCOUNTS_MAX.max(each_account.characters),
                card_bytes: card_bytes * QUOTAS_PER_SERVER,
                picture_bytes: picture_bytes * QUOTAS_PER_SERVER,
            },
        }
    }
}

/// Who is asking to store a character.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Requester {
    /// Its owner, who has this quota. Only the cards that were last stored in this way count against it.
    Owner(CatalogueQuota),
    /// Its owner, who also operates the server and has no quota.
    OperatingOwner,
    /// An operator, who is limited only by the world's quota, not the owner's.
    Operator,
}

impl QuotaRule for Requester {
    fn is_exempt(&self) -> bool {
        !matches!(self, Self::Owner(_))
    }

    fn refusal(&self, catalogue: &PutContext, mut growth: CatalogueGrowth) -> Option<String> {
        // An existing character can be hidden even at the quota: "unlisted" is longer than "public".
        growth.old_size.card_bytes += HIDING_BYTES;
        match self {
            Self::Owner(quota) => refusal_for_owner(catalogue, *quota, growth),
            Self::OperatingOwner | Self::Operator => {
                limit_exceeded(WORLD_MAX, "a world's catalogue", catalogue.others, growth)
            }
        }
    }

    fn quota_for_versions(
        &self,
        catalogue: &PutContext,
        size: CatalogueSize,
    ) -> Option<CatalogueSize> {
        let Self::Owner(quota) = self else {
            return None;
        };
        let free_for_account = quota.each_account.minus(catalogue.owner_total);
        let free_for_all = quota.all_accounts.minus(catalogue.quota_total);
        Some(free_for_account.at_most(free_for_all).minus(size))
    }
}

/// Says why a person with a quota has no space, if they haven't. Their own quota comes first, since they can act on that.
fn refusal_for_owner(
    catalogue: &PutContext,
    quota: CatalogueQuota,
    growth: CatalogueGrowth,
) -> Option<String> {
    if let Some(why) = limit_exceeded(
        quota.each_account,
        "an account",
        catalogue.owner_total,
        growth,
    ) {
        return Some(format!(
            "{why}, or ask whoever runs the server for more room (the settings characters_per_person, \
             card_mib_per_person and picture_mib_per_person under [limits])"
        ));
    }

    let is_over =
        |limit: CatalogueSize, others| limit_exceeded(limit, "", others, growth).is_some();
    // Lifting one limit after another shows which of them is exceeded, and so which remedy to name.
    let without_picture_limit = CatalogueSize {
        picture_bytes: u64::MAX,
        ..quota.all_accounts
    };
    let only_character_limit = CatalogueSize {
        card_bytes: u64::MAX,
        ..without_picture_limit
    };

    let remedy = if is_over(WORLD_MAX, catalogue.others)
        || is_over(only_character_limit, catalogue.quota_total)
    {
        "to remove some characters"
    } else if is_over(without_picture_limit, catalogue.quota_total) {
        "for more room for cards (the setting card_mib_for_everybody under [limits])"
    } else if is_over(quota.all_accounts, catalogue.quota_total) {
        "for more room for pictures (the setting picture_mib_for_everybody under [limits])"
    } else {
        return None;
    };
    Some(format!("{SERVER_IS_FULL}: ask whoever runs it {remedy}"))
}

/// If a character's growth would exceed these limits alongside `others`, says why.
fn limit_exceeded(
    limit: CatalogueSize,
    whose: &str,
    others: CatalogueSize,
    growth: CatalogueGrowth,
) -> Option<String> {
    let CatalogueGrowth { old_size, new_size } = growth;
    // What doesn't grow is always allowed, even if it is over the limit already.
    let is_over = |measure: fn(CatalogueSize) -> u64| {
        measure(new_size) > measure(old_size)
            && measure(others) + measure(new_size) > measure(limit)
    };

    let limit_and_remedy = if is_over(|amount| amount.characters) {
        format!("{} characters: delete one", limit.characters)
    } else if is_over(|amount| amount.card_bytes) {
        format!(
            "{} MiB of cards, {}: shorten or delete a card",
            limit.card_bytes >> 20,
            shortage(others.card_bytes + new_size.card_bytes - limit.card_bytes)
        )
    } else if is_over(|amount| amount.picture_bytes) {
        format!(
            "{} MiB of pictures, {}: remove a picture or use a smaller one",
            limit.picture_bytes >> 20,
            shortage(others.picture_bytes + new_size.picture_bytes - limit.picture_bytes)
        )
    } else {
        return None;
    };
    Some(format!("{whose} has room for {limit_and_remedy}"))
}

fn shortage(bytes: u64) -> String {
    format!("and this needs {} KiB more", bytes.div_ceil(1 << 10))
}
