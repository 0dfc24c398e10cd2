//! Companions, and the runs in which they talk.

use chrono::{DateTime, Utc};
use parlor_model::conversations::topic::Topic;
use parlor_model::people::account::{Account, AccountRole};
use parlor_model::{
    AccountId, Activity, ConversationId, Difficulty, Household, Mood, PastConversation, Slug, Tie,
};
use parlor_ports::accounts::{CreateResult, PasswordHash};
use parlor_ports::companions::{
    Attempt, AttemptOutcome, BatchResult, BulkConversation, BulkLine, BulkOutcome, ClaimedBatch,
    CompanionChange, ConversationDetails, ConversationParticipant, GenerationRun, HouseholdResult,
    NewCompanion, NewCompanionRun, NewRunaway, Notice, RunStatus, RunTotals,
};
use parlor_ports::page::Cursor;
use parlor_ports::store::{MessageCursor, Store};
use std::sync::Arc;
use std::time::Duration;
use uuid::Uuid;

/// How often the log is polled.
const LOOK_EVERY: Duration = Duration::from_millis(20);

pub(super) fn world() -> Slug {
    Slug::new("den").expect("a slug")
}

pub(super) fn at(seconds: i64) -> DateTime<Utc> {
    DateTime::from_timestamp(1_800_000_000 + seconds, 0).expect("in range")
}

pub(super) fn owner(number: u128) -> AccountId {
    AccountId(Uuid::from_u128(number))
}

pub(super) async fn people(store: &dyn Store, count: u128) {
    let companion = |name: &str, team_slot| NewCompanion {
        character: Slug::new("ember").expect("a slug"),
        name: name.to_owned(),
        mood: Mood::Neutral,
        unhappy_count: 0,
        team_slot,
    };
    let three = || {
        vec![
            companion("A", Some(1)),
            companion("B", None),
            companion("C", None),
        ]
    };
    let people: Vec<_> = (1..=count).map(|number| (owner(number), three())).collect();
    store
        .seed_households(&world(), &people, at(0))
        .await
        .expect("people are made");
}

pub(super) async fn begin(
    store: &dyn Store,
    seconds: i64,
    due_at: Option<DateTime<Utc>>,
) -> GenerationRun {
    let run = NewCompanionRun {
        world: world(),
        seed: 7,
        at: at(seconds),
        due_at,
        percent: 100.0,
        accounts_max: None,
        batch_size: 2,
        only_account: None,
        unless_running: false,
    };
    store.begin_run(&run).await.expect("a run begins")
}

pub(super) async fn claim(store: &dyn Store, run: &GenerationRun, limit: u32) -> Vec<ClaimedBatch> {
    store
        .claim_batches(run, at(0), at(60), limit)
        .await
        .expect("batches are claimed")
}

/// The past conversation that the first two companions remember.
fn about_tea() -> PastConversation {
    PastConversation {
        topic: PastConversation::topic_number("tea"),
        day: 20_000,
        participants: vec![0, 1],
        used_templates: vec![3, 700],
    }
}

/// Two talk; the first becomes unhappy, the third runs away.
fn result(run: &GenerationRun, household: &Household) -> HouseholdResult {
    let companions = &household.companions;
    let participant = |place: usize, after| ConversationParticipant {
        companion: companions[place].id,
        character: companions[place].character.clone(),
        name: companions[place].name.clone(),
        opinion: 0.5,
        mood_before: companions[place].mood,
        mood_after: after,
    };
    let line = |speaker, to, text: &str| BulkLine {
        speaker,
        to,
        text: text.to_owned(),
        sentiment: 0.25,
    };
    let id = Uuid::new_v5(&run.id, household.owner.0.as_bytes());
    HouseholdResult {
        owner: household.owner,
        conversation: Some(BulkConversation {
            id: ConversationId(id),
            topic: "tea \"at\" four".to_owned(),
            details: ConversationDetails {
                about: "topic".to_owned(),
                conflict: true,
                coins: 5,
            },
            participants: vec![participant(0, Mood::Unhappy), participant(1, Mood::Neutral)],
            lines: vec![
                line(0, 1, "Tea?"),
                line(1, 0, "Ünd wie.\n"),
                line(0, 1, "Good."),
            ],
        }),
        changes: vec![CompanionChange {
            id: companions[0].id,
            number: companions[0].number,
            version: companions[0].version,
            mood_before: companions[0].mood,
            mood: Mood::Unhappy,
            unhappy_count: 2,
            activity: Activity::Available,
            busy_until: None,
        }],
        runaways: companions
            .get(2)
            .map(|gone| NewRunaway {
                id: gone.id,
                number: gone.number,
                version: gone.version,
                difficulty: Difficulty::Normal,
            })
            .into_iter()
            .collect(),
        ties: Some(vec![Tie {
            a: 0,
            b: 1,
            affinity: -9,
        }]),
        past_conversations: Some(vec![about_tea()]),
        notices: vec![Notice {
            id: Uuid::new_v5(&id, b"gone"),
            kind: "runaway".to_owned(),
            text: "C ran away.".to_owned(),
            companion: companions.get(2).map(|gone| gone.id),
            coins: 0,
            created_at: run.at,
            read_at: None,
        }],
    }
}

