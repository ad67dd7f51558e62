//! The menu that a click on a thing opens: the few actions that fit, its close-up, and the rest one click further.

use super::{Item, clients, items, metadata, page, producer, task, timeout};
use crate::i18n::words::Words;
use crate::i18n::{Lang, capital};
use crate::model::{Model, PageMsg, ViewpointMsg};
use crate::run::select::Selection;
use kraftscope_core::beats::Subject;
use kraftscope_core::id::NodeKind;

/// The least number of actions that a menu starts with, and the most unless a task needs more.
const MIN_FIRST_ACTIONS: usize = 3;
const MAX_FIRST_ACTIONS: usize = 6;
/// The actions that come first, in this order. Repairs precede faults.
const USUAL: &[&str] = &[
    "fire",
    "time-out-skip",
    "start",
    "start-now",
    "resume",
    "rejoin",
    "unslow",
    "start-rack",
    "rejoin-rack",
    "add-voter",
    "follow",
    "send-key",
    "tombstone",
    "elect",
    "elect-unclean",
    "unclean-on",
    "unclean-off",
    "min-isr",
    "partitions",
    "send",
    "send-follow",
    "acks",
    "idempotence-off",
    "idempotence-on",
    "lose-ack",
    "join-group",
    "add-consumer",
    "add-group",
    "crash-member",
    "crash-new-member",
    "close",
    "reset-earliest",
    "delete-group",
    "crash",
    "isolate",
    "isolate-servers",
    "shutdown",
    "cut-followers",
    "cut-leader",
    "slow-replica",
];

