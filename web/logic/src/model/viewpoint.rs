//! *See as*: the node from whose point of view the stage is drawn, and the search for the moment when it finds out.

use super::job::Job;
use super::{ActMsg, Context, Effect, Model};
use kraftscope_core::beats::Subject;
use kraftscope_core::history::Replay;
use kraftscope_core::id::{NodeId, StepId};
use kraftscope_core::time::{Span, Time};
use kraftscope_core::view::Health;
use kraftscope_core::world::action::Action;
use kraftscope_scenes::belief::{self, Aspect, Difference};
use kraftscope_words::Sign;

/// How far the search looks ahead. An idle client refreshes its metadata after five minutes (`metadata.max.age.ms`).
const HORIZON: Span = Span::secs(360);
/// A large or busy cluster is searched for this many slices instead.
const MAX_SLICES: u32 = 400;

/// Messages for the point of view.
#[derive(Clone, Debug, PartialEq)]
pub enum ViewpointMsg {
    /// See the scene as this node, or else see everything.
    Set(Option<NodeId>),
    /// Go to the moment when the node corrects its most serious mistake.
    FindOut,
    /// Repair a fault with this action, and then do the same.
    Repair(Action),
}

/// How a search ended.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Discovery {
    /// The node corrected this belief, so long after the search's start.
    Found(Difference, Span),
    /// It did not for this long.
    Never(Span),
    /// It did not before the end of the card's script, the recording or the live run.
    OutOfScript,
}

/// The situation that a [`Discovery`] applies to.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Situation {
    viewpoint: Option<NodeId>,
    subject: Subject,
    past: u64,
    event: StepId,
}

/// A search on a copy of the cluster. The cursor moves only if it succeeds.
#[derive(Debug)]
pub struct Lookahead {
    node: NodeId,
    difference: Difference,
    copy: Replay,
    start: Time,
    slices: u32,
    /// Whether the copy has reached the moment, and the cursor is on its way there.
    is_found: bool,
}

impl Lookahead {
    /// The time that it has reached.
    pub(crate) fn now(&self) -> Time {
        self.copy.sim().now()
    }
}

impl Model {
    pub(super) fn update_viewpoint(&mut self, msg: ViewpointMsg) -> Vec<Effect> {
        match msg {
            ViewpointMsg::Set(node) => self.set_viewpoint(node),
            ViewpointMsg::FindOut => {
                self.find_out();
                // The button that was pressed may disappear.
                vec![Effect::Focus("belief-next"), Effect::Save]
            }
            ViewpointMsg::Repair(action) => {
                let mut effects = self.update(ActMsg::Do(vec![action]).into());
                effects.extend(self.update_viewpoint(ViewpointMsg::FindOut));
                effects
            }
        }
    }

    pub(super) fn set_viewpoint(&mut self, node: Option<NodeId>) -> Vec<Effect> {
        let was_menu = self.close_menu();
        self.job.take_if(|job| matches!(job, Job::FindOut(_)));
        self.viewpoint = node;
        if node.is_some() && !belief::supports(self.subject()) && self.may_zoom() {
            self.switch_scene(self.subject().partition().map_or(Subject::Cluster, Subject::Partition));
        }
        if !was_menu {
            return vec![Effect::Save];
        }
        self.selected = None;
        vec![Effect::Focus("viewpoint"), Effect::Save]
    }

    /// Whether the page offers this node's point of view.
    pub fn may_see_as(&self, node: NodeId) -> bool {
        self.may_explain()
            && self.permissions().close_up
            && self.beside.is_none()
            && (belief::supports(self.subject()) || self.may_zoom())
            && !self.hidden().contains(&Sign::Brokers)
            && belief::viewpoints(self.session.history().sim()).any(|other| other == node)
    }

    /// The point of view that the stage shows. The chosen one is suspended during a question and in other scenes.
    pub fn shown_viewpoint(&self) -> Option<NodeId> {
        let chosen = self.viewpoint.filter(|node| belief::supports(self.subject()) && self.may_see_as(*node));
        self.excursion.as_ref().and_then(|excursion| excursion.viewpoint).or(chosen)
    }

    /// Whether the open card of a lesson has chosen this point of view, and explains it in its own words.
    pub fn is_narrated_viewpoint(&self, node: NodeId) -> bool {
        self.profile().card.is_some_and(|(lesson, card)| lesson.viewpoint(card) == Some(node))
    }

    /// Whether Escape leaves the point of view, because nothing covers it.
    pub(super) fn is_viewpoint_on_top(&self) -> bool {
        self.shown_viewpoint().is_some()
            && self.permissions().inspect
            && self.overlay.is_none()
            && self.panels.phone_panel.is_none()
            && self.page.is_none()
    }

