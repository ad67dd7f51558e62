//! The lanes of the Logs scene.

use super::{CELL_GAP, Sizes, Window, framed, readers, records, ruler};
use crate::canvas::{Canvas, Outline, Scene, TEXT};
use crate::geometry::{Curve, Point, Rect};
use crate::picture::{BOLD, Hit, Layer, Paint, Shape};
use crate::text::{fit, fit_partition, width_of};
use crate::{gauges, parts};
use kraftscope_core::view::PartitionView;
use kraftscope_tutorials::Sign;

/// The leader's log of each partition.
pub(super) fn draw(
    scene: &Scene<'_, '_>,
    canvas: &mut Canvas<'_>,
    rows: &[&PartitionView],
    first: Rect,
    sizes: Sizes,
) {
    for (place, row) in rows.iter().enumerate() {
        let Some(copy) = row.shown() else { continue };
        let area = Rect { y: first.y + place as f64 * (sizes.lane + sizes.gap), ..first };
        let log = &framed(scene.framing, row).shown().unwrap_or(copy).log;
        let (window, name) =
            (Window::new(area, sizes, log.start, log.end), canvas.stage.words.partition(row.partition));
        let replica = (row.partition, copy.broker);
        let home = gauges::ailment(scene, canvas, replica, copy.health).map(|(text, paint)| {
            (format!("{} {}", canvas.name(copy.broker), gauges::brief(canvas, text)), paint)
        });
        let home = home.or_else(|| {
            scene
                .shows(Sign::Brokers)
                .then(|| (canvas.count("on", canvas.stage.words.node(copy.broker)), Paint::Quiet))
        });
        let (home, paint) = home.unwrap_or((String::new(), Paint::Quiet));
        let corner = area.at(0.0, 0.0);
        let (named, below) = if canvas.narrow {
            (corner.by(10.0, 13.0), corner.by(160.0, 13.0))
        } else {
            (
                area.at(0.0, 0.5).by(12.0, if home.is_empty() { 0.0 } else { -12.0 }),
                area.at(0.0, 0.5).by(12.0, 13.0),
            )
        };
        let limits = gauges::describe(scene, canvas, (Some(row.partition), copy.broker));
        canvas.anchor(copy.broker, area, Outline::Card, &[&name, &home, &limits]);
        let title = Shape::text(named, fit_partition(&name, 136.0, 18.0), 18.0, Paint::Ink).bold();
        canvas.target(
            Hit::Partition(row.partition),
            title.text_area().unwrap_or_default().grow(3.0),
            name.clone(),
        );
        let health = scene.health(row.partition, copy);
        canvas.add(format!("lane {name}"), Layer::Body, Some(copy.broker), vec![parts::body(area, health)]);
        let shapes = vec![
            parts::head(area, sizes.head(), health),
            title,
            Shape::text(below, fit(&home, 134.0, TEXT), TEXT, paint),
        ];
        canvas.add(format!("head {name}"), Layer::Front, Some(copy.broker), shapes);
        ruler(canvas, &name, window, area.y - 11.0, place == 0 && !canvas.narrow);
        records(scene, canvas, (row, copy), area, (sizes, window));
        readers(scene, canvas, row, window, area.y - 11.0);
        if let Some(stable) = copy.log.last_stable.filter(|stable| *stable < copy.log.end) {
            let x = window.edge(stable) - CELL_GAP / 2.0;
            let line = Shape::curve(
                Curve::line(Point::new(x, area.y + sizes.inset.1 - 4.0), Point::new(x, area.bottom() + 4.0)),
                Paint::Lead,
                3.0,
            );
            let text = canvas.say("lso");
            let at =
                Point::new((x + 4.0).min(area.right() - width_of(&text, TEXT) * BOLD), area.bottom() + 6.0);
            let label = Shape::text(at, text, TEXT, Paint::Lead).bold();
            canvas.add(format!("lso {name}"), Layer::Marker, None, vec![line, label]);
        }
        gauges::draw(scene, canvas, replica, sizes.strip(area, canvas.narrow));
    }
}
