//! The header: the choice of content, and the page's settings.

use super::props::Dispatcher;
use crate::i18n::{Lang, tr};
use crate::model::lesson::titles;
use crate::model::mode::releases as releases_of;
use crate::model::{
    CompareMsg, ExerciseMsg, LessonMsg, LinkMsg, Msg, Overlay, PageMsg, PlanMsg, PresentMsg, RunMsg, Theme,
    WidthClass,
};
use crate::platform::dom;
use crate::view::icon::icon;
use kraftscope_core::mode::Mode;
use kraftscope_core::release::Release;
use kraftscope_tutorials::Chapter;
use yew::prelude::*;

/// Props of [`header`].
#[derive(Clone, Debug, PartialEq)]
#[allow(missing_docs, reason = "the names are self-explanatory")]
pub struct HeaderProps {
    pub lang: Lang,
    pub room: WidthClass,
    pub theme: Theme,
    pub present: bool,
    pub plain: bool,
    pub left_open: bool,
    pub right_open: bool,
    pub mode: Mode,
    pub release: Release,
    /// The current chapter, [`CLAIMS`] or [`CHALLENGE`].
    pub lesson: Option<&'static str>,
    /// Whether compare mode is on.
    pub comparing: bool,
    /// The message that returns to a lesson, either from the sandbox tools or to the card that the user left.
    pub to_lesson: Option<Msg>,
    pub send: Dispatcher,
}

/// The lesson picker's value for the claims.
pub const CLAIMS: &str = "#claims";
/// The lesson picker's value for the open challenge.
pub const CHALLENGE: &str = "#challenge";
/// The lesson picker's value for the course overview.
const COURSE: &str = "#course";
/// The lesson picker's value for the list of incidents.
const INCIDENTS: &str = "#incidents";
/// The lesson picker's value for the list of labs.
const LABS: &str = "#labs";
/// The lesson picker's value for the list of teaching plans.
const PLANS: &str = "#plans";

/// The top bar.
pub fn header(props: &HeaderProps) -> Html {
    let HeaderProps {
        lang,
        room,
        theme,
        present,
        plain,
        left_open,
        right_open,
        mode,
        release,
        lesson,
        comparing,
        to_lesson,
        send,
    } = props.clone();
    let narrow = room == WidthClass::Narrow;
    let side = |id: &'static str, sign: &'static str, key: &str, open: bool, msg: PageMsg| {
        let title = tr(lang, key);
        html! {
            <button class="button quiet icon" data-testid={id} aria-expanded={open.to_string()} title={title.clone()} aria-label={title}
                onclick={send.on_click(msg)}>{ icon(sign) }</button>
        }
    };
    html! {
        <header class="header">
            { side("toggle-left", "menu", "header.left", left_open, PageMsg::ToggleLeft) }
            <h1 class="brand"><span class="brand-mark" aria-hidden="true" /><span class="brand-name">{ "kraftscope" }</span></h1>
            if let Some(msg) = to_lesson {
                <button class="button primary" data-testid="to-lesson" onclick={send.on_click(msg)}>{ tr(lang, "header.to-lesson") }</button>
            }
            { lessons(lang, lesson, &send) }
            if narrow {
                { side("more-open", "more", "header.more", false, PageMsg::Open(Overlay::More)) }
            } else {
                { modes(lang, mode, room == WidthClass::Wide, &send) }
                { releases(lang, mode, release, &send) }
                { compare(lang, comparing, &send) }
                <span class="spring" />
                <button class="button spare" data-testid="palette" title={tr(lang, "keys.palette")}
                    onclick={send.on_click(PageMsg::Open(Overlay::Palette))}>
                    <span class="wide">{ tr(lang, "header.commands") }</span><kbd>{ "/" }</kbd>
                </button>
                <button class="button spare roomy" data-testid="share" title={tr(lang, "header.share.title")} onclick={send.on_click(LinkMsg::Share)}>
                    { tr(lang, "header.share") }
                </button>
                { depth(lang, plain, &send) }
                { looks(lang, theme, present, &send) }
            }
            { side("toggle-right", "side", "header.right", right_open, PageMsg::ToggleRight) }
        </header>
    }
}

/// The button that toggles compare mode.
pub(super) fn compare(lang: Lang, comparing: bool, send: &Dispatcher) -> Html {
    html! {
        <button class="button roomy" data-testid="compare" aria-pressed={comparing.to_string()} title={tr(lang, "compare.open")}
            onclick={send.on_click(CompareMsg::Toggle)}>{ tr(lang, "compare.title") }</button>
    }
}

/// The button that switches between the beginner's picture and full detail.
pub(super) fn depth(lang: Lang, plain: bool, send: &Dispatcher) -> Html {
    html! {
        <button class="button roomier" data-testid="depth" aria-pressed={(!plain).to_string()} title={tr(lang, "header.depth.title")}
            onclick={send.on_click(PageMsg::ToggleDepth)}>
            { tr(lang, if plain { "header.depth.plain" } else { "header.depth.full" }) }
        </button>
    }
}

