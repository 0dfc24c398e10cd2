//! The parts of the OpenAPI document that don't come from individual handlers.

pub(crate) mod errors;
#[cfg(test)]
use crate::auth::COOKIE;
use crate::json;
use crate::problem::{PROBLEM_JSON, Problem};
use axum::http::Method;
use utoipa::OpenApi as _;
use utoipa::openapi::path::{HttpMethod, Operation, OperationBuilder, PathItem};
use utoipa::openapi::security::{ApiKey, ApiKeyValue, HttpAuthScheme, HttpBuilder, SecurityScheme};
use utoipa::openapi::{
    Content, KnownFormat, ObjectBuilder, OpenApi, Ref, RefOr, Required, Response, ResponseBuilder,
    Schema, SchemaFormat, Type,
};
use utoipa_axum::router::UtoipaMethodRouter;

/// A body is required unless its description begins with these words. An empty one reads as `{}`.
const OPTIONAL_BODY: &str = "May be empty.";

/// The title, the tags, and schemas that no operation refers to.
#[cfg(test)]
#[derive(utoipa::OpenApi)]
#[openapi(
    info(
        title = "Parlor",
        description = "Worlds of AI characters. Every error is a problem (RFC 9457) with a stable \
            `code`: 400 if the request is malformed, 422 if it is well formed but can't be \
            carried out. Lists are `{\"items\": [..], \"nextCursor\": ..}`, times RFC 3339 in UTC."
    ),
    components(schemas(
        Problem,
        json::WorldPaused,
        json::WorldChanged,
        json::Message,
        json::Conversation
    )),
    tags(
        (name = "worlds", description = "Worlds and their cast"),
        (name = "conversations", description = "Start, list, look at and close conversations"),
        (name = "messages", description = "What was said"),
        (name = "people", description = "Accounts, and signing in"),
        (name = "chat", description = "People talk with characters, here or over the WebSocket \
            `/ws/{character_id}`"),
        (name = "rooms", description = "Talks of any size, chats included, here or over the WebSocket \
            `/ws/rooms/{id}`"),
        (name = "events", description = "What happens, live"),
        (name = "chatroom", description = "What your companions say among themselves, and how they are"),
        (name = "bots", description = "Programs that join a world, and its directory of them"),
        (name = "feeds", description = "What bots post for anybody to read"),
        (name = "journeys", description = "Who is where, and how they got there"),
        (name = "operation", description = "For those who run the server"),
    )
)]
struct BaseDocument;

/// The document before the routes are added.
#[cfg(test)]
pub(crate) fn base_document() -> OpenApi {
    let mut document = BaseDocument::openapi();
    document.info.license = None;
    document.info.contact = None;
    let components = document.components.get_or_insert_default();
    let bearer = HttpBuilder::new()
        .scheme(HttpAuthScheme::Bearer)
        .bearer_format("JWT");
    components.add_security_scheme("bearer", SecurityScheme::Http(bearer.build()));
    let cookie = ApiKey::Cookie(ApiKeyValue::new(COOKIE));
    components.add_security_scheme("cookie", SecurityScheme::ApiKey(cookie));
    document
}

/// Serves the `GET` or `POST` handler of `route` at a second path too, as an operation with its own id.
pub(crate) fn also_at<S>(
    path: &str,
    operation_id: &str,
    mut route: UtoipaMethodRouter<S>,
) -> UtoipaMethodRouter<S> {
    let (_schemas, described_paths, _router) = &mut route;
    let paths = &mut described_paths.paths;
    let (first_path, item) = paths.iter().next().expect("a route has a path");
    let mut item = item.clone();
    for operation in item.get.iter_mut().chain(&mut item.post) {
        operation.operation_id = Some(operation_id.to_owned());
        operation.description = Some(format!("The same as `{first_path}`."));
    }
    paths.insert(path.to_owned(), item);
    route
}

/// The description of a world's alias.
pub(crate) fn alias_item(alias: &str) -> PathItem {
    let mut operation = alias_operation(alias);
    complete_operation(&mut operation, &Method::GET, alias);
    PathItem::new(HttpMethod::Get, operation)
}