pub(super) fn decided(run: &GenerationRun, batches: &[ClaimedBatch]) -> Vec<BatchResult> {
    let batch = |batch: &ClaimedBatch| BatchResult {
        number: batch.number,
        households: batch
            .households
            .iter()
            .map(|home| result(run, home))
            .collect(),
        totals: RunTotals {
            accounts: batch.households.len() as u64,
            conversations: batch.households.len() as u64,
            messages: 3 * batch.households.len() as u64,
            participants: [(2, batch.households.len() as u64)].into(),
            ..RunTotals::default()
        },
    };
    batches.iter().map(batch).collect()
}

/// Does one complete run for everybody.
async fn run_through(store: &dyn Store, seconds: i64) -> GenerationRun {
    let run = begin(store, seconds, None).await;
    let batches = claim(store, &run, 100).await;
    let outcome = store.commit_batches(&run, decided(&run, &batches)).await;
    assert!(
        matches!(outcome, Ok(BulkOutcome::Applied(_))),
        "{outcome:?}"
    );
    let done = store.finish_run(run.id, at(99)).await;
    done.expect("it is finished").expect("it is there")
}

/// Both must lie at or after the time that is asked for: a companion's arrival, and a conversation.
pub async fn newcomers_who_talked_are_found(store: Arc<dyn Store>) {
    let found = async |seconds| {
        let found = store.newcomers_who_talked(&world(), at(seconds)).await;
        let mut found = found.expect("they are looked for");
        found.sort_by_key(|owner| owner.0);
        found
    };
    assert_eq!(found(0).await, []);
    people(&*store, 2).await;
    assert_eq!(found(0).await, [], "nobody has talked");
    run_through(&*store, 10).await;
    people(&*store, 3).await;
    assert_eq!(found(0).await, [owner(1), owner(2)]);
    assert_eq!(found(1).await, [], "they came earlier");
}

/// Each batch has one claimant at a time. Batches are claimed in owner order, and claims expire.
pub async fn batches_are_claimed_once_until_the_claim_ends(store: Arc<dyn Store>) {
    people(&*store, 5).await;
    let run = begin(&*store, 0, None).await;
    assert_eq!(
        (run.planned, run.status, run.ordinal),
        (5, RunStatus::Running, 1)
    );
    let first = claim(&*store, &run, 1).await;
    let rest = claim(&*store, &run, 9).await;
    let owners = |batches: &[ClaimedBatch]| -> Vec<AccountId> {
        let households = batches.iter().flat_map(|batch| &batch.households);
        households.map(|household| household.owner).collect()
    };
    assert_eq!(owners(&first), [owner(1), owner(2)]);
    assert_eq!(owners(&rest), [owner(3), owner(4), owner(5)]);
    assert!(first[0].households.iter().all(|h| h.companions.len() == 3));
    assert_eq!(claim(&*store, &run, 9).await, []);
    let later = store
        .claim_batches(&run, at(61), at(90), 9)
        .await
        .expect("claimed");
    assert_eq!(owners(&later).len(), 5);
}

/// A batch that is committed twice is written once.
pub async fn a_batch_is_written_once(store: Arc<dyn Store>) {
    people(&*store, 4).await;
    let run = begin(&*store, 0, None).await;
    let batches = claim(&*store, &run, 9).await;
    let results = decided(&run, &batches);
    let once = store.commit_batches(&run, results.clone()).await;
    assert_eq!(once.expect("written"), BulkOutcome::Applied(vec![0, 1]));
    let again = store.commit_batches(&run, results).await;
    assert_eq!(again.expect("known"), BulkOutcome::Applied(Vec::new()));
    let run = store
        .finish_run(run.id, at(9))
        .await
        .expect("finished")
        .expect("there");
    assert_eq!((run.status, run.ended_at), (RunStatus::Done, Some(at(9))));
    assert_eq!((run.totals.conversations, run.totals.messages), (4, 12));
    for number in 1..=4 {
        let records = store
            .owned_conversations(&world(), owner(number), None, 10)
            .await
            .expect("listed");
        assert_eq!(records.items.len(), 1);
    }
}

