//! The fates of requests hold in every continuation of a run, and "may still commit" has a run that does it.

use crate::common::random::Rng;
use crate::common::sessions::session_after;
use crate::common::tier::{by_tier, in_parallel};
use std::collections::{BTreeMap, BTreeSet};
use synod::i18n::Language;
use synod::model::{Activity, Datum, Event, Facts, NodeId, Request};
use synod::session::Session;
use synod::sim::Simulation;
use synod::sim::script::LocatedText;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Claim {
    Committed,
    MayCommit,
    NeverCommits,
}

fn session(lines: &str) -> Session {
    session_after("raft", &[], &lines.split("; ").collect::<Vec<_>>())
}

fn table(session: &Session) -> String {
    let view = LocatedText { text: "clients".into(), column: 1 };
    session.show(Some(&view), Language::En.catalog()).unwrap()
}

/// The cells of each row after its mark: number, request, node, step, what the client knows, and what is true.
fn rows(session: &Session) -> Vec<Vec<String>> {
    let table = table(session);
    let cells = |line: &str| {
        line.split("  ").map(str::trim).filter(|cell| !cell.is_empty()).map(String::from).collect()
    };
    let rows = table.lines().filter_map(|line| line.strip_prefix(['✓', '✗', '?']));
    rows.filter(|row| row.trim_start().starts_with(char::is_numeric)).map(cells).collect()
}

/// What the client knows and what is true, for each row.
fn fates(lines: &str) -> Vec<String> {
    rows(&session(lines)).iter().map(|row| row[4..].join(" / ")).collect()
}

/// The claim about the newest attempt of each request.
fn claims(session: &Session) -> BTreeMap<u64, Option<Claim>> {
    let claim = |row: &[String]| match row.get(5)?.as_str() {
        "committed" | "chosen" => Some(Claim::Committed),
        "may still commit" | "may still be chosen" => Some(Claim::MayCommit),
        "can never commit" | "can never be chosen" => Some(Claim::NeverCommits),
        _ => None,
    };
    rows(session).iter().map(|row| (row[0].parse::<u64>().unwrap() - 1, claim(row))).collect()
}

/// Whether some node knows that an attempt is committed. This reads the nodes, and not the history that fates use.
fn is_known_committed(request: &Request, facts: &Facts) -> bool {
    let command = Datum::from(request.command.clone());
    facts.nodes.iter().any(|node| match facts.profile.name {
        "raft" => {
            request.matches_entry(node.log().unwrap().entry(request.ticket.index))
                && node.knows_committed(request.ticket.index)
        }
        "paxos" => node.field("decided") == Some(command.clone()),
        "multi-paxos" => {
            let Some(Datum::Slots(decided)) = node.field("decided") else { panic!("no decided slots") };
            decided.iter().any(|(_, value)| *value == command)
        }
        _ => {
            let Some(Datum::List(states)) = node.field("transactions") else { panic!("no transactions") };
            states.iter().any(|state| state.to_string() == format!("{}:commit", request.ticket.index))
        }
    })
}

fn fresh_command(facts: &Facts) -> String {
    let number = facts.clients.len() + 1;
    match facts.profile.name {
        "two-phase-commit" => format!("n2-={number} n3+={number}"),
        "paxos" => format!("V{number}"),
        _ => format!("x={number}"),
    }
}

