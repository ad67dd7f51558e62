//! The room that a scene is laid out for, and the factor by which the page enlarges the result.
//!
//! For a projector, a presentation lays the scene out for a smaller area, in the compact form of the wide layout, and
//! enlarges it until its labels have 20 px. When a card opens below a scene, there or on a phone, the scene
//! keeps its layout and scrolls. The first screen is laid out for the size of the loading picture, so nothing jumps
//! at the start.

use kraftscope_core::beats::Subject;
use kraftscope_scenes::{NARROW_BELOW, SIDE_BY_SIDE, THREE_COLUMNS};

/// The size of secondary labels on a projector, in CSS pixels, and the least that they have in a crowded picture.
const PROJECTED_TEXT: f64 = 20.0;
const MIN_PROJECTED_TEXT: f64 = 18.0;
/// The stage of a 1280 x 720 projector. A larger one shows the same picture, enlarged.
const PROJECTOR_STAGE: (f64, f64) = (1280.0, 520.0);
/// A stage that is narrower than this is a phone's, even in a presentation.
const MIN_PROJECTOR_WIDTH: f64 = 600.0;
/// The smallest text in a projected pane, whose single column has space for larger text.
const PANE_TEXT: f64 = 22.0;
/// The smallest text of any scene, and of a close-up in a room of at least [`CLOSE_UP_WIDTH`].
const SMALLEST_TEXT: f64 = 13.0;
const CLOSE_UP_TEXT: f64 = 15.0;
const CLOSE_UP_WIDTH: f64 = 450.0;
/// A smaller picture would be harder to read than one with another layout.
const MIN_FACTOR_BESIDE_CARDS: f64 = 0.75;
/// The height that the Metadata scene needs with its halves stacked.
const STACKED_METADATA_HEIGHT: f64 = 500.0;
/// The least height that a scene above bars is laid out for, and how far it may shrink to get it.
const HEIGHT_ABOVE_BARS: f64 = 392.0;
const MIN_FACTOR_ABOVE_BARS: f64 = 0.7;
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
pub(crate) enum Fit {
    /// It is laid out for the stage's own size.
    #[default]
    Exact,
    /// It has the wide layout, enlarged. A picture that is too tall shrinks as far as its labels allow.
    Projected,
    /// It is one of several on a projector.
    ProjectedPane,
    /// It shares the stage with the bars of a comparison, and shrinks instead of scrolling.
    AboveBars,
    /// The same on a projector, where it is also enlarged.
    ProjectedAboveBars,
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

/// The size of a stage, and what open cards have taken from it.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct StageSize {
    pub(super) width: f64,
    pub(super) height: f64,
    cards_width: f64,
    /// The height before a card opened below the stage. The card may also replace a caption, so it cannot be measured.
    full_height: f64,
}

impl StageSize {
    /// Takes a new measurement of the stage, and of the width and height of its cards.
    pub(super) fn resize(&mut self, (width, height): (f64, f64), (cards_width, cards_height): (f64, f64)) {
        let keeps_layout = cards_height > 0.0 && (width - self.width).abs() < 1.0;
        let full_height = if keeps_layout { self.full_height.max(height) } else { height };
        *self = StageSize { width, height, cards_width, full_height };
    }

    /// Whether a card has taken a part of the height that the scene is laid out for.
    pub(super) fn is_shortened(self) -> bool {
        self.height < self.full_height
    }
}

impl Fit {
    /// The factor for a picture of this height, given the factor of its room.
    pub(super) fn factor_for(self, subject: Subject, factor: f64, height: f64, stage: StageSize) -> f64 {
        match self {
            Fit::Projected => {
                factor.min((stage.height / height).max(MIN_PROJECTED_TEXT / label_size(subject)))
            }
            Fit::AboveBars | Fit::ProjectedAboveBars => {
                factor.min((stage.height / height).max(MIN_FACTOR_ABOVE_BARS))
            }
            Fit::Exact | Fit::ProjectedPane | Fit::Placeholder => factor,
        }
    }

