//! Tests for selecting accounts, recording exposure, thresholds, opinions and conditional interventions.

use crate::{RUMOUR, problems, run, study};
use parlor_experiments::questions::NoRespondents;
use parlor_experiments::{CrowdEvent, CrowdEventKind, RunOutcome};
use std::collections::BTreeSet;

const SMALL: &str = "[experiment]\nname = \"x\"\nhours = 6\n[population]\naccounts = 100\n";

fn events(outcome: &RunOutcome, kind: CrowdEventKind, post: u32) -> Vec<&CrowdEvent> {
    let all = outcome.events.iter();
    all.filter(|event| event.kind == kind && event.about == Some(post))
        .collect()
}

fn crowds(source: &str) -> Vec<RunOutcome> {
    let study = study(source);
    let experiment = &study.conditions[0].experiment;
    (0..10)
        .map(|repeat| {
            experiment
                .run(study.seed_of(repeat), &NoRespondents)
                .unwrap()
        })
        .collect()
}

#[test]
fn a_post_and_its_correction_have_different_authors_in_either_order() {
    for (at, who) in [
        ("1h", "most-followed"),
        ("3h", "most-followed"),
        ("3h", "a1"),
    ] {
        let source = format!(
            "{SMALL}[[posts]]\nname = \"lie\"\nat = \"2h\"\nwho = \"most-followed\"\n\
             [[interventions]]\nname = \"truth\"\nat = \"{at}\"\nwhat = \"correct\"\npost = \"lie\"\nwho = \"{who}\"\n"
        );
        for outcome in crowds(&source) {
            assert_ne!(
                outcome.posts[0].author.unwrap(),
                outcome.posts[1].author.unwrap()
            );
        }
    }
}

#[test]
fn least_followed_picks_an_account_with_at_least_one_follower() {
    let source = format!(
        "{SMALL}[follows]\nmutual = 0.1\n[[posts]]\nname = \"a\"\nwho = \"least-followed\"\n"
    );
    for outcome in crowds(&source) {
        assert!((0..100).any(|account| outcome.graph.followers(account).is_empty()));
        assert_eq!(
            outcome
                .graph
                .followers(outcome.posts[0].author.unwrap())
                .len(),
            1
        );
    }
}

#[test]
fn reached_and_corrected_follow_from_the_events() {
    let correction = "[[interventions]]\nname = \"c\"\nat = \"1h\"\nwhat = \"correct\"\npost = \"rumour\"\nwho = \"most-followed\"\n";
    let outcome = run(&study(&format!("{RUMOUR}{correction}")), 0);
    let saw = |post| {
        events(&outcome, CrowdEventKind::Saw, post)
            .into_iter()
            .map(|event| event.account)
            .collect::<BTreeSet<_>>()
    };
    assert_eq!(saw(0).len(), outcome.posts[0].reached as usize);
    assert!(outcome.posts[0].corrected > 0);
    assert_eq!(
        saw(0).intersection(&saw(1)).count(),
        outcome.posts[0].corrected as usize
    );
}

#[test]
fn a_threshold_cascade_stops_when_no_account_has_enough_sources() {
    let source = "[experiment]\nname = \"x\"\nhours = 400\nevery = \"100h\"\n[population]\naccounts = 300\n\
                  [follows]\nkind = \"random\"\ndegree = 8\n[feed]\nby = \"time\"\nposts_per_hour = 0\n\
                  [behaviour]\nsources = 2\nthreshold = 0.4\n[[posts]]\nname = \"a\"\nseeds = 24\n";
    let outcome = run(&study(source), 0);
    let sharers: Vec<u32> = outcome.posts[0]
        .cascade
        .sharers()
        .iter()
        .map(|one| one.account)
        .collect();
    let mut expected: BTreeSet<u32> = sharers[..25].iter().copied().collect();
    let joins = |account: &u32, have: &BTreeSet<u32>| {
        let followed = outcome.graph.followed(*account);
        let sources = followed.iter().filter(|one| have.contains(one)).count();
        !have.contains(account) && sources >= 2 && sources * 10 >= followed.len() * 4
    };
    while let Some(next) = (0..300).find(|account| joins(account, &expected)) {
        expected.insert(next);
    }
    assert!((26..300).contains(&sharers.len()), "{}", sharers.len());
    assert_eq!(sharers.into_iter().collect::<BTreeSet<_>>(), expected);
}

