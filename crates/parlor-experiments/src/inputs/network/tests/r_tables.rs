//! Tables as R writes them are read as the network that they hold, or refused with the remedy.

use super::*;

const NAMES: [&str; 4] = ["Ann Lee", "Bo", "Cy", "Dee-Dee"];
const TIES: [[u8; 4]; 4] = [[0, 1, 1, 0], [0, 0, 0, 1], [1, 0, 0, 0], [0, 1, 0, 0]];
const BY_NUMBER: &str = "1>2 1>3 2>4 3>1 4>2";

fn with(text: &str, settings: &str) -> Result<EdgeList, String> {
    let settings: serde_json::Value = serde_json::from_str(settings).unwrap();
    let options = NetworkOptions {
        layout: serde_json::from_value(settings["layout"].clone()).unwrap(),
        weights: serde_json::from_value(settings["weights"].clone()).unwrap(),
        ..NetworkOptions::default()
    };
    EdgeList::parse(&FileText::of(text.as_bytes()).unwrap(), &options)
}

/// A table in each form that `write.csv` and `write.table` give it. `rows` hold cells that are separated by commas.
fn forms(headings: &[&str], row_names: Option<&[&str]>, rows: &[String]) -> Vec<String> {
    let has_spaces = row_names.is_some_and(|names| names.concat().contains(' '));
    let mut texts = Vec::new();
    for (separator, has_corner) in [(",", true), (";", true), (" ", false), ("\t", false)] {
        for quote in ["\"", ""] {
            if has_spaces && separator == " " && quote.is_empty() {
                continue;
            }
            let corner = (has_corner && row_names.is_some()).then_some(&"");
            let first = corner.into_iter().chain(headings);
            let first: Vec<_> = first.map(|it| format!("{quote}{it}{quote}")).collect();
            let mut text = first.join(separator) + "\n";
            for (number, row) in rows.iter().enumerate() {
                let name = row_names.map(|all| format!("{quote}{}{quote}{separator}", all[number]));
                text = text + &name.unwrap_or_default() + &row.replace(',', separator) + "\n";
            }
            texts.push(text);
        }
    }
    texts
}

/// [`TIES`] with these words for no tie and for a tie.
fn matrix(words: [&str; 2]) -> Vec<String> {
    let rows = TIES.map(|row| row.map(|tie| words[usize::from(tie)]).join(","));
    rows.into()
}

#[test]
fn a_matrix_under_placeholders_is_read_as_a_matrix() {
    for headings in [["V1", "V2", "V3", "V4"], ["id1", "id2", "id3", "id4"]] {
        for words in [["0", "1"], ["FALSE", "TRUE"], ["NA", "1"], ["0", "2.5"]] {
            for row_names in [None, Some(&["1", "2", "3", "4"][..])] {
                for text in forms(&headings, row_names, &matrix(words)) {
                    assert_eq!(in_short(&parse(&text)), BY_NUMBER, "{text}");
                }
            }
        }
    }
}

#[test]
fn a_matrix_has_the_names_of_its_rows_or_of_its_columns() {
    let by_name = "Ann Lee>Bo Ann Lee>Cy Bo>Dee-Dee Cy>Ann Lee Dee-Dee>Bo";
    let rows = matrix(["0", "1"]);
    let mut texts = forms(&["V1", "V2", "V3", "V4"], Some(&NAMES), &rows);
    texts.extend(forms(
        &["Ann.Lee", "Bo", "Cy", "Dee.Dee"],
        Some(&NAMES),
        &rows,
    ));
    texts.push(forms(&NAMES, Some(&["1", "2", "3", "4"]), &rows).remove(0));
    let named = NAMES.iter().zip(&rows);
    texts.push(named.fold(String::new(), |text, (name, row)| {
        text + name + "," + row + "\n"
    }));
    for text in texts {
        assert_eq!(in_short(&parse(&text)), by_name, "{text}");
    }
}

