//! The page's own state: the selection, open panels and appearance.

use super::filter::FilterMsg;
use super::{
    Context, Effect, Model, Msg, Notice, Overlay, Popup, PresentMsg, Tab, Theme, WhyMsg, WidthClass,
};
use crate::address::Page;
use crate::i18n::{self, Lang};
use crate::run::select::{Ask, Selection, WindowPoint};
use kraftscope_core::beats::Subject;
use kraftscope_core::note::NoteLane;
use kraftscope_core::time::Time;

/// Messages for the page's own state.
#[derive(Clone, Debug, PartialEq)]
pub enum PageMsg {
    /// Show this page.
    Show(Page),
    /// Show the first screen.
    Home,
    /// Show the user's own run.
    Sandbox,
    /// Open the sandbox with the first screen's cluster, even if the user has another run.
    AcceptInvitation,
    /// Switch the language.
    SetLang(Lang),
    /// Switch the colour theme.
    SetTheme(Theme),
    /// Toggle between the simplified and the full view.
    ToggleDepth,
    /// Turn the shortcuts of one character on or off.
    ToggleLetterKeys,
    /// Show this tab of the dock.
    ShowTab(Tab),
    /// Show or hide the dock's panel.
    ToggleDock,
    /// Show or hide the left panel.
    ToggleLeft,
    /// Show or hide the right panel.
    ToggleRight,
    /// Show or hide the dock, and the right panel if it fits.
    ToggleInspect,
    /// Select this, and show it in the right panel.
    Inspect(Selection),
    /// The window's width class changed.
    WidthClass(WidthClass),
    /// Set or clear the selection.
    Select(Option<Selection>),
    /// Select the broker with this number, if it exists.
    SelectBroker(u8),
    /// Open the selection's context menu.
    MenuOfSelected,
    /// A request from the stage or the inspector.
    Ask(Ask),
    /// Open this overlay.
    Open(Overlay),
    /// Close the overlay, or else the sheet, or else clear the selection.
    Close,
    /// End the black screen, and return from an excursion.
    Return,
    /// Copy this text.
    Copy(String),
    /// Whether the browser has copied this text.
    Copied(String, bool),
    /// Stop following the record.
    Unfollow,
    /// Turn the message card from a request to its response, or back.
    OpenCounterpart,
    /// Close the message card.
    CloseMessage,
    /// Dismiss the notice.
    Dismiss,
    /// Toggle the sandbox's tools around a lesson.
    ToggleTools,
    /// Show the scene with this name.
    Scene(String),
    /// Toggle this lane in the Events tab. `None` means notes without a lane.
    FilterLane(Option<NoteLane>),
    /// Search the Events tab for this text.
    FilterText(String),
    /// Change another filter of the Events tab.
    Filter(FilterMsg),
    /// Zoom the timeline to this range. `None` shows the whole run.
    Zoom(Option<(Time, Time)>),
    /// Toggle rarely useful data in charts.
    ToggleMore,
}

