//! Closes a player's case with an accusation, which is a line in one of their talks with the accused.

use crate::{CastView, Talks};
use chrono::{DateTime, Utc};
use parlor_engine::plot::PlayerCase;
use parlor_model::MessageId;
use parlor_model::talks::plot::{CastCircle, PlotMark};
use parlor_model::talks::talk::{MemberStanding, Talk, TalkLine};
use parlor_ports::playthroughs::WorldPlayer;
use parlor_services::talk::error::TalkResult;
use parlor_world::plot::AccusationRefusal;
use parlor_world::{Character, World};

/// An accusation as a player words it.
#[derive(Debug, Clone, Copy)]
pub struct PlayerAccusation<'a> {
    /// The suspect's slug or name.
    pub character: &'a str,
    /// The id of one note for each of the mystery's questions.
    pub evidence: &'a [String],
    pub at: DateTime<Utc>,
}

impl Talks {
    /// Makes an accusation, right or wrong. Nothing changes if the player has made one before.
    pub async fn accuse(
        &self,
        world: &World,
        player: &WorldPlayer,
        view: CastView,
        accusation: PlayerAccusation<'_>,
    ) -> TalkResult<()> {
        let (case, _) = self.case(player).await?;
        if case.accused().is_some() && world.plot.mystery.is_some() {
            return Ok(());
        }

        let suspect = view.find_named(world, accusation.character);
        let evidence: Vec<_> = accusation
            .evidence
            .iter()
            .map(|id| world.plot.fact_id(&world.name, id))
            .collect();
        let accused = case.check_accusation(world, suspect.map(AsRef::as_ref), &evidence)?;
        let talk = self.talk_for_accusation(player, &case, accused).await?;

        let text = format!("{} stands accused.", accused.name);
        let mut line = TalkLine::narration(MessageId((self.ids)()), text, accusation.at);
        line.account = Some(player.owner);
        let marks = &mut line.changes.plot.0;
        marks.push(PlotMark::Accusation(accused.slug.clone()));
        if !evidence.is_empty() {
            marks.push(PlotMark::Evidence(evidence));
        }
        self.narrate(&talk, line, &CastCircle::everybody()).await
    }

    /// The latest talk in which the accused has told the player something, and in which the player still has a seat, or
    /// else the latest in which both have one.
    async fn talk_for_accusation(
        &self,
        player: &WorldPlayer,
        case: &PlayerCase,
        accused: &Character,
    ) -> TalkResult<Talk> {
        let mut hearings: Vec<_> = case
            .learned()
            .iter()
            .flat_map(|fact| case.hearings(*fact))
            .filter(|hearing| hearing.by.as_ref() == Some(&accused.slug))
            .collect();
        hearings.sort_by_key(|hearing| hearing.at);
        hearings.dedup_by_key(|hearing| hearing.talk);

        for hearing in hearings.into_iter().rev() {
            if let Some(id) = hearing.talk
                && let Some(talk) = self.load(id.into()).await?
                && talk
                    .person(player.owner)
                    .is_some_and(|member| member.standing == MemberStanding::Seated)
            {
                return Ok(talk);
            }
        }

        let talk = self.talk_with_suspect(player, accused).await?;
        Ok(talk.ok_or_else(|| AccusationRefusal::NotQuestioned(accused.name.to_string()))?)
    }
}
