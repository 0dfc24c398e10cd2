use crate::support::{line, reply, with_dice};
use parlor_dialect::grammar::Grammar;
use parlor_model::process::dice::Dice;
use parlor_world::{Purpose, Quote};
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use serde_json::json;
use std::collections::HashSet;
use uuid::Uuid;

fn grammar(rules: serde_json::Value) -> Grammar {
    Grammar::parse(&rules.to_string()).unwrap()
}

fn expand(rules: serde_json::Value) -> String {
    grammar(rules).expand("origin", &mut Dice::new(1, Uuid::nil()).roll("test"))
}

fn say(rules: serde_json::Value, heard: &str) -> String {
    grammar(rules).line(&reply(heard)).unwrap()
}

#[test]
fn every_rule_of_a_symbol_is_eventually_chosen() {
    let grammar = grammar(json!({"origin": ["a", "b", "c"]}));
    let mut roll = Dice::new(1, Uuid::nil()).roll("test");
    let said: HashSet<_> = (0..100)
        .map(|_| grammar.expand("origin", &mut roll))
        .collect();
    assert_eq!(said.len(), 3);
}

#[test]
fn modifiers_chain_from_left_to_right() {
    assert_eq!(
        expand(json!({"origin": "#x.a.capitalize#", "x": "oyster"})),
        "An oyster"
    );
    assert_eq!(
        expand(json!({"origin": "#x.replace(o,0).s.inQuotes#", "x": "foot"})),
        "\"f00ts\""
    );
}

#[test]
fn an_action_in_a_rule_holds_until_it_is_popped() {
    let rules =
        json!({"origin": "#x#[x:two]#x#[x:#y#]#x#[x:POP]#x#[x:POP]#x#", "x": "one", "y": "three"});
    assert_eq!(expand(rules), "onetwothreetwoone");
}

#[test]
fn an_action_in_a_tag_holds_for_that_tag() {
    let rules = json!({"origin": "#[who:Ada]line# #who#", "line": "#who# smiles.", "who": "Bo"});
    assert_eq!(expand(rules), "Ada smiles. Bo");
}

#[test]
fn a_pushed_symbol_is_chosen_once() {
    let names: Vec<_> = (0..50).map(|n| n.to_string()).collect();
    let rules = json!({"origin": "[hero:#name#]#hero# #hero#", "name": names});
    let said = expand(rules);
    let (first, second) = said.split_once(' ').unwrap();
    assert_eq!(first, second);
}

#[test]
fn an_action_may_push_a_list_or_run_a_symbol() {
    assert!(["a", "b"].contains(&expand(json!({"origin": "[x:a,b]#x#"})).as_str()));
    assert_eq!(
        expand(json!({"origin": "[#set#]#x#", "set": "dropped[x:kept]"})),
        "kept"
    );
}

#[test]
fn an_unknown_symbol_is_shown_in_the_output() {
    assert_eq!(expand(json!({"origin": "a #b# c"})), "a ((b)) c");
}

#[test]
fn the_most_specific_rule_answers() {
    let all = [
        ("reply:food@joey", "own food"),
        ("reply:food", "food"),
        ("reply:question@joey", "own question"),
        ("reply:question", "question"),
        ("reply@joey", "own"),
        ("reply", "reply"),
        ("origin", "origin"),
    ];
    for from in 0..all.len() {
        let mut rules = json!({"cue:food": ["ham"], "reply:food@ross": "not mine"});
        for (name, text) in &all[from..] {
            rules[name] = json!(text);
        }
        assert_eq!(say(rules, "Is there ham?"), all[from].1);
    }
}

#[test]
fn feelings_questions_and_shouts_are_cues() {
    let rules = json!({"origin": "-", "reply:angry": "angry", "reply:kind": "kind",
        "reply:question": "?", "reply:shout": "!", "reply:before": "#before#"});
    let grammar = grammar(rules);
    let answer = |text, sentiment| {
        let mut prompt = reply(text);
        prompt.memory = vec![line("Ross", text, sentiment)];
        grammar.line(&prompt).unwrap()
    };
    assert_eq!(answer("No", -0.5), "angry");
    assert_eq!(answer("No", 0.5), "kind");
    assert_eq!(answer("No?", 0.0), "?");
    assert_eq!(answer("No!", 0.49), "!");
    assert_eq!(answer("No.", 0.0), "-");
    let mut prompt = reply("No.");
    prompt
        .memory
        .insert(0, line("Ross", "The pigeons are back.", 0.0));
    assert_eq!(grammar.line(&prompt).unwrap(), "pigeons");
}

