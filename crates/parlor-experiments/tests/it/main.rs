//! Experiments with a simulated crowd, from the file to the tables.

#![expect(clippy::unwrap_used, reason = "a test that can't go on fails")]

mod behaviour;
mod debate;
mod methods;
mod profiles;
mod report;
mod thinking;

use parlor_experiments::questions::NoRespondents;
use parlor_experiments::tables::{Cell, Table};
use parlor_experiments::{CrowdEventKind, FinishedRun, RunOutcome, Study, load, schema};
use parlor_model::files::file_problem::FileProblems;

fn read(file: &str) -> Result<Vec<u8>, String> {
    match file {
        "edges.csv" => Ok(b"ann,bo\ncy,bo\ndee,bo\nbo,ann\n".to_vec()),
        "odd.csv" => Ok(b"ann,bo\nann cy\n".to_vec()),
        _ => Err("there is no such file".to_owned()),
    }
}

fn study(source: &str) -> Study {
    load(source, "test.toml", &read).unwrap_or_else(|problems| panic!("{problems}"))
}

fn problems(source: &str) -> Vec<String> {
    let FileProblems(problems) = load(source, "test.toml", &read).unwrap_err();
    problems.iter().map(ToString::to_string).collect()
}

fn run(study: &Study, condition: usize) -> RunOutcome {
    let experiment = &study.conditions[condition].experiment;
    experiment.run(study.seed_of(0), &NoRespondents).unwrap()
}

/// All rows of a table, as text.
fn rows(study: &Study, condition: usize, outcome: &RunOutcome, table: Table) -> Vec<Vec<String>> {
    let run = FinishedRun {
        study,
        number: 1,
        condition,
        plan: &study.conditions[condition].experiment,
        repeat: 0,
        outcome,
    };
    let mut rows = Vec::new();
    let columns = table.columns(study).len();
    table
        .rows::<()>(&run, &mut |cells| {
            assert_eq!(cells.len(), columns, "{table:?}");
            let text = |cell: &Cell<'_>| match cell {
                Cell::Empty => String::new(),
                Cell::Whole(number) => number.to_string(),
                Cell::Real(number) => number.to_string(),
                Cell::Text(text) => (*text).to_owned(),
            };
            rows.push(cells.iter().map(text).collect());
            Ok(())
        })
        .unwrap();
    rows
}

const RUMOUR: &str = r#"
[experiment]
name = "rumour"
seed = 3
hours = 24
[population]
accounts = 2_000
[feed]
by = "time"
repost = 0.1
[[posts]]
name = "rumour"
who = "most-followed"
appeal = 0.8
"#;

#[test]
fn the_rows_are_determined_by_the_seed() {
    let study = study(RUMOUR);
    let one = run(&study, 0);
    let again = run(&study, 0);
    let other = study.conditions[0]
        .experiment
        .run(study.seed_of(1), &NoRespondents);
    let other = other.unwrap();
    for table in Table::ALL.into_iter().take(7) {
        let rows_of = |outcome| rows(&study, 0, outcome, table);
        assert!(!rows_of(&one).is_empty(), "{table:?}");
        assert_eq!(rows_of(&one), rows_of(&again), "{table:?}");
        if table != Table::Runs {
            assert_ne!(rows_of(&one), rows_of(&other), "{table:?}");
        }
    }
}

#[test]
fn a_post_goes_from_follower_to_follower() {
    let study = study(RUMOUR);
    let outcome = run(&study, 0);
    let fate = &outcome.posts[0];
    let sharers = fate.cascade.sharers();
    assert!(sharers.len() > 20, "{}", sharers.len());
    assert!(fate.cascade.depth() >= 2);
    for sharer in &sharers[1..] {
        let parent = &sharers[sharer.parent as usize];
        assert!(outcome.graph.follows(sharer.account, parent.account));
        assert!(parent.at_ms <= sharer.at_ms && parent.depth + 1 == sharer.depth);
    }
    // Whoever passed it on has seen it, and all of them follow somebody who had it.
    assert!(fate.reached as usize >= sharers.len() - 1 + fate.likes as usize);
    let heard = |account: u32| {
        let has =
            |sharer: &parlor_experiments::Sharer| outcome.graph.follows(account, sharer.account);
        sharers.iter().any(has)
    };
    let heard = (0..2_000).filter(|account| heard(*account)).count();
    assert!(
        fate.reached as usize <= heard,
        "{} of {heard}",
        fate.reached
    );
}

