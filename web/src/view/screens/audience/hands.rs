//! The overlay with the counts of a show of hands.

use crate::i18n::{Lang, tr};
use crate::model::PageMsg;
use crate::screens::audience::tally::{Field, Tally, TallyMsg};
use crate::screens::audience::{Audience, AudienceMsg};
use crate::view::screens::Link;
use crate::widgets::prose::runs;
use crate::widgets::{button, dialog, message, note, parent, row, tagged, text};
use kraftscope_tutorials::Inline;
use yew::prelude::*;

/// The text key and the class of each vote.
const ROUNDS: [(&str, &str); 2] = [("hands.first", "is-first"), ("hands.second", "is-second")];

/// The panel.
pub(crate) fn view(audience: &Audience, lang: Lang, link: &Link) -> Html {
    let Some((ballot, tally)) = audience.counted() else { return Html::default() };
    let option = |(option, words): (usize, &Vec<Inline>)| {
        let bars =
            (0..tally.rounds.len()).map(|round| bar(tally, Field { round, option }, words, lang, link));
        let mark = if ballot.key == Some(option) {
            tagged("b", "", "hands-key", "✓ ".into())
        } else {
            Html::default()
        };
        parent("li", "", vec![parent("p", "", vec![mark, runs(words)]), parent("div", "", bars.collect())])
    };
    let legend =
        ROUNDS.iter().take(tally.rounds.len()).map(|(key, class)| text("span", class, tr(lang, key)));
    let send = |msg| link.on_click(AudienceMsg::Count(msg));
    let mut buttons = vec![button(
        "hands-continue",
        "primary",
        tr(lang, "hands.continue"),
        link.on_click(AudienceMsg::Continue),
    )];
    if tally.rounds.len() == 1 {
        buttons.push(button("hands-again", "", tr(lang, "hands.again"), send(TallyMsg::VoteAgain)));
    }
    buttons.push(button("hands-clear", "quiet", tr(lang, "hands.clear"), send(TallyMsg::Clear)));
    let is_tied = ballot.is_open && tally.highest() > 0 && tally.winner().is_none();
    let parts = [
        parent(
            "div",
            "hands-premise",
            ballot.premise.iter().map(|line| tagged("p", "", "", runs(line))).collect(),
        ),
        tagged("h3", "", "", runs(&ballot.question)),
        parent("ol", "hands-options", ballot.options.iter().enumerate().map(option).collect()),
        parent("p", "hands-legend", legend.collect()),
        row(buttons),
        if is_tied {
            message("status", "note", "hands-tie", tr(lang, "hands.tie"))
        } else {
            note(tr(lang, "hands.how"))
        },
    ];
    let panel = dialog(
        lang,
        "hands",
        tr(lang, "hands.title"),
        link.on_click(PageMsg::Close),
        parts.into_iter().collect(),
    );
    tagged("div", "hands", "", panel)
}

fn bar(tally: &Tally, field: Field, option: &[Inline], lang: Lang, link: &Link) -> Html {
    let count = tally.rounds[field.round][field.option];
    let (key, class) = ROUNDS[field.round];
    let label = format!("{}: {}", tr(lang, key), option.iter().map(Inline::text).collect::<String>());
    let value = if count == 0 { String::new() } else { count.to_string() };
    html! {
        <div class={classes!("hands-bar", class)}>
            <input id={field.id()} data-testid={field.id()} inputmode="numeric" autocomplete="off" placeholder="0" aria-label={label} {value}
                data-here={(field == tally.cursor).to_string()}
                onfocus={link.on(AudienceMsg::Count(TallyMsg::Select(field)).into())}
                oninput={link.on_input(|text| AudienceMsg::Count(TallyMsg::Text(text)))} />
            <svg aria-hidden="true"><rect width={format!("{}%", 100 * count / tally.highest().max(1))} height="100%" rx="4" /></svg>
        </div>
    }
}