/// The buttons for Present mode, language and theme.
pub(super) fn looks(lang: Lang, theme: Theme, present: bool, send: &Dispatcher) -> Html {
    let other = lang.next();
    let colours =
        format!("{}: {}", tr(lang, "header.theme"), tr(lang, &format!("header.theme.{}", theme.name())));
    html! {
        <>
            <button class="button roomier" data-testid="present" aria-pressed={present.to_string()}
                title={tr(lang, "header.present.title")} onclick={send.on_click(PresentMsg::Toggle)}>
                { tr(lang, "header.present") }
            </button>
            <button class="button" data-testid="language" lang={other.tag()} title={tr(lang, "header.language")}
                onclick={send.on_click(PageMsg::SetLang(other))}>
                { other.own_name() }
            </button>
            <button class="button icon" data-testid="theme" title={colours.clone()} aria-label={colours}
                onclick={send.on_click(PageMsg::SetTheme(theme.next()))}>
                { icon(theme.name()) }
            </button>
        </>
    }
}

fn lessons(lang: Lang, chosen: Option<&'static str>, send: &Dispatcher) -> Html {
    let open = send.on_change(|name| match name.as_str() {
        CLAIMS => Msg::from(PageMsg::Open(Overlay::Claims)),
        COURSE => Msg::from(PageMsg::Open(Overlay::Course)),
        LABS => ExerciseMsg::LABS.into(),
        PLANS => PlanMsg::LIST.into(),
        INCIDENTS => ExerciseMsg::INCIDENTS.into(),
        _ => LessonMsg::Open(name).into(),
    });
    let onchange = Callback::from(move |event: Event| {
        let name = dom::changed(&event);
        open.emit(event.clone());
        // Options that only open a list must not stay selected, or they could not be chosen again.
        if [CLAIMS, COURSE, LABS, INCIDENTS, PLANS].contains(&name.as_str()) {
            dom::choose(&event, chosen.unwrap_or_default());
        }
    });
    html! {
        <select class="field lessons" data-testid="lesson-picker" aria-label={tr(lang, "header.lessons")} title={tr(lang, "header.lessons")} {onchange}>
            <option value="" selected={chosen.is_none()}>{ tr(lang, "header.free") }</option>
            if chosen == Some(Chapter::OWN.name) {
                <option value={Chapter::OWN.name} selected=true disabled=true>{ tr(lang, "header.own-lesson") }</option>
            }
            if chosen == Some(CHALLENGE) {
                <option value={CHALLENGE} selected=true disabled=true>{ tr(lang, "level.caps") }</option>
            }
            <option value={COURSE}>{ tr(lang, "course.open") }</option>
            <option value={LABS}>{ tr(lang, "labs.open") }</option>
            <option value={INCIDENTS}>{ tr(lang, "oncall.open") }</option>
            <option value={PLANS}>{ tr(lang, "plan.list") }</option>
            <optgroup label={tr(lang, "header.lessons")}>
                { for titles(lang).map(|(name, title)| html! {
                    <option key={name} value={name} selected={chosen == Some(name)}>{ title }</option>
                }) }
            </optgroup>
            <optgroup label={tr(lang, "claims.group")}>
                <option value={CLAIMS} selected={chosen == Some(CLAIMS)}>{ tr(lang, "claims.title") }</option>
            </optgroup>
        </select>
    }
}

/// The cluster mode selector: three buttons if there is space, otherwise a dropdown.
pub(super) fn modes(lang: Lang, chosen: Mode, roomy: bool, send: &Dispatcher) -> Html {
    let name = |mode: Mode| tr(lang, &format!("mode.{}", mode.name()));
    if !roomy {
        let onchange = send.on_change(|name| RunMsg::Mode(Mode::parse(&name).unwrap_or_default()));
        return html! {
            <select class="field mode" data-testid="mode" aria-label={tr(lang, "mode")} title={tr(lang, "mode")} {onchange}>
                { for Mode::ALL.map(|mode| html! {
                    <option key={mode.name()} value={mode.name()} selected={mode == chosen}>{ name(mode) }</option>
                }) }
            </select>
        };
    }
    let button = |mode: Mode| {
        let title = tr(lang, &format!("mode.{}.what", mode.name()));
        html! {
            <button key={mode.name()} class="button" data-testid={format!("mode-{}", mode.name())} {title}
                aria-pressed={(mode == chosen).to_string()} onclick={send.on_click(RunMsg::Mode(mode))}>{ name(mode) }</button>
        }
    };
    html! { <div class="segments spare" role="group" aria-label={tr(lang, "mode")}>{ for Mode::ALL.map(button) }</div> }
}

/// The Kafka release selector.
pub(super) fn releases(lang: Lang, mode: Mode, chosen: Release, send: &Dispatcher) -> Html {
    let onchange = send.on_change(|name| RunMsg::Release(Release::parse(&name).unwrap_or_default()));
    html! {
        <label class="inline" title={tr(lang, "header.release.title")}>
            <span class="wide note">{ tr(lang, "header.release") }</span>
            <select class="field" data-testid="release" aria-label={tr(lang, "header.release")} {onchange}>
                { for releases_of(mode).into_iter().map(|release| html! {
                    <option key={release.name()} value={release.name()} selected={release == chosen}>
                        { format!("Kafka {release}") }
                    </option>
                }) }
            </select>
        </label>
    }
}
