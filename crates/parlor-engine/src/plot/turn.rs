//! What facts and actions add to the prompt of an answer.

use super::acting::{ActionOffer, RuleOutcome};
use super::asking::Inquiry;
use super::mind::{FactMind, KnownFact};
use super::mystery::{Interview, SuspectAnswer};
use super::outcome::PromptedFacts;
use parlor_model::FactId;
use parlor_model::generation::client::ToolCall;
use parlor_model::talks::plot::CastCircle;
use parlor_model::talks::talk::TalkLine;
use parlor_model::text::shorten;
use parlor_ranking::RecallCue;
use parlor_world::Prompt;
use parlor_world::plot::{Fact, NO_WORDS, ReactionKind};
use parlor_world::prompt::{PromptFactKind, PromptPlot, PromptValues};
use std::sync::Arc;

/// This many of the latest events in a talk, and as many of the speaker's actions, take priority over other events.
const FRESH_MAX: usize = 6;
/// How much of a line is quoted to say when an action was taken.
const DEED_WORDS_CHARS_MAX: usize = 60;

#[derive(Debug, Clone, Copy)]
pub struct PlotTurn<'a> {
    pub mind: FactMind<'a>,
    /// The person's line that is answered; `None` if the character goes on, or answers another character.
    pub said: Option<&'a str>,
    /// The event that the character reacts to, in place of answering a line.
    pub event: Option<&'a str>,
    /// The actions that are allowed in answer to that line or event; `None` allows all.
    pub allowed: Option<&'a [String]>,
    /// The narrator's lines in this talk, oldest first.
    pub narration: &'a [TalkLine],
    /// The speaker's own lines in this talk with which it has taken actions, oldest first.
    pub deeds: &'a [&'a TalkLine],
}

