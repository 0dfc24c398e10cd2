//! One person's turn in a run.

use super::script::{ConversationScript, ScriptSpeaker};
use super::{Agenda, Generator};
use crate::settings::friendship::Friendship;
use crate::settings::group::Group;
use crate::settings::moods::ParticipantMood;
use crate::settings::opinion::{Side, Traits};
use crate::settings::tastes::Taste;
use chrono::{DateTime, Utc};
use parlor_model::{Activity, Companion, Cue, Dice, Household, Mood, PastConversation, Tie};

/// The index of extraversion among the traits.
const EXTRAVERSION: usize = 2;
/// The index of neuroticism.
const NEUROTICISM: usize = 4;

/// The outcome of a run for one person.
#[derive(Debug, Clone, PartialEq)]
pub struct HouseholdTurn {
    /// The conversation, or why there is none.
    pub conversation: Result<PlannedConversation, Skip>,
    /// The companions that changed, excluding runaways.
    pub changes: Vec<CompanionUpdate>,
    /// The household indexes of the companions that ran away.
    pub runaways: Vec<usize>,
    /// All bonds between the companions, if any has changed.
    pub ties: Option<Vec<Tie>>,
    /// Their recent topics including this one, if there was a conversation. Its words are not known yet.
    pub past_conversations: Option<Vec<PastConversation>>,
}

impl HouseholdTurn {
    /// Makes the companion at this household index run away, regardless of the dice.
    pub fn send_away(&mut self, index: usize) {
        if !self.runaways.contains(&index) {
            self.changes.retain(|changed| changed.companion != index);
            self.runaways.push(index);
        }
    }
}

/// Why there is no conversation.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Skip {
    /// There are fewer than two companions.
    TooFewCompanions,
    /// There are enough companions, but fewer than two are free.
    Meditating,
    NoTopics,
    /// The rollout has not reached the person.
    NotRolledOut,
    /// The person's new companions have had their first conversation instead of this one.
    HadFirstConversation,
}

impl Skip {
    pub fn as_str(self) -> &'static str {
        match self {
            Self::TooFewCompanions => "too_few_companions",
            Self::Meditating => "meditating",
            Self::NoTopics => "no_topics",
            Self::NotRolledOut => "not_rolled_out",
            Self::HadFirstConversation => "had_first_talk",
        }
    }
}

/// A conversation before it is put into words.
#[derive(Debug, Clone, PartialEq)]
pub struct PlannedConversation {
    pub topic: String,
    pub about: About,
    /// The participants, starting with the one who opens.
    pub participants: Vec<Participant>,
    pub cues: Vec<Cue>,
    pub has_conflict: bool,
    /// Coins that the owner finds.
    pub coins: u32,
}

/// Where a topic comes from.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum About {
    /// The pool.
    Topic,
    /// The owner, who is away.
    Absence,
    RareEvent,
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Participant {
    /// The companion's index in the household.
    pub companion: usize,
    /// What they think of the topic, -1.0 to 1.0.
    pub opinion: f64,
    pub side: Side,
    pub before: Mood,
    pub after: Mood,
}

/// A companion's state after the turn.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CompanionUpdate {
    /// The companion's index in the household.
    pub companion: usize,
    pub mood: Mood,
    /// The companion's strikes, which count toward running away.
    pub unhappy_count: u32,
    pub activity: Activity,
    /// When the activity ends.
    pub busy_until: Option<DateTime<Utc>>,
}

impl CompanionUpdate {
    fn of(companion: usize, state: &Companion) -> Self {
        Self {
            companion,
            mood: state.mood,
            unhappy_count: state.unhappy_count,
            activity: state.activity,
            busy_until: state.busy_until,
        }
    }
}

