//! What the cells of a table mean, and which formats are refused.

use super::*;

/// Checks each text's follows, and that its notes contain the given words.
fn check(cases: &[(&str, &str, &str)]) {
    for (text, right, note) in cases {
        let list = parse(text);
        assert_eq!(in_short(&list), *right, "{text}");
        assert!(
            list.notes.concat().contains(note),
            "{text}: {:?}",
            list.notes
        );
    }
}

fn with(text: &str, options: &NetworkOptions) -> String {
    in_short(&EdgeList::parse(&FileText::of(text.as_bytes()).unwrap(), options).unwrap())
}

#[test]
fn a_missing_name_makes_no_tie_but_leaves_the_other_account() {
    for missing in [
        "NA", "", "nan", "NaN", "<NA>", "null", "None", "N/A", "#N/A", ".",
    ] {
        let list = parse(&format!("ego,alter\nann,Nan\ncy,{missing}\n"));
        assert_eq!(list.names, ["ann", "Nan", "cy"], "{missing}");
        assert_eq!(in_short(&list), "ann>Nan");
        let note = &list.notes[0];
        assert!(
            note.contains("in place of a name (1,") && note.contains("in line 3"),
            "{note}"
        );
    }
    assert_eq!(parse("ego,alter\nann,bo\ncy\n").names, ["ann", "bo", "cy"]);
}

#[test]
fn a_whole_number_is_one_account_however_it_is_written() {
    check(&[
        ("1,2.0\n2,3.0\n3,1.0\n", "1>2 2>3 3>1", "as floats (3,"),
        (
            "from,to\n1e+05,2.000e+00\n2,100000\n",
            "100000>2 2>100000",
            "as floats (2,",
        ),
    ]);
    assert_eq!(parse("1.1,1.10\n1.10,1e5\n").names, ["1.1", "1.10", "1e5"]);
    assert!(
        parse("1,002\n2,1\n")
            .spelling_note
            .unwrap()
            .contains("'002'")
    );
}

#[test]
fn a_weight_of_zero_is_no_tie() {
    let graphml = "<graphml><key id='w' for='edge' attr.name='weight'/><graph><node id='1'/><node id='2'/><node id='3'/>\
                   <edge source='1' target='2'/><edge source='2' target='3'><data key='w'>0.0</data></edge></graph></graphml>";
    for text in [
        "\"\",\"Var1\",\"Var2\",\"Freq\"\n\"1\",1,2,4\n\"2\",2,3,0\n",
        "weight,source,target\nTRUE,1,2\nFALSE,2,3\n",
        "from,to,n,weight\n1,2,0,1\n2,3,3,0\n",
        "1 2 0.5\n2 3 0.0\n",
        "1 2 {}\n2 3 {'since': 4, 'weight': 0}\n",
        "1,2,{}\n2,3,\"{'weight': np.float64(0.0), 'since': 4}\"\n",
        "%%MatrixMarket matrix coordinate real general\n3 3 2\n1 2 1\n2 3 0\n",
        "*Vertices 3\n*Arcs\n1 2\n2 3 0\n",
        "graph [ directed 1 node [ id 1 ] node [ id 2 ] node [ id 3 ] edge [ source 1 target 2 ] edge [ source 2 target 3 value 0 ] ]",
        "<gexf><graph defaultedgetype='directed'><node id='1'/><node id='2'/><node id='3'/>\
         <edge source='1' target='2'/><edge source='2' target='3' weight='0'/></graph></gexf>",
        graphml,
        &graphml.replace("'weight'", "'value'"),
        "<graphml><key id='w' for='edge' attr.name='weight'><default>0</default></key><graph>\
         <node id='1'/><node id='2'/><node id='3'/><edge source='1' target='2'><data key='w'>2</data></edge>\
         <edge source='2' target='3'/></graph></graphml>",
    ] {
        check(&[(text, "1>2", "a weight of 0 (1,")]);
        assert_eq!(parse(text).names.len(), 3, "{text}");

        let options = NetworkOptions {
            weights: Some(WeightChoice::Used(false)),
            ..NetworkOptions::default()
        };
        assert_eq!(with(text, &options), "1>2 2>3", "{text}");
    }
}

