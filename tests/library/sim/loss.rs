//! The lossy network of `loss 20%`.

use crate::common::sessions::session_from_script;
use synod::catalog::PROTOCOLS;
use synod::model::Event;
use synod::session::Session;

fn count(session: &Session, is_counted: fn(&Event) -> bool) -> usize {
    let history = session.history();
    (1..=history.len()).filter(|id| is_counted(&history.moment(*id).unwrap().event)).count()
}

fn drops(session: &Session) -> usize {
    count(session, |event| matches!(event, Event::Drop(_)))
}

fn deliveries(session: &Session) -> usize {
    count(session, |event| matches!(event, Event::Deliver(_)))
}

#[test]
fn about_the_given_share_of_messages_is_lost() {
    for (percent, expected) in [(0, 0..=0), (20, 17..=23), (60, 56..=64), (100, 100..=100)] {
        let session = session_from_script(&format!("cluster raft nodes=5\nloss {percent}%\nstep 2000"));
        let lost = 100 * drops(&session) / (drops(&session) + deliveries(&session));
        assert!(expected.contains(&lost), "{lost}% instead of {percent}%");
    }
}

#[test]
fn the_seed_decides_the_losses_and_the_saved_run_replays_in_every_protocol() {
    for entry in PROTOCOLS {
        let name = entry.profile.name;
        let command = (entry.profile.default_command)(1);
        let script = format!("cluster {name} nodes=5\nloss 60%\nrequest n1 {command}\nrun 1s");
        let session = session_from_script(&script);
        assert!(drops(&session) > 0, "{name}");
        assert_eq!(session_from_script(&script).script(), session.script());

        let replayed = session_from_script(&session.script());
        assert_eq!(replayed.cluster().fingerprint(), session.cluster().fingerprint(), "{name}");
        assert_eq!(replayed.cluster().next_event(), session.cluster().next_event(), "{name}");
    }
}

#[test]
fn delays_and_timeouts_are_those_of_a_reliable_network() {
    let due_times = |percent: u8| {
        let elections = "timeout n1\ndeliver n1>n2\ndeliver n1>n3\ntimeout n2\ntimeout n1\nduplicate n2>n3";
        let facts =
            session_from_script(&format!("cluster raft nodes=5\nloss {percent}%\n{elections}")).facts();
        let timers = facts.nodes.iter().flat_map(|node| &node.timers).map(|(_, due)| *due);
        facts.messages.iter().map(|flight| flight.due).chain(timers).collect::<Vec<u64>>()
    };
    assert_eq!(due_times(70), due_times(0));
}

#[test]
fn own_messages_and_deliveries_by_hand_are_never_lost() {
    let start = "cluster paxos nodes=3\nloss 100%\nrequest n1 X";
    session_from_script(&format!(
        "{start}\ndeliver n1>n2\nsettle\nexpect n1.promised is not none and n2.promised is not none and n3.promised is none"
    ));
}

#[test]
fn only_zero_percent_ends_the_loss() {
    let start = "cluster raft nodes=3\nloss 100%\ntimeout n1";
    assert_eq!(deliveries(&session_from_script(&format!("{start}\nheal\nsettle"))), 0);
    assert_eq!(drops(&session_from_script(&format!("{start}\nloss 0%\nsettle"))), 0);
}

#[test]
fn the_argument_is_a_whole_percentage() {
    let session = session_from_script("cluster raft");
    for line in ["loss 20%", "Loss 20 %", "loss ２０％", "loss 20% # a bad day"] {
        assert_eq!(session.parse(line).unwrap(), Some(Event::SetLoss(20).into()), "{line}");
    }
    for line in ["loss", "loss 20", "loss 0.2", "loss 101%", "loss 276%", "loss -1%", "loss %"] {
        let error = synod::session::CommandError::from(session.parse(line).unwrap_err()).to_string();
        assert!(error.contains("percentage"), "{line}: {error}");
    }
    for line in ["loss n1 20%", "loss 20% n1", "loss n1-n2 20%"] {
        let error = synod::session::CommandError::from(session.parse(line).unwrap_err()).to_string();
        assert!(error.contains("whole network") && error.contains("`isolate`"), "{line}: {error}");
    }
}
