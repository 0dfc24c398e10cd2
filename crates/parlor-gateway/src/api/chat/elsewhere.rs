//! The routes of the role `chat-ws` in a gateway that doesn't serve them itself.

use super::endpoint::ChatEndpoint;
use crate::auth::Person;
use crate::problem::Problem;
use crate::proxy::{HttpProxy, forward};
use crate::state::AppState;
use axum::Router;
use axum::handler::Handler;
use axum::routing::{MethodFilter, on};
use utoipa_axum::router::OpenApiRouter;

/// These operations, proxied to a `chat-ws`.
pub(crate) fn forwarded(routes: OpenApiRouter<ChatEndpoint>, to: HttpProxy) -> Router {
    each_operation(routes, forward).with_state(to)
}

/// These operations, refused because this process has no chat.
pub(crate) fn refused(routes: OpenApiRouter<ChatEndpoint>, app: AppState) -> Router {
    let refuse = |_: Person| async {
        let detail = "nobody talks with characters at this address: serve a world with chat or rooms ('parlor up \
                      companions') on a store that keeps lines, or tell the gateway where its chat-ws is (--chat-addr)";
        Problem::not_found("no_talks_here", detail)
    };
    each_operation(routes, refuse).with_state(app)
}

/// Routes each method separately, because the gateway serves other methods on the same paths.
fn each_operation<T: 'static, S: Clone + Send + Sync + 'static>(
    routes: OpenApiRouter<ChatEndpoint>,
    handler: impl Handler<T, S>,
) -> Router<S> {
    let mut all = Router::new();
    for (path, item) in routes.into_openapi().paths.paths {
        let methods = [
            (item.get, MethodFilter::GET),
            (item.post, MethodFilter::POST),
            (item.patch, MethodFilter::PATCH),
            (item.delete, MethodFilter::DELETE),
        ];
        for (_, method) in methods.iter().filter(|(operation, _)| operation.is_some()) {
            all = all.route(&path, on(*method, handler.clone()));
        }
    }
    all
}
