//! Finds secrets whose words stand where a person or a model can read them before the secret is earned.

mod index;

use self::index::TextOwner::{Anybody, Named, Nobody};
use self::index::{SecretIndex, TextOwner};
use parlor_model::FactId;
use parlor_model::talks::plot::CastCircle;
use parlor_world::answers::AnswersTable;
use parlor_world::plot::Fact;
use parlor_world::{Character, GreetingMoment, World};
use serde_json::Value;
use uuid::Uuid;

const WARNINGS_MAX: usize = 50;
/// The id under which a mystery's truth counts as a secret.
const TRUTH: FactId = FactId(Uuid::nil());

/// A sentence for each place in the world that gives a secret away.
pub fn leaked_secrets(world: &World) -> Vec<String> {
    let truth = (world.plot.mystery.as_ref()).map(|mystery| {
        Fact::new(
            TRUTH,
            unknown_part(&mystery.truth, world),
            CastCircle::default(),
        )
    });
    let secrets: Vec<_> = world
        .plot
        .facts
        .all()
        .map(|fact| &**fact)
        .filter(|fact| fact.is_secret())
        .chain(&truth)
        .collect();
    if secrets.is_empty() {
        return Vec::new();
    }

    let mut search = LeakSearch {
        index: SecretIndex::of(world, &secrets),
        secrets,
        warnings: Vec::new(),
    };
    search.in_setting(world);
    search.in_scripts(world);
    for character in &world.cast {
        search.in_character(world, character);
    }
    for fact in world.plot.facts.all() {
        search.in_fact(fact);
    }

    let mut warnings = search.warnings;
    if warnings.len() > WARNINGS_MAX {
        let more = warnings.split_off(WARNINGS_MAX).len();
        warnings.push(format!("secrets are given away in {more} more places"));
    }
    warnings
}

/// The truth of a mystery without the open facts that it quotes, such as the culprit's motive.
fn unknown_part(truth: &str, world: &World) -> String {
    world
        .plot
        .facts
        .all()
        .filter(|fact| !fact.is_secret())
        .fold(truth.to_owned(), |rest, fact| rest.replace(&fact.text, ""))
}

struct LeakSearch<'a> {
    secrets: Vec<&'a Fact>,
    index: SecretIndex,
    warnings: Vec<String>,
}

impl LeakSearch<'_> {
    /// The truth of a mystery repeats what is known from the start, so it is not looked for here, nor in facts.
    fn in_setting(&mut self, world: &World) {
        self.look(
            "the world's 'about'",
            Nobody,
            [&world.title, &world.about],
            &[TRUTH],
        );
        self.look(
            "a topic",
            Nobody,
            world.topics.iter().map(|topic| &topic.text),
            &[TRUTH],
        );
        if let Some(mystery) = &world.plot.mystery {
            self.look("the briefing", Nobody, [&mystery.briefing], &[TRUTH]);
            self.look(
                "one of the mystery's questions",
                Anybody,
                mystery
                    .questions
                    .iter()
                    .chain(mystery.evidence.iter().map(|evidence| &evidence.question)),
                &[TRUTH],
            );
        }
    }

    fn in_scripts(&mut self, world: &World) {
        self.look(
            "one of the [answers]",
            Anybody,
            answers_in(&world.visiting.answers.everybody),
            &[],
        );

        for (name, dialect) in &world.dialects {
            let mut lines = Vec::new();
            if let Some(rules) = &dialect.rules {
                strings_in(rules, &mut lines);
            }
            let file = dialect.text().and_then(Result::ok);
            lines.extend(file.into_iter().flat_map(str::lines));
            self.look(
                &format!("a line of the dialect '{name}'"),
                Anybody,
                lines,
                &[],
            );
        }

        for action in &world.plot.actions {
            let texts = action
                .rules
                .iter()
                .filter_map(|rule| rule.says.as_ref())
                .chain([&action.description]);
            self.look(
                &format!("the action '{}'", action.name),
                Anybody,
                texts,
                &[],
            );
        }
    }

    fn in_character(&mut self, world: &World, character: &Character) {
        let greetings = character.greetings(&[], GreetingMoment::default());
        let answers = world.visiting.answers.by_character.get(&character.slug);
        let about = Some(&character.about).filter(|about| **about != character.persona);
        let places: [(&str, Vec<&String>); 7] = [
            ("the persona", vec![&character.persona, &character.wants]),
            ("the 'life'", vec![&character.life]),
            ("the 'about'", Vec::from_iter(about)),
            (
                "a greeting",
                greetings.iter().map(|(_, text)| text).collect(),
            ),
            ("a catchphrase", character.catchphrases.iter().collect()),
            (
                "a like or dislike",
                character.likes.iter().chain(&character.dislikes).collect(),
            ),
            (
                "an answer",
                answers.into_iter().flat_map(answers_in).collect(),
            ),
        ];

        let name = character.name.as_str();
        for (what, texts) in places {
            self.look(&format!("{what} of {name}"), Named(name), texts, &[]);
        }
    }

    fn in_fact(&mut self, fact: &Fact) {
        let label = fact.label();
        // A lie may deny its secret in so many words, and whoever gets a reply has heard the fact and those that it needs.
        let mut allowed = vec![TRUTH, fact.id];
        allowed.extend(fact.covers.iter().chain(fact.needs()));

        if !fact.is_secret() {
            let own = [fact.says.as_ref(), fact.gossip.as_ref(), Some(&fact.text)];
            self.look(
                &format!("the fact {label}"),
                Nobody,
                own.into_iter().flatten(),
                &allowed,
            );
        }
        self.look(
            &format!("a reply to {label}"),
            Anybody,
            fact.replies.values(),
            &allowed,
        );

        allowed.extend(&fact.question.after);
        self.look(
            &format!("the question of {label}"),
            Anybody,
            &fact.question.text,
            &allowed,
        );
    }

    fn look(
        &mut self,
        place: &str,
        owner: TextOwner<'_>,
        texts: impl IntoIterator<Item = impl AsRef<str>>,
        allowed: &[FactId],
    ) {
        let mut found: Vec<_> = self
            .index
            .found_in(owner, texts)
            .into_iter()
            .map(|secret| self.secrets[secret])
            .collect();
        found.retain(|secret| !allowed.contains(&secret.id));
        if found.len() > 1 {
            found.retain(|secret| secret.id != TRUTH);
        }

        for secret in found {
            let what = match secret.id {
                TRUTH => "the mystery's truth".to_owned(),
                _ => format!("the secret {}", secret.label()),
            };
            self.warnings.push(format!(
                "{place} has the words of {what}, so they can be read before they are earned: take them out"
            ));
        }
    }
}

fn answers_in(table: &AnswersTable) -> impl Iterator<Item = &String> {
    table.0.values().flatten()
}

fn strings_in<'a>(value: &'a Value, strings: &mut Vec<&'a str>) {
    match value {
        Value::String(text) => strings.push(text),
        Value::Array(items) => items.iter().for_each(|item| strings_in(item, strings)),
        Value::Object(table) => table.values().for_each(|item| strings_in(item, strings)),
        _ => {}
    }
}
