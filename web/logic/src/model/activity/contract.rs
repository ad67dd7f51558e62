//! What every activity tells the model, and the steps of the player that it can replace.

use super::Permissions;
use crate::address::Place;
use crate::i18n::Lang;
use crate::i18n::caption::Caption;
use crate::model::experiment::Scope;
use crate::model::navigation::Section;
use crate::model::saved::SavedActivity;
use crate::model::{ActMsg, Context, Model, Msg, PresentMsg, TimeMsg, experiment};
use crate::run::playback;
use crate::run::report::Report;
use kraftscope_core::beats::Beat;
use kraftscope_core::history::{History, seal};
use kraftscope_core::id::NodeId;
use kraftscope_core::world::action::Action;
use kraftscope_grading::Task;
use kraftscope_scenes::Hit;
use kraftscope_tutorials::{Goal, Lesson, Syllabus};
use kraftscope_words::Sign;

use std::rc::Rc;

/// The properties that an activity adds to `kraftscope.at()`.
pub type Status = Vec<(&'static str, serde_json::Value)>;

/// The state of something that the user does on the stage. The defaults describe the sandbox.
///
/// A method with `&self` may read the whole model. One with `&mut self` changes the activity and its [`Context`], and
/// requests the rest.
pub trait Activity {
    /// What the user may do now.
    fn permissions(&self, model: &Model) -> Permissions<'_> {
        Permissions::usual(model)
    }

    /// How the page shows it.
    fn profile(&self) -> Profile<'_> {
        Profile::default()
    }

    /// The kind of experiment that the user can make in it now. Without one, playback has no stops.
    fn scope(&self) -> Option<Scope> {
        (self.profile().rank == Rank::Own).then_some(Scope::Free)
    }

    /// Its address, unless only its run identifies it.
    fn place(&self, _: &Model) -> Option<Place> {
        None
    }

    /// What it needs to open again after a reload, in addition to its stage.
    fn save(&self, model: &Model) -> SavedActivity;

    /// Whether it builds its run again after a reload, so that the run's text is not stored.
    fn derives_run(&self) -> bool {
        false
    }

    /// Whether its run is on the stage. A screen may have to fetch it first.
    fn has_run(&self) -> bool {
        true
    }

    /// Whether the user has built something in its run, which then outlasts it as an earlier run.
    fn leaves_run(&self, _: &Model) -> bool {
        false
    }

    /// The user's work in it, if that is to outlast the activity.
    fn attempt(&self, _: &Model) -> Option<Attempt> {
        None
    }

    /// What it tells programs about the user's progress.
    fn status(&self) -> Status {
        Status::new()
    }

    /// Rewords the caption of a beat.
    fn caption(&self, _: &Model, _: &Beat, usual: Caption) -> Caption {
        usual
    }

    /// What the picture frames as the cause.
    fn causes(&self, _: &Model) -> Vec<Hit> {
        Vec::new()
    }

    /// The assets that it needs in a language.
    fn files(&self, _: Lang) -> Vec<String> {
        Vec::new()
    }

    /// The text to share.
    fn text(&self, model: &Model) -> String {
        model.run_text()
    }

    /// The result, if one is on the screen.
    fn report(&self, model: &Model) -> Option<Rc<Report>> {
        experiment::report(model)
    }

    /// A copy of the run with this index in that result. Its cursor can be anywhere.
    fn reported_run(&self, model: &Model, _: usize) -> Option<History> {
        Some(model.session.history().clone())
    }

    /// Sees a message before the model refuses or applies it.
    fn intercept(&mut self, _: &mut Context, _: &Msg) -> Handled {
        Handled::No
    }

    /// Handles the playback controls.
    fn on_time(&mut self, cx: &mut Context, msg: TimeMsg) {
        cx.request_effects(|model| model.on_time(msg));
    }

    /// Handles a message that changes the run.
    fn on_act(&mut self, cx: &mut Context, msg: ActMsg) {
        cx.request_effects(|model| model.on_act(msg));
    }

    /// Handles the speaker's remote.
    fn on_present(&mut self, cx: &mut Context, msg: PresentMsg) {
        cx.request_effects(|model| model.on_present(msg));
    }

    /// Performs actions on the cluster.
    fn act(&mut self, cx: &mut Context, actions: Vec<Action>) {
        cx.request(move |model| model.act_on_run(&actions));
    }

    /// Reacts to what has happened to playback.
    fn on_report(&mut self, _: &mut Context, _: playback::Report) {}

    /// Runs when a run has loaded, or else has failed to.
    fn on_loaded(&mut self, cx: &mut Context, is_loaded: bool) {
        cx.request(move |model| model.on_loaded(is_loaded));
    }

    /// Continues `Job::Stage` for this many events. Returns the percentage, unless it is done.
    fn prepare(&mut self, _: &mut Context, _: u64) -> Option<u32> {
        None
    }

    /// Reloads its text after a change of language.
    fn translate(&mut self, _: &mut Context) {}
}

