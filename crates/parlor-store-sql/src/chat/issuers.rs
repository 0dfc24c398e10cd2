//! The addresses of the issuers through which people have signed in.

use crate::database::Database;
use crate::decode_fields;
use crate::query::query;
use crate::statement::statements;
use async_trait::async_trait;
use parlor_ports::PortResult;
use parlor_ports::issuers::{IssuerStore, KnownIssuer};

decode_fields! {
    KnownIssuer: url, moved_to;
}

statements! {
    LIST = "SELECT url, moved_to FROM issuers ORDER BY url";
    ADD = "INSERT INTO issuers (url) VALUES ($1) ON CONFLICT DO NOTHING";
    /// Points $1, and the addresses that pointed to it, at $2. The link of $2 itself is cleared, because it may have
    /// pointed to $1 before.
    RELINK = "UPDATE issuers SET moved_to = nullif($2, url) WHERE url IN ($1, $2) OR moved_to = $1";
    FORGET = "DELETE FROM issuers WHERE url = $1";
}

#[async_trait]
impl IssuerStore for dyn Database {
    async fn issuers(&self) -> PortResult<Vec<KnownIssuer>> {
        self.rows("list issuers", query!(LIST)).await
    }

    async fn add_issuer(&self, url: &str) -> PortResult<()> {
        self.execute("store an issuer", query!(ADD, url)).await
    }

    async fn relink_issuer(&self, from: &str, to: &str) -> PortResult<()> {
        let queries = vec![query!(ADD, from), query!(ADD, to), query!(RELINK, from, to)];
        self.atomically("relink an issuer", queries).await.map(drop)
    }

    async fn forget_issuer(&self, url: &str) -> PortResult<bool> {
        self.changed_any_row("forget an issuer", query!(FORGET, url))
            .await
    }
}
