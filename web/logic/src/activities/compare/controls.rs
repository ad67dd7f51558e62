//! The playback controls, the speaker's remote, and the user's actions, which apply to every variant.

use super::setup::Setup;
use super::staging::open;
use super::{Compare, CompareMsg, Cursor, Screen, close_compare, playback};
use crate::activities::what_if::WhatIfMsg;
use crate::model::job::Job;
use crate::model::{
    ActMsg, ActivityMsg, Effect, Model, Msg, Notice, Overlay, PageMsg, Popup, PresentMsg, RunMsg, StepSize,
    TimeMsg,
};
use crate::run::select::WindowPoint;
use crate::run::variant::script;
use kraftscope_core::compare::{Script, Step};
use kraftscope_core::scenario::Line;
use kraftscope_core::world::action::Action;

/// Where the list of faults opens if no button has opened it.
const FAULTS_AT: WindowPoint = WindowPoint { x: 24.0, y: 56.0 };

pub(super) fn intercept(model: &mut Model, msg: &Msg) -> Option<Vec<Effect>> {
    if *msg == Msg::from(WhatIfMsg::List) && model.page.is_none() && !model.shows_slide() {
        return Some(model.update_page(PageMsg::Open(Overlay::Popup(Popup::Faults, FAULTS_AT))));
    }
    // Variants that have not run cannot be shown, so stopping their job closes the comparison.
    matches!((msg, &model.job), (Msg::Run(RunMsg::Stop), Some(Job::Stage(_)))).then(|| close_compare(model))
}

pub(super) fn on_time(model: &mut Model, msg: TimeMsg) -> Vec<Effect> {
    let Some(compare) = model.activity.get_mut::<Compare>() else { return Vec::new() };
    match msg {
        TimeMsg::ToStart | TimeMsg::ToEnd => {
            model.playback.pause();
            playback::go_to(model, if msg == TimeMsg::ToEnd { Cursor::RESULT } else { Cursor::default() });
            return vec![Effect::Save];
        }
        TimeMsg::Toggle | TimeMsg::Play if compare.screen != Screen::Story => {
            playback::go_to(model, Cursor::default())
        }
        TimeMsg::Toggle | TimeMsg::Play => playback::end_hold(model),
        TimeMsg::Back if model.step == StepSize::Beat => {
            playback::step_back(model);
            return vec![Effect::Save];
        }
        // No step follows the result, wherever the cursor is.
        TimeMsg::Forward if model.step == StepSize::Beat && compare.screen != Screen::Story => {
            model.playback.pause();
            return vec![Effect::Save];
        }
        TimeMsg::Seek(_) | TimeMsg::SeekTime(_) | TimeMsg::Until(_) => compare.screen = Screen::Story,
        _ => {}
    }
    model.on_time(msg)
}

/// In a plan, the remote leaves the comparison only at its two ends.
pub(super) fn on_present(model: &mut Model, msg: PresentMsg) -> Vec<Effect> {
    let cursor = playback::cursor(model);
    match msg {
        _ if model.shows_slide() => model.on_present(msg),
        _ if let Some(variation) = next_variation(model, &msg) => variation.apply(model),
        PresentMsg::Advance(pressed) if cursor.screen == Screen::Story => model.update_time(pressed),
        PresentMsg::Back(pressed) if cursor != Cursor::default() => model.update_time(pressed),
        msg => model.on_present(msg),
    }
}

/// A remote cannot click, so after the result of a failover it leads to equal sessions, and then to a large cluster.
fn next_variation(model: &Model, msg: &PresentMsg) -> Option<CompareMsg> {
    let compare =
        model.activity.get::<Compare>().filter(|it| it.screen == Screen::Result && it.setup.is_failover())?;
    match (msg, compare.setup.has_equal_sessions()) {
        (PresentMsg::Advance(TimeMsg::Forward), true) => Some(CompareMsg::Scale),
        (PresentMsg::Advance(TimeMsg::Forward), false) | (PresentMsg::Back(_), true) => {
            Some(CompareMsg::EqualSessions)
        }
        _ => None,
    }
}

pub(super) fn on_act(model: &mut Model, msg: ActMsg) -> Vec<Effect> {
    match msg {
        ActMsg::Undo => undo_everywhere(model),
        ActMsg::Line(line) => do_everywhere(model, line.trim()),
        // A comparison has a single branch, which only its script can change.
        ActMsg::Remove(_) | ActMsg::Move(..) | ActMsg::Switch(_) => {}
        msg => return model.on_act(msg),
    }
    vec![Effect::Save]
}

/// Performs actions on nodes of the shown variant, and on the nodes with the same roles in the others.
pub(super) fn act_everywhere(model: &mut Model, actions: &[Action]) {
    let lines = actions.iter().map(|action| Line::Act(model.session.line(action))).collect();
    let steps = script::aimed(&model.session, lines);
    replace_rest(model, steps);
}

/// Executes a line in every variant, as it is written.
pub(super) fn do_everywhere(model: &mut Model, line: &str) {
    match Line::parse(line, &model.session.names()) {
        Ok(line) => replace_rest(model, vec![Step::new(line)]),
        Err(what) => model.notify(Notice::refusal(what)),
    }
}

/// Replaces the rest of the script with these steps, and runs every variant again.
fn replace_rest(model: &mut Model, steps: Vec<Step>) {
    let Some((mut setup, variant)) = edited(model) else { return };
    if playback::is_at_opening(model) {
        script::remove_disturbances(&mut setup.script);
    }
    let lines: Vec<String> = steps.iter().map(Step::text).collect();
    let at = script::add(&mut setup.script, model.position().time, steps);
    open(model, setup, Cursor { screen: Screen::Story, variant, time: Some(at), steps_before: 0 });
    let notice = Notice::good("notice.done", vec![("action", lines.join("; "))]);
    model.notify(notice.with_button("notice.undo", ActMsg::Undo));
}

fn undo_everywhere(model: &mut Model) {
    let Some((mut setup, variant)) = edited(model) else { return };
    let Some(at) = script::remove_last(&mut setup.script, model.position().time) else {
        return model.notify(Notice::good("notice.nothing-to-undo", Vec::new()));
    };
    open(model, setup, Cursor { screen: Screen::Story, variant, time: Some(at), steps_before: 0 });
    model.notify(Notice::good("notice.undone", Vec::new()));
}

/// A copy of the setup with the times of the shown variant, and that variant's index.
fn edited(model: &Model) -> Option<(Setup, usize)> {
    let compare = model.activity.get::<Compare>()?;
    let script = Script { steps: compare.run()?.steps.clone(), ..compare.setup.script.clone() };
    Some((
        Setup { name: String::new(), script, difference: compare.setup.difference.clone() },
        compare.current,
    ))
}
