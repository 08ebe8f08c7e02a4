//! The palette, which finds actions, questions, situations and lessons.

use crate::common::tier::Thin;
use crate::screen::driver::{labels, press};
use crate::screen::harness::{App, assert_shows, home_lab, lab};
use synod::i18n::Language;
use synod::tui::action::MenuKind;
use synod::tui::lab::overlay::Overlay;
use synod::tui::theme::ThemeName;

#[test]
fn the_mouse_and_the_theme_are_switched_as_the_help_says() {
    for language in [Language::En, Language::Zh] {
        let mut app = home_lab("raft", "");
        app.language = language;
        press(&mut app, "f `mouse` enter f `theme` enter");
        assert!(app.is_mouse_on && app.theme.name != ThemeName::Dark);

        press(&mut app, "esc m");
        assert!(app.is_home() && !app.is_mouse_on);
    }
}

#[test]
fn finding_has_two_keys() {
    for key in ["f", "ctrl-p"] {
        let app = home_lab("raft", key);
        assert!(matches!(app.screens.overlay(), Some(Overlay::Menu(menu)) if menu.kind == MenuKind::Palette));
    }
}

fn first_found(protocol: &str, keys: &str, query: &str) -> (App, String) {
    let mut app = home_lab(protocol, keys);
    press(&mut app, "ctrl-p");
    app.paste(query);
    let Some(Overlay::Menu(menu)) = app.screens.overlay() else { panic!("the palette is not open") };
    let first = menu.visible_items().first().map(|item| app.catalog().format(&item.label));
    (app, first.unwrap_or_else(|| panic!("nothing matches {query}")))
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_palette_finds_questions_situations_and_lessons_before_bugs() {
    for (query, start) in [
        ("no leader", "Why is there no leader?"),
        ("figure 8", "Figure 8"),
        ("split brain", "Split brain"),
        ("why do any two majorities overlap", "Lesson: "),
        ("random-leader", "inject random-leader"),
        ("forget vote", "inject forget-vote"),
    ] {
        let (_, first) = first_found("raft", "", query);
        assert!(first.starts_with(start), "{query}: {first}");
    }
    for query in ["no leader", "leader", "vote", "commit", "forget", "log", "term", "majority"] {
        let (mut app, first) = first_found("raft", "<elect-leader>", query);
        press(&mut app, "enter");
        assert!(
            app.screens.lab().is_none_or(|lab| lab.run.facts().injected_bugs.is_empty()),
            "{query}: {first}"
        );
    }

    let (mut app, _) = first_found("raft", "<elect-leader>", "why do any two majorities overlap");
    press(&mut app, "enter");
    assert!(app.screens.lesson().is_some() && app.previous_lab.is_some());
}

#[test]
fn an_action_that_matches_comes_before_lessons() {
    for (query, start) in
        [("crash a node", "kill n1"), ("isolate the leader", "Isolate n1"), ("prevote", "prevote=on")].thin(3)
    {
        let (_, first) = first_found("raft", "<elect-leader>", query);
        assert!(first.starts_with(start), "{query}: {first}");
    }
}

#[test]
fn with_nothing_typed_the_actions_on_the_selection_come_first_and_once_each() {
    let listed = labels(&home_lab("raft", "<elect-leader> <commit-write> c enter f"));
    for verb in ["read", "kill", "freeze", "snapshot", "duplicate", "delay"] {
        let positions: Vec<usize> =
            (0..listed.len()).filter(|index| listed[*index].starts_with(verb)).collect();
        assert!(matches!(positions[..], [0..14]), "{verb}: {listed:?}");
    }
    assert!(labels(&home_lab("raft", "<elect-leader> 2 k f"))[..6].contains(&"wipe n2's disk".into()));
}

#[test]
fn every_option_is_offered_with_its_description() {
    for entry in synod::catalog::PROTOCOLS {
        for option in entry.profile.options {
            let listed = labels(&home_lab(entry.profile.name, "N [Options]"));
            assert!(listed.iter().any(|label| label.starts_with(option.name)), "{listed:?}");
        }
    }

    let mut app = home_lab("raft", "N [Options]");
    assert_shows(&mut app, "Sets whether a new leader");
    press(&mut app, "[prevote=on] N [Options] [batch=] `2` enter");
    assert!(lab(&app).run.session().setup().cluster_command().ends_with("option=batch=2 option=prevote=on"));
}

#[test]
fn runs_to_compare_with_are_branches_then_protocols_then_options_then_bugs() {
    let app = home_lab("raft", "→ → ← k f `compare runs` enter");
    assert_eq!(
        labels(&app),
        ["Branch main", "Multi-Paxos", "With PreVote", "With CheckQuorum", "Equal timeouts", "With a bug…"]
    );
}

/// The phrases were written after the keywords and the ranking, which must not be tuned to them.
#[test]
fn most_everyday_phrases_find_their_action_first() {
    let phrases = [
        ("crash this machine", "kill"),
        ("stop the leader", "kill"),
        ("kill it now", "kill"),
        ("create a snapshot", "snapshot"),
        ("submit a request", "request"),
        ("write some data", "request"),
        ("do a read", "read"),
        ("lose this message", "drop"),
        ("duplicate the packet", "duplicate"),
        ("delay delivery", "delay"),
        ("isolate this server", "isolate"),
        ("force an election", "time out"),
        ("freeze the process", "freeze"),
        ("add another node", "add"),
        ("remove this server", "remove"),
        ("turn on prevote", "prevote=on"),
        ("use witnesses", "witnesses"),
        ("undo that", "undo"),
        ("open the timeline", "timeline"),
        ("see the pseudocode", "algorithm"),
    ];
    let mut app = home_lab("raft", "<elect-leader> <commit-write> c enter f");
    let mut missed = Vec::new();
    for (phrase, start) in phrases {
        press(&mut app, "ctrl-u");
        app.paste(phrase);
        let first = labels(&app).first().cloned().unwrap_or_default();
        if !first.to_lowercase().starts_with(start) {
            missed.push((phrase, first));
        }
    }
    assert!(missed.len() <= 2, "{missed:?}");
}
