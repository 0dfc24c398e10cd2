//! Names of the metrics, each described once; labels in brackets.

use metrics::{Unit, describe_counter, describe_gauge, describe_histogram};

/// Messages stored (`kind`: line, aside, scene).
pub const MESSAGES_STORED: &str = "parlor_messages_stored_total";
/// Conversations opened.
pub const CONVERSATIONS_OPENED: &str = "parlor_conversations_opened_total";
/// Conversations that ended.
pub const CONVERSATIONS_CLOSED: &str = "parlor_conversations_closed_total";
/// Bots that joined.
pub const BOTS_CAME: &str = "parlor_bots_came_total";
/// Bots that left at their own request.
pub const BOTS_LEFT: &str = "parlor_bots_left_total";
/// Bots that were lost because their host's lease ended.
pub const BOTS_LOST: &str = "parlor_bots_lost_total";
/// Conversations closed because they went silent: a message in flight was lost.
pub const CONVERSATIONS_GONE_SILENT: &str = "parlor_conversations_gone_silent_total";
/// Posts added to feeds (`kind`: post, reply, repost).
pub const POSTS: &str = "parlor_posts_total";
/// Messages that the broker had delivered and that were lost with their consumer.
pub const MESSAGES_LOST: &str = "parlor_messages_lost_total";
/// Moves from place to place (`by`: script, model or hand); all but the last are automatic.
pub const MOVES: &str = "parlor_moves_total";
/// Deliveries taken from the bus.
pub const DELIVERIES: &str = "parlor_deliveries_total";
/// Deliveries that had been handled before.
pub const DELIVERIES_STALE: &str = "parlor_deliveries_stale_total";
/// Messages that were dead-lettered.
pub const DEAD_LETTERS: &str = "parlor_dead_letters_total";
/// Lines spoken by a dialect other than the requested one.
pub const FALLBACKS: &str = "parlor_fallback_lines_total";
/// Envelopes that a relay found in the outbox and sent.
pub const RELAYED: &str = "parlor_outbox_relayed_total";
/// Retries of port calls (`kind`: which call).
pub const RETRIES: &str = "parlor_retries_total";
/// Slow lines that are being spoken.
pub const SPEAKING: &str = "parlor_slow_lines";
/// Times that an event was put back because its text could not be generated for now.
pub const WAITS: &str = "parlor_waits_total";
/// Messages whose words were put into the full-text index.
pub const WORDS_INDEXED: &str = "parlor_words_indexed_total";
/// Age of the oldest message that is not in the full-text index, in seconds.
pub const WORDS_BEHIND: &str = "parlor_words_behind_seconds";
/// Calls to language models (`provider`, `model`, `outcome`: ok or the kind of failure).
pub const MODEL_CALLS: &str = "parlor_model_calls_total";
/// Tokens that language models read and wrote (`provider`, `model`, `direction`: in, out).
pub const MODEL_TOKENS: &str = "parlor_model_tokens_total";
/// Retries of calls to language models (`provider`, `model`, `fault`).
pub const MODEL_RETRIES: &str = "parlor_model_retries_total";
/// Seconds of a call to a language model, attempts and waits included (`provider`, `model`).
pub const MODEL_SECONDS: &str = "parlor_model_call_seconds";
/// Attempts in flight to a provider (`provider`, `endpoint`).
pub const MODEL_IN_FLIGHT: &str = "parlor_model_attempts_in_flight";
/// A provider's circuit breaker: 0 closed, 1 half-open, 2 open (`provider`, `endpoint`).
pub const MODEL_BREAKER: &str = "parlor_model_breaker_state";
/// Lines that a fallback spoke instead of a language model that was asked (`world`).
pub const MODEL_FALLBACKS: &str = "parlor_model_fallbacks_total";
/// Times that help was shown to somebody who spoke of killing or harming themselves (`world`).
pub const CRISIS_HELP: &str = "parlor_crisis_help_total";
/// People whose companions had their turn in a run (`world`, `outcome`: talked, or why they did not).
pub const RUN_PEOPLE: &str = "parlor_run_people_total";
/// Companions that ran away (`world`).
pub const RUNAWAYS: &str = "parlor_runaways_total";
/// Runs that finished while this process worked on them (`world`).
pub const RUNS: &str = "parlor_runs_total";
/// Seconds that a part of a run took (`world`, `part`: claim, decide, write).
pub const RUN_SECONDS: &str = "parlor_run_part_seconds";
/// Deliveries in one step batch.
pub const BATCH_SIZE: &str = "parlor_step_batch_size";
/// Seconds from taking a batch to its commit.
pub const STEP_SECONDS: &str = "parlor_step_seconds";
/// Seconds of one store commit.
pub const COMMIT_SECONDS: &str = "parlor_store_commit_seconds";
/// Seconds from commit to the bus's confirmation.
pub const PUBLISH_SECONDS: &str = "parlor_bus_publish_seconds";
/// Envelopes handed to the bus (`bus`, `outcome`: ok, failed).
pub const PUBLISHED: &str = "parlor_bus_published_total";
/// Seconds of loading the scenes of a batch.
pub const LOAD_SECONDS: &str = "parlor_store_load_seconds";
/// Lines that a dialect was asked for (`dialect`, `outcome`: spoken, fallback, later, failed).
pub const DIALECT_LINES: &str = "parlor_dialect_lines_total";
/// Seconds until a dialect returned a line or failed (`dialect`).
pub const DIALECT_SECONDS: &str = "parlor_dialect_seconds";
/// Messages said in a world (`world`).
pub const WORLD_MESSAGES: &str = "parlor_world_messages_total";
/// Always 1; the labels describe this process (`role`, `version`).
pub const INFO: &str = "parlor_info";
/// Messages that wait in an inbox (`world`, `inbox`).
pub const INBOX_WAITING: &str = "parlor_inbox_waiting";
/// Consumers of an inbox (`world`, `inbox`).
pub const INBOX_CONSUMERS: &str = "parlor_inbox_consumers";
/// Envelopes in the outbox, on their way or put back (`world`).
pub const OUTBOX_ROWS: &str = "parlor_outbox_rows";
/// Live-event readers connected.
pub const LIVE_READERS: &str = "parlor_live_readers";
/// HTTP requests (`route`, `status`).
pub const HTTP_REQUESTS: &str = "parlor_http_requests_total";
/// Seconds of an HTTP request (`route`).
pub const HTTP_SECONDS: &str = "parlor_http_request_seconds";