impl Generator {
    /// Decides what happens in one person's household during a run: the conversation, and the changes to moods,
    /// meditation and bonds, and who runs away. `dice` are derived from (seed, run, person).
    pub fn turn(
        &self,
        agenda: &Agenda,
        household: &Household,
        dice: Dice,
        now: DateTime<Utc>,
    ) -> HouseholdTurn {
        let companions = &household.companions;
        let free_indexes: Vec<usize> = (0..companions.len())
            .filter(|index| !self.is_meditating(&companions[*index]))
            .collect();
        let state_before = |index: usize| CompanionUpdate::of(index, &companions[index]);
        let mut updates: Vec<_> = (0..companions.len()).map(state_before).collect();

        let mut ties = None;
        let mut past_conversations = None;
        let conversation = self.plan_conversation(agenda, household, &free_indexes, dice, now);
        if let Ok((conversation, moods_after)) = &conversation {
            for (participant, feeling) in conversation.participants.iter().zip(moods_after) {
                updates[participant.companion].mood = feeling.mood;
                updates[participant.companion].unhappy_count = feeling.unhappy_count;
            }
            ties = self.ties_after(household, conversation);
            past_conversations = Some(past_conversations_after(household, conversation, now));
        }

        self.meditate(&mut updates, now);
        let runaways = self.roll_runaways(companions, &updates, &free_indexes, dice, now);
        // Only real changes are reported, and runaways are reported separately.
        updates.retain(|state| {
            *state != state_before(state.companion) && !runaways.contains(&state.companion)
        });
        HouseholdTurn {
            conversation: conversation.map(|(conversation, _)| conversation),
            changes: updates,
            runaways,
            ties,
            past_conversations,
        }
    }

    /// True if the companion is meditating and the world has that mechanic.
    fn is_meditating(&self, companion: &Companion) -> bool {
        self.rules.meditation.is_some() && companion.activity == Activity::Meditating
    }

    /// Applies the effect of meditation to each companion who is meditating, and frees those whose time is up.
    fn meditate(&self, updates: &mut [CompanionUpdate], now: DateTime<Utc>) {
        for update in updates {
            if update.activity != Activity::Meditating {
                continue;
            }
            if let Some(meditation) = &self.rules.meditation {
                let mended = meditation.mended(update.mood, update.unhappy_count);
                (update.mood, update.unhappy_count) = mended;
            }
            if update.busy_until.is_some_and(|until| until <= now) {
                update.activity = Activity::Available;
                update.busy_until = None;
            }
        }
    }

    /// Rolls which of the `free` companions run away, and returns their indexes in the household.
    fn roll_runaways(
        &self,
        companions: &[Companion],
        updates: &[CompanionUpdate],
        free: &[usize],
        dice: Dice,
        now: DateTime<Utc>,
    ) -> Vec<usize> {
        let Some(runaway) = &self.rules.runaway else {
            return Vec::new();
        };
        let mut roll = dice.roll("runaway");
        let mut runaways = Vec::new();
        for &index in free {
            let update = &updates[index];
            let is_past_grace = now - companions[index].added_at >= runaway.grace();
            if is_past_grace && runaway.runs(update.mood, update.unhappy_count, &mut roll) {
                runaways.push(index);
            }
        }
        runaways
    }

    /// Plans a conversation among the `free` companions, which are indexes into the household. Returns it with each
    /// participant's mood after it, in the order of its participants. `Err` says why no conversation takes place.
    fn plan_conversation(
        &self,
        agenda: &Agenda,
        household: &Household,
        free: &[usize],
        dice: Dice,
        now: DateTime<Utc>,
    ) -> Result<(PlannedConversation, Vec<ParticipantMood>), Skip> {
        let companions = &household.companions;
        // Who talks, and about what. From here on, an `index` is a position in `taking_part`.
        let household_indexes = self.draw_participants(household, free, dice)?;
        let size = household_indexes.len();
        let taking_part: Vec<&Companion> = household_indexes
            .iter()
            .map(|index| &companions[*index])
            .collect();
        let subject = self.draw_subject(agenda, household, &taking_part, dice, now)?;

        // Which side each of them takes.
        let traits: Vec<Traits> = taking_part
            .iter()
            .map(|companion| self.traits(companion))
            .collect();
        let opinions = self.opinions(household, &taking_part, &traits, &subject, dice);
        let sides: Vec<Side> = opinions
            .iter()
            .map(|opinion| self.rules.opinion.side(*opinion))
            .collect();

        // What the sides do to their moods. `settle` changes the moods in place, and tells whether it was a conflict.
        let mut feelings: Vec<ParticipantMood> = (0..size)
            .map(|index| ParticipantMood {
                side: sides[index],
                neuroticism: traits[index][NEUROTICISM],
                mood: taking_part[index].mood,
                unhappy_count: taking_part[index].unhappy_count,
            })
            .collect();
        let mut roll = dice.roll("moods");
        let conflict = self.rules.moods.settle(&mut feelings, &mut roll);

        // Who speaks when, and which kind of line. The closures take the positions of two participants.
        let speakers: Vec<ScriptSpeaker> = (0..size)
            .map(|index| ScriptSpeaker {
                side: sides[index],
                extraversion: traits[index][EXTRAVERSION],
            })
            .collect();
        let mut roll = dice.roll("script");
        let order = self.rules.group.order(size, &mut roll);
        let affinity =
            |a: usize, b: usize| household.affinity(taking_part[a].number, taking_part[b].number);
        let are_topics_remembered = self.rules.friendship.is_some();
        let has_discussed_topic = |a: usize, b: usize| {
            are_topics_remembered
                && household.talked_about(
                    subject.text,
                    taking_part[a].number,
                    taking_part[b].number,
                    now,
                )
        };
        let cues = ConversationScript {
            speakers: &speakers,
            order: &order,
            is_owner_missed: subject.about == About::Absence,
            has_conflict: conflict,
            friendship: self.rules.friendship.as_ref(),
            affinity: &affinity,
            has_discussed_topic: &has_discussed_topic,
        }
        .cues(&mut roll);

        let participants = (0..size).map(|index| Participant {
            companion: household_indexes[index],
            opinion: opinions[index],
            side: sides[index],
            before: taking_part[index].mood,
            after: feelings[index].mood,
        });
        let conversation = PlannedConversation {
            topic: subject.text.to_owned(),
            about: subject.about,
            participants: participants.collect(),
            cues,
            has_conflict: conflict,
            coins: subject.coins,
        };
        Ok((conversation, feelings))
    }

