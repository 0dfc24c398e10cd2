//! Files from other programs are either read as those programs intend, or rejected with an error that says what they
//! are.

use super::{card, charx, png, text_chunk, v3};
use parlor_cards::{CardError, Media};
use parlor_import::card::{read_card, read_cards, read_lorebook};
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use serde_json::{Value, json};

fn why(json: &Value) -> String {
    read_card(json.to_string().as_bytes())
        .unwrap_err()
        .to_string()
}

/// A character, for writing in each format.
struct Somebody {
    name: String,
    persona: String,
    greeting: String,
    scenario: String,
}

impl Somebody {
    fn written(&self) -> Vec<(&'static str, Value)> {
        let Self {
            name,
            persona,
            greeting,
            scenario,
        } = self;
        vec![
            (
                "Pygmalion",
                json!({ "char_name": name, "char_persona": persona, "char_greeting": greeting,
                    "world_scenario": scenario, "example_dialogue": "" }),
            ),
            (
                "text-generation-webui",
                json!({ "name": name, "greeting": greeting, "context": persona }),
            ),
            (
                "Agnai",
                json!({ "kind": "character", "name": name, "_id": "1", "greeting": greeting,
                    "persona": { "kind": "text", "attributes": { "text": [persona] } },
                    "scenario": scenario, "sampleChat": "", "description": "", "voice": { "service": "x" } }),
            ),
            (
                "version 1",
                json!({ "name": name, "description": persona, "personality": "", "scenario": scenario,
                    "first_mes": greeting, "mes_example": "" }),
            ),
            (
                "version 2",
                json!({ "spec": "chara_card_v2", "spec_version": "2.0", "name": "", "data": {
                    "name": name, "description": persona, "scenario": scenario, "first_mes": greeting } }),
            ),
        ]
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 300, rng_seed: RngSeed::Fixed(7), ..ProptestConfig::default() })]
    #[test]
    fn persona_and_greeting_are_read_as_they_were_written(
        name in r"[\p{L}]{1,20}( [\p{L}]{1,20})?",
        persona in r#"[\p{L}\p{N}"\\ .,\n😀]{0,60}[\p{L}]"#,
        greeting in r#"[\p{L}*" !\n]{0,60}[\p{L}]"#,
        scenario in r"[\p{L} ]{0,20}[\p{L}]",
        encoding in 0..4,
    ) {
        let somebody = Somebody { name, persona, greeting, scenario };
        for (program, json) in somebody.written() {
            let read = read_card(&encoded(&json.to_string(), encoding));
            let read = read.map_err(|error| TestCaseError::fail(format!("{program}: {error}")))?;
            let fields = read.fields();
            prop_assert_eq!(&fields.name, somebody.name.trim(), "{}", program);
            prop_assert_eq!(&fields.description, &somebody.persona, "{}", program);
            prop_assert_eq!(&fields.first_mes, &somebody.greeting, "{}", program);
            if program != "text-generation-webui" {
                prop_assert_eq!(&fields.scenario, &somebody.scenario, "{}", program);
            }
            // And again, as this program writes it.
            let again = read_card(read.to_v3_json().as_bytes()).unwrap();
            prop_assert_eq!(&again.fields().description, &somebody.persona, "{}", program);
            prop_assert_eq!(&again.fields().first_mes, &somebody.greeting, "{}", program);
        }
    }
}

/// A text as editors and shells save it.
fn encoded(text: &str, how: i32) -> Vec<u8> {
    let units = |mark: &[u8], unit: fn(u16) -> [u8; 2]| {
        let text = text.encode_utf16().flat_map(unit);
        mark.iter().copied().chain(text).collect()
    };
    match how {
        0 => text.into(),
        1 => format!("\u{feff}\r\n{text}\r\n").into(),
        2 => units(&[0xff, 0xfe], u16::to_le_bytes),
        _ => units(&[0xfe, 0xff], u16::to_be_bytes),
    }
}

/// An entry of a lorebook, as each program writes it.
#[derive(Debug, Clone)]
struct Entry {
    keys: Vec<String>,
    content: String,
    constant: bool,
    order: u32,
    enabled: bool,
}

