//! The tables that an ordinary world and a mystery have in common: the head of the file, the cast and its answers.

use super::lines::{TomlLines, inline_table};
use super::wording::DraftWording;
use crate::part::DraftPart;
use crate::phrasebook::capitalised;
use uuid::Uuid;

/// The questions that every world recognises in English, and that are listed for other languages.
const TRANSLATED_QUESTIONS: [&str; 3] = ["hello", "who", "work"];
const COMMON_ANSWERS: [&str; 7] = [
    "hello",
    "thanks",
    "praise",
    "insult",
    "goodbye",
    "unknown",
    "listening",
];

/// Writes the opening comment, and the first keys of `[world]`.
pub(super) fn write_head(out: &mut TomlLines, wording: &DraftWording<'_>, introduction: &str) {
    let draft = wording.draft;
    let name = draft.brief.name.as_str();
    out.comment(&opening_comment(wording, introduction))
        .paragraph();

    let [title, about] = ["title", "about"].map(|key| wording.field(DraftPart::Setting, key));
    // The same brief always gives the same uid, so a draft that is redone stays the same world.
    let uid_source = format!("/drafts/{name}/{}/{}", draft.brief.seed, draft.brief.source);
    let uid = Uuid::new_v5(&Uuid::NAMESPACE_URL, uid_source.as_bytes());
    out.table("[world]").set("name", name);
    out.set("uid", uid.to_string());
    out.set("title", title.text)
        .mark_if_fallback(title.is_fallback);
    out.set("about", draft.premise_and_place())
        .mark_if_fallback(about.is_fallback);
    out.set("guests", true)
        .remark("the first lines of a talk need no account");
}

/// The comment at the top of the file: the `introduction`, how the file was made, and whether it has fallbacks.
fn opening_comment(wording: &DraftWording<'_>, introduction: &str) -> String {
    let draft = wording.draft;
    let mut comment = format!(
        "{introduction}\n\nA language model wrote its names and sayings, and Parlor made its structure from the seed {}. Change \
         it as you like.",
        draft.brief.seed
    );

    let mut parts_with_fallbacks = draft.parts();
    parts_with_fallbacks.retain(|part| {
        draft
            .finished_part(*part)
            .is_some_and(|saved| !saved.fallbacks.is_empty())
    });
    if !parts_with_fallbacks.is_empty() {
        comment += "\nWhere the model gave nothing usable, a line is marked as a plain fallback.";
    }
    if parts_with_fallbacks
        .iter()
        .any(|part| matches!(part, DraftPart::Phrases(_)))
    {
        comment += "\nStock phrases that are still English are plain fallbacks too.";
    }
    comment
}

/// Writes the dialects, up to the header of the grammar's rules.
pub(super) fn write_dialects(out: &mut TomlLines) {
    out.comment("A language model plays the characters where there is one. Otherwise the script below speaks.");
    out.table("[dialects.voice]")
        .set("kind", "llm")
        .set("fallback", "script");
    out.table("[dialects.script]").set("kind", "grammar");
    out.comment("What they say to each other.")
        .table("[dialects.script.rules]");
}

/// Writes a character's table, and the first of their own answers. `conduct` is added to the persona.
pub(super) fn write_character(
    out: &mut TomlLines,
    wording: &DraftWording<'_>,
    number: usize,
    conduct: Option<&str>,
) {
    let name = wording.name(number);
    let plan = &wording.plan.cast[number];
    let [looks, wants, greeting, saying, like, work] =
        ["looks", "wants", "greeting", "saying", "like", "work"]
            .map(|key| wording.field(DraftPart::Person(number), key));
    let job = wording.entry(DraftPart::Cast, "job", number);
    let about = format!("{}. {}", capitalised(job.text), looks.text);
    let premise = wording.draft.premise_and_place();
    let persona: Vec<_> = [about.as_str(), &premise]
        .into_iter()
        .chain(conduct)
        .collect();

    out.table("[[characters]]");
    out.set("name", name)
        .mark_if_fallback(wording.entry(DraftPart::Cast, "name", number).is_fallback);
    out.set("slug", &wording.slugs[number]);
    out.set("about", &about)
        .mark_if_fallback(job.is_fallback || looks.is_fallback);
    out.set("persona", persona.join(" "));
    out.set("wants", wants.text)
        .mark_if_fallback(wants.is_fallback);
    out.set("greeting", greeting.text)
        .mark_if_fallback(greeting.is_fallback);
    out.list("catchphrases", [saying.text])
        .mark_if_fallback(saying.is_fallback);
    out.list("likes", [like.text])
        .mark_if_fallback(like.is_fallback);
    out.set(
        "traits",
        inline_table(plan.traits.map(|(name, value, _)| (name, value))),
    );
    out.list(
        "friends",
        plan.friends.iter().map(|friend| &wording.slugs[*friend]),
    );
    out.set("style", "line").set("dialect", "voice");

    out.table("[characters.answers]");
    let who = wording.phrase("who", &[("name", name)]);
    out.list("who", [format!("{who} {}.", capitalised(job.text))]);
    out.list("work", [work.text])
        .mark_if_fallback(work.is_fallback);
    out.list("likes", [format!("{}.", capitalised(like.text))]);
}

/// Writes the header of `[questions]`, and its entries for another language than English.
pub(super) fn write_questions(out: &mut TomlLines, wording: &DraftWording<'_>) {
    out.comment("Questions that a person may ask, each with the words that ask it.")
        .table("[questions]");
    if !wording.draft.brief.is_english() {
        for key in TRANSLATED_QUESTIONS {
            out.list(key, wording.asking_words(key));
        }
    }
}

/// Writes the header of `[answers]`, and the answers that every world has.
pub(super) fn write_answers(out: &mut TomlLines, wording: &DraftWording<'_>) {
    out.comment(
        "What anybody answers a person without a model. A character's own answers come first.",
    );
    out.table("[answers]");
    for key in COMMON_ANSWERS {
        out.list(key, wording.variants(key, &[]));
    }
    out.list("place", [wording.field(DraftPart::Setting, "about").text]);
}
