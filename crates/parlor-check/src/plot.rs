//! Checks `[[facts]]`, `[values]`, `[[actions]]` and `[mystery]`, which share the ways to name characters and conditions.

mod actions;
mod changes;
mod facts;
mod mystery;
mod values;

use super::cast::CheckedCast;
use super::context::CheckContext;
use parlor_crisis::CrisisHelp;
use parlor_model::FactId;
use parlor_model::talks::plot::{ActionValueRule, CastCircle, CircleMember, ValueRules};
use parlor_model::talks::story_date::StoryDate;
use parlor_model::text::spelling::{shorten, suggest};
use parlor_ranking::TermRun;
use parlor_world::Place;
use parlor_world::file::WorldFile;
use parlor_world::plot::tables::PersonConditionTable;
use parlor_world::plot::{CircleNames, FactBook, PersonCondition, WorldPlot, id_of_fact};
use std::collections::{BTreeMap, HashSet};
use std::sync::Arc;

/// Checks and builds the world's plot: its date, facts, values, actions and mystery.
pub(super) fn check(
    context: &CheckContext<'_>,
    file: &WorldFile,
    cast: &CheckedCast,
    places: &[Place],
    phrases: &CrisisHelp,
) -> WorldPlot {
    let date = checked_date(context, file);
    if file.facts.is_empty()
        && file.values.is_empty()
        && file.actions.is_empty()
        && file.mystery.is_none()
    {
        return WorldPlot {
            date,
            is_date_chosen: file.world.date.is_some(),
            reserves_save_data: file.world.reserve_save_data,
            players_only_play: file.world.players_only_play,
            ..WorldPlot::default()
        };
    }

    let check = PlotCheck::new(context, file, cast, places);

    let mut facts = FactBook::default();
    facts.extend(phrases, check.facts().into_iter().map(Arc::new));
    let values = check.values();
    let actions = check.actions();
    let rules_of_actions = actions
        .iter()
        .zip(&file.actions)
        .map(|(action, table)| {
            let rule = ActionValueRule {
                conditions: action.only_if.values.clone(),
                stops_at_bounds: table.stop_at_bounds,
            };
            (action.name.clone(), rule)
        })
        .collect();

    WorldPlot {
        facts,
        values: ValueRules::new(values, rules_of_actions),
        actions,
        mystery: file
            .mystery
            .as_ref()
            .and_then(|table| check.mystery(table, &cast.characters)),
        date,
        is_date_chosen: file.world.date.is_some(),
        reserves_save_data: file.world.reserve_save_data,
        players_only_play: file.world.players_only_play,
    }
}

/// The date under `[world]`, or the default if it is absent or invalid.
fn checked_date(context: &CheckContext<'_>, file: &WorldFile) -> StoryDate {
    match file.world.date.as_deref().map(StoryDate::parse) {
        Some(Ok(date)) => date,
        Some(Err(error)) => {
            context.report("/world/date", error.to_string());
            StoryDate::default()
        }
        None => StoryDate::default(),
    }
}

impl<'a> PlotCheck<'a> {
    /// Indexes the names that a plot may refer to: those of characters, groups, places and facts.
    fn new(
        context: &'a CheckContext<'a>,
        file: &'a WorldFile,
        cast: &'a CheckedCast,
        places: &'a [Place],
    ) -> Self {
        let numbered_facts = file.facts.iter().enumerate();
        Self {
            context,
            file,
            is_cast_complete: cast.is_complete,
            names: CircleNames::new(cast.characters.iter(), places.iter()),
            in_cast: cast
                .characters
                .iter()
                .flat_map(|character| character.memberships())
                .collect(),
            named_facts: numbered_facts
                .filter_map(|(index, fact)| Some((fact.id.as_deref()?, index)))
                .collect(),
        }
    }
}

struct PlotCheck<'a> {
    context: &'a CheckContext<'a>,
    file: &'a WorldFile,
    is_cast_complete: bool,
    names: CircleNames,
    /// The circle members that match at least one character of the cast.
    in_cast: HashSet<CircleMember>,
    /// Maps the id of each fact that has one to the fact's index in the file.
    named_facts: BTreeMap<&'a str, usize>,
}