#[test]
fn placeholders_are_names_if_the_profiles_have_them() {
    let text = FileText::of(b"id1,id2,id3\n0,1,0\n0,0,0\n0,0,0\n").unwrap();
    let list = EdgeList::parse_among(&text, &NetworkOptions::default(), &|name| name == "id1");
    assert_eq!(in_short(&list.unwrap()), "id1>id2");
}

#[test]
fn an_edge_list_under_placeholders_is_read_as_an_edge_list() {
    let pairs = ["1,2", "1,3", "2,4", "3,1", "4,2"].map(str::to_owned);
    for count in 2..=pairs.len() {
        let right = pairs[..count].join(" ").replace(',', ">");
        for row_names in [None, Some(&["1", "2", "3", "4", "5"][..])] {
            for text in forms(&["V1", "V2"], row_names, &pairs[..count]) {
                assert_eq!(in_short(&parse(&text)), right, "{text}");
            }
        }
    }

    let weighted = pairs.map(|pair| pair + ",7");
    let many: Vec<_> = weighted.iter().cycle().take(10).cloned().collect();
    let numbers = ["1", "2", "3", "4", "5", "6", "7", "8", "9", "10"];
    let mut texts = forms(&["V1", "V2", "V3"], None, &weighted);
    texts.extend(forms(&["V1", "V2", "V3"], Some(&numbers), &many));
    texts.push(",0,1\n0,1,2\n1,1,3\n2,2,4\n3,3,1\n4,4,2\n".to_owned());
    for text in texts {
        assert_eq!(in_short(&parse(&text)), BY_NUMBER, "{text}");
    }
}

