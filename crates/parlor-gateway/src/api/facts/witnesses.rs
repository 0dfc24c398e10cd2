//! Who a request's `known_by` means.

use crate::access::Viewer;
use crate::problem::Problem;
use crate::state::AppState;
use parlor_model::plot::{CastCircle, CircleMember, CircleNames};
use parlor_model::world::file::CHARACTERS_MAX;
use parlor_model::{MoveState, World};
use std::sync::Arc;

const WITNESS_NAMES_MAX: usize = 1_000;

pub(super) async fn named(
    app: &AppState,
    viewer: &Viewer,
    world: &World,
    written: Option<&[String]>,
) -> Result<CastCircle, Problem> {
    let Some(written) = written else {
        return Ok(CastCircle::everybody());
    };
    if !(1..=WITNESS_NAMES_MAX).contains(&written.len()) {
        let detail =
            format!("'known_by' takes 1 to {WITNESS_NAMES_MAX} names: leave it out for everybody");
        return Err(Problem::refused("no_witness", detail).with("field", "known_by"));
    }
    let names = CircleNames::new(
        viewer.cast(world).map(Arc::as_ref),
        world.places.iter().map(Arc::as_ref),
    );
    let unknown = |name: &str| {
        Problem::refused("unknown_witness", names.objection(name)).with("field", "known_by")
    };
    let members = written
        .iter()
        .map(|name| names.find(name).ok_or_else(|| unknown(name)));
    let mut members = members.collect::<Result<Vec<_>, _>>()?;

    // Until a run has begun, everybody is at home.
    let is_place = |member: &CircleMember| matches!(member, CircleMember::Place(_));
    if world.travels()
        && members.iter().any(is_place)
        && app.store.run(&world.name).await?.is_some()
    {
        let places: Vec<_> = members.extract_if(.., |member| is_place(member)).collect();
        let crowds = app.store.crowds(&world.name, CHARACTERS_MAX as u32).await?;
        let people = crowds.into_iter().flat_map(|crowd| crowd.people);
        let there = people.filter(|one| {
            one.state == MoveState::Arrived
                && places.contains(&CircleMember::Place(one.place.clone()))
        });
        members.extend(there.map(|one| CircleMember::Character(one.character)));
    }
    Ok(CastCircle(members))
}
