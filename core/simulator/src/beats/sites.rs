//! Recognises the beats in which a fault or a repair applies to whole sites.

use super::{Beat, Fact, Kind, Part};
use crate::view::{ClusterView, Health, SiteView};
use crate::world::action::{Action, Change};
use alloc::vec::Vec;
use kraftscope_protocol::id::Text;

/// For a change to the delay or the loss of a link between two sites: their names in order, and the new value.
fn link_change(view: &ClusterView, part: &Part) -> Option<([Text; 2], Option<u64>, u32)> {
    let (link, delay, loss) = match part.fact {
        Fact::Action(Action::Configure(Change::LinkDelay(link, by))) => (link, Some(by.0), 0),
        Fact::Action(Action::Configure(Change::LinkLoss(link, parts))) => (link, None, parts),
        _ => return None,
    };
    let one = view.site_of(link.from)?.name;
    let other = view.site_of(link.to)?.name;
    (one != other).then(|| ([one.min(other), one.max(other)], delay, loss))
}

/// Whether `next` makes the same change as `beat` to another link between the same two sites.
pub(super) fn continues(view: &ClusterView, beat: &Beat, next: &[Part]) -> bool {
    let change = |parts: &[Part]| link_change(view, parts.first()?);
    change(next).is_some() && change(next) == change(&beat.parts)
}

/// The value of [`Beat::sites`], given the cluster before and after the beat.
pub(super) fn affected(beat: &Beat, before: &ClusterView, after: &[SiteView]) -> Vec<Text> {
    let mut names = Vec::new();
    let mut links = 0;
    let mut hub = None;
    for (old, new) in before.sites.iter().zip(after) {
        let changed = old.cut_from.len().abs_diff(new.cut_from.len());
        let is_in_beat = |node| beat.main().any(|part| part.node == Some(node));
        let mut brokers = before.brokers.iter().filter(|broker| old.nodes.contains(&broker.id));
        let is_affected = match beat.kind {
            Kind::Crash => old.powered && !new.powered,
            Kind::Start => {
                !old.powered && brokers.all(|broker| broker.health == Health::Down && is_in_beat(broker.id))
            }
            Kind::Cut | Kind::Heal => changed > 0,
            _ => false,
        };
        if is_affected && (changed > 0 || old.nodes.iter().any(|node| is_in_beat(*node))) {
            names.push(old.name);
            links += changed;
            hub = hub.max(Some((changed, old.name)));
        }
    }
    let is_inside = |part: &Part| {
        part.node.and_then(|node| before.site_of(node)).is_some_and(|site| names.contains(&site.name))
    };
    match (beat.kind, hub) {
        (Kind::Action, _) if beat.main().count() > 1 => {
            link_change(before, &beat.parts[0]).map(|change| change.0.into()).unwrap_or_default()
        }
        (Kind::Cut | Kind::Heal, _) if links == 2 => names,
        // Each link was counted at both of its ends.
        (Kind::Cut | Kind::Heal, Some((own, hub))) if links == 2 * own && own + 1 == after.len() => {
            [hub].into()
        }
        (Kind::Crash | Kind::Start, _) if beat.main().all(is_inside) => names,
        _ => Vec::new(),
    }
}
