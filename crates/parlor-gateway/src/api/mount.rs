//! Mounts a handler at the method and path that its `#[operation]` declares.
//!
//! Every handler is boxed first. axum wraps a handler in several generic services, and compiling those for each handler
//! instead of once took almost a third of this crate's build.

use axum::extract::Request;
use axum::handler::Handler;
use axum::response::Response;
use axum::routing::{MethodFilter, MethodRouter};
use futures::future::BoxFuture;
use std::sync::Arc;
use utoipa::openapi::path::{HttpMethod, Operation, Paths};
use utoipa_axum::PathItemExt;
use utoipa_axum::router::UtoipaMethodRouter;

/// The route of these handlers, which share a path. It is `utoipa_axum::routes!` with boxed handlers.
macro_rules! routes {
    ($($handler:path),+ $(,)?) => {{
        let mut schemas = Vec::new();
        let mut route = Default::default();
        $(
            let declared = utoipa_axum::routes!(@resolve_types $handler : schemas);
            route = $crate::api::mount::add(route, declared, $crate::api::mount::boxed($handler));
        )+
        let (_, paths, router) = route;
        (schemas, paths, router)
    }};
}
pub(super) use routes;

/// A handler of any type.
#[derive(Clone)]
pub(super) struct BoxedHandler<S>(Arc<HandlerFunction<S>>);

type HandlerFunction<S> = dyn Fn(Request, S) -> BoxFuture<'static, Response> + Send + Sync;

impl<S: Clone + 'static> Handler<Self, S> for BoxedHandler<S> {
    type Future = BoxFuture<'static, Response>;

    fn call(self, request: Request, state: S) -> Self::Future {
        (self.0)(request, state)
    }
}

pub(super) fn boxed<T, S>(handler: impl Handler<T, S>) -> BoxedHandler<S> {
    BoxedHandler(Arc::new(move |request, state| {
        Box::pin(handler.clone().call(request, state))
    }))
}

/// Adds a handler to a route, with its path, its description and its methods.
pub(super) fn add<S: Clone + Send + Sync + 'static>(
    (schemas, mut paths, mut router): UtoipaMethodRouter<S>,
    (path, operation, methods): (String, Operation, Vec<HttpMethod>),
    handler: BoxedHandler<S>,
) -> UtoipaMethodRouter<S> {
    for method in &methods {
        router = router.on(method.to_method_filter(), handler.clone());
    }
    paths.add_path_operation(path, methods, operation);
    (schemas, paths, router)
}

/// The route of one operation, served by a handler that other routes share.
pub(super) fn served_by<T, S: Clone + Send + Sync + 'static>(
    handler: impl Handler<T, S>,
    (schemas, paths, _): UtoipaMethodRouter<S>,
) -> UtoipaMethodRouter<S> {
    let router = MethodRouter::new().on(method_of(&paths), boxed(handler));
    (schemas, paths, router)
}

fn method_of(paths: &Paths) -> MethodFilter {
    let item = paths.paths.values().next().expect("a route has a path");
    let operations = [
        (MethodFilter::GET, &item.get),
        (MethodFilter::POST, &item.post),
        (MethodFilter::PUT, &item.put),
        (MethodFilter::PATCH, &item.patch),
        (MethodFilter::DELETE, &item.delete),
    ];
    let (method, _) = operations
        .into_iter()
        .find(|(_, operation)| operation.is_some())
        .expect("a route has an operation");
    method
}
