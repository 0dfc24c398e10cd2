//! Who speaks to whom, how often and how warmly, over time.

use crate::mood::affinity_after;
use crate::treatment::Treatment;
use chrono::{DateTime, Datelike, Days, NaiveTime, TimeDelta, Timelike, Utc};
use parlor_model::{Message, MessageKind, Name};
use std::collections::{BTreeMap, HashMap};

/// A period of time in UTC. Weeks start on Monday.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum BondPeriod {
    Hour,
    Day,
    Week,
}

impl BondPeriod {
    fn start(self, at: DateTime<Utc>) -> DateTime<Utc> {
        let midnight = at.date_naive().and_time(NaiveTime::MIN).and_utc();
        match self {
            Self::Hour => midnight + TimeDelta::hours(at.hour().into()),
            Self::Day => midnight,
            Self::Week => midnight - Days::new(at.weekday().num_days_from_monday().into()),
        }
    }
}

/// Statistics of the lines from one speaker to another over some time.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct BondFigures {
    /// When the first line was said, or when its period began.
    pub start: DateTime<Utc>,
    pub last_at: DateTime<Utc>,
    pub lines: u32,
    /// Their mean sentiment.
    pub warmth: f64,
    /// The pair's bond after the last line.
    pub affinity: f64,
}

impl BondFigures {
    fn new(start: DateTime<Utc>) -> Self {
        Self {
            start,
            last_at: start,
            lines: 0,
            warmth: 0.0,
            affinity: 0.0,
        }
    }

    fn add(&mut self, line: &PairLine, affinity: f64) {
        self.lines += 1;
        self.warmth += (line.sentiment - self.warmth) / f64::from(self.lines);
        (self.last_at, self.affinity) = (line.at, affinity);
    }
}

/// One direction of a pair's relationship.
#[derive(Debug, Clone, PartialEq)]
pub struct BondEdge {
    pub from: Name,
    pub to: Name,
    pub total: BondFigures,
    /// For each period with lines, oldest first.
    pub periods: Vec<BondFigures>,
}

struct PairLine {
    at: DateTime<Utc>,
    sentiment: f64,
    treatment: Option<Treatment>,
    /// True if the second of the pair said it to the first.
    is_reversed: bool,
}

/// Collects lines, which are added newest first.
#[derive(Default)]
pub struct BondGraph {
    /// The lines between two names, newest first. The two names of a key are in sorted order.
    pairs: HashMap<(Name, Name), Vec<PairLine>>,
    lines_by_speaker: BTreeMap<Name, u32>,
}

impl BondGraph {
    /// Counts a line for each of its addressees. Asides have none.
    pub fn add(&mut self, message: &Message) {
        *self
            .lines_by_speaker
            .entry(message.from.clone())
            .or_default() += 1;
        if message.kind != MessageKind::Line {
            return;
        }
        let treatment = Treatment::of_line(message);
        for to in message.to.iter().filter(|to| **to != message.from) {
            // Somebody who was only spoken to is listed too, with zero lines.
            self.lines_by_speaker.entry(to.clone()).or_default();
            let from = message.from.clone();
            let to = to.clone();
            let is_reversed = to < from;
            let line = PairLine {
                at: message.created_at,
                sentiment: message.sentiment,
                treatment,
                is_reversed,
            };
            let pair = if is_reversed { (to, from) } else { (from, to) };
            self.pairs.entry(pair).or_default().push(line);
        }
    }

    /// Returns everyone's line count by name, and the edges, those with the most lines first.
    pub fn finish(self, period: Option<BondPeriod>) -> (BTreeMap<Name, u32>, Vec<BondEdge>) {
        let mut edges = Vec::new();
        for (pair, mut lines) in self.pairs {
            // The sort is stable, so reversing first keeps lines with the same time in the order in which they were
            // said.
            lines.reverse();
            lines.sort_by_key(|line| line.at);
            edges.extend(edges_of(&pair, &lines, period).into_iter().flatten());
        }
        edges.sort_by(|a, b| (b.total.lines, &a.from, &a.to).cmp(&(a.total.lines, &b.from, &b.to)));
        (self.lines_by_speaker, edges)
    }
}

