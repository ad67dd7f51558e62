//! Incidents, labs and rounds of questions: which one is open, and the recording that it shows on the stage.
//!
//! The worker runs an exercise, and its screen shows it, so this module knows no particular
//! one. While the stage is covered, the session is an empty placeholder. Otherwise it is a recording, such as a shift or
//! a counterexample, which cannot be changed because the text next to it refers to its events by number.

mod cause;
pub mod excerpt;

use crate::activities::challenge::task::TaskMsg;
use crate::address::round::RoundKind;
use crate::address::{Page, Place};
use crate::i18n::caption::Caption;
use crate::model::activity::{Act, Activity, Explain, OpenActivity, Permissions, Profile, Seek};
use crate::model::beats::plain;
use crate::model::job::Job;
use crate::model::navigation::Section;
use crate::model::saved::place_of;
use crate::model::saved::{SavedActivity, SavedStage};
use crate::model::{ActivityMsg, Context, Effect, Model, Notice, RunMsg};
use crate::run::session::Session;
use kraftscope_core::beats::{Beat, Subject};
use kraftscope_core::id::{NodeId, StepId};
use kraftscope_core::world::genesis::Genesis;
use kraftscope_scenes::Hit;
use kraftscope_tutorials::{incidents, labs};
use serde::{Deserialize, Serialize};

/// The kind under which it is stored.
pub(crate) const KIND: &str = "exercise";

/// Messages for incidents and labs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ExerciseMsg {
    /// Open this incident or lab.
    Open(Place),
    /// Cover the stage, because a shift starts.
    Cover,
    /// Lift the cover and load this run.
    Reveal(String),
    /// End a lab's playback at this event instead of the end of its script.
    End(StepId),
    /// Show this moment as soon as the run is loaded.
    Moment(Moment),
    /// The cursor has arrived at this moment.
    Arrived(Moment),
    /// Call the clients of the recording by the names of their applications.
    Applications(Vec<(NodeId, String)>),
    /// Mark the things with these names while the moment is shown.
    Causes(Vec<String>),
    /// Take a link's rule out of the address, because the user has written another.
    DropRule,
    /// Create a link to the open lab with this rule.
    Share(String),
    /// Make the recording the user's own run.
    Explore,
}

/// A point in a recording.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Moment {
    /// The event at the cursor, or `None` for the start of a lab's run.
    pub event: Option<StepId>,
    /// The name of the scene.
    pub scene: String,
    /// The text to show until a beat is played: a sentence and a second line.
    pub caption: [String; 2],
}

/// The open incident or lab.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExerciseState {
    /// The incident, the lab, the round, or a task that sets an incident.
    pub place: Place,
    /// Whether the stage is hidden.
    pub covered: bool,
    /// The last moment that was asked for. Once it is shown, its event is known.
    moment: Option<Moment>,
    /// The names of the recording's clients.
    pub applications: Vec<(NodeId, String)>,
    /// The names of what is marked at the moment.
    causes: Vec<String>,
}

/// An [`ExerciseState`] as it is stored. Its screen restores the rest from the user's input.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default, rename_all = "kebab-case")]
pub(crate) struct SavedExercise {
    pub(crate) link: String,
    pub(crate) shows_run: bool,
    pub(crate) is_practice: bool,
}

impl ExerciseState {
    fn new(place: Place, covered: bool) -> ExerciseState {
        ExerciseState { place, covered, moment: None, applications: Vec::new(), causes: Vec::new() }
    }

    /// The names of what an incident's debrief marks, if the cursor is at its moment.
    pub(crate) fn causes_at(&self, cursor: StepId) -> Option<&[String]> {
        (self.moment.as_ref()?.event == Some(cursor) && !self.is_lab()).then_some(&self.causes)
    }

    /// Whether this is a lab.
    pub const fn is_lab(&self) -> bool {
        matches!(self.place, Place::Lab(..))
    }

    /// Whether this is a round of questions.
    pub const fn is_round(&self) -> bool {
        matches!(self.place, Place::Drill(..))
    }

