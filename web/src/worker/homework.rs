//! Describes homework for the form and the student's list, and writes the student's answer.

use crate::address::Place;
use crate::i18n::Lang;
use kraftscope_labs::NAMES as LABS;
use kraftscope_oncall::{INCIDENTS, Incident, builtin};
use kraftscope_tutorials::task::{Answer, Choice, ITEM_POINTS, Item, ItemKind, Reply, Task, Work, line};
use kraftscope_tutorials::{Chapter, challenges, course, html, html_line, read_prose};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// An item with its title. The page has the titles of the labs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Entry {
    /// The item: `lesson 04-isr`.
    item: String,
    title: String,
}

/// An item of a task, and what there is to do in it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
struct Part {
    item: String,
    /// `None` if this version has no such item.
    title: Option<String>,
    max: u32,
    /// A lesson's estimated duration.
    minutes: u32,
    /// A lesson's number of cards, its questions as a card and its correct option, and the cards with a goal.
    cards: usize,
    questions: Vec<(usize, usize)>,
    goals: Vec<usize>,
}

/// A text as it was typed, and as HTML.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
struct Prose {
    text: String,
    html: String,
}

/// A question of a task. Each choice has its text, whether it is correct, and its explanation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
struct Question {
    asked: Prose,
    choices: Vec<(Prose, bool, Prose)>,
}

/// The contents of a task. A single built-in challenge or incident is listed as its only item.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Outline {
    id: String,
    title: String,
    say: Prose,
    enter: &'static str,
    questions: Vec<Question>,
    items: Vec<Part>,
    /// The text of a custom challenge.
    level: String,
}

/// A student's work on one item, as `static/later/student.mjs` stores it. Cards and options count from 0.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(default)]
struct StoredWork {
    chose: BTreeMap<usize, usize>,
    goals: BTreeMap<usize, String>,
    script: String,
    rule: String,
    shift: Option<(u64, Vec<String>)>,
}

/// Everything that a student has entered.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct StudentState {
    who: String,
    /// Each question's chosen option, or else the written text.
    replies: Vec<(Option<usize>, String)>,
    work: BTreeMap<String, StoredWork>,
}

/// The title of an item; `None` if there is no such item.
fn title(item: &Item, lang: Lang) -> Option<String> {
    match item.kind {
        ItemKind::Lesson => Some(Chapter::named(&item.name)?.title(lang).to_owned()),
        ItemKind::Challenge => {
            let mut all = challenges(lang).ok()?.into_iter().flat_map(|group| group.challenges);
            Some(all.find(|challenge| challenge.name == item.name)?.title)
        }
        ItemKind::Lab => LABS.contains(&item.name.as_str()).then(String::new),
        ItemKind::Incident => Some(Incident::read(builtin(&item.name, lang)?, 0).ok()?.summary().title),
    }
}

/// Every item that homework can list, in the recommended order.
pub fn catalog(lang: Lang) -> Vec<Entry> {
    let named = |kind: ItemKind, name: &str| {
        let item = Item { kind, name: name.to_owned() };
        Entry { item: item.to_string(), title: title(&item, lang).unwrap_or_default() }
    };
    let levels = challenges(lang).unwrap_or_default().into_iter().flat_map(|group| group.challenges);
    course()
        .map(|chapter| named(ItemKind::Lesson, chapter.name))
        .chain(levels.map(|level| Entry { item: format!("challenge {}", level.name), title: level.title }))
        .chain(LABS.iter().map(|name| named(ItemKind::Lab, name)))
        .chain(INCIDENTS.iter().map(|name| named(ItemKind::Incident, name)))
        .collect()
}

fn part(item: &Item, lang: Lang) -> Part {
    let lesson = item.lesson();
    let cards = lesson.as_ref().map_or(&[][..], |lesson| &lesson.steps);
    let goals: Vec<usize> = (0..cards.len()).filter(|card| cards[*card].goal.is_some()).collect();
    let questions = lesson.as_ref().map(|lesson| lesson.correct_options()).unwrap_or_default();
    Part {
        item: item.to_string(),
        title: title(item, lang),
        max: if lesson.is_some() { (questions.len() + goals.len()) as u32 } else { ITEM_POINTS },
        minutes: lesson.as_ref().map_or(0, |lesson| lesson.minutes()),
        cards: cards.len(),
        questions,
        goals,
    }
}

