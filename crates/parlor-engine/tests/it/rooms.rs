//! Whose turn it is in a room, and what a line can cost.

use crate::stage::{now, world_of};
use parlor_engine::Engine;
use parlor_engine::rooms::{GOSSIP_LINES_MAX, PersonLine, RoomRules, TurnText};
use parlor_model::talks::talk::{MemberStanding, RoomCharacter, Talk, TalkLine, TalkState};
use parlor_model::{ConversationId, MessageId, Slug, TalkKind};
use parlor_world::Character;
use proptest::prelude::*;
use serde_json::{Value, json};
use std::time::Duration;
use uuid::Uuid;

const CAST: [&str; 8] = [
    "Ross",
    "Rachel Green",
    "Professor Oak",
    "Professor Elm",
    "小明",
    "Ольга",
    "Gunther",
    "Janice",
];
/// The last two stay outside.
const SEATED: usize = 6;

pub(crate) struct Table {
    pub(crate) engine: Engine,
    pub(crate) room: Talk,
    said: u128,
}

impl Table {
    pub(crate) fn new(settings: &Value, people: &[&str], seed: u64) -> Self {
        Self::of(&CAST, settings, people, seed)
    }

    fn of(cast: &[&str], settings: &Value, people: &[&str], seed: u64) -> Self {
        let character = |(n, name): (usize, &&str)| Character {
            dialect: "d".into(),
            likes: if *name == "Ross" {
                vec!["dinosaurs".to_owned()]
            } else {
                Vec::new()
            },
            ..Character::new(Slug::new(format!("c{n}")).unwrap(), (*name).to_owned())
        };
        let world = world_of(
            cast.iter().enumerate().map(character).collect(),
            json!({ "rooms": settings }),
        );
        let engine = Engine::new(world.clone(), seed, Duration::ZERO).unwrap();
        let mut room = Talk {
            id: ConversationId(Uuid::nil()),
            kind: TalkKind::Room,
            chat_details: None,
            world: world.name.clone(),
            owner: Uuid::nil(),
            revision: 1,
            created_at: now(),
            updated_at: now(),
            state: TalkState::default(),
            members: Vec::new(),
        };
        let rules = engine.rooms().unwrap();
        for me in &world.cast[..SEATED] {
            let character = RoomCharacter {
                slug: me.slug.clone(),
                companion: None,
            };
            rules
                .seat_character(&mut room, character, &me.name)
                .unwrap();
        }
        for (account, name) in (0..).zip(people) {
            let seat = rules
                .seat_person(&mut room, Uuid::from_u128(account), Some(name))
                .unwrap();
            room.member_mut(seat).unwrap().hosts.push(Uuid::nil());
        }
        Self {
            engine,
            room,
            said: 0,
        }
    }

    pub(crate) fn seat(&self, name: &str) -> u32 {
        let [one] = self.called(name)[..] else {
            panic!("{name} fits {:?}", self.called(name))
        };
        self.room
            .members
            .iter()
            .find(|member| member.name == one)
            .unwrap()
            .seat
    }

    fn called(&self, text: &str) -> Vec<&str> {
        let found = self
            .engine
            .rooms()
            .unwrap()
            .members_called(&self.room, text);
        found.iter().map(|member| member.name.as_str()).collect()
    }

    pub(crate) fn say(&mut self, who: &str, text: &str, whisper: &[&str]) -> TalkLine {
        self.said += 1;
        let line = PersonLine {
            id: MessageId(Uuid::from_u128(self.said)),
            seat: self.seat(who),
            text: text.to_owned(),
            to: whisper.iter().map(|name| self.seat(name)).collect(),
            is_whisper: !whisper.is_empty(),
            host: Uuid::nil(),
            care: None,
        };
        self.engine
            .rooms()
            .unwrap()
            .say(&mut self.room, line, now())
    }

    /// Who would answer a line. Their turns are then dropped.
    fn answering(&mut self, text: &str) -> String {
        self.say("Ann", text, &[]);
        let speakers: Vec<_> = self
            .room
            .state
            .turns
            .drain(..)
            .map(|turn| turn.speaker)
            .collect();
        self.room.names_of(&speakers).join(" + ")
    }

