//! Reads what the rules of facts and actions need for an answer.

use super::values::TurnValues;
use super::{Answerer, HeardTalk};
use parlor_engine::plot::{
    FactMind, PlayerCase, PlotListener, PlotTurn, PromptedFacts, TellingScene, retold_in,
};
use parlor_memory::turn::{TalkHistory, TurnContext};
use parlor_memory::{Forgetting, has_own_notebook};
use parlor_model::talks::plot::{CaseLine, LinePlot};
use parlor_model::talks::talk::{SeatNumber, Talk, TalkLine};
use parlor_model::{AccountId, FactId, MessageKind, SpeakerRole};
use parlor_ports::PortResult;
use parlor_runtime::WorldRuntime;
use parlor_services::dialect::{ChatModel, MeaningQuestion, Utterance};
use parlor_world::plot::FactBook;
use parlor_world::prompt::PromptNarration;
use parlor_world::{Character, Prompt, PromptLine, Purpose, World};
use std::sync::Arc;
use std::time::Duration;
use tokio::time::{Instant, timeout_at};
use uuid::Uuid;

/// How long a finished answer waits for the model to confirm which facts it revealed.
const CONFIRMING_MAX: Duration = Duration::from_secs(20);
/// The same for a local model, which may take longer to read the question, or have another call ahead of it.
const CONFIRMING_MAX_IF_LOCAL: Duration = Duration::from_secs(300);

/// The data needed to determine which facts an answer revealed and which actions it took.
pub(super) struct AnswerPlot {
    pub(super) prompted_facts: PromptedFacts,
    pub(super) scene: TellingScene,
}

impl AnswerPlot {
    /// The facts that an answer revealed and the actions that it took. A model's answer counts as revealing a fact only
    /// if the model confirms that, so in doubtful cases a secret stays hidden. If it doesn't confirm a fact that the
    /// player is owed, the author's words for that fact are added to the answer.
    pub(super) async fn outcome(
        &self,
        model: Option<&dyn ChatModel>,
        prompt: &Prompt,
        answer: &mut Utterance,
    ) -> LinePlot {
        // A script states a fact in the author's own words, so no model needs to confirm it.
        let model = match model {
            Some(model) if !answer.marks.fallback => model,
            _ => {
                let recited = self.prompted_facts.recited(&answer.text);
                return self.prompted_facts.outcome(&self.scene, answer, &recited);
            }
        };

        let line = prompt.line_to_answer().map_or("", |line| &line.text);
        let patience = if model.is_local(&prompt.speaker) {
            CONFIRMING_MAX_IF_LOCAL
        } else {
            CONFIRMING_MAX
        };
        let deadline = Instant::now() + patience;
        // All confirmations share one deadline.
        let mut revealed = Vec::new();
        for fact in self.prompted_facts.maybe_told(&self.scene, &answer.text) {
            let question = MeaningQuestion::Telling {
                fact: &fact.text,
                line,
                reply: &answer.text,
            };
            if timeout_at(deadline, model.confirms(prompt, question)).await == Ok(Some(true)) {
                revealed.push(fact);
            }
        }

        if let Some((fact, words)) = self.prompted_facts.owed()
            && revealed.iter().all(|other| other.id != fact.id)
        {
            if !answer.text.contains(words) {
                answer.text.push(' ');
                answer.text.push_str(words);
            }
            revealed.push(fact.clone());
        }
        self.prompted_facts.outcome(&self.scene, answer, &revealed)
    }
}

/// The lines that a character has in front of it.
pub(super) struct PlotLines<'a> {
    pub(super) talk: &'a HeardTalk<'a>,
    /// Without its narration.
    pub(super) history: &'a TalkHistory,
    pub(super) narration: &'a [TalkLine],
}

/// Records between which of `lines` each line of narration stands. The prompt must end with `lines`. Narration after
/// the last line is left out here, because it is among the prompt's facts.
pub(super) fn place_narration(prompt: &mut Prompt, lines: &[TalkLine], narration: &[TalkLine]) {
    let greeting_count = prompt.memory.len() - lines.len();
    let chat = prompt.chat.get_or_insert_default();
    for event in narration {
        let mut index = lines.partition_point(|line| line.order < event.order);
        // Narration stands before the next line that is no fallback.
        while chat.fallback_lines.contains(&(greeting_count + index)) {
            index += 1;
        }
        if index < lines.len() {
            chat.narration
                .entry(greeting_count + index)
                .or_default()
                .push(PromptNarration {
                    text: event.text.clone(),
                    at: event.said_at(),
                });
        }
    }
}

/// A script can only answer lines, so the event that it reacts to is added to its prompt as the latest line.
pub(super) fn present_event_as_line(prompt: &mut Prompt) {
    let (Some(event), Some(from)) = (prompt.event(), prompt.to.first()) else {
        return;
    };
    let line = PromptLine {
        from: from.clone(),
        text: event.to_owned(),
        kind: MessageKind::Line,
        sentiment: 0.0,
    };
    prompt.memory.push(line);
    prompt.purpose = Purpose::Reply;
}