fn entry() -> impl Strategy<Value = Entry> {
    let keys = proptest::collection::vec("[a-z]{2,8}", 1..4);
    let rest = (r"[\p{L}]{1,30}", any::<bool>(), 0..1_000_u32, any::<bool>());
    (keys, rest).prop_map(|(keys, (content, constant, order, enabled))| Entry {
        keys,
        content,
        constant,
        order,
        enabled,
    })
}

fn books(entries: &[Entry]) -> Vec<(&'static str, Value)> {
    let each = |write: &dyn Fn(&Entry) -> Value| entries.iter().map(write).collect::<Vec<_>>();
    let sillytavern = |e: &Entry| {
        json!({ "uid": 1, "key": e.keys, "keysecondary": [], "content": e.content, "constant": e.constant,
            "order": e.order, "disable": !e.enabled, "position": 0, "probability": 100, "useProbability": true })
    };
    let numbered = each(&sillytavern).into_iter().enumerate();
    let numbered: serde_json::Map<String, Value> =
        numbered.map(|(n, entry)| (n.to_string(), entry)).collect();
    let of_card = each(&|e| {
        json!({ "keys": e.keys, "content": e.content, "constant": e.constant, "insertion_order": e.order,
            "enabled": e.enabled, "extensions": {}, "use_regex": false })
    });
    vec![
        (
            "SillyTavern",
            json!({ "entries": numbered, "name": "Coast" }),
        ),
        (
            "version 3",
            json!({ "spec": "lorebook_v3", "data": { "entries": of_card, "extensions": {} } }),
        ),
        ("a list", json!(of_card)),
        (
            "Agnai",
            json!({ "kind": "memory", "name": "Coast", "entries": each(&|e| json!({
                "name": "x", "keywords": e.keys, "entry": e.content, "constant": e.constant,
                "weight": e.order, "priority": 1, "enabled": e.enabled })) }),
        ),
        (
            "Risu",
            json!({ "type": "risu", "ver": 1, "data": each(&|e| json!({
                "key": e.keys.join(", "), "secondkey": "", "insertorder": e.order, "comment": "",
                "content": e.content, "mode": "normal", "alwaysActive": e.constant, "selective": false,
                "enabled": e.enabled })) }),
        ),
        (
            "NovelAI",
            json!({ "lorebookVersion": 5, "entries": each(&|e| json!({
                "text": e.content, "displayName": "x", "keys": e.keys, "enabled": e.enabled,
                "forceActivation": e.constant, "contextConfig": { "budgetPriority": e.order } })) }),
        ),
    ]
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 200, rng_seed: RngSeed::Fixed(7), ..ProptestConfig::default() })]
    #[test]
    fn a_lorebook_from_any_program_can_be_added_to_a_character(
        entries in proptest::collection::vec(entry(), 1..6),
    ) {
        for (program, json) in books(&entries) {
            let text = json.to_string();
            let refused = read_card(text.as_bytes()).unwrap_err().to_string();
            prop_assert!(refused.contains("not a character, but a lorebook"), "{}: {}", program, refused);
            let book = read_lorebook(text.as_bytes()).unwrap();
            prop_assert_eq!(book.entries(), entries.len(), "{}", program);
            let joined = card(&v3()).with_lorebook(&book).unwrap();
            let book = joined.book().unwrap();
            prop_assert_eq!(&book.entries[0].content, "The lamp burns whale oil.");
            for (read, written) in book.entries[1..].iter().zip(&entries) {
                prop_assert_eq!(&read.content, &written.content, "{}", program);
                prop_assert_eq!(read.is_constant, written.constant, "{}", program);
                prop_assert_eq!(read.is_enabled, written.enabled, "{}", program);
                prop_assert!((read.order - f64::from(written.order)).abs() < 0.5, "{}", program);
                for key in &written.keys {
                    let talk = parlor_cards::lore::LoreContext { lines: &[key], ..Default::default() };
                    let told = parlor_cards::lore::active(&book, &talk);
                    let is_told = told.iter().any(|told| told.entry.content == written.content);
                    prop_assert!(is_told || !written.enabled, "{}: {}", program, key);
                }
            }
            // The merged lorebook survives writing and reading.
            let again = read_card(joined.to_v3_json().as_bytes()).unwrap();
            prop_assert_eq!(again.book().unwrap().entries.len(), entries.len() + 1);
        }
    }
}

