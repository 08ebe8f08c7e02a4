//! Whether a state that was set with `given` can occur. For Paxos, the verdicts are compared with all reachable states.

use crate::common::sessions::session_from_script;
use crate::common::tier::{by_tier, sample};
use std::collections::{BTreeMap, BTreeSet};
use synod::i18n::Language;
use synod::session::Session;
use synod::sim::script::LocatedText;
use synod::util::text::join;

const VALUES: [&str; 3] = ["red", "blue", "green"];

/// A ballot, counted from 1, and the index of its value.
type Proposal = Option<(u8, u8)>;

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
enum Phase {
    /// The acceptors that have promised, as bits, and the highest proposal that they reported.
    Prepare(u8, Proposal),
    Propose(u8),
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct State {
    promised: Vec<u8>,
    accepted: Vec<Proposal>,
    ballots: Vec<Phase>,
}

/// The states after any one acceptor has handled any one request.
fn successors(state: &State) -> Vec<State> {
    let (nodes, mut all) = (state.promised.len(), Vec::new());
    for (index, phase) in state.ballots.iter().enumerate() {
        let ballot = index as u8 + 1;
        for node in (0..nodes).filter(|node| state.promised[*node] <= ballot) {
            let mut next = state.clone();
            next.promised[node] = ballot;
            all.push(next.clone());
            match *phase {
                Phase::Propose(value) => {
                    all.push(State { accepted: with(&state.accepted, 1 << node, (ballot, value)), ..next })
                }
                Phase::Prepare(promises, reported) => {
                    let (promises, reported) = (promises | 1 << node, reported.max(state.accepted[node]));
                    let phases = match promises.count_ones() as usize > nodes / 2 {
                        true => allowed(reported).map(Phase::Propose).collect(),
                        false => vec![Phase::Prepare(promises, reported)],
                    };
                    for phase in phases {
                        next.ballots[index] = phase;
                        all.push(next.clone());
                    }
                }
            }
        }
    }
    all
}

fn allowed(reported: Proposal) -> impl Iterator<Item = u8> {
    (0..VALUES.len() as u8).filter(move |value| reported.is_none_or(|(_, own)| own == *value))
}

fn with(accepted: &[Proposal], nodes: u8, proposal: (u8, u8)) -> Vec<Proposal> {
    accepted
        .iter()
        .enumerate()
        .map(|(node, own)| if nodes >> node & 1 == 1 { Some(proposal) } else { *own })
        .collect()
}

/// The accepted proposals that some interleaving of messages reaches, each with the promises that can go with them.
fn reachable(nodes: usize, ballots: usize) -> BTreeMap<Vec<Proposal>, BTreeSet<Vec<u8>>> {
    let start = State {
        promised: vec![0; nodes],
        accepted: vec![None; nodes],
        ballots: vec![Phase::Prepare(0, None); ballots],
    };
    let (mut seen, mut open, mut all) =
        (BTreeSet::from([start.clone()]), vec![start], BTreeMap::<_, BTreeSet<_>>::new());
    while let Some(state) = open.pop() {
        open.extend(successors(&state).into_iter().filter(|next| seen.insert(next.clone())));
        all.entry(state.accepted).or_default().insert(state.promised);
    }
    all
}

/// The same proposals, found much faster by running one ballot after another.
fn reachable_in_order(nodes: usize, ballots: u8) -> BTreeSet<Vec<Proposal>> {
    let mut all = BTreeSet::from([vec![None; nodes]]);
    for ballot in 1..=ballots {
        for accepted in all.clone() {
            let highest = |set: u8| {
                (0..nodes).filter(|node| set >> node & 1 == 1).filter_map(|node| accepted[node]).max()
            };
            let majorities = (0..1_u8 << nodes).filter(|set| set.count_ones() as usize > nodes / 2);
            for value in BTreeSet::from_iter(majorities.map(highest).flat_map(allowed)) {
                all.extend((1..1_u8 << nodes).map(|set| with(&accepted, set, (ballot, value))));
            }
        }
    }
    all
}

/// Every assignment of proposals in which no ballot has two values.
fn assignments(nodes: usize, ballots: u8) -> Vec<Vec<Proposal>> {
    let proposals = || (1..=ballots).flat_map(|ballot| allowed(None).map(move |value| Some((ballot, value))));
    let extend = |before: Vec<Proposal>| {
        let fits =
            |new: &Proposal| before.iter().all(|old| old == new || old.map(|it| it.0) != new.map(|it| it.0));
        proposals().chain([None]).filter(fits).map(|new| [&before[..], &[new]].concat()).collect::<Vec<_>>()
    };
    (0..nodes).fold(vec![Vec::new()], |all, _| all.into_iter().flat_map(extend).collect())
}

fn show(session: &Session, view: &str) -> String {
    session.show(Some(&LocatedText { text: view.into(), column: 1 }), Language::En.catalog()).unwrap()
}

/// Asserts the verdict on a state, and that the printed run of a possible one reaches it. A promise of 0 is omitted.
fn assert_verdict(accepted: &[Proposal], promised: &[u8], is_plain: bool, can_occur: bool) {
    let nodes = accepted.len() as u8;
    let name = |ballot: u8| {
        if is_plain {
            ballot.to_string()
        } else {
            format!("{}.{}", (ballot - 1) / nodes + 1, (ballot - 1) % nodes + 1)
        }
    };
    let parts = accepted.iter().zip(promised).zip(1..).map(|((accepted, promised), node)| {
        let accepted =
            accepted.map(|(ballot, value)| format!(" {}:{}", name(ballot), VALUES[usize::from(value)]));
        let promised = (*promised > 0).then(|| format!(" promised={}", name(*promised)));
        format!("n{node}{}{}", accepted.unwrap_or_default(), promised.unwrap_or_default())
    });
    let script = format!("cluster paxos nodes={nodes}\ngiven {}", join(parts, "; "));
    let session = session_from_script(&script);
    let printed = show(&session, "given");
    assert_eq!(session.given_contradiction().is_none(), can_occur, "{script}\n{printed}");
    if can_occur {
        let (given, reached) = (session.facts(), session_from_script(&printed).facts());
        for ((given, reached), promised) in given.nodes.iter().zip(&reached.nodes).zip(promised) {
            let fields = ["accepted_ballot", "accepted_value"]
                .into_iter()
                .chain((*promised > 0).then_some("promised"));
            for field in fields {
                assert!(
                    given.field(field).is_some() && given.field(field) == reached.field(field),
                    "{script}\n{printed}"
                );
            }
        }
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn paxos_verdicts_agree_with_all_interleavings() {
    let ballots = by_tier(2, 4);
    let (reachable, mut counts) = (reachable(3, usize::from(ballots)), [0; 2]);
    assert!(reachable.keys().eq(&reachable_in_order(3, ballots)));
    let choices = || 0..=ballots;
    let promises = || choices().flat_map(|a| choices().flat_map(move |b| choices().map(move |c| [a, b, c])));
    let states = assignments(3, ballots)
        .into_iter()
        .flat_map(|accepted| promises().map(move |promised| (accepted.clone(), promised)));
    let is_consistent = |(accepted, promised): &(Vec<Proposal>, [u8; 3])| {
        accepted.iter().zip(promised).all(|(accepted, promised)| {
            *promised == 0 || accepted.is_none_or(|(ballot, _)| ballot <= *promised)
        })
    };
    for (index, (accepted, promised)) in states.filter(is_consistent).step_by(by_tier(11, 7)).enumerate() {
        let matches =
            |real: &Vec<u8>| real.iter().zip(promised).all(|(real, given)| given == 0 || given == *real);
        let can_occur = reachable.get(&accepted).is_some_and(|all| all.iter().any(matches));
        assert_verdict(&accepted, &promised, index % 2 == 0, can_occur);
        counts[usize::from(can_occur)] += 1;
    }
    assert!(counts.iter().all(|count| *count > 5), "{counts:?}");
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn paxos_verdicts_agree_with_the_reachable_proposals_of_larger_clusters() {
    for (nodes, ballots, step) in
        by_tier(&[(3, 4, 1)][..], &[(1, 3, 1), (2, 4, 1), (3, 6, 1), (4, 5, 13), (5, 4, 37)])
    {
        let (reachable, mut counts) = (reachable_in_order(*nodes, *ballots), [0; 2]);
        for (index, accepted) in
            sample(assignments(*nodes, *ballots).into_iter().step_by(*step), 13).enumerate()
        {
            assert_verdict(&accepted, &vec![0; *nodes], index % 2 == 0, reachable.contains(&accepted));
            counts[usize::from(reachable.contains(&accepted))] += 1;
        }
        assert!(*nodes == 1 || counts.iter().all(|count| *count > 5), "{counts:?}");
    }
}

#[test]
fn every_given_state_gets_a_verdict_with_its_real_reason() {
    for (protocol, given, verdict) in [
        ("paxos", "n1 1.1:red; n2 1.2:red; n3 1.3:green", "Ballot 1.n3 cannot carry green."),
        ("paxos", "n1 1.1:red; n2 1.2:blue; n3 1.3:green", "Ballot 1.n3 cannot carry green."),
        ("paxos", "n1 1:red; n2 2:red; n3 3:green", "cannot carry green."),
        // Green is accepted with ballot 2 and overwritten.
        ("paxos", "n1 1:red; n2 3:red; n3 4:green", "# This run"),
        ("paxos", "n1 2.1:red; n2 promised=1.1; n3 promised=1.2", "only n1 can have promised it"),
        ("paxos", "n1 500:red; n2 500:red", "n1 and n2 accept red.\nballot n1 500\n"),
        ("paxos", "n1 500:red", "# Ballot 500.n1: n1 and n2 promise, and n1 accepts red."),
        ("paxos", "n1 promised=7", "# Ballot 7.n1: n1 promises, but no value is proposed."),
        ("multi-paxos", "n1 -,1.1:a; n2 -,1.2:a; n3 -,1.3:b", "In slot 2, ballot 1.n3 cannot carry b."),
        ("multi-paxos", "n1 1.1:a chosen=1", "a cannot have been chosen"),
        ("multi-paxos", "n1 1.1:a chosen=1; n2 2.2:a", "Whether all can occur together was not checked"),
        ("raft", "n1 1,1; n2 1", "# One run"),
        ("raft", "n1 2,2 term=4; n2 2,2 term=4; n3 4 term=4", "n1 and n2 had more up-to-date entries"),
        ("raft", "n1 2,2,2; n2 2,2,2; n3 2,4 leader", "Term 5: n1 "),
        ("raft", "n1 1,4 leader; n2 1 term=1; n3 1 term=1", "The term of n2 and n3 is too low"),
        ("raft", "n1 term=2 leader; n2 term=2 vote=n3; n3 term=2 vote=n3", "leave only 1 node (n1)"),
        ("two-phase-commit", "n2 balance=10", "does not check whether"),
    ] {
        let printed =
            show(&session_from_script(&format!("cluster {protocol} nodes=3\ngiven {given}")), "given");
        assert!(printed.contains(verdict), "{given}: {printed}");
    }
}

#[test]
fn the_outlook_warns_about_an_unreachable_state_or_offers_a_run() {
    let outlook =
        |given: &str| show(&session_from_script(&format!("cluster paxos nodes=3\ngiven {given}")), "outlook");
    assert!(outlook("n1 1:red; n2 2:red; n3 3:green").starts_with("This initial state cannot occur."));
    assert!(outlook("n1 1:red; n2 3:red; n3 4:green").contains("`show given`"));
}

#[test]
fn a_slot_that_is_marked_as_chosen_is_known_and_executed() {
    let session = session_from_script(
        "cluster multi-paxos nodes=3\ngiven n1 1:x=1,1:x=2 chosen=1..2; n2 2:x=1,1:x=2\nexpect chosen|length == 2",
    );
    assert!(show(&session, "outlook").contains("marked as chosen"));
    let mut session = session;
    for line in ["request n3 y=1", "settle", "expect chosen|length == 3 and violated == []"] {
        session.read(line, &mut |_| {}).unwrap();
    }
}

#[test]
fn a_typed_state_may_not_show_whether_a_value_was_chosen() {
    let answer = |given: &str| {
        show(&session_from_script(&format!("cluster paxos nodes=3\ngiven {given}")), "why chosen")
    };
    assert!(answer("n1 1.1:red; n2 2.2:red; n3 promised=2.2").contains("do not show whether"));
    assert!(answer("n1 1.1:red; n2 2.2:blue").contains("No value has been chosen"));
}

#[test]
fn errors_quote_what_was_typed_and_give_the_reason() {
    for (protocol, given, message) in [
        ("raft", "n1 1,1,2 leader next_index=n2:9,n3:1", "from 1 to 4, because n1's log has 3 entries"),
        ("raft", "n1 1 commit=2", "from 0 to 1, because n1's log has 1 entry"),
        ("raft", "n1 1 match_index=1", "Only a leader has `match_index`"),
        ("raft", "n1 1 term = many", "`many` is not a valid value for `term`"),
        ("paxos", "n1 RED", "`RED` is not a proposal"),
        ("paxos", "n1 1,1,2", "`1,1,2` is not a proposal"),
        ("multi-paxos", "n1 1:a chosen=2", "slot 2 is chosen without its value"),
    ] {
        let error = session_from_script(&format!("cluster {protocol}"))
            .read(&format!("given {given}"), &mut |_| {})
            .unwrap_err()
            .to_string();
        assert!(error.contains(message) && !error.contains("plant"), "{given}: {error}");
    }
}

#[test]
fn a_typed_slot_may_not_show_whether_a_value_was_chosen() {
    let session =
        session_from_script("cluster multi-paxos nodes=3\ngiven n1 1.1:a,1.1:b; n2 2.2:a; n3 promised=2.2");
    assert!(
        show(&session, "why-not decide n3 1").contains("do not show whether a value was chosen in slot 1")
    );
    assert!(show(&session, "why-not decide n3 2").contains("No value is chosen in slot 2"));
    let session = session_from_script("cluster paxos nodes=3\ngiven n1 1.1:red; n2 2.2:red; n3 promised=2.2");
    assert!(show(&session, "cluster").starts_with("the given states do not show"));
    assert!(show(&session, "why-not decide n3").contains("known to have accepted"));
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn states_of_five_acceptors_always_get_a_verdict() {
    let mut random = crate::common::random::Rng(5);
    for _ in 0..by_tier(5, 2000) {
        let rounds = random.pick(&[5, 1000]).unwrap();
        let acceptor =
            |node| format!("n{node} {}.{node}:{}", 1 + random.below(rounds), VALUES[random.below(3)]);
        let given = join((1..=5).map(acceptor).collect::<Vec<_>>(), "; ");
        let verdict = show(&session_from_script(&format!("cluster paxos nodes=5\ngiven {given}")), "given");
        assert!(!verdict.contains("could not check"), "{given}");
    }
}

#[test]
fn a_sentence_about_a_given_state_says_a_no_op() {
    for (given, view, phrase) in [
        (
            "n1 1.1:a,2.2:no-op chosen=1,2; n2 1.1:a,2.2:no-op",
            "why chosen",
            "a and a no-op are already chosen",
        ),
        ("n1 1.1:a; n2 1.1:a; n3 2.2:no-op", "outlook", "cannot carry a no-op."),
        ("n1 1.1:no-op; n2 1.1:no-op; n3 2.2:b", "outlook", "a no-op was chosen"),
        ("n1 1.1:no-op; n2 1.1:b", "outlook", "both a no-op and b"),
        ("n1 1.1:balance=5; n2 1.1:5", "outlook", "both balance=5 and 5"),
        ("n1 1.1:no-op chosen=1", "outlook", "but a no-op cannot have been chosen"),
        ("n1 1.1:no-op; n2 1.1:no-op", "outlook", "a no-op is chosen"),
    ] {
        let shown = show(&session_from_script(&format!("cluster multi-paxos nodes=3\ngiven {given}")), view);
        assert!(shown.contains(phrase), "{shown}");
    }
}

#[test]
fn an_entry_that_is_given_as_committed_is_not_committed_again() {
    let session =
        session_from_script("cluster raft nodes=3\ngiven n1 1,1 leader commit=1; n2 1,1\nrun 200ms");
    assert!(show(&session, "why commit n1").contains("has been 2"));
    assert_eq!(
        show(&session, "why commit n1 1"),
        "n1 had already marked entry 1 committed in the initial state.\n"
    );
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn all_slots_share_one_budget_and_a_hard_one_hides_no_contradiction() {
    use crate::common::stopwatch::Stopwatch;

    let verdict = |hard_slots: usize, last_slot: fn(u8) -> String| {
        let acceptors = (1..=9).map(|node| {
            format!("n{node} {}{}", format!("{node}.{node}:x,").repeat(hard_slots), last_slot(node))
        });
        let script =
            format!("cluster multi-paxos nodes=9\ngiven {}", acceptors.collect::<Vec<_>>().join("; "));
        let stopwatch = Stopwatch::start();
        (
            crate::common::sessions::session_from_script(&script).given_contradiction().is_some(),
            stopwatch.used(),
        )
    };

    let (is_refuted, one_slot) = verdict(1, |_| "-".into());
    assert!(!is_refuted);
    let (is_refuted, many_slots) = verdict(8, |_| "-".into());
    assert!(!is_refuted && many_slots < 3 * one_slot, "{many_slots:?} and {one_slot:?}");

    // No majority can have been empty for nine different values.
    assert!(verdict(3, |node| format!("{node}.{node}:v{node}")).0);
}
