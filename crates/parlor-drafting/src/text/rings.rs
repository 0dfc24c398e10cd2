//! The file of a mystery that was begun in format 1, before there were devices.
//!
//! Everybody has a motive, and lies about where they were. Something that an innocent has dropped makes them admit where
//! they really were, and who else was there, which clears that one. Two things lay at the scene: the
//! culprit's, and one that an innocent had lost.

use super::lines::{TomlLines, inline_table};
use super::wording::{DraftWording, FieldText};
use super::{cast, mystery};
use crate::part::DraftPart;
use crate::plan::{AlibiRing, RingOpening};
use parlor_model::text::words::{self, is_filler};
use toml_edit::{Array, Value};

/// The bond at which a suspect tells what they have found. One compliment is enough.
const TRUST: f64 = 0.2;
/// Shorter words of a place or a thing are mostly articles and prepositions, and don't ask for it.
const SUBJECT_BYTES_MIN: usize = 4;
/// The id of the fact that says what lay at the scene.
const FINDS: &str = "finds";

pub(super) fn world_file(wording: &DraftWording<'_>) -> String {
    let mut case = CaseWriter {
        out: TomlLines::default(),
        wording,
        time: wording.phrase("time", &[]),
    };
    mystery::write_setting(&mut case.out, wording);
    case.write_suspects();

    case.write_open_facts();
    case.write_lies();
    for ring in &wording.plan.rings {
        case.write_alibis(ring);
    }
    case.write_evidence();
    case.write_mystery();
    case.out.into_text()
}

/// The keys of a `[[facts]]` table in which the facts of a drafted mystery differ.
#[derive(Default)]
struct DraftedFact {
    id: String,
    text: String,
    says: String,
    is_fallback: bool,
    /// `None` if everybody knows it.
    teller: Option<usize>,
    /// The condition on which it is told. A fact that has one is a secret.
    condition: Option<Value>,
    /// The keys of the phrases for its question, and for the words that ask for it.
    question: Option<(&'static str, &'static str)>,
    /// Further words that ask for it.
    subjects: Vec<String>,
}

struct CaseWriter<'a> {
    out: TomlLines,
    wording: &'a DraftWording<'a>,
    time: String,
}

impl<'a> CaseWriter<'a> {
    fn write_suspects(&mut self) {
        let wording = self.wording;
        let out = &mut self.out;
        let conduct = wording.phrase("conduct", &[]);
        for number in wording.character_numbers() {
            cast::write_character(out, wording, number, Some(&conduct));
            out.list("guilty", [wording.variant("guilty", number, &[])]);
        }

        cast::write_questions(out, wording);
        out.list("guilty", wording.asking_words("guilty"));
        cast::write_answers(out, wording);
        mystery::write_reactions(out, wording);
    }

    /// Writes the facts that need no other note: the crime, the two things at the scene, and each suspect's motive.
    fn write_open_facts(&mut self) {
        let wording = self.wording;
        self.out.comment("What anybody can find out by asking: the crime, what lay at the scene, and a motive for each.");
        let crime = self.crime_sentence();
        self.write_fact(DraftedFact {
            id: "crime".to_owned(),
            text: crime.clone(),
            is_fallback: self.crime_has_fallback(),
            question: Some(("what-happened", "what")),
            ..DraftedFact::default()
        });

        // They are named in the order of the cast, which says nothing about who is guilty.
        let mut owners = [wording.plan.culprit, self.decoy()];
        owners.sort_unstable();
        let [thing, other] = owners.map(|owner| self.thing_of(owner));
        let values = [("thing", thing.text), ("other", other.text)];
        self.write_fact(DraftedFact {
            id: FINDS.to_owned(),
            teller: Some(wording.plan.scene_finder),
            is_fallback: thing.is_fallback || other.is_fallback,
            question: Some(("what-did-you-notice", "odd")),
            ..self.fact_from_phrases("finds", 0, &values)
        });

        for number in wording.character_numbers() {
            let motive = wording.entry(DraftPart::Motives, "grudge", number);
            self.write_fact(DraftedFact {
                id: id_of("motive", number),
                text: motive.text.to_owned(),
                says: wording.variant("motive-says", number, &[("motive", motive.text)]),
                is_fallback: motive.is_fallback,
                teller: Some(wording.plan.informers[number]),
                question: Some(("whom-do-you-suspect", "suspect")),
                ..DraftedFact::default()
            })
            .list("accuses", [&wording.slugs[number]]);
        }
    }

    /// Writes each suspect's false claim about where they were.
    fn write_lies(&mut self) {
        let wording = self.wording;
        self.out.comment(
            "The lies. Each is told until the player has heard the secret that it covers.",
        );
        for number in wording.character_numbers() {
            let claim = wording.variant("claim", number, &[]);
            let values = [
                ("name", wording.name(number)),
                ("claim", &claim),
                ("time", &self.time),
            ];
            let lie = DraftedFact {
                id: id_of("lie", number),
                teller: Some(number),
                question: Some(("where-were-you", "where")),
                ..self.fact_from_phrases("claim", number, &values)
            };
            self.write_fact(lie)
                .set("covers", id_of("admission", number))
                .list("clears", [&wording.slugs[number]]);
        }
    }

