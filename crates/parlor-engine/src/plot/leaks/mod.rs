//! Finds secrets whose words stand where a person or a model can read them before a player has found the secret out.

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

/// Returns a warning for each part of the world that gives a secret away.
pub fn leaked_secrets(world: &World) -> Vec<String> {
    // The solution of a mystery is searched for like one more secret, which nobody knows.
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
    search.search_setting(world);
    search.search_scripts(world);
    for character in &world.cast {
        search.search_character(world, character);
    }
    for fact in world.plot.facts.all() {
        search.search_fact(fact);
    }

    let mut warnings = search.warnings;
    if warnings.len() > WARNINGS_MAX {
        let omitted_count = warnings.split_off(WARNINGS_MAX).len();
        warnings.push(format!(
            "secrets are given away in {omitted_count} more places"
        ));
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
    /// Searches the texts that describe the world. A mystery's truth repeats what is known from the start, so it
    /// doesn't count as a leak here, nor in facts.
    fn search_setting(&mut self, world: &World) {
        self.warn_of_leaks(
            "the world's 'about'",
            Nobody,
            [&world.title, &world.about],
            &[TRUTH],
        );
        self.warn_of_leaks(
            "a topic",
            Nobody,
            world.topics.iter().map(|topic| &topic.text),
            &[TRUTH],
        );
        if let Some(mystery) = &world.plot.mystery {
            self.warn_of_leaks("the briefing", Nobody, [&mystery.briefing], &[TRUTH]);
            self.warn_of_leaks(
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

    /// Searches the scripted texts that any character may say: the world's answers, its dialects and its actions.
    fn search_scripts(&mut self, world: &World) {
        let no_exceptions = &[];
        let common_answers = answers_in(&world.visiting.answers.everybody);
        self.warn_of_leaks(
            "one of the [answers]",
            Anybody,
            common_answers,
            no_exceptions,
        );

        for (name, dialect) in &world.dialects {
            let mut lines = Vec::new();
            if let Some(rules) = &dialect.rules {
                collect_strings(rules, &mut lines);
            }
            let file = dialect.text().and_then(Result::ok);
            lines.extend(file.iter().flat_map(|text| text.lines()));
            self.warn_of_leaks(
                &format!("a line of the dialect '{name}'"),
                Anybody,
                lines,
                no_exceptions,
            );
        }

        for action in &world.plot.actions {
            let texts = action
                .rules
                .iter()
                .filter_map(|rule| rule.says.as_ref())
                .chain([&action.description]);
            self.warn_of_leaks(
                &format!("the action '{}'", action.name),
                Anybody,
                texts,
                no_exceptions,
            );
        }
    }

    /// Searches the texts that describe `character`, and those that are written for them to say.
    fn search_character(&mut self, world: &World, character: &Character) {
        let greetings = character.greetings(&[], GreetingMoment::default());
        let answers = world.visiting.answers.by_character.get(&character.slug);
        // An `about` that only repeats the persona would be reported twice.
        let about = Some(&character.about).filter(|about| **about != character.persona);
        let sections: [(&str, Vec<&String>); 7] = [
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
        for (section, texts) in sections {
            let no_exceptions = &[];
            self.warn_of_leaks(
                &format!("{section} of {name}"),
                Named(name),
                texts,
                no_exceptions,
            );
        }
    }

    /// Searches the texts that belong to `fact`: its own words unless it is a secret, the replies to it, and its
    /// question.
    fn search_fact(&mut self, fact: &Fact) {
        let label = fact.label();
        // Some secrets may be named here. A lie may deny the secret that it covers, and a player who gets a reply has
        // already heard the fact and its prerequisites.
        let mut allowed = vec![TRUTH, fact.id];
        allowed.extend(fact.covers.iter().chain(fact.prerequisites()));

        if !fact.is_secret() {
            let own_texts = [fact.says.as_ref(), fact.gossip.as_ref(), Some(&fact.text)];
            self.warn_of_leaks(
                &format!("the fact {label}"),
                Nobody,
                own_texts.into_iter().flatten(),
                &allowed,
            );
        }
        self.warn_of_leaks(
            &format!("a reply to {label}"),
            Anybody,
            fact.replies.values(),
            &allowed,
        );

        // The question is offered only after its own prerequisites have been heard.
        allowed.extend(&fact.question.prerequisites);
        self.warn_of_leaks(
            &format!("the question of {label}"),
            Anybody,
            &fact.question.text,
            &allowed,
        );
    }

    /// Adds a warning for each secret that `texts` give away, except the `allowed` ones. `location` says where the
    /// texts are.
    fn warn_of_leaks(
        &mut self,
        location: &str,
        owner: TextOwner<'_>,
        texts: impl IntoIterator<Item = impl AsRef<str>>,
        allowed: &[FactId],
    ) {
        let mut leaked: Vec<_> = self
            .index
            .secrets_in(owner, texts)
            .into_iter()
            .map(|secret_index| self.secrets[secret_index])
            .collect();
        leaked.retain(|secret| !allowed.contains(&secret.id));
        // The truth is reported only if no more specific secret was found.
        if leaked.len() > 1 {
            leaked.retain(|secret| secret.id != TRUTH);
        }

        for secret in leaked {
            let secret_name = match secret.id {
                TRUTH => "the mystery's truth".to_owned(),
                _ => format!("the secret {}", secret.label()),
            };
            self.warnings.push(format!(
                "{location} has the words of {secret_name}, so they can be read before they are earned: take them out"
            ));
        }
    }
}

fn answers_in(table: &AnswersTable) -> impl Iterator<Item = &String> {
    table.0.values().flatten()
}

fn collect_strings<'a>(value: &'a Value, strings: &mut Vec<&'a str>) {
    match value {
        Value::String(text) => strings.push(text),
        Value::Array(items) => items.iter().for_each(|item| collect_strings(item, strings)),
        Value::Object(table) => table
            .values()
            .for_each(|item| collect_strings(item, strings)),
        _ => {}
    }
}
