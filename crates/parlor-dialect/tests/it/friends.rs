use crate::support::{load, worlds};
use futures::executor::block_on;
use parlor_dialect::grammar::Grammar;
use parlor_dialect::registry;
use parlor_model::MessageKind;
use parlor_model::process::dice::Dice;
use parlor_world::{Prompt, PromptLine, Purpose, Quote, Recollection, World};
use std::collections::HashSet;
use std::sync::Arc;
use uuid::Uuid;
use vader_sentimental::SentimentIntensityAnalyzer;

fn friends() -> World {
    let source = std::fs::read_to_string(worlds().join("friends.toml")).unwrap();
    load(&source).unwrap_or_else(|problems| panic!("{problems}"))
}

fn banter() -> String {
    std::fs::read_to_string(worlds().join("friends.banter.json")).unwrap()
}

/// Every line of `conversations` conversations of ten, with gossip and asides on some lines.
fn talk(conversations: u64) -> Vec<(Purpose, PromptLine)> {
    let world = friends();
    let dialects = registry::build(&world, None).unwrap();
    let vader = SentimentIntensityAnalyzer::new();
    let mut said = Vec::new();
    for n in 0..conversations {
        let mut roll = Dice::new(n, Uuid::nil()).roll("test");
        let mut cast = world.cast.clone();
        let pair = [cast.remove(roll.below(4)), cast.remove(roll.below(3))];
        let topic = roll.pick(&world.topics).map(|topic| topic.text.clone());
        let mut memory: Vec<PromptLine> = Vec::new();
        for order in 1..=10u32 {
            let me = &pair[(order as usize + 1) % 2];
            let you = &pair[order as usize % 2];
            let mut purposes = vec![if order == 1 {
                Purpose::Open
            } else {
                Purpose::Reply
            }];
            if let (Some(heard), true) = (memory.last(), order % 3 == 0) {
                purposes.insert(
                    0,
                    Purpose::Gossip(Quote {
                        speaker: heard.from.clone(),
                        text: heard.text.clone(),
                    }),
                );
                purposes.insert(0, Purpose::Aside);
            }
            for purpose in purposes {
                let (speaker, to) = match &purpose {
                    Purpose::Aside => (world.find_character("chandler").unwrap(), vec![]),
                    Purpose::Gossip(_) => (me, vec![cast[0].name.clone()]),
                    _ => (me, vec![you.name.clone()]),
                };
                let dice = Dice::new(n, Uuid::from_u128(order.into()));
                let prompt = Prompt {
                    to,
                    topic: topic.clone(),
                    memory: memory[memory.len().saturating_sub(5)..].to_vec(),
                    order,
                    is_last: order == 10,
                    ..Prompt::new(Arc::clone(speaker), purpose.clone(), dice)
                };
                let text = block_on(dialects.get("banter").unwrap().speak(&prompt))
                    .unwrap()
                    .text;
                let sentiment = vader.polarity_scores(&text).compound;
                let line = PromptLine {
                    from: speaker.name.clone(),
                    text,
                    kind: MessageKind::Line,
                    sentiment,
                };
                if matches!(purpose, Purpose::Open | Purpose::Reply) {
                    memory.push(line.clone());
                }
                said.push((purpose, line));
            }
        }
    }
    said
}

#[test]
fn the_world_passes_the_check_with_its_cast_in_order() {
    let names: Vec<_> = friends()
        .cast
        .iter()
        .map(|character| character.name.clone())
        .collect();
    assert_eq!(names, ["Ross", "Rachel", "Joey", "Chandler"]);
    assert!(friends().topics.len() >= 12);
}

#[test]
fn the_banter_has_at_least_400_lines_and_no_problem() {
    let rules: serde_json::Map<String, serde_json::Value> =
        serde_json::from_str(&banter()).unwrap();
    let lines: HashSet<_> = rules
        .iter()
        .filter(|(name, _)| !name.starts_with("cue:"))
        .flat_map(|(_, rules)| rules.as_array().into_iter().flatten())
        .collect();
    assert!(lines.len() >= 400, "{}", lines.len());
    assert_eq!(
        Grammar::parse(&banter()).unwrap().problems(),
        Vec::<String>::new()
    );
}

#[test]
fn the_friends_lines_are_well_formed() {
    for (_, line) in talk(400) {
        let text = &line.text;
        for slip in [
            "((", "))", "#", "??", "!!", ",,", "..,", "?.", "!.", "?,", "!,", " .", " ,", "  ",
            "….",
        ] {
            assert!(!text.contains(slip), "'{slip}' in: {text}");
        }
        let words: Vec<_> = text.split([' ', '\'', '"', '(']).collect();
        for pair in words.windows(2) {
            let vowel = pair[1].starts_with(['a', 'e', 'i', 'o']);
            assert!(
                !(pair[0].eq_ignore_ascii_case("a") && vowel),
                "'a {}' in: {text}",
                pair[1]
            );
        }
    }
}

