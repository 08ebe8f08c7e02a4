//! The lab's map: the shapes of cards, lines and their labels, partitions, and motion.

use crate::common::random::Rng;
use crate::common::tier::{Thin, by_tier};
use crate::screen::driver::press;
use crate::screen::harness::{App, app, lab, rows, screen, screen_buffer, session};
use ratatui::buffer::Buffer;
use ratatui::layout::{Margin, Position, Rect};
use std::time::Duration;
use synod::catalog::PROTOCOLS;
use synod::i18n::Language;
use synod::model::{MessageId, NodeId};
use synod::session::Session;
use synod::tui::action::{LabCommand, UiCommand};
use synod::tui::lab::context::Context;
use synod::tui::lab::layout::LabLayout;
use synod::tui::lab::panes::Target;
use synod::tui::theme::{ColorDepth, Theme, ThemeName};
use synod::tui::widgets::paint::to_rect;

/// What is on the map, according to the places that can be clicked.
pub struct Map {
    pub area: Rect,
    pub cards: Vec<(NodeId, Rect)>,
    pub labels: Vec<(MessageId, Rect)>,
    pub buffer: Buffer,
}

pub fn layout(app: &App, screen: Rect) -> LabLayout {
    LabLayout::with_overlay(
        screen,
        app.screens.overlay(),
        Context { theme: app.theme, catalog: app.catalog(), lab: lab(app) },
    )
}

pub fn map(app: &mut App, size: (u16, u16)) -> Map {
    let whole = Rect::new(0, 0, size.0, size.1);
    app.resize(whole);
    let area = layout(app, whole).map;
    let mut map = Map { area, cards: Vec::new(), labels: Vec::new(), buffer: screen_buffer(app, size) };
    for (part, command) in
        app.hit_map.click_regions.iter().filter(|(part, _)| to_rect(*part).intersects(area))
    {
        match command {
            Some(UiCommand::SelectNode(node)) => map.cards.push((*node, to_rect(*part))),
            Some(UiCommand::LabCommand(LabCommand::Select(_, Some(Target::Message(id))))) => {
                // Each cell of a message's line can be clicked too.
                let part = to_rect(*part);
                let is_line = part.width == 1 && map.text(part).trim().chars().all(is_braille);
                if !is_line {
                    map.labels.push((*id, part));
                }
            }
            _ => {}
        }
    }
    map
}

/// The same with the ring in place of the lanes.
pub fn ring(app: &mut App, size: (u16, u16)) -> Map {
    app.screens.lab_mut().unwrap().panes.has_map = true;
    map(app, size)
}

impl Map {
    pub fn text(&self, part: Rect) -> String {
        let mut copy = Buffer::empty(Rect { x: 0, y: 0, ..part });
        for at in part.positions() {
            copy[(at.x - part.x, at.y - part.y)] = self.buffer[at].clone();
        }
        rows(&copy).join("\n")
    }

    pub fn card(&self, node: NodeId) -> Rect {
        self.cards.iter().find(|(id, _)| *id == node).unwrap().1
    }

    /// The cells on the straight line between the middles of two cards. A cell has two dots across and four down.
    fn link(&self, one: NodeId, other: NodeId) -> Vec<Position> {
        let mut ends = [one, other].map(|node| {
            let card = self.card(node);
            (card.x + card.right(), 2 * (card.y + card.bottom()))
        });
        ends.sort_unstable();
        let [(left, start_y), (right, end_y)] = ends;
        let steps = (right - left).max(start_y.abs_diff(end_y)).max(1);

        let mut cells = Vec::new();
        for step in 0..=steps {
            let share = f32::from(step) / f32::from(steps);
            let x = f32::from(left) + f32::from(right - left) * share;
            let y = f32::from(start_y) + (f32::from(end_y) - f32::from(start_y)) * share;
            cells.push(Position::new(x.round() as u16 / 2, y.round() as u16 / 4));
        }
        cells
    }

    pub fn whole(&self) -> String {
        self.text(self.area)
    }

    /// The text of the card of n1, n2 and so on.
    fn card_text(&self, number: usize) -> String {
        self.text(self.cards[number - 1].1)
    }

    fn has_lines(&self) -> bool {
        self.whole().contains(is_braille)
    }
}

