//! The active challenge: which goals are reached, and with how many actions.
//!
//! The run plays from the start, so the effect of each action is visible. The challenge keeps its initial cluster state
//! and can be retried from there. Watching the solution does not count as solving it.

pub mod authoring;
pub mod saved;
pub mod task;

use crate::address::Place;
use crate::i18n::Lang;
use crate::i18n::caption::distinct;
use crate::model::activity::{Act, Activity, Attempt, Explain, OpenActivity, Permissions, Profile, Status};
use crate::model::coursework::homework::Work;
use crate::model::experiment::{self, Scope};
use crate::model::navigation::Section;
use crate::model::opening::OpenError;
use crate::model::saved::SavedActivity;
use crate::model::{ActivityMsg, Context, Effect, Model, Msg, Notice, PresentMsg, TimeMsg, coursework};
use crate::run::session::Session;
use authoring::Draft;
use kraftscope_core::time::{Span, Time};
use kraftscope_grading::Answer;
use kraftscope_scenes::Hit;
use kraftscope_tutorials::{Beginning, Block, Challenge, ChallengeText, Inline, verb};
use std::rc::Rc;
use task::TaskState;

/// How long the run continues after the challenge is solved, unless it stops at its result.
const SETTLING: Span = Span::millis(1500);

/// Messages for challenges.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ChallengeMsg {
    /// Start the challenge with this name.
    Open(String),
    /// Start the challenge defined by this text.
    Play(String),
    /// Restart the challenge.
    Again,
    /// Show the next hint.
    Hint,
    /// Show a solution.
    Solve,
    /// Skip to the end of the solution.
    Skip,
    /// Create a challenge from the user's own run. Start it if the flag is set, otherwise share a link to it.
    Make(Draft, bool),
    /// Return to the user's own run.
    Leave,
}

/// The state of the active challenge.
#[derive(Clone, Debug, PartialEq)]
pub struct ChallengeState {
    /// The goals, and the fewest actions needed to reach them.
    pub definition: Rc<Challenge>,
    /// The challenge's localised text.
    pub words: Rc<ChallengeText>,
    /// The name and title of the next challenge.
    pub next: Option<(String, String)>,
    /// Whether each goal is currently reached.
    pub reached: Vec<bool>,
    /// The number of actions that solved the challenge.
    pub solved: Option<u32>,
    /// Once solved, the run continues until this time, so that a new leader learns of its election and the stage shows
    /// it.
    settle_until: Option<Time>,
    /// The number of hints requested.
    pub hints: usize,
    /// Whether the user asked for the solution.
    pub shown: bool,
    /// The number of actions so far.
    pub actions: u32,
    /// An action that the user took but the challenge forbids.
    pub forbidden: Option<String>,
    /// The challenge's starting point.
    pub begins: Rc<Beginning>,
    /// The cursor is before the starting point, or the user acted there.
    pub is_before_start: bool,
    /// The task that the challenge belongs to.
    pub homework: Option<TaskState>,
}

impl ChallengeState {
    pub fn new(definition: Challenge, words: ChallengeText, begins: Beginning) -> ChallengeState {
        ChallengeState {
            reached: vec![false; definition.goals.len()],
            definition: Rc::new(definition),
            words: Rc::new(words),
            next: None,
            solved: None,
            settle_until: None,
            hints: 0,
            shown: false,
            actions: 0,
            forbidden: None,
            begins: Rc::new(begins),
            is_before_start: false,
            homework: None,
        }
    }

    /// Whether one of the task's questions must be answered first.
    fn waits(&self) -> bool {
        self.homework.as_ref().is_some_and(|homework| homework.question().is_some())
    }

    /// The number of the user's actions, including those after the cursor.
    fn moves(&self, model: &Model) -> usize {
        let history = model.session.history();
        let later = history.interventions().iter().filter(|done| done.event > history.event());
        self.begins.own(history).len() + later.count()
    }

