//! The inboxes of the bus. Depth and consumers come from the bus; unacknowledged counts and rates come from the
//! roles, so the broker's management interface isn't needed.

use crate::access::Viewer;
use crate::api::operations::json::Inbox;
use crate::api::{page_limit, parse_cursor};
use crate::described::IntoParams;
use crate::extract::Query;
use crate::inboxes::InboxAddress;
use crate::json::List;
use crate::openapi::errors::WorldErrors;
use crate::problem::Problem;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use parlor_macros::operation;
use parlor_model::{ConversationKind, ConversationStatus, Slug};
use parlor_ports::page::{Cursor, Page};
use parlor_ports::presence::InboxTraffic;
use parlor_ports::store::ConversationFilter;
use parlor_world::InboxKind;
use serde::Deserialize;
use std::collections::{BTreeSet, HashMap};

/// Maximum number of conversations whose inboxes are listed, newest first.
const CONVERSATIONS_MAX: u32 = 1_000;

/// The inboxes of active conversations, in worlds with one inbox per conversation.
async fn conversation_inboxes(
    app: &AppState,
    visible_worlds: &[Slug],
) -> Result<Vec<InboxAddress>, Problem> {
    let mut inboxes = Vec::new();
    for world in app.worlds.all().iter() {
        if !visible_worlds.contains(&world.name) || world.routing.inbox != InboxKind::Conversation {
            continue;
        }
        let filter = ConversationFilter {
            world: Some(world.name.clone()),
            status: Some(ConversationStatus::Active),
            ..ConversationFilter::default()
        };

        let active = app
            .store
            .conversations(&filter, None, CONVERSATIONS_MAX)
            .await?
            .items;
        let names = active
            .iter()
            .filter(|conversation| conversation.kind != ConversationKind::Feed)
            .map(|conversation| world.inbox_between(&conversation.participants));
        // Sort the names, so that the order is the same for every page.
        let names: BTreeSet<_> = names.collect();
        inboxes.extend(names.into_iter().map(|name| InboxAddress {
            name,
            world: world.name.clone(),
            character: None,
            kind: InboxKind::Conversation,
        }));
    }
    Ok(inboxes)
}

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct InboxesQuery {
    /// Only this world (its slug).
    world: Option<String>,
    /// Only inboxes whose names contain this.
    name: Option<String>,
    /// The `nextCursor` of the previous page.
    cursor: Option<String>,
    /// Maximum number of items.
    #[param(minimum = 1, maximum = 200, default = 50)]
    limit: Option<u32>,
}

/// Inboxes of the bus
///
/// Those of the worlds that the caller may enter, in the order of the world files.
#[operation(get, path = "/api/bus/inboxes", tag = "operation",
    params(InboxesQuery),
    responses((status = 200, body = List<Inbox>, description = "One page of the list."), WorldErrors))]
pub(crate) async fn inboxes(
    viewer: Viewer,
    State(app): State<AppState>,
    Query(query): Query<InboxesQuery>,
) -> Result<Json<List<Inbox>>, Problem> {
    let visible_worlds = app.enter_or_all(&viewer, query.world.as_deref())?;
    let cursor = query.cursor.as_deref().map(parse_cursor).transpose()?;
    let limit = page_limit(query.limit)?;

    let mut addresses = app.inboxes();
    let temporary = conversation_inboxes(&app, &visible_worlds).await?;
    if !temporary.is_empty() {
        addresses = addresses.iter().cloned().chain(temporary).collect();
    }
    let name_part = query.name.as_deref().unwrap_or_default();
    let page = page_of(
        &addresses,
        |inbox| inbox.name.contains(name_part) && inbox.is_visible_to(&viewer, &visible_worlds),
        cursor,
        limit,
    );

    // Only the inboxes on this page are looked up on the bus.
    let names: Vec<_> = page.items.iter().map(|inbox| inbox.name.clone()).collect();
    let statuses = app.bus.inboxes(&names).await?;
    let traffic_by_name = traffic_by_inbox(&app).await?;

    let items = page.items.iter().zip(statuses);
    let idle = InboxTraffic::default();
    let items = items.map(|(inbox, status)| {
        let traffic = traffic_by_name.get(&inbox.name).unwrap_or(&idle);
        Inbox {
            name: inbox.name.clone(),
            world: inbox.world.to_string(),
            character: inbox.character.as_ref().map(|who| who.slug.to_string()),
            kind: inbox.kind,
            ready: status.ready,
            unacked: traffic.unacked,
            consumers: status.consumers,
            published_per_second: traffic.published,
            delivered_per_second: traffic.delivered,
        }
    });

    Ok(Json(List {
        items: items.collect(),
        next_cursor: page.next.map(|cursor| cursor.to_string()),
    }))
}

/// A page of the matching inboxes. The cursor's `minor` is the number of inboxes to skip. The caller can read it, so it
/// counts only matching inboxes.
fn page_of(
    all: &[InboxAddress],
    is_wanted: impl Fn(&InboxAddress) -> bool,
    from: Option<Cursor>,
    limit: u32,
) -> Page<InboxAddress> {
    let skip = from
        .and_then(|cursor| usize::try_from(cursor.minor).ok())
        .unwrap_or(0);
    let limit = limit as usize;
    let mut remaining = all.iter().filter(|inbox| is_wanted(inbox)).skip(skip);
    let items = remaining.by_ref().take(limit).cloned().collect();
    let has_more = remaining.next().is_some();
    let next = if has_more {
        i64::try_from(skip + limit).ok()
    } else {
        None
    };
    Page {
        items,
        next: next.map(|minor| Cursor { major: 0, minor }),
    }
}

/// The traffic reported by live roles, summed by inbox.
async fn traffic_by_inbox(app: &AppState) -> Result<HashMap<String, InboxTraffic>, Problem> {
    let mut sums: HashMap<String, InboxTraffic> = HashMap::new();
    for report in app.live_role_reports().await? {
        for traffic in report.inboxes {
            let sum = sums.entry(traffic.inbox).or_default();
            sum.unacked += traffic.unacked;
            sum.published += traffic.published;
            sum.delivered += traffic.delivered;
        }
    }
    Ok(sums)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_inboxes_of_a_world_of_a_hundred_thousand_come_in_pages() {
        let slug = |text: &str| Slug::new(text).unwrap();
        let of = |world: &str, count: usize| {
            let world = slug(world);
            (0..count).map(move |n| InboxAddress {
                name: format!("q-{n}"),
                world: world.clone(),
                character: None,
                kind: InboxKind::Character,
            })
        };
        let all: Vec<_> = of("small", 3).chain(of("large", 100_000)).collect();
        let large = slug("large");
        let mut seen = 0;
        let mut from = None;
        loop {
            let page = page_of(&all, |inbox| inbox.world == large, from, 200);
            assert!(page.items.iter().all(|inbox| inbox.world == large));
            seen += page.items.len();
            from = page.next;
            if from.is_none() {
                break;
            }
        }
        assert_eq!(seen, 100_000);
        assert_eq!(
            page_of(&all, |inbox| inbox.world == slug("small"), None, 3).next,
            None
        );
    }
}
