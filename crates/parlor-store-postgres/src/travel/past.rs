//! The latest moves around a place.

use super::{read_move, this_run};
use crate::connection::TimedConnection;
use crate::parameter::{array, query};
use parlor_model::Move;
use parlor_ports::travel::PastRequest;
use sqlx::Error;
use std::collections::BTreeMap;

/// Scans the world's latest 1,000 moves, as no index finds those that left a place.
const LEFT_SQL: &str = concat!(
    "SELECT m.data, m.state, m.arrived_at FROM (
        SELECT * FROM moves WHERE world = $1 ORDER BY sent_at DESC LIMIT 1000
    ) m WHERE m.from_place = $2 AND m.run = ",
    this_run!(),
    " ORDER BY m.sent_at DESC LIMIT $3"
);
const OWN_SQL: &str = concat!(
    "SELECT m.data, m.state, m.arrived_at FROM unnest($2::text[]) AS p (character),
    LATERAL (SELECT t.move FROM travellers t WHERE t.character = p.character AND t.run = ",
    this_run!(),
    " ORDER BY t.nth DESC LIMIT $3) t JOIN moves m ON m.id = t.move"
);

/// Moves that left the place or involved one of the people, oldest first, without duplicates.
pub(super) async fn recent_moves(
    connection: &mut TimedConnection,
    request: &PastRequest,
) -> Result<Vec<Move>, Error> {
    let limit = i64::from(request.limit);
    let list = query!(LEFT_SQL, &request.world, &request.place, limit);
    let departures = connection.rows(list, read_move).await?;
    let list = query!(OWN_SQL, &request.world, array(&request.people), limit);
    let moves_of_people = connection.rows(list, read_move).await?;

    let mut moves_by_time = BTreeMap::new();
    for made in departures.into_iter().chain(moves_of_people) {
        moves_by_time.insert((made.sent_at, made.id), made);
    }
    Ok(moves_by_time.into_values().collect())
}
