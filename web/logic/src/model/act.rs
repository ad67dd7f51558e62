//! The user's actions on the cluster. Every input method produces the same actions, and each can be undone.

use super::elections::Election;
use super::experiment::{self, Scope};
use super::job::Job;
use super::{Context, Effect, Model, Notice, Overlay, Popup};
use crate::i18n::caption::ActionGroup;
use crate::i18n::{actions, capital};
use crate::run::roles::Roles;
use crate::run::select::{Selection, WindowPoint};
use crate::run::sending;
use crate::run::session::MAX_BRANCHES;
use kraftscope_core::beats::{Position, Stretch, Subject};
use kraftscope_core::history::ScriptRunner;
use kraftscope_core::id::{NodeId, NodeKind, TopicPartition};
use kraftscope_core::node::{Command, Loss};
use kraftscope_core::scenario::{Line, Scenario};
use kraftscope_core::sim::Sim;
use kraftscope_core::time::Time;
use kraftscope_core::view::Health;
use kraftscope_core::world::action::Action;
use kraftscope_core::world::net::Link;

/// Messages that act on the cluster.
#[derive(Clone, Debug, PartialEq)]
pub enum ActMsg {
    /// Perform these actions now, as one undoable step.
    Do(Vec<Action>),
    /// Inject a fault, and then send the record that shows its effect on this partition.
    Demonstrate(Box<ActMsg>, TopicPartition),
    /// Inject a fault whose nodes were chosen by these roles. Another mode repeats it on the nodes that have them there.
    ByRole(Box<ActMsg>, Roles),
    /// Send a record to this partition with `acks=1`, and crash its leader after the acknowledgement, before any copy.
    LoseWrite(TopicPartition),
    /// Crash the active controller, and pause in the close-up of the election that follows.
    StartElection(NodeId),
    /// Crash this consumer when it has read its next record. A record is sent if none is due.
    CrashBeforeCommit(NodeId),
    /// Lose the response to the next write of this producer. A record is sent if none is due.
    LoseAcknowledgement(NodeId),
    /// Do what the first screen suggests.
    FollowSuggestion,
    /// Cause a split vote, and pause in the close-up of its election.
    SplitVote,
    /// Stage this election.
    Stage(Election),
    /// Act on the open message, at a time when it is in flight.
    Intercept(Action),
    /// Skip to the event that makes this condition true, and play its beat.
    SkipUntil(String),
    /// Execute this line of scenario text.
    Line(String),
    /// Undo the last user action before the cursor.
    Undo,
    /// Go back to the last stop of an experiment, and undo the actions since.
    LastStop,
    /// Remove the intervention with this number.
    Remove(u32),
    /// Move the intervention with this number to another time.
    Move(u32, Time),
    /// Switch to another branch.
    Switch(u32),
    /// The `K` key: crash the selection.
    Kill,
    /// The `R` key: start or resume the selection.
    Restart,
    /// The `P` key: pause or resume the selection.
    Pause,
    /// The `C` key: isolate or reconnect the selection.
    Cut,
}

