//! The left panel: the current challenge, the open claim, or the cluster configuration.

mod card_header;
mod challenge;
mod claim;
mod goals;
mod task;

pub use challenge::{ChallengeView, GoalStatus};

use super::props::Dispatcher;
use crate::i18n::{Lang, capital, goal, tr};
use crate::model::claims::ClaimState;
use crate::model::{Model, PageMsg};
use crate::screens::setup::{self, Setup};
use crate::widgets::icon::icon;
use crate::widgets::memo::memo;
use kraftscope_core::time::Span;
use std::rc::Rc;
use yew::prelude::*;

/// The panel, if it is open.
pub fn left(model: &Model, setup: &Setup, send: &Dispatcher) -> Html {
    if !model.shows_left() {
        return Html::default();
    }
    let (lang, watching) = (model.lang, model.player.stop_at.is_some());
    let content = match (level_of(model), model.activity().claim().cloned()) {
        (Some(level), _) => memo(
            |(lang, level, watching, send): &(Lang, _, bool, _)| {
                challenge::level(*lang, level, *watching, send)
            },
            (lang, level, watching, send.clone()),
        ),
        (_, Some(open)) => memo(
            |(lang, open, send): &(Lang, ClaimState, _)| claim::claim(*lang, open, send),
            (lang, open, send.clone()),
        ),
        _ => setup::view(setup, model, send),
    };
    html! {
        <aside class="side left" data-testid="left" aria-label={tr(lang, "left.label")}>
            <button class="button quiet icon side-close" aria-label={tr(lang, "close")} onclick={send.on_click(PageMsg::ToggleLeft)}>{ icon("close") }</button>
            { content }
        </aside>
    }
}

/// The text to display for the current challenge.
pub(super) fn level_of(model: &Model) -> Option<ChallengeView> {
    let attempt = model.activity().challenge().cloned()?;
    let wanted = model.words(|words| {
        let goals = attempt.level.goals.iter().zip(&attempt.reached);
        let wanted = goals.map(|(goal, reached)| GoalStatus {
            words: capital(&goal::condition(words, goal)),
            reached: *reached,
        });
        wanted.collect()
    });
    let brokers = model.session.genesis().broker_ids().map(|id| id.number()).collect();
    let view = model.session.view();
    let placement = model.words(|words| {
        let copies =
            view.partitions.iter().flat_map(|of| of.copies.iter().map(|copy| (of.partition, copy.broker)));
        copies.map(|(partition, broker)| (words.partition(partition), broker.number())).collect()
    });
    // Round to whole seconds, because each change re-renders the panel.
    let last = model.session.user_interventions().last().map(|done| done.time);
    let waited = last.map(|last| Span(model.session.now().since(last).0 / 1_000_000 * 1_000_000));
    let waited = waited.filter(|waited| waited.0 > 0).map(|waited| model.words(|words| words.span(waited)));
    let is_homework = model.homework_item().is_some();
    Some(ChallengeView { attempt, wanted: Rc::new(wanted), brokers, placement, waited, is_homework })
}
