//! The lab's row of cards, an arrow for each message in flight, and the table below them.

use crate::common::random::Rng;
use crate::common::tier::{Thin, by_tier};
use crate::screen::driver::press;
use crate::screen::harness::{App, app, assert_screen_snapshot, lab, screen};
use crate::screen::picture::busy_map::{Map, busy_run, led, map, opened};
use crate::screen::picture::whole::played;
use ratatui::layout::Rect;
use std::assert_matches;
use std::collections::BTreeMap;
use synod::catalog::PROTOCOLS;
use synod::diagram::contents::ShownMessage;
use synod::i18n::Language;
use synod::model::{MessageId, NodeId};
use synod::tui::action::{LabCommand, UiCommand};
use synod::tui::lab::panes::{Pane, Target};
use synod::tui::theme::{ColorDepth, Theme, ThemeName};

const SMALL: (u16, u16) = (80, 24);

fn lanes(app: &mut App) -> String {
    map(app, SMALL).whole()
}

fn lane(map: &Map, node: NodeId) -> u16 {
    let card = map.card(node);
    card.x + card.width / 2
}

/// The messages in each row, according to the places that can be clicked.
fn messages_by_row<'a>(app: &'a App, map: &Map) -> BTreeMap<u16, Vec<&'a ShownMessage>> {
    let mut rows: BTreeMap<u16, Vec<&ShownMessage>> = BTreeMap::new();
    for (id, area) in &map.labels {
        rows.entry(area.y)
            .or_default()
            .push(lab(app).run.cache().diagram.messages.iter().find(|it| it.id == id.0).unwrap());
    }
    rows
}

/// Whether a row shows the sender, the receiver and the kind of a message as an arrow, with none of them covered.
fn has_arrow(app: &App, map: &Map, y: u16, message: &ShownMessage) -> bool {
    let text = map.text(Rect { y, height: 1, ..map.area });
    let is_within = |distance: u16, lane: u16, symbols: &str| {
        let mut cells =
            (lane.saturating_sub(distance)..=lane + distance).filter_map(|x| map.buffer.cell((x, y)));
        cells.any(|cell| symbols.contains(cell.symbol()))
    };
    let from = lane(map, message.from);
    let to = lane(map, message.to);
    let (distance, tips) = match from.cmp(&to) {
        std::cmp::Ordering::Less => (1, "▷>"),
        std::cmp::Ordering::Equal => (3, "↺@"),
        std::cmp::Ordering::Greater => (1, "◁<"),
    };

    let has_head = is_within(distance, to, if message.can_arrive { tips } else { "╳x‖=" });
    let ends_at_wall = !message.can_arrive && ["╳┃", "┃╳", "x#", "#x"].iter().any(|end| text.contains(end));
    is_within(0, from, "●o") && (has_head || ends_at_wall) && has_name(app, &text, message)
}

fn has_name(app: &App, text: &str, message: &ShownMessage) -> bool {
    let has = |part: &str| text.contains(&*app.theme.ascii_fallback(part));
    ["lane", "gist"].iter().any(|form| {
        let label = app.catalog().fill(&format!("{}-{form}", message.label.key), &message.label.arguments);
        let name = label.split(['(', '[', ':', '：']).next().unwrap().trim();
        let first_word = app.theme.ascii_fallback(name.split(' ').next().unwrap());

        // A label without room visibly shortens its values, or gives them up. So does a folded row.
        let is_shortened = text.split_once(&*first_word).is_some_and(|(_, rest)| {
            let ellipsis = app.theme.glyphs.more;
            let values = rest.trim_start().split(' ').next().unwrap();
            let has_values = values.starts_with(char::is_alphanumeric) || values.starts_with(ellipsis);
            let is_receiver = app.catalog().get("lanes.to").split(' ').next() == Some(values);

            let whole = app.theme.ascii_fallback(&label);
            is_cut_from(&format!("{first_word}{rest}"), &whole, ellipsis)
                || !has_values
                || is_receiver
                || folded_rows(text) > 1
        });
        has(name) || is_shortened
    })
}