/// A context menu.
#[derive(Clone, Debug, PartialEq)]
pub struct Menu {
    /// The name of its target.
    pub subject: String,
    /// The names and values of a metadata record's or a znode's fields.
    pub fields: Vec<(&'static str, String)>,
    /// The text key of what wrote it, if there is no decision to explain that.
    pub writer: Option<&'static str>,
    /// The items that it starts with.
    pub first: Vec<Item>,
    /// The items behind *More actions*.
    pub rest: Vec<Item>,
}

impl Menu {
    /// An item's text, without a prefix that only repeats the menu's subject.
    pub fn label(&self, item: &Item, lang: Lang) -> String {
        let label = item.label(lang);
        match label.split_once([':', '：']) {
            Some((prefix, rest)) if prefix.eq_ignore_ascii_case(&self.subject) => capital(rest.trim_start()),
            _ => label,
        }
    }
}

/// The menu of `target`.
pub fn of(target: Selection, model: &Model) -> Menu {
    let subject = model.words(|words| name_of(target, model, words));
    let time_out = timeout::of(target, model);
    let target = match target {
        // It cannot be rescheduled, so the rest of its menu is its process's.
        Selection::Timer(node, timer) if !timeout::is_trusted(timer) => Selection::Node(node),
        _ => target,
    };
    let mut all = model.words(|words| items(target, &model.session.view(), words));
    all.retain(|item| item.name != "fire");
    all.extend(time_out);
    let replica = replica_behind(target, model);
    if let Some(replica) = replica {
        let mut more = model.words(|words| items(replica, &model.session.view(), words));
        more.retain(|item| !all.contains(item));
        all.append(&mut more);
    }
    if let Selection::Node(node) = target {
        all.extend(producer::delete_oldest_keys(node, model).unwrap_or_default());
        all.extend(clients::items(node, model));
    }
    if let Selection::Partition(_) = target {
        all.extend(clients::more_partitions(model));
    }
    let limits = &model.session.history().sim().world().machines.configs;
    if target.node().is_none_or(|node| limits.limits_of(node).next().is_none()) {
        all.retain(|item| !["lift-limits", "fast-consumer"].contains(&item.name));
    }
    // A recording cannot be changed.
    all.retain(|_| !model.is_recording());
    // Only these scenes show an election.
    if let Selection::Node(node) = target
        && node.kind() == NodeKind::Controller
        && !matches!(model.subject(), Subject::Cluster | Subject::Quorum | Subject::Metadata)
        && let Some(crash) = all.iter_mut().find(|item| item.name == "crash")
    {
        crash.msg = super::faults::election(node, model);
    }
    let (mut first, rest) = divide(task::offered(all, target, model), model);
    first.splice(0..0, metadata::why(target, model));
    first.extend(see_as(target, model));
    first.extend(metadata::scene(target, model));
    let close_up =
        model.scene_of(target).filter(|scene| model.may_choose_scene() && *scene != model.subject());
    first.extend(close_up.map(|scene| page("zoom", PageMsg::Scene(scene.show(&model.session.names())))));
    if model.presentation.is_on && model.may_choose_scene() && model.subject() != Subject::Cluster {
        first.push(page("zoom-out", PageMsg::Scene("cluster".to_owned())));
    }
    if !model.is_quiet() && !model.presentation.is_on {
        first.push(page("inspect", PageMsg::Inspect(target)));
        // The Cluster scene has a target for the replica itself.
        if model.subject() != Subject::Cluster
            && let Some(replica) = replica
        {
            first.push(page("inspect-replica", PageMsg::Inspect(replica)));
        }
    }
    Menu {
        subject,
        fields: metadata::fields(target, model).unwrap_or_default(),
        writer: metadata::writer(target, model),
        first,
        rest,
    }
}

/// Divides the items into those that the menu starts with and the rest. An action that a task needs is never among
/// the rest, but it keeps its usual place, so that the order does not give the answer away.
fn divide(items: Vec<Item>, model: &Model) -> (Vec<Item>, Vec<Item>) {
    let is_election =
        model.subject() == Subject::Quorum || model.subject().is_raft_group(model.session.genesis().mode);
    let rank = |item: &Item| match item.name {
        "time-out" if is_election => 0,
        own => USUAL.iter().position(|name| *name == own).unwrap_or(USUAL.len()),
    };
    let mut first: Vec<Item> = Vec::new();
    for item in items {
        first.insert(first.partition_point(|other| rank(other) <= rank(&item)), item);
    }
    // A link that is named by its role is not listed again by its ends.
    let by_role = first.iter().find(|item| ["cut-leader", "cut-followers"].contains(&item.name)).cloned();
    first.retain(|item| {
        item.name != "cut-off" || by_role.as_ref().is_none_or(|it| it.actions != item.actions)
    });
    let usual = first.partition_point(|item| rank(item) < USUAL.len());
    let is_lesson = model.is_quiet() && !model.welcome;
    let limit = if is_lesson { MAX_FIRST_ACTIONS } else { usual.clamp(MIN_FIRST_ACTIONS, MAX_FIRST_ACTIONS) };
    let mut rest = first.split_off(limit.min(first.len()));
    first.extend(rest.extract_if(.., |item| item.name == "crash" || task::is_needed(item, model)));
    if rest.len() == 1 {
        first.append(&mut rest);
    }
    (first, rest)
}

/// The point of view of a process, or of the broker that has a replica or a record.
fn see_as(target: Selection, model: &Model) -> Option<Item> {
    let (Selection::Node(node)
    | Selection::Replica { broker: node, .. }
    | Selection::Record { broker: node, .. }) = target
    else {
        return None;
    };
    let item =
        page("see-as", ViewpointMsg::Set(Some(node))).with("node", model.words(|words| words.node(node)));
    (model.may_see_as(node) && model.shown_viewpoint() != Some(node)).then_some(item)
}

/// In a scene with one partition, a broker and its records also stand for its replica.
fn replica_behind(target: Selection, model: &Model) -> Option<Selection> {
    let (Selection::Node(broker) | Selection::Record { broker, .. }) = target else { return None };
    if !matches!(model.subject(), Subject::Partition(_) | Subject::Cluster) {
        return None;
    }
    let view = model.session.view();
    let mut rows = model.subject().partitions(&view);
    let row = rows.next()?;
    let is_replica = rows.next().is_none() && row.replicas.contains(broker);
    is_replica.then_some(Selection::Replica { partition: row.partition, broker })
}

/// The selection's display name.
fn name_of(target: Selection, model: &Model, words: &Words<'_>) -> String {
    match target {
        Selection::MetadataRecord { controller, offset } => {
            metadata::record_name(controller, offset, model, words)
        }
        Selection::Node(node) => capital(&words.node(node)),
        Selection::Partition(partition) => words.partition(partition),
        Selection::Replica { partition, broker } | Selection::Record { partition, broker, .. } => {
            format!("{} · {}", words.partition(partition), words.node(broker))
        }
        Selection::Timer(node, timer) => {
            format!("{} · {}", words.node(node), timeout::name(node, timer, model))
        }
        Selection::Link { from, to } => format!("{} ↔ {}", words.node(from), words.node(to)),
        Selection::Rack(rack) => {
            words.tell("scene.cluster.rack", &[("n", model.session.view().rack_name(rack).to_string())])
        }
        Selection::Site(name) => words.tell("scene.site", &[("n", name.to_string())]),
        Selection::Store => words.tell("inspector.kind.store", &[]),
        Selection::Znode(path) => kraftscope_core::view::show_path(path, words.topics),
        Selection::Group(name) => crate::i18n::t(words.lang, "stage.group", &[("group", name.to_string())]),
        Selection::Flight(_) => String::new(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::activities::lesson::LessonMsg;
    use crate::model::{ActMsg, Overlay, Theme};
    use crate::run::select::{Ask, WindowPoint};
    use kraftscope_core::id::NodeId;

    fn names(menu: &Menu) -> Vec<&'static str> {
        menu.first.iter().map(|item| item.name).collect()
    }

    #[test]
    fn a_click_opens_a_short_menu_that_follows_the_state() {
        let mut model = Model::sample();
        let broker = Selection::Node(NodeId::broker(2));
        model.send(PageMsg::Ask(Ask::Click(broker, WindowPoint::default())));
        assert!(matches!(model.overlay, Some(Overlay::Menu(target, _)) if target == broker));
        assert_eq!(
            names(&of(broker, &model)),
            ["crash", "isolate", "isolate-servers", "shutdown", "see-as", "inspect"]
        );
        model.send(of(broker, &model).first[0].msg());
        assert_eq!(names(&of(broker, &model))[0], "start");
    }

    #[test]
    fn crashing_the_controller_on_the_first_screen_pauses_before_its_election() {
        let mut model = Model::welcoming(Lang::English, Theme::Auto);
        let active = crate::input::menu::active(&model.session.view()).expect("an active controller");
        let menu = of(Selection::Node(active), &model);
        model.send(menu.first.iter().find(|item| item.name == "crash").expect("Crash").msg());
        assert_eq!(
            (model.subject(), model.playback.is_playing(), model.welcome),
            (Subject::Quorum, false, false)
        );
        assert_eq!(crate::input::menu::active(&model.session.view()), None);
    }

    #[test]
    fn a_lane_offers_to_move_its_replica() {
        let mut model = Model::sample();
        model.send(LessonMsg::OpenAt("35-tiered-storage".into(), 6));
        let offered = names(&of(Selection::Node(NodeId::broker(3)), &model));
        assert!(offered.contains(&"replica-move"), "{offered:?}");
    }

    #[test]
    fn a_client_is_offered_a_reconnection_only_if_it_is_the_one_that_is_cut_off() {
        let mut model = Model::sample();
        let producer = Selection::Node(model.session.view().producers[0].id);
        model.send(ActMsg::Line("isolate broker-1".into()));
        assert!(!names(&of(producer, &model)).contains(&"rejoin"));
        model.send(ActMsg::Line("isolate producer-1".into()));
        assert!(names(&of(producer, &model)).contains(&"rejoin"));
    }

    #[test]
    fn a_partition_offers_its_close_up() {
        let mut model = Model::sample();
        let menu = of(Selection::Partition(Default::default()), &model);
        model.send(menu.first.iter().find(|item| item.name == "zoom").expect("Zoom in").msg());
        assert_eq!(model.subject(), Subject::Partition(Default::default()));
    }
}
