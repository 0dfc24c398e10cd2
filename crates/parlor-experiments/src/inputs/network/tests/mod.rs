mod cells;
mod r_tables;

use super::*;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;

fn read(bytes: &[u8]) -> Result<EdgeList, String> {
    EdgeList::parse(&FileText::of(bytes)?, &NetworkOptions::default())
}

fn parse(text: &str) -> EdgeList {
    read(text.as_bytes()).unwrap_or_else(|error| panic!("{error}: {text}"))
}

/// Names of each pair.
fn pairs(list: &EdgeList) -> Vec<(&str, &str)> {
    let name = |place: u32| list.names[place as usize].as_str();
    list.follows
        .iter()
        .map(|(from, to)| (name(*from), name(*to)))
        .collect()
}

#[test]
fn an_edge_list_may_have_any_usual_form() {
    for (text, ends) in [
        (
            "follower,followed\nann,bo\nbo,cy\nann,bo\n",
            ["follower", "followed"],
        ),
        (
            "\u{feff}# made by hand\n\nann bo\nbo   cy\n",
            ["column 1", "column 2"],
        ),
        (
            "source\ttarget\tweight\r\nann\tbo\t3\r\nbo\tcy\t1\r\n",
            ["source", "target"],
        ),
        ("\"ann\";\"bo\"\n\"bo\";\"cy\"", ["column 1", "column 2"]),
        (
            "id,source,target,weight\n101,ann,bo,3\n102,bo,cy,1\n",
            ["source", "target"],
        ),
        (
            "weight,Target ,Source\n1.5,bo,ann\n2.0,cy,bo\n",
            ["Source", "Target"],
        ),
        ("source,target\rann,bo\rbo,cy\r", ["source", "target"]),
        ("ann bo {}\nbo cy {}\n", ["column 1", "column 2"]),
        (
            "ann bo {'weight': 1.5, 'since': 3}\nbo cy {'weight': 2, 'since': 4}\n",
            ["column 1", "column 2"],
        ),
        (
            "ann,bo,{'weight': 1.5}\nbo,cy,{}\n",
            ["column 1", "column 2"],
        ),
        ("ann bo\rbo cy\r", ["column 1", "column 2"]),
        ("ann;bo;0,5\nbo;cy;1,5\n", ["column 1", "column 2"]),
        ("1,ann,bo\n2,bo,cy\n", ["column 2", "column 3"]),
        (",source,target\n0,ann,bo\n1,bo,cy\n", ["source", "target"]),
        (
            "Lake report,,\n,,\nsource,target,weight\nann,bo,1\nbo,cy,1\n,,\n",
            ["source", "target"],
        ),
        (
            "sep=;\nuser_id;follower_id\nbo;ann\ncy;bo\n",
            ["follower_id", "user_id"],
        ),
        ("```csv\nfrom,to\nann,bo\nbo,cy\n```\n", ["from", "to"]),
        ("source,target\n,\nann,bo\nbo,cy\n", ["source", "target"]),
        (
            ",ann,bo,cy\nann,0,1,0\nbo,0,0,1\ncy,0,0,0\n",
            ["the rows", "the columns"],
        ),
        (
            "person,friend,weight\nann,bo,1\nbo,cy,2\n",
            ["person", "friend"],
        ),
    ] {
        let list = parse(text);
        let mut found = pairs(&list);
        found.sort_unstable();
        assert_eq!(found, [("ann", "bo"), ("bo", "cy")], "{text}");
        assert_eq!(list.ends, ends, "{text}");
    }
}

#[test]
fn quoted_names_may_contain_separators() {
    let list = parse(
        "source,target\n\"Fox, George\",\"Fell; Margaret\"\n\"Fell; Margaret\",\"Penn, William\"\n",
    );
    assert_eq!(
        list.names,
        ["Fox, George", "Fell; Margaret", "Penn, William"]
    );
    let list = parse("\"Ann Lee\" Bo\nBo \"Ann Lee\"\n");
    assert_eq!(list.names, ["Ann Lee", "Bo"]);
    let list = parse("user1,user2\nuser2,user3\n");
    assert_eq!(list.names.len(), 3, "these are no headings");
}

