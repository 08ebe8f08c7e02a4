//! A key that does the same keeps its label in the footer, in every state and at every width.

use super::contexts::{CONTEXTS, after};
use crate::common::tier::{Thin, in_parallel, sample};
use crate::screen::driver::press;
use crate::screen::harness::{render, rows};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use std::collections::BTreeMap;
use synod::i18n::Language;
use synod::tui::app::State;

const WIDTHS: [u16; 9] = [40, 44, 52, 60, 70, 80, 100, 120, 240];

/// The texts that each key has had.
type Labels = BTreeMap<String, Vec<String>>;

/// Notes the text of every key in the footer that can be clicked, at each width.
fn note_labels(state: &mut State, labels: &mut Labels) {
    for columns in WIDTHS {
        state.size = (columns, 24);
        let frame = render(state);
        let keys =
            state.hit_map.click_regions.iter().filter(|(area, command)| area.row == 23 && command.is_some());
        for (area, _) in keys {
            let mut cells = Buffer::empty(Rect::new(0, 0, area.columns, 1));
            for x in 0..area.columns {
                cells[(x, 0)] = frame[(area.column + x, area.row)].clone();
            }
            if let Some((key, text)) = rows(&cells).concat().split_once(' ') {
                labels.entry(key.into()).or_default().push(text.replace(char::is_numeric, ""));
            }
        }
    }
}

/// The words of a label. Chinese has no blanks between them, so each character counts.
fn words(text: &str) -> Vec<&str> {
    if text.chars().any(|ch| ch > '\u{3000}') {
        text.split("").filter(|word| !word.trim().is_empty()).collect()
    } else {
        text.split_whitespace().collect()
    }
}

/// A shorter label may only leave out words of the longest.
fn assert_same_words(labels: &Labels, place: &str) {
    for (key, texts) in labels {
        let longest = texts.iter().max_by_key(|text| text.len()).unwrap();
        for text in texts {
            let has_no_other_word = words(text).iter().all(|word| words(longest).contains(word));
            assert!(has_no_other_word, "{place}: `{key} {longest}` becomes `{key} {text}`");
        }
    }
}

#[test]
fn the_keys_of_the_lab_keep_their_labels_through_crashes_and_panes() {
    for (opening, language) in
        [("↓ ↓ enter", Language::En), ("↓ enter", Language::En), ("↓ enter", Language::Zh)].thin(3)
    {
        let mut state = after(opening, language);
        let mut labels = Labels::new();
        for keys in ["→ →", "k", "2", "a"] {
            press(&mut state, keys);
            note_labels(&mut state, &mut labels);
        }

        // These keys do the same in all of those states.
        let keys = ["→", "space", "u", "r", "c", "x", "i", "w"];
        labels.retain(|key, _| keys.contains(&key.as_str()));
        assert_eq!(labels.len(), keys.len());
        assert_same_words(&labels, opening);
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn no_screen_has_other_words_for_a_key_at_another_width() {
    let playing = ["↓ ↓ enter p", "↓ ↓ enter → k 2 p", "↓*3 enter enter"];
    for language in [Language::En, Language::Zh] {
        let check = |mut state: State, place: &str| {
            let mut labels = Labels::new();
            note_labels(&mut state, &mut labels);
            // On a page, `space` first turns to the text that a narrow screen has no room for.
            if let Some(texts) = labels.get_mut("space") {
                texts.retain(|text| text != language.catalog().get("keys.rest"));
            }
            labels.retain(|_, texts| !texts.is_empty());
            assert_same_words(&labels, place);
        };
        in_parallel(sample(CONTEXTS, CONTEXTS.len()), |context| {
            check(context.open(language), &context.name())
        });
        playing.into_iter().for_each(|keys| check(after(keys, language), keys));
    }
}