/// Whether a text begins with parts of a label, with an ellipsis for each part that is left out.
fn is_cut_from(text: &str, label: &str, ellipsis: &str) -> bool {
    let Some((start, rest)) = text.split_once(ellipsis) else { return false };
    let ends_values = |ch: char| !ch.is_alphanumeric() && !",=".contains(ch);
    let mut later_parts = rest.split(ellipsis).filter_map(|part| part.split(ends_values).next());

    // In ASCII, the end of an arrow may adjoin the label and look like a part of it.
    let is_in_label = |part: &str| label.contains(part.strip_suffix(['=', 'x', 'o']).unwrap_or(part));
    label.starts_with(start) && later_parts.all(is_in_label)
}

#[test]
fn an_ellipsis_excuses_only_what_is_cut_from_the_label() {
    let app = crate::screen::harness::home_lab("raft", "<elect-leader> → c `x=12345` enter");
    let message = &lab(&app).run.cache().diagram.messages[0];
    for (row, is_right) in [
        ("● Append x=12345 ···▷", true),
        ("● Append x=12… ···▷", true),
        ("● Append x=99… ···▷", false),
        ("● Append …,x=99 ···▷", false),
        ("● Append x=99 ···▷   … append x=12345 at index 1", false),
    ] {
        assert_eq!(has_name(&app, row, message), is_right, "{row}");
    }
}

/// Whether a row names the sender of a message before its arrow, and the receiver after it.
fn has_route(text: &str, message: &ShownMessage) -> bool {
    let sides = text.split_once(" ·▷ ").or(text.split_once(" .> "));
    sides.is_some_and(|(from, to)| {
        from.contains(message.from.name()) && (to.contains(message.to.name()) || to.contains(['…', '~']))
    })
}

/// The number of rows that a row stands for, which ends its label if there are several.
fn folded_rows(text: &str) -> usize {
    let Some((_, after)) = text.split_once(" ×").or(text.split_once(" *")) else { return 1 };
    after.split(|ch: char| !ch.is_ascii_digit()).next().unwrap().parse().unwrap()
}

/// How often the checks have met each way of saving room.
#[derive(Debug, Default)]
pub struct Seen {
    single: usize,
    pub shared: usize,
    written_out: usize,
    scrolled: usize,
}