    fn update(&mut self, cx: &mut Context, msg: ExerciseMsg) {
        match msg {
            ExerciseMsg::Open(_) => return cx.request_effects(|model| msg.apply(model)),
            ExerciseMsg::Cover => self.replace_recording(cx, placeholder(), true),
            ExerciseMsg::Reveal(text) => match Session::begin(&text) {
                Ok((session, reading)) => {
                    self.replace_recording(cx, session, false);
                    cx.request(|model| load_recording(model, Job::Read(Box::new(reading), text)));
                }
                Err(what) => return cx.request_effects(|model| model.not_loaded(what)),
            },
            ExerciseMsg::End(end) => cx.excursion.get_or_insert_default().bounds.end = Some(end),
            ExerciseMsg::Moment(_) if self.covered => {}
            ExerciseMsg::Moment(moment) => {
                self.moment = Some(moment);
                if cx.job.is_none() {
                    self.show_moment(cx);
                }
            }
            ExerciseMsg::Arrived(moment) => self.moment = Some(moment),
            ExerciseMsg::Applications(names) => self.applications = names,
            ExerciseMsg::Causes(names) => self.causes = names,
            ExerciseMsg::DropRule => {
                if let Place::Lab(_, rule) = &mut self.place {
                    *rule = None;
                }
            }
            ExerciseMsg::Share(rule) => {
                if let Place::Lab(name, _) = self.place.clone() {
                    return cx.request_effects(|model| model.link_to(Place::Lab(name, Some(rule))));
                }
            }
            ExerciseMsg::Explore => cx.request(explore),
        }
        cx.emit(Effect::Save);
    }

    fn replace_recording(&mut self, cx: &mut Context, session: Session, covered: bool) {
        *self = ExerciseState::new(self.place.clone(), covered);
        cx.session = session;
        cx.excursion = None;
        cx.beside = None;
        cx.job = None;
        cx.dismiss_notice();
        cx.playback.pause();
        cx.player.loop_range = None;
        cx.reel.subject = Subject::Cluster;
        // The user may have opened a page while the worker was busy.
        let page = cx.page.take();
        cx.reset_view();
        cx.page = page;
        cx.follow();
    }

    /// Shows the moment that the screen has asked for, if any. The recording must be loaded.
    fn show_moment(&mut self, cx: &mut Context) {
        cx.session.arrive();
        if self.is_lab() {
            cx.stage.excursion.get_or_insert_default().bounds.end.get_or_insert(cx.stage.session.end());
        }
        let is_lab = self.is_lab();
        if let Some(moment) = self.moment.take() {
            let end = cx.bounds().end.unwrap_or(StepId(u64::MAX));
            cx.playback.pause();
            cx.selected = None;
            cx.stage.session.seek(moment.event.map_or(cx.stage.session.end(), |event| event.min(end)));
            if cx.show_named_scene(&moment.scene).is_err() {
                cx.show_scene(Subject::Cluster);
            }
            cx.zoomed &= !is_lab;
            if moment.event.is_none() {
                cx.rewind(end);
            }
            cx.follow();
            if !is_lab {
                cx.request(cause::show_cause);
            }
            cx.request(|model| {
                let event = Some(model.session.event());
                ExerciseMsg::Arrived(Moment { event, ..moment }).apply(model);
            });
        } else {
            cx.follow();
        }
    }
}

/// A stored stage waits until the screen has also sent its moment, which would otherwise replace the stored one.
fn load_recording(model: &mut Model, job: Job) {
    let stored = model.take_awaited_stage();
    model.begin_job(job);
    if let Some(stage) = stored {
        model.await_stage(stage);
    }
}

fn placeholder() -> Session {
    Session::new(Genesis::default()).expect("the default genesis is valid")
}

impl Activity for ExerciseState {
    fn permissions(&self, model: &Model) -> Permissions<'_> {
        let is_open = !self.covered && !self.is_round();
        let notice = if self.is_lab() { "lab.recording" } else { "oncall.recording" };
        let seek = if self.is_round() { Seek::Stepwise } else { Seek::Freely };
        Permissions {
            act: Act::Never(is_open.then_some(notice)),
            seek: if self.covered { Seek::Never } else { seek },
            explain: if is_open && !self.is_lab() { Explain::OnClick } else { Explain::Never },
            inspect: !self.is_round(),
            shortcuts: model.presentation.is_on || !(self.covered && self.is_round()),
            vary: is_open,
            present: false,
            abandon_job: true,
            ..Permissions::without_excursions(model)
        }
    }

    fn profile(&self) -> Profile<'_> {
        Profile {
            has_header_clock: self.is_lab() && !self.covered,
            has_time_of_day: !self.is_lab(),
            applications: &self.applications,
            ..Profile::guided(Section::Practice)
        }
    }

    fn on_loaded(&mut self, cx: &mut Context, _: bool) {
        self.show_moment(cx);
    }

    fn place(&self, _: &Model) -> Option<Place> {
        Some(self.place.clone())
    }

    fn save(&self, model: &Model) -> SavedActivity {
        let link = self.place.to_string();
        let is_practice = model.coursework.is_practice_round;
        SavedActivity::of(KIND, &SavedExercise { link, shows_run: !self.covered, is_practice })
    }

    fn derives_run(&self) -> bool {
        true
    }

    fn has_run(&self) -> bool {
        !self.covered
    }

    fn caption(&self, model: &Model, beat: &Beat, mut caption: Caption) -> Caption {
        // In a story, the second line would state the rule that the student is about to apply.
        if model.excursion.as_ref().is_some_and(|excerpt| excerpt.viewpoint.is_some()) {
            caption.why.clear();
        }
        // Stepping back can reach such a beat.
        if model.omits(beat) {
            caption.phrases.clear();
        }
        caption
    }

    fn causes(&self, model: &Model) -> Vec<Hit> {
        cause::causes(model, self)
    }
}

