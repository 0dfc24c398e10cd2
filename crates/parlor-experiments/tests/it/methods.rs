//! The methods paragraph, and what a report says about unusable replies.

use crate::study;
use parlor_experiments::questions::{CrowdAnswer, CrowdQuestion, CrowdTask, Respondents};
use parlor_experiments::report::{
    ConditionModelUse, ModelDescription, ReplyOrigin, StudyReport, caveat,
};
use parlor_experiments::{Comparison, FinishedRun, Study};

const SURVEYED: &str = "experiment = { name = 'x', repeats = 3, hours = 6 }\npopulation.accounts = 20\n\
    survey = [{ name = 's', at = ['1h'], questions = [{ name = 'q', text = 'Safe?', scale = [1, 5] }] }]\n\
    sweep = { 'thinking.temperature' = [1.0, 1.8] }\n";

/// Gives the answer to a question from the condition, the question's place in its batch, and its task.
type AnswerScript = fn(usize, usize, &CrowdTask) -> CrowdAnswer;

struct ScriptedModel(usize, AnswerScript);

impl Respondents for ScriptedModel {
    fn answer(&self, questions: &[CrowdQuestion]) -> Option<Vec<CrowdAnswer>> {
        let answer = |(place, one): (usize, &CrowdQuestion)| self.1(self.0, place, &one.task);
        Some(questions.iter().enumerate().map(answer).collect())
    }
}

fn compare(study: &Study, script: AnswerScript) -> Comparison {
    let mut comparison = Comparison::default();
    for (condition, plan) in study.plans().enumerate() {
        for repeat in 0..study.repeats {
            let model = ScriptedModel(condition, script);
            comparison.add(&FinishedRun {
                study,
                number: 1,
                condition,
                plan,
                repeat,
                outcome: &plan.run(study.seed_of(repeat), &model).unwrap(),
            });
        }
    }
    comparison
}

/// The report's finding and its methods paragraph.
fn finding_and_methods(
    study: &Study,
    script: AnswerScript,
    uses: &[ConditionModelUse],
) -> [String; 2] {
    let description = ModelDescription::of(study, uses);
    let page = StudyReport::default().html(study, &compare(study, script), &description, uses, &[]);
    ["<p class=\"finding\">", "<p class=\"methods panel\">"].map(|start| {
        let (_, rest) = page.split_once(start).unwrap();
        rest.split_once("</p>").unwrap().0.to_owned()
    })
}

fn point(point: usize) -> CrowdAnswer {
    CrowdAnswer::Words(point.to_string())
}

#[test]
fn the_paragraph_names_the_feed_the_chances_the_treatment_and_the_outcome() {
    let study = study(
        "experiment = { name = 'x', hours = 6, outcome = { about = 'rumour', measure = 'scale' } }\n\
         population.accounts = 50\nfeed = { by = 'time', repost = 0.07 }\n\
         posts = [{ name = 'rumour', at = '1h', text = 'It is <b>bad</b>.' }]\n\
         interventions = [{ name = 'ban', what = 'hide', post = 'rumour', at = '2h' }]\n\
         sweep = { 'interventions.ban.at' = ['never', '2h'] }",
    );
    let [_, methods] = finding_and_methods(&study, |_, _, _| CrowdAnswer::Absent, &[]);
    for words in [
        "a chronological feed",
        "chance to repost a post was 0.07",
        "It is &lt;b&gt;bad&lt;/b&gt;.",
        "At 2 h, rumour is hidden",
        "interventions.ban.at over never, 2h",
        "The outcome was the number of accounts that spread “rumour”.",
    ] {
        assert!(methods.contains(words), "{words}: {methods}");
    }
}

#[test]
fn a_difference_that_missing_answers_could_explain_is_said_first() {
    // Everybody thinks the same under both conditions, but the high answers of the second are lost.
    let script: AnswerScript = |condition, place, _| match (condition, place % 5 + 1) {
        (1, 4..) => CrowdAnswer::Unreadable,
        (_, own) => point(own),
    };
    let [finding, methods] = finding_and_methods(&study(SURVEYED), script, &[]);
    assert!(finding.contains("1.00 lower"), "{finding}");
    assert!(finding.contains(", but unusable replies could explain the result"));

    let first = "Unusable replies could explain the result: 24 of 60 answers were unreadable, refused or missing \
                 with temperature 1.8, against 0 of 60 with temperature 1.";
    assert!(methods.starts_with(first), "{methods}");
}

#[test]
fn a_difference_beyond_the_bounds_stands_and_missing_answers_are_still_counted() {
    let script: AnswerScript = |condition, place, _| match (condition, place) {
        (1, 0..4) => CrowdAnswer::Refused,
        _ => point(4 - 2 * condition),
    };
    let [finding, methods] = finding_and_methods(&study(SURVEYED), script, &[]);
    assert!(!finding.contains("unusable"), "{finding}");
    assert!(methods.starts_with("We simulated"), "{methods}");
    assert!(methods.contains("12 of 60 survey answers with temperature 1.8"));
}

#[test]
fn lost_decisions_cast_doubt_only_if_their_shares_differ() {
    let study = study(&format!("{SURVEYED}thinking.share = 1.0"));
    let in_one: AnswerScript = |condition, _, task| match task {
        CrowdTask::Answer(..) => point(3),
        _ if condition == 1 => CrowdAnswer::Unreadable,
        _ => CrowdAnswer::Actions(Vec::new()),
    };
    let said = caveat(&study, &compare(&study, in_one)).unwrap();
    assert!(said.contains("decisions were unreadable"), "{said}");

    let partly: AnswerScript = |condition, _, task| match task {
        CrowdTask::Answer(..) => point(3),
        _ if condition == 1 => CrowdAnswer::SomeActions(Vec::new(), vec!["amplify".to_owned()]),
        _ => CrowdAnswer::Actions(Vec::new()),
    };
    assert_eq!(caveat(&study, &compare(&study, partly)), Some(said));

    let in_both: AnswerScript = |_, _, task| match task {
        CrowdTask::Answer(..) => point(3),
        _ => CrowdAnswer::Unreadable,
    };
    assert_eq!(caveat(&study, &compare(&study, in_both)), None);
}

#[test]
fn a_sweep_of_temperatures_that_were_not_sent_is_reported() {
    let study = study(SURVEYED);
    let sent = |temperature| ConditionModelUse {
        origins: vec![ReplyOrigin {
            model: "m".to_owned(),
            temperature,
            ..ReplyOrigin::default()
        }],
        ..ConditionModelUse::default()
    };
    assert!(ConditionModelUse::warnings(&study, &[sent(Some(1.0)), sent(Some(1.8))]).is_empty());

    for (temperature, words) in [
        (Some(1.0), "temperature of 1.8 is sent to m as 1"),
        (None, "temperature of 1.8 is left out"),
    ] {
        let uses = [sent(temperature), sent(temperature)];
        let [_, methods] = finding_and_methods(&study, |_, _, _| point(3), &uses);
        for text in [methods, ConditionModelUse::warnings(&study, &uses).concat()] {
            assert!(text.contains(words), "{text}");
            assert!(text.contains("differ in what the model is sent"), "{text}");
        }
    }
}
