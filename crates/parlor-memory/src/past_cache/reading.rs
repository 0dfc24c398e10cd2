//! Reads lines from the store in pages, the latest first, up to a limit.

use metrics::counter;
use parlor_model::ConversationId;
use parlor_model::room::RoomLine;
use parlor_ports::PortResult;
use parlor_ports::past_lines::{LineRange, TalkTablesKind};
use parlor_ports::store::PersonMemoryStore;
use parlor_telemetry::metric;

/// How many of the latest lines an index is built from, and how many bytes of them.
pub(super) const PAST_LINES_MAX: usize = 150_000;
const PAST_BYTES_MAX: usize = 32 << 20;
const PAGE_LINES: u32 = 1_000;

/// Reads the latest lines of `ranges`, which must list the latest talk first. Returns the oldest line first.
pub(super) async fn latest_lines(
    store: &dyn PersonMemoryStore,
    kind: TalkTablesKind,
    ranges: &[LineRange],
) -> PortResult<Vec<(ConversationId, RoomLine)>> {
    let mut read = Vec::new();
    let mut bytes = 0;
    for mut page in pages(ranges)
        .into_iter()
        .take(PAST_LINES_MAX / PAGE_LINES as usize)
    {
        page.reverse();
        let lines = store.past_lines(kind, &page).await?;
        bytes += lines.iter().map(|(_, line)| line.text.len()).sum::<usize>();
        read.push(lines);
        if bytes >= PAST_BYTES_MAX {
            break;
        }
    }
    counter!(metric::RECALL_BYTES).increment(bytes as u64);
    Ok(read.into_iter().rev().flatten().collect())
}

/// Splits ranges into pages of [`PAGE_LINES`] lines. The ranges keep their order, and each is split from its end.
pub(super) fn pages(ranges: &[LineRange]) -> Vec<Vec<LineRange>> {
    let mut pages: Vec<Vec<LineRange>> = Vec::new();
    let mut free = 0;
    for range in ranges {
        let mut through = range.through;
        while through > range.after {
            if free == 0 {
                pages.push(Vec::new());
                free = PAGE_LINES;
            }
            let after = range.after.max(through.saturating_sub(free));
            if let Some(page) = pages.last_mut() {
                page.push(LineRange {
                    after,
                    through,
                    ..*range
                });
            }
            free -= through - after;
            through = after;
        }
    }
    pages
}

#[cfg(test)]
mod tests {
    use super::*;
    use uuid::Uuid;

    #[test]
    fn pages_are_full_and_begin_with_the_latest_lines() {
        let range = |talk, after, through| LineRange {
            talk: ConversationId(Uuid::from_u128(talk)),
            after,
            through,
        };
        assert_eq!(
            pages(&[range(1, 0, 400), range(2, 7, 7), range(3, 100, 1_900)]),
            [
                vec![range(1, 0, 400), range(3, 1_300, 1_900)],
                vec![range(3, 300, 1_300)],
                vec![range(3, 100, 300)],
            ]
        );
    }
}