impl Model {
    pub fn update_page(&mut self, msg: PageMsg) -> Vec<Effect> {
        match msg {
            PageMsg::Show(page) => return self.show_page(page),
            PageMsg::Home => return self.show_home(),
            PageMsg::Sandbox => return self.show_sandbox(),
            PageMsg::AcceptInvitation => {
                self.adopt_run();
                let effects = self.show_sandbox();
                self.notify(Notice::good("notice.invited", Vec::new()));
                return effects;
            }
            PageMsg::ToggleInspect => self.toggle_inspect(),
            PageMsg::Inspect(target) => {
                self.selected = Some(target);
                self.overlay = None;
                self.show_right(true);
            }
            PageMsg::SetLang(lang) => return self.translate(lang, PageMsg::SetLang(lang)),
            PageMsg::SetTheme(theme) => return self.context.restyle(theme, self.context.plain),
            PageMsg::ToggleDepth => return self.context.restyle(self.context.theme, !self.context.plain),
            PageMsg::ToggleLetterKeys => {
                self.has_letter_keys = !self.has_letter_keys;
                return vec![Effect::ApplyAppearance];
            }
            PageMsg::Open(overlay) => return self.open(overlay),
            PageMsg::Copy(text) => return vec![Effect::Copy(text)],
            PageMsg::Copied(text, is_copied) => return self.report_copy(text, is_copied),
            PageMsg::Ask(ask) => return self.asked(ask),
            PageMsg::ShowTab(tab) => {
                self.panels.dock_open = true;
                self.panels.tab = tab;
            }
            PageMsg::ToggleDock => self.panels.dock_open = !self.panels.dock_open,
            PageMsg::ToggleLeft => self.context.show_left(!self.shows_left()),
            PageMsg::ToggleRight => self.context.show_right(!self.shows_right()),
            PageMsg::WidthClass(width) => {
                self.panels.width = width;
                self.panels.phone_panel = None;
            }
            PageMsg::Select(selected) => {
                self.selected = selected;
                self.asked = None;
            }
            PageMsg::SelectBroker(number) => {
                let place = usize::from(number).saturating_sub(1);
                if let Some(broker) = self.context.stage.session.genesis().broker_ids().nth(place) {
                    self.context.stage.selected = Some(Selection::Node(broker));
                }
            }
            PageMsg::MenuOfSelected => {
                if let Some(selected) = self.selected {
                    self.open_menu(selected, WindowPoint::default());
                }
            }
            PageMsg::Close if self.overlay.is_none() && self.message.is_some() => self.message = None,
            PageMsg::Close
                if self.overlay.is_none() && self.page.is_none() && self.why_contents().is_some() =>
            {
                return self.update_why(WhyMsg::Toggle);
            }
            PageMsg::Close if self.is_viewpoint_on_top() => return self.set_viewpoint(None),
            PageMsg::Close
                if self.presentation.is_on && self.overlay.is_none() && self.selected.is_none() =>
            {
                return self.update_present(PresentMsg::Toggle);
            }
            PageMsg::Close => self.close(),
            PageMsg::Return => self.presentation.lecture.black = false,
            PageMsg::Unfollow => self.unfollow(),
            PageMsg::OpenCounterpart => return self.open_counterpart(),
            PageMsg::CloseMessage => self.message = None,
            PageMsg::Dismiss => self.notice = None,
            PageMsg::ToggleTools => {
                self.overlay = None;
                self.panels.has_tools = !self.panels.has_tools;
            }
            PageMsg::Scene(name) => return self.choose_scene(&name),
            PageMsg::FilterLane(lane) => self.filter.toggle(lane),
            PageMsg::FilterText(text) => self.filter.search(&text),
            PageMsg::Filter(msg) => self.filter.change(msg),
            PageMsg::Zoom(zoom) => self.zoom = zoom,
            PageMsg::ToggleMore => self.more = !self.more,
        }
        Vec::new()
    }

    fn choose_scene(&mut self, name: &str) -> Vec<Effect> {
        self.close_menu();
        let (is_sequence, scene) = super::sequence::split_view_name(name);
        match self.scene_named(scene) {
            Ok(subject) => self.switch_scene(subject),
            Err(what) => return self.refuse(what),
        }
        self.sequence_view.is_open = is_sequence;
        vec![Effect::Save]
    }

    /// Switches the language once the translations for everything open are loaded. Until then `retry` is deferred.
    pub fn translate(&mut self, lang: Lang, retry: impl Into<Msg>) -> Vec<Effect> {
        let words = if i18n::is_known(lang) { None } else { Some(i18n::file(lang)) };
        let files = words.into_iter().chain(self.activity.files(lang)).collect();
        if let Some(effects) = self.fetch(files, retry) {
            return effects;
        }
        if let Some(words) = self.assets.text(&i18n::file(lang))
            && let Err(what) = i18n::learn(lang, &words)
        {
            return self.refuse(what);
        }
        self.lang = lang;
        self.overlay.take_if(|overlay| matches!(overlay, Overlay::Popup(..)));
        self.filter.restart();
        self.drive(|activity, cx| activity.translate(cx));
        vec![Effect::ApplyAppearance]
    }

