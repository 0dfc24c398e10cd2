//! Conformance suite of [`parlor_ports::store::Store`]: one named rule per promise of the traits.
//!
//! An adapter runs it whole from one test file:
//!
//! ```text
//! /// A store of its own per test, empty and not migrated, with what tidies up after it.
//! async fn make() -> (Arc<dyn Store>, impl Drop) { .. }
//! crate::store_conformance!(make);
//! ```
//!
//! The store made must use the machine's clock. The suite migrates it, closes it at the end, and
//! gives each rule [`DEADLINE`].

mod account_size;
mod accounts;
mod acquaintances;
mod admin;
mod belongings;
mod catalogue;
mod companions;
mod directory;
mod facts;
mod feeds;
mod fixture;
mod grants;
mod guards;
mod guests;
mod history;
mod imports;
mod inspect;
mod keys;
mod lists;
mod log;
mod memory;
mod notebook;
mod outbox;
mod pacing;
mod past_lines;
mod playthroughs;
mod presence;
mod recall;
mod recaps;
mod relief;
mod reservations;
mod room_memory;
mod rooms;
mod sessions;
mod shared;
mod talks;
mod travel;
mod usage;
mod values;
mod world_records;

pub use account_size::*;
pub use accounts::*;
pub use acquaintances::*;
pub use admin::*;
pub use belongings::*;
pub use catalogue::*;
pub use companions::*;
pub use directory::*;
pub use facts::*;
pub use feeds::*;
pub use grants::*;
pub use guards::*;
pub use guests::*;
pub use history::*;
pub use imports::*;
pub use inspect::*;
pub use keys::*;
pub use lists::*;
pub use log::*;
pub use memory::*;
pub use notebook::*;
pub use outbox::*;
pub use pacing::*;
pub use past_lines::*;
pub use playthroughs::*;
pub use presence::*;
pub use recall::*;
pub use recaps::*;
pub use relief::*;
pub use reservations::*;
pub use room_memory::*;
pub use rooms::*;
pub use sessions::*;
pub use shared::*;
pub use talks::*;
pub use travel::*;
pub use usage::*;
pub use values::*;
pub use world_records::*;

use parlor_ports::store::Store;
use std::sync::Arc;
use std::time::Duration;

/// The time limit for each rule, even on a slow machine.
pub const DEADLINE: Duration = Duration::from_secs(60);

/// Runs one rule on a fresh store.
///
/// # Panics
/// Panics if the store breaks the rule, or takes longer than [`DEADLINE`].
pub async fn check<F: Future<Output = ()>>(
    store: Arc<dyn Store>,
    rule: impl FnOnce(Arc<dyn Store>) -> F,
) {
    tokio::time::timeout(DEADLINE, rule(Arc::clone(&store)))
        .await
        .expect("the rule should have been shown within the deadline");
    store.close().await;
}

/// Migrates a fresh store, then runs one rule on it.
///
/// # Panics
/// See [`check`].
pub async fn check_migrated<F: Future<Output = ()>>(
    store: Arc<dyn Store>,
    rule: impl FnOnce(Arc<dyn Store>) -> F,
) {
    store
        .migrate()
        .await
        .expect("an empty store can be migrated");
    check(store, rule).await;
}

/// Runs one rule on two handles to a fresh store, as two processes would have them.
///
/// # Panics
/// See [`check`].
pub async fn check_shared<F: Future<Output = ()>>(
    (one, other): (Arc<dyn Store>, Arc<dyn Store>),
    rule: impl FnOnce(Arc<dyn Store>, Arc<dyn Store>) -> F,
) {
    let beside = Arc::clone(&other);
    check_migrated(one, |one| rule(one, beside)).await;
    other.close().await;
}

