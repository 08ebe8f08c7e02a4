//! The lab's picture as a whole: four typical moments, and its layout in random runs.

use crate::common::random::Rng;
use crate::common::tier::{Thin, by_tier};
use crate::screen::driver::{press, press_without_frames};
use crate::screen::harness::{App, NARROW, app, assert_screen_snapshot, home_lab, lab, screen, session};
use crate::screen::picture::busy_map::{layout, map, opened};
use crate::screen::picture::lanes::{self, Seen};
use ratatui::layout::Rect;
use synod::catalog::PROTOCOLS;
use synod::i18n::Language;
use synod::session::describe;
use synod::tui::lab::Notice;
use synod::tui::lab::layout::LabLayout;
use synod::tui::theme::{ColorDepth, Theme, ThemeName};
use synod::tui::widgets::paint::below;

/// A write that all nodes know to be committed.
const WRITE: &str = "<commit-write> `:run 80ms` enter `:settle` enter";

/// n1, n2 and n3 have chosen X, and only n3 is left when n5 proposes Y.
const OVERLAP: &str = "cluster paxos nodes=5; propose n1 X; drop n1>n4; drop n1>n5; step 6; drop n1>n4; drop n1>n5; \
                       deliver n1>n1 propose; deliver n1>n2 propose; deliver n1>n3 propose; kill n1; kill n2; settle; propose n5 Y";

/// A lab after the commands between semicolons, and then these keys.
pub fn played(script: &str, keys: &str) -> App {
    let mut app = opened(&script.split("; ").collect::<Vec<_>>());
    press(&mut app, keys);
    app
}

#[test]
fn four_typical_moments_match_their_snapshots() {
    let two_writes = format!("<elect-leader> {WRITE} {WRITE}");
    let partition = "x [in the minority] c enter `:run 400ms` enter `:settle` enter c enter →";
    for (name, mut app) in [
        ("votes", home_lab("raft", &format!("{two_writes} k →*2 space"))),
        ("partition", home_lab("raft", &format!("{two_writes} {WRITE} {WRITE} {partition}"))),
        ("duel", played("cluster paxos nodes=5", "→*2 5 c enter →*3")),
        ("overlap", played(OVERLAP, "→")),
    ] {
        assert_screen_snapshot(&format!("moment-{name}"), &app, NARROW);
        press(&mut app, "L");
        assert_screen_snapshot(&format!("moment-{name}"), &app, NARROW);
    }
}

/// Checks that the regions are on the screen and apart.
pub fn check_regions(it: &LabLayout, screen: Rect, case: &str) {
    let always = [it.status_line, it.round_tracker, it.cluster, it.explanation];
    assert!(always.iter().all(|region| !region.is_empty()), "{case}");
    assert!(always.is_sorted_by_key(|region| region.y), "the words are not below the picture: {case}");

    assert!(it.cluster.y < it.logs.y && it.logs.y <= it.explanation.y, "{case}");

    let others = [it.logs, it.inspector, it.algorithm, it.timeline, it.violation, it.hint_row];
    let shown: Vec<Rect> = always.into_iter().chain(others).filter(|region| !region.is_empty()).collect();
    for (index, region) in shown.iter().enumerate() {
        assert!(region.bottom() < screen.height && region.right() <= screen.width, "{case}");
        assert!(shown[..index].iter().all(|other| !other.intersects(*region)), "{case}");
    }
}

fn without_blanks(text: &str) -> String {
    text.split_whitespace().collect()
}

fn random_keys(nodes: usize, random: &mut Rng) -> String {
    let node = 1 + random.below(nodes);
    match random.below(16) {
        0..3 => format!("{node} c enter"),
        3 => format!("{node} k"),
        4 => "r".into(),
        5 => format!("{node} t"),
        6 => format!("`:isolate n{node}` enter"),
        7 => format!("{node} k `:wipe n{node}` enter r"),
        8 => "↓ d".into(),
        9 => "space".into(),
        10 => "`:run 500ms` enter".into(),
        _ => "→".into(),
    }
}

/// Checks the frames of one run, and counts what they have shown.
#[derive(Default)]
struct Audit {
    lanes: Seen,
    violations: usize,
    lost_writes: usize,
    /// The places of the parts in the last frame.
    last: Option<Places>,
}

