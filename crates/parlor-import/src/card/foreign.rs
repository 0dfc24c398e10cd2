//! Reads characters in other programs' own formats, and recognises files that are not characters.
//!
//! Each format is mapped to card fields. Anything without a matching field is kept in `extensions`, under the
//! program's name.

use crate::chat_marks::{is_of_parlor, is_of_silly_tavern};
use parlor_cards::{Card, CardError, Members, TEXTS_V1};
use serde_json::json;

/// Maximum number of texts read from a list.
const TEXTS_MAX: usize = 1_000;
/// Maximum number of unused fields that are listed by name.
const NAMED_MAX: usize = 8;

/// A character from another program must have at least one of these text fields.
const ESSENTIAL_TEXTS: [&str; 4] = ["description", "first_mes", "system_prompt", "mes_example"];
/// Fields that an otherwise empty card may contain.
const CARD_FIELDS: [&str; 9] = [
    "name",
    "spec",
    "spec_version",
    "data",
    "extensions",
    "character_book",
    "alternate_greetings",
    "system_prompt",
    "tags",
];

struct ForeignFormat {
    /// What the file is: "a character of Agnai".
    description: &'static str,
    /// The key in `extensions` under which the rest of the file is kept.
    key: &'static str,
    /// Recognises the format by its fields.
    matches: fn(&Members) -> bool,
    /// Pairs of a card field and the text field in the file that fills it.
    texts: &'static [(&'static str, &'static str)],
    /// Moves any other supported fields from the file into the card.
    move_other_fields: fn(&mut Members, &mut Members),
}

const FORMATS: [ForeignFormat; 7] = [
    ForeignFormat {
        description: "a character of Agnai",
        key: "agnai",
        matches: |file| {
            let persona = file.object("persona");
            persona.is_some_and(|persona| persona.has("attributes"))
        },
        texts: &[
            ("first_mes", "greeting"),
            ("scenario", "scenario"),
            ("mes_example", "sampleChat"),
            ("creator_notes", "description"),
            ("system_prompt", "systemPrompt"),
            ("post_history_instructions", "postHistoryInstructions"),
            ("creator", "creator"),
            ("character_version", "characterVersion"),
        ],
        move_other_fields: move_agnai_fields,
    },
    ForeignFormat {
        description: "a character of Eliza",
        key: "eliza",
        matches: |file| {
            let marks = ["system", "lore", "messageExamples", "style", "adjectives"];
            file.has("bio") && marks.iter().any(|key| file.has(key))
        },
        texts: &[("system_prompt", "system")],
        move_other_fields: move_eliza_fields,
    },
    ForeignFormat {
        description: "a character of Pygmalion",
        key: "pygmalion",
        matches: |file| file.has("char_name"),
        texts: &[
            ("name", "char_name"),
            ("description", "char_persona"),
            ("first_mes", "char_greeting"),
            ("scenario", "world_scenario"),
            ("mes_example", "example_dialogue"),
        ],
        move_other_fields: |_, _| {},
    },
    ForeignFormat {
        description: "a character of Chub",
        key: "chub",
        matches: |file| file.has("first_message"),
        texts: &[
            ("description", "personality"),
            ("personality", "tavern_personality"),
            ("first_mes", "first_message"),
            ("scenario", "scenario"),
            ("mes_example", "example_dialogs"),
            ("creator_notes", "description"),
            ("system_prompt", "system_prompt"),
            ("post_history_instructions", "post_history_instructions"),
        ],
        move_other_fields: |file, data| {
            move_field(file, "alternate_greetings", data, "alternate_greetings");
            move_field(file, "embedded_lorebook", data, "character_book");
        },
    },
    ForeignFormat {
        description: "a profile",
        key: "profile",
        matches: |file| file.has("persona") || file.has("bio") || file.has("user_char"),
        texts: &[
            ("first_mes", "greeting"),
            ("scenario", "scenario"),
            ("system_prompt", "system_prompt"),
        ],
        move_other_fields: move_profile_fields,
    },
    ForeignFormat {
        description: "a character of Character.AI",
        key: "character_ai",
        matches: |file| file.has("greeting") && file.has("definition"),
        texts: &[
            ("first_mes", "greeting"),
            ("description", "description"),
            ("mes_example", "definition"),
        ],
        move_other_fields: |_, _| {},
    },
    ForeignFormat {
        description: "a character of text-generation-webui",
        key: "text-generation-webui",
        matches: |file| file.has("context") || file.has("greeting"),
        texts: &[
            ("description", "context"),
            ("first_mes", "greeting"),
            ("mes_example", "example_dialogue"),
        ],
        move_other_fields: examples_in_context,
    },
];

