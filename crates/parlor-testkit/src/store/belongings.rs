//! Rules for the data stored about people, and that none of it is left once they are deleted.

use super::companions::{
    at as then, attempt, begin, claim, decided, owner, people, runaway, world,
};
use super::sessions::{ann, append, at, begun, ben, id, told};
use parlor_model::{AccountId, OutboxRow};
use parlor_ports::bus::DeadLetter;
use parlor_ports::companions::BulkOutcome;
use parlor_ports::store::Store;
use std::sync::Arc;

/// A person's companions and coins are listed page by page for their export.
pub async fn what_somebody_has_is_listed(store: Arc<dyn Store>) {
    let gone = runaway(&*store).await;
    for (tries, key) in (0..).zip(["one", "two", "three"]) {
        let made = store.attempt(&attempt(gone, tries, false, key)).await;
        made.expect("made");
    }
    let homes = store.homes(owner(1)).await.expect("listed");
    let household = store.household(&world(), owner(1)).await.expect("read");
    let household = household.expect("there");
    assert_eq!(homes.len(), 1);
    assert_eq!((&homes[0].world, homes[0].since), (&world(), then(0)));
    assert!(
        household
            .companions
            .iter()
            .all(|one| one.added_at == then(0))
    );

    let mut keys = Vec::new();
    let mut after = None;
    loop {
        let page = store.attempts(owner(1), after, 2).await.expect("listed");
        keys.extend(page.items.into_iter().map(|attempt| attempt.key));
        after = page.next;
        if after.is_none() {
            break;
        }
    }
    assert_eq!(
        keys,
        ["one", "three", "two"],
        "all of one time, by their keys"
    );
    let mut payments = Vec::new();
    let mut after = None;
    loop {
        let page = store
            .all_payments(owner(1), after, 3)
            .await
            .expect("listed");
        payments.extend(page.items);
        after = page.next;
        if after.is_none() {
            break;
        }
    }
    assert_eq!(Ok(payments), store.payments(owner(1), 100).await);

    assert_eq!(store.homes(owner(7)).await, Ok(Vec::new()));
    let nothing = store.attempts(owner(7), None, 9).await.expect("listed");
    assert!(nothing.items.is_empty() && nothing.next.is_none());
}

async fn letters(store: &Arc<dyn Store>, row: &OutboxRow) -> Vec<String> {
    let letters = store.dead_letters(&row.envelope.world, 10).await;
    letters
        .expect("listed")
        .into_iter()
        .map(|letter| letter.id)
        .collect()
}

/// A session's events are deleted with it, including dead letters; other sessions' events stay.
pub async fn events_of_a_session_go_with_it(store: Arc<dyn Store>) {
    for (n, owner) in [(1, ann()), (2, ann()), (3, ben())] {
        begun(&store, n, owner).await;
    }
    let mut rows = Vec::new();
    for n in 1..=3 {
        let appended = append(&store, vec![told(n, 1), told(n, 3)]).await;
        assert_eq!(appended.len(), 2);
        let row = told(n, 1).event_row(1).expect("it is told of");
        let letter = DeadLetter {
            id: row.envelope.id.to_string(),
            world: row.envelope.world.clone(),
            inbox: row.inbox.clone(),
            reason: "nobody is there".to_owned(),
            at: at(9 + i64::from(n)),
            headers: Vec::new(),
            body: String::new(),
        };
        let kept = store.save_dead_letter(letter, Some(row.clone())).await;
        kept.expect("it is kept");
        rows.push(row);
    }
    let of = |n: usize| rows[n].envelope.id.to_string();
    let worlds = [rows[0].envelope.world.clone()];
    assert_eq!(store.outbox_depth(&worlds).await, Ok(3));

    assert_eq!(store.delete_session(id(1), ann()).await, Ok(true));
    assert_eq!(store.outbox_depth(&worlds).await, Ok(2));
    assert_eq!(letters(&store, &rows[0]).await, [of(1), of(2)]);
    assert_eq!(store.delete_account(AccountId(ann())).await, Ok(true));
    assert_eq!(store.outbox_depth(&worlds).await, Ok(1));
    assert_eq!(letters(&store, &rows[0]).await, [of(2)]);
}

/// A batch continues without deleted owners, wherever they were in it.
pub async fn a_batch_goes_on_without_who_is_gone(store: Arc<dyn Store>) {
    people(&*store, 6).await;
    let run = begin(&*store, 0, None).await;
    for gone in [1, 4, 5, 6] {
        assert_eq!(store.delete_account(owner(gone)).await, Ok(true));
    }
    let batches = claim(&*store, &run, 9).await;
    let left = |place: usize| {
        let homes = &batches[place].households;
        homes.iter().map(|home| home.owner).collect::<Vec<_>>()
    };
    assert_eq!(
        [left(0), left(1), left(2)],
        [vec![owner(2)], vec![owner(3)], vec![]]
    );
    let done = store.commit_batches(&run, decided(&run, &batches)).await;
    assert_eq!(done, Ok(BulkOutcome::Applied(vec![0, 1, 2])));
}
