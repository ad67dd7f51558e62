//! Seeded sequences of keys, clicks and frames, in each kind of activity.
//!
//! With `KRAFTSCOPE_TRANSCRIPTS=DIR`, each sequence also writes its captions, stops, positions and rehearsed frames to
//! a file. Compare the folders of two commits to see what a change does to playback.

use crate::activities::compare::CompareMsg;
use crate::activities::lesson::{self, LessonMsg};
use crate::activities::what_if::{WhatIfMsg, what_if_offers};
use crate::i18n::Lang;
use crate::input::keys::{self, Press};
use crate::input::menu;
use crate::model::{
    ActMsg, Model, Msg, PageMsg, PresentMsg, StepSize, Theme, TimeMsg, ViewpointMsg, experiment,
};
use crate::run::player::Pace;
use crate::screens::Input;
use crate::screens::plan::{Entry, PlanEditorMsg};
use crate::screens::test_page::TestPage;
use crate::view::app::narration;
use kraftscope_core::id::NodeId;
use kraftscope_core::rng::Rng;
use std::cell::Cell;
use std::fmt::Write;

const INPUTS_PER_SEQUENCE: usize = 40;
const FRAME_MS: f64 = 100.0;
/// More than the longest beat needs, at the slowest pace of these sequences.
const FRAMES_TO_REST: usize = 400;
const SCENES: [&str; 4] = ["partition orders-0", "cluster", "quorum", "metadata"];
const LINES: [&str; 6] = [
    "crash broker-1",
    "crash controller",
    "send producer-1 orders-0",
    "isolate broker-3",
    "start broker-1",
    "heal all",
];
const CHALLENGES: [&str; 4] = ["02", "07", "16", "22"];
const PLANS: [&str; 3] = ["replication", "elections", "designs"];

#[derive(Clone, Copy, Debug)]
enum Start {
    Sandbox,
    FirstScreen,
    Lesson,
    Challenge,
    WhatIf,
    Comparison,
    Plan,
    Rehearsal,
}

struct Sequence {
    page: TestPage,
    rng: Rng,
    transcript: String,
    last_line: String,
    /// How many of the lines show a prompt.
    prompts: usize,
}

impl Sequence {
    fn new(start: Start, seed: u64) -> Sequence {
        let mut sequence = Sequence {
            page: TestPage::open("teach"),
            rng: Rng::new(seed),
            transcript: String::new(),
            last_line: String::new(),
            prompts: 0,
        };
        sequence.open(start);
        sequence
    }

    fn pick<T: Clone>(&mut self, all: &[T]) -> Option<T> {
        all.get(self.rng.below(all.len().max(1) as u32) as usize).cloned()
    }

    fn open(&mut self, start: Start) {
        let is_steady = self.rng.below(3) == 0;
        self.page.model = match start {
            Start::FirstScreen => Model::welcoming(Lang::English, Theme::Auto),
            _ if is_steady => Model::steady(),
            _ => Model::idle(),
        };
        let lessons = Vec::from_iter(lesson::titles(Lang::English).map(|(name, _)| name).take(12));
        match start {
            Start::FirstScreen => return,
            Start::Sandbox => {
                let scene = self.pick(&SCENES).unwrap();
                self.page.send(PageMsg::Scene(scene.into()));
            }
            Start::Lesson | Start::WhatIf => {
                let name = self.pick(&lessons).unwrap();
                let card = self.rng.below(7) as usize;
                self.page.send(LessonMsg::OpenAt(name.into(), card));
            }
            Start::Challenge => {
                let name = self.pick(&CHALLENGES).unwrap();
                self.page.go(&format!("challenge={name}"));
            }
            Start::Comparison => self.page.send(CompareMsg::Toggle),
            Start::Plan => {
                let name = self.pick(&PLANS).unwrap();
                self.page.go(&format!("plan={name}"));
                let step = self.rng.below(4) as usize;
                return self.page.send(PlanEditorMsg::Present(Entry::Step(step)));
            }
            Start::Rehearsal => {
                self.page.go("plan=blank");
                self.page.send(PlanEditorMsg::Rehearse);
                self.page.send(PageMsg::Scene(SCENES[0].into()));
            }
        }
        if matches!(start, Start::WhatIf) {
            self.page.send(LessonMsg::Answer(0));
            self.page.send(LessonMsg::Run);
            self.page.send(LessonMsg::Skip);
            if let Some(msg) = self.what_if() {
                self.page.send(msg);
            }
        }
        if self.rng.below(3) == 0 {
            self.page.send(PresentMsg::Toggle);
        }
    }

    fn key(&self, key: &str, shift: bool) -> Option<Msg> {
        keys::message(Press { key, shift, ..Press::default() }, self.page.model.presentation.is_on)
    }

    fn what_if(&mut self) -> Option<Msg> {
        let offer = self.pick(&what_if_offers(&self.page.model).suggested)?;
        Some(WhatIfMsg::Suppose(Box::new(offer)).into())
    }

