//! The rules that keep every frame of every scene readable.

use crate::checks::{CheckResult, require, texts};
use kraftscope_core::beats::{Beat, Subject};
use kraftscope_core::id::{NodeId, NodeKind};
use kraftscope_core::note::Value;
use kraftscope_scenes::geometry::{Point, Rect};
use kraftscope_scenes::{Form, Hit, Item, Layer, Paint, Picture, Shape, Stage};
use kraftscope_words::Sign;

pub(crate) fn shifted(area: Rect, item: &Item) -> Rect {
    Rect { x: area.x + item.shift.x, y: area.y + item.shift.y, ..area }
}

/// The visible shapes in the order in which they are painted.
fn shapes(picture: &Picture) -> Vec<(&Item, &Shape)> {
    let all =
        picture.painted().into_iter().flat_map(|item| item.shapes.iter().map(move |shape| (item, shape)));
    all.filter(|(item, shape)| item.opacity * shape.opacity > 0.0).collect()
}

/// The area in which a shape hides what is below it.
pub(crate) fn cover(item: &Item, shape: &Shape) -> Option<Rect> {
    let area = match shape.form {
        Form::Box(area, _) if ![Paint::None, Paint::Hatch].contains(&shape.fill) => area,
        Form::Icon(_, at, scale, 0.0) if !item.key.ends_with("trail") => {
            Rect::around(at, 18.0 * scale, 16.0 * scale)
        }
        // An arrowhead lies behind its tip.
        Form::Icon(_, at, scale, turn) => {
            let (sin, cos) = turn.to_radians().sin_cos();
            Rect::around(at.by(-5.0 * scale * cos, -5.0 * scale * sin), 12.0 * scale, 12.0 * scale)
        }
        _ => shape.text_area()?,
    };
    Some(shifted(area, item))
}

/// A record may move over another record, but over no other text.
fn is_record(item: &Item) -> bool {
    item.key.starts_with("parcel") || item.key.starts_with("record")
}

/// Every text is inside the picture, and nothing is painted over it.
pub(crate) fn uncovered(picture: &Picture) -> CheckResult {
    let shapes = shapes(picture);
    let whole = Rect::new(0.0, 0.0, picture.width, picture.height).grow(0.5);
    for (place, (item, shape)) in shapes.iter().enumerate() {
        let Form::Text { text, .. } = &shape.form else { continue };
        let Some(area) = shape.text_area() else { continue };
        let area = shifted(area, item);
        require(whole.encloses(&area), || format!("'{text}' is outside"))?;
        let is_exempt = |other: &Item| {
            let is_image = other.key.starts_with("mark") && other.layer == Layer::Trail;
            // A record in motion may pass behind a card or a label.
            let is_passing = item.key.starts_with("parcel") && other.layer >= Layer::Front;
            other.key == item.key || is_passing || (is_record(item) && (is_record(other) || is_image))
        };
        let letters = letters(area);
        let above = shapes[place + 1..].iter().filter(|(other, _)| !is_exempt(other));
        let mut covers =
            above.filter(|(other, shape)| cover(other, shape).is_some_and(|cover| cover.overlaps(&letters)));
        covers
            .next()
            .map_or(Ok(()), |(other, _)| Err(format!("{} is under {}: '{text}'", kind(item), kind(other))))?;
    }
    Ok(())
}

/// Letters do not fill their line, so a shape may touch it.
pub(crate) fn letters(line: Rect) -> Rect {
    Rect::new(line.x + 0.5, line.y + 1.5, line.w - 1.0, line.h - 3.0)
}

/// Whether a card is on its way to another place. It is then raised to the top layer, and passes over the others.
pub(crate) fn is_reordering(picture: &Picture) -> bool {
    picture.items.iter().any(|item| item.layer == Layer::Label && !item.key.ends_with("label"))
}

/// A lesson that hides the brokers names no server.
pub(crate) fn is_hidden(stage: &Stage<'_>, node: NodeId) -> bool {
    stage.hidden.contains(&Sign::Brokers) && !node.is_client()
}

pub(crate) fn is_message(item: &Item) -> bool {
    ["flight", "cut", "route", "pulse", "message"].iter().any(|prefix| item.key.starts_with(prefix))
}

/// At rest, every text is opaque.
pub(crate) fn unfaded(picture: &Picture) -> CheckResult {
    for (item, shape) in shapes(picture) {
        require(item.opacity * shape.opacity == 1.0 || shape.text_area().is_none(), || kind(item))?;
    }
    Ok(())
}

/// The straight pieces of a line, or of the edge of a box.
fn legs(shape: &Shape) -> Vec<(Point, Point)> {
    match shape.form {
        _ if shape.stroke.0 == Paint::None => Vec::new(),
        Form::Curve(curve) => curve.legs().collect(),
        Form::Box(area, radius) => {
            let radius = radius.min(area.w / 2.0).min(area.h / 2.0);
            let horizontal = |y| (Point::new(area.x + radius, y), Point::new(area.right() - radius, y));
            let vertical = |x| (Point::new(x, area.y + radius), Point::new(x, area.bottom() - radius));
            vec![horizontal(area.y), horizontal(area.bottom()), vertical(area.x), vertical(area.right())]
        }
        _ => Vec::new(),
    }
}

