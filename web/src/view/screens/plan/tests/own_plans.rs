use crate::i18n::Lang;
use crate::screens::plan::testing::{link, noise, with_text};
use crate::screens::plan::{PlanEditorMsg, link_to};
use crate::screens::test_page::TestPage;
use crate::view::screens::plan::editor;
use kraftscope_tutorials::plan::Field;

#[test]
fn a_long_link_gets_the_warning_of_a_runs_link() {
    let warning = |page: &TestPage| editor::warning(&page.screens.plan, Lang::English);
    let mut page = with_text("a");
    assert_eq!(warning(&page), None);
    page.send(PlanEditorMsg::Write(0, Field::Note, noise(2000)));
    let length = link_to(&page.model.place().expect("an address")).len();
    assert!((8000..30_000).contains(&length), "{length}");
    let expected = Some(crate::widgets::count(Lang::English, "share.long", length));
    assert_eq!(warning(&page), expected);
    assert_eq!(warning(&TestPage::open(&link(&page))), expected);
}
