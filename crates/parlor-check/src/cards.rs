//! Reads the cards that characters of a world file name.

use super::context::CheckContext;
use parlor_cards::CardError;
use parlor_model::text::spelling::shorten;

/// Maximum total size of a world's cards, in bytes.
const CARDS_BYTES_MAX: usize = 256 << 20;

impl CheckContext<'_> {
    /// Reads the card or lorebook at `path` with `parse`; a failure is reported at `at`.
    pub(super) fn read_card_file<T>(
        &self,
        at: &str,
        path: &str,
        parse: fn(&[u8]) -> Result<T, CardError>,
    ) -> Option<T> {
        let path = &self.path_inside(path, at)?;
        if self.is_full() {
            return None;
        }
        let parsed = (self.read)(path).and_then(|bytes| {
            let total = self.card_bytes.get() + bytes.len();
            if total > CARDS_BYTES_MAX {
                let mib = CARDS_BYTES_MAX >> 20;
                return Err(format!(
                    "the cards of a world may take at most {mib} MiB together"
                ));
            }
            self.card_bytes.set(total);
            parse(&bytes).map_err(|error| error.to_string())
        });
        parsed
            .map_err(|reason| {
                self.report(at, format!("'{}' can't be read: {reason}", shorten(path)))
            })
            .ok()
    }
}
