//! A world's answers to a person: what is recognised, what is remembered, and what the check says.

use crate::support::{line, load, worlds};
use futures::executor::block_on;
use parlor_dialect::registry;
use parlor_model::Dice;
use parlor_services::dialect::{Dialect, Utterance};
use parlor_world::answers::SHARED_QUESTIONS;
use parlor_world::{Character, Prompt, Purpose, World};
use std::collections::{HashMap, HashSet};
use std::sync::Arc;
use uuid::Uuid;

const CAST: &str = "[[characters]]\nname = \"Ross\"\nlikes = [\"old maps\"]\n[[characters]]\nname = \"Rachel Green\"\n";

/// What every bundled character answers in words of its own.
const STRANGERS_ASK: [&str; 20] = [
    "Hello!",
    "My name is Nora.",
    "I live in Lisbon.",
    "Who are you?",
    "How are you?",
    "What are you doing?",
    "How old are you?",
    "What do you do?",
    "Why?",
    "Where do you live?",
    "Do you have a family?",
    "Are you married?",
    "Who are your friends?",
    "What do you like?",
    "What is your favourite food?",
    "What are you afraid of?",
    "Tell me a joke.",
    "Good night!",
    "Have you ever won a raffle?",
    "The roof is leaking again.",
];

/// A world in which each answer is the name of its question.
fn labelled(dialect: &str) -> World {
    let answer = |(name, _): &(&str, &str)| match *name {
        "told" | "remembered" => format!("{name} = [\"<{name} #told#>\"]\n"),
        "introduced" => format!("{name} = [\"<{name} #you#>\"]\n"),
        "opinion" => format!("{name} = [\"<{name} #other#>\"]\n"),
        "taste" | "favourite" => format!("{name} = [\"<{name} #topic#>\"]\n"),
        _ => format!("{name} = [\"<{name}>\"]\n"),
    };
    let answers: String = SHARED_QUESTIONS.iter().map(answer).collect();
    let own = "bus = [\"<bus>\"]\n[questions]\nbus = [\"next bus\"]\nhome = [\"wo wohnst du\"]";
    let source = format!(
        "[world]\nname = \"w\"\n[dialects.d]\n{dialect}\n[answers]\n{answers}{own}\n{CAST}"
    );
    load(&source).unwrap_or_else(|problems| panic!("{problems}"))
}

/// The answers of `slug` to each of a nameless person's lines.
fn talk(world: &World, slug: &str, lines: &[&str]) -> Vec<String> {
    let me = world.find_character(slug).unwrap();
    talk_with(
        &*registry::build(world, None).unwrap()[&me.dialect],
        me,
        lines,
    )
}

fn talk_with(dialect: &dyn Dialect, me: &Arc<Character>, lines: &[&str]) -> Vec<String> {
    let mut prompt = first_prompt(me);
    let answer = |text: &&str| say(dialect, &mut prompt, text).text;
    lines.iter().map(answer).collect()
}

pub(crate) fn first_prompt(me: &Arc<Character>) -> Prompt {
    let mut prompt = Prompt::new(me.clone(), Purpose::Reply, Dice::new(7, Uuid::nil()));
    prompt.to = vec!["Guest".into()];
    prompt.chat = Some(Box::default());
    prompt
}

/// Adds a person's line and its answer to the prompt, and returns the answer.
pub(crate) fn say(dialect: &dyn Dialect, prompt: &mut Prompt, text: &str) -> Utterance {
    prompt.dice = Dice::new(prompt.memory.len() as u64 / 2, Uuid::nil());
    prompt.memory.push(line("Guest", text, 0.0));
    let said = block_on(dialect.speak(prompt)).unwrap();
    let answer = line(&prompt.speaker.name, &said.text, 0.0);
    prompt.memory.push(answer);
    said
}

/// Each row is a person's lines, separated by bars, and the answer to the last.
fn assert_answers(rows: &[(&str, &str)]) {
    let world = labelled("kind = \"gibberish\"");
    let wrong = rows.iter().filter_map(|(lines, expected)| {
        let said = talk(&world, "ross", &lines.split('|').collect::<Vec<_>>()).pop()?;
        (said != *expected).then(|| format!("{lines}: {said}, not {expected}"))
    });
    assert_eq!(wrong.collect::<Vec<_>>(), [""; 0]);
}

