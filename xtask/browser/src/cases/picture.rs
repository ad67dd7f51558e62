//! The placeholder image shown while the page loads.
use super::{Case, Page};
use crate::picture;
use crate::shell;
use anyhow::{Result, ensure};

pub(super) const CASES: &[Case] = &[
    Case { name: "the placeholder picture is up to date", run: is_of_today },
    Case { name: "the layout does not shift when the page replaces its placeholder", run: stays_in_place },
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
    for view in picture::windows() {
        page.reset()?;
        page.look(view)?;
        page.open("?newcomer")?;
        page.run(picture::OPENING, &[])?;
        page.wait_for_paint()?;
        let distance = page.run(DISTANCE, &[])?;
        ensure!(distance.as_f64().is_some_and(|pixels| pixels < 3.0), "{view:?}: off by {distance} pixels");
    }
    Ok(())
}
