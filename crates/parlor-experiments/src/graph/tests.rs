//! The models have the properties for which they are known.

use super::*;
use proptest::prelude::*;
use uuid::Uuid;

fn draw(kind: GraphKind, accounts: u32, degree: u32, change: impl FnOnce(&mut GraphPlan)) -> Graph {
    let mut plan = GraphPlan {
        kind,
        degree,
        mutual: 1.0,
        rewire: 0.1,
        edges: None,
        file: None,
        reading: Default::default(),
        shuffled: false,
    };
    change(&mut plan);
    Graph::draw(&plan, accounts, &Dice::new(7, Uuid::nil()))
}

fn mean_degree(graph: &Graph, accounts: u32) -> f64 {
    graph.count() as f64 / f64::from(accounts)
}

/// The clustering coefficient: the share of pairs of an account's neighbours that are tied, averaged over all accounts.
fn clustering(graph: &Graph, accounts: u32) -> f64 {
    let of = |account| {
        let near = graph.followed(account);
        let pairs = near.len() * near.len().saturating_sub(1);
        let tied = near
            .iter()
            .flat_map(|one| near.iter().map(move |other| (*one, *other)));
        let tied = tied.filter(|(one, other)| graph.follows(*one, *other));
        tied.count() as f64 / pairs.max(1) as f64
    };
    (0..accounts).map(of).sum::<f64>() / f64::from(accounts)
}

#[test]
fn degrees_of_a_random_graph_are_binomial_erdos_renyi() {
    let accounts = 20_000;
    let degree = 10;
    let graph = draw(GraphKind::Random, accounts, degree, |_| {});
    // Observed and expected counts of each degree up to 20, and of all higher ones. At this size the Poisson
    // distribution is indistinguishable from the binomial one.
    let mut seen = [0.0_f64; 22];
    for account in 0..accounts {
        seen[graph.followed(account).len().min(21)] += 1.0;
    }
    let mut law = [0.0_f64; 22];
    let mut term = libm::exp(-f64::from(degree));
    for (k, expected) in law.iter_mut().enumerate().take(21) {
        *expected = term * f64::from(accounts);
        term *= f64::from(degree) / (k + 1) as f64;
    }
    law[21] = f64::from(accounts) - law[..21].iter().sum::<f64>();
    let cells = seen
        .iter()
        .zip(&law)
        .filter(|(_, expected)| **expected >= 5.0);
    let chi: f64 = cells.map(|(seen, law)| (seen - law).powi(2) / law).sum();
    // The 99.9th percentile with 21 degrees of freedom is 46.8.
    assert!(chi < 46.8, "chi squared {chi}");
}

#[test]
fn degrees_of_a_scale_free_graph_follow_a_power_law_barabasi_albert() {
    let accounts = 50_000;
    let degree = 10;
    let graph = draw(GraphKind::ScaleFree, accounts, degree, |_| {});
    assert!((mean_degree(&graph, accounts) - 10.0).abs() < 0.01);
    // The share with degree k is 2m(m+1) / (k(k+1)(k+2)), so the share with at least k is m(m+1) / (k(k+1)).
    for k in [5_usize, 10, 20, 50, 100] {
        let seen = (0..accounts)
            .filter(|one| graph.followed(*one).len() >= k)
            .count();
        let seen = seen as f64 / f64::from(accounts);
        let law = 30.0 / (k * (k + 1)) as f64;
        assert!(
            (seen / law - 1.0).abs() < 0.15,
            "at least {k}: {seen}, not {law}"
        );
    }
    let most = (0..accounts).map(|one| graph.followed(one).len()).max();
    assert!(most > Some(500), "{most:?}");
}

#[test]
fn a_small_world_is_clustered_and_yet_small_watts_strogatz() {
    let accounts = 5_000;
    let small = |rewire| {
        draw(GraphKind::SmallWorld, accounts, 10, |plan| {
            plan.rewire = rewire
        })
    };
    // The clustering of a ring is 3(k-2) / 4(k-1). Each tie survives with probability 1 - rewire, and a triangle needs
    // three.
    let ring = 3.0 * 8.0 / (4.0 * 9.0);
    for rewire in [0.0, 0.1, 0.3] {
        let graph = small(rewire);
        assert_eq!(graph.count(), 50_000);
        let seen = clustering(&graph, accounts);
        let law = ring * (1.0_f64 - rewire).powi(3);
        assert!((seen - law).abs() < 0.03, "{rewire}: {seen}, not {law}");
    }
    let steps = |graph: &Graph| {
        let mut reached = vec![false; accounts as usize];
        let mut edge = vec![0];
        let mut steps = 0;
        reached[0] = true;
        while !edge.is_empty() {
            let next = edge.iter().flat_map(|one| graph.followed(*one)).copied();
            let next: Vec<u32> = next
                .filter(|one| !std::mem::replace(&mut reached[*one as usize], true))
                .collect();
            steps += 1;
            edge = next;
        }
        steps
    };
    assert!(steps(&small(0.0)) >= 500);
    assert!(steps(&small(0.1)) <= 12);
}

#[test]
fn the_share_of_mutual_ties_matches_the_setting() {
    let accounts = 10_000;
    for kind in [
        GraphKind::Random,
        GraphKind::ScaleFree,
        GraphKind::SmallWorld,
    ] {
        let graph = draw(kind, accounts, 10, |plan| plan.mutual = 0.2);
        let back = |one: u32| {
            let followed = graph.followed(one).iter();
            followed.filter(|other| graph.follows(**other, one)).count()
        };
        let mutual = (0..accounts).map(back).sum::<usize>() as f64 / 2.0;
        let ties = graph.count() as f64 - mutual;
        assert!(
            (mutual / ties - 0.2).abs() < 0.01,
            "{kind:?}: {}",
            mutual / ties
        );
    }
    // In a scale-free graph it is the newcomers who follow.
    let graph = draw(GraphKind::ScaleFree, accounts, 10, |plan| plan.mutual = 0.0);
    assert!((1..accounts).all(|one| graph.followed(one).iter().all(|other| *other < one)));
}

proptest! {
    #[test]
    fn no_graph_has_self_follows_or_duplicate_follows(
        accounts in 2_u32..60,
        degree in 1_u32..60,
        rewire in 0.0..=1.0,
        mutual in 0.0..=1.0,
        kind in prop::sample::select(vec![GraphKind::Random, GraphKind::ScaleFree, GraphKind::SmallWorld]),
    ) {
        let degree = degree.min(accounts - 1);
        let graph = draw(kind, accounts, degree, |plan| (plan.rewire, plan.mutual) = (rewire, mutual));
        for one in 0..accounts {
            let followed = graph.followed(one);
            prop_assert!(followed.windows(2).all(|pair| pair[0] < pair[1]), "{one}: {followed:?}");
            prop_assert!(!followed.contains(&one));
            prop_assert!(followed.iter().all(|other| graph.followers(*other).contains(&one)));
        }
    }
}
