use super::{BACK, sentence};
use crate::activities::demonstration;
use crate::activities::what_if::{WhatIfMsg, what_if_offers};
use crate::address::Page;
use crate::i18n::Lang;
use crate::model::{ActMsg, Model, Msg, PageMsg, PresentMsg, TimeMsg, experiment};
use crate::screens::plan::testing::{NEXT, SCENES, link, plan, rehearse, settle};
use crate::screens::plan::{Entry, PickerMsg, PlanEditorMsg, Source, handout};
use crate::screens::test_page::TestPage;
use crate::view::activities;
use kraftscope_core::beats::Kind;
use kraftscope_core::id::NodeId;
use kraftscope_scenes::{Hit, chart, svg};
use kraftscope_tutorials::plan::Addition;

const ACTIONS: [&str; 8] = [
    "crash broker-1",
    "crash broker-2",
    "crash controller",
    "send producer-1 orders-0",
    "isolate broker-3",
    "start broker-1",
    "pause broker-1",
    "heal all",
];
const INVITATION: &str = "No record is on its way";

/// What the audience sees.
#[derive(Clone, PartialEq)]
struct Screen {
    caption: String,
    picture: String,
}

fn look(page: &TestPage) -> Screen {
    let model = &page.model;
    let caption =
        if model.shows_ending() { model.report().expect("a result").verdict.clone() } else { sentence(page) };
    if let Some(mut chart) = model.form().map(|form| form.chart).or_else(|| demonstration::chart(model)) {
        for line in &mut chart.ledger {
            line.entries.retain(|(entry, _)| *entry != chart::Entry::Link);
        }
        return Screen { caption, picture: format!("{chart:?}") };
    }
    let still = model.still();
    let is_warned = !model.profile().is_narrated && experiment::prompt(model).is_none();
    let warning = model.words(|words| crate::why::stuck(&model.session, words)).into_iter().next();
    let caption = if is_warned { crate::view::app::narration(model, warning).sentence } else { caption };
    let picture = svg::document(&still.draw(model.lang, (1280.0, 520.0)));
    Screen { caption, picture: format!("{picture}{:?}", model.causes()) }
}

/// The screens of the plan's first step in another tab. They must be the same backwards.
fn presented(editor: &TestPage) -> Vec<Screen> {
    assert_eq!(editor.screens.plan.memory.picker.error, None);
    let mut page = TestPage::open(&link(editor));
    settle(&mut page, PlanEditorMsg::Present(Entry::Step(0)));
    let mut screens = Vec::new();
    while !page.model.shows_slide() && screens.len() < 300 {
        screens.push(look(&page));
        settle(&mut page, NEXT);
    }
    for (index, screen) in screens.iter().enumerate().rev() {
        settle(&mut page, BACK);
        if index % 8 == 3 {
            page.send(PresentMsg::Toggle);
            page.send(PlanEditorMsg::Present(Entry::Bookmark));
        }
        assert!(look(&page) == *screen, "backwards: {}", screen.caption);
    }
    screens
}

fn captions(screens: &[Screen]) -> Vec<&str> {
    screens.iter().map(|screen| screen.caption.as_str()).collect()
}

fn random_message(page: &TestPage, press: usize, number: usize) -> Msg {
    let choice = number / 16;
    let offers = what_if_offers(&page.model).suggested;
    match number % 16 {
        _ if page.model.origin().is_some() => NEXT.into(),
        _ if press == 2 => ActMsg::Line(ACTIONS[choice % 5].into()).into(),
        0 | 1 => ActMsg::Line(ACTIONS[choice % ACTIONS.len()].into()).into(),
        2 if !offers.is_empty() => WhatIfMsg::Suppose(Box::new(offers[choice % offers.len()].clone())).into(),
        3 | 4 if press.is_multiple_of(3) => PageMsg::Scene(SCENES[choice % SCENES.len()].into()).into(),
        _ => NEXT.into(),
    }
}