/// Deleting an account deletes its companions and their lines; a run that still included them writes nothing for
/// them.
pub async fn what_companions_said_goes_with_the_account(store: Arc<dyn Store>) {
    people(&*store, 2).await;
    let first = run_through(&*store, 0).await;
    let run = begin(&*store, 20, None).await;
    let batches = claim(&*store, &run, 9).await;
    let mut said = Vec::new();
    for number in [1, 2] {
        let records = store
            .owned_conversations(&world(), owner(number), None, 10)
            .await;
        let records = records.expect("listed").items;
        assert_eq!(records.len(), 1);
        said.push(records[0].conversation.id);
    }
    assert_eq!(store.delete_account(owner(1)).await, Ok(true));
    let outcome = store.commit_batches(&run, decided(&run, &batches)).await;
    assert_eq!(outcome.expect("answered"), BulkOutcome::Stale);
    let records = store
        .owned_conversations(&world(), owner(1), None, 10)
        .await;
    assert!(records.expect("listed").items.is_empty());
    let gone = store.conversation(said[0]).await;
    assert_eq!(gone.expect("looked for"), None);
    let lines = store.messages(said[0], MessageCursor::Start, 10).await;
    assert!(lines.expect("looked for").items.is_empty());
    let other = store.conversation(said[1]).await;
    assert!(other.expect("looked for").is_some());
    let runs = store.runs(&world(), 10).await.expect("listed");
    let known = runs.iter().find(|run| run.id == first.id);
    assert_eq!(known.map(|run| run.totals.conversations), Some(2));
}

/// Nothing is written for a deleted owner, even if none of their rows were going to change.
pub async fn nothing_is_said_for_who_is_gone(store: Arc<dyn Store>) {
    people(&*store, 2).await;
    let run = begin(&*store, 0, None).await;
    let batches = claim(&*store, &run, 9).await;
    let unchanged = |batches: &[ClaimedBatch]| {
        let mut results = decided(&run, batches);
        for person in results.iter_mut().flat_map(|batch| &mut batch.households) {
            person.changes.clear();
            person.runaways.clear();
            person.notices.clear();
            (person.ties, person.past_conversations) = (None, None);
            if let Some(conversation) = &mut person.conversation {
                conversation.details.coins = 0;
            }
        }
        results
    };
    assert_eq!(store.delete_account(owner(1)).await, Ok(true));
    let outcome = store.commit_batches(&run, unchanged(&batches)).await;
    assert_eq!(outcome.expect("answered"), BulkOutcome::Stale);
    let again = claim(&*store, &run, 9).await;
    let left: Vec<AccountId> = again[0].households.iter().map(|home| home.owner).collect();
    assert_eq!(left, [owner(2)]);
    let outcome = store.commit_batches(&run, unchanged(&again)).await;
    assert_eq!(outcome.expect("written"), BulkOutcome::Applied(vec![0]));
}

/// If a companion has changed meanwhile, the commit writes nothing.
pub async fn a_batch_on_an_older_state_is_stale(store: Arc<dyn Store>) {
    people(&*store, 2).await;
    let run = begin(&*store, 0, None).await;
    let batches = claim(&*store, &run, 9).await;
    let changed = batches[0].households[1].companions[0].id;
    let meditates = store
        .meditate(&world(), owner(2), changed, Some(at(50)), at(1))
        .await;
    assert_eq!(meditates.expect("known").expect("theirs").version, 1);
    let outcome = store.commit_batches(&run, decided(&run, &batches)).await;
    assert_eq!(outcome.expect("answered"), BulkOutcome::Stale);
    let records = store
        .owned_conversations(&world(), owner(1), None, 10)
        .await
        .expect("listed");
    assert!(records.items.is_empty());
    let again = claim(&*store, &run, 9).await;
    assert_eq!(again.len(), 1, "the claim was given up");
    let outcome = store.commit_batches(&run, decided(&run, &again)).await;
    assert_eq!(outcome.expect("written"), BulkOutcome::Applied(vec![0]));
}

