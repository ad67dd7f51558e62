//! The list of plans: the lecturer's own, the built-in ones, and the blank one.

use crate::address::{Page, Place};
use crate::i18n::{Lang, t, tr};
use crate::screens::drafts::Kind;
use crate::screens::plan::{Plans, memory, shelf};
use crate::view::screens::Link;
use crate::widgets::prose::blocks;
use crate::widgets::{self, count, message, parent, tagged, text};
use kraftscope_tutorials::plan::{BLANK, Edits, Plan};
use yew::prelude::*;

/// The earlier plan for a first class. Its links work, but it has a tile only if it has been edited.
const REPLACED_PLAN: &str = "replication";

/// A tile for each plan.
pub(crate) fn list(plans: &Plans, lang: Lang, link: &Link) -> Html {
    match &plans.all {
        Some(Ok(all)) => parent("div", "tiles", tiles(all, lang, link)),
        Some(Err(why)) => failure(why, lang),
        None => parent("div", "plan-waiting", vec![widgets::busy(tr(lang, "labs.loading"))]),
    }
}

pub(super) fn failure(why: &str, lang: Lang) -> Html {
    message("alert", "error", "plan-wrong", t(lang, "plan.failed", &[("why", why.to_owned())]))
}

fn tiles(built_in: &[Plan], lang: Lang, link: &Link) -> Vec<Html> {
    let mut tiles = Vec::new();
    let mut add = |name: &str, address: String, title: String, what: Html, note: String| {
        let content =
            [text("b", "", title), tagged("div", "tile-what", "", what), text("span", "note", note)];
        tiles.push(link.to(
            Place::Page(Page::Plan(address)),
            &format!("plan-{name}"),
            "tile",
            false,
            content.into_iter().collect(),
        ));
    };
    for (name, address) in shelf::plans() {
        let base = built_in.iter().find(|plan| name.starts_with(&plan.name)).map(|plan| plan.title.clone());
        let title = shelf::kept_title(&name).or(base).unwrap_or_else(|| tr(lang, "plan.untitled"));
        let what = if shelf::is_stored(&name) {
            tr(lang, "plan.kept").into()
        } else {
            text("p", "warning", tr(lang, "plan.not-stored"))
        };
        let note = if shelf::is_copy(&name) { tr(lang, "plan.is-copy") } else { String::new() };
        add(&name, address, title, what, note);
    }
    let drafts = Kind::Plan.drafts();
    for plan in built_in {
        let versions = Vec::from_iter(drafts.iter().filter(|address| memory::base_of(address) == plan.name));
        if versions.is_empty() && plan.name != REPLACED_PLAN {
            let length = count(lang, "course.minutes", plan.minutes());
            add(&plan.name, plan.name.clone(), plan.title.clone(), blocks(&plan.summary), length);
        }
        for (index, address) in versions.iter().enumerate() {
            let name = if index == 0 { plan.name.clone() } else { format!("{}.{index}", plan.name) };
            let mut note = vec![tr(lang, "plan.edited")];
            if versions.len() > 1 {
                note.extend(particulars(address, lang));
            }
            add(&name, address.to_string(), plan.title.clone(), blocks(&plan.summary), note.join(" · "));
        }
    }
    add(
        BLANK,
        BLANK.to_owned(),
        format!("+ {}", tr(lang, "plan.blank")),
        tr(lang, "plan.blank.what").into(),
        String::new(),
    );
    tiles
}

/// The length and the topic of an edited plan, which tell its versions apart.
fn particulars(address: &str, lang: Lang) -> Option<String> {
    let (edits, _) = Edits::read(address).ok()?;
    let minutes: u32 = edits.steps.iter().filter(|step| !step.skipped).map(|step| step.minutes).sum();
    let length = count(lang, "course.minutes", minutes);
    Some(Vec::from_iter([length].into_iter().chain(edits.topic)).join(" · "))
}
