//! The steps of the player that an activity can replace. A replacement may call the usual step.
//!
//! They are functions and not methods of the activity, because they change the model that owns its state.

use crate::i18n::Lang;
use crate::model::{ActMsg, Effect, Model, Msg, PresentMsg, TimeMsg, experiment};
use crate::run::playback;
use crate::run::report::Report;
use kraftscope_core::history::History;
use kraftscope_core::world::action::Action;
use std::rc::Rc;

/// An activity's steps.
#[derive(Debug)]
pub struct Hooks {
    /// Sees a message before the model refuses or applies it, and returns the effects if it has handled it.
    pub intercept: fn(&mut Model, &Msg) -> Option<Vec<Effect>>,
    /// Handles the playback controls.
    pub on_time: fn(&mut Model, TimeMsg) -> Vec<Effect>,
    /// Handles a request to change the run.
    pub on_act: fn(&mut Model, ActMsg) -> Vec<Effect>,
    /// Handles the speaker's remote.
    pub on_present: fn(&mut Model, PresentMsg) -> Vec<Effect>,
    /// Performs actions on the cluster.
    pub act: fn(&mut Model, &[Action]),
    /// Reacts to what has happened to playback.
    pub on_report: fn(&mut Model, playback::Report),
    /// Runs after each message and before each frame. Returns what to store if a task has just been solved.
    pub judge: fn(&mut Model) -> Option<Effect>,
    /// Runs when a run has loaded, or else has failed to.
    pub on_loaded: fn(&mut Model, bool),
    /// Continues `Job::Stage` for this many events. Returns the percentage, unless it is done.
    pub stage: fn(&mut Model, u64) -> Option<u32>,
    /// Lists the assets that the activity needs in a language.
    pub files: fn(&Model, Lang) -> Vec<String>,
    /// Reloads its text after a change of language.
    pub translate: fn(&mut Model),
    /// Writes the text to share.
    pub text: fn(&Model) -> String,
    /// Lists the lines that have led to the run, if it is scripted.
    pub script: fn(&Model) -> Option<CardScript<'_>>,
    /// Finds the result, if one is on the screen.
    pub report: fn(&Model) -> Option<Rc<Report>>,
    /// Copies the run with this index in that result. Its cursor can be anywhere.
    pub reported_run: fn(&Model, usize) -> Option<History>,
}

impl Hooks {
    /// The steps of the sandbox.
    pub const USUAL: Hooks = Hooks {
        intercept: |_, _| None,
        on_time: Model::on_time,
        on_act: Model::on_act,
        on_present: Model::on_present,
        act: Model::act_on_run,
        on_report: |_, _| {},
        judge: |_| None,
        on_loaded: Model::on_loaded,
        stage: |_, _| None,
        files: |_, _| Vec::new(),
        translate: |_| {},
        text: Model::run_text,
        script: |_| None,
        report: experiment::report,
        reported_run: |model, _| Some(model.session.history().clone()),
    };
}

/// The lines that have led to a scripted run.
#[derive(Debug)]
pub struct CardScript<'a> {
    /// Each line, and whether it opens a card.
    pub lines: Vec<(&'a str, bool)>,
    /// The number that the page shows for the last of these cards.
    pub card: usize,
}
