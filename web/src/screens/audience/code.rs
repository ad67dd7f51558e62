//! The QR code for the card, the question or the moment on the screen, or what to do if there can be none.

use super::{Audience, AudienceMsg, Room, open_question};
use crate::address::{Address, Place};
use crate::i18n::{Lang, tr};
use crate::model::{Model, Overlay, PageMsg, PresentMsg, RunMsg};
use crate::platform::files;
use crate::screens::{Client, Command, Context, Link, Screens};
use crate::widgets::{self, button, dialog, message, parent, qr_code, row, tagged, text, toggle};
use kraftscope_messages::{QrCode, Reply, Request, Response};
use yew::prelude::*;

/// The largest code whose modules are four pixels wide on a projector with 768 lines. It holds 1,732 characters.
const MAX_MODULES: usize = 137;
/// Nobody would type a longer link, so it is not shown.
const MAX_TYPED_CHARS: usize = 120;

/// The links on offer.
#[derive(Debug, Default)]
pub(in crate::screens) struct Invitation {
    /// Each link's name in text keys, and its URL.
    pub(super) links: Vec<(&'static str, String)>,
    pub(super) selected: usize,
    /// The link that was selected before a reload.
    chosen: Option<usize>,
    /// The code of each link that is short enough. `None` until the worker replies.
    codes: Option<Result<Vec<Option<QrCode>>, String>>,
}

impl Invitation {
    pub(in crate::screens) fn receive(&mut self, response: Response) {
        let Ok(Reply::Codes(mut codes)) = response else {
            self.codes = response.err().map(Err);
            return;
        };
        for code in &mut codes {
            code.take_if(|code| code.size > MAX_MODULES);
        }
        self.selected = self.chosen.or_else(|| codes.iter().position(Option::is_some)).unwrap_or(0);
        self.codes = Some(Ok(codes));
    }

    /// The selected link's code, or the key of the reason why there is none.
    pub(super) fn code(&self) -> Result<&QrCode, &'static str> {
        if self.links.iter().any(|(_, url)| files::is_local(url)) {
            return Err("code.unreachable");
        }
        match &self.codes {
            None => Err("labs.loading"),
            Some(Err(_)) => Err("code.failed"),
            Some(Ok(codes)) => codes.get(self.selected).and_then(Option::as_ref).ok_or("code.too-long"),
        }
    }
}

pub(super) fn open(screens: &mut Screens, cx: &mut Context<'_>) {
    cx.send(PresentMsg::Light);
    cx.model.playback.pause();
    screens.audience.room.link = None;
    invite(screens, cx);
    // Opening an overlay that is open would close it.
    cx.model.overlay = None;
    cx.send(PageMsg::Open(Overlay::Code));
}

/// Finds the links, and requests their codes.
pub(super) fn invite(screens: &mut Screens, cx: &mut Context<'_>) {
    let url = |address| files::shared_link(&Address { lang: Some(cx.model.lang), ..address }.to_string());
    let links: Vec<_> =
        targets(screens, cx.model).into_iter().map(|(name, address)| (name, url(address))).collect();
    if links.is_empty() {
        screens.audience.invitation = Invitation::default();
        return;
    }
    cx.ask(Client::Invitation, Request::Codes(links.iter().map(|(_, url)| url.clone()).collect()));
    let chosen = screens.audience.room.link.filter(|index| *index < links.len());
    screens.audience.invitation = Invitation { links, chosen, ..Invitation::default() };
}

/// What students can open, starting with the best match for the screen.
fn targets(screens: &Screens, model: &Model) -> Vec<(&'static str, Address)> {
    if model.shows_whiteboard() {
        return model.place().into_iter().map(|place| ("material", place.into())).collect();
    }
    if let Some(state) = model.activity.consequence() {
        return vec![("moment", Place::Run(state.run.clone()).into())];
    }
    if let Some(open) = open_question(screens, model) {
        return vec![("question", open.place.into())];
    }
    let place = screens.plan.place_for_students(model).or_else(|| model.place_of_activity());
    if model.shows_slide() || model.is_recording() {
        return place.into_iter().map(|place| ("material", place.into())).collect();
    }
    let moment = Address {
        scene: model.view_name(),
        explanation: model.explanation(),
        ..Place::Run(model.text()).into()
    };
    let mut targets = vec![("moment", moment)];
    match (place, model.profile().card) {
        (None | Some(Place::Home), _) => {}
        (Some(place), Some((_, card))) => {
            targets.insert(0, ("card", Address { card: Some(card + 1), ..place.into() }))
        }
        (Some(place), None) if model.profile().is_attempt => targets.insert(0, ("material", place.into())),
        (Some(place), None) => targets.push(("material", place.into())),
    }
    targets
}