impl PlotTurn<'_> {
    /// Adds facts and actions to the prompt, together with what a script is to say and do. Returns what is needed to
    /// work out afterwards what the answer has told.
    pub fn add_to(self, prompt: &mut Prompt) -> PromptedFacts {
        let mind = self.mind;
        let heard_text = prompt.line_to_answer().map_or("", |line| &line.text);
        let subject = self.event.unwrap_or(heard_text);
        let witnessed = mind.witnessed();
        let mut known_facts = self.facts_for_prompt(&witnessed, subject);

        // Somebody in pain is answered with care, and not with a clue.
        let inquiry = match self.said {
            Some(line) if !prompt.is_gentle() => Some(Inquiry::of(line, mind)),
            _ => None,
        };
        // Work out how the plot answers the line: with a fact, with a reaction, or by introducing somebody.
        let interview = Interview {
            mind,
            witnessed: &witnessed,
            in_mind: &known_facts,
        };
        let answer = self
            .said
            .zip(inquiry.as_ref())
            .and_then(|(said, inquiry)| answer_to(said, inquiry, interview, prompt));
        // A model needs no instruction for this, because its prompt describes the cast.
        let introduction = match &answer {
            Some(SuspectAnswer::Introduces(other)) => {
                Some(format!("{}? {}", other.name, other.about))
            }
            _ => None,
        };
        let (asked_fact, owes_fact, reaction) = match answer {
            Some(SuspectAnswer::Tells { known, is_owed }) => (Some(known), is_owed, None),
            Some(SuspectAnswer::Repeats { known, .. }) => (Some(known), false, None),
            Some(SuspectAnswer::Reacts(reaction)) => {
                (None, false, Some(reaction.in_prompt(mind, prompt)))
            }
            Some(SuspectAnswer::Introduces(_)) | None => (None, false, None),
        };
        let (reaction, words_of_reaction) = reaction.unzip();
        let asked_id = asked_fact.as_ref().map(|asked| asked.fact.id);
        // Move the fact that was asked for to the front, where a short prompt doesn't drop it.
        known_facts.retain(|other| Some(other.fact.id) != asked_id);
        known_facts.splice(..0, asked_fact.clone());

        // Find the actions to offer, and the rule by which a script takes or refuses one. Sadness alone does not block
        // an action that the player asks for, but a crisis does.
        let (offer, rule_input) = match self.event.or(self.said) {
            Some(text) if !prompt.crisis.is_mentioned() => {
                (ActionOffer::of(mind, self.allowed), Some(text))
            }
            _ => (ActionOffer::default(), None),
        };
        let is_event = self.event.is_some();
        let rule =
            rule_input.and_then(|text| offer.outcome_of(mind.world.own_words(text), is_event));
        let (words_of_rule, scripted_call) = words_and_call(rule, is_event);

        // The character remarks on gossip only in answer to a line that was analysed above.
        let remarked = match inquiry {
            Some(_) => self.fresh_gossip(),
            None => None,
        };

        let omits_secrets = witnessed.iter().any(|fact| {
            fact.is_secret() && mind.kind_of(fact).is_none() && Some(fact.id) != asked_id
        });
        // A fact without a time is the author's, not an event.
        let has_all_authored = witnessed
            .iter()
            .filter(|fact| fact.at.is_none() && mind.kind_of(fact).is_some())
            .all(|fact| known_facts.iter().any(|known| known.fact.id == fact.id));

        prompt.plot = Some(Box::new(PromptPlot {
            facts: known_facts
                .iter()
                .map(|known| known.in_prompt(Some(known.fact.id) == asked_id))
                .collect(),
            omits_secrets,
            has_all_authored,
            remark: remarked.as_ref().and_then(|fact| fact.gossip.clone()),
            scripted_words: words_of_rule
                .map(str::to_owned)
                .or(asked_fact.as_ref().map(KnownFact::scripted_line))
                .or(words_of_reaction.flatten())
                .or(introduction),
            scripted_call,
            reaction: reaction.filter(|_| rule.is_none()),
            owes_fact,
            values: self.values(),
            actions: offer.open,
            barred_actions: offer.barred,
            event: self.event.map(str::to_owned),
        }));

        // These facts exist only in this player's playthrough, which makes the answer private.
        let has_own_facts = known_facts.iter().any(|known| {
            known.fact.starts_off
                || mind
                    .own_book()
                    .is_some_and(|book| book.get(known.fact.id).is_some())
        });
        PromptedFacts {
            has_own_facts,
            known_facts,
            asked: asked_id,
            owed: asked_fact.filter(|_| owes_fact),
            retold: inquiry.as_ref().and_then(|inquiry| inquiry.retold.clone()),
            question: inquiry.map(|inquiry| inquiry.terms).unwrap_or_default(),
            remarked,
        }
    }

    /// The values of the person who asks, as the prompt needs them.
    fn values(self) -> PromptValues {
        let plot = &self.mind.world.plot;
        let asker = self.mind.listeners.first();
        asker.map_or_else(PromptValues::default, |asker| PromptValues {
            player: asker.name.clone(),
            known: plot.values_known_to(self.mind.character, &asker.values),
            all: asker.values.clone(),
            rules: plot.values.clone(),
        })
    }

    /// The facts for the prompt, most important first. The talk's narration and the speaker's own actions count as
    /// facts: the latest [`FRESH_MAX`] of each are preferred, and the older ones come last.
    fn facts_for_prompt(self, witnessed: &[&Arc<Fact>], heard: &str) -> Vec<KnownFact> {
        let mut narrated = self
            .narration
            .iter()
            .rev()
            .map(|line| fact_of_line(line, line.text.clone(), PromptFactKind::HappenedHere));
        let mut own_deeds = self.deeds.iter().rev().filter_map(|line| {
            let deeds = line.changes.plot.describe_actions()?;
            let text = format!(
                "{deeds}, when you said: {}",
                shorten(&line.text, DEED_WORDS_CHARS_MAX)
            );
            Some(fact_of_line(line, text, PromptFactKind::OwnDeed))
        });

        let mut fresh: Vec<_> = narrated.by_ref().take(FRESH_MAX).collect();
        fresh.extend(own_deeds.by_ref().take(FRESH_MAX));
        let cue = RecallCue::new(heard, std::slice::from_ref(&self.mind.character.name));
        let mut known_facts = self.mind.select_for_prompt(witnessed, &cue, fresh);
        known_facts.extend(narrated.chain(own_deeds));
        known_facts
    }

    /// A fact that has reached the speaker as gossip, and on which they have not remarked yet.
    fn fresh_gossip(self) -> Option<Arc<Fact>> {
        let [asker] = self.mind.listeners else {
            return None;
        };
        let speaker_slug = Some(&self.mind.character.slug);
        self.mind
            .known_to_asker()
            .find(|fact| {
                let hearings = asker.case.hearings(fact.id);
                fact.gossip.is_some()
                    && hearings
                        .iter()
                        .any(|hearing| hearing.gossip_to.as_ref() == speaker_slug)
                    && hearings
                        .iter()
                        .all(|hearing| hearing.by.as_ref() != speaker_slug)
            })
            .cloned()
    }
}