#[test]
fn repeat_exposure_is_limited_and_can_cause_a_repost() {
    let study = study(&format!(
        "{RUMOUR}[behaviour]\nexposures = 2\n[sweep]\n\"behaviour.reinforcement\" = [0, 3]\n"
    ));
    let deaf = run(&study, 0);
    let moved = run(&study, 1);
    let again = events(&deaf, CrowdEventKind::SawAgain, 0);
    let accounts: BTreeSet<_> = again.iter().map(|event| event.account).collect();
    assert!(again.len() > 10 && accounts.len() == again.len());
    let cascade = &moved.posts[0].cascade;
    assert!(cascade.scale() > deaf.posts[0].cascade.scale());
    let sharers: BTreeSet<_> = cascade.sharers().iter().map(|one| one.account).collect();
    assert_eq!(sharers.len(), cascade.sharers().len());
}

#[test]
fn opinions_converge_with_wide_confidence_and_not_with_narrow() {
    let source = "[experiment]\nname = \"x\"\n[population]\naccounts = 200\n[feed]\nby = \"time\"\nposts_per_hour = 0.3\n\
                  [behaviour.opinion]\nrate = 0.3\n[sweep]\n\"behaviour.opinion.confidence\" = [2.0, 0.2]\n";
    let study = study(source);
    let [open, closed] = [0, 1].map(|condition| run(&study, condition).climate);
    assert_eq!(open[0], closed[0]);
    assert!(
        open[48].sd < 0.02 && closed[48].sd > 0.4,
        "{:?} {:?}",
        open[48],
        closed[48]
    );
}

#[test]
fn an_intervention_waits_for_the_given_number_of_reposts() {
    let with = |when: &str| {
        let hide = format!(
            "[[interventions]]\nname = \"it\"\nwhat = \"hide\"\npost = \"rumour\"\n{when}\n"
        );
        run(&study(&format!("{RUMOUR}{hide}")), 0)
    };
    let done_ms = |outcome: &RunOutcome| {
        events(outcome, CrowdEventKind::Intervention, 0)
            .iter()
            .map(|event| event.at_ms)
            .collect::<Vec<_>>()
    };
    let at_once = with("when = { passed_on = 20 }");
    let twentieth_ms = at_once.posts[0].cascade.sharers()[20].at_ms;
    assert_eq!(
        (at_once.posts[0].cascade.scale(), done_ms(&at_once)),
        (21, vec![twentieth_ms])
    );
    assert_eq!(
        done_ms(&with("when = { passed_on = 20, delay = \"1h\" }")),
        [twentieth_ms + 3_600_000]
    );
    assert_eq!(
        done_ms(&with("when = { passed_on = 20 }\nat = \"20h\"")),
        [20 * 3_600_000]
    );
    assert!(done_ms(&with("when = { passed_on = 1_999 }")).is_empty());
}

#[test]
fn a_setting_that_would_silently_do_nothing_is_an_error() {
    let post = "[[posts]]\nname = \"a\"\n";
    let hide = format!("{post}[[interventions]]\nname = \"i\"\nwhat = \"hide\"\npost = \"a\"\n");
    let survey = "[[survey]]\nname = \"s\"\nat = [\"1h\"]\n[[survey.questions]]\nname = \"q\"\n";
    for (rest, wrong) in [
        (
            format!(
                "[[groups]]\nname = \"g\"\ninterests = {{ health = 0.9 }}\n{post}topic = \"helth\""
            ),
            "in 'helth' (did you mean 'health'?)",
        ),
        (
            format!("{post}topic = \"health\""),
            "nobody has an interest in 'health' (add interests",
        ),
        (format!("{post}stance = 1"), "nobody has an opinion"),
        (
            format!(
                "{post}who = \"a3\"\n[[interventions]]\nname = \"c\"\nat = \"1h\"\nwhat = \"correct\"\npost = \"a\"\nwho = \"a3\""
            ),
            "would correct it",
        ),
        (hide.clone(), "has no 'at'"),
        (format!("{hide}when = {{}}"), "waits for nothing"),
        ("[thinking]\ntemperature = 1".to_owned(), "nobody thinks"),
        (
            "[thinking]\ngroup = \"evrybody\"".to_owned(),
            "did you mean 'everybody'?",
        ),
        (
            "[participants]\naccounts = [\"zoe\"]".to_owned(),
            "there is no account 'zoe'",
        ),
        (survey.to_owned(), "has no words"),
        (
            format!("{survey}text = \"?\"\nscale = [5, 1]"),
            "the lower one first",
        ),
    ] {
        let told = problems(&format!("{SMALL}{rest}\n"));
        assert!(
            told.len() == 1 && told[0].contains(wrong),
            "{rest}\n{told:#?}"
        );
    }
}
