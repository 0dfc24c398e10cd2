//! Lists every route of the OpenAPI document, by feature. The method and path are declared above
//! each handler, and the handlers in one `routes!` share a path. Chats and rooms share handlers,
//! which `served_by` mounts under the documentation of each path. There is one table for each role
//! that can serve routes on its own.

use super::accounts::me::{self, sign_ins};
use super::accounts::{backend, guests, sign_in};
use super::bots::{directory, programs};
use super::chat::operations as of_chat;
use super::chat::recalled::recalled;
use super::chat::{self, check_ins, entries, memories, personas, sessions};
use super::companions::{self, team};
use super::mount::{routes, served_by};
use super::operations::health::{self, Vitals};
use super::operations::{
    dead_letters, faults, inboxes, inspect, model, model_limits, model_recall, own_life, roles,
    stats, storage, usage,
};
use super::rooms::operations as of_room;
use super::rooms::{self, members};
use super::talk::download::download;
use super::talk::handlers as talk;
use super::talk::lines::lines;
use super::talk::prompt::{correct_summary, prompt_behind};
use super::talk::state::{RouteFamily, TalkHandlerState};
use super::world_files::drafting;
use super::{
    address, bonds, bundled_worlds, catalogue, characters, compat, conversations, crisis_help,
    events, facts, feeds, knows, lists, look, messages, pictures, playthroughs, profile, quarrels,
    search, topics, travel, world_files, worlds,
};
use crate::api::chat::endpoint::ChatEndpoint;
use crate::auth::AuthService;
use crate::limits::RequestLimits;
use crate::openapi::also_at;
use crate::state::AppState;
use axum::Extension;
use axum::extract::FromRef;
use parlor_accounts::Auth;
use utoipa::openapi::OpenApi;
use utoipa_axum::router::OpenApiRouter;