    fn random_input(&mut self) -> Option<Msg> {
        let is_lesson = self.page.model.activity.lesson().is_some();
        match self.rng.below(40) {
            0..12 => self.key("ArrowRight", false),
            12..17 => self.key(" ", false),
            17..20 => self.key("ArrowLeft", false),
            20 => self.pick(&["ArrowRight", "ArrowLeft"]).and_then(|key| self.key(key, true)),
            21 => self.pick(&["Home", "End"]).and_then(|key| self.key(key, false)),
            22 | 23 => self.pick(&["w", "s", "i", "b", "+", "f"]).and_then(|key| self.key(key, false)),
            24..26 => self.pick(&["Escape", "Escape", "Backspace"]).and_then(|key| self.key(key, false)),
            26..30 => Some(self.pick(&experiment::prompt_buttons(&self.page.model))?.msg),
            30..35 if is_lesson => {
                let answer = LessonMsg::Answer(self.rng.below(2) as usize);
                let buttons = [answer, LessonMsg::Run, LessonMsg::Next, LessonMsg::Skip, LessonMsg::Solve];
                self.pick(&buttons).map(Msg::from)
            }
            30..33 => Some(self.pick(&menu::faults(&self.page.model))?.msg()),
            33..36 => self.pick(&LINES).map(|line| ActMsg::Line(line.into()).into()),
            36 => self.what_if(),
            37 => self.pick(&SCENES).map(|scene| PageMsg::Scene(scene.into()).into()),
            38 => self.pick(&[ActMsg::Undo.into(), ViewpointMsg::Set(NodeId::parse("broker-2").ok()).into()]),
            _ => {
                let settings = [
                    TimeMsg::ToggleStops,
                    TimeMsg::SetStep(StepSize::Action),
                    TimeMsg::SetStep(StepSize::Beat),
                    TimeMsg::SetPace(Pace::Continuous(4.0)),
                    TimeMsg::SetPace(Pace::Beats(2.0)),
                ];
                self.pick(&settings).map(Msg::from)
            }
        }
    }

    /// A frame of the page, with so little time that some searches take several.
    fn frame(&mut self) {
        let slices = Cell::new(0..24);
        let has_time = || {
            let mut left = slices.take();
            let has_slice = left.next().is_some();
            slices.set(left);
            has_slice
        };
        let model = &mut self.page.model;
        model.judge();
        model.work(has_time);
        model.pass(FRAME_MS, has_time);
        self.page.feed(Input::Frame(0.0));
    }

    /// Adds a line if anything but the time has changed, or in any case after an input.
    fn record(&mut self, input: &str) {
        let model = &self.page.model;
        let buttons = Vec::from_iter(experiment::prompt_buttons(model).into_iter().map(|button| button.id));
        let line = format!(
            "playing {} stepping {} until {:?} cue {:?} {buttons:?} {}",
            model.playback.is_playing(),
            model.playback.is_stepping(),
            model.playback.end(),
            model.cue_index(),
            narration(model, None).sentence
        );
        if line != self.last_line || !input.is_empty() {
            let at = model.position();
            writeln!(self.transcript, "{input:.60} | {} {} {line}", at.event.0, at.time.0).unwrap();
            self.prompts += usize::from(experiment::prompt(model).is_some());
            self.last_line = line;
        }
    }

    fn play(&mut self) {
        for _ in 0..INPUTS_PER_SEQUENCE {
            if let Some(msg) = self.random_input() {
                let name = format!("{msg:?}");
                self.page.send(msg);
                self.record(&name);
            }
            for _ in 0..self.pick(&[0, 1, 3, 12, 40, 40, 120]).unwrap() {
                self.frame();
                self.record("");
            }
            self.record_rehearsal();
        }
    }

    fn record_rehearsal(&mut self) {
        let frames = self.page.screens.plan.rehearsed_frames();
        let text = serde_json::to_string(&frames).unwrap();
        let digest = text.bytes().fold(0_u32, |sum, byte| sum.wrapping_mul(31).wrapping_add(byte.into()));
        let last = frames.last().map(|frame| frame.sentence());
        writeln!(self.transcript, "rehearsed {} {digest:08x} {last:?}", frames.len()).unwrap();
    }

    /// A pause lets the beat on the screen end, at most. After that, nothing moves until the next input.
    fn check_pause(&mut self, name: &str) {
        self.page.send(TimeMsg::Pause);
        for _ in 0..FRAMES_TO_REST {
            self.frame();
        }
        let state =
            |model: &Model| (model.position(), model.playback.is_playing(), model.playback.is_stepping());
        let (at, ..) = state(&self.page.model);
        self.frame();
        assert_eq!(state(&self.page.model), (at, false, false), "{name}");
    }
}

/// Returns how many prompts the sequences have shown.
fn check(start: Start, count: usize) -> usize {
    let mut prompts = 0;
    for seed in test_support::sample(0..30, count) {
        let name = format!("{start:?}-{seed}");
        let mut sequence = Sequence::new(start, seed);
        sequence.play();
        if let Some(folder) = std::env::var_os("KRAFTSCOPE_TRANSCRIPTS") {
            std::fs::write(std::path::Path::new(&folder).join(&name), &sequence.transcript).unwrap();
        }
        sequence.check_pause(&name);
        prompts += sequence.prompts;
    }
    prompts
}

#[test]
fn the_sandbox_reaches_stops_and_rests_after_a_pause() {
    assert!(check(Start::Sandbox, 2) + check(Start::FirstScreen, 1) > 0);
}

#[test]
fn lessons_and_challenges_rest_after_a_pause() {
    check(Start::Lesson, 1);
    check(Start::Challenge, 1);
}

#[test]
fn what_ifs_and_comparisons_rest_after_a_pause() {
    check(Start::WhatIf, 1);
    check(Start::Comparison, 1);
}

#[test]
fn plans_and_rehearsals_rest_after_a_pause() {
    check(Start::Plan, 1);
    check(Start::Rehearsal, 1);
}
