//! Checks `[[facts]]`.

use super::PlotCheck;
use parlor_model::files::json_schema::escape;
use parlor_model::talks::plot::{CastCircle, CircleMember, FACT_CHARS_MAX};
use parlor_model::{FactId, Slug};
use parlor_world::plot::tables::FactTable;
use parlor_world::plot::{Fact, FactQuestion, FactSecrecy, derived_question};
use std::collections::{BTreeMap, HashMap, HashSet};

impl PlotCheck<'_> {
    /// Checks and builds the facts, in the order of the file.
    pub(super) fn facts(&self) -> Vec<Fact> {
        let facts: Vec<_> = self
            .file
            .facts
            .iter()
            .enumerate()
            .map(|(index, table)| self.fact(index, table))
            .collect();

        self.report_duplicate_facts(&facts);

        for index in never_told(&facts) {
            let message =
                "this condition can never be met: the secrets that it needs wait for each other";
            let help = "let one of them be told without the others";
            self.context
                .report_with_help(&format!("/facts/{index}/tell_if"), message, help);
        }
        facts
    }

    /// Reports each fact that has the name or the uid of an earlier one. A fact without an `id` is named by its text.
    fn report_duplicate_facts(&self, facts: &[Fact]) {
        let mut ids = HashSet::new();
        let mut names = HashSet::new();
        for (index, fact) in facts.iter().enumerate() {
            if fact.text.is_empty() {
                continue;
            }

            let table = &self.file.facts[index];
            let is_name_new = names.insert(table.id.as_ref().unwrap_or(&table.text));
            let is_id_new = ids.insert(fact.id);
            if !is_name_new {
                let message = "an earlier fact has the same id, or the same text and no id";
                let help = "make them one, or give each an id of its own";
                self.context
                    .report_with_help(&format!("/facts/{index}"), message, help);
            } else if !is_id_new {
                let help =
                    "give the newer one a uid of its own, by changing some digits of the other's";
                self.context.report_with_help(
                    &format!("/facts/{index}"),
                    "an earlier fact has the same uid",
                    help,
                );
            }
        }
    }

    /// Checks and builds the fact at `index` in the file.
    fn fact(&self, index: usize, table: &FactTable) -> Fact {
        let at = |key: &str| format!("/facts/{index}/{key}");
        // This call only reports an invalid uid. The fact's id comes from `fact_id_at`.
        self.context.parse_uid(table.uid.as_deref(), &at("uid"));
        let text = table.text.trim();
        if text.is_empty() && !table.text.is_empty() {
            self.context.report(&at("text"), "'text' is empty");
        }
        self.check_secrecy(table, at);

        // By default, nobody knows a fact that the game finds, and everybody knows any other.
        let default_knowers = table.found_by_game.then_some(&[][..]);
        let known_by = self.resolve_circle(
            table.known_by.as_deref().or(default_knowers),
            &at("known_by"),
        );
        Fact {
            name: table.id.clone(),
            clears: self.suspects(&table.clears, &at("clears")),
            accuses: self.suspects(&table.accuses, &at("accuses")),
            secrecy: match &table.tell_if {
                Some(condition) => FactSecrecy::Until(self.condition(condition, &at("tell_if"))),
                None if table.secret => FactSecrecy::Kept,
                None => FactSecrecy::None,
            },
            says: table.says.clone(),
            starts_off: table.starts_off,
            is_found_by_game: table.found_by_game,
            asked_by: self.phrases(&table.asked_by, &at("asked_by")),
            covers: table
                .covers
                .as_ref()
                .and_then(|name| self.covered_secret(table, name, &at("covers"))),
            gossip: table.gossip.clone(),
            replies: self.replies(table, &at("replies")),
            question: self.question(table, &at("question_after")),
            ..Fact::new(self.fact_id_at(index), text.to_owned(), known_by)
        }
    }

    /// Reports keys that contradict the fact's `secret`. `at` gives the pointer to a key of `table`.
    fn check_secrecy(&self, table: &FactTable, at: impl Fn(&str) -> String) {
        if table.tell_if.is_some() && !table.secret {
            self.context.report_with_help(
                &at("tell_if"),
                "only a secret has a condition",
                "add secret = true",
            );
        }
        if table.gossip.is_some() && table.secret {
            self.context.report_with_help(
                &at("gossip"),
                "a secret never travels as gossip",
                "leave 'gossip' out",
            );
        }
    }

    fn suspects(&self, written: &[String], at: &str) -> CastCircle {
        if !written.is_empty() && self.file.mystery.is_none() {
            let help = "add a table [mystery], or leave this key out";
            self.context
                .report_with_help(at, "only a mystery has suspects", help);
        }
        self.resolve_circle(Some(written), at)
    }

    fn replies(&self, table: &FactTable, at: &str) -> BTreeMap<Slug, String> {
        let replies = table.replies.iter().filter_map(|(name, reply)| {
            let at = format!("{at}/{}", escape(name));
            if reply.trim().is_empty() || reply.chars().count() > FACT_CHARS_MAX {
                let help = format!("write between 1 and {FACT_CHARS_MAX} characters");
                self.context
                    .report_with_help(&at, "the reply is empty or too long", &help);
            }

            let CircleMember::Character(slug) = self.resolve_member(name, &at)? else {
                let help = "name one of the cast";
                self.context
                    .report_with_help(&at, "a reply belongs to one character", help);
                return None;
            };
            Some((slug, reply.trim().to_owned()))
        });
        replies.collect()
    }

    fn question(&self, table: &FactTable, at: &str) -> FactQuestion {
        let authored = table.question.as_deref().map(str::trim);
        FactQuestion {
            text: authored.map(str::to_owned).or_else(|| {
                self.file
                    .mystery
                    .as_ref()
                    .and_then(|_| derived_question(&table.text, &table.asked_by))
            }),
            is_authored: authored.is_some(),
            prerequisites: self.fact_ids(&table.question_after, at),
        }
    }

    /// Resolves the secret that a lie covers.
    fn covered_secret(&self, lie: &FactTable, name: &str, at: &str) -> Option<FactId> {
        let index = self.fact_named(name, at)?;
        if lie.secret || !self.file.facts[index].secret {
            let help = "set secret = true on the fact that it covers, and not on the lie";
            self.context
                .report_with_help(at, "a lie is told openly, and covers a secret", help);
        }
        Some(self.fact_id_at(index))
    }
}

/// Returns the indexes of the facts that nobody can be told, in whatever order they ask.
fn never_told(facts: &[Fact]) -> Vec<usize> {
    let mut missing_counts: Vec<_> = facts
        .iter()
        .map(|fact| fact.prerequisites().len())
        .collect();
    let mut dependents: HashMap<FactId, Vec<usize>> = HashMap::new();
    for (index, fact) in facts.iter().enumerate() {
        for needed in fact.prerequisites() {
            dependents.entry(*needed).or_default().push(index);
        }
    }

    // As in a topological sort, a fact can be told once all the facts that it needs can be told.
    let mut tellable: Vec<_> = (0..facts.len())
        .filter(|index| missing_counts[*index] == 0)
        .collect();
    while let Some(index) = tellable.pop() {
        for next in dependents.remove(&facts[index].id).unwrap_or_default() {
            missing_counts[next] -= 1;
            if missing_counts[next] == 0 {
                tellable.push(next);
            }
        }
    }

    (0..facts.len())
        .filter(|index| missing_counts[*index] > 0)
        .collect()
}
