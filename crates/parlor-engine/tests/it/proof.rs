//! The proof that a mystery can be solved, and the search for secrets that are given away.

use parlor_check::load;
use parlor_engine::plot::{CaseProof, leaked_secrets};
use parlor_model::files::file_problem::FileProblems;
use parlor_world::World;
use parlor_world::vocabulary::Vocabulary;

/// Vera is cleared by a short chain or by a long one, and Ben once he trusts the player.
const MANOR: &str = r#"world.name = "manor"
characters = [
  { name = "Vera Ashby", slug = "vera", persona = "A widow." },
  { name = "Ben Stubbs", slug = "ben", greeting = "Good day." },
  { name = "Ray Lomax", slug = "ray" },
]
facts = [
  { id = "ticket", text = "A theatre ticket lay in the hall.", known_by = ["ben"], question = "What lay in the hall?" },
  { id = "seat", text = "The ticket was for a box.", known_by = ["ray"], secret = true, tell_if = { knows = ["ticket"] } },
  { id = "usher", text = "An usher saw Vera until midnight.", known_by = ["vera"], secret = true, tell_if = { knows = ["seat"] }, clears = ["vera"] },
  { id = "cab", text = "A cab fetched Vera at seven.", known_by = ["ben"], secret = true, tell_if = { knows = ["ticket"] }, clears = ["vera"] },
  { id = "cellar", text = "Ben was locked into the cellar all night.", known_by = ["vera"], secret = true, tell_if = { trust = 0.4 }, clears = ["ben"] },
  { id = "alibi", text = "Lomax says that he was with a patient.", known_by = ["ray"], covers = "forgery", clears = ["ray"] },
  { id = "forgery", text = "Lomax had forged the signature on the testament.", known_by = ["ray"], secret = true, tell_if = { knows = ["cab"] }, accuses = ["ray"] },
]
[mystery]
briefing = "Hugh Ashby was killed."
culprit = "ray"
truth = "Lomax struck him with the brass poker."
"#;

fn try_manor(changes: &[(&str, &str)]) -> Result<World, FileProblems> {
    let source = changes.iter().fold(MANOR.to_owned(), |source, (old, new)| {
        assert!(source.contains(old), "{old}");
        source.replace(old, new)
    });
    load(&source, "manor.toml", &Vocabulary::default(), &|_| {
        Err(String::new())
    })
}

fn proof(changes: &[(&str, &str)]) -> CaseProof {
    CaseProof::of(&try_manor(changes).unwrap()).unwrap()
}

fn flaws(changes: &[(&str, &str)]) -> Vec<String> {
    let proof = proof(changes);
    assert!(proof.solution.is_none());
    let flaws = proof.flaws.into_iter();
    flaws
        .map(|flaw| format!("{}: {}", flaw.pointer, flaw.message))
        .collect()
}

fn notes_of_solution(changes: &[(&str, &str)]) -> Vec<String> {
    let solution = proof(changes).solution.unwrap();
    assert!(solution.is_shortest);
    let told = solution.steps.into_iter().flat_map(|step| step.told);
    let mut names: Vec<_> = told.map(|fact| fact.name.clone().unwrap()).collect();
    names.sort();
    names
}

#[test]
fn the_shortest_solution_takes_the_shorter_chain_and_pays_the_compliments_that_it_needs() {
    assert_eq!(
        notes_of_solution(&[]),
        ["cab", "cellar", "forgery", "ticket"]
    );

    let world = try_manor(&[]).unwrap();
    let moves = proof(&[]).solution.unwrap().in_words(&world);
    let compliments = moves
        .iter()
        .filter(|made| *made == "Pay Vera Ashby a compliment.");
    assert_eq!(compliments.count(), 2, "{moves:#?}");
    assert_eq!(moves.len(), 7, "{moves:#?}");
    assert_eq!(moves[6], "Accuse Ray Lomax.");
}

#[test]
fn a_solution_collects_the_notes_that_an_accusation_needs() {
    let more = [("culprit =", "facts_min = 6\nculprit =")];
    assert_eq!(notes_of_solution(&more).len(), 6);
}

