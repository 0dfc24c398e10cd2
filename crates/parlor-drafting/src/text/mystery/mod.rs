//! The file of a mystery: its suspects, its notes, and what an accusation needs.

mod cues;
mod notes;

use self::notes::CaseNotes;
use super::cast;
use super::lines::TomlLines;
use super::wording::DraftWording;
use crate::device::NoteTopic;
use crate::draft::numbered;
use crate::part::DraftPart;
use crate::phrasebook::fill;

/// The answers for which Parlor has English ones of its own.
#[rustfmt::skip] // one word a line would hide the list
const REACTIONS: [&str; 11] = [
    "note-own", "note-exposed", "note-witnessed", "note-about-me", "note-news", "nothing-new", "accused", "other-accused",
    "note-not-enough", "notes-unrelated", "notes-for-another",
];
/// The questions that can be put to all suspects at once.
const GENERAL_TOPICS: [NoteTopic; 3] = [NoteTopic::Where, NoteTopic::Odd, NoteTopic::Suspect];

pub(super) fn world_file(wording: &DraftWording<'_>) -> String {
    let notes = CaseNotes::of(wording);
    let mut out = TomlLines::default();
    write_setting(&mut out, wording);
    for number in wording.character_numbers() {
        write_suspect(&mut out, wording, number);
    }
    write_questions(&mut out, wording, &notes);
    write_answers(&mut out, wording, &notes);
    notes.write(&mut out);
    write_mystery(&mut out, wording, &notes);
    out.into_text()
}

/// Writes the head of the file, the mechanics and the dialects.
pub(super) fn write_setting(out: &mut TomlLines, wording: &DraftWording<'_>) {
    let name = &wording.draft.brief.name;
    let introduction = format!(
        "A drafted mystery. THIS FILE GIVES THE SOLUTION AWAY, so play first: parlor up {name}.toml"
    );

    cast::write_head(out, wording, &introduction);
    out.set("access", "session")
        .remark("each player has a case of their own");
    out.set("date", "none");

    out.table("[mechanics.rooms]");
    out.set("lines_max", wording.slugs.len() as i64)
        .remark("all of them can answer one question");
    out.set("pause", "1s");
    out.table("[mechanics.exchange_limit]")
        .set("max", 4)
        .remark("only where they talk to each other");

    cast::write_dialects(out);
    out.list("open", wording.variants("lounge-open", &[]));
    out.list("reply", wording.variants("lounge-reply", &[]));
}

/// Writes a suspect's table, with their own answers about the victim, their grudge and their guilt.
fn write_suspect(out: &mut TomlLines, wording: &DraftWording<'_>, number: usize) {
    let portrait = wording.field(DraftPart::Scene, "portrait").text;
    let grudge = wording.entry(DraftPart::Motives, "grudge", number).text;
    let background = format!(
        "{portrait} {} {grudge} {}",
        crime_sentence(wording),
        wording.phrase("conduct", &[])
    );
    cast::write_character(out, wording, number, Some(&background));

    // Each pair is a question and the field of the draft that answers it.
    let own_grudge = numbered("grudge", number);
    for (question, key) in [
        (own_grudge.as_str(), "hurt"),
        ("victim", "memory"),
        ("terms", "hurt"),
        ("guilty", "denial"),
    ] {
        let answer = wording.field(DraftPart::Suspect(number), key);
        out.list(question, [answer.text])
            .mark_if_fallback(answer.is_fallback);
    }
}

/// Writes the table of questions. Each key names a question, and lists the words by which a player can ask it. The
/// answers stand under the same keys, in [`write_answers`] and [`write_suspect`].
fn write_questions(out: &mut TomlLines, wording: &DraftWording<'_>, notes: &CaseNotes<'_>) {
    cast::write_questions(out, wording);
    // These ask whether the suspect did it, how they got on with the victim, what happened and when, when they last saw
    // the victim, and who has a key.
    for key in ["guilty", "terms", "what", "when", "last", "access"] {
        out.list(key, wording.asking_words(key));
    }
    for topic in [NoteTopic::Found, NoteTopic::Means] {
        out.list(topic.asking_words_key(), cues::of_topic(wording, topic));
    }
    for number in wording.character_numbers() {
        out.list(&numbered("grudge", number), notes.cues_of_motive(number));
    }
    write_questions_about_victim(out, wording);
}

/// Writes the questions what the victim was like and what their position was, in every way of naming the victim.
fn write_questions_about_victim(out: &mut TomlLines, wording: &DraftWording<'_>) {
    let victim = wording.field(DraftPart::Crime, "victim").text;
    let the_victim = wording.phrase("the-victim", &[]);
    // A player may say one word of the name, the whole name, or "the victim". Words of up to three bytes are not used
    // alone, which leaves out "Mr" and "Mrs", but also short names.
    let names: Vec<_> = victim
        .split(' ')
        .filter(|word| word.len() > "Mrs".len())
        .chain([victim, &the_victim])
        .collect();

    for key in ["victim", "position"] {
        let mut phrases: Vec<_> = wording
            .asking_words(key)
            .iter()
            .flat_map(|phrase| names.iter().map(|name| fill(phrase, &[("victim", name)])))
            .collect();
        phrases.dedup();
        out.list(key, phrases);
    }
}