impl PlotCheck<'_> {
    /// Resolves a list of names to a circle of characters. Without a list, the circle is everybody.
    fn resolve_circle(&self, written: Option<&[String]>, at: &str) -> CastCircle {
        let Some(written) = written else {
            return CastCircle::everybody();
        };
        let numbered = written.iter().enumerate();
        CastCircle(
            numbered
                .filter_map(|(index, name)| self.resolve_member(name, &format!("{at}/{index}")))
                .collect(),
        )
    }

    /// Resolves one name in a circle. It is reported if it is unknown, or if it matches no character.
    fn resolve_member(&self, name: &str, at: &str) -> Option<CircleMember> {
        let member = self.names.find(name);
        match &member {
            _ if !self.is_cast_complete => {}
            None => self
                .context
                .report_lazily(at, || self.names.objection(name)),
            Some(member) if !self.in_cast.contains(member) => {
                let message = format!("nobody is at home in '{}'", shorten(name));
                self.context.report_with_help(
                    at,
                    message,
                    "make it a character's place, or name characters",
                );
            }
            Some(_) => {}
        }
        member
    }

    /// The id of the fact at `index`: its `uid`, or else one that is derived from its `id` or its text.
    fn fact_id_at(&self, index: usize) -> FactId {
        let table = &self.file.facts[index];
        let name = table.id.as_ref().unwrap_or(&table.text);
        table
            .uid
            .as_ref()
            .and_then(|uid| uid.parse().ok())
            .unwrap_or_else(|| id_of_fact(&self.file.world.name, name))
    }

    /// Returns the index of the fact with this id, and reports an unknown id.
    fn fact_named(&self, name: &str, at: &str) -> Option<usize> {
        let found = self.named_facts.get(name).copied();
        if found.is_none() {
            self.context.report_lazily(at, || {
                let short = shorten(name);
                let help = suggest(name, "the ids", self.named_facts.keys().copied())
                    .unwrap_or_else(|| format!("give a fact id = \"{short}\""));
                (format!("no fact has the id '{short}'"), help)
            });
        }
        found
    }

    fn condition(&self, table: &PersonConditionTable, at: &str) -> PersonCondition {
        if table.trust.is_none()
            && table.knows.is_empty()
            && table.contradiction.is_none()
            && table.values.is_empty()
        {
            let help =
                "write { trust = 0.5 } or { knows = [\"the id of a fact\"] }, or leave it out";
            self.context
                .report_with_help(at, "the condition asks for nothing", help);
        }

        let contradiction = table
            .contradiction
            .as_ref()
            .and_then(|names| self.contradiction(names, &format!("{at}/contradiction")));
        let mut knows = self.fact_ids(&table.knows, &format!("{at}/knows"));
        knows.extend(contradiction.into_iter().flatten());
        PersonCondition {
            trust: table.trust,
            knows,
            contradiction,
            values: self.value_conditions(&table.values, &format!("{at}/values")),
        }
    }

    /// Resolves the two facts that contradict each other. `None` unless exactly two of the names are known.
    fn contradiction(&self, names: &[String], at: &str) -> Option<[FactId; 2]> {
        if self.file.mystery.is_none() || !at.starts_with("/facts/") {
            self.context.report_with_help(
                at,
                "only a secret in a mystery is opened by a contradiction",
                "use knows instead",
            );
        }

        let [one, other] = self.fact_ids(names, at).try_into().ok()?;
        if one == other {
            self.context.report_with_help(
                at,
                "a fact can't contradict itself",
                "name two different facts",
            );
        }
        Some([one, other])
    }

    /// Resolves a list of ids, and reports the unknown ones.
    fn fact_ids(&self, names: &[String], at: &str) -> Vec<FactId> {
        names
            .iter()
            .enumerate()
            .filter_map(|(index, name)| self.fact_named(name, &format!("{at}/{index}")))
            .map(|index| self.fact_id_at(index))
            .collect()
    }

    fn phrases(&self, written: &[String], at: &str) -> Vec<TermRun> {
        let phrases: Vec<_> = written.iter().map(|phrase| TermRun::of(phrase)).collect();
        if let Some(index) = phrases.iter().position(|phrase| phrase.word_count() == 0) {
            self.context.report_with_help(
                &format!("{at}/{index}"),
                "the phrase has no word",
                "write what people say",
            );
        }
        phrases
    }
}
