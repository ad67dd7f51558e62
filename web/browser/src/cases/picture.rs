//! The placeholder image shown while the page loads.
use super::{Case, Page, View};
use crate::picture;
use anyhow::{Result, ensure};
use xtask::shell;

pub(super) const CASES: &[Case] = &[
    Case { name: "the placeholder picture is up to date", run: is_of_today },
    Case { name: "the layout does not shift when the page replaces its placeholder", run: stays_in_place },
    Case {
        name: "the placeholder shows the download's progress, and a click on it is carried out",
        run: keeps_a_click,
    },
];

fn is_of_today(page: &mut Page) -> Result<()> {
    let kept = shell::read(&shell::root().join(picture::FILE))?;
    ensure!(picture::draw(page)? == kept, "{} is out of date: run `cargo xtask picture`", picture::FILE);
    Ok(())
}

/// The distance between the records in the placeholder and those in the running page, in CSS pixels. Replaces the page
/// with the placeholder.
const DISTANCE: &str = "return (async () => {
    const places = () => [...document.querySelectorAll('.sc-svg rect.f-r0')].map((card) => card.getBoundingClientRect())
      .filter((area) => area.width > 0);
    const drawn = places();
    const html = new DOMParser().parseFromString(await (await fetch('./')).text(), 'text/html');
    // A parser runs no scripts, so it takes what is meant for browsers without them.
    html.querySelector('noscript').remove();
    document.body.replaceChildren(html.getElementById('boot'));
    const still = places();
    if (still.length === 0 || still.length !== drawn.length) return 1e9;
    return Math.max(...still.map((area, i) => Math.hypot(area.x - drawn[i].x, area.y - drawn[i].y)));
  })()";

fn stays_in_place(page: &mut Page) -> Result<()> {
    // No picture is drawn in these windows.
    let others = [(1536, 730), (1366, 650), (1920, 1080), (1180, 820), (844, 390), (412, 780), (375, 553)];
    let others = others.map(|(width, height)| View { width, height, ..View::default() });
    for view in picture::windows().chain(others) {
        page.reset()?;
        page.look(view)?;
        page.open("?newcomer")?;
        page.run(picture::OPENING, &[])?;
        page.wait_for_paint()?;
        let smallest = page.js_number(super::stages::SMALLEST_TEXT)?;
        let min = if view.width < 760 { 12.95 } else { 14.95 };
        ensure!(smallest >= min, "{view:?}: text of {smallest} pixels");
        let distance = page.run(DISTANCE, &[])?;
        ensure!(distance.as_f64().is_some_and(|pixels| pixels < 3.0), "{view:?}: off by {distance} pixels");
    }
    Ok(())
}

fn keeps_a_click(page: &mut Page) -> Result<()> {
    let host = page.host(0)?;
    host.stall(&[super::welcome::MODULE]);
    page.visit_url(&format!("{}?newcomer", host.url()))?;
    page.wait_until("document.getElementById('boot-progress')?.value > 0")?;
    page.wait_until(
        "document.querySelector('[data-click=welcome-course]').textContent === 'Start the course'",
    )?;
    page.click_css("[data-click=welcome-course]")?;
    host.stall(&[]);
    page.wait_long_until("window.kraftscope?.ready && kraftscope.at().lesson === '01-partition'")
}