    /// Writes the find that opens a ring, and then each member's admission and testimony.
    fn write_alibis(&mut self, ring: &AlibiRing) {
        let wording = self.wording;
        self.out.comment(
            "A chain of clues. Each admission leads to a testimony, which clears the next suspect.",
        );
        let mut opening_note = self.write_trace(ring);

        for (position, member) in ring.members.iter().copied().enumerate() {
            let admission = self.admission(member, "admit", &opening_note);
            self.write_fact(admission);

            let next_member = ring.members[(position + 1) % ring.members.len()];
            let place = self.place_of(next_member);
            let values = [
                ("teller", wording.name(member)),
                ("name", wording.name(next_member)),
                ("place", place.text),
            ];
            opening_note = id_of("testimony", member);
            self.write_fact(DraftedFact {
                id: opening_note.clone(),
                teller: Some(member),
                is_fallback: place.is_fallback,
                condition: Some(knows_note(&id_of("admission", member))),
                question: Some(("whom-did-you-see", "saw")),
                ..self.fact_from_phrases("with", member, &values)
            })
            .list("clears", [&wording.slugs[next_member]]);
        }
    }

    /// Writes the fact that the first member of a ring has dropped something, and returns its id.
    fn write_trace(&mut self, ring: &AlibiRing) -> String {
        let first = ring.members[0];
        let (thing, place) = (self.thing_of(first), self.place_of(first));
        let values = [
            ("name", self.wording.name(first)),
            ("thing", thing.text),
            ("place", place.text),
        ];
        let condition = match ring.opening {
            RingOpening::Nothing => None,
            RingOpening::Trust => Some(inline_table([("trust", TRUST)])),
            RingOpening::Testimony => Some(knows_note(&id_of("testimony", ring.finder))),
        };

        let question = if condition.is_some() {
            "what-else"
        } else {
            "what-did-you-notice"
        };
        self.write_fact(DraftedFact {
            id: id_of("trace", first),
            teller: Some(ring.finder),
            is_fallback: thing.is_fallback || place.is_fallback,
            condition,
            question: Some((question, "odd")),
            ..self.fact_from_phrases("trace", first, &values)
        });
        id_of("trace", first)
    }

    /// A suspect's admission. It is a secret without a question: the player has to put the note `opening` to the
    /// suspect.
    fn admission(&self, number: usize, phrase: &str, opening: &str) -> DraftedFact {
        let wording = self.wording;
        let confession = wording.field(DraftPart::Secret(number), "confession");
        let place = self.place_of(number);
        let values = [
            ("name", wording.name(number)),
            ("place", place.text),
            ("confession", confession.text),
        ];

        let book = wording.draft.brief.phrasebook();
        let mut subjects = [place.text, self.thing_of(number).text]
            .map(|subject| words::query_terms(book.bare(subject)))
            .concat();
        subjects.retain(|word| !is_filler(word) && (word.len() >= SUBJECT_BYTES_MIN));
        DraftedFact {
            id: id_of("admission", number),
            teller: Some(number),
            is_fallback: confession.is_fallback || place.is_fallback,
            condition: Some(knows_note(opening)),
            subjects,
            ..self.fact_from_phrases(phrase, number, &values)
        }
    }

    /// Writes to whom the two things at the scene belong. The culprit is named last, by the last witness of the chain.
    fn write_evidence(&mut self) {
        let wording = self.wording;
        let (culprit, decoy) = (wording.plan.culprit, self.decoy());
        let last_witness = wording
            .plan
            .rings
            .iter()
            .flat_map(|ring| &ring.members)
            .last()
            .copied()
            .unwrap_or_default();
        self.out.comment(
            "The things at the scene. One is a false lead, and the other breaks the culprit's lie.",
        );

        let informer = wording.plan.informers[decoy];
        let fact = self.ownership(decoy, informer, &[FINDS]);
        let lost = inline_table([(&wording.slugs[decoy], wording.phrase("lost", &[]))]);
        self.write_fact(fact)
            .list("accuses", [&wording.slugs[decoy]])
            .set("replies", lost);

        let fact = self.ownership(
            culprit,
            last_witness,
            &[FINDS, &id_of("testimony", last_witness)],
        );
        self.write_fact(fact)
            .list("accuses", [&wording.slugs[culprit]]);
        let admission = self.admission(culprit, "scene", &id_of("owner", culprit));
        self.write_fact(admission)
            .list("accuses", [&wording.slugs[culprit]]);
    }

