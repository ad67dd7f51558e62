//! What a class got wrong: the instructor's questions, the questions of lessons, and the rules of drills and labs.
//!
//! Free text counts as wrong if it got less than the full point, and a lab if its rule has a counterexample.

use crate::round::Round;
use crate::{Answer, ItemMark, Mark, Say, Task, Verdict, Work};
use kraftscope_core::sort::Order;
use kraftscope_tutorials::drill::Drill;
use kraftscope_tutorials::{Chapter, Inline, Item, ItemKind};
use kraftscope_words::Lang;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

/// The class's answers to one question, or on one rule.
struct Topic {
    source: String,
    title: String,
    /// Whether each answer was right. Unanswered questions are left out.
    results: Vec<bool>,
    /// The option, misconception or rule of each wrong answer, where it is known.
    mistakes: Vec<String>,
}

/// Builds a header row, then a row for each question or rule with a wrong answer, the highest share first. A student who
/// submitted several answers counts once, with the best one.
///
/// `answers` has the text of each mark's submission, because marks do not record the wrong options in lessons.
pub fn missed(
    task: &Task,
    marks: &[Mark],
    answers: &[String],
    language: Lang,
    translate: &Say<'_>,
) -> Vec<Vec<String>> {
    let best = best_submissions(marks);
    let marks: Vec<&Mark> = best.iter().map(|index| &marks[*index]).collect();
    let answers: Vec<Answer> =
        best.iter().filter_map(|index| Answer::read(answers.get(*index)?).ok()).collect();
    let mut topics: Vec<Topic> =
        (0..task.questions.len()).map(|index| own_question(task, index, &marks, translate)).collect();
    for (index, item) in task.items.iter().enumerate() {
        let marks: Vec<&ItemMark> = marks.iter().filter_map(|mark| mark.items.get(index)).collect();
        match item.kind {
            ItemKind::Lesson => topics.extend(lesson_questions(item, &marks, &answers, language, translate)),
            ItemKind::Drill => topics.extend(item.drill().map(|drill| drill_rule(drill, &marks, translate))),
            ItemKind::Lab => topics.push(lab_rule(item, &marks, translate)),
            ItemKind::Challenge | ItemKind::Incident => {}
        }
    }
    topics.retain(|topic| topic.wrong() > 0);
    topics.sort_by_cached_key(|topic| Reverse(topic.percent_wrong()));
    let head = ["wrong", "source", "topic", "mistakes"].map(|key| translate(&format!("missed.{key}"), &[]));
    [head.into()].into_iter().chain(topics.into_iter().map(|topic| topic.row(translate))).collect()
}

/// The index of each student's best mark.
fn best_submissions(marks: &[Mark]) -> Vec<usize> {
    let mut best: Vec<usize> = (0..marks.len()).filter(|index| marks[*index].is_graded()).collect();
    best.sort_by(|one, other| marks[*other].points().total_cmp(&marks[*one].points()));
    let mut students = BTreeSet::new();
    best.retain(|index| marks[*index].who.is_empty() || students.insert(&marks[*index].who));
    best
}

/// A free-text reply counts once it is scored, and is wrong unless it has the full point.
fn own_question(task: &Task, index: usize, marks: &[&Mark], translate: &Say<'_>) -> Topic {
    let replies =
        marks.iter().filter_map(|mark| mark.replies.get(index)).filter(|reply| !reply.text.is_empty());
    Topic {
        source: translate("grade.question", &[("n", (index + 1).to_string())]),
        title: task.questions[index].text.clone(),
        results: replies
            .clone()
            .filter_map(|reply| reply.right.or(reply.percent.map(|score| score == 100)))
            .collect(),
        mistakes: replies
            .filter(|reply| reply.right == Some(false))
            .map(|reply| reply.text.clone())
            .collect(),
    }
}

fn lesson_questions(
    item: &Item,
    marks: &[&ItemMark],
    answers: &[Answer],
    language: Lang,
    translate: &Say<'_>,
) -> Vec<Topic> {
    let Some(Ok(lesson)) = Chapter::named(&item.name).map(|chapter| chapter.lesson(language)) else {
        return Vec::new();
    };
    let work: Vec<&Work> =
        answers.iter().filter_map(|answer| answer.work.iter().find(|work| work.item == *item)).collect();
    let wrong_option = |work: &Work, card: usize| -> Option<String> {
        let option = lesson.cards[card].predict.as_ref()?.answers.get(work.choice(card)?)?;
        (!option.right).then(|| option.text.iter().map(Inline::text).collect())
    };
    let topic = |(index, (card, _)): (usize, (usize, usize))| Topic {
        source: translate("missed.card", &[("title", lesson.title.clone()), ("n", (card + 1).to_string())]),
        title: lesson.cards[card]
            .predict
            .iter()
            .flat_map(|prediction| &prediction.question)
            .map(Inline::text)
            .collect(),
        results: marks.iter().filter_map(|mark| *mark.choices.get(index)?).collect(),
        mistakes: work.iter().filter_map(|work| wrong_option(work, card)).collect(),
    };
    lesson.correct_options().into_iter().enumerate().map(topic).collect()
}

