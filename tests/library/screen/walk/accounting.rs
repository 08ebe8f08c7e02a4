//! The walk's rules that no message vanishes, and that "committed" has one meaning.

use super::frame::{Frame, RawStep, has_key, named};
use super::omissions::sentences;
use super::rule::{EVERYWHERE, RAFT, Rule, Verdict, each, rule};
use super::trail::{is_drawn_or_implied, is_out_of_reach};
use super::words::steps_behind;
use crate::screen::harness::unframed;
use synod::i18n::Language;
use synod::model::{AnyEnvelope, UiText};
use synod::tui::action::MenuKind;
use synod::tui::lab::overlay::menu::Menu;

pub const RULES: &[Rule] = &[
    rule("Messages: one that was in flight has vanished", EVERYWHERE, flights_are_accounted_for),
    rule("Commitment: an entry is committed, but a node has not committed it", &[RAFT], nodes_only_mark),
];

/// Playback skips ahead on purpose, and the picture of a story has no messages in flight.
fn flights_are_accounted_for(frame: &Frame<'_>) -> Verdict {
    if frame.lab.playback.was_ever_started || frame.lab.run.bug_demo().is_some() {
        return None;
    }

    let was_in_flight = |message: &dyn AnyEnvelope| message.sent_in_step() <= frame.before.facts.step;
    let ended = frame.new_steps().iter().filter(|raw| raw.message().is_some_and(was_in_flight));
    each(ended, |raw| {
        is_drawn_or_implied(raw, frame) || is_out_of_reach(raw.step.number, frame) || is_named(raw, frame)
    })
}

/// Whether a sentence that is whole on the screen tells of the message of a step.
fn is_named(raw: &RawStep, frame: &Frame<'_>) -> bool {
    let message = raw.message().unwrap();
    let tells_of_it = |text: &UiText| {
        if text.key.starts_with("rule.") {
            return steps_behind(text, frame).iter().any(|told| std::ptr::eq(*told, raw));
        }
        let is_about_messages = text.key.starts_with("account.") || text.key.starts_with("undrawn.");
        is_about_messages && named(text, "from").contains(message.from())
    };
    sentences(frame).iter().any(tells_of_it)
}

/// What follows the name of a node that is said not to commit something, without spaces.
const DENIALS: [&str; 13] = [
    "notcommitted",
    "hasnotcommitted",
    "havenotcommitted",
    "hadnotyetcommitted",
    ",whichhasnotcommitted",
    "cannotcommit",
    "doesnotcommit",
    "hasnothingnewtocommit",
    "没有提交",
    "还没有提交",
    "也还没有提交",
    "还不能提交",
    "暂时没有可提交",
];

/// Whether a text says that a node has not committed something, or cannot.
fn denies_commit(text: &str) -> bool {
    let text = unframed(text).replace([' ', '\n'], "");
    let follows_node = |before: &str| {
        before.strip_suffix(|last: char| last.is_ascii_digit()).is_some_and(|rest| rest.ends_with('n'))
    };
    DENIALS.iter().any(|denial| text.match_indices(denial).any(|(start, _)| follows_node(&text[..start])))
}

/// The questions of `w` open above the same table and words.
fn nodes_only_mark(frame: &Frame<'_>) -> Verdict {
    let catalog = frame.app.catalog();
    let screen = frame.whole_text();
    if frame.lab.run.facts().profile.name != RAFT || !screen.contains(catalog.get("observed.committed-short"))
    {
        return None;
    }

    // Finding the questions is slow, so they are read only above a commit that no node has marked.
    let remarks = &frame.lab.run.cache().overview.table.grid.observations;
    let mut questions = Vec::new();
    if remarks.iter().any(|remark| has_key(&remark.text, "observed.committed")) {
        let menu = Menu::new(MenuKind::Why, frame.lab, Language::En);
        questions.extend(menu.items.iter().map(|item| catalog.format(&item.label)));
    }
    Some(!denies_commit(&screen) && !questions.iter().any(|question| denies_commit(question)))
}

#[test]
fn only_a_node_can_be_said_not_to_commit() {
    for text in
        ["Why has n5 not\ncommitted entry 2?", "n1 cannot commit entry 2 yet", "为什么 n5 还没有提交它？"]
    {
        assert!(denies_commit(text), "{text}");
    }
    for text in ["Why has n5 not marked entry 2 committed?", "index 2 not committed", "条目 2 尚未提交"]
    {
        assert!(!denies_commit(text), "{text}");
    }
}