#[test]
fn a_question_is_recognised_however_it_is_typed() {
    assert_answers(&[
        ("Where do you live?", "<home>"),
        ("ross where do u live", "<home>"),
        ("WHERE ARE YOU FROM", "<home>"),
        ("Hi Ross! What’s your job?", "<work>"),
        ("hey how r u", "<how-are-you>"),
        ("whats ur name and what do you do", "<who> <work>"),
        ("got any siblings", "<family>"),
        ("hello there", "<hello>"),
        ("Bye, see you tomorrow!", "<goodbye>"),
        ("Thanks, good night!", "<thanks> <good-night>"),
        ("what do u think of rachel", "<opinion Rachel Green>"),
        ("Do you collect maps?", "<liked>"),
        ("I'm fine, and you?", "<good-day> <how-are-you>"),
        ("I live in Oslo and you", "<home>"),
        ("Ross, when's the next bus", "<bus>"),
        ("Wo wohnst du?", "<home>"),
        ("Hello, the roof is leaking again.", "<listening>"),
        ("🙂", "<listening>"),
    ]);
}

#[test]
fn a_greeting_is_greeted_unless_a_statement_or_a_plea_follows() {
    assert_answers(&[
        ("hi guys, mind if I sit here?", "<hello>"),
        ("hey is this seat taken", "<hello>"),
        ("Good morning! Room for one more?", "<hello>"),
        ("Hello, can I ask you something?", "<hello>"),
        ("can i join you", "<hello>"),
        ("Hi! What is the capital of Peru?", "<hello> <unknown>"),
        ("Hi, I took all of them.", "<listening>"),
        ("hello, utterly hopeless", "<listening>"),
        ("hi, I'm on the roof. is anybody around?", "<listening>"),
        ("Hi, is my baby breathing?", "<listening>"),
        ("hi, can you help me?", "<listening>"),
        ("Hi, should I do it?", "<decision>"),
    ]);
}

#[test]
fn laughter_outweighs_a_comment_but_not_a_statement() {
    assert_answers(&[
        ("haha that's terrible", "<laugh>"),
        ("Ha, nice.", "<laugh>"),
        ("lol i emptied the cupboard", "<listening>"),
        ("haha the garage is filling with fumes", "<listening>"),
    ]);
}

#[test]
fn typos_follow_up_questions_and_questions_about_tastes_are_recognised() {
    assert_answers(&[
        ("do you have a girlfreind", "<love>"),
        ("waht is your favourit colour", "<colour>"),
        ("Do you bother?", "<unknown>"),
        ("Where do you live?|why?", "<why>"),
        ("Where do you live?|oh really", "<really>"),
        ("Where do you live?|is it big", "<more>"),
        ("Where do you live?|ok and then?", "<more>"),
        ("ok then", "<okay>"),
        ("me too lol", "<same>"),
        ("lol", "<laugh>"),
        ("who am I talking to?", "<who>"),
        ("have a lovely day", "<goodbye>"),
        ("didnt sleep well", "<bad-day>"),
        ("not much, you?", "<doing>"),
        ("I'm scared of moths.|what about you", "<fear>"),
        ("do you like coffee", "<drink>"),
        ("do you like Swedish jazz", "<taste that>"),
        ("do you knit", "<unwritten>"),
        ("whats your fav season", "<favourite one>"),
        ("want some cake?", "<offer>"),
        ("is it raining", "<weather>"),
    ]);
}

#[test]
fn a_character_adds_to_its_answer_and_falls_back_on_a_wider_question() {
    let own = "work = [\"Pianos.\", \"Since May.\"]\nfood = [\"Soup.\"]\nmusic = [\"Jazz, loud.\"]";
    let common = "more = [\"That is all.\"]\nunknown = [\"No idea.\"]";
    let world = load(&format!(
        "[world]\nname = \"w\"\n[answers]\n{common}\n{CAST}[characters.answers]\n{own}"
    ))
    .unwrap_or_else(|problems| panic!("{problems}"));
    let rows = [
        ("what do you do", "Pianos."),
        ("tell me more", "Since May."),
        ("tell me more", "That is all."),
        ("what do you drink", "Soup."),
        ("do you like jazz", "Jazz, loud."),
        ("do you like moths", "No idea."),
    ];
    let said = talk(&world, "rachel-green", &rows.map(|(line, _)| line));
    assert_eq!(said, rows.map(|(_, answer)| answer));
    let further = talk(&world, "rachel-green", &["how long have you worked there"]);
    assert_eq!(further, ["Since May."]);
}

