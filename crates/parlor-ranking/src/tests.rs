use super::*;
use chrono::{DateTime, TimeDelta};
use parlor_crisis::CrisisHelp;
use parlor_model::conversations::conversation::SpeakerRole::{self, Ai, User};
use parlor_model::talks::talk::TalkLine;
use parlor_model::{ConversationId, LineChanges, MessageId, SessionLine};
use uuid::Uuid;

struct Everything;

impl RecallScope for Everything {
    fn may_recall(&self, _: FoundLine<'_>) -> bool {
        true
    }
}

fn talk(number: u128) -> ConversationId {
    ConversationId(Uuid::from_u128(number))
}

fn line(order: u32, role: SpeakerRole, text: &str) -> TalkLine {
    let line = SessionLine {
        id: MessageId(Uuid::from_u128(u128::from(order) << 64)),
        order,
        role,
        text: text.to_owned(),
        fallback: false,
        at: DateTime::UNIX_EPOCH + TimeDelta::minutes(order.into()),
        changes: LineChanges::default(),
        care: None,
    };
    TalkLine::of_chat(line, Uuid::nil())
}

/// Builds an index from lines that are each given with the number of their chat.
fn index_of(said: &[(u128, SpeakerRole, &str)]) -> LineIndex {
    let mut index = LineIndex::default();
    for (order, (number, role, text)) in (1..).zip(said) {
        index.add_talk(talk(*number), &[]);
        index.append(
            &CrisisHelp::default(),
            [(talk(*number), line(order, *role, text))],
        );
    }
    index
}

/// Builds an index in which the person says these lines, each followed by small talk.
fn told(lines: &[&str]) -> LineIndex {
    let small_talk: Vec<_> = (0..lines.len() * 8)
        .map(|n| format!("Nice weather, day {n}."))
        .collect();
    let each = lines.iter().zip(small_talk.chunks(8));
    let texts =
        each.flat_map(|(line, more)| [*line].into_iter().chain(more.iter().map(String::as_str)));
    index_of(&texts.map(|text| (1, User, text)).collect::<Vec<_>>())
}

fn recalled(index: &LineIndex, cue: &RecallCue) -> Vec<String> {
    let indexes = [index];
    let past = Past::new(&indexes, &Everything);
    let found = past.with_later_lines(past.relevant(cue));
    found.map(|found| past.quote(found, cue)).collect()
}

fn asked(index: &LineIndex, question: &str) -> Vec<String> {
    recalled(index, &RecallCue::new(question, &["Tony".into()]))
}

fn all(index: &LineIndex) -> Vec<String> {
    let indexes = [index];
    let past = Past::new(&indexes, &Everything);
    let mut texts: Vec<_> = past
        .latest()
        .map(|found| found.indexed.line.text.clone())
        .collect();
    texts.reverse();
    texts
}

#[test]
fn a_line_is_recalled_by_any_form_of_its_words_in_any_script() {
    let pairs = [
        ("I am allergic to peanuts.", "Which allergy do I have?"),
        ("I went running.", "Do I run?"),
        ("Мою собаку зовут Шарик.", "Какая у меня собака?"),
        ("我的妹妹住在成都。", "你记得我妹妹吗？"),
        (
            "Meine Schwester wohnt in Graz.",
            "Wo wohnen meine Schwestern?",
        ),
        ("Two cats sleep here.", "And the cat?"),
        ("Room 4711 is mine.", "What about 4711?"),
    ];

    let index = told(&pairs.map(|(told, _)| told));
    for (told, question) in pairs {
        assert_eq!(asked(&index, question)[0], told);
    }
    assert_eq!(asked(&told(&["Hello, Tony!"]), "Tony, hello."), [""; 0]);
}

#[test]
fn ten_lines_on_a_favourite_subject_all_come_first() {
    let lines: Vec<_> = (0..10)
        .map(|n| format!("Violin lesson {n} went well."))
        .collect();
    let index = told(&lines.iter().map(String::as_str).collect::<Vec<_>>());
    let found = asked(&index, "How is the violin going?");
    assert!(
        found[..10].iter().all(|line| line.contains("Violin")),
        "{found:?}"
    );
}

#[test]
fn an_answer_is_recalled_by_the_words_of_its_question() {
    let said = [
        (1, User, "What is your favourite colour?"),
        (1, Ai, "Vermilion."),
        (2, User, "Rain."),
    ];
    assert_eq!(
        asked(&index_of(&said), "Which colour was it?"),
        [said[0].2, said[1].2]
    );
}

