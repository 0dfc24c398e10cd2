//! The sentence that a report opens with.

use crate::{problems, study};
use parlor_experiments::questions::NoRespondents;
use parlor_experiments::report::{ModelDescription, StudyReport};
use parlor_experiments::{Comparison, FinishedRun};

fn report(repeats: u32, sweep: &str) -> String {
    let study = &study(&format!(
        "experiment = {{ name = 'x', repeats = {repeats}, hours = 12 }}\npopulation.accounts = 100\n\
         posts = [{{ name = 'news', who = 'most-followed' }}]\n\
         interventions = [{{ name = 'ban', what = 'hide', post = 'news', at = '1m' }}]\n[sweep]\n{sweep}"
    ));
    let mut comparison = Comparison::default();
    for (condition, plan) in study.plans().enumerate() {
        for repeat in 0..repeats {
            let outcome = &plan.run(study.seed_of(repeat), &NoRespondents).unwrap();
            comparison.add(&FinishedRun {
                study,
                number: 1,
                condition,
                plan,
                repeat,
                outcome,
            });
        }
    }
    StudyReport::default().html(
        study,
        &comparison,
        &ModelDescription::of(study, &[]),
        &[],
        &[],
    )
}

#[test]
fn the_finding_claims_no_more_than_its_interval_allows() {
    let ban = "'interventions.ban.at' = ['never', '1m']";
    for (repeats, sweep, words) in [
        (5, ban, "lower</b> than with no ban (95% interval "),
        (1, ban, "(one run, so no interval)"),
        (5, "'posts.news.text' = ['a', 'b']", "not clearly different"),
        (5, "", "The number of accounts that saw “news” was"),
    ] {
        let page = report(repeats, sweep);
        let (opening, _) = page.split_once("<figure>").unwrap();
        assert!(opening.contains(words), "{opening}");
    }
}

#[test]
fn an_outcome_must_be_one_of_the_measures() {
    let told =
        problems("[experiment]\nname = 'x'\noutcome = { about = '(crowd)', measure = 'likes' }");
    assert!(told[0].contains("did you mean 'liked'"), "{told:?}");
}
