//! Reads the cards that characters of a world file name.

use super::context::{CheckContext, check_inside};
use super::findings::Findings;
use crate::card::{Card, CardError, Lorebook};
use crate::spelling::shorten;
use std::sync::Arc;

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

    /// Reads the card at `path`, named by the character at `index` in the file's list.
    pub(super) fn read(
        &mut self,
        index: usize,
        path: &str,
        findings: &mut Findings,
    ) -> Option<Arc<Card>> {
        let at = self.context.at(&format!("/characters/{index}/card"));
        let card = self.file(at, path, findings, self.context.vocabulary.cards.card);
        card.map(Arc::new)
    }

    /// Reads this character's `nth` lorebook from `path`.
    pub(super) fn read_lorebook(
        &mut self,
        index: usize,
        nth: usize,
        path: &str,
        findings: &mut Findings,
    ) -> Option<Lorebook> {
        let at = format!("/characters/{index}/lorebooks/{nth}");
        let at = self.context.at(&at);
        self.file(at, path, findings, self.context.vocabulary.cards.lorebook)
    }

    /// Reads the file at `path` with `parse`; a failure is reported at `at`.
    fn file<T>(
        &mut self,
        at: usize,
        path: &str,
        findings: &mut Findings,
        parse: impl FnOnce(&[u8]) -> Result<T, CardError>,
    ) -> Option<T> {
        if !check_inside(path, at, findings) || findings.is_full() {
            return None;
        }
        let read = (self.context.read)(path)
            .and_then(|bytes| self.within_limit(bytes))
            .and_then(|bytes| parse(&bytes).map_err(|error| error.to_string()));
        read.map_err(|reason| {
            findings.add(at, || {
                format!("'{}' can't be read: {reason}", shorten(path))
            });
        })
        .ok()
    }

    fn within_limit(&mut self, bytes: Vec<u8>) -> Result<Vec<u8>, String> {
        match self.bytes_left.checked_sub(bytes.len()) {
            Some(left) => {
                self.bytes_left = left;
                Ok(bytes)
            }
            None => Err(format!(
                "the cards of a world have at most {} MiB together",
                CARDS_BYTES_MAX >> 20
            )),
        }
    }
}
