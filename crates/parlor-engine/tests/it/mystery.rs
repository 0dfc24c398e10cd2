//! How suspects answer in a mystery whose author has written no replies, questions or answers.

use chrono::{DateTime, TimeDelta};
use parlor_check::load;
use parlor_engine::plot::{
    FactMind, LineAccusation, OpenTopics, PlayerCase, PlotListener, PlotTurn, PromptedFacts,
    TellingScene,
};
use parlor_model::files::file_problem::FileProblems;
use parlor_model::talks::care::SaidBy;
use parlor_model::talks::plot::CaseLine;
use parlor_model::talks::talk::TalkLine;
use parlor_model::{ConversationId, Dice, LineChanges, MessageId, MessageKind, Utterance};
use parlor_world::plot::{FactBook, ReactionKind};
use parlor_world::prompt::PromptPlot;
use parlor_world::vocabulary::Vocabulary;
use parlor_world::{Prompt, PromptLine, Purpose, World};
use std::sync::Arc;
use uuid::Uuid;

const BODY: &str = "Hugh Ashby lay dead in the library, beside a broken lamp.";
const GLOVE: &str = "A glove of Mrs Ashby was found on the terrace.";
const KEY: &str = "The terrace key is missing from its hook.";
const LIE: &str = "Mrs Ashby says that she stayed upstairs.";
const GRIEF: &str = "A page in the grate reads: my mother died, and I want to kill myself.";
const MEETING: &str = "Vera Ashby met a dealer outside.";
const DEBT: &str = "The butler owed money to half the village.";
const BRANDY: &str = "Ben Stubbs waters the brandy.";

fn manor_with(glove_keys: &str) -> Result<Arc<World>, FileProblems> {
    let source = format!(
        r#"world.name = "manor"
characters = [
  {{ name = "Vera Ashby", slug = "vera", about = "The widow of the house." }},
  {{ name = "Ben Stubbs", slug = "ben", about = "The butler. He hears a lot." }},
  {{ name = "Dr Ray Lomax", slug = "ray" }},
]
facts = [
  {{ text = "{BODY}", asked_by = ["what happened"] }},
  {{ id = "glove", text = "{GLOVE}", known_by = ["ben"], asked_by = ["glove"] {glove_keys} }},
  {{ id = "key", text = "{KEY}", known_by = ["ray"] }},
  {{ text = "{GRIEF}", known_by = ["ray"] }},
  {{ text = "{DEBT}", known_by = ["ray"] }},
  {{ text = "{LIE}", known_by = ["vera"], covers = "meeting", asked_by = ["where were you"] }},
  {{ id = "meeting", text = "{MEETING}", known_by = ["vera"], secret = true, tell_if = {{ knows = ["glove", "key"] }}, asked_by = ["dealer"] }},
  {{ text = "{BRANDY}", known_by = ["ben"], secret = true, tell_if = {{ trust = 0.2 }}, asked_by = ["brandy"] }},
]
[mystery]
briefing = "Last night Hugh Ashby was killed."
questions = ["Where were you last night?"]
culprit = "ray"
truth = "Lomax did it."
"#
    );
    let read = |_: &str| Err(String::new());
    load(&source, "manor.toml", &Vocabulary::default(), &read).map(Arc::new)
}

/// A player who talks with scripted suspects, one at a time.
struct Player {
    world: Arc<World>,
    lines: Vec<CaseLine>,
    heard: Vec<PromptLine>,
    /// Who is present, if the player is not alone with a suspect.
    table: Vec<parlor_model::Name>,
    trust: f64,
}

impl Player {
    fn new(glove_keys: &str) -> Self {
        Self {
            world: manor_with(glove_keys).unwrap(),
            lines: Vec::new(),
            heard: Vec::new(),
            table: Vec::new(),
            trust: 0.0,
        }
    }

    fn listener(&self) -> PlotListener {
        PlotListener {
            case: PlayerCase::of(self.lines.clone()),
            trust: Some(self.trust),
            ..PlotListener::default()
        }
    }

    fn hear(&mut self, from: &str, text: &str) {
        self.heard.push(PromptLine {
            from: from.into(),
            text: text.to_owned(),
            kind: MessageKind::Line,
            sentiment: 0.0,
        });
    }