/// The routes that only a gateway serves.
pub(crate) fn gateway() -> OpenApiRouter<AppState> {
    OpenApiRouter::new()
        // Worlds and their characters
        .routes(routes!(worlds::worlds))
        .routes(routes!(worlds::world, worlds::change))
        .routes(routes!(worlds::characters))
        .routes(routes!(worlds::pause))
        .routes(routes!(worlds::resume))
        .routes(routes!(bundled_worlds::bundled_worlds))
        .routes(routes!(bundled_worlds::open_world, bundled_worlds::close_world))
        .routes(routes!(look::look))
        .routes(routes!(crisis_help::crisis_help))
        .routes(routes!(characters::character))
        .routes(routes!(characters::character_moods))
        .routes(routes!(quarrels::world_quarrels))
        .routes(routes!(profile::character_profile))
        .routes(routes!(catalogue::import))
        .routes(routes!(catalogue::remove))
        .routes(routes!(pictures::picture))
        .routes(routes!(pictures::thumbnail))
        .routes(routes!(chat::characters::pictures::gallery_thumbnail))
        .routes(routes!(bonds::world_bonds))
        .routes(routes!(knows::who_knows))
        // Facts
        .routes(routes!(facts::posted_facts, facts::post_fact))
        .routes(routes!(facts::withdraw_fact))
        .routes(routes!(facts::case::read_case))
        .routes(routes!(facts::case::accuse))
        // Playthroughs
        .routes(routes!(facts::players::player_facts, facts::players::give_fact))
        .routes(routes!(facts::players::switch_player_fact, facts::players::withdraw_player_fact))
        .routes(routes!(facts::players::set_player_standing))
        .routes(routes!(facts::players::set_player_date))
        .routes(routes!(playthroughs::values::player_values, playthroughs::values::set_player_values))
        .routes(routes!(playthroughs::read_playthrough, playthroughs::start_over))
        .routes(routes!(playthroughs::save_playthrough, playthroughs::delete_save))
        .routes(routes!(playthroughs::load_save))
        .routes(routes!(playthroughs::backend::saves_of_player))
        .routes(routes!(playthroughs::backend::save_for_player, playthroughs::backend::delete_save_of_player))
        .routes(routes!(playthroughs::backend::load_for_player))
        // Conversations and messages
        .routes(routes!(conversations::start))
        .routes(routes!(conversations::conversation))
        .routes(routes!(conversations::close))
        .routes(routes!(lists::conversations))
        .routes(routes!(lists::all_conversations))
        .routes(routes!(messages::world_messages))
        .routes(routes!(messages::conversation_messages))
        .routes(routes!(compat::sync))
        .routes(routes!(search::search))
        .routes(routes!(events::events))
        // A person's account
        .routes(routes!(me::me, me::change, me::delete))
        .routes(routes!(me::export_account))
        .routes(routes!(sign_ins::sign_ins, sign_ins::end_others))
        .routes(routes!(sign_ins::end_one))
        // Chat
        // Only a gateway can tell that a caller is on its own machine, and therefore has no quota.
        .routes(routes!(chat::characters::cards::add_card))
        .routes(routes!(chat::characters::search::search_characters))
        .routes(routes!(chat::characters::moderation::unlist_character))
        .routes(routes!(sessions::my_sessions))
        .routes(routes!(chat::closed_worlds::closed_worlds))
        .routes(routes!(topics::topics))
        .routes(routes!(sessions::files::import_session))
        .routes(routes!(sessions::files::estimate_import))
        .routes(routes!(sessions::admin::sessions_of))
        .routes(routes!(sessions::admin::messages_of))
        .routes(routes!(chat::search::search_own_talks))
        .routes(routes!(memories::read_memory, memories::correct_memory, memories::delete_memory))
        .routes(routes!(entries::search_entries, entries::add_entry))
        .routes(routes!(entries::change_entry, entries::delete_entry))
        .routes(routes!(check_ins::my_check_ins))
        .routes(routes!(check_ins::allow_check_ins, check_ins::end_check_ins))
        .routes(routes!(personas::my_personas, personas::add_persona))
        .routes(routes!(personas::change_persona, personas::delete_persona))
        .routes(routes!(personas::persona_picture, personas::change_persona_picture, personas::delete_persona_picture))
        // Rooms
        .routes(routes!(address::shared_address))
        .routes(routes!(rooms::list_rooms, rooms::make_room))
        .routes(routes!(rooms::addressees::line_addressees))
        .routes(routes!(members::preview_room_invitation))
        .routes(routes!(members::accept_room_invitation))
        .routes(routes!(members::revoke_room_invitation))
        .routes(routes!(members::set_member_present, members::remove_member))
        .merge(gateway_sessions())
        .merge(gateway_rooms())
        // Companions
        .routes(routes!(companions::chatroom_conversations))
        .routes(routes!(companions::chatroom_conversation))
        .routes(routes!(companions::mark_read))
        .routes(routes!(companions::mark_all_read))
        .routes(routes!(companions::unread))
        .routes(routes!(companions::runaways))
        .routes(routes!(companions::recover))
        .routes(routes!(companions::moods))
        .routes(routes!(companions::meditate))
        .routes(routes!(companions::notifications))
        .routes(routes!(companions::generate))
        .routes(routes!(team::candidates, team::choose_first))
        .routes(routes!(team::choose_team))
        .routes(routes!(companions::sample::sample_conversation))
        // Travel
        .routes(routes!(travel::states))
        .routes(routes!(travel::places))
        .routes(routes!(travel::journey))
        .routes(routes!(travel::latest_moves, travel::send))
        .routes(routes!(travel::begin))
        .routes(routes!(travel::reset))
        // Bots and feeds
        .routes(routes!(directory::directory))
        .routes(routes!(programs::ask))
        .routes(routes!(programs::connect))
        .routes(routes!(feeds::feed))
        .routes(routes!(feeds::profile))
        .routes(routes!(feeds::latest))
        .routes(routes!(feeds::replies))
        .routes(routes!(feeds::timeline))
        .routes(routes!(feeds::trending))
        // Operations
        .routes(routes!(stats::stats))
        .routes(routes!(storage::storage))
        .routes(routes!(usage::model_usage))
        .routes(routes!(usage::my_usage))
        .routes(routes!(usage::usage_of_people))
        .routes(routes!(model::discover_models))
        .routes(routes!(model::list_provider_models))
        .routes(routes!(model_limits::model_limits, model_limits::change_model_limits))
        .routes(routes!(model_limits::change_some_model_limits))
        .routes(routes!(model_recall::meaning_recall, model_recall::switch_meaning_recall))
        .routes(routes!(model_limits::estimate_answer))
        .routes(routes!(own_life::switch_own_life))
        .routes(routes!(inspect::message))
        .routes(routes!(inboxes::inboxes))
        .routes(routes!(roles::roles))
        .routes(routes!(roles::stop))
        .routes(routes!(roles::start))
        .routes(routes!(dead_letters::dead_letters))
        .routes(routes!(dead_letters::replay))
        .routes(routes!(dead_letters::drop_some))
        .routes(routes!(faults::list_faults, faults::end_faults))
        .routes(routes!(faults::begin_fault, faults::end_fault))
}