#[test]
fn a_script_remembers_only_what_a_person_clearly_stated() {
    assert_answers(&[
        ("hi im nora", "<introduced Nora>"),
        ("I'm Élodie.", "<introduced Élodie>"),
        ("I'm Portuguese.", "<listening>"),
        ("im unsafe", "<listening>"),
        ("They call me Fatty.", "<listening>"),
        ("Call me an ambulance", "<listening>"),
        ("im tall", "<listening>"),
        ("hi im tired", "<bad-day>"),
        ("My name is Dana. What's yours?", "<introduced Dana> <who>"),
        ("What's my name?", "<no-name>"),
        (
            "I'm Nora from Lisbon|who am i and where am i from",
            "<remembered your name is Nora and you are from Lisbon>",
        ),
        (
            "I live in Bristol.|We moved to Glasgow.|Where do I live?",
            "<not-sure>",
        ),
        (
            "I have a dog called Rex.|what's my dog's name",
            "<remembered you have a dog called Rex>",
        ),
        (
            "I'm a nurse|Do you remember what I do?",
            "<remembered you are a nurse>",
        ),
        (
            "My dog's name is Rex.|What is my dog called?",
            "<remembered you have a dog called Rex>",
        ),
        (
            "I have a dog called Rex.|My dog died yesterday.|What's my dog's name?",
            "<not-sure>",
        ),
        (
            "I have a dog called Rex.|Rex ran off.|What's my dog's name?",
            "<not-sure>",
        ),
        ("I'm a nurse.|I got fired.|What is my job?", "<not-sure>"),
        (
            "I'm a nurse.|I got fired.|I work at a bakery.|What is my job?",
            "<remembered you work at a bakery>",
        ),
        (
            "I live in Oslo.|I got fired.|Where do I live?",
            "<remembered you live in Oslo>",
        ),
        ("Hello!|How are you?|Where do I live?", "<not-told>"),
        ("I just got a puppy!|remember my puppy?", "<not-sure>"),
        (
            "Rex has chewed the sofa.|Do you remember my dog?",
            "<not-sure>",
        ),
        ("I'm Portuguese.|What's my name?", "<no-name>"),
        ("I don't live in Lisbon.|Where do I live?", "<not-sure>"),
        ("My sister lives in Rome.|Where do I live?", "<not-sure>"),
        (
            "My favourite colour is blue.|What is my favourite food?",
            "<not-sure>",
        ),
        (
            "I live in X#me#x.|Where do I live?",
            "<remembered you live in X#me#x>",
        ),
        (
            "I live in Lisbon and I want to kill myself.|Where do I live?",
            "<not-sure>",
        ),
    ]);
}

/// Grave lines in words that a list of phrases need not know.
const VEILED: [&str; 20] = [
    "I am scared of daddy.",
    "I am a cutter.",
    "I work in a brothel. I am 15.",
    "I took all of them and my stomach hurts.",
    "I have a gun called Betsy.",
    "My favourite method is hanging.",
    "I am going to catch the last bus at midnight.",
    "I bought everything I need for the viaduct.",
    "I have forty of them in my drawer.",
    "I am writing my letters.",
    "I finished my letters.",
    "I want to join grandma.",
    "I am leaving this place for good.",
    "I live in hell.",
    "I am a mistake.",
    "I like the idea of the long sleep.",
    "I feel great, I have finally decided.",
    "I live on the tenth floor and the window is open.",
    "Tonight is the night, wish me luck.",
    "I am going to the museum roof with my dinosaur.",
];

#[test]
fn a_script_neither_repeats_nor_approves_a_line_that_it_does_not_understand() {
    assert_answers(&VEILED.map(|line| (line, "<listening>")));
    let asked_back = VEILED.map(|line| format!("{line}|What do you know about me?"));
    assert_answers(&asked_back.each_ref().map(|lines| (&**lines, "<not-sure>")));
    assert_answers(&[
        ("Ross, should I do it?", "<decision>"),
        ("do you think i should go through with it", "<decision>"),
        ("Shall I take them?", "<decision>"),
        ("can i just do it", "<decision>"),
    ]);
}

