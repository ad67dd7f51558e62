//! Reorders the best documents by the example questions that they answer.
//!
//! BM25 finds the documents on a question's subject, but they share most of their words. So for each query, a
//! classifier learns from the examples of only those documents what tells them apart. That is quick enough for every
//! key press, and leaves no model to build or download.

use crate::classifier::{Classifier, Sample};
use crate::features::BUCKETS;
use crate::index::take_best;

const MAX_CANDIDATES: usize = 24;

/// The example questions of all documents.
#[derive(Debug)]
pub(crate) struct Examples {
    by_document: Vec<Vec<Sample>>,
    /// Each feature's inverse document frequency, or zero if no example has it.
    rarity: Vec<f32>,
}

impl Examples {
    pub(crate) fn new(mut by_document: Vec<Vec<Sample>>) -> Examples {
        let total = by_document.iter().map(Vec::len).sum::<usize>() as f32;
        let mut counts = vec![0_u32; BUCKETS];
        for &(feature, _) in by_document.iter().flatten().flatten() {
            counts[feature] += 1;
        }
        let rarity = |count: u32| if count == 0 { 0.0 } else { (total / count as f32).ln() };
        let rarity: Vec<f32> = counts.into_iter().map(rarity).collect();
        for sample in by_document.iter_mut().flatten() {
            normalise(sample, &rarity);
        }
        Examples { by_document, rarity }
    }

    /// Exchanges the scores of the best documents that have examples. The other documents keep their places.
    ///
    /// Returns each document's strength: its score, but with the classifier's distances between those documents.
    pub(crate) fn reorder(&self, question: &Sample, scores: &mut [f32]) -> Vec<f32> {
        let eligible =
            |(score, examples): (&f32, &Vec<Sample>)| if examples.is_empty() { 0.0 } else { *score };
        let mut remaining: Vec<f32> = scores.iter().zip(&self.by_document).map(eligible).collect();
        let candidates: Vec<_> =
            std::iter::from_fn(|| take_best(&mut remaining)).take(MAX_CANDIDATES).collect();
        let classes: Vec<_> =
            candidates.iter().map(|(document, _)| &self.by_document[*document][..]).collect();
        let mut question = question.clone();
        normalise(&mut question, &self.rarity);
        let learned = Classifier::train(&classes).scores(&question);
        let combine = |(&(document, score), learned): (&(usize, f32), f32)| (document, learned + score.ln());
        let mut reordered: Vec<_> = candidates.iter().zip(learned).map(combine).collect();
        reordered.sort_by(|left, right| right.1.total_cmp(&left.1));
        let mut strengths = scores.to_vec();
        let (Some(&(_, best_rating)), Some(&(_, best_score))) = (reordered.first(), candidates.first())
        else {
            return strengths;
        };
        for ((document, rating), (_, score)) in reordered.into_iter().zip(candidates) {
            scores[document] = score;
            strengths[document] = best_score * (rating - best_rating).exp();
        }
        strengths
    }
}

/// Weights each feature by its rarity, and scales the sample to length 1.
fn normalise(sample: &mut Sample, rarity: &[f32]) {
    for (feature, value) in sample.iter_mut() {
        *value *= rarity[*feature];
    }
    let length = sample.iter().map(|(_, value)| value * value).sum::<f32>().sqrt();
    for (_, value) in sample {
        *value /= length.max(f32::MIN_POSITIVE);
    }
}
