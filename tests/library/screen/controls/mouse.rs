//! Menus, named keys and the toolbar under the mouse.

use crate::common::tier::Thin;
use crate::screen::app::touch::open;
use crate::screen::controls::lab::click;
use crate::screen::driver::{menu, press};
use crate::screen::harness::{App, home_lab, is_cut, lab, render, screen};
use crossterm::event::{KeyModifiers, MouseButton, MouseEvent, MouseEventKind};
use std::assert_matches;
use synod::diagram::areas::Area;
use synod::i18n::Language;
use synod::tui::action::{LabCommand, UiCommand};
use synod::tui::app::toolbar::Toolbar;
use synod::tui::app::{State, address, update};
use synod::tui::lab::panes::Target;

const LAPTOP: (u16, u16) = (136, 36);
const SIZES: [(u16, u16); 3] = [(40, 12), (80, 24), LAPTOP];

/// The index and the place of each item of the open menu.
fn items(state: &mut State) -> Vec<(usize, Area)> {
    render(state);
    let regions = state.hit_map.click_regions.iter();
    regions
        .filter_map(|(area, command)| match command {
            Some(UiCommand::OpenIndex(index)) => Some((*index, *area)),
            _ => None,
        })
        .collect()
}

fn point_at(state: &mut State, column: u16, row: u16) {
    update::mouse(
        state,
        MouseEvent { kind: MouseEventKind::Moved, column, row, modifiers: KeyModifiers::NONE },
    );
    render(state);
}

/// Points at each item, and returns the index of the last.
fn assert_items_stay(state: &mut State, keys: &str) -> usize {
    let before = items(state);
    for (_, Area { column, row, .. }) in before.clone() {
        point_at(state, column, row);
        assert_eq!(items(state), before, "{keys} at {:?}", state.size);
    }
    before.last().unwrap_or_else(|| panic!("{keys} shows no item at {:?}", state.size)).0
}

#[test]
fn pointing_selects_an_item_of_a_lab_menu_and_moves_none() {
    // `↑` goes to the last item, which scrolls a long menu.
    for keys in ["N", "x", "v ↑", "b ↑", "f ↑", "N [Options] ↑"].thin(3) {
        for (size, language) in SIZES.into_iter().zip([Language::En, Language::Zh, Language::En]) {
            let mut app = home_lab("raft", "");
            (app.size, app.language) = (size, language);
            press(&mut app, keys);
            let last = assert_items_stay(&mut app, keys);
            assert_eq!(menu(&app).selected, last);
        }
    }
}

#[test]
fn pointing_moves_no_item_of_the_home_screen_or_a_tradeoff() {
    for (address, keys) in [("", ""), ("", "end enter ↓*2 enter ↓*12"), ("wait-or-not", "o ↑")] {
        for size in SIZES {
            let mut state = open(address, Language::En);
            state.size = size;
            press(&mut state, keys);
            let last = assert_items_stay(&mut state, keys);
            assert!(!state.is_home() || state.home.selected == last);
        }
    }
}

#[test]
fn a_pointer_that_crosses_a_menu_leaves_the_chosen_item_selected() {
    let labs = ["N ↓", "x ↓", "v ↓", "b ↓ ↓", "f ↓"].map(|keys| ("lab=cluster raft", keys));
    for (address, keys) in [("", "↓ ↓"), ("wait-or-not", "o ↓")].into_iter().chain(labs) {
        let mut app = App(open(address, Language::En));
        app.size = LAPTOP;
        press(&mut app, keys);
        let (before, (_, first)) = (screen(&mut app, LAPTOP), items(&mut app)[0]);
        for row in 0..LAPTOP.1 {
            point_at(&mut app, first.column, row);
        }
        assert_eq!(screen(&mut app, LAPTOP), before);
    }
}

#[test]
fn a_key_chooses_the_item_under_the_pointer() {
    let mut app = home_lab("raft", "N");
    let (index, item) = items(&mut app)[2];
    point_at(&mut app, item.column, item.row);
    press(&mut app, "↓");
    point_at(&mut app, 0, 0);
    assert_eq!(menu(&app).selected, index + 1);
}

