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

pub(super) fn text(wording: &DraftWording<'_>) -> String {
    let notes = CaseNotes::of(wording);
    let mut out = TomlLines::default();
    setting(&mut out, wording);
    for number in wording.numbers() {
        suspect(&mut out, wording, number);
    }
    questions(&mut out, wording, &notes);
    answers(&mut out, wording, &notes);
    notes.write(&mut out);
    mystery(&mut out, wording, &notes);
    out.into_text()
}

pub(super) fn setting(out: &mut TomlLines, wording: &DraftWording<'_>) {
    let name = &wording.draft.brief.name;
    let introduction = format!(
        "A drafted mystery. THIS FILE GIVES THE SOLUTION AWAY, so play first: parlor up {name}.toml"
    );

    cast::head(out, wording, &introduction);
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

    cast::dialects(out);
    out.list("open", wording.variants("lounge-open", &[]));
    out.list("reply", wording.variants("lounge-reply", &[]));
}

fn suspect(out: &mut TomlLines, wording: &DraftWording<'_>, number: usize) {
    let portrait = wording.field(DraftPart::Scene, "portrait").text;
    let grudge = wording.entry(DraftPart::Motives, "grudge", number).text;
    let background = format!(
        "{portrait} {} {grudge} {}",
        crime(wording),
        wording.phrase("conduct", &[])
    );
    cast::character(out, wording, number, Some(&background));

    let own_grudge = numbered("grudge", number);
    for (question, key) in [
        (own_grudge.as_str(), "hurt"),
        ("victim", "memory"),
        ("terms", "hurt"),
        ("guilty", "denial"),
    ] {
        let answer = wording.field(DraftPart::Suspect(number), key);
        out.list(question, [answer.text]).mark(answer.is_fallback);
    }
}

fn questions(out: &mut TomlLines, wording: &DraftWording<'_>, notes: &CaseNotes<'_>) {
    cast::questions(out, wording);
    for key in ["guilty", "terms", "what", "when", "last", "access"] {
        out.list(key, wording.asking_words(key));
    }
    for topic in [NoteTopic::Found, NoteTopic::Means] {
        out.list(topic.phrases().1, cues::of_topic(wording, topic));
    }
    for number in wording.numbers() {
        out.list(&numbered("grudge", number), notes.cues_of_motive(number));
    }

    let victim = wording.field(DraftPart::Crime, "victim").text;
    let nameless = wording.phrase("the-victim", &[]);
    let names: Vec<_> = victim
        .split(' ')
        .filter(|word| word.len() > "Mrs".len())
        .chain([victim, &nameless])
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

/// Anybody answers the obvious questions, also after they have become notes.
fn answers(out: &mut TomlLines, wording: &DraftWording<'_>, notes: &CaseNotes<'_>) {
    cast::answers(out, wording);
    out.list("last", wording.variants("last-seen", &[]));
    out.list(
        "position",
        [wording.field(DraftPart::Scene, "portrait").text],
    );
    out.list("what", [crime(wording)]);
    out.list("access", wording.variants("own-key", &[]));
    for topic in [NoteTopic::When, NoteTopic::Found, NoteTopic::Means] {
        out.list(topic.phrases().1, notes.text_on(topic));
    }
    reactions(out, wording);
}

pub(super) fn reactions(out: &mut TomlLines, wording: &DraftWording<'_>) {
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

fn mystery(out: &mut TomlLines, wording: &DraftWording<'_>, notes: &CaseNotes<'_>) {
    let draft = wording.draft;
    let culprit = wording.plan.culprit;
    let portrait = wording.field(DraftPart::Scene, "portrait");
    let opening = [draft.premise(), draft.value(DraftPart::Setting, "about")]
        .into_iter()
        .find(|text| !text.is_empty());
    let briefing = format!(
        "{}\n\n{} {}\n\n{} {}",
        opening.unwrap_or_default(),
        portrait.text,
        crime(wording),
        wording.phrase("task", &[("count", &wording.slugs.len().to_string())]),
        wording.phrase("advice", &[])
    );
    let has_plain_crime = draft
        .done(DraftPart::Crime)
        .is_some_and(|saved| !saved.fallbacks.is_empty());

    out.table("[mystery]")
        .set("briefing", briefing)
        .mark(has_plain_crime || portrait.is_fallback);
    out.list(
        "questions",
        GENERAL_TOPICS.map(|topic| wording.phrase(topic.phrases().0, &[])),
    );
    out.set("facts_min", 2 * (wording.slugs.len() as i64 - 1))
        .remark("the notes that an accusation needs");
    if draft.brief.hides_solution {
        out.set("hide_solution", true)
            .remark("neither the check nor the editor shows it unasked");
    }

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
            .map(|cast| wording.of_device(cast, "solution").text),
    );
    out.set("culprit", &wording.slugs[culprit]);
    out.set("truth", truth.join("\n\n")).mark(how.is_fallback);
    out.set("last_words", confession.text)
        .mark(confession.is_fallback);

    let victim = [("victim", draft.value(DraftPart::Crime, "victim"))];
    for (question, ids) in [
        ("evidence-motive", vec![notes.motive_of(culprit)]),
        ("evidence-cover", notes.against_culprit()),
    ] {
        out.table("[[mystery.evidence]]")
            .set("question", wording.phrase(question, &victim))
            .list("notes", ids);
    }
}

fn crime(wording: &DraftWording<'_>) -> String {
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