/// The gateway's routes of one talk under `/me/sessions`.
fn gateway_sessions() -> OpenApiRouter<AppState> {
    OpenApiRouter::new()
        .routes(served_by(lines, routes!(of_chat::session_messages)))
        .routes(served_by(talk::change, routes!(of_chat::rename_session)))
        .routes(served_by(talk::delete, routes!(of_chat::delete_session)))
        .routes(served_by(download, routes!(of_chat::export_session)))
        .routes(served_by(recalled, routes!(of_chat::recalled_in_session)))
        .routes(served_by(
            prompt_behind,
            routes!(of_chat::prompt_in_session),
        ))
        .routes(served_by(
            correct_summary,
            routes!(of_chat::correct_summary_in_session),
        ))
        .routes(served_by(talk::invite, routes!(of_chat::invite_to_session)))
        .routes(served_by(talk::bring, routes!(of_chat::bring_to_session)))
        .route_layer(Extension(RouteFamily::Sessions))
}

/// The gateway's routes of one talk under `/me/rooms`.
fn gateway_rooms() -> OpenApiRouter<AppState> {
    OpenApiRouter::new()
        .routes(served_by(recalled, routes!(of_room::recalled_in_room)))
        .routes(served_by(prompt_behind, routes!(of_room::prompt_in_room)))
        .routes(served_by(
            correct_summary,
            routes!(of_room::correct_summary_in_room),
        ))
        .routes(routes!(rooms::read_room))
        .routes(served_by(talk::change, routes!(of_room::change_room)))
        .routes(served_by(talk::delete, routes!(of_room::delete_room)))
        .routes(served_by(lines, routes!(of_room::room_lines)))
        .routes(routes!(rooms::room_gossip))
        .routes(served_by(download, routes!(of_room::export_room)))
        .routes(served_by(
            talk::invite,
            routes!(of_room::renew_room_invitation),
        ))
        .routes(served_by(talk::bring, routes!(of_room::bring_character)))
        .route_layer(Extension(RouteFamily::Rooms))
}

/// The gateway's routes that may wait for a slow model.
pub(crate) fn model_trials() -> OpenApiRouter<AppState> {
    OpenApiRouter::new()
        .routes(routes!(
            model::model_state,
            model::connect_model,
            model::disconnect_model
        ))
        .routes(routes!(model::test_model))
}

/// The editor for worlds. Its uploads and trials may take longer than other requests.
pub(crate) fn world_editor() -> OpenApiRouter<AppState> {
    OpenApiRouter::new()
        .routes(routes!(
            world_files::list_world_files,
            world_files::create_world
        ))
        .routes(routes!(world_files::upload_world))
        .routes(routes!(world_files::world_schema))
        .routes(routes!(
            world_files::read_world_file,
            world_files::save_world_file,
            world_files::remove_world
        ))
        .routes(routes!(world_files::earlier_world_file))
        .routes(routes!(world_files::check_world_draft))
        .routes(routes!(world_files::try_world_draft))
        .routes(routes!(world_files::attach_to_world))
        .routes(routes!(
            world_files::cards::read_world_card,
            world_files::cards::edit_world_card
        ))
        .routes(routes!(world_files::download_world))
        .routes(routes!(drafting::estimate_draft))
        .routes(routes!(drafting::list_drafts, drafting::begin_draft))
        .routes(routes!(drafting::read_draft, drafting::discard_draft))
        .routes(routes!(drafting::run_draft))
        .routes(routes!(drafting::stop_draft))
        .routes(routes!(drafting::lock_part, drafting::unlock_part))
}

/// The characters that people chat with: the role `characters`.
pub(crate) fn chat_characters() -> OpenApiRouter<AppState> {
    use super::chat::characters;

    OpenApiRouter::new()
        .routes(also_at(
            "/api/characters",
            "list_gallery",
            routes!(characters::gallery),
        ))
        .routes(routes!(characters::gallery_character))
        .routes(routes!(characters::editing::create_character))
        .routes(routes!(characters::cards::read_card))
        .routes(routes!(characters::cards::read_lorebook))
        .routes(routes!(characters::cards::card_text))
        .routes(routes!(characters::versions::editable_character))
        .routes(routes!(characters::cards::download_card))
        .routes(routes!(
            characters::gallery_details,
            characters::editing::change_character,
            characters::editing::delete_character
        ))
        .routes(routes!(
            characters::pictures::gallery_picture,
            characters::editing::change_picture
        ))
}