    /// The fact in which `teller` says whose a thing is, once the player has the `needed` notes.
    fn ownership(&self, owner: usize, teller: usize, needed: &[&str]) -> DraftedFact {
        let wording = self.wording;
        let thing = self.thing_of(owner);
        let values = [
            ("teller", wording.name(teller)),
            ("name", wording.name(owner)),
            ("thing", thing.text),
        ];
        DraftedFact {
            id: id_of("owner", owner),
            teller: Some(teller),
            is_fallback: thing.is_fallback,
            condition: Some(inline_table([(
                "knows",
                Array::from_iter(needed.iter().copied()),
            )])),
            question: Some(("whose-things", "whose")),
            ..self.fact_from_phrases("owner", owner, &values)
        }
    }

    /// Writes `[mystery]`: the briefing, the notes that an accusation needs, and the solution.
    fn write_mystery(&mut self) {
        let wording = self.wording;
        let culprit = wording.plan.culprit;
        let count = wording.slugs.len();
        let about = wording.field(DraftPart::Setting, "about").text;
        let task = wording.phrase("briefing", &[("count", &count.to_string())]);
        let briefing = format!("{about} {} {task}", self.crime_sentence());

        let how = wording.field(DraftPart::Truth, "how");
        let values = [
            ("name", wording.name(culprit)),
            (
                "motive",
                wording.entry(DraftPart::Motives, "grudge", culprit).text,
            ),
            ("how", how.text),
            ("thing", self.thing_of(culprit).text),
        ];

        let crime_has_fallback = self.crime_has_fallback();
        let out = self.out.table("[mystery]");
        out.set("briefing", briefing)
            .mark_if_fallback(crime_has_fallback);
        // An accusation needs two notes for each innocent suspect.
        out.set("facts_min", 2 * (count as i64 - 1))
            .remark("the notes that an accusation needs");
        if wording.draft.brief.hides_solution {
            out.set("hide_solution", true)
                .remark("neither the check nor the editor shows it unasked");
        }
        out.set("culprit", &wording.slugs[culprit]);
        out.set("truth", wording.phrase("truth", &values))
            .mark_if_fallback(how.is_fallback);
        if let Some(words) = wording
            .draft
            .brief
            .phrasebook()
            .fallbacks("last-words")
            .first()
        {
            out.set("last_words", words);
        }
    }

    /// Writes a fact's table, to which the caller may add keys.
    fn write_fact(&mut self, fact: DraftedFact) -> &mut TomlLines {
        let wording = self.wording;
        let out = wording.begin_fact(&mut self.out, &fact.id);
        out.set("text", fact.text)
            .mark_if_fallback(fact.is_fallback);
        if let Some(teller) = fact.teller {
            out.list("known_by", [&wording.slugs[teller]])
                .set("says", fact.says);
        }
        if let Some(condition) = fact.condition {
            out.set("secret", true).set("tell_if", condition);
        }

        let mut asked_by = fact.subjects;
        if let Some((question, words)) = fact.question {
            out.set("question", wording.phrase(question, &[]));
            asked_by.extend(wording.asking_words(words));
        }
        out.list("asked_by", asked_by)
    }

    /// A fact whose text and spoken words are the phrases `PHRASE-note` and `PHRASE-says`. `number` chooses their
    /// variant.
    fn fact_from_phrases(
        &self,
        phrase: &str,
        number: usize,
        values: &[(&str, &str)],
    ) -> DraftedFact {
        let [text, says] = ["note", "says"].map(|form| {
            self.wording
                .variant(&format!("{phrase}-{form}"), number, values)
        });
        DraftedFact {
            text,
            says,
            ..DraftedFact::default()
        }
    }

    /// The sentence that says what has happened. The kind of crime, such as `murder`, is the key of its phrase.
    fn crime_sentence(&self) -> String {
        let [crime, victim, scene, object] = ["crime", "victim", "scene", "object"]
            .map(|key| self.wording.field(DraftPart::Crime, key).text);
        let values = [
            ("victim", victim),
            ("place", scene),
            ("time", &self.time),
            ("thing", object),
        ];
        self.wording.phrase(crime, &values)
    }

    fn crime_has_fallback(&self) -> bool {
        self.wording
            .draft
            .finished_part(DraftPart::Crime)
            .is_some_and(|saved| !saved.fallbacks.is_empty())
    }

    /// The innocent whose lost thing lay at the scene. The first of each ring has dropped theirs elsewhere.
    fn decoy(&self) -> usize {
        self.wording.plan.rings[0].members[1]
    }

    fn thing_of(&self, number: usize) -> FieldText<'a> {
        self.wording.entry(DraftPart::Things, "thing", number)
    }

    /// Where a suspect really was: in the room of their ring or, for the culprit, at the scene.
    fn place_of(&self, number: usize) -> FieldText<'a> {
        match self.wording.plan.ring_of(number) {
            Some(ring) => self.wording.entry(DraftPart::Places, "room", ring),
            None => self.wording.field(DraftPart::Crime, "scene"),
        }
    }
}

fn id_of(kind: &str, character: usize) -> String {
    format!("{kind}-{}", character + 1)
}

/// The condition that a player has this note.
fn knows_note(note: &str) -> Value {
    inline_table([("knows", Array::from_iter([note]))])
}
