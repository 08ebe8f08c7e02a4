//! What the lab says about a run: explanations, answers, hints and captions.

mod captions;
mod complete_words;
mod explained_parts;
mod explanations;
mod false_sentences;
mod headlines;
mod hints;
pub mod narration;
pub mod next_key;
mod notices;
mod one_meaning;
mod opening;
mod questions;
mod smallest_screen;
mod stalls;
mod terminology;
pub mod tour;
mod true_words;
