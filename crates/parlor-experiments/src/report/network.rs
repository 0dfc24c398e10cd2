//! Networks as SVG: the follow graph, and a post's cascade.

use super::conditions::condition_name;
use super::markup::{COLOURS, colour, figure};
use crate::graph::Graph;
use crate::outcome::FinishedRun;
use foldhash::HashMap;
use parlor_model::text::grouped;
use quick_xml::escape::escape;
use std::f64::consts::TAU;
use std::iter::zip;

const SIZE: f64 = 500.0;
/// Maximum number of accounts drawn in a network.
const NODES_MAX: usize = 200;
/// Maximum number of ties drawn in a network.
const TIES_MAX: usize = 3_000;
/// Maximum number of accounts drawn in a cascade.
const SHARERS_MAX: usize = 1_000;
/// The number of layout iterations.
const ROUNDS: u32 = 80;

struct DrawnAccount {
    account: u32,
    at: (f64, f64),
    radius: f64,
}

/// Draws the initial follow graph; in a large crowd, only the most followed accounts.
pub(super) fn follows(run: &FinishedRun<'_>) -> String {
    let graph = &run.outcome.graph;
    let count = run.plan.accounts;
    let mut accounts: Vec<u32> = (0..count).collect();
    accounts.sort_by_cached_key(|account| std::cmp::Reverse(graph.followers(*account).len()));
    accounts.truncate(NODES_MAX);
    let ties = ties_among(graph, &accounts);
    let most = graph.followers(accounts[0]).len().max(1) as f64;
    let places = lay_out(accounts.len(), &ties);

    let drawn: Vec<_> = zip(&accounts, places)
        .map(|(account, at)| DrawnAccount {
            account: *account,
            at,
            radius: 2.0 + 6.0 * (graph.followers(*account).len() as f64 / most).sqrt(),
        })
        .collect();

    let part = if accounts.len() < count as usize {
        format!(
            "the {NODES_MAX} most followed of {} accounts",
            grouped(count)
        )
    } else {
        format!("all {count} accounts")
    };
    let number = run.number;
    let about = format!("at the beginning of run {number}: {part}, larger with more followers");
    draw(run, &drawn, &ties, "Who follows whom", &about)
}

/// Pairs of indices into `accounts` where one account follows the other.
fn ties_among(graph: &Graph, accounts: &[u32]) -> Vec<(usize, usize)> {
    let places: HashMap<u32, usize> = accounts.iter().copied().zip(0..).collect();
    let mut ties = Vec::new();
    for (one, account) in accounts.iter().enumerate() {
        let others = graph
            .followed(*account)
            .iter()
            .filter_map(|other| places.get(other));
        ties.extend(others.map(|other| (one.min(*other), one.max(*other))));
    }
    ties.sort_unstable();
    ties.dedup();
    let step = ties.len().div_ceil(TIES_MAX).max(1);
    ties.into_iter().step_by(step).collect()
}

/// A layout in which all nodes repel and ties attract: Fruchterman and Reingold, "Graph drawing by force-directed
/// placement" (1991). A pull towards the centre keeps unconnected nodes close.
fn lay_out(count: usize, ties: &[(usize, usize)]) -> Vec<(f64, f64)> {
    let ideal = (1.0 / count as f64).sqrt();
    let mut places: Vec<(f64, f64)> = (0..count)
        .map(|place| {
            let (sin, cos) = libm::sincos(place as f64 * 2.4);
            let out = (place as f64 + 0.5).sqrt() * ideal;
            (out * cos, out * sin)
        })
        .collect();

    for round in 0..ROUNDS {
        let mut moves: Vec<(f64, f64)> = places.iter().map(|(x, y)| (-x * 1.5, -y * 1.5)).collect();

        for one in 0..count {
            for other in 0..one {
                push_apart(&places, &mut moves, (one, other), |squared| {
                    ideal * ideal / squared
                });
            }
        }
        for (one, other) in ties {
            push_apart(&places, &mut moves, (*one, *other), |squared| {
                -0.1 * squared.sqrt() / ideal
            });
        }

        let far = 0.15 * f64::from(ROUNDS - round) / f64::from(ROUNDS);
        for (place, (x, y)) in places.iter_mut().zip(moves) {
            let part = (far / libm::hypot(x, y).max(1e-9)).min(1.0);
            *place = (place.0 + x * part, place.1 + y * part);
        }
    }

    let reach = places
        .iter()
        .fold(1e-9_f64, |reach, (x, y)| reach.max(x.abs()).max(y.abs()));
    places
        .into_iter()
        .map(|(x, y)| (x / reach, y / reach))
        .collect()
}

