//! Loads and replaces the run: the default cluster, a link or a file, or a different configuration, release or seed.

use super::act::NoticeArgs;
use super::job::{Job, PlanReport};
use super::mode::genesis_in;
use super::navigation::{idle_genesis, sandbox_genesis};
use super::restart::Restart;
use super::{ActMsg, Context, Effect, Model, Notice, Overlay, PageMsg};
use crate::address::Place;
use crate::model::experiment;
use crate::run::session::{Plan, Session};
use kraftscope_core::beats::Subject;
use kraftscope_core::config::{Racks, Semantics};
use kraftscope_core::history::Gap;
use kraftscope_core::id::StepId;
use kraftscope_core::mode::Mode;
use kraftscope_core::release::{Release, StandIn};
use kraftscope_core::time::Span;
use kraftscope_core::view::{Health, PartitionView};
use kraftscope_core::world::genesis::Genesis;

/// The name under which a run is saved.
const FILE_NAME: &str = "kraftscope.txt";

/// Messages for the run as a whole.
#[derive(Clone, Debug, PartialEq)]
pub enum RunMsg {
    /// Load a run from this scenario text.
    Load(String),
    /// A link or file contained an invalid run, for this reason.
    Refused(String),
    /// The chosen files are of an unsupported type.
    Foreign,
    /// Reset to a new visitor's cluster.
    Fresh,
    /// Start a healthy cluster with the same set-up.
    StartOver,
    /// Rerun the same cluster and plan on another release.
    Release(Release),
    /// Rerun the same cluster and plan in another mode.
    Mode(Mode),
    /// Rerun the same plan with another seed.
    Reseed,
    /// Start a new run on this cluster.
    Begin(Box<Genesis>),
    /// Rerun the same plan on this cluster.
    Again(Box<Genesis>),
    /// Spread a cluster like this one over three racks, and crash the brokers of the first.
    LoseRack,
    /// Start a new run that differs from this one in one respect.
    Restart(Restart),
    /// Play the run with this text from its first action up to this event.
    Counterexample(String, StepId),
    /// Leave a lesson or a challenge, or else return to the previous run.
    Swap,
    /// Return to the previous run, from anywhere.
    Previous,
    /// Return to the kept run with this text.
    Reopen(String),
    /// Save this text of a run as a file.
    Download(String),
    /// Stop the current job.
    Stop,
    /// Create a link to the run.
    Share,
    /// Create a link to this user-written lesson.
    LinkTo(String),
    /// Save as a file.
    Export,
    /// Open a file.
    Import,
    /// Import a cluster from the output of Kafka's tools.
    ImportCluster,
    /// Export in this format, one of those listed by [`Model::exports`].
    ExportAs(&'static str),
}

impl Model {
    pub fn update_run(&mut self, msg: RunMsg) -> Vec<Effect> {
        match msg {
            RunMsg::Foreign => return self.reject_files(),
            RunMsg::Load(text) => match Session::begin(&text) {
                Ok((session, reading)) => {
                    self.show(session, "notice.loaded");
                    self.borrow_run();
                    self.show_scene(Subject::Cluster);
                    self.begin_job(Job::Read(Box::new(reading), text));
                }
                Err(what) => return self.not_loaded(what),
            },
            RunMsg::Stop => return self.stop_job(),
            RunMsg::Refused(what) => return self.not_loaded(what),
            RunMsg::Fresh => self.start_over(sandbox_genesis()),
            RunMsg::StartOver => self.start_over(self.current_genesis()),
            RunMsg::Release(release) => {
                let mut genesis = self.session.genesis().clone();
                genesis.settings = genesis.settings.in_release(release);
                if release.default_mode() == Mode::ZooKeeper {
                    genesis = genesis_in(&genesis, Mode::ZooKeeper);
                }
                self.again(genesis);
            }
            RunMsg::Mode(mode) => self.instead_of_shown_run(|model| model.change_mode(mode)),
            RunMsg::Reseed => {
                let seed = self.session.genesis().seed.wrapping_add(1);
                self.again(Genesis { seed, ..self.session.genesis().clone() });
            }
            RunMsg::Begin(genesis) => self.begin(*genesis),
            RunMsg::Again(genesis) => self.again(*genesis),
            RunMsg::LoseRack => self.lose_rack(),
            RunMsg::Restart(change) => drop(self.restart(change)),
            RunMsg::Counterexample(text, end) => self.show_counterexample(&text, end),
            RunMsg::Swap if self.is_guided() => self.leave_guided(),
            RunMsg::Swap | RunMsg::Previous => self.show_previous_run(),
            RunMsg::Reopen(text) => self.show_kept_run(&text),
            RunMsg::Download(text) => return vec![Effect::Download(FILE_NAME.into(), text)],
            RunMsg::Share => {
                self.overlay = None;
                return self.link_to(Place::Run(self.text()));
            }
            RunMsg::LinkTo(text) => return self.link_to(Place::Run(text)),
            RunMsg::Export => return vec![Effect::Download(FILE_NAME.into(), self.text())],
            RunMsg::Import => return vec![Effect::PickFile],
            RunMsg::ImportCluster => return self.update_page(PageMsg::Open(Overlay::Import)),
            RunMsg::ExportAs(format) => return self.start_export(format),
        }
        vec![Effect::Save]
    }

