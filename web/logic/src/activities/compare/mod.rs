//! Comparisons: one script on two or three variants of a cluster, told one variant at a time.
//!
//! `staging` runs the `setup` in each variant, and `findings` reads the account of each run. The shown variant is the
//! page's own session; its `story` has a step for each phase of the wait. The last screen is the `result`.
//!
//! Invariant: a variant's run and its measurements do not depend on the other variants.

mod captions;
mod controls;
pub mod findings;
mod lessons;
mod link;
mod playback;
pub mod problems;
mod result;
pub mod scale;
pub mod setup;
mod staging;
mod story;

pub use link::{latest_text, text_of_step};

use crate::i18n::caption::Caption;
use crate::i18n::{Lang, tr};
use crate::model::activity::{Activity, Handled, Intent, OpenActivity, Permissions, Profile, Rank};
use crate::model::saved::SavedActivity;
use crate::model::{ActMsg, ActivityMsg, Context, Effect, Model, Msg, Notice, PageMsg, PresentMsg, TimeMsg};
use crate::run::playback::Report as PlaybackReport;
use crate::run::report::{Form, Report, ReportedRun};
use crate::run::session::Session;
use crate::run::variant::bars::{GrowingChart, bar};
use crate::run::variant::title;
use findings::Findings;
use kraftscope_core::beats::{Beat, Subject};
use kraftscope_core::compare::{Dimension, SkippedLine, Step, Variant};
use kraftscope_core::history::History;
use kraftscope_core::mode::Mode;
use kraftscope_core::scenario::stand_ins;
use kraftscope_core::time::{Span, Time};
use kraftscope_core::world::action::Action;
use kraftscope_scenes::chart::Chart;
use serde::{Deserialize, Serialize};
use setup::{Setup, default_modes};
use staging::{Staging, open};
use std::cell::RefCell;
use std::rc::Rc;
use story::Story;

/// The element that takes the focus after a choice, so that the arrow keys step instead of choosing again.
pub const STAGE_ID: &str = "comparison";
/// The kind under which it is stored.
pub(crate) const KIND: &str = "comparison";
/// The script that shows the price of a majority.
pub const LOST_MAJORITY: &str = "majority-lost";

/// Messages for comparisons.
#[derive(Clone, Debug, PartialEq)]
pub enum CompareMsg {
    /// Compare ZooKeeper and KRaft, or stop comparing.
    Toggle,
    /// Stop comparing.
    Close,
    /// Choose what to compare: `modes`, `releases` or `set`.
    Kind(String),
    /// Include or exclude this mode.
    Mode(Mode),
    /// Set the release of the variant at this index.
    Release(usize, String),
    /// Choose the setting that differs.
    Setting(String),
    /// Set that setting's value in the variant at this index.
    Value(usize, String),
    /// Switch to the script with this name. An empty name means the run that was displayed before.
    Script(String),
    /// Execute this line in every variant where it applies.
    Do(String),
    /// Go to the variant with this index, and play the beats of this phase.
    Show(usize, Option<usize>),
    /// Make both kinds of session equally long, or restore their defaults.
    EqualSessions,
    /// Show or hide the recorded figures of a large cluster.
    Scale,
    /// Show the result of losing two of three replicas, in all three modes.
    LoseMajority,
    /// Switch `min.insync.replicas` between 1 and 2.
    Minimum,
    /// Load a comparison from its text.
    Load(String),
}

/// Shows the cluster of this bar of a lesson's card.
#[derive(Clone, Debug, PartialEq)]
pub struct ShowBeside(pub usize);

/// A comparison.
#[derive(Debug)]
pub struct Compare {
    pub setup: Setup,
    /// The variants that have run, in order. Empty until all have.
    pub runs: Vec<VariantRun>,
    /// The variants that cannot be built, with the reason.
    failures: Vec<(Variant, String)>,
    /// The index of the run that the model has.
    current: usize,
    pub screen: Screen,
    /// The steps of the current run in the shown scene, of which the playlist is made.
    story: Option<Story>,
    /// Whether the result has been shown, after which no bar is a secret.
    is_revealed: bool,
    /// The length of the axis before the sessions were changed. It stays, so that a shorter wait looks shorter.
    axis: Span,
    staging: Option<Staging>,
    /// The wording of the result is kept, because it takes a replay.
    report: RefCell<Option<(Lang, Rc<Report>)>>,
}