    /// Takes all turns, each with these words.
    fn play(&mut self, text: &str) -> Vec<TalkLine> {
        let mut lines = Vec::new();
        while let Some(turn) = RoomRules::next_turn(&self.room).map(|turn| turn.id) {
            let rules = self.engine.rooms().unwrap();
            lines.push(
                rules
                    .settle(
                        &mut self.room,
                        turn,
                        TurnText {
                            text: text.to_owned(),
                            is_fallback: false,
                        },
                        now(),
                    )
                    .unwrap(),
            );
        }
        lines
    }
}

#[test]
fn an_answer_is_said_to_its_asker_unless_they_have_left_the_table() {
    let hears_answer = |is_owed: bool, standing| {
        let mut table = Table::new(&json!({ "lines_max": 1 }), &["Ann", "Bob"], 7);
        let line = table.say("Ann", "Ross, any news?", &[]);
        if is_owed {
            RoomRules::owe_answers(&mut table.room, &line);
        }
        let ann = table.room.member_mut(line.seat).unwrap();
        ann.hosts.clear();
        ann.standing = standing;
        let before = RoomRules::answers_to(&table.room, &line, Vec::new(), &[]);
        let later = table.play("None.");
        let mut after = RoomRules::answers_to(&table.room, &line, later, &[]);
        let answer = after.said.remove(0);
        assert_eq!(before.pending, [answer.id]);
        assert!(after.pending.is_empty());
        answer.audience.contains(&line.seat)
    };
    for is_owed in [true, false] {
        assert!(hears_answer(is_owed, MemberStanding::Seated));
        assert!(!hears_answer(is_owed, MemberStanding::Away));
    }
}

#[test]
fn an_addressed_character_answers_whatever_script_its_name_is_in() {
    let mut table = Table::new(&json!({}), &["Ann", "Bob"], 7);
    for (text, expected) in [
        ("Ross, what do you think of Rachel?", "Ross"),
        ("What do you think of Ross, Rachel?", "Rachel Green"),
        ("hey rachel what about ross", "Rachel Green"),
        ("Rachel and Ross: dinner?", "Rachel Green + Ross"),
        ("ask Ross about it @oak", "Professor Oak"),
        ("Thanks Professor Elm!", "Professor Elm"),
        ("Ross很奇怪吧，小明？", "小明"),
        ("ОЛЬГА, как дела у Ross?", "Ольга"),
        ("Bob, do you like dinosaurs, or Ross's jokes?", ""),
    ] {
        assert_eq!(table.answering(text), expected, "{text}");
    }
    let ross = table.seat("Ross");
    RoomRules::set_standing(&mut table.room, ross, MemberStanding::Away);
    assert_eq!(table.answering("Ross, are you there?"), "");
}

#[test]
fn among_several_names_the_one_that_is_addressed_answers() {
    let mut table = Table::new(&json!({}), &["Ann"], 7);
    for text in [
        "*I turn away from Oak and ask Ross for more bread*",
        "*I turn to Ross.* What did Oak take?",
        "*nods at Oak* Ross, sit down.",
        "I don't trust Oak. Can you keep an eye on him Ross?",
        "Oak is lying. What does Ross think?",
        "Don't answer, Oak. Ross, you go.",
        "Ross, you go. Not you, Oak.",
        "Ross, not Oak.",
        "Thanks, Oak. Ross, tell me more.",
        "You are wrong, Oak. Ross, what do you think?",
        "Oak is asleep, so Ross what now?",
        "Oak lügt. Was meint Ross dazu?",
    ] {
        assert_eq!(table.answering(text), "Ross", "{text}");
    }
    for text in [
        "Ross, who won? Oak, who lost?",
        "@ross go first. @oak go next.",
    ] {
        assert_eq!(table.answering(text), "Ross + Professor Oak", "{text}");
    }
}

#[test]
fn the_character_who_has_asked_a_person_something_gets_the_reply() {
    for (asker, question) in [
        ("Ann", "I found a comet. Would you like to see it?"),
        (
            "Ann",
            "\"Would you like to see it?\" *He holds the door open.*",
        ),
        ("Ann", "Tell me whether you want to see it."),
        ("Bob", "Ann, you are quiet. Would you like to see it?"),
    ] {
        for (reply, expected) in [
            ("Yes please!", "Professor Oak"),
            ("Only if it has dinosaurs.", "Professor Oak"),
            ("Yes, Ross has told me about it.", "Professor Oak"),
            ("Ross, shall we?", "Ross"),
        ] {
            let mut table = Table::new(&json!({}), &["Ann", "Bob"], 7);
            table.say(asker, "Oak, good evening.", &[]);
            assert_eq!(table.play(question).len(), 1, "the others wait");
            assert_eq!(table.answering(reply), expected, "{question} {reply}");
        }
    }
}

