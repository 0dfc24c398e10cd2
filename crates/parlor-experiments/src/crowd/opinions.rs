//! Opinions that move by bounded confidence: Deffuant, Neau, Amblard and Weisbuch, "Mixing beliefs among interacting
//! agents" (2000). Here only the reader moves, and a stance that is too distant may push them away.

use crate::file::OpinionRules;
use crate::inputs::profiles::plain_name;
use crate::outcome::OpinionSample;
use crate::plan::Experiment;
use parlor_model::Dice;

/// Beyond this magnitude an opinion counts as for or against.
const DECIDED_THRESHOLD: f32 = 0.5;

/// Every account's opinion, and each post's stance.
#[derive(Debug)]
pub(crate) struct Opinions {
    rules: OpinionRules,
    /// Only posts on this topic have a stance.
    topic: Option<usize>,
    initial: Vec<f32>,
    current: Vec<f32>,
    /// The sum of the current opinions.
    sum: f64,
    /// The stance of each post, by its index.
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
        let initial_opinions: Vec<f32> = (0..)
            .zip(groups)
            .map(|(account, group)| {
                let drawn = plan.groups[usize::from(*group)].opinion
                    + (roll.unit() * 2.0 - 1.0) * rules.spread;
                let from_profile = plan.profile(account).and_then(|profile| profile.opinion);
                bounded(from_profile.unwrap_or(drawn))
            })
            .collect();

        let mut topics = plan.topics.iter().map(|topic| plain_name(topic));
        Some(Self {
            topic: rules
                .topic
                .as_ref()
                .and_then(|name| topics.position(|topic| topic == plain_name(name))),
            sum: initial_opinions.iter().copied().map(f64::from).sum(),
            current: initial_opinions.clone(),
            stances: Vec::new(),
            initial: initial_opinions,
            rules,
        })
    }

    /// Records the next post's stance: `stance` if given, otherwise its author's current opinion.
    pub(super) fn note_post(&mut self, author: u32, topic: usize, stance: Option<f64>) {
        let is_on_topic = self
            .topic
            .is_none_or(|opinion_topic| opinion_topic == topic);
        let author_opinion = is_on_topic.then(|| self.current[author as usize]);
        self.stances.push(stance.map(bounded).or(author_opinion));
    }

    pub(crate) fn opinion_of(&self, account: u32) -> f64 {
        self.current[account as usize].into()
    }

    pub(super) fn stance(&self, post: u32) -> Option<f64> {
        self.stances[post as usize].map(f64::from)
    }

    /// How much a reader's agreement with a post adds to their interest.
    pub(super) fn agreement(&self, reader: u32, post: u32) -> f64 {
        self.stance(post).map_or(0.0, |stance| {
            let nearness = 1.0 - (stance - self.opinion_of(reader)).abs();
            self.rules.agreement * nearness
        })
    }

    /// Moves a reader's opinion after they have seen a post.
    pub(super) fn sway(&mut self, reader: u32, post: u32) {
        let Some(stance) = self.stance(post) else {
            return;
        };
        let before = self.opinion_of(reader);
        let distance = stance - before;
        let factor = if distance.abs() <= self.rules.confidence {
            self.rules.rate
        } else {
            -self.rules.backfire
        };
        self.set(reader, before + factor * distance);
    }

    pub(crate) fn set(&mut self, account: u32, opinion: f64) {
        let before = self.opinion_of(account);
        self.current[account as usize] = bounded(opinion);
        self.sum += self.opinion_of(account) - before;
    }

    pub(super) fn mean(&self) -> f64 {
        self.sum / self.current.len() as f64
    }

    /// Statistics for the whole crowd, and for each group if there are several. `groups` holds each account's group.
    pub(super) fn measure(
        &self,
        at_ms: u64,
        groups: &[u16],
        group_count: usize,
    ) -> Vec<OpinionSample> {
        let mut samples: Vec<_> = std::iter::once(None)
            .chain((0..group_count).map(Some))
            .map(|group| OpinionSample {
                at_ms,
                group,
                ..OpinionSample::default()
            })
            .collect();

        // Welford's method; `sd` holds the sum of squares until the end.
        for (opinion, group) in self.current.iter().zip(groups) {
            // Each opinion counts for the whole crowd (the first sample) and for its group.
            for index in [0, usize::from(*group) + 1] {
                let sample = &mut samples[index];
                sample.accounts += 1;
                let delta = f64::from(*opinion) - sample.mean;
                sample.mean += delta / f64::from(sample.accounts);
                sample.sd += delta * (f64::from(*opinion) - sample.mean);
                sample.against += u32::from(*opinion < -DECIDED_THRESHOLD);
                sample.in_favour += u32::from(*opinion > DECIDED_THRESHOLD);
            }
        }

        samples.retain(|sample| sample.accounts > 0 && (group_count > 1 || sample.group.is_none()));
        // This is the population standard deviation (divided by n), since every account is measured.
        for sample in &mut samples {
            sample.sd = (sample.sd / f64::from(sample.accounts)).sqrt();
        }
        samples
    }

    /// Each account's initial and current opinion.
    pub(crate) fn into_pairs(self) -> Vec<(f32, f32)> {
        self.initial.into_iter().zip(self.current).collect()
    }
}
