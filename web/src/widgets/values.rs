//! The values that settled a decision, as the Why card, the lessons and the drills show them.

use crate::i18n::decision::Fact;
use yew::prelude::*;

/// A box with one row for each value, or nothing if there are none.
pub(crate) fn values(facts: &[Fact]) -> Html {
    let row = |fact: &Fact| {
        html! {
            <div data-decided={fact.decided.to_string()} data-computed={fact.is_result.then_some("")}>
                <dt>{ &fact.label }</dt>
                <dd>{ &fact.value }</dd>
            </div>
        }
    };
    html! { if !facts.is_empty() { <dl class="why-values" data-testid="why-values">{ for facts.iter().map(row) }</dl> } }
}