/// Files that are not characters: the keys that identify each kind, and its description.
const OTHER_FILE_KINDS: [(&[&str], &str); 12] = [
    (&["power_user"], "the settings of SillyTavern"),
    (
        &["prompts", "prompt_order"],
        "a preset of SillyTavern: settings for a model",
    ),
    (
        &["input_sequence"],
        "a template of SillyTavern for the turns of a model",
    ),
    (
        &["story_string"],
        "a template of SillyTavern for the context of a model",
    ),
    (&["findRegex"], "a script of SillyTavern that replaces text"),
    (&["qrList"], "a set of quick replies of SillyTavern"),
    (&["temperature"], "a preset: settings for a model"),
    (&["temp", "top_p"], "a preset: settings for a model"),
    (&["scenarioVersion"], "a story of NovelAI"),
    (&["gamestarted"], "a story of KoboldAI"),
    (&["nodes", "links"], "a workflow of ComfyUI"),
    (&["dependencies"], "the description of a program's package"),
];

/// Reads a file that is not a card as another program's character, if it is one.
///
/// # Errors
/// [`CardError::NoCharacter`] for a file of another kind.
pub(super) fn read(file: &Members) -> Result<Option<Card>, CardError> {
    // Some programs write several formats side by side; prefer the standard one, which is best known.
    if file.has("first_mes") {
        return Ok(None);
    }
    if let Some(format) = FORMATS.iter().find(|format| (format.matches)(file)) {
        let (data, warnings) = format.read(file.clone());
        if ESSENTIAL_TEXTS.iter().any(|key| !data.text(key).is_empty()) {
            return Card::from_foreign(format.description, data, warnings).map(Some);
        }
    }

    let card_text_count = TEXTS_V1.iter().filter(|key| file.has(key)).count();
    // A file with two or more of a card's texts is taken for a card, whatever else it has.
    if card_text_count < 2
        && let Some((_, what)) = OTHER_FILE_KINDS
            .iter()
            .find(|(marks, _)| marks.iter().all(|key| file.has(key)))
    {
        return Err(CardError::NoCharacter((*what).to_owned()));
    }

    let other_fields: Vec<&str> = file
        .names()
        .filter(|name| !CARD_FIELDS.contains(name))
        .collect();
    if card_text_count > 0 || other_fields.is_empty() {
        return Ok(None);
    }
    Err(CardError::NoCharacter(format!(
        "a file with {}: no field in it describes a character (description, personality, first_mes ..)",
        listed(&other_fields)
    )))
}

/// The error for a file that begins with this object, if that is a chat.
pub(super) fn chat_error(first: &Members) -> Option<CardError> {
    if first.has("first_mes") || first.has("data") {
        return None;
    }
    let program = if is_of_silly_tavern(first) {
        "SillyTavern"
    } else if is_of_parlor(first) {
        "Parlor"
    } else {
        return None;
    };
    Some(CardError::NoCharacter(format!(
        "a chat of {program}: open a talk with its character on the page, and choose 'Import a chat' in the talk's menu"
    )))
}