#[test]
fn random_rehearsals_are_presented_with_the_same_captions_and_pictures_in_both_directions() {
    let mut differences = Vec::new();
    for seed in test_support::sample(0..24_usize, 6) {
        let mut page = rehearse(seed % 3 == 0, SCENES[seed % 5 % 4]);
        let mut state = seed as u64;
        let mut rehearsed = vec![look(&page)];
        for press in 0..30 {
            state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
            let msg = random_message(&page, press, (state >> 40) as usize);
            settle(&mut page, msg);
            rehearsed.push(look(&page));
        }
        page.send(PlanEditorMsg::AddShown);
        let mut shown = presented(&page);
        while rehearsed.len() > 1 && rehearsed.pop_if(|last| last.caption.starts_with(INVITATION)).is_some() {
        }
        // A refused action leaves the screen as it is.
        rehearsed.dedup();
        shown.dedup();
        if let Some(index) = (0..=rehearsed.len()).find(|index| shown.get(*index) != rehearsed.get(*index)) {
            let around =
                |screens| Vec::from_iter(captions(screens).into_iter().skip(index.saturating_sub(1)).take(3));
            differences.push(format!(
                "seed {seed}, screen {index}: {:?} became {:?}",
                around(&rehearsed),
                around(&shown)
            ));
        }
    }
    assert!(differences.is_empty(), "{differences:#?}");
}

fn step_until(page: &mut TestPage, is_there: fn(&Model) -> bool) {
    for _ in 0..40 {
        if is_there(&page.model) {
            return;
        }
        settle(page, NEXT);
    }
    panic!("it ends at '{}'", sentence(page));
}

/// A rehearsal at the result of a lost record, and the caption of its write.
fn rehearse_loss(is_steady: bool) -> (TestPage, String) {
    let mut page = rehearse(is_steady, SCENES[0]);
    step_until(&mut page, |model| model.reel.shot().is_some_and(|shot| shot.beat.kind == Kind::Acknowledge));
    settle(&mut page, ActMsg::Line("acks producer-1 1".into()));
    assert_eq!(page.model.refusal(), None);
    if !is_steady {
        settle(&mut page, ActMsg::Line("send producer-1 orders-0".into()));
    }
    step_until(&mut page, |model| model.reel.shot().is_some_and(|shot| shot.beat.kind == Kind::Append));
    let write = sentence(&page);
    settle(&mut page, ActMsg::Line("crash broker-1".into()));
    let lose = experiment::prompt_buttons(&page.model).remove(0).msg;
    settle(&mut page, lose);
    step_until(&mut page, |model| model.report().is_some());
    (page, write)
}

#[test]
fn a_lost_record_keeps_its_write_its_acknowledgement_and_its_result() {
    for (is_steady, source) in
        [(false, Source::Shown), (true, Source::Shown), (false, Source::Sandbox), (true, Source::Sandbox)]
    {
        let (mut page, write) = rehearse_loss(is_steady);
        page.go("plan=blank");
        page.send(PickerMsg::Add(source));
        let screens = presented(&page);
        let all = captions(&screens);
        println!("{all:#?}");
        let [rest @ .., result] = &all[all.iter().rposition(|it| *it == write).expect("the write")..] else {
            unreachable!()
        };
        assert!(
            rest.iter().any(|it| it.contains("acknowledgement")) && result.contains("acknowledged record")
        );
        assert!(all.iter().all(|it| !it.is_empty() && !it.contains("If you wait")));
    }
}

