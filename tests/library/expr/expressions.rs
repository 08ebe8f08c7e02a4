//! Expressions have the same results as in minijinja, and errors have their position.

use crate::common::stopwatch::Stopwatch;
use crate::common::tier::{by_tier, is_in_time};
use minijinja::value::Serde;
use minijinja::{Environment, Value};
use proptest::prelude::*;
use proptest::strategy::Union;
use proptest::test_runner::TestRunner;
use std::collections::BTreeMap;
use synod::catalog::{self, Setup};
use synod::expr::CompiledExpr;
use synod::expr::fact_table;
use synod::model::{Facts, NodeFacts};
use synod::session::Session;

/// n1 leads and has two entries, which n2 has, too; n3 is down.
fn facts(protocol: &str) -> Facts {
    let mut session = Session::new(Setup::new(catalog::protocol(protocol).unwrap())).unwrap();
    let lines = match protocol {
        "raft" => {
            vec!["fire n1 election", "settle", "request n1 b", "settle", "crash n3", "request n1 a", "settle"]
        }
        _ => vec!["request n1 X", "deliver n1>n2 prepare"],
    };
    lines.iter().for_each(|line| drop(session.read(line, &mut |_| {}).unwrap()));
    session.facts()
}

fn question(text: &str, facts: &Facts) -> CompiledExpr {
    CompiledExpr::new(text, facts.profile, facts.config.nodes)
        .unwrap_or_else(|error| panic!("{text}: {error:?}"))
}

/// The same facts for minijinja, copied completely.
fn context(facts: &Facts) -> BTreeMap<String, Value> {
    let node = |node: &NodeFacts| -> BTreeMap<&str, Value> {
        let fields = fact_table::node(facts.profile);
        fields.map(|field| (field.name, Value::from(Serde(node.field(field.name).unwrap())))).collect()
    };
    let nodes: Vec<Value> = facts.nodes.iter().map(|one| Value::from(node(one))).collect();
    let mut context: BTreeMap<String, Value> =
        facts.nodes.iter().zip(&nodes).map(|(node, value)| (node.id.to_string(), value.clone())).collect();
    context.extend([
        ("nodes".into(), Value::from(nodes)),
        ("quorum".into(), Value::from(facts.config.quorum())),
    ]);
    context
}

/// A minijinja value as synod writes it.
fn shown(value: &Value) -> String {
    match value.kind() {
        minijinja::value::ValueKind::Bool => value.is_true().to_string(),
        minijinja::value::ValueKind::Seq | minijinja::value::ValueKind::Iterable => {
            let items: Vec<String> = value.try_iter().unwrap().map(|item| shown(&item)).collect();
            format!("[{}]", items.join(", "))
        }
        _ => value.to_string(),
    }
}

type Texts = BoxedStrategy<String>;

fn one_of(texts: &[&str]) -> Texts {
    Union::new(texts.iter().map(|text| Just(String::from(*text)))).boxed()
}

/// Puts expressions into the gaps of these patterns: numbers for `#`, texts for `$`, lists of texts for `@`, and
/// conditions for `?`. Brackets are not added, so the parsers must apply the precedence.
fn filled(patterns: &[&'static str], [numbers, texts, lists, conditions]: &[Texts; 4]) -> Texts {
    let one = |pattern: &&'static str| {
        let parts = pattern.chars().map(|letter| match letter {
            '#' => numbers.clone(),
            '$' => texts.clone(),
            '@' => lists.clone(),
            '?' => conditions.clone(),
            letter => Just(String::from(letter)).boxed(),
        });
        parts.collect::<Vec<_>>().prop_map(|parts| parts.concat())
    };
    Union::new(patterns.iter().map(one)).boxed()
}

/// Patterns for numbers, with the gaps explained above.
const NUMBERS: &[&str] = &[
    "# + #",
    "# - #",
    "# * #",
    "# / 2",
    "# // 2",
    "# % 3",
    "(#)",
    "(-#)",
    "(# if ? else #)",
    "@|length",
    "[#, #, #]|max",
    "[#, #]|min",
    "[#, #]|sum",
    "(#)|round|int",
    "(#)|round(1)",
    "[#, #]|sort|first",
    "@|select('in', @)|list|length",
    "[#, #]|reject('gt', #)|list|length",
    "nodes|selectattr('current_term', 'le', #)|list|length",
    "nodes|map(attribute='log')|map('length')|sum",
];