fn drill_rule(drill: Drill, marks: &[&ItemMark], translate: &Say<'_>) -> Topic {
    let answers =
        marks.iter().filter_map(|mark| Round::read(&mark.deeds).ok()).flat_map(|stored| stored.answers);
    let misconceptions = answers.filter_map(|(choice, situation)| situation?.misconception(choice));
    let rule = translate(&format!("drill.rule.{}", drill.rule.name()), &[]);
    let level = translate(&format!("drill.level.{}", drill.level), &[]);
    let mut topic = Topic {
        source: translate("homework.kind.drill", &[]),
        title: translate("round.drill", &[("rule", rule), ("level", level)]),
        results: marks.iter().flat_map(|mark| &mark.choices).flatten().copied().collect(),
        mistakes: misconceptions
            .map(|misconception| translate(&format!("drill.misconception.{}", misconception.name()), &[]))
            .collect(),
    };
    let unexplained = topic.wrong().saturating_sub(topic.mistakes.len());
    topic.mistakes.extend(std::iter::repeat_n(translate("missed.other", &[]), unexplained));
    topic
}

/// Rules are free text, so only those that several students wrote are listed.
fn lab_rule(item: &Item, marks: &[&ItemMark], translate: &Say<'_>) -> Topic {
    let judged = marks.iter().filter(|mark| matches!(mark.verdict, Verdict::Solved | Verdict::Open));
    let refuted = marks.iter().filter(|mark| mark.verdict == Verdict::Open);
    let rules: Vec<String> =
        refuted.map(|mark| mark.rule.split_whitespace().collect::<Vec<_>>().join(" ")).collect();
    let is_shared = |rule: &&String| rules.iter().filter(|other| other == rule).nth(1).is_some();
    Topic {
        source: translate("homework.kind.lab", &[]),
        title: translate(&format!("lab.title.{}", item.name), &[]),
        results: judged.map(|mark| mark.verdict == Verdict::Solved).collect(),
        mistakes: rules.iter().filter(is_shared).cloned().collect(),
    }
}

impl Topic {
    fn wrong(&self) -> usize {
        self.results.iter().filter(|is_right| !**is_right).count()
    }

    fn percent_wrong(&self) -> usize {
        (self.wrong() * 100 + self.results.len() / 2) / self.results.len()
    }

    fn row(self, translate: &Say<'_>) -> Vec<String> {
        let mut counts = BTreeMap::<&str, usize>::new();
        for mistake in &self.mistakes {
            *counts.entry(mistake).or_default() += 1;
        }
        let mut counts = Vec::from_iter(counts);
        counts.order_by(|(_, count)| Reverse(*count));
        let mistakes: Vec<_> = counts.iter().map(|(mistake, count)| format!("{count} × {mistake}")).collect();
        let share = [("percent", self.percent_wrong()), ("n", self.wrong()), ("of", self.results.len())];
        let share = translate("missed.share", &share.map(|(name, number)| (name, number.to_string())));
        vec![share, self.source, self.title, mistakes.join("; ")]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn key(key: &str, _: &[(&str, String)]) -> String {
        key.to_owned()
    }

    #[test]
    fn a_refuted_rule_is_a_common_mistake_if_several_students_wrote_it() {
        let refuted = |rule: &str| ItemMark { rule: rule.into(), ..ItemMark::of(Verdict::Open, "") };
        let marks = ["a + 1", "0", "a +\n  1"].map(refuted);
        let lab = Item::read("lab high-watermark").expect("a lab");
        assert_eq!(lab_rule(&lab, &marks.each_ref(), &key).row(&key)[3], "2 × a + 1");
    }

    #[test]
    fn wrong_answers_to_a_drill_are_counted_even_without_a_misconception() {
        let choices = vec![Some(false), Some(true), Some(false), None];
        let mark = ItemMark { choices, ..ItemMark::of(Verdict::Open, "") };
        let drill = "vote-1".parse().expect("a drill");
        assert_eq!(drill_rule(drill, &[&mark], &key).row(&key)[3], "2 × missed.other");
    }
}