/// A run is done only when no batch is left, and then the next unfinished run is up. Each scheduled time has one
/// run.
pub async fn a_due_time_has_one_run(store: Arc<dyn Store>) {
    people(&*store, 3).await;
    let one = begin(&*store, 0, Some(at(5))).await;
    let same = begin(&*store, 1, Some(at(5))).await;
    let other = begin(&*store, 2, Some(at(6))).await;
    assert_eq!(one.id, same.id);
    assert_ne!(one.id, other.id);
    let unfinished = store
        .finish_run(one.id, at(9))
        .await
        .expect("asked")
        .expect("there");
    assert_eq!(
        (unfinished.status, unfinished.ended_at),
        (RunStatus::Running, None)
    );
    let runs = store.runs(&world(), 10).await.expect("listed");
    let ids: Vec<_> = runs.iter().map(|run| run.id).collect();
    assert_eq!(ids, [other.id, one.id]);
    let oldest = async || {
        let found = store.unfinished_run(&world()).await.expect("asked");
        found.map(|run| run.id)
    };
    assert_eq!(oldest().await, Some(one.id));
    let batches = claim(&*store, &one, 9).await;
    let written = store.commit_batches(&one, decided(&one, &batches)).await;
    written.expect("written");
    store.finish_run(one.id, at(9)).await.expect("asked");
    assert_eq!(oldest().await, Some(other.id));
    assert_eq!(
        store.finish_run(Uuid::nil(), at(9)).await.expect("asked"),
        None
    );
}

/// A run's conversations are read back as written, and only by their owner.
pub async fn a_conversation_of_companions_is_read_as_it_was_written(store: Arc<dyn Store>) {
    people(&*store, 2).await;
    let run = run_through(&*store, 0).await;
    let records = store
        .owned_conversations(&world(), owner(1), None, 10)
        .await
        .expect("listed");
    let record = &records.items[0];
    assert_eq!(
        record.conversation.topic.as_deref(),
        Some("tea \"at\" four")
    );
    assert_eq!(record.conversation.participants, ["A", "B"]);
    assert_eq!(record.conversation.created_at, run.at);
    assert!(!record.conversation.is_active());
    assert_eq!(record.conversation.exchanges, 3);
    assert_eq!((record.details.conflict, record.details.coins), (true, 5));
    let after: Vec<_> = record.participants.iter().map(|p| p.mood_after).collect();
    assert_eq!(after, [Mood::Unhappy, Mood::Neutral]);
    let said: Vec<_> = record
        .messages
        .iter()
        .map(|m| (m.order, m.from.as_str(), m.to.join("+"), m.text.as_str()))
        .collect();
    assert_eq!(
        said,
        [
            (1, "A", "B".to_owned(), "Tea?"),
            (2, "B", "A".to_owned(), "Ünd wie.\n"),
            (3, "A", "B".to_owned(), "Good."),
        ]
    );
    let id = record.conversation.id;
    assert_eq!(
        store
            .owned_conversation(owner(1), id)
            .await
            .expect("read")
            .as_ref(),
        Some(record)
    );
    assert_eq!(
        store.owned_conversation(owner(2), id).await.expect("read"),
        None
    );
    let messages = store
        .messages(id, MessageCursor::Start, 10)
        .await
        .expect("listed");
    assert_eq!(messages.items, record.messages);
    let points = store
        .mood_points(&world(), owner(1), at(0))
        .await
        .expect("listed");
    assert_eq!(points.len(), 2);
    assert!(
        store
            .mood_points(&world(), owner(1), at(1))
            .await
            .expect("listed")
            .is_empty()
    );
}

/// A run's lines are not in the log of changes.
pub async fn bulk_lines_are_not_in_the_log(store: Arc<dyn Store>) {
    people(&*store, 3).await;
    run_through(&*store, 0).await;
    assert_eq!(store.changes(Cursor::START, 100).await.expect("read"), []);
    let before = store.latest_change().await.expect("read");
    run_through(&*store, 10).await;
    assert_eq!(store.latest_change().await.expect("read"), before);
    store
        .set_paused(&world(), true, at(1))
        .await
        .expect("paused");
    // A change becomes visible once no older transaction is running.
    while store.changes(before, 100).await.expect("read").is_empty() {
        tokio::time::sleep(LOOK_EVERY).await;
    }
    let seen = store.changes(before, 100).await.expect("read");
    assert_eq!(seen.len(), 1);
}

