//! What follows from a line that was not understood: for its own answer, and for the answers to the lines after it.

use super::{HeardLine, LinePoint};

/// The answers that say nothing to the line itself.
const UNMATCHED: [&str; 4] = ["listening", "unknown", "unwritten", "decision"];
/// The answers to a line that may be more serious than the script can tell.
const GUESSES: [&str; 5] = ["listening", "unknown", "decision", "advice", "bad-day"];
/// What only carries on from the person's line before, and so is no clearer than that one.
const FOLLOW_UPS: [&str; 5] = ["okay", "same", "really", "why", "laugh"];
const FAREWELLS: [&str; 2] = ["goodbye", "good-night"];
/// How many of a person's earlier lines are read again to see whether they were understood.
const EARLIER_LINES_MAX: usize = 4;

impl LinePoint {
    pub(in crate::answers) fn is_unmatched(&self) -> bool {
        UNMATCHED.contains(&self.question.as_str())
    }
}

impl HeardLine<'_> {
    /// What to answer. Empty for a remark that no answer is about.
    pub(in crate::answers) fn points(&self) -> Vec<LinePoint> {
        let cautious_question = match self.own_points() {
            points if is_follow_up(points) => "listening",
            points if is_farewell(points) => "take-care",
            points => return points.to_vec(),
        };
        // After a line that was not understood, a follow-up or a farewell gets a cautious answer too.
        let needs_caution =
            self.exact_point().is_none() && self.can_answer("listening") && self.follows_guess();
        if needs_caution {
            vec![LinePoint::of(cautious_question)]
        } else {
            self.own_points().to_vec()
        }
    }

    /// False if the line has a statement or a question about which the speaker can only guess, or if it only carries on
    /// from such a line.
    pub(in crate::answers) fn is_understood(&self) -> bool {
        let points = self.own_points();
        let carries_on = is_follow_up(points) || is_farewell(points);
        !(self.is_guessed() || (carries_on && self.follows_guess()))
    }

    /// True if the script can only guess at what the line, or a part of it, means.
    pub(in crate::answers) fn is_guessed(&self) -> bool {
        let points = self.own_points();
        let has_guess = GUESSES.iter().any(|guess| includes(points, guess));
        self.exact_point().is_none()
            && (points.is_empty() || has_guess || self.has_unclear_statement())
    }

    /// True if the person's latest line that said more than "ok" or "thanks" was not understood.
    fn follows_guess(&self) -> bool {
        self.earlier_lines()
            .find(|line| {
                let points = line.own_points();
                !is_follow_up(points) && points != [LinePoint::of("thanks")]
            })
            .is_some_and(|line| line.is_guessed())
    }

    /// The person's lines before this one, newest first.
    fn earlier_lines(&self) -> impl Iterator<Item = Self> {
        self.prompt
            .memory
            .iter()
            .rev()
            .filter(|line| line.from == self.line.from)
            .skip(1)
            .take(EARLIER_LINES_MAX)
            .map(|line| Self::alone(self.book, self.prompt, line))
    }
}

fn includes(points: &[LinePoint], question: &str) -> bool {
    points.iter().any(|point| point.question == question)
}

fn is_follow_up(points: &[LinePoint]) -> bool {
    matches!(points, [only] if FOLLOW_UPS.contains(&only.question.as_str()))
}

fn is_farewell(points: &[LinePoint]) -> bool {
    points
        .last()
        .is_some_and(|last| FAREWELLS.contains(&last.question.as_str()))
}
