//! What a walk does next.

use super::Walk;
use crate::activities::compare::CompareMsg;
use crate::activities::lesson::LessonMsg;
use crate::activities::what_if::{WhatIfMsg, what_if_offers};
use crate::address::Place;
use crate::input::keys::{self, Press};
use crate::input::menu;
use crate::model::activity::Act;
use crate::model::{ActMsg, Model, PageMsg, RunMsg, TimeMsg};
use crate::run::select::{Ask, Selection, WindowPoint};
use crate::screens::AppMsg;
use crate::screens::export::ExportMsg;
use crate::screens::plan::{Entry, PlanEditorMsg};
use crate::view::screens::test_page::screen::Control;
use kraftscope_core::beats::Subject;

const KEYS: [&str; 16] = [
    "ArrowRight",
    "ArrowRight",
    "ArrowRight",
    "ArrowRight",
    "ArrowRight",
    "ArrowRight",
    "ArrowLeft",
    "ArrowLeft",
    " ",
    "End",
    "Home",
    "Escape",
    "w",
    "s",
    "i",
    "v",
];
const TYPED: [&str; 4] = ["2", "orders", "Is 2*3 enough?", "副本"];
const HOMEWORK: &str = "task 5\ntitle Week 1\nitem lesson 03-leader-dies\nitem challenge 02\n";
/// The number of steps that a user takes at once, before anything is checked.
const MAX_PRESSES: u32 = 3;
const MAX_SCENES: usize = 4;

impl Walk {
    /// Goes from a start's link to its activity.
    pub(super) fn prepare(&mut self, start: &str) {
        match start {
            "broken" | "comparison" => {
                let fault = self.pick(&menu::faults(&self.page.model)).expect("a fault");
                self.send(fault.msg().into());
                let is_compared = start == "comparison";
                self.send(if is_compared { CompareMsg::Toggle.into() } else { TimeMsg::ToEnd.into() });
            }
            "what-if" => {
                for msg in [LessonMsg::Answer(0), LessonMsg::Run, LessonMsg::Skip] {
                    self.send(msg.into());
                }
                if let Some(msg) = self.what_if() {
                    self.send(msg);
                }
            }
            "class" => {
                let step = self.rng.below(6) as usize;
                self.send(PlanEditorMsg::Present(Entry::Step(step)).into());
            }
            "homework" => self.page.visit(&Place::Task(homework()).to_string()),
            "editor" => self.send(RunMsg::ExportAs("lesson.edit").into()),
            _ => {}
        }
        self.page.rest();
        self.page.save();
    }

    /// Takes a step. Returns its last message, if it has one.
    pub(super) fn step(&mut self) -> Option<AppMsg> {
        let msg = match self.rng.below(40) {
            0..20 => self.control(),
            20..30 => {
                let key = self.pick(&KEYS)?;
                for _ in 0..self.rng.below(MAX_PRESSES) * u32::from(key == "ArrowRight") {
                    let msg = self.key(key)?;
                    self.send(msg);
                    self.page.rest();
                }
                self.key(key)
            }
            30..35 => self.touch_picture(),
            35 => self.what_if(),
            36 => self.scene(),
            37 => {
                self.log.push("Back".to_owned());
                self.page.back();
                None
            }
            _ => {
                let links =
                    [others_run(), "lesson=02".to_owned(), "challenge=07".to_owned(), "sandbox".to_owned()];
                let link = self.pick(&links)?;
                self.log.push(format!("visit #{link:.30}"));
                self.page.visit(&link);
                None
            }
        }?;
        self.send(msg.clone());
        let frames = self.pick(&[0, 0, 7, 40]).unwrap_or_default();
        self.page.play(frames);
        Some(msg)
    }

    fn send(&mut self, msg: AppMsg) {
        self.log.push(format!("{:.150}", format!("{msg:?}")));
        self.page.send(msg);
    }

