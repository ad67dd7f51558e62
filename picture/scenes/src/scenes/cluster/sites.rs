//! The area around the servers and clients of each site, and the round trips between sites.

use super::frame::Frame;
use super::phrase::{Phrase, advance, align_right};
use super::rack::{self, TITLE};
use super::state::{Row, State};
use super::{Drawing, NAME, SMALL, describe};
use crate::geometry::Rect;
use crate::parts::canvas::Canvas;
use crate::parts::sites::{names, only_here, other_rack, short};
use crate::picture::layout::{line_height, space};
use crate::picture::{Hit, Layer, Paint};
use crate::text::{bold_width_of, width_of};
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::time::Span;
use kraftscope_core::view::{ClusterView, Health, ReplicaView, SiteView};

/// The height of the line with a remark, and the width of the round trips.
pub(super) const REMARK: f64 = 19.0;
pub(super) const TRIPS_WIDTH: f64 = 146.0;
/// The most round trips that are listed.
const MAX_TRIPS: usize = 3;

pub(super) fn round_trips_height(state: &State<'_>) -> f64 {
    let count = state.view.sites.len();
    ((count * count.saturating_sub(1) / 2).min(MAX_TRIPS) + 1) as f64 * line_height(SMALL)
}

/// Divides `area` among the sites. Those with brokers are equally wide.
pub(super) fn equal_columns(state: &State<'_>, frame: Frame, mut area: Rect) -> Vec<Rect> {
    let sites = &state.racks[..state.view.sites.len()];
    let gap = frame.spacing.site_gap;
    let small_width = frame.spacing.small_site.min((area.w + gap) / sites.len().max(1) as f64 - gap);
    let small = sites.iter().filter(|(_, brokers)| brokers.is_empty()).count();
    let width =
        (area.w + gap - small as f64 * (small_width + gap)) / (sites.len() - small).max(1) as f64 - gap;
    let mut columns = Vec::new();
    for (_, brokers) in sites {
        columns.push(area.cut_left(if brokers.is_empty() { small_width } else { width }));
        area.cut_left(gap);
    }
    columns
}

/// Whether a site has servers, and none of them is running.
fn is_down(view: &ClusterView, site: &SiteView) -> bool {
    let controllers = view.controllers.iter().map(|server| (server.id, server.health));
    let zookeepers = view.zookeepers.iter().map(|server| (server.id, server.health));
    let brokers = view.brokers.iter().map(|server| (server.id, server.health));
    let mut own =
        controllers.chain(zookeepers).chain(brokers).filter(|(id, _)| site.nodes.contains(id)).peekable();
    own.peek().is_some() && own.all(|(_, health)| health == Health::Down)
}

/// The site's failure, if it has one.
fn status(canvas: &Canvas<'_>, view: &ClusterView, site: &SiteView) -> Phrase {
    let cut = canvas.stage.text("cluster.link.cut");
    let texts = match site.cut_from[..] {
        _ if !site.powered => vec![canvas.stage.text("site.no-power")],
        _ if is_down(view, site) => vec![canvas.stage.text("down")],
        [] => Vec::new(),
        [other] => vec![canvas.stage.count("cluster.link.cut.to", other), cut],
        _ if site.cut_from.len() + 1 == view.sites.len() => vec![canvas.stage.text("site.cut-off")],
        _ => vec![cut],
    };
    Phrase { texts, paint: Paint::Bad }
}

/// Whether the last record of a replica in this site is in no other site.
fn has_own_records(row: &Row<'_>, site: &SiteView) -> bool {
    let is_inside = |copy: &&ReplicaView| site.nodes.contains(&copy.broker);
    let mut last_records = row.view.copies.iter().filter(is_inside).filter_map(|copy| copy.log.cells.last());
    last_records.any(|last| {
        row.view.copies.iter().filter(|copy| !is_inside(copy)).all(|copy| {
            let differs =
                copy.log.cells.iter().any(|cell| cell.offset == last.offset && cell.epoch != last.epoch);
            copy.log.end <= last.offset || differs
        })
    })
}

/// The count of the acknowledged records that only this site has. It is below the last row, so it says which
/// partition it is about.
fn own_records(state: &State<'_>, canvas: &Canvas<'_>, site: &SiteView) -> Vec<String> {
    let counts = only_here(canvas, site);
    if state.rows.len() <= 1 {
        return counts.into();
    }
    let rows: Vec<&Row<'_>> = state.rows.iter().filter(|row| has_own_records(row, site)).collect();
    let scope = match rows[..] {
        [row] => canvas.stage.words.partition(row.view.partition),
        _ => canvas.stage.text("site.total"),
    };
    let scoped = counts
        .iter()
        .map(|count| canvas.stage.fill("named", &[("node", scope.clone()), ("label", count.clone())]));
    scoped.chain(counts.last().cloned()).collect()
}

/// The line below a site's brokers: the records that only it has, or else a broker whose rack is another site.
fn remark(state: &State<'_>, canvas: &Canvas<'_>, site: &SiteView) -> Phrase {
    let view = state.view;
    let is_site = |rack: &_| view.sites.iter().any(|other| other.name == *rack);
    let stray = site.nodes.iter().find_map(|node| Some((*node, other_rack(view, *node).filter(is_site)?)));
    let texts = match stray {
        _ if site.only_here > 0 => own_records(state, canvas, site),
        Some((node, rack)) => {
            let named = |node: String, rack: String| {
                canvas
                    .stage
                    .fill("named", &[("node", node), ("label", canvas.stage.count("site.rack", rack))])
            };
            let short = short(view, rack);
            vec![named(canvas.name(node), rack.to_string()), named(node.number().to_string(), short)]
        }
        None => Vec::new(),
    };
    Phrase { texts, paint: if site.powered { Paint::Warning } else { Paint::Bad } }
}

