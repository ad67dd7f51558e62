//! Keeps the window's title, the focus and the screen reader in step with each render.

use super::Store;
use crate::browser::clock;
use crate::i18n::tr;
use crate::model::Model;
use crate::model::activity::CARD_HEADING;
use crate::model::navigation::Section;
use crate::platform::{dom, focus, speech};
use crate::run::announcer::{Paragraph, Playback, Reading, Role};

/// The headings that can name the window: of a page or an exercise, and of a challenge or a claim.
const HEADINGS: &str = "#heading, .side.left :is(.lesson, .claim) h2";

impl Store {
    pub(super) fn follow_render(&self) {
        let model = self.model();
        dom::set_title(&window_title(&model));
        // The caption of a beat may still change when its message arrives.
        let is_settled = model.page.is_some() || !(model.job.is_some() || model.has_pending_caption());
        let reading = is_settled.then(|| reading(&model));
        drop(model);
        let Some(reading) = reading else { return };
        let is_new_card = self.announcer.borrow().is_new_card(&reading);
        if is_new_card && focus::is_available() {
            dom::focus(CARD_HEADING);
        }
        focus::recover();
        let text = self.announcer.borrow_mut().listen(reading, clock());
        if let Some(text) = text {
            speech::announce(text);
        }
    }
}

fn reading(model: &Model) -> Reading {
    let card = if model.page.is_none() { model.profile().card } else { None };
    let playback = match (model.playback.is_playing(), model.plays_beats() || model.flows()) {
        (false, _) => Playback::Paused,
        (true, true) => Playback::Beats,
        (true, false) => Playback::Events,
    };
    let mut paragraphs = speech::paragraphs();
    // The sandbox has no heading to take the focus.
    if model.page.is_none() && model.section() == Some(Section::Sandbox) {
        paragraphs.insert(0, Paragraph { role: Role::Prose, text: window_title(model) });
    }
    Reading {
        paragraphs,
        section: section_name(model).unwrap_or("home"),
        card: card.map(|(lesson, card)| (lesson.title.clone(), card)),
        step: model.reel.shot().map_or(model.session.event(), |shot| shot.beat.to.event),
        action_count: model.session.interventions().len(),
        playback,
        is_stepping: model.playback.is_stepping() && model.reel.is_moving(),
        is_untouched: !focus::has_user_acted(),
    }
}

fn section_name(model: &Model) -> Option<&'static str> {
    let current = model.section()?;
    Section::ALL.into_iter().find(|(section, ..)| *section == current).map(|(_, name, _)| name)
}

/// `When the leader dies · Learn · kraftscope`.
fn window_title(model: &Model) -> String {
    let heading = match model.profile().card {
        Some((lesson, _)) if model.page.is_none() => Some(lesson.title.clone()),
        _ if model.page.is_none() && model.is_comparing() => Some(tr(model.lang, "compare.title")),
        _ => dom::all(HEADINGS).first().and_then(|heading| heading.text_content()),
    };
    let section = section_name(model).map(|name| tr(model.lang, &format!("nav.{name}")));
    let mut parts: Vec<String> = heading.into_iter().chain(section).collect();
    parts.dedup();
    if parts.is_empty() {
        return tr(model.lang, "nav.title");
    }
    format!("{} · kraftscope", parts.join(" · "))
}