#[test]
fn measurements_never_decrease_and_end_at_the_final_outcome() {
    let study = study(RUMOUR);
    let outcome = run(&study, 0);
    assert_eq!(outcome.spread.len(), 24);
    for pair in outcome.spread.windows(2) {
        assert!(pair[0].at_ms < pair[1].at_ms);
        assert!(pair[0].reached <= pair[1].reached && pair[0].scale <= pair[1].scale);
        assert!(pair[0].depth <= pair[1].depth && pair[0].breadth <= pair[1].breadth);
    }
    let last = outcome.spread.last().unwrap();
    let fate = &outcome.posts[0];
    assert_eq!(last.reached, fate.reached);
    assert_eq!(last.scale, fate.cascade.scale());
    assert_eq!(last.levels.iter().sum::<u32>(), last.scale);
}

#[test]
fn an_early_correction_stops_what_a_late_one_cannot() {
    let source = format!(
        "{RUMOUR}\n[[interventions]]\nname = \"correction\"\nat = \"never\"\nwhat = \"correct\"\npost = \"rumour\"\n\
         who = \"most-followed\"\nappeal = 0.8\n\
         [sweep]\n\"interventions.correction.at\" = [\"never\", \"20h\", \"5m\"]\n"
    );
    let study = study(&source);
    let outcomes: Vec<_> = (0..3).map(|condition| run(&study, condition)).collect();
    let scales: Vec<_> = outcomes
        .iter()
        .map(|one| one.posts[0].cascade.scale())
        .collect();
    assert!(
        scales[0] >= scales[1] && scales[1] > scales[2] * 2,
        "{scales:?}"
    );
    assert_eq!(outcomes[0].posts[0].corrected, 0);
    let told = |outcome: &RunOutcome| {
        let fate = &outcome.posts[0];
        f64::from(fate.corrected) / f64::from(fate.reached)
    };
    assert!(told(&outcomes[2]) > told(&outcomes[1]));
    // Until the correction the two crowds do the same.
    let until = |outcome: &RunOutcome, hours: u64| {
        let events = outcome.events.iter();
        let events = events.take_while(|event| event.at_ms < hours * 3_600_000);
        events.copied().collect::<Vec<_>>()
    };
    assert_eq!(until(&outcomes[0], 20), until(&outcomes[1], 20));
}

