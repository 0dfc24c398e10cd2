//! What the bundled Chatlings say: whole sentences, in their own voices, and seldom the same twice.

use chrono::{DateTime, TimeDelta, Utc};
use parlor_dialect::registry;
use parlor_dialect::template::{Phrasebook, Templates};
use parlor_engine::companions::{CompanionRules, newcomers};
use parlor_model::{AccountId, Clock, Dice, ManualClock, Mood, SpeechAct};
use parlor_ports::companions::{CompanionRunStore, NewCompanionRun};
use parlor_ports::store::StoreAdmin;
use parlor_sandbox::Scenario;
use parlor_services::dialect::{PhraseRequest, Phrasing};
use parlor_store_sqlite::{SqliteOptions, SqliteStore};
use parlor_workers::companions::Producer;
use parlor_world::World;
use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::sync::Arc;
use uuid::Uuid;

const LINES: &str = include_str!("../../../../worlds/chatlings.lines.json");
const POOL: &str = include_str!("../../../../worlds/chatlings.topics");

const WORDS_BEFORE_NOUNS: [&str; 7] = ["a", "an", "the", "my", "your", "our", "their"];
/// Words that would have to agree in number with a topic before them.
const FINITE_VERBS: [&str; 12] = [
    "is", "isn't", "are", "aren't", "was", "were", "has", "have", "does", "do", "makes", "feels",
];
const SINGULAR_PRONOUNS: [&str; 4] = ["it", "it's", "its", "itself"];
const CLAUSE_OPENERS: [&str; 6] = ["who", "what", "whether", "why", "how", "where"];
/// Not every Chatling has these.
const BODY_WORDS: [&str; 12] = [
    "hat", "hand", "hands", "paw", "paws", "fur", "tail", "ear", "ears", "foot", "cheeks", "wings",
];

fn chatlings() -> Arc<World> {
    Scenario::bundled("chatlings").unwrap().world().unwrap()
}

/// Each template with the name of its table. The file has one line of text on each of its lines.
fn templates() -> Vec<(&'static str, String)> {
    let mut table = "";
    let mut templates = Vec::new();
    for line in LINES.lines() {
        if line.starts_with(" \"") {
            table = line.split('"').nth(1).unwrap();
        } else if let Some(text) = line.trim().trim_end_matches(',').strip_suffix('"') {
            templates.push((table, text[1..].replace("\\\"", "\"")));
        }
    }
    assert!(templates.len() > 1_000);
    templates
}

/// The topics of the world, its pool, its owner's absence and its rare events.
fn topics(world: &World) -> Vec<String> {
    let rules = CompanionRules::of(world).unwrap().unwrap();
    let pool: toml::Table = toml::from_str(POOL).unwrap();
    let pooled = pool["topics"].as_array().unwrap().iter();

    let mut topics: Vec<String> = world
        .topics
        .iter()
        .map(|topic| topic.text.clone())
        .collect();
    topics.extend(pooled.map(|topic| topic["text"].as_str().unwrap().to_owned()));
    topics.extend(rules.absence.unwrap().topics);
    topics.extend(rules.rare_events.unwrap().topics);
    topics
}

fn words(text: &str) -> Vec<String> {
    let words = text.split(|c: char| !c.is_alphanumeric() && c != '\'');
    words
        .filter(|word| !word.is_empty())
        .map(str::to_lowercase)
        .collect()
}

fn phrase(topic: &str) -> PhraseRequest<'_> {
    PhraseRequest {
        act: SpeechAct::Opening,
        tone: Mood::Happy,
        mood: Mood::Happy,
        character: "pip",
        topic,
        speaker_name: "Pip",
        other: "Tock",
        like: None,
    }
}