const TEXTS: &[&str] = &["$", "($ if ? else $)", "@|join(', ')", "@|last", "[$, $]|first", "[$, $]|max"];

const LISTS: &[&str] =
    &["[$]", "[$, $]", "@|sort", "@|reverse|list", "@|unique|list", "nodes|map(attribute='id')|list"];

const CONDITIONS: &[&str] = &[
    "# == #",
    "# != #",
    "# < #",
    "# >= #",
    "# < # <= #",
    "$ == $",
    "$ < $",
    "@ == @",
    "$ in @",
    "$ not in @",
    "not ?",
    "? and ?",
    "? or ?",
    "(?)",
    "$ is in @",
    "# is eq(#)",
    "{'a': #}.a == #",
    "{'a': #} == {'a': #}",
];

/// Conditions built from smaller expressions in this many levels.
fn conditions(levels: usize) -> [Texts; 4] {
    let mut known = [
        one_of(&[
            "0",
            "1",
            "2",
            "3",
            "2.5",
            "quorum",
            "n1.current_term",
            "n2.log|length",
            "n1.log[-1].index",
        ]),
        one_of(&["'a'", "\"b\"", "'leader'", "n1.role", "n2.role", "n1.log[0].command", "nodes[1].id"]),
        one_of(&["['a', 'b']", "n1.votes_granted", "n2.log|map(attribute='command')|list"]),
        one_of(&["true", "false", "n2.up", "not n3.up", "n3.leader is none", "n1.leader is not none"]),
    ];
    for _ in 0..levels {
        known = [NUMBERS, TEXTS, LISTS, CONDITIONS].map(|patterns| filled(patterns, &known));
    }
    known
}

/// minijinja rounds a half to the even neighbor, but stored lessons rely on its being rounded away from zero.
fn round_away_from_zero(value: Value, places: Option<i32>) -> Result<Value, minijinja::Error> {
    if value.is_integer() {
        return Ok(value);
    }
    let scale = 10_f64.powi(places.unwrap_or(0));
    Ok(Value::from((f64::try_from(value)? * scale).round() / scale))
}

/// Of equal items, such as 1 and 1.0, minijinja takes the first. Neither is wrong, so synod's results stay.
fn last_maximum(items: Value) -> Result<Option<Value>, minijinja::Error> {
    Ok(items.try_iter()?.max())
}

#[test]
fn the_last_of_equal_items_is_the_maximum() {
    let facts = facts("raft");
    for (text, value) in [("[2 / 2, 1]|max", "1"), ("[1, 2 / 2]|max", "1.0")] {
        assert_eq!(question(text, &facts).value(&facts).unwrap(), value, "{text}");
    }
}

#[test]
fn a_half_is_rounded_away_from_zero() {
    let facts = facts("raft");
    for (text, value) in
        [("0.5|round|int", "1"), ("2.5|round|int", "3"), ("(-2.5)|round|int", "-3"), ("0.25|round(1)", "0.3")]
    {
        assert_eq!(question(text, &facts).value(&facts).unwrap(), value, "{text}");
    }
}

