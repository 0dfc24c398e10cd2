//! Profiles from the user's own files, as programs and spreadsheets write them.

use crate::{rows, run};
use parlor_experiments::tables::Table;
use parlor_experiments::{Study, load};

const PEOPLE: &str = "name,persona,group,interests,activity\n\
                      ann,\"Bakes, and talks.\",old town,health=0.5; sport=-0.25,2\n\
                      bo,Says little.,new,sport,0\n\
                      zoë,Asks.,new,health=1,0.5\n";
const FOLLOWS: &str = "source,target\nbo,ann\nzoë,ann\nann,zoë\n";
const BESIDE: &str = "[follows]\nfile = \"follows.csv\"\n";

fn loaded(people: &[u8], follows: &str, rest: &str) -> Result<Study, String> {
    let source = format!("[experiment]\nname = \"x\"\n[population]\nfile = \"people.csv\"\n{rest}");
    let read = |file: &str| {
        Ok(if file == "people.csv" {
            people
        } else {
            follows.as_bytes()
        }
        .to_vec())
    };
    load(&source, "dir/x.toml", &read).map_err(|problems| problems.to_string())
}

fn results(study: &Study) -> Vec<Vec<String>> {
    let outcome = run(study, 0);
    [Table::Accounts, Table::Diet]
        .map(|table| rows(study, 0, &outcome, table))
        .concat()
}

#[test]
fn accounts_are_built_from_their_profiles() {
    let rows = results(&loaded(PEOPLE.as_bytes(), FOLLOWS, BESIDE).unwrap());
    assert_eq!(rows[0][1..5], ["ann", "old town", "1", "2"]);
    assert_eq!(rows[1][1..5], ["bo", "new", "1", "0"]);
    // An account with activity 0 posts and sees nothing.
    assert_eq!(rows[1][7..10], ["0", "0", "0"]);
    assert_ne!(rows[0][7], "0");
}

#[test]
fn every_form_of_the_same_profiles_gives_the_same_results() {
    let clean = results(&loaded(PEOPLE.as_bytes(), FOLLOWS, BESIDE).unwrap());
    let excel = "sep=;\r\nOur panel;;;;\r\n\r\n Activity ;NAME;Group;Persona;Interests\r\n2;ann;old town;x;\"health=0,5; sport=-0,25\"\r\n;;;;\r\n\
                 0;bo;new;y;sport\r\n0,5;zoë;NEW;z;health:1\r\n";
    let latin: Vec<u8> = excel.chars().map(|c| u8::try_from(c).unwrap()).collect();
    let columns = "name\tgroup\tinterests.health\tinterests.sport\tactivity\nann\told town\t0.5\t-0.25\t2\nbo\tnew\t\t0.8\t0\nzoë\tnew\t1\tNA\t0.5\n";
    let objects = [
        r#"{"name": "ann", "group": "old town", "interests": {"health": 0.5, "sport": -0.25}, "activity": 2}"#,
        r#"{"age": NaN, "activity": 0, "name": "bo", "group": "new", "interests": ["sport"]}"#,
        r#"{"name": "zoë", "group": "new", "interests": "health=1", "activity": "0.5"}"#,
    ];
    let lines = format!("# Our panel\n{}", objects.join("\n\n"));
    let list = format!("\u{feff}[\n{}\n]", objects.join(",\n"));
    let spaced = PEOPLE.replace("ann,", "ann, ");
    for form in [
        excel.as_bytes(),
        &latin,
        columns.as_bytes(),
        lines.as_bytes(),
        list.as_bytes(),
        spaced.as_bytes(),
    ] {
        let study = loaded(form, FOLLOWS, BESIDE).unwrap();
        assert_eq!(results(&study), clean, "{}", String::from_utf8_lossy(form));
    }
}

#[test]
fn the_profiles_of_oasis_are_read_with_their_follows() {
    let twitter = ",user_id,name,username,following_agentid_list,previous_tweets,user_char,description\n\
                   0,901,Ann,ann1,[],[],Bakes.,x\n1,902,Ann,ann2,\"[0, 2]\",['hello'],Asks.,y\n2,903,Cy,cy,[0],[],Reads.,z\n";
    let rows = results(&loaded(twitter.as_bytes(), "", "").unwrap());
    assert_eq!(rows[0][1..5], ["ann1", "everybody", "0", "2"]);
    assert_eq!(rows[1][1..5], ["ann2", "everybody", "2", "0"]);
    // A separate network file may refer to the profiles by id.
    let rows = results(&loaded(twitter.as_bytes(), "source,target\n901,903\n", BESIDE).unwrap());
    assert_eq!(rows[2][1..5], ["cy", "everybody", "0", "1"]);
    let reddit = r#"[{"realname": "Ann Lee", "username": "ann", "bio": "x", "persona": "Bakes.", "age": 40, "interested_topics": ["Culture & Society"]},
                     {"realname": "Bo Li", "username": "bo", "bio": "y", "persona": "Asks.", "age": 19, "interested_topics": ["Economics"]}]"#;
    let study = loaded(reddit.as_bytes(), "ann,bo\n", BESIDE).unwrap();
    assert_eq!(
        study.conditions[0].experiment.topics,
        ["Culture & Society", "Economics"]
    );
}

