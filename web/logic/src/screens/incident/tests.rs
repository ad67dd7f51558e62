use super::prompt::Prompt;
use super::*;
use crate::screens::incident::testing::{NAME, incident};
use crate::screens::test_page::TestPage;

const FIRST: &str = "incident=01-missing-copies&seed=7";

fn is_covered(page: &TestPage) -> bool {
    page.model.activity.exercise().expect("an exercise").covered
}

#[test]
fn a_replay_is_shown_beside_the_earlier_attempt_also_after_a_reload() {
    let mut page = TestPage::open(FIRST);
    page.send(IncidentMsg::Run("machine restart broker-1".into()));
    page.send(IncidentMsg::Run("give-up".into()));
    assert!(
        !is_covered(&page) && page.model.session.event().0 > 0 && incident(&page).logbook.earlier.is_none()
    );
    let solution = incident(&page).debrief.as_ref().expect("a debrief").solution.clone();
    page.send(IncidentMsg::Branch(0));
    assert!(is_covered(&page) && incident(&page).progress().commands.is_empty());
    solution.into_iter().chain(["wait 30m".into()]).for_each(|command| page.send(IncidentMsg::Run(command)));
    let later = TestPage::open(FIRST);
    let Logbook { earlier: Some(earlier), last: Some(last), best: Some(best), .. } =
        &incident(&later).logbook
    else {
        panic!("{:?}", incident(&later).logbook)
    };
    assert_eq!((earlier.result, last.result, best.result), ("time-up", "solved", "replayed"));
    assert_eq!(earlier.decisions, ["machine restart broker-1"]);
}

#[test]
fn the_prompt_completes_words_and_recalls_commands() {
    let mut prompt = Prompt::default();
    prompt.history.push("changes".into());
    prompt.edit("é | mach x".into());
    assert_eq!(prompt.begin_completion(9), "é | mach");
    prompt.complete(vec!["machine-a".into(), "machine-b".into()]);
    assert_eq!(prompt.line, "é | machine- x");
    assert_eq!(prompt.complete(vec!["machine-b".into()]), 15);
    let lines = [true, true, false].map(|is_back| {
        prompt.recall(is_back);
        prompt.line.clone()
    });
    assert_eq!(lines, ["changes", "changes", "é | machine-b  x"]);
    let unfinished = ["a \\", "cat <<'EOF'\n{}", "cat <<EOF\n{}\nEOF", "a << "].map(prompt::is_unfinished);
    assert_eq!(unfinished, [true, true, false, false]);
}

#[test]
fn quantities_have_three_digits_and_axes_have_round_ticks() {
    let all = [(1_504_000.0, "B/s"), (999.7, "ms"), (12_345.0, "records"), (0.25, "records/s"), (52.0, "%")];
    assert_eq!(
        all.map(|(value, unit)| units::quantity(Some(value), unit)),
        ["1.5 MB/s", "1 s", "12.3k", "0.25/s", "52%"]
    );
    assert_eq!(
        (units::value_ticks(0.0, ""), units::value_ticks(130.0, "")),
        (vec![0.0, 1.0], vec![0.0, 50.0, 100.0, 150.0])
    );
    assert_eq!(units::time_ticks(50, 400), [120, 240, 360]);
}

#[test]
fn the_solution_in_each_debrief_solves_a_new_attempt() {
    for name in test_support::sample(kraftscope_tutorials::incidents::INCIDENTS, 2) {
        let mut page = TestPage::open(&format!("incident={name}&seed=3"));
        page.send(IncidentMsg::Run("give-up".into()));
        let solution = incident(&page).debrief.as_ref().expect("a debrief").solution.clone();
        page.send(IncidentMsg::Branch(0));
        solution.into_iter().chain(["wait 60m".into()]).for_each(|it| page.send(IncidentMsg::Run(it)));
        assert_eq!(
            incident(&page).debrief.as_ref().map(|it| it.outcome),
            Some(IncidentResult::Solved),
            "{name}"
        );
    }
}

