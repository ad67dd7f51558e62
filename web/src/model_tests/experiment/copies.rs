//! Random experiments, each compared with a copy that has only the run's text.

use super::*;
use kraftscope_core::rng::Rng;
use kraftscope_core::time::Span;
use kraftscope_scenes::{Item, Picture};

const SCENES: [&str; 3] = ["partition orders-0", "cluster", "quorum"];

/// What someone else sees in the link to this run.
pub(super) fn linked(model: &Model) -> Model {
    let mut other = Model::reading(model.text(), Lang::English, Theme::Auto).expect("a run");
    other.restore_view(model.scene_name().as_deref());
    rest(&mut other);
    other
}

/// The same after a reload, which also has the saved experiment.
pub(super) fn reloaded(model: &Model) -> Model {
    let saved = serde_json::to_string(&model.experiment.save(&model.session)).unwrap();
    let mut other = linked(model);
    other.restore_experiment(serde_json::from_str(&saved).unwrap());
    other
}

/// Lets the searches of a paused page end.
pub(super) fn rest(model: &mut Model) {
    while model.work(|| true) {}
    model.pass(0.0, || true);
    model.report_move();
}

pub(super) fn press_key(model: &mut Model, key: TimeMsg) {
    model.send(key);
    model.complete_step();
    rest(model);
}

pub(super) fn picture(model: &Model) -> Picture {
    model.still().draw(Lang::English, (1200.0, 600.0))
}

/// The picture's items without their keys and their order.
fn drawing(model: &Model) -> Vec<String> {
    let unnamed = |item: Item| format!("{:?}", Item { key: Default::default(), ..item });
    let mut items = Vec::from_iter(picture(model).items.into_iter().map(unnamed));
    items.sort();
    items
}

fn pick<T: Clone>(rng: &mut Rng, all: &[T]) -> T {
    all[rng.below(all.len() as u32) as usize].clone()
}

/// The actions and the state of a run one minute after its cursor.
fn future(model: &Model) -> (Vec<String>, u64) {
    let mut history = model.session.history().clone();
    history.run_to(history.now() + Span::secs(60), u64::MAX);
    (history.written_since(0).map(|(_, line)| line).collect(), history.digest())
}

/// Returns whether there is a result.
fn compare(model: &Model, steps: &[String]) -> bool {
    let report = |model: &Model| model.report().map(|report| format!("{report:?}"));
    let link = linked(model);
    assert_eq!(report(&link), report(model), "{steps:?}");
    assert!(future(&link) == future(model), "another future: {steps:?}");
    let has_result = model.report().is_some();
    let other = if has_result { link } else { reloaded(model) };
    assert_eq!(text(&other), text(model), "{steps:?}");
    assert_eq!(experiment::prompt_buttons(&other), experiment::prompt_buttons(model), "{steps:?}");
    // The heartbeats that an idle beat draws depend on where it began, which a step back can only estimate.
    // In a wait, only their numbering does.
    let has_gone_back = steps.last().is_some_and(|keys| keys.contains("Back"));
    let kind = model.reel.shot().map(|shot| shot.beat.kind);
    if has_gone_back && kind == Some(Kind::Idle) {
        assert!(other.still().now == model.still().now, "another cluster: {steps:?}");
    } else if has_gone_back && kind == Some(Kind::Wait) {
        assert_eq!(drawing(&other), drawing(model), "another picture of a wait: {steps:?}");
    } else {
        assert!(picture(&other) == picture(model), "another picture at '{}': {steps:?}", text(model));
    }
    has_result
}

/// Returns the number of results that it has compared.
fn walk(seed: u64) -> usize {
    let mut rng = Rng::new(seed);
    let mode = Mode::ALL[seed as usize % Mode::ALL.len()];
    let mut model = if rng.below(3) == 0 { sandbox() } else { Model::idle() };
    let scene = pick(&mut rng, &SCENES);
    model.send(RunMsg::Mode(mode));
    model.send(RunMsg::StartOver);
    model.send(PageMsg::Scene(scene.into()));
    model.send(TimeMsg::Pause);
    let mut steps = vec![format!("seed {seed}, {mode}, {scene}")];
    let mut results = 0;
    for _ in 0..3 {
        let items = menu::faults(&model);
        let names = items.iter().map(|item| item.name).filter(|name| !["healthy", "undo"].contains(name));
        let name = pick(&mut rng, &Vec::from_iter(names));
        choose_fault(&mut model, name);
        press_key(&mut model, TimeMsg::Pause);
        steps.push(name.to_owned());
        let keys = match rng.below(4) {
            0 => vec![TimeMsg::ToEnd],
            1 => [vec![TimeMsg::ToEnd], vec![TimeMsg::Back; 1 + rng.below(3) as usize]].concat(),
            _ => vec![TimeMsg::Forward; 1 + rng.below(12) as usize],
        };
        steps.push(format!("{keys:?}"));
        keys.into_iter().for_each(|key| press_key(&mut model, key));
        results += usize::from(compare(&model, &steps));
    }
    results
}

#[test]
fn a_copy_of_a_run_has_its_result_its_caption_its_picture_and_its_future() {
    let results: usize = test_support::sample(0..90, 6).into_iter().map(walk).sum();
    assert!(results > 0);
}
