//! On call: a shift and its debrief.
//!
//! An attempt is only a seed and commands, so a reload, a branch and a change of language all replay it in the worker.

pub mod desk;
pub mod logbook;
pub mod prompt;
#[cfg(any(test, feature = "testing"))]
pub mod testing;
#[cfg(test)]
mod tests;
pub mod units;

pub use logbook::Logbook;
pub use units::duration;

use super::homework::{FormMsg, attempt_key, to_replies};
use super::view_state::View;
use super::{Client, Command, Context};
use crate::activities::exercise::{ExerciseMsg, Moment};
use crate::activities::open::Open;
use crate::address::Place;
use crate::browser::HEADING;
use crate::i18n::Lang;
use crate::model::Notice;
use crate::model::coursework::homework::Work;
use crate::run::same::Same;
use crate::{browser, links};
use desk::Desk;
use kraftscope_core::id::{NodeId, StepId};
use kraftscope_grading::{Answer, Task};
use kraftscope_messages::incident::{Attempt, Chapter, Debrief, IncidentResult, Screen};
use kraftscope_messages::{Reply, Request, Response, incident};
use logbook::Progress;

/// The id of the terminal's field.
pub const INPUT: &str = "oncall-input";
/// The id of the terminal's output.
pub const TRANSCRIPT: &str = "oncall-transcript";