/// Writes the answers that any suspect gives to the obvious questions, also after they have become notes.
fn write_answers(out: &mut TomlLines, wording: &DraftWording<'_>, notes: &CaseNotes<'_>) {
    cast::write_answers(out, wording);
    out.list("last", wording.variants("last-seen", &[]));
    out.list(
        "position",
        [wording.field(DraftPart::Scene, "portrait").text],
    );
    out.list("what", [crime_sentence(wording)]);
    out.list("access", wording.variants("own-key", &[]));
    for topic in [NoteTopic::When, NoteTopic::Found, NoteTopic::Means] {
        out.list(topic.asking_words_key(), notes.text_on(topic));
    }
    write_reactions(out, wording);
}

/// Writes what suspects say when they are shown notes or accused. In English, Parlor's own answers do for all but one.
pub(super) fn write_reactions(out: &mut TomlLines, wording: &DraftWording<'_>) {
    if wording.draft.brief.is_english() {
        out.list("nothing-new", wording.variants("nothing-new", &[]));
        return;
    }
    for key in REACTIONS {
        let variants = wording.variants(key, &[]);
        if !variants.is_empty() {
            out.list(key, variants);
        }
    }
}

/// Writes `[mystery]`: what the player is told at the start, the solution, and the evidence that an accusation needs.
fn write_mystery(out: &mut TomlLines, wording: &DraftWording<'_>, notes: &CaseNotes<'_>) {
    write_briefing(out, wording);
    write_solution(out, wording);
    write_evidence(out, wording, notes);
}

/// Begins `[mystery]` with the briefing, the suggested questions and the rules of the case.
fn write_briefing(out: &mut TomlLines, wording: &DraftWording<'_>) {
    let draft = wording.draft;
    let portrait = wording.field(DraftPart::Scene, "portrait");
    let opening = [draft.premise(), draft.value(DraftPart::Setting, "about")]
        .into_iter()
        .find(|text| !text.is_empty());
    let briefing = format!(
        "{}\n\n{} {}\n\n{} {}",
        opening.unwrap_or_default(),
        portrait.text,
        crime_sentence(wording),
        wording.phrase("task", &[("count", &wording.slugs.len().to_string())]),
        wording.phrase("advice", &[])
    );
    let crime_has_fallback = draft
        .finished_part(DraftPart::Crime)
        .is_some_and(|saved| !saved.fallbacks.is_empty());

    out.table("[mystery]")
        .set("briefing", briefing)
        .mark_if_fallback(crime_has_fallback || portrait.is_fallback);
    out.list(
        "questions",
        GENERAL_TOPICS.map(|topic| wording.phrase(topic.question_key(), &[])),
    );
    // An accusation needs two notes for each innocent suspect.
    out.set("facts_min", 2 * (wording.slugs.len() as i64 - 1))
        .remark("the notes that an accusation needs");
    if draft.brief.hides_solution {
        out.set("hide_solution", true)
            .remark("neither the check nor the editor shows it unasked");
    }
}

/// Continues `[mystery]` with the culprit, the explanation of the case, and the confession.
fn write_solution(out: &mut TomlLines, wording: &DraftWording<'_>) {
    let draft = wording.draft;
    let culprit = wording.plan.culprit;
    let how = wording.field(DraftPart::Truth, "how");
    let values = [
        ("name", wording.name(culprit)),
        (
            "motive",
            wording.entry(DraftPart::Motives, "grudge", culprit).text,
        ),
        ("how", how.text),
    ];
    let confession = wording.field(DraftPart::Truth, "confession");
    let mut truth = vec![wording.phrase("verdict", &values)];
    truth.extend(
        draft
            .devices
            .iter()
            .map(|cast| wording.device_phrase(cast, "solution").text),
    );
    out.set("culprit", &wording.slugs[culprit]);
    out.set("truth", truth.join("\n\n"))
        .mark_if_fallback(how.is_fallback);
    out.set("last_words", confession.text)
        .mark_if_fallback(confession.is_fallback);
}

/// Writes the two questions of an accusation, about the culprit's motive and cover, with the notes that answer them.
fn write_evidence(out: &mut TomlLines, wording: &DraftWording<'_>, notes: &CaseNotes<'_>) {
    let culprit = wording.plan.culprit;
    let victim = [("victim", wording.draft.value(DraftPart::Crime, "victim"))];
    for (question, ids) in [
        ("evidence-motive", vec![notes.motive_of(culprit)]),
        ("evidence-cover", notes.against_culprit()),
    ] {
        out.table("[[mystery.evidence]]")
            .set("question", wording.phrase(question, &victim))
            .list("notes", ids);
    }
}

/// Says what has happened. After a crime that the victim has survived, it adds why they can't be questioned.
fn crime_sentence(wording: &DraftWording<'_>) -> String {
    let [crime, victim, scene, object] =
        ["crime", "victim", "scene", "object"].map(|key| wording.field(DraftPart::Crime, key).text);
    let time = wording.phrase("last-night", &[]);
    let values = [
        ("victim", victim),
        ("place", scene),
        ("time", &time),
        ("thing", object),
    ];
    match crime {
        "murder" => wording.phrase(crime, &values),
        _ => format!(
            "{} {}",
            wording.phrase(crime, &values),
            wording.phrase("unavailable", &values)
        ),
    }
}
