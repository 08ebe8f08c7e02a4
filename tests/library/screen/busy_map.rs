//! The map of a busy cluster: no label covers anything, and rivals can be told apart.

use crate::common::random::Numbers;
use crate::common::tier::by_tier;
use crate::screen::harness::{App, app, drawn, lab, rows, screen, session};
use ratatui::buffer::Buffer;
use ratatui::layout::{Margin, Position, Rect};
use synod::catalog::PROTOCOLS;
use synod::i18n::Language;
use synod::model::{MessageId, NodeId};
use synod::session::Session;
use synod::tui::state::pane::Target;
use synod::tui::state::{Action, UiCommand};
use synod::tui::theme::{Depth, Theme, ThemeName};
use synod::tui::view::lab::LabLayout;
use synod::tui::view::paint::to_rect;

/// What is on the map, according to the places that can be clicked.
struct Map {
    area: Rect,
    cards: Vec<(NodeId, Rect)>,
    labels: Vec<(MessageId, Rect)>,
    buffer: Buffer,
}

fn map(app: &mut App, size: (u16, u16)) -> Map {
    let whole = Rect::new(0, 0, size.0, size.1);
    app.resize(whole);
    let area = LabLayout::of(whole, lab(app).facts.nodes.len(), &lab(app).panes).map;
    let mut map = Map { area, cards: Vec::new(), labels: Vec::new(), buffer: drawn(app, size) };
    for (part, command) in app.hit_map.regions.iter().filter(|(part, _)| to_rect(*part).intersects(area)) {
        match command {
            Some(UiCommand::SelectNode(node)) => map.cards.push((*node, to_rect(*part))),
            Some(UiCommand::Action(Action::Select(_, Some(Target::Message(id))))) => {
                map.labels.push((*id, to_rect(*part)));
            }
            _ => {}
        }
    }
    map
}

impl Map {
    fn text(&self, part: Rect) -> String {
        let mut copy = Buffer::empty(Rect { x: 0, y: 0, ..part });
        for at in part.positions() {
            copy[(at.x - part.x, at.y - part.y)] = self.buffer[at].clone();
        }
        rows(&copy).join("\n")
    }

    fn card(&self, node: NodeId) -> Rect {
        self.cards.iter().find(|(id, _)| *id == node).unwrap().1
    }

    /// The cells on the straight line between the middles of two cards, in steps of one column or one row.
    fn link(&self, from: NodeId, to: NodeId) -> Vec<Position> {
        let middle = |card: Rect| {
            (f32::from(card.x + card.width / 2) + 0.5, f32::from(2 * card.y + card.height) + 0.5)
        };
        let (start, end) = (middle(self.card(from)), middle(self.card(to)));
        let steps = (end.0 - start.0).abs().max((end.1 - start.1).abs() / 2.0).ceil().max(1.0);
        let cell = |part: f32| {
            Position::new(
                (start.0 + (end.0 - start.0) * part) as u16,
                (start.1 + (end.1 - start.1) * part) as u16 / 2,
            )
        };
        (0..=steps as u16).map(|step| cell(f32::from(step) / steps)).collect()
    }
}

/// A random run in which messages pile up. Returns it once 40 are in flight, or after a limit.
fn busy_run(protocol: &str, nodes: usize, seed: u64) -> Session {
    let mut run = session(protocol, &[], &[&format!("cluster {protocol} nodes={nodes} seed={seed}")]);
    let mut random = Numbers(seed);
    if protocol == "raft" {
        for line in ["fire n1 election", "settle"] {
            run.read(line, &mut |_| {}).unwrap();
        }
    }
    for number in 1..400 {
        let (facts, node, other) = (run.facts(), 1 + random.below(nodes), 1 + random.below(nodes));
        let timers = &facts.nodes[node - 1].timers;
        if facts.messages.len() >= 40 + random.below(10) {
            break;
        }
        let command = match random.below(40) {
            0 if seed % 2 == 1 => format!("cut n{node}>n{other}"),
            1 if seed % 4 == 1 => format!("isolate n{node}"),
            2 if seed % 2 == 1 => format!("crash n{}", node.max(2)),
            3..=5 => format!("fire n{node} {}", random.pick(timers).map_or("none", |(timer, _)| timer.name)),
            6..=14 => "step".into(),
            15..=26 => format!("request n1 {}", (facts.profile.wish)(number)),
            27..=32 => format!("request n{node} {}", (facts.profile.wish)(number)),
            _ => format!(
                "duplicate {}",
                random.pick(&facts.messages).map_or(MessageId(0), |it| it.letter.id())
            ),
        };
        // Many of these commands are impossible.
        let _ = run.read(&command, &mut |_| {});
    }
    run
}

