//! Rules of retention and archives: what is over leaves whole and comes back whole, and nothing else is touched.

use super::acquaintances::anns;
use super::feeds::{about, list, post, put};
use super::fixture::{
    all_messages, apply, at, conversation, in_seconds, late_comment, log, open, row, say_last,
    sending, slug, talk,
};
use super::rooms::room_of_both;
use super::sessions::{self, ann};
use super::travel::{WORLD, begun, made, move_id, step};
use chrono::{DateTime, TimeDelta, Utc};
use futures::future::join_all;
use parlor_model::retention::RetentionState;
use parlor_model::steps::feed::PostKind;
use parlor_model::text::words;
use parlor_model::{Conversation, ConversationId};
use parlor_ports::archive::{HistoryChange, HistoryFilter, HistoryItem, HistoryKind, Month};
use parlor_ports::feeds::PostFilter;
use parlor_ports::memories::{PersonMemory, ReplacedText};
use parlor_ports::page::Cursor;
use parlor_ports::recall::{SearchRequest, Sort};
use parlor_ports::retention::UsedThing;
use parlor_ports::store::Store;
use parlor_ports::store_size::SizeSample;
use parlor_ports::travel::RunFilter;
use std::sync::Arc;
use uuid::Uuid;

fn older(world: &str, kind: HistoryKind, before: DateTime<Utc>) -> HistoryFilter {
    HistoryFilter {
        world: slug(world),
        kind,
        before,
    }
}

fn all(world: &str, kind: HistoryKind) -> HistoryFilter {
    older(world, kind, in_seconds(60))
}

/// A conversation of two lines that is over.
async fn ended(store: &Arc<dyn Store>, n: u32) -> Conversation {
    let conversation = conversation(n);
    talk(store, &conversation, 1).await;
    apply(store, vec![say_last(&conversation, 2)]).await;
    conversation
}

async fn items(store: &Arc<dyn Store>, filter: &HistoryFilter) -> Vec<HistoryItem> {
    let mut items = Vec::new();
    while let Some(item) = store
        .history(filter, items.last(), 1)
        .await
        .expect("a read")
        .pop()
    {
        items.push(item);
    }
    items
}

async fn archive(store: &Arc<dyn Store>, filter: &HistoryFilter) -> Vec<HistoryItem> {
    let items = items(store, filter).await;
    for removed in [items.len(), 0] {
        assert_eq!(
            store
                .remove_archived(&filter.world, filter.kind, &items)
                .await,
            Ok(removed)
        );
    }
    items
}

async fn restore(store: &Arc<dyn Store>, filter: &HistoryFilter, items: &[HistoryItem]) {
    for restored in [items.len(), 0] {
        assert_eq!(
            store
                .restore_history(&filter.world, filter.kind, items)
                .await,
            Ok(restored)
        );
    }
    assert_eq!(
        store.removed_months(&filter.world, filter.kind).await,
        Ok(Vec::new())
    );
}

async fn lines_found(store: &Arc<dyn Store>) -> usize {
    while store.unindexed_since().await.expect("a read").is_some() {
        store.index_words(100).await.expect("a write");
    }
    let search = SearchRequest {
        worlds: vec![slug("friends")],
        words: words::query_terms("line"),
        sort: Sort::Newest,
    };
    store
        .search(&search, None, 100)
        .await
        .expect("a read")
        .items
        .len()
}

/// Nor one with a side thread that goes on, an event on its way or a recent line, nor another world's.
pub async fn no_conversation_expires_while_it_is_under_way(store: Arc<dyn Store>) {
    let over = ended(&store, 1).await;
    let parent = ended(&store, 2).await;
    ended(&store, 3).await;
    let side = Conversation {
        parent_id: Some(parent.id),
        ..conversation(4)
    };
    apply(
        &store,
        vec![open(&side), sending(vec![row(3, at(0), true)])],
    )
    .await;
    let kind = HistoryKind::Conversations;
    for (filter, expired) in [
        (all("other", kind), 0),
        (older("friends", kind, at(2_000)), 0),
        (all("friends", kind), 1),
    ] {
        assert_eq!(store.expire_history(&filter, 10).await, Ok(expired));
    }
    assert_eq!(store.conversation(over.id).await, Ok(None));
    assert_eq!(store.archived_in(over.id.0).await, Ok(None));
    assert_eq!(lines_found(&store).await, 4);
}

pub async fn many_at_once_expire_each_item_once(store: Arc<dyn Store>) {
    for n in 1..=8 {
        ended(&store, n).await;
    }
    assert_eq!(lines_found(&store).await, 16);
    let filter = all("friends", HistoryKind::Conversations);
    let steps = join_all((0..6).map(|_| store.expire_history(&filter, 2))).await;
    assert_eq!(steps.into_iter().sum::<Result<usize, _>>(), Ok(8));
    let months = store
        .removed_months(&filter.world, filter.kind)
        .await
        .expect("a read");
    assert_eq!((months[0].removed, months[0].archived), (8, 0));
}