fn crosses(from: Point, to: Point, area: Rect) -> bool {
    let is_left =
        |corner: Point| (to.x - from.x) * (corner.y - from.y) < (to.y - from.y) * (corner.x - from.x);
    let corners =
        || [area.at(0.0, 0.0), area.at(0.0, 1.0), area.at(1.0, 0.0), area.at(1.0, 1.0)].map(is_left);
    Rect::spanning(from, to).overlaps(&area) && corners().contains(&true) && corners().contains(&false)
}

/// No line or edge of the chosen items runs through a text, unless the text has an opaque ground above the line.
pub(crate) fn uncrossed(picture: &Picture, is_chosen: fn(&Item) -> bool) -> CheckResult {
    let shapes = shapes(picture);
    let mut texts = Vec::new();
    for (depth, (item, shape)) in shapes.iter().enumerate() {
        texts.extend(shape.text_area().map(|area| (depth, letters(shifted(area, item)))));
    }
    for (line_depth, (item, shape)) in shapes.iter().enumerate().filter(|(_, (item, _))| is_chosen(item)) {
        let moved = |point: Point| point.by(item.shift.x, item.shift.y);
        for (from, to) in legs(shape) {
            for (depth, area) in texts.iter().filter(|(_, area)| crosses(moved(from), moved(to), *area)) {
                let mut between = shapes.get(line_depth + 1..*depth).into_iter().flatten();
                let has_ground = between
                    .any(|(item, shape)| cover(item, shape).is_some_and(|ground| ground.encloses(area)));
                require(has_ground, || format!("{} crosses {}", kind(item), kind(shapes[*depth].0)))?;
            }
        }
    }
    Ok(())
}

/// An item's key without its numbers.
pub(crate) fn kind(item: &Item) -> String {
    item.key.split(' ').filter(|word| !word.contains(char::is_numeric)).collect::<Vec<_>>().join(" ")
}

/// No text but a record's has lost its end.
pub(crate) fn unclipped(picture: &Picture) -> CheckResult {
    let words = picture
        .items
        .iter()
        .filter(|item| !is_record(item) && item.layer != Layer::Trail)
        .flat_map(Item::texts);
    words
        .map(|(text, _)| text)
        .find(|text| text.ends_with('…'))
        .map_or(Ok(()), |text| Err(format!("'{text}'")))
}

/// The line of a message or a link passes through no process or replica but those at its ends.
pub(crate) fn lines_avoid_others(picture: &Picture) -> CheckResult {
    for (item, shape) in shapes(picture).into_iter().filter(|(item, _)| is_message(item)) {
        let Form::Curve(curve) = shape.form else { continue };
        let points: Vec<Point> = (0..=60).map(|step| curve.at(f64::from(step) / 60.0)).collect();
        for target in
            picture.targets.iter().filter(|target| matches!(target.hit, Hit::Node(_) | Hit::Replica(..)))
        {
            let is_end = [points[0], points[60]].iter().any(|end| target.area.grow(12.0).contains(*end));
            let body = target.area.grow(-3.0);
            let is_circle = target.area.w == target.area.h;
            let is_inside =
                |at: &Point| body.contains(*at) && !(is_circle && at.distance(body.middle()) > body.w / 2.0);
            let is_crossed = points.iter().any(is_inside);
            require(is_end || !is_crossed, || {
                format!("{} crosses a {:?}", kind(item), target.hit.node().map(|node| node.kind()))
            })?;
        }
    }
    Ok(())
}

/// Every process that the caption names is drawn or named, and so is the partition of a beat in the Cluster scene.
pub(crate) fn on_screen(stage: &Stage<'_>, beat: &Beat, last: &Picture) -> CheckResult {
    let is_written =
        |name: &str| texts(last).iter().any(|(text, _)| text.to_lowercase().contains(&name.to_lowercase()));
    for node in stage.caption(beat).phrases.iter().filter_map(|phrase| phrase.node) {
        let is_drawn = last.targets.iter().any(|target| target.hit == Hit::Node(node));
        let name =
            if node.kind() == NodeKind::ZooKeeper { "ZooKeeper".to_owned() } else { stage.words.node(node) };
        require(is_drawn || is_hidden(stage, node) || is_named(last, &name), || {
            format!("'{}' lacks {node}", stage.caption(beat).sentence())
        })?;
    }
    let fields = beat.main().filter_map(|part| part.note()).flat_map(|note| note.fields());
    let mut partitions =
        fields.filter_map(|(_, value)| if let Value::Partition(id) = value { Some(id) } else { None });
    let partition = if stage.subject == Subject::Cluster { partitions.next() } else { None };
    let name = partition.map(|partition| stage.words.partition(partition));
    require(name.as_ref().is_none_or(|name| name.starts_with("__") || is_written(name)), || {
        format!("{:?} lacks {name:?}", beat.kind)
    })
}

/// Whether a text has this name, as `broker 3` or in a list such as `brokers 1 and 3`.
pub(crate) fn is_named(picture: &Picture, name: &str) -> bool {
    let name = name.to_lowercase();
    let (kind, number) = name.split_once(' ').unwrap_or((&name, ""));
    let labels = picture.items.iter().filter(|item| item.key.ends_with("label")).flat_map(Item::texts);
    let labels = labels.map(|(text, _)| text.to_lowercase()).collect::<Vec<_>>().join(" ");
    texts(picture).iter().any(|(text, _)| text.to_lowercase().contains(&name))
        || (labels.contains(kind) && labels.split(|c: char| !c.is_ascii_digit()).any(|part| part == number))
}