fn is_braille(ch: char) -> bool {
    ('\u{2801}'..='\u{28ff}').contains(&ch)
}

/// A random run in which messages pile up. Returns it once at least `messages` are in flight, or after a limit.
pub fn busy_run(protocol: &str, nodes: usize, seed: u64, messages: usize) -> Session {
    let mut run = session(protocol, &[], &[&format!("cluster {protocol} nodes={nodes} seed={seed}")]);
    let mut random = Rng(seed);
    if protocol == "raft" {
        for line in ["fire n1 election", "settle"] {
            run.read(line, &mut |_| {}).unwrap();
        }
    }
    for number in 1..400 {
        let (facts, node, other) = (run.facts(), 1 + random.below(nodes), 1 + random.below(nodes));
        let timers = &facts.nodes[node - 1].timers;
        if facts.messages.len() >= messages + random.below(10) {
            break;
        }
        let command = match random.below(40) {
            0 if seed % 2 == 1 => format!("cut n{node}>n{other}"),
            1 if seed % 4 == 1 => format!("isolate n{node}"),
            2 if seed % 2 == 1 => format!("crash n{}", node.max(2)),
            3..=5 => format!("fire n{node} {}", random.pick(timers).map_or("none", |(timer, _)| timer.name)),
            6..=14 => "step".into(),
            15..=26 => format!("request n1 {}", (facts.profile.default_command)(number)),
            27..=32 => format!("request n{node} {}", (facts.profile.default_command)(number)),
            _ => format!(
                "duplicate {}",
                random.pick(&facts.messages).map_or(MessageId(0), |it| it.message.id())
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
    for (index, (id, label)) in map.labels.iter().enumerate() {
        let widened = Rect { x: label.x - 1, width: label.width + 2, ..*label };
        let mut others = map.cards.iter().map(|it| it.1).chain(map.labels[..index].iter().map(|it| it.1));
        assert_eq!(label.intersection(map.area), *label, "{case}: {id} leaves the map\n{seen}");
        assert!(others.all(|other| !other.intersects(widened)), "{case}: {id} touches a text\n{seen}");
        let message = lab.run.cache().diagram.messages.iter().find(|message| message.id == id.0).unwrap();
        let word = app.catalog().format(&message.label);
        let name = word.split(['(', '[', ':', '：']).next().unwrap().trim();
        let text = map.text(*label);
        let is_selected = lab.selection.selected_or_next_event(&lab.run) == Some(Target::Message(*id));
        let is_arrow = app.theme.glyphs.arrows.contains(&text.as_str()) || text == app.theme.glyphs.to_self;
        let gist = format!("{}-gist", message.label.key);
        let is_gist =
            app.catalog().has(&gist) && text.contains(&app.catalog().fill(&gist, &message.label.arguments));
        assert!(
            text.contains(name) || is_gist || (is_selected && is_arrow),
            "{case}: {id} is covered\n{seen}"
        );

        // The selected message must have a label, wherever that has room.
        if is_selected {
            continue;
        }
        let covers = |from, to| map.link(from, to).iter().any(|cell| label.contains(*cell));
        let ends = [message.from, message.to];
        assert!(ends[0] == ends[1] || covers(ends[0], ends[1]), "{case}: {id} is off its line\n{seen}");
        for other in lab.run.cache().diagram.messages.iter().filter(|other| other.can_arrive) {
            let is_own = ends.contains(&other.from) && ends.contains(&other.to);
            assert!(is_own || !covers(other.from, other.to), "{case}: {id} covers a line\n{seen}");
        }
    }
    for (index, (node, card)) in map.cards.iter().enumerate() {
        let margin = u16::from(card.height > 1);
        let around = Rect::new(card.x - 1, card.y - margin, card.width + 2, card.height + 2 * margin);
        let touches = map.cards[..index].iter().any(|(_, other)| other.intersects(around));
        assert!(!touches, "{case}: {node} touches a card\n{seen}");
        assert!(map.text(card.inner(Margin::new(1, 0))).contains(&node.to_string()), "{case}\n{seen}");
    }
    map.labels.len()
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn no_label_overlaps_anything() {
    for (entry, nodes) in PROTOCOLS.iter().flat_map(|entry| [(entry, 5), (entry, 9)]) {
        let (name, mut labels, mut most) = (entry.profile.name, 0, 0);
        for seed in 0..by_tier(2, 40) {
            let mut random = Rng(seed + 100 * nodes as u64);
            let mut app = app(busy_run(name, nodes, seed, 40), [Language::En, Language::Zh][random.below(2)]);
            app.screens.lab_mut().unwrap().panes.has_timeline = false;
            most = most.max(lab(&app).run.facts().messages.len());
            // The least height at which this many nodes stand in a ring, even above a violation.
            let rows = if nodes == 5 { 32 } else { 48 };
            let other_sizes =
                (0..by_tier(1, 6)).map(|_| (120 + random.below(80) as u16, rows + random.below(24) as u16));
            let sizes: Vec<_> = [(160, 48), (120, rows)].into_iter().chain(other_sizes).collect();
            for (index, size) in sizes.into_iter().enumerate() {
                let depth = [ColorDepth::True, ColorDepth::Sixteen, ColorDepth::None][random.below(3)];
                app.theme = Theme::new(ThemeName::Dark, depth, false);
                let selected = random.pick(&lab(&app).run.facts().messages).map(|flight| flight.message.id());
                app.screens.lab_mut().unwrap().selection.event = selected.map(Target::Message);
                let (map, case) =
                    (ring(&mut app, size), format!("{name} nodes={nodes} seed={seed} {size:?}"));
                labels += check_labels(&app, &map, &case);
                let is_labeled = selected.is_none_or(|id| map.labels.iter().any(|(other, _)| *other == id));
                let is_blocked = selected
                    .is_some_and(|id| !lab(&app).run.will_arrive(lab(&app).run.in_flight(id).unwrap()));
                assert!(
                    is_labeled || is_blocked || index > 1,
                    "{case}: the selection has no label\n{}",
                    map.text(map.area)
                );
            }
        }
        assert!(labels > 0 && most >= 40, "{name}: {labels} labels, at most {most} messages");
    }
}

pub fn opened(lines: &[&str]) -> App {
    let mut app = app(session("raft", &[], lines), Language::En);
    app.screens.lab_mut().unwrap().panes.has_timeline = false;
    app
}

const LED: [&str; 3] = ["cluster raft nodes=5", "fire n1 election", "settle"];
const SIZES: [(u16, u16); 4] = [(160, 45), (120, 36), (100, 30), (80, 24)];

pub fn led(lines: &[&str]) -> App {
    opened(&[&LED[..], lines].concat())
}

#[test]
fn a_line_is_drawn_only_while_a_message_travels_on_it() {
    for size in [(160, 45), (120, 36)] {
        assert!(!ring(&mut led(&[]), size).has_lines());

        let map = ring(&mut led(&["request n1 a", "drop n1>n2", "drop n1>n3", "drop n1>n5"]), size);
        let link = map.link(map.cards[0].0, map.cards[3].0);
        let dotted = map.area.positions().filter(|at| map.buffer[*at].symbol().contains(is_braille));
        let dotted: Vec<Position> = dotted.collect();
        assert!(!dotted.is_empty() && dotted.iter().all(|at| link.contains(at)), "{}", map.whole());
    }
}

#[test]
fn a_label_counts_the_messages_behind_it() {
    let map = ring(&mut led(&["request n1 a", "request n1 b"]), (160, 45));
    assert_eq!(map.whole().matches(" +1 more ").count(), 4, "{}", map.whole());
}

#[test]
fn each_state_has_its_own_shape_without_color_and_in_ascii() {
    let raft = ["isolate n1", "fire n2 election", "settle", "crash n3", "fire n4 election"];
    let paxos = ["cluster paxos nodes=3", "isolate n3", "request n1 X", "settle"];
    for is_ascii in [false, true] {
        let mut shapes = Vec::new();
        for (mut app, numbers) in [(led(&raft), vec![1, 2, 3, 5]), (opened(&paxos), vec![2])] {
            app.theme = Theme::new(ThemeName::Dark, ColorDepth::None, is_ascii);
            let map = ring(&mut app, (120, 36));
            for number in numbers {
                let card = map.cards[number - 1].1;
                let side = &map.buffer[(card.x, card.y + 1)];
                let shape = (side.symbol().to_string(), side.modifier);
                assert!(!shapes.contains(&shape), "n{number}\n{}", map.whole());
                shapes.push(shape);
            }
        }
    }
}

#[test]
fn the_lower_edge_of_a_follower_is_its_timer() {
    for size in SIZES {
        let before = ring(&mut led(&["crash n1"]), size);
        let after = ring(&mut led(&["crash n1", "run 100ms"]), size);
        for number in 2..=5 {
            let [long, short] = [&before, &after].map(|map| map.card_text(number).matches('━').count());
            assert!(long > short, "{}\n{}", before.whole(), after.whole());
        }
    }
}

#[test]
fn only_a_leader_of_an_earlier_term_is_stale() {
    let mut app = led(&["isolate n1", "fire n2 election", "settle"]);
    let seen = ring(&mut app, (120, 36));
    assert!(seen.card_text(1).contains("term 1, stale") && !seen.card_text(2).contains("stale"));

    let mut app = led(&["break vote-for-all", "fire n2 election", "fire n3 election", "settle"]);
    assert_eq!(lab(&app).run.facts().leaders().count(), 2);
    assert!(!ring(&mut app, (120, 36)).whole().contains("stale"));
    let seen = screen(&mut app, (160, 45));
    assert!(!seen.contains("stale leader") && seen.contains("leaders n2 and n3"), "{seen}");
}

#[test]
fn the_round_of_a_doomed_entry_does_not_ask_for_more_copies() {
    let rivals = ["cut n1,n2 | n3,n4,n5", "request n1 a", "fire n3 election", "settle", "request n3 b"];
    let round = |app: &mut App| {
        press(app, "1");
        screen(app, (120, 36)).lines().nth(1).unwrap().to_string()
    };
    assert!(round(&mut led(&rivals)).contains("awaits 1 ack"));
    let doomed = round(&mut led(&[&rivals[..], &["settle"]].concat()));
    assert!(doomed.contains("✗ can never commit") && !doomed.contains("needs"), "{doomed}");
}

#[test]
fn without_a_leader_an_entry_on_a_minority_may_still_commit() {
    let lost = ["request n1 b", "drop n1>n3", "drop n1>n4", "drop n1>n5", "deliver n1>n2", "crash n1"];
    let seen = screen(&mut led(&[&["request n1 a", "settle"], &lost[..]].concat()), (120, 36));
    assert!(seen.lines().any(|row| row.contains("t1 b") && row.contains("may still commit")), "{seen}");
}

#[test]
fn a_partition_of_neighbors_is_a_line_with_the_sizes_of_its_sides() {
    for nodes in [3, 5, 7].thin(3) {
        for first in 0..nodes {
            let names: Vec<String> =
                (0..nodes).map(|index| format!("n{}", (first + index) % nodes + 1)).collect();
            let (few, many) = names.split_at(nodes / 2);
            let cut = format!("cut {} | {}", few.join(","), many.join(","));
            let mut app = opened(&[&format!("cluster raft nodes={nodes}"), &cut]);

            let large = ring(&mut app, (120, if nodes == 7 { 42 } else { 36 }));
            let minority = format!("minority: {} of {nodes}", few.len());
            let majority = format!("majority: {} of {nodes}", many.len());
            for text in ["partition", &minority, &majority] {
                assert!(large.whole().contains(text), "{cut}: {text}\n{}", large.whole());
            }
            assert!(large.has_lines(), "{cut}");
        }
    }
}

#[test]
fn groups_that_no_line_separates_have_letters() {
    for size in SIZES {
        let map = ring(&mut led(&["cut n1,n3 | n2,n4,n5"]), size);
        let letters = (1..=5).map(|number| map.card_text(number).chars().find(char::is_ascii_uppercase));
        assert_eq!(letters.flatten().collect::<String>(), "ABABB", "{}", map.whole());
        assert!(!map.has_lines());
    }
}

#[test]
fn a_side_is_not_called_a_majority_once_the_members_have_changed() {
    let mut app = led(&["remove n5", "settle", "remove n4", "settle", "cut n1,n2 | n3,n4,n5"]);
    let seen = ring(&mut app, (120, 36)).whole();
    assert!(seen.contains("partition") && !seen.contains("ority"), "{seen}");
}

#[test]
fn a_cut_link_is_marked_with_its_direction() {
    let seen = ring(&mut led(&["cut n5>n2"]), (120, 36)).whole();
    assert!(seen.contains("⊗ cut →"), "{seen}");
}

/// Plays for three seconds. Returns the number of events, and of frames in which the map has changed.
fn play(app: &mut App) -> (u64, usize) {
    let first_step = lab(app).run.facts().step;
    press(app, "+ p");
    let mut played = Duration::ZERO;
    let mut frames = Vec::new();
    while played < Duration::from_secs(3) {
        let time = app.time_to_next_tick().unwrap();
        played += time;
        if app.tick(time) {
            frames.push(map(app, (120, 36)).whole());
        }
    }
    frames.dedup();
    (lab(app).run.facts().step - first_step, frames.len())
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn messages_glide_during_playback_unless_motion_is_off() {
    let mut app = led(&["request n1 a"]);
    let (_, frames) = play(&mut app);
    assert!(frames >= 3 * 15, "{frames}");
    press(&mut app, "p");
    assert_eq!(app.time_to_next_tick(), None);

    let mut still = led(&["request n1 a"]);
    still.reduced_motion = true;
    let (events, frames) = play(&mut still);
    assert!(events > 0 && frames as u64 <= events, "{frames} frames for {events} events");
}

#[test]
fn supporters_name_their_rival_and_have_the_color_of_its_term_or_ballot() {
    let votes = ["fire n1 election", "fire n2 election", "deliver n1>n5", "deliver n2>n3"];
    let promises = ["request n1 A", "request n6 B", "deliver n1>n5", "deliver n6>n3"];
    for (cluster, lines, rival, expected_text) in [
        ("cluster raft nodes=5", votes, 1, ["n1", "n2"]),
        ("cluster paxos nodes=6", promises, 5, ["1.n1", "1.n6"]),
        ("cluster multi-paxos nodes=6", promises, 5, ["1.n1", "1.n6"]),
    ] {
        let mut app = opened(&[&[cluster][..], &lines].concat());
        for size in [(120, 36), (100, 24)] {
            let map = ring(&mut app, size);
            // The color is that of the term or the promise.
            let color = |index: usize| {
                let card = map.cards[index].1;
                let row = (card.x + 1..card.right()).map(|x| &map.buffer[(x, card.y + 1)]);
                row.filter(|cell| cell.symbol().contains(|ch: char| ch.is_alphanumeric()))
                    .map(|cell| cell.fg)
                    .next()
            };
            assert!((color(4) != color(2)) == cluster.contains("paxos"), "{cluster} {size:?}");
            let [one, other] = [4, 2].map(|index| map.text(map.cards[index].1));
            assert!(
                one.contains(expected_text[0]) && other.contains(expected_text[1]),
                "{}",
                screen(&mut app, size)
            );
        }
        let diagram = &lab(&app).run.cache().diagram;
        let hue_from =
            |index: usize| diagram.messages.iter().find(|it| it.from.index() == index).unwrap().hue;
        assert_eq!([0, 4].map(hue_from), [diagram.cards[4].hue; 2], "{cluster}");
        assert_eq!([rival, 2].map(hue_from), [diagram.cards[2].hue; 2], "{cluster}");
    }
}

#[test]
fn an_acceptor_shows_what_it_accepted_and_a_choice_is_reported_first() {
    for (protocol, news) in [("paxos", "X is now chosen. "), ("multi-paxos", "In slot 1, X is now chosen. ")]
    {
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
                let map = ring(&mut app, size);
                assert!(
                    map.text(map.buffer.area).contains(if protocol == "paxos" {
                        "has X in 1.n1"
                    } else {
                        "1.n1 X"
                    }),
                    "{}",
                    map.text(map.area)
                );
                let explanation = map.text(layout(&app, map.buffer.area).explanation);
                let expected_text = format!("{news}A majority (n2 and n3) has accepted it in ballot 1.n1");
                let unwrapped = explanation.split_whitespace().collect::<Vec<_>>().join(" ");
                assert_eq!(unwrapped.starts_with(&expected_text), steps == 8, "{explanation}");
            }
        }
    }
}
