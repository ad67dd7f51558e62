//! The image that a chat or a social network shows for a link: the English title above one of the page's figures.
//! Both languages share it, because the project bundles no Chinese typeface to draw it with.

use crate::Topic;
use crate::figure::shapes;
use crate::pages::Page;
use crate::strip::Layout;
use kraftscope_scenes::svg::{self, DEFS};
use kraftscope_scenes::text::bold_width_of;
use kraftscope_tutorials::CHAPTERS;
use maud::{Html, html};

pub(crate) const WIDTH: u32 = 1200;
pub(crate) const HEIGHT: u32 = 630;
const MARGIN: u32 = 48;
const TITLE_SIZE: f64 = 52.0;

/// The preview as SVG, with the classes of `scene.css`. A page without figures borrows one from the first lesson.
pub(crate) fn draw(page: &Page) -> Result<Html, String> {
    let fallback =
        page.body.figures.is_empty().then(|| Topic::Lesson(&CHAPTERS[0]).page(page.body.lang)).transpose()?;
    let figures = &fallback.as_ref().unwrap_or(page).body.figures;
    let picture =
        figures.get(figures.len() / 2).ok_or("the first lesson has no figure")?.key_picture(Layout::Wide);
    let width = WIDTH - 2 * MARGIN;
    let size = TITLE_SIZE.min(f64::from(width) / bold_width_of(&page.title, 1.0)).floor();
    Ok(html! {
        svg.sc-svg xmlns="http://www.w3.org/2000/svg" width=(WIDTH) height=(HEIGHT) {
            (Html::from_already_escaped_const(DEFS))
            rect.f-paper width=(WIDTH) height=(HEIGHT) {}
            text.f-quiet x=(MARGIN) y="52" font-size="24" font-weight="650" { "kraftscope" }
            text.f-ink x=(MARGIN) y="112" font-size=(size) font-weight="650" { (page.title) }
            svg x=(MARGIN) y="136" width=(width) height="480" viewBox=(svg::view_box(picture)) { (shapes(picture)) }
        }
    })
}