#[test]
fn every_template_makes_a_whole_sentence_with_every_topic() {
    let world = chatlings();
    assert_eq!(registry::template_warnings(&world), [""; 0]);
    let mut topics = topics(&world);
    for topic in &topics {
        let is_noun_phrase =
            !CLAUSE_OPENERS.contains(&words(topic)[0].as_str()) && !topic.contains(',');
        assert!(
            is_noun_phrase && topic.starts_with(char::is_lowercase),
            "{topic}"
        );
    }
    topics.push("The council opens a bridge.".to_owned());

    let mut roll = Dice::new(1, Uuid::nil()).roll("test");
    for (_, template) in templates()
        .iter()
        .filter(|(_, text)| text.contains("[topic]"))
    {
        let has_pronoun = words(template)
            .iter()
            .any(|word| SINGULAR_PRONOUNS.contains(&word.as_str()));
        assert!(!has_pronoun, "a topic may be plural: {template}");
        let (before, after) = template.split_once("[topic]").unwrap();
        let next = after
            .strip_prefix(' ')
            .and_then(|rest| words(rest).into_iter().next());
        assert!(
            next.is_none_or(|word| !FINITE_VERBS.contains(&word.as_str())),
            "{template}"
        );
        let last = before.split_whitespace().next_back().unwrap_or(".");
        assert!(
            !WORDS_BEFORE_NOUNS.contains(&last.to_lowercase().as_str()),
            "{template}"
        );

        assert!(
            !["is", "was", "there's"].contains(&last),
            "a topic may be plural: {template}"
        );

        let file = format!("opening = {}", toml::Value::from(template.as_str()));
        let book = Phrasebook::new(&Templates::parse(&file).unwrap());
        let start = before.replace("[other]", "Tock").len();
        for topic in &topics {
            let (_, line) = book.say(&phrase(topic), &[], &mut roll);
            let filled = &line[start..];
            assert!(!line.contains('[') && !line.contains(".."), "{line}");
            if topic.ends_with('.') {
                assert!(filled.starts_with("“The council opens a bridge”"), "{line}");
            } else {
                let is_capital = filled.starts_with(char::is_uppercase);
                assert_eq!(is_capital, last.ends_with(['.', '!', '?']), "{line}");
                assert!(filled[1..].starts_with(&topic[1..]), "{line}");
            }
        }
    }
}

#[test]
fn shared_lines_fit_every_body_and_no_line_has_a_category_as_a_noun() {
    for (table, template) in templates() {
        let has_body = words(&template)
            .iter()
            .any(|word| BODY_WORDS.contains(&word.as_str()));
        assert!(table.contains('@') || !has_body, "{template}");
        assert!(!template.contains("[like]"), "{template}");
    }
}

#[test]
fn a_check_warns_of_words_before_a_topic_and_of_unknown_speakers() {
    let text = r#"
        agree = ["Leave me out of your [topic].", "A smaller [topic]?", "Not a word against [topic]."]
        "agree@pipp" = ["Yes!"]
    "#;
    let warnings = Templates::parse(text).unwrap().warnings(&chatlings());
    assert_eq!(warnings.len(), 3, "{warnings:?}");
    for part in ["'pipp'", "of your a café", "A smaller a café"] {
        assert!(
            warnings.iter().any(|one| one.contains(part)),
            "{warnings:?}"
        );
    }
}

/// One person's first week.
#[derive(Default)]
struct FirstWeek {
    /// The character and template of each line, by conversation.
    conversations: Vec<Vec<(String, u16)>>,
    runaways_on_first_day: usize,
}

