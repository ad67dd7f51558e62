//! The playback controls, the speaker's remote, and the user's actions, which apply to every variant.

use super::setup::Setup;
use super::staging::open;
use super::{Compare, CompareMsg, Cursor, Screen, close_compare, playback};
use crate::activities::what_if::WhatIfMsg;
use crate::model::activity::Handled;
use crate::model::job::Job;
use crate::model::{
    ActMsg, ActivityMsg, Context, Effect, Msg, Notice, Overlay, PageMsg, Popup, PresentMsg, RunMsg, StepSize,
    TimeMsg,
};
use crate::run::select::WindowPoint;
use crate::run::variant::script;
use kraftscope_core::compare::{Script, Step};
use kraftscope_core::scenario::Line;
use kraftscope_core::time::Time;
use kraftscope_core::world::action::Action;

/// Where the list of faults opens if no button has opened it.
const FAULTS_AT: WindowPoint = WindowPoint { x: 24.0, y: 56.0 };

/// Opens the list of faults instead of the what-ifs, and closes a comparison whose job is stopped.
pub(super) fn intercept(cx: &mut Context, msg: &Msg) -> Handled {
    if *msg == Msg::from(WhatIfMsg::List) && cx.page.is_none() && !cx.shows_slide() {
        let faults = PageMsg::Open(Overlay::Popup(Popup::Faults, FAULTS_AT));
        cx.request_effects(|model| model.update_page(faults));
    } else if matches!((msg, &cx.job), (Msg::Run(RunMsg::Stop), Some(Job::Stage(_)))) {
        // Variants that have not run cannot be shown.
        cx.request_effects(close_compare);
    } else {
        return Handled::No;
    }
    Handled::Yes
}

impl Compare {
    pub(super) fn control_playback(&mut self, cx: &mut Context, msg: TimeMsg) {
        match msg {
            TimeMsg::ToStart | TimeMsg::ToEnd => {
                cx.playback.pause();
                self.go_to(cx, if msg == TimeMsg::ToEnd { Cursor::RESULT } else { Cursor::default() });
                return cx.emit(Effect::Save);
            }
            TimeMsg::Toggle | TimeMsg::Play if self.screen != Screen::Story => {
                self.go_to(cx, Cursor::default())
            }
            TimeMsg::Toggle | TimeMsg::Play => playback::end_hold(cx),
            TimeMsg::Back if cx.step == StepSize::Beat => {
                self.step_back(cx);
                return cx.emit(Effect::Save);
            }
            // No step follows the result, wherever the cursor is.
            TimeMsg::Forward if cx.step == StepSize::Beat && self.screen != Screen::Story => {
                cx.playback.pause();
                return cx.emit(Effect::Save);
            }
            TimeMsg::Seek(_) | TimeMsg::SeekTime(_) | TimeMsg::Until(_) => self.screen = Screen::Story,
            _ => {}
        }
        cx.request_effects(|model| model.on_time(msg));
    }

    /// In a plan, the remote leaves the comparison only at its two ends.
    pub(super) fn follow_remote(&self, cx: &mut Context, msg: PresentMsg) {
        let cursor = self.cursor(cx);
        let variation = self.next_variation(&msg);
        cx.request_effects(move |model| match msg {
            _ if model.shows_slide() => model.on_present(msg),
            _ if let Some(variation) = variation => variation.apply(model),
            PresentMsg::Advance(pressed) if cursor.screen == Screen::Story => model.update_time(pressed),
            PresentMsg::Back(pressed) if cursor != Cursor::default() => model.update_time(pressed),
            msg => model.on_present(msg),
        });
    }

    pub(super) fn edit_script(&self, cx: &mut Context, msg: ActMsg) {
        match msg {
            ActMsg::Undo => self.undo_everywhere(cx),
            ActMsg::Line(line) => self.do_everywhere(cx, line.trim()),
            // A comparison has a single branch, which only its script can change.
            ActMsg::Remove(_) | ActMsg::Move(..) | ActMsg::Switch(_) => {}
            msg => return cx.request_effects(|model| model.on_act(msg)),
        }
        cx.emit(Effect::Save);
    }

    /// A remote cannot click, so after the result of a failover it leads to equal sessions, and then to a large cluster.
    fn next_variation(&self, msg: &PresentMsg) -> Option<CompareMsg> {
        if self.screen != Screen::Result || !self.setup.is_failover() {
            return None;
        }
        match (msg, self.setup.has_equal_sessions()) {
            (PresentMsg::Advance(TimeMsg::Forward), true) => Some(CompareMsg::Scale),
            (PresentMsg::Advance(TimeMsg::Forward), false) | (PresentMsg::Back(_), true) => {
                Some(CompareMsg::EqualSessions)
            }
            _ => None,
        }
    }

    /// Performs actions on nodes of the shown variant, and on the nodes with the same roles in the others.
    pub(super) fn act_everywhere(&self, cx: &mut Context, actions: &[Action]) {
        let lines = actions.iter().map(|action| Line::Act(cx.session.line(action))).collect();
        let steps = script::aimed(&cx.session, lines);
        self.replace_rest(cx, steps);
    }

    /// Executes a line in every variant, as it is written.
    pub(super) fn do_everywhere(&self, cx: &mut Context, line: &str) {
        match Line::parse(line, &cx.session.names()) {
            Ok(line) => self.replace_rest(cx, vec![Step::new(line)]),
            Err(what) => cx.notify(Notice::refusal(what)),
        }
    }

    /// Replaces the rest of the script with these steps, and runs every variant again.
    fn replace_rest(&self, cx: &mut Context, steps: Vec<Step>) {
        let Some((mut setup, variant)) = self.edited() else { return };
        if self.is_at_opening(cx) {
            script::remove_disturbances(&mut setup.script);
        }
        let lines: Vec<String> = steps.iter().map(Step::text).collect();
        let at = script::add(&mut setup.script, cx.position().time, steps);

        let notice = Notice::good("notice.done", vec![("action", lines.join("; "))]);
        run_again(cx, setup, variant, at, notice.with_button("notice.undo", ActMsg::Undo));
    }

    fn undo_everywhere(&self, cx: &mut Context) {
        let Some((mut setup, variant)) = self.edited() else { return };
        let Some(at) = script::remove_last(&mut setup.script, cx.position().time) else {
            return cx.notify(Notice::good("notice.nothing-to-undo", Vec::new()));
        };
        run_again(cx, setup, variant, at, Notice::good("notice.undone", Vec::new()));
    }

    /// A copy of the setup with the times of the shown variant, and that variant's index.
    fn edited(&self) -> Option<(Setup, usize)> {
        let script = Script { steps: self.run()?.steps.clone(), ..self.setup.script.clone() };
        Some((Setup { name: String::new(), script, difference: self.setup.difference.clone() }, self.current))
    }
}

/// Runs an edited setup, returns to this time of this variant, and then shows the notice.
fn run_again(cx: &mut Context, setup: Setup, variant: usize, at: Time, notice: Notice) {
    cx.request(move |model| {
        open(model, setup, Cursor { screen: Screen::Story, variant, time: Some(at), steps_before: 0 });
        model.notify(notice);
    });
}
