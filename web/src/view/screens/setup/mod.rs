//! The dialog around the form.

mod form;
mod network;
mod settings;

use super::Link;
use crate::model::Model;
use crate::screens::setup::Setup;
use crate::screens::setup::draft::Draft;
use crate::widgets::memo::memo;
use network::NetworkConditions;
use std::rc::Rc;
use yew::prelude::*;

#[derive(PartialEq)]
struct Props {
    lang: crate::i18n::Lang,
    draft: Rc<Draft>,
    conditions: NetworkConditions,
    link: Link,
}

/// The panel's contents.
pub(crate) fn view(setup: &Setup, model: &Model, link: &Link) -> Html {
    let (Some(draft), sim) = (setup.draft.clone(), model.session.history().sim()) else {
        return Html::default();
    };
    let rates = sim.rates().iter().map(|(rate, parts)| (*rate, *parts)).collect();
    let conditions = NetworkConditions { latency: sim.net().latency, rates };
    let panel = |Props { lang, draft, conditions, link }: &Props| {
        let parts = [form::basics, form::details, settings::settings].map(|part| part(*lang, draft, link));
        parts
            .into_iter()
            .chain([network::network(*lang, conditions, link), form::verdict(*lang, draft, link)])
            .collect()
    };
    memo(panel, Props { lang: model.lang, draft, conditions, link: link.clone() })
}