#[test]
fn all_problems_in_profiles_are_reported_with_line_and_remedy() {
    let people = format!(
        "{PEOPLE}\nANN,x,new,sport,1\n,x,new,sport,1\ncy,x,,sport,1\ndee,x,nwe,sport,1\ned,x,new,sport=2,often\nfay,,new,sport,1\ngus,a, b,new,sport,1\n"
    );
    let rest = format!(
        "{BESIDE}[thinking]\nshare = 1\n[[groups]]\nname = \"old-town\"\n[[groups]]\nname = \"new\"\n"
    );
    let told = loaded(people.as_bytes(), &format!("{FOLLOWS}\nbo,anne\n"), &rest).unwrap_err();
    for expected in [
        "dir/follows.csv:6:1: 'anne' has no profile in 'people.csv' (did you mean 'ann'?)",
        "dir/people.csv:6:1: 'ANN' is there twice, first in line 2 (give each",
        "dir/people.csv:7:1: this profile has no name (write one",
        "dir/people.csv:8:1: 'cy' has no group (write one",
        "dir/people.csv:9:1: there is no group 'nwe' (",
        "dir/people.csv:10:1: 'often' is not a valid activity (write a number from 0 to 100)",
        "dir/people.csv:10:1: '2' is not a valid interest (write a number from -1 to 1)",
        "dir/people.csv:11:1: 'fay' has no persona (write one",
        "dir/people.csv:12:1: this line has 6 cells under 5 headings (put quotes",
    ] {
        assert!(told.contains(expected), "{expected}\n{told}");
    }
}

#[test]
fn a_missing_persona_is_an_error_except_in_oasis_profiles() {
    let people = b"name,persona\nann,Bakes.\nbo,\n";
    let thinking = "[follows]\ndegree = 1\nkind = \"random\"\n[thinking]\nshare = 1\n";
    let told = loaded(people, "", thinking).unwrap_err();
    assert!(
        told.contains("'bo' has no persona (write one, or add [[groups]]"),
        "{told}"
    );
    let mended = format!("{thinking}[[groups]]\nname = \"all\"\npersona = \"Reads.\"\n");
    loaded(people, "", &mended).unwrap();
    let study = loaded(b"username,user_char\nann,Bakes.\nbo,\n", "", thinking).unwrap();
    assert!(
        study.notes[0].contains("'bo' has no persona"),
        "{:?}",
        study.notes
    );
}

#[test]
fn a_missing_value_that_the_group_supplies_gets_a_note() {
    let study = loaded(
        PEOPLE.replace("sport,0", "sport,").as_bytes(),
        FOLLOWS,
        BESIDE,
    )
    .unwrap();
    assert_eq!(
        study.notes,
        ["dir/people.csv:3: 'bo' has no activity (fill it in, or their group's value is used)"]
    );
}

#[test]
fn a_malformed_profiles_file_is_rejected_with_the_reason() {
    for (people, wrong) in [
        ("", "people.csv:1:1: the file is empty"),
        (
            "ann,Bakes.\nbo,Asks.\n",
            "people.csv:1:1: no column names the accounts",
        ),
        (
            "{\"name\": \"ann\"}\n{\"name\": bo}\n",
            "people.csv:2:1: this is not a JSON object",
        ),
        (
            "name,persona,group\nann,\"Bakes,x\nbo,Asks,y\n",
            "people.csv:2:1: quotes begin here",
        ),
        (
            "name,persona\nann,Bakes\nbo,\"Asks\ncy,Reads\n",
            "people.csv:3:1: quotes begin here",
        ),
    ] {
        let told = loaded(people.as_bytes(), FOLLOWS, BESIDE).unwrap_err();
        assert!(told.contains(wrong), "{told}");
    }
}

#[test]
fn follows_use_the_numbers_in_the_file_rather_than_rows_or_names() {
    for (people, ties) in [
        (
            ",username,following_agentid_list\n0,ann,[2]\n2,cy,\"[1, 3]\"\n3,dee,[0]\n",
            "ann → cy, cy → dee, dee → ann",
        ),
        (
            ",Unnamed: 0,username,following_agentid_list\n0,0,ann,[2]\n1,2,cy,[0]\n2,3,dee,[]\n",
            "ann → cy, cy → ann",
        ),
        (
            ",username,following_agentid_list\n0,news,[1]\n1,ann,[2]\n2,news,[]\n",
            "news → ann, ann → news (2)",
        ),
    ] {
        let study = loaded(people.as_bytes(), "", "").unwrap();
        let edges = study.conditions[0].experiment.follows.edges.as_ref();
        assert_eq!(edges.unwrap().first_ties(), ties);
    }
    let told = loaded(b"id,name\n1,Alex\n2,Alex\n3,Bo\n", "Alex,Bo\n", BESIDE).unwrap_err();
    assert!(told.contains("several have this name"), "{told}");
    loaded(b"Id,Label\n7,Ann\n8,Bo\n", "Ann,Bo\n", BESIDE).unwrap();
}

#[test]
fn counts_of_follows_and_groups_that_look_alike_get_a_note() {
    let people = b"name,following,group\nann,1,north\nbo,\"1,200\",north.\n";
    let notes = loaded(people, "ann,bo\n", BESIDE).unwrap().notes.concat();
    assert!(
        notes.contains("hold counts") && notes.contains("are two groups"),
        "{notes}"
    );
}

#[test]
fn a_setting_is_refused_unless_some_condition_uses_it() {
    let with = |more: &str| loaded(PEOPLE.as_bytes(), FOLLOWS, &format!("{BESIDE}{more}"));
    for idle in ["mutual = 1.0", "[sweep]\n\"follows.mutual\" = [0.0, 1.0]"] {
        assert!(
            with(idle)
                .unwrap_err()
                .contains("'follows.mutual' has no effect")
        );
    }
    with("degree = 1\n[sweep]\n\"follows.kind\" = [\"edges\", \"random\"]").unwrap();
}