    /// What the stage shows, as text.
    pub fn text(&self) -> String {
        self.activity.text(self)
    }

    /// Starts a healthy cluster in the scene that is on the stage, if the new cluster has that scene.
    fn start_over(&mut self, genesis: Genesis) {
        let scene = self.subject();
        self.instead_of_shown_run(|model| model.begin(genesis));
        if scene.exists(&self.session.view()) {
            self.show_scene(scene);
            self.zoomed = false;
        }
    }

    fn lose_rack(&mut self) {
        let mut genesis = genesis_in(&idle_genesis(), self.session.genesis().mode);
        genesis.brokers = 6;
        genesis.settings.broker_rack = Racks::parse("a,b,c,a,b,c").unwrap_or(Racks::NONE);
        for topic in &mut genesis.topics {
            topic.first_broker = None;
            topic.partitions = 3;
        }
        self.begin(genesis);
        self.context.stage.session.seek_time(self.context.stage.session.now() + Span::secs(1));
        self.follow();
        let view = self.session.view();
        self.on_act(ActMsg::Line("crash rack:a".into()));
        let is_hit =
            |row: &&PartitionView| row.leader.is_some_and(|leader| self.health(leader) == Health::Down);
        experiment::follow_with_record(
            self,
            view.partitions.iter().find(is_hit).map(|row| row.partition).unwrap_or_default(),
        );
        self.notify(Notice::good("notice.racks", Vec::new()).with_way_back());
    }

    fn show_counterexample(&mut self, text: &str, end: StepId) {
        match Session::load(text) {
            Ok(session) => self.show(session, "notice.counterexample"),
            Err(what) => return self.notify(Notice::refusal(what)),
        }
        let actions = self.context.stage.session.interventions().iter().map(|done| done.event.0);
        self.context
            .stage
            .session
            .seek(StepId(actions.filter(|event| *event < end.0).min().unwrap_or(0).max(1) - 1));
        self.follow();
        self.playback.play_until(end);
    }

    /// Starts a run from this genesis and advances it until the cluster is up and running.
    pub(crate) fn begin(&mut self, mut genesis: Genesis) {
        genesis.settings.set_semantics(Semantics::Current);
        if self.refuses(genesis.refusal()) {
            return;
        }
        match Session::opening(genesis) {
            Ok(session) => {
                self.show(session, "notice.new-run");
                self.show_scene(Subject::Cluster);
                self.playback.play();
                self.report_gap(0);
            }
            Err(what) => self.notify(Notice::refusal(what)),
        }
    }

    /// Reruns the same plan on another genesis.
    fn again(&mut self, mut genesis: Genesis) {
        genesis.settings.set_semantics(Semantics::Current);
        if self.refuses(genesis.refusal()) {
            return;
        }
        let plan = self.session.plan(&genesis);
        match Session::new(genesis) {
            Ok(session) => {
                self.instead_of_shown_run(|model| model.show(session, "notice.same-plan"));
                self.begin_job(Job::Follow(plan, PlanReport::Count));
            }
            Err(what) => self.notify(Notice::refusal(what)),
        }
    }

    /// Shows another run and keeps the previous one.
    pub(crate) fn show(&mut self, session: Session, notice_key: &'static str) {
        let genesis = session.genesis();
        let mode = crate::i18n::tr(self.lang, &format!("mode.{}", genesis.mode.name()));
        let args = vec![("seed", genesis.seed.to_string()), ("mode", mode)];
        self.replace_session(session);
        self.playback.pause();
        self.player.loop_range = None;
        self.overlay = self.overlay.take().filter(|overlay| matches!(overlay, Overlay::Search));
        self.notify(Notice::good(notice_key, args).with_way_back());
        self.follow();
    }

    /// Makes this the user's own run, which ends any other activity. The run that was shown is kept.
    pub fn replace_session(&mut self, session: Session) {
        if self.profile().is_narrated {
            self.suspended_card = self.place();
        }
        let is_own = self.suspended.is_empty();
        self.adopt_run();
        if is_own {
            self.set_own_run_aside();
        } else {
            self.set_shown_run_aside();
        }
        self.session = session;
        self.is_borrowed = false;
        self.abandon_restoring();
        self.job = None;
        self.reel.playlist = None;
        self.reset_view();
    }
}

impl Context {
    /// Reports actions in a saved run that a later correction of the simulator made impossible.
    pub fn report_unplayed(&mut self) {
        let unplayed = self.session.unplayed();
        if let Some(first) = unplayed.first() {
            let args = vec![("n", unplayed.len().to_string()), ("what", first.message.clone())];
            return self.notify(Notice::good("notice.unplayed", args));
        }
        self.report_gap(0);
    }

