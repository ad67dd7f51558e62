//! The menus of the shell's buttons.

use super::branches::{branch_label, limit_note};
use super::menu::{Popover, entry, line};
use crate::activities::compare::CompareMsg;
use crate::activities::drawn::{DrawnMsg, may_edit_moment};
use crate::activities::lesson::LessonMsg;
use crate::activities::what_if::WhatIfMsg;
use crate::address::Page;
use crate::i18n::{Lang, t, tr};
use crate::input::menu;
use crate::model::activity::Seek;
use crate::model::mode::releases;
use crate::model::{
    ActMsg, LinkMsg, Model, Overlay, PageMsg, Popup, PresentMsg, RunMsg, SequenceMsg, Theme, TimeMsg,
    WidthClass,
};
use crate::platform::{about, dom};
use crate::run::select::WindowPoint;
use crate::run::session::Session;
use crate::screens::{AppMsg, Screens, backup};
use crate::view::props::Dispatcher;
use crate::view::screens::whiteboard;
use crate::view::transport::{paces, speeds, steps};
use crate::widgets::{self, parent, tagged, text};
use kraftscope_core::mode::Mode;
use kraftscope_core::release::Release;
use kraftscope_scenes::controls::Setting;
use yew::prelude::*;

/// A button that opens a menu below itself.
pub(crate) fn popup_button(
    popup: Popup,
    id: &'static str,
    look: &'static str,
    label: String,
    content: Html,
    send: &Dispatcher,
) -> Html {
    let send = send.clone();
    let onclick = move |event: MouseEvent| {
        let (x, y) = dom::below_button(&event);
        send.now(PageMsg::Open(Overlay::Popup(popup, WindowPoint { x, y })));
    };
    html! { <button class={classes!("button", look)} data-testid={id} aria-haspopup="dialog" aria-label={label.clone()} title={label} {onclick}>{ content }</button> }
}

pub(super) fn popup(
    popup: Popup,
    at: WindowPoint,
    model: &Model,
    screens: &Screens,
    send: &Dispatcher,
) -> Html {
    let mut list = List { lang: model.lang, send, entries: Vec::new() };
    let (id, key) = match popup {
        Popup::Lang => ("languages", list.languages()),
        Popup::More => ("more", list.more(model, at)),
        Popup::Mode => ("modes", list.modes(model)),
        Popup::Faults => ("faults", list.faults(model)),
        Popup::Speed => ("speed", list.speed(model)),
        Popup::Runs => ("run-list", list.runs(model)),
        Popup::Branches => ("branch-list", list.branches(model)),
        Popup::Setting(Setting::Sending(producer)) => {
            list.items(menu::sending::items(producer, model));
            ("sending", "scene.send")
        }
        Popup::Setting(setting) => ("setting", list.setting(setting, model)),
        Popup::Board(menu) => {
            let (key, entries) = whiteboard::menu(menu, &screens.whiteboard, model.lang);
            for entry in entries {
                list.choice(&entry.id, entry.content, entry.is_chosen, entry.msg.into());
            }
            ("board-menu", key)
        }
    };
    html! {
        <Popover key={id} {id} is_menu=false label={tr(model.lang, key)} {at} entries={list.entries}
            send={send.clone()} />
    }
}

/// A menu's entries. Each method that fills it returns the key of its name.
struct List<'a> {
    lang: Lang,
    send: &'a Dispatcher,
    entries: Vec<Html>,
}