/// Signs people up, who choose each character in turn. Their companions talk at once, a few seconds later, and then
/// twice a day.
async fn first_weeks(world: &Arc<World>, people: usize) -> Vec<FirstWeek> {
    let begun: DateTime<Utc> = DateTime::from_timestamp(1_790_000_000, 0).unwrap();
    let clock: Arc<dyn Clock> = Arc::new(ManualClock::new(begun));
    let store = SqliteStore::open(SqliteOptions::memory(), clock)
        .await
        .unwrap();
    store.migrate().await.unwrap();
    let producer = Producer::new(world.clone(), &registry::phrasing(world).unwrap()).unwrap();

    let owners = (1..).map(|number| AccountId(Uuid::from_u128(number)));
    let choices = owners.zip(world.cast.iter().cycle()).take(people);
    let homes: Vec<_> = choices
        .map(|(owner, chosen)| {
            let rules = producer.generator().rules();
            (
                owner,
                newcomers::first_companions(chosen, world, rules, Dice::new(7, owner.0)),
            )
        })
        .collect();
    store
        .seed_households(&world.name, &homes, begun)
        .await
        .unwrap();

    let mut weeks: BTreeMap<Uuid, FirstWeek> = BTreeMap::new();
    for seconds in [0, 5].into_iter().chain((1..13).map(|run| run * 43_200)) {
        let at = begun + TimeDelta::seconds(seconds);
        let run = store
            .begin_run(&NewCompanionRun::of(&world.name, world.run_batch(), 7, at))
            .await
            .unwrap();
        let batches = store
            .claim_batches(&run, at, at + TimeDelta::hours(1), 8)
            .await
            .unwrap();
        let agenda = producer.agenda(&[], at);
        let results: Vec<_> = batches
            .iter()
            .map(|batch| producer.decide(&run, &agenda, batch, &HashSet::new()))
            .collect();

        for home in results.iter().flat_map(|batch| &batch.households) {
            let week = weeks.entry(home.owner.0).or_default();
            if seconds < 86_400 {
                week.runaways_on_first_day += home.runaways.len();
            }
            let Some(conversation) = &home.conversation else {
                continue;
            };
            let speakers = conversation.lines.iter().map(|line| {
                conversation.participants[line.speaker]
                    .character
                    .to_string()
            });
            let latest = home.past_conversations.iter().flatten().last().unwrap();
            week.conversations.push(
                speakers
                    .zip(latest.used_templates.iter().copied())
                    .collect(),
            );
        }
        store.commit_batches(&run, results).await.unwrap();
        store.finish_run(run.id, at).await.unwrap();
    }
    weeks.into_values().collect()
}

#[tokio::test]
async fn a_first_week_begins_safely_and_is_spoken_in_own_voices_without_repeats() {
    let world = chatlings();
    let templates = templates();
    let weeks = first_weeks(&world, 120).await;

    let mut count = 0;
    let mut own = 0;
    let mut repeats = 0;
    let mut heard = BTreeSet::new();
    for (week, chosen) in weeks.iter().zip(world.cast.iter().cycle()) {
        assert_eq!(week.conversations[0][0].0, chosen.slug.as_str());
        assert_eq!(week.runaways_on_first_day, 0);

        let mut said = BTreeSet::new();
        for lines in &week.conversations {
            let distinct: BTreeSet<u16> = lines.iter().map(|(_, number)| *number).collect();
            assert_eq!(distinct.len(), lines.len(), "{lines:?}");
            for (speaker, number) in lines {
                let (table, template) = &templates[usize::from(*number)];
                assert!(
                    !table.contains('@') || table.contains(speaker),
                    "{speaker}: {template}"
                );
                count += 1;
                own += usize::from(table.contains('@'));
                repeats += usize::from(!said.insert(*number));
                heard.insert(template.as_str());
            }
        }
    }
    assert!(
        own * 10 > count * 9 && repeats * 100 < count,
        "{own} own and {repeats} repeats in {count}"
    );

    for required in [
        "I totally agree with [topic]!",
        "This is exactly what I've been thinking!",
        "You get it! This is so true!",
        "I don't know about that...",
        "That's a terrible take, honestly",
        "Why would anyone think that?",
        "I can see both sides of this",
        "Interesting perspective",
        "Not sure how I feel about this",
    ] {
        // One speaker has the line as it is, and another adds to it.
        let mut texts = templates.iter().map(|(_, text)| text);
        assert!(texts.any(|text| text == required), "{required}");
        assert!(
            heard.iter().any(|text| text.starts_with(required)),
            "{required}"
        );
    }
}