#[test]
fn the_summary_gives_the_counts_and_the_columns() {
    let rows: String = (0..1_999).map(|n| format!("{n},{}\n", n + 1)).collect();
    let list = parse(&format!("id_1,id_2\n{rows}"));
    assert_eq!(
        list.summary(),
        "2,000 accounts, 1,999 follows, from id_1 to id_2"
    );
    assert!(list.notes.is_empty() && list.spelling_note.is_none());
}

#[test]
fn an_undirected_self_follow_counts_once() {
    let list = parse("Source,Target,Type\nann,bo,Undirected\nbo,bo,Undirected\n");
    assert_eq!(
        list.notes,
        ["somebody follows themselves (1, the first in line 3): left out"]
    );
}

#[test]
fn self_follows_are_skipped_with_a_note() {
    let list = parse("source,target\nann,bo\nbo,cy\ncy,cy\ncy,ann\nann,bo\n");
    assert_eq!(pairs(&list), [("ann", "bo"), ("bo", "cy"), ("cy", "ann")]);
    assert!(
        list.notes[0].contains("themselves (1, the first in line 4)"),
        "{:?}",
        list.notes
    );
    assert!(list.notes[1].contains("duplicates"), "{:?}", list.notes);
}

#[test]
fn listed_accounts_whose_names_differ_invisibly_never_become_one() {
    for (one, other) in [
        ("Ann", "Ann "),
        ("Zo\u{eb}", "Zoe\u{308}"),
        ("Ann", "Ann\u{200b}"),
    ] {
        for labelled in [
            format!(
                "graph [ directed 1 node [ id 1 label \"{one}\" ] node [ id 2 label \"{other}\" ] \
                 node [ id 3 label \"Cy\" ] edge [ source 1 target 3 ] edge [ source 3 target 2 ] ]"
            ),
            format!("*Vertices 3\n1 \"{one}\"\n2 \"{other}\"\n3 Cy\n*Arcs\n1 3\n3 2\n"),
        ] {
            let list = parse(&labelled);
            assert_eq!(pairs(&list), [("1", "3"), ("3", "2")]);
            assert!(
                list.notes[0].contains("are the same name"),
                "{:?}",
                list.notes
            );
        }

        let graphml = format!(
            "<graphml><graph><node id='{one}'/><node id='{other}'/><node id='Cy'/>\
             <edge source='{one}' target='Cy'/></graph></graphml>"
        );
        let error_of = |text: &str| read(text.as_bytes()).map(|list| list.names).unwrap_err();
        assert!(error_of(&graphml).contains("have the same name"));

        // The cells of a table are trimmed before it is recognised as a matrix.
        let cause = if other.trim() == one {
            "not the same accounts"
        } else {
            "have the same name"
        };
        for matrix in [
            format!(",\"{one}\",\"{other}\",Cy\n\"{one}\",0,0,1\n\"{other}\",1,0,0\nCy,0,1,0\n"),
            format!("\"{one}\",\"{other}\",Cy\n0,0,1\n1,0,0\n0,1,0\n"),
        ] {
            assert!(error_of(&matrix).contains(cause), "{matrix}");
        }
    }
}

#[test]
fn graphs_of_other_programs_are_read() {
    for (text, right) in [
        (
            "<graphml><key id='d0' for='node' attr.name='label'/><graph edgedefault='directed'>\
             <node id='n0'><data key='d0'>Ann &amp; Bo</data></node><node id='n1'><data key='d0'>Cy</data></node>\
             <edge source='n0' target='n1'/></graph></graphml>",
            &[("Ann & Bo", "Cy")][..],
        ),
        (
            "<graphml><graph edgedefault='undirected'><node id='a'/><node id='b'/><edge source='a' target='b'/></graph></graphml>",
            &[("a", "b"), ("b", "a")],
        ),
        (
            "Creator \"x\"\ngraph\n[\n directed 1\n node [ id 1 label \"Ann &#38; Bo\" graphics [ x 1 ] ]\n node [ id 2 label \"Cy\" ]\n\
             edge [ source 1 target 2 value 3 ]\n]",
            &[("Ann & Bo", "Cy")],
        ),
        (
            "graph [ node [ id 1 ] node [ id 2 ] edge [ source 1 target 2 ] ]",
            &[("1", "2"), ("2", "1")],
        ),
        (
            "*Vertices 2\n1 \"Ann Lee\" 0.5 0.5\n2 Cy\n*Arcs\n1 2 3.5\n",
            &[("Ann Lee", "Cy")],
        ),
        (
            "*Vertices 3\r\n*Edgeslist\r\n1 2 3\r\n",
            &[("1", "2"), ("1", "3"), ("2", "1"), ("3", "1")],
        ),
        (
            "Source,Target,Type,Id\nann,bo,Undirected,0\n",
            &[("ann", "bo"), ("bo", "ann")],
        ),
    ] {
        assert_eq!(pairs(&parse(text)), right, "{text}");
    }
}

