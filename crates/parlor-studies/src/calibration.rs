//! Checks that confidence intervals have their nominal coverage when replies are stored and reused as in a real run.

use super::asking::{ReplyKey, StudyModels, reply};
use super::runs::{self, RunOptions, StudyRespondents};
use parking_lot::Mutex;
use parlor_experiments::questions::{CrowdAnswer, CrowdQuestion};
use parlor_experiments::{Comparison, Study, load};
use parlor_model::Dice;
use parlor_model::process::dice::Roll;
use std::collections::HashMap;
use std::sync::Arc;

/// The model ignores the temperature, so the conditions are alike, but share no replies.
const STUDY: &str = "
experiment = { name = 'nothing', hours = 1, repeats = 5 }
population.accounts = 4
follows.degree = 2
survey = [{ name = 's', at = ['0'], questions = [{ name = 'q', text = '?', scale = [1, 5] }] }]
sweep = { 'thinking.temperature' = [1.0, 1.01] }
";

struct RandomModel {
    choice: StudyModels,
    roll: Mutex<Roll>,
    stored: Mutex<HashMap<ReplyKey, usize>>,
}

impl StudyRespondents for RandomModel {
    fn answer(&self, condition: usize, questions: &[CrowdQuestion]) -> Option<Vec<CrowdAnswer>> {
        let answers = questions.iter().map(|question| {
            let (_, _, key) = self.choice.prepare(condition, question);
            let point = *self
                .stored
                .lock()
                .entry(key)
                .or_insert_with(|| 1 + self.roll.lock().below(5));
            reply::read(question, &point.to_string(), self.choice.edition)
        });
        Some(answers.collect())
    }

    fn is_stopped(&self) -> bool {
        false
    }
}

#[tokio::test]
async fn without_an_effect_95_percent_of_intervals_contain_zero() {
    let study = load(STUDY, "nothing.toml", &|_| Err(String::new())).unwrap();
    let model = Arc::new(RandomModel {
        choice: StudyModels::unconnected(&study, Default::default()),
        roll: Mutex::new(Dice::new(7, uuid::Uuid::nil()).roll("model")),
        stored: Mutex::default(),
    });
    let mut intervals_with_zero = 0;
    for seed in 0..400 {
        let study = Arc::new(Study {
            seed,
            ..study.clone()
        });
        let mut comparison = Comparison::default();
        let options = RunOptions {
            threads: 1,
            has_bar: false,
        };
        runs::all(&study, model.clone(), options, &mut |run| {
            comparison.add(run);
            Ok(())
        })
        .await
        .unwrap();
        let differences = comparison.differences(&study);
        let survey = differences.iter().find(|one| one.measure.name == "mean");
        let (low, high) = survey.unwrap().estimate.interval.unwrap();
        intervals_with_zero += u32::from(low <= 0.0 && 0.0 <= high);
    }
    // Three standard deviations around 380.
    assert!(
        (367..=393).contains(&intervals_with_zero),
        "{intervals_with_zero} of 400"
    );
}
