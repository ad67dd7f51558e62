//! The status area: one plain sentence about what just happened, also announced to screen readers, and a notice with an
//! undo button.

use super::caption::{prompt_buttons, sentence};
use super::props::Dispatcher;
use crate::i18n::caption::Caption;
use crate::i18n::{Lang, t, tr};
use crate::model::experiment::PromptButton;
use crate::model::job::Progress;
use crate::model::{Notice, PageMsg, RunMsg};
use yew::prelude::*;

/// The description of the current moment.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Narration {
    /// The latest notable event.
    pub sentence: String,
    /// The same sentence in structured form, if it is a beat's caption.
    pub caption: Option<Caption>,
    /// The turning points before it, which are still being read.
    pub earlier: Vec<String>,
    /// Whether it only says what goes on between turning points.
    pub is_steady: bool,
    /// The reason for it.
    pub why: String,
    /// KIP or Kafka class.
    pub source: &'static str,
    /// The event at the cursor, when it is routine.
    pub routine: String,
    /// The most serious reason why nothing is happening, if any.
    pub stuck: Option<String>,
    /// The buttons of the prompt, if the caption is one.
    pub prompt: Option<Vec<PromptButton>>,
}

impl From<Caption> for Narration {
    fn from(caption: Caption) -> Narration {
        Narration {
            sentence: caption.sentence(),
            why: caption.why.clone(),
            caption: Some(caption),
            ..Narration::default()
        }
    }
}

/// Props of [`moment`].
#[derive(Clone, Debug, PartialEq)]
#[allow(missing_docs, reason = "the names are self-explanatory")]
pub(crate) struct MomentProps {
    pub lang: Lang,
    pub narration: Narration,
    /// The progress of a long-running job.
    pub busy: Option<Progress>,
    /// The progress of deferred checks, in percent.
    pub checked: Option<u32>,
    pub send: Dispatcher,
}

/// The strip between the stage and the playback controls.
pub(crate) fn moment(props: &MomentProps) -> Html {
    let MomentProps { lang, narration, busy, checked, send } = props.clone();
    html! {
        <div class={classes!("moment", narration.prompt.is_some().then_some("is-prompt"))}>
            { earlier(&narration) }
            <p class="sentence" data-steady={narration.is_steady.then_some("")} title={(!narration.source.is_empty()).then_some(narration.source)}>
                <span data-testid="sentence">{ narration.caption.as_ref().map_or_else(|| html! { { narration.sentence } }, sentence) }</span>
                if !narration.why.is_empty() { <span class="why" data-testid="why-line">{ " " }{ narration.why }</span> }
            </p>
            { prompt_buttons(narration.prompt.as_deref().unwrap_or_default(), &send) }
            if !narration.routine.is_empty() { <p class="routine" data-testid="routine">{ narration.routine }</p> }
            { for narration.stuck.map(|line| html! { <p class="stuck" data-testid="stuck-line">{ line }</p> }) }
            if let (Some(percent), None) = (checked, &busy) {
                <p class="stuck" data-testid="checking">{ t(lang, "busy.check.background", &[("percent", percent.to_string())]) }</p>
            }
            { for busy.map(|busy| progress(lang, &busy, &send)) }
        </div>
    }
}

/// The line above the caption.
pub(crate) fn earlier(narration: &Narration) -> Html {
    html! {
        if !narration.earlier.is_empty() {
            <p class="earlier" data-testid="earlier">
                { for narration.earlier.iter().map(|line| html! { <span>{ line }{ " " }</span> }) }
            </p>
        }
    }
}

/// The running job, its progress and a button to stop it.
pub(crate) fn progress(lang: Lang, busy: &Progress, send: &Dispatcher) -> Html {
    html! { <ProgressBar {lang} busy={busy.clone()} send={send.clone()} /> }
}

#[derive(Clone, Debug, PartialEq, Properties)]
struct ProgressBarProps {
    lang: Lang,
    /// The progress when the page was last rendered.
    busy: Progress,
    send: Dispatcher,
}

/// Renders itself after each frame of a job, without the rest of the page.
#[component]
fn ProgressBar(ProgressBarProps { lang, busy, send }: &ProgressBarProps) -> Html {
    let update = use_force_update();
    send.store().on_progress(Callback::from(move |()| update.force_update()));
    let lang = *lang;
    let busy = send.store().model().progress().unwrap_or_else(|| busy.clone());
    html! {
        <div class="notice busy" data-testid="busy" role="status">
            <progress max="100" value={busy.percent.map(|percent| percent.to_string())} aria-hidden="true" />
            <span>{ t(lang, busy.key, &busy.args) }</span>
            <button class="button small" data-testid="busy-stop" onclick={send.on_click(RunMsg::Stop)}>{ tr(lang, "busy.stop") }</button>
        </div>
    }
}

/// A notice, with an optional button that reverts or goes back.
pub(crate) fn notice_bar(lang: Lang, notice: Notice, send: &Dispatcher) -> Html {
    let role = notice.bad.then_some("alert");
    html! {
        <div class="notice" data-testid="notice" data-key={notice.key} data-bad={notice.bad.to_string()} {role}>
            <span>{ t(lang, notice.key, &notice.args) }</span>
            if let Some((key, msg)) = notice.back {
                <button class="button small" data-testid="notice-back" onclick={send.on_click(*msg)}>{ tr(lang, key) }</button>
            }
            <button class="button quiet small" data-testid="notice-dismiss" aria-label={tr(lang, "close")}
                onclick={send.on_click(PageMsg::Dismiss)}>{ "×" }</button>
        </div>
    }
}
