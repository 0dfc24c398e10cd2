//! Tests for the texts of rule-driven accounts, replies in timelines, and opinions that a model states.

use parlor_experiments::questions::{
    AccountKind, CrowdAnswer, CrowdQuestion, CrowdTask, ReaderAction, ReaderDeed, Respondents,
    ShownPost,
};
use parlor_experiments::{RunOutcome, Study, load};
use std::cell::RefCell;

/// Contradicts the first post it reads, answers 5, and keeps what it was shown in timelines and in questions.
#[derive(Default)]
struct Contrarian {
    shown: RefCell<Vec<ShownPost>>,
    remembered: RefCell<Vec<ShownPost>>,
}

impl Respondents for Contrarian {
    fn answer(&self, questions: &[CrowdQuestion]) -> Option<Vec<CrowdAnswer>> {
        let answer = |question: &CrowdQuestion| match &question.task {
            CrowdTask::Read { posts, .. } => {
                self.shown.borrow_mut().extend_from_slice(posts);
                CrowdAnswer::Actions(vec![ReaderAction {
                    post: 0,
                    deed: ReaderDeed::Reply,
                    text: "Wrong.".to_owned(),
                }])
            }
            CrowdTask::Write(_) => CrowdAnswer::Refused,
            CrowdTask::Answer(..) => {
                self.remembered
                    .borrow_mut()
                    .extend_from_slice(&question.portrait.read);
                CrowdAnswer::Words("5".to_owned())
            }
        };
        Some(questions.iter().map(answer).collect())
    }
}

fn debate(rest: &str) -> (Study, RunOutcome, Contrarian) {
    let read = |file: &str| {
        Ok(match file {
            "texts" => "text,stance\nNo.,-1\nYes.,1\n",
            _ => "name,follows,previous_tweets\nann,bo,[]\nbo,ann,\"['It\\'s, well, tea.']\"\n",
        }
        .into())
    };
    let study = load(
        &format!("experiment.name = 'x'\nfeed.posts_per_hour = 0.3\n{rest}"),
        "x",
        &read,
    )
    .unwrap();
    let model = Contrarian::default();
    let outcome = study.conditions[0].experiment.run(1, &model).unwrap();
    (study, outcome, model)
}

const CROWD: &str =
    "population.accounts = 30\nthinking.share = 0.2\nbehaviour.opinion.confidence = 2\n";

#[test]
fn texts_fit_their_writers_opinions_and_replies_are_read() {
    let (study, outcome, model) = debate(&format!("{CROWD}words.file = 'texts'"));
    assert!(study.notes.is_empty() && outcome.shown_without_words == 0);
    let (replies, posts): (Vec<_>, Vec<_>) = model
        .shown
        .take()
        .into_iter()
        .partition(|post| post.answers.is_some());
    assert_eq!(replies[0].text.as_deref(), Some("Wrong."));
    for post in posts {
        let sign = if post.text.as_deref() == Some("Yes.") {
            1.0
        } else {
            -1.0
        };
        assert!(sign * post.stance.unwrap() > -0.06, "{post:?}");
    }
    let (study, wordless, _) = debate(CROWD);
    assert!(study.notes[0].contains("have no words") && wordless.shown_without_words > 0);
    assert_eq!(wordless.opinions, outcome.opinions);
}

#[test]
fn opinions_stated_by_a_model_move_the_other_accounts() {
    let (_, outcome, _) = debate(&format!("{CROWD}thinking.opinion_question = '?'"));
    for (kind, (_, last)) in outcome.kinds.iter().zip(&outcome.opinions) {
        assert!(
            *last
                >= if *kind == AccountKind::Model {
                    1.0
                } else {
                    0.4
                },
            "{last}"
        );
    }
}

#[test]
fn earlier_tweets_are_posted_and_remembered_in_a_survey() {
    let (_, _, model) = debate(
        "population.file = 'people'\nsurvey = [{ name = 's', at = ['2d'], questions = [{ name = 'q', text = '?' }] }]",
    );
    let texts: Vec<_> = model
        .remembered
        .take()
        .into_iter()
        .filter_map(|post| post.text)
        .collect();
    assert_eq!(texts, vec!["It's, well, tea.".into(); 6]);
}
