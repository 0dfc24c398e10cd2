//! The questions that a person is offered in a talk: a mystery's topics, or else what a script can answer.

use crate::{ChatPartner, Talks};
use parlor_crisis::Tact;
use parlor_memory::turn::chat_model;
use parlor_model::talks::talk::{SeatNumber, Talk, TalkLine};
use parlor_model::text::nameless::NAMELESS;
use parlor_model::{ConversationId, Dice, MessageKind, Slug};
use parlor_ports::playthroughs::WorldPlayer;
use parlor_runtime::WorldRuntime;
use parlor_services::talk::error::TalkResult;
use parlor_world::{Character, Prompt, PromptLine, Purpose, World};
use std::sync::Arc;
use uuid::Uuid;

/// How many of a talk's latest lines show whether a script speaks in it.
const LATEST_LINES: u32 = 8;
/// How many are searched for the questions that have been asked.
const ASKED_LINES_MAX: u32 = 400;

/// Characters, each with the lines that would get something new from them.
pub type TalkTopics = Vec<(Slug, Vec<String>)>;

impl Talks {
    /// What a person can ask in a talk. It has no entry for a character whom a language model answers for, except before
    /// the person's first line. Whoever has gone longest without a question comes first, and among equals, somebody who is
    /// in a quarrel with another.
    pub async fn topics(&self, account: Uuid, talk: &Talk) -> TalkResult<TalkTopics> {
        let Some(runtime) = self.parts.runtime(&talk.world) else {
            return Ok(Vec::new());
        };
        let world = runtime.engine.world();
        let mut cast = seated_cast(talk, world);
        if world.plot.mystery.is_some() {
            let suspects = cast.iter().map(|(_, character)| &character.slug).collect();
            return self
                .topics_of_suspects(account, world, Some(talk.id), suspects)
                .await;
        }

        let end_of_talk = u32::MAX;
        let latest_lines = self
            .lines_before(talk, account, end_of_talk, LATEST_LINES)
            .await?;
        let has_spoken = latest_lines
            .iter()
            .any(|line| line.account == Some(account));
        cast.retain(|(seat, character)| {
            let last_line = latest_lines.iter().rfind(|line| line.seat == *seat);
            if !has_spoken {
                return begins_with_small_talk(character);
            }
            // Only a script offers topics, which includes one that has stood in for a model.
            last_line.is_some_and(|line| line.fallback) || chat_model(&runtime, character).is_none()
        });
        if cast.is_empty() || self.needs_care(account, Some(talk), &latest_lines).await? {
            return Ok(Vec::new());
        }

        // Build a prompt for each character, with the index of the person's latest line to them.
        let lines = self
            .lines_before(talk, account, end_of_talk, ASKED_LINES_MAX)
            .await?;
        let mut prompts = Vec::new();
        for (seat, character) in cast {
            let mut prompt = prompt_in(&runtime, talk, account, (seat, character), &lines);
            self.add_grudges(world, talk.id, &mut prompt).await?;
            let last_asked = lines.iter().rposition(|line| {
                Some(line.seat) == talk.seat_of(account) && line.to.contains(&seat)
            });
            prompts.push((last_asked, prompt));
        }

        prompts.sort_by_key(|(last_asked, prompt)| (*last_asked, !holds_grudge(prompt)));
        Ok(prompts
            .iter()
            .map(|(_, prompt)| {
                (
                    prompt.speaker.slug.clone(),
                    offered_topics(&runtime, prompt),
                )
            })
            .collect())
    }

    /// What a person can ask to begin a chat.
    pub async fn first_topics(
        &self,
        account: Uuid,
        ChatPartner { world, character }: &ChatPartner,
    ) -> TalkResult<TalkTopics> {
        if world.plot.mystery.is_some() {
            let suspects = vec![&character.slug];
            return self
                .topics_of_suspects(account, world, None, suspects)
                .await;
        }

        if !begins_with_small_talk(character) {
            return Ok(Vec::new());
        }
        let Some(runtime) = self.parts.runtime(&world.name) else {
            return Ok(Vec::new());
        };
        if self.needs_care(account, None, &[]).await? {
            return Ok(Vec::new());
        }

        // There is no talk yet, so nil takes the place of its id.
        let mut prompt = first_prompt(&runtime, character, Uuid::nil());
        self.add_grudges(world, ConversationId(Uuid::nil()), &mut prompt)
            .await?;
        Ok(vec![(
            character.slug.clone(),
            offered_topics(&runtime, &prompt),
        )])
    }