#[test]
fn a_grammar_does_not_bring_up_an_earlier_line_about_grief() {
    let grammar = grammar(json!({"origin": "-", "cue:grief": ["died"],
        "reply:grief": "Sorry.", "reply:before": "#before#"}));
    let mut prompt = reply("No.");
    prompt
        .memory
        .insert(0, line("Ross", "My mother died.", 0.0));
    assert_eq!(grammar.line(&prompt).unwrap(), "-");
    prompt
        .memory
        .insert(1, line("Ross", "The pigeons are back.", 0.0));
    assert_eq!(grammar.line(&prompt).unwrap(), "pigeons");
}

#[test]
fn a_conversation_opens_gossips_comments_and_closes_with_rules_of_its_own() {
    let grammar = grammar(json!({"open": "open", "reply": "reply", "last": "last",
        "gossip": "#who#: #quote#", "aside@joey": "aside to #you#"}));
    let mut prompt = reply("Well.");
    prompt.is_last = true;
    assert_eq!(grammar.line(&prompt).unwrap(), "last");
    prompt.purpose = Purpose::Open;
    assert_eq!(grammar.line(&prompt).unwrap(), "open");
    prompt.purpose = Purpose::Gossip(Quote {
        speaker: "Rachel".into(),
        text: "I quit!".into(),
    });
    assert_eq!(grammar.line(&prompt).unwrap(), "Rachel: I quit!");
    prompt.purpose = Purpose::Aside;
    prompt.to.clear();
    assert_eq!(grammar.line(&prompt).unwrap(), "aside to Ross");
}

#[test]
fn built_in_symbols_are_filled_from_the_prompt() {
    let mut prompt = reply("You ate the whole cheesecake, Joey, and Rachel saw it");
    prompt.to = vec!["Ross".into(), "Chandler".into()];
    let rules =
        json!({"reply": "#me#|#you#|#topic#|#keyword#|#catchphrase#|#like#|#other#|#heard#"});
    let grammar = grammar(rules).with_cast(vec!["Rachel".into(), "Ross".into()]);
    assert_eq!(
        grammar.line(&prompt).unwrap(),
        "Joey|Ross and Chandler|the rent|cheesecake|So it goes|naps|Rachel|\
         You ate the whole cheesecake, Joey, and Rachel saw it"
    );
}

#[test]
fn the_grammars_own_rules_replace_values_that_the_prompt_lacks() {
    let mut prompt = reply("Oh");
    prompt.topic = None;
    let rules = json!({"reply": "#topic#, #other#, #who#", "topic": "the weather"});
    assert_eq!(
        grammar(rules).line(&prompt).unwrap(),
        "the weather, somebody, somebody"
    );
}

#[test]
fn a_heard_line_is_not_expanded_as_grammar() {
    for hostile in [
        "#origin#",
        "[x:y]#x#",
        "((x))",
        "\\#a#",
        "#reply.capitalize#",
        "#[a:b]c#",
    ] {
        let rules = json!({"reply": "You said: #heard#", "x": "expanded", "origin": "expanded"});
        assert_eq!(say(rules, hostile), format!("You said: {hostile}"));
        let pushed = json!({"reply": "[said:#heard#]You said: #said#", "x": "expanded", "origin": "expanded"});
        assert_eq!(say(pushed, hostile), format!("You said: {hostile}"));
    }
}

#[test]
fn a_heard_line_cant_break_the_line() {
    let rules = json!({"reply": "\"#heard#\""});
    assert_eq!(say(rules.clone(), "a\r\nb\u{1b}[2J"), "\"a b [2J\"");
    assert_eq!(say(rules.clone(), "b \"c\""), "\"b 'c'\"");
    assert!(say(rules, &"x ".repeat(100_000)).chars().count() < 120);
}

#[test]
fn a_line_that_would_repeat_an_earlier_one_is_generated_again() {
    let grammar = grammar(json!({"reply": ["one", "two", "three", "four"]}));
    let repeats = (0..200)
        .filter(|n| {
            let mut prompt = with_dice(reply("one"), *n);
            prompt.memory = vec![line("Ross", "one", 0.0)];
            grammar.line(&prompt).unwrap() == "one"
        })
        .count();
    // A quarter each time, four times: one in 256.
    assert!(repeats < 10, "{repeats}");
}

#[test]
fn a_grammar_is_deterministic_for_the_same_prompt_and_dice() {
    let rules: Vec<_> = (0..1_000).map(|n| n.to_string()).collect();
    let grammar = grammar(json!({"origin": rules}));
    let prompt = reply("Oh");
    assert_eq!(grammar.line(&prompt), grammar.line(&prompt));
    let said: HashSet<_> = (0..50)
        .map(|n| grammar.line(&with_dice(reply("Oh"), n)))
        .collect();
    assert!(said.len() > 40);
}