/// A [`Compare`] as it is stored.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default, rename_all = "kebab-case")]
pub(crate) struct SavedComparison {
    /// The text of its link.
    pub(crate) text: String,
    pub(crate) is_revealed: bool,
    pub(crate) axis: Span,
    /// The line of each step in the text that the user opened, if any. The link's text has other lines.
    pub(crate) line_numbers: Vec<Option<u32>>,
}

/// One variant after its script.
#[derive(Debug)]
pub struct VariantRun {
    variant: Variant,
    /// `None` while the model has it.
    session: Option<Session>,
    /// The script's steps, with this run's times.
    steps: Vec<Step>,
    skipped: Vec<SkippedLine>,
    pub findings: Findings,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Screen {
    #[default]
    Story,
    Result,
    Scale,
}

/// A place in a comparison.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Cursor {
    screen: Screen,
    variant: usize,
    /// `None` is before the first step.
    time: Option<Time>,
    /// How many later steps end at the same time.
    steps_before: usize,
}

impl Cursor {
    const RESULT: Cursor = Cursor { screen: Screen::Result, variant: 0, time: None, steps_before: 0 };
}

impl Compare {
    pub fn run(&self) -> Option<&VariantRun> {
        self.runs.get(self.current)
    }

    pub fn name(&self, lang: Lang, run: &VariantRun) -> String {
        title(lang, &run.variant, &self.setup.script.base)
    }

    pub fn compares_modes(&self) -> bool {
        matches!(self.setup.difference, Dimension::Modes(_))
    }

    /// The bars below the scene.
    pub fn chart(&self, lang: Lang) -> GrowingChart {
        let is_failover = self.runs.iter().all(|run| run.findings.subject == Subject::Quorum);
        let key = if is_failover { "compare.question.controller" } else { "compare.question.write" };
        let bars = self
            .runs
            .iter()
            .map(|run| bar(&run.findings.words(lang), self.name(lang, run), run.findings.wait.as_ref()));
        let mut chart =
            Chart { heading: tr(lang, key), bars: bars.collect(), axis: self.axis, ..Chart::default() };
        for (index, bar) in chart.bars.iter_mut().enumerate() {
            bar.is_current = index == self.current;
            bar.progress = (index > self.current && !self.is_revealed).then_some(Span::ZERO);
        }
        let wait = self.run().and_then(|run| run.findings.wait.as_ref());
        let periods = wait.map(|wait| (self.current, wait.start..wait.end.time)).into_iter().collect();
        GrowingChart { chart, periods }
    }

    /// The result and its caption.
    pub fn slide(&self, model: &Model) -> (Form, Caption) {
        match self.screen {
            Screen::Scale => {
                let modes: Vec<Mode> = self.runs.iter().map(|run| run.findings.genesis.mode).collect();
                let (chart, caption) = scale::slide(model.lang, &modes);
                (Form::from(chart), caption)
            }
            Screen::Story | Screen::Result => result::slide(model, self),
        }
    }
}

/// The picture to export, if a comparison is open: its result with a title, and its caption.
pub fn slide(model: &Model) -> Option<(Chart, Caption)> {
    let compare = model.activity.comparison().filter(|it| !it.runs.is_empty())?;
    let (Form { chart, .. }, caption) = compare.slide(model);
    let title = match compare.screen {
        Screen::Scale => tr(model.lang, "compare.scale"),
        Screen::Story | Screen::Result => compare.setup.title(model.lang),
    };
    Some((Chart { title, ..chart }, caption))
}

/// The caption on the screen, if a comparison has one.
pub fn caption(model: &Model) -> Option<Caption> {
    let compare = model.activity.comparison()?;
    let Some(run) = compare.run() else { return Some(Caption::default()) };
    match compare.screen {
        Screen::Story if compare.is_at_opening(model) => Some(captions::opening(model, compare, run)),
        Screen::Story => model.caption(),
        Screen::Result | Screen::Scale => Some(compare.slide(model).1),
    }
}

/// Opens a stored comparison.
pub(crate) fn restore(model: &mut Model, saved: SavedComparison) {
    let setup = link::setup(&saved.text).map(|mut setup| {
        for (index, step) in setup.script.steps.iter_mut().enumerate() {
            step.number = saved.line_numbers.get(index).copied().flatten();
        }
        setup
    });
    open_read(model, setup, &saved.text, link::cursor(&saved.text));
    if let OpenActivity::Comparison(compare) = &mut model.activity {
        compare.is_revealed |= saved.is_revealed;
        compare.axis = saved.axis;
    }
}

