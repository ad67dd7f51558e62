//! The status line for the connection to a live cluster.

use crate::activities::live::{LiveMsg, LiveStatus, live_status};
use crate::i18n::{t, tr};
use crate::model::Model;
use crate::view::props::Dispatcher;
use yew::prelude::*;

/// Renders the status line, if the page was opened on a live cluster.
pub(crate) fn status(model: &Model, send: &Dispatcher) -> Html {
    let Some((live, live_status)) = crate::activities::live::cluster(model).zip(live_status(model)) else {
        return Html::default();
    };
    let name = match live_status {
        LiveStatus::Waiting => "waits",
        LiveStatus::Running => "runs",
        LiveStatus::Held => "held",
        LiveStatus::Past => "past",
        LiveStatus::Detached => "parted",
        LiveStatus::Ended => "ended",
    };
    let is_elsewhere = matches!(live_status, LiveStatus::Past | LiveStatus::Detached | LiveStatus::Ended);
    html! {
        <div class="live" data-testid="live" data-standing={name} role="status">
            <span>{ t(model.lang, &format!("live.{name}"), &[("servers", live.servers.to_string())]) }</span>
            if is_elsewhere {
                <button class="button small" data-testid="live-now" onclick={send.on_click(LiveMsg::Join)}>{ tr(model.lang, "live.now") }</button>
            }
        </div>
    }
}
