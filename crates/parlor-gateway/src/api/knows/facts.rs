//! Finds the facts that match a search. Each becomes the first line of its trail, heard by the
//! fact's first witnesses.

use chrono::DateTime;
use parlor_engine::knowledge::{LineVenue, WitnessedLine};
use parlor_model::talks::plot::{CircleMember, LinePlot};
use parlor_model::talks::talk::NARRATOR;
use parlor_model::{ConversationId, FactId, MessageId, Name, Slug};
use parlor_ports::PortResult;
use parlor_ports::store::Store;
use parlor_world::World;
use parlor_world::plot::Fact;
use std::collections::HashSet;
use uuid::Uuid;

/// Maximum number of matching facts that are traced.
const TRACED_FACTS_MAX: usize = 100;
/// Maximum number of playthroughs whose events are searched.
const PLAYTHROUGHS_MAX: u32 = 5_000;

/// The facts that match a search.
#[derive(Default)]
pub(super) struct TracedFacts<'a> {
    world: Option<&'a World>,
    ids: HashSet<FactId>,
    pub(super) lines: Vec<WitnessedLine>,
    /// True if a limit was reached, so that facts may be missing.
    pub(super) is_truncated: bool,
}

impl<'a> TracedFacts<'a> {
    /// Without the world's file, only posted facts are found. Events of single playthroughs count as secrets.
    pub(super) async fn find(
        store: &dyn Store,
        world_slug: &Slug,
        world: Option<&'a World>,
        has_words: impl Fn(&str) -> bool,
        with_secrets: bool,
    ) -> PortResult<Self> {
        // Read every change to the world's posted facts, from the first on.
        let changes = store.fact_changes(world_slug, 0, u32::MAX).await?;
        let playthroughs = if with_secrets {
            store.playthroughs_in(world_slug, PLAYTHROUGHS_MAX).await?
        } else {
            Vec::new()
        };

        // Facts come from three sources: the world's file, posts to the running world, and the events of playthroughs.
        let from_file = world
            .into_iter()
            .flat_map(|world| world.plot.facts.all())
            .filter(|fact| has_words(&fact.text))
            .map(|fact| Fact::clone(fact));
        let posted = changes
            .into_iter()
            .filter_map(|change| change.fact)
            .filter(|fact| has_words(&fact.text))
            .map(Fact::from);
        let events = playthroughs
            .iter()
            .flat_map(|playthrough| &playthrough.facts)
            .filter(|event| {
                let has_witnesses = !event.known_by.0.is_empty();
                has_witnesses && event.text.as_deref().is_some_and(&has_words)
            })
            .filter_map(|event| Fact::of_playthrough(event, None));

        // In a mystery, even a fact that is not secret is a clue, so it is hidden too.
        let is_mystery = world.is_some_and(|world| world.plot.mystery.is_some());
        let mut visible_facts = from_file.chain(posted).chain(events).filter(|fact| {
            let is_hidden = fact.is_secret() || fact.starts_off || is_mystery;
            with_secrets || !is_hidden
        });
        let facts: Vec<_> = visible_facts.by_ref().take(TRACED_FACTS_MAX).collect();

        Ok(Self {
            world,
            ids: facts.iter().map(|fact| fact.id).collect(),
            lines: facts
                .into_iter()
                .map(|fact| fact_as_line(world, fact))
                .collect(),
            is_truncated: visible_facts.next().is_some()
                || playthroughs.len() == PLAYTHROUGHS_MAX as usize,
        })
    }

    /// Returns true if a line tells one of these facts, however it is worded.
    pub(super) fn is_told_in(&self, plot: &LinePlot) -> bool {
        plot.tellings()
            .any(|telling| telling.by.is_some() && self.ids.contains(&telling.fact))
    }

    /// Adds a line for each character to whom the speaker of `line` later passed on one of these
    /// facts.
    pub(super) fn add_gossip(&mut self, line: &WitnessedLine, plot: &LinePlot) {
        let confidants = plot
            .tellings()
            .filter(|telling| self.ids.contains(&telling.fact))
            .filter_map(|telling| self.world?.character(telling.gossip_to.as_ref()?));
        self.lines.extend(confidants.map(|confidant| WitnessedLine {
            id: MessageId::derive(line.id.0, confidant.slug.as_str()),
            audience: vec![line.from.clone(), confidant.name.clone()],
            ..line.clone()
        }));
    }
}

/// The names of a fact's first witnesses. Without the world's file, they are named as they are stored.
fn witnesses_of(world: Option<&World>, fact: &Fact) -> Vec<Name> {
    if let Some(world) = world {
        return world
            .public_cast()
            .filter(|character| fact.is_witnessed_by(character))
            .map(|character| character.name.clone())
            .collect();
    }

    fact.known_by
        .0
        .iter()
        .map(|member| match member {
            CircleMember::Everybody => "everybody",
            CircleMember::Character(slug) | CircleMember::Place(slug) => slug.as_str(),
            CircleMember::Group(group) => group.as_str(),
        })
        .map(Name::from)
        .collect()
}

/// Represents a fact as a line of the narrator's that belongs to no conversation.
fn fact_as_line(world: Option<&World>, fact: Fact) -> WitnessedLine {
    WitnessedLine {
        id: MessageId(fact.id.0),
        conversation: ConversationId(Uuid::nil()),
        talk: LineVenue::Fact,
        order: 0,
        from: NARRATOR.into(),
        audience: witnesses_of(world, &fact),
        at: fact.at.unwrap_or(DateTime::UNIX_EPOCH),
        text: fact.text,
        passes_on: None,
    }
}