/// Whether an activity has dealt with a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Handled {
    /// The model does nothing more with it.
    Yes,
    /// The model goes on with it as usual.
    No,
}

/// Work in an activity, such as the moves in a challenge.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Attempt {
    /// The name under which the shelf keeps it.
    pub key: String,
    /// How far it has come. An attempt at 0 is not kept, and a backup keeps the higher one.
    pub progress: u32,
}

impl Attempt {
    /// An attempt at what has this name. Inside homework it is another attempt than outside, and a class has none.
    pub fn at(name: &str, progress: u32, model: &Model) -> Option<Attempt> {
        let homework = model.homework_item().and(model.coursework.homework.as_ref());
        let prefix = homework.map(|homework| Attempt::prefix(&homework.task)).unwrap_or_default();
        (!model.presentation.is_on).then(|| Attempt { key: format!("{prefix}{name}"), progress })
    }

    /// The start of the keys of all attempts within this homework.
    pub fn prefix(task: &Task) -> String {
        format!("task {} ", task.id())
    }

    /// A name for a lesson or a challenge that a user has written: its checksum.
    pub fn name_of_text(text: &str) -> String {
        seal(text.to_owned()).split_whitespace().next_back().unwrap_or_default().to_owned()
    }
}

/// An activity's place in the stack.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Rank {
    /// The user's own run, at the bottom.
    #[default]
    Own,
    /// Has a prepared run. It replaces any other guided activity, with everything above that.
    Guided,
    /// Shows variants of a run. It replaces a comparison or an excursion at the top.
    Comparison,
    /// Replaces nothing, and returns to the activity beneath it.
    Excursion,
}

/// How the page shows an activity.
#[derive(Debug, Default)]
pub struct Profile<'a> {
    /// Its place in the stack.
    pub rank: Rank,
    /// The section that the header marks for a prepared run.
    pub section: Option<Section>,
    /// The key of the left panel's button, if that panel describes the activity.
    pub sidebar: Option<&'static str>,
    /// Its own text explains the picture, so the page adds none and hides the sandbox's tools.
    pub is_narrated: bool,
    /// Its run is one user's work on a task: a backup includes it, and an audience is invited to the task instead.
    pub is_attempt: bool,
    /// It prescribes the mode and the release, so the toolbar has no menu for them.
    pub has_fixed_mode: bool,
    /// Real clients are connected to its cluster.
    pub is_live: bool,
    /// The header shows the clock, because there is no playback bar.
    pub has_header_clock: bool,
    /// The clock shows the time of day.
    pub has_time_of_day: bool,
    /// The text that titles the page and can be exported, and the 0-based card that is shown.
    pub card: Option<(&'a Lesson, usize)>,
    /// The goal whose actions menus list first.
    pub goal: Option<&'a Goal>,
    /// The indicators that the scene hides.
    pub hidden: Option<&'a Rc<Vec<Sign>>>,
    /// The keys of its records have no meaning, so the scene omits them.
    pub hides_keys: bool,
    /// This card or a later one has an unanswered question, which a count of lost records could give away.
    pub has_open_question: bool,
    /// The words that the user has been taught.
    pub syllabus: Option<&'a Rc<Syllabus>>,
    /// The names that clients have instead of their numbers.
    pub applications: &'a [(NodeId, String)],
}

impl Profile<'_> {
    /// A guided activity in this section.
    pub fn guided(section: Section) -> Self {
        Profile { rank: Rank::Guided, section: Some(section), ..Profile::default() }
    }
}

/// Free play on the user's own run.
#[derive(Debug)]
pub struct Sandbox;

impl Activity for Sandbox {
    fn save(&self, _: &Model) -> SavedActivity {
        SavedActivity::default()
    }
}