    /// Where that node is out of date, the most serious first.
    pub fn differences(&self) -> Vec<Difference> {
        let Some(node) = self.shown_viewpoint() else { return Vec::new() };
        let hidden = self.hidden();
        let mut differences = belief::differences(self.session.history().sim(), node, self.subject());
        differences.retain(|difference| sign(difference.aspect).is_none_or(|sign| !hidden.contains(&sign)));
        differences
    }

    /// The last event that the cursor may move to, unless the run is free.
    fn search_limit(&self) -> Option<StepId> {
        if self.is_recording() {
            return self.bounds().end;
        }
        if !self.permissions().look_ahead {
            return Some(self.session.event());
        }
        self.playback.end().or(self.session.is_fed().then(|| self.session.end()))
    }

    /// Whether there is a future to search.
    pub fn may_look_ahead(&self) -> bool {
        self.search_limit().is_none_or(|limit| limit > self.session.event())
    }

    fn find_out(&mut self) {
        let Some((node, &difference)) = self.viewpoint.zip(self.differences().first()) else { return };
        self.playback.interrupt();
        let copy = Replay::after(self.session.history(), self.session.event());
        let search =
            Lookahead { node, difference, start: copy.sim().now(), copy, slices: 0, is_found: false };
        self.begin_job(Job::FindOut(Box::new(search)));
    }

    /// Runs one slice of the search, and keeps it as the job unless it is over.
    pub(super) fn continue_lookahead(&mut self, mut search: Box<Lookahead>, events: u64) {
        let result = if search.is_found {
            self.approach(&search, events)
        } else {
            self.look_ahead(&mut search, events)
        };
        match result {
            Some(discovery) => self.discovery = Some((self.situation(), discovery)),
            None => self.job = Some(Job::FindOut(search)),
        }
    }

    fn look_ahead(&self, search: &mut Lookahead, events: u64) -> Option<Discovery> {
        let limit = self.search_limit();
        search.slices += 1;
        for _ in 0..events {
            let passed = search.now().since(search.start);
            if limit.is_some_and(|limit| search.copy.event() >= limit) {
                return Some(Discovery::OutOfScript);
            }
            if passed >= HORIZON || search.slices > MAX_SLICES {
                return Some(Discovery::Never(passed));
            }
            if !search.copy.advance_or_simulate(self.session.history()) {
                return Some(Discovery::Never(HORIZON));
            }
            if search.copy.step().node == Some(search.node)
                && search.difference.is_corrected(search.copy.sim(), search.node)
            {
                search.is_found = true;
                break;
            }
        }
        None
    }

    /// Moves the cursor towards the moment that was found.
    fn approach(&mut self, search: &Lookahead, events: u64) -> Option<Discovery> {
        self.context.stage.reel.clear(&mut self.context.stage.playback);
        for _ in 0..events {
            if self.session.event() >= search.copy.event() || !self.session.roll() {
                self.session.arrive();
                self.follow();
                self.recall_beat(true);
                return Some(Discovery::Found(search.difference, search.now().since(search.start)));
            }
        }
        None
    }
}

impl Context {
    /// The result of the last search, until the cursor or the point of view changes.
    pub fn discovery(&self) -> Option<Discovery> {
        self.discovery.filter(|(situation, _)| *situation == self.situation()).map(|(_, discovery)| discovery)
    }

    fn situation(&self) -> Situation {
        Situation {
            viewpoint: self.viewpoint,
            subject: self.subject(),
            past: self.session.past(),
            event: self.session.event(),
        }
    }

    /// The repair that is most likely to let news reach `node`.
    pub fn remedy(&self, node: NodeId) -> Option<Action> {
        let sim = self.session.history().sim();
        let view = self.session.view();
        let revive = |id| match sim.world().health(id) {
            Health::Paused => Some(Action::Resume(id)),
            Health::Down => Some(Action::Start(id)),
            Health::Up => None,
        };
        let mut broken = view.links.iter().filter(|link| link.cut || link.loss > 0);
        if sim.world().health(node) != Health::Up {
            revive(node)
        } else if broken.clone().next().is_none() {
            let servers =
                sim.world().slots.iter().filter(|slot| !slot.id.is_client() && slot.incarnation.0 > 0);
            servers.map(|slot| slot.id).find_map(revive)
        } else if broken.all(|link| link.loss == 0 && [link.from, link.to].contains(&node)) {
            Some(Action::Rejoin(node))
        } else {
            Some(Action::HealAll)
        }
    }
}

/// What a lesson has to introduce before the card mentions this aspect.
const fn sign(aspect: Aspect) -> Option<Sign> {
    match aspect {
        Aspect::LeaderEpoch | Aspect::ControllerEpoch => Some(Sign::Epochs),
        Aspect::Isr => Some(Sign::Isr),
        Aspect::HighWatermark => Some(Sign::HighWatermark),
        Aspect::Leader | Aspect::Controller | Aspect::Status(_) | Aspect::Record(_) | Aspect::LogEnd(_) => {
            None
        }
    }
}