/// Expands to one `#[tokio::test]` per rule of a store that several processes share. Takes the name
/// of an `async fn() -> ((Arc<dyn Store>, Arc<dyn Store>), guard)`: two handles of one store.
#[macro_export]
macro_rules! store_shared_conformance {
    ($make:path $(, #[$mark:meta])?) => {
        $crate::store_shared_conformance! { @tests $make, cfg_attr(test, cfg(test) $(, $mark)?);
            a_scene_is_the_same_for_who_said_it_and_who_reads_it
            lines_of_another_process_are_seen_at_once
            closing_and_pausing_elsewhere_are_seen_at_once
        }
    };
    (@tests $make:path, $mark:meta; $($rule:ident)+) => {
        $(
            #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
            #[$mark]
            async fn $rule() {
                let (stores, _guard) = $make().await;
                $crate::store::check_shared(stores, $crate::store::$rule).await;
            }
        )+
    };
}

/// Expands to one `#[tokio::test]` per rule of the store. Takes the name of an `async fn() -> (Arc<dyn Store>,
/// guard)`; the guard is dropped after the store is closed. If that function may return an already migrated store,
/// pass a second one that never does, for the migration rules.
#[macro_export]
macro_rules! store_conformance {
    ($make:path) => {
        $crate::store_conformance! { $make, $make }
    };
    ($make:path, $fresh:path $(, #[$mark:meta])?) => {
        $crate::store_passing_conformance! { $make, $fresh $(, #[$mark])? }
        $crate::store_passing_conformance! { @tests check_migrated $make, cfg_attr(test, cfg(test) $(, $mark)?);
            worlds_are_listed
            a_line_is_found_by_its_words
            words_of_many_languages_are_found
            any_text_can_be_searched_for
            a_search_stays_in_its_worlds
            a_search_page_by_page_is_all_of_it
            many_indexers_index_each_line_once
            the_index_tells_how_far_it_is_behind
            an_angry_line_of_last_week_comes_to_mind
            what_is_in_the_window_is_not_recalled
            a_topic_reminds_of_what_was_said_of_it
            only_what_was_witnessed_is_recalled
            a_reminder_needs_no_conversation
            a_run_begins_once_with_everybody_in_place
            who_leaves_the_catalogue_leaves_no_journey
            a_move_is_sent_and_arrives
            a_move_arrives_once
            only_who_is_there_leaves
            many_at_once_send_somebody_once
            a_journey_remembers_earlier_runs
            the_scenes_of_a_world_are_paged_to_the_first
            the_latest_moves_around_a_place_are_told
            a_group_that_waits_is_relieved_once
            a_group_goes_on_from_one_place
            a_place_takes_no_more_than_it_holds
            a_new_run_leaves_the_old_one_behind
            the_log_tells_of_moves
            places_tell_of_pause_and_pace
            an_arrival_survives_the_outbox
            facts_are_posted_once_within_their_limit
            a_loaded_save_has_its_lines_as_they_were
            a_summary_that_was_begun_before_loading_is_not_stored
            saves_keep_their_limits_and_go_with_the_account
            a_session_begins_once
            a_session_ends_with_the_account
            a_session_is_closed_and_taken_up_again
            sessions_whose_lease_ended_are_closed
            lines_of_a_session_are_numbered_without_gap
            lines_added_by_many_at_once_get_a_number_each
            a_line_again_adds_nothing
            a_line_is_told_of_in_the_same_transaction
            lines_go_on_after_an_order_of_a_session
            sessions_of_a_person_are_listed
            a_talk_reads_the_same_as_a_chat_and_as_a_room
            the_pages_of_a_list_of_talks_have_the_rooms_and_then_the_chats
            a_session_is_renamed_by_its_owner
            sessions_are_deleted_by_their_owner
            care_contexts_come_in_the_order_of_the_request
            a_line_changes_once_for_each_revision
            a_branch_has_the_undeleted_lines_and_loses_what_is_taken_back
            past_lines_are_those_of_one_person_with_one_character
            embeddings_go_with_the_lines_of_a_chat
            long_lines_of_a_chat_can_be_measured_and_read_in_pieces
            a_later_line_in_another_chat_with_the_character_is_found
            embeddings_go_with_the_lines_of_a_room
            recaps_go_with_the_lines_of_a_chat
            recaps_go_with_the_lines_of_a_room
            the_latest_outline_of_each_world_is_kept
            talks_and_saves_are_counted_by_world_and_character
            those_who_have_companions_are_counted
            those_who_know_a_fact_are_counted_once
            one_process_at_a_time_embeds_a_world
            a_mark_that_hides_a_line_voids_the_summary
            what_was_recalled_is_kept_for_the_latest_answers_of_a_talk
            a_person_has_one_time_zone
            a_person_has_one_default_note
            an_import_is_recorded_for_its_owner_alone
            shared_rooms_are_limited_after_those_without_a_seat_are_left_out
            heard_lines_are_limited_in_bytes_after_the_filter
            forgetting_is_of_one_person_by_one_character
            an_invitation_is_taken_once
            a_room_changes_once_for_each_revision
            a_room_gives_each_what_they_heard_and_forgets_whoever_is_gone
            a_host_of_rooms_lives_until_its_time
            a_changed_line_of_a_room_keeps_its_place
            a_seat_joins_the_audience_of_earlier_lines_once
            several_rooms_change_together_or_not_at_all
            rooms_without_a_seat_do_not_count_against_the_limit
            a_piece_of_a_room_ends_at_its_bytes
            a_guest_says_ten_lines_and_becomes_an_account
            a_guest_without_a_limit_spends_nothing
            a_visit_keeps_a_guest
            a_guest_hands_sessions_and_seats_over
            a_webhook_has_a_delivery_for_each_line_of_its_world
            a_line_keeps_all_its_marks_in_a_chat_and_in_a_room
            a_session_keeps_its_options_and_so_does_its_branch
            a_chat_becomes_a_room_once_with_all_its_lines
            a_room_is_imported_once_with_all_its_lines
            a_summary_is_voided_by_what_is_taken_back_in_a_room
            a_webhook_has_deliveries_for_rooms_and_for_changes
            reservations_at_once_stay_within_a_persons_budget
            a_persons_tokens_add_up_with_their_parts
            a_conversation_is_paid_by_who_started_it_first
            batches_are_claimed_once_until_the_claim_ends
            a_batch_is_written_once
            what_companions_said_goes_with_the_account
            nothing_is_said_for_who_is_gone
            a_batch_on_an_older_state_is_stale
            a_due_time_has_one_run
            newcomers_who_talked_are_found
            a_conversation_of_companions_is_read_as_it_was_written
            bulk_lines_are_not_in_the_log
            paging_returns_all_conversations_of_companions
            reading_is_kept
            a_run_changes_households
            notices_page_by_page_are_all_of_them
            a_runaway_is_won_back
            an_attempt_is_made_once_for_each_key
            two_attempts_at_once_spend_once
            companions_are_given_and_meditate
            companions_are_welcomed_once
            a_team_is_chosen
            a_run_is_for_one_or_gives_way
            the_last_visit_is_kept
            a_pool_keeps_its_topics_until_they_expire
            a_lease_has_one_holder
            what_somebody_has_is_listed
            all_that_an_account_stores_counts_towards_its_size
            many_large_sessions_are_all_deleted
            events_of_a_session_go_with_it
            a_batch_goes_on_without_who_is_gone
            no_conversation_expires_while_it_is_under_way
            many_at_once_expire_each_item_once
            an_archived_conversation_comes_back_beside_newer_ones
            what_changes_while_it_is_archived_stays
            a_feed_outlives_its_old_posts
            a_run_outlives_its_old_moves
        }
    };
}

/// The rules that also hold for a store that doesn't keep lines ([`parlor_ports::store::StoreAdmin::keeps_lines`]).
/// Used like [`store_conformance!`], which has all the rules.
#[macro_export]
macro_rules! store_passing_conformance {
    ($make:path) => {
        $crate::store_passing_conformance! { $make, $make }
    };
    ($make:path, $fresh:path $(, #[$mark:meta])?) => {
        $crate::store_passing_conformance! { @tests check $fresh, cfg_attr(test, cfg(test) $(, $mark)?);
            migrating_twice_changes_nothing
            migrating_from_several_places_at_once_is_safe
        }
        $crate::store_passing_conformance! { @tests check_migrated $make, cfg_attr(test, cfg(test) $(, $mark)?);
            advance_applies_once
            advance_on_another_count_is_stale
            advance_on_an_unknown_conversation_is_stale
            advance_of_many_at_once_applies_one
            advance_closes_and_then_nothing_more_is_said
            a_chain_is_written_whole_and_in_order
            what_follows_a_stale_step_is_stale
            open_applies_once
            open_lets_its_own_messages_in
            no_guard_writes_nothing_twice
            asides_are_numbered_apart_from_lines
            asides_of_one_batch_are_numbered_in_order
            asides_of_many_at_once_get_a_number_each
            aside_again_is_stale
            aside_on_a_closed_conversation_is_stale
            late_aside_is_written_once_and_opens_nothing
            a_batch_sees_its_own_earlier_steps
            a_batch_of_nothing_is_nothing
            clears_hold_also_when_stale
            a_refused_batch_leaves_nothing_behind
            scenes_come_in_request_order
            a_message_that_is_not_there_is_none
            memory_is_the_newest_of_the_window_oldest_first
            memory_ends_with_the_message_asked_about
            memory_holds_only_what_the_viewer_heard
            memory_holds_asides_in_their_place
            memory_of_an_opening_is_whatever_there_is
            scenes_tell_of_a_pause
            scenes_see_what_was_committed_before
            conversations_are_listed_newest_first
            conversations_are_filtered
            conversations_are_filtered_by_who_takes_part
            conversations_page_by_page_are_all_of_them
            messages_page_by_page_are_all_of_them
            messages_go_on_after_an_order
            messages_go_on_after_a_message
            world_messages_are_listed_newest_first
            an_unknown_conversation_has_nothing
            the_log_holds_every_change_in_order
            the_log_opens_and_closes_a_talk_of_one_line
            the_log_holds_nothing_of_what_was_stale
            the_log_page_by_page_is_all_of_it
            the_log_shows_a_conversation_as_it_was_then
            the_log_is_complete_with_many_writers
            commits_are_noticed
            parked_rows_are_taken_when_due
            taken_rows_come_back_as_they_were_sent
            rows_in_hand_are_taken_only_when_stale
            rows_of_a_process_before_are_taken_when_due
            rows_are_taken_oldest_due_first_up_to_the_limit
            a_paused_world_keeps_its_parked_rows
            only_rows_of_these_worlds_are_taken
            two_takers_never_get_the_same_row
            a_row_again_replaces_the_first
            cleared_rows_are_gone
            a_row_put_back_survives_its_senders_clearing
            dead_letters_are_kept_and_listed
            a_dead_letter_again_replaces_the_first
            dead_letters_are_replayed
            foreign_dead_letters_are_not_replayed
            dead_letters_are_dropped
            what_somebody_witnessed_is_listed_newest_first
            closing_closes_once
            pausing_is_logged_once
            a_key_remembers_its_first_digest
            a_key_is_forgotten_after_a_day
            a_key_used_by_many_at_once_has_one_digest
            keys_used_at_once_keep_their_own_digests
            it_answers_a_ping
            a_pace_is_kept_and_logged_once
            scenes_tell_of_a_pace
            roles_tell_of_themselves
            a_role_that_leaves_is_kept_only_by_its_supervisor
            a_supervisor_gets_what_is_wanted_of_its_roles
            a_silent_role_is_forgotten
            many_roles_tell_of_themselves_at_once
            a_message_is_found_with_its_way
            a_message_that_is_not_there_is_not_found
            conversations_are_counted
            a_character_is_kept_as_it_came
            a_character_is_replaced
            a_name_of_the_catalogue_is_taken_once
            names_apart_are_the_owners_alone
            a_change_of_the_catalogue_is_a_new_version
            a_character_is_taken_out_once
            a_character_is_its_owners
            characters_go_with_the_account
            an_account_has_a_quota_of_characters
            a_thumbnail_is_kept_until_its_card_changes
            the_latest_earlier_versions_of_a_card_are_kept
            the_oldest_versions_make_space_for_a_save
            only_saves_are_listed_as_changes
            an_unlisted_character_is_apart
            a_card_replaces_nobody_unasked
            a_namesake_is_told_apart
            who_comes_where_people_talk_is_somebody_new
            a_character_without_an_owner_is_everybodys
            cards_that_come_at_once_are_all_there
            a_bot_is_in_the_directory_as_it_came
            a_name_of_the_directory_is_given_once
            what_was_in_hand_is_lost_with_its_host
            a_name_wanted_by_many_at_once_is_given_to_one
            a_bot_is_gone_when_its_lease_ends
            a_sweep_takes_out_who_is_gone
            a_bot_leaves_at_its_hosts_word
            bots_page_by_page_are_all_of_them
            who_talks_is_counted
            silent_conversations_are_found
            a_post_is_a_message_on_its_authors_feed
            a_post_is_there_once
            posts_of_many_at_once_get_a_number_each
            replies_and_reposts_are_counted
            a_like_counts_once
            a_timeline_is_what_those_whom_somebody_follows_post
            ties_are_listed_latest_first
            a_timeline_page_by_page_is_all_of_it
            nobody_follows_without_end
            what_is_said_elsewhere_is_on_no_feed
            a_feed_does_not_count_as_a_running_conversation
            nothing_is_put_on_a_closed_feed
            words_of_a_time_are_read
            a_key_is_found_by_its_prefix
            a_key_never_replaces_another
            keys_are_listed_newest_first
            a_key_is_revoked_once
            the_latest_use_of_a_key_is_kept
            an_account_is_found_by_name_and_id
            a_username_is_given_once
            accounts_are_listed_by_name
            an_account_changes
            networks_are_known_by_who_signed_in
            a_payment_is_made_once
            coins_are_never_overdrawn_by_many_at_once
            a_grant_holds_until_it_expires
            a_suspended_account_has_no_grants
            an_old_secret_ends_its_grant
            a_cookie_is_no_refresh_token
            a_secret_is_changed_once_by_many_at_once
            grants_end
            a_notebook_expires_only_after_the_last_talk
            idle_rooms_and_their_hosts_are_found
            the_last_use_of_a_talk_never_moves_backwards
            only_one_process_replaces_a_revision_of_the_retention
            sizes_are_kept_for_a_day
            a_grant_can_be_extended
            a_person_ends_their_own_grants
            ended_grants_are_told
            a_deleted_account_leaves_nothing
            public_keys_are_known_while_published
            revoked_signing_keys_stay_untrusted
            a_budget_lets_through_what_stays_within_its_limits
            a_budget_is_never_overdrawn_by_many_at_once
            budgets_of_days_and_worlds_are_apart
            what_is_given_back_can_be_spent_again
            usage_adds_up
            each_model_keeps_its_latest_failure
            usage_is_listed_newest_day_first
            texts_that_hurt_are_kept
            a_nul_is_kept_or_refused
            a_hundred_kilobytes_are_kept
            times_are_kept_to_the_microsecond
            every_kind_and_field_is_kept
        }
    };
    (@tests $check:ident $make:path, $mark:meta; $($rule:ident)+) => {
        $(
            #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
            #[$mark]
            async fn $rule() {
                let (store, _guard) = $make().await;
                $crate::store::$check(store, $crate::store::$rule).await;
            }
        )+
    };
}