/// Checks every label. Returns their number.
fn check_labels(app: &App, map: &Map, case: &str) -> usize {
    let (lab, seen) = (lab(app), map.text(map.area));
    if map.cards.len() < lab.facts.nodes.len() {
        assert_eq!(map.labels, [], "{case}: a map without room for every node has labels\n{seen}");
        return 0;
    }
    let moving = lab.facts.messages.iter().filter(|flight| lab.arrives(flight));
    let links: Vec<Position> = moving.flat_map(|it| map.link(it.letter.from(), it.letter.to())).collect();
    for (index, (id, label)) in map.labels.iter().enumerate() {
        let widened = Rect { x: label.x - 1, width: label.width + 2, ..*label };
        let mut others = map.cards.iter().map(|it| it.1).chain(map.labels[..index].iter().map(|it| it.1));
        assert_eq!(label.intersection(map.area), *label, "{case}: {id} leaves the map\n{seen}");
        assert!(others.all(|other| !other.intersects(widened)), "{case}: {id} touches a text\n{seen}");
        assert!(links.iter().all(|at| !label.contains(*at)), "{case}: {id} covers a link\n{seen}");
        let message = lab.diagram.notes.iter().find(|message| message.id == id.0).unwrap();
        let word = app.catalog().format(&message.word);
        let name = word.split(['(', '[', ':', '：']).next().unwrap().trim();
        let text = map.text(*label);
        assert!(text.contains(name) || text == id.to_string(), "{case}: {id} is covered\n{seen}");
    }
    for (node, card) in &map.cards {
        assert!(map.text(card.inner(Margin::new(1, 0))).contains(&node.to_string()), "{case}\n{seen}");
    }
    map.labels.len()
}

#[test]
fn no_label_overlaps_anything() {
    for (entry, nodes) in PROTOCOLS.iter().flat_map(|entry| [(entry, 5), (entry, 9)]) {
        let (name, mut labels, mut most) = (entry.profile.name, 0, 0);
        for seed in 0..by_tier(2, 40) {
            let mut random = Numbers(seed + 100 * nodes as u64);
            let mut app = app(busy_run(name, nodes, seed), [Language::En, Language::Zh][random.below(2)]);
            app.screens.lab_mut().unwrap().panes.timeline = false;
            most = most.max(lab(&app).facts.messages.len());
            let other_sizes =
                (0..by_tier(1, 6)).map(|_| (72 + random.below(130) as u16, 20 + random.below(40) as u16));
            let sizes: Vec<_> = [(80, 24), (120, 36)].into_iter().chain(other_sizes).collect();
            for (index, size) in sizes.into_iter().enumerate() {
                let depth = [Depth::True, Depth::Sixteen, Depth::None][random.below(3)];
                app.theme = Theme::new(ThemeName::Dark, depth, false);
                let selected = random.pick(&lab(&app).facts.messages).map(|flight| flight.letter.id());
                app.screens.lab_mut().unwrap().selected_event = selected.map(Target::Message);
                let (map, case) = (map(&mut app, size), format!("{name} nodes={nodes} seed={seed} {size:?}"));
                labels += check_labels(&app, &map, &case);
                let is_labeled = selected.is_none_or(|id| map.labels.iter().any(|(other, _)| *other == id));
                assert!(
                    is_labeled || index > 1,
                    "{case}: the selection has no label\n{}",
                    map.text(map.area)
                );
            }
        }
        assert!(labels > 0 && most >= 40, "{name}: {labels} labels, at most {most} messages");
    }
}

