//! Counts how often drafted cases repeat a structure, and how often a rule of thumb names the culprit.

use parlor_drafting::DraftedWorld;
use parlor_world::plot::Fact;
use parlor_world::{Character, World};
use std::collections::{BTreeMap, BTreeSet};

type Suspicion = fn(&Fact, &Character) -> bool;

/// A guesser accuses the suspect for whom most notes, or fewest, are like this.
const RULES: [(&str, Suspicion); 4] = [
    ("is named", |note, one| {
        note.text.contains(one.name.as_str())
    }),
    ("has told it", |note, one| note.is_witnessed_by(one)),
    ("was at the scene", |note, one| {
        note.text.contains(one.name.as_str())
            && (note.text.contains("the scene") || note.text.contains("discovered"))
    }),
    ("has admitted it", |note, one| {
        note.is_secret() && note.is_witnessed_by(one)
    }),
];

#[derive(Default)]
pub(crate) struct CaseTally {
    cases: usize,
    structures: BTreeMap<BTreeSet<String>, usize>,
    guesses: BTreeMap<(&'static str, &'static str), usize>,
    /// How many contradictions each pair of buttons has given.
    buttons: BTreeMap<[String; 2], usize>,
}

pub(crate) fn devices_of(draft: &DraftedWorld) -> BTreeSet<String> {
    let saved = serde_json::to_value(draft).unwrap();
    saved["devices"]
        .as_array()
        .unwrap()
        .iter()
        .map(|device| device["name"].to_string())
        .collect()
}

/// True if a program gets this note by clicking every topic, and putting every single note to everybody.
fn is_reached_by_clicking(world: &World, fact: &Fact) -> bool {
    fact.contradiction().is_none()
        && fact
            .prerequisites()
            .iter()
            .all(|id| is_reached_by_clicking(world, world.plot.facts.get(*id).unwrap()))
}

/// The button that gets a note. All follow-ups count as one, and so do the questions that name the victim.
fn button_of(note: &Fact) -> String {
    let question = note.question.text.as_deref().unwrap();
    match note.question.prerequisites.is_empty() {
        true => Vec::from_iter(question.split(' ').take(4)).join(" "),
        false => "a follow-up".to_owned(),
    }
}

impl CaseTally {
    pub(crate) fn add(&mut self, draft: &DraftedWorld, world: &World) {
        self.cases += 1;
        *self.structures.entry(devices_of(draft)).or_default() += 1;

        let facts = &world.plot.facts;
        let pairs: Vec<_> = facts
            .all()
            .filter_map(|fact| fact.contradiction())
            .collect();
        assert!((2..=3).contains(&pairs.len()));
        for pair in &pairs {
            let mut buttons = pair.map(|id| button_of(facts.get(id).unwrap()));
            buttons.sort();
            *self.buttons.entry(buttons).or_default() += 1;
        }
        for id in pairs.concat() {
            let text = &facts.get(id).unwrap().text;
            assert!(
                world
                    .cast
                    .iter()
                    .all(|one| !text.contains(one.name.as_str())),
                "{text}"
            );
        }

        let mystery = world.plot.mystery.as_ref().unwrap();
        let clicked: Vec<_> = facts
            .all()
            .filter(|fact| is_reached_by_clicking(world, fact))
            .collect();
        assert!(
            mystery
                .evidence
                .iter()
                .any(|asked| clicked.iter().all(|note| !asked.notes.contains(&note.id))),
            "clicking gets all the evidence"
        );

        for (rule, holds) in RULES {
            let mut ranked: Vec<_> = world.cast.iter().collect();
            ranked.sort_by_key(|one| clicked.iter().filter(|note| holds(note, one)).count());
            for (end, guess) in [("fewest", ranked.first()), ("most", ranked.last())] {
                *self.guesses.entry((rule, end)).or_default() +=
                    usize::from(guess.unwrap().slug == mystery.culprit);
            }
        }
    }

    pub(crate) fn assert_varied_and_unguessable(&self) {
        let commonest = self.structures.values().max().unwrap();
        println!(
            "{} structures, the commonest {commonest} times; right guesses: {:?}",
            self.structures.len(),
            self.guesses
        );
        let contradictions: usize = self.buttons.values().sum();
        println!("{contradictions} contradictions: {:?}", self.buttons);
        assert!(
            self.buttons
                .values()
                .all(|given| given * 3 <= contradictions)
        );
        assert!(commonest * 10 <= self.cases);
        assert!(self.guesses.values().all(|right| right * 3 <= self.cases));
    }
}
