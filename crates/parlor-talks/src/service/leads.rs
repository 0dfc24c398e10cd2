//! What a player of a mystery can do next: the questions that are open, and the accusation that they have typed.

use crate::{TalkTopics, Talks};
use parlor_engine::mood::TREATED_LINES_MAX;
use parlor_engine::plot::{FactMind, LineAccusation, OpenTopics, PlayerCase, PlotListener};
use parlor_engine::treatment::Treatment;
use parlor_model::talks::plot::Playthrough;
use parlor_model::talks::talk::{MemberStanding, SeatNumber, Talk, TalkLine};
use parlor_model::{ConversationId, MessageId, Slug};
use parlor_ports::playthroughs::WorldPlayer;
use parlor_services::talk::error::TalkResult;
use parlor_world::plot::FactBook;
use parlor_world::{Character, World};
use uuid::Uuid;

/// How many of a player's latest chats, and of their latest rooms, are searched for a talk with a suspect.
const TALKS_MAX: u32 = 100;

#[derive(Debug, Default)]
pub struct CaseLeads {
    /// Has an entry for every suspect, but is empty during a stretch of care.
    pub topics: TalkTopics,
    /// The player's latest line and the suspect whom it accuses, if it is an accusation.
    pub accusing: Option<(MessageId, Slug)>,
}

/// The latest lines of a talk that a player has heard, oldest first.
struct RecentTalk {
    talk: Talk,
    seat: SeatNumber,
    lines: Vec<TalkLine>,
}

impl Talks {
    /// The leads of a case. A suspect's trust is won within one talk, so it is taken from the talk `current`, or else
    /// from the latest talk with that suspect.
    pub async fn leads(
        &self,
        world: &World,
        player: &WorldPlayer,
        (case, playthrough): (&PlayerCase, &Playthrough),
        current: Option<ConversationId>,
    ) -> TalkResult<CaseLeads> {
        if world.plot.mystery.is_none() {
            return Ok(CaseLeads::default());
        }
        let recent = self.recent_talks(world, player, current).await?;

        let mut topics = open_topics(world, case, playthrough, &recent);

        // No questions are offered to a person who needs care.
        let current_talk = recent.first();
        let lines = current_talk.map_or(&[][..], |recent| &recent.lines);
        let talk = current_talk.map(|recent| &recent.talk);
        if self.needs_care(player.owner, talk, lines).await? {
            topics.clear();
        }

        let accusing = match current_talk {
            Some(talk) if case.accused().is_none() => talk.accusation(world),
            _ => None,
        };
        Ok(CaseLeads { topics, accusing })
    }

    /// The latest talk in which both the player and this suspect have a seat.
    pub(super) async fn talk_with_suspect(
        &self,
        player: &WorldPlayer,
        suspect: &Character,
    ) -> TalkResult<Option<Talk>> {
        Ok(self
            .seated_talks(player)
            .await?
            .into_iter()
            .find(|talk| seat_of(talk, suspect).is_some()))
    }

    /// The player's talks in the world, most recently active first.
    async fn seated_talks(&self, player: &WorldPlayer) -> TalkResult<Vec<Talk>> {
        let mut talks = self.list(player.owner, TALKS_MAX).await?.talks;
        talks.retain(|talk| {
            let member = talk.person(player.owner);
            talk.world == player.world
                && member.is_some_and(|member| member.standing == MemberStanding::Seated)
        });
        Ok(talks)
    }

    /// The current talk, and where trust matters, the latest talk with each other suspect.
    async fn recent_talks(
        &self,
        world: &World,
        player: &WorldPlayer,
        current: Option<ConversationId>,
    ) -> TalkResult<Vec<RecentTalk>> {
        let mut talks = self.seated_talks(player).await?;
        // The sort is stable, so this only moves the current talk to the front.
        talks.sort_by_key(|talk| Some(talk.id) != current);
        let needs_trust = OpenTopics::trust_needed(world).is_some();

        let mut unmet_suspects = if needs_trust {
            world.public_cast().collect()
        } else {
            Vec::new()
        };
        let mut recent = Vec::new();
        for talk in talks {
            let unmet_before = unmet_suspects.len();
            unmet_suspects.retain(|suspect| seat_of(&talk, suspect).is_none());
            let has_new_suspect = unmet_suspects.len() < unmet_before;
            if recent.is_empty() || has_new_suspect {
                recent.extend(self.recent_talk(talk, player.owner).await?);
            }
        }
        Ok(recent)
    }

