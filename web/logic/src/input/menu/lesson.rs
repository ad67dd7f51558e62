//! The menus of a lesson: the actions that the course has taught and those that the card's goal needs, in plain words.

use crate::input::menu::Item;
use crate::input::menu::task::SPECIALISED;
use crate::model::Model;
use crate::run::select::Selection;
use kraftscope_core::id::NodeKind;
use kraftscope_tutorials::{Clickable, Goal, action_kind};
use kraftscope_words::Sign;

/// Variants of a taught action that would only lengthen a menu. They are offered if the goal has no other way.
const VARIANTS: [&str; 7] =
    ["pause-for", "cut-off", "cut-leader", "cut-followers", "cut-responses", "cut-forth", "cut-back"];
/// A goal whose solution sends at least this many records at once is offered a burst.
const MIN_BURST_RECORDS: u32 = 3;

/// The items of `target`'s menu that the open lesson offers. A speaker, and a student who has opened the sandbox's
/// tools, get all of them.
pub(crate) fn in_lesson(mut items: Vec<Item>, target: Selection, model: &Model) -> Vec<Item> {
    let state = if model.is_quiet() && !model.presentation.is_on { model.activity.lesson() } else { None };
    let Some(state) = state else { return items };
    let goal = state.now().goal.as_ref();
    if matches!(target, Selection::Node(node) if node.kind() == NodeKind::Controller)
        && state.hidden.contains(&Sign::Controller)
    {
        return Vec::new();
    }
    items.retain(|item| {
        // Losing a message and running out of time need no introduction.
        let is_timeout = item.name == "fire" || item.name.starts_with("time-out");
        if model.invites_touch()
            && (is_timeout || matches!(target, Selection::Flight(_) | Selection::Link { .. }))
        {
            return true;
        }
        let Some(line) = item.actions.first().map(|action| model.session.line(action)) else { return false };
        let is_needed = goal.is_some_and(|goal| goal.needs(&line));
        match item.name {
            // A group's menu also lists the actions of its coordinator.
            _ if matches!(target, Selection::Group(_)) && Clickable::of(&line) != Some(Clickable::Group) => {
                false
            }
            // Kafka's internal topics.
            _ if line.contains(" __") => false,
            name if SPECIALISED.contains(&name) && goal.is_some() && state.own.is_none() => is_needed,
            "isolate-servers" => goal.is_some_and(|goal| goal.expects(&line)),
            "burst" => goal.is_some_and(sends_many),
            name if VARIANTS.contains(&name) => is_needed && action_kind(&line) == Some("cut"),
            _ => is_needed || state.syllabus.teaches(&line),
        }
    });
    items.into_iter().map(|item| Item { is_plain: true, ..item }).collect()
}

fn sends_many(goal: &Goal) -> bool {
    let count = |line: &str| line.split_whitespace().next_back()?.parse::<u32>().ok();
    goal.actions().any(|line| action_kind(line) == Some("send") && count(line) >= Some(MIN_BURST_RECORDS))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::activities::lesson::LessonMsg;
    use crate::i18n::Lang;
    use crate::model::{ActMsg, PageMsg};
    use kraftscope_core::id::NodeId;
    use kraftscope_tutorials::CHAPTERS;

    fn open(lang: Lang, name: &str, card: usize) -> Model {
        let mut model = Model::opening(lang, crate::model::Theme::Auto);
        model.send(LessonMsg::OpenAt(name.into(), card));
        model
    }

    fn menu(model: &Model, target: Selection) -> Vec<Item> {
        let items = model.words(|words| crate::input::menu::items(target, &model.session.view(), words));
        in_lesson(items, target, model)
    }

    /// The items of everything that the cluster has.
    fn all_items(model: &Model) -> Vec<Item> {
        let view = model.session.view();
        let servers = view.controllers.iter().map(|it| it.id).chain(view.zookeepers.iter().map(|it| it.id));
        let clients = view.producers.iter().map(|it| it.id).chain(view.consumers.iter().map(|it| it.id));
        let nodes = servers.chain(clients).chain(view.brokers.iter().map(|it| it.id)).map(Selection::Node);
        let replicas = view.partitions.iter().flat_map(|row| {
            row.replicas.iter().map(|broker| Selection::Replica { partition: row.partition, broker })
        });
        let groups = view.groups.iter().map(|it| Selection::Group(it.group));
        let partitions = view.partitions.iter().map(|row| Selection::Partition(row.partition));
        let mut targets: Vec<_> = nodes.chain(partitions).chain(replicas).chain(groups).collect();
        for row in &view.partitions {
            for copy in &row.copies {
                let record =
                    |offset| Selection::Record { partition: row.partition, broker: copy.broker, offset };
                targets.extend(copy.log.cells.last().map(|cell| record(cell.offset)));
            }
        }
        targets.into_iter().flat_map(|target| menu(model, target)).collect()
    }

    #[test]
    fn the_first_lesson_offers_only_what_it_has_taught() {
        let mut model = open(Lang::English, "01-partition", 7);
        let labels = |model: &Model, node| {
            menu(model, Selection::Node(node)).iter().map(|it| it.label(model.lang)).collect::<Vec<_>>()
        };
        assert_eq!(labels(&model, NodeId::broker(3)), ["Start broker 3"]);
        assert_eq!(labels(&model, NodeId::broker(1)), ["Crash broker 1"]);
        assert_eq!(labels(&model, NodeId::producer(1)).len(), 2);
        model.send(PageMsg::ToggleTools);
        assert!(labels(&model, NodeId::broker(1)).len() > 10);
    }

    #[test]
    fn the_menus_of_every_goal_have_its_solution_and_no_untaught_word() {
        let mut found = Vec::new();
        for (chapter, lang) in CHAPTERS.iter().flat_map(|chapter| Lang::WRITTEN.map(|lang| (chapter, lang))) {
            let lesson = chapter.lesson(lang).expect("a lesson");
            let card = lesson.cards.iter().position(|card| card.goal.is_some()).expect("a goal");
            let mut model = open(lang, chapter.name, card);
            let goal = lesson.cards[card].goal.as_ref();
            let syllabus = model.activity.lesson().expect("it is open").syllabus.clone();
            for line in &goal.expect("a goal").solution {
                let items = all_items(&model);
                let labels =
                    items.iter().map(|it| it.label(lang)).filter(|it| syllabus.untaught(it).is_some());
                found.extend(labels.map(|label| format!("{}: {label}", chapter.name)));
                if Clickable::of(line).is_none() {
                    model.session.play(std::slice::from_ref(line)).expect("the solution runs");
                    continue;
                }
                let mut lines = items.iter().map(|item| model.session.line(&item.actions[0]));
                let kind = |line| (action_kind(line), Clickable::of(line));
                if !lines.any(|own| (action_kind(&own), Clickable::of(&own)) == kind(line)) {
                    found.push(format!("{}: no menu has '{line}'", chapter.name));
                }
                model.send(ActMsg::Line(line.clone()));
                assert_eq!(model.refusal(), None, "{} {line}", chapter.name);
            }
        }
        found.dedup();
        assert_eq!(found, Vec::<String>::new());
    }
}