impl ActivityMsg for ExerciseMsg {
    fn apply(self, model: &mut Model) -> Vec<Effect> {
        match (self, &mut model.activity) {
            (ExerciseMsg::Open(place), _) => {
                let effects = open_named_exercise(model, place);
                model.coursework.is_practice_round = true;
                effects
            }
            (msg, OpenActivity::Exercise(exercise)) => {
                exercise.update(&mut model.context, msg);
                model.run_requests()
            }
            // The worker may respond after the user has left.
            _ => Vec::new(),
        }
    }

    fn waits_for_job(&self, model: &Model) -> bool {
        !model.permissions().abandon_job
    }
}

/// Makes the recording the user's own run.
fn explore(model: &mut Model) {
    let text = model.text();
    let subject = model.subject();
    model.job = None;
    model.leave_guided();
    model.update_run(RunMsg::Load(text));
    model.reel.subject = subject;
}

/// Opens an incident or a lab, or else their list. A link may give only its number, or have lost its end.
fn open_named_exercise(model: &mut Model, mut place: Place) -> Vec<Effect> {
    let (name, all, list, key) = match &mut place {
        Place::Lab(name, _) => (name, &labs::NAMES[..], Page::Labs, "labs.unknown"),
        Place::Incident(name, _) => (name, incidents::INCIDENTS, Page::Incidents, "oncall.unknown"),
        Place::Drill(name, seed) => return open_round(model, name, *seed),
        _ => return Vec::new(),
    };
    let numbered = name.parse::<usize>().ok().map(|number| all.get(number.wrapping_sub(1)));
    let Some(found) =
        numbered.unwrap_or_else(|| all.iter().find(|it| name.len() > 1 && it.starts_with(&**name)))
    else {
        let effects = model.show_page(list);
        model.notify(Notice::bad(key, vec![("name", name.clone())]));
        return effects;
    };
    *name = (*found).to_owned();
    open_exercise(model, place);
    vec![Effect::Save]
}

pub(crate) fn open_exercise(model: &mut Model, place: Place) {
    model.job = None;
    model.enter(ExerciseState::new(place, true), placeholder());
    model.playback.pause();
    model.dismiss_notice();
    model.follow();
}

/// Opens a stored exercise. Its stage is shown once the screen has fetched the recording.
pub(crate) fn restore(model: &mut Model, saved: SavedExercise, stage: SavedStage) {
    match place_of(&saved.link) {
        // The student may have left this homework since, or opened another.
        Some(Place::Task(text)) => drop(TaskMsg::Open(text).apply(model)),
        Some(place) => drop(open_named_exercise(model, place)),
        None => return,
    }
    model.coursework.is_practice_round = saved.is_practice;
    if saved.shows_run && model.page.is_none() {
        model.await_stage(stage);
    }
}

/// The caption of the moment that is shown, until the cursor moves.
pub fn moment_caption(model: &Model) -> Option<Caption> {
    let moment = model.activity.exercise()?.moment.as_ref()?;
    let [text, why] = &moment.caption;
    (moment.event == Some(model.session.event()) && !text.is_empty())
        .then(|| plain(text.to_owned(), why.to_owned()))
}

/// Opens a round, or else the list of drills.
fn open_round(model: &mut Model, name: &str, seed: Option<u32>) -> Vec<Effect> {
    let Some(kind) = RoundKind::parse(name) else {
        let effects = model.show_page(Page::Drills);
        model.notify(Notice::bad("round.unknown", vec![("name", name.to_owned())]));
        return effects;
    };
    open_exercise(model, Place::Drill(kind.to_string(), seed));
    model.coursework.rounds_opened += 1;
    model.coursework.is_practice_round = false;
    vec![Effect::Save]
}

