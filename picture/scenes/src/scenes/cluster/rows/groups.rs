//! The areas around the rows of a rack or a site.

use super::plan::{Areas, Rows};
use crate::geometry::Rect;
use crate::parts::canvas::Canvas;
use crate::picture::layout::space;
use crate::scenes::cluster::rack::{self, TITLE};
use crate::scenes::cluster::state::State;
use crate::scenes::cluster::{Drawing, sites};

/// The space between two areas, and around the rows within one.
pub(super) const GAP: f64 = space::NORMAL;
const PADDING: f64 = space::TIGHT;
/// From these widths, a site's remark is at the end of its title, and has this part of it.
const ONE_LINE: f64 = 640.0;
const NARROW_ONE_LINE: f64 = 300.0;
const REMARK_SHARE: f64 = 0.52;

/// Further right, a title would be crossed by the gutters.
fn title_width(rows: &Rows) -> f64 {
    rows.column(0, rows.table).right() - rows.table.x - space::LOOSE
}

/// Whether a site's remark is at the end of its title. A phone is short of height, and has shorter words.
fn has_one_line(rows: &Rows) -> bool {
    title_width(rows) >= if rows.frame.is_narrow { NARROW_ONE_LINE } else { ONE_LINE }
}

/// The height that the group with this index needs besides its rows. A site's remark may need a line of its own.
pub(super) fn overhead(rows: &Rows, state: &State<'_>, index: usize) -> f64 {
    match &state.racks[index] {
        (_, brokers) if state.has_sites() && (brokers.is_empty() || has_one_line(rows)) => TITLE + GAP,
        _ if state.has_sites() => TITLE + sites::REMARK + GAP,
        (Some(_), _) => TITLE + GAP,
        (None, _) => 0.0,
    }
}

pub(super) fn draw(rows: &Rows, state: &State<'_>, drawing: &mut Drawing<'_>, areas: &Areas<'_>) {
    for (index, ((rack, _), group)) in state.racks.iter().zip(&areas.groups).enumerate() {
        let area = Rect { h: group.h - GAP, ..group.inset(-PADDING, 0.0) };
        let mut lines = Rect { x: group.x + space::TIGHT, w: title_width(rows), ..area };
        let mut title = lines.cut_top(TITLE);
        if let Some(site) = state.view.sites.get(index) {
            let remark = match overhead(rows, state, index) - TITLE - GAP {
                0.0 if has_one_line(rows) => title.cut_right(title.w * REMARK_SHARE),
                height => lines.cut_top(height),
            };
            sites::draw_panel(state, &mut drawing.canvas, site, area, [title, remark]);
        } else if let Some(rack) = rack {
            rack::draw(state, &mut drawing.canvas, *rack, area, title);
        }
    }
}

/// Lists the round trips between sites at the bottom of the ring's `column`.
pub(super) fn draw_round_trips(rows: &Rows, state: &State<'_>, canvas: &mut Canvas<'_>, column: &mut Rect) {
    if state.has_sites() {
        let area = column.cut_bottom(sites::round_trips_height(state).min(column.h / 3.0));
        let width = sites::TRIPS_WIDTH.min(rows.table.x - PADDING - space::TIGHT - area.x);
        sites::draw_round_trips(state.view, canvas, Rect { w: width, ..area });
    }
}