    pub(crate) fn asked(&mut self, ask: Ask) -> Vec<Effect> {
        match ask {
            Ask::Point(is_on_message) => {
                self.is_pointing_at_message = is_on_message;
                Vec::new()
            }
            Ask::Select(selected) => {
                self.selected = selected;
                Vec::new()
            }
            Ask::Click(Selection::Flight(id), _) | Ask::Menu(Selection::Flight(id), _) => {
                self.open_message(id)
            }
            Ask::Click(target, at) | Ask::Menu(target, at) => {
                self.open_menu(target, at);
                Vec::new()
            }
            Ask::Setting(setting, at) => self.open(Overlay::Popup(Popup::Setting(setting), at)),
            Ask::Why(query) => self.update(WhyMsg::Ask(query).into()),
            Ask::Act(action) => self.update(super::ActMsg::Do(vec![action]).into()),
            Ask::Follow(_) | Ask::Send(..) if !self.permissions().close_up => {
                self.notify(Notice::bad("notice.journey.compare", Vec::new()));
                Vec::new()
            }
            Ask::Follow(track) => {
                self.follow_record(track);
                Vec::new()
            }
            Ask::Send(producer, partition) => self.send_and_follow(producer, partition),
        }
    }

    fn close(&mut self) {
        if self.overlay.take().is_some() || self.page.is_some() {
            return;
        }
        if self.panels.phone_panel.take().is_none() && self.player.loop_range.take().is_none() {
            self.selected = None;
            self.notice = None;
            if self.may_zoom() && self.shows_sequence() {
                self.close_sequence();
            } else if self.may_zoom() {
                self.switch_scene(Subject::Cluster);
            }
        }
    }

    /// Whether a menu changes the scene. In the quiet shell the lesson chooses it.
    pub fn may_choose_scene(&self) -> bool {
        let permissions = self.permissions();
        !self.is_quiet() && permissions.close_up && permissions.inspect
    }

    /// Whether Escape does too. It would end a presentation instead.
    pub fn may_zoom(&self) -> bool {
        self.may_choose_scene() && !self.presentation.is_on
    }

    /// Whether the dock is visible. A comparison and a recording have none.
    pub fn shows_dock(&self) -> bool {
        self.panels.dock_open && self.has_dock()
    }

    fn has_dock(&self) -> bool {
        !self.presentation.is_on && self.permissions().close_up && !self.is_recording()
    }

    fn toggle_inspect(&mut self) {
        let has_dock = self.has_dock();
        let show = !(self.shows_right() || self.shows_dock());
        if has_dock {
            self.panels.dock_open = show;
        }
        self.context.show_right(show && (self.panels.width == WidthClass::Wide || !has_dock));
    }
}

impl Context {
    /// Confirms that a text was copied, or else shows it. The share dialog already shows its link.
    fn report_copy(&mut self, text: String, is_copied: bool) -> Vec<Effect> {
        self.notice.take_if(|notice| notice.key == "copy.done");
        if let Some(Overlay::Share(link)) = &self.overlay {
            self.is_link_copied = is_copied && link.as_ref() == Some(&text);
        } else if is_copied {
            self.notify(Notice::good("copy.done", Vec::new()));
        } else {
            self.overlay = None;
            return self.open(Overlay::Copy(text));
        }
        Vec::new()
    }

    fn restyle(&mut self, theme: Theme, plain: bool) -> Vec<Effect> {
        self.theme = theme;
        self.plain = plain;
        vec![Effect::ApplyAppearance]
    }

    fn open(&mut self, overlay: Overlay) -> Vec<Effect> {
        self.is_link_copied = false;
        let focus = match overlay {
            Overlay::Copy(_) => Some(Effect::Focus("copy-text")),
            Overlay::WhatIfs => Some(Effect::Focus("overlay-close")),
            Overlay::Search => Some(Effect::Focus("search-dialogue-input")),
            Overlay::Until => Some(Effect::Focus("until-input")),
            Overlay::OwnRecord(_) => Some(Effect::Focus("own-record-input")),
            Overlay::Menu(target, at) => {
                self.open_menu(target, at);
                return Vec::new();
            }
            Overlay::Import => Some(Effect::Focus("own-paste")),
            Overlay::Card(_) | Overlay::Hands | Overlay::Popup(..) => None,
            Overlay::Backup | Overlay::Code | Overlay::Help | Overlay::Make | Overlay::Share(_) => {
                Some(Effect::Focus("overlay-close"))
            }
        };
        if self.overlay.as_ref() == Some(&overlay) {
            self.overlay = None;
            return Vec::new();
        }
        self.overlay = Some(overlay);
        self.is_notice_after_dialog = false;
        Vec::from_iter(focus)
    }
}
