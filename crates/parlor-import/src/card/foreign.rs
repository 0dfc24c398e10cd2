//! Characters as other programs write them in forms of their own, and files that are none.
//!
//! Each form gives the fields of a card. What has no field there stays, under the program's name in
//! `extensions`.

use parlor_model::card::{CardError, Members, TEXTS_V1};
use serde_json::json;

/// Most texts of a list that are taken.
const TEXTS_MAX: usize = 1_000;
/// Fields without a use that are named one by one.
const NAMED_MAX: usize = 8;

/// Texts of which a character of another program has one.
const TOLD: [&str; 4] = ["description", "first_mes", "system_prompt", "mes_example"];
/// What may stand in a card that says nothing else.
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

/// A character in the words of the format.
pub(super) struct ForeignCharacter {
    /// What the file is: "a character of Agnai".
    pub(super) what: &'static str,
    /// The fields of a card.
    pub(super) data: Members,
    /// What has no use here, named.
    pub(super) warnings: Vec<String>,
}

/// A form of characters.
struct ForeignFormat {
    what: &'static str,
    /// Under which extension the rest of the file is kept.
    key: &'static str,
    /// Tells the form by its fields.
    is_it: fn(&Members) -> bool,
    /// Which field of a card each text is.
    texts: &'static [(&'static str, &'static str)],
    /// What else there is: takes it out of the file, and puts it into the card.
    rest: fn(&mut Members, &mut Members),
}