    /// Draws the participants from the `free` companions, and returns their indexes in the household. A newcomer who
    /// has not spoken yet is always among them if it is free, and comes first, so that it opens.
    fn draw_participants(
        &self,
        household: &Household,
        free: &[usize],
        dice: Dice,
    ) -> Result<Vec<usize>, Skip> {
        let mut roll = dice.roll("group");
        let Some(size) = self.rules.group.size(free.len(), &mut roll) else {
            return Err(if household.companions.len() < 2 {
                Skip::TooFewCompanions
            } else {
                Skip::Meditating
            });
        };

        // The rule of synergy may narrow the choice by who is on the owner's team.
        let candidates = match &self.rules.synergy {
            Some(synergy) => synergy.candidates(
                free,
                size,
                |index| household.companions[index].team_slot.is_some(),
                dice,
            ),
            None => free.to_vec(),
        };
        let mut drawn: Vec<usize> = Group::draw(candidates.len(), size, &mut roll)
            .into_iter()
            .map(|position| candidates[position])
            .collect();

        if let Some(newcomer) = household
            .silent_newcomer_index()
            .filter(|index| free.contains(index))
        {
            match drawn.iter().position(|index| *index == newcomer) {
                Some(position) => drawn.swap(0, position),
                None => drawn[0] = newcomer,
            }
        }
        Ok(drawn)
    }

