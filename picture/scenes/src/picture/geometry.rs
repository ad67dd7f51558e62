//! Points and rectangles.

/// A place.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Point {
    /// From the left.
    pub x: f64,
    /// From the top.
    pub y: f64,
}

impl Point {
    /// The place `x`, `y`.
    pub const fn new(x: f64, y: f64) -> Point {
        Point { x, y }
    }

    /// How far it is to `other`.
    pub fn distance(self, other: Point) -> f64 {
        let across = self.x - other.x;
        let down = self.y - other.y;
        (across * across + down * down).sqrt()
    }

    /// The place at `t` (0 to 1) of the way to `other`.
    pub(crate) fn towards(self, other: Point, t: f64) -> Point {
        Point::new(self.x + (other.x - self.x) * t, self.y + (other.y - self.y) * t)
    }
}

/// An upright rectangle.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Rect {
    /// Left edge.
    pub x: f64,
    /// Upper edge.
    pub y: f64,
    /// Width.
    pub w: f64,
    /// Height.
    pub h: f64,
}

impl Rect {
    /// The rectangle at `x`, `y` of this size.
    pub const fn new(x: f64, y: f64, w: f64, h: f64) -> Rect {
        Rect { x, y, w, h }
    }

    /// Right edge.
    pub fn right(&self) -> f64 {
        self.x + self.w
    }

    /// Lower edge.
    pub fn bottom(&self) -> f64 {
        self.y + self.h
    }

    /// The middle.
    pub fn middle(&self) -> Point {
        Point::new(self.x + self.w / 2.0, self.y + self.h / 2.0)
    }

    /// Whether `point` lies in it.
    pub fn contains(&self, point: Point) -> bool {
        (self.x..=self.right()).contains(&point.x) && (self.y..=self.bottom()).contains(&point.y)
    }

    /// Whether the two share more than an edge.
    pub fn overlaps(&self, other: &Rect) -> bool {
        self.x < other.right() && other.x < self.right() && self.y < other.bottom() && other.y < self.bottom()
    }

    /// Larger by `by` on every side (smaller when negative).
    #[must_use]
    pub fn grow(&self, by: f64) -> Rect {
        Rect::new(self.x - by, self.y - by, self.w + 2.0 * by, self.h + 2.0 * by)
    }
}

impl Rect {
    /// The rectangle of this size around `centre`.
    pub fn around(centre: Point, w: f64, h: f64) -> Rect {
        Rect::new(centre.x - w / 2.0, centre.y - h / 2.0, w, h)
    }

    /// The rectangle with these opposite corners.
    pub fn spanning(a: Point, b: Point) -> Rect {
        Rect::new(a.x.min(b.x), a.y.min(b.y), (a.x - b.x).abs(), (a.y - b.y).abs())
    }

    /// The smallest rectangle that contains both.
    #[must_use]
    pub fn union(self, other: Rect) -> Rect {
        let start = Point::new(self.x.min(other.x), self.y.min(other.y));
        Rect::spanning(start, Point::new(self.right().max(other.right()), self.bottom().max(other.bottom())))
    }

    /// Whether all of `other` lies in it.
    pub fn encloses(&self, other: &Rect) -> bool {
        self.contains(other.at(0.0, 0.0)) && self.contains(other.at(1.0, 1.0))
    }

    /// The point in it that is nearest to `to`.
    pub fn nearest(&self, to: Point) -> Point {
        Point::new(to.x.max(self.x).min(self.right()), to.y.max(self.y).min(self.bottom()))
    }

    /// The point at these fractions of its width and height.
    pub fn at(&self, across: f64, down: f64) -> Point {
        Point::new(self.x + self.w * across, self.y + self.h * down)
    }
}

impl Point {
    /// The fraction of the line from `from` to `to` at which that is nearest.
    fn projected(self, from: Point, to: Point) -> f64 {
        let line = to.by(-from.x, -from.y);
        let along = (self.x - from.x) * line.x + (self.y - from.y) * line.y;
        (along / (line.x * line.x + line.y * line.y).max(f64::EPSILON)).clamp(0.0, 1.0)
    }

    /// The point so far to the right and down.
    #[must_use]
    pub fn by(self, dx: f64, dy: f64) -> Point {
        Point::new(self.x + dx, self.y + dy)
    }
}