#[test]
fn what_was_taken_back_or_trimmed_is_left_out() {
    let mut page = rehearse(false, SCENES[0]);
    let mut kept = Vec::new();
    for _ in 0..2 {
        settle(&mut page, NEXT);
        kept.push(look(&page));
    }
    for msg in
        [Msg::from(NEXT), BACK.into(), ActMsg::Line("crash broker-2".into()).into(), ActMsg::Undo.into()]
    {
        settle(&mut page, msg);
    }
    assert_eq!(page.screens.plan.rehearsal.frames().len(), 3);
    page.go("plan=blank");
    page.send(PickerMsg::Range(1, 2));
    page.send(PickerMsg::Add(Source::Shown));
    assert!(presented(&page) == kept);
    page.send(PickerMsg::Add(Source::Shown));
    assert!(
        page.screens
            .plan
            .memory
            .picker
            .error
            .as_ref()
            .is_some_and(|why| why.contains("nothing has been rehearsed"))
    );
}

#[test]
fn a_stored_demonstration_plays_by_its_times_and_a_damaged_one_keeps_its_place() {
    let stored = r#"demonstration 1
{"title":"T","runs":["brokers 3\n"],"frames":[{"run":0,"at":[5,3000000],"phrases":[["Words",false,null]],
"view":{"scene":"cluster","hidden":[],"is_sequence":false},"reason":"","what_if":"","verdict":"","marked":[]}]}"#;
    let open = |text: String| {
        let name = Addition::Shown(text).step(3).name;
        TestPage::open(&Page::Plan(format!("plan 5\nfrom blank\nstep {name} 3\n")).to_string())
    };
    let mut page = open(stored.into());
    page.send(PlanEditorMsg::Present(Entry::Step(0)));
    assert!(sentence(&page) == "Words" && page.model.session.event().0 > 5);
    for (old, new, remedy) in [
        ("ion 1", "ion 2", "newer kraftscope"),
        ("\"run\":0", "\"run\":1", "rehearse it again"),
        ("cluster", "moon", "rehearse it again"),
    ] {
        assert!(plan(&open(stored.replace(old, new))).steps[0].questions[0].0[0].text().contains(remedy));
    }
}

/// A rehearsal outside presentation mode, at the result of a follower's crash.
fn rehearse_crash() -> TestPage {
    let mut page = rehearse(false, SCENES[0]);
    page.send(PresentMsg::Toggle);
    step_until(&mut page, |model| model.reel.shot().is_some_and(|shot| shot.beat.kind == Kind::Acknowledge));
    settle(&mut page, ActMsg::Line("crash broker-3".into()));
    step_until(&mut page, |model| model.report().is_some());
    page
}

#[test]
fn a_step_back_returns_to_the_result() {
    let mut page = rehearse_crash();
    let result = look(&page);
    let count = page.screens.plan.rehearsal.frames().len();
    settle(&mut page, TimeMsg::Forward);
    assert!(page.model.report().is_none());
    settle(&mut page, TimeMsg::Back);
    assert_eq!(look(&page).caption, result.caption);
    assert_eq!(page.screens.plan.rehearsal.frames().len(), count);
    page.send(PlanEditorMsg::AddShown);
    assert_eq!(presented(&page).pop().map(|last| last.caption), Some(result.caption));
}

#[test]
fn a_demonstration_does_not_end_on_the_invitation_to_act() {
    let mut page = rehearse(false, SCENES[0]);
    let is_inviting =
        |model: &Model| model.shown_caption().is_some_and(|it| it.sentence().starts_with(INVITATION));
    step_until(&mut page, is_inviting);
    settle(&mut page, NEXT);
    page.send(PlanEditorMsg::AddShown);
    let screens = presented(&page);
    let all = captions(&screens);
    assert!(all.len() > 1 && !all[all.len() - 1].starts_with(INVITATION), "{all:#?}");
}

#[test]
fn an_action_in_the_middle_of_the_first_beat_keeps_the_cluster_before_it() {
    let mut page = rehearse(false, SCENES[0]);
    page.send(NEXT);
    page.model.freeze();
    assert!(page.model.reel.is_moving());
    page.screens.plan.rehearsal.restart();
    page.feed(crate::screens::Input::Frame(0.0));
    settle(&mut page, ActMsg::Line("crash broker-3".into()));
    let crash = look(&page);
    page.send(PlanEditorMsg::AddShown);
    let screens = presented(&page);
    let all = captions(&screens);
    assert!(all[0].starts_with("The cluster at"), "{all:#?}");
    assert_eq!(all[1..], [crash.caption.as_str()]);
}

