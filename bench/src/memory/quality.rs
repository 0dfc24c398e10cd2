//! Measures how often the prompt contains a line that answers the question. The baseline is a plain
//! search with the same token budget.

use super::embeddings::EmbeddingServer;
use super::house::{MemoryHouse, OpenHouse};
use super::past::PastTalks;
use super::plain_search::PlainSearch;
use super::planted::PlantedFacts;
use crate::report::{Figure, Report, Target, spread};
use crate::setting::Setting;
use parlor_llm::tokens::estimate;

/// The pasts that are asked about, and the rows of the table that come from the answers.
struct Trial {
    pasts: Vec<PastTalks>,
    rows: Vec<TrialRow>,
}

/// What counts as success for one row.
struct TrialRow {
    name: &'static str,
    /// Decides success from which evidence lines were found. Returns `None` if the question doesn't
    /// count.
    is_success: fn(&[bool]) -> Option<bool>,
    /// The targets in percent, without and with embeddings.
    targets: [Option<f64>; 2],
}

/// Which lines of its evidence were found for one question.
struct Findings {
    by_parlor: Vec<bool>,
    by_plain_search: Vec<bool>,
    memory_tokens: usize,
}

pub(super) async fn measure(
    setting: &Setting,
    report: &mut Report,
    pasts: &[PastTalks],
    facts: &PlantedFacts,
) -> anyhow::Result<()> {
    let has_any = |found: &[bool]| Some(found.contains(&true));
    let trials = [
        Trial {
            pasts: pasts.to_vec(),
            rows: vec![
                TrialRow {
                    name: "LoCoMo: any line of the evidence is there",
                    is_success: has_any,
                    targets: [Some(80.0), Some(90.0)],
                },
                TrialRow {
                    name: "LoCoMo: all lines of the evidence are there",
                    is_success: |found| Some(!found.contains(&false)),
                    targets: [None; 2],
                },
            ],
        },
        Trial {
            pasts: pasts.iter().map(|past| facts.told_once_in(past)).collect(),
            rows: vec![TrialRow {
                name: "asked in other words: the line is there",
                is_success: has_any,
                targets: [None, Some(85.0)],
            }],
        },
        Trial {
            pasts: pasts.iter().map(|past| facts.changed_in(past)).collect(),
            rows: vec![TrialRow {
                name: "a fact changed: the later line is there if the earlier is",
                is_success: |found| found[0].then_some(found[1]),
                targets: [Some(90.0); 2],
            }],
        },
    ];

    let all: Vec<_> = trials.iter().flat_map(|trial| &trial.pasts).collect();
    let house = MemoryHouse::with(setting, None, &all).await?;
    let embeddings = EmbeddingServer::start().await;
    let mut ways = vec![("by words", None)];
    match &embeddings {
        Ok(server) => ways.push(("with embeddings", Some(server.spec.as_str()))),
        Err(error) => println!("embeddings are left out: {error:#}"),
    }

    for (place, (way, spec)) in ways.into_iter().enumerate() {
        let open = house.open(spec).await?;
        let mut people = 0..;
        for trial in &trials {
            let mut findings = Vec::new();
            for (past, person) in trial.pasts.iter().zip(&mut people) {
                findings.extend(ask_all(&open, person, past).await?);
            }
            for row in &trial.rows {
                row.add_to_report(report, way, row.targets[place], &findings);
            }
        }
        open.server.stop().await?;
    }
    Ok(())
}

async fn ask_all(
    open: &OpenHouse<'_>,
    person: usize,
    past: &PastTalks,
) -> anyhow::Result<Vec<Findings>> {
    let visitor = open.visitor(person, past).await?;
    let plain_search = PlainSearch::of(past);
    let (blank, _) = open.ask(&visitor, "Hello.", true).await?;
    let mut findings = Vec::new();
    for question in &past.questions {
        let (prompt, _) = open.ask(&visitor, &question.text, false).await?;
        let memory_tokens =
            estimate(&prompt).saturating_sub(estimate(&blank) + estimate(&question.text));
        findings.push(Findings {
            by_parlor: question.found_in(&prompt),
            by_plain_search: question.found_in(&plain_search.find(&question.text, memory_tokens)),
            memory_tokens,
        });
    }
    Ok(findings)
}

impl TrialRow {
    fn add_to_report(
        &self,
        report: &mut Report,
        way: &str,
        target: Option<f64>,
        findings: &[Findings],
    ) {
        let name = format!("{}, {way}", self.name);
        let (share, counted) = self.share(findings.iter().map(|one| &one.by_parlor));
        let parlor = Figure::new(&name, "%", spread(&[share]));
        report.add(match target {
            Some(target) => parlor.target(Target::AtLeast(target)),
            None => parlor,
        });
        report.add(Figure::new(
            format!("{name}: out of"),
            "questions",
            spread(&[counted]),
        ));

        let tokens =
            findings.iter().map(|one| one.memory_tokens).sum::<usize>() / findings.len().max(1);
        let (share, _) = self.share(findings.iter().map(|one| &one.by_plain_search));
        report.add(Figure::new(
            format!("{name}: memories"),
            "tokens",
            spread(&[tokens as f64]),
        ));
        report.add(Figure::new(
            format!("{name}: plain BM25 in as many tokens"),
            "%",
            spread(&[share]),
        ));
    }

    /// Returns the percentage of successes, and the number of questions that count.
    fn share<'a>(&self, found: impl Iterator<Item = &'a Vec<bool>>) -> (f64, f64) {
        let counted: Vec<_> = found.filter_map(|found| (self.is_success)(found)).collect();
        let successes = counted.iter().filter(|is_success| **is_success).count();
        (
            100.0 * successes as f64 / counted.len().max(1) as f64,
            counted.len() as f64,
        )
    }
}
