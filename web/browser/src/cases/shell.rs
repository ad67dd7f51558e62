//! The shell: the header, the pages and their addresses, and what a click does.
use super::{Case, Page, View, lessons, thing};
use anyhow::{Result, ensure};

pub(super) const CASES: &[Case] = &[
    Case { name: "each section has an address, Back returns, and the logo goes home", run: navigates },
    Case { name: "the sandbox has at most twenty controls besides Why?", run: is_small },
    Case { name: "a click opens a menu in the sandbox, in a lesson and in a challenge", run: opens_menus },
    Case { name: "everything fits Moodle's default frame", run: fits_moodle },
];

fn shows(page: &Page, id: &str) -> Result<()> {
    page.wait_long_until(&format!("document.querySelector('[data-testid={id}]')?.checkVisibility()"))
}

fn navigates(page: &mut Page) -> Result<()> {
    page.run("kraftscope.pause(); kraftscope.act('crash broker-2')", &[])?;
    let own = page.js_text("kraftscope.digest()")?;
    let sections = [("learn", "course"), ("practice", "practice"), ("teach", "teach")];
    for (section, id) in sections {
        page.click(&format!("nav-{section}"))?;
        shows(page, id)?;
    }
    page.reload()?;
    for (section, id) in sections.into_iter().rev() {
        shows(page, id)?;
        let marked = page.js_text("document.querySelector('.nav [aria-current]').dataset.testid")?;
        ensure!(marked == format!("nav-{section}"), "{section} marks {marked}");
        page.run("history.back()", &[])?;
    }
    shows(page, "break-menu")?;
    page.click("home")?;
    shows(page, "welcome-act")?;
    page.click("nav-sandbox")?;
    ensure!(page.js_text("kraftscope.digest()")? == own, "the user's own run has changed");
    Ok(())
}

fn is_small(page: &mut Page) -> Result<()> {
    let controls = "[...document.querySelectorAll('button, select, input, summary, a[href]')]
        .filter((control) => control.checkVisibility()).map((control) => control.dataset.testid)";
    for view in [View::default(), View::phone()] {
        page.look(view)?;
        page.open("#sandbox")?;
        page.run("kraftscope.pause(); kraftscope.act('crash broker-1'); kraftscope.step(500)", &[])?;
        // The notice of an action, with its Undo, is temporary.
        page.click("notice-dismiss")?;
        page.wait_until("!document.querySelector('[data-testid=notice]')")?;
        let all = page.js(controls)?;
        let others = all.as_array().into_iter().flatten().filter(|id| *id != "why-button").count();
        ensure!((12..=20).contains(&others), "{all}");
    }
    Ok(())
}

fn opens_menus(page: &mut Page) -> Result<()> {
    for address in ["#sandbox", "#lesson=03-leader-dies&card=7", "#challenge=02-another-leader"] {
        page.open(address)?;
        page.run("kraftscope.pause()", &[])?;
        page.wait_for_paint()?;
        page.click_card(&thing("Broker 2"))?;
        shows(page, "menu")?;
        ensure!(page.text_of("menu")?.to_lowercase().contains("broker 2"), "{address}: another menu");
    }
    Ok(())
}

fn fits_moodle(page: &mut Page) -> Result<()> {
    /// What is wrong with the layout, or an empty text.
    const FAULT: &str = "(() => {
        const root = document.documentElement, words = document.querySelector('.narration-words');
        const isOutside = (it) => it.checkVisibility() && it.getBoundingClientRect().right > innerWidth;
        if (root.scrollWidth > innerWidth) return 'the page scrolls sideways';
        if (document.querySelector('.stage .sc-svg') && root.scrollHeight > innerHeight) return 'the page scrolls';
        if ([...document.querySelectorAll('.top :is(a, button)')].some(isOutside)) return 'a control is cut off';
        if (document.querySelector('.stage .sc-svg')?.getBoundingClientRect().height < 250) return 'the scene is too small';
        return words?.scrollHeight > words?.clientHeight + 10 ? 'the text scrolls' : '';
      })()";
    let check = |page: &Page| {
        page.wait_for_paint()?;
        let fault = page.js_text(FAULT)?;
        ensure!(fault.is_empty(), "{fault} at {}", page.js_text("location.hash")?);
        Ok(())
    };
    page.look(View { width: 714, height: 666, ..View::default() })?;
    for (address, id) in [
        ("#learn", "course"),
        ("#sandbox", "scene"),
        ("#challenge=02-another-leader", "challenge"),
        ("#lab=high-watermark", "scene"),
        ("#incident=01-missing-copies", "oncall-shift"),
    ] {
        page.open(address)?;
        shows(page, id)?;
        check(page)?;
    }
    lessons::open(page, "04-isr")?;
    lessons::take_and_check(page, check)
}
