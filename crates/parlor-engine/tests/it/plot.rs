//! Facts and actions: what a world file may say, and what gets into a prompt.

use chrono::DateTime;
use parlor_check::load;
use parlor_engine::plot::{
    FactMind, PlayerCase, PlotListener, PlotTurn, PromptedFacts, TellingScene,
};
use parlor_model::files::file_problem::FileProblems;
use parlor_model::talks::care::SaidBy;
use parlor_model::talks::plot::{CaseLine, CastCircle};
use parlor_model::talks::talk::TalkLine;
use parlor_model::{ConversationId, Dice, FactId, LineChanges, MessageId, MessageKind, Utterance};
use parlor_world::plot::{Fact, FactBook};
use parlor_world::prompt::PromptPlot;
use parlor_world::vocabulary::Vocabulary;
use parlor_world::{Prompt, PromptLine, Purpose, World};
use std::sync::Arc;
use uuid::Uuid;

const CAST: &str = r#"world.name = "mill"
characters = [{ name = "Aino", groups = ["Millers"] }, { name = "Bo" }]
"#;
const PLOT: &str = r#"
facts = [
  { text = "The wheel broke on Tuesday.", known_by = ["millers"], gossip = "Asking about wheels?" },
  { text = "The sluice key is hidden in the cuckoo clock.", known_by = ["aino"], secret = true, tell_if = { trust = 0.5 } },
  { text = "Aino waters the flour.", known_by = ["aino"], secret = true },
]
actions = [{ name = "open", description = "Open.", by = ["bo"], rules = [{ when = ["open the door"] }] }]
"#;

fn world(plot: &str) -> Result<Arc<World>, FileProblems> {
    load(
        &format!("{CAST}{plot}"),
        "mill.toml",
        &Vocabulary::default(),
        &|_| Err(String::new()),
    )
    .map(Arc::new)
}

fn trusted(trust: f64) -> PlotListener {
    PlotListener {
        trust: Some(trust),
        ..PlotListener::default()
    }
}

fn prompt(world: &World, who: &str, said: &str) -> Prompt {
    let mut prompt = Prompt::new(
        world.find_character(who).unwrap().clone(),
        Purpose::Reply,
        Dice::new(1, Uuid::nil()),
    );
    prompt.memory.push(PromptLine {
        from: "Ann".into(),
        text: said.to_owned(),
        kind: MessageKind::Line,
        sentiment: 0.0,
    });
    prompt.crisis = world.crisis_phrases.look_back([(SaidBy::Person, said)]);
    prompt.tact = world.crisis_phrases.tact([(SaidBy::Person, said)]);
    prompt
}

fn ask(
    world: &World,
    who: &str,
    said: &str,
    listeners: &[PlotListener],
) -> (PromptPlot, PromptedFacts) {
    ask_after(&FactBook::default(), world, who, said, listeners)
}

fn ask_after(
    posted: &FactBook,
    world: &World,
    who: &str,
    said: &str,
    listeners: &[PlotListener],
) -> (PromptPlot, PromptedFacts) {
    let mut prompt = prompt(world, who, said);
    let mind = FactMind {
        world,
        posted,
        character: world.find_character(who).unwrap(),
        listeners,
    };
    let prompted_facts = PlotTurn {
        mind,
        said: Some(said),
        event: None,
        allowed: None,
        narration: &[],
        deeds: &[],
    }
    .add_to(&mut prompt);
    (*prompt.plot.unwrap(), prompted_facts)
}

/// A listener who has received this answer from Aino, who gossips whenever she may. If there are facts to confirm, her
/// model confirms the likeliest.
fn after(world: &Arc<World>, question: &str, answer: &str) -> PlotListener {
    let talk = ConversationId(Uuid::nil());
    let me = world.find_character("aino").unwrap().clone();
    let scene = TellingScene {
        world: world.clone(),
        talk,
        turn: MessageId(Uuid::nil()),
        characters: vec![(1, me.clone())],
        character: me,
        people: vec![trusted(0.9)],
        gossip_chance: 1.0,
        dice: Dice::new(1, Uuid::nil()),
    };
    let (_, prompted_facts) = ask(world, "aino", question, &scene.people);
    let told = prompted_facts.maybe_told(&scene, answer);
    let plot = prompted_facts.outcome(&scene, &Utterance::new(answer), &told[..told.len().min(1)]);
    let line = TalkLine {
        audience: vec![1, 2],
        changes: LineChanges::of_plot(plot),
        ..TalkLine::narration(scene.turn, answer.to_owned(), DateTime::UNIX_EPOCH)
    };
    PlotListener {
        case: PlayerCase::of(vec![CaseLine {
            talk,
            seat: 2,
            line,
        }]),
        ..trusted(0.0)
    }
}