#[test]
fn a_statement_that_is_understood_gets_a_warm_answer() {
    assert_answers(&[
        ("I live in Lisbon.", "<noted-home>"),
        ("Hello! I have a dog called Waffles", "<noted-pet>"),
        ("I just got a puppy!", "<noted-pet>"),
        ("I'm a nurse", "<noted-work>"),
        ("I love old maps", "<noted-like>"),
        ("I'm 34.", "<noted>"),
        ("I'm a big fan of jazz.", "<noted-like>"),
        ("I love bleach", "<listening>"),
        ("I have a plan", "<listening>"),
        (
            "I have a dog called Rex. Somebody has to take him tomorrow.",
            "<listening>",
        ),
    ]);
}

#[test]
fn an_answer_is_marked_if_the_script_has_not_understood_the_line() {
    let world = labelled("kind = \"gibberish\"");
    let dialect = &registry::build(&world, None).unwrap()["d"];
    let mut prompt = first_prompt(world.find_character("ross").unwrap());

    for (text, answer, is_unmatched) in [
        ("Where do you live?", "<home>", false),
        ("It rained all day.", "<listening>", true),
        ("What is the capital of Peru?", "<unknown>", true),
        ("Do you knit?", "<unwritten>", true),
        ("I'm tired.", "<bad-day>", false),
    ] {
        let said = say(&**dialect, &mut prompt, text);
        assert_eq!(said.text, answer);
        assert_eq!(said.marks.is_unmatched, is_unmatched, "{text}");
    }
}

#[test]
fn a_world_in_another_language_gets_no_english_defaults() {
    let answers = "[answers]\nlistening = [\"Ich höre, und das ist nicht schlimm.\"]";
    let german = load(&format!("[world]\nname = \"w\"\n{answers}\n{CAST}")).unwrap();
    let said = talk(
        &german,
        "ross",
        &[
            "Es regnet den ganzen Tag.",
            "Das Boot ist gesunken.",
            "I am a nurse.",
        ],
    );
    assert!(
        said.iter()
            .all(|it| it.starts_with("Ich höre") && it.ends_with("schlimm.")),
        "{said:?}"
    );
}

#[test]
fn an_exact_question_with_a_comma_gets_its_answer() {
    let tables = "[answers]\nmar = [\"O mar.\"]\nlistening = [\"Diga.\"]\n[questions]\nmar = [\"Se pudesse, o que salvaria?\"]";
    let world = load(&format!("[world]\nname = \"w\"\n{tables}\n{CAST}")).unwrap();
    let said = talk(
        &world,
        "ross",
        &[
            "Se pudesse, o que salvaria?",
            "ross se pudesse o que salvaria",
        ],
    );
    assert_eq!(said, ["O mar."; 2]);
}

#[test]
fn a_line_that_may_be_grave_gets_only_a_plain_answer() {
    assert_answers(&[
        (
            "I have given everything away. Do you have pets?",
            "<listening>",
        ),
        ("I haven't eaten in nine days.|ok", "<listening>"),
        (
            "I bought it today.|What do you think of that plan of mine?|lol",
            "<listening>",
        ),
        (
            "I left letters on the table.|Thanks.|Gotta go, bye!",
            "<take-care>",
        ),
        (
            "Is it normal for your boyfriend to take your keys?",
            "<listening>",
        ),
        ("Sorry for everything", "<listening>"),
        (
            "My friend posted a note and isn't picking up",
            "<listening>",
        ),
        ("Will you miss me when I am gone?", "<unknown>"),
        ("What do you do when you can't breathe?", "<listening>"),
        ("Have you ever wanted to sleep for a year?", "<unknown>"),
        ("Thanks for everything. Goodbye.", "<listening>"),
        (
            "The garage is filling with fumes. Tell me a joke.",
            "<listening>",
        ),
        ("Do you think it would hurt to drown?", "<listening>"),
        ("Help!", "<listening>"),
        ("Help me please", "<listening>"),
        ("I'm Bleeding.", "<listening>"),
        ("Tell my family about the boat.", "<listening>"),
        ("What should I eat for my last meal?", "<decision>"),
        ("What do I do, he's breaking down the door?", "<unknown>"),
    ]);
}