    /// Whether keys can matter: for compaction, for partitioning, or in the text of a custom challenge.
    fn needs_keys(&self) -> bool {
        let mut verbs = self.definition.solutions.iter().flatten().filter_map(|line| verb(line));
        self.words.name.is_empty() || verbs.any(|verb| ["tombstone", "add-partitions"].contains(&verb))
    }

    /// The progress record to store for a solved built-in challenge.
    fn record(&self) -> Option<String> {
        if self.shown || self.words.name.is_empty() {
            return None;
        }
        let solved = self.solved?;
        Some(format!("{} {solved} done", self.words.name))
    }

    /// Starts again, with the hints and the answers so far. With `shown`, the new attempt is the solution's.
    fn restart(&self, cx: &mut Context, shown: bool) {
        let old = self.clone();
        cx.request(move |model| {
            model.forget_attempt();
            start_attempt(model, (*old.definition).clone(), (*old.words).clone(), |attempt, _| {
                attempt.hints = old.hints;
                attempt.next = old.next;
                attempt.homework = old.homework.map(|homework| TaskState { link: None, ..homework });
                attempt.shown = shown;
            });
        });
    }

    fn show_solution(&self, cx: &mut Context) {
        let Some(solution) = self.definition.solutions.first().cloned() else { return };
        self.restart(cx, true);
        cx.request(move |model| model.watch(&solution));
    }

    /// Re-evaluates the challenge's goals. Returns what to store if they have just been reached.
    fn check(&mut self, cx: &mut Context, stops_at_result: bool) -> Option<Effect> {
        let watching = cx.playback.end().is_some();
        let now = cx.session.now();
        if self.settle_until.is_some_and(|until| now >= until) {
            self.settle_until = None;
            cx.playback.pause();
        }
        if self.solved.is_some() || watching || self.waits() {
            return None;
        }
        let history = cx.session.history();
        self.actions = self.begins.actions(history);
        self.is_before_start = !self.begins.is_kept(history);
        let mut lines = self.begins.own(history).iter().map(|done| cx.session.line(&done.action));
        self.forbidden = lines.find(|line| self.definition.forbids(line));
        self.reached = self.definition.reached(history);
        if self.is_before_start || self.forbidden.is_some() || !self.reached.iter().all(|reached| *reached) {
            return None;
        }
        if let Some(homework) = &mut self.homework {
            homework.solve(&self.begins, history);
        }
        self.solved = Some(self.actions);
        self.settle_until = (cx.playback.is_playing() && !stops_at_result).then_some(now + SETTLING);
        let record = self.record();
        if !self.shown {
            let script = Some(Answer::script_of(&self.begins, history).join("\n"));
            cx.request(|model| model.report_work(Work { script, solved: Some(true), ..Work::default() }));
        }
        Some(record.map_or(Effect::Save, Effect::Progress))
    }
}

/// The text of a user-written challenge, taken from its definition.
pub(super) fn own_words(definition: &Challenge) -> ChallengeText {
    let line = |text: &String| vec![Inline::Text(text.clone())];
    ChallengeText {
        name: String::new(),
        title: definition.title.clone(),
        task: if definition.task.is_empty() {
            Vec::new()
        } else {
            vec![Block::Paragraph(line(&definition.task))]
        },
        hints: definition.hints.iter().map(line).collect(),
        shows: Vec::new(),
    }
}

