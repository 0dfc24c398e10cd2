//! Finds the transaction that is delaying the log of changes. Any open transaction that has written can do so, in any
//! database of the server.

use crate::decode::decode;
use crate::parameter::query;
use crate::store::PostgresStore;
use parlor_ports::PortResult;
use parlor_ports::server::ServerWarning;
use parlor_store_sql::decode_fields;
use std::time::Duration;

/// $1 is now. The start time of another user's transaction is not visible, so the delay is also measured from the first
/// change that is waiting behind it.
const HOLDUP_SQL: &str = "
WITH horizon AS (SELECT pg_snapshot_xmin(pg_current_snapshot()) AS xact),
waiting AS (
    (SELECT created_at AS since FROM messages WHERE xact >= (SELECT xact FROM horizon) ORDER BY xact, seq LIMIT 1)
    UNION ALL
    (SELECT logged_at FROM happenings WHERE xact >= (SELECT xact FROM horizon) ORDER BY xact, seq LIMIT 1)
),
holder AS (
    SELECT backend_xid AS xid, xact_start AS since,
        format('process %s (database %L, user %L, application %L)', pid, datname, usename, application_name) AS who,
        format('SELECT pg_terminate_backend(%s)', pid) AS ending
    FROM pg_stat_activity
    UNION ALL
    SELECT transaction, prepared, format('the two-phase commit %L (database %L, user %L)', gid, database, owner),
        format('ROLLBACK PREPARED %L', gid)
    FROM pg_prepared_xacts
)
SELECT extract(epoch FROM GREATEST(LEAST($1 - w.since, now() - h.since), '0'))::bigint, h.who, h.ending
FROM waiting w, holder h, horizon WHERE h.xid = horizon.xact::xid ORDER BY w.since LIMIT 1";

struct Holdup {
    seconds: u64,
    who: String,
    /// The SQL that ends it.
    ending: String,
}

decode_fields! {
    Holdup: seconds, who, ending;
}

impl PostgresStore {
    /// A warning if an open transaction has delayed the log of changes for at least `patience`.
    pub(super) async fn holdup(&self, patience: Duration) -> PortResult<Option<ServerWarning>> {
        let find = query!(HOLDUP_SQL, self.clock.now());
        let holdup: Option<Holdup> = self
            .row("can't look for long transactions", find, decode)
            .await?;
        let holdup = holdup.filter(|holdup| holdup.seconds >= patience.as_secs());
        Ok(holdup.map(|Holdup { seconds, who, ending }| ServerWarning {
            problem: format!("the live view and the search are {seconds} s behind, held up by an open transaction of {who}"),
            remedy: format!("wait for it, or end it: {ending}; if it recurs, give Parlor a PostgreSQL server of its own"),
        }))
    }
}