fn opened(lines: &[&str]) -> App {
    let mut app = app(session("raft", &[], lines), Language::En);
    app.screens.lab_mut().unwrap().panes.timeline = false;
    app
}

#[test]
fn each_message_is_a_dot_while_its_link_has_room() {
    let mut app =
        opened(&["cluster raft nodes=5", "fire n1 election", "settle", "request n1 a", "request n1 b"]);
    let map = map(&mut app, (120, 36));
    assert_eq!(map.text(map.area).matches('•').count(), 8, "{}", map.text(map.area));
}

#[test]
fn a_large_cluster_shows_only_the_links_in_use() {
    let mut app = opened(&["cluster raft nodes=9", "fire n1 election", "settle"]);
    let idle = map(&mut app, (120, 36));
    assert!(!idle.text(idle.area).contains('·'), "{}", idle.text(idle.area));
    let mut app = opened(&["cluster raft nodes=9", "fire n1 election"]);
    let busy = map(&mut app, (120, 36));
    assert!(busy.text(busy.area).contains('·') && !busy.text(busy.area).contains('▀'));
}

#[test]
fn rivals_and_their_supporters_differ_in_color_and_in_words() {
    let votes = ["fire n1 election", "fire n2 election", "deliver n1>n5", "deliver n2>n3"];
    let promises = ["request n1 A", "request n6 B", "deliver n1>n5", "deliver n6>n3"];
    for (cluster, lines, rival, expected_text) in [
        ("cluster raft nodes=5", votes, 1, ["n1", "n2"]),
        ("cluster paxos nodes=6", promises, 5, ["1.n1", "1.n6"]),
        ("cluster multi-paxos nodes=6", promises, 5, ["1.n1", "1.n6"]),
    ] {
        let mut app = opened(&[&[cluster][..], &lines].concat());
        for size in [(120, 36), (80, 24)] {
            let map = map(&mut app, size);
            let color = |index: usize| map.buffer[(map.cards[index].1.x + 1, map.cards[index].1.y)].bg;
            assert!(color(0) != color(rival) && color(4) != color(2), "{cluster} {size:?}");
            let [one, other] = [4, 2].map(|index| map.text(map.cards[index].1));
            assert!(
                one.contains(expected_text[0]) && other.contains(expected_text[1]),
                "{}",
                screen(&mut app, size)
            );
        }
        let diagram = &lab(&app).diagram;
        let hue_from = |index: usize| diagram.notes.iter().find(|it| it.from.index() == index).unwrap().hue;
        assert_eq!([0, 4].map(hue_from), [diagram.cards[0].hue; 2], "{cluster}");
        assert_eq!([rival, 2].map(hue_from), [diagram.cards[rival].hue; 2], "{cluster}");
    }
}

#[test]
fn an_acceptor_shows_what_it_accepted_and_a_choice_is_reported_first() {
    for (protocol, news) in [("paxos", "X is now chosen. "), ("multi-paxos", "X is now chosen in slot 1. ")] {
        let cluster = format!("cluster {protocol} nodes=3");
        let lines = [
            cluster.as_str(),
            "request n1 X",
            "deliver n1>n2",
            "deliver n1>n3",
            "deliver n2>n1",
            "deliver n3>n1",
            "deliver n1>n2 propose",
            "deliver n1>n3 propose",
            "deliver n1>n1 propose",
        ];
        for steps in 7..=9 {
            let mut app = opened(&lines[..steps]);
            for size in [(120, 36), (80, 24)] {
                let map = map(&mut app, size);
                assert!(map.text(map.cards[1].1).contains("accepted X"), "{}", map.text(map.area));
                let explanation = map.text(LabLayout::of(map.buffer.area, 3, &lab(&app).panes).explanation);
                let expected_text = format!("{news}n2 and n3 have accepted it in ballot 1.n1");
                assert_eq!(explanation.trim().starts_with(&expected_text), steps == 8, "{explanation}");
            }
        }
    }
}