#[test]
fn whoever_last_spoke_with_a_person_goes_on_until_another_is_called() {
    for (line, expected) in [
        ("Why not?", "Professor Oak"),
        ("You are joking.", "Professor Oak"),
        ("Do you trust Ross?", "Professor Oak"),
        ("What do you think of Ross?", "Professor Oak"),
        ("Don't tell Ross.", "Professor Oak"),
        (
            "*I hold it up to the lamp.* \"This is forged.\"",
            "Professor Oak",
        ),
        ("It looks like a dinosaur.", "Professor Oak"),
        ("No. Is Ross always this loud?", "Professor Oak"),
        ("One Ross, back home.", "Professor Oak"),
        ("And you, Ross?", "Ross"),
        ("*I turn to Ross.* Well?", "Ross"),
        ("*I hand Ross the map.*", "Ross"),
        ("Well. *I sigh.* Fine. *I sit down beside Ross*", "Ross"),
        (
            "*I hand Ross the map.* Oak, is that right?",
            "Professor Oak",
        ),
        ("*I sit between Oak and Ross.*", "Professor Oak"),
        ("*I sigh.* I never trusted Ross.", "Professor Oak"),
        ("It was **Ross** who broke it.", "Professor Oak"),
    ] {
        let mut table = Table::new(&json!({ "lines_max": 1 }), &["Ann"], 7);
        table.say("Ann", "Oak, how is the engine?", &[]);
        table.play("We cannot fly.");
        assert_eq!(table.answering(line), expected, "{line}");
    }
}

#[test]
fn people_who_turn_to_each_other_leave_their_partners() {
    let mut table = Table::new(&json!({ "lines_max": 1 }), &["Ann", "Bob"], 7);
    table.say("Ann", "Oak, how is the engine?", &[]);
    table.play("We cannot fly.");
    table.say("Bob", "Ann, shall we walk?", &[]);
    assert!(table.say("Ann", "Yes, gladly.", &[]).to.is_empty());
}

#[test]
fn an_ordinary_word_does_not_address_a_character_with_the_same_name() {
    let cast = [
        "Will Turner",
        "Hope",
        "Mark",
        "Thistle",
        "Élodie",
        "Rachel Green",
    ];
    let mut table = Table::of(&cast, &json!({}), &["Ann"], 7);
    for (text, expected) in [
        ("What will you do Élodie?", "Élodie"),
        ("I hope you slept well Élodie", "Élodie"),
        ("i hope you will come elodie", "Élodie"),
        ("Will you come Élodie?", "Élodie"),
        ("Will Hope come?", "Hope"),
        ("I will, Hope.", "Hope"),
        ("I hope Hope is well.", "Hope"),
        ("Hope you slept well.", ""),
        ("Mark my words.", ""),
        ("I WILL NOT", ""),
        ("Will do!", ""),
        ("There is no hope.", ""),
        ("Is it green?", ""),
        ("Does thistle grow here?", ""),
        ("i sat on a thistle", ""),
        ("Will, do you hope so?", "Will Turner"),
        ("will what do you think", "Will Turner"),
        ("Ask will turner about it.", "Will Turner"),
        ("thank you hope", "Hope"),
        ("hope and mark: dinner?", "Hope + Mark"),
        ("ask @mark about it", "Mark"),
        ("What about thistle?", "Thistle"),
        ("is thistle coming", "Thistle"),
    ] {
        let to = table.say("Ann", text, &[]).to;
        assert_eq!(table.room.names_of(&to).join(" + "), expected, "{text}");
    }
}

#[test]
fn the_word_everyone_addresses_all_characters_at_the_table() {
    let mut table = Table::new(&json!({ "lines_max": 8 }), &["Ann"], 7);
    let oak = table.seat("Oak");
    RoomRules::set_standing(&mut table.room, oak, MemberStanding::Away);
    for (text, answers) in [
        ("Everyone, please introduce yourselves.", 5),
        ("everybody say hi", 5),
        ("Good morning everyone!", 5),
        ("What do you all think?", 5),
        ("Hi all, where is Ross?", 5),
        ("Hi Ross and everyone", 5),
        ("dinner is ready @everyone come", 5),
        ("Hola a todos", 5),
        ("大家好！", 5),
        ("Everyone knows that.", 1),
        ("That is all.", 1),
        ("Ross, how is everyone?", 1),
    ] {
        let answering = table.answering(text);
        assert_eq!(answering.split(" + ").count(), answers, "{text}");
    }
}

