//! Reveals the caption of an animation sentence by sentence, so that it never says what has not happened yet.
//!
//! A *claim* is an expression that proves some words of the caption, and `[[a|…]]` marks the words of the claim `a`.
//! Take the caption `[[a|n1 becomes a candidate]]. [[b|n2 votes for it]].` Nothing is shown while claim `a` is false.
//! The first sentence appears in the state where `a` holds, and the second one when `b` holds as well.

use super::{Page, Runner};
use crate::diagram::animation::WHOLE_CAPTION;
use crate::model::Facts;
use crate::teaching::lesson::format::{Beat, Prose, SpannedExpr};
use crate::teaching::lesson::markup::{Block, Span};

const CLOSING_QUOTES: [char; 2] = ['”', '’'];

impl Runner {
    /// How many characters of the caption to reveal in this state, or `usize::MAX` for all. Sentences appear one by one
    /// as their claims become true.
    pub(super) fn revealed_chars_of(&self, caption: &[Block], facts: &Facts) -> usize {
        let Page::Animation { beat: beat_index } = self.page else { return WHOLE_CAPTION };
        if let Some(count) = self.revealed_chars_of_replay(facts) {
            return count;
        }

        let beat = &self.task().beats[beat_index];
        let Some(prose) = beat.explanation.get(self.language) else { return WHOLE_CAPTION };

        let spans: Vec<&Span> = caption.iter().flat_map(|block| &block.spans).collect();
        let chars: Vec<char> = spans.iter().flat_map(|span| span.text.chars()).collect();

        let true_chars = chars_before_false_claim(&spans, prose, beat, facts);
        if true_chars == chars.len() {
            return WHOLE_CAPTION;
        }

        // Cut the true part back to the end of its last complete sentence.
        (1..=true_chars).rev().find(|end| ends_sentence(&chars, *end)).unwrap_or(0)
    }
}

/// The number of characters before the first claim that is false in this state.
fn chars_before_false_claim(spans: &[&Span], prose: &Prose, beat: &Beat, facts: &Facts) -> usize {
    let mut count = 0;
    // A claim may have several spans. Grouping them evaluates it only once.
    for group in spans.chunk_by(|span, next| span.style.claim_number == next.style.claim_number) {
        if claim_of(group[0], prose, beat).is_some_and(|claim| !claim.is_true(facts)) {
            break;
        }
        count += group.iter().map(|span| span.text.chars().count()).sum::<usize>();
    }
    count
}

/// The expression of the claim that a span of a beat's text belongs to.
fn claim_of<'a>(span: &Span, prose: &Prose, beat: &'a Beat) -> Option<&'a SpannedExpr> {
    // Claims are numbered from 1, and 0 means that the span is outside of them.
    let index = usize::from(span.style.claim_number).checked_sub(1)?;
    let reference = prose.text.references.get(index)?;
    let (_, expr) = beat.claims.iter().find(|(id, _)| *id.get_ref() == reference.id)?;
    Some(expr)
}

/// Whether a sentence ends before the character at `end`. A closing quotation mark belongs to the sentence before it.
fn ends_sentence(chars: &[char], end: usize) -> bool {
    let next = chars[end];
    if CLOSING_QUOTES.contains(&next) {
        return false;
    }

    let follows_quote = CLOSING_QUOTES.contains(&chars[end - 1]);
    let punctuation = if follows_quote { chars[end.saturating_sub(2)] } else { chars[end - 1] };
    match punctuation {
        '.' | '!' | '?' => next.is_whitespace(),
        '。' | '！' | '？' => true,
        _ => false,
    }
}
