//! Gives the open lesson the progress that another tab or a homework has stored.

use crate::model::Model;
use crate::model::activity::OpenActivity;
use crate::model::coursework::homework::Work;
use crate::model::coursework::name_of;
use crate::model::coursework::record::Record;
use kraftscope_tutorials::card_names::CardNames;

/// Gives the open lesson the answers and goals that its `stored` record has gained since it was `known`. The lesson
/// may be beneath a story or a what-if.
pub fn catch_up_lesson(model: &mut Model, stored: &str, known: Option<&str>) {
    // Homework and a class ask every question again.
    if model.presentation.is_on || model.homework_item().is_some() {
        return;
    }
    for activity in model.stack_mut() {
        if let OpenActivity::Lesson(lesson_state) = activity
            && lesson_state.own.is_none()
            && lesson_state.chapter.name == name_of(stored)
        {
            let mut record = Record::read(&lesson_state.record());
            record.catch_up(stored, known);
            lesson_state.take_results(&record);
        }
    }
}

/// Makes the open lesson show only the options that count, whatever was chosen in this tab or outside the homework.
pub fn show_first_choices(model: &mut Model, work: Option<&Work>) {
    let OpenActivity::Lesson(lesson_state) = &mut model.activity else { return };
    let names = CardNames::of(lesson_state.chapter.name);
    for (card, progress) in lesson_state.cards.iter_mut().enumerate() {
        progress.answer = work.and_then(|work| work.choice(&names, card));
    }
}
