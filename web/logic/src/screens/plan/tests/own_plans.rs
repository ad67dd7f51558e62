//! A lecturer's own plans: their words, their ending, their storage and their handout.

use super::*;
use crate::screens::files::FilesMsg;
use crate::screens::plan::testing::{MARKUP, class, link, noise, with_text};
use crate::storage;
use crate::storage::testing::Tab;
use kraftscope_messages::files::File;

fn parts(page: &TestPage) -> Vec<Part> {
    let mut other = TestPage::open(&link(page));
    other.send(PlanEditorMsg::Present(Entry::Title(false)));
    class(&other).parts.iter().map(|(_, part)| *part).collect()
}

fn homework(page: &TestPage) -> String {
    let other = TestPage::open(&link(page));
    let task =
        other.screens.plan.set_homework().map(|text| kraftscope_grading::Task::read(&text).expect("a task"));
    Vec::from_iter(task.unwrap_or_default().items.iter().map(ToString::to_string)).join(", ")
}

fn printed(page: &mut TestPage) -> String {
    page.commands.clear();
    page.send(PlanEditorMsg::Print);
    page.commands
        .iter()
        .filter_map(|it| if let Command::Draw(_, html) = it { Some(&**html) } else { None })
        .collect()
}

#[test]
fn a_blank_plan_has_only_the_slides_that_its_steps_give_it() {
    assert_eq!(parts(&TestPage::open("plan=blank")), [Part::Title]);
    let mut page = with_text("a");
    assert_eq!(parts(&page), [Part::Title, Part::Text, Part::Vote { is_revealed: false }, Part::Summary]);
    page.send(PickerMsg::Add(Source::Lesson));
    assert_eq!(parts(&page)[3..], [Part::Material, Part::Summary, Part::Sign]);
    page.send(PlanEditorMsg::AddDrill("vote-1".parse().expect("a drill")));
    assert_eq!(homework(&page), "lesson 01-partition, drill vote-1");
    for msg in [PlanEditorMsg::Remove(2), PlanEditorMsg::ToggleSummary, PlanEditorMsg::ToggleHomework] {
        page.send(msg);
    }
    assert_eq!(parts(&page)[3..], [Part::Material]);
}

#[test]
fn homework_follows_the_steps_but_an_older_link_keeps_its_own() {
    let mut page = TestPage::open("plan=replication");
    let whole = homework(&page);
    page.send(PlanEditorMsg::Toggle(2));
    assert_eq!(homework(&page), "lesson 15-acks, lab high-watermark");
    let older = Page::Plan("plan 3\nfrom replication\nstep lesson:04-isr 5\n".into());
    assert_eq!(homework(&TestPage::open(&older.to_string())), whole);
}

#[test]
fn a_plan_outlasts_its_tab_and_an_older_link_never_replaces_it() {
    let mut page = with_text("a");
    let older = link(&page);
    page.send(PlanEditorMsg::Title("Newer".into()));
    Tab::default().enter(|| TestPage::open(&older).send(PlanEditorMsg::Title("Older".into())));
    let titles = || {
        let mut titles = Vec::from_iter(shelf::plans().keys().filter_map(|name| kept_title(name)));
        titles.sort();
        titles
    };
    assert_eq!(titles(), ["Newer", "Older"]);
    page.send(PlanEditorMsg::Reset);
    assert_eq!(titles(), ["Older"]);
    let (_, undo) = page.model.notice().cloned().and_then(|notice| notice.back).expect("a way back");
    page.send(*undo);
    assert_eq!(titles(), ["Newer", "Older"]);
}

#[test]
fn a_plan_that_is_too_long_for_a_link_is_kept_and_moves_as_a_file() {
    let mut page = with_text(&noise(6000));
    assert!(page.screens.plan.is_too_long());
    let kept = shelf::plans();
    page.send(PlanEditorMsg::Download);
    let file = File { name: "a.txt".into(), bytes: page.download().1.into() };
    storage::testing::clear();
    let mut other = TestPage::open("teach");
    other.send(FilesMsg::Read(Ok(vec![file])));
    assert!(other.screens.plan.is_too_long() && kept.len() == 1 && shelf::plans() == kept);
}

#[test]
fn a_handout_has_the_lecturers_words_as_text_and_nothing_of_the_speakers() {
    let html = printed(&mut with_text(MARKUP));
    let has = |field: &&Field| {
        html.contains(&format!("{} &lt;img src=x&gt; **a** [b](#teach) {{passed}}", field.keyword()))
    };
    let fields = Vec::from_iter(Field::ALL.iter().filter(has).copied());
    assert_eq!(fields, [Field::Heading, Field::Lines, Field::Question, Field::Choices, Field::Point]);
    assert!(!html.contains("<img"));
}

#[test]
fn a_handout_has_a_picture_for_each_lesson_and_comparison_and_links_around_the_class() {
    let html = printed(&mut TestPage::open("plan=designs"));
    assert_eq!(html.matches("<figure><svg").count(), 4);
    for part in ["Before class", "lesson=02-election", "2f+1", "After class", "task="] {
        assert!(html.contains(part), "{part}");
    }
}

#[test]
fn the_last_step_is_called_homework_only_if_there_is_homework() {
    let ending = |page: &TestPage| {
        let open = page.screens.plan.opened().expect("an open plan");
        outline::of(open, Lang::English).steps.pop().expect("a step").title
    };
    let mut page = with_text("a");
    assert_eq!(ending(&page), "What we learned");
    page.send(PickerMsg::Add(Source::Lesson));
    assert_eq!(ending(&page), "Homework");
    page.send(PlanEditorMsg::ToggleHomework);
    assert_eq!(ending(&page), "What we learned");
}

#[test]
fn a_plan_that_was_stored_in_format_1_opens() {
    let stored = r#"{"format":1,"plans":{"blank-7":"plan 5\nfrom blank\nid 7\ntitle Week 3\nstep text-1 2\nheading Why three copies?\nline Disks fail.\n"}}"#;
    storage::testing::plant("own-plans", stored);
    assert_eq!(kept_title("blank-7").as_deref(), Some("Week 3"));
    let address = shelf::plans().remove("blank-7").expect("a stored plan");
    let mut page = TestPage::open(&Page::Plan(address).to_string());
    page.send(PlanEditorMsg::Present(Entry::Title(false)));
    let open = &class(&page).open;
    let step = &open.plan.steps[0];
    assert_eq!(open.plan.title, "Week 3");
    assert_eq!((step.title.as_str(), step.minutes), ("Why three copies?", 2));
    assert_eq!(outline::own_lines(open, step, Field::Lines), ["Disks fail."]);
}