/// The most points of a [`Curve::Bends`].
const MAX_POINTS: usize = 6;
/// The number of straight legs that approximate a [`Curve::Smooth`].
const SMOOTH_LEGS: usize = 10;

/// A way from one point to another.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Curve {
    /// A cubic Bézier curve: start, two control points, end.
    Smooth([Point; 4]),
    /// Straight legs through these points. A shorter way repeats its last point.
    Bends([Point; MAX_POINTS]),
}

impl Default for Curve {
    fn default() -> Curve {
        Curve::Smooth([Point::default(); 4])
    }
}

impl Curve {
    /// A straight line.
    pub(crate) fn line(from: Point, to: Point) -> Curve {
        Curve::bent(from, to, 0.0, 0.0)
    }

    /// A curve whose middle is pulled aside by about three quarters of (`dx`, `dy`).
    pub(crate) fn bent(from: Point, to: Point, dx: f64, dy: f64) -> Curve {
        Curve::Smooth([from, from.towards(to, 0.25).by(dx, dy), from.towards(to, 0.75).by(dx, dy), to])
    }

    /// An S that leaves and arrives horizontally.
    pub(crate) fn level(from: Point, to: Point) -> Curve {
        let x = f64::midpoint(from.x, to.x);
        Curve::Smooth([from, Point::new(x, from.y), Point::new(x, to.y), to])
    }

    /// A turn that leaves `from` towards `corner`, and arrives from there.
    pub(crate) const fn turn(from: Point, corner: Point, to: Point) -> Curve {
        Curve::Smooth([from, corner, corner, to])
    }

    /// An arc that leaves and arrives horizontally, and reaches this far to the right of its ends.
    pub(crate) fn bow(from: Point, to: Point, reach: f64) -> Curve {
        let pull = reach * 4.0 / 3.0;
        Curve::Smooth([from, from.by(pull, 0.0), to.by(pull, 0.0), to])
    }

    /// An S that leaves and arrives vertically.
    pub(crate) fn upright(from: Point, to: Point) -> Curve {
        let y = f64::midpoint(from.y, to.y);
        Curve::Smooth([from, Point::new(from.x, y), Point::new(to.x, y), to])
    }

    /// Straight legs through at most six points.
    pub(crate) fn bends(points: &[Point]) -> Curve {
        let last = points.last().copied().unwrap_or_default();
        Curve::Bends(std::array::from_fn(|place| points.get(place).copied().unwrap_or(last)))
    }

    /// Its straight legs. A smooth curve is approximated.
    pub fn legs(&self) -> impl Iterator<Item = (Point, Point)> + use<> {
        let points: [Point; SMOOTH_LEGS + 1] = match *self {
            Curve::Smooth(points) => {
                std::array::from_fn(|place| split(points, place as f64 / SMOOTH_LEGS as f64)[3])
            }
            Curve::Bends(points) => std::array::from_fn(|place| points[place.min(MAX_POINTS - 1)]),
        };
        let legs = (1..points.len()).map(move |place| (points[place - 1], points[place]));
        // A way of no length still has a place.
        legs.enumerate()
            .filter(move |(place, (a, b))| a != b || (*place == 0 && points.iter().all(|point| point == a)))
            .map(|(_, leg)| leg)
    }

    /// The length of its legs.
    pub fn length(&self) -> f64 {
        self.legs().map(|(a, b)| a.distance(b)).sum()
    }

    /// Its last point.
    pub const fn end(&self) -> Point {
        match *self {
            Curve::Smooth([.., end]) | Curve::Bends([.., end]) => end,
        }
    }

    /// The direction in which it ends, in degrees.
    pub(crate) fn heading(&self) -> f64 {
        let (near, tip) = match self {
            Curve::Smooth(points) => (split(*points, 0.93)[3], self.end()),
            Curve::Bends(_) => self.legs().last().unwrap_or_default(),
        };
        (tip.y - near.y).atan2(tip.x - near.x).to_degrees()
    }

    /// The point at this fraction of its length.
    pub fn at(&self, t: f64) -> Point {
        self.until(t).end()
    }