/// The edge from the pair's first name to its second, and the edge back. A direction without lines is `None`. `lines`
/// are oldest first.
fn edges_of(
    pair: &(Name, Name),
    lines: &[PairLine],
    every: Option<BondPeriod>,
) -> [Option<BondEdge>; 2] {
    let mut edges = [None, None];
    // The pair has one affinity, which the lines in both directions change.
    let mut affinity = 0.0;
    let mut previous_at = None;
    for line in lines {
        let gap = line.at - previous_at.unwrap_or(line.at);
        previous_at = Some(line.at);
        affinity = affinity_after(affinity, gap, line.treatment, line.sentiment);

        let (first, second) = pair;
        let (from, to) = if line.is_reversed {
            (second, first)
        } else {
            (first, second)
        };
        let edge = edges[usize::from(line.is_reversed)].get_or_insert_with(|| BondEdge {
            from: from.clone(),
            to: to.clone(),
            total: BondFigures::new(line.at),
            periods: Vec::new(),
        });
        edge.total.add(line, affinity);
        if let Some(start) = every.map(|period| period.start(line.at)) {
            // Continue the latest period if the line falls in it, and otherwise begin a new one.
            let mut period = edge
                .periods
                .pop_if(|period| period.start == start)
                .unwrap_or_else(|| BondFigures::new(start));
            period.add(line, affinity);
            edge.periods.push(period);
        }
    }
    edges
}

#[cfg(test)]
mod tests {
    use super::*;
    use parlor_model::{ConversationId, ConversationKind, MessageId, SpeakerRole};
    use uuid::Uuid;

    fn said(from: &str, to: &str, text: &str, sentiment: f64, at: &str) -> Message {
        Message {
            id: MessageId(Uuid::nil()),
            conversation_id: ConversationId(Uuid::nil()),
            parent_id: None,
            conversation_kind: ConversationKind::Duet,
            order: 1,
            from: from.into(),
            to: vec![to.into()],
            text: text.to_owned(),
            kind: MessageKind::Line,
            role: SpeakerRole::Ai,
            sentiment,
            heard_from: Vec::new(),
            fallback: false,
            quarrel: None,
            created_at: at.parse().unwrap(),
        }
    }

    #[test]
    fn weekly_bonds_show_a_worsening_friendship() {
        let lines = [
            said(
                "Bo",
                "Al",
                "You are an idiot.",
                -0.6,
                "2026-03-09T00:00:01Z",
            ),
            said(
                "Bo",
                "Al",
                "You are an idiot.",
                -0.4,
                "2026-03-09T00:00:00Z",
            ),
            said("Al", "Bo", "It rains.", 0.0, "2026-03-08T23:59:59Z"),
            said(
                "Bo",
                "Al",
                "You are wonderful!",
                0.7,
                "2026-03-08T23:00:00Z",
            ),
        ];
        let mut graph = BondGraph::default();
        lines.iter().for_each(|line| graph.add(line));
        let (spoken, edges) = graph.finish(Some(BondPeriod::Week));
        assert_eq!(spoken.into_values().collect::<Vec<_>>(), [1, 3]);
        let [first, second] = edges[0].periods[..] else {
            panic!("{edges:?}")
        };
        assert_eq!(
            (
                edges[0].from.as_str(),
                edges[0].total.lines,
                edges[1].total.lines
            ),
            ("Bo", 3, 1)
        );
        assert_eq!(first.start.to_rfc3339(), "2026-03-02T00:00:00+00:00");
        assert_eq!((first.lines, second.lines), (1, 2));
        assert!(first.affinity > 0.2 && second.affinity < -0.3);
        assert!((second.warmth + 0.5).abs() < 1e-9 && (edges[0].total.warmth + 0.1).abs() < 1e-9);
    }
}