#[test]
fn a_malformed_file_is_rejected_with_the_reason_and_line() {
    for (text, wrong) in [
        (&b"ann,bo\nann cy\n"[..], "line 2 has one name"),
        (
            b"target,weight\nann,1.5\nbo,2\n",
            "name the column of the followers 'source'",
        ),
        (b"\0\xff\xfe\x00\x01", "line 1 is not UTF-8 text"),
        (b"", "fewer than two"),
        (b"{\"nodes\": []}", "this is JSON"),
        (b"<rss/>", "not GraphML"),
        (b"*Vertices 2\n*Arcs\n1 3\n", "line 3 names '3'"),
        (b"ann,ann\nbo,bo\n", "nobody in it follows anybody"),
    ] {
        let error = read(text).unwrap_err();
        assert!(error.contains(wrong), "{error}");
    }
    let long = format!("ann,{}\n", "b".repeat(201));
    assert!(read(long.as_bytes()).is_err());
    let many = format!("*Vertices {}\n*Arcs\n1 2\n", u64::MAX);
    assert!(
        read(many.as_bytes())
            .unwrap_err()
            .contains("which is the limit")
    );
}

fn xml(text: &str) -> String {
    quick_xml::escape::escape(text).into_owned()
}

/// A graph as each program would write it.
fn written(names: &[String], follows: &[(u32, u32)]) -> Vec<String> {
    let pairs = |line: &dyn Fn(usize, usize) -> String| -> String {
        follows
            .iter()
            .map(|(from, to)| line(*from as usize, *to as usize) + "\n")
            .collect()
    };
    let accounts = |line: &dyn Fn(usize) -> String| -> String {
        (0..names.len()).map(|place| line(place) + "\n").collect()
    };
    let quoted = |place: usize| format!("\"{}\"", names[place].replace('"', "\"\""));
    vec![
        "source,target\n".to_owned() + &pairs(&|a, b| format!("{},{}", quoted(a), quoted(b))),
        "weight;to;from\r".to_owned()
            + &pairs(&|a, b| format!("0,5;{};{}", quoted(b), quoted(a))).replace('\n', "\r"),
        format!(
            "<?xml version='1.0'?><graphml><graph edgedefault='directed'>{}{}</graph></graphml>",
            accounts(&|place| format!("<node id=\"{}\"/>", xml(&names[place]))),
            pairs(&|a, b| format!(
                "<edge source=\"{}\" target=\"{}\"/>",
                xml(&names[a]),
                xml(&names[b])
            ))
        ),
        format!(
            "graph [\ndirected 1\n{}{}]",
            accounts(&|place| format!("node [ id {place} label \"{}\" ]", xml(&names[place]))),
            pairs(&|a, b| format!("edge [ source {a} target {b} ]"))
        ),
        format!(
            "*Vertices {}\n{}*Arcs\n{}",
            names.len(),
            accounts(&|place| format!("{} \"{}\"", place + 1, names[place].replace('"', "'"))),
            pairs(&|a, b| format!("{} {} 1", a + 1, b + 1))
        ),
    ]
}