fn random_command(facts: &Facts, random: &mut Rng) -> String {
    let node = random.one_of(&facts.nodes).id;
    let other = random.one_of(&facts.nodes).id;
    let leaders: Vec<NodeId> = facts.leaders().map(|leader| leader.id).collect();
    let active = facts.nodes.iter().filter(|node| node.status.activity != Activity::Following && node.up);
    let victim = random.pick(&active.map(|node| node.id).collect::<Vec<_>>()).unwrap_or(node);
    let message = random.pick(&facts.messages).map(|flight| flight.message.id());

    // Most fates are open while a write has reached only some nodes.
    let is_spreading = facts.messages.iter().any(|flight| {
        flight.field("value").or(flight.field("entries")).is_some_and(|carried| carried.is_truthy())
    });
    if is_spreading && random.below(6) == 0 {
        return format!("crash {victim}");
    }
    let mut timers = facts.nodes.iter().flat_map(|node| &node.timers);
    let has_elections = facts.profile.name == "raft" || timers.any(|(timer, _)| timer.name == "election");
    if has_elections && leaders.is_empty() && random.below(2) == 0 {
        return if message.is_some() { "settle".into() } else { format!("fire {node} election") };
    }

    match (random.below(40), message) {
        (0..=3, _) => format!("request {} {}", random.pick(&leaders).unwrap_or(node), fresh_command(facts)),
        (4..=5, _) => format!("crash {victim}"),
        (6..=8, _) => format!("restart {node}"),
        (9, _) => format!("cut {victim}-{other}"),
        (10, _) => "heal".into(),
        (11, _) => format!("again {} {node}", 1 + random.below(facts.clients.len() as usize + 1)),
        // In Paxos, this would end the run at once.
        (12..=15, _) if facts.profile.name != "paxos" => "settle".into(),
        (12..=19, Some(message)) => format!("drop {message}"),
        (20..=37, Some(message)) => format!("deliver {message}"),
        _ if has_elections => format!("fire {node} election"),
        _ => format!("request {node} {}", fresh_command(facts)),
    }
}

/// Plays a few random rounds without a retry. In each, a random majority talks to one node.
fn play_on(sim: &mut dyn Simulation, random: &mut Rng, mut visit: impl FnMut(&Facts) -> bool) -> bool {
    let all: Vec<NodeId> = sim.config().node_ids().collect();
    apply(sim, Event::Heal(None));
    for node in &all {
        apply(sim, Event::Restart(*node));
    }

    for _ in 0..5 {
        let starter = random.one_of(&all);
        let mut group = all.clone();
        while group.len() > sim.config().quorum() && random.below(4) > 0 {
            let outsider = random.one_of(&all);
            group.retain(|node| *node != outsider || *node == starter);
        }

        if random.below(2) == 0 {
            deliver_within(sim, &group, random);
        }
        if random.below(3) == 0 {
            apply(sim, Event::Crash(starter));
            apply(sim, Event::Restart(starter));
        }
        for _ in 0..2 {
            let mut timeouts = sim.enabled_events().into_iter();
            if let Some(timeout) =
                timeouts.find(|it| matches!(it, Event::Timeout(node, ..) if *node == starter))
            {
                apply(sim, timeout);
            }
            let command = fresh_command(&sim.facts());
            apply(sim, Event::Request(starter, command.into()));
            deliver_within(sim, &group, random);
        }

        if visit(&sim.facts()) {
            return true;
        }
    }
    false
}

/// Applies an event if it is possible.
fn apply(sim: &mut dyn Simulation, event: Event) {
    sim.apply(&event, sim.time()).ok();
}

/// Delivers the messages between the nodes of a group, in a random order.
fn deliver_within(sim: &mut dyn Simulation, group: &[NodeId], random: &mut Rng) {
    for _ in 0..200 {
        let messages = sim.messages_in_flight().into_iter().map(|flight| flight.message);
        let within: Vec<_> =
            messages.filter(|it| group.contains(&it.from()) && group.contains(&it.to())).collect();
        let Some(message) = random.pick(&within) else { return };
        apply(sim, Event::Deliver(message.id()));
    }
}

fn can_commit(request: &Request, session: &Session, tries: usize, random: &mut Rng) -> bool {
    (0..tries)
        .any(|_| play_on(&mut *session.cluster().fork(), random, |facts| is_known_committed(request, facts)))
}