#[test]
fn every_moment_of_a_debrief_marks_something_in_its_picture() {
    let mut unmarked = Vec::new();
    for name in test_support::sample(kraftscope_tutorials::incidents::INCIDENTS, 2) {
        let mut page = TestPage::open(&format!("incident={name}&seed=3"));
        page.send(IncidentMsg::Run("give-up".into()));
        let story = incident(&page).debrief.as_ref().expect("a debrief").story.clone();
        for moment in story.into_iter().filter_map(|chapter| chapter.moment) {
            page.send(IncidentMsg::Show(moment.clone(), String::new()));
            let model = &page.model;
            let causes = model.causes();
            let picture = model.words(|words| {
                let mut stage = kraftscope_scenes::Stage::new(*words, model.subject(), (942.0, 600.0));
                stage.viewer.selected = causes.first().copied();
                stage.still(&model.session.snapshot(stage.subject), model.session.now())
            });
            if !picture.targets.iter().any(|target| causes.contains(&target.hit)) {
                unmarked.push(format!("{name} at {}: {} lacks {causes:?}", moment.clock, moment.scene));
            }
        }
    }
    assert_eq!(unmarked, Vec::<String>::new());
}

#[test]
fn a_link_with_another_seed_sets_the_attempt_aside() {
    let mut page = TestPage::open(FIRST);
    page.send(IncidentMsg::Run("changes".into()));
    let first = incident(&page).progress();
    page.go("incident=01-missing-copies&seed=8");
    assert_eq!(incident(&page).progress(), Progress::new(Some(8)));
    page.send(IncidentMsg::Run("help".into()));
    let second = incident(&page).progress();
    page.send(IncidentMsg::Resume(0));
    assert_eq!(incident(&page).progress(), first);
    assert_eq!(Vec::from_iter(Logbook::load(NAME).unfinished()), [(0, &second)]);
    assert_eq!(incident(&TestPage::open("incident=01-missing-copies&seed=8")).progress(), second);
    assert_eq!(incident(&TestPage::open(FIRST)).progress(), first);
}

#[test]
fn a_finished_attempt_makes_room_before_an_unfinished_one() {
    let mut logbook = Logbook::default();
    for seed in 0..=logbook::MAX_SET_ASIDE as u32 {
        logbook.progress =
            Some(Progress { seed, commands: vec!["help".into()], branched: false, ended: seed == 3 });
        logbook.follow_link(seed + 1);
    }
    let seeds: Vec<_> = logbook.unfinished().map(|(_, progress)| progress.seed).collect();
    assert_eq!((seeds, logbook.set_aside.len()), (vec![0, 1, 2, 4, 5, 6, 7, 8], logbook::MAX_SET_ASIDE));
}

#[test]
fn a_half_typed_command_and_the_dashboard_stay_after_a_reload_or_another_activity() {
    let mut page = TestPage::open(FIRST);
    page.send(IncidentMsg::Type("changes".into()));
    page.send(IncidentMsg::Enter);
    page.send(IncidentMsg::Type("kafka-topics.sh --desc".into()));
    page.send(IncidentMsg::Section("traffic"));
    page.send(IncidentMsg::Enlarge("terminal"));
    let later = TestPage::open(FIRST);
    assert_eq!(incident(&later).desk, incident(&page).desk);
    page.go("sandbox");
    page.go(FIRST);
    assert_eq!(incident(&page).desk.prompt.line, "kafka-topics.sh --desc");
}

#[test]
fn a_reload_keeps_the_moment_of_a_debrief() {
    let mut page = TestPage::open(FIRST);
    page.send(IncidentMsg::Run("machine restart broker-1".into()));
    page.send(IncidentMsg::Run("give-up".into()));
    let first = page.model.session.event();
    let moment = incident(&page).debrief.as_ref().expect("a debrief").decisions[0].moment.clone();
    page.send(IncidentMsg::Show(moment, String::new()));
    assert_ne!(page.model.session.event(), first);
    assert_eq!(TestPage::open(FIRST).model.session.event(), page.model.session.event());
}
