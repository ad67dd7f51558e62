//! The Quorum scene in ZooKeeper mode: the ensemble with its ephemeral znodes, and the brokers that own and watch them.

mod brokers;
mod ensemble;
mod fan;

use crate::geometry::Rect;
use crate::parts::canvas::{Canvas, Scene};
use crate::parts::tracks::Gutter;
use crate::parts::{phases, split};
use crate::picture::layout::{Viewport, extent, space};
use crate::picture::place::Place;
use crate::picture::{Layer, Paint, Shape};
use crate::state::network;
use ensemble::Panel;
use kraftscope_core::beats::Kind;
use kraftscope_core::id::NodeId;
use kraftscope_core::note::Note;
use kraftscope_core::view::Health;
use kraftscope_core::znode::Path;
use kraftscope_words::Sign;
use std::rc::Rc;

const MAX_WIDTH: f64 = 1120.0;
/// The parts of a wide stage that the ensemble and the tracks take. The tracks also get what a row does not need.
const PANEL_SHARE: f64 = 0.36;
const FAN_SHARE: f64 = 0.13;
const MIN_PANEL_WIDTH: f64 = 350.0;
/// So many brokers are drawn even if the stage has to scroll, and no more than `MAX_ROWS` on any stage.
const MIN_ROWS: usize = 4;
const MAX_ROWS: usize = 8;

/// The steps of an election, in the order of [`STEP_KEYS`].
#[derive(Clone, Copy)]
enum Step {
    Timeout,
    Watches,
    Race,
    Active,
}

const STEP_KEYS: [&str; 4] = ["timeout", "watches", "race", "commit"];

/// The measurements of the list of brokers.
struct List {
    count: usize,
    row: f64,
    gap: f64,
    /// The height of the line that counts the brokers that are left out.
    remainder: f64,
}

impl List {
    fn measure(scene: &Scene<'_, '_>, height: f64) -> List {
        let viewport = Viewport::of(scene.stage);
        let brokers = scene.view.brokers.len();
        let gap = if viewport.is_narrow { space::TIGHT } else { space::NORMAL };
        let heights = brokers::row_heights(scene);
        let capacity =
            |height: f64| (((height + gap) / (heights.start + gap)) as usize).clamp(MIN_ROWS, MAX_ROWS);
        let remainder = if brokers > capacity(height) { viewport.fonts.label_height(1) } else { 0.0 };
        let count = brokers.min(capacity(height - remainder));
        let row = ((height - remainder + gap) / count.max(1) as f64 - gap)
            .floor()
            .clamp(heights.start, heights.end);
        List { count, row, gap, remainder }
    }

    fn height(&self) -> f64 {
        extent(self.count, self.row, self.gap) + self.remainder
    }
}

pub(crate) fn draw<'a>(scene: &Scene<'a, '_>) -> Canvas<'a> {
    let viewport = Viewport::of(scene.stage);
    let panel = Panel::measure(scene, viewport);
    let total = scene.view.brokers.len();
    let strip_height = viewport.fonts.label_height(1) + space::HAIR;
    let above_list = if viewport.is_narrow { panel.height() + space::SNUG } else { 0.0 };
    let available = viewport.content_height() - above_list;
    let mut header = strip_height + viewport.margin + space::TIGHT;
    let has_space = List::measure(scene, available - header).height() <= available - header;
    let has_phases = has_space && scene.shows(Sign::Votes);
    if !has_phases {
        header = 0.0;
    }
    let list = List::measure(scene, available - header);
    let mut canvas = Canvas::new(scene, header + panel.height().max(above_list + list.height()));
    let mut area = Rect::around(canvas.area.middle(), canvas.area.w.min(MAX_WIDTH), canvas.area.h);
    if has_phases {
        phases::draw(
            &mut canvas,
            area.cut_top(header).cut_top(strip_height),
            &STEP_KEYS,
            step(scene) as usize,
        );
    }
    let tracks;
    let panel_area;
    if viewport.is_narrow {
        tracks = area.cut_left(Gutter::MIN_WIDTH);
        panel_area = area.cut_top(above_list).cut_top(panel.height());
    } else {
        let width = area.w;
        let column = area.cut_left((width * PANEL_SHARE).max(MIN_PANEL_WIDTH));
        panel_area = Rect::around(column.middle(), column.w, panel.height());
        tracks = area.cut_left((area.w - brokers::wide_row_width(scene, list.row)).max(width * FAN_SHARE));
    }
    let shown = brokers::choose(scene, list.count);
    canvas.attribute_all(Place::ZooKeeper, |canvas| panel.draw(scene, canvas, panel_area, &shown));
    if shown.len() < total {
        let text = canvas.stage.count("zookeeper.more", total - shown.len());
        let text =
            Shape::text(area.cut_bottom(list.remainder).middle(), text, canvas.fonts.small, Paint::Quiet);
        canvas.add("more brokers", Layer::Note, None, vec![text.centred()]);
    }
    let mut ports = vec![(Place::ZooKeeper, panel_area.inset(0.0, panel_area.h / 4.0))];
    for (broker, row) in shown.iter().zip(area.rows(list.count, list.row, list.gap)) {
        brokers::draw(scene, &mut canvas, broker, row);
        ports.push((broker.id.into(), row));
    }
    let stack: Vec<_> = ports.iter().filter_map(|(place, row)| Some((place.node()?, *row))).collect();
    split::tear_stack(&mut canvas, scene.view, &stack, list.gap);
    if viewport.is_narrow {
        let mut gutter = Gutter::new(tracks);
        for (place, body) in ports {
            gutter.connect(place, body);
        }
        canvas.tracks = Rc::new(gutter);
    } else {
        let fan = fan::Fan { area: tracks, ports };
        for broker in shown {
            fan.draw_wire(scene, &mut canvas, broker);
        }
        canvas.tracks = Rc::new(fan);
    }
    canvas
}

/// The owner of `/controller`. The winner's write can fall between the last watch event of an expiry and the first
/// result of the race. It is then shown with the race.
fn znode_owner(scene: &Scene<'_, '_>) -> Option<NodeId> {
    let is_vacant = scene.beat.is_some_and(|beat| {
        beat.notes().any(|(_, note)| match note {
            Note::ZnodeDeleted { path: Path::Controller } => beat.kind == Kind::Fence && scene.is_after,
            Note::ControllerElected { .. } => !scene.is_after,
            _ => false,
        })
    });
    if is_vacant { None } else { scene.view.ensemble.as_ref()?.controller() }
}

fn step(scene: &Scene<'_, '_>) -> Step {
    if scene.view.ensemble.is_none() {
        return Step::Timeout;
    }
    let owner = znode_owner(scene);
    let controller = scene.view.brokers.iter().find(|broker| Some(broker.id) == owner);
    match (scene.beat.map(|beat| beat.kind), controller) {
        (Some(Kind::Race), _) => Step::Race,
        (Some(Kind::Activate), _) if !scene.is_after => Step::Race,
        (_, None) => Step::Watches,
        (_, Some(broker)) => {
            let is_silent = broker.health != Health::Up || network::is_isolated(scene.view, broker.id);
            if is_silent || broker.controller_epoch.is_none() { Step::Timeout } else { Step::Active }
        }
    }
}