/// Checks a claim against continuations of the run.
fn check(claim: Claim, request: &Request, session: &Session, random: &mut Rng) -> bool {
    match claim {
        Claim::MayCommit => can_commit(request, session, 5_000, random),
        Claim::NeverCommits => !can_commit(request, session, by_tier(2, 20), random),
        Claim::Committed => {
            // Whatever happens first, the cluster ends up with it.
            let mut sim = session.cluster().fork();
            play_on(&mut *sim, random, |_| false);
            (0..20).any(|_| play_on(&mut *sim, random, |facts| is_known_committed(request, facts)))
        }
    }
}

/// `protocol` may be followed by options.
fn check_random_runs(protocol: &str, expected: &[Claim]) {
    let runs = in_parallel(0..by_tier(12, 400), |seed| {
        let mut checked = Vec::new();
        let mut random = Rng(seed);
        let nodes = [3, 5, 3, 4][seed as usize % 4];
        let options = match protocol {
            "raft" if seed % 3 == 2 => "option=leader_noop=on",
            "paxos" if seed % 4 == 1 && seed % 3 != 0 => "option=acceptors=3",
            _ => "",
        };
        let mut session = session(&format!("cluster {protocol} nodes={nodes} seed={seed} {options}"));
        let mut script = Vec::new();
        // The last claim about each attempt, by its request and the number of its retries.
        let mut known: BTreeMap<(u64, usize), Claim> = BTreeMap::new();

        for _ in 0..90 {
            let line = random_command(&session.facts(), &mut random);
            if session.read(&line, &mut |_| {}).is_err() {
                continue;
            }
            script.push(line);

            let facts = session.facts();
            for (number, claim) in claims(&session) {
                let request = facts.clients.get(number).unwrap();
                let retry = format!("again {} ", number + 1);
                let attempt = (number, script.iter().filter(|line| line.starts_with(&retry)).count());
                let context =
                    || format!("{protocol} {seed}, request {number}: {script:?}\n{}", table(&session));

                let before = known.get(&attempt).copied();
                if before == Some(Claim::NeverCommits) {
                    assert!(!is_known_committed(request, &facts), "{}", context());
                }
                let Some(claim) = claim else { continue };
                assert!(before.is_none_or(|it| it == claim || it == Claim::MayCommit), "{}", context());

                if before != Some(claim) || claim == Claim::MayCommit && random.below(by_tier(40, 4)) == 0 {
                    assert!(check(claim, request, &session, &mut random), "{claim:?} in {}", context());
                    checked.push(claim);
                }
                known.insert(attempt, claim);
            }
        }
        checked
    });

    let checked: BTreeSet<Claim> = runs.into_iter().flatten().collect();
    assert_eq!(Vec::from_iter(checked), expected);
}