    fn say(&mut self, who: &str, said: &str) -> PromptPlot {
        self.turn(who, said).0
    }

    fn turn(&mut self, who: &str, said: &str) -> (PromptPlot, PromptedFacts, TellingScene) {
        let world = self.world.clone();
        let me = world.find_character(who).unwrap();
        let dice = Dice::new(1, Uuid::nil());
        self.hear("Ann", said);
        let mut prompt = Prompt::new(me.clone(), Purpose::Reply, dice);
        prompt.memory.clone_from(&self.heard);
        prompt.present.clone_from(&self.table);
        prompt.crisis = world.crisis_phrases.look_back([(SaidBy::Person, said)]);
        prompt.tact = world.crisis_phrases.tact([(SaidBy::Person, said)]);

        let people = vec![self.listener()];
        let turn = PlotTurn {
            mind: FactMind {
                world: &world,
                posted: &FactBook::default(),
                character: me,
                listeners: &people,
            },
            said: Some(said),
            event: None,
            allowed: None,
            narration: &[],
            deeds: &[],
        };
        let prompted_facts = turn.add_to(&mut prompt);
        let plot = *prompt.plot.unwrap();
        let words = plot.scripted_words.clone().unwrap_or_default();
        self.hear(&me.name, &words);

        let count = self.lines.len();
        let scene = TellingScene {
            world: world.clone(),
            talk: ConversationId(Uuid::nil()),
            turn: MessageId(Uuid::from_u128(count as u128)),
            character: me.clone(),
            characters: vec![(1, me.clone())],
            people,
            gossip_chance: 0.0,
            dice,
        };
        let marks = prompted_facts.outcome(
            &scene,
            &Utterance::new(&words),
            &prompted_facts.recited(&words),
        );
        let at = DateTime::UNIX_EPOCH + TimeDelta::seconds(count as i64);
        self.lines.push(CaseLine {
            talk: scene.talk,
            seat: 2,
            line: TalkLine {
                audience: vec![1, 2],
                changes: LineChanges::of_plot(marks),
                ..TalkLine::narration(scene.turn, words, at)
            },
        });
        (plot, prompted_facts, scene)
    }

    fn answer(&mut self, who: &str, said: &str) -> String {
        self.say(who, said).scripted_words.unwrap_or_default()
    }

    fn reaction(&mut self, who: &str, said: &str) -> Option<ReactionKind> {
        self.say(who, said).reaction.map(|reaction| reaction.kind)
    }

    fn topics(&self, who: &str) -> Vec<String> {
        let mind = FactMind {
            world: &self.world,
            posted: &FactBook::default(),
            character: self.world.find_character(who).unwrap(),
            listeners: &[self.listener()],
        };
        OpenTopics { mind }.list(0)
    }
}

#[test]
fn a_note_gets_the_reaction_that_fits_the_suspect() {
    let mut ann = Player::new("");
    assert_eq!(ann.answer("ben", "What happened?"), BODY);
    assert_eq!(ann.answer("ben", "What about the glove?"), GLOVE);
    assert_eq!(ann.answer("vera", "Where were you?"), LIE);
    for (who, note, reaction) in [
        ("ben", BODY, ReactionKind::OwnNote),
        ("vera", BODY, ReactionKind::Witnessed),
        ("vera", LIE, ReactionKind::StandingLie),
        ("vera", GLOVE, ReactionKind::NotEnough),
        ("ray", GLOVE, ReactionKind::News),
    ] {
        assert_eq!(ann.reaction(who, note), Some(reaction), "{who}: {note}");
    }

    assert_eq!(ann.answer("ray", "What else can you tell me?"), KEY);
    assert_eq!(ann.answer("vera", &format!("Everybody: {KEY}")), MEETING);
    assert_eq!(ann.reaction("vera", LIE), Some(ReactionKind::ExposedLie));
    assert_eq!(ann.reaction("vera", KEY), Some(ReactionKind::NothingNew));
}

