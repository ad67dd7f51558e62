//! The active challenge: which goals are reached, and with how many actions.
//!
//! The run plays from the start, so the effect of each action is visible. The challenge keeps its initial cluster state
//! and can be retried from there. Watching the solution does not count as solving it.

pub mod authoring;
pub mod saved;
pub mod task;

use crate::activities::what_if;
use crate::address::Place;
use crate::i18n::caption::distinct;
use crate::model::activity::{Act, Activity, Attempt, Explain, Hooks, Permissions, Profile, Status};
use crate::model::coursework::homework::Work;
use crate::model::experiment::{self, Scope};
use crate::model::navigation::Section;
use crate::model::opening::OpenError;
use crate::model::saved::SavedActivity;
use crate::model::{ActivityMsg, Effect, Model, Msg, Notice, PresentMsg, TimeMsg, coursework};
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

    fn hooks(&self) -> Hooks {
        Hooks {
            on_present,
            judge: check_challenge,
            files: |_, lang| vec![coursework::challenges_file(lang)],
            translate: translate_challenge,
            ..what_if::DIVERTING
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
        // A solved challenge has its record, and starts afresh.
        let is_over = self.solved.is_some() || self.shown;
        let progress = if is_over { 0 } else { self.moves(model) + self.hints };
        Attempt::at(&name, progress as u32, model)
    }
}

impl ActivityMsg for ChallengeMsg {
    fn apply(self, model: &mut Model) -> Vec<Effect> {
        match self {
            ChallengeMsg::Open(name) => return model.try_open(|model| open_challenge(model, &name)),
            ChallengeMsg::Play(text) => match Challenge::read(&text) {
                Ok(definition) => {
                    let words = own_words(&definition);
                    start_attempt(model, definition, words);
                }
                Err(error) => return model.refuse(error.to_string()),
            },
            ChallengeMsg::Again => restart(model),
            ChallengeMsg::Hint => {
                if let Some(attempt) = model.activity.get_mut::<ChallengeState>() {
                    attempt.hints += 1;
                }
            }
            ChallengeMsg::Make(draft, tries) => return authoring::make_challenge(model, draft, tries),
            ChallengeMsg::Solve => show_solution(model),
            ChallengeMsg::Skip => model.skip(),
            ChallengeMsg::Leave => model.leave_guided(),
        }
        vec![Effect::Save]
    }
}

/// Starts again, with the hints and the answers so far.
fn restart(model: &mut Model) {
    let Some(old) = model.activity.get::<ChallengeState>().cloned() else { return };
    model.forget_attempt();
    start_attempt(model, (*old.definition).clone(), (*old.words).clone());
    if let Some(attempt) = model.activity.get_mut::<ChallengeState>() {
        attempt.hints = old.hints;
        attempt.next = old.next;
        attempt.homework = old.homework.map(|homework| TaskState { link: None, ..homework });
    }
}

fn open_challenge(model: &mut Model, name: &str) -> Result<(), OpenError> {
    let (definition, words) = challenge_named(model, name, ChallengeMsg::Open(name.to_owned()))?;
    start_attempt(model, definition, words);
    translate_challenge(model);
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
    model.text_of(coursework::challenges_file(model.lang), retry.clone())?;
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

fn start_attempt(model: &mut Model, definition: Challenge, words: ChallengeText) {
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
}

fn show_solution(model: &mut Model) {
    let Some(solution) = model
        .activity
        .get::<ChallengeState>()
        .and_then(|attempt| attempt.definition.solutions.first().cloned())
    else {
        return;
    };
    ChallengeMsg::Again.apply(model);
    if let Some(attempt) = model.activity.get_mut::<ChallengeState>() {
        attempt.shown = true;
    }
    model.watch(&solution, |model| model.session.event());
}

/// Re-evaluates the challenge's goals. Returns what to store if they have just been reached.
fn check_challenge(model: &mut Model) -> Option<Effect> {
    let watching = model.playback.end().is_some();
    let now = model.session.now();
    let stops_at_result = experiment::stops_at_result(model);
    if let Some(attempt) = model.activity.get_mut::<ChallengeState>()
        && attempt.settle_until.is_some_and(|until| now >= until)
    {
        attempt.settle_until = None;
        model.playback.pause();
    }
    let open = |attempt: &&mut ChallengeState| attempt.solved.is_none() && !watching && !attempt.waits();
    let attempt = model.activity.get_mut::<ChallengeState>().filter(open)?;
    let history = model.stage.session.history();
    attempt.actions = attempt.begins.actions(history);
    attempt.is_before_start = !attempt.begins.is_kept(history);
    let mut lines = attempt.begins.own(history).iter().map(|done| model.stage.session.line(&done.action));
    attempt.forbidden = lines.find(|line| attempt.definition.forbids(line));
    attempt.reached = attempt.definition.reached(history);
    if attempt.is_before_start
        || attempt.forbidden.is_some()
        || !attempt.reached.iter().all(|reached| *reached)
    {
        return None;
    }
    if let Some(homework) = &mut attempt.homework {
        homework.solve(&attempt.begins, history);
    }
    attempt.solved = Some(attempt.actions);
    attempt.settle_until = (model.stage.playback.is_playing() && !stops_at_result).then_some(now + SETTLING);
    let record = attempt.record();
    if !attempt.shown {
        let script = Some(Answer::script_of(&attempt.begins, history).join("\n"));
        model.report_work(Work { script, solved: Some(true), ..Work::default() });
    }
    Some(record.map_or(Effect::Save, Effect::Progress))
}

/// Loads a built-in challenge's text in the page's language, and looks up the next challenge.
fn translate_challenge(model: &mut Model) {
    let groups = model.challenges();
    let mut all = groups.into_iter().flat_map(|group| group.challenges);
    if let Some(attempt) = model.activity.get_mut::<ChallengeState>()
        && let Some(words) = all.find(|found| found.name == attempt.words.name)
    {
        attempt.words = Rc::new(words);
        attempt.next =
            if attempt.homework.is_none() { all.next().map(|next| (next.name, next.title)) } else { None };
    }
}

/// In a plan, the next key steps through the solution of an unsolved challenge before it moves on.
fn on_present(model: &mut Model, msg: PresentMsg) -> Vec<Effect> {
    let back = matches!(msg, PresentMsg::Back(_));
    let turns = matches!(&msg, PresentMsg::Advance(key) | PresentMsg::Back(key) if model.turns_cue(key));
    if !turns || model.shows_slide() {
        return model.on_present(msg);
    }
    match model.activity.get::<ChallengeState>() {
        Some(attempt) if back && (attempt.shown || attempt.actions > 0) => ChallengeMsg::Again.apply(model),
        Some(_) if !back && model.playback.end().is_some() => model.update_time(TimeMsg::Forward),
        Some(attempt) if !back && attempt.solved.is_none() && !attempt.shown => {
            let effects = ChallengeMsg::Solve.apply(model);
            model.next_beat();
            effects
        }
        _ => model.on_present(msg),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::activities::States;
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