const ALL_CLAIMS: [Claim; 3] = [Claim::Committed, Claim::MayCommit, Claim::NeverCommits];

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_fates_of_raft_writes_come_true() {
    check_random_runs("raft", &ALL_CLAIMS);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_fates_of_paxos_proposals_come_true() {
    check_random_runs("paxos", &ALL_CLAIMS);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_fates_of_multi_paxos_commands_come_true() {
    check_random_runs("multi-paxos", &ALL_CLAIMS);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_fates_of_commands_come_true_with_elections() {
    check_random_runs("multi-paxos option=elections=on", &ALL_CLAIMS);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_fates_of_transactions_come_true() {
    check_random_runs("two-phase-commit", &[Claim::NeverCommits]);
}

const LEADER: &str = "cluster raft nodes=5; fire n1 election; settle";
const ON_ONE_FOLLOWER: &str =
    "request n1 x=1; deliver n1>n2 append; drop n1>n3; drop n1>n4; drop n1>n5; crash n1";

#[test]
fn the_write_of_a_killed_leader_depends_on_its_successor() {
    let killed = format!("{LEADER}; {ON_ONE_FOLLOWER}");
    assert_eq!(fates(&killed), ["no reply / may still commit"]);

    let kept = format!("{killed}; fire n2 election; settle; request n2 x=2; settle");
    assert_eq!(fates(&kept), ["no reply / committed", "confirmed (index 2)"]);

    let replaced = format!("{killed}; fire n3 election; settle; request n3 x=2; settle");
    assert_eq!(fates(&replaced), ["no reply / can never commit", "confirmed (index 1)"]);
}

#[test]
fn a_retry_is_a_row_of_its_own() {
    let retried =
        format!("{LEADER}; {ON_ONE_FOLLOWER}; fire n3 election; settle; again 1 n4; again 1 n3; settle");
    let expected = ["no reply / can never commit", "rejected: told to ask n3", "confirmed (index 1)"];
    assert_eq!(fates(&retried), expected);
}

#[test]
fn nothing_is_predicted_after_a_bug_a_lost_disk_or_with_changing_members() {
    for cause in ["break forget-vote; mend forget-vote", "crash n5; wipe n5; restart n5"] {
        assert_eq!(fates(&format!("{LEADER}; {cause}; {ON_ONE_FOLLOWER}")), ["no reply"], "{cause}");
    }
    let changing =
        "cluster raft nodes=3 option=members=3; fire n1 election; settle; request n1 x=1; crash n1";
    assert_eq!(fates(changing), ["no reply"]);
}

#[test]
fn a_value_that_only_a_new_request_could_choose_is_not_called_possible() {
    assert_eq!(fates("cluster paxos nodes=3; request n1 X; crash n1"), ["no reply / no acceptor has it"]);
}

#[test]
fn a_confirmed_write_that_is_gone_says_so() {
    let confirmed =
        "cluster passive nodes=3 option=ack=none; request n1 x=1; drop n1>n2; drop n1>n3; crash n1";
    let replaced = format!("{confirmed}; fire n2 takeover; settle");
    assert_eq!(fates(&replaced), ["confirmed (write 1) / n2 lacks it"]);

    let overwritten = format!("{replaced}; restart n1; fire n2 heartbeat; settle");
    assert_eq!(fates(&overwritten), ["confirmed (write 1) / lost"]);
}

#[test]
fn a_rival_entry_with_the_same_index_and_term_does_not_hide_a_loss() {
    let confirmed = "cluster raft nodes=3; fire n1 election; settle; request n1 x=1; settle";
    let wiped = "crash n1; crash n2; crash n3; wipe n2; wipe n3; restart n2; restart n3";
    let rival = format!("{confirmed}; {wiped}; fire n3 election; settle; request n3 x=2; settle");
    assert_eq!(fates(&rival)[0], "confirmed (index 1) / n3 lacks it");
}

#[test]
fn a_change_of_members_is_not_lost_because_it_is_stored_in_another_form() {
    let unpredictable = "cluster raft nodes=3 option=members=3; break forget-vote; mend forget-vote";
    for change in ["members n2,n1", "members n1"] {
        let changed = fates(&format!(
            "{unpredictable}; fire n1 election; settle; request n1 x=1; settle; {change}; settle"
        ));
        assert!(changed.iter().all(|fate| !fate.contains('/')), "{changed:?}");
    }
}

#[test]
fn an_attempt_that_was_chosen_before_its_retry_stays_chosen() {
    for protocol in ["paxos", "multi-paxos"] {
        let asked = format!("cluster {protocol} nodes=3; request n1 X");
        let accepted = "run until chosen|length > 0; crash n1; restart n1";
        for node in ["n1", "n2"] {
            let first = |lines: &str| fates(&format!("{asked}; {lines}; again 1 {node}; settle")).remove(0);
            assert_eq!(first(accepted), "no reply / chosen", "{protocol} at {node}");
            // Here it is the retry that gets the value chosen.
            assert_eq!(first("crash n1; settle; restart n1"), "no reply", "{protocol} at {node}");
        }
    }
}