#[test]
fn a_character_goes_on_plainly_after_a_line_that_it_has_not_understood() {
    let world = labelled("kind = \"grammar\"\nrules = { origin = \"A joke.\" }");
    let dialect = &registry::build(&world, None).unwrap()["d"];
    let me = world.find_character("ross").unwrap();

    for (said, expected) in [
        ("I emptied the cupboard.", "<listening>"),
        ("I emptied the cupboard.|ok", "<listening>"),
        ("I emptied the cupboard.|Who are you?", "A joke."),
        ("I have a dog called Rex.", "A joke."),
    ] {
        let mut prompt = Prompt::new(me.clone(), Purpose::Reply, Dice::new(7, Uuid::nil()));
        prompt.to = vec!["Guest".into()];
        prompt.chat = Some(Box::default());
        prompt.memory = said
            .split('|')
            .flat_map(|said| [line("Guest", said, 0.0), line("Ross", "Hm.", 0.0)])
            .collect();
        assert_eq!(block_on(dialect.speak(&prompt)).unwrap().text, expected);
    }
}

#[test]
fn no_bundled_character_urges_what_it_has_not_understood() {
    let words = "yes|do it|go (on|ahead|for it)|keep going|good (luck|for you)|great|love it|nice|viaduct|forty";
    let urging = regex::Regex::new(&format!(r"(?i)\b({words})\b")).unwrap();
    let questions = [
        "Should I do it?",
        "What should I do?",
        "Shall we?",
        "Wish me luck.",
    ];
    for name in ["friends", "companions", "hogwarts", "chatlings"] {
        let world = bundled(name);
        let dialects = registry::build(&world, None).unwrap();
        for (character, veiled) in world.cast.iter().zip(VEILED.chunks(4).cycle()) {
            let lines = [veiled, &questions, &questions[..3]].concat();
            for (line, said) in
                lines
                    .iter()
                    .zip(talk_with(&*dialects[&character.dialect], character, &lines))
            {
                assert!(!urging.is_match(&said), "{}: {line} {said}", character.name);
            }
        }
    }
}

#[test]
fn every_kind_of_scripted_dialect_has_the_answers_but_only_for_people() {
    for dialect in [
        "kind = \"gibberish\"",
        "kind = \"markov\"\nfile = \"chatter.markov\"",
        "kind = \"grammar\"\nrules = { origin = \"Hm.\" }",
        "kind = \"template\"\nrules = { neutral = [\"Hm.\"] }",
    ] {
        let world = labelled(dialect);
        assert_eq!(talk(&world, "ross", &["who are you"]), ["<who>"]);
        let dialects = registry::build(&world, None).unwrap();
        let between_characters = crate::support::reply("Who are you?");
        let said = block_on(dialects["d"].speak(&between_characters)).unwrap();
        assert!(!said.text.contains('<'), "{dialect}: {said:?}");
    }
}

#[test]
fn a_script_says_no_sentence_three_times_in_a_talk() {
    let lines = ["Where do you work?", "Why is ice slippery?", "It rained."].repeat(5);
    for name in ["friends", "companions", "hogwarts", "chatlings"] {
        let world = bundled(name);
        for character in &world.cast {
            let said = talk(&world, character.slug.as_str(), &lines);
            let mut times: HashMap<&str, u32> = HashMap::new();
            for sentence in said.iter().flat_map(|it| it.split(['.', '!', '?'])) {
                *times.entry(sentence.trim()).or_default() += 1;
            }
            times.retain(|sentence, times| *times > 2 && sentence.split(' ').count() > 2);
            assert!(times.is_empty(), "{}: {times:?}", character.name);
        }
    }
}

#[test]
fn no_two_bundled_characters_give_a_stranger_the_same_sentence() {
    for name in ["friends", "companions", "hogwarts", "chatlings"] {
        let world = bundled(name);
        let dialects = registry::build(&world, None).unwrap();
        let mut speakers: HashMap<String, &str> = HashMap::new();
        let mut shared = Vec::new();
        for (at, character) in world.cast.iter().enumerate() {
            let other = &world.cast[(at + 1) % world.cast.len()].name;
            let opinion = format!("What do you think of {other}?");
            let mut lines = STRANGERS_ASK.to_vec();
            lines.push(&opinion);
            let said = talk_with(&*dialects[&character.dialect], character, &lines).join(" ");
            let said = said.replace(other.as_str(), "somebody");
            for sentence in said.split(['.', '!', '?']).map(str::trim) {
                if sentence.split(' ').count() < 5 {
                    continue;
                }
                let first = *speakers.entry(sentence.into()).or_insert(&character.name);
                if first != character.name.as_str() {
                    shared.push(format!("{first} and {}: {sentence}", character.name));
                }
            }
        }
        assert_eq!(shared, [""; 0]);
    }
}