#[test]
fn the_handout_shows_a_lost_record_before_it_is_truncated() {
    let (mut page, _) = rehearse_loss(false);
    settle(&mut page, ActMsg::Line("start broker-1".into()));
    step_until(&mut page, |model| model.report().is_some());
    let frames = Vec::from_iter(page.screens.plan.rehearsal.frames().cloned());
    let evidence = handout::evidence(&frames, page.model.session.history()).expect("a frame with the record");
    assert!(evidence.index < frames.len() - 1, "{evidence:?}");
    assert!(
        matches!(evidence.marks[..], [Hit::Record(_, broker, _)] if broker == NodeId::broker(1)),
        "{evidence:?}"
    );
}

#[test]
fn the_handout_adds_the_last_caption_to_an_earlier_picture_only_if_it_is_a_result() {
    let (mut page, _) = rehearse_loss(false);
    settle(&mut page, ActMsg::Line("start broker-1".into()));
    step_until(&mut page, |model| model.report().is_some());
    let rehearsal = &page.screens.plan.rehearsal;
    let mut shown = rehearsal.demonstration(String::new(), 0..=rehearsal.last_index()).expect("frames");
    assert!(handout::of_demonstration(&shown, Lang::English).caption.contains("</a><br>"));
    for frame in &mut shown.frames {
        frame.verdict.clear();
        frame.timeline = None;
    }
    assert!(handout::of_demonstration(&shown, Lang::English).caption.ends_with("</a>"));
}

#[test]
fn the_handout_shows_the_rejection_of_a_record_that_no_log_has() {
    let mut page = rehearse(false, SCENES[0]);
    step_until(&mut page, |model| model.reel.shot().is_some_and(|shot| shot.beat.kind == Kind::Acknowledge));
    for line in ["crash broker-2", "crash broker-3", "run 15s", "send producer-1 orders-0"] {
        settle(&mut page, ActMsg::Line(line.into()));
    }
    step_until(&mut page, |model| model.report().is_some());
    let frames = Vec::from_iter(page.screens.plan.rehearsal.frames().cloned());
    let evidence = handout::evidence(&frames, page.model.session.history()).expect("a rejection");
    assert_eq!(frames[evidence.index].beat.as_ref().expect("a beat").kind, Kind::Reject.name());
}

#[test]
fn a_what_if_in_a_demonstration_says_that_nobody_acts_again() {
    let mut page = rehearse_crash();
    page.send(PlanEditorMsg::AddShown);
    settle(&mut page, PlanEditorMsg::Present(Entry::Step(0)));
    settle(&mut page, ActMsg::Line("crash broker-1".into()));
    settle(&mut page, TimeMsg::ToEnd);
    let (heading, _) = activities::what_if::projected(&page.model).expect("a what-if");
    assert_eq!(heading, "What-if: the outcome if nobody acts again");
}

#[test]
fn the_summary_of_a_demonstration_has_each_of_its_results() {
    let mut page = rehearse_crash();
    let stop = page.model.report().expect("a result").verdict.clone();
    settle(&mut page, ActMsg::Line("start broker-3".into()));
    step_until(&mut page, |model| model.report().is_some());
    let repair = page.model.report().expect("a result").verdict.clone();
    page.go("plan=blank");
    page.send(PickerMsg::Add(Source::Shown));
    let Some(Ok(open)) = &page.screens.plan.open else { panic!("there is no plan") };
    let summary = format!("{:?}", crate::screens::plan::outline::summary(open, Lang::English));
    assert!(summary.contains(&format!("{stop} Then: {repair}")), "{summary}");
}