#[test]
fn those_whom_the_limit_left_out_answer_first_when_everyone_is_called_again() {
    let mut table = Table::new(&json!({ "lines_max": 3 }), &["Ann"], 7);
    let mut speakers = std::collections::BTreeSet::new();
    for _ in 0..2 {
        table.say("Ann", "Hello everyone.", &[]);
        let answers = table.play("Hello.");
        assert_eq!(answers.len(), 3);
        speakers.extend(answers.iter().map(|line| line.seat));
    }
    assert_eq!(speakers.len(), SEATED);
}

#[test]
fn an_unaddressed_line_is_answered_by_a_character_with_a_stake_or_by_nobody() {
    let mut silent = 0;
    for seed in 0..50 {
        let mut table = Table::new(&json!({}), &["Ann", "Bob"], seed);
        assert_eq!(table.answering("I saw a dinosaur today."), "Ross");
        assert_ne!(table.answering("Is it raining?"), "");
        silent += usize::from(table.answering("It rains.").is_empty());
        assert_ne!(
            Table::new(&json!({}), &["Ann"], seed).answering("It rains."),
            ""
        );
    }
    assert!((5..45).contains(&silent), "{silent} of 50");
}

#[test]
fn an_insulted_character_has_a_higher_stake() {
    let answers = |seed| {
        let mut table = Table::new(&json!({}), &["Ann", "Bob"], seed);
        (0..3).for_each(|_| drop(table.answering("Rachel, you are an idiot.")));
        table.answering("It rains.")
    };
    assert!((0..20).all(|seed| answers(seed) == "Rachel Green"));
}

#[test]
fn characters_go_on_until_a_person_is_asked_or_speaks() {
    let mut table = Table::new(&json!({}), &["Ann"], 7);
    table.say("Ann", "Oak, hello.", &[]);
    assert_eq!(table.play("Ross, Rachel: say something!").len(), 4);
    table.say("Ann", "Oak, hello.", &[]);
    assert_eq!(table.play("Do you like dinosaurs?").len(), 1);

    table.say("Ann", "Oak, hello.", &[]);
    let turn = table.room.state.turns[0].id;
    let words = TurnText {
        text: "Ross, your turn.".to_owned(),
        is_fallback: false,
    };
    table
        .engine
        .rooms()
        .unwrap()
        .settle(&mut table.room, turn, words, now())
        .unwrap();
    assert_eq!(table.answering("Elm, wait!"), "Professor Elm");
}

#[test]
fn somebody_sad_is_answered_and_neither_talked_over_nor_gossiped_about() {
    for seed in 0..20 {
        let mut table = Table::new(&json!({ "gossip": 1.0 }), &["Ann", "Bob"], seed);
        table.room.state.joined_in = true;
        table.say("Ann", "My mother died last week.", &[]);
        assert_eq!(table.play("Ross, Rachel: say something!").len(), 1);
    }
}

#[test]
fn an_answer_waits_for_its_asker_and_is_hidden_from_later_arrivals() {
    let mut table = Table::new(&json!({ "lines_max": 1 }), &["Ann", "Bob"], 7);
    let ann = table.seat("Ann");
    let bob = table.seat("Bob");
    RoomRules::set_standing(&mut table.room, bob, MemberStanding::Away);
    table.say("Ann", "Ross, hello.", &[]);
    RoomRules::set_standing(&mut table.room, ann, MemberStanding::Away);
    RoomRules::set_standing(&mut table.room, bob, MemberStanding::Seated);
    assert_eq!(table.play("Hello."), []);
    RoomRules::set_standing(&mut table.room, ann, MemberStanding::Seated);
    let heard = &table.play("Hello.")[0].audience;
    assert!(heard.contains(&ann) && !heard.contains(&bob));
}