/// The store was empty in between, and gave out none of the old positions again.
pub async fn an_archived_conversation_comes_back_beside_newer_ones(store: Arc<dyn Store>) {
    let old = ended(&store, 1).await;
    let said = all_messages(&store, old.id).await;
    let changes = log(&store, Cursor::START, 4).await;
    assert_eq!(lines_found(&store).await, 2);
    let filters =
        [HistoryKind::Happenings, HistoryKind::Conversations].map(|kind| all("friends", kind));
    let archives = [
        archive(&store, &filters[0]).await,
        archive(&store, &filters[1]).await,
    ];
    assert_eq!(store.reclaim_space(HistoryChange::Archived).await, Ok(()));
    assert_eq!(
        store.archived_in(old.id.0).await,
        Ok(Some((old.world, Month::of(old.created_at))))
    );

    ended(&store, 2).await;
    assert_eq!(lines_found(&store).await, 2);
    for (filter, items) in filters.iter().zip(&archives) {
        restore(&store, filter, items).await;
    }
    assert_eq!(log(&store, Cursor::START, 8).await[..4], changes);
    assert_eq!(all_messages(&store, old.id).await, said);
    assert_eq!(lines_found(&store).await, 4);
    assert_eq!(store.archived_in(old.id.0).await, Ok(None));
}

pub async fn what_changes_while_it_is_archived_stays(store: Arc<dyn Store>) {
    let old = ended(&store, 1).await;
    ended(&store, 2).await;
    let filter = all("friends", HistoryKind::Conversations);
    let items = items(&store, &filter).await;
    apply(&store, vec![late_comment(&old, 1)]).await;
    assert_eq!(
        store
            .remove_archived(&filter.world, filter.kind, &items)
            .await,
        Ok(1)
    );
    assert_eq!(all_messages(&store, old.id).await.len(), 3);
}

pub async fn a_feed_outlives_its_old_posts(store: Arc<dyn Store>) {
    let old = post("ann", 1);
    let filter = older("chatter", HistoryKind::Posts, at(2));
    put(&store, &old).await;
    put(&store, &about(&old, PostKind::Repost, post("ben", 2))).await;
    let like = async || {
        store
            .like_post(&filter.world, &slug("ben"), old.message.id, at(3))
            .await
    };
    assert_eq!(like().await, Ok(true));
    let items = archive(&store, &filter).await;
    put(&store, &post("ann", 3)).await;
    assert_eq!(list(&store, PostFilter::All).await, ["post 3", "post 2"]);
    assert_eq!(
        store
            .standing(&filter.world, &old.author)
            .await
            .expect("a read")
            .posts,
        2
    );

    restore(&store, &filter, &items).await;
    assert_eq!(
        list(&store, PostFilter::All).await,
        ["post 3", "post 2", "post 1"]
    );
    assert_eq!(like().await, Ok(false));
}

pub async fn a_run_outlives_its_old_moves(store: Arc<dyn Store>) {
    let run = begun(&store, 1).await;
    let world = slug(WORLD);
    for (arrives, n, from, to) in [(1_001, 1, "tower", "hall"), (1, 2, "hall", "tower")] {
        let onward = made(run, n, Some(from), to, &["harry"]);
        apply(
            &store,
            vec![step(run, Some(move_id(arrives)), vec![onward])],
        )
        .await;
    }
    let state = async || (store.run(&world).await, store.crowds(&world, 10).await);
    let journey = async || {
        store
            .journey(&world, &slug("harry"), RunFilter::All, None, 10)
            .await
            .expect("a read")
            .items
    };
    let before = state().await;
    let whole = journey().await;
    let filter = all(WORLD, HistoryKind::Moves);
    let items = archive(&store, &filter).await;
    assert_eq!(journey().await, whole[1..], "the one in transit stays");
    assert_eq!(state().await, before);
    log(&store, Cursor::START, 3).await;

    restore(&store, &filter, &items).await;
    assert_eq!(journey().await, whole);
    assert_eq!(state().await, before);
    begun(&store, 2).await;
    assert_eq!(
        store.expire_history(&filter, 10).await,
        Ok(3),
        "all of a run that is over"
    );
}