#[test]
fn other_numbers_beside_a_tie_leave_it_in_place() {
    check(&[
        ("from,to,weight\n1,2,-1\n", "1>2", "negative weight (1,"),
        ("from,to,weight\n1,2,NA\n", "1>2", "without a weight (1,"),
        ("from,to,time\n1,2,0\n", "1>2", "not used ('time')"),
        (
            "1 2 0\n2 3 20\n3 1 40\n1 3 40\n",
            "1>2 1>3 2>3 3>1",
            "seems to hold times",
        ),
    ]);
    let options = NetworkOptions {
        weights: Some(WeightChoice::Column(ColumnChoice::Heading(
            "mails".to_owned(),
        ))),
        ..NetworkOptions::default()
    };
    assert_eq!(with("from,to,mails\n1,2,0\n2,3,5\n", &options), "2>3");
}

#[test]
fn a_row_may_name_all_whom_an_account_follows() {
    for text in [
        "name,friend1,friend2,friend3\nann,bo,cy,\nbo,cy,NA,NA\ncy,,,\n",
        "Time,Name,Age,Friend 1,Friend 2\n10:00,ann,12,bo,cy\n10:05,bo,13,,cy\n",
        "Wer,Klasse,Erste Wahl,Zweite Wahl\nann,7a,bo,cy\nbo,7a,cy,\ncy,7b,,\n",
        "name,friends\nann,bo;cy\nbo,cy;\ncy,;\n",
        "name,friends\nann,\"bo, cy\"\nbo,cy\n",
        "name,friends\nann,bo cy\nbo,cy\ncy,\n",
        "source,target\nann,\"['bo', 'cy']\"\nbo,['cy']\ncy,[]\n",
        "name,friends\nann,['bo' 'cy']\nbo,['cy']\ncy,[]\n",
        "name,friends\nann,\"{'bo', 'cy'}\"\nbo,\"('cy',)\"\ncy,set()\n",
        "name,friends\nann,\"c(\"\"bo\"\", \"\"cy\"\")\"\nbo,cy\ncy,character(0)\n",
        "ann bo cy\nbo cy\ncy\n",
        "cy\nann,bo,cy\nbo,cy\n",
    ] {
        check(&[(text, "ann>bo ann>cy bo>cy", "read as")]);
    }
    check(&[
        (
            "id,friend1,friend2\n1,2,3.0\n2,3,\n",
            "1>2 1>3 2>3",
            "friend1, friend2",
        ),
        ("id,friends\n1,[2 3]\n2,[3]\n", "1>2 1>3 2>3", "lists"),
        (
            "id,friend1,friend2\n1,2,-99\n2,1,\n",
            "1>-99 1>2 2>1",
            "codes for nobody",
        ),
        ("1 2 3\n2 3\n3\n", "1>2 1>3 2>3", "layout = \"pairs\""),
        (
            "#a.py\n# GMT Mon\n# \n1 2 3\n2 1 3\n",
            "1>2 1>3 2>1 2>3",
            "layout = \"pairs\"",
        ),
    ]);
    assert_eq!(parse("ann bo cy\ndee\n").names, ["ann", "bo", "cy", "dee"]);
}