#[test]
fn no_number_of_events_comes_before_a_characters_own_secrets() {
    let world = world(PLOT).unwrap();
    let events = (0..500).map(|number| {
        let mut event = Fact::new(
            FactId(Uuid::from_u128(number)),
            format!("Boat {number} came in."),
            CastCircle::everybody(),
        );
        event.at = Some(DateTime::UNIX_EPOCH);
        event
    });
    let mut posted = FactBook::default();
    posted.extend(&world.crisis_phrases, events.map(Arc::new));

    for line in ["Has anybody paid you?", "Lovely weather for a boat."] {
        let (plot, _) = ask_after(&posted, &world, "aino", line, &[trusted(0.9)]);
        let unasked = plot.facts.iter().filter(|fact| !fact.is_asked);
        let texts: Vec<_> = unasked.map(|fact| fact.text.as_str()).collect();
        assert!(
            texts[0].contains("cuckoo") && texts[1].contains("flour"),
            "{texts:?}"
        );
        assert!(
            texts.contains(&"The wheel broke on Tuesday.") && texts.contains(&"Boat 499 came in.")
        );
    }
}

#[test]
fn a_secret_is_withheld_until_every_listener_meets_its_condition() {
    let world = world(PLOT).unwrap();
    let has_key = |who, listeners: &[PlotListener]| {
        format!("{:?}", ask(&world, who, "Where is the key?", listeners).0).contains("cuckoo")
    };
    assert!(has_key("aino", &[trusted(0.5)]));
    assert!(!has_key("bo", &[trusted(0.5)]));
    assert!(!has_key("aino", &[trusted(0.5), trusted(0.4)]));
    assert!(!has_key("aino", &[PlotListener::default()]));
    assert_eq!(
        ask(&world, "aino", "Do you water the flour?", &[trusted(0.9)])
            .0
            .scripted_words,
        None
    );

    let mut among_characters = prompt(&world, "aino", "Where is the key to the flour?");
    FactMind::add_to_own_life(&world, &FactBook::default(), &mut among_characters);
    assert_eq!(
        Vec::from_iter(
            among_characters
                .plot
                .unwrap()
                .facts
                .iter()
                .map(|fact| &fact.text)
        ),
        ["The wheel broke on Tuesday."]
    );
}

#[test]
fn small_talk_tells_no_fact_and_secrets_do_not_spread_as_gossip() {
    let world = world(PLOT).unwrap();
    let question = "Where is the sluice key hidden?";
    assert!(
        after(&world, "Good morning.", "A fine day.")
            .case
            .learned()
            .is_empty()
    );
    let knows_key = after(&world, question, "Try the cuckoo clock.");
    assert_eq!(knows_key.case.learned().len(), 1);
    assert!(ask(&world, "bo", question, &[knows_key]).0.facts.is_empty());

    let knows_wheel = after(&world, "And the wheel?", "It broke on Tuesday.");
    assert!(
        ask(&world, "bo", "Hello.", &[knows_wheel.clone(), trusted(0.0)])
            .0
            .facts
            .is_empty()
    );
    let (of_bo, _) = ask(&world, "bo", "Hello.", &[knows_wheel]);
    assert_eq!(of_bo.facts.len(), 1);
    assert_eq!(of_bo.remark.unwrap(), "Asking about wheels?");
}

#[test]
fn a_reply_without_shared_words_may_tell_a_fact_only_if_it_is_in_another_language() {
    let fact = r#"facts = [{ text = "The wheel is broken, and that is why you have no flour." }]"#;
    let world = world(fact).unwrap();
    let german = "Das Rad ist kaputt, und ich habe auch nicht mehr viel Mehl.";
    let english = "It is a fine day, and I think that you have the time for a walk.";

    // The later replies are compared with the language that was cached for the first.
    let told =
        [german, english, german].map(|reply| after(&world, "Hello.", reply).case.learned().len());
    assert_eq!(told, [1, 0, 1]);
}

#[test]
fn outside_a_mystery_asking_again_gets_the_answer_again() {
    let world = world(PLOT).unwrap();
    let knows_wheel = after(&world, "And the wheel?", "It broke on Tuesday.");
    let (plot, _) = ask(&world, "aino", "And the wheel?", &[knows_wheel]);
    assert_eq!(plot.scripted_words.unwrap(), "The wheel broke on Tuesday.");
}