#[test]
fn a_recursive_grammar_terminates() {
    for rules in [
        json!({"origin": "#origin#"}),
        json!({"origin": "x#origin##origin#"}),
        json!({"origin": "#a##a#", "a": "#b##b#", "b": "#origin##origin#"}),
        json!({"origin": "[x:#origin##origin#]#x#"}),
        json!({"origin": "#origin.capitalize.s#"}),
    ] {
        let line = grammar(rules).line(&reply("Oh")).unwrap();
        assert!(line.chars().count() <= 2_000);
    }
}

#[test]
fn a_small_grammar_cannot_expand_into_an_unbounded_line() {
    let long = "a".repeat(1 << 20);
    let grown = format!("#x{}#", ".replace(a,aaaaaaaaaa)".repeat(11));
    let kept = format!("{}#x#", "[x:#long#]".repeat(20_000));
    for rules in [
        json!({"origin": grown, "x": "a"}),
        json!({"origin": "#long##long#", "long": long}),
        json!({"origin": kept, "long": long}),
    ] {
        assert!(expand(rules).len() <= 8_000);
    }
}

#[test]
fn the_grammar_check_reports_errors() {
    for (rules, part) in [
        (
            json!({"origin": "#dnier#", "dinner": "x"}),
            "symbol 'origin', rule 1: there is no symbol 'dnier' (is it 'dinner'?)",
        ),
        (
            json!({"origin": "#me.loud#"}),
            "there is no modifier 'loud'",
        ),
        (json!({"start": "x"}), "no start symbol"),
        (json!({"origin": "x", "empty": []}), "'empty' has no rules"),
        (
            json!({"origin": "x", "loop": "a #loop#"}),
            "'loop' can never end",
        ),
        (
            json!({"origin": "x", "cue:food": "ham", "reply:fod": "y"}),
            "is it 'food'?",
        ),
    ] {
        let problems = grammar(rules).problems();
        assert!(
            problems.iter().any(|problem| problem.contains(part)),
            "{part}: {problems:?}"
        );
    }
    let good = json!({"open": "#you#", "reply": "[x:#me#]#x.a#", "cue:food": "ham", "reply:food@joey": "yes"});
    assert_eq!(grammar(good).problems(), Vec::<String>::new());
}