#[test]
fn a_person_cannot_take_the_name_of_another_member_or_of_a_character() {
    let table = Table::new(&json!({}), &["Ann", "ann", "gunther"], 7);
    let names: Vec<_> = table.room.members[SEATED..]
        .iter()
        .map(|member| member.name.as_str())
        .collect();
    assert_eq!(names, ["Ann", "ann 2", "gunther 2"]);
}

#[test]
fn a_number_is_a_seat_whatever_people_call_themselves() {
    let table = Table::new(&json!({}), &["Ann", "2"], 7);
    assert_eq!(table.seat("2"), table.seat("Rachel Green"));
    assert_eq!(
        table.called("professor"),
        ["Professor Oak", "Professor Elm"]
    );
}

#[test]
fn in_a_stored_room_the_member_with_the_lookalike_name_gets_the_number() {
    let mut table = Table::new(&json!({}), &["Cy", "Bob Miller", "Dee"], 7);
    table.room.members[SEATED].name = "Вob  Miller".into();
    table.room.members[SEATED + 2].name = "Ross:".into();
    let names = |room: &Talk| {
        Vec::from_iter(
            room.members[SEATED..]
                .iter()
                .map(|one| one.name.to_string()),
        )
    };

    let shown = names(&RoomRules::for_prompts(&table.room));
    assert_eq!(shown, ["Вob Miller 2", "Bob Miller", "Ross 3"]);
    assert_eq!(table.called("Bob Miller").len(), 2);

    let rules = table.engine.rooms().unwrap();
    rules
        .seat_person(&mut table.room, Uuid::from_u128(1), Some("Bob Miller"))
        .unwrap();
    assert_eq!(names(&table.room), shown);
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(64))]

    #[test]
    fn no_line_costs_more_than_its_limit_and_no_whisper_gets_out(
        seed: u64,
        lines_max in 1..6_u32,
        text in "(Ross|Rachel|Oak|Elm|小明|dinosaurs|[,.?@ ]|\\PC){1,12}",
        whispers: bool,
    ) {
        let mut table = Table::new(&json!({ "lines_max": lines_max, "gossip": 1.0 }), &["Ann", "Bob"], seed);
        table.room.state.joined_in = true;
        let said = table.say("Ann", &text, if whispers { &["Ross", "Oak"] } else { &[] });
        let (gossip, at_table): (Vec<_>, Vec<_>) = table.play(&text).into_iter().partition(|line| line.passes_on.is_some());
        prop_assert!(at_table.len() <= lines_max as usize);
        prop_assert!(at_table.iter().flat_map(|line| &line.audience).all(|seat| said.audience.contains(seat)));
        let gossip_max = if whispers { 0 } else { GOSSIP_LINES_MAX };
        prop_assert!(gossip.len() <= gossip_max as usize);
        prop_assert!(gossip.iter().all(|line| !table.room.member(line.to[0]).unwrap().has_seat()));
    }
}

#[test]
fn characters_get_their_new_names_and_a_person_gives_way() {
    let mut table = Table::new(&json!({}), &["Ann"], 1);
    let mut cast = CAST;
    cast.swap(0, 1);
    (cast[2], cast[3]) = ("Hedda", "Ann");
    let renamed = Table::of(&cast, &json!({}), &[], 1);

    for _ in 0..2 {
        RoomRules::follow_cast(&mut table.room, renamed.engine.world());
        let names = Vec::from_iter(table.room.members.iter().map(|member| member.name.as_str()));
        assert_eq!(
            names,
            [
                "Rachel Green",
                "Ross",
                "Hedda",
                "Ann",
                "小明",
                "Ольга",
                "Ann 2"
            ]
        );
    }
    assert_eq!(table.seat("Hedda"), 3);
}

#[test]
fn a_character_is_away_from_the_table_while_its_world_does_not_have_it() {
    let mut table = Table::new(&json!({}), &["Ann"], 1);
    RoomRules::set_standing(&mut table.room, 2, MemberStanding::Away);
    let before = table.room.clone();
    let whole = table.engine.world();
    let remaining = whole.cast[2..].iter().map(|who| Character::clone(who));
    let smaller = world_of(remaining.collect(), json!({}));

    RoomRules::follow_cast(&mut table.room, &smaller);
    assert_eq!(
        Vec::from_iter(table.room.present().map(|member| member.seat)),
        [3, 4, 5, 6, 7]
    );
    RoomRules::follow_cast(&mut table.room, whole);
    assert_eq!(table.room, before);
}
