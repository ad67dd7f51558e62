//! The QR code for the card, the question or the moment on the screen, or what to do if there can be none.

use super::open_question;
use crate::address::{Address, Place};
use crate::links;
use crate::model::{Model, Overlay, PageMsg, PresentMsg};
use crate::screens::{Client, Command, Context, Screens};
use kraftscope_messages::{QrCode, Reply, Request, Response};

/// The largest code whose modules are four pixels wide on a projector with 768 lines. It holds 1,732 characters.
const MAX_MODULES: usize = 137;

/// The links on offer.
#[derive(Debug, Default)]
pub struct Invitation {
    /// Each link's name in text keys, and its URL.
    pub links: Vec<(&'static str, String)>,
    pub selected: usize,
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
    pub fn code(&self) -> Result<&QrCode, &'static str> {
        if self.links.iter().any(|(_, url)| links::is_local(url)) {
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
    let url = |address| links::shared_link(&Address { lang: Some(cx.model.lang), ..address }.to_string());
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
    room.is_address_rejected = !links::set_hosted_address(address);
    room.address = room.is_address_rejected.then(|| address.to_owned());
    if room.is_address_rejected {
        return cx.run(Command::Render);
    }
    screens.plan.request_codes(cx);
    if cx.model.overlay == Some(Overlay::Code) {
        open(screens, cx);
    }
}
