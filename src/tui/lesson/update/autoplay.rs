//! Autoplay, which turns each page of a lesson after the time that it takes to read.

use crate::teaching::lesson::runner::{Page, ParagraphKind};
use crate::tui::lesson::LessonScreen;
use std::time::Duration;

/// The shortest time for a page, in milliseconds.
const MIN_PAGE_MS: u64 = 2000;
/// The reading time for a letter, in milliseconds.
const LETTER_MS: u64 = 60;
/// The reading time for a Chinese character, in milliseconds.
const CHINESE_CHAR_MS: u64 = 200;
/// The first character of the Unicode blocks for Chinese.
const FIRST_CHINESE_CHAR: char = '\u{2e80}';

/// Whether autoplay stops at this page.
pub(super) fn waits_for_learner(screen: &LessonScreen) -> bool {
    screen.is_question() || screen.is_last_page() || matches!(screen.page(), Page::Exercise | Page::Exam)
}

/// The reading time for the newest text on a page.
pub(super) fn reading_time(screen: &LessonScreen) -> Duration {
    let mut time_ms = 0;
    for paragraph in screen.runner.text() {
        let was_read = matches!(
            paragraph.kind,
            ParagraphKind::BeatExplanation { newest: false } | ParagraphKind::GivenAnswer
        );
        if was_read {
            continue;
        }
        for span in paragraph.blocks.iter().flat_map(|block| &block.spans) {
            time_ms += span.text.chars().map(char_time_ms).sum::<u64>();
        }
    }

    // A page of a long text gets its share of the time.
    let pages = screen.text_pages();
    if let Some(page) = pages.get(screen.text_page)
        && pages.len() > 1
    {
        time_ms = time_ms * page.len() as u64 / pages.concat().len() as u64;
    }
    Duration::from_millis(time_ms.max(MIN_PAGE_MS))
}

fn char_time_ms(ch: char) -> u64 {
    if ch >= FIRST_CHINESE_CHAR { CHINESE_CHAR_MS } else { LETTER_MS }
}