/// In a small table, `a;b` may be one name or two. If the reader has guessed two, it must name the setting that
/// corrects that.
fn parse_as_advised(text: &str) -> EdgeList {
    let list = parse(text);
    let advice = "write layout = \"pairs\" if each is one name";
    if !list.notes.iter().any(|note| note.contains(advice)) {
        return list;
    }

    let options = NetworkOptions {
        layout: Some(RowLayout::Pairs),
        ..NetworkOptions::default()
    };
    EdgeList::parse(&FileText::of(text.as_bytes()).unwrap(), &options).unwrap()
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 64,
        rng_seed: RngSeed::Fixed(7),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn the_output_of_each_supported_program_is_parsed(
        names in prop::collection::btree_set("[a-zà-ö一-龥][a-z ,;&<'|\\[]{0,8}[a-z]", 3..20),
        steps in prop::collection::vec(1..20_usize, 3..60),
    ) {
        let names: Vec<String> = names.into_iter().collect();
        let mut right = Vec::new();
        let mut from = 0;
        for step in steps {
            let to = (from + step) % names.len();
            if from != to {
                right.push((u32::try_from(from).unwrap(), u32::try_from(to).unwrap()));
            }
            from = to;
        }
        right.sort_unstable();
        right.dedup();
        prop_assume!(!right.is_empty());
        let shown = |pairs: &[(u32, u32)], names: &[String]| {
            let name = |place: u32| names[place as usize].clone();
            let mut shown: Vec<_> = pairs.iter().map(|(a, b)| (name(*a), name(*b))).collect();
            shown.sort();
            shown
        };
        for text in written(&names, &right) {
            let list = parse_as_advised(&text);
            prop_assert_eq!(shown(&list.follows, &list.names), shown(&right, &names), "{}", text);
        }
    }
}

#[test]
fn lines_ending_in_a_carriage_return_are_counted() {
    let error = read(b"source,target\r\"ann\",bo\rbo,cy\rcy,ann\rdee ann\r").unwrap_err();
    assert!(error.contains("line 5 has one name"), "{error}");
}

#[test]
fn similarly_spelled_names_are_reported() {
    for other in ["BO", "bo", "Bo.", "Ｂｏ"] {
        let list = parse(&format!("source,target\nAnn,Bo\n{other},Cy\n"));
        assert_eq!(list.names.len(), 4);
        let note = list.spelling_note.unwrap();
        assert!(note.contains(&format!("'{other}'")), "{note}");
    }
}

fn in_short(list: &EdgeList) -> String {
    let mut pairs: Vec<_> = pairs(list)
        .iter()
        .map(|(one, other)| format!("{one}>{other}"))
        .collect();
    pairs.sort();
    pairs.join(" ")
}

#[test]
fn ties_go_both_ways_where_the_file_says_so() {
    let gexf = "<gexf><graph defaultedgetype='undirected'><node id='a' label='1'/><node id='b' label='2'/><edge source='a' target='b'/></graph></gexf>";
    for (text, right) in [
        (gexf, "1>2 2>1"),
        (&gexf.replace("<edge", "<edge type='directed'"), "1>2"),
        ("# Undirected graph\n1\t2\n", "1>2 2>1"),
        ("# Directed graph, made of an undirected one\n1\t2\n", "1>2"),
        ("% sym unweighted\n1 2\n", "1>2 2>1"),
        ("% asym unweighted\n1 2\n", "1>2"),
        ("% bip unweighted\n1 1\n", "1>b1 b1>1"),
        (
            "%%MatrixMarket matrix coordinate pattern symmetric\n3 3 1\n2 1\n",
            "1>2 2>1",
        ),
        ("% a comment\n*Vertices 2\n*Edges\n1 2\n", "1>2 2>1"),
    ] {
        assert_eq!(in_short(&parse(text)), right, "{text}");
    }
}

