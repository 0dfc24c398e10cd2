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