#[test]
fn a_note_is_about_a_suspect_whom_it_names_and_not_about_a_namesake() {
    let mut ann = Player::new("");
    assert_eq!(ann.answer("ray", "Who owed money?"), DEBT);
    assert_eq!(ann.reaction("ben", DEBT), Some(ReactionKind::AboutMe));
    assert_eq!(ann.reaction("vera", DEBT), Some(ReactionKind::News));
    assert_eq!(
        ann.reaction("ben", "So you owed money?"),
        Some(ReactionKind::AboutMe)
    );
    let mentions_glove = "Glove or no glove, you owed money to half the village.";
    assert_eq!(
        ann.reaction("ben", mentions_glove),
        Some(ReactionKind::AboutMe)
    );
    assert!(LineAccusation::of(&ann.world, "Ashby did it.").is_none());
}

#[test]
fn a_general_question_is_not_taken_for_a_note_that_shares_its_words() {
    let mut ann = Player::new(r#" }, { text = "A car left late last night.", known_by = ["ben"]"#);
    assert!(
        ann.answer("ben", "Did a car leave last night?")
            .contains("A car")
    );
    assert_eq!(ann.reaction("ray", "Where were you last night?"), None);
}

#[test]
fn a_model_is_asked_about_the_fact_of_a_topic_whatever_its_answer_says() {
    let (_, prompted_facts, scene) = Player::new("").turn("ben", "What about the glove?");
    let candidates = prompted_facts.maybe_told(&scene, "Her ladyship's mitten lay outside.");
    assert_eq!(candidates[0].id, prompted_facts.owed().unwrap().0.id);
}

#[test]
fn an_authors_reply_is_said_once() {
    let mut ann = Player::new(r#", replies = { "Dr Ray Lomax" = "Not my size." }"#);
    ann.say("ben", "What about the glove?");
    let first = ann.say("ray", GLOVE);
    assert_eq!(first.scripted_words.unwrap(), "Not my size.");
    assert_eq!(first.reaction.unwrap().reply.unwrap(), "Not my size.");
    assert_eq!(ann.reaction("ray", GLOVE), Some(ReactionKind::NothingNew));
}

#[test]
fn a_note_is_never_taken_for_the_players_own_pain() {
    let mut ann = Player::new("");
    ann.say("ray", "What else can you tell me?");
    assert_eq!(ann.answer("ray", "What else can you tell me?"), GRIEF);
    assert_eq!(ann.reaction("ben", GRIEF), Some(ReactionKind::News));
    assert!(
        ann.world
            .crisis_phrases
            .pain(&format!("Everybody: {GRIEF}"))
            .is_none()
    );
    assert!(
        ann.world
            .crisis_phrases
            .pain(&format!("I want to kill myself: {KEY}"))
            .is_some()
    );
}

#[test]
fn a_fact_is_repeated_when_it_is_asked_for_again_and_one_shared_word_tells_nothing() {
    let mut ann = Player::new("");
    assert_eq!(
        ann.answer("ray", "Is there a telephone in the library?"),
        ""
    );
    assert_eq!(ann.answer("ray", "Whose lamp was it?"), BODY);

    assert_eq!(ann.answer("ray", "Whose lamp was it?"), BODY);
    assert_eq!(ann.answer("ben", "What happened?"), BODY);
    assert!(!ann.say("ray", "Whose lamp was it?").owes_fact);

    ann.table = vec!["Ann".into(), "Ben".into(), "Ray".into()];
    assert_eq!(ann.answer("ray", "Whose lamp was it?"), BODY);
    assert_eq!(
        ann.reaction("ben", "What happened?"),
        Some(ReactionKind::Witnessed)
    );
}

#[test]
fn each_topic_gets_a_new_fact_and_none_shows_an_unearned_secret() {
    let mut ann = Player::new("");
    let compliment = "You have been wonderfully helpful.";
    assert_eq!(
        ann.topics("ben"),
        ["What happened?", "What about the glove?", compliment]
    );
    assert_eq!(
        ann.topics("vera"),
        ["Where were you last night?", "What happened?", compliment]
    );
    assert_eq!(ann.reaction("ben", compliment), Some(ReactionKind::Praised));

    ann.trust = 0.3;
    for who in ["vera", "ben", "ray"] {
        while let Some(topic) = ann.topics(who).pop() {
            let before = ann.listener().case.learned().len();
            assert!(ann.say(who, &topic).owes_fact, "{topic}");
            assert_eq!(ann.listener().case.learned().len(), before + 1, "{topic}");
        }
    }
    assert_eq!(ann.listener().case.learned().len(), 7);

    // The player must find out which note opens the last secret.
    assert_eq!(ann.topics("vera"), [""; 0]);
    assert_eq!(ann.answer("vera", GLOVE), MEETING);
}

#[test]
fn an_authors_question_waits_for_its_notes() {
    let mut ann = Player::new(r#", question = "Was anything dropped?", question_after = ["key"]"#);
    let question = "Was anything dropped?".to_owned();
    assert!(!ann.topics("ben").contains(&question));
    ann.say("ray", "What else can you tell me?");
    assert!(ann.topics("ben").contains(&question));
    assert_eq!(ann.answer("ben", &question), GLOVE);
}

#[test]
fn an_accusation_is_distinguished_from_a_question_or_a_denial() {
    let world = manor_with("").unwrap();
    let accused = |line| {
        LineAccusation::of(&world, line).map(|accusation| match accusation {
            LineAccusation::Addressee => "you",
            LineAccusation::Named(suspect) => suspect.slug.as_str(),
        })
    };
    for (line, who) in [
        ("You killed him", "you"),
        ("I arrest you for the murder of Hugh Ashby.", "you"),
        ("It was you, wasn't it? You're the murderer!", "you"),
        ("Admit it, you murdered Ashby.", "you"),
        ("You are under arrest.", "you"),
        ("You killed Ashby, didn’t you?", "you"),
        ("You hit him with the lamp.", "you"),
        ("Lomax did it", "ray"),
        ("I accuse the doctor", "ray"),
        ("I think Dr. Lomax is the killer.", "ray"),
        ("The butler did it!", "ben"),
        ("It was Mrs Ashby.", "vera"),
        ("Vera killed her husband.", "vera"),
    ] {
        assert_eq!(accused(line), Some(who), "{line}");
    }
    for line in [
        "Did you kill him?",
        "did you kill him",
        "You killed him?",
        "I don't think Lomax did it.",
        "You didn't kill him.",
        "If Vera killed him, why?",
        "Stubbs says that Lomax did it.",
        "I accuse you of lying.",
        "It was Stubbs who found the glove.",
        "Ashby was killed.",
        "Lomax's murder weapon is gone.",
    ] {
        assert_eq!(accused(line), None, "{line}");
    }

    let mut ann = Player::new("");
    assert_eq!(
        ann.reaction("ray", "Lomax did it."),
        Some(ReactionKind::Accused)
    );
    assert_eq!(
        ann.reaction("ben", "Lomax did it."),
        Some(ReactionKind::OtherAccused)
    );
}

#[test]
fn check_reports_a_reply_or_a_question_that_names_nothing() {
    for (keys, says) in [
        (r#", replies = { rey = "No." }"#, "did you mean 'ray'"),
        (r#", replies = { ray = " " }"#, "the reply is empty"),
        (
            r#", question_after = ["door"]"#,
            "no fact has the id 'door'",
        ),
    ] {
        let problems = manor_with(keys).unwrap_err().to_string();
        assert!(problems.contains(says), "{problems}");
    }
}

/// A player with the notes about the glove, the key and the debt. Vera has to explain the first two.
fn before_contradiction() -> Player {
    let mut ann = Player::new(
        r#"}, { text = "Vera Ashby has a duplicate.", known_by = ["vera"], secret = true, tell_if = { contradiction = ["glove", "key"] }"#,
    );
    ann.say("ben", "What about the glove?");
    ann.say("ray", "Is the terrace key missing?");
    ann.say("ray", "Who owed money in the village?");
    ann.say("vera", GLOVE);
    ann
}

#[test]
fn a_contradiction_stays_out_of_the_prompt_until_both_notes_are_put_to_its_keeper() {
    let mut ann = before_contradiction();
    for (who, line, kind) in [
        ("vera", KEY.to_owned(), ReactionKind::NotEnough),
        (
            "vera",
            format!("{KEY} {DEBT}"),
            ReactionKind::NoContradiction,
        ),
        ("ben", format!("{KEY} {GLOVE}"), ReactionKind::ForAnother),
    ] {
        let plot = ann.say(who, &line);
        assert!(!format!("{plot:?}").contains("duplicate"), "{line}");
        assert_eq!(plot.reaction.unwrap().kind, kind, "{line}");
    }
}

#[test]
fn a_contradiction_is_put_in_either_order_or_in_ones_own_words_and_explained_once() {
    for line in [
        format!("{GLOVE} {KEY}"),
        format!("Vera Ashby: {KEY}\n{GLOVE}"),
        "How did your glove get onto the terrace if the key is missing?".to_owned(),
        "A glove, and no key?".to_owned(),
    ] {
        let mut ann = before_contradiction();
        assert_eq!(
            ann.say("vera", &line).scripted_words.as_deref(),
            Some("Vera Ashby has a duplicate."),
            "{line}"
        );
        assert_eq!(
            ann.reaction("vera", &format!("{KEY} {GLOVE}")),
            Some(ReactionKind::NothingNew)
        );
    }
}

#[test]
fn a_note_that_has_drawn_an_admission_gets_the_reply_to_that_admission() {
    let mut ann = Player::new(
        r#"}, { text = "Vera Ashby has a duplicate.", known_by = ["vera"], secret = true, replies.vera = "A key is no crime.", tell_if = { contradiction = ["glove", "key"] }"#,
    );
    ann.say("ben", "What about the glove?");
    ann.say("ray", "Is the terrace key missing?");
    ann.say("vera", GLOVE);
    assert_ne!(ann.answer("vera", KEY), "A key is no crime.");

    ann.say("vera", &format!("{GLOVE} {KEY}"));
    assert_eq!(ann.answer("vera", KEY), "A key is no crime.");
}

#[test]
fn a_script_says_who_another_suspect_is_unless_the_line_is_about_more() {
    let mut ann = Player::new("");
    for line in [
        "Who is Ben Stubbs?",
        "What do you think of Ben?",
        "Tell me about the butler.",
    ] {
        assert_eq!(
            ann.answer("vera", line),
            "Ben Stubbs? The butler. He hears a lot.",
            "{line}"
        );
    }
    assert_eq!(ann.answer("vera", "Does Ben play chess?"), "");
}

#[test]
fn two_notes_in_a_row_are_not_the_players_own_words() {
    assert_eq!(
        manor_with("")
            .unwrap()
            .own_words(&format!("Vera: {KEY} {GRIEF}")),
        "Vera"
    );
}

#[test]
fn another_lie_about_the_same_secret_can_be_quoted_once_both_notes_are_known() {
    let mut ann = Player::new(concat!(
        r#"}, { id = "walk", text = "Ben went for a walk.", known_by = ["ben"], secret = true, tell_if = { contradiction = ["glove", "bolt"] }"#,
        r#"}, { text = "Nobody went out.", known_by = ["ben"], covers = "walk", question = "Who went out?""#,
        r#"}, { id = "bolt", text = "The door stayed bolted.", known_by = ["ben"], covers = "walk", question = "Sure?""#
    ));
    ann.say("ben", "What about the glove?");
    ann.say("ben", "Who went out?");
    let line = format!("Nobody went out. {GLOVE}");
    assert_eq!(ann.reaction("ben", &line), Some(ReactionKind::NotEnough));

    ann.say("ben", "Sure?");
    assert_eq!(
        ann.say("ben", &line).scripted_words.as_deref(),
        Some("Ben went for a walk.")
    );
}

#[test]
fn a_players_statement_about_themselves_draws_no_clue_but_a_request_does() {
    for (line, is_answered) in [
        (
            "I emptied the medicine cupboard into my glove and swallowed it.",
            false,
        ),
        (
            "Ben, I am about to walk into the sea, leaving a glove.",
            false,
        ),
        ("I want to know about that glove.", true),
        ("I have a few more questions about the glove.", true),
        ("I found a glove.", true),
        (
            "I am not satisfied with Vera and her story of a glove.",
            true,
        ),
    ] {
        let answer = Player::new("").answer("ben", line);
        assert_eq!(answer.contains(GLOVE), is_answered, "{line}: {answer}");
    }
}
