//! Long jobs, which run in slices.

use crate::activities::compare::{self, CompareMsg};
use crate::model::ActMsg;
use crate::model::job::*;
use crate::model::{Model, RunMsg, TimeMsg};
use kraftscope_core::time::Time;

/// A model that runs only one slice synchronously.
fn page() -> Model {
    let mut model = Model::sample();
    model.sync_slices = 1;
    model.playback.pause();
    model
}

fn finish(model: &mut Model) -> u32 {
    let mut frames = 0;
    while model.work(|| false) {
        frames += 1;
    }
    frames
}

#[test]
fn a_short_run_is_shown_as_soon_as_it_is_loaded() {
    let mut model = page();
    model.sync_slices = SYNC_SLICES;
    model.update(RunMsg::Load("brokers 1\ntopic orders partitions 1\n----\nuntil ready\n".to_owned()).into());
    assert_eq!(model.progress(), None);
    let view = model.session.view();
    assert_eq!((view.event, view.partitions.len()), (model.session.event(), 1));
}

#[test]
fn typed_lines_and_seeking_reach_their_exact_times_and_a_reload_keeps_them() {
    let mut model = page();
    model.send(RunMsg::Load("topic orders\nproducer interval 0ms\n----\nuntil ready\n".to_owned()));
    let start = model.session.now();
    for line in ["send producer-1 orders"].into_iter().chain(["run 100ms"; 12]) {
        model.send(ActMsg::Line(line.to_owned()));
        finish(&mut model);
    }
    assert!(model.session.holds("acked = 1"));
    let clocks = |model: &Model| [model.session.now(), model.session.view().now, model.player.time()];
    let end = Time(start.0 + 1_200_000);
    assert_eq!(clocks(&model), [end; 3]);
    let mut later = Model::reading(model.save().own.run, model.lang, model.theme).expect("a stored run");
    later.restore_view(None);
    assert_eq!(clocks(&later), [end; 3]);
    let earlier = Time(end.0 - 1);
    model.send(TimeMsg::SeekTime(earlier));
    assert_eq!(clocks(&model), [earlier; 3]);
}

const RUN: &str = "brokers 3\ntopic orders partitions 3 replicas 3\nproducer topics orders interval 100ms\n----\nuntil ready\nrun 60s\ncrash broker-1\nrun 30s\n";

#[test]
fn a_long_run_loads_over_many_frames_and_shows_progress() {
    let mut model = page();
    model.update(RunMsg::Load(RUN.to_owned()).into());
    let early = model.session.now();
    assert!(model.progress().is_some() && early < Time(60_000_000), "{early}");
    model.update(TimeMsg::Forward.into());
    assert_eq!(model.notice().map(|notice| notice.key), Some("notice.busy"));
    assert!(finish(&mut model) > 3);
    assert_eq!((model.progress(), model.session.interventions().len()), (None, 1));
    assert!(model.session.now() > Time(90_000_000));
}

#[test]
fn only_the_progress_changes_until_a_job_ends_or_is_stopped() {
    for is_stopped in [false, true] {
        let mut model = page();
        model.update(RunMsg::Load(RUN.to_owned()).into());
        let view = model.session.view();
        let progress = model.progress();
        for _ in 0..3 {
            model.work(|| false);
        }
        assert!(model.session.view() == view && model.job.is_some());
        assert_ne!(model.progress(), progress);
        if is_stopped {
            model.update(RunMsg::Stop.into());
        }
        finish(&mut model);
        assert_eq!(model.session.view().event, model.session.event());
    }
}

#[test]
fn a_loading_run_keeps_its_full_text_and_resumes_after_a_stop() {
    let mut model = page();
    model.update(RunMsg::Load(RUN.to_owned()).into());
    assert_eq!(model.text(), RUN);
    model.update(RunMsg::Stop.into());
    assert_eq!((model.progress(), model.session.interventions().len()), (None, 0));
    let on = model.notice().and_then(|notice| notice.back.clone()).expect("a button to continue");
    model.update(*on.1);
    finish(&mut model);
    assert_eq!(model.session.interventions().len(), 1);
}

#[test]
fn a_long_running_line_can_be_stopped() {
    let mut model = page();
    let before = model.session.now();
    model.update(ActMsg::Line("run 60s".to_owned()).into());
    assert!(model.progress().is_some());
    model.update(RunMsg::Stop.into());
    assert!(model.session.now() > before && model.session.now().since(before).0 < 60_000_000);
    let stopped = model.session.now();
    model.update(ActMsg::Line("run 60s".to_owned()).into());
    assert!(finish(&mut model) > 3);
    assert_eq!(model.notice().map(|notice| notice.key), Some("notice.line.done"));
    assert!(model.session.now().since(stopped).0 > 59_000_000);
    model.update(ActMsg::Line("expect failed = 9".to_owned()).into());
    assert!(model.refusal().is_some_and(|why| why.contains("'expect failed = 9': ")));
}

#[test]
fn a_run_that_fails_late_restores_the_previous_run() {
    let mut model = page();
    let before = model.text();
    model.update(RunMsg::Load(format!("{RUN}expect isr orders-0 = 9\n")).into());
    finish(&mut model);
    assert_eq!(model.text(), before);
    assert!(model.refusal().is_some_and(|why| why.contains("orders-0")));
}

#[test]
fn a_comparison_opens_at_once_and_runs_its_variants_as_a_job() {
    let mut model = page();
    model.update(CompareMsg::Toggle.into());
    assert!(model.is_comparing() && model.progress().is_some());
    finish(&mut model);
    assert_eq!(compare::slide(&model).map(|(chart, _)| chart.bars.len()), Some(2));
}