/// Talking with a character over HTTP: the role `chat-ws`.
pub(crate) fn chat_talk() -> OpenApiRouter<ChatEndpoint> {
    OpenApiRouter::new()
        .routes(routes!(sessions::begin_session))
        .routes(served_by(talk::say, routes!(of_chat::say)))
        .routes(served_by(talk::stop, routes!(of_chat::stop_answer)))
        .routes(served_by(
            talk::dismiss_alarm,
            routes!(of_chat::dismiss_session_alarm),
        ))
        .routes(served_by(talk::events, routes!(of_chat::session_events)))
        .routes(served_by(talk::change_line, routes!(of_chat::change_line)))
        .routes(served_by(talk::delete_line, routes!(of_chat::delete_line)))
        .routes(served_by(
            talk::regenerate,
            routes!(of_chat::regenerate_line),
        ))
        .routes(served_by(
            talk::continue_line,
            routes!(of_chat::continue_line),
        ))
        .routes(served_by(talk::branch, routes!(of_chat::branch_session)))
        .route_layer(Extension(RouteFamily::Sessions))
}

/// The same for the routes of rooms. A gateway serves them for rooms, and the role `chat-ws` for chats.
pub(crate) fn room_talk<S: Clone + Send + Sync + 'static>() -> OpenApiRouter<S>
where
    TalkHandlerState: FromRef<S>,
    Auth: FromRef<S>,
    RequestLimits: FromRef<S>,
{
    OpenApiRouter::new()
        .routes(served_by(talk::say, routes!(of_room::say_in_room)))
        .routes(served_by(talk::events, routes!(of_room::room_events)))
        .routes(served_by(
            talk::change_line,
            routes!(of_room::change_room_line),
        ))
        .routes(served_by(
            talk::delete_line,
            routes!(of_room::delete_room_line),
        ))
        .routes(served_by(
            talk::regenerate,
            routes!(of_room::regenerate_room_line),
        ))
        .routes(served_by(
            talk::continue_line,
            routes!(of_room::continue_room_line),
        ))
        .routes(served_by(talk::branch, routes!(of_room::branch_room)))
        .routes(served_by(talk::stop, routes!(of_room::stop_room)))
        .routes(served_by(
            talk::dismiss_alarm,
            routes!(of_room::dismiss_room_alarm),
        ))
        .route_layer(Extension(RouteFamily::Rooms))
}

/// What the role `chat-ws` serves at its own address. A gateway doesn't forward imports to it, because a group chat
/// becomes a room, and only gateways have rooms.
pub(crate) fn chat_role() -> OpenApiRouter<ChatEndpoint> {
    chat_talk()
        .merge(room_talk())
        .routes(routes!(sessions::files::import_session))
        .routes(routes!(sessions::files::estimate_import))
}

/// Signing up, in and out: the role `auth`.
pub(crate) fn auth() -> OpenApiRouter<AuthService> {
    OpenApiRouter::new()
        .routes(routes!(sign_in::register))
        .routes(also_at("/token", "token", routes!(sign_in::login)))
        .routes(routes!(sign_in::validate))
        .routes(routes!(sign_in::refresh))
        .routes(routes!(sign_in::logout))
        .routes(routes!(sign_in::session, sign_in::sign_in))
        .routes(routes!(sign_in::change_password))
        .routes(routes!(sign_in::check_password))
        .routes(routes!(sign_in::keys))
        .routes(routes!(backend::create_tokens))
}

/// Also the role `auth`. A gateway offers it only if a world allows guests.
pub(crate) fn auth_guests() -> OpenApiRouter<AuthService> {
    OpenApiRouter::new().routes(routes!(guests::come_as_guest))
}

/// The routes that every role serves.
pub(crate) fn vitals() -> OpenApiRouter<Vitals> {
    OpenApiRouter::new()
        .routes(routes!(health::health))
        .routes(routes!(health::ready))
        .routes(routes!(health::metrics))
}

/// The routes of all tables. Outside unit tests, they have only their methods and paths.
pub(crate) fn described() -> OpenApi {
    let mut document = gateway().into_openapi();
    document.merge(model_trials().into_openapi());
    document.merge(world_editor().into_openapi());
    document.merge(chat_characters().into_openapi());
    document.merge(chat_talk().into_openapi());
    document.merge(room_talk::<AppState>().into_openapi());
    document.merge(auth().into_openapi());
    document.merge(auth_guests().into_openapi());
    document.merge(vitals().into_openapi());
    document
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_characters_role_serves_only_paths_that_a_gateway_forwards() {
        let document = chat_characters().into_openapi();
        let paths: Vec<_> = document.paths.paths.keys().map(String::as_str).collect();
        let forwarded = [
            "/api/characters",
            "/api/characters/id/{id}",
            "/api/characters/id/{id}/card",
            "/api/characters/id/{id}/editable",
            "/api/characters/id/{id}/picture",
            "/api/characters/id/{id}/text",
            "/api/characters/read-card",
            "/api/characters/read-lorebook",
            "/characters",
            "/characters/id/{id}",
        ];
        assert_eq!(paths, forwarded);
    }
}
