//! Profiles from the user's own files, as programs and spreadsheets write them.

use crate::{rows, run};
use parlor_experiments::tables::Table;
use parlor_experiments::{Study, load};
use std::path::MAIN_SEPARATOR_STR;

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
    let refusal = loaded(&latin, FOLLOWS, BESIDE).unwrap_err();
    assert!(
        refusal.contains("'people.csv' can't be used: line 8 is not UTF-8 text"),
        "{refusal}"
    );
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
        let expected = expected.replace('/', MAIN_SEPARATOR_STR);
        assert!(told.contains(&expected), "{expected}\n{told}");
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
    let note =
        "dir/people.csv:3: 'bo' has no activity (fill it in, or their group's value is used)";
    assert_eq!(study.notes, [note.replace('/', MAIN_SEPARATOR_STR)]);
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

/// The follows that result from joining two files, and the notes. `setting` goes under `[population]`.
fn joined(people: &str, follows: &str, setting: &str) -> Result<(String, String), String> {
    let beside = if follows.is_empty() { "" } else { BESIDE };
    let study = loaded(people.as_bytes(), follows, &format!("{setting}\n{beside}"))?;
    let edges = study.conditions[0]
        .experiment
        .follows
        .edges
        .as_ref()
        .unwrap();
    let name = |account: u32| &edges.names[account as usize];
    let follows = edges.follows.iter();
    let follows: Vec<_> = follows
        .map(|(from, to)| format!("{}>{}", name(*from), name(*to)))
        .collect();
    Ok((
        follows.join(" "),
        [&study.notes[..], &edges.notes].concat().join("\n"),
    ))
}

const CHAIN: &str = "from,to\n0,1\n1,2\n";

#[test]
fn profiles_are_joined_by_the_column_whose_values_are_the_networks_names() {
    for (people, column) in [
        ("id,name,new_id\n907,cy,2\n905,ann,0\n903,bo,1\n", "new_id"),
        ("name,Vertex\ncy,2\nann,0\nbo,1\nalone,3\n", "Vertex"),
        ("name,Knoten\ncy,002\nann,000\nbo,001\n", "Knoten"),
        ("name,node\ncy,2.0\nann,0.0\nbo,1.0\nalone,\n", "node"),
        (",name,node\n0,cy,2\n1,ann,0\n2,bo,1\n", "node"),
        ("name,rank,id\ncy,0,2\nann,1,0\nbo,2,1\n", "id"),
    ] {
        let (follows, notes) = joined(people, CHAIN, "").unwrap();
        assert_eq!(follows, "ann>bo bo>cy", "{people}");
        assert!(
            notes.contains(&format!("joined by the column '{column}'")),
            "{notes}"
        );
    }
}

#[test]
fn profiles_without_names_are_called_by_their_ids() {
    for (people, setting) in [
        ("views,node\n7,2\n8,0\n9,1\n", ""),
        ("Knoten,age\n2,30\n0,31\n1,32\n", ""),
        ("Alter,Knoten\n30,2\n31,0\n32,1\n", "id_column = 2"),
    ] {
        assert_eq!(
            joined(people, CHAIN, setting).unwrap().0,
            "0>1 1>2",
            "{people}"
        );
    }
}

#[test]
fn two_columns_that_fit_differently_are_refused_until_one_is_chosen() {
    let people = "name,id,new_id\nann,2,0\nbo,1,1\ncy,0,2\n";
    let told = joined(people, CHAIN, "").unwrap_err();
    assert!(
        told.contains("id_column = \"id\" or id_column = \"new_id\""),
        "{told}"
    );

    let with = |setting| joined(people, CHAIN, setting);
    assert_eq!(with("id_column = \"new_id\"").unwrap().0, "ann>bo bo>cy");
    assert_eq!(with("id_column = 2").unwrap().0, "bo>ann cy>bo");
    assert!(
        with("id_column = \"old_id\"")
            .unwrap_err()
            .contains("names none of the columns")
    );
    assert!(
        with("id_column = \"name\"")
            .unwrap_err()
            .contains("only 0 of its 3 accounts")
    );
}

#[test]
fn a_join_by_position_is_announced() {
    for (people, follows, setting, note) in [
        ("name\nann\nbo\ncy\n", CHAIN, "", "joined by position"),
        (
            "name,follows\nann,[1]\nbo,[2]\ncy,\n",
            "",
            "",
            "position-from-1",
        ),
        (
            "name,rank\nann,2\nbo,0\ncy,1\n",
            CHAIN,
            "",
            "id_column = \"rank\"",
        ),
        (
            "id,name\n1,ann\n2,bo\n3,cy\n",
            CHAIN,
            "",
            "joined by position",
        ),
        (
            ",name\n0,ann\n1,bo\n2,cy\n",
            CHAIN,
            "",
            "holds their positions",
        ),
        (
            "name\nann\nbo\ncy\n",
            "1 2\n2 3\n",
            "id_column = \"position-from-1\"",
            "joined by position (the first profile is 1)",
        ),
    ] {
        let (follows, notes) = joined(people, follows, setting).unwrap();
        assert_eq!(follows, "ann>bo bo>cy", "{people}");
        assert!(notes.contains(note), "{notes}");
    }
}

