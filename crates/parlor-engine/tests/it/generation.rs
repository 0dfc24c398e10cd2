//! Whole turns: the outcome of a run for one person.

use chrono::{DateTime, TimeDelta, Utc};
use parlor_check::load;
use parlor_engine::companions::{About, Agenda, Generator, HouseholdTurn, Skip};
use parlor_engine::mechanics;
use parlor_model::conversations::topic::Topic;
use parlor_model::{AccountId, Activity, Companion, Dice, Household, Mood, Slug, SpeechAct, Tie};
use parlor_world::World;
use parlor_world::vocabulary::Vocabulary;
use std::collections::BTreeSet;
use uuid::Uuid;

const CAST: &str = r#"
[[characters]]
name = "Ada"
traits = { openness = 0.9, agreeableness = 0.9, neuroticism = 0.1 }
[[characters]]
name = "Bo"
traits = { openness = 0.1, agreeableness = 0.1, neuroticism = 0.9 }
[[characters]]
name = "Cy"
traits = { openness = 0.5, agreeableness = 0.5, neuroticism = 0.5 }
[[topics]]
text = "tea at four"
category = "art"
[[topics]]
text = "the first snow"
season = "winter"
"#;

fn world(mechanics: &str) -> World {
    let file = format!(
        "[world]\nname = \"den\"\naccess = \"session\"\n[mechanics.group]\n{mechanics}\n{CAST}"
    );
    let vocabulary = Vocabulary {
        mechanics: mechanics::vocabulary(),
        dialects: Vec::new(),
        ..Vocabulary::default()
    };
    load(&file, "den.toml", &vocabulary, &|_| {
        Err("no files".to_owned())
    })
    .unwrap()
}

fn now() -> DateTime<Utc> {
    DateTime::parse_from_rfc3339("2026-07-01T06:00:00Z")
        .unwrap()
        .to_utc()
}

fn companion(character: &str, number: u8, mood: Mood, unhappy_count: u32) -> Companion {
    Companion {
        id: Uuid::from_u128(u128::from(number) + 100),
        character: Slug::new(character).unwrap(),
        name: character.to_uppercase(),
        number,
        mood,
        unhappy_count,
        activity: Activity::Available,
        busy_until: None,
        team_slot: None,
        version: 0,
        added_at: now() - TimeDelta::days(30),
    }
}

fn household(companions: Vec<Companion>) -> Household {
    Household {
        owner: AccountId(Uuid::from_u128(1)),
        seen_at: None,
        companions,
        ties: Vec::new(),
        past_conversations: Vec::new(),
    }
}

fn adas_and_bos(mood: Mood, unhappy_count: u32) -> Household {
    let names = ["ada", "ada", "ada", "ada", "bo", "bo", "bo", "bo"];
    let companions = names
        .iter()
        .zip(0..)
        .map(|(name, number)| companion(name, number, mood, unhappy_count));
    household(companions.collect())
}

struct Setting {
    generator: Generator,
    agenda: Agenda,
}

impl Setting {
    fn new(mechanics: &str) -> Self {
        let world = world(mechanics);
        let generator = Generator::new(&world).unwrap().unwrap();
        let agenda = Agenda::new(&generator, &world.topics, now().date_naive());
        Self { generator, agenda }
    }

    fn turn(&self, household: &Household, event: u128) -> HouseholdTurn {
        let dice = Dice::new(7, Uuid::from_u128(event));
        self.generator.turn(&self.agenda, household, dice, now())
    }
}

#[test]
fn a_world_without_groups_has_no_companions() {
    let mut world = world("");
    world.mechanics.clear();
    assert!(Generator::new(&world).unwrap().is_none());
}

#[test]
fn the_same_dice_give_the_same_turn() {
    let setting = Setting::new("[mechanics.friendship]\n[mechanics.runaway]\n[mechanics.nuance]");
    let household = adas_and_bos(Mood::Neutral, 0);
    for event in 0..50 {
        assert_eq!(
            setting.turn(&household, event),
            setting.turn(&household, event)
        );
    }
    assert_ne!(setting.turn(&household, 1), setting.turn(&household, 2));
}

