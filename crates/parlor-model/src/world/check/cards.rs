//! Reads the cards that characters of a world file name.

use super::context::CheckContext;
use crate::card::{Card, CardError, Lorebook};
use crate::spelling::shorten;

/// Maximum total size of a world's cards, in bytes.
const CARDS_BYTES_MAX: usize = 256 << 20;

/// Readers of cards and lorebooks. The default knows only cards in JSON; `parlor-import` has readers of all forms.
#[derive(Debug, Clone, Copy)]
pub struct CardReaders {
    pub card: fn(&[u8]) -> Result<Card, CardError>,
    pub lorebook: fn(&[u8]) -> Result<Lorebook, CardError>,
}

impl Default for CardReaders {
    fn default() -> Self {
        Self {
            card: Card::from_json,
            lorebook: |_| Err(CardError::NoLorebook),
        }
    }
}

/// Reads cards, up to the total size allowed for a world.
pub(super) struct Cards<'a> {
    context: &'a CheckContext<'a>,
    bytes_left: usize,
}

impl<'a> Cards<'a> {
    pub(super) fn new(context: &'a CheckContext<'a>) -> Self {
        Self {
            context,
            bytes_left: CARDS_BYTES_MAX,
        }
    }

    /// Reads the file at `path` with `parse`; a failure is reported at `at`.
    pub(super) fn read<T>(
        &mut self,
        at: &str,
        path: &str,
        parse: fn(&[u8]) -> Result<T, CardError>,
    ) -> Option<T> {
        let context = self.context;
        if !context.check_inside(path, at) || context.is_full() {
            return None;
        }
        (context.read)(path)
            .and_then(|bytes| self.within_limit(bytes))
            .and_then(|bytes| parse(&bytes).map_err(|error| error.to_string()))
            .map_err(|why| context.report(at, format!("'{}' can't be read: {why}", shorten(path))))
            .ok()
    }

    fn within_limit(&mut self, bytes: Vec<u8>) -> Result<Vec<u8>, String> {
        self.bytes_left = self.bytes_left.checked_sub(bytes.len()).ok_or_else(|| {
            let mib = CARDS_BYTES_MAX >> 20;
            format!("the cards of a world may take at most {mib} MiB together")
        })?;
        Ok(bytes)
    }
}