/// Opens the comparison of a plan at its start, or at its last conclusion.
pub fn present(model: &mut Model, text: &str, at_end: bool) {
    match link::setup(text) {
        Ok(mut setup) if at_end && setup.is_failover() => {
            if !setup.has_equal_sessions() {
                setup.toggle_equal_sessions();
            }
            open(model, setup, Cursor { screen: Screen::Scale, ..Cursor::RESULT });
        }
        _ => load(model, text, if at_end { Cursor::RESULT } else { Cursor::default() }),
    }
}

impl Activity for Compare {
    fn permissions(&self, model: &Model) -> Permissions<'_> {
        Permissions { seek_to_act: false, close_up: false, ..Permissions::without_excursions(model) }
    }

    fn profile(&self) -> Profile<'_> {
        Profile { rank: Rank::Comparison, has_fixed_mode: true, ..Profile::default() }
    }

    fn intercept(&mut self, cx: &mut Context, msg: &Msg) -> Handled {
        controls::intercept(cx, msg)
    }

    fn on_time(&mut self, cx: &mut Context, msg: TimeMsg) {
        self.control_playback(cx, msg);
    }

    fn on_present(&mut self, cx: &mut Context, msg: PresentMsg) {
        self.follow_remote(cx, msg);
    }

    fn on_act(&mut self, cx: &mut Context, msg: ActMsg) {
        self.edit_script(cx, msg);
    }

    fn act(&mut self, cx: &mut Context, actions: Vec<Action>) {
        self.act_everywhere(cx, &actions);
    }

    fn on_report(&mut self, cx: &mut Context, report: PlaybackReport) {
        match report {
            PlaybackReport::Jumped => self.load_playlist(cx),
            PlaybackReport::PlaylistEnded => self.show_next_variant(cx),
            _ => {}
        }
    }

    fn prepare(&mut self, cx: &mut Context, events: u64) -> Option<u32> {
        self.run_variants(cx, events)
    }

    fn text(&self, model: &Model) -> String {
        self.link_text(model)
    }

    fn report(&self, model: &Model) -> Option<Rc<Report>> {
        Some(result::report(model, self))
    }

    fn reported_run(&self, model: &Model, index: usize) -> Option<History> {
        Some(result::history(model, self.runs.get(index)?))
    }

    fn save(&self, model: &Model) -> SavedActivity {
        let saved = SavedComparison {
            text: self.link_text(model),
            is_revealed: self.is_revealed,
            axis: self.axis,
            line_numbers: self.setup.script.steps.iter().map(|step| step.number).collect(),
        };
        SavedActivity::of(KIND, &saved)
    }

    fn derives_run(&self) -> bool {
        true
    }

    fn caption(&self, model: &Model, beat: &Beat, usual: Caption) -> Caption {
        let step = self.story.iter().flat_map(|story| &story.steps).find(|step| step.beat == *beat);
        match step.zip(self.run()) {
            Some((step, run)) => model.words(|words| captions::of_step(words, &run.findings, step, usual)),
            None => usual,
        }
    }
}

impl ActivityMsg for CompareMsg {
    fn apply(self, model: &mut Model) -> Vec<Effect> {
        match (self, &mut model.activity) {
            (CompareMsg::Toggle, OpenActivity::Comparison(_)) | (CompareMsg::Close, _) => {
                return close_compare(model);
            }
            (CompareMsg::Toggle, _) => begin(model),
            (CompareMsg::Load(text), _) => load(model, &text, link::cursor(&text)),
            (CompareMsg::Do(line), OpenActivity::Comparison(compare)) => {
                compare.do_everywhere(&mut model.context, &line)
            }
            (CompareMsg::Show(variant, phase), OpenActivity::Comparison(compare)) => {
                compare.show_phase(&mut model.context, variant, phase)
            }
            (CompareMsg::Scale, OpenActivity::Comparison(compare)) => {
                compare.screen = if compare.screen == Screen::Scale { Screen::Result } else { Screen::Scale };
            }
            (msg @ CompareMsg::Script(_), _) => {
                change(model, msg);
                return vec![Effect::Save, Effect::Focus(STAGE_ID)];
            }
            (msg, _) => change(model, msg),
        }
        model.run_requests();
        vec![Effect::Save]
    }