/// The error for a lorebook given in place of a character, with advice on how to use it.
pub(super) fn lorebook_error() -> CardError {
    CardError::NoCharacter(
        "a lorebook: attach it in a character's editor (without the page, use '--lorebook' of \
         'parlor card import', or 'lorebooks' in a world file)"
            .to_owned(),
    )
}

impl ForeignFormat {
    /// The fields of the card, and a warning that names the unused ones.
    fn read(&self, mut file: Members) -> (Members, Vec<String>) {
        let mut data = Members::default();
        data.put("name", &take_name(&mut file));
        for (to, from) in self.texts {
            let text = file.text(from);
            if !text.is_empty() {
                data.put(to, &text);
                file.remove(from);
            }
        }

        for shared in ["tags", "alternate_greetings", "character_book"] {
            if file.has_items(shared) && !data.has(shared) {
                move_field(&mut file, shared, &mut data, shared);
            }
        }
        (self.move_other_fields)(&mut file, &mut data);

        let examples = data.text("mes_example");
        if !examples.is_empty() {
            data.put("mes_example", &with_macros(&examples));
        }

        let unused: Vec<&str> = file.names().filter(|name| !is_bookkeeping(name)).collect();
        let mut warnings = Vec::new();
        if !unused.is_empty() {
            warnings.push(format!(
                "these fields of {} are kept, but not used: {}",
                self.description,
                listed(&unused)
            ));
        }

        let mut extensions = data.object("extensions").unwrap_or_default();
        extensions.put(self.key, &file);
        data.put("extensions", &extensions);
        (data, warnings)
    }
}

/// Replaces the speaker "You" in examples with the card format's `{{user}}` macro.
fn with_macros(examples: &str) -> String {
    examples
        .split_inclusive('\n')
        .map(|line| match line.strip_prefix("You:") {
            Some(words) => format!("{{{{user}}}}:{words}"),
            None => line.to_owned(),
        })
        .collect()
}

/// Removes and returns the name; lists of profiles use several different keys for it.
fn take_name(file: &mut Members) -> String {
    for key in [
        "name",
        "realname",
        "real_name",
        "display_name",
        "username",
        "user_name",
    ] {
        let name = file.text(key);
        if !name.trim().is_empty() {
            file.remove(key);
            return name;
        }
    }
    String::new()
}

/// Ids, dates and versions, which are not worth a warning.
fn is_bookkeeping(name: &str) -> bool {
    let name = name.to_ascii_lowercase();
    matches!(
        name.as_str(),
        "kind" | "metadata" | "avatar" | "spec" | "version" | "extensions"
    ) || name.ends_with("id")
        || name.ends_with("at")
        || name.starts_with("date")
}

fn listed(names: &[&str]) -> String {
    let mut shown: Vec<String> = names
        .iter()
        .take(NAMED_MAX)
        .map(|name| name.chars().take(40).collect())
        .collect();
    if names.len() > NAMED_MAX {
        shown.push(format!("{} more", names.len() - NAMED_MAX));
    }
    shown.join(", ")
}

fn move_field(file: &mut Members, from: &str, data: &mut Members, to: &str) {
    data.put_from(to, file, from);
    file.remove(from);
}

/// Removes the texts under `key` and returns them, one per line.
fn take_lines(file: &mut Members, key: &str) -> String {
    let texts = file.text_or_texts(key, TEXTS_MAX);
    if !texts.is_empty() {
        file.remove(key);
    }
    texts.join("\n")
}