/// Draws an area around the tiles of each site.
pub(super) fn draw(state: &State<'_>, drawing: &mut Drawing<'_>, columns: &[Rect], brokers: Rect) {
    let sites = &state.view.sites;
    let Drawing { canvas, frame, .. } = drawing;
    for (site, area) in sites.iter().zip(columns) {
        let mut lines = area.inset(space::HAIR, 0.0);
        let panel = area.inset(-frame.spacing.site_padding, 0.0);
        draw_panel(state, canvas, site, panel, [lines.cut_top(TITLE), lines.cut_bottom(TITLE)]);
    }
    if state.has_sites() && !frame.is_narrow {
        let area = Rect { w: TRIPS_WIDTH, h: round_trips_height(state).min(brokers.h), ..brokers };
        draw_round_trips(state.view, canvas, area);
    }
}

/// Draws the area of a site, with its name and status on one line and its remark on another.
pub(super) fn draw_panel(
    state: &State<'_>,
    canvas: &mut Canvas<'_>,
    site: &SiteView,
    area: Rect,
    [mut line, remark_line]: [Rect; 2],
) {
    let has_failed = !site.powered || is_down(state.view, site);
    let panel = rack::enclosure(area, has_failed);
    let name =
        Phrase::new(names(canvas, state.view, site.name), if has_failed { Paint::Bad } else { Paint::Ink });
    let status = status(canvas, state.view, site);
    let remark = remark(state, canvas, site);
    let status_width = status.texts.last().map_or(0.0, |text| bold_width_of(text, SMALL) + space::LOOSE);
    let is_status_beside = bold_width_of(site.name.as_str(), NAME) + status_width <= line.w;
    let title = name.title(if is_status_beside { Rect { w: line.w - status_width, ..line } } else { line });
    let target = advance(&mut line, &title, space::NORMAL).grow(space::TIGHT);
    canvas.target(
        Hit::Site(site.name),
        target,
        describe::join([name.whole(), status.whole(), remark.whole()]),
    );
    canvas.add(format!("site {}", site.name), Layer::Ground, None, vec![panel]);
    canvas.add(format!("site {} name", site.name), Layer::Body, None, vec![title]);
    let mut shapes = Vec::new();
    if is_status_beside {
        let text = status.bold(line);
        advance(&mut line, &text, space::NORMAL);
        shapes.push(text);
        // With its place in its key, it fades instead of sliding beyond the site.
        let servers = servers(canvas, site).optional().regular(line);
        canvas.add(format!("site {} servers {:.0}", site.name, line.x), Layer::Note, None, vec![servers]);
    }
    let last = if is_status_beside || site.only_here > 0 { remark } else { status.optional() };
    shapes.extend((remark_line.h > 0.0).then(|| last.optional().bold(remark_line)));
    canvas.add(format!("site {} state", site.name), Layer::Note, None, shapes);
}

/// The controllers or ZooKeeper servers of a site, because a ring does not show where they are.
fn servers(canvas: &Canvas<'_>, site: &SiteView) -> Phrase {
    let is_server = |node: &NodeId| matches!(node.kind(), NodeKind::Controller | NodeKind::ZooKeeper);
    let servers: Vec<NodeId> = site.nodes.iter().copied().filter(is_server).collect();
    Phrase::new((!servers.is_empty()).then(|| canvas.stage.words.list(&servers)), Paint::Heart)
}

/// The round trip between two sites, including any delay of their link.
fn round_trip(view: &ClusterView, canvas: &Canvas<'_>, site: &SiteView, other: &SiteView) -> Option<Phrase> {
    if site.cut_from.contains(&other.name) {
        return Some(Phrase::new([canvas.stage.text("site.cut")], Paint::Bad));
    }
    let (_, distance) = site.distances.iter().find(|(name, _)| *name == other.name)?;
    let ends = [site, other].map(|end| end.nodes.iter().copied().find(|node| !node.is_client()));
    let links =
        view.links.iter().filter(|link| ends.contains(&Some(link.from)) && ends.contains(&Some(link.to)));
    let delay: u64 = links.map(|link| link.delay.0).sum();
    let time = canvas.stage.words.span(Span(2 * distance.0 + delay));
    Some(Phrase::new([time], if delay > 0 { Paint::Warning } else { Paint::Ink }))
}

/// Lists as many round trips as fit into `area`.
pub(super) fn draw_round_trips(view: &ClusterView, canvas: &mut Canvas<'_>, mut area: Rect) {
    let height = line_height(SMALL);
    let title = area.cut_top(height);
    let mut shapes = Vec::new();
    for (index, site) in view.sites.iter().enumerate() {
        for other in &view.sites[index + 1..] {
            if area.h >= height
                && let Some(time) = round_trip(view, canvas, site, other)
            {
                let mut line = area.cut_top(height);
                let end = line.cut_right(width_of(time.whole(), SMALL) + space::TIGHT);
                let from = short(view, site.name);
                let to = short(view, other.name);
                let pair = [
                    format!("{}–{}", site.name, other.name),
                    format!("{from}–{to}"),
                    format!("{from:.4}–{to:.4}"),
                    format!("{from:.2}–{to:.2}"),
                ];
                shapes.extend([
                    Phrase::new(pair, Paint::Quiet).regular(line),
                    align_right(time.regular(end), end),
                ]);
            }
        }
    }
    if !shapes.is_empty() {
        shapes.push(Phrase::new([canvas.stage.text("site.trips")], Paint::Quiet).bold(title));
        canvas.add("round trips", Layer::Body, None, shapes);
    }
}