    fn intent(&self) -> Intent<'_> {
        Intent::Vary
    }

    fn waits_for_job(&self, model: &Model) -> bool {
        match self {
            CompareMsg::Close | CompareMsg::Toggle => false,
            CompareMsg::Do(_) | CompareMsg::Show(..) | CompareMsg::Scale => true,
            // A new setup replaces the one that is being prepared.
            _ => !model.is_comparing(),
        }
    }
}

impl ActivityMsg for ShowBeside {
    fn apply(self, model: &mut Model) -> Vec<Effect> {
        if let Some(beside) = &mut model.beside {
            beside.show(self.0);
        }
        Vec::new()
    }

    fn intent(&self) -> Intent<'_> {
        Intent::Stay
    }
}

/// Compares the displayed run, or a leader's crash if nothing has been done in that run.
fn begin(model: &mut Model) {
    let session = &model.session;
    let is_untouched = session.shown_interventions().is_empty();
    let example = if is_untouched { Setup::built_in("leader-crash", default_modes()) } else { None };
    let setup = example.unwrap_or_else(|| Setup::of_run(session, default_modes()));
    open(model, setup, Cursor::default());
}

fn load(model: &mut Model, text: &str, cursor: Cursor) {
    open_read(model, link::setup(text), text, cursor);
}

/// Opens the setup that was read from `text`, or reports its error.
fn open_read(model: &mut Model, setup: Result<Setup, String>, text: &str, cursor: Cursor) {
    match setup {
        Ok(setup) => {
            open(model, setup, cursor);
            if let OpenActivity::Comparison(compare) = &mut model.activity {
                for (variant, why) in &mut compare.failures {
                    if let Some((number, line)) = link::obstructing_line(text, variant) {
                        *why = format!("line {number}, '{line}': {why}");
                    }
                }
            }
            model.report_stand_in(stand_ins(text).first());
        }
        Err(what) => model.notify(Notice::refusal(what)),
    }
}

/// Runs the comparison again with another setup. The result stays on the screen, unless the user picks a script.
fn change(model: &mut Model, msg: CompareMsg) {
    let Some(compare) = model.activity.comparison() else { return };
    let mut setup = compare.setup.clone();
    let mut axis = Span::ZERO;
    let mut cursor = if compare.screen == Screen::Story { Cursor::default() } else { Cursor::RESULT };
    match msg {
        CompareMsg::Script(name) => {
            let own = model.suspended_session().unwrap_or(&model.session);
            setup =
                Setup::built_in(&name, setup.chosen()).unwrap_or_else(|| Setup::of_run(own, setup.chosen()));
            cursor = Cursor::default();
        }
        CompareMsg::LoseMajority => {
            setup = Setup::built_in(LOST_MAJORITY, Dimension::Modes(Mode::ALL.to_vec())).unwrap_or(setup);
        }
        CompareMsg::EqualSessions => {
            setup.toggle_equal_sessions();
            axis = result::report(model, compare)
                .runs
                .iter()
                .map(ReportedRun::eventful_length)
                .max()
                .unwrap_or_default();
        }
        CompareMsg::Minimum => setup.toggle_minimum(),
        msg => match setup::changed(&setup.difference, msg, &setup.script.base.settings) {
            Some(difference) => setup.difference = difference,
            None => return,
        },
    }
    open(model, setup, cursor);
    if let OpenActivity::Comparison(compare) = &mut model.activity {
        compare.axis = axis;
    }
}

/// Resumes the previous activity, with a notice that offers to reopen the comparison.
fn close_compare(model: &mut Model) -> Vec<Effect> {
    if !model.is_comparing() {
        return Vec::new();
    }
    model.job = None;
    let text = model.text();
    model.leave();
    let notice = Notice::good("compare.closed", Vec::new());
    model.notify(notice.with_button("compare.reopen", CompareMsg::Load(text)));
    let mut effects = vec![Effect::Save];
    if model.is_guided() {
        // The language may have changed while it was suspended.
        effects.extend(model.translate(model.lang, PageMsg::SetLang(model.lang)));
    }
    effects
}

#[cfg(test)]
mod tests;