impl Audit {
    fn check(&mut self, app: &mut App, size: (u16, u16)) {
        let area = Rect::new(0, 0, size.0, size.1);
        let text = screen(app, size);
        let case = format!("{size:?}\n{}{text}", lab(app).run.session().script());
        let layout = layout(app, area);
        check_regions(&layout, area, &case);

        let map = map(app, size);
        lanes::check(app, &map, &mut self.lanes, &case);

        if let Some(violation) = lab(app).run.facts().safety.violations.last() {
            let sentence = describe::violation(violation, app.catalog());
            let sentence = without_blanks(&app.theme.ascii_fallback(&sentence));
            assert!(without_blanks(&text).contains(&sentence), "the violation is cut: {case}");
            self.violations += 1;
        }

        // A lost write or a stale read has no entry to stand beside. Further ones may only be counted.
        let observations = &lab(app).run.cache().overview.table.grid.observations;
        if let Some(lost) = observations.iter().find(|it| it.nodes.is_empty()) {
            let forms = [lost.text.key.to_string(), format!("{}-short", lost.text.key)];
            let mut sentences = forms.iter().map(|key| app.catalog().fill(key, &lost.text.arguments));
            assert!(
                sentences.any(|it| text.contains(&*app.theme.ascii_fallback(&it))),
                "{lost:?} is hidden: {case}"
            );
            self.lost_writes += 1;
        }

        // A crowded stall notice borrows one row from above the words.
        let is_stalled = matches!(lab(app).notice, Some(Notice::Stall(_)));
        let borrowed = u16::from(is_stalled && layout.hint_row.height == 2);
        let explanation = Rect { y: layout.explanation.y + borrowed, ..layout.explanation };
        let hint = Rect {
            y: layout.hint_row.y + borrowed,
            height: layout.hint_row.height - borrowed,
            ..layout.hint_row
        };

        // So do words that name messages which the trail lacks, if they need it.
        let names_messages =
            lab(app).run.explanation_texts().iter().any(|text| text.key.starts_with("undrawn."));
        let usual = self.last.as_ref().map_or(explanation, |earlier| earlier.words[0]);
        let has_borrowed = names_messages && explanation.height == usual.height + 1;
        let explanation = if has_borrowed { below(explanation, 1) } else { explanation };

        // Cards and logs may give up a blank row. Otherwise only a violation or the first entry moves anything,
        // except that the table of ballots grows upward.
        let places = Places {
            words: [explanation, hint],
            cards: map.cards.iter().map(|(_, card)| *card).collect(),
            logs: layout.logs,
            ballots: if lab(app).run.facts().profile.liveness.is_single_decree {
                lab(app).run.cache().overview.table.grid.len
            } else {
                0
            },
            violation_rows: layout.violation.height,
        };
        if let Some(earlier) = self.last.as_ref().filter(|it| {
            it.violation_rows == places.violation_rows && it.logs.is_empty() == places.logs.is_empty()
        }) {
            let stays =
                |(old, new): (&Rect, &Rect)| old.y.abs_diff(new.y) <= 1 && *old == Rect { y: old.y, ..*new };
            assert_eq!(earlier.words, places.words, "the words have moved: {case}");
            assert!(earlier.cards.iter().zip(&places.cards).all(stays), "the cards have moved: {case}");

            let has_grown = places.ballots > earlier.ballots && places.logs.y < earlier.logs.y;
            let moved_rows = if has_grown {
                earlier.logs.bottom().abs_diff(places.logs.bottom())
            } else {
                earlier.logs.y.abs_diff(places.logs.y)
            };
            assert!(moved_rows <= 1, "the logs have moved: {case}");
        }
        self.last = Some(places);
    }
}

struct Places {
    words: [Rect; 2],
    cards: Vec<Rect>,
    logs: Rect,
    ballots: u64,
    violation_rows: u16,
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn in_random_runs_nothing_overlaps_moves_or_is_cut_off() {
    let mut audit = Audit::default();
    for (entry, seed) in
        PROTOCOLS.iter().flat_map(|entry| (0..by_tier(2, 27)).map(move |seed: u64| (entry, seed)))
    {
        let random = &mut Rng(seed);
        let name = entry.profile.name;
        let nodes = (1 + (4 + seed as usize * 4) % 9).max(if name == "two-phase-commit" { 2 } else { 1 });
        let mut run = session(name, &[], &[&format!("cluster {name} nodes={nodes} seed={seed}")]);
        if let Some(bug) = random.pick(&entry.profile.bugs().collect::<Vec<_>>()).filter(|_| seed % 2 == 1) {
            // Some bugs need an option.
            let _ = run.read(&format!("break {}", bug.name), &mut |_| {});
        }

        let mut app = app(run, random.one_of(&[Language::En, Language::Zh]));
        app.screens.lab_mut().unwrap().panes.has_timeline = false;
        app.theme = Theme::new(
            ThemeName::Dark,
            random.one_of(&[ColorDepth::True, ColorDepth::None]),
            random.below(4) == 0,
        );
        let any_size = (80 + random.below(121) as u16, 24 + random.below(32) as u16);
        let size = random.one_of(&[NARROW, NARROW, (120, 30), any_size]);

        audit.last = None;
        for _ in 0..20 {
            press_without_frames(&mut app, &random_keys(nodes, random));
            // With the bug `random-leader`, a timeout asks which node it appoints.
            if app.screens.overlay().is_some() {
                press_without_frames(&mut app, "enter");
            }
            audit.check(&mut app, size);
        }
    }
    assert!(audit.lanes.shared > 0);
}

#[test]
fn a_violation_and_a_lost_write_are_shown_whole_at_every_size() {
    for nodes in [2, 5, 9].thin(3) {
        let script = format!(
            "cluster passive nodes={nodes} option=ack=none; isolate n1; write n1 x=1; settle; timeout n2; write n2 x=2; heal; run 200ms"
        );
        let mut app = played(&script, "");
        for size in [NARROW, (100, 26), (120, 30), (120, 32), (120, 36), (200, 55)] {
            let mut audit = Audit::default();
            audit.check(&mut app, size);
            assert_eq!((audit.violations, audit.lost_writes), (1, 1), "{}", screen(&mut app, size));
            press(&mut app, "L");
        }
    }
}
