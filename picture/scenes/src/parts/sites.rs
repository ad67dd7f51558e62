//! The names of sites, and the tags that say in a close-up which site a process is in.

use crate::geometry::Rect;
use crate::parts::canvas::Canvas;
use crate::parts::facts::Fact;
use crate::picture::layout::{line_height, space};
use crate::picture::{Layer, Paint, Shape};
use crate::text::{fit, width_of};
use kraftscope_core::id::{NodeId, Text};
use kraftscope_core::view::{ClusterView, SiteView};

/// The last or the first part of a name if no other site has the same: `1a` for `eu-west-1a`.
pub(crate) fn short(view: &ClusterView, name: Text) -> String {
    let part = |name: &str, is_last: bool| {
        let mut parts = name.split('-');
        if is_last { parts.next_back() } else { parts.next() }.unwrap_or_default().to_owned()
    };
    let is_distinctive = |is_last: &bool| {
        let own = part(name.as_str(), *is_last);
        view.sites.iter().all(|site| site.name == name || part(site.name.as_str(), *is_last) != own)
    };
    [true, false]
        .into_iter()
        .find(is_distinctive)
        .map_or_else(|| name.to_string(), |is_last| part(name.as_str(), is_last))
}

/// A site's names, from the longest to the shortest.
pub(crate) fn names(canvas: &Canvas<'_>, view: &ClusterView, site: Text) -> [String; 3] {
    [canvas.stage.count("site", site), site.to_string(), short(view, site)]
}

/// How many acknowledged records only this site has, from the longest wording to the shortest.
pub(crate) fn only_here(canvas: &Canvas<'_>, site: &SiteView) -> [String; 3] {
    ["site.only", "site.only.brief", "site.only.short"].map(|key| canvas.stage.count(key, site.only_here))
}

/// The rack of a broker in a site, unless it is named after that site.
pub(crate) fn other_rack(view: &ClusterView, node: NodeId) -> Option<Text> {
    let site = view.site_of(node)?.name;
    view.brokers.iter().find(|broker| broker.id == node)?.rack_name.filter(|rack| *rack != site)
}

/// The colour of a site's tags.
pub(crate) fn paint(view: &ClusterView, site: &SiteView) -> Paint {
    let index = view.sites.iter().position(|other| other.name == site.name).unwrap_or(0);
    if site.powered { Paint::Record((3 + 2 * index as u8) % 6) } else { Paint::BadBed }
}

/// Names a process's site at the right end of `line`, and removes that part from it.
pub(crate) fn tag(canvas: &mut Canvas<'_>, view: &ClusterView, node: NodeId, line: &mut Rect) {
    let Some(site) = view.site_of(node) else { return };
    let size = canvas.fonts.small;
    let is_too_long = width_of(site.name.as_str(), size) + space::NORMAL > line.w;
    let name = if is_too_long { short(view, site.name) } else { site.name.to_string() };
    let name = fit(&name, line.w - space::NORMAL, size);
    let area = line.cut_right(width_of(&name, size) + space::NORMAL);
    // A short tag is another item, because the long one would grow over the text beside it.
    let key = if is_too_long { format!("site {node} short") } else { format!("site {node}") };
    let shapes = vec![
        Shape::rect(Rect::around(area.middle(), area.w, line_height(size)), space::TIGHT, paint(view, site)),
        Shape::text(area.middle(), name, size, if site.powered { Paint::Ink } else { Paint::Bad }).centred(),
    ];
    canvas.add(key, Layer::Front, Some(node), shapes);
}

/// Draws the [`tag`] if `line` is long enough for it, or else returns the site as a fact.
pub(crate) fn tag_or_fact(
    canvas: &mut Canvas<'_>,
    view: &ClusterView,
    node: NodeId,
    line: &mut Rect,
) -> Option<Fact> {
    let short = short(view, view.site_of(node)?.name);
    if width_of(&short, canvas.fonts.small) + space::LOOSE > line.w {
        return fact(canvas, view, node);
    }
    tag(canvas, view, node, line);
    None
}

/// A process's site in words.
pub(crate) fn fact(canvas: &Canvas<'_>, view: &ClusterView, node: NodeId) -> Option<Fact> {
    let [long, _, short] = names(canvas, view, view.site_of(node)?.name);
    Some(Fact::new(long, Paint::Quiet).or_brief(short))
}