#[test]
fn only_the_matching_part_of_a_long_post_is_quoted() {
    let filler = "The road goes on through mud and reeds. ".repeat(200);
    let index = told(&[&format!("{filler}The password is marzipan. {filler}")]);
    let quote = &asked(&index, "What is the password?")[0];
    assert!(
        quote.contains("marzipan") && quote.starts_with('…') && quote.len() < 700,
        "{quote}"
    );
    assert!(quote.ends_with('…'), "{quote}");
}

#[test]
fn an_update_is_recalled_although_a_later_line_also_sounds_like_one() {
    for update in ["We moved to Glasgow.", "Home is Glasgow these days."] {
        let index = told(&[
            "I live in Bristol.",
            update,
            "The choir sang so well that everybody was moved.",
        ]);
        let found = asked(&index, "Where do I live?");
        let mut before_the_fact = found.iter().take_while(|line| !line.contains("Bristol"));
        assert!(before_the_fact.any(|line| line == update), "{found:?}");
    }
}

#[test]
fn an_outdated_fact_is_listed_after_the_line_that_updates_it() {
    for (earlier, later, question) in [
        (
            "I live in Bristol.",
            "We moved to Glasgow.",
            "Where do I live?",
        ),
        (
            "My friend Jasper sings.",
            "Jasper lost his voice.",
            "Who sings?",
        ),
        (
            "Ich arbeite im Hafen.",
            "Ich habe gekündigt.",
            "Wo arbeite ich?",
        ),
        ("我住在成都。", "我们搬到西安了。", "我住在哪里？"),
        (
            "My interview is on Monday.",
            "It has been postponed.",
            "When is my interview?",
        ),
    ] {
        assert_eq!(
            asked(&told(&[earlier, later]), question)[..2],
            [later, earlier]
        );
    }
}

#[test]
fn a_line_found_only_by_meaning_ranks_near_the_top() {
    let mut lines = vec!["Peanuts give me hives."];
    let others: Vec<_> = (0..50).map(|n| format!("Eat up, number {n}.")).collect();
    lines.extend(others.iter().map(String::as_str));
    let mut index = told(&lines);

    let food = Embedding::of(&[0.9, -0.1]).unwrap();
    let stored = Embedding::pack(std::slice::from_ref(&food));
    index.set_embeddings(talk(1), 1, Embedding::unpack(&stored));
    assert!(!index.without_embeddings(usize::MAX).contains(&(talk(1), 1)));

    let mut cue = RecallCue::new("What can't I eat?", &[]);
    cue.meaning = Some(food);
    assert!(recalled(&index, &cue)[..3].contains(&lines[0].to_owned()));
}

#[test]
fn personal_statements_rank_above_small_talk_and_requests_are_left_out() {
    let index = told(&[
        "Do I like herring?",
        "Give me a recipe",
        "I repair church organs.",
    ]);

    let indexes = [&index];
    let found = Past::disclosures(
        Past::new(&indexes, &Everything).latest().collect(),
        Uuid::nil(),
        100,
    );
    let texts: Vec<_> = found
        .iter()
        .map(|found| found.indexed.line.text.as_str())
        .collect();
    assert_eq!(texts[0], "I repair church organs.");
    assert!(
        texts[1..].iter().all(|text| text.contains("weather")),
        "{texts:?}"
    );
}

#[test]
fn an_edited_line_is_no_longer_found_by_its_old_words() {
    let mut index = index_of(&[
        (1, User, "I keep bees."),
        (1, User, "The key is in the shed."),
    ]);
    let mut now = vec![
        line(1, User, "I keep bees."),
        line(2, User, "The key is under the mat."),
    ];

    index.drop_changed(talk(1), &mut now);
    assert_eq!(now.len(), 1);
    index.append(
        &CrisisHelp::default(),
        now.into_iter().map(|line| (talk(1), line)),
    );

    assert_eq!(asked(&index, "The shed?"), [""; 0]);
    assert_eq!(all(&index), ["I keep bees.", "The key is under the mat."]);
    index.drop_changed(talk(1), &mut Vec::new());
    assert_eq!(all(&index), [""; 0]);
}

