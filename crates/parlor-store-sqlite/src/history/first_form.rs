//! Archives of the first form, which took only messages and left their conversations and words in the store.

use crate::codec::first;
use crate::fault::{Fault, Result};
use crate::parameter::params;
use crate::statements::Statements;
use crate::writer::Tx;

const PUT: &str = "INSERT INTO messages (seq, conversation, world, id, kind, ord, role, fallback,
        sentiment, created_at, speaker, addressees, audience, heard_from, text)
    SELECT ?1 ->> 'seq', c.seq, c.world, unhex(?1 ->> 'id'), ?1 ->> 'kind', ?1 ->> 'ord', ?1 ->> 'role',
        ?1 ->> 'fallback', CAST(?1 ->> 'sentiment' AS REAL), ?1 ->> 'created_at', ?1 ->> 'speaker',
        ?1 ->> 'addressees', ?1 ->> 'audience', ?1 ->> 'heard_from', ?1 ->> 'text'
    FROM conversations c WHERE c.id = unhex(?1 ->> 'conversation')
    ON CONFLICT DO NOTHING";
/// Whether the message stored at this `seq` is the expected one.
const THERE: &str = "SELECT m.id = unhex(?1 ->> 'id') FROM messages m WHERE m.seq = ?1 ->> 'seq'";

/// Restores messages from their JSON, and returns how many were not in the store yet.
pub(super) fn put(tx: &mut Tx<'_>, rows: &[String]) -> Result<u64> {
    let mut count = 0;
    for row in rows {
        let inserted = tx.run(PUT, params![row])?;
        count += inserted as u64;
        if inserted > 0 {
            continue;
        }
        let is_same_message: Option<Option<bool>> = tx.row(THERE, params![row], first)?;
        if is_same_message.flatten() != Some(true) {
            return Err(Fault::Refused(
                "a line is not a message from this store: its conversation is missing, or another \
                 message has its position"
                    .to_owned(),
            ));
        }
    }
    Ok(count)
}
