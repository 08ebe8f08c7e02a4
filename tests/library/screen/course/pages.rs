//! Every word of all lessons is visible, in both languages, at every size with a different layout.

use crate::common::tier::{in_parallel, sample};
use crate::screen::course::lesson::lesson_after;
use crate::screen::driver::press_without_frames;
use crate::screen::harness::render;
use ratatui::buffer::Buffer;
use std::collections::BTreeMap;
use synod::diagram::areas::Area;
use synod::i18n::Language;
use synod::teaching::lesson::format::TaskKind;
use synod::teaching::lesson::library;
use synod::teaching::lesson::library::LessonCard;
use synod::teaching::lesson::markup::plain_lines;
use synod::teaching::lesson::runner::Page;
use synod::teaching::lesson::sheet::{SheetItem, TextRole};
use synod::tui::app::State;
use synod::tui::lesson::{self, CachedLayout, LessonScreen};

/// The smallest size, and sizes just before and after each change.
const SIZES: [(u16, u16); 9] =
    [(80, 24), (80, 31), (92, 27), (99, 50), (100, 24), (100, 30), (120, 36), (139, 29), (160, 45)];

/// A lesson on the screen, and the mistakes found.
struct Reading {
    state: State,
    placed: BTreeMap<(String, (u16, u16)), CachedLayout>,
    wrong: Vec<String>,
}

/// The letters and digits of a text, without marks and line breaks.
fn letters(text: &str) -> String {
    text.chars().filter(|letter| letter.is_alphanumeric()).collect()
}

/// Whether a text has all letters of another, in any order.
fn has_letters(all: &str, text: &str) -> bool {
    let mut left: Vec<char> = all.chars().collect();
    let mut take =
        |letter| left.iter().position(|other| *other == letter).map(|place| left.swap_remove(place));
    text.chars().all(|letter| take(letter).is_some())
}

fn seen(buffer: &Buffer, area: Area) -> String {
    let rows = area.row..area.row + area.rows;
    let cells =
        rows.flat_map(|row| (area.column..area.column + area.columns).map(move |column| (column, row)));
    letters(&cells.map(|cell| buffer[cell].symbol()).collect::<String>())
}

/// All texts of a page, except the answers that nobody chose, and conditions that were on the screen before.
fn required_texts(story: &LessonScreen) -> Vec<String> {
    let caption = story.runner.caption();
    let task = story.runner.task();
    let has_verdict = task.kind == TaskKind::Predict
        && story.page() == Page::Animation { beat: task.beats.len().saturating_sub(1) };
    if !caption.is_empty() && !has_verdict {
        return vec![plain_lines(&caption).join(" ")];
    }

    let mut items = story.items_below_diagram(story.runner.language.catalog());
    items.push(SheetItem::new(TextRole::Explanation, caption));
    let has_begun = story.has_acted() || items.iter().any(|item| item.role == TextRole::Hint);
    if has_begun && !story.runner.conditions_with_status().is_empty() && !story.awaits_mission() {
        items.retain(|item| !matches!(item.role, TextRole::Condition { .. }));
    }
    items
        .iter()
        .filter(|item| item.role != TextRole::OtherOption)
        .map(|item| plain_lines(&item.blocks).join(" "))
        .collect()
}

impl Reading {
    /// Checks the current page in every language and size; the detailed wording only at the smallest size.
    fn look(&mut self) {
        for language in Language::all() {
            for size in sample(SIZES, 6) {
                self.look_at(language, size);
            }
            for size in sample([SIZES[0], SIZES[4]], 2) {
                self.look_at(language.with_detail(true), size);
            }
        }
    }

