//! Reads lines from the store in pages, the latest first, up to a limit.

use super::limits::RecallLimits;
use metrics::counter;
use parlor_model::process::cached::Cached;
use parlor_model::talks::talk::TalkLine;
use parlor_model::{ConversationId, TalkKind};
use parlor_ports::PortResult;
use parlor_ports::past_lines::LineRange;
use parlor_ports::store::PersonMemoryStore;
use parlor_ranking::LineIndex;
use parlor_telemetry::metric;
use std::sync::Arc;
use tokio::sync::OwnedSemaphorePermit;

/// How many of the latest lines an index is built from, and how much memory they may take in it.
pub(super) const PAST_LINES_MAX: usize = 150_000;
pub(super) const READ_BYTES_MAX: usize = 96 << 20;
/// A page has this many lines, or fewer if their texts would have more than this many bytes.
pub(super) const PAGE_LINES: u32 = 1_000;
const PAGE_BYTES_MAX: u64 = 2 << 20;
/// So few lines, such as those since the last answer, are read without a permit and without asking for their size.
const FEW_LINES: u32 = 4;

pub(super) struct ReadLines {
    /// Oldest first.
    pub(super) lines: Vec<(ConversationId, TalkLine)>,
    /// About how much memory they will take in an index.
    pub(super) bytes: usize,
    /// Keep it until the lines are indexed.
    pub(super) permit: ReadingPermit,
}

pub(super) struct ReadingPermit {
    _permit: Option<OwnedSemaphorePermit>,
    /// Makes the cache give way to the index before that is built.
    reserved: Cached<()>,
}

/// Reads the latest lines of `ranges`, which must list the latest talk first. It stops at [`PAST_LINES_MAX`] lines or
/// after [`READ_BYTES_MAX`] bytes, and returns the lines oldest first.
pub(super) async fn latest_lines(
    store: &dyn PersonMemoryStore,
    limits: &RecallLimits,
    kind: TalkKind,
    ranges: &[LineRange],
) -> PortResult<ReadLines> {
    let mut unread_pages = pages(ranges, PAGE_LINES);
    unread_pages.truncate(PAST_LINES_MAX / PAGE_LINES as usize);
    let all_ranges = unread_pages.concat();

    let (permit, is_long) = wait_for_permit(store, limits, kind, &all_ranges).await?;

    let mut read_pages = Vec::new();
    let mut bytes = 0;
    // The pages now form a stack with the latest on top.
    unread_pages.reverse();
    while bytes < READ_BYTES_MAX
        && let Some(mut page) = unread_pages.pop()
    {
        let count = count_lines(&page);
        // A page with too many bytes is put back as two halves.
        if is_long && count > 1 && store.past_bytes(kind, &page).await? > PAGE_BYTES_MAX {
            unread_pages.extend(pages(&page, count.div_ceil(2)).into_iter().rev());
            continue;
        }

        page.reverse();
        let lines = store.past_lines(kind, &page).await?;
        let texts = lines.iter().map(|(_, line)| line.text.as_str());
        counter!(metric::RECALL_BYTES).increment(texts.clone().map(str::len).sum::<usize>() as u64);
        bytes += texts.map(LineIndex::bytes_for_line).sum::<usize>();
        // The lines that have been read count against the cache's size, although they are not in an index yet.
        permit.reserved.set(&Arc::new(()), bytes);
        read_pages.push(lines);
    }

    let lines = read_pages.into_iter().rev().flatten().collect();
    Ok(ReadLines {
        lines,
        bytes,
        permit,
    })
}

/// Waits until `ranges` may be read. A few lines may be read at once, and short readings don't queue behind long ones.
/// Also returns whether the reading is long, which means that it has more bytes than a page may.
async fn wait_for_permit(
    store: &dyn PersonMemoryStore,
    limits: &RecallLimits,
    kind: TalkKind,
    ranges: &[LineRange],
) -> PortResult<(ReadingPermit, bool)> {
    let mut is_long = false;
    let mut permit = None;
    if count_lines(ranges) > FEW_LINES {
        is_long = store.past_bytes(kind, ranges).await? > PAGE_BYTES_MAX;
        let readings = if is_long {
            &limits.long_readings
        } else {
            &limits.short_readings
        };
        permit = readings.clone().acquire_owned().await.ok();
    }

    let permit = ReadingPermit {
        _permit: permit,
        reserved: limits.cache.new_slot(),
    };
    Ok((permit, is_long))
}

fn count_lines(ranges: &[LineRange]) -> u32 {
    ranges.iter().map(|range| range.through - range.after).sum()
}

/// Splits ranges into pages of this many lines. The ranges keep their order, and each is split from its end.
pub(super) fn pages(ranges: &[LineRange], page_lines: u32) -> Vec<Vec<LineRange>> {
    let mut pages: Vec<Vec<LineRange>> = Vec::new();
    let mut lines_free = 0;
    for range in ranges {
        let mut through = range.through;
        while through > range.after {
            if lines_free == 0 {
                pages.push(Vec::new());
                lines_free = page_lines;
            }
            let after = range.after.max(through.saturating_sub(lines_free));
            if let Some(page) = pages.last_mut() {
                page.push(LineRange {
                    after,
                    through,
                    ..*range
                });
            }
            lines_free -= through - after;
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
            pages(
                &[range(1, 0, 400), range(2, 7, 7), range(3, 100, 1_900)],
                PAGE_LINES
            ),
            [
                vec![range(1, 0, 400), range(3, 1_300, 1_900)],
                vec![range(3, 300, 1_300)],
                vec![range(3, 100, 300)],
            ]
        );
    }
}
