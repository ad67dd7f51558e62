//! Chooses between the diagram and the list, and the diagram's scale.

use kraftscope_scenes::enlargement;
use kraftscope_scenes::sequence::{Diagram, Options, Sequence};

/// The scales that are tried, from the largest. The last gives text of 12 px.
const SCALES: [f64; 13] = [2.2, 2.0, 1.8, 1.6, 1.47, 1.34, 1.27, 1.2, 1.1, 1.0, 0.93, 0.87, MIN_SCALE];
const MIN_SCALE: f64 = 0.8;
/// A wider projection enlarges the diagram, even if it then has to scroll.
const USUAL_PROJECTED_WIDTH: f64 = 1000.0;
/// A narrower stage always has the list.
const MIN_DIAGRAM_WIDTH: f64 = 520.0;

/// The space for the rows.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Room {
    /// Its width and height in CSS pixels.
    pub(super) size: (f64, f64),
    pub(super) is_projected: bool,
    /// A diagram that is too wide scrolls sideways, so that opening a card does not turn it into a list.
    pub(super) keeps_diagram: bool,
}

/// The form of the rows.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Fit {
    Diagram { scale: f64 },
    List,
}

impl Fit {
    /// The largest diagram that fits whole, or else one that scrolls down, or else the list.
    pub(super) fn choose(sequence: &Sequence, Room { size, is_projected, keeps_diagram }: Room) -> Fit {
        let (width, height) = size;
        if width < MIN_DIAGRAM_WIDTH && !keeps_diagram {
            return Fit::List;
        }
        let usual = if is_projected { (width / USUAL_PROJECTED_WIDTH).max(1.0) } else { enlargement(width) };
        let mut scrolling = None;
        for scale in SCALES.into_iter().filter(|scale| is_projected || *scale <= usual) {
            if is_projected && scale < 1.0 && scrolling.is_some() {
                break;
            }
            let (needed_width, needed_height) = sequence.measure(unscaled(size, scale));
            if needed_width * scale > width {
                continue;
            }
            if needed_height * scale <= height {
                return Fit::Diagram { scale };
            }
            scrolling = scrolling.or((scale <= usual).then_some(scale));
        }
        scrolling.or(keeps_diagram.then_some(MIN_SCALE)).map_or(Fit::List, |scale| Fit::Diagram { scale })
    }
}

/// A room's size in the units of the diagram. The browser rounds that size, so one pixel stays free.
fn unscaled((width, height): (f64, f64), scale: f64) -> (f64, f64) {
    ((width - 1.0) / scale, (height - 1.0) / scale)
}

/// The diagram for a room of this size.
pub(super) fn draw(
    sequence: &Sequence,
    rows: usize,
    size: (f64, f64),
    scale: f64,
    options: Options,
) -> Diagram {
    let mut diagram = sequence.draw(unscaled(size, scale), Options { shown_rows: Some(rows), ..options });
    diagram.picture.scale = scale;
    diagram
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::activities::lesson::LessonMsg;
    use crate::i18n::Lang;
    use crate::model::{Model, PageMsg};
    use kraftscope_tutorials::TRACKS;

    /// The rooms of a summary: beside its card on a laptop, and on a projector of 1280×720.
    const ROOMS: [Room; 2] = [
        Room { size: (1010.0, 610.0), is_projected: false, keeps_diagram: false },
        Room { size: (1270.0, 590.0), is_projected: true, keeps_diagram: false },
    ];

    #[test]
    fn the_summary_of_every_core_lesson_has_a_sequence_that_fits_the_screen() {
        let mut problems = Vec::new();
        let mut model = Model::sample();
        for chapter in TRACKS[0].chapters() {
            model.send(LessonMsg::OpenAt(chapter.name.into(), usize::MAX));
            model.send(crate::model::SequenceMsg::Show(true));
            for lang in Lang::WRITTEN {
                model.send(PageMsg::SetLang(lang));
                assert!(model.shows_sequence(), "{}", chapter.name);
                let sequence = model.sequence().expect(chapter.name);
                for room in ROOMS {
                    let fit = Fit::choose(&sequence, room);
                    let height = |scale| {
                        draw(&sequence, usize::MAX, room.size, scale, Options::default()).picture.height
                    };
                    let fits = |scale: f64| scale > MIN_SCALE && height(scale) * scale <= room.size.1;
                    if !matches!(fit, Fit::Diagram { scale } if fits(scale)) {
                        problems.push(format!("{} in {}: {fit:?} in {room:?}", chapter.name, lang.tag()));
                    }
                }
            }
        }
        assert!(problems.is_empty(), "{}", problems.join("\n"));
    }

    #[test]
    fn a_narrow_stage_has_the_list_unless_a_card_has_narrowed_it() {
        let sequence = Model::sample().sequence().expect("a write");
        let narrow = Room { size: (390.0, 500.0), ..ROOMS[0] };
        assert_eq!(Fit::choose(&sequence, narrow), Fit::List);
        assert_ne!(Fit::choose(&sequence, Room { keeps_diagram: true, ..narrow }), Fit::List);
    }
}