    /// Warns if the run has come to depend on something that a real cluster would treat differently, beyond the first
    /// `known` such gaps.
    pub fn report_gap(&mut self, known: usize) {
        let Some(gap) = self.session.history().gaps().into_iter().nth(known) else { return };
        if let Gap::Release(stand_in) = &gap {
            self.report_gap(known + 1);
            return self.report_stand_in(Some(stand_in));
        }
        let Some((key, args)) = text_of_gap(gap) else { return self.report_gap(known + 1) };
        let back = self.notice.take().and_then(|notice| notice.back);
        self.notify(Notice { back, ..Notice::good(key, args) });
    }

    /// Adds to the current notice that a neighbouring release is simulated. An error is left as it is.
    pub fn report_stand_in(&mut self, stand_in: Option<&StandIn>) {
        let Some(StandIn { stated, release, .. }) = stand_in else { return };
        if self.notice.as_ref().is_some_and(|notice| notice.bad) {
            return;
        }
        let current = self.notice.take();
        let before = current.as_ref().map(|notice| crate::i18n::t(self.lang, notice.key, &notice.args));
        let args = vec![
            ("before", before.unwrap_or_default()),
            ("stated", stated.clone()),
            ("release", release.to_string()),
        ];
        self.notify(Notice {
            back: current.and_then(|notice| notice.back),
            ..Notice::good("gap.release", args)
        });
    }

    /// Clears all state that referred to the previously displayed run.
    pub fn reset_view(&mut self) {
        self.unfollow();
        self.page = None;
        self.filter.restart();
        self.selected = None;
        self.viewpoint = None;
        self.discovery = None;
        self.experiment = super::experiment::Experiment::default();
        self.zoom = None;
        self.welcome = false;
        self.stage.reel.clear(&mut self.stage.playback);
        self.playback.change_run();
        self.why = None;
    }

    /// Shows a notice that lists the supported file types.
    pub fn reject_files(&mut self) -> Vec<Effect> {
        self.notify(Notice::bad("files.foreign", Vec::new()));
        Vec::new()
    }

    /// Says why something is not simulated, if there is such a gap. Returns whether there is.
    pub(super) fn refuses(&mut self, gap: Option<Gap>) -> bool {
        let Some((key, args)) = gap.and_then(text_of_gap) else { return false };
        self.notify(Notice::bad(key, args));
        true
    }

    pub fn run_text(&self) -> String {
        self.stage.text()
    }

    /// Warns that the browser cannot store anything, and offers to save the work to a file.
    pub fn warn_not_stored(&mut self) {
        let not_stored = Notice::bad("notice.not-kept", Vec::new());
        self.notify(not_stored.with_button("task.save", PageMsg::Open(Overlay::Backup)));
    }

    pub fn not_loaded(&mut self, what: String) -> Vec<Effect> {
        self.notify(Notice::bad("notice.not-loaded", vec![("what", what)]));
        Vec::new()
    }

    /// Finishes up after a plan has been applied.
    pub(crate) fn followed(&mut self, plan: &Plan, then: PlanReport) {
        let impossible = &plan.impossible;
        self.follow();
        match then {
            PlanReport::Mode(mode, origin, no_groups) => self.changed_mode(mode, origin, plan, no_groups),
            PlanReport::Count => {
                let key =
                    if impossible.is_empty() { "notice.same-plan" } else { "notice.same-plan.impossible" };
                let seed = self.session.genesis().seed.to_string();
                let args = vec![("seed", seed), ("n", impossible.len().to_string())];
                self.notify(Notice::good(key, args).with_way_back());
            }
        }
        self.report_gap(0);
    }
}

/// The key and the arguments of a gap's notice. `None` if the stage has a label for it.
fn text_of_gap(gap: Gap) -> Option<(&'static str, NoticeArgs)> {
    Some(match gap {
        Gap::Setting(key, release, first) => (
            "gap.setting",
            vec![("key", key), ("release", release.to_string()), ("first", first.to_string())],
        ),
        Gap::KafkaRaft(key) => ("gap.kafkaraft", vec![("key", key)]),
        Gap::LogDirs => ("gap.log-dirs", Vec::new()),
        Gap::TieredLogDirs => ("gap.tiered-log-dirs", Vec::new()),
        Gap::LocalRetention => ("gap.local-retention", Vec::new()),
        Gap::PartialRacks => ("gap.partial-racks", Vec::new()),
        Gap::SlowHeartbeat => ("warning-heartbeat-not-below-session", Vec::new()),
        Gap::ConsumerHeartbeat { .. } => ("warning-consumer-heartbeat-not-below-session", Vec::new()),
        _ => return None,
    })
}
