//! The file of an ordinary world: people who ask each other questions, know some news, and each keep a secret. One of them
//! lies about it.

use super::cast;
use super::lines::{TomlLines, inline_table};
use super::wording::DraftWording;
use crate::draft::numbered;
use crate::forms::{NEWS, QUESTIONS};
use crate::part::DraftPart;
use toml_edit::Array;

/// The bond at which a character tells their secret. One kind line is enough.
const TRUST: f64 = 0.2;

/// The text of the world file for a draft that is no mystery.
pub(super) fn world_file(wording: &DraftWording<'_>) -> String {
    let mut out = TomlLines::default();
    let name = &wording.draft.brief.name;
    let introduction = format!(
        "A drafted world.\n\n    parlor play {name}.toml     plays one conversation\n    parlor up {name}.toml       serves it"
    );
    cast::write_head(&mut out, wording, &introduction);
    write_rules(&mut out);
    cast::write_dialects(&mut out);
    write_script(&mut out, wording);
    for number in wording.character_numbers() {
        write_character(&mut out, wording, number);
    }

    write_questions_and_answers(&mut out, wording);

    write_news(&mut out, wording);
    write_secrets(&mut out, wording);
    out.into_text()
}

/// Ends `[world]` with the pace, and writes the mechanics and `[crisis]`.
fn write_rules(out: &mut TomlLines) {
    out.set("pace", "2s").remark("a pause between lines");
    out.table("[mechanics.exchange_limit]");
    out.set("max", QUESTIONS as i64 + 2)
        .remark("a conversation ends after so many lines");
    out.table("[mechanics.rooms]")
        .remark("people may sit down with them");
    out.table("[crisis]")
        .set("story", true)
        .remark("talks begin as stories, whose dangers are fiction");
}

/// Writes what people can ask, and the answers that all characters share.
fn write_questions_and_answers(out: &mut TomlLines, wording: &DraftWording<'_>) {
    cast::write_questions(out, wording);
    for number in 0..QUESTIONS {
        let question = wording.entry(DraftPart::Topics, "question", number);
        out.list(&numbered("question", number), [question.text])
            .mark_if_fallback(question.is_fallback);
    }
    out.list("secret", wording.asking_words("secret"));

    cast::write_answers(out, wording);
    out.list("secret", wording.variants("too-soon", &[]));
    out.list(
        "opinion",
        wording.variants("opinion", &[("name", "#other#")]),
    );
}

/// Writes the rules by which the characters talk to each other. Each line answers the question that it hears, and asks
/// the next.
fn write_script(out: &mut TomlLines, wording: &DraftWording<'_>) {
    out.list("greeting", wording.variants("hello", &[]));
    out.list("parting", wording.variants("parting", &[]));
    for occasion in ["open", "reply"] {
        out.list(
            occasion,
            (0..QUESTIONS).map(|number| format!("#greeting# {}", question_symbol(number))),
        );
    }
    out.list("last", ["#parting#"]);

    for number in 0..QUESTIONS {
        let key = numbered("question", number);
        let question = wording.field(DraftPart::Topics, &key);
        out.paragraph()
            .list(&key, [question.text])
            .mark_if_fallback(question.is_fallback);
        out.list(&format!("cue:{key}"), [question.text]);
        for (speaker, slug) in wording.slugs.iter().enumerate() {
            let answer = wording.entry(DraftPart::Talk(speaker), "answer", number);
            let endings = [
                ("reply", question_symbol(number + 1)),
                ("last", "#parting#".to_owned()),
            ];
            for (occasion, ending) in endings {
                let line = format!("{} {ending}", answer.text);
                out.list(&format!("{occasion}:{key}@{slug}"), [line])
                    .mark_if_fallback(answer.is_fallback);
            }
        }
    }
}

/// The grammar's symbol for a question. After the last question comes the first again.
fn question_symbol(number: usize) -> String {
    format!("#{}#", numbered("question", number % QUESTIONS))
}

fn write_character(out: &mut TomlLines, wording: &DraftWording<'_>, number: usize) {
    cast::write_character(out, wording, number, None);
    for question in 0..QUESTIONS {
        let answer = wording.entry(DraftPart::Talk(number), "answer", question);
        out.list(&numbered("question", question), [answer.text])
            .mark_if_fallback(answer.is_fallback);
    }

    let friend = &wording.slugs[wording.plan.cast[number].friends[0]];
    let opinion = wording.field(DraftPart::Talk(number), "opinion");
    out.list(&format!("about-{friend}"), [opinion.text])
        .mark_if_fallback(opinion.is_fallback);
}

fn write_news(out: &mut TomlLines, wording: &DraftWording<'_>) {
    out.comment("The news. Each piece is known to some of them.");
    for number in 0..NEWS {
        let news = wording.entry(DraftPart::Topics, "news", number);
        // `informers` has each character once, in a random order, so this deals the news out evenly.
        let knowers = wording.plan.informers.iter().skip(number).step_by(NEWS);
        wording.begin_fact(out, &numbered("news", number));
        out.set("text", news.text)
            .mark_if_fallback(news.is_fallback);
        out.list(
            "known_by",
            knowers.map(|informer| &wording.slugs[*informer]),
        );
        out.list("asked_by", wording.asking_words("news"));
    }
}

/// Writes each character's secret, and the lie that covers one of them. The liar is the plan's culprit.
fn write_secrets(out: &mut TomlLines, wording: &DraftWording<'_>) {
    let liar = wording.plan.culprit;
    out.comment(
        "The secrets. A kind word earns each of them, but for the liar's, which needs the hint.",
    );
    for (number, slug) in wording.slugs.iter().enumerate() {
        let confession = wording.field(DraftPart::Secret(number), "confession");
        let values = [
            ("name", wording.name(number)),
            ("confession", confession.text),
        ];
        let condition = if number == liar {
            inline_table([("knows", Array::from_iter(["hint"]))])
        } else {
            inline_table([("trust", TRUST)])
        };

        wording.begin_fact(out, &format!("secret-{}", number + 1));
        out.set("text", wording.phrase("secret-note", &values))
            .mark_if_fallback(confession.is_fallback);
        out.list("known_by", [slug])
            .set("secret", true)
            .set("tell_if", condition);
        out.set("says", wording.variant("secret-says", number, &values));
        out.list("asked_by", wording.asking_words("secret"));
    }
    write_lie_and_hint(out, wording, liar);
}

/// Writes the denial with which `liar` covers their secret, and the hint from their friends that unlocks it.
fn write_lie_and_hint(out: &mut TomlLines, wording: &DraftWording<'_>, liar: usize) {
    let values = [("name", wording.name(liar))];
    wording.begin_fact(out, "lie");
    out.set("text", wording.phrase("denial-note", &values));
    out.list("known_by", [&wording.slugs[liar]])
        .set("covers", format!("secret-{}", liar + 1));
    out.set("says", wording.phrase("denial-says", &values));
    out.list("asked_by", wording.asking_words("secret"));

    let friends = wording.plan.cast[liar].friends.iter();
    wording.begin_fact(out, "hint");
    out.set("text", wording.phrase("hint-note", &values));
    out.list("known_by", friends.map(|friend| &wording.slugs[*friend]));
    out.set("says", wording.phrase("hint-says", &values));
    out.list("asked_by", wording.asking_words("lying"));
}