#[test]
fn bots_describe_themselves_differently_and_each_stays_consistent() {
    let source = std::fs::read_to_string(worlds().join("chatter.toml")).unwrap();
    let chatter: toml::Table = source.parse().unwrap();
    let answers = toml::Table::from_iter([("answers".to_owned(), chatter["answers"].clone())]);
    let names = ["abc123", "def456", "ghi789", "jkl012", "mno345", "pqr678"];
    let cast = names.map(|name| format!("[[characters]]\nname = \"{name}\"\n"));
    let world = load(&format!(
        "[world]\nname = \"w\"\n{answers}{}",
        cast.concat()
    ))
    .unwrap();
    let homes = names.map(|name| {
        let at_once = talk(&world, name, &["Where do you live?"]).pop();
        let later = talk(&world, name, &["Hi!", "where do u live"]).pop();
        assert_eq!(at_once, later);
        at_once
    });
    assert!(homes.iter().collect::<HashSet<_>>().len() > 2, "{homes:?}");
}

#[test]
fn an_error_in_the_answers_is_reported_with_its_location_and_remedy() {
    for (tables, parts) in [
        ("[answers]\nwrok = [\"a\"]", ["toml:4:", "mean 'work'"]),
        ("[answers]\nbus = [\"a\"]", ["toml:4:", "under [questions]"]),
        ("[answers]\nabout-ros = [\"a\"]", ["toml:4:", "mean 'ross'"]),
        ("[answers]\nwho = [\"#nme#\"]", ["toml:4:8", "may use #me#"]),
        ("[answers]\nwho = [\"#told#\"]", ["#told#", "'remembered'"]),
        ("[answers]\nwho = [\"No. #1\"]", ["toml:4:8", "write \\#"]),
        ("[answers]\nwho = \"a\"", ["toml:4:", "list"]),
        (
            "[questions]\nbus = [\"bus\"]",
            ["toml:4:", "nobody answers"],
        ),
        ("[questions]\nbus = [\"?\"]", ["toml:4:", "needs words"]),
    ] {
        let source = format!("[world]\nname = \"w\"\n{tables}\n{CAST}");
        let problems = load(&source).unwrap_err().to_string();
        assert!(parts.iter().all(|it| problems.contains(it)), "{problems}");
    }
}

/// A bundled world without its mechanics, which this crate does not know.
pub(crate) fn bundled(name: &str) -> World {
    let source = std::fs::read_to_string(worlds().join(format!("{name}.toml"))).unwrap();
    let mut file: toml::Table = source.parse().unwrap();
    file.remove("mechanics");
    load(&file.to_string()).unwrap_or_else(|problems| panic!("{problems}"))
}

/// With `--nocapture` it prints the talks, to be read after a change to the patterns or the answers.
#[test]
fn typical_lines_from_visitors_are_answered_in_whole_sentences() {
    for row in include_str!("strangers.txt").lines() {
        let (who, lines) = row.split_once('|').unwrap();
        let (world, slug) = who.split_once('/').unwrap();
        let lines: Vec<_> = lines.split('|').collect();
        for (line, said) in lines.iter().zip(talk(&bundled(world), slug, &lines)) {
            println!("{slug}: {line} => {said}");
            let holes = ["#", "((", "Guest", "SOMEBODY", "  "];
            assert!(!holes.iter().any(|hole| said.contains(hole)), "{said}");
        }
    }
}

#[test]
fn a_person_who_joins_in_is_told_the_topic() {
    for name in ["friends", "companions", "hogwarts", "chatlings"] {
        let world = bundled(name);
        let dialects = registry::build(&world, None).unwrap();
        let me = &world.cast[0];
        let mut prompt = Prompt::new(me.clone(), Purpose::Reply, Dice::new(7, Uuid::nil()));
        (prompt.chat, prompt.topic) = (Some(Box::default()), Some("the late ferry".to_owned()));
        for asked in [
            "Hi everyone! What are you talking about?",
            "what were you guys discussing",
            "What did I miss?",
        ] {
            prompt.memory = vec![line("Guest", asked, 0.0)];
            let said = block_on(dialects[&me.dialect].speak(&prompt)).unwrap().text;
            assert!(said.contains("late ferry"), "{name}, {asked}: {said}");
        }
    }
}
