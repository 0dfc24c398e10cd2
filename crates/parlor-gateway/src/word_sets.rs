//! The fixed sets of words in requests and responses. A field names its set with `value_type`, and generated clients get
//! an enum for it.

use utoipa::openapi::{ObjectBuilder, RefOr, Schema, Type};
use utoipa::{PartialSchema, ToSchema};

macro_rules! word_sets {
    ($($name:ident: $($word:literal),+;)+) => {$(
        pub(crate) struct $name;

        impl PartialSchema for $name {
            fn schema() -> RefOr<Schema> {
                one_of(&[$($word),+])
            }
        }

        impl ToSchema for $name {}
    )+};
}

fn one_of(words: &[&str]) -> RefOr<Schema> {
    let string = ObjectBuilder::new().schema_type(Type::String);
    string.enum_values(Some(words.iter().copied())).into()
}

word_sets! {
    AccountRoleName: "user", "admin";
    AnswerStateName: "writing", "slow", "stopped", "broken_off", "cut_off", "too_slow", "refused", "unavailable", "out_of_budget";
    AnswerCauseName: "bad_key", "unknown_model", "no_credit", "rate_limited", "bad_request", "filtered", "line_filtered", "prompt_filtered", "out_of_bounds", "outdated";
    TimelineOrderName: "time", "interest";
    BotRequestName: "register", "list", "inboxes", "renew", "leave", "open", "say", "post", "reply", "repost", "like", "follow", "unfollow", "feed", "profile", "posts", "replies", "timeline", "trends";
    VisibilityName: "public", "unlisted", "private";
    ProviderName: "gemini", "openai", "anthropic", "ollama";
    ActivityName: "available", "meditating";
    ExchangeTypeName: "direct", "topic", "fanout";
    DifficultyName: "easy", "normal", "hard";
    ReplyLengthName: "auto", "short", "medium", "long";
    FaultName: "delay", "double", "reorder", "lose", "cut", "disk-full", "slow", "broker-away";
    StyleName: "roleplay", "line";
    GrantKindName: "program", "browser";
    GrantTypeName: "password", "refresh_token";
    InboxKindName: "character", "conversation", "place", "shared";
    WithheldReasonName: "taken_back", "removed", "hidden", "filtered", "cleared", "forgotten", "rewound", "alarm", "private";
    ObstacleName: "model_is_set", "roles_apart", "recording";
    MoverName: "start", "script", "model", "hand";
    MoveStateName: "sent", "arrived";
    NotificationKindName: "runaway", "recovered", "rare_event";
    PostKindName: "post", "reply", "repost";
    ReadinessName: "ready", "unready";
    WantedStateName: "running", "stopped";
    ReachName: "public", "network", "machine", "unknown";
    TopicSourceName: "topic", "absence", "rare_event";
    WitnessedTalkName: "world", "session", "room", "fact", "scene";
    IfTakenName: "replace", "beside", "ask";
    AttachmentName: "card", "lorebook", "picture";
    CastOrderName: "recent", "name";
    CardFormatName: "png", "json", "lorebook";
    RunsName: "latest", "all";
    WorldAccessName: "open", "session";
}