#[test]
fn similar_companions_agree_and_opposite_ones_quarrel() {
    let setting = Setting::new("");
    let household = adas_and_bos(Mood::Neutral, 0);
    let mut conflicts = 0;
    let mut good = 0;
    for event in 0..2_000 {
        let turn = setting.turn(&household, event);
        let conversation = turn.conversation.unwrap();
        let is_ada = |place: usize| place < 4;
        let adas = conversation
            .participants
            .iter()
            .filter(|p| is_ada(p.companion))
            .count();
        let smaller = adas.min(conversation.participants.len() - adas);
        // Less than three in ten is no conflict yet.
        assert_eq!(
            conversation.has_conflict,
            smaller * 10 >= conversation.participants.len() * 3
        );
        if conversation.has_conflict {
            conflicts += 1;
            assert!(
                conversation
                    .participants
                    .iter()
                    .any(|p| p.after == Mood::Unhappy)
            );
        } else {
            good += 1;
            assert!(
                conversation
                    .participants
                    .iter()
                    .all(|p| p.after == Mood::Happy)
            );
        }
        let changed = turn
            .changes
            .iter()
            .filter(|c| c.mood != Mood::Neutral)
            .count();
        let moved = conversation
            .participants
            .iter()
            .filter(|p| p.after != p.before)
            .count();
        assert_eq!(changed, moved);
    }
    assert!(conflicts > 200 && good > 200, "{conflicts} {good}");
}

#[test]
fn conflicts_add_strikes_until_companions_run_away() {
    let setting = Setting::new("[mechanics.runaway]\nchance = 1.0\nstrikes = 3");
    let household = adas_and_bos(Mood::Unhappy, 2);
    let mut gone = 0;
    for event in 0..500 {
        let turn = setting.turn(&household, event);
        let conversation = turn.conversation.unwrap();
        if conversation.has_conflict {
            let mut took_part: Vec<_> = conversation
                .participants
                .iter()
                .map(|p| p.companion)
                .collect();
            took_part.sort_unstable();
            assert_eq!(turn.runaways, took_part, "all of them have a third strike");
            assert!(turn.changes.is_empty(), "who is gone is not changed");
            gone += 1;
        } else {
            assert!(turn.runaways.is_empty());
            assert!(
                turn.changes
                    .iter()
                    .all(|c| (c.mood, c.unhappy_count) == (Mood::Neutral, 2))
            );
        }
    }
    assert!(gone > 50);
}

#[test]
fn nobody_runs_away_within_a_day_of_moving_in() {
    let setting = Setting::new("[mechanics.runaway]\nchance = 1.0");
    // A run may have begun before they moved in.
    for (minutes, may_leave) in [(-1, false), (0, false), (1_439, false), (1_440, true)] {
        let mut household = adas_and_bos(Mood::Unhappy, 3);
        for companion in &mut household.companions {
            companion.added_at = now() - TimeDelta::minutes(minutes);
        }
        for event in 0..50 {
            let runaways = setting.turn(&household, event).runaways;
            assert_eq!(!runaways.is_empty(), may_leave, "{minutes}");
        }
    }
}

#[test]
fn the_first_of_the_latest_arrivals_opens_its_first_conversation() {
    let setting = Setting::new("");
    // One companion was left when the owner chose again.
    let mut household = adas_and_bos(Mood::Neutral, 0);
    household.companions[0].added_at -= TimeDelta::days(1);
    let openers = |household: &Household| -> BTreeSet<usize> {
        let turns = (0..200).map(|event| setting.turn(household, event));
        turns
            .map(|turn| turn.conversation.unwrap().participants[0].companion)
            .collect()
    };
    assert_eq!(openers(&household), [1].into());

    household.past_conversations = setting.turn(&household, 0).past_conversations.unwrap();
    assert_eq!(openers(&household).len(), 8);
}

