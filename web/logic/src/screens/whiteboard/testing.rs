//! Shortcuts for the tests of this screen and of its view.

use crate::screens::test_page::TestPage;
use crate::screens::whiteboard::pen::PenMsg;
use crate::screens::whiteboard::questions::Question;
use crate::screens::whiteboard::tour::TourMsg;
use crate::screens::whiteboard::{BoardMsg, Whiteboard, questions};
use kraftscope_whiteboard::Cell;

pub fn board(page: &TestPage) -> &Whiteboard {
    &page.screens.whiteboard
}

pub fn typed(text: &str) -> TestPage {
    let mut page = TestPage::open("whiteboard");
    page.send(BoardMsg::Type(text.into()));
    page
}

pub fn click(page: &mut TestPage, row: usize, offset: usize) {
    page.send(BoardMsg::Pen(PenMsg::Click(Cell { row, offset })));
}

pub fn link(page: &TestPage) -> String {
    page.model.place().expect("a place").to_string()
}

pub fn ask(page: &mut TestPage, question: Question) -> questions::Answer {
    if !board(page).tour.open.contains(&question) {
        page.send(BoardMsg::Tour(TourMsg::Toggle(question)));
    }
    page.model.words(|words| board(page).answer(question, words)).expect("an answer")
}