impl Answerer {
    /// Adds facts to the prompt for a program that supplies its own talk. Such a program has no case and no trust, so
    /// it is told no secrets. It uses its own tools instead of actions.
    pub(crate) async fn add_facts_for_client(
        &self,
        world: &World,
        talk: &HeardTalk<'_>,
        prompt: &mut Prompt,
    ) {
        let posted = self
            .parts
            .process
            .facts
            .of(world, &**self.parts.store())
            .await;
        if world.plot.facts.is_empty() && posted.is_empty() {
            return;
        }

        let turn = PlotTurn {
            mind: FactMind {
                world,
                posted: &posted,
                character: talk.character,
                listeners: &[PlotListener::default()],
            },
            said: talk
                .lines
                .last()
                .filter(|line| !line.is_own)
                .map(|line| line.text),
            event: None,
            // An empty list allows no action.
            allowed: Some(&[]),
            narration: &[],
            deeds: &[],
        };
        turn.add_to(prompt);
    }

    /// Adds facts, values and actions to the prompt. Returns `None` if there are none.
    pub(super) async fn add_plot(
        &self,
        runtime: &WorldRuntime,
        context: &TurnContext<'_>,
        lines: PlotLines<'_>,
        mut values: TurnValues,
        prompt: &mut Prompt,
    ) -> PortResult<Option<Box<AnswerPlot>>> {
        let world = runtime.engine.world();
        let posted = self
            .parts
            .process
            .facts
            .of(world, &**self.parts.store())
            .await;
        let history = lines.history;
        let has_facts = !world.plot.facts.is_empty()
            || !posted.is_empty()
            || !history.playthrough.facts.is_empty()
            || !history.playthrough.standings.is_empty();
        let has_rules = !world.plot.actions.is_empty() || !world.plot.values.is_empty();
        if !has_facts && !has_rules && lines.narration.is_empty() {
            return Ok(None);
        }

        // The listeners are the people in the audience, with the player first.
        let mut seats = context.audience.clone();
        seats.sort_by_key(|seat| Some(*seat) != values.player);
        let mut people = Vec::new();
        for seat in seats {
            let Some(person) = context.account_at(seat) else {
                continue;
            };
            let mut listener = if has_facts {
                self.listener(world, &posted, context, history, person)
                    .await?
            } else {
                PlotListener::default()
            };

            // A trust that the game has set replaces the bond from the talk, in the prompt as well as for the rules of
            // facts.
            let fixed_trust = listener.playthrough.fixed_trust(&context.character.slug);
            if seat == context.turn.to && !prompt.is_gentle() {
                prompt.bond = fixed_trust.or(prompt.bond);
                prompt.chat.get_or_insert_default().has_fixed_trust = fixed_trust.is_some();
            }
            listener.trust =
                fixed_trust.or_else(|| Some(lines.talk.bond_with(seat, &self.treatments)));
            listener.name = Some(context.talk.name_of(seat));
            listener.values = values.by_seat.remove(&seat).unwrap_or_default();
            people.push(listener);
        }

        // An answer reacts either to a narrated event or to a person's last line.
        let is_answer = context.turn.task.is_answer();
        let event = lines
            .narration
            .iter()
            .rfind(|line| is_answer && line.reaction_id() == history.answer);
        let answered_line = history
            .lines
            .last()
            .filter(|line| line.role == SpeakerRole::User && is_answer && event.is_none());
        let deeds = lines_with_actions(&history.lines, context.turn.speaker);
        let turn = PlotTurn {
            mind: FactMind {
                world,
                posted: &posted,
                character: &context.character,
                listeners: &people,
            },
            said: answered_line.map(|line| line.text.as_str()),
            event: event.map(|line| line.text.as_str()),
            allowed: match values.player {
                Some(_) => event
                    .or(answered_line)
                    .and_then(|line| line.changes.plot.allowed_actions()),
                // The player has left, so no action is allowed.
                None => Some(&[]),
            },
            narration: lines.narration,
            deeds: &deeds,
        };
        let prompted_facts = turn.add_to(prompt);

        // Keep what is needed to work out, once the answer is written, who has learned what from it.
        let scene = TellingScene {
            world: world.clone(),
            talk: context.talk.id,
            turn: context.turn.id,
            character: context.character.clone(),
            characters: listening_characters(world, context),
            people,
            gossip_chance: self
                .gossip_chance(runtime, context, answered_line.filter(|_| has_facts))
                .await?,
            dice: prompt.dice,
        };
        Ok(Some(Box::new(AnswerPlot {
            prompted_facts,
            scene,
        })))
    }

