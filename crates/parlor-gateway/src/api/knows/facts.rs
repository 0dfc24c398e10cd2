//! Finds the facts that match a search. Each becomes the first line of its trail, heard by the
//! fact's first witnesses.

use chrono::DateTime;
use parlor_engine::knowledge::{TalkKind, WitnessedLine};
use parlor_model::plot::{Fact, LinePlot};
use parlor_model::room::NARRATOR;
use parlor_model::{ConversationId, FactId, MessageId, World};
use parlor_ports::PortResult;
use parlor_ports::facts::FactStore;
use std::collections::HashSet;
use uuid::Uuid;

/// Maximum number of matching facts that are traced.
const TRACED_FACTS_MAX: usize = 100;

#[derive(Default)]
pub(super) struct TracedFacts<'a> {
    world: Option<&'a World>,
    ids: HashSet<FactId>,
    pub(super) lines: Vec<WitnessedLine>,
    pub(super) is_cut: bool,
}

impl<'a> TracedFacts<'a> {
    pub(super) async fn find(
        store: &dyn FactStore,
        world: &'a World,
        has_words: impl Fn(&str) -> bool,
        with_secrets: bool,
    ) -> PortResult<Self> {
        let changes = store.fact_changes(&world.name, 0, u32::MAX).await?;
        let posted = changes
            .into_iter()
            .filter_map(|change| change.fact)
            .filter(|fact| has_words(&fact.text));
        let of_file = world.plot.facts.all().filter(|fact| has_words(&fact.text));
        let all = of_file
            .map(|fact| Fact::clone(fact))
            .chain(posted.map(Fact::from));

        // In a mystery, even a fact that is not secret is a clue, so it is hidden too.
        let mut shown =
            all.filter(|fact| with_secrets || (!fact.is_secret() && world.plot.mystery.is_none()));
        let facts: Vec<_> = shown.by_ref().take(TRACED_FACTS_MAX).collect();

        Ok(Self {
            world: Some(world),
            ids: facts.iter().map(|fact| fact.id).collect(),
            lines: facts.into_iter().map(|fact| as_line(world, fact)).collect(),
            is_cut: shown.next().is_some(),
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
        let tellings = plot
            .tellings()
            .filter(|telling| self.ids.contains(&telling.fact));
        let confidants =
            tellings.filter_map(|telling| self.world?.character(telling.gossip_to.as_ref()?));
        self.lines.extend(confidants.map(|confidant| WitnessedLine {
            id: MessageId::derive(line.id.0, confidant.slug.as_str()),
            audience: vec![line.from.clone(), confidant.name.clone()],
            ..line.clone()
        }));
    }
}

fn as_line(world: &World, fact: Fact) -> WitnessedLine {
    let witnesses = world.public_cast().filter(|me| fact.is_witnessed_by(me));
    WitnessedLine {
        id: MessageId(fact.id.0),
        conversation: ConversationId(Uuid::nil()),
        talk: TalkKind::Fact,
        order: 0,
        from: NARRATOR.into(),
        audience: witnesses.map(|me| me.name.clone()).collect(),
        at: fact.at.unwrap_or(DateTime::UNIX_EPOCH),
        text: fact.text,
        passes_on: None,
    }
}