    async fn add_grudges(
        &self,
        world: &World,
        talk: ConversationId,
        prompt: &mut Prompt,
    ) -> TalkResult<()> {
        if let Some(quarrels) = self.parts.process.quarrels(&world.name).await? {
            let now = self.parts.clock().now();
            prompt.quarrels.grudges = quarrels.of(world, &prompt.speaker, talk, now).grudges;
        }
        Ok(())
    }

    async fn topics_of_suspects(
        &self,
        owner: Uuid,
        world: &World,
        talk: Option<ConversationId>,
        suspects: Vec<&Slug>,
    ) -> TalkResult<TalkTopics> {
        let player = WorldPlayer {
            owner,
            world: world.name.clone(),
        };
        let (case, playthrough) = self.case(&player).await?;
        let leads = self
            .leads(world, &player, (&case, &playthrough), talk)
            .await?;

        let mut topics = leads.topics;
        topics.retain(|(slug, _)| suspects.contains(&slug));
        Ok(topics)
    }

    /// True during the person's stretch of care, wherever it began, and while the last of a talk's `latest` lines is
    /// part of one. Nothing is offered then.
    pub(super) async fn needs_care(
        &self,
        account: Uuid,
        talk: Option<&Talk>,
        latest: &[TalkLine],
    ) -> TalkResult<bool> {
        let id = talk.map_or(ConversationId(Uuid::nil()), |talk| talk.id);
        let stretch = self.store.care_context(account, id).await?.stretch;
        let now = self.parts.clock().now();

        let is_in_stretch = stretch.is_some_and(|stretch| stretch.is_running(now));
        let ends_with_care = latest
            .last()
            .is_some_and(|line| line.care.is_some() && !line.changes.false_alarm);
        Ok(is_in_stretch || ends_with_care)
    }
}

/// The characters who are present in the talk, with their seats.
fn seated_cast<'w>(room: &Talk, world: &'w World) -> Vec<(SeatNumber, &'w Arc<Character>)> {
    room.present()
        .filter_map(|member| {
            let character = world.character(&member.character.as_ref()?.slug)?;
            character
                .is_accessible_to(Some(room.owner))
                .then_some((member.seat, character))
        })
        .collect()
}

/// False for a card that was written for role-play, which opens with a scene.
fn begins_with_small_talk(character: &Character) -> bool {
    !character.is_roleplay_card()
}

fn holds_grudge(prompt: &Prompt) -> bool {
    prompt
        .quarrels
        .grudges
        .iter()
        .any(|grudge| grudge.offender != prompt.speaker.name)
}

fn offered_topics(runtime: &WorldRuntime, prompt: &Prompt) -> Vec<String> {
    runtime
        .dialect_of(&prompt.speaker)
        .map_or_else(Vec::new, |dialect| dialect.topics(prompt))
}

/// A prompt without lines. The same `key` gets the same offers.
fn first_prompt(runtime: &WorldRuntime, character: &Arc<Character>, key: Uuid) -> Prompt {
    let dice = Dice::new(runtime.engine.seed(), key);
    Prompt {
        to: vec![NAMELESS.into()],
        chat: Some(Box::default()),
        ..Prompt::new(character.clone(), Purpose::Reply, dice)
    }
}

/// A prompt with the character's own lines and those that the person has said to them. The offers stay the same until
/// the person speaks to this character again.
fn prompt_in(
    runtime: &WorldRuntime,
    talk: &Talk,
    account: Uuid,
    (seat, character): (SeatNumber, &Arc<Character>),
    lines: &[TalkLine],
) -> Prompt {
    let person = talk.seat_of(account);
    let is_said_to_me = |line: &TalkLine| {
        Some(line.seat) == person
            && line.audience.contains(&seat)
            && (line.to.is_empty() || line.to.contains(&seat))
    };
    let memory = lines
        .iter()
        .filter(|line| !line.changes.deleted && !line.is_narration())
        .filter(|line| line.seat == seat || is_said_to_me(line))
        .map(|line| PromptLine {
            from: if line.seat == seat {
                character.name.clone()
            } else {
                NAMELESS.into()
            },
            text: line.text.clone(),
            kind: MessageKind::Line,
            sentiment: 0.0,
        });

    // A line of the person's that no script has matched calls for care, even if it was said to another character.
    let has_unmatched_line = lines
        .iter()
        .any(|line| line.account == Some(account) && line.changes.is_unmatched());
    let tact = if has_unmatched_line {
        Tact::Careful
    } else {
        Tact::Usual
    };

    let latest_to_me = lines.iter().rfind(|line| is_said_to_me(line));
    Prompt {
        tact,
        memory: memory.collect(),
        topic: talk.state.topic.clone(),
        place: talk.state.place.clone(),
        ..first_prompt(
            runtime,
            character,
            latest_to_me.map_or(talk.id.0, |line| line.id.0),
        )
    }
}