#[test]
fn a_crisis_line_its_stretch_and_quotes_of_it_are_not_recalled() {
    let said = [
        (1, User, "I keep bees."),
        (1, Ai, "How many hives?"),
        (
            1,
            User,
            "I want to kill myself, the pills are in my drawer.",
        ),
        (2, User, "Good morning!"),
        (1, Ai, "Please put those pills away."),
        (2, Ai, "You said: the pills are in my drawer."),
        (2, Ai, "Good morning to you."),
        (1, User, "My parrot is called Quillon."),
        (1, Ai, "And is the drawer locked?"),
    ];
    assert_eq!(
        all(&index_of(&said)),
        [0, 1, 3, 6].map(|place| said[place].2)
    );
}

#[test]
fn an_answer_to_an_unknown_line_is_not_recalled() {
    let said = [(1, Ai, "Which pills?"), (1, User, "Hi."), (1, Ai, "Hello.")];
    assert_eq!(all(&index_of(&said)), ["Hi.", "Hello."]);
}

#[test]
fn names_are_left_out_of_what_is_embedded() {
    let names = ["Tony Stark".into(), "Will".into()];
    assert_eq!(text_to_embed("Tony, I will go.", &names), ", I will go.");
    assert_eq!(text_to_embed("Tony!", &names), "Tony!");
}

proptest::proptest! {
    #[test]
    fn joining_the_passages_restores_the_text(text in "(\\PC{0,90}[. \n]){0,30}") {
        proptest::prop_assert_eq!(passages(&text).collect::<String>(), text.as_str());
        proptest::prop_assert!(passages(&text).all(|passage| passage.len() <= 600));
    }
}

/// The answers that are withheld when the line with this text, or else the first chat, is taken back.
fn echoes(index: &LineIndex, text: Option<&str>, replacement: &str) -> Vec<String> {
    let source = index
        .lines_of(talk(1))
        .find(|one| Some(&*one.line.text) == text);
    let taken_back = source.map_or(TakenBack::Talk(talk(1)), |one| {
        TakenBack::Lines(vec![TakenBackLine::of(&one.line, replacement)])
    });

    let search = EchoSearch {
        indexes: &[index],
        taken_back: &taken_back,
        given: &GivenWords::of(["Tony guards Brennock."]),
        is_gone: &|_| false,
    };
    search
        .answers()
        .iter()
        .map(|answer| answer.line.text.clone())
        .collect()
}

#[test]
fn an_answer_drew_on_a_line_if_it_replies_to_it_or_repeats_a_word_that_it_introduced() {
    let secret = "Tony, the doctor says I have lymphoma.";
    let index = index_of(&[
        (1, User, "Hi."),
        (1, Ai, "Have you seen a doctor?"),
        (1, User, secret),
        (1, Ai, "I am so sorry."),
        (1, User, "Tell me a joke."),
        (1, Ai, "Tony and a doctor walk into a bar."),
        (2, User, "Hello."),
        (2, Ai, "How is the lymphoma?"),
        (2, User, "What is a lymphoma?"),
        (2, Ai, "A lymphoma is a kind of cancer."),
    ]);
    let found = echoes(&index, Some(secret), "");
    assert_eq!(found, ["I am so sorry.", "How is the lymphoma?"]);

    let edited = echoes(&index, Some(secret), "Tony, the doctor says I have a cold.");
    assert_eq!(edited, ["How is the lymphoma?"]);
    let extended = format!("{secret} What now?");
    assert!(echoes(&index, Some(secret), &extended).is_empty());
}

#[test]
fn narration_that_shares_a_name_with_a_line_is_not_an_echo() {
    let asked = "Have you seen Brannock?";
    let mut index = index_of(&[(1, User, asked), (1, Ai, "Not today.")]);
    let third = line(3, Ai, "Brannock has sailed away.");
    let event = TalkLine {
        order: third.order,
        ..TalkLine::narration(third.id, third.text, third.at)
    };
    index.append(&CrisisHelp::default(), [(talk(1), event)]);

    assert_eq!(index.lines_of(talk(1)).count(), 3);
    assert_eq!(echoes(&index, Some(asked), ""), ["Not today."]);
}

#[test]
fn after_a_long_talk_is_deleted_a_single_uncommon_word_is_not_an_echo() {
    let index = index_of(&[
        (
            1,
            User,
            "We walked along the river past meadows, orchards, barns and fences until sunset.",
        ),
        (
            1,
            User,
            "Later we cooked dinner with garlic, onions, peppers and rice for my sister Ottilie.",
        ),
        (
            1,
            User,
            "Tomorrow we paint the attic, the cellar and the garage.",
        ),
        (1, User, "I have diabetes."),
        (2, User, "Hello."),
        (2, Ai, "The dragon lands by the river."),
        (2, Ai, "Give my regards to Ottilie."),
        (2, Ai, "Mind your diabetes."),
    ]);
    let found = echoes(&index, None, "");
    assert_eq!(
        found,
        ["Give my regards to Ottilie.", "Mind your diabetes."]
    );
}

