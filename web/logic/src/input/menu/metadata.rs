//! What a menu shows of the stored metadata: the fields of a record or a znode, its decision, and the way to its scene.

use super::{Item, page};
use crate::i18n::words::Words;
use crate::model::why::WhyMsg;
use crate::model::{Model, PageMsg};
use crate::run::select::Selection;
use crate::why::origin;
use kraftscope_core::beats::Subject;
use kraftscope_core::id::{NodeId, NodeKind, Offset};
use kraftscope_core::view::records::{MetadataLog, record_type_in, znode, znode_fields};

/// A record's type and offset, or the snapshot that has replaced it.
pub(super) fn record_name(node: NodeId, offset: Offset, model: &Model, words: &Words<'_>) -> String {
    let disk = MetadataLog::of(model.session.history().sim(), node).map(|log| log.disk);
    let release = model.session.history().genesis().settings.release;
    let position = words.offsets(offset, offset.next());
    match disk.map(|disk| (disk.log.get(offset), disk.snapshots.latest_id())) {
        Some((Some(entry), _)) => format!("{} · {position}", record_type_in(release, &entry.body)),
        Some((None, Some(snapshot))) if offset < snapshot.end => {
            words.tell("menu.snapshot", &[("n", (snapshot.end.0 - 1).to_string())])
        }
        _ => position,
    }
}

/// The names and values of the fields.
pub(super) fn fields(target: Selection, model: &Model) -> Option<Vec<(&'static str, String)>> {
    let sim = model.session.history().sim();
    let (fields, version) = match target {
        Selection::MetadataRecord { controller, offset } => {
            let log = MetadataLog::of(sim, controller)?;
            (log.fields(sim, &log.names(sim), offset)?, None)
        }
        Selection::Znode(path) => {
            let znode = znode(sim, path)?;
            (znode_fields(sim, path, &znode.data), Some(("dataVersion", znode.stat.version.to_string())))
        }
        _ => return None,
    };
    // In another scene, they could answer a question about what the picture leaves out.
    let is_allowed = model.may_explain() || model.subject() == Subject::Metadata;
    is_allowed.then(|| fields.into_iter().map(|field| (field.name, field.value)).chain(version).collect())
}

pub(super) fn writer(target: Selection, model: &Model) -> Option<&'static str> {
    if !model.may_explain() {
        return None;
    }
    origin::writer(model.session.history().sim(), target)
}

pub(super) fn why(target: Selection, model: &Model) -> Option<Item> {
    if !model.may_explain() {
        return None;
    }
    let query = origin::question(model.session.history().sim(), target)?;
    Some(page(if query.rule.is_some() { "why-written" } else { "why-committed" }, WhyMsg::Origin(target)))
}

pub(super) fn scene(target: Selection, model: &Model) -> Option<Item> {
    let is_control_plane = match target {
        Selection::Node(node) => {
            matches!(node.kind(), NodeKind::Controller | NodeKind::ZooKeeper)
                || model.session.history().sim().world().active_controller() == Some(node)
        }
        _ => matches!(target, Selection::MetadataRecord { .. } | Selection::Znode(_)),
    };
    let is_offered = is_control_plane && model.may_zoom() && model.subject() != Subject::Metadata;
    is_offered.then(|| page("metadata", PageMsg::Scene(Subject::Metadata.show(&model.session.names()))))
}

#[cfg(test)]
mod tests {
    use super::super::{Menu, of};
    use super::*;
    use crate::activities::lesson::LessonMsg;
    use crate::i18n::Lang;
    use crate::model::Theme;
    use crate::run::session::Session;
    use kraftscope_core::decision::RuleKind;
    use kraftscope_core::view::records::{default_log_node, record_type};
    use kraftscope_core::znode::Path;

