//! Draws the picture of a prerendered page, and lets the running page keep its layout, so that nothing moves at the start.

use super::Projector;
use crate::platform::prerender;
use crate::view::scene::viewport::{StageSize, Viewport};
use crate::view::scene::{Fit, SceneProps};
use kraftscope_scenes::clip::visible_markup;
use kraftscope_scenes::geometry::Rect;
use kraftscope_scenes::{Picture, SIDE_BY_SIDE, svg};
use yew::prelude::*;

/// About how much of the stage's height a pane's title takes, and the bars below a scene.
const PANE_TITLE: f64 = 34.0;
const BARS: f64 = 130.0;

/// The layout of the loader's picture. It lasts until the card or the size of the stage changes.
#[derive(Clone, Copy, Debug)]
pub(super) struct KeptLayout {
    viewport: Viewport,
    /// The size of the element for which it was laid out.
    area: (f64, f64),
    card: Option<usize>,
    fit: Fit,
}

impl KeptLayout {
    /// The layout that the loader shows for this scene, if there is one.
    pub(super) fn of(props: &SceneProps) -> Option<KeptLayout> {
        let area = area(props, prerender::shown_stage()?);
        let viewport = props.fit.viewport(props.subject, area);
        Some(KeptLayout { viewport, area, card: props.card, fit: props.fit })
    }

    /// It is scaled to the stage, as in `static/prerendered.js`.
    pub(super) fn viewport(self, props: &SceneProps, stage: StageSize) -> Option<Viewport> {
        let factor = self.viewport.factor * (stage.width / self.area.0).min(stage.height / self.area.1);
        (props.card == self.card && props.fit == self.fit).then_some(Viewport { factor, ..self.viewport })
    }
}

/// About how much of a stage this scene has.
fn area(props: &SceneProps, (width, height): (f64, f64)) -> (f64, f64) {
    if props.fit == Fit::AboveBars {
        (width, height - BARS)
    } else if !props.is_pane {
        (width, height)
    } else if width >= SIDE_BY_SIDE {
        (width / 2.0, height - PANE_TITLE)
    } else {
        (width, height)
    }
}

/// The scene's picture, if the page is being prerendered.
pub(in crate::view::scene) fn prerendered(props: &SceneProps) -> Option<Html> {
    let (width, height) = area(props, prerender::assumed_stage()?);
    let mut projector = Projector::default();
    projector.size.resize((width, height), (0.0, 0.0));
    projector.frame(props, &props.frames.last_tick()?, &NodeRef::default());
    let picture = &projector.picture;
    let shapes: String = picture.painted().into_iter().map(visible_markup).collect();
    let size = |length: f64| format!("{:.0}", length * picture.scale);
    Some(html! {
        <svg class="sc-svg" width={size(picture.width)} height={size(picture.height)} viewBox={svg::view_box(picture)}
            data-area={format!("{width} {height}")} aria-hidden="true">
            { Html::from_html_unchecked(format!("{}{shapes}", svg::DEFS).into()) }
            if props.on_guess.is_some() { { option_areas(picture) } }
        </svg>
    })
}

/// The invisible areas in which the loader takes a click for an option. Of nested ones, the inner is on top.
fn option_areas(picture: &Picture) -> Html {
    let mut areas: Vec<_> =
        picture.guesses().flat_map(|(option, areas)| areas.map(|area| (option, area))).collect();
    let mut markup = String::new();
    while let Some(widest) = (0..areas.len()).max_by(|a, b| areas[*a].1.w.total_cmp(&areas[*b].1.w)) {
        let (option, Rect { x, y, w, h }) = areas.remove(widest);
        markup += &format!(
            r#"<rect data-option="{option}" x="{x:.0}" y="{y:.0}" width="{w:.0}" height="{h:.0}" fill="none" pointer-events="all"/>"#
        );
    }
    Html::from_html_unchecked(markup.into())
}