#[test]
fn files_that_do_not_fit_are_refused_with_the_setting_that_decides() {
    for (people, follows, remedy) in [
        (
            "name\nann\nbo\ncy\n",
            "1 2\n2 3\n",
            "id_column = \"position-from-1\"",
        ),
        ("name\nann\nbo\ncy\n", "71 72\n72 73\n", "write 'id_column'"),
        // The index holds all names only because they are small, while the profile of 2 is missing.
        (
            ",name,id\n0,ann,1\n1,bo,0\n2,cy,3\n",
            CHAIN,
            "id_column = \"id\" or id_column = 1",
        ),
        // A column of ids with a mistake in it is no reason to go by position.
        (
            "name,node\nann,2\nbo,0\ncy,7\n",
            CHAIN,
            "'1' has no profile",
        ),
        (
            "name,node\nann,2\nbo,0\ncy,1\ndee,1\n",
            CHAIN,
            "id_column = \"node\"",
        ),
    ] {
        let told = joined(people, follows, "").unwrap_err();
        assert!(told.contains(remedy), "{told}");
    }
}

#[test]
fn accounts_without_a_profile_are_left_out_once_the_column_is_chosen() {
    let (follows, notes) =
        joined("name,node\nbo,1\nann,0\n", CHAIN, "id_column = \"node\"").unwrap();
    assert_eq!(follows, "ann>bo");
    assert!(
        notes.contains("(1, the first '2'), are left out with their 1 follows"),
        "{notes}"
    );
}

#[test]
fn a_note_says_that_a_network_file_replaces_the_follows_in_the_profiles() {
    let people = "name,follows\nann,bo;cy\nbo,\ncy,\n";
    let (follows, notes) = joined(people, "from,to\ncy,ann\n", "").unwrap();
    assert_eq!(follows, "cy>ann");
    assert!(notes.contains("the 2 follows in"), "{notes}");
}

#[test]
fn a_name_that_looks_like_a_missing_value_is_an_account_if_it_has_a_profile() {
    let follows = "ego,alter\nann,NA\nann,Nan\nNan,NaN\n";
    assert_eq!(
        joined("name\nann\nNan\n", follows, "").unwrap().0,
        "ann>Nan"
    );
    let (follows, notes) = joined("name\nann\nNan\nNA\n", follows, "").unwrap();
    assert_eq!(follows, "ann>Nan ann>NA");
    assert!(notes.contains("because they have a profile"), "{notes}");
}

#[test]
fn what_is_dropped_from_the_profiles_own_follows_is_counted() {
    let people = "name,follows\nann,bo; bo; ann\nbo,NA\n";
    let (follows, notes) = joined(people, "", "").unwrap();
    assert_eq!(follows, "ann>bo");
    for note in [
        "themselves (1,",
        "1 follows are duplicates",
        "is 'NA' in line 3",
    ] {
        assert!(notes.contains(note), "{notes}");
    }
}

#[test]
fn a_missing_fact_is_counted_and_not_told_to_a_model() {
    let people = "name,age,gender\nann,34.0,f\nbo,NA,m\ncy,<NA>,None\ndee,.,f\n";
    let study = loaded(people.as_bytes(), "ann,bo\n", BESIDE).unwrap();
    let roster = study.conditions[0].experiment.roster.as_ref().unwrap();
    let accounts = roster.profiles.accounts.iter();
    let personas: Vec<_> = accounts.map(|own| own.persona.as_str()).collect();
    assert_eq!(
        personas,
        ["age: 34, gender: f", "gender: m", "", "gender: f"]
    );
    assert!(
        study.notes[0].contains("'bo' has no age, like 2 more below"),
        "{:?}",
        study.notes
    );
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

#[test]
fn a_duplicated_id_is_not_reported_as_missing() {
    let people = b"id,name\nu1,ann\nu2,bo\nu3,cy\nu4,dee\nu5,ed\nu5,fay\n";
    let told = loaded(people, "source,target\nu1,u2\nu3,u4\nu4,u5\n", BESIDE).unwrap_err();
    assert!(told.contains("'u5' has more than one profile"), "{told}");
}

const VOTERS: &str = "name;Age (years);Party;income\nann;30;Greens;low\nbo;61;Liberals;high\n";
const POLL: &str = "[follows]\nfile = \"follows.csv\"\n[[survey]]\nname = \"s\"\nat = [\"0\"]\n\
                    questions = [{ name = \"q\", text = \"Well?\" }]\n";

fn with_facts(facts: &str) -> Result<Study, String> {
    loaded(
        VOTERS.as_bytes(),
        "source,target\nbo,ann\n",
        &format!("{facts}\n{POLL}"),
    )
}

#[test]
fn a_study_names_the_columns_that_a_model_is_told() {
    for (facts, persona) in [
        ("", "age: 30"),
        ("facts = ['party', 'age']", "party: Greens, age: 30"),
        ("facts = []", ""),
    ] {
        let study = with_facts(facts).unwrap();
        let roster = study.conditions[0].experiment.roster.as_ref().unwrap();
        assert_eq!(roster.profiles.accounts[0].persona, persona);
    }

    let refusal = with_facts("facts = ['partie']").unwrap_err();
    assert!(refusal.contains("did you mean 'Party'?"), "{refusal}");
}