/// Paging returns every conversation, newest first.
pub async fn paging_returns_all_conversations_of_companions(store: Arc<dyn Store>) {
    people(&*store, 2).await;
    let mut runs = Vec::new();
    for seconds in [0, 10, 10, 20, 30] {
        runs.push(run_through(&*store, seconds).await.id);
    }
    let mut after = None;
    let mut seen = Vec::new();
    loop {
        let page = store
            .owned_conversations(&world(), owner(2), after, 2)
            .await
            .expect("listed");
        seen.extend(page.items.iter().map(|record| record.conversation.id.0));
        after = page.next;
        if after.is_none() {
            break;
        }
    }
    let id = |run: &Uuid| Uuid::new_v5(run, owner(2).0.as_bytes());
    let expected: Vec<_> = runs.iter().rev().map(id).collect();
    assert_eq!(seen, expected);
    let other = Slug::new("elsewhere").expect("a slug");
    assert!(
        store
            .owned_conversations(&other, owner(2), None, 9)
            .await
            .expect("listed")
            .items
            .is_empty()
    );
}

/// Unread conversations are counted until their owner reads them.
pub async fn reading_is_kept(store: Arc<dyn Store>) {
    people(&*store, 2).await;
    run_through(&*store, 0).await;
    run_through(&*store, 10).await;
    let den = world();
    let unread = |number| store.unread(&den, owner(number));
    assert_eq!(unread(1).await.expect("counted"), 2);
    let records = store
        .owned_conversations(&world(), owner(1), None, 1)
        .await
        .expect("listed");
    let id = records.items[0].conversation.id;
    assert!(!store.mark_read(owner(2), id, at(11)).await.expect("asked"));
    assert!(store.mark_read(owner(1), id, at(11)).await.expect("read"));
    assert!(
        store
            .mark_read(owner(1), id, at(12))
            .await
            .expect("read again")
    );
    let record = store
        .owned_conversation(owner(1), id)
        .await
        .expect("read")
        .expect("theirs");
    assert_eq!(record.read_at, Some(at(11)));
    assert_eq!(unread(1).await.expect("counted"), 1);
    assert_eq!(unread(2).await.expect("counted"), 2);
}

/// A run changes companions, bonds and coins, and notifies the owner.
pub async fn a_run_changes_households(store: Arc<dyn Store>) {
    people(&*store, 1).await;
    run_through(&*store, 0).await;
    let home = store
        .household(&world(), owner(1))
        .await
        .expect("read")
        .expect("there");
    assert_eq!(home.companions.len(), 2);
    let first = &home.companions[0];
    assert_eq!(
        (first.mood, first.unhappy_count, first.version),
        (Mood::Unhappy, 2, 1)
    );
    assert_eq!((first.number, first.team_slot), (0, Some(1)));
    assert_eq!(
        home.ties,
        [Tie {
            a: 0,
            b: 1,
            affinity: -9
        }]
    );
    assert_eq!(home.past_conversations, [about_tea()]);
    let gone = store.runaways(&world(), owner(1)).await.expect("listed");
    assert_eq!(gone.len(), 1);
    assert_eq!(
        (gone[0].name.as_str(), gone[0].difficulty),
        ("C", Difficulty::Normal)
    );
    assert_eq!((gone[0].ran_at, gone[0].attempts), (at(0), 0));
    let notices = store.notices(owner(1), None, 10).await.expect("listed");
    assert_eq!(notices.items[0].text, "C ran away.");
    assert_eq!(notices.items[0].companion, Some(gone[0].id));
    assert!(
        store
            .notices(owner(2), None, 10)
            .await
            .expect("listed")
            .items
            .is_empty()
    );
    assert_eq!(
        store.household(&world(), owner(9)).await.expect("read"),
        None
    );
}

/// Paging returns every notice, even those with the same time.
pub async fn notices_page_by_page_are_all_of_them(store: Arc<dyn Store>) {
    people(&*store, 1).await;
    for seconds in [0, 0, 0, 5] {
        run_through(&*store, seconds).await;
    }
    let mut after = None;
    let mut seen = Vec::new();
    loop {
        let page = store.notices(owner(1), after, 1).await.expect("listed");
        seen.extend(
            page.items
                .iter()
                .map(|notice| (notice.created_at, notice.id)),
        );
        after = page.next;
        if after.is_none() {
            break;
        }
    }
    assert_eq!(seen.len(), 4);
    assert_eq!(seen[0].0, at(5));
    seen.sort_unstable();
    seen.dedup();
    assert_eq!(seen.len(), 4, "none comes twice");
}

pub(super) fn attempt(companion: Uuid, attempts: u32, succeeds: bool, key: &str) -> Attempt {
    Attempt {
        owner: owner(1),
        world: world(),
        companion,
        attempts,
        price: 25,
        shown_price: None,
        succeeds,
        difficulty: Difficulty::Hard,
        key: key.to_owned(),
        text: "What a day.".to_owned(),
        at: at(20),
    }
}

pub(super) async fn runaway(store: &dyn Store) -> Uuid {
    people(store, 2).await;
    run_through(store, 0).await;
    store.runaways(&world(), owner(1)).await.expect("listed")[0].id
}

