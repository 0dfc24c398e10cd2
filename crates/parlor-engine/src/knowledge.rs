//! Who knows something, since when and from whom, derived from the audiences of the lines that carry it.

use chrono::{DateTime, Utc};
use parlor_model::talks::talk::NARRATOR;
use parlor_model::{ConversationId, MessageId, Name};
use std::collections::{HashMap, HashSet};

/// Where a line was said.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LineVenue {
    /// Among the characters of a world.
    World,
    /// Between a person and a character.
    Session,
    /// In a room, or as gossip from it.
    Room,
    /// Not said anywhere: the line stands for a fact, and its audience is the fact's first witnesses.
    Fact,
    /// Not said either: the line stands for the scene of a move, and comes from its place.
    Scene,
}

/// A line that carries the queried information: it contains the words, or gossip links it to one that does.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WitnessedLine {
    pub id: MessageId,
    /// Its conversation, session or room.
    pub conversation: ConversationId,
    /// Which kind of talk that is.
    pub talk: LineVenue,
    /// Its order within that conversation.
    pub order: u32,
    pub from: Name,
    /// Everybody who said, heard or overheard it.
    pub audience: Vec<Name>,
    pub text: String,
    pub at: DateTime<Utc>,
    /// For gossip: the line that it passes on.
    pub passes_on: Option<MessageId>,
}

impl WitnessedLine {
    /// Who said the line. `None` for a fact, a scene or the narrator, which nobody can be said to have heard it from.
    fn speaker(&self) -> Option<&Name> {
        let is_spoken = !matches!(self.talk, LineVenue::Fact | LineVenue::Scene);
        (is_spoken && self.from != NARRATOR).then_some(&self.from)
    }
}

/// Links each line that has no source to the first line that its speaker heard. The lines must be in order.
pub fn link_to_sources(lines: &mut [WitnessedLine]) {
    let mut first_line_heard_by = HashMap::new();
    for line in lines {
        if line.passes_on.is_none()
            && let Some(speaker) = line.speaker()
        {
            line.passes_on = first_line_heard_by.get(speaker).copied();
        }
        for name in line.audience.iter().filter(|name| **name != line.from) {
            first_line_heard_by.entry(name.clone()).or_insert(line.id);
        }
    }
}

/// Someone who knows the information.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Witness<'a> {
    pub name: &'a Name,
    /// The line from which they first learned it.
    pub line: &'a WitnessedLine,
    /// The chain of tellers, from the one who told them back to the original speaker. Empty for the original
    /// speaker.
    pub heard_from: Vec<&'a Name>,
}

/// Sorts lines chronologically, never placing gossip before the line that it passes on.
pub fn put_in_order(lines: &mut [WitnessedLine]) {
    let causes: HashMap<_, _> = lines
        .iter()
        .map(|line| (line.id, (line.passes_on, line.at)))
        .collect();
    lines.sort_by_cached_key(|line| {
        // A line sorts at the latest time in its chain of sources. If that ties, it sorts after them by its depth.
        let mut latest_at = line.at;
        let mut depth = 0;
        let direct_source = line.passes_on.and_then(|id| causes.get(&id));
        let sources = std::iter::successors(direct_source, |(cause, _)| causes.get(&(*cause)?));
        // The limit ends the walk if the links form a cycle.
        for (_, source_at) in sources.take(causes.len()) {
            latest_at = latest_at.max(*source_at);
            depth += 1;
        }
        (latest_at, depth, line.conversation, line.order)
    });
}

/// Everyone in the audience of these lines, earliest first. The lines must be in order.
pub fn witnesses(lines: &[WitnessedLine]) -> Vec<Witness<'_>> {
    let by_id: HashMap<_, _> = lines.iter().map(|line| (line.id, line)).collect();
    let mut seen = HashSet::new();
    let mut witnesses = Vec::new();
    for line in lines {
        for name in line.speaker().into_iter().chain(&line.audience) {
            if seen.insert(name) {
                // Follow the gossip back to its origin. `take` ends a cycle, and `skip` leaves out a witness who
                // is the speaker of this line.
                let heard_from =
                    std::iter::successors(Some(line), |line| by_id.get(&line.passes_on?).copied())
                        .take(lines.len())
                        .filter_map(WitnessedLine::speaker)
                        .skip(usize::from(*name == line.from))
                        .collect();
                witnesses.push(Witness {
                    name,
                    line,
                    heard_from,
                });
            }
        }
    }
    witnesses
}

#[cfg(test)]
mod tests {
    use super::*;
    use uuid::Uuid;

    fn line(id: u128, second: i64, audience: &[&str], passes_on: Option<u128>) -> WitnessedLine {
        WitnessedLine {
            id: MessageId(Uuid::from_u128(id)),
            conversation: ConversationId(Uuid::from_u128(100 - id)),
            talk: LineVenue::World,
            order: 1,
            from: audience[0].into(),
            audience: audience.iter().map(|name| (*name).into()).collect(),
            text: String::new(),
            at: DateTime::from_timestamp(second, 0).unwrap(),
            passes_on: passes_on.map(|id| MessageId(Uuid::from_u128(id))),
        }
    }

    #[test]
    fn a_witness_is_traced_to_their_first_source_even_if_clocks_disagree() {
        let mut lines = [
            line(4, 9, &["Eve", "Cy"], None),
            line(3, 4, &["Cy", "Di"], Some(2)),
            line(2, 5, &["Bo", "Cy"], Some(1)),
            line(1, 5, &["Al", "Bo"], None),
        ];
        put_in_order(&mut lines);
        let told = |witness: &Witness<'_>| {
            let chain: Vec<_> = witness
                .heard_from
                .iter()
                .map(|name| name.as_str())
                .collect();
            format!("{}<{}", witness.name, chain.join("<"))
        };
        let found: Vec<_> = witnesses(&lines).iter().map(told).collect();
        assert_eq!(found, ["Al<", "Bo<Al", "Cy<Bo<Al", "Di<Cy<Bo<Al", "Eve<"]);
    }
}
