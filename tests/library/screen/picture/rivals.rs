//! Candidates for the same term have colors of their own.

use crate::screen::driver::press;
use crate::screen::harness::{App, home_lab, rows, screen_buffer, theme};
use ratatui::style::Color;
use synod::tui::theme::{ColorDepth, Theme, ThemeName};

/// The color of each occurrence of a text, in reading order.
fn colors(app: &App, text: &str) -> Vec<Color> {
    let buffer = screen_buffer(app, (120, 36));
    let mut colors = Vec::new();
    for (row, y) in rows(&buffer).iter().zip(0..) {
        colors
            .extend(row.match_indices(text).map(|(at, _)| buffer[(row[..at].chars().count() as u16, y)].fg));
    }
    colors
}

#[test]
fn a_rival_has_one_color_on_its_tracker_card_messages_and_votes() {
    let app = home_lab("raft", "2 t 4 t →");
    let [first, second] = theme().colors.rivals[..] else { panic!() };
    assert_eq!(colors(&app, "Election of"), [first, second]);
    assert_eq!(colors(&app, "candidate")[..2], [first, second]);
    assert_eq!(colors(&app, "voted n2"), [first; 2]);
    assert_eq!(colors(&app, "voted n4"), [second; 3]);
    assert_eq!(colors(&app, "─ RequestVote"), [second, first, second]);
    assert_eq!(colors(&app, "vote granted")[1..], [second, first]);
    assert_eq!(colors(&app, "(term 1)"), [], "their messages are of the same term");
}

#[test]
fn the_winner_takes_the_color_of_the_term_until_that_is_undone() {
    let mut app = home_lab("raft", "2 t 4 t → →");
    let (palette, term) = (theme().colors, theme().term_style(1));
    assert_eq!(colors(&app, "Election of"), [palette.dim, palette.terms[0]]);
    assert_eq!(colors(&app, "voted n2"), [palette.dim; 2]);
    assert_eq!(Some(colors(&app, "─ RequestVote")[0]), theme().faded(term).fg);
    assert_eq!(colors(&app, "needs 1 more"), []);

    press(&mut app, "u");
    assert_eq!(colors(&app, "Election of"), palette.rivals);
}

#[test]
fn a_rival_on_another_branch_does_not_count() {
    let app = home_lab("raft", "2 t 4 t u →");
    assert_eq!(colors(&app, "voted n2"), [theme().colors.terms[0]; 5]);
}

#[test]
fn a_third_rival_is_plain_and_so_are_all_with_sixteen_colors() {
    let mut app = home_lab("raft", "2 t 4 t 5 t");
    assert_eq!(colors(&app, "voted n5"), [theme().colors.text]);

    app.theme = Theme::new(ThemeName::Dark, ColorDepth::Sixteen, false);
    assert_eq!(colors(&app, "voted n"), [Color::Reset; 3]);
}
