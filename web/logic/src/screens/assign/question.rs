//! A question in the form, and the order in which students see its answers.

use kraftscope_grading::{Choice, Question};
use serde::{Deserialize, Serialize};

/// A question as it is entered.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct DraftQuestion {
    pub asked: String,
    /// One answer per line, the correct one first.
    pub answers: String,
    /// The answers' lines in the task that was last published. Students' replies refer to their order.
    pub(super) source: String,
}

/// The lines that are not blank.
pub(super) fn lines(text: &str) -> impl Iterator<Item = &str> {
    text.lines().map(str::trim).filter(|line| !line.is_empty())
}

impl DraftQuestion {
    pub(super) fn of(Question { text, choices }: &Question) -> DraftQuestion {
        let line = |Choice { text, why, .. }: &Choice| {
            if why.is_empty() { text.clone() } else { format!("{text} :: {why}") }
        };
        let marked: Vec<_> = choices.iter().map(|it| marked(it.right, &line(it))).collect();
        let ordered = choices.iter().filter(|it| it.right).chain(choices.iter().filter(|it| !it.right));
        DraftQuestion {
            asked: text.clone(),
            answers: ordered.map(line).collect::<Vec<_>>().join("\n"),
            source: marked.join("\n"),
        }
    }

    /// The question's lines in a task.
    pub(super) fn text(&self) -> String {
        let asked: Vec<_> = self.asked.split_whitespace().collect();
        let answers = self.in_published_order().unwrap_or_else(|| self.shuffled());
        format!("? {}\n{}\n", asked.join(" "), answers.join("\n"))
    }

    /// Each answer in the place that it was published in; `None` if their number has changed. An answer is recognised
    /// by its text, and the reworded ones by their order in the form.
    fn in_published_order(&self) -> Option<Vec<String>> {
        let published: Vec<Choice> = lines(&self.source).filter_map(Choice::read).collect();
        let answers: Vec<&str> = lines(&self.answers).collect();
        if answers.len() != published.len() {
            return None;
        }
        let (mut free, wrong): (Vec<usize>, Vec<usize>) =
            (0..published.len()).partition(|at| published[*at].right);
        free.extend(wrong);
        let mut recognised = Vec::new();
        for answer in &answers {
            let text = answer.split_once(" :: ").map_or(*answer, |(text, _)| text.trim());
            let found = free.iter().position(|at| published[*at].text == text);
            recognised.push(found.map(|found| free.remove(found)));
        }
        let mut free = free.into_iter();
        let places: Vec<usize> =
            recognised.into_iter().filter_map(|place| place.or_else(|| free.next())).collect();
        // A task from a file may have several correct answers, which the form cannot show.
        let keeps_key = published[*places.first()?].right;
        let mut ordered = vec![String::new(); answers.len()];
        for (index, (answer, place)) in answers.into_iter().zip(places).enumerate() {
            ordered[place] = marked(if keeps_key { published[place].right } else { index == 0 }, answer);
        }
        Some(ordered)
    }

    /// The answers ordered by a hash, so that everyone sees the same order and the correct one is not always first.
    fn shuffled(&self) -> Vec<String> {
        let hash = |line: &String| {
            line.chars()
                .fold(7, |sum, letter| (sum * 31 + letter.encode_utf16(&mut [0; 2])[0] as u32) % 65_521)
        };
        let mut shuffled: Vec<String> = Vec::new();
        for (index, answer) in lines(&self.answers).enumerate() {
            let line = marked(index == 0, answer);
            shuffled.insert(shuffled.partition_point(|other| hash(other) <= hash(&line)), line);
        }
        shuffled
    }
}

fn marked(is_right: bool, answer: &str) -> String {
    format!("- [{}] {answer}", if is_right { 'x' } else { ' ' })
}
