//! The cluster diagram: animations show nothing before it happens.

use synod::catalog::{Setup, protocol};
use synod::diagram::animation::AnimationFrame;
use synod::diagram::{Animation, Visibility};
use synod::model::NodeId;
use synod::session::Session;

fn raft(nodes: u8, lines: &[&str]) -> Session {
    let mut setup = Setup::new(protocol("raft").unwrap());
    setup.config.nodes = nodes;
    let mut run = Session::new(setup).unwrap();
    lines.iter().for_each(|line| drop(run.read(line, &mut |_| {}).unwrap()));
    run
}

fn show(run: &Session, names: &[&str]) -> Visibility {
    let facts = run.facts();
    Visibility::parse(names.iter().copied(), facts.profile, facts.config.nodes).unwrap()
}

/// The sampled points in time of an animation.
fn moments(animation: &Animation) -> impl Iterator<Item = AnimationFrame<'_>> {
    (0..=animation.duration_ms()).step_by(20).map(|time| animation.frame_at(time))
}

#[test]
fn a_message_changes_its_receiver_when_it_arrives_and_not_before() {
    let run = raft(5, &["fire n3 election", "settle"]);
    let animation =
        Animation::between(run.history(), 0, run.history().cursor(), &show(&run, &["role", "votes"]));
    let voted = |shot: &AnimationFrame<'_>, node: u8| {
        shot.diagram.card(NodeId::new(node).unwrap()).unwrap().lines.iter().any(|line| line.value == "n3")
    };
    let mut seen = 0;
    for shot in moments(&animation) {
        for (moved, far) in &shot.flying {
            assert!((0.0..1.0).contains(far));
            if moved.message.label.key.ends_with(".vote") {
                assert!(!voted(&shot, moved.message.to.number()), "its question has not arrived");
                seen += 1;
            }
        }
    }
    assert!(seen > 20, "questions were on their way");
    let votes: Vec<usize> =
        moments(&animation).filter_map(|shot| Some(shot.diagram.cards[2].quorum_tally?.agreed)).collect();
    assert!(votes.is_sorted() && votes.contains(&1) && votes.contains(&2) && votes.contains(&3), "{votes:?}");
    assert_eq!(animation.frame_at(animation.duration_ms()).diagram, &animation.waves.last().unwrap().diagram);
}

#[test]
fn a_sentence_is_revealed_only_as_it_becomes_true() {
    let run = raft(3, &["fire n1 election", "settle"]);
    let (history, show) = (run.history(), show(&run, &["role"]));
    let says = |facts: synod::model::Facts| if facts.leaders().next().is_some() { 9 } else { 4 };
    let animation = Animation::with_caption(history, (0, history.cursor()), &show, &says);
    for shot in moments(&animation) {
        let leads = shot.diagram.cards.iter().any(synod::diagram::contents::Card::is_leader);
        assert!(shot.caption_chars < 9 || leads, "it leads, says the sentence");
    }
    assert_eq!(
        (animation.frame_at(0).caption_chars, animation.frame_at(animation.duration_ms()).caption_chars),
        (4, usize::MAX),
        "at the end all of it is read"
    );
}

#[test]
fn lost_messages_are_visible() {
    let run = raft(
        3,
        &["fire n1 election", "settle", "request n1 x=1", "deliver n1>n2 append", "drop n2>n1 append-reply"],
    );
    let history = run.history();
    let from = history.path(history.cursor()).len() - 1;
    let animation = Animation::between(history, from, history.cursor(), &show(&run, &["role", "log"]));
    assert!(moments(&animation).any(|shot| shot.flying.iter().any(|(moved, _)| moved.lost)));
    let ended = animation.messages_ended_by(animation.duration_ms());
    assert_eq!(ended.iter().filter(|moved| moved.lost).count(), 1, "it stays to be seen");
}
