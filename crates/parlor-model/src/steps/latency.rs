//! How long each leg of a message's processing took.

use std::time::Duration;

/// Bits of one leg in [`LatencyBreakdown::pack`]: five of exponent, eleven of mantissa.
const LEG_BITS: u32 = 16;
const MANTISSA_BITS: u32 = 11;
/// Largest exponent, and so the longest leg: 2047 × 2^31 µs, some fifty days.
const EXPONENT_MAX: u32 = 31;

/// The legs of a message's processing in microseconds, from the event that it answers until its text was ready. A
/// message cannot record what happens later (its commit and sending).
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct LatencyBreakdown {
    /// From the event's time until a role received it: commit, pace, outbox and bus.
    pub waited: u64,
    /// Until the scene was loaded.
    pub loaded: u64,
    /// Until it was decided what to say.
    pub decided: u64,
    /// Until the text was ready.
    pub spoke: u64,
}

impl LatencyBreakdown {
    /// The time from when a role received the event until the text was ready.
    pub fn processing_time(&self) -> Duration {
        let until_decided = self.loaded.saturating_add(self.decided);
        Duration::from_micros(until_decided.saturating_add(self.spoke))
    }

    /// Packs all four into one number for the store: exact up to 2 ms, then with an error below 0.1%.
    pub fn pack(&self) -> i64 {
        let legs = [self.waited, self.loaded, self.decided, self.spoke];
        let bits = legs.into_iter().fold(0u64, |bits, leg| {
            bits << LEG_BITS | u64::from(encode_leg(leg))
        });
        i64::from_le_bytes(bits.to_le_bytes())
    }

    /// Unpacks the legs from a packed number. Every number is valid.
    pub fn unpack(packed: i64) -> Self {
        let bits = u64::from_le_bytes(packed.to_le_bytes());
        let [spoke, decided, loaded, waited] =
            [0, 1, 2, 3].map(|index| decode_leg(bits >> (LEG_BITS * index)));
        Self {
            waited,
            loaded,
            decided,
            spoke,
        }
    }
}

/// A small floating-point number: the leading eleven bits, and the count of bits dropped after them.
fn encode_leg(micros: u64) -> u16 {
    let exponent = (u64::BITS - micros.leading_zeros()).saturating_sub(MANTISSA_BITS);
    if exponent > EXPONENT_MAX {
        return u16::MAX;
    }
    let mantissa = micros >> exponent;
    u16::try_from(u64::from(exponent) << MANTISSA_BITS | mantissa).unwrap_or(u16::MAX)
}

/// Reverses [`encode_leg`] for the lowest [`LEG_BITS`] bits, and ignores the others.
fn decode_leg(bits: u64) -> u64 {
    let exponent = bits >> MANTISSA_BITS & u64::from(EXPONENT_MAX);
    (bits & ((1 << MANTISSA_BITS) - 1)) << exponent
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn short_legs_are_exact_and_huge_ones_are_clamped() {
        let latency = LatencyBreakdown {
            waited: 2_047,
            loaded: 0,
            decided: 1,
            spoke: u64::MAX,
        };
        let kept = LatencyBreakdown::unpack(latency.pack());
        assert_eq!((kept.waited, kept.loaded, kept.decided), (2_047, 0, 1));
        assert_eq!(kept.spoke, 2_047 << 31);
    }

    proptest! {
        #[test]
        fn a_long_leg_is_accurate_to_a_thousandth(micros in 0u64..=2_047 << 31) {
            let latency = LatencyBreakdown { waited: micros, spoke: micros, ..LatencyBreakdown::default() };
            let kept = LatencyBreakdown::unpack(latency.pack());
            prop_assert_eq!(kept.waited, kept.spoke);
            prop_assert!(kept.waited <= micros);
            prop_assert!(micros - kept.waited <= micros / 1_000);
        }

        #[test]
        fn every_number_can_be_unpacked(packed in any::<i64>()) {
            let longest = Duration::from_micros(3 * (2_047 << 31));
            prop_assert!(LatencyBreakdown::unpack(packed).processing_time() <= longest);
        }
    }
}