/// Gives each metric its unit and meaning. Called once, after the recorder is installed.
pub fn describe() {
    describe_counter!(MESSAGES_STORED, "messages stored");
    describe_counter!(CONVERSATIONS_OPENED, "conversations opened");
    describe_counter!(CONVERSATIONS_CLOSED, "conversations that came to their end");
    describe_bots();
    describe_runs();
    describe_counter!(MOVES, "moves from place to place");
    describe_counter!(DELIVERIES, "deliveries taken from the bus");
    describe_counter!(DELIVERIES_STALE, "deliveries that had been handled before");
    describe_counter!(DEAD_LETTERS, "messages put aside for good");
    describe_counter!(
        FALLBACKS,
        "lines spoken by another dialect than the one asked for"
    );
    describe_counter!(
        RELAYED,
        "envelopes that a relay found in the outbox and sent"
    );
    describe_counter!(RETRIES, "port calls tried again");
    describe_counter!(
        MODEL_FALLBACKS,
        "lines that a fallback spoke instead of a language model"
    );
    describe_gauge!(SPEAKING, "slow lines that are being spoken");
    describe_counter!(
        WAITS,
        "events put back because no words could be found for now"
    );
    describe_counter!(WORDS_INDEXED, "messages put into the full-text index");
    describe_gauge!(
        WORDS_BEHIND,
        Unit::Seconds,
        "age of the oldest message that is not in the full-text index"
    );
    describe_models();
    describe_histogram!(BATCH_SIZE, Unit::Count, "deliveries in one step batch");
    describe_histogram!(
        STEP_SECONDS,
        Unit::Seconds,
        "from taking a batch to its commit"
    );
    describe_histogram!(COMMIT_SECONDS, Unit::Seconds, "one store commit");
    describe_histogram!(
        PUBLISH_SECONDS,
        Unit::Seconds,
        "from commit to the bus's confirmation"
    );
    describe_histogram!(
        LOAD_SECONDS,
        Unit::Seconds,
        "loading the scenes of one batch"
    );
    describe_roles();
    describe_gauge!(LIVE_READERS, "live-event readers connected");
    describe_counter!(HTTP_REQUESTS, "HTTP requests");
    describe_histogram!(HTTP_SECONDS, Unit::Seconds, "one HTTP request");
}

fn describe_runs() {
    describe_counter!(
        RUN_PEOPLE,
        "people whose companions had their turn in a run"
    );
    describe_counter!(RUNAWAYS, "companions that ran away");
    describe_counter!(RUNS, "runs that came to their end");
    describe_histogram!(RUN_SECONDS, Unit::Seconds, "a part of a run");
}

fn describe_bots() {
    describe_counter!(BOTS_CAME, "bots that came");
    describe_counter!(BOTS_LEFT, "bots that left by their own word");
    describe_counter!(BOTS_LOST, "bots that were gone without a word");
    describe_counter!(
        CONVERSATIONS_GONE_SILENT,
        "conversations closed because nothing was said any more"
    );
    describe_counter!(POSTS, "what was put on feeds, by kind");
    describe_counter!(
        MESSAGES_LOST,
        "messages that are gone with whoever had them in hand"
    );
}

fn describe_roles() {
    describe_counter!(PUBLISHED, "envelopes handed to the bus");
    describe_counter!(
        CRISIS_HELP,
        "times that help was shown to somebody who speaks of killing or harming themselves"
    );
    describe_counter!(DIALECT_LINES, "lines that a dialect was asked for");
    describe_histogram!(
        DIALECT_SECONDS,
        Unit::Seconds,
        "from asking a dialect for a line to its answer"
    );
    describe_counter!(WORLD_MESSAGES, "messages said in a world");
    describe_gauge!(INFO, "what this process is");
    describe_gauge!(INBOX_WAITING, "messages that wait in an inbox");
    describe_gauge!(INBOX_CONSUMERS, "consumers of an inbox");
    describe_gauge!(OUTBOX_ROWS, "envelopes in the outbox");
}

fn describe_models() {
    describe_counter!(MODEL_CALLS, "calls to language models");
    describe_counter!(MODEL_TOKENS, "tokens that language models read and wrote");
    describe_counter!(
        MODEL_RETRIES,
        "calls to language models that were tried again"
    );
    describe_histogram!(
        MODEL_SECONDS,
        Unit::Seconds,
        "one call to a language model, attempts and waits included"
    );
    describe_gauge!(
        MODEL_IN_FLIGHT,
        "attempts on their way to a provider of language models"
    );
    describe_gauge!(
        MODEL_BREAKER,
        "circuit breaker before a provider: 0 closed, 1 trying, 2 open"
    );
}