    /// The fact of the world that a person tells other people with a line in a room. They learn it even if no character
    /// answers.
    pub(crate) async fn retold_to_people(
        &self,
        world: &World,
        room: &Talk,
        person: Uuid,
        text: &str,
    ) -> PortResult<Option<FactId>> {
        if room.has_had_only_person(person) {
            return Ok(None);
        }
        let store = &**self.parts.store();
        let posted = self.parts.process.facts.of(world, store).await;
        if world.plot.facts.is_empty() && posted.is_empty() {
            return Ok(None);
        }

        let (mut lines, playthrough) = tokio::try_join!(
            store.case_lines(&world.name, person),
            self.parts
                .process
                .facts
                .playthrough(&world.name, Some(person), store),
        )?;
        if has_own_notebook(world, room) {
            forget(world, &mut lines, |found| found.talk != room.id);
        }
        let case = PlayerCase::in_playthrough(lines, &playthrough);
        let known_facts = case
            .learned()
            .iter()
            .rev()
            .filter_map(|id| world.plot.facts.get(*id).or_else(|| posted.get(*id)));
        Ok(retold_in(text, known_facts).map(|fact| fact.id))
    }

    /// What a person who listens has found out, and what has happened in their playthrough.
    async fn listener(
        &self,
        world: &World,
        posted: &FactBook,
        context: &TurnContext<'_>,
        history: &TalkHistory,
        person: Uuid,
    ) -> PortResult<PlotListener> {
        let playthrough = if context.account_at(context.turn.asker) == Some(person) {
            history.playthrough.clone()
        } else {
            let store = &**self.parts.store();
            let facts = &self.parts.process.facts;
            Arc::new(facts.playthrough(&world.name, Some(person), store).await?)
        };

        let lines = self.case_lines(world, context, person).await?;
        Ok(PlotListener {
            case: PlayerCase::in_playthrough(lines, &playthrough),
            facts: FactBook::of_playthrough(
                &playthrough,
                &world.crisis_phrases,
                &[&world.plot.facts, posted],
            ),
            playthrough,
            ..PlotListener::default()
        })
    }

    /// The lines of a person's case, as far as the speaker may remember them. In a mystery the notebook is the player's,
    /// so they keep a note even if the speaker doesn't remember hearing it.
    async fn case_lines(
        &self,
        world: &World,
        context: &TurnContext<'_>,
        person: Uuid,
    ) -> PortResult<Vec<CaseLine>> {
        let store = &**self.parts.store();
        let mut lines = store.case_lines(&world.name, person).await?;
        let this_talk = context.talk.id;
        if has_own_notebook(world, context.talk) {
            forget(world, &mut lines, |found| found.talk != this_talk);
        }
        if world.plot.mystery.is_some() {
            // Leave out the line that is being rewritten, or its new version would only say that its fact has been
            // told.
            lines.retain(|found| {
                found.talk != this_talk || Some(found.line.id) != context.turn.rewrites
            });
        }

        // Leave out the lines that the person has made the speaker forget.
        if !lines.is_empty() {
            let people = std::iter::once(person).collect();
            let forgetting =
                Forgetting::in_talk(store, context.talk, &context.character.slug, people).await?;
            forget(world, &mut lines, |found| {
                forgetting.has_cleared(Some(person), found.talk, &found.line)
                    || (found.talk != this_talk && forgetting.covers(found.talk, &found.line))
            });
        }
        Ok(lines)
    }

    /// The chance that the line is passed on. It is zero for a whisper, and for a person who has turned gossip off.
    async fn gossip_chance(
        &self,
        runtime: &WorldRuntime,
        context: &TurnContext<'_>,
        said: Option<&TalkLine>,
    ) -> PortResult<f64> {
        let said = said.filter(|line| !line.whisper && line.care.is_none());
        let chance = match (runtime.engine.rooms(), said) {
            (Some(rules), Some(said)) => rules.gossip_chance(said, &context.character.name),
            _ => 0.0,
        };

        let account = match said.and_then(|line| line.account) {
            Some(person) if chance > 0.0 => self.parts.store().account(AccountId(person)).await?,
            _ => return Ok(0.0),
        };
        Ok(if account.is_some_and(|account| account.allows_gossip) {
            chance
        } else {
            0.0
        })
    }
}

/// The lines in which the character in the seat `speaker` has taken an action.
fn lines_with_actions(lines: &[TalkLine], speaker: SeatNumber) -> Vec<&TalkLine> {
    lines
        .iter()
        .filter(|line| line.seat == speaker)
        .filter(|line| line.changes.plot.actions().next().is_some())
        .collect()
}

/// Drops the lines that characters don't remember. In a mystery, it only drops who else has heard them.
fn forget(world: &World, lines: &mut Vec<CaseLine>, is_forgotten: impl Fn(&CaseLine) -> bool) {
    if world.plot.mystery.is_none() {
        return lines.retain(|found| !is_forgotten(found));
    }
    for found in lines.iter_mut().filter(|found| is_forgotten(found)) {
        found.line.changes.plot.drop_hearers();
    }
}

fn listening_characters(
    world: &World,
    context: &TurnContext<'_>,
) -> Vec<(SeatNumber, Arc<Character>)> {
    context
        .audience
        .iter()
        .filter_map(|seat| {
            let character = context.talk.member(*seat)?.character.as_ref()?;
            Some((*seat, world.character(&character.slug)?.clone()))
        })
        .collect()
}