/// Checks that every message in flight is drawn whole or counted, and that nothing covers a card.
pub fn check(app: &App, map: &Map, seen: &mut Seen, case: &str) {
    let case = format!("{case}\n{}", map.whole());
    let counted = |key: &str, count: usize| app.catalog().fill(key, &[("count", count.into())]);

    assert_eq!(map.cards.len(), lab(app).run.facts().nodes.len(), "{case}");
    for (index, (node, card)) in map.cards.iter().enumerate() {
        let mut others = map.cards[..index].iter().map(|it| it.1).chain(map.labels.iter().map(|it| it.1));
        assert!(others.all(|other| !other.intersects(*card)), "{node} is covered: {case}");
        assert!(map.text(*card).contains(&node.to_string()), "{node} has no name: {case}");
    }

    let mut hidden = lab(app).run.facts().messages.len();
    for (y, messages) in messages_by_row(app, map) {
        let text = map.text(Rect { y, height: 1, ..map.area });
        hidden -= messages.len() * folded_rows(&text);

        // Of two copies with one number, only one may be delayed.
        let copies = |id: u64| lab(app).run.cache().diagram.messages.iter().filter(move |copy| copy.id == id);
        assert!(
            messages.iter().all(|it| it.label.key == messages[0].label.key),
            "{text} has unlike messages: {case}"
        );
        if messages.iter().all(|it| copies(it.id).any(|copy| has_arrow(app, map, y, copy))) {
            seen.single += usize::from(messages.len() == 1);
            seen.shared += usize::from(messages.len() > 1);
        } else {
            let named = messages.iter().filter(|it| has_route(&text, it)).count();
            let counts_others = named > 0 && text.contains(&format!(" +{} ", messages.len() - 1));
            assert!(named == messages.len() || counts_others, "{text}: {case}");
            seen.written_out += 1;
        }
    }

    if hidden > 0 {
        assert!(
            map.whole().lines().last().unwrap().contains(&format!(" {}", counted("lanes.hidden", hidden))),
            "{hidden} hidden: {case}"
        );
        seen.scrolled += 1;
    }
    if let Some(Target::Message(selected)) = lab(app).selection.selected_or_next_event(&lab(app).run) {
        assert!(map.labels.iter().any(|(id, _)| *id == selected), "{selected} is out of view: {case}");
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn in_random_runs_nothing_overlaps_and_no_message_is_hidden_without_a_count() {
    let mut seen = Seen::default();
    let mut random = Rng(93);
    for entry in PROTOCOLS {
        for seed in 0..by_tier(4, 60) {
            let protocol = entry.profile.name;
            let nodes = 2 + random.below(8);
            let mut run = busy_run(protocol, nodes, seed, random.one_of(&[1, 5, 40]));
            let faults = [
                "cut n1,n3 | n2,n4",
                "isolate n1",
                "isolate n3",
                "pause n2",
                "slow n2 300ms",
                "hold n1>n2",
                "step 9",
            ];
            // Some of these are impossible.
            let _ = run.read(random.one_of(&faults), &mut |_| {});
            let mut app = app(run, random.one_of(&[Language::En, Language::Zh]));

            for _ in 0..by_tier(4, 12) {
                let narrow = (40 + random.below(80) as u16, 12 + random.below(40) as u16);
                let low = (40 + random.below(160) as u16, 12 + random.below(18) as u16);
                let size = random.one_of(&[SMALL, (40, 12), narrow, low]);
                let depth = random.one_of(&[ColorDepth::True, ColorDepth::Sixteen, ColorDepth::None]);
                app.theme = Theme::new(ThemeName::Dark, depth, random.below(4) == 0);

                let lab = app.screens.lab_mut().unwrap();
                lab.panes.has_timeline = random.below(4) == 0;
                lab.selection.event = random.pick(&lab.run.pending_events());
                // On a lower screen, the inspector replaces the lanes.
                lab.panes.has_inspector = size.1 >= 24 && random.below(4) == 0;
                let map = map(&mut app, size);
                check(&app, &map, &mut seen, &format!("{protocol} nodes={nodes} seed={seed} {size:?}"));
            }
        }
    }
    assert!(
        [seen.single, seen.shared, seen.written_out, seen.scrolled].iter().all(|count| *count > 0),
        "{seen:?}"
    );
}

#[test]
fn with_five_nodes_every_message_of_a_phase_is_an_arrow() {
    for entry in PROTOCOLS.thin(4) {
        let protocol = entry.profile.name;
        let mut app = opened(&[&format!("cluster {protocol} nodes=5")]);
        let cards = map(&mut app, SMALL).cards;
        let mut seen = Seen::default();
        for _ in 0..10 {
            press(&mut app, "→");
            let map = map(&mut app, SMALL);
            check(&app, &map, &mut seen, protocol);
            assert_eq!(map.cards, cards, "{protocol}: the cards have moved");
        }
        assert!(
            seen.single + seen.shared > 0 && seen.written_out + seen.scrolled == 0,
            "{protocol}: {seen:?}"
        );
    }
}

#[test]
fn the_small_side_of_a_partition_has_arrows_too() {
    for cut in ["isolate n1", "cut n1,n2 | n3,n4,n5", "cut n1,n5 | n2,n3,n4"] {
        let mut app = led(&[cut]);
        let mut seen = Seen::default();
        for keys in ["c enter", "c enter"] {
            press(&mut app, keys);
            let map = map(&mut app, SMALL);
            check(&app, &map, &mut seen, cut);
            assert_eq!(seen.written_out + seen.scrolled, 0, "{}", map.whole());
        }
    }
}

#[test]
fn each_message_of_a_shared_row_can_be_clicked_and_dropped() {
    let mut app = led(&["request n1 a", "request n1 b"]);
    let map = map(&mut app, SMALL);
    let rows = messages_by_row(&app, &map);
    assert_eq!(rows.values().map(Vec::len).sum::<usize>(), 8, "{}", map.whole());
    for (y, messages) in rows {
        for message in messages {
            let select = LabCommand::Select(Pane::InFlight, Some(Target::Message(MessageId(message.id))));
            assert_eq!(
                app.hit_map.command_at(lane(&map, message.to), y),
                Some(&UiCommand::LabCommand(select))
            );
        }
    }

    press(&mut app, "↓");
    let Some(Target::Message(selected)) = lab(&app).selection.selected_or_next_event(&lab(&app).run) else {
        panic!("no message is selected")
    };
    press(&mut app, "d");
    assert!(lab(&app).run.in_flight(selected).is_none() && lab(&app).run.facts().messages.len() == 7);
    assert!(lanes(&mut app).contains('╳'));
}

#[test]
fn the_arrow_keys_reach_every_message_even_behind_a_duplicate() {
    let mut app = led(&["request n1 a", "duplicate n1>n2", "duplicate n1>n3", "request n1 b"]);
    let mut unvisited = lab(&app).run.pending_events();
    for _ in 0..unvisited.len() {
        press(&mut app, "↓");
        unvisited
            .retain(|target| Some(*target) != lab(&app).selection.selected_or_next_event(&lab(&app).run));
        let map = map(&mut app, SMALL);
        let is_shaded =
            |row: &Rect| row.positions().any(|at| Some(map.buffer[at].bg) == app.theme.selected.bg);
        assert_eq!(
            map.area.rows().filter(is_shaded).count() + map.whole().matches(" ms").count(),
            1,
            "{}",
            map.whole()
        );
    }
    assert_eq!(unvisited, []);
}

#[test]
fn a_label_travels_along_its_arrow_during_playback() {
    let mut app = led(&["request n1 a", "drop n1>n2"]);
    let last = lab(&app).run.facts().messages.iter().max_by_key(|flight| flight.due).unwrap().message.id();
    press(&mut app, "+ p");

    let mut columns = Vec::new();
    while lab(&app).run.in_flight(last).is_some() {
        let map = map(&mut app, (80, 30));
        let row = map.text(map.labels.iter().find(|(id, _)| *id == last).unwrap().1);
        let (behind, ahead) = row.split_once("Append").unwrap();
        assert!(!behind.contains('·') && !ahead.contains('─'), "{row}");
        columns.push(behind.chars().count());
        let time = app.time_to_next_tick().unwrap();
        app.tick(time);
    }
    assert!(columns.is_sorted() && columns.first() < columns.last(), "{columns:?}");
}

#[test]
fn idle_lanes_have_the_next_timer_below_the_trail() {
    let mut app = opened(&["fire n1 election", "fire n3 election", "drop n1>n2", "drop n3>n2", "settle"]);
    let seen = lanes(&mut app);
    assert!(seen.contains("✗ denied") && !seen.contains('·'), "{seen}");
    assert!(seen.lines().any(|row| row.contains('◷') && row.contains("timeout in")), "{seen}");
}

#[test]
fn faults_of_the_network_are_named() {
    for (fault, texts) in [
        ("cut n1,n2 | n3,n4,n5", &["minority  partition  majority", "╳┃"][..]),
        ("isolate n5", &["majority  partition  minority", "to n5"]),
        ("cut n1 | n2,n3 | n4,n5", &["minority ┃ minority ┃ minority"]),
        ("cut n1,n3 | n2,n4,n5", &["A = minority ┃ B = majority", "╳│"]),
        ("cut n3,n4 | n1,n2,n5", &["A = majority", "╳┃"]),
        ("cut n1>n3", &["cut: n1 → n3", "╳│"]),
        ("slow n5 400ms", &["slow (400 ms): n5 ↔ n1, n2, n3, n4"]),
        ("loss 20%", &["20% message loss"]),
        ("crash n3", &["·╳ "]),
        ("pause n3", &["‖│"]),
    ] {
        let seen = lanes(&mut led(&["fire n1 heartbeat", fault]));
        assert!(texts.iter().all(|text| seen.contains(text)), "{fault}\n{seen}");
    }
}

#[test]
fn like_messages_of_two_terms_name_their_terms() {
    let seen = lanes(&mut led(&["fire n2 election", "fire n2 election"]));
    assert!(seen.contains("(term 2)") && seen.contains("(term 3)"), "{seen}");
}

#[test]
fn a_granted_vote_never_shares_a_row_with_a_denied_one() {
    let script = "cluster raft nodes=5; timeout n1; timeout n3; deliver n1>n2; deliver n1>n3; deliver n1>n4; deliver n1>n5";
    let seen = lanes(&mut played(script, ""));
    let senders = |label: &str| -> usize {
        seen.lines().filter(|row| row.contains(label)).map(|row| row.matches('●').count()).sum()
    };
    assert_eq!((senders("vote granted"), senders("denied")), (3, 1), "{seen}");
}

#[test]
fn a_dropped_message_stays_in_the_trail() {
    let mut app = led(&["request n1 a"]);
    press(&mut app, "d");
    assert!(lanes(&mut app).contains('╳'));
    press(&mut app, "space");
    assert!(lanes(&mut app).contains('╳'));

    let mut lossy = led(&["loss 100%", "request n1 a"]);
    press(&mut lossy, "→");
    assert_eq!(lanes(&mut lossy).matches('╳').count(), 4);
}

/// Five Raft nodes with `count` committed entries. n5 has crashed after the second one.
fn with_entries(count: usize, then: &[&str]) -> App {
    let requests: Vec<String> = (1..=count).map(|number| format!("request n1 x={number}")).collect();
    let mut lines: Vec<&str> = requests.iter().flat_map(|request| [request.as_str(), "settle"]).collect();
    lines.insert(4, "crash n5");
    led(&[&lines, then].concat())
}

#[test]
fn votes_and_commits_are_visible_together_with_a_long_log() {
    let mut app = with_entries(16, &["fire n2 election", "deliver n2>n3"]);
    let seen = screen(&mut app, SMALL);
    assert!(seen.lines().any(|row| row.matches('✓').count() == 10), "{seen}");

    for size in [(40, 12), (60, 20), (120, 30), (120, 36)] {
        let seen = screen(&mut app, size);
        assert!(seen.contains("voted"), "{seen}");
    }
}

#[test]
fn a_log_that_ends_left_of_the_visible_entries_says_where() {
    let seen = screen(&mut with_entries(40, &[]), SMALL);
    let ends: Vec<&str> = seen.lines().filter(|row| row.contains("ends at")).collect();
    assert_matches!(ends[..], [row] if row.starts_with(" n5") && row.contains("ends at index 2"), "{seen}");
}

#[test]
fn the_fate_of_an_entry_that_is_out_of_view_names_its_index() {
    let mut lines = vec!["cut n1 | n2,n3,n4,n5", "request n1 y=1", "settle", "fire n2 election", "settle"];
    lines.extend(["request n2 x=1", "settle"].repeat(30));
    let seen = screen(&mut led(&lines), SMALL);
    assert!(seen.contains("index 1: can never commit") || seen.contains("index 1 (t1): can never"), "{seen}");
}

#[test]
fn matches_snapshots() {
    let partition = led(&["cut n1,n2 | n3,n4,n5", "request n1 x=1", "settle", "fire n5 election"]);
    for size in [SMALL, (120, 30), (160, 16), (40, 12)] {
        assert_screen_snapshot("lanes-partition", &partition, size);
    }
    assert_screen_snapshot(
        "lanes-nine-nodes",
        &opened(&["cluster paxos nodes=9", "request n1 X", "step 4"]),
        SMALL,
    );
}