    async fn recent_talk(&self, talk: Talk, player: Uuid) -> TalkResult<Option<RecentTalk>> {
        let Some(seat) = talk.seat_of(player) else {
            return Ok(None);
        };
        // One line fewer is read, because the player's next line will count too.
        let limit = TREATED_LINES_MAX as u32 - 1;
        let lines = self.lines_before(&talk, player, u32::MAX, limit).await?;
        Ok(Some(RecentTalk { talk, seat, lines }))
    }
}

/// The questions that the player can put to each suspect now. `recent` has the talks from which trust is taken.
fn open_topics(
    world: &World,
    case: &PlayerCase,
    playthrough: &Playthrough,
    recent: &[RecentTalk],
) -> TalkTopics {
    // The player is the only listener. Only the trust differs between suspects, so the rest is built once.
    let mut player = PlotListener {
        case: case.clone(),
        trust: None,
        name: None,
        values: playthrough.values.current(&world.plot.values),
        playthrough: playthrough.clone().into(),
        facts: FactBook::of_playthrough(playthrough, &world.crisis_phrases, &[&world.plot.facts]),
    };
    // Topics come from the world's file and the playthrough. Facts that were posted to the running world are left out.
    let no_posted_facts = FactBook::default();

    let mut topics = Vec::new();
    for suspect in world.public_cast() {
        // There is one treatment for each of the player's recent lines that the suspect has heard.
        let treatments = recent
            .iter()
            .find_map(|talk| talk.treatments_of(suspect))
            .unwrap_or_default();
        let lines_said = treatments.len();
        // A trust that the game has set takes precedence over the trust from the talk.
        player.trust = playthrough
            .fixed_trust(&suspect.slug)
            .or_else(|| Some(OpenTopics::next_trust(&treatments)));

        let mind = FactMind {
            world,
            posted: &no_posted_facts,
            character: suspect,
            listeners: std::slice::from_ref(&player),
        };
        topics.push((suspect.slug.clone(), OpenTopics { mind }.list(lines_said)));
    }
    topics
}

impl RecentTalk {
    /// How each of the player's lines has treated a suspect, or `None` if the suspect has no seat here.
    fn treatments_of(&self, suspect: &Character) -> Option<Vec<Option<Treatment>>> {
        let suspect_seat = seat_of(&self.talk, suspect)?;
        Some(
            self.lines
                .iter()
                .filter(|line| self.is_players_line(line) && line.audience.contains(&suspect_seat))
                .map(|line| Treatment::of(&line.text, &suspect.name))
                .collect(),
        )
    }

    /// The id of the player's latest line and the suspect whom it accuses, if that line is an accusation.
    fn accusation(&self, world: &World) -> Option<(MessageId, Slug)> {
        let position = self
            .lines
            .iter()
            .rposition(|line| self.is_players_line(line))?;
        let line = &self.lines[position];
        let accused = match LineAccusation::of(world, &line.text)? {
            LineAccusation::Named(suspect) => &suspect.slug,
            LineAccusation::Addressee => {
                let seat = match line.to[..] {
                    [only] => only,
                    // The line addresses nobody, so it accuses whoever has answered it.
                    [] => self.lines.get(position + 1)?.seat,
                    _ => return None,
                };
                &self.talk.member(seat)?.character.as_ref()?.slug
            }
        };
        world
            .plot
            .is_suspect(world.character(accused)?)
            .then(|| (line.id, accused.clone()))
    }

    fn is_players_line(&self, line: &TalkLine) -> bool {
        line.seat == self.seat && !line.is_narration()
    }
}

fn seat_of(talk: &Talk, suspect: &Character) -> Option<SeatNumber> {
    talk.seated()
        .find(|member| {
            member
                .character
                .as_ref()
                .is_some_and(|character| character.slug == suspect.slug)
        })
        .map(|member| member.seat)
}
