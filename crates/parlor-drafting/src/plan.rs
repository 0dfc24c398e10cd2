//! The structure of a draft, which follows from its seed alone: temperaments, bonds and the culprit.

use crate::brief::DraftBrief;
use parlor_model::Dice;
use parlor_model::process::dice::Roll;
use uuid::Uuid;

/// The Big Five traits, each with words for its low and its high end.
const TRAITS: [(&str, [&str; 2]); 5] = [
    ("openness", ["old-fashioned", "dreamy"]),
    ("conscientiousness", ["careless", "fussy"]),
    ("extraversion", ["shy", "talkative"]),
    ("agreeableness", ["blunt", "warm"]),
    ("neuroticism", ["calm", "anxious"]),
];
/// Without a theme of its own for each, a small model gives everybody the same secret.
const SECRET_THEMES: [&str; 8] = [
    "a hobby that the others would laugh at",
    "a plan for another career",
    "eating or drinking something that belongs to others",
    "an animal that is not allowed there",
    "letters to a sweetheart",
    "a mistake at work that has to be mended",
    "practising a skill that everybody thinks they have",
    "a silly superstition",
];

pub(crate) struct CharacterPlan {
    /// The two traits that stand out, each with its value and a word for it.
    pub(crate) traits: [(&'static str, f64, &'static str); 2],
    /// The numbers of their friends. The first is the one of whom they have an opinion.
    pub(crate) friends: Vec<usize>,
    pub(crate) secret_theme: &'static str,
}

/// Innocent suspects who were in one place: each vouches for the next, and the last for the first.
pub(crate) struct AlibiRing {
    pub(crate) members: Vec<usize>,
    /// The suspect who has found something that the first member dropped.
    pub(crate) finder: usize,
    pub(crate) opening: RingOpening,
}

/// What a player needs before the finder tells of the find.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum RingOpening {
    Nothing,
    Trust,
    /// The finder's own testimony, which ends the ring before.
    Testimony,
}

pub(crate) struct DraftPlan {
    pub(crate) cast: Vec<CharacterPlan>,
    /// The culprit of a mystery, or the liar of an ordinary world.
    pub(crate) culprit: usize,
    /// Only a mystery of format 1 uses them.
    pub(crate) rings: Vec<AlibiRing>,
    /// For each character, the one who tells of their motive.
    pub(crate) informers: Vec<usize>,
    /// The suspect who tells what lay at the scene.
    pub(crate) scene_finder: usize,
    /// Chooses among the variants of phrases and fallbacks.
    pub(crate) variant: usize,
}

impl DraftPlan {
    /// Draws the plan from the brief's seed. The same brief always gives the same plan.
    pub(crate) fn of(brief: &DraftBrief) -> Self {
        let size = brief.cast_size;
        let dice = Dice::new(brief.seed, Uuid::nil());
        let mut roll = dice.roll("case");
        let mut innocents = shuffled(size, &mut roll);
        let culprit = innocents.pop().unwrap_or_default();

        // Everybody tells of exactly one other, so who is talked about gives nothing away.
        let circle = shuffled(size, &mut roll);
        let mut informers = vec![0; size];
        for (position, subject) in circle.iter().enumerate() {
            informers[*subject] = circle[(position + 1) % size];
        }

        Self {
            cast: plan_cast(size, &mut dice.roll("cast")),
            culprit,
            rings: if brief.is_mystery {
                rings(&innocents, brief, &mut roll)
            } else {
                Vec::new()
            },
            informers,
            scene_finder: roll.below(size),
            variant: roll.below(1_000),
        }
    }

    /// The number of a character's ring. It is `None` for the culprit.
    pub(crate) fn ring_of(&self, character: usize) -> Option<usize> {
        self.rings
            .iter()
            .position(|ring| ring.members.contains(&character))
    }
}

/// Gives each character two traits, a theme for their secret, and their two neighbours in a random circle as friends.
fn plan_cast(size: usize, roll: &mut Roll) -> Vec<CharacterPlan> {
    let themes = shuffled(SECRET_THEMES.len(), roll);
    // Each trait has two ends, so end `n` belongs to trait `n / 2`.
    let trait_ends = shuffled(2 * TRAITS.len(), roll);
    let circle = shuffled(size, roll);

    let mut cast = Vec::with_capacity(size);
    for number in 0..size {
        let position = circle
            .iter()
            .position(|member| *member == number)
            .unwrap_or_default();
        let mut friends = vec![
            circle[(position + 1) % size],
            circle[(position + size - 1) % size],
        ];
        // In a cast of two, both neighbours are the same character.
        friends.dedup();
        // Counting on from the first trait by less than a full round always gives a different one.
        let other_trait = trait_ends[number] / 2 + 1 + roll.below(TRAITS.len() - 1);
        cast.push(CharacterPlan {
            traits: [
                trait_at(trait_ends[number]),
                trait_at(2 * other_trait + roll.below(2)),
            ],
            friends,
            secret_theme: SECRET_THEMES[themes[number]],
        });
    }
    cast
}

/// A trait's name, value and word at one end of its scale. Even numbers are the low ends, and odd ones the high ends.
fn trait_at(end: usize) -> (&'static str, f64, &'static str) {
    let (name, words) = TRAITS[end / 2 % TRAITS.len()];
    (name, [0.15, 0.85][end % 2], words[end % 2])
}

/// Divides the innocents into rings of two or three.
fn rings(innocents: &[usize], brief: &DraftBrief, roll: &mut Roll) -> Vec<AlibiRing> {
    let mut rings: Vec<AlibiRing> = Vec::new();
    let mut rest = innocents;
    while !rest.is_empty() {
        // Pairs are taken until three are left, so nobody is left over.
        let size = if rest.len() == 3 { 3 } else { 2 };
        let (members, others) = rest.split_at(size);
        rest = others;

        // The finder may be anybody but the first member. If the other members were excluded too, the finder would
        // often have to be the culprit, which would give the case away.
        let anybody = (members[0] + 1 + roll.below(brief.cast_size - 1)) % brief.cast_size;
        let previous_witness = rings.last().and_then(|ring| ring.members.last());
        // Trust is won with the compliments that the page offers, and those are English.
        let (opening, finder) = match (previous_witness, roll.below(3)) {
            (Some(_), 0) if brief.is_english() => (RingOpening::Trust, anybody),
            (Some(witness), 0 | 1) => (RingOpening::Testimony, *witness),
            _ => (RingOpening::Nothing, anybody),
        };
        rings.push(AlibiRing {
            members: members.to_vec(),
            finder,
            opening,
        });
    }
    rings
}

/// The numbers below `count`, in a random order.
pub(crate) fn shuffled(count: usize, roll: &mut Roll) -> Vec<usize> {
    let mut numbers: Vec<_> = (0..count).collect();
    for last in (1..count).rev() {
        numbers.swap(last, roll.below(last + 1));
    }
    numbers
}
