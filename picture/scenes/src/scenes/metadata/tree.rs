//! ZooKeeper's store: the znodes with their values, versions and watches.

use super::plan::Plan;
use super::ports::{Concern, Ports};
use super::{Context, draw_title, emphasise, rows};
use crate::geometry::{Curve, Point, Rect};
use crate::parts;
use crate::parts::canvas::{Anchor, Canvas};
use crate::parts::facts::{self, Fact};
use crate::parts::figure::{self, Figure};
use crate::parts::slots::Align;
use crate::picture::icons::HEART;
use crate::picture::layout::{space, stroke};
use crate::picture::place::Place;
use crate::picture::{Hit, Layer, Paint, Shape};
use crate::state::metadata::state::{Store, TreeStore};
use crate::state::metadata::wording;
use crate::state::servers::controller_broker;
use crate::text::{bold_width_of, width_of};
use kraftscope_core::beats::{Kind, Part};
use kraftscope_core::note::Note;
use kraftscope_core::sort::Order;
use kraftscope_core::view::show_path;
use kraftscope_core::znode::{Data, Path, SessionId, ZooKeeperError};
use kraftscope_core::zookeeper::Znode;
use kraftscope_words::caption::distinct;

/// From this width, the panel has larger text and deeper indentation.
const ROOMY_FROM: f64 = 600.0;
/// The width of the column of paths, in ems.
const PATH_EMS: f64 = 11.0;
const ROOMY_PATH_EMS: f64 = 15.0;
/// The height of a row on a phone, and on a low, a usual and a tall stage.
const NARROW_ROW: f64 = 24.0;
const LOW_ROW: f64 = 34.0;
const ROW: f64 = 42.0;
const TALL_ROW: f64 = 50.0;
const MAX_VALUE_HEIGHT: f64 = 34.0;
const LOW_BELOW: f64 = 380.0;
const TALL_FROM: f64 = 560.0;

struct Panel<'p> {
    context: &'p Context<'p>,
    store: &'p TreeStore,
    size: f64,
    padding: f64,
    path_width: f64,
}

pub(super) fn draw(context: &Context<'_>, canvas: &mut Canvas<'_>, store: &TreeStore, plan: &Plan) -> Ports {
    let stage = &context.stage;
    let servers = context.scene.view.zookeepers.len();
    let serving =
        stage.fill("meta.serving", &[("n", store.serving.to_string()), ("all", servers.to_string())]);
    let tone = if 2 * store.serving > servers { Paint::Quiet } else { Paint::Bad };
    let mut title = plan.store_title.inset(space::TIGHT, 0.0);
    let name = stage.text("meta.tree");
    let words =
        bold_width_of(&name, canvas.fonts.name) + space::WIDE + width_of(&serving, canvas.fonts.small);
    draw_servers(context, canvas, &mut title, plan.store.y - plan.store_title.y - space::HAIR, words);
    draw_title(context, canvas, title, name, &Fact::new(serving, tone));

    let fonts = canvas.fonts;
    let panel = if plan.store.w >= ROOMY_FROM {
        Panel {
            context,
            store,
            size: fonts.text,
            padding: space::LOOSE,
            path_width: ROOMY_PATH_EMS * fonts.text,
        }
    } else {
        let padding = if canvas.narrow { space::TIGHT } else { space::SNUG };
        Panel { context, store, size: fonts.small, padding, path_width: PATH_EMS * fonts.small }
    };
    let mut inner = plan
        .store
        .inset(panel.padding + space::HAIR, if canvas.narrow { space::HAIR } else { space::NORMAL });
    let legend_height = inner.cut_bottom(fonts.label_height(1)).h;
    let height = match plan.store.h {
        _ if canvas.narrow => NARROW_ROW,
        ..LOW_BELOW => LOW_ROW,
        TALL_FROM.. => TALL_ROW,
        _ => ROW,
    };
    let outcome = if let Store::Tree(outcome) = &context.outcome.store { outcome } else { store };
    let mut shown = Vec::new();
    let mut ports = Ports::default();
    // The lower edge of the latest row at each depth.
    let mut parents = [inner.y; 3];
    for path in rows::choose(context, outcome, (inner.h / height) as usize) {
        // A znode that the beat creates has its row from the start, so that the write has somewhere to go.
        let row = inner.cut_top(height);
        ports.rows.push((Concern::Znode(path), row));
        if panel.znode(path).is_some() || path == Path::Controller || panel.is_deleted(path) {
            shown.extend(panel.draw_row(canvas, path, row, &mut parents));
        }
    }
    let margin = plan.store.bottom() - inner.bottom() - legend_height;
    ports.remainder = inner.cut_top(legend_height);
    ports.shelf = Rect { h: inner.y + margin - plan.store.y, ..plan.store };
    panel.draw_legend(canvas, ports.remainder, &shown);
    ports
}