pub(super) fn set_address(screens: &mut Screens, address: &str, cx: &mut Context<'_>) {
    let room = &mut *screens.audience.room;
    room.is_address_rejected = !files::set_hosted_address(address);
    room.address = room.is_address_rejected.then(|| address.to_owned());
    if room.is_address_rejected {
        return cx.run(Command::Render);
    }
    screens.plan.request_codes(cx);
    if cx.model.overlay == Some(Overlay::Code) {
        open(screens, cx);
    }
}

/// The dialog.
pub(crate) fn view(audience: &Audience, lang: Lang, link: &Link) -> Html {
    let invitation = &audience.invitation;
    let Some((name, url)) = invitation.links.get(invitation.selected) else { return Html::default() };
    let picture = match invitation.code() {
        Ok(code) => {
            html! { <div class="plan-code" role="img" data-testid="code-picture" data-link={url.clone()} aria-label={tr(lang, "task.set.code")}>{ qr_code(code) }</div> }
        }
        Err(key) => message("status", "code-advice", "code-advice", tr(lang, key)),
    };
    let mut side = Vec::new();
    let mut buttons = Vec::new();
    if !files::is_local(url) {
        if url.len() <= MAX_TYPED_CHARS {
            side.push(text("p", "code-link", url));
        }
        if invitation.links.len() > 1 {
            side.push(switch(invitation, lang, link));
        }
        buttons.push(button(
            "code-copy",
            "",
            tr(lang, "task.set.copy"),
            link.on_click(PageMsg::Copy(url.clone())),
        ));
    }
    if *name == "moment" {
        buttons.push(button("code-save", "", tr(lang, "share.export"), link.on_click(RunMsg::Export)));
    }
    side.push(row(buttons));
    let address = if files::is_local(&files::link("")) {
        address_field(&audience.room, lang, link)
    } else {
        Html::default()
    };
    let body = parent(
        "div",
        "code-body",
        vec![picture, parent("div", "code-side", vec![side.into_iter().collect(), address])],
    );
    let title = tr(lang, &format!("code.title.{name}"));
    tagged("div", "phone-code", "", dialog(lang, "code", title, link.on_click(PageMsg::Close), body))
}

fn switch(invitation: &Invitation, lang: Lang, link: &Link) -> Html {
    let segment = |(index, (name, _)): (usize, &(&str, String))| {
        let label = tr(lang, &format!("code.choose.{name}"));
        toggle(
            &format!("code-{name}"),
            "",
            label,
            index == invitation.selected,
            link.on_click(AudienceMsg::SelectLink(index)),
        )
    };
    parent("div", "segments", invitation.links.iter().enumerate().map(segment).collect())
}

fn address_field(room: &Room, lang: Lang, link: &Link) -> Html {
    let error = if room.is_address_rejected { tr(lang, "code.address.invalid") } else { String::new() };
    let value = room.address.clone().or_else(files::hosted_address).unwrap_or_default();
    // After a reload, the field reports no change for what had been typed.
    let typed = room.address.clone().filter(|_| !room.is_address_rejected);
    let onblur = typed.map(|address| link.on(AudienceMsg::SetAddress(address).into()));
    let field = html! {
        <input class="field" type="url" data-testid="code-address" placeholder="https://" {value} {onblur}
            oninput={link.on_input(AudienceMsg::TypeAddress)} onchange={link.on_change(AudienceMsg::SetAddress)} />
    };
    [
        widgets::labelled(tr(lang, "code.address"), field),
        message("alert", "error", "code-address-wrong", error),
    ]
    .into_iter()
    .collect()
}