#[test]
fn a_guess_about_a_table_comes_with_a_note() {
    for (text, right, note) in [
        (
            "\"from\" \"to\"\n\"1\" \"ann\" \"bo\"\n\"2\" \"bo\" \"cy\"\n",
            "ann>bo bo>cy",
            "row names",
        ),
        ("0,1,1\n1,0,0\n0,0,0\n", "0>1 0>2 1>0", "matrix"),
        (",a,b\na,NA,True\nb,False,NA\n", "a>b", "missing"),
        (
            "Kuka;Ketä\nann;bo\nbo;cy\n",
            "ann>bo bo>cy",
            "read as headings",
        ),
        ("ann;bo\ncy;dee\n", "ann>bo cy>dee", "read as accounts"),
        (
            "source,target\nann,#tea\n#tea,bo\n# so, far\n",
            "#tea>bo ann>#tea",
            "read as ties",
        ),
        ("20 1 2\n20 2 3\n40 3 1\n", "1>2 2>3 3>1", "a guess"),
        ("1 2 1\n2 3 1\n3 1 2\n", "1>2 2>3 3>1", "a guess"),
        ("2024-01-01 10:00 ann bo\n", "ann>bo", "a guess"),
        ("source,target\nann,bo,cy\n", "ann>bo", "more cells"),
    ] {
        let list = parse(text);
        assert_eq!(in_short(&list), right, "{text}");
        assert!(
            list.notes.concat().contains(note),
            "{text}: {:?}",
            list.notes
        );
    }
}

#[test]
fn options_override_the_guesses() {
    let with = |text: &str, columns: &str, directed| {
        let options = NetworkOptions {
            columns: serde_json::from_str(columns).unwrap(),
            directed,
            ..NetworkOptions::default()
        };
        EdgeList::parse(&FileText::of(text.as_bytes()).unwrap(), &options)
            .map(|list| in_short(&list))
    };
    assert_eq!(
        with("p,q,r\na,b,c\n", r#"["r", "P"]"#, None).unwrap(),
        "c>a"
    );
    assert_eq!(with("a,b,c\n", "[2, 3]", Some(false)).unwrap(), "b>c c>b");
    assert!(
        with("a,b\n", "[1, 3]", None)
            .unwrap_err()
            .contains("from 1 to 2")
    );
    assert!(
        with("*Vertices 2\n*Arcs\n1 2\n", "[1, 2]", None)
            .unwrap_err()
            .contains("no effect")
    );
}

/// A workbook with one row: `a&b`, and a cell with this content.
fn workbook(second_cell: &str) -> Vec<u8> {
    use std::io::{Cursor, Write};
    let mut xlsx = zip::ZipWriter::new(Cursor::new(Vec::new()));
    for (path, xml) in [
        (
            "_rels/.rels",
            "<Relationships><Relationship Id='r0' Target='xl/workbook.xml' \
             Type='http://schemas.openxmlformats.org/officeDocument/2006/relationships/officeDocument'/></Relationships>",
        ),
        (
            "xl/workbook.xml",
            "<workbook><sheets><sheet name='Ties' r:id='r1'/></sheets></workbook>",
        ),
        (
            "xl/_rels/workbook.xml.rels",
            "<Relationships><Relationship Id='r1' Target='worksheets/one.xml' \
             Type='http://schemas.openxmlformats.org/officeDocument/2006/relationships/worksheet'/></Relationships>",
        ),
        (
            "xl/sharedStrings.xml",
            "<sst><si><r><t>a&amp;</t></r><r><t>b</t></r></si></sst>",
        ),
        (
            "xl/worksheets/one.xml",
            &format!(
                "<worksheet><sheetData><row r='2'><c r='A2' t='s'><v>0</v></c><c r='B2'>{second_cell}</c></row>\
             </sheetData></worksheet>"
            ),
        ),
    ] {
        xlsx.start_file(path, zip::write::SimpleFileOptions::default())
            .unwrap();
        xlsx.write_all(xml.as_bytes()).unwrap();
    }
    xlsx.finish().unwrap().into_inner()
}

#[test]
fn an_id_that_a_workbook_has_rounded_is_refused() {
    let exact = read(&workbook("<v>1234567890123456</v>")).unwrap();
    assert_eq!(in_short(&exact), "a&b>1234567890123456");
    let refusal = read(&workbook("<v>1234567890123456789</v>")).unwrap_err();
    assert!(refusal.contains("lost its last digits"), "{refusal}");
}

#[test]
fn gzip_and_excel_are_unpacked() {
    use std::io::Write;
    let mut gzip = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
    gzip.write_all(b"a&b,7\n").unwrap();
    for file in [gzip.finish().unwrap(), workbook("<f>3+4</f><v>7</v>")] {
        assert_eq!(in_short(&read(&file).unwrap()), "a&b>7");
        assert!(read(&file[..20]).unwrap_err().contains("damaged"));
    }
}