const FORMS: [ForeignFormat; 7] = [
    ForeignFormat {
        what: "a character of Agnai",
        key: "agnai",
        is_it: |file| {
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
        rest: agnai,
    },
    ForeignFormat {
        what: "a character of Eliza",
        key: "eliza",
        is_it: |file| {
            file.has("bio")
                && ["system", "lore", "messageExamples", "style", "adjectives"]
                    .iter()
                    .any(|key| file.has(key))
        },
        texts: &[("system_prompt", "system")],
        rest: eliza,
    },
    ForeignFormat {
        what: "a character of Pygmalion",
        key: "pygmalion",
        is_it: |file| file.has("char_name"),
        texts: &[
            ("name", "char_name"),
            ("description", "char_persona"),
            ("first_mes", "char_greeting"),
            ("scenario", "world_scenario"),
            ("mes_example", "example_dialogue"),
        ],
        rest: |_, _| {},
    },
    ForeignFormat {
        what: "a character of Chub",
        key: "chub",
        is_it: |file| file.has("first_message"),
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
        rest: |file, data| {
            for (to, from) in [
                ("alternate_greetings", "alternate_greetings"),
                ("character_book", "embedded_lorebook"),
            ] {
                data.put_from(to, file, from);
                file.remove(from);
            }
        },
    },
    ForeignFormat {
        what: "a profile",
        key: "profile",
        is_it: |file| {
            ["persona", "bio", "user_char"]
                .iter()
                .any(|key| file.has(key))
        },
        texts: &[
            ("first_mes", "greeting"),
            ("scenario", "scenario"),
            ("system_prompt", "system_prompt"),
        ],
        rest: profile,
    },
    ForeignFormat {
        what: "a character of Character.AI",
        key: "character_ai",
        is_it: |file| file.has("greeting") && file.has("definition"),
        texts: &[
            ("first_mes", "greeting"),
            ("description", "description"),
            ("mes_example", "definition"),
        ],
        rest: |_, _| {},
    },
    ForeignFormat {
        what: "a character of text-generation-webui",
        key: "text-generation-webui",
        is_it: |file| file.has("context") || file.has("greeting"),
        texts: &[
            ("description", "context"),
            ("first_mes", "greeting"),
            ("mes_example", "example_dialogue"),
        ],
        rest: examples_in_context,
    },
];

/// Files that are no characters: what each has, and what it is.
const OTHERS: [(&[&str], &str); 14] = [
    (
        &["chat_metadata"],
        "a chat of SillyTavern ('parlor dialect import' reads chats)",
    ),
    (
        &["user_name", "character_name"],
        "a chat of SillyTavern ('parlor dialect import' reads chats)",
    ),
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

/// The character of a file that is no card, if it is one of another program.
///
/// # Errors
/// [`CardError::NoCharacter`] for a file of another kind.
pub(super) fn read(file: &Members) -> Result<Option<ForeignCharacter>, CardError> {
    // Some programs write several forms side by side: the common one is the best known.
    if file.has("first_mes") {
        return Ok(None);
    }
    if let Some(form) = FORMS.iter().find(|form| (form.is_it)(file)) {
        let foreign = form.read(file.clone());
        if TOLD.iter().any(|key| !foreign.data.text(key).is_empty()) {
            return Ok(Some(foreign));
        }
    }
    let texts = TEXTS_V1.iter().filter(|key| file.has(key)).count();
    let is_other = |marks: &[&str]| marks.iter().all(|key| file.has(key));
    if texts < 2
        && let Some((_, what)) = OTHERS.iter().find(|(marks, _)| is_other(marks))
    {
        return Err(CardError::NoCharacter((*what).to_owned()));
    }
    let others: Vec<&str> = file
        .names()
        .filter(|name| !CARD_FIELDS.contains(name))
        .collect();
    if texts > 0 || others.is_empty() {
        return Ok(None);
    }
    Err(CardError::NoCharacter(format!(
        "a file with {}: nothing in it says who somebody is (description, personality, first_mes ..)",
        listed(&others)
    )))
}

/// What to do with a lorebook where a character is wanted.
pub(super) fn lorebook() -> CardError {
    CardError::NoCharacter(
        "a lorebook: it joins a character, with '--lorebook' of 'parlor card import' or 'lorebooks' \
         in a world file"
            .to_owned(),
    )
}

impl ForeignFormat {
    fn read(&self, mut file: Members) -> ForeignCharacter {
        let mut data = Members::default();
        data.put("name", &name(&mut file));
        for (to, from) in self.texts {
            let text = file.text(from);
            if !text.is_empty() {
                data.put(to, &text);
                file.remove(from);
            }
        }
        for shared in ["tags", "alternate_greetings", "character_book"] {
            if file.has_items(shared) && !data.has(shared) {
                data.put_from(shared, &file, shared);
                file.remove(shared);
            }
        }
        (self.rest)(&mut file, &mut data);
        let examples = data.text("mes_example");
        if !examples.is_empty() {
            data.put("mes_example", &with_macros(&examples));
        }
        let unused: Vec<&str> = file.names().filter(|name| !is_bookkeeping(name)).collect();
        let mut warnings = Vec::new();
        if !unused.is_empty() {
            warnings.push(format!(
                "what {} has besides is kept, but not used: {}",
                self.what,
                listed(&unused)
            ));
        }
        let mut extensions = data.object("extensions").unwrap_or_default();
        extensions.put(self.key, &file);
        data.put("extensions", &extensions);
        ForeignCharacter {
            what: self.what,
            data,
            warnings,
        }
    }
}

/// Examples in which the other is called "You", as this format calls them.
fn with_macros(examples: &str) -> String {
    let lines = examples
        .split('\n')
        .map(|line| match line.strip_prefix("You:") {
            Some(words) => format!("{{{{user}}}}:{words}"),
            None => line.to_owned(),
        });
    lines.collect::<Vec<_>>().join("\n")
}

/// Takes out what somebody is called; lists of profiles have several words for it.
fn name(file: &mut Members) -> String {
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

/// Ids, dates and versions: nobody misses them.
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

/// Takes out the texts under a key, one a line.
fn lines(file: &mut Members, key: &str) -> String {
    let texts = file.text_or_texts(key, TEXTS_MAX);
    if !texts.is_empty() {
        file.remove(key);
    }
    texts.join("\n")
}

fn agnai(file: &mut Members, data: &mut Members) {
    let persona = file.object("persona").unwrap_or_default();
    let attributes = persona.object("attributes").unwrap_or_default();
    let is_text = matches!(persona.text("kind").as_str(), "text" | "");
    let told = attributes.names().map(|name| {
        let texts = attributes.text_or_texts(name, TEXTS_MAX).join(", ");
        if is_text {
            texts
        } else {
            format!("{name}: {texts}")
        }
    });
    data.put("description", &told.collect::<Vec<_>>().join("\n"));
    file.remove("persona");
    for (to, from) in [
        ("alternate_greetings", "alternateGreetings"),
        ("character_book", "characterBook"),
    ] {
        data.put_from(to, file, from);
        file.remove(from);
    }
    let mut extensions = file.object("extensions").unwrap_or_default();
    extensions.put_from("depth_prompt", file, "insert");
    file.remove("insert");
    file.remove("extensions");
    data.put("extensions", &extensions);
}

fn eliza(file: &mut Members, data: &mut Members) {
    let mut told = vec![lines(file, "bio"), lines(file, "lore")];
    let adjectives = file.text_or_texts("adjectives", TEXTS_MAX);
    if !adjectives.is_empty() {
        told.push(format!("{{{{char}}}} is {}.", adjectives.join(", ")));
        file.remove("adjectives");
    }
    if let Some(mut style) = file.object("style") {
        told.push(lines(&mut style, "all"));
        told.push(lines(&mut style, "chat"));
        file.put("style", &style);
    }
    told.retain(|text| !text.is_empty());
    data.put("description", &told.join("\n"));
    let me = data.text("name");
    let mut examples = String::new();
    for talk in file
        .get::<Vec<Vec<Members>>>("messageExamples")
        .unwrap_or_default()
    {
        examples.push_str("<START>\n");
        for said in talk {
            let who = said.text("user") + &said.text("name");
            let is_me = who == me || matches!(who.as_str(), "{{agentName}}" | "{{char}}");
            let who = if is_me { "{{char}}" } else { "{{user}}" };
            let words = said.object("content").map(|content| content.text("text"));
            examples.push_str(&format!("{who}: {}\n", words.unwrap_or_default()));
        }
    }
    if !examples.is_empty() {
        data.put("mes_example", &examples);
        file.remove("messageExamples");
    }
    likes(file, data, "topics");
}

/// What somebody likes to talk about is in this program's own part of a card.
fn likes(file: &mut Members, data: &mut Members, key: &str) {
    let topics = file.text_or_texts(key, TEXTS_MAX);
    if !topics.is_empty() {
        data.put("extensions", &json!({ "parlor": { "likes": topics } }));
        file.remove(key);
    }
}

/// The text about a character may go on with dialogues, as in a prompt.
fn examples_in_context(_: &mut Members, data: &mut Members) {
    let context = data.text("description");
    if let Some((persona, examples)) = context.split_once("<START>")
        && !data.has("mes_example")
    {
        data.put("description", &persona.trim_end());
        data.put("mes_example", &format!("<START>{examples}"));
    }
}

/// Somebody of a simulated crowd.
fn profile(file: &mut Members, data: &mut Members) {
    let mut told = vec![lines(file, "persona")];
    for key in ["user_char", "bio", "description"] {
        let text = lines(file, key);
        if !told.contains(&text) {
            told.push(text);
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
            told.push(format!("{key}: {text}"));
            file.remove(key);
        }
    }
    told.retain(|text| !text.is_empty());
    data.put("description", &told.join("\n"));
    let topics = ["interested_topics", "interests", "topics"];
    if let Some(key) = topics.into_iter().find(|key| file.has(key)) {
        likes(file, data, key);
    }
}