pub async fn a_notebook_expires_only_after_the_last_talk(store: Arc<dyn Store>) {
    let now = in_seconds(60);
    let chat = sessions::id(1);
    sessions::begun(&store, 1, ann()).await;
    let memory = PersonMemory {
        notes: "I keep bees.".to_owned(),
        since: sessions::at(2),
        ..PersonMemory::default()
    };
    assert_eq!(
        store
            .save_memory(&anns(), &memory, ReplacedText::Overwrite)
            .await,
        Ok(true)
    );
    let idle = async |before| {
        store
            .idle_chats(before, Uuid::nil(), 10)
            .await
            .expect("a read")
            .len()
    };
    assert_eq!(idle(now).await, 0, "she is connected");
    assert_eq!(store.close_session(chat, sessions::at(5)).await, Ok(true));
    assert_eq!([idle(sessions::at(5)).await, idle(now).await], [0, 1]);
    assert_eq!(store.expire_notebooks(now, 10).await, Ok(0));
    record_use(&store, ann(), chat, sessions::at(7)).await;
    assert_eq!(store.delete_session(chat, ann()).await, Ok(true));
    assert_eq!(store.expire_notebooks(sessions::at(2), 10).await, Ok(0));
    assert_eq!(
        store.expire_notebooks(sessions::at(7), 10).await,
        Ok(0),
        "she has used the chat since"
    );
    assert_eq!(store.expire_notebooks(now, 10).await, Ok(1));
    assert_eq!(store.memory(&anns()).await.expect("a read").notes, "");
}

pub async fn idle_rooms_and_their_hosts_are_found(store: Arc<dyn Store>) {
    sessions::begun(&store, 1, ann()).await;
    sessions::begun(&store, 2, sessions::ben()).await;
    let room = room_of_both(&store).await;
    let idle = async |before, after| {
        store
            .idle_rooms(before, after, 10)
            .await
            .expect("a read")
            .len()
    };
    assert_eq!(idle(room.updated_at, Uuid::nil()).await, 0);
    assert_eq!(idle(in_seconds(60), Uuid::nil()).await, 1);
    assert_eq!(idle(in_seconds(60), room.id.0).await, 0);
    store
        .renew_room_host(Uuid::max(), at(0), at(5))
        .await
        .expect("a write");
    assert_eq!(store.room_hosts_since(at(5)).await, Ok(vec![Uuid::max()]));
    assert_eq!(store.room_hosts_since(at(6)).await, Ok(Vec::new()));
}

async fn record_use(
    store: &Arc<dyn Store>,
    account: Uuid,
    talk: ConversationId,
    at: DateTime<Utc>,
) {
    let thing = UsedThing::Talk(talk);
    assert_eq!(store.record_use(account, &thing, at).await, Ok(()));
}

pub async fn the_last_use_of_a_talk_never_moves_backwards(store: Arc<dyn Store>) {
    let day = |days| at(0) + TimeDelta::days(days);
    let chat = sessions::id(3);
    sessions::begun(&store, 3, ann()).await;
    sessions::begun(&store, 2, sessions::ben()).await;
    let room = room_of_both(&store).await.id;
    let is_idle = async |talk, before| store.is_idle(talk, before).await.expect("a read");

    let begun_at = store
        .session(chat)
        .await
        .expect("a read")
        .expect("a chat")
        .created_at;
    assert_eq!(store.close_session(chat, day(-365)).await, Ok(true));
    assert!(!is_idle(chat, begun_at).await);

    for talk in [chat, room] {
        record_use(&store, Uuid::max(), talk, day(5_000)).await;
        assert!(is_idle(talk, day(5_000)).await, "a stranger doesn't count");
        record_use(&store, ann(), talk, day(5_000)).await;
        record_use(&store, ann(), talk, day(1)).await;
        assert!(!is_idle(talk, day(5_000)).await);
        assert!(is_idle(talk, day(5_001)).await);
    }

    // A use under a clock that is behind counts from the last trusted time.
    let mut state = RetentionState::default();
    state.observe_clock(day(6_000));
    assert_eq!(store.replace_retention_state(0, &state).await, Ok(true));
    record_use(&store, ann(), chat, day(1)).await;
    assert!(!is_idle(chat, day(6_000)).await);
}

pub async fn only_one_process_replaces_a_revision_of_the_retention(store: Arc<dyn Store>) {
    let mut state = RetentionState::default();
    assert_eq!(store.retention_state().await, Ok((state.clone(), 0)));

    for (revision, days) in [(0, 0), (1, 1)] {
        state.observe_clock(at(0) + TimeDelta::days(days));
        let tries = (0..4).map(|_| store.replace_retention_state(revision, &state));
        let results = join_all(tries).await;
        assert_eq!(results.iter().filter(|one| **one == Ok(true)).count(), 1);
        assert_eq!(
            store.retention_state().await,
            Ok((state.clone(), revision + 1))
        );
    }
}

pub async fn sizes_are_kept_for_a_day(store: Arc<dyn Store>) {
    assert_eq!(store.predates_retention().await, Ok(false));
    let bytes = store.size().await.expect("a read").bytes;
    assert!(bytes > 0);
    let samples = [0, 6, 30].map(|hours| SizeSample {
        at: at(0) + TimeDelta::hours(hours),
        bytes,
        capacity_bytes: (hours > 6).then_some(1 << 40),
    });
    for sample in samples {
        assert_eq!(store.add_size_sample(sample).await, Ok(()));
    }
    assert_eq!(store.size_samples().await.expect("a read"), samples[1..]);
}