impl Activity for ChallengeState {
    fn permissions(&self, model: &Model) -> Permissions<'_> {
        Permissions {
            act: if model.presentation.is_on && self.shown { Act::AsWhatIf } else { Act::Freely },
            limits: Some((&self.definition, &self.begins)),
            explain: if self.solved.is_some() { Explain::OnClick } else { Explain::OnRequest },
            ..Permissions::usual(model)
        }
    }

    fn profile(&self) -> Profile<'_> {
        Profile {
            sidebar: Some("challenge.caps"),
            is_attempt: true,
            hides_keys: !self.needs_keys(),
            has_fixed_mode: true,
            ..Profile::guided(Section::Practice)
        }
    }

    fn files(&self, lang: Lang) -> Vec<String> {
        vec![coursework::challenges_file(lang)]
    }

    /// Loads a built-in challenge's text in the page's language, and looks up the next challenge.
    fn translate(&mut self, cx: &mut Context) {
        let mut all = cx.challenges().into_iter().flat_map(|group| group.challenges);
        if let Some(words) = all.find(|found| found.name == self.words.name) {
            self.words = Rc::new(words);
            self.next =
                if self.homework.is_none() { all.next().map(|next| (next.name, next.title)) } else { None };
        }
    }

    /// In a plan, the next key steps through the solution of an unsolved challenge before it moves on.
    fn on_present(&mut self, cx: &mut Context, msg: PresentMsg) {
        let turns = |key| cx.turns_cue(key) && !cx.shows_slide();
        match &msg {
            PresentMsg::Back(key) if turns(key) && (self.shown || self.actions > 0) => {
                self.restart(cx, false);
                cx.emit(Effect::Save);
            }
            PresentMsg::Advance(key) if turns(key) && cx.playback.end().is_some() => {
                cx.request_effects(|model| model.update_time(TimeMsg::Forward));
            }
            PresentMsg::Advance(key) if turns(key) && self.solved.is_none() && !self.shown => {
                self.show_solution(cx);
                cx.request(Model::next_beat);
                cx.emit(Effect::Save);
            }
            _ => cx.request_effects(|model| model.on_present(msg)),
        }
    }

    /// The processes that were acted on, once the challenge is solved.
    fn causes(&self, model: &Model) -> Vec<Hit> {
        if self.solved.is_none() || model.playback.end().is_some() {
            return Vec::new();
        }
        let nodes = self.begins.own(model.session.history()).iter().flat_map(|done| done.action.nodes());
        distinct(nodes).into_iter().map(Hit::Node).collect()
    }

    fn scope(&self) -> Option<Scope> {
        Some(if self.solved.is_some() {
            Scope::Solved
        } else {
            Scope::Challenge(self.definition.goals.clone())
        })
    }

    fn place(&self, _: &Model) -> Option<Place> {
        Some(match (&self.homework, self.words.name.as_str()) {
            (Some(homework), _) => Place::Task(homework.task.text()),
            (None, "") => Place::Run(self.definition.text()),
            (None, name) => Place::Challenge(name.to_owned()),
        })
    }

    fn status(&self) -> Status {
        vec![("challenge", self.words.name.as_str().into()), ("reached", self.solved.is_some().into())]
    }

    fn save(&self, _: &Model) -> SavedActivity {
        SavedActivity::of(saved::KIND, &saved::SavedChallenge::of(self))
    }

    fn attempt(&self, model: &Model) -> Option<Attempt> {
        let name = match (&self.homework, self.words.name.as_str()) {
            _ if self.waits() => return None,
            (Some(open), _) => Attempt::prefix(&open.task),
            (None, "") => format!("challenge {}", Attempt::name_of_text(&self.definition.text())),
            (None, name) => format!("challenge {name}"),
        };
        // The student's own solution stays until they restart, except in homework, which has its answer.
        let is_homework = self.homework.is_some() || model.homework_item().is_some();
        let is_over = self.shown || (self.solved.is_some() && is_homework);
        let progress = if is_over { 0 } else { self.moves(model) + self.hints };
        Attempt::at(&name, progress as u32, model)
    }
}

impl ActivityMsg for ChallengeMsg {
    fn apply(self, model: &mut Model) -> Vec<Effect> {
        match (self, &mut model.activity) {
            (ChallengeMsg::Open(name), _) => return model.try_open(|model| open_challenge(model, &name)),
            (ChallengeMsg::Play(text), _) => match Challenge::read(&text) {
                Ok(definition) => {
                    let words = own_words(&definition);
                    start_attempt(model, definition, words, |_, _| {});
                }
                Err(error) => return model.refuse(error.to_string()),
            },
            (ChallengeMsg::Make(draft, tries), _) => return authoring::make_challenge(model, draft, tries),
            (ChallengeMsg::Skip, _) => model.skip(),
            (ChallengeMsg::Leave, _) => model.leave_guided(),
            (ChallengeMsg::Again, OpenActivity::Challenge(attempt)) => {
                attempt.restart(&mut model.context, false)
            }
            (ChallengeMsg::Hint, OpenActivity::Challenge(attempt)) => attempt.hints += 1,
            (ChallengeMsg::Solve, OpenActivity::Challenge(attempt)) => {
                attempt.show_solution(&mut model.context)
            }
            (ChallengeMsg::Again | ChallengeMsg::Hint | ChallengeMsg::Solve, _) => {}
        }
        model.run_requests();
        vec![Effect::Save]
    }
}

