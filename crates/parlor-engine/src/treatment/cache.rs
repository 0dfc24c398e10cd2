//! Caches recent lines' treatments. In a conversation each line is looked at again with every later one, and
//! analyzing it takes longer than everything else that the rules do with it. All threads share the cache, because the
//! next step of a conversation may run on any of them.

use super::{Conduct, Treatment};
use foldhash::quality::RandomState;
use std::hash::BuildHasher;
use std::sync::LazyLock;
use std::sync::atomic::{AtomicU64, Ordering};

/// Two lines that share a slot evict each other at every step, so there are many more slots than lines in use.
const SLOTS: usize = 1 << 18;

/// A slot has a line's hash, whose lowest bits are replaced with what the line does to its listener.
const TREATMENT_BITS: u64 = 0b011;
const APOLOGY_BIT: u64 = 0b100;
const HASH_BITS: u64 = !(TREATMENT_BITS | APOLOGY_BIT);

static HASHER: LazyLock<RandomState> = LazyLock::new(RandomState::default);
static KNOWN: [AtomicU64; SLOTS] = [const { AtomicU64::new(0) }; SLOTS];

/// Returns the cached result of `read` for a text said to `listener`. `read` must be deterministic.
pub(super) fn or_read(text: &str, listener: &str, read: impl FnOnce() -> Conduct) -> Conduct {
    let hash = HASHER.hash_one((text, listener));
    let slot = &KNOWN[hash as usize % SLOTS];
    let cached = slot.load(Ordering::Relaxed);
    if cached & HASH_BITS == hash & HASH_BITS {
        return from_bits(cached);
    }

    let conduct = read();
    slot.store((hash & HASH_BITS) | to_bits(conduct), Ordering::Relaxed);
    conduct
}

fn to_bits(conduct: Conduct) -> u64 {
    let treatment = match conduct.treatment {
        None => 0,
        Some(Treatment::Hostile) => 1,
        Some(Treatment::Polite) => 2,
        Some(Treatment::Kind) => 3,
    };
    treatment | if conduct.is_apology { APOLOGY_BIT } else { 0 }
}

fn from_bits(bits: u64) -> Conduct {
    Conduct {
        treatment: match bits & TREATMENT_BITS {
            0 => None,
            1 => Some(Treatment::Hostile),
            2 => Some(Treatment::Polite),
            _ => Some(Treatment::Kind),
        },
        is_apology: bits & APOLOGY_BIT != 0,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cached_line_has_the_result_of_its_first_reading() {
        use Treatment::{Hostile, Kind, Polite};

        for treatment in [None, Some(Hostile), Some(Polite), Some(Kind)] {
            for is_apology in [false, true] {
                let conduct = Conduct {
                    treatment,
                    is_apology,
                };
                let text = format!("{conduct:?}");

                for _ in 0..2 {
                    assert_eq!(or_read(&text, "Ross", || conduct), conduct);
                }
            }
        }
    }
}
