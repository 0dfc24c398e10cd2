//! Opinions that move by bounded confidence: Deffuant, Neau, Amblard and Weisbuch, "Mixing beliefs among interacting
//! agents" (2000). Here only the reader moves, and a stance that is too distant may push them away.

use crate::file::OpinionRules;
use crate::inputs::profiles::plain_name;
use crate::outcome::OpinionSample;
use crate::plan::Experiment;
use parlor_model::Dice;

/// Beyond this magnitude an opinion counts as for or against.
const DECIDED: f32 = 0.5;

/// Every account's opinion, and each post's stance.
#[derive(Debug)]
pub(crate) struct Opinions {
    rules: OpinionRules,
    /// Only posts on this topic have a stance.
    topic: Option<usize>,
    first: Vec<f32>,
    now: Vec<f32>,
    sum: f64,
    stances: Vec<Option<f32>>,
}

fn bounded(opinion: f64) -> f32 {
    opinion.clamp(-1.0, 1.0) as f32
}

impl Opinions {
    /// Draws the initial opinions. `None` in an experiment without opinions.
    pub(super) fn draw(plan: &Experiment, groups: &[u16], dice: &Dice) -> Option<Self> {
        let rules = plan.behaviour.opinion.clone()?;
        let mut roll = dice.roll("experiment.opinions");
        let first: Vec<f32> = (0..)
            .zip(groups)
            .map(|(account, group)| {
                let drawn = plan.groups[usize::from(*group)].opinion
                    + (roll.unit() * 2.0 - 1.0) * rules.spread;
                let own = plan.profile(account).and_then(|own| own.opinion);
                bounded(own.unwrap_or(drawn))
            })
            .collect();

        let mut topics = plan.topics.iter().map(|topic| plain_name(topic));
        Some(Self {
            topic: rules
                .topic
                .as_ref()
                .and_then(|name| topics.position(|topic| topic == plain_name(name))),
            sum: first.iter().copied().map(f64::from).sum(),
            now: first.clone(),
            stances: Vec::new(),
            first,
            rules,
        })
    }

    /// Records the next post's stance: `stance` if given, otherwise its author's current opinion.
    pub(super) fn note_post(&mut self, author: u32, topic: usize, stance: Option<f64>) {
        let own = self
            .topic
            .is_none_or(|only| only == topic)
            .then(|| self.now[author as usize]);
        self.stances.push(stance.map(bounded).or(own));
    }

    pub(crate) fn of(&self, account: u32) -> f64 {
        self.now[account as usize].into()
    }

    pub(super) fn stance(&self, post: u32) -> Option<f64> {
        self.stances[post as usize].map(f64::from)
    }

    /// How much a reader's agreement with a post adds to their interest.
    pub(super) fn agreement(&self, reader: u32, post: u32) -> f64 {
        self.stance(post).map_or(0.0, |stance| {
            let nearness = 1.0 - (stance - self.of(reader)).abs();
            self.rules.agreement * nearness
        })
    }

    /// Moves a reader's opinion after they have seen a post.
    pub(super) fn sway(&mut self, reader: u32, post: u32) {
        let Some(stance) = self.stance(post) else {
            return;
        };
        let before = self.of(reader);
        let distance = stance - before;
        let factor = if distance.abs() <= self.rules.confidence {
            self.rules.rate
        } else {
            -self.rules.backfire
        };
        self.set(reader, before + factor * distance);
    }

    pub(crate) fn set(&mut self, account: u32, opinion: f64) {
        let before = self.of(account);
        self.now[account as usize] = bounded(opinion);
        self.sum += self.of(account) - before;
    }

    pub(super) fn mean(&self) -> f64 {
        self.sum / self.now.len() as f64
    }

    /// Statistics for the whole crowd, and for each of the `count` groups if there are several.
    pub(super) fn measure(&self, at_ms: u64, groups: &[u16], count: usize) -> Vec<OpinionSample> {
        let mut samples: Vec<_> = std::iter::once(None)
            .chain((0..count).map(Some))
            .map(|group| OpinionSample {
                at_ms,
                group,
                ..OpinionSample::default()
            })
            .collect();

        // Welford's method; `sd` holds the sum of squares until the end.
        for (opinion, group) in self.now.iter().zip(groups) {
            for index in [0, usize::from(*group) + 1] {
                let sample = &mut samples[index];
                sample.accounts += 1;
                let off = f64::from(*opinion) - sample.mean;
                sample.mean += off / f64::from(sample.accounts);
                sample.sd += off * (f64::from(*opinion) - sample.mean);
                sample.against += u32::from(*opinion < -DECIDED);
                sample.in_favour += u32::from(*opinion > DECIDED);
            }
        }

        samples.retain(|sample| sample.accounts > 0 && (count > 1 || sample.group.is_none()));
        for sample in &mut samples {
            sample.sd = (sample.sd / f64::from(sample.accounts)).sqrt();
        }
        samples
    }

    /// Each account's initial and current opinion.
    pub(crate) fn into_pairs(self) -> Vec<(f32, f32)> {
        self.first.into_iter().zip(self.now).collect()
    }
}