    fn look_at(&mut self, language: Language, size: (u16, u16)) {
        let key = (format!("{language:?}"), size);
        (self.state.language, self.state.size) = (language, size);
        let story = self.state.screens.lesson_mut().unwrap();
        story.runner.language = language;
        story.cached_layout = self.placed.get(&key).cloned();
        story.text_page = 0;

        let mut buffer = render(&mut self.state);
        let placed = self.state.screens.lesson().unwrap().cached_layout.clone().unwrap();
        let mut all = seen(&buffer, placed.layout.text_area);
        while self.state.hit_map.text_rows_shown_and_below.1 > 0 {
            press_without_frames(&mut self.state, "space");
            buffer = render(&mut self.state);
            all += &seen(&buffer, placed.layout.text_area);
        }

        let story = self.state.screens.lesson().unwrap();
        let mut missing = required_texts(story);
        // Cells of a table are next to each other, so only their letters can be compared.
        missing.retain(|text| match text.contains(" | ") {
            true => !has_letters(&all, &letters(text)),
            false => !all.contains(&letters(text)),
        });
        let title = Area { column: 0, row: 0, columns: size.0, rows: 1 };
        missing
            .extend(Some(story.runner.title()).filter(|text| !seen(&buffer, title).contains(&letters(text))));
        if !missing.is_empty() {
            let task = story.runner.task().id.get_ref();
            self.wrong.push(format!("{} {task} {:?} {key:?}: missing {missing:?}", story.id(), story.page()));
        }
        self.placed.insert(key, placed);
    }

    /// Reads the pages of a task from the current one onward.
    fn read_on(&mut self, task: usize) {
        loop {
            // The searches must be finished.
            self.state.screens.lesson_mut().unwrap().runner.start_searches(true);
            lesson::update::enter_page(self.state.screens.lesson_mut().unwrap(), true);
            self.look();
            let runner = &mut self.state.screens.lesson_mut().unwrap().runner;
            if runner.position().page == Page::End {
                runner.open_exam();
                if runner.position().page == Page::End {
                    return runner.leave_out_exam();
                }
            } else if runner.advance().is_err() || runner.position().task != task {
                return;
            }
        }
    }

    /// A hands-on task: without a hint, with each hint, when solved, and with its solution.
    fn act(&mut self, task: usize) {
        self.look();
        while self.state.screens.lesson().unwrap().runner.has_unshown_hint() {
            self.state.screens.lesson_mut().unwrap().runner.show_next_hint();
            self.look();
        }
        let lesson = self.state.screens.lesson().unwrap().runner.lesson().clone();
        for line in lesson.tasks[task].commands() {
            let story = self.state.screens.lesson_mut().unwrap();
            if !story.is_task_solved() {
                story.runner.run_command(&line.command.to_string(), &mut |_| {}).unwrap();
                lesson::update::refresh(story);
            }
        }
        self.read_on(task);
        let runner = &mut self.state.screens.lesson_mut().unwrap().runner;
        runner.go_to(task);
        runner.show_solution();
        self.read_on(task);
    }
}

fn read(card: &LessonCard) -> Vec<String> {
    let state = lesson_after(&card.id, 0, "", Language::En);
    let mut reading = Reading { state, placed: BTreeMap::new(), wrong: Vec::new() };
    let lesson = card.lesson();
    for (task, of) in lesson.tasks.iter().enumerate() {
        reading.placed.clear();
        for option in 0..of.options.len().max(1) {
            let story = reading.state.screens.lesson_mut().unwrap();
            story.runner.go_to(task);
            lesson::update::enter_page(story, true);
            if of.kind == TaskKind::Exercise {
                reading.act(task);
                continue;
            }
            if option == 0 {
                reading.look();
            }
            reading.state.screens.lesson_mut().unwrap().runner.choose(option);
            reading.read_on(task);
        }
    }
    reading.wrong
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_every_word_of_a_lesson_is_visible_at_every_size() {
    let mut wrong = in_parallel(sample(library(), 30), read).concat();
    wrong.sort();
    assert!(wrong.is_empty(), "{} pages:\n{}", wrong.len(), wrong.join("\n"));
}