    /// Like [`Fit::viewport`], but the scene keeps the layout that it had without cards. A wide close-up shrinks beside
    /// them, and a scene above them scrolls.
    pub(super) fn with_cards(self, subject: Subject, stage: StageSize) -> Viewport {
        let StageSize { width, full_height: height, cards_width: cards, .. } = stage;
        if self == Fit::Exact && subject == Subject::Metadata && height < STACKED_METADATA_HEIGHT {
            // An embed is often too narrow for both halves, and too low to stack them.
            let factor = SMALLEST_TEXT / CLOSE_UP_TEXT;
            if width < SIDE_BY_SIDE && width / factor >= SIDE_BY_SIDE {
                return Viewport { size: (width / factor, height / factor), factor };
            }
        }
        let room = (width + cards).min(THREE_COLUMNS);
        let factor = width / room;
        let was_wide = self == Fit::Exact && subject != Subject::Cluster && room >= SIDE_BY_SIDE;
        if was_wide && (MIN_FACTOR_BESIDE_CARDS..1.0).contains(&factor) {
            return Viewport { size: (room, height / factor), factor };
        }
        self.viewport(subject, (width, height))
    }

    /// The room of a scene on a stage of this size.
    pub(super) fn viewport(self, subject: Subject, (width, height): (f64, f64)) -> Viewport {
        let enlarged = |factor: f64| Viewport { size: (width / factor, height / factor), factor };
        match self {
            Fit::Exact => enlarged(1.0),
            Fit::Projected => enlarged(projection(subject, width, height)),
            Fit::AboveBars | Fit::ProjectedAboveBars if width < MIN_PROJECTOR_WIDTH => enlarged(1.0),
            Fit::AboveBars => {
                enlarged(Fit::ProjectedAboveBars.viewport(subject, (width, height)).factor.min(1.0))
            }
            Fit::ProjectedAboveBars => enlarged(
                projection(subject, width, height * PROJECTOR_STAGE.1 / HEIGHT_ABOVE_BARS)
                    .min(height / HEIGHT_ABOVE_BARS)
                    .max(MIN_FACTOR_ABOVE_BARS),
            ),
            Fit::ProjectedPane => enlarged(pane_projection(subject, width)),
            Fit::Placeholder => preset(width, height).unwrap_or_else(|| enlarged(1.0)),
        }
    }
}

/// The smallest text of a scene's wide layout, before the page enlarges it.
fn label_size(subject: Subject) -> f64 {
    if subject == Subject::Cluster { SMALLEST_TEXT } else { CLOSE_UP_TEXT }
}

fn projection(subject: Subject, width: f64, height: f64) -> f64 {
    if width < MIN_PROJECTOR_WIDTH {
        return 1.0;
    }
    let growth = (width / PROJECTOR_STAGE.0).min(height / PROJECTOR_STAGE.1).max(1.0);
    let factor = (PROJECTED_TEXT / CLOSE_UP_TEXT).max(MIN_PROJECTED_TEXT / label_size(subject));
    let wide_from = if subject == Subject::Cluster { NARROW_BELOW } else { SIDE_BY_SIDE };
    // The extra pixel keeps a rounding error from choosing the narrow layout.
    (growth * factor).min(width / (wide_from + 1.0))
}

fn pane_projection(subject: Subject, width: f64) -> f64 {
    let for_close_up = PANE_TEXT / CLOSE_UP_TEXT;
    if subject != Subject::Cluster && width / for_close_up >= CLOSE_UP_WIDTH {
        return for_close_up;
    }
    (PANE_TEXT / SMALLEST_TEXT).min(width / MIN_WIDTH).max(1.0)
}

fn preset(width: f64, height: f64) -> Option<Viewport> {
    let preset = PRESETS.iter().find(|it| it.width <= width && (it.height <= height || it.may_scroll))?;
    let factor = (width / preset.width).min(height / preset.height).max(1.0);
    Some(Viewport { size: (preset.width, preset.height), factor })
}
