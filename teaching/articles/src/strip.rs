//! The pictures of a figure in one layout.

use kraftscope_core::beats::{Position, Subject};
use kraftscope_scenes::clip::Clip;
use kraftscope_scenes::{Picture, Snapshot};
use kraftscope_words::Lang;
use std::fmt;

/// A height that is too small for any scene, which then reports the height of its lowest density.
const PROBE_HEIGHT: f64 = 200.0;
/// How much taller than that a figure is, so that its scene can show its details.
const SPACIOUS: f64 = 1.5;

/// Every figure is laid out twice, and the style sheet shows the one that fits the window.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Layout {
    Wide,
    Narrow,
}

impl Layout {
    pub(crate) const ALL: [Layout; 2] = [Layout::Wide, Layout::Narrow];

    /// The size of the Cluster scene, which fills whatever it gets. The widths are those of a figure in `article.css`
    /// on a laptop and on a phone, so text is shown at the size that the scene gave it.
    pub(crate) const fn size(self) -> (f64, f64) {
        match self {
            Layout::Wide => (926.0, 560.0),
            Layout::Narrow => (372.0, 560.0),
        }
    }

    /// One size for all these clips, so that switching between them does not move the page.
    pub(crate) fn fit(self, clips: &[Clip], lang: Lang) -> (f64, f64) {
        let (width, full_height) = self.size();
        let mut least: f64 = 0.0;
        for clip in clips {
            let probe = clip.stage(lang, (width, PROBE_HEIGHT));
            if probe.subject == Subject::Cluster {
                return self.size();
            }
            let mut cursor = clip.history.clone();
            for at in clip.ends.into_iter().chain(clip.beats.iter().map(|beat| beat.to)) {
                least = least.max(clip.still(&mut cursor, &probe, at).height);
            }
        }
        (width, (least * SPACIOUS).min(full_height).max(least).ceil())
    }
}

impl fmt::Display for Layout {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(if *self == Layout::Wide { "wide" } else { "narrow" })
    }
}

/// The pictures of one run in one layout.
#[derive(Debug)]
pub(crate) struct Strip {
    pub(crate) size: (f64, f64),
    /// The start, and the end of each beat.
    pub(crate) pictures: Vec<Picture>,
    /// The start while a question is open. It has no point of view, which could give the answer away.
    pub(crate) question: Picture,
}

impl Strip {
    pub(crate) fn draw(clip: &Clip, lang: Lang, size: (f64, f64)) -> Strip {
        let stage = clip.stage(lang, size);
        let start = opening(clip);
        let mut cursor = clip.history.clone();
        let mut pictures = vec![clip.still(&mut cursor, &stage, start)];
        let mut premise = Snapshot::of(cursor.sim(), stage.subject);
        premise.withhold_losses();
        let question = stage.still(&premise, start.time);
        pictures.extend(clip.last_frames(&mut cursor, &stage));
        Strip { size, pictures, question }
    }
}

/// The position of the first picture. Without beats it is the only one, and shows what the text describes.
pub(crate) fn opening(clip: &Clip) -> Position {
    clip.ends[usize::from(clip.beats.is_empty())]
}