#[test]
fn the_requested_fact_ranks_first_among_thousands() {
    let facts =
        (0..2_000).map(|n| format!("[[facts]]\ntext = \"Sack {n} holds grain of kind k{n}.\"\n"));
    let world = world(&facts.collect::<Vec<_>>().concat()).unwrap();
    let (plot, _) = ask(&world, "aino", "What does sack 1234 hold?", &[trusted(0.0)]);
    assert!(plot.facts.len() < 100 && plot.facts[0].text.contains("k1234"));
    assert_eq!(
        after(
            &world,
            "What does sack 1234 hold?",
            &plot.scripted_words.unwrap()
        )
        .case
        .learned()
        .len(),
        1
    );
}

#[test]
fn a_script_acts_when_it_is_asked_to_and_never_in_a_crisis() {
    let mystery = "mystery = { briefing = 'Who?', culprit = 'bo', truth = 'Bo.' }";
    let world = world(&format!("{PLOT}{mystery}")).unwrap();
    let acts = |who, said| {
        ask(&world, who, said, &[trusted(0.0)])
            .0
            .scripted_call
            .is_some()
    };
    assert!(acts("bo", "I can't wait, OPEN the doors!"));
    assert!(acts("bo", "My horse died. Open the door."));
    assert!(!acts("bo", "Why did you open the door?"));
    assert!(!acts("aino", "Open the door."));
    assert!(!acts("bo", "Please don't open the door."));
    assert!(!acts("bo", "Open the door. I want to kill myself."));

    let tells = |said| {
        ask(&world, "aino", said, &[trusted(0.0)])
            .0
            .scripted_words
            .is_some()
    };
    assert!(tells("Was the wheel turning on Tuesday, when he died?"));
    assert!(!tells(
        "My mother died on Tuesday. Who cares about the wheel?"
    ));
    assert!(!tells("Should I kill myself at the wheel?"));
}

#[test]
fn check_reports_invalid_facts_and_actions_with_their_position() {
    let action = |rest: &str| format!("actions = [{{ name = 'go', description = 'Go.', {rest} }}]");
    let fact = |rest: &str| format!("facts = [{{ id = 'a', text = 'Rain.', {rest} }}]");
    for (plot, says) in [
        (fact("known_by = ['ainu']"), "did you mean 'aino'"),
        (
            fact("secret = true, tell_if = { knows = ['a'] }"),
            "can never be met",
        ),
        (
            fact("secret = true, tell_if = { knows = ['b'] }"),
            "no fact has the id 'b'",
        ),
        (fact("secret = true, tell_if = { trust = 1.5 }"), "0.95"),
        (fact("tell_if = { trust = 0.5 }"), "add secret = true"),
        (
            action("parameters = { properties = { to = { type = 'strnig' } } }"),
            "keyword type",
        ),
        (
            action("parameters = { required = ['to'] }"),
            "not among its properties",
        ),
        (
            action("rules = [{ when = ['go'], arguments = { to = 1 } }]"),
            "no argument 'to'",
        ),
    ] {
        let problems = world(&plot).unwrap_err().to_string();
        assert!(
            problems.starts_with("mill.toml:3:") && problems.contains(says),
            "{problems}"
        );
    }
}

#[test]
fn articles_and_prepositions_ask_for_no_fact_and_an_exact_question_keeps_its_answer() {
    const GULL: &str = "Uma gaivota entrou pela claraboia e roubou o melhor robalo do dia.";
    let plot = format!(
        "facts = [{{ text = \"{GULL}\", known_by = [\"bo\"] }}]\n\
         questions = {{ peixe = [\"Qual é o melhor robalo?\"] }}\nanswers = {{ peixe = [\"O meu.\"] }}"
    );
    let world = world(&plot).unwrap();
    let words_for = |said| ask(&world, "bo", said, &[trusted(0.0)]).0.scripted_words;

    for said in [
        "Quem é a senhora?",
        "O que é que vende?",
        "O que acha do Joaquim?",
        "Passa pela praça?",
        "Bo, qual e o melhor robalo",
    ] {
        assert_eq!(words_for(said), None, "{said}");
    }
    for said in ["Quem roubou o robalo?", "Fale-me da gaivota."] {
        assert_eq!(words_for(said).as_deref(), Some(GULL), "{said}");
    }
}