/// Draws the servers at the start of the title's line, and removes their area from it. One figure represents them all
/// if they would not leave the width of its `words`.
fn draw_servers(context: &Context<'_>, canvas: &mut Canvas<'_>, line: &mut Rect, size: f64, words: f64) {
    let scene = context.scene;
    let servers = &scene.view.zookeepers;
    let pitch = size + space::TIGHT;
    let has_room = servers.len() as f64 * pitch + words <= line.w;
    let mut next = || Rect::around(line.cut_left(pitch).middle(), size, size);
    if has_room {
        for server in servers {
            let square = next();
            Figure::of(scene, server.id, server.health).draw(canvas, server.id, square);
            canvas.anchors.push(Anchor { place: server.id.into(), area: square });
            canvas.target(Hit::Node(server.id), square, String::new());
        }
    } else {
        // The title names it, and it is too small for letters.
        let shapes = Figure::new(figure::Kind::ZooKeeper).shapes(next(), size);
        canvas.add("ensemble", Layer::Front, None, shapes);
    }
    line.cut_left(space::SNUG);
}

impl Panel<'_> {
    fn znode(&self, path: Path) -> Option<&Znode> {
        self.store.database.tree().get(path)
    }

    /// The facts about a znode in the beat and in its change, as far as they have happened.
    fn facts(&self, path: Path) -> impl DoubleEndedIterator<Item = &Part> {
        let scene = self.context.scene;
        let parts = scene.beat.into_iter().flat_map(|beat| &beat.parts);
        parts.filter(move |part| part.znode() == Some(path) && part.at.event <= scene.view.event)
    }

    fn is_dimmed(&self, path: Path) -> bool {
        let row = if let Path::Broker(_) = path { Path::BrokerIds } else { path };
        self.context.focus.is_dimmed(&Concern::Znode(row))
    }

    fn is_deleted(&self, path: Path) -> bool {
        self.znode(path).is_none() && self.facts(path).any(|part| part.changed_znode().is_some())
    }

    /// Returns the znodes that the row shows.
    fn draw_row(
        &self,
        canvas: &mut Canvas<'_>,
        path: Path,
        mut row: Rect,
        parents: &mut [f64; 3],
    ) -> Vec<Path> {
        let stage = &self.context.stage;
        let whole = row;
        let full_path = show_path(path, stage.words.topics);
        let (depth, name) = match path {
            Path::Topic(topic) => (1, format!("/{}", stage.words.topic(topic))),
            Path::PartitionState(partition) => (2, format!("/partitions/{}/state", partition.partition)),
            _ => (0, full_path.clone()),
        };
        let step = 2.0 * self.padding + space::TIGHT;
        let indent = depth as f64 * step;
        let start = row.at(0.0, 0.5).by(indent, 0.0);
        parents[depth] = start.y + self.size * 0.7;
        if depth > 0 {
            let x = start.x - step + space::TIGHT;
            let branch = Curve::bends(&[
                Point::new(x, parents[depth - 1]),
                Point::new(x, start.y),
                start.by(-space::TIGHT, 0.0),
            ]);
            canvas.add(
                format!("branch {path}"),
                Layer::Wire,
                None,
                vec![Shape::curve(branch, Paint::Faint, stroke::THIN)],
            );
        }
        let column = row.cut_left(
            (indent + width_of(&name, self.size) + self.padding)
                .clamp(self.path_width, row.w.max(self.path_width)),
        );
        let is_dimmed = self.is_dimmed(path);
        let name = Shape::text(start, name, self.size, if is_dimmed { Paint::Quiet } else { Paint::Ink })
            .fitted(column.w - indent);
        canvas.add(format!("record path {path}"), Layer::Record, None, vec![name]);

        let value = match self.znode(path) {
            Some(znode) => wording::data(stage, &znode.data),
            None => stage.text(if self.is_deleted(path) { "meta.deleted" } else { "meta.absent" }),
        };
        let remark = self.remark(path);
        let spoken = [full_path.as_str(), &value, remark.as_ref().map_or("", |remark| &remark.text)];
        let spoken: Vec<&str> = spoken.into_iter().filter(|text| !text.is_empty()).collect();
        canvas.target(Hit::Znode(path), whole, spoken.join(&canvas.stage.text("say.comma")));
        let mut shown = vec![path];
        if path == Path::BrokerIds {
            shown.extend(self.draw_brokers(canvas, &mut row));
        } else if !value.is_empty() && row.w > 4.0 * self.size {
            self.draw_value(canvas, path, value, &mut row);
        }
        if is_dimmed && !stage.viewer.details {
            return shown;
        }
        for text in facts::in_line(remark.as_slice(), row, canvas.fonts.small) {
            let text = text.moved_to(row.at(1.0, 0.5)).aligned(1.0);
            canvas.add(format!("record remark {path}"), Layer::Record, None, vec![text]);
        }
        shown
    }

    /// The brokers' znodes that fit, preferring those that the change concerns.
    fn draw_brokers(&self, canvas: &mut Canvas<'_>, row: &mut Rect) -> Vec<Path> {
        let stage = &self.context.stage;
        let mut brokers: Vec<_> = self.context.scene.view.brokers.iter().map(|broker| broker.id).collect();
        brokers.order_by(|broker| {
            let path = Path::Broker(*broker);
            stage.viewer.selected != Some(Hit::Znode(path))
                && self.facts(path).all(|part| part.changed_znode().is_none())
        });
        let mut chips = Vec::new();
        let mut spare = row.w - 2.0 * self.size;
        let mut omitted = 0;
        for broker in brokers {
            let path = Path::Broker(broker);
            let text = match self.znode(path) {
                Some(_) => format!("/{}", broker.number()),
                None if self.is_deleted(path) => {
                    format!("/{} {}", broker.number(), stage.text("meta.deleted"))
                }
                None => continue,
            };
            spare -= self.value_width(path, &text) + space::TIGHT;
            if spare >= 0.0 {
                chips.push((path, text));
            } else {
                omitted += usize::from(self.znode(path).is_some());
            }
        }
        chips.order();
        for (path, text) in &chips {
            let area = self.draw_value(canvas, *path, text.clone(), row);
            canvas.target(Hit::Znode(*path), area, format!("{}{text}", Path::BrokerIds));
        }
        if omitted > 0 {
            let text = Shape::text(
                row.cut_left(2.0 * self.size).at(0.0, 0.5),
                format!("+{omitted}"),
                self.size,
                Paint::Quiet,
            );
            canvas.add("record more ids", Layer::Record, None, vec![text]);
        }
        chips.into_iter().map(|(path, _)| path).collect()
    }

    fn heart_width(&self, path: Path) -> f64 {
        let is_ephemeral = self.znode(path).is_some_and(|znode| znode.stat.ephemeral_owner != SessionId(0));
        if is_ephemeral { self.size + self.padding / 2.0 } else { 0.0 }
    }

    fn value_width(&self, path: Path, text: &str) -> f64 {
        (bold_width_of(text, self.size) + self.heart_width(path) + 2.0 * self.padding).ceil()
    }

    /// Draws a value at the start of `row`, and removes its area from that.
    fn draw_value(&self, canvas: &mut Canvas<'_>, path: Path, text: String, row: &mut Rect) -> Rect {
        let margin = (row.h / 10.0).round().max((row.h - MAX_VALUE_HEIGHT) / 2.0);
        let area = row.cut_left(self.value_width(path, &text).min(row.w)).inset(0.0, margin);
        row.cut_left(space::TIGHT);
        let is_changed = self.facts(path).any(|part| part.changed_znode().is_some());
        let is_dimmed = self.is_dimmed(path);
        let (ground, edge, ink) = match self.znode(path) {
            Some(_) => {
                let edge = if is_changed && !is_dimmed { self.context.tone } else { Paint::None };
                (
                    self.context.tile(area, is_dimmed),
                    parts::record_box(area, Paint::None).edged(edge, stroke::MEDIUM),
                    Paint::Ink,
                )
            }
            None => (
                parts::record_box(area, Paint::BadBed),
                parts::record_box(area, Paint::None).edged(Paint::Bad, stroke::THIN).dashed(),
                Paint::Bad,
            ),
        };
        let inner = area.inset(self.padding, 0.0);
        let mut shapes = vec![
            ground,
            edge,
            emphasise(Shape::text(inner.at(0.0, 0.5), text, self.size, ink), is_dimmed).fitted(inner.w + 1.0),
        ];
        if self.heart_width(path) > 0.0 {
            shapes.push(Shape::icon(
                HEART,
                inner.at(1.0, 0.5).by(-self.size / 2.0, 0.0),
                self.size / 20.0,
                if is_dimmed { Paint::Quiet } else { Paint::Heart },
            ));
        }
        canvas.add(format!("record value {path}"), Layer::Record, None, shapes);
        area
    }

    /// What has just happened to a znode, or else who watches it, or else its version.
    fn remark(&self, path: Path) -> Option<Fact> {
        let stage = &self.context.stage;
        let fact = |key: &str, value: String, paint| {
            Fact::new(stage.count(key, &value), paint).or_brief(stage.count(&format!("{key}.brief"), &value))
        };
        let latest = self.facts(path).max_by_key(|part| part.at);
        if latest.is_some_and(|part| part.kind == Some(Kind::Watch)) {
            return Some(fact("meta.fired", String::new(), Paint::ZooKeeper));
        }
        let is_read = latest.is_some_and(|part| part.kind == Some(Kind::ZnodeRead));
        let Some(znode) = self.znode(path) else {
            return is_read.then(|| Fact::new(stage.text("meta.was-read.brief"), Paint::Blue));
        };
        let version = znode.stat.version;
        let watchers =
            distinct(self.store.watches.iter().filter(|watch| watch.0 == path).map(|watch| watch.1));
        Some(match latest.and_then(Part::note) {
            _ if is_read => fact("meta.was-read", version.to_string(), Paint::Blue),
            Some(Note::ZnodeWriteRefused { error, .. }) if error != ZooKeeperError::BadVersion => {
                Fact::new(stage.text("meta.unchanged"), Paint::Bad)
            }
            Some(Note::ZnodeWriteRefused { .. }) => fact("meta.refused", version.to_string(), Paint::Bad),
            Some(Note::ZnodeChanged { .. }) if version > 0 => {
                fact("meta.version", format!("{}→{version}", version - 1), Paint::ZooKeeper)
            }
            Some(Note::ZnodeCreated { .. }) => fact("meta.created", String::new(), Paint::ZooKeeper),
            _ if watchers.is_empty() && znode.data == Data::Empty => return None,
            _ if watchers.is_empty() => fact("meta.version", version.to_string(), Paint::Quiet),
            _ if watchers == controller_broker(self.context.scene.view).as_slice() => {
                fact("meta.watched", stage.text("meta.the-controller"), Paint::Quiet)
            }
            _ => fact("meta.watched", stage.words.list(&watchers), Paint::Quiet),
        })
    }

    /// Explains the heart, and counts the znodes that are not shown. That count leads to each of them in turn.
    fn draw_legend(&self, canvas: &mut Canvas<'_>, mut line: Rect, shown: &[Path]) {
        let stage = &self.context.stage;
        let size = canvas.fonts.small;
        let tree = self.store.database.tree();
        let hidden = || tree.iter().map(|(path, _)| path).filter(|path| !shown.contains(path));
        let next = match stage.viewer.selected {
            Some(Hit::Znode(selected)) => hidden().find(|path| *path > selected),
            _ => None,
        };
        if let Some(next) = next.or_else(|| hidden().next()) {
            let count =
                tree.znode_count() as usize - shown.iter().filter(|path| tree.get(**path).is_some()).count();
            let text = stage.count("meta.more-znodes", count);
            let area = line
                .cut_right(width_of(&stage.count("meta.more-znodes", count.max(10)), size) + space::NORMAL);
            canvas.target(Hit::Znode(next), area, text.clone());
            canvas.add(
                "more znodes",
                Layer::Note,
                None,
                vec![Shape::text(area.at(1.0, 0.5), text, size, Paint::Quiet).aligned(1.0)],
            );
        }
        canvas.reserve_slot(Place::ZooKeeper, line, Align::Left);
        let heart =
            Shape::icon(HEART, line.cut_left(size + space::SNUG).at(0.4, 0.5), size / 20.0, Paint::Heart);
        let meaning = Fact::new(stage.text("meta.ephemeral"), Paint::Quiet)
            .or_brief(stage.text("meta.ephemeral.brief"));
        let mut shapes = facts::in_line(&[meaning], line, size);
        shapes.push(heart);
        canvas.add_idle(Place::ZooKeeper, shapes);
    }
}