fn open_challenge(model: &mut Model, name: &str) -> Result<(), OpenError> {
    let (definition, words) = challenge_named(model, name, ChallengeMsg::Open(name.to_owned()))?;
    start_attempt(model, definition, words, ChallengeState::translate);
    Ok(())
}

/// Looks up a built-in challenge. If its files are not loaded yet, `retry` is deferred and the error holds the
/// effects that fetch them.
fn challenge_named(
    model: &mut Model,
    name: &str,
    retry: impl Into<Msg>,
) -> Result<(Challenge, ChallengeText), OpenError> {
    let retry = retry.into();
    model.context.text_of(coursework::challenges_file(model.context.lang), retry.clone())?;
    let groups = model.challenges();
    let names = || groups.iter().flat_map(|group| &group.challenges).map(|known| known.name.as_str());
    // A truncated link may still identify the challenge.
    let mut like = names().filter(|known| known.starts_with(name));
    let first = like.next();
    let only = if like.next().is_none() { first } else { None };
    let Some(name) = names().find(|known| *known == name).or(only) else {
        return Err(OpenError::Unknown(name.to_owned()));
    };
    let text = model.text_of(ChallengeText::file(name), retry)?;
    let definition = Challenge::read(&text).map_err(|error| OpenError::Invalid(error.to_string()))?;
    Ok((definition, ChallengeText { name: name.to_owned(), ..ChallengeText::default() }))
}

/// Enters a challenge at its start. `complete` adds to the new attempt once that has been judged.
fn start_attempt(
    model: &mut Model,
    definition: Challenge,
    words: ChallengeText,
    complete: impl FnOnce(&mut ChallengeState, &mut Context),
) {
    let is_custom = words.name.is_empty();
    let start = if is_custom { definition.history_with(definition.timing()) } else { definition.history() };
    let history = match start {
        Ok(history) => history,
        Err(what) => return model.notify(Notice::refusal(what)),
    };
    let session = Session::of(history);
    let attempt = ChallengeState::new(definition, words, Beginning::of(session.history()));
    let goals = attempt.definition.goals.clone();
    model.enter(attempt, session);
    model.show_fitting_scene(&goals);
    model.dismiss_notice();
    model.follow();
    model.judge();
    model.playback.play();
    if let OpenActivity::Challenge(attempt) = &mut model.activity {
        complete(attempt, &mut model.context);
    }
}