/// Adds a force between two nodes to their `moves`. `force` is given their squared distance, and attracts if negative.
fn push_apart(
    places: &[(f64, f64)],
    moves: &mut [(f64, f64)],
    (one, other): (usize, usize),
    force: impl Fn(f64) -> f64,
) {
    let x = places[one].0 - places[other].0;
    let y = places[one].1 - places[other].1;
    let force = force((x * x + y * y).max(1e-9));
    moves[one] = (moves[one].0 + x * force, moves[one].1 + y * force);
    moves[other] = (moves[other].0 - x * force, moves[other].1 - y * force);
}

/// Draws a post's cascade: the author in the centre, one ring per depth, one sector per branch.
pub(super) fn cascade(run: &FinishedRun<'_>, post: usize) -> String {
    let all = run.outcome.posts[post].cascade.sharers();
    let sharers = &all[..all.len().min(SHARERS_MAX)];
    let mut leaves = vec![0.0_f64; sharers.len()];
    for (place, sharer) in sharers.iter().enumerate().skip(1).rev() {
        leaves[place] = leaves[place].max(1.0);
        leaves[sharer.parent as usize] += leaves[place];
    }

    let depth = sharers.iter().map(|sharer| sharer.depth).fold(1, u32::max);
    // For each node, where the sector of its next child starts.
    let mut free = vec![0.0; sharers.len()];
    let mut drawn = vec![DrawnAccount {
        account: sharers[0].account,
        at: (0.0, 0.0),
        radius: 6.0,
    }];
    let mut ties = Vec::new();
    for (place, sharer) in sharers.iter().enumerate().skip(1) {
        free[place] = free[sharer.parent as usize];
        free[sharer.parent as usize] += leaves[place];
        let (sin, cos) = libm::sincos((free[place] + leaves[place] / 2.0) / leaves[0] * TAU);
        let out = f64::from(sharer.depth) / f64::from(depth);
        drawn.push(DrawnAccount {
            account: sharer.account,
            at: (out * cos, out * sin),
            radius: 2.5,
        });
        ties.push((sharer.parent as usize, place));
    }

    let first = if sharers.len() < all.len() {
        format!("the first {SHARERS_MAX} of ")
    } else {
        String::new()
    };
    let label = (!run.study.swept.is_empty())
        .then(|| condition_name(run.study, run.condition))
        .map(|label| format!(" ({label})"))
        .unwrap_or_default();
    let about = format!(
        "in run {}{label}: {first}{} accounts, the author in the middle",
        run.number,
        grouped(all.len())
    );
    let title = format!("How “{}” spread", run.plan.posts[post].name);
    draw(run, &drawn, &ties, &title, &about)
}

/// Draws accounts in their groups' colours. Coordinates run from -1 to 1.
fn draw(
    run: &FinishedRun<'_>,
    drawn: &[DrawnAccount],
    ties: &[(usize, usize)],
    title: &str,
    about: &str,
) -> String {
    let lines = ties.iter().map(|(one, other)| {
        let [x, y] = in_pixels(drawn[*one].at);
        let [to_x, to_y] = in_pixels(drawn[*other].at);
        format!("M{x:.0} {y:.0}L{to_x:.0} {to_y:.0}")
    });
    let mut drawing = format!(
        r##"<path d="{}" stroke="#c4c4c4" stroke-width=".5" fill="none"/>"##,
        lines.collect::<String>()
    );

    drawing.extend(drawn.iter().rev().map(|node| {
        let [x, y] = in_pixels(node.at);
        let colour = colour(run.outcome.groups[node.account as usize].into());
        let name = run.plan.name_of(node.account);
        format!(
            r#"<circle cx="{x:.0}" cy="{y:.0}" r="{:.1}" fill="{colour}"><title>{}</title></circle>"#,
            node.radius,
            escape(&name)
        )
    }));

    let legend: Vec<_> = run
        .plan
        .groups
        .iter()
        .filter(|_| run.plan.groups.len() > 1)
        .take(COLOURS.len())
        .map(|group| group.name.clone())
        .enumerate()
        .collect();
    figure(title, about, (SIZE, SIZE), drawing, &legend)
}

fn in_pixels(place: (f64, f64)) -> [f64; 2] {
    <[f64; 2]>::from(place).map(|at| SIZE / 2.0 + at * (SIZE / 2.0 - 12.0))
}
