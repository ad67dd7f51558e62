//! The left panel: the current challenge, the open claim, or the cluster configuration.

mod card_header;
mod challenge;
pub(super) mod choice;
mod claim;
mod cluster_form;
mod goals;
mod network;
mod settings;
mod task;

pub use challenge::{ChallengeView, GoalStatus};
pub use network::NetworkConditions;

use super::props::Dispatcher;
use crate::i18n::{Lang, capital, goal, t, tr};
use crate::model::claims::ClaimState;
use crate::model::draft::Draft;
use crate::model::{Model, PageMsg, RunMsg};
use crate::view::icon::icon;
use kraftscope_core::time::Span;
use std::rc::Rc;
use yew::prelude::*;

/// Props of [`left`].
#[derive(Clone, Debug, PartialEq)]
#[allow(missing_docs, reason = "the names are self-explanatory")]
pub struct LeftProps {
    pub lang: Lang,
    pub claim: Option<ClaimState>,
    pub level: Option<ChallengeView>,
    pub draft: Rc<Draft>,
    pub seed: u64,
    pub conditions: NetworkConditions,
    /// Whether a script is still playing.
    pub watching: bool,
    pub send: Dispatcher,
}

/// The panel.
pub fn left(props: &LeftProps) -> Html {
    let LeftProps { lang, claim, level, draft, seed, conditions, watching, send } = props.clone();
    html! {
        <aside class="side left" data-testid="left" aria-label={tr(lang, "left.label")}>
            <button class="button quiet icon side-close" aria-label={tr(lang, "close")} onclick={send.on_click(PageMsg::ToggleLeft)}>
                { icon("close") }
            </button>
            if let Some(level) = level {
                { challenge::level(lang, &level, watching, &send) }
            } else if let Some(claim) = claim {
                { claim::claim(lang, &claim, &send) }
            } else {
                { cluster_form::cluster_form(lang, &draft, &send) }
                { reseed(lang, seed, &send) }
                { network::network(lang, &conditions, &send) }
                { settings::settings(lang, &draft, &send) }
            }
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

fn reseed(lang: Lang, seed: u64, send: &Dispatcher) -> Html {
    html! {
        <section class="group">
            <h3 class="caps">{ tr(lang, "left.seed") }</h3>
            <p class="note">{ tr(lang, "left.seed.what") }</p>
            <div class="row">
                <span class="note">{ t(lang, "transport.seed", &[("n", seed.to_string())]) }</span>
                <button class="button" data-testid="luck" onclick={send.on_click(RunMsg::Reseed)}>{ tr(lang, "left.luck") }</button>
                <button class="button" data-testid="fresh" onclick={send.on_click(RunMsg::Fresh)}>{ tr(lang, "left.fresh") }</button>
            </div>
        </section>
    }
}
