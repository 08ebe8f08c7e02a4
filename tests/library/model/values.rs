//! Values in commands: numbers, ballots, ranges, misspelled words, the store.

use synod::model::{Ballot, Datum, Distribution, Latency, NodeId, NodeSet, RandomSource, Store};
use synod::session::Session;
use synod::util::text::{clip, escape_controls, nearest, parse_number};

#[test]
fn the_nearest_word_must_be_similar() {
    let verbs = ["deliver", "drop", "duplicate", "hold", "heal", "step"];
    for (wrong, right) in [
        ("delvier", Some("deliver")),
        ("setp", Some("step")),
        ("Drop", Some("drop")),
        ("banana", None),
        ("", None),
    ] {
        assert_eq!(nearest(wrong, verbs), right, "{wrong}");
    }
}

#[test]
fn nothing_that_is_printed_moves_the_cursor() {
    assert_eq!(escape_controls("x=1 领导"), "x=1 领导");
    assert_eq!(escape_controls("a\u{1b}[2J\rb\u{202e}c"), "a\\u{1b}[2J\\u{d}b\\u{202e}c");
    assert_eq!((clip("abcd", 4), clip("abcde", 4)), ("abcd".into(), "abcd…".into()));
}

#[test]
fn numbers_have_no_sign_and_fit() {
    assert_eq!(parse_number("17"), Some(17));
    for wrong in ["", "-1", "+1", "1.0", "99999999999999999999", "１"] {
        assert_eq!(parse_number(wrong), None, "{wrong}");
    }
}

#[test]
fn ballots_order_by_round_then_node() {
    let ballot = |text: &str| text.parse::<Ballot>().unwrap();
    assert!(ballot("1.n3") < ballot("2.n1") && ballot("2.n1") < ballot("2.n2"));
    assert_eq!(ballot("12.n9").to_string(), "12.n9");
    assert_eq!(Ballot::from_key(ballot("12.n9").to_key()), Some(ballot("12.n9")));
    for wrong in ["0.n1", "n1", "1", "1.n0", "x.n1", "+1.n1", "99999999999999999999.n1"] {
        assert!(wrong.parse::<Ballot>().is_err(), "{wrong}");
    }
}

#[test]
fn each_link_has_its_own_latency_and_all_are_written_as_they_are_read() {
    for text in ["5..15", "7", "0,1..2/1..2,0", "0,1,20/1,0,20/20,20,0"] {
        assert_eq!(Latency::parse(text).unwrap().to_string(), text);
    }
    for wrong in ["", "x", "15..5", "0..10001", "1,2", "0,1/1", "1..2..3", "0,1/1,x"] {
        assert_eq!(Latency::parse(wrong), None, "{wrong}");
    }
    let (one, two) = (NodeId::FIRST, NodeId::new(2).unwrap());
    let matrix = Latency::parse("0,3/4..5,0").unwrap();
    assert_eq!((matrix.range_of_link(one, two), matrix.range_of_link(two, one)), (3..=3, 4..=5));
    assert_eq!((matrix.cluster_size(), Latency::default().cluster_size()), (Some(2), None));
    assert_eq!(Latency::default().range_of_link(two, one), 5..=15);
}

#[test]
fn percentiles_are_measured_values() {
    let values: Vec<Option<f64>> = (1..=200).rev().map(|value| Some(f64::from(value))).collect();
    assert_eq!(Distribution::of(String::new(), &values, false).quantiles, Some([1.0, 100.0, 198.0, 200.0]));
    let spread = Distribution::of(String::new(), &[None, Some(7.0), None], false);
    assert_eq!((spread.runs, spread.count, spread.quantiles), (3, 1, Some([7.0; 4])));
    assert_eq!(Distribution::of(String::new(), &[None], true).quantiles, None);
}

/// The value of key `a` and the whole store after these commands on a node.
fn after(node: u8, commands: &[&str]) -> (Datum, String) {
    let mut store = Store::default();
    for (command, command_index) in commands.iter().zip(1..) {
        store.execute(
            &(*command).into(),
            RandomSource { seed: 1, node: NodeId::new(node).unwrap(), command_index },
        );
    }
    (store.get("a"), Datum::from(store).to_string())
}

#[test]
fn keys_hold_numbers_and_texts_and_nothing_overflows() {
    let all = ["a=100", "a+=20", "a*=2", "b-=5", "c=hello", "c+=1", "x", "=3", "a b=1", "d*=7"];
    assert_eq!(after(1, &all), (Datum::Number(240), "a=240, b=-5, c=1, d=0".into()));
    assert_eq!(after(1, &["a=100", "a*=2", "a+=20"]).0, Datum::Number(220), "the order counts");
    assert_eq!(after(1, &["a=9223372036854775807", "a+=1", "a*=2"]).0, Datum::Number(i64::MAX as u64));
    let long = "99999999999999999999";
    assert_eq!(after(1, &[&format!("a={long}")]).0, Datum::Text(long.into()));
    assert_eq!(after(1, &["b=1"]).0, Datum::Nothing);
}

#[test]
fn random_commands_differ_by_node_and_are_reproducible() {
    for place in 1..50 {
        let commands = vec!["a=random"; place];
        let mut drawn: Vec<String> = (1..=9).map(|node| after(node, &commands).0.to_string()).collect();
        assert!(drawn.iter().all(|number| number.parse::<u8>().unwrap() < 100));
        assert_eq!(after(3, &commands).0.to_string(), drawn[2]);
        drawn.sort_unstable();
        drawn.dedup();
        assert_eq!(drawn.len(), 9);
    }
}

#[test]
fn node_names_read_back() {
    for node in NodeId::all(9) {
        assert_eq!(node.to_string().parse(), Ok(node));
    }
    for wrong in ["n0", "n10", "N1", "1", "", "n1 "] {
        assert_eq!(wrong.parse::<NodeId>(), Err(()), "{wrong:?}");
    }
}

#[test]
fn a_set_iterates_in_node_order() {
    let mut set: NodeSet = [9, 2, 5].into_iter().filter_map(NodeId::new).collect();
    let two = NodeId::new(2).unwrap();
    assert_eq!(set.iter().map(NodeId::number).collect::<Vec<_>>(), [2, 5, 9]);
    assert!(!set.insert(two) && set.remove(two) && !set.contains(two));
    assert_eq!(set.len(), 2);
}

#[test]
fn a_number_needs_quotes_only_if_it_misses_a_value_that_is_spelled_like_it() {
    for (value, text, needs_quotes) in [
        ("1.10", "1.10 not in chosen", true),
        ("1.10", "1.10 in chosen", true),
        ("1.10", "n1.accepted_value != 1.10", true),
        ("007", "chosen != [007]", true),
        ("-1.10", "-1.10 not in chosen", true),
        ("1.5", "1.50 in chosen", false),
        ("7", "chosen == [007]", false),
        ("1.10", "'1.10' in chosen", false),
        ("1.10", "1.1 not in chosen and 1.100 not in chosen and -1.10 not in chosen", false),
        ("1.10", "step != 1.10", false),
    ] {
        let (mut session, _) =
            Session::from_script(&format!("cluster paxos\npropose n1 {value}\nsettle")).unwrap();
        let error = session.read(&format!("expect {text}"), &mut |_| {}).err().map(|error| error.to_string());
        assert_eq!(error.map(|error| error.contains("quotes")), needs_quotes.then_some(true), "{text}");
    }
}