    /// The part from its start to `t`.
    #[must_use]
    pub(crate) fn until(&self, t: f64) -> Curve {
        match *self {
            _ if t >= 1.0 => *self,
            Curve::Smooth(points) => Curve::Smooth(split(points, self.parameter(points, t))),
            Curve::Bends(mut points) => {
                let mut left = self.length() * t;
                for place in 1..MAX_POINTS {
                    let from = points[place - 1];
                    let length = points[place - 1].distance(points[place]);
                    if length > left {
                        points[place] = from.towards(points[place], left / length);
                    }
                    left = (left - length).max(0.0);
                }
                Curve::Bends(points)
            }
        }
    }

    /// The parameter of a smooth curve at this fraction of its length, so that things travel along it evenly.
    fn parameter(&self, points: [Point; 4], fraction: f64) -> f64 {
        if fraction <= 0.0 {
            return 0.0;
        }
        let mut left = self.length() * fraction;
        for (place, (from, to)) in self.legs().enumerate() {
            let length = from.distance(to);
            if left < length {
                // The speed changes along a leg, so the first estimate is corrected once.
                let estimate = (place as f64 + left / length) / SMOOTH_LEGS as f64;
                let error = left - from.distance(split(points, estimate)[3]);
                return (estimate + error / length / SMOOTH_LEGS as f64).clamp(0.0, 1.0);
            }
            left -= length;
        }
        1.0
    }

    /// The fraction of it at which it is nearest to `point`.
    pub(crate) fn nearest(&self, point: Point) -> f64 {
        let mut least = f64::MAX;
        let mut found = 0.0;
        let mut covered = 0.0;
        for (from, to) in self.legs() {
            let t = point.projected(from, to);
            let distance = from.towards(to, t).distance(point);
            let length = from.distance(to);
            if distance < least {
                least = distance;
                found = covered + t * length;
            }
            covered += length;
        }
        found / f64::max(covered, 1.0)
    }

    /// The least distance between it and an area.
    pub(crate) fn distance_to(&self, area: Rect) -> f64 {
        let corners = [area.at(0.0, 0.0), area.at(1.0, 0.0), area.at(1.0, 1.0), area.at(0.0, 1.0)];
        let of_leg = |(from, to): (Point, Point)| {
            let sides =
                corners.map(|at| (to.x - from.x) * (at.y - from.y) < (to.y - from.y) * (at.x - from.x));
            if Rect::spanning(from, to).overlaps(&area) && sides.contains(&true) && sides.contains(&false) {
                return 0.0;
            }
            let feet = corners.map(|corner| from.towards(to, corner.projected(from, to)));
            feet.into_iter()
                .chain([from, to])
                .map(|at| area.nearest(at).distance(at))
                .fold(f64::MAX, f64::min)
        };
        self.legs().map(of_leg).fold(f64::MAX, f64::min)
    }

    /// Whether it runs between the same two points as `other`, in either direction.
    pub(crate) fn has_ends_of(&self, other: &Curve) -> bool {
        let ends = [self.at(0.0), self.end()];
        ends.contains(&other.at(0.0)) && ends.contains(&other.end())
    }

    /// The same curve in the other direction.
    #[must_use]
    pub fn reversed(mut self) -> Curve {
        match &mut self {
            Curve::Smooth(points) => points.reverse(),
            Curve::Bends(points) => points.reverse(),
        }
        self
    }

    /// The curve at `t` of its change into `other`.
    pub(crate) fn towards(self, other: Curve, t: f64) -> Curve {
        match (self, other) {
            (Curve::Smooth(a), Curve::Smooth(b)) => {
                Curve::Smooth(std::array::from_fn(|n| a[n].towards(b[n], t)))
            }
            (Curve::Bends(a), Curve::Bends(b)) => {
                Curve::Bends(std::array::from_fn(|n| a[n].towards(b[n], t)))
            }
            _ => other,
        }
    }
}

/// The part of a cubic Bézier curve up to the parameter `t`, by de Casteljau's algorithm.
fn split([a, b, c, d]: [Point; 4], t: f64) -> [Point; 4] {
    let ab = a.towards(b, t);
    let bc = b.towards(c, t);
    let abc = ab.towards(bc, t);
    let bcd = bc.towards(c.towards(d, t), t);
    [a, ab, abc, abc.towards(bcd, t)]
}
