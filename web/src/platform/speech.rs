//! Reads the text beside the picture from the document, and passes announcements to the live region.

use super::dom;
use crate::run::announcer::{Paragraph, Role};
use gloo_timers::callback::Timeout;
use std::cell::{Cell, RefCell};
use wasm_bindgen::JsCast;
use web_sys::{Element, Node};

/// The id of the live region.
pub(crate) const REGION: &str = "aloud";
/// The id of the live region that replaces it while a modal dialog is open.
pub(crate) const DIALOG_REGION: &str = "dialog-aloud";
/// A change of focus interrupts a screen reader, so an announcement waits this long for one.
const DELAY_MS: u32 = 300;
/// An announcement is removed after this time, or it would be read again at the end of the page.
const LIFETIME_MS: u32 = 8_000;

/// Where the page narrates. An error is an alert of its own, and the caption already says what the user has done.
const SOURCES: &str = ".narration-words, .moment, .strip-words, .cmp-result [data-testid=result-table] > p, \
    .drill-exercise:not(:has(.drill-feedback)) :is(.drill-head > p, .drill-ask), .drill-response, .round-side, \
    .old-rule, .notice[data-bad=false]:not([data-key='notice.done']) > span, #lesson-main.primary[aria-disabled=false]";
/// The alerts that an open dialog hides from a screen reader. Its live region repeats them.
const COVERED_ALERTS: &str = ":is([role=alert], .notice[role=status]):not([aria-modal=true] *)";
/// Controls, the heading that gets the focus, reminders of what has been said, and the line between turning points.
const SKIPPED: &str = "h2, details, .term-tip, .premise, .prediction, .strip-prediction, \
    .why-button, .drill-actions, #drill-main, .skip-link, .busy, [data-testid=checking], [aria-hidden=true], \
    [data-testid=notice-dismiss], [data-steady]";
const CAPTIONS: &str = "[data-testid=sentence], .earlier > span, .key-caption, .strip-key";
const REASONS: &str = "[data-testid=why-line], .key-why, .strip-moment > .strip-why, .routine, .stuck";
const BLOCKS: &str = "h3, h4, p, li, div, button, .finish > *, .finish a";

thread_local! {
    static PENDING: RefCell<Vec<String>> = const { RefCell::new(Vec::new()) };
    static EXPIRY: Cell<Option<Timeout>> = const { Cell::new(None) };
}

/// The paragraphs that the page shows, each once.
pub(crate) fn paragraphs() -> Vec<Paragraph> {
    let mut all = Vec::new();
    let covered = dom::element(DIALOG_REGION).map(|_| dom::all(COVERED_ALERTS));
    for source in dom::all(SOURCES).into_iter().chain(covered.into_iter().flatten()) {
        all.push(Paragraph { role: Role::Prose, text: String::new() });
        collect(&source, &mut all);
    }
    let mut distinct: Vec<Paragraph> = Vec::new();
    for Paragraph { role, text } in all {
        let mut text = text.trim().to_owned();
        // Without a full stop, a button's label would run into the next sentence.
        if text.ends_with(char::is_alphanumeric) {
            text.push('.');
        }
        if !text.is_empty() && distinct.iter().all(|other| other.text != text) {
            distinct.push(Paragraph { role, text });
        }
    }
    distinct
}

/// Appends the text of a node to the last paragraph, or to a new one if the node is a block.
fn collect(node: &Node, paragraphs: &mut Vec<Paragraph>) {
    let append = |paragraphs: &mut Vec<Paragraph>, text: &str| {
        if let Some(last) = paragraphs.last_mut() {
            last.text.push_str(text);
        }
    };
    let Some(element) = node.dyn_ref::<Element>() else {
        return append(paragraphs, &node.node_value().unwrap_or_default());
    };
    let is = |selector| element.matches(selector).unwrap_or(false);
    if is(SKIPPED) {
        return;
    }
    let roles = [(CAPTIONS, Role::Caption), (REASONS, Role::Reason), (BLOCKS, Role::Prose)];
    if let Some((_, role)) = roles.into_iter().find(|(selector, _)| is(selector)) {
        paragraphs.push(Paragraph { role, text: String::new() });
    }
    for child in std::iter::successors(node.first_child(), Node::next_sibling) {
        collect(&child, paragraphs);
    }
    if is("dt, dd, kbd") {
        append(paragraphs, " ");
    }
}

/// Has a screen reader say this, after any change of focus.
pub(crate) fn announce(text: String) {
    PENDING.with_borrow_mut(|pending| {
        if pending.is_empty() {
            Timeout::new(DELAY_MS, speak).forget();
        }
        pending.push(text);
    });
}

fn speak() {
    let mut text = PENDING.take().join("\n");
    let Some(region) = dom::element(DIALOG_REGION).or_else(|| dom::element(REGION)) else { return };
    // The same text again would not count as a change.
    if region.text_content().as_ref() == Some(&text) {
        text.push('\u{a0}');
    }
    region.set_text_content(Some(&text));
    EXPIRY.set(Some(Timeout::new(LIFETIME_MS, move || region.set_text_content(None))));
}