pub(super) type NoticeArgs = Vec<(&'static str, String)>;

impl Model {
    pub fn on_act(&mut self, msg: ActMsg) -> Vec<Effect> {
        self.apply(msg);
        self.report_dropped_branch();
        vec![Effect::Save]
    }

    fn apply(&mut self, msg: ActMsg) {
        match msg {
            ActMsg::Demonstrate(fault, partition) => {
                let past = self.session.past();
                self.apply(*fault);
                if self.session.past() != past {
                    experiment::follow_with_record(self, partition);
                }
            }
            ActMsg::ByRole(fault, roles) => {
                let past = self.session.past();
                let cast = roles.cast(&self.session.view());
                self.leave_election_for(&fault);
                self.apply(*fault);
                if self.session.past() != past {
                    self.session.mark_by_role(roles, cast);
                }
            }
            ActMsg::LoseWrite(partition) => drop(self.lose_write(partition)),
            ActMsg::CrashBeforeCommit(consumer) => self.crash_before_commit(consumer),
            ActMsg::Do(actions) => {
                if let [Action::Call(producer, Command::SetAcks(_))] = actions[..] {
                    self.finish_open_write(producer);
                }
                self.act(&actions);
            }
            ActMsg::StartElection(controller) => self.start_election(controller),
            ActMsg::LoseAcknowledgement(producer) => self.lose_acknowledgement(producer),
            ActMsg::FollowSuggestion => self.follow_suggestion(),
            ActMsg::SplitVote => self.split_vote(),
            ActMsg::Stage(election) => self.stage_election(election),
            ActMsg::Intercept(action) => self.intercept(action),
            ActMsg::SkipUntil(condition) => self.skip_until(&condition),
            ActMsg::Line(line) => match self.session.read(&line) {
                Ok(actions) => self.act(&actions),
                Err(error) => self.carry_out(line.trim(), error),
            },
            ActMsg::Undo => self.undo(),
            ActMsg::LastStop => experiment::return_to_last_stop(self),
            ActMsg::Remove(number) => {
                let impossible = self.session.remove(number);
                self.changed_past(impossible);
            }
            ActMsg::Move(number, time) => {
                let impossible = self.session.move_to(number, time);
                self.changed_past(impossible);
            }
            ActMsg::Switch(number) => self.switch_branch(number),
            ActMsg::Kill => self.act_on_selected(|node, _| Action::Crash(node, Loss::Nothing)),
            ActMsg::Restart => self.act_on_selected(|node, health| match health {
                Health::Paused => Action::Resume(node),
                Health::Up | Health::Down => Action::Start(node),
            }),
            ActMsg::Pause => self.act_on_selected(|node, health| match health {
                Health::Paused => Action::Resume(node),
                Health::Up | Health::Down => Action::Pause(node),
            }),
            ActMsg::Cut => self.cut_selected(),
        }
    }

    /// Shows the whole cluster for a fault of brokers or clients, which the election's scene does not draw.
    fn leave_election_for(&mut self, fault: &ActMsg) {
        let is_drawn =
            |action: &Action| action.nodes().iter().any(|node| node.kind() == NodeKind::Controller);
        if self.subject() == Subject::Quorum
            && matches!(fault, ActMsg::Do(actions) if !actions.iter().any(is_drawn))
        {
            self.show_scene(Subject::Cluster);
        }
    }

    fn start_election(&mut self, controller: NodeId) {
        // A first visit's cluster becomes the user's own, so it moves to the sandbox, which has the scrubber.
        self.welcome &= self.is_guided();
        self.show_scene(Subject::Quorum);
        if self.flows() {
            self.playback.pause();
        }
        self.act(&[Action::Crash(controller, Loss::Nothing)]);
        // A live cluster does not wait, and a refusal or a fork has its own notice.
        if !self.is_live() && self.notice.as_ref().is_none_or(|notice| notice.key == "notice.done") {
            experiment::pause_after_move(self);
            self.notify(Notice::good("notice.election", Vec::new()).with_button("notice.undo", ActMsg::Undo));
        }
    }

    /// Performs the actions at the displayed time. Acting in the past forks the run and shows a notice that offers a
    /// way back.
    pub fn act_on_run(&mut self, actions: &[Action]) {
        self.perform(actions, |kept, args| match kept {
            Some(branch) => {
                Notice::good("notice.forked", args).with_button("notice.forked.back", ActMsg::Switch(branch))
            }
            None => Notice::good("notice.done", args).with_button("notice.undo", ActMsg::Undo),
        });
    }

    /// The same with another notice, which gets the branch that keeps the old future, and its arguments.
    pub fn perform(&mut self, actions: &[Action], notice: fn(Option<u32>, NoticeArgs) -> Notice) {
        self.close_menu();
        let refusal = actions.iter().find_map(|&action| self.session.history().refusal(action));
        if self.refuses(refusal) {
            return;
        }
        self.prepare_flow();
        let line = self.action_sentence(self.player.time(), actions);
        let before = self.session.history().sim().clone();
        let position = self.position();
        let withdrawn = experiment::withdraw_follow_up(self);
        let gaps = self.session.history().gaps().len();
        let beat_end = self.reel.shot().map(|shot| shot.beat.to.event);
        match self.context.stage.session.act_during(beat_end, self.context.stage.player.time(), actions) {
            Err(refusal) => {
                if let Some(withdrawn) = withdrawn {
                    withdrawn.put_back(self);
                }
                self.notify(Notice::refusal(refusal));
            }
            Ok(done) => {
                self.follow();
                self.show_action(before);
                // The quiet shell has no other cue that the run needs to be playing.
                if self.is_quiet() && !self.presentation.is_on {
                    self.playback.play();
                } else {
                    self.notify(notice(done.kept, vec![("action", line)]));
                }
                if let Some(fault) = withdrawn.and_then(|it| it.fault_after(position.event)) {
                    experiment::plan_fault(self, fault);
                }
                experiment::on_move(self, position);
                self.explain_delayed_close(actions);
                self.explain_unknown_partitions(actions);
                self.report_gap(gaps);
            }
        }
    }

    /// Shows the actions that have led from `before` to the cursor as a beat. In free play, a record leaves at once. A
    /// cluster that runs continuously does not stop for them.
    pub(super) fn show_action(&mut self, before: Sim) {
        self.find_key_records();
        if self.flows() {
            return;
        }
        let is_send = self.session.log().is_some_and(|log| sending::is_send(log.action));
        let is_free = experiment::scope(self) == Some(Scope::Free);
        if is_send && is_free && self.moves_by_beats() && !self.session.is_large() {
            self.show_delivery(&before, None);
            if let Some(end) = experiment::end_before_rest(self) {
                self.show_delivery(&before, Some(end));
            }
        } else {
            self.context.stage.reel.show_action(
                &self.context.stage.session,
                &mut self.context.stage.playback,
                before,
            );
        }
    }

    fn show_delivery(&mut self, before: &Sim, until: Option<Position>) {
        self.context.stage.reel.show_action(
            &self.context.stage.session,
            &mut self.context.stage.playback,
            before.clone(),
        );
        let stretch = Stretch { until, ..Stretch::default() };
        self.context.stage.reel.show_delivery(
            &self.context.stage.session,
            before.clone(),
            self.beat_finder(),
            stretch,
        );
    }

    /// Clients ignore a new partition for minutes, so a notice gives the reason and offers the wait.
    fn explain_unknown_partitions(&mut self, actions: &[Action]) {
        if matches!(actions, [Action::Call(_, Command::AddPartitions { .. })])
            && experiment::scope(self) == Some(Scope::Free)
        {
            let span = self.session.genesis().settings.metadata_max_age;
            let notice =
                Notice::good("notice.partition-added", vec![("span", self.words(|words| words.span(span)))]);
            let wait = ActMsg::Line(format!("run {}ms", span.as_millis()));
            self.notify(notice.with_button("notice.partition-added.wait", wait));
        }
    }

    /// Closing a busy consumer has no visible effect yet, so a notice gives the reason.
    fn explain_delayed_close(&mut self, actions: &[Action]) {
        // A goal that asks for this has a consumer that is busy only for a moment.
        let goal = self.profile().goal;
        if goal.is_some_and(|goal| actions.iter().any(|action| goal.needs(&self.session.line(action)))) {
            return;
        }
        let mut waiting = crate::why::unable_to_close(&self.session).into_iter();
        if let Some(node) = waiting.find(|node| actions.contains(&Action::Call(*node, Command::ShutDown))) {
            let args = vec![("node", self.words(|words| words.node(node)))];
            self.notify(Notice::good("notice.closing", args).with_button("notice.undo", ActMsg::Undo));
        }
    }

    /// Executes a script line that is not an action, such as a wait or a check. Reports lines that the page does not
    /// support.
    fn carry_out(&mut self, line: &str, error: String) {
        let notice_for = |key| Notice::good(key, vec![("line", line.to_owned())]);
        match Line::parse(line, &self.session.names()) {
            Ok(Line::Show) => self.notify(Notice { bad: true, ..notice_for("notice.line.show") }),
            Ok(
                read @ (Line::Run(_) | Line::Step(_) | Line::Seek(_) | Line::Until(..) | Line::Expect(..)),
            ) => {
                let was_playing = self.playback.is_playing();
                self.context.stage.session.wait(self.context.stage.player.time());
                self.begin_job(Job::Line(Box::new(ScriptRunner::of_line(read)), line.to_owned()));
                if was_playing {
                    self.playback.play();
                }
            }
            _ if Scenario::parse(&format!("{line}\n----\n")).is_ok() => {
                self.notify(Notice { bad: true, ..notice_for("notice.line.shape") });
            }
            _ => self.notify(Notice::refusal(error)),
        }
    }

    fn undo(&mut self) {
        experiment::withdraw_follow_up(self);
        if !self.session.undo() {
            self.notify(Notice::good("notice.nothing-to-undo", Vec::new()));
            return;
        }
        let notice = Notice::good("notice.undone", Vec::new());
        self.context.notify(match self.context.stage.session.latest_kept_branch() {
            Some(branch) => notice.with_button("notice.forked.back", ActMsg::Switch(branch)),
            None => notice,
        });
        self.follow();
    }

    fn switch_branch(&mut self, number: u32) {
        self.notice = None;
        match self.session.switch(number) {
            Some(replay) => self.begin_job(Job::Branch(Box::new(replay))),
            None => self.follow(),
        }
    }

    fn act_on_selected(&mut self, action: impl FnOnce(NodeId, Health) -> Action) {
        match self.selected.and_then(Selection::node) {
            Some(node) => self.act(&[action(node, self.health(node))]),
            None => self.notify(Notice::good("notice.select-first", Vec::new())),
        }
    }

    fn cut_selected(&mut self) {
        let view = self.session.view();
        let is_cut = |from, to| view.links.iter().any(|link| link.cut && link.from == from && link.to == to);
        match self.selected {
            Some(Selection::Link { from, to }) => {
                let links = [Link { from, to }, Link { from: to, to: from }];
                let action = if is_cut(from, to) { Action::Heal } else { Action::Cut };
                self.act(&links.map(action));
            }
            other => match other.and_then(Selection::node) {
                Some(node) => {
                    let isolated = view.links.iter().any(|link| link.cut && link.from == node);
                    self.act(&[if isolated { Action::Rejoin(node) } else { Action::Isolate(node) }]);
                }
                None => self.notify(Notice::good("notice.select-first", Vec::new())),
            },
        }
    }
}

impl Context {
    /// One sentence for the actions at one instant.
    pub(super) fn action_sentence(&self, time: Time, actions: &[Action]) -> String {
        self.words(|words| {
            let joint = self.session.joint_sentence(words, time, actions);
            let joint = joint.or_else(|| match ActionGroup::all(actions).as_slice() {
                [group] if actions.len() > 1 => {
                    Some(words.tell("notice.together", &[("what", capital(&group.phrase(words)))]))
                }
                _ => None,
            });
            joint.or_else(|| actions.first().map(|action| actions::did(words, action))).unwrap_or_default()
        })
    }

    /// Closes the context menu, or a dialog that it has opened. Returns whether it was open.
    pub fn close_menu(&mut self) -> bool {
        self.overlay
            .take_if(|overlay| {
                matches!(
                    overlay,
                    Overlay::Menu(..) | Overlay::Popup(Popup::Setting(_), _) | Overlay::OwnRecord(_)
                )
            })
            .is_some()
    }

    /// Names the branch that has made room for a new one. The button of the current notice stays.
    fn report_dropped_branch(&mut self) {
        if let Some(name) = self.stage.session.take_dropped_branch(self.lang) {
            let args = vec![("max", MAX_BRANCHES.to_string()), ("name", name)];
            let back = self.notice.take().and_then(|notice| notice.back);
            self.notify(Notice { back, ..Notice::good("notice.branch-dropped", args) });
        }
    }

    fn changed_past(&mut self, impossible: u32) {
        let key = if impossible == 0 { "notice.replayed" } else { "notice.impossible" };
        self.notify(Notice::good(key, vec![("n", impossible.to_string())]));
        self.follow();
    }

    /// The health of a process.
    pub fn health(&self, node: NodeId) -> Health {
        self.session.history().sim().world().health(node)
    }

    /// Opens the context menu for `target`.
    pub(super) fn open_menu(&mut self, target: Selection, at: WindowPoint) {
        // The timer would run out while its menu is being read.
        if matches!(target, Selection::Timer(..)) {
            self.freeze();
        }
        let queue = self.session.history().sim().queue();
        self.selected = Some(match target {
            // A session is timed by another process, so the inspector shows the session's owner.
            Selection::Timer(node, timer) if queue.armed(node).iter().all(|it| it.timer != timer) => {
                Selection::Node(node)
            }
            _ => target,
        });
        self.overlay = Some(Overlay::Menu(target, at));
    }
}
