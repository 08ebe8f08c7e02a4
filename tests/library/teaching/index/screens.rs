//! The search on the home screen and in the palette, and the keys that edit a text field.

use crate::common::tier::Thin;
use crate::screen::driver::press;
use crate::screen::harness::{App, app, lab, new_state, screen, session};
use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};
use synod::i18n::Language;
use synod::storage::settings::Settings;
use synod::teaching::lesson::library;
use synod::tui::app::update;
use synod::tui::home::{HomeItem, Section, navigation};
use synod::tui::lab::overlay::Overlay;
use synod::tui::theme::ThemeName;

fn home_search(query: &str) -> App {
    let mut app = App(new_state(Language::En, Settings::default()));
    navigation::show_home(&mut app);
    press(&mut app, "/");
    app.paste(query);
    app
}

fn in_lab(action: &str, text: &str) -> App {
    let mut app = app(session("raft", &[], &[]), Language::En);
    let _ = app.perform(action);
    app.paste(text);
    app
}

fn palette_labels(query: &str) -> Vec<String> {
    let app = in_lab("palette", query);
    let Some(Overlay::Menu(menu)) = app.screens.overlay() else { panic!("the palette is not open") };
    menu.visible_items().iter().map(|item| app.catalog().format(&item.label)).collect()
}

#[test]
fn every_screen_lists_the_same_lessons_first() {
    for query in ["is a leased read trustworthy", "raft randomized timout", "leader挂了"] {
        let cards = library::find(query, Language::En);
        let titles: Vec<&str> = cards.iter().map(|card| card.title(Language::En)).collect();

        let items = home_search(query).home.items();
        let at_home = items.iter().filter_map(|item| match item {
            HomeItem::Lesson(card) => Some(card.title(Language::En)),
            _ => None,
        });
        assert_eq!(Vec::from_iter(at_home), titles);

        let labels = palette_labels(query);
        let in_palette = labels.iter().filter_map(|label| label.strip_prefix("Lesson: "));
        assert_eq!(Vec::from_iter(in_palette), titles[..3]);
    }
}

#[test]
fn the_palette_finds_actions_and_situations_in_everyday_words() {
    for (query, part) in [
        ("light", "light theme"),
        ("浅色", "light theme"),
        ("cluster size", "number of nodes"),
        ("number of servers", "number of nodes"),
        ("mouse", "mouse"),
        ("reboot n2", "restart n2"),
        ("sequnce diagram", "sequence diagram"),
        ("coordinator dies", "the coordinator crashes"),
        ("协调者挂了", "the coordinator crashes"),
        ("why", "why"),
    ]
    .thin(3)
    {
        let labels = palette_labels(query);
        let first = labels[0].to_lowercase();
        assert!(first.contains(part) && !first.starts_with("lesson"), "{query}: {labels:?}");
    }
}

#[test]
fn a_theme_is_chosen_by_its_name() {
    for mut app in [home_search("high contrast"), in_lab("palette", "high contrast")] {
        press(&mut app, "enter");
        assert_eq!((app.theme.name, app.settings.theme()), (ThemeName::Contrast, Some("contrast")));
    }
}

#[test]
fn the_home_screen_opens_a_situation_or_a_section_that_it_has_found() {
    let mut app = home_search("dueling proposers");
    let items = app.home.items();
    app.home.selected = items.iter().position(|item| matches!(item, HomeItem::Situation(_))).unwrap();
    assert!(screen(&mut app, (80, 24)).contains("Two proposers compete (Paxos)"));
    press(&mut app, "enter");
    assert!(lab(&app).run.facts().profile.name == "paxos" && !lab(&app).run.session().history().is_empty());

    let mut app = home_search("quiz");
    press(&mut app, "enter");
    assert!(app.home.search.is_none() && app.home.section == Some(Section::Practice));
}

#[test]
fn every_text_field_has_the_editing_keys_of_a_shell() {
    let control = |letter| KeyEvent::new(KeyCode::Char(letter), KeyModifiers::CONTROL);
    let alt = |letter| KeyEvent::new(KeyCode::Char(letter), KeyModifiers::ALT);
    let text = "aa bb c>d";

    for mut app in [home_search(text), in_lab("palette", text), in_lab("line", text), in_lab("search", text)]
    {
        // After each group of keys, a 7 shows where the cursor is.
        for (keys, expected) in [
            (vec![control('w')], "aa bb 7"),
            (vec![control('y')], "aa bb 7c>d7"),
            (vec![control('w'), alt('b')], "aa 7bb"),
            (vec![control('u'), control('e'), control('y')], "bb aa 77"),
            (vec![control('a'), alt('f'), control('k')], "bb 7"),
        ] {
            keys.into_iter().for_each(|key| update::key(&mut app, key));
            app.paste("7");
            let seen = screen(&mut app, (80, 24));
            assert!(seen.contains(expected), "{expected}\n{seen}");
        }
    }
}
