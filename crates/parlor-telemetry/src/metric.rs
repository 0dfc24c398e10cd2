//! Names of the metrics, each described once; labels in brackets.

use metrics::{Unit, describe_counter, describe_gauge, describe_histogram};

/// Declares each metric's name, kind and unit. Its doc comment, of one line, is also its help text.
macro_rules! declare_metrics {
    ($(#[doc = $help:literal] $constant:ident = $name:literal, $describe:ident $(, $unit:ident)?;)*) => {
        $(#[doc = $help] pub const $constant: &str = $name;)*

        /// Gives each metric its unit and meaning. Called once, after the recorder is installed.
        pub fn describe() {
            $($describe!($constant, $(Unit::$unit,)? $help.trim_start());)*
        }
    };
}

declare_metrics! {
    /// Messages stored (`kind`: line, aside, scene).
    MESSAGES_STORED = "parlor_messages_stored_total", describe_counter;
    /// Conversations opened.
    CONVERSATIONS_OPENED = "parlor_conversations_opened_total", describe_counter;
    /// Conversations that ended.
    CONVERSATIONS_CLOSED = "parlor_conversations_closed_total", describe_counter;
    /// Bots that joined.
    BOTS_CAME = "parlor_bots_came_total", describe_counter;
    /// Bots that left at their own request.
    BOTS_LEFT = "parlor_bots_left_total", describe_counter;
    /// Bots that were lost because their host's lease ended.
    BOTS_LOST = "parlor_bots_lost_total", describe_counter;
    /// Conversations closed because they went silent: a message in flight was lost.
    CONVERSATIONS_GONE_SILENT = "parlor_conversations_gone_silent_total", describe_counter;
    /// Posts added to feeds (`kind`: post, reply, repost).
    POSTS = "parlor_posts_total", describe_counter;
    /// Messages that the broker had delivered and that were lost with their consumer.
    MESSAGES_LOST = "parlor_messages_lost_total", describe_counter;
    /// Moves from place to place (`by`: script, model or hand); all but the last are automatic.
    MOVES = "parlor_moves_total", describe_counter;
    /// Deliveries taken from the bus.
    DELIVERIES = "parlor_deliveries_total", describe_counter;
    /// Deliveries that had been handled before.
    DELIVERIES_STALE = "parlor_deliveries_stale_total", describe_counter;
    /// Lines that were stored without passing the broker, as `tuning.chain` allows.
    LINES_SKIPPED_BROKER = "parlor_lines_skipped_broker_total", describe_counter;
    /// Messages that were dead-lettered.
    DEAD_LETTERS = "parlor_dead_letters_total", describe_counter;
    /// Lines spoken by a dialect other than the requested one.
    FALLBACKS = "parlor_fallback_lines_total", describe_counter;
    /// Envelopes that a relay found in the outbox and sent.
    RELAYED = "parlor_outbox_relayed_total", describe_counter;
    /// Retries of port calls (`kind`: which call).
    RETRIES = "parlor_retries_total", describe_counter;
    /// Slow lines that are being spoken.
    SPEAKING = "parlor_slow_lines", describe_gauge;
    /// Times that an event was put back because its text could not be generated for now.
    WAITS = "parlor_waits_total", describe_counter;
    /// Messages whose words were put into the full-text index.
    WORDS_INDEXED = "parlor_words_indexed_total", describe_counter;
    /// Age of the oldest message that is not in the full-text index, in seconds.
    WORDS_BEHIND = "parlor_words_behind_seconds", describe_gauge, Seconds;
    /// Time to find what a character remembers for one answer, without the embedding model's, in seconds.
    RECALL_SECONDS = "parlor_recall_seconds", describe_histogram, Seconds;
    /// Bytes of lines and embeddings that recall has read from the store.
    RECALL_BYTES = "parlor_recall_read_bytes_total", describe_counter;
    /// Old lines that this process has still to embed (`world`).
    LINES_TO_EMBED = "parlor_lines_to_embed", describe_gauge;
    /// Calls to language models (`provider`, `model`, `outcome`: ok or the kind of failure).
    MODEL_CALLS = "parlor_model_calls_total", describe_counter;
    /// Tokens that language models read and wrote (`provider`, `model`, `direction`: in, out).
    MODEL_TOKENS = "parlor_model_tokens_total", describe_counter;
    /// Parts of those tokens (`provider`, `model`, `part`: `cached`, `cache_written`, `reasoning`).
    MODEL_TOKEN_PARTS = "parlor_model_token_parts_total", describe_counter;
    /// Retries of calls to language models (`provider`, `model`, `fault`).
    MODEL_RETRIES = "parlor_model_retries_total", describe_counter;
    /// Duration of a call to a language model, attempts and waits included (`provider`, `model`).
    MODEL_SECONDS = "parlor_model_call_seconds", describe_histogram, Seconds;
    /// Attempts in flight to a provider (`provider`, `endpoint`).
    MODEL_IN_FLIGHT = "parlor_model_attempts_in_flight", describe_gauge;
    /// A provider's circuit breaker: 0 closed, 1 half-open, 2 open (`provider`, `endpoint`).
    MODEL_BREAKER = "parlor_model_breaker_state", describe_gauge;
    /// Lines that a fallback spoke instead of a language model that was asked (`world`).
    MODEL_FALLBACKS = "parlor_model_fallbacks_total", describe_counter;
    /// People whose companions had their turn in a run (`world`, `outcome`: talked, or why they did not).
    RUN_PEOPLE = "parlor_run_people_total", describe_counter;
    /// Companions that ran away (`world`).
    RUNAWAYS = "parlor_runaways_total", describe_counter;
    /// Runs that finished while this process worked on them (`world`).
    RUNS = "parlor_runs_total", describe_counter;
    /// Seconds that a part of a run took (`world`, `part`: claim, decide, write).
    RUN_SECONDS = "parlor_run_part_seconds", describe_histogram, Seconds;
    /// Deliveries in one step batch.
    BATCH_SIZE = "parlor_step_batch_size", describe_histogram, Count;
    /// Seconds from taking a batch to its commit.
    STEP_SECONDS = "parlor_step_seconds", describe_histogram, Seconds;
    /// Duration of one store commit.
    COMMIT_SECONDS = "parlor_store_commit_seconds", describe_histogram, Seconds;
    /// Seconds from commit to the bus's confirmation.
    PUBLISH_SECONDS = "parlor_bus_publish_seconds", describe_histogram, Seconds;
    /// Envelopes handed to the bus (`bus`, `outcome`: ok, failed).
    PUBLISHED = "parlor_bus_published_total", describe_counter;
    /// Time taken to load the scenes of a batch.
    LOAD_SECONDS = "parlor_store_load_seconds", describe_histogram, Seconds;
    /// Lines that a dialect was asked for (`dialect`, `outcome`: spoken, fallback, later, failed).
    DIALECT_LINES = "parlor_dialect_lines_total", describe_counter;
    /// Calls of actions that a model got wrong, and did not put right when it was told (`world`).
    ACTIONS_DROPPED = "parlor_actions_dropped_total", describe_counter;
    /// Seconds until a dialect returned a line or failed (`dialect`).
    DIALECT_SECONDS = "parlor_dialect_seconds", describe_histogram, Seconds;
    /// Messages said in a world (`world`).
    WORLD_MESSAGES = "parlor_world_messages_total", describe_counter;
    /// Always 1; the labels describe this process (`role`, `version`).
    INFO = "parlor_info", describe_gauge;
    /// Messages that wait in an inbox (`world`, `inbox`).
    INBOX_WAITING = "parlor_inbox_waiting", describe_gauge;
    /// Consumers of an inbox (`world`, `inbox`).
    INBOX_CONSUMERS = "parlor_inbox_consumers", describe_gauge;
    /// Envelopes in the outbox, on their way or put back (`world`).
    OUTBOX_ROWS = "parlor_outbox_rows", describe_gauge;
    /// Size of the store's tables and indexes.
    STORE_BYTES = "parlor_store_bytes", describe_gauge;
    /// Growth of the store, at the rate of the last day.
    STORE_GROWTH = "parlor_store_growth_bytes_per_day", describe_gauge;
    /// Days until the store has no room, at most 36,500; absent where its room is unknown.
    STORE_DAYS_LEFT = "parlor_store_days_until_full", describe_gauge;
    /// What retention has deleted (`kind`: conversations, posts, moves, happenings, talks, notebooks).
    EXPIRED = "parlor_expired_total", describe_counter;
    /// Events that wait to be sent, to all webhooks.
    WEBHOOK_WAITING = "parlor_webhook_events_waiting", describe_gauge;
    /// Events that were given up after their last try, for the webhooks that still exist.
    WEBHOOK_GIVEN_UP = "parlor_webhook_events_given_up", describe_gauge;
    /// Live-event readers connected.
    LIVE_READERS = "parlor_live_readers", describe_gauge;
    /// HTTP requests (`route`, `status`).
    HTTP_REQUESTS = "parlor_http_requests_total", describe_counter;
    /// Duration of an HTTP request (`route`).
    HTTP_SECONDS = "parlor_http_request_seconds", describe_histogram, Seconds;
}