/// An attempt costs coins; a failure makes it harder, a success brings the companion back.
pub async fn a_runaway_is_won_back(store: Arc<dyn Store>) {
    let id = runaway(&*store).await;
    let failed = store
        .attempt(&attempt(id, 0, false, "one"))
        .await
        .expect("made");
    let AttemptOutcome::Made(failed) = failed else {
        panic!("{failed:?}")
    };
    // The owner started with 100 coins and found 5.
    assert_eq!(
        (failed.success, failed.coins, failed.difficulty),
        (false, 80, Difficulty::Hard)
    );
    let gone = store.runaways(&world(), owner(1)).await.expect("listed");
    assert_eq!(
        (gone[0].difficulty, gone[0].attempts),
        (Difficulty::Hard, 1)
    );
    let stale = store
        .attempt(&attempt(id, 0, true, "two"))
        .await
        .expect("answered");
    assert_eq!(stale, AttemptOutcome::Stale);
    let made = store
        .attempt(&attempt(id, 1, true, "three"))
        .await
        .expect("made");
    assert!(matches!(&made, AttemptOutcome::Made(made) if made.success && made.coins == 55));
    assert!(
        store
            .runaways(&world(), owner(1))
            .await
            .expect("listed")
            .is_empty()
    );
    let home = store
        .household(&world(), owner(1))
        .await
        .expect("read")
        .expect("there");
    let back = home
        .companions
        .iter()
        .find(|c| c.id == id)
        .expect("it is back");
    assert_eq!(
        (back.mood, back.unhappy_count, back.number),
        (Mood::Neutral, 0, 2)
    );
    let notices = store.notices(owner(1), None, 10).await.expect("listed");
    assert_eq!(notices.items[0].kind, "recovered");
    let gone = store
        .attempt(&attempt(id, 1, true, "four"))
        .await
        .expect("answered");
    assert_eq!(gone, AttemptOutcome::Unknown);
}

/// One key makes one attempt, whichever request is first; a balance never goes negative.
pub async fn an_attempt_is_made_once_for_each_key(store: Arc<dyn Store>) {
    let id = runaway(&*store).await;
    let one = attempt(id, 0, false, "same");
    let other = attempt(id, 0, true, "same");
    let (one, other) = tokio::join!(store.attempt(&one), store.attempt(&other));
    assert_eq!(
        one.expect("made"),
        other.expect("made"),
        "one answer for both"
    );
    let payments = store.payments(owner(1), 10).await.expect("listed");
    let taken: i64 = payments.iter().map(|payment| payment.coins.min(0)).sum();
    assert_eq!(taken, -25);
    let mut dear = attempt(id, 1, true, "dear");
    dear.price = 1_000;
    let outcome = store.attempt(&dear).await.expect("answered");
    assert!(matches!(
        outcome,
        AttemptOutcome::TooFewCoins(80) | AttemptOutcome::Unknown
    ));
    let mut theirs = attempt(id, 1, true, "theirs");
    theirs.owner = owner(2);
    assert_eq!(
        store.attempt(&theirs).await.expect("answered"),
        AttemptOutcome::Unknown
    );
}

/// Two concurrent attempts with different keys pay only once.
pub async fn two_attempts_at_once_spend_once(store: Arc<dyn Store>) {
    let id = runaway(&*store).await;
    let one = attempt(id, 0, true, "one");
    let other = attempt(id, 0, true, "other");
    let (one, other) = tokio::join!(store.attempt(&one), store.attempt(&other));
    let made = [one.expect("answered"), other.expect("answered")];
    let count = made
        .iter()
        .filter(|o| matches!(o, AttemptOutcome::Made(_)))
        .count();
    assert_eq!(count, 1, "{made:?}");
}