/// Messages for incidents.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum IncidentMsg {
    /// Open the named incident. An attempt that has ended is replaced with a new one.
    Open(String),
    /// Play the attempt again after a failure.
    Retry,
    /// Start a new attempt.
    Again,
    /// Return to the attempt that was set aside at this index.
    Resume(usize),
    /// Continue from this many seconds after the alert.
    Branch(u64),
    /// Move the slider that chooses that time.
    Aim(u64),
    /// Run this command.
    Run(String),
    /// The command line was edited.
    Type(String),
    /// Run the command line.
    Enter,
    /// Show the previous command, or with `false` the next one.
    Recall(bool),
    /// Complete the word that ends at this byte offset.
    Complete(usize),
    /// Insert this completion.
    Insert(String),
    /// Show this section of the dashboard.
    Section(&'static str),
    /// Give the dashboard or the terminal most of the space, or take it back.
    Enlarge(&'static str),
    /// Show the values of the sample with this index in all charts.
    Point(Option<usize>),
    /// Show all series of this chart, or only the highest.
    Expand(String),
    /// Ask whether to give up, or stop asking.
    Confirm(bool),
    /// Show a moment on the stage, with this caption.
    Show(incident::Moment, String),
    /// Fill in or hand in a task's form.
    Form(FormMsg),
}

/// The open incident.
#[derive(Debug)]
pub struct Incident {
    /// The address and the language that it was opened with.
    pub opened: (Place, Lang),
    pub name: String,
    /// The key of its logbook.
    key: String,
    /// The task that sets it.
    pub task: Option<Task>,
    pub logbook: Logbook,
    /// The logbook as this tab last read it from storage.
    known: Logbook,
    /// `None` while it is loading.
    pub screen: Option<Result<Same<Screen>, String>>,
    pub debrief: Option<Box<Debrief>>,
    pub desk: Desk,
    /// The stage already has this debrief's recording, and keeps its cursor when the attempt has loaded.
    keeps_stage: bool,
}

pub(super) fn update(open: &mut Option<Incident>, msg: IncidentMsg, cx: &mut Context<'_>) {
    match (msg, open) {
        (IncidentMsg::Open(name), open) => {
            let known = Logbook::load(&name);
            if known.progress.as_ref().is_some_and(|progress| progress.ended) {
                let mut logbook = known.clone();
                logbook.begin(Progress::new(None));
                logbook.save_changes(known, &name);
            }
            *open = None;
            cx.send(Place::Incident(name, None).open());
        }
        (msg, Some(incident)) => {
            incident.update(msg, cx);
            incident.desk.store_of(&incident.key);
        }
        (_, None) => {}
    }
}

/// Shows the stored attempt, which a backup may have replaced.
pub(super) fn reload(open: &mut Option<Incident>, cx: &mut Context<'_>) {
    let Some(incident) = open else { return };
    let stored = Logbook::load(&incident.key);
    if stored == incident.known {
        return;
    }
    let is_replaced = stored.progress != incident.logbook.progress;
    incident.known = stored.clone();
    incident.logbook = stored;
    if is_replaced {
        incident.logbook.progress.get_or_insert_with(|| Progress::new(None));
        incident.replay(cx);
    }
}

pub(super) fn sync(open: &mut Option<Incident>, cx: &mut Context<'_>) {
    let exercise = cx
        .model
        .activity
        .exercise()
        .filter(|it| !it.is_lab() && !it.is_round() && !cx.model.shows_checklist());
    match (open.as_mut(), exercise) {
        (None, None) => {}
        (Some(incident), Some(exercise))
            if (&exercise.place, cx.model.lang) == (&incident.opened.0, incident.opened.1) =>
        {
            if exercise.covered {
                incident.reveal(cx);
            }
        }
        (_, None) => {
            *open = None;
            cx.cancel(Client::Shift);
        }
        (_, Some(exercise)) => {
            let keeps_stage = open.is_none() && !exercise.covered;
            let incident = open.insert(Incident { keeps_stage, ..Incident::of(exercise.place.clone(), cx) });
            incident.load(cx);
        }
    }
}

impl Incident {
    fn of(place: Place, cx: &Context<'_>) -> Incident {
        let (name, seed, task) = match &place {
            Place::Task(text) => {
                let task = Task::read(text).unwrap_or_default();
                (task.challenge.clone(), None, Some(task))
            }
            Place::Incident(name, seed) => (name.clone(), *seed, None),
            _ => Default::default(),
        };
        let key = match (&task, cx.model.homework_item().and(cx.model.coursework.homework.as_ref())) {
            (Some(task), _) => format!("task-{}", task.id()),
            (None, Some(homework)) => attempt_key(&homework.task, &name),
            (None, None) => name.clone(),
        };
        let known = Logbook::load(&key);
        let mut logbook = known.clone();
        match (&logbook.progress, seed) {
            (None, _) => logbook.begin(Progress::new(seed)),
            (Some(progress), Some(seed)) if seed != progress.seed => logbook.follow_link(seed),
            (Some(_), _) => {}
        }
        let desk = Desk::of_attempt(&key, logbook.progress.as_ref().map_or(0, |progress| progress.seed));
        Incident {
            opened: (place, cx.model.lang),
            name,
            key,
            task,
            logbook,
            known,
            screen: None,
            debrief: None,
            desk,
            keeps_stage: false,
        }
    }

    pub fn progress(&self) -> Progress {
        self.logbook.progress.clone().unwrap_or_default()
    }

    /// The attempt, including the commands that are still running.
    fn attempt(&self) -> Attempt {
        let Progress { seed, commands, .. } = self.progress();
        let commands = [commands, self.desk.pending.clone()].concat();
        Attempt { name: self.name.clone(), seed: seed.into(), lang: self.opened.1, commands }
    }

    fn load(&mut self, cx: &mut Context<'_>) {
        self.screen = None;
        self.debrief = None;
        cx.cancel(Client::CommandWords);
        cx.ask(Client::Shift, Request::Play(self.attempt()));
        cx.run(Command::Render);
    }

    /// Stores the logbook. If another tab has changed the attempt, this switches to that attempt and returns false.
    fn save(&mut self, cx: &mut Context<'_>) -> bool {
        self.known = self.logbook.clone().save_changes(self.known.clone(), &self.key);
        let own = std::mem::replace(&mut self.logbook, self.known.clone());
        if own.progress == self.known.progress {
            return true;
        }
        self.logbook.progress.get_or_insert_with(|| Progress::new(None));
        self.replay(cx);
        self.desk.has_switched = true;
        false
    }

    fn restart(&mut self, progress: Progress, cx: &mut Context<'_>) {
        self.logbook.begin(progress);
        self.switch_attempt(cx);
    }

    fn switch_attempt(&mut self, cx: &mut Context<'_>) {
        if self.save(cx) {
            self.replay(cx);
        }
    }

    fn replay(&mut self, cx: &mut Context<'_>) {
        // The address must not keep a seed that is no longer played.
        if matches!(self.opened.0, Place::Incident(_, Some(seed)) if seed != self.progress().seed) {
            self.opened.0 = Place::Incident(self.name.clone(), None);
            cx.send(self.opened.0.clone().open());
        }
        cx.send(ExerciseMsg::Cover);
        self.keeps_stage = false;
        self.desk.reset(self.progress().seed);
        self.load(cx);
    }

    fn update(&mut self, msg: IncidentMsg, cx: &mut Context<'_>) {
        let desk = &mut self.desk;
        match msg {
            IncidentMsg::Open(_) | IncidentMsg::Retry => self.load(cx),
            IncidentMsg::Again => self.restart(Progress::new(None), cx),
            IncidentMsg::Resume(index) => {
                self.logbook.resume(index);
                self.switch_attempt(cx);
            }
            IncidentMsg::Branch(seconds) => {
                self.screen = None;
                cx.ask(Client::Shift, Request::Branch(self.attempt(), seconds));
            }
            IncidentMsg::Aim(seconds) => desk.branch_seconds = seconds,
            IncidentMsg::Run(command) => {
                desk.is_confirming = false;
                desk.failed = None;
                desk.pending.push(command);
                cx.ask(Client::Shift, Request::Play(self.attempt()));
                cx.run(Command::Scroll(TRANSCRIPT, true));
            }
            IncidentMsg::Type(line) => {
                desk.prompt.edit(line);
                cx.cancel(Client::CommandWords);
            }
            IncidentMsg::Enter => {
                if let Some(line) = desk.prompt.submit() {
                    self.update(IncidentMsg::Run(line), cx);
                }
            }
            IncidentMsg::Recall(is_back) => desk.prompt.recall(is_back),
            IncidentMsg::Complete(caret) => {
                let before = desk.prompt.begin_completion(caret);
                cx.ask(Client::CommandWords, Request::CompleteCommand(self.attempt(), before));
            }
            IncidentMsg::Insert(word) => self.complete(vec![word], cx),
            IncidentMsg::Section(section) => {
                desk.section = Some(section.to_owned());
                cx.run(Command::Scroll("oncall-charts", false));
            }
            IncidentMsg::Enlarge(part) => {
                desk.enlarged = (desk.enlarged.as_deref() != Some(part)).then(|| part.to_owned());
                cx.run(Command::Scroll(TRANSCRIPT, true));
            }
            IncidentMsg::Point(sample) => desk.sample = sample,
            IncidentMsg::Expand(chart) if desk.expanded.contains(&chart) => {
                desk.expanded.retain(|it| *it != chart)
            }
            IncidentMsg::Expand(chart) => desk.expanded.push(chart),
            IncidentMsg::Confirm(is_open) => {
                desk.is_confirming = is_open;
                cx.focus(if is_open { "overlay-close" } else { HEADING });
            }
            IncidentMsg::Show(moment, caption) => self.show_moment(moment, caption, cx),
            IncidentMsg::Form(msg) => self.fill_in(msg, cx),
        }
    }

    fn fill_in(&mut self, msg: FormMsg, cx: &mut Context<'_>) {
        let Some((task, link)) = self.task.as_ref().zip(self.answer_link()) else { return };
        let form = &mut self.logbook.form;
        match msg {
            FormMsg::HandIn => {
                self.desk.has_answer_link = true;
                cx.copy(link);
            }
            FormMsg::Save => cx.run(form.file(&link)),
            FormMsg::Erase => {
                Logbook::erase(&self.key);
                self.known = Logbook::default();
                self.logbook = Logbook::default();
                self.desk = Desk::default();
                self.restart(Progress::new(None), cx);
            }
            edit => {
                form.edit(edit, task.questions.len());
                self.desk.has_answer_link = false;
                self.save(cx);
            }
        }
    }

    /// The link that hands in this attempt, if a task sets the incident.
    pub fn answer_link(&self) -> Option<String> {
        let task = self.task.as_ref()?;
        let form = &self.logbook.form;
        let Progress { seed, commands, .. } = self.progress();
        let answer = Answer::of_shift(task, &form.who, to_replies(form, task), seed.into(), &commands);
        Some(links::link(&Place::Answer(answer.text()).to_string()))
    }

    fn complete(&mut self, words: Vec<String>, cx: &mut Context<'_>) {
        let caret = self.desk.prompt.complete(words);
        cx.run(Command::Select(INPUT, caret, caret));
        cx.run(Command::Scroll(TRANSCRIPT, true));
    }

    pub(super) fn receive(&mut self, client: Client, response: Response, cx: &mut Context<'_>) {
        match response {
            Ok(Reply::Shift(screen, debrief)) => self.show(*screen, debrief, cx),
            Ok(Reply::Completions(words)) => self.complete(words, cx),
            Ok(Reply::Commands(commands)) => {
                self.restart(
                    Progress { commands, branched: true, ..Progress::new(Some(self.progress().seed)) },
                    cx,
                );
            }
            Err(_) if client == Client::CommandWords => self.complete(Vec::new(), cx),
            Err(why) if self.desk.pending.is_empty() => self.screen = Some(Err(why)),
            Err(_) => self.desk.failed = std::mem::take(&mut self.desk.pending).pop(),
            Ok(_) => {}
        }
        self.desk.store_of(&self.key);
    }

    fn show(&mut self, screen: Screen, debrief: Option<Box<Debrief>>, cx: &mut Context<'_>) {
        let commands: Vec<_> = screen.entries.iter().map(|entry| entry.command.clone()).collect();
        let progress = Progress { commands: commands.clone(), ended: debrief.is_some(), ..self.progress() };
        let shift = Some((progress.seed.into(), commands.clone()));
        self.logbook.progress = Some(progress);
        self.desk.pending.clear();
        if let Some(debrief) = &debrief {
            self.logbook.finish(debrief);
            cx.model.report_work(Work {
                shift,
                solved: Some(debrief.outcome == IncidentResult::Solved),
                ..Work::default()
            });
            cx.focus(HEADING);
        } else if self.screen.is_none() {
            self.desk.prompt.history = commands;
            // On a touch screen, focusing the prompt would open the keyboard over the alert.
            cx.focus(if browser::is_touched() { HEADING } else { INPUT });
        }
        if !self.save(cx) {
            return;
        }
        self.screen = Some(Ok(Same::new(screen)));
        self.debrief = debrief;
        cx.run(Command::Scroll(TRANSCRIPT, true));
        if !std::mem::take(&mut self.keeps_stage) {
            self.reveal(cx);
        } else if self.debrief.is_none() {
            // Another tab has begun a new attempt since the stage was stored.
            cx.send(ExerciseMsg::Cover);
        }
        if std::mem::take(&mut self.desk.has_switched) {
            cx.model.notify(Notice::good("notice.other-tab", Vec::new()));
        }
    }

    /// Whether the debrief explains the cause. Homework withholds that until the incident is solved.
    pub fn is_explained(&self, debrief: &Debrief, is_homework: bool) -> bool {
        debrief.outcome == IncidentResult::Solved || !(is_homework || self.task.is_some())
    }

    /// Lifts the cover if the incident is over, and shows the debrief's chosen moment, or else its first.
    fn reveal(&mut self, cx: &mut Context<'_>) {
        let Some(debrief) = &self.debrief else { return };
        cx.send(ExerciseMsg::Reveal(debrief.run.clone()));
        let is_explained = self.is_explained(debrief, cx.model.homework_item().is_some());
        let story = if is_explained { debrief.story.as_slice() } else { &[] };
        let causes = story.iter().filter_map(|chapter| Some((chapter.moment.clone()?, caption(chapter))));
        let mut moments = causes.chain(debrief.decisions.iter().map(|it| (it.moment.clone(), String::new())));
        let chosen = moments.clone().find(|(moment, _)| self.desk.shows(moment));
        if let Some((moment, caption)) = chosen.or_else(|| moments.next()) {
            self.show_moment(moment, caption, cx);
        }
    }

    fn show_moment(&mut self, moment: incident::Moment, caption: String, cx: &mut Context<'_>) {
        self.desk.moment = Some((moment.event, moment.scene.clone()));
        let applications = moment.applications.into_iter().map(|(id, name)| (NodeId(id), name));
        cx.send(ExerciseMsg::Applications(applications.collect()));
        cx.send(ExerciseMsg::Causes(moment.causes));
        let event = Some(StepId(moment.event));
        cx.send(ExerciseMsg::Moment(Moment {
            event,
            scene: moment.scene,
            caption: [caption, String::new()],
        }));
    }
}

/// What the stage says about a chapter's moment.
pub fn caption(chapter: &Chapter) -> String {
    chapter.text.replace(['`', '*'], "").split_whitespace().collect::<Vec<_>>().join(" ")
}
