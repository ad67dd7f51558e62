//! The overlay with the QR code.

use crate::i18n::{Lang, tr};
use crate::links;
use crate::model::{PageMsg, RunMsg};
use crate::screens::audience::code::Invitation;
use crate::screens::audience::{Audience, AudienceMsg, Room};
use crate::view::screens::Link;
use crate::widgets::{self, button, dialog, message, parent, qr_code, row, tagged, text, toggle};
use yew::prelude::*;

/// Nobody would type a longer link, so it is not shown.
const MAX_TYPED_CHARS: usize = 120;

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
    if !links::is_local(url) {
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
    let address = if links::is_local(&links::link("")) {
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
    let value = room.address.clone().or_else(links::hosted_address).unwrap_or_default();
    // After a reload, the field reports no change for what had been typed.
    let typed = if room.is_address_rejected { None } else { room.address.clone() };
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