#[test]
fn some_lines_are_furious_and_some_delighted() {
    let said = talk(400);
    let share = |test: &dyn Fn(f64) -> bool| {
        said.iter().filter(|(_, line)| test(line.sentiment)).count() * 100 / said.len()
    };
    assert!(
        (3..40).contains(&share(&|s| s <= -0.5)),
        "{}% furious",
        share(&|s| s <= -0.5)
    );
    assert!(
        (5..60).contains(&share(&|s| s >= 0.5)),
        "{}% delighted",
        share(&|s| s >= 0.5)
    );
}

#[test]
fn gossip_names_and_quotes_the_source() {
    let said = talk(40);
    let mut gossip = 0;
    for (purpose, line) in &said {
        if let Purpose::Gossip(quote) = purpose {
            assert!(line.text.contains(quote.speaker.as_str()), "{}", line.text);
            let quoted = line.text.split('"').nth(1).expect(&line.text);
            let (before, _) = quote.text.split_once(quoted).expect(&line.text);
            assert!(before.matches('"').count() % 2 == 0, "{}", line.text);
            assert!(quoted.ends_with(['.', '!', '?', '\'']), "{}", line.text);
            gossip += 1;
        }
    }
    assert!(gossip >= 100, "{gossip}");
}

#[test]
fn chandler_has_many_asides() {
    let asides: HashSet<_> = talk(400)
        .into_iter()
        .filter(|(purpose, _)| matches!(purpose, Purpose::Aside))
        .map(|(_, line)| line.text)
        .collect();
    assert!(asides.len() >= 60, "{}", asides.len());
}

#[test]
fn ross_greets_rachel() {
    let world = friends();
    let dialects = registry::build(&world, None).unwrap();
    for n in 0..50 {
        let ross = Arc::clone(world.find_character("ross").unwrap());
        let prompt = Prompt {
            to: vec!["Rachel".into()],
            ..Prompt::new(ross, Purpose::Open, Dice::new(n, Uuid::nil()))
        };
        let text = block_on(dialects.get("banter").unwrap().speak(&prompt))
            .unwrap()
            .text;
        assert!(
            text.contains("Rachel") || text.starts_with("Hello, you."),
            "{text}"
        );
    }
}

/// A prompt to answer a plain line, which recalls `line` from last week.
fn reminded(world: &World, slug: &str, line: &PromptLine, n: u64) -> Prompt {
    let said = |text: &str, sentiment| PromptLine {
        from: "Joey".into(),
        text: text.to_owned(),
        kind: MessageKind::Line,
        sentiment,
    };
    Prompt {
        to: vec!["Joey".into()],
        topic: Some("the sandwich".to_owned()),
        memory: vec![said("Shall we share a sandwich, maybe.", 0.1)],
        recalled: vec![Recollection {
            line: line.clone(),
            at: chrono::DateTime::UNIX_EPOCH,
        }],
        ..Prompt::new(
            Arc::clone(world.find_character(slug).unwrap()),
            Purpose::Reply,
            Dice::new(n, Uuid::nil()),
        )
    }
}

#[test]
fn a_friend_brings_up_an_earlier_angry_line() {
    let world = friends();
    let dialects = registry::build(&world, None).unwrap();
    let say = |prompt: &Prompt| {
        let banter = dialects.get("banter").unwrap();
        block_on(banter.speak(prompt)).unwrap().text
    };
    let furious = PromptLine {
        from: "Joey".into(),
        text: "I hate you, that was MY \"sandwich\"!".to_owned(),
        kind: MessageKind::Line,
        sentiment: -0.9,
    };
    let calm = PromptLine {
        sentiment: 0.0,
        ..furious.clone()
    };
    let by_another = PromptLine {
        from: "Rachel".into(),
        ..furious.clone()
    };
    for slug in ["ross", "rachel", "chandler"] {
        for purpose in [Purpose::Reply, Purpose::Open] {
            let grudges = |line: &PromptLine| {
                let prompt = |n| Prompt {
                    purpose: purpose.clone(),
                    ..reminded(&world, slug, line, n)
                };
                let said: Vec<_> = (0..100).map(|n| say(&prompt(n))).collect();
                assert!(
                    said.iter()
                        .all(|line| !line.contains("((") && !line.contains("  "))
                );
                let of_old = |line: &&String| line.contains("MY 'sandwich'!");
                said.iter().filter(of_old).count()
            };
            assert!(
                (20..70).contains(&grudges(&furious)),
                "{slug}: {}",
                grudges(&furious)
            );
            assert_eq!((grudges(&calm), grudges(&by_another)), (0, 0), "{slug}");
        }
    }
}