#[test]
fn each_kind_of_intervention_has_its_effect() {
    let with = |intervention: &str| {
        let source =
            format!("{RUMOUR}\n[[interventions]]\nname = \"it\"\nat = \"2h\"\n{intervention}");
        let study = study(&source);
        run(&study, 0)
    };
    let hours = |outcome: &RunOutcome| {
        let events = outcome.events.iter().filter(|event| event.about == Some(0));
        let posts = events.filter(|event| event.kind != CrowdEventKind::Intervention);
        posts.map(|event| event.at_ms).max().unwrap() / 3_600_000
    };
    let free = run(&study(RUMOUR), 0);
    assert!(hours(&free) >= 3);
    let hidden = with("what = \"hide\"\npost = \"rumour\"");
    assert!(hours(&hidden) < 2);
    let muted = with("what = \"mute\"\nwho = \"random\"\ncount = 2_000");
    assert!(hours(&muted) < 2);
    let slowed = with("what = \"slow\"\nchance = 0.0");
    let late = |outcome: &RunOutcome| {
        let sharers = outcome.posts[0].cascade.sharers().iter();
        sharers.filter(|one| one.at_ms >= 2 * 3_600_000).count()
    };
    assert!(late(&free) > 0 && late(&slowed) == 0);

    let followers = |outcome: &RunOutcome| {
        let before = (0..2_000)
            .map(|account| outcome.graph.followers(account).len())
            .max();
        let after = outcome
            .standing
            .iter()
            .map(|(_, followers)| *followers)
            .max();
        i64::from(after.unwrap()) - i64::try_from(before.unwrap()).unwrap()
    };
    let more = with("what = \"follow\"\nwho = \"most-followed\"\nfollowers = 50");
    assert_eq!(followers(&more), 50);
    let count = |outcome: &RunOutcome| outcome.standing.iter().map(|(_, many)| many).sum::<u32>();
    let fewer = with("what = \"unfollow\"\nwho = \"most-followed\"\nfollowers = 50");
    assert_eq!(count(&free) - count(&fewer), 50);
    let nobody_reads = with("what = \"feed\"\nfeed = { reads_per_hour = 0 }");
    assert!(hours(&nobody_reads) < 2);
    let quick = with("what = \"feed\"\nfeed = { reads_per_hour = 5 }");
    assert!(quick.reads > free.reads * 5);
}

#[test]
fn interests_decide_who_reads_what() {
    let source = r#"
        [experiment]
        name = "tastes"
        hours = 24
        [population]
        accounts = 1_000
        [[groups]]
        name = "red"
        interests = { trains = 0.9, boats = -0.9 }
        [[groups]]
        name = "blue"
        interests = { trains = -0.9, boats = 0.9 }
        [feed]
        posts_per_hour = 0.5
        sees = 3
        weights = { interest = 5.0 }
        [sweep]
        "feed.by" = ["time", "interest"]
    "#;
    let study = study(source);
    // The share of what the reds see that is about trains, which they love.
    let shares = [0, 1].map(|condition| {
        let outcome = run(&study, condition);
        let topics = &study.conditions[condition].experiment.topics;
        assert_eq!(topics, &["boats", "trains"]);
        let boats = outcome.exposure[0];
        let trains = outcome.exposure[1];
        assert!(trains.liked > boats.liked);
        trains.seen as f64 / (boats.seen + trains.seen) as f64
    });
    assert!((0.4..0.6).contains(&shares[0]), "{shares:?}");
    assert!(shares[1] > 0.9, "{shares:?}");
}

#[test]
fn a_graph_can_be_read_from_a_file() {
    let source = r#"
        [experiment]
        name = "village"
        hours = 100
        [follows]
        kind = "edges"
        file = "edges.csv"
        [feed]
        by = "time"
        repost = 1.0
        [[posts]]
        name = "news"
        who = "bo"
    "#;
    let study = study(source);
    let outcome = run(&study, 0);
    let accounts = rows(&study, 0, &outcome, Table::Accounts);
    let bo = accounts.iter().find(|row| row[1] == "bo").unwrap();
    assert_eq!((bo[3].as_str(), bo[4].as_str()), ("1", "3"));
    assert_eq!(outcome.posts[0].reached, 3);
    let posts = rows(&study, 0, &outcome, Table::Posts);
    assert_eq!(posts[0][3], "bo");
}