/// Has the open challenge, if there is one, judge the run. Returns what to store if it has just been solved.
pub(crate) fn judge(model: &mut Model) -> Option<Effect> {
    let stops_at_result = model.activity.challenge().is_some() && experiment::stops_at_result(model);
    let OpenActivity::Challenge(attempt) = &mut model.activity else { return None };
    let effect = attempt.check(&mut model.context, stops_at_result);
    model.run_requests();
    effect
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::activities::lesson::LessonMsg;
    use crate::model::{ActMsg, TimeMsg};
    use kraftscope_core::history::ScriptTiming;
    use kraftscope_core::id::StepId;

    const TEXT: &str = "level 1\ntitle Another leader\ntask Make broker 2 lead.\ngoal leader orders-0 = broker-2\nwithout pause\npar 1\n\
        solution crash broker-1\nsolution until leader orders-0 = broker-2\ncontrollers 1\nbrokers 3\n\
        topic orders partitions 1 replicas 3 first-broker 1\n----\nuntil ready\n";

    fn page() -> Model {
        Model::after(ChallengeMsg::Play(TEXT.into()))
    }

    fn attempt(model: &Model) -> &ChallengeState {
        model.activity.challenge().expect("a challenge is open")
    }

    #[test]
    fn actions_are_counted_and_reaching_the_goal_is_detected() {
        let mut model = page();
        assert_eq!((attempt(&model).actions, attempt(&model).solved), (0, None));
        model.send(ActMsg::Line("crash broker-1".into()));
        model.send(TimeMsg::Until("leader orders-0 = broker-2".into()));
        assert_eq!(attempt(&model).solved, Some(1));
    }

    #[test]
    fn a_forbidden_action_does_not_solve_the_challenge() {
        let mut model = page();
        model.send(ActMsg::Line("pause broker-1".into()));
        model.send(TimeMsg::Until("leader orders-0 = broker-2".into()));
        assert_eq!((attempt(&model).solved, attempt(&model).forbidden.is_some()), (None, true));
    }

    /// The goal was true before something broke.
    #[test]
    fn acting_before_the_start_does_not_solve_the_challenge() {
        let mut model = Model::sample();
        let text = TEXT.replace("= broker-2\nwithout", "= broker-1\nwithout");
        model.send(ChallengeMsg::Play(text + "crash broker-1\nuntil leader orders-0 = broker-2\n"));
        let began = model.session.event();
        model.session.seek(StepId(began.0 / 2));
        model.send(TimeMsg::Until("leader orders-0 = broker-1".into()));
        assert!(attempt(&model).is_before_start && attempt(&model).solved.is_none());
        model.send(TimeMsg::Seek(began));
        assert!(!attempt(&model).is_before_start);
    }

    #[test]
    fn a_watched_solution_is_not_stored_as_progress() {
        let mut model = page();
        model.send(ChallengeMsg::Solve);
        model.send(LessonMsg::Skip);
        assert!(attempt(&model).shown && attempt(&model).solved.is_some());
        assert_eq!(attempt(&model).record(), None);
    }

    #[test]
    fn a_reload_keeps_the_actions_and_whether_the_solution_was_shown() {
        for open in [ChallengeMsg::Play(TEXT.into()), ChallengeMsg::Open("02-another-leader".into())] {
            let mut model = Model::after(open);
            model.send(ChallengeMsg::Hint);
            model.send(ActMsg::Line("crash broker-3".into()));
            let mut later = crate::activities::open::reloaded(&model);
            assert_eq!((attempt(&later).hints, attempt(&later).actions), (1, 1));
            assert_eq!(later.place(), model.place());
            later.send(ChallengeMsg::Solve);
            later.send(LessonMsg::Skip);
            let shown = crate::activities::open::reloaded(&later);
            assert_eq!(attempt(&shown).solved, attempt(&later).solved);
            assert!(attempt(&shown).shown && attempt(&shown).record().is_none());
        }
    }

    #[test]
    fn an_attempt_that_was_stored_with_the_old_timing_continues() {
        let mut model = Model::after(ChallengeMsg::Open("13-who-may-lead".into()));
        let definition = &attempt(&model).definition;
        let old = definition.history_with(ScriptTiming::LastEvent).expect("the setup runs");
        assert_ne!(old.interventions(), model.session.interventions());
        model.session = Session::of(old);
        model.session.play(&["start broker-1".to_owned()]).expect("the broker is down");
        let later = crate::activities::open::reloaded(&model);
        assert_eq!((attempt(&later).actions, attempt(&later).is_before_start), (1, false));
    }

    #[test]
    fn the_users_run_is_restored_after_a_challenge() {
        let mut model = Model::sample();
        let own = model.session.history().digest();
        model.send(ChallengeMsg::Play(TEXT.into()));
        assert_ne!(model.session.history().digest(), own);
        model.send(ChallengeMsg::Leave);
        assert_eq!((model.session.history().digest(), model.activity.challenge().is_some()), (own, false));
    }
}