    /// Uses a control. Those of the header and of long lists are many, so they are chosen less often than the others.
    fn control(&mut self) -> Option<AppMsg> {
        let mut kinds: Vec<(String, Vec<AppMsg>)> = Vec::new();
        for control in self.reachable_controls() {
            let msg = match control {
                // A package needs the built page.
                Control::Button(AppMsg::Export(ExportMsg::Scorm(..))) => continue,
                Control::Button(msg) => msg,
                Control::Field(make) => make(self.pick(&TYPED)?.to_owned()),
            };
            let is_word = |letter: char| letter.is_alphabetic() || letter == '(';
            let kind: String = format!("{msg:?}").chars().take_while(|letter| is_word(*letter)).collect();
            let leaves =
                ["Model(Page(Show(", "Model(Page(Home", "Model(Page(Sandbox", "Model(Page(Open(Popup("];
            let is_header = leaves.iter().any(|start| kind.starts_with(start));
            let kind = if is_header { String::new() } else { kind };
            match kinds.iter_mut().find(|(known, _)| *known == kind) {
                Some((_, all)) => all.push(msg),
                None => kinds.push((kind, vec![msg])),
            }
        }
        let (_, all) = self.pick(&kinds)?;
        self.pick(&all)
    }

    /// The page's controls, or only those of a dialog that covers it.
    fn reachable_controls(&mut self) -> Vec<Control> {
        let mut controls = self.page.render().controls;
        if let Some(dialog) = self.page.model.overlay.take_if(|overlay| overlay.is_modal()) {
            let example = |control: &Control| match control {
                Control::Button(msg) => msg.clone(),
                Control::Field(make) => make(String::new()),
            };
            let covered = Vec::from_iter(self.page.render().controls.iter().map(example));
            self.page.model.overlay = Some(dialog);
            controls.retain(|control| !covered.contains(&example(control)));
            controls.push(Control::Button(PageMsg::Close.into()));
        }
        controls
    }

    fn key(&self, key: &str) -> Option<AppMsg> {
        let model = &self.page.model;
        let press = Press { key, ..Press::default() };
        if model.overlay.is_some() && key != "Escape" {
            return None;
        }
        let is_page = model.page.is_some() || !model.permissions().shortcuts;
        let msg = if is_page {
            keys::message_on_page(press)
        } else {
            keys::message(press, model.presentation.is_on)
        };
        msg.map(AppMsg::from)
    }

    /// Selects a broker, or chooses an item from its menu or from the faults.
    fn touch_picture(&mut self) -> Option<AppMsg> {
        let model = &self.page.model;
        let is_covered = model.page.is_some() || model.overlay.is_some() || model.shows_slide();
        if is_covered || matches!(model.permissions().act, Act::Never(_)) {
            return None;
        }
        let brokers = Vec::from_iter(model.session.genesis().broker_ids());
        let target = Selection::Node(self.pick(&brokers)?);
        let model = &self.page.model;
        let items = match self.rng.below(4) {
            0 => return Some(PageMsg::Ask(Ask::Click(target, WindowPoint::default())).into()),
            1 if !model.is_guided() => menu::faults(model),
            _ => menu::of(target, model).first,
        };
        Some(self.pick(&items)?.msg().into())
    }

    fn scene(&mut self) -> Option<AppMsg> {
        let model = &self.page.model;
        let is_offered = model.may_choose_scene() && model.page.is_none() && model.overlay.is_none();
        let scenes = Subject::choices(&model.session.view(), MAX_SCENES);
        let name = self.pick(&scenes)?.show(&self.page.model.session.names());
        is_offered.then(|| PageMsg::Scene(name).into())
    }

    fn what_if(&mut self) -> Option<AppMsg> {
        let offer = self.pick(&what_if_offers(&self.page.model).suggested)?;
        self.page.model.overlay.is_none().then(|| WhatIfMsg::Suppose(Box::new(offer)).into())
    }
}

fn homework() -> String {
    kraftscope_grading::Task::read(HOMEWORK).expect("a task").text()
}

/// The link to a run that someone else has made.
fn others_run() -> String {
    Place::Run(Model::after(ActMsg::Line("isolate broker-3".into())).text()).to_string()
}
