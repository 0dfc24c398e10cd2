//! Networks as SVG: the follow graph, and a post's cascade.

use super::conditions::condition_name;
use super::markup::{COLOURS, colour, figure};
use crate::cascade::Sharer;
use crate::graph::Graph;
use crate::outcome::FinishedRun;
use foldhash::HashMap;
use parlor_model::text::with_thousands_separators;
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
    position: (f64, f64),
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
    let followers_max = graph.followers(accounts[0]).len().max(1) as f64;
    let positions = lay_out(accounts.len(), &ties);

    let drawn: Vec<_> = zip(&accounts, positions)
        .map(|(account, position)| DrawnAccount {
            account: *account,
            position,
            radius: 2.0 + 6.0 * (graph.followers(*account).len() as f64 / followers_max).sqrt(),
        })
        .collect();

    let part = if accounts.len() < count as usize {
        format!(
            "the {NODES_MAX} most followed of {} accounts",
            with_thousands_separators(count)
        )
    } else {
        format!("all {count} accounts")
    };
    let run_number = run.number;
    let caption =
        format!("at the beginning of run {run_number}: {part}, larger with more followers");
    draw(run, &drawn, &ties, "Who follows whom", &caption)
}

/// Pairs of indices into `accounts` where one account follows the other, evenly thinned out to at most [`TIES_MAX`].
fn ties_among(graph: &Graph, accounts: &[u32]) -> Vec<(usize, usize)> {
    let indices: HashMap<u32, usize> = accounts.iter().copied().zip(0..).collect();
    let mut ties = Vec::new();
    for (one, account) in accounts.iter().enumerate() {
        let others = graph
            .followed(*account)
            .iter()
            .filter_map(|other| indices.get(other));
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
    let ideal_distance = (1.0 / count as f64).sqrt();
    // The nodes begin evenly spread on a sunflower spiral, whose turns are 2.4 radians (the golden angle) apart.
    let mut positions: Vec<(f64, f64)> = (0..count)
        .map(|node| {
            let (sin, cos) = libm::sincos(node as f64 * 2.4);
            let radius = (node as f64 + 0.5).sqrt() * ideal_distance;
            (radius * cos, radius * sin)
        })
        .collect();

    for round in 0..ROUNDS {
        // Every node is pulled towards the centre, repelled by all others, and attracted by its ties.
        let mut moves: Vec<(f64, f64)> = positions
            .iter()
            .map(|(x, y)| (-x * 1.5, -y * 1.5))
            .collect();

        for one in 0..count {
            for other in 0..one {
                push_apart(&positions, &mut moves, (one, other), |squared_distance| {
                    ideal_distance * ideal_distance / squared_distance
                });
            }
        }
        for (one, other) in ties {
            push_apart(&positions, &mut moves, (*one, *other), |squared_distance| {
                -0.1 * squared_distance.sqrt() / ideal_distance
            });
        }

        // The temperature limits how far a node moves, and falls with each round.
        let temperature = 0.15 * f64::from(ROUNDS - round) / f64::from(ROUNDS);
        for ((x, y), (dx, dy)) in positions.iter_mut().zip(moves) {
            let fraction = (temperature / libm::hypot(dx, dy).max(1e-9)).min(1.0);
            *x += dx * fraction;
            *y += dy * fraction;
        }
    }

    scale_to_unit_square(positions)
}

/// Scales a layout to coordinates from -1 to 1.
fn scale_to_unit_square(positions: Vec<(f64, f64)>) -> Vec<(f64, f64)> {
    let extent = positions
        .iter()
        .fold(1e-9_f64, |extent, (x, y)| extent.max(x.abs()).max(y.abs()));
    positions
        .into_iter()
        .map(|(x, y)| (x / extent, y / extent))
        .collect()
}

/// Adds a force between two nodes to their `moves`. `force` is given their squared distance, and attracts if negative.
fn push_apart(
    positions: &[(f64, f64)],
    moves: &mut [(f64, f64)],
    (one, other): (usize, usize),
    force: impl Fn(f64) -> f64,
) {
    let dx = positions[one].0 - positions[other].0;
    let dy = positions[one].1 - positions[other].1;
    let force = force((dx * dx + dy * dy).max(1e-9));
    moves[one] = (moves[one].0 + dx * force, moves[one].1 + dy * force);
    moves[other] = (moves[other].0 - dx * force, moves[other].1 - dy * force);
}

/// Draws a post's cascade: the author in the centre, one ring per depth, one sector per branch.
pub(super) fn cascade(run: &FinishedRun<'_>, post: usize) -> String {
    let all_sharers = run.outcome.posts[post].cascade.sharers();
    let sharers = &all_sharers[..all_sharers.len().min(SHARERS_MAX)];
    let (drawn, ties) = lay_out_cascade(sharers);
    let caption = cascade_caption(run, sharers.len(), all_sharers.len());
    let title = format!("How “{}” spread", run.plan.posts[post].name);
    draw(run, &drawn, &ties, &title, &caption)
}

/// Positions a cascade's accounts, and returns them with their ties, each as a parent's and a child's index.
fn lay_out_cascade(sharers: &[Sharer]) -> (Vec<DrawnAccount>, Vec<(usize, usize)>) {
    // Each node's sector is proportional to the number of leaves in its subtree.
    let mut leaf_counts = vec![0.0_f64; sharers.len()];
    for (index, sharer) in sharers.iter().enumerate().skip(1).rev() {
        leaf_counts[index] = leaf_counts[index].max(1.0);
        leaf_counts[sharer.parent as usize] += leaf_counts[index];
    }

    let depth_max = sharers.iter().map(|sharer| sharer.depth).fold(1, u32::max);
    // For each node, where the sector of its next child starts.
    let mut sector_starts = vec![0.0; sharers.len()];
    let mut drawn = vec![DrawnAccount {
        account: sharers[0].account,
        position: (0.0, 0.0),
        radius: 6.0,
    }];
    let mut ties = Vec::new();
    for (index, sharer) in sharers.iter().enumerate().skip(1) {
        sector_starts[index] = sector_starts[sharer.parent as usize];
        sector_starts[sharer.parent as usize] += leaf_counts[index];
        let (sin, cos) =
            libm::sincos((sector_starts[index] + leaf_counts[index] / 2.0) / leaf_counts[0] * TAU);
        let distance = f64::from(sharer.depth) / f64::from(depth_max);
        drawn.push(DrawnAccount {
            account: sharer.account,
            position: (distance * cos, distance * sin),
            radius: 2.5,
        });
        ties.push((sharer.parent as usize, index));
    }

    (drawn, ties)
}

/// Says which run a cascade is from, and how many of the post's sharers are drawn.
fn cascade_caption(run: &FinishedRun<'_>, drawn_count: usize, sharer_count: usize) -> String {
    let first = if drawn_count < sharer_count {
        format!("the first {SHARERS_MAX} of ")
    } else {
        String::new()
    };
    let label = if run.study.swept.is_empty() {
        String::new()
    } else {
        let label = condition_name(run.study, run.condition);
        format!(" ({label})")
    };
    format!(
        "in run {}{label}: {first}{} accounts, the author in the middle",
        run.number,
        with_thousands_separators(sharer_count)
    )
}

/// Draws accounts in their groups' colours. Coordinates run from -1 to 1.
fn draw(
    run: &FinishedRun<'_>,
    drawn: &[DrawnAccount],
    ties: &[(usize, usize)],
    title: &str,
    caption: &str,
) -> String {
    let lines = ties.iter().map(|(one, other)| {
        let [x, y] = in_pixels(drawn[*one].position);
        let [to_x, to_y] = in_pixels(drawn[*other].position);
        format!("M{x:.0} {y:.0}L{to_x:.0} {to_y:.0}")
    });
    let mut drawing = format!(
        r##"<path d="{}" stroke="#c4c4c4" stroke-width=".5" fill="none"/>"##,
        lines.collect::<String>()
    );

    drawing.extend(drawn.iter().rev().map(|node| {
        let [x, y] = in_pixels(node.position);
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
    figure(title, caption, (SIZE, SIZE), drawing, &legend)
}

fn in_pixels(position: (f64, f64)) -> [f64; 2] {
    <[f64; 2]>::from(position).map(|coordinate| SIZE / 2.0 + coordinate * (SIZE / 2.0 - 12.0))
}
