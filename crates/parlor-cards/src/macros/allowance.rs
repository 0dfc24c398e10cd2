//! Limits how much text a card's macros may insert, so that showing a card costs no more than its size suggests.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

/// Even the shortest card may quote the person's persona and Parlor's instructions several times.
const BYTES_MIN: usize = 64 << 10;
const BYTES_PER_WRITTEN_BYTE: usize = 8;
const BYTES_MAX: usize = 512 << 10;

/// The bytes that macros may still insert. All texts that are expanded together share it, and so do its clones. Once it is
/// spent, macros insert nothing, and the text around them stays.
#[derive(Debug, Clone)]
pub struct MacroAllowance(Arc<AtomicUsize>);

impl MacroAllowance {
    /// The allowance for texts that have this many bytes as they are written.
    pub fn of(written_bytes: usize) -> Self {
        let bytes = BYTES_MIN + BYTES_PER_WRITTEN_BYTE * written_bytes;
        Self(Arc::new(AtomicUsize::new(bytes.min(BYTES_MAX))))
    }

    pub(crate) fn bytes_left(&self) -> usize {
        self.0.load(Ordering::Relaxed)
    }

    /// Returns false, and spends all that is left, if that is less than `bytes`.
    pub(super) fn spend(&self, bytes: usize) -> bool {
        let left = self.bytes_left();
        self.0.store(left.saturating_sub(bytes), Ordering::Relaxed);
        bytes <= left
    }
}