#[test]
fn a_broken_chain_is_reported_at_its_first_link_with_what_waits_behind_it() {
    let nobody = (r#"known_by = ["ben"], question"#, "known_by = [], question");
    assert_eq!(
        flaws(&[nobody]),
        [
            "/facts/0/known_by: no player can hear 'ticket': nobody knows it. The chain breaks there, before 'seat', \
             'usher', 'cab', 'forgery'",
            "/mystery/culprit: Vera Ashby remains a suspect beside the culprit, because no player can hear 'usher', 'cab'",
        ]
    );
}

#[test]
fn each_reason_why_a_mystery_cannot_be_solved_is_reported_at_its_key() {
    let waiting = "question_after = [\"seat\"], question =";
    for (old, new, flaw) in [
        (
            ", tell_if = { trust = 0.4 }",
            "",
            "/facts/4/secret: no player can hear 'cellar': it is a secret without",
        ),
        (
            "trust = 0.4",
            "trust = 0.95",
            "/facts/4/tell_if/trust: no player can hear 'cellar': no number of",
        ),
        (
            "question =",
            waiting,
            "/facts/0/question_after: no player can hear 'ticket': its question waits for 'seat'",
        ),
        (
            r#"["seat"] }"#,
            r#"["alibi"] }"#,
            "/facts/5/covers: a player who hears 'forgery' first is never told the lie",
        ),
        (
            r#", clears = ["ben"]"#,
            "",
            "/mystery/culprit: Ben Stubbs remains a suspect beside the culprit, because no fact",
        ),
        (
            r#"covers = "forgery", "#,
            "",
            "/facts/5/clears: 'alibi' is true, and clears the culprit",
        ),
    ] {
        let found = flaws(&[(old, new)]);
        assert!(found[0].starts_with(flaw), "{found:#?}");
    }
}

#[test]
fn a_lie_that_can_be_missed_opens_no_question_and_counts_for_no_accusation() {
    let question = r#"question = "Who was below?", question_after = ["alibi"], clears = ["ben"]"#;
    let waiting = [(
        r#"secret = true, tell_if = { trust = 0.4 }, clears = ["ben"]"#,
        question,
    )];
    assert!(flaws(&waiting)[0].contains("is never told the lie 'alibi'"));

    let all = [("culprit =", "facts_min = 7\nculprit =")];
    assert!(flaws(&all)[0].contains("can count on only 6 notes"));
}

#[test]
fn the_shortest_solution_counts_moves_and_not_facts() {
    let other_way = r#"{ id = "key", text = "The cellar key was lost.", known_by = ["ben"], question = "Any keys?" },
  { id = "smith", text = "A smith freed Ben at dawn.", known_by = ["ray"], secret = true, tell_if = { knows = ["key"] }, clears = ["ben"] },
  { id = "alibi""#;
    let notes = notes_of_solution(&[(r#"{ id = "alibi""#, other_way)]);
    assert_eq!(notes, ["cab", "forgery", "key", "smith", "ticket"]);
}

#[test]
fn a_lie_clears_nobody() {
    let changes = [
        (r#", clears = ["ben"]"#, ""),
        (r#"clears = ["ray"]"#, r#"clears = ["ben"]"#),
    ];
    assert!(flaws(&changes)[0].ends_with("only a lie clears them: 'alibi'"));
}

#[test]
fn a_mystery_without_clears_or_accuses_gets_a_note_and_its_missing_clues_are_reported() {
    let facts = &MANOR[MANOR.find("facts = [").unwrap()..MANOR.find("[mystery]").unwrap()];
    let proof = proof(&[(facts, "")]);
    assert!(!proof.is_attempted && proof.solution.is_none());
    assert!(proof.notes[0].contains("not proved to be solvable"));
    assert_eq!(proof.flaws[0].message, "a player can't find any clue");
}

#[test]
fn only_a_mystery_has_suspects_and_they_must_be_in_its_cast() {
    let mystery = &MANOR[MANOR.find("[mystery]").unwrap()..];
    let problem = |changes: &[(&str, &str)]| try_manor(changes).unwrap_err().to_string();
    assert!(problem(&[(mystery, "")]).contains("only a mystery has suspects"));
    assert!(
        problem(&[(r#"clears = ["ben"]"#, r#"clears = ["benn"]"#)]).contains("did you mean 'ben'")
    );
}

#[test]
fn a_secret_is_found_wherever_its_words_can_be_read_before_it_is_earned() {
    let leaks = |old, new| leaked_secrets(&try_manor(&[(old, new)]).unwrap());
    for (old, harmless) in [
        ("A widow.", "A widow who has never signed a testament."),
        (
            "was killed.",
            "was killed. Somebody had forged the signature on the testament.",
        ),
        (
            "he was with a patient.",
            "he never forged the signature on the testament.",
        ),
    ] {
        assert_eq!(leaks(old, harmless), [""; 0]);
    }
    assert!(
        leaks("Good day.", "Lomax struck him with the brass poker!")[0]
            .contains("the mystery's truth")
    );

    for (old, new, place) in [
        (
            "A widow.",
            "A widow. LOMAX HAD FORGED THE SIGNATURE ON THE TESTAMENT!",
            "the persona of Vera Ashby",
        ),
        (
            "Good day.",
            "Good day. On the testament, Lomax forged a signature.",
            "a greeting of Ben Stubbs",
        ),
        (
            "\"ray\" },",
            "\"ray\", wants = \"I forged the testament's signature.\" },",
            "the persona of Ray Lomax",
        ),
        (
            "What lay in the hall?",
            "Who forged the signature on the testament?",
            "the question of 'ticket'",
        ),
        (
            "was killed.",
            "was killed after Lomax forged a signature on a testament.",
            "the briefing",
        ),
        (
            "[mystery]",
            "answers.joke = [\"He forged the testament's signature.\"]\n[mystery]",
            "one of the [answers]",
        ),
        (
            "question =",
            "replies.ray = \"I forged the signature on the testament.\", question =",
            "a reply to 'ticket'",
        ),
    ] {
        let found = leaks(old, new);
        let expected = format!("{place} has the words of the secret 'forgery'");
        assert!(
            found.len() == 1 && found[0].starts_with(&expected),
            "{found:#?}"
        );
    }
}

fn moves(changes: &[(&str, &str)]) -> Vec<String> {
    proof(changes)
        .solution
        .unwrap()
        .in_words(&try_manor(changes).unwrap())
}

#[test]
fn a_solution_talks_with_the_accused_even_if_it_needs_no_note_from_them() {
    let moves = moves(&[(
        r#"testament.", known_by = ["ray"]"#,
        r#"testament.", known_by = ["ben"]"#,
    )]);
    assert_eq!(moves[moves.len() - 2], "Ask Ray Lomax: \"Did you do it?\"");
}

#[test]
fn a_fact_that_the_game_gives_counts_as_found() {
    let moves = moves(&[(
        r#"known_by = ["ben"], question"#,
        "found_by_game = true, question",
    )]);
    assert!(
        moves[0].starts_with("Confront Ben Stubbs with the game's note 'ticket'."),
        "{moves:#?}"
    );
}

#[test]
fn somebody_who_is_no_suspect_need_not_be_cleared_and_cannot_be_the_culprit() {
    let changes = [
        (r#", clears = ["ben"]"#, ""),
        ("culprit =", "not_suspects = ['ben']\nculprit ="),
    ];
    assert_eq!(notes_of_solution(&changes), ["cab", "forgery", "ticket"]);

    let refusal = try_manor(&[("culprit =", "not_suspects = ['ray']\nculprit =")]).unwrap_err();
    assert!(
        refusal
            .to_string()
            .contains("nobody could accuse the culprit")
    );
}

#[test]
fn a_solution_collects_its_evidence_and_a_lie_that_can_be_missed_is_none() {
    let usher = "evidence = [{ question = 'Why?', notes = ['usher'] }]\nculprit =";
    assert!(notes_of_solution(&[("culprit =", usher)]).contains(&"usher".to_owned()));
    assert!(
        flaws(&[("culprit =", &usher.replace("usher", "alibi"))])[0]
            .starts_with("/mystery/evidence/0/notes")
    );
}

#[test]
fn a_case_that_depends_on_values_is_not_called_proved() {
    let proof = proof(&[
        ("{ trust = 0.4 }", "{ values = { bribed = true } }"),
        ("[mystery]", "values.bribed.start = false\n[mystery]"),
    ]);
    assert!(proof.solution.is_none() && proof.flaws.is_empty());
    let note = proof.notes.concat();
    assert!(
        note.contains("can't follow values") && note.contains("'cellar'"),
        "{note}"
    );
}