#[test]
fn the_layout_decides_what_numbers_under_placeholders_are() {
    let rows = ["1,2,5", "2,3,0", "3,1,2"].map(str::to_owned);
    for row_names in [None, Some(&["1", "2", "3"][..])] {
        for text in forms(&["V1", "V2", "V3"], row_names, &rows) {
            let error = read(text.as_bytes()).unwrap_err();
            assert!(error.contains("write layout ="), "{error}");

            let pairs = with(&text, r#"{"layout": "pairs"}"#).unwrap();
            assert_eq!(in_short(&pairs), "1>2 2>3 3>1", "{text}");
            let matrix = with(&text, r#"{"layout": "matrix"}"#).unwrap();
            assert_eq!(in_short(&matrix), "1>2 1>3 2>1 3>1 3>2", "{text}");
        }
    }
    let error = with("a,b\nb,c\n", r#"{"layout": "matrix"}"#).unwrap_err();
    assert!(error.contains("no matrix"), "{error}");
}

#[test]
fn a_table_of_zeros_and_ones_that_is_not_square_is_refused() {
    let rows = &matrix(["0", "1"])[..3];
    for row_names in [None, Some(&["1", "2", "3"][..]), Some(&NAMES[..3])] {
        for text in forms(&["V1", "V2", "V3", "V4"], row_names, rows) {
            let error = read(text.as_bytes()).unwrap_err();
            assert!(error.contains("one row and one column"), "{text}: {error}");
        }
    }
}

/// The rows of the pairs that `is_listed` keeps, with these words for no tie and for a tie.
fn all_pairs(words: [&str; 2], is_listed: fn(usize, usize) -> bool) -> Vec<String> {
    let pairs = (0..4).flat_map(|one| (0..4).map(move |other| (one, other)));
    let listed = pairs.filter(|(one, other)| is_listed(*one, *other));
    listed
        .map(|(one, other)| {
            let word = words[usize::from(TIES[one][other])];
            format!("{},{},{word}", one + 1, other + 1)
        })
        .collect()
}

#[test]
fn a_list_of_all_pairs_is_refused_until_its_column_of_ties_is_named() {
    let numbers: Vec<_> = (1..=16).map(|number| number.to_string()).collect();
    let numbers: Vec<_> = numbers.iter().map(String::as_str).collect();
    for words in [
        ["0", "1"],
        ["FALSE", "TRUE"],
        ["NA", "1"],
        ["0", "3"],
        ["no", "yes"],
    ] {
        for (rows, right) in [
            (all_pairs(words, |_, _| true), BY_NUMBER),
            (all_pairs(words, |one, other| one != other), BY_NUMBER),
            (all_pairs(words, |one, other| one < other), "1>2 1>3 2>4"),
        ] {
            let mut texts = forms(&["ego", "alter", "advice"], None, &rows);
            texts.extend(forms(&["ego", "alter", "advice"], Some(&numbers), &rows));
            for text in texts {
                let error = read(text.as_bytes()).unwrap_err();
                assert!(error.contains("weights = \"advice\""), "{text}: {error}");
                assert_eq!(error.contains("directed = false"), rows.len() == 6);

                let list = with(&text, r#"{"weights": "advice"}"#).unwrap();
                assert_eq!(in_short(&list), right, "{text}");
                assert!(with(&text, r#"{"weights": false}"#).is_ok());
            }
        }
    }
}

#[test]
fn all_pairs_within_classes_are_refused_too() {
    let text = "from,to,tie\na,b,1\na,c,0\nb,c,0\nd,e,0\nd,f,1\ne,f,1\n";
    assert!(read(text.as_bytes()).unwrap_err().contains("every pair"));
}

#[test]
fn a_sparse_list_may_have_a_column_of_zeros_and_ones() {
    let text = "from,to,same_class\n1,2,0\n1,3,1\n2,4,0\n3,1,1\n4,2,0\n";
    assert_eq!(in_short(&parse(text)), BY_NUMBER);
}

const ROW_NUMBERS: [&str; 5] = ["1", "2", "3", "4", "5"];

/// The forms of a table without row names and with R's default ones.
fn numbered_forms(headings: &[&str], rows: &[String]) -> Vec<String> {
    let numbers: Vec<_> = (1..=rows.len()).map(|row| row.to_string()).collect();
    let numbers: Vec<_> = numbers.iter().map(String::as_str).collect();
    [
        forms(headings, None, rows),
        forms(headings, Some(&numbers), rows),
    ]
    .concat()
}

/// Puts a cell in front of each row.
fn behind(cells: &[&str], rows: &[String]) -> Vec<String> {
    let rows = cells.iter().zip(rows);
    rows.map(|(cell, row)| format!("{cell},{row}")).collect()
}

#[test]
fn v1_and_v2_beside_a_named_column_are_read_as_an_edge_list() {
    let pairs = ["1,2", "1,3", "2,4", "3,1", "4,2"].map(str::to_owned);
    let weighted = pairs.clone().map(|pair| pair + ",2");
    let mut texts = numbered_forms(&["X", "V1", "V2"], &behind(&ROW_NUMBERS, &pairs));
    for headings in [
        ["V1", "V2", "weight"],
        ["V1", "V2", "year"],
        ["X1", "X2", "weight"],
    ] {
        texts.extend(numbered_forms(&headings, &weighted));
    }
    texts.push(",0,1,weight\n0,1,2,2\n1,1,3,2\n2,2,4,2\n3,3,1,2\n4,4,2,2\n".to_owned());
    for text in texts {
        assert_eq!(in_short(&parse(&text)), BY_NUMBER, "{text}");
    }

    for text in numbered_forms(&["V1", "V2", "tie"], &all_pairs(["0", "1"], |_, _| true)) {
        assert!(
            read(text.as_bytes())
                .unwrap_err()
                .contains("weights = \"tie\""),
            "{text}"
        );
        assert_eq!(
            in_short(&with(&text, r#"{"weights": "tie"}"#).unwrap()),
            BY_NUMBER
        );
    }
}

#[test]
fn a_matrix_may_have_a_column_of_ids_behind_its_row_names() {
    let letters = ["a", "b", "c", "d"];
    let by_letter = "a>b a>c b>d c>a d>b";
    for (headings, ids, right) in [
        (["id", "V1", "V2", "V3", "V4"], &ROW_NUMBERS[..4], BY_NUMBER),
        (
            ["id", "id1", "id2", "id3", "id4"],
            &ROW_NUMBERS[..4],
            BY_NUMBER,
        ),
        (
            ["id", "V1", "V2", "V3", "V4"],
            &["1", "2", "4", "7"],
            "1>2 1>4 2>7 4>1 7>2",
        ),
        (["name", "V1", "V2", "V3", "V4"], &letters, by_letter),
        (["name", "a", "b", "c", "d"], &letters, by_letter),
    ] {
        for words in [["0", "1"], ["0", "3"]] {
            let rows = behind(ids, &matrix(words));
            for text in [
                numbered_forms(&headings, &rows),
                forms(&headings, Some(ids), &rows),
            ]
            .concat()
            {
                assert_eq!(in_short(&parse(&text)), right, "{text}");
            }
        }
    }
}

#[test]
fn a_part_of_a_matrix_keeps_the_numbers_of_its_accounts() {
    let rows = matrix(["0", "1"]);
    for headings in [["V1", "V2", "V4", "V7"], ["id1", "id2", "id4", "id7"]] {
        let named = forms(&headings, Some(&["1", "2", "4", "7"]), &rows);
        for text in [named, numbered_forms(&headings, &rows)].concat() {
            assert_eq!(in_short(&parse(&text)), "1>2 1>4 2>7 4>1 7>2", "{text}");
        }
    }
}

#[test]
fn the_diagonal_decides_which_rows_belong_to_moved_columns() {
    for text in [
        ",V2,V1,V3\n1,1,0,0\n2,0,0,1\n3,0,1,0\n",
        ",V2,V1,V3\n1,0,0,1\n2,1,0,0\n3,0,1,0\n",
        "V2,V1,V3\n0,0,1\n1,0,0\n0,1,0\n",
    ] {
        assert_eq!(in_short(&parse(text)), "1>2 2>3 3>1", "{text}");
    }
    for text in [
        "V2,V1,V3\n1,0,0\n0,0,1\n0,1,0\n",
        ",V2,V1,V3\n1,0,0,1\n2,0,0,0\n3,0,1,0\n",
    ] {
        let error = read(text.as_bytes()).unwrap_err();
        assert!(
            error.contains("which column belongs to which row"),
            "{text}: {error}"
        );
    }
}

#[test]
fn any_id_leaves_the_row_names_in_their_place() {
    for (rows, right) in [
        (["7,1e+05", "1e+05,8", "8,7"], "100000>8 7>100000 8>7"),
        (["7,b2", "b2,8", "8,7"], "7>b2 8>7 b2>8"),
        (["7,9", "NA,8", "8,7"], "7>9 8>7"),
    ] {
        for text in numbered_forms(&["from", "to"], &rows.map(str::to_owned)) {
            assert_eq!(in_short(&parse(&text)), right, "{text}");
        }
    }
}

#[test]
fn a_refusal_offers_no_layout_that_cannot_be_right() {
    let mut texts = numbered_forms(&["i", "j", "tie"], &all_pairs(["0", "1"], |_, _| true));
    let rows = behind(&["a", "b", "c"], &matrix(["0", "1"]));
    texts.extend(numbered_forms(&["name", "V1", "V2", "V3", "V4"], &rows));
    for text in texts {
        let error = read(text.as_bytes()).unwrap_err();
        assert!(
            error.contains("'columns'") && !error.contains("layout"),
            "{text}: {error}"
        );
    }
}

#[test]
fn a_count_does_not_outweigh_a_column_of_ties_among_all_pairs() {
    let rows = all_pairs(["0,5", "1,2"], |one, other| one != other);
    for heading in ["count", "n", "weight"] {
        for text in numbered_forms(&["ego", "alter", "friend", heading], &rows) {
            let error = read(text.as_bytes()).unwrap_err();
            let choice = format!("weights = \"friend\", weights = \"{heading}\"");
            assert!(error.contains(&choice), "{text}: {error}");
            assert_eq!(
                in_short(&with(&text, r#"{"weights": "friend"}"#).unwrap()),
                BY_NUMBER
            );
        }
    }

    let rows = all_pairs(["1,0", "0,2"], |one, other| one != other);
    for text in numbered_forms(&["ego", "alter", "same_class", "weight"], &rows) {
        assert_eq!(in_short(&parse(&text)), BY_NUMBER, "{text}");
    }
}

/// Reads a network beside profiles.
fn joined(text: &str, people: &str, id_column: Option<&str>) -> Result<String, String> {
    let choice = id_column.map(|heading| ColumnChoice::Heading(heading.to_owned()));
    let (profiles, _) = crate::inputs::profiles::Profiles::parse(
        people.as_bytes(),
        &crate::inputs::profiles::ProfileColumns {
            id: choice,
            facts: None,
        },
    )
    .unwrap();
    let (list, unknown) = profiles.network(parse(text), text, "people.csv")?;
    assert_eq!(unknown, []);
    Ok(in_short(&list))
}

#[test]
fn a_matrix_without_names_counts_as_the_profiles_do() {
    let text = "0,1,0\n0,0,1\n0,0,0\n";
    let people = "id,name\n3,cy\n1,ann\n2,bo\n";
    let error = joined(text, people, None).unwrap_err();
    assert!(
        error.contains("id_column = \"id\"") && error.contains("position-from-0"),
        "{error}"
    );
    assert_eq!(joined(text, people, Some("id")).unwrap(), "ann>bo bo>cy");
    assert_eq!(
        joined(text, people, Some("position-from-0")).unwrap(),
        "ann>bo cy>ann"
    );

    for people in [",name\n1,ann\n2,bo\n3,cy\n", "id,name\n2,cy\n0,ann\n1,bo\n"] {
        assert_eq!(joined(text, people, None).unwrap(), "ann>bo bo>cy");
    }
    let error = joined(text, "id,name\n1,ann\n2,bo\n", Some("id")).unwrap_err();
    assert!(error.contains("from 0 or from 1"), "{error}");
}

#[test]
fn an_id_with_an_exponent_is_a_whole_number_in_matrices_and_profiles() {
    assert_eq!(
        in_short(&parse(",X7,X1e.05\n7,0,1\n1e+05,0,0\n")),
        "7>100000"
    );
    for people in [
        "\"id\" \"age\"\n\"1\" 1e+05 30\n\"2\" 7 31\n",
        "id,age\n1e+05,30\n7,31\n",
    ] {
        assert_eq!(
            joined("from,to\n7,1e+05\n", people, None).unwrap(),
            "7>100000"
        );
    }
}

#[test]
fn row_names_may_look_like_anything() {
    for [one, two, three] in [["a.1", "a.2", "b.3"], ["1", "2", "2.1"], ["1", "NA", "4"]] {
        let text = format!(
            "\"from\" \"to\"\n\"{one}\" \"Ann\" \"Bo\"\n\"{two}\" \"Bo\" \"Cy\"\n\"{three}\" \"Cy\" \"Ann\"\n"
        );
        assert_eq!(in_short(&parse(&text)), "Ann>Bo Bo>Cy Cy>Ann", "{text}");
        let options = NetworkOptions {
            columns: serde_json::from_str(r#"["from", "to"]"#).unwrap(),
            ..NetworkOptions::default()
        };
        let chosen = EdgeList::parse(&FileText::of(text.as_bytes()).unwrap(), &options);
        assert_eq!(in_short(&chosen.unwrap()), "Ann>Bo Bo>Cy Cy>Ann", "{text}");
    }

    let rows = ["Ann,Bo", "Ann,Cy", "Bo,Cy"].map(str::to_owned);
    for row_names in [["Ann.1", "Ann.2", "Bo"], ["Ann.1", "Ann.1", "Bo.2"]] {
        for text in &forms(&["name", "friend"], Some(&row_names), &rows)[..5] {
            assert_eq!(in_short(&parse(text)), "Ann>Bo Ann>Cy Bo>Cy", "{text}");
        }
    }
}

#[test]
fn a_first_column_without_a_heading_may_hold_accounts() {
    for text in [
        "\"\",\"best\",\"second\"\n\"a\",\"b\",\"c\"\n\"b\",\"a\",\"c\"\n\"c\",\"a\",\"b\"\n",
        "\"best\" \"second\"\n\"a\" \"b\" \"c\"\n\"b\" \"a\" \"c\"\n\"c\" \"a\" \"b\"\n",
    ] {
        assert_eq!(in_short(&parse(text)), "a>b a>c b>a b>c c>a c>b", "{text}");
    }
    let lists = "\"a\" \"b\"\n\"b\" \"a\" \"c\"\n\"c\" \"a\" \"b\"\n";
    assert_eq!(in_short(&parse(lists)), "a>b b>a b>c c>a c>b");
}

#[test]
fn a_cross_table_of_numbers_needs_no_corner() {
    let text = "\"2\" \"3\" \"4\"\n\"1\" 1 1 0\n\"2\" 0 1 0\n\"3\" 0 0 1\n";
    assert_eq!(in_short(&parse(text)), "1>2 1>3 2>3 3>4");

    let text = "\"1\" \"2\" \"3\" \"4\"\n\"1\" 0 2 0 0\n\"2\" 0 0 3 0\n\"4\" 1 0 2 0\n";
    assert!(read(text.as_bytes()).unwrap_err().contains("\"matrix\""));
    let matrix = with(text, r#"{"layout": "matrix"}"#).unwrap();
    assert_eq!(in_short(&matrix), "1>2 2>3 4>1 4>3");
}

#[test]
fn totals_and_attributes_in_a_matrix_are_refused() {
    for (text, named) in [
        ("name,sex,a,b,c\na,1,0,1,1\nb,0,0,0,1\nc,1,1,0,0\n", "(sex)"),
        (",a,b,c,out\na,0,1,1,2\nb,0,0,1,1\nc,1,0,0,1\n", "'out'"),
        (",a,b,c\na,0,1,1\nb,0,0,1\nc,1,0,0\nin,1,1,2\n", "'in'"),
        (
            ",a,b,c,Sum\na,0,1,1,2\nb,0,0,1,1\nc,1,0,0,1\nSum,1,1,2,4\n",
            "'Sum'",
        ),
    ] {
        let error = read(text.as_bytes()).unwrap_err();
        assert!(error.contains(named), "{text}: {error}");
        assert!(with(text, r#"{"layout": "matrix"}"#).is_ok(), "{text}");
    }

    let cross_table = parse(",a,b,c,d\na,0,1,1,0\nb,0,0,1,1\nc,1,0,0,0\n");
    assert_eq!(in_short(&cross_table), "a>b a>c b>c b>d c>a");
}

#[test]
fn all_pairs_with_two_other_values_are_refused() {
    for words in [
        ["absent", "tie"],
        ["none", "friend"],
        ["2", "1"],
        ["NA", "x"],
    ] {
        let rows = all_pairs(words, |one, other| one != other);
        for text in numbered_forms(&["ego", "alter", "tie"], &rows) {
            let error = read(text.as_bytes()).unwrap_err();
            assert!(error.contains("write 1 and 0"), "{text}: {error}");
            assert!(with(&text, r#"{"weights": false}"#).is_ok());
        }
    }
}
