mod kept;
mod own_plans;
mod own_questions;
mod rehearsals;

use crate::model::{PresentMsg, TimeMsg};
use crate::screens::plan::testing::{NEXT, settle};
use crate::screens::plan::{Entry, PlanEditorMsg};
use crate::screens::test_page::TestPage;

const BACK: PresentMsg = PresentMsg::Back(TimeMsg::Back);

fn sentence(page: &TestPage) -> String {
    crate::view::app::narration(&page.model, None).sentence
}

#[test]
fn a_comparison_continues_at_each_of_its_presses() {
    let mut page = TestPage::open("plan=designs");
    page.send(PlanEditorMsg::Present(Entry::Step(3)));
    let mut seen = Vec::new();
    while !page.model.shows_slide() {
        let before = (page.model.text(), sentence(&page));
        page.send(PresentMsg::Toggle);
        page.send(PlanEditorMsg::Present(Entry::Bookmark));
        assert_eq!((page.model.text(), sentence(&page)), before);
        seen.push(before.0);
        settle(&mut page, NEXT);
    }
    let [.., usual, equal, scale] = &seen[..] else { panic!("{seen:?}") };
    assert!(usual != equal && equal.contains("# show result") && scale.contains("# show scale"));
}