/// Converts Agnai's persona into a description, and moves its greetings, lorebook and inserted note to a card's fields.
fn move_agnai_fields(file: &mut Members, data: &mut Members) {
    let persona = file.object("persona").unwrap_or_default();
    let attributes = persona.object("attributes").unwrap_or_default();
    let is_text = matches!(persona.text("kind").as_str(), "text" | "");
    let parts = attributes.names().map(|name| {
        let texts = attributes.text_or_texts(name, TEXTS_MAX).join(", ");
        if is_text {
            texts
        } else {
            format!("{name}: {texts}")
        }
    });
    data.put("description", &parts.collect::<Vec<_>>().join("\n"));
    file.remove("persona");

    move_field(file, "alternateGreetings", data, "alternate_greetings");
    move_field(file, "characterBook", data, "character_book");
    let mut extensions = file.object("extensions").unwrap_or_default();
    move_field(file, "insert", &mut extensions, "depth_prompt");
    file.remove("extensions");
    data.put("extensions", &extensions);
}

fn move_eliza_fields(file: &mut Members, data: &mut Members) {
    let mut parts = vec![take_lines(file, "bio"), take_lines(file, "lore")];
    let adjectives = file.text_or_texts("adjectives", TEXTS_MAX);
    if !adjectives.is_empty() {
        parts.push(format!("{{{{char}}}} is {}.", adjectives.join(", ")));
        file.remove("adjectives");
    }
    if let Some(mut style) = file.object("style") {
        parts.push(take_lines(&mut style, "all"));
        parts.push(take_lines(&mut style, "chat"));
        file.put("style", &style);
    }
    parts.retain(|text| !text.is_empty());
    data.put("description", &parts.join("\n"));

    eliza_examples(file, data);
    move_likes(file, data, "topics");
}

/// Converts Eliza's `messageExamples` to the card's example dialogues.
fn eliza_examples(file: &mut Members, data: &mut Members) {
    let character_name = data.text("name");
    let mut examples = String::new();
    let talks: Vec<Vec<Members>> = file.get("messageExamples").unwrap_or_default();
    for talk in talks {
        examples.push_str("<START>\n");
        for message in talk {
            // The speaker is under one of two keys, and a missing key gives an empty text.
            let who = message.text("user") + &message.text("name");
            let is_me =
                who == character_name || matches!(who.as_str(), "{{agentName}}" | "{{char}}");
            let who = if is_me { "{{char}}" } else { "{{user}}" };
            let words = message
                .object("content")
                .map(|content| content.text("text"));
            examples.push_str(&format!("{who}: {}\n", words.unwrap_or_default()));
        }
    }
    if !examples.is_empty() {
        data.put("mes_example", &examples);
        file.remove("messageExamples");
    }
}

/// Moves favourite topics into Parlor's own extension of the card.
fn move_likes(file: &mut Members, data: &mut Members, key: &str) {
    let topics = file.text_or_texts(key, TEXTS_MAX);
    if !topics.is_empty() {
        data.put("extensions", &json!({ "parlor": { "likes": topics } }));
        file.remove(key);
    }
}

/// The character's description may be followed by example dialogues, as in a prompt.
fn examples_in_context(_: &mut Members, data: &mut Members) {
    let context = data.text("description");
    if let Some((persona, examples)) = context.split_once("<START>")
        && !data.has("mes_example")
    {
        data.put("description", &persona.trim_end());
        data.put("mes_example", &format!("<START>{examples}"));
    }
}

/// Converts the profile of a member of a simulated crowd.
fn move_profile_fields(file: &mut Members, data: &mut Members) {
    let mut parts = vec![take_lines(file, "persona")];
    for key in ["user_char", "bio", "description"] {
        let text = take_lines(file, key);
        if !parts.contains(&text) {
            parts.push(text);
        }
    }

    for key in [
        "age",
        "gender",
        "mbti",
        "country",
        "profession",
        "occupation",
    ] {
        let text = file.text(key);
        if !text.is_empty() {
            parts.push(format!("{key}: {text}"));
            file.remove(key);
        }
    }

    parts.retain(|text| !text.is_empty());
    data.put("description", &parts.join("\n"));
    let topics = ["interested_topics", "interests", "topics"];
    if let Some(key) = topics.into_iter().find(|key| file.has(key)) {
        move_likes(file, data, key);
    }
}