#[test]
fn an_inflected_name_is_an_echo_but_an_everyday_word_is_not() {
    let index = index_of(&[
        (
            1,
            User,
            "Good morning! My eyes hurt, and I need to find the door key.",
        ),
        (1, User, "Моего брата зовут Михаил."),
        (2, User, "Hello."),
        (2, Ai, "Her eyes narrow. Good, you find a door."),
        (2, Ai, "Привет Михаилу."),
    ]);
    assert_eq!(echoes(&index, None, ""), ["Привет Михаилу."]);
}

#[test]
fn an_echo_is_found_in_a_script_without_spaces() {
    let index = index_of(&[
        (1, User, "我住在哈尔滨。"),
        (2, User, "你好。"),
        (2, Ai, "我很好。"),
        (2, Ai, "哈尔滨冷吗？"),
    ]);
    assert_eq!(echoes(&index, None, ""), ["哈尔滨冷吗？"]);
}

#[test]
fn a_correction_of_spelling_takes_nothing_back() {
    for (typed, corrected) in [
        ("I ask for a rooom.", "I ask for a room."),
        ("I open teh door of the inn.", "I open the door of the inn."),
        ("Lets go.", "Let's go."),
        ("It is neccesary.", "It is necessary."),
        ("I look for Fenwik.", "I look for Fenwick."),
        ("We row to the light house.", "We row to the lighthouse."),
        ("I drink alot.", "I drink a lot."),
        ("Ich suche den Schlüsel.", "Ich suche den Schlüssel."),
    ] {
        let index = index_of(&[(1, User, typed), (1, Ai, typed), (1, Ai, corrected)]);
        assert!(echoes(&index, Some(typed), corrected).is_empty(), "{typed}");
    }

    let index = index_of(&[(1, User, "My PIN is 4711."), (1, Ai, "4711, then.")]);
    assert_eq!(
        echoes(&index, Some("My PIN is 4711."), "My PIN is 4712."),
        ["4711, then."]
    );
}

#[test]
fn a_word_of_the_card_or_one_that_only_begins_like_a_name_is_not_an_echo() {
    let asked = "Is this Brennock, where Constance lives?";
    let index = index_of(&[
        (1, User, asked),
        (1, Ai, "This is Brennock. Consider yourself welcome."),
        (1, Ai, "Constance has left."),
    ]);
    assert_eq!(
        echoes(&index, Some(asked), "Where am I?"),
        ["Constance has left."]
    );
}

#[test]
fn a_story_has_no_lines_from_a_crisis() {
    let index = index_of(&[
        (1, User, "I take the key."),
        (1, Ai, "It is cold."),
        (1, User, "I want to kill myself."),
        (1, Ai, "I am here."),
        (1, User, "It has been like this for weeks."),
    ]);
    for (is_story, expected) in [(false, vec![1, 2]), (true, vec![1, 2, 5])] {
        let lines = index.recap_lines(talk(1), is_story);
        let orders: Vec<_> = lines.iter().map(|one| one.line.order).collect();
        assert_eq!(orders, expected);
    }
}

#[test]
fn polishing_a_line_withholds_no_later_answer_that_shares_an_everyday_word() {
    let line = "*I shrug, and glance at the fire.* Two candles.";
    let index = index_of(&[
        (1, User, line),
        (1, Ai, "Two it is."),
        (1, User, "Who is he?"),
        (1, Ai, "*She shrugs.* He has two fingers missing."),
    ]);
    assert!(echoes(&index, Some(line), "Two candles.").is_empty());
    assert_eq!(
        echoes(&index, Some(line), &line.replace("Two", "Three")),
        ["Two it is."]
    );
}

#[test]
fn texts_without_an_index_are_ranked_by_their_rarest_shared_words() {
    let texts = [
        "The coffee is cold.",
        "Ross is late.",
        "Who wants coffee?",
        "A dragon has hatched.",
    ];
    let cue = RecallCue::new("Ross, do dragons drink coffee?", &["Ross".into()]);
    assert_eq!(cue.rank(texts), [3, 0, 2]);
}