/// Companions can be given, keep their numbers permanently, and can be sent to meditate.
pub async fn companions_are_given_and_meditate(store: Arc<dyn Store>) {
    let id = runaway(&*store).await;
    let new = NewCompanion {
        character: Slug::new("pip").expect("a slug"),
        name: "D".to_owned(),
        mood: Mood::Unhappy,
        unhappy_count: 3,
        team_slot: None,
    };
    let given = store
        .give_companions(&world(), owner(1), std::slice::from_ref(&new), at(1))
        .await
        .expect("given");
    let numbers: Vec<_> = given.companions.iter().map(|c| c.number).collect();
    assert_eq!(numbers, [0, 1, 3], "2 is the runaway's");
    let newcomer = &given.companions[2];
    assert_eq!((newcomer.mood, newcomer.unhappy_count), (Mood::Unhappy, 3));
    assert_eq!(newcomer.added_at, at(1));
    assert!(given.companions.iter().all(|c| c.id != id));
    let nobody = store
        .give_companions(&world(), owner(77), &[new], at(1))
        .await;
    assert!(nobody.is_err_and(|error| !error.is_retryable()));
    let first = given.companions[0].id;
    let meditates = store
        .meditate(&world(), owner(1), first, Some(at(99)), at(1))
        .await;
    let meditates = meditates.expect("known").expect("theirs");
    assert_eq!(
        (meditates.activity, meditates.busy_until),
        (Activity::Meditating, Some(at(99)))
    );
    let again = store
        .meditate(&world(), owner(1), first, Some(at(150)), at(98))
        .await;
    assert_eq!(again.expect("known").as_ref(), Some(&meditates));
    let later = store
        .meditate(&world(), owner(1), first, Some(at(200)), at(99))
        .await;
    let later = later.expect("known").expect("theirs");
    assert_eq!(
        (later.busy_until, later.version),
        (Some(at(200)), meditates.version + 1)
    );
    let theirs = store
        .meditate(&world(), owner(2), first, None, at(100))
        .await
        .expect("asked");
    assert_eq!(theirs, None);
    let ended = store
        .meditate(&world(), owner(1), first, None, at(100))
        .await;
    assert_eq!(
        ended.expect("known").expect("theirs").activity,
        Activity::Available
    );
}

/// A team has the members that its owner chose, and nobody else.
pub async fn a_team_is_chosen(store: Arc<dyn Store>) {
    let gone = runaway(&*store).await;
    let home = || async { store.household(&world(), owner(1)).await };
    let before = home().await.expect("read").expect("there");
    let ids: Vec<Uuid> = before.companions.iter().map(|c| c.id).collect();
    let choose = |members: Vec<Uuid>| {
        let store = store.clone();
        async move { store.choose_team(&world(), owner(1), &members).await }
    };
    let slots = |home: &Household| -> Vec<Option<u8>> {
        home.companions.iter().map(|c| c.team_slot).collect()
    };
    let chosen = choose(vec![ids[1], ids[0]]).await.expect("chosen");
    let chosen = chosen.expect("theirs");
    assert_eq!(slots(&chosen), [Some(2), Some(1)]);
    let versions =
        |home: &Household| -> Vec<i64> { home.companions.iter().map(|c| c.version).collect() };
    assert_eq!(versions(&chosen), versions(&before));
    for not_theirs in [gone, Uuid::from_u128(7)] {
        let refused = choose(vec![ids[0], not_theirs]).await;
        assert_eq!(refused.expect("asked"), None);
    }
    assert_eq!(home().await.expect("read"), Some(chosen));
    let nobody = choose(Vec::new()).await.expect("chosen").expect("there");
    assert_eq!(slots(&nobody), [None, None]);
}

/// A run can be for one person, and can yield to an unfinished run.
pub async fn a_run_is_for_one_or_gives_way(store: Arc<dyn Store>) {
    people(&*store, 3).await;
    let new = |only, unless_running| NewCompanionRun {
        world: world(),
        seed: 7,
        at: at(0),
        due_at: None,
        percent: 100.0,
        accounts_max: None,
        batch_size: 2,
        only_account: only,
        unless_running,
    };
    let begin = |run: NewCompanionRun| {
        let store = store.clone();
        async move { store.begin_run(&run).await.expect("begun") }
    };
    let one = begin(new(Some(owner(2)), false)).await;
    assert_eq!(one.planned, 1);
    let batches = claim(&*store, &one, 9).await;
    let owners = batches.iter().flat_map(|batch| &batch.households);
    let owners: Vec<_> = owners.map(|household| household.owner).collect();
    assert_eq!(owners, [owner(2)]);
    let all = begin(new(None, true)).await;
    assert_eq!((all.ordinal, all.planned), (2, 3), "the other is for one");
    assert_eq!(begin(new(None, true)).await.id, all.id);
    let batches = claim(&*store, &all, 9).await;
    let outcome = store.commit_batches(&all, decided(&all, &batches)).await;
    assert!(matches!(outcome, Ok(BulkOutcome::Applied(_))));
    store.finish_run(all.id, at(9)).await.expect("finished");
    assert_eq!(begin(new(None, true)).await.ordinal, 3);
    let nobody = begin(new(Some(owner(99)), false)).await;
    assert_eq!(nobody.planned, 0);
}

