//! The elements that `static/later/plan.mjs` fills: a plan's editor, its slides, and its part of the speaker window.

use super::props::Dispatcher;
use crate::address::Place;
use crate::model::{Model, PlanMsg, PresentMsg, TaskMsg};
use crate::platform::later;
use yew::prelude::*;

/// The element for one function of the module, such as `plan.slide`. Empty if no plan is open.
pub(super) fn plan_part(work: &'static str, model: &Model, send: &Dispatcher) -> Html {
    let Some(plan) = &model.plan else { return Html::default() };
    let number = |number: Option<usize>| number.map(|number| number.to_string()).unwrap_or_default();
    let card = model.planned_cards().and(model.activity().lesson()).map(|lesson_state| lesson_state.step + 1);
    let fragment = Place::Plan(plan.address.clone());
    let given = [plan.address.clone(), number(model.cue_index()), number(card), model.lang.tag().to_owned()];
    html! { <PlanPart {work} {given} {fragment} send={send.clone()} /> }
}

#[derive(Clone, Debug, PartialEq, Properties)]
struct PlanPartProps {
    work: &'static str,
    given: [String; 4],
    /// Compressed only when the module is called.
    fragment: Place,
    send: Dispatcher,
}

/// Calls the module whenever a prop changes, and tells it when the element is removed.
#[component]
fn PlanPart(props: &PlanPartProps) -> Html {
    let host = use_node_ref();
    let (element, work) = (host.clone(), props.work);
    use_effect_with(props.clone(), move |PlanPartProps { given, fragment, send, .. }| {
        let (heard, lost) = (send.clone(), send.clone());
        let hear = move |kind: &str, text| match kind {
            "notes" => heard.now(PresentMsg::Notes),
            _ => PlanMsg::read(kind, text).into_iter().for_each(|msg| heard.now(msg)),
        };
        let given = [&given[..], &[fragment.to_string()]].concat();
        later::mount(work, &element, &given, hear, move || {
            lost.now(PlanMsg::Close);
            lost.now(TaskMsg::Lost);
        });
    });
    use_effect_with((), move |()| move || later::open("plan.hide", &[work.to_owned()], || ()));
    html! { <div data-plan={work} ref={host} /> }
}
