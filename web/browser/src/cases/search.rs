//! Search answers questions. Its ranking is tested natively, in `web/logic/src/screens/search`.
use super::{Case, Page};
use anyhow::{Result, ensure};

pub(super) const CASES: &[Case] = &[
    Case { name: "a question from the index of articles leads to its run and back", run: answers },
    Case { name: "the single file answers in Chinese, and a query stays text", run: answers_from_disk },
];

const PICTURE: &str = "document.querySelector('[data-testid=search-picture] svg')";
const PASSAGE: &str =
    "location.hash.startsWith('#passage=questions') && document.querySelector('[data-testid=key-caption]')";

/// Asks a question in the dialog, and opens the run of its answer.
pub(super) fn open_answer(page: &Page) -> Result<()> {
    page.press(&["/"])?;
    page.wait_until("document.activeElement.id === 'search-dialogue-input'")?;
    page.fill("search-dialogue-input", "after append")?;
    page.wait_long_until(PICTURE)?;
    page.click("search-result")?;
    page.wait_until(PASSAGE)
}

fn answers(page: &mut Page) -> Result<()> {
    page.visit("articles/en/index.html")?;
    page.wait_until("document.querySelector('form[role=search]:not([hidden])')")?;
    page.type_into("search-input", "refused after append?")?;
    page.press(&["Enter"])?;
    page.wait_long_until(PICTURE)?;
    page.click("search-result")?;
    page.wait_until(PASSAGE)?;
    ensure!(page.text_of("after")?.contains("NOT_ENOUGH_REPLICAS_AFTER_APPEND"));
    page.js("history.back()")?;
    page.wait_until("document.querySelector('#search-input')?.value === 'refused after append?'")?;
    page.click("nav-learn")?;
    page.wait_until("document.querySelector('[data-testid=course-claims]')")?;
    page.type_into("search-input", "set up TLS")?;
    page.wait_until(
        "location.hash === '#search=set+up+TLS' && document.querySelector('[data-testid=search-uncovered]')",
    )?;
    // The history keeps the words even if their result is opened before the typing pauses.
    page.fill("search-input", "OSR")?;
    page.press(&["ArrowDown", "Enter"])?;
    page.wait_until(PASSAGE)?;
    page.js("history.back()")?;
    page.wait_until("document.querySelector('#search-input')?.value === 'OSR'")?;
    page.fill("search-input", "pause broker-3")?;
    page.wait_until(
        "document.querySelector('[data-testid=search-result]')?.hash === '#search=pause+broker%2D3'",
    )
}

fn answers_from_disk(page: &mut Page) -> Result<()> {
    page.open_single_file_with("#search=%3Cs%3EOSR&lang=zh")?;
    ensure!(
        page.js("'catalog/passages-zh.txt' in kraftscopeTexts")? == true,
        "the passages are not embedded"
    );
    page.wait_long_until(PICTURE)?;
    ensure!(page.js_text("document.querySelector('#search-input').value")? == "<s>OSR");
    ensure!(page.count(".search-box s")? == 0 && page.text_of("search-result")?.contains("副本"));
    page.click("search-result")?;
    page.wait_until(PASSAGE)
}