/// Adds the seed to the open round's address, so that a reload or a shared link finds the same questions.
pub fn set_round_seed(model: &mut Model, seed: Option<u32>) {
    if let OpenActivity::Exercise(exercise) = &mut model.activity
        && let Place::Drill(_, known) = &mut exercise.place
    {
        *known = seed;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::activities::challenge::task::TaskMsg;
    use crate::activities::open::Open;

    use crate::model::{ActMsg, Msg, TimeMsg};

    const RUN: &str = "brokers 3\ntopic orders partitions 1 replicas 3\n----\nuntil ready\nrun 60s\n";

    fn on_call() -> Model {
        let mut model = Model::sample();
        model.update(Place::Incident("09-flapping".into(), Some(7)).open());
        model
    }

    fn moment(event: u64, scene: &str, caption: [&str; 2]) -> Msg {
        let caption = caption.map(str::to_owned);
        ExerciseMsg::Moment(Moment { event: Some(StepId(event)), scene: scene.into(), caption }).into()
    }

    /// A lab that was opened with a rule, and shows a counterexample that ends at event 900.
    fn lab() -> Model {
        let mut model = Model::sample();
        model.update(Place::Lab("isr".into(), Some("true".into())).open());
        model.send(ExerciseMsg::Reveal(RUN.into()));
        model.send(ExerciseMsg::End(StepId(900)));
        model.send(moment(800, "partition:orders-0", ["Broker 1 asks.", "Your rule answers 3."]));
        model.work(|| true);
        model
    }

    #[test]
    fn a_counterexample_opens_at_the_call_and_plays_no_further_than_its_end() {
        let mut model = lab();
        let caption = moment_caption(&model).expect("the call's caption");
        assert_eq!((model.session.event(), &*caption.why), (StepId(800), "Your rule answers 3."));
        for _ in 0..50 {
            model.update(TimeMsg::Forward.into());
            model.complete_step();
        }
        assert_eq!((model.session.event(), moment_caption(&model)), (StepId(900), None));
        model.update(TimeMsg::Play.into());
        assert!(
            model.playback.is_playing()
                && model.session.holds("ready")
                && model.session.event() < StepId(800)
        );
    }

    #[test]
    fn a_recording_that_fails_late_is_reported_within_the_lab() {
        let mut model = lab();
        model.send(ExerciseMsg::Reveal(format!("{RUN}expect isr orders-0 = 9\n")));
        model.work(|| true);
        assert!(model.refusal().is_some() && model.place().is_some());
    }

    #[test]
    fn a_rule_is_in_a_shared_link_and_leaves_the_address_when_it_is_edited() {
        let mut model = lab();
        assert_eq!(model.place(), Some(Place::Lab("isr".into(), Some("true".into()))));
        model.send(ExerciseMsg::DropRule);
        assert_eq!(model.place(), Some(Place::Lab("isr".into(), None)));
        let effects = model.update(ExerciseMsg::Share("false".into()).into());
        let [Effect::Link(address)] = &*effects else { panic!("a link") };
        assert_eq!(address.place, Place::Lab("isr".into(), Some("false".into())));
    }

    #[test]
    fn a_counterexample_opens_in_the_sandbox_and_the_users_run_is_kept() {
        let mut model = lab();
        model.send(ExerciseMsg::Explore);
        model.work(|| true);
        assert_eq!((model.place(), model.session.event()), (None, StepId(800)));
        model.update(RunMsg::Swap.into());
        assert_eq!(model.text(), Model::sample().text());
    }

    #[test]
    fn a_moment_before_a_fault_shows_its_beat_and_keeps_the_names_of_applications() {
        let setup = RUN.replace("----", "producer topics orders interval 0ms\n----");
        let event = crate::run::session::Session::load(&setup).expect("a run").event();
        let mut model = on_call();
        model.send(ExerciseMsg::Reveal(format!("{setup}crash producer-1\nrun 5s\n")));
        model.send(ExerciseMsg::Applications(vec![(NodeId::producer(1), "checkout".into())]));
        model.send(moment(event.0, "cluster", [""; 2]));
        model.work(|| true);
        assert_eq!(model.caption().map(|it| it.sentence()).as_deref(), Some("checkout crashes."));
    }

    #[test]
    fn a_covered_stage_ignores_playback() {
        let mut model = on_call();
        model.update(TimeMsg::Play.into());
        assert!(!model.playback.is_playing());
    }

    #[test]
    fn a_moment_waits_for_the_recording_which_cannot_be_changed() {
        let mut model = on_call();
        model.sync_slices = 1;
        model.update(ExerciseMsg::Reveal(RUN.into()).into());
        model.send(moment(900, "partition orders-0", [""; 2]));
        assert!(model.job.is_some());
        model.work(|| true);
        assert_eq!(
            (model.session.event(), model.scene_name()),
            (StepId(900), Some("partition:orders-0".into()))
        );
        model.update(ActMsg::Line("crash broker-1".into()).into());
        assert!(!model.text().contains("crash"));
    }

    #[test]
    fn a_reload_reopens_the_incident_its_task_or_the_lab() {
        let mut task = Model::sample();
        task.update(TaskMsg::Open("task 2\nincident 09-flapping\n".into()).into());
        for mut model in [on_call(), task, lab()] {
            model.update(ExerciseMsg::Reveal(RUN.into()).into());
            let later = crate::activities::open::reloaded(&model);
            assert_eq!(
                later.activity.exercise().map(|it| (Some(it.place.clone()), it.covered)),
                Some((model.place(), true))
            );
        }
    }
}
