//! Resolves the names of a fact's witnesses.

use crate::{CastView, Talks};
use parlor_model::MoveState;
use parlor_model::talks::plot::{CastCircle, CircleMember};
use parlor_services::talk::error::{TalkError, TalkResult};
use parlor_world::World;
use parlor_world::file::CHARACTERS_MAX;
use parlor_world::plot::CircleNames;
use std::sync::Arc;

const WITNESS_NAMES_MAX: usize = 1_000;

impl Talks {
    /// The characters, groups and places that these names mean, or everybody if there is no list. In a world with travel,
    /// a place stands for those who are there now.
    pub async fn witnesses(
        &self,
        view: CastView,
        world: &World,
        given_names: Option<&[String]>,
    ) -> TalkResult<CastCircle> {
        let Some(given_names) = given_names else {
            return Ok(CastCircle::everybody());
        };
        if !(1..=WITNESS_NAMES_MAX).contains(&given_names.len()) {
            return Err(TalkError::NoWitness(format!(
                "'known_by' takes 1 to {WITNESS_NAMES_MAX} names: leave it out for everybody"
            )));
        }

        let known_names = CircleNames::new(
            world.listed_for(view.account).map(Arc::as_ref),
            world.places.iter().map(Arc::as_ref),
        );
        let mut members = given_names
            .iter()
            .map(|name| {
                known_names
                    .find(name)
                    .ok_or_else(|| TalkError::UnknownWitness(known_names.objection(name)))
            })
            .collect::<Result<Vec<_>, _>>()?;

        // Until a run has begun, everybody is at home.
        let is_place = |member: &CircleMember| matches!(member, CircleMember::Place(_));
        if world.has_travel()
            && members.iter().any(is_place)
            && self.store.run(&world.name).await?.is_some()
        {
            // Replace the places by the characters who have arrived at them.
            let places: Vec<_> = members.extract_if(.., |member| is_place(member)).collect();
            let crowds = self
                .store
                .crowds(&world.name, CHARACTERS_MAX as u32)
                .await?;
            let arrived = crowds
                .into_iter()
                .flat_map(|crowd| crowd.people)
                .filter(|traveller| {
                    traveller.state == MoveState::Arrived
                        && places.contains(&CircleMember::Place(traveller.place.clone()))
                });
            members.extend(arrived.map(|traveller| CircleMember::Character(traveller.character)));
        }
        Ok(CastCircle(members))
    }
}