/// Adds the errors common to all requests to every operation.
pub(crate) fn complete(document: &mut OpenApi) {
    for (path, item) in &mut document.paths.paths {
        let operations = [
            (Method::GET, &mut item.get),
            (Method::POST, &mut item.post),
            (Method::PUT, &mut item.put),
            (Method::PATCH, &mut item.patch),
            (Method::DELETE, &mut item.delete),
        ];
        for (method, operation) in operations {
            if let Some(operation) = operation {
                complete_operation(operation, &method, path);
            }
        }
    }
    document
        .components
        .iter_mut()
        .flat_map(|components| components.schemas.values_mut())
        .for_each(drop_defaults);
}

fn complete_operation(operation: &mut Operation, method: &Method, path: &str) {
    errors::add_shared(operation, method, path);
    add_problem_bodies(operation);
    describe_responses(operation);
    add_common_errors(operation);
    if let Some(RefOr::T(body)) = &mut operation.request_body {
        let description = body.description.as_deref().unwrap_or_default();
        body.required = Some(if description.starts_with(OPTIONAL_BODY) {
            Required::False
        } else {
            Required::True
        });
        body.content.iter_mut().for_each(mark_file);
    }
}

/// OpenAPI requires a description for every response.
fn describe_responses(operation: &mut Operation) {
    for response in operation.responses.responses.values_mut() {
        if let RefOr::T(response) = response {
            if response.description.is_empty() {
                "Success.".clone_into(&mut response.description);
            }
            response.content.iter_mut().for_each(mark_file);
        }
    }
}

/// Marks a file's content as binary, instead of an array of numbers.
fn mark_file((media, content): (&String, &mut RefOr<Content>)) {
    let is_file = media.starts_with("image/")
        || ["application/octet-stream", "application/zip"].contains(&media.as_str());
    if is_file && let RefOr::T(content) = content {
        let binary = SchemaFormat::KnownFormat(KnownFormat::Binary);
        content.schema = Some(
            ObjectBuilder::new()
                .schema_type(Type::String)
                .format(Some(binary))
                .into(),
        );
    }
}

/// Removes the default values from a schema, because client generators treat a field with a default as always present,
/// even in a request.
fn drop_defaults(schema: &mut RefOr<Schema>) {
    match schema {
        RefOr::T(Schema::Object(object)) => {
            object.default = None;
            object.properties.values_mut().for_each(drop_defaults);
        }
        RefOr::T(Schema::Array(array)) => array.default = None,
        RefOr::T(Schema::OneOf(one_of)) => {
            one_of.default = None;
            one_of.items.iter_mut().for_each(drop_defaults);
        }
        RefOr::Ref(reference) => reference.default = None,
        RefOr::T(_) => {}
    }
}

fn alias_operation(alias: &str) -> Operation {
    let accepted = response("Started.", "application/json", "Started");
    OperationBuilder::new()
        .tag("conversations")
        .operation_id(Some(format!("trigger{}", alias.replace('/', "-"))))
        .summary(Some("Start a conversation between two random characters"))
        .response("202", accepted)
        .response("401", problem("`sign_in_required`"))
        .response("403", problem("`cross_site`"))
        .build()
}

/// Gives error responses the problem schema unless they name another body, so handlers list only the codes.
fn add_problem_bodies(operation: &mut Operation) {
    for (status, response) in &mut operation.responses.responses {
        if let RefOr::T(response) = response
            && status.starts_with(['4', '5'])
            && response.content.is_empty()
        {
            response.content = problem("").content;
        }
    }
}

fn add_common_errors(operation: &mut Operation) {
    let responses = &mut operation.responses.responses;
    for (status, description) in [
        (
            "421",
            "`unknown_host`: the server is not known under the name in the `Host` header",
        ),
        ("500", "`internal`"),
        (
            "503",
            "`unavailable`: a service behind the server is down; `retry-after` says when to try again",
        ),
    ] {
        let entry = responses.entry(status.to_owned());
        entry.or_insert_with(|| problem(description).into());
    }
}

fn problem(description: &str) -> Response {
    response(description, PROBLEM_JSON, "Problem")
}

/// A response whose body has the schema with this name.
fn response(description: &str, media: &str, schema: &str) -> Response {
    let content = Content::new(Some(Ref::from_schema_name(schema)));
    let response = ResponseBuilder::new().description(description);
    response.content(media, content).build()
}