#[test]
fn lines_react_to_what_was_said() {
    let setting = Setting::new("");
    let household = adas_and_bos(Mood::Neutral, 0);
    for event in 0..500 {
        let conversation = setting.turn(&household, event).conversation.unwrap();
        let side = |at: usize| conversation.participants[at].side;
        assert_eq!(conversation.cues.first().unwrap().act, SpeechAct::Opening);
        assert_eq!(conversation.cues.last().unwrap().act, SpeechAct::Closing);
        for two in conversation.cues.windows(2) {
            let before = two[0];
            let cue = two[1];
            assert_ne!(before.speaker, cue.speaker);
            assert_ne!((before.act, cue.act), (SpeechAct::Agree, SpeechAct::Agree));
            if cue.act != SpeechAct::Question {
                assert_eq!(cue.to, before.speaker);
            }
            let fits = match cue.act {
                SpeechAct::Agree => side(cue.speaker) == side(cue.to),
                SpeechAct::Disagree => side(cue.speaker).opposes(side(cue.to)),
                _ => true,
            };
            assert!(fits, "{before:?} {cue:?}");
            if before.act == SpeechAct::Question {
                assert!(
                    matches!(cue.act, SpeechAct::Answer | SpeechAct::Closing)
                        && before.to == cue.speaker
                );
            }
        }
    }
}

#[test]
fn a_seasonal_topic_comes_up_only_in_its_season() {
    let household = adas_and_bos(Mood::Neutral, 0);
    let topics = |mechanics: &str, day: &str| {
        let world = world(mechanics);
        let generator = Generator::new(&world).unwrap().unwrap();
        let agenda = Agenda::new(&generator, &world.topics, day.parse().unwrap());
        let drawn = (0..1_000).map(|event| {
            let dice = Dice::new(7, Uuid::from_u128(event));
            generator
                .turn(&agenda, &household, dice, now())
                .conversation
                .unwrap()
                .topic
        });
        drawn.filter(|topic| topic == "the first snow").count()
    };
    assert_eq!(topics("[mechanics.seasons]", "2026-07-01"), 0);
    // Three times as likely as the other: 750 of 1000, standard deviation 14.
    assert!((690..810).contains(&topics("[mechanics.seasons]", "2026-12-24")));
    assert!((430..570).contains(&topics("", "2026-07-01")));
}

#[test]
fn companions_miss_an_absent_owner() {
    let setting = Setting::new("[mechanics.absence]\nchance = 1.0\ntopics = [\"the empty chair\"]");
    let mut household = adas_and_bos(Mood::Neutral, 0);
    household.seen_at = Some(now() - TimeDelta::days(3));
    let conversation = setting.turn(&household, 1).conversation.unwrap();
    assert_eq!(
        (conversation.about, conversation.topic.as_str()),
        (About::Absence, "the empty chair")
    );
    assert_eq!(conversation.cues[0].act, SpeechAct::Missing);
    household.seen_at = Some(now() - TimeDelta::days(2));
    assert_eq!(
        setting.turn(&household, 1).conversation.unwrap().about,
        About::Topic
    );
}

#[test]
fn a_meditating_companion_recovers_and_does_not_take_part() {
    let setting = Setting::new("[mechanics.meditation]\n[mechanics.runaway]\nchance = 1.0");
    let mut household = adas_and_bos(Mood::Neutral, 0);
    household.companions[4] = companion("bo", 4, Mood::Unhappy, 5);
    household.companions[4].activity = Activity::Meditating;
    household.companions[4].busy_until = Some(now());
    for event in 0..200 {
        let turn = setting.turn(&household, event);
        let conversation = turn.conversation.unwrap();
        assert!(conversation.participants.iter().all(|p| p.companion != 4));
        assert!(turn.runaways.is_empty());
        let mended = turn.changes.iter().find(|c| c.companion == 4).unwrap();
        assert_eq!((mended.mood, mended.unhappy_count), (Mood::Neutral, 4));
        assert_eq!(
            (mended.activity, mended.busy_until),
            (Activity::Available, None)
        );
    }
}