#[test]
fn every_problem_is_reported_with_its_location() {
    let schema_says = problems(
        "[experiment]\nname = \"x\"\nhours = 0\n[population]\naccounts = 99_999_999\n[follows]\nkind = \"ring\"\n[[posts]]\nnmae = \"a\"\n",
    );
    let places: Vec<_> = schema_says
        .iter()
        .map(|p| &p[..p.find(": ").unwrap()])
        .collect();
    assert_eq!(
        places,
        [
            "test.toml:3:9",
            "test.toml:5:12",
            "test.toml:7:8",
            "test.toml:8:1",
            "test.toml:9:1"
        ],
        "{schema_says:#?}"
    );
    let meaning = [
        ("[follows]\ndegree = 7\n", "(write 6 or 8)"),
        ("[follows]\ndegree = 1_000\n", "can't have 1000 ties each"),
        ("[follows]\nkind = \"edges\"\n", "needs a file"),
        (
            "[follows]\nkind = \"edges\"\nfile = \"odd.csv\"\n",
            "line 2 has one name",
        ),
        (
            "[follows]\nkind = \"edges\"\nfile = \"no.csv\"\n",
            "there is no such file",
        ),
        (
            "[population]\naccounts = 1_000_000\n[feed]\nposts_per_hour = 6\n",
            "lower 'posts_per_hour'",
        ),
        (
            "[[posts]]\nname = \"a\"\nat = \"soon\"\n",
            "'soon' is not a time",
        ),
        (
            "[[posts]]\nname = \"a\"\nat = \"3d\"\n",
            "over after 48 hours",
        ),
        (
            "[[posts]]\nname = \"a\"\nwho = \"a1001\"\n",
            "there is no account 'a1001'",
        ),
        (
            "[[posts]]\nname = \"a\"\ngroup = \"evrybody\"\n",
            "did you mean 'everybody'?",
        ),
        (
            "[[posts]]\nname = \"a\"\n[[posts]]\nname = \"a\"\n",
            "'a' is there twice",
        ),
        (
            "[[interventions]]\nname = \"i\"\nat = \"1h\"\nwhat = \"hide\"\n",
            "has no 'post'",
        ),
        (
            "[[interventions]]\nname = \"i\"\nat = \"1h\"\nwhat = \"slow\"\nchance = 0.5\nwho = \"random\"\n",
            "no use for 'who'",
        ),
        (
            "[sweep]\n\"follows.degree\" = [4, \"many\"]\n",
            "must be a whole number",
        ),
        ("[sweep]\n\"follows.degre\" = [4]\n", "unknown key 'degre'"),
        (
            "[sweep]\n\"follows.degree\" = [4, 5]\n",
            "with follows.degree = 5: 'degree' must be even",
        ),
        (
            "[sweep]\n\"posts.a.at\" = [\"1h\"]\n",
            "there is no 'a' in [[posts]]",
        ),
        (
            "[sweep]\n\"experiment.seed\" = [1]\n",
            "not a setting that can be swept",
        ),
    ];
    for (rest, wrong) in meaning {
        let told = problems(&format!("[experiment]\nname = \"x\"\n{rest}"));
        assert!(
            told.iter().any(|one| one.contains(wrong)),
            "{rest}\n{told:#?}"
        );
        assert!(
            told.iter().all(|one| !one.starts_with("test.toml:1:")),
            "{told:#?}"
        );
    }
}

#[test]
fn a_sweep_has_every_combination() {
    let source = format!(
        "{RUMOUR}\n[sweep]\n\"follows.kind\" = [\"random\", \"scale-free\"]\n\"feed.weights.interest\" = [0, 0.5, 2]\n"
    );
    let study = study(&source.replace("\"time\"", "\"interest\""));
    assert_eq!(study.swept, ["feed.weights.interest", "follows.kind"]);
    assert_eq!(study.conditions.len(), 6);
    let last = &study.conditions[5];
    assert_eq!(last.values[0], 2);
    assert_eq!(last.experiment.feed.weights.interest, 2.0);
    let runs = rows(&study, 5, &run(&study, 5), Table::Runs);
    assert_eq!(runs[0][11..13], ["2", "scale-free"]);
}

#[test]
fn the_schema_gives_the_actual_defaults() {
    let schema = schema();
    let default = schema.pointer("/$defs/Feed/properties/reads_per_hour/default");
    let plain = study("[experiment]\nname = \"x\"\n");
    let feed = &plain.conditions[0].experiment.feed;
    assert_eq!(default.unwrap().as_f64(), Some(feed.reads_per_hour));
    assert!(feed.follow == 0.0);
}
