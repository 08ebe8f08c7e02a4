//! The keys of practice.

use super::{Phase, Practice, PracticeMode};
use crate::tui::action::{Binding, UiCommand, bind, digit_index};
use crate::tui::app::State;
use crate::tui::footer_key::{FooterKey, FooterKeys};
use crate::tui::list;
use crate::tui::terminal::KeyCode;

pub(crate) fn practice_binding(state: &State, practice: &Practice, code: KeyCode) -> Option<Binding> {
    match code {
        KeyCode::Esc if practice.is_animating() => bind("keys.skip-animation", UiCommand::Close),
        KeyCode::Esc => bind(leave_label(state), UiCommand::Close),
        KeyCode::Char(' ') | KeyCode::Enter | KeyCode::PageDown if state.hit_map.has_more_text() => {
            bind("keys.rest", UiCommand::ScrollDown)
        }
        KeyCode::Char(' ') | KeyCode::Enter => bind(continue_label(practice)?, UiCommand::Continue),
        KeyCode::Char(digit @ '1'..='9') if practice.is_asking() => {
            let index = digit_index(digit);
            let is_an_answer = index < practice.current_question().answers().count();
            if is_an_answer { bind("keys.answer", UiCommand::OpenIndex(index)) } else { None }
        }
        KeyCode::Left if practice.previous_question.is_some() => bind("keys.back", UiCommand::Back),
        KeyCode::Char('l') if practice.related_lesson().is_some() => {
            bind("keys.lesson", UiCommand::OpenSelected)
        }
        KeyCode::Char('i') if practice.has_message_fields() => {
            bind("keys.fields", UiCommand::ToggleMessageFields)
        }
        KeyCode::Char('r') if practice.mistake().is_some() => bind("keys.again", UiCommand::ReplayAnimation),
        KeyCode::Tab if practice.mistake().is_some() => bind("keys.closer", UiCommand::OpenLab),
        _ if practice.is_asking() => list::binding(code),
        _ => None,
    }
}

/// A question is one mode, and each kind of page that follows an answer is another.
pub(crate) fn footer_keys(state: &State, practice: &Practice) -> FooterKeys {
    let go_on =
        if practice.is_asking() { "keys.answer" } else { continue_label(practice).unwrap_or("keys.go-on") };
    let mut keys = vec![FooterKey::varying("space", [go_on, "keys.rest"])];
    if practice.is_asking() {
        keys.extend(["1-9", "↓"].map(FooterKey::as_bound));
    } else {
        keys.extend(["l", "r", "tab"].map(FooterKey::as_bound));
    }

    keys.extend([
        FooterKey::varying("esc", [leave_label(state), "keys.skip-animation"]),
        FooterKey::new("i", "keys.fields"),
        FooterKey::new("←", "keys.back"),
    ]);
    FooterKeys::new(keys)
}

fn leave_label(state: &State) -> &'static str {
    if state.paused_lesson.is_some() { "keys.to-lesson" } else { state.home.leave_practice_label_key() }
}

/// The label of the key that continues in practice, or `None` if it is not possible to continue yet.
fn continue_label(practice: &Practice) -> Option<&'static str> {
    let label = match &practice.phase {
        Phase::Asking if practice.selected_answer.is_some() => "keys.answer",
        Phase::Asking | Phase::RunningNightShift(_) | Phase::FindingCase(_) => return None,
        Phase::End if matches!(practice.mode, PracticeMode::NightShift(_)) => "keys.next-night",
        Phase::End if practice.is_placement_test() => "keys.go-on",
        Phase::End => "keys.next-round",
        Phase::HarmlessMistake(aftermath) if aftermath.in_other_case.is_some() => "keys.other-case",
        _ if practice.lesson_cases().is_some() && practice.round()?.is_over() => "keys.go-on",
        Phase::Correct
        | Phase::WrongClusterAnswer
        | Phase::FindingConsequence(_)
        | Phase::HarmlessMistake(_)
        | Phase::ShowingConsequence(_) => {
            if practice.round().is_some() {
                "round.next"
            } else {
                "keys.next-message"
            }
        }
    };
    Some(label)
}
