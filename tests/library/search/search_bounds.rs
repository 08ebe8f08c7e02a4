//! Searches and their bounds, as users write and read them.

use synod::catalog::{self, PROTOCOLS, Setup};
use synod::i18n::Language;
use synod::model::{NodeId, NodeNames};
use synod::search::parse::describe_bounds;
use synod::search::{Bounds, Granularity, SearchRequest, as_options, dead_end_bounds, default_bounds, parse};

fn raft(text: &str) -> Result<SearchRequest, (String, Option<usize>)> {
    let start = Setup::new(catalog::protocol("raft").expect("there is raft")).start();
    parse(text, &*start.expect("it starts")).map_err(|error| (error.message.key.into_owned(), error.column))
}

#[test]
fn an_expression_and_its_bounds_are_separated() {
    let profile = catalog::protocol("raft").expect("there is raft").profile;
    let asked = raft(" leaders|length > 1  --crashes 2 --states=any --grain message --ask n1,n3").unwrap();
    assert_eq!(asked.goal.as_deref(), Some(" leaders|length > 1"));
    let nodes = [1, 3].into_iter().filter_map(NodeId::new).collect();
    let bounds = Bounds {
        crashes: Some(2),
        states: None,
        granularity: Granularity::Message,
        request_targets: nodes,
        ..default_bounds(profile)
    };
    assert_eq!(asked.bounds_to_try, [bounds]);
    let inside = raft("'a --crashes 1' in log or 3 --2 == 5").unwrap();
    assert_eq!(inside.goal.as_deref(), Some("'a --crashes 1' in log or 3 --2 == 5"));
    let dead = raft("--dead-end --timeouts 1").unwrap();
    assert_eq!(
        dead,
        SearchRequest {
            goal: None,
            bounds_to_try: vec![Bounds { timeouts: Some(1), ..dead_end_bounds(profile) }]
        }
    );
    // The written form can be parsed again.
    let written = as_options(&asked.bounds_to_try[0], profile, NodeNames::STANDARD);
    assert_eq!(raft(&format!("true {written}")).unwrap().bounds_to_try, asked.bounds_to_try);
}

#[test]
fn errors_have_their_position() {
    for (text, key, column) in [
        ("", "error.search-what", 1),
        ("  --crashes 1", "error.search-what", 1),
        ("true --crashs 1", "error.search-bound", 6),
        ("true --dead-end", "error.search-bound", 6),
        ("true --crashes 1 2", "error.search-bound", 18),
        ("true --crashes", "error.search-value", 15),
        ("true --crashes 16", "error.bound", 16),
        ("true --crashes=x", "error.bound", 16),
        ("true --max-round 1", "error.other-protocol", 18),
        ("true --ask n1,n4", "error.node", 12),
        ("'领导' == 1 --grain x", "error.grain", 19),
    ] {
        assert_eq!(raft(text).unwrap_err(), (String::from(key), Some(column)), "{text}");
    }
}

#[test]
fn every_bound_has_a_description() {
    for profile in PROTOCOLS.iter().map(|entry| entry.profile) {
        for words in Language::all().map(Language::catalog) {
            let said = describe_bounds(&default_bounds(profile), profile, words);
            assert!(!said.contains("bound-") && !said.contains("{{"), "{said}");
        }
    }
}

#[test]
fn the_asked_nodes_are_reported_if_not_all_are() {
    let said = |name: &str, requests: u64| {
        let profile = catalog::protocol(name).unwrap().profile;
        let bounds = Bounds { requests: Some(requests), ..default_bounds(profile) };
        describe_bounds(&bounds, profile, Language::En.catalog())
    };
    assert!(said("paxos", 1).contains("requests go to: n1 n2"), "{}", said("paxos", 1));
    for (name, requests) in [("paxos", 0), ("raft", 1)] {
        assert!(!said(name, requests).contains("requests go to"), "{name}");
    }
}
