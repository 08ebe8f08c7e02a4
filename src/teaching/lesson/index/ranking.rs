//! Scores the documents of an index.
//!
//! A score has two parts. The first is BM25F without lengths: a term counts more the rarer it is and the more the
//! document uses it, above all in its names. The second rewards the one passage that is most like the whole query.

use super::postings::{Index, Passage, Role};
use super::query::Term;

/// The weighted number of uses at which a term earns half of its weight. BM25 calls it k1.
const HALF_SATURATION: f32 = 2.0;
/// A word that the vocabulary lacks may be rare only by chance, so it counts less.
const ORDINARY_WORD: f32 = 0.55;
/// The weight of a filler, which only decides between similar passages.
const FILLER: f32 = 0.15;
/// How much the best passage counts, compared with the whole document.
const BEST_PASSAGE: f32 = 0.8;
/// How much more a name counts if it is the whole query.
const EXACT_NAME: f32 = 8.0;

/// A document that has at least one term of a query.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Hit {
    pub document: usize,
    pub score: f32,
    /// The share of the query that the document has, up to 1.
    pub query_coverage: f32,
    /// Whether one of its names has every term.
    pub name_matches_all_terms: bool,
}

/// What a passage has of a query.
#[derive(Clone, Copy, Default)]
struct Overlap {
    /// The number of terms, without fillers.
    terms: usize,
    weight: f32,
}

/// Where an index has a term.
struct Uses {
    /// For each document, how much it is about the term, from 0 up to 1.
    documents: Vec<f32>,
    /// The passages that have it, each with the weight of the closest meaning.
    passages: Vec<(usize, f32)>,
}

impl Uses {
    fn of(term: &Term, index: &Index) -> Uses {
        let mut counts = vec![0.0; index.documents];
        let mut closest = vec![0.0_f32; index.passages.len()];
        let mut numbers = Vec::new();

        for (word, &weight) in &term.weighted_meanings {
            let Some(postings) = index.postings(word) else { continue };
            for number in postings.passages() {
                let passage = index.passages[number];
                counts[passage.document] += weight * weight_of_use(passage.role);
                if closest[number] == 0.0 {
                    numbers.push(number);
                }
                closest[number] = closest[number].max(weight);
            }
        }

        Uses {
            documents: counts.into_iter().map(|count: f32| count / (count + HALF_SATURATION)).collect(),
            passages: numbers.into_iter().map(|number| (number, closest[number])).collect(),
        }
    }
}

fn weight_of_use(role: Role) -> f32 {
    match role {
        Role::Name => 1.0,
        Role::Question => 0.5,
        Role::Summary => 0.25,
        Role::Body => 0.06,
    }
}

/// How much a term says about the subject of a query. The fewer lessons are about it, the more it says.
pub(super) fn weight(term: &Term, lessons: &Index) -> f32 {
    if term.is_filler {
        return FILLER;
    }

    let lessons_about_it: f32 = Uses::of(term, lessons).documents.iter().sum();
    let rarity = (1.0 + lessons.documents as f32 / (1.0 + lessons_about_it)).ln();
    if term.is_technical { rarity } else { ORDINARY_WORD * rarity }
}

/// The documents that have any of these weighted terms, in the order of the index.
pub(super) fn hits(terms: &[(Term, f32)], index: &Index) -> Vec<Hit> {
    let subject = || terms.iter().filter(|(term, _)| !term.is_filler);
    let subject_terms = subject().count();
    let meaningful = subject().filter(|(term, _)| !term.weighted_meanings.is_empty());
    let total_weight: f32 = meaningful.map(|(_, weight)| weight).sum();

    let mut hits: Vec<Hit> =
        (0..index.documents).map(|document| Hit { document, ..Hit::default() }).collect();
    let mut overlaps = vec![Overlap::default(); index.passages.len()];
    for (term, weight) in terms {
        let uses = Uses::of(term, index);
        for (number, closeness) in uses.passages {
            overlaps[number].terms += usize::from(!term.is_filler);
            overlaps[number].weight += weight * closeness;
        }
        for (hit, extent) in hits.iter_mut().zip(uses.documents) {
            if extent > 0.0 && !term.is_filler {
                hit.score += weight * extent;
                hit.query_coverage += weight / total_weight;
            }
        }
    }

    let mut best_passages = vec![0.0_f32; index.documents];
    for (passage, overlap) in index.passages.iter().zip(overlaps).filter(|(_, overlap)| overlap.terms > 0) {
        let has_all_terms = overlap.terms == subject_terms;
        hits[passage.document].name_matches_all_terms |= has_all_terms && passage.role == Role::Name;

        let best = &mut best_passages[passage.document];
        *best = best.max(overlap.weight * likeness(passage, overlap, has_all_terms));
    }

    for (hit, best_passage) in hits.iter_mut().zip(best_passages) {
        hit.score += BEST_PASSAGE * best_passage;
    }
    hits.retain(|hit| hit.query_coverage > 0.0);
    hits
}

/// How much the terms in a passage count. They count less if the passage is mostly about something else.
fn likeness(passage: &Passage, overlap: Overlap, has_all_terms: bool) -> f32 {
    let coverage = overlap.terms as f32 / passage.word_count.max(overlap.terms) as f32;
    match passage.role {
        Role::Name if has_all_terms && overlap.terms >= passage.word_count => EXACT_NAME,
        Role::Name => 0.2 + 0.8 * coverage * coverage,
        Role::Question => 0.45 + 0.55 * coverage,
        Role::Summary => 0.25 + 0.5 * coverage,
        Role::Body => 0.0,
    }
}