    fn after_two_failovers(mode: &str) -> Model {
        let text = format!(
            "{mode}\nbrokers 3\n----\nuntil ready\ncreate-topic orders on 2,3,1\nrun 2s\n\
            crash broker-2\nrun 25s\ncrash broker-3\nrun 25s"
        );
        Model::new(Session::load(&text).unwrap(), Lang::English, Theme::Auto)
    }

    fn choose(model: &mut Model, target: Selection, name: &str) -> Menu {
        let menu = of(target, model);
        model.send(menu.first.iter().find(|item| item.name == name).expect("an item").msg());
        menu
    }

    fn explained(model: &Model) -> (RuleKind, Option<NodeId>) {
        model.why_contents().unwrap().decision().map(|decision| (decision.rule, decision.subject)).unwrap()
    }

    #[test]
    fn an_old_record_shows_its_fields_and_leads_to_its_own_decision() {
        let mut model = after_two_failovers("controllers 3");
        let sim = model.session.history().sim().clone();
        let controller = default_log_node(&sim).unwrap();
        choose(&mut model, Selection::Node(controller), "metadata");
        assert_eq!(model.scene_name().as_deref(), Some("metadata"));
        let mut changes = MetadataLog::of(&sim, controller).unwrap().changes();
        let (offset, _) =
            changes.find(|(_, entry)| record_type(&entry.body) == "PartitionChangeRecord").unwrap();
        let menu = choose(&mut model, Selection::MetadataRecord { controller, offset }, "why-written");
        assert!(menu.fields.contains(&("leader", "3".to_owned())), "{:?}", menu.fields);
        assert_eq!(explained(&model), (RuleKind::Leader, Some(NodeId::broker(3))));
        choose(&mut model, Selection::MetadataRecord { controller, offset: offset.next() }, "why-written");
        assert_eq!(explained(&model), (RuleKind::Fencing, Some(NodeId::broker(2))));
    }

    #[test]
    fn a_state_znode_leads_to_the_decision_of_its_last_write() {
        let mut model = after_two_failovers("release 3.9\nmode zookeeper\nzookeepers 3\nseed 10");
        let menu =
            choose(&mut model, Selection::Znode(Path::PartitionState(Default::default())), "why-written");
        assert_eq!(menu.subject, "/brokers/topics/orders/partitions/0/state");
        assert_eq!(explained(&model), (RuleKind::Leader, Some(NodeId::broker(1))));
    }

    #[test]
    fn what_no_rule_decides_says_what_wrote_it() {
        let writer =
            |target, model: &Model| of(target, model).writer.map(|key| crate::i18n::tr(model.lang, key));
        let model = after_two_failovers("controllers 3");
        let sim = model.session.history().sim();
        let controller = default_log_node(sim).unwrap();
        for (offset, entry) in MetadataLog::of(sim, controller).unwrap().changes() {
            let target = Selection::MetadataRecord { controller, offset };
            let is_decided = of(target, &model).first.iter().any(|item| item.name == "why-written");
            assert_eq!(writer(target, &model).is_none(), is_decided, "{:?}", entry.body);
            if record_type(&entry.body) == "TopicRecord" {
                assert!(writer(target, &model).unwrap().contains("CreateTopics"));
            }
        }
        let model = after_two_failovers("release 3.9\nmode zookeeper\nzookeepers 3");
        let topic = Selection::Znode(Path::Topic(kraftscope_core::id::TopicId(0)));
        assert!(writer(topic, &model).unwrap().contains("creates the topic"));
    }

    #[test]
    fn an_open_question_offers_neither_fields_nor_decisions_nor_the_scene() {
        let mut model = Model::sample();
        let is_asking = (0..8).any(|card| {
            model.send(LessonMsg::OpenAt("08-unclean-election".into(), card));
            !model.may_explain()
        });
        assert!(is_asking);
        let controller = default_log_node(model.session.history().sim()).unwrap();
        let menu = of(Selection::MetadataRecord { controller, offset: Offset(0) }, &model);
        assert!(menu.fields.is_empty() && menu.writer.is_none() && menu.first.is_empty());
    }
}