#[test]
fn a_grammar_error_names_its_location() {
    let fault = |json: &str| Grammar::parse(json).unwrap_err().to_string();
    assert!(
        fault("{\n  \"a\": 1}").contains("line 2 column 8"),
        "{}",
        fault("{\n  \"a\": 1}")
    );
    assert!(fault("{\"a\": \"x\", \"a\": \"y\"}").contains("'a' is defined twice"));
    assert!(fault("[1]").contains("expected an object of symbols"));
    let two = fault(r#"{"a": ["ok", "no #b"], "c": "]"}"#);
    assert!(
        two.contains("symbol 'a', rule 2, column 4") && two.contains("symbol 'c', rule 1"),
        "{two}"
    );
}

#[test]
fn a_published_grammar_speaks_as_in_tracery_whatever_its_symbols_are_called() {
    let rules = json!({
        "origin": "#[other:#like#]story#",
        "story": "#open.capitalize# #reply#, #last# #topic# is like #other#: #quote#.",
        "open": "unlock", "reply": "the answer", "last": "for the final", "topic": "door",
        "like": "a hedgehog", "quote": "prickly", "gossip": "#heard#", "heard": "psst", "aside": "#gossip#",
        "me": "#aside#", "you": "#me#", "end": "#you#",
    });
    let grammar = grammar(rules);
    assert_eq!(grammar.problems(), Vec::<String>::new());
    let expected = "Unlock the answer, for the final door is like a hedgehog: prickly.";
    let mut prompt = reply("Is the door open?");
    for last in [false, true] {
        prompt.is_last = last;
        assert_eq!(grammar.line(&prompt).unwrap(), expected);
    }
    prompt.purpose = Purpose::Open;
    assert_eq!(grammar.line(&prompt).unwrap(), expected);
}

#[test]
fn a_reply_rule_is_the_start_symbol_if_no_other_rule_refers_to_it() {
    // Nothing else leads to `reply`, so it is where replies begin.
    let rules = json!({"origin": "origin", "reply": "reply"});
    assert_eq!(say(rules, "Well."), "reply");
    let rules = json!({"origin": "#topic#", "topic": "the weather", "reply": "#topic#, #you#"});
    assert_eq!(say(rules, "Well."), "the rent, Ross");
}

/// Texts made of a grammar's special characters.
fn rule_text() -> impl Strategy<Value = String> {
    let part = prop_oneof![
        Just("#".to_owned()),
        Just("[".to_owned()),
        Just("]".to_owned()),
        Just(":".to_owned()),
        Just(",".to_owned()),
        Just(".".to_owned()),
        Just("\\".to_owned()),
        Just("POP".to_owned()),
        Just("#a#".to_owned()),
        Just("#b.a.s#".to_owned()),
        Just("[a:#b#]".to_owned()),
        Just("#[b:x,#a#]origin.ed#".to_owned()),
        Just("#a.replace(x,y)#".to_owned()),
        "[a-cäß ]{0,4}",
    ];
    prop::collection::vec(part, 0..8).prop_map(|parts| parts.concat())
}

/// Names that mean something in a conversation, and others.
const NAMES: [&str; 12] = [
    "open", "reply", "last", "gossip", "aside", "like", "other", "topic", "quote", "me", "animal",
    "heard",
];

/// A piece of a rule: words, or another symbol by its place in [`NAMES`].
#[derive(Debug, Clone)]
enum Piece {
    Words(String),
    Symbol(usize),
}

/// Whether one symbol may use another. Only the first half uses the second, so expansion ends soon.
fn leads(from: usize, to: usize) -> bool {
    from < NAMES.len() / 2 && to >= NAMES.len() / 2
}

/// The rules of a grammar.
fn written() -> impl Strategy<Value = Vec<Vec<Piece>>> {
    let piece = prop_oneof![
        "[a-zA-Zäß,.:\\\\#\\[\\] ]{1,8}".prop_map(Piece::Words),
        (0..NAMES.len()).prop_map(Piece::Symbol),
    ];
    let rule = prop::collection::vec(piece, 1..5);
    prop::collection::vec(rule, NAMES.len())
}

/// What a symbol says.
fn spoken(rules: &[Vec<Piece>], at: usize) -> String {
    let pieces = rules[at].iter().map(|piece| match piece {
        Piece::Words(words) => words.clone(),
        Piece::Symbol(symbol) if leads(at, *symbol) => spoken(rules, *symbol),
        Piece::Symbol(_) => String::new(),
    });
    pieces.collect()
}

/// The same in a grammar's syntax.
fn rule(pieces: &[Piece], at: usize) -> String {
    let pieces = pieces.iter().map(|piece| match piece {
        Piece::Words(words) => words
            .chars()
            .flat_map(|c| r"\#[]".contains(c).then_some('\\').into_iter().chain([c]))
            .collect(),
        Piece::Symbol(symbol) if leads(at, *symbol) => format!("#{}#", NAMES[*symbol]),
        Piece::Symbol(_) => String::new(),
    });
    pieces.collect()
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 200,
        rng_seed: RngSeed::Fixed(7),
        ..ProptestConfig::default()
    })]

    #[test]
    fn a_generated_grammar_expands_as_expected(rules in written()) {
        let mut sheet = serde_json::Map::new();
        // Everything is used, as in a grammar that somebody publishes.
        let all: String = NAMES.iter().map(|name| format!("#{name}#")).collect();
        sheet.insert("origin".to_owned(), json!([all]));
        for (at, pieces) in rules.iter().enumerate() {
            sheet.insert(NAMES[at].to_owned(), json!([rule(pieces, at)]));
        }
        let grammar = grammar(serde_json::Value::Object(sheet));
        let meant: String = (0..NAMES.len()).map(|at| spoken(&rules, at)).collect();
        let meant = meant.split_whitespace().collect::<Vec<_>>().join(" ");
        let said = grammar.line(&reply("Is it open?")).unwrap();
        prop_assert_eq!(said, if meant.is_empty() { "…".to_owned() } else { meant });
    }
}

proptest! {
    #[test]
    fn parsing_any_json_as_a_grammar_does_not_panic(text in "[\\PC\\n]{0,200}") {
        let _ = Grammar::parse(&text);
    }

    #[test]
    fn every_valid_grammar_terminates(
        rules in prop::collection::btree_map("origin|a|b|reply:a|cue:a", prop::collection::vec(rule_text(), 0..4), 1..5),
        heard in "\\PC{0,80}",
    ) {
        if let Ok(grammar) = Grammar::parse(&json!(rules).to_string()) {
            let _ = grammar.problems();
            if let Some(line) = grammar.line(&reply(&heard)) {
                prop_assert!(!line.is_empty() && line.chars().count() <= 2_000);
            }
        }
    }
}