/// What a script says and which action it calls, under the `rule` that has matched the line or the event.
fn words_and_call(
    rule: Option<RuleOutcome<'_>>,
    is_event: bool,
) -> (Option<&str>, Option<ToolCall>) {
    match rule {
        Some(RuleOutcome::Takes(action, rule)) => {
            let call = ToolCall {
                name: action.name.clone(),
                arguments: rule.arguments.to_string(),
                ..ToolCall::default()
            };
            // In reaction to an event, an action without words of its own is taken silently.
            let words = rule.says.as_deref().or(is_event.then_some(NO_WORDS));
            (words, Some(call))
        }
        Some(RuleOutcome::Refuses(words)) => (Some(words), None),
        None => (None, None),
    }
}

/// Chooses the fact or the reaction with which a character answers a line. Returns `None` if the plot has no answer, so
/// that the dialect answers as usual. Outside a mystery, a character tells a fact as often as it is asked for.
fn answer_to<'a>(
    said: &str,
    inquiry: &Inquiry,
    interview: Interview<'a, '_>,
    prompt: &Prompt,
) -> Option<SuspectAnswer<'a>> {
    let mind = interview.mind;
    // The dialect answers the questions that the author has written answers to, unless the same words also belong to the
    // mystery or ask for a fact.
    if mind.world.authored_question(said, mind.character).is_some() {
        let quotes_mystery = mind.world.own_words(said) != said;
        if !quotes_mystery && !inquiry.is_phrase_of(interview.witnessed) {
            return None;
        }
    }

    if !mind.is_in_mystery() {
        let candidates = inquiry.candidates(mind, interview.witnessed, interview.in_mind);
        let (_, known) = candidates.into_iter().next()?;
        return Some(SuspectAnswer::Tells {
            known,
            is_owed: false,
        });
    }

    // A chat has two members: the person and this character.
    let is_group = prompt.present.len() > 2;
    match interview.answer(said, inquiry)? {
        SuspectAnswer::Tells { known, .. } if is_recited(&known, prompt) => {
            Some(ReactionKind::NothingNew.into())
        }
        // In a room, several witnesses would recite the same words one after the other.
        SuspectAnswer::Repeats { is_own: false, .. } if is_group => {
            Some(ReactionKind::Witnessed.into())
        }
        answer => Some(answer),
    }
}

/// True for narration that somebody has already recited. It never becomes a note, so only the talk's lines show that.
fn is_recited(known: &KnownFact, prompt: &Prompt) -> bool {
    known.kind == PromptFactKind::HappenedHere
        && prompt
            .memory
            .iter()
            .any(|line| line.text.contains(known.words()))
}

fn fact_of_line(line: &TalkLine, text: String, kind: PromptFactKind) -> KnownFact {
    let fact = Fact {
        at: Some(line.at),
        ..Fact::new(FactId(line.id.0), text, CastCircle::default())
    };
    KnownFact {
        fact: Arc::new(fact),
        kind,
    }
}
