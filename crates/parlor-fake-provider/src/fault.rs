//! How a fake provider fails.

use std::time::Duration;

use parlor_model::Dice;
use serde_json::Value;
use uuid::Uuid;

/// One way to fail.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Fault {
    /// 429, with a `Retry-After` of this value if given: seconds or a date.
    RateLimited(Option<String>),
    /// This status, with the provider's error body.
    Status(u16),
    /// This status and body, to reproduce a real provider's refusal.
    Says(u16, Value),
    /// 200 with a stream of these events, each after this pause, to reproduce a real provider's stream.
    Streams(Vec<Value>, Duration),
    /// 200 with no text, because reasoning used up all the tokens.
    OutOfTokens,
    /// 200 with a reply that is truncated by the token limit.
    CutOff,
    /// 200 with a valid non-streamed reply, even if a stream was requested.
    Unstreamed,
    /// The request is accepted and never answered.
    Silence,
    /// A reply starts and then stalls.
    Stall,
    /// The connection is cut half-way through the reply.
    Reset,
    /// 200 with a page of HTML.
    Html,
    /// 200 with half of the JSON, or half of the stream, and a proper end.
    Truncated,
    /// 200 with a well-formed reply that has no text.
    Empty,
    /// The content filter withholds the reply, in the provider's own way.
    Refused,
    /// A well-formed reply with the content type `text/plain`.
    WrongType,
    /// A reply that never ends; plain requests get a long one.
    Endless,
}

/// Which requests fail, and how. Faults are drawn by probability from a seed and the request's number, so two runs
/// fail the same way.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Script {
    seed: u64,
    shares: Vec<(Fault, f64)>,
}

impl Script {
    /// Creates a script with no faults.
    pub fn new(seed: u64) -> Self {
        Self {
            seed,
            shares: Vec::new(),
        }
    }

    /// Makes a share (0 to 1) of all requests fail this way. The shares must add up to at most 1.
    #[must_use]
    pub fn share(mut self, fault: Fault, share: f64) -> Self {
        self.shares.push((fault, share));
        self
    }

    /// How request `number` fails, if it does.
    pub fn fault(&self, number: u64) -> Option<Fault> {
        let dice = Dice::new(self.seed, Uuid::from_u128(number.into()));
        let mut rolled = dice.roll("fault").unit();
        for (fault, share) in &self.shares {
            if rolled < *share {
                return Some(fault.clone());
            }
            rolled -= share;
        }
        None
    }
}

#[cfg(test)]
mod tests {
    use crate::*;

    #[test]
    fn faults_occur_at_their_configured_rates_and_are_reproducible() {
        let script = Script::new(7)
            .share(Fault::Status(500), 0.3)
            .share(Fault::Silence, 0.1);
        let run = || -> Vec<_> { (0..10_000).map(|number| script.fault(number)).collect() };
        let first = run();
        let count = |wanted: &Fault| first.iter().flatten().filter(|f| *f == wanted).count();

        assert!((2_800..3_200).contains(&count(&Fault::Status(500))));
        assert!((850..1_150).contains(&count(&Fault::Silence)));
        assert_eq!(first, run());
    }
}