#[test]
fn eliza_biography_style_and_examples_are_imported() {
    let card = card(&json!({
        "name": "Elm", "bio": ["Keeps tea.", "Counts cups."], "lore": ["Born by the sea."],
        "messageExamples": [[
            { "user": "{{user1}}", "content": { "text": "Tea?" } },
            { "user": "Elm", "content": { "text": "Always." } },
        ]],
        "style": { "all": ["short"], "chat": [], "post": ["long"] }, "topics": ["tea"],
        "adjectives": ["calm", "dry"], "system": "You are Elm", "settings": {}, "clients": [],
    }));
    let fields = card.fields();
    assert_eq!(
        fields.description,
        "Keeps tea.\nCounts cups.\nBorn by the sea.\n{{char}} is calm, dry.\nshort"
    );
    assert_eq!(fields.system_prompt, "You are Elm");
    assert_eq!(
        fields.mes_example,
        "<START>\n{{user}}: Tea?\n{{char}}: Always.\n"
    );
    assert_eq!(card.parlor_extension().likes, ["tea"]);
    assert_eq!(card.foreign(), Some("a character of Eliza"));
}

#[test]
fn agnai_memory_book_and_note_are_imported() {
    let card = card(&json!({
        "name": "Elm", "greeting": "Hm.",
        "persona": { "kind": "boostyle", "attributes": { "likes": ["tea", "rain"], "age": ["40"] } },
        "characterBook": { "kind": "memory", "entries": [
            { "name": "Cup", "entry": "It is blue.", "keywords": ["cup"], "priority": 1, "weight": 2, "enabled": true },
        ] },
        "insert": { "depth": 2, "prompt": "{{char}} is tired." },
        "alternateGreetings": ["Yes?"], "voice": { "service": "x" },
    }));
    let fields = card.fields();
    assert_eq!(fields.description, "likes: tea, rain\nage: 40");
    assert_eq!(fields.alternate_greetings, ["Yes?"]);
    assert_eq!(fields.depth_prompt.as_ref().unwrap().depth, 2);
    assert_eq!(card.book().unwrap().entries[0].content, "It is blue.");
    assert!(
        card.warnings()[0].contains("not used: voice"),
        "{:?}",
        card.warnings()
    );
}

#[test]
fn you_in_pygmalion_examples_becomes_the_user_macro() {
    let card = card(&json!({
        "char_name": "Elm", "char_persona": "Keeps tea.", "char_greeting": "Hm.",
        "example_dialogue": "You: Tea?\nElm: Always.\n<START>\nYou: Now?\n{{char}}: Now.",
    }));
    assert_eq!(
        card.fields().mes_example,
        "{{user}}: Tea?\nElm: Always.\n<START>\n{{user}}: Now?\n{{char}}: Now."
    );
}

#[test]
fn every_character_in_a_list_is_read() {
    let profiles = json!([
        { "realname": "Ann Holm", "username": "ann", "bio": "Nurse.", "persona": "Ann asks first.", "age": 41,
          "interested_topics": ["health"] },
        { "realname": "Bo", "username": "bo", "bio": "Baker.", "persona": "Bo jokes.", "age": 30 },
        { "id": 4 },
    ]);
    let bytes = profiles.to_string().into_bytes();
    assert_eq!(read_card(&bytes), Err(CardError::Several(3)));
    let read = read_cards(&bytes).unwrap();
    let ann = read[0].as_ref().unwrap();
    assert_eq!(
        (ann.name(), ann.parlor_extension().likes),
        ("Ann Holm".into(), vec!["health".into()])
    );
    assert_eq!(ann.fields().description, "Ann asks first.\nNurse.\nage: 41");
    assert_eq!(read[1].as_ref().unwrap().name(), "Bo");
    assert!(read[2].is_err());
    // A list of one card is read as that card, and so is JSON Lines.
    let one = json!([v3()]).to_string();
    assert_eq!(read_card(one.as_bytes()).unwrap().name(), "Marla Quince");
    let lines = format!(
        "{}\n{}\n",
        v3(),
        json!({ "name": "Bo", "description": "x" })
    );
    assert_eq!(read_cards(lines.as_bytes()).unwrap().len(), 2);
}