#[test]
fn a_row_may_name_an_account_and_its_followers() {
    let sorted = |list: &EdgeList| {
        let mut pairs = pairs(list);
        pairs.sort_unstable();
        format!("{pairs:?}")
    };
    let expected = sorted(&parse("ann,bo\nann,cy\nbo,cy\n"));
    for text in [
        "user,followers\nbo,ann\ncy,ann\ncy,bo\n",
        "user,followed_by\nbo,ann\ncy,ann;bo\n",
        "user,follower\nbo,ann\ncy,ann;bo\n",
        "screen_name,follower_ids\nbo,['ann']\ncy,\"['ann', 'bo']\"\n",
        "name,follower1,follower2\nbo,ann,\ncy,ann,bo\n",
    ] {
        let list = parse(text);
        assert_eq!(sorted(&list), expected, "{text}");
        assert!(list.ends[0].starts_with("follow"), "{text}");
    }

    for (columns, expected) in [("[2, 1]", "ann>bo cy>bo"), ("[1, 2]", "bo>ann bo>cy")] {
        let options = NetworkOptions {
            columns: serde_json::from_str(columns).unwrap(),
            headings: Some(true),
            ..NetworkOptions::default()
        };
        assert_eq!(with("user,followers\nbo,cy;ann\n", &options), expected);
    }
}

#[test]
fn a_matrix_may_lack_columns_or_be_marked_with_crosses() {
    check(&[
        ("source,2,3\n1,1,0\n2,0,1\n3,1,0\n", "1>2 2>3 3>2", ""),
        (",ann,bo,cy\nann,,x,\nbo,,,X\ncy,,,\n", "ann>bo bo>cy", ""),
    ]);
}

#[test]
fn an_id_that_has_lost_digits_is_refused() {
    for id in ["9.876543210987654e+17", "1.23457E+11", "1,23457E+18"] {
        let error = read(format!("from;to\n1;{id}\n").as_bytes()).unwrap_err();
        assert!(
            error.contains("line 2") && error.contains("as text"),
            "{error}"
        );
    }
}

#[test]
fn pairs_with_further_columns_are_not_taken_for_lists() {
    for text in [
        "year,player1,player2\n2001,ann,bo\n2002,bo,cy\n",
        "id,friend1,friend2\n1,ann,bo\n2,bo,cy\n",
        "source,target,choice1,choice2\nann,bo,x,y\nbo,cy,y,x\n",
        "ann,bo,met at school\nbo,cy\n",
        "ann bo 3\nbo cy\n",
    ] {
        assert_eq!(in_short(&parse(text)), "ann>bo bo>cy", "{text}");
    }
}

#[test]
fn settings_decide_between_pairs_and_lists() {
    let layout = |layout| NetworkOptions {
        layout: Some(layout),
        ..NetworkOptions::default()
    };
    check(&[("1 2 3\n2 3 1\n", "1>2 2>3", "layout = \"lists\"")]);
    assert_eq!(
        with("1 2 3\n2 3 1\n", &layout(RowLayout::Lists)),
        "1>2 1>3 2>1 2>3"
    );
    assert_eq!(with("1 2 3\n2 3\n", &layout(RowLayout::Pairs)), "1>2 2>3");

    let options = NetworkOptions {
        columns: serde_json::from_str(r#"["p", "q", "s"]"#).unwrap(),
        ..NetworkOptions::default()
    };
    assert_eq!(with("p,q,r,s\n1,2,3,4\n", &options), "1>2 1>4");
}

#[test]
fn a_format_that_is_not_read_is_named() {
    for (text, format) in [
        ("DL n=3\nformat = edgelist1\ndata:\n1 2\n", "UCINET"),
        ("# ann\nbo\ncy\n# bo\ncy\n", "LGL"),
        ("# ann\nbo 1.5\n# bo\ncy 2\n", "LGL"),
        (">>graph6<<DQc\n", "graph6"),
        ("DQc\n", "graph6"),
        (
            "ann 2\nbo {}\ncy {'weight': 2}\nbo 0\n",
            "multiline adjacency list",
        ),
        ("[{\"source\": 1, \"target\": 2}]", "JSON"),
        ("/* made by hand */\ndigraph G {\na -> b\n}\n", "DOT"),
        ("c made by hand\np edge 2 1\ne 1 2\n", "DIMACS"),
        ("nodedef>name VARCHAR\na\n", "GDF"),
        ("ann: bo, cy\nbo: cy\n", "with colons"),
    ] {
        let error = read(text.as_bytes()).unwrap_err();
        assert!(error.contains(format), "{text}: {error}");
    }
}
