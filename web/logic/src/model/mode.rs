//! Converts a cluster to another mode: ZooKeeper, KRaft or kafkaraft.
//!
//! The topology, seed, settings and plan are kept. Anything that the mode does not support (a release that lacks the
//! mode, groups without a coordinator, spare controllers) is dropped. It is restored on switching to a mode that
//! supports it, provided that the cluster was not otherwise changed in between.

use super::experiment::{self, Scope};
use super::job::{Job, PlanReport};
use super::{Context, Model, Notice};
use crate::i18n::words::Words;
use crate::i18n::{actions, t, tr};
use crate::run::session::{Plan, Session};
use kraftscope_core::compare::Inapplicable;
use kraftscope_core::history::Intervention;
use kraftscope_core::id::StepId;
use kraftscope_core::mode::{MetadataPlane, Mode, ReplicationPlane};
use kraftscope_core::release::Release;
use kraftscope_core::world::action::Action;
use kraftscope_core::world::genesis::Genesis;
use std::rc::Rc;

/// The maximum number of inapplicable actions that the notice lists.
const MAX_LISTED_ACTIONS: usize = 3;

/// A cluster and its conversion to the displayed mode.
#[derive(Debug)]
pub struct Conversion {
    /// The cluster as the user configured it.
    source: Genesis,
    /// The converted cluster.
    shown: Genesis,
}

/// The releases that support this mode, oldest first.
pub fn releases(mode: Mode) -> Vec<Release> {
    Release::of_mode(mode).to_vec()
}

/// Converts a cluster to another mode, keeping everything that does not depend on the mode.
pub(crate) fn genesis_in(source: &Genesis, mode: Mode) -> Genesis {
    let mut genesis = source.clone().in_mode(mode);
    let known = releases(mode);
    let release = genesis.settings.release;
    if let (Some(first), Some(last), false) = (known.first(), known.last(), known.contains(&release)) {
        genesis.settings = genesis.settings.in_release(release.clamp(*first, *last));
    }
    if mode.replication() == ReplicationPlane::Raft {
        genesis.consumers.iter_mut().for_each(|consumer| consumer.group = None);
    }
    if mode.metadata() == MetadataPlane::ZooKeeper {
        genesis.spare_controllers = 0;
    }
    genesis
}

impl Model {
    /// Restarts the cluster in this mode and replays the actions that apply there.
    pub(super) fn change_mode(&mut self, mode: Mode) {
        let current = self.session.genesis();
        if current.mode == mode {
            return;
        }
        let source = match &self.conversion {
            Some(conversion) if conversion.shown == *current => conversion.source.clone(),
            _ => current.clone(),
        };
        let genesis = genesis_in(&source, mode);
        if self.refuses(genesis.refusal()) {
            return;
        }
        let mut plan = self.session.plan(&genesis);
        // A program expects the cursor to stay.
        if experiment::scope(self) == Some(Scope::Free) {
            plan.resume_time = self.session.latest_fault_time();
        }
        match Session::new(genesis.clone()) {
            Ok(session) => {
                let left = genesis.consumers != source.consumers;
                self.show(session, "notice.mode");
                let conversion = Rc::new(Conversion { source, shown: genesis });
                self.begin_job(Job::Follow(plan, PlanReport::Mode(mode, conversion, left)));
            }
            Err(what) => self.notify(Notice::refusal(what)),
        }
    }
}

impl Context {
    /// Finishes a mode change, once the new run has caught up with the old one.
    pub(super) fn changed_mode(
        &mut self,
        mode: Mode,
        conversion: Rc<Conversion>,
        plan: &Plan,
        no_groups: bool,
    ) {
        let without = &plan.impossible;
        let without: Vec<String> =
            self.words(|words| without.iter().map(|(action, why)| left_out(words, action, why)).collect());
        self.conversion = Some(conversion);
        self.session.adopt_plan(plan);
        let fault =
            plan.resume_time.and_then(|time| self.session.interventions().iter().find(|it| it.time >= time));
        if let Some(&Intervention { event, time, .. }) = fault {
            self.session.seek(StepId(event.0 - 1));
            self.session.wait(time);
            self.follow();
        }
        self.notify(self.news(mode, &without, no_groups));
        // In a presentation, the next press shows the fault.
        if plan.resume_time.is_none() || !self.presentation.is_on {
            self.playback.play();
        }
    }

