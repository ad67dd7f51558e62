//! The dock's view state, as plain values: equal values cause no re-render.
//!
//! Things that change every frame (the caret and marks) are not included, because they bypass the virtual DOM.

use super::axis;
use crate::model::filter::Row;
use crate::model::{Model, Tab};
use crate::run::same::Same;
use crate::run::session::{BranchInfo, is_external};
use kraftscope_core::check::{INVARIANTS, State};
use kraftscope_core::history::Intervention;
use kraftscope_core::id::{NodeId, StepId, TopicPartition};
use kraftscope_core::mode::Mode;
use kraftscope_core::note::NoteLane;
use kraftscope_core::time::Time;
use std::rc::Rc;
use yew::Html;

/// What the dock shows.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct DockView {
    /// The active tab.
    pub tab: Tab,
    /// The mode of the cluster.
    pub mode: Mode,
    /// Whether the cluster serves real clients.
    pub live: bool,
    /// The number of invariants violated so far; `None` when checking is off.
    pub broken: Option<u64>,
    /// Whether the invariants are still being checked.
    pub has_deferred_checks: bool,
    /// The active tab's content.
    pub panel: Panel,
}

/// What one tab shows.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Panel {
    /// A figure over time.
    Timeline(TimelineView),
    /// The event list.
    Events(EventsView),
    /// The invariants, in the order of [`INVARIANTS`]; empty when checking is off.
    Checks(Rc<Vec<State>>),
    /// A tab that is a screen of its own.
    Screen(Html),
}

/// The static parts of a figure over time.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct TimelineView {
    /// The tab, which determines the figure.
    pub tab: Tab,
    /// Whether minor details are shown too.
    pub more: bool,
    /// The visible time range.
    pub shown: (Time, Time),
    /// Whether the view is zoomed in on part of the run.
    pub zoomed: bool,
    /// The time range that playback loops over.
    pub loop_range: Option<(Time, Time)>,
    /// The user's interventions, with their indexes.
    pub done: Vec<(u32, Intervention)>,
    /// The run's branches, if it has more than one.
    pub branches: Vec<BranchInfo>,
    /// Whether nothing has happened yet.
    pub empty: bool,
}

/// What the event list shows.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct EventsView {
    /// The event at the cursor.
    pub event: StepId,
    /// The rows that match the filter.
    pub rows: Same<Vec<Row>>,
    /// The visible lanes. `None` represents notes without a lane.
    pub lanes: Vec<Option<NoteLane>>,
    /// The search text.
    pub query: String,
    /// The node filter.
    pub node: Option<NodeId>,
    /// The partition filter.
    pub partition: Option<TopicPartition>,
    /// Whether events without a note are included.
    pub every: bool,
    /// Whether the whole run has been searched.
    pub complete: bool,
    /// All nodes.
    pub nodes: Vec<NodeId>,
    /// All partitions, with their names.
    pub partitions: Vec<(TopicPartition, String)>,
}

/// Builds the dock's view state from the model. `screen` is the tab's content if it has its own screen.
pub(crate) fn of(model: &Model, screen: Html) -> DockView {
    let panel = match model.panels.tab {
        Tab::Timeline | Tab::Metrics => Panel::Timeline(timeline(model)),
        Tab::Events => Panel::Events(events(model)),
        Tab::Checks => Panel::Checks(Rc::new(states(model))),
        Tab::BugSearch | Tab::Tools | Tab::Clients => Panel::Screen(screen),
    };
    let checker = model.session.history().sim().checker();
    let mode = model.session.genesis().mode;
    // A beginner's lesson that demonstrates a violation explains it itself.
    let checker = if model.plain && model.profile().is_narrated { None } else { checker };
    let live = model.is_live();
    DockView {
        tab: model.panels.tab,
        mode,
        live,
        broken: checker.map(|checker| checker.broken_count()),
        has_deferred_checks: model.session.has_deferred_checks(),
        panel,
    }
}

/// The furthest time reached: the last computed event, or the clock if it is already past that.
pub(super) fn end_time(model: &Model) -> Time {
    model.session.end_time().max(model.player.time())
}

fn timeline(model: &Model) -> TimelineView {
    TimelineView {
        tab: model.panels.tab,
        more: model.more,
        shown: axis::stretch(model.zoom, end_time(model)),
        zoomed: model.zoom.is_some(),
        loop_range: model.player.loop_range,
        done: flags(model),
        branches: model.session.branches(model.lang),
        empty: model.session.end() == StepId(0),
    }
}

/// The user's interventions, with their indexes. Requests from external clients get no flag.
fn flags(model: &Model) -> Vec<(u32, Intervention)> {
    let first = model.session.first_event();
    let all = (0..).zip(model.session.interventions()).skip_while(|(_, done)| done.event <= first);
    all.filter(|(_, done)| !is_external(&done.action)).map(|(number, done)| (number, *done)).collect()
}

fn events(model: &Model) -> EventsView {
    let view = model.session.view();
    let filter = &model.filter;
    let named = |id: TopicPartition| (id, model.words(|words| words.partition(id)));
    let metadata_nodes = view.controllers.iter().map(|node| node.id);
    let metadata_nodes = metadata_nodes.chain(view.zookeepers.iter().map(|node| node.id));
    let nodes = metadata_nodes.chain(view.brokers.iter().map(|node| node.id));
    let clients = view.producers.iter().map(|node| node.id).chain(view.consumers.iter().map(|node| node.id));
    EventsView {
        event: model.session.event(),
        rows: Same(filter.found()),
        lanes: crate::model::filter::LANES.into_iter().filter(|lane| filter.shows(*lane)).collect(),
        query: filter.query().to_owned(),
        node: filter.node(),
        partition: filter.partition(),
        every: filter.every(),
        complete: filter.is_complete(&model.session),
        nodes: nodes.chain(clients).collect(),
        partitions: view.partitions.iter().map(|partition| named(partition.partition)).collect(),
    }
}

fn states(model: &Model) -> Vec<State> {
    let Some(checker) = model.session.history().sim().checker() else { return Vec::new() };
    (0..INVARIANTS.len() as u32).filter_map(|row| checker.state(row)).collect()
}
