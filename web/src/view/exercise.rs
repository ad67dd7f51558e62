//! The element that `static/later/oncall.mjs` or `labs.mjs` fills, and the strip below a lab's stage.

use super::caption::{Controls, caption, controls};
use super::moment::{notice_bar, progress};
use super::props::Dispatcher;
use crate::address::Place;
use crate::i18n::Lang;
use crate::model::{ExerciseMsg, Model, TaskMsg};
use crate::platform::later;
use yew::prelude::*;

#[derive(Clone, Debug, PartialEq, Properties)]
pub(super) struct HostProps {
    pub(super) lang: Lang,
    pub(super) place: Place,
    pub(super) covered: bool,
    pub(super) send: Dispatcher,
}

/// Calls the module whenever a prop changes, and tells it when it loses the element.
#[component]
pub(super) fn Host(props: &HostProps) -> Html {
    let host = use_node_ref();
    let element = host.clone();
    let module = if matches!(props.place, Place::Lab(..)) { "labs" } else { "oncall" };
    use_effect_with(props.clone(), move |HostProps { place, covered, send, .. }| {
        let [name, option, task] = match place.clone() {
            Place::Incident(name, seed) => {
                [name, seed.map(|seed| seed.to_string()).unwrap_or_default(), String::new()]
            }
            Place::Lab(name, rule) => [name, rule.unwrap_or_default(), String::new()],
            Place::Task(text) => [String::new(), String::new(), text],
            _ => Default::default(),
        };
        let (heard, lost) = (send.clone(), send.clone());
        later::mount(
            &format!("{module}.show"),
            &element,
            &[name, option, task, covered.to_string()],
            move |kind, text| ExerciseMsg::read(kind, text).into_iter().for_each(|msg| heard.now(msg)),
            move || lost.now(TaskMsg::Lost),
        );
    });
    use_effect_with(module, move |_| move || later::open(&format!("{module}.hide"), &[], || ()));
    html! { <div class="oc-host" data-testid={module} ref={host} /> }
}

/// The playback buttons and the caption, as in a lesson.
pub(super) fn strip(model: &Model, send: &Dispatcher) -> Html {
    let lang = model.lang;
    let enabled = [model.session.event().0 > 0, true, !model.is_recording_over()];
    html! {
        <>
            <div class="teller" data-testid="lab-strip">
                { controls(lang, Controls { playing: model.player.playing, enabled }, send) }
                <div class="teller-words" tabindex="0">{ for model.caption().or_else(|| model.moment_caption()).as_ref().map(caption) }</div>
            </div>
            { for model.progress().map(|busy| progress(lang, &busy, send)) }
            { for model.notice.clone().map(|notice| notice_bar(lang, notice, send)) }
        </>
    }
}