    /// The notice that names the new mode and the actions that did not apply.
    fn news(&self, mode: Mode, without: &[String], no_groups: bool) -> Notice {
        let key = match (without.is_empty(), no_groups) {
            (true, false) if self.session.has_faults_by_role() => "notice.mode.roles",
            (true, false) => "notice.mode",
            (true, true) => "notice.mode.groups",
            (false, _) => "notice.mode.without",
        };
        let mut named = without.iter().take(MAX_LISTED_ACTIONS).cloned().collect::<Vec<String>>().join(" ");
        if without.len() > MAX_LISTED_ACTIONS {
            named.push_str(" …");
        }
        let args = vec![
            ("mode", tr(self.lang, &format!("mode.{}", mode.name()))),
            ("n", without.len().to_string()),
            ("what", named),
        ];
        Notice::good(key, args).with_way_back()
    }
}

/// Describes an action that did not apply, with the reason.
fn left_out(words: &Words<'_>, action: &Action, why: &Inapplicable) -> String {
    let did = actions::did(words, action);
    let why = tr(words.lang, &format!("compare.why.{}", why.key()));
    let did = did.trim_end_matches(['.', '。']).to_owned();
    t(words.lang, "notice.mode.left-out", &[("action", did), ("why", why)])
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::{ActMsg, RunMsg};
    use kraftscope_core::id::Text;

    #[test]
    fn a_mode_offers_only_the_releases_that_support_it() {
        assert_eq!(releases(Mode::ZooKeeper).last(), Some(&Release::V3_9));
        assert_eq!(releases(Mode::KafkaRaft).first(), Some(&Release::V3_9));
        let genesis = genesis_in(&Genesis::default(), Mode::ZooKeeper);
        assert_eq!(
            (genesis.settings.release, genesis.controllers, genesis.zookeepers),
            (Release::V3_9, 0, 3)
        );
    }

    /// Source: kafkaraft has no group coordinator.
    #[test]
    fn a_group_is_omitted_if_no_broker_can_coordinate_it() {
        let mut source = Genesis::default();
        source.consumers[0].group = Text::new("shop");
        let genesis = genesis_in(&source, Mode::KafkaRaft);
        assert_eq!((genesis.consumers[0].group, genesis.validate()), (None, Ok(())));
    }

    #[test]
    fn unsupported_features_are_restored_when_switching_back() {
        let mut model = Model::sample();
        let before = model.session.genesis().clone();
        for mode in [Mode::ZooKeeper, Mode::KafkaRaft, Mode::KRaft] {
            model.update(RunMsg::Mode(mode).into());
        }
        assert_eq!(*model.session.genesis(), before);
    }

    #[test]
    fn the_default_cluster_works_in_every_mode() {
        for mode in Mode::ALL {
            let mut model = Model::sample();
            model.update(RunMsg::Mode(mode).into());
            assert_eq!(model.session.until("acked >= 20", 40_000), Ok(true), "{mode}");
        }
    }

    #[test]
    fn an_action_that_the_mode_does_not_support_is_reported() {
        let mut model = Model::sample();
        model.update(ActMsg::Line("crash controller-1".to_owned()).into());
        model.update(RunMsg::Mode(Mode::ZooKeeper).into());
        let notice = model.context.notice.expect("a notice about the replayed actions");
        assert_eq!(notice.key, "notice.mode.without");
        let named = &notice.args[2].1;
        assert!(
            named.starts_with("You crashed controller 1 (this mode has no dedicated controllers"),
            "{named}"
        );
    }
}
