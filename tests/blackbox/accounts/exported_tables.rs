//! Says of every table whether an account's export has it, so that a new one can't be forgotten.

/// Tables with personal data, and the field of the export that holds it.
pub(super) const EXPORTED: &[(&str, &str)] = &[
    ("story_summaries", "summaries"),
    ("earlier_cards", "earlierCharacters"),
    ("session_lines", "sessions"),
    ("catalogue_pictures", "characters"),
    ("messages", "conversations"),
    ("personas", "personas"),
    ("playthroughs", "playthroughs"),
    ("saves", "saves"),
    ("guests", "account"),
    ("rooms", "rooms"),
    ("room_members", "rooms"),
    ("room_lines", "rooms"),
    ("check_ins", "checkIns"),
    ("memories", "memories"),
    ("notebook_marks", "memories"),
    ("person_zones", "account"),
    ("default_notes", "account"),
    ("person_usage", "usage"),
    ("accounts", "account"),
    ("catalogue", "characters"),
    ("companions", "companions"),
    ("conversations", "conversations"),
    ("grants", "signIns"),
    ("households", "households"),
    ("notifications", "notifications"),
    ("payments", "payments"),
    ("recovery_attempts", "recoveries"),
    ("runaways", "runaways"),
    ("sessions", "sessions"),
];

/// Tables that refer to people but hold nothing that they wrote. Give the reason for each table that you add.
const NOT_EXPORTED: &[(&str, &str)] = &[
    (
        "person_uses",
        "only the time at which they last used a world, which retention reads",
    ),
    (
        "care_stretches",
        "how long answers stay gentle; it has none of their words, and follows from lines that are exported",
    ),
    (
        "answer_recalls",
        "only the keys of lines, which are exported with their talks",
    ),
    (
        "person_memory_usage",
        "exported within the rows of person_usage",
    ),
    (
        "person_token_parts",
        "exported within the rows of person_usage",
    ),
    (
        "conversation_payers",
        "whose budget pays for a public conversation; what it cost is in the usage",
    ),
    (
        "person_reservations",
        "the most that a call under way can cost, until it is in the usage",
    ),
    (
        "generation_batches",
        "from whom to whom a part of a run goes, until it is done",
    ),
    (
        "imported_files",
        "digests by which a repeated import is recognised",
    ),
    (
        "known_networks",
        "digests: only whoever comes from there again is recognised",
    ),
];

/// The tables of the worlds' own life and of the server, and those that are derived from exported ones.
const IMPERSONAL: &str = "
    _sqlx_migrations api_keys archived_ids bot_hosts bots catalogue_versions conversation_participants dead_letters
    directory_versions embedding_leases ended_grants erasures fact_counts facts follows generation_runs happenings
    idempotency_keys identity in_hand invitations issuers journey_runs key_generation leases line_embeddings
    line_words line_words_config line_words_data line_words_idx llm_budget_parts llm_budgets llm_failures llm_usage
    losses moves outbox outbox_bundles post_likes posts presence private_searches public_keys removed_months
    removed_moves removed_positions retention_state room_hosts size_samples sqlite_sequence thumbnails topic_pool
    topic_sources travellers webhook_deliveries webhooks whereabouts word_counts word_volumes words_done
    world_outlines worlds";

/// Fails for a table that is in no list, and for an impersonal one that has a column which names a person.
pub(super) fn assert_accounted_for(table: &str, column: &str) {
    let words = ["account", "accounts", "owner", "person", "user"];
    let names_people = column.split(['_', ' ']).any(|word| words.contains(&word));
    let is_impersonal = !names_people && IMPERSONAL.split_whitespace().any(|name| name == table);
    let mut personal = EXPORTED.iter().chain(NOT_EXPORTED);
    assert!(
        is_impersonal || personal.any(|(name, _)| *name == table),
        "if '{table}' holds anything that people write, add it to their export; then list it in exported_tables.rs"
    );
}