#[test]
fn a_file_that_is_not_a_character_is_identified_in_the_error() {
    for (json, what) in [
        (json!({ "entries": {} }), "a lorebook"),
        (
            json!({ "temperature": 1, "top_p": 1, "prompts": [], "prompt_order": [] }),
            "a preset",
        ),
        (
            json!({ "name": "Alpaca", "input_sequence": "###" }),
            "a template",
        ),
        (
            json!({ "user_name": "Ann", "character_name": "Bo", "create_date": "x" }),
            "a chat",
        ),
        (
            json!({ "name": "tool", "version": "1.0", "description": "x", "dependencies": {} }),
            "package",
        ),
        (
            json!({ "name": "Bo", "score": 4 }),
            "a file with score: no field in it describes",
        ),
    ] {
        assert!(why(&json).contains(what), "{}", why(&json));
    }
    assert_eq!(
        read_lorebook(b"{\"name\":\"Bo\"}"),
        Err(CardError::NoLorebook)
    );
}

#[test]
fn the_top_level_name_is_used_if_the_data_has_none() {
    let mut json = v3();
    json["data"]["name"] = json!(" ");
    assert_eq!(why(&json), CardError::NoName.to_string());
    json["name"] = json!("Marta");
    json["description"] = json!("another");
    let read = card(&json);
    assert_eq!(read.name(), "Marta");
    assert!(read.fields().description.contains("lighthouse"));
}

#[test]
fn empty_cards_truncated_names_and_unknown_macros_get_warnings() {
    let noted = |json: &Value| card(json).warnings().join("\n");
    assert!(noted(&json!({ "name": "Bo" })).contains("nothing but"));
    let long = format!("Keeper of the {}", "Last ".repeat(20));
    assert!(noted(&json!({ "name": long, "description": "x" })).contains("the first 60 are used"));
    let odd =
        json!({ "name": "Bo", "description": "{{#if x}}{{calc::1+1}} {{char}} {{roll:1d6}}" });
    assert!(noted(&odd).contains("{{#if}}, {{calc}}"), "{}", noted(&odd));
}

#[test]
fn an_archive_appended_to_a_jpeg_is_read() {
    let jpeg = [0xff, 0xd8, 0xff, 0xe0, 1, 2, 3, 0xff, 0xd9];
    let archive = charx(&[("card.json", v3().to_string().as_bytes())]);
    let card = read_card(&[jpeg.as_slice(), &archive].concat()).unwrap();
    assert_eq!(card.name(), "Marla Quince");
    let picture = card.picture().unwrap();
    assert_eq!(
        (picture.media(), picture.bytes()),
        (Media::Jpeg, jpeg.as_slice())
    );
    let bare = read_card(&jpeg).unwrap_err().to_string();
    assert!(bare.contains("a JPEG picture without a card"), "{bare}");
}

#[test]
fn a_lorebook_can_be_read_from_a_card() {
    let bytes = png(&[text_chunk("ccv3", &super::base64(&v3()))]);
    assert_eq!(read_lorebook(&bytes).unwrap().name(), "The coast");
}

#[test]
fn a_character_in_yaml_is_the_same_as_in_json() {
    let yaml = "name: Élm\nother:\n  - name: nobody\ngreeting: |-\n  Hm.\n  Tea?\ncontext: \"Keeps\n  tea.\"\n";
    let json = json!({"name": "Élm", "greeting": "Hm.\nTea?", "context": "Keeps tea."});
    let expected = read_card(json.to_string().as_bytes()).unwrap();
    for text in [
        yaml.to_owned(),
        format!("\u{feff}{}", yaml.replace('\n', "\r\n")),
    ] {
        let card = read_card(text.as_bytes()).unwrap();
        assert_eq!(
            format!("{:?}", card.fields()),
            format!("{:?}", expected.fields())
        );
    }
    let error = read_card(b"name: Elm\ngreeting: \"Hm")
        .unwrap_err()
        .to_string();
    assert!(
        error.contains("YAML") && error.contains("line 2"),
        "{error}"
    );
}
