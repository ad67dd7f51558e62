//! The room that a scene is laid out for, and the factor by which the page enlarges the result.

use kraftscope_core::beats::Subject;

/// The smallest text that the back row can read, in CSS pixels.
const PROJECTED_TEXT: f64 = 22.0;
/// The smallest text of any scene, and of a close-up in a room of at least [`CLOSE_UP_WIDTH`].
const SMALLEST_TEXT: f64 = 13.0;
const CLOSE_UP_TEXT: f64 = 15.0;
const CLOSE_UP_WIDTH: f64 = 450.0;
/// In a narrower room, a scene shrinks its text.
const MIN_WIDTH: f64 = 320.0;

/// A size at which the placeholder has a picture.
struct Preset {
    width: f64,
    height: f64,
    /// Whether a lower stage takes it too, and scrolls.
    may_scroll: bool,
}

/// A stage takes the first that fits. `index.html` chooses its picture by the same rule.
const PRESETS: [Preset; 12] = [
    Preset { width: 1248.0, height: 560.0, may_scroll: false },
    Preset { width: 1366.0, height: 514.0, may_scroll: false },
    Preset { width: 1260.0, height: 460.0, may_scroll: false },
    Preset { width: 1024.0, height: 482.0, may_scroll: false },
    Preset { width: 1260.0, height: 390.0, may_scroll: true },
    Preset { width: 900.0, height: 390.0, may_scroll: true },
    Preset { width: 640.0, height: 500.0, may_scroll: false },
    Preset { width: 640.0, height: 342.0, may_scroll: true },
    Preset { width: 360.0, height: 510.0, may_scroll: false },
    Preset { width: 390.0, height: 370.0, may_scroll: false },
    Preset { width: 360.0, height: 330.0, may_scroll: true },
    Preset { width: 320.0, height: 330.0, may_scroll: true },
];

/// How a scene uses its stage.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Fit {
    /// It is laid out for the stage's own size.
    #[default]
    Exact,
    /// Its text is large enough for a projector.
    Projected,
    /// Like `Projected`, but a picture that is too tall is scaled down, because a remote cannot scroll.
    Whole,
    /// It matches the placeholder, so that nothing moves when the page starts.
    Placeholder,
}

/// The size of a layout.
#[derive(Clone, Copy, Debug)]
pub(super) struct Viewport {
    pub(super) size: (f64, f64),
    /// CSS pixels for each pixel of the room.
    pub(super) factor: f64,
}

impl Fit {
    /// The factor for a picture of this height, given the factor of its room.
    pub(super) fn factor_for(self, factor: f64, picture_height: f64, stage_height: f64) -> f64 {
        match self {
            Fit::Whole => factor.min((stage_height / picture_height).max(SMALLEST_TEXT / CLOSE_UP_TEXT)),
            Fit::Exact | Fit::Projected | Fit::Placeholder => factor,
        }
    }

    /// The room of a scene on a stage of this size.
    pub(super) fn viewport(self, subject: Subject, (width, height): (f64, f64)) -> Viewport {
        let enlarged = |factor: f64| Viewport { size: (width / factor, height / factor), factor };
        match self {
            Fit::Exact => enlarged(1.0),
            Fit::Projected | Fit::Whole => enlarged(projection(subject, width)),
            Fit::Placeholder => preset(width, height).unwrap_or_else(|| enlarged(1.0)),
        }
    }
}

fn projection(subject: Subject, width: f64) -> f64 {
    let for_close_up = PROJECTED_TEXT / CLOSE_UP_TEXT;
    if subject != Subject::Cluster && width / for_close_up >= CLOSE_UP_WIDTH {
        return for_close_up;
    }
    (PROJECTED_TEXT / SMALLEST_TEXT).min(width / MIN_WIDTH).max(1.0)
}

fn preset(width: f64, height: f64) -> Option<Viewport> {
    let preset = PRESETS.iter().find(|it| it.width <= width && (it.height <= height || it.may_scroll))?;
    let factor = (width / preset.width).min(height / preset.height).max(1.0);
    Some(Viewport { size: (preset.width, preset.height), factor })
}