#[test]
fn a_turn_is_skipped_without_two_free_companions_or_without_topics() {
    let setting = Setting::new("[mechanics.meditation]");
    let one = household(vec![companion("ada", 0, Mood::Neutral, 0)]);
    assert_eq!(
        setting.turn(&one, 1).conversation,
        Err(Skip::TooFewCompanions)
    );
    let mut two = adas_and_bos(Mood::Neutral, 0);
    two.companions.truncate(2);
    two.companions[0].activity = Activity::Meditating;
    assert_eq!(setting.turn(&two, 1).conversation, Err(Skip::Meditating));
    let world = world("");
    let generator = Generator::new(&world).unwrap().unwrap();
    let agenda = Agenda::new(&generator, &[], now().date_naive());
    let dice = Dice::new(7, Uuid::nil());
    let turn = generator.turn(&agenda, &adas_and_bos(Mood::Neutral, 0), dice, now());
    assert_eq!(turn.conversation, Err(Skip::NoTopics));
}

#[test]
fn bonds_follow_conversations_and_are_mentioned() {
    let setting = Setting::new("[mechanics.friendship]\nmention = 1.0\npull = 0.0");
    let mut household = adas_and_bos(Mood::Neutral, 0);
    let turn = setting.turn(&household, 3);
    let conversation = turn.conversation.unwrap();
    let ties = turn.ties.unwrap();
    let pairs = conversation.participants.len() * (conversation.participants.len() - 1) / 2;
    assert_eq!(ties.len(), pairs);
    for tie in &ties {
        let alike = (tie.a < 4) == (tie.b < 4);
        assert_eq!(tie.affinity, if alike { 6 } else { -9 });
    }
    household.ties = (0..8_u8)
        .flat_map(|a| {
            (a + 1..8).map(move |b| Tie {
                a,
                b,
                affinity: if b < 4 || a >= 4 { 60 } else { -60 },
            })
        })
        .collect();
    let acts: Vec<SpeechAct> = (0..200)
        .flat_map(|event| setting.turn(&household, event).conversation.unwrap().cues)
        .map(|cue| cue.act)
        .collect();
    assert!(acts.contains(&SpeechAct::Friend) && acts.contains(&SpeechAct::Rival));
}

#[test]
fn companions_mention_an_earlier_conversation_only_if_it_happened() {
    let setting = Setting::new("[mechanics.friendship]");
    let mut household = adas_and_bos(Mood::Neutral, 0);
    let mut true_claims = 0;
    let mut turns = 0;
    for event in 0..400 {
        let at = now() + TimeDelta::hours(12 * i64::try_from(event).unwrap());
        let dice = Dice::new(7, Uuid::from_u128(event));
        let turn = setting
            .generator
            .turn(&setting.agenda, &household, dice, at);
        let conversation = turn.conversation.unwrap();
        let number =
            |place: usize| household.companions[conversation.participants[place].companion].number;
        let is_true = |one: usize, other: usize| {
            household.talked_about(&conversation.topic, number(one), number(other), at)
        };
        let claims = conversation
            .cues
            .iter()
            .filter(|cue| cue.act == SpeechAct::Again);
        let claims: Vec<_> = claims.map(|cue| is_true(cue.speaker, cue.to)).collect();
        assert!(claims.len() <= 1 && claims.iter().all(|claim| *claim));
        true_claims += claims.len();
        turns += usize::from(is_true(0, 1));
        household.past_conversations = turn.past_conversations.unwrap();
    }
    assert!(
        true_claims * 2 > turns && turns > 50,
        "{true_claims} in {turns}"
    );
    let forgetful = Setting::new("");
    let turn = forgetful.turn(&household, 1);
    let cues = turn.conversation.unwrap().cues;
    assert!(cues.iter().all(|cue| cue.act != SpeechAct::Again));
}