/// An owner with too few companions for a conversation gets welcome companions, once.
pub async fn companions_are_welcomed_once(store: Arc<dyn Store>) {
    people(&*store, 1).await;
    let new = |name: &str| NewCompanion {
        character: Slug::new("pip").expect("a slug"),
        name: name.to_owned(),
        mood: Mood::Neutral,
        unhappy_count: 0,
        team_slot: None,
    };
    let den = world();
    let two = [new("D"), new("E")];
    let welcome = |owner| store.welcome_companions(&den, owner, &two, at(1));
    assert_eq!(welcome(owner(1)).await.expect("asked"), None);
    let account = Account {
        id: owner(7),
        username: "newcomer".parse().expect("a username"),
        name: "Newcomer".to_owned(),
        role: AccountRole::User,
        coins: 0,
        created_at: at(0),
        last_login_at: None,
        suspended_at: None,
        allows_gossip: true,
    };
    let made = store
        .create_account(&account, &PasswordHash(String::new()))
        .await;
    assert_eq!(made, Ok(CreateResult::Created));
    let (one, other) = tokio::join!(welcome(owner(7)), welcome(owner(7)));
    let homes = [one.expect("asked"), other.expect("asked")];
    assert_eq!(homes.iter().flatten().count(), 1, "{homes:?}");
    let home = store.household(&world(), owner(7)).await.expect("read");
    assert_eq!(home.expect("there").companions.len(), 2);
    assert!(welcome(owner(99)).await.is_err());
}

/// An owner's last visit is recorded, to the minute.
pub async fn the_last_visit_is_kept(store: Arc<dyn Store>) {
    people(&*store, 1).await;
    for (seconds, kept) in [
        (3_600, 3_600),
        (3_610, 3_600),
        (3_500, 3_600),
        (4_000, 4_000),
    ] {
        store
            .owner_seen(&world(), owner(1), at(seconds))
            .await
            .expect("noted");
        let home = store
            .household(&world(), owner(1))
            .await
            .expect("read")
            .expect("there");
        assert_eq!(home.seen_at, Some(at(kept)));
    }
}

/// A pool keeps topics until they expire; a failure changes only the pool's state.
pub async fn a_pool_keeps_its_topics_until_they_expire(store: Arc<dyn Store>) {
    let topic = |text: &str| Topic {
        text: text.to_owned(),
        category: Some("food".to_owned()),
        sentiment: 0.5,
        season: None,
        until: None,
    };
    let den = world();
    let pool = |seconds| store.pooled_topics(&den, at(seconds));
    assert_eq!(pool(0).await.expect("read"), []);
    store
        .publish_topics(&world(), &[topic("the file's own")], at(0))
        .await
        .expect("shown");
    assert_eq!(pool(0).await.expect("read"), [], "they are known already");
    let tea = topic("tea");
    let mud = topic("mud");
    let both = [mud.clone(), tea.clone(), tea.clone()];
    store
        .refresh_pool(&world(), &both, at(0), at(10))
        .await
        .expect("refreshed");
    assert_eq!(pool(5).await.expect("read"), [mud, tea.clone()]);
    let longer = std::slice::from_ref(&tea);
    store
        .refresh_pool(&world(), longer, at(5), at(20))
        .await
        .expect("refreshed");
    assert_eq!(pool(15).await.expect("read"), longer);
    store
        .pool_failed(&world(), "no answer", at(7))
        .await
        .expect("noted");
    assert_eq!(pool(15).await.expect("read"), [tea]);
    let state = store.pool_state(&world()).await.expect("read");
    assert_eq!(
        (state.asked_at, state.refreshed_at),
        (Some(at(7)), Some(at(5)))
    );
    assert_eq!(state.error.as_deref(), Some("no answer"));
    store
        .refresh_pool(&world(), &[], at(8), at(30))
        .await
        .expect("refreshed");
    assert_eq!(store.pool_state(&world()).await.expect("read").error, None);
}

/// A lease has one holder until it expires.
pub async fn a_lease_has_one_holder(store: Arc<dyn Store>) {
    let one = Uuid::from_u128(1);
    let other = Uuid::from_u128(2);
    let take = |holder, now, until| store.take_lease("runs", holder, at(now), at(until));
    assert!(take(one, 0, 10).await.expect("asked"));
    assert!(!take(other, 5, 15).await.expect("asked"));
    assert!(take(one, 5, 20).await.expect("renewed"));
    assert!(!take(other, 20, 30).await.expect("asked"));
    assert!(take(other, 21, 30).await.expect("it ran out"));
    assert!(!take(one, 22, 40).await.expect("asked"));
}