#[test]
fn one_click_opens_an_item() {
    let mut app = App(open("", Language::En));
    for text in ["Raft lab", "x network", "Isolate"] {
        click(&mut app, LAPTOP, text);
    }
    assert!(is_cut(&app) && app.screens.overlay().is_none());
}

#[test]
fn a_key_in_the_border_of_a_pane_can_be_clicked() {
    let mut app = home_lab("raft", "t");
    click(&mut app, LAPTOP, "d drop");
    assert!(lab(&app).run.session().script().contains("drop "));

    press(&mut app, "v");
    click(&mut app, LAPTOP, "esc close");
    assert!(app.screens.overlay().is_none());
}

#[test]
fn home_leads_to_the_main_list_from_every_screen() {
    let screens = [
        ("one-server", "tab x"),
        ("practice=paxos", "?"),
        ("wait-or-not", "o"),
        ("article", "/"),
        ("lab=cluster raft", "a :"),
    ];
    for (address, keys) in screens {
        let mut app = App(open(address, Language::En));
        press(&mut app, keys);
        let toolbar = Toolbar::of(&app);
        update::touch::press(&mut app, toolbar.button("home").unwrap());

        assert_eq!(address::current_address(&app), "");
        assert!(screen(&mut app, LAPTOP).contains("Paxos lab"), "{address}");
        assert!(Toolbar::of(&app).button("home").is_none());
    }
}

#[test]
fn the_toolbar_kills_restarts_requests_and_partitions() {
    let mut app = home_lab("raft", "<elect-leader> 2");
    for (name, text) in [
        ("crash", "n2 crashes"),
        ("restart", "n2 restarts"),
        ("request", "x=1"),
        ("back", "n2"),
        ("links", "Isolate"),
    ] {
        let toolbar = Toolbar::of(&app);
        update::touch::press(&mut app, toolbar.button(name).unwrap());
        update::skip_animations(&mut app);
        let shown = screen(&mut app, LAPTOP);
        assert!(shown.contains(text), "{name}: {shown}");
    }
}

#[test]
fn progress_can_be_exported_from_a_built_in_lesson_and_from_home() {
    for address in ["one-server", ""] {
        assert!(Toolbar::of(&open(address, Language::En)).button("export").is_some(), "{address}");
    }
}

#[test]
fn a_click_selects_a_featured_bug_and_the_next_one_shows_it_failing() {
    let mut app = home_lab("raft", "b");
    click(&mut app, LAPTOP, "Vote without comparing logs");
    assert_eq!(menu(&app).selected, 3);
    click(&mut app, LAPTOP, "Vote without comparing logs");
    let shown = screen(&mut app, LAPTOP);
    assert!(shown.lines().next().unwrap().contains("Vote without comparing logs"), "{shown}");
    assert!(lab(&app).playback.playing && app.screens.overlay().is_none());
}

#[test]
fn a_second_click_delivers_only_the_message_that_it_hits() {
    let start = || {
        let mut app = home_lab("raft", "t `:cut n1>n3` enter");
        app.size = LAPTOP;
        render(&mut app);
        app
    };
    let hit_map = std::mem::take(&mut start().hit_map);
    let (mut clicked, mut deliveries) = (Vec::new(), 0);

    for (Area { column, row, .. }, command) in hit_map.click_regions.clone() {
        let Some(UiCommand::LabCommand(LabCommand::Select(_, Some(target)))) = command else { continue };
        if hit_map.command_at(column, row) != command.as_ref() || clicked.contains(&target) {
            continue;
        }
        clicked.push(target);

        let mut app = start();
        let step = lab(&app).run.facts().step;
        for _ in 0..2 {
            let kind = MouseEventKind::Down(MouseButton::Left);
            update::mouse(&mut app, MouseEvent { kind, column, row, modifiers: KeyModifiers::NONE });
        }
        if lab(&app).run.facts().step != step {
            assert_matches!(target, Target::Message(id) if lab(&app).run.in_flight(id).is_none(), "{target:?}");
            deliveries += 1;
        }
    }

    assert!(clicked.iter().any(|target| matches!(target, Target::Node(_))), "{clicked:?}");
    assert_eq!(deliveries, 3, "n1 asks four nodes for their votes, and one link is cut");
}