#[test]
fn a_team_has_fewer_conflicts() {
    let mut household = adas_and_bos(Mood::Neutral, 0);
    let conflicts = |setting: &Setting, household: &Household| {
        let conversations =
            (0..1_000).map(|event| setting.turn(household, event).conversation.unwrap());
        conversations
            .filter(|conversation| conversation.has_conflict)
            .count()
    };
    let setting = Setting::new("[mechanics.synergy]\npull = 1.0");
    let before = conflicts(&setting, &household);
    for (companion, slot) in household.companions.iter_mut().zip(1..) {
        companion.team_slot = Some(slot);
    }
    assert_eq!(conflicts(&setting, &household), 0);
    assert!(before > 300);

    for companion in &mut household.companions[2..] {
        companion.team_slot = None;
    }
    assert!(conflicts(&setting, &household) > 100);
}

#[test]
fn a_team_talks_alone_only_when_the_drawn_number_of_speakers_fits_it() {
    let mut household = adas_and_bos(Mood::Neutral, 0);
    for (companion, slot) in household.companions.iter_mut().zip(1..=3) {
        companion.team_slot = Some(slot);
    }
    let without_team = Setting::new("");
    let together = Setting::new("[mechanics.synergy]\ntogether = 1.0");

    let mut sizes = BTreeSet::new();
    for event in 0..200 {
        let drawn = without_team.turn(&household, event).conversation.unwrap();
        let held = together.turn(&household, event).conversation.unwrap();
        let size = held.participants.len();
        assert_eq!(size, drawn.participants.len());
        let is_team_alone = held.participants.iter().all(|one| one.companion < 3);
        assert_eq!(is_team_alone, size <= 3);
        sizes.insert(size);
    }
    assert_eq!(sizes, BTreeSet::from([2, 3, 4, 5]));
}

#[test]
fn a_world_with_companions_must_require_signing_in() {
    let file = format!("[world]\nname = \"den\"\n[mechanics.group]\n{CAST}");
    let vocabulary = Vocabulary {
        mechanics: mechanics::vocabulary(),
        dialects: Vec::new(),
        ..Vocabulary::default()
    };
    let none = |_: &str| Err("no files".to_owned());
    let problems = load(&file, "den.toml", &vocabulary, &none).unwrap_err();
    let said = problems.to_string();
    assert!(said.contains("den.toml:3:"), "{said}");
    assert!(
        said.contains("[mechanics.group]") && said.contains("access = \"session\""),
        "{said}"
    );
}

#[test]
fn tastes_choose_topics() {
    let cast = CAST.replace("name = \"Cy\"", "name = \"Cy\"\nlikes = [\"tea\"]");
    let file = format!(
        "[world]\nname = \"den\"\naccess = \"session\"\n[mechanics.group]\n[mechanics.tastes]\n{cast}"
    );
    let vocabulary = Vocabulary {
        mechanics: mechanics::vocabulary(),
        dialects: Vec::new(),
        ..Vocabulary::default()
    };
    let world = load(&file, "den.toml", &vocabulary, &|_| {
        Err("no files".to_owned())
    })
    .unwrap();
    let generator = Generator::new(&world).unwrap().unwrap();
    let topics = [topic("mud", "mud"), topic("tea", "tea")];
    let agenda = Agenda::new(&generator, &topics, now().date_naive());
    let teas = |name: &str| {
        let two = household(vec![
            companion(name, 0, Mood::Neutral, 0),
            companion(name, 1, Mood::Neutral, 0),
        ]);
        let drawn = (0..1_000).map(|event| {
            let dice = Dice::new(7, Uuid::from_u128(event));
            generator
                .turn(&agenda, &two, dice, now())
                .conversation
                .unwrap()
                .topic
        });
        drawn.filter(|topic| topic == "tea").count()
    };
    assert!((430..570).contains(&teas("ada")));
    // If two like it: 1.5 * 1.5 times as likely, 692 of 1000, standard deviation 15.
    assert!((630..755).contains(&teas("cy")));
}

fn topic(text: &str, category: &str) -> Topic {
    Topic {
        text: text.to_owned(),
        category: Some(category.to_owned()),
        sentiment: 0.0,
        season: None,
        until: None,
    }
}