/// Describes a task.
pub fn outline(task: &Task, lang: Lang) -> Outline {
    let prose = |text: &String| Prose { text: text.clone(), html: html_line(&line(text)) };
    let choice = |Choice { text, right, why }: &Choice| (prose(text), *right, prose(why));
    let questions = task.questions.iter();
    let items = task.as_homework().map(|homework| homework.items).unwrap_or_default();
    Outline {
        id: task.id(),
        title: task.title.clone(),
        say: Prose { text: task.say.join("\n"), html: html(&read_prose(&task.say.join("\n\n"))) },
        enter: task.enter.name(),
        questions: questions
            .map(|it| Question { asked: prose(&it.text), choices: it.choices.iter().map(choice).collect() })
            .collect(),
        level: if items.is_empty() { task.level.text() } else { String::new() },
        items: items.iter().map(|item| part(item, lang)).collect(),
    }
}

/// Converts each question's chosen option or written text.
pub fn replies(given: Vec<(Option<usize>, String)>) -> Vec<Reply> {
    let reply = |reply: (Option<usize>, String)| match reply {
        (Some(choice), _) => Reply::Chose(choice),
        (None, words) if words.trim().is_empty() => Reply::Nothing,
        (None, words) => Reply::Wrote(words),
    };
    given.into_iter().map(reply).collect()
}

/// The fragment of the link to the student's answer.
pub fn answer(task: &Task, mut state: StudentState) -> String {
    let work = |item: &Item| {
        let stored = state.work.remove(&item.to_string()).unwrap_or_default();
        let mut work = Work::new(item.clone());
        stored.chose.iter().for_each(|(card, option)| work.choose(*card, *option));
        stored.goals.iter().for_each(|(card, script)| work.reach(*card, script));
        work.play(&stored.script);
        work.write_rule(&stored.rule);
        stored.shift.iter().for_each(|(seed, commands)| work.run_shift(*seed, commands));
        work
    };
    let work = task.items.iter().map(work).collect();
    Place::Answer(Answer::of_work(task, &state.who, replies(state.replies), work).text()).to_string()
}

#[cfg(test)]
mod tests {
    use super::*;
    use kraftscope_tutorials::unpack;

    #[test]
    fn an_outline_has_titles_and_points_and_escapes_the_instructors_text() {
        let text = "task 3\nsay <b>x</b>\nitem lesson 04-isr\nitem lab vote\nitem incident 99-none\n";
        let outline = outline(&Task::read(text).expect("a task"), Lang::Chinese);
        let parts: Vec<_> = outline.items.iter().map(|part| (part.title.is_some(), part.max)).collect();
        assert_eq!(parts, [(true, 5), (true, ITEM_POINTS), (false, ITEM_POINTS)]);
        assert_eq!(outline.say.html, "<p>&lt;b&gt;x&lt;/b&gt;</p>");
        let untitled = catalog(Lang::English).into_iter().filter(|entry| entry.title.is_empty());
        assert_eq!(untitled.count(), LABS.len());
    }

    #[test]
    fn the_stored_state_becomes_an_answer_that_lists_every_item() {
        let task = Task::read("task 3\nitem lesson 04-isr\nitem lab vote\nitem lab isr\n").expect("a task");
        let state = r#"{"who":"Anna","replies":[],"work":{"lesson 04-isr":{"chose":{"1":0}},"lab vote":{"rule":"a\nb"}}}"#;
        let link = answer(&task, serde_json::from_str(state).expect("a state"));
        let text = unpack(link.trim_start_matches("answer=")).expect("a link");
        assert!(
            text.contains("\nitem lesson 04-isr\nchose 2 1\nitem lab vote\nrule a\n> b\nitem lab isr\nend "),
            "{text}"
        );
    }
}
