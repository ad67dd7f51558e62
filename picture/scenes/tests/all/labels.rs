//! The rules for labels and their slots.

use crate::checks::{CheckResult, require};
use kraftscope_core::beats::{Beat, Kind};
use kraftscope_scenes::geometry::Rect;
use kraftscope_scenes::{Form, Hit, Item, Picture};

/// The greatest distance between a process and its slot.
const ADJACENT: f64 = 4.0;

fn with_suffix<'p>(picture: &'p Picture, suffix: &str) -> impl Iterator<Item = &'p Item> {
    picture.items.iter().filter(move |item| item.key.ends_with(suffix))
}

fn labels(picture: &Picture) -> impl Iterator<Item = &Item> {
    with_suffix(picture, " label").filter(|label| label.opacity > 0.0)
}

/// The keys of a slot and of its labels start with the same word.
fn place(item: &Item) -> &str {
    item.key.split(' ').next().unwrap_or_default()
}

fn area(item: &Item) -> Rect {
    let Form::Box(area, _) = item.shapes[0].form else { panic!("{} has no box", item.key) };
    Rect { x: area.x + item.shift.x, y: area.y + item.shift.y, ..area }
}

fn text(label: &Item) -> String {
    label.texts().map(|(line, _)| line).collect::<Vec<_>>().join(" ")
}

/// A label is inside the slot of its subject. It is in the footer only if its subject has no empty slot, or if it
/// quotes an action, which can be of any length.
pub(crate) fn in_slots(beat: &Beat, picture: &Picture) -> CheckResult {
    // The module `motion` checks the labels beside wires.
    for label in labels(picture).filter(|label| place(label) != "wire") {
        let mut slots = with_suffix(picture, " slot");
        if place(label) != "scene" {
            let is_inside =
                slots.any(|slot| place(slot) == place(label) && area(slot).grow(0.1).encloses(&area(label)));
            require(is_inside, || format!("'{}' is outside its slot", text(label)))?;
        } else if let Some(owner) = label.owner {
            let has_slot = slots.any(|slot| place(slot) == owner.to_string());
            let is_taken = labels(picture).any(|other| place(other) != "scene" && other.owner == label.owner);
            let is_action = beat.parts.iter().any(|part| part.kind == Some(Kind::Action));
            require(!has_slot || is_taken || is_action, || {
                format!("'{}' is too long for its slot", text(label))
            })?;
        }
    }
    Ok(())
}

/// A process's slot is in it or next to it, and touches no other process, no other slot and no text but its own.
pub(crate) fn slots_are_free(picture: &Picture) -> CheckResult {
    let texts: Vec<_> =
        picture.items.iter().flat_map(|item| item.texts().map(move |text| (item, text))).collect();
    for slot in with_suffix(picture, " slot") {
        let inside = area(slot).grow(-1.0);
        let is_own = |item: &Item| {
            item.key.ends_with(" label") || item.key.split(' ').take(2).eq(["idle", place(slot)])
        };
        let covered =
            texts.iter().find(|(item, text)| item.opacity > 0.0 && text.1.overlaps(&inside) && !is_own(item));
        require(covered.is_none(), || {
            format!("{:?} is in the {}", covered.map(|entry| entry.1.0), slot.key)
        })?;
        let overlapping = with_suffix(picture, " slot").filter(|other| area(other).overlaps(&inside)).count();
        require(overlapping == 1, || format!("the {} overlaps another", slot.key))?;
        if slot.owner.is_none() {
            continue;
        }
        let bodies =
            picture.targets.iter().filter(|target| matches!(target.hit, Hit::Node(_) | Hit::Replica(..)));
        let (own, others): (Vec<_>, Vec<_>) = bodies.partition(|target| target.hit.node() == slot.owner);
        let is_attached = own.iter().any(|target| target.area.grow(ADJACENT).overlaps(&area(slot)));
        let is_apart = others.iter().all(|target| !target.area.overlaps(&inside));
        require(is_attached && is_apart, || format!("the {} is not at its process", slot.key))?;
    }
    Ok(())
}

/// Each label of the beat's script is shown whole.
pub(crate) fn none_dropped(expected: &[String], picture: &Picture) -> CheckResult {
    let shown: Vec<String> = labels(picture)
        .filter(|label| label.opacity == 1.0)
        .map(|label| text(label).replace(' ', ""))
        .collect();
    for text in expected {
        require(shown.iter().any(|label| label.contains(&text.replace(' ', ""))), || format!("'{text}'"))?;
    }
    Ok(())
}