#[test]
fn a_remainder_is_the_same_for_integers_and_fractions() {
    let facts = facts("raft");
    let value = |text: &str| question(text, &facts).value(&facts).unwrap();
    assert_eq!(value("(-2.5) % 3"), "0.5");
    assert_eq!(value("(-6 / 2) % 3"), "0.0");

    for left in -7..=7 {
        for right in [-3, 2, 3] {
            let text = format!("({left} / 1) % ({right}) == ({left}) % ({right})");
            assert_eq!(value(&text), "true", "{text}");
        }
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn results_agree_with_minijinja() {
    let facts = facts("raft");
    let (context, mut env) = (Value::from(context(&facts)), Environment::new());
    env.add_filter("round", round_away_from_zero);
    env.add_filter("max", last_maximum);
    let (mut answered, mut runner) = (0, TestRunner::deterministic());
    for strategy in conditions(3) {
        for _ in 0..by_tier(100, 2_000) {
            let text = strategy.new_tree(&mut runner).unwrap().current();
            let theirs = env.compile_expression(&text).and_then(|expression| expression.eval(&context));
            let (Ok(theirs), true) = (theirs, text.len() < 600) else { continue };
            let Ok(asked) = CompiledExpr::new(&text, facts.profile, 3) else { continue };
            assert_eq!(asked.value(&facts).ok(), Some(shown(&theirs)), "{text}");
            answered += 1;
        }
    }
    assert!(answered > by_tier(250, 5_000), "only {answered} were answered by both");
}

#[test]
fn comparisons_with_nothing_are_false() {
    let (raft, paxos) = (facts("raft"), facts("paxos"));
    for (text, value) in [
        ("n3.leader == 'n1'", "false"),
        ("n3.leader != 'n1'", "false"),
        ("n3.leader", "–"),
        ("n1.log[7].command is none", "true"),
        ("n1.log[7] is defined or not n3.leader is defined", "false"),
        ("n1.next_index.n2", "3"),
        ("n1.next_index == {'n3': n1.next_index.n3, 'n2': 3}", "true"),
        ("n1.log[0] == {'command': 'b', 'term': 1, 'index': 1}", "true"),
        ("leaders == ['n1'] and 'n1' in leaders", "true"),
        ("leaders_of(1)", "[n1]"),
        ("(n1.log + n2.log)|length", "4"),
        ("twin.n1.up or twin.leaders_of(1)|length > 0", "false"),
    ] {
        assert_eq!(question(text, &raft).value(&raft).unwrap(), value, "{text}");
    }
    for (text, value) in [
        ("n2.promised == '1.n1' and n2.promised == ballot('1.n1')", "true"),
        ("n2.promised < '2.n1' and '1.n2' > n2.promised", "true"),
        ("n2.promised.round + 1", "2"),
        ("nodes|map(attribute='promised')|max", "1.n1"),
        ("nodes|selectattr('promised.proposer', 'eq', 'n1')|map(attribute='id')|join", "n2"),
        ("n3.promised.round is none", "true"),
    ] {
        assert_eq!(question(text, &paxos).value(&paxos).unwrap(), value, "{text}");
    }
}

#[test]
fn errors_have_their_position() {
    let facts = facts("raft");
    for (text, key, column, nearest) in [
        ("n1.curent_term > 1", "error.fact", 4, Some("current_term")),
        ("n1.up and ledaers|length", "error.fact", 11, Some("leaders")),
        ("n1.role == Leader", "error.fact-or-text", 12, Some("leaders")),
        ("n7.up", "error.node", 1, None),
        ("n1.log[0].comand == 'a'", "error.fact", 11, Some("command")),
        ("nodes|map(attribute='curent_term')|list", "error.fact", 22, Some("current_term")),
        ("nodes|lenght", "error.filter", 7, Some("length")),
        ("nodes|select('eg', 1)", "error.test", 15, Some("eq")),
        ("nodes|selectattr('up', 'eq')", "error.filter-values", 7, None),
        ("nodes|length(3)", "error.filter-values", 7, None),
        ("n1.leader is nothing", "error.test", 14, None),
        ("n1.leader == none", "error.compare-none", 14, None),
        ("n1.up = true", "error.equals", 7, None),
        ("(n1.up", "error.bracket", 1, None),
        ("n1.up)", "error.bracket", 6, None),
        ("nodes|select('none'", "error.bracket", 13, None),
        ("n1.role == 'leader", "error.bracket", 12, None),
        ("n1.current_term >", "error.value", 18, None),
        ("(1 + ) > 2", "error.value", 6, None),
        ("领 == 1", "error.fact", 1, None),
        ("n1.up & n2.up", "error.expression", 7, Some("and")),
        ("leaders_of > 1", "error.call", 1, None),
        ("'Election Safety' in violated", "error.never", 2, Some("election_safety")),
        ("n1.up and n1.role != 'leder'", "error.never", 23, Some("leader")),
        ("'forget-vot' in twin.broken", "error.never", 2, Some("forget-vote")),
        ("messages|rejectattr('kind', 'eq', 'apend')", "error.never", 36, Some("append")),
        ("nodes|map(attribute='role')|unique|list == ['folower']", "error.never", 46, Some("follower")),
        ("(clients|last).state is eq 'wating'", "error.never", 29, Some("waiting")),
        ("[n1.role, 'x'] == ['x'] or led[0].node == 'n12'", "error.never", 44, Some("n1")),
        ("violated == 'election_safety'", "error.text-and-list", 14, None),
        ("n1.log|length == '2'", "error.no-text", 19, None),
    ] {
        let error = CompiledExpr::new(text, facts.profile, 3).unwrap_err();
        let found = (&*error.message.key, error.column, error.suggestion.as_deref());
        assert_eq!(found, (key, Some(column), nearest), "{text}");
    }
    // Clients' texts, and keys that they choose, can be anything.
    for text in [
        "n1.log[0].command == 'leder' or 'b' in told",
        "n1.store.role == 'leder' or 'rol' in n1.store",
        "'lead' in n1.role and n3.leader != 'n9'",
        "{'role': 'x'}.role == 'leder'",
        "n1.role in 'a leader'",
    ] {
        assert!(question(text, &facts).holds(&facts).is_ok(), "{text}");
    }
    for (text, key) in [
        ("n1.role < 3", "error.order"),
        ("n1.role + 1", "error.reckon"),
        ("1 // 0", "error.reckon"),
        ("1|length", "error.filter-value"),
        ("leaders_of('a')", "error.call"),
        ("nodes|map(attribute='command')", "error.fact"),
    ] {
        assert_eq!(question(text, &facts).value(&facts).unwrap_err().message.key, key, "{text}");
    }
}

#[test]
fn an_expression_is_explained_by_its_operands() {
    let facts = facts("raft");
    let parts = |text: &str| question(text, &facts).parts(&facts);
    let pairs = |pairs: &[(&str, &str)]| -> Vec<(String, String)> {
        pairs.iter().map(|(part, value)| (String::from(*part), String::from(*value))).collect()
    };
    assert_eq!(parts("n2.up or n1.up and n3.up"), pairs(&[("n2.up", "true"), ("n1.up and n3.up", "false")]));
    assert_eq!(parts("n1.log|length == 3"), pairs(&[("n1.log|length", "2")]));
    assert_eq!(parts("not n1.leader is none"), pairs(&[("n1.leader", "n1")]));
    assert_eq!(parts("n1.log|length + 1"), []);
    let reasons = question("n2.up and (n3.up or n1.log == [])", &facts).reasons(&facts);
    let inner = [
        ("n2.up", "true"),
        ("(n3.up or n1.log == [])", "false"),
        ("n3.up", "false"),
        ("n1.log == []", "false"),
    ];
    assert_eq!(reasons, pairs(&inner));
    let all = |text: &str| question(text, &facts).condition_texts();
    assert_eq!(all("n1.up and (n2.up or n3.up) and not n3.up"), ["n1.up", "(n2.up or n3.up)", "not n3.up"]);
    assert_eq!(all(" n1.up or n2.up and n3.up "), ["n1.up or n2.up and n3.up"]);
}

/// Every value that a filter reads counts, up to a limit.
#[test]
fn expressions_about_long_logs_take_less_than_a_second() {
    let mut facts = facts("raft");
    let entry = |place: u64| synod::model::log::Entry {
        term: 1,
        command: Some(place.to_string().into()),
        request_number: 0,
    };
    let log: synod::model::log::Log = (0..5_000).map(entry).collect();
    facts.safety.acknowledged = log;
    for (text, answered) in [
        ("told|length == 5000 and '77' in told", true),
        ("told|sort|last == '999'", true),
        ("told|select('in', told)|list|length > 0", false),
        ("told|unique|list|length > 0", false),
        (
            "told|join('aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa')|join('aaaaaaaaaaaaaaaaaaaaaaaaaa')|length > 3",
            false,
        ),
    ] {
        let stopwatch = Stopwatch::start();
        assert_eq!(question(text, &facts).holds(&facts).is_ok(), answered, "{text}");
        let took = stopwatch.used();
        assert!(is_in_time(took, std::time::Duration::from_secs(1)), "{text}: {took:?}");
    }
}