    /// Draws what the conversation is about: a rare event, the owner's absence, or else a topic from the agenda.
    fn draw_subject<'a>(
        &'a self,
        agenda: &'a Agenda,
        household: &Household,
        taking_part: &[&Companion],
        dice: Dice,
        now: DateTime<Utc>,
    ) -> Result<ConversationSubject<'a>, Skip> {
        let mut subject = ConversationSubject {
            text: "",
            category: None,
            sentiment: 0.0,
            about: About::Topic,
            coins: 0,
        };

        let rare_events = self.rules.rare_events.as_ref();
        if let Some(event) =
            rare_events.and_then(|events| events.draw(&mut dice.roll("rare event")))
        {
            subject.coins = event.coins;
            subject.about = About::RareEvent;
            // An event without a topic of its own keeps its coins, and gets a topic from the agenda below.
            if let Some(text) = event.topic {
                subject.text = text;
                subject.sentiment = 0.5;
                return Ok(subject);
            }
        } else if let Some(absence) = &self.rules.absence
            && let Some(text) = absence.draw(household.seen_at, now, &mut dice.roll("absence"))
        {
            subject.text = text;
            subject.about = About::Absence;
            return Ok(subject);
        }

        let mut roll = dice.roll("topic");
        let topic = agenda
            .draw(self, taking_part.iter().copied(), &mut roll)
            .ok_or(Skip::NoTopics)?;
        subject.text = &topic.text;
        subject.category = topic.category.as_deref();
        subject.sentiment = topic.sentiment;
        Ok(subject)
    }

    /// Each participant's opinion of the subject, from -1.0 to 1.0, after the influence of friends and of the team.
    fn opinions(
        &self,
        household: &Household,
        taking_part: &[&Companion],
        traits: &[Traits],
        subject: &ConversationSubject<'_>,
        dice: Dice,
    ) -> Vec<f64> {
        let mut roll = dice.roll("opinion");
        let own_opinions: Vec<f64> = taking_part
            .iter()
            .zip(traits)
            .map(|(companion, traits)| {
                let whim = 2.0 * roll.unit() - 1.0;
                let rule = &self.rules.opinion;
                rule.of(traits, subject.category, subject.sentiment, whim)
                    + self.taste_bias(companion, subject.category)
            })
            .collect();

        let mut opinions = self.swayed_opinions(household, taking_part, &own_opinions);
        if let Some(synergy) = &self.rules.synergy {
            synergy.settle(&mut opinions, |index| {
                taking_part[index].team_slot.is_some()
            });
        }
        for opinion in &mut opinions {
            *opinion = opinion.clamp(-1.0, 1.0);
        }
        opinions
    }

    /// How much the companion's taste for the category shifts its opinion.
    fn taste_bias(&self, companion: &Companion, category: Option<&str>) -> f64 {
        match (&self.rules.tastes, self.character(companion)) {
            (Some(tastes), Some(character)) => tastes.lean(Taste::of(character, category)),
            _ => 0.0,
        }
    }

    /// The opinions after friends' influence, averaged over the other participants.
    fn swayed_opinions(
        &self,
        household: &Household,
        taking_part: &[&Companion],
        opinions: &[f64],
    ) -> Vec<f64> {
        let Some(friendship) = &self.rules.friendship else {
            return opinions.to_vec();
        };
        let other_count = (opinions.len() - 1) as f64;
        (0..opinions.len())
            .map(|index| {
                let shifts = (0..opinions.len())
                    .filter(|other| *other != index)
                    .map(|other| {
                        let own_number = taking_part[index].number;
                        let other_number = taking_part[other].number;
                        let affinity = household.affinity(own_number, other_number);
                        friendship.swayed(opinions[index], opinions[other], affinity)
                            - opinions[index]
                    });
                opinions[index] + shifts.sum::<f64>() / other_count
            })
            .collect()
    }

    /// All the household's bonds after the conversation. `None` if none has changed, or the world has no friendship.
    fn ties_after(
        &self,
        household: &Household,
        conversation: &PlannedConversation,
    ) -> Option<Vec<Tie>> {
        let friendship = self.rules.friendship.as_ref()?;
        let mut ties = household.ties.clone();
        for (position, one) in conversation.participants.iter().enumerate() {
            for other in &conversation.participants[position + 1..] {
                let own_number = household.companions[one.companion].number;
                let other_number = household.companions[other.companion].number;
                let agreed = match (one.side, other.side) {
                    (Side::Neutral, _) | (_, Side::Neutral) => None,
                    (own, other) => Some(own == other),
                };
                // A tie stores its affinity in hundredths, from -100 to 100, so the cast is lossless.
                let hundredths_before =
                    (household.affinity(own_number, other_number) * 100.0).round() as i8;
                Friendship::set_tie(
                    &mut ties,
                    own_number,
                    other_number,
                    friendship.affinity_after(hundredths_before, agreed),
                );
            }
        }
        (ties != household.ties).then_some(ties)
    }
}

fn past_conversations_after(
    household: &Household,
    conversation: &PlannedConversation,
    now: DateTime<Utc>,
) -> Vec<PastConversation> {
    let numbers = conversation
        .participants
        .iter()
        .map(|participant| household.companions[participant.companion].number);
    household.past_conversations_with(PastConversation {
        topic: PastConversation::topic_number(&conversation.topic),
        day: PastConversation::day_of(now),
        participants: numbers.collect(),
        used_templates: Vec::new(),
    })
}

struct ConversationSubject<'a> {
    text: &'a str,
    category: Option<&'a str>,
    /// How pleasant the subject is.
    sentiment: f64,
    about: About,
    coins: u32,
}
