use crate::i18n::Lang;
use crate::screens::drafts::{DraftMsg, Kind};
use crate::screens::exam::testing::typed;
use crate::screens::exam::{ExamMsg, Field, paper};
use crate::screens::test_page::TestPage;
use crate::view::screens::exam::view;
use crate::view::screens::test_page::markup::Markup;

#[test]
fn an_exam_and_its_key_outlive_a_reload_their_tab_and_the_next_exam() {
    crate::browser::TEST_RNG.set(Some(kraftscope_core::rng::Rng::new(1)));
    let code = |page: &TestPage| page.screens.exam.paper.as_ref().map(|it| paper::check_code(&it.questions));
    let mut page = TestPage::open("exam");
    let [questions] = typed(Field::Questions, "6");
    for msg in [ExamMsg::Show(String::new()), questions, ExamMsg::Create, ExamMsg::Show("A".into())] {
        page.send(msg);
        page.assert_restarts(|page, link| view(&page.screens.exam, Lang::English, link));
    }
    let printed = code(&page).expect("an exam");
    let mut tab = crate::storage::testing::Tab::default();
    assert_eq!(tab.enter(|| code(&TestPage::open("exam"))).as_ref(), Some(&printed));
    for seed in ["4", "42"] {
        page.send(ExamMsg::Type(Field::Seed, seed.into()));
    }
    let [_, first] = &Kind::Exam.drafts()[..] else { panic!("expected two exams") };
    page.send(ExamMsg::Drafts(DraftMsg::Open(first.clone())));
    assert_eq!(code(&page), Some(printed));
}
