//! Limits a menu to the actions that fit the open challenge or lesson.

use super::Item;
use super::lesson::in_lesson;
use crate::model::Model;
use crate::run::select::Selection;
use kraftscope_tutorials::{Clickable, action_kind};

/// The items for disks, hardware limits and the administration of topics. A task offers only those that it needs.
pub(crate) const SPECIALISED: [&str; 13] = [
    "replace-disk",
    "fail-disk",
    "slow-disk",
    "narrow-link",
    "lift-limits",
    "snapshot",
    "unregister",
    "list-offsets",
    "add-partition",
    "delete-topic",
    "replica-add",
    "replica-move",
    "replica-remove",
];

/// The items of `target`'s menu that the activity offers.
pub(super) fn offered(mut items: Vec<Item>, target: Selection, model: &Model) -> Vec<Item> {
    items.retain(|item| !model.is_recording() && fits_challenge(item, model));
    in_lesson(items, target, model)
}

/// Whether the open challenge, if any, offers this item. One that has no solution may need any allowed action.
pub(super) fn fits_challenge(item: &Item, model: &Model) -> bool {
    let Some((challenge, _)) = model.permissions().limits else { return true };
    let is_forbidden = item.actions.iter().any(|action| challenge.forbids(&model.session.line(action)))
        || (item.name == "send-follow" && challenge.forbids("send"));
    !is_forbidden
        && (!SPECIALISED.contains(&item.name) || challenge.solutions.is_empty() || is_needed(item, model))
}

/// Whether a solution of the open challenge or task has this kind of action, on the same kind of thing.
pub(super) fn is_needed(item: &Item, model: &Model) -> bool {
    let Some(line) = item.actions.first().map(|action| model.session.line(action)) else { return false };
    let Some((challenge, _)) = model.permissions().limits else {
        return model.profile().goal.is_some_and(|goal| goal.needs(&line));
    };
    // A click names the controller that receives a request, which a solution leaves out.
    let is_same_thing = |own: &str| {
        line.ends_with(own) || Clickable::of(own).is_none_or(|thing| Some(thing) == Clickable::of(&line))
    };
    challenge
        .solutions
        .iter()
        .flatten()
        .any(|own| action_kind(own) == action_kind(&line) && is_same_thing(own))
}