impl List<'_> {
    /// Adds an entry that closes the menu and sends a message.
    fn action(&mut self, id: &str, key: &str, msg: impl Into<AppMsg>) {
        self.choice(id, tr(self.lang, key).into(), None, msg.into());
    }

    fn choice(&mut self, id: &str, content: Html, is_chosen: Option<bool>, msg: AppMsg) {
        let send = self.send.clone();
        let onclick = Callback::from(move |_| {
            send.now(PageMsg::Close);
            send.now(msg.clone());
        });
        self.entries.push(entry(id, content, is_chosen, onclick));
    }

    fn field(&mut self, key: &str, field: Html) {
        self.entries.push(parent(
            "li",
            "menu-field",
            vec![parent("label", "pair", vec![text("span", "", tr(self.lang, key)), field])],
        ));
    }

    fn title(&mut self, key: &str) {
        self.entries.push(text("li", "caps", tr(self.lang, key)));
    }

    fn languages(&mut self) -> &'static str {
        for lang in Lang::ALL {
            let name = html! { <span lang={lang.tag()}>{ lang.own_name() }</span> };
            self.choice(
                &format!("language-{}", lang.tag()),
                name,
                Some(lang == self.lang),
                PageMsg::SetLang(lang).into(),
            );
        }
        "header.language"
    }

    fn modes(&mut self, model: &Model) -> &'static str {
        let genesis = model.session.genesis();
        for mode in Mode::ALL {
            let key = format!("mode.{}", mode.name());
            let content = [
                text("b", "", tr(self.lang, &key)),
                text("span", "note", tr(self.lang, &format!("{key}.what"))),
            ];
            self.choice(
                &format!("mode-{}", mode.name()),
                content.into_iter().collect(),
                Some(mode == genesis.mode),
                RunMsg::Mode(mode).into(),
            );
        }
        let options = releases(genesis.mode)
            .into_iter()
            .map(|release| (release.name().to_owned(), format!("Kafka {release}")))
            .collect();
        let onchange = self.send.on_change(|name| RunMsg::Release(Release::parse(&name).unwrap_or_default()));
        self.field(
            "header.release",
            widgets::select(
                "release",
                tr(self.lang, "header.release"),
                options,
                genesis.settings.release.name(),
                onchange,
            ),
        );
        if !model.profile().has_fixed_mode {
            self.action("compare", "toolbar.compare", CompareMsg::Toggle);
        }
        "mode"
    }

    fn setting(&mut self, setting: Setting, model: &Model) -> &'static str {
        for value in menu::setting::values(setting, model) {
            let content = [text("b", "", value.label), text("span", "note", value.meaning)];
            let msg = value.item.as_ref().map_or(PageMsg::Close.into(), menu::Item::msg);
            let onclick = self.send.on_click(msg);
            self.entries.push(entry(
                &value.id,
                content.into_iter().collect(),
                Some(value.item.is_none()),
                onclick,
            ));
        }
        "menu.setting"
    }

    fn branches(&mut self, model: &Model) -> &'static str {
        for (number, branch) in (0..).zip(model.session.branches(model.lang)) {
            let label = branch_label(self.lang, &branch);
            let is_current = branch.end.is_none();
            let msg = if is_current { PageMsg::Close.into() } else { ActMsg::Switch(number).into() };
            self.choice(&format!("to-branch-{number}"), label, Some(is_current), msg);
        }
        self.entries.extend(limit_note(model).map(|note| text("li", "note", note)));
        "branch.title"
    }

    fn runs(&mut self, model: &Model) -> &'static str {
        for (number, kept) in model.earlier_runs().into_iter().enumerate() {
            let name = Session::name_of(&kept.run, model.lang).unwrap_or_default();
            self.choice(
                &format!("to-run-{number}"),
                name.into(),
                None,
                RunMsg::Reopen(kept.run.clone()).into(),
            );
        }
        "more.runs"
    }

    fn faults(&mut self, model: &Model) -> &'static str {
        if menu::demonstrated_partition(model).is_some() {
            self.entries.push(text("li", "note", tr(self.lang, "menu.sends-record")));
        }
        let items = menu::faults(model);
        if model.is_comparing() || model.is_guided() {
            self.items(items);
            return "toolbar.break";
        }
        for own in items.chunk_by(|one, next| menu::Topic::of(one) == menu::Topic::of(next)) {
            let heading = tr(self.lang, menu::Topic::of(&own[0]).key());
            let lines = own.iter().map(|item| {
                let note = item.note(self.lang).map(|note| text("span", "note", note));
                line(html! { <>{ item.label(self.lang) }{ for note }</> }, item, self.on_choice(item), false)
            });
            let group = html! {
                <li class="menu-topic">
                    { text("p", "caps", heading.clone()) }
                    <ul aria-label={heading}>{ for lines }</ul>
                </li>
            };
            self.entries.push(group);
        }
        "toolbar.break"
    }

    fn items(&mut self, items: Vec<menu::Item>) {
        for item in items {
            self.entries.push(line(item.label(self.lang).into(), &item, self.on_choice(&item), false));
        }
    }

    /// Closes the menu, and sends the item's message.
    fn on_choice(&self, item: &menu::Item) -> Callback<MouseEvent> {
        let send = self.send.clone();
        let msg = item.msg();
        Callback::from(move |_| {
            send.now(PageMsg::Close);
            send.now(msg.clone());
        })
    }

    fn speed(&mut self, model: &Model) -> &'static str {
        let lang = self.lang;
        let session = &model.session;
        if !session.follows() {
            self.field("transport.pace", paces(lang, model.player.pace, self.send));
        }
        self.field("transport.speed", speeds(lang, model.player.pace, session.follows(), self.send));
        // In a sequence, a step is a row.
        if !model.shows_sequence() {
            self.field("transport.step", steps(lang, model.step, self.send));
        }
        if model.activity.scope().is_some() && !session.is_fed() {
            let label = tr(lang, "transport.stops").into();
            self.choice("stops", label, Some(model.player.has_stops), TimeMsg::ToggleStops.into());
        }
        self.action("notable", "transport.notable", TimeMsg::ForwardNotable);
        self.action("until", "transport.until", PageMsg::Open(Overlay::Until));
        self.action("to-start", "transport.to-start", TimeMsg::ToStart);
        let event = t(
            lang,
            "transport.event",
            &[("n", session.event().0.to_string()), ("end", session.end().0.to_string())],
        );
        let seed = widgets::count(lang, "transport.seed", session.genesis().seed);
        self.entries.push(parent(
            "li",
            "note",
            vec![
                tagged("span", "", "event", event.into()),
                " · ".into(),
                tagged("span", "", "seed", seed.into()),
            ],
        ));
        "transport.pace"
    }

    fn more(&mut self, model: &Model, at: WindowPoint) -> &'static str {
        let is_narrow = model.panels.width == WidthClass::Narrow;
        let has_stage = model.page.is_none() && model.permissions().seek != Seek::Never;
        let has_tools = has_stage && !model.is_recording();
        if model.profile().card.is_some() && has_stage {
            self.action("lesson-again", "lesson.again.title", LessonMsg::Again);
            if model.is_quiet() {
                self.action("more-tools", "header.tools", PageMsg::ToggleTools);
            }
        }
        if has_stage && model.offers_sequence() && (model.is_quiet() || !has_tools || is_narrow) {
            let key = if model.shows_sequence() { "sequence.leave" } else { "sequence.show" };
            self.action("more-sequence", key, SequenceMsg::Toggle);
        }
        if model.offers_what_ifs() {
            self.action("more-what-if", "what-if.open", WhatIfMsg::List);
        }
        if has_stage && (model.is_quiet() || !has_tools) {
            self.action("more-speed", "more.speed", PageMsg::Open(Overlay::Popup(Popup::Speed, at)));
        }
        // A phone's toolbar has no room for these.
        if has_tools && is_narrow && !model.is_quiet() {
            self.action("more-mode", "more.mode", PageMsg::Open(Overlay::Popup(Popup::Mode, at)));
            self.action("more-compare", "toolbar.compare", CompareMsg::Toggle);
        }
        if !model.shows_whiteboard() {
            self.action("more-whiteboard", "board.open", PageMsg::Show(Page::Whiteboard(String::new())));
        }
        if has_stage && may_edit_moment(model) {
            self.action("more-moment", "board.moment", DrawnMsg::EditMoment);
        }
        if has_tools {
            self.action("present", "header.present", PresentMsg::Toggle);
        }
        if model.page.is_none() {
            self.action("more-share", "header.share", LinkMsg::Share);
        }
        if backup::is_available(model) && !model.earlier_runs().is_empty() {
            self.action("more-runs", "more.runs", PageMsg::Open(Overlay::Popup(Popup::Runs, at)));
        }
        if backup::is_available(model) {
            self.action("more-backup", "backup.title", PageMsg::Open(Overlay::Backup));
        }
        if is_narrow {
            self.action("more-commands", "nav.search", PageMsg::Open(Overlay::Search));
        }
        self.action("more-help", "help.title", PageMsg::Open(Overlay::Help));
        if has_stage {
            self.choice(
                "depth",
                tr(self.lang, "more.details").into(),
                Some(!model.plain),
                PageMsg::ToggleDepth.into(),
            );
        }
        self.title("header.theme");
        for theme in Theme::ALL {
            let name = tr(self.lang, &format!("header.theme.{}", theme.name()));
            self.choice(
                &format!("theme-{}", theme.name()),
                name.into(),
                Some(theme == model.theme),
                PageMsg::SetTheme(theme).into(),
            );
        }
        self.about();
        "header.more"
    }

    fn about(&mut self) {
        self.entries.push(html! {
            <li class="note">
                <span data-testid="version">{ format!("kraftscope {}", about::version()) }</span>
                { " · " }
                <a data-testid="licenses" href={about::licenses()} download="LICENSES.txt">
                    { tr(self.lang, "more.licenses") }
                </a>
            </li>
        });
    }
}
