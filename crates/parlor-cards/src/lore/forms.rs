//! Converts entries of other programs' lorebooks to the card format.

use crate::members::Members;
use serde_json::json;

/// SillyTavern's entry settings: the name in its own files, and the name in the `extensions` of an entry in its
/// cards.
pub(super) const SILLYTAVERN: [(&str, &str); 31] = [
    ("position", "position"),
    ("depth", "depth"),
    ("role", "role"),
    ("probability", "probability"),
    ("useProbability", "useProbability"),
    ("selectiveLogic", "selectiveLogic"),
    ("group", "group"),
    ("groupOverride", "group_override"),
    ("groupWeight", "group_weight"),
    ("useGroupScoring", "use_group_scoring"),
    ("scanDepth", "scan_depth"),
    ("matchWholeWords", "match_whole_words"),
    ("caseSensitive", "case_sensitive"),
    ("excludeRecursion", "exclude_recursion"),
    ("preventRecursion", "prevent_recursion"),
    ("delayUntilRecursion", "delay_until_recursion"),
    ("displayIndex", "display_index"),
    ("automationId", "automation_id"),
    ("vectorized", "vectorized"),
    ("sticky", "sticky"),
    ("cooldown", "cooldown"),
    ("delay", "delay"),
    ("ignoreBudget", "ignore_budget"),
    ("outletName", "outlet_name"),
    ("triggers", "triggers"),
    ("matchPersonaDescription", "match_persona_description"),
    ("matchCharacterDescription", "match_character_description"),
    ("matchCharacterPersonality", "match_character_personality"),
    ("matchCharacterDepthPrompt", "match_character_depth_prompt"),
    ("matchScenario", "match_scenario"),
    ("matchCreatorNotes", "match_creator_notes"),
];

/// The entries of a book in the card format, built one at a time.
pub(crate) fn entries(book: &Members) -> impl Iterator<Item = Members> {
    book.objects("entries").map(in_card_form)
}

/// Settings that identify an entry written by SillyTavern or a compatible program.
const MARKS: [&str; 11] = [
    "selectiveLogic",
    "useProbability",
    "probability",
    "position",
    "depth",
    "role",
    "display_index",
    "displayIndex",
    "exclude_recursion",
    "excludeRecursion",
    "match_whole_words",
];

/// True if the extensions contain any of those settings.
pub(super) fn is_of_sillytavern(extensions: &Members) -> bool {
    MARKS.iter().any(|mark| extensions.has(mark))
}

fn in_card_form(entry: Members) -> Members {
    if entry.has("key") && (entry.has("insertorder") || entry.has("alwaysActive")) {
        of_risu(entry)
    } else if entry.has("key") {
        of_sillytavern(entry)
    } else if entry.has("entry") {
        of_agnai(entry)
    } else if entry.has("text") && !entry.has("content") {
        of_novelai(entry)
    } else {
        entry
    }
}

/// Renames an entry's fields to the names that cards use; other fields are unchanged.
fn renamed(mut entry: Members, names: &[(&str, &str)]) -> Members {
    for (from, to) in names {
        entry.rename(from, to);
    }
    entry
}

/// An entry of SillyTavern's world info, which Chub writes as well.
fn of_sillytavern(entry: Members) -> Members {
    let mut extensions = entry.object("extensions").unwrap_or_default();
    let mut out = renamed(
        entry,
        &[
            ("uid", "id"),
            ("key", "keys"),
            ("keysecondary", "secondary_keys"),
            ("order", "insertion_order"),
        ],
    );

    out.put("enabled", &!out.flag("disable").unwrap_or(false));
    out.remove("disable");
    let is_before_character = out.number("position").unwrap_or(0.0) == 0.0;
    for (file_key, card_key) in SILLYTAVERN {
        extensions.put_from(card_key, &out, file_key);
        out.remove(file_key);
    }
    // Marks the entry as SillyTavern's, even if it has no settings.
    extensions.put_missing("selectiveLogic", &0);

    let filter = out.object("characterFilter");
    if filter.is_some_and(|filter| filter.names().next().is_some()) {
        extensions.put_from("character_filter", &out, "characterFilter");
    }
    out.remove("characterFilter");

    let position = if is_before_character {
        "before_char"
    } else {
        "after_char"
    };
    out.put("position", &position);
    out.put("extensions", &extensions);
    out
}

/// An entry of Risu's own lorebook. Its keys are one comma-separated string, split when keys are read.
fn of_risu(entry: Members) -> Members {
    let is_folder = entry.text("mode") == "folder";
    // The spelling is Risu's.
    let mut extensions = entry.object("extentions").unwrap_or_default();
    extensions.put_from("risu_activationPercent", &entry, "activationPercent");
    extensions.put_from("case_sensitive", &extensions.clone(), "risu_case_sensitive");
    let mut out = renamed(
        entry,
        &[
            ("key", "keys"),
            ("secondkey", "secondary_keys"),
            ("insertorder", "insertion_order"),
            ("alwaysActive", "constant"),
            ("useRegex", "use_regex"),
        ],
    );
    out.remove("extentions");
    out.remove("activationPercent");
    out.put_missing("enabled", &!is_folder);
    out.put("extensions", &extensions);
    out
}

/// An entry of Agnai's memory book.
fn of_agnai(entry: Members) -> Members {
    renamed(
        entry,
        &[
            ("keywords", "keys"),
            ("entry", "content"),
            ("weight", "insertion_order"),
            ("secondaryKeys", "secondary_keys"),
        ],
    )
}

/// An entry of NovelAI's lorebook; its patterns are written between slashes, like SillyTavern's.
fn of_novelai(entry: Members) -> Members {
    let context = entry.object("contextConfig").unwrap_or_default();
    let mut out = renamed(
        entry,
        &[
            ("text", "content"),
            ("displayName", "name"),
            ("forceActivation", "constant"),
        ],
    );
    out.put_from("insertion_order", &context, "budgetPriority");
    // The mark would also give it SillyTavern's defaults, so NovelAI's own are spelled out.
    let settings =
        json!({ "selectiveLogic": 0, "match_whole_words": false, "exclude_recursion": true });
    out.put("extensions", &settings);
    out
}
